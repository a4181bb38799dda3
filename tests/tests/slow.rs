//! Fault simulations.
//! Run them with `cargo test --test slow`.

mod simulation;

/// As in `etcd-lab`.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

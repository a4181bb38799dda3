//! The test binary of the fast tests. Each test file is a module.

mod services;
mod v2_expectations;
mod v3_expectations;

/// As in `etcd-lab`.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

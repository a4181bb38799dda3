//! Unifies the features of shared dependencies, as cargo-hakari does, so that each is compiled once.
//!
//! Cargo resolves features for the packages that a command selects. If `cargo test -p tools` differed
//! from `cargo test` in one feature of serde, nearly everything would be compiled again.
//!
//! The manifest lists the affected packages with the features that they have in `cargo test`. The
//! programs and the wasm modules depend on this crate. Libraries have it as a dev-dependency, so it
//! does not reach their users. `cargo xtask deps` names a package that is missing from the list.

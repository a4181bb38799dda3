//! Unifies the features of shared dependencies so that each is compiled only once.
//!
//! A test run has several builds: `cargo xtask`, the bundler, each of the page's Wasm modules and the
//! tests. Cargo resolves features separately for each. If two builds differ in even one feature of
//! a package, that package and all its dependants are compiled again, which would account for a
//! quarter of the compile time.
//!
//! Each of those builds depends on this crate, which lists the affected packages with the features
//! they have in the largest build. It is an empty proc-macro crate because Cargo resolves the
//! features of proc-macro dependencies separately. Other dependencies shared by `xtask` and the
//! bundler are listed in `xtask`'s manifest. `cargo build --unit-graph` shows the units of a build.

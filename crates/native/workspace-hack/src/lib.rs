//! One set of features for what several builds share, so that it is compiled once.
//!
//! A test run compiles in seven steps: the tool behind `cargo xtask`, the bundler, four modules of the page,
//! the tests. Cargo chooses the features of a package for each step by itself. Where two steps choose
//! differently, even by one feature that changes nothing, the package is compiled again, and with it all that
//! stands on it: a quarter of all compiling was that.
//!
//! Each of those steps depends on this crate, which names the packages in question with the features that they
//! have in the largest step. It makes macros, and holds none, because what macros are made of has features of its
//! own; what else `xtask` and the bundler share stands in `xtask`'s manifest. `cargo build --unit-graph` shows
//! what a step is made of.

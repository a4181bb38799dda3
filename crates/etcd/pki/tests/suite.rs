//! The tests of `pki` in one program: each file is a module.

mod chains;
mod key_pairs;
mod support;

//! The tests of `wal` in one program: each file is a module.

mod golden;
mod properties;

//! The tests of `cli` in one program: each file is a module.

mod kubernetes;
mod lessons;
mod promises;
mod real;
mod scenes;
mod unit_files;

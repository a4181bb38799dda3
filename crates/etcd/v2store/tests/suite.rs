//! The tests of `v2store` in one program: each file is a module.

mod image;
mod model;
mod support;
mod tables;

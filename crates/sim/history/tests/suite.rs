//! The tests of `history` in one program: each file is a module.

mod kv;
mod model;
mod observed;
mod porcupine;
mod support;

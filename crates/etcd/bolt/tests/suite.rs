//! The tests of `bolt` in one program: each file is a module.

mod hostile;
mod properties;
mod real;
mod support;

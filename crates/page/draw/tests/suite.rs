//! The tests of `scene` in one program: each file is a module.

mod clusters;
mod headline;
mod layout;
mod machines;
mod picture;
mod story;

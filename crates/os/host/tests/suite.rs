//! The tests of `shell` in one program: each file is a module.

mod properties;
mod real_shell;
mod scripts;
mod terminal;

//! The integration tests of `host` in one binary. Each file is a module.

mod mutations;
mod properties;
mod real_shell;
mod scripts;
mod terminal;

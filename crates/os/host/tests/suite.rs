//! The integration tests of `host` in one binary. Each file is a module.

mod properties;
mod real_shell;
mod scripts;
mod terminal;

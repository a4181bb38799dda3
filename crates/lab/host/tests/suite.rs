//! The integration tests of `host` in one binary. Each file is a module.

mod changed_lines;
mod mutations;
mod properties;
mod real_shell;
mod scripts;
mod terminal;

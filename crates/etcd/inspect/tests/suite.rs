//! All integration tests of the crate, linked as one program with a module per file.

mod archives;
mod damaged;
mod intact;
mod real;
mod support;

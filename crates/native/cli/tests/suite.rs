//! All integration tests of the crate, linked as one program with a module per file.

mod arguments;
mod authoring;
mod dressed_scripts;
mod inspect;
mod kubernetes;
mod lessons;
mod promises;
mod puzzles;
mod real;
mod runbooks;
mod scenes;
mod scripts;
mod sessions;
mod support;
mod terminal;
mod unit_files;
mod up;
mod whiteboard;

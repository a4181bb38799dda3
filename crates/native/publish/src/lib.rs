//! Reads a lessons directory and builds the page's files under `lessons/` from it.
//!
//! The bundler uses it for the project's lessons, and `etcd-lab` for an author's own.

mod directory;
mod library;

use lesson::{BundleFile, Course, Problem, Sources};
use site::names::hashed_name;

pub use directory::{SourceFile, list, read};
pub use library::FILE as LIBRARY_FILE;

/// The files that `boot.js` names. They list all others, and get their hashes with the page.
pub const INDEXES: [&str; 3] = [lesson::INDEX_FILE, lesson::CATALOGUE_FILE, LIBRARY_FILE];

/// Compiles the sources, and also checks the library's keywords.
pub fn compile(sources: &Sources) -> Course {
    let mut course = sources.compile();
    // A lesson with errors is missing from the library, so its keywords would be reported too.
    if course.problems.is_empty() {
        course.problems = library::build_contents(&course).1;
    }
    course
}

/// The files of everything that compiled, and the problems of the rest.
pub fn build(sources: &Sources) -> (Vec<BundleFile>, Vec<Problem>) {
    let mut course = compile(sources);
    let problems = std::mem::take(&mut course.problems);
    let bytes = primitives::encode(&library::build_contents(&course).0);
    let mut files = lesson::bundle(sources, course, &hashed_name);
    files.push(BundleFile { source: LIBRARY_FILE.into(), name: LIBRARY_FILE.into(), bytes });
    (files, problems)
}

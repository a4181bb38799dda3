//! Reads a lessons directory and builds the page's files under `lessons/` from it.
//!
//! The bundler uses it for the project's lessons, and `etcd-lab` for an author's own.

mod directory;
mod indexes;
mod library;

use lesson::{BundleFile, Course, Problem, Sources};
use site::names::hashed_name;

pub use directory::{SourceFile, list, read};
pub use indexes::Indexes;
pub use library::FILE as LIBRARY_FILE;

/// The files that `boot.js` names. They list all others, and get their hashes with the page.
pub const INDEXES: [&str; 3] = [lesson::INDEX_FILE, lesson::CATALOGUE_FILE, LIBRARY_FILE];

/// Compiles the sources, and also checks the library's keywords.
pub fn compile(sources: &Sources) -> Course {
    let mut course = sources.compile();
    // A lesson with errors is missing from the library, so its keywords would be reported too.
    if course.problems.is_empty() {
        let mut contents = library::build_contents(&course);
        course.problems = library::add_keywords(&mut contents, &course.outline.keywords, sources);
    }
    course
}

/// The files of everything that compiled, and the problems of the rest.
pub fn build(sources: &Sources) -> (Vec<BundleFile>, Vec<Problem>) {
    let (files, _, problems) = build_on(Indexes::default(), sources);
    (files, problems)
}

/// Like [`build`], but the indexes, which are also returned, keep the items of `base`.
pub fn build_on(mut base: Indexes, sources: &Sources) -> (Vec<BundleFile>, Indexes, Vec<Problem>) {
    let mut course = compile(sources);
    base.remove_clashes(&mut course);
    let contents = library::build_contents(&course);
    let mut files = lesson::bundle(sources, &mut course, &hashed_name);
    base.extend(Indexes { index: course.index, catalogue: course.catalogue, contents });
    // `compile` has reported the keywords that name nothing.
    library::add_keywords(&mut base.contents, &course.outline.keywords, sources);
    files.extend(base.encode());
    (files, base, course.problems)
}

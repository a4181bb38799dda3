//! Reads a lessons directory and builds the page's files under `lessons/` from it.
//!
//! The bundler uses it for the project's lessons, and `etcd-lab` for an author's own.

mod directory;

use lesson::{BundleFile, Problem, Sources};
use site::names::hashed_name;

pub use directory::{SourceFile, exceeds_page_limits, list, read};
pub use lesson_files::{DRILLS_FILE, INDEXES, Indexes, LIBRARY_FILE, Limits, PAGE_LIMITS, compile};

/// The built-in page's `index` is in English only. This names its copy with all languages, to which
/// an author's lessons are added.
pub fn with_all_languages(index: &str) -> String {
    index.replace('/', "/all.")
}

/// The files of everything that compiled, `base` with those items added, and the problems of the rest.
pub fn build_on(base: Indexes, sources: &Sources) -> (Vec<BundleFile>, Indexes, Vec<Problem>) {
    build_and_warn(base, sources, &mut drop)
}

/// Like [`build_on`], and passes each warning to `warn`.
pub fn build_and_warn(
    base: Indexes,
    sources: &Sources,
    warn: &mut dyn FnMut(Problem),
) -> (Vec<BundleFile>, Indexes, Vec<Problem>) {
    lesson_files::build(base, sources, compile(sources), &hashed_name, warn)
}

/// Like [`build_on`] for the built-in course, whose warnings are problems too.
pub fn build_strictly(sources: &Sources) -> (Vec<BundleFile>, Indexes, Vec<Problem>) {
    let mut course = compile(sources);
    course.problems.append(&mut course.warnings);
    lesson_files::build(Indexes::default(), sources, course, &hashed_name, &mut drop)
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_search_for_a_track_lists_its_lessons_first() {
        let lessons = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../lessons");
        let sources = crate::read(&lessons).expect("the lessons");
        let (_, indexes, _) = crate::build_on(crate::Indexes::default(), &sources);
        let found = |query| indexes.contents.search(query, "en");
        assert_eq!((found("backup")[0].id, found("HA")[0].id), ("d1", "h1"));
        assert!(found("HA").len() < 20, "{:?}", found("HA"));
    }
}

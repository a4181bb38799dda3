//! Builds the page's files under `lessons/`: the compiled lessons and the indexes that list them.
//!
//! It opens no files, so crate `publish` and the compiler in the browser can both use it.

mod clashes;
mod course_files;
mod indexes;
mod library;

use lesson::{BundleFile, Course, Problem, Sources};

pub use course_files::{CourseError, CourseFiles, Limits, PAGE_LIMITS, is_hidden};
pub use indexes::Indexes;
pub use library::FILE as LIBRARY_FILE;

/// The files that `boot.js` names. They list all others, and get their hashes with the page.
pub const INDEXES: [&str; 5] =
    [lesson::INDEX_FILE, lesson::CATALOGUE_FILE, LIBRARY_FILE, DRILLS_FILE, practice::faults::FILE];

/// The patterns of all drills, which the page fetches when a learner begins to practise.
pub const DRILLS_FILE: &str = "lessons/drills.bin";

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

/// The files of everything that compiled, `base` with those items added, and the problems of the
/// rest. `course` is compiled from `sources`, `name` is as for [`lesson::bundle`], and `warn` gets the
/// warnings.
pub fn build(
    mut base: Indexes,
    sources: &Sources,
    mut course: Course,
    name: &dyn Fn(&str, &[u8]) -> String,
    warn: &mut dyn FnMut(Problem),
) -> (Vec<BundleFile>, Indexes, Vec<Problem>) {
    clashes::drop_absent_lessons(&base, sources, &mut course);
    clashes::resolve(&mut base, &mut course);
    if let Some(it) = course.presentations.first() {
        let text = "a course's own presentations are not published; build the class in the editor";
        let file = format!("presentations/{}/presentation.toml", it.id);
        warn(Problem { file, line: 1, text: text.into() });
    }
    course.warnings.drain(..).for_each(warn);
    course.drills = base.drills_with(course.drills);
    let contents = library::build_contents(&course);
    let mut files = lesson::bundle(sources, &mut course, name);
    let drills = course.drills;
    base.extend(Indexes {
        index: course.index,
        catalogue: course.catalogue,
        contents,
        drills,
        faults: course.faults,
    });
    // `compile` has reported the keywords that name nothing.
    library::add_keywords(&mut base.contents, &course.outline.keywords, sources);
    files.extend(library::split_off_translations(&mut base.contents, name));
    files.extend(base.encode());
    (files, base, course.problems)
}

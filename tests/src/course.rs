//! The built-in lessons, scenes, incidents, exams and drills.

use std::path::Path;

pub fn course() -> &'static lesson::Course {
    static COURSE: std::sync::OnceLock<lesson::Course> = std::sync::OnceLock::new();
    COURSE.get_or_init(|| {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../lessons");
        let texts = xtask::workspace::read_files_below(&root).expect("the lessons are there");
        let files = texts.into_iter().map(|(path, text)| (path, Some(text.into()))).collect();
        let course = lesson::Sources::from_author_files(&files, &|name, _| name.into()).compile();
        assert!(course.problems.is_empty(), "{:?}", course.problems);
        course
    })
}

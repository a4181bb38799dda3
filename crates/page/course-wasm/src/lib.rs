//! `course-compiler.wasm`: the lesson compiler, for lessons that are dropped on the page or linked.
//!
//! Its input is untrusted. `web/course-worker.js` runs it once in a worker of its own, so a trap or a
//! timeout ends only that worker. An error is a key of the messages in `web/course-check.js`.

#![deny(clippy::unwrap_used)]

use std::collections::BTreeMap;

use base64::prelude::{BASE64_STANDARD, Engine};
use lesson::Sources;
use lesson_data::CardText;
use lesson_files::{CourseError, CourseFiles, Indexes, PAGE_LIMITS};
use session_format::{DecodeProblem, lesson_link};
use wasm_bindgen::prelude::*;

#[cfg(target_arch = "wasm32")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

#[wasm_bindgen(js_namespace = etcdlabOutput)]
extern "C" {
    fn file(name: &str, bytes: &[u8]);
    fn item(kind: &str, id: &str, title: &str);
    fn built_in_drill(id: &str);
    fn step(lesson: &str, id: &str, file: &str, line: u32, solution: &str, settle_s: u32);
    fn problem(file: &str, line: u32, text: &str);
    fn warning(file: &str, line: u32, text: &str);
    fn unread(file: &str, reason: &str);
    fn puzzle(file: &str, compiled: &str);
}

#[wasm_bindgen]
pub struct Compiler {
    files: CourseFiles,
    is_from_link: bool,
    built_in: lesson::Files,
    /// The page's own indexes by file name, if the course is to be added to them.
    indexes: BTreeMap<String, Vec<u8>>,
}

impl Default for Compiler {
    fn default() -> Compiler {
        Compiler::new()
    }
}

#[wasm_bindgen]
impl Compiler {
    #[wasm_bindgen(constructor)]
    pub fn new() -> Compiler {
        let files = CourseFiles::new(PAGE_LIMITS);
        Compiler { files, is_from_link: false, built_in: BTreeMap::new(), indexes: BTreeMap::new() }
    }

    /// Adds one of [`lesson_files::INDEXES`]. With all of them, the built-in lessons stay listed.
    pub fn add_index(&mut self, name: String, bytes: Vec<u8>) {
        self.indexes.insert(name, bytes);
    }

    /// Adds the files that the fragment of a link carries.
    ///
    /// # Errors
    /// The link is damaged, too large or from a newer version.
    pub fn add_link(&mut self, fragment: &str) -> Result<(), String> {
        let files = lesson_link::decode(fragment).map_err(|problem| match problem {
            DecodeProblem::Unrecognised | DecodeProblem::Truncated => "LinkTruncated",
            DecodeProblem::Altered => "LinkAltered",
            DecodeProblem::Newer => "LinkNewer",
            DecodeProblem::TooLarge(_) => "LinkTooLarge",
        })?;
        self.is_from_link = true;
        for (path, bytes) in files {
            // An archive is not unpacked, because it could expand beyond the link's limit.
            let added = self.files.add(&path, bytes.len() as u64, || Ok::<_, CourseError>(bytes));
            added.map_err(|error| format!("{error:?}"))?;
        }
        Ok(())
    }

    /// The fragment of a link that carries the course, unless it is too large for one.
    pub fn to_link(&self) -> Option<String> {
        let sources = self.files.to_sources(&|name, _| name.into());
        let is_read = |path: &str| sources.unread.iter().all(|it| it.file != path);
        let files = self.files.contents().filter(|(path, _)| is_read(path));
        lesson_link::encode(&Vec::from_iter(files.map(|(path, it)| (path.into(), it.to_vec()))))
    }

    /// Adds the built-in index, or a built-in scene or fixture.
    pub fn add_built_in(&mut self, path: String, text: String) {
        self.built_in.insert(path, text);
    }

    /// Adds a file, or all files of a zip archive.
    ///
    /// # Errors
    /// The course exceeds a limit, or the archive cannot be read.
    pub fn add(&mut self, path: &str, bytes: Vec<u8>) -> Result<(), String> {
        let result = if path.to_ascii_lowercase().ends_with(".zip") && !path.contains('/') {
            self.files.add_archive(path, &bytes)
        } else {
            self.files.add(path, bytes.len() as u64, || Ok::<_, CourseError>(bytes))
        };
        result.map_err(|error| format!("{error:?}"))
    }

    /// The paths that the files so far refer to, one per line.
    pub fn referenced_paths(&self) -> String {
        let sources = self.files.to_sources(&|name, _| name.into());
        Vec::from_iter(sources.referenced_paths()).join("\n")
    }

    /// Reports everything through the imports above, and returns [`Indexes::missing_content`].
    pub fn compile(&self) -> String {
        let mut sources = self.files.to_sources(&data_url);
        sources.is_from_link = self.is_from_link;
        sources.unread.iter().for_each(|it| unread(&it.file, &it.reason.to_string()));
        self.add_built_in_to(&mut sources);
        let course = lesson_files::compile(&sources);
        course.lessons.iter().for_each(|it| report_steps(&sources, it));
        let build = |base, course| {
            let mut warnings = Vec::new();
            let warn = &mut |it| warnings.push(it);
            (lesson_files::build(base, &sources, course, &|name, _| name.into(), warn), warnings)
        };
        let ((mut files, indexes, problems), mut warnings) = build(Indexes::default(), course);
        let mut missing = indexes.missing_content();
        if let Ok(base) = Indexes::decode(|name| self.indexes.get(name).cloned()) {
            base.drills.iter().for_each(|it| built_in_drill(&it.id));
            let ((with_built_in, all, _), all_warnings) =
                build(base, lesson_files::compile(&sources));
            (files, missing, warnings) = (with_built_in, all.missing_content(), all_warnings);
        }

        warnings.iter().for_each(|it| warning(sources.original_path(&it.file), it.line, &it.text));
        files.iter().filter(|it| it.name == it.source).for_each(|it| file(&it.name, &it.bytes));
        problems.iter().for_each(|it| problem(sources.original_path(&it.file), it.line, &it.text));
        for card in &indexes.catalogue.puzzles {
            let file = format!("puzzles/{}.toml", card.id);
            card.texts.first().iter().for_each(|it| puzzle(sources.original_path(&file), &it.file));
        }
        self.report_items(&indexes);
        missing
    }

    fn add_built_in_to(&self, sources: &mut Sources) {
        for (path, text) in &self.built_in {
            if path == "index.toml" {
                sources.external_lessons = lesson::listed_lessons(text);
            } else if !sources.has_text(path) {
                sources.add_text(path, text);
            }
        }
    }

    fn report_items(&self, Indexes { index, catalogue, .. }: &Indexes) {
        let report = |kind, id: &str, texts: &[CardText]| {
            item(kind, id, texts.first().map_or(id, |text| &text.title));
        };
        index.lessons.iter().for_each(|it| report("lesson", &it.id, &it.texts));
        catalogue
            .incidents
            .iter()
            .for_each(|it| report("incident", &it.scenario.id, &it.scenario.texts));
        catalogue.exams.iter().for_each(|it| report("exam", &it.id, &it.texts));
        catalogue.puzzles.iter().for_each(|it| report("puzzle", &it.id, &it.texts));
        for scene in &index.scenes {
            if !self.built_in.contains_key(&format!("scenes/{}.toml", scene.name)) {
                item("scene", &scene.name, scene.texts.first().map_or("", |text| &text.title));
            }
        }
    }
}

fn report_steps(sources: &Sources, compiled: &lesson::CompiledLesson) {
    let Some(lesson) = compiled.lessons.first() else { return };
    for (it, tests) in lesson.steps.iter().zip(&compiled.tests) {
        step(
            &lesson.id,
            &it.id,
            sources.original_path(&compiled.manifest),
            tests.line,
            &it.solution.join("\n"),
            tests.settle_s,
        );
    }
}

/// Unlike a `blob:` URL, a `data:` URL does not have the page's origin. A script in an SVG image
/// therefore cannot reach the lab's storage, even if the image is opened in a tab of its own.
fn data_url(name: &str, bytes: &[u8]) -> String {
    let kind = match name.rsplit('.').next().unwrap_or_default() {
        "svg" => "svg+xml",
        "jpg" => "jpeg",
        other => other,
    };
    let mut text = vec![0; bytes.len().div_ceil(3) * 4];
    BASE64_STANDARD.encode_slice(bytes, &mut text).expect("the buffer has the exact size");
    format!("data:image/{kind};base64,{}", String::from_utf8_lossy(&text))
}

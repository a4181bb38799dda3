//! Parses and validates lessons, and compiles them into the files that the page fetches.
//!
//! Authors need no Rust, translators do not touch checks, and the page parses neither format.
//!
//! A lesson is a directory under `lessons/` with a language-independent manifest and one text per
//! language; [lessons/README.md](../../../../lessons/README.md) describes the format. Scenes, which
//! are starting clusters, are compiled here too. The input is [`Sources`] and the
//! output is [`lesson_data::Lesson`] and [`lesson_data::LessonIndex`], so this crate opens no files. All
//! problems are reported together, each with its file and line.
//!
//! This crate does not check that a step is solvable or that wrong attempts fail. `etcd-lab lessons
//! check` does so by running the [`StepTests`].

mod commands;
mod compile;
mod drill_files;
mod drill_tasks;
mod faults;
mod index;
mod introductions;
mod layout;
mod manifest;
mod markdown;
mod named_tabs;
mod presentations;
mod puzzles;
mod references;
mod scenarios;
mod scenes;
mod session;
mod sources;
#[cfg(test)]
mod tests;
mod text;
mod text_compiler;
mod traffic;
mod translations;
mod validate;
mod validator;
mod variants;

use std::collections::BTreeMap;

pub use index::{Keyword, LearningPath, Outline, listed_lessons};
pub use layout::{Unread, UnreadReason};
use lesson_data::{Block, Inline, Lesson, LessonIndex};
pub use practice::CATALOGUE_FILE;
use practice::Guidance;
pub use puzzles::compile_puzzle;
pub use references::LabLink;
pub use sources::{IMAGE_MB_MAX, Sources, is_image};
pub use translations::TranslationReport;
use validate::Problems;

/// File contents by path relative to the lessons directory, such as `v1/en.md`.
pub type Files = BTreeMap<String, String>;

/// The language that every lesson must have.
pub const FIRST_LANGUAGE: &str = "en";
/// The maximum number of words in a step.
pub const WORDS_MAX: usize = 120;
/// The same for a step's title with its question, which are one slide.
pub const SLIDE_WORDS_MAX: usize = 50;

/// An error in a source file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub struct Problem {
    /// As in [`Files`].
    pub file: String,
    /// From 1, or 0 for the whole file.
    pub line: u32,
    pub text: String,
}

impl std::fmt::Display for Problem {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.text)
    }
}

/// All lessons.
#[derive(Clone, Debug, Default)]
pub struct Course {
    pub index: LessonIndex,
    pub outline: Outline,
    /// The lessons that compiled, in index order.
    pub lessons: Vec<CompiledLesson>,
    pub scenes: Vec<Scene>,
    pub catalogue: practice::Catalogue,
    pub faults: practice::faults::Faults,
    /// The incidents and exam tasks that compiled.
    pub scenarios: Vec<Variants>,
    /// Each puzzle of the catalogue in each of its languages, by its file name before hashing.
    pub puzzles: BTreeMap<String, board::Puzzle>,
    /// Each in each of its languages.
    pub presentations: Vec<lesson_data::presentation::Presentation>,
    /// By topic, and then in the order of their files.
    pub drills: Vec<drills::Pattern>,
    /// By file and line.
    pub problems: Vec<Problem>,
    /// The standards of the built-in course that are missed, by file and line. They stop no lesson.
    pub warnings: Vec<Problem>,
    pub translations: TranslationReport,
}

/// An incident or an exam's task.
#[derive(Clone, Debug, Default)]
pub struct Variants {
    /// Its directory, such as `incidents/quota` or `exams/cka/backup`.
    pub dir: String,
    /// Seed 1 selects the first.
    pub variants: Vec<CompiledLesson>,
}

/// A scene, with the data for checking it.
#[derive(Clone, Debug, Default)]
pub struct Scene {
    pub scene: lesson_data::Scene,
    /// Checks in the `judge` language that must hold at the start, each with its line.
    pub start_checks: Vec<(u32, String)>,
    /// The line of its `start` script.
    pub start_line: u32,
}

impl Scene {
    /// As in [`Files`].
    pub fn file(&self) -> String {
        format!("scenes/{}.toml", self.scene.name)
    }
}

/// A lesson in all its languages, with the data for checking it.
#[derive(Clone, Debug, Default)]
pub struct CompiledLesson {
    /// The path of its manifest, as in [`Files`].
    pub manifest: String,
    /// One for each language; the first is English.
    pub lessons: Vec<Lesson>,
    /// One list for each of `lessons`, with one item for each step.
    pub guidance: Vec<Vec<Guidance>>,
    /// The line of its `start` script.
    pub start_line: u32,
    /// One for each step.
    pub tests: Vec<StepTests>,
    /// The commands, flags and terms on which later lessons of a path may rely.
    pub introduces: Vec<String>,
    /// The highest word count of any step in any language.
    pub words_max: usize,
}

/// The test cases of a step. A way is an attempt at the step, of one or more console lines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StepTests {
    /// The step's line in the manifest.
    pub line: u32,
    /// Correct attempts other than the solution.
    pub right: Vec<Vec<String>>,
    /// Takes the solution's place after the previous step's other ways, if the solution relies on
    /// something that they do not leave behind, such as a variable.
    pub fallback: Option<Vec<String>>,
    pub wrong: Vec<WrongAttempt>,
    /// The names of the solution's mutations that may get the unexpected verdict.
    pub excuses: Vec<String>,
    /// One for each of the step's [`Guidance::conditions`].
    pub triggers: Vec<Trigger>,
    /// Lines that texts show, to be run after the solution.
    pub run_blocks: Vec<RunBlock>,
    /// The virtual seconds to wait after a way for the goals to be met.
    pub settle_s: u32,
    /// Whether waiting alone solves the step.
    pub is_solved_by_waiting: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WrongAttempt {
    pub lines: Vec<String>,
    /// A substring of the English reason that the learner must get.
    pub reason: String,
    /// In the manifest.
    pub line: u32,
}

/// A way after which a state hint or a dead end must be shown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Trigger {
    pub lines: Vec<String>,
    /// The line of the condition's check in the manifest.
    pub line: u32,
}

/// A `run` block: lines in a text that are run separately from the ways.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RunBlock {
    pub lines: Vec<String>,
    /// Whether the last line is expected to fail.
    pub fails: bool,
    pub file: String,
    pub line: u32,
}

impl Sources {
    /// Compiles all lessons, scenarios and scenes.
    pub fn compile(&self) -> Course {
        compile::compile_course(self)
    }
}

/// Compiles lessons that have no images. `files` holds `index.toml` and the directories beside it.
pub fn compile(files: &Files) -> Course {
    Sources::from(files).compile()
}

/// Reads the scenes alone; `files` holds `scenes/`.
///
/// # Errors
/// All problems of their texts.
pub fn compile_scenes(files: &Files) -> Result<Vec<Scene>, Vec<Problem>> {
    let mut problems = Problems::default();
    let scenes = scenes::read_scenes(&Sources::from(files).files, &mut problems);
    let problems = problems.into_sorted();
    if problems.is_empty() { Ok(scenes) } else { Err(problems) }
}

/// A file that the page fetches.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BundleFile {
    /// The name before hashing, such as `lessons/v1.en.bin`.
    pub source: String,
    /// The final name, as the index refers to it.
    pub name: String,
    /// An image, or data encoded with postcard.
    pub bytes: Vec<u8>,
}

/// Builds the images and one file per lesson or scenario and language, and enters their names in the
/// index and the catalogue of `course`. `course` is compiled from `sources`, and `name` derives a
/// file's final name from its source name and bytes.
pub fn bundle(
    sources: &Sources,
    course: &mut Course,
    name: &dyn Fn(&str, &[u8]) -> String,
) -> Vec<BundleFile> {
    let mut out = used_images(sources, course);
    for compiled in &course.lessons {
        for (lesson, guidance) in compiled.lessons.iter().zip(&compiled.guidance) {
            let bytes = primitives::encode(&(lesson, guidance));
            let source = file_name(&lesson.id, &lesson.language);
            let name = name(&source, &bytes);
            let cards = course.index.lessons.iter_mut().filter(|card| card.id == lesson.id);
            let texts = cards.flat_map(|card| &mut card.texts);
            for text in texts.filter(|text| text.language == lesson.language) {
                text.file.clone_from(&name);
            }
            out.push(BundleFile { source, name, bytes });
        }
    }
    let practice::Catalogue { incidents, exams, puzzles } = &mut course.catalogue;
    for text in puzzles.iter_mut().flat_map(|card| &mut card.texts) {
        let source = text.file.clone();
        let bytes = primitives::encode(&course.puzzles[&source]);
        text.file = name(&source, &bytes);
        out.push(BundleFile { source, name: text.file.clone(), bytes });
    }
    let tasks =
        exams.iter_mut().flat_map(practice::Exam::all_tasks_mut).map(|task| &mut task.scenario);
    let scenarios = incidents.iter_mut().map(|incident| &mut incident.scenario).chain(tasks);
    for text in scenarios.flat_map(|scenario| &mut scenario.texts) {
        let all = course.scenarios.iter().flat_map(|it| &it.variants);
        let variants: Vec<_> = all
            .flat_map(|it| it.lessons.iter().zip(&it.guidance))
            .filter(|(lesson, _)| file_name(&lesson.id, &lesson.language) == text.file)
            .collect();
        let source = text.file.clone();
        let bytes = primitives::encode(&variants);
        text.file = name(&source, &bytes);
        out.push(BundleFile { source, name: text.file.clone(), bytes });
    }
    out
}

/// Images that no text shows are not published.
fn used_images(sources: &Sources, course: &Course) -> Vec<BundleFile> {
    let mut blocks: Vec<&Block> = Vec::new();
    let mut texts: Vec<&[Inline]> = Vec::new();
    for compiled in course.lessons.iter().chain(course.scenarios.iter().flat_map(|it| &it.variants))
    {
        let conditions = compiled.guidance.iter().flatten().flat_map(|it| &it.conditions);
        blocks.extend(conditions.flat_map(|condition| &condition.text));
        for lesson in &compiled.lessons {
            blocks.extend(&lesson.debrief);
            for step in &lesson.steps {
                blocks.extend(
                    step.hints.iter().chain([&step.text, &step.after, &step.notes]).flatten(),
                );
                texts.extend(step.goals.iter().map(Vec::as_slice));
            }
            for question in
                lesson.steps.iter().flat_map(|step| &step.prediction).chain(&lesson.quiz)
            {
                blocks.extend(question.text.iter().chain(&question.explanation));
                texts.extend(question.options.iter().chain(&question.rebuttals).map(Vec::as_slice));
            }
        }
    }
    texts.extend(blocks.into_iter().flat_map(Block::prose));
    let images: BTreeMap<&str, _> =
        sources.images.values().flatten().map(|it| (&*it.name, it)).collect();
    let used = texts.into_iter().flat_map(Inline::leaves).filter_map(|leaf| match leaf {
        Inline::Image { file, .. } => images.get_key_value(file.as_str()),
        _ => None,
    });
    let file = |image: &&sources::Image| BundleFile {
        source: image.source.clone(),
        name: image.name.clone(),
        bytes: image.bytes.clone(),
    };
    used.collect::<BTreeMap<_, _>>().into_values().map(file).collect()
}

/// Name of the index, relative to the page.
pub const INDEX_FILE: &str = "lessons/index.bin";

pub(crate) fn file_name(id: &str, language: &str) -> String {
    format!("lessons/{id}.{language}.bin")
}

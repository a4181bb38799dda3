//! The lessons' texts: read, validated, and made into what the page fetches.
//!
//! Whoever teaches should need no Rust, and whoever translates should not touch a check; the page should
//! parse neither.
//!
//! A lesson is a folder under `lessons/` with a manifest, which no language touches, and one text for
//! each language; [lessons/README.md](../../../../lessons/README.md) says how to write them. The same
//! goes for scenes, which are clusters to begin with. Texts come in
//! as a map from path to text and leave as [`frame::Lesson`] and [`frame::LessonIndex`]: this crate
//! opens no file. What is wrong is told all at once, each with file and line.
//!
//! Whether a step can be done, and not by accident, is not known here: `etcd-lab lessons check` runs
//! the [`Ways`].

mod commands;
mod compile;
mod index;
mod manifest;
mod markdown;
mod page;
mod scenes;
mod session;
mod sheet;
#[cfg(test)]
mod tests;
mod text;
mod validate;

use std::collections::BTreeMap;

use frame::{Lesson, LessonIndex};
use validate::Problems;

/// Texts by path below the folder of lessons, such as `v1/en.md`.
pub type Files = BTreeMap<String, String>;

/// The language in which every lesson is there.
pub const FIRST_LANGUAGE: &str = "en";
/// Most words that a learner reads to do a step.
pub const WORDS_MAX: usize = 120;

/// Something wrong in a text.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Problem {
    /// As in [`Files`].
    pub file: String,
    /// From 1.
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
    /// Those that could be read, in the order of the index.
    pub lessons: Vec<Compiled>,
    pub scenes: Vec<Scene>,
    /// By file and line.
    pub problems: Vec<Problem>,
}

/// A scene, and what the check needs beside it.
#[derive(Clone, Debug, Default)]
pub struct Scene {
    pub scene: frame::Scene,
    /// What is true as it begins, in the language of `judge`, each with its line.
    pub holds: Vec<(u32, String)>,
}

impl Scene {
    /// As in [`Files`].
    pub fn file(&self) -> String {
        format!("scenes/{}.toml", self.scene.name)
    }
}

/// One lesson, in every language, and what the check needs beside it.
#[derive(Clone, Debug, Default)]
pub struct Compiled {
    /// One for each language; the first is English.
    pub lessons: Vec<Lesson>,
    /// One for each step.
    pub ways: Vec<Ways>,
    /// Most words of a step, in any language.
    pub words_max: usize,
}

/// What must be true of a step when lines are entered. Each way is one or more lines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ways {
    /// Where the manifest's step begins.
    pub line: u32,
    /// Ways to do the step beside its solution.
    pub right: Vec<Vec<String>>,
    pub wrong: Vec<WrongWay>,
    /// Lines that texts show, to be run after the solution.
    pub shown: Vec<Shown>,
    /// Virtual seconds after a way in which the goals may still come true.
    pub settle_s: u32,
    /// To wait is a way to do it.
    pub waits: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WrongWay {
    pub lines: Vec<String>,
    /// A part of what the learner must be told, in English.
    pub reason: String,
    /// In the manifest.
    pub line: u32,
}

/// Lines in a text that are to be run by themselves.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Shown {
    pub lines: Vec<String>,
    /// The last of them must fail instead.
    pub fails: bool,
    pub file: String,
    pub line: u32,
}

/// Reads all lessons. `files` holds `index.toml`, the lessons' folders, and `fixtures/`.
pub fn compile(files: &Files) -> Course {
    compile::course(files)
}

/// Reads the scenes alone; `files` holds `scenes/`.
///
/// # Errors
/// All problems of their texts.
pub fn scenes(files: &Files) -> Result<Vec<Scene>, Vec<Problem>> {
    let mut problems = Problems::default();
    let scenes = scenes::scenes(files, &mut problems);
    let problems = problems.sorted();
    if problems.is_empty() { Ok(scenes) } else { Err(problems) }
}

/// A file that the page fetches.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BundleFile {
    /// `lessons/v1.en.bin` and the like; [`INDEX_FILE`] for the index.
    pub source: String,
    /// As the index names it.
    pub name: String,
    /// Postcard.
    pub bytes: Vec<u8>,
}

/// What the page fetches: one file for each lesson and language, then the index. `name` makes a file's
/// final name of its source name and bytes.
///
/// # Errors
/// All problems of the texts.
pub fn bundle(
    files: &Files,
    name: &dyn Fn(&str, &[u8]) -> String,
) -> Result<Vec<BundleFile>, Vec<Problem>> {
    let mut course = compile(files);
    if !course.problems.is_empty() {
        return Err(course.problems);
    }
    let mut out = Vec::new();
    for compiled in &course.lessons {
        for lesson in &compiled.lessons {
            let bytes = frame::encode(lesson);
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
    let (source, name) = (INDEX_FILE.to_string(), INDEX_FILE.to_string());
    out.push(BundleFile { source, name, bytes: frame::encode(&course.index) });
    Ok(out)
}

/// Name of the index, relative to the page.
pub const INDEX_FILE: &str = "lessons/index.bin";

pub(crate) fn file_name(id: &str, language: &str) -> String {
    format!("lessons/{id}.{language}.bin")
}

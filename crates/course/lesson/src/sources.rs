//! The files of a lessons directory: which ones belong to lessons, and how their bytes are decoded.

use std::collections::{BTreeMap, BTreeSet};

use primitives::text;
use unicode_normalization::UnicodeNormalization;

use crate::{Files, Problem, Unread};

pub(crate) const IMAGE_TYPES: [&str; 6] = [".png", ".jpg", ".jpeg", ".gif", ".webp", ".svg"];
pub const IMAGE_MB_MAX: usize = 5;
pub(crate) const MANIFESTS: [&str; 5] =
    ["lesson.toml", "incident.toml", "exam.toml", "task.toml", crate::presentations::MANIFEST];

/// By path, as in [`Files`]. An error is reported only if a text refers to that image.
pub(crate) type Images = BTreeMap<String, Result<Image, String>>;

#[derive(Clone, Debug)]
pub(crate) struct Image {
    /// The name before hashing.
    pub(crate) source: String,
    /// The published name, relative to the page.
    pub(crate) name: String,
    pub(crate) bytes: Vec<u8>,
}

/// The input of the compiler.
#[derive(Clone, Debug, Default)]
pub struct Sources {
    pub(crate) files: Files,
    pub(crate) images: Images,
    /// The texts that are not UTF-8, each with the line of its first invalid byte.
    pub(crate) misencoded: BTreeMap<String, u32>,
    /// The ids of lessons outside these sources that prerequisites, paths and keywords may name.
    pub external_lessons: BTreeSet<String>,
    /// The ids of the built-in drills, which keywords may name.
    pub external_drills: BTreeSet<String>,
    /// By language: the translations of the drills' texts, for the exams that consist of drills.
    pub drill_translations: BTreeMap<String, BTreeMap<String, String>>,
    /// The path that each file has in the author's folder or zip file.
    pub(crate) original_paths: BTreeMap<String, String>,
    /// The author's other files.
    pub unread: Vec<Unread>,
    /// The files come from a link, which must open although the checks have become stricter.
    pub is_from_link: bool,
}

impl Sources {
    /// Whether a file can be part of a lesson. Others, such as `notes.md` or an editor's
    /// backups, are not read. `path` is as in [`Files`].
    pub fn is_lesson_file(path: &str) -> bool {
        let (dir, name) = path.rsplit_once('/').unwrap_or(("", path));
        // File managers name a copy `v1 copy` or `v1 (2)`, and editors add `~`, `#` or `.bak`.
        let is_copy = |name: &str| name.contains([' ', '~', '#', '.']);
        match dir {
            "" => name == crate::index::INDEX,
            "scenes" | "puzzles" | "faults" | "setups" => {
                name.strip_suffix(".toml").is_some_and(|name| !is_copy(name))
            }
            _ if crate::drill_files::is_drill_file(path) => true,
            _ if is_image(name) => true,
            _ if path.starts_with("fixtures/") => name.ends_with(".txt"),
            _ => !is_copy(dir) && (MANIFESTS.contains(&name) || file_language(name).is_some()),
        }
    }

    /// Adds a file. `name` derives an image's published name from its source name and bytes.
    pub fn add(&mut self, path: &str, bytes: Vec<u8>, name: &dyn Fn(&str, &[u8]) -> String) {
        if is_image(path) {
            self.images.insert(path.nfc().collect(), load_image(path, bytes, name));
            return;
        }
        let text = text::decode(&bytes).unwrap_or_else(|error| {
            self.misencoded.insert(path.into(), error.line);
            error.text
        });
        self.files.insert(path.into(), text);
    }

    /// Adds a text, without its byte order mark and with Unix line ends.
    pub fn add_text(&mut self, path: &str, text: &str) {
        self.files.insert(path.into(), text::normalise(text));
    }

    /// The path and content of each text.
    pub fn texts(&self) -> impl Iterator<Item = (&str, &str)> {
        self.files.iter().map(|(path, text)| (path.as_str(), text.as_str()))
    }

    /// The path by which the author knows a file.
    pub fn original_path<'s>(&'s self, path: &'s str) -> &'s str {
        self.original_paths.get(path).map_or(path, |it| it)
    }

    /// Compiles one of the texts as a puzzle, in English.
    ///
    /// # Errors
    /// Its first problem.
    pub fn compile_puzzle(&self, file: &str) -> Result<board::Puzzle, Problem> {
        match self.misencoded.get(file) {
            Some(&line) => {
                Err(Problem { file: file.into(), line, text: text::Misencoded::REASON.into() })
            }
            None => crate::compile_puzzle(file, self.files.get(file).map_or("", |it| it)),
        }
    }

    /// Reads only the drills.
    ///
    /// # Errors
    /// All problems of their files.
    pub fn compile_drills(&self) -> Result<Vec<drills::Pattern>, Vec<Problem>> {
        let mut problems = crate::validate::Problems::default();
        let patterns = crate::drill_files::compile_drills(self, &mut problems);
        let problems = problems.into_sorted();
        if problems.is_empty() { Ok(patterns) } else { Err(problems) }
    }

    pub fn has_text(&self, path: &str) -> bool {
        self.files.contains_key(path)
    }
}

impl From<&Files> for Sources {
    fn from(files: &Files) -> Sources {
        let mut sources = Sources::default();
        files.iter().for_each(|(path, text)| sources.add_text(path, text));
        sources
    }
}

/// The language of a text file named like `de.md`, `pt-BR.md` or `zh-Hant.md`.
pub(crate) fn file_language(name: &str) -> Option<&str> {
    let tag = name.strip_suffix(".md")?;
    let mut parts = tag.split('-');
    let is_code = |part: &str| part.len() == 2 && part.bytes().all(|b| b.is_ascii_lowercase());
    let is_variant = |part: &str| {
        part.starts_with(|c: char| c.is_ascii_uppercase())
            && [2, 4].contains(&part.len())
            && part.bytes().all(|byte| byte.is_ascii_alphabetic())
    };
    (parts.next().is_some_and(is_code) && parts.all(is_variant)).then_some(tag)
}

pub fn is_image(path: &str) -> bool {
    IMAGE_TYPES.iter().any(|suffix| path.to_ascii_lowercase().ends_with(suffix))
}

fn load_image(
    path: &str,
    bytes: Vec<u8>,
    name: &dyn Fn(&str, &[u8]) -> String,
) -> Result<Image, String> {
    let file = path.rsplit('/').next().unwrap_or(path).to_ascii_lowercase();
    let (stem, suffix) = file.rsplit_once('.').unwrap_or_default();
    // Browsers recognise a bitmap by its content, whatever its name says.
    let signatures: [&[u8]; 4] = [b"\x89PNG", b"\xff\xd8\xff", b"GIF8", b"RIFF"];
    let is_valid = match suffix {
        "svg" => bytes.windows(4).any(|window| window == b"<svg"),
        _ => signatures.iter().any(|signature| bytes.starts_with(signature)),
    };
    if !is_valid {
        return Err("it is not in the format that its name says".into());
    }
    if bytes.len() > IMAGE_MB_MAX << 20 {
        return Err(format!("it is larger than {IMAGE_MB_MAX} MB"));
    }
    // The service worker and some hosts accept only these characters.
    let stem = stem.replace(|c: char| !c.is_ascii_alphanumeric(), "-");
    let source = format!("lessons/images/{stem}.{suffix}");
    Ok(Image { name: name(&source, &bytes), source, bytes })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_files_of_lessons_are_wanted() {
        let wanted = "index.toml,v1/en.md,v1/pt-BR.md,v1/lesson.toml,v1/img/A b.PNG,\
                      scenes/my_scene.toml,fixtures/a.txt,exams/a/b/task.toml";
        let stray = "README.md,Cargo.toml,v1/README.md,v1/notes.md,v1/en.md~,v1/#en.md#,v1/en-old.md,\
                     v1/en copy.md,v1/lesson.toml.bak,v1 copy/lesson.toml,v1.bak/lesson.toml,\
                     v1/Thumbs.db,scenes/a copy.toml,scenes/README.md";
        for (paths, is_wanted) in [(wanted, true), (stray, false)] {
            paths
                .split(',')
                .for_each(|path| assert_eq!(Sources::is_lesson_file(path), is_wanted, "{path}"));
        }
    }

    #[test]
    fn byte_order_marks_and_crlf_are_removed_and_other_encodings_are_noted() {
        let mut sources = Sources::default();
        for (path, bytes) in
            [("a", &b"\xef\xbb\xbfx\r\n"[..]), ("b", b"\xff\xfex\0\r\0\n\0"), ("c", b"x\n\xfc")]
        {
            sources.add(path, bytes.to_vec(), &|name, _| name.into());
        }
        assert_eq!([&sources.files["a"], &sources.files["b"]], ["x\n", "x\n"]);
        assert_eq!(Vec::from_iter(sources.misencoded), [("c".to_string(), 2)]);
    }
}

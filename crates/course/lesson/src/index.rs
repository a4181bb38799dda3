//! `index.toml`: the tracks with their lessons, and the library's paths and search keywords.

use std::collections::{BTreeMap, BTreeSet};

use lesson_data::{AUDIENCES, Chapter, TrackCard};
use serde::Deserialize;
use toml::Spanned;

use crate::manifest::{line_at, parse_toml};
use crate::validate::Problems;
use crate::{FIRST_LANGUAGE, Sources};

/// The file's name.
pub(crate) const INDEX: &str = "index.toml";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Index {
    #[serde(default, rename = "track")]
    tracks: Vec<TrackRow>,
    #[serde(default, rename = "path")]
    paths: Vec<PathRow>,
    #[serde(default, rename = "keyword")]
    keywords: Vec<Spanned<Keyword>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct TrackRow {
    id: Spanned<String>,
    /// By language.
    title: BTreeMap<String, String>,
    lessons: Vec<Spanned<String>>,
    #[serde(default)]
    subtitle: BTreeMap<String, String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PathRow {
    id: Spanned<String>,
    title: BTreeMap<String, String>,
    #[serde(default)]
    subtitle: BTreeMap<String, String>,
    #[serde(default)]
    audience: Vec<String>,
    #[serde(default)]
    lessons: Vec<String>,
    #[serde(default, rename = "chapter")]
    chapters: Vec<ChapterRow>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ChapterRow {
    title: BTreeMap<String, String>,
    #[serde(default)]
    outcome: BTreeMap<String, String>,
    lessons: Vec<String>,
}

/// The parts of the index that only the library uses.
#[derive(Clone, Debug, Default)]
pub struct Outline {
    pub paths: Vec<LearningPath>,
    /// By track id, then by language.
    pub subtitles: Vec<(String, Vec<(String, String)>)>,
    pub keywords: Vec<Keyword>,
}

/// A recommended sequence of lessons. Its texts are by language, English first.
#[derive(Clone, Debug, Default)]
pub struct LearningPath {
    pub id: String,
    /// In `index.toml`.
    pub line: u32,
    pub titles: Vec<(String, String)>,
    pub subtitles: Vec<(String, String)>,
    pub audience: Vec<String>,
    /// Those of all its chapters, if it has any.
    pub lessons: Vec<String>,
    pub chapters: Vec<Chapter>,
}

/// A search term for items whose text lacks it, such as an error that their commands print. Crate
/// `lesson-files` checks the ids, because this crate does not know the drills.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Keyword {
    pub text: String,
    /// In `index.toml`.
    #[serde(skip)]
    pub line: u32,
    #[serde(default)]
    pub lessons: Vec<String>,
    #[serde(default)]
    pub drills: Vec<String>,
    #[serde(default)]
    pub scenes: Vec<String>,
}

/// A lesson and its track.
pub(crate) struct Entry {
    pub(crate) track: String,
    pub(crate) id: String,
}

/// The ids of the lessons in the text of an `index.toml`. Empty if it has errors.
pub fn listed_lessons(text: &str) -> BTreeSet<String> {
    let tracks = parse_toml(INDEX, text).map_or(Vec::new(), |index: Index| index.tracks);
    tracks.into_iter().flat_map(|track| track.lessons).map(Spanned::into_inner).collect()
}

/// Reads the index and checks that it lists every lesson directory exactly once.
pub(crate) fn read_index(
    sources: &Sources,
    problems: &mut Problems,
) -> (Vec<TrackCard>, Vec<Entry>, Outline) {
    let files = &sources.files;
    let Some(text) = files.get(INDEX) else {
        problems.add(INDEX, 1, "this file is missing");
        return Default::default();
    };
    let index: Index = match parse_toml(INDEX, text) {
        Ok(index) => index,
        Err(problem) => {
            problems.push(problem);
            return Default::default();
        }
    };
    let mut tracks = Vec::<TrackCard>::new();
    let mut entries = Vec::<Entry>::new();
    let keyword = |row: Spanned<Keyword>| Keyword {
        line: line_at(text, row.span().start),
        ..row.into_inner()
    };
    let keywords = index.keywords.into_iter().map(keyword).collect();
    let mut outline = Outline { keywords, ..Outline::default() };
    for row in index.tracks {
        let line = line_at(text, row.id.span().start);
        let track = row.id.into_inner();
        if tracks.iter().any(|other| other.id == track) {
            problems.add(INDEX, line, &format!("track {track} is defined twice"));
        }
        for id in row.lessons {
            let line = line_at(text, id.span().start);
            let id = id.into_inner();
            if entries.iter().any(|other| other.id == id) {
                problems.add(INDEX, line, &format!("lesson {id} appears twice"));
                continue;
            }
            if !files.contains_key(&format!("{id}/lesson.toml")) {
                problems.add(INDEX, line, &format!("there is no {id}/lesson.toml"));
                continue;
            }
            entries.push(Entry { track: track.clone(), id });
        }
        if !row.title.contains_key(FIRST_LANGUAGE) {
            problems.add(INDEX, line, &format!("track {track} has no title in {FIRST_LANGUAGE}"));
        }
        if !row.subtitle.is_empty() {
            outline.subtitles.push((track.clone(), sort_english_first(row.subtitle)));
        }
        tracks.push(TrackCard { id: track, titles: sort_english_first(row.title) });
    }
    for path in files.keys() {
        if let Some(id) = path.strip_suffix("/lesson.toml")
            && !id.contains('/')
            && !entries.iter().any(|entry| entry.id == id)
        {
            problems.add(path, 1, &format!("add this lesson to a track in {INDEX}"));
        }
    }
    let is_lesson = |id: &str| {
        entries.iter().any(|entry| entry.id == id) || sources.external_lessons.contains(id)
    };
    for mut row in index.paths {
        let line = line_at(text, row.id.span().start);
        if !row.lessons.is_empty() && !row.chapters.is_empty() {
            problems.add(INDEX, line, "a path with chapters lists its lessons in those");
        }
        row.lessons.extend(row.chapters.iter().flat_map(|it| it.lessons.clone()));
        let chapter = |row: ChapterRow| Chapter {
            titles: sort_english_first(row.title),
            outcomes: sort_english_first(row.outcome),
            lessons: row.lessons,
        };
        for finding in validate_path(&row, is_lesson, &outline.paths) {
            problems.add(INDEX, line, &finding);
        }
        outline.paths.push(LearningPath {
            id: row.id.into_inner(),
            line,
            titles: sort_english_first(row.title),
            subtitles: sort_english_first(row.subtitle),
            audience: row.audience,
            lessons: row.lessons,
            chapters: row.chapters.into_iter().map(chapter).collect(),
        });
    }
    (tracks, entries, outline)
}

fn validate_path(
    row: &PathRow,
    is_lesson: impl Fn(&str) -> bool,
    earlier: &[LearningPath],
) -> Vec<String> {
    let id = row.id.get_ref();
    let mut findings = Vec::new();
    if earlier.iter().any(|path| path.id == *id) {
        findings.push(format!("path {id} is defined twice"));
    }
    if !row.title.contains_key(FIRST_LANGUAGE) {
        findings.push(format!("path {id} has no title in {FIRST_LANGUAGE}"));
    }
    if row.chapters.iter().any(|it| !it.title.contains_key(FIRST_LANGUAGE)) {
        findings.push(format!("a chapter of path {id} has no title in {FIRST_LANGUAGE}"));
    }
    if row.lessons.is_empty() {
        findings.push(format!("path {id} has no lessons"));
    }
    if row.audience.iter().any(|audience| !AUDIENCES.contains(&audience.as_str())) {
        findings.push(format!("`audience` may contain only {}", AUDIENCES.join(", ")));
    }
    for (at, lesson) in row.lessons.iter().enumerate() {
        if !is_lesson(lesson) {
            findings.push(format!("path {id} names lesson {lesson}, which is in no track"));
        } else if row.lessons[..at].contains(lesson) {
            findings.push(format!("path {id} names lesson {lesson} twice"));
        }
    }
    findings
}

pub(crate) fn sort_english_first(texts: BTreeMap<String, String>) -> Vec<(String, String)> {
    let mut texts = Vec::from_iter(texts);
    texts.sort_by_key(|(language, _)| language != FIRST_LANGUAGE);
    texts
}

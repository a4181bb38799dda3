//! Finds the course among an author's files, and accounts for every file that is not part of it.
//!
//! With an `index.toml`, the directory that holds it is the course. Without one, every directory with
//! a `lesson.toml` is a lesson and every puzzle file a puzzle, wherever they are. A lesson's files are
//! placed under its id, so the compiler does not see that `v1` is in `v1-first-key/`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use crate::drill_files::{has_drills, is_drill_file};
use crate::index::INDEX;
use crate::sources::{MANIFESTS, file_language, is_image};
use crate::validate::is_id;
use crate::{Course, Problem, Sources};

/// The id of a lesson whose directory has no usable name.
const DEFAULT_ID: &str = "lesson";
const SHARED_DIRS: [&str; 7] =
    ["scenes", "fixtures", "puzzles", "incidents", "exams", "faults", "setups"];

/// A file that is not part of the course.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Unread {
    pub file: String,
    pub reason: UnreadReason,
    /// It is meant to be part of the course, and is not a copy of a file that is.
    pub is_material: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum UnreadReason {
    OtherFile,
    Archive,
    /// It would be read if its name were in lower case, or lacked `.txt`.
    Spelling,
    /// File managers name a copy `v1 copy` or `v1 (2)`.
    Copy,
    OutsideCourse,
    OutsideLesson,
    SeveralIndexes,
    Duplicate,
    NoDrills,
}

impl fmt::Display for UnreadReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::OtherFile => "lessons have no file of this name",
            Self::Archive => "a zip file is not unpacked inside a folder or another zip file",
            Self::Spelling => "the name must be exact, such as lesson.toml or de.md",
            Self::Copy => {
                "its path has a space, dot, ~ or #, like a copy's; use only lower-case letters, \
                 digits and -"
            }
            Self::OutsideCourse => "it is outside the directory of index.toml",
            Self::OutsideLesson => "there is no lesson.toml in its directory or above it",
            Self::SeveralIndexes => "there are several, so all lessons form one track",
            Self::Duplicate => "another file has the same place in the course",
            Self::NoDrills => "it has no [[drill]]",
        })
    }
}

impl Sources {
    /// Whether a file may be part of a course, judging only by its name.
    pub fn may_read(path: &str) -> bool {
        let name = split_path(path).1;
        let is_text = [".toml", ".txt"].iter().any(|suffix| name.ends_with(suffix));
        is_text || is_image(name) || file_language(name).is_some()
    }

    /// Arranges an author's files. `files` has the content of those that [`Sources::may_read`], and
    /// `name` is as for [`Sources::add`].
    pub fn from_author_files(files: &AuthorFiles, name: &dyn Fn(&str, &[u8]) -> String) -> Sources {
        let layout = Layout::new(files);
        let mut sources = Sources::default();
        for (path, bytes) in files {
            let place = layout.place(path, bytes.as_deref().unwrap_or_default());
            let reason = match (place, bytes) {
                (Ok(place), _) if sources.original_paths.contains_key(&place) => {
                    UnreadReason::Duplicate
                }
                (Ok(place), Some(bytes)) if is_drill_file(&place) && !has_drills(bytes) => {
                    UnreadReason::NoDrills
                }
                (Ok(place), Some(bytes)) if Sources::is_lesson_file(&place) => {
                    sources.add(&place, bytes.clone(), name);
                    sources.original_paths.insert(place, path.clone());
                    continue;
                }
                _ if path.to_ascii_lowercase().ends_with(".zip") => UnreadReason::Archive,
                _ if is_misspelt(path) => UnreadReason::Spelling,
                (_, None) => UnreadReason::OtherFile,
                (Ok(place), _) if has_copy_mark(&place) => UnreadReason::Copy,
                (Ok(_), _) => UnreadReason::OtherFile,
                (Err(reason), _) => reason,
            };
            let is_material = is_material(path, reason, files) && !is_copy_of_other(path, files);
            sources.unread.push(Unread { file: path.clone(), reason, is_material });
        }
        if layout.root.is_none() {
            let ids = Vec::from_iter(layout.lessons.iter().filter_map(|(_, id)| id.as_ref()));
            let title = "{ en = 'Lessons', de = 'Lektionen' }";
            let index = format!("[[track]]\nid = 'course'\ntitle = {title}\nlessons = {ids:?}\n");
            sources.add_text(INDEX, if ids.is_empty() { "" } else { &index });
        }
        sources
    }

    /// The files that are meant to be part of `course`, which is compiled from these sources, but
    /// that it lacks although the compiler has found no fault in them.
    pub fn omitted_material(&self, course: &Course) -> Vec<Problem> {
        let problem = |file: &str, text| Problem { file: file.into(), line: 0, text };
        let unread = self.unread.iter().filter(|it| it.is_material);
        let mut omitted =
            Vec::from_iter(unread.map(|it| problem(&it.file, format!("not read: {}", it.reason))));
        // An item with a fault is missing too, and takes others with it.
        if !course.problems.is_empty() || !omitted.is_empty() {
            return omitted;
        }

        let lessons = course.lessons.iter().map(|it| split_path(&it.manifest).0.to_string());
        let scenarios = course.scenarios.iter().map(|it| format!("{}/", it.dir));
        let exams = course.catalogue.exams.iter().map(|it| format!("exams/{}/", it.id));
        let used = BTreeSet::from_iter(lessons.chain(scenarios).chain(exams));
        for (file, text) in self.texts().filter(|(file, _)| !used.contains(split_path(file).0)) {
            let (dir, name) = split_path(file);
            let has_manifest = MANIFESTS.iter().any(|it| self.has_text(&format!("{dir}{it}")));
            let reason = match name {
                "lesson.toml" => "a lesson's directory must be directly beside index.toml",
                "incident.toml" => "an incident's directory must be directly in incidents/",
                "exam.toml" => "an exam's directory must be directly in exams/",
                "task.toml" => "no exam.toml in the directory above lists this task",
                "en.md" if !has_manifest && has_steps(text) => "there is no lesson.toml beside it",
                _ => continue,
            };
            omitted.push(problem(file, format!("not used: {reason}")));
        }
        omitted
    }
}

type AuthorFiles = BTreeMap<String, Option<Vec<u8>>>;

/// Whether the name or the content of an unread file shows that it was written for the course.
fn is_material(path: &str, reason: UnreadReason, files: &AuthorFiles) -> bool {
    let (dir, name) = split_path(path);
    let name = name.to_ascii_lowercase();
    let bytes = files.get(path).and_then(Option::as_deref).unwrap_or_default();
    let text = || primitives::text::decode(bytes).unwrap_or_else(|error| error.text);
    let is_in_lesson = MANIFESTS.iter().any(|it| files.contains_key(&format!("{dir}{it}")));
    match reason {
        // `CI.md` is a translation only in a lesson.
        UnreadReason::Spelling => name.contains(".toml") || is_in_lesson,
        _ if name.ends_with(".toml") => has_key(&text(), "solution") || has_key(&text(), "holds"),
        _ => name.ends_with(".md") && has_steps(&text()),
    }
}

/// Whether the path is another's with a mark such as ` copy` or `.bak` in one of its names.
fn is_copy_of_other(path: &str, files: &AuthorFiles) -> bool {
    let suffix_at = path.rfind('.').unwrap_or(path.len());
    path[..suffix_at].match_indices([' ', '~', '#', '.']).any(|(at, _)| {
        let end = path[at..].find('/').map_or(suffix_at, |length| at + length);
        files.contains_key(&format!("{}{}", &path[..at], &path[end..]))
    })
}

fn has_steps(text: &str) -> bool {
    text.lines().any(|line| line.starts_with("## step "))
}

/// Does not parse the text, which may have errors.
fn has_key(text: &str, key: &str) -> bool {
    text.lines().any(|line| line.split('=').next().is_some_and(|it| it.trim() == key))
}

/// Directories end with a slash, and the top one is empty.
struct Layout<'p> {
    /// The directory of the index.
    root: Option<&'p str>,
    /// Each lesson's directory and id, in order. A copy has no id. With an index, these are only the
    /// lessons that declare an id.
    lessons: Vec<(&'p str, Option<String>)>,
}

impl<'p> Layout<'p> {
    fn new(files: &'p AuthorFiles) -> Layout<'p> {
        let dirs_with = |name| {
            let split = files.keys().map(|path| split_path(path));
            split.filter(|it| it.1 == name).map(|it| it.0).collect::<Vec<_>>()
        };
        let declared_id =
            |dir: &str| declared_id(dir, files.get(&format!("{dir}lesson.toml"))?.as_ref()?);

        let depth = |dir: &&str| dir.matches('/').count();
        let mut roots = dirs_with(INDEX);
        let least = roots.iter().map(depth).min();
        roots.retain(|dir| Some(depth(dir)) == least);
        if let [root] = roots[..] {
            let dirs =
                dirs_with("lesson.toml").into_iter().filter(|dir| depth(dir) == depth(&root) + 1);
            let lessons = dirs.filter_map(|dir| Some((dir, Some(declared_id(dir)?))));
            return Layout { root: Some(root), lessons: lessons.collect() };
        }
        let mut dirs = dirs_with("lesson.toml");
        dirs.sort_by_cached_key(|dir| natural_order_key(dir));
        let dir_name = |dir: &'p str| split_path(dir.trim_end_matches('/')).1;
        let is_plain = |dir: &'p str| is_id(dir_name(dir));
        let plain: BTreeSet<&str> = dirs.iter().copied().filter(|dir| is_plain(dir)).collect();
        let is_copy = |dir: &str| {
            let marks = dir.match_indices([' ', '~', '#', '.']);
            marks.map(|(at, _)| &dir[..at]).any(|start| {
                !dir[start.len()..dir.len() - 1].contains('/')
                    && plain.contains(&*format!("{start}/"))
            })
        };
        let is_alone = dirs.len() == 1;
        let mut used = BTreeSet::from(SHARED_DIRS.map(String::from));
        let mut choose_id = |dir| {
            let id = declared_id(dir).unwrap_or_else(|| match dir_name(dir) {
                name if is_plain(dir) => name.into(),
                _ if is_alone => DEFAULT_ID.into(),
                name => to_id(name, DEFAULT_ID),
            });
            let numbered = (2..).map(|number| format!("{id}-{number}"));
            std::iter::once(id.clone()).chain(numbered).find(|id| used.insert(id.clone()))
        };
        let lessons =
            dirs.iter().map(|&dir| (dir, if is_copy(dir) { None } else { choose_id(dir) }));
        Layout { root: None, lessons: lessons.collect() }
    }

    /// The path that a file would have in a lessons directory.
    fn place(&self, path: &str, bytes: &[u8]) -> Result<String, UnreadReason> {
        if let Some(root) = self.root {
            let place = path.strip_prefix(root).ok_or(UnreadReason::OutsideCourse)?;
            return Ok(match self.lessons.iter().find(|(dir, _)| path.starts_with(dir)) {
                Some((dir, Some(id))) => format!("{id}/{}", &path[dir.len()..]),
                _ => place.into(),
            });
        }
        let name = split_path(path).1;
        if name == INDEX {
            return Err(UnreadReason::SeveralIndexes);
        }
        let owners = self.lessons.iter().filter(|(dir, _)| path.starts_with(dir));
        let owner = owners.max_by_key(|(dir, _)| dir.len());
        let rest = format!("/{}", &path[owner.map_or(0, |(dir, _)| dir.len())..]);
        let shared = SHARED_DIRS.iter().filter_map(|dir| rest.rfind(&format!("/{dir}/"))).max();
        let shared =
            shared.map(|at| &rest[at + 1..]).filter(|_| owner.is_none() || !is_image(name));
        let as_drills = format!("drills/{name}");
        if rest.ends_with(&format!("/{as_drills}"))
            && is_drill_file(&as_drills)
            && (has_drills(bytes) || !is_puzzle(bytes))
        {
            return Ok(as_drills);
        }
        if let Some(stem) = name.strip_suffix(".toml").filter(|_| !MANIFESTS.contains(&name))
            && (shared.is_some_and(|it| it.starts_with("puzzles/")) || is_puzzle(bytes))
        {
            return Ok(format!("puzzles/{}.toml", to_id(stem, "puzzle")));
        }
        match (shared, owner) {
            (Some(shared), _) => Ok(shared.into()),
            (None, Some((_, Some(id)))) => Ok(format!("{id}{rest}")),
            (None, Some((_, None))) => Err(UnreadReason::Copy),
            (None, None) => Err(UnreadReason::OutsideLesson),
        }
    }
}

/// The directory with its slash, and the name.
fn split_path(path: &str) -> (&str, &str) {
    path.split_at(path.rfind('/').map_or(0, |at| at + 1))
}

/// The `id` of a manifest, if the directory's name is that id and a topic, or is not known. A copy
/// under another name is thus another lesson. It does not parse the text, which may have errors.
fn declared_id(dir: &str, manifest: &[u8]) -> Option<String> {
    let text = primitives::text::decode(manifest).unwrap_or_else(|error| error.text);
    let top = text.lines().take_while(|line| !line.starts_with('['));
    let (_, value) = top.filter_map(|line| line.split_once('=')).find(|it| it.0.trim() == "id")?;
    let id = value.split(['"', '\'']).nth(1).filter(|id| is_id(id) && !SHARED_DIRS.contains(id))?;

    let name = split_path(dir.trim_end_matches('/')).1;
    let has_topic = name.starts_with(&format!("{id}-")) && !name.contains([' ', '~', '#', '.']);
    (has_topic || name.is_empty()).then(|| id.into())
}

/// Does not parse the text, so that a puzzle with a syntax error is recognised too.
fn is_puzzle(bytes: &[u8]) -> bool {
    let text = primitives::text::decode(bytes).unwrap_or_else(|error| error.text);
    ["moves", "goal", "solution"].iter().filter(|key| has_key(&text, key)).count() >= 2
}

fn is_misspelt(path: &str) -> bool {
    let name = split_path(path).1;
    let lower = name.to_ascii_lowercase();
    // Windows hides the `.txt` that Notepad adds.
    let meant = lower.trim_end_matches(".txt");
    let is_fixed = meant == INDEX || MANIFESTS.contains(&meant) || file_language(meant).is_some();
    meant != name && is_fixed || meant.ends_with(".toml") && !name.ends_with(".toml")
}

fn has_copy_mark(place: &str) -> bool {
    place.rsplit_once('.').is_some_and(|(stem, _)| stem.contains([' ', '~', '#', '.']))
}

/// `Week 1` becomes `week-1`.
fn to_id(name: &str, prefix: &str) -> String {
    // A link's id has at most 40 characters.
    let name: String = name.chars().take(28).collect::<String>().to_ascii_lowercase();
    let words = name.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    match Vec::from_iter(words).join("-") {
        id if is_id(&id) => id,
        id => format!("{prefix}-{id}").trim_end_matches('-').into(),
    }
}

/// Sorts `Week 2` before `Week 10`.
fn natural_order_key(path: &str) -> Vec<(usize, Vec<u8>)> {
    let path = path.to_ascii_lowercase();
    let runs = path.as_bytes().chunk_by(|a, b| a.is_ascii_digit() && b.is_ascii_digit());
    runs.map(|run| (run.len(), run.to_vec())).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn arrange<'p>(paths: impl IntoIterator<Item = &'p str>) -> Sources {
        let content = |path: &str| match path {
            _ if path.contains("rown") => "moves = []\ngoal = ''",
            _ if path.contains("topic") => "id = 'k1' # short\n[[step]]\nid = 'put'",
            _ if path.contains("shop") => "[[ drill ]]\nid = ",
            _ if path.contains("ideas") => "todo = 'a drill'\n[[drills]]",
            _ => "",
        };
        let file =
            |path: &str| (path.into(), Sources::may_read(path).then(|| content(path).into()));
        Sources::from_author_files(&paths.into_iter().map(file).collect(), &|name, _| name.into())
    }

    #[test]
    fn each_file_gets_its_place_or_a_reason() {
        for case in [
            "My course/index.toml=index.toml,My course/a/en.md=a/en.md,b/en.md=OutsideCourse",
            "x/a/lesson.toml=a/lesson.toml,y/z/a/lesson.toml=a-2/lesson.toml,x/a/t.mp4=OtherFile",
            "lesson.toml=lesson/lesson.toml,en.md=lesson/en.md,scenes/s.toml=scenes/s.toml",
            "Week 1/lesson.toml=lesson/lesson.toml,Week 1/DE.md=Spelling,de.md=OutsideLesson",
            "S/Week 1/lesson.toml=week-1/lesson.toml,S/2/lesson.toml=lesson-2/lesson.toml",
            "一/lesson.toml=lesson/lesson.toml,二/lesson.toml=lesson-2/lesson.toml",
            "a/lesson.toml=a/lesson.toml,a copy/lesson.toml=Copy,a/b.zip=Archive",
            "a/lesson.toml=a/lesson.toml,a/b/lesson.toml=b/lesson.toml,a/b/en.md=b/en.md",
            "My Crown.toml=puzzles/my-crown.toml,x/puzzles/b.toml=puzzles/b.toml",
            "a/crown.toml=puzzles/crown.toml,b/crown.toml=Duplicate,Cargo.toml=OutsideLesson",
            "index.toml=index.toml,puzzles/second crown.toml=Copy,a/lesson.toml.txt=Spelling",
            "index.toml=index.toml,k1-topic/lesson.toml=k1/lesson.toml,k1-topic/a.png=k1/a.png",
            "index.toml=index.toml,my-topic/lesson.toml=my-topic/lesson.toml",
            "index.toml=index.toml,k1-topic copy/lesson.toml=Copy",
            "x/k1-topic/lesson.toml=k1/lesson.toml,k1-b/lesson.toml=k1-b/lesson.toml",
            "index.toml=index.toml,drills/shop.toml=drills/shop.toml,drills/ideas.toml=NoDrills",
            "x/drills/crown.toml=puzzles/crown.toml,x/drills/shop.toml=drills/shop.toml",
            "1/index.toml=SeveralIndexes,2/index.toml=SeveralIndexes,2/b/lesson.toml=b/lesson.toml",
        ] {
            let pairs = Vec::from_iter(case.split(',').filter_map(|pair| pair.split_once('=')));
            let sources = arrange(pairs.iter().map(|pair| pair.0));
            let read = sources.original_paths.iter().map(|(place, path)| (&**path, place.clone()));
            let unread = sources.unread.iter().map(|it| (&*it.file, format!("{:?}", it.reason)));
            let expected = pairs.iter().map(|(path, fate)| (*path, fate.to_string()));
            assert_eq!(BTreeMap::from_iter(read.chain(unread)), expected.collect(), "{case}");
        }
    }

    #[test]
    fn material_that_is_left_out_is_told_from_stray_files() {
        for (paths, omitted) in [
            ("a/lesson.toml.txt,a/notes.txt,CI.md,Cargo.toml", "a/lesson.toml.txt"),
            ("a/lesson.toml,a/DE.md,a/en.md~,a copy/lesson.toml", "a/DE.md"),
            (
                "index.toml,drills/plural.toml,drill/plural.toml",
                "drill/plural.toml,drills/plural.toml",
            ),
            ("index.toml,My week/lesson.toml", "My week/lesson.toml"),
            ("index.toml,week/a/lesson.toml,b/en.md", "b/en.md,week/a/lesson.toml"),
            ("index.toml,exams/a/b/task.toml", "exams/a/b/task.toml"),
        ] {
            let content = |path: &str| match path {
                "Cargo.toml" | "index.toml" => "",
                _ if path.ends_with(".md") => "## step a: A",
                _ => "[[drills]]\nsolution = 'ls'",
            };
            let file = |it: &str| (it.into(), Sources::may_read(it).then(|| content(it).into()));
            let files = paths.split(',').map(file).collect();
            let sources = Sources::from_author_files(&files, &|name, _| name.into());
            let found = sources.omitted_material(&Course::default());
            assert_eq!(Vec::from_iter(found.iter().map(|it| &*it.file)).join(","), omitted);
        }
    }

    #[test]
    fn lessons_without_an_index_are_in_natural_order() {
        let sources = arrange(["Week 10/lesson.toml", "week 2/lesson.toml"]);
        assert!(sources.files[INDEX].contains(r#"["week-2", "week-10"]"#));
    }

    proptest! {
        #[test]
        fn every_file_is_read_or_named_once(
            paths in prop::collection::btree_set(
                "((a|a copy|Week 1|puzzles|scenes|exams|é|\\.\\.|)/){0,3}\
                 (lesson\\.toml|index\\.toml|en\\.md|DE\\.md|crown\\.toml|x\\.png|x\\.zip|)",
                0..12,
            )
        ) {
            let sources = arrange(paths.iter().map(String::as_str));
            let unread = sources.unread.iter().map(|it| &it.file);
            let mut seen = Vec::from_iter(sources.original_paths.values().chain(unread));
            seen.sort();
            prop_assert_eq!(seen, Vec::from_iter(&paths));
        }
    }
}

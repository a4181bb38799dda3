//! Reads the drills under `drills/`, and checks what can be checked without running them.

use drills::{Api, Kind, Pattern, View};
use serde::Deserialize;
use session_input::PROFILES;

use crate::Sources;
use crate::manifest::line_at;
use crate::sources::MANIFESTS;
use crate::validate::{Problems, is_id};

/// An author may also have a lesson with the id `drills`, whose manifest is in the same directory.
pub(crate) fn is_drill_file(path: &str) -> bool {
    file_stem(path).is_some_and(|stem| !stem.contains('/'))
}

fn file_stem(path: &str) -> Option<&str> {
    path.strip_prefix("drills/").filter(|name| !MANIFESTS.contains(name))?.strip_suffix(".toml")
}

/// Whether a file defines a drill. It does not parse the text, which may have errors.
pub(crate) fn has_drills(bytes: &[u8]) -> bool {
    let text = primitives::text::decode(bytes).unwrap_or_else(|error| error.text);
    text.lines().any(|line| {
        let key = line.split([']', '=', '.']).next().unwrap_or_default();
        key.trim_matches([' ', '\t', '[', '"', '\'']) == "drill"
    })
}

pub(crate) fn compile_drills(sources: &Sources, problems: &mut Problems) -> Vec<Pattern> {
    let validate_check = |check: &str| judge::validate_check(check).err().map(|it| it.to_string());
    let mut all: Vec<Pattern> = Vec::new();

    // The compiler in the page adds the built-in files, whose drills give way to the author's. A file
    // manager's copy, which is not named like an id, comes after its original.
    let is_added = |file: &str| {
        !sources.original_paths.is_empty() && !sources.original_paths.contains_key(file)
    };
    let has_other_name = |file: &str| !file_stem(file).is_some_and(is_id);
    let mut drill_files = Vec::from_iter(sources.texts().filter(|(file, _)| is_drill_file(file)));
    drill_files.sort_by_key(|(file, _)| (is_added(file), has_other_name(file)));

    for (file, text) in drill_files {
        let mut report = |line, text: &str| {
            // Stored links carry such files with faults, which their readers cannot correct.
            if sources.is_from_link && has_other_name(file) {
                problems.warn(file, line, &format!("{text}; left out"));
            } else {
                problems.add(file, line, text);
            }
        };
        let patterns = parse_file(text, &validate_check).unwrap_or_else(|error| {
            report(error.line, &error.text);
            Vec::new()
        });
        for pattern in patterns {
            if all.iter().all(|known| known.id != pattern.id) {
                all.push(pattern);
            } else if !is_added(file) {
                report(0, &format!("another file has a drill {} too", pattern.id));
            }
        }
    }

    all.sort_by_key(|pattern| pattern.topic);
    all
}

impl Sources {
    /// The file and the line that define a drill.
    pub fn locate_drill(&self, id: &str) -> Option<(&str, u32)> {
        self.texts().filter(|(file, _)| is_drill_file(file)).find_map(|(file, text)| {
            let drills = toml::from_str::<DrillFile>(text).ok()?.drill;
            let drill = drills.iter().find(|it| it.get_ref().id == id)?;
            Some((file, line_at(text, drill.span().start)))
        })
    }
}

/// The first fault of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
struct FileError {
    line: u32,
    text: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct DrillFile {
    #[serde(default)]
    drill: Vec<toml::Spanned<Pattern>>,
}

/// The drills of a file. `validate_check` returns the syntax error of a check, if it has one.
fn parse_file(
    text: &str,
    validate_check: &dyn Fn(&str) -> Option<String>,
) -> Result<Vec<Pattern>, FileError> {
    let error_at = |offset: usize, message: String| {
        let line = 1 + text.bytes().take(offset).filter(|byte| *byte == b'\n').count();
        FileError { line: line as u32, text: message }
    };
    let file: DrillFile = toml::from_str(text)
        .map_err(|it| error_at(it.span().map_or(0, |span| span.start), it.message().into()))?;

    let mut patterns: Vec<Pattern> = Vec::new();
    for spanned in file.drill {
        let offset = spanned.span().start;
        let pattern = spanned.into_inner();
        let is_repeated = patterns.iter().any(|it| it.id == pattern.id);
        let fault = is_repeated.then(|| "another drill has this id".to_string());
        if let Some(fault) = fault.or_else(|| find_fault(&pattern, validate_check)) {
            return Err(error_at(offset, format!("drill {}: {fault}", pattern.id)));
        }
        patterns.push(pattern);
    }
    Ok(patterns)
}

fn find_fault(
    pattern: &Pattern,
    validate_check: &dyn Fn(&str) -> Option<String>,
) -> Option<String> {
    let is_id_byte = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    let required = [&pattern.id, &pattern.title, &pattern.task, &pattern.hint, &pattern.solution];
    let mut known_releases = PROFILES.iter();
    let are_releases_ordered =
        pattern.releases.iter().all(|it| known_releases.any(|own| own == it));
    let has_v2 = |release: &String| release.as_str() < "3.6";

    let rules = [
        (pattern.id.bytes().all(is_id_byte), "an id has only lower-case letters, digits and -"),
        (
            required.iter().all(|text| !text.trim().is_empty()),
            "id, title, task, hint and solution must not be empty",
        ),
        (!pattern.goals.is_empty(), "it needs a [[drill.goal]]"),
        (
            are_releases_ordered && !pattern.releases.is_empty(),
            "releases lists some of 3.3, 3.4, 3.5, 3.6 and 3.7, oldest first",
        ),
        (
            pattern.api != Api::V2 || pattern.releases.iter().all(has_v2),
            "etcd 3.6 has removed API v2, so list only earlier releases",
        ),
        (
            pattern.kind == Kind::Task || !pattern.code.is_empty(),
            "it needs the code to translate or to repair",
        ),
        (
            !pattern.is_lookup() || pattern.view == View::None,
            "a look-up has no view, which could show the answer",
        ),
    ];
    if let Some((_, rule)) = rules.into_iter().find(|(holds, _)| !holds) {
        return Some(rule.into());
    }

    let step = pattern.instantiate(1).step;
    let mut checks = step.goals.iter().map(|it| &it.check).chain(step.saves.iter().map(|it| &it.1));
    checks.find_map(|check| Some(format!("`{check}`: {}", validate_check(check)?)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const GOOD: &str = "# A comment\n[[drill]]\nid = \"a\"\ntitle = \"A\"\ntopic = \"ranges\"\n\
        task = \"Put `{k}`\"\nhint = \"Put\"\nsolution = \"etcdctl put {k} 1\"\n\
        [[drill.goal]]\ntext = \"It exists\"\ncheck = \"key({k})\"\n";

    fn parse(text: &str) -> Result<Vec<Pattern>, FileError> {
        parse_file(text, &|check| (!check.ends_with(')')).then(|| "unclosed".into()))
    }

    #[test]
    fn a_drill_needs_few_keys_and_survives_the_encoding_for_the_page() {
        let patterns = parse(GOOD).unwrap();
        assert_eq!((patterns[0].minutes, patterns[0].releases.len()), (1, 5));
        assert_eq!(primitives::decode(&primitives::encode(&patterns)), Ok(patterns));
    }

    #[test]
    fn a_broken_file_is_an_error_except_in_a_link_and_an_authors_drill_wins() {
        let files = [("drills/Week1.toml", "[[drill]]\nid ="), ("drills/own.toml", GOOD)];
        let files = files.map(|(path, text)| (path.into(), Some(text.into())));
        let mut sources = Sources::from_author_files(&files.into(), &|name, _| name.into());
        sources.add_text("drills/built-in.toml", &GOOD.replace("\"A\"", "\"Built in\""));
        for (is_from_link, problems) in [(false, 1), (true, 0)] {
            let course = Sources { is_from_link, ..sources.clone() }.compile();
            assert_eq!(course.problems.len(), problems, "{:?}", course.problems);
            assert_eq!(Vec::from_iter(course.drills.iter().map(|it| &it.title)), ["A"]);
        }
    }

    #[test]
    fn a_fault_is_reported_with_its_line() {
        for (from, to, line, words) in [
            ("hint =", "hnit =", 7, "unknown field `hnit`"),
            ("ranges", "range", 5, "there is no topic \"range\""),
            ("id = \"a\"", "id = \"A b\"", 2, "lower-case"),
            ("title = \"A\"", "title = \" \"", 2, "must not be empty"),
            ("hint =", "releases = [\"3.5\", \"3.4\"]\nhint =", 2, "oldest first"),
            ("hint =", "api = \"v2\"\nhint =", 2, "removed API v2"),
            ("hint =", "kind = \"repair\"\nhint =", 2, "needs the code"),
            ("key({k})", "key(", 2, "`key(`: unclosed"),
            ("# A comment\n", GOOD, 12, "another drill has this id"),
        ] {
            let error = parse(&GOOD.replace(from, to)).unwrap_err();
            assert!(error.line == line && error.text.contains(words), "{to}: {error:?}");
        }
    }
}

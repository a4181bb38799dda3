//! Reads the drills under `drills/`.

use drills::Pattern;

use crate::Files;
use crate::sources::MANIFESTS;
use crate::validate::{Problems, is_id};

/// An author may also have a lesson with the id `drills`, whose manifest is in the same directory.
pub(crate) fn is_drill_file(path: &str) -> bool {
    let name = path.strip_prefix("drills/").filter(|name| !MANIFESTS.contains(name));
    name.and_then(|name| name.strip_suffix(".toml")).is_some_and(is_id)
}

pub(crate) fn compile_drills(files: &Files, problems: &mut Problems) -> Vec<Pattern> {
    let validate_check = |check: &str| judge::validate_check(check).err().map(|it| it.to_string());
    let mut all: Vec<Pattern> = Vec::new();

    for (file, text) in files.iter().filter(|(file, _)| is_drill_file(file)) {
        let patterns = drills::parse_file(text, &validate_check).unwrap_or_else(|error| {
            problems.add(file, error.line, &error.text);
            Vec::new()
        });
        for pattern in patterns {
            if all.iter().any(|known| known.id == pattern.id) {
                problems.add(file, 0, &format!("another file has a drill {} too", pattern.id));
            } else {
                all.push(pattern);
            }
        }
    }

    all.sort_by_key(|pattern| pattern.topic);
    all
}

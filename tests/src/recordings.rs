//! The recordings of real etcd under `conformance/PROFILE/THEME/`, and the list of those that differ.

use std::fs;
use std::path::{Path, PathBuf};

/// The directory of the recordings.
pub fn root_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("conformance")
}

/// The recordings of a profile, as `THEME/NAME` and text, in order.
pub fn recordings(profile: &str) -> Vec<(String, String)> {
    let mut found = Vec::new();
    for theme in fs::read_dir(root_dir().join(profile)).expect("a folder of themes") {
        let theme = theme.expect("a theme").path();
        for case in fs::read_dir(&theme).expect("a folder of recordings") {
            let path = case.expect("a recording").path();
            let part =
                |path: &Path| path.file_stem().expect("a name").to_string_lossy().into_owned();
            let name = format!("{}/{}", part(&theme), part(&path));
            found.push((name, fs::read_to_string(&path).expect("a text")));
        }
    }
    found.sort();
    found
}

/// The list of cases that differ, and why: `known-differences.txt`.
pub fn known_differences() -> String {
    fs::read_to_string(root_dir().join("known-differences.txt")).expect("a list")
}

//! Generates the service worker: `web/service-worker.js`, preceded by the list of the build's files.
//!
//! Browsers look for a new service worker under its old URL, so its name has no hash. The list
//! makes its content change with every build.

use xtask::page::BuildMode;

use crate::assets::INDEX;
use crate::sizes::{EMBEDDING, is_needed_to_start};

/// The name of the script in `web/` and in the build.
pub(crate) const FILE: &str = "service-worker.js";

/// The files that a plain cluster, its terminal and the search need, besides those that start the cluster.
const ALSO_REQUIRED: [&str; 20] = [
    crate::answers::FILE,
    "words/answers.de.tsv",
    "words/answers.zh.tsv",
    "flag-help.js",
    "inside.wasm",
    lesson::CATALOGUE_FILE,
    "console.js",
    "console.wasm",
    "icon-192.png",
    "later.css",
    "later.wasm",
    lesson::INDEX_FILE,
    publish::DRILLS_FILE,
    publish::LIBRARY_FILE,
    "manifest.webmanifest",
    "offline.js",
    "picture.js",
    "screen.js",
    "shared.wasm",
    "tools.wasm",
];

/// The manual's pages, script and styles, and what runs its examples. Its images are in subdirectories.
fn is_needed_by_manual(source: &str) -> bool {
    EMBEDDING.contains(&source)
        || source.strip_prefix(crate::manual::DIR).is_some_and(|name| !name.contains('/'))
}

/// `files` has the source name, final name and length of each file. Names need no escaping, since
/// they consist of letters, digits and `._-/`.
pub(crate) fn generate<'a>(
    script: &[u8],
    files: impl Iterator<Item = (&'a str, &'a str, usize)>,
    purpose: BuildMode,
) -> Vec<u8> {
    let mut sizes = Vec::new();
    let mut required = Vec::new();
    for (source, name, length) in files.filter(|(source, ..)| *source != INDEX) {
        // A file without a hash is stored through a hashed copy.
        if source == name {
            continue;
        }
        sizes.push(format!("\"{name}\":{length}"));
        if is_needed_to_start(source)
            || ALSO_REQUIRED.contains(&source)
            || is_needed_by_manual(source)
        {
            required.push(format!("\"{name}\""));
        }
    }
    // `cargo xtask serve` adds modules later and without hashes, so stored copies would go stale.
    let is_development = purpose == BuildMode::Serve;
    // `web/files.js` recognises the list by its first words.
    let list = format!(
        "const BUILD = {{\"isDevelopment\":{is_development},\"required\":[{}],\"sizes\":{{{}}}}};\n",
        required.join(","),
        sizes.join(","),
    );
    [list.as_bytes(), script].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_list_has_every_file_and_requires_those_of_a_plain_cluster() {
        let files = [
            (INDEX, INDEX, 1),
            ("lab.wasm", "lab-1.wasm", 2),
            ("console.wasm", "console-2.wasm", 3),
            ("kube.wasm", "kube-3.wasm", 4),
        ];
        let text = |purpose| String::from_utf8(generate(b"run()", files.into_iter(), purpose));
        assert_eq!(
            text(BuildMode::Release).unwrap(),
            "const BUILD = {\"isDevelopment\":false,\"required\":[\"lab-1.wasm\",\"console-2.wasm\"],\
             \"sizes\":{\"lab-1.wasm\":2,\"console-2.wasm\":3,\"kube-3.wasm\":4}};\nrun()"
        );
        assert!(text(BuildMode::Serve).unwrap().contains("\"isDevelopment\":true"));
    }
}

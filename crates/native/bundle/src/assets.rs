//! Content-hashed names: `./ui.wasm` in a source becomes `./ui-1a2b3c4d.wasm` in the build.
//!
//! Sources refer to each other by plain literals (`"./lab.js"`, `url(./favicon.svg)`). A file's
//! hash covers its text after rewriting, so its name changes exactly when it or a dependency
//! changes. Files are therefore named in dependency order. `index.html` keeps its name.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Result, bail};
use site::names::hashed_name;

/// The page itself: the root of the references. Its name never changes.
pub const INDEX: &str = "index.html";

/// wasm-bindgen's glue names import modules like files, so there only existing files count as
/// references.
const GLUE_FILES: [&str; 8] = [
    "console.js",
    "course-compiler.js",
    "inspect.js",
    "kube.js",
    "lab.js",
    "review.js",
    "runbook.js",
    "ui.js",
];

/// Files by name, before or after hashing.
pub type Files = BTreeMap<String, Vec<u8>>;

/// The result of [`hash_names`].
pub struct HashedFiles {
    /// Contents by final name.
    pub files: Files,
    /// Final name by source name, of every file that the page needs.
    pub names: BTreeMap<String, String>,
    /// Sources that nothing refers to; they are left out of the build.
    pub unused: Vec<String>,
}

/// Renames every file reachable from `index.html` by its content hash and rewrites the references.
/// Files in `later` keep their names, because they are built afterwards.
///
/// # Errors
/// When a referenced file is missing, references form a cycle, or a text is not UTF-8.
pub fn hash_names(sources: &Files, later: &[String]) -> Result<HashedFiles> {
    let mut order = Vec::new();
    visit_references(INDEX, sources, later, &mut Vec::new(), &mut order)?;
    let mut names = BTreeMap::new();
    let mut files = Files::new();
    for source in order {
        let Some(bytes) = sources.get(&source) else { bail!("{source} does not exist") };
        let bytes = if is_text(&source) {
            rewrite_references(std::str::from_utf8(bytes)?, &names).into_bytes()
        } else {
            bytes.clone()
        };
        let name = if source == INDEX { source.clone() } else { hashed_name(&source, &bytes) };
        files.insert(name.clone(), bytes);
        names.insert(source, name);
    }
    let unused = sources.keys().filter(|name| !names.contains_key(*name)).cloned().collect();
    Ok(HashedFiles { files, names, unused })
}

/// Depth first, so that a file comes after everything that it refers to.
fn visit_references(
    name: &str,
    sources: &Files,
    later: &[String],
    path: &mut Vec<String>,
    order: &mut Vec<String>,
) -> Result<()> {
    if later.iter().any(|other| other == name) || order.iter().any(|done| done == name) {
        return Ok(());
    }
    let from = path.last().cloned().unwrap_or_else(|| "the build".into());
    let Some(bytes) = sources.get(name) else {
        bail!("{from} refers to ./{name}, which does not exist");
    };
    if path.iter().any(|open| open == name) {
        bail!("{} and ./{name} refer to each other: a hash cannot be in its own text", from);
    }
    path.push(name.to_owned());
    if is_text(name) {
        let is_glue = GLUE_FILES.contains(&name);
        let inner = referenced_names(std::str::from_utf8(bytes)?).into_iter();
        for inner in inner.filter(|inner| !is_glue || sources.contains_key(inner)) {
            visit_references(&inner, sources, later, path, order)?;
        }
    }
    path.pop();
    order.push(name.to_owned());
    Ok(())
}

fn is_text(name: &str) -> bool {
    [".html", ".js", ".css", ".svg", ".webmanifest"].iter().any(|suffix| name.ends_with(suffix))
}

/// The names in every quoted or parenthesised `./name.ext` or `./dir/name.ext` of a text.
fn referenced_names(text: &str) -> BTreeSet<String> {
    find_references(text).map(|(_, name)| name.to_owned()).collect()
}

/// Every literal reference with its position in the text.
fn find_references(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let opens = |before: &str| before.ends_with(['"', '\'', '`', '(']);
    text.match_indices("./").filter_map(move |(at, _)| {
        let rest = &text[at + 2..];
        let length = rest.find(|c: char| !c.is_ascii_alphanumeric() && !"._-/".contains(c))?;
        let (name, after) = rest.split_at(length);
        let closed = after.starts_with(['"', '\'', '`', ')', '?', '#']);
        (opens(&text[..at]) && closed && name.contains('.')).then_some((at + 2, name))
    })
}

fn rewrite_references(text: &str, names: &BTreeMap<String, String>) -> String {
    let mut out = String::with_capacity(text.len());
    let mut copied = 0;
    for (at, name) in find_references(text) {
        if let Some(hashed) = names.get(name) {
            out += &text[copied..at];
            out += hashed;
            copied = at + name.len();
        }
    }
    out + &text[copied..]
}

#[cfg(test)]
mod tests {
    use site::names::is_hashed_name;

    use super::*;

    fn sources(list: &[(&str, &str)]) -> Files {
        list.iter().map(|(name, text)| ((*name).into(), text.as_bytes().to_vec())).collect()
    }

    fn page() -> Files {
        sources(&[
            ("index.html", "<link href=\"./style.css\"><script src='./boot.js'></script>"),
            ("style.css", "a { background: url(./favicon.svg) }"),
            ("favicon.svg", "<svg/>"),
            ("boot.js", "import('./ui.js'); fetch(`./ui.wasm`); new Worker(\"./worker.js\")"),
            ("ui.js", "imports = { './ui_bg.js': {} }; fetch('./later.wasm')"),
            ("later.wasm", "\0asm"),
            ("ui.wasm", "\0asm"),
            ("worker.js", "import { create } from './ui.js'"),
            ("notes.js", "nobody asks for this"),
        ])
    }

    #[test]
    fn references_are_rewritten_to_the_names_on_disk() {
        let hashed = hash_names(&page(), &[]).unwrap();
        for (name, bytes) in &hashed.files {
            if name.starts_with("ui-") {
                continue;
            }
            let text = String::from_utf8_lossy(bytes).into_owned();
            for inner in referenced_names(&text) {
                assert!(hashed.files.contains_key(&inner), "{name} names {inner}");
                assert!(is_hashed_name(&inner), "{name} names {inner}");
            }
        }
        assert_eq!(hashed.files.len(), 8);
        assert_eq!(hashed.names[INDEX], INDEX);
        assert_eq!(hashed.unused, ["notes.js"]);
    }

    #[test]
    fn a_change_renames_exactly_the_file_and_its_dependants() {
        let before = hash_names(&page(), &[]).unwrap().names;
        let mut changed = page();
        changed.insert("ui.js".into(), b"export { x }; fetch('./later.wasm')".to_vec());
        let after = hash_names(&changed, &[]).unwrap().names;
        let renamed: Vec<&str> =
            before.keys().filter(|name| before[*name] != after[*name]).map(|n| &**n).collect();
        assert_eq!(renamed, ["boot.js", "ui.js", "worker.js"]);
    }

    #[test]
    fn only_whole_literals_count_as_references() {
        for (text, expected) in [
            ("'./lab.js'", vec!["lab.js"]),
            ("'../lab.js'", vec![]),
            ("// see ./lab.js for more", vec![]),
            ("'./lab.js?x' './lab.js#y'", vec!["lab.js"]),
            ("'./dir/lab.js'", vec!["dir/lab.js"]),
            ("'./dir/'", vec![]),
            ("'./' './lab'", vec![]),
        ] {
            assert_eq!(Vec::from_iter(referenced_names(text)), expected, "{text}");
        }
    }

    #[test]
    fn missing_files_and_cycles_are_reported() {
        let missing = sources(&[("index.html", "'./boot.js'")]);
        let error = hash_names(&missing, &[]).err().expect("missing").to_string();
        assert_eq!(error, "index.html refers to ./boot.js, which does not exist");
        let hashed = hash_names(&missing, &["boot.js".to_owned()]).unwrap();
        assert_eq!(hashed.files[INDEX], b"'./boot.js'", "what comes later keeps its name");
        let circle =
            sources(&[("index.html", "'./a.js'"), ("a.js", "'./b.js'"), ("b.js", "'./a.js'")]);
        let error = hash_names(&circle, &[]).err().expect("circle").to_string();
        assert!(error.starts_with("b.js and ./a.js refer to each other"), "{error}");
    }
}

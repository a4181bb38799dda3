//! Checks that every test is compiled, and that no library has an empty test program.
//!
//! With `autotests = false`, cargo does not discover test files. With `test = false` or
//! `doctest = false`, it would silently leave out the first test that a library gets.

use super::Source;

const AUTOTESTS_OFF: &str = "autotests = false";

/// Reports tests that no program includes, and programs without tests.
pub fn findings(sources: &[Source]) -> Vec<String> {
    let directory = |source: &Source| {
        let dir = source.path.strip_suffix("Cargo.toml")?;
        let is_off = source.text.contains(AUTOTESTS_OFF);
        is_off.then(|| unlisted_findings(sources, &format!("{dir}tests/"), &source.text))
    };
    let targets = sources.iter().filter_map(|manifest| target_findings(sources, manifest));
    sources.iter().filter_map(directory).chain(targets).flatten().collect()
}

/// `None` unless the source is the manifest of a library.
fn target_findings(sources: &[Source], manifest: &Source) -> Option<Vec<String>> {
    let src = format!("{}src/", manifest.path.strip_suffix("Cargo.toml")?);
    let files = sources.iter().filter(|it| it.path.starts_with(&src) && it.is_rust());
    let (programs, library): (Vec<_>, Vec<_>) = files.partition(|it| {
        it.path[src.len()..].starts_with("bin/") || it.path[src.len()..] == *"main.rs"
    });
    library.iter().find(|it| it.path.ends_with("src/lib.rs"))?;

    let mut found = Vec::new();
    for (table, key, files, is_tested) in [
        ("[lib]", "test", &library, has_test as fn(&str) -> bool),
        ("[lib]", "doctest", &library, has_doctest),
        ("[[bin]]", "test", &programs, has_test),
    ] {
        let mut tables = manifest.text.split("\n\n").filter(|it| it.contains(table));
        let is_off = tables.any(|it| it.contains(&format!("\n{key} = false")));
        if !files.is_empty() && is_off == files.iter().any(|it| is_tested(&it.text)) {
            let advice = if is_off { "has tests, so remove" } else { "has no such tests, so add" };
            found.push(format!("{}:1: {table} {advice} `{key} = false`", manifest.path));
        }
    }
    Some(found)
}

fn has_test(text: &str) -> bool {
    text.contains("#[test]") || text.contains("#[tokio::test")
}

fn has_doctest(text: &str) -> bool {
    let lines = text.lines().map(str::trim_start);
    let fences = lines.filter_map(|it| it.strip_prefix("/// ```").or(it.strip_prefix("//! ```")));
    fences.step_by(2).any(|language| ["", "rust", "no_run", "compile_fail"].contains(&language))
}

fn unlisted_findings(sources: &[Source], dir: &str, manifest: &str) -> Vec<String> {
    let name = |source: &Source| {
        let name = source.path.strip_prefix(dir)?.strip_suffix(".rs")?;
        (!name.contains('/')).then(|| name.to_owned())
    };
    let files: Vec<_> = sources.iter().filter_map(|file| Some((name(file)?, file))).collect();
    let is_program = |name: &str| manifest.contains(&format!("[[test]]\nname = \"{name}\"\n"));
    let (programs, modules): (Vec<_>, Vec<_>) =
        files.into_iter().partition(|(name, _)| is_program(name));
    let is_named = |name: &str| {
        let line = format!("mod {name};");
        programs.iter().any(|(_, file)| file.text.lines().any(|found| found == line))
    };
    let unnamed = modules.iter().filter(|(name, _)| !is_named(name));
    unnamed
        .map(|(_, file)| format!("{}:1: no program of tests has this module", file.path))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_library_has_exactly_the_test_programs_that_it_needs() {
        let count = |table: &str, code: &str| {
            let source = |path: &str, text: &str| Source { path: path.into(), text: text.into() };
            findings(&[source("a/Cargo.toml", table), source("a/src/lib.rs", code)]).len()
        };
        let both_off = "[lib]\ntest = false\ndoctest = false\n";
        let tested = "//! ```\n//! ```\n#[test]";
        let untested = "//! ```text\n//! ```";
        assert_eq!([count(both_off, untested), count("", tested)], [0, 0]);
        assert_eq!([count(both_off, tested), count("", untested)], [2, 2]);
    }

    #[test]
    fn an_unlisted_test_file_is_reported() {
        let source = |path: &str, text: &str| Source { path: path.into(), text: text.into() };
        let manifest =
            "autotests = false\n\n[[test]]\nname = \"suite\"\n\n[[test]]\nname = \"own\"\n";
        let mut sources = vec![
            source("crates/a/Cargo.toml", manifest),
            source("crates/a/tests/suite.rs", "//! x\n\nmod kv;\n// mod lease;\n"),
            source("crates/a/tests/own.rs", ""),
            source("crates/a/tests/kv.rs", ""),
            source("crates/a/tests/kv/part.rs", ""),
            source("crates/b/Cargo.toml", ""),
            source("crates/b/tests/free.rs", ""),
        ];
        assert_eq!(findings(&sources), Vec::<String>::new());
        sources.push(source("crates/a/tests/lease.rs", ""));
        assert_eq!(
            findings(&sources),
            ["crates/a/tests/lease.rs:1: no program of tests has this module"]
        );
    }
}

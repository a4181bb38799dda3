//! Checks that every test file is compiled. With `autotests = false`, cargo does not discover them.

use super::Source;

const AUTOTESTS_OFF: &str = "autotests = false";

/// Reports test files that no test binary of their crate includes.
pub fn findings(sources: &[Source]) -> Vec<String> {
    let directory = |source: &Source| {
        let dir = source.path.strip_suffix("Cargo.toml")?;
        let is_off = source.text.contains(AUTOTESTS_OFF);
        is_off.then(|| unlisted_findings(sources, &format!("{dir}tests/"), &source.text))
    };
    sources.iter().filter_map(directory).flatten().collect()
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

//! Finds the commands shown in a lesson's text. The lesson check must run each one, either in a way
//! (a scripted attempt at a step) or in a `run` block.

use std::collections::BTreeSet;

use lesson_data::{Block, Inline};

/// Inline code that starts with one of these is a command and must be run by the check.
const PROGRAMS: [&str; 7] =
    ["etcdctl", "etcdutl", "lab", "export", "unset", "etcd", "ETCDCTL_API="];
/// Code that contains one of these placeholders is a syntax summary, not a runnable command.
const PLACEHOLDERS: [&str; 18] = [
    "KEY", "VALUE", "ID", "NAME", "N", "REV", "TTL", "FILE", "PREFIX", "COMMAND", "URL", "SECONDS",
    "MEMBER", "END", "FROM", "TO", "PATH", "...",
];

/// The set of lines that the check runs.
#[derive(Default)]
pub(crate) struct TestedLines(BTreeSet<String>);

impl TestedLines {
    pub(crate) fn add<'l>(&mut self, lines: impl IntoIterator<Item = &'l String>) {
        self.0.extend(lines.into_iter().map(|line| collapse_whitespace(line)));
    }

    pub(crate) fn contains(&self, line: &str) -> bool {
        self.0.contains(&collapse_whitespace(line))
    }
}

fn collapse_whitespace(line: &str) -> String {
    line.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The commands in the inline code of `words`. Code inside bold text is exempt, because lessons
/// were never required to run it.
pub(crate) fn find_in_inlines(words: &[Inline]) -> impl Iterator<Item = &str> {
    let checked = words.split(|word| matches!(word, Inline::StrongMarkup(_)));
    checked.flat_map(Inline::leaves).filter_map(|word| match word {
        Inline::Code(code) if is_command(code) => Some(code.as_str()),
        _ => None,
    })
}

/// The inline commands in `blocks`. The caller handles fenced blocks.
pub(crate) fn find_in_blocks(blocks: &[Block]) -> Vec<&str> {
    blocks.iter().flat_map(Block::prose).flat_map(find_in_inlines).collect()
}

/// Whether the code is runnable as written, and so must be run by the check.
fn is_command(code: &str) -> bool {
    let mut words = code.split_whitespace();
    let first = words.next().unwrap_or_default();
    let is_program = PROGRAMS.iter().any(|program| match program.strip_suffix('=') {
        Some(_) => first.starts_with(program),
        None => first == *program,
    });
    is_program && code.contains(' ') && !code.split_whitespace().any(is_placeholder)
}

fn is_placeholder(word: &str) -> bool {
    let value = match word.split_once('=') {
        Some(("--sort-by", _)) => return false,
        Some((_, value)) => value,
        None => word,
    };
    PLACEHOLDERS.contains(&value.trim_matches(['[', ']', '"', '\'']))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_are_distinguished_from_names_and_templates() {
        for (code, is) in [
            ("etcdctl put name Alice", true),
            ("etcdctl", false),
            ("put name", false),
            ("etcdctl put KEY VALUE", false),
            ("etcdctl get k --rev=N", false),
            ("etcdctl get / --prefix --sort-by=KEY", true),
            ("lab stop m1", true),
            ("laboratory work", false),
            ("ETCDCTL_API=2 etcdctl ls", true),
            ("export ETCDCTL_API=3", true),
        ] {
            assert_eq!(is_command(code), is, "{code}");
        }
    }
}

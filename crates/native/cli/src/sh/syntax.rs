//! Recognises the two shell commands that `etcd-lab sh` must act on itself: `exit` and `ssh`.

use host::lang::ast::{CommandKind, Item, Word, WordPart};
use host::lang::parse;

/// The words of an item's first command, if that is a simple command that runs in the foreground
/// and keeps the shell's standard input.
fn simple_command_words(item: &Item) -> Option<&[Word]> {
    let [command] = &item.and_or.first.commands[..] else { return None };
    let CommandKind::Simple { words, .. } = &command.kind else { return None };
    let redirects_input = command.redirects.iter().any(|redirect| redirect.fd == 0);
    (!item.background && !redirects_input).then_some(&words[..])
}

fn literal_text(word: &Word) -> Option<&str> {
    match &word[..] {
        [WordPart::Literal(text)] => Some(text),
        _ => None,
    }
}

/// Whether a command line has an unconditional `exit`. The lab's shell restarts after `exit` and
/// does not report it, so the caller has to know beforehand.
pub(super) fn has_exit(line: &str) -> bool {
    let items = parse(line).unwrap_or_default();
    items
        .iter()
        .filter_map(simple_command_words)
        .any(|words| words.first().and_then(literal_text) == Some("exit"))
}

/// The line and host of each top-level `ssh HOST` that has neither a command nor input. In a script
/// it returns at once, which surprises users who paste an interactive session into a file.
pub(super) fn interactive_logins(script: &str) -> Vec<(u32, String)> {
    let login = |item: &Item| {
        let words: Vec<&str> =
            simple_command_words(item)?.iter().map(literal_text).collect::<Option<_>>()?;
        let mut words = words.strip_prefix(&["ssh"])?.iter();
        let host = loop {
            match *words.next()? {
                "-i" | "-l" | "-o" | "-p" => _ = words.next(),
                word if word.starts_with('-') => {}
                word => break word,
            }
        };
        let is_login = words.next().is_none() && item.and_or.rest.is_empty();
        is_login.then(|| (item.and_or.line, host.to_string()))
    };
    parse(script).unwrap_or_default().iter().filter_map(login).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_exit_of_the_shell_itself_counts() {
        for line in ["exit", " exit 3", "exit $?", "echo bye; exit 1 # done"] {
            assert!(has_exit(line), "{line}");
        }
        for line in ["echo exit", "echo 'a; exit'", "(exit 3)", "exit | cat", "exit &", "exit '"] {
            assert!(!has_exit(line), "{line}");
        }
    }

    #[test]
    fn only_ssh_without_command_or_input_is_a_login() {
        let script = "ssh a ls\nssh -l root b\nssh c <<END\nssh d\nEND\necho ls | ssh e\n";
        assert_eq!(interactive_logins(script), [(2, "b".to_string())]);
    }
}

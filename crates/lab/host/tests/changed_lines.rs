//! A [`Change`] of a typed line changes only its own word, as the shell's scanner reads the result.

use bash::scan::simple_commands;
use host_query::command_line::{Change, quote, quote_remote, quote_text};
use proptest::prelude::*;

/// A value or a file name.
const TEXT: &str = "[a-c/ ,'\"$\\\\;#(é]{1,8}";

/// A word in one of the ways in which people quote it.
fn spell(word: &str, style: u8) -> String {
    let escape = |special: &str| {
        String::from_iter(
            word.chars().flat_map(|c| special.contains(c).then_some('\\').into_iter().chain([c])),
        )
    };
    match style {
        0 => quote(word),
        1 => format!("\"{}\"", escape("\"$\\")),
        2 => escape(" '\"$\\;#("),
        _ => String::from_iter(word.chars().map(|c| quote_text(&c.to_string()))),
    }
}

/// The words of a line's only command, or of the one that it gives to another shell.
fn read(line: &str) -> Vec<String> {
    let [command] = &simple_commands(line, &|_| None)[..] else {
        panic!("not one command: {line}")
    };
    let words = Vec::from_iter(command.words.iter().map(|it| it.clone().expect(line)));
    match words[0].as_str() {
        "ssh" | "sh" => read(&words[2..].join(" ")),
        _ => words,
    }
}

proptest! {
    #[test]
    fn only_the_named_word_changes(
        [old, new, other] in [TEXT, TEXT, TEXT],
        styles in [0..4u8, 0..4u8],
        form in 0..4,
        shell in 0..3,
    ) {
        let [old, new, other] = [format!("/{old}"), format!("/{new}"), format!("x /{old} {other}")];
        let [typed, bystander] = [spell(&old, styles[0]), spell(&other, styles[1])];
        let setting = Change::Setting { name: "--file".into(), value: new.clone() };
        let (argument, change, expected) = match form {
            0 => (typed, Change::value(&old, &new), vec![new]),
            1 => (format!("--file={typed}"), Change::value(&old, &new), vec![format!("--file={new}")]),
            2 => (format!("--file={typed}"), setting, vec![format!("--file={new}")]),
            _ => (format!("--file {typed}"), setting, vec!["--file".into(), new]),
        };
        let command = format!("restore {bystander} {argument}");
        let line = match shell {
            0 => command,
            1 => format!("ssh node {}", quote_remote(&command)),
            _ => format!("sh -c {}", spell(&command, styles[1])),
        };

        let changed = change.apply(&line).expect(&line);
        prop_assert_eq!(read(&changed), [vec!["restore".into(), other], expected].concat(), "{}", changed);
    }

    #[test]
    fn any_line_is_searched_without_a_panic(line in "(ssh|-c|a|=|é|[ '\"$\\\\;#()\n]){0,14}") {
        for change in [Change::value("a", "b c"), Change::value("", "a="), Change::words(&["a"], "")] {
            change.candidates(&line);
        }
    }
}

#[test]
fn a_change_keeps_the_users_quotes_and_expansions() {
    let path = Change::value("/opt/snap.db", "/my backups/snap.db");
    for (line, changed) in [
        ("restore \"/opt/snap.db\" $DIR", "restore \"/my backups/snap.db\" $DIR"),
        (
            "restore /opt/snap.db > '/opt/snap.db 2'",
            "restore '/my backups/snap.db' > '/opt/snap.db 2'",
        ),
        ("ssh node ls /opt/snap.db", "ssh node ls \"'/my backups/snap.db'\""),
        ("echo \"$(ls /opt/snap.db)\"", "echo \"$(ls '/my backups/snap.db')\""),
    ] {
        assert_eq!(path.apply(line).as_deref(), Some(changed));
    }
    assert_eq!(path.apply("cp /opt/snap.db /opt/snap.db"), None);
}

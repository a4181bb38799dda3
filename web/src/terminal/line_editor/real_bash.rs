//! Generated key sequences must leave the same line and cursor here and in the system's bash, which
//! reads them from a pseudo-terminal. No sequence contains Enter, so bash runs none of the lines.

#![allow(clippy::disallowed_methods)] // bash is a real program

use super::LineEditor;
use super::tests::{history, press};
use nix::pty::openpty;
use std::fs::File;
use std::io::{BufRead, BufReader, Read, Write};
use std::process::{Command, Stdio};
use test_support::{XorShift64, sample};

/// The number of sequences in the soak tests.
const SEQUENCES: u64 = 2000;
const KEYS_MAX: usize = 24;

/// After a failed search, readline compares the query with the start of the oldest line instead of
/// the shown one. No query begins like the first line here, which avoids that bug.
const HISTORY: [&str; 7] = [
    "vi x",
    "etcdctl put /app/a 'b c'",
    "lab status 2>&1",
    "etcdctl get a --prefix|wc",
    "echo $(date +%s)",
    "etcdctl get a --prefix|wc",
    "ETCDCTL_API=2 etcdctl ls",
];

/// Each is typed key by key, or pasted.
const TEXTS: [&str; 8] =
    ["a", "t", " ", "et", "get ", "/app/Key-1 ", "ctl", "member list --write-out=table"];

/// Keys, with the bytes that a terminal sends for them unless those follow from the name.
const KEYS: &str = "C-a C-e C-b C-f C-k C-u C-w C-y C-y,A-y C-d C-h C-t C-p C-n C-_ C-@ C-x,C-u \
    C-x,C-x C-x,Backspace A-b A-f A-d A-t A-u A-l A-c A-r A-y A-. A-.,A-. A-_ A-< A-> A-Backspace \
    Backspace Delete Home End ArrowLeft ArrowRight ArrowUp ArrowDown C-ArrowLeft C-ArrowRight";

/// Makes Ctrl-] print the cursor and the line, and exit.
const SET_UP: &str = r#"bind -x '"\C-]": printf "%s:%s" "$READLINE_POINT" "$READLINE_LINE"; exit'"#;

#[derive(Clone, Debug)]
enum Input {
    Key(String),
    Paste(&'static str),
}

fn terminal_bytes(name: &str) -> String {
    let sequence = match name {
        "Backspace" => "\x7f",
        "Delete" => "\x1b[3~",
        "Home" => "\x1b[H",
        "End" => "\x1b[F",
        "ArrowUp" => "\x1b[A",
        "ArrowDown" => "\x1b[B",
        "ArrowRight" => "\x1b[C",
        "ArrowLeft" => "\x1b[D",
        "C-ArrowRight" => "\x1b[1;5C",
        "C-ArrowLeft" => "\x1b[1;5D",
        _ => match name.split_at_checked(2) {
            Some(("C-", letter)) => return char::from(letter.as_bytes()[0] & 0x1f).into(),
            Some(("A-", rest)) => return format!("\x1b{}", terminal_bytes(rest)),
            _ => name,
        },
    };
    sequence.into()
}

fn edit_in_bash(inputs: &[Input]) -> String {
    let pty = openpty(None, None).expect("a pseudo-terminal");
    let mut terminal = File::from(pty.master);
    let entries = HISTORY.map(|line| format!("history -s '{}'", line.replace('\'', r"'\''")));
    let mut bash = Command::new("bash")
        .args(["--norc", "-i"])
        .env_clear()
        .envs([("TERM", "xterm"), ("INPUTRC", "/dev/null"), ("HISTFILE", ""), ("PS1", "ready\n")])
        // If a sequence swallows Ctrl-], bash exits after this many seconds, with no result.
        .env("TMOUT", "3")
        .env("PROMPT_COMMAND", format!("{SET_UP}; {}", entries.join("; ")))
        .stdin(pty.slave.try_clone().expect("a descriptor"))
        .stderr(pty.slave)
        .stdout(Stdio::piped())
        .spawn()
        .expect("bash starts");

    // Before the prompt, the terminal itself would act on Ctrl-U and the like.
    let mut screen = BufReader::new(terminal.try_clone().expect("a descriptor"));
    assert!((&mut screen).lines().any(|line| line.is_ok_and(|it| it.contains("ready"))));
    let bytes = inputs.iter().map(|input| match input {
        Input::Key(name) => terminal_bytes(name),
        Input::Paste(text) => format!("\x1b[200~{text}\x1b[201~"),
    });
    terminal.write_all((bytes.collect::<String>() + "\x1d").as_bytes()).expect("bash reads");

    // The read fails once bash has closed the terminal.
    let _ = screen.read_to_end(&mut Vec::new());
    let mut result = String::new();
    bash.stdout.take().expect("a pipe").read_to_string(&mut result).expect("text");
    bash.wait().expect("bash ends");
    result
}

fn edit_here(inputs: &[Input]) -> LineEditor {
    let mut editor = LineEditor::default();
    for input in inputs {
        match input {
            Input::Key(name) => press(&mut editor, name, &history(&HISTORY)),
            Input::Paste(text) if editor.paste_into_search(text, &history(&HISTORY)) => {}
            Input::Paste(text) => drop(editor.paste(editor.cursor(), text, false)),
        }
    }
    editor
}

/// The cursor and the line, here and in bash, if they differ.
fn difference(inputs: &[Input]) -> Option<(String, String)> {
    // Ctrl-L ends a search, in which Ctrl-] would not work.
    let inputs = &[inputs, &[Input::Key("C-l".into())]].concat();
    let editor = edit_here(inputs);
    let results = (format!("{}:{}", editor.cursor(), editor.text()), edit_in_bash(inputs));
    (results.0 != results.1).then_some(results)
}

fn generate(seed: u64) -> Vec<Input> {
    let mut random = XorShift64(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15));
    let keys = Vec::from_iter(KEYS.split_whitespace());
    let mut inputs = Vec::new();
    for _ in 0..=random.below(KEYS_MAX) {
        let text = TEXTS[random.below(TEXTS.len())];
        let editor = edit_here(&inputs);
        let mut names = Vec::new();
        match random.below(12) {
            0 if text.len() > 1 => inputs.push(Input::Paste(text)),
            // readline forgets text that extends an earlier insertion in a recalled line.
            0..=2 if editor.history_offset > 0 && editor.line.is_edited() => {}
            // Text that is typed ahead would not separate two kills.
            0..=2 => names.extend(text.matches(|_| true).chain(["C-l"])),
            3 => {
                // readline would continue a kill or a yank after the search, in another line.
                names.extend(["C-l", "C-r"]);
                names.extend(text.matches(|_| true).take(random.below(4)));
                let others = ["C-r", "C-r", "Backspace", "C-g"];
                names.extend((0..random.below(4)).map(|_| others[random.below(others.len())]));
            }
            _ => names.extend(keys[random.below(keys.len())].split(',')),
        }

        for name in names {
            let editor = edit_here(&inputs);
            let is_left_out = match name {
                // It would end bash.
                "C-d" => editor.text().is_empty(),
                // readline takes a NUL that ends a search for the absence of a key.
                "C-@" => editor.search_prompt().is_some(),
                _ => false,
            };
            if !is_left_out {
                inputs.push(Input::Key(name.into()));
            }
        }
    }
    inputs
}

/// The shortest start of a sequence that shows a difference, and does not end within a command.
fn shrink(inputs: &[Input]) -> &[Input] {
    let is_complete = |it: &&[Input]| !edit_here(it).has_prefix;
    let mut starts = (0..inputs.len()).map(|end| &inputs[..end]).filter(is_complete);
    starts.find(|start| difference(start).is_some()).unwrap_or(inputs)
}

#[test]
#[ignore = "needs bash 5.2"]
fn generated_key_sequences_edit_the_line_as_in_bash() {
    let seeds = sample(1..=SEQUENCES, 20).into_iter();
    let failed = Vec::from_iter(seeds.filter(|seed| difference(&generate(*seed)).is_some()));

    let describe = |seed: &u64| {
        let inputs = generate(*seed);
        let inputs = shrink(&inputs);
        format!("seed {seed}: {inputs:?}\n  here and in bash: {:?}\n", difference(inputs))
    };
    let examples = String::from_iter(failed.iter().take(12).map(describe));
    assert!(failed.is_empty(), "{} sequences differ:\n{examples}", failed.len());
}

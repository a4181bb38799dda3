//! Tests against recordings of the real kubectl in `conformance/public-kube`, which is outside the
//! repository. Without the recordings these tests print a note and pass.

mod describe;
mod generate;
mod whole;

use std::collections::BTreeMap;

/// A command and the real kubectl's output.
struct RecordedCommand {
    command: String,
    /// Lines of a here-document, if it reads one.
    input: String,
    output: String,
}

/// The commands of a recording under `tests/conformance/kube`.
fn recordings(path: &str) -> Vec<RecordedCommand> {
    parse(&test_support::read_recording(&format!("conformance/kube/{path}")))
}

fn parse(text: &str) -> Vec<RecordedCommand> {
    let mut all: Vec<RecordedCommand> = Vec::new();
    let blocks = text.split("```console\n").skip(1);
    for block in blocks.filter_map(|block| block.split("\n```").next()) {
        for command in format!("\n{block}\n").split("\n$ ").skip(1) {
            let (first, rest) = command.split_once('\n').unwrap_or((command, ""));
            let input: String = rest
                .lines()
                .map_while(|line| line.strip_prefix("> "))
                .filter(|line| *line != "E")
                .map(|line| format!("{line}\n"))
                .collect();
            let output = rest.lines().skip_while(|line| line.starts_with("> "));
            let output: String = output
                .filter(|line| !line.starts_with("? "))
                .map(|line| format!("{line}\n"))
                .collect();
            // One empty line ends every output.
            let output =
                output.strip_suffix("\n\n").map_or(output.clone(), |text| format!("{text}\n"));
            all.push(RecordedCommand { command: first.into(), input, output });
        }
    }
    all
}

/// Splits a simple command into words like a shell. `None` if it has pipes, redirections or
/// expansions.
fn split_words(command: &str) -> Option<Vec<String>> {
    let mut words = Vec::new();
    let mut word = None::<String>;
    let mut quote = None;
    for character in command.chars() {
        match (character, quote) {
            ('\'' | '"', None) => {
                quote = Some(character);
                word.get_or_insert_default();
            }
            (_, Some(mark)) if mark == character => quote = None,
            ('|' | ';' | '>' | '<' | '&' | '$', None) => return None,
            (' ', None) => words.extend(word.take()),
            _ => word.get_or_insert_default().push(character),
        }
    }
    words.extend(word);
    Some(words)
}

/// Asserts that the texts match. `[..]` matches anything within a line.
fn assert_output_matches(command: &str, output: &str, expected: &str) {
    let mut lines = output.lines();
    let mut wanted = expected.lines();
    loop {
        let line = lines.next();
        let want = wanted.next();
        let is_same = match (line, want) {
            (None, None) => return,
            (Some(line), Some(want)) => match want.split_once("[..]") {
                Some((start, end)) => line.starts_with(start) && line.ends_with(end),
                None => line == want,
            },
            _ => false,
        };
        assert!(is_same, "{command}\n{line:?}\n{want:?}\n\n{output}");
    }
}

/// Files by their paths.
type Files = BTreeMap<&'static str, &'static [u8]>;

//! Checks that each procedure and Kubernetes transcript names the source of its expected output.
//!
//! A test of the lab's own output detects regressions, but is no evidence that the lab behaves like
//! the real program. `tests/README.md` describes the three kinds of source.

use super::Source;

/// The directories and extensions of the files that need a source line.
const SCRIPTS: [(&str, &str); 3] = [
    ("tests/procedures/", ".sh"),
    ("tests/conformance/kube/", ".trycmd"),
    ("tests/tests/kubernetes_transcripts/", ".trycmd"),
];

const MALFORMED: &str = "expected `# source: recorded PROGRAM VERSION`, \
                         `# source: documentation NAME` or `# source: own output`";
const NOT_A_RECORDING: &str = "this cannot be a recording: it expects a message of the lab";

/// Reports scripts whose second line is not a valid source line.
pub fn findings(sources: &[Source]) -> Vec<String> {
    sources
        .iter()
        .filter(|source| is_script(&source.path))
        .filter_map(|script| {
            let message = problem(&script.text, expected_output(script, sources))?;
            Some(format!("{}:2: {message}", script.path))
        })
        .collect()
}

fn is_script(path: &str) -> bool {
    SCRIPTS.iter().any(|&(dir, extension)| path.starts_with(dir) && path.ends_with(extension))
}

/// A transcript contains its output. That of a shell script counts as empty if it is not UTF-8.
fn expected_output<'a>(script: &'a Source, sources: &'a [Source]) -> &'a str {
    let Some(stem) = script.path.strip_suffix(".sh") else { return &script.text };
    let path = format!("{stem}.expected");
    sources.iter().find(|source| source.path == path).map_or("", |source| source.text.as_str())
}

fn problem(script: &str, expected: &str) -> Option<&'static str> {
    let source = script.lines().nth(1).and_then(|line| line.strip_prefix("# source: "));
    let words: Vec<&str> = source.unwrap_or_default().split_whitespace().collect();
    match words[..] {
        ["own", "output"] | ["documentation", _, ..] => None,
        ["recorded", _, version, ..] if version.starts_with(|c: char| c.is_ascii_digit()) => {
            has_lab_message(expected).then_some(NOT_A_RECORDING)
        }
        _ => Some(MALFORMED),
    }
}

fn has_lab_message(output: &str) -> bool {
    output.contains("not in this lab") || output.split_whitespace().any(|word| word == "lab:")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_source_line_must_be_complete() {
        for (line, expected) in [
            ("# source: recorded bash 5.2.15, sed 4.9", None),
            ("# source: documentation systemd.unit(5)", None),
            ("# source: own output", None),
            ("# source: recorded etcd", Some(MALFORMED)),
            ("# source: recorded from etcd", Some(MALFORMED)),
            ("# source: documentation", Some(MALFORMED)),
            ("# source: memory", Some(MALFORMED)),
            ("echo\n# source: own output", Some(MALFORMED)),
            ("", Some(MALFORMED)),
        ] {
            assert_eq!(problem(&format!("# args:\n{line}"), "OK\n"), expected, "{line}");
        }
    }

    #[test]
    fn a_recording_cannot_expect_a_message_of_the_lab() {
        let recorded = "# args:\n# source: recorded etcd 3.7.4\n";
        let transcript = "# Title\n# source: recorded kubectl 1.37.2\ncp: not in this lab\n";
        let sources = [
            ("tests/procedures/a.sh", recorded),
            ("tests/procedures/a.expected", "OK\nlab: m1 is down\n"),
            ("tests/procedures/b.sh", recorded),
            ("tests/procedures/b.expected", "gitlab: OK\n"),
            ("tests/procedures/c.sh", "# args:\n# source: own output\n"),
            ("tests/procedures/c.expected", "lab: m1 is down\n"),
            ("tests/conformance/kube/d.trycmd", transcript),
            ("tests/conformance/record.sh", ""),
        ];
        let sources = sources.map(|(path, text)| Source { path: path.into(), text: text.into() });
        let paths = ["tests/procedures/a.sh", "tests/conformance/kube/d.trycmd"];
        assert_eq!(findings(&sources), paths.map(|path| format!("{path}:2: {NOT_A_RECORDING}")));
    }
}

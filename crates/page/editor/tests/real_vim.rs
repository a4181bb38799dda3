//! Compares the text and the cursor with a recording of vim 9.0, made by `recording/record.py`.

use crate::{type_keys, vi};

fn sample(name: &str) -> String {
    match name {
        "manifest.txt" => include_str!("recording/manifest.txt").into(),
        "prose.txt" => include_str!("recording/prose.txt").into(),
        "100 lines" => (1..=100).map(|number| format!("line {number}\n")).collect(),
        _ => String::new(),
    }
}

#[test]
fn key_sequences_have_the_same_result_as_in_vim() {
    let mut text = String::new();
    let mut failures = Vec::new();
    let mut count = 0;
    for case in include_str!("recording/vim.tsv").lines() {
        if let Some(name) = case.strip_prefix("# ") {
            text = sample(name);
            continue;
        }
        let fields: Vec<&str> = case.split('\t').collect();
        let mut expected: Vec<&str> = text.split_inclusive('\n').collect();
        let new = fields.get(4).unwrap_or(&"").replace('⇥', "\t").replace('⏎', "\n");
        if let [_, _, first, replaced, ..] = fields[..] {
            let first = first.parse::<usize>().unwrap() - 1;
            expected.splice(first..first + replaced.parse::<usize>().unwrap(), [new.as_str()]);
        }
        let mut editor = vi(&text);
        type_keys(&mut editor, &format!("{}<Esc><Esc>", fields[0]));
        let cursor = format!("{}:{}", editor.cursor().line + 1, editor.cursor().col + 1);
        if editor.text() != expected.concat() {
            let actual = editor.text();
            let new: Vec<&str> =
                actual.lines().filter(|line| !text.lines().any(|old| old == *line)).collect();
            failures.push(format!(
                "{case}\n    but there are {} lines, with {new:?}",
                actual.lines().count()
            ));
        } else if cursor != fields[1] {
            failures.push(format!("{case}\n    but the cursor is at {cursor}"));
        }
        count += 1;
    }
    assert!(count > 400, "the recording has only {count} cases");
    assert!(failures.is_empty(), "{} of {count} differ:\n{}", failures.len(), failures.join("\n"));
}

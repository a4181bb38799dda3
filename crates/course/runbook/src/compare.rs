//! Compares output with a block's sample, ignoring the parts that differ between any two runs.

use crate::{Step, StepKind};

/// Whether the output is the step's sample. A step without a sample accepts any output, and a
/// stream may print more than its sample.
pub fn matches_sample(step: &Step, output: &str) -> bool {
    let sample = comparable_lines(step.sample.iter().map(String::as_str));
    let output = comparable_lines(output.lines());
    // `reached[n]`: the sample so far matches the first n lines of the output.
    let mut reached = vec![false; output.len() + 1];
    reached[0] = true;
    for expected in &sample {
        if expected == "..." {
            (1..reached.len()).for_each(|at| reached[at] |= reached[at - 1]);
            continue;
        }
        let unannotated = expected.split(" # ").next().unwrap_or_default();
        for (at, line) in output.iter().enumerate().rev() {
            reached[at + 1] = reached[at] && (expected == line || matches_line(unannotated, line));
        }
        reached[0] = false;
    }
    sample.is_empty()
        || reached[output.len()]
        || (step.kind == StepKind::Stream && reached.contains(&true))
}

/// `...` stands for any text.
fn matches_line(expected: &str, line: &str) -> bool {
    let Some((start, last)) = expected.rsplit_once("...") else { return expected == line };
    let mut parts = start.split("...").map(str::trim);
    let rest = line.strip_prefix(parts.next().unwrap_or_default());
    rest.and_then(|rest| parts.try_fold(rest, |rest, part| Some(rest.split_once(part)?.1)))
        .is_some_and(|rest| rest.ends_with(last.trim()))
}

fn comparable_lines<'t>(lines: impl Iterator<Item = &'t str>) -> Vec<String> {
    // Table borders, log entries, and the prompts of `txn -i`.
    let ignored =
        regex!(r#"^([-+|─┌┬┐├┼┤└┴┘]*$|\{"level":|compares:|(success|failure) requests \(|# )"#);
    let password_prompt = regex!(r"^(Type p|P)assword of .*|^(New p|P)assword: ?\**");
    let variable = regex!(concat!(
        r"\b([0-9a-f]{14,16}|\d{17,20}|[A-Za-z]{16}\.\d+|[\d.]+ [kMG]B)\b",
        r#"|\d{4}-\d\d-\d\d[T ][\d:.]+(Z|[+-][\d:]+)?|\b\d+(\.\d+s|(\.\d+)?[mµn]s)\b"#,
        r#"|remaining\(\d+s\)|"raft_term": ?"?\d+"#,
    ));
    let mask = |line: &str| {
        let line = line.split_whitespace().collect::<Vec<_>>().join(" ");
        let line = line.replace(['…', '⋮'], "...").replace('│', "|");
        variable.replace_all(&password_prompt.replace(&line, ""), "*").into_owned()
    };
    lines.map(mask).filter(|line| !ignored.is_match(line)).collect()
}

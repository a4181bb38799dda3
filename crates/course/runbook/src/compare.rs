//! Compares output with a block's sample, ignoring the parts that differ between any two runs.

use crate::step::is_help;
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

/// Whether the block shows the failure that printed this output. A sample error excuses only itself.
pub(crate) fn shows_failure(step: &Step, output: &str) -> bool {
    // Releases wrap one cause in different prefixes, and the v2 API appends its index.
    let cause = |line: &str| {
        let line = regex!(r"\s*(\[\d+\]|#.*)$").replace(line, "");
        let line = comparable_lines(std::iter::once(&*line)).concat();
        let cause = line.rsplit(": ").next().unwrap_or_default();
        format!("...{}...", cause.trim_start_matches("desc = ").to_lowercase())
    };
    let causes: Vec<String> = step.sample_errors().map(|line| cause(line)).collect();
    let lines = comparable_lines(output.lines());
    let is_shown = |line: &&String| causes.iter().any(|it| matches_line(it, &line.to_lowercase()));
    let mut errors = lines.iter().filter(|line| line.starts_with("Error"));
    // etcdctl ends a list of failed endpoints with a summary, which samples often leave out.
    let is_summary = |line: &&String| line.ends_with("unhealthy cluster");
    let sample = comparable_lines(step.sample.iter().map(String::as_str));
    let is_exact =
        !sample.is_empty() && !sample.concat().contains("...") && matches_sample(step, output);
    is_exact
        || lines.iter().any(|line| is_shown(&line))
            && errors.all(|it| is_shown(&it) || is_summary(&it))
}

/// Whether a group of subcommands, such as `etcdctl snapshot`, answered an unknown one with its usage.
/// cobra exits with status 0 then.
pub(crate) fn printed_only_usage(step: &Step, output: &str) -> bool {
    let usage = regex!(r"(?im)^usage:\n\s*etcd(?:ctl|utl) ([a-z]+) (?:<subcommand>|\[command\])");
    let Some(found) = usage.captures(output) else { return false };
    let mut words = step.text.split_whitespace().skip_while(|word| *word != &found[1]);
    let has_subcommand = words.nth(1).is_some_and(|it| regex!(r"^[a-z][a-z-]*$").is_match(it));
    has_subcommand && !is_help(&step.text) && !usage.is_match(&step.sample.join("\n"))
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
        r#"|remaining\(\d+s\)|"(raft_term|cluster_id|member_id|ID|lease|leader)": ?"?\d+"#,
        r#"|"(ClusterID|MemberID|RaftTerm|Lease)" : \d+"#,
    ));
    let mask = |line: &str| {
        let line = line.split_whitespace().collect::<Vec<_>>().join(" ");
        let line = line.replace(['…', '⋮'], "...").replace('│', "|");
        let line = regex!(r"^(lease|Member|member) [0-9a-f]+ ").replace(&line, "$1 * ");
        let line = regex!(r"^(\| )?[0-9a-f]{4,16}(,| \|) (un)?started")
            .replace(&line, "$1*$2 ${3}started");
        variable.replace_all(&password_prompt.replace(&line, ""), "*").into_owned()
    };
    lines.map(mask).filter(|line| !ignored.is_match(line)).collect()
}

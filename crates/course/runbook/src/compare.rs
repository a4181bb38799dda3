//! Compares output with a block's sample. Module `masks` knows the parts that may differ.

use std::borrow::Cow;

use regex_lite::Regex;

use crate::masks::{Masker, Subject, mask_cell};
use crate::step::is_help;
use crate::{Step, StepKind};

/// The most commands whose output one sample may show together.
const JOINED_STEPS_MAX: usize = 20;
/// etcdctl prints no narrower table.
const BORDER_BYTES_MIN: usize = 20;

/// Compares the samples of one document.
#[derive(Default)]
pub struct Comparison {
    /// The keys and values that the document's commands store.
    stored: String,
}

impl Comparison {
    /// Notes what a command or a script stores.
    pub fn learn(&mut self, commands: &str) {
        let write = regex!(r"(?s)\s(?:put|set|mk|update|txn|create|apply|patch)\s(.*)");
        if let Some(found) = write.captures(commands) {
            self.stored.extend([&found[1], "\n"]);
        }
    }

    /// Whether the last of a block's steps so far has printed its sample. Each comes with its output.
    /// The sample may begin with the output of the steps before it that have none of their own.
    pub fn accepts(&self, ran: &[(&Step, &str)]) -> bool {
        let Some(((step, output), earlier)) = ran.split_last() else { return true };
        if self.matches(step, &step.text, output) {
            return true;
        }
        // Releases wrap one error in different prefixes.
        let errors = step.sample_errors().count();
        let shows_only_errors = step.sample.iter().filter(|it| *it != "...").count() <= errors;
        if errors > 0 && shows_only_errors && shows_failure(step, output) {
            return true;
        }
        let mut commands = step.text.clone();
        let mut output = output.to_string();
        let earlier = earlier.iter().rev().take_while(|(it, _)| it.sample.is_empty());
        earlier.take(JOINED_STEPS_MAX).any(|(before, printed)| {
            commands = format!("{}\n{commands}", before.text);
            output = format!("{printed}\n{output}");
            self.matches(step, &commands, &output)
        })
    }

    /// A step without a sample accepts any output, and a stream may print more than its sample.
    fn matches(&self, step: &Step, command: &str, output: &str) -> bool {
        if step.sample.is_empty() {
            return true;
        }
        let masker = Masker { command, subject: Subject::of(command), stored: &self.stored };
        let sample = split_lines(step.sample.iter().map(String::as_str), masker.subject);
        let output = split_lines(output.lines(), masker.subject);
        let is_stream = step.kind == StepKind::Stream;
        if sample.is_empty() || matches_lines(&sample, &output, is_stream) {
            return true;
        }

        let columns = Vec::from_iter(sample.iter().filter_map(|it| parse_header(it)).flatten());
        let mut sample = mask_lines(&sample, &columns, &masker);
        let mut output = mask_lines(&output, &columns, &masker);
        // Documents often indent JSON that the program prints on one line.
        let compact = |lines: &[String]| lines.concat().replace(' ', "");
        let is_json = sample[0].starts_with(['{', '[']);
        if matches_lines(&sample, &output, is_stream)
            || is_json && matches_line(&compact(&sample), &compact(&output))
        {
            return true;
        }
        // Members and pods are listed in the order of their ids and generated names.
        sample.sort();
        output.sort();
        matches!(masker.subject, Subject::Cluster | Subject::Kubernetes)
            && matches_lines(&sample, &output, false)
    }
}

/// Whether the block shows the failure that printed this output. A sample error excuses only itself.
pub fn shows_failure(step: &Step, output: &str) -> bool {
    let masker = Masker { command: &step.text, subject: Subject::Other, stored: "" };
    let comparable =
        |text: &str| mask_lines(&split_lines(text.lines(), Subject::Other), &[], &masker);
    // Releases wrap one cause in different prefixes, and the v2 API appends its index.
    let cause = |line: &str| {
        let line = comparable(&regex!(r"\s*(\[\d+\]|#.*)$").replace(line, "")).concat();
        let cause = line.rsplit(": ").next().unwrap_or_default();
        format!("...{}...", cause.trim_start_matches("desc = ").to_lowercase())
    };
    let causes: Vec<String> = step.sample_errors().map(|line| cause(line)).collect();
    let lines = comparable(output);
    let is_shown = |line: &&String| causes.iter().any(|it| matches_line(it, &line.to_lowercase()));
    let mut errors = lines.iter().filter(|line| line.starts_with("Error"));
    // etcdctl ends a list of failed endpoints with a summary, which samples often leave out.
    let is_summary = |line: &&String| line.ends_with("unhealthy cluster");
    let sample = comparable(&step.sample.join("\n")).concat();
    let is_exact = !sample.is_empty()
        && !sample.contains("...")
        && !placeholder().is_match(&sample)
        && Comparison::default().matches(step, &step.text, output);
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

/// A line `...` stands for any lines.
fn matches_lines(sample: &[String], output: &[String], may_continue: bool) -> bool {
    // `reached[n]`: the sample so far matches the first n lines of the output.
    let mut reached = vec![false; output.len() + 1];
    reached[0] = true;
    for expected in sample {
        if expected == "..." {
            (1..reached.len()).for_each(|at| reached[at] |= reached[at - 1]);
            continue;
        }
        let pattern = to_pattern(expected);
        for (at, line) in output.iter().enumerate().rev() {
            reached[at + 1] = reached[at] && (expected == line || matches_line(&pattern, line));
        }
        reached[0] = false;
    }
    reached[output.len()] || (may_continue && reached.contains(&true))
}

fn placeholder() -> &'static Regex {
    regex!(r"<[A-Za-z][\w -]+>|\{\{[<%].*?[>%]\}\}")
}

/// A sample line without its comment, and with `...` for each placeholder such as `<lease-id>`.
fn to_pattern(line: &str) -> Cow<'_, str> {
    let line = line.split(" # ").next().unwrap_or_default();
    // Markup, and the words that Go and kubectl print for a missing value.
    let is_literal = regex!(r"</|<(nil|none|pending|unknown|unset)>").is_match(line);
    if is_literal { line.into() } else { placeholder().replace_all(line, "...") }
}

/// `...` stands for any text.
fn matches_line(expected: &str, line: &str) -> bool {
    let Some((start, last)) = expected.rsplit_once("...") else { return expected == line };
    let mut parts = start.split("...").map(str::trim);
    let rest = line.strip_prefix(parts.next().unwrap_or_default());
    rest.and_then(|rest| parts.try_fold(rest, |rest, part| Some(rest.split_once(part)?.1)))
        .is_some_and(|rest| rest.ends_with(last.trim()))
}

/// The lines that are compared, with single spaces.
fn split_lines<'t>(lines: impl Iterator<Item = &'t str>, subject: Subject) -> Vec<String> {
    // Comments, the prompts of `txn -i`, the numbers of jobs, and the log entries of zap and klog.
    let ignored = regex!(concat!(
        r"^($|# |compares:|(success|failure) requests \(|\[\d+\] \d+$",
        r#"|\{"level":"\w+", ?("ts":|\.\.\.)|[\dT:.Z+-]{20,} (debug|info|warn|error) \S+ \S"#,
        r"|\d{4}-\d\d-\d\d [\d:.]+ [DINWEC] \| |[IWE]\d{4} [\d:.]+ \d+ \S+\] )",
    ));
    // Table borders, and the notices that samples usually leave out.
    let decoration = regex!(r"^([-+|─┌┬┐├┼┤└┴┘]+$|Deprecated: |Server version \d)");
    let password_prompt = regex!(r"^(Type p|P)assword of .*|^(New p|P)assword: ?\**");
    let normalise = |line: &str| {
        let line = line.split_whitespace().collect::<Vec<_>>().join(" ");
        let line = line.replace(['…', '⋮'], "...").replace('│', "|");
        password_prompt.replace(&line, "").into_owned()
    };
    let is_compared = |line: &String| {
        // A value may be a few dashes.
        let may_be_value = subject == Subject::Data && line.len() < BORDER_BYTES_MIN;
        let is_decoration = decoration.is_match(line) && !may_be_value;
        !is_decoration && !ignored.is_match(line)
    };
    lines.map(normalise).filter(is_compared).collect()
}

fn split_cells(line: &str) -> Option<Vec<&str>> {
    Some(line.strip_prefix('|')?.strip_suffix('|')?.split('|').map(str::trim).collect())
}

fn parse_header(line: &str) -> Option<Vec<&str>> {
    split_cells(line).filter(|_| regex!(r"^(\| [A-Z][A-Z ]+)+\|$").is_match(line))
}

/// A table keeps only `columns`, which are the sample's if it has any, because each release adds some.
fn mask_lines(lines: &[String], columns: &[&str], masker: &Masker<'_>) -> Vec<String> {
    let mut header = Vec::new();
    let mut masked = Vec::new();
    for line in lines {
        let names = parse_header(line);
        let is_header = names.is_some();
        header = names.unwrap_or(header);
        let Some(cells) = split_cells(line).filter(|cells| cells.len() == header.len()) else {
            masked.push(masker.mask_line(line));
            continue;
        };
        let shown =
            header.iter().zip(cells).filter(|it| columns.is_empty() || columns.contains(it.0));
        let mask = |(name, cell): (&&str, &str)| {
            if is_header { cell.into() } else { masker.mask_line(&mask_cell(name, cell)) }
        };
        masked.push(format!("| {} |", Vec::from_iter(shown.map(mask)).join(" | ")));
    }
    masked
}

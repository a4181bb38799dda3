//! Prints the result of one block.

use anyhow::Result;
use prover::runbooks::{BlockRecord, Timeout};
use runbook::{Block, Comparison, Line, Note, ParsedBlock, Reason, Role, shows_failure};

use crate::output::{count, out};

/// Of a command's output, unless `--verbose` is given.
const SHOWN_LINES_MAX: usize = 200;

pub(super) struct Report<'r> {
    pub(super) args: &'r super::Args,
    pub(super) file: &'r str,
    pub(super) block: &'r Block,
    pub(super) comparison: &'r Comparison,
}

impl Report<'_> {
    /// Returns whether it is harmless that the block was not run.
    pub(super) fn print_skipped(&self, reason: &str) -> Result<bool> {
        let is_harmless = !self.block.is_misplaced || self.block.is_excluded;
        let lines = (self.block.text_line..).zip(self.block.text.lines());
        let lines = lines.filter(|(_, text)| self.is_verbose() && !text.trim().is_empty());
        let details = lines.map(|(number, text)| format!("    {number:>4} skipped  {text}\n"));
        self.print(
            if is_harmless { "skipped" } else { "failed" },
            reason,
            &String::from_iter(details),
        )?;
        Ok(is_harmless)
    }

    /// Returns whether the block has passed.
    pub(super) fn print_run(&self, parsed: &ParsedBlock, record: &BlockRecord) -> Result<bool> {
        let mut details =
            if self.is_verbose() { self.list_lines(&parsed.lines) } else { String::new() };
        let mut has_passed = record.timeout.is_none() && !parsed.steps.is_empty();
        let contradictions = record.find_contradictions(&parsed.steps, self.comparison);
        for (at, ran) in &record.steps {
            let step = &parsed.steps[*at];
            let differs = contradictions.contains(at);
            // The runner has not seen an error that is shown in a block of its own.
            let failure =
                ran.failure.filter(|code| *code == 0 || !shows_failure(step, &ran.output));
            let has_failed = differs || failure.is_some() || ran.unreachable.is_some();
            has_passed &= !has_failed;
            if has_failed || record.timeout.is_some() || self.is_verbose() {
                details += &self.indent("", &format!("$ {}", ran.text));
                if differs {
                    details +=
                        &self.remark(step.line, "the output (+) differs from the sample (-):");
                    details += &self.indent("- ", &step.sample.join("\n"));
                }
                details += &self.indent(if differs { "+ " } else { "" }, &ran.output);
                details.extend(
                    ran.unreachable
                        .iter()
                        .map(|it| self.remark(step.line, &format!("cannot connect to {it}"))),
                );
                details.extend(
                    failure.map(|code| self.remark(step.line, &format!("exit status {code}"))),
                );
            }
        }
        details += match record.timeout {
            Some(Timeout::Virtual) => {
                "    did not end within --timeout; it may be waiting for input\n"
            }
            Some(Timeout::Real) => {
                "    did not end within --real-timeout; a loop may lack a sleep\n"
            }
            None if parsed.steps.is_empty() => "    no line is a command\n",
            None => "",
        };
        details.extend(record.notes.iter().map(|note| self.describe(note)));
        for (at, line) in parsed.lines.iter().enumerate() {
            let Some(warning) = line.warning else { continue };
            let label = if line.is_uncopyable { "cannot be copied" } else { "warning" };
            details += &self.remark(at, &format!("{label}: {}", warning.text()));
            has_passed &= !line.is_uncopyable && !self.args.strict;
        }
        let title = parsed.steps.first().and_then(|step| step.text.lines().next());
        self.print(if has_passed { "run" } else { "failed" }, title.unwrap_or_default(), &details)?;
        Ok(has_passed)
    }

    fn is_verbose(&self) -> bool {
        self.args.verbose
    }

    pub(super) fn print(&self, verdict: &str, title: &str, details: &str) -> Result<()> {
        Ok(out!("{verdict:7} {}:{}: {title}\n{details}", self.file, self.block.line)?)
    }

    fn list_lines(&self, lines: &[Line]) -> String {
        let describe = |(number, Line { text, role, .. }): (usize, &Line)| {
            let reason = role.reason().map(|it| format!("  ({})", it.text())).unwrap_or_default();
            format!("    {number:>4} {:8} {text}{reason}\n", role.name())
        };
        let lines = (self.block.text_line..).zip(lines);
        lines.filter(|(_, line)| line.role != Role::Skipped(Reason::Blank)).map(describe).collect()
    }

    fn indent(&self, mark: &str, text: &str) -> String {
        let total = text.lines().count();
        let hidden = if self.is_verbose() { 0 } else { total.saturating_sub(SHOWN_LINES_MAX) };
        let notice = (hidden > 0).then(|| {
            format!("    ({} before these; --verbose prints all)\n", count(hidden, "line"))
        });
        let lines = text.lines().skip(hidden).flat_map(|line| ["    ", mark, line, "\n"]);
        notice.as_deref().into_iter().chain(lines).collect()
    }

    /// `line` is an index into the block.
    fn remark(&self, line: usize, text: &str) -> String {
        format!("    line {}: {text}\n", self.block.text_line + line)
    }

    fn describe(&self, note: &Note) -> String {
        match note {
            Note::Replaced { sample, actual } => {
                format!("    used {actual} in place of {sample}\n")
            }
            Note::Password { password } => format!("    typed the password '{password}'\n"),
            Note::Evicted => "    stopped, because a later block needed its terminal\n".into(),
            Note::Tip { line, text } => self.remark(*line, &format!("tip: {text}")),
            Note::Hidden { line, program, code } => self.remark(
                *line,
                &format!(
                    "{program} failed with status {code}, although the command as a whole succeeded"
                ),
            ),
            Note::Redundant { line } => self
                .remark(*line, "not started, because the lab's cluster is running; see --machines"),
            Note::UnknownSubcommand { line } => self
                .remark(*line, "this release has no such subcommand, and only printed its usage"),
            Note::Exited { line } => {
                self.remark(*line, "the shell exited here, so the later commands did not run")
            }
        }
    }
}

//! Evaluates functions of the console's host: files, variables, commands and their output,
//! watchers.

use std::ops::Range;

use host_query::Value;

use crate::eval::{count_value, lossy_string};
use crate::output::{hides_error, shows, shows_beyond};
use crate::terms::{Call, Function, Pattern};
use crate::{Facts, FileKind};

const DAY_S: i64 = 86_400;

impl Call {
    /// The value of a function that looks at the host.
    pub(crate) fn evaluate_host(&self, facts: &Facts<'_>) -> Value {
        if !self.machine.is_empty() {
            let term = self.remote_source();
            let mut found = facts.situation.elsewhere.iter();
            let found = found.find(|found| found.machine == self.machine && found.term == term);
            return found.map(|found| found.value.clone()).unwrap_or_default();
        }
        let files = facts.files;
        let since_us = facts.since_us;
        let matches = |text: &str| self.matches(text);
        match self.function {
            Function::Env => files.env(self.arg(0)).map_or(Value::None, Value::Text),
            Function::Told => {
                let results = Vec::from_iter(facts.results());
                let shows =
                    |it: &Pattern| shows_beyond(&files.output_since(since_us), &it.regex, &results);
                Value::Flag(self.forgotten_matches(facts) > 0 || self.pattern.iter().any(shows))
            }
            Function::Running => {
                Value::Flag(files.processes().iter().any(|(_, line)| matches(line)))
            }
            Function::Pids => {
                let found = files.processes().into_iter().filter(|(_, line)| matches(line));
                Value::List(found.map(|(pid, _)| pid.to_string()).collect())
            }
            Function::Grep => self.evaluate_grep(facts).map_or(Value::None, Value::Text),
            Function::Tls => {
                let is_server = self.field == "server";
                Value::Flag(files.is_valid_key_pair(
                    self.arg(0),
                    self.arg(1),
                    self.arg(2),
                    is_server,
                ))
            }
            Function::Watchers => {
                let key = self.arg(0).as_bytes();
                let covers_key = |range: &(Vec<u8>, Vec<u8>)| match &range.1[..] {
                    [] => range.0 == key,
                    [0] => key >= &range.0[..],
                    end => key >= &range.0[..] && key < end,
                };
                count_value(files.watched_ranges().iter().filter(|range| covers_key(range)).count())
            }
            Function::Events => {
                let is_under = |key: &&Vec<u8>| key.starts_with(self.arg(0).as_bytes());
                let latest = files.event_keys_since(since_us).iter().filter(is_under).count();
                count_value(self.forgotten_matches(facts) + latest)
            }
            Function::Quote => self.evaluate_quote(facts).map_or(Value::None, Value::Text),
            Function::File => self.evaluate_file(facts),
            Function::Answer => {
                let label = format!("answer {}: ", self.arg(0));
                let lines = facts.results().iter().flat_map(|result| result.output.lines());
                let last = lines.filter_map(|line| line.strip_prefix(&label)).next_back();
                last.map_or(Value::None, |text| Value::Text(text.into()))
            }
            Function::Ran | Function::Out | Function::Printed => {
                Value::Flag(self.matches_command_result(facts))
            }
            _ => self.evaluate_service(facts).unwrap_or_default(),
        }
    }

    /// The first matching command whose output matches too, with the part of it that does.
    fn evaluate_quote(&self, facts: &Facts<'_>) -> Option<String> {
        let regex = &self.output_pattern.as_ref()?.regex;
        let results = facts.results().iter();
        results.filter(|it| self.matches(&it.line) && !is_literal_echo(&it.line)).find_map(|it| {
            // etcdctl logs a long line of JSON before its error, and repeats the error in it.
            let is_log = |line: &&str| line.starts_with("{\"level\"");
            let plain: String = it.output.split_inclusive('\n').filter(|it| !is_log(it)).collect();
            let shown = [&plain, &it.output]
                .into_iter()
                .find_map(|text| Some(excerpt(text, regex.find(text)?.range())))?;
            Some(format!("$ {}\n{shown}", it.line.trim()).trim_end().into())
        })
    }

    /// The distinct matches in a file, one on each line.
    fn evaluate_grep(&self, facts: &Facts<'_>) -> Option<String> {
        let text = lossy_string(&facts.files.read_file(self.path())?);
        let mut found = Vec::new();
        for groups in self.pattern.as_ref()?.regex.captures_iter(&text) {
            let item = groups.get(1).or(groups.get(0))?.as_str().trim();
            if !found.contains(&item) {
                found.push(item);
            }
        }
        (!found.is_empty()).then(|| found.join("\n"))
    }

    fn evaluate_file(&self, facts: &Facts<'_>) -> Value {
        let path = self.path();
        let kind = facts.files.file_kind(path);
        let text = || facts.files.read_file(path).map(|bytes| lossy_string(&bytes));
        match self.field {
            "exists" => Value::Flag(kind.is_some()),
            "type" => match kind {
                None => Value::None,
                Some(FileKind::Directory) => Value::Text("directory".into()),
                Some(FileKind::File) => {
                    let is_snapshot = facts.files.snapshot_revision(path).is_some();
                    Value::Text(if is_snapshot { "snapshot" } else { "text" }.into())
                }
            },
            "revision" => facts.files.snapshot_revision(path).map_or(Value::None, Value::Number),
            "restorable" => Value::Flag(facts.files.is_restorable(path)),
            "owners" => kind.map_or(Value::None, |_| Value::List(facts.files.owners(path))),
            "size" | "owner" | "group" | "mode" => {
                facts.files.metadata(path).map_or(Value::None, |metadata| match self.field {
                    "size" => count_value(metadata.size_bytes),
                    "owner" => Value::Text(metadata.owner),
                    "group" => Value::Text(metadata.group),
                    _ => Value::Text(format!("{:o}", metadata.mode)),
                })
            }
            "subject" | "issuer" | "days" | "lifetime" => {
                facts.files.certificate(path).map_or(Value::None, |found| match self.field {
                    "subject" => Value::Text(found.subject),
                    "issuer" => Value::Text(found.issuer),
                    "lifetime" => {
                        Value::Number((found.not_after_s - found.not_before_s + DAY_S - 1) / DAY_S)
                    }
                    _ => Value::Number(
                        (found.not_after_s - facts.files.wall_clock_s()).div_euclid(DAY_S),
                    ),
                })
            }
            "lines" => text().map_or(Value::None, |text| {
                let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
                Value::List(lines.map(str::to_string).collect())
            }),
            _ => text().map_or(Value::None, |text| Value::Text(text.trim().to_string())),
        }
    }

    fn matches_command_result(&self, facts: &Facts<'_>) -> bool {
        let Some(pattern) = &self.pattern else { return false };
        let results = facts.results();
        if self.function != Function::Ran {
            let counts = |line: &str| self.function == Function::Out || !is_literal_echo(line);
            return results.iter().any(|it| counts(&it.line) && shows(it, &pattern.regex));
        }
        // Check both lines and programs: a line only has its last command's status, and a builtin
        // is not a program.
        results.iter().any(|it| self.matches_exit(&it.line, it.code) && !hides_error(it))
            || self.forgotten_matches(facts) > 0
            || facts
                .files
                .exits_since(facts.since_us)
                .iter()
                .any(|(line, code)| self.matches_exit(line, *code))
    }

    /// Whether `ran` matches a command that has ended with this status.
    pub(crate) fn matches_exit(&self, line: &str, status: i32) -> bool {
        let is_wanted = match self.arg(0) {
            "rc==0" => status == 0,
            "rc!=0" => status != 0,
            _ => true,
        };
        is_wanted && self.matches(line)
    }

    fn forgotten_matches(&self, facts: &Facts<'_>) -> usize {
        facts.files.forgotten_matches(&self.remote_source(), facts.since_us)
    }
}

/// A short output, or else the lines of a match. Long lines are cut around the match.
fn excerpt(text: &str, found: Range<usize>) -> String {
    const LINES_MAX: usize = 6;
    const CONTEXT_BYTES: usize = 60;
    let text = text.trim_end();
    if text.lines().count() <= LINES_MAX && text.len() <= 6 * CONTEXT_BYTES {
        return text.into();
    }
    let found = found.start.min(text.len())..found.end.min(text.len());
    let line_start = text[..found.start].rfind('\n').map_or(0, |at| at + 1);
    let line_end = text[found.end..].find('\n').map_or(text.len(), |at| found.end + at);
    let start = line_start.max(text.floor_char_boundary(found.start.saturating_sub(CONTEXT_BYTES)));
    let end = line_end.min(text.floor_char_boundary(found.end + CONTEXT_BYTES));
    let mut lines: Vec<&str> = text[start..end].lines().collect();
    if lines.len() > LINES_MAX {
        lines.splice(LINES_MAX / 2..lines.len() - LINES_MAX / 2, ["…"]);
    }
    let mark = |is_whole, is_line, cut| match (is_whole, is_line) {
        (true, _) => "",
        (_, true) => cut,
        _ => "…",
    };
    let before = mark(start == 0, start == line_start, "…\n");
    let after = mark(end == text.len(), end == line_end, "\n…");
    format!("{before}{}{after}", lines.join("\n"))
}

/// Whether a command line only prints text that the learner typed.
pub(crate) fn is_literal_echo(line: &str) -> bool {
    let is_echo = |command: &str| {
        command.split_whitespace().next().is_none_or(|word| word == "echo" || word == "printf")
    };
    !line.contains(['$', '`']) && line.split([';', '&', '|', '\n']).all(is_echo)
}

#[cfg(test)]
mod tests {
    use super::{excerpt, is_literal_echo};

    #[test]
    fn an_excerpt_holds_the_match_and_marks_what_it_leaves_out() {
        let around = |text: &str, found: &str| {
            let start = text.find(found).unwrap();
            excerpt(text, start..start + found.len())
        };
        assert_eq!(around("a\nb\n", "b"), "a\nb");
        let numbers = "1\n2\n3\n4\n5\n6\n7\n8\n9\n";
        assert_eq!(around(numbers, "4\n5"), "…\n4\n5\n…");
        assert_eq!(around(numbers, numbers), "1\n2\n3\n…\n7\n8\n9");
        let wide = format!("{0}x{0}", "é".repeat(200));
        assert_eq!(around(&wide, "x"), format!("…{0}x{0}…", "é".repeat(30)));
    }

    #[test]
    fn only_echoing_typed_text_is_literal() {
        for line in ["echo red", " printf 'a\\nb'; echo c && echo d"] {
            assert!(is_literal_echo(line), "{line}");
        }
        for line in
            ["echo $(etcdctl get a)", "echo $rev", "echo YQ== | base64 -d", "etcdctl get a; echo"]
        {
            assert!(!is_literal_echo(line), "{line}");
        }
    }
}

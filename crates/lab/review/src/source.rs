//! The user's text: its form, and the lines that the lab leaves out.
//!
//! Every change keeps the lines' numbers, so that a remark about the changed text fits the original.

use primitives::{Sentence, fill};
use regex_lite::Regex;
use why_data::markup::code;

use crate::settings::{self, Setting};
use crate::{Level, Obstacle, Review};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Form {
    Shell,
    Unit,
    Pod,
    Config,
    Environment,
}

pub(crate) struct Source {
    pub(crate) lines: Vec<String>,
    form: Option<Form>,
    pub(crate) settings: Vec<Setting>,
    /// The line of the shell command that starts etcd, from 0.
    pub(crate) command: Option<usize>,
    /// The files that here-documents write, as the shell's words.
    pub(crate) targets: Vec<String>,
    /// The number of a line that the lab leaves out, although it may edit such a file.
    pub(crate) skipped_edit: Option<usize>,
}

pub(crate) fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("a valid pattern")
}

/// A shell command whose program is etcd, which is the first group.
pub(crate) const ETCD_COMMAND: &str = r#"^\s*(?:(?:sudo|nohup|exec|env|-E)\s+|\w+=(?:"[^"]*"|'[^']*'|\S*)\s+(?:\\\s+)?)*((?:[^\s=]*/)?etcd)(?:\s+[^\s:=]|\s*$)"#;
const HERE_DOCUMENT: &str = r#"^\s*(?:sudo\s+)?(?:cat|tee)\b.*?<<-?\s*["'\\]?([\w.-]+)"#;

/// The form of a text, if it configures etcd.
pub(crate) fn recognise(text: &str) -> Option<Form> {
    let has = |expression: &str| pattern(&format!("(?m){expression}")).is_match(text);
    let is_key = |name: &str| settings::flag_of_key(name).is_some_and(|it| it.name != "name");
    let keys = pattern(r"(?m)^\s*([a-z-]+):").captures_iter(text).any(|it| is_key(&it[1]));
    Some(match () {
        () if has(HERE_DOCUMENT) => Form::Shell,
        () if has(r"^\s*(\[(Unit|Service)\]|ExecStart\s*=|Environment=)") => Form::Unit,
        () if has(r#"^\s*kind:\s*["']?Pod\b"#) => Form::Pod,
        () if has(r"^\s*(kind|apiVersion|services|image):|^\s*(sudo\s+)?(docker|podman)\s") => {
            return None;
        }
        () if has(ETCD_COMMAND) || has(r"^\s*export\s+ETCD_") => Form::Shell,
        () if has(r"^\s*ETCD_\w+\s*=") => Form::Environment,
        () if keys || has(r"^\s*(client|peer)-transport-security:") => Form::Config,
        () => return None,
    })
}

impl Source {
    pub(crate) fn read(text: &str, review: &mut Review) -> Source {
        let mut lines = Vec::from_iter(text.lines().map(String::from));
        remove_decoration(&mut lines);
        let form = recognise(&lines.join("\n"));
        let mut source = Source {
            lines,
            form,
            settings: Vec::new(),
            command: None,
            targets: Vec::new(),
            skipped_edit: None,
        };
        if form == Some(Form::Shell) {
            source.keep_etcd_commands(review);
        }
        source.skip_unit_dependencies(review);
        source.settings = settings::find(&source.lines, form == Some(Form::Config));
        source
    }

    pub(crate) fn form(&self) -> Result<Form, Obstacle> {
        self.form.ok_or_else(|| {
            self.obstacle(fill(
                "The lab can run a unit, an environment file, a configuration file, a static pod or a command of etcd, and this is none of them",
                &[],
            ))
        })
    }

    pub(crate) fn text(&self) -> String {
        self.lines.iter().map(|line| format!("{line}\n")).collect()
    }

    pub(crate) fn has_pod(&self) -> bool {
        self.find(r"^\s*kind:").is_some()
    }

    /// The number of the first line that matches and is no comment.
    pub(crate) fn find(&self, expression: &str) -> Option<usize> {
        let expression = pattern(expression);
        Some(self.lines.iter().position(|it| !is_comment(it) && expression.is_match(it))? + 1)
    }

    /// The number of the last line that sets a flag.
    pub(crate) fn line_of(&self, flag: &str) -> Option<usize> {
        self.settings.iter().rfind(|it| it.name == flag).map(|it| it.line)
    }

    /// The line that stands for the text as a whole.
    pub(crate) fn main_line(&self) -> usize {
        let start = self
            .command
            .map(|at| at + 1)
            .or_else(|| self.find(r"ExecStart\s*=\s*\S|^\s*(- )?command:"));
        start.or_else(|| self.find(r"\S")).unwrap_or(1)
    }

    pub(crate) fn obstacle(&self, reason: Sentence) -> Obstacle {
        Obstacle(self.main_line(), reason)
    }

    /// The line after the last one that continues the line at `at`.
    fn end_of_continued(&self, at: usize, is_continued: impl Fn(usize) -> bool) -> usize {
        (at..self.lines.len()).find(|it| !is_continued(*it)).map_or(self.lines.len(), |it| it + 1)
    }

    /// Keeps assignments, here-documents and the first start of etcd. The other commands of a guide
    /// download and install, which the lab does in its own way.
    fn keep_etcd_commands(&mut self, review: &mut Review) {
        let [here_document, etcd] = [HERE_DOCUMENT, ETCD_COMMAND].map(pattern);
        let assignment = pattern(r"^\s*(export\s+)?\w+=");
        let unknown_value = pattern(r"\$\(|`|<\S.*>|\{\{|\$\{?\d|\$\{\w+\[");
        let editor = pattern(r"\b(sed|envsubst)\s");
        let target = pattern(r"(?:>|\btee(?:\s+-\S+)*)\s*([^\s<>|;&]+)");
        let mut at = 0;
        while at < self.lines.len() {
            // A command that goes on by mistake, after a missing backslash, must fail as it really does.
            let is_flag =
                |at: usize| self.lines.get(at).is_some_and(|it| it.trim_start().starts_with('-'));
            let mut end = self.end_of_continued(at, |it| {
                self.lines[it].trim_end().ends_with('\\') || is_flag(it + 1)
            });
            let command = self.lines[at..end].join(" ");

            if let Some(found) = here_document.captures(&command) {
                self.targets.extend(target.captures_iter(&command).map(|it| it[1].to_string()));
                end = self.end_of_continued(at + 1, |it| self.lines[it].trim() != &found[1]);
                self.lines[end - 1] = self.lines[end - 1].trim().into();
            } else if etcd.is_match(&command)
                && self.command.is_none()
                && !command.contains("--version")
            {
                self.command = Some(at);
            } else if assignment.is_match(&command)
                && !etcd.is_match(&command)
                && !command.contains("etcdctl")
            {
                if unknown_value.is_match(&command) {
                    self.lines[at..end].fill(String::new());
                }
            } else if !is_comment(&self.lines[at]) && !command.trim().is_empty() {
                if editor.is_match(&command) {
                    self.skipped_edit.get_or_insert(at + 1);
                }
                self.lines[at..end].fill(String::new());
                review.remark(
                    at + 1,
                    None,
                    Level::Note,
                    vec![fill("The lab does not run this command", &[])],
                );
            }
            at = end;
        }
    }

    /// Other units, conditions and helper programs belong to the user's own machine.
    fn skip_unit_dependencies(&mut self, review: &mut Review) {
        let skipped = pattern(
            r"^\s*(Requires|Requisite|BindsTo|ExecStartPre|ExecStartPost|ExecCondition|Condition\w+|Assert\w+)=",
        );
        for at in 0..self.lines.len() {
            let Some(key) = skipped.captures(&self.lines[at]).map(|it| code(&it[1])) else {
                continue;
            };
            let end = self.end_of_continued(at, |it| self.lines[it].ends_with('\\'));
            self.lines[at..end].fill(String::new());
            review.assume(fill("The lab left out `{0}=`, as if it had succeeded", &[&key]));
        }
    }
}

pub(crate) fn is_comment(line: &str) -> bool {
    line.trim_start().starts_with(['#', ';'])
}

/// Removes what a guide or a terminal adds to a text: fences, prompts and a common indentation.
fn remove_decoration(lines: &mut [String]) {
    let prompt = pattern(r"^\s*(\$|\[?[\w.-]+@[\w.-]+[: ][^\s$#]*\]?\s?[$#])");
    let listing = pattern(r"^\s*(sudo\s+)?(cat|less|vim?|nano|systemctl cat)\s+[^\s<>]+\s*$");
    let mut has_prompt = false;
    for line in lines.iter_mut() {
        let length = prompt.find(line).map(|it| it.end()).filter(|at| line[*at..].starts_with(' '));
        has_prompt |= length.is_some();
        let rest = match length {
            Some(length) => line[length..].trim_start(),
            None => line
                .strip_prefix('>')
                .filter(|_| has_prompt)
                .map_or(&**line, |it| it.strip_prefix(' ').unwrap_or(it)),
        };
        let is_decoration = rest.trim_start().starts_with("```") || listing.is_match(rest);
        *line = if is_decoration { String::new() } else { rest.into() };
    }

    let indentation = |line: &String| line.len() - line.trim_start_matches(' ').len();
    let common =
        lines.iter().filter(|it| !it.trim().is_empty()).map(indentation).min().unwrap_or(0);
    lines.iter_mut().for_each(|line| drop(line.drain(..common.min(indentation(line)))));
}

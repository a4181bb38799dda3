//! Writes a part as the files of a lesson. The teacher's text stays text in both of them.

use std::fmt::Write;

use super::{Command, Part, Question, Step};
use crate::lesson_link::File;

/// How long the cluster runs on after the last command.
pub(super) const ENDING_MS: u64 = 10_000;
/// A goal recognises a command by this much of its first line.
const PATTERN_CHARS_MAX: usize = 80;

/// The texts that every lesson has, in the teacher's language.
pub struct Words {
    /// The title of a part that has none.
    pub title: String,
    pub goal: String,
    /// Follows `Not yet:`.
    pub not_yet: String,
}

/// Why a part is not a lesson yet. The number is the index of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Problem {
    NoSteps,
    NoQuestionText(usize),
    EmptyOption(usize),
    NoRightOption(usize),
}

impl Part {
    /// The lesson's id. It changes with the content, so a result never refers to another version.
    pub fn id(&self) -> String {
        let title = self.title.to_ascii_lowercase();
        let words = title.split(|c: char| !c.is_ascii_alphanumeric()).filter(|it| !it.is_empty());
        let name: String = Vec::from_iter(words).join("-").chars().take(24).collect();
        let name = name.trim_start_matches(|c: char| !c.is_ascii_lowercase()).trim_end_matches('-');

        let words = Words { title: String::new(), goal: String::new(), not_yet: String::new() };
        let hash =
            crate::checksum((self.manifest() + &self.without_notes().markdown(&words)).as_bytes());
        format!("{}-{:06x}", if name.is_empty() { "demonstration" } else { name }, hash >> 8)
    }

    /// The same lesson for learners. It has the same id.
    #[must_use]
    pub fn without_notes(&self) -> Part {
        let mut part = self.clone();
        part.steps.iter_mut().for_each(|step| step.notes.clear());
        part
    }

    pub fn step_id(at: usize) -> String {
        format!("s{}", at + 1)
    }

    pub fn minutes(&self) -> u8 {
        match self.planned_minutes {
            0 => self.steps.len().clamp(1, 120) as u8,
            minutes => minutes,
        }
    }

    pub fn problem(&self) -> Option<Problem> {
        let is_blank = |text: &String| to_one_line(text).is_empty();
        let check = |(at, step): (usize, &Step)| match step.question.as_ref()? {
            Question { text, .. } if is_blank(text) => Some(Problem::NoQuestionText(at)),
            Question { options, .. } if options.iter().any(is_blank) => {
                Some(Problem::EmptyOption(at))
            }
            Question { answer: None, .. } => Some(Problem::NoRightOption(at)),
            _ => None,
        };
        let no_steps = self.steps.is_empty().then_some(Problem::NoSteps);
        no_steps.or_else(|| self.steps.iter().enumerate().find_map(check))
    }

    /// `ID/lesson.toml` and `ID/en.md`.
    ///
    /// # Errors
    /// The part is incomplete.
    pub fn to_files(&self, words: &Words) -> Result<Vec<File>, Problem> {
        self.problem().map_or(Ok(()), Err)?;
        let id = self.id();
        Ok(vec![
            (format!("{id}/lesson.toml"), self.manifest().into()),
            (format!("{id}/en.md"), self.markdown(words).into()),
        ])
    }

    /// The time of each command, and the end. No command begins before the previous one has ended.
    pub fn schedule(&self) -> Vec<u64> {
        let mut times = Vec::new();
        let mut free_ms = 0;
        for command in self.steps.iter().flat_map(|step| &step.commands) {
            let start_ms = command.start_ms.max(free_ms);
            free_ms = start_ms.saturating_add(command.busy_ms);
            times.push(start_ms);
        }
        times.push(free_ms.saturating_add(ENDING_MS));
        times
    }

    fn manifest(&self) -> String {
        let mut out = format!("minutes = {}\naudience = [\"teacher\"]\n", self.minutes());
        let options = &self.options;
        if self.scene.is_empty() {
            let profile = escape_toml(&options.profile);
            _ = writeln!(
                out,
                "profile = \"{profile}\"\nmembers = {}\nseed = {}",
                options.members, options.seed
            );
            out.extend(options.v2.then_some("v2 = true\n"));
            if options.quota_backend_bytes != 0 {
                _ = writeln!(out, "quota_backend_bytes = {}", options.quota_backend_bytes);
            }
            if !self.start.is_empty() {
                _ = writeln!(out, "start = \"{}\"", escape_toml(&self.start));
            }
        } else {
            _ = writeln!(out, "scene = \"{}\"", escape_toml(&self.scene));
        }

        let times = self.schedule();
        let mut next = 0;
        for (at, step) in self.steps.iter().enumerate() {
            let id = Part::step_id(at);
            let view = step.view.as_str();
            _ = writeln!(out, "\n[[step]]\nid = \"{id}\"\npicture = [\"{view}\"]");
            if let Some(question) = step.why() {
                _ = writeln!(out, "why = \"{question}\"");
            }

            _ = writeln!(out, "solution = \"\"\"\nlab run {}ms", times[next]);
            for command in &step.commands {
                next += 1;
                _ = writeln!(out, "{}\nlab run {}ms", escape_toml(&command.text), times[next]);
            }

            _ = writeln!(
                out,
                "\"\"\"\n\n[[step.goal]]\nname = \"run\"\ncheck = \"{}\"",
                escape_toml(&step.check())
            );
        }
        out
    }

    fn markdown(&self, words: &Words) -> String {
        let title = Some(escape_line(&self.title)).filter(|it| !it.is_empty());
        let mut out = format!("# {}\n", title.unwrap_or_else(|| escape_line(&words.title)));
        for (at, step) in self.steps.iter().enumerate() {
            let title = escape_line(&step.shown_title());
            let commands = Vec::from_iter(step.shown_commands().map(|it| &*it.text)).join("\n");
            let longest = commands.split(|c| c != '`').map(str::len).max().unwrap_or(0);
            let fence = "`".repeat(longest.max(2) + 1);
            _ = writeln!(
                out,
                "\n## step {}: {title}\n\n{fence}sh\n{commands}\n{fence}",
                Part::step_id(at)
            );

            if let Some(question) = &step.question {
                _ = writeln!(out, "\n### predict\n\n{}\n", escape_line(&question.text));
                for (at, option) in question.options.iter().enumerate() {
                    let mark = if question.answer == Some(at) { 'x' } else { ' ' };
                    _ = writeln!(out, "- [{mark}] {}", escape_line(option));
                }
            }
            let goal = escape_line(&words.goal);
            let not_yet = escape_line(&words.not_yet);
            _ = writeln!(out, "\n### goal run\n\n{goal}\n\nNot yet: {not_yet}");

            for (heading, text) in [("after", &step.explanation), ("notes", &step.notes)] {
                let paragraphs =
                    Vec::from_iter(text.lines().map(escape_line).filter(|it| !it.is_empty()));
                if !paragraphs.is_empty() {
                    _ = writeln!(out, "\n### {heading}\n\n{}", paragraphs.join("\n\n"));
                }
            }
        }
        out
    }
}

impl Step {
    /// Holds once its commands have run as they did.
    pub fn check(&self) -> String {
        Vec::from_iter(self.shown_commands().map(Command::check)).join(" && ")
    }

    /// The value of a lesson's `why`.
    pub fn why(&self) -> Option<&'static str> {
        let is_fault = self.commands.last().is_some_and(|it| it.text.starts_with("lab "));
        self.shows_why.then_some(if is_fault { "leader" } else { "command" })
    }
}

impl Command {
    pub(super) fn check(&self) -> String {
        let mut pattern = String::new();
        for character in self.first_line().chars().take(PATTERN_CHARS_MAX) {
            pattern.extend("\\/.+*?()|[]{}^$".contains(character).then_some('\\'));
            pattern.push(character);
        }
        let status = if self.must_succeed { ", rc==0" } else { "" };
        match &*self.effect {
            "" => format!("ran(/{pattern}/{status})"),
            effect => format!("(ran(/{pattern}/{status}) || {effect})"),
        }
    }
}

/// The words of a text, separated by single spaces.
pub(super) fn to_one_line(text: &str) -> String {
    let words = text.split(|c: char| c.is_whitespace() || c.is_control());
    Vec::from_iter(words.filter(|word| !word.is_empty())).join(" ")
}

/// A text as one line of Markdown without any markup. Ordinary punctuation stays readable.
fn escape_line(text: &str) -> String {
    let mut out = String::new();
    for character in to_one_line(text).chars() {
        let starts_block = match character {
            '-' | '+' | '=' | '>' => out.is_empty(),
            '.' | ')' => !out.is_empty() && out.bytes().all(|byte| byte.is_ascii_digit()),
            _ => false,
        };
        out.extend((starts_block || "\\`*_[]<#|~&".contains(character)).then_some('\\'));
        out.push(character);
    }
    out
}

/// The content of a TOML string in double quotes. Line feeds need three of those.
fn escape_toml(text: &str) -> String {
    let mut out = String::new();
    for character in text.chars() {
        match character {
            '"' | '\\' => out.extend(['\\', character]),
            _ if character.is_control() && character != '\n' => {
                _ = write!(out, "\\u{:04x}", u32::from(character))
            }
            _ => out.push(character),
        }
    }
    out
}

//! Parses a lesson's text in one language by its headings:
//!
//! ```text
//! # Title
//! ## step ID: Title
//! ### predict | ### goal NAME | ### hint | ### hint NAME | ### dead end NAME | ### after | ### notes
//! ## quiz
//! ### question
//! ## debrief
//! ```
//!
//! The text under `# Title` is the summary. The text under `## step` is the step's introduction.
//! A presentation also has `## part ID: Title` and `### running`.

use lesson_data::{Block, Inline};

use crate::manifest::condition_name;
use crate::markdown::{Located, Piece, Section, parse_sections, plain_text};
use crate::sources::Images;
use crate::validate::Problems;

/// The prefix of a goal's custom "not yet" message.
const NOT_YET: &str = "Not yet:";

#[derive(Default)]
pub(crate) struct LessonText {
    pub(crate) title: String,
    pub(crate) summary: String,
    pub(crate) steps: Vec<StepText>,
    pub(crate) quiz: Vec<Located<Vec<Located<Piece>>>>,
    pub(crate) debrief: Vec<Located<Piece>>,
    /// The line of the debrief heading, or 1 if there is none.
    pub(crate) debrief_line: u32,
}

pub(crate) struct StepText {
    pub(crate) line: u32,
    /// It is only the heading of the steps that follow.
    pub(crate) is_part: bool,
    pub(crate) id: String,
    pub(crate) title: String,
    pub(crate) text: Vec<Located<Piece>>,
    pub(crate) predict: Option<Located<Vec<Located<Piece>>>>,
    pub(crate) goals: Vec<GoalText>,
    pub(crate) hints: Vec<Located<Vec<Located<Piece>>>>,
    /// The texts of state hints and dead ends, each with the name of its condition.
    pub(crate) conditions: Vec<Located<(String, Vec<Located<Piece>>)>>,
    pub(crate) running: Vec<Located<Piece>>,
    pub(crate) after: Vec<Located<Piece>>,
    pub(crate) notes: Vec<Located<Piece>>,
}

pub(crate) struct GoalText {
    pub(crate) line: u32,
    pub(crate) name: String,
    pub(crate) text: Vec<Inline>,
    /// The custom "not yet" message. Empty to use the generated reason.
    pub(crate) unmet_message: String,
}

/// Parses a text and adds its errors to `problems`.
pub(crate) fn parse(
    file: &str,
    source: &str,
    images: &Images,
    problems: &mut Problems,
) -> LessonText {
    let (dir, _) = file.rsplit_once('/').unwrap_or_default();
    let mut errors = Vec::new();
    let sections = parse_sections(source, dir, images, &mut errors);
    errors.iter().for_each(|(line, text)| problems.add(file, *line, text));
    let mut reader =
        Reader { file, problems, text: LessonText::default(), section_kind: SectionKind::Top };
    sections.iter().for_each(|section| reader.read_section(section));
    if reader.text.title.is_empty() {
        reader.problems.add(
            file,
            1,
            "the file must start with a title, such as `# Your first key`",
        );
    }
    reader.text.debrief_line = reader.text.debrief_line.max(1);
    reader.text
}

/// The level-2 section that the parser is in.
#[derive(Clone, Copy, PartialEq, Eq)]
enum SectionKind {
    Top,
    Step,
    Quiz,
    Debrief,
}

struct Reader<'r> {
    file: &'r str,
    problems: &'r mut Problems,
    text: LessonText,
    section_kind: SectionKind,
}

impl Reader<'_> {
    fn read_section(&mut self, section: &Section) {
        match section.level {
            0 => {
                if let Some((line, _)) = section.body.first() {
                    self.add_problem(
                        *line,
                        "the file must start with a title, such as `# Your first key`",
                    );
                }
            }
            1 => self.read_title(section),
            2 => self.read_main_section(section),
            _ => self.read_subsection(section),
        }
    }

    fn read_title(&mut self, section: &Section) {
        if !self.text.title.is_empty() {
            self.add_problem(section.line, "a lesson can have only one `#` title; use `## step ID: Title` for a step or `####` for a subheading");
        }
        self.text.title = section.heading.to_string();
        let summary = section.body.iter().filter_map(|(_, piece)| match piece {
            Piece::Block(Block::Paragraph(words) | Block::Heading(words)) => {
                Some(plain_text(words))
            }
            _ => None,
        });
        self.text.summary = summary.collect::<Vec<_>>().join(" ");
        if self.text.summary.is_empty() {
            self.problems.warn(
                self.file,
                section.line,
                "add a sentence below the title that summarises the lesson",
            );
        }
    }

    fn read_main_section(&mut self, section: &Section) {
        let (word, rest) = section.heading.split_once(' ').unwrap_or((&section.heading, ""));
        match (word, rest) {
            ("step" | "part", rest) => {
                self.section_kind = SectionKind::Step;
                let (id, title) = rest.split_once(':').unwrap_or((rest, ""));
                if title.trim().is_empty() {
                    self.add_problem(
                        section.line,
                        "a step's heading needs an id and a title, as in `## step put: Store`",
                    );
                }
                let text = section.body.clone();
                self.text.steps.push(StepText {
                    line: section.line,
                    is_part: word == "part",
                    id: id.trim().to_string(),
                    title: title.trim().to_string(),
                    text,
                    predict: None,
                    goals: Vec::new(),
                    hints: Vec::new(),
                    conditions: Vec::new(),
                    running: Vec::new(),
                    after: Vec::new(),
                    notes: Vec::new(),
                });
            }
            ("quiz", "") => {
                self.section_kind = SectionKind::Quiz;
                if !section.body.is_empty() {
                    self.add_problem(
                        section.line,
                        "put each question of the quiz under its own `### question` heading",
                    );
                }
            }
            ("debrief", "") => {
                self.section_kind = SectionKind::Debrief;
                self.text.debrief = section.body.clone();
                self.text.debrief_line = section.line;
            }
            _ => {
                self.section_kind = SectionKind::Top;
                let text = "a `##` heading must be `step ID: Title`, `quiz` or `debrief`; use `####` for a subheading";
                self.add_problem(section.line, text);
            }
        }
    }

    fn read_subsection(&mut self, section: &Section) {
        let line = section.line;
        let body = section.body.clone();
        let (word, rest) = section.heading.split_once(' ').unwrap_or((&section.heading, ""));
        if self.section_kind == SectionKind::Quiz && (word, rest) == ("question", "") {
            return self.text.quiz.push((line, body));
        }
        let step = self.text.steps.last_mut().filter(|_| self.section_kind == SectionKind::Step);
        let Some(step) = step else {
            return self.add_problem(line, "this heading is misplaced: `### question` belongs under `## quiz`, and other `###` headings under `## step`");
        };
        let is_empty = body.is_empty();
        match (word, rest) {
            ("goal", name) if !name.is_empty() => {
                let goal = parse_goal(line, name.trim(), &body);
                match goal {
                    Ok(goal) => step.goals.push(goal),
                    Err(text) => self.add_problem(line, text),
                }
                return;
            }
            ("hint", "") => step.hints.push((line, body)),
            ("hint", name) => {
                step.conditions.push((line, (condition_name(name.trim(), false), body)))
            }
            ("dead", rest) if rest.starts_with("end ") => {
                step.conditions
                    .push((line, (condition_name(rest["end ".len()..].trim(), true), body)));
            }
            ("predict", "") if step.predict.is_none() => step.predict = Some((line, body)),
            ("running", "") if step.running.is_empty() => step.running = body,
            ("after", "") if step.after.is_empty() => step.after = body,
            ("notes", "") if step.notes.is_empty() => step.notes = body,
            ("predict" | "running" | "after" | "notes", "") => {
                return self.add_problem(line, "this step already has a section with this heading");
            }
            _ => {
                let text = "a `###` heading in a step must be `predict`, `goal NAME`, `hint`, `hint NAME`, `dead end NAME`, `after` or `notes`; use `####` for a subheading";
                return self.add_problem(line, text);
            }
        }
        if is_empty {
            self.add_problem(line, "this section is empty");
        }
    }

    fn add_problem(&mut self, line: u32, text: &str) {
        self.problems.add(self.file, line, text);
    }
}

/// Parses a goal: one paragraph that states it, and optionally one with its "not yet" message.
fn parse_goal(line: u32, name: &str, body: &[Located<Piece>]) -> Result<GoalText, &'static str> {
    let (text, because) = match body {
        [(_, Piece::Block(Block::Paragraph(text)))] => (text.clone(), String::new()),
        [
            (_, Piece::Block(Block::Paragraph(text))),
            (_, Piece::Block(Block::Paragraph(because))),
        ] => {
            let because = plain_text(because);
            let own = because.strip_prefix(NOT_YET).map(|own| own.trim().to_string());
            let Some(own) = own.filter(|own| !own.is_empty()) else {
                return Err("a goal's second paragraph must start with `Not yet:`");
            };
            (text.clone(), own)
        }
        [] => return Err("this goal has no text"),
        _ => {
            return Err(
                "a goal must be one paragraph, optionally followed by one that starts with `Not yet:`",
            );
        }
    };
    Ok(GoalText { line, name: name.into(), text, unmet_message: because })
}

//! A lesson's text in one language, joined with the manifest's steps.

use host_query::{Goal, Step};
use lesson_data::{Block, Inline, LessonStep, Question};
use practice::{Condition, Guidance};

use crate::Shown;
use crate::commands::{Run, in_blocks, in_words};
use crate::manifest::Kind;
use crate::markdown::{At, Fence, Piece, plain};
use crate::text::{LessonText, StepText};
use crate::validate::{Problems, count, question_words, too_long, words};
use crate::validator::StepData;

/// Joins a text with the manifest's steps.
pub(crate) struct Page<'p> {
    pub(crate) file: &'p str,
    pub(crate) problems: &'p mut Problems,
    /// The lines that the ways run.
    pub(crate) run: &'p Run,
    pub(crate) words_max: usize,
    pub(crate) kind: Kind,
}

impl Page<'_> {
    /// Each manifest step that the text has, its guidance, and the `run` blocks that it shows.
    pub(crate) fn steps(
        &mut self,
        rows: &[StepData],
        text: &LessonText,
        is_first: bool,
    ) -> (Vec<LessonStep>, Vec<Guidance>, Vec<Vec<Shown>>) {
        let ids: Vec<&str> = rows.iter().map(|row| row.id.as_str()).collect();
        for step in &text.steps {
            if !ids.contains(&step.id.as_str()) {
                self.wrong(step.line, &format!("the manifest has no step {}", step.id));
            }
        }
        let order: Vec<&str> = text.steps.iter().map(|step| step.id.as_str()).collect();
        if let Some(at) = order.iter().zip(&ids).position(|(here, there)| here != there)
            && order.len() == ids.len()
        {
            let finding = format!(
                "the steps must be in the manifest's order, which has step {} here",
                ids[at]
            );
            self.wrong(text.steps[at].line, &finding);
        }
        let mut all = (Vec::new(), Vec::new(), Vec::new());
        for row in rows {
            let mut found = text.steps.iter().filter(|step| step.id == row.id);
            let Some(step) = found.next() else {
                let text =
                    format!("step {} of the manifest (line {}) has no text", row.id, row.line);
                self.wrong(1, &text);
                continue;
            };
            if let Some(again) = found.next() {
                self.wrong(again.line, &format!("step {} appears twice", row.id));
            }
            let mut shown = Vec::new();
            all.0.push(self.step(row, step, is_first, &mut shown));
            all.1.push(self.guidance(row, step, &mut shown));
            all.2.push(shown);
        }
        all
    }

    fn step(
        &mut self,
        row: &StepData,
        step: &StepText,
        is_first: bool,
        shown: &mut Vec<Shown>,
    ) -> LessonStep {
        let text = self.blocks(&step.text, shown);
        if text.is_empty() {
            self.wrong(step.line, "this step has no text");
        }
        let prediction =
            step.predict.as_ref().and_then(|(line, body)| self.question(*line, body, shown));
        let goals = self.goals(row, step, is_first);
        if step.hints.len() != self.kind.hints() {
            let text = format!(
                "this step needs {} `### hint` sections, but has {}",
                self.kind.hints(),
                step.hints.len()
            );
            self.wrong(step.line, &text);
        }
        let hints = step.hints.iter().map(|(_, hint)| self.blocks(hint, shown)).collect();
        let after = self.blocks(&step.after, shown);
        if after.is_empty() {
            self.wrong(
                step.line,
                "this step needs an `### after` section that explains the result",
            );
        }
        let notes = self.blocks(&step.notes, shown);
        let asked = prediction.as_ref().map_or(0, question_words);
        let in_goals: usize = goals.iter().map(|(words, _)| count(words)).sum();
        let in_step = words(&text) + asked + in_goals;
        self.words_max = self.words_max.max(in_step);
        let limit = self.kind.words_max();
        let findings = [
            too_long("this step", in_step, limit),
            too_long("this step's `### after`", words(&after), limit),
        ];
        for finding in findings.into_iter().flatten() {
            self.wrong(step.line, &finding);
        }
        let (texts, goals) = goals.into_iter().unzip();
        LessonStep {
            id: row.id.clone(),
            title: step.title.clone(),
            text,
            prediction,
            step: Step { saves: row.saves.clone(), goals },
            goals: texts,
            hints,
            solution: row.solution.clone(),
            after,
            notes,
            picture: row.picture.clone(),
        }
    }

    fn guidance(&mut self, row: &StepData, step: &StepText, shown: &mut Vec<Shown>) -> Guidance {
        for (line, (name, _)) in &step.conditions {
            if row.conditions.iter().all(|(known, _)| known != name) {
                self.wrong(*line, &format!("the manifest's step {} has no {name}", row.id));
            }
        }
        let mut conditions = Vec::new();
        for (name, is_dead_end) in &row.conditions {
            let mut found = step.conditions.iter().filter(|(_, (known, _))| known == name);
            let Some((line, (_, body))) = found.next() else {
                self.wrong(step.line, &format!("step {} needs a `### {name}` section", row.id));
                continue;
            };
            if let Some((again, _)) = found.next() {
                self.wrong(*again, &format!("{name} appears twice"));
            }
            let text = self.blocks(body, shown);
            if let Some(finding) = too_long(name, words(&text), self.kind.words_max()) {
                self.wrong(*line, &finding);
            }
            conditions.push(Condition { name: name.clone(), is_dead_end: *is_dead_end, text });
        }
        Guidance { answers: row.answers.clone(), conditions }
    }

    fn goals(
        &mut self,
        row: &StepData,
        step: &StepText,
        is_first: bool,
    ) -> Vec<(Vec<Inline>, Goal)> {
        for goal in &step.goals {
            if !row.goals.iter().any(|(name, _)| *name == goal.name) {
                let text = format!("the manifest's step {} has no goal {}", row.id, goal.name);
                self.wrong(goal.line, &text);
            }
            self.commands(goal.line, in_words(&goal.text));
            if !is_first && goal.because.is_empty() {
                let text = "a translated goal needs a `Not yet:` paragraph, because the default message is in English";
                self.wrong(goal.line, text);
            }
        }
        let mut all = Vec::new();
        for (name, check) in &row.goals {
            let found: Vec<_> = step.goals.iter().filter(|goal| goal.name == *name).collect();
            let Some(goal) = found.first() else {
                let text = format!("goal {name} of step {} has no text", row.id);
                self.wrong(step.line, &text);
                continue;
            };
            if let Some(again) = found.get(1) {
                self.wrong(again.line, &format!("goal {name} appears twice"));
            }
            let (check, because) = (check.clone(), goal.because.clone());
            all.push((goal.text.clone(), Goal { text: plain(&goal.text), check, because }));
        }
        all
    }

    /// The quiz and the debrief.
    pub(crate) fn end(&mut self, text: &LessonText) -> (Vec<Question>, Vec<Block>, Vec<Shown>) {
        let mut shown = Vec::new();
        let mut quiz = Vec::new();
        for (line, body) in &text.quiz {
            quiz.extend(self.question(*line, body, &mut shown));
        }
        let debrief = self.blocks(&text.debrief, &mut shown);
        if text.quiz.is_empty() && self.kind == Kind::Lesson {
            self.wrong(1, "the lesson needs a `## quiz` with at least one `### question`");
        }
        if debrief.is_empty() && self.kind != Kind::Task {
            self.wrong(text.debrief_line, "the lesson needs a `## debrief` with a summary");
        }
        if let Some(finding) = too_long("the debrief", words(&debrief), self.kind.words_max()) {
            self.wrong(text.debrief_line, &finding);
        }
        (quiz, debrief, shown)
    }

    /// Parses a question: its text, options and explanation.
    fn question(
        &mut self,
        line: u32,
        body: &[At<Piece>],
        shown: &mut Vec<Shown>,
    ) -> Option<Question> {
        let is_option = |piece: &At<Piece>| matches!(piece.1, Piece::Option(..));
        let first = body.iter().position(is_option).unwrap_or(body.len());
        let (text, rest) = body.split_at(first);
        let end = rest.iter().position(|piece| !is_option(piece)).unwrap_or(rest.len());
        let (options, why) = rest.split_at(end);
        let mut right = Vec::new();
        let mut texts = Vec::new();
        for (at, option) in options {
            if let Piece::Option(is_right, words) = option {
                if *is_right {
                    right.push(texts.len());
                }
                self.commands(*at, in_words(words));
                texts.push(words.clone());
            }
        }
        let question = Question {
            text: self.blocks(text, shown),
            options: texts,
            right: right.first().map_or(0, |at| u8::try_from(*at).unwrap_or(0)),
            why: self.blocks(why, shown),
        };
        let finding = if question.text.is_empty() || question.why.is_empty() {
            "a question needs a text, a list of options, and an explanation below them"
        } else if !(2..=6).contains(&question.options.len()) {
            "a question needs 2 to 6 options, written as `- [ ] wrong` and `- [x] right`"
        } else if right.len() != 1 {
            "exactly one option must be marked as correct with `- [x]`"
        } else {
            return Some(question);
        };
        self.wrong(line, finding);
        None
    }

    fn blocks(&mut self, pieces: &[At<Piece>], shown: &mut Vec<Shown>) -> Vec<Block> {
        let mut blocks = Vec::new();
        for (line, piece) in pieces {
            match piece {
                Piece::Block(block) => {
                    self.commands(*line, in_blocks(std::slice::from_ref(block)));
                    blocks.push(block.clone());
                }
                Piece::Commands(fence, lines) => {
                    if *fence == Fence::Way {
                        // The first line of a block is the one below its fence.
                        for (at, text) in (line + 1..).zip(lines) {
                            self.commands(at, [text.as_str()]);
                        }
                    } else {
                        shown.push(Shown {
                            lines: lines.clone(),
                            fails: *fence == Fence::RunFails,
                            file: self.file.into(),
                            line: *line,
                        });
                    }
                }
                Piece::Option(..) => {
                    self.wrong(*line, "options (`- [ ]`) are allowed only as one list under `### predict` or `### question`");
                }
            }
        }
        blocks
    }

    /// Reports commands that no way runs.
    fn commands<'c>(&mut self, line: u32, commands: impl IntoIterator<Item = &'c str>) {
        for command in commands {
            if !self.run.has(command) {
                let text = format!(
                    "no way runs `{command}`, so it is untested; add it to one of the manifest's ways or show it in a `run` block"
                );
                self.wrong(line, &text);
            }
        }
    }

    fn wrong(&mut self, line: u32, text: &str) {
        self.problems.add(self.file, line, text);
    }
}

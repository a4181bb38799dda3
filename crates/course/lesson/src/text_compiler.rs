//! A lesson's text in one language, joined with the manifest's steps.

use host_query::{Goal, Step};
use lesson_data::{Block, Inline, LessonStep, Question};
use practice::{Condition, Guidance};

use crate::RunBlock;
use crate::commands::{TestedLines, find_in_blocks, find_in_inlines};
use crate::manifest::Kind;
use crate::markdown::{Fence, Located, Piece, plain_text};
use crate::named_tabs::{find_unopened_tab, opened_tab};
use crate::text::{LessonText, StepText};
use crate::validate::{
    Problems, count_inline_words, count_question_words, count_words, too_long_error,
};
use crate::validator::StepData;

/// Joins a text with the manifest's steps.
pub(crate) struct TextCompiler<'p> {
    pub(crate) file: &'p str,
    pub(crate) problems: &'p mut Problems,
    /// The lines that the ways run.
    pub(crate) tested_lines: &'p TestedLines,
    pub(crate) words_max: usize,
    pub(crate) kind: Kind,
}

impl TextCompiler<'_> {
    /// Each manifest step that the text has, its guidance, and the `run` blocks that it shows.
    pub(crate) fn compile_steps(
        &mut self,
        rows: &[StepData],
        text: &LessonText,
        is_first: bool,
    ) -> (Vec<LessonStep>, Vec<Guidance>, Vec<Vec<RunBlock>>) {
        let ids: Vec<&str> = rows.iter().map(|row| row.id.as_str()).collect();
        for step in &text.steps {
            if step.is_part || !step.running.is_empty() {
                self.add_problem(step.line, "only a presentation has `## part` and `### running`");
            } else if !ids.contains(&step.id.as_str()) {
                self.add_problem(step.line, &format!("the manifest has no step {}", step.id));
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
            self.add_problem(text.steps[at].line, &finding);
        }
        let mut all = (Vec::new(), Vec::new(), Vec::new());
        for row in rows {
            let mut found = text.steps.iter().filter(|step| step.id == row.id);
            let Some(step) = found.next() else {
                let text =
                    format!("step {} of the manifest (line {}) has no text", row.id, row.line);
                self.add_problem(1, &text);
                continue;
            };
            if let Some(again) = found.next() {
                self.add_problem(again.line, &format!("step {} appears twice", row.id));
            }
            let mut shown = Vec::new();
            all.0.push(self.compile_step(row, step, is_first, &mut shown));
            all.1.push(self.compile_guidance(row, step, &mut shown));
            all.2.push(shown);
        }
        all
    }

    fn compile_step(
        &mut self,
        row: &StepData,
        step: &StepText,
        is_first: bool,
        shown: &mut Vec<RunBlock>,
    ) -> LessonStep {
        let text = self.compile_blocks(&step.text, shown);
        if text.is_empty() {
            self.add_problem(step.line, "this step has no text");
        }
        let prediction = step
            .predict
            .as_ref()
            .and_then(|(line, body)| self.compile_question(*line, body, shown));
        let goals = self.compile_goals(row, step, is_first);
        if step.hints.len() != self.kind.hint_count() {
            let text = format!(
                "this step should have {} `### hint` sections, but has {}",
                self.kind.hint_count(),
                step.hints.len()
            );
            // An exam has no place in which to show hints.
            if self.kind == Kind::Task {
                self.add_problem(step.line, &text);
            } else {
                self.warn(step.line, &text);
            }
        }
        let hints = step.hints.iter().map(|(_, hint)| self.compile_blocks(hint, shown)).collect();
        let after = self.compile_blocks(&step.after, shown);
        if after.is_empty() {
            self.warn(
                step.line,
                "this step should have an `### after` section that explains the result",
            );
        }
        let notes = self.compile_blocks(&step.notes, shown);
        let in_prediction = prediction.as_ref().map_or(0, count_question_words);
        let in_goals: usize = goals.iter().map(|(words, _)| count_inline_words(words)).sum();
        let in_step = count_words(&text) + in_prediction + in_goals;
        self.words_max = self.words_max.max(in_step);
        let limit = self.kind.words_max();
        let in_slide = step.title.split_whitespace().count() + in_prediction;
        let findings = [
            too_long_error("this step", in_step, limit),
            too_long_error(
                "the slide with this step's title and question",
                in_slide,
                crate::SLIDE_WORDS_MAX,
            ),
            too_long_error("this step's `### after`", count_words(&after), limit),
        ];
        for finding in findings.into_iter().flatten() {
            self.warn(step.line, &finding);
        }

        // The verdict of a step with `why` stands beside the explanation, which covers every tab.
        let tab = opened_tab(&row.diagram);
        let verdict_tab = tab.filter(|_| row.question.is_none());
        let explanation = prediction.as_ref().map_or(&[][..], |it| &it.explanation);
        let parts = [(&text[..], tab), (explanation, verdict_tab), (&after[..], verdict_tab)];
        for name in parts.into_iter().filter_map(|(blocks, tab)| find_unopened_tab(blocks, tab)) {
            let finding = format!(
                "the {name} tab is not in sight; name it in `picture`, or ask the learner to open it"
            );
            self.warn(step.line, &finding);
        }

        let words = row.solution.iter().flat_map(|it| it.split([' ', ';', '(', '\'', '"']));
        let runs = |is: fn(&str, &str) -> bool| {
            words.clone().zip(words.clone().skip(1)).any(|it| is(it.0, it.1))
        };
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
            highlights: row.diagram.clone(),
            holds_time: row.holds_time,
            uses_faults: runs(|program, verb| program == "lab" && verb != "answer"),
            uses_members: runs(|word, _| word == "member"),
        }
    }

    fn compile_guidance(
        &mut self,
        row: &StepData,
        step: &StepText,
        shown: &mut Vec<RunBlock>,
    ) -> Guidance {
        for (line, (name, _)) in &step.conditions {
            if row.conditions.iter().all(|(known, _)| known != name) {
                self.add_problem(*line, &format!("the manifest's step {} has no {name}", row.id));
            }
        }
        let mut conditions = Vec::new();
        for (name, is_dead_end) in &row.conditions {
            let mut found = step.conditions.iter().filter(|(_, (known, _))| known == name);
            let Some((line, (_, body))) = found.next() else {
                self.add_problem(
                    step.line,
                    &format!("step {} needs a `### {name}` section", row.id),
                );
                continue;
            };
            if let Some((again, _)) = found.next() {
                self.add_problem(*again, &format!("{name} appears twice"));
            }
            let text = self.compile_blocks(body, shown);
            if let Some(finding) = too_long_error(name, count_words(&text), self.kind.words_max()) {
                self.warn(*line, &finding);
            }
            conditions.push(Condition { name: name.clone(), is_dead_end: *is_dead_end, text });
        }
        if row.experiment.is_some() && step.predict.is_none() {
            let text = format!("step {} has an experiment, but no `### predict` section", row.id);
            self.add_problem(step.line, &text);
        }
        Guidance {
            answers: row.answers.clone(),
            conditions,
            experiment: row.experiment.clone(),
            question: row.question.clone(),
            lead_lines: row.lead_lines,
            follows: row.follows,
            is_on_request: row.is_on_request,
        }
    }

    fn compile_goals(
        &mut self,
        row: &StepData,
        step: &StepText,
        is_first: bool,
    ) -> Vec<(Vec<Inline>, Goal)> {
        for goal in &step.goals {
            if !row.goals.iter().any(|(name, _)| *name == goal.name) {
                let text = format!("the manifest's step {} has no goal {}", row.id, goal.name);
                self.add_problem(goal.line, &text);
            }
            self.check_commands_tested(goal.line, find_in_inlines(&goal.text));
            if !is_first && goal.unmet_message.is_empty() {
                let text = "a translated goal should have a `Not yet:` paragraph, because the default message is in English";
                self.warn(goal.line, text);
            }
        }
        let mut all = Vec::new();
        for (name, check) in &row.goals {
            let found: Vec<_> = step.goals.iter().filter(|goal| goal.name == *name).collect();
            let Some(goal) = found.first() else {
                let text = format!("goal {name} of step {} has no text", row.id);
                self.add_problem(step.line, &text);
                continue;
            };
            if let Some(again) = found.get(1) {
                self.add_problem(again.line, &format!("goal {name} appears twice"));
            }
            let check = check.clone();
            let because = goal.unmet_message.clone();
            all.push((goal.text.clone(), Goal { text: plain_text(&goal.text), check, because }));
        }
        all
    }

    /// The quiz and the debrief.
    pub(crate) fn compile_quiz_and_debrief(
        &mut self,
        text: &LessonText,
    ) -> (Vec<Question>, Vec<Block>, Vec<RunBlock>) {
        let mut shown = Vec::new();
        let mut quiz = Vec::new();
        for (line, body) in &text.quiz {
            quiz.extend(self.compile_question(*line, body, &mut shown));
        }
        let debrief = self.compile_blocks(&text.debrief, &mut shown);
        if text.quiz.is_empty() && self.kind == Kind::Lesson {
            self.warn(1, "the lesson should have a `## quiz` with at least one `### question`");
        }
        if debrief.is_empty() && self.kind != Kind::Task {
            self.warn(text.debrief_line, "the lesson should have a `## debrief` with a summary");
        }
        if let Some(finding) =
            too_long_error("the debrief", count_words(&debrief), self.kind.words_max())
        {
            self.warn(text.debrief_line, &finding);
        }
        (quiz, debrief, shown)
    }

    /// Parses a question: its text, options and explanation.
    pub(crate) fn compile_question(
        &mut self,
        line: u32,
        body: &[Located<Piece>],
        shown: &mut Vec<RunBlock>,
    ) -> Option<Question> {
        let is_option = |piece: &Located<Piece>| matches!(piece.1, Piece::Option(..));
        let first = body.iter().position(is_option).unwrap_or(body.len());
        let (text, rest) = body.split_at(first);
        let end = rest.iter().position(|piece| !is_option(piece)).unwrap_or(rest.len());
        let (options, why) = rest.split_at(end);
        let mut right = Vec::new();
        let mut texts = Vec::new();
        let mut rebuttals = Vec::new();
        for (at, option) in options {
            if let Piece::Option(is_right, words, rebuttal) = option {
                if *is_right {
                    right.push(texts.len());
                }
                self.check_commands_tested(
                    *at,
                    find_in_inlines(words).chain(find_in_inlines(rebuttal)),
                );
                texts.push(words.clone());
                rebuttals.push(rebuttal.clone());
            }
        }
        let question = Question {
            text: self.compile_blocks(text, shown),
            options: texts,
            correct_option: right.first().map_or(0, |at| u8::try_from(*at).unwrap_or(0)),
            explanation: self.compile_blocks(why, shown),
            rebuttals,
        };
        if question.explanation.is_empty() {
            self.warn(line, "a question should have an explanation below its options");
        }
        let finding = if question.text.is_empty() {
            "a question needs a text above its options"
        } else if !(2..=6).contains(&question.options.len()) {
            "a question needs 2 to 6 options, written as `- [ ] wrong` and `- [x] right`"
        } else if right.len() != 1 {
            "exactly one option must be marked as correct with `- [x]`"
        } else {
            return Some(question);
        };
        self.add_problem(line, finding);
        None
    }

    pub(crate) fn compile_blocks(
        &mut self,
        pieces: &[Located<Piece>],
        shown: &mut Vec<RunBlock>,
    ) -> Vec<Block> {
        let mut blocks = Vec::new();
        for (line, piece) in pieces {
            match piece {
                Piece::Block(block) => {
                    self.check_commands_tested(*line, find_in_blocks(std::slice::from_ref(block)));
                    blocks.push(block.clone());
                }
                Piece::Commands(fence, lines) => {
                    if *fence == Fence::Attempt {
                        // The first line of a block is the one below its fence.
                        for (at, text) in (line + 1..).zip(lines) {
                            self.check_commands_tested(at, [text.as_str()]);
                        }
                    } else {
                        shown.push(RunBlock {
                            lines: lines.clone(),
                            fails: *fence == Fence::RunFails,
                            file: self.file.into(),
                            line: *line,
                        });
                    }
                }
                Piece::Option(..) => {
                    self.add_problem(*line, "options (`- [ ]`) are allowed only as one list under `### predict` or `### question`");
                }
            }
        }
        blocks
    }

    /// Reports commands that no way runs.
    fn check_commands_tested<'c>(
        &mut self,
        line: u32,
        commands: impl IntoIterator<Item = &'c str>,
    ) {
        for command in commands {
            if !self.tested_lines.contains(command) {
                let text = format!(
                    "no way runs `{command}`, so it is untested; add it to one of the manifest's ways or show it in a `run` block"
                );
                self.warn(line, &text);
            }
        }
    }

    fn warn(&mut self, line: u32, text: &str) {
        self.problems.warn(self.file, line, text);
    }

    fn add_problem(&mut self, line: u32, text: &str) {
        self.problems.add(self.file, line, text);
    }
}

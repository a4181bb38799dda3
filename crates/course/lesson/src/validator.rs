//! Validates a manifest's steps, goals and ways.

use std::collections::BTreeSet;

use lesson_data::{AUDIENCES, HighlightTarget};
use practice::Experiment;
use session_input::SessionOptions;
use toml::Spanned;

use crate::manifest::{ConditionRow, ExperimentRow, Manifest, StepRow, condition_name, line_at};
use crate::scenes::unknown_machine_error;
use crate::validate::{Problems, is_id};
use crate::{StepTests, Trigger, WrongAttempt};

/// The default number of virtual seconds to wait for a step's goals to be met.
const SETTLE_S: u32 = 30;
/// The maximum of that wait.
const SETTLE_S_MAX: u32 = 600;
/// The minimum number of right ways and of wrong ways per step, not counting the solution.
const ATTEMPTS_MIN: usize = 2;

/// A step from the manifest.
pub(crate) struct StepData {
    pub(crate) id: String,
    pub(crate) line: u32,
    pub(crate) saves: Vec<(String, String)>,
    /// Name and check.
    pub(crate) goals: Vec<(String, String)>,
    /// As in [`practice::Guidance`].
    pub(crate) answers: Vec<(usize, String)>,
    /// Name, and whether it is a dead end.
    pub(crate) conditions: Vec<(String, bool)>,
    pub(crate) solution: Vec<String>,
    pub(crate) experiment: Option<Experiment>,
    pub(crate) question: Option<String>,
    pub(crate) lead_lines: Option<usize>,
    pub(crate) follows: bool,
    pub(crate) is_on_request: bool,
    pub(crate) diagram: Vec<HighlightTarget>,
    pub(crate) holds_time: bool,
}

/// Validates a manifest.
pub(crate) struct ManifestValidator<'s> {
    pub(crate) file: &'s str,
    pub(crate) source: &'s str,
    pub(crate) problems: &'s mut Problems,
    /// The options of the session in which the checks run.
    pub(crate) options: &'s SessionOptions,
}

impl ManifestValidator<'_> {
    pub(crate) fn validate_lesson(&mut self, manifest: &Manifest, known: &BTreeSet<&str>) {
        if manifest.minutes == 0 {
            self.problems.add(self.file, 1, "`minutes` must be at least 1");
        }
        for word in &manifest.audience {
            if !AUDIENCES.contains(&word.get_ref().as_str()) {
                let text = format!("`audience` may contain only {}", AUDIENCES.join(", "));
                self.add_problem(word, &text);
            }
        }
        for lesson in &manifest.prerequisites {
            if !known.contains(lesson.get_ref().as_str()) {
                self.add_problem(lesson, &format!("there is no lesson {}", lesson.get_ref()));
            }
        }
        for (at, text) in manifest.session().validate() {
            self.problems.add(self.file, line_at(self.source, at), &text);
        }
        if manifest.steps.is_empty() {
            self.problems.add(self.file, 1, "a lesson needs at least one [[step]]");
        }
    }

    pub(crate) fn validate_steps(
        &mut self,
        manifest: &Manifest,
    ) -> (Vec<StepData>, Vec<StepTests>) {
        let mut seen = BTreeSet::new();
        let mut all = (Vec::new(), Vec::new());
        for row in &manifest.steps {
            let id = row.id.get_ref();
            if !is_id(id) {
                self.add_problem(&row.id, "an id must start with a letter and contain only lower-case letters, digits and `-`");
            }
            if !seen.insert(id.as_str()) {
                self.add_problem(&row.id, &format!("step {id} is defined twice"));
            }
            all.0.push(self.validate_step(row));
            all.1.push(self.validate_tests(row));
        }
        all
    }

    fn validate_step(&mut self, row: &StepRow) -> StepData {
        if row.goals.is_empty() {
            self.add_problem(&row.id, "a step needs at least one [[step.goal]]");
        }
        for (name, check) in &row.save {
            self.validate_check(check, &format!("save {name}"));
        }
        let mut names = BTreeSet::new();
        let mut answers: Vec<(usize, String)> = Vec::new();
        for (at, goal) in row.goals.iter().enumerate() {
            if !names.insert(goal.name.get_ref().as_str()) {
                self.add_problem(
                    &goal.name,
                    &format!("goal {} is defined twice", goal.name.get_ref()),
                );
            }
            self.validate_check(&goal.check, &format!("goal {}", goal.name.get_ref()));
            self.validate_saved_names(row, &goal.check);
            for name in call_arguments(goal.check.get_ref(), "answer") {
                if answers.iter().all(|(_, known)| *known != name) {
                    answers.push((at, name));
                }
            }
        }
        let save =
            |(name, check): (&String, &Spanned<String>)| (name.clone(), check.get_ref().clone());
        let mut saves: Vec<(String, String)> = row.save.iter().map(save).collect();
        let mut named = Vec::new();
        for (condition, is_dead_end) in conditions(row) {
            let name = condition_name(condition.name.get_ref(), is_dead_end);
            if saves.iter().any(|(known, _)| *known == name) {
                self.add_problem(&condition.name, &format!("{name} is defined twice"));
            }
            self.validate_check(&condition.check, &name);
            self.validate_saved_names(row, &condition.check);
            // A single term would be saved as its value, but a conjunction is true or false.
            saves.push((name.clone(), format!("({}) && true", condition.check.get_ref())));
            named.push((name, is_dead_end));
        }
        let experiment = row.experiment.as_ref().and_then(|experiment| {
            let (check, offer) = self.validate_experiment(row, experiment)?;
            saves.push((Experiment::SAVED_NAME.into(), check));
            Some(Experiment { offer })
        });
        let mut diagram = Vec::new();
        for spot in &row.picture {
            match HighlightTarget::parse(spot.get_ref()) {
                Some(spot) => diagram.push(spot),
                None => self.add_problem(spot, "unknown name in `picture`; use console, leader, member NAME, link FROM TO, messages, log, quorum, timers, revision, clock, registry, metrics, inside [NAME], connections [MACHINE], data [KEY], keys [PREFIX] or history [PREFIX]"),
            }
        }
        let shows_inside = diagram.iter().any(|it| matches!(it, HighlightTarget::Inside(_)));
        if row.follow && (row.why.is_some() || !shows_inside) {
            self.add_problem(&row.id, "`follow` needs `inside` in `picture`, and excludes `why`");
        }
        if row.on_request && !row.follow && row.why.is_none() {
            self.add_problem(&row.id, "`on_request` needs `why` or `follow`");
        }
        let solution = self.validate_attempt(&row.solution);
        if let Some(lead) = row.lead.as_ref().filter(|it| *it.get_ref() >= solution.len()) {
            self.add_problem(lead, "`lead` must leave a line of the solution for the answer");
        }
        StepData {
            id: row.id.get_ref().clone(),
            line: line_at(self.source, row.id.span().start),
            saves,
            answers,
            conditions: named,
            goals: row
                .goals
                .iter()
                .map(|goal| (goal.name.get_ref().clone(), goal.check.get_ref().clone()))
                .collect(),
            solution,
            lead_lines: row.lead.as_ref().map(|it| *it.get_ref()),
            experiment,
            question: row.why.as_ref().map(|words| self.validate_question(words)),
            follows: row.follow,
            is_on_request: row.on_request,
            diagram,
            holds_time: row.holds_time,
        }
    }

    /// The words after `lab why`. There are none for the last command.
    fn validate_question(&mut self, words: &Spanned<String>) -> String {
        let question = if words.get_ref() == "command" { "" } else { words.get_ref() };
        if why_data::Question::parse(&Vec::from_iter(question.split_whitespace())).is_err() {
            let text = "`why` is command, leader, alarm, member NAME, key KEY or entry INDEX";
            self.add_problem(words, text);
        }
        question.into()
    }

    /// The experiment as an expression, and the lines that are offered for it.
    fn validate_experiment(
        &mut self,
        row: &StepRow,
        experiment: &Spanned<ExperimentRow>,
    ) -> Option<(String, Vec<String>)> {
        let ExperimentRow { command, output, check, offer } = experiment.get_ref();
        let (expression, line) = match (command, output, check) {
            (Some(command), Some(output), None) => {
                let lines = split_attempt_lines(row.solution.get_ref());
                let line = judge::last_match(command, &lines);
                let [command, output] = [command, output].map(|it| it.replace('/', r"\/"));
                (format!("quote(/{command}/, /(?m){output}/)"), line.map(String::from))
            }
            (None, None, Some(check)) => (format!("({check}) && true"), None),
            _ => {
                let text = "an experiment has either `command` and `output`, or `check`";
                self.problems.add(self.file, line_at(self.source, experiment.span().start), text);
                return None;
            }
        };
        let expression = Spanned::new(experiment.span(), expression);
        self.validate_check(&expression, "experiment");
        self.validate_saved_names(row, &expression);
        let offer = offer.as_deref().map_or(Vec::from_iter(line), split_attempt_lines);
        Some((expression.into_inner(), offer))
    }

    fn validate_tests(&mut self, row: &StepRow) -> StepTests {
        for (label, count) in [("right", row.right.len()), ("wrong", row.wrong.len())] {
            if count < ATTEMPTS_MIN {
                let text = format!(
                    "this step should have at least {ATTEMPTS_MIN} {label} ways, but has {count}"
                );
                self.warn(&row.id, &text);
            }
        }
        let settle_s = row.settle_s.as_ref().map_or(SETTLE_S, |settle_s| *settle_s.get_ref());
        if let Some(settle) = row.settle_s.as_ref().filter(|_| settle_s > SETTLE_S_MAX) {
            self.add_problem(settle, &format!("`settle_s` must be at most {SETTLE_S_MAX}"));
        }
        let mut wrong = Vec::new();
        for row in &row.wrong {
            if row.reason.trim().is_empty() {
                self.warn(
                    &row.way,
                    "`reason` should be a part of the message that the learner gets after this way",
                );
            }
            wrong.push(WrongAttempt {
                lines: self.validate_attempt(&row.way),
                reason: row.reason.clone(),
                line: line_at(self.source, row.way.span().start),
            });
        }
        let line = line_at(self.source, row.id.span().start);
        let solution = split_attempt_lines(row.solution.get_ref());
        let right: Vec<Vec<String>> =
            row.right.iter().map(|way| self.validate_attempt(way)).collect();
        for (way, span) in right.iter().zip(&row.right) {
            if *way == solution || right.iter().filter(|other| *other == way).count() > 1 {
                self.warn(span, "this way appears twice");
            }
        }
        let trigger = |(condition, _): (&ConditionRow, bool)| Trigger {
            lines: self.validate_attempt(&condition.way),
            line: line_at(self.source, condition.check.span().start),
        };
        let triggers = conditions(row).map(trigger).collect();
        StepTests {
            line,
            right,
            fallback: row.fallback.as_ref().map(|way| self.validate_attempt(way)),
            wrong,
            excuses: row.excuses.keys().cloned().collect(),
            triggers,
            run_blocks: Vec::new(),
            settle_s,
            is_solved_by_waiting: row.waits,
        }
    }

    fn validate_attempt(&mut self, text: &Spanned<String>) -> Vec<String> {
        let lines = split_attempt_lines(text.get_ref());
        if lines.is_empty() {
            self.add_problem(text, "this way has no commands");
        }
        lines
    }

    fn validate_check(&mut self, check: &Spanned<String>, label: &str) {
        match judge::validate_check(check.get_ref()) {
            Err(error) => {
                self.add_problem(check, &format!("the check of {label} is invalid: {error}"));
            }
            Ok(named) => {
                if let Some(text) = unknown_machine_error(&named, self.options) {
                    self.add_problem(check, &text);
                }
            }
        }
    }

    fn validate_saved_names(&mut self, row: &StepRow, check: &Spanned<String>) {
        for name in call_arguments(check.get_ref(), "saved") {
            if !row.save.contains_key(&name) {
                self.add_problem(check, &format!("this step's `save` has no {name}"));
            }
        }
    }

    fn warn<T>(&mut self, at: &Spanned<T>, text: &str) {
        self.problems.warn(self.file, line_at(self.source, at.span().start), text);
    }

    fn add_problem<T>(&mut self, at: &Spanned<T>, text: &str) {
        self.problems.add(self.file, line_at(self.source, at.span().start), text);
    }
}

/// A step's state hints and dead ends, each with whether it is a dead end.
fn conditions(row: &StepRow) -> impl Iterator<Item = (&ConditionRow, bool)> {
    row.hints.iter().map(|row| (row, false)).chain(row.dead_ends.iter().map(|row| (row, true)))
}

/// The argument of each call of a function in a valid check.
fn call_arguments(check: &str, function: &str) -> Vec<String> {
    let argument = |(at, _): (usize, &str)| {
        let rest = check[at + function.len()..].trim_start().strip_prefix('(')?.trim_start();
        // In a string or a pattern, the name can be misspelt without making the check invalid.
        judge::validate_check(&format!("{}x{}", &check[..at], &check[at..])).err()?;
        let (name, _) = match rest.strip_prefix('"') {
            Some(quoted) => quoted.split_once('"')?,
            None => rest.split_once(')')?,
        };
        Some(name.trim().to_string())
    };
    let calls = check.match_indices(function).filter(|_| judge::validate_check(check).is_ok());
    calls.filter_map(argument).collect()
}

/// The lines of a way. Blank lines are dropped except inside a here-document (`<<END`).
pub(crate) fn split_attempt_lines(text: &str) -> Vec<String> {
    let mut end: Option<String> = None;
    let mut found = Vec::new();
    for line in text.lines().map(str::trim_end) {
        match &end {
            Some(word) if line == word => end = None,
            Some(_) => {}
            None if line.is_empty() => continue,
            None => end = heredoc_delimiter(line),
        }
        found.push(line.to_string());
    }
    found
}

/// The delimiter of the here-document that this line starts.
fn heredoc_delimiter(line: &str) -> Option<String> {
    let (_, word) = line.split_once("<<")?;
    let word = word.trim_start_matches('-').trim_start();
    let is_part = |c: char| c.is_alphanumeric() || c == '_';
    let word: String =
        word.trim_start_matches(['\'', '"']).chars().take_while(|c| is_part(*c)).collect();
    (!word.is_empty()).then_some(word)
}

#[cfg(test)]
mod tests {
    #[test]
    fn blank_lines_are_kept_in_here_documents() {
        let way = "\ncat > f <<'END'\na\n\nb\nEND\n\necho <<< x\n\n";
        assert_eq!(
            super::split_attempt_lines(way),
            ["cat > f <<'END'", "a", "", "b", "END", "echo <<< x"]
        );
    }
}

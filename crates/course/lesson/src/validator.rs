//! Validates a manifest's steps, goals and ways.

use std::collections::BTreeSet;

use frame::{AUDIENCES, SessionOptions, Spot};
use toml::Spanned;

use crate::manifest::{Manifest, StepRow, line_at};
use crate::scenes::no_machine;
use crate::validate::{Problems, is_id};
use crate::{Ways, WrongWay};

/// The default number of virtual seconds to wait for a step's goals to be met.
const SETTLE_S: u32 = 30;
/// The maximum of that wait.
const SETTLE_S_MAX: u32 = 600;
/// The minimum number of right ways and of wrong ways per step, not counting the solution.
const WAYS_MIN: usize = 2;

/// A step from the manifest.
pub(crate) struct StepData {
    pub(crate) id: String,
    pub(crate) line: u32,
    pub(crate) saves: Vec<(String, String)>,
    /// Name and check.
    pub(crate) goals: Vec<(String, String)>,
    pub(crate) solution: Vec<String>,
    pub(crate) picture: Vec<Spot>,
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
    pub(crate) fn lesson(&mut self, manifest: &Manifest, known: &BTreeSet<&str>) {
        if manifest.minutes == 0 {
            self.problems.add(self.file, 1, "a lesson takes at least a minute");
        }
        for word in &manifest.audience {
            if !AUDIENCES.contains(&word.get_ref().as_str()) {
                let text = format!("an audience is one of {}", AUDIENCES.join(", "));
                self.wrong(word, &text);
            }
        }
        for lesson in &manifest.prerequisites {
            if !known.contains(lesson.get_ref().as_str()) {
                self.wrong(lesson, &format!("there is no lesson {}", lesson.get_ref()));
            }
        }
        for (at, text) in manifest.session().findings() {
            self.problems.add(self.file, line_at(self.source, at), &text);
        }
        if manifest.steps.is_empty() {
            self.problems.add(self.file, 1, "a lesson has steps: [[step]]");
        }
    }

    pub(crate) fn steps(&mut self, manifest: &Manifest) -> (Vec<StepData>, Vec<Ways>) {
        let mut seen = BTreeSet::new();
        let mut all = (Vec::new(), Vec::new());
        for row in &manifest.steps {
            let id = row.id.get_ref();
            if !is_id(id) {
                self.wrong(&row.id, "an id has small letters, digits and `-`");
            }
            if !seen.insert(id.as_str()) {
                self.wrong(&row.id, &format!("there are two steps {id}"));
            }
            all.0.push(self.step(row));
            all.1.push(self.ways(row));
        }
        all
    }

    fn step(&mut self, row: &StepRow) -> StepData {
        if row.goals.is_empty() {
            self.wrong(&row.id, "a step has goals: [[step.goal]]");
        }
        for (name, check) in &row.save {
            self.check(check, &format!("save {name}"));
        }
        let mut names = BTreeSet::new();
        for goal in &row.goals {
            if !names.insert(goal.name.get_ref().as_str()) {
                self.wrong(&goal.name, &format!("there are two goals {}", goal.name.get_ref()));
            }
            self.check(&goal.check, &format!("goal {}", goal.name.get_ref()));
            for name in goal.check.get_ref().split("saved(").skip(1) {
                let name = name.split(')').next().unwrap_or_default().trim();
                if !row.save.contains_key(name.trim_matches('"')) {
                    self.wrong(&goal.check, &format!("this step saves nothing as {name}"));
                }
            }
        }
        let mut picture = Vec::new();
        for spot in &row.picture {
            match Spot::parse(spot.get_ref()) {
                Some(spot) => picture.push(spot),
                None => self.wrong(spot, "there is no such part of the picture"),
            }
        }
        let save =
            |(name, check): (&String, &Spanned<String>)| (name.clone(), check.get_ref().clone());
        StepData {
            id: row.id.get_ref().clone(),
            line: line_at(self.source, row.id.span().start),
            saves: row.save.iter().map(save).collect(),
            goals: row
                .goals
                .iter()
                .map(|goal| (goal.name.get_ref().clone(), goal.check.get_ref().clone()))
                .collect(),
            solution: self.way(&row.solution),
            picture,
        }
    }

    fn ways(&mut self, row: &StepRow) -> Ways {
        for (what, count) in [("right", row.right.len()), ("wrong", row.wrong.len())] {
            if count < WAYS_MIN {
                let text = format!("a step has at least {WAYS_MIN} {what} ways, not {count}");
                self.wrong(&row.id, &text);
            }
        }
        let settle_s = row.settle_s.as_ref().map_or(SETTLE_S, |settle_s| *settle_s.get_ref());
        if let Some(settle) = row.settle_s.as_ref().filter(|_| settle_s > SETTLE_S_MAX) {
            self.wrong(settle, &format!("a step settles within {SETTLE_S_MAX} seconds"));
        }
        let mut wrong = Vec::new();
        for row in &row.wrong {
            if row.reason.get_ref().trim().is_empty() {
                self.wrong(&row.reason, "a wrong way has a part of the reason that is given");
            }
            wrong.push(WrongWay {
                lines: self.way(&row.way),
                reason: row.reason.get_ref().clone(),
                line: line_at(self.source, row.way.span().start),
            });
        }
        let line = line_at(self.source, row.id.span().start);
        let solution = lines(row.solution.get_ref());
        let right: Vec<Vec<String>> = row.right.iter().map(|way| self.way(way)).collect();
        for (way, span) in right.iter().zip(&row.right) {
            if *way == solution || right.iter().filter(|other| *other == way).count() > 1 {
                self.wrong(span, "this way is here twice");
            }
        }
        Ways { line, right, wrong, shown: Vec::new(), settle_s, waits: row.waits }
    }

    fn way(&mut self, text: &Spanned<String>) -> Vec<String> {
        let lines = lines(text.get_ref());
        if lines.is_empty() {
            self.wrong(text, "this way has no line");
        }
        lines
    }

    fn check(&mut self, check: &Spanned<String>, what: &str) {
        match judge::read(check.get_ref()) {
            Err(error) => {
                self.wrong(check, &format!("the check of {what} cannot be read: {error}"));
            }
            Ok(named) => {
                if let Some(text) = no_machine(&named, self.options) {
                    self.wrong(check, &text);
                }
            }
        }
    }

    fn wrong<T>(&mut self, at: &Spanned<T>, text: &str) {
        self.problems.add(self.file, line_at(self.source, at.span().start), text);
    }
}

/// The lines of a way. Blank lines are dropped except inside a here-document (`<<END`).
pub(crate) fn lines(text: &str) -> Vec<String> {
    let mut end: Option<String> = None;
    let mut found = Vec::new();
    for line in text.lines().map(str::trim_end) {
        match &end {
            Some(word) if line == word => end = None,
            Some(_) => {}
            None if line.is_empty() => continue,
            None => end = document_end(line),
        }
        found.push(line.to_string());
    }
    found
}

/// The delimiter of the here-document that this line starts.
fn document_end(line: &str) -> Option<String> {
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
        assert_eq!(super::lines(way), ["cat > f <<'END'", "a", "", "b", "END", "echo <<< x"]);
    }
}

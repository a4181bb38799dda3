//! Concurrent updates of shared objects. Each editor reads an object, appends a word and writes it
//! back with the resource version that it read. A stale write must get a conflict, and every
//! acknowledged word must be present at the end.

use std::collections::{BTreeMap, BTreeSet};

use super::super::rng::Rng;
use super::control_plane::ControlPlane;
use super::users::TIMEOUT_US;
use crate::clients::OpCount;
use crate::{Lab, Micros};

const EDITORS: u64 = 3;
const NOTES: usize = 2;
/// Maximum pause between rounds of edits.
const PAUSE_US: Micros = 2_000_000;

/// A pending update.
#[derive(Clone, Debug)]
struct Asked {
    exec: u64,
    note: usize,
    word: u64,
    since_us: Micros,
    is_interrupted: bool,
}

struct Editor {
    console: String,
    asked: Option<Asked>,
}

#[derive(Default)]
struct Note {
    /// Words that were acknowledged, and those that were refused for certain.
    kept: BTreeSet<u64>,
    refused: BTreeSet<u64>,
}

pub(super) struct Editors {
    rng: Rng,
    next_us: Micros,
    words: u64,
    all: Vec<Editor>,
    notes: Vec<Note>,
    count: OpCount,
}

impl Editors {
    pub(super) fn new(seed: u64, plane: &ControlPlane) -> Editors {
        // Numbered after the consoles of the users who work alone.
        let editor = |number| Editor { console: plane.console(10 + number), asked: None };
        Editors {
            rng: Rng::of_client(seed, 2_000),
            next_us: 0,
            words: 0,
            all: (1..=EDITORS).map(editor).collect(),
            notes: (0..NOTES).map(|_| Note::default()).collect(),
            count: OpCount::default(),
        }
    }

    /// The script that creates the empty notes. It retries because a response may be lost.
    pub(super) fn opening() -> String {
        let line = |note| {
            format!(
                "until kubectl get configmap notes-{note} > /dev/null 2>&1; do \
                 kubectl create configmap notes-{note} --from-literal=words= > /dev/null 2>&1; done"
            )
        };
        let lines: Vec<String> = (0..NOTES).map(line).collect();
        // A loop may exit with the status of a create whose response was lost.
        format!("{}\ntrue", lines.join("\n"))
    }

    /// Lists the notes, a line each.
    pub(super) fn question() -> String {
        let line = |note| {
            format!("kubectl get configmap notes-{note} -o jsonpath='{{.data.words}}' && echo")
        };
        (0..NOTES).map(line).collect::<Vec<_>>().join(" && ")
    }

    pub(super) fn are_busy(&self) -> bool {
        self.all.iter().any(|editor| editor.asked.is_some())
    }

    /// At random intervals, all idle editors update the same note at once.
    pub(super) fn act(&mut self, lab: &mut Lab, plane: &ControlPlane, may_begin: bool) {
        let now = lab.now();
        for editor in &mut self.all {
            if let Some(asked) = &mut editor.asked
                && now - asked.since_us > TIMEOUT_US
                && !asked.is_interrupted
            {
                asked.is_interrupted = true;
                let _ = lab.interrupt(&editor.console);
            }
        }
        if now < self.next_us || !may_begin {
            return;
        }
        self.next_us = now + self.rng.below(PAUSE_US);
        let note = self.rng.below(NOTES as u64) as usize;
        let ways: Vec<&String> = plane.kubectl.iter().collect();
        for editor in self.all.iter_mut().filter(|editor| editor.asked.is_none()) {
            self.words += 1;
            let (word, reads, writes) = (self.words, self.rng.pick(&ways), self.rng.pick(&ways));
            let line = format!(
                "{reads} get configmap notes-{note} -o json | sed 's/\"words\": \"/&{word} /' | \
                 {writes} replace -f -"
            );
            if let Ok(exec) = lab.exec(&editor.console, &line) {
                let asked = Asked { exec, note, word, since_us: now, is_interrupted: false };
                editor.asked = Some(asked);
            }
        }
    }

    /// Processes the finished commands.
    pub(super) fn hear(&mut self, ended: &mut BTreeMap<u64, (i32, String)>) {
        for editor in &mut self.all {
            let Some(asked) = editor.asked.clone() else { continue };
            let Some((code, output)) = ended.remove(&asked.exec) else { continue };
            editor.asked = None;
            let note = &mut self.notes[asked.note];
            // If the read failed, nothing is replaced, but the status is still 0.
            if code == 0 && output.ends_with(" replaced\n") {
                self.count.done += 1;
                note.kept.insert(asked.word);
            } else if output.contains("(Conflict)") {
                self.count.failed += 1;
                note.refused.insert(asked.word);
            } else {
                self.count.unknown += 1;
            }
        }
    }

    /// Compares the notes with the acknowledged updates.
    pub(super) fn judge(&self, text: &str) -> Vec<String> {
        let mut failures = Vec::new();
        for editor in self.all.iter().filter(|editor| editor.asked.is_some()) {
            failures.push(format!("liveness: {} waits for kubectl", editor.console));
        }
        let lines = text.lines().chain(std::iter::repeat(""));
        for (number, (note, line)) in self.notes.iter().zip(lines).enumerate() {
            let there: Vec<u64> =
                line.split_whitespace().filter_map(|word| word.parse().ok()).collect();
            let once: BTreeSet<u64> = there.iter().copied().collect();
            let lost: Vec<&u64> = note.kept.difference(&once).collect();
            let odd: Vec<&u64> = note.refused.intersection(&once).collect();
            let mut report = |what: &str, words: &[&u64]| {
                if !words.is_empty() {
                    let name = format!("objects: configmap default/notes-{number}");
                    failures.push(format!("{name} {what} {words:?}: it is '{line}'"));
                }
            };
            report("has lost the updates", &lost);
            report("has the refused updates", &odd);
            if once.len() < there.len() {
                report("has some update twice among", &there.iter().collect::<Vec<_>>());
            }
        }
        failures
    }

    pub(super) fn count(&self) -> OpCount {
        self.count
    }
}

#[cfg(test)]
mod tests {
    use super::super::super::SimOptions;
    use super::super::programs;
    use super::*;

    #[test]
    fn a_lost_update_is_reported_and_an_unknown_one_is_allowed() {
        let plane = programs::draw(SimOptions::new(1, 0));
        let mut editors = Editors::new(1, &plane);
        editors.notes[0] = Note { kept: [1, 2].into(), refused: [3].into() };
        assert_eq!(editors.judge("9 2 1 \n\n"), Vec::<String>::new());
        let told = editors.judge("3 2 2\n\n");
        let expected = [
            "lost the updates [1]",
            "the refused updates [3]",
            "some update twice among [3, 2, 2]",
        ];
        let expected = expected
            .map(|what| format!("objects: configmap default/notes-0 has {what}: it is '3 2 2'"));
        assert_eq!(told, expected);
    }
}

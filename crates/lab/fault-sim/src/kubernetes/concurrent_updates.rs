//! Concurrent updates of shared objects. Each editor reads an object, appends a word and writes it
//! back with the resource version that it read. A stale write must get a conflict, and every
//! acknowledged word must be present at the end.

use std::collections::{BTreeMap, BTreeSet};

use lab::OpCount;
use lab::{Lab, Micros};

use super::super::rng::Rng;
use super::control_plane::ControlPlane;
use super::users::TIMEOUT_US;

const EDITORS: u64 = 3;
const NOTES: usize = 2;
/// Maximum pause between rounds of edits.
const PAUSE_US: Micros = 2_000_000;

/// A pending update.
#[derive(Clone, Debug)]
struct PendingUpdate {
    exec: u64,
    note: usize,
    word: u64,
    since_us: Micros,
    is_interrupted: bool,
}

struct Editor {
    console: String,
    pending: Option<PendingUpdate>,
}

#[derive(Default)]
struct Note {
    /// Words that were acknowledged, and those that were refused for certain.
    acknowledged: BTreeSet<u64>,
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
        let editor = |number| Editor { console: plane.console_name(10 + number), pending: None };
        Editors {
            rng: Rng::for_client(seed, 2_000),
            next_us: 0,
            words: 0,
            all: (1..=EDITORS).map(editor).collect(),
            notes: (0..NOTES).map(|_| Note::default()).collect(),
            count: OpCount::default(),
        }
    }

    /// The script that creates the empty notes. It retries because a response may be lost.
    pub(super) fn setup_script() -> String {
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
    pub(super) fn list_command() -> String {
        let line = |note| {
            format!("kubectl get configmap notes-{note} -o jsonpath='{{.data.words}}' && echo")
        };
        (0..NOTES).map(line).collect::<Vec<_>>().join(" && ")
    }

    pub(super) fn are_busy(&self) -> bool {
        self.all.iter().any(|editor| editor.pending.is_some())
    }

    /// At random intervals, all idle editors update the same note at once.
    pub(super) fn start_updates(&mut self, lab: &mut Lab, plane: &ControlPlane, may_begin: bool) {
        let now = lab.now();
        for editor in &mut self.all {
            if let Some(pending) = &mut editor.pending
                && now - pending.since_us > TIMEOUT_US
                && !pending.is_interrupted
            {
                pending.is_interrupted = true;
                let _ = lab
                    .try_apply(lab::SessionInput::Interrupt { host: editor.console.to_string() });
            }
        }
        if now < self.next_us || !may_begin {
            return;
        }
        self.next_us = now + self.rng.below(PAUSE_US);
        let note = self.rng.below(NOTES as u64) as usize;
        let ways: Vec<&String> = plane.kubectl.iter().collect();
        for editor in self.all.iter_mut().filter(|editor| editor.pending.is_none()) {
            self.words += 1;
            let word = self.words;
            let reads = self.rng.pick(&ways);
            let writes = self.rng.pick(&ways);
            let line = format!(
                "{reads} get configmap notes-{note} -o json | sed 's/\"words\": \"/&{word} /' | \
                 {writes} replace -f -"
            );
            if let Ok(exec) = lab.try_exec(&editor.console, &line) {
                let pending =
                    PendingUpdate { exec, note, word, since_us: now, is_interrupted: false };
                editor.pending = Some(pending);
            }
        }
    }

    /// Processes the finished commands.
    pub(super) fn handle_results(&mut self, ended: &mut BTreeMap<u64, (i32, String)>) {
        for editor in &mut self.all {
            let Some(pending) = editor.pending.clone() else { continue };
            let Some((code, output)) = ended.remove(&pending.exec) else { continue };
            editor.pending = None;
            let note = &mut self.notes[pending.note];
            // If the read failed, nothing is replaced, but the status is still 0.
            if code == 0 && output.ends_with(" replaced\n") {
                self.count.done += 1;
                note.acknowledged.insert(pending.word);
            } else if output.contains("(Conflict)") {
                self.count.failed += 1;
                note.refused.insert(pending.word);
            } else {
                self.count.unknown += 1;
            }
        }
    }

    /// Compares the notes with the acknowledged updates.
    pub(super) fn check_notes(&self, text: &str) -> Vec<String> {
        let mut failures = Vec::new();
        for editor in self.all.iter().filter(|editor| editor.pending.is_some()) {
            failures.push(format!("liveness: {} waits for kubectl", editor.console));
        }
        let lines = text.lines().chain(std::iter::repeat(""));
        for (number, (note, line)) in self.notes.iter().zip(lines).enumerate() {
            let present: Vec<u64> =
                line.split_whitespace().filter_map(|word| word.parse().ok()).collect();
            let once: BTreeSet<u64> = present.iter().copied().collect();
            let lost: Vec<&u64> = note.acknowledged.difference(&once).collect();
            let odd: Vec<&u64> = note.refused.intersection(&once).collect();
            let mut report = |problem: &str, words: &[&u64]| {
                if !words.is_empty() {
                    let name = format!("objects: configmap default/notes-{number}");
                    failures.push(format!("{name} {problem} {words:?}: it is '{line}'"));
                }
            };
            report("has lost the updates", &lost);
            report("has the refused updates", &odd);
            if once.len() < present.len() {
                report("has some update twice among", &present.iter().collect::<Vec<_>>());
            }
        }
        failures
    }

    pub(super) fn op_count(&self) -> OpCount {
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
        let plane = programs::generate_plan(SimOptions::new(1, 0));
        let mut editors = Editors::new(1, &plane);
        editors.notes[0] = Note { acknowledged: [1, 2].into(), refused: [3].into() };
        assert_eq!(editors.check_notes("9 2 1 \n\n"), Vec::<String>::new());
        let failures = editors.check_notes("3 2 2\n\n");
        let expected = [
            "lost the updates [1]",
            "the refused updates [3]",
            "some update twice among [3, 2, 2]",
        ];
        let expected = expected.map(|problem| {
            format!("objects: configmap default/notes-0 has {problem}: it is '3 2 2'")
        });
        assert_eq!(failures, expected);
    }
}

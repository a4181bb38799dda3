//! The current step of a drill or lesson: its saved values, the command results since it began, and
//! its evaluation. The judge runs in the console's instance. Nothing here is an input of any actor.

use std::collections::BTreeMap;

use cluster::{HostQuery, HostReply};
use host_query::command_line::is_attempt;
use host_query::{
    CheckContext, ClientEvent, ClientTally, CommandResult, Fingerprint, LatestAttempt,
    RESULT_BEGINNING_BYTES, RESULT_BYTES_MAX, RESULTS_BYTES_MAX, RemoteTerm, Step, StepEvaluation,
    Value,
};
use primitives::Micros;
use store_report::{KeyQuery, KeyReply};

use crate::console_output::decode_lossy;
use crate::consoles::ConsoleId;
use crate::{InProcess, Lab};

/// Enough for the lines that are typed ahead of a program that reads them.
const ATTEMPTS_MAX: usize = 64;

pub(crate) struct StepState {
    step: Step,
    key_query: KeyQuery,
    /// Terms that its goals evaluate on machines other than the first.
    remote_terms: Vec<RemoteTerm>,
    needs_client_events: bool,
    began_us: Micros,
    /// `None` until the first evaluation.
    saved: Option<Vec<(String, Value)>>,
    /// Lines that have not ended, and when they were entered.
    lines: BTreeMap<u64, (String, Micros)>,
    /// How much of a pasted block's output belongs to its commands that have ended.
    recorded_bytes: BTreeMap<u64, usize>,
    /// The beginning of each running command's standard output.
    stdouts: BTreeMap<u64, Vec<u8>>,
    /// The line that the next one continues.
    unfinished: Option<u64>,
    results: Vec<CommandResult>,
    /// The latest ones, oldest first. A line is removed if it turns out to be a program's input.
    attempts: Vec<Attempt>,
    first_fingerprints: Vec<Fingerprint>,
    /// Those of the last evaluation, unless an attempt has begun since.
    fingerprints: Vec<Fingerprint>,
}

struct Attempt {
    /// `None` for a click.
    entry: Option<(u64, ConsoleId)>,
    began_us: Micros,
    fingerprints_before: Vec<Fingerprint>,
}

impl StepState {
    /// Notes that the learner has entered a line, or else has clicked an action.
    pub(crate) fn record_attempt(&mut self, entry: Option<(u64, ConsoleId, &str)>, now: Micros) {
        if entry.is_some_and(|(.., line)| self.unfinished.is_some() || !is_attempt(line)) {
            return;
        }
        if self.attempts.len() == ATTEMPTS_MAX {
            self.attempts.remove(0);
        }
        self.attempts.push(Attempt {
            entry: entry.map(|(exec, console, _)| (exec, console)),
            began_us: now,
            fingerprints_before: std::mem::take(&mut self.fingerprints),
        });
    }

    /// A running program has read this line, so it is no command.
    pub(crate) fn record_input(&mut self, exec: u64) {
        self.attempts.retain(|attempt| attempt.entry.is_none_or(|entry| entry.0 != exec));
        self.lines.remove(&exec);
    }

    pub(crate) fn record_line(&mut self, exec: u64, line: &str, now: Micros) {
        // Both exec numbers map to the whole command, since either may report its end.
        let before = self.unfinished.take().and_then(|exec| Some((exec, self.lines.get(&exec)?)));
        let (first, whole) = match before {
            Some((first, (before, began_us))) => (first, (format!("{before}\n{line}"), *began_us)),
            None => (exec, (line.to_string(), now)),
        };
        self.lines.insert(first, whole.clone());
        self.lines.insert(exec, whole);
    }

    pub(crate) fn record_stdout(&mut self, exec: u64, bytes: &[u8]) {
        if self.lines.contains_key(&exec) {
            let stdout = self.stdouts.entry(exec).or_default();
            // One more byte marks it as too long.
            let room = RESULT_BEGINNING_BYTES + 1 - stdout.len();
            stdout.extend(&bytes[..bytes.len().min(room)]);
        }
    }

    pub(crate) fn mark_incomplete(&mut self, exec: u64) {
        self.unfinished = Some(exec);
    }

    /// Records a command's end. Each command of a pasted block has its own result, as if it had been
    /// typed: `output` is the block's so far, and `lines_left` of its lines have not been read.
    pub(crate) fn record_result(&mut self, exec: u64, code: i32, output: &[u8], lines_left: usize) {
        let Some((mut line, began_us)) = self.lines.remove(&exec) else { return };
        let start = self.recorded_bytes.remove(&exec).unwrap_or(0).min(output.len());
        if lines_left > 0 {
            let ends = line.strip_suffix('\n').unwrap_or(&line).rmatch_indices('\n');
            let end = ends.map(|(at, _)| at).nth(lines_left - 1);
            let rest = end.map_or_else(String::new, |at| line[at + 1..].into());
            self.lines.insert(exec, (rest, began_us));
            self.recorded_bytes.insert(exec, output.len());
            line.truncate(end.unwrap_or(line.len()));
        }
        let output = decode_lossy(&output[start..output.len().min(start + RESULT_BYTES_MAX)]);

        let stdout = self.stdouts.remove(&exec).unwrap_or_default();
        let stdout = (stdout.len() <= RESULT_BEGINNING_BYTES).then(|| decode_lossy(&stdout));
        self.results.push(CommandResult { line, began_us, code, output, stdout });
        let mut bytes: usize = self.results.iter().map(|result| result.output.len()).sum();
        for result in &mut self.results {
            if bytes <= RESULTS_BYTES_MAX {
                break;
            }
            let kept = truncate(&result.output, RESULT_BEGINNING_BYTES).len();
            bytes -= result.output.len() - kept;
            result.output.truncate(kept);
        }
    }
}

/// Truncates a text at a character boundary.
fn truncate(text: &str, bytes_max: usize) -> &str {
    &text[..text.floor_char_boundary(bytes_max)]
}

impl Lab {
    /// Starts a step. The error describes the part that cannot be parsed.
    pub fn begin_step(&mut self, step: Step) -> Result<(), String> {
        let (key_query, remote_terms, needs_client_events) =
            match self.client().ask(HostQuery::Judge { step: step.clone(), situation: None }) {
                HostReply::NeedLook { key_query, remote_terms, needs_client_events } => {
                    (key_query, remote_terms, needs_client_events)
                }
                HostReply::Judged(Err(text)) => return Err(text),
                _ => return Err("the console has no judge".into()),
            };
        for machine in &self.machines {
            machine.console.ask(HostQuery::BeginStep { step: step.clone(), now_us: self.now() });
        }
        self.step = Some(StepState {
            step,
            key_query,
            remote_terms,
            needs_client_events,
            began_us: self.now(),
            saved: None,
            lines: BTreeMap::new(),
            recorded_bytes: BTreeMap::new(),
            stdouts: BTreeMap::new(),
            unfinished: None,
            results: Vec::new(),
            attempts: Vec::new(),
            first_fingerprints: Vec::new(),
            fingerprints: Vec::new(),
        });
        Ok(())
    }

    /// The cluster data needed to evaluate the step, or `None` without a step.
    pub fn step_look(&self) -> Option<&KeyQuery> {
        self.step.as_ref().map(|step| &step.key_query)
    }

    /// Evaluates the step's goals. The first evaluation also stores its saved values.
    pub fn judge_step(&mut self, key_reply: Option<KeyReply>) -> Result<StepEvaluation, String> {
        let Some(state) = &self.step else { return Err("no step has begun".into()) };
        let (client_events, client_tallies) =
            if state.needs_client_events { self.client_activity() } else { Default::default() };
        let mut situation = CheckContext {
            looked: key_reply,
            epoch_us: crate::EPOCH_US,
            began_us: state.began_us,
            results: state.results.clone(),
            saved: state.saved.clone().unwrap_or_default(),
            elsewhere: self.evaluate_remote_terms(state),
            client_events,
            client_tallies,
            attempt: self.latest_attempt(state),
            first_fingerprints: state.first_fingerprints.clone(),
            ..self.world.situation()
        };
        let step = state.step.clone();
        if state.saved.is_none() {
            situation.saved = self.evaluate_goals(&step, situation.clone())?.saves;
        }

        let evaluation = self.evaluate_goals(&step, situation)?;
        if let Some(state) = &mut self.step {
            // Only now is a saved check right that reads other saves.
            state.saved.get_or_insert_with(|| evaluation.saves.clone());
            if !evaluation.fingerprints.is_empty() {
                state.fingerprints.clone_from(&evaluation.fingerprints);
            }
            if state.first_fingerprints.is_empty() {
                state.first_fingerprints.clone_from(&evaluation.fingerprints);
            }
        }
        Ok(evaluation)
    }

    fn latest_attempt(&self, state: &StepState) -> Option<LatestAttempt> {
        let attempt = state.attempts.last()?;
        let running = attempt.entry.filter(|(_, console)| self.consoles.is_busy(*console));
        // A later line that is no attempt keeps the console busy too.
        let running = running.filter(|(exec, _)| state.lines.contains_key(exec));
        Some(LatestAttempt {
            began_us: attempt.began_us,
            is_first: state.attempts.len() == 1,
            is_running: running.is_some(),
            is_reading: running.is_some_and(|(_, console)| self.prompt_of(console).1.is_reading),
            fingerprints_before: attempt.fingerprints_before.clone(),
        })
    }

    /// The latest commands and requests of etcdctl on all machines since the step began, oldest first.
    pub fn client_events(&self) -> Vec<ClientEvent> {
        self.client_activity().0
    }

    fn client_activity(&self) -> (Vec<ClientEvent>, Vec<ClientTally>) {
        let since_us = self.step.as_ref().map_or(0, |state| state.began_us);
        let mut all = Vec::new();
        let mut all_tallies = Vec::new();
        for machine in &self.machines {
            if let HostReply::ClientEvents(events, tallies) =
                machine.console.ask(HostQuery::ClientEvents { since_us })
            {
                all_tallies.extend(tallies);
                for event in events {
                    // A sort would add its code to `lab.wasm`, and the events are nearly in order.
                    all.insert(
                        all.partition_point(|it: &ClientEvent| it.time_us <= event.time_us),
                        event,
                    );
                }
            }
        }
        (all, all_tallies)
    }

    /// Evaluates each term with the judge on its machine.
    fn evaluate_remote_terms(&self, state: &StepState) -> Vec<RemoteTerm> {
        let value = |wanted: &RemoteTerm| {
            let saves = vec![(String::new(), wanted.term.clone())];
            let step = Step { saves, ..Step::default() };
            let situation = CheckContext { began_us: state.began_us, ..CheckContext::default() };
            let question = HostQuery::Judge { step, situation: Some(Box::new(situation)) };
            let HostReply::Judged(Ok(evaluation)) =
                self.machine_console(&wanted.machine)?.ask(question)
            else {
                return None;
            };
            evaluation.saves.into_iter().next().map(|(_, value)| value)
        };
        let found = |wanted: &RemoteTerm| {
            let value = value(wanted).unwrap_or_default();
            RemoteTerm { value, ..wanted.clone() }
        };
        state.remote_terms.iter().map(found).collect()
    }

    pub(crate) fn evaluate_goals(
        &self,
        step: &Step,
        situation: CheckContext,
    ) -> Result<StepEvaluation, String> {
        let situation = Some(Box::new(situation));
        match self.client().ask(HostQuery::Judge { step: step.clone(), situation }) {
            HostReply::Judged(evaluation) => evaluation,
            _ => Err("the console has no judge".into()),
        }
    }
}

impl InProcess {
    /// Evaluates the current step's goals.
    pub fn judge(&mut self) -> Result<StepEvaluation, String> {
        let key_reply = self.lab().step_look().cloned().and_then(|look| self.look(&look));
        self.lab_mut().judge_step(key_reply)
    }
}

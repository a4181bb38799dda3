//! The current step of a drill or lesson: its saved values, the command results since it began, and
//! its evaluation. The judge runs in the console's instance. Nothing here is an input of any actor.

use std::collections::BTreeMap;

use cluster::{Answer, Ask};
use frame::{
    CommandResult, Elsewhere, Judged, Look, Looked, Micros, RESULT_BEGINNING_BYTES,
    RESULT_BYTES_MAX, RESULTS_BYTES_MAX, RESULTS_MAX, Situation, Step, Value,
};

use crate::{InProcess, Lab};

pub(crate) struct StepState {
    step: Step,
    look: Look,
    /// Terms that its goals evaluate on machines other than the first.
    elsewhere: Vec<Elsewhere>,
    began_us: Micros,
    /// `None` until the first evaluation.
    saved: Option<Vec<(String, Value)>>,
    /// Lines that have not ended.
    lines: BTreeMap<u64, String>,
    /// The line that the next one continues.
    unfinished: Option<u64>,
    results: Vec<CommandResult>,
}

impl StepState {
    pub(crate) fn entered(&mut self, exec: u64, line: &str) {
        // Both exec numbers map to the whole command, since either may report its end.
        let before = self.unfinished.take().and_then(|exec| Some((exec, self.lines.get(&exec)?)));
        let (first, whole) = match before {
            Some((first, before)) => (first, format!("{before}\n{line}")),
            None => (exec, line.to_string()),
        };
        self.lines.insert(first, whole.clone());
        self.lines.insert(exec, whole);
    }

    pub(crate) fn unfinished(&mut self, exec: u64) {
        self.unfinished = Some(exec);
    }

    pub(crate) fn ended(&mut self, exec: u64, code: i32, output: &str) {
        let Some(line) = self.lines.remove(&exec) else { return };
        if self.results.len() >= RESULTS_MAX {
            self.results.remove(0);
        }
        let output = beginning(output, RESULT_BYTES_MAX).to_string();
        self.results.push(CommandResult { line, code, output });
        let mut bytes: usize = self.results.iter().map(|result| result.output.len()).sum();
        for result in &mut self.results {
            if bytes <= RESULTS_BYTES_MAX {
                break;
            }
            let kept = beginning(&result.output, RESULT_BEGINNING_BYTES).len();
            bytes -= result.output.len() - kept;
            result.output.truncate(kept);
        }
    }
}

/// Truncates a text at a character boundary.
fn beginning(text: &str, bytes_max: usize) -> &str {
    &text[..text.floor_char_boundary(bytes_max)]
}

impl Lab {
    /// Starts a step. The error describes the part that cannot be parsed.
    pub fn begin_step(&mut self, step: Step) -> Result<(), String> {
        let (look, elsewhere) =
            match self.client().ask(Ask::Judge { step: step.clone(), situation: None }) {
                Answer::NeedLook(look, elsewhere) => (look, elsewhere),
                Answer::Judged(Err(text)) => return Err(text),
                _ => return Err("the console has no judge".into()),
            };
        self.step = Some(StepState {
            step,
            look,
            elsewhere,
            began_us: self.now(),
            saved: None,
            lines: BTreeMap::new(),
            unfinished: None,
            results: Vec::new(),
        });
        Ok(())
    }

    /// The cluster data needed to evaluate the step, or `None` without a step.
    pub fn step_look(&self) -> Option<&Look> {
        self.step.as_ref().map(|step| &step.look)
    }

    /// Evaluates the step's goals. The first evaluation also stores its saved values.
    pub fn judge_step(&mut self, looked: Option<Looked>) -> Result<Judged, String> {
        let Some(state) = &self.step else { return Err("no step has begun".into()) };
        let mut situation = Situation {
            looked,
            epoch_us: crate::EPOCH_US,
            began_us: state.began_us,
            results: state.results.clone(),
            saved: state.saved.clone().unwrap_or_default(),
            elsewhere: self.found_elsewhere(state),
            ..self.world.situation()
        };
        let step = state.step.clone();
        if state.saved.is_none() {
            situation.saved = self.ask_judge(&step, situation.clone())?.saves;
            if let Some(state) = &mut self.step {
                state.saved = Some(situation.saved.clone());
            }
        }
        self.ask_judge(&step, situation)
    }

    /// Evaluates each term with the judge on its machine.
    fn found_elsewhere(&self, state: &StepState) -> Vec<Elsewhere> {
        let value = |wanted: &Elsewhere| {
            let saves = vec![(String::new(), wanted.term.clone())];
            let step = Step { saves, ..Step::default() };
            let situation = Situation { began_us: state.began_us, ..Situation::default() };
            let question = Ask::Judge { step, situation: Some(Box::new(situation)) };
            let Answer::Judged(Ok(judged)) = self.console_of(&wanted.machine)?.ask(question) else {
                return None;
            };
            judged.saves.into_iter().next().map(|(_, value)| value)
        };
        let found = |wanted: &Elsewhere| {
            let value = value(wanted).unwrap_or_default();
            Elsewhere { value, ..wanted.clone() }
        };
        state.elsewhere.iter().map(found).collect()
    }

    fn ask_judge(&self, step: &Step, situation: Situation) -> Result<Judged, String> {
        let situation = Some(Box::new(situation));
        match self.client().ask(Ask::Judge { step: step.clone(), situation }) {
            Answer::Judged(judged) => judged,
            _ => Err("the console has no judge".into()),
        }
    }
}

impl InProcess {
    /// Evaluates the current step's goals.
    pub fn judge(&mut self) -> Result<Judged, String> {
        let looked = self.lab().step_look().cloned().and_then(|look| self.look(&look));
        self.lab_mut().judge_step(looked)
    }
}

//! Applies inputs, new or replayed, and reports their output to the page and the transcript.

use frame::session::{Event, REPLAYED_CALL_MIN};
use frame::{CommandEnd, FromLab};
use host_query::{LineReport, Step};
use lab::{Applied, Lab, LabEvent};
use session_input::{DIRECT_HOST, RecordedInput, SessionInput};

use crate::conductor::{Conductor, post};
use crate::remote_console;
use crate::startup::StartupState;

/// The call id under which the transcript holds the output of a line.
pub(crate) fn replayed_call_id(lab: &Lab, exec: u64) -> u64 {
    lab.input_of_exec(exec).map_or(0, |index| REPLAYED_CALL_MIN + u64::from(index))
}

impl Conductor {
    /// Applies and records a new input. It replaces any inputs that were still to be replayed.
    pub(crate) fn apply_new_input(&mut self, new_input: SessionInput) -> Result<Applied, String> {
        let index = self.lab.record().len() as u32;
        let entry = self.transcript_entry(&new_input);
        let applied = self.lab.try_apply(new_input.clone()).map_err(|error| error.message)?;
        self.control.pending_inputs.clear();
        self.control.replayed_inputs = self.control.replayed_inputs.min(index);
        self.transcript.push(entry);
        if matches!(new_input, SessionInput::Act(_) | SessionInput::Intervention(_)) {
            let call = REPLAYED_CALL_MIN + u64::from(index);
            self.transcript
                .push(FromLab::Acted { call, result: Ok(applied.clone().into_output()) });
        }
        self.extend_lineage();
        (self.control.is_live, self.control.cache.input_us) = (true, Some(self.lab.now()));
        let input = RecordedInput { time_us: self.lab.now(), what: new_input };
        post(&FromLab::Session(Event::Recorded { index, input }));
        self.report_action_result(index);
        Ok(applied)
    }

    /// A seek reports all results when it arrives.
    fn report_action_result(&self, index: u32) {
        if let Some(&result) = self.lab.action_results().get(&index).filter(|_| !self.is_seeking())
        {
            post(&FromLab::Session(Event::Finished { index, result }));
        }
    }

    /// The inputs of puzzles and of the first story need no machine, so they do not wait for that module.
    pub(crate) fn can_apply_next_recorded(&self) -> bool {
        crate::hooks::machines_are_ready()
            || match self.control.pending_inputs.front().map(|input| &input.what) {
                Some(SessionInput::Manual(_) | SessionInput::Intervention(_)) => true,
                Some(SessionInput::Exec { host, .. }) => host == DIRECT_HOST,
                Some(SessionInput::Act(action)) => !remote_console::is_needed_for(action),
                _ => false,
            }
    }

    /// Applies the next input of the branch that is being replayed.
    pub(crate) fn apply_next_recorded(&mut self) {
        let Some(RecordedInput { what: input, .. }) = self.control.pending_inputs.pop_front()
        else {
            return;
        };
        let index = self.lab.record().len() as u32;
        let call = REPLAYED_CALL_MIN + u64::from(index);
        let entry = self.transcript_entry(&input);
        self.record_and_post(entry.clone(), entry);
        let applied = self.lab.apply_recorded(input.clone()).map_err(|error| error.message);
        self.report_action_result(index);
        self.extend_lineage();
        self.dirty = true;
        match (applied, input) {
            (Ok(Applied::Started(exec)), _) => self.answers.exec(exec, call),
            (_, SessionInput::StepBegins { id }) => {
                let step = self.control.steps.iter().find(|(known, _)| *known == id);
                if let Some((_, step)) = step {
                    self.begin_step(None, step.clone());
                }
            }
            (result, input) if input.command().is_some() => {
                let acted = FromLab::Acted { call, result: result.map(Applied::into_output) };
                self.record_and_post(acted.clone(), acted);
            }
            _ => {}
        }
    }

    fn transcript_entry(&self, input: &SessionInput) -> FromLab {
        let terminal = Box::new(self.lab.terminal(input.host().unwrap_or_default()));
        let mut input = input.clone();
        if let SessionInput::Upload { content: Some(content), .. } = &mut input {
            content.clear();
        }
        let index = self.lab.record().len() as u32;
        FromLab::Session(Event::Replayed { index, what: input, terminal })
    }

    /// Starts a step. Its first evaluation stores its saved values, and answers `call`.
    pub(crate) fn begin_step(&mut self, call: Option<u64>, step: Step) {
        self.query_machines(Box::new(move |this| {
            match (this.lab.begin_step(step.clone()), call) {
                (Ok(()), _) => this.request_evaluation(call),
                (Err(text), Some(call)) => post(&FromLab::Judged { call, judged: Err(text) }),
                (Err(_), None) => {}
            }
        }));
    }

    /// Keeps one form of a message in the transcript, and sends the other unless a seek is running.
    fn record_and_post(&mut self, kept: FromLab, sent: FromLab) {
        self.transcript.push(kept);
        if !self.is_seeking() {
            post(&sent);
        }
    }

    /// Reports a message about a line, which `message` builds for a call id.
    fn report_line(&mut self, exec: u64, message: impl Fn(u64) -> FromLab) {
        if let Some(call) = self.answers.call_of(exec) {
            self.record_and_post(message(replayed_call_id(&self.lab, exec)), message(call));
        }
    }

    /// Like `report_line`, but also for a background job whose line is long gone.
    fn report_editor(&mut self, exec: u64, message: impl Fn(u64) -> FromLab) {
        let call = self.answers.call_of(exec).unwrap_or(0);
        self.record_and_post(message(replayed_call_id(&self.lab, exec)), message(call));
    }

    /// Whether the user entered this line on this page. A replayed line must not act outside the
    /// simulation, because it may come from a link.
    fn is_new_line(&self, exec: u64) -> bool {
        self.lab.input_of_exec(exec).is_some_and(|index| index >= self.control.replayed_inputs)
    }

    /// Updates instances and pending replies for process and console events.
    pub(crate) fn handle_lab_events(&mut self) {
        for event in self.lab.take_events() {
            self.trial_run.iter_mut().for_each(|run| run.observe(&event));
            match event {
                LabEvent::MemberStarted { actor } => self.start_member(actor),
                LabEvent::MemberEnded { actor } => self.end_member(actor),
                _ if self.trial_run.is_some() => {}
                LabEvent::Time(_) if self.is_seeking() => {}
                LabEvent::Time(action) => self.handle_time_action(None, &action),
                LabEvent::Output { exec, stderr, text, .. } => {
                    self.output_bytes = self.output_bytes.saturating_add(text.len());
                    self.output_ms = crate::hooks::now_ms();
                    self.report_line(exec, |call| FromLab::Output {
                        call,
                        stderr,
                        text: text.clone(),
                    });
                }
                LabEvent::Done { exec, code, output, after, report } => {
                    self.finish_line(exec, code, output, after, report);
                }
                LabEvent::Unfinished { exec } => {
                    self.report_line(exec, |call| FromLab::Unfinished { call });
                }
                LabEvent::Echo { exec, is_on } => {
                    self.report_line(exec, |call| FromLab::Echo { call, is_on });
                }
                LabEvent::HiddenLine { exec, line } => {
                    self.report_line(exec, |call| FromLab::HiddenLine { call, line: line.clone() });
                }
                LabEvent::Taken { exec, by } => {
                    if let Some(call) = self.answers.forget(exec) {
                        let replayed = |exec| replayed_call_id(&self.lab, exec);
                        let kept = FromLab::Taken { call: replayed(exec), by: replayed(by) };
                        let by = self.answers.call_of(by).unwrap_or(0);
                        self.record_and_post(kept, FromLab::Taken { call, by });
                    }
                }
                LabEvent::Edit { exec, edit, path, text } => {
                    self.report_editor(exec, |call| FromLab::Edit {
                        call,
                        edit,
                        path: path.clone(),
                        text: text.clone(),
                    });
                }
                LabEvent::Editor { exec, edit, event } => {
                    self.report_editor(exec, |call| FromLab::Editor {
                        call,
                        edit,
                        event: event.clone(),
                    });
                }
                LabEvent::Hint { exec, tip } => {
                    self.report_line(exec, |call| FromLab::Hint { call, tip: tip.clone() });
                }
                LabEvent::Profile { profile } if self.answers.has_new_line() => {
                    post(&FromLab::Profile { profile });
                }
                LabEvent::Download { exec, name, content } if self.is_new_line(exec) => {
                    post(&FromLab::Download { name, content });
                }
                LabEvent::Profile { .. } | LabEvent::Download { .. } => {}
            }
        }
    }

    fn finish_line(
        &mut self,
        exec: u64,
        code: i32,
        output: String,
        after: CommandEnd,
        report: Option<Box<LineReport>>,
    ) {
        if let Some(call) = self.answers.done(exec) {
            let kept = replayed_call_id(&self.lab, exec);
            let no_output = String::new();
            let same = after.clone();
            self.transcript.push(FromLab::Done {
                call: kept,
                code,
                output: no_output,
                after: same,
            });
            if !self.is_seeking() {
                let index = self.lab.input_of_exec(exec).unwrap_or_default();
                if let Some(result) = self.lab.results().get(&index).copied() {
                    self.answers.with_frame(FromLab::Session(Event::Finished { index, result }));
                }
                if let Some(report) = report {
                    self.answers.with_frame(FromLab::LineReport { call, report: *report });
                }
                self.answers.with_frame(FromLab::Done { call, code, output, after });
            }
        }
        if matches!(self.startup, StartupState::Running(opening) if opening == exec) {
            self.finish_startup();
        }
    }
}

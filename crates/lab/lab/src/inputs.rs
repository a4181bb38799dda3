//! Applies the user's inputs to a session and records them, with the result of each command line.

use std::collections::{BTreeMap, BTreeSet};

use cluster::HostInput;
use primitives::Role;
use session_input::{Action, DIRECT_HOST, LineResult, RecordedInput, SessionInput, SessionLog};
use xxhash_rust::xxh3::xxh3_64;

use crate::consoles::{ConsoleId, Handover};
use crate::direct_client::DirectCommand;
use crate::editor_texts::EditorTexts;
use crate::session::CLIENT;
use crate::{Lab, LabError, LabErrorKind, Micros};

#[derive(Default)]
pub(crate) struct InputLog {
    inputs: Vec<RecordedInput>,
    /// The index in `inputs` of each line. Exec numbers start at 1.
    lines: Vec<u32>,
    results: BTreeMap<u32, LineResult>,
    action_results: BTreeMap<u32, LineResult>,
    pub(crate) editors: EditorTexts,
    pub(crate) hidden_lines: BTreeSet<String>,
    /// The calls of [`Lab::block_time_commands`], by the index of the next input.
    pub(crate) time_blocks: BTreeMap<usize, bool>,
}

impl InputLog {
    fn index_of(&self, exec: u64) -> Option<u32> {
        self.lines.get(usize::try_from(exec).ok()?.checked_sub(1)?).copied()
    }

    /// Keeps a line's first result: a login ends once at the remote prompt and again later.
    pub(crate) fn record_result(&mut self, exec: u64, code: i32, output: &str, ended_us: Micros) {
        let Some(index) = self.index_of(exec) else { return };
        let output_hash = xxh3_64(output.as_bytes()) as u16;
        self.results.entry(index).or_insert(LineResult { code, output_hash, ended_us });
    }
}

/// The immediate result of an input.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Applied {
    /// A line or an upload has started. Its output and end come as events with this exec number.
    Started(u64),
    /// The input has taken effect. An action gives the output of its `lab` command.
    Done(String),
}

impl Applied {
    /// The output that is available at once.
    pub fn into_output(self) -> String {
        match self {
            Applied::Done(output) => output,
            Applied::Started(_) => String::new(),
        }
    }
}

impl Lab {
    /// Applies an input now and records it.
    ///
    /// # Errors
    /// If the terminal does not exist or the action is refused. Nothing is recorded then.
    pub fn try_apply(&mut self, input: SessionInput) -> Result<Applied, LabError> {
        let roles = self.hash_roles();
        let applied = self.deliver_input(&input)?;
        if input != SessionInput::Act(Action::Status) {
            self.record_input(input, 0, roles);
        }
        Ok(applied)
    }

    /// Applies a recorded input now. A refused one is still recorded, so that later inputs keep their
    /// indexes if this build no longer accepts it.
    pub fn apply_recorded(&mut self, session_input: SessionInput) -> Result<Applied, LabError> {
        let roles = self.hash_roles();
        let applied = self.deliver_input(&session_input);
        self.record_input(session_input, applied.is_err().into(), roles);
        applied
    }

    /// An action's result is its exit status and the roles that it met. **Kill leader** is recorded
    /// with a member's name, so a later build could otherwise kill a follower unnoticed.
    fn record_input(&mut self, what: SessionInput, code: i32, roles: u16) {
        let time_us = self.world.now();
        if matches!(
            what,
            SessionInput::Act(_) | SessionInput::Manual(_) | SessionInput::Intervention(_)
        ) {
            let result = LineResult { code, output_hash: roles, ended_us: time_us };
            self.inputs.action_results.insert(self.inputs.inputs.len() as u32, result);
        }
        if self.inputs.editors.record_input(&what) {
            let result = LineResult { ended_us: time_us, ..LineResult::default() };
            self.inputs.action_results.insert(self.inputs.inputs.len() as u32, result);
        }
        self.inputs.inputs.push(RecordedInput { time_us, what });
    }

    /// A hash of each member's term and of whether it leads.
    fn hash_roles(&self) -> u16 {
        let members = (0..self.world.member_count() as u16).map(|actor| self.world.facts(actor));
        let roles = members.map(|raft| raft.term << 1 | u64::from(raft.role == Role::Leader));
        xxh3_64(&roles.flat_map(u64::to_le_bytes).collect::<Vec<u8>>()) as u16
    }

    fn deliver_input(&mut self, session_input: &SessionInput) -> Result<Applied, LabError> {
        if let SessionInput::Exec { host, line } = session_input
            && host == DIRECT_HOST
            && let Some(mut command) = DirectCommand::parse(line)
        {
            let exec = self.start_line((CLIENT, 0));
            command.exec = exec;
            self.direct_commands.push(command);
            self.world.tell_host(CLIENT, HostInput::Exec { exec, line: line.clone() });
            return Ok(Applied::Started(exec));
        }
        // Played directly, so that it waits neither for a foreground command nor for time to run.
        if let SessionInput::Manual(command) | SessionInput::Intervention(command) = session_input {
            let result = self
                .world
                .intervene(command)
                .unwrap_or_else(|| self.world.play(command).map_err(|it| it.to_string()));
            return result
                .map(|()| Applied::Done(String::new()))
                .map_err(|text| LabErrorKind::UnsupportedAction.error(text));
        }
        let began = session_input.host().map(|host| self.console_named(host)).transpose()?;
        let began = began.unwrap_or_default();
        let (machine, _) = self.consoles.current_console(began);

        match session_input {
            SessionInput::Suspend { .. } => self.send_to_console(began, HostInput::Suspend),
            SessionInput::Act(action) => {
                let now = self.now();
                if let Some(step) = self.step.as_mut().filter(|_| !action.is_about_time()) {
                    step.record_attempt(None, now);
                }
                let result = self.world.try_act(action);
                self.process_notices();
                return result.map(Applied::Done);
            }
            SessionInput::Exec { line, .. }
            | SessionInput::HiddenExec { line, .. }
            | SessionInput::Opening { script: line } => {
                let exec = self.start_line(began);
                let now = self.now();
                if let Some(step) = &mut self.step {
                    if matches!(session_input, SessionInput::Exec { .. }) {
                        step.record_attempt(Some((exec, began, line)), now);
                    }
                    step.record_line(exec, line, now);
                }
                self.consoles.record_text(exec, line.clone());
                self.send_to_console(began, HostInput::Exec { exec, line: line.clone() });
                return Ok(Applied::Started(exec));
            }
            SessionInput::Upload { name, content, .. } => {
                let exec = self.start_line(began);
                let name = name.clone();
                let content = content.clone();
                self.send_to_console(began, HostInput::Upload { exec, name, content });
                return Ok(Applied::Started(exec));
            }
            SessionInput::Interrupt { .. } => {
                self.trials.discard_reports();
                self.send_to_console(began, HostInput::Interrupt);
            }
            SessionInput::EndOfInput { .. } => self.send_to_console(began, HostInput::EndOfInput),
            SessionInput::Edited { edit, text, .. } => {
                let text = text.clone().map(|text| text.into_bytes().into());
                self.world.tell_host(machine, HostInput::Edited { edit: *edit, text });
            }
            SessionInput::Editor { edit, request, .. } => {
                let input = HostInput::Editor { edit: *edit, request: request.clone() };
                self.world.tell_host(machine, input);
            }
            SessionInput::StepBegins { .. }
            | SessionInput::StepPassed
            | SessionInput::Manual(_)
            | SessionInput::Intervention(_) => {}
        }
        Ok(Applied::Done(String::new()))
    }

    /// Allocates the exec number of the input that is about to be recorded.
    fn start_line(&mut self, began: ConsoleId) -> u64 {
        self.inputs.lines.push(self.inputs.inputs.len() as u32);
        let exec = self.inputs.lines.len() as u64;
        self.outputs.insert(exec, Vec::new());
        self.entered_us.insert(exec, self.world.now());
        self.consoles.record_line(exec, began);
        exec
    }

    /// Sends input to the current console of the user who started at `began`.
    fn send_to_console(&mut self, began: ConsoleId, input: HostInput) {
        self.send_at(self.consoles.current_console(began), input);
    }

    /// Takes waiting entries away from the console that the user has left.
    pub(crate) fn withdraw(&mut self, handover: &Handover) {
        for entry in &handover.entries {
            self.send_at(handover.from, HostInput::Withdraw { exec: entry.exec });
        }
    }

    /// Moves waiting entries to the console that the user is at now.
    pub(crate) fn hand_over(&mut self, handover: Handover) {
        self.withdraw(&handover);
        for entry in handover.entries {
            let input = HostInput::Exec { exec: entry.exec, line: entry.text };
            self.send_to_console(handover.began, input);
        }
    }

    fn send_at(&mut self, (machine, console): ConsoleId, input: HostInput) {
        let input = match console {
            0 => input,
            console => HostInput::At { console, input: Box::new(input) },
        };
        self.world.tell_host(machine, input);
    }

    /// Runs a user's action on the cluster. Returns the output of the `lab` command.
    pub fn try_act(&mut self, action: &Action) -> Result<String, LabError> {
        self.try_apply(SessionInput::Act(action.clone())).map(Applied::into_output)
    }

    /// Enters a line at a console: that of a machine, by its name, or another of its consoles, as in
    /// `controller-0:1`. Output and end come as events with the number returned.
    pub fn try_exec(&mut self, host: &str, line: &str) -> Result<u64, LabError> {
        self.try_apply(SessionInput::Exec { host: host.into(), line: line.into() })?;
        Ok(self.inputs.lines.len() as u64)
    }

    /// Whether the terminal waits for a command in a login of `ssh`, `su` or `sudo -i`.
    pub(crate) fn is_at_login_prompt(&self, host: &str) -> bool {
        self.console_named(host).is_ok_and(|began| {
            self.consoles.current_console(began) != began && !self.consoles.is_busy(began)
        })
    }

    /// The user inputs up to now, in order.
    pub fn record(&self) -> &[RecordedInput] {
        &self.inputs.inputs
    }

    /// The results of the lines that have ended, by index in [`Lab::record`].
    pub fn results(&self) -> &BTreeMap<u32, LineResult> {
        &self.inputs.results
    }

    /// The results of the actions, by index in [`Lab::record`]. Their `output_hash` stands for the
    /// members' terms and roles just before. An editor's save after an upload has one too, if it
    /// holds nothing of that upload.
    pub fn action_results(&self) -> &BTreeMap<u32, LineResult> {
        &self.inputs.action_results
    }

    /// The lines that commands have read without echo, trimmed.
    pub fn hidden_lines(&self) -> &BTreeSet<String> {
        &self.inputs.hidden_lines
    }

    /// The index in [`Lab::record`] of the line with this exec number.
    pub fn input_of_exec(&self, exec: u64) -> Option<u32> {
        self.inputs.index_of(exec)
    }

    /// The session up to now, for [`crate::InProcess::replay`].
    pub fn log(&self) -> SessionLog {
        SessionLog {
            options: self.options().clone(),
            inputs: self.record().to_vec(),
            results: self
                .results()
                .iter()
                .chain(self.action_results())
                .map(|(i, r)| (*i, *r))
                .collect(),
            end_us: self.now(),
        }
    }
}

#[cfg(all(test, feature = "host"))]
mod tests {
    use crate::{InProcess, Lab, SessionOptions};

    #[test]
    fn ctrl_d_logs_out_only_at_the_idle_prompt_of_a_login() {
        let mut session = InProcess::new(Lab::try_new(SessionOptions::default()).expect("options"));
        for (line, logs_out) in [
            ("true", false),
            ("sudo -i", true),
            ("read", false),
            ("text", true),
            ("echo 'one", false),
            ("two'", true),
            ("exit", false),
        ] {
            session.lab_mut().try_exec("client", line).expect("the host");
            session.run_until(session.lab().now() + 200_000);
            assert_eq!(session.lab().is_at_login_prompt("client"), logs_out, "after {line}");
        }
    }
}

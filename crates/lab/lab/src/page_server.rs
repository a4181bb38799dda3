//! The one dispatcher of the page's messages, for the conductor and for `etcd-lab up`.
//!
//! A new message that needs only the session is answered here. Any other gets a required method of
//! [`PageServer`], so that neither server can overlook it.

use board::{COMMAND_US, Command, Refusal};
use frame::session::{CheckpointReport, Seek};
use frame::{CommandEnd, FromLab, LoadKind, ToLab, WorkerReport};
use host_query::{Step, Trial};
use member::history;
use session_input::{Action, ProcessAction, SessionInput};
use store_report::KeyQuery;

use crate::answers::Answers;
use crate::{Applied, Lab, manual};

/// Runs a session for a page. A method with a `call` answers it, now or later, as [`ToLab`] says.
pub trait PageServer {
    fn session(&mut self) -> (&mut Lab, &mut Answers);
    /// Sends a message at once, without waiting for a frame.
    fn send(&mut self, message: &FromLab);
    fn workers(&self) -> Vec<WorkerReport>;
    fn checkpoints(&self) -> CheckpointReport;
    /// Applies and records a new input.
    fn apply_input(&mut self, input: SessionInput) -> Result<Applied, String>;

    fn on_start(&mut self);
    fn on_resume(&mut self);
    fn on_seek(&mut self, seek: Box<Seek>);
    fn on_want_frame(&mut self, at_rest: bool);
    fn on_time_action(&mut self, call: u64, action: &Action);
    /// A server that runs in real time plays no lessons.
    fn on_stop_at(&mut self, _time_us: Option<crate::Micros>) {}
    fn on_lock_step(&mut self, _is_on: bool) {}
    fn on_complete(&mut self, call: u64, host: String, line: String, cursor: u32);
    fn on_key_query(&mut self, call: u64, query: &KeyQuery);
    fn on_history_query(&mut self, call: u64, query: &history::Query);
    /// A server that cannot read its members' memory gives an empty answer.
    fn on_inside_query(&mut self, call: u64, _: &history::inside::Query) {
        self.send(&FromLab::Timeline { call, answer: Vec::new() });
    }
    /// A server whose session has real clients cannot copy it, and gives an empty answer.
    fn on_try(&mut self, call: u64, _: Trial) {
        self.send(&FromLab::Timeline { call, answer: Vec::new() });
    }
    /// With an id, the step's beginning is recorded.
    fn on_begin_step(&mut self, call: u64, id: Option<String>, step: Step);
    fn on_evaluate_step(&mut self, call: u64);
    fn on_measure(&mut self, call: u64, load: LoadKind, warm_ms: u32, wall_ms: u32, in_flight: u32);
    fn on_measure_barrier(&mut self, call: u64, rounds: u32);

    fn handle_message(&mut self, message: ToLab) {
        match message {
            ToLab::Start { .. } => self.on_start(),
            ToLab::Resume { .. } => self.on_resume(),
            ToLab::Seek(seek) => self.on_seek(seek),
            // No message is dispatched during a seek or a trial, so that has already ended.
            ToLab::CancelSeek | ToLab::CancelTrial { .. } => {}
            ToLab::Try { call, trial } => self.on_try(call, trial),
            ToLab::WantFrame { at_rest } => self.on_want_frame(at_rest),
            ToLab::Input { call, input } => _ = self.handle_input(call, input),
            ToLab::StopAt { time_us } => self.on_stop_at(time_us),
            ToLab::LockStep { is_on } => self.on_lock_step(is_on),
            ToLab::Act { call, action } => self.handle_action(call, &action),
            ToLab::Exec { call, host, line } => {
                _ = self.handle_input(call, SessionInput::Exec { host, line })
            }
            ToLab::Interrupt { host } => _ = self.handle_input(0, SessionInput::Interrupt { host }),
            ToLab::EndOfInput { host } if self.session().0.is_at_login_prompt(&host) => {
                self.send(&FromLab::LogOut { host })
            }
            ToLab::EndOfInput { host } => {
                _ = self.handle_input(0, SessionInput::EndOfInput { host })
            }
            ToLab::Edited { host, edit, text } => {
                self.handle_input(0, SessionInput::Edited { host, edit, text });
            }
            ToLab::Editor { host, edit, request } => {
                self.handle_input(0, SessionInput::Editor { host, edit, request });
            }
            ToLab::TraceHash { call } => {
                let hash = self.session().0.trace_hash();
                self.send(&FromLab::TraceHash { call, hash });
            }
            ToLab::Kubernetes { call, question } => {
                let replies = self.session().0.ask_kubernetes(&question);
                self.send(&FromLab::Kubernetes { call, told: replies });
            }
            ToLab::Timeline { call, question } => {
                match primitives::decode(&question) {
                    Ok(timeline::Query::History(query)) => {
                        return self.on_history_query(call, &query);
                    }
                    Ok(timeline::Query::Inside(query)) => {
                        return self.on_inside_query(call, &query);
                    }
                    _ => {}
                }
                let answer = self.session().0.ask_timeline(&question);
                self.send(&FromLab::Timeline { call, answer });
            }
            ToLab::Workers { call } => {
                self.send(&FromLab::Workers { call, workers: self.workers() })
            }
            ToLab::Checkpoints { call } => {
                self.send(&FromLab::Checkpoints { call, report: self.checkpoints() })
            }
            ToLab::Complete { call, host, line, cursor } => {
                self.on_complete(call, host, line, cursor)
            }
            ToLab::KeyQuery { call, query: look } => self.on_key_query(call, &look),
            ToLab::Step { call, step } => self.on_begin_step(call, None, *step),
            ToLab::NamedStep { call, id, step } => self.on_begin_step(call, Some(id), *step),
            ToLab::EvaluateStep { call } => self.on_evaluate_step(call),
            ToLab::Measure { call, load, warm_ms, wall_ms, in_flight } => {
                self.on_measure(call, load, warm_ms, wall_ms, in_flight)
            }
            ToLab::MeasureBarrier { call, rounds } => self.on_measure_barrier(call, rounds),
            ToLab::Manual { call, command } => self.handle_manual_command(call, &command),
            ToLab::Board { call, puzzle } => {
                let (lab, _) = self.session();
                let board = Box::new(lab.world().board());
                let verdict = puzzle.and_then(|puzzle| manual::verdict(lab, &puzzle).ok());
                let verdict = verdict.filter(|_| !board.is_busy);
                self.send(&FromLab::Board { call, board, verdict });
            }
            ToLab::ProvePuzzle { call, puzzle } => {
                let (lab, _) = self.session();
                let result =
                    primitives::decode(&puzzle).and_then(|it| manual::prove(lab, &it, |_| ()));
                self.send(&FromLab::Acted { call, result: result.map(|_| String::new()) });
            }
        }
    }

    fn handle_manual_command(&mut self, call: u64, command: &Command) {
        let (lab, _) = self.session();
        let until_ms = (lab.now() + COMMAND_US).div_ceil(1000);
        // A session stores the command as text, which a replay must be able to read back.
        let parsed = Command::parse_line(&command.to_string()).map_err(Refusal::Syntax);
        if let Err(refusal) = parsed.and_then(|command| lab.world().check_command(&command)) {
            return self.send(&FromLab::Refused { call, refusal });
        }
        match self.apply_input(command.to_input()) {
            Ok(_) => self.on_time_action(call, &Action::Run { until_ms }),
            Err(text) => self.session().1.acted(call, Err(text)),
        }
    }

    /// Returns the exec number if the input started a line.
    fn handle_input(&mut self, call: u64, input: SessionInput) -> Option<u64> {
        if let SessionInput::Act(action) = &input {
            self.handle_action(call, action);
            return None;
        }
        let is_line = input.command().is_some() || matches!(input, SessionInput::Upload { .. });
        let is_click = matches!(input, SessionInput::Intervention(_));
        let is_manual = matches!(input, SessionInput::Manual(_));
        let applied = self.apply_input(input);
        let (_, answers) = self.session();
        let done =
            |code, output| FromLab::Done { call, code, output, after: CommandEnd::default() };
        match applied {
            Ok(Applied::Started(exec)) => {
                answers.exec(exec, call);
                return Some(exec);
            }
            result if is_click => answers.acted(call, result.map(Applied::into_output)),
            Err(text) if is_line => {
                let output = format!("{text}\n");
                answers.with_frame(FromLab::Output { call, stderr: true, text: output.clone() });
                answers.with_frame(done(1, output));
            }
            // This line of a set-up needs no shell, and the page waits for its end too.
            Ok(Applied::Done(output)) if is_manual => answers.with_frame(done(0, output)),
            // Keys for an unknown terminal are ignored.
            Ok(Applied::Done(_)) | Err(_) => {}
        }
        None
    }

    fn handle_action(&mut self, call: u64, action: &Action) {
        if action.is_about_time() {
            return self.on_time_action(call, action);
        }
        let (lab, answers) = self.session();
        match action {
            Action::Wait { target } => match lab.world().port_by_target(target) {
                Ok(port) => answers.at_health(call, Some(port)),
                Err(text) => answers.acted(call, Err(text)),
            },
            Action::Settle => answers.at_health(call, None),
            Action::Status => {
                answers.acted(call, lab.try_act(action).map_err(|error| error.message))
            }
            _ => {
                let ending = match action {
                    Action::Member { kind: ProcessAction::Stop | ProcessAction::Trap, member } => {
                        lab.world().member_named(member).ok()
                    }
                    _ => None,
                };
                let applied = self.apply_input(SessionInput::Act(action.clone()));
                let (_, answers) = self.session();
                match (applied, ending) {
                    (Ok(_), Some(actor)) => answers.at_end(call, actor),
                    (applied, _) => answers.acted(call, applied.map(Applied::into_output)),
                }
            }
        }
        let (lab, answers) = self.session();
        answers.check_health(|port| lab.world().is_settled(port));
    }
}

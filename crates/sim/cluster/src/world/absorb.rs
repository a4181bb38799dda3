//! Absorbs the results of a window: handles the actors' outputs in (time, actor) order.

use member::{Effect, Input, Output};
use session_input::StepWhat;
use world_view::{LogKind, Outcome};

use super::{HostAnswer, HostTurn, MemberAnswer, Notice, Window, World};
use crate::checkers::Observation;
use crate::messages::{Question, without_listener_metadata};
use crate::queue::Event;
use crate::trace::{TurnDone, TurnTrace};
use crate::{ActorId, HostInput, HostOutput, MemberEnd, MemberNews, Micros};

enum Done {
    Member(Vec<Input>, TurnDone),
    Trapped(Vec<Input>, Option<String>),
    Host(HostTurn),
}

impl World {
    /// Takes the actors' results for a window, in any order.
    pub fn absorb(&mut self, window: &Window, members: Vec<MemberAnswer>, hosts: Vec<HostAnswer>) {
        let mut turns: Vec<(Micros, ActorId, Done)> = Vec::new();
        for answer in members {
            let actor = ActorId::Member(answer.actor);
            let mut completed = answer.done.into_iter();
            let mut trap = answer.trap;
            for turn in answer.inputs {
                let done = match completed.next() {
                    Some(done) => Done::Member(turn.items, done),
                    None => Done::Trapped(turn.items, trap.take()),
                };
                turns.push((turn.time, actor, done));
            }
        }
        for answer in hosts {
            let actor = ActorId::Host(answer.actor);
            self.hosts[usize::from(answer.actor)].next_wake = answer.next_wake;
            turns.extend(answer.turns.into_iter().map(|turn| (turn.time, actor, Done::Host(turn))));
        }
        turns.sort_by_key(|(time, actor, _)| (*time, *actor));
        for (time, actor, done) in turns {
            debug_assert!((window.start..window.end).contains(&time), "a turn outside its window");
            self.record_metrics_before(time);
            match (actor, done) {
                (ActorId::Member(actor), Done::Member(inputs, done)) => {
                    let before = self.facts(actor);
                    self.overview.inputs(time, &inputs);
                    self.member_turn(time, actor, inputs, done);
                    self.record_turn(time, actor, before);
                }
                (ActorId::Member(actor), Done::Trapped(inputs, text)) => {
                    self.overview.inputs(time, &inputs);
                    self.trapped_turn(time, actor, inputs, text);
                }
                (ActorId::Host(actor), Done::Host(turn)) => self.host_turn(actor, turn),
                _ => unreachable!("an answer of another kind of actor"),
            }
            self.overview.step(StepWhat::Event, time);
            self.record_changes(time);
        }
        self.now = window.end - 1;
        self.record_metrics_before(self.now);
        self.flights.forget_before(self.now);
    }

    /// Checks the queued observations and applies completed disk operations. Call this after
    /// [`World::absorb`], before reading violations or files.
    pub fn catch_up(&mut self) {
        self.checkers.catch_up();
        self.members.iter_mut().for_each(|slot| slot.disk.catch_up());
        for (time, text) in self.checkers.take_new() {
            self.record_finding(time, LogKind::Violation, text);
        }
        while let Some(loss) = self.checkers.lost().get(self.losses_logged) {
            self.record_finding(loss.time_us, LogKind::Fault, loss.text());
            self.losses_logged += 1;
        }
    }

    fn member_turn(&mut self, time: Micros, actor: u16, inputs: Vec<Input>, done: TurnDone) {
        let slot = &mut self.members[usize::from(actor)];
        if !slot.process.is_alive() {
            // The process ended earlier in this window, so later input has no receiver.
            for input in inputs {
                self.bounce(time, input);
            }
            return;
        }
        let TurnDone { outputs, digest } = done;
        slot.trace.add(digest);
        self.events += inputs.len() as u64;
        for input in &inputs {
            if let Input::DiskDone { op } = input {
                slot.disk.complete(*op);
            }
        }
        let starts = inputs.iter().any(|input| matches!(input, Input::Start { .. }));
        if starts && !self.survives_start(time, actor, &outputs) {
            return;
        }
        for output in outputs {
            let is_first_write = starts && matches!(output, Output::Disk { op: 0, .. });
            self.member_output(time, actor, output);
            if is_first_write {
                // etcd creates or repairs its files before it does anything else.
                self.members[usize::from(actor)].disk.finish();
            }
        }
        let slot = &mut self.members[usize::from(actor)];
        if starts && slot.started_on_corrupt_disk && slot.process.is_alive() {
            slot.started_on_corrupt_disk = false;
            self.disk_tally.harmless += 1;
        }
    }

    /// A turn that ended in a trap has no outputs; the process is gone.
    fn trapped_turn(&mut self, time: Micros, actor: u16, inputs: Vec<Input>, text: Option<String>) {
        let slot = &self.members[usize::from(actor)];
        let Some(text) = text.filter(|_| slot.process.is_alive()) else {
            for input in inputs {
                self.bounce(time, input);
            }
            return;
        };
        let outputs = vec![Output::Fatal { reason: text }];
        let digest = TurnTrace::begin(time, &inputs).end(&outputs);
        self.member_turn(time, actor, inputs, TurnDone { outputs, digest });
    }

    fn member_output(&mut self, time: Micros, actor: u16, output: Output) {
        let output = match Effect::from(output) {
            Effect::Output(output) => output,
            Effect::Log(event) => return self.notify_news(time, actor, MemberNews::Log(event)),
            Effect::ProbePeers => return self.probe_peers(time, actor),
            Effect::Metrics(sample) => return self.receive_sample(actor, *sample),
            _ => return,
        };
        let from = ActorId::Member(actor);
        match output {
            Output::Peer { to, bytes, label } => self.peer_message(time, actor, to, bytes, label),
            Output::Message { call, message } => self.stream_message(time, from, call, message),
            Output::Reply { call, result, index } => {
                if result.is_ok() && index > 0 {
                    self.checkers.saw(time, Observation::Acknowledged { member: actor, index });
                }
                self.reply(time, from, call, result);
            }
            Output::Disk { op, ops } => {
                self.disk(time, actor, op, ops);
            }
            Output::Trace(trace) => {
                self.traced(time, actor, &trace);
                self.checkers.saw(time, Observation::Trace { member: actor, trace });
            }
            Output::Exited => self.stopped(time, actor, "stopped"),
            Output::Removed => self.stopped(time, actor, "removed from the cluster"),
            Output::Fatal { reason } => self.end(time, actor, MemberEnd::Failed { reason }),
        }
    }

    fn stopped(&mut self, time: Micros, actor: u16, reason: &str) {
        self.end(time, actor, MemberEnd::Stopped { reason: reason.into() });
    }

    fn host_turn(&mut self, actor: u16, turn: HostTurn) {
        let HostTurn { time, inputs, outputs, digest } = turn;
        self.events += inputs.len() as u64;
        let slot = &mut self.hosts[usize::from(actor)];
        slot.trace.add(digest);
        for input in &inputs {
            match input {
                HostInput::Reply { call, result: Ok(reply) } => {
                    slot.line_calls.ended(time, *call, Outcome::Ok, "");
                    slot.line_calls.replied(*call, reply);
                }
                HostInput::Reply { call, result: Err(status) } => {
                    slot.line_calls.ended(time, *call, Outcome::Failed, &status.message);
                }
                HostInput::Refused { call } => {
                    slot.line_calls.ended(time, *call, Outcome::Failed, "connection refused");
                }
                HostInput::ConnectionLost { call } => {
                    slot.line_calls.ended(time, *call, Outcome::Unknown, "connection lost");
                }
                _ => {}
            }
        }
        self.checkers.saw(time, Observation::Heard { host: actor, inputs });
        for output in outputs {
            match output {
                HostOutput::Call { call, address, method, metadata, request } => {
                    let metadata = without_listener_metadata(metadata);
                    let (asked, sent) = (method.clone(), request.clone());
                    let request = self.tamper_request((actor, call), &method, request);
                    let question = Question { method, metadata, request: Some(request) };
                    let member = self.call(time, actor, call, &address, question);
                    let call = (actor, call);
                    let sight = Observation::Asked { call, member, method: asked, request: sent };
                    self.checkers.saw(time, sight);
                }
                HostOutput::Open { call, address, method, metadata } => {
                    let metadata = without_listener_metadata(metadata);
                    let sight = Observation::Opened { call: (actor, call), method: method.clone() };
                    self.checkers.saw(time, sight);
                    let question = Question { method, metadata, request: None };
                    self.call(time, actor, call, &address, question);
                }
                HostOutput::LineCall { exec, call } => {
                    self.hosts[usize::from(actor)].line_calls.announce(exec, call);
                }
                HostOutput::Message { call, message } => {
                    let sight = Observation::Sent { call: (actor, call), message: message.clone() };
                    self.checkers.saw(time, sight);
                    self.on_stream(time, actor, call, Some(message));
                }
                HostOutput::CloseSend { call } => {
                    self.on_stream(time, actor, call, None);
                }
                HostOutput::CancelCall { call } => {
                    self.checkers.saw(time, Observation::GaveUp { call: (actor, call) });
                    let slot = &mut self.hosts[usize::from(actor)];
                    slot.line_calls.ended(time, call, Outcome::Unknown, "gave up waiting");
                    self.cancel_call(time, actor, call);
                }
                HostOutput::StartMember { process, start } => {
                    self.start_member(time, actor, process, *start);
                }
                HostOutput::SignalMember { process, kill } => {
                    self.signal_member(time, actor, process, kill);
                }
                HostOutput::PauseMember { process, is_paused } => {
                    self.pause_member(time, actor, process, is_paused);
                }
                HostOutput::ReadDataDirs { call, paths } => {
                    self.read_data_dirs(time, actor, call, paths);
                }
                HostOutput::ReadVolumes { call } => self.reply_volumes(time, actor, call),
                HostOutput::ReloadKeys { process, files } => {
                    self.reload_keys(time, (actor, process), *files)
                }
                HostOutput::ReadSockets { call } => self.reply_sockets(time, actor, call),
                HostOutput::WriteDataDir { dir } => self.write_data_dir(actor, dir),
                HostOutput::ChangeOpenFiles { path, change } => {
                    self.change_open_files(actor, path, change)
                }
                HostOutput::Firewall { firewall } => self.set_firewall(time, actor, firewall),
                HostOutput::Clock { epoch_us } => self.clock_moved(time, actor, epoch_us),
                HostOutput::Serve { call, message } => {
                    self.stream_message(time, ActorId::Host(actor), call, message);
                }
                HostOutput::ServeEnd { call, result } => {
                    self.reply(time, ActorId::Host(actor), call, result);
                }
                HostOutput::Listen { at, is_open } => {
                    self.hosts[usize::from(actor)].listen(at, is_open);
                }
                HostOutput::Lab { call, action } => {
                    let at = time + self.options.network.latency_us;
                    let event = Event::Act { action, origin: Some((actor, call)) };
                    self.queue.push(at, None, event);
                }
                HostOutput::Print { .. }
                | HostOutput::Done { .. }
                | HostOutput::Unfinished { .. }
                | HostOutput::Taken { .. }
                | HostOutput::Edit { .. }
                | HostOutput::Editor { .. }
                | HostOutput::Download { .. }
                | HostOutput::Hint { .. }
                | HostOutput::Follow { .. }
                | HostOutput::Left { .. }
                | HostOutput::Profile { .. } => self.notice(Notice::Console(output)),
            }
        }
    }
}

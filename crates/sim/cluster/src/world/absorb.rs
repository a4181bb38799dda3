//! Absorbs the results of a window: handles the actors' outputs in (time, actor) order.

use member::{Effect, FatalKind, Input, Output};
use raft_rules::{Decision, RaftDecision};
use session_input::StepTarget;
use timeline::sequence::ProcessState;
use world_view::{LogKind, Outcome};

use super::{HostAnswer, HostTurn, MemberAnswer, Window, World, WorldEvent};
use crate::checkers::Observation;
use crate::line_calls::LineCalls;
use crate::messages::{CallStart, without_listener_metadata};
use crate::queue::Event;
use crate::trace::{TurnResult, TurnTrace};
use crate::{
    ActorId, HostCall, HostId, HostInput, HostOutput, HostProcess, MemberEnd, MemberIndex, Micros,
};

enum FinishedTurn {
    Member(Vec<Input>, TurnResult),
    Trapped(Vec<Input>, Option<String>),
    Host(HostTurn),
}

/// Orders the turns as a single thread would have run them. Otherwise the order of the new events
/// would depend on which worker finished first.
fn sort_turns(
    members: Vec<MemberAnswer>,
    hosts: Vec<HostAnswer>,
) -> Vec<(Micros, ActorId, FinishedTurn)> {
    let mut turns = Vec::new();
    for MemberAnswer { actor, inputs, done, mut trap } in members {
        let mut done = done.into_iter();
        for turn in inputs {
            let finished = match done.next() {
                Some(result) => FinishedTurn::Member(turn.items, result),
                None => FinishedTurn::Trapped(turn.items, trap.take()),
            };
            turns.push((turn.time, ActorId::Member(actor), finished));
        }
    }
    for answer in hosts {
        for turn in answer.turns {
            turns.push((turn.time, ActorId::Host(answer.actor), FinishedTurn::Host(turn)));
        }
    }

    turns.sort_by_key(|(time, actor, _)| (*time, *actor));
    turns
}

impl World {
    /// Takes the actors' results for a window, in any order.
    pub fn absorb(&mut self, window: &Window, members: Vec<MemberAnswer>, hosts: Vec<HostAnswer>) {
        for answer in &hosts {
            self.hosts[usize::from(answer.actor)].next_wake = answer.next_wake;
        }

        for (time, actor, turn) in sort_turns(members, hosts) {
            debug_assert!((window.start..window.end).contains(&time), "a turn outside its window");
            self.record_metrics_before(time);
            let (ActorId::Member(actor) | ActorId::Host(actor)) = actor;
            let member = MemberIndex(actor);
            match turn {
                FinishedTurn::Member(inputs, done) => {
                    let before = self.members[member].facts;
                    self.overview.record_inputs(time, &inputs);
                    self.absorb_member_turn(time, member, inputs, done);
                    self.record_turn(time, member, before);
                }
                FinishedTurn::Trapped(inputs, text) => {
                    self.overview.record_inputs(time, &inputs);
                    self.absorb_trapped_turn(time, member, inputs, text);
                }
                FinishedTurn::Host(turn) => self.absorb_host_turn(HostId(actor), turn),
            }
            self.overview.record_step(StepTarget::Event, time);
            self.record_changes(time);
            self.answer_steps(time);
        }

        self.now = window.end - 1;
        self.record_metrics_before(self.now);
        self.flights.forget_before(self.now);
    }

    /// Checks the queued observations and applies completed disk operations. Call this after
    /// [`World::absorb`], before reading violations or files.
    pub fn catch_up(&mut self) {
        self.checkers.process_backlog();
        self.members.iter_mut().for_each(|slot| slot.disk.apply_completed());
        for (time, text) in self.checkers.take_new_violations() {
            self.record_finding(time, LogKind::Violation, text);
        }
        while let Some(loss) = self.checkers.lost_writes().get(self.losses_logged) {
            self.record_finding(loss.time_us, LogKind::Fault, loss.text());
            self.losses_logged += 1;
        }
    }

    fn absorb_member_turn(
        &mut self,
        time: Micros,
        actor: MemberIndex,
        inputs: Vec<Input>,
        done: TurnResult,
    ) {
        let slot = &mut self.members[actor];
        if !slot.process.is_alive() {
            // The process ended earlier in this window, so later input has no receiver.
            for input in inputs {
                self.reject_input(time, input);
            }
            return;
        }

        let TurnResult { mut effects, digest, decisions } = done;
        slot.trace.add(digest);
        self.events += inputs.len() as u64;

        // A write is certain to survive a crash only once the member has heard of its completion.
        for input in &inputs {
            if let Input::DiskDone { op } = input {
                slot.disk.complete_up_to(*op);
            }
        }

        let starts = inputs.iter().any(|input| matches!(input, Input::Start { .. }));
        if starts && !self.survives_start(time, actor, &effects) {
            return;
        }
        self.note_decisions_before_outputs(time, &decisions);
        let has_changed = !decisions.is_empty()
            || effects.iter().any(|it| matches!(it.output(), Some(Output::Trace(_))));

        // The process may end in this turn. Its batch commit comes before that, but after its writes.
        let end = effects.pop_if(|it| {
            matches!(it.output(), Some(Output::Exited | Output::Removed | Output::Fatal(_)))
        });
        for effect in effects {
            let is_first_write =
                starts && matches!(effect.output(), Some(Output::Disk { op: 0, .. }));
            self.handle_member_effect(time, actor, effect);
            if is_first_write {
                // etcd creates or repairs its files before it does anything else.
                self.members[actor].disk.complete_all();
            }
        }
        for decision in &decisions {
            if let Decision::CommittedBatch(batch) = decision {
                let slot = &mut self.members[actor];
                slot.notes.keys = batch.keys;
                slot.disk.commit_batch((**batch).clone());
            }
        }
        if let Some(end) = end {
            self.handle_member_effect(time, actor, end);
        }

        for decision in decisions {
            self.record_decision(time, actor, decision);
        }
        self.record_progress(time, actor);
        if has_changed {
            self.record_history(time, actor);
        }
        let slot = &mut self.members[actor];
        if starts && slot.started_on_corrupt_disk && slot.process.is_alive() {
            slot.started_on_corrupt_disk = false;
            self.disk_tally.harmless += 1;
        }
    }

    /// Records the decisions that the turn's messages and replies refer to.
    fn note_decisions_before_outputs(&mut self, time: Micros, decisions: &[Decision]) {
        for decision in decisions {
            match *decision {
                Decision::Proposed { call, leader, digest } => {
                    self.record_proposal(time, call, leader, digest);
                }
                Decision::Raft(RaftDecision::Voted { refusal, .. }) => {
                    if let Some(manual) = &mut self.manual {
                        manual.note_vote(refusal);
                    }
                }
                _ => {}
            }
        }
    }

    /// A turn that ended in a trap has no outputs; the process is gone.
    fn absorb_trapped_turn(
        &mut self,
        time: Micros,
        actor: MemberIndex,
        inputs: Vec<Input>,
        text: Option<String>,
    ) {
        let slot = &self.members[actor];
        let Some(text) = text.filter(|_| slot.process.is_alive()) else {
            for input in inputs {
                self.reject_input(time, input);
            }
            return;
        };
        let effects = vec![Effect::Output(Output::Fatal(FatalKind::Panic.error(text)))];
        let digest = TurnTrace::begin(time, &inputs).end_member_turn(&effects);
        self.absorb_member_turn(
            time,
            actor,
            inputs,
            TurnResult { effects, digest, decisions: Vec::new() },
        );
    }

    fn handle_member_effect(&mut self, time: Micros, actor: MemberIndex, effect: Effect) {
        let output = match effect {
            Effect::Output(output) => output,
            Effect::Log(event) => return self.forward_log_event(time, actor, event),
            Effect::ProbePeers => return self.probe_peers(time, actor),
            Effect::Metrics(sample) => return self.receive_sample(actor, *sample),
            Effect::Report(report) => return self.receive_report(time, actor, *report),
        };

        let from = ActorId::from(actor);
        match output {
            Output::Peer { to, bytes, label } if self.manual.is_some() => {
                self.hold_message(time, actor, to, bytes, label)
            }
            Output::Peer { to, bytes, label } => {
                self.send_peer_message(time, actor, to, bytes, label)
            }
            Output::Message { call, message } => {
                self.send_stream_response(time, from, call, message)
            }
            Output::Reply { call, result, index } => {
                // From here on, the checkers require this entry to survive every fault.
                if result.is_ok() && index > 0 {
                    self.checkers.enqueue(time, Observation::Acknowledged { member: actor, index });
                }
                self.answer_manual_request(time, call, &result);
                self.send_reply(time, from, call, result);
            }
            Output::Disk { op, ops } => {
                let is_snapshot = crate::facts::writes_snapshot(&ops);
                self.issue_disk_ops(time, actor, op, ops);
                if is_snapshot {
                    self.record_snapshot(time, actor);
                }
            }
            Output::Trace(trace) => {
                self.record_replaced_entries(time, actor, &trace);
                self.handle_trace(time, actor, &trace);
                self.record_trace(time, actor, &trace);
                self.checkers.enqueue(time, Observation::Trace { member: actor, trace });
            }
            Output::Exited => {
                self.end_process(time, actor, MemberEnd::Stopped { reason: "stopped".into() })
            }
            Output::Removed => {
                let end = MemberEnd::Stopped { reason: "removed from the cluster".into() };
                self.end_process_as(time, actor, end, ProcessState::Removed);
            }
            Output::Fatal(error) => {
                self.end_process(time, actor, MemberEnd::Failed { reason: error.message })
            }
        }
    }

    fn absorb_host_turn(&mut self, host: HostId, turn: HostTurn) {
        let HostTurn { time, inputs, outputs, digest } = turn;
        self.events += inputs.len() as u64;
        let slot = &mut self.hosts[usize::from(host)];
        slot.trace.add(digest);
        for input in &inputs {
            record_call_end(&mut slot.line_calls, time, input);
        }
        self.checkers.enqueue(time, Observation::HostInputs { host, inputs });

        let mut observed_calls = Vec::new();
        for output in outputs {
            self.handle_host_output(time, host, output, &mut observed_calls);
        }
    }

    /// `observed_calls` collects the calls of this turn whose routes are recorded for explanations.
    fn handle_host_output(
        &mut self,
        time: Micros,
        host: HostId,
        output: HostOutput,
        observed_calls: &mut Vec<u64>,
    ) {
        let client = |call| HostCall { host, call };
        match output {
            HostOutput::Observed(observation) => {
                if let host_query::Observation::Called { call, .. } = *observation {
                    observed_calls.push(call);
                }
                self.record_observation(time, host, *observation);
            }

            // The host as a client.
            HostOutput::Call { call, address, method, metadata, request } => {
                let start = CallStart { method, metadata, request: Some(request) };
                self.start_call(time, client(call), &address, start, observed_calls);
            }
            HostOutput::Open { call, address, method, metadata } => {
                let start = CallStart { method, metadata, request: None };
                self.start_call(time, client(call), &address, start, observed_calls);
            }
            HostOutput::LineCall { exec, call } => {
                self.hosts[usize::from(host)].line_calls.register_call(exec, call);
            }
            HostOutput::Message { call, message } => {
                let observation =
                    Observation::Sent { call: client(call), message: message.clone() };
                self.checkers.enqueue(time, observation);
                self.send_stream_request(time, client(call), Some(message));
            }
            HostOutput::CloseSend { call } => self.send_stream_request(time, client(call), None),
            HostOutput::CancelCall { call } => {
                self.checkers.enqueue(time, Observation::Cancelled { call: client(call) });
                let slot = &mut self.hosts[usize::from(host)];
                slot.line_calls.record_end(time, call, Outcome::Unknown, "gave up waiting");
                self.cancel_call(time, client(call));
            }

            // The host as the machine that members run on.
            HostOutput::StartMember { process, start } => {
                self.with_host_input(time, host, |world| {
                    world.start_member(time, host, process, *start)
                });
            }
            HostOutput::SignalMember { process, kill } => {
                self.with_host_input(time, host, |world| {
                    world.signal_member(time, host, process, kill)
                });
            }
            HostOutput::PauseMember { process, is_paused } => {
                self.pause_member(time, host, process, is_paused);
            }
            HostOutput::ReadDataDirs { call, paths } => {
                self.read_data_dirs(time, host, call, paths);
            }
            HostOutput::ReadVolumes { call } => self.reply_volumes(time, host, call),
            HostOutput::ReloadKeys { process, files } => {
                self.reload_certificates(time, HostProcess { host, process }, *files)
            }
            HostOutput::ReadSockets { call } => self.reply_sockets(time, host, call),
            HostOutput::EditDataDir { path, edit } => self.edit_data_dir(host, path, *edit),
            HostOutput::Firewall { firewall } => {
                self.with_host_input(time, host, |world| world.set_firewall(time, host, firewall))
            }
            HostOutput::Clock { epoch_us } => self.sync_member_clocks(time, host, epoch_us),

            // The host as a server.
            HostOutput::Serve { call, message } => {
                self.send_stream_response(time, ActorId::from(host), call, message);
            }
            HostOutput::ServeEnd { call, result } => {
                self.send_reply(time, ActorId::from(host), call, result);
            }
            HostOutput::Listen { at, is_open } => {
                self.hosts[usize::from(host)].set_listening(at, is_open);
            }

            // `lab` commands reach the world no sooner than a message would reach another
            // host.
            HostOutput::Lab { call, action } => {
                self.note_requested_action(time, host, &action);
                let at = time + self.options.network.latency_us;
                let event = Event::Act { action, origin: Some(client(call)) };
                self.queue.push(at, None, event);
            }
            HostOutput::Manual { call, words } => {
                let at = time + self.options.network.latency_us;
                if session_input::is_question(&words) {
                    self.request_inspections(at, host);
                }
                self.queue.push(at, None, Event::ManualCommand { words, origin: client(call) });
            }
            // The window ends before that time, however wide it is.
            HostOutput::Try { call, trial } => {
                let due_us = time + self.lookahead_us();
                self.push_notice(WorldEvent::Trial { host: host.0, call, trial, due_us });
            }

            // The console belongs to the world's owner.
            HostOutput::Print { .. }
            | HostOutput::Done { .. }
            | HostOutput::Unfinished { .. }
            | HostOutput::Taken { .. }
            | HostOutput::Echo { .. }
            | HostOutput::HiddenLine { .. }
            | HostOutput::Edit { .. }
            | HostOutput::Editor { .. }
            | HostOutput::Download { .. }
            | HostOutput::Hint { .. }
            | HostOutput::LineReport { .. }
            | HostOutput::PartDone { .. }
            | HostOutput::Follow { .. }
            | HostOutput::Left { .. }
            | HostOutput::Unread { .. }
            | HostOutput::Profile { .. } => self.push_notice(WorldEvent::Console(output)),
        }
    }

    /// Sends a host's call or opens its stream, and tells the checkers.
    fn start_call(
        &mut self,
        time: Micros,
        call: HostCall,
        address: &str,
        start: CallStart,
        observed_calls: &[u64],
    ) {
        let CallStart { method, metadata, request } = start;
        let start = CallStart {
            method: method.clone(),
            metadata: without_listener_metadata(metadata),
            request: request.clone().map(|request| self.tamper_request(call, &method, request)),
        };
        let member = self.route_call(time, call, address, start, None);
        if observed_calls.contains(&call.call) {
            self.record_route(call.host, call.call, address);
        }

        // The checkers get the request as the client sent it, before any injected bug changed it.
        let observation = match request {
            Some(request) => Observation::Called { call, member, method, request },
            None => Observation::Opened { call, method },
        };
        self.checkers.enqueue(time, observation);
    }
}

/// Records how a console line's call ended. After a lost connection, a write may or may not have
/// taken effect.
fn record_call_end(calls: &mut LineCalls, time: Micros, input: &HostInput) {
    match input {
        HostInput::Reply { call, result: Ok(reply) } => {
            calls.record_end(time, *call, Outcome::Ok, "");
            calls.record_reply(*call, reply);
        }
        HostInput::Reply { call, result: Err(status) } => {
            calls.record_end(time, *call, Outcome::Failed, &status.message);
        }
        HostInput::Refused { call } => {
            calls.record_end(time, *call, Outcome::Failed, world_view::REFUSED_REASON);
        }
        HostInput::ConnectionLost { call } => {
            calls.record_end(time, *call, Outcome::Unknown, "connection lost");
        }
        _ => {}
    }
}

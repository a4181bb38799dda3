//! Manual mode: members get no ticks, and their messages and disk writes wait for the user's moves.
//!
//! A move becomes a list of steps (`steps`). Each step gives one member one input, and the next step
//! runs once that turn has been absorbed, so a move works in the same way with members in workers.
//! Between steps, the world completes the writes that are not held and delivers the messages that
//! cannot change anything. Members report their state after every turn; `explain` derives a move's
//! explanation from those reports, and `view` the board.

mod drawing;
mod explain;
mod moves;
mod steps;
mod view;

use std::collections::VecDeque;

use board::{Command, Event, Offer, Outcome, PlayedMove, Property, Refusal, Request, RequestState};
use bytes::Bytes;
use member::{CallId, Input, PeerLabel};
use primitives::MessageKind;
use prost::Message as _;
use proto::Status;
use proto::etcdserverpb::RangeResponse;
use raft_rules::{Control, LogEntry, Report, Rule};

use crate::checkers::Observation;
use crate::flights::FlightRecord;
use crate::queue::Event as QueueEvent;
use crate::sequence::CallLabel;
use crate::{ActorId, HostCall, HostId, HostInput, MemberEnd, MemberIndex, Micros, World};
use steps::Step;

/// See [`World::has_drawn_logs`].
pub(crate) const JOIN_ERROR: &str =
    "not in this lab: a member without data joins a cluster with drawn logs";
/// The host number under which the checkers see the requests that moves send.
const CLIENT_HOST: HostId = HostId(u16::MAX);

#[derive(Default)]
pub(crate) struct Manual {
    members: Vec<ManualMember>,
    /// Oldest first.
    messages: Vec<HeldMessage>,
    next_id: u32,
    /// The read contexts seen so far.
    contexts: Vec<u64>,
    requests: Vec<(CallId, Request)>,
    /// `None` outside a puzzle.
    offers: Option<Vec<Offer>>,
    moves: Vec<PlayedMove>,
    /// The command that is being played.
    playing: Option<Playing>,
    steps: VecDeque<Step>,
    is_step_scheduled: bool,
    turn: explain::Turn,
    /// The explanation of the current command so far.
    outcomes: Vec<Outcome>,
    /// The first violation of each property.
    violations: Vec<(Property, String)>,
    /// How many of the checkers' violations have been looked at.
    violations_seen: usize,
}

#[derive(Default)]
struct ManualMember {
    report: Report,
    /// The state that a restart would recover.
    durable: Option<Report>,
    /// The newest unfinished disk operation, and the state that it makes durable.
    write: Option<(u64, Option<Report>)>,
    holds_writes: bool,
    /// The members that it has heard from since its election timer last fired, if it has.
    heard: Option<Vec<MemberIndex>>,
}

#[derive(Clone)]
struct HeldMessage {
    id: u32,
    from: MemberIndex,
    to: MemberIndex,
    bytes: Bytes,
    label: PeerLabel,
    entries: Vec<LogEntry>,
    read_context: Option<u32>,
    since_move: u32,
}

struct Playing {
    /// The host and call that wait for the result.
    origin: Option<HostCall>,
    began_us: Micros,
    is_move: bool,
}

impl Manual {
    pub(crate) fn add_member(&mut self) {
        self.members.push(ManualMember::default());
    }

    pub(crate) fn is_puzzle(&self) -> bool {
        self.offers.is_some()
    }

    /// Completing an operation also completes the earlier ones, so only the newest is kept.
    pub(crate) fn hold_write(&mut self, actor: MemberIndex, op: u64) {
        self.members[actor].write = Some((op, None));
    }

    fn report(&self, actor: MemberIndex) -> &Report {
        &self.members[actor].report
    }

    fn record_violation(&mut self, property: Property, text: String) {
        if self.violations.iter().all(|(known, _)| *known != property) {
            self.violations.push((property, text));
            self.outcomes.push(Outcome { member: String::new(), event: Event::Violated(property) });
        }
    }
}

impl World {
    /// Starts to play a command. It is complete once the world has run for [`board::COMMAND_US`], or
    /// earlier when [`World::is_playing`] turns false.
    pub fn play(&mut self, command: &Command) -> Result<(), Refusal> {
        self.check_command(command)?;
        self.begin_command(self.now() + 1, command, None);
        Ok(())
    }

    pub fn is_playing(&self) -> bool {
        self.manual.as_ref().is_some_and(|manual| manual.playing.is_some())
    }

    /// Switches a rule in all members, including those that start later.
    pub fn switch_rule(&mut self, rule: Rule, is_on: bool) {
        self.begin_command(self.now() + 1, &Command::Rule { rule, is_on }, None);
    }

    pub(crate) fn run_host_command(&mut self, time: Micros, words: &[String], origin: HostCall) {
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let command = Command::parse(&words).map_err(Refusal::Syntax);
        if let Ok(command) = &command
            && let Some(result) = self.intervene_at(time, command, Some(origin.host))
        {
            return self.send_lab_reply(time, Some(origin), result.map(|()| String::new()));
        }

        match command.and_then(|command| self.check_command(&command).map(|()| command)) {
            Ok(command) => self.begin_command(time, &command, Some(origin)),
            Err(refusal) => self.send_lab_reply(time, Some(origin), Err(refusal.to_string())),
        }
    }

    /// `command` has been checked.
    #[cold]
    fn begin_command(&mut self, time: Micros, command: &Command, origin: Option<HostCall>) {
        self.catch_up();
        if let Some(text) = self.show(command) {
            return self.send_lab_reply(time, origin, Ok(text));
        }
        let steps = match command {
            Command::Move(played) => self.plan_move(played).unwrap_or_default(),
            _ => self.apply_setting(time, command),
        };
        let Some(manual) = &mut self.manual else {
            return self.send_lab_reply(time, origin, Ok(String::new()));
        };
        if let Command::Move(played) = command {
            manual.moves.push(PlayedMove {
                played: played.clone(),
                outcomes: Vec::new(),
                began_us: time,
                position_hash: 0,
            });
        }
        let is_move = matches!(command, Command::Move(_));
        manual.playing = Some(Playing { origin, began_us: time, is_move });
        manual.outcomes.clear();
        manual.steps = steps.into();
        self.schedule_manual_step(time);
    }

    #[cold]
    fn apply_setting(&mut self, time: Micros, command: &Command) -> Vec<Step> {
        match (command, &mut self.manual) {
            (Command::Manual { is_on: true }, None) => {
                let violations_seen = self.checkers.violated.len();
                let mut manual = Manual { violations_seen, ..Manual::default() };
                self.members.iter().for_each(|_| manual.add_member());
                self.manual = Some(Box::new(manual));
            }
            (Command::Manual { is_on: false }, _) => self.release_everything(time),
            (Command::Rule { rule, is_on }, _) => self.rules_off.set(*rule, !is_on),
            (Command::HoldWrites { members }, Some(manual)) => {
                for (member, slot) in manual.members.iter_mut().zip(&self.members) {
                    member.holds_writes = members.contains(&slot.name);
                }
                return Vec::new();
            }
            (Command::Logs(logs), Some(_)) => return self.plan_drawing(logs),
            (Command::Begin { offers }, Some(manual)) => {
                manual.offers = Some(offers.clone());
                manual.moves.clear();
                manual.messages.iter_mut().for_each(|message| message.since_move = 0);
                return Vec::new();
            }
            _ => return Vec::new(),
        }
        self.log.record_action(time, "lab", command.to_string().trim_start_matches("lab ").into());
        // A member that is starting gets its first input one latency after its start.
        let at = time + self.options.network.latency_us;
        MemberIndex::of(&self.members).for_each(|actor| self.configure_member(at, actor));
        vec![Step::Wait]
    }

    /// Leaves manual mode: messages and writes continue on their way.
    #[cold]
    fn release_everything(&mut self, time: Micros) {
        let Some(manual) = self.manual.take() else { return };
        let at = time + self.options.network.latency_us;
        for (actor, member) in MemberIndex::all().zip(manual.members) {
            if let Some((op, _)) = member.write {
                self.send_input(at, actor, Input::DiskDone { op });
            }
        }
        for message in manual.messages {
            let to = self.members[message.to].id;
            self.send_peer_message(time, message.from, to, message.bytes, message.label);
        }
    }

    pub(crate) fn configure_member(&mut self, at: Micros, actor: MemberIndex) {
        let control =
            Control::Configure { is_manual: self.manual.is_some(), rules_off: self.rules_off };
        self.send_input(at, actor, Input::Control(control));
    }

    pub(crate) fn send_input(&mut self, at: Micros, actor: MemberIndex, input: Input) {
        let incarnation = self.members[actor].incarnation;
        let event = QueueEvent::Member { incarnation, from: None, input };
        self.queue.push(at, Some(ActorId::from(actor)), event);
    }

    /// Puts a message on the board, unless its receiver is down or cut off.
    #[cold]
    pub(crate) fn hold_message(
        &mut self,
        time: Micros,
        from: MemberIndex,
        to_id: u64,
        bytes: Bytes,
        label: PeerLabel,
    ) {
        let Some(to) = self.member_by_id(to_id) else { return };
        let is_reachable = self.members[to].process.is_alive()
            && !self.network.is_cut(ActorId::from(from), ActorId::from(to))
            && !self.in_different_clusters(from, to);
        let Some(manual) = &mut self.manual else { return };
        if label.kind == MessageKind::LinkHeartbeat {
            return;
        }
        manual.turn.sent.push(label.kind);
        if !is_reachable {
            return self.record_flight(time, [from, to], label, true);
        }

        // The board shows a read's context as a small number, in order of first appearance.
        let contents = member::message_contents(&bytes);
        let read_context = contents.read_context.map(|context| {
            if !manual.contexts.contains(&context) {
                manual.contexts.push(context);
            }
            manual.contexts.iter().take_while(|known| **known != context).count() as u32 + 1
        });

        manual.next_id += 1;
        manual.messages.push(HeldMessage {
            id: manual.next_id,
            from,
            to,
            bytes,
            label,
            entries: contents.entries,
            read_context,
            since_move: manual.moves.len() as u32,
        });
    }

    /// The diagrams show a message when it is delivered or lost.
    fn record_flight(
        &mut self,
        time: Micros,
        ends: [MemberIndex; 2],
        label: PeerLabel,
        lost: bool,
    ) {
        let [from, to] = ends.map(ActorId::from);
        let arrives_us = time + steps::INPUT_DELAY_US;
        let flight =
            FlightRecord { from, to, label, sent_us: time, arrives_us, lost, dropped_us: None };
        self.add_flight(flight, CallLabel::default());
    }

    pub(crate) fn answer_manual_request(
        &mut self,
        time: Micros,
        call: CallId,
        result: &Result<Bytes, Status>,
    ) {
        let Some(manual) = &self.manual else { return };
        let Some(at) = manual.requests.iter().position(|(own, _)| *own == call) else { return };
        let state = match (result, &manual.requests[at].1.sent) {
            (Err(status), _) => RequestState::Failed(status.message.clone()),
            (Ok(reply), board::Move::Get { .. }) => {
                let pairs = RangeResponse::decode(reply.clone()).unwrap_or_default().kvs;
                RequestState::Done(
                    pairs.first().map(|it| String::from_utf8_lossy(&it.value).into()),
                )
            }
            (Ok(_), _) => RequestState::Done(None),
        };
        self.end_request(time, at, state, HostInput::Reply { call, result: result.clone() });
    }

    /// `seen` is the end of the request as its client sees it.
    fn end_request(&mut self, time: Micros, at: usize, state: RequestState, seen: HostInput) {
        let Some(manual) = &mut self.manual else { return };
        let request = &mut manual.requests[at].1;
        if request.state != RequestState::Pending {
            return;
        }
        request.state = state.clone();
        manual.turn.answers.push(Event::Answered { request: at as u32 + 1, state });
        self.checkers
            .enqueue(time, Observation::HostInputs { host: CLIENT_HOST, inputs: vec![seen] });
    }

    #[cold]
    pub(crate) fn record_manual_exit(&mut self, time: Micros, actor: MemberIndex, end: &MemberEnd) {
        let Some(manual) = &mut self.manual else { return };
        let member = self.members[actor].name.clone();
        let loses_write = manual.members[actor].write.take().is_some();
        let event = match end {
            MemberEnd::Killed => Event::Crashed { loses_write },
            _ => Event::Exited { reason: end.reason().into() },
        };
        manual.outcomes.push(Outcome { member: member.clone(), event });
        if let MemberEnd::Failed { reason } = end {
            manual.record_violation(Property::NoCrashes, format!("{member}: {reason}"));
        }
        let is_open = |(_, (_, request)): &(usize, &(CallId, Request))| {
            request.sent.member() == Some(&member)
        };
        let calls: Vec<_> =
            manual.requests.iter().enumerate().filter(is_open).map(|(at, it)| (at, it.0)).collect();
        for (at, call) in calls {
            self.end_request(time, at, RequestState::Unknown, HostInput::ConnectionLost { call });
        }
        self.manual.iter_mut().for_each(|manual| manual.turn = explain::Turn::default());
    }
}

//! The world: a conservative discrete-event scheduler that owns virtual time and event order.
//!
//! [`World::plan`] builds the next window: all events before its end, grouped by actor. No link or
//! disk is faster than the lookahead, so no actor can affect another within a window, and all
//! actors can run in parallel. [`World::absorb`] sorts their outputs by (time, actor) and schedules
//! the resulting events. Window boundaries have no observable effect.
//!
//! Work that no window depends on is left for [`World::catch_up`], which may run while members
//! compute.

use std::collections::BTreeMap;

use frame::{Action, LogKind, Loss, Outcome};
use member::{CallId, Input, MemberConfig, Output, PeerConfig, TICK_US};
use serde::{Deserialize, Serialize};

use crate::MemberEnd;
use crate::checkers::{Checkers, Sight, Tally};
use crate::data_dirs::Folder;
use crate::disk::Disk;
use crate::disk_faults::DiskTally;
use crate::events::EventLog;
use crate::flights::Flights;
use crate::messages::{OpenCall, Question, nameless};
use crate::network::{Fate, Network, NetworkOptions};
use crate::queue::{Event, Queue};
use crate::slot::{HostSlot, MemberSlot, Process};
use crate::tamper::{Planted, Tampering};
use crate::trace::{TurnDone, TurnTrace, run_digest};
use crate::{ActorId, HostInput, HostOutput, Micros};

/// Settings of a world.
#[derive(Clone, Debug)]
pub struct WorldOptions {
    pub seed: u64,
    pub network: NetworkOptions,
    /// Time from issuing a disk operation to its completion; at least the lookahead's minimum.
    pub disk_latency_us: Micros,
    /// Whether unsynced writes may partly survive a crash. If false, all unsynced bytes are lost.
    pub crash_keeps_torn_tail: bool,
    /// Percentage of votes after which the voter crashes and soon restarts.
    pub crash_after_vote_percent: u32,
    /// Percentage of starts that crash between their startup writes.
    pub crash_at_start_percent: u32,
    /// An injected bug, for tests that show that the checkers detect it.
    pub planted: Option<Planted>,
    /// For members started by programs: settings that override the command line, except for the
    /// member's identity.
    pub flags: Option<Box<MemberConfig>>,
}

impl WorldOptions {
    pub fn new(seed: u64) -> Self {
        WorldOptions {
            seed,
            network: NetworkOptions::default(),
            disk_latency_us: 5_000,
            crash_keeps_torn_tail: false,
            crash_after_vote_percent: 0,
            crash_at_start_percent: 0,
            planted: None,
            flags: None,
        }
    }
}

/// One turn of an actor: everything that is due for it at one instant.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Turn<T> {
    pub time: Micros,
    pub items: Vec<T>,
}

/// One actor's turns in a window.
#[derive(Clone, Debug, PartialEq)]
pub struct Batch<T> {
    pub actor: u16,
    pub turns: Vec<Turn<T>>,
}

/// A span of virtual time in which all actors can run in parallel.
#[derive(Clone, Debug, Default)]
pub struct Window {
    pub start: Micros,
    /// Exclusive.
    pub end: Micros,
    pub members: Vec<Batch<Input>>,
    pub hosts: Vec<Batch<HostInput>>,
}

/// The result of a member's batch.
#[derive(Clone, Debug, PartialEq)]
pub struct MemberAnswer {
    pub actor: u16,
    /// The inputs as they were sent.
    pub inputs: Vec<Turn<Input>>,
    /// The result of each completed turn, in input order.
    pub done: Vec<TurnDone>,
    /// The text of the trap that ended the batch, if one did.
    pub trap: Option<String>,
}

/// A host's turns, both for its inputs and for its timers.
#[derive(Clone, Debug, PartialEq)]
pub struct HostAnswer {
    pub actor: u16,
    pub turns: Vec<HostTurn>,
    /// When its next timer is due.
    pub next_wake: Option<Micros>,
}

/// One turn of a host.
#[derive(Clone, Debug, PartialEq)]
pub struct HostTurn {
    pub time: Micros,
    pub inputs: Vec<HostInput>,
    pub outputs: Vec<HostOutput>,
    /// Its part of the trace hash ([`TurnTrace`]).
    pub digest: u64,
}

/// An event that the world's owner must handle.
#[derive(Clone, Debug, PartialEq)]
pub enum Notice {
    /// A member's process started. Its actor must be recreated before its next batch.
    Started { actor: u16 },
    /// A member's process is gone; its actor may be dropped.
    Ended { actor: u16 },
    /// A host's `lab` command that controls time, for the pacer.
    Time(Action),
    /// A console's output or request ([`HostOutput::Print`] and the console variants after it).
    Console(HostOutput),
}

pub struct World {
    pub(crate) options: WorldOptions,
    /// Everything up to and including this instant has happened.
    now: Micros,
    pub(crate) queue: Queue,
    pub(crate) network: Network,
    pub(crate) members: Vec<MemberSlot>,
    pub(crate) hosts: Vec<HostSlot>,
    /// Data directories that no member uses now.
    pub(crate) data_dirs: BTreeMap<Folder, Disk>,
    /// The separate WAL directory of a data directory (`--wal-dir`).
    pub(crate) wal_dirs: BTreeMap<Folder, String>,
    pub(crate) calls: BTreeMap<CallId, OpenCall>,
    /// The same calls by (host, the host's own number).
    pub(crate) host_calls: BTreeMap<(u16, u64), CallId>,
    pub(crate) next_call: CallId,
    /// Connection data blocked by a partition: (sender, receiver, event) in send order.
    pub(crate) held: Vec<(ActorId, ActorId, Event)>,
    pub(crate) flights: Flights,
    pub(crate) log: EventLog,
    pub(crate) checkers: Checkers,
    notices: Vec<Notice>,
    /// `lab wait` and `lab settle` commands that are not satisfied yet.
    pub(crate) waits: Vec<Wait>,
    events: u64,
    pub(crate) disk_tally: DiskTally,
    /// Number of votes cast.
    pub(crate) votes: u64,
    pub(crate) tampering: Tampering,
    /// Number of losses already in the event log.
    losses_told: usize,
}

/// A `lab` command that is answered once members are healthy.
pub(crate) struct Wait {
    pub(crate) host: u16,
    pub(crate) call: u64,
    /// The client port to wait for, or `None` for all running members.
    pub(crate) port: Option<u16>,
}

impl World {
    pub fn new(options: WorldOptions) -> Self {
        World {
            network: Network::new(options.seed, options.network),
            options,
            now: 0,
            queue: Queue::default(),
            members: Vec::new(),
            hosts: Vec::new(),
            data_dirs: BTreeMap::new(),
            wal_dirs: BTreeMap::new(),
            calls: BTreeMap::new(),
            host_calls: BTreeMap::new(),
            next_call: 0,
            held: Vec::new(),
            flights: Flights::default(),
            log: EventLog::default(),
            checkers: Checkers::all(),
            notices: Vec::new(),
            waits: Vec::new(),
            events: 0,
            disk_tally: DiskTally::default(),
            votes: 0,
            tampering: Tampering::default(),
            losses_told: 0,
        }
    }

    /// Adds a member that does not run yet. `client_port` is where it will listen.
    pub fn add_member(&mut self, id: u64, config: MemberConfig, client_port: u16) -> u16 {
        let actor = self.members.len() as u16;
        self.checkers.add_member(&config.name);
        self.members.push(MemberSlot::new(id, config, client_port));
        actor
    }

    /// Adds a member that is to join a running cluster (`--initial-cluster-state existing`); it does
    /// not run yet. Its id is known once its peers have been asked.
    pub fn add_joining_member(&mut self, config: MemberConfig, client_port: u16) -> u16 {
        let actor = self.add_member(0, config, client_port);
        self.members[usize::from(actor)].joins = true;
        actor
    }

    /// Adds a host; all that are added so share the first one's loopback.
    pub fn add_host(&mut self, name: &str) -> u16 {
        self.hosts.push(HostSlot::new(name));
        (self.hosts.len() - 1) as u16
    }

    /// Everything up to and including this instant has happened.
    pub fn now(&self) -> Micros {
        self.now
    }

    /// Inputs delivered so far.
    pub fn events(&self) -> u64 {
        self.events
    }

    /// Time of the next scheduled event or timer.
    pub fn next_time(&self) -> Option<Micros> {
        let wakes = self.hosts.iter().filter_map(|host| host.next_wake);
        self.queue.next_time().into_iter().chain(wakes).min()
    }

    /// Advances the clock to `time`. No event may be due by then.
    pub fn idle_until(&mut self, time: Micros) {
        debug_assert!(self.next_time().is_none_or(|next| next > time), "events would be skipped");
        self.now = self.now.max(time);
    }

    /// Things for the owner to do, in order.
    pub fn take_notices(&mut self) -> Vec<Notice> {
        std::mem::take(&mut self.notices)
    }

    pub(crate) fn notice(&mut self, notice: Notice) {
        self.notices.push(notice);
    }

    /// Queues an input for a host for the next window. User input arrives this way.
    pub fn tell_host(&mut self, host: u16, input: HostInput) {
        self.queue.push(self.now + 1, Some(ActorId::Host(host)), Event::Host(input));
    }

    /// Schedules a fault or repair. A time in the past means now.
    pub fn schedule(&mut self, time: Micros, action: Action) {
        let event = Event::Act { action, origin: None };
        self.queue.push(time.max(self.now + 1), None, event);
    }

    /// The shortest time in which one actor can reach another.
    pub fn lookahead_us(&self) -> Micros {
        self.options.network.latency_us.min(self.options.disk_latency_us)
    }

    /// Builds the next window, no wider than `width_us` or the lookahead and up to `limit`
    /// inclusive. `None` if no event is due by then.
    pub fn plan(&mut self, limit: Micros, width_us: Micros) -> Option<Window> {
        loop {
            let start = self.next_time().filter(|time| *time <= limit)?;
            let mut end = (start + width_us.clamp(1, self.lookahead_us())).min(limit + 1);
            match self.queue.next_act_before(end) {
                Some(act) if act == start => {
                    self.act_now(start);
                    continue;
                }
                act => end = act.unwrap_or(end),
            }
            return Some(self.window(start, end));
        }
    }

    /// World events come first at their instant, before any actor's.
    fn act_now(&mut self, start: Micros) {
        let event = self.queue.pop_act(start);
        self.now = self.now.max(start.saturating_sub(1));
        let (action, origin) = match event {
            Some(Event::Act { action, origin }) => (action, origin),
            Some(Event::Read { host, call, paths }) => {
                return self.tell_data_dirs(start, host, call, paths);
            }
            _ => return,
        };
        match &action {
            Action::Wait { .. } | Action::Settle => self.wait(start, action, origin),
            // Reply to the console first, because the action may pause time.
            action if action.is_about_time() && origin.is_some() => {
                self.lab_reply(start, origin, Ok(String::new()));
                let event = Event::Act { action: action.clone(), origin: None };
                self.queue.push(start + self.options.network.latency_us, None, event);
            }
            action if action.is_about_time() => self.notice(Notice::Time(action.clone())),
            action => {
                let result = self.act_at(start, action);
                self.lab_reply(start, origin, result);
            }
        }
    }

    fn window(&mut self, start: Micros, end: Micros) -> Window {
        let mut window = Window { start, end, ..Window::default() };
        let mut members: BTreeMap<u16, Vec<Turn<Input>>> = BTreeMap::new();
        let mut hosts: BTreeMap<u16, Vec<Turn<HostInput>>> = BTreeMap::new();
        while let Some((time, actor, events)) = self.queue.pop_before(end) {
            match actor {
                Some(ActorId::Member(to)) => {
                    let mut items = Vec::with_capacity(events.len());
                    items.extend(events.into_iter().filter_map(|event| self.due(time, to, event)));
                    if !items.is_empty() {
                        members.entry(to).or_default().push(Turn { time, items });
                    }
                }
                Some(ActorId::Host(to)) => {
                    let input = |event| match event {
                        Event::Host(input) => input,
                        event => unreachable!("{event:?} for a host"),
                    };
                    let items = events.into_iter().map(input).collect();
                    hosts.entry(to).or_default().push(Turn { time, items });
                }
                None => unreachable!("a window ends before the world's next event"),
            }
        }
        for (actor, slot) in self.hosts.iter().enumerate() {
            if slot.next_wake.is_some_and(|wake| wake < end) {
                hosts.entry(actor as u16).or_default();
            }
        }
        window.members = members.into_iter().map(|(actor, turns)| Batch { actor, turns }).collect();
        window.hosts = hosts.into_iter().map(|(actor, turns)| Batch { actor, turns }).collect();
        window
    }

    /// The input that an event gives a member, if any. A tick also schedules the next one.
    fn due(&mut self, time: Micros, to: u16, event: Event) -> Option<Input> {
        match event {
            Event::Member { incarnation, from, input } => {
                self.deliverable(time, to, incarnation, from, input)
            }
            Event::Tick { incarnation } => {
                let slot = &self.members[usize::from(to)];
                let runs = slot.process == Process::Running;
                if slot.incarnation != incarnation {
                    return None;
                }
                let actor = Some(ActorId::Member(to));
                self.queue.push(time + TICK_US, actor, Event::Tick { incarnation });
                runs.then_some(Input::Tick)
            }
            event => unreachable!("{event:?} for a member"),
        }
    }

    /// Returns the input unless the process has ended, is paused or is partitioned from the sender.
    fn deliverable(
        &mut self,
        time: Micros,
        to: u16,
        incarnation: u32,
        from: Option<ActorId>,
        input: Input,
    ) -> Option<Input> {
        let slot = &mut self.members[usize::from(to)];
        let alive = slot.incarnation == incarnation && slot.process.is_alive();
        if !alive {
            self.bounce(time, input);
            return None;
        }
        if let Some(from) = from
            && self.network.is_cut(from, ActorId::Member(to))
        {
            // Raft messages are lost, but a client connection keeps its data.
            if matches!(from, ActorId::Host(_)) {
                let event = Event::Member { incarnation, from: Some(from), input };
                self.held.push((from, ActorId::Member(to), event));
            }
            return None;
        }
        if slot.process == Process::Paused {
            slot.backlog.push(input);
            return None;
        }
        Some(input)
    }

    /// Handles input for an ended process: a new call is refused and other input is dropped.
    fn bounce(&mut self, time: Micros, input: Input) {
        let (Input::Call { call, .. } | Input::Open { call, .. }) = input else { return };
        let Some(open) = self.take_call(call) else { return };
        let host = ActorId::Host(open.host);
        if let Fate::Arrives(at) = self.network.send_on_connection(time, open.to, host) {
            let refused = HostInput::Refused { call: open.host_call };
            self.queue.push(at, Some(host), Event::Host(refused));
        }
    }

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
            match (actor, done) {
                (ActorId::Member(actor), Done::Member(inputs, done)) => {
                    self.member_turn(time, actor, inputs, done);
                }
                (ActorId::Member(actor), Done::Trapped(inputs, text)) => {
                    self.trapped_turn(time, actor, inputs, text);
                }
                (ActorId::Host(actor), Done::Host(turn)) => self.host_turn(actor, turn),
                _ => unreachable!("an answer of another kind of actor"),
            }
        }
        self.now = window.end - 1;
        self.flights.forget_before(self.now);
    }

    /// Checks the queued observations and applies completed disk operations. Call this after
    /// [`World::absorb`], before reading violations or files.
    pub fn catch_up(&mut self) {
        self.checkers.catch_up();
        self.members.iter_mut().for_each(|slot| slot.disk.catch_up());
        for (time, text) in self.checkers.take_new() {
            self.log.found(time, LogKind::Violation, text);
        }
        let lost = self.checkers.lost();
        for loss in &lost[self.losses_told..] {
            self.log.found(loss.time_us, LogKind::Fault, loss.text());
        }
        self.losses_told = lost.len();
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
        if starts && !self.outlives_start(time, actor, &outputs) {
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
        if starts && slot.over_rot && slot.process.is_alive() {
            slot.over_rot = false;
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
        let from = ActorId::Member(actor);
        match output {
            Output::Peer { to, bytes, label } => self.peer_message(time, actor, to, bytes, label),
            Output::Message { call, message } => self.stream_message(time, from, call, message),
            Output::Reply { call, result, index } => {
                if result.is_ok() && index > 0 {
                    self.checkers.saw(time, Sight::Acknowledged { member: actor, index });
                }
                self.reply(time, from, call, result);
            }
            Output::Disk { op, ops } => {
                self.disk(time, actor, op, ops);
            }
            Output::Trace(trace) => {
                self.traced(time, actor, &trace);
                self.checkers.saw(time, Sight::Trace { member: actor, trace });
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
                    slot.call_ended(time, *call, Outcome::Ok, "");
                    slot.call_revised(*call, reply);
                }
                HostInput::Reply { call, result: Err(status) } => {
                    slot.call_ended(time, *call, Outcome::Failed, &status.message);
                }
                HostInput::Refused { call } => {
                    slot.call_ended(time, *call, Outcome::Failed, "connection refused");
                }
                HostInput::ConnectionLost { call } => {
                    slot.call_ended(time, *call, Outcome::Unknown, "connection lost");
                }
                _ => {}
            }
        }
        self.checkers.saw(time, Sight::Heard { host: actor, inputs });
        for output in outputs {
            match output {
                HostOutput::Call { call, address, method, metadata, request } => {
                    let metadata = nameless(metadata);
                    let (asked, sent) = (method.clone(), request.clone());
                    let request = self.tamper_request((actor, call), &method, request);
                    let question = Question { method, metadata, request: Some(request) };
                    let member = self.call(time, actor, call, &address, question);
                    let call = (actor, call);
                    let sight = Sight::Asked { call, member, method: asked, request: sent };
                    self.checkers.saw(time, sight);
                }
                HostOutput::Open { call, address, method, metadata } => {
                    let metadata = nameless(metadata);
                    let sight = Sight::Opened { call: (actor, call), method: method.clone() };
                    self.checkers.saw(time, sight);
                    let question = Question { method, metadata, request: None };
                    self.call(time, actor, call, &address, question);
                }
                HostOutput::Message { call, message } => {
                    let sight = Sight::Sent { call: (actor, call), message: message.clone() };
                    self.checkers.saw(time, sight);
                    self.on_stream(time, actor, call, Some(message));
                }
                HostOutput::CloseSend { call } => {
                    self.on_stream(time, actor, call, None);
                }
                HostOutput::CancelCall { call } => {
                    self.checkers.saw(time, Sight::GaveUp { call: (actor, call) });
                    let slot = &mut self.hosts[usize::from(actor)];
                    slot.call_ended(time, call, Outcome::Unknown, "gave up waiting");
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
                HostOutput::ReadSockets { call } => self.tell_sockets(time, actor, call),
                HostOutput::WriteDataDir { dir } => self.write_data_dir(actor, dir),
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
                | HostOutput::Hint { .. }
                | HostOutput::Follow { .. }
                | HostOutput::Left { .. }
                | HostOutput::Profile { .. } => self.notice(Notice::Console(output)),
            }
        }
    }

    /// The hash of all inputs and outputs up to now.
    pub fn trace_hash(&self) -> u64 {
        let members = self.members.iter().map(|s| (s.name.as_str(), s.trace.digest()));
        let hosts = self.hosts.iter().map(|s| (s.name.as_str(), s.trace.digest()));
        run_digest(members.chain(hosts))
    }

    /// One member's part of the trace hash, to compare with what a replaying worker computed.
    pub fn member_digest(&self, actor: u16) -> u64 {
        self.members[usize::from(actor)].trace.digest()
    }

    /// Enables checking of client responses against the applied log. Must be called before anything
    /// runs, and members must trace their entries ([`MemberConfig::tells_entries`]).
    pub fn judge_clients(&mut self) {
        self.checkers.judge_clients();
    }

    /// Counts of the run's events.
    pub fn tally(&self) -> Tally {
        self.checkers.tally()
    }

    /// Changes a stopped member's `--initial-cluster`, as an operator would after a refused join.
    pub fn set_initial_cluster(&mut self, actor: u16, initial_cluster: Vec<PeerConfig>) {
        self.members[usize::from(actor)].config.initial_cluster = initial_cluster;
    }

    /// Acknowledged writes that were lost through user actions.
    pub fn losses(&self) -> &[Loss] {
        self.checkers.lost()
    }

    pub fn violations(&self) -> &[String] {
        self.checkers.violations()
    }

    /// End-of-run checks, for tests and `sim`.
    pub fn finish_checks(&mut self) -> &[String] {
        self.catch_up();
        self.checkers.finish(self.now);
        self.checkers.violations()
    }
}

enum Done {
    Member(Vec<Input>, TurnDone),
    Trapped(Vec<Input>, Option<String>),
    Host(HostTurn),
}

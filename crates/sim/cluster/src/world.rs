//! The world: a conservative discrete-event scheduler that owns virtual time and event order.
//!
//! [`World::plan`] builds the next window: all events before its end, grouped by actor. No link or
//! disk is faster than the lookahead, so no actor can affect another within a window, and all
//! actors can run in parallel. [`World::absorb`] sorts their outputs by (time, actor) and schedules
//! the resulting events. Window boundaries have no observable effect.
//!
//! Work that no window depends on is left for [`World::catch_up`], which may run while members
//! compute.

mod absorb;
mod plan;

use std::collections::BTreeMap;

use member::{CallId, Input, MemberConfig, PeerConfig};
use serde::{Deserialize, Serialize};
use session_input::Action;
use world_view::Loss;

use crate::checkers::{Checkers, EventCounts};
use crate::data_dirs::DirKey;
use crate::disk::{Disk, SharedAppends};
use crate::disk_faults::DiskTally;
use crate::events::EventLog;
use crate::flights::Flights;
use crate::messages::{HeldData, OpenCall};
use crate::network::{Network, NetworkOptions};
use crate::queue::{Event, Queue};
use crate::slot::{HostSlot, MemberSlot};
use crate::tamper::{InjectedBug, Tampering};
use crate::trace::{TurnResult, run_digest};
use crate::{ActorId, HostCall, HostInput, HostOutput, Micros, Trigger};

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
    pub planted: Option<InjectedBug>,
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
    pub done: Vec<TurnResult>,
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
    /// Its part of the trace hash ([`TurnTrace`](crate::trace::TurnTrace)).
    pub digest: u64,
}

/// An event that the world's owner must handle.
#[derive(Clone, Debug, PartialEq)]
pub enum WorldEvent {
    /// A member's process started. Its actor must be recreated before its next batch.
    Started { actor: u16 },
    /// A member's process is gone; its actor may be dropped.
    Ended { actor: u16 },
    /// A host's `lab` command that controls time, for the pacer.
    Time(Action),
    /// A console's output or request ([`HostOutput::Print`] and the console variants after it).
    Console(HostOutput),
    /// A host asks for a trial on a copy of the world as it is at `due_us`.
    Trial { host: u16, call: u64, trial: host_query::Trial, due_us: Micros },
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
    pub(crate) data_dirs: BTreeMap<DirKey, Disk>,
    pub(crate) closed_files: BTreeMap<DirKey, crate::open_files::ClosedFiles>,
    pub(crate) calls: BTreeMap<CallId, OpenCall>,
    /// The same calls as their clients know them.
    pub(crate) host_calls: BTreeMap<HostCall, CallId>,
    pub(crate) next_call: CallId,
    /// Connection data blocked by a partition, in the order in which each call's data was sent.
    pub(crate) held: Vec<HeldData>,
    pub(crate) flights: Flights,
    pub(crate) sequence: crate::sequence::Recorder,
    pub(crate) recorder: crate::facts::Recorder,
    /// The zone of each machine or member that is in one.
    pub(crate) zones: Vec<(ActorId, String)>,
    /// The seed of the last `lab reseed`, for members that start later.
    pub(crate) new_seed: Option<u64>,
    /// The name in each `member add` command, by the id that it got.
    pub(crate) given_names: Vec<(u64, String)>,
    pub(crate) log: EventLog,
    pub(crate) overview: crate::overview::Recorder,
    pub(crate) metrics: crate::metrics::Recorder,
    pub(crate) checkers: Checkers,
    notices: Vec<WorldEvent>,
    /// `lab wait` and `lab settle` commands that are not satisfied yet.
    pub(crate) waits: Vec<HealthWait>,
    pub(crate) time_commands: crate::time_commands::TimeCommands,
    events: u64,
    pub(crate) disk_tally: DiskTally,
    pub(crate) shared_appends: SharedAppends,
    /// Number of votes cast.
    pub(crate) votes: u64,
    pub(crate) tampering: Tampering,
    pub(crate) trigger: Option<Trigger>,
    /// Number of losses already in the event log.
    losses_logged: usize,
    /// Set if the world runs in real time for real clients.
    pub(crate) external_clients: Option<crate::external_clients::ExternalClients>,
    pub(crate) manual: Option<Box<crate::manual::Manual>>,
    pub(crate) rules_off: board::RuleSet,
    /// The logs lack the entries that founded the cluster, so a member without data cannot join.
    pub(crate) has_drawn_logs: bool,
}

/// A `lab` command that is answered once members are healthy.
pub(crate) struct HealthWait {
    pub(crate) client: HostCall,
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
            closed_files: BTreeMap::new(),
            calls: BTreeMap::new(),
            host_calls: BTreeMap::new(),
            next_call: 0,
            held: Vec::new(),
            flights: Flights::default(),
            sequence: Default::default(),
            recorder: Default::default(),
            new_seed: None,
            zones: Vec::new(),
            given_names: Vec::new(),
            log: EventLog::default(),
            overview: Default::default(),
            metrics: Default::default(),
            checkers: Checkers::with_all_properties(),
            notices: Vec::new(),
            waits: Vec::new(),
            time_commands: Default::default(),
            events: 0,
            disk_tally: DiskTally::default(),
            shared_appends: SharedAppends::default(),
            votes: 0,
            tampering: Tampering::default(),
            trigger: None,
            losses_logged: 0,
            external_clients: None,
            manual: None,
            rules_off: board::RuleSet::default(),
            has_drawn_logs: false,
        }
    }

    /// Adds a member that does not run yet. `client_port` is where it will listen.
    pub fn add_member(&mut self, id: u64, config: MemberConfig, client_port: u16) -> u16 {
        let actor = self.members.len() as u16;
        self.checkers.add_member(&config.name);
        self.members.push(MemberSlot::new(id, config, client_port));
        if let Some(manual) = &mut self.manual {
            manual.add_member();
        }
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
        self.record_metrics_before(self.now);
    }

    /// Things for the owner to do, in order.
    pub fn take_notices(&mut self) -> Vec<WorldEvent> {
        std::mem::take(&mut self.notices)
    }

    pub(crate) fn push_notice(&mut self, notice: WorldEvent) {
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

    /// The hash of all inputs and outputs up to now.
    pub fn trace_hash(&self) -> u64 {
        let members = self.members.iter().map(|s| (s.name.as_str(), s.trace.digest()));
        let hosts = self.hosts.iter().map(|s| (s.name.as_str(), s.trace.digest()));
        run_digest(members.chain(hosts))
    }

    /// Enables checking of client responses against the applied log. Must be called before anything
    /// runs, and members must trace their entries ([`MemberConfig::tells_entries`]).
    /// `oldest` is the oldest release of any member, whose known bugs are only counted.
    pub fn judge_clients(&mut self, oldest: proto::Profile) {
        self.checkers.enable_client_checks(oldest);
        self.log.is_unbounded = true;
    }

    /// Counts of the run's events.
    pub fn tally(&self) -> EventCounts {
        self.checkers.tally()
    }

    /// Changes a stopped member's `--initial-cluster`, as an operator would after a refused join.
    pub fn set_initial_cluster(&mut self, actor: u16, initial_cluster: Vec<PeerConfig>) {
        self.members[usize::from(actor)].config.initial_cluster = initial_cluster;
    }

    /// Acknowledged writes that were lost through user actions.
    pub fn losses(&self) -> &[Loss] {
        self.checkers.lost_writes()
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

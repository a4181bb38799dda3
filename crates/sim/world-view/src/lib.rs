//! One moment of the simulated world, as plain data: members, links, messages and the event log.
//!
//! Crate `cluster` fills a [`Frame`], and the page draws it without any of the simulation's code.
//! Times are virtual microseconds since the session's start unless a name says otherwise.

mod data_dir;
pub mod kubernetes;

pub use data_dir::{Contents, DataDirReport, EmptyStart};

use primitives::{MessageKind, Micros, Role, Status};
use serde::{Deserialize, Serialize};
use session_input::Speed;

/// One moment of the lab.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Frame {
    pub time_us: Micros,
    pub seed: u64,
    pub profile: String,
    pub branch: String,
    pub held: bool,
    /// The console's module is still loading. Entered lines are queued.
    pub console_loads: bool,
    pub speed: Speed,
    /// Virtual microseconds per wall second at this moment (the effective `Speed`).
    pub rate_us: u64,
    /// Inputs delivered to actors since the start of the session.
    pub events: u64,
    /// Virtual time of the first leader, once there was one.
    pub first_leader_us: Option<Micros>,
    /// Violations found by the checkers. Empty in a correct run.
    pub violations: Vec<String>,
    /// Acknowledged writes that were lost through user actions.
    pub losses: Vec<Loss>,
    pub checkers: Vec<String>,
    pub members: Vec<MemberView>,
    /// One for each ordered pair of members.
    pub links: Vec<LinkView>,
    /// Messages under way, and those that arrived or died at most [`FLIGHT_LINGER_US`] ago
    /// (or [`FLIGHT_LINGER_WALL_MS`] of wall time at the present speed, if that is longer).
    pub flights: Vec<Flight>,
    /// The newest end of the event log, oldest first.
    pub log: Vec<LogLine>,
    pub hosts: Vec<HostView>,
}

/// Acknowledged writes that a leader does not have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Loss {
    pub time_us: Micros,
    pub leader: String,
    /// Each with its revision: `name (revision 3)`.
    pub writes: Vec<String>,
}

impl Loss {
    /// A one-sentence description.
    pub fn text(&self) -> String {
        let leader = &self.leader;
        let writes = self.named();
        format!("{leader} leads without writes that were acknowledged: {writes}")
    }

    /// The first of the writes, and how many more there are.
    pub fn named(&self) -> String {
        let named = &self.writes[..self.writes.len().min(LOSSES_NAMED_MAX)];
        match self.writes.len() - named.len() {
            0 => named.join(", "),
            more => format!("{}, +{more}", named.join(", ")),
        }
    }
}

/// Maximum lost writes listed in a text.
const LOSSES_NAMED_MAX: usize = 5;

/// Arrived messages stay in a frame for this long in virtual time.
pub const FLIGHT_LINGER_US: Micros = 20_000;

/// Arrived messages stay in a frame for at least this long in wall time.
pub const FLIGHT_LINGER_WALL_MS: u64 = 450;

/// The exit reason of a member whose machine was destroyed.
pub const MACHINE_LOST_REASON: &str = "lost with its machine";
/// The [`CallView::reason`] of a call to a port at which nothing listens.
pub const REFUSED_REASON: &str = "connection refused";

/// The state of one member. If it is not running, its last known values.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct MemberView {
    pub name: String,
    /// etcd's member id.
    pub id: u64,
    /// etcd's cluster id, or 0 until the member reports it.
    pub cluster_id: u64,
    /// Its latest member list, including itself, by id. Empty until it reports one.
    pub peers: Vec<PeerView>,
    pub role: Role,
    pub status: Status,
    /// Why it stopped or crashed; empty while it runs.
    pub reason: String,
    pub term: u64,
    /// Name of the member that this one voted for in its term, or empty.
    pub vote: String,
    /// Name of the leader it knows, or empty.
    pub leader: String,
    pub commit: u64,
    pub applied: u64,
    pub last_index: u64,
    /// MVCC revision of its store.
    pub revision: i64,
    pub keys: u64,
    /// Ticks since it last heard from a leader (as leader: since its last quorum check).
    pub election_elapsed_ticks: u32,
    /// The randomised election timeout in ticks.
    pub election_timeout_ticks: u32,
    /// While it campaigns: the members that granted and refused their votes, by name.
    pub votes_granted: Vec<String>,
    pub votes_refused: Vec<String>,
    /// As leader: the last index known to be in each peer's log.
    pub matches: Vec<(String, u64)>,
    /// The newest cells of its log, oldest first, at most [`primitives::LOG_CELLS_MAX`].
    pub cells: Vec<LogCell>,
    /// The machine that it runs on; empty where there is only one.
    pub machine: String,
    /// The release that it runs.
    pub version: String,
    pub client_endpoint: String,
    /// Its advertised client URLs.
    pub client_urls: Vec<String>,
    pub peer_url: String,
    /// Bytes on its simulated disk, and those not yet synced.
    pub disk_bytes: u64,
    pub disk_unsynced_bytes: u64,
    /// From `lab zone`; empty for none.
    pub zone: String,
}

impl MemberView {
    /// Whether the member can be started. One lost with its machine cannot, because the replacement
    /// machine has no etcd yet.
    pub fn can_start(&self) -> bool {
        matches!(self.status, Status::Stopped | Status::Crashed)
            && self.reason != MACHINE_LOST_REASON
    }
}

/// An entry in a member list. It may have been added and never started.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeerView {
    pub id: u64,
    /// Empty until it has started once.
    pub name: String,
    /// It gets the log, but has no vote.
    pub learner: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogCell {
    pub index: u64,
    pub term: u64,
    /// A few words: `put name`, `conf change`, `empty`.
    pub label: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkView {
    pub from: String,
    pub to: String,
    pub cut: bool,
    pub lock: LinkTls,
    /// The one-way latency, if `lab latency` has set it.
    pub latency_ms: Option<u32>,
}

/// The TLS state of a link between members.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum LinkTls {
    #[default]
    None,
    Closed,
    /// Neither can connect to the other.
    Broken,
}

/// One message between two actors, by name (`m1`, `client`).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Flight {
    /// Unique in a session, stable from frame to frame.
    pub id: u64,
    pub from: String,
    pub to: String,
    pub kind: MessageKind,
    /// Entries carried (appends and proposals).
    pub entries: u32,
    /// Refused vote, rejected append, failed call.
    pub rejected: bool,
    pub term: u64,
    /// One line for the inspector: etcd's message name and its fields.
    pub text: String,
    pub sent_us: Micros,
    /// When it arrives or, if `lost`, when it is dropped.
    pub arrives_us: Micros,
    pub lost: bool,
    /// The index and the term of the sender's last entry or, in an append, of the entry before its first.
    pub log_position: (u64, u64),
    /// How much of its way it had covered when `lab drop` dropped it, in percent.
    pub dropped_percent: Option<u8>,
}

/// A line of the event log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogLine {
    /// Running number.
    pub seq: u64,
    pub time_us: Micros,
    /// Member, host or `lab`.
    pub actor: String,
    pub kind: LogKind,
    pub text: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LogKind {
    /// A user action.
    #[default]
    Act,
    Role,
    Commit,
    Client,
    Fault,
    Violation,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostView {
    pub name: String,
    /// The machine that the prompt is on, which changes after a remote login.
    pub at: String,
    /// The logged-in user.
    pub user: String,
    /// The machine's address, if it has one.
    pub address: String,
    /// Listening sockets, such as `0.0.0.0:22`. This and `services` are set only for the machine's
    /// first console.
    pub listens: Vec<String>,
    /// Its services and their states, in systemd's words: `etcd.service`, `active (running)`.
    pub services: Vec<(String, String)>,
    /// The prompt's working directory.
    pub cwd: String,
    /// A foreground command is running.
    pub busy: bool,
    /// It waits for a line of its standard input.
    pub reading: bool,
    /// The `ETCDCTL_*` variables of its own shell, even while its user is logged in elsewhere.
    pub etcdctl_env: Vec<(String, String)>,
    /// The newest call that a program on this host made, if any.
    pub last_call: Option<CallView>,
}

/// A client's view of one call.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallView {
    /// Short method name: `Put`, `Range`, `Status`.
    pub method: String,
    pub endpoint: String,
    pub outcome: Outcome,
    /// The error's text when it failed or its outcome is unknown; else empty.
    pub reason: String,
    pub sent_us: Micros,
    /// Virtual time until its end; 0 while it is open.
    pub took_us: Micros,
    /// Revision in the header of its answer; 0 where there was none.
    pub revision: i64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    #[default]
    Open,
    Ok,
    Failed,
    /// It timed out or its connection broke: it may or may not have taken effect.
    Unknown,
}

/// The place of a host that is a real client, outside of the simulation.
pub const OUTSIDE: &str = "(outside)";

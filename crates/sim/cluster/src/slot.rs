//! The world's state for each actor.

use member::{CallId, ClusterVersion, Input, MemberConfig, MemberInfo};
use primitives::Role;
use proto::{Listener, Metadata};
use timeline::sequence::ProcessState;

use core::net::Ipv4Addr;
use std::collections::{BTreeMap, BTreeSet};

use crate::PeerTls;
use crate::data_dirs::DirKey;
use crate::disk::Disk;
use crate::firewall::{Channels, DroppedCall};
use crate::line_calls::LineCalls;
use crate::open_files::OpenFiles;
use crate::peer_tls::Link;
use crate::trace::ActorTrace;
use crate::{HostProcess, MachineId, MemberIndex, Micros};
use actor::Socket;
use actor::firewall::Firewall;

/// State of a member's process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Process {
    Running,
    Paused,
    Stopped,
    Crashed,
}

impl Process {
    pub fn is_alive(self) -> bool {
        matches!(self, Process::Running | Process::Paused)
    }
}

/// A member's raft state according to its latest traces.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RaftState {
    pub role: Role,
    pub term: u64,
    /// Id of the leader it knows, 0 for none.
    pub leader: u64,
    /// Last index of its log.
    pub last_index: u64,
    pub commit: u64,
    pub applied: u64,
}

/// Where a member listens on its machine.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ListenSockets {
    pub(crate) clients: Vec<Socket>,
    /// For HTTP alone (`--listen-metrics-urls`).
    pub(crate) metrics: Vec<Socket>,
    pub(crate) peers: Vec<Socket>,
    /// Those of `clients` that serve only HTTP; the others then serve only gRPC.
    pub(crate) http: Vec<Socket>,
    /// All whose URLs are `http`; empty for a member that no program started.
    pub(crate) plain: Vec<Socket>,
}

impl ListenSockets {
    /// Tells the member which of its listeners a call to `socket` arrives on.
    pub(crate) fn set_listener_metadata(&self, socket: Socket, metadata: &mut Metadata) {
        let is_in = |list: &[Socket]| list.iter().any(|own| own.hears(socket));
        metadata.at_metrics = !is_in(&self.clients) && is_in(&self.metrics);
        metadata.connection.is_plain = is_in(&self.plain);
        metadata.connection.listener = match is_in(&self.clients) {
            _ if metadata.at_metrics || is_in(&self.http) => Listener::Http,
            true if self.http.is_empty() => Listener::Clients,
            true => Listener::Grpc,
            false => Listener::Peers,
        };
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = &Socket> {
        self.clients.iter().chain(&self.metrics).chain(&self.peers)
    }
}

pub(crate) struct MemberSlot {
    pub(crate) id: u64,
    /// Its name in the lab: the configured name, unless another running member has it.
    pub(crate) name: String,
    pub(crate) config: MemberConfig,
    pub(crate) machine: MachineId,
    pub(crate) sockets: ListenSockets,
    /// `None` if it has neither a TLS peer listener nor peer certificates.
    pub(crate) peer_tls: Option<Box<PeerTls>>,
    /// Connections to members with a higher index.
    pub(crate) links: BTreeMap<MemberIndex, Link>,
    /// Host names and addresses, as its machine knew them when it started.
    pub(crate) host_names: BTreeMap<String, String>,
    pub(crate) process: Process,
    /// Process generation. Events for an earlier one are dropped.
    pub(crate) incarnation: u32,
    /// Why it ended.
    pub(crate) exit_reason: String,
    pub(crate) end_state: ProcessState,
    pub(crate) disk: Disk,
    /// Overrides the disk latency. At least the lookahead.
    pub(crate) disk_latency_us: Option<Micros>,
    /// Number of disk operations, which indexes the random latencies.
    pub(crate) disk_ops: u64,
    /// When the last disk operation completes.
    pub(crate) disk_free_us: Micros,
    /// The process started on a corrupt disk and has not reported anything yet.
    pub(crate) started_on_corrupt_disk: bool,
    /// Its disk is permanently lost, so it must not start under this id again.
    pub(crate) disk_is_lost: bool,
    /// Input that arrived while it was paused.
    pub(crate) backlog: Vec<Input>,
    /// When it read its backlog after the last pause, and the calls that had data in it.
    pub(crate) backlog_read_us: Micros,
    pub(crate) backlog_calls: Vec<CallId>,
    pub(crate) facts: RaftState,
    /// The revision of its store at its last applied entry.
    pub(crate) revision: i64,
    pub(crate) trace: ActorTrace,
    /// Number of crashes, which indexes the random crash effects.
    pub(crate) crashes: u64,
    /// It joins a running cluster when it starts without a log.
    pub(crate) joins: bool,
    /// Its latest member list. Empty until it first reports one.
    pub(crate) membership: Vec<MemberInfo>,
    /// The peer URLs of members outside `membership` that have contacted this process, by id.
    pub(crate) remotes: BTreeMap<u64, Vec<String>>,
    pub(crate) cluster_id: u64,
    pub(crate) cluster_version: ClusterVersion,
    /// Members of other clusters whose messages it refused since its start, and when it last
    /// logged that.
    pub(crate) mismatched_peers: BTreeMap<MemberIndex, Micros>,
    /// Path of its data directory on its machine. Empty if none was set.
    pub(crate) data_dir: String,
    /// Changes that programs made to its data directory while it was running.
    pub(crate) open_files: OpenFiles,
    /// The host and process that started it, when a program did.
    pub(crate) owner: Option<HostProcess>,
    /// The owner has been notified that it serves clients.
    pub(crate) is_ready: bool,
    pub(crate) history: crate::data_dir_report::DataHistory,
    /// This process has known a leader.
    pub(crate) is_serving: bool,
    pub(crate) notes: crate::facts::MemberNotes,
}

impl MemberSlot {
    /// Forgets what belonged to the previous process.
    pub(crate) fn begin_incarnation(&mut self) {
        self.incarnation += 1;
        self.process = Process::Running;
        self.disk.clear_failure();
        self.started_on_corrupt_disk = self.disk.is_corrupt();
        self.exit_reason.clear();
        self.backlog.clear();
        self.facts = RaftState::default();
        self.remotes.clear();
        self.mismatched_peers.clear();
        self.is_ready = false;
        self.is_serving = false;
    }

    /// Whether this is its data directory.
    pub(crate) fn uses_data_dir(&self, dir: &DirKey) -> bool {
        self.machine == dir.machine && self.data_dir == dir.path
    }

    /// Whether it is running and has bound this socket.
    pub(crate) fn is_bound_to(&self, machine: MachineId, socket: Socket) -> bool {
        self.machine == machine
            && self.process.is_alive()
            && self.sockets.all().any(|own| own.collides(socket))
    }

    /// The duration of one tick of its Raft.
    pub(crate) fn tick_us(&self) -> Micros {
        Micros::from(self.config.heartbeat_interval_ms) * 1000
    }

    pub(crate) fn process_state(&self) -> ProcessState {
        match self.process {
            Process::Running => ProcessState::Running,
            Process::Paused => ProcessState::Paused,
            Process::Stopped | Process::Crashed => self.end_state,
        }
    }

    /// The port that the lab calls it on, or 0 if it has no client listener.
    pub(crate) fn client_port(&self) -> u16 {
        self.sockets.clients.first().map_or(0, |socket| socket.port)
    }

    pub(crate) fn new(id: u64, config: MemberConfig, client_port: u16) -> Self {
        let peers = config.peer_urls().iter().filter_map(|url| Socket::parse(url));
        let peers = peers.map(|socket| Socket::any(socket.port)).collect();
        MemberSlot {
            id,
            name: config.name.clone(),
            config,
            machine: MachineId::default(),
            sockets: ListenSockets {
                clients: vec![Socket::any(client_port)],
                peers,
                ..ListenSockets::default()
            },
            peer_tls: None,
            links: BTreeMap::new(),
            host_names: BTreeMap::new(),
            process: Process::Stopped,
            incarnation: 0,
            exit_reason: String::new(),
            end_state: ProcessState::Stopped,
            disk: Disk::default(),
            disk_latency_us: None,
            disk_ops: 0,
            disk_free_us: 0,
            started_on_corrupt_disk: false,
            disk_is_lost: false,
            backlog: Vec::new(),
            backlog_read_us: 0,
            backlog_calls: Vec::new(),
            facts: RaftState::default(),
            revision: 0,
            trace: ActorTrace::default(),
            crashes: 0,
            joins: false,
            membership: Vec::new(),
            remotes: BTreeMap::new(),
            cluster_id: 0,
            cluster_version: ClusterVersion::default(),
            mismatched_peers: Default::default(),
            data_dir: String::new(),
            open_files: OpenFiles::default(),
            owner: None,
            is_ready: false,
            history: Default::default(),
            is_serving: false,
            notes: Default::default(),
        }
    }
}

pub(crate) struct HostSlot {
    pub(crate) name: String,
    /// The machine whose loopback it uses: its own or the first host's.
    pub(crate) machine: MachineId,
    /// Its address, if machines have a network.
    pub(crate) address: Option<Ipv4Addr>,
    /// Ports configured for its programs.
    pub(crate) ports: Vec<u16>,
    /// Sockets that its programs opened at run time.
    pub(crate) opened: BTreeSet<Socket>,
    /// `None` if it accepts everything.
    pub(crate) firewall: Option<Firewall>,
    pub(crate) channels: Channels,
    /// The calls that a firewall is dropping, by the host's call number.
    pub(crate) dropped_calls: BTreeMap<u64, DroppedCall>,
    pub(crate) next_wake: Option<Micros>,
    pub(crate) trace: ActorTrace,
    pub(crate) line_calls: LineCalls,
}

impl HostSlot {
    pub(crate) fn new(name: &str) -> Self {
        HostSlot {
            name: name.into(),
            machine: MachineId::default(),
            address: None,
            ports: Vec::new(),
            opened: BTreeSet::new(),
            firewall: None,
            channels: Channels::default(),
            dropped_calls: BTreeMap::new(),
            next_wake: None,
            trace: ActorTrace::default(),
            line_calls: LineCalls::default(),
        }
    }

    /// All sockets that its programs listen on.
    pub(crate) fn listening_sockets(&self) -> impl Iterator<Item = Socket> {
        self.ports.iter().map(|port| Socket::any(*port)).chain(self.opened.iter().copied())
    }

    /// The listening socket that accepts calls to `called`.
    pub(crate) fn listener(&self, called: Socket) -> Option<Socket> {
        self.listening_sockets().find(|own| own.hears(called))
    }

    /// Records that a program opened or closed a listener.
    pub(crate) fn set_listening(&mut self, at: Socket, is_open: bool) {
        if is_open {
            self.opened.insert(at)
        } else {
            self.opened.remove(&at)
        };
    }
}

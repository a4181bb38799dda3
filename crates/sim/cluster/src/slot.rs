//! What the world keeps of each actor.

use frame::{CallView, Outcome, Role};
use member::{ClusterVersion, DiskFile, Input, MemberConfig, MemberInfo};

use core::net::Ipv4Addr;
use std::collections::{BTreeMap, BTreeSet};

use crate::Micros;
use crate::PeerTls;
use crate::data_dirs::Folder;
use crate::disk::Disk;
use crate::peer_tls::Link;
use crate::trace::ActorTrace;
use actor::Socket;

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

/// What a member's traces said last.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Facts {
    pub role: Role,
    pub term: u64,
    /// Id of the leader it knows, 0 for none.
    pub leader: u64,
    /// Of its log.
    pub last_index: u64,
    pub commit: u64,
    pub applied: u64,
}

/// Where a member listens on its machine.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Listens {
    pub(crate) clients: Vec<Socket>,
    /// For HTTP alone (`--listen-metrics-urls`).
    pub(crate) metrics: Vec<Socket>,
    pub(crate) peers: Vec<Socket>,
}

impl Listens {
    pub(crate) fn all(&self) -> impl Iterator<Item = &Socket> {
        self.clients.iter().chain(&self.metrics).chain(&self.peers)
    }
}

pub(crate) struct MemberSlot {
    pub(crate) id: u64,
    /// As the lab calls it: its own name, unless another that runs has the same.
    pub(crate) name: String,
    pub(crate) config: MemberConfig,
    /// The machine that it runs on: the position of its host.
    pub(crate) machine: u16,
    pub(crate) listens: Listens,
    /// None for one that neither listens for its peers with TLS nor has certificates for them.
    pub(crate) peer_tls: Option<Box<PeerTls>>,
    /// Connections with members of later places.
    pub(crate) links: BTreeMap<u16, Link>,
    /// Names of machines with their addresses, as its own machine knew them when it started.
    pub(crate) names: BTreeMap<String, String>,
    pub(crate) process: Process,
    /// Counts its processes: what was meant for an earlier one is void.
    pub(crate) incarnation: u32,
    /// Why it ended.
    pub(crate) reason: String,
    pub(crate) disk: Disk,
    /// A disk of its own pace; at least the lookahead.
    pub(crate) disk_latency_us: Option<Micros>,
    /// Operations so far: position in the stream of latencies.
    pub(crate) disk_ops: u64,
    /// When the last of them is done.
    pub(crate) disk_free_us: Micros,
    /// The process began over a rotten disk and has not said anything.
    pub(crate) over_rot: bool,
    /// Its disk is gone for good, and nobody may start as who it was.
    pub(crate) disk_is_lost: bool,
    /// What arrived while it was paused.
    pub(crate) backlog: Vec<Input>,
    pub(crate) facts: Facts,
    pub(crate) trace: ActorTrace,
    /// Crashes so far: position in the stream of crash chances.
    pub(crate) crashes: u64,
    /// It joins a running cluster when it starts without a log.
    pub(crate) joins: bool,
    /// The members as this one knew them last; empty before its first word.
    pub(crate) membership: Vec<MemberInfo>,
    /// The peer URLs of members outside `membership` that have contacted this process, by id.
    pub(crate) remotes: BTreeMap<u64, Vec<String>>,
    pub(crate) cluster_id: u64,
    pub(crate) cluster_version: ClusterVersion,
    /// Members of other clusters whose messages it refused since its start.
    pub(crate) strangers: std::collections::BTreeSet<u16>,
    /// Path of its data directory on its machine; empty for one that nobody named.
    pub(crate) data_dir: String,
    /// What a program put into its data directory while it ran.
    pub(crate) next_files: Option<Vec<DiskFile>>,
    /// The host and process that started it, when a program did.
    pub(crate) owner: Option<(u16, u64)>,
    /// That program knows that it serves clients.
    pub(crate) is_ready: bool,
}

impl MemberSlot {
    /// That is its data directory.
    pub(crate) fn uses(&self, (machine, path): &Folder) -> bool {
        self.machine == *machine && self.data_dir == *path
    }

    /// Nobody else can listen there while it runs.
    pub(crate) fn occupies(&self, machine: u16, socket: Socket) -> bool {
        self.machine == machine
            && self.process.is_alive()
            && self.listens.all().any(|own| own.collides(socket))
    }

    /// Where the lab calls it; 0 if it listens for no client.
    pub(crate) fn client_port(&self) -> u16 {
        self.listens.clients.first().map_or(0, |socket| socket.port)
    }

    pub(crate) fn new(id: u64, config: MemberConfig, client_port: u16) -> Self {
        let peers = config.peer_urls().iter().filter_map(|url| Socket::parse(url));
        let peers = peers.map(|socket| Socket::any(socket.port)).collect();
        MemberSlot {
            id,
            name: config.name.clone(),
            config,
            machine: 0,
            listens: Listens {
                clients: vec![Socket::any(client_port)],
                peers,
                ..Listens::default()
            },
            peer_tls: None,
            links: BTreeMap::new(),
            names: BTreeMap::new(),
            process: Process::Stopped,
            incarnation: 0,
            reason: String::new(),
            disk: Disk::default(),
            disk_latency_us: None,
            disk_ops: 0,
            disk_free_us: 0,
            over_rot: false,
            disk_is_lost: false,
            backlog: Vec::new(),
            facts: Facts::default(),
            trace: ActorTrace::default(),
            crashes: 0,
            joins: false,
            membership: Vec::new(),
            remotes: BTreeMap::new(),
            cluster_id: 0,
            cluster_version: ClusterVersion::default(),
            strangers: Default::default(),
            data_dir: String::new(),
            next_files: None,
            owner: None,
            is_ready: false,
        }
    }
}

/// `/http`, as [`CallView`] names it.
const HTTP_METHOD: &str = "http";

pub(crate) struct HostSlot {
    pub(crate) name: String,
    /// The machine whose loopback it shares: its own position, or that of the first host.
    pub(crate) machine: u16,
    /// In the network of machines, if there is one.
    pub(crate) address: Option<Ipv4Addr>,
    /// Where its own programs listen.
    pub(crate) ports: Vec<u16>,
    /// Where its programs have begun to listen.
    pub(crate) opened: BTreeSet<Socket>,
    pub(crate) next_wake: Option<Micros>,
    pub(crate) trace: ActorTrace,
    /// Number and view of the newest call that a program on this host made.
    pub(crate) last_call: Option<(u64, CallView)>,
}

impl HostSlot {
    pub(crate) fn new(name: &str) -> Self {
        HostSlot {
            name: name.into(),
            machine: 0,
            address: None,
            ports: Vec::new(),
            opened: BTreeSet::new(),
            next_wake: None,
            trace: ActorTrace::default(),
            last_call: None,
        }
    }

    /// Where its programs listen.
    pub(crate) fn listens(&self) -> impl Iterator<Item = Socket> {
        self.ports.iter().map(|port| Socket::any(*port)).chain(self.opened.iter().copied())
    }

    /// Where the one listens who hears calls to that.
    pub(crate) fn listener(&self, called: Socket) -> Option<Socket> {
        self.listens().find(|own| own.hears(called))
    }

    /// One of its programs has begun to listen there, or does so no more.
    pub(crate) fn listen(&mut self, at: Socket, is_open: bool) {
        match is_open {
            true => self.opened.insert(at),
            false => self.opened.remove(&at),
        };
    }

    pub(crate) fn called(&mut self, time: Micros, call: u64, endpoint: &str, method: &str) {
        let (last, view) = self.last_call.get_or_insert_default();
        // The room of the call before: a load makes thousands of them.
        let CallView { method: mut name, endpoint: mut address, .. } = std::mem::take(view);
        name.clear();
        name.push_str(method.rsplit('/').next().unwrap_or(method));
        address.clear();
        address.push_str(endpoint);
        *last = call;
        *view = CallView { method: name, endpoint: address, sent_us: time, ..CallView::default() };
    }

    /// The newest call ended; `reason` says why unless it went well.
    pub(crate) fn call_ended(&mut self, time: Micros, call: u64, outcome: Outcome, reason: &str) {
        let Some((last, view)) = &mut self.last_call else { return };
        if *last == call && view.outcome == Outcome::Open {
            view.outcome = outcome;
            view.reason = reason.to_string();
            view.took_us = time - view.sent_us;
        }
    }

    /// The newest call's answer begins with etcd's header, if it is one of API version 3.
    pub(crate) fn call_revised(&mut self, call: u64, reply: &[u8]) {
        let Some((last, view)) = &mut self.last_call else { return };
        if *last == call && view.method != HTTP_METHOD {
            view.revision = proto::revision_of(reply).unwrap_or(0);
        }
    }
}

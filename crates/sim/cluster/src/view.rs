//! A read-only view of the world for frames.

use core::net::Ipv4Addr;

use member::{MemberInfo, MemberStatus};
use primitives::{MessageKind, Role, Status};
use world_view::{Flight, Frame, LinkView, LogCell, MemberView, PeerView};

use crate::flights::FlightRecord;
use crate::slot::{MemberSlot, Process, RaftState};
use crate::{ActorId, MemberIndex, Micros, World};

/// Maximum event log lines and flights in a frame.
pub(crate) const LOG_LINES_MAX: usize = 60;
const FLIGHTS_MAX: usize = 96;

impl World {
    /// The world's part of a frame. `statuses` are the members' own reports, by index. `linger_us`
    /// is how long delivered messages stay in the diagram.
    pub fn view(&self, statuses: &[MemberStatus], linger_us: Micros) -> Frame {
        let mut flights: Vec<Flight> = self
            .flights
            .visible(self.now(), linger_us)
            .map(|(id, record)| self.flight_view(*id, record))
            .collect();
        if flights.len() > FLIGHTS_MAX {
            flights.drain(..flights.len() - FLIGHTS_MAX);
        }
        Frame {
            time_us: self.now(),
            seed: self.options.seed,
            events: self.events(),
            violations: self.violations().to_vec(),
            losses: self.losses().to_vec(),
            checkers: self.checkers.property_names(),
            members: MemberIndex::of(statuses).map(|at| self.member_view(at, statuses)).collect(),
            links: self.link_views(),
            flights,
            log: self.log.tail(LOG_LINES_MAX),
            ..Frame::default()
        }
    }

    /// Whether any peer or client message other than a heartbeat is in flight.
    pub fn has_traffic(&self) -> bool {
        self.flights.has_traffic(self.now())
    }

    /// The newest call that a command line on this host made.
    pub fn last_call(&self, host: u16) -> Option<world_view::CallView> {
        self.hosts[usize::from(host)].line_calls.newest().cloned()
    }

    /// The newest call that the recent command line `exec` made, on any host.
    pub fn last_call_of_line(&self, exec: u64) -> Option<world_view::CallView> {
        self.hosts.iter().find_map(|host| host.line_calls.for_line(exec)).cloned()
    }

    /// A machine's address, if it has one.
    pub fn address(&self, host: u16) -> Option<Ipv4Addr> {
        self.hosts[usize::from(host)].address
    }

    /// Name of an actor.
    pub fn name(&self, actor: ActorId) -> &str {
        match actor {
            ActorId::Member(at) => &self.members[usize::from(at)].name,
            ActorId::Host(at) => &self.hosts[usize::from(at)].name,
        }
    }

    /// The version that a member reports.
    pub fn release(&self, actor: u16) -> String {
        self.members[usize::from(actor)].config.version()
    }

    /// The newest lines of the event log, oldest first.
    pub fn log_tail(&self, count: usize) -> Vec<world_view::LogLine> {
        self.log.tail(count)
    }

    pub fn member_count(&self) -> usize {
        self.members.len()
    }

    /// A member's raft state according to its latest traces.
    pub fn facts(&self, actor: u16) -> RaftState {
        self.members[usize::from(actor)].facts
    }

    pub fn process(&self, actor: u16) -> Process {
        self.members[usize::from(actor)].process
    }

    /// The live leader with the highest term.
    pub fn leader(&self) -> Option<u16> {
        self.leader_among(|_| true).map(|leader| leader.0)
    }

    /// The leader among the selected members. A restored member may lead a separate cluster.
    fn leader_among(&self, is_one: impl Fn(&MemberSlot) -> bool) -> Option<MemberIndex> {
        MemberIndex::of(&self.members)
            .filter(|at| is_one(&self.members[*at]))
            .filter(|at| self.members[*at].process.is_alive())
            .filter(|at| self.members[*at].facts.role == primitives::Role::Leader)
            .max_by_key(|at| self.members[*at].facts.term)
    }

    /// The member that answers a look: the leader or, without one, the member with the highest
    /// applied index. Only those that `can_answer` count.
    pub fn best_informed(&self, can_answer: impl Fn(u16) -> bool) -> Option<u16> {
        let leader = self.leader().filter(|leader| can_answer(*leader));
        let applied = |at: &u16| (self.facts(*at).applied, u16::MAX - at);
        let all = 0..self.members.len() as u16;
        leader.or_else(|| all.filter(|at| can_answer(*at)).max_by_key(applied))
    }

    /// This member's latest member list. Empty until it first reports one.
    pub fn membership(&self, actor: u16) -> &[MemberInfo] {
        &self.members[usize::from(actor)].membership
    }

    /// A member's id; 0 for one that has not joined yet.
    pub fn member_id(&self, actor: u16) -> u64 {
        self.members[usize::from(actor)].id
    }

    /// Why a member's process ended last; empty while it runs.
    pub fn end_reason(&self, actor: u16) -> &str {
        &self.members[usize::from(actor)].exit_reason
    }

    /// Whether it would answer /health: it runs, knows a running leader of its term and has applied
    /// all that this leader has committed.
    pub fn is_healthy(&self, actor: u16) -> bool {
        let facts = self.facts(actor);
        let cluster_id = self.members[usize::from(actor)].cluster_id;
        let leader = self.leader_among(|slot| slot.cluster_id == cluster_id);
        let Some(leader) = leader else { return false };
        let leads = self.members[leader].facts;
        self.process(actor) == Process::Running
            && facts.leader == self.members[leader].id
            && facts.term == leads.term
            && facts.applied >= leads.commit
    }

    /// The client port for a `lab wait` target: a URL, a member, or a name such as `m4` that may
    /// not have started yet.
    ///
    /// # Errors
    /// The command's one-line error.
    pub fn port_by_target(&self, target: &str) -> Result<u16, String> {
        if let Some((_, port)) = target.trim_end_matches('/').rsplit_once(':') {
            return port.parse().map_err(|_| format!("no port in '{target}'"));
        }
        if let Ok(member) = self.member_named(target) {
            return Ok(self.members[usize::from(member)].client_port());
        }
        let number = target.strip_prefix('m').and_then(|number| number.parse::<u16>().ok());
        match number {
            Some(number @ 1..=6) => Ok(default_client_port(number)),
            _ => Err(format!("no member named '{target}'")),
        }
    }

    #[cold]
    pub(crate) fn status_text(&self) -> String {
        let mut text = String::new();
        for (at, slot) in MemberIndex::all().zip(&self.members) {
            let facts = slot.facts;
            let state = process_status(slot.process).as_str();
            let why = match self.end_reason(at.0) {
                reason if slot.process.is_alive() || reason.is_empty() => String::new(),
                reason => format!("  ({reason})"),
            };
            text += &format!(
                "{}  {state:<8} {:<13} term {} commit {} applied {}  {}{why}\n",
                slot.name,
                if slot.process.is_alive() { facts.role.as_str() } else { "-" },
                facts.term,
                facts.commit,
                facts.applied,
                self.endpoint(at),
            );
        }
        let mut cuts = self.describe_cut_links();
        cuts.extend(self.blackhole_links().map(|link| format!("{}>{}", link.from, link.to)));
        let cuts = if cuts.is_empty() { "none".to_string() } else { cuts.join(" ") };
        text += &format!("cut links: {cuts}\n");
        text += &self.format_distances();
        text += &self.format_external_clients();
        text += &format!("time: {} ms\n", self.now() / 1000);
        text
    }

    /// The blocked links between members or, if machines have addresses, between machines.
    fn describe_cut_links(&self) -> Vec<String> {
        let (count, actor): (usize, fn(u16) -> ActorId) = if self.has_network() {
            (self.hosts.len(), ActorId::Host)
        } else {
            (self.members.len(), ActorId::Member)
        };
        let count = count as u16;
        let pairs = (0..count).flat_map(|from| (0..count).map(move |to| (actor(from), actor(to))));
        let members_on = |host: ActorId| {
            let hosted = MemberIndex::all()
                .zip(&self.members)
                .filter(move |(_, slot)| slot.machine.actor() == host);
            hosted.map(|(at, _)| ActorId::from(at))
        };
        let is_filtered = |from, to| {
            members_on(from)
                .any(|from| members_on(to).any(|to| self.network.filter(from, to).is_cut()))
        };
        let cut =
            pairs.filter(|(from, to)| self.network.is_cut(*from, *to) || is_filtered(*from, *to));
        cut.map(|(from, to)| format!("{}>{}", self.name(from), self.name(to))).collect()
    }

    fn endpoint(&self, actor: MemberIndex) -> String {
        let slot = &self.members[actor];
        let host = self.hosts.get(usize::from(slot.machine.host)).and_then(|host| host.address);
        format!("{}:{}", host.unwrap_or(Ipv4Addr::LOCALHOST), slot.client_port())
    }

    /// The status of a member when its process ended. Its last report is older if it ran in a
    /// worker, which reports only for frames.
    #[cold]
    fn final_status(&self, at: MemberIndex, statuses: &[MemberStatus]) -> MemberStatus {
        let slot = &self.members[at];
        let state = self.member_state(at, self.now());
        let peers = || {
            self.members
                .iter()
                .zip(statuses)
                .filter(|it| it.0.cluster_id == slot.cluster_id)
                .map(|it| it.1)
        };
        let cell = |index| {
            let term = state.term_at(index)?;
            let known =
                peers().flat_map(|it| &it.cells).find(|it| (it.index, it.term) == (index, term));
            Some(member::StatusCell {
                index,
                term,
                label: known.map(|it| it.label.clone()).unwrap_or_default(),
            })
        };

        let mut status = statuses[at].clone();
        let RaftState { term, commit, applied, last_index, .. } = slot.facts;
        if (status.term, status.commit, status.last_index) == (term, commit, last_index)
            || term == 0
        {
            return status;
        }
        let first_index = (last_index + 1).saturating_sub(primitives::LOG_CELLS_MAX as u64);
        status.cells = (first_index..=last_index).filter_map(cell).collect();
        status.keys =
            peers().find(|it| it.revision == slot.revision).map_or(status.keys, |it| it.keys);
        MemberStatus {
            term,
            commit,
            applied,
            last_index,
            revision: slot.revision,
            vote: state.vote,
            ..status
        }
    }

    fn member_view(&self, at: MemberIndex, statuses: &[MemberStatus]) -> MemberView {
        let final_status =
            (!self.members[at].process.is_alive()).then(|| self.final_status(at, statuses));
        let status_now = final_status.as_ref().unwrap_or(&statuses[at]);
        let slot = &self.members[at];
        let name = |id: u64| {
            // Members that were restored with the same flags have the same id.
            let found = [slot].into_iter().chain(&self.members).find(|it| it.id == id && id != 0);
            found.map(|slot| slot.name.clone()).unwrap_or_default()
        };
        let names = |ids: &[u64]| ids.iter().map(|id| name(*id)).collect();
        let cells = status_now.cells.iter().map(|cell| LogCell {
            index: cell.index,
            term: cell.term,
            label: cell.label.clone(),
        });
        MemberView {
            name: slot.name.clone(),
            id: slot.id,
            cluster_id: slot.cluster_id,
            peers: peer_views(&slot.membership),
            // An ended process has no role.
            role: if slot.process.is_alive() { status_now.role } else { Role::Follower },
            status: process_status(slot.process),
            reason: slot.exit_reason.clone(),
            term: status_now.term,
            vote: name(status_now.vote),
            leader: name(status_now.leader),
            commit: status_now.commit,
            applied: status_now.applied,
            last_index: status_now.last_index,
            revision: status_now.revision,
            keys: status_now.keys,
            election_elapsed_ticks: status_now.election_elapsed_ticks,
            election_timeout_ticks: status_now.election_timeout_ticks,
            votes_granted: names(&status_now.votes_granted),
            votes_refused: names(&status_now.votes_refused),
            matches: status_now.matches.iter().map(|(id, index)| (name(*id), *index)).collect(),
            cells: cells.collect(),
            machine: if self.has_network() {
                self.hosts[usize::from(slot.machine.host)].name.clone()
            } else {
                String::new()
            },
            version: slot.config.version(),
            client_endpoint: self.endpoint(at),
            client_urls: slot.config.advertise_client_urls.clone(),
            peer_url: slot.config.peer_urls().first().cloned().unwrap_or_default(),
            disk_bytes: slot.disk.used_bytes(),
            disk_unsynced_bytes: slot.disk.unsynced_bytes(),
            zone: self.zone_of(at).into(),
        }
    }

    pub(crate) fn link_views(&self) -> Vec<LinkView> {
        self.member_links()
            .map(|(from, to)| {
                let lock = self.link_tls_state(from, to);
                let from = ActorId::from(from);
                let to = ActorId::from(to);
                LinkView {
                    lock,
                    from: self.name(from).to_string(),
                    to: self.name(to).to_string(),
                    cut: self.network.is_cut(from, to),
                    latency_ms: self.network.latency(from, to).map(|it| (it / 1000) as u32),
                }
            })
            .collect()
    }

    fn flight_view(&self, id: u64, record: &FlightRecord) -> Flight {
        let label = &record.label;
        Flight {
            id,
            from: self.name(record.from).to_string(),
            to: self.name(record.to).to_string(),
            kind: label.kind,
            entries: label.entries,
            rejected: label.rejected,
            term: label.term,
            text: describe_flight(record),
            sent_us: record.sent_us,
            arrives_us: record.dropped_us.unwrap_or(record.arrives_us),
            lost: record.lost || record.dropped_us.is_some(),
            log_position: (label.index, label.log_term),
            dropped_percent: record.dropped_us.map(|it| {
                (it.saturating_sub(record.sent_us) * 100 / (record.arrives_us - record.sent_us))
                    as u8
            }),
        }
    }
}

pub(crate) fn process_status(process: Process) -> Status {
    match process {
        Process::Running => Status::Running,
        Process::Paused => Status::Paused,
        Process::Stopped => Status::Stopped,
        Process::Crashed => Status::Crashed,
    }
}

fn peer_views(members: &[MemberInfo]) -> Vec<PeerView> {
    let peer = |m: &MemberInfo| PeerView { id: m.id, name: m.name.clone(), learner: m.is_learner };
    let mut peers: Vec<PeerView> = members.iter().map(peer).collect();
    primitives::sort_by(&mut peers, |one, other| one.id.cmp(&other.id));
    peers
}

/// etcd's name of the message and its fields, for the inspector.
fn describe_flight(record: &FlightRecord) -> String {
    let label = &record.label;
    let name = match label.kind {
        MessageKind::PreVote => "MsgPreVote",
        MessageKind::PreVoteReply => "MsgPreVoteResp",
        MessageKind::Vote => "MsgVote",
        MessageKind::VoteReply => "MsgVoteResp",
        MessageKind::Append => "MsgApp",
        MessageKind::AppendReply => "MsgAppResp",
        MessageKind::Heartbeat => "MsgHeartbeat",
        MessageKind::HeartbeatReply => "MsgHeartbeatResp",
        MessageKind::ReadIndex => "MsgReadIndex",
        MessageKind::ReadIndexReply => "MsgReadIndexResp",
        MessageKind::Snapshot => "MsgSnap",
        MessageKind::TimeoutNow => "MsgTimeoutNow",
        MessageKind::Propose => "MsgProp",
        MessageKind::LinkHeartbeat => return "rafthttp link heartbeat".into(),
        MessageKind::Call => return "client request".into(),
        MessageKind::Reply if label.rejected => return "client reply: error".into(),
        MessageKind::Reply => return "client reply".into(),
        MessageKind::Other => "Msg",
    };
    let mut text = format!("{name} term {}", label.term);
    if matches!(label.kind, MessageKind::Append) {
        text += &format!(
            " after index {} (term {}), {} entries, commit {}",
            label.index, label.log_term, label.entries, label.commit
        );
    } else if matches!(label.kind, MessageKind::AppendReply) {
        text += &format!(" index {}", label.index);
    } else if matches!(label.kind, MessageKind::Vote | MessageKind::PreVote) {
        text += &format!(" last index {} (term {})", label.index, label.log_term);
    }
    if label.rejected {
        text += " rejected";
    }
    text
}

/// 2379, 22379, 32379 ... as in the recorded transcripts. From member 7 on, the number wraps around.
pub fn default_client_port(number: u16) -> u16 {
    match number {
        1 => 2379,
        number => number.wrapping_mul(10_000).wrapping_add(2379),
    }
}

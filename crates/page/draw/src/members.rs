//! The membership view: voters, learners and removed members, and the forecast for each change.
//!
//! Forecasts apply the member's own checks, in crate `reconfig`, to the frame. They assume etcd's
//! default flags, and connections that have been stable for five seconds; see [`is_settling`].

use crate::cluster::{Cluster, ConfigRole, clusters, match_index};
use crate::geometry::Point;
use crate::member::{Appearance, draw_portrait, peer_name};
use crate::{Item, Language, format_id, plural, texts};
use frame::{Frame, LogKind, MemberView, Micros, PeerView, Status};
use reconfig::{Connection, Peer, Refusal};

/// The width and height of a card's disc.
pub const DISC_SIZE: f64 = 76.0;
/// etcd's health interval, and a second for the members to connect.
const SETTLE_US: Micros = 6_000_000;
const DEFAULT_ENDPOINT: &str = "127.0.0.1:2379";
/// The certificates with which kubeadm's etcd accepts a client.
const KUBEADM_FLAGS: &str = " --cacert=/etc/kubernetes/pki/etcd/ca.crt \
    --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key";

/// The membership of one cluster.
#[derive(Clone, Debug, PartialEq)]
pub struct Membership {
    /// Those that can work together come first.
    pub voters: Vec<Card>,
    /// How many of the first voters work together; 0 if they are no quorum.
    pub quorum_count: usize,
    pub learners: Vec<Card>,
    pub removed: Vec<String>,
    pub forecasts: Vec<Forecast>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Card {
    /// `None` if the member has never started.
    pub name: Option<String>,
    pub id: String,
    pub disc: Vec<Item>,
    pub note: String,
    pub is_failing: bool,
}

/// A possible change and its effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Forecast {
    pub label: String,
    pub command: String,
    /// The quorum if the change were made.
    pub quorum: String,
    pub outcome: Outcome,
    pub reason: &'static str,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The change succeeds, and the cluster then survives this many failures.
    Survives(usize),
    /// The change succeeds, and the cluster then has no quorum.
    NoQuorum,
    /// etcd answers with an error that contains this text.
    Refused(&'static str),
}

impl Outcome {
    /// The CSS class and the text of its chip.
    pub fn chip(self, language: &Language) -> (&'static str, String) {
        let (class, text, spare) = match self {
            Outcome::Survives(0) => ("warn", texts("survives none"), 0),
            Outcome::Survives(n) => {
                ("good", plural(n as u64, "survives {0} failure", "survives {0} failures"), n)
            }
            Outcome::NoQuorum => ("bad", texts("no quorum"), 0),
            Outcome::Refused(_) => ("bad", texts("refused"), 0),
        };
        (class, language.fill(text, &[&spare]))
    }
}

/// The frame without the members that were removed from their cluster, if there are any.
pub fn without_removed(frame: &Frame) -> Option<Frame> {
    let clusters = clusters(frame);
    let removed: Vec<&String> =
        clusters.iter().flat_map(removed_members).map(|m| &m.name).collect();
    (!removed.is_empty()).then(|| {
        let mut frame = frame.clone();
        frame.members.retain(|member| !removed.contains(&&member.name));
        frame.links.retain(|link| !removed.contains(&&link.from) && !removed.contains(&&link.to));
        frame
    })
}

/// A removed member that has not noticed yet still runs, and stays visible.
fn removed_members<'a>(cluster: &Cluster<'a>) -> impl Iterator<Item = &'a MemberView> {
    let is_gone = |member: &&MemberView| {
        member.status != Status::Running && cluster.config_role(member) == ConfigRole::Removed
    };
    cluster.members.iter().copied().filter(is_gone)
}

/// Whether a member or a link has changed so recently that etcd may not count it yet.
pub fn is_settling(frame: &Frame) -> bool {
    let changes = frame.log.iter().filter(|it| matches!(it.kind, LogKind::Act | LogKind::Fault));
    frame.time_us < changes.map(|line| line.time_us).max().unwrap_or(0) + SETTLE_US
}

/// The membership of each cluster that has reported one.
pub fn memberships(frame: &Frame, has_kubeadm: bool, language: &Language) -> Vec<Membership> {
    let clusters = clusters(frame);
    let known = clusters.iter().filter(|cluster| !cluster.peers.is_empty());
    known.map(|cluster| Context { frame, cluster, has_kubeadm, language }.membership()).collect()
}

struct Context<'a> {
    frame: &'a Frame,
    cluster: &'a Cluster<'a>,
    has_kubeadm: bool,
    language: &'a Language,
}

/// The error's text and an explanation, if etcd refuses a change.
type Check = Result<(), (&'static str, &'static str)>;

impl Context<'_> {
    fn membership(&self) -> Membership {
        let cluster = self.cluster;
        let peers = self.peers_in_order();
        let cards = |is: &dyn Fn(&PeerView) -> bool| -> Vec<Card> {
            peers.iter().filter(|peer| is(peer)).map(|peer| self.card(peer)).collect()
        };
        let mut voters = cards(&|peer| !peer.learner && self.is_connected(peer));
        let quorum_count = if voters.len() >= cluster.quorum() { voters.len() } else { 0 };
        voters.extend(cards(&|peer| !peer.learner && !self.is_connected(peer)));
        Membership {
            voters,
            quorum_count,
            learners: cards(&|peer| peer.learner),
            removed: removed_members(cluster).map(|member| member.name.clone()).collect(),
            forecasts: self.forecasts(&peers),
        }
    }

    /// The order of the diagram.
    fn peers_in_order(&self) -> Vec<&PeerView> {
        let peer = |m: &&MemberView| self.cluster.peers.iter().find(|peer| peer.id == m.id);
        self.cluster.members.iter().filter_map(peer).chain(self.cluster.unstarted_peers()).collect()
    }

    fn name(&self, peer: &PeerView) -> String {
        self.cluster.member(peer.id).map_or_else(|| peer_name(peer), |member| member.name.clone())
    }

    /// Whether it runs and reaches the leader or, without one, the best connected voter.
    fn is_connected(&self, peer: &PeerView) -> bool {
        let cluster = self.cluster;
        let running = cluster.members.iter().copied().filter(|m| cluster.is_running_voter(m));
        let hub =
            cluster.leader_with_quorum().or(running.max_by_key(|m| cluster.reachable_voters(m)));
        cluster.member(peer.id).zip(hub).is_some_and(|(own, hub)| {
            own.status == Status::Running
                && !cluster.is_cut(&own.name, &hub.name)
                && !cluster.is_cut(&hub.name, &own.name)
        })
    }

    fn card(&self, peer: &PeerView) -> Card {
        let member = self.cluster.member(peer.id);
        let leader = self.cluster.leader_with_quorum();
        let behind =
            |member| leader.map_or(0, |it| it.commit.saturating_sub(match_index(it, member)));
        let (note, count) = match member {
            None => (texts("not started"), 0),
            Some(member) if member.status != Status::Running => (texts("not running"), 0),
            Some(_) if !self.is_connected(peer) => (texts("cut off"), 0),
            Some(member) if leader.is_none_or(|it| it.id == member.id) => {
                (texts("last entry {0}"), member.last_index)
            }
            // An entry or two are in flight whenever the cluster is busy.
            Some(member) if behind(member) > 2 => (texts("{0} entries behind"), behind(member)),
            Some(_) => (texts("in sync"), 0),
        };
        let look = match member {
            Some(member) => Appearance::for_member(member, self.cluster),
            None if peer.learner => Appearance::Learner,
            None => Appearance::Unstarted,
        };
        let name = member.map(|member| member.name.clone());
        let label = name.as_deref().unwrap_or(self.language.say("new"));
        let centre = Point { x: DISC_SIZE / 2.0, y: DISC_SIZE / 2.0 };
        Card {
            disc: draw_portrait(label, look, centre, self.language),
            name,
            id: format_id(peer.id),
            note: self.language.fill(note, &[&count]),
            is_failing: !self.is_connected(peer),
        }
    }

    /// Repairs come first, and the removal of working members last.
    fn forecasts(&self, peers: &[&PeerView]) -> Vec<Forecast> {
        let mut all: Vec<Forecast> = peers.iter().filter_map(|peer| self.start(peer)).collect();
        // Without a quorum no change can be committed.
        let Some(leader) = self.cluster.leader_with_quorum() else { return all };
        let removals = |is_connected: bool| {
            let chosen = peers.iter().filter(move |peer| self.is_connected(peer) == is_connected);
            chosen.map(|peer| self.remove(peer))
        };
        all.extend(removals(false));
        all.extend(peers.iter().filter(|it| it.learner).map(|peer| self.promote(peer, leader)));
        all.extend((!leader.version.starts_with("3.3")).then(|| self.add(true, leader)));
        all.push(self.add(false, leader));
        all.extend(removals(true));
        all
    }

    fn start(&self, peer: &PeerView) -> Option<Forecast> {
        let member = self.cluster.member(peer.id)?;
        let command = match member.machine.as_str() {
            _ if !member.can_start() || member.disk_bytes == 0 => return None,
            "" => format!("lab start {}", member.name),
            machine if has_etcd_service(machine, self.frame) => {
                format!("ssh {machine} systemctl start --no-block etcd")
            }
            _ => return None,
        };
        let mut after = self.frame.clone();
        after.members.iter_mut().find(|it| it.name == member.name)?.status = Status::Running;
        let label = self.language.fill("Start {0}", &[&member.name]);
        let reason = texts(match self.cluster.leader_with_quorum() {
            Some(_) => "It catches up from the leader.",
            None => "Once a majority of the voters is connected, they elect a leader.",
        });
        Some(self.forecast(label, command, &after, Ok(()), reason))
    }

    fn remove(&self, peer: &PeerView) -> Forecast {
        let reason = texts(match (peer.learner, self.is_connected(peer)) {
            (true, _) => "A learner does not vote, so the quorum stays the same.",
            (_, false) => "The first step in replacing a member that is gone for good.",
            (_, true) => "It stops, and cannot rejoin with its old data directory.",
        });
        self.forecast(
            self.language.fill("Remove {0}", &[&self.name(peer)]),
            self.etcdctl(&format!("member remove {:x}", peer.id), peer.id),
            &self.with_peers(|peers| peers.retain(|it| it.id != peer.id)),
            reconfig::check_remove(&self.checked_peers(), peer.id).map_err(explain),
            reason,
        )
    }

    fn promote(&self, peer: &PeerView, leader: &MemberView) -> Forecast {
        let matched = self.cluster.member(peer.id).map_or(0, |it| match_index(leader, it));
        let check = if !reconfig::is_caught_up(matched, leader.last_index) {
            let reason = texts("etcd promotes only a learner that is in sync with the leader.");
            Err(("in sync with leader", reason))
        } else if !reconfig::is_ready_to_promote(&self.checked_peers(), peer.id) {
            Err(explain(Refusal::NotEnoughStarted))
        } else {
            Ok(())
        };
        self.forecast(
            self.language.fill("Promote {0}", &[&self.name(peer)]),
            self.etcdctl(&format!("member promote {:x}", peer.id), 0),
            &self
                .with_peers(|peers| peers.iter_mut().for_each(|it| it.learner &= it.id != peer.id)),
            check,
            texts("It becomes a voter, and counts towards the quorum."),
        )
    }

    fn add(&self, learner: bool, leader: &MemberView) -> Forecast {
        let needs_all = leader.version.as_str() < "3.6";
        let mut check =
            reconfig::check_add(&self.checked_peers(), learner, needs_all).map_err(explain);
        let learners = self.cluster.peers.iter().filter(|peer| peer.learner).count();
        if learner && learners >= reconfig::LEARNERS_MAX as usize {
            let reason = texts("By default, etcd allows only one learner at a time.");
            check = check.and(Err(("too many learner members", reason)));
        }
        let [label, reason] = texts(if learner {
            ["Add a learner", "The safe way to grow: it copies the log before it gets a vote."]
        } else {
            ["Add a voter", "It counts as down until you start it."]
        });
        let (name, url) = self.next_member(leader);
        let flag = if learner { " --learner" } else { "" };
        self.forecast(
            self.language.say(label).into(),
            self.etcdctl(&format!("member add {name} --peer-urls={url}{flag}"), 0),
            &self.with_peers(|peers| {
                peers.push(PeerView { id: u64::MAX, learner, name: String::new() })
            }),
            check,
            reason,
        )
    }

    /// A name and a peer URL that no member has, or placeholders if every machine has a member.
    fn next_member(&self, leader: &MemberView) -> (String, String) {
        let unstarted = self.cluster.unstarted_peers().count();
        let scheme = leader.peer_url.split(':').next().unwrap_or_default();
        if leader.machine.is_empty() {
            let number = (self.frame.members.len() + unstarted + 1) as u16;
            let port = number.wrapping_mul(10_000).wrapping_add(2380);
            return (format!("m{number}"), format!("{scheme}://127.0.0.1:{port}"));
        }
        let is_used = |name: &String| {
            let mut members = self.cluster.peers.iter().filter_map(|it| self.cluster.member(it.id));
            members.any(|member| member.machine == *name)
        };
        // The first machine has the terminal, and is usually a workstation.
        let machines = self.frame.hosts.iter().skip(1).filter(|host| !host.name.contains(':'));
        let free = machines.filter(|host| !is_used(&host.name)).nth(unstarted);
        let (name, address) = free.map_or(("NAME", "ADDRESS"), |it| (&it.name, &it.address));
        (name.into(), format!("{scheme}://{address}:2380"))
    }

    /// A command that reaches a connected voter other than `avoided`. On machines, the endpoints and
    /// certificates are up to the user's environment, with which a flag would conflict.
    fn etcdctl(&self, arguments: &str, avoided: u64) -> String {
        let can_answer =
            |peer: &&PeerView| !peer.learner && peer.id != avoided && self.is_connected(peer);
        let peers = self.peers_in_order().into_iter().filter(can_answer);
        let asked = peers.filter_map(|peer| self.cluster.member(peer.id)).next();
        let api = if self.frame.profile == "3.3" { "ETCDCTL_API=3 " } else { "" };
        let flags = match asked {
            Some(it) if self.has_kubeadm => {
                format!(" --endpoints=https://{}{KUBEADM_FLAGS}", it.client_endpoint)
            }
            Some(it) if it.machine.is_empty() && it.client_endpoint != DEFAULT_ENDPOINT => {
                format!(" --endpoints={}", it.client_endpoint)
            }
            _ => String::new(),
        };
        format!("{api}etcdctl {arguments}{flags}")
    }

    fn checked_peers(&self) -> Vec<Peer> {
        let peer = |peer: &PeerView| Peer {
            id: peer.id,
            is_learner: peer.learner,
            is_started: !peer.name.is_empty(),
            connection: if self.is_connected(peer) {
                Connection::Stable
            } else {
                Connection::Inactive
            },
        };
        self.cluster.peers.iter().map(peer).collect()
    }

    /// The frame after a change of this cluster's member list.
    fn with_peers(&self, change: impl Fn(&mut Vec<PeerView>)) -> Frame {
        let mut after = self.frame.clone();
        let mut peers = self.cluster.peers.to_vec();
        change(&mut peers);
        let own = after.members.iter_mut().filter(|member| member.cluster_id == self.cluster.id);
        own.for_each(|member| member.peers.clone_from(&peers));
        after
    }

    fn forecast(
        &self,
        label: String,
        command: String,
        after: &Frame,
        check: Check,
        reason: &'static str,
    ) -> Forecast {
        let clusters = clusters(after);
        let cluster = clusters.iter().find(|it| it.id == self.cluster.id).unwrap_or(self.cluster);
        let is_empty = cluster.peers.iter().all(|peer| peer.learner);
        let (up, voters) = if is_empty {
            (0, 0)
        } else {
            (cluster.available_voters(), cluster.voter_names().len())
        };
        let needed = voters / 2 + 1;
        let (outcome, reason) = match check {
            Err((error, reason)) => (Outcome::Refused(error), reason),
            Ok(()) => (up.checked_sub(needed).map_or(Outcome::NoQuorum, Outcome::Survives), reason),
        };
        let quorum = self.language.fill("{0} of {1} up, {2} needed", &[&up, &voters, &needed]);
        Forecast { label, command, quorum, outcome, reason: self.language.say(reason) }
    }
}

fn explain(refusal: Refusal) -> (&'static str, &'static str) {
    match refusal {
        Refusal::NotEnoughStarted => (
            "not enough started members",
            texts("Too few voters would be left that have ever started."),
        ),
        Refusal::Unhealthy => (
            "unhealthy cluster",
            texts(
                "Too few voters are connected, so etcd answers \u{201c}unhealthy cluster\u{201d}.",
            ),
        ),
    }
}

/// Whether systemd can start etcd on a machine. The kubelet restarts a static pod by itself.
pub fn has_etcd_service(machine: &str, frame: &Frame) -> bool {
    let hosts = frame.hosts.iter().filter(|host| host.name == machine);
    hosts.flat_map(|host| &host.services).any(|(unit, _)| unit == "etcd.service")
}

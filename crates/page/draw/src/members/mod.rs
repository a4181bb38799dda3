//! The membership view: voters, learners and removed members, the changes on offer, and the next step
//! of the journey that the cluster is on.

mod commands;
mod entry;
mod forecasts;
mod journey;
pub mod trial;
mod zones;

use primitives::{Language, Micros, Status, texts};
use timeline::facts::Facts;
pub use timeline::membership::Report;
use world_view::{Frame, LogKind, MemberView, PeerView};

use crate::cluster::{Cluster, ConfigRole, clusters, match_index};
use crate::geometry::Point;
use crate::member::{Appearance, draw_portrait, peer_name};
use crate::{Headline, Item, format_id};
pub use commands::{etcdctl_for, exports_endpoints, has_etcd_service};
pub use entry::{ChangeEntry, EntryCopy, EntryStep};
pub use forecasts::{Change, Forecast, Outcome, Seat, Seats};
pub use journey::{Journey, JourneyStep, Progress};
pub use zones::{Zone, Zones, spread_command};

/// The width and height of a card's disc.
pub const DISC_SIZE: f64 = 76.0;
/// etcd's health interval, and a second for the members to connect.
const SETTLE_US: Micros = 6_000_000;

/// The membership of one cluster.
#[derive(Clone, Debug, PartialEq)]
pub struct Membership {
    pub headline: Headline,
    /// In the order of the diagram.
    pub voters: Vec<Card>,
    /// How many voters work together; 0 if they are no quorum.
    pub quorum_count: usize,
    pub seats: Seats,
    pub learners: Vec<Card>,
    pub removed: Vec<String>,
    pub forecasts: Vec<Forecast>,
    pub journey: Journey,
    pub zones: Zones,
    /// The machines whose API servers use it from outside.
    pub control_planes: Vec<String>,
    /// The latest change, if the facts have one.
    pub entry: Option<ChangeEntry>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Card {
    pub name: String,
    pub id: u64,
    pub has_started: bool,
    pub disc: Vec<Item>,
    pub note: String,
    /// Its part of the leader's log.
    pub log_percent: u64,
    pub is_failing: bool,
    /// Empty for none.
    pub zone: String,
    /// Its machine also runs an API server.
    pub is_stacked: bool,
    /// At a step of a change, this takes the place of its log.
    pub entry: Option<EntryCopy>,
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

/// Gives the members that have never run the names with which they were added.
pub fn name_added_members(frame: &mut Frame, report: &Report) {
    for peer in frame.members.iter_mut().flat_map(|member| &mut member.peers) {
        if let Some(added) = report.added.iter().find(|it| it.id == peer.id && peer.name.is_empty())
        {
            peer.name.clone_from(&added.name);
        }
    }
}

/// The seconds until etcd counts the latest change of a member or a link.
pub fn settling_s(frame: &Frame) -> u64 {
    let changes = frame.log.iter().filter(|it| matches!(it.kind, LogKind::Act | LogKind::Fault));
    let settled_us = changes.map(|line| line.time_us).max().unwrap_or(0) + SETTLE_US;
    settled_us.saturating_sub(frame.time_us).div_ceil(1_000_000)
}

/// The membership of each cluster that has reported one.
pub fn memberships(
    frame: &Frame,
    report: &Report,
    facts: &Facts,
    has_kubeadm: bool,
    language: &Language,
) -> Vec<Membership> {
    let clusters = clusters(frame);
    let known = clusters.iter().filter(|cluster| !cluster.peers.is_empty());
    known
        .map(|cluster| {
            Context { frame, report, facts, cluster, has_kubeadm, language }.membership()
        })
        .collect()
}

struct Context<'a> {
    frame: &'a Frame,
    report: &'a Report,
    facts: &'a Facts,
    cluster: &'a Cluster<'a>,
    has_kubeadm: bool,
    language: &'a Language,
}

impl Context<'_> {
    fn membership(&self) -> Membership {
        let peers = self.peers_in_order();
        let cards = |is_learner: bool| -> Vec<Card> {
            peers.iter().filter(|it| it.learner == is_learner).map(|peer| self.card(peer)).collect()
        };
        let seats = self.seats(self.cluster);
        let forecasts = self.forecasts();
        Membership {
            headline: self.headline(&seats),
            voters: cards(false),
            quorum_count: if seats.up >= seats.needed { seats.up } else { 0 },
            learners: cards(true),
            removed: removed_members(self.cluster)
                .map(|member| member.name.clone())
                .filter(|name| peers.iter().all(|it| self.name(it) != *name))
                .collect(),
            journey: self.journey(&seats, &forecasts),
            entry: self.change_entry(),
            zones: self.zones(&seats),
            control_planes: self.separate_control_planes(),
            seats,
            forecasts,
        }
    }

    fn peers_in_order(&self) -> Vec<&PeerView> {
        peers_in_order(self.cluster)
    }

    fn name(&self, peer: &PeerView) -> String {
        let added = self.report.added.iter().find(|it| it.id == peer.id).map(|it| &it.name);
        let started = self.cluster.member(peer.id).map(|member| &member.name);
        started.or(added).cloned().unwrap_or_else(|| peer_name(peer))
    }

    fn is_connected(&self, peer: &PeerView) -> bool {
        is_connected(self.cluster, peer)
    }

    fn card(&self, peer: &PeerView) -> Card {
        let member = self.cluster.member(peer.id);
        let leader = self.cluster.leader_with_quorum();
        let longest = self.cluster.members.iter().map(|it| it.commit).max().unwrap_or(0);
        let has = match (member, leader) {
            (Some(member), _) if is_wiped(member) => 0,
            (Some(member), Some(leader)) if member.id != leader.id && self.is_connected(peer) => {
                match_index(leader, member)
            }
            _ => member.map_or(0, |it| it.last_index),
        };
        // An entry or two are in flight whenever the cluster is busy.
        let is_behind = has + 2 < longest;
        let note = match member {
            None => texts("not started"),
            Some(member) if is_wiped(member) => texts("its data is gone"),
            Some(member) if member.status != Status::Running => texts("not running"),
            Some(_) if !self.is_connected(peer) => texts("cut off"),
            Some(member) if leader.is_none_or(|it| it.id == member.id) => texts("last entry {0}"),
            Some(_) if is_behind => texts("{0} of {1} entries"),
            Some(_) => texts("in sync"),
        };
        let look = match member {
            Some(member) => Appearance::for_member(member, self.cluster),
            None if peer.learner => Appearance::Learner,
            None => Appearance::Unstarted,
        };
        let name = self.name(peer);
        let centre = Point { x: DISC_SIZE / 2.0, y: DISC_SIZE / 2.0 };
        Card {
            disc: draw_portrait(&name, look, centre, self.language),
            name,
            id: peer.id,
            has_started: member.is_some(),
            note: self.language.fill(note, &[&has, &longest]),
            log_percent: if is_behind || has == 0 { 100 * has / longest.max(1) } else { 100 },
            is_failing: !self.is_connected(peer),
            zone: member.map(|it| it.zone.clone()).unwrap_or_default(),
            is_stacked: self.frame.hosts.iter().any(|host| {
                zones::has_api_server(host) && member.is_some_and(|it| it.machine == host.name)
            }),
            entry: None,
        }
    }
}

impl Card {
    /// As `etcdctl member list` prints it.
    pub fn id_text(&self) -> String {
        format_id(self.id)
    }
}

/// The order of the diagram.
fn peers_in_order<'a>(cluster: &Cluster<'a>) -> Vec<&'a PeerView> {
    let peer = |m: &&MemberView| cluster.peers.iter().find(|peer| peer.id == m.id);
    cluster.members.iter().filter_map(peer).chain(cluster.unstarted_peers()).collect()
}

/// Whether it runs and reaches the leader or, without one, the best connected voter.
fn is_connected(cluster: &Cluster, peer: &PeerView) -> bool {
    let running = cluster.members.iter().copied().filter(|m| cluster.is_running_voter(m));
    let hub = cluster.leader_with_quorum().or(running.max_by_key(|m| cluster.reachable_voters(m)));
    cluster.member(peer.id).zip(hub).is_some_and(|(own, hub)| {
        own.status == Status::Running
            && !cluster.is_cut(&own.name, &hub.name)
            && !cluster.is_cut(&hub.name, &own.name)
    })
}

fn is_wiped(member: &MemberView) -> bool {
    member.reason == world_view::MACHINE_LOST_REASON
        || (member.can_start() && member.disk_bytes == 0)
}

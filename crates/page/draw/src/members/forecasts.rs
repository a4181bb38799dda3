//! The changes on offer, and what each would do.
//!
//! Forecasts apply the member's own checks, in crate `reconfig`, to the frame. They assume etcd's
//! default flags, and connections that have been stable for five seconds; see [`super::settling_s`].

use primitives::{Language, Role, Status, plural, texts};
use reconfig::{Connection, Peer, Refusal};
use timeline::facts::FaultKind;
use world_view::{Frame, MemberView, PeerView};

use super::commands::Site;
use super::{Context, is_connected, is_wiped, peers_in_order};
use crate::cluster::{Cluster, clusters, match_index};

/// The id of a member that a forecast adds.
const NEW_ID: u64 = u64::MAX;

/// A possible change and its effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Forecast {
    pub change: Change,
    /// The id of the member that it is about, if that exists already.
    pub subject: Option<u64>,
    /// The name of that member, or of the new one.
    pub name: String,
    pub label: String,
    pub command: String,
    /// The command has placeholders for the user to fill in.
    pub is_template: bool,
    /// etcd refuses it while a connection is less than five seconds old.
    pub needs_stable_links: bool,
    /// The voters after the command. A refusal leaves them as they are.
    pub after: Seats,
    pub outcome: Outcome,
    pub reason: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    Start,
    Resume,
    Heal,
    /// A new cluster from one member's data.
    Recover,
    Promote,
    AddLearner,
    AddVoter,
    /// kubeadm adds, starts and promotes a member in one command.
    Join,
    Kill,
    Stop,
    Destroy,
    Wipe,
    FailZone,
    CutZone,
    Remove,
}

impl Change {
    /// The text of its button on a member, and its full label, with `{0}` for the member.
    pub fn labels(self) -> [&'static str; 2] {
        texts(match self {
            Change::Start => ["Start", "Start {0}"],
            Change::Resume => ["Resume", "Resume {0}"],
            Change::Heal => ["Heal", "Heal the network"],
            Change::Recover => ["Force new cluster", "Force a new cluster from {0}"],
            Change::Promote => ["Promote", "Promote {0}"],
            Change::AddLearner => ["Add a learner", "Add a learner"],
            Change::AddVoter => ["Add a voter", "Add a voter"],
            Change::Join => ["Join", "Join {0}"],
            Change::Kill => ["Kill", "Kill {0}"],
            Change::Stop => ["Stop", "Stop {0}"],
            Change::Destroy => ["Destroy", "Destroy the machine {0}"],
            Change::Wipe => ["Wipe", "Delete the data of {0}"],
            Change::FailZone => ["Fail zone", "Fail zone {0}"],
            Change::CutZone => ["Cut off", "Cut off zone {0}"],
            Change::Remove => ["Remove", "Remove {0}"],
        })
    }

    /// Whether it simulates a failure, rather than being an operator's action.
    pub fn is_fault(self) -> bool {
        matches!(self, Change::Kill | Change::Stop | Change::Destroy | Change::Wipe)
            || self.is_of_zone()
    }

    /// Whether the forecast's `name` is that of a zone.
    pub fn is_of_zone(self) -> bool {
        matches!(self, Change::FailZone | Change::CutZone)
    }
}

/// The voters of a cluster, with those that work together first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Seats {
    pub voters: Vec<Seat>,
    pub up: usize,
    pub needed: usize,
    /// Some voters run, but are cut off from the others.
    pub is_divided: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Seat {
    pub name: String,
    /// The name, short enough for a small disc.
    pub initials: String,
    pub is_up: bool,
}

impl Seats {
    pub fn outcome(&self) -> Outcome {
        self.up.checked_sub(self.needed).map_or(Outcome::NoQuorum, Outcome::Survives)
    }

    pub fn describe(&self, language: &Language) -> String {
        let text = texts(if self.is_divided {
            "{0} of {1} connected, {2} needed"
        } else {
            "{0} of {1} up, {2} needed"
        });
        language.fill(text, &[&self.up, &self.voters.len(), &self.needed])
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The change succeeds, and the cluster then survives this many failures.
    Survives(usize),
    /// The change succeeds, and the cluster then has no quorum.
    NoQuorum,
    /// etcd answers with an error that contains this text.
    Refused(&'static str),
    /// It breaks Raft's assumptions, and its result depends on details that a frame lacks.
    Unsafe,
    /// In its trial, the member did not stay up.
    Fails,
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
            Outcome::Unsafe => ("bad", texts("unsafe"), 0),
            Outcome::Fails => ("bad", texts("fails"), 0),
        };
        (class, language.fill(text, &[&spare]))
    }
}

/// The error's text and an explanation, if etcd refuses a change.
type Check = Result<(), (&'static str, &'static str)>;

impl Context<'_> {
    pub(super) fn seats(&self, cluster: &Cluster) -> Seats {
        let mut voters = Vec::new();
        for is_up in [true, false] {
            for peer in peers_in_order(cluster) {
                if !peer.learner && is_connected(cluster, peer) == is_up {
                    let name = if peer.id == NEW_ID { peer.name.clone() } else { self.name(peer) };
                    let initials =
                        if name.len() <= 3 { name.clone() } else { crate::member::initials(&name) };
                    voters.push(Seat { name, initials, is_up });
                }
            }
        }
        let up = voters.iter().filter(|it| it.is_up).count();
        Seats {
            up,
            is_divided: cluster.members.iter().filter(|it| cluster.is_running_voter(it)).count()
                > up,
            needed: voters.len() / 2 + 1,
            voters,
        }
    }

    fn checked(&self, forecast: Forecast, check: Check) -> Forecast {
        match check {
            Ok(()) => forecast,
            Err((error, reason)) => self.refused(forecast, error, self.language.say(reason).into()),
        }
    }

    fn refused(&self, forecast: Forecast, error: &'static str, reason: String) -> Forecast {
        let after = self.seats(self.cluster);
        Forecast { outcome: Outcome::Refused(error), reason, after, ..forecast }
    }

    /// Repairs come first, and the removal of working members last.
    pub(super) fn forecasts(&self) -> Vec<Forecast> {
        let peers = self.peers_in_order();
        let mut all: Vec<Forecast> = peers.iter().filter_map(|peer| self.start(peer)).collect();
        all.extend(self.heal());
        all.extend(self.recover());
        all.extend(peers.iter().filter_map(|peer| self.fail(peer)));
        all.extend(
            crate::quorum::zone_losses(self.cluster).iter().filter_map(|it| self.fail_zone(it.0)),
        );
        // Without a quorum no change can be committed.
        let Some(leader) = self.cluster.leader_with_quorum() else { return all };
        let removals = |is_connected: bool| {
            let chosen = peers.iter().filter(move |peer| {
                self.is_connected(peer) == is_connected
                    && !self.cluster.member(peer.id).is_some_and(|it| self.serves_terminal(it))
            });
            chosen.map(|peer| self.remove(peer))
        };
        let mut changes = Vec::from_iter(removals(false));
        changes.extend(peers.iter().filter(|it| it.learner).map(|peer| self.promote(peer, leader)));
        changes.extend(self.join());
        changes.extend((!leader.version.starts_with("3.3")).then(|| self.add(true, leader)));
        changes.push(self.add(false, leader));
        changes.extend(removals(true));
        all.extend(changes.into_iter().map(|it| self.check_user(it)));
        all
    }

    fn start(&self, peer: &PeerView) -> Option<Forecast> {
        let name = self.name(peer);
        let member = self.cluster.member(peer.id);
        let has_leader = self.cluster.leader_with_quorum().is_some();
        let (change, command) = match member {
            None => (Change::Start, self.first_start_command(peer)?),
            Some(it) if it.status == Status::Paused => {
                (Change::Resume, format!("lab resume {name}"))
            }
            Some(it) if it.can_start() => (Change::Start, self.start_command(it)?),
            Some(_) => return None,
        };

        let reason = texts(match member {
            Some(it) if is_wiped(it) => {
                "It has forgotten its log and its votes, so it must not return under its old ID. Remove it, and add a new member."
            }

            None if self.site() == Site::Systemd => {
                "The command deletes any old data on its machine. It then copies the log from the leader."
            }
            None if has_leader => {
                "It joins with an empty data directory, and copies the log from the leader."
            }
            _ if has_leader => "It catches up from the leader.",
            _ => "Once a majority of the voters is connected, they elect a leader.",
        });
        let forecast = self.forecast(change, Some(peer), command, reason, |frame| {
            self.set_status(frame, peer, Status::Running)
        });
        Some(if member.is_some_and(is_wiped) {
            Forecast { outcome: Outcome::Unsafe, after: self.seats(self.cluster), ..forecast }
        } else {
            forecast
        })
    }

    fn has_full_disk(&self, member: &MemberView) -> bool {
        self.facts.faults.iter().filter(|it| it.repair.is_none()).any(|it| match it.kind {
            FaultKind::FullDisk { member: at, .. } => self.facts.now.members[at].id == member.id,
            _ => false,
        })
    }

    /// With authentication, etcd refuses a change from a client that has no user and no certificate.
    fn check_user(&self, forecast: Forecast) -> Forecast {
        let mut variables = self.frame.hosts.iter().flat_map(|it| &it.etcdctl_env);
        let has_user = variables.any(|it| ["ETCDCTL_USER", "ETCDCTL_CERT"].contains(&&*it.0));
        if !why::access::is_auth_enabled(self.facts) || has_user || self.site() == Site::Kubeadm {
            return forecast;
        }
        let reason =
            texts("Authentication is on, so export ETCDCTL_USER with root's password first.");
        self.checked(forecast, Err(("user name is empty", reason)))
    }

    /// A firewall may be the cause too, which `lab heal` leaves as it is.
    fn heal(&self) -> Option<Forecast> {
        let has = |is: fn(&FaultKind) -> bool| {
            self.facts.faults.iter().any(|it| it.repair.is_none() && is(&it.kind))
        };
        let is_partition = self.site() == Site::Playground
            || has(|it| matches!(it, FaultKind::Partition { .. }))
                && !has(|it| matches!(it, FaultKind::Firewall { .. }));
        let is_cut = is_partition && self.frame.links.iter().any(|it| it.cut);
        let reason = texts("All members reach each other again.");
        let heal = |frame: &mut Frame| frame.links.iter_mut().for_each(|link| link.cut = false);
        is_cut.then(|| self.forecast(Change::Heal, None, "lab heal".into(), reason, heal))
    }

    /// Only once all but a minority have stopped. Members behind a partition would go on as a second
    /// cluster.
    fn recover(&self) -> Option<Forecast> {
        let cluster = self.cluster;
        let is_alive = |it: &&&MemberView| matches!(it.status, Status::Running | Status::Paused);
        let is_voter =
            |it: &&&MemberView| cluster.peers.iter().any(|peer| peer.id == it.id && !peer.learner);
        let alive = cluster.members.iter().filter(is_alive).filter(is_voter).count();
        let running = cluster.members.iter().filter(|it| cluster.is_running_voter(it));
        let best =
            running.rev().max_by_key(|it| (it.cells.last().map(|cell| cell.term), it.last_index));
        let best = best.filter(|_| alive < cluster.quorum())?;
        let peer = cluster.peers.iter().find(|peer| peer.id == best.id)?;
        let reason = texts(
            "--force-new-cluster is the last resort, if the others are gone for good. It drops them from the member list, and any write that only they had is lost.",
        );
        let keep = |frame: &mut Frame| {
            self.change_peers(frame, |peers| peers.retain(|it| it.id == peer.id))
        };
        Some(self.forecast(Change::Recover, Some(peer), self.recover_command(best)?, reason, keep))
    }

    fn fail(&self, peer: &PeerView) -> Option<Forecast> {
        let member = self.cluster.member(peer.id)?;
        let (change, command) = self.fault_command(member)?;
        let reason = texts(match change {
            Change::Wipe => "It stays in the member list, but can only be replaced.",
            _ if peer.learner => "A learner does not vote, so the quorum stays the same.",
            Change::Destroy if self.card(peer).is_stacked => {
                "Its API server and its member are lost together. The member still counts for the quorum."
            }
            Change::Destroy => {
                "An empty machine takes its name. Its member still counts for the quorum."
            }
            _ => "A failed member stays in the member list, and still counts for the quorum.",
        });
        Some(self.forecast(change, Some(peer), command, reason, |frame| {
            self.set_status(frame, peer, Status::Stopped)
        }))
    }

    fn remove(&self, peer: &PeerView) -> Forecast {
        let reason = texts(match (peer.learner, self.is_connected(peer)) {
            (true, _) => "A learner does not vote, so the quorum stays the same.",
            (_, false) => "The first step in replacing a member that is gone for good.",
            (_, true) => "It stops, and cannot rejoin with its old data directory.",
        });
        let command = self.etcdctl(&format!("member remove {:x}", peer.id), peer.id);
        let remove = |frame: &mut Frame| {
            self.change_peers(frame, |peers| peers.retain(|it| it.id != peer.id))
        };
        let forecast = self.forecast(Change::Remove, Some(peer), command, reason, remove);
        let check = reconfig::check_remove(&self.checked_peers(), peer.id).map_err(explain);
        let needs_stable_links = !peer.learner
            && self
                .cluster
                .member(peer.id)
                .is_some_and(|it| !matches!(it.status, Status::Stopped | Status::Crashed));
        self.checked(Forecast { needs_stable_links, ..forecast }, check)
    }

    fn promote(&self, peer: &PeerView, leader: &MemberView) -> Forecast {
        let command = self.etcdctl(&format!("member promote {:x}", peer.id), 0);
        let reason = texts("It becomes a voter, and counts towards the quorum.");
        let promote = |frame: &mut Frame| {
            self.change_peers(frame, |peers| {
                peers.iter_mut().for_each(|it| it.learner &= it.id != peer.id)
            });
        };
        let forecast = self.forecast(Change::Promote, Some(peer), command, reason, promote);
        let matched = self.cluster.member(peer.id).map_or(0, |it| match_index(leader, it));
        if !reconfig::is_caught_up(matched, leader.last_index) {
            let percent = 100 * matched / leader.last_index.max(1);
            let text = texts("A learner needs 90 % of the leader's log, and {0} has {1} %.");
            let reason = self.language.fill(text, &[&forecast.name, &percent]);
            return self.refused(forecast, "in sync with leader", reason);
        }
        let is_ready = reconfig::is_ready_to_promote(&self.checked_peers(), peer.id);
        self.checked(forecast, is_ready.then_some(()).ok_or(explain(Refusal::NotEnoughStarted)))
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
        let (change, flag, reason) = if learner {
            (
                Change::AddLearner,
                " --learner",
                texts("The safe way to grow: it copies the log before it gets a vote."),
            )
        } else {
            (Change::AddVoter, "", texts("It counts as down until you start it."))
        };
        let next = self.next_member(leader);
        let is_template = next.is_none();
        let scheme = leader.peer_url.split(':').next().unwrap_or_default();
        let (name, url) =
            next.unwrap_or_else(|| ("NAME".into(), format!("{scheme}://ADDRESS:2380")));
        let command = self.etcdctl(&format!("member add {name} --peer-urls={url}{flag}"), 0);
        let new = PeerView { id: NEW_ID, learner, name: name.clone() };
        let add = |frame: &mut Frame| self.change_peers(frame, |peers| peers.push(new));
        let forecast = self.forecast(change, None, command, reason, add);
        self.checked(Forecast { name, is_template, needs_stable_links: true, ..forecast }, check)
    }

    /// kubeadm joins a control plane only while all members are healthy.
    fn join(&self) -> Option<Forecast> {
        let is_healthy = self.cluster.peers.iter().all(|it| !it.learner && self.is_connected(it));
        let (name, command) = self.join_command().filter(|_| is_healthy)?;
        let new = PeerView { id: NEW_ID, learner: false, name: name.clone() };
        let reason = texts("kubeadm adds a learner, starts it as a static Pod, and promotes it.");
        let forecast = self.forecast(Change::Join, None, command, reason, |frame| {
            self.change_peers(frame, |peers| peers.push(new.clone()));
            self.set_status(frame, &new, Status::Running);
        });
        Some(Forecast {
            label: self.language.fill(Change::Join.labels()[1], &[&name]),
            name,
            ..forecast
        })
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

    fn change_peers(&self, frame: &mut Frame, change: impl FnOnce(&mut Vec<PeerView>)) {
        let mut peers = self.cluster.peers.to_vec();
        change(&mut peers);
        let own = frame.members.iter_mut().filter(|member| self.cluster.has(member));
        own.for_each(|member| member.peers.clone_from(&peers));
    }

    fn set_status(&self, frame: &mut Frame, peer: &PeerView, status: Status) {
        let cluster_id = self.cluster.id;
        match frame.members.iter_mut().find(|it| it.id == peer.id && self.cluster.has(it)) {
            Some(member) => (member.status, member.role) = (status, Role::Follower),
            None => frame.members.push(MemberView {
                id: peer.id,
                cluster_id,
                status,
                ..MemberView::default()
            }),
        }
    }

    pub(super) fn forecast(
        &self,
        change: Change,
        subject: Option<&PeerView>,
        mut command: String,
        mut reason: &'static str,
        apply: impl FnOnce(&mut Frame),
    ) -> Forecast {
        // The rest of a frame is large, and has no part in the quorum.
        let Frame { members, links, .. } = self.frame;
        let mut frame =
            Frame { members: members.clone(), links: links.clone(), ..Frame::default() };
        apply(&mut frame);

        // A member ends at its next write to a full disk, and every repair or change writes.
        let running = frame.members.iter_mut().filter(|it| it.status == Status::Running);
        for member in running.filter(|it| self.has_full_disk(it)) {
            if change.is_fault() {
                member.status = Status::Crashed;
            } else {
                command = format!("lab disk {} heal; {command}", member.name);
                reason =
                    texts("A member cannot run on a full disk, so the command first makes room.");
            }
        }

        let clusters = clusters(&frame);
        let own = clusters.iter().filter(|it| it.members.iter().any(|it| self.cluster.has(it)));
        let after = self.seats(own.max_by_key(|it| it.is_running()).unwrap_or(self.cluster));
        let name = subject.map(|peer| self.name(peer)).unwrap_or_default();
        Forecast {
            change,
            subject: subject.map(|peer| peer.id),
            label: self.language.fill(change.labels()[1], &[&name]),
            name,
            command,
            is_template: false,
            needs_stable_links: false,
            outcome: after.outcome(),
            after,
            reason: self.language.say(reason).into(),
        }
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

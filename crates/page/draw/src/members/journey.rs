//! What the membership is in the middle of: its headline, and the steps to a healthy cluster of an
//! odd size. Both follow from the cluster's state, so typed commands advance them too.

use std::collections::BTreeSet;

use primitives::{Status, plural, texts};
use world_view::PeerView;

use super::commands::Site;
use super::forecasts::{Change, Forecast, Outcome, Seats};
use super::{Context, is_wiped, removed_members};
use crate::Headline;
use crate::quorum::describe_fault_tolerance;

/// The view suggests no larger cluster, as etcd's documentation does not.
const VOTERS_MAX: usize = 5;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Journey {
    pub title: String,
    pub steps: Vec<JourneyStep>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JourneyStep {
    pub label: String,
    pub progress: Progress,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    Done,
    /// With the index of its forecast, unless it takes only time.
    Next(Option<usize>),
    Later,
}

impl Journey {
    /// The index of the forecast that makes the next step.
    pub fn next_forecast(&self) -> Option<usize> {
        self.steps.iter().find_map(|step| match step.progress {
            Progress::Next(forecast) => forecast,
            _ => None,
        })
    }
}

impl Context<'_> {
    /// A voter that has run, and has stopped.
    fn failed_voter(&self) -> Option<&PeerView> {
        let has_failed = |peer: &&PeerView| {
            let member = self.cluster.member(peer.id).filter(|_| !peer.learner);
            member.is_some_and(|it| matches!(it.status, Status::Stopped | Status::Crashed))
        };
        self.peers_in_order().into_iter().find(has_failed)
    }

    /// A member that was added, and is not a running voter yet.
    fn newcomer(&self) -> Option<&PeerView> {
        self.peers_in_order()
            .into_iter()
            .find(|it| it.learner || self.cluster.member(it.id).is_none())
    }

    pub(super) fn headline(&self, seats: &Seats) -> Headline {
        let language = self.language;
        let voters = seats.voters.len();
        let tolerance = describe_fault_tolerance(self.cluster, language);
        let about = |peer: &PeerView, text, detail| {
            let name = self.name(peer);
            (
                language.fill(text, &[&name]),
                format!("{} {tolerance}", language.fill(detail, &[&name])),
            )
        };
        let absent =
            self.peers_in_order().into_iter().find(|it| !it.learner && !self.is_connected(it));
        let is_silent = |peer: &&PeerView| {
            let status = self.cluster.member(peer.id).map(|it| it.status);
            !peer.learner
                && !self.is_connected(peer)
                && matches!(status, Some(Status::Running | Status::Paused))
        };
        let silent = Vec::from_iter(
            self.peers_in_order().into_iter().filter(is_silent).map(|it| self.name(it)),
        );
        let (text, detail) = match (absent, self.newcomer()) {
            _ if seats.up < seats.needed => (
                language.fill("No quorum: {0}", &[&seats.describe(language)]),
                language
                    .fill("Nothing can be written, and no member can be added or removed.", &[]),
            ),
            _ if self.cluster.leader_with_quorum().is_none() => {
                (language.fill("The members are electing a leader", &[]), tolerance)
            }
            (Some(peer), _) if self.cluster.member(peer.id).is_none() => about(
                peer,
                texts("{0} was added, but has not started"),
                texts("It already counts for the quorum."),
            ),
            (Some(peer), _) if self.cluster.member(peer.id).is_some_and(is_wiped) => about(
                peer,
                texts("{0} has lost its data"),
                texts("Remove it first, and then add its replacement."),
            ),
            (Some(peer), _) if self.failed_voter().is_some_and(|it| it.id == peer.id) => about(
                peer,
                texts("{0} is down, but still counts for the quorum"),
                texts("Start it again. To replace it, remove it first."),
            ),
            (Some(_), _) if silent.len() > 1 => (
                language.fill("{0} do not answer the leader", &[&silent.join(", ")]),
                format!("{} {tolerance}", language.say("They still count for the quorum.")),
            ),
            (Some(peer), _) => about(
                peer,
                texts("{0} does not answer the leader"),
                texts("It still counts for the quorum."),
            ),
            (None, Some(peer)) => {
                let text = match self.cluster.member(peer.id) {
                    None => texts("{0} was added, but has not started"),
                    Some(_) if !self.is_connected(peer) => texts("{0} does not answer the leader"),
                    Some(it) if self.cluster.is_catching_up(it) => texts("{0} is catching up"),
                    Some(_) => texts("{0} has caught up, and can be promoted"),
                };
                about(peer, text, texts("A learner copies the log, but does not vote."))
            }
            (None, None) => {
                let text = plural(
                    voters as u64,
                    "{0} voter, which is its own quorum",
                    "{0} voters, of which {1} are a quorum",
                );
                let even =
                    language.fill("An even number is no safer than the odd number below it.", &[]);
                let detail = if voters.is_multiple_of(2) {
                    format!("{tolerance} {even}")
                } else {
                    tolerance
                };
                self.describe_zones(seats)
                    .unwrap_or((language.fill(text, &[&voters, &seats.needed]), detail))
            }
        };
        Headline { text, detail, is_bad: seats.up < seats.needed }
    }

    pub(super) fn journey(&self, seats: &Seats, forecasts: &[Forecast]) -> Journey {
        let is_safe = |it: &Forecast| {
            !it.is_template && matches!(it.outcome, Outcome::Survives(_) | Outcome::NoQuorum)
        };
        let find = |change: Change, subject: Option<u64>| {
            forecasts
                .iter()
                .position(|it| it.change == change && it.subject == subject && is_safe(it))
        };
        let failed = self.failed_voter();
        let can_restart = failed.is_some_and(|it| find(Change::Start, Some(it.id)).is_some());
        if seats.up < seats.needed || can_restart || find(Change::Heal, None).is_some() {
            return self.recovery(seats, forecasts);
        }
        let language = self.language;
        let voters = seats.voters.len();
        let newcomer = self.newcomer();
        let old_voters = voters - usize::from(newcomer.is_some_and(|it| !it.learner));
        // A removal that left an even number is the beginning of a replacement.
        let voter_ids = |peers: &[PeerView], except: Option<u64>| {
            BTreeSet::from_iter(
                peers.iter().filter(|it| !it.learner && Some(it.id) != except).map(|it| it.id),
            )
        };
        let remaining = voter_ids(self.cluster.peers, newcomer.map(|it| it.id));
        let removed = removed_members(self.cluster).find(|it| {
            old_voters.is_multiple_of(2) && voter_ids(&it.peers, Some(it.id)) == remaining
        });
        // A new member on the same machine takes the removed one's place in the frame.
        let predecessor =
            || self.predecessor(newcomer.filter(|_| old_voters.is_multiple_of(2))?.id);
        let replaced = failed
            .map(|it| self.name(it))
            .or(removed.map(|it| it.name.clone()))
            .or_else(predecessor);
        let has_learners = newcomer
            .map_or(forecasts.iter().any(|it| it.change == Change::AddLearner), |it| it.learner);
        let is_kubeadm = self.site() == Site::Kubeadm && newcomer.is_none();
        let add = match () {
            () if is_kubeadm => Change::Join,
            () if has_learners => Change::AddLearner,
            () => Change::AddVoter,
        };
        let has_room = voters < VOTERS_MAX
            && (self.site() == Site::Playground || self.free_machines().count() >= 2);
        if replaced.is_none()
            && newcomer.is_none()
            && (find(add, None).is_none() || (!has_room && voters % 2 == 1))
        {
            return Journey::default();
        }
        let next_name = forecasts
            .iter()
            .find(|it| it.change == add && !it.is_template)
            .map(|it| it.name.clone());
        let name =
            newcomer.map(|it| self.name(it)).or(next_name).or(replaced.clone()).unwrap_or_default();
        let id = newcomer.map(|it| it.id);
        let member =
            id.and_then(|id| self.cluster.member(id)).filter(|it| it.status == Status::Running);
        // Each step's label, whether it is done, and its forecast.
        let mut steps = Vec::new();
        if let Some(replaced) = &replaced {
            let removal = failed.and_then(|it| find(Change::Remove, Some(it.id)));
            steps.push((language.fill("Remove {0}", &[replaced]), failed.is_none(), removal));
        }
        steps.push((language.fill(add.labels()[1], &[&name]), newcomer.is_some(), find(add, None)));
        if !is_kubeadm {
            steps.push((
                language.fill("Start {0}", &[&name]),
                member.is_some(),
                find(Change::Start, id),
            ));
        }
        // Only this step takes nothing but time.
        let waiting = (has_learners && newcomer.is_some_and(|it| self.is_connected(it)))
            .then_some(steps.len());
        if !is_kubeadm && has_learners {
            let has_caught_up = member.is_some_and(|it| !self.cluster.is_catching_up(it));
            steps.push((language.fill("Let it catch up", &[]), has_caught_up, None));
            steps.push((language.fill("Promote {0}", &[&name]), false, find(Change::Promote, id)));
        }
        let title = match &replaced {
            Some(replaced) => language.fill("Replace {0}", &[replaced]),
            None => language.fill("Grow to {0} voters", &[&((old_voters + 1) | 1)]),
        };
        let next = steps.iter().position(|it| !it.1);
        if next.is_none_or(|at| steps[at].2.is_none() && Some(at) != waiting) {
            // The command that added the member, such as `kubeadm join`, may be about to start it.
            if newcomer.is_some() && self.frame.hosts.iter().any(|host| host.busy) {
                let label = language.fill("Wait for the running command", &[]);
                let steps = vec![JourneyStep { label, progress: Progress::Next(None) }];
                return Journey { title, steps };
            }
            return self.way_out(forecasts);
        }
        let step = |(at, (label, is_done, forecast))| {
            let progress = match is_done {
                true => Progress::Done,
                _ if Some(at) == next => Progress::Next(forecast),
                _ => Progress::Later,
            };
            JourneyStep { label, progress }
        };
        Journey { title, steps: steps.into_iter().enumerate().map(step).collect() }
    }

    /// Where the usual next step is impossible: a repair, or else the removal of a member that is not a
    /// working voter. Without either there is no journey.
    fn way_out(&self, forecasts: &[Forecast]) -> Journey {
        let is_way_out = |it: &Forecast| {
            let peer = self.cluster.peers.iter().find(|peer| Some(peer.id) == it.subject);
            matches!(it.change, Change::Start | Change::Resume | Change::Remove)
                && matches!(it.outcome, Outcome::Survives(_))
                && peer.is_some_and(|peer| peer.learner || !self.is_connected(peer))
        };
        let step = |at: usize| JourneyStep {
            label: forecasts[at].label.clone(),
            progress: Progress::Next(Some(at)),
        };
        Journey {
            title: self.language.say("Repair").into(),
            steps: Vec::from_iter(forecasts.iter().position(is_way_out).map(step)),
        }
    }

    /// The repairs that are on offer, or else the last resort.
    fn recovery(&self, seats: &Seats, forecasts: &[Forecast]) -> Journey {
        let is_repair = |it: &Forecast| {
            let is_learner =
                self.cluster.peers.iter().any(|peer| Some(peer.id) == it.subject && peer.learner);
            matches!(it.change, Change::Start | Change::Resume | Change::Heal)
                && it.outcome != Outcome::Unsafe
                && !is_learner
        };
        let mut chosen: Vec<usize> =
            (0..forecasts.len()).filter(|at| is_repair(&forecasts[*at])).collect();
        let can_heal = chosen.iter().any(|at| forecasts[*at].change == Change::Heal);
        let recover = forecasts.iter().position(|it| it.change == Change::Recover);
        if recover.is_some() && !can_heal && seats.up + chosen.len() < seats.needed {
            chosen = Vec::from_iter(recover);
        }
        let step = |(order, at): (usize, usize)| JourneyStep {
            label: forecasts[at].label.clone(),
            progress: if order == 0 { Progress::Next(Some(at)) } else { Progress::Later },
        };
        let title = texts(if seats.up < seats.needed { "Regain the quorum" } else { "Repair" });
        Journey {
            title: self.language.say(title).into(),
            steps: chosen.into_iter().enumerate().map(step).collect(),
        }
    }
}

//! The latest membership change as steps: it is a log entry, which reaches the voters, and takes
//! effect only once a quorum of them has it.

use primitives::{Micros, Role, texts};
use timeline::facts::{ClusterState, FaultKind, MemberState, Request, WriteFact, WriteKind};
use timeline::sequence::ProcessState;
use world_view::PeerView;

use super::{Card, Context, DISC_SIZE};
use crate::geometry::Point;
use crate::member::{Appearance, draw_portrait};
use crate::{Caption, Step};

#[derive(Clone, Debug, PartialEq)]
pub struct ChangeEntry {
    pub index: u64,
    /// That of its commit or, without one, now.
    pub time_us: Micros,
    pub steps: Vec<EntryStep>,
}

pub type EntryStep = Step<Copies>;

/// The members at one step. A card's `entry` is its copy.
#[derive(Clone, Debug, PartialEq)]
pub struct Copies {
    pub voters: Vec<Card>,
    pub learners: Vec<Card>,
    /// The copies that count, and those of a quorum.
    pub count: usize,
    pub needed: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryCopy {
    Missing,
    Pending,
    Committed,
}

impl EntryCopy {
    pub fn class(self) -> &'static str {
        match self {
            EntryCopy::Missing => "missing",
            EntryCopy::Pending => "pending",
            EntryCopy::Committed => "committed",
        }
    }
}

/// The id of each member of a list, and whether it is a learner.
type List = Vec<(u64, bool)>;

struct Logged<'a> {
    index: u64,
    term: u64,
    /// At the commit or, without one, now.
    state: &'a ClusterState,
    leader: usize,
    before: List,
    /// The member that it is about, and the list afterwards. `None` unless it was committed.
    effect: Option<(u64, List)>,
}

fn list_of(member: &MemberState, state: &ClusterState) -> List {
    let started = (0..u64::BITS).zip(&state.members);
    let listed = started.filter(|(bit, _)| (member.voters | member.learners) >> bit & 1 == 1);
    let listed = listed.map(|(bit, it)| (it.id, member.learners >> bit & 1 == 1));
    listed.chain(member.unstarted.iter().copied()).collect()
}

fn quorum(list: &List) -> (usize, usize) {
    let voters = list.iter().filter(|it| !it.1).count();
    (voters / 2 + 1, voters)
}

impl<'a> Context<'a> {
    /// The committed changes, the newest first. One that cannot be told in full is `None`.
    fn committed_changes(&self) -> impl Iterator<Item = Option<Logged<'a>>> {
        let is_change = |fact: &&WriteFact| {
            let leader = fact.state.members.get(usize::from(fact.leader));
            leader.is_some_and(|it| it.cluster_id == self.cluster.id)
                && matches!(
                    fact.write.kind,
                    WriteKind::MemberAdd { .. }
                        | WriteKind::MemberPromote { .. }
                        | WriteKind::MemberRemove { .. }
                )
        };
        self.facts.writes.iter().rev().filter(is_change).map(|fact| self.committed_change(fact))
    }

    fn committed_change(&self, fact: &'a WriteFact) -> Option<Logged<'a>> {
        let WriteFact { write, state, .. } = fact;
        let leader = usize::from(fact.leader);
        let own = &state.members[leader];
        let (id, was_learner) = match write.kind {
            WriteKind::MemberAdd { id, .. } => (id, None),
            WriteKind::MemberPromote { id } => (id, Some(true)),
            WriteKind::MemberRemove { id } => (id, Some(self.was_learner(id, state)?)),
            _ => return None,
        };
        // The leader has applied the change already.
        let after = list_of(own, state);
        let mut before = after.clone();
        before.retain(|it| it.0 != id);
        before.extend(was_learner.map(|it| (id, it)));
        // A later leader may have committed an entry that another had appended.
        let mut proposals =
            self.facts.runs.iter().flat_map(|it| &it.calls).flat_map(|it| &it.proposal);
        let has_appended = proposals.any(|it| (it.digest, it.leader) == (write.digest, own.id));
        let term = own.term_at(write.index).filter(|term| *term == own.term || has_appended)?;
        Some(Logged { index: write.index, term, state, leader, before, effect: Some((id, after)) })
    }

    /// Asks the members that have not applied the removal yet.
    fn was_learner(&self, id: u64, state: &ClusterState) -> Option<bool> {
        let role = |member: &MemberState| {
            Some((member.commit, list_of(member, state).into_iter().find(|it| it.0 == id)?.1))
        };
        let added = self.facts.faults.iter().find_map(|fault| match fault.kind {
            FaultKind::Unstarted { id: own, is_learner } if own == id => Some(is_learner),
            _ => None,
        });
        state.members.iter().filter_map(role).max_by_key(|it| it.0).map(|it| it.1).or(added)
    }

    /// The user's newest change that is in a log, and is neither committed nor overwritten.
    fn undecided_change(&self) -> Option<Logged<'a>> {
        let calls = self.facts.runs.iter().flat_map(|run| &run.calls);
        let changes = calls.filter(|it| {
            matches!(
                it.request,
                Request::MemberAdd { .. }
                    | Request::MemberPromote { .. }
                    | Request::MemberRemove { .. }
            )
        });
        let proposal =
            changes.filter_map(|it| it.proposal.as_ref()).rfind(|it| it.entry.is_some())?;
        let (index, term) = proposal.entry.filter(|_| proposal.decided.is_none())?;
        let then = &proposal.proposed;
        let is_leader =
            |it: &MemberState| (it.id, it.cluster_id) == (proposal.leader, self.cluster.id);
        let leader = then.members.iter().position(is_leader)?;
        let before = list_of(&then.members[leader], then);
        let logged = Logged { index, term, state: &self.facts.now, leader, before, effect: None };
        let copies = logged.before.iter().filter(|it| !it.1 && logged.has_copy(it.0)).count();
        (logged.has_copy(proposal.leader) && copies < quorum(&logged.before).0).then_some(logged)
    }

    /// The voter whose removal was the last change before a member was added.
    pub(super) fn predecessor(&self, newcomer: u64) -> Option<String> {
        let is_other = |it: &Logged| it.effect.as_ref().is_some_and(|it| it.0 != newcomer);
        let logged = self.committed_changes().flatten().find(is_other)?;
        let (id, after) = logged.effect.as_ref()?;
        (quorum(after).1 < quorum(&logged.before).1).then(|| self.name_then(*id, logged.state))
    }

    fn name_then(&self, id: u64, state: &ClusterState) -> String {
        let started = state.members.iter().zip(&self.facts.members).find(|it| it.0.id == id);
        started.map_or_else(
            || self.name(&PeerView { id, ..PeerView::default() }),
            |it| it.1.name.clone(),
        )
    }

    pub(super) fn change_entry(&self) -> Option<ChangeEntry> {
        let logged = self.undecided_change().or_else(|| self.committed_changes().next()?)?;
        let Logged { index, state, before, .. } = &logged;
        let language = self.language;
        let leader_id = state.members.get(logged.leader)?.id;
        let leader = self.name_then(leader_id, state);
        let (needed, voters) = quorum(before);
        let copies = before.iter().filter(|it| !it.1 && logged.has_copy(it.0)).count();
        let step = |list: &List, copy: &dyn Fn(u64) -> EntryCopy, text: String, detail: String| {
            let cards = |is_learner: bool| {
                let mut own = Vec::from_iter(list.iter().filter(|it| it.1 == is_learner));
                let place = |id| state.members.iter().take_while(|it| it.id != id).count();
                primitives::sort_by(&mut own, |one, other| place(one.0).cmp(&place(other.0)));
                Vec::from_iter(own.into_iter().map(|it| self.card_then(&logged, *it, copy(it.0))))
            };
            let count =
                before.iter().filter(|it| !it.1 && copy(it.0) != EntryCopy::Missing).count();
            Step {
                time_us: state.time_us,
                caption: Caption { title: text, detail },
                picture: Copies { voters: cards(false), learners: cards(true), count, needed },
            }
        };
        let copy_if = |has_it: bool, copy| if has_it { copy } else { EntryCopy::Missing };
        let pending = |id| copy_if(logged.has_copy(id), EntryCopy::Pending);

        let appended = step(
            before,
            &|id| copy_if(id == leader_id, EntryCopy::Pending),
            language.fill("{0} appends the change to its log as entry {1}", &[&leader, index]),
            language.say("A membership change is a log entry, like any write. The member list has not changed yet.").into(),
        );
        let others = before.iter().filter(|it| !it.1 && it.0 != leader_id && logged.has_copy(it.0));
        let names = Vec::from_iter(others.map(|it| self.name_then(it.0, state))).join(", ");
        let text = texts(match copies {
            _ if voters == 1 => "{2} is the only voter, so its own copy is a quorum",
            1 => "Entry {0} reaches no other voter",
            _ => "Entry {0} reaches {1}",
        });
        let reached = step(
            before,
            &pending,
            language.fill(text, &[index, &names, &leader]),
            language.fill(
                "Voters that have it: {0} of {1}, with {2} needed. Only the voters of the old member list count.",
                &[&copies, &voters, &needed],
            ),
        );
        let outcome = match &logged.effect {
            Some((id, after)) => {
                let text = texts(match after.iter().find(|it| it.0 == *id) {
                    None => "Entry {0} is committed, so {1} leaves the member list",
                    Some((_, true)) => "Entry {0} is committed, so {1} is a learner",
                    Some(_) => "Entry {0} is committed, so {1} is a voter",
                });
                let (needed, voters) = quorum(after);
                step(
                    after,
                    &|id| copy_if(logged.has_copy(id), EntryCopy::Committed),
                    language.fill(text, &[index, &self.name_then(*id, state)]),
                    language.fill(
                        "Each member changes its list when it applies the entry. From then on, the quorum is {0} of {1}.",
                        &[&needed, &voters],
                    ),
                )
            }
            None => step(
                before,
                &pending,
                language.fill("Entry {0} is not committed, so the member list stays as it is", &[index]),
                language.say("If a minority could change the list, both sides of a partition could make themselves a quorum.").into(),
            ),
        };
        Some(ChangeEntry {
            index: *index,
            time_us: state.time_us,
            steps: vec![appended, reached, outcome],
        })
    }

    fn card_then(&self, logged: &Logged, (id, is_learner): (u64, bool), copy: EntryCopy) -> Card {
        let at = logged.state.members.iter().position(|it| it.id == id);
        let member = at.map(|at| &logged.state.members[at]);
        let has_led = at == Some(logged.leader)
            && (logged.effect.is_some() || member.is_some_and(|it| it.role == Role::Leader));
        let look = match member.map(|it| it.process) {
            _ if has_led => Appearance::Leader,
            None | Some(ProcessState::Running) if is_learner => Appearance::Learner,
            None => Appearance::Unstarted,
            Some(ProcessState::Running) => Appearance::Follower,
            Some(ProcessState::Paused) => Appearance::Paused,
            Some(ProcessState::Crashed) => Appearance::Crashed,
            Some(_) => Appearance::Stopped,
        };
        let note = texts(match copy {
            _ if member.is_none() => "not started",
            EntryCopy::Missing => "no copy",
            _ if is_learner => "does not count",
            _ => "has a copy",
        });
        let name = self.name_then(id, logged.state);
        let centre = Point { x: DISC_SIZE / 2.0, y: DISC_SIZE / 2.0 };
        Card {
            zone: String::new(),
            is_stacked: false,
            disc: draw_portrait(&name, look, centre, self.language),
            name,
            id,
            has_started: member.is_some(),
            note: self.language.say(note).into(),
            log_percent: 0,
            is_failing: false,
            entry: Some(copy),
        }
    }
}

impl Logged<'_> {
    fn has_copy(&self, id: u64) -> bool {
        let member = self.state.members.iter().find(|it| it.id == id);
        member.is_some_and(|it| it.term_at(self.index) == Some(self.term))
    }
}

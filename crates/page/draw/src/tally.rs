//! A cluster's progress towards a quorum: votes while there is no leader, otherwise replicas of the
//! newest entry.

use crate::cluster::{Cluster, Standing, matched};
use crate::{Language, texts};
use frame::{MemberView, Role, Status};

pub(crate) struct Tally {
    /// The member at which the arc starts.
    pub(crate) from: String,
    pub(crate) agreed: usize,
    pub(crate) needed: usize,
    pub(crate) headline: String,
    pub(crate) detail: String,
    /// The failure tolerance, as text.
    pub(crate) reserve: String,
    /// Whether writes are possible now or after an election, or the cluster has never had a leader.
    pub(crate) sound: bool,
}

pub(crate) fn tally(cluster: &Cluster, language: &Language) -> Tally {
    let voters = cluster.voters();
    let (all, needed) = (voters.len(), cluster.quorum());
    let running = cluster.running();
    let most = cluster.sides().iter().map(|side| side.votes).max().unwrap_or(0);
    let told = |from: &str, agreed: usize, headline: String, detail: String| Tally {
        from: from.into(),
        agreed,
        needed,
        headline,
        detail,
        reserve: reserve(most, needed, language),
        sound: most >= needed,
    };
    let campaigns = |role| matches!(role, Role::Candidate | Role::PreCandidate);
    if let Some(leader) = cluster.leading() {
        let agreed = voters.iter().filter(|voter| has_newest(leader, voter)).count();
        let headline = language.fill("{0} leads term {1}", &[&leader.name, &leader.term]);
        let entry = texts("entry {0} on {1} of {2}, {3} needed");
        let detail = language.fill(entry, &[&leader.last_index, &agreed, &all, &needed]);
        return told(&leader.name, agreed, headline, detail);
    }
    if running < needed {
        let detail = language.fill("{0} of {1} run, {2} needed", &[&running, &all, &needed]);
        if is_new(cluster) {
            let headline = language.say("No majority yet").into();
            return Tally { sound: true, ..told("", 0, headline, detail) };
        }
        let headline = language.say("Quorum lost: nobody can write").into();
        return told("", 0, headline, detail);
    }
    if most < needed {
        let detail =
            language.fill("at most {0} of {1} together, {2} needed", &[&most, &all, &needed]);
        let headline = language.say("No side has a majority: nobody can write").into();
        return told("", 0, headline, detail);
    }
    if let Some(candidate) = cluster.on_top(campaigns) {
        let rivals = rivals(cluster, candidate);
        let granted = |m: &MemberView| {
            m.votes_granted.iter().filter(|name| voters.contains(&name.as_str())).count()
        };
        if let Some(names) = split(cluster, &rivals, &granted) {
            let headline = language.fill("Split vote: {0} asked at once", &[&names]);
            let term = &candidate.term;
            let detail = language.fill("nobody wins term {0}, the next try decides", &[term]);
            return told(&candidate.name, granted(candidate), headline, detail);
        }
        let asks = texts(match candidate.role {
            Role::PreCandidate => "{0} asks for pre-votes, term {1}",
            _ => "{0} asks for votes, term {1}",
        });
        let headline = language.fill(asks, &[&candidate.name, &candidate.term]);
        let granted = granted(candidate);
        let detail = language.fill("{0} of {1} granted, {2} needed", &[&granted, &all, &needed]);
        return told(&candidate.name, granted, headline, detail);
    }
    let detail = language.fill("an election needs {0} of {1}", &[&needed, &all]);
    let headline = match cluster.on_top(|role| role == Role::Leader) {
        Some(old) => language.fill("{0} has lost its majority", &[&old.name]),
        None => language.say("No leader").into(),
    };
    told("", 0, headline, detail)
}

/// Whether the cluster has never had a leader: its logs hold only the bootstrap membership entries.
fn is_new(cluster: &Cluster) -> bool {
    let mut cells = cluster.members.iter().flat_map(|member| &member.cells).peekable();
    cells.peek().is_some() && cells.all(|cell| cell.term <= 1)
}

/// The candidates in the same term as `candidate`, including it.
fn rivals<'a>(cluster: &Cluster<'a>, candidate: &MemberView) -> Vec<&'a MemberView> {
    let asks = |m: &&&MemberView| {
        cluster.votes(m) && m.role == Role::Candidate && m.term == candidate.term
    };
    cluster.members.iter().filter(asks).copied().collect()
}

/// The candidates' names, if the vote is split so that none can reach a quorum.
fn split(
    cluster: &Cluster,
    rivals: &[&MemberView],
    granted: &dyn Fn(&MemberView) -> usize,
) -> Option<String> {
    let taken: usize = rivals.iter().map(|m| granted(m).max(1)).sum();
    let open = cluster.running().saturating_sub(taken);
    let can_win = |m: &&MemberView| granted(m).max(1) + open >= cluster.quorum();
    (rivals.len() > 1 && !rivals.iter().any(can_win)).then(|| names(rivals))
}

/// `m1, m2`.
pub(crate) fn names(members: &[&MemberView]) -> String {
    let names: Vec<&str> = members.iter().map(|m| m.name.as_str()).collect();
    names.join(", ")
}

fn reserve(running: usize, needed: usize, language: &Language) -> String {
    let text = texts(match running.checked_sub(needed) {
        None => "Too few members run",
        Some(0) => "No member may fail",
        Some(1) => "One more may fail",
        Some(_) => "{0} more may fail",
    });
    language.fill(text, &[&running.saturating_sub(needed)])
}

fn has_newest(leader: &MemberView, voter: &str) -> bool {
    voter == leader.name
        || leader.matches.iter().any(|(n, index)| n == voter && *index >= leader.last_index)
}

/// The most notable fact besides the leader: partitioned members, a lagging learner, or members
/// that are down.
pub(crate) fn beside(cluster: &Cluster, language: &Language) -> Option<String> {
    let leader = cluster.leading()?;
    let far: Vec<&MemberView> = (cluster.sides().into_iter())
        .filter(|side| side.leader.is_none())
        .flat_map(|side| side.members)
        .filter(|m| m.status == Status::Running)
        .collect();
    if !far.is_empty() {
        return Some(language.fill("{0}: cut off, cannot write or elect", &[&names(&far)]));
    }
    if let Some(learner) = cluster.members.iter().find(|m| cluster.catches_up(m)) {
        let known = matched(leader, learner);
        let text = texts("{0}, a learner, catches up: {1} of {2} entries");
        return Some(language.fill(text, &[&learner.name, &known, &leader.last_index]));
    }
    let is_down =
        |m: &&&MemberView| m.status != Status::Running && cluster.standing(m) == Standing::Voter;
    let down: Vec<&MemberView> = cluster.members.iter().filter(is_down).copied().collect();
    let reserve = reserve(cluster.running(), cluster.quorum(), language);
    (!down.is_empty()).then(|| language.fill("down: {0}. {1}", &[&names(&down), &reserve]))
}

//! The headline: a one-sentence summary of the cluster's state, and a line of detail.
//!
//! A leader with a quorum always takes precedence over members on the other side of a partition.

use crate::cluster::{Cluster, ConfigRole, clusters, match_index};
use crate::member::peer_name;
use crate::quorum::describe_fault_tolerance;
use crate::{is_slow_motion, machines};
use primitives::{Language, Micros, Role, Status, plural, texts};
use world_view::{Frame, MemberView};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Headline {
    pub text: String,
    pub detail: String,
    /// Writes are impossible and no election can fix that, or acknowledged writes were recently
    /// lost.
    pub is_bad: bool,
}

impl Headline {
    /// For a lesson that has not introduced terms. Each language has them in brackets.
    #[must_use]
    pub fn without_term(mut self) -> Headline {
        if let Some((before, rest)) = self.text.split_once(['(', '\u{ff08}'])
            && let Some((_, after)) = rest.split_once([')', '\u{ff09}'])
        {
            self.text = [before.trim_end(), after].concat();
        }
        self
    }

    /// An alarm outranks a healthy quorum. `alarms` are those of a key query's reply.
    #[must_use]
    pub fn with_alarms(self, alarms: &[(u64, String)], language: &Language) -> Headline {
        let has = |kind: &str| alarms.iter().any(|(_, alarm)| alarm == kind);
        let (name, detail) = match self.is_bad {
            false if has("CORRUPT") => {
                ("CORRUPT", texts("The members' data differs. Reads and writes of keys fail."))
            }
            false if has("NOSPACE") => (
                "NOSPACE",
                texts("The database has reached its quota. Only reads and deletes work."),
            ),
            _ => return self,
        };
        let text = language.fill("{0} alarm: writes fail", &[&name]);
        Headline { text, detail: language.say(detail).into(), is_bad: true }
    }
}

/// How long lost writes stay in the headline.
const LOSS_US: Micros = 30_000_000;

/// The headline for a frame.
pub fn headline(frame: &Frame, language: &Language) -> Headline {
    let headline = summarise_clusters(frame, language);
    let lost = frame.losses.last().filter(|loss| frame.time_us < loss.time_us + LOSS_US);
    match lost {
        Some(loss) => Headline {
            detail: language.fill("Acknowledged writes were lost: {0}", &[&loss.named()]),
            is_bad: true,
            ..headline
        },
        None => headline,
    }
}

fn summarise_clusters(frame: &Frame, language: &Language) -> Headline {
    let mut clusters = clusters(frame);
    // A trial restore that was stopped again says nothing about the cluster that runs.
    if clusters.iter().any(Cluster::is_running) {
        clusters.retain(Cluster::is_running);
    }
    match clusters.as_slice() {
        [cluster] => summarise_cluster(cluster, is_slow_motion(frame), language),
        [] if machines::have_no_members(frame) => Headline {
            text: language.say("etcd is not running yet").into(),
            detail: language.say("Start it on a machine to see its member here.").into(),
            is_bad: false,
        },
        [] => Headline { text: language.say("Starting\u{2026}").into(), ..Headline::default() },
        several => {
            let all: Vec<Headline> =
                several.iter().map(|c| summarise_cluster(c, false, language)).collect();
            let texts: Vec<&str> = all.iter().map(|one| one.text.as_str()).collect();
            Headline {
                text: language.fill("{0} separate clusters", &[&several.len()]),
                detail: texts.join(" \u{b7} "),
                is_bad: all.iter().all(|one| one.is_bad),
            }
        }
    }
}

/// The headline for one cluster. At real speed an entry is uncommitted too briefly to read about
/// it, so that is only reported if `is_slow`.
pub(crate) fn summarise_cluster(cluster: &Cluster, is_slow: bool, language: &Language) -> Headline {
    let voters = cluster.voter_names().len();
    let needed = cluster.quorum();
    let up = cluster.available_voters();
    if let Some(leader) = cluster.leader_with_quorum() {
        let text = language.fill("{0} is the leader (term {1})", &[&leader.name, &leader.term]);
        let detail = describe_uncommitted(leader, cluster, language).filter(|_| is_slow);
        let detail = detail.unwrap_or_else(|| describe_health(leader, cluster, language));
        return Headline { text, detail, is_bad: false };
    }
    let candidate =
        cluster.highest_term_in_role(|role| matches!(role, Role::Candidate | Role::PreCandidate));
    let subject = candidate.or(cluster.highest_term_in_role(|role| role == Role::Leader));
    let [text, detail] = texts(match subject {
        _ if up < needed && is_new_cluster(cluster) => {
            ["Waiting for a quorum", "The first election needs {2} of the {3} members."]
        }
        _ if cluster.running_voters() < needed => {
            ["Quorum lost", "Writes fail until {2} of the {3} voters are running."]
        }
        _ if up < needed && cluster.partition_sides().len() == 1 => {
            ["Quorum lost", "Writes fail: fewer than {2} voters can reach each other."]
        }
        _ if up < needed => {
            ["Quorum lost", "Writes fail: no side of the partition has {2} voters."]
        }
        Some(candidate) if is_split_vote(cluster, candidate) => [
            "Split vote in term {1}",
            "No candidate can get {2} votes. The next timeout starts a new election.",
        ],
        Some(MemberView { role: Role::PreCandidate, .. })
            if cluster
                .members
                .iter()
                .filter(|it| it.role == Role::PreCandidate && it.status == Status::Running)
                .count()
                > 1 =>
        {
            ["Several members ask for pre-votes", "Each needs {2} to start an election."]
        }
        Some(MemberView { role: Role::PreCandidate, .. }) => {
            ["{0} asks for pre-votes", "It has {4} of the {2} that it needs to start an election."]
        }
        Some(MemberView { role: Role::Candidate, .. }) => {
            ["{0} is a candidate (term {1})", "It has {4} of the {2} votes that it needs."]
        }
        Some(_) => [
            "{0} is cut off from the quorum",
            "It cannot commit. The others can elect a new leader.",
        ],
        None => ["No leader", "The first follower to time out starts an election."],
    });
    let (name, term) = subject.map_or(("", 0), |member| (&member.name, member.term));
    let votes = subject.map_or(0, |member| cluster.votes_for(member));
    let fill = |text| language.fill(text, &[&name, &term, &needed, &voters, &votes]);
    Headline {
        text: fill(text),
        detail: fill(detail),
        is_bad: up < needed && !is_new_cluster(cluster),
    }
}

/// Whether the cluster has never had a leader: its logs hold only the bootstrap membership entries.
pub(crate) fn is_new_cluster(cluster: &Cluster) -> bool {
    let mut cells = cluster.members.iter().flat_map(|member| &member.cells).peekable();
    cells.peek().is_some() && cells.all(|cell| cell.term <= 1)
}

/// Whether the votes of this candidate's term are split so that no candidate can reach a quorum.
fn is_split_vote(cluster: &Cluster, candidate: &MemberView) -> bool {
    let is_rival = |m: &&&MemberView| {
        cluster.is_running_voter(m) && m.role == Role::Candidate && m.term == candidate.term
    };
    let votes = || cluster.members.iter().filter(is_rival).map(|m| cluster.votes_for(m).max(1));
    let open = cluster.running_voters().saturating_sub(votes().sum());
    votes().count() > 1 && votes().all(|own| own + open < cluster.quorum())
}

/// The voters that have the leader's newest entry.
fn count_copies(leader: &MemberView, cluster: &Cluster) -> usize {
    let has_it = |m: &&&MemberView| {
        let is_voter = cluster.config_role(m) == ConfigRole::Voter;
        is_voter && (m.name == leader.name || match_index(leader, m) >= leader.last_index)
    };
    cluster.members.iter().filter(has_it).count()
}

/// The progress of the leader's newest entry, unless a quorum has it.
fn describe_uncommitted(
    leader: &MemberView,
    cluster: &Cluster,
    language: &Language,
) -> Option<String> {
    let copies = count_copies(leader, cluster);
    let needed = cluster.quorum();
    let text = texts("Entry {0} is not committed yet: {1} of the {2} copies needed.");
    (copies < needed).then(|| language.fill(text, &[&leader.last_index, &copies, &needed]))
}

/// The most notable problem of a cluster that has a leader, and its fault tolerance.
fn describe_health(leader: &MemberView, cluster: &Cluster, language: &Language) -> String {
    let named = |names: Vec<String>, one, several| {
        let text = plural(names.len() as u64, one, several);
        (!names.is_empty()).then(|| language.fill(text, &[&names.join(", ")]))
    };
    let members = |is: &dyn Fn(&MemberView) -> bool| {
        let voters = cluster.members.iter().filter(|m| cluster.config_role(m) == ConfigRole::Voter);
        voters.filter(|m| is(m)).map(|m| m.name.clone()).collect()
    };
    let is_cut_off = |m: &MemberView| {
        let a = &m.name;
        let b = &leader.name;
        m.status == Status::Running && cluster.is_blocked(a, b)
    };
    let unstarted = cluster.unstarted_peers().filter(|peer| !peer.learner).map(peer_name).collect();
    let [cut_off, down, paused, absent] = texts([
        ["{0} is cut off from the leader.", "{0} are cut off from the leader."],
        ["{0} is down.", "{0} are down."],
        ["{0} is paused.", "{0} are paused."],
        ["Voter {0} has not started.", "Voters {0} have not started."],
    ]);
    let is_down = |m: &MemberView| matches!(m.status, Status::Stopped | Status::Crashed);
    let problem = named(members(&is_cut_off), cut_off[0], cut_off[1])
        .or(named(members(&is_down), down[0], down[1]))
        .or(named(members(&|m| m.status == Status::Paused), paused[0], paused[1]))
        .or(named(unstarted, absent[0], absent[1]));
    let tolerance = describe_fault_tolerance(cluster, language);
    match (problem, cluster.members.iter().find(|m| cluster.is_catching_up(m))) {
        (Some(problem), _) => format!("{problem} {tolerance}"),
        (None, Some(learner)) => language.fill(
            "Learner {0} is catching up: {1} of {2} entries.",
            &[&learner.name, &match_index(leader, learner), &leader.last_index],
        ),
        (None, None) => tolerance,
    }
}

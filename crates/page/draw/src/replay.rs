//! A slow, captioned replay of the messages that one request or election caused.
//!
//! At real speed a write takes 25 ms, so the request, appends, acknowledgements and response appear
//! at once. A replay consists only of recorded messages. It groups them into the protocol's steps,
//! which all take equally long. [`Replay::frame_at`] is one moment of it: the final state with
//! every effect of a later message taken back. It is drawn like any other frame.
//!
//! Left out: unrelated heartbeats, concurrent requests, and lost messages.

use crate::client::etcdctl_verb;
use crate::cluster::clusters;
use crate::flight::{FADE_US, first_index};
use crate::{Language, MembershipChange, texts};
use frame::{CallView, Flight, Frame, MemberView, MessageKind as K, Micros, Outcome, Role};

/// The real duration of a step, which is long enough to read its caption.
const STEP_MS: f64 = 1_600.0;
/// The duration of a step in the replay's frames. Its messages arrive after `TRAVEL_US`, and their
/// effect is shown for the rest of the step.
const STEP_US: Micros = TRAVEL_US + FADE_US;
const TRAVEL_US: Micros = 14_000;

#[derive(Clone, Debug, PartialEq)]
pub struct Replay {
    /// The caption of each step. `{0}` is `member`, `{1}` is `leader`, `{2}` the quorum size and
    /// `{3}` the number of voters.
    captions: Vec<&'static str>,
    /// The messages, with the replay's times.
    flights: Vec<Flight>,
    /// The member that the client called, or the winner of the election.
    member: String,
    leader: String,
    subject: Subject,
    /// The state after the last step.
    end: Frame,
}

#[derive(Clone, Debug, PartialEq)]
enum Subject {
    Read,
    Write { index: u64, change: Option<MembershipChange> },
    Election { term: u64 },
}

/// The caption of a replay's current step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caption {
    /// Counted from 1.
    pub step: usize,
    pub steps: usize,
    pub text: String,
}

/// For each of `causes`, the first message of a kind that its receiver sent back afterwards.
fn find_responses<'f>(flights: &'f [Flight], causes: &[&Flight], kind: K) -> Vec<&'f Flight> {
    let response = |cause: &&Flight| {
        let is_back = |f: &&Flight| f.from == cause.to && f.to == cause.from && f.kind == kind;
        flights.iter().filter(is_back).find(|f| f.sent_us >= cause.arrives_us && !f.lost)
    };
    causes.iter().filter_map(response).collect()
}

/// The first of the messages to each receiver.
fn first_per_receiver<'f>(flights: &mut dyn Iterator<Item = &'f Flight>) -> Vec<&'f Flight> {
    let mut first: Vec<&Flight> = Vec::new();
    for flight in flights.filter(|flight| !flight.lost) {
        if first.iter().all(|other| other.to != flight.to) {
            first.push(flight);
        }
    }
    first
}

impl Replay {
    fn new(member: &str, leader: &str, subject: Subject, end: &Frame) -> Replay {
        let member = member.into();
        let leader = leader.into();
        let end = end.clone();
        // The subject of a removal stays for its replay.
        let is_change = matches!(subject, Subject::Write { change: Some(_), .. });
        let end = crate::members::without_removed(&end).filter(|_| !is_change).unwrap_or(end);
        Replay { captions: Vec::new(), flights: Vec::new(), member, leader, subject, end }
    }

    /// Adds a step, unless it has no messages.
    fn add_step(&mut self, flights: &[&Flight], caption: &'static str) {
        let sent_us = self.captions.len() as u64 * STEP_US;
        for flight in flights {
            self.flights.push(Flight {
                sent_us,
                arrives_us: sent_us + TRAVEL_US,
                ..(*flight).clone()
            });
        }
        self.captions.extend(flights.first().map(|_| caption));
    }

    /// The replay of a finished call, or `None` if it was neither a read nor a write. `flights` are
    /// the recent messages in send order, and `change` is a membership change made during the call.
    pub fn for_call(
        flights: &[Flight],
        call: &CallView,
        change: Option<&MembershipChange>,
        end: &Frame,
    ) -> Option<Replay> {
        let during =
            |f: &&Flight| f.sent_us >= call.sent_us && f.sent_us <= call.sent_us + call.took_us;
        let find = |is: &dyn Fn(&Flight) -> bool| flights.iter().filter(during).find(|f| is(f));
        let request = find(&|f| f.kind == K::Call)?;
        let member = &request.to;
        let is_reply =
            |f: &&Flight| f.kind == K::Reply && f.from == *member && f.to == request.from;
        let reply = flights.iter().filter(during).rfind(is_reply)?;
        let forward = find(&|f| {
            matches!(f.kind, K::Propose | K::ReadIndex)
                && f.from == *member
                && f.sent_us >= request.arrives_us
        });
        let Flight { to: leader, arrives_us: reached_us, .. } = forward.unwrap_or(request);
        let from_leader = |is: &dyn Fn(&Flight) -> bool| {
            let is_caused = |f: &&Flight| f.from == *leader && f.sent_us >= *reached_us && is(f);
            first_per_receiver(&mut flights.iter().filter(during).filter(is_caused))
        };
        // A linearizable read makes the leader send heartbeats at once, not at its next tick.
        let checks = from_leader(&|f| f.kind == K::Heartbeat && f.sent_us == *reached_us);
        let appends = from_leader(&|f| f.kind == K::Append && f.entries > 0);
        let is_write = matches!(call.method.as_str(), "Put" | "DeleteRange") || change.is_some();
        let is_read =
            call.method == "Range" || (!is_write && appends.is_empty() && !checks.is_empty());
        let forward = forward.as_slice();
        let mut replay = Replay::new(member, leader, Subject::Read, end);
        let mut label = etcdctl_verb(call);
        if is_read {
            // The frame would show a value that the read did not see.
            if end
                .members
                .iter()
                .any(|m| m.name == *member && m.revision > call.revision && call.revision > 0)
            {
                return None;
            }
            let confirmations = find_responses(flights, &checks, K::HeartbeatReply);
            replay.add_step(&[request], texts("The client sent a read to {0}."));
            replay.add_step(forward, texts("{0} asked the leader, {1}, for its commit index."));
            replay.add_step(&checks, texts("{1} checked that it was still the leader."));
            replay.add_step(
                &confirmations,
                texts("The followers confirmed it. {1} needed {2} of {3}."),
            );
            replay.add_step(
                &find_responses(flights, forward, K::ReadIndexReply),
                texts("{1} sent its commit index to {0}."),
            );
            replay.add_step(
                &[reply],
                texts(match checks.is_empty() && forward.is_empty() {
                    _ if reply.rejected => "{0} answered with an error.",
                    true if reply.sent_us > request.arrives_us => "{0} answered the client.",
                    true => "{0} answered from its own data, without asking the others.",
                    false => "{0} answered with up-to-date data.",
                }),
            );
        } else {
            let own = end.members.iter().find(|m| m.name == *leader)?;
            // A single voter commits without sending anything.
            let is_alone = own.peers.iter().filter(|peer| !peer.learner).count() == 1;
            let single_member_index =
                Some(own.last_index).filter(|_| is_alone && is_write && !reply.rejected);
            let index =
                appends.first().and_then(|append| first_index(append)).or(single_member_index)?;
            label =
                own.cells.iter().find(|cell| cell.index == index).map_or(label, |cell| &cell.label);
            let acks = find_responses(flights, &appends, K::AppendReply);
            let mut commits = find_responses(flights, &acks, K::Append);
            commits.retain(|commit| commit.entries == 0);
            replay =
                Replay::new(member, leader, Subject::Write { index, change: change.cloned() }, end);
            replay.add_step(
                &[request],
                texts(match change {
                    Some(_) => "The client asked {0} to change the membership.",
                    None => "The client sent a write to {0}.",
                }),
            );
            replay.add_step(forward, texts("{0} forwarded it to the leader, {1}."));
            replay.add_step(&appends, texts("{1} sent the new entry to its followers."));
            replay.add_step(&acks, texts("The followers confirmed. The commit needed {2} of {3}."));
            if forward.is_empty() {
                commits.push(reply);
                replay.add_step(
                    &commits,
                    texts(if acks.is_empty() {
                        "{0} was the only voter, so it committed and answered at once."
                    } else {
                        "The entry was committed. Only then did {0} answer."
                    }),
                );
            } else {
                replay
                    .add_step(&commits, texts("The entry was committed. {1} told its followers."));
                replay.add_step(&[reply], texts("{0} applied the entry and answered the client."));
            }
        }
        for flight in replay.flights.iter_mut().filter(|f| matches!(f.kind, K::Call | K::Propose)) {
            flight.text = format!("{}: {label}", flight.text);
        }
        if let Some(host) = replay.end.hosts.first_mut() {
            host.last_call = Some(call.clone());
        }
        Some(replay)
    }

    /// The replay of a member's election in a term, or `None` if no other member voted for it.
    pub fn for_election(
        flights: &[Flight],
        winner: &str,
        term: u64,
        end: &Frame,
    ) -> Option<Replay> {
        // Pre-votes are repeated with the same term, so take the last round.
        let sent = |kind: K| {
            let is_own = |f: &&Flight| f.kind == kind && f.from == winner && f.term == term;
            let mut own = flights.iter().filter(is_own);
            if kind == K::Append {
                first_per_receiver(&mut own)
            } else {
                first_per_receiver(&mut own.rev())
            }
        };
        let pre_votes = sent(K::PreVote);
        let requests = sent(K::Vote);
        let votes = find_responses(flights, &requests, K::VoteReply);
        votes.iter().find(|vote| !vote.rejected)?;
        let is_transfer =
            |f: &&Flight| f.kind == K::TimeoutNow && f.to == winner && f.term + 1 == term;
        let transfer = flights.iter().rfind(is_transfer);
        let old = transfer.map_or("", |transfer| &transfer.from);
        let mut replay = Replay::new(winner, old, Subject::Election { term }, end);
        replay.add_step(transfer.as_slice(), texts("{1} transferred its leadership to {0}."));
        replay.add_step(&pre_votes, texts("{0} timed out and asked whether it could win."));
        replay.add_step(
            &find_responses(flights, &pre_votes, K::PreVoteReply),
            texts("{0} needed {2} of {3} pre-votes to start an election."),
        );
        replay.add_step(
            &requests,
            texts(if replay.captions.is_empty() {
                "{0} timed out, started a new term and asked for votes."
            } else {
                "{0} started a new term and asked for votes."
            }),
        );
        replay.add_step(&votes, texts("The votes came back. {0} needed {2} of {3}."));
        replay.add_step(&sent(K::Append), texts("{0} was elected and sent an empty first entry."));
        Some(replay)
    }

    /// The replay's duration in real time.
    pub fn duration_ms(&self) -> f64 {
        self.captions.len() as f64 * STEP_MS
    }

    /// The middle of the step that is `offset` steps from the one that `part` is in. It is outside
    /// 0 to 1 if there is no such step.
    pub fn middle_of_step(&self, part: f64, offset: i8) -> f64 {
        let steps = self.captions.len() as f64;
        ((part * steps).floor() + f64::from(offset) + 0.4) / steps
    }

    /// Whether a frame of this replay is in the step that answers the client.
    pub fn shows_reply(&self, frame: &Frame) -> bool {
        frame.flights.iter().any(|flight| flight.kind == K::Reply)
    }

    /// The caption for a frame of this replay.
    pub fn caption(&self, frame: &Frame, language: &Language) -> Caption {
        let steps = self.captions.len();
        let step = ((frame.time_us / STEP_US) as usize + 1).min(steps);
        let (needed, voters) = self.quorum();
        let text =
            language.fill(self.captions[step - 1], &[&self.member, &self.leader, &needed, &voters]);
        Caption { step, steps, text }
    }

    /// The quorum size and the number of voters that decided the outcome.
    fn quorum(&self) -> (usize, usize) {
        if let Subject::Write { change: Some(change), .. } = &self.subject {
            let voters = change.voters_before();
            return (voters / 2 + 1, voters);
        }
        let clusters = clusters(&self.end);
        let own = clusters.iter().find(|c| c.members.iter().any(|m| m.name == self.member));
        own.map_or((1, 1), |cluster| (cluster.quorum(), cluster.voter_names().len()))
    }

    /// The frame at `part` of the replay, from 0 to 1.
    pub fn frame_at(&self, part: f64) -> Frame {
        let time_us = (part * (self.captions.len() as u64 * STEP_US) as f64) as Micros;
        let flights = self.flights.iter().filter(|flight| flight.sent_us <= time_us);
        let mut frame =
            Frame { held: true, time_us, flights: flights.cloned().collect(), ..self.end.clone() };
        // The headline finds recent losses by time, which a replay does not keep.
        frame.losses.clear();
        let arrived: Vec<&Flight> =
            self.flights.iter().filter(|f| f.arrives_us <= time_us).collect();
        let is_open = self.flights.iter().any(|f| f.kind == K::Reply && f.arrives_us > time_us);
        if let Some(call) =
            frame.hosts.first_mut().and_then(|host| host.last_call.as_mut()).filter(|_| is_open)
        {
            (call.outcome, call.took_us) = (Outcome::Open, 0);
        }
        match &self.subject {
            Subject::Write { index, change } if part < 1.0 => {
                let is_committed = self.rewind_write(*index, &arrived, &mut frame);
                if let Some(change) = change.as_ref().filter(|_| !is_committed) {
                    change.undo(&mut frame);
                }
            }
            Subject::Election { term } => self.rewind_election(*term, &arrived, &mut frame),
            _ => {}
        }
        frame
    }

    /// Shows the entry, and that it is committed, only where those messages have arrived. Returns
    /// whether the leader has committed it.
    fn rewind_write(&self, index: u64, arrived: &[&Flight], frame: &mut Frame) -> bool {
        let cluster = self.end.members.iter().find(|m| m.name == self.leader);
        let peers = cluster.map_or(&[][..], |leader| &leader.peers);
        let has_acked =
            |name: &str| arrived.iter().any(|f| f.kind == K::AppendReply && f.from == name);
        let votes = |m: &&MemberView| {
            has_acked(&m.name) && !peers.iter().any(|p| p.id == m.id && p.learner)
        };
        let has_received = |name: &str, has_entries: bool| {
            arrived
                .iter()
                .any(|f| f.kind == K::Append && f.to == name && (f.entries > 0) == has_entries)
        };
        let is_appended = arrived.iter().any(|f| f.to == self.leader);
        let copies = usize::from(is_appended) + self.end.members.iter().filter(votes).count();
        let is_committed = copies >= self.quorum().0;
        let until = |has: bool| index.saturating_sub(u64::from(!has));
        for member in frame
            .members
            .iter_mut()
            .filter(|m| cluster.is_some_and(|l| l.cluster_id == m.cluster_id))
        {
            if member.name == self.leader {
                truncate_log(member, until(is_appended), until(is_committed));
                for (name, matched) in &mut member.matches {
                    *matched = until(has_acked(name)).min(*matched);
                }
            } else {
                let has = has_received(&member.name, true);
                let knows_commit = has_received(&member.name, false);
                truncate_log(member, until(has), until(knows_commit));
            }
        }
        is_committed
    }

    /// Shows no leader until a quorum's votes have arrived, and no entry of the new term before it
    /// was sent.
    fn rewind_election(&self, term: u64, arrived: &[&Flight], frame: &mut Frame) {
        let winner = &self.member;
        let grants = |kind| {
            let granted = arrived.iter().filter(|f| f.kind == kind && !f.rejected);
            granted.map(|f| f.from.clone()).chain([winner.clone()]).collect::<Vec<String>>()
        };
        let was_sent = |kind| frame.flights.iter().any(|f| f.kind == kind);
        let (role, votes) = match grants(K::VoteReply) {
            votes if votes.len() >= self.quorum().0 => (Role::Leader, votes),
            votes if was_sent(K::Vote) => (Role::Candidate, votes),
            _ if was_sent(K::PreVote) => (Role::PreCandidate, grants(K::PreVoteReply)),
            _ => (Role::Follower, Vec::new()),
        };
        let has_received =
            |kind, name: &str| arrived.iter().any(|f| f.kind == kind && f.to == name);
        for member in frame.members.iter_mut().filter(|member| member.term == term) {
            let is_winner = member.name == *winner;
            let has_entry = if is_winner {
                role == Role::Leader
            } else {
                has_received(K::Append, &member.name)
            };
            // The replay ends before the new term's first entry is committed.
            let last =
                member.cells.iter().rfind(|cell| cell.term < term).map_or(0, |cell| cell.index);
            truncate_log(member, last + u64::from(has_entry), last);
            if !has_entry {
                member.leader.clear();
            }
            let has_term = if is_winner {
                matches!(role, Role::Candidate | Role::Leader)
            } else {
                has_entry || has_received(K::Vote, &member.name)
            };
            if !has_term {
                member.term = term - 1;
                member.vote.clear();
            }
            if is_winner {
                (member.role, member.votes_granted) = (role, votes.clone());
            } else if member.name == self.leader && role == Role::Follower {
                member.role = Role::Leader;
            }
        }
    }
}

/// Hides a member's entries after `last`, and its commits after `commit`.
fn truncate_log(member: &mut MemberView, last: u64, commit: u64) {
    member.cells.retain(|cell| cell.index <= last);
    member.last_index = member.last_index.min(last);
    member.commit = member.commit.min(commit);
    member.applied = member.applied.min(commit);
}

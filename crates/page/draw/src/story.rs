//! A slow-motion replay of the messages that one command caused.
//!
//! At real speed a write takes 25 ms, so the request, appends, acknowledgements and response appear
//! at once. A replay (`Story`) consists only of recorded messages. Each gets a *leg* of equal
//! duration, which starts when the last message that could have caused it has arrived. Causal order
//! is therefore preserved: no response precedes its request, and no OK precedes its quorum.
//! [`Story::frame`] is one moment of the replay, drawn like any other frame.
//!
//! Left out: unrelated heartbeats and concurrent activity.

use crate::cluster::clusters;
use frame::{Flight, Frame, MemberView, MessageKind, Micros, Outcome, Role};

/// The maximum real-time duration of a replay and of one leg.
const WHOLE_MS: f64 = 2_500.0;
const LEG_MS_MAX: f64 = 600.0;
/// The duration of a leg in the replay's frames, regardless of the real latency.
const LEG_US: Micros = 10_000;

#[derive(Clone, Debug, PartialEq)]
pub struct Story {
    legs: Vec<Leg>,
    /// The end of the last leg.
    end: u32,
    kind: Kind,
}

#[derive(Clone, Debug, PartialEq)]
struct Leg {
    flight: Flight,
    /// When it leaves and arrives, in legs from the start.
    from: u32,
    to: u32,
}

#[derive(Clone, Debug, PartialEq)]
enum Kind {
    /// A client request.
    Call,
    /// That member was elected in that term.
    Election { winner: String, term: u64 },
}

/// Messages of an election.
fn is_vote(kind: MessageKind) -> bool {
    use MessageKind as K;
    matches!(kind, K::PreVote | K::PreVoteReply | K::Vote | K::VoteReply)
}

impl Story {
    /// The replay of the latest answered call. `flights` are the messages since the command began,
    /// in send order.
    pub fn of_call(flights: &[Flight]) -> Option<Story> {
        let answer = flights.iter().rposition(|f| f.kind == MessageKind::Reply)?;
        let (client, member) = (&flights[answer].to, &flights[answer].from);
        let asks = |f: &Flight| f.kind == MessageKind::Call && f.from == *client && f.to == *member;
        let question = flights[..answer].iter().rposition(asks)?;
        let (asked, answered) = (&flights[question], &flights[answer]);
        let mut chosen = vec![asked];
        for flight in &flights[question + 1..] {
            let between = flight.sent_us <= answered.sent_us && !flight.lost;
            let is_raft = !matches!(flight.kind, MessageKind::Call | MessageKind::Reply);
            if between && is_raft && follows(flight, &chosen) {
                chosen.push(flight);
            }
        }
        chosen.push(answered);
        Story::told(&chosen, Kind::Call)
    }

    /// The replay of a member's election in a term.
    pub fn of_election(flights: &[Flight], winner: &str, term: u64) -> Option<Story> {
        let is_own = |f: &&Flight| {
            let among = f.from == winner || f.to == winner;
            let first = f.kind == MessageKind::Append && f.from == winner;
            !f.lost && among && f.term == term && (is_vote(f.kind) || first)
        };
        let chosen: Vec<&Flight> = flights.iter().filter(is_own).collect();
        let has_votes = chosen
            .iter()
            .any(|f| f.kind == MessageKind::VoteReply && f.to == winner && !f.rejected);
        let kind = Kind::Election { winner: winner.into(), term };
        if has_votes { Story::told(&chosen, kind) } else { None }
    }

    fn told(chosen: &[&Flight], kind: Kind) -> Option<Story> {
        let mut legs: Vec<Leg> = Vec::new();
        for flight in chosen {
            // Start after every message that had arrived anywhere when this one was sent.
            let before = legs.iter().filter(|leg| leg.flight.arrives_us <= flight.sent_us);
            let from = before.map(|leg| leg.to).max().unwrap_or(0);
            legs.push(Leg { flight: (*flight).clone(), from, to: from + 1 });
        }
        let end = legs.iter().map(|leg| leg.to).max()?;
        Some(Story { legs, end, kind })
    }

    /// The replay's duration in real time.
    pub fn length_ms(&self) -> f64 {
        // Leave half a leg to show the result.
        (f64::from(self.end) + 0.5) * (WHOLE_MS / (f64::from(self.end) + 0.5)).min(LEG_MS_MAX)
    }

    /// Rounds `part` up to the end of its leg, for users who prefer reduced motion.
    pub fn step(&self, part: f64) -> f64 {
        let legs = f64::from(self.end) + 0.5;
        ((part * legs).floor() + 1.0).min(legs) / legs
    }

    /// The frame at `part` of the replay, 0 to 1. `now` is the state at its end.
    pub fn frame(&self, part: f64, now: &Frame) -> Frame {
        let at = part.clamp(0.0, 1.0) * (f64::from(self.end) + 0.5);
        let is_there = |leg: &&Leg| f64::from(leg.to) <= at;
        let mut frame = now.clone();
        frame.held = true;
        frame.time_us = (at * LEG_US as f64) as Micros;
        let flights = self.legs.iter().filter(|leg| f64::from(leg.from) <= at);
        frame.flights = flights
            .map(|leg| Flight {
                sent_us: u64::from(leg.from) * LEG_US,
                arrives_us: u64::from(leg.to) * LEG_US,
                ..leg.flight.clone()
            })
            .collect();
        let arrived: Vec<&Flight> =
            self.legs.iter().filter(is_there).map(|leg| &leg.flight).collect();
        match &self.kind {
            Kind::Call => self.call(&arrived, at, &mut frame),
            Kind::Election { winner, term } => election(&arrived, winner, *term, &mut frame),
        }
        frame
    }

    /// Rewinds the frame: the call is open until its response arrives, and a follower has the entry
    /// only once its acknowledgement has arrived.
    fn call(&self, arrived: &[&Flight], at: f64, frame: &mut Frame) {
        let is_answered = arrived.iter().any(|f| f.kind == MessageKind::Reply);
        let call = frame.hosts.first_mut().and_then(|host| host.last_call.as_mut());
        if let Some(call) = call.filter(|_| !is_answered) {
            (call.outcome, call.took_us) = (Outcome::Open, 0);
        }
        let appends = || self.legs.iter().filter(|leg| leg.flight.kind == MessageKind::Append);
        let Some(first) = appends().find(|leg| leg.flight.entries > 0) else { return };
        let leader = first.flight.from.clone();
        let entries = u64::from(first.flight.entries);
        let is_written = f64::from(first.from) <= at;
        let has = |name: &str| {
            let received = |f: &&Flight| f.kind == MessageKind::AppendReply && f.from == name;
            if name == leader { is_written } else { arrived.iter().any(received) }
        };
        let needed = clusters(frame).first().map_or(1, |cluster| cluster.quorum());
        let names: Vec<String> = frame.members.iter().map(|m| m.name.clone()).collect();
        let is_decided = names.iter().filter(|name| has(name)).count() >= needed;
        for member in &mut frame.members {
            if member.name == leader {
                // Until the new entry is appended, show agreement on the previous one.
                let (newest, before) =
                    (member.last_index, member.last_index.saturating_sub(entries));
                let known = |name: &String| if has(name) { newest } else { before };
                member.last_index = known(&leader);
                member.matches = names.iter().map(|name| (name.clone(), known(name))).collect();
            }
            if !is_decided {
                let before = member.last_index.saturating_sub(entries);
                (member.commit, member.applied) =
                    (member.commit.min(before), member.applied.min(before));
            }
        }
    }
}

/// Whether one of `chosen` could have caused `flight` by reaching its sender earlier. A heartbeat
/// counts only if it was sent at the moment of arrival, as for a ReadIndex.
fn follows(flight: &Flight, chosen: &[&Flight]) -> bool {
    chosen.iter().any(|cause| {
        cause.to == flight.from
            && match flight.kind.is_heartbeat() {
                true => cause.arrives_us == flight.sent_us,
                false => cause.arrives_us <= flight.sent_us,
            }
    })
}

/// Rewinds the frame so that there is no leader until a quorum has granted its votes.
fn election(arrived: &[&Flight], winner: &str, term: u64, frame: &mut Frame) {
    let grants = |kind| {
        let is_grant = move |f: &&&Flight| f.kind == kind && !f.rejected && f.to == winner;
        arrived.iter().filter(is_grant).map(|f| f.from.clone()).collect::<Vec<String>>()
    };
    let (pre, votes) = (grants(MessageKind::PreVoteReply), grants(MessageKind::VoteReply));
    let needed = clusters(frame).first().map_or(1, |cluster| cluster.quorum());
    if votes.len() + 1 >= needed {
        return;
    }
    let has_pre = pre.len() + 1 >= needed || arrived.iter().any(|f| f.kind == MessageKind::Vote);
    let (role, granted) = match has_pre {
        true => (Role::Candidate, votes),
        false => (Role::PreCandidate, pre),
    };
    for member in &mut frame.members {
        let MemberView { name, leader, .. } = member;
        if name == winner {
            member.votes_granted =
                std::iter::once(winner.to_string()).chain(granted.clone()).collect();
            (member.role, member.term) = (role, term);
            member.matches.clear();
        } else if *leader == winner {
            leader.clear();
            let asked = |f: &&Flight| f.kind == MessageKind::Vote && f.to == member.name;
            member.term = if arrived.iter().any(asked) { term } else { term.saturating_sub(1) };
        }
    }
}

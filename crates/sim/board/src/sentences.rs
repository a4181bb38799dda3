//! The English texts of outcomes, refusals and properties. Each is a template with its values, so that
//! the page can translate it.

use std::fmt::{self, Display};

use crate::{Event, Outcome, Property, Refusal, RequestState, VoteRefusal, message_name};
pub(crate) use primitives::texts;

pub use primitives::Sentence;
pub(crate) use primitives::fill;

impl Outcome {
    pub fn sentence(&self) -> Sentence {
        let member = &self.member;
        match &self.event {
            Event::Campaigned { term, is_pre_vote: false } => {
                fill("{0} asked for votes for term {1}.", &[member, term])
            }
            Event::Campaigned { term, is_pre_vote: true } => {
                fill("{0} asked for pre-votes for term {1}.", &[member, term])
            }
            Event::CannotCampaign => fill("{0} cannot start an election now.", &[member]),
            Event::Voted { candidate, term, is_pre_vote: false } => {
                fill("{0} gave {1} its vote for term {2}.", &[member, candidate, term])
            }
            Event::Voted { candidate, term, is_pre_vote: true } => {
                fill("{0} gave {1} its pre-vote for term {2}.", &[member, candidate, term])
            }
            Event::VoteRefused { candidate, reason } => reason.sentence(member, candidate),
            Event::VotesCounted { votes, needed } => {
                fill("{0} has {1} of the {2} votes that it needs.", &[member, votes, needed])
            }
            Event::Elected { term } => fill("{0} became the leader of term {1}.", &[member, term]),
            Event::SteppedDown { term } => {
                fill("{0} became a follower in term {1}.", &[member, term])
            }
            Event::StaysLeader => fill("{0} stays leader for another election timeout.", &[member]),
            Event::QuorumLost => {
                fill("{0} has not heard from a quorum, and stepped down.", &[member])
            }
            Event::Appended { entry } if entry.label == "empty" => {
                fill("{0} appended the empty entry {1}.", &[member, &entry.index])
            }
            Event::Appended { entry } => {
                fill("{0} appended entry {1} ({2}).", &[member, &entry.index, &entry.label])
            }
            Event::Accepted { index, replaced } if replaced.is_empty() => {
                fill("{0} accepted entry {1}.", &[member, index])
            }
            Event::Accepted { index, .. } => fill(
                "{0} accepted entry {1} and deleted its conflicting entries.",
                &[member, index],
            ),
            Event::AppendRefused { index, term } => fill(
                "{0} refused the append, because it has no entry {1} of term {2}.",
                &[member, index, term],
            ),
            Event::NextIndexLowered { follower, index, .. } => {
                fill("{0} moved its next index for {1} back to {2}.", &[member, follower, index])
            }
            Event::Acknowledged { follower, index } => {
                fill("{0} learnt that {1} has entry {2}.", &[member, follower, index])
            }
            Event::EarlierTermNotCommitted { index } => fill(
                "{0} did not commit entry {1}, which is on a quorum but from an earlier term.",
                &[member, index],
            ),
            Event::Committed { index } => fill("{0} committed entry {1}.", &[member, index]),
            Event::LearntCommit { index } => {
                fill("{0} learnt that entry {1} is committed.", &[member, index])
            }
            Event::ChangeRefused => fill(
                "{0} dropped the membership change, because an earlier one may be pending.",
                &[member],
            ),
            Event::AwaitsSync { .. } => {
                fill("{0} waits for its disk before it sends anything.", &[member])
            }
            Event::ConfirmingRead => {
                fill("{0} asked a quorum to confirm that it still leads.", &[member])
            }
            Event::ReadRetried { has_new_context: true } => {
                fill("{0} sent its read request again, with a new context.", &[member])
            }
            Event::ReadRetried { has_new_context: false } => {
                fill("{0} sent its read request again, with the same context.", &[member])
            }
            Event::Forwarded { leader } => {
                fill("{0} forwarded the request to {1}.", &[member, leader])
            }
            Event::RequestWaits => fill("{0} cannot serve the request yet.", &[member]),
            Event::Answered { request, state } => state.sentence(member, *request),
            Event::HeartbeatsSent => fill("{0} sent heartbeats.", &[member]),
            Event::StaleMessage { from, term } => {
                fill("{0} rejected {1}'s message, because term {2} is over.", &[member, from, term])
            }
            Event::Received { from, kind } => {
                fill("{0} received {1}'s {2} message.", &[member, from, &message_name(*kind)])
            }
            Event::Dropped { to, kind } => {
                fill("{0}'s {1} message to {2} was lost.", &[member, &message_name(*kind), to])
            }
            Event::Duplicated { to, kind } => fill(
                "{0}'s {1} message to {2} was duplicated.",
                &[member, &message_name(*kind), to],
            ),
            Event::Synced => fill("{0} finished its disk write.", &[member]),
            Event::Flushed { index, stored_index } => fill(
                "{0} stored its data up to entry {1}, with applied index {2}.",
                &[member, index, stored_index],
            ),
            Event::Crashed { loses_write: false } => fill("{0} crashed.", &[member]),
            Event::Crashed { loses_write: true } => {
                fill("{0} crashed and lost its unsynced write.", &[member])
            }
            Event::Started { term } => fill("{0} started in term {1}.", &[member, term]),
            Event::Exited { reason } => fill("{0} exited: \"{1}\"", &[member, reason]),
            Event::Waived(rule) => {
                fill("With the rule {0} on, this would have gone differently.", &[&rule.name()])
            }
            Event::Violated(property) => {
                fill("Violated: {property}.", &[]).with("property", property.title().into())
            }
        }
    }
}

impl VoteRefusal {
    fn sentence(&self, voter: &str, candidate: &str) -> Sentence {
        let template = texts(match self {
            VoteRefusal::AlreadyVoted { .. } => {
                "{0} did not vote for {1}, because it has voted for {2} in this term."
            }
            VoteRefusal::HasLeader => {
                "{0} did not vote for {1}, because this term already has a leader."
            }
            VoteRefusal::LeaderLease => {
                "{0} did not vote for {1}, because it leads or has just heard from its leader. etcd adds this to Raft."
            }
            VoteRefusal::OlderLastTerm => {
                "{0} did not vote for {1}, because its own last entry has a higher term."
            }
            VoteRefusal::ShorterLog => "{0} did not vote for {1}, because its own log is longer.",
        });
        match self {
            VoteRefusal::AlreadyVoted { candidate: other } => {
                fill(template, &[&voter, &candidate, other])
            }
            _ => fill(template, &[&voter, &candidate]),
        }
    }
}

impl RequestState {
    fn sentence(&self, member: &str, request: u32) -> Sentence {
        match self {
            RequestState::Pending | RequestState::Unknown => {
                fill("The client of request {0} gave up without an answer.", &[&request])
            }
            RequestState::Done(None) => {
                fill("{0} answered request {1}: done.", &[&member, &request])
            }
            RequestState::Done(Some(value)) => {
                fill("{0} answered request {1}: the value is {2}.", &[&member, &request, value])
            }
            RequestState::Failed(error) => {
                fill("{0} answered request {1}: {2}.", &[&member, &request, error])
            }
        }
    }
}

impl Refusal {
    pub fn sentence(&self) -> Sentence {
        match self {
            Refusal::Syntax(text) => Sentence::verbatim(text),
            Refusal::NotManual => fill("manual mode is off; use 'lab manual on'", &[]),
            Refusal::Unsupported => {
                fill("manual mode needs a simulated cluster without machines", &[])
            }
            Refusal::Busy => fill("the previous move is still being played", &[]),
            Refusal::NotOnOffer => fill("this puzzle does not allow that; see 'lab moves'", &[]),
            Refusal::UnknownMember(name) => fill("no member named '{0}'", &[name]),
            Refusal::Down(name) => fill("{0} is not running", &[name]),
            Refusal::NotLeader(name) => fill("{0} is not a leader", &[name]),
            Refusal::AlreadyLeader(name) => fill("{0} is already a leader", &[name]),
            Refusal::NoSuchMessage(message) => {
                fill("no message '{0}' is in flight; see 'lab board'", &[message])
            }
            Refusal::NothingToDeliver => fill("there is no such message to deliver", &[]),
            Refusal::NeverDuplicated(kind) => {
                fill("etcd's transport never duplicates a {0} message", &[&message_name(*kind)])
            }
            Refusal::NoPendingWrite(name) => fill("{0} has no pending disk write", &[name]),
            Refusal::NoPendingRead(name) => fill("{0} has no unanswered read request", &[name]),
            Refusal::NoPendingRequest(number) => fill("request {0} is not pending", &[number]),
            Refusal::MemberCount(count) => fill(
                "this cluster must have been founded with one member for each log; it has {0}",
                &[count],
            ),
            Refusal::CannotRemove(name) => fill("{0} is not a voter, or is the last one", &[name]),
        }
    }
}

impl Property {
    pub fn title(self) -> &'static str {
        texts(match self {
            Property::OneLeaderPerTerm => "One leader per term",
            Property::LogsMatch => "Logs match",
            Property::CommittedEntriesSurvive => "Committed entries survive",
            Property::ReadsAreCurrent => "Reads are up to date",
            Property::EqualData => "Equal logs give equal data",
            Property::NoCrashes => "No member crashes by itself",
            Property::IsolatedLeaderStepsDown => "An isolated leader steps down",
            Property::IsolatedMemberKeepsTerm => "An isolated member keeps its term",
        })
    }
}

impl Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.sentence().fmt(f)
    }
}

impl Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.sentence().fmt(f)
    }
}

impl Display for Property {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.title())
    }
}

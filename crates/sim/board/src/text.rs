//! Names, and the board as text for a terminal.

use std::fmt::{self, Display};

use primitives::MessageKind;

use crate::{Board, BoardMember, Message, PlayedMove, Property, RequestState};

impl Property {
    pub const ALL: [Property; 8] = [
        Property::OneLeaderPerTerm,
        Property::LogsMatch,
        Property::CommittedEntriesSurvive,
        Property::ReadsAreCurrent,
        Property::EqualData,
        Property::NoCrashes,
        Property::IsolatedLeaderStepsDown,
        Property::IsolatedMemberKeepsTerm,
    ];

    /// Its name in the check `violated`.
    pub fn name(self) -> &'static str {
        match self {
            Property::OneLeaderPerTerm => "one-leader-per-term",
            Property::LogsMatch => "logs-match",
            Property::CommittedEntriesSurvive => "committed-entries-survive",
            Property::ReadsAreCurrent => "reads-are-current",
            Property::EqualData => "equal-data",
            Property::NoCrashes => "no-crashes",
            Property::IsolatedLeaderStepsDown => "isolated-leader-steps-down",
            Property::IsolatedMemberKeepsTerm => "isolated-member-keeps-term",
        }
    }
}

impl RequestState {
    /// Its value in the check `request`.
    pub fn name(&self) -> &'static str {
        match self {
            RequestState::Pending => "pending",
            RequestState::Done(_) => "done",
            RequestState::Failed(_) => "failed",
            RequestState::Unknown => "unknown",
        }
    }
}

impl Display for RequestState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RequestState::Done(Some(value)) => write!(f, "the value is {value}"),
            RequestState::Failed(error) => f.write_str(error),
            state => f.write_str(state.name()),
        }
    }
}

impl PlayedMove {
    pub fn explanation(&self) -> String {
        self.outcomes.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
    }
}

impl Display for BoardMember {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let state = if self.is_up { self.role.as_str() } else { "down" };
        write!(f, "{}: {state}, term {}, commit {}", self.name, self.term, self.commit)?;
        self.vote.iter().try_for_each(|vote| write!(f, ", voted for {vote}"))?;
        self.data.iter().try_for_each(|(key, value)| write!(f, ", {key}={value}"))?;
        f.write_str(if self.has_pending_write { ", write pending\n " } else { "\n " })?;
        self.log.iter().try_for_each(|cell| {
            let note = if cell.is_durable { "" } else { ", unsynced" };
            write!(f, " [{} t{} {}{note}]", cell.entry.index, cell.entry.term, cell.entry.label)
        })
    }
}

impl Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Message { index, log_term, commit, .. } = self;
        write!(f, "{}: term {}", self.reference, self.term)?;
        match self.reference.kind {
            MessageKind::Append => write!(f, ", commit {commit}, after [{index} t{log_term}]")?,
            MessageKind::Vote | MessageKind::PreVote => {
                write!(f, ", last entry [{index} t{log_term}]")?
            }
            MessageKind::AppendReply => write!(f, ", index {index}")?,
            _ => {}
        }
        self.entries.iter().try_for_each(|entry| write!(f, ", {}", entry.label))?;
        self.read_context.iter().try_for_each(|context| write!(f, ", read context {context}"))?;
        f.write_str(if self.is_rejection { ", refused" } else { "" })
    }
}

impl Display for Board {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.rules_off.iter().try_for_each(|rule| writeln!(f, "rule off: {}", rule.name()))?;
        self.members.iter().try_for_each(|member| writeln!(f, "{member}"))?;
        self.messages.iter().try_for_each(|message| writeln!(f, "in flight: {message}"))?;
        for (number, request) in (1..).zip(&self.requests) {
            writeln!(f, "request {number} ({}): {}", request.sent, request.state)?;
        }
        self.violations()
            .try_for_each(|(property, text)| writeln!(f, "violated: {property}: {text}"))
    }
}

//! Manual mode as plain data: the [`Command`]s, the [`Board`] that shows a position, the explanation
//! of each move, and compiled [`Puzzle`]s. `docs/puzzles.md` describes them for users.
//!
//! Every `Display` is English. The page translates a [`Sentence`].

mod outcome;
mod puzzle;
mod sentences;
mod text;
pub mod whiteboard;

use host_query::Value;
use primitives::{Micros, Role};
use serde::{Deserialize, Serialize};
use session_input::{Moment, SessionLog};

pub use outcome::{Event, Outcome, Refusal, VoteRefusal};
pub use puzzle::{Payoff, Puzzle, PuzzleText, Source, Verdict, input_for_line, session_log};
pub use raft_rules::{LogEntry, Rule, RuleSet};
pub use sentences::Sentence;
pub use session_input::manual::{
    Command, GroupAction, MemberAction, MessageAction, MessageRef, Move, Offer, message_name,
};

/// No command takes more virtual time than this.
pub const COMMAND_US: Micros = 250_000;

/// A position. Outside manual mode, only `rules_off` is filled in.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Board {
    pub is_manual: bool,
    /// A command is still being played.
    pub is_busy: bool,
    pub rules_off: Vec<Rule>,
    pub members: Vec<BoardMember>,
    /// For each follower of the newest leader, the index of the entry that it sends next.
    pub next_indexes: Vec<(String, u64)>,
    /// The messages in flight, oldest first.
    pub messages: Vec<Message>,
    /// Request N is at index N - 1.
    pub requests: Vec<Request>,
    /// Each checked property, with the checker's English text once it is violated.
    pub properties: Vec<(Property, Option<String>)>,
    /// Links that a partition cuts, as (from, to).
    pub cuts: Vec<(String, String)>,
    /// The moves that are possible now. A group move names all peers that can take part, and any
    /// subset of them is possible too. A put may have any key and value.
    pub offers: Vec<Move>,
    /// The moves since manual mode or the puzzle began.
    pub moves: Vec<PlayedMove>,
}

/// A member that is down is shown with the contents of its disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BoardMember {
    pub name: String,
    pub is_up: bool,
    pub role: Role,
    pub term: u64,
    pub vote: Option<String>,
    pub leader: Option<String>,
    pub commit: u64,
    /// The newest entries, oldest first.
    pub log: Vec<Cell>,
    /// The voters in the configuration that it has applied.
    pub voters: Vec<String>,
    /// The first keys of its store, with their values.
    pub data: Vec<(String, String)>,
    /// Its writes wait for `lab sync`.
    pub holds_writes: bool,
    pub has_pending_write: bool,
    /// Its term and vote would survive a crash.
    pub is_vote_durable: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cell {
    pub entry: LogEntry,
    /// This member knows that the entry is committed.
    pub is_committed: bool,
    pub is_durable: bool,
}

/// A message in flight.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    /// Never changes and is never reused.
    pub id: u32,
    /// Its name in a move. The ordinal changes as older messages leave.
    pub reference: MessageRef,
    /// 0 in a forwarded proposal or read request.
    pub term: u64,
    /// An append's preceding entry, a candidate's last entry, or the index that a reply is about.
    pub index: u64,
    pub log_term: u64,
    pub commit: u64,
    pub is_rejection: bool,
    pub entries: Vec<LogEntry>,
    /// The context of a read. Contexts are numbered from 1 in the order of their appearance.
    pub read_context: Option<u32>,
    /// The number of the move that sent it, or 0 if it is part of the starting position.
    pub since_move: u32,
}

/// A client's request, sent by a move.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// A [`Move::Put`], [`Move::Get`] or [`Move::Remove`].
    pub sent: Move,
    pub state: RequestState,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RequestState {
    Pending,
    /// With the value that a get returned, if the key exists.
    Done(Option<String>),
    /// With etcd's error message.
    Failed(String),
    /// The client timed out or lost its connection, so the request may still take effect.
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Property {
    OneLeaderPerTerm,
    LogsMatch,
    CommittedEntriesSurvive,
    ReadsAreCurrent,
    EqualData,
    NoCrashes,
    IsolatedLeaderStepsDown,
    /// Checked only for releases that use pre-vote.
    IsolatedMemberKeepsTerm,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlayedMove {
    pub played: Move,
    /// The explanation, in order of occurrence. It is empty only while the move is being played.
    pub outcomes: Vec<Outcome>,
    pub began_us: Micros,
    /// A hash of the members and messages after the move.
    pub position_hash: u64,
}

impl PlayedMove {
    /// The moment to go back to in order to undo this move.
    pub fn moment_before(&self, log: &SessionLog) -> Option<Moment> {
        let index = log.inputs.iter().rposition(|input| input.time_us <= self.began_us)?;
        log.moment_before(index as u32)
    }
}

impl Board {
    /// The members' position, as a whiteboard draws it.
    pub fn logs(&self) -> whiteboard::Logs {
        let log = |member: &BoardMember| whiteboard::Log {
            entries: member.log.iter().map(|cell| cell.entry.term).collect(),
            term: Some(member.term),
            commit: member.commit as usize,
            is_leader: member.is_up && member.role == Role::Leader,
            label: None,
        };
        whiteboard::Logs(self.members.iter().map(log).collect())
    }

    /// The violated properties, with the checkers' texts.
    pub fn violations(&self) -> impl Iterator<Item = (Property, &str)> {
        self.properties.iter().filter_map(|(property, text)| Some((*property, text.as_deref()?)))
    }

    /// The values of the check language's terms about the board.
    #[cold]
    pub fn check_terms(&self) -> Vec<(String, Value)> {
        let leaders = self.members.iter().filter(|it| it.is_up && it.role == Role::Leader);
        let mut terms = vec![("leaders()".to_string(), Value::Number(leaders.count() as i64))];
        for (property, violation) in &self.properties {
            terms
                .push((format!("violated({})", property.name()), Value::Flag(violation.is_some())));
        }
        let tip =
            |member: &BoardMember| member.log.last().map(|it| (it.entry.term, it.entry.index));
        for member in &self.members {
            let name = &member.name;
            let mut log = Vec::new();
            for Cell { entry, .. } in &member.log {
                terms.push((
                    format!("entry({name},{})", entry.index),
                    Value::Number(entry.term as i64),
                ));
                log.push(entry.term.to_string());
            }
            terms.push((format!("log({name})"), Value::Text(log.join(" "))));
            let voters = self
                .members
                .iter()
                .filter(|it| member.voters.contains(&it.name) && tip(it) <= tip(member));
            terms.push((
                format!("canwin({name})"),
                Value::Flag(voters.count() > member.voters.len() / 2),
            ));
            let sent = self.messages.iter().filter(|it| it.reference.from == *name);
            terms.push((format!("inflight({name})"), Value::Number(sent.count() as i64)));
            for (key, value) in &member.data {
                terms.push((format!("stored({},{key})", member.name), Value::Text(value.clone())));
            }
        }
        for (number, request) in (1..).zip(&self.requests) {
            terms.push((format!("request({number})"), Value::Text(request.state.name().into())));
        }
        terms
    }
}

//! The commands of manual mode, and their text form: a `lab` command line.

use std::fmt::{self, Display};

use primitives::MessageKind;
use raft_rules::Rule;
use serde::{Deserialize, Serialize};

use super::logs::Logs;
use crate::SessionInput;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Command {
    Move(Move),
    Manual {
        is_on: bool,
    },
    Rule {
        rule: Rule,
        is_on: bool,
    },
    /// From now on, exactly these members' disk writes wait for [`MemberAction::Sync`].
    HoldWrites {
        members: Vec<String>,
    },
    /// A puzzle begins: the list of moves starts again, only these moves are on offer, and the
    /// settings can no longer be changed.
    Begin {
        offers: Vec<Offer>,
    },
    /// All members start again, with these logs.
    Logs(Logs),
    ShowRules,
    ShowBoard,
    ShowMoves,
    /// Sets the one-way latency between two lists of members, machines or zones. `None` restores it.
    Latency {
        ends: [Vec<String>; 2],
        latency_ms: Option<u32>,
    },
    /// Exactly these members or machines are in the zone.
    Zone {
        name: String,
        members: Vec<String>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Move {
    Message {
        action: MessageAction,
        message: MessageRef,
    },
    /// Delivers the oldest message until none is left.
    DeliverAll,
    Member {
        action: MemberAction,
        member: String,
    },
    Group {
        action: GroupAction,
        member: String,
        peers: Vec<String>,
    },
    /// Delivers messages between a leader and a peer until the peer has the leader's entry at `index`.
    Replicate {
        member: String,
        peer: String,
        index: u32,
    },
    Put {
        member: String,
        key: String,
        value: String,
    },
    /// A linearizable read.
    Get {
        member: String,
        key: String,
    },
    /// A client asks `member` to remove `target` from the cluster.
    Remove {
        member: String,
        target: String,
    },
    /// The client of a request, numbered from 1, times out.
    GiveUp {
        request: u32,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MessageAction {
    Deliver,
    /// Delivers the message, and then the receiver's reply.
    Reply,
    Drop,
    Duplicate,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MemberAction {
    /// Its election timer fires. A leader checks its quorum.
    Timeout,
    Heartbeat,
    /// Its pending disk writes complete.
    Sync,
    /// It commits its backend.
    Flush,
    Crash,
    /// It starts, after a crash if it is running.
    Restart,
    /// It sends its unanswered read request again.
    Retry,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum GroupAction {
    /// Delivers the member's vote requests to the peers, and their replies.
    Vote,
    /// [`MemberAction::Timeout`], then [`GroupAction::Vote`].
    Elect,
    /// Delivers messages between the member and the peers until none is left.
    Exchange,
}

/// Names a message by its link and kind, so that a list of moves stays valid if an unrelated move is
/// added or removed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageRef {
    pub from: String,
    pub to: String,
    pub kind: MessageKind,
    /// 1 for the oldest such message in flight.
    pub ordinal: u32,
}

/// A kind of move that a puzzle allows: `crash`, or `crash:m1` for one member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Offer {
    pub verb: String,
    pub member: Option<String>,
}

impl MessageAction {
    pub const ALL: [Self; 4] = [Self::Deliver, Self::Reply, Self::Drop, Self::Duplicate];

    pub fn verb(self) -> &'static str {
        ["deliver", "reply", "drop", "duplicate"][self as usize]
    }
}

impl MemberAction {
    pub const ALL: [Self; 7] = [
        Self::Timeout,
        Self::Heartbeat,
        Self::Sync,
        Self::Flush,
        Self::Crash,
        Self::Restart,
        Self::Retry,
    ];

    pub fn verb(self) -> &'static str {
        ["timeout", "heartbeat", "sync", "flush", "crash", "restart", "retry"][self as usize]
    }
}

impl GroupAction {
    pub const ALL: [Self; 3] = [Self::Vote, Self::Elect, Self::Exchange];

    pub fn verb(self) -> &'static str {
        ["vote", "elect", "exchange"][self as usize]
    }
}

impl Move {
    pub fn verb(&self) -> &'static str {
        match self {
            Move::Message { action, .. } => action.verb(),
            Move::DeliverAll => "deliver",
            Move::Member { action, .. } => action.verb(),
            Move::Group { action, .. } => action.verb(),
            Move::Replicate { .. } => "replicate",
            Move::Put { .. } => "put",
            Move::Get { .. } => "get",
            Move::Remove { .. } => "remove",
            Move::GiveUp { .. } => "give-up",
        }
    }

    /// The member that acts or is called. `None` for moves about messages and clients.
    pub fn member(&self) -> Option<&str> {
        match self {
            Move::Member { member, .. }
            | Move::Group { member, .. }
            | Move::Replicate { member, .. }
            | Move::Put { member, .. }
            | Move::Get { member, .. }
            | Move::Remove { member, .. } => Some(member),
            Move::Message { .. } | Move::DeliverAll | Move::GiveUp { .. } => None,
        }
    }

    fn parse(verb: &str, rest: &[&str]) -> Result<Move, String> {
        if let Some(action) = MessageAction::ALL.into_iter().find(|it| it.verb() == verb) {
            return match rest {
                ["all"] if action == MessageAction::Deliver => Ok(Move::DeliverAll),
                [from, to, kind, ordinal @ ..] if ordinal.len() < 2 => {
                    let kind = parse_kind(kind)?;
                    let ordinal = ordinal.first().map_or(Ok(1), |word| parse_number(word))?;
                    let message =
                        MessageRef { from: (*from).into(), to: (*to).into(), kind, ordinal };
                    Ok(Move::Message { action, message })
                }
                _ => Err(usage(verb, "FROM TO KIND [NUMBER], such as m1 m2 append")),
            };
        }
        if let Some(action) = MemberAction::ALL.into_iter().find(|it| it.verb() == verb) {
            let [member] = rest else { return Err(usage(verb, "MEMBER")) };
            return Ok(Move::Member { action, member: (*member).into() });
        }
        if let Some(action) = GroupAction::ALL.into_iter().find(|it| it.verb() == verb) {
            let [member, peers] = rest else {
                return Err(usage(verb, "MEMBER PEERS, such as m1 m2,m3"));
            };
            return Ok(Move::Group { action, member: (*member).into(), peers: parse_list(peers) });
        }
        match (verb, rest) {
            ("put", [member, pair]) if split_pair(pair).is_some() => {
                let (key, value) = split_pair(pair).unwrap_or_default();
                Ok(Move::Put { member: (*member).into(), key: key.into(), value: value.into() })
            }
            ("replicate", [member, peer, index]) => Ok(Move::Replicate {
                member: (*member).into(),
                peer: (*peer).into(),
                index: parse_number(index)?,
            }),
            ("replicate", _) => Err(usage(verb, "LEADER PEER INDEX")),
            ("put", _) => Err(usage(verb, "MEMBER KEY=VALUE")),
            ("get", [member, key]) => {
                Ok(Move::Get { member: (*member).into(), key: (*key).into() })
            }
            ("get", _) => Err(usage(verb, "MEMBER KEY")),
            ("remove", [member, target]) => {
                Ok(Move::Remove { member: (*member).into(), target: (*target).into() })
            }
            ("remove", _) => Err(usage(verb, "MEMBER MEMBER_TO_REMOVE")),
            ("give-up", [request]) => Ok(Move::GiveUp { request: parse_number(request)? }),
            ("give-up", _) => Err(usage(verb, "REQUEST_NUMBER")),
            _ => Err(format!("unknown move '{verb}'; see 'lab moves'")),
        }
    }
}

impl Offer {
    pub fn allows(&self, played: &Move) -> bool {
        self.verb == played.verb()
            && self.member.as_deref().is_none_or(|member| played.member() == Some(member))
    }

    pub fn parse(word: &str) -> Result<Offer, String> {
        let (verb, member) =
            word.split_once(':').map_or((word, None), |(verb, it)| (verb, Some(it)));
        if !crate::MANUAL_VERBS[SETTING_VERBS..].contains(&verb) {
            return Err(format!("'{verb}' is not a move"));
        }
        Ok(Offer { verb: verb.into(), member: member.map(String::from) })
    }
}

/// The number of leading [`crate::MANUAL_VERBS`] that are not moves.
const SETTING_VERBS: usize = 9;

/// The least is the ordinary latency of every link.
const LATENCIES_MS: std::ops::RangeInclusive<u32> = 5..=10_000;

impl Command {
    /// The input that plays this command.
    pub fn to_input(&self) -> SessionInput {
        SessionInput::Manual(self.clone())
    }

    /// Parses a whole line, which begins with `lab`. It must not need a shell's quoting or expansion.
    pub fn parse_line(line: &str) -> Result<Command, String> {
        match line.split_whitespace().collect::<Vec<_>>()[..] {
            ["lab", ref words @ ..] => Command::parse(words),
            _ => Err("a command must begin with 'lab'".into()),
        }
    }

    /// Parses the words after `lab`.
    pub fn parse(words: &[&str]) -> Result<Command, String> {
        let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_/.,:=".contains(c);
        // Logs may be quoted as one word, and have errors of their own.
        let plain = if words.first() == Some(&"logs") { &[] } else { words };
        if let Some(word) = plain.iter().find(|it| it.is_empty() || !it.chars().all(is_plain)) {
            return Err(format!("'{word}' may contain only letters, digits and -_/.,:="));
        }
        match *words {
            ["manual", state @ ("on" | "off")] => Ok(Command::Manual { is_on: state == "on" }),
            ["manual", ..] => Err(usage("manual", "on|off")),
            ["rule"] => Ok(Command::ShowRules),
            ["rule", state @ ("on" | "off"), name] => {
                let unknown = || format!("no rule named '{name}'; see 'lab rule'");
                Ok(Command::Rule {
                    rule: Rule::from_name(name).ok_or_else(unknown)?,
                    is_on: state == "on",
                })
            }
            ["rule", ..] => Err(usage("rule", "[on|off NAME]")),
            ["hold-writes", "none"] => Ok(Command::HoldWrites { members: Vec::new() }),
            ["hold-writes", members] => Ok(Command::HoldWrites { members: parse_list(members) }),
            ["hold-writes", ..] => Err(usage("hold-writes", "MEMBERS|none")),
            ["begin", ref offers @ ..] if !offers.is_empty() => {
                let offers = offers.iter().map(|word| Offer::parse(word));
                Ok(Command::Begin { offers: offers.collect::<Result<_, _>>()? })
            }
            ["begin"] => Err(usage("begin", "MOVE[:MEMBER]...")),
            ["logs", ref text @ ..] => {
                Logs::parse(&text.join(" ")).map(Command::Logs).map_err(|error| error.to_string())
            }
            ["latency", one, other, time] => Ok(Command::Latency {
                ends: [one, other].map(parse_list),
                latency_ms: parse_latency(time)?,
            }),
            ["latency", ..] => Err(usage("latency", "MEMBERS MEMBERS 80ms|off")),
            ["zone", name, members] if !name.contains(',') => {
                let members = if members == "none" { Vec::new() } else { parse_list(members) };
                Ok(Command::Zone { name: name.into(), members })
            }
            ["zone", ..] => Err(usage("zone", "NAME MEMBERS|none")),
            ["board"] => Ok(Command::ShowBoard),
            ["moves"] => Ok(Command::ShowMoves),
            [verb @ ("board" | "moves"), ..] => Err(format!("{verb} takes no argument")),
            [verb, ref rest @ ..] => Move::parse(verb, rest).map(Command::Move),
            [] => Err("no command given; see 'lab help'".into()),
        }
    }
}

const MESSAGE_KINDS: [(MessageKind, &str); 14] = [
    (MessageKind::PreVote, "pre-vote"),
    (MessageKind::PreVoteReply, "pre-vote-reply"),
    (MessageKind::Vote, "vote"),
    (MessageKind::VoteReply, "vote-reply"),
    (MessageKind::Append, "append"),
    (MessageKind::AppendReply, "append-reply"),
    (MessageKind::Heartbeat, "heartbeat"),
    (MessageKind::HeartbeatReply, "heartbeat-reply"),
    (MessageKind::ReadIndex, "read-index"),
    (MessageKind::ReadIndexReply, "read-index-reply"),
    (MessageKind::Snapshot, "snapshot"),
    (MessageKind::TimeoutNow, "timeout-now"),
    (MessageKind::Propose, "proposal"),
    (MessageKind::Other, "other"),
];

/// The name of a kind of message in a command.
pub fn message_name(kind: MessageKind) -> &'static str {
    MESSAGE_KINDS.iter().find(|(known, _)| *known == kind).map_or("other", |(_, name)| name)
}

fn usage(verb: &str, arguments: &str) -> String {
    format!("usage: lab {verb} {arguments}")
}

fn split_pair(word: &str) -> Option<(&str, &str)> {
    word.split_once('=').filter(|(key, _)| !key.is_empty())
}

fn parse_list(word: &str) -> Vec<String> {
    word.split(',').map(String::from).collect()
}

fn parse_number(word: &str) -> Result<u32, String> {
    word.parse().ok().filter(|it| *it > 0).ok_or_else(|| format!("'{word}' is not a number from 1"))
}

fn parse_latency(word: &str) -> Result<Option<u32>, String> {
    let in_unit = |unit, ms: u32| word.strip_suffix(unit)?.parse::<u32>().ok()?.checked_mul(ms);
    match in_unit("ms", 1).or(in_unit("s", 1000)) {
        Some(latency_ms) if LATENCIES_MS.contains(&latency_ms) => Ok(Some(latency_ms)),
        _ if word == "off" => Ok(None),
        _ => Err(format!("a latency is a whole number from 5ms to 10s, or off, not '{word}'")),
    }
}

fn parse_kind(word: &str) -> Result<MessageKind, String> {
    let found = MESSAGE_KINDS.iter().find(|(_, name)| *name == word);
    found
        .map(|(kind, _)| *kind)
        .ok_or_else(|| format!("no kind of message is named '{word}'; see 'lab board'"))
}

impl Display for MessageRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {}", self.from, self.to, message_name(self.kind))?;
        if self.ordinal > 1 { write!(f, " {}", self.ordinal) } else { Ok(()) }
    }
}

impl Display for Move {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "lab {} ", self.verb())?;
        match self {
            Move::Message { message, .. } => message.fmt(f),
            Move::DeliverAll => f.write_str("all"),
            Move::Member { member, .. } => f.write_str(member),
            Move::Group { member, peers, .. } => write!(f, "{member} {}", peers.join(",")),
            Move::Replicate { member, peer, index } => write!(f, "{member} {peer} {index}"),
            Move::Put { member, key, value } => write!(f, "{member} {key}={value}"),
            Move::Get { member, key: word } | Move::Remove { member, target: word } => {
                write!(f, "{member} {word}")
            }
            Move::GiveUp { request } => request.fmt(f),
        }
    }
}

impl Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let state = |is_on: &bool| if *is_on { "on" } else { "off" };
        match self {
            Command::Move(played) => played.fmt(f),
            Command::Manual { is_on } => write!(f, "lab manual {}", state(is_on)),
            Command::Rule { rule, is_on } => write!(f, "lab rule {} {}", state(is_on), rule.name()),
            Command::HoldWrites { members } if members.is_empty() => {
                f.write_str("lab hold-writes none")
            }
            Command::HoldWrites { members } => write!(f, "lab hold-writes {}", members.join(",")),
            Command::Begin { offers } => {
                f.write_str("lab begin")?;
                offers.iter().try_for_each(|Offer { verb, member }| match member {
                    Some(member) => write!(f, " {verb}:{member}"),
                    None => write!(f, " {verb}"),
                })
            }
            Command::Logs(logs) => write!(f, "lab logs {logs:#}"),
            Command::Latency { ends: [one, other], latency_ms } => {
                let time = latency_ms.map_or("off".into(), |it| format!("{it}ms"));
                write!(f, "lab latency {} {} {time}", one.join(","), other.join(","))
            }
            Command::Zone { name, members } if members.is_empty() => {
                write!(f, "lab zone {name} none")
            }
            Command::Zone { name, members } => write!(f, "lab zone {name} {}", members.join(",")),
            Command::ShowRules => f.write_str("lab rule"),
            Command::ShowBoard => f.write_str("lab board"),
            Command::ShowMoves => f.write_str("lab moves"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_verb_has_a_command_that_prints_as_it_was_written() {
        let lines = "latency m1 m2,m3 80ms;zone a m1,m2;\
            manual on;rule off pre-vote;hold-writes m1,m2;begin crash:m1 deliver;board;moves;\
                     logs 1,_,leader/-,term=2,commit=1;\
                     deliver m1 m2 append;reply m1 m2 vote 2;drop m2 m1 vote-reply;duplicate m1 m2 heartbeat;\
                     exchange m1 m2,m3;timeout m1;vote m1 m2;elect m1 m3;heartbeat m1;sync m1;flush m1;\
                     crash m1;restart m1;put m1 x=1;get m1 x;retry m2;remove m1 m3;give-up 1;\
                     replicate m1 m2 3";
        assert_eq!(lines.split(';').count(), crate::MANUAL_VERBS.len());
        for (at, (line, verb)) in lines.split(';').zip(crate::MANUAL_VERBS).enumerate() {
            let line = format!("lab {line}");
            let command = Command::parse_line(&line).unwrap();
            assert_eq!(command.to_string(), line);
            assert_eq!(line.split(' ').nth(1), Some(verb));
            assert_eq!(matches!(command, Command::Move(_)), at >= SETTING_VERBS, "{line}");
        }
    }

    #[test]
    fn bad_words_get_one_clear_line() {
        for (line, error) in [
            ("lab put m1 =1", "usage: lab put MEMBER KEY=VALUE"),
            ("lab put m1 x=$y", "'x=$y' may contain only letters, digits and -_/.,:="),
            ("lab drop m1 m2 append 0", "'0' is not a number from 1"),
            ("lab rule off gravity", "no rule named 'gravity'; see 'lab rule'"),
            ("lab begin rule", "'rule' is not a move"),
        ] {
            assert_eq!(Command::parse_line(line), Err(error.into()));
        }
    }
}

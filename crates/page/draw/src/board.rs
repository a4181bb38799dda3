//! The texts of manual mode's board: its headline, members, messages, moves and client requests.

use std::ops::RangeInclusive;

use board::{
    Board, BoardMember, Event, GroupAction, LogEntry, MemberAction, Message, MessageAction, Move,
    Outcome, PlayedMove, Property, Request, RequestState,
};
use primitives::{Language, MessageKind, Role, plural, texts};

use crate::log::{Cell, Content, Entry, EntryState, LogGrid, Mark, NextIndex, Row, RowLook};

const COLUMNS_MAX: u64 = 12;

/// The most important fact about a position.
pub fn headline(board: &Board, language: &Language) -> String {
    if let Some((leader, entry)) = lost_entry(board) {
        let label = entry_label(&entry.label, language);
        return language.fill(
            "{0} leads without the committed entry {1}, {2}",
            &[&leader.name, &entry.index, &label],
        );
    }
    let leaders = board.members.iter().filter(|it| it.is_up && it.role == Role::Leader);
    match leaders.collect::<Vec<_>>()[..] {
        [] => language.say("There is no leader").into(),
        [one] => language.fill("{0} is the leader of term {1}", &[&one.name, &one.term]),
        [one, other] if one.term == other.term => {
            language.fill("{0} and {1} both lead term {2}", &[&one.name, &other.name, &one.term])
        }
        ref all => {
            let names: Vec<&str> = all.iter().map(|it| it.name.as_str()).collect();
            language.fill("{0} each believe that they lead", &[&names.join(", ")])
        }
    }
}

/// The newest leader, and the first entry that it lacks although a member of an earlier term has committed it.
pub fn lost_entry(board: &Board) -> Option<(&BoardMember, &LogEntry)> {
    board.violations().find(|it| it.0 == Property::CommittedEntriesSurvive)?;
    let leader =
        board.members.iter().filter(|it| it.role == Role::Leader).max_by_key(|it| it.term)?;
    let first = leader.log.first().map_or(0, |cell| cell.entry.index);
    let cells = board
        .members
        .iter()
        .flat_map(|it| &it.log)
        .filter(|it| it.is_committed && it.entry.term < leader.term);
    let lost = cells
        .map(|cell| &cell.entry)
        .filter(|entry| entry.index >= first && leader.log.iter().all(|own| own.entry != **entry));
    Some((leader, lost.min_by_key(|entry| entry.index)?))
}

/// The quorum and the cut links.
pub fn describe_network(board: &Board, language: &Language) -> String {
    let mut sizes = board.members.iter().map(|it| it.voters.len()).filter(|size| *size > 0);
    let quorum = match sizes.next() {
        Some(size) if sizes.all(|other| other == size) => {
            language.fill("A quorum is {0} of {1} members.", &[&(size / 2 + 1), &size])
        }
        _ => language.say("The members have different member lists.").into(),
    };
    let link = |(from, to): &(String, String)| {
        let is_mutual = board.cuts.contains(&(to.clone(), from.clone()));
        let arrow = if is_mutual { '\u{2013}' } else { '\u{2192}' };
        (!is_mutual || from < to).then(|| format!("{from}{arrow}{to}"))
    };
    let cuts: Vec<String> = board.cuts.iter().filter_map(link).collect();
    if cuts.is_empty() {
        return quorum;
    }
    format!("{quorum} {}", language.fill("Cut links: {0}.", &[&cuts.join(", ")]))
}

/// The log indexes to show: at least two, without the entries that set the cluster up. Beyond
/// twelve, those at the beginning that all members share are left out too.
pub fn columns(board: &Board) -> RangeInclusive<u64> {
    let entries = || board.members.iter().flat_map(|it| &it.log).map(|cell| &cell.entry);
    let last = entries().map(|entry| entry.index).max().unwrap_or(0);
    let shown = entries().filter(|entry| entry.term > 1 || entry.label.starts_with("put "));
    let mut first = shown.map(|entry| entry.index).min().unwrap_or(last + 1);
    let is_shared =
        |entry: &&LogEntry| entries().filter(|it| it == entry).count() == board.members.len();
    for entry in
        (first..=last).map_while(|index| entries().find(|it| it.index == index).filter(is_shared))
    {
        if last - entry.index >= COLUMNS_MAX {
            first = entry.index + 1;
        } else if ["publish ", "version "].iter().any(|it| entry.label.starts_with(it)) {
            // The last of them stays, so that no log looks empty.
            first = entry.index;
        }
    }
    first..=last.max(first + 1)
}

/// The members' logs. `before` are the members of the position that was shown last.
pub fn log_grid(board: &Board, before: &[BoardMember], shows_contents: bool) -> LogGrid {
    let outcomes = board.moves.last().map_or(&[][..], |it| &it.outcomes);
    let lost = lost_entry(board).map(|(_, entry)| entry);
    let is_compared = |member: &BoardMember, index: u64| {
        outcomes.iter().any(|outcome| {
            let follower = board.members.iter().find(|it| it.name == outcome.member);
            matches!(outcome.event, Event::AppendRefused { index: own, .. } if own == index)
                && follower.is_some_and(|it| {
                    it.name == member.name || it.leader.as_ref() == Some(&member.name)
                })
        })
    };

    let cell = |member: &BoardMember, index: u64| {
        let earlier = before.iter().find(|it| it.name == member.name).map_or(&[][..], |it| &it.log);
        let [own, old] =
            [&member.log[..], earlier].map(|log| log.iter().find(|it| it.entry.index == index));
        let content = own.map_or(Content::None, |it| {
            let state =
                if it.is_durable { EntryState::new(it.is_committed) } else { EntryState::Unsynced };
            Content::Entry(Entry { term: it.entry.term, label: it.entry.label.clone(), state })
        });
        let entry = own.map(|it| &it.entry);
        let is_marked = (lost.is_some() && lost == entry) || is_compared(member, index);
        Cell {
            content,
            mark: is_marked.then_some(Mark::Conflict),
            replaced_term: old.filter(|it| Some(&it.entry) != entry).map(|it| it.entry.term),
            is_shaded: false,
        }
    };
    let row = |member: &BoardMember| Row {
        name: member.name.clone(),
        look: match member.role {
            _ if !member.is_up => RowLook::Down,
            Role::Leader => RowLook::Leader,
            _ => RowLook::Plain,
        },
        cells: columns(board).map(|index| cell(member, index)).collect(),
        next_index: board.next_indexes.iter().find(|it| it.0 == member.name).map(|&(_, index)| {
            NextIndex { index, earlier: earlier_next_index(outcomes, &member.name) }
        }),
        ..Row::default()
    };
    LogGrid {
        indexes: columns(board).collect(),
        rows: board.members.iter().map(row).collect(),
        shows_contents,
        caption: None,
    }
}

/// Where a move has lowered a follower's next index from.
pub(crate) fn earlier_next_index(outcomes: &[Outcome], name: &str) -> Option<u64> {
    outcomes.iter().find_map(|it| match &it.event {
        Event::NextIndexLowered { follower, earlier, .. } if follower == name => Some(*earlier),
        _ => None,
    })
}

/// Such as `Leader, term 4`.
pub fn member_role(member: &BoardMember, language: &Language) -> String {
    let text = texts(match member.role {
        _ if !member.is_up => "Down, term {0}",
        Role::Leader => "Leader, term {0}",
        Role::Follower => "Follower, term {0}",
        Role::PreCandidate => "Pre-candidate, term {0}",
        Role::Candidate => "Candidate, term {0}",
        Role::Learner => "Learner, term {0}",
    });
    language.fill(text, &[&member.term])
}

/// The member's vote, its data and whatever else its log does not show.
pub fn member_facts(board: &Board, member: &BoardMember, language: &Language) -> Vec<String> {
    let mut facts = Vec::new();
    if let Some(vote) = &member.vote {
        let text = texts(if member.is_vote_durable {
            "voted for {0}"
        } else {
            "voted for {0} (not on disk)"
        });
        facts.push(language.fill(text, &[vote]));
    }
    if !member.data.is_empty() {
        let pairs: Vec<_> = member.data.iter().map(|(key, it)| format!("{key}={it}")).collect();
        facts.push(language.fill("data: {0}", &[&pairs.join(", ")]));
    }
    if !member.voters.is_empty() && member.voters.len() != board.members.len() {
        facts.push(language.fill("members: {0}", &[&member.voters.join(", ")]));
    }
    let mut outcomes = board.moves.iter().flat_map(|played| &played.outcomes).rev();
    facts.extend(outcomes.find_map(|outcome| match outcome.event {
        Event::Flushed { index, stored_index } if outcome.member == member.name => Some(
            language.fill("last written: data to {0}, applied index {1}", &[&index, &stored_index]),
        ),
        _ => None,
    }));
    if member.has_pending_write {
        facts.push(language.say("disk write pending").into());
    }
    facts
}

/// An entry's label, which is short enough for a cell.
pub fn entry_label(label: &str, language: &Language) -> String {
    match label {
        "empty" => language.say("(empty)").into(),
        _ => label.trim_start_matches("put ").into(),
    }
}

fn kind_name(kind: MessageKind, language: &Language) -> &'static str {
    language.say(match kind {
        MessageKind::PreVote => "Pre-vote request",
        MessageKind::PreVoteReply => "Pre-vote reply",
        MessageKind::Vote => "Vote request",
        MessageKind::VoteReply => "Vote reply",
        MessageKind::Append => "Append",
        MessageKind::AppendReply => "Append reply",
        MessageKind::Heartbeat => "Heartbeat",
        MessageKind::HeartbeatReply => "Heartbeat reply",
        MessageKind::ReadIndex => "Read request",
        MessageKind::ReadIndexReply => "Read reply",
        MessageKind::Snapshot => "Snapshot",
        MessageKind::Propose => "Forwarded write",
        _ => "Message",
    })
}

/// Such as `m1 → m3 · Append`.
pub fn message_title(message: &Message, language: &Language) -> String {
    let reference = &message.reference;
    let kind = kind_name(reference.kind, language);
    format!("{} \u{2192} {} \u{b7} {kind}", reference.from, reference.to)
}

/// The contents of a message, in a few short sentences.
pub fn message_detail(message: &Message, language: &Language) -> String {
    let Message { term, index, log_term, commit, is_rejection, .. } = message;
    let mut parts = Vec::from_iter((*term > 0).then(|| language.fill("Term {0}.", &[term])));
    let entry = message.entries.last();
    let label = entry.map(|it| entry_label(&it.label, language)).unwrap_or_default();
    parts.extend(match (message.reference.kind, entry) {
        (MessageKind::Append, Some(entry)) => Some(language.fill(
            "Entry {0} {1}, after entry {2} of term {3}.",
            &[&entry.index, &label, index, log_term],
        )),
        (MessageKind::Append, None) => Some(language.fill(
            "Commit index {0}, no entries, after entry {1} of term {2}.",
            &[commit, index, log_term],
        )),
        (MessageKind::Vote | MessageKind::PreVote, _) => {
            Some(language.fill("Its log ends with entry {0} of term {1}.", &[index, log_term]))
        }
        _ if *is_rejection => Some(language.say("Refused.").into()),
        (MessageKind::VoteReply | MessageKind::PreVoteReply, _) => {
            Some(language.say("Granted.").into())
        }
        (MessageKind::AppendReply, _) => Some(language.fill("It has entry {0}.", &[index])),
        (MessageKind::Propose, _) => Some(label),
        _ => None,
    });
    parts.extend(message.read_context.map(|it| language.fill("Read context {0}.", &[&it])));
    parts.join(" ")
}

/// The text of the button for a move, beside its member or message. `is_up` is about that member.
pub fn button_label(offer: &Move, is_up: bool, language: &Language) -> String {
    let text = match offer {
        Move::Message { action, .. } => texts(match action {
            MessageAction::Deliver => "Deliver",
            MessageAction::Reply => "Deliver and reply",
            MessageAction::Drop => "Drop",
            MessageAction::Duplicate => "Duplicate",
        }),
        Move::DeliverAll => texts("Deliver all"),
        Move::Member { action, .. } => texts(match action {
            MemberAction::Timeout => "Time out",
            MemberAction::Heartbeat => "Heartbeat",
            MemberAction::Sync => "Sync disk",
            MemberAction::Flush => "Write database",
            MemberAction::Crash => "Crash",
            MemberAction::Restart if is_up => "Crash and start",
            MemberAction::Restart => "Start",
            MemberAction::Retry => "Retry read",
        }),
        Move::Group { action, .. } => texts(match action {
            GroupAction::Vote => "Collect votes\u{2026}",
            GroupAction::Elect => "Run election\u{2026}",
            GroupAction::Exchange => "Exchange\u{2026}",
        }),
        Move::GiveUp { .. } => texts("Let it time out"),
        Move::Replicate { peer, index, .. } => {
            return language.fill("Send {0} the entries up to {1}", &[peer, index]);
        }
        Move::Put { key, value, .. } => return format!("put {key}={value}"),
        Move::Get { key, .. } => return format!("get {key}"),
        Move::Remove { target, .. } => return language.fill("Remove {0}", &[target]),
    };
    language.say(text).into()
}

/// What a move does, for its button's tooltip. For a group move it introduces the list of peers.
pub fn describe_offer(offer: &Move, language: &Language) -> String {
    let text = texts(match offer {
        Move::Message { action: MessageAction::Reply, .. } => {
            "Deliver the message, and then its reply"
        }
        Move::Message { .. } | Move::Replicate { .. } | Move::GiveUp { .. } => {
            return String::new();
        }
        Move::DeliverAll => "Deliver the oldest message, until none is left",
        Move::Member { action, .. } => match action {
            MemberAction::Timeout => {
                "Fire {0}'s election timer. A follower campaigns; a leader checks its quorum"
            }
            MemberAction::Heartbeat => "{0} sends heartbeats to its followers",
            MemberAction::Sync => "Complete {0}'s pending disk write",
            MemberAction::Flush => "{0} writes its data and its applied index to its database",
            MemberAction::Crash => "Kill {0}. It loses whatever it has not synced to disk",
            MemberAction::Restart => "{0} starts with only the contents of its disk",
            MemberAction::Retry => "{0} sends its unanswered read request again",
        },
        Move::Group { action, .. } => match action {
            GroupAction::Vote => "Deliver {0}'s vote requests, and the replies, to:",
            GroupAction::Elect => "{0} times out, and its vote requests reach only:",
            GroupAction::Exchange => "Deliver all messages, in both directions, between {0} and:",
        },
        Move::Put { .. } => "A client sends a write to {0}",
        Move::Get { .. } => "A client sends a linearizable read to {0}",
        Move::Remove { .. } => "A client sends a membership change to {0}",
    });
    language.fill(text, &[&offer.member().unwrap_or_default()])
}

/// One sentence about a move. It is empty if it would add nothing to the others.
pub fn explain(
    board: &Board,
    played: &PlayedMove,
    outcome: &Outcome,
    language: &Language,
) -> String {
    let is_receipt = |it: &Outcome| matches!(it.event, Event::Received { .. });
    match outcome.event {
        Event::Waived(_) if board.rules_off.len() == 1 => {
            language.say("With the rule on, this move would have gone differently.").into()
        }
        _ if is_receipt(outcome) && !played.outcomes.iter().all(is_receipt) => String::new(),
        _ => language.translate(&outcome.sentence()),
    }
}

/// A move in the list of moves.
pub fn played_label(played: &PlayedMove, language: &Language) -> String {
    let was_up = played.outcomes.iter().any(|it| matches!(it.event, Event::Crashed { .. }));
    move_label(&played.played, was_up, language)
}

pub fn move_label(played: &Move, is_up: bool, language: &Language) -> String {
    let label = button_label(played, is_up, language);
    match played {
        Move::Message { message, .. } => {
            format!("{label} {} \u{2192} {}", message.from, message.to)
        }
        Move::Group { action, member, peers } => {
            let text = texts(match action {
                GroupAction::Vote | GroupAction::Elect => "{0} asks {1} for votes",
                GroupAction::Exchange => "{0} exchanges with {1}",
            });
            language.fill(text, &[member, &peers.join(", ")])
        }
        _ => played.member().map_or(label.clone(), |member| format!("{member}: {label}")),
    }
}

/// The state of a client's request, and its CSS class.
pub fn request_state(request: &Request, language: &Language) -> (String, &'static str) {
    match (&request.state, &request.sent) {
        (RequestState::Pending, _) => (language.say("waiting").into(), ""),
        (RequestState::Done(Some(value)), _) => (language.fill("returned {0}", &[value]), "good"),
        (RequestState::Done(None), Move::Get { .. }) => (language.say("not found").into(), "good"),
        (RequestState::Done(None), _) => ("OK".into(), "good"),
        (RequestState::Failed(error), _) => (error.clone(), "bad"),
        (RequestState::Unknown, _) => (language.say("no answer").into(), "warn"),
    }
}

/// Such as `14 moves`.
pub fn move_count(count: usize, language: &Language) -> String {
    language.fill(plural(count as u64, "{0} move", "{0} moves"), &[&count])
}

#[cfg(test)]
mod tests {
    use board::Cell;

    use super::*;

    fn board(members: &[(Role, u64, &[u64])]) -> Board {
        let names: Vec<String> = (1..=members.len()).map(|it| format!("m{it}")).collect();
        let member = |(name, (role, term, log)): (&String, &(Role, u64, &[u64]))| {
            let entry =
                |(index, term): (u64, &u64)| LogEntry { index, term: *term, label: "".into() };
            let cells = (1..).zip(*log).map(|it| Cell { entry: entry(it), ..Cell::default() });
            BoardMember {
                name: name.clone(),
                is_up: true,
                role: *role,
                term: *term,
                log: cells.collect(),
                voters: names.clone(),
                ..BoardMember::default()
            }
        };
        Board { members: names.iter().zip(members).map(member).collect(), ..Board::default() }
    }

    #[test]
    fn the_headline_tells_a_deposed_leader_from_a_second_one_in_the_same_term() {
        let text = |first_term| {
            let members = [(Role::Leader, first_term, &[][..]), (Role::Leader, 3, &[])];
            headline(&board(&members), &Language::default())
        };
        assert_eq!(text(3), "m1 and m2 both lead term 3");
        assert_eq!(text(2), "m1, m2 each believe that they lead");
    }

    #[test]
    fn the_columns_skip_the_founding_entries_and_reach_the_longest_log() {
        assert_eq!(columns(&board(&[(Role::Follower, 1, &[1, 1])])), 3..=4);
        let members = [(Role::Leader, 3, &[1, 1, 2][..]), (Role::Follower, 3, &[1, 1, 2, 2, 3])];
        assert_eq!(columns(&board(&members)), 3..=5);
        let long = |second: &[u64]| {
            columns(&board(&[(Role::Leader, 2, &[2; 20]), (Role::Follower, 2, second)]))
        };
        assert_eq!([long(&[2; 19]), long(&[2; 3])], [9..=20, 4..=20]);
    }

    #[test]
    fn a_link_that_is_cut_in_both_directions_is_named_once() {
        let mut board = board(&[(Role::Follower, 1, &[][..]); 3]);
        board.cuts =
            [("m1", "m2"), ("m2", "m1"), ("m3", "m1")].map(|(a, b)| (a.into(), b.into())).into();
        assert_eq!(
            describe_network(&board, &Language::default()),
            "A quorum is 2 of 3 members. Cut links: m1\u{2013}m2, m3\u{2192}m1."
        );
    }
}

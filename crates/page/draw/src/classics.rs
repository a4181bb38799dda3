//! The picture of a position in one of Raft's classic demonstrations.
//!
//! A move and its outcomes become a step of an explanation, so a scene is drawn like any replay.

use board::{Board, BoardMember, Event, LogEntry, Outcome, VoteRefusal};
use primitives::{MessageKind, Role, fill};
use timeline::facts::{ClusterState, MemberIndex, MemberState};
use timeline::sequence::ProcessState;
use why_data::{Mark, Message};
use world_view::{Frame, LogCell};

use crate::{Replay, placeholder_frame};

/// The position after a board's last move, as a replay with one step. Its caption describes the move.
pub fn replay(board: &Board) -> Replay {
    let outcomes = board.moves.last().map_or(&[][..], |it| &it.outcomes);
    let main = outcomes.iter().rev().max_by_key(|it| weight(&it.event));
    let state = state_of(board);
    let mut step = why_data::Step {
        text: main.map(Outcome::sentence).unwrap_or_default(),
        detail: None,
        before: state.clone(),
        state,
        marks: Vec::new(),
        exhibit: None,
    };

    let teller = Teller { board };
    step.marks.extend(main.map(|it| Mark::Subject(teller.index_of(&it.member))));
    for outcome in outcomes {
        teller.mark(outcome, outcomes, &mut step);
    }

    let frame = frame_of(board);
    let names = Vec::from_iter(board.members.iter().map(|it| it.name.clone()));
    let mut replay = Replay::of_steps(&[step], &names, &frame, &frame);
    replay.is_about_logs = true;
    replay.set_manual();
    replay
}

/// Of a move's outcomes, the first of the heaviest is its headline.
fn weight(event: &Event) -> u8 {
    match event {
        Event::Received { .. } | Event::LearntCommit { .. } | Event::Acknowledged { .. } => 0,
        Event::Elected { .. } | Event::SteppedDown { .. } => 5,
        Event::Accepted { replaced, .. } if !replaced.is_empty() => 5,
        Event::AppendRefused { .. } | Event::VoteRefused { .. } => 4,
        Event::Committed { .. } | Event::EarlierTermNotCommitted { .. } => 3,
        Event::Accepted { .. } | Event::Voted { .. } => 2,
        _ => 1,
    }
}

struct Teller<'b> {
    board: &'b Board,
}

impl Teller<'_> {
    fn index_of(&self, name: &str) -> MemberIndex {
        MemberIndex::at(self.board.members.iter().position(|it| it.name == name).unwrap_or(0))
    }

    fn member(&self, at: MemberIndex) -> &BoardMember {
        &self.board.members[usize::from(at)]
    }

    fn mark(&self, outcome: &Outcome, all: &[Outcome], step: &mut why_data::Step) {
        let own = self.index_of(&outcome.member);
        let leader = self.member(own).leader.as_deref().map(|it| self.index_of(it));
        let entry = |member, index| Mark::Entry { member, index, note: None };
        let message = |from, to, message| Mark::Message { from, to, message, is_lost: false };
        let commits = all.iter().any(|it| matches!(it.event, Event::Committed { .. }));
        let overwrites = all.iter().any(
            |it| matches!(&it.event, Event::Accepted { replaced, .. } if !replaced.is_empty()),
        );
        let has_lost = all.iter().any(|it| matches!(it.event, Event::VoteRefused { .. }));
        let marks = &mut step.marks;
        match &outcome.event {
            // The refusals on the way to a commit or an overwrite would cover it.
            Event::VoteRefused { .. }
            | Event::StaleMessage { .. }
            | Event::AppendRefused { .. }
                if commits || overwrites => {}
            Event::EarlierTermNotCommitted { .. } if overwrites => {}
            _ if all.len() == 1 && is_sending(&outcome.event) => {
                if let Event::Appended { entry: LogEntry { index, .. } } = outcome.event {
                    marks.push(entry(own, index));
                }
                let sent = self.board.messages.iter().map(|it| &it.reference);
                for sent in sent.filter(|it| it.from == outcome.member) {
                    let last_index = step.state.members[own].last_index;
                    let content = match (sent.kind, &outcome.event) {
                        (MessageKind::Vote, _) => Message::VoteRequest { is_pre_vote: false },
                        (MessageKind::Append, Event::Appended { .. }) => {
                            Message::Entries(last_index, last_index)
                        }
                        (MessageKind::Heartbeat, _) => Message::Heartbeat,
                        _ => continue,
                    };
                    marks.push(message(own, self.index_of(&sent.to), content));
                }
            }
            Event::Voted { candidate, .. } => {
                let candidate = self.index_of(candidate);
                marks.push(message(own, candidate, Message::Vote));
                let [own_term, other_term] =
                    [own, candidate].map(|it| last_term_before_win(self.member(it)));
                if own_term < other_term {
                    marks.push(Mark::Entry {
                        member: own,
                        index: step.state.members[own].last_index,
                        note: Some(fill("its log is older", &[])),
                    });
                }
            }
            Event::VoteRefused { candidate, reason } => {
                let candidate = self.index_of(candidate);
                let text = match reason {
                    VoteRefusal::OlderLastTerm => fill("No: my log is newer", &[]),
                    VoteRefusal::ShorterLog => fill("No: my log is longer", &[]),
                    _ => fill("No", &[]),
                };
                marks.push(message(own, candidate, Message::Refusal(text)));
                if matches!(reason, VoteRefusal::OlderLastTerm | VoteRefusal::ShorterLog) {
                    let end = |member| Mark::Compared {
                        member,
                        index: step.state.members[member].last_index,
                    };
                    marks.extend([own, candidate].map(end));
                }
            }
            Event::Elected { .. } => {
                let voters =
                    self.board.members.iter().filter(|it| has_voted_for(it, self.member(own)));
                let granted = voters.map(|it| self.index_of(&it.name)).collect();
                let needed = self.board.members.len() / 2 + 1;
                marks.push(Mark::Votes { candidate: own, granted, needed, is_pre_vote: false });
            }
            Event::StaleMessage { from, .. } => {
                let term = self.member(own).term;
                marks.push(message(own, self.index_of(from), Message::HigherTerm(term)));
            }
            Event::Committed { index } => marks.push(entry(own, *index)),
            // A candidate that has lost stays in its term.
            Event::SteppedDown { term } if !has_lost => {
                marks.push(Mark::Entry {
                    member: own,
                    index: step.state.members[own].last_index,
                    note: Some(fill("has heard of term {0}", &[term])),
                });
            }
            Event::EarlierTermNotCommitted { index } => {
                let term = step.state.members[own].term_at(*index);
                let holders = MemberIndex::all().zip(&step.state.members);
                let holders = holders.filter(|it| it.1.term_at(*index) == term);
                marks.extend(holders.map(|it| entry(it.0, *index)));
                let note = fill("entry {0} is from an earlier term", &[index]);
                marks.push(Mark::Entry { member: own, index: *index, note: Some(note) });
                marks.push(Mark::Entry {
                    member: own,
                    index: *index,
                    note: Some(fill("so it cannot commit it", &[])),
                });
            }
            &Event::AppendRefused { index, .. } => {
                let has_entry = index <= step.state.members[own].last_index;
                marks.extend(
                    leader.map(|to| message(own, to, Message::Rejection { index, has_entry })),
                );
                marks.extend(
                    leader.into_iter().chain([own]).map(|member| Mark::Compared { member, index }),
                );
                let earlier = crate::board::earlier_next_index(all, &outcome.member);
                let next = self.board.next_indexes.iter().find(|it| it.0 == outcome.member);
                marks.extend(next.map(|it| Mark::NextIndex {
                    follower: own,
                    index: it.1,
                    earlier,
                }));
            }
            Event::Accepted { index, replaced } => {
                marks.push(entry(own, *index));
                // A member's first append of a move has the arrow, and starts from its earlier log.
                let mut appends =
                    all.iter().filter(|it| matches!(it.event, Event::Accepted { .. }));
                if appends.find(|it| it.member == outcome.member) != Some(outcome) {
                    return;
                }
                marks.extend(leader.map(|leader| {
                    if commits {
                        message(own, leader, Message::Stored)
                    } else {
                        message(leader, own, Message::Entries(*index, *index))
                    }
                }));
                let first = replaced.first().map_or(*index, |it| it.index);
                let kept =
                    self.member(own).log.iter().map(|it| &it.entry).filter(|it| it.index < first);
                let before = &mut step.before.members[own];
                set_log(before, kept.chain(replaced));
                before.commit = before.commit.min(first - 1);
            }
            _ => {}
        }
    }
}

/// Whether a move with only this outcome leaves its messages on their way.
fn is_sending(event: &Event) -> bool {
    matches!(event, Event::Campaigned { .. } | Event::Appended { .. } | Event::HeartbeatsSent)
}

/// The term of its last entry, without the one that it appends when it wins.
fn last_term_before_win(member: &BoardMember) -> Option<u64> {
    member.log.iter().map(|it| it.entry.term).rfind(|term| *term < member.term)
}

fn has_voted_for(voter: &BoardMember, candidate: &BoardMember) -> bool {
    voter.term == candidate.term && voter.vote.as_ref() == Some(&candidate.name)
}

fn set_log<'e>(member: &mut MemberState, log: impl Iterator<Item = &'e LogEntry>) {
    member.terms = log.map(|it| (it.index, it.term)).collect();
    member.last_index = member.terms.last().map_or(0, |it| it.0);
}

fn state_of(board: &Board) -> ClusterState {
    let position = |name: &String| board.members.iter().position(|it| it.name == *name);
    let id = |name: &String| position(name).map_or(0, |at| at as u64 + 1);
    let member = |own: &BoardMember| {
        let voters = board.members.iter().filter(|it| has_voted_for(it, own));
        let mut state = MemberState {
            id: id(&own.name),
            cluster_id: 1,
            process: if own.is_up { ProcessState::Running } else { ProcessState::Killed },
            role: own.role,
            term: own.term,
            leader: own.leader.as_ref().map_or(0, id),
            commit: own.commit,
            voters: (1 << board.members.len()) - 1,
            vote: own.vote.as_ref().map_or(0, id),
            votes: voters.filter(|_| own.role == Role::Candidate).map(|it| id(&it.name)).collect(),
            ..MemberState::default()
        };
        set_log(&mut state, own.log.iter().map(|it| &it.entry));
        state
    };
    let link = |(from, to): &(String, String)| {
        Some((MemberIndex::at(position(from)?), MemberIndex::at(position(to)?)))
    };
    ClusterState {
        members: board.members.iter().map(member).collect(),
        cuts: board.cuts.iter().filter_map(link).collect(),
        ..ClusterState::default()
    }
}

/// The names and links. Drawn entries have made-up contents, which are left out.
fn frame_of(board: &Board) -> Frame {
    let mut frame = placeholder_frame(board.members.len() as u32);
    for (view, own) in frame.members.iter_mut().zip(&board.members) {
        let cell =
            |it: &LogEntry| LogCell { index: it.index, term: it.term, label: it.label.clone() };
        let entries = own.log.iter().map(|it| &it.entry).filter(|it| !it.label.contains('.'));
        view.cells = entries.map(cell).collect();
        view.cluster_id = 1;
    }
    frame
}

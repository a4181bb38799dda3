//! Builds the board from the members' reports.

use board::{Board, BoardMember, Cell, Command, LogEntry, Message, MessageRef, Property, Rule};
use primitives::Role;
use raft_rules::Report;
use xxhash_rust::xxh3::xxh3_64;

use super::{HeldMessage, Manual};
use crate::World;

impl World {
    #[cold]
    pub fn board(&self) -> Board {
        let mut board = self.position();
        if let Some(manual) = &self.manual {
            board.offers = self.possible_moves(manual, &board.messages);
            board.moves.clone_from(&manual.moves);
        }
        board
    }

    /// The board without its offers and moves.
    #[cold]
    pub fn position(&self) -> Board {
        let rules_off = self.rules_off.iter().collect();
        let Some(manual) = &self.manual else { return Board { rules_off, ..Board::default() } };
        let has_pre_vote = self.has_pre_vote();
        let checked = Property::ALL
            .into_iter()
            .filter(|it| has_pre_vote || *it != Property::IsolatedMemberKeepsTerm);
        let violation =
            |property| manual.violations.iter().find(|it| it.0 == property).map(|it| it.1.clone());
        let cuts = self.link_views().into_iter().filter(|link| link.cut);
        Board {
            is_manual: true,
            is_busy: manual.playing.is_some(),
            rules_off,
            members: (0..self.members.len()).map(|at| self.board_member(manual, at)).collect(),
            next_indexes: self.next_indexes(manual),
            messages: manual.messages.iter().map(|it| self.board_message(manual, it)).collect(),
            requests: manual.requests.iter().map(|(_, request)| request.clone()).collect(),
            properties: checked.map(|property| (property, violation(property))).collect(),
            cuts: cuts.map(|link| (link.from, link.to)).collect(),
            ..Board::default()
        }
    }

    fn next_indexes(&self, manual: &Manual) -> Vec<(String, u64)> {
        let running = manual.members.iter().zip(&self.members).filter(|it| it.1.process.is_alive());
        let leaders = running.map(|it| &it.0.report).filter(|it| it.role == Role::Leader);
        let indexes = leaders.max_by_key(|it| it.term).into_iter().flat_map(|it| &it.next_indexes);
        indexes.filter_map(|(id, index)| Some((self.name_of(*id)?, *index))).collect()
    }

    /// Pre-vote is off by default up to 3.4.
    fn has_pre_vote(&self) -> bool {
        self.members.iter().any(|slot| slot.config.pre_vote())
    }

    pub(super) fn position_hash(&self) -> u64 {
        let Board { members, messages, requests, .. } = self.position();
        xxh3_64(&primitives::encode(&(members, messages, requests)))
    }

    #[cold]
    fn board_member(&self, manual: &Manual, at: usize) -> BoardMember {
        let member = &manual.members[at];
        let slot = &self.members[at];
        let is_up = slot.process.is_alive();
        let unknown = Report::default();
        let durable = member.durable.as_ref().unwrap_or(&unknown);
        let report = if is_up { &member.report } else { durable };
        let cell = |entry: &LogEntry| Cell {
            entry: self.with_names(entry),
            is_committed: entry.index <= report.commit,
            is_durable: member.write.is_none() || durable.log.contains(entry),
        };
        BoardMember {
            name: slot.name.clone(),
            is_up,
            role: if is_up { report.role } else { Role::Follower },
            term: report.term,
            vote: self.name_of(report.vote),
            leader: self.name_of(report.leader).filter(|_| is_up),
            commit: report.commit,
            log: report.log.iter().map(cell).collect(),
            voters: self
                .members
                .iter()
                .filter(|it| report.voters.contains(&it.id))
                .map(|it| it.name.clone())
                .collect(),
            data: if is_up { report.data.clone() } else { Vec::new() },
            holds_writes: member.holds_writes,
            has_pending_write: member.write.is_some(),
            is_vote_durable: member.write.is_none()
                || (durable.term, durable.vote) == (report.term, report.vote),
        }
    }

    fn board_message(&self, manual: &Manual, message: &HeldMessage) -> Message {
        let HeldMessage { id, from, to, ref label, read_context, since_move, .. } = *message;
        let similar = manual
            .messages
            .iter()
            .filter(|it| (it.from, it.to, it.label.kind) == (from, to, label.kind));
        let ordinal = similar.filter(|it| it.id <= id).count() as u32;
        let [from, to] = [from, to].map(|actor| self.members[actor].name.clone());
        Message {
            id,
            reference: MessageRef { from, to, kind: label.kind, ordinal },
            term: label.term,
            index: label.index,
            log_term: label.log_term,
            commit: label.commit,
            is_rejection: label.rejected,
            entries: message.entries.iter().map(|entry| self.with_names(entry)).collect(),
            read_context,
            since_move,
        }
    }

    pub(super) fn name_of(&self, id: u64) -> Option<String> {
        self.members.iter().find(|slot| slot.id == id && id != 0).map(|slot| slot.name.clone())
    }

    /// Replaces the id in the label of a removal with the member's name.
    pub(super) fn with_names(&self, entry: &LogEntry) -> LogEntry {
        let is_removed = |id| entry.label == member::Change::removal_label(id);
        match self.members.iter().find(|slot| is_removed(slot.id)).map(|slot| &slot.name) {
            Some(name) => LogEntry { label: format!("remove {name}"), ..*entry },
            None => entry.clone(),
        }
    }

    /// The output of a command that only shows something.
    pub(super) fn show(&self, command: &Command) -> Option<String> {
        let describe = |rule: &Rule| {
            let state = match rule {
                _ if self.rules_off.contains(*rule) => "off",
                Rule::PreVote if !self.has_pre_vote() => "n/a",
                _ => "on",
            };
            format!("{:<22}{state:<5}{}\n", rule.name(), rule.statement())
        };
        match command {
            Command::ShowRules => Some(Rule::ALL.iter().map(describe).collect()),
            Command::ShowBoard => Some(self.position().to_string()),
            Command::ShowMoves => {
                Some(self.board().offers.iter().map(|it| format!("{it}\n")).collect())
            }
            _ => None,
        }
    }
}

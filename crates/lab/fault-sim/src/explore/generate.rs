//! Generates a schedule while it plays it. Nothing here depends on which rules are off.
//!
//! Uniformly random moves rarely complete even one election. A schedule therefore consists of
//! tactics, short sequences that make progress. As in swarm testing, each schedule uses a random
//! subset of them, so that the few that a bug needs often come together.

use board::{
    Board, BoardMember, Command, GroupAction, MemberAction, Message, MessageAction, Move, Property,
    Rule,
};
use lab::SessionOptions;
use lab::manual::Game;
use primitives::{Role, SplitMix64};

use super::Schedule;

/// A tactic ends early if a move is impossible or the position lacks something that it needs.
type Tactic = fn(&mut Player) -> Option<()>;

/// Each tactic, with the percentage of schedules that use it and its weight in those.
const TACTICS: [(Tactic, u64, u64); 18] = [
    (Player::elect_and_interrupt, 70, 8),
    (Player::fail_over, 70, 4),
    (Player::split_vote, 25, 2),
    (Player::put, 70, 2),
    (Player::get, 50, 6),
    (Player::use_each_leader, 25, 2),
    (Player::remove, 25, 4),
    (Player::run_network, 40, 2),
    (Player::exchange, 60, 2),
    (Player::replicate_partly, 70, 4),
    (|player| player.handle_message(MessageAction::Deliver), 60, 6),
    (|player| player.handle_message(MessageAction::Reply), 50, 3),
    (|player| player.handle_message(MessageAction::Drop), 20, 2),
    (|player| player.handle_message(MessageAction::Duplicate), 25, 2),
    (|player| player.act(MemberAction::Restart), 40, 2),
    (|player| player.act(MemberAction::Timeout), 25, 2),
    (|player| player.act(MemberAction::Flush), 25, 2),
    (Player::disturb, 40, 2),
];
/// Short schedules are cheap, and try more tactics on a cluster that is still healthy.
const TACTICS_PER_SCHEDULE: [usize; 4] = [4, 4, 10, 24];

struct Player {
    random: SplitMix64,
    game: Game,
    board: Board,
    commands: Vec<Command>,
    removed: Vec<String>,
    /// The id of the last message that `run_network` delivered or passed over.
    newest_considered: u32,
}

/// Plays the schedule of this seed, up to its first violation.
pub fn play(seed: u64, rules_off: &[Rule]) -> (Schedule, Option<Property>) {
    let mut random = SplitMix64(seed);
    let members = if random.next_u64().is_multiple_of(8) { 5 } else { 3 };
    let profile = if random.next_u64().is_multiple_of(4) { "3.7" } else { "3.4" };
    let options = SessionOptions { members, profile: profile.into(), ..SessionOptions::default() };
    let schedule = Schedule { options, rules_off: rules_off.into(), commands: Vec::new() };
    let game = schedule.start();
    let mut player = Player {
        random,
        board: game.board(),
        game,
        commands: Vec::new(),
        removed: Vec::new(),
        newest_considered: 0,
    };
    let mut tactics = Vec::new();
    for (tactic, percent, weight) in TACTICS {
        if player.below(100) < percent {
            tactics.extend((0..weight).map(|_| tactic));
        }
    }
    // Most schedules begin with a healthy cluster.
    if player.below(4) > 0 {
        player.elect();
        player.make(Move::DeliverAll);
    }
    if player.below(4) == 0 {
        player.hold_writes();
    }
    for _ in 0..player.pick(TACTICS_PER_SCHEDULE.into()).unwrap_or_default() {
        player.pick(tactics.clone()).and_then(|tactic| tactic(&mut player));
    }
    let violated = player.board.violations().next().map(|(property, _)| property);
    (Schedule { commands: player.commands, ..schedule }, violated)
}

fn is_leader(member: &BoardMember) -> bool {
    member.role == Role::Leader
}

impl Player {
    fn below(&mut self, limit: u64) -> u64 {
        self.random.below(limit)
    }

    fn pick<T>(&mut self, items: Vec<T>) -> Option<T> {
        let at = self.below(items.len().max(1) as u64);
        items.into_iter().nth(at as usize)
    }

    fn names(&self, is_wanted: impl Fn(&BoardMember) -> bool) -> Vec<String> {
        self.board.members.iter().filter(|it| is_wanted(it)).map(|it| it.name.clone()).collect()
    }

    fn pick_member(&mut self, is_wanted: impl Fn(&BoardMember) -> bool) -> Option<String> {
        self.pick(self.names(|member| member.is_up && is_wanted(member)))
    }

    fn leads(&self, name: &str) -> bool {
        self.board.members.iter().any(|member| member.name == name && is_leader(member))
    }

    /// As many other members as `member` needs for a quorum. A leader would ignore a vote request.
    fn pick_quorum(&mut self, member: &str) -> Vec<String> {
        let mut peers: Vec<String> = Vec::new();
        for _ in 0..self.board.members.len() / 2 {
            let is_free = |it: &BoardMember| it.name != member && !peers.contains(&it.name);
            let follower = self.pick_member(|it| is_free(it) && !is_leader(it));
            peers.extend(follower.or_else(|| self.pick_member(is_free)));
        }
        peers
    }

    fn run(&mut self, command: Command) -> Option<()> {
        if self.board.violations().next().is_some() {
            return None;
        }
        self.game.play(&command).ok()?;
        self.commands.push(command);
        self.board = self.game.lab().world().position();
        Some(())
    }

    fn make(&mut self, played: Move) -> Option<()> {
        self.run(Command::Move(played))
    }

    fn make_on(&mut self, action: MemberAction, member: &str) -> Option<()> {
        self.make(Move::Member { action, member: member.into() })
    }

    fn make_with(&mut self, action: GroupAction, member: &str, peers: &[String]) -> Option<()> {
        (!peers.is_empty()).then_some(())?;
        self.make(Move::Group { action, member: member.into(), peers: peers.into() })
    }

    fn put_at(&mut self, member: String) -> Option<()> {
        let value = (self.board.requests.len() + 1).to_string();
        self.make(Move::Put { member, key: "x".into(), value })
    }

    fn hold_writes(&mut self) -> Option<()> {
        let members = vec![self.pick_member(|_| true)?];
        self.run(Command::HoldWrites { members })
    }

    fn act(&mut self, action: MemberAction) -> Option<()> {
        let member = self.pick(self.names(|_| true))?;
        self.make_on(action, &member)
    }

    /// The moves that have no tactic of their own.
    fn disturb(&mut self) -> Option<()> {
        match self.below(8) {
            0 => self.hold_writes(),
            1 => self.act(MemberAction::Crash).and_then(|()| self.exchange()),
            2 => {
                let request = self.board.requests.len() as u32;
                self.make(Move::GiveUp { request })
            }
            3 | 4 => self.act(MemberAction::Heartbeat),
            _ => {
                let member = self.pick_member(|it| it.has_pending_write)?;
                self.make_on(MemberAction::Sync, &member)
            }
        }
    }

    /// Returns the new leader and its voters. A member whose term is behind needs a second attempt.
    fn elect(&mut self) -> Option<(String, Vec<String>)> {
        let newest = self.board.members.iter().filter(|it| is_leader(it)).map(|it| it.term).max();
        let member = self.pick_member(|it| !is_leader(it) || Some(it.term) != newest)?;
        if self.leads(&member) {
            self.make_on(MemberAction::Restart, &member)?;
        }
        let peers = self.pick_quorum(&member);
        for _ in 0..2 {
            self.make_with(GroupAction::Elect, &member, &peers)?;
            if self.leads(&member) {
                return Some((member, peers));
            }
        }
        None
    }

    /// A new leader gets little or nothing done.
    fn elect_and_interrupt(&mut self) -> Option<()> {
        let (leader, peers) = self.elect()?;
        let peer = self.pick(peers).filter(|_| self.below(2) == 0)?;
        self.make_round_trips(&leader, &peer)
    }

    /// A new leader commits a write, and the members outside its quorum notice nothing.
    fn fail_over(&mut self) -> Option<()> {
        let (leader, peers) = self.elect()?;
        self.put_at(leader.clone())?;
        self.make_with(GroupAction::Exchange, &leader, &peers)?;
        self.use_each_leader()
    }

    /// Two members campaign at once, with another event between their elections.
    fn split_vote(&mut self) -> Option<()> {
        let first = self.pick_member(|it| !is_leader(it))?;
        let second = self.pick_member(|it| !is_leader(it) && it.name != first)?;
        let voters = self.names(|it| it.is_up && it.name != first && it.name != second);
        self.make_with(GroupAction::Elect, &first, &voters)?;
        let other = self.pick(TACTICS.to_vec())?;
        (other.0)(self);
        self.make_with(GroupAction::Elect, &second, &voters)
    }

    fn put(&mut self) -> Option<()> {
        let is_any = self.below(8) == 0;
        let member = self.pick_member(|it| is_any || is_leader(it))?;
        self.put_at(member)
    }

    /// The member's timer may fire before it has an answer.
    fn get(&mut self) -> Option<()> {
        let member = self.pick_member(|it| it.leader.is_some())?;
        self.make(Move::Get { member: member.clone(), key: "x".into() })?;
        if self.below(2) == 0 {
            self.make_on(MemberAction::Retry, &member);
        }
        self.run_network()
    }

    /// Delivers messages in order for a while, but passes over some of them.
    fn run_network(&mut self) -> Option<()> {
        for _ in 0..4 + self.below(8) {
            let next =
                self.board.messages.iter().find(|it| it.id > self.newest_considered)?.clone();
            self.newest_considered = next.id;
            if self.below(4) > 0 {
                self.make(Move::Message {
                    action: MessageAction::Deliver,
                    message: next.reference,
                });
            }
        }
        Some(())
    }

    /// Clients read from or write to the members that act as leader, including deposed ones.
    fn use_each_leader(&mut self) -> Option<()> {
        for leader in self.names(is_leader) {
            match self.below(4) {
                0 => continue,
                1 => self.put_at(leader.clone())?,
                _ => self.make(Move::Get { member: leader.clone(), key: "x".into() })?,
            }
            let peers = self.pick_quorum(&leader);
            self.make_with(GroupAction::Exchange, &leader, &peers);
        }
        Some(())
    }

    /// A burst of removals. Raft cannot remove its last voter, so one member is never named.
    fn remove(&mut self) -> Option<()> {
        let member = self.pick_member(is_leader)?;
        for _ in 0..=self.below(4) {
            (self.removed.len() + 1 < self.board.members.len()).then_some(())?;
            let target = self.pick(self.names(|it| !self.removed.contains(&it.name)))?;
            self.removed.push(target.clone());
            self.make(Move::Remove { member: member.clone(), target })?;
        }
        self.run_network()
    }

    fn exchange(&mut self) -> Option<()> {
        let leader = self.pick_member(is_leader)?;
        let peer = self.pick_member(|it| it.name != leader)?;
        if self.below(2) == 0 {
            self.make_on(MemberAction::Heartbeat, &leader)?;
        }
        self.make_with(GroupAction::Exchange, &leader, &[peer])
    }

    fn replicate_partly(&mut self) -> Option<()> {
        let leader = self.pick_member(is_leader)?;
        let peer = self.pick_member(|it| it.name != leader)?;
        self.make_round_trips(&leader, &peer)
    }

    /// Delivers a few of the leader's messages of its current term, each with its reply.
    fn make_round_trips(&mut self, leader: &str, peer: &str) -> Option<()> {
        let term = self.board.members.iter().find(|it| it.name == leader)?.term;
        for _ in 0..=self.below(3) {
            let is_due = |it: &&Message| {
                it.reference.from == leader && it.reference.to == peer && it.term == term
            };
            let message = self.board.messages.iter().find(is_due)?.reference.clone();
            self.make(Move::Message { action: MessageAction::Reply, message })?;
        }
        Some(())
    }

    /// Half of the choices are among the newest messages, so that most exchanges make progress while
    /// a few messages are delayed for long.
    fn handle_message(&mut self, action: MessageAction) -> Option<()> {
        let count = if self.below(2) == 0 { 3 } else { usize::MAX };
        let newest = self.board.messages.iter().rev().take(count);
        let message = self.pick(newest.map(|it| it.reference.clone()).collect())?;
        self.make(Move::Message { action, message })
    }
}

#[cfg(test)]
mod tests {
    use board::whiteboard::Answers;

    use super::*;

    #[test]
    fn the_whiteboard_finds_no_violation_in_a_position_that_the_explorer_reaches() {
        for seed in test_support::sample(0..200, 13) {
            let (schedule, _) = play(seed, &[]);
            let mut game = schedule.start();
            // The whiteboard has a fixed membership.
            let is_drawable = |it: &&Command| !matches!(it, Command::Move(Move::Remove { .. }));
            for command in schedule.commands.iter().take_while(is_drawable) {
                game.play(command).expect("the explorer has played it");
                let logs = game.board().logs();
                assert_eq!(Answers::new(&logs).violations, [], "seed {seed}: {logs}");
            }
        }
    }
}

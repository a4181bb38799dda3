//! Turns an answer into the moves that show it on real members.

use super::answers::Answers;
use super::logs::{Logs, name};
use super::question::Goal;
use crate::{GroupAction, MemberAction, Move, Rule};

/// Tracks the terms and the leaders, on which the next moves depend.
struct Planner {
    terms: Vec<u64>,
    leaders: Vec<bool>,
    moves: Vec<Move>,
}

impl Planner {
    fn new(logs: &Logs) -> Planner {
        Planner {
            terms: (0..logs.0.len()).map(|member| logs.term(member)).collect(),
            leaders: logs.0.iter().map(|log| log.is_leader).collect(),
            moves: Vec::new(),
        }
    }

    fn act(&mut self, action: MemberAction, member: usize) {
        self.moves.push(Move::Member { action, member: name(member) });
    }

    fn group(&mut self, action: GroupAction, member: usize, peers: &[usize]) {
        let peers = peers.iter().copied().map(name).collect();
        self.moves.push(Move::Group { action, member: name(member), peers });
    }

    fn put(&mut self, member: usize) {
        self.moves.push(Move::Put { member: name(member), key: "x".into(), value: "1".into() });
    }

    fn elect(&mut self, candidate: usize, voters: &[usize]) {
        // A leader neither campaigns nor answers a vote request.
        for &member in [candidate].iter().chain(voters) {
            if std::mem::take(&mut self.leaders[member]) {
                self.act(MemberAction::Restart, member);
            }
        }
        let highest = self.terms.iter().copied().max().unwrap_or(0);
        (self.terms[candidate]..highest).for_each(|_| self.act(MemberAction::Timeout, candidate));
        match voters {
            [] => self.act(MemberAction::Timeout, candidate),
            _ => self.group(GroupAction::Elect, candidate, voters),
        }
        [candidate].iter().chain(voters).for_each(|member| self.terms[*member] = highest + 1);
        self.leaders[candidate] = true;
    }
}

impl Answers {
    pub fn is_possible(&self, goal: Goal) -> bool {
        match goal {
            Goal::Elect { member } => self.can_win.contains(&member),
            Goal::Lose { member, index } => self.threat(member, index).is_some(),
        }
    }

    /// The rules to switch off, and the moves that reach a goal. For a candidate that cannot win, they
    /// show the refusals.
    pub fn plan(&self, goal: Goal) -> (Vec<Rule>, Vec<Move>) {
        let mut planner = Planner::new(&self.logs);
        let (member, index) = match goal {
            Goal::Lose { member, index } => (member, index),
            Goal::Elect { member } => {
                let others = Vec::from_iter((0..self.logs.0.len()).filter(|it| *it != member));
                planner.elect(member, &others);
                return (Vec::new(), planner.moves);
            }
        };
        let Some(threat) = self.threat(member, index) else { return (Vec::new(), Vec::new()) };
        threat.writer.into_iter().for_each(|writer| planner.put(writer));
        // An earlier leader's empty entry would make it refuse its vote. Raft does not require that
        // entry, and in etcd a crash can lose it.
        let has_earlier = threat.elections.len() > 1;
        let mut leader = None;
        for election in &threat.elections {
            let winner = election.winner;
            if leader.replace(winner) != Some(winner) {
                planner.elect(winner, &election.voters);
            }
            if let Some((peer, index)) = election.copy {
                planner.moves.push(Move::Replicate {
                    member: name(winner),
                    peer: name(peer),
                    index: index as u32,
                });
                planner.terms[peer] = planner.terms[winner];
                planner.leaders[peer] = false;
                continue;
            }
            if has_earlier {
                planner.put(winner);
            }
            // One at a time, because a move has a limited number of steps.
            let holders = self.logs.holders(member, index);
            for peer in (0..self.logs.0.len())
                .filter(|it| *it != winner && (has_earlier || holders.contains(it)))
            {
                planner.group(GroupAction::Exchange, winner, &[peer]);
            }
        }
        (Vec::from_iter(has_earlier.then_some(Rule::EmptyEntry)), planner.moves)
    }
}

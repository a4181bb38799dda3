//! Generates questions for practice, from logs that a run of Raft leaves behind.

use primitives::SplitMix64;

use super::answers::Answers;
use super::logs::{Log, Logs, common_length};
use super::question::{Kind, Question};

/// The members and the terms of each level. From the second on, the obvious answer is wrong.
const SIZES: [(usize, u64); 4] = [(3, 2), (3, 3), (5, 4), (7, 6)];
pub const LEVELS: usize = SIZES.len();

pub fn generate(seed: u64, level: usize) -> Question {
    let mut random = SplitMix64(seed);
    let kind = [Kind::Winners, Kind::Safe, Kind::Violation][(seed % 3) as usize];
    let is_altered = kind == Kind::Violation && random.below(2) == 0;
    let (members, terms) = SIZES[level.min(LEVELS - 1)];
    loop {
        let mut logs = run_raft(&mut random, members, terms);
        let lengths = Vec::from_iter(logs.0.iter().map(|log| log.entries.len()));
        if lengths.contains(&0) || lengths.iter().any(|it| *it > 10) {
            continue;
        }
        if is_altered {
            let entries = &mut logs.0[random.below(members as u64) as usize].entries;
            let at = random.below(entries.len() as u64) as usize;
            entries[at] = 1 + random.below(terms);
        }
        let answers = Answers::new(&logs);
        let longest = (0..members).max_by_key(|it| lengths[*it]).unwrap_or(0);
        let is_on_quorum =
            |member: usize| logs.holders(member, answers.safe_through + 1).len() >= logs.quorum();
        let is_suitable = match kind {
            _ if is_altered == answers.violations.is_empty() || !answers.can_ask(kind) => false,
            _ if level == 0 => logs.0.iter().any(|log| *log != logs.0[0]),
            Kind::Winners => !answers.can_win.contains(&longest),
            Kind::Safe => answers.safe_through > 0 && (0..members).any(is_on_quorum),
            // A falling term is too easy to see.
            _ => logs.0.iter().all(|log| log.entries.is_sorted()),
        };
        if is_suitable {
            return Question { kind, logs };
        }
    }
}

/// In each term, a member that can win appends entries, and gives some followers a prefix of its log.
fn run_raft(random: &mut SplitMix64, members: usize, terms: u64) -> Logs {
    let mut logs = Logs(vec![Log::default(); members]);
    for term in 1..=terms {
        let winners = Vec::from_iter((0..members).filter(|it| logs.can_win(*it)));
        let leader = winners[random.below(winners.len() as u64) as usize];
        logs.0[leader].entries.extend((0..=random.below(3)).map(|_| term));
        let own = logs.0[leader].entries.clone();
        for log in &mut logs.0 {
            let length = own.len() - random.below(3.min(own.len() as u64)) as usize;
            if (term == 1 || random.below(3) == 0) && common_length(&log.entries, &own) < length {
                log.entries = own[..length].into();
            }
        }
    }
    logs
}

//! Chooses the next drill from the learner's results by spaced repetition, with time measured in
//! drills done.
//!
//! A pattern moves up one level with each unaided pass, keeps its level after a pass with the hint,
//! and drops to level 0 if it was skipped or its solution was shown. Higher levels have longer
//! intervals. Due patterns come first, but while new ones remain at most every second drill is a
//! repeat. New ones come from the least practised topic. The seed breaks ties.

use host_query::{DrillOutcome, DrillReply, DrillWish};

use crate::values::hash;
use crate::{Api, Pattern, patterns};

/// The repetition interval of each level, in drills.
const GAPS: [usize; 5] = [3, 8, 20, 50, 120];

/// The learner's progress on a pattern.
struct Standing {
    pattern: &'static Pattern,
    /// The level. `None` if the pattern has never been done.
    stair: Option<usize>,
    /// The number of drills since it was last done.
    since: usize,
    /// Whether the last attempt failed or needed the hint.
    wanting: bool,
}

impl Standing {
    fn is_due(&self) -> bool {
        self.stair.is_some_and(|stair| self.since >= GAPS[stair])
    }
}

fn standings(wish: &DrillWish) -> Vec<Standing> {
    let of_api = |pattern: &Pattern| match wish.api {
        2 => pattern.api == Api::V2,
        3 => pattern.api != Api::V2,
        _ => true,
    };
    // An empty profile matches every pattern.
    let in_profile = |pattern: &Pattern| {
        wish.profile.is_empty() || pattern.profiles.contains(&wish.profile.as_str())
    };
    let wanted = |pattern: &&'static Pattern| of_api(pattern) && in_profile(pattern);
    let standing = |pattern: &'static Pattern| {
        let mut standing = Standing { pattern, stair: None, since: 0, wanting: false };
        for (at, result) in wish.results.iter().enumerate() {
            if result.drill != pattern.id {
                continue;
            }
            let stair = standing.stair;
            standing.stair = Some(match result.outcome {
                DrillOutcome::Clean => stair.map_or(1, |stair| (stair + 1).min(GAPS.len() - 1)),
                DrillOutcome::Hinted => stair.unwrap_or(0),
                DrillOutcome::Failed => 0,
            });
            standing.since = wish.results.len() - 1 - at;
            standing.wanting = result.outcome != DrillOutcome::Clean;
        }
        standing
    };
    patterns().filter(wanted).map(standing).collect()
}

/// The next drill. `None` only if no pattern matches the API and profile.
pub(crate) fn next(wish: &DrillWish, seed: u64) -> Option<&'static Pattern> {
    choose(&standings(wish), wish, seed)
}

/// The next drill of a topic, whichever API it is for.
pub(crate) fn next_of_topic(wish: &DrillWish, seed: u64, topic: &str) -> Option<&'static Pattern> {
    let mut standings = standings(&DrillWish { api: 0, ..wish.clone() });
    standings.retain(|standing| standing.pattern.topic.as_str() == topic);
    choose(&standings, wish, seed)
}

fn choose(standings: &[Standing], wish: &DrillWish, seed: u64) -> Option<&'static Pattern> {
    let last = wish.results.last().map(|result| result.drill.as_str());
    let chance = |pattern: &Pattern| {
        hash(pattern.id).rotate_left(17) ^ seed.wrapping_mul(0x9e37_79b9_7f4a_7c15)
    };
    let chance = |pattern: &Pattern| chance(pattern).wrapping_mul(0xbf58_476d_1ce4_e5b9) >> 20;
    let due = standings.iter().filter(|standing| standing.is_due());
    // The longest overdue first.
    let due = due.max_by_key(|standing| standing.since - GAPS[standing.stair.unwrap_or(0)]);
    let done_of = |topic| {
        let done =
            |standing: &&Standing| standing.pattern.topic == topic && standing.stair.is_some();
        standings.iter().filter(done).count()
    };
    let new = standings.iter().filter(|standing| standing.stair.is_none());
    let new = new.min_by_key(|standing| {
        // Take the least practised topic first, then its shortest drill.
        (done_of(standing.pattern.topic), standing.pattern.minutes, chance(standing.pattern))
    });
    let was_repeat = last
        .is_some_and(|last| wish.results.iter().filter(|result| result.drill == last).count() > 1);
    let chosen = match (due, new) {
        (Some(_), Some(new)) if was_repeat => Some(new),
        (Some(due), _) => Some(due),
        (None, Some(new)) => Some(new),
        // Nothing is new or due, so take the least recently done.
        (None, None) => standings.iter().max_by_key(|s| (s.since, chance(s.pattern))),
    };
    chosen.map(|standing| standing.pattern)
}

/// The drills to repeat: those whose last attempt failed or needed the hint, oldest first.
pub(crate) fn repeat(wish: &DrillWish) -> DrillReply {
    let standings = standings(wish);
    let mut wanting: Vec<&Standing> = standings.iter().filter(|s| s.wanting).collect();
    wanting.sort_by_key(|standing| std::cmp::Reverse(standing.since));
    let named = |standing: &&Standing| {
        (standing.pattern.id.to_string(), standing.pattern.title.to_string())
    };
    DrillReply {
        drill: None,
        repeat: wanting.iter().map(named).collect(),
        total: standings.len() as u32,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use host_query::DrillResult;

    fn result(drill: &str, outcome: DrillOutcome) -> DrillResult {
        DrillResult { drill: drill.into(), outcome }
    }

    /// Completes `count` drills, all with the same outcome.
    fn run(count: usize, outcome: DrillOutcome) -> DrillWish {
        let mut wish = DrillWish::default();
        for round in 0..count {
            let next = next(&wish, round as u64).expect("there are drills");
            wish.results.push(result(next.id, outcome));
        }
        wish
    }

    #[test]
    fn a_topic_yields_each_of_its_drills_and_no_other() {
        let mut wish = DrillWish { api: 2, profile: "3.7".into(), results: Vec::new() };
        let mut seen = std::collections::BTreeSet::new();
        for seed in 0..12 {
            let pattern = next_of_topic(&wish, seed, "certificates").unwrap();
            assert_eq!(pattern.topic, crate::Topic::Certificates);
            seen.insert(pattern.id);
            let result =
                host_query::DrillResult { drill: pattern.id.into(), outcome: DrillOutcome::Clean };
            wish.results.push(result);
        }
        assert_eq!(
            seen.len(),
            patterns().filter(|it| it.topic == crate::Topic::Certificates).count()
        );
        assert!(next_of_topic(&wish, 1, "no such topic").is_none());
    }

    #[test]
    fn a_learner_who_passes_all_sees_all_and_repeats_little() {
        let total = patterns().count();
        let wish = run(2 * total, DrillOutcome::Clean);
        let seen: std::collections::BTreeSet<_> = wish.results.iter().map(|r| &r.drill).collect();
        assert_eq!(seen.len(), total);
        assert_eq!(repeat(&wish).repeat, []);
    }

    #[test]
    fn a_failed_drill_repeats_soon_but_not_immediately() {
        let mut wish = run(1, DrillOutcome::Failed);
        let failed = wish.results[0].drill.clone();
        assert_eq!(repeat(&wish).repeat[0].0, failed);
        let mut after = 0;
        loop {
            let next = next(&wish, 7).expect("there are drills");
            if next.id == failed {
                break;
            }
            after += 1;
            assert!(after < 6, "it never came again");
            wish.results.push(result(next.id, DrillOutcome::Clean));
        }
        assert_eq!(after, GAPS[0]);
        wish.results.push(result(&failed, DrillOutcome::Clean));
        assert_eq!(repeat(&wish).repeat, []);
    }

    #[test]
    fn the_first_drills_are_of_different_topics() {
        let wish = run(12, DrillOutcome::Clean);
        let topics: std::collections::BTreeSet<_> =
            wish.results.iter().filter_map(|r| crate::pattern(&r.drill)).map(|p| p.topic).collect();
        assert!(topics.len() >= 9, "{topics:?}");
    }

    #[test]
    fn drills_can_be_filtered_by_api() {
        for api in [2, 3] {
            let mut wish = DrillWish { api, ..DrillWish::default() };
            for round in 0..40 {
                let next = next(&wish, round).expect("there are drills");
                assert_eq!(next.api == Api::V2, api == 2, "{}", next.id);
                wish.results.push(result(next.id, DrillOutcome::Hinted));
            }
        }
        let old = DrillWish { api: 2, profile: "3.6".into(), ..DrillWish::default() };
        assert!(next(&old, 1).is_none(), "3.6 has no old API");
        let of = |api| repeat(&DrillWish { api, ..DrillWish::default() }).total;
        assert_eq!(of(2) + of(3), of(0));
    }

    #[test]
    fn the_seed_determines_the_choice() {
        let first = |seed| next(&DrillWish::default(), seed).expect("there are drills").id;
        assert_eq!(first(5), first(5));
        let firsts: std::collections::BTreeSet<_> = (0..30).map(first).collect();
        assert!(firsts.len() > 3, "{firsts:?}");
    }
}

//! Chooses the next drill from the learner's results by spaced repetition, with time measured in
//! drills done.
//!
//! A pattern moves up one level with each unaided pass, keeps its level after a pass with the hint,
//! and drops to level 0 if it was skipped or its solution was shown. Higher levels have longer
//! intervals. Due patterns come first, but while new ones remain at most every second drill is a
//! repeat. New ones come from the least practised topic, but the basic v3 topics have a head start
//! and v2 comes last. The topics of the learner's lessons precede all others. The seed breaks ties.

use host_query::{DrillOutcome, DrillPreferences, DrillReply};

use crate::values::hash_id;
use crate::{Api, Pattern, Topic};

/// The repetition interval of each level, in drills.
const INTERVALS: [usize; 5] = [3, 8, 20, 50, 120];

/// How many drills of each basic topic a learner does before this pattern's topic begins.
fn basics_needed(pattern: &Pattern) -> usize {
    match (pattern.api, pattern.topic) {
        (Api::V2, _) => 3,
        (_, Topic::PutGet | Topic::Ranges | Topic::Deletes) => 0,
        _ => 2,
    }
}

/// The built-in lessons that teach a topic's commands.
pub(crate) fn lessons_teaching(topic: Topic) -> impl Iterator<Item = &'static str> {
    let mut rows = include_str!("../lessons.txt").lines().filter_map(|line| line.split_once(':'));
    rows.find(|row| row.0 == topic.as_str()).map_or("", |row| row.1).split_whitespace()
}

/// Whether one of the lessons with these ids teaches the pattern's topic.
fn is_taught(pattern: &Pattern, lessons: &[String]) -> bool {
    lessons_teaching(pattern.topic).any(|id| lessons.iter().any(|it| it == id))
}

/// The pattern's place in a random order.
pub(crate) fn random_rank(pattern: &Pattern, seed: u64) -> u64 {
    let mixed = hash_id(&pattern.id).rotate_left(17) ^ seed.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    mixed.wrapping_mul(0xbf58_476d_1ce4_e5b9) >> 20
}

/// The learner's progress on a pattern.
struct PatternProgress<'p> {
    pattern: &'p Pattern,
    /// The level. `None` if the pattern has never been done.
    level: Option<usize>,
    /// The number of drills since it was last done.
    drills_since: usize,
    /// Whether the last attempt failed or needed the hint.
    needs_repeat: bool,
}

impl PatternProgress<'_> {
    fn is_due(&self) -> bool {
        self.level.is_some_and(|level| self.drills_since >= INTERVALS[level])
    }
}

fn progress_by_pattern<'p>(
    patterns: &'p [Pattern],
    query: &DrillPreferences,
) -> Vec<PatternProgress<'p>> {
    let of_api = |pattern: &Pattern| match query.api {
        2 => pattern.api == Api::V2,
        3 => pattern.api != Api::V2,
        _ => true,
    };
    // An empty profile matches every pattern.
    let in_profile =
        |pattern: &Pattern| query.profile.is_empty() || pattern.works_in(&query.profile);
    let wanted = |pattern: &&'p Pattern| of_api(pattern) && in_profile(pattern);
    let progress = |pattern: &'p Pattern| {
        let mut progress =
            PatternProgress { pattern, level: None, drills_since: 0, needs_repeat: false };
        for (at, result) in query.results.iter().enumerate() {
            if result.drill != pattern.id {
                continue;
            }
            let level = progress.level;
            progress.level = Some(match result.outcome {
                DrillOutcome::Clean => {
                    level.map_or(1, |level| (level + 1).min(INTERVALS.len() - 1))
                }
                DrillOutcome::Hinted => level.unwrap_or(0),
                DrillOutcome::Failed => 0,
            });
            progress.drills_since = query.results.len() - 1 - at;
            progress.needs_repeat = result.outcome != DrillOutcome::Clean;
        }
        progress
    };
    patterns.iter().filter(wanted).map(progress).collect()
}

/// The next drill. `None` only if no pattern matches the API and profile.
pub(crate) fn next_drill<'p>(
    patterns: &'p [Pattern],
    query: &DrillPreferences,
    seed: u64,
) -> Option<&'p Pattern> {
    choose_pattern(&progress_by_pattern(patterns, query), query, seed)
}

/// Like [`next_drill`], but begins no other topic while those of these lessons have new drills.
pub(crate) fn next_after_lessons<'p>(
    patterns: &'p [Pattern],
    query: &DrillPreferences,
    seed: u64,
    lessons: &[String],
) -> Option<&'p Pattern> {
    let is_taught = |progress: &PatternProgress<'_>| is_taught(progress.pattern, lessons);
    let mut standings = progress_by_pattern(patterns, query);
    if standings.iter().any(|progress| progress.level.is_none() && is_taught(progress)) {
        standings.retain(|progress| progress.level.is_some() || is_taught(progress));
    }
    choose_pattern(&standings, query, seed)
}

/// The next drill of a topic, whichever API it is for.
pub(crate) fn next_of_topic<'p>(
    patterns: &'p [Pattern],
    query: &DrillPreferences,
    seed: u64,
    topic: &str,
) -> Option<&'p Pattern> {
    let mut standings =
        progress_by_pattern(patterns, &DrillPreferences { api: 0, ..query.clone() });
    standings.retain(|progress| progress.pattern.topic.as_str() == topic);
    choose_pattern(&standings, query, seed)
}

fn choose_pattern<'p>(
    standings: &[PatternProgress<'p>],
    query: &DrillPreferences,
    seed: u64,
) -> Option<&'p Pattern> {
    let last = query.results.last().map(|result| result.drill.as_str());
    let random_rank = |pattern: &Pattern| random_rank(pattern, seed);
    let due = standings.iter().filter(|progress| progress.is_due());
    // The longest overdue first.
    let due =
        due.max_by_key(|progress| progress.drills_since - INTERVALS[progress.level.unwrap_or(0)]);
    let done_of = |topic| {
        let done = |progress: &&PatternProgress<'_>| {
            progress.pattern.topic == topic && progress.level.is_some()
        };
        standings.iter().filter(done).count()
    };
    let new = standings.iter().filter(|progress| progress.level.is_none());
    let new = new.min_by_key(|progress| {
        // Take the least practised topic first, then its shortest drill.
        let pattern = progress.pattern;
        let done = done_of(pattern.topic);
        let is_early = pattern.is_edge_case && done == 0;
        (done + basics_needed(pattern), is_early, pattern.minutes, random_rank(pattern))
    });
    let was_repeat = last
        .is_some_and(|last| query.results.iter().filter(|result| result.drill == last).count() > 1);
    let chosen = match (due, new) {
        (Some(_), Some(new)) if was_repeat => Some(new),
        (Some(due), _) => Some(due),
        (None, Some(new)) => Some(new),
        // Nothing is new or due, so take the least recently done.
        (None, None) => standings.iter().max_by_key(|s| (s.drills_since, random_rank(s.pattern))),
    };
    chosen.map(|progress| progress.pattern)
}

/// The drills to repeat: those whose last attempt failed or needed the hint, oldest first.
pub(crate) fn drills_to_repeat(patterns: &[Pattern], query: &DrillPreferences) -> DrillReply {
    let standings = progress_by_pattern(patterns, query);
    let mut wanting: Vec<&PatternProgress<'_>> =
        standings.iter().filter(|s| s.needs_repeat).collect();
    wanting.sort_by_key(|progress| std::cmp::Reverse(progress.drills_since));
    let named = |progress: &&PatternProgress<'_>| {
        (progress.pattern.id.clone(), progress.pattern.title.clone())
    };
    DrillReply {
        drill: None,
        repeat: wanting.iter().map(named).collect(),
        total: standings.len() as u32,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::LazyLock;

    use super::*;
    use host_query::DrillResult;

    static PATTERNS: LazyLock<Vec<Pattern>> = LazyLock::new(crate::tests::built_in_patterns);

    fn find_pattern(id: &str) -> Option<&'static Pattern> {
        PATTERNS.iter().find(|pattern| pattern.id == id)
    }

    fn result(drill: &str, outcome: DrillOutcome) -> DrillResult {
        DrillResult { drill: drill.into(), outcome }
    }

    /// Completes `count` drills, all with the same outcome.
    fn complete_drills(count: usize, outcome: DrillOutcome) -> DrillPreferences {
        let mut query = DrillPreferences::default();
        for round in 0..count {
            let next = next_drill(&PATTERNS, &query, round as u64).expect("there are drills");
            query.results.push(result(&next.id, outcome));
        }
        query
    }

    #[test]
    fn a_topic_yields_each_of_its_drills_and_no_other() {
        let mut query = DrillPreferences { api: 2, profile: "3.7".into(), results: Vec::new() };
        let mut seen = std::collections::BTreeSet::new();
        for seed in 0..12 {
            let pattern = next_of_topic(&PATTERNS, &query, seed, "certificates").unwrap();
            assert_eq!(pattern.topic, crate::Topic::Certificates);
            seen.insert(&pattern.id);
            let result =
                host_query::DrillResult { drill: pattern.id.clone(), outcome: DrillOutcome::Clean };
            query.results.push(result);
        }
        let is_wanted = |it: &&Pattern| it.topic == Topic::Certificates && it.works_in("3.7");
        assert_eq!(seen.len(), PATTERNS.iter().filter(is_wanted).count());
        assert!(next_of_topic(&PATTERNS, &query, 1, "no such topic").is_none());
    }

    #[test]
    fn a_learner_who_passes_all_sees_all_and_repeats_little() {
        let total = PATTERNS.len();
        let query = complete_drills(2 * total, DrillOutcome::Clean);
        let seen: std::collections::BTreeSet<_> = query.results.iter().map(|r| &r.drill).collect();
        assert_eq!(seen.len(), total);
        assert_eq!(drills_to_repeat(&PATTERNS, &query).repeat, []);
    }

    #[test]
    fn a_failed_drill_repeats_soon_but_not_immediately() {
        let mut query = complete_drills(1, DrillOutcome::Failed);
        let failed = query.results[0].drill.clone();
        assert_eq!(drills_to_repeat(&PATTERNS, &query).repeat[0].0, failed);
        let mut after = 0;
        loop {
            let next = next_drill(&PATTERNS, &query, 7).expect("there are drills");
            if next.id == failed {
                break;
            }
            after += 1;
            assert!(after < 6, "it never came again");
            query.results.push(result(&next.id, DrillOutcome::Clean));
        }
        assert_eq!(after, INTERVALS[0]);
        query.results.push(result(&failed, DrillOutcome::Clean));
        assert_eq!(drills_to_repeat(&PATTERNS, &query).repeat, []);
    }

    #[test]
    fn the_first_drills_are_basic_v3_and_the_next_are_of_different_topics() {
        let query = complete_drills(24, DrillOutcome::Clean);
        let done = Vec::from_iter(query.results.iter().filter_map(|r| find_pattern(&r.drill)));
        for pattern in &done[..6] {
            let basics = [Topic::PutGet, Topic::Ranges, Topic::Deletes];
            assert!(basics.contains(&pattern.topic), "{}", pattern.id);
        }
        assert!(done.iter().all(|pattern| pattern.api != Api::V2));
        let topics: std::collections::BTreeSet<_> = done.iter().map(|it| it.topic).collect();
        assert!(topics.len() >= 9, "{topics:?}");
    }

    #[test]
    fn the_topics_of_the_learners_lessons_come_first_and_the_others_follow() {
        for (lesson, topic) in [("v1", Topic::PutGet), ("o3", Topic::Users)] {
            let mut query = DrillPreferences { profile: "3.4".into(), ..Default::default() };
            let mut unseen = progress_by_pattern(&PATTERNS, &query);
            for seed in 0..2 * unseen.len() as u64 {
                let next = next_after_lessons(&PATTERNS, &query, seed, &[lesson.into()]).unwrap();
                let has_more = unseen.iter().any(|it| it.pattern.topic == topic);
                assert!(next.topic == topic || !has_more, "{} after {lesson}", next.id);
                unseen.retain(|it| it.pattern.id != next.id);
                query.results.push(result(&next.id, DrillOutcome::Clean));
            }
            assert!(unseen.is_empty());
        }
    }

    #[test]
    fn drills_can_be_filtered_by_api() {
        for api in [2, 3] {
            let mut query = DrillPreferences { api, ..DrillPreferences::default() };
            for round in 0..40 {
                let next = next_drill(&PATTERNS, &query, round).expect("there are drills");
                assert_eq!(next.api == Api::V2, api == 2, "{}", next.id);
                query.results.push(result(&next.id, DrillOutcome::Hinted));
            }
        }
        let old = DrillPreferences { api: 2, profile: "3.6".into(), ..DrillPreferences::default() };
        assert!(next_drill(&PATTERNS, &old, 1).is_none(), "3.6 has no old API");
        let of = |api| {
            drills_to_repeat(&PATTERNS, &DrillPreferences { api, ..DrillPreferences::default() })
                .total
        };
        assert_eq!(of(2) + of(3), of(0));
    }

    #[test]
    fn the_seed_determines_the_choice() {
        let first = |seed| {
            &next_drill(&PATTERNS, &DrillPreferences::default(), seed).expect("there are drills").id
        };
        assert_eq!(first(5), first(5));
        let firsts: std::collections::BTreeSet<_> = (0..30).map(first).collect();
        assert!(firsts.len() > 3, "{firsts:?}");
        assert!(firsts.iter().all(|id| !find_pattern(id).unwrap().is_edge_case));
    }
}

//! The drill patterns, in files by topic.

mod certificates;
mod cluster;
mod history;
mod keys;
mod kubernetes;
mod output;
mod tree;
mod users;

use crate::Pattern;
pub(crate) use kubernetes::START_CONTROL_PLANE;

pub(crate) const TABLES: &[&[Pattern]] = &[
    keys::DRILLS,
    history::DRILLS,
    users::DRILLS,
    cluster::DRILLS,
    output::DRILLS,
    tree::DRILLS,
    certificates::DRILLS,
    kubernetes::DRILLS,
];

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use crate::patterns;

    #[test]
    fn every_pattern_is_complete_and_parses() {
        let mut ids = BTreeSet::new();
        for pattern in patterns() {
            let id = pattern.id;
            assert!(ids.insert(id), "{id} twice");
            assert!(id.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-'));
            for text in [pattern.title, pattern.task, pattern.hint, pattern.solution] {
                assert!(!text.is_empty(), "{id}");
            }
            assert!((1..=5).contains(&pattern.minutes), "{id}");
            assert!(pattern.task.split_whitespace().count() <= 45, "{id}: its task is long");
            assert_eq!(pattern.task.matches('`').count() % 2, 0, "{id}");
            assert!(!pattern.wrong_attempts.is_empty(), "{id} has no wrong way");
            let drill = pattern.instantiate(1);
            for text in [&drill.task, &drill.hint] {
                assert!(!text.contains('{'), "{id}: {text}");
            }
            if let Err(error) = judge::StepEvaluator::new(&drill.step) {
                panic!("{id}: {error}");
            }
        }
        assert!(ids.len() >= 48, "{}", ids.len());
    }
}

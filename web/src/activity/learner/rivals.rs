//! Merges a second version of a stored value, from another tab, an earlier version or a file. Pure.

use super::assignment::ACTIVE_KEY;
use super::drill_results::{RESULTS_KEY, Results};
use super::exam_store::{self, EXAM_PREFIX};
use super::progress::{PROGRESS_KEY, Progress};
use super::work::{CLASS_RESULTS_KEY, DEMONSTRATION_PREFIX};
use crate::browser::storage::{RIVAL_MARK, Stores};
use crate::session::stored::SESSION_PREFIX;
use crate::terminal::line_editor::HISTORY_PREFIX;
use classroom::Work;
use practice::Attempt;

pub(crate) fn merge_all(stores: &Stores) {
    for name in stores.keys() {
        if let Some((key, _)) = name.split_once(RIVAL_MARK)
            && let Some(text) = stores.read(&name)
        {
            merge(stores, key, &text);
            stores.remove(&name);
        }
    }
    exam_store::merge_strays(stores);
}

/// Adds `theirs` to what the key holds. Doing that again changes nothing.
pub(super) fn merge(stores: &Stores, key: &str, theirs: &str) {
    if let Some(attempt) = Attempt::parse(theirs).filter(|_| key.starts_with(EXAM_PREFIX)) {
        return exam_store::import(stores, attempt);
    }
    match stores.read(key) {
        None => stores.write(key, theirs),
        Some(ours) if ours == theirs => {}
        Some(_)
            if [SESSION_PREFIX, DEMONSTRATION_PREFIX, HISTORY_PREFIX]
                .iter()
                .any(|it| key.contains(it)) =>
        {
            keep_both(stores, key, theirs)
        }
        Some(ours) => {
            if let Some(merged) = combine(key, &ours, theirs) {
                stores.write(key, &merged);
            }
        }
    }
}

/// Tabs that do this at the same time choose the same key.
fn keep_both(stores: &Stores, key: &str, text: &str) {
    // A history only grows, so an earlier copy has nothing to add.
    let is_history = key.contains(HISTORY_PREFIX);
    let has_it = |it: String| it == text || (is_history && it.starts_with(text));
    if !stores.keys_under(key).iter().filter_map(|it| stores.read(it)).any(has_it) {
        let mut keys = (2..).map(|number| format!("{key}-{number}"));
        stores.write(&keys.find(|it| stores.read(it).is_none()).unwrap_or_default(), text);
    }
}

/// `None` keeps ours. The other kinds of value have one current version, like a form or a name.
fn combine(key: &str, ours: &str, theirs: &str) -> Option<String> {
    match key {
        PROGRESS_KEY => {
            let mut progress = Progress::parse(ours).unwrap_or_default();
            progress.import(Progress::parse(theirs)?);
            Some(progress.to_text())
        }
        RESULTS_KEY => {
            let mut results = Results::parse(ours);
            results.import(Results::parse(theirs));
            Some(results.to_text())
        }
        CLASS_RESULTS_KEY => {
            let new = theirs.lines().filter(|line| ours.lines().all(|it| it != *line));
            Some(ours.lines().chain(new).flat_map(|line| [line, "\n"]).collect())
        }
        _ if key.starts_with(ACTIVE_KEY) && key.ends_with(".exam") => {
            Some(Attempt::parse(theirs)?.merged_with(Attempt::parse(ours)?).to_text())
        }
        _ if key.starts_with(ACTIVE_KEY) => {
            let mut work = Work::parse(ours)?;
            work.merge(Work::parse(theirs)?);
            Some(work.to_text())
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use classroom::Outcome;

    /// The values under a key once its two versions have been merged, twice.
    fn merged(key: &str, ours: &str, theirs: &str) -> Vec<String> {
        let stores = Stores::in_memory();
        stores.write(key, ours);
        for _ in 0..2 {
            stores.write(&format!("{key}{RIVAL_MARK}1"), theirs);
            merge_all(&stores);
        }
        stores.keys().iter().filter_map(|key| stores.read(key)).collect()
    }

    #[test]
    fn lists_are_joined_and_documents_are_both_kept() {
        for (key, ours, theirs, expected) in [
            (RESULTS_KEY, "1 c a\n2 c b\n", "1 c a\n1 c a\n", &["1 c a\n1 c a\n2 c b\n"][..]),
            (CLASS_RESULTS_KEY, "A x\nB x\n", "A x\nC x\n", &["A x\nB x\nC x\n"]),
            ("etcd-lab.session.1", "ab", "ac", &["ab", "ac"]),
            ("etcd-lab.assignment.C etcd-lab.session.1", "ab", "ac", &["ab", "ac"]),
            ("etcd-lab.demonstration.1", "ab", "a", &["ab", "a"]),
            ("etcd-lab.history.1", "ab", "a", &["ab"]),
            ("etcd-lab.salt", "1", "2", &["1"]),
        ] {
            assert_eq!(merged(key, ours, theirs), expected, "{key}");
        }
    }

    #[test]
    fn two_copies_of_assigned_work_keep_each_step_and_the_help_that_was_seen() {
        let [mut ours, mut theirs] = [Work::new(None), Work::new(None)];
        ours.record_step(0, "a", Outcome::Alone, 20);
        theirs.record_step(0, "b", Outcome::Alone, 10);
        theirs.record_help(0, "c", 10);

        let texts = merged("etcd-lab.assignment.C", &ours.to_text(), &theirs.to_text());
        let mut work = Work::parse(&texts[0]).expect("it is whole");
        work.record_step(0, "c", Outcome::Alone, 30);
        assert_eq!(
            ["a", "b", "c"].map(|id| work.outcome(0, id)),
            [Outcome::Alone, Outcome::Alone, Outcome::Helped]
        );
        assert_eq!(work.started_ms, Some(10));
    }
}

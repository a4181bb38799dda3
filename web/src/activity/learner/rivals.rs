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

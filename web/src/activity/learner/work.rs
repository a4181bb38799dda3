//! The visitor's own stored work, as items that can be listed, renamed and deleted. Pure.
//!
//! The work of an attempt at an assignment has other keys, and so is never among them.

use super::drill_results::RESULTS_KEY;
use super::drill_set::{DrillSet, SET_KEY};
use super::exam_store;
use super::progress::{PROGRESS_KEY, Progress};
use crate::activity::link::Link;
use crate::activity::update::{Effect, Update};
use crate::browser::storage::Stores;
use crate::session::stored::{self, Summary};
use crate::terminal::editor::view::draft::drafts_of;
use crate::terminal::line_editor::{HISTORY_PREFIX, History};
use practice::Attempt;
use std::rc::Rc;

/// The results that a teacher has added: a code and its source on each line.
pub(crate) const CLASS_RESULTS_KEY: &str = "etcd-lab.results";
pub(crate) const ASSIGN_FORM_KEY: &str = "etcd-lab.assign";
/// Followed by the time at which the draft was begun, in milliseconds.
pub(crate) const DEMONSTRATION_PREFIX: &str = "etcd-lab.demonstration.";
/// Followed by the key of the item that the visitor has named.
pub(super) const NAME_PREFIX: &str = "etcd-lab.name.";
pub(crate) const NAME_CHARS_MAX: usize = 80;

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Kind {
    Session(Summary),
    Exam(Rc<Attempt>),
    DrillSet(DrillSet),
    Demonstration,
    AssignForm,
    ClassResults,
    /// Of lessons, puzzles and drills.
    Progress,
    History,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Item {
    pub(crate) kind: Kind,
    /// The first identifies it.
    pub(crate) keys: Vec<String>,
    /// The name that the visitor has given it.
    pub(crate) name: Option<String>,
    pub(crate) saved_ms: u64,
    pub(crate) bytes: u64,
}

/// Newest first.
pub(crate) fn list(stores: &Stores) -> Vec<Item> {
    let (mut tasks, sessions): (Vec<_>, Vec<_>) =
        stored::summaries(stores, "").into_iter().partition(|it| it.query.starts_with("exam="));
    let mut found =
        Vec::from_iter(sessions.into_iter().map(|it| (vec![it.key.clone()], Kind::Session(it))));

    // The session of a task belongs to the last attempt that was started before it was saved.
    let mut newest_first = Vec::from_iter(exam_store::own_attempts(stores));
    newest_first.sort_by_key(|it| std::cmp::Reverse(it.1.started_ms));
    for (key, attempt) in newest_first {
        let start = format!("exam={}&seed={}&", attempt.exam, attempt.seed);
        let is_its = |it: &mut Summary| {
            it.query.starts_with(&start) && Some(it.saved_ms) >= attempt.started_ms
        };
        let keys = [key].into_iter().chain(tasks.extract_if(.., is_its).map(|it| it.key)).collect();
        found.push((keys, Kind::Exam(Rc::new(attempt))));
    }
    found.extend(tasks.into_iter().map(|it| (vec![it.key.clone()], Kind::Session(it))));

    for key in stores.keys_under(&DrillSet::key("")) {
        found
            .extend(DrillSet::unfinished(stores, &key).map(|set| (vec![key], Kind::DrillSet(set))));
    }
    found.extend(
        stores
            .keys_under(DEMONSTRATION_PREFIX)
            .into_iter()
            .map(|key| (vec![key], Kind::Demonstration)),
    );
    let has_progress = Progress::load(stores).is_some_and(|it| !it.is_empty())
        || stores.read(RESULTS_KEY).is_some_and(|it| !it.is_empty());
    found.extend(
        has_progress.then(|| (vec![PROGRESS_KEY.into(), RESULTS_KEY.into()], Kind::Progress)),
    );
    found.push((vec![ASSIGN_FORM_KEY.into()], Kind::AssignForm));
    found.push((vec![CLASS_RESULTS_KEY.into()], Kind::ClassResults));
    found.push((stores.keys_under(HISTORY_PREFIX), Kind::History));

    let mut items =
        Vec::from_iter(found.into_iter().filter_map(|(keys, kind)| describe(stores, keys, kind)));
    items.sort_by_key(|it| std::cmp::Reverse(it.saved_ms));
    items
}

/// `None` if its keys hold nothing.
fn describe(stores: &Stores, keys: Vec<String>, kind: Kind) -> Option<Item> {
    let size = |text: String| text.len() as u64 + session_format::file::referenced_bytes(&text);
    let bytes = keys.iter().filter_map(|key| stores.read(key)).map(size).sum();
    let saved_ms = match &kind {
        Kind::Session(summary) => summary.saved_ms,
        Kind::Exam(attempt) => attempt.ended_ms.or(attempt.started_ms)?,
        _ => keys.iter().filter_map(|key| stores.saved_ms(key)).max().unwrap_or(0),
    };
    let mut item = Item { kind, keys, name: None, saved_ms, bytes };
    item.name = stores.read(&item.name_key()?);
    (bytes > 0).then_some(item)
}

impl Item {
    /// An attempt's key changes with a retake, but its name stays.
    pub(crate) fn name_key(&self) -> Option<String> {
        Some(match &self.kind {
            Kind::Exam(attempt) => format!("{NAME_PREFIX}{}", exam_store::retaken_key(attempt)),
            _ => format!("{NAME_PREFIX}{}", self.keys.first()?),
        })
    }

    /// The keys of its editors' unsaved texts.
    pub(super) fn drafts(&self, stores: &Stores) -> Vec<String> {
        let sessions =
            self.keys.iter().filter_map(|key| stored::read(stores, key)?.0.session(stores));
        sessions.flat_map(|session| drafts_of(stores, &session)).collect()
    }
}

/// An empty name brings the usual one back.
pub(super) fn rename(stores: &Stores, name_key: &str, name: &str) {
    match String::from_iter(name.trim().chars().take(NAME_CHARS_MAX)) {
        name if name.is_empty() => stores.remove(name_key),
        name => stores.write(name_key, &name),
    }
}

pub(super) fn delete(update: &mut Update<'_, ()>, item: &Item) {
    let stores = &update.env.stores;
    let texts = String::from_iter(item.keys.iter().filter_map(|key| stores.read(key)));
    let is_current = |attempt| exam_store::is_current(stores, attempt);
    match &item.kind {
        Kind::Exam(attempt) if is_current(attempt) => {
            update.push(Effect::End(vec![Link::exam(attempt.exam.clone(), attempt.seed)]));
            update
                .learner_mut()
                .exam
                .attempt
                .take_if(|it| (&it.exam, it.seed) == (&attempt.exam, attempt.seed));
        }
        Kind::DrillSet(_) => stores.tab.remove(SET_KEY),
        _ => {}
    }

    // A copy of the session, such as one from a second tab, may have the same editor open.
    let drafts = item.drafts(stores);
    item.keys.iter().chain(&item.name_key()).for_each(|key| stores.remove(key));
    if !drafts.is_empty() {
        let needed = Vec::from_iter(list(stores).iter().flat_map(|it| it.drafts(stores)));
        drafts.iter().filter(|key| !needed.contains(key)).for_each(|key| stores.remove(key));
    }
    if item.kind == Kind::History && update.state.session.claim.owner.is_empty() {
        update.state.page.history =
            Rc::new(History::load(stores, "", &update.env.now_ms.to_string()));
    }
    update.push(Effect::EndStored(item.keys.clone()));
    update.push(Effect::ReleaseUploads(texts));
}

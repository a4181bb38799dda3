//! The stored sessions: what is work, under which key it is kept, and which was the last. Pure.
//!
//! A value is a line with a [`Summary`], and then the text of a session file.

use super::params::{self, Params};
use crate::browser::storage::Stores;
use primitives::Micros;
use session_format::{Session, file};
use std::rc::Rc;

pub(crate) const SESSION_PREFIX: &str = "etcd-lab.session.";
/// The key of the session or the set of drills that the front page continues.
pub(crate) const LAST_KEY: &str = "etcd-lab.last";
/// The setting of a stored session whose hidden lines have all been found.
pub(crate) const HAS_STAND_INS: &str = "stand-ins";

/// What precedes the keys of sessions, drafts and history: the key of an attempt at an assignment and a
/// space, or nothing for the visitor's own work.
pub(crate) type Owner = Rc<str>;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Summary {
    pub(crate) key: String,
    /// When it was last opened or worked in.
    pub(crate) saved_ms: u64,
    /// The inputs of all branches.
    pub(crate) inputs: u64,
    /// The query string of its plain link.
    pub(crate) query: String,
    pub(crate) last_command: String,
}

impl Summary {
    /// Also returns the session's text.
    pub(crate) fn parse<'v>(key: &str, value: &'v str) -> Option<(Summary, &'v str)> {
        let (line, text) = value.split_once('\n')?;
        let mut fields = line.splitn(4, '\t');
        let summary = Summary {
            key: key.into(),
            saved_ms: fields.next()?.parse().ok()?,
            inputs: fields.next()?.parse().ok()?,
            query: fields.next()?.into(),
            last_command: Some(fields.next()?)
                .filter(|it| !is_input(it, text))
                .unwrap_or_default()
                .into(),
        };
        Some((summary, text))
    }

    pub(crate) fn to_value(&self, text: &str) -> String {
        let Summary { saved_ms, inputs, query, last_command, .. } = self;
        format!("{saved_ms}\t{inputs}\t{query}\t{last_command}\n{text}")
    }

    /// Any other activity's link begins with its own parameter.
    pub(crate) fn is_playground(&self) -> bool {
        self.query.starts_with("seed=") || self.query.starts_with("scene=")
    }

    pub(crate) fn params(&self) -> Params {
        params::parse(&self.query)
    }

    /// The session without its large uploads, unless it is damaged.
    pub(crate) fn session(&self, stores: &Stores) -> Option<Session> {
        let decoded = file::decode_stored(&read(stores, &self.key)?.1, &|_| None);
        decoded.session.filter(|_| decoded.problem.is_none())
    }
}

/// Whether a session has this line, or one that begins so, without a result. A command has read such a
/// line, and earlier versions stored passwords there.
fn is_input(line: &str, session: &str) -> bool {
    let start = line.trim_end_matches('\u{2026}').replace('\\', "\\\\");
    let mut entries = session.lines().filter_map(|it| it.strip_prefix("$\t"));
    entries.any(|it| it.starts_with(&start) && it.split('\t').nth(1) == Some(""))
}

pub(crate) fn read(stores: &Stores, key: &str) -> Option<(Summary, String)> {
    Summary::parse(key, &stores.read(key)?).map(|(summary, text)| (summary, text.into()))
}

/// An owner's sessions, newest first.
pub(crate) fn summaries(stores: &Stores, owner: &str) -> Vec<Summary> {
    let keys = stores.keys_under(&format!("{owner}{SESSION_PREFIX}"));
    let mut sorted = Vec::from_iter(keys.iter().filter_map(|key| Some(read(stores, key)?.0)));
    sorted.sort_by_key(|it| it.saved_ms);
    sorted.reverse();
    sorted
}

pub(crate) fn owner_of(key: &str) -> &str {
    key.split_once(SESSION_PREFIX).map_or("", |(owner, _)| owner)
}

/// A running session's place in the store.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Claim {
    pub(crate) owner: Owner,
    /// The stored summary, as this page last read or wrote it.
    pub(crate) stored: Option<Summary>,
    /// The user has given an input since.
    pub(crate) has_new_work: bool,
    /// Only new work makes it the last one again.
    pub(crate) is_marked: bool,
    /// The inputs that an activity has entered for the user, and that are not recorded yet.
    pub(crate) scripted_inputs: u32,
    /// The latest time that the page has shown while it was in sight.
    pub(crate) seen_us: Micros,
}

impl Claim {
    pub(crate) fn new(owner: Owner, stored: Option<Summary>) -> Claim {
        Claim { owner, stored, ..Claim::default() }
    }

    pub(crate) fn key(&self) -> Option<&str> {
        self.stored.as_ref().map(|it| it.key.as_str())
    }

    /// Stores the session if it is work. It keeps its key, unless another tab has gone on with it or
    /// deleted it. Then only new work is stored, under the key that `new` proposes.
    pub(crate) fn save(&mut self, stores: &Stores, mut new: Summary, text: &str) {
        let is_unchanged = |known: &&Summary| {
            owner_of(&known.key) == &*self.owner
                && read(stores, &known.key).is_some_and(|it| it.0.inputs == known.inputs)
        };
        match self.stored.as_ref().filter(is_unchanged) {
            Some(known) => new.key.clone_from(&known.key),
            None if self.has_new_work => {
                new.key = format!("{}{SESSION_PREFIX}{}", self.owner, new.key)
            }
            None => return,
        }

        match self.stored.as_ref().filter(|_| self.is_marked && !self.has_new_work) {
            Some(known) => new.saved_ms = known.saved_ms,
            None if self.owner.is_empty() => stores.write(LAST_KEY, &new.key),
            None => stores.remove(LAST_KEY),
        }
        stores.write(&new.key, &new.to_value(text));
        (self.stored, self.has_new_work, self.is_marked) = (Some(new), false, true);
    }

    /// Deletes the stored session, which is no work any more.
    pub(crate) fn discard(&mut self, stores: &Stores) {
        if let Some(stored) = self.stored.take() {
            stores.remove(&stored.key);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Saves a session whose inputs are the characters of `text`. `name` is the key that it would get.
    fn save(stores: &Stores, claim: &mut Claim, name: u64, text: &str, has_new_work: bool) {
        claim.has_new_work |= has_new_work;
        let new = Summary {
            key: name.to_string(),
            saved_ms: name,
            inputs: text.len() as u64,
            ..Summary::default()
        };
        claim.save(stores, new, text);
    }

    fn texts(stores: &Stores, owner: &str) -> Vec<String> {
        summaries(stores, owner)
            .iter()
            .map(|it| read(stores, &it.key).expect("it is stored").1)
            .collect()
    }

    fn continued(stores: &Stores) -> Claim {
        Claim::new("".into(), summaries(stores, "").into_iter().next())
    }

    #[test]
    fn work_is_kept_without_a_count_and_a_session_that_was_only_looked_at_is_not() {
        let stores = Stores::in_memory();
        for name in 0..300 {
            save(&stores, &mut Claim::default(), name, "a", name % 3 == 0);
        }
        assert_eq!(summaries(&stores, "").len(), 100);
    }

    #[test]
    fn two_tabs_that_continue_one_session_keep_each_others_work() {
        let stores = Stores::in_memory();
        save(&stores, &mut Claim::default(), 1, "a", true);
        let mut first = continued(&stores);
        let mut second = continued(&stores);

        save(&stores, &mut first, 2, "ab", true);
        save(&stores, &mut second, 3, "a", false);
        assert_eq!(texts(&stores, ""), ["ab"]);
        save(&stores, &mut second, 4, "ac", true);
        save(&stores, &mut first, 5, "ab", false);
        assert_eq!(texts(&stores, ""), ["ac", "ab"]);
        assert_eq!(stores.read(LAST_KEY).as_deref(), second.key());
    }

    #[test]
    fn a_deleted_session_stays_deleted_and_an_attempts_work_stays_its_own() {
        let stores = Stores::in_memory();
        save(&stores, &mut Claim::default(), 1, "a", true);
        let mut assigned = Claim { owner: "attempt ".into(), ..continued(&stores) };
        save(&stores, &mut assigned, 2, "ab", true);
        assert_eq!([texts(&stores, ""), texts(&stores, "attempt ")], [["a"], ["ab"]]);

        let mut open = continued(&stores);
        continued(&stores).discard(&stores);
        save(&stores, &mut open, 3, "a", false);
        assert!(texts(&stores, "").is_empty());
    }
}

//! The state of the Kubernetes `/registry` panel: its queries to the machines and their results.
//!
//! It is only in the second wasm module, and its queries never affect a run. One query is pending
//! at a time; the next is sent when the members' revision changes.

mod put;
#[cfg(test)]
mod tests;

pub(crate) use put::line as put_line;

use draw::registry::ledger::{is_lease, joined};
use draw::registry::map::{Share, shares};
use frame::kubernetes::{KubeAsk, KubeTold, Letter, ServerView, WriteView};
use frame::{Frame, FromLab, Look, LookRange, PairView, ToLab};
use std::rc::Rc;

/// The maximum number of keys fetched for the treemap.
const KEYS_MAX: u32 = 20_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum View {
    /// The write log.
    #[default]
    Ledger,
    /// The treemap of storage use.
    Map,
    /// The caller graph.
    Callers,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Registry {
    pub(crate) view: View,
    /// Include lease renewals in the write log.
    pub(crate) has_leases: bool,
    pub(crate) by_bytes: bool,
    pub(crate) server: ServerView,
    pub(crate) shares: Vec<Share>,
    /// The selected write.
    pub(crate) chosen: Option<WriteView>,
    /// The current value of its key.
    pub(crate) letter: Option<(PairView, Letter)>,
    /// Its key is gone.
    pub(crate) is_gone: bool,
    /// The value is being edited.
    pub(crate) is_editing: bool,
    /// The program selected in the caller graph.
    pub(crate) program: Option<String>,
    waiting: Option<(u64, Question)>,
    /// The revision at which the server and keys queries were last answered. Each is sent twice per
    /// revision, since the second response may be more complete.
    answered: [(i64, u8); 2],
    /// A fetched value that has not been decoded yet.
    value: Option<PairView>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Question {
    Server,
    Keys,
    Value,
    Open,
}

impl Registry {
    /// The next query, with id `call`, if one is due.
    pub(crate) fn ask(&mut self, call: u64, frame: &Frame) -> Option<ToLab> {
        if self.waiting.is_some() {
            return None;
        }
        let revision = frame.members.iter().map(|member| member.revision).max().unwrap_or(0);
        let is_due = |at: usize| self.answered[at] != (revision, 1);
        let question = match &self.chosen {
            _ if self.value.is_some() => Question::Open,
            // Do not refresh a value while it is being edited.
            Some(write) if !self.is_editing && self.is_behind(&write.key) => Question::Value,
            _ if is_due(0) => Question::Server,
            _ if self.view == View::Map && is_due(1) => Question::Keys,
            _ => return None,
        };
        let look =
            |range| ToLab::Look { call, look: Look { ranges: vec![range], ..Look::default() } };
        let ask = |ask| ToLab::Kubernetes { call, question: frame::encode(&ask) };
        let message = match question {
            Question::Server => ask(KubeAsk::Server),
            Question::Keys => look(LookRange::prefix(draw::registry::ROOT.as_bytes(), KEYS_MAX)),
            Question::Value => {
                let key = self.chosen.as_ref().map(|write| write.key.clone()).unwrap_or_default();
                look(LookRange { key: key.into(), ..LookRange::default() })
            }
            Question::Open => {
                let value = self.value.as_ref().map(|pair| pair.value.clone()).unwrap_or_default();
                ask(KubeAsk::Open { value })
            }
        };
        let at = usize::from(question == Question::Keys);
        if matches!(question, Question::Server | Question::Keys) {
            let times = u8::from(self.answered[at].0 == revision);
            self.answered[at] = (revision, times);
        }
        self.waiting = Some((call, question));
        Some(message)
    }

    /// Whether the key has a newer write than the value shown.
    fn is_behind(&self, key: &str) -> bool {
        let newest = self.server.writes.iter().rev().find(|write| write.key == key);
        let newest = newest.map_or(0, |write| write.revision);
        match &self.letter {
            Some((pair, _)) => pair.mod_revision < newest,
            None => !self.is_gone,
        }
    }

    /// Handles a message. Returns true if it answered the pending query.
    pub(crate) fn hear(&mut self, message: &FromLab) -> bool {
        let (FromLab::Kubernetes { call, .. } | FromLab::Looked { call, .. }) = message else {
            return false;
        };
        let Some((_, question)) = self.waiting.take_if(|(waiting, _)| waiting == call) else {
            return false;
        };
        match (question, message) {
            (Question::Server, FromLab::Kubernetes { told, .. }) => {
                let view = |told: &Vec<u8>| match frame::decode(told) {
                    Ok(KubeTold::Server(view)) => Some(view),
                    _ => None,
                };
                self.server = joined(told.iter().filter_map(view).collect());
            }
            (Question::Open, FromLab::Kubernetes { told, .. }) => {
                let letter = told.iter().find_map(|told| match frame::decode(told) {
                    Ok(KubeTold::Letter(letter)) => Some(letter),
                    _ => None,
                });
                self.letter = self.value.take().map(|pair| (pair, letter.unwrap_or_default()));
            }
            (Question::Keys, FromLab::Looked { looked: Some(looked), .. }) => {
                self.shares = looked.ranges.first().map_or_else(Vec::new, |it| shares(&it.pairs));
            }
            (Question::Value, FromLab::Looked { looked: Some(looked), .. }) => {
                self.value = looked.ranges.first().and_then(|it| it.pairs.first().cloned());
                self.is_gone = self.value.is_none();
                if self.is_gone {
                    self.letter = None;
                }
            }
            // No member answered, so keep the previous results.
            _ => self.is_gone |= question == Question::Value,
        }
        true
    }

    pub(crate) fn choose(&mut self, write: Option<WriteView>) {
        (self.chosen, self.letter, self.value) = (write, None, None);
        (self.is_gone, self.is_editing) = (false, false);
        // Any pending response is for another key.
        self.waiting = None;
    }

    /// The writes shown in the write log.
    pub(crate) fn writes(&self) -> impl Iterator<Item = &WriteView> {
        self.server.writes.iter().filter(|write| self.has_leases || !is_lease(&write.key))
    }
}

/// The registry as components share it.
pub(crate) type Shared = Rc<std::cell::RefCell<Registry>>;

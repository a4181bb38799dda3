//! The snapshot explorer's state, and the requests that it sends to its worker.
//!
//! It is not part of [`crate::activity::state::State`] or of the session, so nothing of the file can reach a
//! link, a session file or the browser's storage.

pub(crate) mod input;
pub(crate) mod restore;
pub(crate) mod view;

use draw::registry::ROOT;
use draw::registry::explorer::{Action, Explorer, Metric, Node};
use draw::registry::index::Entry;
use std::cell::RefCell;
use std::rc::Rc;
use store_report::snapshot::messages::{DecodedObject, Request, Response, Revision, ValueRequest};
use store_report::snapshot::{OpenError, Summary};

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum Phase {
    #[default]
    NoFile,
    Reading {
        percent: u8,
    },
    Open(Rc<Summary>),
    Failed(OpenError),
    /// The worker could not be started, or has trapped.
    Crashed(String),
}

/// The selected key.
#[derive(Clone, Debug, Default)]
pub(crate) struct Selection {
    pub(crate) request: ValueRequest,
    /// `None` while it is loading. The inner `None` means that the key has only a tombstone.
    pub(crate) object: Option<Option<Rc<DecodedObject>>>,
    /// Newest first.
    pub(crate) revisions: Vec<Revision>,
    pub(crate) has_more: bool,
}

impl Selection {
    /// The revision below which the next ones are requested.
    fn next_page_before(&self) -> i64 {
        self.revisions.last().map_or(i64::MAX, |oldest| oldest.revision)
    }
}

#[derive(Default)]
pub(crate) struct Snapshot {
    pub(crate) phase: Phase,
    pub(crate) shows_keys: bool,
    pub(crate) with_history: bool,
    pub(crate) picture: draw::registry::KeyPicture,
    pub(crate) explorer: Rc<RefCell<Explorer>>,
    /// The keys received so far of the listing that is loading.
    incoming: Option<Vec<Entry>>,
    /// Whether a request for keys is unanswered. The worker has one listing, so there is at most one.
    awaits_keys: bool,
    /// The length of the last complete listing.
    pub(crate) listed: Option<u64>,
    /// The key or directory to select once the keys have arrived.
    pending: Option<Action>,
    pub(crate) selection: Option<Selection>,
    /// The requests to send.
    pub(crate) outbox: Vec<Request>,
}

impl Snapshot {
    pub(crate) fn in_phase(phase: Phase) -> Snapshot {
        Snapshot { phase, ..Snapshot::default() }
    }

    pub(crate) fn is_listing(&self) -> bool {
        self.incoming.is_some()
    }

    pub(crate) fn receive(&mut self, response: Response) {
        match response {
            Response::Progress { percent } => self.phase = Phase::Reading { percent },
            Response::Opened(summary) => self.phase = Phase::Open(summary.into()),
            Response::Failed(failure) => *self = Snapshot::in_phase(Phase::Failed(failure)),
            Response::Keys { with_history, from, total, keys } => {
                self.awaits_keys = false;
                let Some(incoming) = &mut self.incoming else { return };
                if with_history == self.with_history && from as usize == incoming.len() {
                    incoming.reserve_exact((total - from) as usize);
                    let entries = keys
                        .iter()
                        .map(|it| Entry::new(&it.key, it.bytes, it.writes, it.mod_revision));
                    incoming.extend(entries);
                    if incoming.len() >= total as usize {
                        return self.finish_listing();
                    }
                }
                self.request_keys();
            }
            Response::Revisions { key, before, revisions, has_more } => {
                let own =
                    |it: &&mut Selection| it.request.key == key && it.next_page_before() == before;
                if let Some(selection) = self.selection.as_mut().filter(own) {
                    selection.revisions.extend(revisions);
                    selection.has_more = has_more;
                }
            }
            Response::Value(request, object) => {
                if let Some(selection) = self.selection.as_mut().filter(|it| it.request == request)
                {
                    selection.object = Some(object.map(Rc::from));
                }
            }
        }
    }

    /// Shows the tree and the treemap. The keys are listed only then, since they need memory.
    pub(crate) fn show_keys(&mut self, with_history: bool) {
        self.shows_keys = true;
        if with_history != self.with_history || self.listed.is_none() && !self.is_listing() {
            (self.with_history, self.incoming) = (with_history, Some(Vec::new()));
            self.request_keys();
        }
    }

    /// Goes to a key or directory from the overview.
    pub(crate) fn go_to_node(&mut self, node: Node, with_history: bool) {
        self.show_keys(with_history);
        self.apply_action(Action::Filter(String::new()));
        let action = if node.is_directory { Action::Zoom(node) } else { Action::Select(node) };
        self.pending = self.is_listing().then(|| action.clone());
        self.apply_action(action);
    }

    fn request_keys(&mut self) {
        if let Some(incoming) = self.incoming.as_ref().filter(|_| !self.awaits_keys) {
            let with_history = self.with_history;
            let from = incoming.len() as u32;
            self.outbox.push(Request::Keys { with_history, from });
            self.awaits_keys = true;
        }
    }

    fn finish_listing(&mut self) {
        let entries = self.incoming.take().unwrap_or_default();
        let is_first = self.listed.replace(entries.len() as u64).is_none();
        let mut explorer = self.explorer.borrow_mut();
        explorer.load_all(entries);
        if is_first {
            // Start in `/registry`, or else in the deepest directory that has all keys.
            let start = match explorer.all_keys().entries_with_prefix(ROOT.as_bytes()) {
                [] => explorer.all_keys().common_directory().to_vec(),
                _ => ROOT.into(),
            };
            // A snapshot is mostly opened to see what fills it.
            self.picture = draw::registry::KeyPicture::Sizes;
            explorer.reduce(Action::SizeBy(Metric::Bytes));
            explorer.reduce(Action::Zoom(Node::directory(&start)));
        }
        drop(explorer);
        if let Some(action) = self.pending.take() {
            self.apply_action(action);
        }
    }

    pub(crate) fn apply_action(&mut self, action: Action) {
        self.explorer.borrow_mut().reduce(action);
        let selected = self.explorer.borrow().selected.clone();
        let key = selected.filter(|node| !node.is_directory).map(|node| node.path);
        if key.as_ref() != self.selection.as_ref().map(|it| &it.request.key) {
            let request = key.map(|key| ValueRequest { key, ..ValueRequest::default() });
            self.selection = request.map(|request| Selection { request, ..Selection::default() });
            self.request_value(|_| {});
            self.request_revisions();
        }
    }

    pub(crate) fn select_revision(&mut self, revision: i64) {
        self.request_value(|request| request.revision = Some(revision));
    }

    pub(crate) fn set_secret_revealed(&mut self, reveals: bool) {
        if let Some(selection) = self.selection.as_mut().filter(|it| it.request.reveals != reveals)
        {
            self.outbox.push(Request::Value(ValueRequest { reveals, ..selection.request.clone() }));
            selection.request.reveals = reveals;
        }
    }

    fn request_value(&mut self, change: impl FnOnce(&mut ValueRequest)) {
        if let Some(selection) = &mut self.selection {
            change(&mut selection.request);
            self.outbox.push(Request::Value(selection.request.clone()));
        }
    }

    pub(crate) fn request_revisions(&mut self) {
        if let Some(selection) = &self.selection {
            let key = selection.request.key.clone();
            let before = selection.next_page_before();
            self.outbox.push(Request::Revisions { key, before });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use store_report::snapshot::messages::ListedKey;

    fn keys_response(with_history: bool, from: u32, total: u32, key: &str) -> Response {
        let keys = vec![ListedKey { key: key.into(), bytes: 1, writes: 1, mod_revision: 2 }];
        Response::Keys { with_history, from, total, keys }
    }

    #[test]
    fn switching_the_listing_while_it_loads_starts_it_again() {
        let mut snapshot = Snapshot::default();
        snapshot.show_keys(false);
        snapshot.receive(keys_response(false, 0, 2, "a"));
        snapshot.go_to_node(Node::key(b"dir/gone"), true);
        snapshot.outbox.clear();
        snapshot.receive(keys_response(false, 1, 2, "b"));
        assert_eq!(snapshot.outbox, [Request::Keys { with_history: true, from: 0 }]);
        snapshot.receive(keys_response(true, 0, 1, "dir/gone"));
        assert_eq!(snapshot.listed, Some(1));
        assert_eq!(snapshot.explorer.borrow().selected, Some(Node::key(b"dir/gone")));
    }

    #[test]
    fn revealing_applies_to_one_key_and_late_answers_are_dropped() {
        let mut snapshot = Snapshot::default();
        snapshot.apply_action(Action::Select(Node::key(b"a")));
        snapshot.set_secret_revealed(true);
        let revealed = snapshot.selection.clone().unwrap().request;
        snapshot.apply_action(Action::Select(Node::key(b"b")));
        snapshot.apply_action(Action::Select(Node::key(b"a")));
        snapshot.receive(Response::Value(revealed, Some(Box::default())));
        let selection = snapshot.selection.unwrap();
        assert!(!selection.request.reveals && selection.object.is_none());
    }
}

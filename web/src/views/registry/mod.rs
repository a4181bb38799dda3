//! The state of the views of Kubernetes' data: their queries to the lab, and the results.
//!
//! It is only in the second wasm module, and its queries never affect a run. One query is pending
//! at a time. Nothing is queried while the store does not change or the views are hidden.

mod etcdctl;
mod follow;
mod listing;

pub(crate) mod view;

use super::View;
use crate::browser::language::current_language;
use crate::session::handle::SessionHandle;
use draw::registry::causes::{Command, WriteGroup, group_writes};
use draw::registry::closeup::closeups;
use draw::registry::explorer::{Action, Explorer, Node};
use draw::registry::follow::{chains, is_break, owners};
use draw::registry::writes::{is_lease, merge_views};
use follow::Follow;
use frame::{FromLab, ToLab};
use listing::Listing;
use primitives::{Micros, Status};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use store_report::{KeyQuery, KeyQueryRange, PairView};
use world_view::Frame;
use world_view::kubernetes::{DecodedValue, KubeQuery, KubeReply, ServerView, Versions, WriteView};

/// While nobody touches `/registry`, the write log is read this rarely. It is the largest reply.
const IDLE_SERVER_INTERVAL_MS: f64 = 8_000.0;

/// The value of the selected key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum SelectedValue {
    #[default]
    Loading,
    Deleted,
    /// No member is running.
    Unavailable,
    Loaded(Rc<(PairView, DecodedValue)>),
}

/// The newest revision among the running members, if there are any. While it is unchanged, so is
/// the store.
pub(crate) fn newest_revision(frame: &Frame) -> Option<i64> {
    frame.members.iter().filter(|it| it.status == Status::Running).map(|it| it.revision).max()
}

/// The sentences with which the squares would follow a cause that began at `since_us` or later.
pub(crate) async fn follow_writes(
    session: &SessionHandle,
    since_us: Micros,
) -> Option<Vec<draw::Caption>> {
    let mut registry = Registry::default();
    registry.set_view(View::Registry);
    registry.set_commands(&session.state().commands);
    registry.tick(newest_revision(&session.state().frame), f64::MAX);
    loop {
        let call = session.connection().next_call_id();
        let Some(query) = registry.next_query(call) else { break };
        registry.receive(&session.exchange(call, &query).await?, 0.0);
    }
    let chain = registry.follow.chain().filter(|it| it.start_us >= since_us);
    Some(chain.iter().flat_map(|it| &it.steps).map(|it| it.caption.clone()).collect())
}

#[derive(Debug, Default)]
pub(crate) struct Registry {
    view: View,
    /// Include lease renewals in the write log.
    pub(crate) has_leases: bool,
    pub(crate) server: ServerView,
    pub(crate) groups: Rc<Vec<Rc<WriteGroup>>>,
    pub(crate) explorer: Rc<RefCell<Explorer>>,
    /// The write whose path the inspector shows, if the user has chosen one.
    pub(crate) write: Option<WriteView>,
    pub(crate) value: SelectedValue,
    /// The program selected in the API clients view.
    pub(crate) client: Option<String>,

    pub(crate) follow: Follow,
    pub(crate) owners: Rc<BTreeMap<Vec<u8>, Vec<u8>>>,
    /// The key and the revision of the last write whose object was asked for, and the answer.
    versions: Option<((String, i64), Versions)>,
    /// The write log has changed since the chains were built.
    has_stale_chains: bool,
    commands: Rc<Vec<Command>>,
    listing: Listing,
    /// The store's revision at the last [`Registry::tick`]; `None` before the first.
    revision: Option<Option<i64>>,
    stale: StaleFlags,
    /// The user has not touched the page for a while.
    pub(crate) is_idle: bool,
    /// The time of the last tick, and of the last query of the write log that found nothing new.
    tick_ms: f64,
    server_ms: f64,
    pending: Option<(u64, Query)>,
    /// A fetched value that has not been decoded yet.
    undecoded: Option<PairView>,
}

/// The results that are out of date.
#[derive(Clone, Copy, Debug, Default)]
struct StaleFlags {
    value: bool,
    keys: bool,
    server: bool,
    /// The API server reports a direct write only after a delay, so it is asked a second time.
    server_again: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Query {
    Server,
    Keys,
    Value,
    Decode,
    Versions,
}

impl Registry {
    pub(crate) fn set_view(&mut self, view: View) {
        self.view = view;
        // On a small screen the inspector would cover the list that the user has asked for.
        if view != View::Registry {
            self.apply_action(Action::Deselect);
        }
        self.regroup_writes();
    }

    pub(crate) fn follow_chain(&mut self, start_us: Option<Micros>) {
        self.follow.choose(start_us);
        self.rebuild_closeups();
    }

    /// `None` returns to the present.
    pub(crate) fn show_step(&mut self, position: Option<usize>) {
        self.apply_action(Action::Deselect);
        self.follow.show(position);
        self.rebuild_closeups();
    }

    pub(crate) fn show_write(&mut self, index: usize) {
        self.follow.write = index;
    }

    pub(crate) fn versions_of(&self, key: &str, revision: i64) -> Option<&Versions> {
        self.versions
            .as_ref()
            .filter(|((own, at), _)| (own.as_str(), *at) == (key, revision))
            .map(|it| &it.1)
    }

    /// The write whose object is on show: that of the selected value, or of the followed step.
    fn shown_write(&self) -> Option<(String, i64)> {
        match (self.selected_key(), &self.value) {
            (Some(key), SelectedValue::Loaded(it)) => {
                Some((String::from_utf8(key).ok()?, it.0.mod_revision))
            }
            (Some(_), _) => None,
            (None, _) => self.follow.write().map(|it| (it.key.clone(), it.revision)),
        }
    }

    /// An idle page draws only once, after the last query of a round.
    pub(crate) fn wants_redraw(&self) -> bool {
        !self.is_idle || self.pending.is_none()
    }

    /// Whether the keys have been read once.
    pub(crate) fn has_keys(&self) -> bool {
        self.listing.is_complete
    }

    pub(crate) fn selected_key(&self) -> Option<Vec<u8>> {
        let explorer = self.explorer.borrow();
        explorer.selected.as_ref().filter(|node| !node.is_directory).map(|node| node.path.clone())
    }

    /// Applies an action of the tree or the treemap.
    pub(crate) fn apply_action(&mut self, action: Action) {
        let before = self.selected_key();
        self.explorer.borrow_mut().reduce(action);
        if self.selected_key() != before {
            (self.write, self.value, self.undecoded) = (None, SelectedValue::Loading, None);
            self.stale.value = true;
            // Any pending value is that of another key.
            self.pending.take_if(|(_, query)| matches!(query, Query::Value | Query::Decode));
        }
    }

    pub(crate) fn select_write(&mut self, write: WriteView) {
        self.apply_action(Action::Select(Node::key(write.key.as_bytes())));
        self.write = Some(write);
    }

    pub(crate) fn toggle_leases(&mut self) {
        self.has_leases = !self.has_leases;
        self.regroup_writes();
    }

    /// Whether [`Registry::tick`] has anything to do.
    pub(crate) fn wants_tick(&self, revision: Option<i64>) -> bool {
        let wants_more = self.view == View::Registry && (self.stale.keys || self.stale.server);
        self.view.shows_kubernetes_data()
            && (self.revision != Some(revision) || self.stale.server_again || wants_more)
    }

    /// Notes which results are out of date. The caller limits how often that happens.
    pub(crate) fn tick(&mut self, revision: Option<i64>, now_ms: f64) {
        self.tick_ms = now_ms;
        if self.revision.replace(revision) != Some(revision) {
            self.stale = StaleFlags { value: true, keys: true, server: true, server_again: true };
        } else {
            self.stale.server |= std::mem::take(&mut self.stale.server_again);
        }
        if self.stale.keys && self.view == View::Registry {
            self.stale.keys = !self.listing.start_round(now_ms);
        }
    }

    /// The next query, with id `call`, if one is due.
    pub(crate) fn next_query(&mut self, call: u64) -> Option<ToLab> {
        if self.pending.is_some() || !self.view.shows_kubernetes_data() {
            return None;
        }
        let look =
            |ranges| ToLab::KeyQuery { call, query: KeyQuery { ranges, ..KeyQuery::default() } };
        let request = |request| ToLab::Kubernetes { call, question: primitives::encode(&request) };
        let key = self.selected_key();
        let is_resting = self.is_idle && self.tick_ms < self.server_ms + IDLE_SERVER_INTERVAL_MS;
        let needs_server = self.view != View::Registry || !is_resting;
        let (query, message) = if let Some(pair) = &self.undecoded {
            (Query::Decode, request(KubeQuery::Decode { value: pair.value.clone() }))
        } else if let Some(key) = key.filter(|_| self.stale.value) {
            self.stale.value = false;
            (Query::Value, look(vec![KeyQueryRange { key, ..KeyQueryRange::default() }]))
        } else if let Some((key, revision)) =
            self.shown_write().filter(|it| self.versions_of(&it.0, it.1).is_none())
        {
            self.versions = Some(((key.clone(), revision), Versions::default()));
            (Query::Versions, request(KubeQuery::Versions { key, revision }))
        } else if self.stale.server && needs_server {
            self.stale.server = false;
            self.server_ms = self.tick_ms;
            (Query::Server, request(KubeQuery::Server))
        } else {
            let ranges = Some(self.listing.next_ranges()).filter(|ranges| !ranges.is_empty())?;
            (Query::Keys, look(ranges))
        };
        self.pending = Some((call, query));
        Some(message)
    }

    pub(crate) fn set_commands(&mut self, commands: &Rc<Vec<Command>>) {
        let last_end_us = |all: &[Command]| all.iter().filter_map(|it| it.end_us).max();
        let before = std::mem::replace(&mut self.commands, Rc::clone(commands));
        // A command's start is known only at its end, and so is whether the log has all of its writes.
        if last_end_us(&before) != last_end_us(commands) && self.view.shows_kubernetes_data() {
            self.regroup_writes();
        }
    }

    /// Handles a message. Returns true if it answered the pending query.
    pub(crate) fn receive(&mut self, message: &FromLab, now_ms: f64) -> bool {
        let (FromLab::Kubernetes { call, .. } | FromLab::Looked { call, .. }) = message else {
            return false;
        };
        let Some((_, query)) = self.pending.take_if(|(pending, _)| pending == call) else {
            return false;
        };
        match (query, message) {
            (Query::Server, FromLab::Kubernetes { told: reply, .. }) => {
                let view = |reply: &Vec<u8>| match primitives::decode(reply) {
                    Ok(KubeReply::Server(view)) => Some(view),
                    _ => None,
                };
                let before = std::mem::replace(
                    &mut self.server,
                    merge_views(reply.iter().filter_map(view).collect()),
                );
                let is_shown = |write: &&WriteView| self.has_leases || !is_lease(&write.key);
                // After a restore the leases may be all that is written.
                let has_break = self
                    .server
                    .writes
                    .last()
                    .map(|it| it.revision)
                    .zip(before.writes.last())
                    .is_some_and(|(new, old)| is_break(old.revision, new));
                if has_break
                    || before.writes.iter().filter(is_shown).ne(self
                        .server
                        .writes
                        .iter()
                        .filter(is_shown))
                {
                    self.regroup_writes();
                }
            }
            (Query::Decode, FromLab::Kubernetes { told: reply, .. }) => {
                let decoded = reply.iter().find_map(|reply| match primitives::decode(reply) {
                    Ok(KubeReply::Value(decoded)) => Some(decoded),
                    _ => None,
                });
                if let Some(pair) = self.undecoded.take() {
                    self.value =
                        SelectedValue::Loaded(Rc::new((pair, decoded.unwrap_or_default())));
                }
            }
            (Query::Versions, FromLab::Kubernetes { told: replies, .. }) => {
                let all = replies.iter().filter_map(|reply| match primitives::decode(reply) {
                    Ok(KubeReply::Versions(versions)) => Some(versions),
                    _ => None,
                });
                if let Some(((_, own), best)) =
                    self.versions.as_mut().zip(all.max_by_key(|it| it.before.len()))
                {
                    *own = best;
                }
            }
            (Query::Keys, FromLab::Looked { looked: Some(key_reply), .. }) => {
                self.listing.receive(&key_reply.ranges, &mut self.explorer.borrow_mut(), now_ms);
                if !self.listing.is_reading() && std::mem::take(&mut self.has_stale_chains) {
                    self.rebuild_chains();
                }
            }
            (Query::Value, FromLab::Looked { looked: Some(key_reply), .. }) => {
                match (key_reply.ranges.first().and_then(|view| view.pairs.first()), &self.value) {
                    (None, _) => self.value = SelectedValue::Deleted,
                    (Some(pair), SelectedValue::Loaded(shown)) if shown.0 == *pair => {}
                    (Some(pair), _) => self.undecoded = Some(pair.clone()),
                }
            }
            // No member has answered, so the previous results stay.
            (Query::Keys, _) => self.listing.abort(),
            (Query::Value, _) if self.value == SelectedValue::Loading => {
                self.value = SelectedValue::Unavailable
            }
            _ => {}
        }
        true
    }

    fn rebuild_chains(&mut self) {
        let writes = &self.server.writes;
        let groups = group_writes(writes, &self.commands, false);
        let explorer = self.explorer.borrow();
        self.follow.set_chains(chains(writes, &groups, explorer.all_keys(), &current_language()));
        let all = Rc::make_mut(&mut self.owners);
        all.retain(|key, _| explorer.all_keys().get(key).is_some());
        all.extend(owners(writes));
        drop(explorer);
        let command = self.follow.chains.iter().rfind(|it| it.is_command);
        let writes = command.into_iter().flat_map(|it| &it.steps).flat_map(|it| &it.picture.writes);
        self.explorer.borrow_mut().set_marks(writes.map(|it| (it.key.as_bytes(), it.kind)));
        self.rebuild_closeups();
    }

    fn rebuild_closeups(&mut self) {
        let explorer = self.explorer.borrow();
        let chain = self.follow.step().and(self.follow.chain());
        let all = chain
            .map(|it| closeups(it, &self.server.writes, explorer.all_keys(), &current_language()));
        self.follow.closeups = Rc::new(all.unwrap_or_default());
    }

    fn regroup_writes(&mut self) {
        // More writes are likely to follow.
        self.server_ms = 0.0;
        // A restore's chain compares the writes with the keys, so it waits for those.
        self.has_stale_chains = self.view == View::Registry;
        if self.has_stale_chains
            && self.has_keys()
            && !self.listing.is_reading()
            && !self.stale.keys
        {
            self.rebuild_chains();
        }
        if self.view == View::Writes {
            let groups = group_writes(&self.server.writes, &self.commands, self.has_leases);
            // Keeping an unchanged group saves rendering it.
            let keep = |group: WriteGroup| {
                self.groups
                    .iter()
                    .find(|old| ***old == group)
                    .cloned()
                    .unwrap_or_else(|| Rc::new(group))
            };
            self.groups = Rc::new(groups.into_iter().map(keep).collect());
        }
    }
}

#[cfg(test)]
mod tests;

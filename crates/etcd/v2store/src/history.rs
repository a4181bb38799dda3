//! The last 1000 events, for watches that start in the past.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::{Action, Code, Error, Event, HISTORY_EVENTS_MAX};

/// Events in order of their indices, which follow on each other without a gap.
#[derive(Clone, Debug, Default)]
pub(crate) struct EventHistory {
    events: VecDeque<Arc<Event>>,
}

impl EventHistory {
    pub(crate) fn add(&mut self, event: Arc<Event>) {
        if self.events.len() == HISTORY_EVENTS_MAX {
            self.events.pop_front();
        }
        self.events.push_back(event);
    }

    /// The index of the oldest event; 0 when there is none.
    pub(crate) fn start_index(&self) -> u64 {
        self.events.front().map_or(0, |event| event.index())
    }

    /// The index of the newest event; 0 when there is none.
    pub(crate) fn last_index(&self) -> u64 {
        self.events.back().map_or(0, |event| event.index())
    }

    pub(crate) fn events(&self) -> impl ExactSizeIterator<Item = &Arc<Event>> {
        self.events.iter()
    }

    /// The first event from `index` on that matches a watch on `key`. As in etcd, hidden keys match
    /// and refreshes do not.
    ///
    /// # Errors
    /// 401 when the history starts later. The caller fills in the error's index.
    pub(crate) fn scan(
        &self,
        key: &str,
        recursive: bool,
        index: u64,
    ) -> Result<Option<Arc<Event>>, Error> {
        let start = self.start_index();
        if index < start {
            let cause = format!("the requested history has been cleared [{start}/{index}]");
            return Err(Error::new(Code::EventIndexCleared, cause, 0));
        }
        let later = self.events.iter().filter(|event| event.index() >= index && !event.refresh);
        Ok(later.into_iter().find(|event| matches_watch(event, key, recursive)).cloned())
    }
}

fn matches_watch(event: &Event, key: &str, recursive: bool) -> bool {
    let changed = &event.node.key;
    if changed == key {
        return true;
    }
    let below = |dir: &str| {
        let rest = changed.strip_prefix(dir);
        rest.is_some_and(|rest| dir.ends_with('/') || rest.starts_with('/'))
    };
    if recursive && below(key) {
        return true;
    }
    let gone = matches!(event.action, Action::Delete | Action::Expire);
    // etcd matches a plain prefix here, so deleting /foo also matches a watch on /foobar.
    let prev = event.prev_node.as_ref().filter(|prev| gone && prev.dir);
    prev.is_some_and(|prev| key.starts_with(&prev.key))
}

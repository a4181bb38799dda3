//! Matches log entries to the operations that requested them. Equal requests form one group.
//!
//! Within a group, an operation can only own an entry that was applied after it began. The k-th
//! unowned entry therefore needs k operations that began before it. Among answered operations, the
//! earliest answer takes the earliest matching entry.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::OpId;
use crate::request::{Request, Response};

/// Maximum lost writes to remember. Beyond that, an unowned entry is no longer a violation.
const LOST_MAX: usize = 65_536;

/// A log entry that no operation has claimed yet.
#[derive(Clone, Debug)]
pub(super) struct Entry {
    pub(super) seq: u64,
    pub(super) index: u64,
    /// The model's response for this entry.
    pub(super) expected: Response,
    pub(super) request: Request,
}

/// An operation by when it began.
type Invocation = (u64, OpId);

#[derive(Clone, Debug, Default)]
struct Group {
    open: BTreeSet<Invocation>,
    lost: BTreeSet<Invocation>,
    entries: VecDeque<Entry>,
}

/// All groups that are not empty.
#[derive(Clone, Debug, Default)]
pub(super) struct RequestMatcher {
    groups: BTreeMap<Request, Group>,
    /// Oldest loss first; those that own an entry by now are still in it.
    lost: VecDeque<(Request, Invocation)>,
    has_forgotten: bool,
}

impl RequestMatcher {
    pub(super) fn invoke(&mut self, request: &Request, began: Invocation) {
        self.groups.entry(group_key(request)).or_default().open.insert(began);
    }

    /// Adds an applied entry. Returns it if no operation can have requested it.
    pub(super) fn add_entry(&mut self, entry: Entry) -> Option<Entry> {
        let key = group_key(&entry.request);
        let Some(group) = self.groups.get_mut(&key) else {
            return (!may_be_server_initiated(&key)).then_some(entry);
        };
        let owners = group.open.len() + group.lost.len();
        if owners <= group.entries.len() && !may_be_server_initiated(&key) {
            return Some(entry);
        }
        group.entries.push_back(entry);
        self.settle_group(&key);
        None
    }

    /// Removes and returns the first entry since `began` that `fits`, and closes the operation.
    pub(super) fn claim_entry(
        &mut self,
        request: &Request,
        began: Invocation,
        mut fits: impl FnMut(&Entry) -> bool,
    ) -> Option<Entry> {
        let key = group_key(request);
        let group = self.groups.get_mut(&key)?;
        let since = group.entries.partition_point(|entry| entry.seq < began.0);
        let place = since + group.entries.iter().skip(since).position(&mut fits)?;
        let entry = group.entries.remove(place);
        group.open.remove(&began);
        self.settle_group(&key);
        entry
    }

    /// Closes an operation that owns no entry.
    pub(super) fn close_op(&mut self, request: &Request, began: Invocation) {
        let key = group_key(request);
        if let Some(group) = self.groups.get_mut(&key) {
            group.open.remove(&began);
            self.settle_group(&key);
        }
    }

    pub(super) fn mark_lost(&mut self, request: &Request, began: Invocation) {
        let key = group_key(request);
        let group = self.groups.entry(key.clone()).or_default();
        group.open.remove(&began);
        group.lost.insert(began);
        self.lost.push_back((key.clone(), began));
        self.settle_group(&key);
        if self.lost.len() > LOST_MAX
            && let Some((key, began)) = self.lost.pop_front()
            && let Some(group) = self.groups.get_mut(&key)
            && group.lost.remove(&began)
        {
            self.has_forgotten = true;
            self.settle_group(&key);
        }
    }

    /// The number of groups, and of entries in them.
    #[cfg(test)]
    pub(super) fn sizes(&self) -> (usize, usize) {
        (self.groups.len(), self.groups.values().map(|group| group.entries.len()).sum())
    }

    /// Whether a lost write was forgotten that may still be applied.
    pub(super) fn has_forgotten_writes(&self) -> bool {
        self.has_forgotten
    }

    /// Removes an entry that no remaining operation can own. If there is none, settles the group.
    pub(super) fn take_unowned_entry(&mut self, request: &Request) -> Option<Entry> {
        let key = group_key(request);
        let group = self.groups.get_mut(&key)?;
        if !may_be_server_initiated(&key)
            && let Some(place) = group.first_unowned_entry()
        {
            return group.entries.remove(place);
        }
        self.settle_group(&key);
        None
    }

    /// Assigns entries older than every open operation to lost operations, and removes the group
    /// once it is empty.
    fn settle_group(&mut self, key: &Request) {
        let Some(group) = self.groups.get_mut(key) else { return };
        while let Some(entry) = group.entries.front()
            && group.open.first().is_none_or(|(seq, _)| *seq > entry.seq)
        {
            // Entries without an owner are left for `take_unowned_entry`, which reports them.
            let owned = group.lost.first().is_some_and(|(seq, _)| *seq < entry.seq);
            if !owned && !may_be_server_initiated(key) {
                break;
            }
            if owned {
                group.lost.pop_first();
            }
            group.entries.pop_front();
        }
        if group.open.is_empty() && group.lost.is_empty() && group.entries.is_empty() {
            self.groups.remove(key);
        }
    }
}

impl Group {
    fn first_unowned_entry(&self) -> Option<usize> {
        let last = self.entries.back()?.seq;
        let mut owners: Vec<u64> = [&self.open, &self.lost]
            .into_iter()
            .flat_map(|set| set.range(..(last, 0)).map(|(seq, _)| *seq))
            .collect();
        owners.sort_unstable();
        let before = |entry: &Entry| owners.partition_point(|seq| *seq < entry.seq);
        self.entries.iter().enumerate().position(|(place, entry)| before(entry) <= place)
    }
}

/// Whether the cluster may propose this itself: lease expiry and automatic compaction need no
/// client.
fn may_be_server_initiated(request: &Request) -> bool {
    matches!(request, Request::LeaseRevoke { .. } | Request::Compact { .. })
}

/// The group key shared by an operation and its entry. It omits a lease id, which the server may
/// choose.
fn group_key(request: &Request) -> Request {
    match request {
        Request::LeaseGrant { .. } => Request::LeaseGrant { id: 0 },
        other => other.clone(),
    }
}

//! Local changes that a member makes to its state outside the log.
//!
//! The log records a lease's granted TTL, but the leader tracks its expiry (`lease/lessor.go`). The
//! v2 store's watchers and statistics, and the size of the backend file, are local to each member.
//! None of this is in the image or affects how an entry is applied.

use std::ops::Deref;

use bytes::Bytes;
use mvcc::lease::Renewal;
use proto::Profile;
use proto::raftpb::ConfState;
use v2store::{Error, Event, Notification, Watch};

use super::State;
use crate::io::DiskOp;
use crate::version::DEFAULT_STORAGE_VERSION;
use crate::{Micros, limits};

/// Read access to the state, plus the permitted local changes.
pub(crate) struct LocalState<'a> {
    state: &'a mut State,
}

impl Deref for LocalState<'_> {
    type Target = State;

    fn deref(&self) -> &State {
        self.state
    }
}

impl State {
    pub(crate) fn local_mut(&mut self) -> LocalState<'_> {
        LocalState { state: self }
    }
}

/// The operations of the primary lessor.
impl LocalState<'_> {
    /// Makes this member the primary lessor and extends every lease.
    pub(crate) fn promote_lessor(&mut self, now: Micros, election_timeout_us: Micros) {
        self.state.lessor.promote(now, election_timeout_us);
    }

    pub(crate) fn demote_lessor(&mut self) {
        self.state.lessor.demote();
    }

    pub(crate) fn renew_lease(
        &mut self,
        id: i64,
        now: Micros,
    ) -> Result<Renewal, mvcc::lease::LeaseError> {
        self.state.lessor.renew(id, now)
    }

    pub(crate) fn expired_leases(&mut self, now: Micros) -> Vec<i64> {
        self.state.lessor.take_expired(now, limits::LEASE_REVOKES_MAX)
    }

    pub(crate) fn due_checkpoints(&mut self, now: Micros) -> Vec<(i64, i64)> {
        self.state.lessor.due_checkpoints(now)
    }
}

/// The schema of the backend (`storage/schema`, `etcdserver/version`).
impl LocalState<'_> {
    /// Since 3.6 a member's files follow the cluster's version, up and down. Returns whether
    /// the storage version changed.
    pub(crate) fn follow_cluster_version(&mut self) -> bool {
        let version = self.membership().cluster_version();
        if self.profile < Profile::V3_6
            || version.is_none()
            || version == self.written_storage_version()
        {
            return false;
        }
        let has_changed = version != Some(self.storage_version());
        let explicit = version.filter(|version| *version != DEFAULT_STORAGE_VERSION);
        self.state.storage_version = explicit.map(str::to_owned);
        has_changed
    }
}

/// The v2 tree: reads are counted in its statistics, and watches are this member's.
impl LocalState<'_> {
    pub(crate) fn get_v2(
        &mut self,
        path: &str,
        recursive: bool,
        unix_ns: i64,
    ) -> Result<Event, Error> {
        self.state.v2.get(path, recursive, unix_ns)
    }

    pub(crate) fn watch_v2(
        &mut self,
        path: &str,
        recursive: bool,
        stream: bool,
        since: u64,
    ) -> Result<Watch, Error> {
        self.state.v2.watch(path, recursive, stream, since)
    }

    pub(crate) fn unwatch_v2(&mut self, watcher: u64) {
        self.state.v2.remove_watcher(watcher);
    }

    /// Takes the events not yet sent to v2 watchers.
    pub(crate) fn take_v2_notifications(&mut self) -> Vec<Notification> {
        self.state.v2.take_notifications()
    }
}

/// The backend's file. `in_log` gives the term and the configuration at an entry of the log.
impl LocalState<'_> {
    /// The file as it is now.
    pub(crate) fn db_file(
        &mut self,
        in_log: impl FnOnce(u64) -> (u64, ConfState),
    ) -> Result<Bytes, String> {
        self.state.db_file(in_log)
    }

    /// Rewrites the file without free pages.
    pub(crate) fn defragment(
        &mut self,
        in_log: impl FnOnce(u64) -> (u64, ConfState),
    ) -> Result<DiskOp, String> {
        self.state.store.defragment();
        self.state.commits.clear_resume_point();
        self.state.commit_backend(in_log)
    }
}

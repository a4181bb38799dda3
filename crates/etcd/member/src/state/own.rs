//! What a member does to its state by itself, beside the log.
//!
//! Of a lease the log knows how long it was granted; when it ends is the leader's to watch
//! (`lease/lessor.go`). Watchers and statistics of the v2 tree, and the length of the backend's
//! file, are each member's own. Nothing here is in the image, and nothing here changes what an
//! entry does.

use std::ops::Deref;

use bytes::Bytes;
use mvcc::lease::Renewal;
use proto::Profile;
use proto::raftpb::ConfState;
use v2store::{Error, Event, Notice, Watch};

use super::State;
use crate::io::DiskOp;
use crate::version::UNTOLD_STORAGE_VERSION;
use crate::{Micros, limits};

/// The state to read, and these few things to do with it.
pub(crate) struct Own<'a> {
    state: &'a mut State,
}

impl Deref for Own<'_> {
    type Target = State;

    fn deref(&self) -> &State {
        self.state
    }
}

impl State {
    pub(crate) fn own(&mut self) -> Own<'_> {
        Own { state: self }
    }
}

/// Leases, as their primary (L4 to L6, L10).
impl Own<'_> {
    /// From now on this member watches over the leases, and gives each of them some time more.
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
        self.state.lessor.expired(now, limits::LEASE_REVOKES_MAX)
    }

    pub(crate) fn due_checkpoints(&mut self, now: Micros) -> Vec<(i64, i64)> {
        self.state.lessor.due_checkpoints(now)
    }
}

/// The schema of the backend (`storage/schema`, `etcdserver/version`).
impl Own<'_> {
    /// Since 3.6 a member's files follow the cluster's version, up and down.
    pub(crate) fn follow_cluster_version(&mut self) {
        let version = self.membership().cluster_version();
        if self.profile < Profile::V3_6
            || version.is_none()
            || version == self.written_storage_version()
        {
            return;
        }
        let told = version.filter(|version| *version != UNTOLD_STORAGE_VERSION);
        self.state.storage_version = told.map(str::to_owned);
    }
}

/// The v2 tree: reads are counted in its statistics, and watches are this member's.
impl Own<'_> {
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

    /// What v2's watchers have not been told yet.
    pub(crate) fn take_v2_notices(&mut self) -> Vec<Notice> {
        self.state.v2.take_notices()
    }
}

/// The backend's file. `in_log` gives the term and the configuration at an entry of the log.
impl Own<'_> {
    /// The file as it is now.
    pub(crate) fn database(
        &mut self,
        in_log: impl FnOnce(u64) -> (u64, ConfState),
    ) -> Result<Bytes, String> {
        self.state.db_file(in_log)
    }

    /// The file anew, without free pages.
    pub(crate) fn defragment(
        &mut self,
        in_log: impl FnOnce(u64) -> (u64, ConfState),
    ) -> Result<DiskOp, String> {
        self.state.store.defragment();
        self.state.commits.forget();
        self.state.commit(in_log)
    }
}

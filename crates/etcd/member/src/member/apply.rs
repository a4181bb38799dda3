//! The apply path: committed entries go from `consensus` to `state`, and their results to
//! `services` (`applyAll` and `applySnapshot` in `etcdserver/server.go`). Snapshots go the other
//! way, from `state` to `consensus`.

use bytes::Bytes;
use proto::Profile;

use super::Running;
use crate::conf_change::{Change, Kind};
use crate::consensus::{self, Committed, Entry, Received};
use crate::effect::FatalKind;
use crate::io::{AppliedEntry, Trace};
use crate::services::{Applied, is_over_quota};
use crate::state::{self, attributes_id};
use crate::version::{ClusterVersion, Version};
use crate::{LogMessage, Micros, limits};

/// Committed entries.
impl Running {
    /// Works through everything that raft has ready. All bytes of a turn make one disk operation.
    pub(super) fn work(&mut self, now: Micros) {
        while let Some(ready) = self.consensus.ready() {
            self.consensus.log_elections(&mut self.out);
            self.trace_role(now);
            let (entries, read_states) = self.consensus.save(ready, &mut self.out);
            for read_state in read_states {
                self.requests.confirm_reads(&read_state.request_ctx, read_state.index);
            }
            self.apply(now, entries);
            let (services, mut ctx) = self.services(now);
            services.answer_reads(&mut ctx);
            self.consensus.advance(&mut self.out);
        }
        self.save_snapshot_when_due();
        if let Some(op) = self.consensus.write(&mut self.out) {
            self.disk_done(now, op);
        }
    }

    /// Traces changes of role, leader and vote, and notifies the services.
    fn trace_role(&mut self, now: Micros) {
        let raft = self.consensus.standing();
        let (term, vote, leader) = (raft.term(), raft.vote(), raft.leader().unwrap_or(0));
        let role = self.role();
        if (role, term, leader) != self.traced {
            let is_elected = leader != 0 && leader != self.traced.2;
            self.traced = (role, term, leader);
            if is_elected {
                self.leader_elected_us = now;
                self.counters.leader_changes += 1;
            }
            let (services, mut ctx) = self.services(now);
            if is_elected {
                services.leader_elected(&mut ctx);
            }
            services.role_changed(&mut ctx);
            self.log_transfer(now);
            self.out.trace(Trace::Role { role, term, leader });
        }
        if (term, vote) != self.traced_vote {
            self.traced_vote = (term, vote);
            if vote != 0 {
                self.out.trace(Trace::Voted { term, vote });
            }
        }
    }

    fn apply(&mut self, now: Micros, entries: Vec<Entry>) {
        let Some(last) = entries.last().map(|entry| entry.index) else { return };
        let before_replies = self.out.place();
        // Entries already in the backend were traced by an earlier process.
        let first_index = self.state.applied().max(self.state.backend_index()) + 1;
        let mut told = Vec::new();
        for entry in entries {
            self.state.advance_to(entry.index);
            let applied = match self.apply_entry(now, &entry) {
                Ok(applied) => applied,
                Err(reason) => return self.out.fail(FatalKind::Apply, reason),
            };
            if self.config.tells_entries && entry.index >= first_index {
                told.push(applied);
            }
            let every = self.config.digest_every_entries;
            if every > 0
                && entry.index.is_multiple_of(every)
                && entry.index >= self.state.backend_index()
            {
                let digest = self.state.digest();
                self.out.trace(Trace::State { index: entry.index, digest });
            }
        }
        match self.check_version() {
            Ok(Some(before)) => {
                // The older release could not start from a snapshot with the newer cluster version
                // (`ForceSnapshot` in `ClusterVersionSet`).
                if self.config.profile >= Profile::V3_6
                    && Version::parse(&self.cluster_version.version)
                        < Version::parse(&before.version)
                {
                    self.consensus.force_snapshot();
                }
                self.log_version(&before.version);
                self.trace_membership();
            }
            Ok(None) => {}
            Err(reason) => return self.out.fail(FatalKind::IncompatibleVersion, reason),
        }
        self.consensus.applied_to(last);
        let revision = self.state.store().rev();
        // Trace the entries before the replies that depend on them.
        self.out.trace_at(before_replies, Trace::Applied { index: last, revision });
        if !told.is_empty() {
            self.out.trace_at(before_replies, Trace::Entries { first_index, entries: told });
        }
    }

    /// Returns the previous cluster version if it changed, and fails if this member is too old for
    /// the new one.
    pub(super) fn check_version(&mut self) -> Result<Option<ClusterVersion>, String> {
        let membership = self.state.membership();
        let version = membership.cluster_version().unwrap_or_default();
        let goes_back = membership.downgrade().is_some();
        let known = &self.cluster_version;
        if version == known.version && goes_back == known.goes_back {
            return Ok(None);
        }
        if version != known.version {
            crate::version::check_cluster(&self.config.version(), membership.cluster_version())?;
        }
        let new = ClusterVersion { version: version.into(), goes_back };
        Ok(Some(std::mem::replace(&mut self.cluster_version, new)))
    }

    /// Applies an entry and returns its record for the checkers, which understand only v3 requests.
    fn apply_entry(&mut self, now: Micros, entry: &Entry) -> Result<AppliedEntry, String> {
        let nothing = AppliedEntry { data: Bytes::new(), refused: false };
        let data = match consensus::committed(entry)? {
            Committed::Nothing => {
                let (services, mut ctx) = self.services(now);
                services.term_begun(&mut ctx);
                return Ok(nothing);
            }
            Committed::Change(change) => {
                self.change_members(now, &change)?;
                return Ok(nothing);
            }
            Committed::Request(data) => data,
        };
        let request = state::decode(data)
            .map_err(|e| format!("failed to unmarshal entry {}: {e}", entry.index))?;
        let unix_ns = self.config.unix_ns(now);
        if let Some(v2) = &request.v2 {
            let applied = self.state.apply_v2(v2, unix_ns);
            if attributes_id(&v2.path).is_some() && v2.method == "PUT" {
                self.trace_membership();
            }
            let (services, mut ctx) = self.services(now);
            services.applied_v2(&mut ctx, v2, applied);
            return Ok(nothing);
        }
        let is_full = is_over_quota(&self.config, &self.state, &request);
        let outcome = self.state.apply(&request, now, unix_ns);
        if request.cluster_member_attr_set.is_some() {
            self.trace_membership();
        }
        let Some(outcome) = outcome else { return Ok(nothing) };
        let refused = outcome.refused;
        if let Ok(response) = &outcome.reply {
            self.counters.applied(&request, &outcome.changes);
            self.log_applied(&request, response);
        }
        let is_replayed = entry.index <= self.replayed_to;
        let (services, mut ctx) = self.services(now);
        services.applied(&mut ctx, &request, Applied { outcome, is_full, is_replayed });
        Ok(AppliedEntry { data: data.clone(), refused })
    }

    /// Applies or rejects a membership change; raft is notified in both cases.
    fn change_members(&mut self, now: Micros, change: &Change) -> Result<(), String> {
        // Bootstrap entries (id 0) are the same on every member and need no validation.
        let checked = if change.id == 0 {
            Ok(())
        } else {
            self.state.membership().validate(change, self.config.max_learners)
        };
        self.consensus.apply_change(change, checked.is_ok())?;
        if checked.is_ok() {
            self.log_change(change);
            self.state.change_members(change, self.config.unix_ns(now));
            if change.kind == Kind::Remove {
                self.peers.lost(change.node_id);
                if change.node_id == self.owner.member_id {
                    self.removed_stop_us = Some(now + limits::REMOVED_STOP_US);
                }
            }
            self.trace_membership();
        }
        let (services, mut ctx) = self.services(now);
        services.changed(&mut ctx, change, checked);
        Ok(())
    }
}

/// Disk completions and snapshots.
impl Running {
    pub(super) fn disk_done(&mut self, now: Micros, op: u64) {
        while let Some(done) = self.consensus.synced(op) {
            if let Some(snapshot) = &done.snapshot {
                self.install(now, snapshot);
            }
            self.consensus.release(done, &mut self.out);
        }
    }

    /// Replaces the whole state with a snapshot from the leader, once that is durable.
    fn install(&mut self, now: Micros, snapshot: &Received) {
        let Received { index, agreed, db } = snapshot;
        let applied = self.state.applied();
        if let Err(reason) = self.state.install(&self.config, *index, agreed, db) {
            return self.out.fail(FatalKind::Snapshot, reason);
        }
        if let Err(reason) = self.check_version() {
            return self.out.fail(FatalKind::IncompatibleVersion, reason);
        }
        self.consensus.installed(*index, &mut self.out);
        self.out.log(LogMessage::SnapshotApplied, &[&applied, index]);
        if self.state.membership().is_removed(self.owner.member_id) {
            self.removed_stop_us = Some(now + limits::REMOVED_STOP_US);
        }
        self.trace_membership();
        let revision = self.state.store().rev();
        self.out.trace(Trace::Installed { index: *index, revision });
        let (services, mut ctx) = self.services(now);
        services.answer_reads(&mut ctx);
    }

    /// Saves the backend and a snapshot every `--snapshot-count` entries.
    fn save_snapshot_when_due(&mut self) {
        let applied = self.state.applied();
        let state_bytes = self.state.store().size_in_use_bytes();
        if !self.consensus.is_snapshot_due(applied, state_bytes)
            || applied < self.state.backend_index()
        {
            return;
        }
        let raft = self.consensus.standing();
        let saved = self.state.commit(|index| raft.at(index)).and_then(|db| {
            let agreed = self.state.v2_image();
            self.consensus.save_snapshot(applied, agreed, db, &mut self.out)
        });
        if let Err(reason) = saved {
            self.out.fail(FatalKind::Snapshot, reason);
        }
    }

    /// Builds the snapshot that raft has requested, and checks the transfers in progress.
    pub(super) fn check_snapshot_transfers(&mut self, now: Micros) {
        if self.consensus.wants_snapshot() {
            let raft = self.consensus.standing();
            let offered = self.state.db_file(|index| raft.at(index)).and_then(|db| {
                let (applied, agreed) = (self.state.applied(), self.state.v2_image());
                self.consensus.offer_snapshot(applied, agreed, db)
            });
            if let Err(reason) = offered {
                self.out.fail(FatalKind::Snapshot, reason);
            }
        }
        self.consensus.check_snapshot_transfers(now);
    }

    /// Commits the backend to disk.
    pub(super) fn write_backend(&mut self) {
        let raft = self.consensus.standing();
        let written = self.state.commit(|index| raft.at(index));
        self.out.backend(written);
    }
}

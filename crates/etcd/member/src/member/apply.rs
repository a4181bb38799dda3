//! The apply path: committed entries go from `consensus` to `state`, and their results to
//! `services` (`applyAll` and `applySnapshot` in `etcdserver/server.go`). Snapshots go the other
//! way, from `state` to `consensus`.

use bytes::Bytes;
use proto::Profile;
use proto::etcdserverpb::InternalRaftRequest;
use raft_rules::{Decision, Rule};

use super::batch::{commits_deletions, forces_commit};
use super::writes::REPORTED_ENTRIES_MAX;
use super::{MemberProcess, RoleInTerm, Vote};
use crate::conf_change::{Change, Kind};
use crate::consensus::{self, Entry, EntryPayload, ReceivedSnapshot};
use crate::effect::FatalKind;
use crate::io::{AppliedEntry, Trace};
use crate::services::{ApplyResult, is_over_quota};
use crate::state::{self, member_id_from_path};
use crate::version::{ClusterVersion, Version};
use crate::{LogMessage, MemberBug, Micros, limits};

/// The record of an entry that the checkers cannot replay.
const NOT_CHECKED: AppliedEntry = AppliedEntry { data: Bytes::new(), refused: false };

/// Committed entries.
impl MemberProcess {
    /// Works through everything that raft has ready. A Ready holds entries and hard state to write,
    /// messages to send, and committed entries to apply.
    pub(super) fn process_ready(&mut self, now: Micros) {
        while let Some(ready) = self.consensus.ready(now) {
            self.consensus.log_elections(&mut self.out);
            self.handle_role_change(now);
            self.trace_vote();

            let (committed, read_states) = self.consensus.save_ready(ready, &mut self.out);
            for read_state in read_states {
                self.confirm_reads(&read_state.request_ctx, read_state.index);
            }

            // These entries need not wait for this Ready's write. Raft hands an entry over only
            // when a quorum has synced it, and this member has too.
            self.apply_entries(now, committed);
            let (services, mut ctx) = self.services(now);
            services.answer_reads(&mut ctx);
            self.consensus.advance(&mut self.out);
        }

        // The writes of all these Readies become one disk operation.
        self.save_snapshot_when_due();
        if let Some(op) = self.consensus.submit_batch(now, &mut self.out) {
            // A broken rule: the member acts as if the sync had already finished.
            self.on_disk_done(now, op);
        }
    }

    /// The reads of the round `context` may be answered once `index` is applied.
    fn confirm_reads(&mut self, context: &[u8], index: u64) {
        let leader = self.consensus.raft_view().leader().unwrap_or(0);
        for call in self.requests.confirm_reads(context, index) {
            self.out.decide(Decision::ReadIndex { call, leader, index });
        }
    }

    /// Notifies the services and the checkers of a new role, term or leader.
    fn handle_role_change(&mut self, now: Micros) {
        let raft = self.consensus.raft_view();
        let role = self.role();
        let term = raft.term();
        let leader = raft.leader().unwrap_or(0);
        let current = RoleInTerm { role, term, leader };
        let previous = std::mem::replace(&mut self.traced_role, current);
        if current == previous {
            return;
        }

        if leader != 0 && leader != previous.leader {
            self.counters.leader_changes += 1;
            if leader == self.owner.member_id {
                self.leader_elected_us = now;
            }
            let (services, mut ctx) = self.services(now);
            services.on_leader_elected(&mut ctx);
        }

        let (services, mut ctx) = self.services(now);
        services.on_role_changed(&mut ctx);
        self.log_transfer(now);
        self.out.trace(Trace::Role { role, term, leader });
    }

    fn trace_vote(&mut self) {
        let raft = self.consensus.raft_view();
        let vote = Vote { term: raft.term(), candidate: raft.vote() };
        if vote != self.traced_vote && vote.candidate != 0 {
            self.out.trace(Trace::Voted { term: vote.term, vote: vote.candidate });
        }
        self.traced_vote = vote;
    }

    /// Applies committed entries in log order. Every member applies the same entries to the same
    /// state, so all of them reach the same result without comparing it.
    fn apply_entries(&mut self, now: Micros, entries: Vec<Entry>) {
        let Some(last) = entries.last().map(|entry| entry.index) else { return };
        debug_assert!(
            last <= self.consensus.raft_view().commit_index(),
            "only committed entries are applied"
        );

        let before_replies = self.out.next_position();
        // Entries already in the backend were traced by an earlier process.
        let first_index = self.state.applied_index().max(self.state.backend_index()) + 1;
        let mut applied_entries = Vec::new();
        let is_observed = self.is_observed_leader();
        let reports = is_observed && entries.len() <= REPORTED_ENTRIES_MAX;
        if is_observed && !reports {
            self.out.decide(Decision::SkippedWrites);
        }

        for entry in entries {
            self.promote_lessor_at(now, &entry);
            self.state.advance_to(entry.index);
            let applied = match self.apply_entry(now, &entry, reports) {
                Ok(applied) => applied,
                // Skipping the entry would make this member's state differ from the others'.
                Err(reason) => return self.out.fail(FatalKind::Apply, reason),
            };
            if self.config.tells_entries && entry.index >= first_index {
                applied_entries.push(applied);
            }
            self.trace_digest_when_due(entry.index);
        }

        if let Err(reason) = self.follow_cluster_version() {
            self.out.fail(FatalKind::IncompatibleVersion, reason);
            return;
        }
        self.consensus.applied_to(last);

        // Trace the entries before the replies that depend on them.
        let revision = self.state.store().rev();
        self.out.trace_at(before_replies, Trace::Applied { index: last, revision });
        if !applied_entries.is_empty() {
            self.out
                .trace_at(before_replies, Trace::Entries { first_index, entries: applied_entries });
        }
    }

    /// A new leader takes over the leases at the first entry of its own term. Before that, it may not
    /// have applied a grant or a revocation that its predecessor acknowledged.
    fn promote_lessor_at(&mut self, now: Micros, entry: &Entry) {
        let raft = self.consensus.raft_view();
        if !self.services.is_primary_lessor() && raft.is_leader() && entry.term == raft.term() {
            let (services, mut ctx) = self.services(now);
            services.promote_lessor(&mut ctx);
        }
    }

    /// Lets the checkers compare the members' states at `index`. A database that is still ahead of
    /// the replay does not show the state at that index.
    fn trace_digest_when_due(&mut self, index: u64) {
        let every = self.config.digest_every_entries;
        if every > 0 && index.is_multiple_of(every) && index >= self.state.backend_index() {
            let digest = self.state.digest();
            self.out.trace(Trace::State { index, digest });
        }
    }

    /// Reacts if the applied entries have changed the cluster version.
    fn follow_cluster_version(&mut self) -> Result<(), String> {
        let Some(before) = self.check_version()? else { return Ok(()) };
        // The older release could not start from a snapshot with the newer cluster version
        // (`ForceSnapshot` in `ClusterVersionSet`).
        if self.config.profile >= Profile::V3_6
            && Version::parse(&self.cluster_version.version) < Version::parse(&before.version)
        {
            self.consensus.force_snapshot();
        }
        self.log_version(&before.version);
        self.trace_membership();
        Ok(())
    }

    /// Returns the previous cluster version if it changed, and fails if this member is too old for
    /// the new one.
    pub(super) fn check_version(&mut self) -> Result<Option<ClusterVersion>, String> {
        let membership = self.state.membership();
        let version = membership.cluster_version().unwrap_or_default();
        let goes_back = membership.downgrade_target().is_some();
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

    fn is_observed_leader(&self) -> bool {
        self.out.decisions.is_some() && self.consensus.raft_view().is_leader()
    }

    /// Applies an entry and returns its record for the checkers, which understand only v3 requests.
    fn apply_entry(
        &mut self,
        now: Micros,
        entry: &Entry,
        reports: bool,
    ) -> Result<AppliedEntry, String> {
        match consensus::decode_payload(entry)? {
            // A leader may count copies only of its own term's entries (Raft paper, 5.4.2). It
            // therefore appends an empty one, which commits all earlier entries with it.
            EntryPayload::Empty => {
                if self.manual.is_none() {
                    let (services, mut ctx) = self.services(now);
                    services.on_term_started(&mut ctx);
                }
            }
            EntryPayload::Change(change) => {
                let is_valid = self.apply_conf_change(now, &change)?;
                if is_valid && reports {
                    self.report_conf_change(entry, &change);
                }
            }
            EntryPayload::Request(data) => {
                let request = state::decode(data)
                    .map_err(|e| format!("failed to unmarshal entry {}: {e}", entry.index))?;
                if request.v2.is_none() {
                    return self.apply_v3_request(now, entry, &request, reports);
                }
                self.apply_v2_request(now, entry, &request, reports)?;
            }
        }
        Ok(NOT_CHECKED)
    }

    fn apply_v3_request(
        &mut self,
        now: Micros,
        entry: &Entry,
        request: &InternalRaftRequest,
        reports: bool,
    ) -> Result<AppliedEntry, String> {
        // The quota is local to this member. It may change the response, but never the state.
        let is_full = is_over_quota(&self.config, &self.state, request);
        if self.config.has_planted(MemberBug::CompactionDropsTombstones) {
            self.state.drop_tombstones_at_compactions();
        }
        let outcome = self.state.apply(request, now, self.config.unix_ns(now));
        if let Some(set) = &request.cluster_member_attr_set {
            let id = self.owner.member_id;
            let members = self.state.membership();
            if set.member_id == id && members.get(id).is_none() && !members.is_removed(id) {
                return Err("failed to update; member unknown".into());
            }
            self.trace_membership();
        }

        // There is no outcome for an entry that the database already had at the start.
        let Some(outcome) = outcome else { return Ok(NOT_CHECKED) };
        let refused = outcome.refused;
        if let Ok(response) = &outcome.reply {
            self.out.is_commit_forced |= forces_commit(&self.config, request);
            self.counters.record_applied(request, &outcome.changes);
            self.log_applied(request, response);
            // An alarm lasts, so it is reported even in a batch that is too large for the rest.
            if reports || request.alarm.is_some() && self.is_observed_leader() {
                self.report_request(entry, request, &outcome.changes);
            }
        }

        // Only now does the client get its response.
        let is_replayed = entry.index <= self.replayed_to;
        let (services, mut ctx) = self.services(now);
        services.on_applied(&mut ctx, request, ApplyResult { outcome, is_full, is_replayed });
        Ok(AppliedEntry { data: entry.data.clone(), refused })
    }

    fn apply_v2_request(
        &mut self,
        now: Micros,
        entry: &Entry,
        request: &InternalRaftRequest,
        reports: bool,
    ) -> Result<(), String> {
        let Some(v2) = &request.v2 else { return Ok(()) };
        state::check_v2_request(&self.config, v2)?;
        let applied = self.state.apply_v2(v2, self.config.unix_ns(now));

        if reports && applied.is_ok() {
            self.report_request(entry, request, &[]);
        }
        if member_id_from_path(&v2.path).is_some() && v2.method == "PUT" {
            self.trace_membership();
        }
        let (services, mut ctx) = self.services(now);
        services.on_v2_applied(&mut ctx, v2, applied);
        Ok(())
    }

    /// Applies or rejects a membership change; raft is notified in both cases. Returns whether it
    /// was valid.
    fn apply_conf_change(&mut self, now: Micros, change: &Change) -> Result<bool, String> {
        // As in etcd, a change takes effect when it is applied, not when it is appended. It is
        // checked here too, because earlier entries may have made it invalid since it was proposed.
        let checked = self.state.check_conf_change(&self.config, change);
        self.consensus.apply_change(change, checked.is_ok())?;
        if checked.is_ok() {
            self.log_conf_change(change);
            self.state.apply_conf_change(change, self.config.unix_ns(now));
            if change.kind == Kind::Remove {
                self.out.is_commit_forced |= commits_deletions(&self.config);
                self.peers.mark_inactive(change.node_id);
                if change.node_id == self.owner.member_id {
                    self.removed_stop_us = Some(now + limits::REMOVED_STOP_US);
                }
            }
            self.trace_membership();
        }

        let is_valid = checked.is_ok();
        let (services, mut ctx) = self.services(now);
        services.on_conf_change(&mut ctx, change, checked);
        Ok(is_valid)
    }
}

/// Disk completions and snapshots.
impl MemberProcess {
    /// A sync has finished, so the votes and acknowledgements that waited for it may be sent.
    pub(super) fn on_disk_done(&mut self, now: Micros, op: u64) {
        while let Some(done) = self.consensus.take_synced_batch(op) {
            if let Some(snapshot) = &done.snapshot {
                self.install_snapshot(now, snapshot);
            }
            self.consensus.finish_batch(done, &mut self.out);
        }
    }

    /// Replaces the whole state with a snapshot from the leader, once that is durable.
    fn install_snapshot(&mut self, now: Micros, snapshot: &ReceivedSnapshot) {
        let ReceivedSnapshot { index, v2_image, db } = snapshot;
        let applied = self.state.applied_index();
        if let Err(reason) = self.state.install_snapshot(&self.config, *index, v2_image, db) {
            return self.out.fail(FatalKind::Snapshot, reason);
        }
        if let Err(reason) = self.check_version() {
            return self.out.fail(FatalKind::IncompatibleVersion, reason);
        }

        self.consensus.on_snapshot_installed(*index, &mut self.out);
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
        let applied = self.state.applied_index();
        let state_bytes = self.state.store().size_in_use_bytes();
        if !self.consensus.is_snapshot_due(applied, state_bytes)
            || applied < self.state.backend_index()
        {
            return;
        }

        // The database is written first, because the snapshot lets the member drop the entries that
        // could rebuild it.
        let raft = self.consensus.raft_view();
        let saved =
            self.state.commit_backend(|index| raft.term_and_conf_at(index)).and_then(|db| {
                let v2_image = self.state.v2_image();
                self.consensus.save_snapshot(applied, v2_image, db, &mut self.out)
            });
        if let Err(reason) = saved {
            self.out.fail(FatalKind::Snapshot, reason);
        }
    }

    /// Builds the snapshot that raft has requested, and checks the transfers in progress.
    pub(super) fn check_snapshot_transfers(&mut self, now: Micros) {
        if self.consensus.wants_snapshot()
            && let Err(reason) = self.offer_snapshot()
        {
            self.out.fail(FatalKind::Snapshot, reason);
        }
        self.consensus.check_snapshot_transfers(now);
    }

    fn offer_snapshot(&mut self) -> Result<(), String> {
        // After a power cut, the database can be ahead of the commit index. A snapshot would then
        // put its receiver's database ahead of its log, which is the sign of a damaged WAL.
        let raft = self.consensus.raft_view();
        let applied = self.state.applied_index();
        let backend_index = self.state.backend_index();
        if applied < backend_index && backend_index <= raft.last_index() {
            self.consensus.commit_to(backend_index);
            return Ok(());
        }

        let db = self.state.db_file(|index| raft.term_and_conf_at(index))?;
        self.consensus.offer_snapshot(applied, self.state.v2_image(), db)
    }

    /// Commits the backend to disk.
    pub(super) fn write_backend(&mut self) {
        // etcd 3.5.0 raised the index before it applied the next entry, and could commit in between.
        let has_next = self.consensus.raft_view().last_index() > self.state.applied_index();
        let is_early = has_next && self.consensus.waive(Rule::AtomicAppliedIndex);
        let early_index = is_early.then_some(MemberBug::BackendIndexTooHigh);
        self.state.set_injected_bug(early_index.or(self.config.planted));
        let raft = self.consensus.raft_view();
        let written = self.state.commit_backend(|index| raft.term_and_conf_at(index));
        self.state.set_injected_bug(self.config.planted);
        self.out.write_backend(written);
    }
}

//! Batch commits of the backend, after `storage/backend/batch_tx.go`.
//!
//! etcd commits its open transaction every 100 ms, and at once after some requests. Building the
//! file that often would be slow, so a member only reports how far each commit reaches. Its owner
//! derives the file from that report and the WAL when it is needed (`offline::database_at`).

use proto::Profile;
use proto::etcdserverpb::InternalRaftRequest;
use proto::etcdserverpb::alarm_request::AlarmAction;
use raft_rules::Decision;

use super::MemberProcess;
use crate::MemberConfig;

impl MemberProcess {
    pub(super) fn commit_batch(&mut self) {
        // In manual mode, committing the backend is one of the user's moves.
        if self.manual.is_some() || self.out.decisions.is_none() {
            return;
        }
        let raft = self.consensus.raft_view();
        let batch = self.state.commit_batch(|index| raft.term_and_conf_at(index));
        self.out.decide(Decision::CommittedBatch(Box::new(batch)));
    }
}

/// Whether etcd commits the batch before it answers this request, if the request succeeds.
pub(super) fn forces_commit(config: &MemberConfig, request: &InternalRaftRequest) -> bool {
    // Deleting a key only adds a tombstone, so it deletes no record from the database.
    let deletes_record = request.lease_revoke.is_some()
        || request.auth_user_delete.is_some()
        || request.auth_role_delete.is_some()
        || request.alarm.as_ref().is_some_and(|it| it.action == AlarmAction::Deactivate as i32);
    let changes_auth = request.auth_user_add.is_some()
        || request.auth_user_change_password.is_some()
        || request.auth_user_grant_role.is_some()
        || request.auth_user_revoke_role.is_some()
        || request.auth_role_add.is_some()
        || request.auth_role_grant_permission.is_some()
        || request.auth_role_revoke_permission.is_some();

    request.compaction.is_some()
        || request.auth_enable.is_some()
        || request.auth_disable.is_some()
        || (deletes_record && commits_deletions(config))
        || (changes_auth && config.profile >= Profile::V3_6)
}

/// etcd's read buffer cannot hold a deletion, so since 3.4.30 and 3.5.12 it commits each one at once.
pub(super) fn commits_deletions(config: &MemberConfig) -> bool {
    config.is_since(30, 12)
}

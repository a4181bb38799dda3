//! Tips for errors returned by a member: leases, revisions, authentication, membership, quota.
//! Those of a restore are here too. The sentences for etcd's own errors are in crate `causes`.

use super::finished_line::FinishedLine;
use super::{Rule, fill, say};
use etcdctl::outline::Api;
use host_query::Tip;
use posix::{Cause, Outcome};
use proto::error;

pub(super) const RULES: &[Rule] = &[known_error_tip, refusal_tip];

fn known_error_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let status = match case.outcome()? {
        Outcome::Failed(Cause::Server(status)) => status,
        Outcome::Failed(Cause::V2Key(code)) => {
            return Some(causes::Cause::of_v2_code(*code)?.sentence()?.into());
        }
        // The client goes on without its credentials.
        Outcome::Succeeded(Cause::Server(status)) if *status == error::auth_not_enabled() => status,
        _ => return None,
    };
    let is_v2 = case.etcdctl_call().is_some_and(|call| call.api == Some(Api::V2));
    if is_v2 && *status == error::root_user_not_exist() {
        return Some(say(
            "Create the root user before you enable authentication: etcdctl user add root:PASSWORD",
        ));
    }
    let sentence = causes::Cause::of_status_message(&status.message)?.sentence()?;
    let offer = (sentence.template == causes::NO_QUORUM).then(|| "lab status".to_string());
    Some(Tip::from(sentence).offer(offer))
}

/// Errors that the tool finds itself, in the members' status or in files.
fn refusal_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    Some(match case.cause()? {
        Cause::V2AuthAlreadyDisabled => {
            say("Authentication is not enabled, so there is nothing to disable.")
        }
        Cause::NoLeaderEndpoint => {
            say("Only the leader can transfer leadership, so include its endpoint in --endpoints. \
             etcdctl endpoint status --cluster shows the leader.")
        }
        Cause::MissingSnapshotHash => {
            say("This file has no integrity hash. It looks like a copy of member/snap/db, not the \
             output of etcdctl snapshot save. Add --skip-hash-check to restore it anyway.")
        }
        Cause::DataDirExists(path) => fill(
            "A restore creates a new directory, but {0} already exists. Delete it if nothing uses \
             it, or choose another with --data-dir DIR",
            &[path],
        ),
        _ => return None,
    })
}

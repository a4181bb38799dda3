//! Recipes that need a single request: Unlock, Leader, Proclaim and Resign (`v3lock/lock.go`,
//! `v3election/election.go`).

use bytes::Bytes;
use proto::Status;
use proto::etcdserverpb::{
    DeleteRangeResponse, LeaseGrantResponse, RangeResponse, TxnResponse, WatchResponse,
};
use proto::v3electionpb::{
    LeaderKey, LeaderRequest, LeaderResponse, ProclaimRequest, ProclaimResponse, ResignRequest,
    ResignResponse,
};
use proto::v3lockpb::{UnlockRequest, UnlockResponse};

use super::{
    Recipe, RecipeAction, RecipeRequest, decode_own_response, end_with_error, end_with_response,
    requests, unknown_error,
};

enum Operation {
    Unlock { key: Bytes },
    Leader { prefix: Bytes },
    Proclaim { leader: LeaderKey, value: Bytes },
    Resign { leader: LeaderKey },
}

/// One request, preceded by a lease grant if necessary.
pub(super) struct OneShot {
    operation: Operation,
    granting: bool,
}

impl OneShot {
    /// A plain delete, which succeeds regardless of whether or by whom the lock is held.
    pub(super) fn unlock(request: UnlockRequest) -> Self {
        OneShot { operation: Operation::Unlock { key: request.key }, granting: false }
    }

    pub(super) fn leader(request: LeaderRequest) -> Self {
        let prefix = requests::queue_prefix(&request.name);
        OneShot { operation: Operation::Leader { prefix }, granting: false }
    }

    /// # Errors
    /// The request has no leader key.
    pub(super) fn proclaim(request: ProclaimRequest) -> Result<Self, Status> {
        let leader = request.leader.ok_or_else(missing_leader_error)?;
        let granting = leader.lease == 0;
        Ok(OneShot { operation: Operation::Proclaim { leader, value: request.value }, granting })
    }

    /// # Errors
    /// The request has no leader key.
    pub(super) fn resign(request: ResignRequest) -> Result<Self, Status> {
        let leader = request.leader.ok_or_else(missing_leader_error)?;
        let granting = leader.lease == 0;
        Ok(OneShot { operation: Operation::Resign { leader }, granting })
    }

    fn send_request(&self) -> Vec<RecipeAction> {
        let request = match &self.operation {
            Operation::Unlock { key } => RecipeRequest::DeleteRange(requests::delete(key)),
            Operation::Leader { prefix } => RecipeRequest::Range(requests::first_created(prefix)),
            Operation::Proclaim { leader, value } => {
                let put = vec![requests::put_op(&leader.key, value, leader.lease)];
                RecipeRequest::Txn(requests::txn_if_created_at(
                    &leader.key,
                    leader.rev,
                    put,
                    vec![],
                ))
            }
            Operation::Resign { leader } => {
                let delete = vec![requests::delete_op(&leader.key)];
                RecipeRequest::Txn(requests::txn_if_created_at(
                    &leader.key,
                    leader.rev,
                    delete,
                    vec![],
                ))
            }
        };
        vec![RecipeAction::Request(request)]
    }
}

impl Recipe for OneShot {
    fn start(&mut self) -> Vec<RecipeAction> {
        if self.granting {
            return vec![RecipeAction::Request(RecipeRequest::Grant(requests::grant_session()))];
        }
        self.send_request()
    }

    fn on_response(&mut self, response: Bytes, index: u64) -> Vec<RecipeAction> {
        if std::mem::take(&mut self.granting) {
            let lease = decode_own_response::<LeaseGrantResponse>(response).id;
            if let Operation::Proclaim { leader, .. } | Operation::Resign { leader } =
                &mut self.operation
            {
                leader.lease = lease;
            }
            return self.send_request();
        }
        match &self.operation {
            Operation::Unlock { .. } => {
                let header = decode_own_response::<DeleteRangeResponse>(response).header;
                end_with_response(&UnlockResponse { header }, index)
            }
            Operation::Leader { .. } => {
                let range: RangeResponse = decode_own_response(response);
                match range.kvs.into_iter().next() {
                    Some(kv) => end_with_response(
                        &LeaderResponse { header: range.header, kv: Some(kv) },
                        index,
                    ),
                    None => end_with_error(unknown_error("election: no leader")),
                }
            }
            Operation::Proclaim { .. } => {
                let txn: TxnResponse = decode_own_response(response);
                if !txn.succeeded {
                    return end_with_error(unknown_error("election: not leader"));
                }
                end_with_response(&ProclaimResponse { header: txn.header }, index)
            }
            // Resigning succeeds even if the caller is no longer the leader.
            Operation::Resign { .. } => end_with_response(
                &ResignResponse { header: decode_own_response::<TxnResponse>(response).header },
                index,
            ),
        }
    }

    fn on_error(&mut self, status: Status) -> Vec<RecipeAction> {
        end_with_error(status)
    }

    fn on_watch_response(&mut self, _: WatchResponse) -> Vec<RecipeAction> {
        Vec::new()
    }

    fn cleanup_request(&self) -> Option<RecipeRequest> {
        None
    }
}

fn missing_leader_error() -> Status {
    unknown_error("\"leader\" field must be provided")
}

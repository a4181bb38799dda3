//! Responses, normalised for comparison.

use bytes::Bytes;
use prost::Message;
use proto::etcdserverpb::response_op::Response;
use proto::etcdserverpb::*;
use proto::{Status, method};

/// A response without the fields that necessarily differ between two clusters.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct NormalisedResponse {
    /// The remaining fields or the error status, formatted as text.
    pub(crate) text: String,
    /// A lease's remaining TTL in seconds. It is compared with a tolerance, because the two clocks
    /// differ.
    pub(crate) remaining_ttl_s: Option<i64>,
    /// The store revision and the compaction revision, if the response has them.
    pub(crate) revision: i64,
    pub(crate) compacted: i64,
    is_error: bool,
}

impl NormalisedResponse {
    pub(crate) fn is_error(&self) -> bool {
        self.is_error
    }
}

/// Seconds by which two clocks may differ by the end of a run.
const CLOCK_DRIFT_S: i64 = 60;

/// Whether two responses differ, allowing for clock drift.
pub(crate) fn differ(one: &NormalisedResponse, other: &NormalisedResponse) -> bool {
    let left = match (one.remaining_ttl_s, other.remaining_ttl_s) {
        (Some(one), Some(other)) => one.abs_diff(other) > CLOCK_DRIFT_S as u64,
        (one, other) => one != other,
    };
    left || one.text != other.text
}

/// The accumulated responses of a watch. Servers may batch the events differently.
#[derive(Default)]
pub(crate) struct WatchLog {
    events: Vec<proto::mvccpb::Event>,
    /// Creation and cancellation notices, with the cancel reason.
    notices: Vec<String>,
    is_cancelled: bool,
}

impl WatchLog {
    pub(crate) fn add(&mut self, response: WatchResponse) {
        self.is_cancelled |= response.canceled;
        if response.created || response.canceled {
            self.notices.push(format!(
                "created {}, cancelled {}: {:?} at {}",
                response.created,
                response.canceled,
                response.cancel_reason,
                response.compact_revision
            ));
        }
        self.events.extend(response.events);
    }

    /// Whether the watch was cancelled or has delivered the event at `revision`.
    pub(crate) fn is_complete(&self, revision: i64) -> bool {
        let last = self.events.last().and_then(|event| event.kv.as_ref());
        self.is_cancelled || last.is_some_and(|kv| kv.mod_revision >= revision)
    }

    pub(crate) fn into_response(self, revision: i64) -> NormalisedResponse {
        let text = format!("{:?} {:?}", self.notices, self.events);
        NormalisedResponse { text, remaining_ttl_s: None, revision, compacted: 0, is_error: false }
    }
}

fn normalise_header(header: &mut Option<ResponseHeader>) -> i64 {
    let Some(header) = header else { return 0 };
    *header = ResponseHeader { revision: header.revision, ..ResponseHeader::default() };
    header.revision
}

fn normalise_txn(txn: &mut TxnResponse) -> i64 {
    for op in &mut txn.responses {
        match &mut op.response {
            Some(Response::ResponseRange(r)) => normalise_header(&mut r.header),
            Some(Response::ResponsePut(r)) => normalise_header(&mut r.header),
            Some(Response::ResponseDeleteRange(r)) => normalise_header(&mut r.header),
            Some(Response::ResponseTxn(r)) => normalise_txn(r),
            None => 0,
        };
    }
    normalise_header(&mut txn.header)
}

/// Decodes and normalises a response.
pub(crate) fn normalise_response(
    method: &str,
    request: &[u8],
    result: Result<Bytes, Status>,
) -> NormalisedResponse {
    let mut answer = NormalisedResponse {
        text: String::new(),
        remaining_ttl_s: None,
        revision: 0,
        compacted: 0,
        is_error: result.is_err(),
    };
    match result {
        Ok(body) => decode_body(&mut answer, method, request, body),
        Err(status) => answer.text = status.to_string(),
    }
    answer
}

fn decode_body(answer: &mut NormalisedResponse, method: &str, request: &[u8], body: Bytes) {
    macro_rules! read {
        ($($method:path => $response:ty),* $(,)?) => {
            match method {
                $($method => {
                    let mut response = <$response>::decode(body).expect("a message of that kind");
                    answer.revision = normalise_header(&mut response.header);
                    answer.text = format!("{response:?}");
                })*
                _ => answer.text = format!("{body:?}"),
            }
        };
    }
    match method {
        method::kv::TXN => {
            let mut response = TxnResponse::decode(body).expect("a transaction's answer");
            answer.revision = normalise_txn(&mut response);
            answer.text = format!("{response:?}");
        }
        method::kv::COMPACT => {
            let mut response = CompactionResponse::decode(body).expect("a compaction's answer");
            answer.revision = normalise_header(&mut response.header);
            answer.text = format!("{response:?}");
            let compaction = CompactionRequest::decode(request).expect("a request of our own");
            answer.compacted = compaction.revision;
        }
        method::lease::LEASE_GRANT => {
            let mut response = LeaseGrantResponse::decode(body).expect("a grant's answer");
            answer.revision = normalise_header(&mut response.header);
            let compaction = LeaseGrantRequest::decode(request).expect("a request of our own");
            if compaction.id == 0 {
                response.id = 0;
            }
            answer.text = format!("{response:?}");
        }
        method::lease::LEASE_TIME_TO_LIVE => {
            let mut response = LeaseTimeToLiveResponse::decode(body).expect("a lease's time");
            answer.revision = normalise_header(&mut response.header);
            answer.remaining_ttl_s =
                (response.ttl > 0).then_some(std::mem::take(&mut response.ttl));
            response.keys.sort();
            answer.text = format!("{response:?}");
        }
        method::auth::AUTHENTICATE => {
            let mut response = AuthenticateResponse::decode(body).expect("a login's answer");
            answer.revision = normalise_header(&mut response.header);
            let (name, index) = response.token.split_once('.').unwrap_or(("", ""));
            let shape = (name.len(), index.parse::<u64>().is_ok());
            response.token = format!("{shape:?}");
            answer.text = format!("{response:?}");
        }
        _ => read! {
            method::kv::RANGE => RangeResponse,
            method::kv::PUT => PutResponse,
            method::kv::DELETE_RANGE => DeleteRangeResponse,
            method::lease::LEASE_REVOKE => LeaseRevokeResponse,
            method::lease::LEASE_LEASES => LeaseLeasesResponse,
            method::maintenance::HASH_KV => HashKvResponse,
            method::maintenance::ALARM => AlarmResponse,
            method::maintenance::DEFRAGMENT => DefragmentResponse,
            method::auth::AUTH_ENABLE => AuthEnableResponse,
            method::auth::AUTH_DISABLE => AuthDisableResponse,
            method::auth::AUTH_STATUS => AuthStatusResponse,
            method::auth::USER_ADD => AuthUserAddResponse,
            method::auth::USER_GET => AuthUserGetResponse,
            method::auth::USER_LIST => AuthUserListResponse,
            method::auth::USER_DELETE => AuthUserDeleteResponse,
            method::auth::USER_CHANGE_PASSWORD => AuthUserChangePasswordResponse,
            method::auth::USER_GRANT_ROLE => AuthUserGrantRoleResponse,
            method::auth::USER_REVOKE_ROLE => AuthUserRevokeRoleResponse,
            method::auth::ROLE_ADD => AuthRoleAddResponse,
            method::auth::ROLE_GET => AuthRoleGetResponse,
            method::auth::ROLE_LIST => AuthRoleListResponse,
            method::auth::ROLE_DELETE => AuthRoleDeleteResponse,
            method::auth::ROLE_GRANT_PERMISSION => AuthRoleGrantPermissionResponse,
            method::auth::ROLE_REVOKE_PERMISSION => AuthRoleRevokePermissionResponse,
        },
    }
}

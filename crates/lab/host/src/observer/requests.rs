//! Reduces a client's requests and their answers to what an explanation needs.

use host_query::{
    Answer, Comparison, ComparisonTarget, ErrorKind, Operation, OperationKind, RangeNeeds, Request,
};
use prost::Message;
use proto::etcdserverpb::compare::{CompareResult, TargetUnion};
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{self as pb, Compare, request_op};
use proto::method::{auth, cluster, kv, lease, lock, maintenance, watch};
use proto::{Code, Status, error, http, tls};

const KEY_BYTES_MAX: usize = 256;
const VALUE_BYTES_MAX: usize = 64;
const COMPARISONS_MAX: usize = 16;
/// Go's words for the TLS alert `certificate_expired`.
const EXPIRED_ALERT: &str = "tls: expired certificate";

fn decode<M: Message + Default>(bytes: &[u8]) -> M {
    M::decode(bytes).unwrap_or_default()
}

fn short_key(key: &[u8]) -> Vec<u8> {
    key[..key.len().min(KEY_BYTES_MAX)].to_vec()
}

/// `None` for a stream's message that does not change its subject.
pub(super) fn parse_request(method: &str, bytes: &[u8]) -> Option<Request> {
    Some(match method {
        tls::HELLO => Request::TlsHello,
        tls::FINISHED => {
            let has_certificate = !decode::<tls::ClientFinished>(bytes).certificates.is_empty();
            Request::TlsFinished { has_certificate }
        }
        http::METHOD => {
            let method = decode::<http::Request>(bytes).method;
            Request::Http { is_write: !matches!(&*method, "" | "GET" | "HEAD") }
        }
        auth::AUTHENTICATE => {
            Request::Login { user: decode::<pb::AuthenticateRequest>(bytes).name }
        }
        kv::RANGE | kv::RANGE_STREAM => {
            let range = decode::<pb::RangeRequest>(bytes);
            let sorts_by_value = range.sort_target == pb::range_request::SortTarget::Value as i32;
            let needs = if range.count_only {
                RangeNeeds::Count
            } else if range.keys_only && !sorts_by_value {
                RangeNeeds::Keys
            } else {
                RangeNeeds::Values
            };
            Request::Range {
                key: short_key(&range.key),
                is_one_key: range.range_end.is_empty(),
                revision: range.revision,
                is_serializable: range.serializable,
                needs,
            }
        }
        kv::PUT => {
            let pb::PutRequest { key, lease, .. } = decode(bytes);
            Request::Put { key: short_key(&key), lease, size_bytes: bytes.len() as u32 }
        }
        kv::DELETE_RANGE => {
            let delete = decode::<pb::DeleteRangeRequest>(bytes);
            Request::Delete { key: short_key(&delete.key), is_one_key: delete.range_end.is_empty() }
        }
        kv::TXN => {
            let pb::TxnRequest { compare, success, failure } = decode(bytes);
            let is_read = |op: &pb::RequestOp| {
                matches!(op.request, Some(request_op::Request::RequestRange(_)))
            };
            Request::Txn {
                comparisons: compare.iter().take(COMPARISONS_MAX).map(parse_comparison).collect(),
                can_write: !success.iter().chain(&failure).all(is_read),
                branches: [success, failure].map(|it| {
                    it.iter().take(COMPARISONS_MAX).filter_map(parse_operation).collect()
                }),
            }
        }
        kv::COMPACT => {
            Request::Compact { revision: decode::<pb::CompactionRequest>(bytes).revision }
        }
        watch::WATCH => match decode::<pb::WatchRequest>(bytes).request_union {
            Some(RequestUnion::CreateRequest(create)) => {
                Request::Watch { revision: create.start_revision }
            }
            Some(_) => return None,
            None => Request::Watch { revision: 0 },
        },
        // The lease is the first field of all three.
        lease::LEASE_REVOKE | lease::LEASE_KEEP_ALIVE | lease::LEASE_TIME_TO_LIVE => {
            Request::Lease {
                lease: decode::<pb::LeaseRevokeRequest>(bytes).id,
                is_write: method == lease::LEASE_REVOKE,
                is_renewal: method == lease::LEASE_KEEP_ALIVE,
            }
        }
        cluster::MEMBER_ADD => {
            Request::MemberAdd { is_learner: decode::<pb::MemberAddRequest>(bytes).is_learner }
        }
        cluster::MEMBER_REMOVE => {
            Request::MemberRemove { id: decode::<pb::MemberRemoveRequest>(bytes).id }
        }
        cluster::MEMBER_PROMOTE => {
            Request::MemberPromote { id: decode::<pb::MemberPromoteRequest>(bytes).id }
        }
        maintenance::MOVE_LEADER => Request::MoveLeader,
        lease::LEASE_GRANT | cluster::MEMBER_UPDATE | lock::LOCK | lock::UNLOCK => {
            Request::OtherWrite
        }
        auth::AUTH_STATUS
        | auth::USER_GET
        | auth::USER_LIST
        | auth::ROLE_GET
        | auth::ROLE_LIST
        | maintenance::ALARM => Request::OtherRead,
        _ if method.starts_with("/etcdserverpb.Auth/") => Request::OtherWrite,
        _ => Request::Other,
    })
}

fn parse_operation(operation: &pb::RequestOp) -> Option<Operation> {
    let (kind, key, value): (_, &[u8], &[u8]) = match operation.request.as_ref()? {
        request_op::Request::RequestRange(it) => (OperationKind::Get, &it.key, &[]),
        request_op::Request::RequestPut(it) => (OperationKind::Put, &it.key, &it.value),
        request_op::Request::RequestDeleteRange(it) => (OperationKind::Delete, &it.key, &[]),
        request_op::Request::RequestTxn(_) => (OperationKind::Txn, &[], &[]),
    };
    let value = value[..value.len().min(VALUE_BYTES_MAX)].to_vec();
    Some(Operation { kind, key: short_key(key), value })
}

fn parse_comparison(compare: &Compare) -> Comparison {
    let target = match &compare.target_union {
        _ if !compare.range_end.is_empty() => ComparisonTarget::Unknown,
        Some(TargetUnion::Version(version)) => ComparisonTarget::Version(*version),
        Some(TargetUnion::CreateRevision(revision)) => ComparisonTarget::Create(*revision),
        Some(TargetUnion::ModRevision(revision)) => ComparisonTarget::Mod(*revision),
        Some(TargetUnion::Lease(lease)) => ComparisonTarget::Lease(*lease),
        Some(TargetUnion::Value(value)) if value.len() < VALUE_BYTES_MAX => {
            ComparisonTarget::Value(value.to_vec())
        }
        _ => ComparisonTarget::Unknown,
    };
    let operator = match compare.result() {
        CompareResult::Equal => b'=',
        CompareResult::NotEqual => b'!',
        CompareResult::Less => b'<',
        CompareResult::Greater => b'>',
    };
    Comparison { key: short_key(&compare.key), operator, target }
}

/// The counts of a range's response, without copying its keys.
#[derive(Clone, PartialEq, Message)]
struct RangeCount {
    #[prost(int64, tag = "4")]
    count: i64,
}

pub(super) fn parse_reply(request: &Request, bytes: &[u8]) -> Answer {
    let failure = |status: Status| parse_error(request, &status);
    let is_negative = match request {
        Request::TlsHello | Request::TlsFinished { .. } => {
            return Answer::Ok { revision: 0, is_negative: false };
        }
        // A server that exits before it answers sends nothing.
        Request::Http { .. } if bytes.is_empty() => return Answer::ConnectionLost,
        Request::Http { .. } => {
            return Answer::Http { status: decode::<http::Response>(bytes).status };
        }
        Request::Range { .. } => decode::<RangeCount>(bytes).count == 0,
        Request::Delete { .. } => decode::<pb::DeleteRangeResponse>(bytes).deleted == 0,
        Request::Txn { .. } => !decode::<pb::TxnResponse>(bytes).succeeded,
        Request::Watch { .. } => {
            let response: pb::WatchResponse = decode(bytes);
            if response.compact_revision > 0 {
                return failure(error::compacted());
            }
            let is_named = |status: &Status| response.cancel_reason.ends_with(&status.message);
            if let Some(status) =
                [error::permission_denied(), error::user_empty()].into_iter().find(is_named)
            {
                return failure(status);
            }
            false
        }
        // A renewal reports a missing lease with a TTL of 0, and a query with -1.
        Request::Lease { is_write: false, is_renewal, .. } if !bytes.is_empty() => {
            if decode::<pb::LeaseKeepAliveResponse>(bytes).ttl < i64::from(*is_renewal) {
                return failure(error::lease_not_found());
            }
            false
        }
        _ => false,
    };
    Answer::Ok { revision: proto::revision_of(bytes).unwrap_or(0), is_negative }
}

pub(super) fn parse_error(request: &Request, status: &Status) -> Answer {
    let known = [
        (error::compacted(), ErrorKind::Compacted),
        (error::future_rev(), ErrorKind::FutureRevision),
        (error::lease_not_found(), ErrorKind::LeaseNotFound),
        (error::no_space(), ErrorKind::NoSpace),
        (error::corrupt(), ErrorKind::Corrupt),
        (error::user_empty(), ErrorKind::UserEmpty),
        (error::auth_failed(), ErrorKind::WrongPassword),
        (error::permission_denied(), ErrorKind::PermissionDenied),
        (error::unhealthy(), ErrorKind::UnhealthyCluster),
        (error::member_not_enough_started(), ErrorKind::NotEnoughStarted),
        (error::too_many_learners(), ErrorKind::TooManyLearners),
        (error::learner_not_ready(), ErrorKind::LearnerNotReady),
        (error::member_not_found(), ErrorKind::MemberNotFound),
        (error::not_supported_for_learner(), ErrorKind::NotForLearner),
        (tls::closed(), ErrorKind::TlsMismatch),
        (tls::alert(EXPIRED_ALERT), ErrorKind::TlsExpired),
    ];

    // The maintenance service passes the errors of package `auth` on without converting them.
    let message = status.message.strip_prefix("auth: ").map(|it| format!("etcdserver: {it}"));
    let message = message.as_deref().unwrap_or(&status.message);
    let kind = match known.into_iter().find(|(own, _)| own.message == message) {
        Some((_, kind)) => kind,
        None if matches!(request, Request::TlsHello | Request::TlsFinished { .. }) => {
            ErrorKind::TlsAlert
        }
        None if matches!(status.code, Code::Unavailable | Code::DeadlineExceeded) => {
            ErrorKind::Unavailable
        }
        None => ErrorKind::Other,
    };
    Answer::Error { kind, text: status.message.chars().take(200).collect() }
}

//! Reads the keys, leases and errors in the clients' messages. The gateway's JSON is converted to
//! protobuf first, so that both protocols share one reader.

use bytes::Bytes;
use prost::Message;
use proto::etcdserverpb::{self as pb, request_op, watch_request};
use proto::method::{election, kv, lease, lock, watch};
use proto::{v3electionpb, v3lockpb};
use serde_json::Value;

/// Longer keys and errors are cut off in the log.
const TEXT_BYTES_MAX: usize = 256;

/// The data that a request is about.
#[derive(Clone, Default)]
pub(crate) struct Subject {
    /// Each key with its range end. Only a transaction has several.
    pub(crate) ranges: Vec<(Bytes, Bytes)>,
    pub(crate) lease: i64,
    /// It can change keys, leases, users, members or the history.
    pub(crate) is_write: bool,
}

/// The member reports malformed messages; here they count as empty.
pub(crate) fn decode<M: Message + Default>(bytes: &Bytes) -> M {
    M::decode(bytes.clone()).unwrap_or_default()
}

/// Whether a method without keys changes the replicated state.
fn is_administrative_write(method: &str) -> bool {
    let name = method.rsplit('/').next().unwrap_or_default();
    let verbs = [
        "Grant", "Revoke", "Add", "Delete", "Remove", "Update", "Promote", "Change", "Enable",
        "Disable",
    ];
    name == "Compact" || verbs.iter().any(|verb| name.contains(verb))
}

impl Subject {
    /// `None` for a message on a watch stream that creates no watcher.
    pub(crate) fn of_request(method: &str, request: &Bytes) -> Option<Subject> {
        use request_op::Request as Op;
        let mut subject =
            Subject { is_write: is_administrative_write(method), ..Subject::default() };
        match method {
            kv::RANGE | kv::RANGE_STREAM => subject.add(Op::RequestRange(decode(request))),
            kv::PUT => subject.add(Op::RequestPut(decode(request))),
            kv::DELETE_RANGE => subject.add(Op::RequestDeleteRange(decode(request))),
            kv::TXN => subject.add(Op::RequestTxn(decode(request))),
            watch::WATCH => match decode::<pb::WatchRequest>(request).request_union? {
                watch_request::RequestUnion::CreateRequest(it) => {
                    subject.ranges.push((it.key, it.range_end))
                }
                _ => return None,
            },
            // The id is field 1 of all three.
            lease::LEASE_KEEP_ALIVE | lease::LEASE_REVOKE | lease::LEASE_TIME_TO_LIVE => {
                subject.lease = decode::<pb::LeaseRevokeRequest>(request).id;
            }
            // These begin with a name or key, and some continue with a lease.
            lock::LOCK
            | lock::UNLOCK
            | election::CAMPAIGN
            | election::LEADER
            | election::OBSERVE => {
                let v3lockpb::LockRequest { name, lease } = decode(request);
                subject.add_key(name, lease);
                subject.is_write = ![election::LEADER, election::OBSERVE].contains(&method);
            }
            election::PROCLAIM | election::RESIGN => {
                let leader =
                    decode::<v3electionpb::ResignRequest>(request).leader.unwrap_or_default();
                subject.add_key(leader.key, leader.lease);
                subject.is_write = true;
            }
            _ => {}
        }
        Some(subject)
    }

    pub(crate) fn add_key(&mut self, key: Bytes, lease: i64) {
        self.ranges.push((key, Bytes::new()));
        if lease != 0 {
            self.lease = lease;
        }
    }

    fn add(&mut self, operation: request_op::Request) {
        use request_op::Request as Op;
        self.is_write |= matches!(operation, Op::RequestPut(_) | Op::RequestDeleteRange(_));
        match operation {
            Op::RequestRange(it) => self.ranges.push((it.key, it.range_end)),
            Op::RequestDeleteRange(it) => self.ranges.push((it.key, it.range_end)),
            Op::RequestPut(it) => self.add_key(it.key, it.lease),
            Op::RequestTxn(txn) => {
                let operations = txn.success.into_iter().chain(txn.failure);
                operations.filter_map(|it| it.request).for_each(|it| self.add(it));
                self.ranges.extend(txn.compare.into_iter().map(|it| (it.key, it.range_end)));
            }
        }
    }
}

/// A `WatchResponse` without its events, which would be costly to decode.
#[derive(Message)]
pub(crate) struct WatchStatus {
    #[prost(int64, tag = "2")]
    pub(crate) watch_id: i64,
    #[prost(bool, tag = "3")]
    pub(crate) created: bool,
    #[prost(bool, tag = "4")]
    pub(crate) canceled: bool,
    #[prost(int64, tag = "5")]
    pub(crate) compact_revision: i64,
    #[prost(string, tag = "6")]
    pub(crate) cancel_reason: String,
}

fn json_values(text: &[u8]) -> impl Iterator<Item = Value> {
    serde_json::Deserializer::from_slice(text).into_iter().map_while(Result::ok)
}

fn to_protobuf(message: &str, value: &Value) -> Bytes {
    proto::json::to_bytes(message, value, false).unwrap_or_default().into()
}

/// The requests in a part of a gateway call's body.
pub(crate) fn gateway_requests(method: &str, text: &[u8]) -> Vec<Bytes> {
    let (input, _) = proto::json::method(method).unwrap_or_default();
    json_values(text).map(|value| to_protobuf(input, &value)).collect()
}

/// The responses and error texts in a part of the gateway's answer.
pub(crate) fn gateway_responses(method: &str, text: &[u8]) -> Vec<Result<Bytes, String>> {
    let (_, output) = proto::json::method(method).unwrap_or_default();
    let convert = |value: Value| match error_text(&value) {
        Some(error) => Err(error),
        None => Ok(to_protobuf(output, value.get("result").unwrap_or(&value))),
    };
    json_values(text).map(convert).collect()
}

/// The gateway of each release, the v2 API and `/health` each have their own field for it.
fn error_text(value: &Value) -> Option<String> {
    let places = ["/message", "/error/message", "/error", "/reason"];
    places.iter().find_map(|place| value.pointer(place)?.as_str()).map(String::from)
}

pub(crate) fn http_error(response: &proto::http::Response) -> String {
    let text = json_values(&response.body).next().as_ref().and_then(error_text);
    text.unwrap_or_else(|| {
        format!("HTTP {}: {}", response.status, printable(response.body.trim_ascii()))
    })
}

/// Bounded text in which control characters and invalid UTF-8 are escaped.
pub(crate) fn printable(bytes: &[u8]) -> String {
    let mut text = String::new();
    for chunk in bytes[..bytes.len().min(TEXT_BYTES_MAX)].utf8_chunks() {
        for c in chunk.valid().chars() {
            if c.is_control() { text.extend(c.escape_debug()) } else { text.push(c) }
        }
        text.extend(chunk.invalid().escape_ascii().map(char::from));
    }
    text.extend((bytes.len() > TEXT_BYTES_MAX).then_some('…'));
    text
}

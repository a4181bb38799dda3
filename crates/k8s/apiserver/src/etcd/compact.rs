//! Compaction (`storage/etcd3/compact.go`): each interval, compacts to the revision seen one
//! interval earlier.
//!
//! Servers coordinate through a key outside `/registry`. The one whose compare-and-swap on the
//! key's version succeeds does the compaction.

use std::rc::Rc;

use bytes::Bytes;
use proto::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::response_op::Response;
use proto::etcdserverpb::{
    CompactionRequest, CompactionResponse, Compare, PutRequest, RangeRequest, RangeResponse,
    TxnRequest,
};
use proto::method;
use proto::mvccpb::KeyValue;

use super::{Client, Etcd, Failure, Watch, to_request_op};
use crate::serve::Server;

const NAME: &str = "compact_rev_key";
const KEY: Bytes = Bytes::from_static(NAME.as_bytes());

/// The state that a server saw in the previous round.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct CompactorState {
    /// The version of `compact_rev_key`.
    version: i64,
    revision: i64,
}

/// Compacts each cluster for as long as the server runs.
pub(crate) async fn run(server: Rc<Server>, interval_us: u64) {
    let etcd: &Etcd = &server.etcd;
    let mut seen = vec![CompactorState::default(); etcd.clients().count()];
    loop {
        server.kernel.sleep_us(interval_us).await;
        for (client, seen) in etcd.clients().zip(&mut seen) {
            match compact(etcd, client, *seen).await {
                Ok(now) => *seen = now,
                Err(why) => {
                    let hosts = client.hosts().join(" ");
                    let why = match why {
                        Failure::Status(status) => status.message,
                        Failure::TimedOut => "context deadline exceeded".into(),
                    };
                    let text = format!("etcd: endpoint ([{hosts}]) compact failed: {why}");
                    etcd.settings.log.write_line('E', "compact.go:207", &text).await;
                }
            }
        }
    }
}

/// Follows the compactions of all API servers in the cluster with this index, so that the watch
/// cache stops serving the revisions that etcd has dropped.
pub(crate) async fn watch_compactions(server: Rc<Server>, index: usize) {
    let Some(client) = server.etcd.clients().nth(index) else { return };
    let take = |kv: &KeyValue| {
        let revision = std::str::from_utf8(&kv.value).ok().and_then(|text| text.parse().ok());
        client.compacted.set(revision.unwrap_or(0));
    };
    loop {
        server.kernel.sleep_us(1_000_000).await;
        let request = RangeRequest { key: KEY, ..RangeRequest::default() };
        let Ok(now) = client.call::<RangeResponse>(method::kv::RANGE, &request).await else {
            continue;
        };
        now.kvs.iter().for_each(take);
        let watch = Watch::new(NAME.into(), now.header.map_or(0, |header| header.revision));
        while let Ok(response) = watch.next_from(client).await {
            response.events.iter().filter_map(|event| event.kv.as_ref()).for_each(take);
        }
    }
}

async fn compact(
    etcd: &Etcd,
    client: &Client,
    seen: CompactorState,
) -> Result<CompactorState, Failure> {
    let put =
        PutRequest { key: KEY, value: seen.revision.to_string().into(), ..PutRequest::default() };
    let get = RangeRequest { key: KEY, ..RangeRequest::default() };
    let txn = TxnRequest {
        compare: vec![Compare {
            result: CompareResult::Equal as i32,
            target: CompareTarget::Version as i32,
            key: KEY,
            range_end: Bytes::new(),
            target_union: Some(TargetUnion::Version(seen.version)),
        }],
        success: vec![to_request_op(Request::RequestPut(put))],
        failure: vec![to_request_op(Request::RequestRange(get))],
    };
    let answer = etcd.txn_with_client(client, &txn).await?;
    let revision = answer.header.map_or(0, |header| header.revision);
    if !answer.succeeded {
        let existing = answer.responses.into_iter().find_map(|it| match it.response {
            Some(Response::ResponseRange(range)) => range.kvs.into_iter().next(),
            _ => None,
        });
        return Ok(CompactorState { version: existing.map_or(0, |kv| kv.version), revision });
    }
    // The first round has no earlier revision to compact to.
    if seen.revision != 0 {
        let request = CompactionRequest { revision: seen.revision, ..CompactionRequest::default() };
        let _: CompactionResponse = client.call(method::kv::COMPACT, &request).await?;
    }
    Ok(CompactorState { version: seen.version + 1, revision })
}

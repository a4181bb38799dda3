//! The gRPC and HTTP requests that the tests make.

use std::collections::BTreeMap;

use bytes::Bytes;
use prost::Message;
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{
    CompactionRequest, CompactionResponse, PutRequest, PutResponse, RangeRequest, RangeResponse,
    StatusRequest, StatusResponse, WatchCreateRequest, WatchRequest, WatchResponse,
};
use proto::{Metadata, Status, method};
use real_etcd::{Connection, Receiver, Sender};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

use super::process::{Etcd, retry_until_ok, with_deadline};

/// Keys with their values and modification revisions.
pub(super) type Keys = BTreeMap<String, (Bytes, i64)>;

#[derive(Clone)]
pub(super) struct Client(pub(super) Connection);

impl Client {
    pub(super) async fn for_member(etcd: &Etcd) -> Client {
        Client::connect(&etcd.client.address).await
    }

    pub(super) async fn connect(address: &str) -> Client {
        Client(
            with_deadline("a connection", Connection::open(address)).await.expect("a connection"),
        )
    }

    pub(super) async fn call<R: Message + Default>(
        &self,
        method: &str,
        request: &impl Message,
    ) -> Result<R, Status> {
        with_deadline(method, self.0.unary(method, &Metadata::default(), request)).await
    }

    /// Returns the revision of the write.
    pub(super) async fn try_put(&self, key: &str, value: &[u8]) -> Result<i64, Status> {
        let key = key.to_owned().into();
        let value = value.to_vec().into();
        let request = PutRequest { key, value, ..PutRequest::default() };
        let response: PutResponse = self.call(method::kv::PUT, &request).await?;
        Ok(response.header.expect("a header").revision)
    }

    /// Retries, because a starved machine causes timeouts and elections.
    pub(super) async fn put(&self, key: &str, value: &[u8]) -> i64 {
        retry_until_ok("a put", async || self.try_put(key, value).await).await
    }

    /// Writes the keys `prefix0`, `prefix1` and so on, and returns them.
    pub(super) async fn put_keys(&self, prefix: &str, count: usize) -> Keys {
        let mut keys = Keys::new();
        for key in (0..count).map(|number| format!("{prefix}{number}")) {
            let value = Bytes::from(key.repeat(20));
            let revision = self.put(&key, &value).await;
            keys.insert(key, (value, revision));
        }
        keys
    }

    /// A linearizable read of all keys.
    pub(super) async fn keys(&self) -> Keys {
        let all = Bytes::from_static(&[0]);
        let request = RangeRequest { key: all.clone(), range_end: all, ..RangeRequest::default() };
        let response: RangeResponse =
            retry_until_ok("a range", async || self.call(method::kv::RANGE, &request).await).await;
        let pairs = response.kvs.into_iter();
        pairs
            .map(|kv| (String::from_utf8_lossy(&kv.key).into(), (kv.value, kv.mod_revision)))
            .collect()
    }

    /// Checks that the member has these keys. It may have others, whose writes were not acknowledged,
    /// and a retried write may have been applied again.
    pub(super) async fn assert_has_keys(&self, written: &Keys) {
        let found = self.keys().await;
        for (key, (value, revision)) in written {
            let stored = found.get(key);
            let is_kept = stored.is_some_and(|it| it.0 == *value && it.1 >= *revision);
            assert!(is_kept, "{key}, written at revision {revision}, is {stored:?}");
        }
    }

    pub(super) async fn compact(&self, revision: i64) -> Result<CompactionResponse, Status> {
        self.call(method::kv::COMPACT, &CompactionRequest { revision, physical: true }).await
    }

    pub(super) async fn status(&self) -> Result<StatusResponse, Status> {
        self.call(method::maintenance::STATUS, &StatusRequest::default()).await
    }

    pub(super) async fn open_stream(&self, method: &str) -> (Sender, Receiver) {
        with_deadline(method, self.0.open_stream(method, &Metadata::default()))
            .await
            .expect("a stream")
    }

    /// A stream with this many watchers of one key, which start at the next revision.
    pub(super) async fn watch(&self, key: &str, watchers: usize) -> Watch {
        let (mut sender, receiver) = self.open_stream(method::watch::WATCH).await;
        let create = WatchCreateRequest { key: key.to_owned().into(), ..Default::default() };
        let request = WatchRequest { request_union: Some(RequestUnion::CreateRequest(create)) };
        for _ in 0..watchers {
            sender.send(&request.encode_to_vec()).expect("an open stream");
        }
        let mut watch = Watch { _sender: sender, receiver };
        for _ in 0..watchers {
            assert!(watch.next().await.created);
        }
        watch
    }
}

pub(super) struct Watch {
    _sender: Sender,
    receiver: Receiver,
}

impl Watch {
    pub(super) async fn next(&mut self) -> WatchResponse {
        let message =
            with_deadline("a watch response", self.receiver.next()).await.expect("no error");
        WatchResponse::decode(message.expect("an open stream")).expect("a watch response")
    }
}

pub(super) fn revisions(response: &WatchResponse) -> impl Iterator<Item = i64> {
    response.events.iter().map(|event| event.kv.as_ref().expect("a pair").mod_revision)
}

/// Sends bytes on a new connection, and returns all that arrives until the server closes it.
pub(super) async fn exchange_bytes(address: &str, request: &[u8]) -> Vec<u8> {
    let mut socket = TcpStream::connect(address).await.expect("a connection");
    let mut response = Vec::new();
    // A server may reset the connection when it has read enough to refuse the request.
    let _ = with_deadline("a request", socket.write_all(request)).await;
    let _ = with_deadline("the end of a connection", socket.read_to_end(&mut response)).await;
    response
}

/// The status and the body of an HTTP request such as `GET /health`.
pub(super) async fn http_request(address: &str, request: &str, body: &str) -> (u16, String) {
    let head = format!("Host: {address}\r\nContent-Length: {}", body.len());
    let request = format!("{request} HTTP/1.0\r\n{head}\r\n\r\n{body}");
    let response =
        String::from_utf8(exchange_bytes(address, request.as_bytes()).await).expect("text");
    let (head, body) = response.split_once("\r\n\r\n").expect("a response");
    (head.split(' ').nth(1).and_then(|code| code.parse().ok()).expect("a status"), body.into())
}

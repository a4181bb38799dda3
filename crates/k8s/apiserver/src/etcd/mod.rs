//! The API server's storage backend (`storage/storagebackend`): a client for each etcd cluster,
//! encryption at rest, and leases for keys with a TTL.

mod client;
mod compact;
mod watch;

use std::cell::Cell;
use std::rc::Rc;

use apimachinery::status::Status;
use bytes::Bytes;
use golang::klog;
use posix::Kernel;
use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::{
    LeaseGrantRequest, LeaseGrantResponse, RangeRequest, RangeResponse, RequestOp, TxnRequest,
    TxnResponse,
};
use proto::{Code, method};
use world_view::kubernetes::WriteView;

pub(crate) use client::Client;
pub(crate) use compact::{run as compact, watch_compactions as follow_compactions};
pub(crate) use watch::{Watch, WatchError};

use crate::audit::Audit;
use crate::encryption::Encryption;
use crate::log::Log;
use crate::metrics::RequestMetrics;
use crate::report::RevisionHistory;

pub(crate) struct Etcd {
    pub(crate) kernel: Rc<dyn Kernel>,
    main: Client,
    pub(crate) settings: Settings,
    pub(crate) audit: Rc<Audit>,
    pub(crate) requests: RequestMetrics,
    pub(crate) revisions: RevisionHistory,
    /// Whether every endpoint that has answered supports progress requests.
    has_progress: Cell<Option<bool>>,
    event_lease: Cell<Option<SharedLease>>,
}

/// The etcd settings from the command line.
pub(crate) struct Settings {
    /// The prefix of all keys: `/registry`.
    pub(crate) prefix: String,
    pub(crate) log: Log,
    /// Encryption at rest.
    pub(crate) encryption: Encryption,
    /// Store all kinds as JSON instead of protobuf.
    pub(crate) stores_json: bool,
    /// Lists come from the watch cache.
    pub(crate) has_cache: bool,
    /// Separate clients by key prefix (`--etcd-servers-overrides`).
    pub(crate) overrides: Vec<(String, Rc<Client>)>,
    /// The timeouts of the health and readiness checks.
    pub(crate) health_us: u64,
    pub(crate) ready_us: u64,
    /// How long events stay.
    pub(crate) event_ttl_s: i64,
    /// How long one lease is reused for new events.
    pub(crate) lease_reuse_s: i64,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            prefix: "/registry".into(),
            log: Log::default(),
            encryption: Encryption::default(),
            stores_json: false,
            has_cache: true,
            overrides: Vec::new(),
            health_us: 2_000_000,
            ready_us: 2_000_000,
            event_ttl_s: 3_600,
            lease_reuse_s: 60,
        }
    }
}

/// An etcd lease shared by many events, since one lease per event would be expensive.
#[derive(Clone, Copy)]
struct SharedLease {
    id: i64,
    until_us: u64,
    keys: u32,
}

const LEASE_KEYS_MAX: u32 = 1_000;

/// Why an etcd request failed.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Failure {
    /// etcd returned an error.
    Status(proto::Status),
    /// No endpoint answered in time.
    TimedOut,
}

impl Failure {
    /// The error as the API server returns it to its client.
    pub(crate) fn to_status(&self) -> Status {
        match self {
            Failure::Status(status) => Status::new(500, "", status.message.clone()),
            Failure::TimedOut => Status::new(
                504,
                "Timeout",
                "Timeout: request did not complete within requested timeout - context deadline exceeded",
            ),
        }
    }
}

impl Etcd {
    pub(crate) fn new(kernel: Rc<dyn Kernel>, main: Client, settings: Settings) -> Etcd {
        let audit = Audit::for_machine(&*kernel);
        let (requests, revisions, has_progress, event_lease) = Default::default();
        Etcd { kernel, main, settings, audit, requests, revisions, has_progress, event_lease }
    }

    /// Whether watches can be asked for their progress. If not, consistent lists go to etcd.
    pub(crate) fn supports_progress(&self) -> bool {
        self.has_progress.get() == Some(true)
    }

    /// Asks every endpoint for its version until it answers (`storage/feature`).
    pub(crate) async fn check_features(&self) {
        let mut left: Vec<_> = self.clients().flat_map(Client::endpoints).collect();
        let mut pause_us = 1_000_000;
        while !left.is_empty() {
            for endpoint in std::mem::take(&mut left) {
                let Some(status) = endpoint.status(&self.kernel).await else {
                    left.push(endpoint);
                    continue;
                };
                let is_supported = supports_progress_requests(&status.version);
                self.has_progress.set(Some(is_supported && self.has_progress.get() != Some(false)));
                if !is_supported {
                    let text = format!(
                        "RequestWatchProgress feature is not supported by \"{}\" endpoint",
                        endpoint.url
                    );
                    self.settings
                        .log
                        .write_line('I', "feature_support_checker.go:169", &text)
                        .await;
                }
            }
            self.kernel.sleep_us(pause_us).await;
            pause_us = (pause_us * 2).min(60_000_000);
        }
    }

    /// The last compaction by an API server in the cluster that holds a key. The server does not
    /// notice `etcdctl compact`.
    pub(crate) fn compacted_revision(&self, key: &str) -> i64 {
        self.client_for_key(key.as_bytes()).compacted.get()
    }

    /// The current revision of the cluster that holds a key.
    pub(crate) async fn revision(&self, key: &str) -> Result<i64, Failure> {
        let request = RangeRequest { key: key.to_string().into(), ..RangeRequest::default() };
        Ok(self.range(&request).await?.header.map_or(0, |header| header.revision))
    }

    pub(crate) fn encryption(&self) -> &Encryption {
        &self.settings.encryption
    }

    /// The client for the cluster that holds a key.
    pub(crate) fn client_for_key(&self, key: &[u8]) -> &Client {
        let own =
            self.settings.overrides.iter().find(|(prefix, _)| key.starts_with(prefix.as_bytes()));
        own.map_or(&self.main, |(_, client)| client)
    }

    /// All distinct clients.
    pub(crate) fn clients(&self) -> impl Iterator<Item = &Client> {
        let others = self.settings.overrides.iter().map(|(_, client)| client);
        let is_first = |(at, client): &(usize, &Rc<Client>)| {
            !self.settings.overrides[..*at].iter().any(|(_, earlier)| Rc::ptr_eq(earlier, client))
        };
        let others = others.enumerate().filter(is_first).map(|(_, client)| &**client);
        std::iter::once(&self.main).chain(others)
    }

    pub(crate) async fn range(&self, request: &RangeRequest) -> Result<RangeResponse, Failure> {
        let sent_us = self.kernel.now_us();
        let client = self.client_for_key(&request.key);
        let known = self.revisions.latest();
        let answer: Result<RangeResponse, _> = client.call(method::kv::RANGE, request).await;
        if let Ok(RangeResponse { header: Some(header), .. }) = &answer
            && std::ptr::eq(client, &self.main)
            && !request.serializable
        {
            let connections = client.connection_count();
            let now_us = self.kernel.now_us();
            self.revisions.record(known, header.revision, connections, now_us);
        }
        let operation = if request.range_end.is_empty() { "get" } else { "list" };
        self.record_request(operation, &request.key, sent_us, answer.is_ok());
        self.log_error(&answer).await;
        answer
    }

    fn record_request(&self, operation: &'static str, key: &[u8], sent_us: u64, is_ok: bool) {
        if let Some(key) = key.strip_prefix(self.settings.prefix.as_bytes()) {
            let took_us = self.kernel.now_us() - sent_us;
            self.requests.record(operation, &String::from_utf8_lossy(key), took_us, is_ok);
        }
    }

    /// Logs etcd errors that occur while serving a request (`responsewriters/status.go`).
    async fn log_error<A>(&self, answer: &Result<A, Failure>) {
        // A compacted revision is handled separately.
        if let Err(Failure::Status(status)) = answer
            && status.message.starts_with("etcdserver: ")
            && status.code != Code::OutOfRange
            && self.audit.is_serving()
        {
            let why = &status.message;
            let why = format!(
                "apiserver received an error that is not an metav1.Status: rpctypes.EtcdError{{code:{:#x}, \
                 desc:{why:?}}}: {why}",
                status.code as u32
            );
            let why = klog::format_key_value("err", &why);
            let logger = klog::format_key_value("logger", "UnhandledError");
            let text = format!("\"Unhandled Error\"{why}{logger}");
            self.settings.log.write_line('E', "status.go:71", &text).await;
        }
    }

    /// Checks that etcd answers a read within the timeout.
    pub(crate) async fn probe(&self, key: &str, timeout_us: u64) -> Result<(), String> {
        let request = RangeRequest { key: key.to_string().into(), ..RangeRequest::default() };
        let until_us = self.kernel.now_us() + timeout_us;
        let call =
            self.client_for_key(&request.key).call::<RangeResponse>(method::kv::RANGE, &request);
        match with_deadline(&self.kernel, until_us, call).await {
            Some(Ok(_)) => Ok(()),
            Some(Err(Failure::Status(status))) => Err(status.message),
            Some(Err(Failure::TimedOut)) | None => Err("context deadline exceeded".into()),
        }
    }

    /// A transaction about one key.
    pub(crate) async fn txn(&self, request: &TxnRequest) -> Result<TxnResponse, Failure> {
        let key = request.compare.first().map_or(&[][..], |compare| &compare.key);
        let operation = match request.success.first().and_then(|it| it.request.as_ref()) {
            Some(Request::RequestDeleteRange(_)) => "delete",
            // Only a create does not read the value that made it fail.
            _ if request.failure.is_empty() => "create",
            _ => "update",
        };
        let sent_us = self.kernel.now_us();
        let answer = self.txn_with_client(self.client_for_key(key), request).await;
        self.record_request(operation, key, sent_us, answer.is_ok());
        answer
    }

    async fn txn_with_client(
        &self,
        client: &Client,
        request: &TxnRequest,
    ) -> Result<TxnResponse, Failure> {
        let sent_us = self.kernel.now_us();
        let answer = client.call(method::kv::TXN, request).await;
        self.log_error(&answer).await;
        let answer = answer?;
        self.audit.record_txn(
            &self.settings.prefix,
            request,
            &answer,
            sent_us,
            self.kernel.now_us(),
        );
        Ok(answer)
    }

    /// Records a write seen by a watch.
    pub(crate) fn record_watched_write(&self, write: WriteView, value: Bytes) {
        self.audit.record_watched_write(&self.settings.prefix, write, value);
    }

    /// Grants a lease in the cluster that holds `key`.
    pub(crate) async fn grant_lease(&self, key: &str, ttl_s: i64) -> Result<i64, Failure> {
        let request = LeaseGrantRequest { ttl: ttl_s, id: 0 };
        let client = self.client_for_key(key.as_bytes());
        let granted = client.call(method::lease::LEASE_GRANT, &request).await;
        self.log_error(&granted).await;
        granted.map(|granted: LeaseGrantResponse| granted.id)
    }

    /// The lease for one more event, which is to be written at that key.
    pub(crate) async fn event_lease(&self, key: &str) -> Result<i64, Failure> {
        let now_us = self.kernel.now_us();
        let fits = |lease: &SharedLease| lease.until_us > now_us && lease.keys < LEASE_KEYS_MAX;
        let lease = match self.event_lease.get().filter(fits) {
            Some(lease) => SharedLease { keys: lease.keys + 1, ..lease },
            None => {
                // Extend the TTL so that the last event on this lease also gets its full lifetime.
                let ttl_s = self.settings.event_ttl_s;
                let reuse_s = self.settings.lease_reuse_s.min(ttl_s / 20);
                let id = self.grant_lease(key, ttl_s + reuse_s).await?;
                let reuse_us = u64::try_from(reuse_s).unwrap_or(0) * 1_000_000;
                SharedLease { id, until_us: now_us + reuse_us, keys: 1 }
            }
        };
        self.event_lease.set(Some(lease));
        Ok(lease.id)
    }
}

/// Older releases can report progress before they have sent all events.
fn supports_progress_requests(version: &str) -> bool {
    let numbers: Vec<u32> = version.split(['.', '-']).map_while(|it| it.parse().ok()).collect();
    numbers >= vec![3, 5, 13] || numbers.starts_with(&[3, 4]) && numbers >= vec![3, 4, 31]
}

/// Runs `work` with a deadline; `None` on timeout.
pub(crate) async fn with_deadline<T>(
    kernel: &Rc<dyn Kernel>,
    until_us: u64,
    work: impl Future<Output = T>,
) -> Option<T> {
    let mut work = std::pin::pin!(work);
    let mut timer = kernel.clock().sleep_until_us(until_us);
    std::future::poll_fn(|cx| {
        if let std::task::Poll::Ready(answer) = work.as_mut().poll(cx) {
            return std::task::Poll::Ready(Some(answer));
        }
        std::pin::Pin::new(&mut timer).poll(cx).map(|()| None)
    })
    .await
}

/// The end of the keys that begin with `prefix`.
pub(crate) fn prefix_end(prefix: &str) -> Bytes {
    let mut end = prefix.as_bytes().to_vec();
    while let Some(last) = end.pop() {
        if last < 0xff {
            end.push(last + 1);
            return end.into();
        }
    }
    Bytes::from_static(&[0])
}

pub(crate) fn to_request_op(request: Request) -> RequestOp {
    RequestOp { request: Some(request) }
}

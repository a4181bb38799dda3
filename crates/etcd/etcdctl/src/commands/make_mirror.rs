//! `etcdctl make-mirror DESTINATION`: puts all keys into another cluster and then every change, one
//! transaction for a revision, until it is ended or fails.

use proto::Release;
use std::cell::Cell;

use bytes::Bytes;
use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::{
    DeleteRangeRequest, PutRequest, PutResponse, RequestOp, TxnRequest, TxnResponse,
};
use proto::mvccpb::Event;
use proto::mvccpb::event::EventType;
use proto::{error, method};

use crate::client::{
    Client, ClientError, Config, Credentials, Deadline, MAX_SEND_BYTES, Retry, Syncer, WatchId,
    Watcher,
};
use crate::exit::Exit;
use crate::process::Invocation;
use crate::task;
use golang::strings::decode_lossless;

/// The interval at which the number of copied keys is printed.
const REPORT_INTERVAL_US: u64 = 30_000_000;

pub(super) async fn run(mut invocation: Invocation<'_>) -> Result<(), Exit> {
    let to = invocation.expect_one_arg("make-mirror takes one destination argument")?.to_string();
    let config = destination_config(&invocation, to).await?;
    let to = Client::new(invocation.system, config).await?;
    let (client, _) = invocation.client_and_printer().await?;
    let mirror = Mirror::new(&invocation, to)?;
    let reporting = mirror.report_progress(&invocation);
    let copying = mirror.copy(&client, invocation.flags.int("rev"));
    task::with_background(&client.changes, Box::pin(reporting), Box::pin(copying))
        .await
        .map_err(Exit::error)?;
    // If the watch ends without an error, the real tool prints Go's nil error.
    Err(Exit::error("<nil>"))
}

/// The destination's client configuration, from the `--dest-` flags.
async fn destination_config(invocation: &Invocation<'_>, endpoint: String) -> Result<Config, Exit> {
    let flags = &invocation.flags;
    Ok(Config {
        endpoints: vec![endpoint],
        tls: invocation.load_tls("dest-")?,
        dial_timeout_ns: flags.duration_ns("dial-timeout"),
        keep_alive: invocation.keep_alive(),
        login: destination_credentials(invocation).await?,
        token: None,
        has_logger: false,
        max_send_bytes: MAX_SEND_BYTES,
        max_receive_bytes: usize::MAX,
    })
}

async fn destination_credentials(invocation: &Invocation<'_>) -> Result<Option<Credentials>, Exit> {
    let user = invocation.flags.text("dest-user");
    let password = invocation.flags.text("dest-password");
    let (name, password) = match user.split_once(':') {
        _ if user.is_empty() => return Ok(None),
        _ if !password.is_empty() => (user, password.to_string()),
        Some((name, password)) => (name, password.to_string()),
        None => (user, invocation.prompt("Destination Password: ").await),
    };
    let given = !name.is_empty() && !password.is_empty();
    Ok(given.then(|| Credentials { name: name.to_string(), password }))
}

/// The destination, key prefixes and progress of a mirror.
struct Mirror<'a> {
    destination: Client<'a>,
    prefix: Vec<u8>,
    destination_prefix: Vec<u8>,
    max_ops: usize,
    release: Release,
    /// Keys and changes so far.
    copied: Cell<u64>,
}

impl<'a> Mirror<'a> {
    fn new(invocation: &Invocation<'_>, destination: Client<'a>) -> Result<Self, Exit> {
        let flags = &invocation.flags;
        let prefix = decode_lossless(flags.text("prefix"));
        let destination_prefix = match (flags.text("dest-prefix"), flags.bool("no-dest-prefix")) {
            ("", false) => prefix.clone(),
            ("", true) => Vec::new(),
            (destination_prefix, false) => decode_lossless(destination_prefix),
            _ => {
                let both = "`--dest-prefix` and `--no-dest-prefix`";
                let line = format!("{both} cannot be set at the same time, choose one");
                return Err(Exit::bad_args(line));
            }
        };
        // Releases without the flag get 0, which never splits a transaction.
        let max_ops = usize::try_from(flags.int("max-txn-ops")).unwrap_or(0);
        let release = invocation.system.release();
        Ok(Mirror {
            destination,
            prefix,
            destination_prefix,
            max_ops,
            release,
            copied: Cell::new(0),
        })
    }

    async fn report_progress(&self, invocation: &Invocation<'_>) {
        loop {
            invocation.system.sleep_us(REPORT_INTERVAL_US).await;
            invocation.print(format!("{}\n", self.copied.get()));
        }
    }

    /// Copies until an error occurs. With a start revision, the initial copy is skipped.
    async fn copy(&self, client: &Client<'_>, from_revision: i64) -> Result<(), ClientError> {
        let revision = from_revision.saturating_sub(1).max(0);
        let mut syncer =
            Syncer::new(client, Bytes::from(self.prefix.clone()), revision, self.release).await?;
        while revision == 0
            && let Some(page) = syncer.next_base_page().await?
        {
            for kv in page.kvs {
                let put = self.put_request(&kv.key, kv.value);
                let method = method::kv::PUT;
                let retry = Retry::Never;
                let _: PutResponse =
                    self.destination.call(Deadline::NEVER, method, &put, retry).await?;
                self.copied.set(self.copied.get() + 1);
            }
        }
        let watcher = Watcher::new(client, false);
        let watch = watcher.watch(syncer.updates_request());
        let following = self.mirror_updates(&watcher, watch);
        task::with_background(&client.changes, Box::pin(watcher.drive()), Box::pin(following)).await
    }

    async fn mirror_updates(
        &self,
        watcher: &Watcher<'_, '_>,
        watch: WatchId,
    ) -> Result<(), ClientError> {
        while let Some(watched) = watcher.next(watch).await {
            if watched.compact_revision != 0 {
                return Err(ClientError::Status(error::compacted()));
            }
            let mut ops = Vec::new();
            let mut last_revision = 0;
            for event in watched.events.into_iter().flatten() {
                let revision = event.kv.as_ref().map_or(0, |kv| kv.mod_revision);
                let is_next = last_revision != 0 && revision > last_revision;
                if is_next || (!ops.is_empty() && ops.len() == self.max_ops) {
                    self.commit(std::mem::take(&mut ops)).await?;
                }
                last_revision = revision;
                ops.push(self.event_to_op(event));
                self.copied.set(self.copied.get() + 1);
            }
            if !ops.is_empty() {
                self.commit(ops).await?;
            }
        }
        Ok(())
    }

    async fn commit(&self, success: Vec<RequestOp>) -> Result<(), ClientError> {
        let txn = TxnRequest { success, ..TxnRequest::default() };
        let method = method::kv::TXN;
        let retry = Retry::Never;
        let _: TxnResponse = self.destination.call(Deadline::NEVER, method, &txn, retry).await?;
        Ok(())
    }

    fn event_to_op(&self, event: Event) -> RequestOp {
        let deleted = event.r#type() == EventType::Delete;
        let kv = event.kv.unwrap_or_default();
        let request = if deleted {
            let key = self.destination_key(&kv.key);
            Request::RequestDeleteRange(DeleteRangeRequest { key, ..Default::default() })
        } else {
            Request::RequestPut(self.put_request(&kv.key, kv.value))
        };
        RequestOp { request: Some(request) }
    }

    /// Leases are not mirrored.
    fn put_request(&self, key: &[u8], value: Bytes) -> PutRequest {
        PutRequest { key: self.destination_key(key), value, ..PutRequest::default() }
    }

    /// The key's name at the destination. Every key starts with the requested prefix.
    fn destination_key(&self, key: &[u8]) -> Bytes {
        let rest = key.strip_prefix(&self.prefix[..]).unwrap_or(key);
        Bytes::from([&self.destination_prefix[..], rest].concat())
    }
}

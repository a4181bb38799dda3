//! The lab's benchmark loads, sent over gRPC to a cluster of processes.
//!
//! Each request in flight is a separate task that waits for its response before sending the next,
//! like an independent client. The tasks run on one thread and share twelve connections, spread over
//! the members.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use frame::LoadKind;
use lab::{LOAD_KEYS, LOAD_VALUE_BYTES, LOAD_WATCHERS, load_request, load_watch};
use prost::Message;
use proto::etcdserverpb::WatchResponse;
use proto::{Metadata, Status, method};
use tokio::task::JoinSet;

use crate::{Connection, RealCluster, Receiver, Sender};

const CONNECTIONS: usize = 12;
const WARM_UP: Duration = Duration::from_millis(500);

/// The result of one run of a load.
#[derive(Clone, Copy, Debug)]
pub struct Measurement {
    /// Requests, or events for the load of watchers.
    pub per_second: f64,
    /// The 99th percentile of the requests' latency.
    pub p99: Duration,
    /// The CPU time of all members together for one request or event.
    pub cpu: Duration,
}

/// Runs a load with this many requests in flight. Must be called inside a tokio `LocalSet`.
///
/// # Errors
/// The status of the first request that fails.
pub async fn measure(
    cluster: &RealCluster,
    kind: LoadKind,
    in_flight: u32,
    duration: Duration,
) -> Result<Measurement, Status> {
    let mut connections = Vec::new();
    for endpoint in cluster.endpoints().iter().cycle().take(CONNECTIONS) {
        connections.push(Connection::open(endpoint).await?);
    }
    let load = Rc::new(Load {
        kind,
        connections,
        value: vec![b'v'; LOAD_VALUE_BYTES].into(),
        next: Cell::default(),
        done: Cell::default(),
        latencies: RefCell::default(),
    });
    if kind != LoadKind::Put {
        load.preload_keys().await?;
    }
    let mut tasks = JoinSet::new();
    if kind == LoadKind::Watch {
        for connection in &load.connections {
            let (sender, receiver) = create_watchers(connection).await?;
            tasks.spawn_local(load.clone().count_events(sender, receiver));
        }
    }
    for number in 0..in_flight {
        tasks.spawn_local(load.clone().run_client(number as usize));
    }
    tokio::time::sleep(WARM_UP).await;
    load.latencies.take();
    let started = Instant::now();
    let before = load.done.get();
    let cpu_before = cluster.cpu_time();
    if let Ok(Some(Ok(Err(status)))) = tokio::time::timeout(duration, tasks.join_next()).await {
        return Err(status);
    }
    let count = (load.done.get() - before) as f64;
    let mut latencies = load.latencies.take();
    let per_second = count / started.elapsed().as_secs_f64();
    let cpu = cluster.cpu_time().saturating_sub(cpu_before).div_f64(count.max(1.0));
    latencies.sort_unstable();
    let p99 = latencies.get(latencies.len() * 99 / 100).copied().unwrap_or(duration);
    Ok(Measurement { per_second, p99, cpu })
}

struct Load {
    kind: LoadKind,
    connections: Vec<Connection>,
    value: Bytes,
    next: Cell<u64>,
    done: Cell<u64>,
    latencies: RefCell<Vec<Duration>>,
}

impl Load {
    async fn preload_keys(&self) -> Result<(), Status> {
        for number in 0..LOAD_KEYS {
            let (method, put) = load_request(LoadKind::Put, number, &self.value);
            self.connections[0].call(method, &Metadata::default(), &put).await?;
        }
        Ok(())
    }

    /// One closed-loop client.
    async fn run_client(self: Rc<Self>, number: usize) -> Result<(), Status> {
        let connection = &self.connections[number % CONNECTIONS];
        loop {
            let number = self.next.replace(self.next.get() + 1);
            let (method, request) = load_request(self.kind, number, &self.value);
            let sent = Instant::now();
            connection.call(method, &Metadata::default(), &request).await?;
            self.latencies.borrow_mut().push(sent.elapsed());
            self.done.set(self.done.get() + u64::from(self.kind != LoadKind::Watch));
        }
    }

    /// Counts a stream's events. The sender is kept so that the stream stays open.
    async fn count_events(
        self: Rc<Self>,
        _sender: Sender,
        mut receiver: Receiver,
    ) -> Result<(), Status> {
        loop {
            let events = next_watch_response(&mut receiver).await?.events.len();
            self.done.set(self.done.get() + events as u64);
        }
    }
}

/// A connection's share of the watchers, on one stream, all created.
async fn create_watchers(connection: &Connection) -> Result<(Sender, Receiver), Status> {
    let opened = connection.open_stream(method::watch::WATCH, &Metadata::default()).await?;
    let (mut sender, mut receiver) = opened;
    for _ in 0..LOAD_WATCHERS.div_ceil(CONNECTIONS as u64) {
        sender.send(&load_watch())?;
        while !next_watch_response(&mut receiver).await?.created {}
    }
    Ok((sender, receiver))
}

async fn next_watch_response(receiver: &mut Receiver) -> Result<WatchResponse, Status> {
    let message = receiver.next().await?;
    let message = message.ok_or_else(|| Status::new(proto::Code::Unavailable, "it ended"))?;
    WatchResponse::decode(message)
        .map_err(|error| Status::new(proto::Code::Internal, error.to_string()))
}

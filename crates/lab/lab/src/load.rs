//! A closed-loop load: a host with a fixed number of clients, each of which sends a request to one
//! member, waits for the response and repeats. [`LoadKind`] selects the request. Crate `real-etcd`
//! puts the same load on real etcd.
//!
//! Clients keep their endpoint, as they do against real etcd. With round-robin requests every
//! window would have work for all members, which would slow reads down.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use cluster::{Actor, HostInput, HostOutput};
use frame::LoadKind;
use prost::Message;
use proto::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{
    Compare, PutRequest, RangeRequest, RequestOp, TxnRequest, WatchCreateRequest, WatchRequest,
    WatchResponse,
};
use proto::{Metadata, method};

use crate::Micros;

/// Value size of the published etcd benchmarks.
pub const VALUE_BYTES: usize = 256;
/// Keys that the load reads and writes.
pub const KEYS: u64 = 1000;
/// How long a refused or failed request waits before the next.
const BACK_OFF_US: Micros = 100_000;
/// Watchers of [`LoadKind::Watch`], all of one key, and the streams that they share.
pub const WATCHERS: u64 = 1000;
const WATCH_STREAMS: u64 = 12;

/// Most callers use a load of puts.
pub type PutLoad = Load;

pub struct Load {
    kind: LoadKind,
    endpoints: Vec<String>,
    /// The endpoint of each client. After a failure the client moves to the next one.
    clients: Vec<usize>,
    /// Clients without an open call.
    idle: VecDeque<usize>,
    /// Calls that are open, and the client of each.
    open: BTreeMap<u64, usize>,
    next_call: u64,
    acknowledged: u64,
    failed: u64,
    /// Setup responses still needed before measuring starts: puts of the keys to read, or watch
    /// creations.
    setup_pending: u64,
    events: u64,
    retry_us: Option<Micros>,
    stopped: bool,
    value: Bytes,
}

impl Load {
    /// Keeps `in_flight` puts open, by as many clients spread over `endpoints` (`host:port`).
    pub fn new(endpoints: Vec<String>, in_flight: u32) -> Self {
        Load::of(LoadKind::Put, endpoints, in_flight)
    }

    /// The same with other requests. Before those that read, each key is put once.
    pub fn of(kind: LoadKind, endpoints: Vec<String>, in_flight: u32) -> Self {
        assert!(!endpoints.is_empty(), "a load needs an endpoint");
        let setup_pending = match kind {
            LoadKind::Put => 0,
            LoadKind::Get | LoadKind::SerializableGet | LoadKind::Txn => KEYS,
            LoadKind::Watch => WATCHERS,
        };
        let clients = in_flight as usize;
        Load {
            kind,
            clients: (0..clients).map(|client| client % endpoints.len()).collect(),
            idle: (0..clients).collect(),
            endpoints,
            open: BTreeMap::new(),
            next_call: 0,
            acknowledged: 0,
            failed: 0,
            setup_pending,
            events: 0,
            retry_us: None,
            stopped: false,
            value: Bytes::from(vec![b'v'; VALUE_BYTES]),
        }
    }

    /// Whether setup is complete and requests are being counted.
    pub fn is_ready(&self) -> bool {
        self.setup_pending == 0
    }

    /// Requests acknowledged since it is ready; for watches, the events that watchers got.
    pub fn acknowledged(&self) -> u64 {
        if self.kind == LoadKind::Watch { self.events } else { self.acknowledged }
    }

    pub fn failed(&self) -> u64 {
        self.failed
    }

    /// No new requests; those in flight end by themselves.
    pub fn stop(&mut self) {
        self.stopped = true;
    }

    fn send_requests(&mut self, out: &mut Vec<HostOutput>) {
        if self.kind == LoadKind::Watch && self.next_call < WATCH_STREAMS {
            self.open_watches(out);
        }
        // Do not write the key before all watchers exist.
        if self.kind == LoadKind::Watch && self.setup_pending > 0 {
            return;
        }
        while !self.stopped
            && let Some(client) = self.idle.pop_front()
        {
            self.next_call += 1;
            let call = self.next_call;
            self.open.insert(call, client);
            let (method, request) = self.build_request(call);
            out.push(HostOutput::Call {
                call,
                address: self.endpoints[self.clients[client]].clone(),
                method: method.to_string(),
                metadata: Metadata::default(),
                request: request.into(),
            });
        }
    }

    fn build_request(&self, call: u64) -> (&'static str, Vec<u8>) {
        let kind = if self.setup_pending > 0 { LoadKind::Put } else { self.kind };
        load_request(kind, call, &self.value)
    }

    fn open_watches(&mut self, out: &mut Vec<HostOutput>) {
        let create = Bytes::from(load_watch());
        for stream in 0..WATCH_STREAMS {
            self.next_call += 1;
            let call = self.next_call;
            out.push(HostOutput::Open {
                call,
                address: self.endpoints[stream as usize % self.endpoints.len()].clone(),
                method: method::watch::WATCH.to_string(),
                metadata: Metadata::default(),
            });
            for _ in (stream..WATCHERS).step_by(WATCH_STREAMS as usize) {
                out.push(HostOutput::Message { call, message: create.clone() });
            }
        }
    }

    fn handle_reply(&mut self, call: u64, is_ok: bool) {
        if let Some(client) = self.open.remove(&call) {
            self.idle.push_back(client);
            if !is_ok {
                self.clients[client] = (self.clients[client] + 1) % self.endpoints.len();
            }
        }
        if !is_ok {
            self.failed += 1;
        } else if self.setup_pending > 0 && self.kind != LoadKind::Watch {
            self.setup_pending -= 1;
        } else {
            self.acknowledged += 1;
        }
    }

    fn handle_watch_response(&mut self, message: Bytes) {
        // A member's response always decodes. If it did not, the watcher would count as missing.
        let Ok(response) = WatchResponse::decode(message) else { return };
        if response.created {
            self.setup_pending = self.setup_pending.saturating_sub(1);
        }
        self.events += response.events.len() as u64;
    }
}

/// The method and the message of a load's request number `number`.
pub fn load_request(kind: LoadKind, number: u64, value: &Bytes) -> (&'static str, Vec<u8>) {
    let key = Bytes::from(format!("load/{:04}", number % KEYS));
    let put = |key| PutRequest { key, value: value.clone(), ..PutRequest::default() };
    match kind {
        LoadKind::Put => (method::kv::PUT, put(key).encode_to_vec()),
        LoadKind::Watch => (method::kv::PUT, put(watched_key()).encode_to_vec()),
        LoadKind::Get | LoadKind::SerializableGet => {
            let serializable = kind == LoadKind::SerializableGet;
            let range = RangeRequest { key, serializable, ..RangeRequest::default() };
            (method::kv::RANGE, range.encode_to_vec())
        }
        LoadKind::Txn => {
            let exists = Compare {
                result: CompareResult::Greater as i32,
                target: CompareTarget::Version as i32,
                key: key.clone(),
                target_union: Some(TargetUnion::Version(0)),
                ..Compare::default()
            };
            let op = RequestOp { request: Some(Request::RequestPut(put(key))) };
            let txn = TxnRequest { compare: vec![exists], success: vec![op], failure: vec![] };
            (method::kv::TXN, txn.encode_to_vec())
        }
    }
}

/// The request that makes one watcher of [`LoadKind::Watch`].
pub fn load_watch() -> Vec<u8> {
    let create = WatchCreateRequest { key: watched_key(), ..WatchCreateRequest::default() };
    WatchRequest { request_union: Some(RequestUnion::CreateRequest(create)) }.encode_to_vec()
}

fn watched_key() -> Bytes {
    Bytes::from_static(b"load/watched")
}

impl Actor for Load {
    type Input = HostInput;
    type Output = HostOutput;

    fn turn(&mut self, now: Micros, inputs: Vec<HostInput>) -> Vec<HostOutput> {
        let mut out = Vec::new();
        let mut backing_off = self.retry_us.is_some_and(|retry| retry > now);
        for input in inputs {
            match input {
                HostInput::Reply { call, result } => {
                    self.handle_reply(call, result.is_ok());
                    backing_off |= result.is_err();
                }
                HostInput::Refused { call } | HostInput::ConnectionLost { call } => {
                    self.handle_reply(call, false);
                    backing_off = true;
                }
                HostInput::Message { message, .. } => self.handle_watch_response(message),
                _ => {}
            }
        }
        if backing_off {
            self.retry_us = Some(self.retry_us.filter(|r| *r > now).unwrap_or(now + BACK_OFF_US));
        } else {
            self.retry_us = None;
            self.send_requests(&mut out);
        }
        out
    }

    fn next_wake(&self) -> Option<Micros> {
        self.retry_us
    }
}

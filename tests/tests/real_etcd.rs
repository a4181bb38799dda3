//! Differential tests of the lab's member against real etcd and against a naive model.
//!
//! A request sequence generated from a seed is sent to our member and to a single-member real etcd.
//! The responses must match in every field except ids, terms and tokens, including error codes and
//! messages and the HashKV at several revisions.

mod answer;
mod model;
mod ours;
mod random_auth;
mod random_kv;
mod rng;
mod sequence;

use std::collections::BTreeMap;

use answer::{NormalisedResponse, WatchLog, differ, normalise_response};
use bytes::Bytes;
use model::Model;
use ours::LabMember;
use prost::Message;
use proto::etcdserverpb::watch_create_request::FilterType;
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{
    AuthenticateResponse, DeleteRangeRequest, DeleteRangeResponse, LeaseGrantRequest,
    LeaseGrantResponse, LeaseRevokeRequest, PutRequest, WatchCreateRequest, WatchRequest,
    WatchResponse,
};
use proto::{Metadata, Profile, Status, method};
use real_etcd::{Connection, RealCluster, Receiver, Sender, find_etcd};
use sequence::{Sequence, Step};

/// The default seeds, and the number of requests per seed.
const SEEDS: std::ops::Range<u64> = 1..4;
const REQUESTS: usize = 1_500;
/// The number of differences after which a run stops.
const DIFFERENCES_MAX: usize = 12;

/// The seeds to run. Set `ETCD_LAB_REAL_SEEDS=1..50` for a longer run.
fn seeds() -> std::ops::Range<u64> {
    let named = std::env::var("ETCD_LAB_REAL_SEEDS").ok();
    let parsed = named.as_deref().and_then(|text| {
        let (from, to) = text.split_once("..")?;
        Some(from.parse().ok()?..to.parse().ok()?)
    });
    parsed.unwrap_or(SEEDS)
}

/// A server under test: our member or real etcd.
trait Server {
    fn call(&mut self, method: &str, metadata: &Metadata, request: &[u8]) -> Result<Bytes, Status>;

    /// Opens a watch, whose responses [`Server::next_watch_response`] returns.
    fn watch(&mut self, create: &WatchCreateRequest);

    /// The next response of the watch that was opened last.
    fn next_watch_response(&mut self) -> WatchResponse;

    /// Closes that watch.
    fn close_watch(&mut self);
}

/// A real etcd, called one request at a time.
struct RealEtcd {
    runtime: tokio::runtime::Runtime,
    connection: Connection,
    /// The profile that matches its release.
    profile: Profile,
    watch: Option<(Sender, Receiver)>,
    _cluster: RealCluster,
}

impl RealEtcd {
    fn start() -> RealEtcd {
        let program = find_etcd().expect("etcd is installed");
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .expect("a runtime without threads");
        // At the default cost, bcrypt would dominate the run time.
        let flags = ["--bcrypt-cost", "4"];
        let cluster =
            runtime.block_on(RealCluster::start(&program, 1, &flags)).expect("etcd starts");
        let minor = cluster.version().rsplit_once('.').map_or("", |(minor, _)| minor);
        let profile = Profile::parse(minor).expect("a release from 3.3 to 3.7");
        let connection = runtime
            .block_on(Connection::open(&cluster.endpoints()[0]))
            .expect("a member that answered a moment ago");
        RealEtcd { runtime, connection, profile, watch: None, _cluster: cluster }
    }
}

impl Server for RealEtcd {
    fn call(&mut self, method: &str, metadata: &Metadata, request: &[u8]) -> Result<Bytes, Status> {
        self.runtime.block_on(self.connection.call(method, metadata, request))
    }

    fn watch(&mut self, create: &WatchCreateRequest) {
        let opened = async {
            let plain = Metadata::default();
            let (mut sender, receiver) =
                self.connection.open_stream(method::watch::WATCH, &plain).await?;
            sender.send(&encode_watch_create(create))?;
            Ok::<_, Status>((sender, receiver))
        };
        self.watch = Some(self.runtime.block_on(opened).expect("a stream"));
    }

    fn next_watch_response(&mut self) -> WatchResponse {
        let (_, receiver) = self.watch.as_mut().expect("a watch was opened");
        let next = async { tokio::time::timeout(TIMEOUT, receiver.next()).await };
        let message = self.runtime.block_on(next);
        let message = message.unwrap_or_else(|_| panic!("the real watch is silent"));
        let message = message.expect("no error").expect("no end");
        WatchResponse::decode(message).expect("a watch's response")
    }

    fn close_watch(&mut self) {
        if let Some((mut sender, _)) = self.watch.take() {
            sender.cancel();
        }
    }
}

/// Timeout for a watch response.
const TIMEOUT: std::time::Duration = std::time::Duration::from_secs(10);

/// The message that creates a watch.
fn encode_watch_create(create: &WatchCreateRequest) -> Vec<u8> {
    let request_union = Some(RequestUnion::CreateRequest(create.clone()));
    WatchRequest { request_union }.encode_to_vec()
}

/// A server and the auth tokens that it has issued.
struct Client<S> {
    server: S,
    tokens: BTreeMap<String, String>,
}

impl<S: Server> Client<S> {
    fn new(server: S) -> Self {
        Client { server, tokens: BTreeMap::new() }
    }

    fn run(&mut self, step: &Step) -> NormalisedResponse {
        if step.method == method::watch::WATCH {
            let create = WatchCreateRequest::decode(&step.request[..]).expect("our own request");
            return self.watch(&create);
        }
        let token = step.user.as_ref().map(|user| match self.tokens.get(user) {
            Some(token) => token.clone(),
            None => "nobody.1".to_owned(),
        });
        let metadata = Metadata { token, ..Metadata::default() };
        let result = self.server.call(step.method, &metadata, &step.request);
        if let (method::auth::AUTHENTICATE, Some(user), Ok(body)) =
            (step.method, &step.logs_in, &result)
        {
            let response = AuthenticateResponse::decode(body.clone()).expect("a login's answer");
            self.tokens.insert(user.clone(), response.token);
        }
        if step.method == method::lease::LEASE_GRANT {
            self.revoke_auto_id_lease(step, &metadata, &result);
        }
        normalise_response(step.method, &step.request, result)
    }

    /// Opens a watch, puts and deletes its key, and collects the responses up to those two changes.
    fn watch(&mut self, create: &WatchCreateRequest) -> NormalisedResponse {
        self.server.watch(create);
        let mut seen = WatchLog::default();
        seen.add(self.server.next_watch_response());
        let key = create.key.clone();
        let put = PutRequest { key: key.clone(), ..PutRequest::default() }.encode_to_vec();
        let delete = DeleteRangeRequest { key, ..DeleteRangeRequest::default() }.encode_to_vec();
        let plain = Metadata::default();
        self.server.call(method::kv::PUT, &plain, &put).expect("nothing is in its way");
        let deleted = self.server.call(method::kv::DELETE_RANGE, &plain, &delete);
        let deleted = DeleteRangeResponse::decode(deleted.expect("nothing is in its way"));
        let revision = deleted.expect("a delete's answer").header.expect("it has one").revision;
        let nodelete = create.filters.contains(&(FilterType::Nodelete as i32));
        let last = if nodelete { revision - 1 } else { revision };
        while !seen.is_complete(last) {
            seen.add(self.server.next_watch_response());
        }
        self.server.close_watch();
        seen.into_response(revision)
    }

    /// Revokes a lease whose id the server chose, because the two servers choose different ids.
    fn revoke_auto_id_lease(
        &mut self,
        step: &Step,
        metadata: &Metadata,
        result: &Result<Bytes, Status>,
    ) {
        let requested_id = LeaseGrantRequest::decode(&step.request[..]).map_or(0, |grant| grant.id);
        let (0, Ok(body)) = (requested_id, result) else { return };
        let granted = LeaseGrantResponse::decode(body.clone()).expect("a grant's answer");
        let revoke = LeaseRevokeRequest { id: granted.id }.encode_to_vec();
        self.server
            .call(method::lease::LEASE_REVOKE, metadata, &revoke)
            .expect("it was granted just now");
    }
}

#[test]
#[ignore = "needs etcd"]
fn real_etcd_and_our_member_return_the_same_responses() {
    let mut requests = 0;
    let mut errors = 0;
    for seed in seeds() {
        let real = RealEtcd::start();
        let sorts = real.profile == Profile::V3_4;
        let (mut real, mut ours) = {
            let ours = LabMember::start(real.profile);
            (Client::new(real), Client::new(ours))
        };
        let sequence = Sequence::new(seed);
        let mut sequence = if sorts { sequence } else { sequence.sort_by_key_only() };
        let mut found = Vec::new();
        for number in 0..REQUESTS {
            let step = sequence.next();
            let theirs = real.run(&step);
            let ours = ours.run(&step);
            sequence.observe_response(&theirs);
            requests += 1;
            errors += usize::from(theirs.is_error());
            if differ(&theirs, &ours) {
                found.push(format!(
                    "seed {seed}, request {number}: {step:?}\n  real: {theirs:?}\n  ours: {ours:?}"
                ));
                // A crashed server answers no further requests.
                if found.len() == DIFFERENCES_MAX || theirs.text.contains("broken pipe") {
                    break;
                }
            }
        }
        assert!(found.is_empty(), "{} differences:\n{}", found.len(), found.join("\n"));
    }
    println!("{requests} requests, {errors} of them refused, no difference");
}

#[test]
fn the_naive_model_and_our_member_return_the_same_responses() {
    let mut requests = 0;
    let mut compared = 0;
    for seed in seeds() {
        let mut ours = Client::new(LabMember::start(Profile::V3_4));
        let mut model = Model::new();
        let mut sequence = Sequence::kv_only(seed);
        for number in 0..REQUESTS {
            let step = sequence.next();
            let ours = ours.run(&step);
            sequence.observe_response(&ours);
            requests += 1;
            let Some(expected) = model.call(step.method, &step.request) else { continue };
            let expected = normalise_response(step.method, &step.request, expected);
            compared += 1;
            assert!(
                !differ(&expected, &ours),
                "seed {seed}, request {number}: {step:?}\n model: {expected:?}\n  ours: {ours:?}"
            );
        }
    }
    println!("{requests} requests, {compared} of them judged by the model, no difference");
    assert!(compared * 10 > requests * 8, "the model judges too few");
}

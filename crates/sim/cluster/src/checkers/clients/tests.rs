//! Each client property detects its violation and reports nothing for a correct run.

use proto::etcdserverpb::{
    CompactionRequest, LeaseGrantRequest, LeaseGrantResponse, LeaseKeepAliveRequest,
    LeaseKeepAliveResponse, LeaseRevokeRequest, PutRequest, PutResponse, RangeRequest,
    RangeResponse, ResponseHeader, WatchCreateRequest, WatchRequest, WatchResponse,
    watch_request::RequestUnion,
};
use proto::mvccpb::{Event, KeyValue};
use proto::{error, method};

use super::*;
use crate::MemberIndex;

/// The client checkers with a test clock and one host.
struct Fixture {
    clients: ClientProperties,
    now: Micros,
    index: u64,
    violations: Vec<String>,
}

const SECOND_US: Micros = 1_000_000;

fn encode_message(message: &impl Message) -> Bytes {
    message.encode_to_vec().into()
}

fn header(revision: i64) -> Option<ResponseHeader> {
    Some(ResponseHeader { revision, ..ResponseHeader::default() })
}

fn key_value(value: &str, create_revision: i64, mod_revision: i64) -> KeyValue {
    let version = mod_revision - create_revision + 1;
    let key = "k".into();
    let value = value.to_owned().into();
    KeyValue { key, value, create_revision, mod_revision, version, lease: 0 }
}

impl Fixture {
    fn new() -> Self {
        Fixture::with_profile(Profile::V3_7)
    }

    fn with_profile(oldest: Profile) -> Self {
        Fixture { clients: ClientProperties::new(oldest), now: 0, index: 0, violations: Vec::new() }
    }

    fn observe(&mut self, seen: &BoundaryEvent<'_>) {
        self.now += 1000;
        let found = self.clients.observe(self.now, seen);
        self.violations.extend(found.into_iter().map(|(name, text)| format!("{name}: {text}")));
    }

    fn send_request(&mut self, call: u64, method: &str, request: &impl Message) {
        let request = encode_message(request);
        self.observe(&BoundaryEvent::Called {
            call: HostCall { host: HostId::FIRST, call },
            method,
            request: &request,
        });
    }

    fn send_response(&mut self, call: u64, response: &impl Message) {
        let result = Ok(encode_message(response));
        self.observe(&BoundaryEvent::Answered {
            call: HostCall { host: HostId::FIRST, call },
            result: &result,
        });
    }

    fn apply(&mut self, request: InternalRaftRequest) {
        self.index += 1;
        let entries = vec![AppliedEntry { data: encode_message(&request), refused: false }];
        let trace = Trace::Entries { first_index: self.index, entries };
        self.observe(&BoundaryEvent::Traced { member: MemberIndex(0), trace: &trace });
    }

    /// A correct put: requested, applied, and answered with its revision.
    fn put(&mut self, call: u64, value: &str, revision: i64) {
        let key = "k".into();
        let value = value.to_owned().into();
        let put = PutRequest { key, value, ..PutRequest::default() };
        self.send_request(call, method::kv::PUT, &put);
        self.apply(InternalRaftRequest { put: Some(put), ..InternalRaftRequest::default() });
        self.send_response(call, &PutResponse { header: header(revision), prev_kv: None });
    }

    fn get(&mut self, call: u64, serializable: bool, revision: i64, kv: KeyValue) {
        let key = "k".into();
        self.send_request(
            call,
            method::kv::RANGE,
            &RangeRequest { key, serializable, ..Default::default() },
        );
        let kvs = vec![kv];
        let response = RangeResponse { header: header(revision), kvs, more: false, count: 1 };
        self.send_response(call, &response);
    }

    fn watch(&mut self, call: u64, start_revision: i64) {
        self.observe(&BoundaryEvent::Opened {
            call: HostCall { host: HostId::FIRST, call },
            method: method::watch::WATCH,
        });
        let create =
            WatchCreateRequest { key: "k".into(), start_revision, ..WatchCreateRequest::default() };
        let request_union = Some(RequestUnion::CreateRequest(create));
        let message = encode_message(&WatchRequest { request_union });
        self.observe(&BoundaryEvent::Sent {
            call: HostCall { host: HostId::FIRST, call },
            message: &message,
        });
        let revision = self.clients.linearizable.replay().state().revision();
        let created =
            WatchResponse { header: header(revision), created: true, ..WatchResponse::default() };
        self.send_watch_response(call, &created);
    }

    fn send_watch_response(&mut self, call: u64, response: &WatchResponse) {
        let message = encode_message(response);
        self.observe(&BoundaryEvent::Received {
            call: HostCall { host: HostId::FIRST, call },
            message: &message,
        });
    }

    fn send_events(&mut self, call: u64, revision: i64, kvs: &[KeyValue]) {
        let event = |kv: &KeyValue| Event { kv: Some(kv.clone()), ..Event::default() };
        let events = kvs.iter().map(event).collect();
        let header = header(revision);
        self.send_watch_response(
            call,
            &WatchResponse { header, events, ..WatchResponse::default() },
        );
    }

    fn grant_lease(&mut self, call: u64, id: i64, ttl: i64) {
        let grant = LeaseGrantRequest { id, ttl };
        self.send_request(call, method::lease::LEASE_GRANT, &grant);
        self.apply(InternalRaftRequest { lease_grant: Some(grant), ..Default::default() });
        let header = header(self.clients.linearizable.replay().state().revision());
        self.send_response(call, &LeaseGrantResponse { header, id, ttl, error: String::new() });
    }

    /// Applies a lease revocation.
    fn revoke_lease(&mut self, id: i64) {
        let lease_revoke = Some(LeaseRevokeRequest { id });
        self.apply(InternalRaftRequest { lease_revoke, ..InternalRaftRequest::default() });
    }

    /// Names of the violated properties.
    fn violated_properties(mut self) -> Vec<String> {
        self.observe(&BoundaryEvent::Finish);
        let names = self.violations.iter().filter_map(|text| text.split(':').next());
        let mut names: Vec<String> = names.map(String::from).collect();
        names.dedup();
        names
    }
}

#[test]
fn a_correct_run_has_no_violations() {
    let mut scene = Fixture::new();
    scene.watch(1, 0);
    scene.put(2, "one", 2);
    scene.send_events(1, 2, &[key_value("one", 2, 2)]);
    scene.get(3, false, 2, key_value("one", 2, 2));
    scene.get(4, true, 2, key_value("one", 2, 2));
    scene.grant_lease(5, 7, 3);
    scene.now += 4 * SECOND_US;
    scene.revoke_lease(7);
    assert_eq!(scene.clients.counts().leases_expired, 1);
    assert_eq!(scene.violated_properties(), [""; 0]);
}

#[test]
fn a_stale_read_is_found() {
    let mut scene = Fixture::new();
    scene.put(1, "one", 2);
    scene.put(2, "two", 3);
    scene.get(3, true, 2, key_value("one", 2, 2));
    scene.get(4, false, 2, key_value("one", 2, 2));
    assert_eq!(scene.violated_properties(), ["linearizable history"]);
}

#[test]
fn a_serializable_read_of_an_unwritten_value_is_found() {
    let mut scene = Fixture::new();
    scene.put(1, "one", 2);
    scene.get(2, true, 2, key_value("never", 2, 2));
    assert_eq!(scene.violated_properties(), ["serializable reads", "linearizable history"]);
}

#[test]
fn a_put_that_was_acknowledged_and_not_applied_is_found() {
    let mut scene = Fixture::new();
    let put = PutRequest { key: "k".into(), ..PutRequest::default() };
    scene.send_request(1, method::kv::PUT, &put);
    scene.send_response(1, &PutResponse { header: header(2), prev_kv: None });
    assert_eq!(scene.violated_properties(), ["linearizable history"]);
}

#[test]
fn a_put_that_was_refused_and_applied_is_found() {
    let mut scene = Fixture::new();
    let put = PutRequest { key: "k".into(), ..PutRequest::default() };
    scene.send_request(1, method::kv::PUT, &put);
    scene.apply(InternalRaftRequest { put: Some(put), ..InternalRaftRequest::default() });
    let result = Err(error::permission_denied());
    scene.observe(&BoundaryEvent::Answered {
        call: HostCall { host: HostId::FIRST, call: 1 },
        result: &result,
    });
    assert_eq!(scene.violated_properties(), ["linearizable history"]);
}

#[test]
fn an_event_that_is_missing_or_comes_twice_is_found() {
    for twice in [false, true] {
        let mut scene = Fixture::new();
        scene.watch(9, 0);
        scene.put(1, "one", 2);
        scene.put(2, "two", 3);
        if twice {
            scene.send_events(9, 2, &[key_value("one", 2, 2)]);
            scene.send_events(9, 2, &[key_value("one", 2, 2)]);
        }
        scene.send_events(9, 3, &[key_value("two", 2, 3)]);
        assert_eq!(scene.violated_properties(), ["watch guarantees"], "twice: {twice}");
    }
}

#[test]
fn an_unrequested_watch_is_found() {
    let mut scene = Fixture::new();
    scene.watch(9, 0);
    let created = WatchResponse { header: header(1), created: true, ..WatchResponse::default() };
    scene.send_watch_response(9, &created);
    assert_eq!(scene.violated_properties(), ["watch guarantees"]);
}

/// A deletion at revision 3, a put at 4, a compaction at 3, and a watch from 3 on stream 9.
fn watch_from_compacted_deletion(profile: Profile) -> Fixture {
    let mut scene = Fixture::with_profile(profile);
    scene.put(1, "one", 2);
    let delete = proto::etcdserverpb::DeleteRangeRequest { key: "k".into(), ..Default::default() };
    scene.send_request(2, method::kv::DELETE_RANGE, &delete);
    scene.apply(InternalRaftRequest { delete_range: Some(delete), ..Default::default() });
    scene.observe(&BoundaryEvent::Lost { call: HostCall { host: HostId::FIRST, call: 2 } });
    scene.put(3, "two", 4);
    let compaction = Some(CompactionRequest { revision: 3, physical: false });
    scene.apply(InternalRaftRequest { compaction, ..InternalRaftRequest::default() });
    scene.watch(9, 3);
    scene
}

#[test]
fn a_delete_event_lost_at_the_compaction_revision_is_tolerated_only_up_to_3_5() {
    for (profile, is_excused) in [(Profile::V3_5, true), (Profile::V3_6, false)] {
        let mut scene = watch_from_compacted_deletion(profile);
        scene.send_events(9, 4, &[key_value("two", 4, 4)]);
        assert_eq!(scene.clients.counts().tombstones_lost, u64::from(is_excused));
        assert_eq!(scene.violated_properties().is_empty(), is_excused);
    }
}

#[test]
fn a_tolerated_deletion_does_not_hide_another_missing_event() {
    let mut scene = watch_from_compacted_deletion(Profile::V3_5);
    scene.put(4, "three", 5);
    scene.send_events(9, 5, &[key_value("three", 4, 5)]);
    assert_eq!(scene.violated_properties(), ["watch guarantees"]);
}

#[test]
fn a_streams_progress_may_overtake_events_only_up_to_3_5() {
    for (profile, is_excused) in [(Profile::V3_5, true), (Profile::V3_6, false)] {
        let mut scene = Fixture::with_profile(profile);
        scene.put(1, "one", 2);
        scene.watch(9, 2);
        let progress = WatchResponse { header: header(2), watch_id: -1, ..Default::default() };
        scene.send_watch_response(9, &progress);
        scene.send_events(9, 2, &[key_value("one", 2, 2)]);
        scene.send_watch_response(9, &progress);
        assert_eq!(scene.clients.counts().early_progress, u64::from(is_excused));
        assert_eq!(scene.violated_properties().is_empty(), is_excused);
    }
}

#[test]
fn a_revoke_request_excuses_only_one_early_end() {
    let mut scene = Fixture::new();
    scene.send_request(1, method::lease::LEASE_REVOKE, &LeaseRevokeRequest { id: 7 });
    scene.observe(&BoundaryEvent::Lost { call: HostCall { host: HostId::FIRST, call: 1 } });
    for call in [2, 3] {
        assert_eq!(scene.violations, [""; 0]);
        scene.grant_lease(call, 7, 3);
        scene.revoke_lease(7);
    }
    assert_eq!(scene.violated_properties(), ["lease rules"]);
}

#[test]
fn a_revoke_request_that_fails_excuses_no_early_end() {
    let result = &Err(error::permission_denied());
    let call = HostCall { host: HostId::FIRST, call: 2 };
    for failure in [BoundaryEvent::Answered { call, result }, BoundaryEvent::Refused { call }] {
        let mut scene = Fixture::new();
        scene.grant_lease(1, 7, 3);
        scene.send_request(2, method::lease::LEASE_REVOKE, &LeaseRevokeRequest { id: 7 });
        scene.revoke_lease(7);
        scene.observe(&failure);
        assert!(scene.violated_properties().contains(&"lease rules".into()));
    }
}

#[test]
fn a_lease_that_ends_too_early_or_not_at_all_is_found() {
    let mut early = Fixture::new();
    early.grant_lease(1, 7, 3);
    early.now += 2 * SECOND_US;
    early.revoke_lease(7);
    assert_eq!(early.violated_properties(), ["lease rules"]);
    let mut never = Fixture::new();
    never.grant_lease(1, 7, 3);
    never.now += 60 * SECOND_US;
    assert_eq!(never.violated_properties(), ["lease rules"]);
}

#[test]
fn a_client_may_end_a_lease_at_any_time() {
    let mut scene = Fixture::new();
    scene.grant_lease(1, 7, 3);
    scene.send_request(2, method::lease::LEASE_REVOKE, &LeaseRevokeRequest { id: 7 });
    scene.revoke_lease(7);
    scene.observe(&BoundaryEvent::Lost { call: HostCall { host: HostId::FIRST, call: 2 } });
    assert_eq!(scene.violated_properties(), [""; 0]);
}

#[test]
fn a_gap_in_the_applied_entries_is_found() {
    let mut scene = Fixture::new();
    scene.index = 1;
    scene.put(1, "one", 2);
    assert_eq!(scene.violated_properties(), ["linearizable history"]);
}

#[test]
fn a_keep_alive_must_agree_with_the_grants_and_revocations_before_it() {
    for (is_revoked, ttl, is_right) in
        [(false, 3, true), (false, 0, false), (true, 0, true), (true, 3, false)]
    {
        let mut scene = Fixture::new();
        scene.grant_lease(1, 7, 3);
        if is_revoked {
            scene.now += 4 * SECOND_US;
            scene.revoke_lease(7);
        }
        let call = HostCall { host: HostId::FIRST, call: 2 };
        scene.observe(&BoundaryEvent::Opened { call, method: method::lease::LEASE_KEEP_ALIVE });
        let message = &encode_message(&LeaseKeepAliveRequest { id: 7 });
        scene.observe(&BoundaryEvent::Sent { call, message });
        let message = &encode_message(&LeaseKeepAliveResponse { header: None, id: 7, ttl });
        scene.observe(&BoundaryEvent::Received { call, message });
        assert_eq!(scene.violated_properties().is_empty(), is_right, "{is_revoked} {ttl}");
    }
}

#[test]
fn a_deposed_leader_may_report_a_revoked_lease_even_after_its_successor_stepped_down() {
    for (last, is_right) in [(1, true), (0, false)] {
        let mut scene = Fixture::new();
        scene.grant_lease(1, 7, 3);
        scene.now += 4 * SECOND_US;
        scene.revoke_lease(7);
        for (member, role) in [(0, Role::Leader), (1, Role::Leader), (last, Role::Follower)] {
            let trace = &Trace::Role { role, term: 1, leader: 0 };
            scene.observe(&BoundaryEvent::Traced { member: MemberIndex(member), trace });
        }
        let query = proto::etcdserverpb::LeaseTimeToLiveRequest { id: 7, keys: false };
        scene.send_request(2, method::lease::LEASE_TIME_TO_LIVE, &query);
        let living = proto::etcdserverpb::LeaseTimeToLiveResponse {
            id: 7,
            ttl: 1,
            granted_ttl: 3,
            ..Default::default()
        };
        scene.send_response(2, &living);
        assert_eq!(scene.clients.counts().deposed_answers, u64::from(is_right));
        assert_eq!(scene.violated_properties().is_empty(), is_right, "{last}");
    }
}

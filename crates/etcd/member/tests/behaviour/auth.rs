//! Users, roles and permissions through the API.

use std::sync::Arc;

use member::{AuthInfo, Profile, TokenProvider};
use proto::authpb::{Permission, permission};
use proto::etcdserverpb::{
    AuthDisableRequest, AuthDisableResponse, AuthEnableRequest, AuthEnableResponse,
    AuthRoleAddRequest, AuthRoleAddResponse, AuthRoleGrantPermissionRequest,
    AuthRoleGrantPermissionResponse, AuthRoleRevokePermissionRequest,
    AuthRoleRevokePermissionResponse, AuthUserAddRequest, AuthUserAddResponse,
    AuthUserChangePasswordRequest, AuthUserChangePasswordResponse, AuthUserGrantRoleRequest,
    AuthUserGrantRoleResponse, AuthUserListRequest, AuthUserListResponse, HashKvRequest,
    HashKvResponse, LeaseGrantRequest, LeaseGrantResponse, LeaseRevokeRequest, LeaseRevokeResponse,
    LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, MemberAddRequest, MemberAddResponse,
    PutResponse, RangeResponse, StatusRequest, StatusResponse, WatchResponse,
};
use proto::http::Response;
use proto::v3lockpb::{LockRequest, LockResponse};
use proto::{Code, Metadata, Status, error, method};

use crate::support::build::{
    bytes, get, get_range, put, put_leased, status, watch_key, with_token,
};
use crate::support::http::parse_curl_args;
use crate::support::{S, TestCluster};

fn enable(lab: &mut TestCluster) -> Result<AuthEnableResponse, Status> {
    lab.call(0, method::auth::AUTH_ENABLE, &AuthEnableRequest {})
}

fn add_user(
    lab: &mut TestCluster,
    name: &str,
    password: &str,
) -> Result<AuthUserAddResponse, Status> {
    let request = AuthUserAddRequest {
        name: name.into(),
        password: password.into(),
        ..AuthUserAddRequest::default()
    };
    lab.call(0, method::auth::USER_ADD, &request)
}

fn add_role(lab: &mut TestCluster, name: &str) {
    add_role_as(lab, &Metadata::default(), 0, name);
}

fn grant_role(lab: &mut TestCluster, user: &str, role: &str) {
    let request = AuthUserGrantRoleRequest { user: user.into(), role: role.into() };
    let _: AuthUserGrantRoleResponse =
        lab.call(0, method::auth::USER_GRANT_ROLE, &request).unwrap();
}

fn grant_request(name: &str, key: &str, range_end: &str) -> AuthRoleGrantPermissionRequest {
    let perm = Permission {
        perm_type: permission::Type::Readwrite as i32,
        key: bytes(key),
        range_end: bytes(range_end),
    };
    AuthRoleGrantPermissionRequest { name: name.into(), perm: Some(perm) }
}

pub(super) fn add_role_as(lab: &mut TestCluster, caller: &Metadata, at: usize, name: &str) {
    let request = AuthRoleAddRequest { name: name.into() };
    let _: AuthRoleAddResponse = lab.call_as(caller, at, method::auth::ROLE_ADD, &request).unwrap();
}

/// Returns the tokens of root, who may do everything, and of alice, who reads and writes a to b.
pub(super) fn enable_auth(lab: &mut TestCluster) -> (Metadata, Metadata) {
    add_user(lab, "root", "r").unwrap();
    add_role(lab, "root");
    grant_role(lab, "root", "root");
    add_user(lab, "alice", "a").unwrap();
    add_role(lab, "ab");
    let _: AuthRoleGrantPermissionResponse =
        lab.call(0, method::auth::ROLE_GRANT_PERMISSION, &grant_request("ab", "a", "c")).unwrap();
    grant_role(lab, "alice", "ab");
    enable(lab).unwrap();
    (lab.log_in(0, "root", "r").unwrap(), lab.log_in(0, "alice", "a").unwrap())
}

pub(super) fn cluster_with_auth(members: usize) -> (TestCluster, Metadata, Metadata) {
    let mut lab = TestCluster::with_config(members, |config| config.client_cert_auth = true);
    let (root, alice) = enable_auth(&mut lab);
    (lab, root, alice)
}

pub(super) fn put_as(
    lab: &mut TestCluster,
    caller: &Metadata,
    at: usize,
    key: &str,
) -> Result<PutResponse, Status> {
    lab.call_as(caller, at, method::kv::PUT, &put(key, "v"))
}

#[test]
fn auth_is_enabled_once_there_is_a_root() {
    let mut lab = TestCluster::new(1);
    assert_eq!(enable(&mut lab), Err(error::root_user_not_exist()));
    add_user(&mut lab, "root", "r").unwrap();
    assert_eq!(enable(&mut lab), Err(error::root_role_not_exist()));
    add_role(&mut lab, "root");
    grant_role(&mut lab, "root", "root");
    assert_eq!(lab.log_in(0, "root", "r"), Err(error::auth_not_enabled()));
    enable(&mut lab).unwrap();
    let root = lab.log_in(0, "root", "r").unwrap();
    let again: AuthEnableResponse =
        lab.call_as(&root, 0, method::auth::AUTH_ENABLE, &AuthEnableRequest {}).unwrap();
    assert_eq!(again.header.unwrap().revision, 1);
}

#[test]
fn a_password_never_enters_the_log() {
    let mut lab = TestCluster::new(1);
    add_user(&mut lab, "alice", "open sesame").unwrap();
    lab.run_for(S);
    let is_there = |bytes: &Vec<u8>| bytes.windows(11).any(|part| part == b"open sesame");
    assert!(!lab.members[0].disk.files.values().any(is_there));
}

#[test]
fn a_request_needs_an_authorized_user() {
    let (mut lab, root, alice) = cluster_with_auth(1);
    assert_eq!(put_as(&mut lab, &Metadata::default(), 0, "a"), Err(error::user_empty()));
    let unknown_token = with_token("abcdefghijklmnop.3");
    assert_eq!(put_as(&mut lab, &unknown_token, 0, "a"), Err(error::invalid_auth_token()));
    assert_eq!(put_as(&mut lab, &alice, 0, "x"), Err(error::permission_denied()));
    put_as(&mut lab, &alice, 0, "a").unwrap();
    put_as(&mut lab, &root, 0, "x").unwrap();
    let read = |lab: &mut TestCluster, caller: &Metadata, range| {
        lab.call_as::<RangeResponse>(caller, 0, method::kv::RANGE, &range)
    };
    assert_eq!(read(&mut lab, &alice, get_range("a", "c")).unwrap().count, 1);
    assert_eq!(read(&mut lab, &alice, get_range("a", "d")), Err(error::permission_denied()));
    assert_eq!(read(&mut lab, &Metadata::default(), get("a")), Err(error::user_empty()));
    let list: Result<AuthUserListResponse, _> =
        lab.call_as(&alice, 0, method::auth::USER_LIST, &AuthUserListRequest {});
    assert_eq!(list, Err(error::permission_denied()));
}

#[test]
fn wrong_names_and_passwords_look_alike() {
    let (mut lab, ..) = cluster_with_auth(1);
    assert_eq!(lab.log_in(0, "alice", "b"), Err(error::auth_failed()));
    assert_eq!(lab.log_in(0, "bob", "a"), Err(error::auth_failed()));
}

#[test]
fn a_new_token_is_valid_on_every_member_at_once() {
    let (mut lab, _, _) = cluster_with_auth(3);
    let endpoint = lab.leader();
    let slow = lab.follower();
    let alice = lab.log_in(endpoint, "alice", "a").unwrap();
    // The other one has not applied the login yet: the call waits for it.
    put_as(&mut lab, &alice, slow, "a").unwrap();
    let alice = lab.log_in(endpoint, "alice", "a").unwrap();
    let call = lab.open_stream_as(&alice, slow, method::watch::WATCH);
    lab.send_message(call, &watch_key("a"));
    let responses: Vec<WatchResponse> = lab.receive_messages(call);
    assert!(responses[0].created && !responses[0].canceled, "{:?}", responses[0].cancel_reason);
}

#[test]
fn a_restart_forgets_every_token() {
    let (mut lab, _, alice) = cluster_with_auth(3);
    put_as(&mut lab, &alice, 2, "a").unwrap();
    lab.restart(2);
    lab.settle();
    assert_eq!(put_as(&mut lab, &alice, 2, "a"), Err(error::invalid_auth_token()));
    put_as(&mut lab, &alice, 0, "a").unwrap();
    let alice = lab.log_in(2, "alice", "a").unwrap();
    put_as(&mut lab, &alice, 2, "a").unwrap();
}

#[test]
fn a_token_lives_five_minutes_after_its_last_use() {
    let (mut lab, _, alice) = cluster_with_auth(1);
    for _ in 0..3 {
        lab.run_for(250 * S);
        put_as(&mut lab, &alice, 0, "a").unwrap();
    }
    lab.run_for(301 * S);
    assert_eq!(put_as(&mut lab, &alice, 0, "a"), Err(error::invalid_auth_token()));
}

#[test]
fn an_earlier_permission_change_in_the_log_takes_effect() {
    let (mut lab, root, alice) = cluster_with_auth(1);
    let revoke = AuthRoleRevokePermissionRequest {
        role: "ab".into(),
        key: bytes("a"),
        range_end: bytes("c"),
    };
    // Both requests pass the API's check in the same instant; the check at apply time decides.
    let first = lab.begin_call_as(&root, 0, method::auth::ROLE_REVOKE_PERMISSION, &revoke);
    let second = lab.begin_call_as(&alice, 0, method::kv::PUT, &put("a", "v"));
    lab.await_response::<AuthRoleRevokePermissionResponse>(first).unwrap();
    assert_eq!(lab.await_response::<PutResponse>(second), Err(error::auth_old_revision()));
    assert_eq!(put_as(&mut lab, &alice, 0, "a"), Err(error::permission_denied()));
}

#[test]
fn a_changed_password_ends_the_users_tokens() {
    let (mut lab, root, alice) = cluster_with_auth(1);
    let change = AuthUserChangePasswordRequest {
        name: "alice".into(),
        password: "new".into(),
        ..AuthUserChangePasswordRequest::default()
    };
    let _: AuthUserChangePasswordResponse =
        lab.call_as(&root, 0, method::auth::USER_CHANGE_PASSWORD, &change).unwrap();
    assert_eq!(put_as(&mut lab, &alice, 0, "a"), Err(error::invalid_auth_token()));
    assert_eq!(lab.log_in(0, "alice", "a"), Err(error::auth_failed()));
    let alice = lab.log_in(0, "alice", "new").unwrap();
    put_as(&mut lab, &alice, 0, "a").unwrap();
}

#[test]
fn a_certificate_authenticates_its_common_name() {
    let (mut lab, ..) = cluster_with_auth(1);
    let certified = |name: &str| Metadata { common_name: Some(name.into()), ..Metadata::default() };
    put_as(&mut lab, &certified("alice"), 0, "a").unwrap();
    assert_eq!(put_as(&mut lab, &certified("alice"), 0, "x"), Err(error::permission_denied()));
    // A token takes precedence over a certificate.
    let both = Metadata { token: Some("no.1".into()), ..certified("root") };
    assert_eq!(put_as(&mut lab, &both, 0, "x"), Err(error::invalid_auth_token()));
    lab.members[0].config.client_cert_auth = false;
    lab.restart(0);
    lab.settle();
    assert_eq!(put_as(&mut lab, &certified("alice"), 0, "a"), Err(error::user_empty()));
}

#[test]
fn the_gateway_never_authenticates_a_common_name() {
    let status = |lab: &mut TestCluster, name: &str, token: &str| {
        let caller = Metadata { common_name: Some(name.into()), ..Metadata::default() };
        let put = parse_curl_args(&format!(r#"-XPOST /v3beta/kv/put -d {{"key":"YQ=="}} {token}"#));
        let response: Response = lab.call_as(&caller, 0, proto::http::METHOD, &put).unwrap();
        (response.status, String::from_utf8(response.body.into()).unwrap())
    };
    let (mut lab, _, alice) = cluster_with_auth(1);
    let (code, text) = status(&mut lab, "root", "");
    assert!(code == 400 && text.starts_with("CommonName of client sending"), "{code} {text}");
    assert!(status(&mut lab, "", "").1.contains("user name is empty"));
    let token = format!("-H Authorization:{}", alice.token.unwrap());
    assert_eq!(status(&mut lab, "", &token).0, 200);
}

#[test]
fn a_bearer_token_is_accepted_since_3_6() {
    for (profile, expected) in
        [(Profile::V3_5, Err(error::invalid_auth_token())), (Profile::V3_6, Ok(()))]
    {
        let mut lab = TestCluster::with_config(1, |config| config.profile = profile);
        add_user(&mut lab, "root", "r").unwrap();
        add_role(&mut lab, "root");
        grant_role(&mut lab, "root", "root");
        enable(&mut lab).unwrap();
        let token = lab.log_in(0, "root", "r").unwrap().token.unwrap();
        let bearer = with_token(&format!("Bearer {token}"));
        assert_eq!(put_as(&mut lab, &bearer, 0, "a").map(drop), expected);
    }
}

/// Tokens of the form `USER@REVISION`.
struct UnsignedTokens;

impl TokenProvider for UnsignedTokens {
    fn assign(&self, info: &AuthInfo, _: i64) -> Result<String, Status> {
        Ok(format!("{}@{}", info.username, info.revision))
    }

    fn info(&self, token: &str, _: i64) -> Option<AuthInfo> {
        let (username, revision) = token.split_once('@')?;
        Some(AuthInfo { username: username.into(), revision: revision.parse().ok()? })
    }
}

#[test]
fn a_provided_token_survives_a_restart_but_not_a_change_of_users() {
    let (mut lab, _, simple) = cluster_with_auth(1);
    let restart = |lab: &mut TestCluster| {
        lab.kill(0);
        lab.members[0].member.set_token_provider(Arc::new(UnsignedTokens));
        lab.start(0);
        lab.settle();
    };
    restart(&mut lab);
    assert_eq!(put_as(&mut lab, &simple, 0, "a"), Err(error::invalid_auth_token()));
    assert_eq!(lab.log_in(0, "alice", "wrong"), Err(error::auth_failed()));
    let root = lab.log_in(0, "root", "r").unwrap();
    let alice = lab.log_in(0, "alice", "a").unwrap();
    restart(&mut lab);
    put_as(&mut lab, &alice, 0, "a").unwrap();
    assert_eq!(put_as(&mut lab, &alice, 0, "x"), Err(error::permission_denied()));
    let grant = LeaseGrantRequest { id: 7, ttl: 60 };
    let _: LeaseGrantResponse = lab.call_as(&root, 0, method::lease::LEASE_GRANT, &grant).unwrap();
    let _: PutResponse = lab.call_as(&root, 0, method::kv::PUT, &put_leased("a", "v", 7)).unwrap();
    add_role_as(&mut lab, &root, 0, "new");
    assert_eq!(put_as(&mut lab, &alice, 0, "a"), Err(error::auth_old_revision()));
    // Root's old token still revokes a lease with keys.
    let revoke = LeaseRevokeRequest { id: 7 };
    let _: LeaseRevokeResponse =
        lab.call_as(&root, 0, method::lease::LEASE_REVOKE, &revoke).unwrap();
}

#[test]
fn a_denied_watch_reports_the_full_error() {
    let (mut lab, _, alice) = cluster_with_auth(1);
    let refused = |lab: &mut TestCluster, caller: &Metadata, key| {
        let call = lab.open_stream_as(caller, 0, method::watch::WATCH);
        lab.send_message(call, &watch_key(key));
        let responses: Vec<WatchResponse> = lab.receive_messages(call);
        (
            responses[0].created,
            responses[0].canceled,
            responses[0].watch_id,
            responses[0].cancel_reason.clone(),
        )
    };
    let denied = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
    assert_eq!(refused(&mut lab, &alice, "x"), (true, true, -1, denied.into()));
    assert_eq!(refused(&mut lab, &alice, "a"), (true, false, 0, String::new()));
    let anonymous_error = "rpc error: code = InvalidArgument desc = etcdserver: user name is empty";
    assert_eq!(
        refused(&mut lab, &Metadata::default(), "a"),
        (true, true, -1, anonymous_error.into())
    );
}

#[test]
fn revoking_a_lease_needs_permission_for_its_keys() {
    let (mut lab, root, alice) = cluster_with_auth(1);
    let grant = proto::etcdserverpb::LeaseGrantRequest { id: 7, ttl: 60 };
    let _: proto::etcdserverpb::LeaseGrantResponse =
        lab.call_as(&alice, 0, method::lease::LEASE_GRANT, &grant).unwrap();
    let _: PutResponse = lab.call_as(&root, 0, method::kv::PUT, &put_leased("x", "v", 7)).unwrap();
    let revoke = proto::etcdserverpb::LeaseRevokeRequest { id: 7 };
    let revoked: Result<proto::etcdserverpb::LeaseRevokeResponse, _> =
        lab.call_as(&alice, 0, method::lease::LEASE_REVOKE, &revoke);
    assert_eq!(revoked, Err(error::permission_denied()));
    let leased: Result<PutResponse, _> =
        lab.call_as(&alice, 0, method::kv::PUT, &put_leased("a", "v", 7));
    assert_eq!(leased, Err(error::permission_denied()));
    let query_ttl = |lab: &mut TestCluster, keys| {
        let request = LeaseTimeToLiveRequest { id: 7, keys };
        lab.call_as::<LeaseTimeToLiveResponse>(
            &alice,
            0,
            method::lease::LEASE_TIME_TO_LIVE,
            &request,
        )
    };
    // Recorded from 3.4.23 and 3.5.1: any user can see the names of a lease's keys.
    assert_eq!(query_ttl(&mut lab, true).unwrap().keys, ["x"]);
    assert_eq!(query_ttl(&mut lab, false).unwrap().granted_ttl, 60);
}

#[test]
fn membership_and_maintenance_require_root() {
    let (mut lab, root, alice) = cluster_with_auth(1);
    let add =
        MemberAddRequest { peer_ur_ls: vec!["http://10.0.0.9:2380".into()], is_learner: true };
    let added: Result<MemberAddResponse, _> =
        lab.call_as(&alice, 0, method::cluster::MEMBER_ADD, &add);
    assert_eq!(added, Err(error::permission_denied()));
    // Maintenance does not translate auth's errors.
    let hash: Result<HashKvResponse, _> =
        lab.call_as(&alice, 0, method::maintenance::HASH_KV, &HashKvRequest { revision: 0 });
    assert_eq!(hash, Err(status(Code::Unknown, "auth: permission denied")));
    let _: HashKvResponse = lab
        .call_as(&root, 0, method::maintenance::HASH_KV, &HashKvRequest { revision: 0 })
        .unwrap();
    let _: StatusResponse = lab.call(0, method::maintenance::STATUS, &StatusRequest {}).unwrap();
}

#[test]
fn leases_end_and_members_publish_while_auth_is_on() {
    let (mut lab, root, alice) = cluster_with_auth(3);
    let grant = proto::etcdserverpb::LeaseGrantRequest { id: 7, ttl: 2 };
    let _: proto::etcdserverpb::LeaseGrantResponse =
        lab.call_as(&alice, 0, method::lease::LEASE_GRANT, &grant).unwrap();
    let _: PutResponse = lab.call_as(&alice, 0, method::kv::PUT, &put_leased("a", "v", 7)).unwrap();
    lab.run_for(4 * S);
    let range: RangeResponse = lab.call_as(&root, 0, method::kv::RANGE, &get("a")).unwrap();
    assert_eq!(range.count, 0);
    let _: AuthDisableResponse =
        lab.call_as(&root, 0, method::auth::AUTH_DISABLE, &AuthDisableRequest {}).unwrap();
    put_as(&mut lab, &Metadata::default(), 0, "x").unwrap();
}

#[test]
fn a_lock_uses_the_callers_credentials_but_its_cleanup_does_not() {
    let (mut lab, root, alice) = cluster_with_auth(1);
    let lock = |lab: &mut TestCluster, caller: &Metadata, name: &str| {
        let request = LockRequest { name: bytes(name), lease: 0 };
        lab.begin_call_as(caller, 0, method::lock::LOCK, &request)
    };
    let call = lock(&mut lab, &alice, "x");
    let denied = status(Code::Unknown, "etcdserver: permission denied");
    assert_eq!(lab.await_response::<LockResponse>(call), Err(denied));
    let call = lock(&mut lab, &alice, "a");
    lab.await_response::<LockResponse>(call).unwrap();
    let waits = lock(&mut lab, &alice, "a");
    lab.run_for(S);
    lab.cancel(waits);
    lab.run_for(S);
    // As in etcd, the cleanup has no credentials, so the key stays until its lease ends.
    let range: RangeResponse =
        lab.call_as(&root, 0, method::kv::RANGE, &get_range("a/", "a0")).unwrap();
    assert_eq!(range.count, 2);
}

#[test]
fn users_and_roles_survive_a_restart_from_a_snapshot() {
    let (mut lab, ..) = cluster_with_auth(1);
    lab.members[0].config.snapshot_count = 5;
    lab.restart(0);
    lab.settle();
    let alice = lab.log_in(0, "alice", "a").unwrap();
    for _ in 0..10 {
        put_as(&mut lab, &alice, 0, "a").unwrap();
    }
    assert!(lab.members[0].disk.files.keys().any(|path| path.ends_with(".snap")));
    lab.restart(0);
    lab.settle();
    let alice = lab.log_in(0, "alice", "a").unwrap();
    put_as(&mut lab, &alice, 0, "a").unwrap();
    assert_eq!(put_as(&mut lab, &alice, 0, "x"), Err(error::permission_denied()));
}

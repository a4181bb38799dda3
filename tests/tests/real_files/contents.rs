//! Helpers that fill a member with test data and read it back for comparison.

use bytes::Bytes;
use prost::Message;
use proto::authpb::Permission;
use proto::authpb::permission::Type as PermissionType;
use proto::etcdserverpb::*;
use proto::{Metadata, method};

use super::Server;

/// The administrator's name and password, where auth is on.
pub(crate) struct RootCredentials(Option<&'static str>);

fn call_rpc<R: Message + Default>(
    server: &mut impl Server,
    metadata: &Metadata,
    method: &str,
    request: &impl Message,
) -> R {
    let answer = server.send_request(method, metadata, &request.encode_to_vec());
    let answer = answer.unwrap_or_else(|status| panic!("{method}: {status}"));
    R::decode(answer).expect("a response")
}

/// Writes keys with history, a compaction and leases. `with_users` also adds users and roles and
/// enables auth.
pub(crate) fn populate(server: &mut impl Server, with_users: bool) -> RootCredentials {
    let anonymous = &Metadata::default();
    for (id, ttl) in [(7, 6000), (0x7fff_ffff_ffff_0001, 90_000)] {
        let _: LeaseGrantResponse =
            call_rpc(server, anonymous, method::lease::LEASE_GRANT, &LeaseGrantRequest { id, ttl });
    }
    for n in 0..40 {
        let lease = if n % 5 == 0 { 7 } else { 0 };
        let put = PutRequest {
            key: format!("k{}", n % 15).into(),
            value: vec![b'v'; 1 + n * 37].into(),
            lease,
            ..PutRequest::default()
        };
        let _: PutResponse = call_rpc(server, anonymous, method::kv::PUT, &put);
    }
    for key in ["k3", "k7"] {
        let delete = DeleteRangeRequest { key: key.into(), ..DeleteRangeRequest::default() };
        let _: DeleteRangeResponse = call_rpc(server, anonymous, method::kv::DELETE_RANGE, &delete);
    }
    let compact = CompactionRequest { revision: 20, physical: true };
    let _: CompactionResponse = call_rpc(server, anonymous, method::kv::COMPACT, &compact);
    let large = PutRequest {
        key: "large".into(),
        value: Bytes::from(vec![b'x'; 300_000]),
        ..PutRequest::default()
    };
    let _: PutResponse = call_rpc(server, anonymous, method::kv::PUT, &large);
    if with_users {
        set_up_auth(server);
    }
    RootCredentials(with_users.then_some("root"))
}

/// Adds 5 MB in large binary values, and raises the NOSPACE alarm.
pub(crate) fn fill_and_raise_alarm(server: &mut impl Server, root: &RootCredentials) {
    let metadata = &login(server, root);
    for n in 0..5 {
        let value = (n..=255).cycle().take(1_000_000).collect();
        let put = PutRequest { key: format!("bulk{n}").into(), value, ..PutRequest::default() };
        let _: PutResponse = call_rpc(server, metadata, method::kv::PUT, &put);
    }
    let alarm = AlarmRequest {
        action: alarm_request::AlarmAction::Activate as i32,
        member_id: 7,
        alarm: AlarmType::Nospace as i32,
    };
    let _: AlarmResponse = call_rpc(server, metadata, method::maintenance::ALARM, &alarm);
}

/// Overwrites a few keys many times and compacts, which leaves most of the file free.
pub(crate) fn churn(server: &mut impl Server) {
    let anonymous = &Metadata::default();
    let mut revision = 0;
    for n in 0..600 {
        let key = format!("churned {}", n % 10).into();
        let put = PutRequest { key, value: vec![b'c'; 2000].into(), ..PutRequest::default() };
        let answer: PutResponse = call_rpc(server, anonymous, method::kv::PUT, &put);
        revision = answer.header.unwrap_or_default().revision;
    }
    let compact = CompactionRequest { revision, physical: true };
    let _: CompactionResponse = call_rpc(server, anonymous, method::kv::COMPACT, &compact);
}

pub(crate) fn defragment(server: &mut impl Server) {
    let request = DefragmentRequest {};
    let _: DefragmentResponse =
        call_rpc(server, &Metadata::default(), method::maintenance::DEFRAGMENT, &request);
}

/// The database sizes from a member's status.
#[derive(Debug, PartialEq)]
pub(crate) struct DbSize {
    pub(crate) bytes: u64,
    pub(crate) in_use_bytes: u64,
}

pub(crate) fn db_size(server: &mut impl Server) -> DbSize {
    let request = StatusRequest::default();
    let status: StatusResponse =
        call_rpc(server, &Metadata::default(), method::maintenance::STATUS, &request);
    DbSize { bytes: status.db_size as u64, in_use_bytes: status.db_size_in_use as u64 }
}

fn set_up_auth(server: &mut impl Server) {
    let anonymous = &Metadata::default();
    for name in ["root", "alice"] {
        let name = name.to_string();
        let user =
            AuthUserAddRequest { name: name.clone(), password: name.clone(), ..Default::default() };
        let _: AuthUserAddResponse = call_rpc(server, anonymous, method::auth::USER_ADD, &user);
        let role = AuthRoleAddRequest { name: name.clone() };
        let _: AuthRoleAddResponse = call_rpc(server, anonymous, method::auth::ROLE_ADD, &role);
        let grant = AuthUserGrantRoleRequest { user: name.clone(), role: name };
        let _: AuthUserGrantRoleResponse =
            call_rpc(server, anonymous, method::auth::USER_GRANT_ROLE, &grant);
    }
    let perm = Permission {
        perm_type: PermissionType::Readwrite as i32,
        key: "k1".into(),
        range_end: "k2".into(),
    };
    let grant = AuthRoleGrantPermissionRequest { name: "alice".into(), perm: Some(perm) };
    let _: AuthRoleGrantPermissionResponse =
        call_rpc(server, anonymous, method::auth::ROLE_GRANT_PERMISSION, &grant);
    let _: AuthEnableResponse =
        call_rpc(server, anonymous, method::auth::AUTH_ENABLE, &AuthEnableRequest {});
}

/// Logs in if auth is enabled, and returns the metadata for later requests.
pub(crate) fn login(server: &mut impl Server, root: &RootCredentials) -> Metadata {
    let Some(name) = root.0 else { return Metadata::default() };
    let request = AuthenticateRequest { name: name.into(), password: name.into() };
    let answer: AuthenticateResponse =
        call_rpc(server, &Metadata::default(), method::auth::AUTHENTICATE, &request);
    Metadata { token: Some(answer.token), ..Metadata::default() }
}

/// Dumps the state to compare, one line per item.
pub(crate) fn dump_contents(server: &mut impl Server, root: &RootCredentials) -> Vec<String> {
    let metadata = &login(server, root);
    let mut lines = Vec::new();
    let hash: HashKvResponse =
        call_rpc(server, metadata, method::maintenance::HASH_KV, &HashKvRequest::default());
    lines.push(format!("hash {} compacted {}", hash.hash, hash.compact_revision));
    for revision in [0, 21, 30, 41] {
        let range = RangeRequest {
            key: vec![0].into(),
            range_end: vec![0].into(),
            revision,
            ..RangeRequest::default()
        };
        let answer: RangeResponse = call_rpc(server, metadata, method::kv::RANGE, &range);
        lines.push(format!("revision {}", answer.header.unwrap_or_default().revision));
        lines.extend(answer.kvs.iter().map(|kv| format!("at {revision}: {}", summarise_kv(kv))));
    }
    let leases: LeaseLeasesResponse =
        call_rpc(server, metadata, method::lease::LEASE_LEASES, &LeaseLeasesRequest {});
    let mut ids: Vec<i64> = leases.leases.iter().map(|lease| lease.id).collect();
    ids.sort_unstable();
    for id in ids {
        let request = LeaseTimeToLiveRequest { id, keys: true };
        let lease: LeaseTimeToLiveResponse =
            call_rpc(server, metadata, method::lease::LEASE_TIME_TO_LIVE, &request);
        let mut keys = lease.keys;
        keys.sort();
        lines.push(format!("lease {id}: {} {keys:?}", lease.granted_ttl));
    }
    let users: AuthUserListResponse =
        call_rpc(server, metadata, method::auth::USER_LIST, &AuthUserListRequest {});
    for name in users.users {
        let request = AuthUserGetRequest { name: name.clone() };
        let user: AuthUserGetResponse =
            call_rpc(server, metadata, method::auth::USER_GET, &request);
        lines.push(format!("user {name}: {:?}", user.roles));
    }
    let roles: AuthRoleListResponse =
        call_rpc(server, metadata, method::auth::ROLE_LIST, &AuthRoleListRequest {});
    for role in roles.roles {
        let request = AuthRoleGetRequest { role: role.clone() };
        let answer: AuthRoleGetResponse =
            call_rpc(server, metadata, method::auth::ROLE_GET, &request);
        lines.push(format!("role {role}: {:?}", answer.perm));
    }
    lines
}

fn summarise_kv(kv: &proto::mvccpb::KeyValue) -> String {
    format!(
        "{:?} {} bytes, created {} modified {} version {} lease {}",
        kv.key,
        kv.value.len(),
        kv.create_revision,
        kv.mod_revision,
        kv.version,
        kv.lease
    )
}

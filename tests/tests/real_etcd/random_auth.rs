//! Generates user and role requests, and requests sent as a user.
//!
//! Leaves out the requests for which etcd 3.4.23 skips permission checks (nested transactions,
//! `prev_kv`, the keys of a lease). Our member checks them, as the fixed releases do.

use bytes::Bytes;
use prost::Message;
use proto::authpb::{Permission, UserAddOptions};
use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::{
    AuthDisableRequest, AuthEnableRequest, AuthRoleAddRequest, AuthRoleDeleteRequest,
    AuthRoleGetRequest, AuthRoleGrantPermissionRequest, AuthRoleListRequest,
    AuthRoleRevokePermissionRequest, AuthStatusRequest, AuthUserAddRequest,
    AuthUserChangePasswordRequest, AuthUserDeleteRequest, AuthUserGetRequest,
    AuthUserGrantRoleRequest, AuthUserListRequest, AuthUserRevokeRoleRequest, AuthenticateRequest,
    DeleteRangeRequest, PutRequest, RangeRequest, TxnRequest,
};
use proto::method;

use super::rng::Rng;
use super::sequence::Step;

const USERS: [&str; 4] = ["alice", "bob", "carol", ""];
const ROLES: [&str; 4] = ["r1", "r2", "r3", ""];
const PASSWORDS: [&str; 3] = ["p", "q", ""];
const RANGE_STARTS: [&[u8]; 5] = [b"a", b"b", b"", b"\0", b"e/"];
const RANGE_ENDS: [&[u8]; 7] = [b"", b"b", b"c", b"\0", b"a", b"\xff", b"e0"];

fn pick_text(draw: &mut Rng, of: &[&str]) -> String {
    (*draw.pick(of)).to_owned()
}

/// A random user name, occasionally one that never exists.
fn random_user(draw: &mut Rng) -> String {
    if draw.one_in(20) { "nobody".into() } else { pick_text(draw, &USERS) }
}

fn random_role(draw: &mut Rng) -> String {
    if draw.one_in(20) { "none".into() } else { pick_text(draw, &ROLES) }
}

fn login_step(name: &str, password: &str) -> Step {
    let request = AuthenticateRequest { name: name.to_owned(), password: password.to_owned() };
    let mut step = Step::new(method::auth::AUTHENTICATE, &request);
    step.logs_in = Some(name.to_owned());
    step
}

/// Creates the prerequisites of auth regardless of the current state, enables it, and logs in all
/// users.
pub(crate) fn enable_auth_steps() -> Vec<Step> {
    let root = || "root".to_owned();
    let options = Some(UserAddOptions::default());
    let mut steps = vec![
        Step::new(method::auth::AUTH_ENABLE, &AuthEnableRequest {}),
        Step::new(
            method::auth::USER_ADD,
            &AuthUserAddRequest {
                name: root(),
                password: "root".into(),
                options,
                ..Default::default()
            },
        ),
        Step::new(method::auth::AUTH_ENABLE, &AuthEnableRequest {}),
        Step::new(method::auth::ROLE_ADD, &AuthRoleAddRequest { name: root() }),
        Step::new(
            method::auth::USER_GRANT_ROLE,
            &AuthUserGrantRoleRequest { user: root(), role: root() },
        ),
        Step::new(method::auth::AUTH_ENABLE, &AuthEnableRequest {}),
        login_step("root", "root"),
    ];
    steps.extend(["alice", "bob", "carol"].map(|name| login_step(name, "p")));
    steps
}

/// A user or role request. While auth is enabled it is usually sent as root.
pub(crate) fn random_step(draw: &mut Rng, auth_is_on: bool) -> Step {
    let mut step = random_user_role_step(draw, auth_is_on);
    if auth_is_on && step.logs_in.is_none() {
        step.user = match draw.below(12) {
            0 => None,
            1..3 => Some(random_user(draw)),
            _ => Some("root".to_owned()),
        };
    }
    step
}

fn random_user_role_step(draw: &mut Rng, auth_is_on: bool) -> Step {
    match draw.below(24) {
        0..2 => {
            let options = match draw.below(4) {
                0 => None,
                1 => Some(UserAddOptions { no_password: true }),
                _ => Some(UserAddOptions::default()),
            };
            let name = random_user(draw);
            let password = pick_text(draw, &PASSWORDS);
            let request = AuthUserAddRequest { name, password, options, ..Default::default() };
            Step::new(method::auth::USER_ADD, &request)
        }
        2 => Step::new(method::auth::USER_GET, &AuthUserGetRequest { name: random_user(draw) }),
        3 => Step::new(method::auth::USER_LIST, &AuthUserListRequest {}),
        4 if draw.one_in(3) => {
            Step::new(method::auth::USER_DELETE, &AuthUserDeleteRequest { name: random_user(draw) })
        }
        4 | 5 => {
            let name = random_user(draw);
            let password = pick_text(draw, &PASSWORDS);
            let request = AuthUserChangePasswordRequest { name, password, ..Default::default() };
            Step::new(method::auth::USER_CHANGE_PASSWORD, &request)
        }
        6..9 => {
            let request =
                AuthUserGrantRoleRequest { user: random_user(draw), role: random_role(draw) };
            Step::new(method::auth::USER_GRANT_ROLE, &request)
        }
        9 => {
            let request =
                AuthUserRevokeRoleRequest { name: random_user(draw), role: random_role(draw) };
            Step::new(method::auth::USER_REVOKE_ROLE, &request)
        }
        10..12 => {
            Step::new(method::auth::ROLE_ADD, &AuthRoleAddRequest { name: random_role(draw) })
        }
        12 => {
            let role = if draw.one_in(5) { "root".into() } else { random_role(draw) };
            Step::new(method::auth::ROLE_GET, &AuthRoleGetRequest { role })
        }
        13 => Step::new(method::auth::ROLE_LIST, &AuthRoleListRequest {}),
        14 if draw.one_in(3) => {
            Step::new(method::auth::ROLE_DELETE, &AuthRoleDeleteRequest { role: random_role(draw) })
        }
        14..19 => {
            // Always set a permission: without one, etcd 3.4.23 panics on a nil pointer.
            let perm = Permission {
                perm_type: if draw.one_in(15) { 5 } else { draw.below(3) as i32 },
                key: Bytes::copy_from_slice(draw.pick::<&[u8]>(&RANGE_STARTS)),
                range_end: Bytes::copy_from_slice(draw.pick::<&[u8]>(&RANGE_ENDS)),
            };
            let request =
                AuthRoleGrantPermissionRequest { name: random_role(draw), perm: Some(perm) };
            Step::new(method::auth::ROLE_GRANT_PERMISSION, &request)
        }
        19 => {
            let request = AuthRoleRevokePermissionRequest {
                role: random_role(draw),
                key: Bytes::copy_from_slice(draw.pick::<&[u8]>(&RANGE_STARTS)),
                range_end: Bytes::copy_from_slice(draw.pick::<&[u8]>(&RANGE_ENDS)),
            };
            Step::new(method::auth::ROLE_REVOKE_PERMISSION, &request)
        }
        // Only the sequence itself may turn auth on.
        20 if !auth_is_on || draw.one_in(2) => {
            Step::new(method::auth::AUTH_STATUS, &AuthStatusRequest {})
        }
        20 => Step::new(method::auth::AUTH_ENABLE, &AuthEnableRequest {}),
        // Sent without a token, this is rejected while auth is enabled and is a no-op otherwise.
        21 => {
            let mut step = Step::new(method::auth::AUTH_DISABLE, &AuthDisableRequest {});
            step.logs_in = Some(String::new());
            step
        }
        _ => {
            let name = if draw.one_in(4) { "root".to_owned() } else { random_user(draw) };
            let password = if name == "root" { "root".into() } else { pick_text(draw, &PASSWORDS) };
            login_step(&name, &password)
        }
    }
}

/// Assigns a user to a KV request, and removes the parts that etcd 3.4.23 does not authorise.
pub(crate) fn assign_user(draw: &mut Rng, step: &mut Step) {
    let name = match draw.below(10) {
        0 => None,
        1 => Some("nobody".to_owned()),
        2..6 => Some(pick_text(draw, &["alice", "bob", "carol"])),
        _ => Some("root".to_owned()),
    };
    let is_root = name.as_deref() == Some("root");
    match step.method {
        method::kv::PUT if !is_root => rewrite_request::<PutRequest>(step, simplify_put),
        method::kv::DELETE_RANGE if !is_root => {
            rewrite_request::<DeleteRangeRequest>(step, simplify_delete)
        }
        method::kv::RANGE if !is_root => rewrite_request::<RangeRequest>(step, simplify_range),
        method::kv::TXN if !is_root => rewrite_request::<TxnRequest>(step, simplify_txn),
        method::lease::LEASE_REVOKE | method::lease::LEASE_LEASES => {
            step.user = Some("root".to_owned());
            return;
        }
        _ => {}
    }
    step.user = name;
}

fn rewrite_request<M: Message + Default + std::fmt::Debug>(step: &mut Step, change: fn(&mut M)) {
    let mut request = M::decode(&step.request[..]).expect("a request of our own");
    change(&mut request);
    *step = Step::new(step.method, &request);
}

fn simplify_put(put: &mut PutRequest) {
    (put.prev_kv, put.lease) = (false, 0);
}

fn simplify_delete(delete: &mut DeleteRangeRequest) {
    delete.prev_kv = false;
    collapse_empty_range(&delete.key, &mut delete.range_end);
}

fn simplify_range(range: &mut RangeRequest) {
    collapse_empty_range(&range.key, &mut range.range_end);
}

/// Turns an empty range into a single key. In etcd, permission for an empty range depends on the
/// shape of an interval tree.
fn collapse_empty_range(key: &Bytes, range_end: &mut Bytes) {
    if &range_end[..] != b"\0" && *range_end <= *key {
        *range_end = Bytes::new();
    }
}

fn simplify_txn(txn: &mut TxnRequest) {
    for compare in &mut txn.compare {
        collapse_empty_range(&compare.key, &mut compare.range_end);
    }
    for branch in [&mut txn.success, &mut txn.failure] {
        branch.retain(|op| !matches!(op.request, Some(Request::RequestTxn(_))));
        for op in branch {
            match &mut op.request {
                Some(Request::RequestPut(put)) => simplify_put(put),
                Some(Request::RequestDeleteRange(delete)) => simplify_delete(delete),
                Some(Request::RequestRange(range)) => simplify_range(range),
                _ => {}
            }
        }
    }
}

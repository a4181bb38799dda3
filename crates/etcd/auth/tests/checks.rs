//! Permission checks while auth is enabled.

use auth::{AuthInfo, AuthStore, Error, PatchLevel, needs_admin};
use bytes::Bytes;
use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::*;

use crate::support::{StoreExt, read_permission, readwrite_permission, write_permission};

type Check = Result<(), Error>;
const DENIED: Check = Err(Error::PermissionDenied);

/// A store with the unprivileged user `u` from the recording of real etcd.
fn sample_store() -> AuthStore {
    let mut store = AuthStore::with_root();
    store.add_user("u", "p").expect("a new name");
    store.add_role("r").expect("a new name");
    store.grant_role("u", "r").expect("a new name");
    for permission in [
        readwrite_permission("app/", "app0"),
        read_permission("cfg", ""),
        write_permission("inbox", ""),
    ] {
        store.grant("r", permission).expect("a new name");
    }
    store
}

fn no_keys(_: i64) -> Vec<Bytes> {
    Vec::new()
}

fn put(key: &'static str) -> PutRequest {
    PutRequest { key: key.into(), ..Default::default() }
}

fn range(key: &'static str, range_end: &'static str) -> RangeRequest {
    RangeRequest { key: key.into(), range_end: range_end.into(), ..Default::default() }
}

fn delete(key: &'static str, range_end: &'static str) -> DeleteRangeRequest {
    DeleteRangeRequest { key: key.into(), range_end: range_end.into(), prev_kv: false }
}

fn op(request: Request) -> RequestOp {
    RequestOp { request: Some(request) }
}

#[test]
fn anonymous_callers_get_user_name_is_empty() {
    let store = sample_store();
    let anonymous = AuthInfo::default();
    assert_eq!(store.is_put_permitted(&anonymous, b"cfg"), Err(Error::UserEmpty));
    assert_eq!(store.is_range_permitted(&anonymous, b"cfg", b""), Err(Error::UserEmpty));
    assert_eq!(store.is_delete_range_permitted(&anonymous, b"cfg", b""), Err(Error::UserEmpty));
    assert_eq!(store.is_admin_permitted(&anonymous), Err(Error::UserEmpty));
}

#[test]
fn an_old_revision_is_refused_for_keys_but_not_for_admin_requests() {
    let mut store = sample_store();
    let u = store.auth_info("u");
    let root = store.auth_info("root");
    store.add_role("another").unwrap();
    assert_eq!(store.is_range_permitted(&u, b"cfg", b""), Err(Error::AuthOldRevision));
    assert_eq!(store.is_put_permitted(&root, b"cfg"), Err(Error::AuthOldRevision));
    // Two changes that were proposed together both pass.
    assert_eq!(store.is_admin_permitted(&root), Ok(()));
    // A lagging member may see a newer revision than its own.
    let ahead = AuthInfo { revision: store.revision() + 1, ..u };
    assert_eq!(store.is_range_permitted(&ahead, b"cfg", b""), Ok(()));
}

#[test]
fn everything_passes_while_auth_is_off() {
    let mut store = sample_store();
    store.disable();
    let anonymous = AuthInfo::default();
    assert_eq!(store.is_admin_permitted(&anonymous), Ok(()));
    assert_eq!(store.is_put_permitted(&anonymous, b"x"), Ok(()));
    let request = InternalRaftRequest {
        auth_user_add: Some(Box::default()),
        put: Some(put("x")),
        ..Default::default()
    };
    assert_eq!(store.check_request(&anonymous, &request, &no_keys), Ok(()));
}

#[test]
fn root_has_full_access_and_other_users_only_their_grants() {
    let mut store = sample_store();
    store.add_user("admin", "p").unwrap();
    store.grant_role("admin", "root").unwrap();
    for name in ["root", "admin"] {
        let caller = store.auth_info(name);
        assert_eq!(store.is_admin_permitted(&caller), Ok(()));
        assert_eq!(store.is_range_permitted(&caller, b"\0", b"\0"), Ok(()));
        assert_eq!(store.is_put_permitted(&caller, b"secret"), Ok(()));
    }
    assert_eq!(store.is_admin_permitted(&store.auth_info("u")), DENIED);
    assert_eq!(store.is_admin_permitted(&store.auth_info("gone")), Err(Error::UserNotFound));
    assert_eq!(store.is_put_permitted(&store.auth_info("gone"), b"cfg"), DENIED);
}

#[test]
fn a_user_may_read_itself_and_its_own_roles() {
    let mut store = sample_store();
    store.add_role("other").unwrap();
    let u = store.auth_info("u");
    assert_eq!(store.check_user_get(&u, "u"), Ok(()));
    assert_eq!(store.check_user_get(&u, "root"), DENIED);
    assert_eq!(store.check_role_get(&u, "r"), Ok(()));
    assert_eq!(store.check_role_get(&u, "other"), DENIED);
    assert_eq!(store.check_role_get(&AuthInfo::default(), "r"), Err(Error::UserEmpty));
    assert_eq!(store.check_role_get(&store.auth_info("root"), "other"), Ok(()));
}

#[test]
fn puts_and_deletes_with_prev_kv_also_need_read() {
    let store = sample_store();
    let u = store.auth_info("u");
    let with_prev = |key| PutRequest { prev_kv: true, ..put(key) };
    for (request, expected) in [
        (put("cfg"), DENIED),
        (put("inbox"), Ok(())),
        (with_prev("inbox"), DENIED),
        (with_prev("app/2"), Ok(())),
    ] {
        assert_eq!(store.check_put(&u, &request, &no_keys), expected, "{request:?}");
    }
    let with_prev = |request| DeleteRangeRequest { prev_kv: true, ..request };
    for (request, expected) in [
        (delete("app/2", ""), Ok(())),
        (delete("app/", "app0"), Ok(())),
        (delete("app", "apq"), DENIED),
        (delete("inbox", ""), Ok(())),
        (with_prev(delete("inbox", "")), DENIED),
        (with_prev(delete("app/", "app0")), Ok(())),
    ] {
        assert_eq!(store.check_delete_range(&u, &request), expected, "{request:?}");
    }
}

#[test]
fn a_put_needs_write_on_every_key_of_its_lease() {
    let store = sample_store();
    let u = store.auth_info("u");
    let keys = |id: i64| -> Vec<Bytes> {
        match id {
            7 => vec!["app/1".into(), "secret".into()],
            8 => vec!["app/1".into(), "inbox".into()],
            _ => vec![],
        }
    };
    let with_lease = |lease| PutRequest { lease, ..put("app/2") };
    assert_eq!(store.check_put(&u, &with_lease(7), &keys), DENIED);
    assert_eq!(store.check_put(&u, &with_lease(8), &keys), Ok(()));
    assert_eq!(store.check_put(&u, &with_lease(9), &keys), Ok(()));
    assert_eq!(store.check_lease_revoke(&u, &keys(7)), DENIED);
    assert_eq!(store.check_lease_revoke(&u, &keys(8)), Ok(()));
    assert_eq!(store.check_lease_time_to_live(&u, &keys(8)), DENIED); // inbox is not to be read
    let revoke = InternalRaftRequest {
        lease_revoke: Some(LeaseRevokeRequest { id: 7 }),
        ..Default::default()
    };
    assert_eq!(store.check_request(&u, &revoke, &keys), DENIED);
}

#[test]
fn a_txn_is_checked_on_all_compares_and_nested_branches() {
    let store = sample_store();
    let u = store.auth_info("u");
    let compare = |key: &'static str, range_end: &'static str| Compare {
        key: key.into(),
        range_end: range_end.into(),
        ..Default::default()
    };
    let txn = |compare: Vec<Compare>, success: Vec<Request>, failure: Vec<Request>| TxnRequest {
        compare,
        success: success.into_iter().map(op).collect(),
        failure: failure.into_iter().map(op).collect(),
    };
    let bad = || Request::RequestPut(put("secret"));
    let good = || Request::RequestPut(put("inbox"));
    let inner = Request::RequestTxn(txn(vec![], vec![], vec![bad()]));
    let deep = Request::RequestTxn(txn(vec![], vec![inner.clone()], vec![]));
    let prev = Request::RequestPut(PutRequest { prev_kv: true, ..put("inbox") });
    let lease = Request::RequestPut(PutRequest { lease: 7, ..put("inbox") });
    let cases = [
        (txn(vec![compare("cfg", "")], vec![good()], vec![good()]), Ok(())),
        (txn(vec![compare("secret", "")], vec![], vec![]), DENIED),
        (txn(vec![compare("app/", "app0")], vec![], vec![]), Ok(())),
        (txn(vec![compare("app/", "apq")], vec![], vec![]), DENIED),
        (txn(vec![], vec![bad()], vec![]), DENIED),
        (txn(vec![], vec![good()], vec![bad()]), DENIED),
        (txn(vec![], vec![inner], vec![]), DENIED),
        (txn(vec![], vec![], vec![deep]), DENIED),
        (txn(vec![], vec![prev], vec![]), DENIED),
        (txn(vec![], vec![lease], vec![]), DENIED),
        (txn(vec![], vec![Request::RequestRange(range("inbox", ""))], vec![]), DENIED),
        (txn(vec![], vec![Request::RequestDeleteRange(delete("app/", "app0"))], vec![]), Ok(())),
        (TxnRequest { success: vec![RequestOp { request: None }], ..Default::default() }, Ok(())),
    ];
    let keys = |id| if id == 7 { vec!["secret".into()] } else { vec![] };
    for (request, expected) in cases {
        assert_eq!(store.check_txn(&u, &request, &keys), expected, "{request:?}");
    }
}

#[test]
fn a_range_is_checked_against_the_union_of_all_roles() {
    let mut store = sample_store();
    for (role, permission) in [
        ("a", read_permission("b", "d")),
        ("b", read_permission("d", "f")),
        ("c", write_permission("f", "h")),
    ] {
        store.add_role(role).unwrap();
        store.grant(role, permission).unwrap();
        store.grant_role("u", role).unwrap();
    }
    let allowed = |store: &AuthStore, key: &str, end: &str| {
        store.check_range(&store.auth_info("u"), &range(leak(key), leak(end))).is_ok()
    };
    assert!(allowed(&store, "b", "f"));
    assert!(!allowed(&store, "b", "g"));
    assert!(!allowed(&store, "b", "\0"));
    store.grant("c", read_permission("f", "\0")).unwrap();
    assert!(allowed(&store, "b", "\0"));
    store.revoke_role("u", "b").unwrap();
    assert!(!allowed(&store, "b", "f"));
    assert!(allowed(&store, "b", "d"));
    store.delete_role("a").unwrap();
    assert!(!allowed(&store, "b", ""));
    store.revoke("c", "f", "\0").unwrap();
    assert!(!allowed(&store, "f", ""));
}

fn leak(text: &str) -> &'static str {
    Box::leak(text.to_owned().into_boxed_str())
}

#[test]
fn range_checks_match_the_recording() {
    let store = sample_store();
    let u = store.auth_info("u");
    for (key, end, expected) in [
        ("cfg", "", Ok(())),
        ("inbox", "", DENIED),
        ("secret", "", DENIED),
        ("app/", "app0", Ok(())),
        ("app", "apq", DENIED),
        ("\0", "\0", DENIED),
        ("app/1", "\0", DENIED),
        ("app/1", "app/9", Ok(())),
    ] {
        assert_eq!(store.check_range(&u, &range(key, end)), expected, "{key} {end}");
    }
}

#[test]
fn a_revocation_earlier_in_the_log_denies_the_write() {
    let mut store = sample_store();
    let header = RequestHeader { id: 1, username: "u".into(), auth_revision: store.revision() };
    let info = AuthInfo::from(&header);
    let write = InternalRaftRequest { put: Some(put("inbox")), ..Default::default() };
    assert_eq!(store.check_request(&info, &write, &no_keys), Ok(()));
    store.revoke("r", "inbox", "").unwrap();
    assert_eq!(store.check_request(&info, &write, &no_keys), Err(Error::AuthOldRevision));
    assert_eq!(store.check_request(&store.auth_info("u"), &write, &no_keys), DENIED);
}

#[test]
fn auth_requests_need_root_and_every_release_applies_a_compaction() {
    let store = sample_store();
    let u = store.auth_info("u");
    let root = store.auth_info("root");
    let list =
        InternalRaftRequest { auth_user_list: Some(AuthUserListRequest {}), ..Default::default() };
    assert!(needs_admin(&list));
    assert_eq!(store.check_request(&u, &list, &no_keys), DENIED);
    assert_eq!(store.check_request(&root, &list, &no_keys), Ok(()));
    let compact = InternalRaftRequest {
        compaction: Some(CompactionRequest::default()),
        ..Default::default()
    };
    // Recorded on 3.4.23: an ordinary user compacts.
    assert_eq!(store.check_request(&u, &compact, &no_keys), Ok(()));
    let late = store.with_patch_level(PatchLevel::Late);
    // Late patches refuse it before it is proposed.
    assert_eq!(late.check_request(&u, &compact, &no_keys), Ok(()));
    assert_eq!(late.check_request(&root, &compact, &no_keys), Ok(()));
}

//! The effects and errors of each request on users, roles and the auth revision.

use auth::{AuthStore, Error, PatchLevel};
use proto::Code;
use proto::authpb::permission::Type;
use proto::etcdserverpb::*;

use crate::support::{StoreExt, read_permission, readwrite_permission, write_permission};

#[test]
fn the_auth_revision_increases_once_per_effective_change() {
    let mut store = AuthStore::default();
    assert_eq!(store.revision(), 1);
    let expect = |store: &AuthStore, revision: u64| assert_eq!(store.revision(), revision);
    store.add_user("root", "p").unwrap();
    expect(&store, 2);
    store.add_role("root").unwrap();
    expect(&store, 3);
    store.grant_role("root", "root").unwrap();
    expect(&store, 4);
    store.grant_role("root", "root").unwrap();
    expect(&store, 4); // it had the role
    store.enable().unwrap();
    store.enable().unwrap();
    expect(&store, 4);
    store.passwd("root", "q").unwrap();
    expect(&store, 5);
    store.add_role("r").unwrap();
    store.grant("r", read_permission("a", "")).unwrap();
    expect(&store, 7);
    store.grant("r", read_permission("a", "")).unwrap();
    expect(&store, 8); // the same permission again counts, as in etcd
    store.revoke("r", "a", "").unwrap();
    store.add_user("u", "p").unwrap();
    store.grant_role("u", "r").unwrap();
    store.revoke_role("u", "r").unwrap();
    store.delete_user("u").unwrap();
    store.delete_role("r").unwrap();
    expect(&store, 14);
    store.disable();
    expect(&store, 15);
    store.disable();
    expect(&store, 15); // it was off
    let status = store.auth_status(&AuthStatusRequest {}).unwrap();
    assert_eq!((status.enabled, status.auth_revision), (false, 15));
}

#[test]
fn enabling_needs_user_root_with_role_root() {
    let mut store = AuthStore::default();
    assert_eq!(store.enable(), Err(Error::RootUserNotExist));
    store.add_user("root", "p").unwrap();
    assert_eq!(store.enable(), Err(Error::RootRoleNotExist));
    // The role may be granted before it exists, and that is enough.
    store.grant_role("root", "root").unwrap();
    assert_eq!(store.enable(), Ok(()));
    assert_eq!(store.enable(), Ok(()));
    assert!(store.is_enabled());
}

#[test]
fn empty_names_are_rejected_and_empty_passwords_accepted() {
    let mut store = AuthStore::with_root();
    assert_eq!(store.add_user("", "p"), Err(Error::UserEmpty));
    assert_eq!(store.add_role(""), Err(Error::RoleEmpty));
    store.add_user("u", "").unwrap();
    assert_eq!(store.check_password("u", ""), Ok(store.revision()));
    assert_eq!(store.check_password("u", "x"), Err(Error::AuthFailed));
}

#[test]
fn a_password_change_is_ignored_for_a_no_password_user() {
    let mut store = AuthStore::with_root();
    store.add_passwordless_user("u").unwrap();
    let before = store.revision();
    store.passwd("u", "p").unwrap();
    assert_eq!(store.revision(), before + 1);
    assert_eq!(store.check_password("u", "p"), Err(Error::NoPasswordUser));
}

#[test]
fn a_grant_replaces_the_type_of_the_same_range_and_keeps_the_order() {
    let mut store = AuthStore::default();
    store.add_role("r").unwrap();
    for permission in [
        read_permission("m", ""),
        write_permission("a", "c"),
        readwrite_permission("z", "\0"),
        write_permission("m", ""),
    ] {
        store.grant("r", permission).unwrap();
    }
    let expected = vec![
        write_permission("a", "c"),
        write_permission("m", ""),
        readwrite_permission("z", "\0"),
    ];
    assert_eq!(store.perms_of("r"), Ok(expected));
}

#[test]
fn only_the_first_permission_on_a_key_is_compared() {
    let mut store = AuthStore::default();
    store.add_role("r").unwrap();
    store.grant("r", read_permission("a", "b")).unwrap();
    store.grant("r", read_permission("a", "c")).unwrap();
    store.grant("r", write_permission("a", "c")).unwrap(); // not the first of its key: duplicated
    store.grant("r", write_permission("a", "b")).unwrap(); // the first: replaced
    let expected =
        vec![write_permission("a", "b"), read_permission("a", "c"), write_permission("a", "c")];
    assert_eq!(store.perms_of("r"), Ok(expected));
    // A revoke removes all duplicates.
    store.revoke("r", "a", "c").unwrap();
    assert_eq!(store.perms_of("r"), Ok(vec![write_permission("a", "b")]));
}

#[test]
fn a_grant_needs_a_permission_and_in_late_patches_a_valid_range() {
    let mut store = AuthStore::default();
    store.add_role("r").unwrap();
    let nothing = AuthRoleGrantPermissionRequest { name: "r".into(), perm: None };
    assert_eq!(store.role_grant_permission(&nothing), Err(Error::PermissionNotGiven));
    // Recorded on 3.4.23 and 3.5.1: `role grant-permission r read z a` succeeds. It allows nothing.
    store.grant("r", read_permission("z", "a")).unwrap();
    assert_eq!(store.perms_of("r"), Ok(vec![read_permission("z", "a")]));
    let mut late = store.with_patch_level(PatchLevel::Late);
    for (key, end) in [("z", "a"), ("a", "a"), ("", ""), ("", "\0")] {
        assert_eq!(
            late.grant("r", read_permission(key, end)),
            Err(Error::InvalidAuthMgmt),
            "{key} {end}"
        );
    }
    assert_eq!(late.grant("nobody", read_permission("a", "a")), Err(Error::InvalidAuthMgmt));
    assert_eq!(late.grant("nobody", read_permission("a", "")), Err(Error::RoleNotFound));
}

#[test]
fn a_revoke_needs_the_exact_range() {
    let mut store = AuthStore::default();
    store.add_role("r").unwrap();
    store.grant("r", read_permission("a", "c")).unwrap();
    for (key, end) in [("a", ""), ("a", "b"), ("b", "c")] {
        assert_eq!(store.revoke("r", key, end), Err(Error::PermissionNotGranted), "{key} {end}");
    }
    assert_eq!(store.revoke("nobody", "a", "c"), Err(Error::RoleNotFound));
    assert_eq!(store.revoke("r", "a", "c"), Ok(()));
    assert_eq!(store.perms_of("r"), Ok(vec![]));
}

#[test]
fn deleting_a_role_revokes_it_from_all_users() {
    let mut store = AuthStore::default();
    for role in ["a", "b"] {
        store.add_role(role).unwrap();
        for user in ["u", "v"] {
            let _ = store.add_user(user, "p");
            store.grant_role(user, role).unwrap();
        }
    }
    store.delete_role("a").unwrap();
    assert_eq!(store.roles_of("u"), Ok(vec!["b".into()]));
    assert_eq!(store.roles_of("v"), Ok(vec!["b".into()]));
}

#[test]
fn root_cannot_be_removed_while_auth_is_on() {
    let mut store = AuthStore::with_root();
    assert_eq!(store.delete_user("root"), Err(Error::InvalidAuthMgmt));
    assert_eq!(store.delete_role("root"), Err(Error::InvalidAuthMgmt));
    assert_eq!(store.revoke_role("root", "root"), Err(Error::InvalidAuthMgmt));
    store.disable();
    assert_eq!(store.revoke_role("root", "root"), Ok(()));
    assert_eq!(store.delete_role("root"), Ok(()));
    assert_eq!(store.delete_user("root"), Ok(()));
}

#[test]
fn missing_and_duplicate_names_are_errors() {
    let mut store = AuthStore::default();
    store.add_user("u", "p").unwrap();
    store.add_role("r").unwrap();
    assert_eq!(store.add_user("u", "q"), Err(Error::UserAlreadyExist));
    assert_eq!(store.add_role("r"), Err(Error::RoleAlreadyExist));
    assert_eq!(store.roles_of("x"), Err(Error::UserNotFound));
    assert_eq!(store.delete_user("x"), Err(Error::UserNotFound));
    assert_eq!(store.passwd("x", "p"), Err(Error::UserNotFound));
    assert_eq!(store.grant_role("x", "r"), Err(Error::UserNotFound));
    assert_eq!(store.grant_role("u", "x"), Err(Error::RoleNotFound));
    assert_eq!(store.revoke_role("x", "r"), Err(Error::UserNotFound));
    assert_eq!(store.revoke_role("u", "x"), Err(Error::RoleNotGranted));
    assert_eq!(store.perms_of("x"), Err(Error::RoleNotFound));
    assert_eq!(store.delete_role("x"), Err(Error::RoleNotFound));
    assert_eq!(store.grant("x", read_permission("a", "")), Err(Error::RoleNotFound));
    assert_eq!(store.revision(), 3); // a refusal changes nothing
}

#[test]
fn role_root_reports_full_access_only_in_late_patches() {
    let mut store = AuthStore::default();
    assert_eq!(store.perms_of("root"), Err(Error::RoleNotFound));
    store.add_role("root").unwrap();
    store.grant("root", read_permission("a", "")).unwrap();
    assert_eq!(store.perms_of("root").unwrap(), vec![read_permission("a", "")]);
    let late = store.with_patch_level(PatchLevel::Late);
    let perms = late.perms_of("root").unwrap();
    assert_eq!(perms, vec![readwrite_permission("", "\0")]);
    assert_eq!(perms[0].perm_type(), Type::Readwrite);
}

#[test]
fn lists_are_sorted_regardless_of_insertion_order() {
    let mut store = AuthStore::default();
    for name in ["dave", "alice", "carol", "bob"] {
        store.add_user(name, "p").unwrap();
        store.add_role(name).unwrap();
    }
    for role in ["carol", "alice", "bob"] {
        store.grant_role("dave", role).unwrap();
    }
    let names = ["alice", "bob", "carol", "dave"];
    assert_eq!(store.user_list(&AuthUserListRequest {}).unwrap().users, names);
    assert_eq!(store.role_list(&AuthRoleListRequest {}).unwrap().roles, names);
    assert_eq!(store.roles_of("dave").unwrap(), names[..3]);
}

#[test]
fn errors_map_to_etcds_grpc_statuses() {
    for (error, code, text) in [
        (Error::UserNotFound, Code::FailedPrecondition, "etcdserver: user name not found"),
        (Error::UserAlreadyExist, Code::FailedPrecondition, "etcdserver: user name already exists"),
        (
            Error::AuthOldRevision,
            Code::InvalidArgument,
            "etcdserver: revision of auth store is old",
        ),
        (Error::PermissionDenied, Code::PermissionDenied, "etcdserver: permission denied"),
        (Error::InvalidAuthToken, Code::Unauthenticated, "etcdserver: invalid auth token"),
        (
            Error::NoPasswordUser,
            Code::Unknown,
            "auth: authentication failed, password was given for no password user",
        ),
    ] {
        assert_eq!(proto::Status::from(error), proto::Status::new(code, text));
    }
    // Recorded from `snapshot save` and `defrag`.
    assert_eq!(
        Error::PermissionDenied.into_unmapped_status().to_string(),
        "rpc error: code = Unknown desc = auth: permission denied"
    );
}

//! Property tests over random requests, permission ranges and bucket bytes.

use std::collections::BTreeSet;

use auth::{Access, AuthStore, Pairs, PatchLevel, RangePermissions};
use proptest::prelude::*;
use proto::authpb::permission::Type;
use proto::authpb::{Permission, Role};

use crate::support::StoreExt;

/// All keys of one to four letters `a`, `b`, and the zero byte: enough to tell any two ranges with
/// ends of up to three letters apart.
fn all_keys() -> Vec<Vec<u8>> {
    let mut keys: Vec<Vec<u8>> = vec![vec![]];
    let mut last = keys.clone();
    for _ in 0..4 {
        last = last
            .iter()
            .flat_map(|key| [0, b'a', b'b'].map(|letter| [&key[..], &[letter]].concat()))
            .collect();
        keys.extend(last.iter().cloned());
    }
    keys.retain(|key| !key.is_empty());
    keys
}

/// The reference definition of a wire range, for one key.
fn is_in_range(key: &[u8], begin: &[u8], end: &[u8]) -> bool {
    match end {
        [] => key == begin,
        [0] => key >= begin,
        end => begin <= key && key < end,
    }
}

fn any_key(at_least: usize) -> impl Strategy<Value = Vec<u8>> {
    prop::collection::vec(prop::sample::select(vec![0, b'a', b'b']), at_least..=3)
}

fn any_permission() -> impl Strategy<Value = Permission> {
    // Types that etcd does not know allow nothing.
    (0..=3, any_key(1), any_key(0)).prop_map(|(perm_type, key, range_end)| Permission {
        perm_type,
        key: key.into(),
        range_end: range_end.into(),
    })
}

fn grants_access(permission: &Permission, access: Access) -> bool {
    match Type::try_from(permission.perm_type) {
        Ok(Type::Readwrite) => true,
        Ok(Type::Read) => access == Access::Read,
        Ok(Type::Write) => access == Access::Write,
        Err(_) => false,
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(500))]

    #[test]
    fn a_range_is_allowed_exactly_when_every_key_of_it_is(
        roles in prop::collection::vec(prop::collection::vec(any_permission(), 0..5), 0..4),
        (key, end) in (any_key(1), any_key(0)),
    ) {
        let as_role = |perms: &Vec<Permission>| Role {
            name: "r".into(),
            key_permission: perms.clone(),
        };
        let listed: Vec<Role> = roles.iter().map(as_role).collect();
        let merged = RangePermissions::from_roles(&listed);
        let wanted: Vec<Vec<u8>> =
            all_keys().into_iter().filter(|one| is_in_range(one, &key, &end)).collect();
        for access in [Access::Read, Access::Write] {
            let every = wanted.iter().all(|one| {
                roles.iter().flatten().any(|permission| {
                    grants_access(permission, access)
                        && is_in_range(one, &permission.key, &permission.range_end)
                })
            });
            // An empty range contains no keys, so the model does not define its result.
            if !wanted.is_empty() {
                let allowed = merged.allows(access, &key, &end);
                prop_assert_eq!(allowed, every, "{:?} {:?} {:?}", access, key, end);
            }
        }
    }
}

/// One request. Names are small numbers, so that they collide often.
#[derive(Clone, Debug)]
enum Step {
    AddUser(u8, bool),
    DeleteUser(u8),
    Passwd(u8),
    AddRole(u8),
    DeleteRole(u8),
    GrantRole(u8, u8),
    RevokeRole(u8, u8),
    Grant(u8, Permission),
    Revoke(u8, Permission),
    Enable,
    Disable,
}

fn any_step() -> impl Strategy<Value = Step> {
    let name = || 0u8..4;
    prop_oneof![
        (name(), any::<bool>()).prop_map(|(user, with)| Step::AddUser(user, with)),
        name().prop_map(Step::DeleteUser),
        name().prop_map(Step::Passwd),
        name().prop_map(Step::AddRole),
        name().prop_map(Step::DeleteRole),
        (name(), name()).prop_map(|(user, role)| Step::GrantRole(user, role)),
        (name(), name()).prop_map(|(user, role)| Step::RevokeRole(user, role)),
        (name(), any_permission()).prop_map(|(role, perm)| Step::Grant(role, perm)),
        (name(), any_permission()).prop_map(|(role, perm)| Step::Revoke(role, perm)),
        Just(Step::Enable),
        Just(Step::Disable),
    ]
}

/// Number 0 is root.
fn numbered_name(number: u8) -> String {
    if number == 0 { "root".into() } else { format!("n{number}") }
}

/// Whether the request was accepted.
fn apply(store: &mut AuthStore, step: &Step) -> bool {
    let result = match step {
        Step::AddUser(user, true) => store.add_passwordless_user(&numbered_name(*user)),
        Step::AddUser(user, false) => store
            .user_add(&proto::etcdserverpb::AuthUserAddRequest {
                name: numbered_name(*user),
                hashed_password: "aGFzaA==".into(),
                ..Default::default()
            })
            .map(|_| ()),
        Step::DeleteUser(user) => store.delete_user(&numbered_name(*user)),
        Step::Passwd(user) => store
            .user_change_password(&proto::etcdserverpb::AuthUserChangePasswordRequest {
                name: numbered_name(*user),
                hashed_password: "bmV3".into(),
                ..Default::default()
            })
            .map(|_| ()),
        Step::AddRole(role) => store.add_role(&numbered_name(*role)),
        Step::DeleteRole(role) => store.delete_role(&numbered_name(*role)),
        Step::GrantRole(user, role) => {
            store.grant_role(&numbered_name(*user), &numbered_name(*role))
        }
        Step::RevokeRole(user, role) => {
            store.revoke_role(&numbered_name(*user), &numbered_name(*role))
        }
        Step::Grant(role, permission) => store.grant(&numbered_name(*role), permission.clone()),
        Step::Revoke(role, permission) => store
            .role_revoke_permission(&proto::etcdserverpb::AuthRoleRevokePermissionRequest {
                role: numbered_name(*role),
                key: permission.key.clone(),
                range_end: permission.range_end.clone(),
            })
            .map(|_| ()),
        Step::Enable => store.enable(),
        Step::Disable => {
            store.disable();
            Ok(())
        }
    };
    result.is_ok()
}

fn check_invariants(store: &AuthStore) -> Result<(), TestCaseError> {
    let users: Vec<String> = store.users().map(str::to_owned).collect();
    let roles: BTreeSet<String> = store.roles().map(str::to_owned).collect();
    prop_assert!(users.is_sorted());
    for user in &users {
        let held = store.roles_of(user).expect("a listed user");
        prop_assert!(held.is_sorted_by(|a, b| a < b), "{held:?}");
        prop_assert!(held.iter().all(|role| role == "root" || roles.contains(role)), "{held:?}");
    }
    for role in &roles {
        let perms = store.perms_of(role).expect("a listed role");
        prop_assert!(perms.is_sorted_by(|a, b| a.key <= b.key), "{perms:?}");
    }
    if store.is_enabled() {
        prop_assert!(store.roles_of("root").expect("auth is on").contains(&"root".to_owned()));
    }
    Ok(())
}

fn copy_buckets<'a>(buckets: &[(&'a str, Pairs)]) -> Vec<(&'a str, Pairs)> {
    buckets.to_vec()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(300))]

    #[test]
    fn random_requests_preserve_the_store_invariants(
        steps in prop::collection::vec(any_step(), 0..60),
        late: bool,
    ) {
        let patches = if late { PatchLevel::Late } else { PatchLevel::Early };
        let mut store = AuthStore::default().with_patch_level(patches);
        for step in &steps {
            let before = store.clone();
            let accepted = apply(&mut store, step);
            prop_assert!(store.revision() >= before.revision());
            prop_assert!(store.revision() <= before.revision() + 1);
            if !accepted {
                prop_assert_eq!(&store, &before, "a refusal changed something: {:?}", step);
            }
            check_invariants(&store)?;
        }
        // The buckets round-trip, and the cached permissions equal freshly built ones.
        let back = AuthStore::from_buckets(&copy_buckets(&store.buckets())).expect("its own");
        prop_assert_eq!(back.with_patch_level(patches), store);
    }

    #[test]
    fn corrupted_buckets_are_rejected_or_round_trip(
        steps in prop::collection::vec(any_step(), 0..30),
        bucket in 0usize..3,
        pair in any::<prop::sample::Index>(),
        change in any::<prop::sample::Index>(),
        byte: u8,
        in_key: bool,
    ) {
        let mut store = AuthStore::default();
        for step in &steps {
            apply(&mut store, step);
        }
        let mut buckets = copy_buckets(&store.buckets());
        let pairs = &mut buckets[bucket].1;
        if !pairs.is_empty() {
            let at = pair.index(pairs.len());
            let bytes = if in_key { &mut pairs[at].0 } else { &mut pairs[at].1 };
            if bytes.is_empty() || byte == 0 {
                bytes.push(byte);
            } else {
                let at = change.index(bytes.len());
                bytes[at] ^= byte;
            }
        }
        if let Ok(read) = AuthStore::from_buckets(&buckets) {
            let again = AuthStore::from_buckets(&copy_buckets(&read.buckets())).expect("its own");
            prop_assert_eq!(again, read);
        }
    }

    #[test]
    fn foreign_buckets_never_panic(
        name in prop::sample::select(vec!["auth", "authUsers", "authRoles", "key"]),
        pairs: Pairs,
    ) {
        let _ = AuthStore::from_buckets(&[(name, pairs)]);
    }
}

//! Runs the range permission cases taken from etcd's tests.

use auth::{Access, AuthStore, RangePermissions, is_valid_permission_range};
use proto::authpb::Role;
use serde_json::Value;
use test_support::read_external;

use crate::support::{StoreExt, read_permission};

/// Converts a table's range end to wire form: null is open-ended.
fn wire_end(end: &Value) -> &str {
    end.as_str().unwrap_or("\0")
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a string")
}

/// Checks a case both against the merged ranges directly and through a store.
fn is_allowed(case: &Value, end: &str) -> [bool; 2] {
    let pairs = case["perms"].as_array().expect("permissions");
    let permissions: Vec<_> =
        pairs.iter().map(|pair| read_permission(text(&pair[0]), wire_end(&pair[1]))).collect();
    let role = Role { name: "r".into(), key_permission: permissions.clone() };
    let key = text(&case["key"]).as_bytes();
    let merged = RangePermissions::from_roles([&role]);

    let mut store = AuthStore::with_root();
    store.add_user("u", "p").expect("a new user");
    for (number, permission) in permissions.into_iter().enumerate() {
        // One role each, so that the union over roles is tried as well.
        let role = format!("r{number}");
        store.add_role(&role).expect("a new role");
        store.grant(&role, permission).expect("a role");
        store.grant_role("u", &role).expect("a user and a role");
    }
    let store_result = store.is_range_permitted(&store.auth_info("u"), key, end.as_bytes());
    [merged.allows(Access::Read, key, end.as_bytes()), store_result.is_ok()]
}

#[test]
#[ignore = "needs external test tables"]
fn range_permissions_match_etcds_test_cases() {
    let text_of_table = read_external("etcd-server/auth_range_perm.jsonl");
    let mut ran = 0;
    let mut failed = Vec::new();
    for line in text_of_table.lines() {
        let case: Value = serde_json::from_str(line).expect("JSON");
        let Some(kind) = case["kind"].as_str() else { continue };
        ran += 1;
        let passed = match kind {
            "range" => is_allowed(&case, wire_end(&case["end"])).map(Value::from),
            "point" => is_allowed(&case, "").map(Value::from),
            "valid" => {
                let end = case["range_end"].as_str().unwrap_or("");
                let valid =
                    is_valid_permission_range(text(&case["key"]).as_bytes(), end.as_bytes());
                [valid.into(), valid.into()]
            }
            other => panic!("unknown kind {other}"),
        };
        let wanted = if kind == "valid" { &case["want_valid"] } else { &case["want_allowed"] };
        if passed.iter().any(|got| got != wanted) {
            failed.push(line);
        }
    }
    println!("auth_range_perm.jsonl: {ran} ran, {} passed, 0 listed", ran - failed.len());
    assert!(failed.is_empty(), "{failed:#?}");
    assert_eq!(ran, 24);
}

//! The calls that etcdctl makes for its credentials and endpoints, by release.

use std::cell::RefCell;

use etcdctl::CallError;
use etcdctl::memory::{Call, MemorySystem};
use prost::Message as _;
use proto::etcdserverpb::alarm_request::AlarmAction;
use proto::etcdserverpb::{AlarmMember, AlarmRequest, AlarmResponse, AuthenticateResponse};
use proto::{Profile, Status, error, method};

/// Runs etcdctl, and returns its exit status and each call as `METHOD ADDRESS TOKEN`.
fn record_calls(
    profile: Profile,
    args: &[&str],
    serve: impl Fn(&Call<'_>) -> Result<Vec<u8>, Status>,
) -> (Option<i32>, Vec<String>) {
    let seen = RefCell::new(Vec::new());
    let mut system = MemorySystem::with_server(|call| {
        let name = call.method.rsplit('/').next().unwrap_or_default();
        let token = call.metadata.token.as_deref().unwrap_or("-");
        seen.borrow_mut().push(format!("{name} {} {token}", call.address));
        (Some(100), serve(call).map(Into::into).map_err(CallError::Status))
    });
    system.profile = profile;
    system.stdin.replace(b" secret \n".to_vec());
    (system.run(args), seen.take())
}

/// Gives the token `t` for the password `secret`, and an empty response to other calls.
fn serve_with_auth(call: &Call<'_>) -> Result<Vec<u8>, Status> {
    match call.method {
        method::auth::AUTHENTICATE if call.request.ends_with(b"\x06secret") => {
            Ok(AuthenticateResponse { header: None, token: "t".into() }.encode_to_vec())
        }
        method::auth::AUTHENTICATE => Err(error::permission_denied()),
        _ => Ok(Vec::new()),
    }
}

const LOGIN: &str = "Authenticate 127.0.0.1:2379 -";

#[test]
fn a_jwt_token_replaces_the_login() {
    let (_, seen) = record_calls(
        Profile::V3_7,
        &["get", "k", "--auth-jwt-token=j", "--user=u"],
        serve_with_auth,
    );
    assert_eq!(seen, ["Range 127.0.0.1:2379 j"]);
}

#[test]
fn a_typed_password_is_trimmed() {
    let (_, seen) = record_calls(Profile::V3_4, &["get", "k", "--user=u"], serve_with_auth);
    assert_eq!(seen, [LOGIN, "Range 127.0.0.1:2379 t"]);
}

#[test]
fn the_member_list_for_cluster_has_a_token_in_3_7() {
    let args = ["endpoint", "health", "--cluster", "--user=u:secret"];
    assert_eq!(
        record_calls(Profile::V3_5, &args, serve_with_auth).1,
        ["MemberList 127.0.0.1:2379 -"]
    );
    assert_eq!(
        record_calls(Profile::V3_7, &args, serve_with_auth).1,
        [LOGIN, "MemberList 127.0.0.1:2379 t"]
    );
}

#[test]
fn a_maintenance_call_reuses_the_token_in_3_7() {
    let args = ["endpoint", "status", "--user=u:secret"];
    assert_eq!(record_calls(Profile::V3_5, &args, serve_with_auth).1.len(), 3);
    assert_eq!(
        record_calls(Profile::V3_7, &args, serve_with_auth).1,
        [LOGIN, "Status 127.0.0.1:2379 t"]
    );
}

#[test]
fn the_client_of_3_7_logs_in_when_auth_is_enabled_later() {
    let serve = |call: &Call<'_>| match call.method {
        _ if call.now_us == 0 => Err(error::auth_not_enabled()),
        method::kv::PUT if call.metadata.token.is_none() => Err(error::user_empty()),
        _ => serve_with_auth(call),
    };
    let args = ["put", "k", "v", "--user=u:secret"];
    assert_eq!(record_calls(Profile::V3_4, &args, serve).0, Some(1));
    assert_eq!(record_calls(Profile::V3_7, &args, serve).0, Some(0));
}

#[test]
fn a_denied_disarm_is_an_error_in_3_7() {
    let serve = |call: &Call<'_>| match AlarmRequest::decode(call.request).map(|it| it.action()) {
        Ok(AlarmAction::Get) => {
            let alarms = vec![AlarmMember { member_id: 1, alarm: 1 }];
            Ok(AlarmResponse { header: None, alarms }.encode_to_vec())
        }
        _ => Err(error::permission_denied()),
    };
    assert_eq!(record_calls(Profile::V3_7, &["alarm", "disarm"], serve).0, Some(1));
}

#[test]
fn endpoints_are_trimmed_and_follow_the_first_scheme() {
    let args = ["get", "k", "--endpoints=http://a, https://127.0.0.1:1"];
    assert_eq!(record_calls(Profile::V3_7, &args, serve_with_auth).1, ["Range 127.0.0.1:1 -"]);
}

#[test]
fn an_old_auth_revision_is_retried_without_a_login_but_not_with_a_given_token() {
    let serve = |call: &Call<'_>| match call.now_us {
        0 => Err(error::auth_old_revision()),
        _ => Ok(Vec::new()),
    };
    assert_eq!(record_calls(Profile::V3_7, &["del", "k"], serve).0, Some(0));
    assert_eq!(record_calls(Profile::V3_7, &["del", "k", "--auth-jwt-token=j"], serve).0, Some(1));
}

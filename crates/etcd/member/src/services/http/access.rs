//! Authentication and authorization for API v2 (`v2http/client_auth.go`): basic authentication
//! against v2 users, the certificate's common name if enabled, or the role `guest`.

use proto::http::header;

use super::HttpCall;
use super::records::{GUEST, ROOT, Role, User, V2AuthError};
use crate::services::context::ServiceContext;
use crate::state::PERMS;
use v2store::Code;

/// Whether the caller may manage the cluster.
pub(super) fn has_root_access(ctx: &mut ServiceContext<'_>, http_call: &HttpCall<'_>) -> bool {
    if !is_v2_auth_enabled(ctx) {
        return true;
    }
    let user = match header(&http_call.request.headers, "Authorization") {
        None if ctx.flags.client_cert_auth => user_from_certificate(ctx, http_call),
        _ => user_from_basic_auth(ctx, http_call),
    };
    user.is_some_and(|user| user.has_role(ROOT))
}

/// Whether the caller may perform this request on a key. As in etcd, a guest's recursive request is
/// checked as if it were for the key alone.
pub(super) fn has_key_access(
    ctx: &mut ServiceContext<'_>,
    http_call: &HttpCall<'_>,
    key: &str,
    recursive: bool,
) -> bool {
    if !is_v2_auth_enabled(ctx) {
        return true;
    }
    let write = !matches!(http_call.request.method.as_str(), "GET" | "HEAD");
    let named = header(&http_call.request.headers, "Authorization").is_some_and(|a| !a.is_empty());
    let user = match named {
        true => user_from_basic_auth(ctx, http_call),
        false if ctx.flags.client_cert_auth => user_from_certificate(ctx, http_call),
        false => None,
    };
    let Some(user) = user else {
        let guest = v2_role(ctx, GUEST);
        return !named && guest.is_ok_and(|guest| guest.has_access(key, false, write));
    };
    user.roles
        .iter()
        .flatten()
        .any(|name| v2_role(ctx, name).is_ok_and(|role| role.has_access(key, recursive, write)))
}

fn user_from_basic_auth(ctx: &mut ServiceContext<'_>, http_call: &HttpCall<'_>) -> Option<User> {
    let text = header(&http_call.request.headers, "Authorization")?;
    let (scheme, encoded) = text.split_once(' ')?;
    let decoded =
        golang::base64::decode_padded(encoded).filter(|_| scheme.eq_ignore_ascii_case("basic"))?;
    let decoded = String::from_utf8(decoded).ok()?;
    let (name, password) = decoded.split_once(':')?;
    let user = v2_user(ctx, name).ok()?;
    ::auth::verify(password, &user.password).then_some(user)
}

fn user_from_certificate(ctx: &mut ServiceContext<'_>, http_call: &HttpCall<'_>) -> Option<User> {
    let name = http_call.metadata.common_name.as_deref()?;
    v2_user(ctx, name).ok()
}

pub(super) fn is_v2_auth_enabled(ctx: &mut ServiceContext<'_>) -> bool {
    v2_resource(ctx, "enabled").is_ok_and(|value| value == "true")
}

/// In etcd a name with slashes can resolve to any record, including one that the caller wrote. Here
/// such a user does not exist.
pub(super) fn v2_user(ctx: &mut ServiceContext<'_>, name: &str) -> Result<User, V2AuthError> {
    if !is_valid_name(name) {
        return Err(V2AuthError::Auth(404, format!("User {name} does not exist.")));
    }
    parse_user(name, v2_resource(ctx, &format!("users/{name}")).map_err(V2AuthError::V2))
}

pub(super) fn v2_role(ctx: &mut ServiceContext<'_>, name: &str) -> Result<Role, V2AuthError> {
    if name == ROOT {
        return Ok(Role::with_full_access(ROOT));
    }
    if !is_valid_name(name) {
        return Err(V2AuthError::Auth(404, format!("Role {name} does not exist.")));
    }
    parse_role(name, v2_resource(ctx, &format!("roles/{name}")).map_err(V2AuthError::V2))
}

/// Reads a record locally; etcd counts it as a read of the store.
fn v2_resource(ctx: &mut ServiceContext<'_>, resource: &str) -> Result<String, v2store::Error> {
    let unix_ns = ctx.unix_ns();
    let event = ctx.state.get_v2(&format!("{PERMS}/{resource}"), false, unix_ns)?;
    Ok(event.node.value.unwrap_or_default())
}

/// The names of all users or roles.
pub(super) fn v2_names(
    ctx: &mut ServiceContext<'_>,
    resources: &str,
) -> Result<Vec<String>, V2AuthError> {
    let unix_ns = ctx.unix_ns();
    match ctx.state.get_v2(&format!("{PERMS}/{resources}"), false, unix_ns) {
        Ok(event) => {
            let names = event.node.nodes.iter().filter_map(|node| node.key.rsplit('/').next());
            Ok(names.map(str::to_owned).collect())
        }
        Err(error) if error.code == Code::KeyNotFound => Ok(Vec::new()),
        Err(error) => Err(V2AuthError::V2(error)),
    }
}

/// Whether the name is a single path segment.
fn is_valid_name(name: &str) -> bool {
    v2store::clean_path(name).strip_prefix('/') == Some(name) && !name.contains('/')
}

/// A user's record as it came from the store.
pub(super) fn parse_user(
    name: &str,
    found: Result<String, V2AuthError>,
) -> Result<User, V2AuthError> {
    let json =
        found.map_err(|failure| map_not_found(failure, &format!("User {name} does not exist.")))?;
    User::from_json(json.as_bytes()).map(User::with_root_role).ok_or(V2AuthError::Server)
}

/// A role's record as it came from the store.
pub(super) fn parse_role(
    name: &str,
    found: Result<String, V2AuthError>,
) -> Result<Role, V2AuthError> {
    let json =
        found.map_err(|failure| map_not_found(failure, &format!("Role {name} does not exist.")))?;
    Role::from_json(json.as_bytes()).ok_or(V2AuthError::Server)
}

/// Converts a key-not-found error into a 404 with this text.
pub(super) fn map_not_found(failure: V2AuthError, text: &str) -> V2AuthError {
    match failure {
        V2AuthError::V2(error) if error.code == Code::KeyNotFound => {
            V2AuthError::Auth(404, text.into())
        }
        failure => failure,
    }
}

//! Authentication and authorization for API v2 (`v2http/client_auth.go`): basic authentication
//! against v2 users, the certificate's common name if enabled, or the role `guest`.

use proto::http::header;

use super::Ask;
use super::records::{Failure, GUEST, ROOT, Role, User};
use crate::services::context::ServiceContext;
use crate::state::PERMS;
use v2store::Code;

/// Whether the caller may manage the cluster.
pub(super) fn has_root_access(ctx: &mut ServiceContext<'_>, ask: &Ask<'_>) -> bool {
    if !is_v2_auth_enabled(ctx) {
        return true;
    }
    let user = match header(&ask.request.headers, "Authorization") {
        None if ctx.flags.client_cert_auth => certified_user(ctx, ask),
        _ => basic_user(ctx, ask),
    };
    user.is_some_and(|user| user.has_role(ROOT))
}

/// Whether the caller may perform this request on a key. As in etcd, a guest's recursive request is
/// checked as if it were for the key alone.
pub(super) fn has_key_access(
    ctx: &mut ServiceContext<'_>,
    ask: &Ask<'_>,
    key: &str,
    recursive: bool,
) -> bool {
    if !is_v2_auth_enabled(ctx) {
        return true;
    }
    let write = !matches!(ask.request.method.as_str(), "GET" | "HEAD");
    let named = header(&ask.request.headers, "Authorization").is_some_and(|a| !a.is_empty());
    let user = match named {
        true => basic_user(ctx, ask),
        false if ctx.flags.client_cert_auth => certified_user(ctx, ask),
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

fn basic_user(ctx: &mut ServiceContext<'_>, ask: &Ask<'_>) -> Option<User> {
    let text = header(&ask.request.headers, "Authorization")?;
    let (scheme, encoded) = text.split_once(' ')?;
    let decoded =
        golang::base64::decode_padded(encoded).filter(|_| scheme.eq_ignore_ascii_case("basic"))?;
    let decoded = String::from_utf8(decoded).ok()?;
    let (name, password) = decoded.split_once(':')?;
    let user = v2_user(ctx, name).ok()?;
    ::auth::verify(password, &user.password).then_some(user)
}

fn certified_user(ctx: &mut ServiceContext<'_>, ask: &Ask<'_>) -> Option<User> {
    let name = ask.metadata.common_name.as_deref()?;
    v2_user(ctx, name).ok()
}

pub(super) fn is_v2_auth_enabled(ctx: &mut ServiceContext<'_>) -> bool {
    v2_resource(ctx, "enabled").is_ok_and(|value| value == "true")
}

/// In etcd a name with slashes can resolve to any record, including one that the caller wrote. Here
/// such a user does not exist.
pub(super) fn v2_user(ctx: &mut ServiceContext<'_>, name: &str) -> Result<User, Failure> {
    if !is_name(name) {
        return Err(Failure::Auth(404, format!("User {name} does not exist.")));
    }
    read_user(name, v2_resource(ctx, &format!("users/{name}")).map_err(Failure::V2))
}

pub(super) fn v2_role(ctx: &mut ServiceContext<'_>, name: &str) -> Result<Role, Failure> {
    if name == ROOT {
        return Ok(Role::full(ROOT));
    }
    if !is_name(name) {
        return Err(Failure::Auth(404, format!("Role {name} does not exist.")));
    }
    read_role(name, v2_resource(ctx, &format!("roles/{name}")).map_err(Failure::V2))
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
) -> Result<Vec<String>, Failure> {
    let unix_ns = ctx.unix_ns();
    match ctx.state.get_v2(&format!("{PERMS}/{resources}"), false, unix_ns) {
        Ok(event) => {
            let names = event.node.nodes.iter().filter_map(|node| node.key.rsplit('/').next());
            Ok(names.map(str::to_owned).collect())
        }
        Err(error) if error.code == Code::KeyNotFound => Ok(Vec::new()),
        Err(error) => Err(Failure::V2(error)),
    }
}

/// Whether the name is a single path segment.
fn is_name(name: &str) -> bool {
    v2store::clean_path(name).strip_prefix('/') == Some(name) && !name.contains('/')
}

/// A user's record as it came from the store.
pub(super) fn read_user(name: &str, found: Result<String, Failure>) -> Result<User, Failure> {
    let json = found.map_err(|failure| absent(failure, &format!("User {name} does not exist.")))?;
    User::read(json.as_bytes()).map(User::with_root_role).ok_or(Failure::Server)
}

/// A role's record as it came from the store.
pub(super) fn read_role(name: &str, found: Result<String, Failure>) -> Result<Role, Failure> {
    let json = found.map_err(|failure| absent(failure, &format!("Role {name} does not exist.")))?;
    Role::read(json.as_bytes()).ok_or(Failure::Server)
}

/// Converts a key-not-found error into a 404 with this text.
pub(super) fn absent(failure: Failure, text: &str) -> Failure {
    match failure {
        Failure::V2(error) if error.code == Code::KeyNotFound => Failure::Auth(404, text.into()),
        failure => failure,
    }
}

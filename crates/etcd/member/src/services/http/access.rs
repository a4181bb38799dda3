//! Authentication and authorization for API v2 (`v2http/client_auth.go`): basic authentication
//! against v2 users, the certificate's common name if enabled, or the role `guest`.

use proto::http::header;

use super::Ask;
use super::records::{Failure, GUEST, ROOT, Role, User};
use crate::services::desk::Desk;
use crate::state::PERMS;
use v2store::Code;

/// Whether the caller may manage the cluster.
pub(super) fn has_root_access(desk: &mut Desk<'_>, ask: &Ask<'_>) -> bool {
    if !is_v2_auth_enabled(desk) {
        return true;
    }
    let user = match header(&ask.request.headers, "Authorization") {
        None if desk.flags.client_cert_auth => certified_user(desk, ask),
        _ => basic_user(desk, ask),
    };
    user.is_some_and(|user| user.has_role(ROOT))
}

/// Whether the caller may perform this request on a key. As in etcd, a guest's recursive request is
/// checked as if it were for the key alone.
pub(super) fn has_key_access(
    desk: &mut Desk<'_>,
    ask: &Ask<'_>,
    key: &str,
    recursive: bool,
) -> bool {
    if !is_v2_auth_enabled(desk) {
        return true;
    }
    let write = !matches!(ask.request.method.as_str(), "GET" | "HEAD");
    let named = header(&ask.request.headers, "Authorization").is_some_and(|a| !a.is_empty());
    let user = match named {
        true => basic_user(desk, ask),
        false if desk.flags.client_cert_auth => certified_user(desk, ask),
        false => None,
    };
    let Some(user) = user else {
        let guest = v2_role(desk, GUEST);
        return !named && guest.is_ok_and(|guest| guest.has_access(key, false, write));
    };
    user.roles
        .iter()
        .flatten()
        .any(|name| v2_role(desk, name).is_ok_and(|role| role.has_access(key, recursive, write)))
}

fn basic_user(desk: &mut Desk<'_>, ask: &Ask<'_>) -> Option<User> {
    let text = header(&ask.request.headers, "Authorization")?;
    let (scheme, encoded) = text.split_once(' ')?;
    let decoded =
        proto::base64::decode_padded(encoded).filter(|_| scheme.eq_ignore_ascii_case("basic"))?;
    let decoded = String::from_utf8(decoded).ok()?;
    let (name, password) = decoded.split_once(':')?;
    let user = v2_user(desk, name).ok()?;
    ::auth::verify(password, &user.password).then_some(user)
}

fn certified_user(desk: &mut Desk<'_>, ask: &Ask<'_>) -> Option<User> {
    let name = ask.metadata.common_name.as_deref()?;
    v2_user(desk, name).ok()
}

pub(super) fn is_v2_auth_enabled(desk: &mut Desk<'_>) -> bool {
    v2_resource(desk, "enabled").is_ok_and(|value| value == "true")
}

/// In etcd a name with slashes can resolve to any record, including one that the caller wrote. Here
/// such a user does not exist.
pub(super) fn v2_user(desk: &mut Desk<'_>, name: &str) -> Result<User, Failure> {
    if !is_name(name) {
        return Err(Failure::Auth(404, format!("User {name} does not exist.")));
    }
    read_user(name, v2_resource(desk, &format!("users/{name}")).map_err(Failure::V2))
}

pub(super) fn v2_role(desk: &mut Desk<'_>, name: &str) -> Result<Role, Failure> {
    if name == ROOT {
        return Ok(Role::full(ROOT));
    }
    if !is_name(name) {
        return Err(Failure::Auth(404, format!("Role {name} does not exist.")));
    }
    read_role(name, v2_resource(desk, &format!("roles/{name}")).map_err(Failure::V2))
}

/// Reads a record locally; etcd counts it as a read of the store.
fn v2_resource(desk: &mut Desk<'_>, resource: &str) -> Result<String, v2store::Error> {
    let unix_ns = desk.unix_ns();
    let event = desk.state.get_v2(&format!("{PERMS}/{resource}"), false, unix_ns)?;
    Ok(event.node.value.unwrap_or_default())
}

/// The names of all users or roles.
pub(super) fn v2_names(desk: &mut Desk<'_>, resources: &str) -> Result<Vec<String>, Failure> {
    let unix_ns = desk.unix_ns();
    match desk.state.get_v2(&format!("{PERMS}/{resources}"), false, unix_ns) {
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

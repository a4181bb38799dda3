//! v2 users and roles: their records under `/2`, and how grants change them
//! (`etcdserver/api/v2auth`). They are independent of v3 auth.
//!
//! A list that is nil in Go is `None` here, because etcd encodes and compares nil and empty lists
//! differently.

use serde_json::Value;
use v2store::json_string;

use super::HttpResponse;
use crate::state::json_strings;

pub(super) const ROOT: &str = "root";
pub(super) const GUEST: &str = "guest";

type NullableList = Option<Vec<String>>;

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct User {
    pub(super) user: String,
    /// Plain text in a request, hashed in a stored record.
    pub(super) password: String,
    pub(super) roles: NullableList,
    pub(super) grant: Vec<String>,
    pub(super) revoke: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Role {
    pub(super) role: String,
    pub(super) permissions: Permissions,
    pub(super) grant: Option<Permissions>,
    pub(super) revoke: Option<Permissions>,
}

/// Patterns of keys; one that ends in `*` is a prefix.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Permissions {
    pub(super) read: NullableList,
    pub(super) write: NullableList,
}

/// The error of a v2 auth request.
#[derive(Clone, Debug)]
pub(super) enum V2AuthError {
    /// HTTP status and message, without the `auth: ` prefix.
    Auth(u32, String),
    V2(v2store::Error),
    /// An internal error whose details are hidden from the client.
    Server,
}

impl V2AuthError {
    pub(super) fn to_response(&self) -> HttpResponse {
        match self {
            V2AuthError::Auth(status, text) => {
                HttpResponse::json_error(*status, &format!("auth: {text}"))
            }
            V2AuthError::V2(error) => HttpResponse::v2_error(error),
            V2AuthError::Server => HttpResponse::internal_error(),
        }
    }
}

impl User {
    /// Returns `None` if the JSON is not a valid user.
    pub(super) fn from_json(json: &[u8]) -> Option<User> {
        let object: Value = serde_json::from_slice(json).ok().filter(Value::is_object)?;
        Some(User {
            user: parse_string(&object["user"])?,
            password: parse_string(&object["password"])?,
            roles: parse_list(&object["roles"])?,
            grant: parse_list(&object["grant"])?.unwrap_or_default(),
            revoke: parse_list(&object["revoke"])?.unwrap_or_default(),
        })
    }

    /// The JSON for storage or a response; an empty password is omitted.
    pub(super) fn to_json(&self) -> String {
        let password = match self.password.as_str() {
            "" => String::new(),
            password => format!(",\"password\":{}", json_string(password)),
        };
        let user = json_string(&self.user);
        let roles = list_json(&self.roles);
        format!("{{\"user\":{user}{password},\"roles\":{roles}}}")
    }

    /// The user `root` always has the role `root`, regardless of its record.
    pub(super) fn with_root_role(mut self) -> User {
        if self.user == ROOT && !self.has_role(ROOT) {
            self.roles.get_or_insert_default().push(ROOT.into());
        }
        self
    }

    pub(super) fn has_role(&self, name: &str) -> bool {
        self.roles.iter().flatten().any(|role| role == name)
    }

    /// The user after applying a change whose password is already hashed.
    pub(super) fn merge(&self, change: &User) -> Result<User, V2AuthError> {
        let mut roles = self.roles.clone().unwrap_or_default();
        for role in &change.grant {
            if roles.contains(role) {
                let text = format!("Granting duplicate role {role} for user {}", change.user);
                return Err(V2AuthError::Auth(409, text));
            }
            roles.push(role.clone());
        }
        for role in &change.revoke {
            if !roles.contains(role) {
                let text = format!("Revoking ungranted role {role} for user {}", change.user);
                return Err(V2AuthError::Auth(409, text));
            }
            roles.retain(|known| known != role);
        }
        primitives::sort(&mut roles);
        let password = match change.password.as_str() {
            "" => self.password.clone(),
            password => password.to_owned(),
        };
        Ok(User { user: self.user.clone(), password, roles: Some(roles), ..User::default() })
    }
}

impl Role {
    /// A role with full access: root always, and guest when auth is first enabled.
    pub(super) fn with_full_access(name: &str) -> Role {
        let all = || Some(vec!["/*".to_owned()]);
        let permissions = Permissions { read: all(), write: all() };
        Role { role: name.into(), permissions, ..Role::default() }
    }

    /// Returns `None` if the JSON is not a valid role.
    pub(super) fn from_json(json: &[u8]) -> Option<Role> {
        let object: Value = serde_json::from_slice(json).ok().filter(Value::is_object)?;
        let optional = |value: &Value| match value {
            Value::Null => Some(None),
            value => Permissions::from_json(value).map(Some),
        };
        Some(Role {
            role: parse_string(&object["role"])?,
            permissions: optional(&object["permissions"])?.unwrap_or_default(),
            grant: optional(&object["grant"])?,
            revoke: optional(&object["revoke"])?,
        })
    }

    pub(super) fn to_json(&self) -> String {
        let read = list_json(&self.permissions.read);
        let write = list_json(&self.permissions.write);
        let role = json_string(&self.role);
        format!(
            "{{\"role\":{role},\"permissions\":{{\"kv\":{{\"read\":{read},\"write\":{write}}}}}}}"
        )
    }

    /// Whether a request updates a role rather than creating one.
    pub(super) fn is_update(&self) -> bool {
        [&self.grant, &self.revoke].into_iter().flatten().any(|p| !p.is_empty())
    }

    /// The role after applying a change.
    pub(super) fn merge(&self, change: &Role) -> Result<Role, V2AuthError> {
        let mut permissions = self.permissions.clone();
        if let Some(grant) = &change.grant {
            permissions = Permissions {
                read: grant_patterns(&permissions.read, &grant.read, "read")?,
                write: grant_patterns(&permissions.write, &grant.write, "write")?,
            };
        }
        if let Some(revoke) = &change.revoke {
            permissions = Permissions {
                read: revoke_patterns(&permissions.read, &revoke.read),
                write: revoke_patterns(&permissions.write, &revoke.write),
            };
        }
        Ok(Role { role: self.role.clone(), permissions, ..Role::default() })
    }

    /// Whether the role grants access to a key or, if `recursive`, to everything below it.
    pub(super) fn has_access(&self, key: &str, recursive: bool, write: bool) -> bool {
        if self.role == ROOT {
            return true;
        }
        let list = if write { &self.permissions.write } else { &self.permissions.read };
        list.iter().flatten().any(|pattern| match pattern.strip_suffix('*') {
            Some(prefix) => key.starts_with(prefix),
            None => !recursive && key == pattern,
        })
    }
}

impl Permissions {
    fn from_json(value: &Value) -> Option<Permissions> {
        value.as_object()?;
        let kv = &value["kv"];
        if !kv.is_null() && !kv.is_object() {
            return None;
        }
        Some(Permissions { read: parse_list(&kv["read"])?, write: parse_list(&kv["write"])? })
    }

    pub(super) fn is_empty(&self) -> bool {
        [&self.read, &self.write].into_iter().flatten().all(Vec::is_empty)
    }
}

fn grant_patterns(
    known: &NullableList,
    more: &NullableList,
    kind: &str,
) -> Result<NullableList, V2AuthError> {
    let mut list = known.clone().unwrap_or_default();
    for pattern in more.iter().flatten() {
        if list.contains(pattern) {
            let text = format!("Granting duplicate {kind} permission {pattern}");
            return Err(V2AuthError::Auth(409, text));
        }
        list.push(pattern.clone());
    }
    primitives::sort(&mut list);
    Ok(Some(list))
}

/// Revoking a permission that was never granted is not an error.
fn revoke_patterns(known: &NullableList, less: &NullableList) -> NullableList {
    let mut list = known.clone().unwrap_or_default();
    list.retain(|pattern| !less.iter().flatten().any(|gone| gone == pattern));
    primitives::sort(&mut list);
    Some(list)
}

fn parse_string(value: &Value) -> Option<String> {
    match value {
        Value::Null => Some(String::new()),
        value => value.as_str().map(str::to_owned),
    }
}

fn parse_list(value: &Value) -> Option<NullableList> {
    match value {
        Value::Null => Some(None),
        Value::Array(texts) => {
            texts.iter().map(parse_string).collect::<Option<Vec<String>>>().map(Some)
        }
        _ => None,
    }
}

fn list_json(list: &NullableList) -> String {
    list.as_ref().map_or("null".into(), |list| json_strings(list))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn roles_grant_access_to_matching_keys() {
        let role =
            Role::from_json(br#"{"role":"r","permissions":{"kv":{"read":["/a","/d/*",""]}}}"#);
        let role = role.expect("a role");
        for (key, recursive, write, access) in [
            ("/a", false, false, true),
            ("/a", true, false, false),
            ("/a", false, true, false),
            ("/ab", false, false, false),
            ("/d/x/y", true, false, true),
            ("/d", false, false, false),
            ("", false, false, true),
        ] {
            assert_eq!(role.has_access(key, recursive, write), access, "{key} {recursive} {write}");
        }
        assert!(Role::with_full_access(ROOT).has_access("/x", true, true));
    }

    #[test]
    fn records_are_the_json_that_etcd_writes() {
        let user =
            User::from_json(br#"{"user":"a","password":"p","grant":["r"]}"#).expect("a user");
        assert_eq!(user.to_json(), r#"{"user":"a","password":"p","roles":null}"#);
        let merged = User { password: String::new(), ..user.clone() }.merge(&user);
        assert_eq!(
            merged.expect("a grant").to_json(),
            r#"{"user":"a","password":"p","roles":["r"]}"#
        );
        let root = User { user: ROOT.into(), ..User::default() }.with_root_role();
        assert_eq!(root.to_json(), r#"{"user":"root","roles":["root"]}"#);
        let role = Role::from_json(br#"{"role":"<r>"}"#).expect("a role");
        let json = r#"{"role":"\u003cr\u003e","permissions":{"kv":{"read":null,"write":null}}}"#;
        assert_eq!(role.to_json(), json);
        for bad in ["", "null", "[]", "{", r#"{"user":1}"#, r#"{"roles":["a",1]}"#] {
            assert_eq!(User::from_json(bad.as_bytes()), None, "{bad}");
        }
        for bad in ["[]", r#"{"permissions":[]}"#, r#"{"grant":{"kv":1}}"#] {
            assert_eq!(Role::from_json(bad.as_bytes()), None, "{bad}");
        }
    }
}

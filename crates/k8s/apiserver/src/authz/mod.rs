//! Authorization (`--authorization-mode`, `pkg/authorization`): each mode is tried in turn until
//! one allows the request.
//!
//! Left out: `ABAC`, `Webhook`, and a configuration's conditions.

mod node;
mod rbac;
#[cfg(test)]
mod tests;

use std::rc::Rc;

use apimachinery::Value;
use apimachinery::status::Status;

use crate::request::{Request, Target};
use crate::responses::ResourceName;
use crate::serve::Server;

const ALL: &str = "*";
const MASTERS: &str = "system:masters";

/// The user making a request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct User {
    pub(crate) name: String,
    pub(crate) groups: Vec<String>,
}

impl User {
    /// An authenticated user.
    pub(crate) fn authenticated(name: &str, groups: impl IntoIterator<Item = String>) -> User {
        let mut groups: Vec<String> = groups.into_iter().collect();
        groups.push("system:authenticated".into());
        User { name: name.into(), groups }
    }

    pub(crate) fn anonymous() -> User {
        User { name: "system:anonymous".into(), groups: vec!["system:unauthenticated".into()] }
    }

    pub(crate) fn is_authenticated(&self) -> bool {
        !["", "system:anonymous"].contains(&self.name.as_str())
    }

    fn is_in_group(&self, group: &str) -> bool {
        self.groups.iter().any(|own| own == group)
    }
}

/// An authorization mode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mode {
    AlwaysAllow,
    AlwaysDeny,
    Node,
    Rbac,
}

impl Mode {
    /// Parses the flag's values. The error is printed at startup.
    pub(crate) fn parse_all(names: &[String]) -> Result<Vec<Mode>, String> {
        let read = |name: &String| match name.as_str() {
            "AlwaysAllow" => Ok(Mode::AlwaysAllow),
            "AlwaysDeny" => Ok(Mode::AlwaysDeny),
            "Node" => Ok(Mode::Node),
            "RBAC" => Ok(Mode::Rbac),
            "ABAC" | "Webhook" => Err(format!("authorization-mode {name} is not in this lab")),
            _ => Err(format!("authorization-mode \"{name}\" is not a valid mode")),
        };
        names.iter().map(read).collect()
    }
}

/// The attributes of a request that authorization checks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Attributes {
    pub(crate) verb: String,
    pub(crate) target: AuthzTarget,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum AuthzTarget {
    Objects(Target),
    /// A non-resource URL.
    Path(String),
}

impl Attributes {
    /// As `RequestInfo` reads it.
    fn from_request(request: &Request) -> Attributes {
        let Some(target) = request.target() else {
            let verb = request.method.to_lowercase();
            return Attributes { verb, target: AuthzTarget::Path(request.path.clone()) };
        };
        let verb = match (request.method.as_str(), &target.name) {
            ("GET" | "HEAD", _) if request.is_query_set("watch") => "watch",
            ("GET" | "HEAD", Some(_)) => "get",
            ("GET" | "HEAD", None) => "list",
            ("POST", _) => "create",
            ("PUT", _) => "update",
            ("PATCH", _) => "patch",
            ("DELETE", Some(_)) => "delete",
            _ => "deletecollection",
        };
        // A Namespace object counts as being in its own namespace.
        let namespace = match (&target.namespace, target.plural.as_str()) {
            (None, "namespaces") if target.group.is_empty() => target.name.clone(),
            (namespace, _) => namespace.clone(),
        };
        Attributes {
            verb: verb.into(),
            target: AuthzTarget::Objects(Target { namespace, ..target }),
        }
    }

    fn namespace(&self) -> Option<&str> {
        match &self.target {
            AuthzTarget::Objects(target) => target.namespace.as_deref(),
            AuthzTarget::Path(_) => None,
        }
    }

    /// `pods/log`.
    fn resource(target: &Target) -> String {
        match &target.subresource {
            Some(subresource) => format!("{}/{subresource}", target.plural),
            None => target.plural.clone(),
        }
    }

    fn forbidden_error(&self, user: &User, why: &str) -> Status {
        let why = if why.is_empty() { String::new() } else { format!(": {why}") };
        let name = &user.name;
        let verb = &self.verb;
        match &self.target {
            AuthzTarget::Path(path) => {
                let message =
                    format!("forbidden: User \"{name}\" cannot {verb} path \"{path}\"{why}");
                let details = Some(Value::Object(serde_json::Map::new()));
                Status { details, ..Status::new(403, "Forbidden", message) }
            }
            AuthzTarget::Objects(target) => {
                let place = match &target.namespace {
                    Some(namespace) => format!("in the namespace \"{namespace}\""),
                    None => "at the cluster scope".into(),
                };
                let resource = Attributes::resource(target);
                let group = &target.group;
                let why = format!(
                    "User \"{name}\" cannot {verb} resource \"{resource}\" in API group \"{group}\" {place}{why}"
                );
                let named = ResourceName {
                    group: group.clone(),
                    plural: target.plural.clone(),
                    kind: String::new(),
                };
                match &target.name {
                    Some(name) => named.forbidden_error(name, &why),
                    None => {
                        let message = format!("{} is forbidden: {why}", named.qualified());
                        Status { message, ..named.forbidden_error("", &why) }
                    }
                }
            }
        }
    }
}

/// Authorizes a request. Returns the reason for allowing it, which may be empty.
///
/// # Errors
/// The reasons for the denial, if the authorizers give any.
pub(crate) async fn authorize(
    server: &Rc<Server>,
    user: &User,
    attributes: &Attributes,
) -> Result<String, String> {
    if user.is_in_group(MASTERS) {
        return Ok(String::new());
    }
    let mut reasons = Vec::new();
    let modes = server.modes.borrow().clone();
    for mode in modes {
        let decided = match mode {
            Mode::AlwaysAllow => return Ok(String::new()),
            Mode::AlwaysDeny => return Err("Everything is forbidden.".into()),
            Mode::Node => node::authorize(server, user, attributes).await,
            Mode::Rbac => rbac::authorize(server, user, attributes).await,
        };
        match decided {
            Ok(reason) => return Ok(reason),
            Err(why) if why.is_empty() => {}
            Err(why) => reasons.push(why),
        }
    }
    Err(reasons.join("\n"))
}

/// Applies impersonation, authorizes the request and returns the effective user.
pub(crate) async fn authorize_request(
    server: &Rc<Server>,
    user: User,
    request: &Request,
) -> Result<User, Status> {
    if server.modes.borrow().first() == Some(&Mode::AlwaysAllow) {
        return Ok(user);
    }
    let user = impersonate(server, user, request).await?;
    let attributes = Attributes::from_request(request);
    let Err(why) = authorize(server, &user, &attributes).await else { return Ok(user) };
    let Some(account) = rbac::controller_account(&user, request.client_component()) else {
        return Err(attributes.forbidden_error(&user, &why));
    };
    match authorize(server, &account, &attributes).await {
        Ok(_) => Ok(account),
        Err(why) => Err(attributes.forbidden_error(&account, &why)),
    }
}

/// Deleting an unreadable object needs a separate verb in addition to `delete`.
pub(crate) async fn authorize_unsafe_delete(
    server: &Rc<Server>,
    user: &User,
    target: &Target,
    named: &ResourceName,
) -> Result<(), Status> {
    let verb = "unsafe-delete-ignore-read-errors";
    let attributes = Attributes { verb: verb.into(), target: AuthzTarget::Objects(target.clone()) };
    authorize(server, user, &attributes).await.map(drop).map_err(|why| {
        let why = format!("not permitted to do \"{verb}\", reason: {why}");
        named.forbidden_error(target.name.as_deref().unwrap_or_default(), &why)
    })
}

/// The identity named by `--as` and `--as-group`, if the user may impersonate it.
async fn impersonate(server: &Rc<Server>, user: User, request: &Request) -> Result<User, Status> {
    let name = request.header("Impersonate-User").to_string();
    if name.is_empty() {
        return Ok(user);
    }
    let groups: Vec<String> = request.headers("Impersonate-Group").map(String::from).collect();
    let account = name.strip_prefix("system:serviceaccount:").and_then(|rest| rest.split_once(':'));
    let own = match account {
        Some((namespace, name)) => ("serviceaccounts", Some(namespace), name),
        None => ("users", None, name.as_str()),
    };
    let all = groups.iter().map(|group| ("groups", None, group.as_str()));
    for (plural, namespace, name) in std::iter::once(own).chain(all) {
        let target = Target {
            group: String::new(),
            version: "v1".into(),
            namespace: namespace.map(String::from),
            plural: plural.into(),
            name: Some(name.into()),
            subresource: None,
        };
        let attributes =
            Attributes { verb: "impersonate".into(), target: AuthzTarget::Objects(target) };
        authorize(server, &user, &attributes)
            .await
            .map_err(|why| attributes.forbidden_error(&user, &why))?;
    }
    let of_account = account.into_iter().flat_map(|(namespace, _)| {
        ["system:serviceaccounts".into(), format!("system:serviceaccounts:{namespace}")]
    });
    Ok(User::authenticated(&name, groups.into_iter().chain(of_account)))
}

//! The RBAC authorizer (`plugin/pkg/auth/authorizer/rbac`).
//!
//! An aggregated role has no rules until the aggregation controller fills them in.

use std::rc::Rc;

use apimachinery::{ResourceExt, Value};

use super::{ALL, Attributes, AuthzTarget, User};
use crate::registry::Resource;
use crate::serve::Server;
use crate::storage::StoredObject;

const GROUP: &str = "rbac.authorization.k8s.io";
const CONTROLLERS: &str = "system:kube-controller-manager";

/// Whether a list contains one of these words or the wildcard.
fn matches_any(list: &Value, words: &[&str]) -> bool {
    list.items().iter().map(Value::text).any(|own| own == ALL || words.contains(&own))
}

/// `RuleAllows`.
pub(super) fn rule_allows(rule: &Value, attributes: &Attributes) -> bool {
    if !matches_any(&rule["verbs"], &[&attributes.verb]) {
        return false;
    }
    match &attributes.target {
        AuthzTarget::Path(path) => {
            rule["nonResourceURLs"].items().iter().map(Value::text).any(|own| {
                own == path || own.strip_suffix('*').is_some_and(|begins| path.starts_with(begins))
            })
        }
        AuthzTarget::Objects(target) => {
            let resource = Attributes::resource(target);
            let of_all = target.subresource.as_ref().map(|sub| format!("*/{sub}"));
            let names = &rule["resourceNames"];
            let name = target.name.as_deref().unwrap_or_default();
            matches_any(&rule["apiGroups"], &[&target.group])
                && matches_any(
                    &rule["resources"],
                    &[&resource, of_all.as_deref().unwrap_or(&resource)],
                )
                && (names.items().is_empty() || names.items().iter().any(|own| own == name))
        }
    }
}

/// The cached objects of an RBAC resource; none if the server does not serve it.
#[derive(Default)]
struct Lister(Option<Rc<Resource>>);

impl Lister {
    async fn for_resource(server: &Rc<Server>, plural: &str) -> Lister {
        let resource = server.registry.get(GROUP, "v1", plural);
        if let Some(resource) = &resource {
            server.start_cache(resource);
            resource.cache.wait_until_ready().await;
        }
        Lister(resource)
    }

    fn all(&self) -> Vec<Rc<StoredObject>> {
        self.0.as_ref().map(|resource| resource.cache.objects()).unwrap_or_default()
    }

    /// By `NAME` or `NAMESPACE/NAME`.
    fn get(&self, server: &Server, name: &str) -> Option<Rc<StoredObject>> {
        let resource = self.0.as_ref()?;
        resource.cache.get(&format!("{}{}/{name}", server.prefix, resource.dir))
    }
}

fn decoded_object(stored: &Rc<StoredObject>) -> Option<&Value> {
    stored.object().as_ref().ok()
}

/// The description of a subject, if it matches the user.
fn match_subject(subject: &Value, namespace: &str, user: &User) -> Option<String> {
    let name = subject["name"].text();
    match subject["kind"].text() {
        "User" => (user.name == name).then(|| format!("User \"{name}\"")),
        "Group" => user.is_in_group(name).then(|| format!("Group \"{name}\"")),
        "ServiceAccount" => {
            let own = subject["namespace"].text();
            let namespace = if own.is_empty() { namespace } else { own };
            let account = user.name.strip_prefix("system:serviceaccount:");
            let is_own = account.and_then(|it| it.split_once(':')) == Some((namespace, name));
            is_own.then(|| format!("ServiceAccount \"{name}/{namespace}\""))
        }
        _ => None,
    }
}

/// Checks each role bound to the user until one allows the request. If none does, the error lists
/// missing roles.
pub(super) async fn authorize(
    server: &Rc<Server>,
    user: &User,
    attributes: &Attributes,
) -> Result<String, String> {
    let cluster_roles = Lister::for_resource(server, "clusterroles").await;
    let everywhere = Lister::for_resource(server, "clusterrolebindings").await;
    let mut roles = Lister::default();
    let mut own = Lister::default();
    if attributes.namespace().is_some() {
        roles = Lister::for_resource(server, "roles").await;
        own = Lister::for_resource(server, "rolebindings").await;
    }
    let inside = attributes.namespace().unwrap_or_default();
    let everywhere = everywhere.all();
    let own = own.all();
    let own =
        own.iter().filter_map(decoded_object).filter(|it| it["metadata"]["namespace"] == inside);
    let everywhere = everywhere.iter().filter_map(decoded_object);
    let bindings = everywhere.map(|it| ("", it)).chain(own.map(|it| (inside, it)));
    let mut errors = Vec::new();
    for (namespace, binding) in bindings {
        let mut subjects = binding["subjects"].items().iter();
        let Some(subject) = subjects.find_map(|it| match_subject(it, namespace, user)) else {
            continue;
        };
        let kind = binding["roleRef"]["kind"].text();
        let name = &binding["roleRef"]["name"];
        let role = match kind {
            "Role" => roles.get(server, &format!("{namespace}/{}", name.text())),
            _ => cluster_roles.get(server, name.text()),
        };
        let Some(role) = role.as_ref().and_then(decoded_object) else {
            errors.push(format!("{}s.{GROUP} {name} not found", kind.to_lowercase()));
            continue;
        };
        if !role["rules"].items().iter().any(|rule| rule_allows(rule, attributes)) {
            continue;
        }
        let own = binding.name();
        let binding = if namespace.is_empty() {
            format!("ClusterRoleBinding \"{own}\"")
        } else {
            format!("RoleBinding \"{own}/{namespace}\"")
        };
        return Ok(format!("RBAC: allowed by {binding} of {kind} {name} to {subject}"));
    }
    match &errors[..] {
        [] => Err(String::new()),
        [one] => Err(format!("RBAC: {one}")),
        all => Err(format!("RBAC: [{}]", all.join(", "))),
    }
}

/// Upstream, each controller requests a token for its own service account. Here the controller
/// manager uses one identity and names the controller in its user agent.
pub(super) fn controller_account(user: &User, part: &str) -> Option<User> {
    let is_own = user.name == CONTROLLERS && !part.is_empty();
    let groups = ["system:serviceaccounts", "system:serviceaccounts:kube-system"].map(String::from);
    is_own
        .then(|| User::authenticated(&format!("system:serviceaccount:kube-system:{part}"), groups))
}

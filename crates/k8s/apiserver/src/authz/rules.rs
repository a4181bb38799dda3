//! The RBAC authorizer (`plugin/pkg/auth/authorizer/rbac`).
//!
//! An aggregated role has no rules until the aggregation controller fills them in.

use std::rc::Rc;

use apimachinery::{ResourceExt, Value};

use super::{ALL, Attributes, User, What};
use crate::registry::Resource;
use crate::serve::Server;
use crate::storage::Stored;

const GROUP: &str = "rbac.authorization.k8s.io";
const CONTROLLERS: &str = "system:kube-controller-manager";

/// Whether a list contains one of these words or the wildcard.
fn has(list: &Value, words: &[&str]) -> bool {
    list.items().iter().map(Value::text).any(|own| own == ALL || words.contains(&own))
}

/// `RuleAllows`.
pub(super) fn allows(rule: &Value, attributes: &Attributes) -> bool {
    if !has(&rule["verbs"], &[&attributes.verb]) {
        return false;
    }
    match &attributes.what {
        What::Path(path) => rule["nonResourceURLs"].items().iter().map(Value::text).any(|own| {
            own == path || own.strip_suffix('*').is_some_and(|begins| path.starts_with(begins))
        }),
        What::Objects(target) => {
            let resource = Attributes::resource(target);
            let of_all = target.subresource.as_ref().map(|sub| format!("*/{sub}"));
            let names = &rule["resourceNames"];
            let name = target.name.as_deref().unwrap_or_default();
            has(&rule["apiGroups"], &[&target.group])
                && has(&rule["resources"], &[&resource, of_all.as_deref().unwrap_or(&resource)])
                && (names.items().is_empty() || names.items().iter().any(|own| own == name))
        }
    }
}

/// The cached objects of an RBAC resource; none if the server does not serve it.
#[derive(Default)]
struct Objects(Option<Rc<Resource>>);

impl Objects {
    async fn of(server: &Rc<Server>, plural: &str) -> Objects {
        let resource = server.registry.get(GROUP, "v1", plural);
        if let Some(resource) = &resource {
            server.follow(resource);
            resource.cache.ready().await;
        }
        Objects(resource)
    }

    fn all(&self) -> Vec<Rc<Stored>> {
        self.0.as_ref().map(|resource| resource.cache.objects()).unwrap_or_default()
    }

    /// By `NAME` or `NAMESPACE/NAME`.
    fn get(&self, server: &Server, name: &str) -> Option<Rc<Stored>> {
        let resource = self.0.as_ref()?;
        resource.cache.get(&format!("{}{}/{name}", server.prefix, resource.dir))
    }
}

fn readable(stored: &Rc<Stored>) -> Option<&Value> {
    stored.object.as_ref().ok()
}

/// The description of a subject, if it matches the user.
fn meant(subject: &Value, namespace: &str, user: &User) -> Option<String> {
    let name = subject["name"].text();
    match subject["kind"].text() {
        "User" => (user.name == name).then(|| format!("User \"{name}\"")),
        "Group" => user.is_in(name).then(|| format!("Group \"{name}\"")),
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
pub(super) async fn decide(
    server: &Rc<Server>,
    user: &User,
    attributes: &Attributes,
) -> Result<String, String> {
    let cluster_roles = Objects::of(server, "clusterroles").await;
    let everywhere = Objects::of(server, "clusterrolebindings").await;
    let (mut roles, mut own) = (Objects::default(), Objects::default());
    if attributes.namespace().is_some() {
        roles = Objects::of(server, "roles").await;
        own = Objects::of(server, "rolebindings").await;
    }
    let inside = attributes.namespace().unwrap_or_default();
    let (everywhere, own) = (everywhere.all(), own.all());
    let own = own.iter().filter_map(readable).filter(|it| it["metadata"]["namespace"] == inside);
    let everywhere = everywhere.iter().filter_map(readable);
    let bindings = everywhere.map(|it| ("", it)).chain(own.map(|it| (inside, it)));
    let mut errors = Vec::new();
    for (namespace, binding) in bindings {
        let mut subjects = binding["subjects"].items().iter();
        let Some(subject) = subjects.find_map(|it| meant(it, namespace, user)) else { continue };
        let (kind, name) = (binding["roleRef"]["kind"].text(), &binding["roleRef"]["name"]);
        let role = match kind {
            "Role" => roles.get(server, &format!("{namespace}/{}", name.text())),
            _ => cluster_roles.get(server, name.text()),
        };
        let Some(role) = role.as_ref().and_then(readable) else {
            errors.push(format!("{}s.{GROUP} {name} not found", kind.to_lowercase()));
            continue;
        };
        if !role["rules"].items().iter().any(|rule| allows(rule, attributes)) {
            continue;
        }
        let own = binding.name();
        let binding = match namespace.is_empty() {
            true => format!("ClusterRoleBinding \"{own}\""),
            false => format!("RoleBinding \"{own}/{namespace}\""),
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
pub(super) fn account_of(user: &User, part: &str) -> Option<User> {
    let is_own = user.name == CONTROLLERS && !part.is_empty();
    let groups = ["system:serviceaccounts", "system:serviceaccounts:kube-system"].map(String::from);
    is_own.then(|| User::known(&format!("system:serviceaccount:kube-system:{part}"), groups))
}

//! The resources of Kubernetes 1.37: their names, kinds, groups and key prefixes under `/registry`.
//!
//! Mirrors discovery (`kubectl api-resources -o wide`), name resolution in `client-go/restmapper`,
//! and the special prefixes of `pkg/kubeapiserver`. Left out: versions that are disabled by
//! default, and `autoscaling/v1`.

mod table;

use std::sync::LazyLock;

use serde_json::Value;

use crate::ResourceExt;

/// A built-in resource or a custom one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Resource {
    pub plural: String,
    pub singular: String,
    pub kind: String,
    /// Empty for the core group.
    pub group: String,
    pub version: String,
    pub namespaced: bool,
    pub short_names: Vec<String>,
    pub categories: Vec<String>,
    pub verbs: Vec<String>,
    /// `status`, `scale`, `log`, ...
    pub subresources: Vec<String>,
    /// The key prefix under `/registry`; empty for resources that are never stored.
    pub directory: String,
}

/// The built-in ones, in the order of discovery.
pub fn builtin() -> &'static [Resource] {
    static ALL: LazyLock<Vec<Resource>> = LazyLock::new(table::parse);
    &ALL
}

/// The built-in resource of a kind.
pub fn find_by_kind(api_version: &str, kind: &str) -> Option<&'static Resource> {
    builtin().iter().find(|own| own.kind == kind && own.api_version() == api_version)
}

/// Resolves a plural, singular or short name, optionally followed by a group or a version and group
/// (`deploy`, `deployments.apps`, `deployments.v1.apps`). The first match wins.
pub fn find<'r>(resources: &'r [Resource], word: &str) -> Option<&'r Resource> {
    let (name, rest) = word.split_once('.').unwrap_or((word, ""));
    let with_version = rest.split_once('.').and_then(|(version, group)| {
        let exact = |own: &Resource| own.version == version && own.group == group;
        find_by_name(resources, name, exact)
    });
    with_version
        .or_else(|| find_by_name(resources, name, |own| rest.is_empty() || own.group == rest))
        .or_else(|| find_by_name(resources, name, |own| own.group.starts_with(rest)))
}

fn find_by_name<'r>(
    resources: &'r [Resource],
    name: &str,
    fits: impl Fn(&Resource) -> bool,
) -> Option<&'r Resource> {
    let lower = name.to_lowercase();
    let is_full = |own: &&Resource| (own.plural == lower || own.singular == lower) && fits(own);
    let is_short = |own: &&Resource| own.short_names.iter().any(|short| short == name) && fits(own);
    resources.iter().find(is_full).or_else(|| resources.iter().find(is_short))
}

impl Resource {
    /// The custom resources of a CRD, one for each served version.
    pub fn from_crd(definition: &Value) -> Vec<Resource> {
        let spec = &definition["spec"];
        let list = |value: &Value| value.items().iter().map(Value::string).collect();
        let names = &spec["names"];
        let group = spec["group"].string();
        let plural = names["plural"].string();
        let kind = names["kind"].string();
        let versions = spec["versions"].items().iter();
        let served = versions.filter(|version| version["served"] == true).map(|version| Resource {
            singular: match names["singular"].as_str() {
                Some(singular) if !singular.is_empty() => singular.to_string(),
                _ => kind.to_lowercase(),
            },
            version: version["name"].string(),
            namespaced: spec["scope"] == "Namespaced",
            short_names: list(&names["shortNames"]),
            categories: list(&names["categories"]),
            verbs: split_commas("delete,deletecollection,get,list,patch,create,update,watch"),
            subresources: ["status", "scale"]
                .into_iter()
                .filter(|name| !version["subresources"][name].is_null())
                .map(str::to_string)
                .collect(),
            directory: format!("{group}/{plural}"),
            group: group.clone(),
            plural: plural.clone(),
            kind: kind.clone(),
        });
        served.collect()
    }

    /// `v1`, `apps/v1`.
    pub fn api_version(&self) -> String {
        if self.group.is_empty() {
            self.version.clone()
        } else {
            format!("{}/{}", self.group, self.version)
        }
    }

    /// `pods`, `deployments.apps`: how messages name it.
    pub fn qualified_name(&self) -> String {
        qualify_name(&self.plural, &self.group)
    }

    /// `pod`, `deployment.apps`: how kubectl prints it before a name.
    pub fn qualified_singular(&self) -> String {
        qualify_name(&self.singular, &self.group)
    }

    pub fn has_verb(&self, verb: &str) -> bool {
        self.verbs.iter().any(|own| own == verb)
    }

    /// The URL path of an object. An empty name gives the list, an empty namespace all namespaces.
    pub fn url_path(&self, namespace: &str, name: &str) -> String {
        let root = if self.group.is_empty() { "/api" } else { "/apis" };
        let mut path = format!("{root}/{}", self.api_version());
        if self.namespaced && !namespace.is_empty() {
            path = path + "/namespaces/" + namespace;
        }
        path = path + "/" + &self.plural;
        if name.is_empty() { path } else { path + "/" + name }
    }

    /// The etcd key of an object. With an empty name (and namespace) it is the prefix of a list,
    /// ending in a slash.
    pub fn etcd_key(&self, prefix: &str, namespace: &str, name: &str) -> String {
        let mut key = format!("{prefix}/{}/", self.directory);
        if self.namespaced && !namespace.is_empty() {
            key = key + namespace + "/";
        }
        key + name
    }
}

fn qualify_name(name: &str, group: &str) -> String {
    if group.is_empty() { name.to_string() } else { format!("{name}.{group}") }
}

/// Splits a comma-separated list; `-` is the empty list.
fn split_commas(list: &str) -> Vec<String> {
    list.split(',').filter(|word| *word != "-").map(str::to_string).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plural(word: &str) -> Option<String> {
        find(builtin(), word).map(Resource::qualified_name)
    }

    #[test]
    fn kubectl_names_resolve_to_resources() {
        for (word, name) in [
            ("po", "pods"),
            ("Pod", "pods"),
            ("pods.v1.", "pods"),
            ("deploy", "deployments.apps"),
            ("deployments.apps", "deployments.apps"),
            ("deployment.v1.apps", "deployments.apps"),
            ("ingress.networking", "ingresses.networking.k8s.io"),
            ("events", "events"),
            ("ev.events.k8s.io", "events.events.k8s.io"),
            ("crd", "customresourcedefinitions.apiextensions.k8s.io"),
            ("endpoints", "endpoints"),
        ] {
            assert_eq!(plural(word).as_deref(), Some(name), "{word}");
        }
        for word in ["", "nonsense", "PO", "pods.apps", "deployments.v2.apps", "."] {
            assert_eq!(plural(word), None, "{word}");
        }
    }

    #[test]
    fn paths_and_keys_are_the_real_ones() {
        let get = |word| find(builtin(), word).unwrap();
        assert_eq!(get("po").url_path("default", "a"), "/api/v1/namespaces/default/pods/a");
        assert_eq!(get("deploy").url_path("", ""), "/apis/apps/v1/deployments");
        assert_eq!(get("ns").url_path("", "team"), "/api/v1/namespaces/team");
        for (word, namespace, name, key) in [
            ("no", "", "node01", "/registry/minions/node01"),
            ("svc", "default", "nginx", "/registry/services/specs/default/nginx"),
            ("ep", "default", "nginx", "/registry/services/endpoints/default/nginx"),
            ("rc", "default", "", "/registry/controllers/default/"),
            ("ing", "", "", "/registry/ingress/"),
            ("apiservices", "", "v1.", "/registry/apiregistration.k8s.io/apiservices/v1."),
        ] {
            assert_eq!(get(word).etcd_key("/registry", namespace, name), key);
        }
    }

    #[test]
    fn every_resource_has_a_type() {
        for own in builtin() {
            let kind = crate::kinds::find_kind(&own.api_version(), &own.kind);
            assert!(kind.is_some(), "{own:?}");
        }
    }

    #[test]
    fn a_crd_yields_its_served_resources() {
        let definition = serde_json::json!({"spec": {
            "group": "stable.example.com",
            "names": {"plural": "crontabs", "kind": "CronTab", "shortNames": ["ct"]},
            "scope": "Namespaced",
            "versions": [{"name": "v1", "served": true, "subresources": {"status": {}}}, {"name": "v2"}],
        }});
        let custom = Resource::from_crd(&definition);
        assert_eq!(custom.len(), 1);
        assert_eq!(custom[0].qualified_singular(), "crontab.stable.example.com");
        assert_eq!(custom[0].subresources, ["status"]);
        let key = custom[0].etcd_key("/registry", "default", "my-cron");
        assert_eq!(key, "/registry/stable.example.com/crontabs/default/my-cron");
    }
}

//! An API resource, as reported by discovery.

use apimachinery::{ResourceExt, Value};

/// A row of `kubectl api-resources`, or a subresource (`pods/log`).
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Resource {
    /// Empty for the core group.
    pub(crate) group: String,
    pub(crate) version: String,
    /// The plural name, used in paths.
    pub(crate) name: String,
    pub(crate) singular: String,
    pub(crate) kind: String,
    pub(crate) short_names: Vec<String>,
    pub(crate) categories: Vec<String>,
    pub(crate) verbs: Vec<String>,
    pub(crate) is_namespaced: bool,
}

impl Resource {
    pub(super) fn from_discovery(group: &str, version: &str, value: &Value) -> Resource {
        let text = |name: &str| value[name].string();
        let texts = |name: &str| {
            let items = value[name].items().iter();
            items.filter_map(Value::as_str).map(String::from).collect()
        };
        let singular = match text("singularName") {
            name if name.is_empty() => text("kind").to_lowercase(),
            name => name,
        };
        Resource {
            group: group.into(),
            version: version.into(),
            name: text("name"),
            singular,
            kind: text("kind"),
            short_names: texts("shortNames"),
            categories: texts("categories"),
            verbs: texts("verbs"),
            is_namespaced: value["namespaced"].as_bool().unwrap_or_default(),
        }
    }

    /// The resource of an object, from the built-in table instead of discovery.
    pub(crate) fn from_builtin(object: &Value) -> Resource {
        let text = |name: &str| object[name].text();
        let api_version = text("apiVersion");
        let kind = text("kind");
        let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
        let singular = kind.to_lowercase();
        let (name, is_namespaced) = match apimachinery::resources::find_by_kind(api_version, kind) {
            Some(known) => (known.plural.clone(), known.namespaced),
            None => (format!("{singular}s"), true),
        };
        Resource {
            group: group.into(),
            version: version.into(),
            name,
            singular,
            kind: kind.into(),
            is_namespaced,
            ..Resource::default()
        }
    }

    /// `v1`, `apps/v1`.
    pub(crate) fn api_version(&self) -> String {
        if self.group.is_empty() {
            self.version.clone()
        } else {
            format!("{}/{}", self.group, self.version)
        }
    }

    /// `pods`, `deployments.apps`.
    pub(crate) fn full_name(&self) -> String {
        if self.group.is_empty() {
            self.name.clone()
        } else {
            format!("{}.{}", self.name, self.group)
        }
    }

    /// `pod`, `deployment.apps`: the prefix of an object's name in output.
    pub(crate) fn kind_name(&self) -> String {
        let kind = self.kind.to_lowercase();
        if self.group.is_empty() { kind } else { format!("{kind}.{}", self.group) }
    }

    /// The collection path. An empty namespace means all namespaces.
    pub(crate) fn path(&self, namespace: &str) -> String {
        let root = if self.group.is_empty() { "/api" } else { "/apis" };
        if self.is_namespaced && !namespace.is_empty() {
            format!("{root}/{}/namespaces/{namespace}/{}", self.api_version(), self.name)
        } else {
            format!("{root}/{}/{}", self.api_version(), self.name)
        }
    }

    /// The path of one object.
    pub(crate) fn object_path(&self, namespace: &str, name: &str) -> String {
        format!("{}/{name}", self.path(namespace))
    }
}

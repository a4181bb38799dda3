//! The key layout under `/registry`: how a key splits into resource, namespace and name, each
//! resource's category, and notes on the directories whose names do not explain their content.

use super::ROOT;
use primitives::texts;

/// The parts of an object's key.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ObjectKey<'k> {
    /// The resource's directory, such as `pods` or `services/specs`.
    pub resource: &'k str,
    /// Empty for a cluster-scoped object.
    pub namespace: &'k str,
    pub name: &'k str,
}

impl ObjectKey<'_> {
    pub fn parse(key: &str) -> ObjectKey<'_> {
        let path = key.strip_prefix(ROOT).unwrap_or(key);
        let (first, rest) = path.split_once('/').unwrap_or((path, ""));
        let (resource, rest) = match rest.split_once('/') {
            Some((second, rest)) if has_subdirectories(first) => {
                (&path[..first.len() + 1 + second.len()], rest)
            }
            _ => (first, rest),
        };
        let (namespace, name) = rest.split_once('/').unwrap_or(("", rest));
        ObjectKey { resource, namespace, name }
    }
}

/// Whether a directory of `/registry` holds several resources: `services`, or an API group. No
/// resource has a dot in its name.
pub fn has_subdirectories(directory: &str) -> bool {
    directory == "services" || directory.contains('.')
}

/// The resource's name in kubectl, where the directory has another.
pub fn kubectl_name(directory: &str) -> Option<&'static str> {
    match directory {
        "minions" => Some("nodes"),
        "controllers" => Some("replicationcontrollers"),
        "services/specs" => Some("services"),
        "services/endpoints" => Some("endpoints"),
        _ => None,
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Category {
    Workloads,
    Configuration,
    Access,
    Network,
    Nodes,
    Machinery,
    Events,
    Custom,
    Other,
}

/// The resources of each category, separated by spaces.
const CATEGORIES: [(Category, &str); 7] = [
    (
        Category::Workloads,
        "pods deployments replicasets daemonsets statefulsets jobs cronjobs controllers \
         controllerrevisions podtemplates horizontalpodautoscalers poddisruptionbudgets",
    ),
    (
        Category::Configuration,
        "configmaps secrets namespaces limitranges resourcequotas priorityclasses runtimeclasses \
         persistentvolumes persistentvolumeclaims storageclasses volumeattributesclasses",
    ),
    (
        Category::Access,
        "clusterroles clusterrolebindings roles rolebindings serviceaccounts \
         certificatesigningrequests clustertrustbundles podcertificaterequests",
    ),
    (
        Category::Network,
        "services endpointslices ingress ingressclasses networkpolicies ipaddresses servicecidrs \
         ranges",
    ),
    (
        Category::Nodes,
        "minions leases masterleases peerserverleases csinodes csidrivers volumeattachments \
         resourceslices",
    ),
    (
        Category::Machinery,
        "apiregistration.k8s.io apiextensions.k8s.io flowschemas prioritylevelconfigurations \
         mutatingwebhookconfigurations mutatingadmissionpolicies \
         validatingwebhookconfigurations validatingadmissionpolicies \
         mutatingadmissionpolicybindings validatingadmissionpolicybindings",
    ),
    (Category::Events, "events"),
];

impl Category {
    /// The category of a key or directory.
    pub fn for_path(path: &str) -> Category {
        let first = path.strip_prefix(ROOT).and_then(|path| path.split('/').next());
        let first = first.unwrap_or_default();
        let known = CATEGORIES.iter().find(|(_, names)| names.split(' ').any(|it| it == first));
        match known {
            Some((category, _)) => *category,
            None if first.contains('.') => Category::Custom,
            None => Category::Other,
        }
    }

    pub fn title(self) -> &'static str {
        texts(match self {
            Category::Workloads => "Workloads",
            Category::Configuration => "Configuration",
            Category::Access => "Access control",
            Category::Network => "Network",
            Category::Nodes => "Nodes",
            Category::Machinery => "API machinery",
            Category::Events => "Events",
            Category::Custom => "Custom resources",
            Category::Other => "Other",
        })
    }

    /// The CSS class that sets the category's colour.
    pub fn class(self) -> &'static str {
        match self {
            Category::Workloads => "hue-green",
            Category::Configuration => "hue-yellow",
            Category::Access => "hue-blue",
            Category::Network => "hue-teal",
            Category::Nodes => "hue-orange",
            Category::Machinery => "hue-purple",
            Category::Events => "hue-grey",
            Category::Custom => "hue-pink",
            Category::Other => "hue-none",
        }
    }
}

const CUSTOM: &str = texts("Custom resources of this API group");

/// By path below `/registry/`.
const NOTES: [(&str, &str); 19] = [
    ("", texts("All objects of the Kubernetes API")),
    ("apiextensions.k8s.io/", texts("CustomResourceDefinitions, stored as JSON")),
    ("apiregistration.k8s.io/", texts("An API group, named in the path")),
    ("apiregistration.k8s.io/apiservices/", texts("One for each version of each API group")),
    ("controllers/", texts("ReplicationControllers")),
    ("events/", texts("Expire after an hour through an etcd lease")),
    ("ingress/", texts("Ingresses; the directory name is singular")),
    ("ipaddresses/", texts("One for each IP address of a Service")),
    ("leases/", texts("Heartbeats and leader election; not etcd leases")),
    ("masterleases/", texts("One for each running API server")),
    ("minions/", texts("The nodes, which were once called minions")),
    ("peerserverleases/", texts("API servers find each other here")),
    ("ranges/", texts("Allocated node ports and Service addresses")),
    ("secrets/", texts("Plain text unless encrypted at rest")),
    ("serviceaccounts/", texts("Identities of pods and controllers")),
    ("servicecidrs/", texts("The address ranges for Services")),
    ("services/", texts("Services in specs, Endpoints in endpoints")),
    ("services/endpoints/", texts("The pod addresses behind each Service")),
    ("services/specs/", texts("The Service objects")),
];

/// The note for a directory or key, if it has one.
pub fn note_for_key(key: &[u8]) -> Option<&'static str> {
    let key = std::str::from_utf8(key).ok()?;
    if key == "compact_rev_key" {
        return Some(texts("The revision that the API server last compacted"));
    }
    let below = key.strip_prefix(ROOT)?;
    let known = NOTES.iter().find(|(prefix, _)| *prefix == below).map(|(_, note)| *note);
    let is_group = |name: &str| name.contains('.') && !name.contains('/');
    known.or_else(|| below.strip_suffix('/').filter(|name| is_group(name)).map(|_| CUSTOM))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_splits_into_resource_namespace_and_name() {
        for (key, resource, namespace, name) in [
            ("/registry/pods/default/a", "pods", "default", "a"),
            ("/registry/minions/node01", "minions", "", "node01"),
            ("/registry/services/specs/default/a", "services/specs", "default", "a"),
            ("/registry/x.io/crontabs/default/c", "x.io/crontabs", "default", "c"),
            ("/registry/x.io/ovens/c", "x.io/ovens", "", "c"),
            ("compact_rev_key", "compact_rev_key", "", ""),
        ] {
            assert_eq!(ObjectKey::parse(key), ObjectKey { resource, namespace, name });
        }
    }

    #[test]
    fn special_prefixes_have_a_note_and_others_none() {
        for key in
            ["/registry/minions/", "/registry/services/specs/", "/registry/", "compact_rev_key"]
        {
            assert!(note_for_key(key.as_bytes()).is_some(), "{key}");
        }
        assert_eq!(note_for_key(b"/registry/stable.example.com/"), Some(CUSTOM));
        for key in [
            "/registry/pods/",
            "/registry/minions/node01",
            "/registry/apiregistration.k8s.io/apiservices/v1.apps",
            "/registry/stable.example.com/crontabs/",
            "/minions/",
            "",
        ] {
            assert_eq!(note_for_key(key.as_bytes()), None, "{key}");
        }
        assert_eq!(note_for_key(b"/registry/\xff/"), None);
    }
}

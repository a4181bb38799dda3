//! Notes on the Kubernetes key prefixes whose names do not explain their content.

use draw::registry::ROOT;
use draw::texts;

const CUSTOM: &str = texts("custom resources: the group is in the path");

/// Below `/registry/`.
const NOTES: [(&str, &str); 19] = [
    ("", texts("what kube-apiserver stores: type, then namespace if any, then name")),
    ("apiextensions.k8s.io/", texts("definitions of custom resources, stored as JSON")),
    ("apiregistration.k8s.io/", texts("here the API group is in the path")),
    (
        "apiregistration.k8s.io/apiservices/",
        texts("one for each API version; v1. is the core group's"),
    ),
    ("controllers/", texts("replication controllers")),
    ("events/", texts("leave by themselves after an hour: an etcd lease")),
    ("ingress/", texts("ingresses, in the singular")),
    ("ipaddresses/", texts("one for each address that a service has")),
    ("leases/", texts("API objects for heartbeats and elections, no etcd leases")),
    ("masterleases/", texts("one for each running kube-apiserver; an etcd lease of 15 s")),
    ("minions/", texts("the nodes, by their first name; there is no /registry/nodes")),
    ("peerserverleases/", texts("how kube-apiservers know of each other")),
    ("ranges/", texts("which node ports and service addresses are taken")),
    ("secrets/", texts("readable for whoever reads etcd, unless encrypted at rest")),
    ("serviceaccounts/", texts("one called default in each namespace, and the controllers' own")),
    ("servicecidrs/", texts("where addresses of services are taken from")),
    ("services/", texts("two kinds of objects, in specs and endpoints")),
    ("services/endpoints/", texts("the addresses behind each service")),
    ("services/specs/", texts("the services themselves")),
];

/// The note for a prefix or key, if it has one.
pub(crate) fn note(key: &[u8]) -> Option<&'static str> {
    let key = std::str::from_utf8(key).ok()?;
    if key == "compact_rev_key" {
        return Some(texts("how far kube-apiserver has compacted; it begins with no slash"));
    }
    let below = key.strip_prefix(ROOT)?;
    let known = NOTES.iter().find(|(prefix, _)| *prefix == below).map(|(_, note)| *note);
    // No other built-in type has a dot in its directory.
    let is_group = |name: &str| name.contains('.') && !name.contains('/');
    known.or_else(|| below.strip_suffix('/').filter(|name| is_group(name)).map(|_| CUSTOM))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn special_prefixes_have_a_note_and_others_none() {
        for key in
            ["/registry/minions/", "/registry/services/specs/", "/registry/", "compact_rev_key"]
        {
            assert!(note(key.as_bytes()).is_some(), "{key}");
        }
        assert_eq!(note(b"/registry/stable.example.com/"), Some(CUSTOM));
        for key in [
            "/registry/pods/",
            "/registry/minions/node01",
            "/registry/apiregistration.k8s.io/apiservices/v1.apps",
            "/registry/stable.example.com/crontabs/",
            "/minions/",
            "",
        ] {
            assert_eq!(note(key.as_bytes()), None, "{key}");
        }
        assert_eq!(note(b"/registry/\xff/"), None);
    }
}

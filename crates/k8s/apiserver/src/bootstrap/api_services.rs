//! Registers an `APIService` for each locally served group version, including custom resources
//! (`pkg/controlplane/apiserver/aggregator.go`, `pkg/controlplane/controller/crdregistration`).

use std::rc::Rc;

use apimachinery::{ResourceExt, Value};
use serde_json::json;

use super::{APISERVER_MANAGER, BootstrapObject, create};
use crate::objects::{DeleteOptions, ObjectRef};
use crate::serve::Server;

/// Each APIService with its group priority and version priority in discovery.
const PRIORITIES: &[(&str, i64, i64)] = &[
    ("v1.", 18_000, 1),
    ("v1.admissionregistration.k8s.io", 16_700, 15),
    ("v1.apiextensions.k8s.io", 16_700, 15),
    ("v1.apps", 17_800, 15),
    ("v1.authentication.k8s.io", 17_700, 15),
    ("v1.authorization.k8s.io", 17_600, 15),
    ("v1.autoscaling", 17_500, 15),
    ("v2.autoscaling", 17_500, 30),
    ("v1.batch", 17_400, 15),
    ("v1.certificates.k8s.io", 17_300, 15),
    ("v1.coordination.k8s.io", 16_500, 15),
    ("v1.discovery.k8s.io", 16_200, 15),
    ("v1.events.k8s.io", 17_750, 15),
    ("v1.flowcontrol.apiserver.k8s.io", 16_100, 21),
    ("v1.networking.k8s.io", 17_200, 15),
    ("v1.node.k8s.io", 16_300, 15),
    ("v1.policy", 17_100, 15),
    ("v1.rbac.authorization.k8s.io", 17_000, 15),
    ("v1.resource.k8s.io", 16_200, 21),
    ("v1.scheduling.k8s.io", 16_600, 15),
    ("v1.storage.k8s.io", 16_800, 15),
    ("v1.storagemigration.k8s.io", 15_800, 15),
];

/// The APIServices of the built-in groups.
pub(super) fn built_in_services() -> Vec<BootstrapObject> {
    let service = |(name, group, version): &(&str, i64, i64)| {
        (APISERVER_MANAGER, build_api_service(name, [*group, *version], "onstart"))
    };
    PRIORITIES.iter().map(service).collect()
}

fn build_api_service(name: &str, [of_group, of_version]: [i64; 2], managed: &str) -> Value {
    let (version, group) = name.split_once('.').unwrap_or((name, ""));
    let mut object = json!({
        "apiVersion": "apiregistration.k8s.io/v1",
        "kind": "APIService",
        "metadata": { "name": name, "labels": { "kube-aggregator.kubernetes.io/automanaged": managed } },
        "spec": { "version": version, "groupPriorityMinimum": of_group, "versionPriority": of_version },
    });
    if !group.is_empty() {
        object["spec"]["group"] = group.into();
    }
    object
}

/// `v1.stable.example.com` for each served version of a CRD.
fn names_for_crd(definition: &Value) -> Vec<String> {
    let spec = &definition["spec"];
    let group = spec["group"].text();
    let versions = spec["versions"].items().iter();
    let versions = versions.filter(|version| version["served"] == true);
    let versions = versions.filter_map(|version| version["name"].as_str());
    versions.map(|version| format!("{version}.{group}")).collect()
}

/// Creates the APIServices of a new CRD.
pub(crate) async fn register(server: &Rc<Server>, definition: &Value) {
    for name in names_for_crd(definition) {
        create(server, APISERVER_MANAGER, build_api_service(&name, [1_000, 100], "true")).await;
    }
}

/// Deletes the APIServices of a removed CRD, unless another resource still uses them.
pub(crate) async fn unregister(server: &Rc<Server>, definition: &Value) {
    let services = server.registry.get("apiregistration.k8s.io", "v1", "apiservices");
    let Some(resource) = services else { return };
    let others = server.registry.all().into_iter();
    let others = others.map(|other| format!("{}.{}", other.version, other.name.group));
    let others: Vec<String> = others.collect();
    for name in names_for_crd(definition).into_iter().filter(|name| !others.contains(name)) {
        let place = ObjectRef {
            server,
            resource: &resource,
            namespace: None,
            name: &name,
            subresource: "",
        };
        let _ = place.delete(&DeleteOptions::default()).await;
    }
}

#[cfg(test)]
mod tests {
    use apimachinery::resources::builtin;

    use super::*;
    use crate::tests::bench::Bench;

    #[test]
    fn each_group_has_a_discovery_priority() {
        for resource in builtin().iter().filter(|it| it.group != "apiregistration.k8s.io") {
            let name = format!("{}.{}", resource.version, resource.group);
            assert!(PRIORITIES.iter().any(|(own, ..)| *own == name), "{name}");
        }
    }

    #[test]
    fn a_crd_has_an_api_service_while_it_exists() {
        let bench = Bench::new();
        let versions = json!([{ "name": "v1", "served": true }, { "name": "v0", "served": false }]);
        let definition = json!({ "spec": { "group": "stable.example.com", "versions": versions } });
        let server = bench.server.clone();
        let own = definition.clone();
        bench.run(async move { register(&server, &own).await });
        let key = "/registry/apiregistration.k8s.io/apiservices/v1.stable.example.com";
        assert_eq!(bench.sizes.borrow().get(key), Some(&885));
        assert_eq!(bench.written.borrow().len(), 1);
        let server = bench.server.clone();
        bench.run(async move { unregister(&server, &definition).await });
        assert_eq!(bench.object(key), Value::Null);
    }
}

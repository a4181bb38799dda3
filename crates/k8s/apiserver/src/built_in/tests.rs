//! Compares defaulting, admission and validation with a real API server.

use apimachinery::{ResourceExt, Value};
use serde_json::json;

use crate::tests::bench::Bench;
use crate::tests::measured;

fn text_at<'v>(object: &'v Value, path: &str) -> &'v str {
    object.pointer(path).and_then(Value::as_str).unwrap_or_default()
}

/// A bench with the namespaces, accounts and priority classes that the fixtures need.
fn bench() -> Bench {
    let bench = Bench::new();
    for name in ["default", "kube-system", "kube-flannel"] {
        let namespace =
            json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name } });
        bench.send("POST", namespace).unwrap();
    }
    for (namespace, name) in
        [("kube-system", "coredns"), ("kube-system", "kube-proxy"), ("kube-flannel", "flannel")]
    {
        let account = json!({
            "apiVersion": "v1", "kind": "ServiceAccount", "metadata": { "name": name, "namespace": namespace },
        });
        bench.send("POST", account).unwrap();
    }
    for (name, value) in
        [("system-node-critical", 2_000_001_000), ("system-cluster-critical", 2_000_000_000)]
    {
        let class = json!({
            "apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": { "name": name },
            "value": value,
        });
        bench.send("POST", class).unwrap();
    }
    bench
}

/// Merges the managed fields of all managers, except those of subresources.
fn merge_managed_fields(object: &mut Value) {
    let mut all = json!({});
    for entry in object["metadata"]["managedFields"].items() {
        if entry["subresource"].is_null() {
            apimachinery::patch::apply_merge(&mut all, &entry["fieldsV1"]);
        }
    }
    object["metadata"]["managedFields"] = all;
}

/// Creates each object from its last applied configuration and compares it with the stored one.
#[test]
fn manifests_are_stored_as_on_a_real_server() {
    const APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";
    let bench = bench();
    let mut kinds = Vec::new();
    let mut wrong = Vec::new();
    // ControllerRevisions are copies, and Nodes have many writers.
    let others = ["ControllerRevision", "Node"];
    let objects = measured::objects().into_iter();
    for (key, mut real) in objects.filter(|(_, object)| !others.contains(&text_at(object, "/kind")))
    {
        let applied = &real["metadata"]["annotations"][APPLIED];
        let Some(mut own) =
            applied.as_str().and_then(|text| serde_json::from_str::<Value>(text).ok())
        else {
            continue;
        };
        own["metadata"]["annotations"][APPLIED] = applied.clone();
        let created = match bench.send("POST", own) {
            Err(status) if status.reason == "AlreadyExists" => continue,
            created => created.unwrap(),
        };
        kinds.push(text_at(&real, "/kind").to_string());
        assert_eq!(created["metadata"]["name"], real["metadata"]["name"]);
        let mut own = bench.object(&key);
        [&mut real, &mut own].into_iter().for_each(merge_managed_fields);
        measured::collect_differences(&real, &own, &key, &mut wrong);
    }
    // Ignore fields that controllers added later.
    wrong.retain(|text| {
        !text.contains(".status.") && !text.contains("deployment.kubernetes.io/revision")
    });
    assert!(kinds.len() >= 15, "too few objects were compared: {kinds:?}");
    assert!(wrong.is_empty(), "{kinds:?}\n{}", wrong.join("\n"));
}

/// A pod from the template of its owner.
#[test]
fn pod_admission_matches_a_real_server() {
    let bench = bench();
    let objects = measured::objects();
    let mut wrong = Vec::new();
    let mut count = 0;
    for (key, mut real) in
        objects.iter().filter(|(key, _)| key.starts_with("/registry/pods/")).cloned()
    {
        let owner = &real["metadata"]["ownerReferences"][0];
        let owner = objects.iter().find(|(_, object)| object["metadata"]["uid"] == owner["uid"]);
        let Some((_, owner)) = owner.filter(|(_, owner)| owner["kind"] != "Node") else { continue };
        let mut pod = owner["spec"]["template"].clone();
        pod["apiVersion"] = "v1".into();
        pod["kind"] = "Pod".into();
        for field in ["name", "namespace", "labels", "generateName", "ownerReferences"] {
            pod["metadata"][field] = real["metadata"][field].clone();
        }
        if owner["kind"] == "DaemonSet" {
            // Its controller adds node affinity and tolerations.
            for field in ["affinity", "tolerations"] {
                pod["spec"][field] = real["spec"][field].clone();
            }
        }
        bench.send("POST", pod).unwrap();
        let mut own = bench.object(&key);
        for object in [&mut real, &mut own] {
            merge_managed_fields(object);
            let name = object["spec"]["volumes"].items().iter().find_map(|volume| {
                volume["name"].as_str().filter(|name| name.starts_with("kube-api-access-"))
            });
            let text = object.to_string().replace(name.unwrap_or("kube-api-access-"), "TOKEN");
            *object = serde_json::from_str(&text).unwrap();
            object["status"] = object["status"]["qosClass"].clone();
            object["spec"]["nodeName"] = Value::Null;
        }
        measured::collect_differences(&real, &own, &key, &mut wrong);
        count += 1;
    }
    assert_eq!(count, 11, "pods compared");
    assert!(wrong.is_empty(), "{count}\n{}", wrong.join("\n"));
}

#[test]
fn validation_errors_match_a_real_server() {
    let bench = bench();
    let pod = |spec: Value| json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "p" }, "spec": spec });
    let web = |spec: Value| {
        let mut object =
            json!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "web" } });
        object["spec"] = spec;
        object
    };
    let template = json!({
        "metadata": { "labels": { "app": "web" } },
        "spec": { "containers": [{ "name": "c", "image": "nginx" }] },
    });
    let service = |ports: Value| json!({ "apiVersion": "v1", "kind": "Service", "metadata": { "name": "s" }, "spec": { "ports": ports } });
    for (mut object, message) in [
        (pod(json!({})), "Pod \"p\" is invalid: spec.containers: Required value"),
        (
            pod(json!({ "containers": [{ "name": "A", "image": "" }] })),
            "Pod \"p\" is invalid: [spec.containers[0].name: Invalid value: \"A\": a lowercase RFC 1123 label must \
             consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric \
             character (e.g. 'my-name',  or '123-abc', regex used for validation is \
             '[a-z0-9]([-a-z0-9]*[a-z0-9])?'), spec.containers[0].image: Required value]",
        ),
        (
            pod(json!({ "containers": [{ "name": "a", "image": "b", "volumeMounts": [
                { "name": "v", "mountPath": "/v" },
            ] }] })),
            "Pod \"p\" is invalid: spec.containers[0].volumeMounts[0].name: Not found: \"v\"",
        ),
        (
            pod(
                json!({ "containers": [{ "name": "a", "image": "b" }], "serviceAccountName": "no" }),
            ),
            "pods \"p\" is forbidden: error looking up service account default/no: serviceaccount \"no\" not found",
        ),
        (
            pod(json!({ "containers": [{ "name": "a", "image": "b", "resources": {
                "requests": { "cpu": "2" }, "limits": { "cpu": "1" },
            } }] })),
            "Pod \"p\" is invalid: spec.containers[0].resources.requests: Invalid value: \"2\": must be less than or \
             equal to cpu limit of 1",
        ),
        (
            web(json!({ "template": template })),
            "Deployment.apps \"web\" is invalid: spec.selector: Required value",
        ),
        (
            web(json!({ "selector": { "matchLabels": { "app": "shop" } }, "template": template })),
            "Deployment.apps \"web\" is invalid: spec.template.metadata.labels: Invalid value: {\"app\":\"web\"}: \
             `selector` does not match template `labels`",
        ),
        (
            web(
                json!({ "selector": { "matchLabels": { "app": "web" } }, "template": template, "replicas": -1 }),
            ),
            "Deployment.apps \"web\" is invalid: spec.replicas: Invalid value: -1: must be greater than or equal to 0",
        ),
        (service(json!([])), "Service \"s\" is invalid: spec.ports: Required value"),
        (
            service(json!([{ "port": 80_000 }])),
            "Service \"s\" is invalid: [spec.ports[0].port: Invalid value: 80000: must be between 1 and 65535, \
             inclusive, spec.ports[0].targetPort: Invalid value: 80000: must be between 1 and 65535, inclusive]",
        ),
        (
            service(json!([{ "port": 80, "nodePort": 80 }])),
            "Service \"s\" is invalid: spec.ports[0].nodePort: Invalid value: 80: provided port is not in the valid \
             range. The range of valid ports is 30000-32767",
        ),
        (
            json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "t" }, "type": "kubernetes.io/tls" }),
            "Secret \"t\" is invalid: [data[tls.crt]: Required value, data[tls.key]: Required value]",
        ),
    ] {
        object["metadata"]["namespace"] = "default".into();
        assert_eq!(bench.send("POST", object).unwrap_err().message, message);
    }
    let keys = bench.written.borrow();
    assert!(!keys.iter().any(|key| key.starts_with("/registry/services/")), "{keys:?}");
}

#[test]
fn immutable_fields_cannot_be_changed() {
    let bench = bench();
    let deployment = |label: &str| {
        json!({
            "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "web", "namespace": "default" },
            "spec": {
                "selector": { "matchLabels": { "app": label } },
                "template": {
                    "metadata": { "labels": { "app": label } },
                    "spec": { "containers": [{ "name": "c", "image": "nginx" }] },
                },
            },
        })
    };
    bench.send("POST", deployment("web")).unwrap();
    assert_eq!(
        bench.send("PUT", deployment("shop")).unwrap_err().message,
        "Deployment.apps \"web\" is invalid: spec.selector: Invalid value: {\"matchLabels\":{\"app\":\"shop\"}}: \
         field is immutable",
    );
    let pod = |image: &str, name: &str| {
        json!({
            "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "p", "namespace": "default" },
            "spec": { "containers": [{ "name": name, "image": image }] },
        })
    };
    let mut stored = bench.send("POST", pod("nginx", "c")).unwrap();
    stored["spec"]["containers"][0]["image"] = "nginx:1.28".into();
    let stored = bench.send("PUT", stored).unwrap();
    assert_eq!(stored["metadata"]["generation"], 2);
    let mut other = stored.clone();
    other["spec"]["containers"][0]["name"] = "d".into();
    let message = bench.send("PUT", other).unwrap_err().message;
    let begins = "Pod \"p\" is invalid: spec: Forbidden: pod updates may not change fields other than `spec.containers";
    assert!(message.starts_with(begins), "{message}");
    let mut assigned = stored;
    assigned["spec"]["nodeName"] = "another-node".into();
    let message = bench.send("PUT", assigned).unwrap_err().message;
    assert!(message.starts_with(begins), "{message}");
}

#[test]
fn services_allocate_and_release_ips_and_ports() {
    let bench = bench();
    let service = |kind: &str| {
        json!({
            "apiVersion": "v1", "kind": "Service", "metadata": { "name": "s", "namespace": "default" },
            "spec": { "type": kind, "ports": [{ "port": 80 }], "selector": { "app": "web" } },
        })
    };
    let created = bench.send("POST", service("NodePort")).unwrap();
    let address = format!("/registry/ipaddresses/{}", text_at(&created, "/spec/clusterIP"));
    let ports = || text_at(&bench.object("/registry/ranges/servicenodeports"), "/data").to_string();
    assert_eq!(bench.object(&address)["spec"]["parentRef"]["name"], "s");
    assert!((30_086..=32_767).contains(&created["spec"]["ports"][0]["nodePort"].as_i64().unwrap()));
    assert!(!ports().is_empty());
    let order = bench.written.borrow().clone();
    let place = |key: &str| order.iter().position(|own| own == key);
    assert!(place(&address) < place("/registry/services/specs/default/s"));

    let created = bench.send("PUT", service("ClusterIP")).unwrap();
    assert_eq!(
        created["spec"]["ports"],
        json!([{ "port": 80, "protocol": "TCP", "targetPort": 80 }])
    );
    assert_eq!(format!("/registry/ipaddresses/{}", text_at(&created, "/spec/clusterIP")), address);
    assert_eq!(ports(), "");
    bench.send("DELETE", service("ClusterIP")).unwrap();
    assert_eq!(bench.object(&address), Value::Null);
}

/// The sizes of `golden/write-sequences.txt`.
#[test]
fn stored_sizes_of_kubectl_objects_match_a_real_server() {
    let bench = bench();
    let labels = json!({ "app": "nginx" });
    let deployment = json!({
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": { "name": "nginx", "namespace": "default", "labels": labels },
        "spec": {
            "replicas": 2,
            "selector": { "matchLabels": labels },
            "strategy": {},
            "template": {
                "metadata": { "labels": labels },
                "spec": { "containers": [{ "image": "nginx", "name": "nginx", "resources": {} }] },
            },
        },
        "status": {},
    });
    let service = json!({
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": { "name": "nginx", "namespace": "default", "labels": labels },
        "spec": {
            "ports": [{ "port": 80, "protocol": "TCP", "targetPort": 80 }],
            "selector": labels,
        },
        "status": { "loadBalancer": {} },
    });
    let namespace =
        json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": "team-a" } });
    bench.send_as("kubectl-create", "POST", deployment).unwrap();
    let service = bench.send_as("kubectl-expose", "POST", service).unwrap();
    bench.send_as("kubectl-create", "POST", namespace).unwrap();
    let address = text_at(&service, "/spec/clusterIP");
    let shorter = "10.103.160.202".len() - address.len();
    for (key, size) in [
        ("/registry/deployments/default/nginx", 1054),
        ("/registry/services/specs/default/nginx", 558 - 2 * shorter),
        ("/registry/namespaces/team-a", 288),
    ] {
        assert_eq!(bench.sizes.borrow().get(key), Some(&size), "{key}");
    }
}

#[test]
fn server_side_apply_creates_updates_and_skips_no_ops() {
    let bench = bench();
    let web = |image: &str| {
        json!({
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": { "name": "web", "namespace": "default" },
            "spec": {
                "selector": { "matchLabels": { "app": "web" } },
                "template": {
                    "metadata": { "labels": { "app": "web" } },
                    "spec": { "containers": [{ "name": "c", "image": image }] },
                },
            },
        })
    };
    let created = bench.send("PATCH", web("nginx")).unwrap();
    assert_eq!(created["spec"]["progressDeadlineSeconds"], 600);
    assert_eq!(created["metadata"]["generation"], 1);
    let owned = &created["metadata"]["managedFields"][0];
    assert_eq!(owned["operation"], "Apply");
    assert!(owned["fieldsV1"]["f:spec"]["f:progressDeadlineSeconds"].is_null(), "{owned}");
    let revision = bench.revision();
    bench.send("PATCH", web("nginx")).unwrap();
    assert_eq!(bench.revision(), revision);
    let next = bench.send("PATCH", web("nginx:1.28")).unwrap();
    let container = &next["spec"]["template"]["spec"]["containers"][0];
    assert_eq!(container["image"], "nginx:1.28");
    assert_eq!(next["metadata"]["generation"], 2);
}

#[test]
fn no_damaged_manifest_panics() {
    let bench = bench();
    let addons = include_str!("../../../kubeadm/src/data/coredns.yaml");
    let pod = include_str!("../../../kubeadm/tests/recorded/etcd.yaml");
    for valid in addons.split("---\n").chain([pod]) {
        for bytes in test_support::mutations(valid.as_bytes(), 120) {
            let object = apimachinery::yaml::read_file(&bytes).unwrap_or_default();
            let [version, kind] = ["apiVersion", "kind"].map(|field| object[field].text());
            // kubectl sends only the kinds that the server has.
            if apimachinery::resources::find_by_kind(version, kind).is_some() {
                for method in ["POST", "PUT", "PATCH", "DELETE"] {
                    let _ = bench.send(method, object.clone());
                }
            }
        }
    }
}

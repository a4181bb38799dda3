//! Compares the bootstrap writes with those of a real API server.

use super::*;
use crate::tests::bench::Bench;
use crate::tests::measured;

#[test]
fn identity_is_derived_from_the_host_name() {
    assert_eq!(identity("vm"), "apiserver-wlv32tlttr4jl3gtroqexyxapa");
}

/// The keys written by a standalone Kubernetes 1.36 API server.
fn recorded_keys() -> Vec<String> {
    let text = test_support::read_recording("data/golden/apiserver-bootstrap-writes.txt");
    let text = text.lines().take_while(|line| !line.starts_with("213 "));
    let keys = text.filter(|line| line.contains(" CREATE "));
    keys.filter_map(|line| line.split(' ').nth(4)).map(String::from).collect()
}

#[test]
fn bootstrap_writes_match_a_real_server() {
    let bench = Bench::new();
    let server = bench.server.clone();
    let ((), took_us) = bench.run(async move { ensure_objects(&server, 6443, Value::Null).await });
    assert!(took_us < 500_000, "{took_us}");
    let written = bench.written.borrow().clone();
    assert_eq!(written.len(), 196);
    let measured = recorded_keys();
    assert!(!measured.is_empty());
    let missing = measured.iter().filter(|key| !written.contains(key)).map(String::as_str);
    let expected = [
        "/registry/configmaps/kube-system/extension-apiserver-authentication",
        "/registry/leases/kube-system/apiserver-wlv32tlttr4jl3gtroqexyxapa",
        "/registry/masterleases/172.30.1.2",
        "/registry/peerserverleases/apiserver-wlv32tlttr4jl3gtroqexyxapa",
    ];
    assert_eq!(missing.collect::<Vec<_>>(), expected);

    let mut different = Vec::new();
    for (key, real) in measured::objects().into_iter().filter(|(key, _)| written.contains(key)) {
        measured::collect_differences(&real, &bench.object(&key), &key, &mut different);
    }
    let paths = different.iter().filter_map(|text| text.split(" : ").next());
    let paths: Vec<&str> = paths.filter_map(|path| path.strip_prefix("/registry/")).collect();
    let expected = [
        // The controller manager aggregates these.
        "clusterroles/admin.metadata.managedFields",
        "clusterroles/admin.rules",
        "clusterroles/edit.metadata.managedFields",
        "clusterroles/edit.rules",
        // New rules since 1.37.
        "clusterroles/system:controller:device-taint-eviction-controller.rules",
        "clusterroles/system:controller:endpointslice-controller.rules",
        "clusterroles/system:controller:endpointslicemirroring-controller.rules",
        "clusterroles/system:controller:node-controller.rules",
        "clusterroles/system:kube-scheduler.rules",
        "clusterroles/system:node.rules",
        "clusterroles/view.metadata.managedFields",
        "clusterroles/view.rules",
        // These depend on the date, the machine, or later writes by controllers.
        "configmaps/kube-system/kube-apiserver-legacy-service-account-token-tracking.data.since",
        "endpointslices/default/kubernetes.endpoints[0].addresses[0]",
        "endpointslices/default/kubernetes.metadata.generation",
        "servicecidrs/kubernetes.metadata.finalizers",
        "servicecidrs/kubernetes.metadata.managedFields",
        "servicecidrs/kubernetes.status.conditions[0].message",
        "services/endpoints/default/kubernetes.subsets[0].addresses[0].ip",
    ];
    assert_eq!(paths, expected, "{}", different.join("\n"));
}

#[test]
fn a_second_start_changes_nothing() {
    let bench = Bench::new();
    for _ in 0..2 {
        let server = bench.server.clone();
        bench.run(async move { ensure_objects(&server, 6443, Value::Null).await });
    }
    assert_eq!(bench.written.borrow().len(), 196);
    assert_eq!(bench.revision(), 209);
}

#[test]
fn bootstrap_value_sizes_match_a_real_server() {
    let bench = Bench::new();
    let server = bench.server.clone();
    bench.run(async move { ensure_objects(&server, 6443, Value::Null).await });
    let text = test_support::read_recording("data/golden/apiserver-bootstrap-writes.txt");
    let sizes = bench.sizes.borrow();
    let mut same = 0;
    let mut others = Vec::new();
    for line in text.lines() {
        let [_, "CREATE", _, size, key, ..] = line.split(' ').collect::<Vec<_>>()[..] else {
            continue;
        };
        match sizes.get(key) {
            Some(own) if own.to_string() == size => same += 1,
            Some(own) => others.push(format!("{key}: {size} bytes are {own}")),
            None => {}
        }
    }
    // Six roles have other rules since 1.37, and two objects hold another machine's address.
    assert_eq!((same, others.len()), (178, 8), "{}", others.join("\n"));
}

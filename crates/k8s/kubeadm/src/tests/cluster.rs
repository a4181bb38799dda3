//! A cluster's life cycle, with a fake kubelet and API server.

use apimachinery::Value;

use super::bench::Bench;
use super::{bench, run_ok};

/// From a real dry run, whose output matches a real run except for the health checks. The line
/// about the API server's kubelet client certificate is new in 1.37.
const AFTER_START: &str = r#"[upload-config] Storing the configuration used in ConfigMap "kubeadm-config" in the "kube-system" Namespace
[kubelet] Creating a ConfigMap "kubelet-config" in namespace kube-system with the configuration for the kubelets in the cluster
[upload-certs] Skipping phase. Please see --upload-certs
[mark-control-plane] Marking the node controlplane as control-plane by adding the labels: [node-role.kubernetes.io/control-plane node.kubernetes.io/exclude-from-external-load-balancers]
[mark-control-plane] Marking the node controlplane as control-plane by adding the taints [node-role.kubernetes.io/control-plane:NoSchedule]
[bootstrap-token] Using token: abcdef.0123456789abcdef
[bootstrap-token] Configuring bootstrap tokens, cluster-info ConfigMap, RBAC Roles
[bootstrap-token] Configured RBAC rules to allow Node Bootstrap tokens to get nodes
[bootstrap-token] Configured RBAC rules to allow Node Bootstrap tokens to post CSRs in order for nodes to get long term certificate credentials
[bootstrap-token] Configured RBAC rules to allow the csrapprover controller automatically approve CSRs from a Node Bootstrap Token
[bootstrap-token] Configured RBAC rules to allow certificate rotation for all node client certificates in the cluster
[bootstrap-token] Configured RBAC rules to allow the API server kubelet client certificate to access the kubelet API
[bootstrap-token] Creating the "cluster-info" ConfigMap in the "kube-public" namespace
[addons] Applied essential addon: CoreDNS
[addons] Applied essential addon: kube-proxy

Your Kubernetes control-plane has initialized successfully!
"#;

fn object(bench: &Bench, path: &str) -> Value {
    bench.objects.borrow().get(path).unwrap_or_else(|| panic!("{path} was not written")).clone()
}

/// The command that joins a worker, in one line.
fn join_command(bench: &Bench) -> String {
    run_ok(bench, "token create --print-join-command").trim_start_matches("kubeadm ").trim().into()
}

#[test]
fn init_output_and_objects_match_real_kubeadm() {
    let bench = bench();
    let out = run_ok(&bench, "init --config c.yaml");
    assert!(out.starts_with(
        "[init] Using Kubernetes version: v1.37.2\n[preflight] Running pre-flight checks\n"
    ));
    let start = out.find("[kubelet-start]").unwrap();
    let expected = r#"[kubelet-start] Writing kubelet environment file with flags to file "/var/lib/kubelet/kubeadm-flags.env"
[kubelet-start] Writing kubelet configuration to file "/var/lib/kubelet/instance-config.yaml"
[patches] Applied patch of type "application/strategic-merge-patch+json" to target "kubeletconfiguration"
[kubelet-start] Writing kubelet configuration to file "/var/lib/kubelet/config.yaml"
[kubelet-start] Starting the kubelet
[wait-control-plane] Waiting for the kubelet to boot up the control plane as static Pods from directory "/etc/kubernetes/manifests"
[kubelet-check] Waiting for a healthy kubelet at http://127.0.0.1:10248/healthz. This can take up to 4m0s
[kubelet-check] The kubelet is healthy after 20ms
[control-plane-check] Waiting for healthy control plane components. This can take up to 4m0s
[control-plane-check] Checking kube-apiserver at https://172.30.1.2:6443/livez
[control-plane-check] Checking kube-controller-manager at https://127.0.0.1:10257/healthz
[control-plane-check] Checking kube-scheduler at https://127.0.0.1:10259/livez
[control-plane-check] kube-apiserver is healthy after 20ms
"#;
    assert!(out[start..].starts_with(expected), "{}", &out[start..]);
    let uploaded = out.find("[upload-config]").unwrap();
    assert!(out[uploaded..].starts_with(AFTER_START), "{}", &out[uploaded..]);
    assert!(out.contains(
        "kubeadm join 172.30.1.2:6443 --token abcdef.0123456789abcdef \\\n\
                          \t--discovery-token-ca-cert-hash sha256:"
    ));
    let calls = bench.take_calls();
    let kubelet =
        ["systemctl stop kubelet", "systemctl daemon-reload", "systemctl restart kubelet"];
    assert_eq!(calls[calls.len() - 3..], kubelet);
    assert_eq!(bench.read("/var/lib/kubelet/kubeadm-flags.env"), "KUBELET_KUBEADM_ARGS=\"\"\n");
    let socket = "containerRuntimeEndpoint: \"unix:///var/run/containerd/containerd.sock\"\n";
    assert_eq!(bench.read("/var/lib/kubelet/instance-config.yaml"), socket);
    let config = bench.read("/var/lib/kubelet/config.yaml");
    assert!(
        config.contains("\ncontainerRuntimeEndpoint: unix:///var/run/containerd/containerd.sock\n")
    );

    // Real kubeadm's checksums of the same configurations.
    let hash = "kubeadm.kubernetes.io/component-config.hash";
    for (name, sum) in [
        (
            "kubelet-config",
            "sha256:26488e9fc7c5cb5fdda9996cda2e6651a9af5febce07ea02de11bd3ef3f49e9c",
        ),
        ("kube-proxy", "sha256:484bc755392a569ea427ef58054fae1bdbd1223f8cb92f2c6881606b246b89f2"),
    ] {
        let map = object(&bench, &format!("/api/v1/namespaces/kube-system/configmaps/{name}"));
        assert_eq!(map["metadata"]["annotations"][hash], sum, "{name}");
    }
    let node = object(&bench, "/api/v1/nodes/controlplane");
    assert_eq!(node["spec"]["taints"][0]["effect"], "NoSchedule");
    assert_eq!(node["metadata"]["labels"]["node-role.kubernetes.io/control-plane"], "");
    let secret = object(&bench, "/api/v1/namespaces/kube-system/secrets/bootstrap-token-abcdef");
    assert_eq!(secret["data"]["token-secret"], "MDEyMzQ1Njc4OWFiY2RlZg==");
    let service = object(&bench, "/api/v1/namespaces/kube-system/services/kube-dns");
    assert_eq!(service["spec"]["clusterIP"], "10.96.0.10");
    let all = bench.objects.borrow();
    let access =
        all.keys().filter(|path| path.contains("rbac") && path.contains("kubeadm:")).count();
    assert_eq!((all.len(), access), (34, 14), "{:#?}", all.keys());
}

#[test]
fn existing_files_fail_the_init_preflight() {
    let bench = bench();
    run_ok(&bench, "init --config c.yaml");
    let done = bench.kubeadm("init --config c.yaml");
    let expected = "[preflight] Some fatal errors occurred:
\t[ERROR FileAvailable--etc-kubernetes-manifests-kube-apiserver.yaml]: /etc/kubernetes/manifests/kube-apiserver.yaml already exists
\t[ERROR FileAvailable--etc-kubernetes-manifests-kube-controller-manager.yaml]: /etc/kubernetes/manifests/kube-controller-manager.yaml already exists
\t[ERROR FileAvailable--etc-kubernetes-manifests-kube-scheduler.yaml]: /etc/kubernetes/manifests/kube-scheduler.yaml already exists
\t[ERROR FileAvailable--etc-kubernetes-manifests-etcd.yaml]: /etc/kubernetes/manifests/etcd.yaml already exists
[preflight] If you know what you are doing, you can make a check non-fatal with `--ignore-preflight-errors=...`
error: error execution phase preflight: preflight checks failed
To see the stack trace of this error execute with --v=5 or higher
";
    assert_eq!((done.status, done.err.as_str()), (1, expected));
    let done = bench.kubeadm("init --config c.yaml --ignore-preflight-errors=all");
    assert!(done.status == 0 && done.err.starts_with("\t[WARNING FileAvailable--etc"), "{done:?}");
}

#[test]
fn tokens_are_created_listed_and_deleted() {
    let bench = bench();
    run_ok(&bench, "init --config c.yaml");
    let created = run_ok(
        &bench,
        "token create 123456.0123456789012345 --ttl 2h --description x --usages signing --groups=",
    );
    assert_eq!(created, "123456.0123456789012345\n");
    bench.advance_s(60);
    let expected = "\
TOKEN                     TTL         EXPIRES                USAGES                   DESCRIPTION                                                EXTRA GROUPS
123456.0123456789012345   1h          2026-12-24T03:44:";
    let list = run_ok(&bench, "token list");
    assert!(list.starts_with(expected), "{list}");
    let first = "abcdef.0123456789abcdef   23h         2026-12-25T01:44:";
    assert!(list.lines().nth(2).unwrap().starts_with(first), "{list}");
    assert!(list.ends_with("   system:bootstrappers:kubeadm:default-node-token\n"), "{list}");
    let again = bench.kubeadm("token create abcdef.0123456789012345");
    assert!(
        again.err.starts_with("error: a token with id \"abcdef\" already exists\n"),
        "{again:?}"
    );
    assert_eq!(run_ok(&bench, "token delete 123456"), "bootstrap token \"123456\" deleted\n");
    assert_eq!(run_ok(&bench, "token list").lines().count(), 2);
}

#[test]
fn an_upgrade_reverts_manual_manifest_edits() {
    let bench = bench();
    run_ok(&bench, "init --config c.yaml");
    let path = "/etc/kubernetes/manifests/etcd.yaml";
    let whole = bench.read(path);
    bench.write(path, &whole.replace("path: /var/lib/etcd\n", "path: /var/lib/etcd-restored\n"));
    assert_ne!(bench.read(path), whole);
    let out = run_ok(&bench, "upgrade apply v1.37.2 --yes");
    assert_eq!(bench.read(path), whole);
    for line in [
        "[upgrade/staticpods] Renewing etcd-server certificate",
        "[upgrade/staticpods] Component \"etcd\" upgraded successfully!",
        "[upgrade/staticpods] Current and new manifests of kube-apiserver are equal, skipping \
         upgrade",
        "[upgrade] SUCCESS! A control plane node of your cluster was upgraded to \"v1.37.2\".",
    ] {
        assert!(out.contains(&format!("\n{line}\n")), "{line}\n{out}");
    }
    let refused = bench.kubeadm("upgrade apply v1.37.2");
    assert!(
        refused.err.contains("won't proceed; the user didn't answer (Y|y) in order to continue")
    );
}

#[test]
fn a_worker_joins_only_a_cluster_it_can_verify() {
    let bench = bench();
    run_ok(&bench, "init --config c.yaml");
    let command = join_command(&bench);
    // Reuse the machine as a worker with another name, while its control plane keeps running.
    for path in ["/etc/kubernetes/kubelet.conf", "/etc/kubernetes/pki/ca.crt", "/var/lib/kubelet"] {
        bench.remove(path);
    }
    bench.write("/etc/hosts", "127.0.0.1 localhost\n172.30.1.2 controlplane\n172.30.2.2 node01\n");
    let token = command.split_whitespace().skip_while(|word| *word != "--token").nth(1).unwrap();
    let id = &token[..6];
    for (other, why) in [
        (
            format!("{id}.0000000000000000"),
            "failed to verify JWS signature of received cluster info object, can't trust this API \
             Server",
        ),
        (
            "zzzzzz.0000000000000000".into(),
            "could not find a JWS signature in the cluster-info ConfigMap for token ID \"zzzzzz\"",
        ),
    ] {
        let refused =
            bench.kubeadm(&format!("{} --node-name node01", command.replace(token, &other)));
        let expected = format!("couldn't validate the identity of the API Server: {why}\n");
        assert!(refused.status == 1 && refused.err.contains(&expected), "{refused:?}");
    }
    let (start, hash) = command.rsplit_once("sha256:").unwrap();
    let wrong = bench.kubeadm(&format!("{start}sha256:{} --node-name node01", "0".repeat(64)));
    let expected =
        format!("none of the public keys \"sha256:{hash}\" are pinned: sha256:{}", "0".repeat(64));
    assert!(wrong.status == 1 && wrong.err.contains(&expected), "{wrong:?}");
    assert!(!bench.exists("/etc/kubernetes/kubelet.conf"));
    let out = run_ok(&bench, &format!("{command} --node-name node01"));
    assert!(out.contains("\nThis node has joined the cluster:\n"), "{out}");
    let kubeconfig = bench.read("/etc/kubernetes/kubelet.conf");
    assert!(
        kubeconfig.contains("server: https://172.30.1.2:6443\n") && kubeconfig.contains("token: ")
    );
    assert!(!bench.exists("/etc/kubernetes/bootstrap-kubelet.conf"));
    assert!(bench.read("/etc/kubernetes/pki/ca.crt").starts_with("-----BEGIN CERTIFICATE-----\n"));
    let flags = bench.read("/var/lib/kubelet/kubeadm-flags.env");
    assert_eq!(flags, "KUBELET_KUBEADM_ARGS=\"--hostname-override=node01\"\n");
}

#[test]
fn reset_removes_the_nodes_state() {
    let bench = bench();
    run_ok(&bench, "init --config c.yaml");
    bench.write("/var/lib/etcd/member/snap/db", "x");
    let out = run_ok(&bench, "reset -f");
    assert!(
        out.contains("[reset] Deleted contents of the etcd data directory: /var/lib/etcd\n"),
        "{out}"
    );
    assert!(out.contains(
        "[reset] Deleting contents of directories: [/etc/kubernetes/manifests /var/lib/kubelet \
         /etc/kubernetes/pki]\n"
    ));
    for path in ["/var/lib/etcd/member", "/etc/kubernetes/admin.conf", "/etc/kubernetes/pki/ca.key"]
    {
        assert!(!bench.exists(path), "{path}");
    }
    run_ok(&bench, "init --config c.yaml");
}

#[test]
fn the_control_plane_does_not_start_without_a_kubelet() {
    let bench = bench();
    let done = bench.kubeadm("init phase wait-control-plane --config c.yaml");
    assert!(done.err.contains(
        "failed to load admin kubeconfig: open /etc/kubernetes/admin.conf: \
                               no such file or directory"
    ));
    run_ok(&bench, "init phase certs all --config c.yaml");
    run_ok(&bench, "init phase kubeconfig all --config c.yaml");
    let done = bench.kubeadm("init phase wait-control-plane --config c.yaml");
    let expected = "error: error execution phase wait-control-plane: cannot obtain client without \
                    bootstrap: could not bootstrap the admin user in file admin.conf: unable to \
                    create ClusterRoleBinding: Post \
                    \"https://172.30.1.2:6443/apis/rbac.authorization.k8s.io/v1/clusterrolebindings?timeout=10s\": \
                    dial tcp 172.30.1.2:6443: connect: connection refused\n";
    assert!(done.err.starts_with(expected), "{done:?}");
}

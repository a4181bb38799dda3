//! The API server's behaviour after etcd is restored from an older snapshot under a running kubeadm
//! control plane.

use crate::kubeadm::{MANIFESTS, Session};

const ETCDCTL: &str = "etcdctl --cacert=/etc/kubernetes/pki/etcd/ca.crt \
                       --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key";
/// Switches etcd to the restored data directory.
const USE_RESTORED_DIR: &str = "sed -i 's#path: /var/lib/etcd.*#path: /var/lib/etcd-restored#' \
                    /etc/kubernetes/manifests/etcd.yaml; sleep 30";

/// A cluster with a snapshot, after which a namespace was deleted and many writes were made.
fn session_with_snapshot() -> Session {
    let mut session = Session::new();
    session.run_ok("kubectl create namespace shop");
    session
        .run_ok(&format!("{ETCDCTL} snapshot save yesterday.db && kubectl delete namespace shop"));
    session.run_ok(&format!("for n in $(seq 400); do {ETCDCTL} put x $n; done > /dev/null"));
    // Wait a minute for all watchers to learn etcd's current revision.
    session.run_ok("kubectl create configmap late; sleep 65");
    session
}

#[test]
fn lists_are_stale_after_a_restore_until_the_api_server_restarts() {
    let mut session = session_with_snapshot();
    session.run_ok("etcdutl snapshot restore yesterday.db --data-dir /var/lib/etcd-restored");
    session.run_ok(USE_RESTORED_DIR);
    // A get is served from etcd, and a list from the watch cache.
    session.assert_prints("kubectl get namespace shop", "shop   Active");
    assert!(!session.run_ok("kubectl get namespaces").contains("shop"));
    session.assert_prints("kubectl get configmap late", "\"late\" not found");
    session.assert_prints("kubectl get configmaps", "late ");
    // The cache also misses new writes.
    session.run_ok("kubectl create configmap new");
    session.run_ok("kubectl get configmap new");
    assert!(!session.run_ok("kubectl get configmaps").contains("new "));
    // So do its clients: a deployment gets no replica set.
    session.run_ok("kubectl create deployment web --image=nginx; sleep 10");
    let sets = format!("{ETCDCTL} get /registry/replicasets/default --prefix --keys-only");
    assert_eq!(session.run_ok(&sets), "");
    session.run_ok(&format!(
        "mv {MANIFESTS}/kube-apiserver.yaml .; sleep 20; mv kube-apiserver.yaml {MANIFESTS}/; sleep 20"
    ));
    session.assert_prints("kubectl get namespaces", "shop ");
    let maps = session.run_ok("kubectl get configmaps");
    assert!(maps.contains("new ") && !maps.contains("late "), "{maps}");
    // The manager has lost its lease meanwhile and was restarted.
    session.assert_prints(&format!("sleep 30; {sets}"), "/registry/replicasets/default/web-");
    // The kubelets were not restarted.
    let available = "kubectl wait --for=condition=Available deployment/web";
    assert_ne!(session.run(&format!("{available} --timeout=20s")).0, 0);
    session.run_ok("for node in node01 node02; do ssh $node systemctl restart kubelet; done");
    session.run_ok(&format!("{available} --timeout=60s"));
}

#[test]
fn lists_are_current_after_a_restore_with_mark_compacted() {
    let mut session = session_with_snapshot();
    session.run_ok(
        "etcdutl snapshot restore yesterday.db --data-dir /var/lib/etcd-restored --bump-revision 1000000000 \
         --mark-compacted",
    );
    session.run_ok(USE_RESTORED_DIR);
    session.assert_prints("kubectl get namespaces", "shop ");
    session.run_ok("kubectl create configmap new");
    let maps = session.run_ok("kubectl get configmaps");
    assert!(maps.contains("new ") && !maps.contains("late "), "{maps}");
    // Controllers and kubelets have caught up too.
    session.run_ok("kubectl create deployment web --image=nginx -n shop");
    session.run_ok("kubectl wait --for=condition=Available deployment/web -n shop --timeout=60s");
}

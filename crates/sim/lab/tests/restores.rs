//! What an API server says once etcd has gone back in time: `kubeadm`'s control plane, and a snapshot that is restored
//! under it.

use crate::kubeadm::{MANIFESTS, Session};

const ETCDCTL: &str = "etcdctl --cacert=/etc/kubernetes/pki/etcd/ca.crt \
                       --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key";
/// Puts an etcd in place of the old one that has what is in the snapshot.
const TAKE: &str = "sed -i 's#path: /var/lib/etcd.*#path: /var/lib/etcd-restored#' \
                    /etc/kubernetes/manifests/etcd.yaml; sleep 30";

/// A cluster whose snapshot has a namespace that is gone since, and where much has been written later.
fn begin() -> Session {
    let mut session = Session::new();
    session.ok("kubectl create namespace shop");
    session.ok(&format!("{ETCDCTL} snapshot save yesterday.db && kubectl delete namespace shop"));
    session.ok(&format!("for n in $(seq 400); do {ETCDCTL} put x $n; done > /dev/null"));
    // Each minute everybody hears how far etcd is.
    session.ok("kubectl create configmap late; sleep 65");
    session
}

#[test]
fn lists_lie_after_a_restore_until_the_api_server_starts_anew() {
    let mut session = begin();
    session.ok("etcdutl snapshot restore yesterday.db --data-dir /var/lib/etcd-restored");
    session.ok(TAKE);
    // One object is read from etcd, and all of a kind from what the server remembers.
    session.says("kubectl get namespace shop", "shop   Active");
    assert!(!session.ok("kubectl get namespaces").contains("shop"));
    session.says("kubectl get configmap late", "\"late\" not found");
    session.says("kubectl get configmaps", "late ");
    // Nor does it hear of what is written now.
    session.ok("kubectl create configmap new");
    session.ok("kubectl get configmap new");
    assert!(!session.ok("kubectl get configmaps").contains("new "));
    // Nor do its clients: a deployment gets no replica set.
    session.ok("kubectl create deployment web --image=nginx; sleep 10");
    let sets = format!("{ETCDCTL} get /registry/replicasets/default --prefix --keys-only");
    assert_eq!(session.ok(&sets), "");
    session.ok(&format!(
        "mv {MANIFESTS}/kube-apiserver.yaml .; sleep 20; mv kube-apiserver.yaml {MANIFESTS}/; sleep 20"
    ));
    session.says("kubectl get namespaces", "shop ");
    let maps = session.ok("kubectl get configmaps");
    assert!(maps.contains("new ") && !maps.contains("late "), "{maps}");
    // The manager has lost its lease meanwhile, and was started anew.
    session.says(&format!("sleep 30; {sets}"), "/registry/replicasets/default/web-");
    // Kubelets were not.
    let available = "kubectl wait --for=condition=Available deployment/web";
    assert_ne!(session.run(&format!("{available} --timeout=20s")).0, 0);
    session.ok("for node in node01 node02; do ssh $node systemctl restart kubelet; done");
    session.ok(&format!("{available} --timeout=60s"));
}

#[test]
fn lists_are_true_after_a_restore_that_says_what_is_compacted() {
    let mut session = begin();
    session.ok(
        "etcdutl snapshot restore yesterday.db --data-dir /var/lib/etcd-restored --bump-revision 1000000000 \
         --mark-compacted",
    );
    session.ok(TAKE);
    session.says("kubectl get namespaces", "shop ");
    session.ok("kubectl create configmap new");
    let maps = session.ok("kubectl get configmaps");
    assert!(maps.contains("new ") && !maps.contains("late "), "{maps}");
    // Controllers and kubelets have heard of it, too.
    session.ok("kubectl create deployment web --image=nginx -n shop");
    session.ok("kubectl wait --for=condition=Available deployment/web -n shop --timeout=60s");
}

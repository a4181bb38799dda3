//! The kubelets' logs and writes for failing pods and for their nodes, in the scene `kubeadm`.

use crate::kubeadm::{MANIFESTS, Session};

#[test]
fn a_static_pod_without_its_volumes_is_refused_by_name() {
    let mut session = Session::new();
    let manifest = format!("{MANIFESTS}/kube-apiserver.yaml");
    session.run_ok(&format!("sed -i 's/^  volumes:/  volumez:/' {manifest}; sleep 30"));
    let journal = session.run_ok("journalctl -u kubelet");
    let of_change = format!(
        "\"Unable to process watch event\" err=\"can't process config file \\\"{manifest}\\\": invalid pod: \
         [spec.containers[0].volumeMounts[0].name: Not found: \\\"ca-certs\\\""
    );
    assert!(journal.contains(&of_change), "{journal}");
    assert!(journal.contains("\"Could not process manifest file\" err=\"invalid pod: [spec."));
    session.assert_prints("crictl ps --name kube-apiserver -q | wc -l", "0");
    session.run_ok(&format!("sed -i 's/^  volumez:/  volumes:/' {manifest}; sleep 30"));
    session.run_ok("kubectl wait --for=condition=Ready nodes --all");
}

const WITHOUT_SECRET: &str = r#"cat > pod.yaml <<END
apiVersion: v1
kind: Pod
metadata: { name: web }
spec:
  containers: [{ name: web, image: nginx, volumeMounts: [{ name: key, mountPath: /key }] }]
  volumes: [{ name: key, secret: { secretName: key } }]
END
kubectl apply -f pod.yaml"#;

#[test]
fn repeated_mount_failures_are_one_event_with_a_count() {
    let mut session = Session::new();
    session.run_ok(WITHOUT_SECRET);
    session.run_ok("sleep 590");
    let events = "kubectl get events --field-selector involvedObject.name=web,reason=FailedMount";
    let counts = session.run_ok(&format!("{events} -o jsonpath='{{.items[*].count}}'"));
    // The backoff doubles from half a second up to two minutes.
    let count: u32 = counts.parse().unwrap_or_else(|_| panic!("it is one event: {counts}"));
    assert!((10..=14).contains(&count), "{count}");
    session.run_ok("kubectl create secret generic key --from-literal=a=b");
    session.run_ok("kubectl wait --for=condition=Ready pod/web --timeout=130s");
}

#[test]
fn unavailable_event_storage_does_not_block_a_rollout() {
    let mut session = Session::new();
    let manifest = format!("{MANIFESTS}/kube-apiserver.yaml");
    let flag = "    - --etcd-servers-overrides=/events#https://127.0.0.1:2399";
    session.run_ok(&format!("sed -i 's|^    - --etcd-servers=|{flag}\\n&|' {manifest}; sleep 30"));
    session.assert_prints(&format!("cat {manifest}"), flag);
    session.run_ok("kubectl create deployment web --image=nginx --replicas=2");
    session.run_ok("kubectl wait --for=condition=Available deployment/web --timeout=20s");
}

#[test]
fn a_node_owns_its_lease_and_csi_node() {
    let mut session = Session::new();
    for node in ["controlplane", "node01", "node02"] {
        let uid =
            session.run_ok(&format!("kubectl get node {node} -o jsonpath='{{.metadata.uid}}'"));
        for object in [format!("csinode {node}"), format!("lease {node} -n kube-node-lease")] {
            let owner = "-o jsonpath='{.metadata.ownerReferences[*].uid}'";
            assert_eq!(session.run_ok(&format!("kubectl get {object} {owner}")), uid, "{object}");
        }
    }
}

#[test]
fn a_control_planes_kubelet_keeps_its_certificates() {
    let mut session = Session::new();
    let current = "/var/lib/kubelet/pki/kubelet-client-current.pem";
    session.assert_prints(
        "cat kubeadm-init.log",
        "to point to a rotatable kubelet client certificate and key",
    );
    session.assert_prints(
        "cat /etc/kubernetes/kubelet.conf",
        &format!("client-certificate: {current}"),
    );
    let subject = session.run_ok(&format!("openssl x509 -in {current} -noout -subject"));
    assert_eq!(subject, "subject=O = system:nodes, CN = system:node:controlplane\n");
    session.assert_prints("kubectl get csr", "system:node:controlplane");
    session.assert_prints(
        "openssl x509 -in /var/lib/kubelet/pki/kubelet.crt -noout -text",
        "DNS:controlplane",
    );
    session.assert_prints("ls -l /var/lib/kubelet/pki/kubelet.key", "-rw-------");
}

#[test]
fn services_and_containers_have_no_terminal() {
    let mut session = Session::new();
    for program in ["kubelet", "etcd"] {
        session.assert_prints("ps -e", &format!(" ?        00:00:00 {program}\n"));
        assert!(!session.run_ok("ps").contains(program));
    }
    session.assert_prints("ps", " pts/0    00:00:00 ps\n");
}

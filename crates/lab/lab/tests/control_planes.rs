//! Failures and recovery of a kubeadm cluster with three control planes, in the scene `kubeadm-ha`.

use crate::kubeadm::Session;

const SCENE: &str = include_str!("../../../../lessons/scenes/kubeadm-ha.toml");
const MACHINES: [(&str, &str); 4] = [
    ("controlplane", "172.30.1.2"),
    ("controlplane02", "172.30.2.2"),
    ("controlplane03", "172.30.3.2"),
    ("node01", "172.30.4.2"),
];
const ETCDCTL: &str = "etcdctl --cacert=/etc/kubernetes/pki/etcd/ca.crt \
                       --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key";

pub(crate) fn start_session() -> Session {
    Session::from_scene(SCENE, &MACHINES)
}

/// Sorted names of the started, voting etcd members.
fn voters(session: &mut Session, machine: &str) -> Vec<String> {
    let list = session.run_ok(&format!("ssh {machine} '{ETCDCTL} member list'"));
    let voters =
        list.lines().filter(|line| line.contains(", started, ") && line.ends_with("false"));
    let mut names: Vec<String> =
        voters.filter_map(|line| line.split(", ").nth(2)).map(String::from).collect();
    names.sort();
    names
}

#[test]
fn the_cluster_survives_losing_one_of_three_control_planes() {
    let mut session = start_session();
    let all = ["controlplane", "controlplane02", "controlplane03"];
    assert_eq!(voters(&mut session, "controlplane"), all);
    let roles = session.run_ok("kubectl get nodes --no-headers");
    assert_eq!(roles.matches(" Ready   control-plane ").count(), 3, "{roles}");
    session.assert_prints(
        "ssh controlplane03 grep initial-cluster /etc/kubernetes/manifests/etcd.yaml",
        "--initial-cluster-state=existing",
    );
    // A joined control plane uses its local API server, and workers use any that answers.
    session.assert_prints(
        "ssh controlplane02 grep server: /etc/kubernetes/kubelet.conf",
        "https://172.30.2.2:6443",
    );

    let holder = "kubectl get lease -n kube-system kube-controller-manager -o \
                  jsonpath={.spec.holderIdentity}";
    assert!(session.run_ok(holder).starts_with("controlplane_"));
    session.run_ok("systemctl stop kubelet; crictl rmp --all --force; sleep 60");
    let next = session.run_ok(holder);
    assert!(next.starts_with("controlplane02_") || next.starts_with("controlplane03_"), "{next}");
    session.assert_prints(
        "kubectl --server https://172.30.3.2:6443 get nodes controlplane",
        " NotReady ",
    );
    // Its lease has ended, and the others have noticed.
    session.assert_prints("kubectl get endpoints kubernetes", " 172.30.2.2:6443,172.30.3.2:6443 ");
    session.run_ok("kubectl create deployment web --image=nginx");
    session.run_ok("kubectl wait --for=condition=Available deployment/web --timeout=60s");
    session.assert_prints("kubectl get nodes node01", " Ready ");
    assert_ne!(session.run(&format!("{ETCDCTL} endpoint health")).0, 0);

    session.run_ok("systemctl start kubelet; sleep 30");
    session.run_ok("kubectl wait --for=condition=Ready nodes --all --timeout=60s");
    session.run_ok(&format!("{ETCDCTL} endpoint health --cluster"));
    let all = " 172.30.1.2:6443,172.30.2.2:6443,172.30.3.2:6443 ";
    session.assert_prints("kubectl get endpoints kubernetes", all);
}

#[test]
fn a_control_plane_leaves_and_comes_back_with_copied_certificates() {
    let mut session = start_session();
    session.run_ok("ssh controlplane03 kubeadm reset -f; kubectl delete node controlplane03");
    assert_eq!(voters(&mut session, "controlplane"), ["controlplane", "controlplane02"]);
    session.run_ok("join=\"$(kubeadm token create --print-join-command) --control-plane\"");
    session.assert_prints("ssh controlplane03 $join", "failure loading certificate for etcd CA");
    session.run_ok(
        "ssh controlplane03 mkdir -p /etc/kubernetes/pki/etcd; cd /etc/kubernetes/pki
scp -q ca.crt ca.key sa.key sa.pub front-proxy-ca.crt front-proxy-ca.key controlplane03:/etc/kubernetes/pki/
scp -q etcd/ca.crt etcd/ca.key controlplane03:/etc/kubernetes/pki/etcd/",
    );
    session.assert_prints(
        "ssh controlplane03 $join",
        "A new etcd member was added to the local/stacked",
    );
    assert_eq!(voters(&mut session, "controlplane03").len(), 3);
    session.run_ok("kubectl wait --for=condition=Ready node/controlplane03 --timeout=60s");

    // The uploaded certificates are kept in the cluster for two hours.
    session.run_ok("kubectl get secret -n kube-system kubeadm-certs");
    session.run_ok("for it in controlplane controlplane02 controlplane03 node01; do lab clock $it +3h; done; sleep 20");
    session.assert_prints(
        "kubectl get secret -n kube-system kubeadm-certs",
        "\"kubeadm-certs\" not found",
    );
    session.assert_prints("kubeadm token list", "system:bootstrappers:kubeadm:default-node-token");
    assert!(!session.run_ok("kubeadm token list").contains("Proxy for managing TTL"));
}

#[test]
fn a_snapshot_is_restored_on_all_three() {
    let mut session = start_session();
    session.run_ok("kubectl create namespace shop; kubectl create deployment web --image=nginx -n shop; sleep 5");
    session
        .run_ok(&format!("{ETCDCTL} snapshot save yesterday.db && kubectl delete namespace shop"));
    // First stop the control plane on every node.
    session.run_ok(
        "for node in controlplane controlplane02 controlplane03; do
ssh $node 'mkdir off && mv /etc/kubernetes/manifests/*.yaml off/'
[ $node = controlplane ] || scp -q yesterday.db $node:
done; sleep 30",
    );
    assert_ne!(session.run("kubectl get nodes").0, 0);
    let peer = |(name, ip): &(&str, &str)| format!("{name}=https://{ip}:2380");
    let peers: Vec<String> = MACHINES[..3].iter().map(peer).collect();
    for (name, ip) in &MACHINES[..3] {
        session.run_ok(&format!(
            "ssh {name} etcdutl snapshot restore yesterday.db --name {name} --initial-cluster {} \
             --initial-advertise-peer-urls https://{ip}:2380 --data-dir /var/lib/etcd-restored \
             --bump-revision 1000000000 --mark-compacted",
            peers.join(",")
        ));
        session.run_ok(&format!(
            "ssh {name} \"sed -i 's#path: /var/lib/etcd\\$#path: /var/lib/etcd-restored#' off/etcd.yaml; \
             mv off/*.yaml /etc/kubernetes/manifests/\""
        ));
    }
    session.run_ok(
        "sleep 60; kubectl wait --for=condition=Available deployment/web -n shop --timeout=60s",
    );
    assert_eq!(voters(&mut session, "controlplane02").len(), 3);
    session.run_ok(&format!("{ETCDCTL} endpoint health --cluster"));
    session.run_ok("kubectl wait --for=condition=Ready nodes --all --timeout=60s");
}

#[test]
fn a_lost_control_plane_must_leave_etcd_before_a_new_one_takes_its_place() {
    let mut session = start_session();
    session.run_ok("lab lose controlplane03; kubectl delete node controlplane03");
    session.run_ok(
        "ssh controlplane03 'echo 172.30.1.2 cluster-endpoint >> /etc/hosts; systemctl enable --now containerd kubelet'",
    );
    session.run_ok("key=$(kubeadm init phase upload-certs --upload-certs | tail -1)");
    session.run_ok("join=$(kubeadm token create --print-join-command --certificate-key $key)");
    // A quorum passes kubeadm's check, but the old member cannot start without its data.
    session
        .assert_prints("ssh controlplane03 $join", "error execution phase kubelet-wait-bootstrap");
    session.assert_prints(
        "ssh controlplane03 'crictl logs $(crictl ps -aq --name etcd | head -1)'",
        "Was the raft log corrupted, truncated, or lost?",
    );
    session.run_ok(&format!(
        "{ETCDCTL} member remove $({ETCDCTL} member list | grep controlplane03 | cut -d, -f1)"
    ));
    session.run_ok("ssh controlplane03 \"kubeadm reset -f && $join\"");
    assert_eq!(voters(&mut session, "controlplane").len(), 3);
}

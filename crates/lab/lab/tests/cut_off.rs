//! Temporary network partitions of Kubernetes nodes, in the scene `kubeadm-ha`.

use crate::control_planes;
use crate::kubeadm::Session;

const SECOND_US: u64 = 1_000_000;
/// Asks the second control plane.
const KUBECTL: &str =
    "kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://172.30.2.2:6443";

/// Asserts that the cluster is healthy and that eventually only leases are written.
fn assert_quiescent(session: &mut Session) {
    session.run_ok("kubectl wait --for=condition=Ready nodes --all --timeout=60s");
    session.run_ok("kubectl wait --for=condition=Available deployments --all -A --timeout=60s");
    let all = " 172.30.1.2:6443,172.30.2.2:6443,172.30.3.2:6443 ";
    session.assert_prints("kubectl get endpoints kubernetes", all);
    session.run_ok("sleep 60");
    let since_us = session.now();
    session.run_ok("sleep 30");
    let mut writes = session.writes();
    writes.retain(|write| write.written_us >= since_us && !write.key.contains("leases/"));
    assert!(writes.is_empty(), "{writes:?}");
}

#[test]
fn a_worker_fails_over_when_its_api_server_is_unreachable() {
    let mut session = control_planes::start_session();
    session.run_ok("lab cut 'controlplane|controlplane02,controlplane03,node01'");
    let cut_us = session.now();
    let line = format!(
        "sleep 10; {KUBECTL} create deployment web --image=nginx
{KUBECTL} wait --for=condition=Available deployment/web --timeout=120s"
    );
    let (status, output) = session.run_on("controlplane02", &line);
    assert_eq!(status, 0, "{output}");
    // 30 s of silence, 15 s for a ping, and a third of the connect timeout for the first of three
    // addresses.
    let took_s = (session.now() - cut_us) / SECOND_US;
    assert!((45..=75).contains(&took_s), "{took_s} s");
    let (_, nodes) = session.run_on("controlplane02", &format!("sleep 20; {KUBECTL} get nodes"));
    let is = |name: &str, status: &str| {
        let mut words = nodes.lines().map(|line| line.split_whitespace().collect::<Vec<_>>());
        words.any(|words| words[0] == name && words[1] == status)
    };
    assert!(is("controlplane", "NotReady") && is("node01", "Ready"), "{nodes}");

    session.run_ok("lab heal; sleep 30");
    assert_quiescent(&mut session);
}

#[test]
fn traffic_held_by_a_short_partition_arrives_afterwards() {
    let mut session = control_planes::start_session();
    session.run_ok("sleep 15; lab cut 'node01|controlplane,controlplane02,controlplane03'");
    session.run_ok("kubectl create deployment web --image=nginx; sleep 8; lab heal");
    session.run_ok("kubectl wait --for=condition=Available deployment/web --timeout=10s");
    session.run_ok("sleep 60");
    assert!(!session.run_ok("kubectl get events").contains("NodeNotReady"));
}

#[test]
fn pods_of_an_unreachable_node_are_evicted_after_five_minutes() {
    let mut session = control_planes::start_session();
    session.run_ok("kubectl create deployment web --image=nginx");
    session.run_ok("kubectl wait --for=condition=Available deployment/web --timeout=60s");
    let pod = session.run_ok("kubectl get pods -o name");
    session.run_ok("lab cut 'node01|controlplane,controlplane02,controlplane03'; sleep 35");
    session.assert_prints("kubectl get nodes node01", " Ready ");
    session.run_ok("sleep 30");
    session.assert_prints("kubectl get nodes node01", " NotReady ");
    session.run_ok("sleep 270");
    assert_eq!(session.run_ok("kubectl get pods -o name"), pod);
    session.run_ok("sleep 30");
    session.assert_prints("kubectl get pods", " Terminating ");
    session.assert_prints("kubectl get pods", " Pending ");

    session.run_ok("lab heal; sleep 60");
    assert!(!session.run_ok("kubectl get pods -o name").contains(pod.trim()));
    assert_quiescent(&mut session);
}

//! Leader election among controller managers, where only the lease holder works, in the scenes
//! `api-server` and `kubeadm-ha`.

use crate::control_planes;
use crate::registry;

/// The controller manager's program and lease name.
const MANAGER: &str = "kube-controller-manager";

#[test]
fn a_dead_managers_lease_is_acquired_after_it_expires() {
    let line = "kube-controller-manager --leader-elect=false --kubeconfig=/root/.kube/config > /dev/null 2>&1 & disown";
    let managers = "manager() { kube-controller-manager --kubeconfig=/root/.kube/config --secure-port=$1 > $1.log 2>&1 & disown; }
manager 10257; first=$!
until grep -q Successfully 10257.log; do sleep 0.1; done
manager 10258";
    let mut session = registry::patched_session(line, managers);
    let mut run = |line: &str| registry::run(&mut session, line);
    let lock = "lock=\"kube-system/kube-controller-manager\"";
    let startup_log = run("cat 10257.log");
    assert!(
        startup_log.contains(&format!(
            "leaderelection.go:258] \"Attempting to acquire leader lease...\" {lock}\n"
        )),
        "{startup_log}"
    );
    assert!(
        startup_log
            .contains(&format!("leaderelection.go:272] \"Successfully acquired lease\" {lock}\n")),
        "{startup_log}"
    );
    run("sleep 20");
    assert!(!run("cat 10258.log").contains("Successfully"));
    let holder = "kubectl get lease kube-controller-manager -n kube-system -o jsonpath={.spec.holderIdentity}";
    let first = run(holder);
    assert!(first.starts_with("client_") && first.len() == "client_".len() + 36, "{first}");
    let table = run("kubectl get lease -n kube-system kube-controller-manager");
    let rows: Vec<Vec<&str>> =
        table.lines().map(|line| line.split_whitespace().collect()).collect();
    assert_eq!(rows[0], ["NAME", "HOLDER", "AGE"]);
    assert_eq!(rows[1][..2], [MANAGER, &first]);

    // No controller runs until the lease expires.
    run("kill -9 $first; kubectl create deployment web --image=nginx; sleep 10");
    assert!(!run("kubectl get replicasets 2>&1").contains("web"));
    run("kubectl wait --for=condition=Available deployment/web --timeout=60s");
    assert_ne!(run(holder), first);
    assert!(run("cat 10258.log").contains("Successfully acquired lease"));
    let events = run("kubectl get events -n kube-system");
    assert!(
        events.contains(&format!("LeaderElection   lease/{MANAGER}   {first} became leader")),
        "{events}"
    );
}

/// Runs two instances of a program and sends SIGTERM to the leader. Returns its exit status, its
/// log, and the seconds until the other acquired the lease.
fn terminate_leader(program: &str) -> (String, String, u64) {
    let line = format!(
        "{program} --leader-elect=false --kubeconfig=/root/.kube/config > /dev/null 2>&1 & disown"
    );
    let two = format!(
        "serve() {{ {program} --kubeconfig=/root/.kube/config --secure-port=$1 > $1.log 2>&1; echo $? > $1.status; }}
serve 10357 & disown
until grep -q Successfully 10357.log; do sleep 0.1; done
serve 10358 & disown"
    );
    let mut session = registry::patched_session(&line, &two);
    registry::run(&mut session, "sleep 5; pkill -TERM -f secure-port=10357");
    let since_us = session.lab().now();
    registry::run(&mut session, "until grep -q Successfully 10358.log; do sleep 0.1; done");
    let took_s = (session.lab().now() - since_us) / 1_000_000;
    let status = registry::run(&mut session, "cat 10357.status");
    (status, registry::run(&mut session, "cat 10357.log"), took_s)
}

#[test]
fn a_scheduler_releases_its_lease_and_a_manager_lets_it_expire() {
    let (status, log, took_s) = terminate_leader("kube-scheduler");
    assert!(took_s <= 5, "{took_s} s");
    assert_eq!(status, "0\n");
    assert!(log.ends_with("server.go:333] \"Requested to terminate, exiting\"\n"), "{log}");
    let (status, _, took_s) = terminate_leader(MANAGER);
    assert!((10..=20).contains(&took_s), "{took_s} s");
    assert_eq!(status, "143\n");
}

#[test]
fn a_partitioned_manager_stops_before_another_begins() {
    let mut session = control_planes::start_session();
    let holder = "kubectl get lease -n kube-system kube-controller-manager -o jsonpath={.spec.holderIdentity}";
    assert!(session.run_ok(holder).starts_with("controlplane_"));
    session.run_ok("lab cut 'controlplane|controlplane02,controlplane03,node01'");
    let kubectl =
        "kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://172.30.2.2:6443";
    // etcd must elect a new leader first, and then the managers.
    let line = format!(
        "sleep 10; {kubectl} create deployment web --image=nginx
for n in $(seq 60); do {kubectl} get replicasets -o name | grep web && break; sleep 1; done"
    );
    let (_, output) = session.run_on("controlplane02", &line);
    assert!(output.contains("replicaset.apps/web-"), "{output}");
    let log =
        "crictl logs $(crictl ps -a --name kube-controller-manager --state exited -q | head -1)";
    session.assert_prints(log, "\"Failed to renew lease\" lock=\"kube-system/kube-controller-manager\" err=\"context deadline exceeded\"");
    session.assert_prints(log, "controllermanager.go:413] \"leaderelection lost/stopped\"");
    session.run_ok("lab heal; sleep 30");
    let mut writes = session.writes();
    writes.retain(|write| write.program == MANAGER);
    let of_first = |write: &&world_view::kubernetes::WriteView| write.machine == "controlplane";
    let last = writes.iter().filter(of_first).map(|write| write.written_us).max();
    let next = writes.iter().filter(|write| !of_first(write)).map(|write| write.written_us).min();
    let last = last.expect("it has led");
    let next = next.expect("another leads");
    assert!(next >= last + 15_000_000, "{last} and {next}");
}

//! Servers stopped with SIGSTOP neither respond nor act until they are continued.

use crate::kubeadm::Session;
use crate::machine_session;

/// One etcd, started at the console of a machine.
fn start_etcd() -> Session {
    let start = "start = \"\"\"\netcd > log 2>&1 &\nsleep 2\netcdctl put a b\n\"\"\"";
    Session::from_scene(start, &[("controlplane", "172.30.1.2")])
}

const STATE: &str = "ps u | grep ' etcd$' | tr -s ' ' | cut -d' ' -f8";

#[test]
fn a_stopped_etcd_answers_once_continued() {
    let mut session = start_etcd();
    session.run_ok("kill -STOP $(pidof etcd)");
    assert_eq!(session.run_ok(STATE), "T\n");
    session.assert_prints("etcdctl --command-timeout=1s get a", "context deadline exceeded");
    session.assert_prints("lab status", "default  paused ");
    // A request that has not timed out by then gets its response.
    session.run_ok("etcdctl get a > got & sleep 1; kill -CONT $(pidof etcd); wait $!");
    assert_eq!(session.run_ok("cat got"), "a\nb\n");
    assert_eq!(session.run_ok(STATE), "S\n");
    session.assert_prints("lab status", "default  running ");
}

#[test]
fn a_stopped_etcd_defers_sigterm_but_not_sigkill() {
    let mut session = start_etcd();
    session.run_ok("kill -STOP $(pidof etcd); kill $(pidof etcd); sleep 5; pidof etcd");
    session.run_ok("kill -CONT $(pidof etcd); sleep 1; ! pidof etcd && tail -1 log | grep closed");
    session.run_ok("etcd > log 2>&1 & sleep 2; etcdctl get a");
    session.run_ok("kill -STOP $(pidof etcd); kill -9 $(pidof etcd); ! pidof etcd");
    session.assert_prints("lab status", "default  stopped ");
}

#[test]
fn a_member_paused_in_the_page_has_a_stopped_process() {
    let mut session = start_etcd();
    session.run_ok("lab pause default");
    assert_eq!(session.run_ok(STATE), "T\n");
    session
        .run_ok("kill -CONT $(pidof etcd); etcdctl get a; lab pause default; lab resume default");
    assert_eq!(session.run_ok(STATE), "S\n");
    session.run_ok("lab pause default; lab kill default; sleep 1; ! pidof etcd");
}

#[test]
fn a_stopped_job_continues_in_the_background() {
    let mut session = machine_session::session(1);
    let lines = [
        "etcd > log 2>&1 &",
        "kill -STOP %1; jobs; etcdctl --command-timeout=1s get a",
        "bg; etcdctl put a b; jobs",
    ];
    let log = machine_session::enter(&mut session, "controller-0", &lines);
    let (stopped, goes_on) = log.split_once("2=1").unwrap_or_else(|| panic!("{log}"));
    assert!(stopped.contains("Stopped") && stopped.contains("context deadline exceeded"), "{log}");
    assert!(goes_on.contains("|OK|[1]+  Running"), "{log}");
}

#[test]
fn a_service_under_sigstop_still_shuts_down_cleanly() {
    let mut session =
        Session::from_scene("start = \"\"\"\ntrue\n\"\"\"", &[("controlplane", "172.30.1.2")]);
    session
        .run_ok("printf '[Service]\nExecStart=/usr/bin/etcd\n' > /etc/systemd/system/etcd.service");
    session.run_ok("systemctl start etcd; sleep 2; kill -STOP $(pidof etcd)");
    let before = session.now();
    session.run_ok("systemctl stop etcd; ! pidof etcd");
    assert!(session.now() - before < 5_000_000, "it was killed");
}

#[test]
fn a_stopped_api_server_writes_nothing() {
    let mut session = Session::new();
    session.run_ok("kill -STOP $(pidof kube-apiserver)");
    let before = session.writes().len();
    session.assert_prints("kubectl get nodes", "net/http: TLS handshake timeout");
    session.run_ok("sleep 20");
    assert_eq!(session.writes().len(), before);
    session.run_ok("kill -CONT $(pidof kube-apiserver); kubectl get nodes");
    assert!(session.writes().len() > before, "it has gone on");
}

#[test]
fn a_stopped_kubelet_leaves_its_containers_alone() {
    let mut session = Session::new();
    session.run_ok("kubectl run box --image=busybox --overrides='{\"spec\":{\"nodeName\":\"node01\"}}' -- sleep 10000");
    session.run_ok("kubectl wait --for=condition=Ready pod/box --timeout=60s");
    session.run_ok("ssh node01 'kill -STOP $(pidof kubelet)'; sleep 60");
    session.assert_prints("kubectl get node node01", " NotReady ");
    session.run_ok("ssh node01 pidof sleep");
    session.run_ok("ssh node01 'kill -CONT $(pidof kubelet)'");
    session.run_ok("kubectl wait --for=condition=Ready node/node01 --timeout=60s");
}

#[test]
fn a_stopped_container_is_restarted_by_its_kubelet() {
    let mut session = Session::new();
    session.run_ok("pidof etcd > before; kill -STOP $(pidof etcd)");
    session.run_ok("while pidof etcd > after; cmp -s before after; do sleep 10; done");
    session.run_ok("until kubectl get nodes; do sleep 5; done");
}

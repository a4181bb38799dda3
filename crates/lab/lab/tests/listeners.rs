//! Programs that listen at one address of their machine.

use crate::kubeadm::Session;

#[test]
fn a_loopback_listener_is_reachable_only_from_its_machine() {
    let mut session = Session::new();
    let listening = session.run_ok("ss -ltn | tr -s ' ' | cut -d' ' -f4");
    for socket in ["127.0.0.1:10248", "*:10250", "127.0.0.1:10257", "127.0.0.1:10259", "*:6443"] {
        assert!(listening.contains(&format!("\n{socket}\n")), "{socket}: {listening}");
    }
    assert_eq!(session.run_ok("curl -s http://127.0.0.1:10248/healthz"), "ok");
    for machine in ["controlplane", "node01"] {
        let line = format!("ssh {machine} curl -s http://controlplane:10248/healthz");
        assert_eq!(session.run(&line).0, 7, "{machine}");
    }
    session.run_ok("ssh node01 curl -sk https://controlplane:6443/livez");
}

#[test]
fn two_listen_at_one_port_only_if_their_addresses_differ() {
    let mut session = Session::new();
    // etcd's peer port is bound only to the machine's own address.
    session
        .run_ok("kubectl proxy --port=2380 > log & sleep 1; curl -s http://127.0.0.1:2380/version");
    let taken = |at: &str| format!("listen tcp {at}: bind: address already in use");
    for port in [2379, 2380, 6443, 10_248] {
        let line = format!("kubectl proxy --port={port}");
        session.assert_prints(&line, &taken(&format!("127.0.0.1:{port}")));
    }
    let etcd = "etcd --data-dir /tmp/d --listen-peer-urls";
    session.assert_prints(&format!("{etcd} http://127.0.0.1:10248"), &taken("127.0.0.1:10248"));
    session.assert_prints(&format!("{etcd} http://0.0.0.0:10248"), &taken("0.0.0.0:10248"));
    let line =
        "kube-scheduler --bind-address=172.30.2.2 --kubeconfig=/etc/kubernetes/scheduler.conf";
    session
        .assert_prints(line, "listen tcp 172.30.2.2:10259: bind: cannot assign requested address");
}

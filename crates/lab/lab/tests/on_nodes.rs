//! Tasks on the nodes of a kubeadm cluster: rejoining, copying files and listing ports.

use crate::kubeadm::Session;

#[test]
fn a_node_that_has_left_joins_again_phase_by_phase() {
    let mut session = Session::new();
    session.run_ok("ssh node01 kubeadm reset -f; kubectl delete node node01");
    session.run_ok("kubeadm token create --print-join-command | sed 's/kubeadm join //' > words");
    let dry = session.run_ok("ssh node01 kubeadm join $(cat words) --dry-run");
    assert!(
        dry.contains("[kubelet-wait] Would wait for the kubelet to be bootstrapped\n"),
        "{dry}"
    );
    session.run_ok("ssh node01 kubeadm join phase preflight $(cat words)");
    session.run_ok("ssh node01 kubeadm join phase kubelet-start $(cat words)");
    session.run_ok("sleep 20; kubectl wait --for=condition=Ready node/node01 --timeout=60s");
    // The other node joins with a discovery file.
    session.run_ok("ssh node02 kubeadm reset -f; kubectl delete node node02");
    let info = "kubectl get cm cluster-info -n kube-public -o jsonpath='{.data.kubeconfig}' > info";
    session.run_ok(&format!("{info}; scp info node02:/root/"));
    let token = "$(kubeadm token create)";
    session.run_ok(&format!(
        "ssh node02 kubeadm join --discovery-file info --tls-bootstrap-token {token}"
    ));
    session.run_ok("kubectl wait --for=condition=Ready node/node02 --timeout=60s");
}

#[test]
fn files_go_to_a_container_and_come_back() {
    let mut session = Session::new();
    session.run_ok("kubectl run box --image=busybox -- sleep 10000");
    session.run_ok("kubectl wait --for=condition=Ready pod/box --timeout=60s");
    session.run_ok("mkdir -p d/e/empty; echo one > d/one; echo two > d/e/two; chmod 777 d/one");
    assert_eq!(session.run_ok("kubectl cp d box:/tmp"), "");
    let found = session.run_ok("kubectl exec box -- sh -c 'cd /tmp/d; find . | sort; ls -l one'");
    assert!(found.starts_with(".\n./e\n./e/empty\n./e/two\n./one\n-rwxrwxrwx "), "{found}");
    // A destination that does not exist names the copy, and a container can be selected.
    session.run_ok("kubectl cp d/one default/box:/tmp/uno -c box --no-preserve");
    let mode = session.run_ok("kubectl exec box -- sh -c 'cat /tmp/uno; ls -l /tmp/uno'");
    assert!(mode.starts_with("one\n-rwxr-xr-x "), "{mode}");
    let copy_output = session.run_ok("kubectl cp box:/tmp/d back");
    assert_eq!(copy_output, "tar: Removing leading `/' from member names\n");
    assert_eq!(
        session.run_ok("diff -r d back && find back -type d | sort"),
        "back\nback/e\nback/e/empty\n"
    );
    session.run_ok("kubectl cp box:/tmp/uno uno --retries=2 && cmp uno d/one");
    for (line, text) in [
        ("kubectl cp box:/nope x", "tar: /nope: Cannot stat: No such file or directory\n"),
        ("kubectl cp box:/nope x", "command terminated with exit code 2\n"),
        ("kubectl cp box:/tmp/uno /tmp", "error: open /tmp: is a directory\n"),
        ("kubectl cp d/one box:/no/such", "tar: /no: Cannot open: No such file or directory\n"),
        ("kubectl cp nope box:/tmp", "error: nope doesn't exist in local filesystem\n"),
        ("kubectl cp a:b c:d", "error: one of src or dest must be a local file specification\n"),
        ("kubectl cp d/one gone:/x", "Error from server (NotFound): pods \"gone\" not found\n"),
        (
            "kubectl cp d/one box:/x -c y",
            "error: container y is not valid for pod box out of: box\n",
        ),
        // etcd's image has nothing but etcd.
        (
            "kubectl cp kube-system/etcd-controlplane:/etc/hosts x",
            "exec: \"tar\": executable file not found in $PATH",
        ),
    ] {
        let (status, output) = session.run(line);
        assert!(status != 0 && output.contains(text), "{line}: {status} {output}");
    }
}

#[test]
fn logs_honour_since_time_and_other_options() {
    let mut session = Session::new();
    session.run_ok(
        "kubectl run box --image=busybox -- sh -c 'echo one; sleep 30; echo two; sleep 10000'",
    );
    session.run_ok("kubectl wait --for=condition=Ready pod/box --timeout=60s; sleep 40");
    let wrong = session.run("kubectl logs box --since-time=nonsense");
    let text = "error: parsing time \"nonsense\" as \"2006-01-02T15:04:05Z07:00\": cannot parse \"nonsense\" as \
                \"2006\"\n";
    assert_eq!(wrong, (1, text.to_string()));
    assert_eq!(session.run_ok("kubectl logs box --since=25s"), "two\n");
    // The same instant with a UTC offset of one hour.
    let east = "$(date -u -d '-25 seconds +1 hour' +%Y-%m-%dT%H:%M:%S+01:00)";
    assert_eq!(session.run_ok(&format!("kubectl logs box --since-time={east}")), "two\n");
    assert_eq!(
        session.run_ok("kubectl logs box --prefix --limit-bytes=5"),
        "[pod/box/box] one\n[pod/box/box] t"
    );
    assert_eq!(session.run_ok("kubectl logs -l run=box --tail=1"), "two\n");
    session.assert_prints(
        "kubectl logs box -p",
        "previous terminated container \"box\" in pod \"box\" not found",
    );
}

#[test]
fn ss_shows_ports_with_their_processes() {
    let mut session = Session::new();
    let all = session.run_ok("ss -tlnp");
    assert!(all.starts_with("State  Recv-Q Send-Q Local Address:Port"), "{all}");
    for (place, program) in [
        ("127.0.0.1:2379", "etcd"),
        ("172.30.1.2:2380", "etcd"),
        ("*:6443", "kube-apiserver"),
        ("*:10250", "kubelet"),
    ] {
        let mut lines = all.lines();
        let found = lines.any(|line| {
            line.contains(&format!(" {place} "))
                && line.contains(&format!("users:((\"{program}\",pid="))
        });
        assert!(found, "{place} of {program}\n{all}");
    }
    // Both ends of a connection show the same port.
    let clients = "ss -tnp | grep kube-apiserver | grep -o '127.0.0.1:[0-9]* *127.0.0.1:2379'";
    let port = session.run_ok(&format!("{clients} | head -1 | grep -o ':[0-9]* ' | tr -d ': '"));
    let other =
        format!("ss -tnp | grep '127.0.0.1:2379 *127.0.0.1:{}' | grep -c etcd", port.trim());
    assert_eq!(session.run_ok(&other), "1\n");
    session.assert_prints("ssh node01 ss -tn", "172.30.1.2:6443");
    session.assert_prints("ss -s", "TCP:   ");
    assert_eq!(session.run("ss -tln 'sport = 1'").0, 1);

    let owner = session.run_ok("lsof -nPi:2380 -sTCP:LISTEN");
    assert!(
        owner.starts_with("COMMAND PID USER   FD   TYPE DEVICE SIZE/OFF NODE NAME\netcd "),
        "{owner}"
    );
    assert!(
        owner.ends_with("0t0  TCP 172.30.1.2:2380 (LISTEN)\n") && owner.lines().count() == 2,
        "{owner}"
    );
    assert_eq!(
        session.run_ok("lsof -t -i tcp:6443 -s tcp:listen"),
        session.run_ok("pidof kube-apiserver")
    );
    assert_eq!(session.run("lsof -i :1"), (1, String::new()));
}

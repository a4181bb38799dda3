//! Inspecting, breaking, repairing and restoring a kubeadm control plane, in the scene `kubeadm`.

use host::{Host, HostOptions};
use lab::{InProcess, Lab, LabEvent, SessionOptions, WorldOptions};
use session_input::MachineOptions;
use world_view::kubernetes::{KubeQuery, KubeReply, WriteView};

const SCENE: &str = include_str!("../../../../lessons/scenes/kubeadm.toml");
pub(crate) const ETCDCTL: &str = "kubectl exec etcd-controlplane -n kube-system -- etcdctl \
                       --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt \
                       --key=/etc/kubernetes/pki/etcd/server.key";
pub(crate) const MANIFESTS: &str = "/etc/kubernetes/manifests";

const MACHINES: [(&str, &str); 3] =
    [("controlplane", "172.30.1.2"), ("node01", "172.30.2.2"), ("node02", "172.30.3.2")];

pub(crate) struct Session(InProcess);

impl Session {
    pub(crate) fn new() -> Session {
        Session::from_scene(SCENE, &MACHINES)
    }

    /// A scene with its machines, by name and address.
    pub(crate) fn from_scene(scene: &str, machines: &[(&str, &str)]) -> Session {
        Session::start(scene, machines, false)
    }

    /// The default scene with an interactive terminal.
    pub(crate) fn with_terminal() -> Session {
        Session::start(SCENE, &MACHINES, true)
    }

    fn start(scene: &str, machines: &[(&str, &str)], terminal: bool) -> Session {
        let start =
            scene.split("start = \"\"\"\n").nth(1).and_then(|rest| rest.split("\"\"\"").next());
        let start = start.expect("the scene has a script").to_string();
        let machine = |(name, address): &(&str, &str)| MachineOptions {
            name: (*name).into(),
            address: (*address).into(),
            has_etcd: name.starts_with("controlplane"),
        };
        let options = SessionOptions {
            profile: "3.7".into(),
            kubernetes: true,
            members: 0,
            machines: machines.iter().map(machine).collect(),
            ..SessionOptions::default()
        };
        let lab = Lab::from_config(
            lab::LabConfig { world: WorldOptions::new(1), ..lab::LabConfig::new(options) },
            |mut it| {
                it.files.insert("/root/start.sh".into(), start.clone().into());
                Box::new(Host::new(HostOptions { terminal, ..it }))
            },
        );
        let mut session = Session(InProcess::new(lab.expect("good options")));
        session.run_ok("source start.sh");
        session
    }

    /// Exit status and output of a line.
    pub(crate) fn run(&mut self, line: &str) -> (i32, String) {
        self.run_on("client", line)
    }

    /// The same at another machine's console.
    pub(crate) fn run_on(&mut self, machine: &str, line: &str) -> (i32, String) {
        let until = self.now() + 600_000_000;
        self.0.exec_on(machine, line, until).unwrap_or_else(|| panic!("it does not end: {line}"))
    }

    pub(crate) fn now(&self) -> u64 {
        self.0.lab().now()
    }

    /// Enters lines in order, possibly as input to a running program, and returns the output.
    pub(crate) fn enter(&mut self, lines: &[&str]) -> String {
        self.0.take_events();
        for line in lines {
            let _ = self.0.lab_mut().try_exec("client", line).expect("the console");
            let now = self.now();
            self.0.run_until(now + 1_000_000);
        }
        let shown = self.0.take_events().into_iter().filter_map(|event| match event {
            LabEvent::Output { text, .. } => Some(text),
            _ => None,
        });
        shown.collect()
    }

    /// The writes of each API server in turn.
    pub(crate) fn writes(&self) -> Vec<WriteView> {
        let replies = self.0.lab().ask_kubernetes(&primitives::encode(&KubeQuery::Server));
        let of_server = |replies: &Vec<u8>| match primitives::decode(replies) {
            Ok(KubeReply::Server(view)) => view.writes,
            _ => Vec::new(),
        };
        replies.iter().flat_map(of_server).collect()
    }

    /// The output of a line that must succeed.
    pub(crate) fn run_ok(&mut self, line: &str) -> String {
        let (status, output) = self.run(line);
        assert_eq!(status, 0, "{line}: {output}");
        output
    }

    /// Asserts that a line's output contains `text`, whatever its exit status.
    pub(crate) fn assert_prints(&mut self, line: &str, text: &str) {
        let (_, output) = self.run(line);
        assert!(output.contains(text), "{line}: {text} is missing in\n{output}");
    }
}

#[test]
fn etcd_is_a_pod_that_kubectl_reaches_with_certificates() {
    let mut session = Session::new();
    let pods = session.run_ok("kubectl get pods -n kube-system -o name");
    for name in ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"] {
        assert!(pods.contains(&format!("pod/{name}-controlplane\n")), "{pods}");
    }
    assert_eq!(
        session.run_ok("kubectl get nodes -o name"),
        "node/controlplane\nnode/node01\nnode/node02\n"
    );
    let keys = session.run_ok(&format!("{ETCDCTL} get / --prefix --keys-only"));
    for key in ["/registry/minions/node01", "/registry/pods/kube-system/etcd-controlplane"] {
        assert!(keys.contains(&format!("{key}\n")), "{keys}");
    }
    // The current image has no shell, and the server requires a client certificate.
    session.assert_prints(
        "kubectl exec etcd-controlplane -n kube-system -- sh -c ls",
        "exec: \"sh\": executable file not found in $PATH",
    );
    let plain =
        "kubectl exec etcd-controlplane -n kube-system -- etcdctl get / --prefix --keys-only";
    session.assert_prints(plain, "context deadline exceeded");
    session.assert_prints(
        "kubectl logs -n kube-system etcd-controlplane",
        "\"msg\":\"ready to serve client requests\"",
    );
    session.assert_prints(
        "ssh node01 journalctl -u kubelet",
        "\"Successfully registered node\" node=\"node01\"",
    );
    session.assert_prints("kubectl get csr", "Approved,Issued");
    // The kubelet recreates a deleted mirror pod.
    session.run_ok("kubectl delete pod etcd-controlplane -n kube-system; sleep 5");
    session.run_ok("kubectl wait --for=condition=Ready pod/etcd-controlplane -n kube-system");
}

#[test]
fn a_shell_in_a_container_is_interactive() {
    let mut session = Session::with_terminal();
    session.run_ok("kubectl run box --image=busybox --command -- sleep 1d");
    session.run_ok("kubectl wait --for=condition=Ready pod/box");
    let shown = session.enter(&["kubectl exec -it box -- sh", "echo $((6 * 7))", "exit 3"]);
    assert_eq!(shown, "sh-5.2# 42\nsh-5.2# exit\ncommand terminated with exit code 3\n");
    assert_eq!(session.enter(&["echo $?"]), "3\n");
}

#[test]
fn container_output_is_followed_to_its_end() {
    let mut session = Session::new();
    session.run_ok(
        "kubectl run count --image=busybox --restart=Never --command -- \
                sh -c 'sleep 4; for i in 1 2 3; do echo line $i; sleep 1; done'; sleep 2",
    );
    for follow in ["attach count --quiet", "logs -f count"] {
        session.run_ok(&format!("kubectl {follow} > '{follow}' &"));
    }
    session.run_ok("sleep 10");
    for follow in ["attach count --quiet", "logs -f count"] {
        assert_eq!(
            session.run_ok(&format!("cat '{follow}'")),
            "line 1\nline 2\nline 3\n",
            "{follow}"
        );
    }
}

#[test]
fn the_api_server_recreates_its_service_and_lease() {
    let mut session = Session::new();
    let own = "kubectl get lease -n kube-system -l apiserver.kubernetes.io/identity -o name";
    let lease = session.run_ok(own);
    assert!(lease.contains("apiserver-"), "{lease}");
    session.run_ok("kubectl delete svc kubernetes; sleep 11");
    assert!(session.run_ok("kubectl get svc kubernetes").contains("10.96.0.1"));
    session.run_ok(&format!("kubectl delete -n kube-system {}; sleep 11", lease.trim()));
    assert_eq!(session.run_ok(own), lease);
}

#[test]
fn an_oversized_config_map_or_secret_is_refused() {
    let mut session = Session::new();
    session.run_ok("head -c 1048577 /dev/zero | tr '\\0' a > large");
    session.assert_prints(
        "kubectl create configmap a --from-file=large",
        "ConfigMap \"a\" is invalid: []: Too long: may not be more than 1048576 bytes",
    );
    session.assert_prints(
        "kubectl create secret generic a --from-file=large",
        "Secret \"a\" is invalid: data: Too long: may not be more than 1048576 bytes",
    );
    session.run_ok("head -c 1048576 large > most; kubectl create configmap a --from-file=most");
}

#[test]
fn a_broken_api_server_is_found_with_crictl_and_fixed() {
    let mut session = Session::new();
    session.run_ok(&format!(
        "sed -i 's/127.0.0.1:2379/127.0.0.1:2399/' {MANIFESTS}/kube-apiserver.yaml; sleep 60"
    ));
    assert_ne!(session.run("kubectl get nodes").0, 0);
    session.assert_prints("crictl ps -a --name kube-apiserver", "Exited");
    let last = "crictl logs $(crictl ps -a --name kube-apiserver --state exited -q | head -1)";
    session.assert_prints(last, "dial tcp 127.0.0.1:2399: connect: connection refused");
    session.run_ok(&format!(
        "sed -i 's/127.0.0.1:2399/127.0.0.1:2379/' {MANIFESTS}/kube-apiserver.yaml; sleep 30"
    ));
    session.run_ok("kubectl wait --for=condition=Ready nodes --all");
    // An invalid manifest stops its pod at the next directory scan, and the kubelet logs why.
    session.run_ok(&format!("cp {MANIFESTS}/kube-scheduler.yaml .; echo ' x: [' >> {MANIFESTS}/kube-scheduler.yaml; sleep 25"));
    session.assert_prints("journalctl -u kubelet", "Could not process manifest file");
    session.assert_prints("crictl ps --name kube-scheduler -q | wc -l", "0");
    session.run_ok(&format!("cp kube-scheduler.yaml {MANIFESTS}/; sleep 5"));
    session.assert_prints("crictl ps --name kube-scheduler -q | wc -l", "1");
}

#[test]
fn a_backup_in_the_manifest_directory_reverts_a_change() {
    let mut session = Session::new();
    let manifest = format!("{MANIFESTS}/kube-scheduler.yaml");
    // Regardless of its extension, the copy is a manifest for the same pod.
    session.run_ok(&format!("cp {manifest} {manifest}.bak; sleep 30"));
    session.run_ok(&format!("sed -i 's/leader-elect=true/leader-elect=false/' {manifest}"));
    let command = "sleep 5; kubectl get pod -n kube-system kube-scheduler-controlplane -o yaml | grep leader-elect";
    session.assert_prints(command, "leader-elect=false");
    session.assert_prints(&format!("sleep 20; {command}"), "leader-elect=true");
    session.run_ok(&format!("rm {manifest}.bak; sleep 25"));
    session.assert_prints(command, "leader-elect=false");
    session.assert_prints("crictl ps --name kube-scheduler -q | wc -l", "1");
}

#[test]
fn hostname_is_the_pod_name_unless_on_the_host_network() {
    let mut session = Session::new();
    session.run_ok("kubectl run box --image=busybox -- sleep 1000");
    session.run_ok("kubectl wait --for=condition=Ready pod/box --timeout=60s");
    assert_eq!(session.run_ok("kubectl exec box -- hostname"), "box\n");
    assert_eq!(session.run_ok("kubectl exec box -- sh -c 'echo $HOSTNAME'"), "box\n");
    let holder =
        "kubectl get lease -n kube-system kube-scheduler -o jsonpath={.spec.holderIdentity}";
    session.assert_prints(holder, "controlplane_");
    assert!(!session.run_ok(holder).contains("kube-scheduler"));
}

#[test]
fn a_restored_snapshot_brings_back_a_deleted_namespace() {
    let mut session = Session::new();
    session.run_ok("kubectl create namespace shop; kubectl create deployment web --image=nginx -n shop; sleep 5");
    session.run_ok(&format!("{ETCDCTL} snapshot save /var/lib/etcd/yesterday.db"));
    session.run_ok("mv /var/lib/etcd/yesterday.db . && kubectl delete namespace shop");
    session.assert_prints("kubectl get namespace shop", "namespaces \"shop\" not found");
    session.run_ok(
        "etcdutl snapshot restore yesterday.db --data-dir /var/lib/etcd-restored --bump-revision 1000000000 \
         --mark-compacted",
    );
    // Only the owner may read it.
    session.assert_prints("stat -c %a /var/lib/etcd-restored", "700");
    // The path inside the container stays the same, and only the host path changes.
    session.run_ok(&format!("sed -i 's#path: /var/lib/etcd$#path: /var/lib/etcd-restored#' {MANIFESTS}/etcd.yaml; sleep 60"));
    session.run_ok("kubectl wait --for=condition=Available deployment/web -n shop --timeout=60s");
    let revision = session
        .run_ok(&format!("{ETCDCTL} get / --prefix --limit 1 -w json | jq .header.revision"));
    assert!(revision.trim().parse::<u64>().is_ok_and(|it| it > 1_000_000_000), "{revision}");
}

#[test]
fn k_is_an_alias_in_every_login_and_hosts_and_units_complete() {
    let mut session = Session::with_terminal();
    assert_eq!(session.run_ok("alias; type k"), "alias k='kubectl'\nk is aliased to `kubectl'\n");
    assert_eq!(session.run_ok("k get ns default -o name"), "namespace/default\n");
    let habit = "source <(kubectl completion bash) && complete -o default -F __start_kubectl k";
    assert_eq!(session.run_ok(habit), "");
    for (line, expected) in [
        ("k ge", &["get "][..]),
        ("k -n kube-system logs et", &["etcd-controlplane "]),
        ("ssh no", &["node01 ", "node02 "]),
        ("ssh -o BatchMode=yes root@node01", &["root@node01 "]),
        ("ssh node01 no", &[]),
        ("scp quiet.sh no", &["node01:", "node02:"]),
        ("scp qui", &["quiet.sh "]),
        ("ping -c 1 con", &["controlplane "]),
        ("systemctl dae", &["daemon-reload "]),
        ("sudo systemctl status kub", &["kubelet.service "]),
        ("systemctl daemon-reload kub", &[]),
        ("journalctl -xeu kub", &["kubelet.service "]),
        ("journalctl --unit=con", &["--unit=containerd.service "]),
    ] {
        let candidates = session.0.complete(line, line.len() as u32).candidates;
        assert_eq!(candidates.iter().map(|it| &it.text).collect::<Vec<_>>(), expected, "{line}");
    }
    for login in ["ssh node01", "sudo -i"] {
        assert!(session.enter(&[login, "type -t k"]).ends_with("alias\n"), "{login}");
    }
}

#[test]
fn a_command_reports_only_its_own_calls() {
    let mut session = Session::with_terminal();
    let mut endpoint = |host: &str, line: &str| {
        session.0.take_events();
        let exec = session.0.lab_mut().try_exec(host, line).unwrap();
        session.0.run_until(session.now() + 15_000_000);
        let after = session.0.take_events().into_iter().find_map(|event| match event {
            LabEvent::Done { exec: ended, after, .. } if ended == exec => Some(after),
            _ => None,
        });
        after.expect(line).last_call.map(|call| call.endpoint)
    };
    let server = Some("172.30.1.2:6443".to_owned());
    // The kubelet and the control plane make many calls during each sleep.
    assert_eq!(endpoint("controlplane", "kubectl get nodes | wc -l; sleep 12"), server);
    assert_eq!(endpoint("controlplane", "ps aux; sleep 12"), None);
    assert_eq!(endpoint("node01", "curl -k https://172.30.1.2:6443/livez"), server);
    let shown = session.0.lab().frame(&[], 0).hosts.swap_remove(0).last_call.unwrap();
    assert!(shown.sent_us < session.now() - 30_000_000, "{shown:?} is not kubectl's call");
}

#[test]
fn a_failed_kubectl_is_blamed_on_the_command_that_took_etcd_away() {
    let mut session = Session::new();
    session.run("kubectl get nodez");
    session.assert_prints("lab why", "The API server has no resource of that name");
    session.run_ok("kubectl create configmap harmless");
    let cause = "mv /etc/kubernetes/manifests/etcd.yaml /root";
    session.run_ok(cause);
    session.run_ok("sleep 30");
    assert_ne!(session.run("kubectl get nodes").0, 0);
    let answer: serde_json::Value =
        serde_json::from_str(&session.run_ok("lab why --json")).expect("JSON");
    let causes = answer["causes"].as_array().expect("a list").iter().map(|it| &it["command"]);
    assert_eq!(Vec::from_iter(causes), [cause], "{answer}");
    session.run_ok("mv /root/etcd.yaml /etc/kubernetes/manifests; sleep 120; kubectl get nodes");
}

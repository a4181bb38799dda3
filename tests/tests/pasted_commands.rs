//! Pastes commands from course notes and from the cheat sheet on the first screen, and clicks the
//! first button of each tip. Two clicks must lead to the result, or to the reason why there is none.

use host_query::{Offer, OtherCluster, Tip};
use lab::{InProcess, Lab, LabEvent, SessionOptions};

const CLICKS_MAX: usize = 2;
/// A command that still runs after this time is one that waits, such as a watch.
const COMMAND_US_MAX: u64 = 15_000_000;
const SCENE_US_MAX: u64 = 600_000_000;

/// The TLS flags as the notes spell them: on lines of their own, and with `=` on one line.
const TLS: &str = "--cacert /etc/kubernetes/pki/etcd/ca.crt \\\n  --cert /etc/kubernetes/pki/etcd/server.crt \\\n  \
                   --key /etc/kubernetes/pki/etcd/server.key";
const TLS_WITH_EQUALS: &str = "--cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key \
                               --cacert=/etc/kubernetes/pki/etcd/ca.crt";
const API_SERVICES: &str = "/registry/apiregistration.k8s.io/apiservices/v1.apps\n";

const UNIT: &str = r"ExecStart=/usr/local/bin/etcd \
  --name ${ETCD_NAME} \
  --cert-file=/etc/etcd/kubernetes.pem \
  --key-file=/etc/etcd/kubernetes-key.pem \
  --peer-cert-file=/etc/etcd/kubernetes.pem \
  --peer-key-file=/etc/etcd/kubernetes-key.pem \
  --trusted-ca-file=/etc/etcd/ca.pem \
  --peer-trusted-ca-file=/etc/etcd/ca.pem \
  --peer-client-cert-auth \
  --client-cert-auth \
  --initial-advertise-peer-urls https://${INTERNAL_IP}:2380 \
  --listen-peer-urls https://${INTERNAL_IP}:2380 \
  --listen-client-urls https://${INTERNAL_IP}:2379,https://127.0.0.1:2379 \
  --advertise-client-urls https://${INTERNAL_IP}:2379 \
  --initial-cluster-token etcd-cluster-0 \
  --initial-cluster controller-0=https://${CONTROLLER0_IP}:2380,controller-1=https://${CONTROLLER1_IP}:2380 \
  --initial-cluster-state new \
  --data-dir=/var/lib/etcd";
const UNIT_WITH_EQUALS: &str = r"ExecStart=/usr/local/bin/etcd \
  --name ${ETCD_NAME} \
  --cert-file=/etc/etcd/kubernetes.pem \
  --key-file=/etc/etcd/kubernetes-key.pem \
  --peer-cert-file=/etc/etcd/kubernetes.pem \
  --peer-key-file=/etc/etcd/kubernetes-key.pem \
  --trusted-ca-file=/etc/etcd/ca.pem \
  --peer-trusted-ca-file=/etc/etcd/ca.pem \
  --peer-client-cert-auth \
  --client-cert-auth \
  --initial-advertise-peer-urls=https://${INTERNAL_IP}:2380 \
  --listen-peer-urls=https://${INTERNAL_IP}:2380 \
  --advertise-client-urls=https://${INTERNAL_IP}:2379 \
  --initial-cluster-token=etcd-cluster-0 \
  --initial-cluster controller-0=https://${CONTROLLER0_IP}:2380,controller-1=https://${CONTROLLER1_IP}:2380 \
  --initial-cluster-state=new \
  --data-dir=/var/lib/etcd";

struct Visit {
    run: InProcess,
    host: String,
}

/// The end of a line.
struct Shown {
    /// `None` while it runs.
    code: Option<i32>,
    output: String,
    tips: Vec<Tip>,
}

impl Visit {
    fn open(options: SessionOptions, script: Option<String>) -> Visit {
        let mut run = InProcess::new(Lab::try_new(options).expect("valid options"));
        match script {
            Some(script) => assert_eq!(run.exec(&script, SCENE_US_MAX).map(|it| it.0), Some(0)),
            None => _ = run.run_to_first_leader(SCENE_US_MAX).expect("a leader"),
        }
        run.run_until(run.lab().now() + OtherCluster::SETTLE_US);
        Visit { run, host: "client".into() }
    }

    fn first_screen() -> Visit {
        Visit::open(SessionOptions::default(), None)
    }

    fn open_scene(name: &str) -> Visit {
        let scene = crate::built_in_scene(name);
        Visit::open(scene.options.clone(), scene.opening())
    }

    fn enter(&mut self, line: &str) -> Shown {
        self.run.take_events();
        self.run.lab_mut().try_exec(&self.host, line).expect("a console");
        let until = self.run.lab().now() + COMMAND_US_MAX;
        let mut shown = Shown { code: None, output: String::new(), tips: Vec::new() };
        while shown.code.is_none() && self.run.run_window(until) {
            for event in self.run.take_events() {
                match event {
                    LabEvent::Output { text, .. } => shown.output += &text,
                    LabEvent::Hint { tip, .. } => shown.tips.push(tip),
                    LabEvent::Done { code, .. } => shown.code = Some(code),
                    _ => {}
                }
            }
        }
        shown
    }

    fn click(&mut self, offer: &Offer) -> Shown {
        let plain = SessionOptions::default();
        match offer.cluster.clone() {
            None => {}
            Some(OtherCluster::V2Api) => {
                *self = Visit::open(SessionOptions { v2: true, ..plain }, None)
            }
            Some(OtherCluster::Release(profile)) => {
                *self = Visit::open(SessionOptions { profile, ..plain }, None)
            }
            Some(OtherCluster::Kubernetes(scene)) => *self = Visit::open_scene(&scene),
            Some(OtherCluster::Machines { scene, machine }) => {
                *self = Visit::open_scene(&scene);
                self.host = machine.unwrap_or("client".into());
            }
        }
        self.enter(&offer.line)
    }

    /// Returns the number of clicks, and what is shown once no tip has a button.
    fn follow(&mut self, line: &str) -> (usize, Shown) {
        let mut shown = self.enter(line);
        let mut clicks = 0;
        while let Some(offer) = shown.tips.iter().flat_map(|it| it.offers.first().cloned()).next()
            && clicks <= CLICKS_MAX
        {
            shown = self.click(&offer);
            clicks += 1;
        }
        (clicks, shown)
    }
}

impl Shown {
    fn text(&self) -> String {
        self.tips
            .iter()
            .fold(self.output.clone(), |output, tip| format!("{output}Tip: {}", tip.text))
    }
}

/// The start and the end of a long entry, on one line.
fn summary(line: &str) -> String {
    let words = Vec::from_iter(line.split_whitespace().filter(|word| *word != "\\"));
    match words.len() {
        ..=14 => words.join(" "),
        count => format!("{} ... {}", words[..10].join(" "), words[count - 3..].join(" ")),
    }
}

/// `expected` is a part of the last output, or of its tip.
fn assert_reached(visit: &mut Visit, line: &str, expected: &str) {
    let (clicks, shown) = visit.follow(line);
    println!("{clicks} clicks: {}", summary(line));
    assert!(
        clicks <= CLICKS_MAX && shown.text().contains(expected),
        "{line}: {clicks} clicks to {}",
        shown.text()
    );
    assert!(shown.code == Some(0) || expected.starts_with("Tip: "), "{line}: {}", shown.text());
}

#[test]
fn the_course_notes_commands_for_etcd_reach_their_results_or_reasons() {
    let archive = "\"https://github.com/etcd-io/etcd/releases/download/v3.3.11/etcd-v3.3.11-linux-amd64.tar.gz\"";
    let older = "wget -q --https-only \\\n\"https://github.com/coreos/etcd/releases/download/v3.3.9/etcd-v3.3.9-linux-amd64.tar.gz\"";
    let flags = TLS.replace(" \\\n  ", "\n");
    for (line, expected) in [
        (&*format!("$ wget -q --https-only {archive}"), "Tip: This archive contains"),
        (older, "Tip: This archive contains"),
        (&format!("{older}\n\n\n# A comment\n{UNIT}"), "ExecStart=/usr/"),
        (UNIT, "ExecStart=/usr/"),
        (UNIT_WITH_EQUALS, "ExecStart=/usr/"),
        ("systemctl status etcd", "active (running)"),
        ("ssh controller-0 hostname", "controller-0\n"),
        ("etcdctl backup", "Tip: backup needs more arguments"),
        ("etcdctl cluster-health", "cluster is healthy"),
        ("etcdctl mk", "Tip: mk needs more arguments"),
        ("etcdctl mkdir", "Tip: mkdir needs more arguments"),
        ("etcdctl set", "Tip: set needs more arguments"),
        ("etcdctl set /name Alice", "Alice\n"),
        ("ETCDCTL_API=2 etcdctl set /name Alice", "Alice\n"),
        ("export ETCDCTL_API=2\netcdctl set /name Alice", "Alice\n"),
        ("etcdctl mkdir /b\netcdctl ls /", "/b\n"),
        (
            "etcdctl backup\netcdctl cluster-health\netcdctl mk\netcdctl mkdir\netcdctl set",
            "Tip: set needs more arguments",
        ),
        (
            "etcdctl snapshot save\netcdctl endpoint health\netcdctl get\netcdctl put",
            "Tip: put needs a key",
        ),
        ("etcdctl snapshot save", "Tip: snapshot save needs more arguments"),
        ("etcdctl endpoint health", "is healthy"),
        ("etcdctl get", "Tip: The key is missing"),
        ("etcdctl put", "Tip: put needs a key and a value"),
        ("export ETCDCTL_API=3", ""),
        ("--cacert /etc/kubernetes/pki/etcd/ca.crt", "Tip: --cacert is a flag"),
        (&flags, "Tip: --cacert is a flag"),
    ] {
        assert_reached(&mut Visit::first_screen(), line, expected);
    }
}

/// The notes' commands for the pod `etcd-master` of 2018, and `etcd-controlplane` of 2022.
fn pod_commands() -> [String; 5] {
    let exec = "kubectl exec etcd-master -n kube-system";
    [
        format!("{exec} -- etcdctl get / --prefix --keys-only"),
        format!("{exec} etcdctl get / --prefix -keys-"),
        format!(
            "$ {exec} -- sh -c \"ETCDCTL_API=3 etcdctl {TLS_WITH_EQUALS} get / --prefix --keys-only\""
        ),
        format!("$ {exec} -- sh -c \"ETCDCTL_API=3 etcdctl {TLS} get / --prefix --keys-only\""),
        format!(
            "kubectl exec etcd-controlplane -n kube-system -- sh -c \"ETCDCTL_API=3 etcdctl get / \\\n  \
             --prefix --keys-only --limit=10 / \\\n  {TLS}\""
        ),
    ]
}

#[test]
fn the_course_notes_commands_for_kubernetes_reach_their_results() {
    for line in ["$ kubectl get pods -n kube-system", "kubectl get pods -n kube-system"] {
        assert_reached(&mut Visit::first_screen(), line, "etcd-controlplane ");
    }
    let save = format!("ETCDCTL_API=3 etcdctl snapshot save /tmp/s.db {TLS}");
    assert_reached(&mut Visit::first_screen(), &save, "Snapshot saved");
    let both = format!("kubectl get pods -n kube-system\n\n{}", pod_commands()[1]);
    for line in pod_commands().into_iter().chain([both]) {
        assert_reached(&mut Visit::first_screen(), &line, API_SERVICES);
    }
}

#[test]
fn a_pod_command_is_corrected_in_whichever_kubernetes_is_open() {
    for scene in ["kubernetes-2018", "kubernetes-2022", "kubeadm"] {
        let mut visit = Visit::open_scene(scene);
        let variants = [
            "kubectl exec etcd-master -- ETCDCTL_API=3 etcdctl get / --prefix --keys-only".into(),
            "k -n kube-system exec -it etcd-controlplane -- env ETCDCTL_API=3 etcdctl get / --prefix --keys-only".into(),
            "ETCDCTL_API=3 etcdctl get / --prefix --keys-only".into(),
        ];
        for line in pod_commands().into_iter().chain(variants) {
            assert_reached(&mut visit, &line, API_SERVICES);
        }
    }
}

#[test]
fn a_failure_in_the_etcd_pod_links_to_its_own_entry() {
    let mut visit = Visit::open_scene("kubeadm");
    for (command, entry) in [
        ("etcdctl version", "is not supported anymore"),
        ("-- sh -c 'etcdctl version'", "executable file not found"),
        ("-- etcdctl get /", "connection closed"),
        (&format!("-- etcdctl {TLS} get / --prefix /"), "only accept one argument"),
        (&format!("-- etcdctl {TLS} lease revoke 1"), "requested lease not found"),
    ] {
        let shown =
            visit.enter(&format!("kubectl exec etcd-controlplane -n kube-system {command}"));
        let entries = Vec::from_iter(shown.tips.iter().map(|it| it.manual_entry.as_deref()));
        assert_eq!(entries, [Some(entry)], "{}", shown.text());
    }
}

#[test]
fn a_command_run_with_ssh_gets_the_tip_of_that_machine_and_a_correction_for_this_one() {
    let mut visit = Visit::open_scene("systemd-cluster");
    for (command, corrected) in [
        ("etcdctl set a b", "ssh etcd-1 etcdctl put a b"),
        ("etcdctl get a --prefx", "ssh etcd-1 etcdctl get a --prefix"),
        ("etcdctl put a b c", "ssh etcd-1 \"etcdctl put a 'b c'\""),
    ] {
        visit.host = "etcd-1".into();
        let direct = visit.enter(command).tips.remove(0);
        visit.host = "client".into();
        let tip = visit.enter(&format!("ssh etcd-1 {command}")).tips.remove(0);
        assert_eq!((&tip.text, &tip.manual_entry), (&direct.text, &direct.manual_entry));
        let offer = tip.offers.iter().find(|it| it.cluster.is_none()).expect(command);
        assert_eq!(offer.line, corrected);
        let shown = visit.click(offer);
        assert!(shown.code == Some(0) && shown.tips.is_empty(), "{}", shown.text());
    }
    assert_eq!(visit.enter("ssh etcd-1 'etcdctl set a b 2> /dev/null || true'").tips, []);

    let line = "ssh controlplane \"etcdctl get / --prefix --keys-only\" | grep v1.apps";
    assert_reached(&mut Visit::open_scene("kubeadm"), line, API_SERVICES);
}

#[test]
fn every_command_of_the_cheat_sheet_reaches_its_result_or_its_reason() {
    let rows = include_str!("../../crates/course/look-up/cheats.tsv")
        .lines()
        .filter(|line| !line.starts_with('#'));
    let mut dead_ends = Vec::new();
    let mut counts = [0; CLICKS_MAX + 2];
    for (column, cell) in rows.flat_map(|row| row.split('\t').skip(2).enumerate()) {
        // A click on the sheet inserts the variable too.
        let clicked = (column == 0).then(|| cell.replace("etcdctl ", "ETCDCTL_API=2 etcdctl "));
        for line in clicked
            .filter(|it| it != cell)
            .into_iter()
            .chain([cell.into()])
            .filter(|it| !it.starts_with('-'))
        {
            let (clicks, shown) = Visit::first_screen().follow(&line);
            // Other programs than etcd's say themselves which file they lack.
            let is_explained = !shown.tips.is_empty() || !line.contains("etcd");
            if clicks > CLICKS_MAX || (shown.code.is_some_and(|code| code != 0) && !is_explained) {
                dead_ends.push(format!("{line}: {clicks} clicks to {}", shown.text()));
            }
            counts[clicks] += 1;
        }
    }
    println!("commands by clicks: {counts:?}");
    assert!(counts[1] > 50 && dead_ends.is_empty(), "{}", dead_ends.join("\n"));
}

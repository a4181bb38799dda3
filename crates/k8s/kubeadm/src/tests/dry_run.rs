//! `--dry-run` and individual phases: their output, and that a dry run changes nothing.

use super::bench::Bench;
use super::{bench, run_ok};

/// The step lines of the output, with the dry-run directory replaced by `DIR`.
fn step_lines(out: &str) -> Vec<String> {
    let path = out.split('"').find(|word| word.starts_with("/etc/kubernetes/tmp/"));
    let folder: Vec<&str> = path.expect("a folder").split('/').take(5).collect();
    let out = out.replace(&folder.join("/"), "DIR");
    let lines = out.lines().filter(|line| line.starts_with('['));
    lines.filter(|line| !line.ends_with("Attached object:")).map(String::from).collect()
}

/// Creates a cluster and clears the machine for joining under another name.
fn prepare_join(bench: &Bench) -> String {
    run_ok(bench, "init --config c.yaml");
    let command = run_ok(bench, "token create --print-join-command");
    for path in ["/etc/kubernetes/kubelet.conf", "/etc/kubernetes/pki/ca.crt", "/var/lib/kubelet"] {
        bench.remove(path);
    }
    bench.write("/etc/hosts", "172.30.1.2 controlplane\n172.30.2.2 node01\n");
    command.trim_start_matches("kubeadm join ").trim().into()
}

#[test]
fn a_dry_run_init_prints_the_steps_of_real_kubeadm() {
    let bench = bench();
    let done = bench.kubeadm("init --dry-run --skip-phases preflight --config c.yaml");
    assert_eq!(done.status, 0, "{done:?}");
    assert!(done.err.contains("] Using dry-run directory /etc/kubernetes/tmp/kubeadm-init-dryrun"));
    let mut ours = step_lines(&done.out);
    // Skip a rule and its binding that are new in 1.37.
    let new = ours.iter().position(|line| line.contains("access the kubelet API")).unwrap();
    ours.drain(new..new + 2);
    let recorded = include_str!("../../tests/recorded/init-dry-run.txt");
    let mut theirs: Vec<String> = recorded.lines().map(String::from).collect();
    // The order of objects within a step does not matter.
    ours.sort();
    theirs.sort();
    assert_eq!(ours, theirs);
    for path in ["/etc/kubernetes/manifests", "/etc/kubernetes/pki", "/var/lib/kubelet"] {
        assert!(!bench.exists(path), "{path}");
    }
    assert!(bench.objects.borrow().is_empty() && bench.take_calls().is_empty());
}

#[test]
fn a_dry_join_reads_the_cluster_and_leaves_the_machine_alone() {
    let bench = bench();
    let words = prepare_join(&bench);
    let before = bench.objects.borrow().clone();
    bench.take_calls();
    let done = bench.kubeadm(&format!("join {words} --node-name node01 --dry-run"));
    assert_eq!(done.status, 0, "{done:?}");
    let expected = [
        "[kubelet-start] Would stop the kubelet",
        "[kubelet-start] Would start the kubelet",
        "[dryrun] Wrote certificates and kubeconfig files to the \"DIR\" directory",
        "[dryrun] Would write file \"/var/lib/kubelet/config.yaml\" with content:",
        "[kubelet-wait] Would wait for the kubelet to be bootstrapped",
    ];
    let steps = step_lines(&done.out);
    let mut rest = steps.iter();
    for line in expected {
        assert!(rest.any(|step| step == line), "{line}\n{steps:#?}");
    }
    assert!(done.out.ends_with("on the control-plane to see this node join the cluster.\n\n"));
    assert_eq!(*bench.objects.borrow(), before);
    assert!(
        !bench.exists("/var/lib/kubelet")
            && bench.take_calls().iter().all(|it| !it.contains("start"))
    );
}

#[test]
fn running_the_join_phases_separately_joins_the_node() {
    let bench = bench();
    let words = prepare_join(&bench);
    let node = "--node-name node01";
    let out = run_ok(&bench, &format!("join phase preflight {words} {node}"));
    assert!(out.starts_with("[preflight] Running pre-flight checks\n"), "{out}");
    let out = run_ok(&bench, &format!("join phase kubelet-start {words} {node}"));
    assert!(out.ends_with("[kubelet-start] Starting the kubelet\n"), "{out}");
    assert!(bench.exists("/etc/kubernetes/bootstrap-kubelet.conf"));
    // This phase has no discovery flags and uses `admin.conf`.
    let out = run_ok(&bench, "join phase kubelet-wait-bootstrap");
    assert!(
        out.ends_with("[kubelet-start] Waiting for the kubelet to perform the TLS Bootstrap\n")
    );
    assert!(!bench.exists("/etc/kubernetes/bootstrap-kubelet.conf"));
    assert!(bench.exists("/etc/kubernetes/kubelet.conf"));
    bench.remove("/etc/kubernetes/admin.conf");
    let done = bench.kubeadm("join phase control-plane-join all --control-plane");
    let expected = "error: File /etc/kubernetes/admin.conf does not exists. Please use 'kubeadm join phase \
                    control-plane-prepare' subcommands to generate it.\n";
    assert!(done.status == 1 && done.err.starts_with(expected), "{done:?}");
}

#[test]
fn phases_that_are_skipped_are_not_done() {
    let bench = bench();
    let words = prepare_join(&bench);
    // Preflight would fail on this file.
    bench.write("/etc/kubernetes/pki/ca.crt", "");
    let refused = bench.kubeadm(&format!("join {words} --node-name node01"));
    assert!(
        refused.err.contains("[ERROR FileAvailable--etc-kubernetes-pki-ca.crt]"),
        "{refused:?}"
    );
    let skipping = "--skip-phases preflight,kubelet-wait-bootstrap";
    let out = run_ok(&bench, &format!("join {words} --node-name node01 {skipping}"));
    assert!(!out.contains("pre-flight checks") && !out.contains("[kubelet-check]"), "{out}");
    let wrong = bench.kubeadm(&format!("join {words} --skip-phases nope"));
    assert!(wrong.err.starts_with("error: invalid phase name: nope\n"), "{wrong:?}");
}

#[test]
fn file_discovery_finds_the_cluster_from_a_kubeconfig() {
    let bench = bench();
    prepare_join(&bench);
    let info = "/api/v1/namespaces/kube-public/configmaps/cluster-info";
    let info = bench.objects.borrow()[info]["data"]["kubeconfig"].as_str().unwrap().to_string();
    bench.write("/root/info.conf", &info);
    let join = "join --node-name node01 --discovery-file";
    let result = bench.kubeadm(&format!("{join} info.conf"));
    assert!(result.err.contains("could not find authentication credentials for the TLS bootstrap"));
    for (file, why) in [
        ("nope.conf", "not a valid HTTPS URL or a file on disk"),
        ("http://a/b", "if a URL is used, the scheme must be https"),
    ] {
        let done = bench.kubeadm(&format!("{join} {file}"));
        let expected =
            format!("error: discovery.file.kubeConfigPath: Invalid value: \"{file}\": {why}\n");
        assert!(done.err.starts_with(&expected), "{done:?}");
    }
    let both = bench.kubeadm(&format!("{join} info.conf a:1 --token abcdef.0123456789abcdef"));
    assert!(both.err.contains("bootstrapToken and file cannot both be set"), "{both:?}");
    let token = "--tls-bootstrap-token abcdef.0123456789abcdef";
    let out = run_ok(&bench, &format!("{join} info.conf {token}"));
    assert!(out.contains("\nThis node has joined the cluster:\n"), "{out}");
    let own = bench.read("/etc/kubernetes/kubelet.conf");
    assert!(own.contains("token: abcdef.0123456789abcdef\n"), "{own}");
}

#[test]
fn a_dry_reset_and_a_dry_upgrade_change_nothing() {
    let bench = bench();
    run_ok(&bench, "init --config c.yaml");
    bench.write("/var/lib/etcd/member/snap/db", "x");
    let manifest = "/etc/kubernetes/manifests/etcd.yaml";
    let before = bench.read(manifest);
    let objects = bench.objects.borrow().clone();
    bench.take_calls();
    let out = run_ok(&bench, "reset --dry-run");
    let expected = "[preflight] Running pre-flight checks
[dryrun] Would remove the etcd member on this node from the etcd cluster
[dryrun] Would delete contents of the etcd data directory: /var/lib/etcd
[dryrun] Would stop the kubelet service
[dryrun] Would unmount mounted directories in \"/var/lib/kubelet\"
[dryrun] Would remove Kubernetes-managed containers
[dryrun] Would delete contents of directories: [/etc/kubernetes/manifests /etc/kubernetes/pki]
[dryrun] Would delete files: [/etc/kubernetes/admin.conf /etc/kubernetes/super-admin.conf /etc/kubernetes/kubelet.conf /etc/kubernetes/bootstrap-kubelet.conf /etc/kubernetes/controller-manager.conf /etc/kubernetes/scheduler.conf]
";
    assert!(out.contains(expected), "{out}");
    let done = bench.kubeadm("upgrade apply v1.37.2 --dry-run");
    assert_eq!(done.status, 0, "{done:?}");
    for text in [
        "[dryrun] Creating a real client from \"/etc/kubernetes/admin.conf\"\n",
        "[upgrade/preflight] Would pull the required images (like 'kubeadm config images pull')\n",
        "[dryrun] Would upgrade your static Pod-hosted control plane to version \"v1.37.2\"[dryrun] Would write file \
         \"/etc/kubernetes/manifests/kube-apiserver.yaml\" with content:\napiVersion: v1\n",
        "[upgrade/successful] Finished dryrunning successfully!\n",
    ] {
        assert!(done.out.contains(text), "{text}\n{}", done.out);
    }
    assert!(bench.read(manifest) == before && *bench.objects.borrow() == objects);
    assert!(bench.take_calls().is_empty());
    assert!(bench.exists("/var/lib/etcd/member/snap/db"));
}

#[test]
fn reset_phases_can_run_individually() {
    let bench = bench();
    run_ok(&bench, "init --config c.yaml");
    run_ok(&bench, "reset phase cleanupnode");
    assert!(!bench.exists("/etc/kubernetes/admin.conf"));
    let help = run_ok(&bench, "join --help");
    assert!(help.contains("\nkubelet-wait-bootstrap  Wait for the kubelet to bootstrap itself\n"));
    assert!(!help.contains("check-etcd"));
    let help = run_ok(&bench, "reset phase cleanup-node --help");
    assert!(help.contains("\nAliases:\n  cleanup-node, cleanupnode\n"), "{help}");
}

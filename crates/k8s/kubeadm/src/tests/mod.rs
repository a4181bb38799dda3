//! Compares kubeadm with recorded output and files of the real one (1.34.3, and 1.36.2 for the
//! manifests).

mod bench;
mod certificates;
mod cluster;
mod control_planes;
mod damaged;
mod dry_run;
mod members;
mod refusals;

use bench::{Bench, CommandOutput};

/// The configuration used for the recordings.
const CONFIGURATION: &str = "apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint:
  advertiseAddress: 172.30.1.2
nodeRegistration:
  name: controlplane
bootstrapTokens:
- token: abcdef.0123456789abcdef
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
encryptionAlgorithm: ECDSA-P256
networking:
  podSubnet: 10.244.0.0/16
";

/// A machine with that file.
fn bench() -> Bench {
    let bench = Bench::new();
    bench.write("/root/c.yaml", CONFIGURATION);
    bench
}

/// Runs a command that must succeed with nothing on stderr.
fn run_ok(bench: &Bench, line: &str) -> String {
    let CommandOutput { status, out, err } = bench.kubeadm(line);
    assert_eq!((status, err.as_str()), (0, ""), "kubeadm {line}\n{out}");
    out
}

#[test]
fn manifests_are_those_of_the_real_one() {
    let bench = bench();
    let recorded = "  local:\n    imageTag: 3.6.8-0\nkubernetesVersion: v1.36.2\n";
    bench.write("/root/old.yaml", &format!("{CONFIGURATION}etcd:\n{recorded}"));
    run_ok(&bench, "init phase etcd local --config old.yaml");
    run_ok(&bench, "init phase control-plane all --config old.yaml");
    for (name, expected) in [
        ("etcd", include_str!("../../tests/recorded/etcd.yaml")),
        ("kube-apiserver", include_str!("../../tests/recorded/kube-apiserver.yaml")),
        (
            "kube-controller-manager",
            include_str!("../../tests/recorded/kube-controller-manager.yaml"),
        ),
        ("kube-scheduler", include_str!("../../tests/recorded/kube-scheduler.yaml")),
    ] {
        let path = format!("/etc/kubernetes/manifests/{name}.yaml");
        assert_eq!(bench.read(&path), expected, "{name}");
        assert_eq!(bench.mode(&path), 0o600);
    }
}

#[test]
fn extra_args_override_default_flags_and_come_last() {
    let bench = bench();
    let own = "etcd:\n  local:\n    dataDir: /data\n    extraArgs:\n    - name: snapshot-count\n      \
               value: \"5\"\n    - name: listen-metrics-urls\n      value: http://0.0.0.0:2999\n";
    bench.write("/root/own.yaml", &format!("{CONFIGURATION}{own}"));
    run_ok(&bench, "init phase etcd local --config own.yaml");
    let manifest = bench.read("/etc/kubernetes/manifests/etcd.yaml");
    let flags: Vec<&str> = manifest.lines().filter(|line| line.starts_with("    - --")).collect();
    assert_eq!(flags.len(), 19, "{manifest}");
    assert_eq!(
        flags[17..],
        ["    - --snapshot-count=5", "    - --listen-metrics-urls=http://0.0.0.0:2999"]
    );
    assert!(
        manifest.contains("    - --data-dir=/data\n") && manifest.contains("      path: /data\n")
    );
    assert!(manifest.contains("containerPort: 2999") && !manifest.contains("host: "), "{manifest}");
    assert_eq!(bench.mode("/data"), 0o700);
}

#[test]
fn defaults_are_printed_as_the_real_one_prints_them() {
    let bench = bench();
    let out = run_ok(
        &bench,
        "config print init-defaults --component-configs \
         KubeletConfiguration,KubeProxyConfiguration",
    );
    assert_eq!(out, include_str!("../../tests/recorded/init-defaults.txt"));
    let images = run_ok(&bench, "config images list --image-repository example.org/k8s");
    let expected = "example.org/k8s/kube-apiserver:v1.37.2
example.org/k8s/kube-controller-manager:v1.37.2
example.org/k8s/kube-scheduler:v1.37.2
example.org/k8s/kube-proxy:v1.37.2
example.org/k8s/coredns:v1.14.6
example.org/k8s/pause:3.10.2
example.org/k8s/etcd:3.7.4-0
";
    assert_eq!(images, expected);
    assert!(
        run_ok(&bench, "config images list").contains("registry.k8s.io/coredns/coredns:v1.14.6\n")
    );
    assert_eq!(run_ok(&bench, "version -o short"), "v1.37.2\n");
}

#[test]
fn help_has_cobras_layout() {
    let bench = bench();
    let help = run_ok(&bench, "init phase certs --help");
    assert_eq!(help, include_str!("../../tests/recorded/help-certs.txt"));
    let init = run_ok(&bench, "init --help");
    let phases = include_str!("../../tests/recorded/phases.txt");
    assert!(init.contains(phases), "{init}");
}

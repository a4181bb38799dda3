//! `etcd-lab sh --scene`: built-in scenes, scene files, and the errors for unknown or invalid scenes.
//! `lessons check` verifies the `holds` conditions of the built-in scenes.

use std::io::Write;
use std::process::{Command, Output, Stdio};

const SCENE: &str = r#"members = 1
seed = 2
start = """
etcdctl put name Alice
echo of the start
"""
holds = ['key(name)=="Alice"']
title = { en = "One" }
about = { en = "Read `name`." }
"#;

fn sh(words: &[&str], script: &str) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_etcd-lab"));
    command.arg("sh").args(words).stdin(Stdio::piped());
    command.stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("the program starts");
    // The program does not read its input if it rejects its arguments.
    let _ = child.stdin.take().expect("stdin is piped").write_all(script.as_bytes());
    child.wait_with_output().expect("the program exits")
}

/// Writes the scene to a file, runs the script in it, and returns the exit status and all output.
fn run_in_scene(name: &str, scene: &str, script: &str) -> (Option<i32>, String) {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let file = dir.path().join(format!("scene-{name}.toml"));
    std::fs::write(&file, scene).expect("a file");
    let path = file.to_str().expect("a path");
    let output = sh(&["--scene", path], script);
    let text = [output.stdout, output.stderr].concat();
    (output.status.code(), String::from_utf8_lossy(&text).replace(path, "FILE"))
}

#[test]
fn a_script_sees_the_state_of_the_scene_but_not_its_output() {
    let (code, text) = run_in_scene("good", SCENE, "etcdctl get name; exit 3");
    assert_eq!((code, text.as_str()), (Some(3), "name\nAlice\n"));
}

#[test]
fn an_error_in_a_scene_is_reported_with_file_line_and_reason() {
    for (name, from, to, finding) in [
        ("field", "seed = 2", "sed = 2", "FILE:2: unknown field `sed`"),
        ("members", "members = 1", "members = 9", "FILE:1: `members` must be from 1 to 7"),
        ("release", "seed = 2", "profile = \"2.3\"", "FILE:2: `profile` must be one of 3.3"),
        ("check", "key(name)", "kee(name)", "FILE:7: this check is invalid: column 1"),
        (
            "title",
            "{ en = \"One\" }",
            "{ de = \"Eins\" }",
            "FILE:8: `title` has no text for language en",
        ),
        ("about", "`name`.", "[a](b)", "FILE:9: the link to `b` is not allowed"),
        (
            "spot",
            "seed = 2",
            "picture = [\"moon\"]",
            "FILE:2: a scene's `picture` may contain only log,",
        ),
        (
            "My_start",
            "echo of",
            "cat <<E\nx\nE\ncat /x #",
            "status 1\n  `cat /x # the start` exited with status 1\n    cat: /x: No such file",
        ),
        ("holds", "==\"Alice", "==\"Bob", "FILE:7: key(name)==\"Bob\" does not hold"),
    ] {
        assert!(SCENE.contains(from), "{from}");
        let (code, text) = run_in_scene(name, &SCENE.replacen(from, to, 1), "true");
        assert!(code == Some(2) && text.contains(finding), "{name}: {text}");
    }
}

#[test]
fn unknown_scenes_and_conflicting_options_are_rejected() {
    let error_of = |words: &[&str]| {
        let output = sh(words, "");
        assert_eq!(output.status.code(), Some(2), "{words:?}");
        String::from_utf8_lossy(&output.stderr).into_owned()
    };
    let text = error_of(&["--scene", "moon"]);
    assert!(
        text.contains(
            "unknown scene 'moon'; available scenes: api-server, certificates, hard-way, kubeadm, "
        ),
        "{text}"
    );
    let text = error_of(&["--scene", "split-vote", "--members", "5"]);
    assert!(text.contains("cannot be used with '--members"), "{text}");
    let text = error_of(&["--scene", "no/such.toml"]);
    assert!(text.contains("no/such.toml: "), "{text}");
    let text = error_of(&["--scene", "SUCH.TOML"]);
    assert!(text.contains("SUCH.TOML: "), "{text}");
}

/// The commands come from the course notes. The columns are those of a current kubectl.
#[test]
fn the_2018_scene_matches_the_listings_in_the_course_notes() {
    let lines = "kubectl get pods -n kube-system --no-headers | awk '{ print $1, $2, $3, $4 }'\n\
                 kubectl exec etcd-master -n kube-system -- sh -c \"ETCDCTL_API=3 etcdctl \
                 --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key \
                 --cacert=/etc/kubernetes/pki/etcd/ca.crt get / --prefix --keys-only\" | grep . | head\n";
    let output = sh(&["--scene", "kubernetes-2018"], lines);
    let text = String::from_utf8_lossy(&output.stdout);
    let (pods, keys) = text.split_at(text.find("/registry").unwrap_or_default());
    assert_eq!(
        pods,
        "coredns-78fcdf6894-prwl 1/1 Running 0\n\
         coredns-78fcdf6894-vqd9w 1/1 Running 0\n\
         etcd-master 1/1 Running 0\n\
         kube-apiserver-master 1/1 Running 0\n\
         kube-controller-manager-master 1/1 Running 0\n\
         kube-proxy-f6k26 1/1 Running 0\n\
         kube-proxy-hnzw 1/1 Running 0\n\
         kube-scheduler-master 1/1 Running 0\n\
         weave-net-924k8 2/2 Running 1\n\
         weave-net-hzfcz 2/2 Running 1\n",
        "{text}"
    );
    let of = |name| format!("/registry/apiregistration.k8s.io/apiservices/{name}");
    let names = [
        "v1.",
        "v1.apps",
        "v1.authentication.k8s.io",
        "v1.authorization.k8s.io",
        "v1.autoscaling",
        "v1.batch",
        "v1.networking.k8s.io",
        "v1.rbac.authorization.k8s.io",
        "v1.storage.k8s.io",
        "v1beta1.admissionregistration.k8s.io",
    ];
    assert_eq!(keys.lines().collect::<Vec<_>>(), names.map(of));
}

#[test]
fn etcdctl_in_the_2018_scene_needs_certificates_and_a_single_range() {
    let etcdctl = "kubectl exec etcd-master -n kube-system -- sh -c \"ETCDCTL_API=3 etcdctl get / \
                   --prefix --keys-only";
    let files = "--cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt \
                 --key /etc/kubernetes/pki/etcd/server.key";
    let lines = format!(
        "{etcdctl}\" 2>&1 | tail -2\n{etcdctl} --limit=10 / {files}\" 2>&1 | tail -2\n\
         {etcdctl} --limit=10 {files}\" | grep -c /registry\n"
    );
    let output = sh(&["--scene", "kubernetes-2018"], &lines);
    assert_eq!(
        String::from_utf8_lossy(&output.stdout),
        "Error: context deadline exceeded\ncommand terminated with exit code 1\n\
         Error: too many arguments, only accept one argument when `--prefix` or `--from-key` is set\n\
         command terminated with exit code 128\n10\n"
    );
}

#[test]
fn sim_accepts_only_kubeadm_scenes() {
    let sim = |words: &[&str]| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_etcd-lab"));
        let output = command.args(["sim", "--seeds", "3..3", "--for", "2s"]).args(words).output();
        let output = output.expect("the program starts");
        let text = [output.stdout, output.stderr].concat();
        (output.status.code(), String::from_utf8_lossy(&text).into_owned())
    };
    let (code, text) = sim(&["--scene", "kubeadm"]);
    assert!(code == Some(0) && text.contains("\n1 passed, 0 failed"), "{text}");
    for (words, why) in [
        (&["--scene", "split-vote"][..], "split-vote is not a Kubernetes cluster on machines"),
        (&["--scene", "moon"], "unknown scene 'moon'"),
        (&["--scene", "kubeadm", "--machines", "1"], "cannot be used with --machines"),
    ] {
        let (code, text) = sim(words);
        assert!(code == Some(2) && text.contains(why), "{words:?}: {text}");
    }
}

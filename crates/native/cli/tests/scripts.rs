//! `etcd-lab sh` without a terminal: script sources, binary output and copying files.

use crate::support::{TempDir, etcd_lab, run};

#[test]
fn a_script_comes_from_an_argument_a_file_or_standard_input() {
    let script = "etcdctl put a 1; echo warning >&2; exit 3";
    let dir = TempDir::new("sources");
    dir.write("script.sh", script);
    for args in [&["sh", "-c", script][..], &["sh", "--v2", "script.sh"], &["sh", "-"], &["sh"]] {
        let mut command = etcd_lab(args);
        if matches!(args, ["sh"] | ["sh", "-"]) {
            command.stdin(std::fs::File::open(dir.0.join("script.sh")).unwrap());
        }
        assert_eq!(run(command.current_dir(&dir.0)), (3, "OK\n".into(), "warning\n".into()));
    }
}

#[test]
fn a_repair_is_tried_alike_in_a_fork_and_in_a_replay() {
    let dir = TempDir::new("trial");
    dir.write("key", "a");
    let script =
        "set -e; lab run 3s; lab kill m1; ! etcdctl get $(cat key) 2> /dev/null; lab why; lab why";
    let mut command = etcd_lab(&["sh", "-c", script, "--copy-in", "key"]);
    let forked = run(command.current_dir(&dir.0));
    assert_eq!(forked.1.matches("To repair it:").count(), 2, "{forked:?}");
    assert_eq!(run(command.env("ETCD_LAB_NO_FORK", "1")), forked);
}

#[test]
fn every_byte_value_passes_through_unchanged() {
    let bytes: Vec<u8> = (0..=255).cycle().take(200_000).collect();
    let dir = TempDir::new("bytes");
    dir.write("in.bin", &bytes);
    let script = "cat in.bin; cat /data/new/in.bin >&2; cp in.bin a.bin; cd /tmp; cp /other b.bin";
    let mut command = etcd_lab(&["sh", "-c", script, "--copy-in", "in.bin"]);
    command.args(["--copy-in", "in.bin:/data/new/", "--copy-in", "in.bin:/other"]);
    command.args(["--copy-out", "a.bin", "--copy-out", "/tmp/b.bin:renamed.bin"]);
    let output = command.current_dir(&dir.0).output().unwrap();
    assert!(output.status.success());
    for copy in [output.stdout, output.stderr, dir.read("a.bin"), dir.read("renamed.bin")] {
        assert!(copy == bytes);
    }
}

#[test]
fn a_download_gets_its_base_name_and_replaces_nothing() {
    let dir = TempDir::new("download");
    dir.write("f", "mine");
    let script = "printf '\\0\\377' > /tmp/f; echo x > .profile; lab download ../tmp/f .profile";
    let sh = |args: &[&str]| run(etcd_lab(&["sh", "-c", script]).args(args).current_dir(&dir.0));
    let (status, _, errors) = sh(&[]);
    assert_eq!((status, &*errors), (0, "etcd-lab: saved f.1\netcd-lab: saved _profile\n"));
    assert_eq!((dir.read("f"), dir.read("f.1")), (b"mine".to_vec(), vec![0, 255]));
    assert_eq!(sh(&["--download-dir", "out"]).0, 2);
    std::fs::create_dir(dir.0.join("out")).unwrap();
    assert_eq!((sh(&["--download-dir", "out"]).0, dir.read("out/f")), (0, vec![0, 255]));
}

#[test]
fn a_failed_copy_is_reported() {
    let dir = TempDir::new("failed-copy");
    let sh = |args: &[&str]| run(etcd_lab(&["sh"]).args(args).current_dir(&dir.0));
    for option in [["--copy-in", "missing"], ["--copy-out", "a:missing/a"]] {
        let (status, output, errors) = sh(&["-c", "echo ran", option[0], option[1]]);
        assert!(status == 2 && output.is_empty() && errors.contains("missing"), "{errors}");
    }
    let (status, _, errors) = sh(&["-c", "echo 1 > b", "--copy-out", "a", "--copy-out", "b"]);
    assert!(status == 2 && errors.contains("cannot read a in the lab"), "{errors}");
    assert_eq!(dir.read("b"), b"1\n");
    assert_eq!(sh(&["-c", "exit 7", "--copy-out", "a"]).0, 7);
}

fn run_on_machines(script: &str) -> (i32, String, String) {
    run(&mut etcd_lab(&["sh", "--scene", "scratch", "-c", script]))
}

#[test]
fn a_command_that_needs_a_keyboard_ends_the_script() {
    for (command, message) in [
        ("ssh controller-0", "'ssh controller-0' starts an interactive shell"),
        (
            "go() { ssh -l root $1; }; for host in controller-0; do go $host; done",
            "ssh HOST COMMAND",
        ),
        ("ssh nowhere 2> /dev/null || true", "'ssh nowhere'"),
        ("trap '' INT; name=$(timeout 5 ssh controller-0 | cat)", "'ssh controller-0'"),
        ("ssh -t controller-0 sudo -i", "on controller-0: 'sudo -i'"),
        ("su - bob", "su USER -c COMMAND"),
        ("sudo su", "sudo COMMAND"),
        ("sudo -u nobody bash -l", "bash -c COMMAND"),
        ("bash -c 'sh -e'", "'sh -e'"),
        ("read -s word", "hidden input"),
    ] {
        let (status, output, errors) =
            run_on_machines(&format!("echo before\n{command}\necho after"));
        assert_eq!((status, output.as_str()), (2, "before\n"), "{command}");
        assert!(errors.contains(message) && errors.lines().count() == 1, "{command}: {errors}");
    }
    let (status, output, errors) = run(&mut etcd_lab(&["sh", "-c", "etcdctl user add a\necho pw"]));
    assert_eq!((status, output.as_str()), (2, ""));
    assert!(errors.starts_with("etcd-lab sh: etcdctl asks for a password"), "{errors}");
}

#[test]
fn a_scene_whose_start_script_needs_a_keyboard_is_refused() {
    let dir = TempDir::new("scene-login");
    let texts = "[title]\nen = 'Login'\n[about]\nen = 'Logs in.'";
    dir.write("login.toml", format!("start = \"su -\\nwhoami\"\nholds = ['rev()==1']\n{texts}"));
    let args = ["sh", "--scene", "login.toml", "-c", "echo ran"];
    let (status, output, errors) = run(etcd_lab(&args).current_dir(&dir.0));
    assert!(status == 2 && output.is_empty() && errors.contains("'su -' starts"), "{errors}");
}

#[test]
fn a_login_in_a_here_document_takes_over_its_rest() {
    let script = "ssh controller-0 <<'END'\nuseradd -m bob\nread word\nwört\necho $word\nhostname\n\
                  ssh controller-1\nuseradd -m ann\nsu - ann\nhostname; whoami\nEND\n\
                  read word || ssh controller-2 'cat; hostname'; bash < /dev/null; hostname";
    let output = "wört\ncontroller-0\ncontroller-1\nann\ncontroller-2\nclient\n";
    assert_eq!(run_on_machines(script), (0, output.into(), String::new()));
}

#[test]
fn an_unclosed_here_document_is_refused_before_anything_runs() {
    let script = "cat <<A\none\nA\ncat > notes <<END\ntwo\n  END\necho finished";
    let (status, output, errors) = run(&mut etcd_lab(&["sh", "-c", script]));
    assert_eq!((status, output.as_str()), (2, ""));
    assert!(errors.contains("line 4: the here-document never ends"), "{errors}");

    let nested = "bash -c 'cat <<A\none'; cat <<B\ntwo\nB";
    let warning = "bash: warning: here-document at line 1 delimited by end-of-file (wanted `A')\n";
    assert_eq!(run(&mut etcd_lab(&["sh", "-c", nested])), (0, "one\ntwo\n".into(), warning.into()));
}

#[test]
fn lab_run_and_lab_step_last_until_their_moment() {
    let script = "lab run 20s; date +%T; lab run 10s; date +%T
                  lab kill leader; lab step role; lab status | grep -m1 -cE 'candidate|running +leader'
                  for m in m1 m2 m3; do lab kill $m; done 2> /dev/null; lab step commit";
    let errors = "lab: no such event within 60 s of virtual time\n";
    let expected = (1, "00:00:20\n00:00:20\n1\n".into(), errors.into());
    assert_eq!(run(&mut etcd_lab(&["sh", "-c", script])), expected);
}

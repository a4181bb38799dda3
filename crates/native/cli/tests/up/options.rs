//! The options of `etcd-lab up`: etcd's flags, TLS, addresses, JSON and the end with the parent.

use super::*;

#[test]
fn etcds_flags_are_obeyed_or_refused() {
    let dir = TempDir::new("up-flags");
    let up = UpProcess::start(&dir, &["--members=1", "--", "--max-request-bytes", "500"]);
    assert_contains(&up.etcdctl(&format!("put a {}", "b".repeat(600))), "request is too large");
    for (flags, message) in [
        ("--v2", "etcd 3.7 has no v2 API; add --profile 3.5"),
        ("-- --enable-v2", "flag provided but not defined: -enable-v2"),
        ("-- -data-dir=x", "--data-dir: not in this lab"),
        ("-- --client-cert-auth", "needs --tls"),
        ("-- --auto-compaction-retention soon", "soon"),
        ("--client m2", "'m2' cannot name a client"),
        ("--advertise http://etcd", "takes a host name"),
    ] {
        let (status, _, error) =
            run(etcd_lab(&["up", "--client-port=0", "--port=0"]).args(flags.split(' ')));
        assert!(status == 2 && error.contains(message), "{flags}: {error}");
    }
}

#[cfg(target_os = "linux")]
#[test]
fn a_lab_with_tls_on_another_address_ends_with_its_parent_and_removes_its_keys() {
    let dir = TempDir::new("up-parent");
    let script = "\"$0\" up --json --exit-with-parent --members=1 --client-port=0 --port=0 --listen 127.0.0.2 --tls -- --client-cert-auth & read _";
    let mut parent = std::process::Command::new("sh");
    parent.args(["-c", script, env!("CARGO_BIN_EXE_etcd-lab")]).env("ETCD_LAB_STATE_DIR", &dir.0);
    let mut parent = parent.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(parent.stdout.take().unwrap()).lines();
    let ready: Value = serde_json::from_str(&lines.next().unwrap().unwrap()).unwrap();
    let text = |pointer| ready.pointer(pointer).and_then(Value::as_str).expect(pointer);
    assert_contains(text("/endpoints/0"), "https://127.0.0.2:");
    assert_contains(text("/url"), "http://127.0.0.1:");
    let list = |flags: &[&str]| {
        run(etcd_lab(&[
            "etcdctl",
            "member",
            "list",
            "--endpoints",
            text("/endpoints/0"),
            "--cacert",
            text("/tls/cacert"),
        ])
        .args(flags))
    };
    let with_certificate = |timeout: &str| {
        let [command, dial] = ["command", "dial"].map(|it| format!("--{it}-timeout={timeout}"));
        list(&["--cert", text("/tls/cert"), "--key", text("/tls/key"), &command, &dial])
    };
    let listed = with_certificate("60s");
    assert_contains(&listed.1, text("/endpoints/0"));
    assert_ne!(list(&["--command-timeout=1s", "--dial-timeout=1s"]).0, 0);
    run(&mut etcd_lab(&["ctl", "--url", text("/url"), "clock client +400d"]));
    wait_until(|| with_certificate("1s").0 != 0);
    parent.kill().and_then(|()| parent.wait()).unwrap();
    assert!(lines.next().is_none());
    assert!(!std::path::Path::new(text("/tls/key")).exists());
}

#[cfg(unix)]
#[test]
fn a_hangup_removes_the_keys_and_an_unsupported_flag_is_reported() {
    let dir = TempDir::new("up-hangup");
    let mut command = etcd_lab(&[
        "up",
        "--json",
        "--members=1",
        "--client-port=0",
        "--port=0",
        "--tls",
        "--",
        "--enable-pprof",
    ]);
    command.env("ETCD_LAB_STATE_DIR", &dir.0).stdout(Stdio::piped()).stderr(Stdio::piped());
    // SAFETY: setting a disposition is async-signal-safe. The tests themselves may run under nohup.
    unsafe {
        use nix::sys::signal::{SigHandler, Signal, signal};
        let reset = || Ok(signal(Signal::SIGHUP, SigHandler::SigDfl).map(drop)?);
        std::os::unix::process::CommandExt::pre_exec(&mut command, reset);
    }
    let mut child = command.spawn().unwrap();
    let line = BufReader::new(child.stdout.take().unwrap()).lines().next().unwrap().unwrap();
    let ready: Value = serde_json::from_str(&line).unwrap();
    nix::sys::signal::kill(nix::unistd::Pid::from_raw(child.id() as i32), nix::sys::signal::SIGHUP)
        .unwrap();
    let output = child.wait_with_output().unwrap();
    assert_contains(&String::from_utf8_lossy(&output.stderr), "--enable-pprof: not in this lab");
    assert!(!std::path::Path::new(ready["tls"]["key"].as_str().unwrap()).exists());
}

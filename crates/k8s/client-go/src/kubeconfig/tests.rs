//! The expected errors are those of a real kube-scheduler 1.34 for the same files.

use std::collections::BTreeMap;
use std::rc::Rc;

use actor::HostOptions;
use machine::Machine;
use posix::{Env, Io, Kernel, LocalFuture, Programs, SpawnError, User};
use proto::Profile;

use super::*;

struct NoPrograms;

impl Programs for NoPrograms {
    fn locate(&self, _: &dyn Kernel, _: &str, _: &str) -> Option<String> {
        None
    }

    fn check_startable(&self, _: &Process) -> Result<(), SpawnError> {
        Err(SpawnError::NotInPath)
    }

    fn run(&self, _: Process) -> LocalFuture<'static, i32> {
        Box::pin(async { 127 })
    }
}

/// A program in `/etc` with a file `conf/own`.
fn process(text: &str) -> Process {
    let options = HostOptions {
        name: "client".into(),
        seed: 1,
        address: None,
        epoch_us: 1_800_000_000_000_000,
        profile: Profile::parse("3.7").unwrap(),
        env: BTreeMap::new(),
        data_dirs: Vec::new(),
        cwd: "/etc".into(),
        terminal: false,
        files: BTreeMap::new(),
        has_etcd: false,
        has_kubernetes: true,
    };
    let kernel = Machine::new(&options, Box::new(NoPrograms), Rc::new(())).kernel();
    // Some of them are there already.
    let _ = ["/etc", "/etc/conf"].map(|path| kernel.make_dir(path.as_bytes(), User::ROOT));
    kernel.files().write(b"/etc/conf/own", text.as_bytes(), User::ROOT).unwrap();
    Process {
        args: Vec::new(),
        env: Env::default(),
        cwd: "/etc".into(),
        user: User::ROOT,
        io: Io::console(&kernel),
        proc: kernel.add_process(0, None),
        kernel,
        depth: 0,
    }
}

const CONFIG: &str = "\
current-context: admin@here
clusters:
- {name: elsewhere, cluster: {server: 'https://10.0.0.1'}}
- {name: here, cluster: {server: 'https://172.30.1.2:6443/'}}
contexts: [{name: admin@here, context: {cluster: here, user: admin}}]
users: [{name: admin, user: {token: abc}}]
";

#[test]
fn the_current_context_selects_server_and_user() {
    let process = process(CONFIG);
    let config = Config::load(&process, "conf/own", "").unwrap();
    assert_eq!((config.address.as_str(), config.token.as_str()), ("172.30.1.2:6443", "abc"));
    assert!(config.tls.is_some());
    let config = Config::load(&process, "conf/own", "http://127.0.0.1:8080").unwrap();
    assert_eq!((config.address.as_str(), config.tls.is_some()), ("127.0.0.1:8080", false));
}

#[test]
fn invalid_kubeconfigs_are_reported() {
    let none =
        "no configuration has been provided, try setting KUBERNETES_MASTER environment variable";
    for (text, file, why) in [
        (CONFIG.to_string(), "nofile", "stat nofile: no such file or directory".to_string()),
        (
            "x: [".into(),
            "conf/own",
            "error loading config file \"conf/own\": yaml: line 1: did not find expected node content".into(),
        ),
        ("kind: Config\n".into(), "conf/own", format!("invalid configuration: {none}")),
        (String::new(), "", format!("invalid configuration: {none}")),
        (
            CONFIG.replace("admin@here\nclusters", "nobody@x\nclusters"),
            "conf/own",
            "invalid configuration: [context was not found for specified context: nobody@x, cluster has no server \
             defined]"
                .into(),
        ),
        (
            CONFIG.replace("6443/'", "6443/', certificate-authority: nofile.crt"),
            "conf/own",
            "invalid configuration: unable to read certificate-authority /etc/conf/nofile.crt for here due to open \
             /etc/conf/nofile.crt: no such file or directory"
                .into(),
        ),
        (
            CONFIG.replace("token: abc", "client-certificate: nofile.crt, client-key-data: eA=="),
            "conf/own",
            "invalid configuration: unable to read client-cert /etc/conf/nofile.crt for admin due to open \
             /etc/conf/nofile.crt: no such file or directory"
                .into(),
        ),
    ] {
        assert_eq!(Config::load(&process(&text), file, "").map(|it| it.address), Err(why));
    }
}

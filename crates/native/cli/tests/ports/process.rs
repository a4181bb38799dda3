//! Starts and stops members, each with its own directory, log and ports.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::net::SocketAddr;
use std::os::unix::process::ExitStatusExt as _;
use std::path::PathBuf;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use nix::sys::signal::{self, Signal};
use nix::unistd::Pid;
use tokio::net::TcpSocket;

use crate::support::TempDir;

pub(super) const PROGRAM: &str = env!("CARGO_BIN_EXE_etcd-lab");
/// Only a failing test waits this long.
pub(super) const DEADLINE: Duration = Duration::from_secs(120);

/// Awaits something that must not hang.
pub(super) async fn with_deadline<T>(description: &str, future: impl Future<Output = T>) -> T {
    let result = tokio::time::timeout(DEADLINE, future).await;
    result.unwrap_or_else(|_| panic!("timed out: {description}"))
}

/// Repeats an attempt until it succeeds.
pub(super) async fn retry_until_ok<T, E: std::fmt::Debug>(
    description: &str,
    mut attempt: impl AsyncFnMut() -> Result<T, E>,
) -> T {
    let started = Instant::now();
    loop {
        match with_deadline(description, attempt()).await {
            Ok(value) => return value,
            Err(error) => {
                assert!(started.elapsed() < DEADLINE, "timed out: {description}: {error:?}")
            }
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

/// A free loopback port.
pub(super) struct Port {
    pub(super) address: String,
    /// Linux lets a server listen on a port to which this idle socket is bound, and does not give the
    /// port to anything else while the server is down.
    _reservation: Option<TcpSocket>,
}

impl Port {
    pub(super) fn new() -> Port {
        let socket = TcpSocket::new_v4().expect("a socket");
        socket.set_reuseaddr(true).expect("a socket option");
        socket.bind(SocketAddr::from(([127, 0, 0, 1], 0))).expect("a free port");
        let address = socket.local_addr().expect("an address").to_string();
        Port { address, _reservation: cfg!(target_os = "linux").then_some(socket) }
    }
}

/// A member, running or not. Dropping it kills the process and removes its files.
pub(super) struct Etcd {
    pub(super) name: String,
    /// The working directory, with the data directory `data` and the file `log`.
    pub(super) dir: TempDir,
    pub(super) client: Port,
    pub(super) peer: Port,
    /// The words before the flags.
    pub(super) program: Vec<String>,
    pub(super) env: BTreeMap<&'static str, String>,
    flags: BTreeMap<String, String>,
    process: Option<Child>,
}

impl Etcd {
    /// The only member of a new cluster. It cannot lose an election, so its timeouts are short.
    pub(super) fn new() -> Etcd {
        static NEXT: AtomicU32 = AtomicU32::new(0);
        let name = format!("member{}", NEXT.fetch_add(1, Ordering::Relaxed));
        let mut etcd = Etcd {
            dir: TempDir::new(&name),
            name,
            client: Port::new(),
            peer: Port::new(),
            program: vec![PROGRAM.into(), "etcd".into()],
            env: BTreeMap::new(),
            flags: BTreeMap::new(),
            process: None,
        };
        etcd.set_flags(&format!("name={} data-dir=data", etcd.name));
        etcd.set_flags("heartbeat-interval=10 election-timeout=100");
        etcd.set_client_url(&format!("http://{}", etcd.client.address));
        etcd.set_peer_url(&format!("http://{}", etcd.peer.address));
        etcd
    }

    /// The members of a new cluster, after `prepare` has been called on each.
    pub(super) fn cluster(size: usize, prepare: impl Fn(&mut Etcd)) -> Vec<Etcd> {
        let mut members: Vec<Etcd> = (0..size).map(|_| Etcd::new()).collect();
        members.iter_mut().for_each(prepare);
        let initial = members.iter().map(Etcd::initial_cluster_entry).collect::<Vec<_>>().join(",");
        for member in members.iter_mut().filter(|_| size > 1) {
            member.set_initial_cluster(&initial);
        }
        members
    }

    pub(super) fn set_initial_cluster(&mut self, initial: &str) {
        self.set_flags(&format!(
            "initial-cluster={initial} heartbeat-interval=50 election-timeout=500"
        ));
    }

    /// Sets flags, given as `name=value` and separated by spaces.
    pub(super) fn set_flags(&mut self, flags: &str) {
        let pairs = flags.split(' ').map(|flag| flag.split_once('=').expect("name=value"));
        self.flags.extend(pairs.map(|(name, value)| (name.into(), value.into())));
    }

    pub(super) fn set_client_url(&mut self, url: &str) {
        self.set_flags(&format!("listen-client-urls={url} advertise-client-urls={url}"));
    }

    pub(super) fn set_peer_url(&mut self, url: &str) {
        self.set_flags(&format!("listen-peer-urls={url} initial-advertise-peer-urls={url}"));
        self.set_flags(&format!("initial-cluster={}", self.initial_cluster_entry()));
    }

    pub(super) fn peer_url(&self) -> &str {
        &self.flags["listen-peer-urls"]
    }

    /// Its entry in `--initial-cluster`.
    pub(super) fn initial_cluster_entry(&self) -> String {
        format!("{}={}", self.name, self.peer_url())
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.dir.0.join(name)
    }

    /// Starts the process with an empty log.
    pub(super) fn spawn(&mut self) {
        assert!(self.process.is_none(), "{} is running", self.name);
        let log = File::create(self.path("log")).expect("a log file");
        let mut command = Command::new(&self.program[0]);
        command.args(&self.program[1..]).current_dir(&self.dir.0).env_clear().envs(&self.env);
        command.args(self.flags.iter().map(|(name, value)| format!("--{name}={value}")));
        command.stdin(Stdio::null()).stdout(log.try_clone().expect("a descriptor")).stderr(log);
        self.process = Some(command.spawn().expect("the program starts"));
    }

    pub(super) async fn start(&mut self) {
        self.spawn();
        self.wait_until_ready().await;
    }

    pub(super) async fn wait_until_ready(&mut self) {
        self.wait_for_log("ready to serve client requests").await;
    }

    pub(super) fn log(&self) -> String {
        String::from_utf8_lossy(&fs::read(self.path("log")).unwrap_or_default()).into_owned()
    }

    /// Waits for a text in the log.
    pub(super) async fn wait_for_log(&mut self, text: &str) {
        let attempt = async || {
            let status = self.exit_status();
            let is_logged = self.log().contains(text);
            assert!(is_logged || status.is_none(), "ended with {status:?} before logging {text}");
            is_logged.then_some(()).ok_or("not logged")
        };
        retry_until_ok(text, attempt).await;
    }

    /// The exit status, once the process has ended.
    pub(super) fn exit_status(&mut self) -> Option<ExitStatus> {
        self.process.as_mut().expect("a process").try_wait().expect("a child process")
    }

    pub(super) async fn wait_for_exit(&mut self) -> ExitStatus {
        let status = retry_until_ok("the exit", async || self.exit_status().ok_or("running")).await;
        self.process = None;
        status
    }

    pub(super) fn send_signal(&self, signal: Signal) {
        signal::kill(Pid::from_raw(self.pid() as i32), signal).expect("a process");
    }

    /// Sends a signal, and checks that the process dies of it.
    pub(super) async fn stop(&mut self, signal: Signal) {
        self.send_signal(signal);
        assert_eq!(self.wait_for_exit().await.signal(), Some(signal as i32));
    }

    pub(super) fn pid(&self) -> u32 {
        self.process.as_ref().expect("a process").id()
    }
}

impl Drop for Etcd {
    fn drop(&mut self) {
        if let Some(process) = &mut self.process {
            let _ = process.kill();
            let _ = process.wait();
        }
        if std::thread::panicking() {
            let log = self.log();
            let lines: Vec<&str> = log.lines().collect();
            eprintln!("{}:\n{}", self.name, lines[lines.len().saturating_sub(20)..].join("\n"));
        }
    }
}

/// Starts members together, because none is ready without a quorum.
pub(super) async fn start_all(members: &mut [Etcd]) {
    members.iter_mut().for_each(Etcd::spawn);
    for member in members {
        member.wait_until_ready().await;
    }
}

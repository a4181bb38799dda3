//! Finds the etcd installed on this machine, starts it on loopback with its data on tmpfs, and
//! stops it by process ID.

use std::fs;
use std::io;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use proto::etcdserverpb::{StatusRequest, StatusResponse};
use proto::{Code, Metadata, Status, method};

use crate::Connection;

/// The environment variable that overrides the `etcd` on `PATH`.
pub const ETCD_VARIABLE: &str = "ETCD_LAB_REAL_ETCD";
/// A tmpfs. If it does not exist, data goes to the temporary directory.
const TMPFS_DIR: &str = "/dev/shm";
/// How long a cluster may take to its first leader.
const LEADER_TIMEOUT: Duration = Duration::from_secs(20);

/// The etcd program of this machine: [`ETCD_VARIABLE`], else `etcd` of the search path.
pub fn find_etcd() -> Option<PathBuf> {
    if let Some(named) = std::env::var_os(ETCD_VARIABLE) {
        return Some(named.into());
    }
    let path = std::env::var_os("PATH")?;
    std::env::split_paths(&path).map(|dir| dir.join("etcd")).find(|program| program.is_file())
}

/// A cluster of real members. Dropping it ends their processes and removes their data.
pub struct RealCluster {
    members: Vec<Child>,
    endpoints: Vec<String>,
    dir: PathBuf,
    version: String,
}

impl RealCluster {
    /// Starts `members` members on free loopback ports and waits until all have a leader. `flags`
    /// are passed to each.
    ///
    /// # Errors
    /// An I/O error, or the tail of the members' logs if they fail to start.
    pub async fn start(program: &Path, members: usize, flags: &[&str]) -> io::Result<RealCluster> {
        RealCluster::start_in(&tmpfs_dir(), program, members, flags).await
    }

    /// The same, with the members' files in a new directory below `base`.
    ///
    /// # Errors
    /// As [`RealCluster::start`].
    pub async fn start_in(
        base: &Path,
        program: &Path,
        members: usize,
        flags: &[&str],
    ) -> io::Result<RealCluster> {
        let ports = free_ports(2 * members)?;
        let (clients, peers) = ports.split_at(members);
        let mut cluster = RealCluster {
            members: Vec::new(),
            endpoints: clients.iter().map(|port| format!("127.0.0.1:{port}")).collect(),
            dir: create_unique_dir(base)?,
            version: String::new(),
        };
        let initial: Vec<String> = (1..)
            .zip(peers)
            .map(|(number, port)| format!("r{number}=http://127.0.0.1:{port}"))
            .collect();
        for (at, (client, peer)) in clients.iter().zip(peers).enumerate() {
            let name = format!("r{}", at + 1);
            let log = fs::File::create(cluster.dir.join(format!("{name}.log")))?;
            let client = format!("http://127.0.0.1:{client}");
            let peer = format!("http://127.0.0.1:{peer}");
            let mut command = Command::new(program);
            command.args(["--name", &name, "--logger", "zap", "--log-level", "error"]);
            command.arg("--data-dir").arg(cluster.dir.join(&name));
            command.args(["--listen-client-urls", &client, "--advertise-client-urls", &client]);
            command.args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer]);
            command.args(["--initial-cluster", &initial.join(",")]).args(flags);
            command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
            cluster.members.push(command.spawn()?);
        }
        match cluster.wait_for_leader().await {
            Ok(version) => cluster.version = version,
            Err(status) => return Err(io::Error::other(format!("{status}\n{}", cluster.logs()))),
        }
        Ok(cluster)
    }

    /// Client addresses, `host:port`.
    pub fn endpoints(&self) -> &[String] {
        &self.endpoints
    }

    /// The version that the members report, such as `3.4.23`.
    pub fn version(&self) -> &str {
        &self.version
    }

    /// The resident memory of each member in bytes, if the OS reports it.
    pub fn resident_bytes(&self) -> Vec<u64> {
        self.members.iter().filter_map(|member| resident_bytes(member.id())).collect()
    }

    /// The CPU time that all members have used so far; zero if the OS does not report it.
    pub fn cpu_time(&self) -> Duration {
        self.members.iter().filter_map(|member| cpu_time(member.id())).sum()
    }

    async fn wait_for_leader(&mut self) -> Result<String, Status> {
        let start = Instant::now();
        let mut version = String::new();
        for endpoint in self.endpoints.clone() {
            loop {
                let late = start.elapsed() > LEADER_TIMEOUT;
                match fetch_status(&endpoint).await {
                    Ok(status) if status.leader != 0 => {
                        version = status.version;
                        break;
                    }
                    Err(status) if late => return Err(status),
                    Ok(_) if late => return Err(Status::new(Code::Unavailable, "no leader")),
                    _ => tokio::time::sleep(Duration::from_millis(20)).await,
                }
                for member in &mut self.members {
                    if let Ok(Some(ended)) = member.try_wait() {
                        let text = format!("a member ended with {ended}");
                        return Err(Status::new(Code::Unavailable, text));
                    }
                }
            }
        }
        Ok(version)
    }

    fn logs(&self) -> String {
        let names = (1..=self.members.len()).map(|number| format!("r{number}.log"));
        names.map(|name| fs::read_to_string(self.dir.join(name)).unwrap_or_default()).collect()
    }
}

/// One real member on a data directory that the caller provides. Dropping it kills its process.
pub struct RealMember {
    process: Child,
    endpoint: String,
    log: PathBuf,
}

impl RealMember {
    /// Starts a member on `data_dir`, with any existing contents, and waits until it has a leader.
    /// `flags` are appended to its own. Its log goes to a file next to the directory.
    ///
    /// # Errors
    /// An I/O error, or the tail of the member's log if it fails to start.
    pub async fn start(
        program: &Path,
        name: &str,
        data_dir: &Path,
        flags: &[&str],
    ) -> io::Result<RealMember> {
        let ports = free_ports(2)?;
        let log = data_dir.with_extension("log");
        let out = fs::File::create(&log)?;
        let url = |port: u16| format!("http://127.0.0.1:{port}");
        let mut command = Command::new(program);
        command.args(["--name", name, "--logger", "zap", "--log-level", "error"]);
        command.arg("--data-dir").arg(data_dir);
        for flag in ["--listen-client-urls", "--advertise-client-urls"] {
            command.args([flag, &url(ports[0])]);
        }
        for flag in ["--listen-peer-urls", "--initial-advertise-peer-urls"] {
            command.args([flag, &url(ports[1])]);
        }
        command.args(["--initial-cluster", &format!("{name}={}", url(ports[1]))]).args(flags);
        command.stdin(Stdio::null()).stdout(out.try_clone()?).stderr(out);
        let endpoint = format!("127.0.0.1:{}", ports[0]);
        let mut member = RealMember { process: command.spawn()?, endpoint, log };
        match member.wait_for_leader().await {
            Ok(()) => Ok(member),
            Err(why) => {
                let log = fs::read_to_string(&member.log).unwrap_or_default();
                Err(io::Error::other(format!("{why}\n{log}")))
            }
        }
    }

    async fn wait_for_leader(&mut self) -> Result<(), String> {
        let start = Instant::now();
        loop {
            match fetch_status(&self.endpoint).await {
                Ok(status) if status.leader != 0 => return Ok(()),
                // Since 3.6, Status requires credentials if auth is enabled. The caller's login
                // waits for a leader.
                Err(status) if status == proto::error::user_empty() => return Ok(()),
                _ => {}
            }
            if let Ok(Some(ended)) = self.process.try_wait() {
                return Err(format!("the member ended with {ended}"));
            }
            if start.elapsed() > LEADER_TIMEOUT {
                return Err("no leader".into());
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }

    /// Where it listens for clients, `host:port`.
    pub fn endpoint(&self) -> &str {
        &self.endpoint
    }

    /// Sends SIGTERM and waits for the process to exit.
    ///
    /// # Errors
    /// An I/O error.
    pub fn stop(mut self) -> io::Result<()> {
        let pid = self.process.id().to_string();
        Command::new("sh").args(["-c", "kill -TERM $0", &pid]).status()?;
        self.process.wait().map(drop)
    }

    /// SIGKILL.
    pub fn kill(self) {}
}

impl Drop for RealMember {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
        let _ = fs::remove_file(&self.log);
    }
}

/// Creates a directory private to this process, on tmpfs if available. The caller must remove it.
///
/// # Errors
/// An I/O error.
pub fn create_scratch_dir() -> io::Result<PathBuf> {
    create_unique_dir(&tmpfs_dir())
}

async fn fetch_status(endpoint: &str) -> Result<StatusResponse, Status> {
    let connection = Connection::open(endpoint).await?;
    let request = StatusRequest::default();
    connection.unary(method::maintenance::STATUS, &Metadata::default(), &request).await
}

impl Drop for RealCluster {
    fn drop(&mut self) {
        for member in &mut self.members {
            // Killing a member that has already exited fails, which is fine.
            let _ = member.kill();
            let _ = member.wait();
        }
        let _ = fs::remove_dir_all(&self.dir);
    }
}

/// A process's resident memory in bytes, if the OS reports it.
pub fn resident_bytes(pid: u32) -> Option<u64> {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    line.trim().strip_suffix("kB")?.trim().parse::<u64>().ok().map(|kib| kib * 1024)
}

/// User and system time from `/proc`, which counts in hundredths of a second.
pub(crate) fn cpu_time(pid: u32) -> Option<Duration> {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    let fields = stat.rsplit_once(") ")?.1.split(' ').skip(11).take(2);
    Some(Duration::from_millis(10 * fields.filter_map(|it| it.parse::<u64>().ok()).sum::<u64>()))
}

/// Currently free ports. All stay bound until the last is chosen, so that they are distinct.
fn free_ports(count: usize) -> io::Result<Vec<u16>> {
    let held: Vec<TcpListener> =
        (0..count).map(|_| TcpListener::bind("127.0.0.1:0")).collect::<io::Result<_>>()?;
    held.iter().map(|listener| Ok(listener.local_addr()?.port())).collect()
}

fn tmpfs_dir() -> PathBuf {
    let memory = Path::new(TMPFS_DIR);
    if memory.is_dir() { memory.to_owned() } else { std::env::temp_dir() }
}

fn create_unique_dir(base: &Path) -> io::Result<PathBuf> {
    Ok(tempfile::TempDir::with_prefix_in("etcd-lab-real-", base)?.keep())
}

//! Names an outside client after its `User-Agent` or, if that names only a library, its program.

use std::net::SocketAddr;
use std::time::Duration;

use tokio::sync::Semaphore;

const NAME_CHARS_MAX: usize = 24;
/// A client's first request waits at most this long for its program's name.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(1);
/// The names that commands and the diagram already use, besides those of members.
const RESERVED: [&str; 5] = ["client", cluster::ALL_CLIENTS, "leader", "lab", OTHERS];
/// The name of all clients beyond the limit.
pub(crate) const OTHERS: &str = "others";

/// The name of the client at the `remote` end of a connection to `port`.
pub(crate) async fn client_name(user_agent: &str, remote: SocketAddr, port: u16) -> String {
    let product = product(user_agent);
    let program = if is_library(product) { program_name(remote, port).await } else { None };
    program.unwrap_or_else(|| sanitised(product))
}

/// The first product of a `User-Agent`, without its version.
fn product(user_agent: &str) -> &str {
    user_agent.split(['/', ' ']).next().unwrap_or_default()
}

/// etcdctl and kube-apiserver both send only `grpc-go/VERSION`.
fn is_library(product: &str) -> bool {
    product.is_empty()
        || product.starts_with("grpc-")
        || ["Go-http-client", "tonic"].contains(&product)
}

/// A short name that can be typed in a command and cannot be mistaken for a member.
fn sanitised(text: &str) -> String {
    let is_plain = |c: &char| c.is_ascii_alphanumeric() || "-_.".contains(*c);
    let name: String = text.chars().filter(is_plain).take(NAME_CHARS_MAX).collect();
    let is_member = name.strip_prefix('m').is_some_and(|number| number.parse::<u32>().is_ok());
    match name.as_str() {
        "" => "unnamed".into(),
        _ if is_member || RESERVED.contains(&name.as_str()) => format!("{name}-app"),
        _ => name,
    }
}

/// The name of the process that owns the other end of a connection. Known only on Linux, and only for
/// processes that this user may inspect.
pub(crate) async fn program_name(remote: SocketAddr, port: u16) -> Option<String> {
    // One lookup at a time, so that a burst of connections leaves no queue of them behind.
    static TURN: Semaphore = Semaphore::const_new(1);
    let lookup = async {
        let turn = TURN.acquire().await.ok()?;
        let work = move || (owner(remote.port(), port), turn).0;
        tokio::task::spawn_blocking(work).await.ok()?
    };
    let name = tokio::time::timeout(LOOKUP_TIMEOUT, lookup).await.ok()??;
    Some(sanitised(&name))
}

/// Finds the socket's inode, then the process that has it open, as `ss -p` does.
fn owner(from_port: u16, to_port: u16) -> Option<String> {
    let in_table = |path| inode(&std::fs::read_to_string(path).ok()?, from_port, to_port);
    let socket =
        format!("socket:[{}]", in_table("/proc/net/tcp").or_else(|| in_table("/proc/net/tcp6"))?);
    let entries = std::fs::read_dir("/proc").ok()?.flatten();
    let mut pids: Vec<u32> =
        entries.filter_map(|it| it.file_name().to_str()?.parse().ok()).collect();
    pids.sort_unstable();
    let has_socket = |pid: &u32| {
        let mut open = std::fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten();
        open.any(|fd| std::fs::read_link(fd.path()).is_ok_and(|it| it.as_os_str() == &*socket))
    };
    // A client is usually among the newest processes.
    let pid = pids.into_iter().rfind(has_socket)?;
    // Unlike `comm`, the command line is not cut off after 15 bytes.
    let command = std::fs::read(format!("/proc/{pid}/cmdline")).ok()?;
    let program = String::from_utf8_lossy(command.split(|byte| *byte == 0).next()?);
    program.rsplit('/').next().filter(|name| !name.is_empty()).map(String::from)
}

fn inode(table: &str, from_port: u16, to_port: u16) -> Option<String> {
    let (from, to) = (format!(":{from_port:04X}"), format!(":{to_port:04X}"));
    table.lines().find_map(|line| {
        let mut fields = line.split_whitespace();
        let is_it = fields.nth(1)?.ends_with(&from) && fields.next()?.ends_with(&to);
        fields.nth(6).filter(|inode| is_it && *inode != "0").map(String::from)
    })
}

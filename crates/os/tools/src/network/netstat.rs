//! `netstat` (net-tools 2.10) for the machine's TCP sockets; the lab has no others.

use posix::{Options, Process, ToolResult, flag};

use super::{getent, ss};

pub(super) const NETSTAT: Options = Options::new(&[
    flag('t', "tcp"),
    flag('l', "listening"),
    flag('a', "all"),
    flag('n', "numeric"),
    flag('p', "programs"),
    flag('W', "wide"),
    flag('4', "inet"),
    flag('6', "inet6"),
    flag('u', "udp"),
    flag('w', "raw"),
    flag('x', "unix"),
    flag('v', "verbose").ignored(),
])
.with_unsupported(
    "r --route i --interfaces g --groups s --statistics M --masquerade --numeric-hosts --numeric-ports \
     --numeric-users N --symbolic e --extend o --timers c --continuous F --fib C --cache Z --context A U \
     --udplite S --sctp --ax25 --ipx --netrom V h",
)
.with_status(3);

const ADDRESS_CHARS: usize = 23;
const PROGRAM_CHARS: usize = 19;

pub(super) async fn netstat(process: Process) -> ToolResult {
    let options = process.parse_options(&NETSTAT).await?;
    let has = |letter| options.has(letter);
    let has_any = |letters: &str| letters.chars().any(has);
    let mut sockets = process.kernel.sockets().await;
    let dual: Vec<u16> = sockets
        .iter()
        .filter(|it| it.local.starts_with('*'))
        .map(|it| ss::parse_port(&it.local))
        .collect();
    let is_ipv6 = |local: &str| ss::is_ipv6(local) || dual.contains(&ss::parse_port(local));
    sockets.retain(|socket| {
        let is_wanted = has('a') || socket.peer.is_none() == has('l');
        let is_family = has('4') == has('6') || has('6') == is_ipv6(&socket.local);
        is_wanted && is_family && (has('t') || !has_any("uwx"))
    });
    sockets.sort_by_key(|it| {
        (is_ipv6(&it.local), it.peer.is_some(), ss::parse_port(&it.local), it.peer.clone())
    });
    let kinds = match (has('a'), has('l')) {
        (true, _) => "servers and established",
        (_, true) => "only servers",
        _ => "w/o servers",
    };
    let hosts = if has('n') { Vec::new() } else { getent::read_hosts(&process) };
    let shown = |address: &str| {
        let (host, port) = address.rsplit_once(':').unwrap_or((address, ""));
        let host = host.trim_matches(['[', ']']);
        let port = ss::service_name(port).filter(|_| !has('n')).unwrap_or(port);
        let host = match hosts.iter().find(|(own, _)| own == host) {
            Some((_, names)) => &names[0],
            None if host == "*" && has('n') => "::",
            None if host == "*" => "[::]",
            None => host,
        };
        let host_width =
            if has('W') { usize::MAX } else { ADDRESS_CHARS.saturating_sub(port.len() + 1) };
        format!("{}:{port}", host.chars().take(host_width).collect::<String>())
    };
    let line = |start: &str, local: &str, peer: &str, state: &str, program: &str| {
        let program = if has('p') { format!(" {program:<20}") } else { String::new() };
        format!("{start} {local:<ADDRESS_CHARS$} {peer:<ADDRESS_CHARS$} {state:<11}{program}\n")
    };
    let mut text = String::new();
    if has_any("tuw46") || !has('x') {
        text = format!("Active Internet connections ({kinds})\n")
            + &line(
                "Proto Recv-Q Send-Q",
                "Local Address",
                "Foreign Address",
                "State",
                "PID/Program name",
            );
    }
    let running = process.kernel.live_processes();
    for socket in &sockets {
        let (protocol, anybody) =
            if is_ipv6(&socket.local) { ("tcp6", "*:*") } else { ("tcp", "0.0.0.0:*") };
        let state = if socket.peer.is_some() { "ESTABLISHED" } else { "LISTEN" };
        let owner = running.iter().find(|proc| Some(proc.pid) == socket.pid);
        let owner =
            owner.map_or("-".into(), |proc| format!("{}/{}", proc.pid, proc.program_name()));
        let owner: String = owner.chars().take(PROGRAM_CHARS).collect();
        let [local, peer] = [&socket.local, socket.peer.as_deref().unwrap_or(anybody)].map(shown);
        text += &line(&format!("{protocol:<5}      0      0"), &local, &peer, state, &owner);
    }
    if has('x') || !has_any("tuw46") {
        let program = if has('p') { "PID/Program name     " } else { "" };
        text += &format!(
            "Active UNIX domain sockets ({kinds})\n\
             Proto RefCnt Flags       Type       State         I-Node   {program}Path\n"
        );
    }
    process.print(text).await?;
    Ok(0)
}

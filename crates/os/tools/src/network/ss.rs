//! `ss` (iproute2 6.1) for the machine's TCP sockets; the lab has no others. Columns fit their
//! contents, as when writing to a pipe.
//!
//! Sockets have no real descriptors here, so each process's are numbered in listing order. Left
//! out: filters, timers, memory and TCP internals.

use std::collections::{BTreeMap, BTreeSet};

use posix::{Options, Process, Socket, ToolResult, flag};

pub(super) const SS: Options = Options::new(&[
    flag('t', "tcp"),
    flag('l', "listening"),
    flag('a', "all"),
    flag('n', "numeric"),
    flag('p', "processes"),
    flag('s', "summary"),
    flag('H', "no-header"),
    flag('4', "ipv4"),
    flag('6', "ipv6"),
    // The lab has no such sockets, and lines are never wrapped.
    flag('u', "udp"),
    flag('x', "unix"),
    flag('w', "raw"),
    flag('O', "oneline").ignored(),
])
.with_unsupported(
    "V --version r --resolve B --bound-inactive o --options e --extended m --memory T --threads i --info --tipcinfo \
     --cgroup --tos b --bpf E --events Z --context z --contexts N --net 0 --packet d --dccp S --sctp --tipc --vsock \
     --xdp M --mptcp K --kill f --family A --query --socket D --diag F --filter --inet-sockopt h",
);

/// The listen backlog that Go programs request.
const BACKLOG: &str = "4096";
const COMMAND_CHARS: usize = 15;
/// Names of ports in Debian's `/etc/services`.
const SERVICES: [(&str, &str); 4] =
    [("22", "ssh"), ("80", "http"), ("443", "https"), ("8080", "http-alt")];

/// Each column's heading, whether it is right-aligned, and the separator before it.
const COLUMNS: [(&str, bool, &str); 9] = [
    ("Netid", false, ""),
    ("State", false, " "),
    ("Recv-Q", false, " "),
    ("Send-Q", false, " "),
    ("Local Address:", true, " "),
    ("Port", false, ""),
    ("Peer Address:", true, " "),
    ("Port", false, ""),
    ("Process", false, ""),
];

type Row = [String; COLUMNS.len()];

pub(super) async fn ss(process: Process) -> ToolResult {
    let options = process.parse_options(&SS).await?;
    if let Some(word) = options.operands.first() {
        return process.fail(1, format!("a filter ({word}): not in this lab")).await;
    }
    let has = |letter| options.has(letter);
    let mut sockets = process.kernel.sockets().await;
    if has('s') {
        process.print(format_summary(&sockets)).await?;
        if !"tlaux".chars().any(has) {
            return Ok(0);
        }
    }
    let of_both: BTreeSet<u16> = sockets
        .iter()
        .filter(|it| it.local.starts_with('*'))
        .map(|it| parse_port(&it.local))
        .collect();
    for socket in &mut sockets {
        // On a dual-stack listener, IPv4 connections appear with IPv4-mapped IPv6 addresses.
        let is_mapped = of_both.contains(&parse_port(&socket.local)) && !is_ipv6(&socket.local);
        if let Some(peer) = socket.peer.as_mut().filter(|_| is_mapped) {
            (socket.local, *peer) = (to_ipv4_mapped(&socket.local), to_ipv4_mapped(peer));
        }
    }
    let others = ['u', 'x', 'w'].into_iter().any(has);
    sockets.retain(|socket| {
        let is_new = is_ipv6(&socket.local);
        let is_wanted = has('a') || socket.peer.is_none() == has('l');
        let is_family = has('4') == has('6') || has('6') == is_new;
        is_wanted && is_family && (has('t') || !others)
    });
    sockets.sort_by_key(|socket| {
        (socket.peer.is_some(), parse_port(&socket.local), socket.peer.clone())
    });
    let mut opened: BTreeMap<u32, u32> = BTreeMap::new();
    let rows: Vec<Row> = sockets
        .iter()
        .map(|socket| {
            let users = match socket.pid.filter(|_| has('p')) {
                Some(pid) => format_users(&process, pid, &mut opened),
                None => String::new(),
            };
            socket_row(socket, users, has('n'))
        })
        .collect();
    // The Netid column is omitted if only one socket type is selected.
    let first = usize::from(has('t') && !others);
    process.print(format_table(&rows, first, !has('H'))).await?;
    Ok(0)
}

/// A dual-stack socket counts as IPv6.
pub(super) fn is_ipv6(address: &str) -> bool {
    address.starts_with(['*', '['])
}

/// The name of a well-known port.
pub(super) fn service_name(port: &str) -> Option<&'static str> {
    SERVICES.iter().find(|(own, _)| *own == port).map(|(_, name)| *name)
}

fn to_ipv4_mapped(address: &str) -> String {
    let (ip, port) = address.rsplit_once(':').unwrap_or((address, ""));
    format!("[::ffff:{ip}]:{port}")
}

pub(super) fn parse_port(address: &str) -> u16 {
    address.rsplit_once(':').and_then(|(_, port)| port.parse().ok()).unwrap_or(0)
}

fn format_users(process: &Process, pid: u32, opened: &mut BTreeMap<u32, u32>) -> String {
    let all = process.kernel.live_processes();
    let Some(proc) = all.iter().find(|proc| proc.pid == pid) else { return String::new() };
    // Number from 3, after the standard descriptors.
    let descriptor = opened.entry(pid).or_insert(2);
    *descriptor += 1;
    // Linux truncates command names to this length.
    let name: String = proc.program_name().chars().take(COMMAND_CHARS).collect();
    format!(" users:((\"{name}\",pid={pid},fd={descriptor}))")
}

fn socket_row(socket: &Socket, users: String, in_numbers: bool) -> Row {
    let parts = |address: &str| {
        let (host, port) = address.rsplit_once(':').unwrap_or((address, ""));
        (format!("{host}:"), service_name(port).filter(|_| !in_numbers).unwrap_or(port).to_string())
    };
    let everybody = match socket.local.as_bytes() {
        [b'*', ..] => "*:*",
        [b'[', ..] => "[::]:*",
        _ => "0.0.0.0:*",
    };
    let (local, local_port) = parts(&socket.local);
    let (peer, peer_port) = parts(socket.peer.as_deref().unwrap_or(everybody));
    let (state, backlog) = match socket.peer {
        None => ("LISTEN", BACKLOG),
        Some(_) => ("ESTAB", "0"),
    };
    // The real ss pads these two to the width of their headings, even without a header.
    let [waiting, backlog] = ["0", backlog].map(|count| format!("{count:<6}"));
    ["tcp".into(), state.into(), waiting, backlog, local, local_port, peer, peer_port, users]
}

fn format_table(rows: &[Row], first: usize, with_heading: bool) -> String {
    let heading: Row = COLUMNS.map(|(name, _, _)| name.into());
    let lines: Vec<&Row> = with_heading.then_some(&heading).into_iter().chain(rows).collect();
    let mut text = String::new();
    let width = |at: usize| lines.iter().map(|line| line[at].len()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..COLUMNS.len()).map(width).collect();
    for line in &lines {
        for at in first..COLUMNS.len() {
            let (_, is_right, before) = COLUMNS[at];
            let width = widths[at];
            text.push_str(if at > first { before } else { "" });
            text.push_str(&if is_right {
                format!("{:>width$}", line[at])
            } else {
                format!("{:width$}", line[at])
            });
        }
        text.push('\n');
    }
    text
}

fn format_summary(sockets: &[Socket]) -> String {
    let estab = sockets.iter().filter(|socket| socket.peer.is_some()).count();
    let all = sockets.len();
    let new = sockets.iter().filter(|socket| is_ipv6(&socket.local)).count();
    let line =
        |name: &str, [all, old, new]: [usize; 3]| format!("{name}\t  {all:<9} {old:<9} {new:<9}\n");
    let none = [0; 3];
    let tcp = [all, all - new, new];
    let lines = [("RAW", none), ("UDP", none), ("TCP", tcp), ("INET", tcp), ("FRAG", none)];
    let lines: String = lines.into_iter().map(|(name, counts)| line(name, counts)).collect();
    format!(
        "Total: {all}\nTCP:   {all} (estab {estab}, closed 0, orphaned 0, timewait 0)\n\n\
         Transport Total     IP        IPv6\n{lines}\n"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_those_of_the_real_one_in_a_pipe() {
        let listens = |local: &str| Socket { local: local.into(), peer: None, pid: None };
        let users = " users:((\"etcd\",pid=25531,fd=5))";
        let rows = [
            socket_row(&listens("127.0.0.1:23800"), users.into(), true),
            socket_row(&listens("*:42380"), String::new(), true),
        ];
        // A bar ends a line whose last characters are spaces.
        let expected = "\
State  Recv-Q Send-Q Local Address:Port  Peer Address:PortProcess                         |
LISTEN 0      4096       127.0.0.1:23800      0.0.0.0:*    users:((\"etcd\",pid=25531,fd=5))
LISTEN 0      4096               *:42380            *:*                                   |
";
        assert_eq!(format_table(&rows, 1, true), expected.replace('|', ""));
        let expected =
            "LISTEN 0      4096   127.0.0.1:23800 0.0.0.0:* users:((\"etcd\",pid=25531,fd=5))\n";
        assert_eq!(format_table(&rows[..1], 1, false), expected);
        let expected = "\
Total: 1
TCP:   1 (estab 0, closed 0, orphaned 0, timewait 0)

Transport Total     IP        IPv6
RAW\t  0         0         0        |
UDP\t  0         0         0        |
TCP\t  1         1         0        |
INET\t  1         1         0        |
FRAG\t  0         0         0        |

";
        assert_eq!(format_summary(&[listens("127.0.0.1:1")]), expected.replace('|', ""));
    }
}

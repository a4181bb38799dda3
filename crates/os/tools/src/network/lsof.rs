//! `lsof -i` (4.95) for the machine's TCP sockets. Left out: open files, and selection by host.
//!
//! Descriptors are numbered as in [`ss`], and a socket's device is made from its pid and its descriptor.

use std::ops::RangeInclusive;

use posix::{Process, ToolResult, user_name};

use super::{getent, ss};

const COMMAND_CHARS: usize = 9;

#[derive(Default)]
struct Selection {
    has_network: bool,
    /// Empty for all.
    ports: Vec<RangeInclusive<u16>>,
    is_listening: Option<bool>,
    /// Of `n`, `P` and `t`.
    letters: String,
}

/// `-i` and `-s` take the rest of their word, or else the next word unless that is an option.
fn parse(words: &[String]) -> Option<Selection> {
    let mut selection = Selection::default();
    let mut words = words.iter().peekable();
    while let Some(word) = words.next() {
        let word = word.strip_prefix('-')?;
        let rest = word.trim_start_matches(['n', 'P', 't', 'w']);
        selection.letters += &word[..word.len() - rest.len()];
        let Some((option, value)) = rest.split_at_checked(1) else { continue };
        let next = words.next_if(|it| value.is_empty() && !it.starts_with('-'));
        let value = next.map_or(value, String::as_str).to_ascii_lowercase();
        match (option, value.strip_prefix("tcp").unwrap_or(&value)) {
            ("i", "") => selection.has_network = true,
            ("i", ports) => {
                selection.has_network = true;
                for port in ports.strip_prefix(':')?.split(',') {
                    let (first, last) = port.split_once('-').unwrap_or((port, port));
                    selection.ports.push(first.parse::<u16>().ok()?..=last.parse().ok()?);
                }
            }
            ("s", ":listen") => selection.is_listening = Some(true),
            ("s", ":established") => selection.is_listening = Some(false),
            _ => return None,
        }
    }
    selection.has_network.then_some(selection)
}

pub(super) async fn lsof(process: Process) -> ToolResult {
    let Some(selection) = parse(&posix::to_strings(&process.args[1..])) else {
        return process.fail(1, "this selection: not in this lab; -i [:PORT] lists sockets").await;
    };
    let hosts =
        if selection.letters.contains('n') { Vec::new() } else { getent::read_hosts(&process) };
    let show = |address: &str| {
        let (host, port) = address.rsplit_once(':').unwrap_or((address, ""));
        let host = hosts.iter().find(|it| it.0 == host).map_or(host, |it| &it.1[0]);
        let port =
            ss::service_name(port).filter(|_| !selection.letters.contains('P')).unwrap_or(port);
        format!("{}:{port}", if host == "0.0.0.0" { "*" } else { host })
    };

    let mut sockets = process.kernel.sockets().await;
    sockets.sort_by_key(|it| (it.peer.is_some(), ss::parse_port(&it.local), it.peer.clone()));
    let mut rows = Vec::new();
    for proc in process.kernel.live_processes() {
        for (descriptor, socket) in (3..).zip(sockets.iter().filter(|it| it.pid == Some(proc.pid)))
        {
            let mut ports =
                [&socket.local].into_iter().chain(&socket.peer).map(|it| ss::parse_port(it));
            let has_port = selection.ports.is_empty()
                || ports.any(|it| selection.ports.iter().any(|range| range.contains(&it)));
            if !has_port || selection.is_listening == Some(socket.peer.is_some()) {
                continue;
            }
            let name = match &socket.peer {
                Some(peer) => format!("{}->{} (ESTABLISHED)", show(&socket.local), show(peer)),
                None => format!("{} (LISTEN)", show(&socket.local)),
            };
            let family = if ss::is_ipv6(&socket.local) { "IPv6" } else { "IPv4" };
            let device = 20_000 + 100 * proc.pid + descriptor;
            rows.push((
                String::from_iter(proc.program_name().chars().take(COMMAND_CHARS)),
                proc.pid.to_string(),
                user_name(process.files(), proc.user()),
                format!("{descriptor:>4}u  {family} {device:>6}      0t0  TCP {name}"),
            ));
        }
    }

    let is_found = !rows.is_empty();
    if selection.letters.contains('t') {
        rows.dedup_by(|a, b| a.1 == b.1);
        process.print(String::from_iter(rows.iter().map(|it| format!("{}\n", it.1)))).await?;
    } else if is_found {
        rows.insert(
            0,
            (
                "COMMAND".into(),
                "PID".into(),
                "USER".into(),
                "  FD   TYPE DEVICE SIZE/OFF NODE NAME".into(),
            ),
        );
        let widths = rows.iter().map(|it| [&it.0, &it.1, &it.2].map(String::len));
        let [first, second, third] =
            widths.fold([0; 3], |all, own| [0, 1, 2].map(|at| all[at].max(own[at])));
        let line = |(command, pid, user, rest)| {
            format!("{command:first$} {pid:>second$} {user:>third$} {rest}\n")
        };
        process.print(String::from_iter(rows.into_iter().map(line))).await?;
    }
    Ok(i32::from(!is_found))
}

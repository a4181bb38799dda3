//! `nc -z`, with the messages of OpenBSD's netcat: checks whether ports accept connections.
//!
//! Left out: sending data and listening, since the lab's connections carry calls and not bytes.

use posix::{Options, Process, ToolResult, flag, value};

use super::connect::{CONNECT_TIMEOUT_US, is_port_open};
use super::{internet, ss};

pub(super) const NC: Options = Options::new(&[
    flag('z', ""),
    flag('v', ""),
    flag('n', ""),
    value('w', ""),
    // All addresses are IPv4, and `-z` reads no input.
    flag('4', "").ignored(),
    flag('d', "").ignored(),
])
.with_unsupported("6 b C D F h I i k l M m N O P p q r S s T t U u V W X x Z");

pub(super) async fn nc(process: Process) -> ToolResult {
    let options = process.parse_options(&NC).await?;
    let words = posix::to_strings(&options.operands);
    let Some((host, ranges)) = words.split_first().filter(|(_, ranges)| !ranges.is_empty()) else {
        process.eprint("usage: nc [-nvz] [-w timeout] [destination] [port]\n").await?;
        return Ok(1);
    };
    if !options.has('z') {
        return process.fail(1, "sending data: not in this lab; -z checks a port").await;
    }
    let timeout_us = match options.value('w').map(|text| (text.parse::<u32>(), text)) {
        None | Some((Ok(0), _)) => CONNECT_TIMEOUT_US,
        Some((Ok(seconds), _)) => u64::from(seconds) * 1_000_000,
        Some((Err(_), text)) => return process.fail(1, format!("timeout invalid: {text}")).await,
    };
    if internet::is_public_host(&process, host) {
        return process.fail(1, internet::not_served_error(host)).await;
    }
    let mut status = 1;
    for range in ranges {
        let (first, last) = range.split_once('-').unwrap_or((range, range));
        let (first, last) = match (parse_port(first), parse_port(last)) {
            (Ok(first), Ok(last)) => (first, last),
            (Err(why), _) | (_, Err(why)) => return process.fail(1, why).await,
        };
        let address = process.kernel.resolve(host);
        let Some(address) = address.filter(|address| !options.has('n') || address == host) else {
            let why = "Name or service not known";
            return process
                .fail(1, format!("getaddrinfo for host \"{host}\" port {first}: {why}"))
                .await;
        };
        let shown = if address == *host { address.clone() } else { format!("{host} ({address})") };
        for port in first.min(last)..=first.max(last) {
            let failed = format!("nc: connect to {shown} port {port} (tcp)");
            let text = match is_port_open(&process, &format!("{address}:{port}"), timeout_us).await
            {
                Some(true) => {
                    status = 0;
                    let service = ss::service_name(&port.to_string()).filter(|_| !options.has('n'));
                    let service = service.unwrap_or("*");
                    format!("Connection to {shown} {port} port [tcp/{service}] succeeded!\n")
                }
                Some(false) => format!("{failed} failed: Connection refused\n"),
                None if timeout_us == CONNECT_TIMEOUT_US => {
                    format!("{failed} failed: Connection timed out\n")
                }
                None => format!("{failed} timed out: Operation now in progress\n"),
            };
            if options.has('v') {
                process.eprint(text).await?;
            }
        }
    }
    Ok(status)
}

fn parse_port(text: &str) -> Result<u16, String> {
    match text.parse::<u64>() {
        Ok(0) => Err(format!("port number too small: {text}")),
        Ok(number) => u16::try_from(number).map_err(|_| format!("port number too large: {text}")),
        Err(_) => Err(format!("port number invalid: {text}")),
    }
}

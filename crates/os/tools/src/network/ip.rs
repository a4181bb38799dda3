//! `ip address`, `ip link` and `ip route` (iproute2 6.1), for scripts that look up the machine's
//! address. A machine has `lo` and, if it has an address, `eth0` in a /24 network. Only `lo` has
//! an IPv6 address.
//!
//! Left out: all changes.

use core::net::Ipv4Addr;

use posix::{Process, ToolResult};

const OTHER_OBJECTS: [&str; 8] =
    ["neighbour", "netns", "rule", "tunnel", "maddress", "monitor", "xfrm", "help"];
const OTHER_OPTIONS: [&str; 9] =
    ["6", "Version", "json", "pretty", "stats", "details", "resolve", "help", "netns"];

#[derive(Default)]
struct Style {
    /// `-4`: no link-layer addresses.
    inet_only: bool,
    one_line: bool,
    brief: bool,
}

pub(super) async fn ip(process: Process) -> ToolResult {
    let words = process.text_arguments();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let addresses = process.kernel.addresses(process.kernel.name());
    let mut addresses = addresses.iter().filter_map(|address| address.parse::<Ipv4Addr>().ok());
    match run(&words, addresses.find(|address| !address.is_loopback()), process.user.id) {
        Ok(text) => process.print(text).await.map(|()| 0),
        Err((status, text)) => process.eprint(text + "\n").await.map(|()| status),
    }
}

/// The exit status and the message.
type Failure = (i32, String);

fn unsupported_error(feature: &str) -> Failure {
    (1, format!("ip: {feature}: not in this lab"))
}

/// Whether `word` abbreviates `name`.
fn is_abbreviation(word: &str, name: &str) -> bool {
    !word.is_empty() && name.starts_with(word)
}

fn run(mut words: &[&str], own: Option<Ipv4Addr>, user: u32) -> Result<String, Failure> {
    let mut style = Style::default();
    while let [option, rest @ ..] = words
        && option.starts_with('-')
    {
        words = rest;
        match (option.trim_start_matches('-'), rest) {
            ("4", _) => style.inet_only = true,
            (name, ["inet", rest @ ..]) if is_abbreviation(name, "family") => {
                (style.inet_only, words) = (true, rest)
            }
            (name, _) if is_abbreviation(name, "oneline") => style.one_line = true,
            (name, _) if name.len() > 1 && is_abbreviation(name, "brief") => style.brief = true,
            (name, _)
                if ["color", "family"]
                    .iter()
                    .chain(&OTHER_OPTIONS)
                    .any(|it| is_abbreviation(name, it)) =>
            {
                return Err(unsupported_error(option));
            }
            _ => return Err((255, format!("Option \"{option}\" is unknown, try \"ip -help\"."))),
        }
    }
    let [object, words @ ..] = words else {
        return Err((255, "Usage: ip [ OPTIONS ] OBJECT { COMMAND | help }".into()));
    };
    if !["address", "route", "link"].iter().any(|name| is_abbreviation(object, name)) {
        return Err(if OTHER_OBJECTS.iter().any(|name| is_abbreviation(object, name)) {
            unsupported_error(object)
        } else {
            (1, format!("Object \"{object}\" is unknown, try \"ip help\"."))
        });
    }
    let records = match words {
        [get, "to", target] | [get, target]
            if is_abbreviation(object, "route") && is_abbreviation(get, "get") =>
        {
            vec![format_route_to(target, own, user)?]
        }
        [command, ..]
            if !["show", "list", "lst", "ls"].iter().any(|name| is_abbreviation(command, name)) =>
        {
            return Err(unsupported_error(&format!("{object} {command}")));
        }
        _ if is_abbreviation(object, "route") => {
            list_routes(words.get(1..).unwrap_or_default(), own)?
        }
        _ => list_devices(
            words.get(1..).unwrap_or_default(),
            own,
            is_abbreviation(object, "link"),
            &style,
        )?,
    };
    let separator = if style.one_line { "\\" } else { "\n" };
    Ok(records.iter().map(|record| record.replace('\n', separator) + "\n").collect())
}

/// The address with this last byte in the network of `own`.
fn subnet_address(own: Ipv4Addr, last: u8) -> Ipv4Addr {
    let [a, b, c, _] = own.octets();
    Ipv4Addr::new(a, b, c, last)
}

fn list_routes(filter: &[&str], own: Option<Ipv4Addr>) -> Result<Vec<String>, Failure> {
    let Some(own) = own else { return Ok(Vec::new()) };
    let default = format!("default via {} dev eth0 ", subnet_address(own, 1));
    let local =
        format!("{}/24 dev eth0 proto kernel scope link src {own} ", subnet_address(own, 0));
    match filter {
        [] => Ok(vec![default, local]),
        ["default" | "0/0" | "0.0.0.0/0"] | ["to", "default"] => Ok(vec![default]),
        _ => Err(unsupported_error(&filter.join(" "))),
    }
}

fn format_route_to(text: &str, own: Option<Ipv4Addr>, user: u32) -> Result<String, Failure> {
    // Missing bytes are zero, as in `ip route get 1`.
    let padded = text.to_string() + &".0".repeat(3usize.saturating_sub(text.matches('.').count()));
    let wrong = |_| (1, format!("Error: any valid prefix is expected rather than \"{text}\"."));
    let target: Ipv4Addr = padded.parse().map_err(wrong)?;
    if target.is_loopback() || Some(target) == own {
        let source = if target.is_loopback() { Ipv4Addr::LOCALHOST } else { target };
        return Ok(format!("local {target} dev lo src {source} uid {user} \n    cache <local> "));
    }
    let own = own.ok_or((2, "RTNETLINK answers: Network is unreachable".to_string()))?;
    let gateway = subnet_address(own, 1);
    let via = if subnet_address(target, 1) == gateway {
        String::new()
    } else {
        format!(" via {gateway}")
    };
    Ok(format!("{target}{via} dev eth0 src {own} uid {user} \n    cache "))
}

fn list_devices(
    mut filter: &[&str],
    own: Option<Ipv4Addr>,
    links_only: bool,
    style: &Style,
) -> Result<Vec<String>, Failure> {
    let mut wanted_name = None;
    let mut wanted_scope = None;
    loop {
        match filter {
            [] => break,
            ["up" | "primary", rest @ ..] => filter = rest,
            ["scope", scope, rest @ ..] => (wanted_scope, filter) = (Some(*scope), rest),
            ["dev", name, rest @ ..] | [name, rest @ ..] => {
                (wanted_name, filter) = (Some(*name), rest)
            }
        }
    }
    if let Some(name) =
        wanted_name.filter(|name| *name != "lo" && (*name != "eth0" || own.is_none()))
    {
        return Err((1, format!("Device \"{name}\" does not exist.")));
    }
    let mut records = Vec::new();
    for (number, address) in (1..).zip([Ipv4Addr::LOCALHOST].into_iter().chain(own)) {
        let (name, flags, mtu, state, scope) = match number {
            1 => ("lo", "LOOPBACK", "65536 qdisc noqueue", "UNKNOWN", "host"),
            _ => ("eth0", "BROADCAST,MULTICAST", "1500 qdisc fq_codel", "UP", "global"),
        };
        if wanted_name.is_some_and(|it| it != name) || wanted_scope.is_some_and(|it| it != scope) {
            continue;
        }
        let (kind, mac, broadcast, network, inet_broadcast) = match (number, address.octets()) {
            (1, _) => {
                ("loopback", ["00"; 6].join(":"), "00", format!("{address}/8"), String::new())
            }
            (_, [a, b, c, d]) => {
                let mac = format!("02:42:{a:02x}:{b:02x}:{c:02x}:{d:02x}");
                (
                    "ether",
                    mac,
                    "ff",
                    format!("{address}/24"),
                    format!(" brd {}", subnet_address(address, 255)),
                )
            }
        };
        let flags = format!("<{flags},UP,LOWER_UP>");
        let mode = if links_only { " mode DEFAULT" } else { "" };
        let head = format!(
            "{number}: {name}: {flags} mtu {mtu} state {state}{mode} group default qlen 1000"
        );
        let link = format!("\n    link/{kind} {mac} brd {}", [broadcast; 6].join(":"));
        let inet = format!(
            "    inet {network}{inet_broadcast} scope {scope} {name}\n       valid_lft forever preferred_lft forever"
        );
        let has_inet6 = number == 1 && !style.inet_only && !links_only;
        let inet6 = "    inet6 ::1/128 scope host \n       valid_lft forever preferred_lft forever";
        let record = match style {
            Style { brief: true, .. } if links_only => {
                format!("{name:<16} {state:<14} {mac} {flags} ")
            }
            Style { brief: true, .. } => format!("{name:<16} {state:<14} {network} "),
            _ if links_only => head + &link,
            Style { one_line: true, .. } => format!("{number}: {name}{inet}"),
            Style { inet_only: true, .. } => format!("{head}\n{inet}"),
            _ => format!("{head}{link}\n{inet}"),
        };
        records.extend(match style {
            _ if !has_inet6 => vec![record],
            Style { brief: true, .. } => vec![record + "::1/128 "],
            Style { one_line: true, .. } => vec![record, format!("{number}: {name}{inet6}")],
            _ => vec![format!("{record}\n{inet6}")],
        });
    }
    Ok(records)
}

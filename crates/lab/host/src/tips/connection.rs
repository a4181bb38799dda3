//! Tips for requests that never reached a member or timed out.

use etcdctl::outline::Api;
use host_query::Tip;
use host_query::command_line::join;
use posix::Cause;

use super::finished_line::{EtcdctlCall, FinishedLine};
use super::{Rule, fill, say};

pub(super) const RULES: &[Rule] = &[
    tls_to_plain_tip,
    server_certificate_tip,
    client_certificate_tip,
    plain_to_tls_tip,
    member_name_tip,
    refused_tip,
    unreachable_tip,
    v2_member_add_tip,
    deadline_exceeded_tip,
];

/// A certificate or `https` for a member that serves plain HTTP.
fn tls_to_plain_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    (case.cause()? == &Cause::TlsNotServed).then(|| {
        say("This member serves plain HTTP, not TLS. Remove https:// and the certificate flags.")
    })
}

fn plain_to_tls_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let call = case.call_failed_with(&Cause::TlsRequired)?;
    let given = ["cacert", "cert", "key"].iter().any(|flag| call.has_flag(flag))
        || case.names.exported_variable("ETCDCTL_CACERT").is_some();
    let mut words = Vec::from(super::kubectl_exec::tls_flags());
    words.extend(call.words.iter().cloned());
    let corrected = case.with_arguments(&words).filter(|_| case.etcd_pod.is_some());
    (!given && call.api == Some(Api::V3)).then(|| {
        say("The member closed the connection, so it probably requires TLS. Add --cacert, --cert \
             and --key.")
        .offer(corrected)
    })
}

fn server_certificate_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    Some(match case.cause()? {
        Cause::UnknownAuthority => say(
            "The client does not trust the CA that signed the member's certificate. Pass the CA \
             certificate with --cacert=FILE",
        ),
        Cause::WrongHostName => say(
            "The member's certificate does not list the host of this endpoint. Connect with a name \
             or address that it lists, or issue a new certificate.",
        ),
        Cause::ExpiredCertificate => say(
            "The member's certificate has expired or is not yet valid. Check this machine's clock, \
             then renew the certificate.",
        ),
        _ => return None,
    })
}

fn client_certificate_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    matches!(case.cause()?, Cause::ClientCertificateRejected { .. }).then(|| {
        say("The member requires a valid client certificate signed by a CA that it trusts. Pass \
             one with --cert=FILE --key=FILE")
    })
}

/// The port of an endpoint on this host.
fn local_port(endpoint: &str) -> Option<u16> {
    let address = endpoint.split_once("://").map_or(endpoint, |(_, address)| address);
    let (host, port) = address.trim_end_matches('/').rsplit_once(':')?;
    ["127.0.0.1", "localhost"].contains(&host).then_some(())?;
    port.parse().ok()
}

/// `--endpoints=m2`
fn member_name_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let Cause::Unreachable(endpoints) = case.cause()? else { return None };
    let call = case.etcdctl_call()?;
    let address = |endpoint: &String| {
        let name = endpoint.trim_start_matches("http://").split(':').next()?;
        let at = case.members.iter().position(|member| member == name)?;
        Some(format!("127.0.0.1:{}", cluster::default_client_port(at as u16 + 1)))
    };
    let addresses: Vec<String> = endpoints.iter().map(address).collect::<Option<_>>()?;
    let (command, line) = with_endpoints(case, &call, &addresses.join(","));
    (!addresses.is_empty()).then(|| {
        fill("An endpoint is an address, not a member's name: {0}", &[&command]).offer(line)
    })
}

/// Nothing is listening on the endpoint.
fn refused_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let Cause::Unreachable(endpoints) = case.cause()? else { return None };
    let call = case.etcdctl_call().filter(|call| call.api == Some(Api::V3))?;
    let client_port = |at: usize| cluster::default_client_port(at as u16 + 1);
    let ports: Vec<u16> = (0..case.members.len()).map(client_port).collect();
    let mut down = Vec::new();
    for endpoint in endpoints {
        let port = local_port(endpoint)?;
        match ports.iter().position(|own| *own == port) {
            Some(at) => down.push(case.members[at].as_str()),
            None if ports.is_empty() => return None,
            None => {
                let peer = ports.iter().any(|own| *own + 1 == port);
                let ports: Vec<String> = ports.iter().map(u16::to_string).collect();
                let ports = ports.join(", ");
                return Some(if peer {
                    fill(
                        "{0} is a peer address, for traffic between members. The client ports are {1}.",
                        &[&endpoint, &ports],
                    )
                } else {
                    fill(
                        "No member is listening on {0}. The client ports are {1}.",
                        &[&endpoint, &ports],
                    )
                });
            }
        }
    }
    let [name] = down[..] else {
        let first = down.first()?;
        return Some(fill(
            "{0} are all down. Start one with lab start {1}.",
            &[&down.join(", "), &first],
        ));
    };
    // The host cannot know which of the other members are up, so name them all.
    let others = ports.iter().zip(&case.members).filter(|(_, member)| *member != name);
    let mut others: Vec<String> = others.map(|(port, _)| format!("127.0.0.1:{port}")).collect();
    // With `--cluster`, any endpoint leads to the same members.
    if others.is_empty() || case.report?.args.iter().any(|it| it == "--cluster") {
        return Some(
            fill(
                "Member {0} is down. Unless it was removed, start it with lab start {0}.",
                &[&name],
            )
            .offer(format!("lab start {name}")),
        );
    }
    if call.command() == "snapshot save" {
        // It accepts only one endpoint.
        others.truncate(1);
    }
    let (command, line) = with_endpoints(case, &call, &others.join(","));
    Some(fill(
        "Member {0} is down. Unless it was removed, start it with lab start {0}, or connect to another member: {1}",
        &[&name, &command],
    ).offer(line).offer(format!("lab start {name}")))
}

/// The endpoints are not those of the lab's own members.
fn unreachable_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let Cause::Unreachable(endpoints) = case.cause()? else { return None };
    Some(fill(
        "The client could not connect to {0}. Check the address, and that the member is running.",
        &[&endpoints.join(", ")],
    ))
}

/// The etcdctl command with `list` in place of its own endpoints, and the line with that command.
fn with_endpoints(
    case: &FinishedLine<'_>,
    call: &EtcdctlCall,
    list: &str,
) -> (String, Option<String>) {
    const VARIABLE: &str = "ETCDCTL_ENDPOINTS";
    let mut words = call.words.clone();
    if let Some(at) = words.iter().position(|word| word.starts_with("--endpoints")) {
        let end = at + if words[at].starts_with("--endpoints=") { 1 } else { 2 };
        words.drain(at..end.min(words.len()));
    }
    // etcdctl refuses a flag whose variable is also set.
    let is_assigned = case.line.contains(&format!("{VARIABLE}="));
    let command = if is_assigned || case.names.exported_variable(VARIABLE).is_some() {
        format!("{VARIABLE}={list} etcdctl {}", join(&words))
    } else {
        format!("etcdctl --endpoints={list} {}", join(&words))
    };
    let line = case.with_command(&command);
    let api =
        case.report.and_then(|it| it.api.as_ref()).filter(|_| case.line.contains("ETCDCTL_API="));
    (api.map_or(command.clone(), |api| format!("ETCDCTL_API={api} {command}")), line)
}

fn v2_member_add_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    (case.call_failed_with(&Cause::V2Unavailable)?.command() == "member add").then(|| {
        say("The v2 client reports a refused membership change as \"has no leader\". etcd refuses \
             one until the members have been connected for five seconds.")
    })
}

/// No answer at all.
fn deadline_exceeded_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    (case.cause()? == &Cause::Timeout).then(|| {
        say("The request timed out. Most requests need a leader and a quorum. lab status shows \
             failed members and network partitions.")
        .offer("lab status".to_string())
    })
}

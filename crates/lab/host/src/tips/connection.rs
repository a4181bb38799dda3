//! Tips for requests that never reached a member or timed out.

use etcdctl::outline::Api;
use host_query::Tip;
use proto::Profile;

use super::finished_line::{EtcdctlCall, FinishedLine, join_words};
use super::{Rule, fill, say};

pub(super) const RULES: &[Rule] = &[
    tls_to_plain_tip,
    server_certificate_tip,
    client_certificate_tip,
    plain_to_tls_tip,
    tls_failure_tip,
    member_name_tip,
    refused_tip,
    no_quorum_tip,
    deadline_exceeded_tip,
];

/// A certificate or `https` for a member that serves plain HTTP.
fn tls_to_plain_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let has_error = case.error_contains("first record does not look like a TLS handshake")
        || case.error_contains("server gave HTTP response to HTTPS client");
    has_error.then(|| {
        say("This member serves plain HTTP, not TLS. Remove https:// and the certificate flags.")
    })
}

/// Whether the member hung up, as it does on a client without TLS.
pub(super) fn is_connection_closed(error: &str) -> bool {
    error.contains("connection closed") || error.contains("error reading server preface")
}

fn plain_to_tls_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let call = case.failed_call()?;
    let given = ["cacert", "cert", "key"].iter().any(|flag| call.has_flag(flag))
        || case.names.exported_variable("ETCDCTL_CACERT").is_some();
    let mut words = Vec::from(super::kubectl_exec::tls_flags());
    words.extend(call.words.iter().cloned());
    let corrected = case.with_arguments(&words).filter(|_| case.etcd_pod.is_some());
    // etcdctl 3.3 reports only the timeout.
    let is_refused = is_connection_closed(case.error())
        || (case.etcd_pod.is_some()
            && case.profile == Profile::V3_3
            && case.error_contains("deadline exceeded"));
    (is_refused && !given && call.api == Some(Api::V3)).then(|| {
        say("The member closed the connection, so it probably requires TLS. Add --cacert, --cert \
             and --key.")
        .offer(corrected)
    })
}

fn server_certificate_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    case.error_contains("certificate signed by unknown authority").then(|| {
        say("The client does not trust the CA that signed the member's certificate. Pass the CA \
             certificate with --cacert=FILE")
    })
}

fn client_certificate_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let alerts = [
        "tls: bad certificate",
        "tls: certificate required",
        "tls: unknown certificate authority",
        "tls: expired certificate",
    ];
    alerts.into_iter().any(|alert| case.error_contains(alert)).then(|| {
        say("The member requires a valid client certificate signed by a CA that it trusts. Pass \
             one with --cert=FILE --key=FILE")
    })
}

/// A call's endpoints: from its flag, the environment variable or the default.
fn endpoints(case: &FinishedLine<'_>, call: &EtcdctlCall) -> Vec<String> {
    let at = call.words.iter().position(|word| word.starts_with("--endpoints"));
    let given = at.and_then(|at| match call.words[at].split_once('=') {
        Some((_, list)) => Some(list),
        None => call.words.get(at + 1).map(String::as_str),
    });
    let list =
        given.or(case.names.exported_variable("ETCDCTL_ENDPOINTS")).unwrap_or("127.0.0.1:2379");
    list.split(',').filter(|one| !one.is_empty()).map(String::from).collect()
}

/// The port of an endpoint on this host.
fn local_port(endpoint: &str) -> Option<u16> {
    let address = endpoint.split_once("://").map_or(endpoint, |(_, address)| address);
    let (host, port) = address.trim_end_matches('/').rsplit_once(':')?;
    ["127.0.0.1", "localhost"].contains(&host).then_some(())?;
    port.parse().ok()
}

/// Whether the connection could not be established.
fn is_connect_failure(case: &FinishedLine<'_>) -> bool {
    case.error_contains("all SubConns are in TransientFailure")
        || case.error_contains("connect: connection refused")
}

fn uses_tls(case: &FinishedLine<'_>, call: &EtcdctlCall) -> bool {
    let https = endpoints(case, call).iter().any(|endpoint| endpoint.starts_with("https://"));
    https || ["cacert", "cert", "key"].iter().any(|flag| call.has_flag(flag))
}

/// A TLS connection failed without a more specific error.
fn tls_failure_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let call = case.failed_call()?;
    let wants = call.api == Some(Api::V3) && uses_tls(case, &call);
    // A server that does not speak TLS hangs up in the middle of the handshake.
    let failed =
        is_connect_failure(case) || case.error_contains("authentication handshake failed: EOF");
    (wants && failed).then(|| {
        say("The TLS connection failed. If the member serves plain HTTP, use an http:// endpoint \
             and remove the certificate flags.")
    })
}

/// `--endpoints=m2`
fn member_name_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let call = case.failed_call().filter(|_| is_connect_failure(case))?;
    let address = |endpoint: &String| {
        let name = endpoint.trim_start_matches("http://").split(':').next()?;
        let at = case.members.iter().position(|member| member == name)?;
        Some(format!("127.0.0.1:{}", cluster::default_client_port(at as u16 + 1)))
    };
    let addresses: Vec<String> =
        endpoints(case, &call).iter().map(address).collect::<Option<_>>()?;
    let (command, line) = with_endpoints(case, &call, &addresses.join(","));
    (!addresses.is_empty()).then(|| {
        fill("An endpoint is an address, not a member's name: {0}", &[&command]).offer(line)
    })
}

/// Nothing is listening on the endpoint.
fn refused_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let call = case.failed_call()?;
    if !is_connect_failure(case) || call.api != Some(Api::V3) || uses_tls(case, &call) {
        return None;
    }
    let client_port = |at: usize| cluster::default_client_port(at as u16 + 1);
    let ports: Vec<u16> = (0..case.members.len()).map(client_port).collect();
    let targets = endpoints(case, &call);
    let mut down = Vec::new();
    for endpoint in &targets {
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
    if others.is_empty() {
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
        format!("{VARIABLE}={list} etcdctl {}", join_words(&words))
    } else {
        format!("etcdctl --endpoints={list} {}", join_words(&words))
    };
    let line = case.with_command(&command);
    let api =
        case.report.and_then(|it| it.api.as_ref()).filter(|_| case.line.contains("ETCDCTL_API="));
    (api.map_or(command.clone(), |api| format!("ETCDCTL_API={api} {command}")), line)
}

/// The server reports a timeout or no leader.
fn no_quorum_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    if case.error_contains(" has no leader") && case.failed_call()?.command() == "member add" {
        return Some(say(
            "The v2 client reports a refused membership change as \"has no leader\". etcd refuses \
                         one until the members have been connected for five seconds.",
        ));
    }
    let has_error = case.error_contains("etcdserver: request timed out")
        || case.error_contains("etcdserver: no leader");
    has_error.then(|| {
        say("The member is reachable, but it has no leader or no quorum. lab status shows failed \
             members and network partitions.")
        .offer("lab status".to_string())
    })
}

/// No answer at all.
fn deadline_exceeded_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    case.failed_call()?;
    let has_error = case.error_contains("context deadline exceeded");
    has_error.then(|| {
        say("The request timed out. Most requests need a leader and a quorum. lab status shows \
             failed members and network partitions.")
        .offer("lab status".to_string())
    })
}

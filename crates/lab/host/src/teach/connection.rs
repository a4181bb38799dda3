//! Tips for requests that never reached a member or timed out.

use etcdctl::outline::Api;

use super::Rule;
use super::case::{Call, Case};

pub(super) const RULES: &[Rule] = &[
    tls_to_plain,
    certificate_of_server,
    certificate_of_client,
    plain_to_tls,
    unconnected_tls,
    refused,
    no_quorum,
    late,
];

/// A certificate or `https` for a member that serves plain HTTP.
fn tls_to_plain(case: &Case<'_>) -> Option<String> {
    let said = case.says("first record does not look like a TLS handshake")
        || case.says("server gave HTTP response to HTTPS client");
    said.then(|| {
        "This member serves plain HTTP, not TLS. Remove https:// and the certificate flags.".into()
    })
}

fn plain_to_tls(case: &Case<'_>) -> Option<String> {
    let said = case.says("connection closed") || case.says("error reading server preface");
    let call = failed_call(case)?;
    let given = ["cacert", "cert", "key"].iter().any(|flag| call.has_flag(flag))
        || case.names.exported("ETCDCTL_CACERT").is_some();
    (said && !given && call.api == Some(Api::V3)).then(|| {
        "The member closed the connection, so it probably requires TLS. Add --cacert, --cert and \
         --key."
            .into()
    })
}

fn certificate_of_server(case: &Case<'_>) -> Option<String> {
    case.says("certificate signed by unknown authority").then(|| {
        "The client does not trust the CA that signed the member's certificate. Pass the CA \
         certificate with --cacert=FILE"
            .into()
    })
}

fn certificate_of_client(case: &Case<'_>) -> Option<String> {
    let alerts = [
        "tls: bad certificate",
        "tls: certificate required",
        "tls: unknown certificate authority",
        "tls: expired certificate",
    ];
    alerts.into_iter().any(|alert| case.says(alert)).then(|| {
        "The member requires a valid client certificate signed by a CA that it trusts. Pass one \
         with --cert=FILE --key=FILE"
            .into()
    })
}

fn failed_call(case: &Case<'_>) -> Option<Call> {
    case.calls().next().filter(|_| case.code != 0)
}

/// A call's endpoints: from its flag, the environment variable or the default.
fn endpoints(case: &Case<'_>, call: &Call) -> Vec<String> {
    let at = call.words.iter().position(|word| word.starts_with("--endpoints"));
    let given = at.and_then(|at| match call.words[at].split_once('=') {
        Some((_, list)) => Some(list),
        None => call.words.get(at + 1).map(String::as_str),
    });
    let list = given.or(case.names.exported("ETCDCTL_ENDPOINTS")).unwrap_or("127.0.0.1:2379");
    list.split(',').filter(|one| !one.is_empty()).map(String::from).collect()
}

/// The port of an endpoint on this host.
fn own_port(endpoint: &str) -> Option<u16> {
    let address = endpoint.split_once("://").map_or(endpoint, |(_, address)| address);
    let (host, port) = address.trim_end_matches('/').rsplit_once(':')?;
    ["127.0.0.1", "localhost"].contains(&host).then_some(())?;
    port.parse().ok()
}

/// Whether the connection could not be established.
fn is_unconnected(case: &Case<'_>) -> bool {
    case.says("all SubConns are in TransientFailure") || case.says("connect: connection refused")
}

fn wants_tls(case: &Case<'_>, call: &Call) -> bool {
    let https = endpoints(case, call).iter().any(|endpoint| endpoint.starts_with("https://"));
    https || ["cacert", "cert", "key"].iter().any(|flag| call.has_flag(flag))
}

/// A TLS connection failed without a more specific error.
fn unconnected_tls(case: &Case<'_>) -> Option<String> {
    let call = failed_call(case)?;
    let wants = call.api == Some(Api::V3) && wants_tls(case, &call);
    // A server that does not speak TLS hangs up in the middle of the handshake.
    let failed = is_unconnected(case) || case.says("authentication handshake failed: EOF");
    (wants && failed).then(|| {
        "The TLS connection failed. If the member serves plain HTTP, use an http:// endpoint and \
         remove the certificate flags."
            .into()
    })
}

/// Nothing is listening on the endpoint.
fn refused(case: &Case<'_>) -> Option<String> {
    let call = failed_call(case)?;
    if !is_unconnected(case) || call.api != Some(Api::V3) || wants_tls(case, &call) {
        return None;
    }
    let client_port = |at: usize| cluster::usual_client_port(at as u16 + 1);
    let ports: Vec<u16> = (0..case.members.len()).map(client_port).collect();
    let asked = endpoints(case, &call);
    let mut down = Vec::new();
    for endpoint in &asked {
        let port = own_port(endpoint)?;
        match ports.iter().position(|own| *own == port) {
            Some(at) => down.push(case.members[at].as_str()),
            None if ports.is_empty() => return None,
            None => {
                let peer = ports.iter().any(|own| *own + 1 == port);
                let ports: Vec<String> = ports.iter().map(u16::to_string).collect();
                let ports = ports.join(", ");
                return Some(match peer {
                    true => format!(
                        "{endpoint} is a peer address, for traffic between members. The client \
                         ports are {ports}."
                    ),
                    false => format!(
                        "No member is listening on {endpoint}. The client ports are {ports}."
                    ),
                });
            }
        }
    }
    let first = down.first()?;
    Some(match down[..] {
        [name] => format!(
            "Member {name} is down. Start it with lab start {name}, or select another member with \
             --endpoints."
        ),
        _ => format!("{} are all down. Start one with lab start {first}.", down.join(", ")),
    })
}

/// The server reports a timeout or no leader.
fn no_quorum(case: &Case<'_>) -> Option<String> {
    let said = case.says("etcdserver: request timed out") || case.says("etcdserver: no leader");
    said.then(|| {
        "The member is reachable, but it has no leader or no quorum. lab status shows failed \
         members and network partitions."
            .into()
    })
}

/// No answer at all.
fn late(case: &Case<'_>) -> Option<String> {
    failed_call(case)?;
    let said = case.says("context deadline exceeded");
    said.then(|| {
        "The request timed out. Most requests need a leader and a quorum. lab status shows failed \
         members and network partitions."
            .into()
    })
}

//! Tips for requests that never reached a member or timed out.

use bash::scan::SimpleCommand;
use etcdctl::outline::Api;
use primitives::Sentence;

use super::finished_line::{EtcdctlCall, FinishedLine};
use super::{Rule, fill, quote_word, say};

pub(super) const RULES: &[Rule] = &[
    tls_to_plain_tip,
    server_certificate_tip,
    client_certificate_tip,
    plain_to_tls_tip,
    etcd_pod_tip,
    tls_failure_tip,
    member_name_tip,
    refused_tip,
    no_quorum_tip,
    deadline_exceeded_tip,
];

/// A certificate or `https` for a member that serves plain HTTP.
fn tls_to_plain_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let has_error = case.output_contains("first record does not look like a TLS handshake")
        || case.output_contains("server gave HTTP response to HTTPS client");
    has_error.then(|| {
        say("This member serves plain HTTP, not TLS. Remove https:// and the certificate flags.")
    })
}

/// Whether the member hung up, as it does on a client without TLS.
fn is_connection_closed(case: &FinishedLine<'_>) -> bool {
    case.output_contains("connection closed")
        || case.output_contains("error reading server preface")
}

fn plain_to_tls_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let call = failed_call(case)?;
    let given = ["cacert", "cert", "key"].iter().any(|flag| call.has_flag(flag))
        || case.names.exported_variable("ETCDCTL_CACERT").is_some();
    (is_connection_closed(case) && !given && call.api == Some(Api::V3)).then(|| {
        say("The member closed the connection, so it probably requires TLS. Add --cacert, --cert \
             and --key.")
    })
}

/// `kubectl exec etcd-NODE -- etcdctl get /` without certificates.
fn etcd_pod_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    const FLAGS: [(&str, &str); 3] =
        [("--cacert", "ca.crt"), ("--cert", "server.crt"), ("--key", "server.key")];
    let (mut command, at) = case.commands.iter().find_map(|command| {
        let words: Vec<&str> = command.words.iter().map(|it| it.as_deref().unwrap_or("")).collect();
        let at = words.windows(2).position(|pair| pair == ["--", "etcdctl"])?;
        let has_tls = words
            .iter()
            .any(|word| FLAGS.iter().any(|(flag, _)| word.split('=').next() == Some(flag)));
        (words[..at].contains(&"exec") && !has_tls && is_connection_closed(case))
            .then(|| (command.clone(), at + 2))
    })?;
    let flags = FLAGS.map(|(flag, file)| Some(format!("{flag}=/etc/kubernetes/pki/etcd/{file}")));
    command.words.splice(at..at, flags);
    Some(fill(
        "On a kubeadm cluster, etcd requires TLS and a client certificate. Add the TLS flags: {0}",
        &[&command_text(&command)],
    ))
}

fn server_certificate_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    case.output_contains("certificate signed by unknown authority").then(|| {
        say("The client does not trust the CA that signed the member's certificate. Pass the CA \
             certificate with --cacert=FILE")
    })
}

fn client_certificate_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let alerts = [
        "tls: bad certificate",
        "tls: certificate required",
        "tls: unknown certificate authority",
        "tls: expired certificate",
    ];
    alerts.into_iter().any(|alert| case.output_contains(alert)).then(|| {
        say("The member requires a valid client certificate signed by a CA that it trusts. Pass \
             one with --cert=FILE --key=FILE")
    })
}

fn failed_call(case: &FinishedLine<'_>) -> Option<EtcdctlCall> {
    case.etcdctl_calls().next().filter(|_| case.code != 0)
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
    case.output_contains("all SubConns are in TransientFailure")
        || case.output_contains("connect: connection refused")
}

fn uses_tls(case: &FinishedLine<'_>, call: &EtcdctlCall) -> bool {
    let https = endpoints(case, call).iter().any(|endpoint| endpoint.starts_with("https://"));
    https || ["cacert", "cert", "key"].iter().any(|flag| call.has_flag(flag))
}

/// A TLS connection failed without a more specific error.
fn tls_failure_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let call = failed_call(case)?;
    let wants = call.api == Some(Api::V3) && uses_tls(case, &call);
    // A server that does not speak TLS hangs up in the middle of the handshake.
    let failed =
        is_connect_failure(case) || case.output_contains("authentication handshake failed: EOF");
    (wants && failed).then(|| {
        say("The TLS connection failed. If the member serves plain HTTP, use an http:// endpoint \
             and remove the certificate flags.")
    })
}

/// `--endpoints=m2`
fn member_name_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let call = failed_call(case).filter(|_| is_connect_failure(case))?;
    let address = |endpoint: &String| {
        let name = endpoint.trim_start_matches("http://").split(':').next()?;
        let at = case.members.iter().position(|member| member == name)?;
        Some(format!("127.0.0.1:{}", cluster::default_client_port(at as u16 + 1)))
    };
    let addresses: Vec<String> =
        endpoints(case, &call).iter().map(address).collect::<Option<_>>()?;
    let command = with_endpoints(case, call.typed, &addresses.join(","));
    (!addresses.is_empty())
        .then(|| fill("An endpoint is an address, not a member's name: {0}", &[&command]))
}

/// Nothing is listening on the endpoint.
fn refused_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let call = failed_call(case)?;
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
        return Some(fill(
            "Member {0} is down. Unless it was removed, start it with lab start {0}.",
            &[&name],
        ));
    }
    if call.command() == "snapshot save" {
        // It accepts only one endpoint.
        others.truncate(1);
    }
    let command = with_endpoints(case, call.typed, &others.join(","));
    Some(fill(
        "Member {0} is down. Unless it was removed, start it with lab start {0}, or connect to another member: {1}",
        &[&name, &command],
    ))
}

/// The etcdctl command with `list` in place of its own endpoints.
fn with_endpoints(case: &FinishedLine<'_>, mut command: SimpleCommand, list: &str) -> String {
    const VARIABLE: &str = "ETCDCTL_ENDPOINTS";
    let words = &mut command.words;
    if let Some(at) = words.iter().position(|word| starts_with(word, "--endpoints")) {
        let end = at + if starts_with(&words[at], "--endpoints=") { 1 } else { 2 };
        words.drain(at..end.min(words.len()));
    }
    command.assigns.retain(|(name, _)| name != VARIABLE);
    // etcdctl refuses a flag whose variable is also set.
    if case.names.exported_variable(VARIABLE).is_some() {
        command.assigns.push((VARIABLE.into(), Some(list.into())));
    } else {
        command.words.insert(1, Some(format!("--endpoints={list}")));
    }
    command_text(&command)
}

fn starts_with(word: &Option<String>, prefix: &str) -> bool {
    word.as_ref().is_some_and(|word| word.starts_with(prefix))
}

/// A command as it can be typed. Words that are known only at run time become `...`.
fn command_text(command: &SimpleCommand) -> String {
    let quote = |word: &Option<String>| word.as_deref().map_or("...".into(), quote_word);
    let assigns = command.assigns.iter().map(|(name, value)| format!("{name}={}", quote(value)));
    Vec::from_iter(assigns.chain(command.words.iter().map(quote))).join(" ")
}

/// The server reports a timeout or no leader.
fn no_quorum_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    let has_error = case.output_contains("etcdserver: request timed out")
        || case.output_contains("etcdserver: no leader");
    has_error.then(|| {
        say("The member is reachable, but it has no leader or no quorum. lab status shows failed \
             members and network partitions.")
    })
}

/// No answer at all.
fn deadline_exceeded_tip(case: &FinishedLine<'_>) -> Option<Sentence> {
    failed_call(case)?;
    let has_error = case.output_contains("context deadline exceeded");
    has_error.then(|| {
        say("The request timed out. Most requests need a leader and a quorum. lab status shows \
             failed members and network partitions.")
    })
}

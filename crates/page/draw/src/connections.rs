//! The Connections view: the words for ports and routes, the headline, and the machine to show.

use primitives::{Language, texts};
use why_data::survey::{
    Audience, CertificateFault, Connections, Dialer, Host, Port, PortState, Rejection, Route,
    RouteEnd,
};

use crate::Headline;

/// The last part of a path.
pub(crate) fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// A path with only its last directory. kubeadm has three files named `ca.crt`.
fn short_path(path: &str) -> &str {
    path.rmatch_indices('/').nth(1).map_or(path, |(at, _)| &path[at + 1..])
}

/// The failed route that matters most: the user's, then an API server's, then one between members.
pub fn first_failure(all: &Connections) -> Option<&Route> {
    all.routes.iter().filter(|it| it.end != RouteEnd::Connected).min_by_key(|it| it.is_link_up)
}

/// The position of the host that the headline is about.
pub fn subject(all: &Connections) -> usize {
    let request = all.routes.iter().find(|it| it.dialer != Dialer::Peer);
    let of_route = |route: &Route| match route.to {
        None if route.dialer == Dialer::Peer => Some(route.from),
        to => Some(to?.0),
    };
    let first = || all.hosts.iter().position(has_etcd);
    first_failure(all).or(request).and_then(of_route).or_else(first).unwrap_or(0)
}

pub fn has_etcd(host: &Host) -> bool {
    host.ports.iter().any(|it| it.audience != Audience::Kubernetes && it.state != PortState::Closed)
}

/// The CSS class of a route.
pub fn route_tone(route: &Route) -> &'static str {
    match route.end {
        RouteEnd::Connected => "good",
        _ if route.is_link_up => "warn",
        _ => "bad",
    }
}

pub fn audience_title(port: &Port) -> &'static str {
    texts(match port.audience {
        _ if port.state == PortState::Closed && !port.is_advertised => "Dialled",
        Audience::Clients => "For clients",
        Audience::Peers => "For members",
        Audience::Metrics => "For metrics",
        Audience::Kubernetes => "API server",
    })
}

/// `:2379`
pub fn port_number(port: &Port) -> &str {
    port.url.rfind(':').map_or("", |at| &port.url[at..])
}

/// The CSS class of a port.
pub fn tone(port: &Port) -> &'static str {
    match port.state {
        PortState::Listening if port.is_secure => "good",
        PortState::Listening => "warn",
        _ => "bad",
    }
}

/// What a port demands, and who can reach it.
pub fn describe_port(port: &Port, language: &Language) -> String {
    let demand = match (port.state, &port.client_ca) {
        (PortState::Closed, _) if port.is_advertised => {
            return language.fill("advertised, but nobody listens", &[]);
        }
        (PortState::Closed, _) => return language.fill("nobody listens", &[]),
        (PortState::Stopped, _) => return language.fill("closed: its server is not running", &[]),
        (_, Some(ca)) => language.fill("needs a certificate signed by {0}", &[&short_path(ca)]),
        _ if port.is_secure => language.fill("TLS, without client certificates", &[]),
        _ => language.fill("no TLS", &[]),
    };
    let remarks =
        [(port.is_advertised, texts("advertised")), (port.is_loopback, texts("this machine only"))];
    let remarks = remarks.into_iter().filter(|it| it.0).map(|it| language.say(it.1));
    Vec::from_iter(remarks.chain([&*demand])).join(" \u{b7} ")
}

/// The word on a route's arrow.
pub fn label(route: &Route) -> &'static str {
    texts(match route.end {
        _ if route.is_link_up => "works, but a new connection fails",
        RouteEnd::Connected => "connects",
        RouteEnd::NoRoute => "no route",
        RouteEnd::Partition => "partition",
        RouteEnd::Firewall(_) => "firewall",
        RouteEnd::Refused => "connection refused",
        RouteEnd::WrongScheme => "wrong scheme",
        RouteEnd::WrongPort => "wrong port",
        RouteEnd::NoCertificate | RouteEnd::Rejected(_) => "TLS fails",
        RouteEnd::OtherCluster => "another cluster",
        RouteEnd::Failed => "fails",
    })
}

/// The names of a route's two ends.
fn ends<'c>(all: &'c Connections, route: &'c Route) -> [&'c str; 2] {
    let own =
        if route.dialer == Dialer::Peer { &all.hosts[route.from].name } else { &route.program };
    [own, route.to.map_or(&route.url, |(host, _)| &all.hosts[host].name)]
}

/// The detail of a failure that neither its label nor its port shows.
pub fn describe_failure(all: &Connections, route: &Route, language: &Language) -> Option<String> {
    let [client, server] = ends(all, route);
    Some(match &route.end {
        RouteEnd::NoRoute => language.fill("No machine has the address of {0}", &[&route.url]),
        RouteEnd::Firewall(machine) => {
            language.fill("The firewall of {0} blocks {1}", &[machine, &route.url])
        }
        RouteEnd::WrongScheme => language.fill("{0} dials {1}", &[&client, &route.url]),
        RouteEnd::Refused | RouteEnd::WrongPort if route.dialer == Dialer::ApiServer => {
            language.fill("Its --etcd-servers has {0}", &[&route.url])
        }
        RouteEnd::Refused if route.dialer == Dialer::Peer => {
            language.fill("{0} finds nobody at {1}", &[&client, &route.url])
        }
        RouteEnd::Rejected(Rejection {
            certificate,
            fault: CertificateFault::Host { dialled, valid },
            ..
        }) => {
            let text = texts("{0} dials the name {1}, but {2} is only for: {3}");
            language.fill(text, &[&client, dialled, &file_name(certificate), &valid.join(", ")])
        }
        RouteEnd::NoCertificate => language.fill("{0} has no certificate", &[&client]),
        RouteEnd::Rejected(rejection) => {
            let (text, value) = match &rejection.fault {
                CertificateFault::Expired => {
                    (texts("{0} rejects {1} of {2}: expired by its clock"), "")
                }
                CertificateFault::NotYetValid => {
                    (texts("{0} rejects {1} of {2}: not yet valid by its clock"), "")
                }
                CertificateFault::Untrusted(ca) if ca.is_empty() => {
                    (texts("{0} rejects {1} of {2}: it was given no CA"), "")
                }
                CertificateFault::Untrusted(ca) => {
                    (texts("{0} rejects {1} of {2}: not signed by {3}"), short_path(ca))
                }
                CertificateFault::Usage if rejection.is_by_client => {
                    (texts("{0} rejects {1} of {2}: not for servers"), "")
                }
                _ => (texts("{0} rejects {1} of {2}: not for clients"), ""),
            };
            let [judge, owner] =
                if rejection.is_by_client { [client, server] } else { [server, client] };
            let values = [judge, file_name(&rejection.certificate), owner, value];
            language.fill(text, &values.each_ref().map(|it| it as _))
        }
        _ => return None,
    })
}

pub fn headline(all: &Connections, language: &Language) -> Headline {
    let Some(route) = first_failure(all) else {
        let is_dead = |it: &Port| {
            it.is_advertised && it.state == PortState::Closed && it.audience == Audience::Clients
        };
        let host = all.hosts.get(subject(all)).filter(|it| it.ports.iter().any(is_dead));
        let has_request = all.routes.iter().any(|it| it.dialer == Dialer::User);
        let text = match host.filter(|_| !has_request) {
            Some(host) => language
                .fill("Nothing listens where {1} tells clients to connect", &[&"", &host.name]),
            None => describe_health(all, language),
        };
        return Headline { text, ..Headline::default() };
    };
    let port = route.to.map(|(host, port)| &all.hosts[host].ports[port]);
    let is_for_peers = route.dialer == Dialer::Peer;
    let text = texts(match (&route.end, port) {
        _ if route.is_link_up => "{0} still works with {1}, but could not connect to it again",
        (RouteEnd::Refused, Some(it)) if it.state == PortState::Stopped => {
            "{1} refuses {0}, because etcd is not running there"
        }
        (RouteEnd::Refused, Some(it)) if it.is_advertised && is_for_peers => {
            "Nothing listens where {1} tells its peers to connect"
        }
        (RouteEnd::Refused, Some(it)) if it.is_advertised => {
            "Nothing listens where {1} tells clients to connect"
        }
        (RouteEnd::Refused, _) => "Nothing listens at {2}",
        (RouteEnd::NoRoute, _) => "{0} dials an address that no machine has",
        (RouteEnd::Partition, _) => "A partition separates {0} from {1}",
        (RouteEnd::Firewall(_), _) => "A firewall keeps {0} from {1}",
        (RouteEnd::WrongScheme, Some(it)) if it.is_secure => {
            "{1} requires TLS, and {0} does not use it"
        }
        (RouteEnd::WrongScheme, _) => "{0} uses TLS, and {1} serves plain HTTP",
        (RouteEnd::WrongPort, _) => "{0} dials a port of {1} that is not meant for it",
        (RouteEnd::NoCertificate, _) => "{1} demands a certificate, and {0} has none",
        (RouteEnd::Rejected(it), _) if it.is_by_client => "{0} rejects the certificate of {1}",
        (RouteEnd::Rejected(_), _) => "{1} rejects the certificate of {0}",
        (RouteEnd::OtherCluster, _) => "{0} and {1} belong to different clusters",
        _ => "{0} gets no connection to {1}",
    });
    let [client, server] = ends(all, route);
    let text = language.fill(text, &[&client, &server, &route.url]);
    Headline { text, detail: String::new(), is_bad: !route.is_link_up }
}

fn describe_health(all: &Connections, language: &Language) -> String {
    let request = all.routes.iter().find(|it| it.dialer != Dialer::Peer);
    if let Some((route, (host, port))) = request.and_then(|it| Some((it, it.to?))) {
        let text = texts(match &all.hosts[host].ports[port] {
            Port { client_ca: Some(_), .. } => "{0} connects to {1}, and both show a certificate",
            Port { is_secure: true, .. } => "{0} connects to {1} with TLS",
            _ => "{0} connects to {1} without TLS",
        });
        return language.fill(text, &ends(all, route).each_ref().map(|it| it as _));
    }

    let host = all.hosts.get(subject(all));
    let ports = host.iter().flat_map(|it| &it.ports);
    let open =
        ports.filter(|it| it.state == PortState::Listening && it.audience != Audience::Kubernetes);
    let mut numbers = Vec::from_iter(open.map(|it| port_number(it).trim_start_matches(':')));
    numbers.dedup();
    match host.filter(|_| !numbers.is_empty()) {
        Some(host) => {
            language.fill("etcd on {0} listens at {1}", &[&host.name, &numbers.join(", ")])
        }
        None => language.fill("etcd is not listening", &[]),
    }
}

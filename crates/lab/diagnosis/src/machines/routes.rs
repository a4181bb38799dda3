//! Follows a client's URL: to a machine, through the network, to a listener, its process and its TLS.

use timeline::facts::{Connection, MemberIndex, Port};

use super::endpoint::Route;
use super::tls;
use super::{API_SERVER, ETCD, Finding, Machine, Program, peers};
use crate::{LinkState, Probe, code, fill};

/// The names of a client's settings.
pub(crate) struct ClientFlags {
    pub(super) urls: &'static str,
    default_url: &'static str,
    /// The server that it is a client of.
    pub(super) server: &'static str,
    pub(super) tls: tls::Flags,
    /// It uses TLS for a URL without a scheme if it has been given a certificate.
    pub(super) infers_tls: bool,
}

pub(super) const ETCDCTL_FLAGS: ClientFlags = ClientFlags {
    urls: "endpoints",
    default_url: "127.0.0.1:2379",
    server: ETCD,
    tls: tls::Flags { ca: "cacert", cert: "cert", key: "key" },
    infers_tls: true,
};
pub(crate) const CURL_FLAGS: ClientFlags =
    ClientFlags { urls: "url", server: "", infers_tls: false, ..ETCDCTL_FLAGS };
pub(crate) const API_SERVER_FLAGS: ClientFlags = ClientFlags {
    urls: "etcd-servers",
    tls: tls::Flags { ca: "etcd-cafile", cert: "etcd-certfile", key: "etcd-keyfile" },
    ..ETCDCTL_FLAGS
};
pub(super) const KUBEADM_FLAGS: ClientFlags = ClientFlags {
    default_url: "",
    tls: tls::Flags { ca: "caFile", cert: "certFile", key: "keyFile" },
    ..ETCDCTL_FLAGS
};
pub(crate) const KUBECTL_FLAGS: ClientFlags = ClientFlags {
    urls: "server",
    default_url: "",
    server: API_SERVER,
    tls: tls::Flags { ca: "certificate-authority", cert: "client-certificate", key: "" },
    infers_tls: true,
};

impl ClientFlags {
    pub(super) fn uses_tls(&self, client: Program<'_>, url: Url<'_>) -> bool {
        let has_files = || tls::End { program: client, flags: &self.tls }.has_files();
        url.is_secure.unwrap_or_else(|| self.infers_tls && has_files())
    }
}

/// The v2 commands have other names for the same settings, and three for the endpoints.
pub(crate) fn etcdctl_flags(client: Program<'_>, uses_v2: bool) -> ClientFlags {
    if !uses_v2 {
        return ETCDCTL_FLAGS;
    }
    let urls =
        ["endpoints", "endpoint", "peers"].into_iter().find(|it| !client.value(it).is_empty());
    ClientFlags {
        urls: urls.unwrap_or("endpoints"),
        tls: tls::Flags { ca: "ca-file", cert: "cert-file", key: "key-file" },
        infers_tls: false,
        ..ETCDCTL_FLAGS
    }
}

pub(super) const CLIENT_URLS: &str = "listen-client-urls";
pub(super) const PEER_URLS: &str = "listen-peer-urls";
pub(super) const METRICS_URLS: &str = "listen-metrics-urls";
pub(super) const LOOPBACK: &str = "127.0.0.1";
const IPV6_LOOPBACK: &str = "[::1]";
pub(super) const API_SERVER_PORT: Port = Port(6443);
pub(crate) const CLIENT_PORT: Port = Port(2379);

#[derive(Clone, Copy)]
pub(super) struct Url<'t> {
    /// `None` without a scheme.
    pub(super) is_secure: Option<bool>,
    pub(super) host: &'t str,
    pub(super) port: Port,
}

/// The socket that a URL stands for.
#[derive(Clone, Copy)]
pub(super) struct Target<'m> {
    pub(super) machine: Machine<'m>,
    pub(super) is_loopback: bool,
    is_ipv6: bool,
    pub(super) port: Port,
}

#[derive(Clone, Copy)]
pub(super) struct Listener<'m> {
    pub(super) program: Program<'m>,
    /// The setting that opened it.
    pub(super) setting: &'static str,
    pub(super) url: Url<'m>,
}

impl<'t> Url<'t> {
    pub(super) fn parse(text: &'t str) -> Option<Url<'t>> {
        let (scheme, rest) = text.split_once("://").map_or((None, text), |it| (Some(it.0), it.1));
        let (host, port) = rest.split('/').next()?.rsplit_once(':')?;
        Some(Url {
            is_secure: scheme.map(|it| it == "https"),
            host,
            port: Port(port.parse().ok()?),
        })
    }

    pub(super) fn authority(&self) -> String {
        code(&format!("{}:{}", self.host, self.port))
    }

    pub(super) fn text(&self) -> String {
        let scheme =
            self.is_secure.map_or("", |is_secure| if is_secure { "https://" } else { "http://" });
        format!("{scheme}{}:{}", self.host, self.port)
    }

    /// `None` if no machine has this name or address.
    pub(super) fn target<'m>(&self, from: Machine<'m>) -> Option<Target<'m>> {
        let address = from.inspection().names.get(self.host).map_or(self.host, String::as_str);
        let is_loopback = address.starts_with("127.")
            || ["", "localhost", "0.0.0.0", "[::]", IPV6_LOOPBACK].contains(&address);
        let machine =
            if is_loopback { from } else { from.all.iter().find(|it| it.address == address)? };
        Some(Target { machine, is_loopback, is_ipv6: address == IPV6_LOOPBACK, port: self.port })
    }
}

/// Whether a listener of a machine gets the connections to a URL, as that machine resolves it.
pub(super) fn accepts(machine: Machine<'_>, listener: &Url<'_>, url: &Url<'_>) -> bool {
    url.target(machine).is_some_and(|it| it.is_heard_by(machine, listener))
}

pub(super) fn listeners(program: Program<'_>) -> Vec<Listener<'_>> {
    if program.name == API_SERVER {
        let port = program.value("secure-port").parse().map_or(API_SERVER_PORT, Port);
        let url = Url { is_secure: Some(true), host: program.value("bind-address"), port };
        return vec![Listener { program, setting: "secure-port", url }];
    }
    let of = |setting| {
        program
            .values(setting)
            .filter_map(move |it| Some(Listener { program, setting, url: Url::parse(it)? }))
    };
    [CLIENT_URLS, PEER_URLS, METRICS_URLS].into_iter().flat_map(of).collect()
}

impl<'m> Target<'m> {
    pub(super) fn address(&self) -> &'m str {
        match (self.is_loopback, self.is_ipv6) {
            (_, true) => IPV6_LOOPBACK,
            (true, _) => LOOPBACK,
            _ => &self.machine.inspection().address,
        }
    }

    pub(super) fn is_heard_by(&self, machine: Machine<'_>, url: &Url<'_>) -> bool {
        let is_any = ["", "0.0.0.0", "[::]", "::"].contains(&url.host);
        let is_same = |it: Target<'_>| {
            it.machine.index == machine.index
                && (it.is_loopback, it.is_ipv6) == (self.is_loopback, self.is_ipv6)
        };
        machine.index == self.machine.index
            && url.port == self.port
            && (is_any || url.target(machine).is_some_and(is_same))
    }

    pub(super) fn listener(&self) -> Option<Listener<'m>> {
        let running = self.machine.runs().filter(|it| it.is_running());
        running.flat_map(listeners).find(|it| self.is_heard_by(self.machine, &it.url))
    }

    /// The member at this port that the lab runs itself, without a process.
    pub(super) fn own_member(&self) -> Option<MemberIndex> {
        let all = self.machine.all;
        let is_here = |at: &MemberIndex| {
            (all.known(*at).machine, all.known(*at).client_port) == (self.machine.index, self.port)
        };
        MemberIndex::of(&all.facts.members)
            .filter(is_here)
            .find(|at| all.member_program(*at).is_none())
    }

    /// The faults that keep a machine from connecting.
    pub(super) fn blocks(&self, from: Machine<'_>) -> Vec<usize> {
        let connection = Connection { from: from.index, to: self.machine.index, port: self.port };
        from.all.faults(|it| it.repair.is_none() && it.blocks(connection))
    }
}

impl Listener<'_> {
    /// A URL at which a machine reaches it.
    pub(super) fn url_from(&self, from: Machine<'_>, prefers_loopback: bool) -> Option<String> {
        let machine = self.program.machine;
        let hosts = if prefers_loopback {
            [LOOPBACK, &machine.address]
        } else {
            [&*machine.address, LOOPBACK]
        };
        let urls = hosts.into_iter().map(|host| Url { host, ..self.url });
        let is_heard =
            |url: &Url<'_>| url.target(from).is_some_and(|it| it.is_heard_by(machine, &self.url));
        urls.into_iter().find(|it| !it.host.is_empty() && is_heard(it)).map(|it| it.text())
    }
}

pub(super) fn urls<'m>(client: Program<'m>, flags: &ClientFlags) -> Vec<&'m str> {
    let given = Vec::from_iter(client.values(flags.urls));
    if given.is_empty() { vec![flags.default_url] } else { given }
}

/// The members that serve clients at a client's URLs.
pub(crate) fn reached_members<'m>(
    client: Program<'m>,
    flags: &ClientFlags,
) -> impl Iterator<Item = MemberIndex> + use<'m> {
    urls(client, flags).into_iter().filter_map(move |it| {
        let target = Url::parse(it)?.target(client.machine)?;
        let listener = target.listener().filter(|it| it.setting != PEER_URLS);
        listener.map_or_else(|| target.own_member(), |it| it.program.member())
    })
}

/// The server that listens at a client's first URL.
pub(crate) fn reached_server<'m>(client: Program<'m>, flags: &ClientFlags) -> Option<Program<'m>> {
    Some(Url::parse(urls(client, flags).first()?)?.target(client.machine)?.listener()?.program)
}

pub(crate) fn is_peer_port(client: Program<'_>, flags: &ClientFlags) -> bool {
    let listener = |url: &str| Url::parse(url)?.target(client.machine)?.listener();
    urls(client, flags).into_iter().filter_map(listener).any(|it| it.setting == PEER_URLS)
}

/// Why an address does not work that etcdctl has taken from the member list, as `--cluster` and
/// the v2 commands do.
pub(crate) fn explain_advertised(
    client: Program<'_>,
    flags: &ClientFlags,
    address: &str,
) -> Vec<Finding> {
    const NAME: &str = "advertise-client-urls";
    let servers = client.machine.all.iter().filter_map(|it| it.service(ETCD));
    let mut advertised = servers.flat_map(|server| server.values(NAME).map(move |it| (server, it)));
    let found = advertised.find(|it| {
        it.1.replace("localhost", LOOPBACK)
            .ends_with(&format!("/{}", address.replace("localhost", LOOPBACK)))
    });
    let is_given = urls(client, flags).iter().any(|it| it.ends_with(address));
    let Some((server, text)) = found.filter(|_| !is_given) else { return Vec::new() };
    let Some(url) = Url::parse(text) else { return Vec::new() };

    if url.target(client.machine).is_some_and(|it| it.machine.index == server.machine.index) {
        let findings = explain_route(client, flags, text, url).into_iter();
        return findings.map(|it| Finding { fix: None, ..it }).collect();
    }
    let sentence = fill(
        "etcdctl took {0} from the member list, where `--advertise-client-urls` of {1} has put it. From {2}, that does not lead to this member",
        &[&code(text), &server.label(), &client.machine.name()],
    );
    let mut finding = Finding::new(&url.authority(), LinkState::Unreachable, sentence);
    server.blame_setting(&mut finding, NAME);

    // A member publishes its client URLs again at each start.
    let own = Url { host: &server.machine.address, ..url };
    finding.fix = server.set(NAME, &own.text()).filter(|_| server.value(NAME) == text);
    vec![finding.behind(&client.label(), LinkState::Fails)]
}

/// A URL that no client can dial.
fn explain_bad_url(client: Program<'_>, flags: &ClientFlags, text: &str) -> Option<Finding> {
    let authority = text.split_once("://").map_or(text, |it| it.1).split('/').next()?;
    let sentence = if authority.contains('@') {
        fill(
            "{0} has a user in it, but a client of etcd takes no credentials from a URL",
            &[&code(text)],
        )
    } else if text.contains(['"', '\'', ' ', ';', '$'])
        || text.ends_with(']')
        || text.starts_with('[') && !text.contains(']')
    {
        fill(
            "`{0}` is not an address. A list of endpoints has only commas, and no brackets, spaces or quotes of its own",
            &[&code(text)],
        )
    } else if !authority.is_empty() && !authority.contains(':') && flags.server == ETCD {
        fill("{0} has no port. etcd usually serves clients at port 2379", &[&code(text)])
    } else {
        return None;
    };
    let mut finding = Finding::new(&code(text), LinkState::Misconfigured, sentence);
    client.blame_setting(&mut finding, flags.urls);
    finding.notes.extend(explain_missing_user(client).map(|it| it.text));
    Some(finding)
}

/// etcd has authentication enabled, and the API server's certificate names no user with all rights.
pub(super) fn explain_missing_user(client: Program<'_>) -> Option<Finding> {
    let facts = client.machine.all.facts;
    (client.name == API_SERVER && why::access::is_auth_enabled(facts)).then_some(())?;
    let name = client.certificate_name("etcd-certfile").unwrap_or_default();
    why::access::roles_of(facts, name).is_empty().then_some(())?;
    let text = fill(
        "etcd has authentication enabled. The API server has no password, and its user is the common name of its certificate, `{0}`, which has no role in etcd",
        &[&code(name)],
    );
    let mut finding = Finding::new(ETCD, LinkState::Denied, text);
    client.show_setting(&mut finding, "etcd-certfile");
    let runs = client.machine.all.runs();
    let additions = runs.filter(|it| it.run.operands().first().is_some_and(|it| it == name));
    finding.notes.extend(additions.filter_map(crate::advice::describe_added_user).last());
    Some(finding)
}

/// Why none of a client's URLs works. Empty if nothing is wrong with one of them.
pub(crate) fn explain_routes(client: Program<'_>, flags: &ClientFlags) -> Vec<Finding> {
    let each = explain_each_route(client, flags);
    if each.iter().any(Vec::is_empty) { Vec::new() } else { each.concat() }
}

pub(crate) fn explain_each_route(client: Program<'_>, flags: &ClientFlags) -> Vec<Vec<Finding>> {
    let explain = |text: &str| {
        let findings = explain_bad_url(client, flags, text).map(|it| vec![it]).or_else(|| {
            let url = Url::parse(text)?;
            Some(client.machine.all.follow(|| explain_route(client, flags, text, url)))
        });
        let findings = findings.into_iter().flatten();
        findings.map(|it| it.behind(&client.label(), LinkState::Fails)).collect()
    };
    urls(client, flags).into_iter().map(explain).collect()
}

fn explain_route(
    client: Program<'_>,
    flags: &ClientFlags,
    text: &str,
    url: Url<'_>,
) -> Vec<Finding> {
    let route = Route { client, flags, text, url };
    let Some(target) = url.target(client.machine) else {
        let text = fill("No machine has the name or the address {0}", &[&code(url.host)]);
        return vec![route.wrong_url(text, None)];
    };
    if let Some(block) = explain_block(client, url, target) {
        return vec![block];
    }
    match (target.listener(), target.own_member()) {
        (Some(listener), _) => route.explain_listener(listener),
        (None, Some(member)) => peers::explain_quorum(client.machine.all, member),
        (None, None) => route.explain_no_listener(target),
    }
}

pub(super) fn explain_block(
    client: Program<'_>,
    url: Url<'_>,
    target: Target<'_>,
) -> Option<Finding> {
    let faults = target.blocks(client.machine);
    let text = fill("So {0} cannot connect to {1}", &[&client.label(), &url.authority()]);
    let finding = Finding::new(&url.authority(), LinkState::Unreachable, text);
    (!faults.is_empty()).then(|| Finding { faults, ..finding.with_fix(Some(Default::default())) })
}

/// Why a component of Kubernetes gets no connection to the API server that its kubeconfig names.
pub(crate) fn explain_unreachable(client: Program<'_>, endpoint: &str) -> Option<Finding> {
    let url = Url::parse(endpoint)?;
    let target = url.target(client.machine)?;
    let text = fill(
        "{0} connects to {1}, where no API server listens",
        &[&client.label(), &url.authority()],
    );
    let no_listener =
        Finding::new(&url.authority(), LinkState::Down, text).with_probe(Probe::SOCKETS);
    let finding = explain_block(client, url, target).or_else(|| match target.listener() {
        Some(listener) => super::expiry::explain_dates(listener.program, client.machine),
        None => Some(no_listener),
    });
    Some(finding?.behind(&client.label(), LinkState::Fails))
}

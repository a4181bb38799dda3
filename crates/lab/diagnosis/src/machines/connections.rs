//! Lists the machines' ports, and follows each client and each peer to the place where it ends now.

use timeline::facts::{Facts, FaultKind, MemberIndex, TypedLine};
use why_data::inspection::Execution;
use why_data::survey::{
    Audience, Certificate, Connections, Dialer, Host, Port, PortState, Route, RouteEnd,
};

use super::routes::{self, CLIENT_URLS, ClientFlags, Listener, METRICS_URLS, PEER_URLS, Url};
use super::tls::{self, End};
use super::{API_SERVER, ETCD, Machine, Machines, Program};

const ADVERTISED: [(&str, Audience); 2] = [
    ("advertise-client-urls", Audience::Clients),
    ("initial-advertise-peer-urls", Audience::Peers),
];
/// curl may mean any program. These are the ports at which it probably means etcd.
const USUAL_PORTS: std::ops::RangeInclusive<u16> = 2379..=2381;

/// A port, with the place of its [`Port`] and what is behind it.
struct Socket<'m> {
    at: (usize, usize),
    machine: Machine<'m>,
    server: Option<Program<'m>>,
    member: Option<MemberIndex>,
}

struct Survey<'m> {
    all: &'m Machines<'m>,
    out: Connections,
    sockets: Vec<Socket<'m>>,
}

/// The request is the user's last one, or else the last of `line`.
pub fn survey_connections(facts: &Facts, line: Option<&TypedLine>) -> Connections {
    let all = &Machines::inspect(facts);
    let mut survey = Survey { all, out: Connections::default(), sockets: Vec::new() };
    all.iter().for_each(|machine| survey.add_machine(machine));
    MemberIndex::of(&facts.members).for_each(|at| survey.add_member(at));

    survey.add_request(line);
    for client in all.iter().filter_map(|it| it.service(API_SERVER)) {
        survey.add_client(client, &routes::API_SERVER_FLAGS, Dialer::ApiServer);
    }
    all.running_members().for_each(|at| survey.add_peers(at));
    survey.out
}

/// Whether an API server is using the connection to its only etcd.
fn has_open_connection(client: Program<'_>) -> bool {
    let mut components = client.machine.kubernetes.components.iter();
    let own = components.find(|it| it.component.program() == client.name && client.is_running());
    own.and_then(|it| it.connection.as_ref())
        .is_some_and(|it| !it.is_broken && it.endpoints.len() == 1)
}

fn describe_listener(Listener { program, setting, url }: Listener<'_>) -> Port {
    let audience = match setting {
        CLIENT_URLS => Audience::Clients,
        PEER_URLS => Audience::Peers,
        METRICS_URLS => Audience::Metrics,
        _ => Audience::Kubernetes,
    };
    let is_secure = url.is_secure == Some(true);
    let end = End { program, flags: tls::server_flags(program, setting == PEER_URLS) };
    let has_ca = is_secure && end.demands_certificate();
    let certificate = program.file(end.flags.cert).and_then(tls::leaf).filter(|_| is_secure);
    let names =
        [Some(setting), certificate.and(Some(end.flags.cert)), has_ca.then_some(end.flags.ca)];
    Port {
        url: Url { host: if url.host.is_empty() { "0.0.0.0" } else { url.host }, ..url }.text(),
        audience,
        state: if program.is_running() { PortState::Listening } else { PortState::Stopped },
        is_secure,
        certificate: certificate.map(|it| Certificate {
            path: program.value(end.flags.cert).into(),
            hosts: it.hosts.clone(),
            end_date: it.end_date.clone(),
        }),
        client_ca: has_ca.then(|| program.value(end.flags.ca).into()),
        settings: names.into_iter().flatten().map(|it| program.survey(it)).collect(),
        ..Port::default()
    }
}

impl<'m> Survey<'m> {
    fn port(&mut self, (host, port): (usize, usize)) -> &mut Port {
        &mut self.out.hosts[host].ports[port]
    }

    /// `behind` has the position of the host, and of no port yet.
    fn add_port(&mut self, mut port: Port, mut behind: Socket<'m>) -> usize {
        let url = Url::parse(&port.url).filter(|it| !["0.0.0.0", "[::]"].contains(&it.host));
        port.is_loopback =
            url.and_then(|it| it.target(behind.machine)).is_some_and(|it| it.is_loopback);
        let ports = &mut self.out.hosts[behind.at.0].ports;
        behind.at.1 = ports.len();
        ports.push(port);
        self.sockets.push(behind);
        self.sockets.len() - 1
    }

    /// The best socket that gets a machine's connections to a URL, or would if it were open.
    fn find(&self, from: Machine<'_>, url: Url<'_>) -> Option<usize> {
        let target = url.target(from)?;
        let port =
            |at: &usize| &self.out.hosts[self.sockets[*at].at.0].ports[self.sockets[*at].at.1];
        let hears = |at: &usize| {
            Url::parse(&port(at).url)
                .is_some_and(|it| target.is_heard_by(self.sockets[*at].machine, &it))
        };
        (0..self.sockets.len()).filter(hears).min_by_key(|at| {
            (port(at).state != PortState::Listening, Some(port(at).is_secure) != url.is_secure)
        })
    }

    fn add_machine(&mut self, machine: Machine<'m>) {
        let at = (self.out.hosts.len(), 0);
        let address = machine.address.clone();
        self.out.hosts.push(Host { name: machine.name().into(), address, ..Host::default() });

        let running =
            machine.runs().filter(|it| it.is_running() && [ETCD, API_SERVER].contains(&it.name));
        let services = [ETCD, API_SERVER].into_iter().filter_map(|it| machine.service(it));
        let stopped = services.filter(|it| !it.is_running() && it.has_run());
        // A service that keeps failing runs for a moment at each attempt.
        let stopped = Vec::from_iter(stopped);
        let running = running.filter(|it| stopped.iter().all(|own| own.name != it.name));
        for server in Vec::from_iter(running.chain(stopped.clone())) {
            let behind = || Socket { at, machine, server: Some(server), member: server.member() };
            for listener in routes::listeners(server) {
                self.add_port(describe_listener(listener), behind());
            }
            for (name, audience) in ADVERTISED {
                for url in server.values(name).filter_map(Url::parse) {
                    let is_secure = url.is_secure == Some(true);
                    let port = Port { url: url.text(), audience, is_secure, ..Port::default() };
                    let found = self.find(machine, url).map(|it| self.sockets[it].at);
                    let found =
                        found.filter(|it| it.0 == at.0 && self.port(*it).is_secure == is_secure);
                    let place = found.unwrap_or_else(|| {
                        let added = self.add_port(port, behind());
                        self.sockets[added].at
                    });
                    self.port(place).is_advertised = true;
                    self.port(place).settings.push(server.survey(name));
                }
            }
        }
    }

    /// A member that the lab runs itself has no flags, and is drawn as a machine of its own.
    fn add_member(&mut self, at: MemberIndex) {
        let known = self.all.known(at);
        let state = self.all.state(at);
        let member = Some(known.name.clone());
        if self.all.member_program(at).is_some() {
            let host = &mut self.out.hosts[usize::from(known.machine)];
            host.member =
                if state.process.is_alive() { member } else { host.member.take().or(member) };
            return;
        }

        let machine = self.all.get(known.machine);
        let host = (self.out.hosts.len(), 0);
        self.out.hosts.push(Host { name: known.name.clone(), member, ..Host::default() });
        let client_url = format!("http://{}:{}", machine.own_address(), known.client_port);
        let peer_urls = known.peers.iter().filter(|it| it.id == state.id).flat_map(|it| &it.urls);
        let urls = peer_urls.map(|it| (it.clone(), Audience::Peers));
        for (url, audience) in [(client_url, Audience::Clients)].into_iter().chain(urls) {
            let state =
                if state.process.is_alive() { PortState::Listening } else { PortState::Stopped };
            let port = Port { url, audience, state, is_advertised: true, ..Port::default() };
            self.add_port(port, Socket { at: host, machine, server: None, member: Some(at) });
        }
    }

    fn add_request(&mut self, line: Option<&TypedLine>) -> Option<()> {
        let all = self.all;
        let requests = all.facts.runs.iter().filter(|it| !it.client.is_kubectl);
        let requests = requests.filter_map(|run| {
            let is_unconnected = run.code != Some(0) && crate::etcdctl::is_unconnected(all, run);
            let client = all.program_of(run).filter(|_| is_unconnected || !run.calls.is_empty())?;
            Some((client, routes::etcdctl_flags(client, run.client.uses_v2), !is_unconnected))
        });
        let is_for_etcd = |it: &Program<'_>| {
            let url = Url::parse(it.value("url"))
                .filter(|_| it.name == "curl" && it.run.ended_us.is_some());
            let server = url.and_then(|url| self.sockets[self.find(it.machine, url)?].server);
            server.map_or(url.is_some_and(|it| USUAL_PORTS.contains(&it.port.0)), |it| {
                it.name == ETCD
            })
        };
        let fetches = all.runs().filter(is_for_etcd);
        let fetches = fetches
            .map(|it| (it, routes::CURL_FLAGS, it.run.http_status != 0 || it.run.code == Some(0)));
        let typed = requests.chain(fetches).filter(|(it, ..)| {
            it.run.author.line().is_some_and(|own| line.is_none_or(|line| own == line))
        });
        let (client, flags, has_connected) = typed.max_by_key(|it| it.0.run.began_us)?;
        // Another attempt would read the files as they are now.
        let again = Execution { began_us: all.facts.now.time_us, ..client.run.clone() };
        self.add_client(Program { run: &again, ..client }, &flags, Dialer::User);

        // While nothing has changed, the request's own result outranks the checks.
        let is_later = |time_us| time_us > client.run.began_us;
        let mut faults = all.facts.faults.iter();
        let has_changed = all.iter().any(|it| it.changes.iter().any(|it| is_later(it.time_us)))
            || all
                .runs()
                .any(|it| it.name == ETCD && is_later(it.run.ended_us.unwrap_or(it.run.began_us)))
            || faults
                .any(|it| is_later(it.repair.as_ref().map_or(&it.state, |it| &it.state).time_us));
        match &mut self.out.routes[..] {
            [only] if !has_changed && has_connected != (only.end == RouteEnd::Connected) => {
                if !has_connected {
                    only.end = RouteEnd::Failed;
                } else if client.run.code == Some(0) && client.run.http_status < 400 {
                    only.end = RouteEnd::Connected;
                }
            }
            _ => {}
        }
        Some(())
    }

    fn add_client(&mut self, client: Program<'_>, flags: &ClientFlags, dialer: Dialer) {
        let urls =
            routes::urls(client, flags).into_iter().filter(|_| client.run.invocation.is_some());
        for url in urls.filter_map(Url::parse) {
            let url = Url { is_secure: Some(flags.uses_tls(client, url)), ..url };
            let end = End { program: client, flags: &flags.tls };
            let wanted = (client.name != "curl").then_some(Audience::Clients);
            let (to, end) = self.follow(self.all.get(client.machine.index), Some(end), url, wanted);
            let to = to.map(|it| self.sockets[it].at);
            let from = usize::from(client.machine.index);
            let is_link_up = end.is_about_certificate() && has_open_connection(client);
            self.out.routes.push(Route {
                program: client.name.into(),
                dialer,
                from,
                url: url.text(),
                to,
                end,
                is_link_up,
            });
        }
    }

    /// A member dials the URLs in its stored list, whatever the flags say by now.
    fn add_peers(&mut self, at: MemberIndex) {
        let all = self.all;
        let machine = all.get(all.known(at).machine);
        let own = self.sockets.iter().find(|it| it.member == Some(at));
        let from = own.map_or(usize::from(machine.index), |it| it.at.0);
        let client = all.member_program(at).map(|program| End { program, flags: &tls::PEER });
        let peers = all.known(at).peers.iter().filter(|it| it.id != all.state(at).id);
        for url in peers.filter_map(|it| Url::parse(it.urls.first()?)) {
            let (to, end) = self.follow(machine, client, url, Some(Audience::Peers));
            let other = to.and_then(|it| self.sockets[it].member);
            let is_link_up = end.is_about_certificate()
                && other.is_some_and(|it| !all.facts.now.broken.contains(&(at, it)));
            let end = match other.filter(|_| end == RouteEnd::Connected) {
                Some(other) if all.state(other).cluster_id != all.state(at).cluster_id => {
                    RouteEnd::OtherCluster
                }
                Some(other) if all.facts.now.broken.contains(&(at, other)) => RouteEnd::Failed,
                Some(other)
                    if machine.address.is_empty() && all.facts.now.cuts.contains(&(at, other)) =>
                {
                    RouteEnd::Partition
                }
                _ => end,
            };
            let to = to.map(|it| self.sockets[it].at);
            self.out.routes.push(Route {
                program: ETCD.into(),
                dialer: Dialer::Peer,
                from,
                url: url.text(),
                to,
                end,
                is_link_up,
            });
        }
    }

    /// The socket at which a connection ends, and how. A URL without a socket gets a closed one.
    fn follow(
        &mut self,
        from: Machine<'m>,
        client: Option<End<'_>>,
        url: Url<'_>,
        wanted: Option<Audience>,
    ) -> (Option<usize>, RouteEnd) {
        let Some(target) = url.target(from) else { return (None, RouteEnd::NoRoute) };
        let at = self.find(from, url).unwrap_or_else(|| {
            let audience = wanted.unwrap_or_default();
            let port = Port { url: url.text(), audience, ..Port::default() };
            let at = (usize::from(target.machine.index), 0);
            self.add_port(port, Socket { at, machine: target.machine, server: None, member: None })
        });
        let Socket { at: place, server, .. } = self.sockets[at];
        let Port { audience, state, is_secure, .. } = *self.port(place);

        let block = target.blocks(from).first().map(|it| &self.all.facts.faults[*it].kind);
        let end = match block {
            Some(FaultKind::Firewall { machine, .. }) => {
                RouteEnd::Firewall(self.all.get(*machine).name().into())
            }
            Some(_) => RouteEnd::Partition,
            None if state != PortState::Listening => RouteEnd::Refused,
            None if wanted.is_some_and(|it| it != audience) => RouteEnd::WrongPort,
            None if url.is_secure != Some(is_secure) => RouteEnd::WrongScheme,
            None => {
                let ends = client.zip(server).filter(|_| is_secure);
                let failure = ends.and_then(|(client, program)| {
                    let flags = tls::server_flags(program, audience == Audience::Peers);
                    tls::end_handshake(client, End { program, flags }, url.host)
                });
                failure.unwrap_or(RouteEnd::Connected)
            }
        };
        (Some(at), end)
    }
}

//! Explains why a member did not reach its peers during a start that has ended. The members need not be
//! running: this uses the faults that the world recorded then, and the settings of the last runs.

use std::collections::BTreeSet;

use timeline::facts::{Connection, Fault, FaultKind, MemberIndex};

use super::joins::initial_cluster;
use super::repair::quote;
use super::routes::{self, PEER_URLS, Url};
use super::{ETCD, Finding, Fix, Machine, Program, identity, peers};
use crate::{LinkState, Probe, code, fill, say};

/// The URLs of the other members, from the stored list or else from the flags.
fn peer_urls(server: Program<'_>) -> Vec<&str> {
    let facts = server.machine.all.facts;
    let member = server.member().map(usize::from).filter(|_| server.run.failure.is_none());
    let stored = member.into_iter().flat_map(|at| {
        let others =
            facts.members[at].peers.iter().filter(move |it| it.id != facts.now.members[at].id);
        others.filter_map(|it| it.urls.first().map(String::as_str))
    });
    let stored = Vec::from_iter(stored);
    let listed = initial_cluster(server).into_iter().filter(|it| it.name != server.value("name"));
    if stored.is_empty() { listed.map(|it| it.url).collect() } else { stored }
}

/// The servers at those URLs, on other machines.
pub(super) fn peer_servers(server: Program<'_>) -> Vec<Program<'_>> {
    let machines =
        peer_urls(server).into_iter().filter_map(|it| Url::parse(it)?.target(server.machine));
    let others = machines.map(|it| it.machine).filter(|it| it.index != server.machine.index);
    others.filter_map(|it| it.service(ETCD)).collect()
}

pub(super) fn explain_links(server: Program<'_>) -> Vec<Finding> {
    let mut findings =
        Vec::from_iter(peer_urls(server).into_iter().flat_map(|it| explain_link(server, it)));

    // The others may have given up too, and a member that starts alone only waits again.
    let stopped = peer_servers(server).into_iter().filter(|it| !it.is_running());
    let restarts = stopped.map(Program::restart).fold(server.restart(), Fix::and);
    if let Some(last) = findings.last_mut() {
        last.fix = last.fix.take().map(|it| it.and(restarts));
    }
    findings
}

fn explain_link(server: Program<'_>, text: &str) -> Vec<Finding> {
    let Some(url) = Url::parse(text) else { return Vec::new() };
    let unreachable = |text| Finding::new(&url.authority(), LinkState::Unreachable, text);
    let Some(target) = url.target(server.machine) else {
        let mut finding = unreachable(fill(
            "{0} looks for a member at {1}, but no machine has that name or address",
            &[&server.label(), &code(text)],
        ));
        server.blame_setting(&mut finding, "initial-cluster");
        return vec![finding];
    };

    // A rule on either machine breaks the link.
    let back = Url { host: &server.machine.address, ..url }.target(target.machine);
    let mut faults = target.blocks(server.machine);
    faults.extend(back.iter().flat_map(|it| it.blocks(target.machine)));
    if !faults.is_empty() {
        let text = fill(
            "So the peer port {0} is blocked between {1} and {2}",
            &[&url.port, &server.machine.name(), &target.machine.name()],
        );
        return vec![Finding { faults, ..unreachable(text).with_fix(Some(Fix::default())) }];
    }

    let other = target.machine.service(ETCD).filter(|it| it.run.invocation.is_some());
    let Some(other) = other.filter(|it| it.machine.index != server.machine.index) else {
        return Vec::new();
    };
    let own = server.value("initial-advertise-peer-urls");
    let deaf =
        [(server, other, text), (other, server, own)].into_iter().filter_map(explain_deafness);
    let mut findings = Vec::from_iter(deaf);
    if findings.is_empty() {
        findings = explain_handshakes(server, other);
    }
    if findings.is_empty() {
        findings.extend(explain_cluster_ids(server, other));
    }
    findings
}

/// Each of two servers has founded a cluster of its own. No repair is known: a member can join again
/// only where a cluster works.
fn explain_cluster_ids(server: Program<'_>, other: Program<'_>) -> Option<Finding> {
    let all = server.machine.all;
    let members = [server.member()?, other.member()?];
    let [own, theirs] = members.map(|at| all.state(at).cluster_id);
    (own != theirs && own != 0 && theirs != 0).then_some(())?;
    Some(identity::explain_mismatch(all, members[0], members[1])?.with_fix(None))
}

/// The firewalls and partitions between a running server and its peers.
pub(crate) fn explain_blocks(server: Program<'_>) -> Vec<Finding> {
    let findings = peer_urls(server).into_iter().flat_map(|it| explain_link(server, it));
    findings
        .filter(|it| it.chain[0].state == LinkState::Unreachable && !it.faults.is_empty())
        .collect()
}

/// A server's peer URL is its own, but it listens elsewhere.
pub(super) fn explain_deafness(
    (dialer, listener, text): (Program<'_>, Program<'_>, &str),
) -> Option<Finding> {
    let url = Url::parse(text).filter(|_| listener.value("initial-advertise-peer-urls") == text)?;
    let mut listens = listener.values(PEER_URLS).filter_map(Url::parse);
    (!listens.any(|it| routes::accepts(listener.machine, &it, &url))).then_some(())?;

    Some(blame_listener(&dialer.label(), listener, text, url))
}

/// `url` is the parsed `text`, at which `dialer` looks for the server.
pub(super) fn blame_listener(
    dialer: &str,
    server: Program<'_>,
    text: &str,
    url: Url<'_>,
) -> Finding {
    let sentence = fill(
        "{0} looks for a member at {1}, but {2} listens for its peers only at {3}",
        &[&dialer, &code(text), &server.label(), &code(server.value(PEER_URLS))],
    );
    let mut finding = Finding::new(&url.authority(), LinkState::Unreachable, sentence);
    server.blame_setting(&mut finding, PEER_URLS);
    finding.with_fix(server.set(PEER_URLS, &text.replace(url.host, &server.machine.address)))
}

/// The handshakes between two servers have failed during the first one's run.
fn explain_handshakes(server: Program<'_>, other: Program<'_>) -> Vec<Finding> {
    let Some((own, theirs)) = server.member().zip(other.member()) else { return Vec::new() };
    let end_us = server.run.ended_us.unwrap_or(u64::MAX);
    let error = server.machine.all.facts.faults.iter().rev().find_map(|fault| match &fault.kind {
        FaultKind::PeerTls { link, error }
            if *link == (own.min(theirs), own.max(theirs))
                && fault.overlaps(server.run.began_us, end_us) =>
        {
            Some(error)
        }
        _ => None,
    });
    let Some(error) = error else { return Vec::new() };

    let mut findings = peers::explain_peer_tls(server, theirs);
    if findings.is_empty() {
        let text = fill(
            "The TLS handshake between {0} and {1} failed: `{2}`",
            &[&server.label(), &other.label(), &code(error)],
        );
        findings.push(Finding::new(&other.label(), LinkState::Rejected, text));
    }
    findings.into_iter().map(|it| it.with_tls_error(error)).collect()
}

/// The faults that a working member only warns of in its log.
pub(crate) fn explain_warnings(server: Program<'_>) -> Vec<Finding> {
    let others = peer_servers(server);
    let members = Vec::from_iter(others.iter().chain([&server]).filter_map(|it| it.member()));
    let finding = |text, is_cause: &dyn Fn(&FaultKind) -> bool| {
        let faults = server.machine.all.faults(|it| it.repair.is_none() && is_cause(&it.kind));
        Finding { faults, ..Finding::new(&server.label(), LinkState::Works, text) }
    };

    let drifts = others.iter().filter_map(|other| {
        let mut machines = [server.machine, other.machine];
        machines.sort_by_key(|it| it.epoch_us);
        let [slow, fast] = machines;
        let drift_s = Some((fast.epoch_us - slow.epoch_us) / 1_000_000).filter(|it| *it > 1)?;
        let text = fill(
            "The clock of {0} is {1} s ahead of that of {2}. etcd warns of more than a second, so synchronise the clocks",
            &[&fast.name(), &drift_s, &slow.name()],
        );
        Some(finding(text, &|it| matches!(it, FaultKind::Clock { machine } if [slow.index, fast.index].contains(machine))).with_probe(Probe::CLOCKS))
    });
    let disks = finding(
        say(
            "Each write waits for the disks, so a slow one delays requests and heartbeats. etcd needs a faster disk",
        ),
        &|it| matches!(it, FaultKind::SlowDisk { member, .. } if members.contains(member)),
    );
    let heartbeat_us =
        server.value("heartbeat-interval").parse::<u64>().unwrap_or(100).saturating_mul(1000);
    let delays = finding(
        say(
            "The round trip between members is longer than `--heartbeat-interval`. Set that to about the round trip, and `--election-timeout` to ten times as much, on all members",
        ),
        &|it| matches!(it, FaultKind::Latency { link, latency_us } if members.contains(&link.0) && 2 * latency_us > heartbeat_us),
    );
    drifts.chain([disks, delays].into_iter().filter(|it| !it.faults.is_empty())).collect()
}

/// A member that has its quorum still logs each peer that it does not reach.
pub(crate) fn explain_absent_peers(server: Program<'_>, member: MemberIndex) -> Vec<Finding> {
    let all = server.machine.all;
    let known = all.known(member);
    let state = all.state(member);
    let others = known.peers.iter().filter(|it| it.id != state.id && state.leader != 0);
    let explain = |peer: &timeline::facts::Peer| {
        let mut findings = peers::explain_peer(all, member, peer);
        if let Some(last) = findings.last_mut() {
            last.notes.push(fill(
                "{0} works, but warns of the member {1} until that answers or is removed",
                &[&server.label(), &format!("{:x}", peer.id)],
            ));
        }
        findings
    };
    others.flat_map(explain).collect()
}

/// Why a server has logged `rejected connection` for its latest client, or for an API server.
pub(crate) fn explain_rejected_clients(server: Program<'_>) -> Vec<Finding> {
    let all = server.machine.all;
    let clients = all.runs().filter(|it| it.run.ended_us.is_none_or(|us| us > server.run.began_us));
    let failures = clients.filter(|it| it.run.code != Some(0)).filter_map(|client| {
        let flags = match client.name {
            "etcdctl" => &routes::ETCDCTL_FLAGS,
            "curl" => &routes::CURL_FLAGS,
            super::API_SERVER => &routes::API_SERVER_FLAGS,
            _ => return None,
        };
        routes::reached_server(client, flags).filter(|it| it.run == server.run)?;
        let mut findings = routes::explain_routes(client, flags);
        findings.retain(|it| it.state() == Some(LinkState::Rejected));
        (!findings.is_empty()).then_some((client, findings))
    });

    let Some((client, mut findings)) = failures.max_by_key(|(client, _)| client.run.began_us)
    else {
        return Vec::new();
    };
    let text = fill(
        "{0} works, but has rejected a connection from {1}",
        &[&server.label(), &client.label()],
    );
    findings.insert(0, Finding::new(&server.label(), LinkState::Works, text));
    findings
}

/// Lets the connections to running or configured servers through a machine's firewall, and no others.
pub(crate) fn open_ports(machine: Machine<'_>, fault: &Fault) -> Option<Fix> {
    let is_needed = |it: &&Connection| {
        let name = if it.port == routes::API_SERVER_PORT { super::API_SERVER } else { ETCD };
        machine.all.get(it.to).service(name).is_some()
            || machine.all.facts.members.iter().any(|own| own.machine == it.to && name == ETCD)
    };
    let blocked =
        Vec::from_iter(why::draft::blocked_ports(machine.all.facts, fault).filter(is_needed));
    let rules = machine.runs().filter(|it| {
        let has = |words: &[&str]| it.run.args.iter().any(|it| words.contains(&&**it));
        let is_blamed = it.run.author.line().is_some_and(|it| fault.inputs.contains(it));
        let is_narrow = has(&["--dport", "--dports", "--sport", "-s", "-d"]);
        it.name == "iptables"
            && it.run.code == Some(0)
            && is_blamed
            && is_narrow
            && has(&["-A", "-I"])
            && has(&["DROP", "REJECT"])
    });
    let delete = |rule: Program<'_>| {
        let [_, chain, rest @ ..] = &rule.run.args[..] else { return None };
        let rest = rest.iter().skip_while(|it| it.parse::<u32>().is_ok());
        Some(format!("iptables -D {chain} {}", Vec::from_iter(rest.map(|it| quote(it))).join(" ")))
    };
    let mut commands: BTreeSet<String> = rules.map(delete).collect::<Option<_>>()?;

    // Without a rule of its own to take back, the policy blocks, and each port needs a rule.
    if commands.is_empty() && blocked.iter().all(|it| it.to == machine.index) {
        let accept = |port| format!("iptables -I INPUT -p tcp --dport {port} -j ACCEPT");
        commands.extend(blocked.iter().map(|it| accept(it.port)));
    }
    Some(commands.into_iter().map(|it| Fix::on(machine, it)).reduce(Fix::and)?.and(Fix::wait()))
}

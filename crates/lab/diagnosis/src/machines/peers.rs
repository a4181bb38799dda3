//! Explains why members do not work together: one is down, is not where the others look for it,
//! or fails their TLS checks.

use timeline::facts::{FaultKind, Member, MemberIndex, Peer};
use why::model::{Model, SLOW_DISK_US};
use why_data::inspection::FailureKind;

use super::data::{self, Origin};
use super::finding::Command;
use super::identity::explain_mismatch;
use super::joins::{initial_cluster, is_loopback, own_entry};
use super::repair::quote;
use super::routes::{PEER_URLS, Target, Url};
use super::starts;
use super::tls::{self, End};
use super::{ETCD, Finding, Fix, Machine, Machines, Program, services};
use crate::{LinkState, Probe, ProcessState, code, fill, say};

/// The running member at a peer URL, as a server's machine resolves it.
pub(super) fn member_at(server: Program<'_>, url: &str) -> Option<MemberIndex> {
    let all = server.machine.all;
    let target = Url::parse(url)?.target(server.machine)?;
    let listener =
        target.listener().filter(|it| it.setting == PEER_URLS).and_then(|it| it.program.member());
    // The lab's own members have no process.
    let mut peers = all.running_members().flat_map(|at| &all.known(at).peers);
    listener.or_else(|| {
        peers
            .find(|it| it.urls.iter().any(|it| it == url) && server.machine.address.is_empty())?
            .listener
    })
}

/// A running member of the cluster that a server's `--initial-cluster` points to, preferably one with
/// a leader.
pub(super) fn cluster_of(server: Program<'_>) -> Option<MemberIndex> {
    let all = server.machine.all;
    let own = server.member().filter(|_| server.is_running()).map(|at| all.state(at).cluster_id);
    let others = initial_cluster(server).into_iter().filter_map(|it| member_at(server, it.url));
    let expecting = all
        .running_members()
        .filter(|at| own_entry(server, all.known(*at)).is_some() && server.is_running());
    let others = others
        .chain(expecting)
        .filter(|at| Some(*at) != server.member() && Some(all.state(*at).cluster_id) != own);
    others.max_by_key(|at| (all.state(*at).leader != 0, all.known(*at).peers.len()))
}

/// The etcdctl that comes with etcd 3.3 uses the v2 API by default.
pub(super) fn api_choice(server: Program<'_>) -> &'static str {
    if server.value("version").starts_with("3.3") { "ETCDCTL_API=3 " } else { "" }
}

/// An `etcdctl member` command for a member, with the certificates that it accepts.
pub(super) fn ask_cluster(all: &Machines<'_>, at: MemberIndex, command: &str) -> Option<Fix> {
    let change = Command { member_change: Some(command.into()), ..Command::default() };
    let Some(server) = all.member_program(at) else {
        return Some(Fix::of(Command { text: format!("etcdctl {command}"), ..change }));
    };
    let url = server.values("advertise-client-urls").next()?;
    let mut line = format!("{}ETCDCTL_ENDPOINTS={}", api_choice(server), quote(url));
    if url.starts_with("https") {
        let is_for_clients = |name| {
            server.file(name).is_some_and(|it| it.certificates.iter().any(|it| it.is_for_clients))
        };
        let prefix = if is_for_clients("cert-file") { "" } else { "peer-" };
        let [cert, key] = ["cert-file", "key-file"].map(|it| format!("{prefix}{it}"));
        for (variable, name) in [("CACERT", "trusted-ca-file"), ("CERT", &cert), ("KEY", &key)] {
            let path = Some(server.value(name)).filter(|it| !it.is_empty())?;
            line += &format!(" ETCDCTL_{variable}={}", quote(path));
        }
    }
    let text = format!("{line} etcdctl {command}");
    Some(Fix::of(Command { machine: Some(server.machine.index), text, ..change }))
}

pub(super) fn blame_addition(all: &Machines<'_>, peer: &Peer, finding: &mut Finding) {
    let addition = all.addition(peer.id);
    if let Some((addition, line)) = addition.and_then(|it| Some((it, it.line()?))) {
        let text = fill("You added a member with the peer URL {0}", &[&code(&peer.urls.join(","))]);
        finding.blame_input(addition.state.time_us, line, text);
    }
}

/// Why a running member cannot serve requests that need a quorum. Empty if it can.
pub(crate) fn explain_quorum(all: &Machines<'_>, at: MemberIndex) -> Vec<Finding> {
    let known = all.known(at);
    let state = all.state(at);
    let model = Model::at_present(all.facts, at, SLOW_DISK_US);
    let blamed = model.blame(&|it| !it.can_serve(at));
    if blamed.is_none() && state.leader != 0 {
        return Vec::new();
    }

    let mut findings =
        if state.process == ProcessState::Running { explain_peers(all, at) } else { Vec::new() };

    // The model knows only the faults of the world. Where those explain nothing, the findings give
    // the count.
    let actual = model.actual();
    let voters = known.peers.iter().filter(|it| !it.is_learner);
    let supporters = if findings.is_empty() || blamed.is_some() {
        actual.supporters(at).max(usize::from(state.process == ProcessState::Running))
    } else {
        voters
            .clone()
            .filter(|it| it.id == state.id || explain_peer(all, at, it).is_empty())
            .count()
    };
    let voters = voters.count();
    let text = match state.process {
        ProcessState::Paused => {
            fill("So {0} accepted the connection, but never read the request", &[&known.name])
        }
        process if !process.is_alive() => fill("So {0} is not running", &[&known.name]),
        _ if supporters <= voters / 2 => fill(
            "So {0} had only {1} of the {2} voters on its side, and a quorum needs {3}",
            &[&known.name, &supporters, &voters, &(voters / 2 + 1)],
        ),
        _ if blamed.as_ref().is_some_and(|it| !it.is_empty()) => {
            fill("So {0} cannot reach a leader that has a quorum", &[&known.name])
        }
        _ => return findings,
    };

    let mut last =
        Finding::new(&known.name, LinkState::NoQuorum, text).with_fix(Some(Fix::default()));
    last.faults = all.faults(|it| blamed.iter().flatten().any(|own| std::ptr::eq(*own, it)));
    findings = findings.into_iter().map(|it| it.behind(&known.name, LinkState::NoQuorum)).collect();
    findings.push(last);
    findings
}

/// What is wrong with the other voters in a member's list.
pub(crate) fn explain_peers(all: &Machines<'_>, at: MemberIndex) -> Vec<Finding> {
    let known = all.known(at);
    let state = all.state(at);
    let others = known.peers.iter().filter(|it| it.id != state.id && !it.is_learner);
    let ignored = all.member_program(at).and_then(|server| explain_ignored_list(server, known));
    let mut findings = Vec::from_iter(
        ignored.into_iter().chain(others.flat_map(|peer| explain_peer(all, at, peer))),
    );

    // A mistake that is in the others' settings is often in its own too.
    let server = all.member_program(at).filter(|it| it.is_running() && !findings.is_empty());
    findings.extend(server.and_then(|it| {
        let other = *super::links::peer_servers(it).first()?;
        super::links::explain_deafness((other, it, it.value("initial-advertise-peer-urls")))
    }));
    findings
}

/// `--initial-cluster` has been given a member that the stored list does not have.
fn explain_ignored_list(server: Program<'_>, known: &Member) -> Option<Finding> {
    let Origin { first, restore: None } = data::origin(server) else { return None };
    // Another scheme breaks the link through the listener, which has its own finding.
    let authority = |url: &str| Url::parse(url).map(|it| it.authority());
    let is_new = |url: &str| {
        !first.value("initial-cluster").contains(url)
            && known.peers.iter().flat_map(|it| &it.urls).all(|it| authority(it) != authority(url))
    };
    let url = initial_cluster(server).into_iter().find(|it| is_new(it.url))?.url;
    let text = fill(
        "`--initial-cluster` of {0} now has {1}, but etcd ignores it and uses the member list in its old data in `{2}`",
        &[&server.label(), &code(url), &code(server.value("data-dir"))],
    );
    let mut finding = Finding::new(&known.name, LinkState::Outdated, text);
    finding.blame_start(first);
    server.show_setting(&mut finding, "initial-cluster");
    finding.notes.push(match server.cluster_id() {
        None => say("That cluster never had a quorum, and so has no keys. Stop all members, empty their data directories, and start them again"),
        Some(_) => say("The list changes only with `etcdctl member add`, `update` and `remove`, which need a quorum at the old addresses. Without one, start a member with `--force-new-cluster`, or restore a snapshot"),
    });
    Some(finding)
}

/// Why a server is not running, and what else would keep it from working.
pub(crate) fn explain_down_with_peers(server: Program<'_>) -> Vec<Finding> {
    let mut findings = services::explain_down(server);
    if !findings.iter().any(|it| it.has_link(&[LinkState::Unreachable, LinkState::Rejected])) {
        // A member that joins is about to leave its earlier peers behind.
        let is_joining = server.has_failed_with(FailureKind::Bootstrap)
            && server.value("initial-cluster-state") == "existing"
            && cluster_of(server).is_some();
        findings.extend(if is_joining { Vec::new() } else { explain_stopped_peers(server) });
    }
    findings
}

/// The servers of the other machines in `--initial-cluster`.
fn listed_servers(server: Program<'_>) -> Vec<Option<Program<'_>>> {
    let urls =
        server.intended_value("initial-cluster").split(',').filter_map(|it| it.split_once('='));
    let machines = urls.filter_map(|it| Some(Url::parse(it.1)?.target(server.machine)?.machine));
    machines.filter(|it| it.index != server.machine.index).map(|it| it.service(ETCD)).collect()
}

pub(super) fn describe_deleted_node(machine: Machine<'_>) -> Option<crate::Sentence> {
    let is_deletion = |it: Program<'_>| {
        (it.name, it.run.verb(), it.run.code) == ("kubectl", "delete", Some(0))
            && it.run.operands().first().is_some_and(|it| it.starts_with("no"))
            && it.run.operands().iter().any(|it| it.rsplit('/').next() == Some(machine.name()))
    };
    machine.all.runs().any(is_deletion).then(|| {
        fill(
            "`kubectl delete node` does not remove the node's etcd member, so {0} is still a voter",
            &[&machine.name()],
        )
    })
}

pub(crate) fn describe_lost_quorum() -> crate::Sentence {
    say(
        "A change of the members needs a quorum too. If that is lost for good, start one member with `--force-new-cluster`, or restore a snapshot",
    )
}

/// `--force-new-cluster` has stayed among a running server's settings.
pub(crate) fn describe_forced_start(server: Program<'_>) -> Option<Finding> {
    let is_forced =
        |it: Program<'_>| it.value("force-new-cluster") == "true" && it.run.served_as.is_some();
    (is_forced(server) && server.earlier().any(is_forced)).then_some(())?;
    let text = fill(
        "{0} still has `--force-new-cluster`, so each of its starts removes all other members. Take the flag out after the first start",
        &[&server.label()],
    );
    let mut finding = Finding::new(&server.label(), LinkState::Misconfigured, text);
    server.blame_setting(&mut finding, "force-new-cluster");
    Some(finding)
}

/// The stopped members without which a stopped server would not work either.
fn explain_stopped_peers(server: Program<'_>) -> Vec<Finding> {
    let all = server.machine.all;
    if server.name == super::API_SERVER {
        let own = server.machine.service(ETCD).filter(|it| !it.is_running() && it.has_run());
        return own.map(services::explain_down).unwrap_or_default();
    }

    let others =
        all.iter().filter(|it| it.index != server.machine.index).filter_map(|it| it.service(ETCD));
    let mover = |it: Program<'_>| Some(it.machine.removal(&it.manifest_path())?.author.clone());
    let is_peer = |it: &Program<'_>| {
        let is_listed = || {
            listed_servers(server).iter().flatten().any(|own| own.machine.index == it.machine.index)
        };
        it.cluster_id() == server.cluster_id()
            && (it.cluster_id().is_some() || it.has_run() && is_listed())
            || mover(*it).is_some_and(|it| Some(it) == mover(server))
    };
    let others = others.filter(|it| server.name == ETCD && is_peer(it));
    let (running, stopped): (Vec<_>, Vec<_>) = others.partition(|it| it.is_running());

    // A running member knows better who still belongs to the cluster.
    if stopped.len() > running.len()
        && !running.iter().any(|it| it.has_leader())
        && !server.is_forced()
    {
        stopped.into_iter().flat_map(services::explain_down).collect()
    } else {
        Vec::new()
    }
}

/// Why the members that were added have not joined.
pub(crate) fn explain_unjoined(all: &Machines<'_>) -> Vec<Finding> {
    let leader = why::election::current_leader(all.facts);
    let unjoined = |at| {
        let peers = all.known(at).peers.iter().filter(|it| !it.has_joined);
        peers.flat_map(move |it| explain_peer(all, at, it))
    };
    leader.into_iter().flat_map(unjoined).collect()
}

/// Why the cluster does not reach a server that has started to join it.
pub(crate) fn explain_unreached(server: Program<'_>) -> Vec<Finding> {
    let all = server.machine.all;
    let waiting = all.running_members().filter(|at| Some(*at) != server.member()).find_map(|at| {
        let is_here = |peer: &&Peer| {
            let url = peer.urls.first().and_then(|it| Url::parse(it));
            let target = url.and_then(|it| it.target(server.machine));
            !peer.has_joined && target.is_some_and(|it| it.machine.index == server.machine.index)
        };
        Some((at, all.known(at).peers.iter().find(is_here)?))
    });
    waiting.map(|(at, peer)| explain_peer(all, at, peer)).unwrap_or_default()
}

pub(crate) fn describe_releases(all: &Machines<'_>) -> crate::Sentence {
    let servers = all.running_members().filter_map(|at| all.member_program(at));
    let releases = Vec::from_iter(
        servers.map(|it| format!("{} on {}", it.value("version"), it.machine.name())),
    );
    if releases.is_empty() {
        say("A cluster can go back by one minor release")
    } else {
        fill(
            "A cluster can go back by one minor release from that of its oldest member. The members run {0}",
            &[&releases.join(", ")],
        )
    }
}

/// Why a member does not reach one entry of its list.
pub(crate) fn explain_peer(all: &Machines<'_>, at: MemberIndex, peer: &Peer) -> Vec<Finding> {
    let known = all.known(at);
    let state = all.state(at);
    let from = all.get(known.machine);
    let Some(url) = peer.urls.first().and_then(|it| Url::parse(it)) else { return Vec::new() };

    // A member listens there, so only its cluster ID or the handshake can be wrong.
    if let Some(other) = peer.listener.filter(|it| *it != at) {
        if all.state(other).cluster_id != state.cluster_id {
            return Vec::from_iter(explain_mismatch(all, at, other));
        }
        let own = all.member_program(at).filter(|_| all.facts.now.broken.contains(&(at, other)));
        return own.map(|own| explain_peer_tls(own, other)).unwrap_or_default();
    }

    let entry = Entry { all, at, peer, url };
    if peer.listener == Some(at) && peer.id != state.id && !is_loopback(&peer.urls[0]) {
        return vec![entry.explain_double()];
    }
    let Some(Target { machine, .. }) = url.target(from) else {
        return vec![entry.wrong_url(fill(
            "{0} looks for a member at {1}, but no machine has that name or address",
            &[&known.name, &code(&peer.urls[0])],
        ))];
    };

    // Without a network, all members share one machine, and its service need not be this peer.
    let has_network = !from.address.is_empty();
    match machine.service(ETCD).filter(|_| has_network || !peer.has_joined) {
        Some(server) if !server.is_running() => entry.explain_stopped(server),
        _ if !has_network => Vec::new(),
        Some(server) if server.member().is_none() => Vec::from_iter(starts::explain_lock(server)),
        Some(server) => vec![entry.explain_other_address(server)],
        None if machine.executions.is_empty() && machine.files.is_empty() => Vec::new(),
        None => vec![entry.explain_absent(machine)],
    }
}

/// An entry in the list of the member `at`, at whose URL nothing listens.
struct Entry<'m> {
    all: &'m Machines<'m>,
    at: MemberIndex,
    peer: &'m Peer,
    url: Url<'m>,
}

impl Entry<'_> {
    fn has_leader(&self) -> bool {
        self.all.state(self.at).leader != 0
    }

    fn describe_removal(&self) -> crate::Sentence {
        let id = format!("{:x}", self.peer.id);
        let text = fill("It counts as a member until `etcdctl member remove {0}`", &[&id]);
        if self.has_leader() { text } else { describe_lost_quorum() }
    }

    /// The list is wrong, through `member add` or else through the first `--initial-cluster`.
    fn wrong_url(&self, text: crate::Sentence) -> Finding {
        let mut finding = Finding::new(&self.url.authority(), LinkState::Unreachable, text);
        blame_addition(self.all, self.peer, &mut finding);
        if !finding.causes.is_empty() && !self.peer.has_joined {
            finding.notes.push(self.describe_removal());
        }
        if self.url.port == super::routes::CLIENT_PORT {
            finding.notes.push(say("2379 is the usual port for clients, and 2380 that for peers"));
        }

        if let Some(own) = self.all.member_program(self.at)
            && finding.causes.is_empty()
            && own.value("initial-cluster").contains(&*self.peer.urls[0])
        {
            own.blame_setting(&mut finding, "initial-cluster");
            finding.notes.push(say("`--initial-cluster` counts only at a member's first start. After that, the list is in its data directory"));
        }
        finding.with_probe(Probe::PEERS)
    }

    /// The entry has the URL of the member itself, under another ID.
    fn explain_double(&self) -> Finding {
        let Entry { all, at, peer, url } = *self;
        let name = &all.known(at).name;
        let is_twin = |it: &MemberIndex| *it != at && all.state(*it).id == all.state(at).id;
        let text = match all.running_members().find(is_twin) {
            Some(twin) => fill(
                "{0} has the member ID of {1}, because the ID is a part of the data directory. Do not copy that between members: remove this one, add it again, and start it empty",
                &[name, &all.known(twin).name],
            ),
            None => fill(
                "The list of {0} has a second member, {1}, at its own URL {2}. That one can never answer",
                &[name, &format!("{:x}", peer.id), &code(&peer.urls[0])],
            ),
        };
        let mut finding = Finding::new(&url.authority(), LinkState::Misconfigured, text);
        blame_addition(all, peer, &mut finding);
        finding
    }

    fn explain_stopped(&self, server: Program<'_>) -> Vec<Finding> {
        let mut findings = services::explain_down(server);
        let is_lost = !self.has_leader()
            && self.peer.has_joined
            && findings.iter().any(|it| it.fix.is_none());
        if let Some(last) = findings.last_mut() {
            last.notes.extend(describe_deleted_node(server.machine));
            last.notes.extend(is_lost.then(describe_lost_quorum));
        }
        findings
    }

    fn explain_other_address(&self, server: Program<'_>) -> Finding {
        let Entry { all, at, peer, url } = *self;
        let known = all.known(at);
        let listed = &peer.urls[0];
        let deafness = super::links::blame_listener(&known.name, server, listed, url);

        // If the server itself advertises the listed URL, its listener is wrong, and not the list.
        let is_advertised = server.values("initial-advertise-peer-urls").any(|it| it == listed);
        if is_advertised && server.machine.index != known.machine {
            return deafness;
        }

        let advertised = quote(server.value("initial-advertise-peer-urls"));
        let update = format!("member update {:x} --peer-urls={advertised}", peer.id);
        let is_listed_member = server.member().is_some_and(|it| all.state(it).id == peer.id);
        let fix = ask_cluster(all, at, &update).filter(|_| is_listed_member);
        self.wrong_url(deafness.text).with_fix(fix)
    }

    /// Nothing on the machine would start an etcd.
    fn explain_absent(&self, machine: Machine<'_>) -> Finding {
        let Entry { all, at, peer, url } = *self;
        let text = fill(
            "{0} looks for a member at {1}, but {2} has neither a unit nor a manifest for etcd",
            &[&all.known(at).name, &code(&peer.urls[0]), &machine.name()],
        );
        let mut finding = Finding::new(&url.authority(), LinkState::Down, text);
        let is_loss = |kind: &FaultKind| {
            let FaultKind::Down { member: lost, .. } = *kind else { return false };
            all.known(lost).has_lost_machine && all.state(lost).id == peer.id
        };
        finding.faults.extend(all.facts.faults.iter().rposition(|it| is_loss(&it.kind)));

        if !peer.has_joined {
            blame_addition(all, peer, &mut finding);
            finding.notes.extend((!peer.is_learner).then(|| say("It counts for the quorum from `member add` on, and helps only once it has been started there")));
        }
        finding.notes.extend(describe_deleted_node(machine));
        finding.with_note(self.describe_removal())
    }
}

/// The faults of a member's handshakes with its peers. A link that works in one direction hides them,
/// except from the log.
pub(crate) fn explain_certificates(server: Program<'_>) -> Vec<Finding> {
    let others = super::links::peer_servers(server).into_iter().filter(|it| it.is_running());
    others.filter_map(Program::member).flat_map(|it| explain_peer_tls(server, it)).collect()
}

/// The faults of the handshakes between a server and a member, in both directions.
pub(crate) fn explain_peer_tls(server: Program<'_>, other: MemberIndex) -> Vec<Finding> {
    let all = server.machine.all;
    let Some(other) = all.member_program(other) else { return Vec::new() };
    let mut findings: Vec<Finding> = Vec::new();
    for (dialer, listener) in [(server, other), (other, server)] {
        let mut urls = listener.values("initial-advertise-peer-urls").filter_map(Url::parse);
        let listens_securely = listener.values(PEER_URLS).any(|it| it.starts_with("https"));
        let [client, server] = [dialer, listener].map(|program| End { program, flags: &tls::PEER });

        // The URL in the member list counts, whatever the flags say by now.
        let list = dialer.member().map(|at| all.known(at));
        let is_listener = |peer: &&Peer| {
            listener
                .member()
                .is_some_and(|at| peer.id == all.state(at).id || peer.listener == Some(at))
        };
        let listed = list.into_iter().flat_map(|it| &it.peers).filter(is_listener);
        let listed = listed.chain(list.and_then(|it| own_entry(listener, it)));
        let Some(url) = listed.filter_map(|it| Url::parse(it.urls.first()?)).next().or(urls.next())
        else {
            continue;
        };

        if url.is_secure != Some(listens_securely) {
            let scheme = if listens_securely { "http" } else { "https" };
            let text = fill(
                "The member list has the peer URL {0}://{1}, but {2} listens at {3}",
                &[&scheme, &url.authority(), &listener.label(), &code(listener.value(PEER_URLS))],
            );
            let mut finding = Finding::new(&url.authority(), LinkState::Rejected, text);
            listener.blame_setting(&mut finding, PEER_URLS);
            finding.notes.push(say("A peer URL changes with `etcdctl member update`, one member at a time, and not with the flags"));
            findings.push(finding.with_fix(listener.revert(PEER_URLS)));
        } else if listens_securely {
            findings.extend(tls::explain_key_pairs(listener));
            findings.extend(tls::explain_handshake(client, server, url.host, &|_| None));
            let flagged = listener.value("initial-advertise-peer-urls");
            if let Some(last) = findings.last_mut().filter(|_| !flagged.contains(&url.authority()))
            {
                last.notes.push(say("The members dial the peer URLs in their stored list, because the `--initial-` flags count only at the first start. A peer URL changes with `etcdctl member update`"));
            }
        }
    }
    findings
}

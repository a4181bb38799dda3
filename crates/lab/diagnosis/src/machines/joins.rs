//! Explains why etcd neither founds nor joins a cluster, and makes it join again.

use timeline::facts::{Member, MemberIndex, Peer};

use super::peers::{self, ask_cluster};
use super::program::{Starter, flag};
use super::repair::quote;
use super::routes::{self, Url};
use super::services::down;
use super::{ETCD, Finding, Fix, Program};
use crate::{Cause, Probe, code, fill, say};

/// An entry of `--initial-cluster`.
#[derive(Clone, Copy)]
pub(super) struct Listed<'m> {
    pub(super) name: &'m str,
    pub(super) url: &'m str,
}

pub(super) fn initial_cluster(server: Program<'_>) -> Vec<Listed<'_>> {
    let pairs = server.values("initial-cluster").filter_map(|it| it.split_once('='));
    pairs.map(|(name, url)| Listed { name, url }).collect()
}

pub(super) fn is_loopback(url: &str) -> bool {
    url.contains("//localhost:") || url.contains("//127.")
}

/// The entry that a cluster has for a server's peer URL.
pub(super) fn own_entry<'m>(server: Program<'_>, cluster: &'m Member) -> Option<&'m Peer> {
    let own = Vec::from_iter(server.values("initial-advertise-peer-urls"));
    let resolve = |url: &str| {
        Url::parse(url)
            .map(|it| (it.is_secure, it.target(server.machine).map(|it| it.machine.index), it.port))
    };
    // A loopback URL in another machine's list is that machine's own.
    let is_foreign = |url: &str| is_loopback(url) && cluster.machine != server.machine.index;
    let is_own =
        |url: &String| !is_foreign(url) && own.iter().any(|own| resolve(own) == resolve(url));
    cluster.peers.iter().find(|peer| peer.urls.iter().any(is_own))
}

/// Makes a server a new member of a running cluster, in place of the one that it was.
pub(super) fn rejoin(server: Program<'_>, member: MemberIndex) -> Option<Fix> {
    let machine = server.machine;
    let cluster = machine.all.known(member);
    let name = server.value("name");
    let url = server.value("initial-advertise-peer-urls");
    let entry = own_entry(server, cluster)
        .or(cluster.peers.iter().find(|it| it.name == name || !it.has_joined));
    let others = Vec::from_iter(cluster.peers.iter().filter(|it| Some(*it) != entry));

    // A forced start of another member would remove it again, and a change needs a leader.
    let all = machine.all;
    let is_forced =
        all.running_members().filter_map(|at| all.member_program(at)).any(Program::is_forced);
    let is_added = entry.is_some_and(|it| !it.has_joined && own_entry(server, cluster).is_some());
    (!is_forced && (is_added || all.state(member).leader != 0)).then_some(())?;

    // A running etcd would start again by itself, with its old data, in the middle of the change.

    let data = format!("{}/member", server.data_dir()?);
    let has_data =
        machine.file(&format!("{data}/wal")).is_some() || server.had_data()? || server.is_running();
    let path = server.manifest_path();
    let parked = machine.unused_path("/root/etcd.yaml");

    let mut fix = match server.starter {
        Starter::Unit(unit) => Fix::on(machine, format!("systemctl stop {}", unit.name)),
        Starter::Kubelet => {
            machine.move_file(&path, &parked).and(Fix::at_console("sleep 10".into()))
        }
        Starter::Shell if server.is_running() => return None,
        Starter::Shell => Fix::default(),
    };

    // Raft trusts a member to remember its log and its votes. One that does not needs a new ID.
    if !is_added {
        if let Some(entry) = entry {
            fix = fix.and(ask_cluster(all, member, &format!("member remove {:x}", entry.id))?);
        }
        // etcd adds a member only once the others have been connected for five seconds.
        fix = fix.and(Fix::at_console("sleep 6".into()));
        let add = format!("member add {} --peer-urls={}", quote(name), quote(url));
        fix = fix.and(ask_cluster(all, member, &add)?);
    }

    if has_data {
        fix = fix.and(machine.move_file(&data, &machine.unused_path(&format!("{data}.old"))));
    }

    // A joining member checks its `--initial-cluster` against the list that it fetches.
    let pairs =
        others.iter().flat_map(|peer| peer.urls.iter().map(|url| format!("{}={url}", peer.name)));
    let mut wanted = Vec::from_iter(pairs.chain([format!("{name}={url}")]));
    wanted.sort();
    let mut given = Vec::from_iter(server.values("initial-cluster"));
    given.sort_unstable();
    let mut edits = server.restart_after_edit();
    if wanted != given {
        edits = edits.and(server.set("initial-cluster", &wanted.join(","))?);
    }
    if server.value("initial-cluster-state") != "existing" {
        edits = edits.and(server.set("initial-cluster-state", "existing")?);
    }
    if matches!(server.starter, Starter::Kubelet) {
        edits.commands.iter_mut().for_each(|it| it.text = it.text.replace(&path, &parked));
        edits = edits.and(machine.move_file(&parked, &path));
    }
    Some(fix.and(edits))
}

/// etcd had no data, and its flags fit neither each other nor the cluster.
pub(super) fn explain_bootstrap(server: Program<'_>) -> Vec<Finding> {
    let all = server.machine.all;
    if let Some(finding) = explain_own_entry(server) {
        return vec![finding];
    }

    // A joining member first fetches the member list from one of the others.
    let joins = server.value("initial-cluster-state") == "existing";
    if joins && let findings @ [_, ..] = &explain_unanswered_links(server)[..] {
        return findings.to_vec();
    }
    let Some(member) = peers::cluster_of(server) else {
        return if joins { explain_no_answer(server) } else { Vec::new() };
    };
    let cluster = &all.facts.members[member];
    let entry = own_entry(server, cluster);
    let name = server.value("name");
    let url = server.value("initial-advertise-peer-urls");
    if joins && let findings @ [_, ..] = &peers::explain_peer_tls(server, member)[..] {
        return findings.to_vec();
    }

    // It has got that list, and its own flags do not fit it.
    let mut finding = match entry {
        Some(entry) if entry.has_joined && (!joins || server.last_working().is_some()) => {
            let text = fill(
                "The cluster already has a member at {0}, but etcd on {1} found no data in `{2}`. A member without its data must be removed, added again, and started with `--initial-cluster-state existing`",
                &[&code(url), &server.machine.name(), &code(server.value("data-dir"))],
            );
            let mut finding = down(server, text);
            if let Some(fix) = super::data::blame_missing_data(server, &mut finding) {
                return vec![finding.with_fix(Some(fix))];
            }
            server.show_setting(&mut finding, "initial-cluster-state");
            finding
        }
        _ if !joins => return Vec::new(),
        None => {
            let added = cluster.peers.iter().find(|it| !it.has_joined);
            let text = match added {
                Some(added) => fill(
                    "The cluster expects its new member at {0}, but `--initial-advertise-peer-urls` of {1} is {2}. They must be the same",
                    &[&code(&added.urls.join(",")), &server.label(), &code(url)],
                ),
                None => fill(
                    "The cluster has no member with the peer URL {0}. `etcdctl member add` must come first, with that URL",
                    &[&code(url)],
                ),
            };
            let mut finding = down(server, text);
            added.into_iter().for_each(|it| peers::blame_addition(all, it, &mut finding));
            server.show_setting(&mut finding, "initial-advertise-peer-urls");
            finding
        }
        Some(entry) => {
            let pairs = cluster.peers.iter().flat_map(|peer| {
                peer.urls
                    .iter()
                    .map(move |url| (if peer == entry { name } else { &peer.name }, url))
            });
            let mut wanted = Vec::from_iter(pairs);
            wanted.sort();
            let given = initial_cluster(server);
            if given.len() == wanted.len()
                && wanted.iter().all(|(_, url)| given.iter().any(|own| own.url == *url))
            {
                return Vec::new();
            }
            let list =
                Vec::from_iter(wanted.iter().map(|(name, url)| format!("{name}={url}"))).join(",");
            let text = fill(
                "`--initial-cluster` of a joining member must list exactly the cluster's members, which are `{0}`",
                &[&code(&list)],
            );
            let mut finding = down(server, text);
            server.blame_setting(&mut finding, "initial-cluster");
            finding
        }
    };

    finding.fix = rejoin(server, member);
    vec![finding.with_probe(Probe::PEERS)]
}

/// The member's own entry in `--initial-cluster` is missing, or has another URL.
fn explain_own_entry(server: Program<'_>) -> Option<Finding> {
    let name = server.value("name");
    let advertised = server.value("initial-advertise-peer-urls");
    let pairs = initial_cluster(server);
    let own = Vec::from_iter(pairs.iter().filter(|it| it.name == name).map(|it| it.url)).join(",");
    let by_url = pairs.iter().find(|it| it.url == advertised).map(|it| it.name);
    let fits_machine = |url: &str| {
        let mut listens = server.values("listen-peer-urls").filter_map(Url::parse);
        Url::parse(url)
            .is_some_and(|url| listens.any(|it| routes::accepts(server.machine, &it, &url)))
    };
    let entry = format!("{name}={advertised}");
    let replace = |old: String| server.value("initial-cluster").replacen(&old, &entry, 1);

    let namesakes = pairs.iter().filter(|it| it.name == name);
    let hosts = namesakes.filter_map(|it| Url::parse(it.url)?.target(server.machine));
    let is_shared_name = hosts.clone().count() > 1
        && hosts.clone().any(|it| it.machine.index != server.machine.index);

    let is_default = !server.is_given("initial-advertise-peer-urls");

    // Three flags must agree. The wrong one is that which has changed, or which does not fit the
    // machine.
    let (text, wrong, value) = if is_shared_name {
        let text = fill(
            "`--initial-cluster` has the name `{0}` for several machines, and etcd takes those entries for one member. Each member needs a name of its own",
            &[&code(name)],
        );
        (text, "name", String::new())
    } else if own.is_empty() {
        let text = fill(
            "`--name` is `{0}`, but `--initial-cluster` has no member of that name",
            &[&code(name)],
        );
        match by_url {
            Some(listed)
                if server.has_changed("initial-cluster") && !server.has_changed("name") =>
            {
                (text, "initial-cluster", replace(format!("{listed}={advertised}")))
            }
            Some(listed) => (text, "name", listed.into()),
            None => (text, "initial-cluster", String::new()),
        }
    } else if own != advertised && server.value("initial-cluster-state") != "existing" {
        let text = fill(
            "`--initial-cluster` gives `{0}` the URL {1}, but `--initial-advertise-peer-urls` is {2}. They must be the same",
            &[&code(name), &code(&own), &code(advertised)],
        );
        match by_url {
            Some(listed) if fits_machine(advertised) => (text, "name", listed.into()),
            _ if (fits_machine(&own) || is_default) && !own.contains("localhost") => {
                (text, "initial-advertise-peer-urls", own)
            }
            _ => (text, "initial-cluster", replace(format!("{name}={own}"))),
        }
    } else {
        return None;
    };

    let mut finding = down(server, text);
    server.blame_setting(&mut finding, wrong);
    ["name", "initial-cluster", "initial-advertise-peer-urls"]
        .iter()
        .for_each(|it| server.show_setting(&mut finding, it));
    if is_default && wrong == "initial-advertise-peer-urls" {
        finding.notes.push(fill(
            "`{0}` is not set, and that is its default. Set it to {1}",
            &[&flag(wrong), &code(&value)],
        ));
    }
    // The other members must find a listener at the new URL.
    if wrong == "initial-advertise-peer-urls" && !fits_machine(&value) {
        finding.notes.push(say("`--listen-peer-urls` needs that address too"));
    }

    let others = pairs.iter().filter(|it| it.name != name).filter_map(|it| Url::parse(it.url));
    let unknown =
        Vec::from_iter(others.filter(|it| it.target(server.machine).is_none()).map(|it| it.host));
    if !unknown.is_empty() {
        finding.notes.push(fill(
            "No machine has the name or the address {0}",
            &[&code(&unknown.join(", "))],
        ));
    }
    Some(finding.with_fix(server.set(wrong, &value).filter(|_| !value.is_empty())))
}

/// A joining member cannot reach a member that runs.
fn explain_unanswered_links(server: Program<'_>) -> Vec<Finding> {
    // An update of the list is not enough, because the joining member may have copied the wrong URL.
    let others = server.machine.all.iter().filter(|it| it.index != server.machine.index);
    let stored = others.filter_map(|it| super::identity::explain_loopback_peer(it.service(ETCD)?));
    let stored = Vec::from_iter(stored.map(|it| it.with_fix(None)));

    let is_unanswered = Cause::UnansweredJoin.is_in(&server.run.error);
    let links = super::links::explain_links(server).into_iter();
    if stored.is_empty() {
        links.filter(|it| is_unanswered && !it.faults.is_empty()).collect()
    } else {
        stored
    }
}

/// A joining member got no answer from any of the members that it was given.
fn explain_no_answer(server: Program<'_>) -> Vec<Finding> {
    let text = fill(
        "With `--initial-cluster-state existing`, etcd on {0} asks the other members of `--initial-cluster` for the cluster, and none of them answered",
        &[&server.machine.name()],
    );
    let mut finding = down(server, text);
    let all = server.machine.all;
    if let Some(member) = all.running_members().find(|at| all.state(*at).leader != 0) {
        server.blame_setting(&mut finding, "initial-cluster");
        finding.fix = rejoin(server, member);
    } else if all.runs().any(|it| it.name == ETCD && it.run.served_as.is_some()) {
        let is_listed =
            |it: &Listed<'_>| Url::parse(it.url).and_then(|it| it.target(server.machine)).is_some();
        if !initial_cluster(server).iter().all(is_listed) {
            server.blame_setting(&mut finding, "initial-cluster");
        }
    } else {
        finding.notes.push(say(
            "No cluster exists yet, so its first members need `--initial-cluster-state new`",
        ));
        server.blame_setting(&mut finding, "initial-cluster-state");
    }
    server.show_setting(&mut finding, "initial-cluster");
    server.show_setting(&mut finding, "initial-cluster-state");
    vec![finding]
}

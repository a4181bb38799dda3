//! Explains the identity that a member has from its data: its cluster ID and its stored member list,
//! which no flag changes after the first start.

use std::collections::BTreeSet;

use timeline::facts::{MemberIndex, WriteKind};

use super::data::{self, Origin};
use super::joins::{initial_cluster, is_loopback, own_entry, rejoin};
use super::peers::{api_choice, ask_cluster, member_at};
use super::repair::quote;
use super::routes::PEER_URLS;
use super::{Finding, Machines, Program};
use crate::{LinkState, Probe, code, fill, say};

/// Two members that should work together have different cluster IDs.
pub(super) fn explain_mismatch(
    all: &Machines<'_>,
    one: MemberIndex,
    other: MemberIndex,
) -> Option<Finding> {
    // The stranger is the one without keys, or with fewer companions, or else the one that began later.
    let cluster = |at: MemberIndex| {
        all.running_members()
            .filter(move |it| all.state(*it).cluster_id == all.state(at).cluster_id)
    };
    let companions = |at: MemberIndex| cluster(at).count();
    let began_us = |at: MemberIndex| {
        all.member_program(at).map_or(0, |it| data::origin(it).first.run.began_us)
    };
    let is_edited = |at: MemberIndex| {
        all.member_program(at).is_some_and(|it| ID_FLAGS.iter().any(|name| it.has_changed(name)))
    };
    let is_current =
        |at: MemberIndex| all.member_program(at).is_none_or(|it| outdated_flag(it).is_none());
    let rank = |at: MemberIndex| {
        let age = std::cmp::Reverse(began_us(at));
        (all.known(at).keys > 0, companions(at).max(1), is_current(at), !is_edited(at), age)
    };
    let [stranger, known] = if rank(one) < rank(other) { [one, other] } else { [other, one] };
    let server = all.member_program(stranger)?;
    // All members of the other cluster lead to the same finding.
    let known = cluster(known).next().unwrap_or(known);
    let ids = [stranger, known].map(|at| format!("{:x}", all.state(at).cluster_id));
    let text = fill(
        "{0} has the cluster ID {1}, and {2} has {3}. They are separate clusters, which cannot work together",
        &[&all.known(stranger).name, &ids[0], &all.known(known).name, &ids[1]],
    );
    let mut finding = Finding::new(&all.known(stranger).name, LinkState::OtherCluster, text);
    let dials = |from: MemberIndex, to: MemberIndex| {
        all.known(from).peers.iter().any(|it| it.listener == Some(to))
    };
    if dials(stranger, known) || dials(known, stranger) {
        finding.error = "cluster ID mismatch".into();
    }

    // Nothing shows whether a member that names only itself was meant to leave or to stay.
    let entry = own_entry(server, all.known(known)).filter(|it| it.has_joined);
    let is_alone = initial_cluster(server).len() == 1 && data::origin(server).restore.is_none();
    if let Some(entry) =
        entry.filter(|_| is_alone && server.earlier().any(|it| initial_cluster(it).len() > 1))
    {
        let first = data::origin(server).first;
        data::blame_missing_data(first, &mut finding);
        first.blame_setting(&mut finding, "initial-cluster");
        return Some(finding.with_note(fill(
            "It founded a cluster of its own, but {0} still has its address in the member list and keeps calling it. Run `etcdctl member remove {1}` there",
            &[&all.known(known).name, &format!("{:x}", entry.id)],
        )));
    }
    tell_origin(server, known, &mut finding);
    if all.known(stranger).keys == 0 && all.known(known).keys > 0 && companions(stranger) > 1 {
        finding.notes.push(fill(
            "Only {0} has keys, so keep its data. Stop the others and empty their data directories. Then add them one at a time with `etcdctl member add`, and start each before you add the next",
            &[&all.known(known).name],
        ));
    }
    let unused = [stranger, known].into_iter().filter_map(|at| all.member_program(at));
    let empty = unused.filter_map(data::explain_empty_start);
    finding.notes.extend(empty.flat_map(|it| [it.text].into_iter().chain(it.notes)));

    // A command can succeed while a further cluster stays apart.
    let clusters = BTreeSet::from_iter(all.running_members().map(|at| all.state(at).cluster_id));
    let fix = rejoin(server, known).filter(|_| clusters.len() <= 2 && companions(stranger) < 2);
    Some(finding.with_fix(fix).with_probe(Probe::CLUSTER_IDS))
}

fn describe_new_cluster() -> crate::Sentence {
    say(
        "A restore founds a new cluster. All members must be restored from the same snapshot, each with its own name and the same `--initial-cluster`",
    )
}

/// The flags from which a cluster ID is computed.
const ID_FLAGS: [&str; 2] = ["initial-cluster-token", "initial-cluster"];

fn differs(own: Program<'_>, theirs: Program<'_>, name: &str) -> bool {
    let [own, theirs] = [own, theirs].map(|it| BTreeSet::from_iter(it.values(name)));
    own != theirs
}

/// One of those flags that has changed since a server's data was created.
fn outdated_flag(server: Program<'_>) -> Option<&'static str> {
    let Origin { first, restore: None } = data::origin(server) else { return None };
    ID_FLAGS.into_iter().find(|name| differs(first, server, name))
}

/// Tells where a server's cluster ID came from, given a member of the cluster that it should be in.
fn tell_origin(server: Program<'_>, known: MemberIndex, finding: &mut Finding) {
    let all = server.machine.all;
    let Origin { first, restore } = data::origin(server);
    let other = all.member_program(known).map(data::origin);
    let is_added =
        own_entry(server, all.known(known)).is_some_and(|it| all.addition(it.id).is_some());

    if let Some(restore) = restore {
        data::blame_restore(restore, finding);
        let theirs = other.and_then(|it| it.restore);
        theirs.into_iter().for_each(|it| data::blame_restore(it, finding));
        finding.notes.push(
            match theirs
                .and_then(|theirs| ID_FLAGS.into_iter().find(|name| differs(restore, theirs, name)))
            {
                Some(name) => fill(
                    "The restores differ in `{0}`, from which the ID is computed: `{1}` and `{2}`",
                    &[
                        &super::program::flag(name),
                        &code(restore.value(name)),
                        &code(theirs.map_or("", |it| it.value(name))),
                    ],
                ),
                None => describe_new_cluster(),
            },
        );
    } else if let Some(name) = outdated_flag(server) {
        finding.blame_start(first);
        let dir = code(server.value("data-dir"));
        finding.notes.push(fill(
            "`{0}` on {1} still has the data of an earlier start, at which `{2}` was `{3}`. etcd ignores the `--initial-` flags once it has data, so it needs an empty directory",
            &[&dir, &server.machine.name(), &super::program::flag(name), &code(first.value(name))],
        ));
        server.show_setting(finding, "data-dir");
    } else if first.had_data() == Some(true)
        || is_added
            && first.run != server.run
            && server.value("initial-cluster-state") == "existing"
    {
        finding.notes.push(fill("Its ID comes from the old data in `{0}`, and etcd ignores the `--initial-` flags once it has data", &[&code(server.value("data-dir"))]));
        server.show_setting(finding, "data-dir");
    } else if is_added
        || first.value("initial-cluster-state") != "existing" && first.last_working().is_some()
    {
        finding.notes.push(say("It started without data and without `--initial-cluster-state existing`, so it founded a cluster of its own"));
        if !is_added {
            data::blame_missing_data(first, finding);
        }
        first.blame_setting(finding, "initial-cluster-state");
    } else if own_entry(server, all.known(known)).is_none() && all.state(known).leader != 0 {
        finding.notes.push(fill("{0} was never added with `etcdctl member add`, and started without `--initial-cluster-state existing`, so it founded a cluster of its own", &[&server.label()]));
        first.blame_setting(finding, "initial-cluster-state");
    } else if let Some((name, theirs)) = other.and_then(|it| {
        Some((ID_FLAGS.into_iter().find(|name| differs(first, it.first, name))?, it.first))
    }) {
        finding.notes.push(fill(
            "The ID is computed at the first start, from `{0}`. That was `{1}` on {4}, and `{2}` on {3}",
            &[&super::program::flag(name), &code(first.value(name)), &code(theirs.value(name)), &theirs.machine.name(), &server.machine.name()],
        ));
        first.blame_setting(finding, name);
        if ["//0.0.0.0:", "//[::]:"].iter().any(|it| first.value("initial-cluster").contains(it)) {
            first.blame_setting(finding, "initial-advertise-peer-urls");
            finding.notes.push(say("`0.0.0.0` and `[::]` are only for listening. Give each member its own address, in `--initial-cluster` and `--initial-advertise-peer-urls`, and empty the data directories"));
        } else if server.run.served_as.is_none() {
            finding.notes.push(say(
                "Make the two the same, and empty the data directory of the member that you change",
            ));
        }
    }
}

/// The member list in a server's data is not what its flags say, or has an address that no other
/// machine can use.
pub(crate) fn explain_stored_list(server: Program<'_>) -> Vec<Finding> {
    let all = server.machine.all;
    let Some(at) = server.member().filter(|_| server.is_running()) else { return Vec::new() };
    let known = all.known(at);
    let Origin { first, restore } = data::origin(server);
    let has_changed = all.facts.writes.iter().any(|it| {
        matches!(it.write.kind, WriteKind::MemberAdd { .. } | WriteKind::MemberRemove { .. })
    });
    let is_forced =
        server.earlier().chain([server]).any(|it| it.value("force-new-cluster") == "true");
    let listed = initial_cluster(server).len();

    if listed > known.peers.len()
        && restore.is_none()
        && !has_changed
        && !is_forced
        && first.values("initial-cluster").count() < listed
    {
        let text = fill(
            "`{0}` on {1} has the data of an earlier start, with a list of {2} instead of {3} members. etcd ignores `--initial-cluster` once it has data, so a new cluster needs empty directories",
            &[&code(server.value("data-dir")), &server.machine.name(), &known.peers.len(), &listed],
        );
        let mut finding = Finding::new(&known.name, LinkState::OtherCluster, text);
        finding.blame_start(first);
        server.show_setting(&mut finding, "initial-cluster");
        // With a stored URL that the new member cannot reach, `member add` would cost the quorum.
        let stored = known.peers.iter().flat_map(|it| &it.urls).find(|it| is_loopback(it));
        return vec![finding.with_note(match stored.filter(|_| !server.machine.address.is_empty()) {
            Some(url) => fill(
                "To keep the keys of one member, first replace its stored peer URL {0} with `etcdctl member update`. Only then add the others with `etcdctl member add`, one at a time and each with an empty directory",
                &[&code(url)],
            ),
            None => say("To keep the keys of one member, add the others with `etcdctl member add`, one at a time and each with an empty directory"),
        })];
    }

    Vec::from_iter(explain_loopback_peer(server))
}

/// A member listens for other machines, but the member list sends them to their own loopback address.
pub(super) fn explain_loopback_peer(server: Program<'_>) -> Option<Finding> {
    let all = server.machine.all;
    let at =
        server.member().filter(|_| server.is_running() && !server.machine.address.is_empty())?;
    let known = all.known(at);
    let state = all.state(at);
    let own = known.peers.iter().find(|it| it.id == state.id)?;
    let stored = own.urls.join(",");
    let listens = server.value(PEER_URLS);
    (is_loopback(&stored) && !is_loopback(listens)).then_some(())?;

    let urls = quote(&listens.replace("0.0.0.0", &server.machine.address));
    let update = format!("member update {:x} --peer-urls={urls}", own.id);
    let command = format!("{}etcdctl {update}", api_choice(server));
    let text = fill(
        "The member list has the peer URL {0} for {1}, which no other machine can reach. The flags do not change that, but `{2}` does",
        &[&code(&stored), &server.label(), &code(&command)],
    );
    let mut finding = Finding::new(&known.name, LinkState::Misconfigured, text);
    let is_default = |it: &Program<'_>| it.value("initial-advertise-peer-urls").is_empty();
    if let Some(restore) = data::origin(server).restore.filter(is_default) {
        data::blame_restore(restore, &mut finding);
        finding.notes.push(say(
            "The restore had no `--initial-advertise-peer-urls`, and that URL is its default",
        ));
    }
    let voters = known.peers.iter().filter(|it| !it.is_learner);
    let has_quorum =
        state.leader != 0 && 2 * voters.clone().filter(|it| it.has_joined).count() > voters.count();
    finding.notes.extend((!has_quorum).then(|| {
        say("That command needs a quorum, which the cluster lacks now. First start this member once with `--force-new-cluster`")
    }));
    Some(finding.with_fix(ask_cluster(all, at, &update)))
}

/// A member is in a cluster without the members that it is meant to be with.
pub(crate) fn explain_split(all: &Machines<'_>, at: MemberIndex) -> Vec<Finding> {
    let Some(server) = all.member_program(at).filter(|it| it.is_running()) else {
        return Vec::new();
    };
    let known = all.known(at);
    let state = all.state(at);
    let is_expecting =
        |other: &MemberIndex| all.known(*other).peers.iter().any(|it| it.listener == Some(at));
    let named = initial_cluster(server).into_iter().filter_map(|it| member_at(server, it.url));
    let is_stranger = |other: &MemberIndex| {
        *other != at
            && !known.peers.iter().any(|it| {
                it.listener == Some(*other) && all.state(*other).cluster_id == state.cluster_id
            })
    };
    let former_id = |it: Program<'_>| {
        let first = data::origin(it).first;
        Some(first.earlier().find_map(|it| it.run.served_as)?.cluster_id)
    };
    let is_former_peer = |other: &MemberIndex| {
        let theirs = all.member_program(*other).filter(|it| data::origin(*it).restore.is_some());
        known.peers.len() == 1
            && former_id(server).is_some()
            && theirs.and_then(former_id) == former_id(server)
    };
    let former = all.running_members().filter(is_former_peer);
    let Some(other) =
        all.running_members().filter(is_expecting).chain(named).chain(former).find(is_stranger)
    else {
        return Vec::new();
    };
    // Members that each began alone have the same fault, and none of them is the odd one out.
    let is_alone = |it: &MemberIndex| all.known(*it).peers.len() == 1;
    let loners = all.running_members().filter(is_alone).filter_map(|it| all.member_program(it));
    let outdated = Vec::from_iter(
        loners.filter(|it| outdated_flag(*it).is_some()).flat_map(explain_stored_list),
    );
    if is_alone(&at) && is_alone(&other) && outdated.len() > 1 {
        return outdated;
    }
    if all.state(other).cluster_id != state.cluster_id {
        return Vec::from_iter(explain_mismatch(all, at, other));
    }

    // Equal flags give equal IDs, so restores without cluster flags look like one cluster.
    let Some(restore) = data::origin(server).restore.filter(|_| known.peers.len() == 1) else {
        return explain_stored_list(server);
    };
    let text = fill(
        "{0} is the only member of its cluster, and knows nothing of {1}",
        &[&known.name, &all.known(other).name],
    );
    let mut finding = Finding::new(&known.name, LinkState::OtherCluster, text);
    data::blame_restore(restore, &mut finding);
    vec![finding.with_note(describe_new_cluster()).with_probe(Probe::PEERS)]
}

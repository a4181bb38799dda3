//! Explains why a server exited: its flags, its files, its addresses, its cluster or its data.

use timeline::facts::{Fault, FaultKind, WriteKind};
use why_data::inspection::{Change, FailureKind};

use super::files::{Edit, Line, lines_only_in};
use super::joins::{explain_bootstrap, initial_cluster, own_entry, rejoin};
use super::paths::explain_refusal;
use super::peers::{self};
use super::program::{Starter, flag};
use super::routes::{self, API_SERVER_FLAGS, Target, Url};
use super::services::down;
use super::{ETCD, Finding, Fix, Program, services, tls};
use crate::{Cause, LineNote, Probe, Values, code, fill, mentions, say};

pub(super) const LISTEN_FLAGS: [&str; 3] =
    ["listen-peer-urls", "listen-client-urls", "listen-metrics-urls"];

/// Why the last run of a server failed.
pub(super) fn explain_failure(server: Program<'_>) -> Vec<Finding> {
    let error = &server.run.error;
    let kind = server.run.failure.as_ref().map_or(FailureKind::Other, |it| it.kind);
    // Each release logs this error in other words than the member reports.
    if let Some(finding) = explain_downgrade(server)
        .filter(|_| kind == FailureKind::Data && explain_outdated_failure(server).is_none())
    {
        return vec![finding];
    }

    // The reason that the program reported chooses the rule. A few faults appear under several.
    let specific = explain_missing_certificate(server)
        .map(|it| match super::settings::explain_ignored(server) {
            Some(keys) => keys.with_note(it.text),
            None => it,
        })
        .or_else(|| super::settings::explain_quotes(server))
        .or_else(|| explain_refusal(server))
        .or_else(|| explain_outdated_failure(server))
        .or_else(|| explain_full_disk(server))
        .or_else(|| super::encryption::explain_invalid(server))
        .or_else(|| match kind {
            FailureKind::Flags => Some(super::settings::explain(server)),
            FailureKind::File => tls::explain_key_pairs(server),
            FailureKind::Listen => explain_listen(server),
            FailureKind::Locked => explain_lock(server),
            FailureKind::Removed => explain_removed(server),
            FailureKind::Data => explain_wipe(server),
            _ => None,
        });
    let mut findings = match (specific, kind) {
        (Some(finding), _) => vec![finding],
        (None, FailureKind::Bootstrap) => explain_bootstrap(server),
        (None, FailureKind::Connection) => explain_lost_etcd(server),
        (None, FailureKind::Runtime) => {
            server.machine.service("containerd").map(services::explain_down).unwrap_or_default()
        }
        (None, _) => Vec::new(),
    };

    if findings.is_empty() {
        findings.push(explain_error(server, kind));
    }
    if [FailureKind::Flags, FailureKind::Bootstrap].contains(&kind) {
        findings.extend(super::settings::explain_ignored(server));
    }

    // The program has stopped at its first fault.
    findings[0] = findings[0].clone().with_error(error);
    findings
}

/// The file or the directory at which a server failed has been changed since.
fn explain_outdated_failure(server: Program<'_>) -> Option<Finding> {
    let machine = server.machine;
    let error = &server.run.error;
    let kind = server.run.failure.as_ref()?.kind;
    let is_about_data =
        [FailureKind::Data, FailureKind::DataDir, FailureKind::Removed].contains(&kind);
    let is_named = |path: &str| {
        is_about_data && server.data_dir() == Some(path)
            || path.len() > 5 && error.split([' ', ':']).any(|it| it == path)
    };
    let mut later = machine.changes.iter().filter(|it| Some(it.time_us) > server.run.ended_us);
    let change = later.rfind(|it| is_named(&it.path))?;
    let text = fill(
        "{0} failed with `{1}`. You have changed `{2}` since, but it has not been started again",
        &[&server.label(), &code(error), &code(&change.path)],
    );
    Some(down(server, text).with_fix(Some(server.restart())))
}

/// The data is intact, so the member must not be replaced.
fn explain_full_disk(server: Program<'_>) -> Option<Finding> {
    Cause::FullDisk.is_in(&server.run.error).then_some(())?;
    let text = fill(
        "{0} exited because its disk was full. Free some space outside `{1}`, and start it again",
        &[&server.label(), &code(server.value("data-dir"))],
    );
    let mut finding = down(server, text);
    let is_own = |it: &&Fault| matches!(it.kind, FaultKind::FullDisk { member, .. } if Some(member) == server.member());
    let fault = server.machine.all.facts.faults.iter().rfind(is_own);
    if let Some(line) = fault.and_then(|it| it.inputs.last()) {
        let text = fill("You filled the disk of {0}", &[&server.value("name")]);
        finding.blame_input(line.time_us, line, text);
    }
    Some(finding)
}

/// A URL has `https`, but there is no certificate for it.
fn explain_missing_certificate(server: Program<'_>) -> Option<Finding> {
    Cause::MissingTlsFiles.is_in(&server.run.error).then_some(())?;
    let pairs = [(LISTEN_FLAGS[0], "peer-"), (LISTEN_FLAGS[1], "")];
    let (urls, prefix) = pairs.into_iter().find(|(urls, prefix)| {
        let has = |name: &str| !["", "false"].contains(&server.value(&format!("{prefix}{name}")));
        server.value(urls).contains("https") && !has("cert-file") && !has("auto-tls")
    })?;
    let [cert, key] = ["cert-file", "key-file"].map(|it| format!("{prefix}{it}"));
    let text = fill(
        "`{0}` of {1} has an `https` URL, which needs a TLS certificate from `{2}` and `{3}`",
        &[&flag(urls), &server.label(), &flag(&cert), &flag(&key)],
    );
    let mut finding = down(server, text);
    server.blame_setting(&mut finding, if server.has_changed(&cert) { &cert } else { urls });
    Some(finding)
}

/// An error that has no rule of its own. It blames only what the error names, or changes to the data.
fn explain_error(server: Program<'_>, kind: FailureKind) -> Finding {
    let error = &server.run.error;
    let mut finding =
        down(server, fill("{0} exited with the error `{1}`", &[&server.label(), &code(error)]));
    let dir = server.data_dir().unwrap_or_default();
    match kind {
        FailureKind::Data | FailureKind::DataDir => {
            finding.text = fill(
                "{0} could not start on the data in `{1}`: `{2}`",
                &[&server.label(), &code(dir), &code(error)],
            );
            blame_damage(server, &mut finding);
            // The data is intact if the error has a remedy of its own.
            if let Some(rule) = causes::describe_own(ETCD, error) {
                return finding.with_note(rule);
            }
            if kind == FailureKind::DataDir {
                return finding;
            }
            let cluster = peers::cluster_of(server);
            finding.fix = cluster.and_then(|it| rejoin(server, it));
            if initial_cluster(server).len() > 1 {
                finding.notes.push(say("A member that cannot use its data must be removed, and join again with an empty directory"));
            } else if cluster.is_none() && !finding.causes.is_empty() {
                finding
                    .notes
                    .push(say("Without another member, only a snapshot can replace damaged data"));
            }
        }
        _ => {
            finding.notes.extend(causes::describe(server.name, &server.run.error));
            let is_named = |line: &str| names_line(error, line);
            if server.config_lines(true).any(|(_, line)| is_named(line.text)) {
                finding.fix = blame_changed_lines(server, &mut finding, &is_named);
            }
            finding.is_bare_error = finding.notes.is_empty() && finding.causes.is_empty();
        }
    }
    finding
}

/// Blames the last change inside a server's data directory since it has worked.
fn blame_damage(server: Program<'_>, finding: &mut Finding) {
    let machine = server.machine;
    let dir = server.data_dir().unwrap_or_default();
    let working = server.earlier().chain([server]).filter(|it| it.run.served_as.is_some());
    let since_us = working.map(|it| it.run.began_us).max();
    let is_own = |it: &&Change| {
        super::files::is_within(&it.path, dir)
            && Some(it.time_us) > since_us
            && it.before.is_some()
            && !["chown", "chmod", ETCD].contains(&&*it.program)
            && !it.path.ends_with(".touch")
    };
    if let Some(change) = machine.changes.iter().rfind(is_own).filter(|_| !dir.is_empty()) {
        let values: Values<'_> = &[&code(&change.path), &machine.name()];
        let text = match machine.file(&change.path) {
            Some(_) => fill("You changed or removed `{0}` on {1}", values),
            None => machine.describe_removal(change),
        };
        finding.blame_change(change, text);
    }
}

/// Whether a line of a unit or a manifest chooses the program.
pub(super) fn names_release(line: &str) -> bool {
    line.contains("image:") || line.starts_with("ExecStart=")
}

/// Whether an error has a flag or a value of a line.
pub(super) fn names_line(error: &str, line: &str) -> bool {
    let words = line
        .split([' ', '=', '"', '\'', ','])
        .map(|it| (it.starts_with('-'), it.trim_start_matches('-').trim_end_matches(':')));
    let is_specific =
        |word: &str| word.contains(|c: char| !c.is_ascii_lowercase()) && word.len() > 2;
    words.into_iter().any(|(is_flag, word)| {
        mentions(error, word)
            && (is_specific(word)
                || is_flag && mentions(error, &format!("-{word}"))
                || error.contains(&format!("{word:?}"))
                || error.contains(&format!("'{word}'")))
    })
}

/// A line that was added or removed.
struct ChangedLine<'m> {
    path: String,
    line: Line<'m>,
    is_present: bool,
    edit: Edit<'m>,
}

/// Blames the suspect lines among those that have changed since the server last worked. If none is
/// suspect and there was only one edit, that edit is the cause. Returns the commands that undo them.
pub(super) fn blame_changed_lines(
    server: Program<'_>,
    finding: &mut Finding,
    is_suspect: &dyn Fn(&str) -> bool,
) -> Option<Fix> {
    let machine = server.machine;
    let began_us = if server.has_run() { server.run.began_us } else { u64::MAX };
    let is_good = |it: &Program<'_>| {
        it.name == server.name
            && it.run.began_us < began_us
            && (it.run.served_as.is_some() || it.run.code.is_none() && it.run.failure.is_none())
    };
    let good_us = machine.runs().rfind(is_good).map(|it| it.run.began_us);

    // The lines that were added or removed since then, each with its edit.
    let mut changed = Vec::new();
    for path in server.config_files() {
        let time_us = server.read_us(&path);
        let first = machine.history(&path).first().map(|it| it.change.before.as_ref().or(it.after));
        let good = good_us
            .map_or(first.flatten(), |it| machine.file_at(&path, it))
            .map_or("", |it| &it.text);
        let text = machine.text_at(&path, time_us);
        let [added, removed] = [lines_only_in(text, good), lines_only_in(good, text)];
        let is_gone = added.len() < removed.len();
        for line in added.into_iter().chain(removed.into_iter().filter(|_| is_gone)) {
            let is_present = text.contains(line.text);
            let edit = machine.line_edit(&path, time_us, line);
            changed.extend(edit.map(|edit| ChangedLine {
                path: path.clone(),
                line,
                is_present,
                edit,
            }));
        }
    }
    // An edit is not the cause of an error that is older than it.
    let is_same_error =
        |it: &Program<'_>| it.run.failure.is_some() && it.run.failure == server.run.failure;
    let failed_us =
        server.earlier().take_while(is_same_error).last().map_or(u64::MAX, |it| it.run.began_us);
    changed.retain(|it| it.edit.change.time_us <= failed_us);

    let is_single = changed.iter().all(|it| it.edit.change.author == changed[0].edit.change.author);
    let has_suspects = changed.iter().any(|it| is_suspect(it.line.text));
    changed.retain(|it| {
        if has_suspects { is_suspect(it.line.text) } else { is_single && it.edit.before.is_some() }
    });

    for ChangedLine { path, line, .. } in changed.iter().filter(|it| it.is_present) {
        finding.show(machine, path, *line, LineNote::Changed);
    }
    changed.iter().for_each(|it| it.edit.blame(finding));

    let ChangedLine { path, line, edit, .. } = changed.first()?;
    let is_one_edit = changed.iter().all(|it| std::ptr::eq(it.edit.change, edit.change));
    let undo =
        edit.undo(machine, path, Some(line.text).filter(|_| has_suspects && changed.len() == 1));
    Some(undo.filter(|_| is_one_edit)?.and(server.restart_after_edit()))
}

fn explain_listen(server: Program<'_>) -> Option<Finding> {
    let machine = server.machine;
    let error = &server.run.error;
    let urls = LISTEN_FLAGS
        .iter()
        .flat_map(|name| server.values(name).filter_map(move |it| Some((*name, Url::parse(it)?))));
    let (name, url) = urls.into_iter().find(|(_, url)| {
        error.contains(&format!("{}:{}", url.host.replace("localhost", "127.0.0.1"), url.port))
    })?;

    Some(match url.target(machine).filter(|it| it.machine.index == machine.index) {
        Some(target) => explain_used_address(server, name, url, target),
        None => explain_foreign_address(server, name, url),
    })
}

/// `url`, from the flag `name`, is not on the server's machine.
fn explain_foreign_address(server: Program<'_>, name: &str, url: Url<'_>) -> Finding {
    let machine = server.machine;
    let text = fill(
        "`{0}` has the address {1}, but {2} has {3}. A program can listen only at its own machine's addresses",
        &[&flag(name), &code(url.host), &machine.name(), &machine.own_address()],
    );
    let mut finding = down(server, text).with_note(match server.starter {
        Starter::Kubelet => say("kubeadm writes the node's `--apiserver-advertise-address` there, unless `extraArgs` replace it"),
        _ => say("Only the advertised URLs may have another address, such as a public one"),
    });

    finding.fix = (!machine.address.is_empty()).then(Fix::default);
    for name in LISTEN_FLAGS.into_iter().filter(|it| server.value(it).contains(url.host)) {
        server.blame_setting(&mut finding, name);
        finding
            .also_needs(server.set(name, &server.value(name).replace(url.host, &machine.address)));
    }
    finding
}

fn explain_used_address(
    server: Program<'_>,
    name: &str,
    url: Url<'_>,
    target: Target<'_>,
) -> Finding {
    let address = url.authority();
    let other = target.listener().map(|it| it.program).filter(|it| it.run.pid != server.run.pid);
    let urls = LISTEN_FLAGS.iter().flat_map(|it| server.values(it)).filter_map(Url::parse);
    let text = match urls.filter(|it| target.is_heard_by(server.machine, it)).count() {
        2.. => fill(
            "Two of its own `--listen-` URLs cover {0}. `0.0.0.0` includes every address, and clients, peers and metrics each need their own port",
            &[&address],
        ),
        _ => {
            fill("{0} is in use, by another program or by another of this one's URLs", &[&address])
        }
    };
    let mut finding =
        other.map_or_else(|| down(server, text), |it| explain_rival(server, it, &address));

    // An edit is to blame only if it has moved the server to this address.
    let had_address = server.last_working().is_some_and(|it| it.value(name).contains(&address));
    if server.has_changed(name) && !had_address {
        server.blame_setting(&mut finding, name);
        finding.fix = server.revert(name).or(finding.fix);
    }
    server.show_setting(&mut finding, name);
    finding.with_probe(Probe::SOCKETS)
}

/// `other` listens at an address that the server wants.
fn explain_rival(server: Program<'_>, other: Program<'_>, address: &str) -> Finding {
    let text = fill(
        "Another {0}, with the process ID {1}, already listens at {2}",
        &[&other.name, &other.run.pid, &address],
    );
    let mut finding = down(server, text);

    match other.starter {
        Starter::Unit(unit) => finding.notes.push(fill("It belongs to `{0}`", &[&unit.name])),
        Starter::Kubelet => finding
            .notes
            .push(say("Here it is a static pod, which the kubelet runs from a manifest")),
        Starter::Shell => finding.blame_start(other),
    }
    finding.with_note(say("Stop one of the two, or give each its own ports and data directory"))
}

pub(crate) fn explain_lock(server: Program<'_>) -> Option<Finding> {
    let dir = server.data_dir()?;
    let is_owner = |it: &Program<'_>| it.run.pid != server.run.pid && it.data_dir() == Some(dir);
    let owner = server.machine.runs().filter(|it| it.is_running()).find(is_owner)?;
    let text = fill(
        "Another etcd, with the process ID {0}, has locked the database in `{1}`",
        &[&owner.run.pid, &code(dir)],
    );
    let mut finding = down(server, text);
    server.show_setting(&mut finding, "data-dir");
    Some(finding)
}

/// The data directory is that of a member which was removed.
pub(super) fn explain_removed(server: Program<'_>) -> Option<Finding> {
    let dir = server.data_dir()?;

    // A start without data writes some, so only the first of several attempts shows that it had none.
    let mut attempts =
        [server].into_iter().chain(server.earlier()).take_while(|it| it.run.served_as.is_none());
    let was_empty = attempts.any(|it| it.had_data() == Some(false));
    let is_new = server.value("initial-cluster-state") != "existing";
    if was_empty && (is_new || server.had_data() == Some(false)) {
        let text = fill(
            "etcd on {0} started without data and without `--initial-cluster-state existing`, so it computed its old ID again, which the cluster has removed. Empty its data directory again, and start it with that flag",
            &[&server.machine.name()],
        );
        let mut finding = down(server, text);
        server.show_setting(&mut finding, "initial-cluster-state");
        return is_new.then(|| with_return(server, finding));
    }
    let text = fill(
        "The data directory `{0}` on {1} belongs to a member that was removed from the cluster. A removed ID can never return, so the member needs an empty directory",
        &[&code(dir), &server.machine.name()],
    );
    let mut finding = down(server, text);
    let all = server.machine.all;
    let kind = server.member().map(|at| WriteKind::MemberRemove { id: all.state(at).id });
    let removal = all.facts.writes.iter().rfind(|it| Some(&it.write.kind) == kind.as_ref());
    if let Some((removal, line)) = removal.and_then(|it| Some((it, it.line()?))) {
        let text = fill("You removed the member {0}", &[&server.value("name")]);
        finding.blame_input(removal.state.time_us, line, text);
    }
    let is_forced = |it: &Program<'_>| {
        it.value("force-new-cluster") == "true" && it.machine.index != server.machine.index
    };
    if let Some(forced) = all.runs().filter(is_forced).last().filter(|_| finding.causes.is_empty())
    {
        forced.blame_setting(&mut finding, "force-new-cluster");
        finding.notes.push(fill(
            "`--force-new-cluster` of {0} removes all other members, at each start that has it. Take it out before you add them again",
            &[&forced.label()],
        ));
    }
    server.show_setting(&mut finding, "data-dir");
    Some(with_return(server, finding))
}

/// Adds the way back into the cluster for a member that was removed.
fn with_return(server: Program<'_>, mut finding: Finding) -> Finding {
    let cluster = peers::cluster_of(server);
    let is_listed = |at| own_entry(server, server.machine.all.known(at)).is_some();
    if cluster.is_some_and(|at| !is_listed(at)) {
        finding.notes.push(say("It must also be added again with `etcdctl member add`, and then started with `--initial-cluster-state existing`"));
    }
    finding.with_fix(cluster.and_then(|it| rejoin(server, it)))
}

/// A member has come back under its old ID, but without the log that it had acknowledged.
fn explain_wipe(server: Program<'_>) -> Option<Finding> {
    Cause::LostLog.is_in(&server.run.error).then_some(())?;
    let rejoined = || rejoin(server, peers::cluster_of(server)?);
    if let Some(restore) = super::data::origin(server).restore {
        let text = fill(
            "The other members still run the old cluster, and expect the log that {0} had before. A restore begins a new log, so it cannot rejoin them. Restore all members, or remove this one and add it again with an empty data directory",
            &[&server.label()],
        );
        let mut finding = down(server, text).with_fix(rejoined());
        super::data::blame_restore(restore, &mut finding);
        return Some(finding);
    }

    let attempts = [server].into_iter().chain(server.earlier());
    let is_empty = |it: &Program<'_>| it.had_data() == Some(false);
    let first = attempts.take_while(|it| it.run.served_as.is_none() || is_empty(it)).find(is_empty);
    let text = fill(
        "{0} came back under its old ID, but without the log that it had acknowledged. It must be removed from the cluster, and added again with an empty data directory",
        &[&server.label()],
    );
    let mut finding = down(server, text);
    let fix = first.and_then(|it| super::data::blame_missing_data(it, &mut finding));
    if first.is_none() {
        blame_damage(server, &mut finding);
    }
    if initial_cluster(server).len() == 2 {
        finding.notes.push(say("The other member has no quorum for that by itself, so it first needs a start with `--force-new-cluster`"));
    }
    Some(finding.with_fix(fix.or_else(rejoined)))
}

/// A removed member learns of that only from its peers, so each of its starts runs for a moment.
pub(crate) fn explain_restart_loop(server: Program<'_>) -> Vec<Finding> {
    let is_removed = |it: &Program<'_>| {
        it.has_failed_with(FailureKind::Removed) && it.run.args == server.run.args
    };
    let has_old_data = server.had_data() == Some(true);
    let previous =
        server.earlier().next().filter(|_| server.run.served_as.is_none() && has_old_data);
    previous.filter(is_removed).map(explain_failure).unwrap_or_default()
}

fn explain_downgrade(server: Program<'_>) -> Option<Finding> {
    let minor = |it: Program<'_>| {
        it.value("version").split('.').nth(1).and_then(|it| it.parse::<u32>().ok())
    };
    let good = server.last_working().filter(|it| minor(*it) != minor(server))?;
    Cause::OtherRelease.is_in(&server.run.error).then_some(())?;
    let text = fill(
        "{0} is now release {1}, which cannot run on the data that release {2} has left",
        &[&server.label(), &server.value("version"), &good.value("version")],
    );
    let mut finding = down(server, text);
    finding.fix = blame_changed_lines(server, &mut finding, &names_release);
    Some(finding.with_note(fill("etcd upgrades by one minor release at a time, and an older release cannot simply take over. Run release {0} again, or use a backup from the older release", &[&good.value("version")])))
}

/// The API server got no connection to etcd.
pub(super) fn explain_lost_etcd(server: Program<'_>) -> Vec<Finding> {
    let mut findings = routes::explain_routes(server, &API_SERVER_FLAGS);
    if !server.is_running() {
        findings
            .iter_mut()
            .for_each(|it| it.fix = it.fix.take().map(|fix| fix.and(server.restart())));
    }
    if findings.is_empty()
        && !server.is_running()
        && routes::reached_members(server, &API_SERVER_FLAGS).next().is_some()
    {
        let text = say(
            "The API server exited when it had no etcd. etcd works again, but the next start of the API server is delayed, for up to five minutes",
        );
        let mut finding = down(server, text).with_fix(Some(server.restart()));
        let ends_us = [server.run.began_us, server.run.ended_us.unwrap_or_default()];
        let is_outage = |it: &Fault| {
            ends_us.iter().all(|us| it.overlaps(*us, *us))
                && it.repair.is_some()
                && !it.inputs.is_empty()
        };
        finding.faults = server.machine.all.faults(is_outage);
        findings.push(finding);
    }
    findings
}

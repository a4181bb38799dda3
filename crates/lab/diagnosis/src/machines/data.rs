//! Explains which data a member serves: where its directory came from, and which restore is not in use.

use why_data::ChainLink;
use why_data::inspection::{Change, Mount};
use world_view::Contents;

use super::files::{Line, is_within, numbered_lines, parent};
use super::paths::blame_failure;
use super::pending::explain_pending;
use super::pods::replace_value;
use super::program::Starter;
use super::repair::quote;
use super::{ETCD, Finding, Fix, Machine, Machines, Program, routes};
use crate::history::Wanted;
use crate::{LineNote, LinkState, Probe, Sentence, Values, code, fill, say};

/// The beginning of the data that a server runs on.
#[derive(Clone, Copy)]
pub(crate) struct Origin<'m> {
    /// The first start on it.
    pub(crate) first: Program<'m>,
    pub(crate) restore: Option<Program<'m>>,
}

/// Whether two runs had the same data, wherever it has been moved.
fn same_data(one: Program<'_>, other: Program<'_>) -> bool {
    let dirs = one.run.data_dir.as_ref().zip(other.run.data_dir.as_ref());
    dirs.is_some_and(|(one, other)| one.data == other.data)
}

/// Whether its data directory is a part of its container, and so ends with it.
pub(super) fn is_unmounted(server: Program<'_>) -> bool {
    let place = server.run.container.as_ref().zip(server.data_dir());
    place.is_some_and(|(container, dir)| is_within(dir, &container.root))
}

pub(super) fn restores<'m>(all: &'m Machines<'m>) -> impl Iterator<Item = Program<'m>> {
    all.runs().filter(|it| it.run.restored.is_some())
}

pub(crate) fn origin(server: Program<'_>) -> Origin<'_> {
    let mut first = server;
    loop {
        if first.had_data() != Some(true) {
            return Origin { first, restore: None };
        }
        let is_source =
            |it: &Program<'_>| same_data(*it, first) && it.run.began_us < first.run.began_us;
        let restore = restores(server.machine.all)
            .filter(is_source)
            .max_by_key(|it| (it.machine.index == server.machine.index, it.run.began_us));
        // A start that failed early has left the directory as it was.
        let has_run = |it: &Program<'_>| it.run.failure.is_none() || it.run.served_as.is_some();
        let is_same_dir = |it: &Program<'_>| it.data_dir() == first.data_dir();
        let is_same_member = |it: &Program<'_>| {
            it.run.served_as.is_some() && it.run.served_as == first.run.served_as
        };
        let earlier = || first.earlier().filter(has_run);
        match earlier().find(is_same_dir).or_else(|| earlier().find(is_same_member)) {
            Some(earlier) if restore.is_none() => first = earlier,
            _ => return Origin { first, restore },
        }
    }
}

/// A restore, as the cause of something.
pub(super) fn blame_restore(restore: Program<'_>, finding: &mut Finding) {
    let revision = restore.run.restored.as_ref().map_or(0, |it| it.revision);
    let dir = restore.data_dir().unwrap_or_default();
    let text = fill(
        "You restored revision {0} into `{1}` on {2}",
        &[&revision, &code(dir), &restore.machine.name()],
    );
    finding.blame_run(restore, text);
}

/// A restore that no member has started on, and the place where its directory is now.
#[derive(Clone, Copy)]
pub(crate) struct UnusedRestore<'m> {
    pub(crate) restore: Program<'m>,
    machine: Machine<'m>,
    path: &'m str,
}

/// Of those that have a wanted key, the one that the server's flags name, or else the latest.
pub(crate) fn unused_restore<'m>(
    server: Program<'m>,
    wanted: Option<Wanted<'_>>,
) -> Option<UnusedRestore<'m>> {
    let has_key = |restore: &Program<'_>| {
        let contents = restore.run.restored.as_ref().zip(wanted);
        contents.is_none_or(|(it, wanted)| it.keys.iter().any(|key| wanted.has(key)))
    };
    let all = server.machine.all;
    let restore = restores(all).filter(has_key).max_by_key(|it| {
        let is_here = it.machine.index == server.machine.index;
        let is_named = is_here && it.data_dir() == Some(server.value("data-dir"));
        (is_named, it.run.author.line().map(|it| it.time_us), is_here)
    })?;
    let data = restore.run.data_dir.as_ref()?.data;
    let is_user = |it: Program<'_>| {
        it.name == ETCD
            && it.run.began_us > restore.run.began_us
            && it.run.served_as.is_some()
            && same_data(it, restore)
    };
    let place = |machine: Machine<'m>| {
        let path = &machine.inspection().files.iter().find(|it| it.data == data)?.path;
        Some(UnusedRestore { restore, machine, path })
    };
    place(server.machine)
        .or_else(|| place(restore.machine))
        .filter(|_| !restore.machine.runs().any(is_user))
}

/// The lines of the volume that holds, or held, a static pod's data: its `mountPath` and its `path`.
pub(super) fn volume_lines<'m>(server: Program<'m>, text: &'m str) -> Option<[Line<'m>; 2]> {
    let value = |line: &'m str, key: &str| {
        let value = line.trim_start_matches([' ', '-']).strip_prefix(key)?;
        Some(value.trim().trim_matches(['"', '\'']).trim_end_matches('/'))
    };
    let find = |key: &str, wanted: &str| {
        numbered_lines(text).find(|it| value(it.text, key) == Some(wanted))
    };
    let is_mount = |it: &Mount| find("mountPath:", &it.inside).zip(find("path:", &it.outside));
    let mounts = || server.run.container.iter().flat_map(|it| &it.mounts);
    let dir = server.value("data-dir");
    let holds_certificates = |it: &Mount| {
        let mut files = server.machine.files.iter();
        files.any(|file| is_within(&file.path, &it.outside) && !file.certificates.is_empty())
    };
    let own = mounts()
        .filter(|it| is_within(dir, &it.inside))
        .chain(mounts().filter(|it| !holds_certificates(it)));
    own.into_iter().find_map(is_mount).map(Into::into)
}

/// Whether a reboot empties it.
fn is_temporary(dir: &str) -> bool {
    ["/tmp", "/run", "/var/run"].iter().any(|it| is_within(dir, it))
}

/// Makes a server use another of its machine's directories.
pub(super) fn use_dir(server: Program<'_>, dir: &str) -> Option<Fix> {
    let machine = server.machine;
    let user = &server.run.user;
    let is_foreign = machine.files.iter().any(|it| is_within(&it.path, dir) && it.owner != *user)
        && user != "root";
    (!is_temporary(dir)).then_some(())?;
    let chown = || Fix::on(machine, format!("chown -R {} {}", quote(user), quote(dir)));
    let chown = is_foreign.then(chown).unwrap_or_default();
    if server.data_dir()? == dir {
        return Some(chown.and(server.restart()));
    } else if !matches!(server.starter, Starter::Kubelet) {
        return Some(chown.and(server.set("data-dir", dir)?));
    }

    let path = server.manifest_path();
    let [mount, host] = volume_lines(server, &machine.file(&path)?.text)?;
    let edits = [(mount, server.value("data-dir")), (host, dir)].into_iter();
    let edits = edits.filter(|(line, value)| !line.text.ends_with(&format!(" {value}")));
    let edits = edits.map(|(line, value)| replace_value(machine, &path, line, value));
    Some(edits.fold(chown, Fix::and).and(server.restart_after_edit()))
}

/// Shows the lines that decide which directory a server uses. With `since_us`, blames those that have
/// changed since.
fn show_dir_settings(server: Program<'_>, finding: &mut Finding, since_us: Option<u64>) {
    let machine = server.machine;
    if since_us.is_some() && (server.has_changed("data-dir") || server.is_typed()) {
        server.blame_setting(finding, "data-dir");
    }
    server.show_setting(finding, "data-dir");

    let path = server.manifest_path();
    let lines = volume_lines(server, machine.text_at(&path, server.run.began_us));
    let is_mounted =
        server.run.container.is_some() && server.data_dir().is_some() && !is_unmounted(server);
    for (at, line) in lines.into_iter().flatten().enumerate() {
        let had_line = |time_us| machine.text_at(&path, time_us).lines().any(|it| it == line.text);
        if !since_us.is_none_or(had_line) {
            machine.blame_line(finding, &path, server.run.began_us, line);
        }
        let note = if at == 0 && !is_mounted { LineNote::MustHoldData } else { LineNote::Related };
        finding.show(machine, &path, line, note);
    }
}

/// Blames the input since which a server no longer finds the data that it had. Returns the commands
/// that give the data back.
pub(super) fn blame_missing_data(server: Program<'_>, finding: &mut Finding) -> Option<Fix> {
    let machine = server.machine;
    let dir = server.data_dir()?;
    let good = server.earlier().find(|it| it.run.served_as.is_some() && !is_unmounted(*it))?;
    let span = good.run.began_us..server.run.began_us;
    let old_dir = good.data_dir()?;
    if old_dir != dir {
        show_dir_settings(server, finding, Some(good.run.began_us));
        machine.file(&format!("{old_dir}/member"))?;
        let note = fill("The data that it had before is still in `{0}`", &[&code(old_dir)]);
        finding.notes.push(note);
        return use_dir(server, old_dir);
    }

    let is_reboot = |it: &Program<'_>| it.run.verb() == "reboot" && span.contains(&it.run.began_us);
    if let Some(reboot) = machine.runs().rfind(is_reboot).filter(|_| is_temporary(dir)) {
        finding.blame_run(reboot, fill("You rebooted {0}", &[&machine.name()]));
        finding.notes.push(fill(
            "`{0}` does not survive a reboot. Keep the data in `/var/lib/etcd`",
            &[&code(dir)],
        ));
        server.show_setting(finding, "data-dir");
        return None;
    }

    let is_data = |it: &&Change| {
        let is_whole = it
            .path
            .strip_prefix(dir)
            .is_some_and(|it| ["", "/member", "/member/wal"].contains(&it));
        // etcd creates these again without a record, so their history need not show a removal.
        is_whole && it.before.is_some() && !["chown", "chmod", ETCD].contains(&&*it.program)
    };
    let removal = machine.changes.iter().filter(|it| span.contains(&it.time_us)).rfind(is_data)?;
    let text = match removal.moved_to {
        Some(_) => machine.describe_removal(removal),
        None => fill("You removed the data of {0}", &[&code(server.value("name"))]),
    };
    finding.blame_change(removal, text);
    let moved = removal.moved_to.as_ref().filter(|_| removal.path == dir);
    use_dir(server, moved.filter(|to| machine.file(to).is_some())?)
}

/// A member began a new, empty cluster, although there was data for it.
pub(crate) fn explain_empty_start(server: Program<'_>) -> Option<Finding> {
    let all = server.machine.all;
    let Origin { first, restore: None } = origin(server) else { return None };
    let is_new =
        first.had_data() == Some(false) && first.value("initial-cluster-state") != "existing";
    let dir = first.data_dir().filter(|_| is_new)?;

    // With its old flags it gets its old IDs, and the leader may then send it everything.
    let had_ids = first.last_working().is_some_and(|it| it.run.served_as == first.run.served_as);
    let peers = server.member().map_or(0, |at| all.known(at).peers.len());
    (!had_ids || peers <= first.values("initial-cluster").count()).then_some(())?;

    // A first start is always empty. It is a fault only after a working run or a restore.
    let restore = unused_restore(server, None);
    (first.last_working().is_some()
        || restore.is_some_and(|it| it.restore.run.began_us < first.run.began_us))
    .then_some(())?;

    let text = if is_unmounted(first) {
        fill(
            "Nothing is mounted at the data directory `{0}`, so etcd started empty inside its container",
            &[&code(first.value("data-dir"))],
        )
    } else {
        fill(
            "etcd on {0} found no data in `{1}`, so it started empty, as a new cluster",
            &[&server.machine.name(), &code(dir)],
        )
    };
    let mut finding = Finding::new(&server.label(), LinkState::Empty, text);
    let fix = blame_missing_data(first, &mut finding).filter(|_| first.run.args == server.run.args);

    // The other members may still have the old cluster, and with it the data.
    let expects_it = |it: &&timeline::facts::Member| {
        it.peers.len() > 1 && it.peers.iter().any(|it| it.listener == server.member())
    };
    let mut others = all.facts.members.iter().filter(|it| it.machine != server.machine.index);
    let other = others.find(expects_it);
    if let Some(other) =
        other.filter(|_| fix.is_none() && first.values("initial-cluster").count() == 1)
    {
        server.show_setting(&mut finding, "initial-cluster");
        server.show_setting(&mut finding, "initial-cluster-state");
        return Some(finding.with_note(fill(
            "Its `--initial-cluster` names only itself, so it is apart from {0}, which still has the old cluster. Remove the old member there, add it again, and start it empty, with the full list and `--initial-cluster-state existing`",
            &[&other.name],
        )));
    }

    show_dir_settings(server, &mut finding, None);
    finding.fix = fix;
    let is_failed_restore =
        |it: &Program<'_>| it.run.verb() == "snapshot restore" && it.run.has_failed();
    // Another machine's restore is no cause where this machine has its own.
    let has_cause =
        !finding.causes.is_empty() || server.machine.runs().any(|it| is_failed_restore(&it));
    let is_here = |it: &UnusedRestore<'_>| it.machine.index == server.machine.index;
    if let Some(unused) = restore.filter(|it| is_here(it) || !has_cause) {
        // A restore while the old data was still being served may have been only a test of the backup.
        let last_us = first.last_working().and_then(|it| it.run.ended_us);
        if finding.causes.is_empty() || Some(unused.restore.run.began_us) > last_us {
            blame_restore(unused.restore, &mut finding);
            finding.fix = None;
        }
        finding.notes.push(unused.describe_place());
        finding.chain.push(ChainLink { name: unused.path.into(), state: LinkState::NotInUse });
        finding.fix =
            finding.fix.or_else(|| use_dir(server, unused.path).filter(|_| is_here(&unused)));
    } else if let Some(failed) = all.runs().filter(is_failed_restore).last() {
        blame_failure(failed, &mut finding);
    } else if restores(server.machine.all).next().is_none()
        && first.last_working().and_then(Program::data_dir).is_some_and(|it| it != dir)
    {
        finding.notes.push(say("No restore has written that directory"));
    }

    finding.fix = finding.fix.map(|it| it.and(restart_clients(server.machine.all)));
    Some(finding.with_probe(Probe::REVISION))
}

impl UnusedRestore<'_> {
    pub(crate) fn describe_place(self) -> Sentence {
        fill(
            "Your restored data is intact, in `{0}` on {1}",
            &[&code(self.path), &self.machine.name()],
        )
    }

    /// There is no repair, because that would give up every write since the snapshot.
    pub(crate) fn explain(self, server: Program<'_>) -> Vec<Finding> {
        let UnusedRestore { restore, machine, path } = self;
        let Some(dir) = server.data_dir() else { return Vec::new() };
        let values: Values<'_> = &[&code(path), &machine.name(), &server.label(), &code(dir)];
        let text = if machine.index == server.machine.index && dir == path {
            fill(
                "{2} has not been restarted since, so it still serves the files that it had open, and not those in `{0}`",
                &values[..3],
            )
        } else {
            fill(
                "A restore only writes a directory, and no member uses `{0}` on {1}: {2} still runs on `{3}`",
                values,
            )
        };
        let mut finding =
            Finding::new(path, LinkState::NotInUse, text).behind(&server.label(), LinkState::Works);
        blame_restore(restore, &mut finding);

        let database = format!("{dir}/member/snap/db");
        let is_copy = |it: &&Change| {
            it.path == database
                && it.time_us >= restore.run.began_us
                && !it.program.starts_with(ETCD)
        };
        if let Some(copy) = server.machine.changes.iter().rfind(is_copy).filter(|_| dir != path) {
            let text =
                fill("You replaced `{0}` on {1}", &[&code(&database), &server.machine.name()]);
            finding.blame_change(copy, text);
            finding.notes.push(say("The old WAL beside that file still has the later writes, and etcd applies them again. A restore must replace the whole data directory"));
        }
        if is_within(parent(path), dir) {
            finding
                .notes
                .push(say("etcd looks for the directory `member` directly in its data directory"));
        }
        finding.notes.push(match server.member().map_or(1, |at| machine.all.known(at).peers.len()) {
            1 => say("A member that starts on it no longer serves the writes since the snapshot"),
            count => fill(
                "One member that starts on it forms a separate cluster. Restore all {0} members from the same snapshot, each with its own name and the same `--initial-cluster`",
                &[&count],
            ),
        });
        show_dir_settings(server, &mut finding, None);

        // The user may have named the directory already, in a file that the server has not read.
        let mut findings = explain_pending(server);
        findings.retain(|it| it.concerns(&[&path.to_lowercase()]));
        findings.insert(0, finding.with_probe(Probe::REVISION));
        findings
    }
}

/// A restore that came after a server's data, and is not in use.
pub(crate) fn describe_unused_restore(server: Program<'_>) -> Vec<Finding> {
    let is_later =
        |it: &UnusedRestore<'_>| it.restore.run.began_us > origin(server).first.run.began_us;
    unused_restore(server, None).filter(is_later).map(|it| it.explain(server)).unwrap_or_default()
}

/// A running server's data has been removed or moved away under it.
pub(crate) fn explain_unlinked(server: Program<'_>) -> Option<Finding> {
    let machine = server.machine;
    let dir = super::services::lost_data_dir(server).filter(|_| server.is_running())?;
    let removal =
        machine.removal(&format!("{dir}/member")).filter(|it| it.time_us > server.run.began_us)?;

    let text = fill(
        "{0} still has its files open, but they are no longer in `{1}`. It exits when it notices, and would then start without its data",
        &[&server.label(), &code(dir)],
    );
    let mut finding = Finding::new(&server.label(), LinkState::Missing, text);
    finding.blame_change(removal, machine.describe_removal(removal));
    Some(finding)
}

/// A member serves a restored snapshot.
pub(crate) fn describe_restore(server: Program<'_>) -> Option<(Finding, &Contents)> {
    let restore = origin(server).restore?;
    let restored = restore.run.restored.as_ref()?;
    let snapshot = code(restore.run.operands().first()?);
    let text = fill(
        "{0} runs on the data of the snapshot `{1}`, which has nothing that was written after revision {2}",
        &[&server.label(), &snapshot, &restored.revision],
    );
    let mut finding = Finding::new(&server.label(), LinkState::Works, text);
    blame_restore(restore, &mut finding);
    Some((finding.with_probe(Probe::REVISION), restored))
}

/// The API server's cache is from before etcd's revision went backwards.
pub(crate) fn explain_stale_cache(api_server: Program<'_>) -> Option<Finding> {
    api_server.machine.is_cache_stale().then_some(())?;
    let member = routes::reached_members(api_server, &routes::API_SERVER_FLAGS).next()?;
    let etcd = api_server.machine.all.member_program(member)?;
    let text = say(
        "etcd's revision went backwards, so the cache of the API server is stale: it may show objects that etcd does not have, and miss changes",
    );
    let fix = api_server.restart().and(restart_clients(api_server.machine.all));
    let mut finding = Finding::new(&api_server.label(), LinkState::Stale, text).with_fix(Some(fix));
    if let Some(restore) = origin(etcd).restore {
        blame_restore(restore, &mut finding);
        finding.notes.push(say("A restore with `--bump-revision` and `--mark-compacted` makes all clients drop their caches"));
    }
    Some(finding.with_probe(Probe::REVISION))
}

/// Each Kubernetes component has a cache, and would wait for revisions that etcd has lost.
fn restart_clients(all: &Machines<'_>) -> Fix {
    let names = [super::API_SERVER, "kube-controller-manager", "kube-scheduler", super::KUBELET];
    let clients =
        all.iter().flat_map(|it| names.into_iter().filter_map(move |name| it.service(name)));
    clients.filter(|it| it.is_running()).fold(Fix::default(), |fix, it| fix.and(it.restart()))
}

/// The API server has been pointed away from the keys that it had.
pub(crate) fn explain_other_keys(api_server: Program<'_>, etcd: Program<'_>) -> Option<Finding> {
    let cluster_id = |it: Program<'_>| Some(it.run.served_as?.cluster_id);
    let is_new = origin(etcd).restore.is_none()
        && etcd.machine.all.runs().any(|it| {
            it.name == ETCD
                && it.run.began_us < origin(etcd).first.run.began_us
                && cluster_id(it).is_some_and(|id| Some(id) != cluster_id(etcd))
        });
    let is_edited = |name: &&str| {
        api_server.setting_edit(name).is_some_and(|it| {
            it.edit.before.is_some()
                && (it.old_value.is_some()
                    || api_server.spot(name).is_some_and(|it| it.value != "/registry"))
        })
    };
    let name = ["etcd-prefix", "etcd-servers-overrides"]
        .into_iter()
        .chain(is_new.then_some("etcd-servers"))
        .find(is_edited)?;
    let text = fill(
        "`--{0}` decides where the API server looks for objects, and changing it moves none of the existing ones",
        &[&name],
    );
    let mut finding = Finding::new(&api_server.label(), LinkState::Empty, text);
    api_server.blame_setting(&mut finding, name);
    Some(finding)
}

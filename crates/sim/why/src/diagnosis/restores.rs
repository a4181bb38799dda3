//! Explains restores and backups that have gone wrong although every member runs.

use super::data::{blame_restore, origin};
use super::peers::{member, running_members};
use super::{Finding, Program, code};
use crate::{LinkState, fill};
use timeline::facts::MemberIndex;

/// The members of one cluster were restored from different snapshots. Raft does not notice: a restore
/// begins a new log, and only the logs are compared.
pub(crate) fn explain_divergence(server: Program<'_>) -> Option<Finding> {
    let all = server.machine.all;
    let at = server.member()?;
    let own = origin(server).restore?;
    let is_peer = |other: &MemberIndex| {
        member(all, at).0.peers.iter().any(|it| it.listener == Some(*other))
            && member(all, *other).1.cluster_id == member(all, at).1.cluster_id
    };
    let revision = |restore: Program<'_>| restore.run.restored.as_ref().map_or(0, |it| it.revision);
    let (other, theirs) = running_members(all).filter(is_peer).find_map(|at| {
        let other = all.member_program(at)?;
        Some((other, origin(other).restore.filter(|it| revision(*it) != revision(own))?))
    })?;

    let text = fill(
        "{0} and {1} were restored from different snapshots, so they answer with different data, and etcd does not notice. Restore all members from the same file",
        &[&server.label(), &other.label()],
    );
    let mut finding = Finding::new(&server.label(), LinkState::Misconfigured, text);
    blame_restore(own, &mut finding);
    blame_restore(theirs, &mut finding);
    Some(finding.with_check("etcdctl endpoint hashkv --cluster".into(), |it| {
        fill("`{0}` shows which member's data differs", &[&it])
    }))
}

/// A server has begun a new log beside a restored database, because the restore put its log elsewhere.
pub(crate) fn explain_separate_wal(server: Program<'_>) -> Option<Finding> {
    let has_wal_dir = |it: Program<'_>| {
        it.run.args.iter().any(|it| it.starts_with("--wal-dir"))
            || it.run.env.iter().any(|it| it.0 == "ETCD_WAL_DIR")
    };
    let restore = origin(server).restore.filter(|it| has_wal_dir(server) && !has_wal_dir(*it))?;
    let text = fill(
        "{0} has a `--wal-dir`, but the restore had none. So it began a new log without the restored keys, and members that join do not get them. Restore again with the same `--wal-dir`",
        &[&server.label()],
    );
    let mut finding = Finding::new(&server.label(), LinkState::Misconfigured, text);
    blame_restore(restore, &mut finding);
    server.show_setting(&mut finding, "wal-dir");
    Some(finding)
}

/// A server runs on a directory that the v2 command `backup` has written.
pub(crate) fn explain_v2_backup(server: Program<'_>) -> Option<Finding> {
    let first = origin(server).first;
    let dir = &first.run.data_dir.as_ref().filter(|it| it.data.is_some())?.path;
    let is_source = |it: &Program<'_>| {
        it.run.verb() == "backup"
            && it.run.code == Some(0)
            && it.value("with-v3") != "true"
            && it.host_path(it.value("backup-dir")) == *dir
    };
    let backup = server.machine.runs().rfind(is_source)?;

    let text = fill(
        "{0} runs on `{1}`, from `etcdctl backup`, which copies only the v2 store. The keys of v3 need `snapshot save` and `snapshot restore`",
        &[&server.label(), &code(dir)],
    );
    let mut finding = Finding::new(&server.label(), LinkState::Empty, text);
    finding.blame_run(backup, fill("You made a backup with the v2 API", &[]));
    Some(finding)
}

/// The etcdctl of 3.3 and 3.4 leaves the snapshot's members in the database, where 3.6 reads them.
pub(super) fn explain_old_tool(server: Program<'_>) -> Option<Finding> {
    server.run.error().contains("member unknown").then_some(())?;
    let attempts = [server].into_iter().chain(server.earlier());
    let restore = attempts
        .filter_map(|it| origin(it).restore)
        .chain(server.machine.runs().rfind(|it| it.run.restored.is_some()))
        .find(|it| it.name == "etcdctl")?;
    let text = fill(
        "The restore has left the snapshot's own members in the data, as an old etcdctl does. Restore again with the `etcdutl` of the server's release",
        &[],
    );
    let mut finding = Finding::new(&server.label(), LinkState::Down, text);
    blame_restore(restore, &mut finding);
    Some(finding)
}

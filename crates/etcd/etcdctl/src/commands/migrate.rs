//! `etcdctl migrate`: copies a data directory's v2 keys into its v3 database. Crate `member` does
//! the conversion. Left out: `--transformer`, which needs an external program.

use member::{Migrated, migrate};

use crate::data_dir::{self, read_snapshots_and_wal};
use crate::exit::Exit;
use crate::process::{Invocation, report_unsupported};

pub(super) async fn run(invocation: Invocation<'_>) -> Result<(), Exit> {
    if !invocation.flags.text("transformer").is_empty() {
        return Err(Exit::silent(report_unsupported(invocation.system, "migrate --transformer")));
    }
    invocation.print("using default transformer\n");
    let files = invocation.system.files();
    let dir = invocation.flags.text("data-dir");
    let mut found = read_snapshots_and_wal(&invocation).map_err(Exit::error)?;
    let wall_us = invocation.system.wall_us();
    let unix_ns = i64::try_from(wall_us.saturating_mul(1_000)).unwrap_or(i64::MAX);
    let no_ttl = invocation.flags.bool("no-ttl");
    let Migrated { told, .. } = migrate(&found, no_ttl, unix_ns).map_err(Exit::error)?;
    told.iter().for_each(|line| invocation.print(format!("{line}\n")));
    let path = data_dir::db_path(dir);
    data_dir::lock(&invocation, &path, "").await;
    // Reread the database, which the lock's holder may have changed. Like the real tool, keep the
    // v2 tree that was read earlier.
    if let Some(held) = found.iter_mut().find(|file| file.path == "member/snap/db") {
        held.bytes = files.read_file(&path).map_err(Exit::error)?.into();
    }
    match migrate(&found, no_ttl, unix_ns).map_err(Exit::error)?.db {
        Some(db) => {
            files.write_file(&path, &db).map_err(Exit::error)?;
            invocation.print("finished transforming keys\n");
        }
        None => invocation.print("no v2 keys to migrate\n"),
    }
    Ok(())
}

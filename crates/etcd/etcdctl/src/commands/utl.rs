//! etcdutl's `backup`, `check v2store` and `defrag`, and the hint that replaces `snapshot save`.

use cobra::releases::v3_5;

use super::defrag;
use crate::data_dir::read_snapshots_and_wal;
use crate::exit::Exit;
use crate::process::Invocation;
use crate::v2::backup::{BackupDirs, create_backup};

pub(super) async fn backup(invocation: &Invocation<'_>) -> Result<(), Exit> {
    let flags = &invocation.flags;
    let dirs = BackupDirs {
        data_dir: flags.text("data-dir"),
        wal_dir: flags.text("wal-dir"),
        backup_dir: flags.text("backup-dir"),
        backup_wal_dir: flags.text("backup-wal-dir"),
    };
    let copied = create_backup(invocation.system, &dirs, flags.bool("with-v3")).await;
    copied.map_err(|()| Exit::silent(1))
}

pub(super) fn check_v2_store(invocation: &Invocation<'_>) -> Result<(), Exit> {
    let files = read_snapshots_and_wal(invocation).map_err(Exit::error)?;
    let found = member::find_custom_v2_content(&files).map_err(Exit::error)?;
    // Earlier patches pass a directory whose WAL still makes 3.6 panic.
    let checks_wal = invocation.system.release() >= v3_5(32);
    let both = "both v2store and WAL records";
    match (found.in_snapshot, found.in_wal && checks_wal) {
        (true, true) => Err(Exit::error(format!("detected custom v2 content in {both}"))),
        (true, false) => Err(Exit::error("detected custom content in v2store")),
        (false, true) => Err(Exit::error("detected custom v2 content in WAL records")),
        (false, false) => {
            let checked = if checks_wal { both } else { "v2store" };
            invocation.print(format!("No custom content found in {checked}.\n"));
            Ok(())
        }
    }
}

pub(super) async fn defrag(invocation: &Invocation<'_>) -> Result<(), Exit> {
    defrag::defrag_offline(invocation, invocation.flags.text("data-dir")).await
}

pub(super) fn print_save_hint(invocation: &Invocation<'_>) -> Result<(), Exit> {
    let deprecated = "Command \"save\" is deprecated";
    invocation
        .print_stderr(format!("{deprecated}, Use `etcdctl snapshot save` to download snapshot\n"));
    Err(Exit::bad_args("In order to download snapshot use: `etcdctl snapshot save ...`"))
}

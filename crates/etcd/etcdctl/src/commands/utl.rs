//! etcdutl's `backup` and `defrag`, and the hint that replaces `snapshot save`.

use super::defrag;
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

pub(super) async fn defrag(invocation: &Invocation<'_>) -> Result<(), Exit> {
    defrag::defrag_offline(invocation, invocation.flags.text("data-dir")).await
}

pub(super) fn print_save_hint(invocation: &Invocation<'_>) -> Result<(), Exit> {
    let deprecated = "Command \"save\" is deprecated";
    invocation
        .print_stderr(format!("{deprecated}, Use `etcdctl snapshot save` to download snapshot\n"));
    Err(Exit::bad_args("In order to download snapshot use: `etcdctl snapshot save ...`"))
}

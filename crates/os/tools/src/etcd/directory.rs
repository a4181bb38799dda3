//! etcd's checks of its data directory: the contents (`identifyDataDirOrDie`) and write access
//! (`fileutil.TouchDirAll`) at the start, and the periodic purge of old files (`purgeFile`).

use etcdmain::{DataDirError, Log, PurgeFailure};
use posix::{ByteString, EXECUTE, Exit, FsError, Kind, Process, READ, WRITE, path};
use proto::Profile;

use crate::go_files::go_error;

/// etcd creates its directories with access for the owner only.
const DIRECTORY_MODE: u32 = 0o700;
/// `purgeFileInterval`.
const PURGE_INTERVAL_US: u64 = 30_000_000;

/// Lists the data directory, if it exists, and warns about unexpected entries. If it cannot be
/// listed, logs the fatal error and returns false.
pub(super) async fn check_contents(
    process: &Process,
    log: &Log<'_>,
    dir: &str,
) -> Result<bool, Exit> {
    let files = process.files();
    let full = process.absolute_path(dir);
    let error = match files.node(&full) {
        Ok(node) if matches!(node.kind, Kind::Directory) => {
            if files.access(&full, READ).is_ok() {
                None
            } else {
                Some(format!("open {dir}: permission denied"))
            }
        }
        Ok(_) => Some(format!("readdirent {dir}: not a directory")),
        Err(posix::DENIED) => Some(format!("open {dir}: permission denied")),
        Err(_) => return Ok(true),
    };
    if let Some(error) = error {
        log.list_dir_failed(dir, &error).await?;
        return Ok(false);
    }
    for name in files.list(&full) {
        log.warn_unexpected_file(dir, &name.text()).await?;
    }
    Ok(true)
}

/// Creates the data directory. Returns the outermost directory that it had to create.
pub(super) fn create(process: &Process, dir: &[u8]) -> Result<Option<ByteString>, DataDirError> {
    let files = process.files();
    let missing = path::ancestors(dir).chain([dir]).filter(|path| !files.exists(path));
    let first = missing.min_by_key(|path| path.len()).map(ByteString::from);
    let shown = String::from_utf8_lossy(dir);
    let failed = |operation: &str, path: &str, error: FsError| {
        let dir_kind = if path.ends_with("/member/.touch") { "member" } else { "data" };
        let text =
            format!("cannot access {dir_kind} directory: {operation} {path}: {}", go_error(error));
        DataDirError::Directory(text)
    };
    files.make_dirs(dir, process.user).map_err(|error| failed("mkdir", &shown, error))?;
    if first.is_some() {
        let _ = files.set_mode(dir, DIRECTORY_MODE);
        return Ok(first);
    }
    if let Err(error) = files.access(dir, WRITE | EXECUTE) {
        return Err(failed("open", &format!("{shown}/.touch"), error));
    }
    let member = path::join(dir, "member");
    if files.node(&member).is_ok() && files.access(&member, WRITE | EXECUTE).is_err() {
        return Err(if process.kernel.profile() >= Profile::V3_6 {
            failed("open", &format!("{shown}/member/.touch"), posix::DENIED)
        } else {
            DataDirError::Snapshots(format!("{shown}/member/snap"))
        });
    }
    match files.access(&path::join(&member, "snap/db"), READ | WRITE) {
        Err(posix::DENIED) => Err(DataDirError::Database(format!("{shown}/member/snap/db"))),
        _ => Ok(None),
    }
}

/// The directories from which a running etcd purges old files, each with the kind of its files.
pub(super) struct PurgeDirs([(&'static str, String); 2]);

impl PurgeDirs {
    /// The paths are as given in the flags, where an empty `wal_dir` means the default.
    pub(super) fn new(data_dir: &str, wal_dir: &str) -> PurgeDirs {
        let member = format!("{}/member", data_dir.trim_end_matches('/'));
        let wal_dir = if wal_dir.is_empty() { format!("{member}/wal") } else { wal_dir.into() };
        PurgeDirs([("snap", format!("{member}/snap")), ("wal", wal_dir)])
    }

    /// Resolves at the first purge that cannot read one of the directories. etcd keeps its files
    /// open, so this is how it notices that they were moved or deleted.
    pub(super) async fn wait_for_failure(&self, process: &Process) -> PurgeFailure {
        let files = process.files();
        // The machine's copy of the data directory is empty until a program asks for its files.
        for (_, dir) in &self.0 {
            let dir = process.absolute_path(dir);
            for path in [path::parent(&dir), &dir] {
                let created = files.make_dir(path, process.user);
                let _ = created.and_then(|()| files.set_mode(path, DIRECTORY_MODE));
            }
        }
        loop {
            process.kernel.sleep_us(PURGE_INTERVAL_US).await;
            for (kind, dir) in &self.0 {
                let path = [process.absolute_path(dir)];
                // The copy may be older than the member's first write.
                if !files.exists(&path[0]) {
                    process.kernel.fetch_data_dirs(&path).await;
                }
                if let Err(error) = files.access(&path[0], READ) {
                    return PurgeFailure {
                        kind,
                        error: format!("open {dir}: {}", go_error(error)),
                    };
                }
            }
        }
    }
}

//! A member's data directory: its creation, its locks, and reading it at the start.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use etcdmain::PurgeFailure;
use member::DiskFile;
use transport::file_lock::try_lock;
use transport::os::{decode_path, make_private_dirs, path_error};

use super::files::DurableFs;
use super::segment::Segment;

/// The member's names for its files, whatever `--wal-dir` says.
const WAL_DIR: &str = "member/wal/";
const SNAP_DIR: &str = "member/snap/";
pub(super) const DB: &str = "member/snap/db";
/// The ending of the database of a snapshot from the leader, until it becomes the member's own.
pub(super) const RECEIVED_DB: &str = ".snap.db";

#[derive(Clone)]
pub(crate) struct DataDir {
    root: PathBuf,
    wal: PathBuf,
}

/// The locks that keep other processes out. The one on the directory covers the times at which the
/// database is missing or is being replaced; the one on the database is the lock that etcd takes.
pub(crate) struct Locks {
    pub(super) directory: Option<File>,
    pub(super) db: Option<File>,
    /// The last WAL file.
    pub(super) wal: Option<Segment>,
}

/// A directory that this process may write to.
pub(crate) struct OpenDir {
    pub(super) dir: DataDir,
    pub(super) locks: Locks,
    pub(super) files: DurableFs,
}

impl DataDir {
    /// An empty `wal_dir` means the default.
    pub(crate) fn new(data_dir: &str, wal_dir: &str) -> DataDir {
        let root = decode_path(data_dir);
        let wal = if wal_dir.is_empty() { root.join("member/wal") } else { decode_path(wal_dir) };
        DataDir { root, wal }
    }

    /// The real path of one of the member's files.
    pub(super) fn path(&self, name: &str) -> PathBuf {
        name.strip_prefix(WAL_DIR).map_or_else(|| self.root.join(name), |name| self.wal.join(name))
    }

    pub(crate) fn db_path(&self) -> PathBuf {
        self.path(DB)
    }

    fn snap_dir(&self) -> PathBuf {
        self.root.join("member/snap")
    }

    pub(crate) fn has_wal(&self) -> bool {
        list(&self.wal, WAL_DIR).is_ok_and(|names| names.iter().any(|it| member::is_log_file(it)))
    }

    /// Creates the directory if it is missing, and returns whether it was (`fileutil.TouchDirAll`).
    pub(crate) fn create(&self) -> Result<bool, String> {
        let is_new = !self.root.exists();
        for (dir, label) in [(self.root.clone(), "data"), (self.root.join("member"), "member")] {
            let failed = |error| format!("cannot access {label} directory: {error}");
            make_private_dirs(&dir).map_err(|error| failed(path_error("mkdir", &dir, &error)))?;
            let probe = dir.join(".touch");
            fs::write(&probe, "").map_err(|error| failed(path_error("open", &probe, &error)))?;
            let _ = fs::remove_file(probe);
        }
        let snap = self.snap_dir();
        make_private_dirs(&snap).map_err(|error| {
            format!("create snapshot directory error: {}", path_error("mkdir", &snap, &error))
        })?;
        Ok(is_new)
    }

    /// `None` while another process uses the directory.
    pub(crate) fn try_lock(&self) -> Result<Option<Locks>, String> {
        let directory = File::open(self.snap_dir()).ok();
        if !directory.as_ref().is_none_or(try_lock) {
            return Ok(None);
        }
        let db = match File::options().read(true).write(true).open(self.db_path()) {
            Ok(file) => Some(file),
            Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {
                let error = path_error("open", self.db_path(), &error);
                return Err(format!("failed to open database: {error}"));
            }
            Err(_) => None,
        };
        Ok(db.as_ref().is_none_or(try_lock).then_some(Locks { directory, db, wal: None }))
    }

    /// Locks the last WAL file before it is read: with `--wal-dir`, a process with another data
    /// directory may be appending to it. Also syncs it, because the member takes every entry that it
    /// reads as durable, and a killed process may have left some only in the page cache.
    pub(crate) fn lock_wal(&self, locks: &mut Locks, syncs: bool) -> Result<(), String> {
        let names = list(&self.wal, WAL_DIR).unwrap_or_default();
        let Some(name) = names.into_iter().filter(|name| member::is_log_file(name)).max() else {
            return Ok(());
        };
        let files = DurableFs { syncs };
        let path = self.path(&name);
        let segment = files.open_segment(&path, name)?;
        files.sync(&segment.file).map_err(|error| path_error("sync", &path, &error))?;
        locks.wal = Some(segment);
        Ok(())
    }

    /// Removes the databases of earlier snapshots that a crash has left (`ReleaseSnapDBs`). Their
    /// names sort by index.
    pub(super) fn release_snap_dbs(&self, name: &str) {
        for other in list(&self.snap_dir(), SNAP_DIR).unwrap_or_default() {
            if other.trim_end_matches(".tmp").ends_with(RECEIVED_DB) && other.as_str() < name {
                let _ = fs::remove_file(self.path(&other));
            }
        }
    }

    /// The WAL, the snapshots and the databases.
    pub(crate) fn read(&self) -> Result<Vec<DiskFile>, String> {
        let mut names = Vec::new();
        for (dir, prefix) in [(&self.wal, WAL_DIR), (&self.snap_dir(), SNAP_DIR)] {
            match list(dir, prefix) {
                Ok(found) => names.extend(found),
                Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                Err(error) => return Err(path_error("open", dir, &error)),
            }
        }
        names.retain(|name| {
            name == DB || [".wal", ".snap", RECEIVED_DB].iter().any(|it| name.ends_with(it))
        });
        names.sort();
        let read = |name: String| {
            let path = self.path(&name);
            let bytes = fs::read(&path).map_err(|error| path_error("open", &path, &error))?;
            Ok(DiskFile { path: name, bytes: bytes.into() })
        };
        names.into_iter().map(read).collect()
    }

    /// Creates the WAL directory, and makes all the directories durable.
    pub(crate) fn open(self, locks: Locks, syncs: bool) -> Result<OpenDir, String> {
        let files = DurableFs { syncs };
        make_private_dirs(&self.wal).map_err(|error| path_error("mkdir", &self.wal, &error))?;
        for dir in [&self.wal, &self.snap_dir(), &self.root.join("member")] {
            files.sync_parent(dir)?;
        }
        // The directory above belongs to someone else, and may not be readable.
        let _ = files.sync_parent(&self.root);
        Ok(OpenDir { dir: self, locks, files })
    }

    /// Fails as etcd's periodic purge does once a directory has been moved or deleted.
    pub(super) fn check_listable(&self) -> Result<(), PurgeFailure> {
        for (kind, dir) in [("snap", &self.snap_dir()), ("wal", &self.wal)] {
            match fs::read_dir(dir) {
                // Other errors, such as a lack of descriptors, pass.
                Err(error) if error.kind() == io::ErrorKind::NotFound => {
                    return Err(PurgeFailure { kind, error: path_error("open", dir, &error) });
                }
                _ => {}
            }
        }
        Ok(())
    }
}

/// The entries of a directory, each with `prefix` before its name.
fn list(dir: &Path, prefix: &str) -> io::Result<Vec<String>> {
    let name = |entry: fs::DirEntry| format!("{prefix}{}", entry.file_name().to_string_lossy());
    fs::read_dir(dir)?.map(|entry| entry.map(name)).collect()
}

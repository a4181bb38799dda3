//! The log lines about the data directory.

use golang::quote::log_string as json_string;
use posix::Exit;

use super::{Log, Place, TRACE};

impl Log<'_> {
    /// Logs why the data directory cannot be listed.
    pub async fn unlisted(&self, dir: &str, error: &str) -> Result<(), Exit> {
        if self.is_old() {
            return self.old('C', "etcdmain", &format!("error listing data dir: {dir}")).await;
        }
        let place = format!("etcdmain/etcd.go:{}", self.line([434, 227, 201]));
        let fields = [
            ("dir", json_string(dir)),
            ("error", json_string(error)),
            ("stacktrace", json_string(TRACE)),
        ];
        self.zap("fatal", false, &place, "failed to list data directory", &fields).await
    }

    /// Warns about an entry of the data directory, unless etcd expects it there.
    pub async fn stray(&self, dir: &str, name: &str) -> Result<(), Exit> {
        if ["member", "proxy"].contains(&name) {
            return Ok(());
        }
        if self.is_old() {
            let text = format!(
                "found invalid file/dir {name} under data dir {dir} (Ignore this if you are upgrading etcd)"
            );
            return self.old('W', "etcdmain", &text).await;
        }
        let place = format!("etcdmain/etcd.go:{}", self.line([445, 238, 212]));
        let fields = [("filename", json_string(name)), ("data-dir", json_string(dir))];
        self.zap("warn", false, &place, "found invalid file under data directory", &fields).await
    }

    /// Logs that the data directory belongs to both a member and a v2 proxy.
    pub async fn member_and_proxy(&self) -> Result<(), Exit> {
        if self.is_old() {
            let text = "invalid datadir. Both member and proxy directories exist.";
            return self.old('C', "etcdmain", text).await;
        }
        let place = format!("etcdmain/etcd.go:{}", self.line([454, 247, 221]));
        let text = "invalid datadir; both member and proxy directories exist";
        self.zap("fatal", false, &place, text, &[("stacktrace", json_string(TRACE))]).await
    }

    pub async fn purge_failed(&self, failure: &PurgeFailure) -> Result<(), Exit> {
        let text = format!("failed to purge {} file", failure.kind);
        if self.is_old() {
            return self.old('C', "etcdserver", &format!("{text} {}", failure.error)).await;
        }
        let place = format!("etcdserver/server.go:{}", self.line([879, 613, 613]));
        let fields = [("error", json_string(&failure.error)), ("stacktrace", json_string(TRACE))];
        self.zap("fatal", false, &place, &text, &fields).await
    }

    /// Logs the panic of `backend.New`, and exits with Go's status for a panic.
    async fn database_denied(&self, path: &str) -> Result<(), Exit> {
        let error = format!("open {path}: permission denied");
        if self.is_old() {
            self.old('C', "mvcc/backend", &format!("cannot open database at {path} ({error})"))
                .await?;
            return Err(Exit(2));
        }
        let fields = [
            ("path", json_string(path)),
            ("error", json_string(&error)),
            ("stacktrace", json_string(TRACE)),
        ];
        self.zap("panic", false, "backend/backend.go:189", "failed to open database", &fields)
            .await?;
        Err(Exit(2))
    }

    /// Logs why a directory is not writable.
    pub async fn unusable(&self, error: &Unusable) -> Result<(), Exit> {
        if let Unusable::Database(path) = error {
            return self.database_denied(path).await;
        }
        let Unusable::Snapshots(path) = error else {
            let Unusable::Directory(text) = error else { return Ok(()) };
            return self.fatal(Place::Start, text).await;
        };
        let error = format!("mkdir {path}: permission denied");
        if self.is_old() {
            let text = format!("create snapshot directory error: {error}");
            return self.old('C', "etcdserver", &text).await;
        }
        let fields = [
            ("path", json_string(path)),
            ("error", json_string(&error)),
            ("stacktrace", json_string(TRACE)),
        ];
        let text = "failed to create snapshot directory";
        self.zap("fatal", false, "etcdserver/server.go:358", text, &fields).await
    }
}

/// Why etcd cannot write to its data directory.
pub enum Unusable {
    Directory(String),
    /// Up to 3.5, the snapshot directory is checked last.
    Snapshots(String),
    /// The database belongs to another user, as after a start with `sudo`.
    Database(String),
}

/// A directory that the periodic purge of old files cannot read.
pub struct PurgeFailure {
    /// `snap` or `wal`.
    pub kind: &'static str,
    pub error: String,
}

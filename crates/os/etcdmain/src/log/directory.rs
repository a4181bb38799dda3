//! The log lines about the data directory.

use golang::quote::quote_for_log as json_string;
use posix::Exit;

use super::{Log, STACK_TRACE};

impl Log<'_> {
    /// Logs why the data directory cannot be listed.
    pub async fn list_dir_failed(&self, dir: &str, error: &str) -> Result<(), Exit> {
        if self.is_capnslog() {
            return self
                .write_capnslog('C', "etcdmain", &format!("error listing data dir: {dir}"))
                .await;
        }
        let place = format!("etcdmain/etcd.go:{}", self.source_line([434, 227, 201]));
        let fields = [
            ("dir", json_string(dir)),
            ("error", json_string(error)),
            ("stacktrace", json_string(STACK_TRACE)),
        ];
        self.write_zap("fatal", false, &place, "failed to list data directory", &fields).await
    }

    /// Warns about an entry of the data directory, unless etcd expects it there.
    pub async fn warn_unexpected_file(&self, dir: &str, name: &str) -> Result<(), Exit> {
        if ["member", "proxy"].contains(&name) {
            return Ok(());
        }
        if self.is_capnslog() {
            let text = format!(
                "found invalid file/dir {name} under data dir {dir} (Ignore this if you are upgrading etcd)"
            );
            return self.write_capnslog('W', "etcdmain", &text).await;
        }
        let place = format!("etcdmain/etcd.go:{}", self.source_line([445, 238, 212]));
        let fields = [("filename", json_string(name)), ("data-dir", json_string(dir))];
        self.write_zap("warn", false, &place, "found invalid file under data directory", &fields)
            .await
    }

    /// Logs that the data directory belongs to both a member and a v2 proxy.
    pub async fn member_proxy_conflict(&self) -> Result<(), Exit> {
        if self.is_capnslog() {
            let text = "invalid datadir. Both member and proxy directories exist.";
            return self.write_capnslog('C', "etcdmain", text).await;
        }
        let place = format!("etcdmain/etcd.go:{}", self.source_line([454, 247, 221]));
        let text = "invalid datadir; both member and proxy directories exist";
        self.write_zap("fatal", false, &place, text, &[("stacktrace", json_string(STACK_TRACE))])
            .await
    }

    pub async fn purge_failed(&self, failure: &PurgeFailure) -> Result<(), Exit> {
        let text = format!("failed to purge {} file", failure.kind);
        if self.is_capnslog() {
            return self
                .write_capnslog('C', "etcdserver", &format!("{text} {}", failure.error))
                .await;
        }
        let place = format!("etcdserver/server.go:{}", self.source_line([879, 613, 613]));
        let fields =
            [("error", json_string(&failure.error)), ("stacktrace", json_string(STACK_TRACE))];
        self.write_zap("fatal", false, &place, &text, &fields).await
    }
}

/// A directory that the periodic purge of old files cannot read.
pub struct PurgeFailure {
    /// `snap` or `wal`.
    pub kind: &'static str,
    pub error: String,
}

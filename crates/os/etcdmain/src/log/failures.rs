//! How etcd ends when its data is damaged or refused. Most of these errors are logged where they
//! are found, and many are panics, so they never reach `main` and its `discovery failed`.
//!
//! A member reports an error as text, whose beginning identifies it here.

use golang::quote::quote_for_log as json_string;
use posix::Exit;
use proto::Profile;

use super::{Log, STACK_TRACE};

/// The exit status of a Go program that panics.
const PANIC: Exit = Exit(2);

/// An error that etcd logs where it finds it.
struct Failure {
    /// How the member's text begins. The rest is the underlying error, if there is a `message`.
    prefix: &'static str,
    /// zap's level: `panic`, `fatal`, or `error` for one that `main` then reports too.
    level: &'static str,
    /// zap's message, if it is not the member's text.
    message: Option<&'static str>,
    /// The package in capnslog's line.
    package: &'static str,
    /// zap's caller in 3.5, 3.6 and 3.7.
    callers: [&'static str; 3],
}

const SNAP_DIR_ERROR: &str = "create snapshot directory error: ";

const FAILURES: [Failure; 11] = [
    Failure {
        prefix: SNAP_DIR_ERROR,
        level: "fatal",
        message: Some("failed to create snapshot directory"),
        package: "etcdserver",
        callers: [
            "etcdserver/server.go:358",
            "etcdserver/bootstrap.go:216",
            "etcdserver/bootstrap.go:216",
        ],
    },
    Failure {
        prefix: "create wal error: ",
        level: "panic",
        message: Some("failed to create WAL"),
        package: "etcdserver",
        callers: [
            "etcdserver/raft.go:434",
            "etcdserver/bootstrap.go:694",
            "etcdserver/bootstrap.go:694",
        ],
    },
    Failure {
        prefix: "recovering backend from snapshot error: ",
        level: "panic",
        message: Some("failed to recover v3 backend from snapshot"),
        package: "etcdserver",
        callers: [
            "etcdserver/server.go:515",
            "etcdserver/bootstrap.go:424",
            "etcdserver/bootstrap.go:446",
        ],
    },
    Failure {
        prefix: "failed to open database: ",
        level: "panic",
        message: Some("failed to open database"),
        package: "mvcc/backend",
        callers: ["backend/backend.go:182", "backend/backend.go:205", "backend/backend.go:215"],
    },
    Failure {
        prefix: "tocommit(",
        level: "panic",
        message: None,
        package: "raft",
        callers: [
            "etcdserver/zap_raft.go:101",
            "etcdserver/zap_raft.go:102",
            "etcdserver/zap_raft.go:102",
        ],
    },
    Failure {
        prefix: "failed to update; member unknown",
        level: "panic",
        message: None,
        package: "etcdserver/membership",
        callers: ["membership/cluster.go:503"; 3],
    },
    Failure {
        prefix: "detected disallowed v2 WAL",
        level: "panic",
        message: None,
        package: "etcdserver",
        callers: ["etcdserver/apply_v2.go:31"; 3],
    },
    Failure {
        prefix: "detected disallowed custom content",
        level: "error",
        message: Some("illegal v2store content"),
        package: "etcdserver",
        callers: ["etcdserver/bootstrap.go:409"; 3],
    },
    Failure {
        prefix: "open wal error: ",
        level: "fatal",
        message: Some("failed to open WAL"),
        package: "etcdserver",
        callers: [
            "etcdserver/storage.go:95",
            "etcdserver/bootstrap.go:621",
            "etcdserver/bootstrap.go:637",
        ],
    },
    Failure {
        prefix: "read wal error (",
        level: "fatal",
        message: Some("failed to read WAL, cannot be repaired"),
        package: "etcdserver",
        callers: [
            "etcdserver/storage.go:104",
            "etcdserver/bootstrap.go:631",
            "etcdserver/bootstrap.go:647",
        ],
    },
    Failure {
        prefix: "failed to save Raft hard state and entries: ",
        level: "fatal",
        message: Some("failed to save Raft hard state and entries"),
        package: "etcdserver",
        callers: ["etcdserver/raft.go:246", "etcdserver/raft.go:255", "etcdserver/raft.go:257"],
    },
];

/// The panics that bypass etcd's logger.
const UNLOGGED_PANICS: [&str; 2] = ["cannot use none as id", "unmarshal should never fail"];

impl Log<'_> {
    /// Logs an error about the member's data as etcd does. Returns if `main` reports the error.
    pub(super) async fn exit_on_bad_data(&self, text: &str) -> Result<(), Exit> {
        if UNLOGGED_PANICS.iter().any(|prefix| text.starts_with(prefix)) {
            return self.panic(text).await;
        }
        let Some(failure) = FAILURES.iter().find(|it| text.starts_with(it.prefix)) else {
            return Ok(());
        };
        let error = match failure.prefix.strip_suffix([' ', '(']) {
            Some(_) => text[failure.prefix.len()..].trim_end_matches(") and cannot be repaired"),
            None => text,
        };
        let is_database = failure.package == "mvcc/backend";
        let message = match failure.message {
            _ if self.is_capnslog() && is_database => {
                &format!("cannot open database at {} ({error})", self.db)
            }
            Some(message) if !self.is_capnslog() => message,
            _ => text,
        };
        if self.is_capnslog() {
            self.write_capnslog('C', failure.package, message).await?;
        } else {
            let mut fields = Vec::new();
            fields.extend(is_database.then(|| ("path", json_string(&self.db))));
            let snap_dir = self.db.trim_end_matches("/db");
            fields.extend(
                (failure.prefix == SNAP_DIR_ERROR).then(|| ("path", json_string(snap_dir))),
            );
            fields.extend(failure.message.map(|_| ("error", json_string(error))));
            fields.push(("stacktrace", json_string(STACK_TRACE)));
            let [v3_5, v3_6, v3_7] = failure.callers;
            let caller = match self.profile() {
                Profile::V3_6 => v3_6,
                Profile::V3_7 => v3_7,
                _ => v3_5,
            };
            let logger = if failure.package == "raft" { "raft" } else { "" };
            self.write_zap_named(failure.level, logger, caller, message, &fields).await?;
        }
        match failure.level {
            "panic" => self.panic(message).await,
            "fatal" => Err(Exit(1)),
            _ => Ok(()),
        }
    }

    /// Ends like a Go program that panics, but without a stack trace.
    pub(super) async fn panic(&self, message: &str) -> Result<(), Exit> {
        self.system.print(true, format!("panic: {message}\n")).await?;
        Err(PANIC)
    }
}

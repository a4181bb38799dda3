//! What a machine reports about itself for a diagnosis: its files and who changed them, the programs
//! that ran on it, and its services. Crate `host` fills it in.
//!
//! Paths are absolute, and are the machine's unless a field says otherwise.

use std::collections::BTreeMap;

pub use host_query::{
    Failure, FailureKind, Invocation, Manifest, StaticPods, Unit, UnitLoadError, UnitResult,
};
use primitives::Micros;
use serde::{Deserialize, Serialize};
use timeline::facts::TypedLine;
use world_view::Contents;
use world_view::kubernetes::control_plane::MachineReport;
use world_view::kubernetes::storage::StorageReport;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Inspection {
    /// Empty if machines have no network.
    pub address: String,
    /// Its wall clock at virtual time zero.
    pub epoch_us: u64,
    /// The host names that it knows, with their addresses.
    pub names: BTreeMap<String, String>,
    /// Without the system's own programs and logs.
    pub files: Vec<File>,
    /// The changes that the user's commands made, the oldest first.
    pub changes: Vec<Change>,
    /// The lines typed on it, the latest first.
    pub lines: Vec<ShellLine>,
    /// The shell's variables for etcd and its clients, as the typed lines have left them.
    pub assignments: Vec<Assignment>,
    /// The user's programs and the servers, in the order of their starts.
    pub executions: Vec<Execution>,
    pub units: Vec<Unit>,
    /// `None` without a running kubelet.
    pub static_pods: Option<StaticPods>,
    pub kubernetes: MachineReport,
    pub storage: StorageReport,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ShellLine {
    pub typed: TypedLine,
    /// It has run `lab why`.
    pub is_question: bool,
    /// The variables that expanded to nothing.
    pub empty_variables: Vec<String>,
    pub has_empty_substitution: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Assignment {
    pub variable: Variable,
    pub is_exported: bool,
    pub line: TypedLine,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Variable {
    pub name: String,
    pub value: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct File {
    pub path: String,
    pub is_dir: bool,
    pub owner: String,
    pub mode: u32,
    /// Empty for a long or a binary file, and for a PEM file.
    pub text: String,
    /// What its text sets, in order. `None` if it has a syntax error.
    pub settings: Option<Vec<Setting>>,
    /// Those of a PEM file or a kubeconfig.
    pub certificates: Vec<Certificate>,
    /// For a private key, a hash of its public key.
    pub key: Option<u64>,
    /// For a data directory, a hash of its database and its log.
    pub data: Option<u64>,
    /// It is a bbolt database, without the hash that ends a snapshot.
    pub is_bare_database: bool,
    /// For a snapshot or a data directory.
    pub contents: Option<Contents>,
    /// For a data directory, from its log.
    pub cluster_id: Option<u64>,
}

impl File {
    /// The last one wins.
    pub fn setting(&self, name: &str) -> Option<&Setting> {
        self.settings.as_ref()?.iter().rfind(|it| it.name == name)
    }
}

/// A flag, a variable, or a key of a unit or a configuration file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Setting {
    /// A flag has no hyphens in front, and one of etcd's variables has the name of its flag.
    pub name: String,
    /// Without quotes, and with its variables unexpanded. For a unit's command, its program.
    pub value: String,
    /// From 1.
    pub line: usize,
    /// The part of that line from its name to the end of its value.
    pub written: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Certificate {
    pub name: String,
    /// A hash of its public key.
    pub key: u64,
    pub subject: Principal,
    pub issuer: Principal,
    pub is_ca: bool,
    pub is_for_servers: bool,
    pub is_for_clients: bool,
    /// Its DNS names and IP addresses.
    pub hosts: Vec<String>,
    pub not_before_s: i64,
    pub not_after_s: i64,
    /// `not_after_s` as a date.
    pub end_date: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Principal {
    pub name_hash: u64,
    /// Empty if the certificate has none.
    pub key_id: Vec<u8>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub enum Author {
    Line(TypedLine),
    /// A command of `ssh`, `scp` or `kubectl exec`, whose line is known only to another machine.
    Remote,
    /// systemd, cron or the kubelet.
    #[default]
    Service,
}

impl Author {
    pub fn line(&self) -> Option<&TypedLine> {
        if let Author::Line(line) = self { Some(line) } else { None }
    }
}

/// Its result is the `before` of the path's next change, or else the present file.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Change {
    pub time_us: Micros,
    pub author: Author,
    /// Empty for the shell, and for a copy from another machine.
    pub program: String,
    pub path: String,
    /// `None` if the path did not exist.
    pub before: Option<File>,
    pub moved_to: Option<String>,
}

/// One run of a program. A server's identical failures in a row count as one, with the last one's end.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Execution {
    pub program: String,
    pub pid: u32,
    pub author: Author,
    pub user: String,
    pub cwd: String,
    /// The words after the program's name.
    pub args: Vec<String>,
    /// The variables that configure etcd and its clients.
    pub env: Vec<Variable>,
    /// Its standard input is a pipe.
    pub reads_pipe: bool,
    pub unit: Option<String>,
    pub container: Option<Container>,
    pub began_us: Micros,
    /// `None` while it runs.
    pub ended_us: Option<Micros>,
    /// `None` after a signal.
    pub code: Option<i32>,
    /// `None` if it did not get past its command line.
    pub invocation: Option<Invocation>,
    pub failure: Option<Failure>,
    /// The end of its standard error, if it failed.
    pub error_text: String,
    /// The paths that the file system refused it, as it sees them, the oldest first.
    pub refusals: Vec<Refusal>,
    /// A server has been ready.
    pub served_as: Option<Identity>,
    pub http_status: u32,
    /// The start of the body, if that status is an error.
    pub http_error: String,
    /// The console's tip about its arguments, or about the server's refusal.
    pub tip: Option<primitives::Sentence>,
    pub has_found_nothing: bool,
    /// The directory that etcd was started on, or that a restore has written.
    pub data_dir: Option<DataDir>,
    /// The snapshot that it has restored.
    pub restored: Option<Contents>,
    /// The hash of the snapshot that it has saved.
    pub saved: Option<u64>,
    /// The error that it ended with, in one line. The diagnosis fills in this and the next.
    pub error: String,
    /// Its line was typed on another machine, or came through `ssh`.
    pub is_remote: bool,
}

/// Only etcd has these ids.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Identity {
    pub id: u64,
    pub cluster_id: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Container {
    /// The directory that holds its own files.
    pub root: String,
    pub mounts: Vec<Mount>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Mount {
    pub inside: String,
    pub outside: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Refusal {
    pub path: String,
    pub kind: RefusalKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RefusalKind {
    Missing,
    Denied,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct DataDir {
    pub path: String,
    /// As in [`File::data`]. `None` if it had no log.
    pub data: Option<u64>,
}

impl Inspection {
    pub fn is_cache_stale(&self) -> bool {
        self.kubernetes.api_server.as_ref().is_some_and(|it| it.is_cache_stale)
    }

    /// This is not generic, so that its code belongs to this crate.
    pub fn encode(&self) -> Vec<u8> {
        primitives::encode(self)
    }
}

impl Execution {
    pub fn verb(&self) -> &str {
        self.invocation.as_ref().map_or("", |it| &it.verb)
    }

    pub fn operands(&self) -> &[String] {
        self.invocation.as_ref().map_or(&[], |it| &it.operands)
    }

    pub fn is_etcd_client(&self) -> bool {
        ["etcdctl", "etcdutl"].contains(&&*self.program)
    }

    pub fn has_failed(&self) -> bool {
        self.code.is_some_and(|code| code != 0)
            || (self.ended_us.is_some() && self.served_as.is_none() && self.failure.is_some())
    }

    pub fn has_variable(&self, name: &str) -> bool {
        self.env.iter().any(|it| it.name == name)
    }
}

//! The functions of the check language: their names, arguments and result fields.

use regex_lite::Regex;

use host_query::Value;

/// A term of a check.
pub(crate) enum Term {
    Value(Value),
    Pattern(Pattern),
    Call(Call),
    /// A term times a constant, plus a constant.
    Linear {
        term: Box<Term>,
        factor: i64,
        offset: i64,
    },
}

#[derive(Clone)]
pub(crate) struct Pattern {
    pub(crate) source: String,
    pub(crate) regex: Regex,
}

#[derive(Clone)]
pub(crate) struct Call {
    pub(crate) function: Function,
    pub(crate) args: Vec<String>,
    /// The first argument, if the function takes a pattern.
    pub(crate) pattern: Option<Pattern>,
    /// The second argument of `quote`.
    pub(crate) output_pattern: Option<Box<Pattern>>,
    /// The field after the dot. Empty for the value itself.
    pub(crate) field: &'static str,
    /// The machine that the call refers to. Empty for the console's machine.
    pub(crate) machine: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Function {
    Key,
    Absent,
    Count,
    ModRev,
    CreateRev,
    Ver,
    Lease,
    Ttl,
    Rev,
    Compacted,
    Leases,
    Node,
    Nodes,
    Index,
    V2User,
    V2Role,
    V2Auth,
    Leader,
    Term,
    Members,
    Learners,
    Member,
    Peer,
    Healthy,
    Quorum,
    Cut,
    Alarm,
    Auth,
    User,
    Role,
    May,
    MayAll,
    File,
    Env,
    Ran,
    Out,
    Printed,
    Told,
    Quote,
    Running,
    Watchers,
    Events,
    Committed,
    Lag,
    Seconds,
    Saved,
    Values,
    Answer,
    Traffic,
    Voters,
    MayOnly,
    Grep,
    Tls,
    Pids,
    Unit,
    Scheduled,
    Etcd,
    StaticPod,
    Kubelet,
    ApiServer,
    Encryption,
    Object,
    Objects,
    Violated,
    Leaders,
    Stored,
    Request,
    Log,
    Entry,
    CanWin,
    InFlight,
    Received,
    Etcdctl,
    Given,
}

/// Name, function, arity and fields.
type Signature = (&'static str, Function, usize, &'static [&'static str]);

/// All functions. `ran` has an optional second argument, and patterns, machines and conditions are
/// not counted.
const FUNCTIONS: &[Signature] = &[
    ("key", Function::Key, 1, &[]),
    ("absent", Function::Absent, 1, &[]),
    ("count", Function::Count, 1, &[]),
    ("modrev", Function::ModRev, 1, &[]),
    ("createrev", Function::CreateRev, 1, &[]),
    ("ver", Function::Ver, 1, &[]),
    ("lease", Function::Lease, 1, &[]),
    ("ttl", Function::Ttl, 1, &[]),
    ("rev", Function::Rev, 0, &[]),
    ("compacted", Function::Compacted, 0, &[]),
    ("leases", Function::Leases, 0, &[]),
    ("node", Function::Node, 1, &["dir", "ttl", "created", "modified"]),
    ("nodes", Function::Nodes, 1, &[]),
    ("index", Function::Index, 0, &[]),
    ("v2user", Function::V2User, 1, &[]),
    ("v2role", Function::V2Role, 1, &[]),
    ("v2auth", Function::V2Auth, 0, &[]),
    ("leader", Function::Leader, 0, &[]),
    ("term", Function::Term, 0, &[]),
    ("members", Function::Members, 0, &[]),
    ("learners", Function::Learners, 0, &[]),
    (
        "member",
        Function::Member,
        1,
        &["state", "id", "term", "last", "commit", "applied", "client"],
    ),
    ("peer", Function::Peer, 1, &["learner"]),
    ("healthy", Function::Healthy, 0, &[]),
    ("quorum", Function::Quorum, 0, &[]),
    ("cut", Function::Cut, 2, &[]),
    ("alarm", Function::Alarm, 1, &[]),
    ("auth", Function::Auth, 0, &["enabled"]),
    ("user", Function::User, 1, &["roles"]),
    ("role", Function::Role, 1, &[]),
    ("may", Function::May, 3, &[]),
    ("mayall", Function::MayAll, 3, &[]),
    (
        "file",
        Function::File,
        1,
        &[
            "exists",
            "lines",
            "type",
            "revision",
            "size",
            "owner",
            "group",
            "mode",
            "subject",
            "issuer",
            "days",
            "lifetime",
            "restorable",
            "owners",
        ],
    ),
    ("env", Function::Env, 1, &[]),
    ("ran", Function::Ran, 0, &[]),
    ("out", Function::Out, 0, &[]),
    ("printed", Function::Printed, 0, &[]),
    ("quote", Function::Quote, 0, &[]),
    ("told", Function::Told, 0, &[]),
    ("running", Function::Running, 0, &[]),
    ("watchers", Function::Watchers, 1, &[]),
    ("events", Function::Events, 1, &[]),
    ("committed", Function::Committed, 0, &[]),
    ("lag", Function::Lag, 1, &[]),
    ("seconds", Function::Seconds, 0, &[]),
    ("saved", Function::Saved, 1, &[]),
    ("values", Function::Values, 1, &[]),
    ("answer", Function::Answer, 1, &[]),
    (
        "traffic",
        Function::Traffic,
        1,
        &["stable", "downtime", "outages", "written", "failed", "lost"],
    ),
    ("voters", Function::Voters, 0, &[]),
    ("mayonly", Function::MayOnly, 3, &[]),
    ("grep", Function::Grep, 1, &[]),
    ("tls", Function::Tls, 3, &["client", "server"]),
    ("pids", Function::Pids, 0, &[]),
    ("unit", Function::Unit, 1, &["active", "boots"]),
    ("scheduled", Function::Scheduled, 0, &[]),
    (
        "etcd",
        Function::Etcd,
        0,
        &[
            "flags", "next", "restarts", "boots", "dir", "user", "started", "uptime", "size",
            "quota", "history",
        ],
    ),
    ("staticpod", Function::StaticPod, 1, &[]),
    ("kubelet", Function::Kubelet, 0, &[]),
    ("apiserver", Function::ApiServer, 0, &[]),
    ("encryption", Function::Encryption, 0, &["file", "key", "bytes", "random"]),
    ("object", Function::Object, 1, &[]),
    ("objects", Function::Objects, 1, &[]),
    ("violated", Function::Violated, 1, &[]),
    ("leaders", Function::Leaders, 0, &[]),
    ("stored", Function::Stored, 2, &[]),
    ("request", Function::Request, 1, &[]),
    ("log", Function::Log, 1, &[]),
    ("entry", Function::Entry, 2, &[]),
    ("canwin", Function::CanWin, 1, &[]),
    ("inflight", Function::InFlight, 1, &[]),
    ("received", Function::Received, 1, &["first", "last"]),
    ("etcdctl", Function::Etcdctl, 1, &["first", "last", "stdout"]),
    ("given", Function::Given, 0, &[]),
];

impl Function {
    pub(crate) fn from_name(name: &str) -> Option<Function> {
        FUNCTIONS.iter().find(|row| row.0 == name).map(|row| row.1)
    }

    fn signature(self) -> &'static Signature {
        FUNCTIONS.iter().find(|row| row.1 == self).expect("every function has a row")
    }

    pub(crate) fn name(self) -> &'static str {
        self.signature().0
    }

    /// The number of arguments, not counting a pattern.
    pub(crate) fn arity(self) -> usize {
        self.signature().2
    }

    pub(crate) fn fields(self) -> &'static [&'static str] {
        self.signature().3
    }

    /// Whether a machine may follow its arguments.
    pub(crate) fn takes_machine(self) -> bool {
        use Function::{Etcd, Kubelet, Pids, Running, Scheduled, Told, Unit};
        matches!(self, Told | Running | Pids | Unit | Scheduled | Etcd | Kubelet)
    }

    /// Whether its first argument after any pattern is a path, which may begin with a machine.
    pub(crate) fn takes_path(self) -> bool {
        matches!(self, Function::File | Function::Grep | Function::Tls)
    }

    /// Its first argument is a pattern.
    pub(crate) fn takes_pattern(self) -> bool {
        matches!(
            self,
            Function::Ran
                | Function::Out
                | Function::Printed
                | Function::Quote
                | Function::Told
                | Function::Running
                | Function::Values
                | Function::Grep
                | Function::Pids
                | Function::Scheduled
        )
    }
}

impl Call {
    pub(crate) fn arg(&self, at: usize) -> &str {
        self.args.get(at).map_or("", String::as_str)
    }

    /// Whether the call has a pattern that matches the text.
    pub(crate) fn matches(&self, text: &str) -> bool {
        self.pattern.as_ref().is_some_and(|pattern| pattern.regex.is_match(text))
    }

    /// The source of this call without its machine, for evaluation on that machine.
    pub(crate) fn remote_source(&self) -> String {
        let quote = |at: usize| {
            let text = if at == 0 { self.path() } else { self.arg(at) };
            format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
        };
        let pattern = self.pattern.iter().map(|it| format!("/{}/", it.source.replace('/', "\\/")));
        let args: Vec<String> = pattern.chain((0..self.args.len()).map(quote)).collect();
        let dot = if self.field.is_empty() { "" } else { "." };
        format!("{}({}){dot}{}", self.function.name(), args.join(","), self.field)
    }

    /// The path of a file on its machine.
    pub(crate) fn path(&self) -> &str {
        if self.function.takes_path() && !self.machine.is_empty() {
            &self.arg(0)[self.machine.len() + 1..]
        } else {
            self.arg(0)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn function_names_round_trip() {
        for row in FUNCTIONS {
            assert_eq!(Function::from_name(row.0), Some(row.1));
            assert_eq!(row.1.name(), row.0);
        }
    }
}

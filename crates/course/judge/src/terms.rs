//! The functions of the check language: their names, arguments and result fields.

use regex_lite::Regex;

use host_query::Value;

/// A term of a check.
pub(crate) enum Term {
    Value(Value),
    Pattern(Pattern),
    Call(Call),
    /// A term plus a constant.
    Plus(Box<Term>, i64),
}

pub(crate) struct Pattern {
    pub(crate) source: String,
    pub(crate) regex: Regex,
}

pub(crate) struct Call {
    pub(crate) function: Function,
    pub(crate) args: Vec<String>,
    /// Of `ran`, `out`, `printed`, `told`, `running` and `values`.
    pub(crate) pattern: Option<Pattern>,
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
}

/// Name, function, arity and fields.
type Signature = (&'static str, Function, usize, &'static [&'static str]);

/// All functions. `ran` has an optional second argument, and patterns are not counted.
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
            "exists", "lines", "type", "revision", "size", "owner", "group", "mode", "subject",
            "issuer", "days",
        ],
    ),
    ("env", Function::Env, 1, &[]),
    ("ran", Function::Ran, 0, &[]),
    ("out", Function::Out, 0, &[]),
    ("printed", Function::Printed, 0, &[]),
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

    /// Whether it can refer to another machine.
    pub(crate) fn takes_machine(self) -> bool {
        matches!(self, Function::File | Function::Told | Function::Running)
    }

    /// Its first argument is a pattern.
    pub(crate) fn takes_pattern(self) -> bool {
        matches!(
            self,
            Function::Ran
                | Function::Out
                | Function::Printed
                | Function::Told
                | Function::Running
                | Function::Values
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
        let (name, escaped) = (self.function.name(), |text: &str| text.replace('\\', "\\\\"));
        match &self.pattern {
            Some(pattern) => format!("{name}(/{}/)", pattern.source.replace('/', "\\/")),
            None => {
                let path = escaped(self.path()).replace('"', "\\\"");
                let dot = if self.field.is_empty() { "" } else { "." };
                format!("{name}(\"{path}\"){dot}{}", self.field)
            }
        }
    }

    /// The path of a file on its machine.
    pub(crate) fn path(&self) -> &str {
        match self.machine.as_str() {
            "" => self.arg(0),
            machine => &self.arg(0)[machine.len() + 1..],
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

//! The check language for the goals of drills and lessons, and its evaluator.
//!
//! A check is an expression, such as `key(name)=="Alice" && ver(name)>=2`. It inspects the
//! cluster's state, the host's files and the results of commands. Only `ran` depends on the typed
//! command, so any correct approach passes. An unmet check gives a reason: `key name is Bob, not
//! Alice`.
//!
//! # Writing checks
//!
//! A check consists of comparisons combined with `&&`, `||`, `!` and parentheses. A comparison is
//! `TERM OP TERM`. The operators are `==`, `!=`, `<`, `<=`, `>`, `>=`, `contains` (a substring or a
//! list item) and `matches` (a regular expression between slashes). A term on its own holds if it
//! exists and is not 0, false or an empty list.
//!
//! A term is a number, `"a string"`, `/a pattern/`, `true`, `false`, or one of the functions below,
//! optionally followed by `* N`, then `+ N` or `- N`. Function arguments are literal and need no
//! quotes: `key(/app/orders/17)`. Quote an argument that contains a comma or a parenthesis. A
//! number equals a string with the same digits, so `file(/root/answer.txt)==rev()` works. A list
//! equals a string if its items, joined by single spaces, match it.
//!
//! **Keys.** `key(K)` is the value of a key; `absent(K)`; `count(P)` counts the keys with prefix P;
//! `modrev(K)`, `createrev(K)`, `ver(K)`, `lease(K)` (the ID, 0 for none) and `ttl(K)` (the granted
//! TTL of its lease, in seconds). `rev()` and `compacted()` are the store's current and compacted
//! revisions. `leases()` counts leases. `values(/re/, P)` counts the keys with prefix P whose value
//! matches.
//!
//! **The v2 store.** `node(/dir/x)` is a node's value, or an empty string for a directory, and has
//! `.dir`, `.ttl` (the seconds left), `.created` and `.modified`. `nodes(/dir)` counts direct
//! children; `index()`. `v2user(U)` and `v2role(R)` are the stored JSON of a v2 user or role;
//! `v2auth()`.
//!
//! **The cluster.** `leader()` is a name; `term()`; `members()` and `learners()` count the cluster
//! configuration. `member(NAME)` has `.state` (`leader`, `follower`, `learner`, `candidate`,
//! `pre-candidate`, `paused`, `down`), `.id`, `.term`, `.last` (its last log index), `.commit`,
//! `.applied` and `.client`. `peer(URL)` is the name of the member with that peer URL, and has
//! `.learner`. `healthy()` counts the running members that have a leader and keep up with it;
//! `quorum()`; `cut(A,B)`
//! holds if the link from A to B is cut; `alarm(NOSPACE)`. `committed()` is the highest commit
//! index of any member. `lag(NAME)` is the number of entries committed by the leader that a running
//! member has not yet applied. `voters()` counts the healthy voting members in the leader's member
//! list, whereas `healthy()` also counts learners and members of another cluster.
//!
//! **Users.** `auth.enabled`; `user(U)` with `.roles`; `role(R)`. `may(R,read,K)` and
//! `may(R,write,K)` hold if a role has that permission for one key, `mayall(R,read,P)` for every
//! key with prefix P. `mayonly(R,read,P)` holds if the role grants nothing beyond that.
//!
//! **The host.** `file(PATH)` is a file's trimmed text, and has `.exists` (also for a directory),
//! `.lines` (the non-blank lines, trimmed), `.type` (`snapshot`, `text`, `directory`) and
//! `.revision` (of a snapshot); `.size` in bytes, `.owner`, `.group` and `.mode` (in octal, such as
//! `600`). A certificate has `.subject` and `.issuer` (common names) and `.days` until it expires.
//! Its `.lifetime` is in days, rounded up. `.restorable` holds for a snapshot with a correct
//! checksum, and `.owners` lists each `user:group` in a directory tree. `env(NAME)` is an exported
//! variable of the console's shell.
//!
//! `grep(/re/, PATH)` is the text of the distinct matches in a file, or of their first groups, one
//! on each line. Two contradictory answers therefore do not equal the right one. `tls(CERT, KEY,
//! CA).client` holds if the files belong together and a server that trusts the CA accepts them;
//! `.server` holds if a client accepts them for the machine's address.
//!
//! **Services.** `unit(NAME)` has `.active` (it runs or is about to restart) and `.boots` (it is
//! enabled and can start). NAME includes the suffix, as in `etcd.service`. `pids(/re/)` lists the
//! matching processes, so it changes when one restarts. `scheduled(/re/)` is the interval in
//! seconds at which a cron job, an enabled timer or an enabled service runs a matching program. It
//! exists once the program has succeeded twice.
//!
//! `etcd()` is the machine's etcd process:
//!
//! | Field | Value |
//! |---|---|
//! | `.flags` | Its effective settings from flags, variables or a configuration file: a sorted list such as `auto-tls=false corrupt-check-time=10000ms` |
//! | `.restarts` | Its unit or static pod would bring it back as the same member, with the same data directory, listeners and user, and without forcing a new cluster |
//! | `.boots` | The same, also after a reboot |
//! | `.next` | Its `.flags` at the next start, if it `.restarts` |
//! | `.dir`, `.user` | Its data directory on the machine, outside any container, and its user |
//! | `.uptime` | The seconds since it started |
//! | `.size` | The bytes of its database at its last start or defragmentation during the step |
//! | `.quota` | Its quota in bytes: the smaller of the current and the next one |
//! | `.history` | The most seconds of history that auto-compaction leaves, now and after a restart. A revision counts as one second |
//!
//! **Kubernetes.** `staticpod(NAME)` holds if the pod runs from the manifest that the kubelet is
//! going to keep, so an edit that is not yet applied or a forgotten backup copy fails it.
//! `apiserver()` holds if that is true of the API server and etcd answers it. `kubelet()` lists the
//! pods that a running kubelet keeps alive. `object(K)` is the YAML of a key if the API server can
//! read it both now and after a restart, and `objects(P)` counts such keys with prefix P.
//! `encryption()` is the key that encrypts Secrets both now and after a restart. It has `.file`
//! (the configuration on the machine), `.key` (as in `k8s:enc:aescbc:v1:key1`), `.bytes` and
//! `.random` (it repeats no pattern).
//!
//! **Commands.** `ran(/get name/, rc==0)` holds if a matching program or console line has exited
//! with that status since the step began. The second argument can also be `rc!=0`, or be omitted
//! for any status. A program's arguments are matched unquoted and joined by single spaces.
//! `out(/re/)` holds if the output of a finished command matches. `printed(/re/)` is the same, but
//! ignores lines that only `echo` typed text. `told(/re/)` matches all console
//! output since the step began, including that of running commands such as a background watch.
//! `running(/re/)` holds while a process with a matching command line is alive. `seconds()` is the
//! virtual time since the step began. `quote(/command/, /output/)` is the first finished command
//! whose line and output match, as text: the line and the matching part of its output.
//!
//! **Machines.** `ran` and `out` cover every console. `file`, `told` and `running` refer to a
//! scene's first machine, where the learner starts, unless they name another:
//! `file(controller-2:/etc/hosts)` in `scp` syntax, `told(/ready/, controller-2)` and
//! `running(/^etcd/, controller-2)`. `grep` and `tls` name a machine as `file` does; `unit`,
//! `pids`, `scheduled`, `etcd` and `kubelet` take it as a last argument.
//!
//! **Watchers.** `watchers(K)` counts the watchers of console programs whose range includes key K.
//! To test for a prefix watch, use a key under the prefix, which a watcher of only the prefix key
//! would miss. `events(P)` counts the events that they received since the step began for keys with
//! prefix P. v2 watchers and those of other clients are not counted.
//!
//! **Answers.** `answer(NAME)` is the last value given with `lab answer NAME VALUE` in this step.
//!
//! **Traffic.** An incident's application writes the keys P1, P2, … and logs each result.
//! `traffic(P)` has `.stable` (the seconds for which it has run without a failed write),
//! `.downtime` in seconds, `.outages` (a list of `FROM-TO` in virtual seconds), and the numbers of
//! writes that were `.written`, that `.failed`, and that were acknowledged but are `.lost`.
//!
//! **Manual mode.** `violated(PROPERTY)` holds once a property of the board is violated. `leaders()`
//! counts the running members that act as leader. `stored(NAME, K)` is the value of a key in that
//! member's own store. `request(N)` is the state of the board's Nth client request: `pending`,
//! `done`, `failed` or `unknown`. `log(NAME)` is the terms of its entries, such as `1 1 2`, and
//! `entry(NAME, INDEX)` the term of one, or 0. `canwin(NAME)` holds if its log is at least as up to
//! date as a quorum's. `inflight(NAME)` counts its messages on the board.
//!
//! **Reasons.** A goal may have a custom "not yet" message. In it, `{why}` expands to the generated
//! reason, and `{is}` to that reason without the expected value, for cases where `key name is Bob,
//! not Alice` would give away the answer.
//!
//! **Baselines.** A step may save expressions when it begins. `saved(NAME)` returns such a value.
//!
//! Left out: old revisions of keys, uncommitted entries, a running member's files, quiz answers.

mod eval;
mod host;
mod parse;
mod range;
mod reasons;
mod services;
mod terms;
#[cfg(test)]
mod tests;
mod traffic;

use host_query::{CheckContext, GoalView, RemoteTerm, Step, StepEvaluation, Value};
use key_query::KeyQuery;
use primitives::Micros;

use eval::Check;
use parse::parse;
pub use services::{Encryption, Etcd, EtcdSettings};
pub use traffic::TRAFFIC_LOG;

/// Expands to the generated reason in a goal's custom "not yet" message.
const REASON_PLACEHOLDER: &str = "{why}";
/// Expands to the reason without the expected value: `file /a.txt is 8`.
const ACTUAL_PLACEHOLDER: &str = "{is}";

/// The host state that checks can read.
pub trait HostState {
    /// `None` if the path does not exist.
    fn file_kind(&self, path: &str) -> Option<FileKind>;
    /// The bytes of a regular file.
    fn read_file(&self, path: &str) -> Option<Vec<u8>>;
    /// The revision of a snapshot file. `None` if the file is not a valid snapshot.
    fn snapshot_revision(&self, path: &str) -> Option<i64>;
    fn metadata(&self, path: &str) -> Option<Metadata>;
    /// The first certificate in a PEM file.
    fn certificate(&self, path: &str) -> Option<Certificate>;
    /// The machine's wall clock, in seconds since 1970.
    fn wall_clock_s(&self) -> i64;
    /// An exported variable of the console's shell.
    fn env(&self, name: &str) -> Option<String>;
    /// The ID and command line of each running process.
    fn processes(&self) -> Vec<(u32, String)>;
    /// The command line and status of each program that exited after `since_us`.
    fn exits_since(&self, since_us: Micros) -> Vec<(String, i32)>;
    /// The console output after `since_us`, or its tail.
    fn output_since(&self, since_us: Micros) -> String;
    /// The key and range end of each watcher that the host's programs have open.
    fn watched_ranges(&self) -> Vec<(Vec<u8>, Vec<u8>)>;
    /// The keys of the events that those watchers received after `since_us`, or the latest of them.
    fn event_keys_since(&self, since_us: Micros) -> Vec<Vec<u8>>;
    /// The virtual time.
    fn now_us(&self) -> Micros;
    /// Whether `snapshot restore` accepts the file.
    fn is_restorable(&self, path: &str) -> bool;
    /// The distinct `user:group` of a path and everything below it.
    fn owners(&self, path: &str) -> Vec<String>;
    /// Whether a certificate matches a key and passes a CA's verification, as a client's or as this
    /// machine's server certificate.
    fn is_valid_key_pair(&self, certificate: &str, key: &str, ca: &str, is_server: bool) -> bool;
    fn is_unit_active(&self, name: &str) -> bool;
    fn does_unit_boot(&self, name: &str) -> bool;
    /// The times at which a matching program succeeded in the background, oldest first. Empty unless
    /// a cron job or an enabled unit ran the latest one.
    fn scheduled_runs(&self, matches: &dyn Fn(&str) -> bool) -> Vec<Micros>;
    fn etcd(&self) -> Option<Etcd>;
    /// Whether a static pod runs from the manifest that the kubelet is going to keep.
    fn is_static_pod_settled(&self, name: &str) -> bool;

    // The defaults describe a host without Kubernetes.

    /// The pods that the kubelet keeps running, as `namespace/name`. `None` if it is down.
    fn kubelet_pods(&self) -> Option<Vec<String>> {
        None
    }
    fn is_api_server_ready(&self) -> bool {
        false
    }
    /// `None` if Secrets are not encrypted, or if a restart would change their key.
    fn encryption(&self) -> Option<Encryption> {
        None
    }
    /// The YAML of a stored value, if the API server can read it both now and after a restart.
    fn read_object(&self, _key: &str, _value: &[u8]) -> Option<String> {
        None
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileKind {
    File,
    Directory,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Metadata {
    pub size_bytes: usize,
    pub owner: String,
    pub group: String,
    /// The permission bits.
    pub mode: u32,
}

/// The parts of an X.509 certificate that checks can read. Names are common names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Certificate {
    pub subject: String,
    pub issuer: String,
    pub not_before_s: i64,
    pub not_after_s: i64,
}

/// A syntax error in a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    /// The 1-based column, in characters.
    pub column: usize,
    pub text: String,
}

impl std::fmt::Display for Error {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "column {}: {}", self.column, self.text)
    }
}

/// Parses a check and returns the machines that it names.
///
/// # Errors
/// The syntax error and its column.
pub fn validate_check(check: &str) -> Result<Vec<String>, Error> {
    let mut elsewhere = Vec::new();
    parse(check)?.collect_remote_terms(&mut elsewhere);
    Ok(elsewhere.into_iter().map(|term| term.machine).collect())
}

/// The last line that a regular expression matches.
pub fn last_match<'l>(pattern: &str, lines: &'l [String]) -> Option<&'l str> {
    let regex = regex_lite::Regex::new(pattern).ok()?;
    lines.iter().rfind(|line| regex.is_match(line)).map(String::as_str)
}

/// A step with its checks parsed.
pub struct StepEvaluator {
    saves: Vec<(String, Check)>,
    goals: Vec<(host_query::Goal, Check)>,
}

impl StepEvaluator {
    /// Parses a step's checks. The error names the invalid check and the column.
    pub fn new(step: &Step) -> Result<StepEvaluator, String> {
        let read = |label: &str, text: &str| {
            parse(text).map_err(|error| format!("{label} `{text}`: {error}"))
        };
        let saves = step.saves.iter().map(|(name, text)| {
            let check = read(&format!("save {name}"), text)?;
            Ok((name.clone(), check))
        });
        let goals = step.goals.iter().map(|goal| Ok((goal.clone(), read("goal", &goal.check)?)));
        Ok(StepEvaluator {
            saves: saves.collect::<Result<_, String>>()?,
            goals: goals.collect::<Result<_, String>>()?,
        })
    }

    /// The cluster state needed to evaluate the step.
    pub fn key_query(&self) -> KeyQuery {
        let mut look = KeyQuery::default();
        let saves = self.saves.iter().map(|(_, check)| check);
        for check in saves.chain(self.goals.iter().map(|(_, check)| check)) {
            check.extend_query(&mut look);
        }
        look
    }

    /// The terms that must be evaluated on other machines, without their values.
    pub fn remote_terms(&self) -> Vec<RemoteTerm> {
        let mut elsewhere = Vec::new();
        let saves = self.saves.iter().map(|(_, check)| check);
        for check in saves.chain(self.goals.iter().map(|(_, check)| check)) {
            check.collect_remote_terms(&mut elsewhere);
        }
        elsewhere
    }

    /// Evaluates the step. `situation` must contain the state that [`StepEvaluator::key_query`]
    /// requests.
    pub fn evaluate(&self, situation: &CheckContext, files: &dyn HostState) -> StepEvaluation {
        let look = self.key_query();
        let facts = Facts { situation, key_query: &look, files };
        let goals = self.goals.iter().map(|(goal, check)| {
            let reason = check.evaluate(&facts).err();
            let met = reason.is_none();
            let own = |reason: String| match goal.because.as_str() {
                "" => reason,
                because => {
                    let ends =
                        [", not ", ", which is not ", "; it must be "].map(|end| reason.find(end));
                    let end = ends.into_iter().flatten().min().unwrap_or(reason.len());
                    because
                        .replace(REASON_PLACEHOLDER, &reason)
                        .replace(ACTUAL_PLACEHOLDER, &reason[..end])
                }
            };
            let reason = reason.map(own).unwrap_or_default();
            GoalView { text: goal.text.clone(), met, reason }
        });
        let saves = self.saves.iter().map(|(name, check)| (name.clone(), check.value(&facts)));
        StepEvaluation { goals: goals.collect(), saves: saves.collect() }
    }
}

/// All inputs to a check.
pub(crate) struct Facts<'f> {
    pub(crate) situation: &'f CheckContext,
    /// The request that `situation` answers. Its ranges are in the same order as the results.
    pub(crate) key_query: &'f KeyQuery,
    pub(crate) files: &'f dyn HostState,
}

/// A value's text, used in reasons and in comparisons with strings.
pub(crate) fn format_value(value: &Value) -> String {
    match value {
        Value::None => "missing".into(),
        Value::Flag(flag) => flag.to_string(),
        Value::Number(number) => number.to_string(),
        Value::Text(text) => text.clone(),
        Value::List(items) => items.join(" "),
    }
}

//! The check language for the goals of drills and lessons, and its evaluator.
//!
//! A check is an expression, such as `key(name)=="Alice" && ver(name)>=2`. It inspects the
//! cluster's state, the requests that etcd received, the host's files and the results of commands,
//! so any correct approach passes. An unmet check gives a reason: `key name is Bob, not Alice`.
//!
//! `docs/checks.md` describes the syntax and every function.
//!
//! Left out: old revisions of keys, uncommitted entries, a running member's files, quiz answers.

mod attempt;
mod board;
mod clients;
mod differences;
mod eval;
mod given;
mod host;
mod output;
mod parse;
mod range;
mod reasons;
mod services;
mod tallies;
mod terms;
#[cfg(test)]
mod tests;
mod traffic;

use host_query::{CheckContext, GoalView, RemoteTerm, Step, StepEvaluation, Value};
use primitives::Micros;
use store_report::KeyQuery;

pub use board::is_met_on_board;
use eval::Check;
use parse::parse;
use reasons::Reason;
pub use services::{Encryption, Etcd, EtcdSettings};
pub use tallies::Tallies;
use terms::{Call, Function};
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
    /// The command line and status of the latest programs that exited after `since_us`.
    fn exits_since(&self, since_us: Micros) -> Vec<(String, i32)>;
    /// The console output after `since_us`, or its tail.
    fn output_since(&self, since_us: Micros) -> String;
    /// The key and range end of each watcher that the host's programs have open.
    fn watched_ranges(&self) -> Vec<(Vec<u8>, Vec<u8>)>;
    /// The keys of the events that those watchers received after `since_us`, or the latest of them.
    fn event_keys_since(&self, since_us: Micros) -> Vec<Vec<u8>>;
    /// How often a term matched the exits, output or events after `since_us` that those three
    /// functions no longer return. See [`Tallies`].
    fn forgotten_matches(&self, term: &str, since_us: Micros) -> usize;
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
    parse(check)?.visit_calls(&mut |call| elsewhere.extend(call.remote_term()));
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

    fn visit_calls(&self, visit: &mut dyn FnMut(&Call)) {
        let saves = self.saves.iter().map(|(_, check)| check);
        for check in saves.chain(self.goals.iter().map(|(_, check)| check)) {
            check.visit_calls(visit);
        }
    }

    /// The cluster state needed to evaluate the step.
    pub fn key_query(&self) -> KeyQuery {
        let mut look = KeyQuery::default();
        self.visit_calls(&mut |call| call.extend_query(&mut look));
        look
    }

    /// The terms that must be evaluated on other machines, without their values.
    pub fn remote_terms(&self) -> Vec<RemoteTerm> {
        let mut elsewhere = Vec::new();
        self.visit_calls(&mut |call| elsewhere.extend(call.remote_term()));
        elsewhere
    }

    /// Whether it reads [`CheckContext::client_events`].
    pub fn needs_client_events(&self) -> bool {
        let mut is_needed = false;
        self.visit_calls(&mut |call| is_needed |= call.is_about_clients());
        is_needed
    }

    /// Evaluates the step. `situation` must contain the state that [`StepEvaluator::key_query`]
    /// requests.
    pub fn evaluate(&self, situation: &CheckContext, files: &dyn HostState) -> StepEvaluation {
        let look = self.key_query();
        let mut demanded = Vec::new();
        self.goals.iter().for_each(|(_, check)| check.find_demanded_requests(&mut demanded));
        let mut is_lookup = false;
        self.visit_calls(&mut |call| is_lookup |= call.function == Function::Given);
        let mut facts = Facts {
            situation,
            key_query: &look,
            files,
            since_us: situation.began_us,
            has_progressed: false,
            demanded_requests: &demanded,
            is_lookup,
            goal: None,
        };

        // A set-up evaluates often, and makes no attempt.
        let is_needed = situation.attempt.is_some() || situation.first_fingerprints.is_empty();
        let of_goals = self.goals.iter().filter(|_| is_needed);
        let mut fingerprints = Vec::from_iter(of_goals.flat_map(|it| it.1.fingerprints(&facts)));
        facts.has_progressed = attempt::is_touched(&fingerprints, &facts);

        let mut fresh_saves = Vec::new();
        let is_check = |it: &&(String, Check)| is_needed && !matches!(it.1, Check::Truthy(_));
        for (name, check) in self.saves.iter().filter(is_check) {
            let own = check.fingerprints(&facts);
            if situation.attempt.is_some() && check.holds_freshly(&facts, &own) {
                fresh_saves.push(name.clone());
            }
            fingerprints.extend(own);
        }

        let saves = self.saves.iter().map(|(name, check)| (name.clone(), check.value(&facts)));
        StepEvaluation {
            goals: self.goals.iter().map(|(goal, check)| judge_goal(goal, check, &facts)).collect(),
            saves: saves.collect(),
            fresh_saves,
            attempt: attempt::outcome(&facts),
            fingerprints,
        }
    }
}

fn judge_goal(goal: &host_query::Goal, check: &Check, facts: &Facts<'_>) -> GoalView {
    let text = goal.text.clone();
    let Err(Reason { sentence, kind, origin }) =
        check.evaluate(&Facts { goal: Some(check), ..*facts })
    else {
        return GoalView { text, met: true, ..GoalView::default() };
    };

    let is_generated = goal.because.is_empty();
    let template = if is_generated { REASON_PLACEHOLDER } else { &goal.because };
    GoalView {
        text,
        met: false,
        reason: template
            .replace(REASON_PLACEHOLDER, &sentence.to_string())
            .replace(ACTUAL_PLACEHOLDER, &reasons::actual(&sentence).to_string()),
        sentence: is_generated.then_some(sentence),
        kind: kind.filter(|_| is_generated),
        origin: origin.unwrap_or_default(),
    }
}

/// All inputs to a check.
#[derive(Clone, Copy)]
pub(crate) struct Facts<'f> {
    pub(crate) situation: &'f CheckContext,
    /// The request that `situation` answers. Its ranges are in the same order as the results.
    pub(crate) key_query: &'f KeyQuery,
    pub(crate) files: &'f dyn HostState,
    /// Earlier requests, commands and output do not count.
    pub(crate) since_us: Micros,
    /// The latest attempt has changed something that a goal reads.
    pub(crate) has_progressed: bool,
    /// The requests without which the step cannot pass.
    pub(crate) demanded_requests: &'f [&'f Call],
    /// The step asks a question, whose answer may be typed at the prompt.
    pub(crate) is_lookup: bool,
    /// The goal whose reason is wanted.
    pub(crate) goal: Option<&'f Check>,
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

//! Steps of drills and lessons: their goals, the state that they are checked against, and the
//! result.
//!
//! Checks are expressions in the language of crate `judge`. This module only carries them as text.

use primitives::{Micros, Role, Sentence, Status};
use serde::{Deserialize, Serialize};
use store_report::KeyReply;

/// One step: the values to save at its start, and the goals to meet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// Name and expression. `saved(NAME)` returns the value later.
    pub saves: Vec<(String, String)>,
    pub goals: Vec<Goal>,
}

/// One thing that must hold.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Goal {
    /// The text shown to the learner.
    pub text: String,
    /// The predicate.
    pub check: String,
    /// A custom message for when it is not met. If empty, the judge's message is used.
    pub because: String,
}

/// A value of the language of checks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Value {
    /// No value.
    #[default]
    None,
    Flag(bool),
    Number(i64),
    Text(String),
    List(Vec<String>),
}

/// The state that checks can use, apart from the host's files.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckContext {
    /// The cluster data that the step's goals need. `None` while no member runs.
    pub looked: Option<KeyReply>,
    pub time_us: Micros,
    /// Wall clock at virtual time zero, microseconds since 1970.
    pub epoch_us: u64,
    /// When the step began.
    pub began_us: Micros,
    /// Name of the member that leads, empty without one.
    pub leader: String,
    pub members: Vec<MemberFacts>,
    /// Blocked links as (from, to) names.
    pub cuts: Vec<(String, String)>,
    /// The commands that ended since the step began, oldest first.
    pub results: Vec<CommandResult>,
    pub saved: Vec<(String, Value)>,
    /// Terms evaluated on other machines.
    pub elsewhere: Vec<RemoteTerm>,
    /// In manual mode, the values of the terms about the board, such as `stored(m2,x)`.
    pub board: Vec<(String, Value)>,
    /// The latest events of all machines since the step began, oldest first, for the reasons of unmet
    /// goals. Empty unless a check needs them.
    pub client_events: Vec<ClientEvent>,
    /// Each machine's counts of all its events since then.
    pub client_tallies: Vec<ClientTally>,
    pub attempt: Option<LatestAttempt>,
    /// The [`StepEvaluation::fingerprints`] at the step's start.
    pub first_fingerprints: Vec<Fingerprint>,
}

/// The learner's latest line or click. A request for help and a program's input are no attempts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LatestAttempt {
    pub began_us: Micros,
    pub is_first: bool,
    pub is_running: bool,
    /// It waits for the keyboard.
    pub is_reading: bool,
    /// The [`StepEvaluation::fingerprints`] just before it. Empty if the step was not evaluated then.
    pub fingerprints_before: Vec<Fingerprint>,
}

/// A hash of one term of a check and its present value. It shows whether an attempt has touched that.
pub type Fingerprint = u64;

/// The events on one machine that match one `received` or `etcdctl` term.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientTally {
    pub term: String,
    pub count: u64,
    pub first_us: Micros,
    pub last: ClientEvent,
}

/// A run of etcdctl or etcdutl, or a request of one that reached etcd.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientEvent {
    pub time_us: Micros,
    pub kind: ClientEventKind,
    /// A subcommand such as `member add`, or a method such as `Txn` or `v2.PUT`.
    pub name: String,
    /// Names and values of what the client sent. A name can occur several times.
    pub fields: Vec<(String, String)>,
    /// Those of its circumstances and its result, such as `user` and `error`.
    pub context: Vec<(String, String)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClientEventKind {
    Command,
    Request,
}

/// A term about another machine than the console's, and its value there.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemoteTerm {
    pub machine: String,
    /// As the judge of that machine reads it.
    pub term: String,
    pub value: Value,
}

/// The limit on one command's output. Once all outputs together exceed `RESULTS_BYTES_MAX`, the
/// oldest are truncated to `RESULT_BEGINNING_BYTES`.
pub const RESULT_BYTES_MAX: usize = 256 << 10;
pub const RESULT_BEGINNING_BYTES: usize = 4 << 10;
pub const RESULTS_BYTES_MAX: usize = 512 << 10;

/// The state of one member, running or not.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberFacts {
    pub id: u64,
    pub name: String,
    pub status: Status,
    pub role: Role,
    pub term: u64,
    /// It follows, or is, the leader of the lab's cluster.
    pub has_leader: bool,
    /// Last index of its log.
    pub last_index: u64,
    pub commit: u64,
    pub applied: u64,
}

/// How a command ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandResult {
    pub line: String,
    /// When its entry was typed or pasted.
    pub began_us: Micros,
    pub code: i32,
    pub output: String,
    /// Its standard output alone, unless that is longer than [`RESULT_BEGINNING_BYTES`].
    pub stdout: Option<String>,
}

/// The result of evaluating a step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepEvaluation {
    /// In the order of the step's goals.
    pub goals: Vec<GoalView>,
    /// The saved expressions' current values. Only the values from the step's start are used.
    pub saves: Vec<(String, Value)>,
    /// The names of the saved checks that hold because of the latest attempt.
    pub fresh_saves: Vec<String>,
    pub attempt: AttemptOutcome,
    /// Those of the goals and the saved checks. Empty between the start and the first attempt.
    pub fingerprints: Vec<Fingerprint>,
}

/// What has become of the learner's latest attempt.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum AttemptOutcome {
    #[default]
    NotMade,
    /// It is too early for a verdict.
    Running,
    /// It has run for some seconds. The sentence says what it waits for, unless that is intended.
    Hanging(Option<Sentence>),
    /// With the error that it printed.
    Failed(Sentence),
    Ended,
}

impl AttemptOutcome {
    /// Why it has failed, or what it waits for.
    pub fn trouble(&self) -> Option<&Sentence> {
        match self {
            AttemptOutcome::Failed(sentence) => Some(sentence),
            AttemptOutcome::Hanging(sentence) => sentence.as_ref(),
            _ => None,
        }
    }
}

/// What an unmet goal's reason describes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReasonOrigin {
    /// The state at the step's start, which no attempt has changed.
    #[default]
    Start,
    EarlierAttempt,
    LatestAttempt,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GoalView {
    pub text: String,
    pub met: bool,
    /// Why the goal is not met. Empty when it is.
    pub reason: String,
    /// The same for translation, unless the goal has a message of its own.
    pub sentence: Option<Sentence>,
    /// The kind of that sentence, if it has one.
    pub kind: Option<ReasonKind>,
    pub origin: ReasonOrigin,
}

/// A property of an unmet goal's reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReasonKind {
    /// The learner has used the right command, and the reason names what is wrong with it.
    NearMiss,
    /// The reason names no difference between the attempt and the goal.
    Vague,
}

impl StepEvaluation {
    /// Whether there is at least one goal and all are met.
    pub fn passes(&self) -> bool {
        !self.goals.is_empty() && self.goals.iter().all(|goal| goal.met)
    }
}

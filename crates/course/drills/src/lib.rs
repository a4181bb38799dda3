//! Drills: short randomised tasks for the commands of both APIs.
//!
//! A drill is a pattern plus a seed. The pattern ([`Pattern`], in `table/`) has the task, setup,
//! goals, a hint, a solution and wrong attempts. The seed generates its values (`values`). Goals
//! are checked against the cluster's state in the language of crate `judge`, so any correct
//! approach passes. The next drill depends only on the learner's results (`choose`), with no clock
//! or server.
//!
//! Left out: patterns for `make-mirror`, and commands whose effect is not visible
//! in the state (`defrag`, `user passwd`).

mod choose;
mod table;
mod values;

use host_query::{Drill, DrillPreferences, DrillQuery, DrillReply, Goal, Step};
use session_input::PROFILES;

use values::Values;

/// The etcdctl API version that a drill is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Api {
    V2,
    V3,
    /// The task is the same in both. The console uses v3.
    Either,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    PutGet,
    Ranges,
    Deletes,
    Revisions,
    Txn,
    Watch,
    Leases,
    Users,
    Members,
    Maintenance,
    Snapshots,
    Certificates,
    Kubernetes,
    V2Tree,
    V2Ttl,
    V2Admin,
    Formats,
    Endpoints,
    Troubleshooting,
}

impl Topic {
    /// The display name.
    pub fn as_str(self) -> &'static str {
        texts(match self {
            Topic::PutGet => "put and get",
            Topic::Ranges => "ranges",
            Topic::Deletes => "deletes",
            Topic::Revisions => "revisions",
            Topic::Txn => "transactions",
            Topic::Watch => "watch",
            Topic::Leases => "leases",
            Topic::Users => "users and roles",
            Topic::Members => "members",
            Topic::Maintenance => "maintenance",
            Topic::Snapshots => "snapshots",
            Topic::Certificates => "certificates",
            Topic::Kubernetes => "etcd under Kubernetes",
            Topic::V2Tree => "v2 tree",
            Topic::V2Ttl => "v2 TTL",
            Topic::V2Admin => "v2 administration",
            Topic::Formats => "output formats",
            Topic::Endpoints => "environment and endpoints",
            Topic::Troubleshooting => "troubleshooting",
        })
    }
}

/// Marks a text that the page translates with `web/words/`.
const fn texts(text: &'static str) -> &'static str {
    text
}

/// A drill template. In all its texts, `{k}` and the like are placeholders; see `values`.
pub struct Pattern {
    pub id: &'static str,
    pub title: &'static str,
    pub topic: Topic,
    pub api: Api,
    pub minutes: u8,
    /// It is never the first drill of its topic.
    pub is_edge_case: bool,
    /// Words between backquotes are shown as code.
    pub task: &'static str,
    /// Console lines that run before it begins.
    pub setup: &'static str,
    /// Names and expressions, evaluated and saved when the drill starts.
    pub saves: &'static [(&'static str, &'static str)],
    /// Each goal's text and check.
    pub goals: &'static [(&'static str, &'static str)],
    pub hint: &'static str,
    pub solution: &'static str,
    /// Wrong attempts, each with a substring of the expected failure reason.
    pub wrong_attempts: &'static [(&'static str, &'static str)],
    /// `--quota-backend-bytes` of the members; 0 is etcd's default.
    pub quota_backend_bytes: i64,
    /// The profiles in which it can be done.
    pub profiles: &'static [&'static str],
}

/// Defaults for patterns.
const BASE: Pattern = Pattern {
    id: "",
    title: "",
    topic: Topic::PutGet,
    api: Api::V3,
    minutes: 1,
    is_edge_case: false,
    task: "",
    setup: "",
    saves: &[],
    goals: &[],
    hint: "",
    solution: "",
    wrong_attempts: &[],
    quota_backend_bytes: 0,
    profiles: &PROFILES,
};

/// All patterns, by topic.
pub fn patterns() -> impl Iterator<Item = &'static Pattern> {
    table::TABLES.iter().flat_map(|table| table.iter())
}

/// The pattern of that id.
pub fn find_pattern(id: &str) -> Option<&'static Pattern> {
    patterns().find(|pattern| pattern.id == id)
}

impl Pattern {
    /// The ids of the built-in lessons that teach its commands.
    pub fn lessons(&self) -> &'static [&'static str] {
        choose::lessons_teaching(self.topic)
    }
    /// The drill with the values of a seed.
    pub fn instantiate(&self, seed: u64) -> Drill {
        let values = Values::new(self.id, seed);
        let fill = |text: &str| values.fill_placeholders(text);
        let pairs = |list: &[(&str, &str)]| -> Vec<(String, String)> {
            list.iter().map(|(a, b)| (fill(a), fill(b))).collect()
        };
        let goal = |(text, check)| Goal { text, check, because: String::new() };
        let api = match self.api {
            Api::V2 => 2,
            Api::V3 => 3,
            Api::Either => 0,
        };
        // Set the API explicitly so that the learner need not guess.
        let export = if api == 2 { "export ETCDCTL_API=2" } else { "export ETCDCTL_API=3" };
        // Members reject membership changes until they have been connected to their peers for five
        // seconds.
        let kubernetes = self.topic == Topic::Kubernetes;
        let settle = if kubernetes { table::START_CONTROL_PLANE } else { "lab settle; sleep 6" };
        Drill {
            id: self.id.into(),
            seed,
            title: self.title.into(),
            topic: self.topic.as_str().into(),
            api,
            minutes: self.minutes,
            task: fill(self.task),
            hint: fill(self.hint),
            setup: format!("{export}\n{settle}\n{}", fill(self.setup)),
            solution: fill(self.solution),
            step: Step {
                saves: pairs(self.saves),
                goals: pairs(self.goals).into_iter().map(goal).collect(),
            },
            sentences: host_query::DrillSentences {
                task: values.sentence(self.task),
                hint: values.sentence(self.hint),
                goals: self.goals.iter().map(|goal| values.sentence(goal.0)).collect(),
            },
            v2: !kubernetes,
            quota_backend_bytes: self.quota_backend_bytes,
            kubernetes,
        }
    }

    /// Wrong attempts, each with a substring of the expected failure reason.
    pub fn wrong_attempts(&self, seed: u64) -> Vec<(String, String)> {
        let values = Values::new(self.id, seed);
        self.wrong_attempts
            .iter()
            .map(|(way, why)| (values.fill_placeholders(way), values.fill_placeholders(why)))
            .collect()
    }
}

/// Handles a drill request from the page.
///
/// # Errors
/// The drill does not exist, or is not available in the profile.
pub fn handle_request(request: &DrillQuery) -> Result<DrillReply, String> {
    match request {
        DrillQuery::Named { id, seed, profile } => {
            let found = find_pattern(id).ok_or_else(|| format!("there is no drill '{id}'"))?;
            if !found.profiles.contains(&profile.as_str()) {
                return Err(format!("drill '{id}' cannot be done in profile {profile}"));
            }
            Ok(DrillReply { drill: Some(found.instantiate(*seed)), ..DrillReply::default() })
        }
        DrillQuery::Next { wish, seed } => {
            Ok(build_reply(wish, *seed, choose::next_drill(wish, *seed)))
        }
        DrillQuery::NextOfTopic { wish, seed, topic } => {
            Ok(build_reply(wish, *seed, choose::next_of_topic(wish, *seed, topic)))
        }
        DrillQuery::NextAfterLessons { wish, seed, lessons } => {
            Ok(build_reply(wish, *seed, choose::next_after_lessons(wish, *seed, lessons)))
        }
        DrillQuery::Repeat { wish } => Ok(choose::drills_to_repeat(wish)),
    }
}

fn build_reply(query: &DrillPreferences, seed: u64, next: Option<&Pattern>) -> DrillReply {
    DrillReply {
        drill: next.map(|pattern| pattern.instantiate(seed)),
        ..choose::drills_to_repeat(query)
    }
}

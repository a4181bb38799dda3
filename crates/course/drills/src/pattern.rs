//! A drill as its file describes it. `docs/drills.md` documents the format.
//!
//! In every text of a pattern, `{k}` and the like are placeholders; see `values`.

use std::collections::BTreeMap;

use primitives::texts;
use serde::{Deserialize, Serialize};
use session_input::PROFILES;

/// A drill without its random values.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pattern {
    pub id: String,
    pub title: String,
    pub topic: Topic,
    #[serde(default)]
    pub api: Api,
    #[serde(default)]
    pub kind: Kind,
    /// The subcommands that it practises, such as `member add` or `etcdutl defrag`.
    #[serde(default)]
    pub commands: Vec<String>,
    #[serde(default = "one_minute")]
    pub minutes: u8,
    /// It is never the first drill of its topic.
    #[serde(default, rename = "edge_case")]
    pub is_edge_case: bool,
    /// The etcd releases in which it can be done, oldest first.
    #[serde(default = "all_releases")]
    pub releases: Vec<String>,
    /// `--quota-backend-bytes` of the members; 0 is etcd's default.
    #[serde(default)]
    pub quota_backend_bytes: i64,
    #[serde(default)]
    pub view: View,
    /// Words between backquotes are shown as code.
    pub task: String,
    /// The command to translate or to repair, shown below the task.
    #[serde(default)]
    pub code: String,
    /// The first hint, which names the idea but not the command line.
    #[serde(default)]
    pub nudge: String,
    pub hint: String,
    /// Console lines that run before it begins.
    #[serde(default)]
    pub setup: String,
    /// Expressions by name, which are evaluated and saved when the drill begins.
    #[serde(default)]
    pub saves: BTreeMap<String, String>,
    /// Console lines that pass it.
    pub solution: String,
    /// What a person would type, where the solution has to be a script.
    #[serde(default)]
    pub usual: String,
    /// The same in the other API, if that has a way.
    #[serde(default)]
    pub other_api: String,
    /// A remark that is shown after a pass.
    #[serde(default)]
    pub note: String,
    /// Other solutions, which must pass too.
    #[serde(default)]
    pub alternatives: Vec<String>,
    /// The mutations of the solution that get the unexpected verdict, each with the reason.
    #[serde(default)]
    pub excuses: BTreeMap<String, String>,
    #[serde(rename = "goal")]
    pub goals: Vec<GoalPattern>,
    #[serde(default, rename = "mistake")]
    pub mistakes: Vec<Mistake>,
    #[serde(default, rename = "wrong")]
    pub wrong_attempts: Vec<WrongAttempt>,
}

fn one_minute() -> u8 {
    1
}

fn all_releases() -> Vec<String> {
    PROFILES.map(String::from).into()
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GoalPattern {
    pub text: String,
    /// In the language of crate `judge`.
    pub check: String,
    /// Replaces the check's own reason, where that is obscure or gives the answer away.
    #[serde(default)]
    pub feedback: String,
}

impl GoalPattern {
    pub fn is_lookup(&self) -> bool {
        self.check.contains("given()")
    }
}

/// A typical misunderstanding.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mistake {
    /// While it holds, `feedback` replaces the reasons of the goals.
    pub check: String,
    pub feedback: String,
    /// The task cannot be finished after it.
    #[serde(default)]
    pub needs_reset: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WrongAttempt {
    pub typed: String,
    /// A part of the feedback that it must get.
    #[serde(default)]
    pub reason: String,
}

/// The API in which the learner types.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Api {
    V2,
    #[default]
    V3,
    /// The task is the same in both. The console uses v3.
    Either,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    #[default]
    Task,
    /// `code` is a command of the other API.
    Translate,
    /// `code` has a typical mistake.
    Repair,
}

/// The view beside the terminal. It must not show the answer of a look-up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum View {
    #[default]
    None,
    Keys,
    Members,
    Cluster,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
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
    ExternalEtcd,
    V2Tree,
    V2Ttl,
    V2Admin,
    Formats,
    Endpoints,
    Troubleshooting,
}

/// In the order of the variants.
const TOPICS: [(Topic, &str); 20] = [
    (Topic::PutGet, texts("put and get")),
    (Topic::Ranges, texts("ranges")),
    (Topic::Deletes, texts("deletes")),
    (Topic::Revisions, texts("revisions")),
    (Topic::Txn, texts("transactions")),
    (Topic::Watch, texts("watch")),
    (Topic::Leases, texts("leases")),
    (Topic::Users, texts("users and roles")),
    (Topic::Members, texts("members")),
    (Topic::Maintenance, texts("maintenance")),
    (Topic::Snapshots, texts("snapshots")),
    (Topic::Certificates, texts("certificates")),
    (Topic::Kubernetes, texts("etcd under Kubernetes")),
    (Topic::ExternalEtcd, texts("external etcd")),
    (Topic::V2Tree, texts("v2 tree")),
    (Topic::V2Ttl, texts("v2 TTL")),
    (Topic::V2Admin, texts("v2 administration")),
    (Topic::Formats, texts("output formats")),
    (Topic::Endpoints, texts("environment and endpoints")),
    (Topic::Troubleshooting, texts("troubleshooting")),
];

/// Follows the task of a look-up in an exam.
pub const EXAM_ANSWER_NOTE: &str = texts(
    "Print only the answer, or write it to `answer.txt`. Of several answers, the last counts.",
);
/// An exam's message for an unmet goal.
pub const EXAM_UNMET_MESSAGE: &str = texts("The result is not what the task asks for.");

impl Topic {
    pub fn all() -> [Topic; 20] {
        TOPICS.map(|it| it.0)
    }

    /// Its name in an assignment.
    pub fn id(self) -> String {
        self.as_str().to_ascii_lowercase().replace(' ', "-")
    }

    /// The name in a drill's file and on the page.
    pub fn as_str(self) -> &'static str {
        TOPICS[self as usize].1
    }
}

impl From<Topic> for String {
    fn from(topic: Topic) -> String {
        topic.as_str().into()
    }
}

impl TryFrom<String> for Topic {
    type Error = String;

    fn try_from(name: String) -> Result<Topic, String> {
        let found = TOPICS.into_iter().find(|(_, known)| *known == name);
        found.map(|(topic, _)| topic).ok_or_else(|| {
            let names = TOPICS.map(|(_, name)| name).join(", ");
            format!("there is no topic \"{name}\"; the topics are: {names}")
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_topic_has_its_own_name() {
        for (topic, name) in TOPICS {
            assert_eq!(topic.as_str(), name);
            assert!(
                crate::choose::lessons_teaching(topic).next().is_some(),
                "{name} has no lesson"
            );
            assert_eq!(Topic::try_from(name.to_string()), Ok(topic));
        }
    }
}

//! The catalogue of faults for **Break my cluster**, and the [`Case`] that an address draws from it.
//!
//! A *kind* is one fault that people report. A *set-up* is a healthy cluster, with the trial that decides
//! whether it has been repaired. Both are templates, whose `{{name}}` placeholders the seed fills in.

mod case;
mod search;
mod verdict;

use primitives::texts;
use serde::{Deserialize, Serialize};
use session_input::SessionOptions;

pub use case::{Case, MINUTES, Request};
pub use search::{Mark, mark_commands, may_change};
pub use verdict::{Condition, Patience};

/// Name of the [`Faults`]' file, relative to the page.
pub const FILE: &str = "lessons/faults.bin";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Faults {
    pub setups: Vec<Setup>,
    pub kinds: Vec<Kind>,
}

/// In the order in which a request meets them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Family {
    #[default]
    Client,
    Network,
    Service,
    Settings,
    Tls,
    Quorum,
    Data,
}

const FAMILY_IDS: [&str; 7] = ["client", "network", "service", "settings", "tls", "quorum", "data"];

/// Each family's title, its subjects, and the advice of its debrief.
const FAMILY_TEXTS: [[&str; 3]; 7] = texts([
    [
        "Client",
        "endpoints, variables, credentials",
        "If another client can reach etcd, compare the two clients' settings before you touch a server.",
    ],
    [
        "Network",
        "firewall, names, ports",
        "Check that the name resolves, that the right program listens, and that the port is open, in that order.",
    ],
    [
        "Service",
        "unit, manifest, permissions",
        "Ask first whether the process runs. If not, its service manager's log says why.",
    ],
    [
        "Settings",
        "URLs, names, cluster state",
        "Read the last lines before the exit, and compare the flags with those of a member that works.",
    ],
    [
        "TLS",
        "CA, names, expiry, keys",
        "Read the logs of both sides, and then the certificate's issuer, dates and names.",
    ],
    [
        "Quorum",
        "members, votes",
        "Count the members that run and those that are listed, before you change any data.",
    ],
    [
        "Data",
        "quota, restores, corruption",
        "Find out which copy of the data is good, and keep the others until the cluster works again.",
    ],
]);

impl Family {
    pub const ALL: [Family; 7] = [
        Family::Client,
        Family::Network,
        Family::Service,
        Family::Settings,
        Family::Tls,
        Family::Quorum,
        Family::Data,
    ];

    pub fn id(self) -> &'static str {
        FAMILY_IDS[self as usize]
    }

    pub fn title(self) -> &'static str {
        FAMILY_TEXTS[self as usize][0]
    }

    pub fn subjects(self) -> &'static str {
        FAMILY_TEXTS[self as usize][1]
    }

    pub fn advice(self) -> &'static str {
        FAMILY_TEXTS[self as usize][2]
    }
}

/// A name and its choices. Each choice has placeholders with their replacements.
pub type Values = Vec<(String, Vec<Vec<(String, String)>>)>;

/// Pairs of a language and a text, in which backticks enclose code. The first is English.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Text(pub Vec<(String, String)>);

impl Text {
    pub fn get(&self, language: &str) -> &str {
        self.0.iter().find(|it| it.0 == language).or(self.0.first()).map_or("", |it| &it.1)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Setup {
    pub id: String,
    pub title: Text,
    /// What the learner is told about the machines.
    pub about: Text,
    pub options: SessionOptions,
    pub values: Values,
    /// Scripts that build the healthy cluster.
    pub start: Vec<String>,
    /// Harmless changes, of which the harder level has one.
    pub oddities: Vec<String>,
    pub symptoms: Vec<Symptom>,
    /// The line that each condition's check begins with.
    pub prelude: String,
    pub checks: Vec<(Condition, String)>,
    pub rebooted: Vec<String>,
    /// Actions that must not count as a repair, by name.
    pub wrong_ways: Vec<(String, String)>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Symptom {
    pub id: String,
    pub title: Text,
    /// It fails while the fault is there.
    pub command: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Kind {
    pub id: String,
    pub family: Family,
    pub setup: String,
    pub symptom: String,
    pub lessons: Vec<String>,
    pub values: Values,
    /// It can be the outer fault of the harder level: it hides any fault of the set-up that cannot.
    pub hides: bool,
    pub edit: Option<Edit>,
    /// The script that causes it.
    pub inject: String,
    /// The lines that find it. The last one prints some of the `evidence`.
    pub search: Vec<String>,
    /// Output that shows the cause.
    pub evidence: Vec<String>,
    pub repair: Vec<String>,
    /// The names of the set-up's wrong ways that do repair it.
    pub repaired_by: Vec<String>,
    pub title: Text,
    pub cause: Text,
}

/// The text that the fault has changed in a file.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Edit {
    /// Empty for the first machine.
    #[serde(default)]
    pub machine: String,
    pub file: String,
    pub right: String,
    pub wrong: String,
}

impl Faults {
    /// Adds an author's set-ups and kinds, which replace those with the same id.
    pub fn extend(&mut self, added: Faults) {
        self.setups.retain(|old| added.setups.iter().all(|it| it.id != old.id));
        self.kinds.retain(|old| added.kinds.iter().all(|it| it.id != old.id));
        self.setups.extend(added.setups);
        self.kinds.extend(added.kinds);
    }
}

//! Requests for drills, and the drills that a host returns.

use serde::{Deserialize, Serialize};
use session_input::{MachineOptions, SessionOptions};

use crate::Step;

/// A request about drills.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DrillQuery {
    /// That drill with the values of that seed.
    Named { id: String, seed: u64, profile: String },
    /// The one to do next.
    Next { wish: DrillPreferences, seed: u64 },
    /// Only the list of drills to repeat.
    Repeat { wish: DrillPreferences },
    /// The one to do next among the drills of a topic.
    NextOfTopic { wish: DrillPreferences, seed: u64, topic: String },
    /// The one to do next for a learner who has worked on the lessons with these ids.
    NextAfterLessons { wish: DrillPreferences, seed: u64, lessons: Vec<String> },
}

/// The learner's preferences and past results.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrillPreferences {
    /// 2 or 3; 0 for both.
    pub api: u8,
    /// The session's profile.
    pub profile: String,
    /// Oldest first.
    pub results: Vec<DrillResult>,
}

/// How one drill ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrillResult {
    pub drill: String,
    pub outcome: DrillOutcome,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DrillOutcome {
    /// Passed without help.
    Clean,
    /// Passed with the hint.
    Hinted,
    /// Skipped, or the solution was shown.
    Failed,
}

/// The reply to a [`DrillQuery`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrillReply {
    /// None where none was asked for.
    pub drill: Option<Drill>,
    /// Id and title of those to repeat, the most urgent first.
    pub repeat: Vec<(String, String)>,
    /// How many drills match the preferences.
    pub total: u32,
}

/// One drill with its values.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drill {
    pub id: String,
    pub seed: u64,
    pub title: String,
    pub topic: String,
    /// 2 or 3; 0 where either serves.
    pub api: u8,
    pub minutes: u8,
    pub task: String,
    pub hint: String,
    /// Run before it begins, one entry.
    pub setup: String,
    /// One way to do it, as typed.
    pub solution: String,
    pub step: Step,
    /// The session options that it needs: API version 2 and the backend quota.
    pub v2: bool,
    pub quota_backend_bytes: i64,
    /// It runs on a machine with Kubernetes, on which its set-up starts a control plane.
    pub kubernetes: bool,
}

impl Drill {
    /// The topic whose control plane has its etcd on a machine of its own.
    pub const EXTERNAL_ETCD_TOPIC: &str = "external etcd";

    /// The first line of the setup, unless the drill is about API version 2.
    pub const EXPORT_API_3: &str = "export ETCDCTL_API=3\n";

    /// The setup script for an etcd release. From 3.6 on, it does not export `ETCDCTL_API`, because
    /// etcdctl then has only one API and warns about that variable on every run.
    pub fn setup_in(&self, profile: &str) -> &str {
        let rest = self.setup.strip_prefix(Drill::EXPORT_API_3);
        rest.filter(|_| profile >= "3.6").unwrap_or(&self.setup)
    }

    /// The options of its session with an etcd release.
    pub fn session_options(&self, profile: &str) -> SessionOptions {
        let machines = [
            ("controlplane", "172.30.1.2", self.kubernetes),
            ("etcd-server", "172.30.3.2", self.topic == Drill::EXTERNAL_ETCD_TOPIC),
        ];
        let machines = machines.into_iter().filter(|it| it.2).map(|(name, address, _)| {
            MachineOptions { name: name.into(), address: address.into(), has_etcd: true }
        });
        SessionOptions {
            seed: self.seed,
            profile: profile.into(),
            v2: self.v2,
            quota_backend_bytes: self.quota_backend_bytes,
            machines: machines.collect(),
            kubernetes: self.kubernetes,
            ..SessionOptions::default()
        }
    }
}

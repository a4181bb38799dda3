//! Drills: short randomised tasks for the commands of both APIs.
//!
//! A drill is a [`Pattern`] plus a seed. Patterns are data in `lessons/drills/`, and the seed
//! generates their values (`values`). Goals are written in the language of crate `judge`, and are
//! about the cluster's state and the requests that etcd received. The next drill depends only on the
//! learner's results (`sets` for a set, `choose` for a series), with no clock or server.

mod choose;
mod feedback;
mod levels;
pub mod linearizability;
mod pattern;
mod sets;
mod strength;
mod values;

use host_query::{Drill, DrillPreferences, DrillQuery, DrillReply, Goal, Step};

pub use feedback::Feedback;
pub use levels::Level;
pub use pattern::{
    Api, EXAM_ANSWER_NOTE, EXAM_UNMET_MESSAGE, GoalPattern, Kind, Mistake, Pattern, Topic, View,
    WrongAttempt,
};
pub use sets::Focus;
pub use strength::{Attempt, Command, INTERVALS_DAYS, Knowledge, Strength};
pub use values::Values;

/// Starts a Kubernetes cluster of one node.
const START_CONTROL_PLANE: &str = r"systemctl enable --now containerd kubelet
cat > kubeadm.yaml <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
encryptionAlgorithm: ECDSA-P256
END
kubeadm init --config kubeadm.yaml
mkdir -p .kube; cp /etc/kubernetes/admin.conf .kube/config; rm kubeadm.yaml
until kubectl -n kube-system exec etcd-controlplane -- etcdctl version; do sleep 1; done";

/// Members reject membership changes until they have been connected to their peers for five seconds.
const SETTLE: &str = "lab settle; sleep 6";

impl Pattern {
    /// The ids of the built-in lessons that teach its commands.
    pub fn lessons(&self) -> impl Iterator<Item = &'static str> + use<> {
        choose::lessons_teaching(self.topic)
    }

    /// Whether it asks a question, whose answer the learner prints or types.
    pub fn is_lookup(&self) -> bool {
        self.goals.iter().any(GoalPattern::is_lookup)
    }

    /// Whether that answer may be typed, and no command has to print it.
    pub fn accepts_typed_answer(&self) -> bool {
        self.goals.iter().any(|goal| goal.is_lookup() && !goal.check.contains("printed("))
    }

    /// Whether it runs on a Kubernetes control plane.
    pub fn has_kubernetes(&self) -> bool {
        matches!(self.topic, Topic::Kubernetes | Topic::ExternalEtcd)
    }

    /// What a person would type, with placeholders. Only a script has to wait for a background job.
    pub fn usual_way(&self) -> String {
        let lines = if self.usual.is_empty() { &self.solution } else { &self.usual }.lines();
        let lines = lines.filter(|line| *line != "sleep 1");
        let lines =
            lines.map(|it| it.trim_start_matches("sleep 1; ").trim_end_matches("; sleep 1"));
        Vec::from_iter(lines).join("\n")
    }

    pub fn works_in(&self, release: &str) -> bool {
        self.releases.iter().any(|it| it == release)
    }

    /// The preferred release if the drill works in it, or else the newest in which it does.
    pub fn choose_release<'r>(&'r self, preferred: &'r str) -> &'r str {
        self.releases.last().filter(|_| !self.works_in(preferred)).map_or(preferred, |it| it)
    }

    pub fn values(&self, seed: u64) -> Values {
        Values::new(&self.id, seed)
    }

    /// The drill with the values of a seed.
    pub fn instantiate(&self, seed: u64) -> Drill {
        let values = self.values(seed);
        let fill = |text: &str| values.fill_placeholders(text);
        let goal = |goal: &GoalPattern| Goal {
            text: fill(&goal.text),
            check: fill(&goal.check),
            because: fill(&goal.feedback),
        };
        let api = match self.api {
            Api::V2 => 2,
            Api::V3 => 3,
            Api::Either => 0,
        };

        // Set the API explicitly so that the learner need not guess.
        let export = if api == 2 { "export ETCDCTL_API=2\n" } else { Drill::EXPORT_API_3 };
        let kubernetes = self.has_kubernetes();
        let start = match self.topic {
            Topic::Kubernetes => START_CONTROL_PLANE,
            Topic::ExternalEtcd => include_str!("../external-etcd.sh"),
            _ => SETTLE,
        };
        let saves = self.saves.clone().into_iter().chain(self.feedback_saves());

        Drill {
            id: self.id.clone(),
            seed,
            title: self.title.clone(),
            topic: self.topic.as_str().into(),
            api,
            minutes: self.minutes,
            task: fill(&self.task),
            hint: fill(&self.hint),
            setup: format!("{export}{start}\n{}", fill(&self.setup)),
            solution: fill(&self.solution),
            step: Step {
                saves: saves.map(|(name, term)| (name, fill(&term))).collect(),
                goals: self.goals.iter().map(goal).collect(),
            },
            v2: !kubernetes,
            quota_backend_bytes: self.quota_backend_bytes,
            kubernetes,
        }
    }
}

/// Finds or chooses a drill among `patterns`.
///
/// # Errors
/// The drill does not exist, or is not available in the profile.
pub fn handle_request(patterns: &[Pattern], request: &DrillQuery) -> Result<DrillReply, String> {
    let reply = |wish: &DrillPreferences, seed: u64, next: Option<&Pattern>| DrillReply {
        drill: next.map(|pattern| pattern.instantiate(seed)),
        ..choose::drills_to_repeat(patterns, wish)
    };
    Ok(match request {
        DrillQuery::Named { id, seed, profile } => {
            let found = patterns.iter().find(|pattern| pattern.id == *id);
            let found = found.ok_or_else(|| format!("there is no drill '{id}'"))?;
            if !found.works_in(profile) {
                return Err(format!("drill '{id}' cannot be done in profile {profile}"));
            }
            DrillReply { drill: Some(found.instantiate(*seed)), ..DrillReply::default() }
        }
        DrillQuery::Next { wish, seed } => {
            reply(wish, *seed, choose::next_drill(patterns, wish, *seed))
        }
        DrillQuery::NextOfTopic { wish, seed, topic } => {
            reply(wish, *seed, choose::next_of_topic(patterns, wish, *seed, topic))
        }
        DrillQuery::NextAfterLessons { wish, seed, lessons } => {
            reply(wish, *seed, choose::next_after_lessons(patterns, wish, *seed, lessons))
        }
        DrillQuery::Repeat { wish } => choose::drills_to_repeat(patterns, wish),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_usual_way_is_no_script_and_has_the_drills_command() {
        for pattern in built_in_patterns() {
            let usual = pattern.usual_way();
            assert!(!usual.contains("awk") && !usual.contains("sleep"), "{usual}");
            let commands = pattern.commands.iter().filter(|it| pattern.solution.contains(*it));
            assert!(commands.take(1).all(|it| usual.contains(it)), "{usual}");
        }
    }

    /// The drills of `lessons/drills/`.
    #[expect(clippy::disallowed_methods, reason = "the tests read the built-in drills")]
    pub(crate) fn built_in_patterns() -> Vec<Pattern> {
        let dir = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../lessons/drills");
        let mut paths =
            Vec::from_iter(std::fs::read_dir(dir).unwrap().map(|it| it.unwrap().path()));
        paths.retain(|path| path.extension().is_some_and(|it| it == "toml"));
        paths.sort();
        let parse = |path| {
            let file: std::collections::BTreeMap<String, Vec<Pattern>> =
                toml::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
            file.into_values().flatten()
        };
        paths.iter().flat_map(parse).collect()
    }
}

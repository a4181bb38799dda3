//! The trial that decides whether a cluster has been repaired.

use host_query::{Expectation, Trial, TrialLine, TrialReport, TrialStep};
use primitives::texts;
use serde::{Deserialize, Serialize};

use super::Case;

/// In the order in which they are tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Condition {
    Symptom,
    Requests,
    Cluster,
    Keys,
    Security,
    Reboot,
}

impl Condition {
    /// What the learner is told if it does not hold.
    pub fn complaint(self) -> &'static str {
        texts(match self {
            Condition::Symptom => "The symptom is still there.",
            Condition::Requests => "The symptom is gone, but other requests fail.",
            Condition::Cluster => "The members are not one healthy cluster of the intended size.",
            Condition::Keys => "Keys are missing that could have been saved.",
            Condition::Security => "TLS or authentication is weaker than before.",
            Condition::Reboot => "It works now, but not after a reboot.",
        })
    }
}

/// How long a trial waits for the symptom to go.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Patience {
    /// For a restart.
    Short = 45,
    /// For the kubelet's longest back-off too.
    Long = 330,
}

/// The wait for each later condition, and for the first after a reboot.
const SETTLE_S: u32 = 20;
const BOOT_S: u32 = 100;

impl Case {
    fn trial_lines(&self, patience: Patience) -> Vec<(Condition, TrialLine)> {
        let first = self.setup.options.machines.first().map(|it| it.name.clone());
        let line = |machine: Option<String>, text: &str, expectation| TrialLine {
            machine,
            text: text.into(),
            expectation,
        };
        // A line that ends as it did before meets this expectation, so the round makes its text new.
        let check = |round: u8, text: &str, patience_s| {
            line(
                first.clone(),
                &format!("{}; {text} # {round}", self.setup.prelude),
                Expectation::NoWorse { patience_s },
            )
        };

        let symptoms = self.symptoms.iter().map(|it| &it.command);
        let mut lines =
            vec![(Condition::Symptom, check(0, &self.symptoms[0].command, patience as u32))];
        lines.extend(
            symptoms.skip(1).map(|it| (Condition::Requests, check(1, it, patience as u32))),
        );
        lines.extend(
            self.setup.checks.iter().map(|(condition, it)| (*condition, check(2, it, SETTLE_S))),
        );

        let reboots = self
            .setup
            .rebooted
            .iter()
            .map(|it| line(Some(it.clone()), "reboot", Expectation::Anything));
        let again = self.setup.checks.iter().map(|it| check(3, &it.1, BOOT_S));
        lines.extend(reboots.chain(again).map(|it| (Condition::Reboot, it)));
        lines
    }

    pub fn trial(&self, patience: Patience) -> Trial {
        Trial {
            steps: self.trial_lines(patience).into_iter().map(|it| TrialStep::Line(it.1)).collect(),
        }
    }

    /// The first condition that does not hold. `None` if the trial has not taken place.
    pub fn judge(&self, report: &[u8]) -> Option<Result<(), Condition>> {
        let report: TrialReport = primitives::decode(report).ok()?;
        let lines = self.trial_lines(Patience::Short);
        match &report.failed {
            Some(text) => lines.iter().find(|it| it.1.text == *text).map(|it| Err(it.0)),
            None => (report.outcomes.len() == lines.len()).then_some(Ok(())),
        }
    }
}

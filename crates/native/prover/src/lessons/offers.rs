//! Proves the experiment that the page offers to a learner who has passed a step without it.
//!
//! The offer runs in whatever state the learner's way has left. A line that shows the answer in the
//! middle of the solution may print another one there, so it is tried after each right way.

use lab::InProcess;
use lesson::Problem;

use super::{Verifier, join_lines};

impl Verifier<'_> {
    /// Returns a warning for each right way after which the offer does not settle the prediction.
    /// They are no errors, because older lessons may have them.
    pub(super) fn check_offer(&self, session: &mut InProcess, at: usize) -> Vec<Problem> {
        let experiment = self.guidance[at].experiment.as_ref();
        let Some(offer) = experiment.map(|it| &it.offer).filter(|it| !it.is_empty()) else {
            return Vec::new();
        };

        let mut warnings = Vec::new();
        for way in &self.ways[at].right {
            warnings.extend(self.check_on_copy(session, at, |copy| {
                let reason = self.run_offer(copy, at, way, offer).err()?;
                let text = format!(
                    "the offered experiment {} does not settle the prediction after the \
                     right way {}: {reason}",
                    join_lines(offer),
                    join_lines(way)
                );
                Some(self.step_problem(at, &text))
            }));
        }
        warnings
    }

    fn run_offer(
        &self,
        session: &mut InProcess,
        at: usize,
        way: &[String],
        offer: &[String],
    ) -> Result<(), String> {
        // A way that fails is reported by its own check.
        let passed = self.attempt_step(session, at, way).ok().filter(|it| it.passed);
        if passed.is_none_or(|it| it.evidence.is_some()) {
            return Ok(());
        }

        // The Run button pastes all lines at once.
        let mut outcome = self.run_attempt(session, at, &[offer.join("\n")])?;
        self.wait_until(session, self.settle_us(at), &mut outcome, |it| it.evidence.is_some())?;
        if outcome.evidence.is_none() {
            return Err(format!(
                "it prints {:?}",
                String::from_iter(outcome.output.chars().take(200))
            ));
        }
        // The step's first checks are not part of this outcome.
        outcome.earlier_evaluations.clear();
        self.check_prediction(at, &outcome)?;
        self.check_next_step(at, session)
    }
}

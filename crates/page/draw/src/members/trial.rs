//! Tries the recommended start of a member. Whether it works depends on files that a frame lacks.

use host_query::{Expectation, Survey, Trial, TrialLine, TrialReport, TrialStep};
use primitives::Language;

use super::{Change, Membership, Outcome};

/// A member that cannot run has ended after this time.
const START_S: u32 = 3;

impl Membership {
    /// `None` unless the next step is a start.
    pub fn trial(&self) -> Option<Trial> {
        let next = &self.forecasts[self.journey.next_forecast()?];
        let line = TrialStep::Line(TrialLine {
            machine: Some("client".into()),
            text: format!("{}; sleep {START_S}", next.command),
            expectation: Expectation::Anything,
        });
        let steps = vec![TrialStep::Survey, line, TrialStep::Survey];
        (next.change == Change::Start).then_some(Trial { steps })
    }

    /// Takes back the recommendation, after [`has_failed`] for its trial.
    pub fn withdraw_start(&mut self, language: &Language) {
        let Some(at) = std::mem::take(&mut self.journey).next_forecast() else { return };
        let start = &mut self.forecasts[at];
        start.outcome = Outcome::Fails;
        start.after = self.seats.clone();
        start.reason = language.say("The lab has tried it on a copy of this session.").into();
        self.headline.detail = language.fill("{0} does not start as it is.", &[&start.name]);
    }
}

/// Whether the encoded report of [`Membership::trial`] shows that the member does not start.
pub fn has_failed(report: &[u8]) -> bool {
    let report: TrialReport = primitives::decode(report).unwrap_or_default();
    let running = |it: &Survey| it.stores.iter().flatten().count();
    matches!(&report.surveys[..], [before, after] if running(after) <= running(before))
}

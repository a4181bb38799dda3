//! Makes the copies for the trials of a session that runs in this process.

use std::rc::Rc;

use bytes::Bytes;
use host_query::Trial;

use crate::{InProcess, TrialNeed, TrialRun};

/// Runs a trial on a copy of a session, which it leaves as it is. Returns the encoded report, or `None`
/// if it cannot make a copy.
pub type Copier = Rc<dyn Fn(&mut InProcess, &Trial) -> Option<Bytes>>;

#[cfg(feature = "host")]
pub(crate) fn default_copier() -> Option<Copier> {
    Some(Rc::new(|session, trial| session.try_on_replay(trial)))
}

#[cfg(not(feature = "host"))]
pub(crate) fn default_copier() -> Option<Copier> {
    None
}

impl InProcess {
    /// Replaces the way in which copies are made, which is a replay. Without one, nothing is tried.
    pub fn set_copier(&mut self, copier: Option<Copier>) {
        self.copier = copier;
    }

    /// Runs a trial on a copy. Returns the encoded report, which is empty if no copy could be made.
    pub fn try_on_copy(&mut self, trial: &Trial) -> Bytes {
        self.copier.clone().and_then(|copier| copier(self, trial)).unwrap_or_default()
    }

    /// The default [`Copier`], which replays the inputs in a session with the same options.
    #[cfg(feature = "host")]
    pub fn try_on_replay(&self, trial: &Trial) -> Option<Bytes> {
        let mut copy = InProcess::new(crate::Lab::try_new(self.lab().options().clone()).ok()?);
        copy.become_copy_of(self, |_| {}).then(|| copy.undergo(trial))
    }

    /// Returns false if no trial is due.
    pub(crate) fn run_due_trials(&mut self) -> bool {
        let count = self.reports.len();
        while let Some(trial) = self.lab().due_trial().cloned() {
            let report = self.try_on_copy(&trial);
            self.reports.push(report.clone());
            self.lab_mut().finish_trial(report);
        }
        self.reports.len() > count
    }

    /// Replays another session in this new one, and calls `before_input` with the index of each input.
    /// Returns false if the runs differ, because something that is no input has shaped the other.
    pub fn become_copy_of(
        &mut self,
        other: &InProcess,
        mut before_input: impl FnMut(usize),
    ) -> bool {
        // Running the earlier trials again would double the time with each of them.
        let reports = other.reports.clone();
        self.copier = Some(Rc::new(move |copy, _| reports.get(copy.reports.len()).cloned()));

        let other = other.lab();
        for (index, input) in other.record().iter().enumerate() {
            self.run_until(input.time_us);
            before_input(index);
            if let Some(blocks) = other.inputs.time_blocks.get(&index) {
                self.lab_mut().block_time_commands(*blocks);
            }
            let _ = self.lab_mut().apply_recorded(input.what.clone());
            drop(self.take_events());
        }
        self.run_until(other.now());
        self.lab().trace_hash() == other.trace_hash()
    }

    /// Runs a trial on this very session, which is of no use afterwards. Returns the encoded report.
    pub fn undergo(&mut self, trial: &Trial) -> Bytes {
        let mut run = TrialRun::begin(self.lab_mut(), trial.clone());
        loop {
            match run.advance(self.lab_mut()) {
                TrialNeed::RunUntil(until_us) => {
                    self.run_until(until_us);
                    self.take_events().iter().for_each(|event| run.observe(event));
                }
                TrialNeed::Survey => run.add_survey(self.survey()),
                TrialNeed::Nothing => return run.report(),
            }
        }
    }
}

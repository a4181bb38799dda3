//! Restarts all members with the logs of a whiteboard.

use board::Refusal;
use board::whiteboard::{Logs, violations};
use raft_rules::Control;

use super::ManualMember;
use super::steps::Step;
use crate::{MemberIndex, World};

impl World {
    #[cold]
    pub(super) fn check_drawing(&self, logs: &Logs) -> Result<(), Refusal> {
        let count = self.members.len();
        let founders = self.members.first().map_or(0, |slot| slot.config.initial_cluster.len());
        if logs.0.len() != count || founders != count {
            return Err(Refusal::MemberCount(count as u32));
        }
        match violations(logs).first() {
            Some(violation) => {
                Err(Refusal::Syntax(format!("impossible logs: {}", violation.reason)))
            }
            None => Ok(()),
        }
    }

    #[cold]
    pub(super) fn plan_drawing(&self, logs: &Logs) -> Vec<Step> {
        let actors = MemberIndex::of(&logs.0);
        let mut steps = Vec::new();
        for actor in actors.clone().filter(|actor| self.members[*actor].process.is_alive()) {
            steps.push(Step::Crash(actor));
        }
        steps.push(Step::Draw(logs.clone()));
        for (actor, log) in actors.zip(&logs.0) {
            steps.push(Step::Start(actor));
            steps.extend(log.is_leader.then_some(Step::Control(actor, Control::Lead)));
        }
        steps
    }

    /// Replaces the data directories and clears the board. No member runs.
    #[cold]
    pub(super) fn draw(&mut self, logs: &Logs) -> Option<()> {
        for (at, (slot, log)) in self.members.iter_mut().zip(&logs.0).enumerate() {
            let term = logs.term(at);
            // Otherwise a term could get a second leader.
            let has_voted = logs.had_leader(term);
            let files = member::drawn_data_dir(
                &slot.config,
                &log.entries,
                term,
                has_voted,
                log.commit as u64,
            );
            slot.disk.replace_files(&files.ok()?);
            slot.disk.mark_externally_modified();
        }
        self.has_drawn_logs = true;
        let manual = self.manual.as_mut()?;
        manual.members.fill_with(ManualMember::default);
        manual.messages.clear();
        manual.requests.clear();
        manual.moves.clear();
        manual.violations.clear();
        Some(())
    }
}

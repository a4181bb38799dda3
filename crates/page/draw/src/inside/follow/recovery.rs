//! The steps of a start: from the database and the write-ahead log back to the state in memory.

use store_report::mvcc::inside::Recovery;

use super::Teller;
use crate::inside::Part;
use primitives::texts;

impl Teller<'_> {
    /// The reports are those just before the start, and just after it.
    pub(super) fn tell_recovery(&mut self) -> Option<()> {
        let memory = self.reports.get(1)?.memory.as_ref()?;
        let Recovery { database_index, commit, last_index } = memory.recovery?;
        // A member that was started on other files has not recovered from these.
        self.reports[0].recovery().filter(|it| Some(*it) == memory.recovery)?;
        self.step(
            0,
            &[Part::Database],
            texts([
                "{0} starts, and opens its database",
                "Its memory is empty. The file has all changes up to entry {1}.",
            ]),
            &[&database_index],
        );
        self.focus.index = last_index;
        self.step(
            0,
            &[Part::Wal],
            texts([
                "{0} reads its write-ahead log, up to entry {1}",
                "The WAL also records that the entries up to {2} are committed.",
            ]),
            &[&last_index, &commit],
        );

        // A power cut needs a process.
        self.steps.iter_mut().for_each(|step| step.time_us = self.reports[1].disk.time_us);

        let first = database_index + 1;
        self.focus.index = if commit < first { 0 } else { commit };
        let wording = texts(match commit.saturating_sub(database_index) {
            0 => [
                "{0} rebuilds its key index from the database",
                "The database has every entry that {0} knows to be committed, so there is nothing to replay.",
            ],
            1 => [
                "{0} rebuilds its key index, and replays entry {2}",
                "The index is never stored. The WAL has the committed writes that had missed the last batch commit.",
            ],
            _ => [
                "{0} rebuilds its key index, and replays entries {1} to {2}",
                "The index is never stored. The WAL has the committed writes that had missed the last batch commit.",
            ],
        });
        (memory.applied >= commit).then_some(())?;
        self.step(1, &[Part::Log, Part::Index], wording, &[&first, &commit]);
        let unconfirmed = memory.commit.max(database_index) + 1;
        if unconfirmed <= last_index {
            self.focus.index = unconfirmed;
            self.step(1, &[Part::Log], texts([
                "From entry {1} on, {0} waits for a leader",
                "It does not know whether the end of its log was committed. A leader will confirm it, or overwrite it.",
            ]), &[&unconfirmed]);
        }
        Some(())
    }
}

//! Records when each member appends, syncs, applies and stores the entries that a user may follow.

use member::DiskOp;
use primitives::Micros;
use timeline::facts::{EntryCopy, SnapshotFact};

use super::push_bounded;
use crate::{MemberIndex, World};

const COPIES_MAX: usize = 384;
const SNAPSHOTS_MAX: usize = 32;

impl World {
    /// Begins to record the copies of an entry that a leader is appending.
    #[cold]
    pub(super) fn follow_entry(&mut self, (index, term): (u64, u64)) {
        for member in MemberIndex::of(&self.members) {
            let copy = EntryCopy { member, index, term, ..EntryCopy::default() };
            push_bounded(&mut self.recorder.facts.copies, copy, COPIES_MAX);
        }
    }

    /// Called after each turn of a member.
    pub(crate) fn record_progress(&mut self, time: Micros, actor: MemberIndex) {
        let slot = &self.members[actor];
        for copy in self.recorder.facts.copies.iter_mut().rev().filter(|it| it.member == actor) {
            if copy.applied_us > 0 {
                break;
            }
            let term = slot.notes.terms.iter().rfind(|(first, _)| *first <= copy.index);
            if copy.index > slot.facts.last_index || term.is_none_or(|it| it.1 != copy.term) {
                continue;
            }
            if copy.appended_us == 0 {
                (copy.appended_us, copy.synced_us) = (time, slot.disk_free_us);
            }
            if slot.facts.applied >= copy.index {
                copy.applied_us = time;
            }
        }
    }

    /// Called when a member has committed the entries up to `index` to its database.
    pub(super) fn record_batch(&mut self, time: Micros, actor: MemberIndex, index: u64) {
        let copies = self.recorder.facts.copies.iter_mut().rev().filter(|it| it.member == actor);
        for copy in copies.take_while(|it| it.stored_us == 0).filter(|it| it.index <= index) {
            copy.stored_us = time;
        }
    }

    /// Called when a member's disk operations have been scheduled.
    #[cold]
    pub(crate) fn record_snapshot(&mut self, began_us: Micros, member: MemberIndex) {
        let synced_us = self.members[member].disk_free_us;
        let fact = SnapshotFact { member, began_us, synced_us };
        push_bounded(&mut self.recorder.facts.snapshots, fact, SNAPSHOTS_MAX);
    }
}

/// A snapshot's file follows its database.
pub(crate) fn writes_snapshot(ops: &[DiskOp]) -> bool {
    matches!(ops.get(1), Some(DiskOp::Replace { path, .. }) if path.ends_with(".snap"))
}

//! In-flight proposals and reads. Services add them; the member passes them to consensus and
//! reports the results back.

use super::ids::IdGenerator;
use super::proposals::Proposals;
use super::reads::{ReadIndexRequest, Reads};
use crate::{CallId, Micros};

pub(crate) struct Requests {
    pub(super) ids: IdGenerator,
    pub(crate) proposals: Proposals,
    pub(super) reads: Reads,
    /// The target of a requested leadership transfer.
    successor: Option<u64>,
}

impl Requests {
    pub(crate) fn new(seed: u64, member_id: u64, now: Micros) -> Requests {
        Requests {
            ids: IdGenerator::new(seed, member_id, now),
            proposals: Proposals::default(),
            reads: Reads::default(),
            successor: None,
        }
    }

    pub(crate) fn retry_reads_with_same_context(&mut self, is_same: bool) {
        self.reads.retries_same_context = is_same;
    }

    /// Makes an unanswered ReadIndex request due for its retry.
    pub(crate) fn expire_read_round(&mut self) {
        self.reads.expire_round();
    }

    pub(crate) fn has_read_round(&self) -> bool {
        self.reads.has_round()
    }

    /// The next ReadIndex request, if a round is due to start or be retried.
    pub(crate) fn next_read_round(&mut self, now: Micros) -> Option<ReadIndexRequest> {
        let ids = &mut self.ids;
        self.reads.next_round(now, || ids.random_u64())
    }

    /// Raft's answer to a round. Returns the calls whose reads it confirms.
    pub(crate) fn confirm_reads(
        &mut self,
        context: &[u8],
        index: u64,
    ) -> impl Iterator<Item = CallId> {
        self.reads.confirm(context, index).iter().filter_map(|read| read.to.call_id())
    }

    /// The leadership is to go to this member.
    pub(super) fn request_leader_transfer(&mut self, successor: u64) {
        self.successor = Some(successor);
    }

    pub(crate) fn take_successor(&mut self) -> Option<u64> {
        self.successor.take()
    }

    /// Drops the reads and proposals of a cancelled call.
    /// Returns the number of proposals that were still pending.
    pub(super) fn cancel(&mut self, call: CallId) -> usize {
        self.reads.cancel(call);
        self.proposals.cancel(call)
    }
}

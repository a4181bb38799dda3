//! The end of a turn: hands the services' requests to raft, and works until nothing is left to do.

use raft_rules::Decision;

use super::MemberProcess;
use super::backlog::Backlog;
use crate::effect::Effect;
use crate::io::Output;
use crate::{LogMessage, Micros, consensus};

impl MemberProcess {
    /// Returns the process's last output if it exits.
    pub(super) fn finish_turn(&mut self, now: Micros) -> Option<Output> {
        let is_manual = self.manual.is_some();
        let (services, mut ctx) = self.services(now);
        if !is_manual {
            services.publish(&mut ctx);
        }
        services.abandon_proposals_of_deposed_lessor(&mut ctx);

        // An applied entry can release a waiting call, which may propose or read in its turn.
        loop {
            if let Some(successor) = self.requests.take_successor() {
                self.transfer_leader(now, successor);
            }
            self.propose_pending();
            self.request_read_index(now);
            self.process_ready(now);
            if !self.resume_waiting_calls(now) {
                break;
            }
        }

        self.write_backend_when_due();
        if let Some(error) = self.out.fatal_error() {
            return Some(Output::Fatal(error.clone()));
        }
        if std::mem::take(&mut self.out.is_commit_forced) {
            self.commit_batch();
        }
        self.exit_when_due(now)
    }

    /// Gives raft the new proposals. A leader appends them to its log, and a follower forwards them.
    /// Without a leader they stay queued, because raft would drop them.
    fn propose_pending(&mut self) {
        if !self.requests.proposals.has_unsent() {
            return;
        }
        let Some(leader) = self.consensus.raft_view().leader() else { return };
        self.propose_requests(leader);
        self.propose_conf_changes(leader);
    }

    fn propose_requests(&mut self, leader: u64) {
        let proposals = &mut self.requests.proposals;
        let unsent = proposals.take_unsent();
        if unsent.is_empty() {
            return;
        }

        // Only a proposal that raft refused is safe to retry. Any other could be applied twice.
        if !self.consensus.propose(unsent.iter().map(|proposal| proposal.data.clone())) {
            proposals.requeue(unsent);
            return;
        }

        if self.out.decisions.is_some() {
            for proposal in &unsent {
                let Some(call) = proposals.call_of(proposal.id) else { continue };
                let digest = consensus::request_digest(&proposal.data);
                self.out.decide(Decision::Proposed { call, leader, digest });
            }
        }
    }

    fn propose_conf_changes(&mut self, leader: u64) {
        let proposals = &mut self.requests.proposals;
        let mut changes = proposals.take_unsent_changes().into_iter();
        while let Some(change) = changes.next() {
            if !self.consensus.propose_change(&change) {
                proposals.requeue_changes(std::iter::once(change).chain(changes).collect());
                return;
            }
            if let Some(call) = proposals.call_of(change.id) {
                let digest = consensus::change_digest(&change);
                self.out.decide(Decision::Proposed { call, leader, digest });
            }
        }
    }

    /// Asks the leader for its commit index on behalf of the waiting linearizable reads. The leader
    /// first confirms with a quorum that it still leads, or a deposed one could serve stale data.
    fn request_read_index(&mut self, now: Micros) {
        let Some(request) = self.requests.next_read_round(now) else { return };
        if let Some(context) = request.unanswered {
            self.counters.slow_read_indexes += 1;
            self.out.log(LogMessage::ReadIndexRetry, &[&context]);
        }
        self.consensus.read_index(request.context);
    }

    /// Continues the calls that waited for an entry. Returns whether they may have work for raft.
    fn resume_waiting_calls(&mut self, now: Micros) -> bool {
        let mut has_new_requests = self.resume_backlog(now);
        let (services, mut ctx) = self.services(now);
        has_new_requests |= services.resume_parked(&mut ctx);
        has_new_requests |= services.serve_forwards(&mut ctx);
        // Lock and election recipes issue further requests when answered.
        has_new_requests |= services.send_watch_responses(&mut ctx);
        has_new_requests
    }

    /// Resumes the calls that waited for the publication. Returns whether there were any.
    fn resume_backlog(&mut self, now: Micros) -> bool {
        let backlog =
            self.backlog.take_if(|_| self.services.is_published() || self.manual.is_some());
        let ready = backlog.map(Backlog::into_inputs).unwrap_or_default();
        let any = !ready.is_empty();
        for input in ready {
            self.handle_input(now, input);
        }
        any
    }

    /// No reply waits for this write. After a crash, the WAL supplies what the database lacks.
    fn write_backend_when_due(&mut self) {
        let is_requested =
            std::mem::take(&mut self.commit_requested) && self.state.is_backend_dirty();
        // Entries applied at startup are not committed to the backend before the first tick. Until
        // then, only the files needed to start are created or repaired.
        if self.out.ticks() > 0 && (is_requested || self.state.is_commit_due(&self.config)) {
            self.write_backend();
        }
    }

    /// Exits after a removal from the cluster, or completes a graceful stop.
    fn exit_when_due(&mut self, now: Micros) -> Option<Output> {
        if self.removed_stop_us.is_some_and(|until| now >= until) {
            return Some(Output::Removed);
        }

        // A stopping leader waits for its successor, which spares the others an election timeout.
        let deadline_us = self.stopping_until_us?;
        if self.consensus.raft_view().is_leader() && now < deadline_us {
            return None;
        }
        if self.transfer.is_some() {
            let error = "etcdserver: request timed out, leader transfer took too long";
            self.out.log(LogMessage::TransferFailed, &[&error]);
        }
        self.write_backend();
        Some(Output::Exited)
    }

    /// Moves the turn's outputs to `effects`, and adds the metrics and reports that follow from them.
    pub(super) fn collect_effects(&mut self, now: Micros, effects: &mut Vec<Effect>) {
        let first = effects.len();
        self.out.drain_into(effects);
        self.counters.record_outputs(now, &effects[first..], &self.peers);

        // Only counting the replies reveals which calls were slow.
        self.log_slow_calls();
        self.out.drain_into(effects);

        self.consensus.report_decisions(&mut self.out);
        if self.manual.is_some() {
            effects.push(Effect::Report(Box::new(self.report())));
        }
    }
}

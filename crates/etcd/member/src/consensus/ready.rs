//! The Ready loop (`etcdserver/raft.go`): what raft wants written, sent and applied, in etcd's order.
//!
//! Snapshot, entries and hard state go to the disk first; the messages that promise them leave when
//! the disk has answered. A leader's appends promise nothing of their Ready and leave at once; but a
//! sole voter leads before its vote is durable, and what it says then would put a term into the world
//! that it may forget and begin again with other entries: it waits for the disk too (etcd 3.4 and 3.5
//! do not).

use raft::ReadState;
use raft::eraftpb::{Entry, Message, MessageType};

use super::node::Ready;
use super::report::digest;
use super::snapshot::Received;
use super::{Consensus, is_conf_change};
use crate::PlantedBug;
use crate::io::{DiskOp, Trace};
use crate::outbox::Outbox;

/// What one turn's Readies want written. All of it makes one disk operation.
#[derive(Default)]
pub(super) struct Batch {
    /// The number of the last Ready; 0 for none.
    number: u64,
    /// Records of the log.
    pub(super) bytes: Vec<u8>,
    /// Files that go with them.
    pub(super) files: Vec<DiskOp>,
    pub(super) must_sync: bool,
    /// Messages that may leave only when all this is durable.
    promises: Vec<Message>,
    /// A snapshot that is to be taken in then.
    snapshot: Option<Received>,
    /// It begins a term.
    new_term: bool,
}

/// A batch that is on its way to the disk.
pub(crate) struct Unsynced {
    /// The disk operation that completes it.
    op: u64,
    number: u64,
    promises: Vec<Message>,
    /// It is to be taken in now that it is durable.
    pub(crate) snapshot: Option<Received>,
    /// A snapshot was saved with it.
    saved_snapshot: bool,
    new_term: bool,
}

impl Consensus {
    /// What raft has ready next.
    pub(crate) fn ready(&mut self) -> Option<Ready> {
        self.node.ready()
    }

    /// Takes a Ready down and sends what may leave at once. Gives what is committed, and how far
    /// reads have to wait.
    pub(crate) fn save(&mut self, ready: Ready, out: &mut Outbox) -> (Vec<Entry>, Vec<ReadState>) {
        self.batch.number = ready.number;
        // Who votes must not be forgotten: a member that lost the word that another's removal is
        // committed would wait for the vote of one that is gone. etcd does not sync here.
        let changes_members = ready.committed.iter().any(is_conf_change);
        self.batch.must_sync |= ready.must_sync || (changes_members && ready.hard_state.is_some());
        if let Some(snapshot) = ready.snapshot {
            match self.receive_snapshot(&snapshot, out) {
                Ok(received) => self.batch.snapshot = Some(received),
                Err(reason) => out.fail(reason),
            }
            let (index, term) = (snapshot.get_metadata().index, snapshot.get_metadata().term);
            out.trace(Trace::Snapshot { index, term });
        }
        self.wal.encode(&ready.entries, ready.hard_state.as_ref(), &mut self.batch.bytes);
        if let Some(first) = ready.entries.first() {
            let log = ready.entries.iter().map(digest).collect();
            out.trace(Trace::Appended { first_index: first.index, log });
        }
        let index = self.node.commit();
        if index > self.traced_commit {
            self.traced_commit = index;
            out.trace(Trace::Committed { index });
        }
        self.batch.new_term |= ready.new_term;
        if self.batch.new_term || self.unsynced.iter().any(|unsynced| unsynced.new_term) {
            self.batch.promises.extend(ready.messages);
        } else {
            self.send(ready.messages, out);
        }
        let promises = self.not_sent_early(ready.promises, out);
        self.batch.promises.extend(promises);
        (ready.committed, ready.read_states)
    }

    /// What is committed of the last Ready is applied. When nothing here needs the disk, what it
    /// promises is durable already.
    pub(crate) fn advance(&mut self, out: &mut Outbox) {
        if self.batch.must_sync || !self.unsynced.is_empty() {
            return;
        }
        self.node.persisted(self.batch.number);
        let promises = std::mem::take(&mut self.batch.promises);
        self.send(promises, out);
    }

    /// Writes what this turn's Readies wanted. Gives an operation that a planted bug takes for
    /// done.
    pub(crate) fn write(&mut self, out: &mut Outbox) -> Option<u64> {
        let Batch { number, bytes, mut files, must_sync, promises, snapshot, new_term } =
            std::mem::take(&mut self.batch);
        let saved_snapshot = !files.is_empty();
        if number == 0 && bytes.is_empty() {
            return None;
        }
        let mut op = 0;
        if must_sync {
            op = self.next_op;
            self.next_op += 1;
            self.unsynced.push_back(Unsynced {
                op,
                number,
                promises,
                snapshot,
                saved_snapshot,
                new_term,
            });
        } else if let Some(last) = self.unsynced.back_mut() {
            // It rides on the operation before it, which the disk finishes first.
            last.number = last.number.max(number);
            last.promises.extend(promises);
        }
        if !bytes.is_empty() {
            files.extend(self.wal.write(bytes, must_sync));
            out.disk(op, files);
        }
        (op > 0 && self.planted == Some(PlantedBug::AckBeforeSync)).then_some(op)
    }

    /// The disk has finished this operation, and what comes before it: the oldest batch that is
    /// durable now and was not before.
    pub(crate) fn synced(&mut self, op: u64) -> Option<Unsynced> {
        if self.unsynced.front().is_none_or(|front| front.op > op) {
            return None;
        }
        let done = self.unsynced.pop_front()?;
        self.node.persisted(done.number);
        Some(done)
    }

    /// A batch is durable, and its snapshot taken in: what it promises may leave, and what it makes
    /// needless may go.
    pub(crate) fn release(&mut self, done: Unsynced, out: &mut Outbox) {
        if done.saved_snapshot {
            self.purge(out);
        }
        self.send(done.promises, out);
    }

    /// Everything but votes that a planted bug gives too early.
    fn not_sent_early(&mut self, promises: Vec<Message>, out: &mut Outbox) -> Vec<Message> {
        if self.planted != Some(PlantedBug::VoteBeforeSync) {
            return promises;
        }
        let is_vote = |m: &Message| m.get_msg_type() == MessageType::MsgRequestVoteResponse;
        let (early, rest) = promises.into_iter().partition(is_vote);
        self.send(early, out);
        rest
    }
}

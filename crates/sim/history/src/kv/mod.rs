//! The linearizability checker for long runs. The applied log gives the order of writes, so no
//! search is needed.
//!
//! It is fed events as they happen: requests, the first application of each log entry by any
//! member, and responses. Every write must match an entry applied between its request and its
//! response. Every entry must belong to exactly one write, and every response must match the
//! model's at that position. A linearizable read must return the true contents of one revision, no
//! older than the newest revision acknowledged before the read began. A serializable read may
//! return the true contents of any revision.
//!
//! Entries are matched to requests by content, since nothing else identifies a request whose
//! response was lost. Among overlapping equal requests, the earliest response takes the earliest
//! matching entry, which finds an assignment whenever one exists.
//!
//! An event costs O(log n) plus the model's work. Memory holds the open operations, a bounded
//! number of lost writes, the model, and a window of revisions. Responses that would need more are
//! counted as not judged.

mod matcher;
mod reads;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;
use matcher::{Entry, RequestMatcher};

use crate::model::{State, compare_responses};
use crate::request::{Answer, Request, Response};
use crate::revisions::Replay;

pub use primitives::Micros;

/// A number that no other operation of the run has.
pub type OpId = u64;

/// Violations kept: one bug can break many answers.
const VIOLATIONS_MAX: usize = 50;

/// Number of recent claims kept, to name the owner of an entry that is applied twice.
const CLAIMS_MAX: usize = 256;

/// Open reads can retain at most this many windows of revisions.
const WINDOWS_MAX: i64 = 4;

/// Counts of the events processed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// Operations that began.
    pub invoked: u64,
    /// Entries applied.
    pub applied: u64,
    /// Answers judged.
    pub checked: u64,
    /// Responses that depend in part on discarded or unknown data.
    pub unchecked: u64,
    /// Operations without an answer.
    pub lost: u64,
    /// Operations that certainly did not happen.
    pub rejected: u64,
    /// Violations, those not kept included.
    pub violations: u64,
}

/// An operation without an answer yet.
#[derive(Clone, Debug)]
struct OpenOp {
    client: u32,
    request: Request,
    /// Its sequence number among the events fed.
    seq: u64,
    /// The acknowledged revisions when it began.
    floor: RevisionFloor,
}

/// The highest revision and compaction acknowledged to any client.
#[derive(Clone, Copy, Debug, Default)]
struct RevisionFloor {
    revision: i64,
    compacted: i64,
    /// The operation that returned the revision, and its client.
    by: Option<(OpId, u32)>,
}

/// The checker; see the module.
#[derive(Clone, Debug)]
pub struct Checker {
    replay: Replay,
    window: i64,
    seq: u64,
    now: Micros,
    last_index: u64,
    open: BTreeMap<OpId, OpenOp>,
    /// Open reads by the oldest revision that they may show.
    reads: BTreeSet<(i64, OpId)>,
    matcher: RequestMatcher,
    floor: RevisionFloor,
    claims: VecDeque<(Request, OpId, u32, u64)>,
    served_prefixes: BTreeSet<Bytes>,
    violations: Vec<String>,
    counts: Counts,
}

impl Checker {
    /// Begins with an empty store. Reads are judged as far back as `window` revisions.
    pub fn new(window: u32) -> Self {
        Checker::from_state(State::new(), window)
    }

    /// Begins in the middle of a run.
    pub fn from_state(state: State, window: u32) -> Self {
        Checker {
            replay: Replay::from_state(state),
            window: i64::from(window),
            seq: 0,
            now: 0,
            last_index: 0,
            open: BTreeMap::new(),
            reads: BTreeSet::new(),
            matcher: RequestMatcher::default(),
            floor: RevisionFloor { revision: 0, compacted: -1, by: None },
            claims: VecDeque::new(),
            served_prefixes: BTreeSet::new(),
            violations: Vec::new(),
            counts: Counts::default(),
        }
    }

    /// Allows members to write keys under `prefix` without a client request, as they do for locks
    /// and elections. The effects of such entries are still checked.
    pub fn allow_server_writes(&mut self, prefix: Bytes) {
        // No key is empty, and the empty prefix would excuse everything.
        if !prefix.is_empty() && !self.served_prefixes.iter().any(|known| prefix.starts_with(known))
        {
            self.served_prefixes.insert(prefix);
        }
    }

    /// Records a client's request.
    pub fn invoke(&mut self, op: OpId, client: u32, now: Micros, request: Request) {
        self.advance_time(now);
        self.counts.invoked += 1;
        let open = OpenOp { client, request, seq: self.seq, floor: self.floor };
        if self.open.contains_key(&op) {
            return self.report_violation(format!(
                "{} began while another op {op} is open",
                open.describe(op)
            ));
        }
        if open.request.needs_raft() {
            self.matcher.invoke(&open.request, (open.seq, op));
        } else {
            self.reads.insert((open.floor.revision, op));
        }
        self.open.insert(op, open);
    }

    /// Records the first application of a log entry by any member, in log order. Do not pass
    /// entries that were refused for reasons outside the model (auth, quota).
    pub fn record_applied(&mut self, request: Request, index: u64) {
        self.seq += 1;
        if !request.needs_raft() {
            return;
        }
        self.counts.applied += 1;
        if index <= self.last_index {
            let last = self.last_index;
            self.report_violation(format!(
                "entry {index} ({request}) was applied after entry {last}"
            ));
        }
        self.last_index = self.last_index.max(index);
        let expected = self.replay.apply(&request);
        let entry = Entry { seq: self.seq, index, expected, request };
        if let Some(entry) = self.matcher.add_entry(entry) {
            self.report_unowned(&entry);
        }
        self.trim_history();
    }

    /// Records a response, including an error that the model can return.
    pub fn record_response(&mut self, op: OpId, now: Micros, response: Response) {
        self.advance_time(now);
        let Some(open) = self.close_op(op) else { return };
        let wrong = if open.request.needs_raft() {
            self.check_write(op, &open, &response)
        } else {
            self.check_read(&open, &response)
        };
        if let Err(reason) = wrong {
            self.report_violation(format!("{} {reason}", open.describe(op)));
        }
        if let Some(revision) = response.revision
            && revision > self.floor.revision
            && revision <= self.replay.state().revision()
        {
            self.floor.revision = revision;
            self.floor.by = Some((op, open.client));
        }
        self.trim_history();
    }

    /// Records that no response will arrive. The operation may take effect at any time, or never.
    pub fn record_lost(&mut self, op: OpId) {
        self.seq += 1;
        let Some(open) = self.close_op(op) else { return };
        self.counts.lost += 1;
        if open.request.needs_raft() {
            self.matcher.mark_lost(&open.request, (open.seq, op));
        }
    }

    /// Records that the operation certainly did not and will not take effect.
    pub fn record_rejected(&mut self, op: OpId) {
        self.seq += 1;
        let Some(open) = self.close_op(op) else { return };
        self.counts.rejected += 1;
        if open.request.needs_raft() {
            self.reject(op, &open);
        }
    }

    /// The first violations, one sentence each.
    pub fn violations(&self) -> &[String] {
        &self.violations
    }

    /// The current counts.
    pub fn counts(&self) -> Counts {
        self.counts
    }

    /// The model and its past, for the checkers of watches.
    pub fn replay(&self) -> &Replay {
        &self.replay
    }

    fn advance_time(&mut self, now: Micros) {
        self.seq += 1;
        if now < self.now {
            self.report_violation(format!("time went back from {} to {now} us", self.now));
        }
        self.now = self.now.max(now);
    }

    fn close_op(&mut self, op: OpId) -> Option<OpenOp> {
        let open = self.open.remove(&op);
        match &open {
            Some(open) => {
                self.reads.remove(&(open.floor.revision, op));
            }
            None => self.report_violation(format!("op {op} ended, but is not open")),
        }
        open
    }

    fn check_write(&mut self, op: OpId, open: &OpenOp, response: &Response) -> Result<(), String> {
        let mut first_reason = None;
        let claimed = self.matcher.claim_entry(&open.request, (open.seq, op), |entry| {
            let fits = check_entry_match(open, entry, response);
            if let Err(reason) = &fits
                && first_reason.is_none()
            {
                first_reason = Some(format!("{reason} (entry {})", entry.index));
            }
            fits.is_ok()
        });
        let error = matches!(response.answer, Answer::Error(_));
        self.counts.checked += 1;
        match claimed {
            Some(entry) => {
                self.record_claim(op, open, &entry, response);
                Ok(())
            }
            // An error may also come from before the log; then there must be no entry.
            None if error => {
                self.reject(op, open);
                Ok(())
            }
            None => {
                // The response is wrong, but the write was acknowledged, so it still owns one
                // entry.
                let entry = self.matcher.claim_entry(&open.request, (open.seq, op), |_| true);
                self.matcher.close_op(&open.request, (open.seq, op));
                if let Some(entry) = &entry {
                    self.record_claim(op, open, entry, response);
                }
                let lost = || "was acknowledged, but no entry applied since it began is its own";
                Err(first_reason.unwrap_or_else(|| lost().to_owned()))
            }
        }
    }

    fn record_claim(&mut self, op: OpId, open: &OpenOp, entry: &Entry, response: &Response) {
        if has_wildcard(&entry.expected.answer) {
            self.counts.checked -= 1;
            self.counts.unchecked += 1;
        }
        if let (Request::Compact { revision }, Answer::Done) = (&open.request, &response.answer) {
            self.floor.compacted = self.floor.compacted.max(*revision);
        }
        if self.claims.len() == CLAIMS_MAX {
            self.claims.pop_front();
        }
        self.claims.push_back((open.request.clone(), op, open.client, entry.index));
        self.check_unowned_entries(&open.request, None);
    }

    fn reject(&mut self, op: OpId, open: &OpenOp) {
        self.matcher.close_op(&open.request, (open.seq, op));
        self.check_unowned_entries(&open.request, Some(open.describe(op)));
    }

    /// Reports the entries that no remaining operation can own.
    fn check_unowned_entries(&mut self, request: &Request, refused: Option<String>) {
        while let Some(entry) = self.matcher.take_unowned_entry(request) {
            match &refused {
                Some(name) => {
                    let index = entry.index;
                    self.report_violation(format!(
                        "{name} was refused, but entry {index} is its own"
                    ));
                }
                None => self.report_unowned(&entry),
            }
        }
    }

    fn report_unowned(&mut self, entry: &Entry) {
        if self.matcher.has_forgotten_writes() {
            self.counts.unchecked += 1;
            return;
        }
        let Entry { index, request, .. } = entry;
        if self.served_prefixes.iter().any(|prefix| request.writes_only_under(prefix)) {
            return;
        }
        let claim = self.claims.iter().rev().find(|(claimed, ..)| claimed == request);
        self.report_violation(match claim {
            Some((_, op, client, first)) => format!(
                "entry {index} ({request}) repeats entry {first}, which op {op} of client {client} \
                 asked for once"
            ),
            None => format!("entry {index} ({request}) is more than clients asked for"),
        });
    }

    fn trim_history(&mut self) {
        let current = self.replay.state().revision();
        let window = current - self.window;
        let held = self.reads.first().map_or(window, |(floor, _)| window.min(*floor));
        let farthest = current - self.window.saturating_mul(WINDOWS_MAX);
        self.replay.forget_before(held.max(farthest));
    }

    fn report_violation(&mut self, message: String) {
        self.counts.violations += 1;
        if self.violations.len() < VIOLATIONS_MAX {
            self.violations.push(message);
        }
    }
}

impl OpenOp {
    fn describe(&self, op: OpId) -> String {
        format!("op {op} of client {} ({})", self.client, self.request)
    }
}

/// Whether a response matches an entry.
fn check_entry_match(open: &OpenOp, entry: &Entry, response: &Response) -> Result<(), String> {
    if let (Request::LeaseGrant { id: requested }, Answer::LeaseGrant { id }) =
        (&open.request, &response.answer)
        && *requested != 0
        && requested != id
    {
        return Err(format!("answered lease {id:x}"));
    }
    compare_responses(&entry.request, &entry.expected, response)
}

/// Whether a part of an answer is not known to the model.
fn has_wildcard(answer: &Answer) -> bool {
    match answer {
        Answer::Any => true,
        Answer::Txn { answers, .. } => answers.iter().any(has_wildcard),
        _ => false,
    }
}

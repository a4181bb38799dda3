//! A serializable read must return a real past state: its contents are compared with the persisted
//! requests replayed up to the revision that it claims.
//!
//! Mirrors `validate/operations.go`. Errors are always accepted, since a member may lag behind or
//! know of a compaction at any time.

use crate::model::{compare_responses, evaluate_range};
use crate::request::{Answer, Op, RangeRequest, Request, Response};
use crate::revisions::Replay;

/// A violation by a read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Violation {
    /// The contents differ from those of that revision.
    ResponseNotMatched(String),
    /// A revision was answered that never existed.
    FutureRevisionAnswered {
        /// That revision.
        revision: i64,
    },
}

/// The result of checking a read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReadVerdict {
    /// The contents match.
    Valid,
    /// The revision it claims is no longer kept, or it does not claim any.
    Unchecked,
    /// The contents do not match.
    Invalid(Violation),
}

/// Checks one read at its requested revision or, without one, at its header's revision.
///
/// `header_revision` is `None` if the history does not record it. `seen` may be any answer.
pub fn validate(
    replay: &Replay,
    range: &RangeRequest,
    header_revision: Option<i64>,
    seen: &Answer,
) -> ReadVerdict {
    if matches!(seen, Answer::Error(_)) {
        return ReadVerdict::Valid;
    }
    let requested = (range.revision > 0).then_some(range.revision);
    let Some(revision) = requested.or(header_revision) else { return ReadVerdict::Unchecked };
    if revision > replay.state().revision() {
        return ReadVerdict::Invalid(Violation::FutureRevisionAnswered { revision });
    }
    let Some(view) = replay.history().view_at(revision) else { return ReadVerdict::Unchecked };
    let due = Response { revision: None, answer: Answer::Range(evaluate_range(&view, range)) };
    let seen = Response { revision: None, answer: seen.clone() };
    match compare_responses(&Request::Kv(Op::Range(range.clone())), &due, &seen) {
        Ok(()) => ReadVerdict::Valid,
        Err(reason) => ReadVerdict::Invalid(Violation::ResponseNotMatched(reason)),
    }
}

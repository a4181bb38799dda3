//! A serializable read must return a real past state: its contents are compared with the persisted
//! requests replayed up to the revision that it claims.
//!
//! Mirrors `validate/operations.go`. Errors are always accepted, since a member may lag behind or
//! know of a compaction at any time.

use crate::model::{agrees, range_in};
use crate::past::Replay;
use crate::request::{Answer, Op, RangeRequest, Request, Response};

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
pub enum Finding {
    /// The contents match.
    Right,
    /// The revision it claims is no longer kept, or it does not claim any.
    NotJudged,
    /// The contents do not match.
    Wrong(Violation),
}

/// Checks one read at its requested revision or, without one, at its header's revision.
///
/// `header_revision` is `None` if the history does not record it. `seen` may be any answer.
pub fn validate(
    replay: &Replay,
    range: &RangeRequest,
    header_revision: Option<i64>,
    seen: &Answer,
) -> Finding {
    if matches!(seen, Answer::Error(_)) {
        return Finding::Right;
    }
    let asked = (range.revision > 0).then_some(range.revision);
    let Some(revision) = asked.or(header_revision) else { return Finding::NotJudged };
    if revision > replay.state().revision() {
        return Finding::Wrong(Violation::FutureRevisionAnswered { revision });
    }
    let Some(view) = replay.past().at(revision) else { return Finding::NotJudged };
    let due = Response { revision: None, answer: Answer::Range(range_in(&view, range)) };
    let seen = Response { revision: None, answer: seen.clone() };
    match agrees(&Request::Kv(Op::Range(range.clone())), &due, &seen) {
        Ok(()) => Finding::Right,
        Err(what) => Finding::Wrong(Violation::ResponseNotMatched(what)),
    }
}

//! Checks the revision and contents of reads.

use super::{Checker, OpenOp, has_wildcard};
use crate::model::{compare_responses, evaluate_read};
use crate::request::{Answer, Error, RangeRequest, Request, Response};

impl Checker {
    /// Checks a read. The error is the end of a sentence.
    pub(super) fn check_read(&mut self, open: &OpenOp, response: &Response) -> Result<(), String> {
        let (ranges, serializable) = open.request.read_ranges();
        let Request::Kv(op) = &open.request else {
            self.counts.checked += 1;
            return Ok(());
        };
        if let Answer::Error(error) = &response.answer {
            self.counts.checked += 1;
            return self.check_read_error(open, &ranges, serializable, *error);
        }
        let Some(revision) = response.revision else {
            self.counts.unchecked += 1;
            return Ok(());
        };
        self.check_header_revision(open, serializable, revision)?;
        if let [range] = ranges.as_slice() {
            check_range_revision(open, serializable, revision, range)?;
        }
        let past = self.replay.history();
        let due = past.view_at(revision).map(|view| evaluate_read(&view, revision, past, op));
        match due {
            Some(due) => {
                let is_checked = !has_wildcard(&due);
                self.counts.checked += u64::from(is_checked);
                self.counts.unchecked += u64::from(!is_checked);
                let due = Response { revision: Some(revision), answer: due };
                compare_responses(&open.request, &due, response)
                    .map_err(|reason| format!("{reason} at revision {revision}"))
            }
            None => {
                self.counts.unchecked += 1;
                Ok(())
            }
        }
    }

    fn check_header_revision(
        &self,
        open: &OpenOp,
        serializable: bool,
        revision: i64,
    ) -> Result<(), String> {
        let current = self.replay.state().revision();
        if revision > current {
            return Err(format!("read revision {revision}, but {current} is the newest applied"));
        }
        if serializable || revision >= open.floor.revision {
            return Ok(());
        }
        let floor = open.floor.revision;
        let by = match open.floor.by {
            Some((op, client)) => format!("op {op} of client {client}"),
            None => "another".to_owned(),
        };
        Err(format!(
            "read revision {revision}, but {floor} was acknowledged to {by} before it began"
        ))
    }

    /// Checks that some state since the read began could have returned this error.
    fn check_read_error(
        &self,
        open: &OpenOp,
        ranges: &[&RangeRequest],
        serializable: bool,
        error: Error,
    ) -> Result<(), String> {
        let compacted = self.replay.state().compact_revision();
        let possible = match error {
            Error::Compacted => {
                ranges.iter().any(|range| range.revision != 0 && range.revision < compacted)
            }
            Error::FutureRevision => {
                ranges.iter().any(|range| range.revision > open.floor.revision || serializable)
            }
            _ => false,
        };
        if possible {
            Ok(())
        } else {
            Err(format!("failed with {error:?}, which nothing explains"))
        }
    }
}

/// Whether the revision asked for could be answered at all.
fn check_range_revision(
    open: &OpenOp,
    serializable: bool,
    revision: i64,
    range: &RangeRequest,
) -> Result<(), String> {
    let requested = range.revision;
    if requested > revision {
        return Err(format!("was answered at {requested}, but {revision} was the newest"));
    }
    if requested > 0 && !serializable && requested < open.floor.compacted {
        let compacted = open.floor.compacted;
        return Err(format!("was answered at {requested}, but {compacted} was compacted before"));
    }
    Ok(())
}

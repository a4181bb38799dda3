//! The History tab's query .

pub(crate) mod view;

pub(super) use view::render;

use crate::session::query::{Encoded, Query};
use frame::{FromLab, ToLab};
use std::rc::Rc;
use store_report::mvcc::Report;

pub(crate) struct KeyHistory {
    /// `None` if no member is running.
    report: Option<Rc<Report>>,
}

impl Query for store_report::mvcc::Query {
    type Report = KeyHistory;

    fn into_message(self, call: u64) -> ToLab {
        Encoded(timeline::Query::History(self)).into_message(call)
    }

    fn decode(reply: FromLab) -> Option<KeyHistory> {
        let report: Option<Report> = primitives::decode(&Encoded::decode(reply)?).ok()?;
        Some(KeyHistory { report: report.map(Rc::new) })
    }
}

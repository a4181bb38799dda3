//! The History tab's query .

pub(crate) mod view;

pub(super) use view::render;

use crate::session::query::{Encoded, Query};
use frame::{FromLab, ToLab};
use mvcc_report::Report;
use std::rc::Rc;

pub(crate) struct KeyHistory {
    /// `None` if no member is running.
    report: Option<Rc<Report>>,
    /// The client of each lease, which `etcd-lab up` appends to the report.
    holders: Vec<String>,
}

impl Query for mvcc_report::Query {
    type Report = KeyHistory;

    fn into_message(self, call: u64) -> ToLab {
        Encoded(timeline::Query::History(self)).into_message(call)
    }

    fn decode(reply: FromLab) -> Option<KeyHistory> {
        let answer = Encoded::decode(reply)?;
        let without_holders = |_| frame::decode(&answer).map(|report| (report, Vec::new()));
        let (report, holders): (Option<Report>, _) =
            frame::decode(&answer).or_else(without_holders).ok()?;
        Some(KeyHistory { report: report.map(Rc::new), holders })
    }
}

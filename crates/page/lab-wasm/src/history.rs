//! Collects the reports of the History and Inside views from the members.
//!
//! For the History view, keys and leases come from the member that `ToLab::KeyQuery` would read. Watchers are not
//! replicated, so every running member is asked for its own.

use frame::FromLab;
use store_report::mvcc::{Query, Report, inside};

use crate::conductor::{Conductor, Phase, post};
use crate::member_instance::BatchRef;

/// A query that waits for the members' replies.
pub(crate) struct PendingHistory {
    call: u64,
    /// The member that reports the keys.
    source: Option<u16>,
    open: Vec<u16>,
    report: Option<Report>,
    others: Vec<Report>,
    lease_ages_us: Vec<(i64, u64)>,
}

impl PendingHistory {
    /// Takes a member's reply. After the last one, posts the answer and returns true.
    pub(crate) fn receive(&mut self, actor: u16, report: Option<Report>) -> bool {
        self.open.retain(|other| *other != actor);
        if self.source == Some(actor) {
            self.report = report;
        } else {
            self.others.extend(report);
        }
        if self.open.is_empty() {
            self.post();
        }
        self.open.is_empty()
    }

    fn post(&mut self) {
        if let Some(report) = &mut self.report {
            self.others.drain(..).for_each(|other| report.merge(other));
            report.add_lease_gains(&self.lease_ages_us);
        }
        post(&FromLab::Timeline { call: self.call, answer: primitives::encode(&self.report) });
    }
}

impl Conductor {
    pub(crate) fn request_inside(&mut self, call: u64, query: &inside::Query) {
        self.lab.catch_up();
        let actor = self.lab.world().member_named(&query.member).ok();
        let Some(actor) = actor.filter(|actor| self.has_live_instance(*actor)) else {
            return self.post_inside(call, actor, Vec::new());
        };
        self.phase = Phase::Inside { call };
        let history = Some((&query.keys, self.lab.now()));
        self.send_query(actor, &BatchRef { history, wants_memory: true, ..BatchRef::default() });
    }

    /// `memory` is encoded, or empty if the member has no instance.
    pub(crate) fn post_inside(&self, call: u64, actor: Option<u16>, memory: Vec<u8>) {
        let memory = if memory.is_empty() { inside::Memory::encode(None) } else { memory };
        post(&FromLab::Timeline {
            call,
            answer: self.lab.world().complete_inside_report(actor, memory),
        });
    }
    /// Answers with an encoded `Option<Report>`, which is `None` if no member is running.
    pub(crate) fn request_history(&mut self, call: u64, query: &Query) {
        self.lab.catch_up();
        let count = self.lab.world().member_count() as u16;
        let open: Vec<u16> = (0..count).filter(|actor| self.has_live_instance(*actor)).collect();
        let source = self.lab.world().best_informed(|actor| open.contains(&actor));
        let mut pending = PendingHistory {
            call,
            source,
            open: open.clone(),
            report: None,
            others: Vec::new(),
            lease_ages_us: self.lab.world().lease_ages_us(),
        };
        if open.is_empty() {
            return pending.post();
        }
        self.phase = Phase::History(Box::new(pending));
        let watchers_only = query.watchers_only();
        for actor in open {
            let query = if source == Some(actor) { query } else { &watchers_only };
            let history = Some((query, self.lab.now()));
            self.send_query(actor, &BatchRef { history, ..BatchRef::default() });
        }
    }
}

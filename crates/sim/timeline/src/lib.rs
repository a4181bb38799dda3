//! The history of a run, as the timeline and the sequence diagram query it.
//!
//! The world records it while it runs, so it is exact at any speed and is rewound with the session.
//! Queries and answers cross `frame` as bytes, so that a change here does not rebuild the simulated
//! machines.

pub mod events;
pub mod facts;
mod ids;

pub mod membership;

pub mod metrics;

pub mod overview;

pub mod requests;

pub mod sequence;

use serde::{Deserialize, Serialize};

/// The question of the page's `Timeline` message.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Query {
    Overview(overview::Query),
    Sequence(sequence::Query),
    /// Answered by the members, not by the world.
    History(store_report::mvcc::Query),
    Metrics(metrics::TimeRange),
    /// Answered by `etcd-lab up`.
    Requests(requests::Query),
    /// Answered with [`facts::Facts`], without the commands and the writes that ended earlier.
    Facts {
        since_us: primitives::Micros,
    },
    /// Answered with [`membership::Report`].
    Membership,
    /// Answered by one member and the world, with [`store_report::mvcc::inside::Report`].
    Inside(store_report::mvcc::inside::Query),
    /// Answered with [`events::Events`].
    Events,
    /// Answered with all [`facts::Facts`], including the machines' inspections.
    Diagnosis,
}

//! The parts that the guides of several activities share.

pub(crate) mod answer;
pub(crate) mod player;
pub(crate) mod report;
pub(crate) mod review;
pub(crate) mod setup;
pub(crate) mod step;

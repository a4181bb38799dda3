//! The shown session's worker and the page's handle on it. Features use that handle, and keep their
//! own logic and state in their own directories.

pub(crate) mod conductor;
pub(crate) mod controller;
pub(crate) mod input_queue;
pub(crate) mod new_cluster;
pub(crate) mod pace;
pub(crate) mod params;
pub(crate) mod poll;
pub(crate) mod query;
pub(crate) mod settlement;
pub(crate) mod throttle;

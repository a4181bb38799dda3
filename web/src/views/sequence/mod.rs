//! The sequence diagram, and the experiment that runs many elections.

pub(crate) mod experiment;
pub(crate) mod view;

pub(super) use view::render;

//! Turns the machines' reports on Kubernetes into the diagram's model.
//!
//! The state holds the replies as bytes, so that the first wasm module needs no code to decode them.

pub(crate) mod headline;
pub(crate) mod view;

use crate::browser::language::current_language;
use crate::session::state::Replies;
use draw::kubernetes::{Model, Reports};
use std::rc::Rc;
use world_view::Frame;
use yew::prelude::*;

/// The model for the newest replies. `None` until every machine has replied.
#[hook]
pub(crate) fn use_model(replies: &Replies, frame: &Frame) -> Option<Rc<Model>> {
    let reports = use_memo(Rc::clone(replies), |replies| Reports::decode(replies));
    Option::as_ref(&reports).map(|reports| Rc::new(Model::new(reports, frame, current_language())))
}

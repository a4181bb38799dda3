//! The diagram and the tables beside it: the frames that they show, the selection and replays.

pub(crate) mod replay;
pub(crate) mod stable_frame;
pub(crate) mod view;

use frame::Frame;
use replay::ReplayState;
use std::rc::Rc;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct DiagramState {
    /// The frame to draw. With reduced motion it is only updated in steps.
    pub(crate) shown_frame: Rc<Frame>,
    /// Like `shown_frame`, but only updated when more than the timing has changed.
    pub(crate) stable_frame: Rc<Frame>,
    pub(crate) replays: ReplayState,
    pub(crate) selected: Option<String>,
    /// The text of the diagram's live region.
    pub(crate) announcement: String,
}

impl DiagramState {
    pub(crate) fn new(frame: &Rc<Frame>) -> DiagramState {
        DiagramState {
            shown_frame: Rc::clone(frame),
            stable_frame: Rc::clone(frame),
            replays: ReplayState::default(),
            selected: None,
            announcement: String::new(),
        }
    }
}

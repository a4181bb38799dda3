//! The state of the editor of demonstrations. Its rules are in `place::demonstration`.

use session_format::demonstration::Draft;
use std::rc::Rc;

#[derive(Clone, Debug, Default)]
pub(crate) struct Editor {
    /// The key under which the draft is stored. Empty until the editor has loaded.
    pub(crate) key: String,
    pub(crate) draft: Rc<Draft>,
    pub(crate) selected: Option<Selection>,
    /// The drafts before each change, and those that were undone.
    pub(crate) undo: Vec<Rc<Draft>>,
    pub(crate) redo: Vec<Rc<Draft>>,
    /// Names the field of the last change. Typing on in it is the same change.
    pub(crate) typing: String,

    /// The playground's commands begin a new part.
    pub(crate) wants_recording: bool,
    /// No part comes from the playground's session, so new commands are not added.
    pub(crate) is_detached: bool,
    /// The editor was opened for a link that holds no demonstration.
    pub(crate) is_link_refused: bool,
}

/// A row of the editor's list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Selection {
    pub(crate) part: usize,
    /// `None` for the part itself.
    pub(crate) step: Option<usize>,
}

//! The frames that the diagram and its tables show, the selected member, the open question, and
//! the position of a lesson's walkthrough.

use super::replay::ReplayState;
use super::stable_frame;
use crate::widgets::player::Position;
use draw::Step;
use primitives::Micros;
use std::rc::Rc;
use why_data::Question;
use world_view::{Frame, MemberView};

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct DiagramState {
    /// The frame to draw. With reduced motion it is only updated in steps.
    pub(crate) shown_frame: Rc<Frame>,
    /// Like `shown_frame`, but only updated when more than the timing has changed.
    pub(crate) stable_frame: Rc<Frame>,
    pub(crate) replays: ReplayState,
    pub(crate) membership: Rc<draw::members::Report>,
    pub(crate) selected: Option<String>,
    /// Its explanation is shown in place of the diagram.
    pub(crate) question: Option<OpenQuestion>,
    pub(crate) walkthrough: Option<Walkthrough>,
    /// The text of the diagram's live region.
    pub(crate) announcement: String,
}

impl DiagramState {
    pub(crate) fn new(frame: &Rc<Frame>) -> DiagramState {
        DiagramState {
            shown_frame: Rc::clone(frame),
            stable_frame: Rc::clone(frame),
            replays: ReplayState::default(),
            membership: Rc::default(),
            selected: None,
            question: None,
            walkthrough: None,
            announcement: String::new(),
        }
    }

    /// Returns to the present from an explanation or a walkthrough.
    pub(crate) fn close_explanation(&mut self) {
        (self.question, self.walkthrough) = (None, None);
    }

    pub(crate) fn reduce_walkthrough(&mut self, event: WalkthroughEvent) {
        match (&mut self.walkthrough, event) {
            (None, _) => {}
            (Some(it), WalkthroughEvent::Steps(steps)) => {
                it.steps = Some(steps.into());
                it.at = it.at.min(it.position().count.saturating_sub(1));
            }
            (Some(it), WalkthroughEvent::Show(Some(at))) => it.at = at,
            (Some(_), WalkthroughEvent::Show(None)) => self.close_explanation(),
        }
    }

    /// Shows a frame, without the members that were removed from their cluster.
    pub(crate) fn show(&mut self, frame: &Rc<Frame>) {
        self.shown_frame =
            draw::members::without_removed(frame).map_or_else(|| Rc::clone(frame), Rc::new);
        if !self.membership.added.is_empty() {
            draw::members::name_added_members(
                Rc::make_mut(&mut self.shown_frame),
                &self.membership,
            );
        }
        // A frame has the last status of a stopped member, also after its data was deleted.
        let is_wiped =
            |it: &MemberView| it.can_start() && it.disk_bytes == 0 && !it.cells.is_empty();
        if self.shown_frame.members.iter().any(is_wiped) {
            for it in
                Rc::make_mut(&mut self.shown_frame).members.iter_mut().filter(|it| is_wiped(it))
            {
                (it.term, it.last_index, it.commit, it.applied, it.revision, it.keys) =
                    Default::default();
                it.cells.clear();
            }
        }
        stable_frame::update_if_changed(&mut self.stable_frame, &self.shown_frame);
        let members = &self.shown_frame.members;
        self.selected.take_if(|name| members.iter().all(|member| member.name != *name));
    }
}

/// The steps of a view, which a lesson plays with its own buttons. The view reports them and
/// draws the current one.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Walkthrough {
    /// The Inside view follows a request. Otherwise the open question is answered.
    pub(crate) is_inside: bool,
    pub(crate) at: usize,
    /// `None` until the view has its steps.
    pub(crate) steps: Option<Rc<[Step<()>]>>,
    /// When the lesson's step began. An explanation leaves out what happened before.
    pub(crate) since_us: Micros,
}

impl Walkthrough {
    pub(crate) fn position(&self) -> Position {
        let count = self.steps.as_ref().map_or(0, |it| it.len());
        Position { step: Some(self.at), count }
    }

    /// Whether the view shows the last step.
    pub(crate) fn is_at_last_step(&self) -> bool {
        self.steps.is_some() && self.at + 1 >= self.position().count
    }
}

#[derive(Clone, Debug)]
pub(crate) enum WalkthroughEvent {
    Steps(Vec<Step<()>>),
    /// Shows a step, or the present.
    Show(Option<usize>),
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct OpenQuestion {
    pub(crate) question: Rc<Question>,
    /// The call that fetches the facts.
    pub(crate) call: u64,
    /// Encoded, once they have arrived.
    pub(crate) facts: Option<Rc<Vec<u8>>>,
}

//! The story: which scene is shown, and how far its experiment is.
//!
//! Crate `draw` has the scenes. Each is a span of a scripted session, so moving between them is a
//! seek.

mod squares;
pub(crate) mod update;
pub(crate) mod view;

use super::workbench::Workbench;
use lesson_data::story::{Place, Scene};
use primitives::Micros;
use std::rc::Rc;
use store_report::PairView;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Story {
    pub(crate) place: Place,
    pub(crate) phase: Phase,
    /// The option that the reader has bet on.
    pub(crate) bet: Option<usize>,
    /// The summary after the last scene is open.
    pub(crate) shows_ending: bool,
    /// A scene of the run that the session holds.
    pub(crate) opened: Option<Place>,
    /// The session is on its way to the phase.
    pub(crate) is_seeking: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Phase {
    #[default]
    Before,
    Running,
    After,
}

impl Story {
    pub(crate) fn scene(self) -> &'static Scene {
        self.place.scene()
    }

    /// Whether the session is the run of this scene.
    pub(crate) fn has_session(self) -> bool {
        self.opened.is_some_and(|place| place.scene().run == self.scene().run)
    }

    /// Whether time runs in this phase.
    pub(crate) fn is_moving(self, state: &Workbench) -> bool {
        let repeats = self.scene().repeats() && !state.page.reduced_motion;
        self.phase == Phase::Running || (self.phase == Phase::After && repeats)
    }

    /// The keys at the scene's beginning, once they have been read.
    pub(crate) fn start_keys(self, state: &Workbench) -> Option<Rc<Vec<PairView>>> {
        state.session.reports.story_start.clone().filter(|it| it.0 == self.place).map(|it| it.1)
    }

    /// The time at which the phase begins.
    pub(crate) fn time_us(self) -> Micros {
        1000 * if self.phase == Phase::After { self.scene().end_ms } else { self.scene().start_ms }
    }
}

//! What the stage showed before each input. A demonstration takes its titles and views from that.

use super::Workbench;
use crate::session::state::{Alarms, Replies};
use crate::views::{Tab, View};
use frame::Frame;
use std::rc::Rc;

/// The maximum number of sights that are remembered.
const SIGHTS_MAX: usize = 200;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Sight {
    /// The index of the next input, and its time.
    pub(crate) input: u32,
    pub(crate) time_us: u64,
    pub(crate) frame: Rc<Frame>,
    pub(crate) control_plane: Replies,
    pub(crate) alarms: Alarms,
    pub(crate) view: View,
    pub(crate) tab: Option<Tab>,
    pub(crate) has_squares: bool,
}

impl Workbench {
    pub(crate) fn sight(&self, input: u32, time_us: u64) -> Sight {
        Sight {
            input,
            time_us,
            frame: Rc::clone(&self.session.frame),
            control_plane: Rc::clone(&self.session.reports.control_plane),
            alarms: Rc::clone(&self.session.reports.alarms),
            view: self.view(),
            tab: self.page.tab,
            has_squares: self.page.key_picture == draw::registry::KeyPicture::Squares,
        }
    }

    /// Called for each new input. One in the past replaces the later ones.
    pub(super) fn remember_sight(&mut self, input: u32, time_us: u64) {
        let sight = self.sight(input, time_us);
        let sights = Rc::make_mut(&mut self.sights);
        sights.retain(|it| it.input < input && input - it.input < SIGHTS_MAX as u32);
        sights.push(sight);
    }
}

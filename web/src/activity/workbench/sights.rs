//! What the stage showed before each input. A demonstration takes its titles and views from that.

use super::Workbench;
use crate::views::{Tab, View};
use std::rc::Rc;

/// The maximum number of sights that are remembered.
const SIGHTS_MAX: usize = 200;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Sight {
    /// The index of the next input, and its time.
    pub(crate) input: u32,
    pub(crate) time_us: u64,
    /// That of the button that has caused the input.
    pub(crate) label: Option<Rc<str>>,
    pub(crate) view: View,
    pub(crate) tab: Option<Tab>,
    pub(crate) has_squares: bool,
}

impl Workbench {
    /// Called for each new input. One in the past replaces the later ones.
    pub(super) fn remember_sight(&mut self, input: u32, time_us: u64) {
        let sight = Sight {
            input,
            time_us,
            label: self.session.pressed_label.take(),
            view: self.view(),
            tab: self.page.tab,
            has_squares: self.page.key_picture == draw::registry::KeyPicture::Squares,
        };
        let sights = Rc::make_mut(&mut self.sights);
        sights.retain(|it| it.input < input && input - it.input < SIGHTS_MAX as u32);
        sights.push(sight);
    }
}

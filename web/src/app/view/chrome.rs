//! Which of the page's own parts a screen has: the header, the strips and the stage's controls. Pure.

use crate::activity::link::Link;
use crate::activity::screen::{Controls, Screen, Stage, Tips};
use crate::activity::state::State;
use crate::activity::workbench::layout::Pane;
use crate::browser::site::Embed;
use crate::views::{Height, View};
use crate::widgets::extras::{Extra, Selection};

/// The rows of the stage around its view.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct StageParts {
    pub(crate) has_tabs: bool,
    pub(crate) has_headline: bool,
    pub(crate) has_actions: bool,
    pub(crate) has_time: bool,
    pub(crate) has_timeline: bool,
}

impl State {
    /// The first screen of a visit, which has only the controls for a first step.
    pub(crate) fn is_front_page(&self) -> bool {
        self.session.params.is_front_page && self.shows_welcome()
    }

    /// The front page on a phone: a heading, the cluster and three buttons.
    pub(crate) fn is_cover(&self) -> bool {
        let (width, height) = self.page.window;
        self.is_front_page() && width < 560 && height >= 600 && !self.page.library.is_open()
    }

    /// Whether the welcome message and a scene's introduction have room above the panes.
    pub(crate) fn has_strips(&self) -> bool {
        let is_crowded =
            self.has_small_screen() && (self.page.pane == Pane::Console || self.lane_count() > 1);
        !is_crowded
            && !self.page.library.is_open()
            && !self.page.is_presenting
            && !self.session.is_explaining()
            && self.maximised.is_none()
            && self.session.timeline.comparison.is_none()
            && Embed::get().is_none_or(|it| it == Embed::Full)
    }

    /// `has_words`: the terminal has a row of words to tap, which only a touch screen gets.
    pub(crate) fn has_header(&self, has_words: bool) -> bool {
        let (width, height) = self.page.window;
        let is_narrow = width <= 820;
        // On a phone, a lesson's own head leads back.
        let needs_room = match self.page.pane {
            _ if has_words && width < 560 && matches!(self.activity.link(), Link::Lesson(_)) => {
                true
            }
            Pane::Console => has_words && is_narrow && height >= 600,
            Pane::Cluster => self.session.is_explaining() && is_narrow && height <= 700,
            Pane::Lesson => false,
        };
        (self.page.library.is_open() || !needs_room)
            && !self.page.is_presenting
            && Embed::get().is_none_or(|it| it == Embed::Full)
    }

    /// The screen's controls, with those that the user has added.
    pub(crate) fn stage_controls(&self, screen: &Screen) -> Controls {
        let controls = screen.controls.clone();
        if self.added_controls.cluster {
            Controls { is_calm: false, hides_faults: false, ..controls }
        } else {
            controls
        }
    }

    pub(crate) fn stage_parts(&self, screen: &Screen) -> StageParts {
        let controls = self.stage_controls(screen);
        let has_headline = screen.stage == Stage::Whole && !self.has_own_headline();
        let is_presenting = self.page.is_presenting;
        match Embed::get() {
            _ if self.is_editing_slide() => {
                return StageParts { has_headline, ..StageParts::default() };
            }
            _ if self.session.timeline.comparison.is_some() => {
                return StageParts { has_time: true, has_timeline: true, ..StageParts::default() };
            }
            // Rewinding would abandon the commands of running blocks.
            Some(embed @ (Embed::Diagram | Embed::Blocks)) => {
                let has_time = embed == Embed::Diagram;
                let has_timeline = has_time;
                return StageParts {
                    has_tabs: false,
                    has_headline,
                    has_actions: true,
                    has_time,
                    has_timeline,
                };
            }
            // A presentation's Exit button is with the tabs.
            _ if self.has_compact_stage() || screen.stage != Stage::Whole => {
                return StageParts {
                    has_tabs: is_presenting,
                    has_headline,
                    ..StageParts::default()
                };
            }
            _ if self.is_cover() => {
                let has_headline = self.session.diagram.replays.stage().is_some();
                return StageParts { has_headline, ..StageParts::default() };
            }
            _ => {}
        }

        // Time that stands still, or that has gone back, needs the controls that change that. A bet
        // ends its own pause.

        let is_paused = self.session.is_paused() && !screen.ends_pause;
        let needs_time = controls.needs_time || self.session.is_in_the_past() || is_paused;
        let is_cramped = self.has_small_screen() && !has_headline && !is_presenting;
        let has_room = !is_cramped && !self.is_front_page();
        let has_time = needs_time || (has_room && !controls.is_calm);
        let has_faults = !controls.hides_faults || self.session.diagram.selected.is_some();
        let is_disconnected = self.session.params.is_attached && self.session.fatal.is_some();
        StageParts {
            has_tabs: true,
            has_headline,
            // Members has its own buttons for the same actions.
            has_actions: has_faults && !(is_cramped || is_disconnected || self.shows_membership()),
            has_time: has_time && !(is_presenting && self.has_small_screen()),
            has_timeline: has_time
                && has_room
                && !is_presenting
                && (!controls.leaves_out_for_bet("Timeline") || self.session.is_in_the_past()),
        }
    }

    /// With one member there is no election to cause or to step through.
    pub(crate) fn shows_single_control_plane(&self) -> bool {
        self.view() == View::Kubernetes && self.session.diagram.stable_frame.members.len() == 1
    }

    /// Whether the terminal shows the tips below its commands.
    pub(crate) fn shows_tips(&self, screen: &Screen) -> bool {
        // Below an explanation or a tall view there is room only for the command and its error, and
        // after a pass the lesson explains that.
        let has_passed = screen.is_guiding && screen.is_passed;
        let is_explained = (has_passed && screen.height >= Height::Tall)
            || (self.session.diagram.walkthrough.is_some() && self.session.is_explaining());
        self.page.settings.shows_tips
            && screen.tips != Tips::None
            && !is_explained
            && !self.page.is_presenting
    }

    pub(crate) fn extras(&self, screen: &Screen) -> Selection {
        let is_calm = screen.controls.is_calm;
        let is_guided = screen.is_guiding;
        let explains = self.offers_explanations()
            && self.session.timeline.comparison.is_none()
            && !Embed::is_single_pane()
            && !screen.controls.leaves_out_for_bet("Why?");
        let absent = [
            (Extra::Tools, is_calm && !self.added_controls.tools),
            (
                Extra::Details,
                is_calm || (self.has_small_screen() && self.page.pane == Pane::Console),
            ),
            (Extra::Why, !explains || screen.hides_answer),
            (Extra::Answers, is_guided),
            (Extra::CommandFacts, screen.hides_answer || self.page.is_presenting),
            (Extra::Frame, screen.stage == Stage::View),
            (Extra::MemberMenu, is_guided && !self.has_small_screen()),
        ];
        let mut extras = self.presentation_extras();
        extras.absent.extend(absent.into_iter().filter(|it| it.1).map(|it| it.0));
        Selection { names: screen.controls.names.clone(), ..extras }
    }

    /// What a presentation leaves out, whatever it shows.
    pub(crate) fn presentation_extras(&self) -> Selection {
        let slide = self.slide();
        let absent = [
            (Extra::SelfStudy, self.page.is_presenting || slide.is_some()),
            (Extra::SmallPrint, slide.is_some()),
            (Extra::Sentence, slide.as_ref().is_some_and(|it| it.has_title)),
        ];
        let absent = absent.into_iter().filter(|it| it.1).map(|it| it.0).collect();
        Selection { absent, names: Vec::new(), is_slide: slide.is_some() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::workbench::Event;
    use crate::activity::workbench::layout::AddedControls;
    use crate::session::params::parse;

    #[test]
    fn a_calm_screen_has_the_clusters_controls_only_on_request() {
        let controls = Controls { is_calm: true, hides_faults: true, ..Controls::default() };
        let screen = Screen { controls, ..Screen::default() };
        let mut state = State::new(parse("?seed=1"));
        let calm = StageParts { has_tabs: true, has_headline: true, ..StageParts::default() };
        assert_eq!(state.stage_parts(&screen), calm);
        assert!(!state.extras(&screen).has(Extra::Tools));

        state.reduce(Event::AddControls(AddedControls { cluster: true, tools: true }));
        assert_eq!(state.stage_parts(&screen), state.stage_parts(&Screen::default()));
        assert!(state.extras(&screen).has(Extra::Tools));
    }
}

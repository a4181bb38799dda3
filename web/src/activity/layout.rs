//! What the page shows, as it follows from the state: the layout, the view and the detail tabs.
//! The app places them in the window.

use super::Activity;
use super::screen::Page;
use super::state::State;
use crate::activity::screen::{Screen, Stage};
use crate::activity::workbench::layout::{Layout, Pane};
use crate::browser::site::Embed;
use crate::session::params::Source;
use crate::session::section::Place;
use crate::session::state::Subjects;
use crate::views::{Height, KeyParts, Share, Tab, View};
use lesson_data::library::Category;
use session_input::SessionInput;

impl State {
    /// Whether the guide is the editor of demonstrations, beside the playground or a draft's slide.
    pub(crate) fn shows_demonstration_editor(&self) -> bool {
        let is_draft = self.slides().is_some_and(|it| matches!(it.link.source, Source::Draft(_)));
        self.page.editor.is_some()
            && !self.page.is_presenting
            && (is_draft || self.activity.is_playground())
    }

    /// Whether the stage is a slide that can be edited.
    pub(crate) fn is_editing_slide(&self) -> bool {
        self.shows_demonstration_editor() && self.slides().is_some()
    }

    pub(crate) fn has_slides(&self) -> bool {
        self.slides().is_some()
    }

    /// Slides would show the solutions of an assigned lesson, and have their own way out. The editor has its
    /// own button.
    pub(crate) fn can_present(&self) -> bool {
        self.lesson().is_none_or(|it| it.assigned_item().is_none())
            && !self.has_slides()
            && !self.shows_demonstration_editor()
    }

    /// Whether a lesson or a drill says what to do.
    pub(crate) fn has_steps(&self) -> bool {
        matches!(self.activity, Activity::Lesson(_) | Activity::Drill(_))
    }

    /// What fills the window below the header, unless a section covers it.
    pub(crate) fn main_page(&self) -> Page {
        // A user who has typed `lab manual on` stays in the terminal.
        let was_typed = || {
            let mut inputs = self.session.branches.log().inputs.iter();
            inputs.any(
                |it| matches!(&it.what, SessionInput::Exec { line, .. } if line.contains("manual")),
            )
        };
        let has_board = self.session.is_manual() || self.puzzle().is_some();
        match &self.activity {
            _ if self.page.library.is_open() => Page::Panes,
            Activity::Slides(slides) if slides.is_read(self) => Page::Own,
            Activity::Slides(_) => Page::Panes,
            _ if has_board && self.session.board.is_chosen.unwrap_or_else(|| !was_typed()) => {
                Page::Board
            }
            _ => Page::Panes,
        }
    }

    /// The place of the shown section or activity.
    pub(crate) fn place(&self) -> Place {
        match (self.page.library.section, &self.activity) {
            (Some(section), _) => section.place(),
            (_, Activity::Lesson(lesson)) => lesson.section().place(),
            (_, Activity::Puzzle(puzzle)) if puzzle.is_teachers() => Place::Teach,
            (_, Activity::Puzzle(_) | Activity::Drill(_)) => Place::Practice,
            (_, Activity::Slides(_)) => Place::Teach,
            (_, Activity::Playground) => Place::Playground,
        }
    }

    /// The description of the screen, from the activity that is shown.
    pub(crate) fn screen(&self) -> Screen {
        match &self.activity {
            Activity::Drill(drill) => drill.screen(self),
            Activity::Lesson(lesson) => lesson.screen(self),
            Activity::Slides(slides) => slides.screen(self),
            _ if self.shows_demonstration_editor() => Screen {
                has_guide_pane: true,
                has_guide: true,
                layout: Layout::Terminal,
                height: Height::Tall,
                ..Screen::default()
            },
            _ if self.session.has_machines() => {
                Screen { height: Height::Chart, ..Screen::default() }
            }
            _ => Screen::default(),
        }
    }

    /// The user's choice, or else the layout that suits the activity and the session. It does not depend
    /// on the view, so that the terminal keeps its place.
    pub(crate) fn layout(&self, screen: &Screen) -> Layout {
        match self.chosen_layout {
            // A comparison arranges the panes itself, and starts from this layout's rules.
            _ if self.session.timeline.comparison.is_some() => Layout::Diagram,
            Some(layout) => layout,
            None if self.session.has_machines() => Layout::Terminal,
            None => screen.layout,
        }
    }

    /// The same as the screen's, without the rest of it.
    pub(crate) fn stage(&self) -> Stage {
        match &self.activity {
            Activity::Drill(drill) => drill.stage(self),
            Activity::Lesson(lesson) => lesson.stage(self),
            _ => Stage::Whole,
        }
    }

    /// Reset step and Show me make branches too. A learner sees them only after using the timeline.
    pub(crate) fn shows_branches(&self) -> bool {
        !matches!(self.activity, Activity::Lesson(_) | Activity::Slides(_))
            || self.session.timeline.has_travelled
            || self.session.timeline.comparison.is_some()
    }

    /// The number of branches that the timeline shows.
    pub(crate) fn lane_count(&self) -> usize {
        match self.session.timeline.comparison {
            Some(_) => 2,
            None if !self.shows_branches() => 1,
            None => self.session.branches.all.len().min(draw::timeline::LANES_MAX),
        }
    }

    /// Whether the stage is only a headline and a view, beside the pane that a small screen is about.
    pub(crate) fn has_compact_stage(&self) -> bool {
        (self.has_small_screen() && self.page.pane != Pane::Cluster && self.slides().is_none())
            || Embed::is_single_pane()
    }

    /// The share of the stage that the detail tab has, if one is shown.
    pub(crate) fn detail_share(&self) -> Option<Share> {
        let tab = self.page.tab.filter(|it| {
            !self.has_compact_stage() && self.offers_tab(*it) && !self.waits_for_bet(*it)
        })?;
        let is_cramped = self.page.is_presenting
            || self.slides().is_some()
            || self.has_small_screen()
            || tab == Tab::Members
            || self.session.has_machines();
        Some(match tab.share() {
            _ if self.stage() == Stage::View => Share::All,
            _ if tab == Tab::Keys
                && (self.drill().is_some() || self.key_parts() != KeyParts::List) =>
            {
                Share::All
            }
            _ if tab == Tab::Members && !self.shows_membership() => Share::Half,
            Share::Most if is_cramped => Share::All,
            share => share,
        })
    }

    pub(crate) fn offers_tab(&self, tab: Tab) -> bool {
        match tab {
            Tab::Requests => self.session.params.is_attached,
            // A lesson's text refers to them, even where an assignment withholds explanations.
            _ if tab.is_diagnosis() => {
                self.offers_explanations()
                    || self.lesson().is_some_and(|it| it.category() == Category::Lessons)
            }
            _ => true,
        }
    }

    /// Whether a step's own view would give away the answer to its open bet.
    fn waits_for_bet(&self, tab: Tab) -> bool {
        tab.is_diagnosis()
            && self.session.subjects.is_scripted
            && self.lesson().is_some_and(|it| it.awaits_bet())
    }

    pub(crate) fn key_parts(&self) -> KeyParts {
        let Subjects { has_revisions, is_scripted, .. } = self.session.subjects;
        match () {
            () if self.added_controls.tools || !(self.has_steps() || is_scripted) => KeyParts::Both,
            () if has_revisions => KeyParts::Revisions,
            () => KeyParts::List,
        }
    }

    /// Whether the headline of the view or the detail tab takes the place of the cluster's.
    pub(crate) fn has_own_headline(&self) -> bool {
        match self.page.tab {
            Some(Tab::Keys) if self.key_parts() == KeyParts::List => false,
            Some(Tab::Members | Tab::Inside | Tab::Keys | Tab::Connections | Tab::Data) => {
                self.detail_share() == Some(Share::All)
            }
            Some(_) => false,
            None => {
                self.view() == View::Registry
                    && self.session.reports.alarms.is_empty()
                    && !self.has_compact_stage()
            }
        }
    }

    /// Whether the Raft diagram is in sight.
    pub(crate) fn shows_diagram(&self) -> bool {
        self.view() == View::Members
            && !self.shows_registry_offer()
            && self.stage() != Stage::Nothing
            && self.maximised != Some(Pane::Console)
            && self.session.timeline.comparison.is_none()
            && self.detail_share() != Some(Share::All)
    }

    /// The detail tabs that are not in the menu, unless the screen is calm.
    pub(crate) fn main_tabs(&self) -> &'static [Tab] {
        match () {
            () if self.session.params.is_attached => &[Tab::Requests, Tab::Keys],
            () if self.session.has_machines() && !self.has_small_screen() => {
                &[Tab::Keys, Tab::Members, Tab::Connections, Tab::Data]
                    [usize::from(self.session.params.options.kubernetes)..]
            }
            () if self.session.params.options.kubernetes => &[Tab::Members],
            () if self.has_small_screen() => &[Tab::Log, Tab::Keys, Tab::Members],
            () => &[Tab::Log, Tab::Keys, Tab::Inside, Tab::Members],
        }
    }

    /// Whether the playground has a `/registry` tab although it has no Kubernetes.
    pub(crate) fn offers_registry(&self) -> bool {
        self.available_views().is_empty()
            && !self.has_steps()
            && self.slides().is_none()
            // The embedding page has chosen the cluster, and its script relies on it.
            && Embed::get().is_none()
    }

    pub(crate) fn shows_registry_offer(&self) -> bool {
        self.has_chosen_registry && self.offers_registry() && self.page.tab.is_none()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::lesson::LessonState;
    use crate::activity::workbench::Event;
    use crate::activity::workbench::page::PageEvent;
    use HighlightTarget::{Console, Leader, Log, Messages};
    use lesson_data::{HighlightTarget, Lesson, LessonStep};
    use session_input::MachineOptions;
    use std::rc::Rc;

    fn state_in_lesson(spots: &[HighlightTarget]) -> State {
        let step = LessonStep { highlights: spots.to_vec(), ..LessonStep::default() };
        let lesson = Rc::new(Lesson { steps: vec![step], ..Lesson::default() });
        let mut state = State::new(crate::session::params::parse(""));
        state.activity = Activity::Lesson(Rc::new(LessonState {
            lesson: Some(lesson),
            ..LessonState::default()
        }));
        state
    }

    fn layout(state: &State) -> Layout {
        state.layout(&state.screen())
    }

    #[test]
    fn a_lesson_has_the_stage_above_the_terminal_and_raft_gets_more_of_the_height() {
        assert_eq!(layout(&State::new(crate::session::params::parse(""))), Layout::Diagram);
        for (spots, height) in [
            ([Console, Leader], Height::Tall),
            ([Messages, Log], Height::Strip),
            ([Console, Log], Height::Strip),
        ] {
            let state = state_in_lesson(&spots);
            assert_eq!((layout(&state), state.screen().height), (Layout::Terminal, height));
        }
        let mut params = crate::session::params::parse("");
        params.options.machines.push(MachineOptions::default());
        assert_eq!(layout(&State::new(params)), Layout::Terminal);
    }

    #[test]
    fn no_view_moves_the_terminal() {
        let mut kubernetes = crate::session::params::parse("");
        kubernetes.options.kubernetes = true;
        kubernetes.options.machines.push(MachineOptions::default());
        let plain = crate::session::params::parse("");
        for mut state in [State::new(plain), State::new(kubernetes), state_in_lesson(&[Console])] {
            let place = |state: &State| (layout(state), state.screen().height);
            let before = place(&state);
            let views = View::ALL.map(|it| Event::from(PageEvent::View(it)));
            for event in views.into_iter().chain(Tab::simulated().map(|it| Event::Tab(Some(it)))) {
                state.reduce(event.clone());
                assert_eq!(place(&state), before, "{event:?}");
            }
        }
    }

    #[test]
    fn a_chosen_layout_lasts_until_the_next_session() {
        let mut state = State::new(crate::session::params::parse(""));
        state.reduce(Event::Layout(Layout::Terminal));
        assert_eq!(layout(&state), Layout::Terminal);
        let next = State::new(crate::session::params::parse("?members=5")).with_page_state(&state);
        assert_eq!(layout(&next), Layout::Diagram);
    }

    #[test]
    fn a_scene_has_the_list_of_keys_beside_its_diagram_and_a_click_adds_the_revisions() {
        let mut state = State::new(crate::session::params::parse(""));
        state.show_highlights(&[HighlightTarget::Keys(String::new())]);
        assert_eq!((state.key_parts(), state.shows_diagram()), (KeyParts::List, true));
        state.reduce(Event::Tab(Some(Tab::Keys)));
        assert_eq!((state.key_parts(), state.has_own_headline()), (KeyParts::Both, true));
    }

    #[test]
    fn an_exam_and_an_unsolved_incident_offer_neither_ports_nor_data() {
        for (id, is_offered) in [("t2", true), ("incident.quota", false), ("exam.cka.1", false)] {
            let mut state = state_in_lesson(&[]);
            let lesson =
                Lesson { id: id.into(), steps: vec![LessonStep::default()], ..Lesson::default() };
            let link = crate::session::params::LessonLink { lesson: id.into(), step: None };
            let lesson =
                LessonState { lesson: Some(Rc::new(lesson)), link, ..LessonState::default() };
            state.activity = Activity::Lesson(Rc::new(lesson));
            for tab in [Tab::Connections, Tab::Data] {
                state.reduce(Event::Tab(Some(tab)));
                assert_eq!(
                    [state.offers_tab(tab), state.detail_share().is_some()],
                    [is_offered; 2],
                    "{id}"
                );
            }
        }
    }

    #[test]
    fn without_kubernetes_the_only_view_is_the_raft_diagram() {
        let mut state = State::new(crate::session::params::parse(""));
        state.reduce(PageEvent::View(View::Writes));
        assert_eq!(state.view(), View::Members);
    }
}

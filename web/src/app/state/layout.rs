//! What the page shows, as it follows from the state: the layout, the view and the detail tabs.
//! The app places them in the window.

use super::State;
use crate::activity::drill::DrillStage;
use crate::activity::workbench::layout::{Layout, Pane};
use crate::session::params::is_scenario;
use crate::views::{Height, Share, Tab, View, is_about_raft};
use frame::{Block, HighlightTarget, Inline, LessonStep};

impl Tab {
    fn is_used_by(self, step: &LessonStep) -> bool {
        let shows_it = |spot: &HighlightTarget| match spot {
            HighlightTarget::Log => self == Tab::Log,
            HighlightTarget::Keys(_) | HighlightTarget::Revision => self == Tab::Keys,
            HighlightTarget::History(_) => self == Tab::History,
            HighlightTarget::Membership => self == Tab::Members,
            HighlightTarget::Inside(_) => self == Tab::Inside,
            HighlightTarget::Metrics => self == Tab::Metrics,
            _ => false,
        };

        let is_title = |it: &Inline| matches!(it, Inline::Strong(name) if *name == *self.title());
        let names_it =
            |block: &Block| matches!(block, Block::Paragraph(text) if text.iter().any(is_title));
        step.text.iter().chain(&step.after).any(names_it)
            || step.highlights.iter().any(shows_it)
            || (self == Tab::Members && step.uses_members)
    }
}

impl State {
    /// Whether the guide is the editor of demonstrations, which belongs to the playground.
    pub(crate) fn shows_demonstration_editor(&self) -> bool {
        let crate::app::state::Activities { learning, drill, .. } = &self.activities;
        self.page.demonstration_editor.is_some()
            && !learning.open
            && !drill.open
            && !self.page.is_presenting
    }

    /// Whether a lesson is open that does not need the diagram. The first step of one about Raft
    /// already shows messages or members.
    pub(crate) fn is_lesson_about_commands(&self) -> bool {
        self.activities.learning.shown_lesson().is_some_and(|lesson| {
            let spots = || lesson.steps.iter().flat_map(|step| &step.highlights);
            let starts_with_messages = spots().next() == Some(&HighlightTarget::Messages);
            !starts_with_messages && !spots().any(is_about_raft)
        })
    }

    /// The height of the tallest view that a step of the lesson opens.
    pub(crate) fn lesson_height(&self) -> Height {
        let steps = self.activities.learning.shown_lesson().into_iter().flat_map(|it| &it.steps);
        let heights = steps.flat_map(|step| &step.highlights).map(|spot| match spot {
            HighlightTarget::Inside(_) => Tab::Inside.height(),
            HighlightTarget::Membership => Tab::Members.height(),
            HighlightTarget::RegistrySquares => Height::Tallest,
            HighlightTarget::Registry | HighlightTarget::RegistryKeys => Height::Tall,
            _ => Height::Strip,
        });
        heights.max().unwrap_or_default()
    }

    /// Whether the open step highlights only the terminal, or the write log, which needs few rows.
    pub(crate) fn is_step_about_output(&self) -> bool {
        let learning = &self.activities.learning;
        let step =
            learning.current_step().or(learning.lesson.as_ref().and_then(|it| it.steps.last()));
        step.filter(|_| learning.open && self.page.tab.is_none()).is_some_and(|step| {
            // In a recorded step, a time follows the last command.
            let is_recorded_read = matches!(&step.solution[..], [.., line, time]
                if line.starts_with("kubectl get ") && time.starts_with("lab run "));
            self.view() == View::Writes
                || (self.view() == View::Registry && is_recorded_read)
                || (step.highlights == [HighlightTarget::Console] && self.shows_diagram())
        })
    }

    /// Whether a lesson watches writes reach the members before it has introduced logs and terms.
    pub(crate) fn shows_values(&self) -> bool {
        self.activities.learning.shown_lesson().is_some_and(|lesson| {
            let mut spots = lesson.steps.iter().flat_map(|step| &step.highlights);
            spots.next() == Some(&HighlightTarget::Messages)
                && spots.all(|it| !is_about_raft(it) && *it != HighlightTarget::Log)
        })
    }

    /// The user's choice, or else the layout that suits the session and the lesson.
    pub(crate) fn layout(&self) -> Layout {
        match self.chosen_layout {
            // A comparison arranges the panes itself, and starts from this layout's rules.
            _ if self.session.timeline.comparison.is_some() => Layout::Diagram,
            Some(layout) => layout,
            None if self.session.has_machines()
                || self.page.tab.is_some_and(|tab| tab.height() == Height::Tallest)
                || self.view().shows_kubernetes_data()
                || self.is_lesson_about_commands()
                || self.shows_demonstration_editor()
                || self.activities.drill.open =>
            {
                Layout::Terminal
            }
            None => Layout::Diagram,
        }
    }

    /// How much of the stage the drill shows. The user's choices outside a set bring all of it back.
    pub(crate) fn drill_stage(&self) -> DrillStage {
        let has_chosen =
            self.page.tab.is_some() || self.page.is_presenting || self.maximised.is_some();
        match self.activities.drill.stage(self.page.is_simple) {
            DrillStage::Controls if has_chosen => DrillStage::Whole,
            stage => stage,
        }
    }

    /// Reset step and Show me make branches too. A learner sees them only after using the timeline.
    pub(crate) fn shows_branches(&self) -> bool {
        !self.activities.learning.open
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

    /// The open detail tab's share of the stage.
    pub(crate) fn detail_share(&self) -> Option<Share> {
        let tab = self.page.tab?;
        // Programs click the diagram beside any tab of the full view, so there it stays if possible.
        let is_cramped = self.page.is_presenting
            || self.has_small_screen()
            || (self.page.is_simple && (tab == Tab::Members || self.session.has_machines()));
        Some(match tab.share() {
            _ if self.drill_stage() == DrillStage::View => Share::All,
            _ if tab == Tab::Keys && self.page.is_simple && self.activities.drill.open => {
                Share::All
            }
            _ if tab == Tab::Members && !self.shows_membership() => Share::Half,
            Share::Most if is_cramped => Share::All,
            share => share,
        })
    }

    /// Whether the detail tab's headline takes the place of the cluster's.
    pub(crate) fn has_own_headline(&self) -> bool {
        self.detail_share() == Some(Share::All)
            && matches!(self.page.tab, Some(Tab::Members | Tab::Inside))
    }

    /// Whether the Raft diagram is in sight.
    pub(crate) fn shows_diagram(&self) -> bool {
        let is_strip = self.has_small_screen() && self.page.pane == Pane::Console;
        self.view() == View::Members
            && !self.shows_registry_offer()
            && !matches!(self.drill_stage(), DrillStage::Controls | DrillStage::Nothing)
            && self.maximised != Some(Pane::Console)
            && self.session.timeline.comparison.is_none()
            && (is_strip || self.detail_share() != Some(Share::All))
    }

    /// In the simple view of a lesson, its steps up to the current one.
    fn introduced_steps(&self) -> Option<&[LessonStep]> {
        let learning = &self.activities.learning;
        let lesson =
            learning.shown_lesson().filter(|it| self.page.is_simple && !is_scenario(&it.id))?;
        Some(&lesson.steps[..lesson.steps.len().min(learning.run_to_render().step_index + 1)])
    }

    /// The detail tabs that stand out. With the views and the menu of the others, there are at most
    /// six, and five in a lesson.
    pub(crate) fn main_tabs(&self) -> Vec<Tab> {
        if self.session.params.is_attached {
            return vec![Tab::Requests, Tab::History, Tab::Keys];
        }
        let room = if self.session.params.options.kubernetes { 1 } else { 3 };
        let Some(steps) = self.introduced_steps() else {
            let count = if room == 1 { 1 } else { 4 };
            return [Tab::Members, Tab::Log, Tab::Keys, Tab::Inside][..count].into();
        };
        // The newest step's tabs come first if there is no room for all.
        let mut used = Vec::new();
        for step in steps.iter().rev() {
            let new = Tab::simulated().filter(|tab| !used.contains(tab) && tab.is_used_by(step));
            used.extend(Vec::from_iter(new));
        }
        used.truncate(room);
        Tab::simulated().filter(|tab| used.contains(tab)).collect()
    }

    /// Whether to show the controls for faults and time. A lesson first has to introduce them.
    pub(crate) fn offers_faults(&self) -> bool {
        let uses_them = |step: &LessonStep| {
            step.uses_faults
                || step
                    .highlights
                    .iter()
                    .any(|it| is_about_raft(it) || *it == HighlightTarget::Clock)
        };
        let is_needed = self.session.frame.held
            || self.page.is_presenting
            || self.session.diagram.selected.is_some();
        is_needed || self.introduced_steps().is_none_or(|steps| steps.iter().any(uses_them))
    }

    /// Whether the playground has a `/registry` tab although it has no Kubernetes.
    pub(crate) fn offers_registry(&self) -> bool {
        self.available_views().is_empty()
            && !self.activities.learning.open
            && !self.activities.drill.open
    }

    pub(crate) fn shows_registry_offer(&self) -> bool {
        self.has_chosen_registry && self.offers_registry() && self.page.tab.is_none()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::lesson::LearningState;
    use crate::activity::workbench::Event;
    use crate::activity::workbench::page::PageEvent;
    use frame::{Lesson, MachineOptions};
    use std::rc::Rc;

    fn state_in_lesson(spots: &[HighlightTarget]) -> State {
        let step = LessonStep { highlights: spots.to_vec(), ..LessonStep::default() };
        let lesson = Rc::new(Lesson { steps: vec![step], ..Lesson::default() });
        let mut state = State::new(crate::session::params::parse(""));
        state.activities.learning =
            Rc::new(LearningState { open: true, lesson: Some(lesson), ..LearningState::default() });
        state
    }

    #[test]
    fn raft_gets_the_diagram_first_and_commands_get_the_terminal() {
        assert_eq!(State::new(crate::session::params::parse("")).layout(), Layout::Diagram);
        assert_eq!(
            state_in_lesson(&[HighlightTarget::Console, HighlightTarget::Leader]).layout(),
            Layout::Diagram
        );
        assert_eq!(
            state_in_lesson(&[HighlightTarget::Messages, HighlightTarget::Log]).layout(),
            Layout::Diagram
        );
        assert_eq!(
            state_in_lesson(&[HighlightTarget::Console, HighlightTarget::Log]).layout(),
            Layout::Terminal
        );
        let mut params = crate::session::params::parse("");
        params.options.machines.push(MachineOptions::default());
        assert_eq!(State::new(params).layout(), Layout::Terminal);
    }

    #[test]
    fn a_chosen_layout_lasts_until_the_next_session() {
        let mut state = State::new(crate::session::params::parse(""));
        state.reduce(Event::Layout(Layout::Terminal));
        assert_eq!(state.layout(), Layout::Terminal);
        let next = State::new(crate::session::params::parse("?members=5")).with_page_state(&state);
        assert_eq!(next.layout(), Layout::Diagram);
    }

    #[test]
    fn without_kubernetes_the_only_view_is_the_raft_diagram() {
        let mut state = State::new(crate::session::params::parse(""));
        state.reduce(PageEvent::View(View::Writes));
        assert_eq!(state.view(), View::Members);
    }
}

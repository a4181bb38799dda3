//! The drill panel's state: the current drill and its goals. Pure.

pub(crate) mod linearizability;
pub(crate) mod practice;
pub(crate) mod update;
pub(crate) mod view;

pub(crate) use super::guide::step::Phase;
use super::guide::step::{Checks, HasStep};
use super::learner::drill_set::DrillSet;
use super::link::DrillLink;
use super::screen::{Controls, Replays, Screen, Stage, Tips};
use super::workbench::Workbench;
use super::workbench::layout::Layout;
use crate::widgets::ByIdentity;
use drills::{Feedback, Pattern, View};
use host_query::{Drill, GoalView};
use std::rc::Rc;
use update::DrillEvent;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct DrillState {
    /// What was asked for. Once the drill is chosen, it names that one.
    pub(crate) link: DrillLink,
    pub(crate) phase: Phase,
    pub(crate) drill: Option<Rc<Drill>>,
    /// The drill's pattern, which has the texts to translate.
    pub(crate) pattern: Option<ByIdentity<Pattern>>,
    /// The drill asks a question, so nothing on the page may show its answer.
    pub(crate) is_lookup: bool,
    pub(crate) goals: Vec<GoalView>,
    /// About the learner's attempt so far.
    pub(crate) feedback: Option<Feedback>,
    /// The nudge is shown, which precedes the hint.
    pub(crate) shows_nudge: bool,
    /// The hint is shown.
    pub(crate) shows_hint: bool,
    /// The solution is shown.
    pub(crate) shows_solution: bool,
    /// The number of commands that have finished since the drill began.
    pub(crate) tries: u32,
    /// The outcome has been recorded.
    is_recorded: bool,
    is_skipped: bool,
    /// A command has failed.
    has_mistake: bool,
    /// The last command was a mistake, unless it passes the drill.
    is_mistake_pending: bool,
    /// The learner has opened a view or an explanation.
    has_looked: bool,
    /// The learner has asked for a tip that gives the solution away.
    was_tipped: bool,
    /// The wall time of the pass.
    passed_ms: u64,
    /// The set that the drill belongs to.
    pub(crate) set: Option<DrillSet>,
    /// The etcd release for the drills that work in it.
    release: String,
    /// The call of the set-up, while that runs.
    pub(crate) setup_call: Option<u64>,
    checks: Checks,
}

impl HasStep for Rc<DrillState> {
    fn checks(&mut self) -> &mut Checks {
        &mut Rc::make_mut(self).checks
    }
}

impl DrillState {
    pub(crate) fn new(link: DrillLink) -> DrillState {
        DrillState { link, ..DrillState::default() }
    }

    /// The state at the beginning of a drill.
    fn beginning(&self, drill: Drill, patterns: &[Pattern]) -> DrillState {
        let pattern = patterns.iter().find(|pattern| pattern.id == drill.id);
        DrillState {
            link: DrillLink { id: Some(drill.id.clone()), seed: drill.seed, ..self.link.clone() },
            drill: Some(Rc::new(drill)),
            is_lookup: pattern.is_some_and(Pattern::is_lookup),
            pattern: pattern.map(|it| ByIdentity(Rc::new(it.clone()))),
            set: self.set.clone(),
            release: self.release.clone(),
            ..DrillState::default()
        }
    }

    /// Whether the learner has had a hint, a tip with the solution, or a view that may have shown the answer.
    pub(crate) fn was_helped(&self) -> bool {
        self.shows_nudge
            || self.shows_hint
            || self.was_tipped
            || (self.is_lookup && self.has_looked)
    }

    pub(crate) fn is_over(&self) -> bool {
        self.is_skipped || self.phase == Phase::Passed
    }

    /// Whether an unanswered look-up is shown.
    pub(crate) fn hides_answer(&self) -> bool {
        self.is_lookup && self.phase != Phase::Passed
    }

    /// Whether it belongs to an assignment without hints.
    fn is_unaided(&self, state: &Workbench) -> bool {
        state.page.learner.is_unaided_set(self.set.as_ref())
    }

    pub(crate) fn screen(&self, state: &Workbench) -> Screen {
        let solution = self.drill.as_ref().map(|it| it.solution.as_str());
        let v2 = self.drill.as_ref().is_some_and(|it| it.api == 2);
        let is_calm = !state.page.is_presenting;
        Screen {
            has_guide: true,
            hides_answer: self.hides_answer(),
            stage: self.stage(state),
            layout: Layout::Terminal,
            controls: Controls { is_calm, hides_faults: is_calm, ..Controls::default() },
            primary: (self.phase == Phase::Passed).then(|| DrillEvent::Next.into()),
            // A tip could answer a look-up.
            tips: if self.hides_answer() || self.is_unaided(state) {
                Tips::None
            } else {
                Tips::Within { v2, v3: !v2 }
            },
            withheld: solution
                .filter(|_| !(self.is_over() || self.was_helped() || self.shows_solution))
                .iter()
                .flat_map(|it| it.lines().map(String::from))
                .collect(),
            replays: if is_calm || self.stage(state) != Stage::Whole {
                Replays::Skip
            } else {
                Replays::Play
            },
            words: solution.map(|it| it.lines().map(String::from).collect()),
            ..Screen::default()
        }
    }

    /// Outside a set, the learner can ask for the stage.
    pub(crate) fn stage(&self, state: &Workbench) -> Stage {
        let has_chosen = self.has_looked
            || state.page.tab.is_some()
            || state.page.is_presenting
            || state.maximised.is_some();
        let view = self.pattern.as_ref().map(|it| it.view);
        match view {
            None | Some(View::None) if self.link.is_in_set => Stage::Nothing,
            Some(_) if self.link.is_in_set => Stage::View,
            None | Some(View::None) if !has_chosen => Stage::Nothing,
            _ => Stage::Whole,
        }
    }
}

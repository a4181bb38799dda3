//! The drill panel's state: the current drill, its goals and the learner's results. Pure.

pub(crate) mod linearizability;
pub(crate) mod practice;
pub(crate) mod results;
pub(crate) mod set;
pub(crate) mod update;
pub(crate) mod view;

use super::screen::{Controls, Replays, Screen, Stage, Tips};
use super::workbench::Workbench;
use super::workbench::layout::Layout;
use crate::widgets::ByIdentity;
use drills::{Feedback, Knowledge, Pattern, View};
use frame::{Drill, GoalView};
use results::Results;
use set::DrillSet;
use std::rc::Rc;
use update::DrillEvent;

/// The id of the drill in [`linearizability`].
pub(crate) const LINEARIZABILITY: &str = "linearizable";

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct DrillState {
    /// The panel is shown.
    pub(crate) open: bool,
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
    /// The active session belongs to the drill.
    pub(crate) has_session: bool,
    /// The moment to replay to once the drill of a recorded session is known.
    pub(crate) resume_target: Option<crate::session::branches::SeekTarget>,
    /// The panel was opened from a lesson, to which leaving it returns.
    pub(crate) returns_to_lesson: bool,
    /// The outcome has been recorded.
    is_recorded: bool,
    /// A command has failed.
    has_mistake: bool,
    /// The last command was a mistake, unless it passes the drill.
    is_mistake_pending: bool,
    /// The learner has opened a view or an explanation.
    has_looked: bool,
    /// A tip has offered the solution.
    was_tipped: bool,
    /// The wall time of the pass.
    passed_ms: u64,
    /// The set that the drill belongs to. A finished one stays for its summary.
    pub(crate) set: Option<DrillSet>,
    /// The topic to which the next drills are limited.
    pub(crate) topic: Option<String>,
    pub(crate) results: Results,
    /// The etcd release for the drills that work in it: the playground's.
    pub(crate) release: String,
    /// All drills, once they have been downloaded.
    pub(crate) patterns: Option<ByIdentity<Vec<Pattern>>>,
    /// The request that waits for that download: a drill's id, if it names one, and the seed.
    pub(crate) waiting_request: Option<(Option<String>, u64)>,
    /// The id and title of each drill to repeat.
    pub(crate) to_repeat: Vec<(String, String)>,
    /// Ids of the pending calls for the set-up and a goal check. 0 means none.
    pub(crate) setup_call: u64,
    pub(crate) evaluation_call: u64,
    /// The virtual time of the last goal check.
    evaluated_us: u64,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum Phase {
    /// No drill is under way.
    #[default]
    Idle,
    /// A drill has been requested, or its session is starting.
    Preparing,
    Open,
    Passed,
    Failed(String),
}

impl DrillState {
    /// The state for a drill whose session is starting. A recorded drill has no pattern at first.
    pub(crate) fn with_new_drill(&self, drill: Drill) -> DrillState {
        DrillState {
            open: true,
            phase: Phase::Preparing,
            drill: Some(Rc::new(drill)),
            has_session: true,
            returns_to_lesson: self.returns_to_lesson,
            topic: self.topic.clone(),
            set: self.set.clone(),
            ..self.without_drill()
        }
    }

    /// The same, with the drill's pattern.
    pub(crate) fn with_drill_and_pattern(&self, drill: Drill) -> DrillState {
        let pattern = self.find_pattern(&drill.id);
        DrillState {
            is_lookup: pattern.is_some_and(Pattern::is_lookup),
            pattern: pattern.map(|it| ByIdentity(Rc::new(it.clone()))),
            ..self.with_new_drill(drill)
        }
    }

    /// The state after leaving the drill.
    pub(crate) fn without_drill(&self) -> DrillState {
        DrillState {
            results: self.results.clone(),
            release: self.release.clone(),
            patterns: self.patterns.clone(),
            to_repeat: self.to_repeat.clone(),
            set: self.set.clone().filter(DrillSet::is_finished),
            ..DrillState::default()
        }
    }

    fn find_pattern(&self, id: &str) -> Option<&Pattern> {
        self.patterns.as_ref()?.iter().find(|pattern| pattern.id == id)
    }

    /// It is empty until the patterns have been downloaded.
    pub(crate) fn knowledge(&self, today: u32) -> Knowledge<'_> {
        let patterns = self.patterns.as_deref().map_or(&[][..], Vec::as_slice);
        Knowledge::new(patterns, &self.results.attempts(), today)
    }

    /// The release in which a drill runs.
    pub(crate) fn release_for(&self, id: &str) -> &str {
        self.find_pattern(id).map_or(&self.release, |it| it.choose_release(&self.release))
    }

    /// Whether the learner has had a hint, a tip with the solution, or a view that may have shown the answer.
    pub(crate) fn was_helped(&self) -> bool {
        self.shows_nudge
            || self.shows_hint
            || self.was_tipped
            || (self.is_lookup && self.has_looked)
    }

    /// Whether a drill of a set is shown.
    pub(crate) fn is_in_set(&self) -> bool {
        self.open && self.set.is_some()
    }

    /// Whether an unanswered look-up is shown.
    pub(crate) fn hides_answer(&self) -> bool {
        self.open && self.is_lookup && self.phase != Phase::Passed
    }

    pub(crate) fn screen(&self, state: &Workbench) -> Screen {
        let solution = self.drill.as_ref().map(|it| it.solution.as_str());
        let v2 = self.drill.as_ref().is_some_and(|it| it.api == 2);
        let is_calm = !state.page.is_presenting;
        Screen {
            has_guide: true,
            stage: self.stage(state),
            layout: Layout::Terminal,
            controls: Controls { is_calm, hides_faults: is_calm, ..Controls::default() },
            primary: (self.phase == Phase::Passed).then(|| DrillEvent::Next.into()),
            // A tip could answer a look-up.
            tips: if self.hides_answer() { Tips::None } else { Tips::Within { v2, v3: !v2 } },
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
        let view = self.pattern.as_ref().filter(|_| self.open).map(|it| it.view);
        match view {
            None | Some(View::None) if self.is_in_set() => Stage::Nothing,
            Some(_) if self.is_in_set() => Stage::View,
            None | Some(View::None) if !has_chosen => Stage::Nothing,
            _ => Stage::Whole,
        }
    }
}

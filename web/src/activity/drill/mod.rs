//! The drill panel's state: the current drill, its goals and the learner's results. Pure.

pub(crate) mod linearizability;
pub(crate) mod results;
pub(crate) mod run;
pub(crate) mod update;
pub(crate) mod view;

use frame::{Drill, GoalView};
use results::Results;
use std::rc::Rc;

/// The id of the drill in [`linearizability`].
pub(crate) const LINEARIZABILITY: &str = "linearizable";

pub(crate) use run::{HOOKS, random_seed};

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct DrillState {
    /// The panel is shown.
    pub(crate) open: bool,
    pub(crate) phase: Phase,
    pub(crate) drill: Option<Rc<Drill>>,
    pub(crate) goals: Vec<GoalView>,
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
    returns_to_lesson: bool,
    /// The outcome has been recorded.
    is_recorded: bool,
    /// A command has failed.
    has_mistake: bool,
    /// The rest of a review, last first: each drill's id, and its release if it needs another.
    pub(crate) review: Option<Vec<(String, Option<String>)>>,
    /// The etcd API version to practise: 2 or 3, or 0 for both.
    pub(crate) api: u8,
    /// The topic to which the next drills are limited.
    pub(crate) topic: Option<Topic>,
    pub(crate) results: Results,
    /// The release for the drill that was requested, if the session's release cannot run it.
    profile: Option<String>,
    /// The id and title of each drill to repeat.
    pub(crate) to_repeat: Vec<(String, String)>,
    /// Ids of the pending calls for a drill, its setup and a goal check. 0 means none.
    request_call: u64,
    setup_call: u64,
    evaluation_call: u64,
    /// The virtual time of the last goal check.
    evaluated_us: u64,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Topic {
    pub(crate) name: String,
    /// The release for its drills, if the session's release can run none of them.
    pub(crate) profile: Option<String>,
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
    /// The state for a drill whose session is starting.
    pub(super) fn with_new_drill(&self, drill: Drill) -> DrillState {
        DrillState {
            open: true,
            phase: Phase::Preparing,
            drill: Some(Rc::new(drill)),
            has_session: true,
            returns_to_lesson: self.returns_to_lesson,
            topic: self.topic.clone(),
            review: self.review.clone(),
            ..self.without_drill()
        }
    }

    /// The state after leaving the drill.
    fn without_drill(&self) -> DrillState {
        DrillState {
            api: self.api,
            results: self.results.clone(),
            to_repeat: self.to_repeat.clone(),
            ..DrillState::default()
        }
    }

    /// The solution is available after one attempt or the hint.
    pub(crate) fn can_show_solution(&self) -> bool {
        self.phase == Phase::Open && (self.tries > 0 || self.shows_hint)
    }
}

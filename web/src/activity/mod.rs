//! The activities: the playground, lessons with their incidents and exams, drills, puzzles and slides.
//!
//! Each has a directory with its state, its rules and its guide. It sees the [`workbench`] and its own
//! state, never the app or another activity. Its rules answer with [`update::Effect`]s, and its
//! components act through a [`handle::ActivityHandle`]. The files beside those directories choose
//! among the activities.

pub(crate) mod drill;
pub(crate) mod event;
pub(crate) mod explanation;
pub(crate) mod guide;
pub(crate) mod handle;
mod layout;
pub(crate) mod learner;
pub(crate) mod lesson;
pub(crate) mod link;
pub(crate) mod puzzle;
mod report;
pub(crate) mod rules;
pub(crate) mod screen;
pub(crate) mod slide;
pub(crate) mod slides;
pub(crate) mod state;
pub(crate) mod update;
pub(crate) mod view;
pub(crate) mod workbench;

use drill::DrillState;
use learner::Learner;
use lesson::LessonState;
use link::Link;
use puzzle::update::PuzzleState;
use slides::Slides;
use std::rc::Rc;

/// The owner of a session, with its state.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum Activity {
    #[default]
    Playground,
    /// Also an incident or an exam's task, each of which runs as a lesson with one step.
    Lesson(Rc<LessonState>),
    Drill(Rc<DrillState>),
    /// A presentation, a story or a classic scene.
    Slides(Rc<Slides>),
    Puzzle(PuzzleState),
}

impl Activity {
    /// The activity before it has loaded anything.
    fn new(link: Link) -> Activity {
        match link {
            Link::Playground => Activity::Playground,
            Link::Lesson(link) => Activity::Lesson(Rc::new(LessonState::new(link))),
            Link::Drill(link) => Activity::Drill(Rc::new(DrillState::new(link))),
            Link::Slides(link) => Activity::Slides(Rc::new(Slides::new(link))),
            Link::Puzzle(id) => Activity::Puzzle(PuzzleState::new(id)),
        }
    }

    /// The link that starts it at the same place.
    pub(crate) fn link(&self) -> Link {
        match self {
            Activity::Playground => Link::Playground,
            Activity::Lesson(lesson) => Link::Lesson(lesson.shown_link()),
            Activity::Drill(drill) => Link::Drill(drill.link.clone()),
            Activity::Slides(slides) => Link::Slides(slides.shown_link()),
            Activity::Puzzle(puzzle) => Link::Puzzle(puzzle.id.clone()),
        }
    }

    /// Whether a link leads to this activity's session, and not to a new one.
    pub(crate) fn continues(&self, link: &Link, learner: &Learner) -> bool {
        match (self, link) {
            (Activity::Lesson(lesson), Link::Lesson(link)) => lesson.continues(link, learner),
            (Activity::Drill(drill), Link::Drill(link)) => {
                link.id.is_some() && (&drill.link.id, drill.link.seed) == (&link.id, link.seed)
            }
            (Activity::Slides(slides), Link::Slides(link)) => slides.link.source == link.source,
            _ => self.link() == *link,
        }
    }

    /// Whether a link names it, at whatever step and for whichever attempt.
    pub(crate) fn is_named_by(&self, link: &Link) -> bool {
        match (self, link) {
            (Activity::Lesson(lesson), Link::Lesson(link)) => lesson.is_named_by(&link.lesson),
            _ => self.link() == *link,
        }
    }

    pub(crate) fn is_playground(&self) -> bool {
        matches!(self, Activity::Playground)
    }

    pub(crate) fn has_kind_of(&self, other: &Activity) -> bool {
        std::mem::discriminant(self) == std::mem::discriminant(other)
    }
}

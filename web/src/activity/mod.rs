//! The activities: lessons with their incidents and exams, drills, puzzles and the story.
//!
//! Each has a directory with its state, its rules and its guide. It sees the [`workbench`] and its own
//! state, never the controller or another activity. Its rules answer with [`update::Effect`]s, and its
//! components act through a [`handle::ActivityHandle`].

pub(crate) mod drill;
pub(crate) mod event;
pub(crate) mod guide;
pub(crate) mod handle;
pub(crate) mod learner;
pub(crate) mod lesson;
pub(crate) mod puzzle;
pub(crate) mod screen;
pub(crate) mod story;
pub(crate) mod update;
pub(crate) mod workbench;

/// The owner of a session.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Activity {
    pub(crate) kind: ActivityKind,
    /// The id of the lesson or drill.
    pub(crate) id: String,
}

/// Each kind has at most one session at a time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum ActivityKind {
    #[default]
    Playground,
    /// Also an incident or an exam's task, each of which runs as a lesson with one step.
    Lesson,
    Drill,
    Story,
    Puzzle,
}

impl ActivityKind {
    pub(crate) const ALL: [ActivityKind; 5] = [
        ActivityKind::Playground,
        ActivityKind::Drill,
        ActivityKind::Lesson,
        ActivityKind::Story,
        ActivityKind::Puzzle,
    ];

    pub(crate) fn with_id(self, id: &str) -> Activity {
        Activity { kind: self, id: id.into() }
    }
}

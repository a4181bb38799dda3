//! The address of an activity. Pure.

use crate::session::params::{Entry, LessonLink, Params, SlidesLink, Source};
use lesson_data::presentation::STORIES;
use practice::Reference;

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Link {
    Playground,
    Lesson(LessonLink),
    Drill(DrillLink),
    Slides(SlidesLink),
    Puzzle(String),
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct DrillLink {
    /// `None` for a drill that suits the learner.
    pub(crate) id: Option<String>,
    pub(crate) seed: u64,
    /// The topic to which a series of drills is limited.
    pub(crate) topic: Option<String>,
    pub(crate) is_in_set: bool,
}

/// The id of a drill that is a dialog, and has no session.
pub(crate) const LINEARIZABILITY: &str = "linearizable";

impl Link {
    pub(crate) fn lesson(id: impl Into<String>) -> Link {
        Link::Lesson(LessonLink { lesson: id.into(), step: None })
    }

    pub(crate) fn slides(source: Source) -> Link {
        Link::Slides(SlidesLink::new(source))
    }

    /// The story with this index.
    pub(crate) fn story(at: usize) -> Link {
        Link::Slides(SlidesLink {
            entry: Some(Entry::Number(0)),
            ..SlidesLink::new(Source::Story(STORIES[at]))
        })
    }

    pub(crate) fn incident(id: String, seed: u64) -> Link {
        Link::lesson(Reference::Incident { id, seed }.to_string())
    }

    /// It opens at the task that was open last.
    pub(crate) fn exam(id: String, seed: u64) -> Link {
        Link::lesson(Reference::Exam { id, seed, task: None }.to_string())
    }

    pub(crate) fn drill(id: Option<String>, seed: u64) -> Link {
        Link::Drill(DrillLink { id, seed, ..DrillLink::default() })
    }

    pub(crate) fn from_params(params: &Params) -> Link {
        let Params { slides, puzzle, lesson, drill, is_in_set, .. } = params.clone();
        let seed = params.options.seed;
        match (slides, puzzle, lesson, drill.filter(|id| id != LINEARIZABILITY)) {
            (Some(link), ..) => Link::Slides(link),
            (_, Some(id), ..) => Link::Puzzle(id),
            (.., Some(link), _) => Link::Lesson(link),
            (.., id @ Some(_)) => Link::Drill(DrillLink { id, seed, topic: None, is_in_set }),
            _ => Link::Playground,
        }
    }

    /// `params` with this activity in place of any other.
    pub(crate) fn to_params(&self, params: &Params) -> Params {
        let mut params = Params {
            lesson: None,
            drill: params
                .drill
                .clone()
                .filter(|id| id == LINEARIZABILITY && *self == Link::Playground),
            slides: None,
            puzzle: None,
            section: None,
            is_in_set: false,
            ..params.clone()
        };
        match self.clone() {
            Link::Playground => {}
            Link::Lesson(link) => params.lesson = Some(link),
            Link::Drill(DrillLink { id, seed, is_in_set, .. }) => {
                (params.drill, params.options.seed, params.is_in_set) = (id, seed, is_in_set)
            }
            Link::Slides(link) => params.slides = Some(link),
            Link::Puzzle(id) => params.puzzle = Some(id),
        }
        params
    }
}

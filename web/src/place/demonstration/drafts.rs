//! The teacher's drafts in the browser's storage, and the lessons that they stand for.

use crate::browser::language::fill;
use crate::browser::storage::Stores;
use lesson_data::{Block, Inline, Lesson, LessonStep, Question};
use session_format::demonstration::{Draft, Part, Step, Words};

pub(crate) use crate::activity::learner::work::DEMONSTRATION_PREFIX as KEY_PREFIX;

/// The keys and the drafts, newest first. One that this version cannot read stays as it is.
pub(crate) fn load_all(stores: &Stores) -> Vec<(String, Draft)> {
    let keys = stores.keys_under(KEY_PREFIX);
    let load = |key: String| Some((key.clone(), Draft::parse(&stores.read(&key)?)?));
    keys.into_iter().rev().filter_map(load).collect()
}

pub(crate) fn words() -> Words {
    Words {
        title: fill("Demonstration", &[]),
        goal: fill("Run the commands above.", &[]),
        not_yet: fill("enter them exactly as shown.", &[]),
    }
}

pub(crate) fn title(draft: &Draft) -> String {
    if draft.title.trim().is_empty() { words().title } else { draft.title.clone() }
}

/// The stored drafts that are one recording, and so can be assigned.
pub(crate) fn load_lessons(stores: &Stores) -> Vec<Part> {
    let lesson = |(_, draft): (String, Draft)| draft.to_lesson();
    load_all(stores).into_iter().filter_map(lesson).collect()
}

pub(crate) fn lesson_title(lesson: &Part) -> String {
    title(&Draft { title: lesson.title.clone(), parts: Vec::new() })
}

/// The titles and questions of a draft's lesson, which is all that a table of results needs.
pub(crate) fn outline(draft: &Part) -> Lesson {
    let text = |text: &String| vec![Inline::Text(text.clone())];
    let step = |(at, step): (usize, &Step)| LessonStep {
        id: Part::step_id(at),
        title: step.shown_title(),
        prediction: step.question.as_ref().map(|question| Question {
            text: vec![Block::Paragraph(text(&question.text))],
            options: question.options.iter().map(text).collect(),
            ..Question::default()
        }),
        ..LessonStep::default()
    };
    let steps = draft.steps.iter().enumerate().map(step).collect();
    Lesson { id: draft.id(), title: lesson_title(draft), steps, ..Lesson::default() }
}

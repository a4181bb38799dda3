//! The teacher's drafts in the browser's storage, and the lessons that they stand for.

use crate::browser::language::fill;
use crate::browser::storage::Stores;
use lesson_data::{Block, Inline, Lesson, LessonStep, Question};
use session_format::demonstration::{Draft, Step, Words};

pub(super) use crate::activity::learner::work::DEMONSTRATION_PREFIX as KEY_PREFIX;

/// In `sessionStorage`: the key of the draft that the editor has open, or the fragment of a link
/// that is to become one.
pub(crate) const OPEN_KEY: &str = "etcd-lab.demonstration-open";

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

/// The titles and questions of a draft's lesson, which is all that a table of results needs.
pub(crate) fn outline(draft: &Draft) -> Lesson {
    let text = |text: &String| vec![Inline::Text(text.clone())];
    let step = |(at, step): (usize, &Step)| LessonStep {
        id: Draft::step_id(at),
        title: step.shown_title(),
        prediction: step.question.as_ref().map(|question| Question {
            text: vec![Block::Paragraph(text(&question.text))],
            options: question.options.iter().map(text).collect(),
            ..Question::default()
        }),
        ..LessonStep::default()
    };
    let steps = draft.steps.iter().enumerate().map(step).collect();
    Lesson { id: draft.id(), title: title(draft), steps, ..Lesson::default() }
}

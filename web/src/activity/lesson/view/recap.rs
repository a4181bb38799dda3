//! The greeting of a learner who returns on a later day: the last thing learnt, and the review.

use super::Props;
use super::prose::render_blocks;
use crate::activity::lesson::{Phase, Run, localised_card_text};
use crate::browser::language::{current_code, say};
use crate::browser::today;
use crate::widgets::text::render_code_spans;
use lesson_data::Lesson;
use yew::prelude::*;

/// The lesson to recall. The recap goes with the learner's first command.
pub(super) fn recalled_lesson<'p>(props: &'p Props, run: &Run) -> Option<&'p str> {
    let learning = &props.learning;
    let is_untouched = run.phase != Phase::Passed && run.attempts.is_empty();
    let is_wanted = is_untouched && learning.assigned_item().is_none();
    props.learner.progress.lesson_before(today()).filter(|_| is_wanted)
}

pub(super) fn render_recap(props: &Props, lesson: &Lesson, run: &Run) -> Html {
    let text = recalled_lesson(props, run).and_then(|id| {
        let mut earlier = lesson.steps.iter().take(run.step_index);
        match earlier.rfind(|step| props.learning.step_outcome(&step.id, &props.learner).is_some())
        {
            Some(step) => {
                let lang = AttrValue::from(lesson.language.clone());
                let first = step.after.get(..1).unwrap_or_default();
                Some((step.title.clone(), render_blocks(&props.page, &lang, first), lang))
            }
            None => {
                let card = props.library.cards().iter().find(|card| card.id == id)?;
                let text = localised_card_text(card, &current_code())?.clone();
                let summary = html! { <p>{ render_code_spans(&text.summary) }</p> };
                Some((text.title, summary, text.language.into()))
            }
        }
    });
    let Some((title, text, lang)) = text else {
        return html! { <div hidden=true /> };
    };

    html! {
        <div class="recap" data-testid="lesson-recap">
            <h3>{ say("Welcome back. Last time:") }</h3>
            <div {lang}><b>{ title }</b>{ text }</div>
            { props.review.clone() }
        </div>
    }
}

//! The parts of a step that react to the learner: state hints and dead ends.

use super::prose::render_blocks;
use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::update::LessonEvent;
use crate::browser::language::say;
use crate::widgets::button::button;
use practice::ShownCondition;
use yew::prelude::*;

/// The container always exists, so that screen readers announce a new one.
pub(crate) fn render_condition(
    page: &ActivityHandle,
    lang: &AttrValue,
    shown: Option<ShownCondition<'_>>,
) -> Html {
    let view = |ShownCondition { condition, is_from_earlier }| {
        let key = condition.name.clone();
        let text = render_blocks(page, lang, &condition.text);
        if condition.is_dead_end {
            html! {
                <div {key} class="dead-end" data-testid="lesson-dead-end">
                    <h3>{ say("This step can no longer be finished") }</h3>
                    { text }
                    { button("dead-end-reset", say("Reset step")).class("primary")
                        .on_click(page.callback(LessonEvent::ResetStep)) }
                </div>
            }
        } else {
            html! {
                <div {key} class="state-hint" data-testid="lesson-state-hint">
                    <h3>{ say(if is_from_earlier { "From an earlier attempt" } else { "Hint" }) }</h3>
                    { text }
                </div>
            }
        }
    };
    html! { <div class="conditions" role="status">{ for shown.map(view) }</div> }
}

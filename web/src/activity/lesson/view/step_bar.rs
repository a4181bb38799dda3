//! The terminal's bar on small screens: the current step and a hint, or else the button that leads on.

use super::actions::{onward_label, render_onward};
use super::format_step_position;
use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::sequence::Onward;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::{LessonState, Phase};
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::browser::dom::keep_focus;
use crate::browser::language::say;
use crate::widgets::button::{button, plain_button};
use lesson_data::library::Category;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) page: ActivityHandle,
    pub(crate) learning: Rc<LessonState>,
    pub(crate) onward: Onward,
}

#[component]
pub(crate) fn StepBar(props: &Props) -> Html {
    let Props { page, learning, onward, .. } = props;
    let run = learning.run_to_render();
    let lesson = learning.lesson.as_ref();
    let Some((lesson, step)) =
        lesson.and_then(|lesson| Some((lesson, lesson.steps.get(run.step_index)?)))
    else {
        return html! { <div class="onward" hidden=true /> };
    };
    if learning.category() != Category::Lessons {
        return html! {
            <div class="onward" onmousedown={keep_focus}>
                { button("onward-read",
                    say(if run.phase == Phase::Passed { "Read the debrief" } else { "Show the whole task" }))
                    .class("link-like").on_click(page.callback(Event::Show(Pane::Lesson))) }
            </div>
        };
    }
    let hints = step.hints.len().saturating_sub(run.hints);
    html! {
        <div class="onward" onmousedown={keep_focus}>
            <button
                key="step"
                class="link-like"
                title={say("Show the whole lesson pane")}
                data-testid="onward-read"
                onclick={page.callback(Event::Show(Pane::Lesson))}
            >
                { format_step_position(lesson, run.step_index) }
            </button>
            if *onward != Onward::Task {
                { render_onward(page, ["onward"; 2], *onward, onward_label(None, *onward, lesson, &run)) }

            } else if learning.demo_run.is_none() && run.phase != Phase::Open {
                { button("onward-reset", say("Reset step"))
                    .on_click(page.callback(LessonEvent::ResetStep)) }
            } else {
                { plain_button(say("Hint")).key("hint").hidden(!learning.allows_help())
                    .disabled(hints == 0 || run.phase != Phase::Open)
                    .on_click(page.callback(LessonEvent::Hint)) }
            }
        </div>
    }
}

//! A slide's sentence, and its page of output. It also builds the replay of a
//! step that has settled.

use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::slide::Parts;
use crate::activity::state::State;
use crate::session::query::AllFacts;
use crate::terminal::console::transcript::{Line, Page};
use crate::views::load_explainer;
use crate::widgets::text::render_code_spans;
use session_input::SessionInput;
use std::rc::Rc;
use web_sys::HtmlElement;
use yew::platform::spawn_local;
use yew::prelude::*;

/// The slide's sentence and the detail of a replay's step, for the head of the stage.
pub(crate) fn render_title(state: &State) -> Html {
    let title = Parts::of(state).title;
    let lang = state.lesson().and_then(|it| it.lesson.as_ref()).map(|it| it.language.clone());
    let caption = state.session.diagram.replays.caption(&state.session.frame);
    let detail = caption.filter(|_| state.shows_diagram()).map(|it| it.detail).unwrap_or_default();
    html! {
        <>
            <h1 class="slide-title" hidden={title.is_none()} {lang} data-testid="slide-title">{ title.clone() }</h1>
            <p class="slide-detail" hidden={detail.is_empty()}>{ render_code_spans(&detail) }</p>
        </>
    }
}

pub(crate) fn render_output(page: &ActivityHandle, state: &State) -> Html {
    let needs_replay = state
        .presented_lesson()
        .is_some_and(|it| it.has_settled(state) && it.active_run().presentation.replay.is_none());
    let output = state.slide().and_then(|it| it.output);
    html! { <Output page={page.clone()} {output} {needs_replay} /> }
}

#[derive(Properties, PartialEq)]
struct Props {
    page: ActivityHandle,
    output: Option<Page>,
    needs_replay: bool,
}

#[component]
fn Output(Props { page, output, needs_replay }: &Props) -> Html {
    let page = page.clone();
    use_effect_with(*needs_replay, move |is_needed| {
        is_needed.then(|| build_replay(&page)).unwrap_or(())
    });
    // The style sheet fits the text into its box.
    let node = use_node_ref();
    use_effect_with(
        (node.clone(), output.as_ref().map(|it| (it.rows, it.columns))),
        |(node, size)| {
            if let Some((element, (rows, columns))) = node.cast::<HtmlElement>().zip(*size) {
                let _ = element.style().set_property("--rows", &rows.to_string());
                let _ = element.style().set_property("--columns", &columns.to_string());
            }
        },
    );
    let line = |it: &Line| html! { <div class={it.is_command.then_some("slide-command")}>{ &it.text }</div> };
    html! {
        <div ref={node} class="slide-output" hidden={output.is_none()} data-figure="" data-testid="slide-output">
            <pre translate="no">{ for output.iter().flat_map(|it| &it.lines).map(line) }</pre>
        </div>
    }
}

/// The answer to the step's own question, or else the replay of its commands. Both are made from the
/// facts, so they are the same after going back.
fn build_replay(page: &ActivityHandle) {
    let state = page.state().clone();
    let Some(learning) = state.lesson() else { return };
    let question = learning.question(learning.active_run());
    let inputs = state.session.branches.applied_inputs();
    let time_of_last = |is_wanted: fn(&SessionInput) -> bool| {
        inputs.iter().rfind(|it| is_wanted(&it.what)).map_or(0, |it| it.time_us)
    };
    let step_us = time_of_last(|it| matches!(it, SessionInput::StepBegins { .. }));
    let input_us = time_of_last(|it| {
        matches!(
            it,
            SessionInput::Exec { .. } | SessionInput::Act(_) | SessionInput::Intervention(_)
        )
    });
    let place = (page.epoch(), Some(learning.active_run().step_index));

    let page = page.clone();
    page.session().ask(AllFacts, move |facts| {
        spawn_local(async move {
            let mut explanation = match question {
                Some(question) => Some(load_explainer().await(&facts, &question)),
                None => why::replay_step(&facts, step_us, input_us),
            };
            if let Some(it) = &mut explanation {
                // The class has just seen the action itself.
                it.steps.retain(|it| {
                    it.state.time_us > step_us && it.exhibit.is_none() && !it.is_about_input()
                });
            }
            let replay = explanation.map(|it| Rc::new(page.state().session.replay_of(&it)));
            let step_index = page.state().lesson().map(|it| it.active_run().step_index);
            if place == (page.epoch(), step_index) {
                page.send(LessonEvent::ReplayBuilt(replay));
            }
        });
    });
}

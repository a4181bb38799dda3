//! An explanation on the page: its picture on the stage, and its steps.

use crate::browser::language::{current_language, fill, say};
use crate::session::handle::{Request, SessionHandle};
use crate::session::state::SessionState;
use crate::widgets::ByIdentity;
use crate::widgets::player::{
    Autoplay, Command, Player, Position, STEP_MS, use_player, use_step_scroller,
};
use crate::widgets::shapes::render_shapes;
use crate::widgets::size::use_size;
use crate::widgets::text::render_code_spans;
use draw::explanation::translate;
use draw::format_coordinate;
use gloo::timers::callback::Timeout;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use why::{Explanation, Question, Sentence};
use yew::prelude::*;

pub(crate) fn render_explanation(session: SessionHandle, state: &SessionState) -> Html {
    let open = state.diagram.question.as_ref().filter(|_| state.is_explaining());
    match open.and_then(|open| Some((open, open.facts.clone()?))) {
        Some((open, facts)) => html! {
            <ExplanationPanes
                key={open.call}
                {session}
                question={open.question.clone()}
                facts={ByIdentity(facts)}
            />
        },
        None => html! { <span hidden=true /> },
    }
}

#[derive(Properties, PartialEq)]
struct Props {
    session: SessionHandle,
    question: Rc<Question>,
    facts: ByIdentity<Vec<u8>>,
}

fn text_of(sentence: &Sentence) -> String {
    translate(sentence, &current_language())
}

fn render_sentence(sentence: &Sentence, end: &str) -> Html {
    render_code_spans(&(text_of(sentence) + end))
}

/// Takes the focus, and gives it back when the explanation closes.
#[hook]
fn use_focus(node: &NodeRef) {
    use_effect_with(node.clone(), |node| {
        let active =
            || web_sys::window()?.document()?.active_element()?.dyn_into::<HtmlElement>().ok();
        // An explanation that a lesson opens must not interrupt the typing.
        let opener = active().filter(|it| it.tag_name() != "TEXTAREA");
        if let Some(pane) = node.cast::<HtmlElement>().filter(|_| opener.is_some()) {
            let _ = pane.focus();
        }
        move || {
            // The opener is hidden until the page has been rendered without the explanation.
            let restore = move || {
                let is_lost = active().is_none_or(|it| it.tag_name() == "BODY");
                opener.into_iter().filter(|_| is_lost).for_each(|opener| _ = opener.focus());
            };
            Timeout::new(0, restore).forget();
        }
    });
}

#[component]
fn ExplanationPanes(props: &Props) -> Html {
    let explanation = use_memo((), |()| {
        why::explain(&frame::decode(&props.facts).unwrap_or_default(), &props.question)
    });
    let shown = use_state_eq(|| 0);
    let at = *shown;
    let count = explanation.steps.len();
    let session = props.session.clone();
    let show = Callback::from(move |step| match step {
        Some(at) => shown.set(at),
        None => session.request(Request::CloseExplanation),
    });
    let autoplay = Autoplay { step_ms: STEP_MS, count };
    let player = use_player("explanation", Position { step: Some(at), count }, autoplay, show);
    let commands = [Command::Back, Command::Next, Command::PlayOrPause, Command::Close];

    let pane = use_node_ref();
    let figure = use_node_ref();
    let list = use_step_scroller(Some(at));
    let (width, height) = use_size(&figure);
    use_focus(&pane);

    let step = explanation.steps.get(at);
    let draw = |height| {
        draw::explanation::draw(&explanation, at, (width.into(), height), &current_language())
    };
    let mut picture = draw(height.into());
    // In a low pane the picture scrolls, because shrinking would make its text too small.
    let is_too_high = picture.height > f64::from(height + 1);
    if is_too_high {
        picture = draw(picture.height.ceil());
    }
    let [right, bottom] = [picture.width, picture.height].map(format_coordinate);
    html! {
        <>
            <section
                ref={pane}
                class="pane explanation-picture"
                tabindex="-1"
                aria-label={String::from_iter(why::markup::spans(&text_of(&explanation.question)))}
                data-testid="explanation"
            >
                <div class="explanation-head" aria-live="polite">
                    <h2 data-testid="explanation-title">
                        { render_sentence(step.map_or(&explanation.question, |it| &it.text), "") }
                    </h2>
                    <span class="chip" hidden={step.is_none()}>
                        { fill("Step {0} of {1}", &[&(at + 1), &count]) }
                    </span>
                    <p>
                        if let Some(step) = step {
                            { for step.detail.iter().map(|it| render_sentence(it, ".")) }
                        } else {
                            { render_code_spans(&explanation.summary_text(text_of)) }
                        }
                    </p>
                </div>
                <div
                    ref={figure}
                    class={classes!("figure", is_too_high.then_some("scrolls"))}
                    tabindex={is_too_high.then_some("0")}
                >
                    if width > 0 && step.is_some() {
                        <svg
                            viewBox={format!("0 0 {right} {bottom}")}
                            role="img"
                            aria-label={picture.description}
                        >
                            { for picture.groups.iter().map(|items| html! { <g>{ render_shapes(items) }</g> }) }
                        </svg>
                    }
                </div>
                { player.render("explanation-controls", &commands.map(|it| player.button(it).render())) }
            </section>
            <section class="pane explanation-steps" aria-label={say("Steps")}>
                <h2 data-testid="explanation-question">
                    { render_sentence(&explanation.question, "") }
                </h2>
                <div ref={list} tabindex="0" role="group" aria-label={say("Answer")}>
                    { render_answer(&explanation, &player) }
                </div>
            </section>
        </>
    }
}

fn render_answer(explanation: &Explanation, player: &Player) -> Html {
    let step = |(at, step): (usize, &why::Step)| {
        let tenths = (step.state.time_us + 50_000) / 100_000;
        let time = format!("{}.{} s", tenths / 10, tenths % 10);
        let text = render_sentence(&step.text, "");
        player.render_step(at, html! { <>{ text }<small translate="no">{ time }</small></> })
    };
    html! {
        <>
            <p class="explanation-summary" data-testid="explanation-summary">
                { render_code_spans(&explanation.summary_text(text_of)) }
            </p>
            { for explanation.effect.iter().map(|(effect, text)| html! {
                <p class="explanation-effect" data-testid="explanation-effect" data-written={effect.as_str()}>
                    <b>{ say("Was it written?") }</b>{ " " }{ render_sentence(text, ".") }
                </p>
            }) }
            <ol class="player-steps">{ for explanation.steps.iter().enumerate().map(step) }</ol>
            { for explanation.check.iter().map(|check| html! {
                <p class="explanation-check"><b>{ say("On a real cluster:") }</b>{ " " }{ render_sentence(&check.text, ".") }</p>
            }) }
        </>
    }
}

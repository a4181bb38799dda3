//! An explanation on the page: its picture in place of the main pane, its steps above the terminal,
//! and the button that asks.

use super::Question;
use crate::activity::effects::send;
use crate::page::language::{current_language, fill, say};
use crate::state::{Event, State};
use crate::widgets::goals::render_code_spans;
use crate::widgets::shapes::render_shapes;
use crate::widgets::size::use_size;
use crate::widgets::{ByIdentity, ControllerHandle};
use draw::explanation::translate;
use draw::format_coordinate;
use gloo::timers::callback::Timeout;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use why::{Explanation, Sentence};
use yew::prelude::*;

/// How long **Play all** shows each step.
const STEP_MS: u32 = 2_800;

pub(crate) fn ask_callback(
    controller: &ControllerHandle,
    question: Question,
) -> Callback<MouseEvent> {
    let controller = controller.clone();
    Callback::from(move |event: MouseEvent| {
        // A click in the terminal would also focus its input.
        event.stop_propagation();
        send(&controller, question.clone());
    })
}

/// The style sheet draws its label, so that the text around it can be copied and read by programs.
pub(crate) fn render_why_button(
    controller: &ControllerHandle,
    question: Question,
    testid: &'static str,
    is_tab_stop: bool,
) -> Html {
    let tabindex = (!is_tab_stop).then_some("-1");
    let onclick = ask_callback(controller, question);
    html! { <button class="ask-why" aria-label={say("Why?")} data-testid={testid} {tabindex} {onclick}></button> }
}

pub(crate) fn render_explanation(controller: ControllerHandle, state: &State) -> Html {
    let open = state.diagram.question.as_ref().filter(|_| state.is_explaining());
    match open.and_then(|open| Some((open, open.facts.clone()?))) {
        Some((open, facts)) => html! {
            <ExplanationPanes key={open.call} {controller} question={open.question.clone()} facts={ByIdentity(facts)} />
        },
        None => html! { <span hidden=true></span> },
    }
}

#[derive(Properties, PartialEq)]
struct Props {
    controller: ControllerHandle,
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
    let position = use_state_eq(|| (0_usize, false));
    let (at, is_playing) = *position;
    let last = explanation.steps.len().saturating_sub(1);
    let pane = use_node_ref();
    let figure = use_node_ref();
    let list = use_node_ref();
    let (width, height) = use_size(&figure);
    use_focus(&pane);
    use_effect_with(*position, {
        let position = position.setter();
        let list = list.clone();
        move |_| {
            reveal_current_step(&list);
            let advance = move || position.set((at + 1, at + 1 < last));
            let timeout = is_playing.then(|| Timeout::new(STEP_MS, advance));
            move || drop(timeout)
        }
    });
    let go = {
        let position = position.setter();
        Callback::from(move |(to, plays): (usize, bool)| position.set((to.min(last), plays)))
    };
    let close = props.controller.event_callback::<()>(Event::CloseExplanation);
    let onkeydown = {
        let go = go.clone();
        let close = close.clone();
        Callback::from(move |event: KeyboardEvent| {
            match event.key().as_str() {
                "ArrowLeft" | "PageUp" => go.emit((at.saturating_sub(1), false)),
                "ArrowRight" | "PageDown" => go.emit((at + 1, false)),
                "Escape" => close.emit(()),
                _ => return,
            }
            event.prevent_default();
        })
    };
    // A disabled button would lose the focus, and with it the keys.
    let button = |text, class, testid, is_off: bool, to: (usize, bool)| {
        let onclick = (!is_off).then(|| go.reform(move |_| to));
        html! { <button {class} aria-disabled={is_off.to_string()} data-testid={testid} {onclick}>{ text }</button> }
    };
    let play = if is_playing { say("Pause") } else { say("Play all") };
    let step = explanation.steps.get(at);
    let size = (f64::from(width), f64::from(height));
    let picture = draw::explanation::draw(&explanation, at, size, &current_language());
    let [right, bottom] = [picture.width, picture.height].map(format_coordinate);
    html! {
        <>
            <section ref={pane} class="pane explanation-picture" tabindex="-1" aria-label={text_of(&explanation.question).replace('`', "")} data-testid="explanation" onkeydown={&onkeydown}>
                <div class="explanation-head" aria-live="polite">
                    <h2 data-testid="explanation-title">{ render_sentence(step.map_or(&explanation.question, |it| &it.text), "") }</h2>
                    <span class="chip" hidden={step.is_none()}>{ fill("Step {0} of {1}", &[&(at + 1), &(last + 1)]) }</span>
                    <p>
                        if let Some(step) = step {
                            { for step.detail.iter().map(|it| render_sentence(it, ".")) }
                        } else {
                            { render_code_spans(&explanation.summary_text(text_of)) }
                        }
                    </p>
                </div>
                <div ref={figure} class="figure">
                    if width > 0 && step.is_some() {
                        <svg viewBox={format!("0 0 {right} {bottom}")} role="img" aria-label={picture.description}>
                            { for picture.groups.iter().map(|items| html! { <g>{ render_shapes(items) }</g> }) }
                        </svg>
                    }
                </div>
                <div class="explanation-controls">
                    { button(say("Back"), "", "explanation-back", at == 0, (at.saturating_sub(1), false)) }
                    { button(say("Next"), "primary", "explanation-next", at == last, (at + 1, false)) }
                    { button(play, "", "explanation-play", last == 0, (if at == last { 0 } else { at }, !is_playing)) }
                    <button data-testid="explanation-close" onclick={close.reform(|_| ())}>{ say("Back to now") }</button>
                </div>
            </section>
            <section class="pane explanation-steps" aria-label={say("Steps")} {onkeydown}>
                <h2 data-testid="explanation-question">{ render_sentence(&explanation.question, "") }</h2>
                <div ref={list} tabindex="0" role="group" aria-label={say("Answer")}>{ render_answer(&explanation, at, &go) }</div>
            </section>
        </>
    }
}

/// Scrolls only the list: `scrollIntoView` would also move the page. The first step leaves the
/// summary in view.
fn reveal_current_step(list: &NodeRef) {
    let Some(list) = list.cast::<HtmlElement>() else { return };
    let current = list.query_selector("li + li > [aria-current]").ok().flatten();
    let current = current.and_then(|it| it.dyn_into::<HtmlElement>().ok());
    let middle =
        |it: HtmlElement| it.offset_top() + (it.offset_height() - list.client_height()) / 2;
    list.set_scroll_top(current.map_or(0, middle));
}

fn render_answer(explanation: &Explanation, current: usize, go: &Callback<(usize, bool)>) -> Html {
    let step = |(at, step): (usize, &why::Step)| {
        let tenths = (step.state.time_us + 50_000) / 100_000;
        html! {
            <li class={(at > current).then_some("ahead")}>
                <button aria-current={(at == current).then_some("step")} data-testid="explanation-step" onclick={go.reform(move |_| (at, false))}>
                    <b>{ at + 1 }</b>
                    { render_sentence(&step.text, "") }
                    <small translate="no">{ format!("{}.{} s", tenths / 10, tenths % 10) }</small>
                </button>
            </li>
        }
    };
    html! {
        <>
            <p class="explanation-summary" data-testid="explanation-summary">{ render_code_spans(&explanation.summary_text(text_of)) }</p>
            { for explanation.effect.iter().map(|(effect, text)| html! {
                <p class="explanation-effect" data-testid="explanation-effect" data-written={effect.as_str()}>
                    <b>{ say("Was it written?") }</b>{ " " }{ render_sentence(text, ".") }
                </p>
            }) }
            <ol>{ for explanation.steps.iter().enumerate().map(step) }</ol>
            { for explanation.check.iter().map(|check| html! {
                <p class="explanation-check"><b>{ say("On a real cluster:") }</b>{ " " }{ render_sentence(&check.text, ".") }</p>
            }) }
        </>
    }
}

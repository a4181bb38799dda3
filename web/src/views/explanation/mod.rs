//! An explanation on the page: its picture on the stage, and its steps. In a lesson's walkthrough,
//! the lesson shows the steps and has the buttons to move through them.

mod exhibit;

use super::{Download, MODULE};
use crate::browser::dom::focus;
use crate::browser::language::{current_language, fill, say};
use crate::session::diagram::WalkthroughEvent;
use crate::session::handle::{Request, SessionHandle};
use crate::session::state::SessionState;
use crate::session::trial::use_trial;
use crate::widgets::button::button;
use crate::widgets::figure::StepPicture;
use crate::widgets::player::{
    Autoplay, Command, Listing, Player, Position, STEP_MS, use_player, use_step_scroller,
};
use crate::widgets::save_picture::render_picture_menu;
use crate::widgets::text::render_code_spans;
use crate::widgets::{ByIdentity, render_if, use_watch};
use draw::Step;
use gloo::timers::callback::Timeout;
use gloo::utils::document;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use why::Sentence;
use why_data::{Explanation, Question, Repair};
use yew::prelude::*;

pub(crate) fn render_explanation(session: SessionHandle, state: &SessionState) -> Html {
    let open = state.diagram.question.as_ref().filter(|_| state.is_explaining());
    match open.and_then(|open| Some((open, open.facts.clone()?))) {
        Some(_) if MODULE.get().is_none() => {
            html! { <section class="pane explanation-picture"><Download {session} /></section> }
        }
        Some((open, facts)) => html! {
            <ExplanationPanes
                key={open.call}
                {session}
                question={open.question.clone()}
                facts={ByIdentity(facts)}
                guided_step={state.diagram.walkthrough.as_ref().map(|it| it.at)}
                since_us={state.diagram.walkthrough.as_ref().map_or(0, |it| it.since_us)}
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
    /// The position of the lesson's walkthrough.
    guided_step: Option<usize>,
    /// The steps before this time are left out, except the last.
    since_us: primitives::Micros,
}

fn text_of(sentence: &Sentence) -> String {
    current_language().translate(sentence)
}

fn render_sentence(sentence: &Sentence, end: &str) -> Html {
    render_code_spans(&(text_of(sentence) + end))
}

/// Takes the focus, and gives it back when the explanation closes.
#[hook]
fn use_focus(node: &NodeRef, is_guided: bool) {
    use_effect_with(node.clone(), move |node| {
        let active = || document().active_element()?.dyn_into::<HtmlElement>().ok();
        // It must not interrupt the typing, or take the focus from the lesson's button.
        let opener = active().filter(|it| it.tag_name() != "TEXTAREA" && !is_guided);
        focus(node.cast::<HtmlElement>().filter(|_| opener.is_some()));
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
        let explain = MODULE.get().expect("it was loaded before this was rendered").explain;
        let mut explanation =
            explain(&primitives::decode(&props.facts).unwrap_or_default(), &props.question);
        let earlier =
            explanation.steps.iter().take_while(|it| it.state.time_us < props.since_us).count();
        explanation.steps.drain(..earlier.min(explanation.steps.len().saturating_sub(1)));
        explanation
    });
    let replay = use_memo((), |()| props.session.state().replay_of(&explanation));
    let trial = explanation.proposal.as_ref().map(|it| it.trial.clone());
    let report = use_trial(&props.session, [0; 3], trial);
    let explanation = use_memo(report.is_some(), |_| {
        let mut judged = Explanation::clone(&explanation);
        if let Some((module, report)) = MODULE.get().zip(report) {
            (module.judge_repair)(&mut judged, &report);
        }
        judged
    });
    let shown = use_state_eq(|| 0);
    let is_guided = props.guided_step.is_some();
    let steps = use_memo(current_language(), |language| replay.steps(language));
    let count = steps.len();
    let at = props.guided_step.map_or(*shown, |at| at.min(count.saturating_sub(1)));
    let session = props.session.clone();
    let show = Callback::from(move |step| match step {
        _ if is_guided => session.request(Request::Walkthrough(WalkthroughEvent::Show(step))),
        Some(at) => shown.set(at),
        None => session.request(Request::CloseExplanation),
    });
    let autoplay = Autoplay { step_ms: STEP_MS, count };
    let player = use_player("explanation", Position::among(&steps, Some(at)), autoplay, show);
    let commands = [Command::Back, Command::Next, Command::PlayOrPause, Command::Close];
    let mut buttons = Vec::from_iter(commands.iter().map(|it| player.button(*it).render()));
    buttons.insert(buttons.len() - 1, render_picture_menu("explanation"));

    let pane = use_node_ref();
    let list = use_step_scroller(Some(at));
    use_focus(&pane, is_guided);
    let watched = current_language();
    use_watch(watched, (props.session.clone(), steps.clone()), move |_, (session, steps)| {
        session.request(Request::Walkthrough(WalkthroughEvent::Steps(steps.to_vec())));
    });

    let step = explanation.steps.get(at);
    let exhibit = step.and_then(|it| it.exhibit.as_ref());
    let picture = use_memo((exhibit.cloned(), current_language()), |(exhibit, _)| {
        (MODULE.get()?.illustrate)(
            &props.facts,
            &explanation,
            exhibit.as_ref()?,
            &props.session.state(),
        )
    });

    html! {
        <>
            <section
                ref={pane}
                class="pane explanation-picture"
                tabindex="-1"
                aria-label={String::from_iter(why_data::markup::spans(&text_of(&explanation.question)))}
                data-testid="explanation"
            >
                <div class="explanation-head" aria-live="polite">
                    <h2 data-testid="explanation-title">
                        { render_sentence(step.map_or(&explanation.question, |it| &it.text), "") }
                    </h2>
                    <span class="chip" hidden={step.is_none()}>
                        if is_guided {
                            { player.position.replay_label() }
                        } else {
                            { fill("Step {0} of {1}", &[&(at + 1), &count]) }
                        }
                    </span>
                    <p>
                        if step.is_some() {
                            { render_code_spans(&steps[at].caption.detail) }
                        } else {
                            { render_code_spans(&explanation.summary_text(text_of)) }
                        }
                    </p>
                </div>
                <div class="figure">
                    if let Some(exhibit) = exhibit {
                        { exhibit::render_exhibit(exhibit, Option::clone(&picture)) }
                    } else if step.is_some() {
                        <StepPicture replay={ByIdentity(replay.clone())} {at} />
                    }
                </div>
                // In a walkthrough, the guide has the buttons.
                { render_if(!is_guided, || player.render("explanation-controls", &buttons)) }
            </section>
            <section class="pane explanation-steps" aria-label={say("Steps")}>
                <h2 data-testid="explanation-question">
                    { render_sentence(&explanation.question, "") }
                </h2>
                <div ref={list} tabindex="0" role="group" aria-label={say("Answer")}>
                    { for (!is_guided).then(|| render_answer(&explanation, &steps, &player)) }
                </div>
                { for explanation.repair.iter().map(|it| render_repair_button(&props.session, it)) }
            </section>
        </>
    }
}

fn render_outcome(explanation: &Explanation) -> Html {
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
        </>
    }
}

fn render_answer(explanation: &Explanation, steps: &[Step<()>], player: &Player) -> Html {
    let time = |step: &Step<()>| {
        let tenths = (step.time_us + 50_000) / 100_000;
        Some(html! { <span translate="no">{ format!("{}.{} s", tenths / 10, tenths % 10) }</span> })
    };
    html! {
        <>
            { render_outcome(explanation) }
            <ol class="player-steps">{ player.render_steps(steps, Listing::Titles, time) }</ol>
            <div aria-live="polite">
                if explanation.proposal.is_some() {
                    <p class="explanation-check" data-testid="explanation-trying">
                        { say("Trying a repair on a copy of this session…") }
                    </p>
                }
                { for explanation.repair.iter().map(render_repair) }
                { for explanation.withheld.iter().map(|it| html! {
                    <p class="explanation-check" data-testid="explanation-withheld">{ render_sentence(it, ".") }</p>
                }) }
            </div>
            if !explanation.also_wrong.is_empty() {
                <div class="explanation-also" data-testid="explanation-also-wrong">
                    <b>{ say("Also wrong:") }</b>
                    <ul>
                        { for explanation.also_wrong.iter().map(|it| html! { <li>{ render_sentence(it, ".") }</li> }) }
                    </ul>
                </div>
            }
            { for explanation.check.iter().map(|check| html! {
                <p class="explanation-check">
                    <b>
                        { say("On a real cluster:") }
                    </b>
                    { " " }
                    { render_sentence(&check.text, ".") }
                </p>
            }) }
        </>
    }
}

fn repair_lines(repair: &Repair) -> Vec<String> {
    repair.commands.iter().chain(&repair.retry).cloned().collect()
}

fn render_repair(repair: &Repair) -> Html {
    html! {
        <div class="explanation-repair" data-testid="explanation-repair">
            <b>{ say("To repair it:") }</b>
            <pre translate="no">{ repair_lines(repair).join("\n") }</pre>
            { for repair.destroys.iter().map(|it| html! { <p>{ render_sentence(it, ".") }</p> }) }
        </div>
    }
}

fn render_repair_button(session: &SessionHandle, repair: &Repair) -> Html {
    button("explanation-try", say("Try the repair in a branch"))
        .class("explanation-try")
        .disabled(!session.can_leave_present())
        .on_click(session.callback(Request::TryInBranch(repair_lines(repair))))
}

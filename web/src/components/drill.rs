//! The drill panel above the console: the task, its goals and its buttons.

use super::LabHandle;
use super::goals::{self, does, with_code};
use crate::drill::{Drilling, Phase, today};
use crate::lab::Lab;
use crate::language::{fill, say};
use draw::texts;
use frame::Drill;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) lab: LabHandle,
    pub(crate) drill: Rc<Drilling>,
}

#[component]
pub(crate) fn DrillPanel(props: &Props) -> Html {
    let drilling = &props.drill;
    let body = match (&drilling.drill, &drilling.phase) {
        _ if !drilling.open => html! { <div key="closed"></div> },
        (_, Phase::Failed(text)) => failed(props, text),
        (None, Phase::Idle) => lobby(props),
        (Some(drill), Phase::Open | Phase::Passed) => under_way(props, drill),
        (Some(drill), _) => waiting(html! { <h2 lang="en">{ &drill.title }</h2> }),
        (None, _) => waiting(html! { <h2>{ say("Choosing a drill") }</h2> }),
    };
    html! {
        <section
            class="drill"
            aria-label={say("Drill")}
            data-testid="drill"
            hidden={!drilling.open}
        >
            { body }
        </section>
    }
}

/// The panel's content before the first drill.
fn lobby(props: &Props) -> Html {
    let drilling = &props.drill;
    let api = |(api, name): (u8, &'static str)| {
        let pressed = if drilling.api == api { "true" } else { "false" };
        let onclick = does(&props.lab, move |lab| lab.drill_api(api));
        html! { <button key={name} aria-pressed={pressed} {onclick}>{ say(name) }</button> }
    };
    html! {
        <div key="lobby">
            { title(props, html! { <h2>{ say("Drills") }</h2> }) }
            <p class="task">
                { say("Short tasks, checked on the cluster itself: any way that works counts. Each runs in a cluster of its own; yours waits as it is.") }
            </p>
            <div class="drill-buttons">
                <div class="group" role="group" aria-label={say("API")}>
                    { for texts([(0, "both APIs"), (2, "v2"), (3, "v3")]).map(api) }
                </div>
                { button(props, say("Start a drill"), "primary", "drill-next", Lab::drill_next) }
            </div>
            { repeats(props) }
        </div>
    }
}

fn repeats(props: &Props) -> Html {
    let item = |(id, title): &(String, String)| {
        let again = id.clone();
        let onclick = does(&props.lab, move |lab| lab.drill_again(again.clone()));
        html! {
            <li key={id.clone()} lang="en"><button class="link-like" {onclick}>{ title.clone() }</button></li>
        }
    };
    let repeat = &props.drill.repeat;
    html! {
        <div class="repeat" hidden={repeat.is_empty()}>
            <h3>{ say("To repeat") }</h3>
            <ul data-testid="drill-repeat">{ for repeat.iter().take(12).map(item) }</ul>
        </div>
    }
}

fn waiting(title: Html) -> Html {
    html! {
        <div key="waiting">
            <div class="title-row">{ title }</div>
            <p class="hint" role="status">{ say("The drill's cluster is starting.") }</p>
        </div>
    }
}

fn failed(props: &Props, text: &str) -> Html {
    html! {
        <div key="failed">
            { title(props, html! { <h2>{ say("Drills") }</h2> }) }
            <p class="task bad" role="alert">{ text.to_string() }</p>
            <div class="drill-buttons">
                { button(props, say("Another drill"), "primary", "drill-next", Lab::drill_next) }
            </div>
        </div>
    }
}

fn under_way(props: &Props, drill: &Drill) -> Html {
    let drilling = &props.drill;
    let passed = drilling.phase == Phase::Passed;
    let api = match drill.api {
        0 => String::new(),
        api => format!("API v{api} \u{b7} "),
    };
    let minutes = fill("{0} min", &[&drill.minutes]);
    let head = html! {
        <>
            <h2 lang="en">{ &drill.title }</h2>
            <span class="hint">
                <span lang="en">{ &drill.topic }{ " \u{b7} " }{ api }</span>
                { minutes }
            </span>
        </>
    };
    html! {
        <div key="drill" data-drill={drill.id.clone()} data-passed={passed.to_string()}>
            { title(props, head) }
            <p class="task" data-testid="drill-task" lang="en">{ with_code(&drill.task) }</p>
            <ul class="goals" data-testid="drill-goals">
                { for drilling.goals.iter().enumerate().map(|(at, goal)| goals::line(at, goal, None, "en")) }
            </ul>
            <p class="drill-hint" hidden={!drilling.hinted}>
                <b>{ say("Hint") }</b>{ " " }<span lang="en">{ with_code(&drill.hint) }</span>
            </p>
            <div class="drill-solution" hidden={!drilling.solved}>
                <b>{ say("One way") }</b>
                <pre translate="no">{ &drill.solution }</pre>
            </div>
            <div class="drill-buttons">
                { if passed { after(props) } else { before(props) } }
            </div>
        </div>
    }
}

/// The buttons shown until the drill is passed.
fn before(props: &Props) -> Html {
    let drilling = &props.drill;
    let solution = does(&props.lab, Lab::drill_solution);
    let hint = does(&props.lab, Lab::drill_hint);
    let label = say(if drilling.solved { "Next" } else { "Skip" });
    html! {
        <div key="before" class="verbs">
            <button data-testid="drill-hint" disabled={drilling.hinted} onclick={hint}>{ say("Hint") }</button>
            <button
                data-testid="drill-solution"
                disabled={!drilling.may_see_solution()}
                title={say("After a try or the hint")}
                onclick={solution}
            >
                { say("Show solution") }
            </button>
            { button(props, label, "", "drill-skip", Lab::drill_skip) }
            { button(props, say("Start over"), "quiet", "drill-reset", Lab::drill_reset) }
        </div>
    }
}

fn after(props: &Props) -> Html {
    let drilling = &props.drill;
    let how = say(match (drilling.solved, drilling.hinted) {
        (true, _) => "Done, with the solution in view. It comes again soon.",
        (_, true) => "Passed, with the hint.",
        _ => "Passed.",
    });
    html! {
        <div key="after" class="verbs">
            <b class="passed">{ how }</b>
            { button(props, say("Next drill"), "primary", "drill-next", Lab::drill_next) }
            { button(props, say("Start over"), "quiet", "drill-reset", Lab::drill_reset) }
        </div>
    }
}

/// The panel's first row: the title, the learner's score and the exit button.
fn title(props: &Props, what: Html) -> Html {
    let progress = &props.drill.progress;
    let repeat = props.drill.repeat.len();
    let text = texts(match repeat {
        0 => "today {0} \u{b7} streak {1}",
        _ => "today {0} \u{b7} streak {1} \u{b7} to repeat {2}",
    });
    let counts = fill(text, &[&progress.passed_on(today()), &progress.streak(), &repeat]);
    let way_out = say(if props.drill.drill.is_some() { "Leave" } else { "Close" });
    html! {
        <div class="title-row">
            { what }
            <span
                class="hint counts"
                title={say("Passed today; passed in a row without help; to repeat")}
                data-testid="drill-counts"
            >
                { counts }
            </span>
            { button(props, way_out, "quiet", "drill-leave", Lab::drill_leave) }
        </div>
    }
}

fn button(
    props: &Props,
    text: AttrValue,
    class: &'static str,
    testid: &'static str,
    action: fn(&Rc<Lab>),
) -> Html {
    let onclick = does(&props.lab, action);
    html! { <button key={testid} {class} data-testid={testid} {onclick}>{ text }</button> }
}

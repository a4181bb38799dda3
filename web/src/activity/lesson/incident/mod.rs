//! The lesson pane during an incident: the alert, the application's health and the conditions for
//! resolving it. The debrief replaces them at the end.

pub(super) mod debrief;

use super::update::LessonEvent;
use super::view::guidance::render_condition;
use super::view::prose::render_blocks;
use super::view::step::{render_goals, render_hints};
use super::view::{Props, render_back_button, render_reset_button, render_status};
use super::{Phase, Run, case};
use crate::activity::guide::report::render_report_item;
use crate::browser::language::{fill, say};
use crate::widgets::button::button;
use crate::widgets::menu::render_menu;
use draw::wording::format_minutes;
use lesson_data::{Lesson, LessonStep};
use practice::Reference;
use practice::debrief::Impact;
use yew::prelude::*;

/// Giving up moves past the incident's only step.
pub(crate) fn is_over(run: &Run) -> bool {
    run.phase == Phase::Passed || (run.step_index > 0 && run.phase == Phase::Open)
}

pub(crate) fn render_incident(
    props: &Props,
    lesson: &Lesson,
    run: &Run,
    scroller: &NodeRef,
    case_code: Option<case::Code>,
) -> Html {
    let (Some(Reference::Incident { id, seed }), Some(step)) =
        (Reference::parse(&lesson.id), lesson.steps.first())
    else {
        return Html::default();
    };
    let page = &props.page;
    // A case's debrief stays while its short way is shown.
    let run = if props.learning.demo_run.is_some() { &props.learning.run } else { run };
    let is_over = is_over(run);
    let incident = props.library.catalogue().and_then(|it| it.incident(&id));
    let (content, actions) = match (&props.learning.search, incident.filter(|_| is_over)) {
        (Some(search), _) => {
            case_code.map(|it| (it.render)(props, search, lesson, step, run)).unwrap_or_default()
        }
        (_, Some(incident)) => {
            let again = page.callback(LessonEvent::Repeat);
            let actions = html! {
                <>
                    { button("incident-more", say("More incidents")).class("primary wide")
                        .on_click(page.callback(LessonEvent::Leave)) }
                    { button("incident-again", say("Repeat with new details")).key("again")
                        .on_click(again) }
                </>
            };
            (debrief::render_debrief(props, lesson, incident, run), actions)
        }
        _ => (render_alert(props, lesson, step, run), render_actions(props, step, run)),
    };
    let diagram = button("incident-diagram", say("Show the diagram, as a hint"))
        .hidden(!props.learning.hides_cause() || !props.learning.allows_help())
        .disabled(run.phase != Phase::Open)
        .on_click(page.callback(LessonEvent::ShowDiagram));
    let menu = html! { <>{ diagram }{ render_report_item(page) }</> };
    html! {
        <div
            key="incident"
            class="lesson-body incident"
            data-testid="incident"
            data-incident={id}
            data-lesson={lesson.id.clone()}
            data-step={step.id.clone()}
            data-passed={is_over.to_string()}
        >
            <div class="lesson-head" hidden={props.is_compact()}>
                <div class="breadcrumb">
                    { render_back_button(page, &crate::browser::language::current_code(), &say("Troubleshooting")) }
                    <span class="place" hidden={!is_over}>{ fill("Seed {0}", &[&seed]) }</span>
                    { render_menu("guide-menu", say("More"), say("More options"), menu) }
                </div>
            </div>
            { render_status(props, run) }
            <div class="lesson-page">
                <div
                    class="lesson-step"
                    key={format!("{}/{is_over}", lesson.id)}
                    ref={scroller}
                    tabindex="0"
                >
                    { content }
                </div>
            </div>
            <div
                class="lesson-actions"
                hidden={!is_over && props.is_compact()}
                data-end={is_over.to_string()}
            >
                { actions }
            </div>
        </div>
    }
}

fn render_alert(props: &Props, lesson: &Lesson, step: &LessonStep, run: &Run) -> Html {
    let page = &props.page;
    let lang = &AttrValue::from(lesson.language.clone());
    let impact = Impact::from_observed(&run.observed);
    let met = run.goals.iter().filter(|it| it.met).count();
    let (class, health) = match impact.stable_s {
        0 => ("chip bad", fill("Writes are failing", &[])),
        stable_s => {
            ("chip good", fill("Writes have succeeded for {0}", &[&format_minutes(stable_s)]))
        }
    };
    html! {
        <>
            <div class="pager">
                <p>
                    <span class="chip bad">{ say("Paged") }</span>
                    <code translate="no" data-testid="incident-alert">{ &step.title }</code>
                </p>
                <h2 tabindex="-1" {lang} data-testid="lesson-title">{ &lesson.title }</h2>
                { crate::browser::language::render_fallback_note(lang) }
            </div>
            <p class="traffic" hidden={run.phase != Phase::Open} data-testid="incident-traffic">
                <span {class}>{ health }</span>
                <span class="hint">
                    { fill("Downtime {0}", &[&format_minutes(impact.downtime_s)]) }
                </span>
            </p>
            <div class="task" data-testid="lesson-text">
                { render_blocks(page, lang, &step.text) }
            </div>
            <details class="incident-goals" hidden={run.goals.is_empty()}>
                <summary>{ fill("Resolved: {0} of {1} conditions", &[&met, &run.goals.len()]) }</summary>
                { render_goals(props, lang, step, run, false) }
            </details>
            { render_condition(&props.page, lang, props.learning.shown_condition(run)) }
            { render_hints(props, lang, step, run) }
        </>
    }
}

pub(super) fn render_actions(props: &Props, step: &LessonStep, run: &Run) -> Html {
    let page = &props.page;
    if !props.learning.allows_help() {
        return render_reset_button(page, say("Start again"));
    }
    let hints = step.hints.len().saturating_sub(run.hints);
    let is_busy = run.phase != Phase::Open;
    html! {
        <>
            { button("lesson-hint", say("Hint")).key("hint").class("hint-button")
                .disabled(hints == 0 || is_busy).on_click(page.callback(LessonEvent::Hint)) }
            { render_reset_button(page, say("Start again")) }
            { button("lesson-skip", say("Give up")).key("skip").class("borderless")
                .title(say("Read the debrief, which has a solution")).disabled(is_busy)
                .on_click(page.callback(LessonEvent::Skip)) }
        </>
    }
}

//! The lesson pane during a case: its symptom, and at the end its debrief.

use super::choice::Wish;
use super::{CaseEvent, Search};
use crate::activity::lesson::incident::{self, debrief::render_related_lessons};
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::view::Props;
use crate::activity::lesson::view::prose::render_blocks;
use crate::activity::lesson::view::step::render_hints;
use crate::activity::lesson::{Phase, Run};
use crate::browser::language::{fill, say};
use crate::widgets::button::button;
use crate::widgets::text::render_code_spans;
use draw::wording::{ellipsise, format_minutes};
use lesson_data::{Lesson, LessonStep};
use practice::faults::{Kind, Mark, Request, mark_commands};
use yew::prelude::*;

const COMMAND_CHARS_MAX: usize = 160;

/// Gives the pane's content and its buttons.
pub(crate) type Render = fn(&Props, &Search, &Lesson, &LessonStep, &Run) -> (Html, Html);

pub(super) fn render(
    props: &Props,
    search: &Search,
    lesson: &Lesson,
    step: &LessonStep,
    run: &Run,
) -> (Html, Html) {
    let page = &props.page;
    if incident::is_over(run) {
        let wish = Wish { is_hard: search.case.request == Request::TwoFaults, ..Wish::default() };
        let next = match props.learning.assigned_item() {
            Some(_) => button("lesson-following", say("Back to the assignment"))
                .class("primary wide")
                .on_click(page.callback(LessonEvent::OpenFollowing)),
            None => button("case-again", say("Break it again"))
                .class("primary wide")
                .on_click(page.on_click(move |page| wish.clone().open(page))),
        };
        return (render_debrief(props, search, lesson, run), next);
    }

    let lang = &AttrValue::from(lesson.language.clone());
    let (class, verdict) = match (search.trial, search.unmet) {
        (Some(true), _) => ("callout", say("Trying the cluster on a copy\u{2026}")),
        (_, Some(unmet)) => ("callout bad", say(unmet.complaint())),
        _ => Default::default(),
    };
    let content = html! {
        <>
            <div class="pager">
                <h2 tabindex="-1" {lang} data-testid="lesson-title">{ &lesson.title }</h2>
            </div>
            <p {class} role="status" hidden={verdict.is_empty()} data-testid="case-verdict">{ verdict.clone() }</p>
            <div class="task" data-testid="lesson-text">
                { render_blocks(page, lang, &step.text) }
                <p hidden={props.is_compact()}>
                    { say("Find the cause and repair it. Lose no data, and keep TLS on.") }
                </p>
            </div>
            { render_hints(props, lang, step, run) }
        </>
    };
    let check = button("case-check", say("Check my repair"))
        .key("check")
        .class("primary wide")
        .disabled(run.phase != Phase::Open || search.trial == Some(true))
        .on_click(page.callback(LessonEvent::Case(CaseEvent::Check)));
    (content, html! { <><>{ check }</><>{ incident::render_actions(props, step, run) }</></> })
}

fn render_debrief(props: &Props, search: &Search, lesson: &Lesson, run: &Run) -> Html {
    let case = &search.case;
    let is_repaired = run.phase == Phase::Passed;
    let (class, outcome) = match (is_repaired, run.has_seen_help()) {
        (false, _) => ("chip warn", say("Not resolved")),
        (true, false) => ("chip good", say("Found unaided")),
        (true, true) => ("chip good", say("Resolved with help")),
    };
    let mut lessons = Vec::from_iter(case.kinds.iter().flat_map(|it| it.lessons.clone()));
    lessons.dedup();
    let can_show = props.learning.allows_help() && props.learning.demo_run.is_none();
    html! {
        <div class="debrief-page" data-testid="case-debrief">
            <p><span {class} data-testid="case-outcome">{ outcome }</span></p>
            <>{ for case.kinds.iter().map(|it| render_cause(it, &lesson.language)) }</>
            <p class="muted" hidden={!is_repaired}>{ say("No key was lost, and the repair survives a reboot.") }</p>
            { render_search(search, is_repaired) }
            <section class="model-solution">
                <h3>
                    { say("A short way") }
                    { button("lesson-show", say("Show me")).class("link-like").hidden(!can_show)
                        .title(say("Watch the solution on a copy of the cluster"))
                        .on_click(props.page.callback(LessonEvent::ShowSolution)) }
                </h3>
                <pre translate="no">{ case.short_way().join("\n") }</pre>
            </section>
            { render_related_lessons(props, &lessons) }
        </div>
    }
}

fn render_cause(kind: &Kind, language: &str) -> Html {
    let edit = kind.edit.as_ref().map(|edit| {
        let separator = if edit.machine.is_empty() { "" } else { ":" };
        html! {
            <pre class="case-edit" translate="no">
                <span>{ format!("{}{separator}{}", edit.machine, edit.file) }</span>
                <del>{ format!("- {}", edit.wrong) }</del>
                <ins>{ format!("+ {}", edit.right) }</ins>
            </pre>
        }
    });
    html! {
        <section class="case-cause" data-testid="case-cause" data-kind={kind.id.clone()}>
            <h2 tabindex="-1" data-testid="lesson-title">{ kind.title.get(language) }</h2>
            <p>{ render_code_spans(kind.cause.get(language)) }</p>
            { edit }
            <p><b>{ say("Next time:") }</b>{ " " }{ say(kind.family.advice()) }</p>
        </section>
    }
}

fn render_search(search: &Search, is_repaired: bool) -> Html {
    let commands = &search.commands;
    let seen = Vec::from_iter(commands.iter().map(|it| (&*it.line, &*it.evidence, it.has_failed)));
    let marks = mark_commands(&search.case, &seen, is_repaired);
    let first_us = commands.first().map_or(0, |it| it.ended_us);
    let row = |(command, mark): (&super::Command, Option<Mark<'_>>)| {
        let (class, note) = match mark {
            None => ("", String::new()),
            Some(Mark::Symptom) => ("symptom", fill("The symptom", &[])),
            Some(Mark::Evidence(text)) => (
                "evidence",
                fill("Showed the evidence: {0}", &[&text.trim_matches([' ', ':', '='])]),
            ),
            Some(Mark::Repair) => ("repair", fill("After this, the check passed", &[])),
        };
        html! {
            <li {class}>
                <time>{ format_minutes((command.ended_us - first_us) / 1_000_000) }</time>
                <code translate="no">{ ellipsise(command.line.trim(), COMMAND_CHARS_MAX) }</code>
                <b hidden={note.is_empty()}>{ note.clone() }</b>
            </li>
        }
    };
    html! {
        <section hidden={commands.is_empty()} data-testid="case-search">
            <h3>{ say("Your search") }</h3>
            <ol class="incident-events case-search">{ for commands.iter().zip(marks).map(row) }</ol>
        </section>
    }
}

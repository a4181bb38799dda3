//! The print version of a lesson: all steps with space for notes, then the solutions.

use super::prose::{render_blocks, render_inlines};
use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::comparison::by_hand;
use crate::activity::lesson::timed::{option_order, shown_solution};
use crate::activity::lesson::update::LessonEvent;
use crate::browser::language::say;
use crate::widgets::{keep, use_watch};
use gloo::events::EventListener;
use gloo::utils::window;
use lesson_data::{Lesson, LessonStep, Question};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) page: ActivityHandle,
    pub(crate) lesson: Option<Rc<Lesson>>,
}

#[component]
pub(crate) fn Handout(props: &Props) -> Html {
    // The browser's own menu prints it too.
    use_watch(props.lesson.is_some(), props.page.clone(), move |has_lesson, page| {
        let on_print = move |_: &_| page.send(LessonEvent::SolutionsSeen(None));
        keep(has_lesson.then(|| EventListener::new(&window(), "beforeprint", on_print)))
    });
    let body = match &props.lesson {
        Some(lesson) => render_sheet(&props.page, lesson),
        None => html! { <div key="none" /> },
    };
    html! { <div class="handout" aria-hidden="true">{ body }</div> }
}

fn render_sheet(page: &ActivityHandle, lesson: &Lesson) -> Html {
    let lang = &AttrValue::from(lesson.language.clone());
    let step = |(at, step): (usize, &LessonStep)| {
        html! {
            <section key={at}>
                <h2 {lang}>{ format!("{}. {}", at + 1, step.title) }</h2>
                { render_blocks(page, lang, &step.text) }
                <ul>
                    { for step.goals.iter().enumerate().map(|(at, goal)| html! {
                        <li key={at}>{ "\u{2610} " }{ render_inlines(lang, goal) }</li>
                    }) }
                </ul>
                {
                    for step.prediction.iter().map(|question| {
                        render_question(page, lang, lesson, &step.id, 0, question)
                    })
                }
            </section>
        }
    };
    let solution = |(at, step): (usize, &LessonStep)| {
        let lines = by_hand(&shown_solution(step));
        html! {
            <pre key={at} translate="no">
                { format!("{}. {}", at + 1, lines.join("\n   ")) }
            </pre>
        }
    };
    html! {
        <div key={lesson.id.clone()}>
            <h1 {lang}>{ format!("etcd-lab: {}", lesson.title) }</h1>
            <p {lang}>{ &lesson.summary }</p>
            { for lesson.steps.iter().enumerate().map(step) }
            <section>
                <h2>{ say("Questions") }</h2>
                {
                    for lesson.quiz.iter().enumerate().map(|(at, question)| {
                        render_question(page, lang, lesson, "quiz", at, question)
                    })
                }
            </section>
            <section class="solutions">
                <h2>{ say("Solutions") }</h2>
                { for lesson.steps.iter().enumerate().map(solution) }
            </section>
        </div>
    }
}

fn render_question(
    page: &ActivityHandle,
    lang: &AttrValue,
    lesson: &Lesson,
    place: &str,
    at: usize,
    question: &Question,
) -> Html {
    let options =
        option_order(question, lesson, place, at).into_iter().map(|at| &question.options[at]);
    html! {
        <div key={at}>
            { render_blocks(page, lang, &question.text) }
            <ul>
                { for options.enumerate().map(|(at, option)| html! {
                    <li key={at}>{ "\u{25cb} " }{ render_inlines(lang, option) }</li>
                }) }
            </ul>
        </div>
    }
}

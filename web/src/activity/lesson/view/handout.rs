//! The print version of a lesson or a class: all steps with space for notes, then the solutions and
//! the answers.

use super::prose::{render_blocks, render_inlines};
use crate::activity::guide::player::shown_solution;
use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::comparison::by_hand;
use crate::activity::lesson::timed::option_order;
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
    /// The options are in the order of the slides, whose letters the class has seen.
    #[prop_or_default]
    pub(crate) is_of_slides: bool,
}

#[component]
pub(crate) fn Handout(props: &Props) -> Html {
    // The browser's own menu prints it too.
    use_watch(props.lesson.is_some(), props.page.clone(), move |has_lesson, page| {
        let on_print = move |_: &_| page.send(LessonEvent::SolutionsSeen);
        keep(has_lesson.then(|| EventListener::new(&window(), "beforeprint", on_print)))
    });
    let body = match &props.lesson {
        Some(lesson) => render_sheet(&props.page, lesson, props.is_of_slides),
        None => html! { <div key="none" /> },
    };
    html! { <div class="handout" aria-hidden="true">{ body }</div> }
}

fn render_sheet(page: &ActivityHandle, lesson: &Lesson, is_of_slides: bool) -> Html {
    let lang = &AttrValue::from(lesson.language.clone());
    let ask = |place: &str, at: usize, question: &Question| {
        let order = if is_of_slides {
            (0..question.options.len()).collect()
        } else {
            option_order(question, lesson, place, at)
        };
        let option =
            |at: &usize| html! { <li>{ render_inlines(lang, &question.options[*at]) }</li> };
        html! {
            <div>
                { render_blocks(page, lang, &question.text) }
                <ol type="A">{ for order.iter().map(option) }</ol>
            </div>
        }
    };
    let answer = |question: &Question| {
        let right = question.options.get(usize::from(question.correct_option));
        html! {
            <div data-testid="handout-answer">
                { render_blocks(page, lang, &question.text) }
                { for right.map(|it| html! { <p><b>{ "\u{2713} " }{ render_inlines(lang, it) }</b></p> }) }
                { render_blocks(page, lang, &question.explanation) }
            </div>
        }
    };
    let heading = |at: usize, step: &LessonStep| format!("{}. {}", at + 1, step.title);

    let step = |(at, step): (usize, &LessonStep)| {
        html! {
            <section>
                <h2 {lang}>{ heading(at, step) }</h2>
                { render_blocks(page, lang, &step.text) }
                <ul>
                    { for step.goals.iter().map(|it| html! { <li>{ "\u{2610} " }{ render_inlines(lang, it) }</li> }) }
                </ul>
                { for step.prediction.iter().map(|question| ask(&step.id, 0, question)) }
            </section>
        }
    };
    let solution = |(at, step): (usize, &LessonStep)| {
        let lines = by_hand(&shown_solution(step));
        let is_empty = lines.is_empty() && step.prediction.is_none() && step.after.is_empty();
        html! {
            <div hidden={is_empty}>
                <h3 {lang}>{ heading(at, step) }</h3>
                <pre translate="no" hidden={lines.is_empty()}>{ lines.join("\n") }</pre>
                { for step.prediction.iter().map(answer) }
                { render_blocks(page, lang, &step.after) }
            </div>
        }
    };
    html! {
        <div key={lesson.id.clone()}>
            <h1 {lang}>{ format!("etcd-lab: {}", lesson.title) }</h1>
            <p {lang}>{ &lesson.summary }</p>
            { for lesson.steps.iter().enumerate().map(step) }
            <section hidden={lesson.quiz.is_empty()}>
                <h2>{ say("Questions") }</h2>
                { for lesson.quiz.iter().enumerate().map(|(at, question)| ask("quiz", at, question)) }
            </section>
            <section class="solutions">
                <h2>{ say("Solutions") }</h2>
                { for lesson.steps.iter().enumerate().map(solution) }
                <h3 hidden={lesson.quiz.is_empty()}>{ say("Quiz answers") }</h3>
                { for lesson.quiz.iter().map(answer) }
                <h3 hidden={lesson.debrief.is_empty()}>{ say("Summary") }</h3>
                { render_blocks(page, lang, &lesson.debrief) }
            </section>
        </div>
    }
}

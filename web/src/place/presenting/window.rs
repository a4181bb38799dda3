//! The presenter window: the current step's notes and solution, the next step, and a Next button.
//!
//! It is an empty pop-up into which the main window renders through a portal. It therefore has no
//! script and no cluster of its own, and always shows the main window's state.

use super::{NextAction, advance_presentation, next_presenter_action};
use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::LessonState;
use crate::activity::lesson::slides::Slide;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::view::format_step_position;
use crate::activity::lesson::view::prose::{render_blocks, render_inlines};
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::activity::workbench::page::PageEvent;
use crate::browser::language;
use crate::browser::language::{fill, say};
use crate::browser::storage::Stores;
use crate::session::replay::ReplayEvent;
use crate::widgets::button::button;
use crate::widgets::player::Command;
use crate::widgets::{ByIdentity, keep, use_watch};
use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::window;
use js_sys::{Function, Reflect};
use lesson_data::library::Category;
use lesson_data::{Lesson, Question};
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, Window};
use yew::prelude::*;

const WINDOW_NAME: &str = "etcd-lab-presenter";
/// In `sessionStorage`: the timer with which the window will close itself.
const CLOSE_TIMER_KEY: &str = "etcd-lab.presenter-timer";
const RELOAD_MS_MAX: i32 = 15_000;
const WINDOW_FEATURES: &str = "popup,width=960,height=680";

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) page: ActivityHandle,
    /// Without a lesson, it is empty.
    pub(crate) learning: Rc<LessonState>,
    pub(crate) window: Option<ByIdentity<Window>>,
    pub(crate) next: NextAction,
}

pub(crate) fn render_open_button(page: &ActivityHandle) -> Html {
    button("presenter-button", say("Presenter window"))
        .title(say("Show notes, the solution and the next step in a second window"))
        .on_click(page.on_click(open_window))
}

fn open_window(page: &ActivityHandle) {
    let existing = page.state().page.presenter_window.clone();
    if let Some(window) = existing.filter(|window| window.closed() == Ok(false)) {
        return drop(window.focus());
    }
    let blocked = fill(
        "The browser blocked the presenter window. Allow pop-ups for this page and try again.",
        &[],
    );
    let notice = page.state().page.notices.iter().position(|notice| *notice == blocked);
    notice.into_iter().for_each(|at| page.send(PageEvent::Dismiss(at)));
    match create_window() {
        Some(window) => page.send(PageEvent::PresenterWindow(Some(ByIdentity(Rc::new(window))))),
        None => page.send(PageEvent::Notice(blocked)),
    }
}

/// Takes over the window that the page had before a reload. That needs no click, as it is still open.
pub(crate) fn reattach_window(page: &ActivityHandle) {
    if Stores::of_browser().tab.read(CLOSE_TIMER_KEY).is_some() {
        open_window(page);
    }
}

/// Makes the window close itself, unless a reloaded page takes it over in time.
fn close_later(window: &Window) -> Option<()> {
    // A function of this page would not run once the page is gone.
    let close: Function = Reflect::get(window, &"close".into()).ok()?.unchecked_into();
    let close: Function = close.bind0(window).unchecked_into();
    let timer = window.set_timeout_with_callback_and_timeout_and_arguments_0(&close, RELOAD_MS_MAX);
    Stores::of_browser().tab.write(CLOSE_TIMER_KEY, &timer.ok()?.to_string());
    Some(())
}

/// Opens the pop-up and gives it the page's style sheets.
fn create_window() -> Option<Window> {
    let main = window();
    let window =
        main.open_with_url_and_target_and_features("", WINDOW_NAME, WINDOW_FEATURES).ok()??;
    let document = window.document()?;
    let head = document.query_selector("head").ok()??;
    // The window may be the one from before a reload.
    head.set_text_content(None);
    document.body()?.set_text_content(None);
    let tab = Stores::of_browser().tab;
    if let Some(timer) = tab.read(CLOSE_TIMER_KEY).and_then(|text| text.parse().ok()) {
        window.clear_timeout_with_handle(timer);
        tab.remove(CLOSE_TIMER_KEY);
    }
    let mut element = main.document()?.query_selector("head > *").ok()?;
    while let Some(source) = element {
        if source.matches("link[rel=stylesheet]") == Ok(true) {
            // The property, unlike the attribute, is an absolute URL.
            let url = Reflect::get(&source, &"href".into()).ok()?.as_string()?;
            let link = document.create_element("link").ok()?;
            link.set_attribute("rel", "stylesheet").and(link.set_attribute("href", &url)).ok()?;
            head.append_child(&link).ok()?;
        }
        element = source.next_element_sibling();
    }
    document.set_title(&say("Presenter window"));
    document.document_element()?.set_attribute("lang", &language::current_code()).ok()?;
    Some(window)
}

/// Handles the pop-up's buttons and keys, and closes it with the main window.
///
/// Its events come from another JavaScript realm, where `instanceof` fails, so casts are unchecked.
fn listen(page: &ActivityHandle, window: &Window) -> Option<[EventListener; 4]> {
    let clicked = page.clone();
    let pressed = page.clone();
    let closed = page.clone();
    let click = EventListener::new(window, "click", move |event| {
        let target = event.target().map(JsCast::unchecked_into::<Element>);
        match target.and_then(|it| it.get_attribute("data-testid")).as_deref() {
            Some("presenter-next") => advance_presentation(&clicked),
            Some("presenter-replay") => clicked.send(Event::Replay(ReplayEvent::Repeat)),
            _ => {}
        }
    });
    let options = EventListenerOptions::enable_prevent_default();
    let keys = EventListener::new_with_options(window, "keydown", options, move |event| {
        match Command::for_key(&event.unchecked_ref::<KeyboardEvent>().key()) {
            Some(Command::Next) => advance_presentation(&pressed),
            Some(Command::Back) => crate::place::presenting::rewind_presentation(&pressed),
            _ => return,
        }
        event.prevent_default();
    });
    let forget = EventListener::new(window, "pagehide", move |_| {
        closed.send(PageEvent::PresenterWindow(None))
    });
    let window = window.clone();
    let leave = EventListener::new(&gloo::utils::window(), "pagehide", move |_| {
        if close_later(&window).is_none() {
            let _ = window.close();
        }
    });
    Some([click, keys, forget, leave])
}

pub(crate) fn render(page: ActivityHandle, state: &State) -> Html {
    let next = next_presenter_action(&page.state());
    let learning = state.lesson().cloned().unwrap_or_default();
    html! { <PresenterWindow {page} {learning} window={state.page.presenter_window.clone()} {next} /> }
}

#[component]
pub(crate) fn PresenterWindow(props: &Props) -> Html {
    let window = props.window.clone();
    use_watch(window.clone(), props.page.clone(), move |window, page| {
        keep(window.as_ref().and_then(|window| listen(&page, window)))
    });
    let learning = &props.learning;
    let at = learning.reading.unwrap_or(learning.run_to_render().step_index);
    let lesson = learning.lesson.as_ref().filter(|_| learning.category() != Category::Exams);
    let shown = lesson.filter(|_| window.is_some()).map(|lesson| (lesson.id.clone(), at));
    use_watch(shown, props.page.clone(), move |shown, page| {
        if let Some((_, at)) = shown {
            page.send(LessonEvent::SolutionsSeen(Some(*at)));
        }
    });

    let body = window.and_then(|window| window.document()?.body());
    html! {
        <span hidden=true>
            { for body.map(|body| create_portal(render_page(props), body.into())) }
        </span>
    }
}

fn render_page(props: &Props) -> Html {
    let learning = &props.learning;
    let at = learning.reading.unwrap_or(learning.run_to_render().step_index);
    let lesson = learning.lesson.as_ref();
    let effect = say(match props.next {
        NextAction::PlaySolution => "Next: run the solution",
        NextAction::Slide(Slide::Conclusion) => "Next: show the conclusion",
        NextAction::Slide(_) | NextAction::Replay => "Next slide",
        NextAction::Return => "Next: return to the script",
        NextAction::Step => "Next: go to the next step",
        NextAction::Message => "Next: deliver one message",
        NextAction::Conclude | NextAction::Wait | NextAction::Nothing => "Next",
    });
    let message =
        |text: AttrValue| html! { <p key="message" class="presenter-message">{ text }</p> };
    let content = match lesson {
        None => message(say(
            "Open a lesson or a demonstration in the main window to see its notes here.",
        )),
        Some(_) if !learning.allows_help() || learning.category() == Category::Exams => message(
            say("Notes and solutions are hidden in an exam and in an assignment without hints."),
        ),
        Some(lesson) => render_step(&props.page, lesson, at, learning.assigned_item().is_none()),
    };
    let is_lesson = learning.category() == Category::Lessons;
    html! {
        <div
            class="presenter"
            role="main"
            data-testid="presenter"
            data-step={lesson.map(|it| it.steps.get(at).map_or("end".into(), |step| step.id.clone()))}
        >
            <div class="presenter-head">
                <h1 lang={lesson.map(|it| it.language.clone())}>
                    { lesson.map_or("etcd-lab", |it| &it.title).to_string() }
                </h1>
                <span class="hint" data-testid="presenter-place">
                    { lesson.filter(|_| is_lesson).map(|it| format_step_position(it, at)) }
                </span>
                <button data-testid="presenter-replay">{ say("Replay") }</button>
                // A disabled button would lose the keyboard focus while a solution runs.
                <button
                    class="primary"
                    aria-disabled={matches!(props.next, NextAction::Wait | NextAction::Nothing).to_string()}
                    data-testid="presenter-next"
                >
                    { effect }
                </button>
            </div>
            <div class="presenter-body" tabindex="0">{ content }</div>
        </div>
    }
}

/// The answers to assigned questions are marked, so they stay hidden.
fn render_step(page: &ActivityHandle, lesson: &Lesson, at: usize, has_answers: bool) -> Html {
    let lang = &AttrValue::from(lesson.language.clone());
    let answer = |question: &Question| {
        let right = question.options.get(usize::from(question.correct_option));
        html! {
            <div class="presenter-answer">
                { render_blocks(page, lang, &question.text) }
                <p class="right" data-testid="presenter-answer">
                    { "\u{2713} " }
                    { for right.map(|it| render_inlines(lang, it)) }
                </p>
                { render_blocks(page, lang, &question.explanation) }
            </div>
        }
    };
    let Some(step) = lesson.steps.get(at) else {
        return html! {
            <div key="end" class="presenter-columns">
                <section hidden={lesson.quiz.is_empty() || !has_answers}>
                    <h2>{ say("Quiz answers") }</h2>
                    { for lesson.quiz.iter().filter(|_| has_answers).map(answer) }
                </section>
                <section>
                    <h2>{ say("Summary") }</h2>
                    { render_blocks(page, lang, &lesson.debrief) }
                </section>
            </div>
        };
    };
    let notes = [&step.text, &step.notes, &step.after];
    let upcoming = match lesson.steps.get(at + 1) {
        Some(next) => html! {
            <div>
                <h3 {lang}>{ &next.title }</h3>
                { render_blocks(page, lang, &next.text) }
            </div>
        },
        None => html! {
            <div><h3>{ say(if lesson.quiz.is_empty() { "Summary" } else { "Quiz" }) }</h3></div>
        },
    };
    html! {
        <div key={format!("{}/{}", lesson.id, step.id)} class="presenter-columns">
            <div>
                <section>
                    <h2>{ say("Current step") }</h2>
                    <h3 {lang} data-testid="presenter-title">{ &step.title }</h3>
                    <div class="presenter-notes" data-testid="presenter-notes">
                        { for notes.map(|it| render_blocks(page, lang, it)) }
                    </div>
                </section>
                <section hidden={step.prediction.is_none() || !has_answers}>
                    <h2>{ say("Prediction") }</h2>
                    { for step.prediction.iter().filter(|_| has_answers).map(answer) }
                </section>
            </div>
            <div>
                <section class="model-solution">
                    <h2>{ say("Solution") }</h2>
                    <pre translate="no" data-testid="presenter-solution">
                        { crate::activity::lesson::timed::shown_solution(step).join("\n") }
                    </pre>
                </section>
                <section class="upcoming" data-testid="presenter-upcoming">
                    <h2>{ say("Next step") }</h2>
                    { upcoming }
                </section>
            </div>
        </div>
    }
}

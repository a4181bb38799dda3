//! The foot of a slide: the lesson and the place in it, and the controls that the pointer shows.

use super::window::render_open_button;
use super::{NextAction, advance_presentation, next_presenter_action, set_presenting};
use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::view::format_step_position;
use crate::activity::screen::Page;
use crate::activity::slide::Parts;
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::browser::dom::element_by_selector;
use crate::browser::language::say;
use crate::widgets::button::button;
use crate::widgets::keep;
use gloo::events::EventListener;
use gloo::timers::callback::Interval;
use gloo::utils::document_element;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

/// The controls fade this long after the pointer has last moved.
const CONTROLS_MS: u32 = 3_000;
/// They stay while one of them is in use.
const IN_USE: &str = ":is(button, summary, a, select):focus-visible, .menu[open]";

pub(crate) fn render_present_bar(page: &ActivityHandle, state: &State) -> Html {
    if !state.page.is_presenting {
        return html! { <div class="present-bar" hidden=true /> };
    }
    let learning = state.lesson();
    let lesson = learning.and_then(|it| it.lesson.as_ref());
    let place = learning.zip(lesson).map(|(learning, lesson)| {
        let at = learning.reading.unwrap_or(learning.run_to_render().step_index);
        let is_summary = at >= lesson.steps.len() && learning.run.is_revealed;
        if is_summary { say("Summary") } else { format_step_position(lesson, at).into() }
    });
    let has_board = state.main_page() == Page::Board;
    let has_panes = state.main_page() == Page::Panes && !state.page.library.is_open();
    let resume = |page: &ActivityHandle| page.send(LessonEvent::ReturnToScript);
    let is_slide = state.slide().is_some();
    let has_left_script = is_slide
        && learning.is_some_and(|it| it.has_left_script(state) && it.assigned_item().is_none());
    html! {
        <section
            class={classes!("present-bar", is_slide.then_some("on-slide"))}
            aria-label={say("Presentation")}
            data-testid="present-bar"
        >
            <Listener page={page.clone()} />
            <p lang={lesson.map(|it| it.language.clone())}>{ lesson.map(|it| it.title.clone()) }</p>
            <div class="slide-controls">
                if has_left_script {
                    <span role="status" data-testid="lesson-off-script">
                        { button("lesson-script", say("Return to the script"))
                            .on_click(page.on_click(resume)) }
                    </span>
                }
                if is_slide && (has_board || state.session.is_explaining()) {
                    { button("present-exit", say("Exit"))
                        .on_click(page.on_click(|it| set_presenting(it, false))) }
                } else if is_slide {
                    { render_open_button(page) }
                }
                if has_panes {
                    { button("present-next", say("Next")).class("primary present-next")
                        .title(say("Next (\u{2192})"))
                        .disabled(next_presenter_action(state) == NextAction::Wait)
                        .on_click(page.on_click(advance_presentation)) }
                }
            </div>
            // The picture has gone back in time.
            <span class="chip accent" hidden={!state.session.diagram.replays.is_playing()}>{ say("Replay") }</span>
            <span>{ place }</span>
        </section>
    }
}

#[derive(Properties, PartialEq)]
struct Props {
    page: ActivityHandle,
}

/// Shows the controls for the pointer and for Tab, and the terminal for typing.
#[component]
fn Listener(props: &Props) -> Html {
    let page = props.page.clone();
    use_effect_with((), move |()| keep(listen(page)));
    Html::default()
}

fn listen(page: ActivityHandle) -> Option<[EventListener; 5]> {
    let root = document_element();
    let timer = Rc::new(Cell::new(None::<Interval>));
    let reveal_on = |name: &'static str, is_wanted: fn(&web_sys::Event) -> bool| {
        let own = root.clone();
        let timer = Rc::clone(&timer);
        EventListener::new(&root, name, move |event| {
            if is_wanted(event) {
                let own = own.clone();
                let _ = own.set_attribute("data-pointing", "");
                timer.set(Some(Interval::new(CONTROLS_MS, move || {
                    if element_by_selector(IN_USE).is_none() {
                        _ = own.remove_attribute("data-pointing");
                    }
                })));
            }
        })
    };
    let _ = root.remove_attribute("data-pointing");

    let typing = EventListener::new(&root, "input", move |event| {
        let target = event.target().and_then(|it| it.dyn_into::<Element>().ok());
        let is_console =
            target.is_some_and(|it| it.closest(".console").is_ok_and(|it| it.is_some()));
        if is_console && !Parts::of(&page.state()).has_terminal {
            page.send(Event::Show(Pane::Console));
        }
    });
    Some([
        reveal_on("pointermove", |_| true),
        reveal_on("pointerdown", |_| true),
        reveal_on("focusin", |_| element_by_selector(IN_USE).is_some()),
        reveal_on("keydown", |event| {
            event.dyn_ref::<KeyboardEvent>().is_some_and(|it| it.key() == "Tab")
        }),
        typing,
    ])
}

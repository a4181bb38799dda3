//! The foot of a slide: the part and the place in it, and the controls that the pointer shows.

use super::window::render_open_button;
use super::{Remote, return_to_slide, set_presenting};
use crate::activity::handle::ActivityHandle;
use crate::activity::screen::Page;
use crate::activity::slides::Slides;
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::dom::{closest, element_by_selector, field_value};
use crate::browser::fetch::call_boot;
use crate::browser::language::{fill, say};
use crate::widgets::button::button;
use crate::widgets::keep;
use gloo::events::EventListener;
use gloo::timers::callback::Interval;
use gloo::utils::{document, document_element};
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use yew::prelude::*;

/// The controls fade this long after the pointer has last moved.
const CONTROLS_MS: u32 = 3_000;
/// They stay while one of them is in use.
const IN_USE: &str = ":is(button, summary, a, select):focus-visible, .menu[open]";

/// The place in the part, such as `4 of 12`. A class also has the part's number.
pub(crate) fn format_position(slides: &Slides) -> String {
    let count = slides.part().map_or(0, |it| it.slides.len());
    let parts = slides.deck.as_ref().map_or(0, |it| it.parts.len());
    match slides.index() {
        None => String::new(),
        Some(at) if parts == 1 => fill("{0} of {1}", &[&(at + 1), &count]),
        Some(at) => fill(
            "Part {0}/{1}: {2} of {3}",
            &[&(slides.place().part + 1), &parts, &(at + 1), &count],
        ),
    }
}

pub(crate) fn render_present_bar(page: &ActivityHandle, state: &State) -> Html {
    if !state.page.is_presenting {
        return html! { <div class="present-bar" hidden=true /> };
    }
    let slides = state.slides();
    let lesson = state.lesson().and_then(|it| it.lesson.as_ref());
    let title = slides.map(|it| it.part_title()).or(lesson.map(|it| it.title.clone()));
    let has_panes = state.main_page() == Page::Panes && !state.page.library.is_open();
    let is_slide = state.slide().is_some();
    let is_waiting =
        state.session.seeking.is_some() || slides.is_some_and(|it| !it.has_arrived(state));
    let has_exit = is_slide && (slides.is_some() || !has_panes || state.session.is_explaining());
    let turn = |testid, label, title, remote: Remote| {
        (button(testid, label).title(title), page.on_click(move |it| remote.perform(it)))
    };
    let back = turn("present-back", say("Back"), say("Back (\u{2190})"), Remote::Back);
    let next = turn("present-next", say("Next"), say("Next (\u{2192})"), Remote::Next);

    html! {
        <section
            class={classes!("present-bar", is_slide.then_some("on-slide"))}
            aria-label={say("Presentation")}
            data-testid="present-bar"
            data-place={slides.map(|it| it.place().to_string())}
            data-step={slides.and_then(|it| it.step()).map(|it| it.id.clone())}
        >
            <Listener page={page.clone()} />
            <div
                class="blank-screen"
                hidden={!state.page.is_blank}
                data-testid="present-blank"
                onclick={page.callback(PageEvent::Blank(false))}
            />
            <p>{ title }</p>
            if slides.is_some_and(|it| it.is_aside(state)) {
                <span class="slide-return" role="status" data-testid="lesson-off-script">
                    { button("lesson-script", say("Return to the slide")).on_click(page.on_click(return_to_slide)) }
                </span>
            }
            <div class="slide-controls">
                if slides.is_some() {
                    { button(
                        "present-overview",
                        say("Overview")).on_click(page.callback(PageEvent::Open(Dialog::Overview)),
                    ) }
                }
                if is_slide && !state.has_small_screen() {
                    { render_open_button(page) }
                }
                { button("present-full-screen", say("Full screen"))
                    .hidden(!document().fullscreen_enabled() || state.has_small_screen())
                    .on_click(|_| toggle_full_screen()) }
                if has_exit {
                    { button("present-exit", say("Exit")).on_click(page.on_click(|it| set_presenting(it, false))) }
                }
                if has_panes {
                    { back.0.hidden(slides.is_none()).on_click(back.1) }
                    { next.0.class("primary present-next").disabled(is_waiting).on_click(next.1) }
                }
            </div>
            // The picture has gone back in time.
            <span class="chip accent" hidden={!state.session.diagram.replays.is_playing()}>{ say("Replay") }</span>
            <span data-testid="present-place">{ slides.map(|it| format_position(it)) }</span>
        </section>
    }
}

fn toggle_full_screen() {
    match document().fullscreen_element() {
        Some(_) => document().exit_fullscreen(),
        None => _ = document_element().request_fullscreen(),
    }
    // Space would press the button again.
    crate::browser::dom::focus_diagram(None);
}

#[derive(Properties, PartialEq)]
struct Props {
    page: ActivityHandle,
}

/// Shows the controls for the pointer and for Tab, and the terminal for typing. Keeps the screen awake.
#[component]
fn Listener(props: &Props) -> Html {
    let page = props.page.clone();
    use_effect_with((), move |()| keep(listen(page)));
    use_effect_with((), |()| {
        call_boot("setPresenting", &true.into(), drop);
        || call_boot("setPresenting", &false.into(), drop)
    });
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
        let is_typed = closest(event, ".console").is_some() && !field_value(event).is_empty();
        if is_typed && page.state().page.pane != Pane::Console {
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

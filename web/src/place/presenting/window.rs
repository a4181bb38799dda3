//! The presenter window: the notes of the shown slide, the next slide, and a clock.
//!
//! It is an empty pop-up into which the main window renders through a portal. It therefore has no
//! script and no cluster of its own, and always shows the main window's state.

use super::Remote;
use super::bar::format_position;
use super::slide::answer_letter;
use crate::activity::guide::player::shown_solution;
use crate::activity::handle::{ActivityHandle, use_ticks};
use crate::activity::lesson::view::prose::{render_blocks, render_inlines};
use crate::activity::slides::Slides;
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::activity::workbench::page::PageEvent;
use crate::browser::language::{self, fill, say};
use crate::browser::now_ms;
use crate::browser::storage::Stores;
use crate::session::replay::ReplayEvent;
use crate::widgets::button::button;
use crate::widgets::text::render_code_spans;
use crate::widgets::{ByIdentity, keep, use_watch};
use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::window;
use js_sys::{Function, Reflect};
use lesson_data::Block;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, Window};
use yew::prelude::*;

const WINDOW_NAME: &str = "etcd-lab-presenter";
/// In `sessionStorage`: the timer with which the window will close itself.
const CLOSE_TIMER_KEY: &str = "etcd-lab.presenter-timer";
const RELOAD_MS_MAX: i32 = 15_000;
const WINDOW_FEATURES: &str = "popup,width=960,height=680";

pub(crate) fn render_open_button(page: &ActivityHandle) -> Html {
    button("presenter-button", say("Presenter window"))
        .title(say("Show your notes, the next slide and a clock in a second window"))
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
            Some("presenter-next") => Remote::Next.perform(&clicked),
            Some("presenter-back") => Remote::Back.perform(&clicked),
            Some("presenter-replay") => clicked.send(Event::Replay(ReplayEvent::Repeat)),
            _ => {}
        }
    });
    let options = EventListenerOptions::enable_prevent_default();
    let keys = EventListener::new_with_options(window, "keydown", options, move |event| {
        if let Some(remote) = Remote::for_key(&event.unchecked_ref::<KeyboardEvent>().key()) {
            event.prevent_default();
            remote.perform(&pressed);
        }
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

#[derive(Properties, PartialEq)]
struct Props {
    page: ActivityHandle,
    slides: Option<ByIdentity<Slides>>,
    window: Option<ByIdentity<Window>>,
}

pub(crate) fn render(page: ActivityHandle, state: &State) -> Html {
    let slides = state.slides().cloned().map(ByIdentity);
    html! { <PresenterWindow {page} {slides} window={state.page.presenter_window.clone()} /> }
}

#[component]
fn PresenterWindow(props: &Props) -> Html {
    let window = props.window.clone();
    use_watch(window.clone(), props.page.clone(), move |window, page| {
        keep(window.as_ref().and_then(|window| listen(&page, window)))
    });
    let body = window.and_then(|window| window.document()?.body());
    html! {
        <span hidden=true>
            { for body.map(|body| create_portal(render_page(props), body.into())) }
        </span>
    }
}

#[derive(Properties, PartialEq)]
struct ClockProps {
    page: ActivityHandle,
    /// The index of the shown part, and its planned minutes.
    part: Option<(usize, u8)>,
}

/// The time of day, and how long the part has been shown.
#[component]
fn Clock(ClockProps { page, part }: &ClockProps) -> Html {
    use_ticks(page, true);
    let since_ms = use_memo(*part, |_| now_ms());
    let minutes = now_ms().saturating_sub(*since_ms) / 60_000;
    let planned = part.map(|it| it.1).filter(|it| *it > 0);
    let now = js_sys::Date::new_0();
    html! {
        <span class="presenter-clock" data-testid="presenter-clock">
            <b>{ format!("{}:{:02}", now.get_hours(), now.get_minutes()) }</b>
            <span class={if planned.is_some_and(|it| minutes > it.into()) { "bad" } else { "hint" }}>
                { planned.map(|it| fill("{0} of {1} min", &[&minutes, &it])) }
            </span>
        </span>
    }
}

fn render_page(Props { page, slides, .. }: &Props) -> Html {
    let slides = slides.as_deref();
    let part = slides.and_then(|it| Some((it.place().part, it.part()?.minutes)));
    html! {
        <div
            class="presenter"
            role="main"
            data-testid="presenter"
            data-step={slides.and_then(Slides::step).map(|it| it.id.clone())}
        >
            <div class="presenter-head">
                <h1>{ slides.map_or("etcd-lab".into(), Slides::part_title) }</h1>
                <span class="hint" data-testid="presenter-place">{ slides.map(format_position) }</span>
                <Clock page={page.clone()} {part} />
                <button hidden={slides.is_some()} data-testid="presenter-replay">{ say("Replay") }</button>
                <button data-testid="presenter-back">{ say("Back") }</button>
                <button class="primary" data-testid="presenter-next">{ say("Next") }</button>
            </div>
            <div class="presenter-body" tabindex="0">
                if let Some(slides) = slides {
                    <div class="presenter-columns">{ render_notes(page, slides) }{ render_upcoming(slides) }</div>
                } else {
                    <p class="presenter-message">
                        { say("Open a lesson or a demonstration in the main window to see its notes here.") }
                    </p>
                }
            </div>
        </div>
    }
}

fn render_notes(page: &ActivityHandle, slides: &Slides) -> Html {
    let Some((part, step)) = slides.part().zip(slides.step()) else { return html! { <div /> } };
    let lang = &AttrValue::from(part.script.language.clone());
    let section = |title: AttrValue, blocks: &[Block]| {
        html! { <section hidden={blocks.is_empty()}><h2>{ title }</h2>{ render_blocks(page, lang, blocks) }</section> }
    };
    let answer = step.prediction.as_ref().and_then(|question| {
        let at = usize::from(question.correct_option);
        Some(html! {
            <section class="presenter-answer">
                <h2>{ say("Answer") }</h2>
                <p class="right" data-testid="presenter-answer">
                    { format!("{}: ", answer_letter(at)) }{ render_inlines(lang, question.options.get(at)?) }
                </p>
                { render_blocks(page, lang, &question.explanation) }
            </section>
        })
    });
    html! {
        <div>
            <h3 {lang} data-testid="presenter-title">{ render_code_spans(&step.label()) }</h3>
            <div class="presenter-notes" data-testid="presenter-notes">
                { section(say("Speaker notes"), &step.notes) }
                { answer }
                { section(say("Text"), &step.text) }
                { section(say("Explanation"), &step.after) }
            </div>
        </div>
    }
}

fn render_upcoming(slides: &Slides) -> Html {
    let deck = slides.deck.clone().unwrap_or_default();
    let next = deck.neighbour(slides.place(), 1).and_then(|place| {
        let part = &deck.parts[place.part];
        Some((part.index_of(place).map(|at| &part.slides[at]), part.script.steps.get(place.step)?))
    });
    let preview = next.map(|(slide, step)| {
        let lines = slide.iter().flat_map(|it| &it.output).flat_map(|it| &it.lines);
        let output = Vec::from_iter(
            lines.map(|it| format!("{}{}", it.prompt.as_deref().unwrap_or(""), it.text)),
        );
        let question = step.prediction.iter().filter(|_| slide.is_none_or(|it| it.has_question));
        let options =
            question.flat_map(|it| &it.options).map(|it| lesson_data::Inline::plain_text(it));
        html! {
            <div class="presenter-slide">
                <h3>{ render_code_spans(&slide.map_or(step.label(), |it| it.label(step))) }</h3>
                <p>{ slide.map(|it| it.plain_text(step)) }</p>
                <pre translate="no" hidden={output.is_empty()}>{ output.join("\n") }</pre>
                <ol type="A">{ for options.map(|it| html! { <li>{ it }</li> }) }</ol>
                <p class="hint">{ slide.map(|it| say(it.kind())) }</p>
            </div>
        }
    });
    let solution = slides.step().map(|it| shown_solution(it)).unwrap_or_default();
    html! {
        <div>
            <section class="upcoming" data-testid="presenter-upcoming">
                <h2>{ say("Next slide") }</h2>
                { preview.unwrap_or_else(|| html! { <p>{ say("This is the last slide.") }</p> }) }
            </section>
            <section class="model-solution" hidden={solution.is_empty()}>
                <h2>{ say("This step runs") }</h2>
                <pre translate="no" data-testid="presenter-solution">{ solution.join("\n") }</pre>
            </section>
        </div>
    }
}

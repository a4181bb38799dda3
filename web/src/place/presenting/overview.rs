//! The overview of a presentation, from which to jump to any slide.

use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::view::print_page;
use crate::activity::slides::Slides;
use crate::activity::slides::deck::Part;
use crate::activity::slides::update::SlidesEvent;
use crate::activity::state::State;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::dom::focus_diagram;
use crate::browser::language::{fill, say};
use crate::place::demonstration::{Opening, open_editor};
use crate::session::params::SlidePlace;
use crate::widgets::button::button;
use crate::widgets::modal::Modal;
use crate::widgets::text::render_code_spans;
use yew::prelude::*;

pub(super) fn render_overview(page: &ActivityHandle, state: &State, slides: &Slides) -> Html {
    let Some(deck) = slides.deck.as_ref().filter(|_| state.page.dialog == Dialog::Overview) else {
        return Html::default();
    };
    let part = |(at, part): (usize, &Part)| {
        html! {
            <li>
                <h3 hidden={deck.parts.len() == 1}>
                    <span>{ format!("{}. {}", at + 1, part.title()) }</span>
                    <span class="hint" hidden={part.minutes == 0}>{ fill("{0} min", &[&part.minutes]) }</span>
                </h3>
                <ol>{ render_rows(page, slides.place(), at, part) }</ol>
            </li>
        }
    };
    let copy = Opening::of(&slides.link.source);
    let edit = say(if matches!(copy, Opening::Stored(_)) { "Edit" } else { "Copy and edit" });
    let title = if deck.title.is_empty() { say("Overview") } else { deck.title.clone().into() };
    html! {
        <Modal class="overview" on_close={page.close_dialog_callback()} open=true {title}>
            <div class="verbs">
                { button("overview-slides", say("Print slides"))
                    .on_click(page.callback(PageEvent::Open(Dialog::Slides { ends_presentation: false }))) }
                { button("overview-handout", say("Print handout")).on_click(page.on_click(|page| {
                    page.send(PageEvent::Open(Dialog::None));
                    gloo::timers::callback::Timeout::new(0, print_page).forget();
                })) }
                { button("overview-edit", edit)
                    .on_click(page.on_click(move |page| open_editor(page, copy.clone()))) }
            </div>
            <p class="hint">
                { say("\u{2192} or Space: next. \u{2190}: back. b: blank screen. /: type a command. Esc: exit.") }
            </p>
            <ol class="overview-parts" data-testid="overview">{ for deck.parts.iter().enumerate().map(part) }</ol>
        </Modal>
    }
}

/// A part that has not been played yet lists its steps.
fn render_rows(page: &ActivityHandle, shown: SlidePlace, at: usize, part: &Part) -> Html {
    let steps = &part.script.steps;
    let rows: Vec<_> = match &part.slides[..] {
        [] => steps
            .iter()
            .enumerate()
            .map(|(step, it)| (SlidePlace { part: at, step, slide: 0 }, it.label(), ""))
            .collect(),
        slides => {
            slides.iter().map(|it| (it.place(at), it.label(&steps[it.step]), it.kind())).collect()
        }
    };
    let row = |(place, label, kind): (SlidePlace, String, &'static str)| {
        let content = html! {
            <>
                <span>
                { render_code_spans(&label) }
                </span>
                <span class="hint">
                { (!kind.is_empty()).then(|| say(kind)) }
                </span>
            </>
        };
        let jump = page.on_click(move |page| {
            page.send(PageEvent::Open(Dialog::None));
            page.send(SlidesEvent::GoTo(place));
            gloo::timers::callback::Timeout::new(0, || focus_diagram(None)).forget();
        });
        let is_shown = place == shown;
        html! {
            <li>
                { button("overview-slide", content).class("borderless").with("aria-current", is_shown.then_some("step"))
                    .with("autofocus", is_shown.then_some("")).on_click(jump) }
            </li>
        }
    };
    rows.into_iter().map(row).collect()
}

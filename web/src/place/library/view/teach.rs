//! The section Demonstrations: the teacher's own, and the site's.

use super::{Listing, render_head};
use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::localised_card_text;
use crate::activity::link::Link;
use crate::activity::workbench::page::PageEvent;
use crate::browser::dom::focus_diagram;
use crate::browser::language::{fill, say};
use crate::place::demonstration::{make_demonstration, render_drafts};
use crate::place::presenting::set_presenting;
use crate::widgets::button::button;
use crate::widgets::icons::{Icon, render_labelled};
use crate::widgets::text::render_code_spans;
use board::whiteboard::Classic;
use lesson_data::LessonCard;
use lesson_data::library::is_demonstration;
use yew::prelude::*;

impl Listing<'_> {
    pub(super) fn render_demonstrations(&self) -> Html {
        // An author's own site may have no demonstrations. Any lesson can be presented, too.
        let has_any = self.index.lessons.iter().any(is_demonstration);
        let cards = self.index.lessons.iter().filter(|it| !has_any || is_demonstration(it));
        let make = say("Make a demonstration");
        html! {
            <div key="demonstrations">
                { render_head(
                    say("Demonstrations"),
                    say("Present one as slides. Let the class vote on a question, then press \u{2192} for \
                         each next slide."),
                    button("demonstration-make", make).class("primary")
                        .on_click(self.page.on_click(make_demonstration)),
                ) }
                { render_drafts(self.page) }
                <ul class="cards of-demonstrations">{ for cards.map(|it| self.render_demonstration(it)) }</ul>
                <div class="library-subhead"><h2>{ say("Classic Raft demonstrations") }</h2></div>
                <ul class="cards of-demonstrations">{ for Classic::ALL.map(|it| self.render_classic(it)) }</ul>
                <ul class="paths">{ crate::place::library::course::render_card() }</ul>
            </div>
        }
    }

    fn render_demonstration(&self, card: &LessonCard) -> Html {
        let text = localised_card_text(card, &self.language).cloned().unwrap_or_default();
        let about = html! {
            <>
                <h3 lang={text.language.clone()}>{ text.title }</h3>
                <p class="card-summary" lang={text.language}>{ render_code_spans(&text.summary) }</p>
                <p class="card-facts">{ fill("{0} min", &[&card.minutes]) }</p>
            </>
        };
        let testid = format!("lesson-{}", card.id);
        self.render_presentable(
            card.id.clone(),
            about,
            (say("Steps and notes"), testid),
            Link::lesson,
        )
    }

    fn render_classic(&self, classic: Classic) -> Html {
        let about = html! { <h3>{ say(classic.describe()[0]) }</h3> };
        self.render_presentable(classic.id(), about, (say("Open"), classic.id()), Link::Puzzle)
    }

    /// A card with Present, and a button with this label and test id that only opens it.
    fn render_presentable(
        &self,
        id: String,
        about: Html,
        (label, testid): (AttrValue, String),
        link: fn(String) -> Link,
    ) -> Html {
        let start = |presents: bool| {
            let id = id.clone();
            self.page.on_click(move |page| {
                page.send(link(id.clone()));
                if presents {
                    present(page);
                }
            })
        };
        html! {
            <li key={id.clone()} class="card">
                { about }
                <div class="verbs">
                    { button(format!("present-{id}"), render_labelled(Icon::Play, say("Present")))
                        .on_click(start(true)) }
                    { button(testid, label).class("borderless").on_click(start(false)) }
                </div>
            </li>
        }
    }
}

/// A lesson that is still loading begins its presentation itself, as with `?present`.
fn present(page: &ActivityHandle) {
    if page.state().lesson().is_some_and(|it| it.lesson.is_none()) {
        page.send(PageEvent::Present(true));
        focus_diagram(None);
    } else {
        set_presenting(page, true);
    }
}

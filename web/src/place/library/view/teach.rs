//! The section Demonstrations: the teacher's own, and the site's.

use super::{Listing, render_head};
use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::localised_card_text;
use crate::activity::link::Link;
use crate::activity::workbench::page::PageEvent;
use crate::browser::dom::element_by_testid;
use crate::browser::fetch::when_settled;
use crate::browser::files::take_chosen_files;
use crate::browser::language::{fill, say};
use crate::browser::storage::Stores;
use crate::place::demonstration::{Opening, drafts, make_demonstration, open_editor};
use crate::place::presenting::set_presenting;
use crate::session::links::draft_link;
use crate::session::params::Source;
use crate::widgets::button::button;
use crate::widgets::capture;
use crate::widgets::icons::{Icon, render_labelled};
use crate::widgets::text::render_code_spans;
use lesson_data::LessonCard;
use lesson_data::library::is_demonstration;
use lesson_data::presentation::{Kind, Presentation, STORIES};
use session_format::demonstration::{Draft, FILE_BYTES_MAX};
use yew::prelude::*;

/// Something that can be presented and copied.
struct Card {
    /// What its test ids end with.
    id: String,
    source: Source,
    language: String,
    title: String,
    summary: String,
    minutes: u32,
    /// The test id and the label of the button that opens it for a reader, and its link.
    reading: Option<(String, AttrValue, Link)>,
}

impl Listing<'_> {
    pub(super) fn render_demonstrations(&self) -> Html {
        // An author's own site may have no demonstrations. Any lesson can be presented, too.
        let has_any = self.index.lessons.iter().any(is_demonstration);
        let lessons = self.index.lessons.iter().filter(|it| !has_any || is_demonstration(it));
        let of_kind = |kind| {
            let all = self.library.presentations().iter().filter(move |it| it.kind == kind);
            all.filter_map(presentation_card).collect()
        };
        let group = |title: AttrValue, cards: Vec<Card>| {
            html! {
                <div hidden={cards.is_empty()}>
                    <div class="library-subhead"><h2>{ title }</h2></div>
                    <ul class="cards of-demonstrations">
                        { for cards.into_iter().map(|it| render_card(self.page, it)) }
                    </ul>
                </div>
            }
        };
        let buttons = html! {
            <div class="verbs">
                { button("demonstration-import", say("Open a file"))
                    .on_click(|_| element_by_testid("demonstration-zip").iter().for_each(|it| it.click())) }
                <input
                    type="file"
                    accept=".zip"
                    hidden=true
                    data-testid="demonstration-zip"
                    onchange={open_file(self.page)}
                />
                { button("demonstration-make", say("Make a demonstration")).class("always primary")
                    .on_click(self.page.on_click(make_demonstration)) }
            </div>
        };
        html! {
            <div key="demonstrations">
                { render_head(
                    say("Demonstrations"),
                    say("Present one as slides, or copy it and make it your own. \
                         A class with several parts fits into one link."),
                    buttons,
                ) }
                { render_drafts(self.page) }
                { group(say("Whole classes"), of_kind(Kind::Class)) }
                { group(say("A few minutes each"), lessons.map(|it| self.lesson_card(it)).collect()) }
                { group(say("Classic Raft demonstrations"), of_kind(Kind::Classic)) }
                { group(say("Stories"), of_kind(Kind::Story)) }
                <ul class="paths">{ crate::place::library::course::render_card() }</ul>
            </div>
        }
    }

    fn lesson_card(&self, card: &LessonCard) -> Card {
        let text = localised_card_text(card, &self.language).cloned().unwrap_or_default();
        Card {
            id: card.id.clone(),
            source: Source::Lesson(card.id.clone()),
            language: text.language,
            title: text.title,
            summary: text.summary,
            minutes: card.minutes.into(),
            reading: Some((
                format!("lesson-{}", card.id),
                say("Steps and notes"),
                Link::lesson(&card.id),
            )),
        }
    }
}

fn presentation_card(own: &Presentation) -> Option<Card> {
    let (id, source) = match own.kind {
        Kind::Class => (own.id.clone(), Source::Class(own.id.clone())),
        Kind::Story => {
            (own.id.clone(), Source::Story(STORIES.into_iter().find(|it| *it == own.id)?))
        }
        Kind::Classic => {
            (format!("logs-{}", own.id), Source::Classic(own.id.strip_prefix("classic-")?.into()))
        }
    };
    Some(Card {
        reading: (own.kind == Kind::Classic)
            .then(|| (id.clone(), say("Open"), Link::slides(source.clone()))),
        id,
        source,
        language: own.language.clone(),
        title: own.title.clone(),
        summary: own.summary.clone(),
        minutes: own.minutes(),
    })
}

fn render_present_button(page: &ActivityHandle, testid: String, source: Source) -> Html {
    button(testid, render_labelled(Icon::Play, say("Present"))).on_click(page.on_click(
        move |page| {
            page.send(Link::slides(source.clone()));
            set_presenting(page, true);
        },
    ))
}

fn render_card(page: &ActivityHandle, card: Card) -> Html {
    let Card { id, source, language, title, summary, minutes, reading } = card;
    let copy = Opening::of(&source);
    html! {
        <li key={id.clone()} class="card">
            <h3 lang={language.clone()}>{ title }</h3>
            <p class="card-summary" lang={language}>{ render_code_spans(&summary) }</p>
            <p class="card-facts">
                <span>{ fill("{0} min", &[&minutes]) }</span>
                { reading.map(|(testid, label, link)| {
                    button(testid, label).class("link-like").on_click(page.callback(link))
                }) }
            </p>
            <div class="verbs">
                { render_present_button(page, format!("present-{id}"), source) }
                { button(
                    format!("copy-{id}"),
                    say("Copy and edit")).on_click(page.on_click(move |it| open_editor(it, copy.clone())),
                ) }
            </div>
        </li>
    }
}

fn render_drafts(page: &ActivityHandle) -> Html {
    let all = drafts::load_all(&Stores::of_browser());
    let link = draft_link();
    let is_empty = all.is_empty() && link.is_none();
    let row = |(key, draft): (String, Draft)| {
        let source = Source::Draft(key.trim_start_matches(drafts::KEY_PREFIX).into());
        html! {
            <li key={key.clone()}>
                <b>{ drafts::title(&draft) }</b>
                { render_present_button(page, "draft-present".into(), source) }
                { button("demonstration-open", say("Edit"))
                    .on_click(page.on_click(move |it| open_editor(it, Opening::Stored(key.clone())))) }
            </li>
        }
    };
    html! {
        <div class="demonstration-list" hidden={is_empty}>
            <div class="library-subhead"><h2>{ say("Your demonstrations") }</h2></div>
            <ul>{ for all.into_iter().map(row) }</ul>
            <a hidden={link.is_none()} href={link.clone()} data-testid="demonstration-edit">
                { say("Edit this demonstration") }
            </a>
        </div>
    }
}

/// Opens a demonstration that the editor has saved as a file.
fn open_file(page: &ActivityHandle) -> Callback<Event> {
    let page = page.clone();
    Callback::from(move |event| {
        let Some(file) = take_chosen_files(&event).pop() else { return };
        if file.size() > FILE_BYTES_MAX as f64 {
            return page.send(PageEvent::Notice(fill(
                "{0} is larger than {1} MB.",
                &[&file.name(), &(FILE_BYTES_MAX >> 20)],
            )));
        }
        when_settled(
            &file.array_buffer(),
            capture!([page], move |buffer| {
                let bytes =
                    buffer.map(|it| js_sys::Uint8Array::new(&it).to_vec()).unwrap_or_default();
                open_editor(&page, Opening::File(bytes, file.name()));
            }),
        );
    })
}

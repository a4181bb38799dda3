//! The page Lessons: the learner's home, then all paths and tracks with their filters.

use super::{Listing, render_head, render_row};
use crate::browser::language::{fill, say};
use crate::place::library::{choose_lesson, update_library};
use crate::place::work::file::ProgressFile;
use crate::widgets::button::button;
use crate::widgets::text::render_translated;
use lesson_data::library::Path;
use lesson_data::{LessonCard, TrackCard};
use primitives::texts;
use yew::prelude::*;

/// In the order of [`lesson_data::AUDIENCES`].
const AUDIENCE_TITLES: [&str; lesson_data::AUDIENCES.len()] =
    texts(["Beginner", "Developer", "Operator", "CKA", "Classroom"]);

impl Listing<'_> {
    /// One filter for each audience that has lessons.
    fn render_filters(&self, chosen: Option<&str>) -> Html {
        let filter = |audience: Option<&'static str>| {
            let text = audience_title(audience);
            let name = audience.unwrap_or("all");
            let onclick = self
                .page
                .on_click(move |page| update_library(page, |library| library.audience = audience));
            let pressed = (audience == chosen).to_string();
            html! {
                <button
                    key={name}
                    aria-pressed={pressed}
                    data-testid={format!("library-for-{name}")}
                    {onclick}
                >
                    { text }
                </button>
            }
        };
        let audiences = [None].into_iter().chain(lesson_data::AUDIENCES.map(Some));
        let audiences =
            audiences.filter(|it| self.index.lessons.iter().any(|card| suits_audience(card, *it)));
        html! {
            <div class="library-filters" role="group" aria-label={say("Audience")}>{ for audiences.map(filter) }</div>
        }
    }

    pub(super) fn render_lessons(&self, audience: Option<&str>) -> Html {
        let is_shown =
            |path: &&Path| audience.is_none_or(|it| path.audience.iter().any(|of| of == it));
        let paths: Vec<&Path> = self.contents.paths.iter().filter(is_shown).collect();
        // Under a filter, the tracks come in the order of that audience's path.
        let on_path =
            paths.iter().filter(|_| audience.is_some()).flat_map(|it| self.course().lessons_of(it));
        let cards =
            on_path.chain(&self.index.lessons).filter(|card| suits_audience(card, audience));
        let cards: Vec<&LessonCard> = cards.collect();
        let mut tracks: Vec<&TrackCard> = Vec::new();
        for card in &cards {
            if tracks.iter().all(|track| track.id != card.track) {
                tracks.extend(self.index.tracks.iter().find(|track| track.id == card.track));
            }
        }
        let next = self.course().next_among(&cards).map(|card| card.id.as_str());
        html! {
            <div key="lessons">
                { render_head(say("Lessons"), "".into(), html! {
                    <ProgressFile page={self.page.clone()} learner={self.learner} library={self.library} />
                }) }
                { self.render_home() }
                <div class="library-subhead" data-testid="library-head">
                    <h2>{ say("All lessons") }</h2>
                    { self.render_filters(audience) }
                </div>
                <ul class="paths" hidden={paths.is_empty()}>
                    { for paths.iter().map(|path| self.render_path(path)) }
                </ul>
                <div>
                    { for tracks.iter().map(|track| self.render_track(track, audience, next)) }
                </div>
            </div>
        }
    }

    fn render_path(&self, path: &Path) -> Html {
        let progress = &self.learner.progress;
        let cards = self.course().lessons_of(path);
        let done = cards.iter().filter(|card| progress.is_solved(card)).count();
        let next = self.course().next_among(&cards);
        let verb = say(match next {
            None => "Review",
            Some(_) if cards.iter().any(|card| progress.completed_steps(card) > 0) => "Continue",
            Some(_) => "Begin",
        });
        let lesson =
            next.or(cards.first().copied()).map(|card| card.id.clone()).unwrap_or_default();
        let id = path.id.clone();
        let testid = format!("library-path-{}", path.id);
        let onclick =
            self.page.on_click(move |page| choose_lesson(page, lesson.clone(), Some(id.clone())));
        html! {
            <li key={path.id.clone()}>
                <h3 id={testid.clone()}>{ render_translated(&path.titles) }</h3>
                <p>{ render_translated(&path.subtitles) }</p>
                { button(testid.clone(), verb).with("aria-describedby", testid).on_click(onclick) }
                <div class="path-progress">
                    <progress
                        aria-hidden="true"
                        max={cards.len().to_string()}
                        value={done.to_string()}
                    />
                    <span>{ fill("{0} of {1}", &[&done, &cards.len()]) }</span>
                </div>
            </li>
        }
    }

    fn render_track(&self, track: &TrackCard, audience: Option<&str>, next: Option<&str>) -> Html {
        let subtitle = self.contents.subtitles.iter().find(|(id, _)| *id == track.id);
        let subtitle = subtitle.map(|(_, texts)| render_translated(texts)).unwrap_or_default();
        let cards = self.index.lessons.iter();
        let cards = cards.filter(|card| card.track == track.id && suits_audience(card, audience));
        let cards = cards.map(|card| self.render_lesson_card(card, next == Some(&card.id), None));
        render_row("of-track", render_translated(&track.titles), subtitle, cards.collect())
    }
}

fn suits_audience(card: &LessonCard, audience: Option<&str>) -> bool {
    audience.is_none_or(|audience| card.audience.iter().any(|it| it == audience))
}

fn audience_title(audience: Option<&str>) -> AttrValue {
    let at = lesson_data::AUDIENCES.iter().position(|it| Some(*it) == audience);
    at.map_or_else(|| say("All"), |at| say(AUDIENCE_TITLES[at]))
}

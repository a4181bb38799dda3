//! The shown section with the tabs of its place, or the results of the search.

pub(crate) mod cards;
mod faults;
pub(crate) mod home;
mod lessons;
mod lists;

mod scenarios;
mod teach;

use super::{load_translated_documents, search, with_library};
use crate::activity::Activity;
use crate::activity::explanation::LookUp;
use crate::activity::guide::review::render_review_button;
use crate::activity::handle::{ActivityHandle, PageRequest};
use crate::activity::learner::Learner;
use crate::activity::learner::next::Course;
use crate::activity::learner::review::review;
use crate::activity::lesson::localised_card_text;
use crate::activity::link::Link;
use crate::activity::state::State;
use crate::activity::workbench::library;
use crate::activity::workbench::library::Library;
use crate::browser::dom::{closest, element_by_testid, focus};
use crate::browser::language::{self, fill, say, translate};
use crate::browser::site::has_content;
use crate::browser::today;
use crate::place::classroom::view::render_teacher_pages;
use crate::session::section::{Place, Section};
use crate::widgets::button::button;
use crate::widgets::{render_if, use_watch};
use lesson_data::LessonIndex;
use lesson_data::library::{Category, Contents};
use std::rc::Rc;
use yew::prelude::*;

/// The tabs of Practice and Teach, each with its test id and the content that it needs.
const TABS: [(Section, &str, Category); 7] = [
    (Section::Commands, "library-drills", Category::Drills),
    (Section::Troubleshooting, "drill-incidents", Category::Incidents),
    (Section::Exams, "drill-exams", Category::Exams),
    (Section::Puzzles, "drill-puzzles", Category::Puzzles),
    (Section::Demonstrations, "library-demonstrations", Category::Lessons),
    (Section::Assignments, "assign-button", Category::Lessons),
    (Section::Results, "results-button", Category::Lessons),
];

pub(crate) fn render_library(page: &ActivityHandle, state: &State) -> Html {
    let library = &state.page.library;
    let section = library.section.filter(|_| !library.is_searching());
    let label = section.map_or_else(|| say("Search results"), Section::title);

    html! {
        <section
            class="library-pane"
            aria-label={label}
            hidden={!library.is_open()}
            data-testid={library.is_open().then_some("library")}
            tabindex="-1"
            onkeydown={forward_letter}
        >
            <div class="library">
                { render_if(section.is_some_and(|it| it.place() != Place::Lessons), || {
                    render_tabs(page, section)
                }) }
                { render_if(library.is_open(), || html! {
                    <LibraryPage
                        page={page.clone()}
                        {library}
                        learner={&state.page.learner}
                        look_up={state.look_up()}
                        running={render_running(page, state)}
                    />
                }) }
                // They keep what the teacher has entered while other pages are shown.
                { render_teacher_pages(page, state, section) }
            </div>
        </section>
    }
}

fn render_tabs(page: &ActivityHandle, shown: Option<Section>) -> Html {
    let place = shown.map(Section::place);
    let tab = |(section, testid, _): (Section, &'static str, Category)| {
        button(testid, section.title())
            .key(testid)
            .with("aria-current", (Some(section) == shown).then_some("page"))
            .on_click(page.callback(PageRequest::OpenSection(section)))
    };
    let tabs = TABS.into_iter().filter(|it| Some(it.0.place()) == place && has_content(it.2));
    let whiteboard = (place == Some(Place::Teach)).then(|| {
        let onclick = page.callback(Link::Puzzle(crate::session::params::WHITEBOARD.into()));
        button("whiteboard-button", say("Whiteboard")).key("whiteboard").on_click(onclick)
    });
    html! {
        <nav class="library-tabs" aria-label={say(if whiteboard.is_some() { "Teach" } else { "Practice" })}>
            { for tabs.map(tab).chain(whiteboard) }
        </nav>
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) page: ActivityHandle,
    pub(super) library: Rc<Library>,
    learner: Rc<Learner>,
    pub(super) look_up: LookUp,
    /// The ways back to activities that are still running.
    running: Html,
}

/// Everything that the lists and cards are drawn from.
pub(super) struct Listing<'l> {
    page: &'l ActivityHandle,
    learner: &'l Rc<Learner>,
    library: &'l Rc<Library>,
    index: &'l LessonIndex,
    contents: &'l Contents,
    language: String,
}

#[component]
fn LibraryPage(props: &Props) -> Html {
    let Props { page, library, learner, running, .. } = props;
    let section = library.section.filter(|_| !library.is_searching());
    use_watch(section, page.clone(), move |_, page| {
        with_library(&page, |_| {});
        page.send(PageRequest::Load(library::CATALOGUE));
        if section == Some(Section::Demonstrations) {
            page.send(PageRequest::Load(library::PRESENTATIONS));
        }
        element_by_testid("library").iter().for_each(|it| it.set_scroll_top(0));
    });
    use_effect_with(library.section.map(Section::place), |place| {
        place.iter().for_each(|_| focus(element_by_testid("library")));
    });
    let lists_drills = use_state(|| false);
    let code = search::use_search(section.is_none());

    // Without the library's own file, the index alone still lists the lessons and scenes.
    let listing = Course::new(library, learner).map(|Course { index, contents, .. }| Listing {
        page,
        learner,
        library,
        index,
        contents,
        language: language::current_code(),
    });
    let error = match (&library.index, &library.contents, &library.catalogue) {
        (Some(Err(text)), ..) | (_, Some(Err(text)), _) | (.., Some(Err(text))) => {
            Some(fill("This page could not be loaded: {0}. Open it again to retry.", &[text]))
        }
        _ => library.load_error.clone(),
    };
    let watched = (section.is_none() && listing.is_some()).then(language::current_code);
    use_watch(watched, page.clone(), move |language, page| {
        language.iter().for_each(|_| load_translated_documents(&page))
    });

    let lists = match (&listing, section) {
        (listing, None) => search::render_results(code, props, listing.as_ref()),
        (_, Some(Section::Assignments | Section::Results)) => html! { <span hidden=true /> },
        (_, Some(Section::Commands)) => {
            lists::render_commands(props, listing.as_ref(), &lists_drills)
        }
        (None, _) => {
            html! { <p class="hint" hidden={error.is_some()}>{ say("Loading\u{2026}") }</p> }
        }
        (Some(listing), Some(Section::Lessons)) => listing.render_lessons(library.audience),
        (Some(listing), Some(Section::Troubleshooting)) => listing.render_incidents(),
        (Some(listing), Some(Section::Exams)) => listing.render_exams(),
        (Some(listing), Some(Section::Puzzles)) => listing.render_puzzles(),
        (Some(listing), Some(Section::Demonstrations)) => listing.render_demonstrations(),
    };
    html! {
        <div>
            <p class="callout bad" role="alert" hidden={error.is_none()}>{ error.clone() }</p>
            <div>{ running.clone() }</div>
            <div data-testid="catalogue">{ lists }</div>
        </div>
    }
}

/// The way back to a lesson or a drill that is still running: where it is listed, and wherever it is
/// covered.
fn render_running(page: &ActivityHandle, state: &State) -> Html {
    let callout = |activity: Activity| {
        let (title, testid, listed_in) = match &activity {
            Activity::Lesson(it) => {
                let lesson = it.lesson.as_ref()?;
                let title = html! { <b lang={lesson.language.clone()}>{ &lesson.title }</b> };
                (title, "library-resume", it.section())
            }
            Activity::Drill(it) => (
                html! { <b>{ translate(&it.drill.as_ref()?.title) }</b> },
                "drill-resume",
                Section::Commands,
            ),
            _ => return None,
        };
        let is_near =
            activity.has_kind_of(&state.activity) || state.page.library.section == Some(listed_in);
        is_near.then(|| {
            html! {
                <p key={testid} class="callout">
                    <span>{ say("Still running:") }{ " " }{ title }</span>
                    { button(testid, say("Go back to it")).class("link-like")
                        .on_click(page.callback(activity.link())) }
                </p>
            }
        })
    };
    page.running_activities().into_iter().filter_map(callout).collect()
}

/// Letters go to the search field, as they go to the terminal elsewhere.
fn forward_letter(event: KeyboardEvent) {
    let key = event.key();
    let is_letter = key.len() == 1 && key.bytes().all(|byte| byte.is_ascii_alphabetic());
    let is_typing = closest(&event, "input, textarea, select").is_some();
    if is_letter && !is_typing && !event.ctrl_key() && !event.meta_key() && !event.alt_key() {
        focus(element_by_testid("library-search"));
    }
}

/// A section's heading, with its sentence and its own buttons.
pub(crate) fn render_head(title: AttrValue, text: AttrValue, buttons: Html) -> Html {
    html! {
        <div class="library-head">
            <div>
                <h2 data-testid="library-title">{ title }</h2>
                <p hidden={text.is_empty()}>{ text.clone() }</p>
            </div>
            <div>{ buttons }</div>
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct LearnerProps {
    pub(crate) page: ActivityHandle,
    pub(crate) library: Rc<Library>,
    pub(crate) learner: Rc<Learner>,
}

/// A few words about the lesson that the welcome strip leads to.
#[component]
pub(crate) fn NextLesson(LearnerProps { page, library, learner }: &LearnerProps) -> Html {
    // A new learner begins with the first lesson, so the library is not worth its download.
    let is_new = learner.progress.is_empty() && learner.progress.latest_lesson.is_none();
    use_effect_with((is_new, page.clone()), |(is_new, page)| {
        if !is_new {
            with_library(page, |_| {});
        }
    });
    let next = Course::new(library, learner).and_then(Course::next);
    let next = next.and_then(|card| localised_card_text(card, &language::current_code()));
    match (library.cards().first(), next) {
        (Some(first), _) if is_new => fill("The first: {0} minutes", &[&first.minutes]).into(),
        (_, Some(text)) => fill("Next: {0}", &[&text.title]).into(),
        _ => say("All lessons").into(),
    }
}

/// The button on the welcome strip, if a review is due.
pub(crate) fn render_welcome_review(page: &ActivityHandle, state: &State) -> Html {
    let learner = state.page.learner.clone();
    let library = state.page.library.clone();
    html! { <WelcomeReview page={page.clone()} {learner} {library} /> }
}

#[component]
fn WelcomeReview(LearnerProps { page, library, learner }: &LearnerProps) -> Html {
    match review(None, &learner.drills, library.patterns(), today()) {
        Ok(review) => render_review_button(page, &review, "welcome-review"),
        Err(_) => html! { <span hidden=true /> },
    }
}

impl<'l> Listing<'l> {
    fn course(&self) -> Course<'l> {
        Course { index: self.index, contents: self.contents, progress: &self.learner.progress }
    }
}

/// A row of cards with its heading on the left.
pub(super) fn render_row(class: &'static str, title: Html, subtitle: Html, cards: Html) -> Html {
    html! {
        <section class={classes!("library-row", class)}>
            <div><h3>{ title }</h3><p>{ subtitle }</p></div>
            <ul class="cards">{ cards }</ul>
        </section>
    }
}

//! The library: a full-width page that lists and searches the lessons, incidents, exams, drills and
//! scenes.

pub(crate) mod cards;
pub(crate) mod home;
mod lessons;
mod lists;
mod progress_file;
mod scenarios;

use super::next::Course;
use super::{close_library, open_library, update_library, with_library};
use crate::activity::drill::DrillState;
use crate::activity::lesson::{IndexState, LearningState, localised_card_text};
use crate::activity::workbench::library::Library;
use crate::app::controller::Controller;
use crate::app::controller::handle::{ControllerHandle, click_callback};
use crate::app::controller::lesson::begin_lesson;
use crate::app::controller::scenario::with_catalogue;
use crate::browser::dom::element_by_testid;
use crate::browser::language;
use crate::browser::language::{fill, say};
use crate::widgets::icons::{Icon, render_icon_button};
use draw::library::{Category, Contents};
use frame::LessonIndex;
use std::rc::Rc;
use web_sys::HtmlInputElement;
use yew::prelude::*;

const CATEGORIES: [(Category, &str); 6] = [
    (Category::Lessons, "library-lessons"),
    (Category::Puzzles, "library-puzzles"),
    (Category::Incidents, "library-incidents"),
    (Category::Exams, "library-exams"),
    (Category::Drills, "library-drills"),
    (Category::Scenes, "library-scenes"),
];

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) library: Rc<Library>,
    pub(crate) learning: Rc<LearningState>,
    pub(crate) drill: Rc<DrillState>,
}

/// Everything that the lists and cards are drawn from.
struct Listing<'l> {
    controller: &'l ControllerHandle,
    learning: &'l LearningState,
    drill: &'l DrillState,
    index: &'l LessonIndex,
    contents: &'l Contents,
    language: String,
}

#[component]
pub(crate) fn LibraryPage(props: &Props) -> Html {
    let Props { controller, library, learning, drill } = props;
    use_effect_with((), {
        let controller = controller.clone();
        move |()| {
            with_library(&controller, |_| {});
            with_catalogue(&controller, drop);
            focus_by_testid("lesson-title");
        }
    });

    // Without the library's own file, the index alone still lists the lessons and scenes.
    let listing = library.course(learning).map(|Course { index, contents, .. }| Listing {
        controller,
        learning,
        drill,
        index,
        contents,
        language: language::current_code(),
    });
    let error = match (&learning.index, &library.contents, &learning.practice.catalogue) {
        (IndexState::Failed(text), ..) | (_, Some(Err(text)), _) | (.., Some(Err(text))) => {
            Some(fill("The library could not be loaded: {0}. Open it again to retry.", &[text]))
        }
        _ => learning.load_error.clone(),
    };
    let is_searching = !library.query.trim().is_empty();
    use_effect_with((is_searching && listing.is_some()).then(language::current_code), {
        let controller = controller.clone();
        move |language| {
            language
                .iter()
                .for_each(|_| crate::app::library::load_translated_documents(&controller))
        }
    });
    let lists = match (&listing, library.category) {
        (None, _) => {
            html! { <p class="hint" hidden={error.is_some()}>{ say("Loading\u{2026}") }</p> }
        }
        (Some(listing), _) if is_searching => listing.render_search_results(&library.query),
        (Some(listing), Category::Lessons) => listing.render_lessons(library.audience),
        (Some(listing), Category::Drills) => listing.render_drills(),
        (Some(listing), Category::Scenes) => listing.render_scenes(),
        (Some(listing), Category::Incidents) => listing.render_incidents(),
        (Some(listing), Category::Exams) => listing.render_exams(),
        (Some(listing), Category::Puzzles) => listing.render_puzzles(),
    };
    let home = listing.as_ref().filter(|_| library.shows_home).map(Listing::render_home);
    let has_filters = library.category == Category::Lessons && !is_searching;
    let filters =
        listing.filter(|_| has_filters).map(|listing| listing.render_filters(library.audience));
    html! {
        <div
            class="library"
            data-testid="library"
            tabindex="-1"
            onkeydown={shortcut_handler(controller)}
        >
            <h2 class="unseen" tabindex="-1" data-testid="lesson-title">{ say("Library") }</h2>
            <div>{ home }</div>
            <div class="library-head" data-testid="library-head">
                <div class="library-tabs" role="group" aria-label={say("Library")}>
                    { for CATEGORIES.map(|(category, testid)| {
                        render_tab(props, category, testid, is_searching)
                    }) }
                </div>
                <div class="library-filters">{ filters }</div>
                { render_search_field(props) }
                { render_icon_button(
                    Icon::Close,
                    say("Close the library"),
                    "lessons-close",
                    click_callback(controller, close),
                ) }
            </div>
            <p class="callout bad" role="alert" hidden={error.is_none()}>{ error.clone() }</p>
            { render_running_lesson(props) }
            <div data-testid="catalogue">{ lists }</div>
            { progress_file::render_progress_file(controller, learning) }
        </div>
    }
}

fn category_title(category: Category) -> AttrValue {
    say(match category {
        Category::Lessons => "Lessons",
        Category::Drills => "Drills",
        Category::Scenes => "Scenes",
        Category::Incidents => "Incidents",
        Category::Exams => "Exams",
        Category::Puzzles => "Puzzles",
    })
}

fn render_tab(props: &Props, category: Category, testid: &'static str, is_searching: bool) -> Html {
    let pressed = (props.library.category == category && !is_searching).to_string();
    let onclick = click_callback(&props.controller, move |controller| {
        open_library(controller, category, None)
    });
    html! {
        <button key={testid} aria-pressed={pressed} data-testid={testid} {onclick}>
            { category_title(category) }
        </button>
    }
}

fn render_search_field(props: &Props) -> Html {
    let controller = props.controller.clone();
    let oninput = Callback::from(move |event: InputEvent| {
        if let Some(field) = event.target_dyn_into::<HtmlInputElement>() {
            update_library(&controller, |library| library.query = field.value());
        }
    });
    html! {
        <input
            type="search"
            autocapitalize="off"
            spellcheck="false"
            aria-label={say("Search topics, commands or error messages")}
            placeholder={say("Topic, command or error")}
            value={props.controller.state().page.library.query.clone()}
            data-testid="library-search"
            {oninput}
        />
    }
}

/// The way back to a lesson that is still running behind the library.
fn render_running_lesson(props: &Props) -> Html {
    let Some(lesson) = &props.learning.lesson else { return html! { <p hidden=true /> } };
    let id = lesson.id.clone();
    let is_exam = lesson.id.starts_with("exam.");
    let onclick =
        click_callback(&props.controller, move |controller| begin_lesson(controller, id.clone()));
    html! {
        <p class="callout">
            <span>
                { say("Still running:") }
                { " " }
                <b lang={lesson.language.clone()}>{ &lesson.title }</b>
            </span>
            <button class="link-like" data-testid="library-resume" {onclick}>
                { say(if is_exam { "Back to the exam" } else { "Back to the lesson" }) }
            </button>
        </p>
    }
}

/// Letters go to the search field, as they go to the terminal elsewhere. Escape closes the library.
fn shortcut_handler(controller: &ControllerHandle) -> Callback<KeyboardEvent> {
    let controller = Rc::clone(controller);
    Callback::from(move |event: KeyboardEvent| {
        let key = event.key();
        let is_letter = key.len() == 1 && key.bytes().all(|byte| byte.is_ascii_alphabetic());
        if is_letter && !event.ctrl_key() && !event.meta_key() && !event.alt_key() {
            focus_by_testid("library-search");
        } else if key == "Escape" && controller.state().page.library.query.is_empty() {
            close(&controller);
        }
    })
}

fn close(controller: &Rc<Controller>) {
    close_library(controller);
    focus_by_testid("lessons-button");
}

fn focus_by_testid(testid: &str) {
    if let Some(element) = element_by_testid(testid) {
        let _ = element.focus();
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct NextLessonProps {
    pub(crate) controller: ControllerHandle,
    pub(crate) library: Rc<Library>,
    pub(crate) learning: Rc<LearningState>,
}

/// A few words about the lesson that the welcome strip leads to.
#[component]
pub(crate) fn NextLesson(props: &NextLessonProps) -> Html {
    let NextLessonProps { controller, library, learning } = props;
    // A new learner begins with the first lesson, so the library is not worth its download.
    let is_new =
        learning.learner.progress.is_empty() && learning.learner.progress.latest_lesson.is_none();
    use_effect_with((is_new, controller.clone()), |(is_new, controller)| {
        if !is_new {
            with_library(controller, |_| {});
        }
    });
    let next = library.course(learning).and_then(Course::next);
    let next = next.and_then(|card| localised_card_text(card, &language::current_code()));
    match (learning.cards().first(), next) {
        (Some(first), _) if is_new => fill("The first: {0} minutes", &[&first.minutes]).into(),
        (_, Some(text)) => fill("Next: {0}", &[&text.title]).into(),
        _ => say("All lessons").into(),
    }
}

impl<'l> Listing<'l> {
    fn course(&self) -> Course<'l> {
        Course {
            index: self.index,
            contents: self.contents,
            progress: &self.learning.learner.progress,
        }
    }
}

/// A row of cards with its heading on the left.
fn render_row(class: &'static str, title: Html, subtitle: Html, cards: Html) -> Html {
    html! {
        <section class={classes!("library-row", class)}>
            <div><h3>{ title }</h3><p>{ subtitle }</p></div>
            <ul class="cards">{ cards }</ul>
        </section>
    }
}

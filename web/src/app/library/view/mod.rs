//! The shown section with the tabs of its place, or the results of the search.

pub(crate) mod cards;
pub(crate) mod home;
mod lessons;
mod lists;
mod progress_file;
mod scenarios;
mod teach;

use super::next::Course;
use super::{load_translated_documents, open_section, with_library};
use crate::activity::ActivityKind;
use crate::activity::drill::DrillState;
use crate::activity::lesson::{IndexState, LearningState, localised_card_text};
use crate::activity::workbench::library::Library;
use crate::app::classroom::view::render_teacher_pages;
use crate::app::controller::drill::resume_drill;
use crate::app::controller::handle::{ControllerHandle, click_callback};
use crate::app::controller::lesson::begin_lesson;
use crate::app::controller::puzzle::open_whiteboard;
use crate::app::controller::scenario::with_catalogue;
use crate::app::controller::switch::session_owner;
use crate::app::state::State;
use crate::browser::dom::element_by_testid;
use crate::browser::language::{self, fill, say, translate};
use crate::browser::site::has_content;
use crate::session::section::{Place, Section};
use crate::widgets::render_if;
use draw::library::{Category, Contents};
use frame::LessonIndex;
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

pub(crate) fn render_library(controller: &ControllerHandle, state: &State) -> Html {
    let library = &state.page.library;
    let section = library.section.filter(|_| !library.is_searching());
    let label = section.map_or_else(|| say("Search results"), Section::title);
    let crate::app::state::Activities { learning, drill, .. } = &state.activities;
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
                    render_tabs(controller, section)
                }) }
                { render_if(library.is_open(), || html! {
                    <LibraryPage controller={controller.clone()} {library} {learning} {drill} />
                }) }
                // They keep what the teacher has entered while other pages are shown.
                { render_teacher_pages(controller, state, section) }
            </div>
        </section>
    }
}

fn render_tabs(controller: &ControllerHandle, shown: Option<Section>) -> Html {
    let place = shown.map(Section::place);
    let tab = |(section, testid, _): (Section, &'static str, Category)| {
        html! {
            <button
                key={testid}
                aria-current={(Some(section) == shown).then_some("page")}
                data-testid={testid}
                onclick={click_callback(controller, move |it| open_section(it, section))}
            >
                { section.title() }
            </button>
        }
    };
    let tabs = TABS.into_iter().filter(|it| Some(it.0.place()) == place && has_content(it.2));
    let whiteboard = (place == Some(Place::Teach)).then(|| {
        let onclick = click_callback(controller, |it| open_whiteboard(it, None));
        html! { <button key="whiteboard" data-testid="whiteboard-button" {onclick}>{ say("Whiteboard") }</button> }
    });
    html! {
        <nav class="library-tabs" aria-label={say(if whiteboard.is_some() { "Teach" } else { "Practice" })}>
            { for tabs.map(tab).chain(whiteboard) }
        </nav>
    }
}

#[derive(Properties, PartialEq)]
struct Props {
    controller: ControllerHandle,
    library: Rc<Library>,
    learning: Rc<LearningState>,
    drill: Rc<DrillState>,
}

/// Everything that the lists and cards are drawn from.
struct Listing<'l> {
    controller: &'l ControllerHandle,
    learning: &'l LearningState,
    drill: &'l Rc<DrillState>,
    index: &'l LessonIndex,
    contents: &'l Contents,
    language: String,
}

#[component]
fn LibraryPage(props: &Props) -> Html {
    let Props { controller, library, learning, drill } = props;
    let section = library.section.filter(|_| !library.is_searching());
    use_effect_with(section, {
        let controller = controller.clone();
        move |_| {
            with_library(&controller, |_| {});
            with_catalogue(&controller, drop);
            element_by_testid("library").iter().for_each(|it| it.set_scroll_top(0));
        }
    });
    use_effect_with(library.section.map(Section::place), |place| {
        place.iter().for_each(|_| focus_by_testid("library"));
    });
    let lists_drills = use_state(|| false);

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
            Some(fill("This page could not be loaded: {0}. Open it again to retry.", &[text]))
        }
        _ => learning.load_error.clone(),
    };
    use_effect_with((section.is_none() && listing.is_some()).then(language::current_code), {
        let controller = controller.clone();
        move |language| language.iter().for_each(|_| load_translated_documents(&controller))
    });

    let lists = match (&listing, section) {
        (_, Some(Section::Assignments | Section::Results)) => html! { <span hidden=true /> },
        (_, Some(Section::Commands)) => {
            lists::render_commands(props, listing.as_ref(), &lists_drills)
        }
        (None, _) => {
            html! { <p class="hint" hidden={error.is_some()}>{ say("Loading\u{2026}") }</p> }
        }
        (Some(listing), None) => listing.render_search_results(&library.query),
        (Some(listing), Some(Section::Lessons)) => listing.render_lessons(library.audience),
        (Some(listing), Some(Section::Troubleshooting)) => listing.render_incidents(),
        (Some(listing), Some(Section::Exams)) => listing.render_exams(),
        (Some(listing), Some(Section::Puzzles)) => listing.render_puzzles(),
        (Some(listing), Some(Section::Demonstrations)) => listing.render_demonstrations(),
    };
    html! {
        <div>
            <p class="callout bad" role="alert" hidden={error.is_none()}>{ error.clone() }</p>
            { render_running_lesson(props, section) }
            { render_running_drill(props, section) }
            <div data-testid="catalogue">{ lists }</div>
        </div>
    }
}

/// The way back to a lesson that is still running: where it is listed, and wherever it is covered.
fn render_running_lesson(
    Props { controller, learning, .. }: &Props,
    section: Option<Section>,
) -> Html {
    let is_near = learning.open || section == Some(learning.section());
    let Some(lesson) = learning.lesson.as_ref().filter(|_| is_near) else {
        return html! { <p hidden=true /> };
    };
    let id = lesson.id.clone();
    let onclick =
        click_callback(controller, move |controller| begin_lesson(controller, id.clone()));
    let title = html! { <b lang={lesson.language.clone()}>{ &lesson.title }</b> };
    render_running(title, "library-resume", onclick)
}

fn render_running_drill(Props { controller, drill, .. }: &Props, section: Option<Section>) -> Html {
    let is_near = drill.open || section == Some(Section::Commands);
    let has_session = session_owner(controller, ActivityKind::Drill).is_some();
    let Some(drill) = drill.drill.as_ref().filter(|_| is_near && has_session) else {
        return html! { <p hidden=true /> };
    };
    let title = html! { <b>{ translate(&drill.title) }</b> };
    render_running(title, "drill-resume", click_callback(controller, resume_drill))
}

fn render_running(title: Html, testid: &'static str, onclick: Callback<MouseEvent>) -> Html {
    html! {
        <p class="callout">
            <span>{ say("Still running:") }{ " " }{ title }</span>
            <button class="link-like" data-testid={testid} {onclick}>{ say("Go back to it") }</button>
        </p>
    }
}

/// Letters go to the search field, as they go to the terminal elsewhere.
fn forward_letter(event: KeyboardEvent) {
    let key = event.key();
    let is_letter = key.len() == 1 && key.bytes().all(|byte| byte.is_ascii_alphabetic());
    let is_typing = event
        .target_dyn_into::<web_sys::Element>()
        .is_some_and(|it| it.matches("input, textarea, select").unwrap_or(false));
    if is_letter && !is_typing && !event.ctrl_key() && !event.meta_key() && !event.alt_key() {
        focus_by_testid("library-search");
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

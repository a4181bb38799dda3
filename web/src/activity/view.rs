//! Gives each activity's guide its data.

use super::Activity;
use super::drill::linearizability::LinearizabilityDialog;
use super::guide::review::render_review_button;
use super::learner::LearnerEvent;
use super::learner::next::Course;
use super::lesson::LessonState;
use super::lesson::view::handout::Handout;
use super::lesson::view::step_bar::StepBar;
use super::link::Link;
pub(crate) use super::puzzle::page::render_manual_mode;
use super::screen::Page;
use super::workbench::page::PageState;
use crate::activity::drill::DrillState;
use crate::activity::drill::view::DrillPanel;
use crate::activity::handle::ActivityHandle;
use crate::activity::learner::review::review;
use crate::activity::lesson::view::end::FinishedChapter;
use crate::activity::lesson::view::{LessonPane, Props as LessonProps};
use crate::activity::lesson::{Phase, incident};
use crate::activity::screen::Stage;
use crate::activity::slides::reader::render_reader;
use crate::activity::state::State;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::Dialog;
use crate::browser::today;
use crate::session::branches::Branches;
use crate::widgets::ByIdentity;
use crate::widgets::button::button;
use crate::widgets::text::render_translated;
use lesson_data::library::{Category, Path};
use std::rc::Rc;
use yew::prelude::*;

pub(crate) fn render_guide(page: &ActivityHandle, state: &State) -> Html {
    match &state.activity {
        Activity::Lesson(lesson) => render_lesson_pane(page, state, lesson),
        Activity::Drill(drill) => render_drill_panel(page, state, drill),
        _ => html! { <span hidden=true /> },
    }
}

/// The guide's bar above a small screen's terminal.
pub(crate) fn render_step_bar(page: ActivityHandle, state: &State) -> Html {
    match state.lesson() {
        Some(lesson) => {
            html! { <StepBar {page} learning={lesson.clone()} onward={lesson.onward(state)} /> }
        }
        None => html! { <span hidden=true /> },
    }
}

pub(crate) fn render_handout(page: ActivityHandle, state: &State) -> Html {
    if let Some(deck) = state.slides().and_then(|it| it.deck.clone()) {
        return html! { <DeckHandout {page} deck={ByIdentity(deck)} /> };
    }
    // A scenario's handout would print its solution.
    let learning = state.lesson().filter(|it| it.allows_help() && it.is_guiding());
    html! { <Handout {page} lesson={learning.and_then(|it| it.lesson.clone())} /> }
}

#[derive(Properties, PartialEq)]
struct DeckProps {
    page: ActivityHandle,
    deck: ByIdentity<super::slides::deck::Deck>,
}

/// The handout of a presentation is that of a lesson with all its steps.
#[component]
fn DeckHandout(DeckProps { page, deck }: &DeckProps) -> Html {
    let steps = deck.steps().map(|it| it.1.lesson_step.clone()).collect();
    let lesson = lesson_data::Lesson { title: deck.title.clone(), steps, ..Default::default() };
    html! { <Handout page={page.clone()} lesson={Some(Rc::new(lesson))} is_of_slides=true /> }
}

pub(crate) fn render_linearizability(page: ActivityHandle, state: &State) -> Html {
    html! { <LinearizabilityDialog {page} open={state.page.dialog == Dialog::Linearizability} /> }
}

fn render_lesson_pane(page: &ActivityHandle, state: &State, learning: &Rc<LessonState>) -> Html {
    let PageState { library, learner, .. } = &state.page;
    let has_returned = learner.progress.lesson_before(today()).is_some();
    let course = Course::of(&state.page).filter(|_| has_returned);
    let review =
        course.and_then(|it| review(Some(it), &learner.drills, library.patterns(), today()).ok());

    let has_passed = learning.active_run().phase == Phase::Passed;
    let props = LessonProps {
        page: page.clone(),
        learning: Rc::clone(learning),
        learner: Rc::clone(learner),
        library: Rc::clone(library),
        is_covered: library.is_open(),
        following: learning.following(&state.page).cloned(),
        finished_chapter: finished_chapter(state, learning),
        review: review.map(|it| render_review_button(page, &it, "lesson-review")),
        setup: state.setup_progress(),
        history: debrief_history(state, learning),
        shows_exam_result: state.page.dialog == Dialog::ExamResult,
        is_blocked: state.session.frame.held
            && !learning.active_run().is_playing_script()
            && state.session.frame.hosts.iter().any(|host| host.busy),
        slide: state.slide().map(|it| it.names()),
        has_left_script: learning.has_left_script(state),
        is_small: state.has_small_screen(),
        pane: state.page.pane,
        onward: learning.onward(state),
        lead: learning.lead(state),
        replay: state.session.diagram.replays.steps().filter(|_| has_passed),
        walkthrough: state.session.diagram.walkthrough.clone(),
    };
    html! { <LessonPane ..props /> }
}

/// The data for the debrief's timeline, if it is shown.
fn debrief_history(
    state: &State,
    learning: &LessonState,
) -> Option<(ByIdentity<Branches>, ByIdentity<Vec<u8>>)> {
    (learning.category() == Category::Incidents
        && learning.search.is_none()
        && incident::is_over(&learning.run))
    .then(|| {
        let overview = state.session.timeline.overviews.get(state.session.branches.current);
        let overview = overview.map(|it| Rc::clone(&it.encoded)).unwrap_or_default();
        (ByIdentity(Rc::clone(&state.session.branches)), ByIdentity(overview))
    })
}

fn render_drill_panel(page: &ActivityHandle, state: &State, drill: &Rc<DrillState>) -> Html {
    html! {
        <DrillPanel
            page={page.clone()}
            drill={drill.clone()}
            learner={state.page.learner.clone()}
            library={state.page.library.clone()}
            release={state.session.params.options.profile.clone()}
            setup={state.setup_progress()}
            is_covered={state.page.library.is_open()}
            is_compact={state.has_small_screen() && state.page.pane != Pane::Lesson}
            has_stage={state.stage() != Stage::Nothing}
        />
    }
}

/// A lesson's drills enter the review when it is finished.
fn finished_chapter(state: &State, learning: &LessonState) -> Option<FinishedChapter> {
    let course = Course::of(&state.page)?;
    let chapter = course.finished_chapter(&learning.link.lesson)?;
    let mut taught = course.contents.drills.iter().flat_map(|drill| &drill.lessons);
    let is_finished = |path: &&Path| course.next_among(&course.lessons_of(path)).is_none();
    Some(FinishedChapter {
        chapter: chapter.clone(),
        has_drills: taught.any(|id| chapter.lessons.contains(id)),
        path_titles: course.path().filter(is_finished).map(|it| it.titles.clone()),
    })
}

/// One button for each path, which leaves the story for that path's next lesson.
fn render_path_choices(page: &ActivityHandle, state: &State) -> Vec<Html> {
    let Some(course) = Course::of(&state.page) else {
        return Vec::new();
    };
    let choice = |path: &Path| {
        let cards = course.lessons_of(path);
        let lesson = course.next_among(&cards).or(cards.first().copied())?.id.clone();
        let id = path.id.clone();
        let onclick = page.on_click(move |page| {
            page.send(LearnerEvent::ChoosePath(id.clone()));
            page.send(Link::lesson(&lesson));
        });
        Some(
            button(format!("story-path-{}", path.id), render_translated(&path.titles))
                .on_click(onclick),
        )
    };
    course.contents.paths.iter().filter_map(choice).collect()
}

/// The activity that has the whole window, if there is one.
pub(crate) fn render_own_page(page: &ActivityHandle, state: &State, language_select: Html) -> Html {
    let (Activity::Slides(slides), Page::Own) = (&state.activity, state.main_page()) else {
        return html! { <span hidden=true /> };
    };
    render_reader(page, state, slides, language_select, render_path_choices(page, state))
}

//! Gives each activity's guide its data.

use super::language_select::render_language_select;
use crate::activity::drill::DrillState;
use crate::activity::drill::view::DrillPanel;
use crate::activity::lesson::view::end::FinishedChapter;
use crate::activity::lesson::view::{LessonPane, Props as LessonProps};
use crate::activity::lesson::{Phase, incident};
use crate::activity::screen::Stage;
use crate::activity::story::view::render_story;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::Dialog;
use crate::app::controller::handle::{ControllerHandle, click_callback};
use crate::app::controller::lesson::choose_lesson;
use crate::app::controller::story::skip_story;
use crate::app::controller::switch::current_activity;
use crate::app::library::review::review;

use crate::app::library::view::home::render_review_button;
use crate::app::state::{Activities, State};
use crate::browser::today;
use crate::session::branches::Branches;
use crate::widgets::ByIdentity;
use crate::widgets::text::render_translated;
use draw::library::{Category, Path};
use std::rc::Rc;
use yew::prelude::*;

pub(crate) fn render_lesson_pane(controller: &ControllerHandle, state: &State) -> Html {
    let Activities { learning, drill, .. } = &state.activities;
    let library = &state.page.library;
    let course = library.course(learning).filter(|_| learning.open);
    let has_returned = learning.learner.progress.lesson_before(today()).is_some();
    let review =
        course.filter(|_| has_returned).and_then(|it| review(Some(it), drill, today()).ok());

    let has_passed = learning.open && learning.active_run().phase == Phase::Passed;
    let props = LessonProps {
        page: controller.activity(),
        learning: Rc::clone(&state.activities.learning),
        is_covered: drill.open || library.is_open(),
        owner: current_activity(controller).id,
        following: state.following_lesson().cloned(),
        finished_chapter: finished_chapter(state),
        review: review.map(|it| render_review_button(controller, &it, "lesson-review")),
        setup: state.setup_progress(),
        history: debrief_history(state),
        shows_exam_result: state.page.dialog == Dialog::ExamResult,
        is_blocked: state.session.frame.held
            && !state.activities.learning.active_run().is_playing_script()
            && state.session.frame.hosts.iter().any(|host| host.busy),
        is_presenting: state.page.is_presenting,
        slide: state.slide().map(|it| it.names()),
        has_left_script: state.has_left_script(),
        is_small: state.has_small_screen(),
        pane: state.page.pane,
        onward: state.onward(),
        lead: learning.lead(state),
        replay: state.session.diagram.replays.steps().filter(|_| has_passed),
        walkthrough: state.session.diagram.walkthrough.clone(),
    };
    html! { <LessonPane ..props /> }
}

/// The data for the debrief's timeline, if it is shown.
fn debrief_history(state: &State) -> Option<(ByIdentity<Branches>, ByIdentity<Vec<u8>>)> {
    let learning = &state.activities.learning;
    (learning.category() == Category::Incidents && incident::is_over(&learning.run)).then(|| {
        let overview = state.session.timeline.overviews.get(state.session.branches.current);
        let overview = overview.map(|it| Rc::clone(&it.encoded)).unwrap_or_default();
        (ByIdentity(Rc::clone(&state.session.branches)), ByIdentity(overview))
    })
}

pub(crate) fn render_drill_panel(controller: &ControllerHandle, state: &State) -> Html {
    html! {
        <DrillPanel
            page={controller.activity()}
            drill={state.activities.drill.clone()}

            release={state.session.params.options.profile.clone()}
            setup={state.setup_progress()}
            is_covered={state.page.library.is_open()}
            is_compact={state.has_small_screen() && state.page.pane != Pane::Lesson}
            has_stage={state.stage() != Stage::Nothing}
        />
    }
}

/// A lesson's drills enter the review when it is finished.
fn finished_chapter(state: &State) -> Option<FinishedChapter> {
    let learning = &state.activities.learning;
    let course = state.page.library.course(learning)?;
    let chapter = course.finished_chapter(&learning.shown_lesson()?.id)?;
    let mut taught = course.contents.drills.iter().flat_map(|drill| &drill.lessons);
    let is_finished = |path: &&Path| course.next_among(&course.lessons_of(path)).is_none();
    Some(FinishedChapter {
        chapter: chapter.clone(),
        has_drills: taught.any(|id| chapter.lessons.contains(id)),
        path_titles: course.path().filter(is_finished).map(|it| it.titles.clone()),
    })
}

/// One button for each path, which leaves the story for that path's next lesson.
fn render_path_choices(controller: &ControllerHandle, state: &State) -> Vec<Html> {
    let Some(course) = state.page.library.course(&state.activities.learning) else {
        return Vec::new();
    };
    let choice = |path: &Path| {
        let cards = course.lessons_of(path);
        let lesson = course.next_among(&cards).or(cards.first().copied())?.id.clone();
        let id = path.id.clone();
        let onclick = click_callback(controller, move |controller| {
            skip_story(controller);
            choose_lesson(controller, lesson.clone(), Some(id.clone()));
        });
        Some(html! {
            <button data-testid={format!("story-path-{}", path.id)} {onclick}>
                { render_translated(&path.titles) }
            </button>
        })
    };
    course.contents.paths.iter().filter_map(choice).collect()
}

#[derive(Properties, PartialEq)]
pub(crate) struct ReviewProps {
    pub(crate) controller: ControllerHandle,
    pub(crate) drill: Rc<DrillState>,
}

/// The button on the welcome strip, if a review is due.
#[component]
pub(crate) fn WelcomeReview(ReviewProps { controller, drill }: &ReviewProps) -> Html {
    match review(None, drill, today()) {
        Ok(review) => render_review_button(controller, &review, "welcome-review"),
        Err(_) => html! { <span hidden=true /> },
    }
}

pub(crate) fn render_story_page(controller: &ControllerHandle, state: &State) -> Html {
    let Some(story) = state.activities.story else { return html! { <span hidden=true /> } };
    let index = state.activities.learning.known_index();
    let language_select = render_language_select(controller, "story-language");
    let paths = render_path_choices(controller, state);
    render_story(controller.activity(), state, story, index.as_deref(), language_select, paths)
}

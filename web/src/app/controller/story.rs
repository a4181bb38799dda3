//! Moves the story's session to the moment that the reader is at, and ends the story.

use super::Controller;
use super::address::{push_history_entry, update_url};
use super::lesson::with_lesson_index;
use super::second_module::with_second_module;
use super::seek::{Recording, open_recording, seek_now};
use super::sessions::Presence;
use super::switch::{Hooks, show_activity};
use crate::activity::ActivityKind;
use crate::activity::story::update::{kubernetes_setup, scene_count};
use crate::activity::story::{Phase, Story};
use crate::app::library::{continue_learning, with_library};
use crate::browser::fetch::when_settled;
use crate::browser::language::fill;
use crate::session::branches::{Branches, SeekTarget};
use crate::session::params::Params;
use crate::session::query::Encoded;
use draw::story::{Place, STORIES, Scene, Subject, key_query, with_console};
use frame::session::SessionLog;
use frame::{Action, PairView, Speed};
use std::rc::Rc;

fn current(controller: &Controller) -> Option<Story> {
    controller.state().activities.story
}

/// Brings the session to the beginning of the story's phase, opening the scene's run if necessary.
pub(crate) fn show_story_moment(controller: &Rc<Controller>) {
    let handle = Rc::clone(controller);
    with_lesson_index(controller, move |_| {
        let Some(mut story) = current(&handle) else { return };
        let index = handle.state().activities.learning.known_index().unwrap_or_default();
        if scene_count(Some(&index), story.place.story) == 0 {
            handle.show_notice(fill(
                "This site does not have the Kubernetes cluster that this story needs.",
                &[],
            ));
            story.place.story = 0;
        }
        story.place.scene = story.place.scene.min(scene_count(Some(&index), story.place.story) - 1);
        let run = story.scene().run;
        let log = run.log(kubernetes_setup(&index).filter(|_| run.needs_kubernetes()));
        // The squares show what has changed, so every phase first needs the keys of the beginning.
        let lacks_start =
            run.subject == Subject::Squares && story.start_keys(&handle.state()).is_none();
        let is_at_start = lacks_start || story.is_moving(&handle.state());
        let time_us = if is_at_start { story.scene().start_ms * 1000 } else { story.time_us() };
        let target = SeekTarget { branch: 0, moment: log.moment_at(time_us), plays: false };
        let arrival = if story.has_session(handle.connection.session_number()) {
            seek_now(&handle, target)
        } else {
            open_log(&handle, log, target, ActivityKind::Story)
        };
        story.opened = Some((handle.connection.session_number(), story.place));
        handle.change_state(|it| it.activities.story = Some(story));
        update_url(&handle);
        let handle = Rc::clone(&handle);
        when_settled(&arrival.promise, move |result| {
            let is_due = result.is_ok() && handle.state().session.seeking.is_none();
            let Some(now) = current(&handle).filter(|it| is_due && it.place == story.place) else {
                return;
            };
            if lacks_start {
                read_start_keys(&handle, story);
            } else if now.is_moving(&handle.state()) {
                play(&handle, story.scene());
            }
        });
    });
}

fn read_start_keys(controller: &Rc<Controller>, story: Story) {
    ask_keys(controller, story.scene().run.subject, move |controller, keys| {
        controller.change_state(|state| {
            state.session.reports.story_start = Some((story.place, Rc::clone(&keys)));
            state.session.reports.story_keys = keys;
        });
        if current(controller)
            .is_some_and(|it| it.place == story.place && it.phase != Phase::Before)
        {
            show_story_moment(controller);
        }
    });
}

/// Reads the keys that the picture shows, if it shows any.
pub(crate) fn ask_keys(
    controller: &Rc<Controller>,
    subject: Subject,
    then: impl FnOnce(&Rc<Controller>, Rc<Vec<PairView>>) + 'static,
) {
    let Some(query) = key_query(subject) else { return };
    controller.ask(query, |controller, reply| {
        let keys = reply.into_iter().flat_map(|it| it.ranges).flat_map(|it| it.pairs);
        then(controller, Rc::new(keys.collect()));
    });
}

fn open_log(
    controller: &Rc<Controller>,
    log: SessionLog,
    target: SeekTarget,
    owner: ActivityKind,
) -> crate::browser::promise::Deferred {
    let params = Params {
        scene: None,
        lesson: None,
        drill: None,
        ..(*controller.state().session.params).clone()
    };
    let owner = Some(owner.with_id(""));
    open_recording(
        controller,
        Recording { params, branches: Branches::from_log(log), target, owner },
        None,
    )
}

fn play(controller: &Rc<Controller>, scene: &Scene) {
    controller.act_without_echo(Action::Speed { value: Speed::Ppm(scene.speed_ppm) });
    controller.act_without_echo(Action::Play);
}

fn leave(controller: &Rc<Controller>) {
    push_history_entry();

    controller.change_state(|it| it.activities.story = None);
}

pub(crate) fn skip_story(controller: &Rc<Controller>) {
    leave(controller);
    show_activity(controller, ActivityKind::Playground);
    update_url(controller);
}

/// Opens a copy of the shown moment in the playground, without the rest of the script.
pub(crate) fn take_over(controller: &Rc<Controller>) {
    let Some(story) = current(controller)
        .filter(|story| story.has_session(controller.connection.session_number()))
    else {
        return;
    };
    let log = {
        let state = controller.state();
        let is_moving = story.phase == Phase::Running && state.session.seeking.is_none();
        let time_us = if is_moving { state.session.frame.time_us } else { story.time_us() };
        with_console(
            state.session.branches.log().until(state.session.branches.log().moment_at(time_us)),
        )
    };
    let target = SeekTarget { branch: 0, moment: log.end(), plays: false };
    leave(controller);
    open_log(controller, log, target, ActivityKind::Playground);
    controller.show_notice(fill(
        "The cluster is yours, paused at that moment. A command or a button lets it run. \
         Your browser's Back button returns to the story.",
        &[],
    ));
    update_url(controller);
}

/// Leaves the story for its lesson, or the learner's next one.
pub(crate) fn start_lessons(controller: &Rc<Controller>) {
    with_library(controller, |controller| {
        let Some(story) = current(controller) else { return };
        skip_story(controller);
        match STORIES[story.place.story].lesson {
            Some(id) => crate::app::controller::lesson::begin_lesson(controller, id.into()),
            None => continue_learning(controller),
        }
    });
}

pub(crate) static HOOKS: Hooks = Hooks {
    add_to_link: |state, _, params| params.story = state.activities.story.map(|it| it.place),
    // Its link starts it again.
    can_suspend: |_| false,
    on_transition: |controller, presence| {
        let has_begun = controller.state().activities.story.is_some_and(|it| it.opened.is_some());
        if presence != Presence::Shown && has_begun {
            controller.change_state(|it| it.activities.story = None);
        }
    },
};

/// Opens the story from another part of the page, to which the browser's Back button then returns.
pub(crate) fn begin_story(controller: &Rc<Controller>) {
    begin_story_number(controller, 0);
}

/// The same for any of [`draw::story::STORIES`].
pub(crate) fn begin_story_number(controller: &Rc<Controller>, story: usize) {
    crate::app::controller::address::push_history_entry();
    open_story(controller, Place { story, scene: 0 });
}

/// Shows the story at the beginning of a scene.
pub(crate) fn open_story(controller: &Rc<Controller>, place: Place) {
    if controller.refuse_if_attached() {
        return;
    }
    let opened = controller.state().activities.story.and_then(|story| story.opened);
    controller
        .change_state(|it| it.activities.story = Some(Story { place, opened, ..Story::default() }));
    with_second_module(controller, |controller, code| (code.show_story_moment)(controller));
}

pub(crate) fn query_subject(controller: &Rc<Controller>, subject: Subject) {
    if draw::story::key_query(subject).is_some() {
        ask_keys(controller, subject, |controller, keys| {
            controller.change_state(|state| state.session.reports.story_keys = keys);
        });
    } else {
        controller.ask(Encoded(timeline::Query::Facts { since_us: 0 }), |controller, facts| {
            controller.change_state(|state| state.session.reports.story_facts = Rc::new(facts));
        });
    }
}

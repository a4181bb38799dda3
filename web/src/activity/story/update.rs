//! How the reader moves through the story. Pure.

use super::{Phase, Story};
use crate::activity::event::{ActivityEvent, SessionEvent, Signal};
use crate::activity::learner::LearnerEvent;
use crate::activity::link::Link;
use crate::activity::update::{Effect, Update};
use crate::activity::workbench::library;
use crate::browser::language::fill;
use crate::session::branches::{Recording, SeekTarget};
use crate::session::query::Encoded;
use lesson_data::LessonIndex;
use lesson_data::story::{KUBERNETES_SCENE, Place, STORIES, Subject, key_query, with_console};
use session_format::Session;
use session_input::{Action, Speed};
use std::rc::Rc;
use store_report::{KeyReply, PairView};

#[derive(Clone)]
pub(crate) enum StoryEvent {
    /// Runs the experiment, skips to its outcome, or goes on to the next scene.
    Forward,
    /// Returns to the scene's beginning, and from there to the outcome of the previous scene.
    Back,
    /// Opens the summary, after the last scene.
    ShowEnding,
    /// A bet also starts the experiment, so it cannot be changed after a glimpse of the outcome.
    Bet(usize),
    /// The running experiment has reached its last moment.
    Ended,
    GoTo(Place),
    /// Brings the session to the scene and its phase.
    Show,
    /// Queries what the picture shows.
    Query,
    /// The keys at the beginning of this scene.
    StartKeys(Place, Rc<Vec<PairView>>),
    Keys(Rc<Vec<PairView>>),
    Facts(Vec<u8>),
    /// Opens a copy of the shown moment in the playground, without the rest of the script.
    TakeOver,
}

type StoryUpdate<'u> = Update<'u, Story>;

pub(crate) fn handle(update: &mut StoryUpdate<'_>, event: ActivityEvent) {
    let story = *update.own;
    let event = match event {
        ActivityEvent::Story(event) => event,
        ActivityEvent::Signal(Signal::Start) => StoryEvent::Show,
        ActivityEvent::Signal(Signal::Revisited(Link::Story(place))) => StoryEvent::GoTo(place),
        ActivityEvent::Session(SessionEvent::SeekFinished) => return arrive(update),
        _ => return,
    };
    let reports = &mut update.state.session.reports;
    match event {
        StoryEvent::GoTo(place) => {
            *update.own = Story { place, opened: story.opened, ..Story::default() };
            show(update);
        }
        StoryEvent::Show => show(update),
        StoryEvent::Query => match key_query(story.scene().run.subject) {
            Some(query) => update.ask(query, |reply| StoryEvent::Keys(keys_of(reply))),
            None => update.ask(Encoded(timeline::Query::Facts { since_us: 0 }), StoryEvent::Facts),
        },
        StoryEvent::StartKeys(place, keys) => {
            (reports.story_start, reports.story_keys) = (Some((place, Rc::clone(&keys))), keys);
            if story.place == place && story.phase != Phase::Before {
                show(update);
            }
        }
        StoryEvent::Keys(keys) => reports.story_keys = keys,
        StoryEvent::Facts(facts) => reports.story_facts = Rc::new(facts),
        StoryEvent::TakeOver => take_over(update),
        event => turn_page(update, &event),
    }
}

fn keys_of(reply: Option<Box<KeyReply>>) -> Rc<Vec<PairView>> {
    Rc::new(reply.into_iter().flat_map(|it| it.ranges).flat_map(|it| it.pairs).collect())
}

/// The squares show what has changed, so every phase first needs the keys of the beginning.
fn lacks_start(update: &StoryUpdate<'_>) -> bool {
    update.own.scene().run.subject == Subject::Squares
        && update.own.start_keys(update.state).is_none()
}

/// Brings the session to the beginning of the phase, and opens the scene's run if necessary.
fn show(update: &mut StoryUpdate<'_>) {
    let Some(index) = update.state.page.library.known_index() else {
        return update.push(Effect::Load(library::INDEX, StoryEvent::Show.into()));
    };

    if scene_count(Some(&index), update.own.place.story) == 0 {
        update.show_notice(fill(
            "This site does not have the Kubernetes cluster that this story needs.",
            &[],
        ));
        update.own.place.story = 0;
    }
    let place = &mut update.own.place;
    place.scene = place.scene.min(scene_count(Some(&index), place.story) - 1);

    let story = *update.own;
    let run = story.scene().run;
    let log = run.log(kubernetes_setup(&index).filter(|_| run.needs_kubernetes()));
    let is_at_start = lacks_start(update) || story.is_moving(update.state);
    let moment =
        log.moment_at(if is_at_start { story.scene().start_ms * 1000 } else { story.time_us() });
    (update.own.opened, update.own.is_seeking) = (Some(story.place), true);
    update.push(if story.has_session() {
        Effect::Seek(SeekTarget { branch: 0, moment, plays: false })
    } else {
        Effect::Replay(Some(Recording::at(log, moment)))
    });
    update.push(Effect::UpdateUrl);
}

fn arrive(update: &mut StoryUpdate<'_>) {
    if update.state.session.seeking.is_some() || !std::mem::take(&mut update.own.is_seeking) {
        return;
    }
    let story = *update.own;
    if let Some(query) = key_query(story.scene().run.subject).filter(|_| lacks_start(update)) {
        update.ask(query, move |reply| StoryEvent::StartKeys(story.place, keys_of(reply)));
    } else if story.is_moving(update.state) {
        update.act(Action::Speed { value: Speed::Ppm(story.scene().speed_ppm) });
        update.act(Action::Play);
    }
}

fn take_over(update: &mut StoryUpdate<'_>) {
    let story = *update.own;
    let session = &update.state.session;
    if !story.has_session() {
        return;
    }
    let is_moving = story.phase == Phase::Running && session.seeking.is_none();
    let time_us = if is_moving { session.frame.time_us } else { story.time_us() };
    let log = with_console(session.branches.log().until(session.branches.log().moment_at(time_us)));

    update.push(Effect::PushHistory);
    update.push(Effect::OpenRecording(Link::Playground, Session::from_log(String::new(), log)));
    update.show_notice(fill(
        "The cluster is yours, paused at that moment. A command or a button lets it run. \
         Your browser's Back button returns to the story.",
        &[],
    ));
}

/// Leaves the story for its lesson, or the learner's next one.
fn finish(update: &mut StoryUpdate<'_>) {
    match STORIES[update.own.place.story].lesson {
        Some(id) => update.open(Link::lesson(id)),
        None => update.push(Effect::Emit(LearnerEvent::Continue.into())),
    }
}

fn turn_page(update: &mut StoryUpdate<'_>, event: &StoryEvent) {
    let story = *update.own;
    let index = update.state.page.library.known_index();
    let running = if update.state.page.reduced_motion { Phase::After } else { Phase::Running };
    let at =
        |scene, phase| Story { place: Place { scene, ..story.place }, phase, bet: None, ..story };
    let next = match (event, story.phase) {
        (StoryEvent::Bet(option), Phase::Before) => {
            Story { phase: running, bet: Some(*option), ..story }
        }
        (StoryEvent::Forward, Phase::Before) => Story { phase: running, ..story },
        (StoryEvent::Forward | StoryEvent::Ended, Phase::Running) => {
            Story { phase: Phase::After, ..story }
        }
        (StoryEvent::Forward, Phase::After)
            if story.place.scene + 1 < scene_count(index.as_deref(), story.place.story) =>
        {
            at(story.place.scene + 1, Phase::Before)
        }
        (StoryEvent::Forward, Phase::After) => return finish(update),
        (StoryEvent::ShowEnding, Phase::After) => Story { shows_ending: true, ..story },
        (StoryEvent::Back, _) if story.shows_ending => Story { shows_ending: false, ..story },
        (StoryEvent::Back, Phase::Running | Phase::After) => at(story.place.scene, Phase::Before),
        (StoryEvent::Back, Phase::Before) if story.place.scene > 0 => {
            at(story.place.scene - 1, Phase::After)
        }
        _ => return,
    };
    *update.own = next;
    show(update);
}

pub(crate) fn kubernetes_setup(index: &LessonIndex) -> Option<&lesson_data::Scene> {
    index.scenes.iter().find(|scene| scene.name == KUBERNETES_SCENE)
}

/// A site with only its own lessons cannot set Kubernetes up, and lacks those scenes. `index` is `None`
/// until its download has ended.
pub(crate) fn scene_count(index: Option<&LessonIndex>, story: usize) -> usize {
    let has_kubernetes = index.is_none_or(|it| kubernetes_setup(it).is_some());
    STORIES[story].scenes.iter().filter(|it| has_kubernetes || !it.run.needs_kubernetes()).count()
}

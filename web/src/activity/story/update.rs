//! How the reader moves through the story. Pure.

use super::{Phase, Story};
use crate::activity::update::{Effect, Update};
use draw::story::{KUBERNETES_SCENE, Place, STORIES};
use frame::LessonIndex;

#[derive(Clone, Copy, Debug)]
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
}

pub(crate) fn update(update: &mut Update<'_, Option<Story>>, event: StoryEvent) {
    let Some(story) = *update.own else { return };
    let running = if update.state.page.reduced_motion { Phase::After } else { Phase::Running };
    let at =
        |scene, phase| Story { place: Place { scene, ..story.place }, phase, bet: None, ..story };
    let next = match (event, story.phase) {
        (StoryEvent::Bet(option), Phase::Before) => {
            Story { phase: running, bet: Some(option), ..story }
        }
        (StoryEvent::Forward, Phase::Before) => Story { phase: running, ..story },
        (StoryEvent::Forward | StoryEvent::Ended, Phase::Running) => {
            Story { phase: Phase::After, ..story }
        }
        (StoryEvent::Forward, Phase::After)
            if story.place.scene + 1
                < scene_count(update.env.index.as_deref(), story.place.story) =>
        {
            at(story.place.scene + 1, Phase::Before)
        }
        (StoryEvent::Forward, Phase::After) => return update.push(Effect::FinishStory),
        (StoryEvent::ShowEnding, Phase::After) => Story { shows_ending: true, ..story },
        (StoryEvent::Back, _) if story.shows_ending => Story { shows_ending: false, ..story },
        (StoryEvent::Back, Phase::Running | Phase::After) => at(story.place.scene, Phase::Before),
        (StoryEvent::Back, Phase::Before) if story.place.scene > 0 => {
            at(story.place.scene - 1, Phase::After)
        }
        _ => return,
    };
    *update.own = Some(next);
    update.push(Effect::ShowStory);
}

pub(crate) fn kubernetes_setup(index: &LessonIndex) -> Option<&frame::Scene> {
    index.scenes.iter().find(|scene| scene.name == KUBERNETES_SCENE)
}

/// A site with only its own lessons cannot set Kubernetes up, and lacks those scenes. `index` is `None`
/// until its download has ended.
pub(crate) fn scene_count(index: Option<&LessonIndex>, story: usize) -> usize {
    let has_kubernetes = index.is_none_or(|it| kubernetes_setup(it).is_some());
    STORIES[story].scenes.iter().filter(|it| has_kubernetes || !it.run.needs_kubernetes()).count()
}

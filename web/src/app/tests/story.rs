//! The story: its scenes, bets and ending.

use super::page::Page;
use crate::activity::story::update::StoryEvent::{Back, Bet, Ended, Forward, ShowEnding};
use crate::activity::story::{Phase, Story};
use crate::activity::update::Effect;
use draw::story::STORIES;

fn place(page: &Page) -> (usize, Phase, Option<usize>) {
    let story = page.state.activities.story.expect("it is open");
    (story.place.scene, story.phase, story.bet)
}

#[test]
fn a_bet_starts_its_experiment_and_going_back_withdraws_it() {
    let mut page = Page::new();
    page.state.activities.story = Some(Story::default());
    page.send(Back);
    page.send(Ended);
    assert_eq!(place(&page), (0, Phase::Before, None));
    [Bet(1), Bet(2), Ended, Ended].into_iter().for_each(|event| page.send(event));
    assert_eq!(place(&page), (0, Phase::After, Some(1)));
    [Forward, Back].into_iter().for_each(|event| page.send(event));
    assert_eq!(place(&page), (0, Phase::After, None));
}

#[test]
fn back_from_the_summary_returns_to_the_marked_bet() {
    let mut page = Page::new();
    page.state.activities.story = Some(Story::default());
    [Bet(1), Ended].into_iter().for_each(|event| page.send(event));
    let marked = page.state.activities.story;
    page.send(ShowEnding);
    assert_ne!(page.state.activities.story, marked);
    page.send(Back);
    assert_eq!(page.state.activities.story, marked);
}

#[test]
fn the_story_leads_into_the_lessons_after_its_last_scene() {
    for (reduced_motion, clicks_per_scene) in [(false, 3), (true, 2)] {
        let mut page = Page::new();
        page.state.page.reduced_motion = reduced_motion;
        page.state.activities.story = Some(Story::default());
        (0..STORIES[0].scenes.len() * clicks_per_scene).for_each(|_| page.send(Forward));
        let finished = page.effects.iter().position(|it| matches!(it, Effect::FinishStory));
        assert_eq!(finished, Some(page.effects.len() - 1));
    }
}

//! The story: its scenes, bets and ending.

use super::page::Page;
use crate::activity::Activity;
use crate::activity::handle::PageRequest;
use crate::activity::link::Link;
use crate::activity::story::update::StoryEvent::{Back, Bet, Ended, Forward, ShowEnding};
use crate::activity::story::{Phase, Story};
use crate::activity::update::Effect;
use crate::session::section::Section;
use lesson_data::story::{Place, STORIES};

pub(super) fn story(page: &Page) -> Story {
    let Activity::Story(story) = page.state.activity else { panic!("no story is shown") };
    story
}

fn place(page: &Page) -> (usize, Phase, Option<usize>) {
    let story = story(page);
    (story.place.scene, story.phase, story.bet)
}

#[test]
fn a_bet_starts_its_experiment_and_going_back_withdraws_it() {
    let mut page = Page::new();
    page.open(Link::Story(Place::default()));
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
    page.open(Link::Story(Place::default()));
    [Bet(1), Ended].into_iter().for_each(|event| page.send(event));
    let marked = story(&page);
    page.send(ShowEnding);
    assert_ne!(story(&page), marked);
    page.send(Back);
    assert_eq!(story(&page), marked);
}

#[test]
fn the_story_leads_into_the_lessons_after_its_last_scene() {
    for (reduced_motion, clicks_per_scene) in [(false, 3), (true, 2)] {
        let mut page = Page::new();
        page.state.page.reduced_motion = reduced_motion;
        page.open(Link::Story(Place::default()));
        for _ in 0..STORIES[0].scenes.len() * clicks_per_scene {
            assert!(!page.effects.iter().any(is_lessons));
            page.send(Forward);
        }
        assert!(page.effects.last().is_some_and(is_lessons));
    }
}

fn is_lessons(effect: &Effect) -> bool {
    matches!(effect, Effect::Request(PageRequest::OpenSection(Section::Lessons)))
}

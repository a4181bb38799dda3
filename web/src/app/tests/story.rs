//! A story that is read: its bets and its ending.

use super::page::{Page, STEPS};
use crate::activity::handle::PageRequest;
use crate::activity::link::Link;
use crate::activity::slides::update::SlidesEvent::{Back, Bet, Forward};
use crate::activity::update::Effect;
use crate::session::section::Section;

/// The step, whether its outcome has been told, and the bet.
fn place(page: &Page) -> (usize, bool, Option<u8>) {
    let slides = page.slides();
    let is_told = slides.slide().is_some_and(|it| it.is_outcome) && !slides.is_running;
    (slides.place().step, is_told, slides.bet)
}

#[test]
fn a_bet_starts_its_experiment_and_going_back_withdraws_it() {
    let mut page = Page::new();
    page.open(Link::story(0));
    page.send(Back);
    assert_eq!(place(&page), (0, false, None));
    [Bet(1), Bet(0)].into_iter().for_each(|event| page.send(event));
    assert_eq!(place(&page), (0, false, Some(1)));
    (0..3).for_each(|_| page.wait());
    assert_eq!(place(&page), (0, true, Some(1)));
    [Forward, Back].into_iter().for_each(|event| page.send(event));
    assert_eq!(place(&page), (0, true, None));
}

#[test]
fn back_from_the_summary_returns_to_the_marked_bet() {
    let mut page = Page::new();
    page.state.page.reduced_motion = true;
    page.open(Link::story(0));
    [Forward, Forward, Forward, Forward, Bet(1), Forward]
        .into_iter()
        .for_each(|event| page.send(event));
    assert!(page.slides().shows_ending);
    page.send(Back);
    assert_eq!((place(&page), page.slides().shows_ending), ((2, true, Some(1)), false));
}

#[test]
fn the_story_leads_into_the_lessons_after_its_summary() {
    for (reduced_motion, clicks_per_step) in [(false, 3), (true, 2)] {
        let mut page = Page::new();
        page.state.page.reduced_motion = reduced_motion;
        page.open(Link::story(0));
        for _ in 0..=STEPS.len() * clicks_per_step {
            assert!(!page.effects.iter().any(is_lessons));
            page.send(Forward);
        }
        assert!(page.effects.last().is_some_and(is_lessons));
    }
}

fn is_lessons(effect: &Effect) -> bool {
    matches!(effect, Effect::Request(PageRequest::OpenSection(Section::Lessons)))
}

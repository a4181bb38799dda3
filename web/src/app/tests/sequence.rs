//! The primary button of a lesson, from the bet to the next step.

use super::page::{AfterStep, Page};
use crate::activity::event::ActivityEvent;
use crate::activity::learner::progress::StepOutcome;
use crate::activity::lesson::screen::StepPhase;
use crate::activity::lesson::sequence::Onward;
use crate::activity::lesson::update::LessonEvent::*;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::PageEvent;
use crate::session::diagram::WalkthroughEvent;
use crate::views::Tab;

const LAPTOP: (i32, i32) = (1366, 768);
const PHONE: (i32, i32) = (390, 844);

/// The learner has bet, and has passed the first step without its experiment.
fn passed(after_step: AfterStep, window: (i32, i32)) -> Page {
    let mut page = Page::new();
    page.after_step = after_step;
    page.state.reduce(PageEvent::WindowResized(window));
    page.open_lesson(0);
    page.send(Bet(1));
    page.enter("put a");
    page.wait();
    page
}

/// Presses the button, and lets a view report three steps.
fn press(page: &mut Page) {
    page.send(page.onward().event());
    page.wait();
    let steps = WalkthroughEvent::Steps(vec![draw::Step::default(); 3]);
    page.state.session.diagram.reduce_walkthrough(steps);
}

#[test]
fn one_button_leads_to_the_next_step_and_the_verdict_comes_only_with_the_outcome() {
    use Onward::{Advance, Experiment, Follow};
    for (after_step, window, expected) in [
        (AfterStep::Nothing, LAPTOP, &[Experiment][..]),
        (AfterStep::Why, LAPTOP, &[Experiment, Advance, Advance, Advance]),
        (AfterStep::Why, PHONE, &[Experiment, Onward::Watch, Advance, Advance, Advance]),
        (AfterStep::Follow, LAPTOP, &[Experiment, Follow, Advance, Advance, Advance]),
    ] {
        let mut page = passed(after_step, window);
        for onward in expected {
            assert_eq!((page.onward(), page.evidence()), (*onward, None), "{expected:?}");
            press(&mut page);
        }
        assert_eq!((page.onward(), page.evidence()), (Onward::NextStep, Some("$ get a".into())));

        press(&mut page);
        assert_eq!((page.run().step_index, page.onward()), (1, Onward::Task));
        assert_eq!(page.state.session.diagram.walkthrough, None);
        assert!(window != PHONE || page.state.page.pane == Pane::Lesson);
    }
}

#[test]
fn time_alone_never_changes_the_button_or_the_phase() {
    for after_step in [AfterStep::Nothing, AfterStep::Why, AfterStep::Follow] {
        let mut page = Page::new();
        page.after_step = after_step;
        page.open_lesson(0);
        let mut phases = Vec::new();
        let mut look = |page: &mut Page| {
            let onward = page.onward();
            page.wait();
            assert_eq!(page.onward(), onward);
            phases.push(StepPhase::of(&page.run(), onward).as_str());
        };
        look(&mut page);
        page.send(Bet(1));
        look(&mut page);
        page.enter("put a");
        while page.onward() != Onward::NextStep {
            look(&mut page);
            press(&mut page);
        }
        look(&mut page);
        phases.dedup();
        assert_eq!(phases, ["read", "do", "watch", "verdict"]);
    }
}

#[test]
fn a_press_before_the_walkthrough_has_loaded_counts() {
    let mut page = passed(AfterStep::Why, LAPTOP);
    page.send(Continue);
    page.send(Continue);
    page.state.session.diagram.reduce_walkthrough(WalkthroughEvent::Steps(vec![
        draw::Step::default(
        );
        3
    ]));
    assert_eq!(page.state.session.diagram.walkthrough.as_ref().map(|it| it.at), Some(1));
}

#[test]
fn an_editor_is_an_attempt_and_a_request_for_help_is_none() {
    let mut page = Page::new();
    page.open_lesson(0);
    for (line, is_mistake) in [("man put", false), ("put --help", false), ("nano a", true)] {
        page.enter(line);
        let step = page.learning().current_step().expect("a step is open");
        assert_eq!(page.learning().shown_reason(step, &page.run()).is_some(), is_mistake, "{line}");
    }
}

#[test]
fn the_next_command_waits_for_the_bet_and_survives_a_reload() {
    let mut page = Page::new();
    page.open_lesson(0);
    assert_eq!(page.learning().next_command(), None);
    page.send(Bet(1));
    assert_eq!(page.learning().next_command().as_deref(), Some("put a"));
    page.enter("del a");
    for _ in 0..2 {
        let learning = page.learning();
        let step = learning.current_step().expect("a step is open");
        assert_eq!(learning.next_command(), None);
        assert!(learning.shown_reason(step, &page.run()).is_some());
        page.reload();
    }
}

#[test]
fn watching_again_hides_the_verdict() {
    let mut page = passed(AfterStep::Why, LAPTOP);
    (0..4).for_each(|_| press(&mut page));
    assert!(page.evidence().is_some());
    page.send(WatchAgain);
    assert_eq!((page.onward(), page.evidence()), (Onward::Advance, None));
}

#[test]
fn the_whole_answer_hides_the_verdict_until_the_button_closes_it() {
    let mut page = passed(AfterStep::Why, LAPTOP);
    press(&mut page);
    page.send(why_data::Question::Leader);
    let call = page.state.session.diagram.question.as_ref().expect("it was asked").call;
    page.state.reduce(Event::FromLab(frame::FromLab::Timeline { call, answer: Vec::new() }));
    assert_eq!((page.onward(), page.evidence()), (Onward::Close, None));
    press(&mut page);
    assert!(page.evidence().is_some() && !page.state.session.is_explaining());
}

#[test]
fn leaving_a_walkthrough_in_any_way_shows_the_verdict() {
    let ways: [fn(&mut Page); 4] = [
        |page| page.state.reduce(Event::CloseExplanation),
        |page| page.state.reduce(Event::Tab(Some(Tab::Keys))),
        |page| page.state.reduce(Event::Show(Pane::Console)),
        Page::reload,
    ];
    for (number, leave) in ways.into_iter().enumerate() {
        let mut page = passed(AfterStep::Follow, PHONE);
        (0..2).for_each(|_| press(&mut page));
        assert_eq!(page.onward(), Onward::Advance);
        leave(&mut page);
        page.wait();
        assert_eq!(page.onward(), Onward::NextStep, "way {number}");
        assert!(page.evidence().is_some(), "way {number}");
    }
}

#[test]
fn the_views_own_follow_button_begins_the_walkthrough_and_another_command_drops_it() {
    let mut page = passed(AfterStep::Follow, LAPTOP);
    press(&mut page);
    page.send(ActivityEvent::Help);
    assert_eq!(page.onward(), Onward::Advance);

    let mut page = passed(AfterStep::Follow, LAPTOP);
    press(&mut page);
    page.enter("get b");
    assert_eq!(page.onward(), Onward::NextStep);
}

#[test]
fn an_experiment_on_a_copy_marks_the_bet_and_costs_the_step_nothing() {
    let mut page = passed(AfterStep::Nothing, LAPTOP);
    page.send(ShowSolution);
    page.wait();
    assert_eq!((page.run().predicted, page.evidence()), (Some(1), Some("$ get a".into())));
    press(&mut page);
    let outcome = page.learner().progress.step_outcome("v1", "a");
    assert_eq!((page.run().step_index, outcome), (1, Some(StepOutcome::Unaided)));
}

//! The lesson that a recording becomes, in which each command has its time.

use super::page::{AfterStep, Page};
use crate::activity::event::Signal::{FollowScript, LineEntered};
use crate::activity::lesson::Phase;
use crate::activity::lesson::update::LessonEvent::*;

fn talk(page: &mut Page, turns: usize) {
    (0..turns).for_each(|_| page.wait());
}

/// The commands of the current branch, with their times in milliseconds.
fn commands(page: &Page) -> Vec<(u64, String)> {
    let inputs = page.state.session.branches.applied_inputs().iter();
    inputs.filter_map(|it| Some((it.time_us / 1000, it.what.command()?))).collect()
}

fn script() -> Vec<(u64, String)> {
    let lines = ["put a", "get a", "put b", "get b", "put c", "get c"];
    (1..).zip(lines).map(|(second, line)| (second * 1000 + 50, line.into())).collect()
}

fn open_as_learner() -> Page {
    let mut page = Page::new();
    page.is_timed = true;
    page.open_lesson(0);
    talk(&mut page, 5);
    page
}

fn type_line(page: &mut Page, line: &str) {
    page.send(LineEntered(line.into()));
    page.enter(line);
}

#[test]
fn the_run_button_plays_the_recording_from_anywhere_and_is_no_help() {
    for strays in [false, true] {
        let mut page = open_as_learner();
        for id in ["a", "b", "c"] {
            page.send(Bet(1));
            if strays {
                type_line(&mut page, "get other");
                talk(&mut page, 9);
            }
            let run = RunBlock(vec![format!("put {id}"), format!("get {id}")]);
            page.send(run.clone());
            page.send(run);
            talk(&mut page, 9);
            let run = page.run();
            assert_eq!((run.phase, run.is_helped, run.predicted), (Phase::Passed, false, Some(1)));
            assert!(!page.has_left_script());
            page.send(NextStep);
        }
        assert_eq!(commands(&page), script(), "{strays}");
    }
}

#[test]
fn a_learner_who_types_the_script_stays_on_it_at_any_pace() {
    for turns in [0, 9] {
        let mut page = open_as_learner();
        for id in ["a", "b", "c"] {
            for line in [format!("put  {id} "), format!("get {id}")] {
                assert!(page.learning().is_next_in_script(&page.state, &line), "{turns}: {line}");
                page.send(FollowScript);
                talk(&mut page, turns);
                assert!(
                    !page.learning().is_next_in_script(&page.state, &line)
                        && !page.has_left_script()
                );
            }
            talk(&mut page, 3);
            assert_eq!((page.run().phase, page.run().is_helped), (Phase::Passed, false));
            page.send(NextStep);
        }
        assert_eq!((commands(&page), page.state.session.branches.all.len()), (script(), 1));
    }
}

#[test]
fn the_set_up_lasts_until_the_first_commands_time_and_keeps_a_typed_command() {
    let mut page = Page::new();
    page.is_timed = true;
    page.start_lesson(0);
    assert!(
        page.state.setup_progress().is_some()
            && page.learning().is_next_in_script(&page.state, "put a")
    );
    page.send(FollowScript);
    assert_eq!(page.learning().waiting_script_lines(), ["put a"]);
    talk(&mut page, 9);
    assert_eq!((page.state.setup_progress(), commands(&page)), (None, script()[..1].into()));

    page.send(RunBlock(vec!["put a".into(), "get a".into()]));
    talk(&mut page, 3);
    assert_eq!((page.run().phase, commands(&page)), (Phase::Passed, script()[..2].into()));
}

#[test]
fn a_step_that_was_done_by_hand_is_followed_by_the_recorded_one() {
    let mut page = open_as_learner();
    type_line(&mut page, "put a");
    talk(&mut page, 9);
    page.send(NextStep);
    talk(&mut page, 9);
    assert_eq!((page.run().step_index, commands(&page)), (1, script()[..2].into()));
}

#[test]
fn the_explanation_of_a_learners_own_fault_waits_for_the_election_but_not_for_ever() {
    let mut page = Page::new();
    (page.is_timed, page.after_step) = (true, AfterStep::Why);
    page.state.page.window = (1280, 720);
    page.open_lesson(0);
    ["get a", "put a"].into_iter().for_each(|line| type_line(&mut page, line));
    talk(&mut page, 2);
    assert!(page.run().phase == Phase::Passed && page.state.session.diagram.question.is_none());
    talk(&mut page, 4);
    assert!(page.state.session.diagram.question.is_some());
}

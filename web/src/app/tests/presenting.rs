//! What a presenter's key and Print slides do with a lesson.

use super::page::{Page, STEPS};
use crate::activity::learner::progress::Progress;
use crate::activity::lesson::Phase;
use crate::activity::lesson::slides::Slide;
use crate::activity::lesson::update::LessonEvent::*;
use crate::activity::lesson::view::format_step_position;
use crate::activity::workbench::page::PageEvent;
use crate::place::presenting::{NextAction, next_presenter_action};
use lesson_data::Lesson;

fn presented() -> Page {
    let mut page = Page::new();
    page.state.reduce(PageEvent::Present(true));
    page.open_lesson(0);
    page
}

#[test]
fn slides_wait_for_each_whole_solution_and_leave_the_learners_work_as_it_was() {
    let mut page = presented();
    page.enter("put a");
    page.wait();
    let work = |page: &Page| {
        let run = &page.learning().run;
        (Progress::load(&page.stores), run.step_index, run.phase.clone(), run.attempts.clone())
    };
    let before = work(&page);

    for at in 0..STEPS.len() {
        page.send(if at == 0 { Preview } else { PreviewNextStep });
        page.wait();
        assert_eq!(next_presenter_action(&page.state), NextAction::PlaySolution);
        page.send(PlaySolution);
        assert_eq!(next_presenter_action(&page.state), NextAction::Wait);
        page.wait();
        let run = page.learning().active_run();
        assert_eq!((run.step_index, &run.phase), (at, &Phase::Passed));
    }
    page.send(EndSolution);
    page.wait();
    assert_eq!((work(&page), page.state.session.branches.all.len()), (before, 1));
}

#[test]
fn a_presenter_reveals_each_answer_and_then_the_summary_without_earning_a_score() {
    let mut page = presented();
    page.send(Conclude);
    assert_eq!(page.learning().right_answers(), 0, "the quiz comes last");
    for _ in STEPS {
        page.send(PlaySolution);
        page.wait();
        page.send(NextStep);
    }

    let progress = page.learner().progress.clone();
    for expected in [(1, true), (1, true), (2, true), (2, false)] {
        page.send(Conclude);
        assert_eq!((page.learning().right_answers(), page.learning().can_conclude()), expected);
    }
    for expected in [(2, true), (1, true), (1, true), (0, true)] {
        page.send(PreviousSlide);
        assert_eq!((page.learning().right_answers(), page.learning().can_conclude()), expected);
    }
    assert_eq!(page.learner().progress, progress);
}

/// The step, whether its answer is shown, and the commands that the cluster has run.
fn slide(page: &mut Page) -> (usize, bool, Vec<String>) {
    (0..4).for_each(|_| page.wait());
    assert!(!page.has_left_script());
    let inputs = page.state.session.branches.applied_inputs().iter();
    let commands = Vec::from_iter(inputs.filter_map(|it| it.what.command()));
    assert_eq!(page.terminal(), commands);
    (page.run().step_index, page.learning().is_marked(&page.run(), true), commands)
}

#[test]
fn going_back_shows_each_slide_with_its_cluster_and_the_lesson_plays_again() {
    for is_timed in [false, true] {
        let mut page = Page::new();
        page.is_timed = is_timed;
        page.state.reduce(PageEvent::Present(true));
        page.open_lesson(0);

        for _ in 0..2 {
            let mut slides = Vec::new();
            for _ in STEPS {
                slides.push(slide(&mut page));
                page.send(PlaySolution);
                (0..4).for_each(|_| page.wait());
                page.send(ShowSlide(Slide::Conclusion));
                slides.push(slide(&mut page));
                page.send(NextStep);
            }
            assert!(page.learning().is_at_end());
            for expected in slides.iter().rev().chain(slides.first()) {
                page.send(PreviousSlide);
                assert_eq!(slide(&mut page), *expected, "{is_timed}");
            }
        }
    }
}

#[test]
fn going_back_to_a_step_that_the_class_has_not_seen_shows_its_beginning() {
    let mut page = presented();
    page.open_lesson(1);
    page.send(PreviousSlide);
    assert_eq!((page.run().step_index, page.run().phase), (0, Phase::Open));
    assert!(page.lines_of_step().is_empty());
}

#[test]
fn a_lesson_without_a_quiz_ends_with_its_summary() {
    let with_quiz = Lesson { quiz: vec![Default::default()], ..Lesson::default() };
    let ends = [Lesson::default(), with_quiz].map(|it| format_step_position(&it, 0));
    assert_eq!(ends, ["Summary", "Quiz"]);
}

//! A presentation's list of slides, and the way back to each of them.

use super::page::{Page, STEPS};
use super::puzzles::assignment;
use crate::activity::event::Signal;
use crate::activity::learner::progress::Progress;
use crate::activity::link::Link;
use crate::activity::slides::list::Slide;
use crate::activity::slides::update::SlidesEvent::{Back, Forward, GoTo, Hands, Return};
use crate::session::params::{SlidePlace, Source};
use session_format::demonstration::{Command, Draft, Part, Step};
use session_input::{Action, Moment};
use test_support::XorShift64;

/// Lets a rehearsal end.
pub(super) fn rest(page: &mut Page) {
    for _ in 0..40 {
        if page.slides().has_arrived(&page.state) {
            return;
        }
        page.wait();
    }
    panic!("no slide is shown: {:?}", page.slides().place());
}

/// A text, the lesson, the story, and a command of the teacher's.
fn class() -> Source {
    let built_in = |name: &str| Part { built_in: name.into(), ..Part::default() };
    let own = |step| Part { steps: vec![step], ..Part::default() };
    let commands = vec![Command { text: "put own".into(), ..Command::default() }];
    let parts = vec![
        own(Step { text: "Hello".into(), ..Step::default() }),
        built_in("v1"),
        built_in("introduction/all"),
        own(Step { commands, explanation: "So".into(), ..Step::default() }),
    ];
    Source::Link(Draft { title: "Class".into(), parts }.to_link().expect("it is small"))
}

fn present(source: Source, is_timed: bool) -> Page {
    let mut page = Page::new();
    (page.is_timed, page.state.page.reduced_motion) = (is_timed, true);
    page.open(Link::slides(source));
    rest(&mut page);
    page
}

/// The slide, and all that the cluster has been through.
fn seen(page: &mut Page) -> (SlidePlace, Option<Slide>, Moment, Vec<String>) {
    rest(page);
    let session = &page.state.session;
    assert_eq!(session.branches.all.len(), 1);
    let commands = session.branches.applied_inputs().iter().filter_map(|it| it.what.command());
    (page.slides().place(), page.slides().slide().cloned(), session.moment(), commands.collect())
}

fn walk(page: &mut Page) -> Vec<(SlidePlace, Option<Slide>, Moment, Vec<String>)> {
    let mut all = vec![seen(page)];
    loop {
        page.send(Forward);
        match seen(page) {
            slide if all.last() == Some(&slide) => return all,
            slide => all.push(slide),
        }
    }
}

#[test]
fn any_aside_at_any_slide_ends_with_exactly_that_slide() {
    let mut rng = XorShift64(7);
    for (source, is_timed) in [(Source::Lesson("v1".into()), true), (class(), false)] {
        let slides = walk(&mut present(source.clone(), is_timed));
        assert!(slides.len() > 3 * STEPS.len());

        for _ in 0..4 {
            let mut page = present(source.clone(), is_timed);
            for slide in &slides {
                for _ in 0..=rng.below(3) {
                    // These lines would also pass the step.
                    let line = ["put a", "put b", "put c", "get a", "bad"][rng.below(5)];
                    page.send(match rng.below(3) {
                        0 => Signal::ActionChosen(Action::Heal),
                        _ => Signal::LineEntered(line.into()),
                    });
                    page.enter(line);
                    (0..rng.below(3)).for_each(|_| page.wait());
                }
                match rng.below(4) {
                    0 => page.reload(),
                    way => page.send([Forward, Back, Return][way - 1].clone()),
                }
                page.state.page.reduced_motion = true;
                assert_eq!(seen(&mut page), *slide);
                page.send(Forward);
                rest(&mut page);
            }
        }
    }
}

#[test]
fn going_back_and_jumping_show_the_slides_of_the_way_forward() {
    let slides = walk(&mut present(class(), false));
    let mut page = present(class(), false);
    let end = SlidePlace { part: 99, step: 99, slide: 99 };
    page.send(GoTo(end));
    for slide in slides.iter().rev().chain(slides.first()) {
        assert_eq!(seen(&mut page), *slide);
        page.send(Back);
    }
    for slide in slides.iter().step_by(5).rev() {
        page.send(GoTo(slide.0));
        assert_eq!(seen(&mut page), *slide);
    }
}

#[test]
fn a_question_comes_before_its_commands_and_the_quiz_comes_last() {
    let slides = walk(&mut present(Source::Lesson("v1".into()), false));
    let describe = |(_, slide, _, commands): &(_, Option<Slide>, _, Vec<String>)| {
        let count =
            commands.iter().filter(|it| it.starts_with("put ") || it.starts_with("get ")).count();
        format!("{} {count}", slide.as_ref().map_or("", Slide::kind))
    };
    assert_eq!(
        Vec::from_iter(slides.iter().map(describe)).join(", "),
        "Question 0, Output 2, Answer 2, Question 2, Output 4, Answer 4, Question 4, Output 6, Answer 6, \
         Question 6, Answer 6, Question 6, Answer 6"
    );
}

#[test]
fn a_count_of_hands_stays_with_its_question_also_after_a_reload() {
    let mut page = present(Source::Lesson("v1".into()), false);
    [Hands(1, 11), Forward].into_iter().for_each(|event| page.send(event));
    page.reload();
    rest(&mut page);
    assert_eq!(page.slides().hands(), [0, 11]);
    page.send(GoTo(SlidePlace { step: 1, ..SlidePlace::default() }));
    assert_eq!(page.slides().hands(), [0; 0]);
}

#[test]
fn slides_pass_no_step_count_as_help_and_do_not_show_an_assigned_lesson() {
    let mut page = present(Source::Lesson("v1".into()), false);
    let progress = Progress::load(&page.stores).expect("the help is stored");
    assert_eq!(STEPS.map(|it| progress.attempt("v1", it).is_helped), [true, false, false]);
    walk(&mut page);
    page.open_lesson(0);
    assert_eq!(page.run().phase, crate::activity::lesson::Phase::Open);

    for source in [Source::Lesson("v1".into()), class()] {
        page.send(assignment(true));
        page.open(Link::slides(source));
        assert!(page.state.slides().is_none());
    }
}

//! Lessons: predictions, hints, finished steps and the learner's place.

use super::page::Page;
use crate::activity::Activity;
use crate::activity::explanation::asks_why;
use crate::activity::learner::progress::{Progress, StepOutcome};
use crate::activity::learner::{LearnerEvent, progress_file, work};
use crate::activity::lesson::Phase;
use crate::activity::lesson::sequence::Onward;
use crate::activity::lesson::update::LessonEvent::*;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::browser::storage::Browser;
use frame::FromLab;
use std::rc::Rc;
use why_data::Question;

fn at_step(step: usize) -> Page {
    let mut page = Page::new();
    page.open_lesson(step);
    page
}

fn solve(page: &mut Page, id: &str) {
    page.enter(&format!("put {id}"));
    page.enter(&format!("get {id}"));
    page.wait();
}

fn outcome(page: &Page, step: &str) -> Option<StepOutcome> {
    Progress::load(&page.stores)?.step_outcome("v1", step)
}

#[test]
fn a_bet_is_marked_only_after_its_experiment_and_quotes_only_that() {
    let mut page = at_step(0);
    page.send(Bet(1));
    page.enter("put a");
    page.wait();
    assert_eq!((page.run().phase, page.evidence()), (Phase::Passed, None));
    page.enter("get a");
    page.enter("get something else");
    page.wait();
    assert_eq!((page.run().predicted, page.evidence()), (Some(1), Some("$ get a".into())));
}

#[test]
fn no_bet_is_taken_after_the_experiment_or_changed_after_the_first_command() {
    let mut page = at_step(0);
    page.enter("get a");
    page.send(Bet(0));
    assert_eq!(page.run().predicted, None);
    let mut page = at_step(0);
    page.send(Bet(0));
    page.send(Bet(1));
    page.enter("ls");
    page.send(Bet(0));
    assert_eq!(page.run().predicted, Some(1));
}

#[test]
fn the_verdict_comes_at_once_and_a_click_ends_a_replay_that_was_asked_for() {
    let mut page = at_step(0);
    page.enter("put a");
    assert_eq!(page.onward(), Onward::NextStep);

    page.send(WatchAgain);
    assert_eq!(page.onward(), Onward::Reveal);
    page.send(Continue);
    assert_eq!((page.run().step_index, page.run().is_explained), (0, true));
    page.send(Continue);
    page.wait();
    let run = page.run();
    assert_eq!((run.step_index, run.phase, run.is_explained), (1, Phase::Open, false));
}

#[test]
fn hints_and_the_bet_survive_a_reload_and_a_reset() {
    let mut page = at_step(1);
    page.send(Bet(1));
    (0..5).for_each(|_| page.send(Hint));
    page.enter("ls");
    page.reload();
    assert_eq!((page.run().step_index, page.run().hints, page.run().predicted), (1, 3, Some(1)));
    page.send(ResetStep);
    page.wait();
    assert_eq!((page.run().hints, page.terminal().len()), (3, 0));
    solve(&mut page, "b");
    assert_eq!(outcome(&page, "b"), Some(StepOutcome::Helped));
    page.reload();
    assert_eq!((page.run().predicted, page.evidence()), (Some(1), Some("$ get b".into())));
}

#[test]
fn a_second_pass_starts_without_the_hints_and_the_bet_of_the_first() {
    let mut page = at_step(0);
    page.send(Bet(1));
    (0..3).for_each(|_| page.send(Hint));
    solve(&mut page, "a");
    page.open_lesson(0);
    assert_eq!((page.run().hints, page.run().predicted), (0, None));
    solve(&mut page, "a");
    assert_eq!(outcome(&page, "a"), Some(StepOutcome::Unaided));
}

#[test]
fn a_finished_step_is_read_again_without_touching_the_session() {
    let mut page = at_step(0);
    page.send(Bet(1));
    solve(&mut page, "a");
    page.send(Continue);
    page.enter("ls");
    let log = page.state.session.branches.clone();
    page.send(Read(0));
    assert_eq!((page.run().step_index, page.run().predicted), (0, Some(1)));
    assert_eq!(page.learning().shown_link().step.as_deref(), Some("a"));
    assert_eq!(page.learner().progress.last_position, Some(("v1".into(), "b".into())));
    page.send(Continue);
    assert_eq!((page.run().step_index, page.terminal().len()), (1, 3));
    page.send(Read(2));
    assert_eq!((page.run().step_index, &page.state.session.branches), (1, &log));
}

#[test]
fn show_me_runs_on_a_copy_and_counts_as_help() {
    let mut page = at_step(1);
    page.enter("mine");
    page.send(Bet(0));
    page.send(ShowSolution);
    page.wait();
    assert_eq!(page.terminal(), ["put b", "get b"]);
    assert_eq!(page.state.page.pane, Pane::Console);
    assert_eq!((page.run().predicted, page.evidence()), (Some(0), Some("$ get b".into())));
    assert_eq!(outcome(&page, "b"), None);
    page.send(EndSolution);
    assert_eq!((page.terminal(), page.run().phase), (vec!["mine"], Phase::Open));
    assert_eq!(page.state.session.branches.all.len(), 1);
    page.reload();
    solve(&mut page, "b");
    assert_eq!(outcome(&page, "b"), Some(StepOutcome::Helped));
}

#[test]
fn going_on_after_show_me_or_skipping_counts_as_skipped() {
    let mut page = at_step(0);
    page.send(ShowSolution);
    page.wait();
    page.send(Continue);
    page.send(Skip);
    page.wait();
    assert_eq!(page.run().step_index, 2);
    assert_eq!(["a", "b"].map(|id| outcome(&page, id)), [Some(StepOutcome::Skipped); 2]);
}

#[test]
fn skip_plays_the_whole_solution_before_the_next_step_begins() {
    let mut page = at_step(0);
    page.send(Skip);
    page.wait();
    assert_eq!((page.terminal()[0], page.run().step_index), ("put a", 1));
}

#[test]
fn earlier_steps_are_played_invisibly_and_do_not_count() {
    let page = at_step(2);
    assert_eq!((page.run().step_index, page.run().phase), (2, Phase::Open));
    assert_eq!((page.terminal().len(), outcome(&page, "a")), (0, None));
}

#[test]
fn a_set_up_ends_with_an_error_if_an_earlier_solution_does_not_pass() {
    let mut page = Page::new();
    page.has_wrong_solution = true;
    page.open_lesson(2);
    page.jump_to(600_000_000);
    assert!(page.state.wants_lock_step());

    page.jump_to(602_000_000);
    assert!(matches!(page.run().phase, Phase::Failed(text) if text.contains("step 1")));
    assert!(!page.state.wants_lock_step());
}

#[test]
fn only_the_first_answer_to_a_quiz_question_counts() {
    let mut page = at_step(3);
    [Answer(0, 1), Answer(0, 0), Answer(1, 0)].into_iter().for_each(|event| page.send(event));
    assert_eq!(Progress::load(&page.stores).and_then(|it| it.quiz_score("v1")), Some((1, 2)));
}

#[test]
fn quiz_answers_survive_a_reload_but_not_a_second_pass() {
    let mut page = at_step(3);
    page.send(Answer(1, 0));
    page.reload();
    assert_eq!(page.learning().answers, [None, Some(0)]);
    page.open_lesson(2);
    solve(&mut page, "c");
    page.send(Continue);
    page.reload();
    assert_eq!((page.run().step_index, &page.learning().answers[..]), (3, &[None, None][..]));
}

#[test]
fn a_progress_file_is_merged_and_another_file_is_refused() {
    let mut page = at_step(0);
    solve(&mut page, "a");
    let mut other = at_step(1);
    solve(&mut other, "b");
    other.send(LearnerEvent::Import("PNG".into()));
    assert!(matches!(other.state.page.library.import_result, Some(Err(_))));
    other.send(LearnerEvent::Import(page.learner().progress.to_text()));
    assert_eq!(["a", "b"].map(|id| outcome(&other, id)), [Some(StepOutcome::Unaided); 2]);
    assert!(matches!(other.state.page.library.import_result, Some(Ok(_))));
}

/// Stored values with every kind of record, each as the page writes it.
fn random_progress(seed: u64) -> [(&'static str, String); 4] {
    let mut random = test_support::XorShift64(seed);
    let mut lessons = "etcd-lab progress 1\n".to_owned();
    let mut drills = String::new();
    for at in 0..random.below(40) {
        let [id, number, flag] = [4, 3, 2].map(|end| random.below(end));
        let lines = [
            format!("step v{id} s{flag} {}\n", ["alone", "helped", "skipped"][number]),
            format!("quiz v{id} {number} 3\nday v{id} {at}\n"),
            format!("help v{id} a {number} {flag}\n"),
            format!("bet v{id} a {number} {flag}\n"),
            format!("path p{id}\nlatest v{id}\nplace v{id} a\nsettled\n"),
        ];
        lessons += &lines[random.below(lines.len())];
        drills += &format!("{} {} d{flag}\n", at / 8, ["c", "m", "h", "f"][id]);
    }
    let mut exam = |seed: u64| {
        let [flag, met] = [2, 2].map(|end| random.below(end));
        let text = format!(
            "etcd-lab exam 1\nattempt cka {seed} 60 5 9\ntask a {flag} 1 s=A\ncheck 0 {met} no key\n"
        );
        practice::Attempt::parse(&text).unwrap().to_text()
    };
    [
        ("etcd-lab.lessons", Progress::parse(&lessons).unwrap().to_text()),
        ("etcd-lab.drills", drills),
        ("etcd-lab.exam.cka", exam(1)),
        ("etcd-lab.exam.cka.2", exam(2)),
    ]
}

#[test]
fn a_progress_file_moves_everything_and_loading_it_again_changes_nothing() {
    for seed in 1..=200 {
        let stored = random_progress(seed);
        let first = Page::new();
        stored.iter().for_each(|(key, text)| first.stores.write(key, text));
        let file = progress_file::export(&first.stores, &work::list(&first.stores), false, None);

        let mut second = Page::new();
        for file in [file.replace('\n', "\r\n"), file] {
            second.send(LearnerEvent::Import(file));
            assert!(matches!(second.state.page.library.import_result, Some(Ok(_))));
            for (key, text) in &stored {
                assert_eq!(second.stores.read(key).as_ref(), Some(text), "seed {seed}");
            }
        }
    }
}

#[test]
fn the_damaged_lines_of_a_progress_file_are_reported_and_the_others_loaded() {
    let mut page = Page::new();
    page.send(LearnerEvent::Import(
        "etcd-lab progress 1\n\nday v1 x\ndrill 7\nexam 0 ?\nstep v1 a alone".into(),
    ));
    assert_eq!(outcome(&page, "a"), Some(StepOutcome::Unaided));
    let error = page.state.page.library.import_result.clone().unwrap().unwrap_err();
    assert!(error.ends_with("3 in all, beginning at line 3."), "{error}");
}

#[test]
fn two_tabs_that_write_at_the_same_time_keep_each_others_progress() {
    let browser = Rc::new(Browser::default());
    let mut tabs = [(); 2].map(|()| Page::in_browser(browser.clone()));
    browser.is_full.set(true);
    for (step, (page, id)) in tabs.iter_mut().zip(["a", "b"]).enumerate() {
        page.open_lesson(step);
        solve(page, id);
    }
    browser.is_full.set(false);
    tabs.iter_mut().for_each(|page| page.send(LearnerEvent::CatchUp));

    let later = Page::in_browser(browser);
    assert_eq!(["a", "b"].map(|id| outcome(&later, id)), [Some(StepOutcome::Unaided); 2]);
}

#[test]
fn an_explanation_waits_for_its_own_facts_and_ends_with_the_step() {
    let mut page = at_step(0);
    page.send(Question::Leader);
    let call = page.state.session.diagram.question.as_ref().expect("it was asked").call;
    let answer = |call| Event::FromLab(FromLab::Timeline { call, answer: Vec::new() });
    page.state.reduce(answer(call + 1));
    assert!(!page.state.session.is_explaining());
    page.state.reduce(answer(call));
    assert!(page.state.session.is_explaining());
    solve(&mut page, "a");
    page.send(NextStep);
    assert!(!page.state.session.is_explaining());
}

#[test]
fn an_exam_is_never_explained_and_an_incident_only_once_it_is_resolved() {
    for (id, offers) in
        [("v1", [true; 2]), ("incident.quota.1", [false, true]), ("exam.cka.1", [false; 2])]
    {
        let mut page = at_step(0);
        let Activity::Lesson(learning) = &mut page.state.activity else { panic!("no lesson") };
        let learning = Rc::make_mut(learning);
        Rc::make_mut(learning.lesson.as_mut().expect("a lesson")).id = id.into();
        learning.link.lesson = id.into();
        page.send(Question::Leader);
        let is_open = page.state.session.diagram.question.is_some();
        solve(&mut page, "a");
        assert_eq!([is_open, page.state.offers_explanations()], offers, "{id}");
    }
    assert_eq!(["sleep 1;lab  why leader", "echo why lab"].map(asks_why), [true, false]);
}

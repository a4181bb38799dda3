//! Coming back continues the work, and only a person deletes it.

use super::page::Page;
use super::puzzles::{assignment, work as assigned_work};
use crate::activity::drill::update::DrillEvent;
use crate::activity::handle::PageRequest;
use crate::activity::learner::assignment::AssignmentEvent;
use crate::activity::learner::drill_results::{Outcome, Results};
use crate::activity::learner::drill_set::DrillSet;
use crate::activity::learner::work::{self, Kind};
use crate::activity::learner::{LearnerEvent, exam_store, progress_file};
use crate::activity::lesson::update::LessonEvent;
use crate::activity::link::Link;
use crate::activity::update::Effect;
use crate::browser::storage::Stores;
use crate::session::stored::{self, Summary};
use classroom::Submission;
use practice::Attempt;
use session_format::{Session, file};
use session_input::{RecordedInput, SessionInput, SessionLog};
use std::rc::Rc;

fn page() -> Page {
    let mut page = Page::new();
    page.keeps_sessions = true;
    page
}

/// The lesson, at its second step.
fn half_lesson() -> Page {
    let mut page = page();
    page.open_lesson(0);
    ["mine", "put a"].into_iter().for_each(|line| page.enter(line));
    page.send(LessonEvent::NextStep);
    page.wait();
    page
}

fn has_line(page: &Page, line: &str) -> bool {
    page.terminal().contains(&line)
}

fn export(stores: &Stores, has_uploads: bool) -> String {
    let uploads: progress_file::Uploads<'_> = Some(&|_| None);
    progress_file::export(stores, &work::list(stores), false, uploads.filter(|_| has_uploads))
}

#[test]
fn a_lesson_continues_on_the_learners_cluster_unless_the_address_names_another_step() {
    let mut page = half_lesson();
    page.next_day();
    assert!(has_line(&page, "mine") && page.run().step_index == 1);

    page.open_lesson(2);
    assert!(!has_line(&page, "mine"));
    page.open(Link::lesson("v1"));
    assert!(has_line(&page, "mine") && page.run().step_index == 1);
    page.save();
    assert_eq!(stored::summaries(&page.stores, "").len(), 1);
}

#[test]
fn a_session_with_a_step_that_no_longer_exists_opens_as_a_playground() {
    let mut page = page();
    let input = RecordedInput { time_us: 0, what: SessionInput::StepBegins { id: "gone".into() } };
    store_session(&page.stores, "lesson=v1&step=gone", vec![input]);
    page.open(Link::lesson("v1"));
    assert!(
        page.effects.iter().any(|it| matches!(it, Effect::Request(PageRequest::OpenStored(_))))
    );
    assert!(page.state.page.notices[0].contains("opens as a playground"));
    assert!(stored::summaries(&page.stores, "")[0].is_playground());
}

fn store_session(stores: &Stores, query: &str, inputs: Vec<RecordedInput>) {
    let mut session =
        Session::from_log(query.into(), SessionLog { inputs, ..SessionLog::default() });
    session.view.push((stored::HAS_STAND_INS.into(), "1".into()));
    let summary = Summary { query: query.into(), ..Summary::default() };
    stores.write(
        "etcd-lab.session.1",
        &summary.to_value(&file::encode(&session, file::UploadPolicy::Reference).text),
    );
}

#[test]
fn a_set_continues_with_its_cluster_and_its_hint_and_a_finished_drill_leaves_no_session() {
    let mut page = page();
    let set =
        |seed| LearnerEvent::BeginSet(DrillSet::new("today", vec!["ask".into(), "x".into()], seed));
    page.send(set(7));
    page.enter("put ask");
    page.next_day();
    assert_eq!(page.drill().link.id.as_deref(), Some("x"));

    page.enter("mine");
    page.send(DrillEvent::Hint);
    page.next_day();
    page.open_lesson(0);
    page.send(set(99));
    assert!(has_line(&page, "mine"));
    page.enter("put x");
    page.send(DrillEvent::Next);
    assert_eq!(Vec::from_iter(Results::load(&page.stores).of("x")), [(100, Outcome::Hinted)]);
    assert_eq!(
        Vec::from_iter(work::list(&page.stores).into_iter().map(|it| it.kind)),
        [Kind::Progress]
    );
}

#[test]
fn an_attempts_session_is_only_its_own_and_its_result_opens_only_with_its_code() {
    let mut page = page();
    page.send(assignment(true));
    page.open_lesson(0);
    page.enter("solution");
    page.next_day();
    assert!(has_line(&page, "solution"));
    assert!(!export(&page.stores, true).contains("solution"));

    for event in [AssignmentEvent::Name("Ann".into()), AssignmentEvent::HandIn] {
        page.send(event);
    }
    assert!(page.learner().classroom.owes_file);
    page.send(AssignmentEvent::Saved);
    let first = page.learner().classroom.active.clone().expect("it is active");
    page.next_day();
    let second = page.learner().classroom.active.clone().expect("it is active");
    assert!(second.learner == 1 && !has_line(&page, "solution"));
    assert_eq!(second.find_learner(&page.stores, "Ann"), None);

    let started_s = first.work.started_ms.expect("it has begun") / 1000;
    let items = vec![Default::default(); 2];
    let result = Submission {
        assignment: first.assignment.clone(),
        name: "Ann".into(),
        started_s,
        time_used_s: 0,
        items,
    };
    let of_another = Submission { started_s: started_s + 1, ..result.clone() };
    let found = [result.to_file(), result.to_code(), of_another.to_code()]
        .map(|it| second.find_by_result(&page.stores, &it));
    assert_eq!(found, [Some(0), Some(0), None]);
}

#[test]
fn a_result_that_was_never_saved_is_found_by_its_name_but_cannot_be_overwritten() {
    let mut page = page();
    page.send(assignment(true));
    page.open_lesson(0);
    use AssignmentEvent::{ContinueAs, HandIn, Name, Reopen, Saved, StartAsNewLearner, Unlock};
    for event in [
        Name("Ann".into()),
        HandIn,
        StartAsNewLearner,
        ContinueAs(0),
        Saved,
        Reopen,
        Name("Ben".into()),
    ] {
        page.send(event);
    }
    assert!(assigned_work(&page).name == "Ann" && assigned_work(&page).ended_ms.is_some());

    for event in [StartAsNewLearner, Unlock(0), Reopen] {
        page.send(event);
    }
    assert!(assigned_work(&page).ended_ms.is_none());
}

fn attempt(started_ms: u64, ended_ms: Option<u64>) -> Attempt {
    Attempt {
        exam: "cka".into(),
        seed: 7,
        limit_s: 600,
        started_ms: Some(started_ms),
        ended_ms,
        ..Attempt::default()
    }
}

#[test]
fn every_retaken_attempt_is_kept_and_moves_with_the_file() {
    let first = page();
    for at in 1..=30 {
        exam_store::import(&first.stores, attempt(at, Some(at)));
        exam_store::retake(&first.stores, "cka", 7);
    }
    let mut second = page();
    for _ in 0..2 {
        second.send(LearnerEvent::Import(export(&first.stores, false)));
        assert_eq!(exam_store::own_attempts(&second.stores).count(), 30);
    }
}

#[test]
fn setting_the_date_back_adds_no_time() {
    let mut page = page();
    page.now_ms = 10_000_000;
    exam_store::import(&page.stores, attempt(page.now_ms, None));
    page.send(assignment(true));
    page.open_lesson(0);
    page.now_ms += 100_000;
    page.send(LearnerEvent::Tick);

    page.now_ms -= 3_600_000;
    page.send(LearnerEvent::Tick);
    let exam = exam_store::latest(&page.stores, &|_| true).expect("it is stored");
    assert_eq!(
        [exam.elapsed_s(page.now_ms), assigned_work(&page).elapsed_s(page.now_ms)],
        [100; 2]
    );
}

#[test]
fn the_file_moves_all_work_and_loading_it_again_changes_nothing() {
    let mut first = half_lesson();
    first.save();
    let others = [
        ("etcd-lab.history.1", "ls\u{1e}two\nlines \\n"),
        ("etcd-lab.demonstration.5", "etcd-lab demonstration 1\n"),
        ("etcd-lab.results", "CODE mail\n"),
        ("etcd-lab.assign", "title x\n"),
    ];
    others
        .iter()
        .chain(&[("etcd-lab.salt", "12345")])
        .for_each(|(key, text)| first.stores.write(key, text));
    let session = work::list(&first.stores).remove(0);
    first.send(LearnerEvent::Rename(session.name_key().expect("a key"), " Mine ".into()));
    let file = export(&first.stores, false);
    assert!(!file.contains("12345"));

    let mut second = page();
    let names = |page: &Page| {
        Vec::from_iter(work::list(&page.stores).into_iter().map(|it| (it.keys, it.name)))
    };
    for file in [file.replace('\n', "\r\n"), file.clone() + "work etcd-lab.salt\t1\n"] {
        second.send(LearnerEvent::Import(file));
        assert_eq!(names(&second), names(&first));
    }
    assert!(others.iter().all(|(key, text)| second.stores.read(key).as_deref() == Some(text)));
    assert_eq!(
        (second.stores.read("etcd-lab.salt"), names(&second)[0].1.as_deref()),
        (None, Some("Mine"))
    );
    second.next_day();
    assert!(has_line(&second, "mine"));

    // An older file does not take newer work back.
    second.enter("later");
    second.save();
    second.send(LearnerEvent::Import(file));
    second.next_day();
    assert!(has_line(&second, "later") && stored::summaries(&second.stores, "").len() == 1);
}

#[test]
fn uploads_and_their_drafts_go_into_the_file_only_on_request_and_are_deleted_with_their_session() {
    let mut page = page();
    let what = SessionInput::Upload {
        host: "client".into(),
        name: "a".into(),
        content: Some("abc".into()),
    };
    store_session(&page.stores, "seed=1", vec![RecordedInput { time_us: 0, what }]);
    let seed = SessionLog::default().options.seed;
    page.stores.write(&format!("etcd-lab.draft.{seed} 0 client 1 a"), "1\nunsaved");
    for has_uploads in [false, true] {
        let file = export(&page.stores, has_uploads);
        assert_eq!(["=YWJj", "unsaved"].map(|it| file.contains(it)), [has_uploads; 2]);
    }

    page.send(LearnerEvent::Delete(Rc::new(work::list(&page.stores).remove(0))));
    assert_eq!(page.stores.keys(), [""; 0]);
}

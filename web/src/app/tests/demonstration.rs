//! The editor of demonstrations, and presenting the timed lesson that it makes.

use super::page::{AfterStep, Page};
use crate::activity::event::Signal::{FollowScript, LineEntered};
use crate::activity::learner::progress::Progress;
use crate::activity::lesson::Phase;
use crate::activity::lesson::update::LessonEvent::*;
use crate::activity::workbench::Event;
use crate::activity::workbench::page::PageEvent;
use crate::place::demonstration::drafts::{OPEN_KEY, load_all, words};
use crate::place::demonstration::update::{Editor, EditorEvent, StepEdit, Surroundings};
use crate::views::Tab;
use frame::{FromLab, session};
use session_format::demonstration::{Problem, View};
use session_input::LineResult;

fn around(page: &Page) -> Surroundings<'_> {
    Surroundings { state: &page.state, stores: &page.stores, now_ms: page.now_ms }
}

/// Enters a line that ends at once, and lets some time pass.
fn run(page: &mut Page, line: &str) {
    page.state.session.ready = true;
    page.enter(line);
    let index = page.state.session.branches.applied - 1;
    let result = LineResult { ended_us: page.state.session.frame.time_us, ..LineResult::default() };
    page.state.reduce(Event::FromLab(FromLab::Session(session::Event::Finished { index, result })));
    page.wait();
}

fn edit(editor: &mut Editor, page: &Page, events: impl IntoIterator<Item = EditorEvent>) {
    events.into_iter().for_each(|event| editor.update(event, &around(page)));
}

fn titles(editor: &Editor) -> Vec<String> {
    editor.draft.steps.iter().map(|it| it.shown_title()).collect()
}

#[test]
fn earlier_and_later_commands_become_steps_with_the_views_in_which_they_were_entered() {
    let mut page = Page::new();
    page.wait();
    run(&mut page, "put a");
    page.state.reduce(Event::Tab(Some(Tab::Keys)));
    run(&mut page, "put b");
    page.state.reduce(Event::Tab(Some(Tab::Log)));
    let mut editor = Editor::open(&around(&page));

    edit(&mut editor, &page, [EditorEvent::Step(1, StepEdit::Title("Mine".into()))]);
    run(&mut page, "put c");
    page.state.reduce(Event::Tab(None));
    edit(&mut editor, &page, [EditorEvent::Follow]);
    assert_eq!(titles(&editor), ["put a", "Mine", "put c"]);
    let views = Vec::from_iter(editor.draft.steps.iter().map(|it| it.view));
    assert_eq!(views, [View::Cluster, View::Keys, View::Log]);
}

#[test]
fn a_draft_survives_a_reload_and_another_session() {
    let mut page = Page::new();
    page.wait();
    ["put a", "put b", "put c"].into_iter().for_each(|line| run(&mut page, line));
    let mut editor = Editor::open(&around(&page));
    assert_eq!(editor.selected, None, "it opens on the list");
    edit(
        &mut editor,
        &page,
        [EditorEvent::Delete(0), EditorEvent::Undo, EditorEvent::Delete(2), EditorEvent::Merge(1)],
    );
    assert_eq!((titles(&editor), editor.draft.steps[0].commands.len()), (vec!["put a".into()], 2));
    assert_eq!(Editor::open(&around(&page)).draft, editor.draft);

    let mut other = Page::new();
    other.stores = page.stores.clone();
    other.wait();
    run(&mut other, "put z");
    let mut reopened = Editor::open(&around(&other));
    assert!(reopened.is_detached && reopened.draft == editor.draft);
    edit(&mut reopened, &other, [EditorEvent::OpenPresent]);
    assert_eq!((titles(&reopened), load_all(&page.stores).len()), (vec!["put z".into()], 2));
    edit(&mut reopened, &other, [EditorEvent::DeleteDraft, EditorEvent::Follow]);
    assert_eq!(load_all(&page.stores), [(editor.key, editor.draft)]);
}

#[test]
fn a_question_gives_no_lesson_until_it_is_complete() {
    let mut page = Page::new();
    run(&mut page, "put a");
    let mut editor = Editor::open(&around(&page));
    for (change, problem) in [
        (StepEdit::HasQuestion(true), Some(Problem::NoQuestionText(0))),
        (StepEdit::Question("Why?".into()), Some(Problem::NoRightOption(0))),
        (StepEdit::AddOption, Some(Problem::EmptyOption(0))),
        (StepEdit::Answer(2), Some(Problem::EmptyOption(0))),
        (StepEdit::Option(2, "Maybe".into()), None),
        (StepEdit::RemoveOption(0), None),
        (StepEdit::RemoveOption(0), None),
    ] {
        edit(&mut editor, &page, [EditorEvent::Step(0, change)]);
        assert_eq!(editor.draft.problem(), problem);
    }
    let question = editor.draft.steps[0].question.clone().expect("a question");
    assert_eq!((question.options, question.answer), (vec!["No".into(), "Maybe".into()], Some(1)));
}

fn present(step: usize) -> Page {
    let mut page = Page::new();
    page.is_timed = true;
    page.state.reduce(PageEvent::Present(true));
    page.open_lesson(step);
    talk(&mut page, 5);
    page
}

fn talk(page: &mut Page, turns: usize) {
    (0..turns).for_each(|_| page.wait());
}

fn play_step(page: &mut Page, turns: usize) {
    talk(page, turns);
    page.send(PlaySolution);
    talk(page, 3 + turns);
    assert_eq!(page.run().phase, Phase::Passed);
    page.send(NextStep);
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

#[test]
fn a_timed_lesson_plays_the_same_however_long_the_teacher_talks() {
    for (first, turns) in [(0, 0), (0, 50), (2, 1)] {
        let mut page = present(first);
        (first..3).for_each(|_| play_step(&mut page, turns));
        assert_eq!(commands(&page), script(), "{first} {turns}");
    }
}

#[test]
fn the_teacher_leaves_the_script_and_the_next_key_returns_to_it() {
    for leaves_before_step in [true, false] {
        let mut page = present(0);
        play_step(&mut page, 0);
        if !leaves_before_step {
            page.send(PlaySolution);
            talk(&mut page, 3);
        }
        let paused_us = page.state.session.frame.time_us;
        assert!(!page.has_left_script());

        page.send(LineEntered("get other".into()));
        page.enter("get other");
        talk(&mut page, 9);
        assert!(page.has_left_script() && page.state.session.frame.time_us > paused_us);

        page.send(if leaves_before_step { PlaySolution } else { NextStep });
        talk(&mut page, 9);
        assert!(!page.has_left_script());
        assert!(page.terminal().contains(&"put a") && !page.terminal().contains(&"get other"));
        assert!(page.terminal().contains(&"get b"));
        if leaves_before_step {
            assert_eq!(page.run().phase, Phase::Passed, "one press returns and plays");
            page.send(NextStep);
        }
        (page.run().step_index..3).for_each(|_| play_step(&mut page, 0));
        assert_eq!(commands(&page), script());
    }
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

#[test]
fn a_title_names_the_action() {
    let mut page = Page::new();
    page.wait();
    ["lab kill m1", "lab heal", "put a"].into_iter().for_each(|line| run(&mut page, line));
    assert_eq!(titles(&Editor::open(&around(&page))), ["Kill m1", "Heal the network", "put a"]);
}

#[test]
fn the_slides_of_a_timed_lesson_are_played_without_a_trace_in_the_progress() {
    let mut page = present(0);
    let before = Progress::load(&page.stores);
    for (at, event) in [Preview, PreviewNextStep].into_iter().enumerate() {
        page.send(event);
        talk(&mut page, 3);
        page.send(PlaySolution);
        talk(&mut page, 3);
        let run = page.learning().active_run();
        assert_eq!((run.step_index, &run.phase), (at, &Phase::Passed));
    }

    page.send(EndSolution);
    talk(&mut page, 1);
    let run = page.learning().active_run();
    assert_eq!((run.step_index, &run.phase), (0, &Phase::Open));
    assert_eq!((Progress::load(&page.stores), page.state.session.branches.all.len()), (before, 1));
}

#[test]
fn two_tabs_keep_each_others_changes_of_a_draft() {
    let mut page = Page::new();
    page.wait();
    run(&mut page, "put a");
    let mut first = Editor::open(&around(&page));
    let mut second = first.clone();

    edit(&mut second, &page, [EditorEvent::Step(0, StepEdit::Notes("From the second".into()))]);
    run(&mut page, "put b");
    edit(&mut first, &page, [EditorEvent::Follow]);
    edit(&mut second, &page, [EditorEvent::Title("Week 1".into())]);

    let [(_, draft)] = &load_all(&page.stores)[..] else { panic!("not one draft") };
    assert_eq!((&*draft.title, &*draft.steps[0].notes), ("Week 1", "From the second"));
    assert_eq!(draft.steps.len(), 2);
}

#[test]
fn a_link_becomes_a_draft_again_but_only_once() {
    let mut teacher = Page::new();
    teacher.wait();
    run(&mut teacher, "put a");
    let mut editor = Editor::open(&around(&teacher));
    edit(&mut editor, &teacher, [EditorEvent::Step(0, StepEdit::Notes("Ask first".into()))]);
    let files = editor.draft.to_files(&words()).expect("a complete draft");
    let link = session_format::lesson_link::encode(&files).expect("a small lesson");

    let mut page = Page::new();
    for fragment in [link.as_str(), &link, "l=cut"] {
        page.wait();
        page.stores.tab.write(OPEN_KEY, fragment);
        assert_eq!(Editor::open(&around(&page)).is_link_refused, fragment != link);
        let [(_, draft)] = &load_all(&page.stores)[..] else { panic!("not one draft") };
        assert_eq!(draft.to_files(&words()).as_ref(), Ok(&files));
    }
}

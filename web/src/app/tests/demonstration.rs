//! The editor of demonstrations.

use super::page::Page;
use super::presenting::rest;
use crate::activity::link::Link;
use crate::activity::slides::deck::Deck;
use crate::activity::workbench::Event;
use crate::activity::workbench::editor::{Editor, Selection};
use crate::place::demonstration::Opening;
use crate::place::demonstration::drafts::{load_all, words};
use crate::place::demonstration::edits::{Edit, StepEdit};
use crate::place::demonstration::update::{Beside, EditorEvent, Surroundings};
use crate::session::params::{SlidePlace, SlidesLink};
use crate::views::Tab;
use frame::{FromLab, session};
use session_format::demonstration::{Draft, Part, Problem, Step, View};
use session_input::LineResult;
use test_support::XorShift64;

/// Enters a line that ends at once, and lets some time pass.
fn run(page: &mut Page, line: &str) {
    page.state.session.ready = true;
    page.enter(line);
    let index = page.state.session.branches.applied - 1;
    let result = LineResult { ended_us: page.state.session.frame.time_us, ..LineResult::default() };
    page.state.reduce(Event::FromLab(FromLab::Session(session::Event::Finished { index, result })));
    page.wait();
}

/// Applies events, and shows what the page would show beside the list.
fn send(editor: &mut Editor, page: &mut Page, events: impl IntoIterator<Item = EditorEvent>) {
    for event in events {
        let around = Surroundings {
            state: &page.state,
            stores: &page.stores,
            language: "en".into(),
            now_ms: page.now_ms,
        };
        let place = match editor.update(event, &around) {
            Beside::Slide(row) => {
                Some(SlidePlace { part: row.part, step: row.step.unwrap_or(0), slide: 0 })
            }
            Beside::Same => page.state.slides().map(|it| it.place()),
            Beside::Playground if page.state.slides().is_some() => {
                page.open(Link::Playground);
                None
            }
            Beside::Playground => None,
        };
        if let Some(place) = place {
            page.open(Link::Slides(SlidesLink { place, ..SlidesLink::new(editor.source()) }));
        }
    }
}

fn open(page: &mut Page, opening: Opening) -> Editor {
    let mut editor = Editor::default();
    send(&mut editor, page, [EditorEvent::Open(opening)]);
    editor
}

fn record(lines: &[&str]) -> (Page, Editor) {
    let mut page = Page::new();
    page.wait();
    lines.iter().for_each(|line| run(&mut page, line));
    let editor = open(&mut page, Opening::Playground);
    (page, editor)
}

fn change(edit: StepEdit) -> EditorEvent {
    EditorEvent::Edit(Edit::Step(edit))
}

fn row(part: usize, step: usize) -> Selection {
    Selection { part, step: Some(step) }
}

fn titles(editor: &Editor) -> Vec<String> {
    editor.draft.steps().map(Step::shown_title).collect()
}

#[test]
fn earlier_and_later_commands_become_steps_with_the_views_in_which_they_were_entered() {
    let mut page = Page::new();
    page.wait();
    run(&mut page, "lab kill m1");
    page.state.reduce(Event::Tab(Some(Tab::Keys)));
    run(&mut page, "put b");
    page.state.reduce(Event::Tab(Some(Tab::Log)));
    let mut editor = open(&mut page, Opening::Playground);

    send(&mut editor, &mut page, [change(StepEdit::Title("Mine".into()))]);
    run(&mut page, "put c");
    page.state.reduce(Event::Tab(None));
    send(&mut editor, &mut page, [EditorEvent::Follow]);
    assert_eq!(titles(&editor), ["Kill m1", "Mine", "put c"]);
    let views = Vec::from_iter(editor.draft.steps().map(|it| it.view));
    assert_eq!(views, [View::Cluster, View::Keys, View::Log]);
}

#[test]
fn a_draft_survives_a_reload_and_records_another_session_only_on_request() {
    let (mut page, mut editor) = record(&["put a", "put b", "put c"]);
    send(&mut editor, &mut page, [Edit::Delete, Edit::Merge].map(EditorEvent::Edit));
    assert_eq!(
        (titles(&editor), editor.draft.parts[0].steps[0].commands.len()),
        (vec!["put a".into()], 2)
    );
    assert_eq!(open(&mut page, Opening::Playground).draft, editor.draft);

    let mut other = Page::new();
    other.stores = page.stores.clone();
    other.wait();
    run(&mut other, "put z");
    let mut reopened = open(&mut other, Opening::Restored(editor.key.clone()));
    assert!(reopened.is_detached && reopened.draft == editor.draft);
    send(&mut reopened, &mut other, [EditorEvent::Record]);
    assert_eq!(
        (titles(&reopened), reopened.draft.parts.len()),
        (vec!["put a".into(), "put z".into()], 2)
    );
    assert_eq!(load_all(&page.stores), [(editor.key, Draft::clone(&reopened.draft))]);
}

#[test]
fn a_question_gives_no_lesson_until_it_is_complete() {
    let (mut page, mut editor) = record(&["put a"]);
    for (edit, problem) in [
        (StepEdit::HasQuestion(true), Some(Problem::NoQuestionText(0))),
        (StepEdit::Question("Why?".into()), Some(Problem::NoRightOption(0))),
        (StepEdit::AddOption, Some(Problem::EmptyOption(0))),
        (StepEdit::Answer(Some(2)), Some(Problem::EmptyOption(0))),
        (StepEdit::Option(2, "Maybe".into()), None),
        (StepEdit::RemoveOption(0), None),
        (StepEdit::RemoveOption(0), None),
    ] {
        send(&mut editor, &mut page, [change(edit)]);
        assert_eq!(editor.draft.parts[0].problem(), problem);
        assert_eq!(editor.draft.to_lesson().is_some(), problem.is_none());
    }
    let question = editor.draft.parts[0].steps[0].question.clone().expect("a question");
    assert_eq!((question.options, question.answer), (vec!["No".into(), "Maybe".into()], Some(1)));
}

#[test]
fn any_number_of_changes_is_undone_and_redone_and_each_draft_is_stored_and_fits_a_link() {
    for seed in 1..=12 {
        let mut rng = XorShift64(seed);
        let (mut page, mut editor) = record(&["put a", "put b"]);
        let mut history = vec![editor.draft.clone()];
        for turn in 0..25 {
            let mut any_row = || Selection {
                part: rng.below(3),
                step: Some(rng.below(3)).filter(|_| rng.below(4) > 0),
            };
            let [from, to] = [any_row(), any_row()];
            let built_in = ["v1", "introduction/all"][rng.below(2)].into();
            let edit = match rng.below(9) {
                0 => Edit::AddParts(vec![Part { built_in, ..Part::default() }]),
                1 => Edit::AddStep(Box::default()),
                2 => Edit::Move { from, to },
                3 if editor.draft.parts.len() > 1 => Edit::Delete,
                4 => Edit::Merge,
                5 => Edit::Step(StepEdit::HasQuestion(turn % 2 == 0)),
                6 => Edit::Step(StepEdit::Commands(format!("put {turn}"))),
                7 => Edit::Step(StepEdit::Mark(format!("\t{turn}"))),
                _ => Edit::Step(StepEdit::View(View::Keys)),
            };
            send(&mut editor, &mut page, [EditorEvent::Select(from), EditorEvent::Edit(edit)]);
            history.extend(Some(editor.draft.clone()).filter(|it| history.last() != Some(it)));

            assert_eq!(load_all(&page.stores), [(editor.key.clone(), Draft::clone(&editor.draft))]);
            let linked = Draft::from_link(&editor.draft.to_link().expect("it is small"))
                .expect("it is whole");
            let scripts = |draft| {
                Vec::from_iter(
                    Deck::new(draft, &page.state.page.library, None)
                        .parts
                        .into_iter()
                        .map(|it| it.script),
                )
            };
            assert_eq!(scripts(&linked), scripts(&editor.draft), "seed {seed}");
        }

        for (event, drafts) in [
            (EditorEvent::Undo, Vec::from_iter(history.iter().rev())),
            (EditorEvent::Redo, Vec::from_iter(&history)),
        ] {
            for draft in drafts {
                assert_eq!(editor.draft, *draft, "seed {seed}");
                send(&mut editor, &mut page, [event.clone()]);
            }
        }
    }
}

#[test]
fn typing_a_sentence_is_one_change_and_a_built_in_part_stores_only_that() {
    let mut page = Page::new();
    let mut editor = open(&mut page, Opening::BuiltIn("v1".into()));
    send(&mut editor, &mut page, [EditorEvent::Select(row(0, 1))]);
    send(
        &mut editor,
        &mut page,
        ["W", "Wh", "Why?"].map(|it| change(StepEdit::Question(it.into()))),
    );
    rest(&mut page);
    assert_eq!((page.slides().sentence(), editor.undo.len()), ("Why?".into(), 1));
    assert!(!editor.draft.to_text().contains("put b"));
}

#[test]
fn a_step_that_no_longer_gives_its_outcome_is_marked_until_that_is_accepted() {
    let mut page = Page::new();
    let mut editor = open(&mut page, Opening::BuiltIn("v1".into()));
    let mut failed_after = |events: Vec<EditorEvent>| {
        send(&mut editor, &mut page, events);
        (0..120).for_each(|_| page.wait());
        rest(&mut page);
        page.slides().part().map(|it| it.failed_steps())
    };
    assert_eq!(failed_after(vec![EditorEvent::Select(row(0, 1))]), Some(vec![]));
    assert_eq!(failed_after(vec![change(StepEdit::Commands("put other".into()))]), Some(vec![1]));
    assert_eq!(failed_after(vec![change(StepEdit::Accept)]), Some(vec![]));
}

#[test]
fn two_tabs_keep_each_others_changes_of_a_draft() {
    let (mut page, mut first) = record(&["put a"]);
    let mut second = first.clone();

    send(&mut second, &mut page, [change(StepEdit::Notes("From the second".into()))]);
    run(&mut page, "put b");
    send(&mut first, &mut page, [EditorEvent::Follow]);
    send(&mut second, &mut page, [EditorEvent::Edit(Edit::Title("Week 1".into()))]);

    let [(_, draft)] = &load_all(&page.stores)[..] else { panic!("not one draft") };
    assert_eq!((&*draft.title, &*draft.parts[0].steps[0].notes), ("Week 1", "From the second"));
    assert_eq!(draft.steps().count(), 2);
}

#[test]
fn a_link_becomes_a_draft_again_but_only_once() {
    let (mut teacher, mut editor) = record(&["put a"]);
    send(&mut editor, &mut teacher, [change(StepEdit::Notes("Ask first".into()))]);
    let files = |draft: &Draft| draft.to_lesson().and_then(|it| it.to_files(&words()).ok());
    let own = files(&editor.draft).expect("a complete draft");

    for link in
        [session_format::lesson_link::encode(&own), editor.draft.to_link()].into_iter().flatten()
    {
        let mut page = Page::new();
        for fragment in [link.as_str(), &link, "l=cut"] {
            page.wait();
            assert_eq!(
                open(&mut page, Opening::Link(fragment.into())).is_link_refused,
                fragment != link
            );
            let [(_, draft)] = &load_all(&page.stores)[..] else { panic!("not one draft") };
            assert_eq!(files(draft).as_ref(), Some(&own));
        }
    }
}

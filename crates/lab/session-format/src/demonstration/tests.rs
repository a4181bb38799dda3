//! Recording, the teacher's text in a lesson's files, and the two stored formats.

use lesson_data::{Block, Inline, Lesson};
use proptest::collection::vec;
use proptest::prelude::*;
use session_input::editor::{Request, WriteMode};
use session_input::{Action, LineResult, ProcessAction, RecordedInput, SessionInput, SessionLog};

use super::files::to_one_line;
use super::*;
use crate::DecodeProblem;
use crate::lesson_link::{self, File};

fn words() -> Words {
    Words {
        title: "Demonstration".into(),
        goal: "Run the commands above.".into(),
        not_yet: "enter them exactly as shown.".into(),
    }
}

fn line(host: &str, line: &str) -> SessionInput {
    SessionInput::Exec { host: host.into(), line: line.into() }
}

fn kill(member: &str) -> SessionInput {
    SessionInput::Act(Action::Member { kind: ProcessAction::Kill, member: member.into() })
}

/// Each input has its time and, if it has a result, the time of that. Both are in seconds.
fn log(inputs: Vec<(u64, SessionInput, Option<u64>)>) -> SessionLog {
    let mut log = SessionLog { end_us: 100_000_000, ..SessionLog::default() };
    for (index, (time_s, what, ended_s)) in (0..).zip(inputs) {
        log.inputs.push(RecordedInput { time_us: time_s * 1_000_000, what });
        let result = |it| (index, LineResult { ended_us: it * 1_000_000, ..LineResult::default() });
        log.results.extend(ended_s.map(result));
    }
    log
}

fn record(log: &SessionLog) -> Part {
    let mut draft = Part::new("", &log.options);
    draft.record(log);
    draft
}

fn commands(draft: &Part) -> Vec<String> {
    let join = |step: &Step| Vec::from_iter(step.commands.iter().map(|it| &*it.text)).join("\n");
    draft.steps.iter().map(join).collect()
}

fn compile(files: &[File]) -> Lesson {
    let files = files.iter().map(|(path, bytes)| (path.clone(), Some(bytes.clone()))).collect();
    let mut course = lesson::Sources::from_author_files(&files, &|name, _| name.into()).compile();
    assert_eq!(course.problems, []);
    course.lessons.remove(0).lessons.remove(0)
}

#[test]
fn commands_and_clicks_of_all_terminals_become_steps_of_the_first() {
    let log = log(vec![
        (2, line("client:1", "etcdctl watch a"), None),
        (4, line("client", "etcdctl put a 1"), Some(4)),
        (5, line("client", "lab hold"), Some(5)),
        (6, SessionInput::Act(Action::Reseed { seed: 4 }), Some(6)),
        (6, kill("m1"), Some(6)),
        (8, line("node01", "cat 'a b'"), Some(8)),
        (9, line("client", "sleep 500"), None),
    ]);
    let expected = [
        "etcdctl watch a &",
        "etcdctl put a 1",
        "lab reseed 4\nlab kill m1",
        "ssh node01 'cat '\\''a b'\\'''",
    ];
    let draft = record(&log);
    assert_eq!(commands(&draft), expected);
    assert_eq!(draft.steps[2].shown_title(), "lab kill m1");
}

#[test]
fn following_a_session_gives_the_same_steps_as_reading_it_at_its_end() {
    let log = log(vec![
        (2, line("client:1", "etcdctl watch a"), Some(9)),
        (4, line("client", "etcdctl put a 1"), Some(7)),
        (5, kill("m1"), Some(5)),
        (9, SessionInput::Interrupt { host: "client:1".into() }, None),
        (11, line("client", "etcdctl get a"), Some(11)),
    ]);
    let mut draft = Part::new("", &log.options);
    for time_us in (0..=24).map(|half| half * 500_000) {
        let so_far = log.until(log.moment_at(time_us));
        assert!(draft.follows("", &so_far));
        draft.record(&so_far);
    }
    assert_eq!(draft, record(&log));
    assert_eq!(draft.steps.len(), 4);

    draft.steps.remove(3);
    draft.record(&log);
    assert_eq!(draft.steps.len(), 3, "a deleted step does not come back");
    assert!(!draft.follows("", &log.until(log.moment_at(6_000_000))));
    assert!(!draft.follows("kubeadm", &log));
}

#[test]
fn neither_an_upload_nor_its_edited_text_is_in_the_lesson() {
    let host = String::from("client");
    let name = String::from("key.pem");
    let write =
        Request::Write { name: name.clone(), text: "SECRET!".into(), mode: WriteMode::Force };
    let draft = record(&log(vec![
        (
            2,
            SessionInput::Upload { host: host.clone(), name, content: Some("SECRET".into()) },
            Some(2),
        ),
        (3, line("client", "vi key.pem"), Some(5)),
        (4, SessionInput::Editor { host, edit: 1, request: write }, None),
        (6, line("client", "ls"), Some(6)),
    ]));
    assert_eq!(commands(&draft), ["ls"]);
}

#[test]
fn no_command_is_due_before_the_previous_one_has_ended() {
    let mut draft = record(&log(vec![
        (2, kill("m2"), Some(2)),
        (2, kill("m3"), Some(2)),
        (3, line("client", "etcdctl put a 1"), Some(8)),
    ]));
    draft.merge_with_previous(1);
    let lesson = compile(&draft.to_files(&words()).expect("complete"));
    let solutions = Vec::from_iter(lesson.steps.iter().map(|it| it.solution.join("; ")));
    assert_eq!(
        solutions,
        [
            "lab run 2000ms; lab kill m2; lab run 2020ms; lab kill m3; lab run 3000ms",
            "lab run 3000ms; etcdctl put a 1; lab run 18020ms",
        ]
    );
}

#[test]
fn only_a_command_that_succeeded_has_to_succeed_again() {
    let mut log =
        log(vec![(2, line("client", "ls a"), Some(2)), (3, line("client", "ls b"), Some(3))]);
    log.results.get_mut(&1).expect("a result").code = 2;
    let lesson = compile(&record(&log).to_files(&words()).expect("complete"));
    let checks = Vec::from_iter(lesson.steps.iter().map(|it| &*it.step.goals[0].check));
    assert_eq!(checks, ["ran(/ls a/, rc==0)", "ran(/ls b/)"]);
}

#[test]
fn the_lesson_for_learners_has_the_same_id_and_no_notes() {
    let draft = first_version();
    let lesson = compile(&draft.without_notes().to_files(&words()).expect("complete"));
    assert_eq!((lesson.id, lesson.steps[2].notes.len()), (draft.id(), 0));
}

#[test]
fn merging_loses_none_of_the_teachers_text() {
    let step = |text: &str| Step {
        title: text.into(),
        has_own_title: true,
        notes: text.into(),
        commands: vec![Command { busy_ms: 1, ..Command::default() }],
        ..Step::default()
    };
    let mut draft = Part { steps: vec![step("a"), step("b"), step("c")], ..Part::default() };
    draft.steps[1].question = Some(Question::default());
    draft.steps[2].question = Some(Question::default());
    [0, 2, 3, 1].into_iter().for_each(|at| draft.merge_with_previous(at));

    let commands = [step("a").commands, step("b").commands].concat();
    let merged = Step {
        title: "a / b".into(),
        question: Some(Question::default()),
        commands,
        ..step("a\nb")
    };
    assert_eq!((&draft.steps[0], draft.steps.len()), (&merged, 2));
}

/// Mostly characters that mean something in Markdown, TOML, a pattern or the stored draft.
fn text() -> impl Strategy<Value = String> {
    let pieces = [
        "```",
        "\"\"\"",
        "'''",
        "## step a: b",
        "- [x] ",
        "1. ",
        "<b>",
        "&amp;",
        "](x)",
        "\n\n",
        "\r\n",
        "    ",
        "---",
        "{why}",
        "\u{a0}",
        "![",
        "===",
        "2) ",
        "$ ",
    ];
    let piece = prop_oneof![
        "[ -~]",
        "[ -/:-@\\[-`{-~]",
        any::<char>().prop_map(String::from),
        prop::sample::select(pieces.to_vec()).prop_map(String::from)
    ];
    vec(piece, 0..8).prop_map(|pieces| pieces.concat())
}

fn has_words() -> impl Strategy<Value = String> {
    text().prop_filter("it has a word", |it| !to_one_line(it).is_empty())
}

/// The paragraphs, which must have no markup.
fn paragraphs(blocks: &[Block]) -> Vec<String> {
    let text = |block: &Block| match block {
        Block::Paragraph(words) => plain(words),
        other => panic!("markup: {other:?}"),
    };
    blocks.iter().map(text).collect()
}

fn plain(words: &[Inline]) -> String {
    assert!(words.iter().all(|it| matches!(it, Inline::Text(_))), "markup: {words:?}");
    Inline::plain_text(words)
}

proptest! {
    #[test]
    fn the_teachers_text_stays_text(texts in vec(has_words(), 5), notes in text(), word in text()) {
        let command = format!("echo {}", host_query::command_line::quote(&word.replace(['\r', '\n'], "")));
        let mut draft = record(&log(vec![(2, line("client", &command), Some(2))]));
        draft.title.clone_from(&texts[0]);
        let step = &mut draft.steps[0];
        (step.title, step.explanation, step.notes) = (texts[1].clone(), notes.clone(), notes.clone());
        step.question = Some(Question { text: texts[2].clone(), options: texts[3..].into(), answer: Some(1) });
        let mut whole = Draft::of_recording(draft.clone());
        let [title, base, text, logs, mark] = [0, 1, 2, 3, 4].map(|at| texts[at].clone());
        let sentences = vec![(notes.clone(), word.clone())];
        let image = Some(format!("data:image/{word}").into());
        let own = Step { base, text, logs, mark, sentences, image, changed: Field::ALL.into(), ..Step::default() };
        whole.parts.push(Part { title, built_in: "c1".into(), steps: vec![own], ..Part::default() });
        prop_assert_eq!(Draft::parse(&whole.to_text()), Some(whole.clone()));
        prop_assert_eq!(Draft::from_zip(&whole.to_zip()), Some(whole));

        let files = draft.to_files(&words()).expect("complete");
        prop_assert_eq!(lesson_link::decode(&lesson_link::encode(&files).expect("small")), Ok(files.clone()));
        let again = Part::from_files(&files).map(|it| it.to_files(&words()));
        prop_assert_eq!(again, Some(Ok(files.clone())));

        let lesson = compile(&files);
        let step = &lesson.steps[0];
        let question = step.prediction.as_ref().expect("a question");
        let mut shown = vec![lesson.title.clone(), step.title.clone()];
        shown.extend(paragraphs(&question.text));
        shown.extend(question.options.iter().map(|it| plain(it)));
        prop_assert_eq!(shown, Vec::from_iter(texts.iter().map(|it| to_one_line(it))));

        let lines = Vec::from_iter(notes.lines().map(to_one_line).filter(|it| !it.is_empty()));
        prop_assert_eq!((&paragraphs(&step.notes), &paragraphs(&step.after)), (&lines, &lines));
        prop_assert_eq!((&lesson.id, &step.solution[1], question.correct_option), (&draft.id(), &command, 1));
    }
}

const DRAFT_1: &str = include_str!("../../tests/data/demonstration-1.txt");
const LINK_1: &str = include_str!("../../tests/data/lesson-link-1.txt");

fn first_version() -> Part {
    Draft::parse(DRAFT_1).and_then(|it| it.to_lesson()).expect("one recording")
}

#[test]
fn a_draft_of_version_1_is_read_and_a_damaged_one_is_not() {
    let draft = first_version();
    assert_eq!(
        commands(&draft),
        ["etcdctl put colour red", "lab kill m2", "lab kill m3\netcdctl put colour blue"]
    );
    assert_eq!(
        (draft.steps[0].view, &*draft.steps[2].notes),
        (View::Keys, "Let them vote\nby hand.")
    );
    assert_eq!(draft.steps[2].question.as_ref().and_then(|it| it.answer), Some(1));
    let stored = Draft::parse(DRAFT_1);
    assert_eq!(stored.as_ref().and_then(|it| Draft::parse(&it.to_text())), stored);

    for (old, new) in
        [("tion 1", "tion 3"), ("option\tYes\tfalse\n", ""), ("keys", "moon"), ("5000", "x")]
    {
        assert_eq!(Draft::parse(&DRAFT_1.replacen(old, new, 1)), None, "{old}");
    }
}

#[test]
fn a_link_of_version_1_is_read_whole_or_not_at_all() {
    let link = LINK_1.trim();
    let lesson = compile(&lesson_link::decode(link).expect("version 1"));
    assert_eq!(
        (&*lesson.title, &*lesson.steps[2].title),
        ("Week 6: losing the quorum", "And a second one?")
    );

    let start = link.find('#').expect("a fragment") + 3;
    for at in start..link.len() {
        assert_eq!(lesson_link::decode(&link[..at]), Err(DecodeProblem::Truncated), "{at}");
        let other = if &link[at..=at] == "A" { "B" } else { "A" };
        let altered = format!("{}{other}{}", &link[..at], &link[at + 1..]);
        assert_eq!(lesson_link::decode(&altered), Err(DecodeProblem::Altered), "{at}");
    }
    assert_eq!(lesson_link::encode(&[("a".into(), vec![0; lesson_link::BYTES_MAX])]), None);
}

#[test]
fn the_files_of_version_1_become_a_draft_again_unless_they_hold_more_than_a_draft_can() {
    let stored = first_version();
    let mut files = stored.to_files(&words()).expect("complete");
    let draft = Part::from_files(&files).expect("its own files");
    assert_eq!((draft.id(), commands(&draft)), (stored.id(), commands(&stored)));
    assert!(Part::from_files(&lesson_link::decode(LINK_1.trim()).expect("a link")).is_some());

    files[1].1.extend(b"\n### hint\n\nWritten by hand.\n");
    assert_eq!(Part::from_files(&files), None);
}

#[test]
fn a_class_of_version_2_is_read_from_its_link_and_with_its_image_from_its_file() {
    let link = include_str!("../../../../../tests/stored/courses/de4857af/class.link");
    let linked = Draft::from_link(link.trim()).expect("a whole link");
    let names = Vec::from_iter(linked.parts.iter().map(|it| &*it.built_in));
    assert_eq!(names, ["c1", "classic-election/scene", "", ""]);
    assert_eq!(linked.parts[0].steps[0].sentences[0].1, "m5 politely asks: would you vote for me?");
    assert_eq!(
        commands(&linked.parts[3]),
        ["etcdctl put colour blue", "lab kill m2", "etcdctl get colour"]
    );
    assert_eq!(Draft::from_link(&link[..link.len() / 2]), Err(DecodeProblem::Truncated));

    let file = include_bytes!("../../../../../tests/stored/courses/de4857af/class.zip");
    let mut saved = Draft::from_zip(file).expect("a whole file");
    assert!(
        saved.parts[0].steps.remove(1).image.is_some_and(|it| it.starts_with("data:image/png"))
    );
    assert_eq!(saved, linked);
}

//! Properties of the stored formats, the teacher's table, and the samples that every version must read.

use classroom::{
    Answer, Assignment, Collection, DecodeError, FILE_BYTES_MAX, Item, ItemResult, Outcome,
    QuestionRef, Rejection, Score, Submission, Table, csv,
};
use proptest::collection::{btree_set, vec};
use proptest::prelude::*;

const ID: &str = "[a-z][a-z0-9-]{0,11}";

fn assignment_strategy() -> impl Strategy<Value = Assignment> {
    let item =
        |id: String| [Item::Lesson, Item::Incident, Item::Lesson, Item::Drills][id.len() % 4](id);
    let items = prop_oneof![
        btree_set(ID, 1..5).prop_map(move |ids| ids.into_iter().map(item).collect()),
        ID.prop_map(|id| vec![Item::Exam(id)]),
    ];
    (".{0,30}", items, any::<u64>(), any::<bool>(), proptest::option::of(1..600u16)).prop_map(
        |(title, items, seed, allows_hints, limit_minutes)| Assignment {
            title,
            items,
            seed,
            allows_hints,
            limit_minutes,
            instructions: String::new(),
        },
    )
}

fn submission_strategy() -> impl Strategy<Value = Submission> {
    let score =
        || (0..20u8, 0..20u8).prop_map(|(points, more)| Score { points, maximum: points + more });
    let outcome = proptest::sample::select(Outcome::ALL.to_vec());
    let asked = prop_oneof![
        ID.prop_map(QuestionRef::Prediction),
        any::<u8>().prop_map(QuestionRef::Quiz),
        Just(QuestionRef::Whiteboard)
    ];
    let answer = (asked, vec(any::<u8>(), 0..3), any::<Option<bool>>())
        .prop_map(|(asked, options, is_right)| Answer { asked, options, is_right });
    let steps = vec((ID, outcome), 0..6);
    let item = (steps, proptest::option::of(score()), vec((ID, score()), 0..3), vec(answer, 0..3))
        .prop_map(|(steps, quiz, tasks, answers)| ItemResult { steps, quiz, tasks, answers });
    (assignment_strategy(), "(?s).{1,30}", any::<u64>(), any::<u32>(), vec(item, 4)).prop_map(
        |(assignment, name, started_s, time_used_s, mut items)| {
            items.truncate(assignment.items.len());
            Submission { assignment, name, started_s, time_used_s, items }
        },
    )
}

fn export(table: &Table<'_>) -> String {
    csv::export(table, &|_, answer| format!("\"{:?}\",\n", answer.options))
}

fn read_submissions(text: &str) -> Vec<Result<Submission, DecodeError>> {
    Submission::read_all(text.as_bytes())
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 128, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_link_round_trips_and_every_truncation_is_reported(own in assignment_strategy(), instructions in "|(?s).{1,30}") {
        let assignment = Assignment { instructions, ..own };
        let code = assignment.to_code();
        prop_assert_eq!(Assignment::from_code(&format!("{code}).")), Ok(assignment));
        for end in 0..code.len() {
            prop_assert_eq!(Assignment::from_code(&code[..end]), Err(DecodeError::Truncated));
        }
    }

    #[test]
    fn codes_survive_mail_and_chat(
        first in submission_strategy(),
        second in submission_strategy(),
        width in 1..90usize,
        line_break in "(\r\n|\n|=\r\n|\u{200b}|\u{ad})(> |>> |\t| )?",
        around in vec("(?s).{0,60}", 3),
    ) {
        let code = first.to_code();
        let lines: Vec<_> = code.as_bytes().chunks(width).map(String::from_utf8_lossy).collect();
        let wrapped = lines.join(&line_break);
        let file = second.to_file().to_lowercase();
        let mail = format!("\u{feff}My etcd-lab result: {}{wrapped}{}`{file}`{}", around[0], around[1], around[2]);
        let utf16: Vec<u8> = second.to_file().encode_utf16().flat_map(u16::to_le_bytes).collect();
        prop_assert_eq!(Submission::read_all(&utf16), [Ok(second.clone())]);
        prop_assert_eq!(read_submissions(&mail), [Ok(first), Ok(second)]);
    }

    #[test]
    fn a_changed_character_is_reported_and_the_next_code_is_still_read(
        submission in submission_strategy(),
        at in any::<prop::sample::Index>(),
        other in "[A-Z0-9]",
    ) {
        let code = submission.to_code();
        let start = code.find('-').unwrap() + 1;
        let at = start + at.index(code.len() - start);
        prop_assume!(code[at..=at] != other);
        let changed = format!("{}{other}{}\n{code}", &code[..at], &code[at + 1..]);
        prop_assert_eq!(read_submissions(&changed), [Err(DecodeError::Altered), Ok(submission.clone())]);
        let truncated = format!("{}\n{code}", &code[..at]);
        prop_assert_eq!(read_submissions(&truncated), [Err(DecodeError::Truncated), Ok(submission)]);
    }

    #[test]
    fn other_bytes_are_not_a_result(bytes in vec(any::<u8>(), 0..300)) {
        prop_assert_eq!(Submission::read_all(&bytes), [Err(DecodeError::NotAResult)]);
        let marked = [b"ETCDLABXR-", &bytes[..]].concat();
        prop_assert!(Submission::read_all(&marked).iter().all(Result::is_err));
    }

    #[test]
    fn no_name_adds_a_field_or_a_row_to_the_csv(submission in submission_strategy()) {
        let mut collection = Collection::default();
        collection.add(&submission.name, submission.to_file().as_bytes());
        let table = collection.table(None);
        let outside_quotes: String = export(&table).split('"').step_by(2).collect();
        let commas: Vec<usize> = outside_quotes.lines().map(|it| it.matches(',').count()).collect();
        prop_assert_eq!(commas, [table.columns.len() + table.questions.len() + 4; 2]);
    }
}

fn example_submission(title: &str, name: &str, outcome: Outcome) -> Submission {
    let items = vec![Item::Lesson("v1".into())];
    let steps = vec![("put".into(), outcome), ("get".into(), Outcome::Alone)];
    Submission {
        assignment: Assignment { title: title.into(), items, ..Assignment::default() },
        name: name.into(),
        items: vec![ItemResult { steps, ..ItemResult::default() }],
        ..Submission::default()
    }
}

#[test]
fn bad_files_are_named_and_different_results_with_one_name_are_kept() {
    let other = example_submission("Week 2", "Cy", Outcome::Alone);
    let mut impossible = example_submission("Week 1", "Di", Outcome::Alone);
    impossible.items[0].quiz = Some(Score { points: 4, maximum: 3 });
    let mut collection = Collection::default();
    for (source, text) in [
        ("other", other.to_file()),
        ("other again", other.to_file()),
        ("bo", example_submission("Week 1", "Bo", Outcome::Helped).to_file()),
        ("copy", example_submission("Week 1", "Bo", Outcome::Helped).to_code()),
        ("bo 2", example_submission("Week 1", "Bo", Outcome::Skipped).to_file()),
        ("al", example_submission("Week 1", "al", Outcome::Alone).to_file()),
        ("impossible", impossible.to_file()),
        ("no marker", other.to_file().replace("ETCD", "ETCE")),
        ("empty", String::new()),
        ("huge", other.to_file() + &" ".repeat(FILE_BYTES_MAX)),
    ] {
        collection.add(source, text.as_bytes());
    }
    let table = collection.table(None);
    let rows: Vec<_> =
        table.rows.iter().map(|it| (it.source, it.shares_name, it.total())).collect();
    assert_eq!(rows, [("al", false, (2, 2)), ("bo", true, (2, 2)), ("bo 2", true, (1, 2))]);
    let expected = [
        ("other", Rejection::OtherAssignment(&other)),
        ("other again", Rejection::OtherAssignment(&other)),
        ("copy", Rejection::DuplicateOf("bo")),
        ("impossible", Rejection::Invalid(DecodeError::Altered)),
        ("no marker", Rejection::Invalid(DecodeError::Garbled)),
        ("empty", Rejection::Invalid(DecodeError::NotAResult)),
        ("huge", Rejection::Invalid(DecodeError::TooLarge)),
    ];
    assert_eq!(table.rejected, expected);
    let summary = table.summary(table.columns[0]);
    assert_eq!((summary.outcomes, summary.percent), ([1, 1, 1, 0, 0, 0, 0], 66));
    assert_eq!(collection.table(Some(&other.assignment)).rows[0].source, "other");
}

#[test]
fn answers_are_counted_for_each_question_in_the_order_of_the_lesson() {
    let mut collection = Collection::default();
    for (name, step, option) in
        [("Al", "get", 0), ("Bo", "put", 0), ("Cy", "put", 1), ("Di", "put", 1)]
    {
        let mut submission = example_submission("Week 1", name, Outcome::Wrong);
        let asked = QuestionRef::Prediction(step.into());
        let answer = Answer { asked, options: vec![option], is_right: Some(option == 0) };
        submission.items[0].answers.push(answer);
        collection.add(name, submission.to_file().as_bytes());
    }
    let table = collection.table(None);
    let tally = |at: usize| {
        let tally = table.tally(table.questions[at]);
        Vec::from_iter(tally.into_iter().map(|(answer, count)| (answer.options[0], count)))
    };
    assert_eq!([tally(0), tally(1)], [vec![(1, 2), (0, 1)], vec![(0, 1)]]);
    let csv = csv::export(&table, &|_, answer| ["red", "=blue"][answer.options[0] as usize].into());
    assert!(csv.contains(r#""v1: put: prediction","v1: get: prediction","source""#), "{csv}");
    assert!(csv.contains(r#""Cy",1,2,0,"wrong","alone","wrong: =blue",,"Cy""#), "{csv}");
}

#[test]
fn an_exam_is_never_combined_with_other_items() {
    let lesson = Item::Lesson("v1".into());
    let exam = Item::Exam("cka".into());
    let mut assignment = Assignment { items: vec![lesson.clone()], ..Assignment::default() };
    assignment.toggle(exam.clone());
    assert_eq!(assignment.items, std::slice::from_ref(&exam));
    assignment.toggle(lesson.clone());
    assert_eq!(assignment.items, [lesson]);
    assignment.items.push(exam);
    assert_eq!(Assignment::from_code(&assignment.to_code()), Err(DecodeError::Altered));
}

macro_rules! promised {
    ($file:literal) => {
        include_str!(concat!("../../../../tests/stored/assignments/1583e09f/", $file))
    };
}

#[test]
fn links_and_results_of_version_1_stay_readable() {
    let expected = Assignment {
        instructions: String::new(),
        title: "Week 3".into(),
        items: vec![Item::Lesson("v1".into()), Item::Incident("quota".into())],
        seed: 7,
        allows_hints: false,
        limit_minutes: Some(45),
    };
    let (_, code) = promised!("assignment.txt").split_once('=').unwrap();
    assert_eq!(Assignment::from_code(code), Ok(expected.clone()));
    let mut collection = Collection::default();
    collection.add("result.txt", promised!("result.txt").as_bytes());
    collection.add("mail.txt", promised!("mail.txt").as_bytes());
    let lessons = concat!(
        "\u{feff}\"name\",\"steps solved\",\"out of\",\"seconds used\",\"v1: put\",\"v1: get\",",
        "\"v1: quiz (of 3)\",\"incident.quota: resolve\",\"source\"\r\n",
        "\"'=1+1\",1,3,2700,\"alone\",\"not done\",,\"not done\",\"mail.txt #1\"\r\n",
        "\"Zo\u{eb} \"\"Z\"\" M\u{fc}ller, \u{674e}\",2,3,754,",
        "\"alone\",\"with help\",2,\"skipped\",\"result.txt\"\r\n",
    );
    assert_eq!(export(&collection.table(Some(&expected))), lessons);
    let exam = concat!(
        "\u{feff}\"name\",\"points\",\"out of\",\"seconds used\",",
        "\"exam.cka: backup (of 60)\",\"exam.cka: restore (of 40)\",\"source\"\r\n",
        "\"Al\",70,100,3000,30,40,\"mail.txt #2\"\r\n",
    );
    assert_eq!(export(&collection.table(Some(collection.assignments()[1].0))), exam);
}

#[test]
fn a_link_with_instructions_and_drills_and_its_result_stay_readable() {
    let link = include_str!("../../../../tests/stored/assignments/de4857af/assignment.txt");
    let assignment = Assignment::from_code(link.split_once('=').unwrap().1).unwrap();
    assert_eq!(assignment.instructions, "Do these before the break.\nAsk if stuck.");
    assert_eq!(assignment.items, [Item::Drills("snapshots".into())]);

    let file = include_str!("../../../../tests/stored/assignments/de4857af/result.txt");
    let result = read_submissions(file).remove(0).unwrap();
    assert_eq!(result.assignment, assignment.without_instructions());
    assert_eq!(result.items[0].steps[0], ("1".into(), Outcome::Skipped));
}

#[test]
fn links_and_results_with_a_puzzle_stay_readable() {
    let link = include_str!("../../../../tests/stored/assignments/552d11cd/assignment.txt");
    let result = include_str!("../../../../tests/stored/assignments/552d11cd/result.txt");
    let assignment = Assignment::from_code(link.split_once('=').unwrap().1).unwrap();
    assert_eq!(assignment.items, [Item::Puzzle("figure-8".into())]);
    let mut collection = Collection::default();
    collection.add("result.txt", result.as_bytes());
    let table = export(&collection.table(Some(&assignment)));
    assert!(table.contains("\"Ann\",1,1,300,\"with help\""), "{table}");
}

/// The page wrote this result.
#[test]
fn a_result_of_version_2_stays_readable() {
    let mut collection = Collection::default();
    collection.add("mail", include_bytes!("data/version-2.txt"));
    let csv = csv::export(&collection.table(None), &|_, answer| format!("{:?}", answer.options));
    assert!(
        csv.contains(r#""Ann",0,7,14,"given up","never opened","skipped","not done","#),
        "{csv}"
    );
    assert!(csv.ends_with("\"wrong: [2]\",\"wrong: [0]\",\"wrong: [2]\",\"mail\"\r\n"), "{csv}");
}

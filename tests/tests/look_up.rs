//! The search's answers, from the data that the page gets.

use std::sync::LazyLock;

use etcdctl::outline::{Api, completion_context, etcdutl_completion_context};
use look_up::flags::FoundFlag;
use look_up::{Answers, Found};
use proto::Profile;

pub(crate) fn answers() -> &'static Answers {
    static ANSWERS: LazyLock<Answers> = LazyLock::new(|| {
        let scenes = crate::built_in_scenes::compiled_scenes();
        bundle::answers::collect(&test_support::workspace_path(""), &scenes)
            .expect("the data compiles")
    });
    &ANSWERS
}

fn find(text: &str) -> Found<'static> {
    answers().look_up(text, &|it| it)
}

/// One short name for each answer.
fn summarise(found: &Found<'_>) -> String {
    let errors = found.errors.iter().map(|it| format!("error {}", it.entry.heading));
    let path = found.path.iter().map(|it| {
        let kind = it.resource.map_or("none", |it| &it.kind);
        let parts = [&it.namespace, &it.name].map(|it| it.as_deref().unwrap_or("-"));
        format!("{} {kind} {}", if it.is_misplaced { "misplaced" } else { "path" }, parts.join(" "))
    });
    let flags = found.flags.iter().filter(|_| found.errors.is_empty()).map(|it| match it {
        FoundFlag::Global(flag) => format!("{} --{}", flag.program.name(), flag.name),
        FoundFlag::Command(flag) => format!("--{}", flag.name),
    });
    let all = errors
        .chain(found.is_configuration.then(|| "file".into()))
        .chain(path)
        .chain(found.term.map(|it| format!("term {}", it.names)))
        .chain(found.tasks.first().map(|it| it.title.clone()))
        .chain(found.tool.map(|it| format!("tool {}", it.name)))
        .chain(flags);
    Vec::from_iter(all).join("; ")
}

#[test]
fn each_pasted_line_gets_its_cause_or_no_answer() {
    let table = test_support::read_recording("data/look-up/errors.tsv");
    for row in table.lines().skip(1) {
        let [text, _, pattern] = row.split('\t').collect::<Vec<_>>()[..] else { panic!("{row}") };
        let found = find(text);
        let Some(error) = found.errors.first() else {
            assert!(pattern.is_empty() && found.is_empty(), "{text}: {}", summarise(&found));
            continue;
        };
        let answer = format!("{} {}", error.entry.cause, error.entry.fix);
        let is_right = regex_lite::Regex::new(&format!("(?i){pattern}")).unwrap().is_match(&answer);
        assert!(!pattern.is_empty() && is_right && found.errors.len() == 1, "{text}: {answer}");
    }
}

#[test]
fn each_kind_of_text_gets_its_answer() {
    let mut faults = Vec::new();
    for case in include_str!("look_up/cases.txt").split("\n=== ").skip(1) {
        let (expected, text) = case.split_once('\n').unwrap();
        let found = summarise(&find(text));
        if found != expected.replace("nothing", "") {
            faults.push(format!("{text}\n  gets {found:?}, not {expected:?}"));
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn every_file_flag_term_and_task_is_found() {
    let answers = answers();
    for row in test_support::read_recording("data/own-files/truth.tsv").lines().skip(1) {
        let name = row.split('\t').next().unwrap();
        assert_eq!(
            summarise(&find(&test_support::read_recording(&format!("data/own-files/{name}")))),
            "file"
        );
    }
    for flag in flag_table::Program::ALL
        .into_iter()
        .flat_map(|it| flag_table::parse(&answers.flag_table, it))
    {
        for text in [Some(format!("--{}=1", flag.name)), flag.variable()].into_iter().flatten() {
            assert!(find(&text).flags.contains(&FoundFlag::Global(flag)), "{text}");
        }
    }
    for code in ["en", "de", "zh"] {
        let table = if code == "en" { "" } else { test_support::catalogue::read_table(code) };
        let language = primitives::Language::parse(table);
        for term in &answers.terms {
            for name in language.say(&term.names).split([',', '、']) {
                assert_eq!(
                    answers.look_up(name, &|it| language.say(it)).term,
                    Some(term),
                    "{name}"
                );
            }
        }
    }
    for task in &answers.tasks {
        assert!(task.commands.iter().any(Result::is_ok), "{task:?}");
        for command in task
            .commands
            .iter()
            .flatten()
            .filter(|it| it.starts_with("etcdctl ") && !it.ends_with("--version"))
        {
            assert!(!find(command).tasks.is_empty(), "{command}");
        }
    }
}

#[test]
fn each_command_has_the_flags_that_the_search_gives_it() {
    for flag in &answers().command_flags {
        let (program, commands) = flag.commands.split_once(' ').unwrap();
        for command in commands.split(", ") {
            let words = Vec::from_iter(command.split(' ').map(String::from));
            let context = match program {
                "etcdctl" => completion_context(Profile::NEWEST, Api::V3, &words),
                _ => etcdutl_completion_context(Profile::NEWEST, &words),
            };
            assert!(context.unwrap().flags.iter().any(|it| it.name == flag.name), "{flag:?}");
        }
    }
}

#[test]
fn an_exam_gets_only_the_flags_that_the_text_names() {
    let text = "couldn't find local name \"a\" in the initial cluster configuration";
    assert_eq!(find(text).errors[0].quote, text);
    let text = "member 5c1f has already been bootstrapped";
    assert!(!find(text).flags.is_empty() && find(text).only_flags(text).is_empty());
    let text = "etcdctl get a --prefix";
    assert_eq!(summarise(&find(text).only_flags(text)), "--prefix");
}

#[test]
fn the_manual_is_searched_by_the_starts_of_words_in_each_language() {
    for (text, language, url) in [
        ("url PARAMET", "en", "reference.html#url-parameters"),
        ("playing with commands", "de", "puzzles.html#playing-with-commands"),
        ("证书", "zh", "errors-zh.html"),
        ("证书", "en", "errors-zh.html"),
        ("Datenverzeichnis", "de", "errors-de.html"),
    ] {
        let sections = answers().search_manual(text, language);
        assert!(sections[0].url.starts_with(url), "{text}: {}", sections[0].url);
    }
    assert!(answers().search_manual("lease", "en").iter().all(|it| it.language == "en"));
}

#[test]
fn any_piece_of_a_message_is_safe_to_look_up() {
    let table = test_support::read_recording("data/look-up/errors.tsv").replace('e', "é\u{2013}");
    let letters = Vec::from_iter(table.chars());
    for seed in 0..200_u64 {
        let hash = primitives::fnv1a_64(&seed.to_le_bytes()) as usize;
        let start = hash % letters.len();
        let text = String::from_iter(letters[start..].iter().take(hash >> 20 & 127));
        assert!(find(&text).errors.iter().all(|it| !it.quote.is_empty()), "{text}");
    }
}

//! Editorial rules for the built-in course. An author's lessons need not follow them.

use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use lesson::{Course, Sources};
use lesson_data::library::{Category, SearchDocument, is_demonstration};
use lesson_data::{Block, Inline};

const STEP_WORDS_MAX: usize = 150;

static SOURCES: LazyLock<Sources> =
    LazyLock::new(|| publish::read(&root().join("lessons")).expect("the lessons"));
static COURSE: LazyLock<Course> = LazyLock::new(|| publish::compile(&SOURCES));

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..")
}

#[test]
fn a_step_is_short_with_its_explanation_and_a_lesson_ends_with_a_link_to_the_documentation() {
    let mut too_long = Vec::new();
    for lesson in COURSE.lessons.iter().map(|compiled| &compiled.lessons[0]) {
        for step in &lesson.steps {
            let question = step.prediction.iter().flat_map(|it| [&it.text, &it.explanation]);
            let blocks = question.chain([&step.text, &step.after]).flatten();
            let lines = step.prediction.iter().flat_map(|it| &it.options).chain(&step.goals);
            let texts = blocks.flat_map(Block::prose).chain(lines.map(Vec::as_slice));
            let text = Vec::from_iter(texts.map(Inline::plain_text)).join(" ");
            let words = text.split(' ').filter(|it| it.contains(char::is_alphanumeric)).count();
            if words > STEP_WORDS_MAX {
                too_long.push(format!("{} {} has {words} words", lesson.id, step.id));
            }
        }
        let sites = ["https://etcd.io/docs/", "https://kubernetes.io/docs/"];
        let is_link = |it: &&Inline| matches!(it, Inline::Link { url, .. } if sites.iter().any(|site| url.starts_with(site)));
        let last = lesson.debrief.last().expect("a debrief").prose();
        assert_eq!(last.into_iter().flatten().filter(is_link).count(), 1, "{}", lesson.id);
    }
    assert_eq!(too_long, [""; 0]);
}

#[test]
fn every_lesson_is_in_a_chapter_and_the_default_path_takes_two_hours() {
    let paths = &COURSE.outline.paths;
    let lessons = || COURSE.index.lessons.iter().filter(|card| !is_demonstration(card));
    let chapters = Vec::from_iter(paths.iter().flat_map(|path| &path.chapters));
    for card in lessons() {
        assert!(chapters.iter().any(|it| it.lessons.contains(&card.id)), "{}", card.id);
    }
    assert!(chapters.iter().all(|it| it.titles.len() == 3 && it.outcomes.len() == 3));
    let default = paths.iter().find(|path| path.id == "kubernetes").expect("the default path");
    let on_path = lessons().filter(|card| default.lessons.contains(&card.id));
    assert!(on_path.map(|card| u32::from(card.minutes)).sum::<u32>() <= 120);
}

/// With only one wrong option, the question's explanation says why it is wrong.
#[test]
fn each_of_several_wrong_bets_is_told_why_it_is_wrong() {
    let cards = COURSE.index.lessons.iter();
    for (_, compiled) in cards.zip(&COURSE.lessons).filter(|(card, _)| !is_demonstration(card)) {
        for lesson in &compiled.lessons {
            let questions = lesson.steps.iter().filter_map(|step| step.prediction.as_ref());
            for question in questions.filter(|it| it.options.len() > 2) {
                let silent = question.rebuttals.iter().filter(|it| it.is_empty()).count();
                assert_eq!(silent, 1, "{} {}: {:?}", lesson.id, lesson.language, question.text);
            }
        }
    }
}

#[test]
fn every_translation_records_its_source_and_has_its_commands_links_and_answers() {
    let differences = COURSE.translations.differences.iter().map(ToString::to_string);
    assert_eq!(Vec::from_iter(differences), [""; 0]);
    assert_eq!(COURSE.translations.unrecorded, []);
}

#[test]
fn a_change_to_the_english_alone_compiles_and_replaces_its_translations() {
    let mut sources = SOURCES.clone();
    let changed = ["v1/en.md", "v1/lesson.toml", "puzzles/double-vote.toml"];
    for (path, text) in SOURCES.texts().filter(|(path, _)| changed.contains(path)) {
        sources.add_text(path, &text.replace("Alice", "Ada").replace("Vote twice", "Two votes"));
    }
    let course = publish::compile(&sources);
    assert_eq!(course.problems, []);
    assert_eq!(course.index.lessons[0].texts.len(), 1);
    assert_eq!(course.catalogue.puzzle("double-vote").unwrap().texts.len(), 1);
    for file in ["v1/de.md", "v1/zh.md", "puzzles/double-vote.toml"] {
        assert!(course.translations.fallbacks.iter().any(|it| it.file == file), "{file}");
    }
}

#[test]
fn the_search_finds_a_lesson_for_every_error_of_the_manual_and_for_chinese_words() {
    let (files, indexes, _) = publish::build_on(publish::Indexes::default(), &SOURCES);
    let mut contents = indexes.contents;
    assert_eq!(contents.search("租约", "zh"), [], "only the chosen language is downloaded");
    let (_, name) = contents.document_files.iter().find(|it| it.0 == "zh").unwrap();
    let file = files.iter().find(|it| it.name == *name).unwrap();
    contents.documents.extend(primitives::decode::<Vec<SearchDocument>>(&file.bytes).unwrap());
    let errors = std::fs::read_to_string(root().join("docs/errors.md")).unwrap();
    let errors = errors.lines().filter_map(|line| line.strip_prefix("### "));
    let pasted =
        Vec::from_iter(errors.clone().map(|it| format!("10.9.8.7: 5ca1ab1e {it} (again)")));
    for query in errors.chain(pasted.iter().map(String::as_str)).chain([
        "租约",
        "锁",
        "快照，恢复",
        "快照\u{3000}etcdutl",
    ]) {
        let hits = contents.search(query, if query.is_ascii() { "en" } else { "zh" });
        assert!(hits.iter().any(|hit| hit.category == Category::Lessons), "{query}");
    }
}

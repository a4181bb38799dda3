//! Tells `boot.js` the facts about the build that it needs before any other file has arrived.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use lesson_data::presentation::{Kind, Presentation, Step, story_link};
use lesson_data::{Block, Inline};
use publish::Indexes;
use serde_json::{Map, Value, json};
use site::names::short_hash;
use xtask::page::MODULES;

use crate::assets::Files;
use crate::translations::{PSEUDO, read_languages};

const PLACEHOLDER: &str = "const BUILD = {};";

/// Fills in the modules with their sizes, the languages, and the activities that need Kubernetes.
/// Each language gets its own previews, presentations, index and catalogue.
pub(crate) fn describe_build(
    root: &Path,
    course: &lesson::Course,
    indexes: &Indexes,
    files: &mut Files,
) -> Result<()> {
    let mut modules = Map::new();
    let split = files.keys().map(String::as_str).filter(|file| file.ends_with(".wasm"));
    for file in MODULES.iter().map(|module| module.file).chain(split) {
        // `cargo xtask serve` builds some modules later.
        let size = files.get(file).map_or(0, Vec::len);
        modules.insert(file.trim_end_matches(".wasm").into(), json!([format!("./{file}"), size]));
    }
    let list = read_languages(root)?;
    let rows = list.iter().map(|(code, tags)| (code.as_str(), tags.as_str()));
    let languages = Vec::from_iter(rows.chain([(PSEUDO, "")]).map(|(code, tags)| {
        let file = format!("words/{code}.tsv");
        let file = files.contains_key(&file).then(|| format!("./{file}"));
        let answers = file.as_ref().map(|_| format!("./words/answers.{code}.tsv"));
        let previews = format!("words/previews.{code}.json");
        files.insert(previews.clone(), list_previews(course, code).to_string().into());
        let presentations = format!("presentations/{code}.bin");
        files.insert(presentations.clone(), primitives::encode(&list_presentations(course, code)));
        let tags = Vec::from_iter(tags.split_whitespace());
        let [index, catalogue] = indexes.encode_for(code).map(|(english, bytes)| {
            (files[english] != bytes).then(|| {
                let name = english.replace("lessons/", &format!("words/{code}."));
                files.insert(name.clone(), bytes);
                format!("./{name}")
            })
        });
        json!({
            "code": code, "file": file, "previews": format!("./{previews}"), "tags": tags,
            "answers": answers, "index": index, "catalogue": catalogue, "presentations": format!("./{presentations}")
        })
    }));
    let scenes = course.index.scenes.iter().map(|it| ("scene", &*it.name, &it.options));
    let lessons = course.lessons.iter().filter_map(|it| it.lessons.first());
    let incidents = course.scenarios.iter().filter_map(|it| {
        let lesson = it.variants.first()?.lessons.first()?;
        Some(("incident", it.dir.strip_prefix("incidents/")?, &lesson.options))
    });
    let all = scenes.chain(lessons.map(|it| ("lesson", &*it.id, &it.options))).chain(incidents);
    let kubernetes = all.filter(|it| it.2.kubernetes).map(|(kind, id, _)| format!("{kind}={id}"));
    let drills = course.drills.iter().filter(|it| it.has_kubernetes());
    let kubernetes = Vec::from_iter(kubernetes.chain(drills.map(|it| format!("drill={}", it.id))));
    let index_hash = short_hash(files.get(lesson::INDEX_FILE).context("no index of lessons")?);
    let build = json!({
        "modules": modules, "languages": languages, "kubernetes": kubernetes, "indexHash": index_hash
    });
    let script = files.get_mut("boot.js").context("web/boot.js does not exist")?;
    let text = std::str::from_utf8(script)?;
    ensure!(text.contains(PLACEHOLDER), "web/boot.js lacks `{PLACEHOLDER}`");
    *script = text.replace(PLACEHOLDER, &format!("const BUILD = {build};")).into();
    Ok(())
}

/// Each presentation in a language, or else in English. They are no part of `lessons/`, so that a site
/// with a teacher's own course keeps the stories.
fn list_presentations<'c>(course: &'c lesson::Course, language: &str) -> Vec<&'c Presentation> {
    let all = &course.presentations;
    let english = all.iter().filter(|it| it.language == lesson::FIRST_LANGUAGE);
    let translated = |id: &str| all.iter().find(|it| it.id == id && it.language == language);
    english.map(|it| translated(&it.id).unwrap_or(it)).collect()
}

/// The title and the first sentences of each activity, by the parameter of its link.
fn list_previews(course: &lesson::Course, language: &str) -> Value {
    let lessons = course.index.lessons.iter().map(|it| ("lesson", &it.id, &it.texts));
    let puzzles = course.catalogue.puzzles.iter().map(|it| ("puzzle", &it.id, &it.texts));
    let cards = lessons.chain(puzzles).filter_map(|(kind, id, texts)| {
        let text = texts.iter().find(|it| it.language == language).or(texts.first())?;
        Some((format!("{kind}={id}"), json!([text.title, text.summary.replace('`', "")])))
    });
    let stories = list_presentations(course, language).into_iter();
    let steps = stories.filter(|it| it.kind == Kind::Story).flat_map(|story| {
        let preview = move |(at, step): (usize, &Step)| {
            let blocks = step.text.iter().chain(step.prediction.iter().flat_map(|it| &it.text));
            let text = Vec::from_iter(blocks.flat_map(Block::prose).map(Inline::plain_text));
            (format!("story={}", story_link(&story.id, at)), json!([story.title, text.join(" ")]))
        };
        story.scripts().flat_map(|it| &it.steps).enumerate().map(preview)
    });
    cards.chain(steps).collect()
}

//! Generates the library's file: the paths of `index.toml`, the list of drills, and the search
//! texts of all lessons, drills and scenes.

use std::collections::{BTreeMap, BTreeSet};

use drills::Pattern;
use lesson::{BundleFile, Course, FIRST_LANGUAGE, Keyword, Problem, Sources};
use lesson_data::library::{Category, Contents, DrillCard, Path, SearchDocument};
use lesson_data::{Block, Inline, Lesson, Question, Scene, SceneText};

/// The file's source name, relative to the page.
pub const FILE: &str = "lessons/library.bin";

/// Drills have random values. Their search texts use those of this seed.
const DRILL_SEED: u64 = 1;

/// The contents, without keywords.
pub(crate) fn build_contents(course: &Course) -> Contents {
    let lessons = course.lessons.iter().flat_map(|compiled| &compiled.lessons).map(|lesson| {
        let card = course.index.lessons.iter().find(|card| card.id == lesson.id);
        index_lesson(lesson, card.map_or("", |card| &card.track))
    });
    let scenes = course.index.scenes.iter();
    let scenes = scenes.flat_map(|scene| scene.texts.iter().map(|text| index_scene(scene, text)));
    let drills = course.drills.iter().map(index_drill);
    let incidents = course.scenarios.iter().filter_map(|scenario| {
        let id = scenario.dir.strip_prefix("incidents/")?;
        let first = scenario.variants.first()?;
        Some(first.lessons.iter().map(move |lesson| index_incident(id, lesson)))
    });
    let documents = lessons.chain(drills).chain(scenes).chain(incidents.flatten()).collect();
    let path = |path: &lesson::LearningPath| Path {
        id: path.id.clone(),
        titles: path.titles.clone(),
        subtitles: path.subtitles.clone(),
        audience: path.audience.clone(),
        lessons: path.lessons.clone(),
        chapters: path.chapters.clone(),
    };
    Contents {
        paths: course.outline.paths.iter().map(path).collect(),
        subtitles: course.outline.subtitles.clone(),
        drills: course.drills.iter().map(drill_card).collect(),
        documents,
        document_files: Vec::new(),
    }
}

/// Moves the documents of each language but English to a file that only its readers download.
pub(crate) fn split_off_translations(
    contents: &mut Contents,
    name: &dyn Fn(&str, &[u8]) -> String,
) -> Vec<BundleFile> {
    let mut by_language: BTreeMap<String, Vec<SearchDocument>> = BTreeMap::new();
    for document in contents.documents.extract_if(.., |it| it.language != FIRST_LANGUAGE) {
        by_language.entry(document.language.clone()).or_default().push(document);
    }
    let to_file = |(language, documents): (String, Vec<SearchDocument>)| {
        let source = format!("lessons/library.search.{language}.bin");
        let bytes = primitives::encode(&documents);
        let name = name(&source, &bytes);
        contents.document_files.push((language, name.clone()));
        BundleFile { source, name, bytes }
    };
    by_language.into_iter().map(to_file).collect()
}

/// Adds the keywords to the documents that they name, and reports names that do not exist.
pub(crate) fn add_keywords(
    contents: &mut Contents,
    keywords: &[Keyword],
    sources: &Sources,
) -> Vec<Problem> {
    let mut problems = Vec::new();
    for keyword in keywords {
        for (category, ids, external) in [
            (Category::Lessons, &keyword.lessons, Some(&sources.external_lessons)),
            (Category::Drills, &keyword.drills, Some(&sources.external_drills)),
            (Category::Scenes, &keyword.scenes, None),
        ] {
            for id in ids {
                // An item's first document is the English one, which every search reads.
                let is_named = |it: &&mut SearchDocument| it.category == category && it.id == *id;
                if let Some(document) = contents.documents.iter_mut().find(is_named) {
                    document.phrases += &format!("\n{}", keyword.text);
                    document.title += &format!("\n{}", keyword.text.to_ascii_lowercase());
                } else if !external.is_some_and(|it| it.contains(id)) {
                    let text =
                        format!("keyword \"{}\" names {id}, which does not exist", keyword.text);
                    problems.push(Problem { file: "index.toml".into(), line: keyword.line, text });
                }
            }
        }
    }
    problems
}

fn drill_card(pattern: &Pattern) -> DrillCard {
    DrillCard {
        id: pattern.id.clone(),
        title: pattern.title.clone(),
        topic: pattern.topic.as_str().into(),
        minutes: pattern.minutes,
        lessons: pattern
            .lessons()
            .filter(|_| !pattern.is_edge_case)
            .map(ToString::to_string)
            .collect(),
    }
}

/// The id of the track, such as `backup` or `ha`, counts as a keyword.
fn index_lesson(lesson: &Lesson, track: &str) -> SearchDocument {
    let mut text = SearchText::default();
    for step in &lesson.steps {
        text.add_prose(&step.title);
        step.solution.iter().for_each(|line| text.add_code(line));
        step.goals.iter().for_each(|goal| text.add_inlines(goal));
        step.prediction.iter().for_each(|question| text.add_question(question));
        step.hints
            .iter()
            .chain([&step.text, &step.after])
            .for_each(|blocks| text.add_blocks(blocks));
    }
    lesson.quiz.iter().for_each(|question| text.add_question(question));
    text.add_blocks(&lesson.debrief);
    let title = format!("{}\n{track}", lesson.title);
    text.into_document(Category::Lessons, &lesson.id, &lesson.language, &title, &lesson.summary)
}

/// Only the alert and the symptom are searched, since a match in the solution would reveal the cause.
fn index_incident(id: &str, lesson: &Lesson) -> SearchDocument {
    let mut text = SearchText::default();
    for step in &lesson.steps {
        text.add_prose(&step.title);
        text.add_blocks(&step.text);
    }
    text.into_document(Category::Incidents, id, &lesson.language, &lesson.title, &lesson.summary)
}

fn index_drill(pattern: &Pattern) -> SearchDocument {
    let drill = pattern.instantiate(DRILL_SEED);
    let mut text = SearchText::default();
    text.add_code(&drill.solution);
    text.add_prose(&drill.task);
    text.add_prose(&drill.hint);
    text.into_document(Category::Drills, &pattern.id, FIRST_LANGUAGE, &drill.title, &drill.topic)
}

fn index_scene(scene: &Scene, words: &SceneText) -> SearchDocument {
    let mut text = SearchText::default();
    text.add_inlines(&words.about);
    if scene.options.kubernetes {
        text.add_prose("kubernetes kubectl");
    }
    text.into_document(Category::Scenes, &scene.name, &words.language, &words.title, &scene.name)
}

/// Collects a text without repetitions.
#[derive(Default)]
struct SearchText {
    phrases: BTreeSet<String>,
    words: BTreeSet<String>,
}

impl SearchText {
    fn add_code(&mut self, text: &str) {
        self.phrases.extend(text.lines().map(|line| line.trim().to_owned()));
    }

    fn add_prose(&mut self, text: &str) {
        let words = text.split_whitespace();
        let words = words.map(|word| word.trim_matches(|c: char| !c.is_alphanumeric() && c != '-'));
        // The page lower-cases only ASCII, so keep both spellings of a word such as "Änderung".
        self.words.extend(words.flat_map(|word| [word.to_lowercase(), word.to_ascii_lowercase()]));
    }

    fn add_inlines(&mut self, inlines: &[Inline]) {
        for inline in Inline::leaves(inlines) {
            match inline {
                Inline::Code(text) => self.add_code(text),
                Inline::Text(text) | Inline::Strong(text) => self.add_prose(text),
                _ => {}
            }
        }
    }

    fn add_blocks(&mut self, blocks: &[Block]) {
        blocks.iter().flat_map(Block::prose).for_each(|inlines| self.add_inlines(inlines));
        for block in blocks.iter().flat_map(Block::descendants) {
            match block {
                Block::Command(lines) => lines.iter().for_each(|line| self.add_code(line)),
                Block::Verbatim(text) => self.add_code(text),
                _ => {}
            }
        }
    }

    fn add_question(&mut self, question: &Question) {
        self.add_blocks(&question.text);
        self.add_blocks(&question.explanation);
    }

    fn into_document(
        self,
        category: Category,
        id: &str,
        language: &str,
        title: &str,
        summary: &str,
    ) -> SearchDocument {
        SearchDocument {
            category,
            id: id.into(),
            language: language.into(),
            title: title.to_ascii_lowercase(),
            summary: summary.to_ascii_lowercase(),
            phrases: Vec::from_iter(self.phrases).join("\n"),
            words: Vec::from_iter(self.words).join(" "),
        }
    }
}

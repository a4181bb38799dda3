//! Generates the library's file: the paths of `index.toml`, the list of drills, and the search
//! texts of all lessons, drills and scenes.

use std::collections::BTreeSet;

use draw::library::{Category, Contents, Document, DrillCard, Path};
use drills::Pattern;
use lesson::{Course, FIRST_LANGUAGE, Problem};
use lesson_data::{Block, Inline, Lesson, Question, Scene, SceneText};

/// The file's source name, relative to the page.
pub const FILE: &str = "lessons/library.bin";

/// Drills have random values. Their search texts use those of this seed.
const DRILL_SEED: u64 = 1;

/// The contents, and the keywords that name something that does not exist.
pub(crate) fn contents(course: &Course) -> (Contents, Vec<Problem>) {
    let mut patterns: Vec<&Pattern> = drills::patterns().collect();
    patterns.sort_by_key(|pattern| pattern.topic);
    let lessons = course.lessons.iter().flat_map(|compiled| &compiled.lessons).map(of_lesson);
    let scenes = course.index.scenes.iter();
    let scenes = scenes.flat_map(|scene| scene.texts.iter().map(|text| of_scene(scene, text)));
    let drills = patterns.iter().map(|pattern| of_drill(pattern));
    let incidents = course.scenarios.iter().filter_map(|scenario| {
        let (id, first) = (scenario.dir.strip_prefix("incidents/")?, scenario.variants.first()?);
        Some(first.lessons.iter().map(move |lesson| of_incident(id, lesson)))
    });
    let mut documents: Vec<Document> =
        lessons.chain(drills).chain(scenes).chain(incidents.flatten()).collect();
    let mut problems = Vec::new();
    for keyword in &course.outline.keywords {
        for (category, ids) in [
            (Category::Lessons, &keyword.lessons),
            (Category::Drills, &keyword.drills),
            (Category::Scenes, &keyword.scenes),
        ] {
            for id in ids {
                // An item's first document is the English one, which every search reads.
                let is_named = |it: &&mut Document| it.category == category && it.id == *id;
                let Some(document) = documents.iter_mut().find(is_named) else {
                    let text =
                        format!("keyword \"{}\" names {id}, which does not exist", keyword.text);
                    problems.push(Problem { file: "index.toml".into(), line: keyword.line, text });
                    continue;
                };
                document.phrases += &format!("\n{}", keyword.text);
            }
        }
    }
    let path = |path: &lesson::LearningPath| Path {
        id: path.id.clone(),
        titles: path.titles.clone(),
        subtitles: path.subtitles.clone(),
        audience: path.audience.clone(),
        lessons: path.lessons.clone(),
    };
    let contents = Contents {
        paths: course.outline.paths.iter().map(path).collect(),
        subtitles: course.outline.subtitles.clone(),
        drills: patterns.into_iter().map(drill_card).collect(),
        documents,
    };
    (contents, problems)
}

fn drill_card(pattern: &Pattern) -> DrillCard {
    DrillCard {
        id: pattern.id.into(),
        title: pattern.title.into(),
        topic: pattern.topic.as_str().into(),
        minutes: pattern.minutes,
        profiles: pattern.profiles.iter().map(ToString::to_string).collect(),
    }
}

fn of_lesson(lesson: &Lesson) -> Document {
    let mut text = SearchText::default();
    for step in &lesson.steps {
        text.prose(&step.title);
        step.solution.iter().for_each(|line| text.code(line));
        step.goals.iter().for_each(|goal| text.inlines(goal));
        step.prediction.iter().for_each(|question| text.question(question));
        step.hints.iter().chain([&step.text, &step.after]).for_each(|blocks| text.blocks(blocks));
    }
    lesson.quiz.iter().for_each(|question| text.question(question));
    text.blocks(&lesson.debrief);
    let heading = format!("{} {}", lesson.title, lesson.summary);
    text.document(Category::Lessons, &lesson.id, &lesson.language, &heading)
}

/// Only the alert and the symptom are searched, since a match in the solution would reveal the cause.
fn of_incident(id: &str, lesson: &Lesson) -> Document {
    let mut text = SearchText::default();
    for step in &lesson.steps {
        text.prose(&step.title);
        text.blocks(&step.text);
    }
    let heading = format!("{} {}", lesson.title, lesson.summary);
    text.document(Category::Incidents, id, &lesson.language, &heading)
}

fn of_drill(pattern: &Pattern) -> Document {
    let drill = pattern.drill(DRILL_SEED);
    let mut text = SearchText::default();
    text.code(&drill.solution);
    text.prose(&drill.task);
    text.prose(&drill.hint);
    let heading = format!("{} {}", drill.title, drill.topic);
    text.document(Category::Drills, pattern.id, FIRST_LANGUAGE, &heading)
}

fn of_scene(scene: &Scene, words: &SceneText) -> Document {
    let mut text = SearchText::default();
    text.inlines(&words.about);
    if scene.options.kubernetes {
        text.prose("kubernetes kubectl");
    }
    let heading = format!("{} {}", words.title, scene.name);
    text.document(Category::Scenes, &scene.name, &words.language, &heading)
}

/// Collects a text without repetitions.
#[derive(Default)]
struct SearchText {
    phrases: BTreeSet<String>,
    words: BTreeSet<String>,
}

impl SearchText {
    fn code(&mut self, text: &str) {
        self.phrases.extend(text.lines().map(|line| line.trim().to_owned()));
    }

    fn prose(&mut self, text: &str) {
        let words = text.split_whitespace();
        let words = words.map(|word| word.trim_matches(|c: char| !c.is_alphanumeric() && c != '-'));
        // The page lower-cases only ASCII, so keep both spellings of a word such as "Änderung".
        self.words.extend(words.flat_map(|word| [word.to_lowercase(), word.to_ascii_lowercase()]));
    }

    fn inlines(&mut self, inlines: &[Inline]) {
        for inline in Inline::leaves(inlines) {
            match inline {
                Inline::Code(text) => self.code(text),
                Inline::Text(text) | Inline::Strong(text) => self.prose(text),
                _ => {}
            }
        }
    }

    fn blocks(&mut self, blocks: &[Block]) {
        blocks.iter().flat_map(Block::prose).for_each(|inlines| self.inlines(inlines));
        for block in blocks.iter().flat_map(Block::descendants) {
            match block {
                Block::Command(lines) => lines.iter().for_each(|line| self.code(line)),
                Block::Verbatim(text) => self.code(text),
                _ => {}
            }
        }
    }

    fn question(&mut self, question: &Question) {
        self.blocks(&question.text);
        self.blocks(&question.why);
    }

    fn document(self, category: Category, id: &str, language: &str, heading: &str) -> Document {
        Document {
            category,
            id: id.into(),
            language: language.into(),
            heading: heading.to_ascii_lowercase(),
            phrases: Vec::from_iter(self.phrases).join("\n"),
            words: Vec::from_iter(self.words).join(" "),
        }
    }
}

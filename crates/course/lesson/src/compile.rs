//! Compiles lessons from their manifests and texts.

use std::collections::BTreeSet;

use lesson_data::{CardText, Lesson, LessonCard, LessonIndex};
use session_input::SessionOptions;
use toml::Spanned;

use crate::commands::TestedLines;
use crate::drill_files::compile_drills;
use crate::index::{Entry, read_index};
use crate::introductions::check_paths;
use crate::manifest::{Kind, Manifest, line_at, parse_toml};
use crate::presentations::compile_presentations;
use crate::puzzles::compile_puzzles;
use crate::scenarios::compile_scenarios;
use crate::scenes::read_scenes;
use crate::sources::{Sources, file_language};
use crate::text::parse;
use crate::text_compiler::TextCompiler;
use crate::translations::TranslationReport;
use crate::validate::{Problems, is_id};
use crate::validator::{ManifestValidator, StepData, split_attempt_lines};
use crate::{CompiledLesson, Course, FIRST_LANGUAGE, Files, RunBlock, Scene, StepTests, file_name};

const MISENCODED: &str = primitives::text::Misencoded::REASON;

/// Compiles the index, scenes and lessons.
pub(crate) fn compile_course(sources: &Sources) -> Course {
    let files = &mut sources.files.clone();
    let translations = TranslationReport::check(files);
    let files = &*files;
    let mut problems = Problems::default();
    // A fixture matters only if a lesson names it.
    for (path, line) in sources.misencoded.iter().filter(|(path, _)| !path.starts_with("fixtures/"))
    {
        problems.add(path, *line, MISENCODED);
    }
    let (tracks, entries, outline) = read_index(sources, &mut problems);
    let scenes = read_scenes(files, &mut problems);
    let cards = scenes.iter().map(|scene| scene.scene.clone()).collect();
    let mut index = LessonIndex { tracks, lessons: Vec::new(), scenes: cards };
    let mut lessons = Vec::new();
    let known = entries.iter().map(|entry| &entry.id).chain(&sources.external_lessons);
    let known: BTreeSet<&str> = known.map(String::as_str).collect();
    let context = Context { lesson_ids: &known, scenes: &scenes, sources };
    for entry in &entries {
        let source = Source { files, dir: &entry.id, id: &entry.id, kind: Kind::Lesson };
        if let Some((manifest, compiled)) = compile_lesson(source, context, &mut problems) {
            index.lessons.push(build_card(entry, manifest, &compiled));
            lessons.push(compiled);
        }
    }
    check_paths(&outline.paths, &lessons, &mut problems);
    let drills = compile_drills(sources, &mut problems);
    let (mut catalogue, scenarios) = compile_scenarios(files, context, &drills, &mut problems);
    let faults = crate::faults::compile_faults(files, context, &mut problems);
    let puzzles = compile_puzzles(files, &mut catalogue.puzzles, &mut problems);
    let presentations = compile_presentations(files, context, &mut problems);
    let mut course = Course {
        index,
        outline,
        lessons,
        scenes,
        catalogue,
        faults,
        scenarios,
        puzzles,
        presentations,
        drills,
        warnings: problems.take_warnings(),
        problems: problems.into_sorted(),
        ..Course::default()
    };
    translations.remove_outdated(&mut course);
    Course { translations, ..course }
}

/// The things that a lesson can refer to.
#[derive(Clone, Copy)]
pub(crate) struct Context<'c> {
    /// The ids of all lessons.
    pub(crate) lesson_ids: &'c BTreeSet<&'c str>,
    pub(crate) scenes: &'c [Scene],
    pub(crate) sources: &'c Sources,
}

/// The files of a lesson, or of one variant of a scenario.
#[derive(Clone, Copy)]
pub(crate) struct Source<'s> {
    pub(crate) files: &'s Files,
    pub(crate) dir: &'s str,
    pub(crate) id: &'s str,
    pub(crate) kind: Kind,
}

/// Returns `None` if the lesson has problems, because running it would only repeat them.
pub(crate) fn compile_lesson(
    source: Source<'_>,
    context: Context<'_>,
    problems: &mut Problems,
) -> Option<(Manifest, CompiledLesson)> {
    let before = problems.len();
    let Source { files, dir, id, kind } = source;
    let Context { lesson_ids, scenes, sources } = context;
    let compiled =
        LessonCompiler { files, dir, kind, lesson_ids, scenes, sources, problems }.compile(id);
    compiled.filter(|_| problems.len() == before)
}

/// Combines one lesson's manifest and texts.
struct LessonCompiler<'j> {
    files: &'j Files,
    dir: &'j str,
    kind: Kind,
    lesson_ids: &'j BTreeSet<&'j str>,
    scenes: &'j [Scene],
    sources: &'j Sources,
    problems: &'j mut Problems,
}

impl LessonCompiler<'_> {
    fn compile(mut self, id: &str) -> Option<(Manifest, CompiledLesson)> {
        let file = format!("{}/{}", self.dir, self.kind.manifest_name());
        if !is_id(id) {
            let text = "an id must start with a letter and contain only lower-case letters, digits and `-`";
            self.problems.add(&file, 1, text);
        }
        let source = self.files.get(&file)?;
        let manifest: Manifest = match parse_toml(&file, source) {
            Ok(manifest) => manifest,
            Err(problem) => {
                self.problems.push(problem);
                return None;
            }
        };
        for (at, text) in manifest.misplaced_keys(self.kind) {
            self.problems.add(&file, line_at(source, at), &text);
        }
        if let Some(declared) = manifest.id.as_ref().filter(|it| it.get_ref() != id) {
            let text = format!(
                "the id is {id}, because `id` counts only in a lesson's directory that is named {}-TOPIC",
                declared.get_ref()
            );
            self.problems.warn(&file, line_at(source, declared.span().start), &text);
        }
        let (options, start) = self.session_setup(&file, source, &manifest);
        let mut validator =
            ManifestValidator { file: &file, source, problems: self.problems, options: &options };
        validator.validate_lesson(&manifest, self.lesson_ids);
        let (steps, tests) = validator.validate_steps(&manifest);
        let data = LessonData { manifest, options, start, steps, tests };
        let compiled = self.compile_texts(id, &data)?;
        let start_line =
            data.manifest.start.as_ref().map_or(1, |it| line_at(source, it.span().start));
        let introduces = data.manifest.introduces.clone();
        Some((data.manifest, CompiledLesson { manifest: file, start_line, introduces, ..compiled }))
    }

    /// The lesson in every language that it has.
    fn compile_texts(&mut self, id: &str, data: &LessonData) -> Option<CompiledLesson> {
        let run = data.tested_lines();
        let mut out = CompiledLesson { tests: data.tests.clone(), ..CompiledLesson::default() };
        for language in self.languages(self.dir) {
            let path = format!("{}/{language}.md", self.dir);
            let text = parse(&path, self.files.get(&path)?, &self.sources.images, self.problems);
            let mut page = TextCompiler {
                file: &path,
                problems: self.problems,
                tested_lines: &run,
                words_max: 0,
                kind: self.kind,
            };
            let (steps, guidance, mut shown) =
                page.compile_steps(&data.steps, &text, language == FIRST_LANGUAGE);
            let (quiz, debrief, at_end) = page.compile_quiz_and_debrief(&text);
            if let Some(last) = shown.last_mut() {
                last.extend(at_end);
            }
            for (ways, shown) in out.tests.iter_mut().zip(shown) {
                // Commands shown in several languages are run only once.
                let known = ways.run_blocks.clone();
                let is_new = |new: &RunBlock| !known.iter().any(|old| old.lines == new.lines);
                ways.run_blocks.extend(shown.into_iter().filter(is_new));
            }
            out.words_max = out.words_max.max(page.words_max);
            out.guidance.push(guidance);
            out.lessons.push(Lesson {
                id: id.to_string(),
                language,
                title: text.title,
                summary: text.summary,
                minutes: data.manifest.minutes,
                options: data.options.clone(),
                start: data.start.clone(),
                steps,
                quiz,
                debrief,
            });
        }
        Some(out)
    }

    /// The languages in the lesson's directory, English first.
    fn languages(&mut self, id: &str) -> Vec<String> {
        let dir = format!("{id}/");
        let inside = self.files.keys().filter_map(|path| path.strip_prefix(&dir));
        let mut found: Vec<String> = inside.filter_map(file_language).map(str::to_string).collect();
        found.sort_by_key(|language| language != FIRST_LANGUAGE);
        if found.first().is_none_or(|language| language != FIRST_LANGUAGE) {
            let file = format!("{id}/{FIRST_LANGUAGE}.md");
            self.problems.add(&file, 1, "this file is missing");
        }
        found
    }

    /// The session options and the setup commands: the scene's script, the fixture's keys, then the
    /// lesson's own `start`.
    fn session_setup(
        &mut self,
        file: &str,
        source: &str,
        manifest: &Manifest,
    ) -> (SessionOptions, Vec<String>) {
        let mut options = manifest.session().options();
        let mut start = Vec::new();
        if let Some(name) = &manifest.scene {
            let line = line_at(source, name.span().start);
            match self.scenes.iter().find(|scene| scene.scene.name == *name.get_ref()) {
                Some(scene) => {
                    options = scene.scene.options.clone();
                    // A lesson's setup already waits until the members are connected.
                    start.extend(Some(scene.scene.script.clone()).filter(|text| !text.is_empty()));
                }
                None => {
                    let known = self.scenes.iter().map(|scene| scene.scene.name.as_str());
                    let known = known.collect::<Vec<_>>().join(", ");
                    let text =
                        format!("there is no scene {}; available scenes: {known}", name.get_ref());
                    self.problems.add(file, line, &text);
                }
            }
            if !manifest.session().is_default() {
                let text = "a lesson with a `scene` cannot set `profile`, `members`, `seed`, `v2` or `quota_backend_bytes`";
                self.problems.add(file, line, text);
            }
        }
        if let Some(name) = &manifest.fixture {
            let path = format!("fixtures/{}.txt", name.get_ref());
            if let Some(line) = self.sources.misencoded.get(&path) {
                self.problems.add(&path, *line, MISENCODED);
            }
            match self.files.get(&path) {
                Some(text) => start.extend(compile_fixture(&path, text, self.problems)),
                None => {
                    let line = line_at(source, name.span().start);
                    self.problems.add(file, line, &format!("there is no {path}"));
                }
            }
        }
        start
            .extend(manifest.start.iter().flat_map(|script| split_attempt_lines(script.get_ref())));
        if let Some(traffic) = &manifest.traffic {
            start.extend(crate::traffic::setup_commands(traffic.get_ref()));
        }
        (options, start)
    }
}

/// The language-independent part of a lesson.
struct LessonData {
    manifest: Manifest,
    options: SessionOptions,
    start: Vec<String>,
    steps: Vec<StepData>,
    tests: Vec<StepTests>,
}

impl LessonData {
    /// Every line that the check runs.
    fn tested_lines(&self) -> TestedLines {
        let mut run = TestedLines::default();
        run.add(&self.start);
        for (step, ways) in self.steps.iter().zip(&self.tests) {
            run.add(&step.solution);
            run.add(ways.right.iter().flatten());
            run.add(ways.wrong.iter().flat_map(|way| &way.lines));
            run.add(ways.triggers.iter().flat_map(|way| &way.lines));
        }
        run
    }
}

fn build_card(entry: &Entry, manifest: Manifest, compiled: &CompiledLesson) -> LessonCard {
    let text = |lesson: &Lesson| CardText {
        language: lesson.language.clone(),
        title: lesson.title.clone(),
        summary: lesson.summary.clone(),
        file: file_name(&entry.id, &lesson.language),
    };
    let bare = |words: Vec<Spanned<String>>| words.into_iter().map(Spanned::into_inner).collect();
    LessonCard {
        id: entry.id.clone(),
        track: entry.track.clone(),
        minutes: manifest.minutes,
        audience: bare(manifest.audience),
        prerequisites: bare(manifest.prerequisites),
        steps: manifest.steps.into_iter().map(|step| step.id.into_inner()).collect(),
        texts: compiled.lessons.iter().map(text).collect(),
    }
}

/// Converts a fixture into one script that puts all its keys. Each line is a key, a tab and a
/// value, and `#` starts a comment.
fn compile_fixture(path: &str, text: &str, problems: &mut Problems) -> Option<String> {
    let mut script = String::new();
    for (number, line) in (1..).zip(text.lines()) {
        if line.starts_with('#') || line.trim().is_empty() {
            continue;
        }
        let Some((key, value)) = line.split_once('\t') else {
            problems.add(path, number, "each line of a fixture must be a key, a tab and a value");
            continue;
        };
        // Every word is in quotes, as in the sessions that are stored with this script.
        let [key, value] = [key, value].map(host_query::command_line::single_quote);
        let put = format!("etcdctl put -- {key} {value} > /dev/null\n");
        script.push_str(&put);
    }
    (!script.is_empty()).then_some(script)
}

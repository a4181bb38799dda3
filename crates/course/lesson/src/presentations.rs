//! Compiles `presentations/`: the classes, the stories and Raft's classic scenes.
//!
//! Their files are those of a lesson, with the steps grouped into parts.

use std::collections::BTreeSet;

use lesson_data::presentation::{Content, Kind, Motion, Part, Picture, Presentation, Script, Step};
use lesson_data::{HighlightTarget, LessonStep};
use serde::Deserialize;
use toml::Spanned;

use crate::commands::TestedLines;
use crate::compile::Context;
use crate::manifest::{self, line_at, parse_toml};
use crate::markdown::{Piece, plain_text};
use crate::session::SessionSpec;
use crate::sources::file_language;
use crate::text::{StepText, parse};
use crate::text_compiler::TextCompiler;
use crate::validate::Problems;
use crate::validator::split_attempt_lines;
use crate::{FIRST_LANGUAGE, Files};

pub(crate) const MANIFEST: &str = "presentation.toml";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Manifest {
    kind: Kind,
    /// Its place among those of its kind.
    order: u8,
    /// Those of its parts add up to this.
    minutes: Spanned<u32>,
    next_lesson: Option<Spanned<String>>,
    #[serde(rename = "part")]
    parts: Vec<PartRow>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PartRow {
    id: Spanned<String>,
    minutes: u8,
    /// A lesson or another presentation, in place of a cluster and steps.
    shows: Option<Spanned<String>>,
    scene: Option<Spanned<String>>,
    profile: Option<Spanned<String>>,
    seed: Option<u64>,
    members: Option<Spanned<u32>>,
    #[serde(default)]
    start: String,
    #[serde(default, rename = "step")]
    steps: Vec<StepRow>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct StepRow {
    id: Spanned<String>,
    picture: Option<Spanned<String>>,
    #[serde(default)]
    solution: String,
    motion: Option<MotionRow>,
    /// The id of the lesson whose link it shows.
    exercise: Option<Spanned<String>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct MotionRow {
    from_ms: u64,
    speed_ppm: u64,
    #[serde(default)]
    repeats: bool,
}

/// Each presentation in each of its languages, in their order.
pub(crate) fn compile_presentations(
    files: &Files,
    context: Context<'_>,
    problems: &mut Problems,
) -> Vec<Presentation> {
    let id_of = |path: &'_ String| -> Option<String> {
        Some(path.strip_prefix("presentations/")?.strip_suffix(MANIFEST)?.strip_suffix('/')?.into())
    };
    let ids = BTreeSet::from_iter(files.keys().filter_map(id_of));

    let mut all = Vec::new();
    for id in &ids {
        let dir = format!("presentations/{id}/");
        let file = format!("{dir}{MANIFEST}");
        let source = &files[&file];
        let Ok(manifest) = parse_toml::<Manifest>(&file, source).map_err(|it| problems.push(it))
        else {
            continue;
        };
        let mut compiler = Compiler { file: &file, source, context, ids: &ids, problems };
        compiler.validate(&manifest);
        if !files.contains_key(&format!("{dir}{FIRST_LANGUAGE}.md")) {
            compiler.problems.add(&format!("{dir}{FIRST_LANGUAGE}.md"), 1, "this file is missing");
        }
        for (path, text) in files {
            if let Some(language) = path.strip_prefix(&dir).and_then(file_language) {
                let compiled = compiler.compile(&manifest, path, text, language);
                all.push((manifest.order, Presentation { id: id.clone(), ..compiled }));
            }
        }
    }
    all.sort_by_key(|it| it.0);
    all.into_iter().map(|it| it.1).collect()
}

struct Compiler<'c> {
    /// The manifest.
    file: &'c str,
    source: &'c str,
    context: Context<'c>,
    /// Those of all presentations.
    ids: &'c BTreeSet<String>,
    problems: &'c mut Problems,
}

impl PartRow {
    fn session(&self) -> SessionSpec<'_> {
        let PartRow { profile, members, seed, .. } = self;
        let profile = profile.as_ref();
        let members = members.as_ref();
        SessionSpec { profile, members, seed: *seed, v2: false, quota_backend_bytes: 0 }
    }
}

impl Compiler<'_> {
    fn add_problem<T>(&mut self, at: &Spanned<T>, text: &str) {
        self.problems.add(self.file, line_at(self.source, at.span().start), text);
    }

    fn validate(&mut self, manifest: &Manifest) {
        let minutes: u32 = manifest.parts.iter().map(|it| u32::from(it.minutes)).sum();
        if minutes != *manifest.minutes.get_ref() {
            self.add_problem(&manifest.minutes, &format!("the parts take {minutes} minutes"));
        }

        let steps = manifest.parts.iter().flat_map(|it| &it.steps);
        let lessons = steps.flat_map(|it| &it.exercise).chain(&manifest.next_lesson);
        let shown = manifest.parts.iter().flat_map(|it| &it.shows);
        for id in lessons.chain(shown.filter(|it| !self.ids.contains(it.get_ref()))) {
            if !self.context.lesson_ids.contains(id.get_ref().as_str()) {
                self.add_problem(id, &format!("there is no lesson {}", id.get_ref()));
            }
        }

        for part in &manifest.parts {
            if part.shows.is_some() != part.steps.is_empty() {
                self.add_problem(&part.id, "a part has either `shows` or steps");
            }
            for (at, text) in part.session().validate() {
                self.problems.add(self.file, line_at(self.source, at), &text);
            }
        }
    }

    fn compile(
        &mut self,
        manifest: &Manifest,
        path: &str,
        source: &str,
        language: &str,
    ) -> Presentation {
        let text = parse(path, source, &self.context.sources.images, self.problems);
        let mut sections = text.steps.iter();

        // The headings follow the manifest, and a part that only names another has none.
        let mut next_section = |problems: &mut Problems, id: &str, is_part: bool| {
            let section = sections.next();
            let found = section.filter(|it| (&*it.id, it.is_part) == (id, is_part));
            if found.is_none() {
                let kind = if is_part { "part" } else { "step" };
                let line = section.map_or(1, |it| it.line);
                problems.add(path, line, &format!("the manifest has {kind} {id} here"));
            }
            found
        };
        let mut parts = Vec::new();
        for row in &manifest.parts {
            let id = row.id.get_ref();
            let content = match &row.shows {
                Some(name) => Content::Named(name.get_ref().clone()),
                None => {
                    let title = next_section(self.problems, id, true).map(|it| it.title.clone());
                    let mut script = self.compile_cluster(row);
                    (script.title, script.language) = (title.unwrap_or_default(), language.into());
                    for step in &row.steps {
                        let section = next_section(self.problems, step.id.get_ref(), false);
                        script.steps.extend(section.map(|it| self.compile_step(step, path, it)));
                    }
                    Content::Own(script)
                }
            };
            parts.push(Part { id: id.clone(), minutes: row.minutes, content });
        }
        if let Some(rest) = sections.next() {
            self.problems.add(path, rest.line, &format!("the manifest has no {} here", rest.id));
        }

        let debrief = self.with_text(path, |it| it.compile_blocks(&text.debrief, &mut Vec::new()));
        Presentation {
            id: String::new(),
            kind: manifest.kind,
            language: language.into(),
            title: text.title.clone(),
            summary: text.summary.clone(),
            parts,
            debrief,
            next_lesson: manifest.next_lesson.as_ref().map(|it| it.get_ref().clone()),
        }
    }

    fn with_text<R>(&mut self, file: &str, then: impl FnOnce(&mut TextCompiler<'_>) -> R) -> R {
        // A slide may show a command that it does not run, and its notes may hold the explanation.
        let mut own = Problems::default();
        let tested_lines = &TestedLines::default();
        let kind = manifest::Kind::Lesson;
        let result =
            then(&mut TextCompiler { file, problems: &mut own, tested_lines, words_max: 0, kind });
        own.into_sorted().into_iter().for_each(|it| self.problems.push(it));
        result
    }

    fn compile_cluster(&mut self, row: &PartRow) -> Script {
        let setup = split_attempt_lines(&row.start);
        let mut script = Script { options: row.session().options(), setup, ..Script::default() };
        if let Some(name) = &row.scene {
            match self.context.scenes.iter().find(|it| it.scene.name == *name.get_ref()) {
                Some(it) => {
                    (script.options, script.opening) =
                        (it.scene.options.clone(), it.scene.script.clone())
                }
                None => self.add_problem(name, &format!("there is no scene {}", name.get_ref())),
            }
        }
        script
    }

    fn compile_step(&mut self, row: &StepRow, path: &str, text: &StepText) -> Step {
        let mut step = self.with_text(path, |compiler| {
            let shown = &mut Vec::new();
            let question = text.predict.as_ref();
            LessonStep {
                id: text.id.clone(),
                title: text.title.clone(),
                text: compiler.compile_blocks(&text.text, shown),
                prediction: question.and_then(|it| compiler.compile_question(it.0, &it.1, shown)),
                after: compiler.compile_blocks(&text.after, shown),
                notes: compiler.compile_blocks(&text.notes, shown),
                solution: split_attempt_lines(&row.solution),
                ..LessonStep::default()
            }
        });

        let picture = row.picture.as_ref().map_or(Picture::None, |name| {
            step.highlights.extend(HighlightTarget::parse(name.get_ref()));
            let own = Picture::parse(name.get_ref());
            if own.is_none() && step.highlights.is_empty() {
                self.add_problem(name, "unknown name in `picture`");
            }
            own.unwrap_or(Picture::Stage)
        });
        let running = String::from_iter(text.running.iter().map(|(_, piece)| match piece {
            Piece::Block(block) => block.prose().into_iter().map(plain_text).collect(),
            _ => String::new(),
        }));
        let motion = row.motion.as_ref().map(|&MotionRow { from_ms, speed_ppm, repeats }| Motion {
            from_ms,
            speed_ppm,
            repeats,
            text: running,
        });
        let link = row.exercise.as_ref().map(|id| format!("?lesson={}", id.get_ref()));
        let link = link.unwrap_or_default();
        Step {
            lesson_step: step,
            picture,
            motion,
            link,
            has_replay: true,
            has_text_slides: true,
            ..Step::default()
        }
    }
}

//! Compiles the incidents under `incidents/` and the exams under `exams/`.
//!
//! Each variant is compiled as a lesson with one step, after its values have been filled in.

use std::collections::BTreeMap;

use drills::Pattern;
use lesson_data::{CardText, Lesson};
use practice::{Catalogue, Exam, Incident, Scenario, TRAFFIC_FIELDS, Task};
use serde::Deserialize;
use toml::Spanned;

use crate::compile::{Context, Source, compile_lesson};
use crate::drill_tasks::compile_task;
use crate::index::sort_english_first;
use crate::manifest::{Kind, Manifest, line_at, parse_toml};
use crate::validate::{Problems, is_id};
use crate::variants::{Replacements, find_placeholders};
use crate::{CompiledLesson, FIRST_LANGUAGE, Files, Variants, file_name};

const DEFAULT_VARIANTS: u8 = 5;
/// A task of the pool is drawn less often, so it needs fewer.
const POOL_VARIANTS: u8 = 2;
const VARIANTS_MAX: u8 = 20;

/// `exam.toml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ExamManifest {
    minutes: u16,
    pass_percent: u8,
    /// Directories with a `task.toml`.
    tasks: Option<Spanned<Vec<Spanned<String>>>>,
    /// Ids of drills, which are tasks of equal weight.
    drills: Option<Spanned<Vec<Spanned<String>>>>,
    /// For a drill, those that a seed may draw in its place.
    #[serde(default)]
    pool: BTreeMap<String, Spanned<Vec<Spanned<String>>>>,
    /// For a task, the drill that practises it.
    #[serde(default)]
    practise: BTreeMap<String, Spanned<String>>,
    /// By language.
    title: BTreeMap<String, String>,
    summary: BTreeMap<String, String>,
}

pub(crate) fn compile_scenarios(
    files: &Files,
    context: Context<'_>,
    drills: &[Pattern],
    problems: &mut Problems,
) -> (Catalogue, Vec<Variants>) {
    let mut compiler = Compiler { files, context, drills, problems, compiled: Vec::new() };
    let ids = |dir: &'static str, name: &'static str| {
        files.keys().filter_map(move |path| path.strip_prefix(dir)?.strip_suffix(name))
    };
    let incidents =
        ids("incidents/", "/incident.toml").filter_map(|id| compiler.compile_incident(id));
    let mut incidents: Vec<Incident> = incidents.collect();
    incidents.sort_by_key(|incident| incident.level);
    let exams = ids("exams/", "/exam.toml").filter_map(|id| compiler.compile_exam(id)).collect();
    (Catalogue { incidents, exams, puzzles: Vec::new() }, compiler.compiled)
}

struct Compiler<'c> {
    files: &'c Files,
    context: Context<'c>,
    drills: &'c [Pattern],
    problems: &'c mut Problems,
    compiled: Vec<Variants>,
}

impl Compiler<'_> {
    fn compile_incident(&mut self, id: &str) -> Option<Incident> {
        let dir = format!("incidents/{id}");
        let (manifest, scenario) = self.compile_scenario(&dir, id, Kind::Incident)?;
        let level = manifest.level?;
        let source = manifest.source?;
        let file = format!("{dir}/incident.toml");
        if !(1..=3).contains(level.get_ref()) {
            self.add_problem(&file, &level, "`level` must be 1, 2 or 3");
        }
        if !source.get_ref().url.starts_with("https://") {
            self.add_problem(&file, &source, "the source's url must start with https://");
        }
        Some(Incident { scenario, level: level.into_inner(), source: source.into_inner() })
    }

    fn compile_exam(&mut self, id: &str) -> Option<Exam> {
        let file = format!("exams/{id}/exam.toml");
        let manifest: ExamManifest = self.read_toml(&file)?;
        let has_summary = |language| manifest.summary.contains_key(language);
        let findings = [
            (
                !is_id(id),
                "an id must start with a letter and contain only lower-case letters, digits and `-`",
            ),
            (manifest.minutes == 0, "`minutes` must be at least 1"),
            (manifest.pass_percent > 100, "`pass_percent` must be at most 100"),
            (!manifest.title.contains_key(FIRST_LANGUAGE), "the exam has no English title"),
            (!manifest.title.keys().all(has_summary), "each title needs a summary in its language"),
        ];
        for (_, text) in findings.iter().filter(|(is_found, _)| *is_found) {
            self.problems.add(&file, 1, text);
        }
        let mut tasks = match (&manifest.tasks, &manifest.drills) {
            (Some(names), None) => self.compile_tasks(id, &file, names)?,
            (None, Some(ids)) => self.compile_drill_tasks(id, &file, ids, DEFAULT_VARIANTS),
            _ => {
                self.problems.add(&file, 1, "an exam has either `tasks` or `drills`");
                return None;
            }
        };
        for (name, drill) in &manifest.practise {
            let is_known = self.drills.iter().any(|it| it.id == *drill.get_ref());
            match tasks.iter_mut().find(|it| it.scenario.id == *name).filter(|_| is_known) {
                Some(task) => task.drill = Some(drill.get_ref().clone()),
                None => self.add_problem(
                    &file,
                    drill,
                    &format!("there is no task {name}, or no such drill"),
                ),
            }
        }
        let pool = self.compile_pool(id, &file, &manifest, &tasks);
        let text = |(language, title): (String, String)| CardText {
            summary: manifest.summary.get(&language).cloned().unwrap_or_default(),
            file: String::new(),
            language,
            title,
        };
        let texts = sort_english_first(manifest.title.clone()).into_iter().map(text).collect();
        let ExamManifest { minutes, pass_percent, .. } = manifest;
        Some(Exam { id: id.into(), minutes, pass_percent, texts, tasks, pool })
    }

    fn compile_pool(
        &mut self,
        exam: &str,
        file: &str,
        manifest: &ExamManifest,
        tasks: &[Task],
    ) -> Vec<Vec<Task>> {
        let mut pool = vec![Vec::new(); tasks.len()];
        let mut known = Vec::from_iter(tasks.iter().map(|it| &it.scenario.id));
        for (name, ids) in &manifest.pool {
            let at = tasks.iter().position(|it| it.scenario.id == *name);
            let is_repeated = ids.get_ref().iter().any(|id| known.contains(&id.get_ref()));
            known.extend(ids.get_ref().iter().map(Spanned::get_ref));
            let Some(at) = at.filter(|_| !is_repeated) else {
                self.add_problem(
                    file,
                    ids,
                    &format!("there is no task {name}, or a drill is listed twice"),
                );
                continue;
            };
            pool[at] = self.compile_drill_tasks(exam, file, ids, POOL_VARIANTS);
            pool[at].iter_mut().for_each(|it| it.weight = tasks[at].weight);
        }
        pool
    }

    fn compile_tasks(
        &mut self,
        id: &str,
        file: &str,
        names: &Spanned<Vec<Spanned<String>>>,
    ) -> Option<Vec<Task>> {
        let mut tasks = Vec::<Task>::new();
        for task in names.get_ref() {
            let name = task.get_ref();
            let dir = format!("exams/{id}/{}", task.get_ref());
            if !self.files.contains_key(&format!("{dir}/task.toml")) {
                self.add_problem(file, task, &format!("there is no {dir}/task.toml"));
            } else if tasks.iter().any(|task| task.scenario.id == *name) {
                self.add_problem(file, task, &format!("task {name} is listed twice"));
            } else if let Some((manifest, scenario)) = self.compile_scenario(&dir, name, Kind::Task)
            {
                tasks.push(Task { scenario, weight: manifest.weight?.into_inner(), drill: None });
            }
        }
        let total: u32 = tasks.iter().map(|task| u32::from(task.weight)).sum();
        if total != 100 && tasks.len() == names.get_ref().len() {
            let text = format!("the weights of the tasks add up to {total}, not 100");
            self.add_problem(file, names, &text);
        }
        Some(tasks)
    }

    fn compile_drill_tasks(
        &mut self,
        exam: &str,
        file: &str,
        ids: &Spanned<Vec<Spanned<String>>>,
        variants: u8,
    ) -> Vec<Task> {
        let count = ids.get_ref().len();
        if !(1..=100).contains(&count) {
            self.add_problem(file, ids, "`drills` must name 1 to 100 drills");
            return Vec::new();
        }

        let mut tasks = Vec::<Task>::new();
        for (at, name) in ids.get_ref().iter().enumerate() {
            let id = name.get_ref();
            let Some(pattern) = self.drills.iter().find(|pattern| pattern.id == *id) else {
                self.add_problem(file, name, &format!("there is no drill {id} under drills/"));
                continue;
            };
            if tasks.iter().any(|task| task.scenario.id == *id) {
                self.add_problem(file, name, &format!("drill {id} is listed twice"));
                continue;
            }

            let dir = format!("exams/{exam}/{id}");
            let seeds = 1..=u64::from(variants);
            let variants =
                seeds.map(|seed| compile_task(self.context.sources, pattern, &dir, seed)).collect();
            let lessons = pattern.lessons().filter(|id| self.context.lesson_ids.contains(id));
            let lessons = lessons.take(1).map(|id| id.to_string()).collect();
            // The first tasks share the remainder.
            let weight = (100 / count + usize::from(at < 100 % count)) as u8;
            tasks.extend(
                self.add_scenario(id, lessons, Variants { dir, variants }).map(|scenario| Task {
                    scenario,
                    weight,
                    drill: Some(id.clone()),
                }),
            );
        }
        tasks
    }

    /// Compiles all variants. It stops at the first that has problems, which the others would repeat.
    fn compile_scenario(
        &mut self,
        dir: &str,
        id: &str,
        kind: Kind,
    ) -> Option<(Manifest, Scenario)> {
        let file = format!("{dir}/{}", kind.manifest_name());
        let manifest: Manifest = self.read_toml(&file)?;
        if let Some(step) = manifest.steps.get(1) {
            self.add_problem(&file, &step.id, "an incident or a task can have only one step");
            return None;
        }
        let count = manifest.variants.as_ref().map_or(DEFAULT_VARIANTS, |count| *count.get_ref());
        if !(1..=VARIANTS_MAX).contains(&count) {
            let text = format!("`variants` must be from 1 to {VARIANTS_MAX}");
            self.add_problem(&file, manifest.variants.as_ref()?, &text);
            return None;
        }
        let variants =
            (0..count).map(|variant| self.compile_variant(dir, id, kind, &manifest, variant));
        let variants: Vec<CompiledLesson> = variants.collect::<Option<_>>()?;
        let lessons = manifest.prerequisites.iter().map(|id| id.get_ref().clone()).collect();
        let scenario = self.add_scenario(id, lessons, Variants { dir: dir.into(), variants })?;
        Some((manifest, scenario))
    }

    /// Keeps the compiled variants, and returns their entry in the catalogue.
    fn add_scenario(
        &mut self,
        id: &str,
        lessons: Vec<String>,
        compiled: Variants,
    ) -> Option<Scenario> {
        let first = compiled.variants.first()?;
        let text = |lesson: &Lesson| CardText {
            language: lesson.language.clone(),
            title: lesson.title.clone(),
            summary: lesson.summary.clone(),
            file: file_name(&lesson.id, &lesson.language),
        };
        let scenario = Scenario {
            id: id.into(),
            minutes: first.lessons.first()?.minutes,
            variants: compiled.variants.len() as u8,
            settle_s: first.tests.first()?.settle_s,
            lessons,
            texts: first.lessons.iter().map(text).collect(),
        };
        self.compiled.push(compiled);
        Some(scenario)
    }

    fn compile_variant(
        &mut self,
        dir: &str,
        id: &str,
        kind: Kind,
        template: &Manifest,
        variant: u8,
    ) -> Option<CompiledLesson> {
        let files = self.variant_files(dir, kind, template, variant)?;
        let source = Source { files: &files, dir, id, kind };
        let (manifest, mut compiled) = compile_lesson(source, self.context, self.problems)?;
        for lesson in &mut compiled.lessons {
            // No lesson has this id, since ids contain no dot.
            lesson.id = dir.replace('/', ".");
            lesson.options.seed = lesson.options.seed.wrapping_add(variant.into());
            // The set-up's commands would give the answer away.
            lesson.start.push("history -c".into());
            let Some(traffic) = &manifest.traffic else { continue };
            let prefix = &traffic.get_ref().prefix;
            let saves =
                TRAFFIC_FIELDS.map(|field| (field.into(), format!("traffic({prefix}).{field}")));
            lesson.steps.first_mut()?.step.saves.extend(saves);
        }
        Some(compiled)
    }

    /// The scenario's files with a variant's values, and the fixtures.
    fn variant_files(
        &mut self,
        dir: &str,
        kind: Kind,
        template: &Manifest,
        variant: u8,
    ) -> Option<Files> {
        let replacements = match Replacements::for_variant(template, variant.into()) {
            Ok(replacements) => replacements,
            Err((at, text)) => {
                let file = format!("{dir}/{}", kind.manifest_name());
                self.problems.add(&file, line_at(self.files.get(&file)?, at), &text);
                return None;
            }
        };
        let mut files = Files::new();
        let before = self.problems.len();
        for (path, text) in self.files {
            if path.starts_with("fixtures/") {
                files.insert(path.clone(), text.clone());
            } else if path.strip_prefix(dir).is_some_and(|rest| rest.starts_with('/')) {
                let text = replacements.apply(text);
                for (line, name) in find_placeholders(&text) {
                    self.problems.add(path, line, &format!("[values] has no {name}"));
                }
                files.insert(path.clone(), text);
            }
        }
        (self.problems.len() == before).then_some(files)
    }

    fn read_toml<T: serde::de::DeserializeOwned>(&mut self, file: &str) -> Option<T> {
        parse_toml(file, self.files.get(file)?).map_err(|problem| self.problems.push(problem)).ok()
    }

    fn add_problem<T>(&mut self, file: &str, at: &Spanned<T>, text: &str) {
        let source = self.files.get(file).map_or("", String::as_str);
        self.problems.add(file, line_at(source, at.span().start), text);
    }
}

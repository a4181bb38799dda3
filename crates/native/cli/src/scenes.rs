//! Scenes: prepared clusters to start from. The project's scenes are compiled into the program, and
//! others are read from a file.

use std::path::Path;

use anyhow::{Context, Error, Result, bail};
use frame::{Goal, Inline, Step};
use lab::Micros;
use lesson::{Files, Problem, Scene};

use crate::output::outln;
use crate::session::{SECOND_US, Session};
use crate::start_script;

/// The path and text of each file under `lessons/scenes/` and `lessons/fixtures/`.
pub(crate) const BUILT_IN: &[(&str, &str)] = &include!(concat!(env!("OUT_DIR"), "/built_in.in"));

/// The path under which a scene from any other file is compiled.
const ANONYMOUS: &str = "scenes/scene.toml";

/// How long [`check`] retries, because a follower briefly lags behind its leader during writes.
const CHECK_TIMEOUT_US: Micros = SECOND_US;

/// Whether the value of `--scene` is a path, not the name of a built-in scene.
pub(crate) fn is_file(name: &str) -> bool {
    name.to_ascii_lowercase().ends_with(".toml")
}

/// Loads a built-in scene or a scene file.
///
/// # Errors
/// The problems in the file, or the list of built-in scenes if the name is unknown.
pub(crate) fn load(name: &str) -> Result<Scene> {
    if !is_file(name) {
        let files = BUILT_IN.iter().map(|(path, text)| (path.to_string(), text.to_string()));
        let scenes = parse(&files.collect(), |file| format!("lessons/{file}"))?;
        let names: Vec<&str> = scenes.iter().map(|scene| scene.scene.name.as_str()).collect();
        let unknown = format!("unknown scene '{name}'; available scenes: {}", names.join(", "));
        return scenes.into_iter().find(|scene| scene.scene.name == name).context(unknown);
    }
    let text = crate::input::read_text(Some(name.as_ref()))?;
    // Only a scene in a lessons directory needs a name that links can use.
    let stem = Path::new(name).file_stem().unwrap_or_default().to_string_lossy();
    let mut scenes = parse(&[(ANONYMOUS.into(), text)].into(), |_| name.into())?;
    scenes.iter_mut().for_each(|scene| scene.scene.name = stem.to_string());
    scenes.into_iter().next().with_context(|| format!("{name}: the file contains no scene"))
}

/// Parses scene files. `path` gives a file's name in error messages.
fn parse(files: &Files, path: impl Fn(&str) -> String) -> Result<Vec<Scene>> {
    lesson::compile_scenes(files).map_err(|problems| {
        let line = |problem: Problem| Problem { file: path(&problem.file), ..problem }.to_string();
        Error::msg(problems.into_iter().map(line).collect::<Vec<_>>().join("\n"))
    })
}

/// Starts the scene's cluster and runs its start script. The result is the same as in the page.
///
/// # Errors
/// The start script fails or does not finish.
pub(crate) fn start(scene: &frame::Scene, terminal: bool) -> Result<Session> {
    run_start_script(Session::boot(scene.options.clone(), terminal)?, scene)
}

/// The same in a session that has just booted with the scene's options.
pub(crate) fn run_start_script(mut session: Session, scene: &frame::Scene) -> Result<Session> {
    if let Some(script) = scene.opening() {
        let result = match session.cluster.enter(std::slice::from_ref(&script), &mut |_| Ok(())) {
            Ok(0) => return Ok(session),
            Ok(status) => format!("exited with status {status}"),
            Err(text) if text.starts_with("does not end") => "did not end".into(),
            Err(text) => format!("failed: {text}"),
        };
        // Only an interactive shell accepts a here-document or a loop line by line.
        let again = Session::boot(scene.options.clone(), true)?.cluster;
        let failures = start_script::describe_failures(again, &script);
        bail!("the start script of scene {} {result}{failures}", scene.name);
    }
    Ok(session)
}

/// Checks that no command of the scene's start script fails. [`start`] sees only the last one.
///
/// # Errors
/// The commands that fail.
pub(crate) fn check_each_command(scene: &Scene) -> Result<(), Vec<Problem>> {
    // `check` reports a cluster that does not start.
    let Some(script) = scene.scene.opening() else { return Ok(()) };
    let Ok(session) = Session::boot(scene.scene.options.clone(), true) else { return Ok(()) };
    let failures = start_script::describe_failures(session.cluster, &script);
    if failures.is_empty() {
        return Ok(());
    }
    let text = format!("the start script fails:{failures}{}", start_script::ADVICE);
    Err(vec![Problem { file: scene.file(), line: scene.start_line, text }])
}

/// Checks the scene's `holds` conditions and returns the virtual seconds until they held. It uses a
/// session of its own, because checking can advance the clock.
///
/// # Errors
/// Each condition that does not hold, with its line.
pub(crate) fn check(scene: &Scene) -> Result<u64, Vec<Problem>> {
    let problem = |line, text| Problem { file: scene.file(), line, text };
    let checked = start(&scene.scene, false).and_then(|Session { mut cluster, .. }| {
        let goal = |(_, check): &(u32, String)| Goal { check: check.clone(), ..Goal::default() };
        let goals = scene.start_checks.iter().map(goal).collect();
        cluster.lab_mut().begin_step(Step { saves: Vec::new(), goals }).map_err(Error::msg)?;
        let deadline = cluster.lab().now() + CHECK_TIMEOUT_US;
        loop {
            let result = cluster.judge().map_err(Error::msg)?;
            let now = cluster.lab().now();
            if now >= deadline || result.goals.iter().all(|goal| goal.met) {
                return Ok((result, now));
            }
            cluster.run_until(now + CHECK_TIMEOUT_US / 10);
        }
    });
    let (result, now_us) =
        checked.map_err(|error| vec![problem(scene.start_line, format!("{error:#}"))])?;
    let unmet = scene.start_checks.iter().zip(&result.goals).filter(|(_, goal)| !goal.met);
    let problems: Vec<Problem> = unmet
        .map(|((line, check), goal)| {
            problem(*line, format!("{check} does not hold: {}", goal.reason))
        })
        .collect();
    if problems.is_empty() { Ok(now_us.div_ceil(SECOND_US)) } else { Err(problems) }
}

/// Prints the scene's title, description and start script.
pub(crate) fn print_description(scene: &frame::Scene) -> Result<()> {
    if let Some(text) = scene.texts.first() {
        outln!("{}\n{}", text.title, Inline::plain_text(&text.about))?;
    }
    scene.script.lines().try_for_each(|line| outln!("  {line}"))
}

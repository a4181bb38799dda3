//! Starts a scene, and checks its start script and its conditions.

use anyhow::{Error, Result, bail};
use host_query::{Goal, Step};
use lab::Micros;
use lesson::{Problem, Scene};

use crate::session::{SECOND_US, Session};
use crate::start_script;

/// How long [`check`] retries, because a follower briefly lags behind its leader during writes.
const CHECK_TIMEOUT_US: Micros = SECOND_US;

/// Starts the scene's cluster and runs its start script. The result is the same as in the page.
///
/// # Errors
/// The start script fails or does not finish.
pub fn start(scene: &lesson_data::Scene, terminal: bool) -> Result<Session> {
    run_start_script(Session::boot(scene.options.clone(), terminal)?, scene)
}

/// The same in a session that has just booted with the scene's options.
pub fn run_start_script(mut session: Session, scene: &lesson_data::Scene) -> Result<Session> {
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
pub fn check_each_command(scene: &Scene) -> Result<(), Vec<Problem>> {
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
pub fn check(scene: &Scene) -> Result<u64, Vec<Problem>> {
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

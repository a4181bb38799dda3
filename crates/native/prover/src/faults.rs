//! Proves a case of **Break my cluster**: its symptom appears, its evidence can be found, its repair
//! passes the trial, and the wrong ways do not.

use lab::{InProcess, Lab, Micros};
use practice::faults::{Case, Condition, Patience};
use serde::{Deserialize, Serialize};

use crate::session::{LEADER_TIMEOUT_US, PUBLISH_US, SECOND_US};
use crate::{Depth, fork, start_script};

const COMMAND_US_MAX: Micros = 300 * SECOND_US;

#[derive(Default, Serialize, Deserialize)]
pub struct Proof {
    pub problems: Vec<String>,
    /// **Why?**'s answer about the symptom, if it has one.
    pub explanation: Option<String>,
}

fn start(case: &Case) -> Result<InProcess, String> {
    let mut session = InProcess::new(Lab::try_new(case.setup.options.clone())?);
    session.set_copier(Some(fork::copier(InProcess::try_on_replay)));
    let leader_us = session.run_to_first_leader(LEADER_TIMEOUT_US)?;
    session.run_until(leader_us + PUBLISH_US);
    match start_script::run(&mut session, &case.start_lines())? {
        failures if failures.is_empty() => Ok(session),
        failures => Err(format!("the set-up fails:{failures}")),
    }
}

fn enter(session: &mut InProcess, line: &str) -> Result<(i32, String), String> {
    let until_us = session.lab().now() + COMMAND_US_MAX;
    session.exec(line, until_us).ok_or_else(|| format!("`{line}` does not end"))
}

/// It runs on the session itself, which must not be used afterwards.
fn try_repair(session: &mut InProcess, case: &Case) -> Result<(), Condition> {
    case.judge(&session.undergo(&case.trial(Patience::Short))).unwrap_or(Err(Condition::Symptom))
}

pub fn prove(case: &Case, depth: Depth) -> Proof {
    let mut proof = Proof::default();
    if let Err(problem) = run(case, depth, &mut proof) {
        proof.problems.push(problem);
    }
    proof
}

fn run(case: &Case, depth: Depth, proof: &mut Proof) -> Result<(), String> {
    let mut session = start(case)?;
    let is_excused = |name: &String| case.kinds.iter().all(|it| it.repaired_by.contains(name));
    let waiting = ("waiting".to_string(), String::new());
    let ways = [&waiting].into_iter().chain(&case.setup.wrong_ways);
    for (name, script) in ways.filter(|it| depth == Depth::AllWays && !is_excused(&it.0)) {
        let passes =
            |copy: &mut InProcess| enter(copy, script).is_ok() && try_repair(copy, case).is_ok();
        let forked = fork::run_in_child(|| passes(&mut session));
        if forked.map_or_else(|| start(case).map(|mut it| passes(&mut it)), Ok)? {
            proof.problems.push(format!("the wrong way `{name}` passes"));
        }
    }

    for (kind, symptom) in case.kinds.iter().zip(&case.symptoms) {
        let (status, output) = enter(&mut session, &symptom.command)?;
        if status == 0 {
            return Err(format!("{}: the symptom does not appear: {output}", kind.id));
        }
        if depth == Depth::AllWays && case.kinds.len() == 1 {
            proof.explanation = explain(&mut session);
        }

        let mut output = String::new();
        for line in &kind.search {
            output = enter(&mut session, line)?.1;
        }
        if !kind.evidence.iter().any(|it| output.contains(it)) {
            proof
                .problems
                .push(format!("{}: the search does not end with the evidence: {output}", kind.id));
        }

        for line in &kind.repair {
            if let (1.., output) = enter(&mut session, line)? {
                return Err(format!("{}: `{line}` fails: {output}", kind.id));
            }
        }
    }
    try_repair(&mut session, case).map_err(|it| format!("after the repair: {}", it.complaint()))
}

fn explain(session: &mut InProcess) -> Option<String> {
    let (_, text) = enter(session, "lab why --json").ok()?;
    let answer: serde_json::Value = serde_json::from_str(&text).ok()?;
    (answer["is_known"] == true).then(|| answer["summary"].as_str().unwrap_or_default().into())
}

//! Runs each drill with its solutions, its wrong answers and the
//! [mutations](crate::mutations) of its solution, and in [sequences](crate::sequences).

use std::collections::BTreeSet;

use drills::Pattern;
use host_query::{Drill, ReasonOrigin};
use lab::{InProcess, Lab, Micros};
use proto::Profile;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use session_input::PROFILES_COMPARED;

use super::LINE_US_MAX;
use crate::Depth;
use crate::drills::{attempt_drill, begin_drill, format_unmet_goals};
use crate::mutations::{Setting, mutate};
use crate::sequences::{Task, Verdict, Way, interrupt, reads_output};
use crate::session::{LEADER_TIMEOUT_US, SECOND_US};
use crate::{fork, start_script};

/// The default seeds. Only the first runs the mutations.
pub const SEEDS: [u64; 3] = [1, 2, 3];

/// A changed command may wait for input or for an event that never comes. It gets this much longer
/// than the solution took.
const CHANGE_EXTRA_US: Micros = 10 * SECOND_US;

/// Something that is wrong with a drill.
pub struct Fault {
    pub text: String,
    /// The release and the seed, in brackets after a space. Empty if it concerns no single run.
    pub run: String,
    /// The drill works, but its own tests are incomplete or outdated.
    pub is_editorial: bool,
}

impl Fault {
    fn new(text: String) -> Fault {
        Fault { text, run: String::new(), is_editorial: false }
    }

    fn editorial(text: String) -> Fault {
        Fault { is_editorial: true, ..Fault::new(text) }
    }
}

#[derive(Default)]
pub struct Counts {
    pub passed: usize,
    pub failed: usize,
    pub wrong: usize,
    pub equivalents: usize,
    pub changes: usize,
    pub excused: usize,
    pub sequences: usize,
    /// The wrong answers and changes that failed.
    pub rejected: Vec<Rejection>,
}

#[derive(Serialize, Deserialize)]
pub struct Rejection {
    pub drill: String,
    pub typed: String,
    /// Those of all unmet goals.
    pub reasons: String,
    /// The sentence that the learner gets, if any.
    pub feedback: Option<String>,
    pub is_vague: bool,
}

/// The faults of a drill in the first run that has any, for the check of a whole course.
pub fn find_faults(pattern: &Pattern, depth: Depth) -> Vec<Fault> {
    let seeds = if depth == Depth::SolutionOnly { &SEEDS[..1] } else { &SEEDS };
    let mut faults = run_trials(pattern, seeds, None, depth, &mut Counts::default());
    // The other runs mostly repeat them. A real fault takes precedence over an editorial one.
    let first = faults.iter().min_by_key(|it| it.is_editorial).map(|it| it.run.clone());
    faults.retain(|it| Some(&it.run) == first.as_ref());
    faults
}

/// Runs a drill with each seed, in `only` or else in all its releases.
pub fn run_trials(
    pattern: &Pattern,
    seeds: &[u64],
    only: Option<&str>,
    depth: Depth,
    counts: &mut Counts,
) -> Vec<Fault> {
    let mut releases = Vec::from_iter(pattern.releases.iter().map(String::as_str));
    releases.retain(|it| only.map_or(PROFILES_COMPARED.contains(it), |only| only == *it));
    // A drill for 3.3 alone would never be checked.
    if releases.is_empty() && only.is_none() {
        releases.push(pattern.choose_release(""));
    }
    let mut needed_excuses = BTreeSet::new();
    let mut all = Vec::new();

    for (&seed, &release) in seeds.iter().flat_map(|seed| releases.iter().map(move |it| (seed, it)))
    {
        let is_first = seed == seeds[0];
        let depth = if depth == Depth::Mutations && !is_first { Depth::AllWays } else { depth };
        let mut faults = Trial::begin(pattern, seed, release).map_or_else(
            |error| vec![Fault::new(error)],
            |it| it.find_faults(depth, counts, &mut needed_excuses),
        );
        if is_first && releases.last() == Some(&release) {
            faults.extend(check_setup(&pattern.instantiate(seed), release).err().map(Fault::new));
        }
        counts.passed += usize::from(faults.is_empty());
        counts.failed += usize::from(!faults.is_empty());
        let run = format!(" (profile {release}, seed {seed})");
        all.extend(faults.into_iter().map(|it| Fault { run: run.clone(), ..it }));
    }

    let needless = pattern.excuses.keys().filter(|name| !needed_excuses.contains(*name));
    for name in needless.filter(|_| depth == Depth::Mutations && only.is_none()) {
        all.push(Fault::editorial(format!("no mutation needs the excuse {name:?}")));
        counts.failed += 1;
    }
    all
}

/// Checks that no command of the set-up fails.
fn check_setup(drill: &Drill, release: &str) -> Result<(), String> {
    let lab = Lab::try_new(drill.session_options(release)).map_err(|it| it.to_string())?;
    let mut session = InProcess::new(lab);
    session.run_to_first_leader(LEADER_TIMEOUT_US)?;
    match start_script::describe_failures(session, drill.setup_in(release)) {
        failures if failures.is_empty() => Ok(()),
        failures => Err(format!("its set-up fails:{failures}{}", start_script::ADVICE)),
    }
}

/// One drill with one seed in one release, and its session after the set-up.
struct Trial<'p> {
    pattern: &'p Pattern,
    drill: Drill,
    release: &'p str,
    session: InProcess,
}

impl<'p> Trial<'p> {
    fn begin(pattern: &'p Pattern, seed: u64, release: &'p str) -> Result<Trial<'p>, String> {
        let drill = pattern.instantiate(seed);
        let (session, evaluation) = begin_drill(&drill, release)?;
        if evaluation.passes() {
            return Err("it passes before anything is done".into());
        }
        Ok(Trial { pattern, drill, release, session })
    }

    /// Types an answer in a copy of the session. `None` if it passes.
    fn attempt(&mut self, template: &str, timeout_us: Micros) -> Option<Rejection> {
        let pattern = self.pattern;
        let seed = self.drill.seed;
        let typed = pattern.values(seed).fill_placeholders(template);
        self.on_copy(|session| {
            let (reasons, feedback) = match attempt_drill(session, &typed, timeout_us) {
                Ok((evaluation, _)) if evaluation.passes() => return None,
                Ok((evaluation, error)) => {
                    let reasons = [format_unmet_goals(&evaluation)].into_iter().chain(error);
                    (Vec::from_iter(reasons).join("; "), pattern.feedback(seed, &evaluation))
                }
                Err(error) => (error, None),
            };
            Some(Rejection {
                drill: pattern.id.clone(),
                typed: template.into(),
                reasons,
                is_vague: feedback.as_ref().is_none_or(|it| it.is_vague),
                feedback: feedback.map(|it| it.text().to_string()),
            })
        })
    }

    fn find_faults(
        mut self,
        depth: Depth,
        counts: &mut Counts,
        needed_excuses: &mut BTreeSet<String>,
    ) -> Vec<Fault> {
        let pattern = self.pattern;
        if let Some(Rejection { reasons, .. }) = self.attempt(&pattern.solution, LINE_US_MAX) {
            return vec![Fault::new(format!("its solution does not pass: {reasons}"))];
        }
        if depth == Depth::SolutionOnly {
            return Vec::new();
        }
        if depth == Depth::Sequences {
            return self.check_sequences(counts, needed_excuses);
        }
        let mut faults = self.check_listed_answers(counts);
        if depth == Depth::AllWays {
            return faults;
        }
        faults.extend(self.check_sequences(counts, needed_excuses));

        let profile = Profile::parse(self.release).expect("the file's releases are valid");
        let setting = Setting {
            profile,
            api: super::api_of(pattern),
            has_other_endpoint: !self.drill.kubernetes && !pattern.setup.contains("ENDPOINTS"),
        };
        // The solution's own duration bounds that of its changes.
        let (_, took_us) =
            super::coverage::run_solution(&self.drill, self.release).unwrap_or_default();
        for mutation in mutate(&pattern.solution, setting) {
            let timeout_us =
                if mutation.is_equivalent { LINE_US_MAX } else { took_us + CHANGE_EXTRA_US };
            let feedback = self.attempt(&mutation.text, timeout_us);
            counts.equivalents += usize::from(mutation.is_equivalent);
            counts.changes += usize::from(!mutation.is_equivalent);

            let name = mutation.name;
            if feedback.is_none() == mutation.is_equivalent {
                // A change that drops the only line is no attempt, and the learner gets no feedback on it.
                counts.rejected.extend(feedback.filter(|it| !it.typed.is_empty()));
            } else if pattern.excuses.contains_key(&name) {
                counts.excused += 1;
                needed_excuses.insert(name);
            } else if let Some(Rejection { reasons, .. }) = feedback {
                let text = format!("the equivalent {name:?} fails: {:?}: {reasons}", mutation.text);
                faults.push(Fault::new(text));
            } else {
                faults.push(Fault::new(format!("the change {name:?} passes: {:?}", mutation.text)));
            }
        }
        faults
    }

    fn check_sequences(
        &mut self,
        counts: &mut Counts,
        needed: &mut BTreeSet<String>,
    ) -> Vec<Fault> {
        let pattern = self.pattern;
        let values = pattern.values(self.drill.seed);
        let way =
            |text: &str| Way::from_iter(values.fill_placeholders(text).lines().map(String::from));
        let findings = Task {
            solution: way(&pattern.solution),
            wrong_ways: pattern.wrong_attempts.iter().map(|it| way(&it.typed)).collect(),
            checks: pattern.goals.iter().map(|it| it.check.as_str()).collect(),
            excuses: pattern.excuses.keys().cloned().collect(),
            takes_all_pairs: true,
            run: &mut |ways| self.run_sequence(ways),
        }
        .check();
        counts.sequences += findings.runs;
        needed.extend(findings.needed_excuses);
        findings.faults.into_iter().map(Fault::new).collect()
    }

    /// Types answers one after the other in a copy of the session, until one passes.
    fn run_sequence(&mut self, ways: &[&Way]) -> Vec<Verdict> {
        let pattern = self.pattern;
        let seed = self.drill.seed;
        self.on_copy(|session| {
            let mut verdicts = Vec::new();
            for way in ways {
                let Ok((evaluation, _)) = attempt_drill(
                    session,
                    &String::from_iter(way.iter().map(|it| format!("{it}\n"))),
                    LINE_US_MAX,
                ) else {
                    break;
                };
                let feedback = pattern.feedback(seed, &evaluation);
                let mut goals = pattern.goals.iter().zip(&evaluation.goals);
                verdicts.push(Verdict {
                    passed: evaluation.passes(),
                    feedback: feedback.as_ref().map(|it| it.text().to_string()).unwrap_or_default(),
                    is_about_start: feedback.as_ref().is_some_and(|it| {
                        let goal = &evaluation.goals[it.goal];
                        goal.origin == ReasonOrigin::Start && goal.reason == it.sentence.to_string()
                    }),
                    needs_reset: feedback.is_some_and(|it| it.needs_reset),
                    lacks_output: goals.any(|(goal, view)| !view.met && reads_output(&goal.check)),
                });
                if evaluation.passes() {
                    break;
                }
                interrupt(session);
            }
            verdicts
        })
    }

    fn on_copy<T: Serialize + DeserializeOwned>(&mut self, run: impl Fn(&mut InProcess) -> T) -> T {
        fork::run_in_child(|| run(&mut self.session)).unwrap_or_else(|| {
            let begun = begin_drill(&self.drill, self.release);
            run(&mut begun.expect("the same set-up has succeeded before").0)
        })
    }

    /// Runs the alternatives, the wrong answers and the faulty command of a repair.
    fn check_listed_answers(&mut self, counts: &mut Counts) -> Vec<Fault> {
        let pattern = self.pattern;
        let mut faults = Vec::new();
        for typed in &pattern.alternatives {
            let feedback = self.attempt(typed, LINE_US_MAX);
            faults.extend(
                feedback.map(|it| {
                    Fault::new(format!("an alternative fails: {typed:?}: {}", it.reasons))
                }),
            );
        }
        if !pattern.code.is_empty() && self.attempt(&pattern.code, CHANGE_EXTRA_US).is_none() {
            faults.push(Fault::new("its code passes unchanged".into()));
        }

        if pattern.wrong_attempts.is_empty() {
            faults.push(Fault::editorial("it has no wrong way".into()));
        }
        let values = pattern.values(self.drill.seed);
        let mut unshown = Vec::from_iter(
            pattern.mistakes.iter().map(|it| values.fill_placeholders(&it.feedback)),
        );
        for wrong in &pattern.wrong_attempts {
            let typed = &wrong.typed;
            let reason = values.fill_placeholders(&wrong.reason);
            let Some(rejection) = self.attempt(typed, LINE_US_MAX) else {
                faults.push(Fault::new(format!("a wrong way passes: {typed:?}")));
                continue;
            };
            let got = &rejection.reasons;
            if !got.contains(&reason) || got.contains("does not end") {
                faults.push(Fault::editorial(format!(
                    "a wrong way fails otherwise: {typed:?}: {got:?} without {reason:?}"
                )));
            } else {
                counts.wrong += 1;
            }
            unshown.retain(|text| !rejection.feedback.iter().any(|it| it.starts_with(text)));
            counts.rejected.push(rejection);
        }
        let describe = |it| Fault::editorial(format!("no wrong way makes the mistake {it:?}"));
        faults.extend(unshown.iter().map(describe));
        faults
    }
}

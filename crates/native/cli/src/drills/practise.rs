//! `etcd-lab drills try`: a drill, or a set of five, at a prompt.

use std::cell::RefCell;
use std::io::IsTerminal;
use std::rc::Rc;

use anyhow::{Error, Result};
use drills::Pattern;
use host_query::{DrillOutcome, DrillPreferences, DrillQuery, DrillResult};
use lab::InProcess;
use prover::drills::begin_drill;

use crate::output::outln;
use crate::sh::{self, Input, LineSource};

const SET_SIZE: usize = 5;

/// Runs a set, and ends with a summary. It passes if every drill does.
pub(super) fn run_set(patterns: &[Pattern], seed: u64, release: &str) -> Result<u8> {
    let mut wish = DrillPreferences::default();
    for number in 1..=SET_SIZE {
        let query = DrillQuery::Next { wish: wish.clone(), seed: seed.wrapping_add(number as u64) };
        let Some(drill) = drills::handle_request(patterns, &query).map_err(Error::msg)?.drill
        else {
            break;
        };
        let pattern =
            patterns.iter().find(|it| it.id == drill.id).expect("it was chosen from them");

        outln!("\nDrill {number} of {SET_SIZE}: {}", drill.title)?;
        let Some(outcome) = run_drill(pattern, drill.seed, release)? else { break };
        wish.results.push(DrillResult { drill: drill.id, outcome });
    }

    outln!("\nSummary")?;
    for DrillResult { drill, outcome } in &wish.results {
        let verdict = match outcome {
            DrillOutcome::Clean => "passed without help",
            DrillOutcome::Hinted => "passed with a hint",
            DrillOutcome::Failed => "skipped, or the solution was shown",
        };
        outln!("  {drill:<24} {verdict}")?;
    }
    let passed = wish.results.iter().filter(|it| it.outcome != DrillOutcome::Failed).count();
    Ok(u8::from(passed < SET_SIZE))
}

/// Runs one drill. It passes even if its solution was shown.
pub(super) fn run_one(pattern: &Pattern, seed: u64, release: &str) -> Result<u8> {
    let mut practice = Practice::begin(pattern, seed, release)?;
    Ok(u8::from(practice.run()? != End::Passed))
}

/// `None` if the learner leaves.
fn run_drill(pattern: &Pattern, seed: u64, release: &str) -> Result<Option<DrillOutcome>> {
    let mut practice = Practice::begin(pattern, seed, release)?;
    Ok(match practice.run()? {
        End::Passed => Some(practice.outcome),
        End::Skipped => Some(DrillOutcome::Failed),
        End::Left => None,
    })
}

#[derive(PartialEq, Eq)]
enum End {
    Passed,
    Skipped,
    Left,
}

struct Practice<'p> {
    pattern: &'p Pattern,
    seed: u64,
    release: &'p str,
    cluster: Rc<RefCell<InProcess>>,
    hints_shown: usize,
    /// The outcome if it is passed now.
    outcome: DrillOutcome,
}

impl<'p> Practice<'p> {
    fn begin(pattern: &'p Pattern, seed: u64, release: &'p str) -> Result<Practice<'p>> {
        let release = pattern.choose_release(release);
        let (mut cluster, _) =
            begin_drill(&pattern.instantiate(seed), release).map_err(Error::msg)?;
        // Discard the output of the set-up.
        drop(cluster.take_events());
        Ok(Practice {
            pattern,
            seed,
            release,
            cluster: Rc::new(RefCell::new(cluster)),
            hints_shown: 0,
            outcome: DrillOutcome::Clean,
        })
    }

    /// Prints a text of the drill, unless it is empty.
    fn print(&self, heading: &str, text: &str) -> Result<()> {
        if text.is_empty() {
            return Ok(());
        }
        outln!("{heading}{}", self.pattern.values(self.seed).fill_placeholders(text).trim_end())
    }

    fn run(&mut self) -> Result<End> {
        self.print("", &self.pattern.task)?;
        self.print("\n", &self.pattern.code)?;
        outln!("\nThis drill runs on etcd {}.", self.release)?;
        outln!("Enter commands, or type 'hint', 'solution', 'reset', 'skip' or 'exit'.")?;

        let mut source = LineSource::new(&self.cluster, std::io::stdin().is_terminal())?;
        loop {
            let input = source.read(&self.cluster)?;
            let word = match &input {
                Input::Line(line) if source.is_idle() => Some(line.trim()),
                Input::EndOfFile if source.is_idle() => Some("exit"),
                _ => None,
            };
            match word {
                Some("") => {}
                Some("exit") => return Ok(End::Left),
                Some("skip") => return Ok(End::Skipped),
                Some("reset") => {
                    self.cluster = Practice::begin(self.pattern, self.seed, self.release)?.cluster;
                    source = LineSource::new(&self.cluster, std::io::stdin().is_terminal())?;
                }
                Some("hint") => self.print_hint()?,
                Some("solution") => {
                    self.outcome = DrillOutcome::Failed;
                    self.print("", &self.pattern.solution)?;
                }
                _ => {
                    source.enter(
                        &mut self.cluster.borrow_mut(),
                        input,
                        &mut sh::Downloads::default(),
                    )?;
                    if source.is_idle() && self.print_goals()? {
                        return Ok(End::Passed);
                    }
                }
            }
        }
    }

    fn print_hint(&mut self) -> Result<()> {
        let Pattern { nudge, hint, .. } = self.pattern;
        self.print("", if self.hints_shown == 0 && !nudge.is_empty() { nudge } else { hint })?;
        self.hints_shown += 1;
        if self.outcome == DrillOutcome::Clean {
            self.outcome = DrillOutcome::Hinted;
        }
        Ok(())
    }

    /// Prints the state of each goal and returns whether all are met.
    fn print_goals(&self) -> Result<bool> {
        let evaluation = self.cluster.borrow_mut().judge().map_err(Error::msg)?;
        let feedback = self.pattern.feedback(self.seed, &evaluation);
        for (at, goal) in evaluation.goals.iter().enumerate() {
            match feedback.as_ref().filter(|it| it.goal == at) {
                Some(feedback) => outln!("[    ] {}: not yet, {}", goal.text, feedback.text())?,
                None => outln!("[{}] {}", if goal.met { "done" } else { "    " }, goal.text)?,
            }
        }

        if evaluation.passes() {
            outln!("Passed.")?;
            self.print("\nThe usual way:\n", &self.pattern.usual_way())?;
            self.print("\nIn the other API:\n", &self.pattern.other_api)?;
            self.print("\n", &self.pattern.note)?;
        }
        Ok(evaluation.passes())
    }
}

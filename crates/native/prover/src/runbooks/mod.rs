//! Runs the command blocks of a Markdown file, as `embed.js` does in a page.

mod driver;

use anyhow::{Result, bail};
use lab::Micros;
use runbook::{
    Block, Comparison, Input, ParsedBlock, Skip, Step, classify, find_separate_sample, parse,
};

use crate::session::SECOND_US;
pub use driver::{BlockRecord, Driver, Records, StepRecord, Timeout};

const SETUP_BLOCK: u32 = 0;
/// The pause after a block that starts members. They elect a leader, and accept membership changes
/// after five seconds.
const SERVER_START_US: Micros = 8 * SECOND_US;
/// How long streams may take after the last block to print their samples.
const STREAM_TIMEOUT_US: Micros = 60 * SECOND_US;

/// What is done with a block.
pub enum Plan {
    Run(ParsedBlock),
    /// It is the sample output of the block before it.
    Sample,
    /// With the reason.
    Skip(String),
}

impl Plan {
    pub fn commands(&self) -> Option<&ParsedBlock> {
        if let Plan::Run(parsed) = self { Some(parsed) } else { None }
    }
}

/// The plan and the results of one file.
pub struct FileRun {
    pub plans: Vec<Plan>,
    /// By the blocks' numbers, from 1.
    pub records: Records,
    pub comparison: Comparison,
}

/// Runs the set-up and then the blocks, each of which is first passed to `on_block`.
///
/// # Errors
/// The set-up fails or does not end.
pub fn run_file(
    mut driver: Driver,
    markdown: &str,
    blocks: &[Block],
    setup_script: &str,
    timeout_us: Micros,
    on_block: impl Fn(&Block),
) -> Result<FileRun> {
    let start = Input::Setup { block: SETUP_BLOCK };
    driver.run_block(SETUP_BLOCK, start, timeout_us.max(STREAM_TIMEOUT_US))?;
    let setup = &driver.records[&SETUP_BLOCK];
    if let Some(step) = setup.steps.values().find(|step| step.failure.is_some()) {
        bail!("the set-up failed: {}\n{}", step.text, step.output.trim_end());
    } else if setup.timeout.is_some() {
        bail!("the set-up did not end");
    }

    let is_shell =
        |it: &&Block| classify(&it.language, "", driver.definitions()) != Err(Skip::OtherLanguage);
    let texts = blocks.iter().filter(|it| !it.is_excluded).filter(is_shell);
    driver.send(Input::Document { text: texts.flat_map(|it| [&it.text, "\n"]).collect() })?;
    let plans = plan_blocks(markdown, blocks, &driver);
    let mut comparison = Comparison::default();
    comparison.learn(setup_script);
    for step in plans.iter().filter_map(Plan::commands).flat_map(|it| &it.steps) {
        comparison.learn(&format!("{}\n{}", step.text, step.txn_input.concat().join("\n")));
    }

    let numbered = blocks.iter().zip(&plans).zip(1..);
    let runnable =
        numbered.filter_map(|((block, plan), id)| Some((block, &plan.commands()?.steps, id)));
    for (block, steps, id) in runnable.clone() {
        on_block(block);
        driver.run_block(id, Input::Run { block: id, text: block.text.clone() }, timeout_us)?;
        if steps.iter().any(Step::starts_server) {
            driver.run_until(SERVER_START_US, |_| false)?;
        }
    }

    // A stream that cannot connect takes some seconds to fail.
    driver.run_until(SERVER_START_US, |records| records.values().all(|it| it.has_ended))?;
    for (_, steps, id) in runnable {
        driver.run_until(STREAM_TIMEOUT_US, |records| {
            records[&id].has_ended
                || records[&id].find_contradictions(steps, &comparison).is_empty()
        })?;
    }
    Ok(FileRun { plans, records: driver.records, comparison })
}

fn plan_blocks(markdown: &str, blocks: &[Block], driver: &Driver) -> Vec<Plan> {
    let mut plans = Vec::new();
    for (at, block) in blocks.iter().enumerate() {
        let plan = match classify(&block.language, &block.text, driver.definitions()) {
            _ if block.is_excluded => Plan::Skip("excluded by a comment".into()),
            _ if block.is_misplaced => {
                Plan::Skip("Markdown does not allow a fence here; check its indentation".into())
            }
            Ok(()) => Plan::Run(parse(&block.text, driver.definitions())),
            Err(skip @ (Skip::SyntaxSummary { line } | Skip::UnitFile { line })) => {
                Plan::Skip(format!("{skip}, because of line {}", block.text_line + line))
            }
            Err(skip) => {
                if let Some(Plan::Run(above)) = plans.last_mut()
                    && let Some(step) = above.steps.last_mut().filter(|it| it.sample.is_empty())
                    && let Some(sample) = find_separate_sample(markdown, &blocks[at - 1], block)
                {
                    step.sample = sample;
                    Plan::Sample
                } else {
                    Plan::Skip(skip.to_string())
                }
            }
        };
        plans.push(plan);
    }
    plans
}

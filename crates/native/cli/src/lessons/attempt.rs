//! `etcd-lab lessons try`: runs a script as an answer to one step, and prints its output and the
//! state of the goals. It lets an author explore a step without a browser.

use anyhow::{Context, Error, Result, bail};
use clap::ValueHint;
use host_query::{GoalView, StepEvaluation};
use prover::lessons::try_step;

use crate::args::OptionKind;
use crate::output::outln;

pub(crate) const EXAMPLES: &str = "\
The script is read from standard input and entered line by line. The goals then have the step's
settle_s virtual seconds to become true. The exit status is 0 if the step is passed.

Examples:
  echo 'etcdctl put name Alice' | etcd-lab lessons try v1 --step put
  etcd-lab lessons try incidents/quota --seed 3 < investigate.sh";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// A lesson, or a directory such as incidents/quota
    id: String,
    /// Directory that contains index.toml
    #[arg(default_value = "lessons", value_hint = ValueHint::DirPath)]
    dir: String,
    /// The step [default: the first]
    #[arg(long, value_name = "ID")]
    step: Option<String>,
    /// Seed of an incident or an exam task
    #[arg(long, number(), default_value_t = 1)]
    seed: u64,
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    let Args { id, dir, .. } = args;
    let sources = super::read_sources(dir)?.0;
    let course = publish::compile(&sources);
    let lesson = course.lessons.iter().find(|it| prover::course::is_within(&it.manifest, id));
    let scenario = course.scenarios.iter().find(|scenario| scenario.dir == *id).and_then(|it| {
        let count = u8::try_from(it.variants.len()).ok()?;
        it.variants.get(practice::select_variant(args.seed, 0, count))
    });
    let Some((compiled, text)) = lesson.or(scenario).and_then(|it| Some((it, it.lessons.first()?)))
    else {
        let problem =
            course.problems.iter().find(|problem| prover::course::is_within(&problem.file, id));
        let unknown = || format!("{dir} has no lesson '{id}'");
        bail!(problem.map_or_else(unknown, |it| super::describe_problem(dir, &sources, it)));
    };
    let at = args.step.as_deref().map_or(Ok(0), |name| {
        let at = text.steps.iter().position(|step| step.id == name);
        at.with_context(|| format!("lesson {id} has no step '{name}'"))
    })?;
    let script = crate::input::read_text(None)?;
    let lines: Vec<String> = script.lines().map(String::from).collect();
    let outcome = try_step(compiled, at, &lines).map_err(Error::msg)?;
    if outcome.is_incomplete {
        bail!("the script is incomplete");
    }
    outln!("{}exit status {}", outcome.output, outcome.status)?;
    let evaluation = &outcome.evaluation;
    for GoalView { text, met, reason, .. } in &evaluation.goals {
        // A step that has passed stays passed, whatever the rest of the script does.
        if *met || outcome.passed {
            outln!("met: {text}")?
        } else {
            outln!("not met: {text} ({reason})")?
        }
    }
    let guidance = compiled.guidance.first().and_then(|steps| steps.get(at));
    let StepEvaluation { saves, fresh_saves, attempt, .. } = evaluation;
    if let Some(shown) = guidance.and_then(|it| it.shown_condition(saves, fresh_saves, attempt)) {
        outln!("shown: {}", shown.condition.name)?;
    }
    Ok(u8::from(!outcome.passed))
}

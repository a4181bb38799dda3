//! Phases, the steps of a larger command (`cmd/phases/workflow`): all of them in their order, or one by its name.

use posix::LocalFuture;

use crate::failure::{Outcome, WrapErr};

pub(crate) type PhaseFn<D> = for<'a> fn(&'a D) -> LocalFuture<'a, Outcome>;

pub(crate) struct Phase<D: 'static> {
    pub(crate) name: &'static str,
    pub(crate) short: &'static str,
    /// Which of the whole command's flags it has when it is called alone.
    pub(crate) flags: &'static [&'static str],
    pub(crate) run: Option<PhaseFn<D>>,
    /// The description of its `all` subcommand; empty if it has none.
    pub(crate) all_description: &'static str,
    pub(crate) subphases: &'static [Phase<D>],
}

/// A phase of one step.
pub(crate) const fn leaf_phase<D>(
    name: &'static str,
    short: &'static str,
    flags: &'static [&'static str],
    run: PhaseFn<D>,
) -> Phase<D> {
    Phase { name, short, flags, run: Some(run), all_description: "", subphases: &[] }
}

impl<D> Phase<D> {
    /// Whether it only runs as part of the whole command.
    pub(crate) fn is_hidden(&self) -> bool {
        self.short.is_empty()
    }
}

/// Runs the phases that are not skipped. `above` is their parent's full name with a trailing slash.
pub(crate) async fn run<D>(
    phases: &'static [Phase<D>],
    above: &str,
    data: &D,
    skipped: &[String],
) -> Outcome {
    for phase in phases {
        let name = format!("{above}{}", phase.name);
        if skipped.contains(&name) {
            continue;
        }
        if let Some(step) = phase.run {
            step(data).await.wrap_err(&format!("error execution phase {name}"))?;
        }
        Box::pin(run(phase.subphases, &format!("{name}/"), data, skipped)).await?;
    }
    Ok(())
}

/// Refuses names that no phase has.
pub(crate) fn check_phase_names<D>(phases: &'static [Phase<D>], names: &[String]) -> Outcome {
    let is_one = |name: &String| {
        phases.iter().any(|phase| match name.strip_prefix(phase.name) {
            Some("") => true,
            Some(rest) => {
                let below = rest.strip_prefix('/');
                below.is_some_and(|below| phase.subphases.iter().any(|phase| phase.name == below))
            }
            None => false,
        })
    };
    match names.iter().find(|name| !is_one(name)) {
        Some(name) => Err(format!("invalid phase name: {name}").into()),
        None => Ok(()),
    }
}

/// The list of phases in a command's help.
pub(crate) fn format_phase_list<D>(phases: &'static [Phase<D>], command: &str) -> String {
    let mut lines: Vec<(usize, String, &str)> = Vec::new();
    for phase in phases.iter().filter(|phase| !phase.is_hidden()) {
        lines.push((0, phase.name.into(), phase.short));
        let below =
            phase.subphases.iter().map(|phase| (2, format!("/{}", phase.name), phase.short));
        lines.extend(below);
    }
    let width = lines.iter().map(|(_, name, _)| name.len()).max().unwrap_or(0) + 2;
    let line = |(indent, name, short): &(usize, String, &str)| {
        format!("{}{name:width$}{short}\n", " ".repeat(*indent))
    };
    let lines: String = lines.iter().map(line).collect();
    format!("The \"{command}\" command executes the following phases:\n```\n{lines}```")
}

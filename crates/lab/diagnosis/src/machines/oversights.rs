//! Finds what the user has probably overlooked on the way to a failure: a command that failed in the
//! middle of a line, or an edit that changed nothing. Neither is blamed.

use timeline::facts::TypedLine;
use why_data::inspection::Change;

use super::files::file_name;
use super::{Machines, Program};
use crate::{Diagnosis, Sentence, Values, code, fill};

/// The programs that are run for their effect.
const CHANGERS: [&str; 17] = [
    "bash",
    "cfssl",
    "chmod",
    "chown",
    "cp",
    "etcdutl",
    "install",
    "kubeadm",
    "mkdir",
    "mv",
    "openssl",
    "rm",
    "scp",
    "sed",
    "systemctl",
    "tee",
    "useradd",
];
/// An older failure has been seen by now, or does not matter.
const LINES_MAX: usize = 8;

/// An oversight joins the explanation if it concerns one of its files or names, or if it is in the same
/// line and nothing else is to blame. Any other in that line is also wrong.
pub(crate) fn tell(draft: &mut Diagnosis<'_, '_>, line: &TypedLine, failed: Option<Program<'_>>) {
    let all = draft.machines;
    let excerpts = draft.out.excerpts();
    let futile = excerpts
        .iter()
        .find_map(|it| futile_edit(all.iter().find(|own| own.name() == it.machine)?, &it.path));
    if let Some((change, text)) = futile {
        let state = draft.state_at(change.time_us);
        draft.main_step(&state, text).typed(change.author.line());
    }

    let values = draft.out.summary.iter().flat_map(|it| &it.values);
    let names = Vec::from_iter(
        values.chain(excerpts.iter().flat_map(|it| [&it.machine, &it.path])).cloned(),
    );
    let concerns_it = |it: &Program<'_>| {
        let is_named = |name: &str| {
            name.len() > 4
                && name != "snapshot"
                && !it.run.verb().contains(name)
                && names.iter().any(|it| it.contains(name))
        };
        operand_names(*it).chain(it.run.args.iter().map(String::as_str)).any(is_named)
            || it.name == "systemctl" && is_named(it.machine.name())
    };
    let mut failures = unnoticed_failures(all, line, failed);
    failures.retain(|it| !names.contains(&code(&it.run.error)));
    let is_in_line = |it: &&Program<'_>| it.run.author.line() == Some(line);
    let unexplained = failures.last().filter(is_in_line).filter(|_| draft.out.causes.is_empty());
    if let Some(failure) = failures.iter().rfind(|it| concerns_it(it)).or(unexplained) {
        let state = draft.state_at(failure.run.began_us);
        draft.main_step(&state, describe_failure(*failure)).typed(failure.run.author.line());
    } else if let Some(failure) = failures.last().filter(is_in_line) {
        draft.out.also_wrong.push(describe_failure(*failure));
    }
}

/// The recent failures of other commands before `failed` that nothing has made up for, the likeliest
/// last.
fn unnoticed_failures<'m>(
    all: &'m Machines<'m>,
    line: &TypedLine,
    failed: Option<Program<'_>>,
) -> Vec<Program<'m>> {
    let is_recent = |own: &TypedLine| {
        let later =
            all.lines().filter(|it| (own.time_us..line.time_us).contains(&it.typed.time_us));
        own.time_us <= line.time_us && later.count() <= LINES_MAX
    };
    let is_other = |it: &Program<'_>| {
        failed.is_none_or(|own| {
            let is_alike = (it.name, it.run.verb()) == (own.name, own.run.verb())
                && (it.run.invocation.is_some() || it.run.args == own.run.args);
            let is_own_error = !own.run.error.is_empty() && it.run.error.ends_with(&own.run.error);
            it.run.began_us <= own.run.began_us && !is_alike && !is_own_error
        })
    };
    let is_change = |it: &Program<'_>| {
        let is_query =
            ["status", "is-active", "is-failed", "start", "restart"].contains(&it.run.verb());
        CHANGERS.contains(&it.name) && (!is_query || it.run.user != "root")
            || it.run.verb().starts_with("snapshot")
    };

    let failures = all.runs().filter(|it| it.run.has_failed() && !it.run.error.is_empty());
    let failures = failures
        .filter(|it| it.run.author.line().is_some_and(is_recent) && is_other(it) && is_change(it));
    let mut failures = Vec::from_iter(failures.filter(|it| !is_made_up_for(*it)));
    // Within a line, the first failure causes the others.
    failures.sort_by_key(|it| {
        (it.run.author.line().map(|it| it.time_us), std::cmp::Reverse(it.run.began_us))
    });
    failures
}

fn describe_failure(failure: Program<'_>) -> Sentence {
    let values: Values<'_> =
        &[&failure.label(), &code(&failure.run.error), &code(&failure.run.user)];
    match &*failure.run.user {
        "" | "root" => fill("Before that, {0} had failed: `{1}`", &values[..2]),
        _ => fill("Before that, {0} had failed as the user `{2}`: `{1}`", values),
    }
}

/// The last change of a file, if it was a `sed` that matched nothing.
fn futile_edit<'m>(machine: super::Machine<'m>, path: &str) -> Option<(&'m Change, Sentence)> {
    let last = machine.inspection().changes.iter().rfind(|it| it.path == path);
    let change = last.filter(|it| it.program == "sed")?;
    let text = fill(
        "`{0}` matched nothing, so it left `{1}` on {2} as it was",
        &[&code(&change.author.line()?.command), &code(path), &machine.name()],
    );
    let is_futile = machine.history(path).iter().all(|it| it.change.author != change.author);
    is_futile.then_some((change, text))
}

fn operand_names(program: Program<'_>) -> impl Iterator<Item = &str> {
    program.run.args.iter().filter(|it| !it.starts_with('-')).map(|it| file_name(it))
}

/// Whether the same verb has succeeded since, or a file that it names has been changed.
fn is_made_up_for(failure: Program<'_>) -> bool {
    let Program { machine, run, .. } = failure;
    let is_repetition = |it: Program<'_>| {
        it.run.began_us > run.began_us
            && it.run.code == Some(0)
            && (it.name, it.run.verb()) == (failure.name, run.verb())
    };
    let is_changed = |path: &str| {
        machine.history(path).last().is_some_and(|it| Some(it.change.time_us) > run.ended_us)
    };
    let is_named = |it: &&Change| operand_names(failure).any(|name| name == file_name(&it.path));
    let mut named = machine.changes.iter().filter(is_named);
    machine.runs().any(is_repetition) || named.any(|it| is_changed(&it.path))
}

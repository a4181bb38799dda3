//! Runs the start script of a scene, a lesson or a drill, and finds the commands that fail.

use lab::{InProcess, LabEvent, Micros};
use lesson_data::CTRL_C;

use crate::session::SECOND_US;

const COMMAND_TIMEOUT_US: Micros = 300 * SECOND_US;
/// The first ones are reported, since later ones usually follow from them.
const FAILURES_MAX: usize = 3;
const OUTPUT_LINES_MAX: usize = 10;
const STATUS_NOT_FOUND: i32 = 127;
const CONDITIONS: [&str; 5] = ["[", "[[", "grep", "pgrep", "test"];

pub(crate) const ADVICE: &str = "\n  If a command is meant to fail, add `|| true`.";

/// Enters the lines. Returns the commands that have failed, with their statuses and output, as
/// indented lines that each start with a line break.
///
/// # Errors
/// A line does not end.
pub(crate) fn run(session: &mut InProcess, lines: &[String]) -> Result<String, String> {
    let mut failures = Vec::new();
    // The lines of the command that is being entered.
    let mut first = 0;
    let mut last = 0;
    let entered = session.enter_observed(lines, COMMAND_TIMEOUT_US, &mut |_, events| {
        last += usize::from(events.is_none());
        for event in events.into_iter().flatten() {
            let LabEvent::Done { code, output, report, .. } = event else { continue };
            let hidden = report.as_ref().and_then(|it| it.hidden_failure.clone());
            let command = &lines[first.min(last)..=last];
            first = last + 1;
            let result = describe_failure(command, *code, output, hidden);
            failures.extend(result.map(|it| format!("\n  {it}{}", indent_end(output))));
        }
        Ok(())
    });
    failures.truncate(FAILURES_MAX);
    match entered {
        Ok(_) => Ok(failures.concat()),
        // The line may be a whole fixture.
        Err(text) => {
            Err(format!("{}{}", text.lines().next().unwrap_or_default(), failures.concat()))
        }
    }
}

/// Like [`run`], for a script that the lab enters as a whole. That would only give the status of its
/// last command, so this needs a session of its own.
pub(crate) fn describe_failures(mut session: InProcess, script: &str) -> String {
    let lines = Vec::from_iter(script.lines().map(String::from));
    run(&mut session, &lines).unwrap_or_else(|text| format!("\n  {text}"))
}

/// `hidden` is a program that failed inside a list or a pipeline, with its status.
fn describe_failure(
    command: &[String],
    status: i32,
    output: &str,
    hidden: Option<(String, i32)>,
) -> Option<String> {
    if command.last()? == CTRL_C {
        return None;
    }
    // A lesson enters the script of its scene as one line. The scene's own check looks inside it.
    let is_script = command[0].contains('\n');
    let name = command[0].lines().next_back()?;
    let has_word = |wanted: &[&str]| {
        let mut words = command.iter().flat_map(|line| line.split([' ', ';', '(', '"', '\'']));
        words.any(|word| wanted.contains(&word))
    };
    // A loop that waits for something may fail until then, and has the status of its last round.
    let is_waiting = has_word(&["until", "while"]);
    let is_excused = match status {
        0 => true,
        STATUS_NOT_FOUND => false,
        // As with `set -e`, the false condition of `[ -f a ] && rm a` is no failure.
        1 if output.is_empty() && has_word(&["&&"]) && has_word(&CONDITIONS) => true,
        _ => is_waiting && command.last()?.ends_with("done"),
    };
    if !is_excused {
        return Some(format!("`{name}` exited with status {status}"));
    }
    let (program, status) = hidden.filter(|it| it.1 == STATUS_NOT_FOUND || !is_waiting)?;
    (!is_script).then(|| format!("in `{name}`, {program} exited with status {status}"))
}

fn indent_end(output: &str) -> String {
    let lines: Vec<&str> = output.lines().filter(|line| !line.trim().is_empty()).collect();
    let end = lines[lines.len().saturating_sub(OUTPUT_LINES_MAX)..].iter();
    end.flat_map(|line| ["\n    ", line]).collect()
}

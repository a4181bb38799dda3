//! Explains why the start script of a scene or a lesson failed.

use lab::{InProcess, LabEvent, Micros};

use crate::session::{CONSOLE, SECOND_US};

const COMMAND_TIMEOUT_US: Micros = 300 * SECOND_US;
/// The last ones are reported, since they decide the script's status.
const FAILURES_MAX: usize = 3;
const OUTPUT_LINES_MAX: usize = 10;

/// Runs a script command by command in a new session. Returns the commands that fail, with their
/// statuses and output, as indented lines that each start with a line break.
pub(crate) fn describe_failures(mut session: InProcess, script: &str) -> String {
    let mut failures = Vec::new();
    let mut command = Vec::new();
    for line in script.lines() {
        command.push(line);
        let failure = match enter_line(&mut session, line) {
            LineOutcome::Incomplete => continue,
            LineOutcome::Ended(0, _) => None,
            LineOutcome::Ended(status, output) => {
                Some((format!("exited with status {status}"), output))
            }
            LineOutcome::Running => Some(("did not end".into(), String::new())),
        };
        let first = std::mem::take(&mut command)[0];
        let Some((result, output)) = failure else { continue };
        let lines: Vec<&str> = output.lines().filter(|line| !line.trim().is_empty()).collect();
        let tail = lines[lines.len().saturating_sub(OUTPUT_LINES_MAX)..].iter();
        let tail: String = tail.map(|line| format!("\n    {line}")).collect();
        failures.push(format!("\n  `{first}` {result}{tail}"));
        if session.lab().prompt(CONSOLE).1.is_busy {
            break;
        }
    }
    failures[failures.len().saturating_sub(FAILURES_MAX)..].concat()
}

enum LineOutcome {
    /// The shell needs more lines, as in a here-document.
    Incomplete,
    Ended(i32, String),
    Running,
}

fn enter_line(session: &mut InProcess, line: &str) -> LineOutcome {
    drop(session.take_events());
    let until_us = session.lab().now() + COMMAND_TIMEOUT_US;
    if let Err(error) = session.lab_mut().try_exec(CONSOLE, line) {
        return LineOutcome::Ended(1, error.message);
    }
    loop {
        for event in session.take_events() {
            match event {
                LabEvent::Done { code, output, .. } => return LineOutcome::Ended(code, output),
                LabEvent::Unfinished { .. } => return LineOutcome::Incomplete,
                _ => {}
            }
        }
        if !session.run_window(until_us) {
            return LineOutcome::Running;
        }
    }
}

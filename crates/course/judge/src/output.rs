//! Tells a command's own output from its error messages and usage texts.

use host_query::CommandResult;
use regex_lite::Regex;

use crate::reasons::abbreviate;

const ERROR_CHARS_MAX: usize = 200;
/// The first lines of the usage texts of cobra, of etcdctl's v2 API and of GNU tools.
const USAGE_HEADINGS: [&str; 4] = ["NAME:", "USAGE:", "Usage:", "usage:"];

/// The error that a command has printed, in one line.
pub(crate) fn error_of(result: &CommandResult) -> Option<String> {
    let is_error = |line: &&str| {
        is_marked_as_error(line, &result.line)
            || result.stdout.as_ref().is_some_and(|stdout| !stdout.lines().any(|it| it == *line))
    };
    error_line(&Vec::from_iter(without_usage(result).lines().filter(is_error)).join("\n"))
}

/// For a program that ends with a line of its log.
pub(crate) fn last_line(text: &str) -> Option<String> {
    Some(abbreviate(text.trim().lines().next_back()?, ERROR_CHARS_MAX))
}

/// The error in a standard error, among its log lines and advice.
pub(crate) fn error_line(stderr: &str) -> Option<String> {
    let error = causes::error_line("", stderr);
    let bare = ["Error:", "error:"].iter().find_map(|it| error.strip_prefix(it));
    let error = bare.unwrap_or(&error).trim().trim_end_matches('.');
    (!error.is_empty()).then(|| abbreviate(error, ERROR_CHARS_MAX))
}

/// Whether a pipeline has succeeded only because its last command has.
pub(crate) fn hides_error(result: &CommandResult) -> bool {
    let is_error = |line| is_marked_as_error(line, &result.line);
    result.code == 0 && result.line.contains('|') && result.output.lines().any(is_error)
}

/// Whether the output has a match that is neither a part of the usage text after an error, nor the
/// learner's own words, which an error repeats.
pub(crate) fn shows(result: &CommandResult, regex: &Regex) -> bool {
    shows_beyond(without_usage(result), regex, &[result])
}

/// The same for the output of all these commands, and of others that have not ended.
pub(crate) fn shows_beyond(output: &str, regex: &Regex, results: &[&CommandResult]) -> bool {
    regex.find_iter(output).any(|found| {
        let start = output[..found.start()].rfind('\n').map_or(0, |at| at + 1);
        let line = output[start..].lines().next().unwrap_or_default();
        let repeats = |result: &&CommandResult| {
            let is_on_stderr = result.stdout.as_ref().is_some_and(|it| !it.contains(line));
            result.line.contains(found.as_str().trim())
                && result.output.contains(line)
                && (is_on_stderr || is_marked_as_error(line, &result.line))
        };
        found.is_empty() || !results.iter().any(repeats)
    })
}

/// Whether a line begins as the errors of a command's programs do, such as `grep: ` or `Error: `.
fn is_marked_as_error(line: &str, command: &str) -> bool {
    let is_program = |name| name == "bash" || command.split_whitespace().any(|it| it == name);
    ["Error", "error", "Incorrect Usage", "No help topic"].iter().any(|it| line.starts_with(it))
        || line.split_once(": ").is_some_and(|(name, _)| is_program(name))
}

/// The output without the usage text with which a program has rejected its arguments.
fn without_usage(result: &CommandResult) -> &str {
    let output = &result.output;
    let mut start = 0;
    let mut has_error = false;
    for line in output.split_inclusive('\n') {
        if has_error && USAGE_HEADINGS.iter().any(|it| line.starts_with(it)) {
            // A later command of the line may have printed something after it.
            return if result.code == 0 && result.line.contains([';', '&']) {
                output
            } else {
                &output[..start]
            };
        }
        has_error |= is_marked_as_error(line, &result.line);
        start += line.len();
    }
    output
}

//! Translates saphyr's errors to go-yaml's messages and line numbers.
//!
//! go-yaml numbers lines from zero in parser errors and from one in scanner errors. An error in the
//! first line has no line number.

use yaml_tree::ScanError;

/// Errors for which saphyr is stricter or uses different wording.
const TRANSLATIONS: &[(&str, &str)] = &[
    ("tabs disallowed within this context", "found character that cannot start any token"),
    ("tab cannot be used as indentation", "found character that cannot start any token"),
    ("unexpected character", "found character that cannot start any token"),
    ("simple key expect", "could not find expected ':'"),
    ("expected ',' or ']'", "did not find expected ',' or ']'"),
    ("unexpected eof", "did not find expected node content"),
    ("invalid indentation in quoted scalar", "found unexpected end of stream"),
    ("invalid indentation in flow construct", "did not find expected node content"),
    ("invalid trailing content after double-quoted scalar", "did not find expected key"),
    ("misplaced bracket", "did not find expected node content"),
    ("found unknown anchor", "unknown anchor referenced"),
];

pub(super) fn go_yaml_message(error: &ScanError) -> String {
    let info = error.info();
    let problem = match info.split_once(", ") {
        Some((context, problem)) if context.starts_with("while ") => problem,
        _ => info,
    };
    let known = TRANSLATIONS.iter().find(|(saphyr, _)| problem.starts_with(saphyr));
    let problem = known.map_or(problem, |(_, words)| words);
    let line = error.marker().line();
    // These come from the parser; all others from the scanner.
    let is_parsers = problem.starts_with("did not find expected");
    match line {
        0 | 1 => format!("yaml: {problem}"),
        _ if problem == "unknown anchor referenced" => format!("yaml: {problem}"),
        _ => format!("yaml: line {}: {problem}", if is_parsers { line - 1 } else { line }),
    }
}

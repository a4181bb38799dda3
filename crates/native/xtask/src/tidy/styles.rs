//! Rules for the page's style sheets: media queries use the shared breakpoints, no view selects its
//! ancestors with `:has()`, and no selector makes the browser restyle whole subtrees in every frame.

use super::Source;

/// The breakpoints in pixels, as `max-width` values. `docs/internals-page.md` describes them.
const WIDTHS: [u32; 6] = [359, 559, 820, 1100, 1340, 1599];
/// The breakpoints in pixels, as `max-height` values.
const HEIGHTS: [u32; 5] = [359, 520, 599, 700, 860];

/// The elements and classes around a view.
const ANCESTORS: [&str; 6] = ["body", "main", "dialog", ".page", ".pane", ".cluster"];

/// Findings about one style sheet of the page.
pub fn findings(source: &Source) -> Vec<String> {
    let path = &source.path;
    let is_page = path.starts_with("web/src/") || path.starts_with("web/styles/");
    if !is_page || !path.ends_with(".css") {
        return Vec::new();
    }
    let text = source.text.as_str();
    let line = |at: usize| 1 + text[..at].matches('\n').count();
    let mut found = Vec::new();
    for (at, _) in text.match_indices("@media") {
        let query = text[at..].split('{').next().unwrap_or_default();
        for feature in query.split(['(', ')']).filter(|feature| !is_allowed(feature)) {
            found.push(format!(
                "{path}:{}: ({feature}) is not a breakpoint; use one from docs/internals-page.md",
                line(at)
            ));
        }
    }
    if path.starts_with("web/src/views/") {
        for (at, _) in text.match_indices(":has(").filter(|(at, _)| is_ancestor(&text[..*at])) {
            found.push(format!(
                "{path}:{}: a view must not style its ancestors; move the rule to web/src/app",
                line(at)
            ));
        }
    }
    for at in find_unnamed_subjects(text) {
        found.push(format!(
            "{path}:{}: after :has(), + or ~, name the element by class or tag, or every change of the \
             page restyles all of it",
            line(at)
        ));
    }
    found
}

/// The ends of the selectors that depend on a `:has()` or a sibling, and whose subject can be any element.
/// Chromium keeps one list of subjects for all rules of each kind, so one such rule slows down the others.
fn find_unnamed_subjects(text: &str) -> Vec<usize> {
    let mut found = Vec::new();
    // For each open block, whether its selector has a `:has()`.
    let mut blocks = Vec::new();
    let mut start = 0;
    for (at, mark) in text.match_indices(['{', '}', ';']) {
        let selectors = text[start..at].rsplit("*/").next().unwrap_or_default();
        start = at + 1;
        if mark == "}" {
            blocks.pop();
        }
        if mark != "{" {
            continue;
        }

        let is_nested_in_has = blocks.contains(&true);
        let has_unnamed_subject =
            split_outside_brackets(selectors, |it| it == ',').any(|selector| {
                let compounds =
                    Vec::from_iter(split_outside_brackets(selector, char::is_whitespace));
                let [before @ .., subject] = &compounds[..] else { return false };
                let depends = |it: &&str| it.contains(":has(") || ["+", "~"].contains(it);
                (is_nested_in_has || before.iter().any(depends)) && !names_an_element(subject)
            });
        found.extend(has_unnamed_subject.then_some(at));
        blocks.push(selectors.contains(":has("));
    }
    found
}

fn names_an_element(compound: &str) -> bool {
    match compound.strip_prefix(":is(").and_then(|it| it.strip_suffix(')')) {
        Some(list) => split_outside_brackets(list, |it| it == ',').all(|selector| {
            split_outside_brackets(selector, char::is_whitespace)
                .last()
                .is_some_and(names_an_element)
        }),
        None => !compound.starts_with(['*', ':']) || compound.starts_with(":is("),
    }
}

/// The parts of a selector that are not empty.
fn split_outside_brackets(
    text: &str,
    is_separator: fn(char) -> bool,
) -> impl Iterator<Item = &str> {
    let mut depth = 0;
    let parts = text.split(move |character| {
        depth += i32::from("([".contains(character)) - i32::from(")]".contains(character));
        depth == 0 && is_separator(character)
    });
    parts.map(str::trim).filter(|part| !part.is_empty())
}

/// Whether a media feature is a breakpoint or is not about size. A `min-` value is one pixel above
/// its breakpoint, so that the two ranges do not overlap.
fn is_allowed(feature: &str) -> bool {
    let (name, value) = feature.split_once(':').unwrap_or((feature, ""));
    let pixels = value.trim().strip_suffix("px").and_then(|it| it.parse::<u32>().ok());
    let is_among = |limits: &[u32], step: u32| limits.iter().any(|it| Some(it + step) == pixels);
    match name {
        "max-width" => is_among(&WIDTHS, 0),
        "min-width" => is_among(&WIDTHS, 1),
        "max-height" => is_among(&HEIGHTS, 0),
        "min-height" => is_among(&HEIGHTS, 1),
        _ => !name.contains("width") && !name.contains("height"),
    }
}

/// Whether the compound selector at the end of `before` names one of [`ANCESTORS`].
fn is_ancestor(before: &str) -> bool {
    let compound = before.rsplit([' ', '\n', '>']).next().unwrap_or_default();
    let spaced = compound.replace('.', " .");
    spaced.split([' ', '[', ':', '(', ')']).any(|part| ANCESTORS.contains(&part))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn count(path: &str, text: &str) -> usize {
        findings(&Source { path: path.into(), text: text.into() }).len()
    }

    #[test]
    fn media_queries_use_only_the_breakpoints() {
        for (text, expected) in [
            ("@media (max-width: 820px), (max-height: 599px) { a { width: 7px; } }", 0),
            ("@media (min-width: 821px) and (pointer: coarse) {}", 0),
            ("@container view (max-width: 680px) {}", 0),
            ("@media (min-width: 820px) {}", 1),
            ("@media (max-width: 699px),\n  (max-height: 820px) {}", 2),
            ("@media (max-width: 40em) {}", 1),
            ("@media (width < 700px) {}", 1),
        ] {
            assert_eq!(count("web/styles/a.css", text), expected, "{text}");
        }
        assert_eq!(count("web/manual/a.css", "@media (max-width: 860px) {}"), 0);
    }

    #[test]
    fn the_subject_of_a_rule_with_has_or_a_sibling_is_named() {
        for (text, expected) in [
            ("body:has(.slides) > :not(#app) {}", 1),
            (".a, .b:has(.c, .d) :is(.e > :not(.f), button) {}", 1),
            (".a > * + * { margin: 0; }", 1),
            (".a:has(.b) { gap: 0; .c * {} } .d * {}", 1),
            ("/* :has(a) */ .a * {} .a:has(> :not(.b)) {} .a + .b, .c > :not(.d) {}", 0),
            ("@media print { .a:has(.b) :is(.c, [hidden]):hover, .a ~ p {} }", 0),
        ] {
            assert_eq!(count("web/styles/a.css", text), expected, "{text}");
        }
    }

    #[test]
    fn a_view_does_not_select_its_ancestors() {
        for (text, expected) in [
            ("dialog:has(.keys) {}", 1),
            (".pane.console:has(> .keys) {}", 1),
            (".page[data-view=\"simple\"]:not(:has(.keys)) {}", 1),
            (".page .keys:has(.row) {}", 0),
            (".pane-buttons:has(a), .keys-body:has(a) {}", 0),
        ] {
            assert_eq!(count("web/src/views/a.css", text), expected, "{text}");
            assert_eq!(count("web/src/app/a.css", text), 0, "{text}");
        }
    }
}

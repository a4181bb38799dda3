//! Rules for the page's style sheets: each styles only its own component and selects no test id, media
//! queries use the shared breakpoints, and no selector makes the browser restyle whole subtrees in every
//! frame.

use super::Source;

/// The breakpoints in pixels, as `max-width` values. `docs/internals-page.md` describes them.
const WIDTHS: [u32; 6] = [359, 559, 820, 1100, 1340, 1599];
/// The breakpoints in pixels, as `max-height` values.
const HEIGHTS: [u32; 5] = [359, 520, 599, 700, 860];

/// The sheets of the page as a whole: its panes, and what surrounds it.
const PAGE_SHEETS: [&str; 2] = ["web/src/app/layout.css", "web/styles/"];
/// The elements that only those may name.
const PAGE: [&str; 5] = ["html", "body", "#app", ".page", "main"];
/// The attributes of the root element.
const SURROUNDINGS: [&str; 3] = ["[data-embed", "[data-missing", "[data-attached"];
/// The sheets that put views on the stage.
const STAGE_SHEETS: [&str; 2] = ["web/src/app/", "web/src/place/"];
/// The elements around a view, which only those may name.
const STAGE: [&str; 4] = [".cluster", ".stage-body", ".stage-head", ".tab-bar"];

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
    for (at, selector) in selectors(text) {
        found.extend(
            find_fault(path, selector).map(|fault| format!("{path}:{}: {fault}", line(at))),
        );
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

/// The selector of each rule, with the offset of its end.
fn selectors(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let head = |(at, _): (usize, &str)| {
        let before = text[..at].rsplit("*/").next().unwrap_or_default();
        (at, before.rsplit(['{', '}', ';']).next().unwrap_or_default().trim())
    };
    text.match_indices('{').map(head).filter(|it| !it.1.starts_with('@'))
}

fn find_fault(path: &str, selector: &str) -> Option<&'static str> {
    let styles_page = PAGE_SHEETS.iter().any(|it| path.starts_with(it));
    let reaches_up =
        names_any(selector, &PAGE) || SURROUNDINGS.iter().any(|it| selector.contains(it));
    let has_ancestor_with_has = selector.match_indices(":has(").any(|(at, _)| {
        let compound = selector[..at].rsplit([' ', '\n', '>']).next().unwrap_or_default();
        names_any(compound, &[".page", "main", ".pane", ".cluster", ".console"])
    });

    if selector.contains("data-testid") {
        Some("a style sheet must not select a test id; give the element a class")
    } else if has_ancestor_with_has && !path.starts_with("web/styles/") {
        Some("no :has() on the page or a pane; let Rust give it a class")
    } else if reaches_up && !styles_page {
        Some("a style sheet must not reach up to the page; give its own component a class")
    } else if names_any(selector, &STAGE)
        && !STAGE_SHEETS.iter().any(|it| path.starts_with(it))
        && !styles_page
    {
        Some("a view must not name its ancestors; move the rule to web/src/app/stage.css")
    } else {
        None
    }
}

/// Whether a selector has one of these tags, ids or classes.
fn names_any(selector: &str, names: &[&str]) -> bool {
    let spaced = selector.replace('.', " .");
    spaced.split([' ', '\n', '[', ':', '(', ')', ',', '>']).any(|part| names.contains(&part))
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
    fn a_sheet_styles_only_its_own_component() {
        // The findings in a view's sheet, in one of the app, and in the page's own.
        for (text, expected) in [
            ("a[data-testid=b] {}", [1, 1, 1]),
            (".pane.console:has(> .keys) {}", [1, 1, 1]),
            (".page[data-slide]:not(:has(.keys)) {}", [1, 1, 1]),
            ("@media print { .page .keys:has(.row) {} }", [1, 1, 0]),
            (".a { gap: 0; #app & .b {} }", [1, 1, 0]),
            ("[data-embed] .keys {}", [1, 1, 0]),
            (".cluster .keys {}", [1, 0, 0]),
            ("/* main */ .pane-buttons:has(a), .keys-body:has(a), .lock.body {}", [0, 0, 0]),
        ] {
            let sheets = ["web/src/views/a.css", "web/src/app/a.css", "web/src/app/layout.css"];
            assert_eq!(sheets.map(|it| count(it, text)), expected, "{text}");
        }
    }
}

//! Rules for the page's style sheets: media queries use the shared breakpoints, and no view selects
//! its ancestors with `:has()`.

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
    found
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

//! Extracts the page's translatable texts.
//!
//! A text is a literal inside `say(...)`, `plural(...)`, `texts(...)` or the first argument of
//! `fill(...)` in Rust, a literal inside `say(...)` in [`SCRIPTS`], or the content of a `data-say`
//! element in `index.html`.
//! The built-in drills and the search's data have texts too.
//! Each language is a gettext catalogue under `web/words/`, which crate `bundle` turns into a table.

use crate::tidy::Source;
use crate::tidy::mask::{mask_without_tests, skip_comment_or_literal};
use std::collections::BTreeMap;
pub use test_support::catalogue;

/// The directory of the language files.
pub const DIR: &str = "web/words/";

/// Which arguments of a translation function contain texts.
#[derive(Clone, Copy, PartialEq)]
enum Arguments {
    All,
    /// Only the template. The later arguments are values, which are never translated.
    First,
}

const TRANSLATION_FUNCTIONS: [(&str, Arguments); 5] = [
    ("say", Arguments::All),
    ("fill", Arguments::First),
    ("plural", Arguments::All),
    ("fill_plural", Arguments::All),
    ("texts", Arguments::All),
];
/// The directories of the Rust sources whose texts the page translates.
pub const SOURCE_DIRS: [&str; 18] = [
    REVIEW_DIR,
    "crates/course/practice/src/faults/",
    "crates/course/lesson-data/src/",
    "crates/course/judge/src/",
    "crates/sim/cluster/src/",
    "crates/course/drills/src/",
    "web/src/",
    "crates/sim/why/src/",
    "crates/sim/why-data/src/",
    "crates/os/causes/src/",
    "crates/k8s/kube-health/src/",
    "crates/lab/diagnosis/src/",
    "crates/page/draw/src/",
    "crates/lab/host/src/complete/",
    "crates/lab/host/src/tips/",
    "crates/sim/board/src/",
    "crates/sim/session-input/src/manual/",
    "crates/etcd/raft-rules/src/",
];

/// The scripts whose texts the page translates.
pub const SCRIPTS: [&str; 5] = [
    "web/boot.js",
    "web/course.js",
    "web/course-check.js",
    "web/course-preview.js",
    "web/picture.js",
];

pub const CHEAT_SHEET: &str = "crates/course/look-up/cheats.tsv";
pub const COMMAND_FLAGS: &str = "crates/course/look-up/command-flags.tsv";
pub const TOOLS: &str = "crates/course/look-up/tools.tsv";
pub const ERRORS: &str = "docs/errors.md";
pub const GLOSSARY: &str = "docs/glossary.md";
const FLAGS: &str = "crates/os/flag-table/flags.tsv";
const REVIEW_DIR: &str = "crates/lab/review/src/";
/// The search's data.
pub const ANSWER_FILES: [&str; 6] = [CHEAT_SHEET, COMMAND_FLAGS, TOOLS, ERRORS, GLOSSARY, FLAGS];
/// The built-in drills.
pub const DRILLS_DIR: &str = "lessons/drills/";
/// The list of languages.
pub const LANGUAGES: &str = "web/words/languages.tsv";

/// Maps each English text to its first use, as `path:line`.
pub type Texts = BTreeMap<String, String>;

/// Whether only the search needs the file's texts, so that a first visit can do without them.
pub fn is_for_answers(path: &str) -> bool {
    ANSWER_FILES.contains(&path) || path.starts_with(REVIEW_DIR)
}

/// All texts of the page.
pub fn extract_texts(sources: &[Source]) -> Texts {
    let mut texts = Texts::new();
    for source in sources {
        let found = match source.path.as_str() {
            "index.html" => extract_from_html(&source.text),
            CHEAT_SHEET => extract_cells(&source.text, |at, cell| {
                cell.strip_prefix("- ").or((at < 2).then_some(cell))
            }),
            COMMAND_FLAGS => extract_cells(&source.text, |at, cell| (at == 2).then_some(cell)),
            TOOLS => extract_cells(&source.text, |at, cell| (at == 1).then_some(cell)),
            FLAGS => extract_cells(&source.text, |at, cell| (at >= 6).then_some(cell)),
            GLOSSARY => {
                let terms = source.text.split("## Activities").next().unwrap_or_default();
                let rows = terms
                    .lines()
                    .filter(|it| it.starts_with("| ") && !it.starts_with("| Term | Meaning"));
                rows.flat_map(|it| it.trim_matches(['|', ' ']).split(" | "))
                    .map(|it| (0, it.into()))
                    .collect()
            }
            ERRORS => {
                let mut found = Vec::new();
                translate_prose(&source.text, &mut |text| {
                    found.push((0, text.to_string()));
                    String::new()
                });
                found
            }
            path if path.starts_with(DRILLS_DIR) => extract_from_drills(&source.text),
            path if SCRIPTS.contains(&path) => extract_from_js(&source.text),
            path if source.is_rust() && SOURCE_DIRS.iter().any(|place| path.starts_with(place)) => {
                extract_from_rust(&source.text)
            }
            _ => continue,
        };
        for (at, text) in found {
            let line = 1 + source.text.chars().take(at).filter(|c| *c == '\n').count();
            texts.entry(text).or_insert_with(|| format!("{}:{line}", source.path));
        }
    }
    texts
}

/// The POT file from which gettext's tools create and update catalogues.
pub fn to_template(texts: &Texts) -> String {
    let mut template =
        "msgid \"\"\nmsgstr \"Content-Type: text/plain; charset=UTF-8\\n\"\n".to_owned();
    for (english, place) in texts {
        // JSON and PO escape quotes and backslashes alike.
        let quoted = serde_json::Value::from(english.as_str());
        template += &format!("\n#: {place}\nmsgid {quoted}\nmsgstr \"\"\n");
    }
    template
}

/// The language code, if this is a language file.
pub fn language_code(source: &Source) -> Option<&str> {
    source.path.strip_prefix(DIR)?.strip_suffix(".po")
}

/// Whether a literal needs translation: it has a word or a placeholder. Single letters and symbols
/// do not.
pub fn needs_translation(text: &str) -> bool {
    let letters: Vec<bool> = text.chars().map(char::is_alphabetic).collect();
    letters.windows(2).any(|two| two[0] && two[1]) || text.contains("{0}")
}

/// The literals inside calls to [`TRANSLATION_FUNCTIONS`], each with its character offset.
fn extract_from_rust(text: &str) -> Vec<(usize, String)> {
    let chars: Vec<char> = text.chars().collect();
    let code: Vec<char> = mask_without_tests(text).chars().collect();
    let mut found = Vec::new();
    for (name, arguments) in TRANSLATION_FUNCTIONS {
        let name: Vec<char> = name.chars().chain(['(']).collect();
        for at in 0..code.len().saturating_sub(name.len()) {
            let is_word = at > 0 && (code[at - 1].is_alphanumeric() || code[at - 1] == '_');
            if code[at..].starts_with(&name) && !is_word {
                found.extend(argument_literals(&chars, &code, at + name.len(), arguments));
            }
        }
    }
    found
}

/// The literals in the arguments that begin at `from`, excluding match patterns.
fn argument_literals(
    chars: &[char],
    code: &[char],
    from: usize,
    arguments: Arguments,
) -> Vec<(usize, String)> {
    let mut found = Vec::new();
    let mut depth = 1;
    let mut at = from;
    while at < code.len() && depth > 0 {
        let end = skip_comment_or_literal(chars, at);
        if end == at {
            match code[at] {
                '(' | '[' | '{' => depth += 1,
                ')' | ']' | '}' => depth -= 1,
                ',' if depth == 1 && arguments == Arguments::First => break,
                _ => {}
            }
            at += 1;
            continue;
        }
        let after: String = code[end..].iter().skip_while(|c| c.is_whitespace()).take(2).collect();
        let is_pattern = after == "=>" || after.starts_with('|');
        if chars[at] == '"' && !is_pattern {
            let text = unescape(&chars[at + 1..end - 1]);
            found.extend(needs_translation(&text).then_some((at, text)));
        }
        at = end;
    }
    found
}

/// Resolves the escapes of a Rust string literal.
pub(crate) fn unescape(literal: &[char]) -> String {
    let mut text = String::new();
    let mut rest = literal.iter().copied().peekable();
    while let Some(c) = rest.next() {
        if c != '\\' {
            text.push(c);
            continue;
        }
        match rest.next() {
            Some('n') => text.push('\n'),
            Some('t') => text.push('\t'),
            Some('u') => {
                let code: String = rest.by_ref().skip(1).take_while(|c| *c != '}').collect();
                text.extend(u32::from_str_radix(&code, 16).ok().and_then(char::from_u32));
            }
            // A line continuation skips the following whitespace.
            Some('\n') => while rest.next_if(|c| c.is_whitespace()).is_some() {},
            Some(other) => text.push(other),
            None => {}
        }
    }
    text
}

fn extract_from_js(text: &str) -> Vec<(usize, String)> {
    let chars: Vec<char> = text.chars().collect();
    let call: Vec<char> = "say(".chars().collect();
    let starts = (0..chars.len()).filter(|at| chars[*at..].starts_with(&call));
    let literal = |at: usize| {
        let quote = *chars.get(at + 4).filter(|c| ['"', '\''].contains(*c))?;
        let text: String = chars[at + 5..].iter().take_while(|c| **c != quote).collect();
        Some((at, text))
    };
    starts.filter_map(literal).collect()
}

fn extract_cells(table: &str, pick: fn(usize, &str) -> Option<&str>) -> Vec<(usize, String)> {
    let rows = table.lines().filter(|line| !line.starts_with('#'));
    let texts =
        rows.flat_map(|row| row.split('\t').enumerate()).filter_map(|(at, cell)| pick(at, cell));
    texts.filter(|text| needs_translation(text)).map(|text| (0, text.into())).collect()
}

/// Translates the page of errors, in which a paragraph is one line. A bold label before it is a text of its
/// own. Code, comments and the errors' headings stay.
pub fn translate_prose(markdown: &str, translate: &mut dyn FnMut(&str) -> String) -> String {
    let mut page = String::new();
    let mut is_code = false;
    for line in markdown.lines() {
        let is_fence = line.starts_with("```");
        is_code ^= is_fence;
        if is_code
            || is_fence
            || line.is_empty()
            || line.starts_with("### ")
            || line.starts_with("<!--")
        {
            page += line;
        } else if let Some((label, text)) =
            line.strip_prefix("**").and_then(|it| it.split_once("** "))
        {
            let text = if label == "Check." { text.into() } else { translate(text) };
            page += &format!("{} {text}", translate(&format!("**{label}**")));
        } else {
            let text = line.trim_start_matches(['#', ' ']);
            page.extend([&line[..line.len() - text.len()], &translate(text)]);
        }
        page.push('\n');
    }
    page
}

/// The texts of a file of drills. Each is one line, in double quotes.
fn extract_from_drills(toml: &str) -> Vec<(usize, String)> {
    let mut found = Vec::new();
    let mut at = 0;
    for line in toml.split_inclusive('\n') {
        if let Some(("title" | "task" | "nudge" | "hint" | "note" | "text" | "feedback", quoted)) =
            line.split_once(" = ")
        {
            found.extend(serde_json::from_str(quoted).ok().map(|text| (at, text)));
        }
        at += line.chars().count();
    }
    found
}

/// The contents of the `data-say` elements.
fn extract_from_html(html: &str) -> Vec<(usize, String)> {
    let text = |(at, _): (usize, &str)| {
        let inner = html[at..].split_once('>')?.1;
        let text = inner.split('<').next()?.trim();
        Some((html[..at].chars().count(), text.to_string()))
    };
    html.match_indices(" data-say").filter_map(text).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn extracted_texts(path: &str, text: &str) -> Vec<String> {
        let source = Source { path: path.into(), text: text.into() };
        extract_texts(&[source]).into_keys().collect()
    }

    #[test]
    fn texts_are_extracted_from_every_kind_of_call() {
        for (text, expected) in [
            ("say(\"Close\")", vec!["Close"]),
            ("language.fill(\"{0} of {1}\", &[&\"x\"])", vec!["{0} of {1}"]),
            ("fill(\"In {0}\", &[&value(\"data-dir\"), &say(\"Close\")])", vec!["Close", "In {0}"]),
            ("fill(match a { 1 => \"One\", _ => \"More\" }, &[])", vec!["More", "One"]),
            ("say(match a { \"key\" => \"Yes\", \"b\" | \"cc\" => \"No\" })", vec!["No", "Yes"]),
            ("texts([(\".\", \"next event\"), (\"v2\", \"\")])", vec!["next event"]),
            ("say(\"a \\\n   b\\u{2019}s \\\"own\\\"\")", vec!["a b\u{2019}s \"own\""]),
            ("essay(\"Close\") // say(\"Never\")", vec![]),
            ("say(text); other(\"Close\")", vec![]),
            ("#[cfg(test)]\nmod tests { say(\"Close\") }", vec![]),
        ] {
            assert_eq!(extracted_texts("web/src/a.rs", text), expected, "{text}");
        }
        assert_eq!(
            extracted_texts("crates/etcd/member/src/a.rs", "say(\"Close\")"),
            Vec::<String>::new()
        );
        assert_eq!(
            extracted_texts("web/boot.js", "say('It failed: {0}', why)"),
            ["It failed: {0}"]
        );
        assert_eq!(
            extracted_texts("index.html", "<p class=\"a\" data-say> Soon </p><p>m1</p>"),
            ["Soon"]
        );
        assert_eq!(
            extracted_texts("lessons/drills/a.toml", "id = \"ab\"\ntask = \"Put \\\"{k}\\\"\"\n"),
            ["Put \"{k}\""]
        );
    }

    #[test]
    fn a_translated_template_is_a_catalogue() {
        let english = "Type \"a\\b\" \u{2192} {0}";
        let template = to_template(&[(english.into(), "a.rs:1".into())].into());
        let translated = catalogue::parse(&template.replace("msgstr \"\"", "msgstr \"x\""));
        assert_eq!(translated, Ok([(english.into(), "x".into())].into()));
    }
}

//! Compares translations with their English source.
//!
//! A translation records a hash of the English that it was made from, in a comment. If the English
//! has changed since, the translation is left out of the course, so it can neither mislead a learner
//! nor block the change. One without a record counts as current. The titles in `index.toml` have no
//! record, because their translations are on the same line.

use std::collections::{BTreeMap, BTreeSet};

use lesson_data::Inline;
use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag};
use toml::Value;

use crate::commands::find_in_inlines;
use crate::manifest::line_at;
use crate::sources::file_language;
use crate::{Course, FIRST_LANGUAGE, Files, Problem};

/// Stands between the language and the hash in a record.
const RECORD: &str = ": translated from English ";

/// Findings that do not keep a course from being used.
#[derive(Clone, Debug, Default)]
pub struct TranslationReport {
    /// Outdated and missing translations, in whose place the page shows the English.
    pub fallbacks: Vec<Problem>,
    /// Commands, placeholders, links and options that are not those of the English.
    pub differences: Vec<Problem>,
    /// The file and language of each translation without a record.
    pub unrecorded: Vec<(String, String)>,
    outdated: BTreeSet<(String, String)>,
}

impl TranslationReport {
    /// Also removes the outdated Markdown files, and the records from the others.
    pub(crate) fn check(files: &mut Files) -> TranslationReport {
        let mut report = TranslationReport::default();
        let languages = files.keys().filter_map(|path| file_language(path.rsplit('/').next()?));
        let mut languages: BTreeSet<String> = languages.map(String::from).collect();
        languages.remove(FIRST_LANGUAGE);
        for (path, source) in files.clone() {
            if let Some(dir) = path.strip_suffix("/en.md") {
                for language in &languages {
                    report.check_markdown(files, dir, language, &source);
                }
            } else if ["puzzles/", "scenes/"].iter().any(|dir| path.starts_with(dir))
                || path.ends_with("/exam.toml")
            {
                report.check_toml(&path, &source, &languages);
            }
        }
        report
    }

    /// Removes the outdated translations that share their file with the English.
    pub(crate) fn remove_outdated(&self, course: &mut Course) {
        let is_current =
            |file: &str, language: &str| !self.outdated.contains(&(file.into(), language.into()));
        for scene in &mut course.index.scenes {
            let file = format!("scenes/{}.toml", scene.name);
            scene.texts.retain(|text| is_current(&file, &text.language));
        }
        for puzzle in &mut course.catalogue.puzzles {
            let file = format!("puzzles/{}.toml", puzzle.id);
            puzzle.texts.retain(|text| is_current(&file, &text.language));
        }
        for exam in &mut course.catalogue.exams {
            let file = format!("exams/{}/exam.toml", exam.id);
            exam.texts.retain(|text| is_current(&file, &text.language));
        }
    }

    fn check_markdown(&mut self, files: &mut Files, dir: &str, language: &str, english: &str) {
        let file = format!("{dir}/{language}.md");
        let Some(source) = files.remove(&file) else {
            return self.add_missing(&format!("{dir}/en.md"), language);
        };
        let opening = format!("<!-- {language}{RECORD}");
        if !self.check_record(&file, &source, language, &opening, english) {
            return;
        }
        // The line stays, so that the later ones keep their numbers.
        let lines = source.split('\n').map(|it| if it.starts_with(&opening) { "" } else { it });
        let source = Vec::from_iter(lines).join("\n");
        self.add_differences(&file, &source, english);
        files.insert(file, source);
    }

    fn check_toml(&mut self, file: &str, source: &str, languages: &BTreeSet<String>) {
        let Ok(table) = source.parse::<toml::Table>() else { return };
        let sections = ["title", "summary", "about", "text"].map(|key| table.get(key)?.as_table());
        let mut texts: BTreeMap<&String, Vec<&str>> = BTreeMap::new();
        for (language, value) in sections.into_iter().flatten().flatten() {
            collect_strings(value, texts.entry(language).or_default());
        }
        let Some(mut english) = texts.remove(&FIRST_LANGUAGE.to_owned()) else { return };
        english.sort_unstable();
        for language in texts.keys() {
            let opening = format!("# {language}{RECORD}");
            self.check_record(file, source, language, &opening, &english.join(" "));
        }
        // An author's course includes the built-in scenes, which the author cannot translate.
        for language in languages.iter().filter(|_| !file.starts_with("scenes/")) {
            if !texts.contains_key(language) {
                self.add_missing(file, language);
            }
        }
    }

    /// Whether the translation is current.
    fn check_record(
        &mut self,
        file: &str,
        source: &str,
        language: &str,
        opening: &str,
        english: &str,
    ) -> bool {
        let Some((before, recorded)) = source.split_once(opening) else {
            self.unrecorded.push((file.into(), language.into()));
            return true;
        };
        let words = Vec::from_iter(english.split_whitespace()).join(" ");
        let hash = format!("{:08x}", primitives::fnv1a_32(words.bytes()));
        if recorded.starts_with(&hash) {
            return true;
        }
        let text = format!(
            "note: the translation into {language} is outdated, so the page shows the English; \
             update it, and then change this line's hash to {hash}"
        );
        let line = line_at(source, before.len());
        self.fallbacks.push(Problem { file: file.into(), line, text });
        self.outdated.insert((file.into(), language.into()));
        false
    }

    fn add_missing(&mut self, file: &str, language: &str) {
        let text =
            format!("note: there is no translation into {language}, so the page shows the English");
        self.fallbacks.push(Problem { file: file.into(), line: 1, text });
    }

    fn add_differences(&mut self, file: &str, source: &str, english: &str) {
        let english = read_fixed_parts(english);
        for (heading, section) in read_fixed_parts(source) {
            // The compiler reports a section that is missing or unknown.
            let Some(expected) = english.get(&heading) else { continue };
            // The checker's message is English, so a translation may do without it.
            let is_needed = |it: &&String| !it.ends_with("{why}") && !it.ends_with("{is}");
            let lacking = expected
                .parts
                .difference(&section.parts)
                .filter(is_needed)
                .map(|it| ("English", it));
            let added = section.parts.difference(&expected.parts).map(|it| ("translation", it));
            for (side, part) in lacking.chain(added) {
                let text = format!("warning: only the {side} has {part} in this section");
                self.differences.push(Problem { file: file.into(), line: section.line, text });
            }
        }
    }
}

fn collect_strings<'v>(value: &'v Value, strings: &mut Vec<&'v str>) {
    match value {
        Value::String(text) => strings.push(text),
        Value::Array(items) => items.iter().for_each(|item| collect_strings(item, strings)),
        Value::Table(table) => table.values().for_each(|item| collect_strings(item, strings)),
        _ => {}
    }
}

/// The parts of a step, the quiz or the debrief that are the same in every language.
#[derive(Default)]
struct FixedParts {
    line: u32,
    parts: BTreeSet<String>,
    questions: usize,
}

/// By the heading, without a step's title.
fn read_fixed_parts(source: &str) -> BTreeMap<&str, FixedParts> {
    let mut sections = BTreeMap::from([("", FixedParts { line: 1, ..FixedParts::default() })]);
    let mut heading = "";
    let mut options = Vec::new();
    let mut depth = 0;
    for (event, range) in Parser::new_ext(source, Options::ENABLE_TASKLISTS).into_offset_iter() {
        let text = &source[range.clone()];
        if matches!(event, Event::Start(Tag::Heading { .. })) && text.starts_with("## ") {
            heading = text.split(':').next().unwrap_or(text).trim();
            sections.entry(heading).or_default().line = line_at(source, range.start);
        }
        let FixedParts { parts, questions, .. } = sections.entry(heading).or_default();
        let command = |line: &str| format!("the command `{}`", line.trim());
        if let Event::Text(text) | Event::Code(text) = &event {
            parts.extend(placeholders(text).map(|name| format!("the placeholder {{{name}}}")));
        }
        match event {
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(kind)))
                if ["sh", "run", "run fails"].contains(&&*kind) =>
            {
                parts.extend(text.lines().filter(|it| !it.contains("```")).map(command));
            }
            Event::Code(code) => {
                let code = [Inline::Code(code.into_string())];
                parts.extend(find_in_inlines(&code).map(command));
            }
            Event::Start(Tag::Link { dest_url, .. }) => {
                parts.insert(format!("the link {dest_url}"));
            }
            // Markdown does not end bold text between a bracket and a Chinese character.
            Event::Text(text) if &*text == "*" => {
                parts.insert("a `*` that is shown as it is".into());
            }
            Event::TaskListMarker(is_right) => options.push(is_right),
            Event::Start(Tag::List(_)) => depth += 1,
            // A wrong option can have a nested list.
            Event::End(pulldown_cmark::TagEnd::List(_)) => {
                depth -= 1;
                if depth > 0 || options.is_empty() {
                    continue;
                }
                *questions += 1;
                let right = options.iter().position(|it| *it).map_or(0, |at| at + 1);
                let count = std::mem::take(&mut options).len();
                parts.insert(format!("answer {right} of {count} for question {questions}"));
            }
            _ => {}
        }
    }
    sections
}

/// The names in braces: `why`, `is`, and the variables of a scenario's variants.
fn placeholders(text: &str) -> impl Iterator<Item = &str> {
    let names = text.split('{').skip(1).filter_map(|rest| Some(rest.split_once('}')?.0));
    // A variable can have a value for each language, as in `policy.de`.
    let names = names.filter_map(|name| name.split('.').next());
    names.filter(|name| name.chars().all(|c| c.is_alphanumeric() || "_-".contains(c)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const ENGLISH: &str = "# T\n\n## step a: A\n\nRun `etcdctl get a`, [see](https://a).\n\n\
                           - [x] yes\n- [ ] no\n\nNot yet: {is}.\n\n```sh\nls\n```\n";

    fn check(texts: &[(&str, &str)]) -> (TranslationReport, Files) {
        let mut files = texts.iter().map(|&(path, text)| (path.into(), text.into())).collect();
        (TranslationReport::check(&mut files), files)
    }

    #[test]
    fn a_translation_is_used_until_the_words_of_the_english_change() {
        let german = |hash: &str| format!("{ENGLISH}<!-- de{RECORD}{hash} -->\n");
        let (report, _) = check(&[("a/en.md", ENGLISH), ("a/de.md", &german("?"))]);
        let german = german(report.fallbacks[0].text.rsplit(' ').next().unwrap());
        for (word, is_current) in [("Run ", true), ("Run\n", true), ("Never run ", false)] {
            let english = ENGLISH.replace("Run ", word);
            let (report, files) = check(&[("a/en.md", &english), ("a/de.md", &german)]);
            assert_eq!(report.fallbacks.is_empty(), is_current, "{word}");
            assert_eq!(files.get("a/de.md").cloned(), is_current.then(|| format!("{ENGLISH}\n")));
        }
    }

    #[test]
    fn a_translation_without_a_record_is_used_and_a_missing_one_is_listed() {
        let (report, files) =
            check(&[("a/en.md", ENGLISH), ("a/de.md", ENGLISH), ("b/en.md", ENGLISH)]);
        assert_eq!(files["a/de.md"], ENGLISH);
        assert_eq!(Vec::from_iter(report.fallbacks.iter().map(|it| &it.file)), ["b/en.md"]);
    }

    #[test]
    fn every_kind_of_difference_is_reported_at_its_step() {
        for (from, to, expected) in [
            ("get a", "get b", "the command `etcdctl get b`"),
            ("\nls", "\nrm", "the command `rm`"),
            ("//a", "//b", "the link https://b"),
            ("{is}", "{why}", "the placeholder {why}"),
            ("[x] yes\n- [ ]", "[ ] yes\n- [x]", "answer 2 of 2"),
            ("no\n", "no\n- [ ] maybe\n", "answer 1 of 3"),
            ("Run", "**键（key）**是", "a `*`"),
        ] {
            let (report, _) =
                check(&[("a/en.md", ENGLISH), ("a/zh.md", &ENGLISH.replace(from, to))]);
            let expected = format!("a/zh.md:3: warning: only the translation has {expected}");
            let found = report.differences.last().expect(to).to_string();
            assert!(found.starts_with(&expected), "{found}");
        }
    }
}

//! Checks that the page is fully translatable: no text bypasses translation, and each language file
//! is well formed. Missing and unused translations are only notes, so that they block no change.

use std::collections::BTreeSet;

use super::Source;
use super::mask::mask_without_tests;
use crate::translations::{
    LANGUAGES, Texts, catalogue, extract_texts, language_code, needs_translation, unescape,
};

/// Attributes that are shown to users or read by screen readers.
const ATTRIBUTES: [&str; 3] = [" title=", " aria-label=", " placeholder="];

/// The findings and the notes over all sources.
pub fn findings(sources: &[Source]) -> (Vec<String>, Vec<String>) {
    let texts = extract_texts(sources);
    let mut found: Vec<String> = sources.iter().flat_map(untranslated_findings).collect();
    let mut notes = Vec::new();
    let list = sources.iter().find(|source| source.path == LANGUAGES);
    for source in sources {
        if let Some(code) = language_code(source) {
            found.extend(language_findings(source, &texts, &mut notes));
            if !list.is_some_and(|list| list.text.contains(&format!("\n{code}\t"))) {
                found.push(format!("{}:1: {LANGUAGES} does not list {code}", source.path));
            }
        }
    }
    (found, notes)
}

/// Reports literals that `html!` renders untranslated.
fn untranslated_findings(source: &Source) -> Vec<String> {
    if !source.path.starts_with("web/src/") || !source.is_rust() {
        return Vec::new();
    }
    let chars: Vec<char> = source.text.chars().collect();
    let code: Vec<char> = mask_without_tests(&source.text).chars().collect();
    let mut found = Vec::new();
    for at in 0..code.len() {
        let is_drawn = match code[at] {
            '{' => is_element_child(&code[..at]),
            '=' => ATTRIBUTES.iter().any(|name| ends_with(&code[..=at], name)),
            _ => continue,
        };
        let blank = code[at + 1..].iter().take_while(|c| c.is_whitespace()).count();
        let literal = unescape(&chars[at + 1..at + 1 + blank]);
        let is_alone = code[at] == '=' || code.get(at + 1 + blank) == Some(&'}');
        let literal = literal.trim();
        if is_drawn && is_alone && literal.starts_with('"') && needs_translation(literal) {
            let line = 1 + chars[..at].iter().filter(|c| **c == '\n').count();
            found.push(format!("{}:{line}: wrap {literal} in say(...)", source.path));
        }
    }
    found
}

/// Whether a brace after this code holds an element's child, that is, follows a tag or another
/// child.
fn is_element_child(before: &[char]) -> bool {
    let mut before = before.iter().rev().skip_while(|c| c.is_whitespace());
    match before.next() {
        Some('>') => !matches!(before.next(), Some('=' | '-')),
        last => last == Some(&'}'),
    }
}

fn ends_with(code: &[char], name: &str) -> bool {
    let plain = |c: &char| if c.is_whitespace() { ' ' } else { *c };
    code.iter().rev().map(plain).take(name.len()).eq(name.chars().rev())
}

fn language_findings(source: &Source, texts: &Texts, notes: &mut Vec<String>) -> Vec<String> {
    let path = &source.path;
    let translations = match catalogue::parse(&source.text) {
        Ok(translations) => translations,
        Err(error) => return vec![format!("{path}: {error}")],
    };
    for (text, place) in texts.iter().filter(|(text, _)| !translations.contains_key(*text)) {
        notes.push(format!("{place}: {path} has no translation of: {text}"));
    }

    let mut found = Vec::new();
    for (english, translation) in &translations {
        if !texts.contains_key(english) {
            notes.push(format!("{path}: unused translation: {english}"));
        } else if placeholders(english) != placeholders(translation) {
            found.push(format!("{path}: the placeholders differ: {english}"));
        } else if translation.contains(['\n', '\t']) {
            found.push(format!("{path}: the translation has a line break or a tab: {english}"));
        }
    }
    found
}

fn placeholders(text: &str) -> BTreeSet<&str> {
    text.split('{').skip(1).filter_map(|part| Some(part.split_once('}')?.0)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn source(path: &str, text: &str) -> Source {
        Source { path: path.into(), text: text.into() }
    }

    #[test]
    fn an_untranslated_literal_is_reported() {
        for (text, expected) in [
            ("html! { <b>{ \"Close\" }</b> }", 1),
            ("html! { <b>{ say(\"a\") }{ \"Close\" }</b> }", 1),
            ("html! { <b\n title=\"Close\" class=\"quiet\" /> }", 1),
            ("html! { <b>{ say(\"Close\") }{ \" \" }{ \"?\" }</b> }", 0),
            ("html! { <b title={say(\"Close\")} data-title=\"ab\">{ NAME }</b> }", 0),
            ("match a { 1 => { \"quiet\" } _ => \"\" }", 0),
            ("let class = if a { \"quiet\" } else { \"primary\" };", 0),
        ] {
            let found = untranslated_findings(&source("web/src/a.rs", text));
            assert_eq!(found.len(), expected, "{text}: {found:?}");
        }
    }

    #[test]
    fn each_error_in_a_language_file_is_reported_with_its_location() {
        let code = source("web/src/a.rs", "//! x\nsay(\"Close\"); fill(\"{0} keys\", &[&1]);");
        let close = ("Close", "Zu");
        let keys = ("{0} keys", "{0} Keys");
        for (messages, expected) in [
            (vec![close, keys], vec![]),
            (vec![keys], vec!["note: web/src/a.rs:2: "]),
            (vec![("Close", ""), keys], vec!["note: web/src/a.rs:2: "]),
            (vec![close, keys, ("Open", "Auf")], vec!["note: de.po: unused translation: Open"]),
            (vec![close, ("{0} keys", "Keys")], vec!["de.po: the placeholders differ: {0} keys"]),
            (vec![("Close", "Zu\n"), keys], vec!["de.po: the translation has a line break"]),
            (vec![close, close, keys], vec!["de.po: a msgid occurs twice"]),
        ] {
            let messages = [("", "Language: de")].into_iter().chain(messages);
            let words: String =
                messages.map(|(id, text)| format!("msgid {id:?}\nmsgstr {text:?}\n\n")).collect();
            let texts = extract_texts(std::slice::from_ref(&code));
            let mut notes = Vec::new();
            let mut found = language_findings(&source("de.po", &words), &texts, &mut notes);
            found.extend(notes.iter().map(|note| format!("note: {note}")));
            assert_eq!(found.len(), expected.len(), "{words}: {found:?}");
            for (found, expected) in found.iter().zip(expected) {
                assert!(found.starts_with(expected), "{words}: {found}");
            }
        }
    }
}

//! The page language.
//!
//! English texts are in the code. Other languages are files that `boot.js` fetches, before the
//! first render if a language was chosen. `boot.js` also sets `<html lang>`, from which the page
//! reads the language. Lessons follow the same setting if they have a translation.
//!
//! Other content is marked for machine translation and screen readers: `translate="no"` on
//! commands, names and values, and `lang` on texts that may be in a different language.

use gloo::utils::document_element;
use primitives::Language;
use std::cell::Cell;
use std::fmt::Display;
use wasm_bindgen::JsValue;
use yew::{AttrValue, Html, html};

thread_local! {
    static SPOKEN: Cell<Language> = const { Cell::new(Language::ENGLISH) };
}

/// The languages, by code and native name. All but the first have a file under `web/words/`.
pub(crate) fn languages() -> impl Iterator<Item = (&'static str, &'static str)> {
    include_str!("../../words/languages.tsv").lines().filter_map(|line| {
        let (code, rest) = line.split_once('\t')?;
        Some((code, rest.split_once('\t')?.0))
    })
}

pub(crate) fn current_language() -> Language {
    SPOKEN.get()
}

/// A text in the page's language.
pub(crate) fn say(english: &'static str) -> AttrValue {
    AttrValue::Static(current_language().say(english))
}

/// A text in the page's language, with the placeholders `{0}`, `{1}` and so on filled in.
pub(crate) fn fill(english: &'static str, values: &[&dyn Display]) -> String {
    current_language().fill(english, values)
}

/// An English text from a file, such as a drill's title, in the page's language.
pub(crate) fn translate(english: &str) -> String {
    current_language().say(english).into()
}

/// A sentence in the page's language, or else wholly in English, and the code of its language.
pub(crate) fn translate_or_english(sentence: &primitives::Sentence) -> (String, String) {
    match current_language().try_translate(sentence) {
        Some(text) => (text, current_code()),
        None => (sentence.to_string(), "en".into()),
    }
}

/// Says that a text is shown in English, if that is not the page's language.
pub(crate) fn render_fallback_note(text_language: &str) -> Html {
    html! {
        <p
            class="hint"
            data-testid="translation-note"
            hidden={current_code().starts_with(text_language)}
        >
            { say("This text is shown in English, because its translation is missing or outdated.") }
        </p>
    }
}

/// The text for this count, which is its only value.
pub(crate) fn fill_plural(count: u64, one: &'static str, other: &'static str) -> String {
    fill(primitives::plural(count, one, other), &[&count])
}

/// The code of the language, such as `de`.
pub(crate) fn current_code() -> String {
    document_element().get_attribute("lang").unwrap_or_default()
}

/// Uses these translations from the next render on. They are leaked, since users rarely switch
/// language.
pub(crate) fn install_translations(words: &JsValue) {
    let words = words.as_string().unwrap_or_default();
    SPOKEN.set(Language::parse(words.leak()));
}

//! The language that the page speaks, and how it is changed.
//!
//! English words stand in the code; others are a text that `boot.js` fetches, before the first drawing
//! where a language was chosen. `boot.js` also puts the language into `<html lang>`, which is where the
//! page reads it. It is one choice for everything: lessons follow it where they have that language.
//!
//! What is no text of the page is marked, for translators' programs and screen readers too:
//! `translate="no"` for commands, names and values, `lang` for texts that come from elsewhere and have a
//! language of their own.

use crate::fetch::fetch;
use crate::lab::Lab;
use crate::settings;
use crate::state::Event;
use draw::Language;
use std::cell::Cell;
use std::fmt::Display;
use std::rc::Rc;
use wasm_bindgen::JsValue;
use yew::AttrValue;

/// What can be chosen, by code and its own name. Each but English has a file under `web/words/`.
pub(crate) const LANGUAGES: [(&str, &str); 2] = [("en", "English"), ("de", "Deutsch")];
const CHOICE: &str = "etcd-lab.language";

thread_local! {
    static SPOKEN: Cell<Language> = const { Cell::new(Language::ENGLISH) };
}

pub(crate) fn present() -> Language {
    SPOKEN.get()
}

/// A text in the page's language.
pub(crate) fn say(english: &'static str) -> AttrValue {
    AttrValue::Static(present().say(english))
}

/// A text with values in its places `{0}`, `{1}` and so on.
pub(crate) fn fill(english: &'static str, values: &[&dyn Display]) -> String {
    present().fill(english, values)
}

/// The code of the language, such as `de`.
pub(crate) fn code() -> String {
    let document = web_sys::window().and_then(|window| window.document());
    let html = document.and_then(|document| document.document_element());
    html.and_then(|html| html.get_attribute("lang")).unwrap_or_default()
}

/// Speaks with these words from the next drawing on. They stay in memory: few people change their language
/// often.
pub(crate) fn take(words: &JsValue) {
    let words = words.as_string().unwrap_or_default();
    SPOKEN.set(Language::read(words.leak()));
}

impl Lab {
    /// Changes the language, for this visit and the next ones. Sessions go on as they are.
    pub(crate) fn speak(self: &Rc<Self>, code: String) {
        let lab = Rc::clone(self);
        fetch("fetchWords", Some(code.clone().as_str()), move |words| match words {
            Ok(words) => {
                take(&words);
                settings::write(CHOICE, &code);
                lab.forget_asked_language();
                lab.lesson_in_other_words();
            }
            Err(text) => {
                let text = fill("The language could not be loaded: {0}", &[&text]);
                lab.dispatch(Event::Notice(text));
            }
        });
    }

    /// What the address asked for counts no more. It is drawn anew in any case.
    fn forget_asked_language(self: &Rc<Self>) {
        let mut params = (*self.state().params).clone();
        let was_asked = !std::mem::take(&mut params.language).is_empty();
        self.dispatch(Event::Params(params));
        if was_asked {
            self.tell_place();
        }
    }
}

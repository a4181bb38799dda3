//! Downloads the search's data, and the translations that only it needs.

use crate::browser::fetch::fetch;
use crate::browser::language::{current_code, current_language, fill};
use crate::widgets::use_watch;
use js_sys::{Array, Uint8Array};
use look_up::Answers;
use primitives::{Language, Sentence};
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::*;

pub(super) struct Loaded {
    pub(super) answers: Answers,
    pub(super) words: Language,
    language: String,
}

impl Loaded {
    pub(super) fn say(&self, english: &str) -> String {
        look_up::plain_text(english, self.words)
    }

    /// A review's sentences are its own, or else those of **Why?**.
    pub(super) fn translate(&self, sentence: &Sentence) -> String {
        self.words.try_translate(sentence).unwrap_or_else(|| current_language().translate(sentence))
    }
}

thread_local! {
    static LOADED: RefCell<Option<Rc<Loaded>>> = const { RefCell::new(None) };
}

/// The error is the text to show meanwhile, or after a failure.
#[hook]
pub(super) fn use_answers() -> Result<Rc<Loaded>, String> {
    let failure = use_state(|| None);
    let language = current_code();
    let loaded = LOADED.with_borrow(|it| it.clone().filter(|it| it.language == language));
    use_watch(language, (failure.setter(), loaded.is_none()), |language, (failure, is_missing)| {
        let language = language.clone();
        if is_missing {
            fetch("fetchAnswers", Some(&language.clone()), move |files| {
                let loaded = files.and_then(|files| {
                    let files = Array::from(&files);
                    let answers = primitives::decode(&Uint8Array::new(&files.get(0)).to_vec())?;
                    let words =
                        Language::parse(files.get(1).as_string().unwrap_or_default().leak());
                    Ok(Rc::new(Loaded { answers, words, language: language.clone() }))
                });
                LOADED.set(loaded.clone().ok());
                failure.set(loaded.err());
            });
        }
    });
    loaded.ok_or_else(|| match &*failure {
        Some(text) => fill("This page could not be loaded: {0}. Open it again to retry.", &[text]),
        None => fill("Loading\u{2026}", &[]),
    })
}

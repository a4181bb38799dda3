//! The catalogue of incidents and exams, and the download of their tasks.

use crate::browser::fetch::fetch;
use crate::browser::language;
use crate::browser::language::fill;
use crate::widgets::ByIdentity;
use frame::Lesson;
use js_sys::Uint8Array;
use practice::{Catalogue, Guidance, Scenario};
use wasm_bindgen::JsValue;

/// The catalogue is compared by identity, which keeps its comparison code out of the first download.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Practice {
    /// `None` until a download has finished.
    pub(crate) catalogue: Option<Result<ByIdentity<Catalogue>, String>>,
}

impl Practice {
    pub(crate) fn catalogue(&self) -> Option<&Catalogue> {
        self.catalogue.as_ref()?.as_deref().ok()
    }
}

/// Fetches one variant and its guidance in the page's language.
pub(crate) fn fetch_variant(
    scenario: &Scenario,
    variant: usize,
    then: impl Fn(Result<(Lesson, Vec<Guidance>), String>) + Clone + 'static,
) {
    let file = scenario.text(&language::current_code()).map_or("", |text| &text.file);
    fetch("fetchLessons", Some(file), move |bytes| {
        let variants = bytes.and_then(|bytes| frame::decode::<Vec<_>>(&bytes_from_js(&bytes)));
        let missing = || "the file is from another version".to_string();
        let lesson = variants.and_then(|it| it.into_iter().nth(variant).ok_or_else(missing));
        then(lesson.map_err(load_error));
    });
}

pub(crate) fn bytes_from_js(bytes: &JsValue) -> Vec<u8> {
    Uint8Array::new(bytes).to_vec()
}

pub(crate) fn load_error(error: String) -> String {
    fill("The task could not be loaded: {0}", &[&error])
}

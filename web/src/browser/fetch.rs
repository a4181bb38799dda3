//! Fetches resources on demand through `boot.js`, which knows this build's file names.

use super::language::fill;
use crate::browser::dom::get_property;
use crate::browser::files::take_chosen_files;
use gloo::events::EventListener;
use gloo::utils::window;
use js_sys::{Function, Promise};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};

/// Calls `etcdlabBoot.FUNCTION(argument)` and passes its result or error message to `callback`.
pub(crate) fn fetch(
    function: &str,
    argument: Option<&str>,
    callback: impl Fn(Result<JsValue, String>) + Clone + 'static,
) {
    call_boot(function, &argument.map_or(JsValue::UNDEFINED, JsValue::from), callback);
}

/// Like [`fetch`], for a function that returns bytes.
pub(crate) fn fetch_bytes(
    function: &str,
    argument: Option<&str>,
    callback: impl Fn(Result<Vec<u8>, String>) + Clone + 'static,
) {
    fetch(function, argument, move |it| {
        callback(it.map(|it| js_sys::Uint8Array::new(&it).to_vec()))
    });
}

/// Fetches a file that one of the indexes names.
pub(crate) fn fetch_file(name: &str, callback: impl Fn(Result<Vec<u8>, String>) + Clone + 'static) {
    fetch_bytes("fetchLessons", Some(name), callback);
}

/// Like [`fetch`], with any argument.
pub(crate) fn call_boot(
    function: &str,
    argument: &JsValue,
    callback: impl Fn(Result<JsValue, String>) + Clone + 'static,
) {
    match super::boot::call(function, argument) {
        Some(promise) => when_settled(&promise, callback),
        None => callback(Err("boot.js does not offer it".into())),
    }
}

/// Passes a promise's value or error message to `callback`.
pub(crate) fn when_settled(
    promise: &Promise,
    callback: impl Fn(Result<JsValue, String>) + Clone + 'static,
) {
    let callback_clone = callback.clone();
    let read = Closure::once_into_js(move |value: JsValue| callback_clone(Ok(value)));
    let failed = Closure::once_into_js(move |error: JsValue| {
        let text = get_property(&error, "message").as_string();
        callback(Err(text.unwrap_or_else(|| fill("it could not be fetched", &[]))));
    });
    let _ = Function::from(get_property(promise, "then")).call2(promise, &read, &failed);
}

/// Passes a chosen file's text, or the reason why it cannot be read, to `callback`. Invalid
/// characters are left for the format's own checks to find.
pub(crate) fn read_text_file(
    file: &web_sys::File,
    callback: impl Fn(Result<String, String>) + Clone + 'static,
) {
    when_settled(&file.array_buffer(), move |buffer| {
        let bytes = buffer.map(|buffer| js_sys::Uint8Array::new(&buffer).to_vec());
        callback(bytes.map(|it| primitives::text::decode(&it).unwrap_or_else(|error| error.text)));
    });
}

/// Like [`read_text_file`], for the file that was chosen in an input.
pub(crate) fn read_chosen_file(
    event: &web_sys::Event,
    bytes_max: usize,
    callback: impl Fn(Result<String, String>) + Clone + 'static,
) {
    match take_chosen_files(event).pop() {
        Some(file) if file.size() > bytes_max as f64 => {
            let limit = draw::wording::format_bytes(bytes_max as u64);
            callback(Err(fill("it is larger than {0}", &[&limit])));
        }
        Some(file) => read_text_file(&file, callback),
        None => {}
    }
}

/// Passes the `detail` of each such event that the page's scripts dispatch on the window.
pub(crate) fn listen_on_window(
    event: &'static str,
    receive: impl Fn(JsValue) + 'static,
) -> EventListener {
    EventListener::new(&window(), event, move |event| receive(get_property(event, "detail")))
}

/// Calls `then` with the contents, by key, of the uploads that stored sessions' texts name.
pub(crate) fn with_uploads(
    texts: &str,
    then: impl Fn(&dyn Fn(&str) -> Option<bytes::Bytes>) + Clone + 'static,
) {
    if !texts.contains("\nupload\t") {
        return then(&|_| None);
    }
    fetch("loadUploads", Some(texts), move |uploads| {
        then(&|key| {
            let content = get_property(uploads.as_ref().ok()?, key);
            Some(content.dyn_into::<js_sys::Uint8Array>().ok()?.to_vec().into())
        })
    });
}

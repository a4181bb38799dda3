//! Fetches resources on demand through `boot.js`, which knows this build's file names.

use super::language::fill;
use gloo::events::EventListener;
use js_sys::{Function, Promise, Reflect};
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
    match boot_promise(function, argument) {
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
        let text = Reflect::get(&error, &"message".into()).ok().and_then(|text| text.as_string());
        callback(Err(text.unwrap_or_else(|| fill("it could not be fetched", &[]))));
    });
    let then = Reflect::get(promise, &"then".into()).ok().and_then(|t| t.dyn_into().ok());
    let then: Option<Function> = then;
    if let Some(then) = then {
        let _ = then.call2(promise, &read, &failed);
    }
}

/// Passes a chosen file's text, or the reason why it cannot be read, to `callback`. Invalid
/// characters are left for the format's own checks to find.
pub(crate) fn read_text_file(
    file: &web_sys::File,
    callback: impl Fn(Result<String, String>) + Clone + 'static,
) {
    when_settled(&file.array_buffer(), move |buffer| {
        let bytes = buffer.map(|buffer| js_sys::Uint8Array::new(&buffer).to_vec());
        callback(bytes.map(|it| frame::text::decode(&it).unwrap_or_else(|error| error.text)));
    });
}

/// Like [`read_text_file`], for the file that was chosen in an input. The same can then be chosen again.
pub(crate) fn read_chosen_file(
    event: &web_sys::Event,
    bytes_max: usize,
    callback: impl Fn(Result<String, String>) + Clone + 'static,
) {
    let Some(input) = event.target().and_then(|it| it.dyn_into::<web_sys::HtmlInputElement>().ok())
    else {
        return;
    };
    match input.files().and_then(|files| files.get(0)) {
        Some(file) if file.size() > bytes_max as f64 => {
            let limit = draw::wording::format_bytes(bytes_max as u64);
            callback(Err(fill("it is larger than {0}", &[&limit])));
        }
        Some(file) => read_text_file(&file, callback),
        None => {}
    }
    input.set_value("");
}

/// Passes the `detail` of each such event that the page's scripts dispatch on the window.
pub(crate) fn listen_on_window(
    event: &'static str,
    receive: impl Fn(JsValue) + 'static,
) -> Option<EventListener> {
    let listener = move |event: &web_sys::Event| {
        receive(Reflect::get(event, &"detail".into()).unwrap_or_default());
    };
    Some(EventListener::new(&*web_sys::window()?, event, listener))
}

fn boot_promise(function: &str, argument: &JsValue) -> Option<Promise> {
    let boot = Reflect::get(&js_sys::global(), &"etcdlabBoot".into()).ok()?;
    let fetch: Function = Reflect::get(&boot, &function.into()).ok()?.dyn_into().ok()?;
    fetch.call1(&JsValue::UNDEFINED, argument).ok()?.dyn_into().ok()
}

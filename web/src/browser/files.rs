//! Moves data between the user's computer and the page: downloads, drops and the clipboard.

use super::language::fill;
use crate::browser::dom::get_property;
use crate::browser::fetch::when_settled;
use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Timeout;
use gloo::utils::{document, window};
use js_sys::{Array, Function, Uint8Array};
use wasm_bindgen::JsCast;
use web_sys::{Blob, DataTransfer, DragEvent, Element, File, FileList, HtmlAnchorElement, Url};

/// Saves bytes as a file on the user's computer.
pub(crate) fn download(name: &str, content: &[u8]) -> Option<()> {
    let blob = Blob::new_with_u8_array_sequence(&Array::of1(&Uint8Array::from(content))).ok()?;
    // Without this type, a browser may add `.txt` to the name.
    let size = blob.size();
    let binary = "application/octet-stream";
    let blob = blob.slice_with_f64_and_f64_and_content_type(0.0, size, binary).ok()?;
    let anchor = document().create_element("a").ok()?;
    let anchor: HtmlAnchorElement = anchor.unchecked_into();
    let url = Url::create_object_url_with_blob(&blob).ok()?;
    anchor.set_href(&url);
    anchor.set_download(name);
    anchor.click();
    // Revoke the URL later, since the browser is still reading it.
    Timeout::new(10_000, move || drop(Url::revoke_object_url(&url))).forget();
    Some(())
}

/// The data of a drag, if it has this type.
pub(crate) fn drag_data(event: &web_sys::Event, kind: &str) -> Option<DataTransfer> {
    let data = event.dyn_ref::<DragEvent>()?.data_transfer()?;
    data.types().includes(&kind.into(), 0).then_some(data)
}

/// Refuses a dropped file or link that nothing on the page takes. The browser would open it in place
/// of the session.
pub(crate) fn refuse_stray_drops(window: &web_sys::Window) {
    let refuse = |event: &web_sys::Event| {
        let (data, takers) = match drag_data(event, "Files") {
            Some(data) => (Some(data), "input[type=file]"),
            None => (drag_data(event, "text/uri-list"), "input, textarea"),
        };
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let is_taken = event.default_prevented()
            || target.is_some_and(|target| target.matches(takers).unwrap_or(false));
        if let Some(data) = data.filter(|_| !is_taken) {
            data.set_drop_effect("none");
            event.prevent_default();
        }
    };
    for name in ["dragover", "drop"] {
        let options = EventListenerOptions::enable_prevent_default();
        EventListener::new_with_options(window, name, options, refuse).forget();
    }
}

/// Calls `then` with whether the text was copied. An insecure context has no clipboard, and the
/// browser may refuse the write, as in a frame.
pub(crate) fn write_clipboard(text: &str, then: impl Fn(bool) + Clone + 'static) {
    let clipboard = get_property(&window().navigator(), "clipboard");
    let write = get_property(&clipboard, "writeText").dyn_into::<Function>();
    match write.and_then(|it| it.call1(&clipboard, &text.into())) {
        Ok(promise) => when_settled(&promise.into(), move |result| then(result.is_ok())),
        Err(_) => then(false),
    }
}

/// Copies the text for a click on a button. Without a clipboard, it selects the element that shows
/// the text. `then` gets a sentence about the result, which is also the button's tooltip.
pub(crate) fn copy_or_select(
    text: &str,
    shown: Option<Element>,
    click: &web_sys::Event,
    then: impl Fn(String) + Clone + 'static,
) {
    let button = click.target().and_then(|it| it.dyn_into::<Element>().ok());
    write_clipboard(text, move |is_written| {
        let selection = window().get_selection().ok().flatten();
        let message = match selection.zip(shown.as_ref()).filter(|_| !is_written) {
            Some((selection, shown)) => {
                // It fails only for a node that is not in the document.
                let _ = selection.select_all_children(shown);
                fill("The text is selected. Press Ctrl-C to copy it.", &[])
            }
            None => fill("Copied", &[]),
        };
        button.as_ref().map(|it| it.set_attribute("title", &message));
        then(message);
    });
}

pub(crate) fn collect_files(files: Option<FileList>) -> Vec<File> {
    files.iter().flat_map(|files| (0..files.length()).filter_map(|at| files.get(at))).collect()
}

/// The files that were chosen in an input. The same can then be chosen again.
pub(crate) fn take_chosen_files(event: &web_sys::Event) -> Vec<File> {
    let Some(input) = event.target() else { return Vec::new() };
    let input: web_sys::HtmlInputElement = input.unchecked_into();
    let files = collect_files(input.files());
    input.set_value("");
    files
}

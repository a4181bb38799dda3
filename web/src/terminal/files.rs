//! Moves files between the user's computer and the session. This is the part that the first download
//! needs; `view::upload` reads the files.

use super::TerminalEvent;
use crate::browser::promise::Deferred;
use crate::page::idle::record_activity;
use crate::session::controller::Controller;
use bytes::Bytes;
use frame::ToLab;
use frame::session::SessionInput;
use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Timeout;
use js_sys::{Array, Uint8Array};
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Blob, DataTransfer, DragEvent, Element, HtmlAnchorElement, Url};

/// An upload as the terminal shows it. It is a comment, so that a copied transcript still runs.
pub(crate) fn format_upload_line(name: &str) -> String {
    format!("# upload {}", name.replace(char::is_control, "?"))
}

/// Sends a file to the working directory of a terminal, even during a set-up.
pub(crate) fn upload_now(
    controller: &Rc<Controller>,
    host: String,
    name: String,
    content: Bytes,
) -> Deferred {
    record_activity(controller);
    let (call, deferred) = controller.register_call();
    controller.dispatch(TerminalEvent::Uploading { call, host: host.clone(), name: name.clone() });
    controller.send(&ToLab::Input {
        call,
        input: SessionInput::Upload { host, name, content: Some(content) },
    });
    deferred
}

/// Saves bytes as a file on the user's computer.
pub(crate) fn download(name: &str, content: &[u8]) -> Option<()> {
    let blob = Blob::new_with_u8_array_sequence(&Array::of1(&Uint8Array::from(content))).ok()?;
    // Without this type, a browser may add `.txt` to the name.
    let size = blob.size();
    let binary = "application/octet-stream";
    let blob = blob.slice_with_f64_and_f64_and_content_type(0.0, size, binary).ok()?;
    let anchor = web_sys::window()?.document()?.create_element("a").ok()?;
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

//! The page's hooks for a teacher's own lessons, which `web/course*.js` load and check.

use crate::app::controller::Controller;
use crate::browser::fetch::call_boot;
use crate::browser::language::{fill, say};
use wasm_bindgen::JsValue;
use yew::prelude::*;

/// Whether `lab download` may save a file. A course's set-up script can run it unasked.
pub(crate) fn allows_download(controller: &Controller, name: &str) -> bool {
    if controller.state().session.params.course.is_empty() {
        return true;
    }
    let question = fill("Save {0} from this course on your computer?", &[&name]);
    web_sys::window().is_some_and(|window| window.confirm_with_message(&question).unwrap_or(false))
}

/// Whether a file is a zip archive with lessons or puzzles. Its directory, at the end, is not compressed.
pub(crate) fn is_lesson_archive(bytes: &[u8]) -> bool {
    let name = b".toml";
    let mut tail = bytes.windows(name.len()).rev().take(1 << 20);
    bytes.starts_with(b"PK") && tail.any(|window| window.eq_ignore_ascii_case(name))
}

/// Opens the dialog that checks lessons, with an array of files or with `undefined`.
pub(crate) fn open_preview(files: &JsValue) {
    call_boot("previewLessons", files, drop);
}

/// The card on the Teach page.
pub(crate) fn render_card() -> Html {
    html! {
        <li>
            <h3>{ say("Your own lessons") }</h3>
            <p>
                { say("Drop a lesson folder or zip file on this page to check it, try it and share it.") }
            </p>
            <button data-testid="course-button" onclick={|_| open_preview(&JsValue::UNDEFINED)}>
                { say("Preview") }
            </button>
        </li>
    }
}

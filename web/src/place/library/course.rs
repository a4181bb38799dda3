//! The page's hooks for a teacher's own lessons, which `web/course*.js` load and check.

use crate::browser::fetch::call_boot;
use crate::browser::language::say;
use crate::widgets::button::button;
use wasm_bindgen::JsValue;
use yew::prelude::*;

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
            { button("course-button", say("Preview"))
                .on_click(|_| open_preview(&JsValue::UNDEFINED)) }
        </li>
    }
}

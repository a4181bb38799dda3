//! Saves the learner's progress to a file, and loads it from one.

use crate::components::ControllerHandle;
use crate::components::goals::click_callback;
use crate::files::download;
use crate::language::say;
use crate::lesson::{LearningState, StorageRetention};
use std::rc::Rc;
use wasm_bindgen::JsValue;
use wasm_bindgen::closure::Closure;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// Explains how long this browser keeps the progress, and offers export and import.
pub(super) fn render_progress_file(lab: &ControllerHandle, learning: &LearningState) -> Html {
    let words = say(match learning.retention {
        StorageRetention::Unavailable => {
            "This browser does not store data for this page. Save your progress to a file before you leave."
        }
        StorageRetention::SevenDays => {
            "This browser deletes your progress after seven days without a visit. Save it to a file."
        }
        StorageRetention::Permanent => {
            "Your progress is stored in this browser. Use a file to move it to another one."
        }
    });
    let read = {
        let lab = lab.clone();
        Callback::from(move |event: Event| import(&lab, &event))
    };
    html! {
        <div class="keeping">
            <p class={if learning.retention == StorageRetention::Permanent { "hint" } else { "bad" }}>{ words }</p>
            <div class="verbs">
                <button
                    disabled={learning.progress.is_empty()}
                    data-testid="progress-save"
                    onclick={click_callback(lab, |lab| _ = download("etcd-lab-progress.txt", lab.progress_text().as_bytes()))}
                >
                    { say("Save progress") }
                </button>
                <label class="file">
                    { say("Load progress") }
                    <input type="file" accept=".txt,text/plain" data-testid="progress-load" onchange={read} />
                </label>
            </div>
        </div>
    }
}

fn import(lab: &ControllerHandle, event: &Event) {
    let Some(input) = event.target_dyn_into::<HtmlInputElement>() else { return };
    let Some(file) = input.files().and_then(|files| files.get(0)) else { return };
    let lab = Rc::clone(&lab.0);
    let read = Closure::once(move |text: JsValue| {
        lab.import_progress(&text.as_string().unwrap_or_default());
        // Reset the input so that the same file can be chosen again.
        input.set_value("");
    });
    let _ = file.text().then(&read);
    read.forget();
}

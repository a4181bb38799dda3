//! Saves the learner's progress to a file, and loads it from one.

use crate::activity::event::ActivityEvent;
use crate::activity::learner::StorageRetention;
use crate::activity::lesson::LearningState;
use crate::app::controller::effects::send;
use crate::app::controller::handle::ControllerHandle;
use crate::app::state::progress_file;
use crate::browser::fetch::read_text_file;
use crate::browser::files::download;
use crate::browser::language::say;
use crate::browser::storage::Stores;
use std::rc::Rc;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// Explains how long this browser keeps the progress, and offers export and import.
pub(super) fn render_progress_file(
    controller: &ControllerHandle,
    learning: &LearningState,
) -> Html {
    let is_empty =
        learning.learner.progress.is_empty() && !progress_file::has_practice(&Stores::of_browser());
    let words = say(match learning.learner.retention {
        StorageRetention::Unavailable => {
            "This browser does not store data for this page. Save your progress to a file before you leave."
        }
        StorageRetention::SevenDays => {
            "This browser deletes your progress after seven days without a visit. Save it to a file."
        }
        StorageRetention::Permanent if is_empty => "You have no progress to save yet.",
        StorageRetention::Permanent => {
            "Your progress is stored in this browser. Use a file to move it to another one."
        }
    });

    let (is_error, message) = match learning.import_result.clone() {
        Some(Err(text)) => (true, text),
        result => (false, result.and_then(Result::ok).unwrap_or_default()),
    };
    let read = {
        let controller = controller.clone();
        Callback::from(move |event: Event| import(&controller, &event))
    };
    html! {
        <div class="keeping">
            <p
                class={if learning.learner.retention == StorageRetention::Permanent { "hint" } else { "bad" }}
            >
                { words }
            </p>
            <div class="verbs">
                <button
                    disabled={is_empty}
                    data-testid="progress-save"
                    onclick={|_| save()}
                >
                    { say("Save progress") }
                </button>
                <label class="file">
                    { say("Load progress") }
                    <input
                        type="file"
                        accept=".txt,text/plain"
                        data-testid="progress-load"
                        onchange={read}
                    />
                </label>
            </div>
            <p
                class={if is_error { "bad" } else { "good" }}
                role="status"
                data-testid="progress-message"
            >
                { message }
            </p>
        </div>
    }
}

fn save() {
    let text = progress_file::export(&Stores::of_browser());
    _ = download("etcd-lab-progress.txt", text.as_bytes());
}

fn import(controller: &ControllerHandle, event: &Event) {
    let Some(input) = event.target_dyn_into::<HtmlInputElement>() else { return };
    let Some(file) = input.files().and_then(|files| files.get(0)) else { return };
    let controller = Rc::clone(controller);
    read_text_file(&file, move |text| {
        send(&controller, ActivityEvent::Import(text.unwrap_or_default()));
        // Reset the input so that the same file can be chosen again.
        input.set_value("");
    });
}

//! Saves the learner's progress to a file, and loads it from one.

use crate::activity::handle::ActivityHandle;
use crate::activity::learner::Learner;
use crate::activity::learner::LearnerEvent;
use crate::activity::learner::StorageRetention;
use crate::activity::learner::progress_file;
use crate::activity::workbench::library::Library;
use crate::browser::fetch::read_text_file;
use crate::browser::files::download;
use crate::browser::language::say;
use crate::browser::storage::Stores;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// Explains how long this browser keeps the progress, and offers export and import.
pub(super) fn render_progress_file(
    page: &ActivityHandle,
    learner: &Learner,
    library: &Library,
) -> Html {
    let is_empty =
        learner.progress.is_empty() && !progress_file::has_practice(&Stores::of_browser());
    let words = say(match learner.retention {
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

    let (is_error, message) = match library.import_result.clone() {
        Some(Err(text)) => (true, text),
        result => (false, result.and_then(Result::ok).unwrap_or_default()),
    };
    let read = {
        let page = page.clone();
        Callback::from(move |event: Event| import(&page, &event))
    };
    html! {
        <div class="keeping">
            <p
                class={if learner.retention == StorageRetention::Permanent { "hint" } else { "bad" }}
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

fn import(page: &ActivityHandle, event: &Event) {
    let Some(input) = event.target_dyn_into::<HtmlInputElement>() else { return };
    let Some(file) = input.files().and_then(|files| files.get(0)) else { return };
    let page = page.clone();
    read_text_file(&file, move |text| {
        page.send(LearnerEvent::Import(text.unwrap_or_default()));
        // Reset the input so that the same file can be chosen again.
        input.set_value("");
    });
}

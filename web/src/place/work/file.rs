//! Saves the visitor's work to a file, and loads it from one.

use crate::activity::handle::ActivityHandle;
use crate::activity::learner::progress_file::{self, FILE_BYTES_MAX, Uploads};
use crate::activity::learner::work::{self, Item, Kind};
use crate::activity::learner::{Learner, LearnerEvent, StorageRetention};
use crate::activity::workbench::library::Library;
use crate::activity::workbench::page::PageEvent;
use crate::browser::fetch::{read_chosen_file, with_uploads};
use crate::browser::files::download;
use crate::browser::language::{fill, say};
use crate::browser::storage::Stores;
use crate::session::stored;
use crate::widgets::button::button;
use web_sys::HtmlInputElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) page: ActivityHandle,
    pub(crate) learner: std::rc::Rc<Learner>,
    pub(crate) library: std::rc::Rc<Library>,
    /// For the box that includes uploads, if another component reads it too.
    #[prop_or_default]
    pub(crate) includes_uploads: NodeRef,
}

/// Explains how long this browser keeps the work, and offers the file.
#[component]
pub(crate) fn ProgressFile(props: &Props) -> Html {
    let Props { page, learner, library, includes_uploads } = props;
    let contents = use_memo((learner.revision, learner.progress.is_empty()), |_| {
        let stores = Stores::of_browser();
        let items = work::list(&stores);
        let mut texts = items.iter().flat_map(|it| &it.keys).filter_map(|key| stores.read(key));
        (items.is_empty(), texts.any(|it| it.contains("\nupload\t")))
    });
    let (is_empty, has_uploads) = *contents;
    let words = say(match learner.retention {
        StorageRetention::Unavailable => {
            "This browser does not store data for this page. Save your progress to a file before you leave."
        }
        StorageRetention::SevenDays => {
            "This browser deletes your progress after seven days without a visit. Save it to a file."
        }
        StorageRetention::Permanent if is_empty => "You have no progress to save yet.",
        StorageRetention::Permanent => {
            "Your work is stored in this browser. Use a file to move all of it to another one."
        }
    });

    let (is_error, message) = match library.import_result.clone() {
        Some(Err(text)) => (true, text),
        result => (false, result.and_then(Result::ok).unwrap_or_default()),
    };
    let checkbox = includes_uploads.clone();
    let save_all = move |_| save(work::list(&Stores::of_browser()), false, &checkbox);
    let page = page.clone();
    let load = move |event: Event| {
        let page = page.clone();
        read_chosen_file(&event, FILE_BYTES_MAX, move |text| match text {
            Ok(text) => page.send(LearnerEvent::Import(text)),
            Err(text) => {
                page.send(PageEvent::Notice(fill("The file could not be read: {0}", &[&text])))
            }
        });
    };
    html! {
        <div class="keeping">
            <p class={if learner.retention == StorageRetention::Permanent { "hint" } else { "bad" }}>
                { words }
            </p>
            <div class="verbs">
                { button("progress-save", say("Save progress")).disabled(is_empty)
                    .on_click(save_all) }
                <label class="file">
                    { say("Load progress") }
                    <input type="file" accept=".txt,text/plain" data-testid="progress-load" onchange={load} />
                </label>
            </div>
            if has_uploads {
                <label class="work-uploads">
                    <input ref={includes_uploads} type="checkbox" data-testid="progress-uploads" />
                    { say("Include uploads and later edits. They may contain secrets.") }
                </label>
            }
            <p class={if is_error { "bad" } else { "good" }} role="status" data-testid="progress-message">
                { message }
            </p>
        </div>
    }
}

/// Downloads a progress file. A session that `is_alone` becomes a session file.
pub(super) fn save(items: Vec<Item>, is_alone: bool, includes_uploads: &NodeRef) {
    let stores = Stores::of_browser();
    let texts =
        String::from_iter(items.iter().flat_map(|it| &it.keys).filter_map(|key| stores.read(key)));
    let write = move |uploads: Uploads<'_>| {
        let session = match &items[..] {
            [Item { kind: Kind::Session(summary), .. }] if is_alone => {
                stored::read(&stores, &summary.key)
            }
            _ => None,
        };
        match session.and_then(|(_, text)| progress_file::session_file(&text, uploads)) {
            Some((_, text)) => download("etcd-lab-session.txt", text.as_bytes()),
            None => download(
                "etcd-lab-progress.txt",
                progress_file::export(&stores, &items, is_alone, uploads).as_bytes(),
            ),
        };
    };

    if includes_uploads.cast::<HtmlInputElement>().is_none_or(|it| !it.checked()) {
        return write(None);
    }
    with_uploads(&texts, move |lookup| write(Some(lookup)));
}

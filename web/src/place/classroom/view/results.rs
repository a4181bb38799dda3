//! The Results dialog: takes files and pasted codes, names those that it cannot use, and offers the
//! table as CSV.

use super::answers::{Lessons, use_lessons};
use super::table::Tables;
use super::{Course, render_disclaimer};
use crate::activity::handle::ActivityHandle;
use crate::activity::learner::work::CLASS_RESULTS_KEY;
use crate::activity::workbench::page::PageEvent;
use crate::browser::dom::field_value;
use crate::browser::files::{collect_files, download, drag_data, take_chosen_files};
use crate::browser::language::{fill, fill_plural, say};
use crate::browser::storage::Stores;
use crate::place::classroom::display_title;
use crate::place::library::course::{is_lesson_archive, open_preview};
use crate::place::library::view::render_head;
use crate::session::section::Section;
use crate::widgets::button::button;
use crate::widgets::on_demand::{split_point, use_on_demand};
use crate::widgets::{ByIdentity, capture, keep, render_if, use_watch};
use classroom::{
    ARCHIVE_BYTES_MAX, Assignment, Collection, DEPTH_MAX, DecodeError, ENTRIES_MAX, FILE_BYTES_MAX,
    Rejection, Table, UNPACKED_BYTES_MAX, csv,
};
use draw::wording::ellipsise;
use gloo::dialogs::confirm;
use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::document;
use js_sys::Uint8Array;
use std::rc::Rc;
use web_sys::{File, HtmlTextAreaElement};
use yew::platform::spawn_local;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) page: ActivityHandle,
    pub(super) course: Course,
    pub(super) open: bool,
    /// The Teach page is shown, so a drop anywhere opens the dialog.
    pub(super) takes_drops: bool,
    pub(super) revision: u32,
}

#[derive(Clone, Default)]
pub(super) struct Inbox {
    collection: Collection,
    chosen: Option<Assignment>,
}

pub(super) enum Action {
    Add(Collection),
    Paste(String),
    /// An index into [`Collection::assignments`].
    Choose(usize),
    Clear,
    Refresh,
}

impl Reducible for Inbox {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        // Another tab may have changed the results.
        let is_stale =
            Stores::of_browser().read(CLASS_RESULTS_KEY).unwrap_or_default() != self.to_text();
        let mut inbox = if is_stale {
            Inbox { chosen: self.chosen.clone(), ..Inbox::load() }
        } else {
            (*self).clone()
        };
        match action {
            Action::Refresh if is_stale => return inbox.into(),
            Action::Refresh => return self,
            Action::Add(added) => inbox.collection.entries.extend(added.entries),
            Action::Paste(text) => {
                let source = |number: usize| fill("Pasted text {0}", &[&number]);
                let entries = inbox.collection.entries.clone();
                let is_free = |name: &String| {
                    entries
                        .iter()
                        .all(|it| it.0.split(['#', '/']).next().map(str::trim_end) != Some(name))
                };
                inbox
                    .collection
                    .add(&(1..).map(source).find(is_free).unwrap_or_default(), text.as_bytes());
            }
            Action::Choose(at) => {
                inbox.chosen = self.collection.assignments().get(at).map(|it| it.0.clone())
            }
            Action::Clear => inbox = Inbox::default(),
        }
        Stores::of_browser().write(CLASS_RESULTS_KEY, &inbox.to_text());
        inbox.into()
    }
}

impl Inbox {
    pub(super) fn table(&self) -> Table<'_> {
        self.collection.table(self.chosen.as_ref())
    }

    /// One line for each readable result: its code and its source.
    fn to_text(&self) -> String {
        let lines = self.collection.entries.iter().filter_map(|(source, result)| {
            Some(format!("{} {source}\n", result.as_ref().ok()?.to_code()))
        });
        lines.collect()
    }

    fn load() -> Inbox {
        let text = Stores::of_browser().read(CLASS_RESULTS_KEY).unwrap_or_default();
        let mut inbox = Inbox::default();
        for (code, source) in text.lines().filter_map(|line| line.split_once(' ')) {
            inbox.collection.add(source, code.as_bytes());
        }
        inbox
    }
}

#[component]
pub(super) fn Results(props: &Props) -> Html {
    let inbox = use_reducer(Inbox::load);
    use_watch(props.revision, inbox.clone(), move |_, inbox| inbox.dispatch(Action::Refresh));
    let watched = props.open || props.takes_drops;
    use_watch(watched, (props.page.clone(), inbox.clone()), move |takes_drops, (page, inbox)| {
        keep(takes_drops.then(|| accept_drops(&page, &inbox.dispatcher())))
    });
    let items = props.open.then(|| inbox.table().assignment.map(|it| it.items.clone()));
    let lessons = use_lessons(&props.page, items.flatten().unwrap_or_default());
    let is_empty = inbox.collection.entries.is_empty();

    let render = use_on_demand(props.open || props.takes_drops, load_tables());

    html! {
        <div hidden={!props.open} data-takes-results={props.takes_drops.to_string()}>
            { render_if(props.open, || render_head(
                say("Results"),
                say("Drop your learners' result files on this page to get a table by learner and step."),
                Html::default(),
            )) }
            <div class="results" data-testid="results" data-empty={is_empty.to_string()}>
                if props.open {
                    { render_inputs(&inbox) }
                    { render.map_or_else(|| html! { <div hidden=true /> }, |it| it(props, &inbox, lessons)) }
                    { render_disclaimer() }
                }
            </div>
        </div>
    }
}

type Render = fn(&Props, &UseReducerHandle<Inbox>, Lessons) -> Html;

// Learners never see the tables, so their code is in `inside.wasm`.
split_point! {
    fn load_tables() -> Render { render_content }
}

fn accept_drops(page: &ActivityHandle, inbox: &UseReducerDispatcher<Inbox>) -> [EventListener; 2] {
    ["dragover", "drop"].map(|name| {
        let page = page.clone();
        let inbox = inbox.clone();
        let options = EventListenerOptions::enable_prevent_default();
        EventListener::new_with_options(&document(), name, options, move |event| {
            let Some(data) = drag_data(event, "Files") else { return };
            event.prevent_default();
            data.set_drop_effect("copy");
            if name == "drop" {
                page.send(PageEvent::Section(Section::Results));
                read_files(collect_files(data.files()), inbox.clone());
            }
        })
    })
}

fn read_files(files: Vec<File>, inbox: UseReducerDispatcher<Inbox>) {
    spawn_local(async move {
        let mut added = Collection::default();
        for file in files {
            let name = file.name().replace(char::is_control, "?");
            if file.size() > ARCHIVE_BYTES_MAX as f64 {
                added.entries.push((name, Err(DecodeError::TooLarge)));
                continue;
            }
            match file.array_buffer().await.map(|buffer| Uint8Array::new(&buffer).to_vec()) {
                Ok(bytes) if is_lesson_archive(&bytes) => open_preview(&js_sys::Array::of1(&file)),
                Ok(bytes) => added.add(&name, &bytes),
                Err(_) => added.entries.push((name, Err(DecodeError::Unreadable))),
            }
        }
        inbox.dispatch(Action::Add(added));
    });
}

fn render_inputs(inbox: &UseReducerHandle<Inbox>) -> Html {
    let choose =
        capture!([inbox], move |it| read_files(take_chosen_files(&it), inbox.dispatcher()));
    html! {
        <div class="results-inputs">
            <div class="results-drop">
                <span>{ say("Drop result files, zip files or mails here, or") }</span>
                <label class="file">
                    { say("Choose files") }
                    <input type="file" multiple=true data-testid="results-files" onchange={choose} />
                </label>
            </div>
            <PasteField label={say("Paste codes, or whole messages that contain them")} add={inbox.dispatcher()} />
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct PasteProps {
    label: AttrValue,
    add: UseReducerDispatcher<Inbox>,
}

#[component]
fn PasteField(props: &PasteProps) -> Html {
    let label = &props.label;
    let field = use_node_ref();
    let onclick = capture!([field, inbox = props.add], move |_| {
        let Some(field) = field.cast::<HtmlTextAreaElement>() else { return };
        if !field.value().trim().is_empty() {
            inbox.dispatch(Action::Paste(field.value()));
        }
        field.set_value("");
        let _ = field.focus();
    });
    html! {
        <div class="results-paste">
            <textarea
                ref={field}
                rows="2"
                spellcheck="false"
                aria-label={label.clone()}
                placeholder={label.clone()}
                data-testid="results-paste"
            />
            { button("results-add", say("Add codes")).on_click(onclick) }
        </div>
    }
}

fn render_content(props: &Props, inbox: &UseReducerHandle<Inbox>, lessons: Lessons) -> Html {
    let table = inbox.table();
    let rejected = |(source, rejection): &(&str, Rejection<'_>)| {
        let (code, reason) = explain_rejection(*rejection);
        html! {
            <li data-reason={code}>
                <b translate="no">{ ellipsise(source, 240) }</b>
                { " " }
                { reason }
            </li>
        }
    };
    let count = table.rejected.len() as u64;
    let clear = capture!([inbox = inbox.dispatcher()], move |_| {
        let question = say("Remove all results from this page? Your files are not changed.");
        if confirm(&question) {
            inbox.dispatch(Action::Clear);
        }
    });
    let save = capture!([inbox, lessons], move |_| {
        let text = csv::export(&inbox.table(), &|item, answer| lessons.describe(item, answer));
        _ = download("etcd-lab-results.csv", text.as_bytes());
    });
    let rows = table.rows.len() as u64;
    html! {
        <div class="results-content" hidden={inbox.collection.entries.is_empty()}>
            <div class="results-head">
                <div>
                    <h3 translate="no" data-testid="results-title">
                        { table.assignment.map(display_title) }
                    </h3>
                    <p
                        class="hint"
                        role="status"
                        data-testid="results-count"
                        data-count={rows.to_string()}
                    >
                        { fill_plural(rows, "{0} result", "{0} results") }
                        { table.assignment.map(|it| format!(" \u{b7} {}", props.course.format_rules(it))) }
                    </p>
                </div>
                { render_assignment_select(inbox, table.assignment) }
                { button("results-clear", say("Clear")).on_click(clear) }
                { button("results-csv", say("Download CSV")).class("primary").disabled(rows == 0)
                    .on_click(save) }
            </div>
            <div class="results-rejected" hidden={count == 0}>
                <h3 role="status">{ fill("Not in the table: {0}", &[&count]) }</h3>
                <ul tabindex="0" data-testid="results-rejected">
                    { for table.rejected.iter().map(rejected) }
                </ul>
            </div>
            <Tables
                {lessons}
                course={props.course.clone()}
                inbox={ByIdentity(Rc::new((**inbox).clone()))}
            />
        </div>
    }
}

/// Selects the assignment, if the results belong to more than one.
fn render_assignment_select(inbox: &UseReducerHandle<Inbox>, shown: Option<&Assignment>) -> Html {
    let assignments = inbox.collection.assignments();
    let option = |(at, (assignment, count)): (usize, &(&Assignment, usize))| {
        let text = fill(
            "{0}, seed {1} ({2})",
            &[&ellipsise(&display_title(assignment), 30), &assignment.seed, count],
        );
        let selected = Some(*assignment) == shown;
        html! {
            <option key={format!("{at}{selected}")} value={at.to_string()} {selected}>
                { text }
            </option>
        }
    };
    let inbox = inbox.dispatcher();
    let onchange = move |event: Event| {
        let at = field_value(&event).parse();
        inbox.dispatch(Action::Choose(at.unwrap_or(0)));
    };
    html! {
        <select
            aria-label={say("Assignment")}
            hidden={assignments.len() < 2}
            data-testid="results-assignment"
            {onchange}
        >
            { for assignments.iter().enumerate().map(option) }
        </select>
    }
}

/// The reason's name for programs, and its sentence.
fn explain_rejection(rejection: Rejection<'_>) -> (&'static str, String) {
    match rejection {
        Rejection::DuplicateOf(first) => {
            ("duplicate", fill("is a duplicate of {0}.", &[&ellipsise(first, 240)]))
        }
        Rejection::OtherAssignment(it) => {
            let title = display_title(&it.assignment);
            let seed = it.assignment.seed;
            (
                "other-assignment",
                fill(
                    "belongs to another assignment: {1}, seed {2}, handed in by {0}.",
                    &[&it.name, &title, &seed],
                ),
            )
        }
        Rejection::Invalid(DecodeError::NotAResult) => {
            ("not-a-result", fill("is not an etcd-lab result.", &[]))
        }
        Rejection::Invalid(DecodeError::Truncated) => {
            ("truncated", fill("is incomplete: part of its code is missing.", &[]))
        }
        Rejection::Invalid(DecodeError::Altered) => {
            ("altered", fill("was altered or damaged: it does not match its checksum.", &[]))
        }
        Rejection::Invalid(DecodeError::Garbled) => (
            "unreadable",
            fill(
                "could not be read: other text is mixed into its code, or a part is missing. Ask \
                 for the file as it was downloaded.",
                &[],
            ),
        ),
        Rejection::Invalid(DecodeError::NewerVersion) => (
            "newer",
            fill(
                "is from a newer version of etcd-lab. Reload the page to get the latest version.",
                &[],
            ),
        ),
        Rejection::Invalid(DecodeError::TooLarge) => (
            "too-large",
            fill(
                "is too large: the limit is {0} MiB for a result, and {1} MiB for a zip file or a mail.",
                &[&(FILE_BYTES_MAX >> 20), &(ARCHIVE_BYTES_MAX >> 20)],
            ),
        ),
        Rejection::Invalid(DecodeError::TooMuchUnpacked) => (
            "too-large",
            fill(
                "was skipped: at most {0} MiB are unpacked from one file. Add it separately.",
                &[&(UNPACKED_BYTES_MAX >> 20)],
            ),
        ),
        Rejection::Invalid(DecodeError::TooManyEntries) => (
            "too-many",
            fill(
                "has more than {0} files, mail parts and codes. The rest was skipped.",
                &[&ENTRIES_MAX],
            ),
        ),
        Rejection::Invalid(DecodeError::NestedTooDeeply) => (
            "too-deep",
            fill("is nested more than {0} levels deep. Add it separately.", &[&DEPTH_MAX]),
        ),
        Rejection::Invalid(DecodeError::DamagedArchive) => (
            "damaged-archive",
            fill(
                "could not be unpacked: the zip file is damaged or incomplete. Download it again.",
                &[],
            ),
        ),
        Rejection::Invalid(DecodeError::Encrypted) => {
            ("encrypted", fill("is protected by a password. Unpack it first.", &[]))
        }
        Rejection::Invalid(DecodeError::UnsupportedArchive) => (
            "unsupported-archive",
            fill("is compressed in a format that this page cannot read. Unpack it first.", &[]),
        ),
        Rejection::Invalid(DecodeError::Unreadable) => (
            "unreadable",
            fill("could not be read. If it is a directory, drop its files instead.", &[]),
        ),
    }
}

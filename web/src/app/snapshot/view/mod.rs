//! The snapshot explorer: a dialog that shows what fills a real etcd database. It leaves the running
//! cluster alone, and keeps its file while it is closed.

mod keys;
mod overview;
mod worker;

use super::input::{file_change_handler, open_explorer};
use super::restore::{SNAPSHOT_MAX_BYTES, start_from_snapshot};
use super::{Phase, Snapshot};
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::app::controller::handle::ControllerHandle;
use crate::browser::files::drag_data;
use crate::browser::language::{current_language, fill, say};
use crate::widgets::button::button;
use crate::widgets::modal::Modal;
use crate::widgets::on_demand::{split_point, use_on_demand};
use crate::widgets::text::render_code_spans;
use crate::widgets::{keep, use_watch};
use bytes::Bytes;
use draw::snapshot::{describe_failure, describe_problem, etcd_release};
use draw::wording::format_bytes;
use gloo::events::{EventListener, EventListenerOptions};
use js_sys::Uint8Array;
use std::cell::RefCell;
use std::rc::Rc;
use store_report::snapshot::messages::Response;
use store_report::snapshot::{OpenError, Summary};
use web_sys::{Element, File};
use worker::FileWorker;
use yew::platform::spawn_local;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) open: bool,
    pub(crate) file: Option<File>,
}

/// Owns the state, sends its requests and redraws the views.
#[derive(Clone)]
struct SnapshotController {
    snapshot: Rc<RefCell<Snapshot>>,
    worker: Rc<RefCell<Option<FileWorker>>>,
    redraw: UseForceUpdateHandle,
}

impl SnapshotController {
    fn update(&self, change: impl FnOnce(&mut Snapshot)) {
        change(&mut self.snapshot.borrow_mut());
        let requests = std::mem::take(&mut self.snapshot.borrow_mut().outbox);
        if let Some(worker) = &*self.worker.borrow() {
            requests.iter().for_each(|request| worker.send(request));
        }
        self.redraw.force_update();
    }

    /// A callback that changes the state.
    fn update_callback<E>(&self, change: impl Fn(&mut Snapshot, E) + 'static) -> Callback<E> {
        let inspection = self.clone();
        Callback::from(move |event| inspection.update(|snapshot| change(snapshot, event)))
    }

    fn open_file(&self, file: Option<&File>) {
        self.worker.take();
        let receiver = self.clone();
        let receive = move |response| {
            if matches!(response, Err(_) | Ok(Response::Failed(_))) {
                receiver.worker.take();
            }
            receiver.update(|snapshot| match response {
                Ok(response) => snapshot.receive(response),
                Err(why) => *snapshot = Snapshot::in_phase(Phase::Crashed(why)),
            });
        };
        let phase = match file.map(|file| FileWorker::open(file, receive)) {
            None => Phase::NoFile,
            Some(Err(why)) => Phase::Crashed(why),
            Some(Ok(worker)) => {
                self.worker.replace(Some(worker));
                Phase::Reading { percent: 0 }
            }
        };
        self.update(|snapshot| *snapshot = Snapshot::in_phase(phase));
    }
}

#[component]
pub(crate) fn SnapshotExplorer(Props { controller, open, file }: &Props) -> Html {
    let inspection = SnapshotController {
        snapshot: use_mut_ref(Snapshot::default),
        worker: use_mut_ref(|| None),
        redraw: use_force_update(),
    };
    use_watch(file.clone(), inspection.clone(), move |file, inspection| {
        inspection.open_file(file.as_ref())
    });
    use_watch(*open, inspection.clone(), move |_, inspection| {
        inspection.update(|snapshot| snapshot.set_secret_revealed(false))
    });
    let root = use_node_ref();
    use_watch(*open, (controller.clone(), root.clone()), move |_, (controller, root)| {
        let dialog = root.cast::<Element>().and_then(|root| root.closest("dialog").ok()?);
        keep(dialog.map(|dialog| accept_drops(&controller, &dialog)))
    });
    let render = use_on_demand(file.is_some(), load_snapshot_views());

    let snapshot = inspection.snapshot.borrow();
    let (state, body) = match (&snapshot.phase, file) {
        // The views share test ids with those of the running cluster, so they exist only while open.
        _ if !open => ("closed", Html::default()),
        (Phase::NoFile, _) | (_, None) => ("empty", render_file_prompt(controller, None)),
        (Phase::Reading { percent }, Some(file)) => {
            ("reading", render_progress(controller, file, *percent))
        }
        (Phase::Failed(why), Some(file)) => (
            "failed",
            render_file_prompt(
                controller,
                Some((file, describe_failure(why, &current_language()))),
            ),
        ),
        (Phase::Crashed(why), Some(file)) => (
            "failed",
            render_file_prompt(controller, Some((file, fill("The explorer failed: {0}.", &[why])))),
        ),
        (Phase::Open(summary), Some(file)) => match render {
            Some(render) => ("open", render(controller, file, summary, &inspection)),
            None => ("reading", render_progress(controller, file, 100)),
        },
    };
    html! {
        <Modal
            class={classes!("snapshot-dialog", (state == "open").then_some("has-snapshot"))}
            on_close={controller.close_dialog_callback()}
            open={*open}
            title={say("Snapshot explorer")}
        >
            <div ref={root} class="snapshot" data-testid="snapshot" data-state={state}>
                { body }
            </div>
        </Modal>
    }
}

type Render = fn(&ControllerHandle, &File, &Summary, &SnapshotController) -> Html;

// The views of an open file are in `inside.wasm`, which loads while the file is being read.
split_point! {
    fn load_snapshot_views() -> Render { render_open }
}

fn render_open(
    controller: &ControllerHandle,
    file: &File,
    summary: &Summary,
    inspection: &SnapshotController,
) -> Html {
    let snapshot = inspection.snapshot.borrow();
    let view = if snapshot.shows_keys {
        keys::render_keys(summary, &snapshot, inspection)
    } else {
        overview::render_overview(summary, inspection)
    };
    let toolbar = render_toolbar(controller, file, summary, inspection);
    html! { <>{ toolbar }{ render_problems(summary, snapshot.shows_keys) }{ view }</> }
}

fn accept_drops(controller: &ControllerHandle, dialog: &Element) -> [EventListener; 3] {
    ["dragover", "dragleave", "drop"].map(|name| {
        let controller = controller.clone();
        let target = dialog.clone();
        let options = EventListenerOptions::enable_prevent_default();
        EventListener::new_with_options(dialog, name, options, move |event| {
            let Some(data) = drag_data(event, "Files") else { return };
            event.prevent_default();
            let _ = target.toggle_attribute_with_force("data-drop", name == "dragover");
            if let Some(file) =
                data.files().and_then(|files| files.get(0)).filter(|_| name == "drop")
            {
                open_explorer(&controller, Some(file));
            }
        })
    })
}

fn render_file_button(
    controller: &ControllerHandle,
    text: AttrValue,
    class: Option<&'static str>,
) -> Html {
    html! {
        <label class={classes!("snapshot-choose", class)}>
            { text }
            <input
                type="file"
                data-testid="snapshot-choose"
                onchange={file_change_handler(controller)}
            />
        </label>
    }
}

/// Asks for a file, after the error of the last one if there is any.
fn render_file_prompt(controller: &ControllerHandle, error: Option<(&File, String)>) -> Html {
    let error = error.map(|(file, text)| {
        html! {
            <p class="snapshot-error" role="alert" data-testid="snapshot-error">
                <b translate="no">{ file.name() }</b>
                { text }
            </p>
        }
    });
    html! {
        <div key="invitation" class="snapshot-start">
            <div>{ error }</div>
            <h3>{ say("See what fills your etcd database") }</h3>
            <p>
                {
                    render_code_spans(&say(
                        "Drop a snapshot or a member's `member/snap/db` here, from etcd 3.3 to \
                         3.7.",
                    ))
                }
            </p>
            <p class="hint">
                { say("It can be in a gzip, zip or tar archive that unpacks to at most 1 GiB.") }
            </p>
            { render_file_button(controller, say("Choose a file"), Some("primary")) }
            <p class="hint">
                { say("The file stays in this browser, and is saved there only if you start it as a cluster.") }
            </p>
            <p class="hint">
                { render_code_spans(&say("To take a snapshot, run `etcdctl snapshot save backup.db`.")) }
            </p>
        </div>
    }
}

fn render_progress(controller: &ControllerHandle, file: &File, percent: u8) -> Html {
    let controller = controller.clone();
    html! {
        <div key="progress" class="snapshot-start">
            <h3>{ fill("Reading {0}\u{2026}", &[&file.name()]) }</h3>
            <progress
                max="100"
                value={percent.to_string()}
                aria-label={say("Reading the file")}
                data-testid="snapshot-progress"
            />
            <p class="hint">
                { fill("{0}% of {1}", &[&percent, &format_bytes(file.size() as u64)]) }
            </p>
            { button("snapshot-cancel", say("Cancel"))
                .on_click(move |_| open_explorer(&controller, None)) }
        </div>
    }
}

fn render_toolbar(
    controller: &ControllerHandle,
    file: &File,
    summary: &Summary,
    inspection: &SnapshotController,
) -> Html {
    let shows_keys = inspection.snapshot.borrow().shows_keys;
    let is_small = summary.file_bytes <= SNAPSHOT_MAX_BYTES as u64;
    // A cluster is restored from the chosen file itself, so that must not be an archive.
    let is_archive = summary.file_bytes != file.size() as u64;
    let on_start = {
        let has_auth = summary.auth.enabled;
        let release = etcd_release(summary).unwrap_or_default().to_string();
        let controller = controller.clone();
        let file = file.clone();
        let inspection = inspection.clone();
        move |_| {
            spawn_local(start_cluster(
                controller.clone(),
                file.clone(),
                release.clone(),
                has_auth,
                inspection.clone(),
            ))
        }
    };
    let lab_to_close = controller.clone();
    html! {
        <div class="snapshot-toolbar">
            <div class="snapshot-tabs">
                { button("snapshot-tab-overview", say("Overview")).pressed(!shows_keys)
                    .on_click(inspection.update_callback(|it, _| it.shows_keys = false)) }
                { button("snapshot-tab-keys", say("Keys")).pressed(shows_keys)
                    .on_click(inspection.update_callback(|it, _| it.show_keys(it.with_history))) }
            </div>
            <span
                class="snapshot-name"
                translate="no"
                title={file.name()}
                data-testid="snapshot-name"
            >
                { file.name() }
            </span>
            <div class="verbs">
                { button("snapshot-start", say("Start as a cluster"))
                    .title(say("Restore this file into a new simulated cluster"))
                    .hidden(!is_small || is_archive || summary.status.is_none())
                    .on_click(on_start) }
                { render_file_button(controller, say("Open another"), None) }
                { button("snapshot-close", say("Close file"))
                    .on_click(move |_| open_explorer(&lab_to_close, None)) }
            </div>
        </div>
    }
}

/// Reads the whole file and replaces the session with a cluster that is restored from it.
async fn start_cluster(
    controller: ControllerHandle,
    file: File,
    release: String,
    has_auth: bool,
    inspection: SnapshotController,
) {
    let Ok(buffer) = file.array_buffer().await else {
        let failure = OpenError::Read(fill("it has changed since it was chosen", &[]));
        return inspection.update(|it| *it = Snapshot::in_phase(Phase::Failed(failure)));
    };
    let content = Bytes::from(Uint8Array::new(&buffer).to_vec());
    controller.dispatch(PageEvent::Open(Dialog::None));
    start_from_snapshot(&controller, file.name(), content, &release, has_auth);
}

/// Beside the keys, only the first problem is shown.
fn render_problems(summary: &Summary, is_brief: bool) -> Html {
    let shown = summary.problems.iter().take(if is_brief { 1 } else { usize::MAX });
    html! {
        <div
            class="snapshot-problems"
            role="alert"
            hidden={summary.problems.is_empty()}
            data-testid="snapshot-problems"
        >
            { for shown.map(|it| html! { <p>{ describe_problem(*it, &current_language()) }</p> }) }
        </div>
    }
}

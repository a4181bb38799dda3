//! The Share dialog: links, the session file, the script and the notes.

use super::open::explain_problem;
use super::{Source, link_to_moment, open_session, session_until_now, whole_session};
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::app::controller::Controller;
use crate::app::controller::handle::ControllerHandle;
use crate::browser::fetch::read_text_file;
use crate::browser::files::{download, take_chosen_files};
use crate::browser::language::{fill, say};
use crate::widgets::button::button;
use crate::widgets::callback;
use crate::widgets::link_field::LinkField;
use crate::widgets::modal::Modal;
use crate::widgets::text::group_digits;
use session_format::file::UploadPolicy;
use session_format::link::SAFE_LENGTH;
use session_format::{DecodeProblem, Limit, file, notes, script};
use session_input::SessionInput;
use std::rc::Rc;
use web_sys::HtmlInputElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) open: bool,
}

#[component]
pub(crate) fn Share(props: &Props) -> Html {
    let Props { controller, open } = props;
    html! {
        <Modal
            class="share-dialog"
            on_close={controller.close_dialog_callback()}
            open={*open}
            title={say("Share")}
        >
            <div class="share" data-testid="share">
                if *open { <Sections controller={controller.clone()} open=true /> }
            </div>
        </Modal>
    }
}

/// The session as it was when the dialog opened. Time may run on behind it.
struct ShareSnapshot {
    link: String,
    time_us: primitives::Micros,
    /// The names of the uploaded files in the link, and whether any branch has one.
    linked_uploads: String,
    has_uploads: bool,
}

impl ShareSnapshot {
    fn capture(controller: &Controller) -> ShareSnapshot {
        let past = session_until_now(controller).log_until_moment();
        let name = |session_input: &SessionInput| match session_input {
            SessionInput::Upload { name, .. } => Some(name.clone()),
            _ => None,
        };
        let names: Vec<String> = past.inputs.iter().filter_map(|it| name(&it.what)).collect();
        let branches = Rc::clone(&controller.state().session.branches);
        let mut inputs = branches.all.iter().flat_map(|branch| &branch.log.inputs);
        ShareSnapshot {
            link: link_to_moment(controller),
            time_us: past.end_us,
            linked_uploads: draw::wording::ellipsise(&names.join(", "), 80),
            has_uploads: inputs.any(|input| name(&input.what).is_some()),
        }
    }
}

#[component]
fn Sections(props: &Props) -> Html {
    let controller = &props.controller;
    let snapshot = use_memo((), |()| ShareSnapshot::capture(controller));

    let includes_uploads = use_node_ref();
    let length = snapshot.link.len();
    let time = draw::wording::format_time(snapshot.time_us).replace(' ', "\u{a0}");
    let is_long = length > SAFE_LENGTH;
    let download_file = {
        let checkbox = includes_uploads.clone();
        controller.on_click(move |controller| {
            let includes = checkbox.cast::<HtmlInputElement>().is_some_and(|it| it.checked());
            let uploads = if includes { UploadPolicy::Include } else { UploadPolicy::Omit };
            download(
                "etcd-lab-session.txt",
                file::encode(&whole_session(controller), uploads).text.as_bytes(),
            );
        })
    };
    let open_file = callback!([controller], move |event: Event| open_file(&controller, &event));
    let warnings = [
        is_long.then(|| {
            let text = "Chat and mail programs may cut a link of more than {0} characters. Send \
                the session file instead.";
            fill(primitives::texts(text), &[&group_digits(SAFE_LENGTH as u64)])
        }),
        (snapshot.time_us > session_format::TIME_MAX_US)
            .then(|| explain_problem(DecodeProblem::TooLarge(Limit::Time), false)),
        (!snapshot.linked_uploads.is_empty()).then(|| {
            fill(
                "The link leaves out your uploads ({0}), and later edits of existing files.",
                &[&snapshot.linked_uploads],
            )
        }),
    ];
    html! {
        <>
            <section>
                <div class="title-row">
                    <h3>{ say("Link to this moment") }</h3>
                    <span
                        class={classes!("chip", is_long.then_some("warn"))}
                        data-testid="share-length"
                    >
                        { fill("{0} characters", &[&group_digits(length as u64)]) }
                    </span>
                </div>
                <p class="hint">
                    { fill(
                        "Replays your commands and opens paused at {0}. The link contains \
                         what you typed, except at hidden prompts.",
                        &[&time],
                    ) }
                </p>
                <LinkField
                    label={say("Link to this moment")}
                    link={snapshot.link.clone()}
                    testid="share-link"
                    is_primary={!is_long}
                />
                <div data-testid="share-warnings">
                    {
                        for warnings.into_iter().flatten().map(|text| {
                            html! { <p key={text.clone()} class="share-warning">{ text }</p> }
                        })
                    }
                </div>
            </section>
            <section>
                <h3>{ say("Link to the start") }</h3>
                <p class="hint">
                    { say("Starts the same cluster, scene or lesson step without your commands.") }
                </p>
                <LinkField
                    label={say("Link to the start")}
                    link={crate::app::controller::address::page_url(controller)}
                    has_warning=false
                    testid="share-plain"
                    is_primary=false
                />
            </section>
            <section class="demonstration-offer">
                { crate::place::demonstration::render_offer(&controller.activity()) }
            </section>
            { crate::app::share::embed::render_sections(controller, &snapshot.link) }
            <section>
                <h3>{ say("Files") }</h3>
                <p class="hint">
                    { say(
                        "A session file holds all branches. A script runs this branch in etcd-lab sh. \
                         Notes list your successful commands for a real machine.",
                    ) }
                </p>
                <label class="share-uploads" hidden={!snapshot.has_uploads}>
                    <input ref={includes_uploads} type="checkbox" data-testid="share-uploads" />
                    { say("Include uploads and later edits in the session file. They may contain secrets.") }
                </label>
                <div class="verbs">
                    { button("session-save", say("Download session file"))
                        .class(classes!(is_long.then_some("primary"))).on_click(download_file) }
                    <label class="file">
                        { say("Open session file") }
                        <input type="file" data-testid="session-load" onchange={open_file} />
                    </label>
                    { button("script-save", say("Export as script"))
                        .on_click(controller.on_click(export_script)) }
                    { button("notes-save", say("Export notes"))
                        .on_click(controller.on_click(export_notes)) }
                </div>
            </section>
        </>
    }
}

fn export_script(controller: &Rc<Controller>) {
    let log = session_until_now(controller).log_until_moment();
    let index = controller.state().page.library.known_index().unwrap_or_default();
    download(script::FILE_NAME, script::export(&log, &index.scenes).as_bytes());
}

fn export_notes(controller: &Rc<Controller>) {
    let log = session_until_now(controller).log_until_moment();
    download(notes::FILE_NAME, notes::export(&log).as_bytes());
}

fn open_file(controller: &Rc<Controller>, event: &Event) {
    let Some(chosen) = take_chosen_files(event).pop() else { return };
    controller.dispatch(PageEvent::Open(Dialog::None));
    if chosen.size() > file::BYTES_MAX as f64 {
        return controller
            .show_notice(explain_problem(DecodeProblem::TooLarge(Limit::Bytes), true));
    }
    let controller = Rc::clone(controller);
    read_text_file(&chosen, move |text| match text {
        Ok(text) => drop(open_session(&controller, Source::File(text), false)),
        Err(text) => controller.show_notice(fill("The file could not be read: {0}", &[&text])),
    });
}

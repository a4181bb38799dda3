//! Keeps and shares sessions: links to a moment, session files, and the copy that a reload restores.
//!
//! Crate `session-format` has the formats. This module converts the page's state to them, [`save`]
//! writes to the browser's storage, and [`open`] reads. [`open`] and the compressor are in the second
//! wasm module, behind `LazyFunctions`. Writing is not, because a command can end before that has
//! loaded.

mod embed;
pub(crate) mod open;
pub(crate) mod report;
pub(crate) mod resume;
pub(crate) mod save;
pub(crate) mod view;

use super::controller::Controller;
use super::controller::address::update_url;
use super::controller::second_module::with_second_module;
use crate::activity::learner::LearnerEvent;
use crate::activity::state::State;
use crate::activity::workbench::page::PageEvent;
use crate::browser::fetch::listen_on_window;
use crate::browser::language::fill;
use crate::browser::promise::Deferred;
use frame::{FromLab, session};
use gloo::utils::window;
use save::{save_session, save_session_soon};
use session_format::{Branch, Session, link};
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// The origin of a session that is about to be opened.
pub(crate) enum Source {
    /// The link in the address bar.
    Url(String),
    /// The text of a file that the user chose.
    File(String),
    /// The text of `act({kind: "load"})`. It is opened completely or not at all.
    Api(String),
    Stored(save::StoredSession),
}

#[derive(Default)]
pub(crate) struct ShareState {
    pub(crate) saver: save::Saver,
    /// The number of the last session whose divergence was reported.
    reported_divergence: Cell<u64>,
    /// The notices about the last link or file, which opening another one removes.
    notices: RefCell<Vec<String>>,
}

/// The part of a conductor's message that concerns the stored session.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum LogChange {
    None,
    /// The user has given it, or else the lab.
    Input {
        is_work: bool,
    },
    /// A command has ended, or a seek has arrived.
    Results,
}

impl LogChange {
    pub(crate) fn from_message(message: &FromLab) -> LogChange {
        use session::Event::{Arrived, Finished, Recorded};
        match message {
            FromLab::Session(Recorded { input, .. }) => {
                use session_input::SessionInput::{Edited, Editor, Manual};
                let is_move = matches!(input.what, Manual(_) | Edited { .. } | Editor { .. });
                LogChange::Input { is_work: is_move || save::is_user_input(&input.what) }
            }
            FromLab::Session(Finished { .. } | Arrived(_)) | FromLab::Done { .. } => {
                LogChange::Results
            }
            _ => LogChange::None,
        }
    }
}

/// The URL's query string, plus any parameters that were appended after a link's fragment.
pub(crate) fn url_query() -> String {
    let hash = linked_fragment().unwrap_or_default();
    let appended = hash.find('&').map_or("", |at| &hash[at..]);
    crate::browser::site::query_with_class() + appended
}

const CONTENT_PARAMS: [&str; 10] = [
    "scene",
    "lesson",
    "step",
    "drill",
    "incident",
    "troubleshoot",
    "exam",
    "task",
    "puzzle",
    "logs",
];

/// The parameters that name a scene, lesson, drill or scenario, without the sender's own settings.
fn content_params(query: &str) -> String {
    // A scenario's seed selects its variant, and is not the session's seed.
    let is_scenario = ["incident=", "troubleshoot", "exam="].iter().any(|it| query.starts_with(it));
    let is_kept = |pair: &&str| {
        let name = pair.split_once('=').map_or(*pair, |(name, _)| name);
        CONTENT_PARAMS.contains(&name) || (is_scenario && name == "seed")
    };
    query.split('&').filter(is_kept).collect::<Vec<_>>().join("&")
}

pub(crate) fn linked_fragment() -> Option<String> {
    window().location().hash().ok().filter(|hash| link::is_session_fragment(hash))
}

/// Saves the session before the page goes away, and follows links that differ only in the fragment.
pub(crate) fn install(controller: &Rc<Controller>) {
    for name in ["pagehide", "visibilitychange"] {
        let controller = Rc::clone(controller);
        gloo::events::EventListener::new(&window(), name, move |_| {
            // Hiding or closing a tab does not make its session the last one.
            controller.change_state(|it| Rc::make_mut(&mut it.session.claim).is_marked = true);
            // Until now or from now on, the page is in sight.
            if name == "visibilitychange" {
                controller.change_state(State::mark_seen);
            }
            save_session(&controller);
        })
        .forget();
    }
    let store_listener = Rc::clone(controller);
    let on_store_event = move |detail: wasm_bindgen::JsValue| {
        if detail == "failed" {
            store_listener.dispatch(PageEvent::StorageFull);
        } else {
            super::controller::effects::send(&store_listener, LearnerEvent::CatchUp);
        }
    };
    listen_on_window("etcdlab-store", on_store_event).forget();

    let controller = Rc::clone(controller);
    gloo::events::EventListener::new(&window(), "hashchange", move |_| {
        if let Some(fragment) = linked_fragment() {
            open_session(&controller, Source::Url(fragment), false);
        }
    })
    .forget();
}

/// The settings that a link carries. It neither starts playing nor changes the reader's layout.
const LINKED_SETTINGS: [&str; 2] = ["tab", "view"];

impl State {
    /// Notes a recorded input, which is work unless an activity has entered it.
    fn count_work(&mut self) {
        let is_scripted = self.is_scripted();
        let claim = Rc::make_mut(&mut self.session.claim);
        claim.has_new_work |= claim.scripted_inputs == 0 && !is_scripted;
        claim.scripted_inputs = claim.scripted_inputs.saturating_sub(1);
    }

    /// The open tab and view, where a new session may have others.
    fn linked_view(&self) -> Vec<(String, String)> {
        let has_tab = self.page.tab.is_some()
            || self.screen().has_guide_pane && !self.activity.is_playground();
        let has_views = !self.available_views().is_empty();
        let mut settings = self.view_settings();
        settings.retain(|(name, _)| (name == "tab" && has_tab) || (name == "view" && has_views));
        settings
    }
}

/// The session that the page should start with, if it is not a new one.
pub(crate) fn session_to_open() -> Option<Source> {
    let stored = save::load_tab_session().map(Source::Stored);
    stored.or_else(|| linked_fragment().map(Source::Url))
}

/// Replaces the page's session, which has no cluster yet if this one `is_first`. The promise resolves
/// when the replay has arrived.
pub(crate) fn open_session(
    controller: &Rc<Controller>,
    source: Source,
    is_first: bool,
) -> Deferred {
    if controller.refuse_if_attached() {
        return Deferred::rejected(crate::session::conductor::NOT_WHEN_ATTACHED);
    }
    controller.change_state(|it| it.session.is_opening |= is_first);
    let deferred = Deferred::new();
    let result = deferred.clone();
    with_second_module(controller, move |controller, code| {
        result.resolve(&(code.open)(controller, source, is_first).promise)
    });
    deferred
}

/// The query string of the plain link, without its `?`.
fn query_string(controller: &Controller) -> String {
    controller.session_url().split_once('?').map_or("", |(_, query)| query).into()
}

/// The current branch up to the moment shown.
pub(crate) fn session_until_now(controller: &Controller) -> Session {
    Session::from_log(
        content_params(&query_string(controller)),
        controller.state().session.log_until_now(),
    )
}

/// All branches, opening at the moment shown.
pub(crate) fn whole_session(controller: &Controller) -> Session {
    let state = controller.state();
    let branch = |index: usize| Branch {
        log: state.session.branch_log(index),
        origin: state.session.branches.all[index].origin,
    };
    let target = state.session.current_target();
    Session {
        url_query: content_params(&query_string(controller)),
        branches: (0..state.session.branches.all.len()).map(branch).collect(),
        current: target.branch,
        moment: target.moment,
        view: Vec::new(),
    }
}

/// The URL that replays the session up to the moment shown.
pub(crate) fn link_to_moment(controller: &Controller) -> String {
    let compress = controller.lazy_functions.get().map(|code| code.encode_link);
    let encode = compress.unwrap_or(link::encode_uncompressed);
    let session =
        Session { view: controller.state().linked_view(), ..session_until_now(controller) };
    let url = format!("{}#{}", controller.session_url(), encode(&session));
    crate::session::links::with_lessons(&controller.state().session.params, url)
}

/// Opens the Share dialog.
pub(crate) fn open_share(controller: &Rc<Controller>) {
    controller.dispatch(PageEvent::Open(crate::activity::workbench::page::Dialog::Share));
}

/// Called after the reducer has handled a message.
pub(crate) fn handle_log_change(controller: &Rc<Controller>, change: LogChange) {
    if change == LogChange::None {
        return;
    }

    if change == (LogChange::Input { is_work: true }) {
        controller.change_state(State::count_work);
    }
    if matches!(change, LogChange::Input { .. }) && linked_fragment().is_some() {
        // The address no longer describes this session.
        update_url(controller);
    }
    save_session_soon(controller);
    report_divergence(controller);
}

fn report_divergence(controller: &Rc<Controller>) {
    let Some(index) = controller.state().session.branches.diverged_at else { return };
    let session = controller.connection.session_number();
    if controller.sharing.reported_divergence.replace(session) == session {
        return;
    }
    let Some(input) = controller.state().session.branches.log().inputs.get(index as usize).cloned()
    else {
        return;
    };
    let command = input.what.command().unwrap_or_default();
    let command =
        draw::wording::ellipsise(command.trim_start_matches(lesson_data::Scene::PREAMBLE), 60);
    show_load_notice(
        controller,
        fill(
            "The command \u{2018}{0}\u{2019} at {1} now answers differently than when it was \
             recorded. The session comes from another version of the lab, or lacks an uploaded \
             file.",
            &[&command, &draw::wording::format_time(input.time_us)],
        ),
    );
}

fn show_load_notice(controller: &Rc<Controller>, text: String) {
    controller.sharing.notices.borrow_mut().push(text.clone());
    controller.show_notice(text);
}

fn dismiss_load_notices(controller: &Rc<Controller>) {
    for text in controller.sharing.notices.take() {
        let index = controller.state().page.notices.iter().position(|notice| *notice == text);
        index.into_iter().for_each(|index| controller.dispatch(PageEvent::Dismiss(index)));
    }
}

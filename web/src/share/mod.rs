//! Keeps and shares sessions: links to a moment, session files, and the copy that a reload restores.
//!
//! Crate `session-format` has the formats. This module converts the page's state to them, [`save`]
//! writes to the browser's storage, and [`open`] reads. [`open`] and the compressor are in the second
//! wasm module, behind [`Deferrable`]. Writing is not, because a command can end before that has loaded.

pub(crate) mod open;
pub(crate) mod save;

use crate::branches::Target;
use crate::components::later;
use crate::heard::Heard;
use crate::lab::Lab;
use crate::language::fill;
use crate::promise::Deferred;
use crate::state::{Event, State};
use frame::{FromLab, session};
use session_format::{Branch, Session, link};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use web_sys::Worker;
use yew::platform::spawn_local;

/// The origin of a session that is about to be opened.
pub(crate) enum Source {
    /// The link in the address bar.
    Address(String),
    /// The text of a file that the user chose.
    File(String),
    /// The text of `act({kind: "load"})`. It is opened completely or not at all.
    Api(String),
    Stored(save::Stored),
}

/// The functions in the second wasm module.
#[derive(Clone, Copy)]
pub(crate) struct Deferrable {
    open: fn(&Rc<Lab>, Source, Option<Worker>) -> Deferred,
    encode_link: fn(&Session) -> String,
    pub(crate) fetch_awaited_lesson: fn(&Rc<Lab>, Option<String>),
    pub(crate) advance_lesson: fn(&Rc<Lab>, &Heard),
    pub(crate) restore_assignment: fn(&Rc<Lab>),
    pub(crate) draw_attached: fn(&frame::Frame, &draw::View) -> draw::Scene,
}

impl Deferrable {
    /// Only the second module may call this, or the functions move into the first.
    pub(crate) fn new() -> Deferrable {
        Deferrable {
            open: open::open,
            encode_link: link::encode,
            fetch_awaited_lesson: Lab::fetch_awaited_lesson,
            advance_lesson: Lab::advance_lesson,
            restore_assignment: Lab::restore_assignment,
            draw_attached: draw::outside::draw,
        }
    }
}

#[derive(Default)]
pub(crate) struct Sharing {
    pub(crate) code: Cell<Option<Deferrable>>,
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
    Input,
    /// A command has ended, or a seek has arrived.
    Results,
}

impl LogChange {
    pub(crate) fn of(message: &FromLab) -> LogChange {
        use session::Event::{Arrived, Finished, Recorded};
        match message {
            FromLab::Session(Recorded { .. }) => LogChange::Input,
            FromLab::Session(Finished { .. } | Arrived(_)) => LogChange::Results,
            _ => LogChange::None,
        }
    }
}

/// The URL's query string, plus any parameters that were appended after a link's fragment.
pub(crate) fn address_query(window: &web_sys::Window) -> String {
    let hash = linked_fragment(window).unwrap_or_default();
    let appended = hash.find('&').map_or("", |at| &hash[at..]);
    window.location().search().unwrap_or_default() + appended
}

/// The parameters that name a scene, lesson, drill or scenario, without the sender's own settings.
fn place(query: &str) -> String {
    // A scenario's seed selects its variant, and is not the session's seed.
    let is_scenario = query.starts_with("incident=") || query.starts_with("exam=");
    let is_kept = |pair: &&str| {
        let names = ["scene=", "lesson=", "step=", "drill=", "incident=", "exam=", "task="];
        names.iter().any(|name| pair.starts_with(name))
            || (is_scenario && pair.starts_with("seed="))
    };
    query.split('&').filter(is_kept).collect::<Vec<_>>().join("&")
}

fn linked_fragment(window: &web_sys::Window) -> Option<String> {
    window.location().hash().ok().filter(|hash| link::is_fragment(hash))
}

/// Saves the session before the page goes away, and follows links that differ only in the fragment.
pub(crate) fn install(lab: &Rc<Lab>) {
    let Some(window) = web_sys::window() else { return };
    for name in ["pagehide", "visibilitychange"] {
        let lab = Rc::clone(lab);
        gloo::events::EventListener::new(&window, name, move |_| lab.save_session()).forget();
    }
    let (lab, target) = (Rc::clone(lab), window.clone());
    gloo::events::EventListener::new(&target, "hashchange", move |_| {
        if let Some(fragment) = linked_fragment(&window) {
            lab.open_session(Source::Address(fragment), None);
        }
    })
    .forget();
}

impl State {
    /// The moment that the page shows, or the one that it is on its way to.
    fn target(&self) -> Target {
        let shown = Target {
            branch: self.branches.current,
            moment: self.moment(),
            plays: !self.frame.held,
        };
        self.seeking.as_ref().map_or(shown, |seeking| seeking.target)
    }
}

impl Lab {
    /// The session that the page should start with, if it is not a new one.
    pub(crate) fn session_to_open(&self) -> Option<Source> {
        let window = web_sys::window()?;
        let stored = save::of_this_tab(&window).map(Source::Stored);
        stored.or_else(|| linked_fragment(&window).map(Source::Address))
    }

    /// Replaces the page's session. `worker` is the unused conductor at start-up. The promise resolves
    /// when the replay has arrived.
    pub(crate) fn open_session(
        self: &Rc<Self>,
        source: Source,
        worker: Option<Worker>,
    ) -> Deferred {
        if self.refuses_when_attached() {
            return Deferred::rejected(crate::conductor::NOT_WHEN_ATTACHED);
        }
        if worker.is_some() {
            self.dispatch(Event::Opening(true));
        }
        // A first session that is still loading its scene would replace this one.
        let is_early = worker.is_none() && self.number() == 0;
        if let Some(code) = self.sharing.code.get().filter(|_| !is_early) {
            return (code.open)(self, source, worker);
        }
        let (lab, deferred) = (Rc::clone(self), Deferred::new());
        let result = deferred.clone();
        spawn_local(async move {
            let code = later::load(&lab).await;
            while is_early && lab.number() == 0 && lab.state().fatal.is_none() {
                yew::platform::time::sleep(std::time::Duration::from_millis(20)).await;
            }
            result.resolve(&(code.open)(&lab, source, worker).promise);
        });
        deferred
    }

    /// Calls `then` once the second module has loaded.
    pub(crate) fn with_second_module(
        self: &Rc<Self>,
        then: impl FnOnce(&Rc<Lab>, Deferrable) + 'static,
    ) {
        if let Some(code) = self.sharing.code.get() {
            return then(self, code);
        }
        let lab = Rc::clone(self);
        spawn_local(async move { then(&lab, later::load(&lab).await) });
    }

    /// The query string of the plain link, without its `?`.
    fn query(&self) -> String {
        self.link().split_once('?').map_or("", |(_, query)| query).into()
    }

    /// The current branch up to the moment shown.
    pub(crate) fn session_until_now(&self) -> Session {
        let state = self.state();
        let Target { branch, moment, .. } = state.target();
        Session::of(place(&self.query()), state.branches.all[branch].log.until(moment))
    }

    /// All branches, opening at the moment shown.
    pub(crate) fn whole_session(&self) -> Session {
        let state = self.state();
        let branch = |index: usize| Branch {
            log: state.log(index),
            origin: state.branches.all[index].origin,
        };
        let target = state.target();
        Session {
            place: place(&self.query()),
            branches: (0..state.branches.all.len()).map(branch).collect(),
            current: target.branch,
            moment: target.moment,
            view: Vec::new(),
        }
    }

    /// The URL that replays the session up to the moment shown.
    pub(crate) fn link_to_moment(&self) -> String {
        let compress = self.sharing.code.get().map(|code| code.encode_link);
        let encode = compress.unwrap_or(link::encode_uncompressed);
        format!("{}#{}", self.link(), encode(&self.session_until_now()))
    }

    /// Opens the Share dialog.
    pub(crate) fn open_share(self: &Rc<Self>) {
        self.dispatch(Event::Open(crate::state::Dialog::Share));
    }

    /// Called after the reducer has handled a message.
    pub(crate) fn follow_log(self: &Rc<Self>, change: LogChange) {
        if change == LogChange::None {
            return;
        }
        let has_link = || web_sys::window().and_then(|window| linked_fragment(&window)).is_some();
        if change == LogChange::Input && has_link() {
            // The address no longer describes this session.
            self.tell_place();
        }
        self.save_session_soon();
        self.report_divergence();
    }

    fn report_divergence(self: &Rc<Self>) {
        let Some(index) = self.state().branches.diverged else { return };
        if self.sharing.reported_divergence.replace(self.number()) == self.number() {
            return;
        }
        let Some(input) = self.state().branches.log().inputs.get(index as usize).cloned() else {
            return;
        };
        let command = input.what.command().unwrap_or_default();
        let command = draw::words::clip(command.trim_start_matches(frame::Scene::PREAMBLE), 60);
        self.notice_about_opening(fill(
            "The command \u{2018}{0}\u{2019} at {1} now answers differently than when it was recorded. The session comes from another version of the lab, or lacks an uploaded file.",
            &[&command, &draw::words::time(input.time_us)],
        ));
    }

    fn notice_about_opening(self: &Rc<Self>, text: String) {
        self.sharing.notices.borrow_mut().push(text.clone());
        self.dispatch(Event::Notice(text));
    }

    fn dismiss_notices_about_opening(self: &Rc<Self>) {
        for text in self.sharing.notices.take() {
            let index = self.state().notices.iter().position(|notice| *notice == text);
            index.into_iter().for_each(|index| self.dispatch(Event::Dismiss(index)));
        }
    }
}

//! Stores the session in the browser, as the text of a session file.
//!
//! There are two copies. The tab's is for a reload, and exists even if the session is no work. The other
//! follows the rules of [`stored`]. Large uploads are kept beside them (`web/uploads.js`).

use super::{open_session, query_string, whole_session};
use crate::activity::link::Link;
use crate::activity::state::State;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::app::controller::Controller;
use crate::app::controller::switch::show_running;
use crate::app::share::{Source, content_params};
use crate::browser::fetch::call_boot;
use crate::browser::language::fill;
use crate::browser::now_ms;
use crate::browser::promise::Deferred;
use crate::browser::site::{is_reload, navigation_type};
use crate::browser::storage::Stores;
use crate::session::stored::{self, Claim, HAS_STAND_INS, Summary};
use gloo::timers::callback::Timeout;
use gloo::utils::{document, window};
use js_sys::{Date, Uint8Array};
use primitives::Micros;
use session_format::file::UploadPolicy;
use session_format::{Session, file};
use session_input::{SessionInput, SessionLog};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen::JsValue;

/// In `sessionStorage`: the session's key and the page's URL, and the session's text.
const TAB_KEY: &str = "etcd-lab.tab";
const TAB_TEXT: &str = "etcd-lab.tab-session";
/// In `sessionStorage`: the scene, the key and the text of the playground to go back to.
const TAB_WAY_BACK: &str = "etcd-lab.way-back";

/// The virtual time that a tab out of sight keeps after its last command, if it runs and if it is paused.
const IDLE_TAIL_US: Micros = 5 * 60_000_000;
const PAUSED_TAIL_US: Micros = 60 * 60_000_000;

/// A long session's saves take at most this fraction of the wall time.
const SAVE_COST_FACTOR: f64 = 20.0;
const CHEAP_SAVE_MS: f64 = 30.0;

/// A stored session and its key, which is empty if only the tab has it.
#[derive(Clone)]
pub(crate) struct StoredSession {
    pub(super) key: String,
    pub(super) text: String,
}

/// The session that was left for a cluster that a tip or a view offered.
#[derive(Clone)]
pub(crate) enum WayBack {
    /// The page has its own copy, in case the storage is blocked. `scene` may be empty.
    Playground { stored: StoredSession, scene: String },
    /// Its session is suspended.
    Activity(Link),
}

/// A recorded session whose replay has not arrived yet.
#[derive(Clone)]
pub(crate) struct PendingRestore {
    pub(crate) claim: Claim,
    /// The settings to apply on arrival.
    pub(super) view: Vec<(String, String)>,
}

pub(crate) struct Saver {
    /// The session that the header offers to resume.
    offer: RefCell<Option<Summary>>,
    way_back: RefCell<Option<WayBack>>,
    /// With the number of its session.
    pub(crate) restoring: RefCell<Option<(u64, PendingRestore)>>,
    stored_uploads: RefCell<Vec<String>>,
    next_save_ms: Cell<f64>,
    cost_ms: Cell<f64>,
    is_scheduled: Cell<bool>,
}

impl Saver {
    /// The user has typed during the replay, and must go on seeing that terminal.
    pub(crate) fn keep_shown_terminal(&self) {
        if let Some((_, restore)) = self.restoring.borrow_mut().as_mut() {
            restore.view.retain(|(name, _)| name != "terminal" && name != "panes");
        }
    }
}

impl Default for Saver {
    fn default() -> Saver {
        Saver {
            offer: RefCell::default(),
            way_back: RefCell::new(load_way_back()),
            restoring: RefCell::default(),
            stored_uploads: RefCell::default(),
            next_save_ms: Cell::new(0.0),
            cost_ms: Cell::new(0.0),
            is_scheduled: Cell::new(false),
        }
    }
}

pub(crate) fn load_resumable(key: &str) -> Option<StoredSession> {
    Some(StoredSession { key: key.into(), text: stored::read(&Stores::of_browser(), key)?.1 })
}

fn summaries() -> Vec<Summary> {
    stored::summaries(&Stores::of_browser(), "")
}

/// The tab's session, if this page load is a reload or a return through the history.
pub(super) fn load_tab_session() -> Option<StoredSession> {
    let kind = navigation_type()?;
    let storage = Stores::of_browser().tab;
    let tab = storage.read(TAB_KEY)?;
    let (key, url) = tab.split_once('\n')?;
    // A duplicated tab also counts as `back_forward`.
    if kind != "reload" && (kind != "back_forward" || window().location().href().ok()? != url) {
        return None;
    }
    let text = storage.read(TAB_TEXT);
    text.map(|text| StoredSession { key: key.into(), text }).or_else(|| load_resumable(key))
}

/// If the tab's copy does not fit, a reload falls back to the stored one.
fn write_tab_session(key: &str, text: &str) {
    let storage = Stores::of_browser().tab;
    let url = window().location().href().unwrap_or_default();
    storage.remove(TAB_TEXT);
    storage.write(TAB_KEY, &format!("{key}\n{url}"));
    storage.write(TAB_TEXT, text);
}

/// Whether the input came from the user, and not from a scene, a lesson or a drill.
pub(super) fn is_user_input(input: &SessionInput) -> bool {
    matches!(
        input,
        SessionInput::Exec { .. }
            | SessionInput::Act(_)
            | SessionInput::Intervention(_)
            | SessionInput::Upload { .. }
    )
}

/// Ends a session that opens at its end at most `tail_us` after its last command, so that a tab that
/// idled for days does not replay days. A time that the user has seen is never cut.
fn cut_idle_tail(session: &mut Session, tail_us: Micros, seen_us: Micros) {
    let log: &mut SessionLog = &mut session.branches[session.current].log;
    if session.moment == log.end() {
        let ends = log.results.values().map(|result| result.ended_us);
        let active_us = ends.chain(log.inputs.last().map(|input| input.time_us)).max();
        log.end_us = log.end_us.min(seen_us.max(active_us.unwrap_or(0) + tail_us));
        session.moment = log.end();
    }
}

impl State {
    fn is_used(&self) -> bool {
        let mut inputs = self.session.branches.all.iter().flat_map(|branch| &branch.log.inputs);
        inputs.any(|input| is_user_input(&input.what))
    }

    /// `name` is for a new key.
    fn summary(&self, name: String, query: &str) -> Summary {
        let branches = &self.session.branches;
        let work = branches.log().inputs.iter().rev().filter(|input| is_user_input(&input.what));
        let last = work.into_iter().find_map(|input| input.what.command()).unwrap_or_default();
        Summary {
            key: name,
            saved_ms: now_ms(),
            inputs: branches.all.iter().map(|it| it.log.inputs.len() as u64).sum(),
            query: query.into(),
            last_command: draw::wording::ellipsise(last.lines().next().unwrap_or_default(), 80),
        }
    }

    pub(super) fn mark_seen(&mut self) {
        Rc::make_mut(&mut self.session.claim).seen_us = self.session.frame.time_us;
    }

    /// The settings that [`crate::app::share::open`] restores.
    pub(super) fn view_settings(&self) -> Vec<(String, String)> {
        let settings = [
            ("plays", if self.session.current_target().plays { "1" } else { "0" }),
            ("speed", &session_input::Action::Speed { value: self.session.speed() }.as_command()),
            ("panes", &self.terminal.consoles.shown().join(" ")),
            ("terminal", &self.terminal.consoles.host),
            ("pane", self.page.pane.as_str()),
            ("tab", self.page.tab.map_or("", |tab| tab.testid())),
            ("layout", self.chosen_layout.map_or("", |layout| layout.as_str())),
            ("view", self.page.chosen_view.testid()),
            (HAS_STAND_INS, "1"),
        ];
        settings.iter().map(|(name, value)| ((*name).into(), (*value).into())).collect()
    }
}

/// Saves now, or a little later if saving has become expensive.
pub(super) fn save_session_soon(controller: &Rc<Controller>) {
    let saver = &controller.sharing.saver;
    let wait_ms = saver.next_save_ms.get() - Date::now();
    // What the terminal shows as done must outlast a crash.
    let is_done = controller.state().consoles().all(|it| it.running_count() == 0);
    if wait_ms <= 0.0 || (is_done && saver.cost_ms.get() < CHEAP_SAVE_MS) {
        save_session(controller);
    } else if !saver.is_scheduled.replace(true) {
        let controller = Rc::clone(controller);
        Timeout::new(wait_ms.min(2_000.0) as u32, move || {
            controller.sharing.saver.is_scheduled.set(false);
            save_session(&controller);
        })
        .forget();
    }
}

/// Stores the active session synchronously.
pub(crate) fn save_session(controller: &Rc<Controller>) {
    let state = controller.state().clone();
    if state.session.is_opening
        || controller.connection.session_number() == 0
        || !state.is_own_session()
        || state.session.params.is_attached
    {
        return;
    }
    let is_replaying = state.session.seeking.is_some() || pending_restore(controller).is_some();
    let is_settled = state.session.ready && state.setup_progress().is_none();
    let is_work = state.session.claim.has_new_work || state.session.claim.stored.is_some();
    if is_replaying || (is_settled && (is_work || state.is_used() || state.session.is_paused())) {
        write_session(controller, &state, &query_string(controller));
    } else {
        // The address alone starts the same session.
        [TAB_KEY, TAB_TEXT].iter().for_each(|key| Stores::of_browser().tab.remove(key));
    }
}

fn pending_restore(controller: &Controller) -> Option<PendingRestore> {
    let restoring = controller.sharing.saver.restoring.borrow().clone();
    restoring.filter(|it| it.0 == controller.connection.session_number()).map(|it| it.1)
}

fn write_session(controller: &Rc<Controller>, state: &State, query: &str) -> StoredSession {
    let start_ms = Date::now();
    let restoring = pending_restore(controller);
    let is_replaying = state.session.seeking.is_some() || restoring.is_some();
    if !document().hidden() {
        controller.change_state(State::mark_seen);
    }
    let mut claim = Claim::clone(&controller.state().session.claim);
    let view = restoring.map_or_else(|| state.view_settings(), |it| it.view);
    let mut session =
        Session { url_query: content_params(query), view, ..whole_session(controller) };
    if !is_replaying {
        let tail_us = if state.session.is_paused() { PAUSED_TAIL_US } else { IDLE_TAIL_US };
        cut_idle_tail(&mut session, tail_us, claim.seen_us);
    }
    let file::EncodedFile { text, referenced } = file::encode(&session, UploadPolicy::Reference);

    let stores = Stores::of_browser();
    if state.is_spent() {
        claim.discard(&stores);
    } else if !is_replaying || claim.has_new_work {
        let name = format!("{:x}", (js_sys::Math::random() * 9e15) as u64);
        claim.save(&stores, state.summary(name, query), &text);
    }
    let key = claim.key().unwrap_or_default().to_owned();
    write_tab_session(&key, &text);
    controller.change_state(|it| it.session.claim = Rc::new(claim));
    for (key, content) in referenced {
        store_upload(controller, key, &content);
    }
    let cost_ms = Date::now() - start_ms;
    controller.sharing.saver.cost_ms.set(cost_ms);
    controller.sharing.saver.next_save_ms.set(start_ms + cost_ms * SAVE_COST_FACTOR);
    StoredSession { key, text }
}

pub(crate) fn store_upload(controller: &Rc<Controller>, key: String, content: &[u8]) {
    let stored = &controller.sharing.saver.stored_uploads;
    if stored.borrow().contains(&key) {
        return;
    }
    let arguments = js_sys::Array::of2(&JsValue::from(&key), &Uint8Array::from(content));
    stored.borrow_mut().push(key);
    let controller = Rc::clone(controller);
    call_boot("storeUpload", &arguments, move |result| {
        if result.is_err() {
            controller.sharing.saver.stored_uploads.take();
            controller.dispatch(PageEvent::StorageFull);
        }
    });
}

/// Offers the newest stored session. Called when the page starts with a new one.
pub(crate) fn offer_last_session(controller: &Controller) {
    *controller.sharing.saver.offer.borrow_mut() =
        summaries().into_iter().find(|it| !it.query.starts_with("exam="));
}

/// Deletes the uploads that only this deleted text has referred to.
pub(crate) fn release_uploads(controller: &Controller, text: &str) {
    controller.sharing.saver.stored_uploads.take();
    crate::browser::fetch::fetch("pruneUploads", Some(text), drop);
}

/// Stores the active session, and returns the way back to it.
pub(crate) fn way_back_here(controller: &Rc<Controller>) -> WayBack {
    let state = controller.state().clone();
    let scene = state.session.params.scene.iter().map(|scene| scene.name.as_str()).collect();
    match state.activity.link() {
        Link::Playground => WayBack::Playground {
            stored: write_session(controller, &state, &query_string(controller)),
            scene,
        },
        link => WayBack::Activity(link),
    }
}

fn load_way_back() -> Option<WayBack> {
    is_reload().then_some(())?;
    let stored = Stores::of_browser().tab.read(TAB_WAY_BACK)?;
    let mut parts = stored.splitn(3, '\n').map(String::from);
    let scene = parts.next()?;
    Some(WayBack::Playground {
        stored: StoredSession { key: parts.next()?, text: parts.next()? },
        scene,
    })
}

/// Whether the way back leads to a playground with this scene.
pub(crate) fn leads_back_to(controller: &Controller, name: &str) -> bool {
    let way_back = controller.sharing.saver.way_back.borrow();
    has_way_back(controller)
        && matches!(&*way_back, Some(WayBack::Playground { scene, .. }) if scene == name)
}

pub(crate) fn offer_way_back(controller: &Rc<Controller>, way_back: Option<WayBack>) {
    let storage = Stores::of_browser().tab;
    storage.remove(TAB_WAY_BACK);
    if let Some(WayBack::Playground { stored: StoredSession { key, text }, scene }) = &way_back {
        storage.write(TAB_WAY_BACK, &format!("{scene}\n{key}\n{text}"));
    }
    controller.sharing.saver.way_back.replace(way_back);
    withdraw_resume_offer(controller);
}

pub(crate) fn has_way_back(controller: &Controller) -> bool {
    controller.sharing.saver.way_back.borrow().is_some()
        && controller.state().activity.is_playground()
}

/// From one playground to another, the way back then leads here. Settles on arrival.
pub(crate) fn go_back(controller: &Rc<Controller>) -> Option<Deferred> {
    match controller.sharing.saver.way_back.take()? {
        WayBack::Playground { stored, .. } => {
            offer_way_back(controller, Some(way_back_here(controller)));
            Some(open_session(controller, Source::Stored(stored), false))
        }
        WayBack::Activity(link) => {
            crate::app::controller::switch::open(controller, link);
            None
        }
    }
}

/// Offers the newest stored playground. Called when a new one replaces another session.
pub(crate) fn offer_last_playground(controller: &Controller) {
    *controller.sharing.saver.offer.borrow_mut() =
        summaries().into_iter().find(Summary::is_playground);
}

pub(crate) fn withdraw_resume_offer(controller: &Rc<Controller>) {
    controller.sharing.saver.offer.take();
    controller.redraw_after_switch();
}

/// The session to offer. The offer ends when the user starts working.
pub(crate) fn resume_offer(controller: &Controller, state: &State) -> Option<Summary> {
    let is_busy = state.session.is_opening || !state.activity.is_playground();
    controller.sharing.saver.offer.borrow().clone().filter(|_| !is_busy && !state.is_used())
}

pub(crate) fn resume_stored_session(controller: &Rc<Controller>, key: &str) {
    withdraw_resume_offer(controller);
    controller.dispatch(PageEvent::Open(Dialog::None));
    if show_running(controller, key) {
        return;
    }
    match load_resumable(key) {
        Some(stored) => drop(open_session(controller, Source::Stored(stored), false)),
        None => controller.show_notice(fill("That session is no longer stored.", &[])),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use session_input::{LineResult, Moment, RecordedInput};

    #[test]
    fn days_of_idling_are_cut_but_a_moment_in_the_past_is_kept() {
        let hour_us = 3_600_000_000;
        let days_us = 300_000_000_000;
        let log = SessionLog {
            inputs: vec![RecordedInput {
                time_us: 5,
                what: SessionInput::Act(session_input::Action::Heal),
            }],
            results: [(0, LineResult { ended_us: hour_us, ..LineResult::default() })].into(),
            end_us: days_us,
            ..SessionLog::default()
        };
        let mut idle = Session::from_log(String::new(), log);
        let mut rewound = Session { moment: Moment { time_us: 9, inputs: 1 }, ..idle.clone() };
        let mut watched = idle.clone();
        cut_idle_tail(&mut watched, IDLE_TAIL_US, 2 * hour_us);
        assert_eq!(watched.moment.time_us, 2 * hour_us);
        cut_idle_tail(&mut idle, IDLE_TAIL_US, 0);
        assert_eq!(idle.moment, Moment { time_us: hour_us + IDLE_TAIL_US, inputs: 1 });
        cut_idle_tail(&mut rewound, IDLE_TAIL_US, 0);
        assert_eq!((rewound.moment.time_us, rewound.branches[0].log.end_us), (9, days_us));
    }
}

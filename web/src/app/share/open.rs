//! Opens a link, a session file or a stored session, and explains why one cannot be opened.

use super::save::{PendingRestore, StoredSession, withdraw_resume_offer};
use super::{Source, dismiss_load_notices, show_load_notice};
use crate::activity::link::Link;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::{Layout, Pane};
use crate::activity::workbench::page::PageEvent;
use crate::activity::workbench::terminal::TerminalEvent;
use crate::app::controller::Controller;
use crate::app::controller::address::{open_named, update_url};
use crate::app::controller::seek::{Opening, continue_recording, open_recording};
use crate::browser::fetch::{when_settled, with_uploads};
use crate::browser::language::fill;
use crate::browser::promise::Deferred;
use crate::browser::storage::Stores;
use crate::session::branches::{Branch, Branches, Recording, SeekTarget};
use crate::session::params;
use crate::session::params::Params;
use crate::session::stored::{self, Claim, HAS_STAND_INS, Summary};
use crate::views::{Tab, View};
use gloo::utils::history;
use primitives::texts;
use session_format::{
    DecodeOutcome, DecodeProblem, INPUTS_MAX, Limit, MACHINES_MAX, Session, file,
};
use std::rc::Rc;
use wasm_bindgen::JsValue;

pub(crate) fn open(controller: &Rc<Controller>, source: Source, is_first: bool) -> Deferred {
    let is_from_url = matches!(source, Source::Url(_));
    let is_api = matches!(source, Source::Api(_));
    let (mut decoded, is_file) = match source {
        Source::Stored(stored) => {
            let options = OpenOptions { is_first, ..OpenOptions::default() };
            return open_stored(controller, stored, options);
        }
        // A text file may also hold a link.
        Source::File(text) if !text.contains("#s=") => (file::decode(&text), true),
        Source::Url(text) | Source::File(text) | Source::Api(text) => {
            (session_format::decode(&text), file::is_session_file(&text))
        }
    };
    if let Some(problem) = decoded.problem.filter(|_| is_api) {
        return Deferred::rejected(&explain_problem(problem, is_file));
    }
    // Only this browser's own sessions start playing or change the layout.
    if let Some(session) = &mut decoded.session {
        session
            .view
            .retain(|(name, _)| crate::app::share::LINKED_SETTINGS.contains(&name.as_str()));
    }
    let options = OpenOptions { is_file, is_from_url, is_first, ..OpenOptions::default() };
    open_decoded(controller, decoded, options)
}

/// Opens a recording that an activity has made or kept itself.
pub(crate) fn open_for_activity(controller: &Rc<Controller>, link: &Link, mut session: Session) {
    session.url_query = params::to_query_string(&link.to_params(&params::parse("")));
    let decoded = DecodeOutcome { session: Some(session), problem: None };
    open_decoded(controller, decoded, OpenOptions::default());
}

#[derive(Clone, Default)]
struct OpenOptions {
    is_file: bool,
    /// The address bar already shows the session's URL.
    is_from_url: bool,
    /// It is one of this browser's own.
    claim: Option<Claim>,
    is_first: bool,
    /// The shown activity has loaded, and waits for this session.
    is_for_shown: bool,
}

/// Gives the shown activity its stored session.
pub(crate) fn continue_stored(controller: &Rc<Controller>, key: &str) {
    if let Some(stored) = super::save::load_resumable(key) {
        let options = OpenOptions { is_for_shown: true, ..OpenOptions::default() };
        open_stored(controller, stored, options);
    }
}

fn open_stored(
    controller: &Rc<Controller>,
    StoredSession { key, text }: StoredSession,
    options: OpenOptions,
) -> Deferred {
    let deferred = Deferred::new();
    let text = Rc::<str>::from(text);
    let asking = controller.connection.session_number();
    let controller = Rc::clone(controller);
    let result = deferred.clone();
    with_uploads(&Rc::clone(&text), move |lookup| {
        if options.is_for_shown && controller.connection.session_number() != asking {
            return result.reject("the session has ended");
        }
        let mut decoded = file::decode_stored(&text, lookup);

        let claim = Some(claim_stored(&key, &mut decoded));
        let options =
            OpenOptions { is_file: true, is_from_url: options.is_first, claim, ..options.clone() };
        result.resolve(&open_decoded(&controller, decoded, options).promise);
    });
    deferred
}

/// The claim to the key from which a session was read. A damaged session stays as it is.
fn claim_stored(key: &str, decoded: &mut DecodeOutcome) -> Claim {
    let owner = stored::owner_of(key).into();
    let whole = decoded.session.as_mut().filter(|_| decoded.problem.is_none());
    let Some((session, (summary, _))) = whole.zip(stored::read(&Stores::of_browser(), key)) else {
        return Claim::new(owner, None);
    };

    // It may have been a lesson's until an update.
    if summary.is_playground() && !session.url_query.starts_with("scene=") {
        session.url_query.clear();
    }
    // The tab's copy may be older than the stored one.
    let inputs = session.branches.iter().map(|it| it.log.inputs.len() as u64).sum();
    Claim::new(owner, Some(Summary { inputs: summary.inputs.min(inputs), ..summary }))
}

fn open_decoded(
    controller: &Rc<Controller>,
    decoded: DecodeOutcome,
    opening: OpenOptions,
) -> Deferred {
    let DecodeOutcome { session, problem } = decoded;
    let OpenOptions { is_file, is_from_url, claim, is_first, is_for_shown } = opening;
    dismiss_load_notices(controller);
    // An empty remainder is no reason to end the user's session.
    let session = session.filter(|it| problem.is_none() || it.moment.inputs > 0);
    if let Some(problem) = problem {
        let cause = match claim {
            Some(_) if problem != DecodeProblem::Newer => {
                fill("The saved session is damaged.", &[])
            }
            _ => explain_problem(problem, is_file),
        };
        let outcome = match (&session, is_first) {
            (Some(session), _) => {
                let time = draw::wording::format_time(session.moment.time_us);
                fill("The part that could be read is shown, up to {0}.", &[&time])
            }
            (None, true) => fill("A new cluster was started instead.", &[]),
            (None, false) => fill("Your session is unchanged.", &[]),
        };
        show_load_notice(controller, format!("{cause} {outcome}"));
    }
    let Some(session) = session else {
        if is_first {
            controller.change_state(|it| it.session.is_opening = false);
            open_named(controller);
        }
        let problem = problem.unwrap_or(DecodeProblem::Unrecognised);
        return Deferred::rejected(&explain_problem(problem, is_file));
    };
    let missing = session.missing_uploads();
    if !missing.is_empty() {
        show_load_notice(
            controller,
            fill(
                "This session lacks the contents of its uploaded files ({0}). Commands that read \
                 them answer differently.",
                &[&draw::wording::ellipsise(&missing.join(", "), 80)],
            ),
        );
    }
    let view = session.view.clone();
    let (mut params, recording) = build_recording(session, &controller.state().session.params);
    if is_from_url {
        let Params { workers, completion, is_in_set, .. } =
            params::parse(&crate::app::share::url_query());
        (params.workers, params.completion, params.is_in_set) = (workers, completion, is_in_set);
    }
    let query = params::to_query_string(&params);
    let is_own = claim.is_some();
    let restore = PendingRestore { claim: claim.unwrap_or_default(), view };
    let deferred = Deferred::new();

    // A section outlasts the session that a reload restores behind it.
    let section = controller.state().page.library.section.filter(|_| is_first);
    withdraw_resume_offer(controller);
    let opening = Opening { recording, restore, arrival: deferred.clone() };
    if is_for_shown {
        continue_recording(controller, opening);
    } else {
        open_recording(controller, params, opening);
    }
    if let Some(section) = section {
        controller.change_state(|it| Rc::make_mut(&mut it.page.library).section = Some(section));
    }
    if !is_from_url && !is_for_shown {
        let _ = history().replace_state_with_url(&JsValue::NULL, "", Some(&query));
    }
    if !is_first && !is_for_shown {
        crate::app::controller::settlement::set_ready(&deferred.promise);
    }
    let controller = Rc::clone(controller);
    when_settled(&deferred.promise, move |result| {
        // Yet another session may be shown by now.
        let session = controller.connection.session_number();
        let restored = controller
            .sharing
            .saver
            .restoring
            .borrow_mut()
            .take_if(|it| it.0 == session && result.is_ok());
        if let Some((_, PendingRestore { view, .. })) = restored {
            if !is_from_url {
                update_url(&controller);
            }
            view.iter().for_each(|(name, value)| restore_setting(&controller, name, value));
            if view.iter().all(|(name, _)| name != HAS_STAND_INS) {
                crate::app::controller::hidden_lines::search_other_moments(&controller);
            }
            if !is_own {
                name_stand_ins(&controller);
            }
            super::save::save_session(&controller);
        }
    });
    deferred
}

/// Tells the reader of a link or a file how to log in. An exam's tasks are opened like links.
fn name_stand_ins(controller: &Rc<Controller>) {
    let branches = Rc::clone(&controller.state().session.branches);
    let named = session_format::stand_ins::stand_ins(branches.log())
        .into_iter()
        .map(|it| format!("{} ({})", it.text, draw::wording::ellipsise(it.command, 40)));
    let list = Vec::from_iter(named).join(", ");
    if !list.is_empty() && !super::query_string(controller).starts_with("exam=") {
        let text = fill("Hidden passwords are replaced in this session. Use {0}.", &[&list]);
        show_load_notice(controller, text);
    }
}

/// `page` has the reader's own settings, such as the language.
fn build_recording(session: Session, page: &Params) -> (Params, Recording) {
    let plays = session.view.iter().any(|(name, value)| name == "plays" && value == "1");
    let Params { scene, drill, lesson, puzzle, logs, .. } = params::parse(&session.url_query);
    let options = session.branches[0].log.options.clone();

    let params = Params {
        options,
        scene,
        drill,
        lesson,
        puzzle,
        logs,
        warnings: Vec::new(),
        slides: None,
        is_in_set: false,
        is_front_page: false,
        ..page.clone()
    };
    let mut branches = Branches::new(&params.options);
    let branch = |it: session_format::Branch| Branch { log: Rc::new(it.log), origin: it.origin };
    branches.all = session.branches.into_iter().map(branch).collect();
    branches.current = session.current;
    let target = SeekTarget { branch: session.current, moment: session.moment, plays };
    (params, Recording { branches, target })
}

fn restore_setting(controller: &Rc<Controller>, name: &str, value: &str) {
    let event = match name {
        "speed" => {
            let words: Vec<String> = value.split(' ').skip(1).map(String::from).collect();
            if let Ok(action @ session_input::Action::Speed { .. }) =
                session_input::parse_lab_words(&words)
            {
                controller.act_without_echo(action);
            }
            None
        }
        "panes" => {
            if let Some((first, second)) = value.split_once(' ') {
                controller.change_state(|it| it.show_panes([first, second]));
            }
            None
        }
        "terminal" => Some(TerminalEvent::SwitchConsole(value.into()).into()),
        // Showing a pane would close the section that the address names.
        "pane" if controller.state().page.library.is_open() => None,
        "pane" => Pane::ALL.into_iter().find(|it| it.as_str() == value).map(Event::Show),
        "tab" => Some(Event::Tab(Tab::simulated().find(|it| it.testid() == value))),
        "layout" => {
            let mut layouts = [Layout::Diagram, Layout::Terminal].into_iter();
            layouts.find(|it| it.as_str() == value).map(Event::Layout)
        }
        "view" => View::ALL
            .into_iter()
            .find(|it| it.testid() == value)
            .map(|it| PageEvent::View(it).into()),
        _ => None,
    };
    event.into_iter().for_each(|event| controller.dispatch(event));
}

pub(crate) fn explain_problem(problem: DecodeProblem, is_file: bool) -> String {
    let text = match (problem, is_file) {
        (DecodeProblem::Unrecognised, true) => texts("This file is not an etcd-lab session file."),
        (DecodeProblem::Unrecognised, false) => {
            texts("This text is neither a link to a moment nor a session file.")
        }
        (DecodeProblem::Truncated, true) => {
            texts("This session file is truncated: its end is missing.")
        }
        (DecodeProblem::Truncated, false) => {
            texts("This link is truncated. Ask for the whole link, or for a session file.")
        }
        (DecodeProblem::Altered, true) => {
            texts("This session file was altered or damaged: it does not match its checksum.")
        }
        (DecodeProblem::Altered, false) => texts(
            "This link was altered or damaged: it does not match its checksum. Ask for it again.",
        ),
        (DecodeProblem::Newer, _) => texts(
            "This session was made by a newer version of etcd-lab. Reload the page to get the latest version.",
        ),
        (DecodeProblem::TooLarge(Limit::Bytes), _) => {
            texts("This session is too large: it holds more data than the lab can open.")
        }
        (DecodeProblem::TooLarge(Limit::Inputs), _) => {
            texts("This session is too large: it has more than {0} inputs.")
        }
        (DecodeProblem::TooLarge(Limit::Cluster), _) => {
            texts("This session is too large: it asks for more than {1} members or {2} machines.")
        }
        (DecodeProblem::TooLarge(Limit::Time), _) => {
            texts("This session is too long: it asks for more than {3} hours of virtual time.")
        }
    };
    let hours = session_format::TIME_MAX_US / 3_600_000_000;
    fill(text, &[&INPUTS_MAX, &session_input::MEMBERS_MAX, &MACHINES_MAX, &hours])
}

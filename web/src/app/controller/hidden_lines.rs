//! Keeps hidden lines out of the session, with the stand-ins of [`session_format::stand_ins`].

use super::Controller;
use super::seek::{can_seek, seek_now, visit_moments};
use crate::activity::state::State;
use crate::app::share::{LogChange, handle_log_change};
use crate::browser::storage::Stores;
use frame::{FromLab, session};
use gloo::utils::window;
use session_format::stand_ins::{PlainSight, Replacements, Salt, stand_ins};
use session_input::{Moment, SessionInput};
use std::rc::Rc;

const SALT_KEY: &str = "etcd-lab.salt";

/// This browser's salt, which is made on first use. There are no stand-ins for the real clients of an
/// attached cluster, or for the passwords that the runner of a document's blocks takes from it.
fn salt(controller: &Controller) -> Option<Salt> {
    let is_for_blocks = window().location().search().is_ok_and(|it| it.contains("embed=blocks"));
    if is_for_blocks || controller.state().session.params.is_attached {
        return None;
    }
    let stores = Stores::of_browser();
    let stored = stores.read(SALT_KEY).and_then(|text| text.parse().ok());
    stored.map(Salt).or_else(|| {
        let mut bytes = [0; 16];
        window().crypto().ok()?.get_random_values_with_u8_array(&mut bytes).ok()?;
        let salt = u128::from_le_bytes(bytes);
        stores.write(SALT_KEY, &salt.to_string());
        Some(Salt(salt))
    })
}

impl State {
    /// If a line has reached the simulation, a command may have printed it since. Then only the
    /// output before the first hidden read counts.
    fn plain_sight(&self, has_run: bool) -> PlainSight<'_> {
        let mut texts =
            Vec::from_iter(self.session.branches.revealing_entries.iter().map(String::as_str));
        texts.extend(self.task_texts());

        let blocks = self.consoles().flat_map(|console| {
            console
                .blocks
                .iter()
                .take_while(|block| !(has_run && (block.has_hidden_line || block.hides_input)))
        });
        let logs = self.session.branches.all.iter().map(|branch| &*branch.log).collect();
        let ended = blocks.filter(|block| !has_run || block.exit_code.is_some());
        PlainSight { logs, texts, output: ended.map(|it| it.output.text() + "\n").collect() }
    }

    /// The ends of the branches that have more lines without a result than have been replayed.
    fn unreplayed_ends(&self) -> Vec<(usize, Moment)> {
        let branches = &self.session.branches;
        let mut ends = Vec::new();
        for (at, branch) in branches.all.iter().enumerate() {
            let pairs = branch.log.inputs.iter().zip(branches.applied_inputs());
            let replayed = pairs.take_while(|(own, applied)| own == applied).count();
            if (0..).zip(&branch.log.inputs).skip(replayed).any(|(index, input)| {
                matches!(input.what, SessionInput::Exec { .. })
                    && !branch.log.results.contains_key(&index)
            }) {
                ends.push((at, branch.log.end()));
            }
        }
        ends
    }
}

/// The entry to send for one that a user or a program has entered in this terminal.
pub(crate) fn prepare_entry(controller: &Rc<Controller>, host: &str, entry: String) -> String {
    let state = controller.state();
    let is_hidden =
        state.find_console(&state.console_name(host)).is_some_and(|it| it.asks_for_secret());
    let log = state.session.branches.log();
    let salt = (is_hidden || !stand_ins(log).is_empty()).then(|| salt(controller)).flatten();
    let (entry, revealed) = match salt {
        Some(salt) if is_hidden => (salt.conceal(&entry, &state.plain_sight(false)), None),
        Some(salt) => (entry.clone(), Some(salt.reveal(&entry, log))),
        None => (entry, None),
    };
    drop(state);
    if let Some(revealed) = revealed.filter(|it| !it.is_empty()) {
        controller.change_state(|it| {
            Rc::make_mut(&mut it.session.branches).revealing_entries.push(entry.clone())
        });
        replace_lines(controller, &revealed);
    }

    // The entry waits for this seek. One that is running already is repeated.
    let session = controller.state().session.clone();
    if session.branches.is_rewritten && session.seeking.is_none() && can_seek(controller) {
        seek_now(controller, session.present());
    }
    entry
}

/// The hidden lines that a message reports.
pub(crate) fn reported_lines(message: &FromLab) -> Vec<String> {
    match message {
        FromLab::HiddenLine { line, .. } => vec![line.clone()],
        FromLab::Session(session::Event::Arrived(arrival)) => arrival.hidden_lines.clone(),
        _ => Vec::new(),
    }
}

/// Gives stand-ins to those of the lines that need one and have none.
pub(crate) fn hide_lines(controller: &Rc<Controller>, lines: &[String]) {
    if let Some(salt) = (!lines.is_empty()).then(|| salt(controller)).flatten() {
        let replacements = salt.hide(lines, &controller.state().plain_sight(true));
        replace_lines(controller, &replacements);
    }
}

/// Replays the parts of an opened session that lie beyond its moment, to find their hidden lines.
pub(crate) fn search_other_moments(controller: &Rc<Controller>) {
    let ends = controller.state().unreplayed_ends();
    if !ends.is_empty() {
        visit_moments(controller, &ends, &|| {});
    }
}

fn replace_lines(controller: &Rc<Controller>, replacements: &Replacements) {
    if !replacements.is_empty() {
        controller.change_state(|state| {
            Rc::make_mut(&mut state.session.branches).replace_lines(replacements);
            state.session.sync_timeline_branches();
        });
        handle_log_change(controller, LogChange::Input { is_work: false });
    }
}

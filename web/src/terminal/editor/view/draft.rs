//! Keeps an editor's unsaved text in storage. Keystrokes are not inputs, so a replay would lose it.

use crate::browser::storage::Stores;
use crate::session::state::SessionState;
use crate::terminal::editor::OpenFile;
use session_input::RecordedInput;
use std::cell::Cell;

pub(crate) const DRAFT_PREFIX: &str = "etcd-lab.draft.";

/// The place of one editor's unsaved text. The value is a line with the time, and then the text.
pub(super) struct Draft {
    key: String,
    stores: Stores,
    /// This editor has read or written the text. Another tab's is not for it to delete.
    is_own: Cell<bool>,
}

impl Draft {
    /// The key is the same in every replay of the session: it has the time of the editor's command.
    pub(super) fn of(state: &SessionState, file: &OpenFile) -> Draft {
        let log = state.branches.log();
        let lines = (0..).zip(&log.inputs).filter(|(at, input)| {
            input.what.host() == Some(&file.host) && !log.results.contains_key(at)
        });
        let is_line = |(_, input): &(u32, &RecordedInput)| input.what.command().is_some();
        let time_us = lines.filter(is_line).last().map_or(0, |(_, input)| input.time_us);
        let OpenFile { host, edit, path, .. } = file;
        let seed = log.options.seed;
        let key =
            format!("{}{DRAFT_PREFIX}{seed} {time_us} {host} {edit} {path}", state.claim.owner);
        Draft { key, stores: Stores::of_browser(), is_own: Cell::new(false) }
    }

    pub(super) fn load(&self) -> Option<String> {
        let value = self.stores.read(&self.key)?;
        self.is_own.set(true);
        Some(value.split_once('\n')?.1.into())
    }

    pub(super) fn save(&self, text: &str, now_ms: u64) {
        if self.load().as_deref() != Some(text) {
            self.stores.write(&self.key, &format!("{now_ms}\n{text}"));
        }
        self.is_own.set(true);
    }

    pub(super) fn delete(&self) {
        if self.is_own.take() {
            self.stores.remove(&self.key);
        }
    }
}

/// The keys of the unsaved texts in a session of the visitor's own.
pub(crate) fn drafts_of(stores: &Stores, session: &session_format::Session) -> Vec<String> {
    let prefix = format!("{DRAFT_PREFIX}{} ", session.branches[0].log.options.seed);
    let is_its = |key: &String| {
        let time_us = key[prefix.len()..].split(' ').next().and_then(|it| it.parse().ok());
        session.branches.iter().flat_map(|it| &it.log.inputs).any(|it| Some(it.time_us) == time_us)
    };
    stores.keys_under(&prefix).into_iter().filter(is_its).collect()
}

#[test]
fn an_unchanged_editor_keeps_a_text_that_it_has_not_seen() {
    let stores = Stores::in_memory();
    let open = || Draft { key: "k".into(), stores: stores.clone(), is_own: Cell::new(false) };
    let [idle, typing] = [open(), open()];
    assert_eq!(idle.load(), None);
    typing.save("text", 1);
    idle.delete();
    assert_eq!(open().load().as_deref(), Some("text"));
    typing.delete();
    assert_eq!(open().load(), None);
}

//! Keeps an editor's unsaved text in storage. Keystrokes are not inputs, so a replay would lose it.

use crate::browser::now_ms;
use crate::browser::storage::Stores;
use crate::session::state::SessionState;
use crate::terminal::editor::OpenFile;
use frame::session::RecordedInput;

const KEY_PREFIX: &str = "etcd-lab.draft.";
/// Older drafts belong to sessions that were abandoned with an editor open.
const DRAFTS_MAX: usize = 16;

/// The place of one editor's unsaved text. The value is a line with the time, and then the text.
pub(super) struct Draft {
    key: String,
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
        Draft { key: format!("{KEY_PREFIX}{} {time_us} {host} {edit} {path}", log.options.seed) }
    }

    pub(super) fn load(&self) -> Option<String> {
        let value = Stores::of_browser().read(&self.key)?;
        Some(value.split_once('\n')?.1.into())
    }

    /// Returns whether the text outlives the tab.
    pub(super) fn save(&self, text: &str) -> bool {
        let stores = Stores::of_browser();
        let keys: Vec<_> =
            stores.shared.keys().into_iter().filter(|key| key.starts_with(KEY_PREFIX)).collect();
        if keys.len() > DRAFTS_MAX {
            // The values begin with times of equal length.
            let oldest = keys.iter().min_by_key(|key| stores.shared.read(key));
            oldest.inspect(|key| stores.remove(key));
        }
        stores.write(&self.key, &format!("{}\n{text}", now_ms()))
    }

    pub(super) fn delete(&self) {
        Stores::of_browser().remove(&self.key);
    }
}

//! The command history, oldest first, for the arrow keys, Ctrl-R and suggestions.
//!
//! Each visit stores its own lines under a key of its own, so two tabs keep each other's.

use crate::browser::storage::Stores;

pub(crate) const HISTORY_PREFIX: &str = "etcd-lab.history";
/// Separates entries in storage, since an entry may contain newlines.
const SEPARATOR: &str = "\u{1e}";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct History {
    lines: Vec<String>,
    /// The key for the lines from the index `own_from` on.
    key: String,
    own_from: usize,
}

impl History {
    /// The lines of all earlier visits. `visit` must sort after theirs.
    pub(crate) fn load(stores: &Stores, owner: &str, visit: &str) -> History {
        let prefix = format!("{owner}{HISTORY_PREFIX}");
        let mut history = History { key: format!("{prefix}.{visit}"), ..History::default() };
        for text in stores.keys_under(&prefix).iter().filter_map(|key| stores.read(key)) {
            text.split(SEPARATOR).for_each(|line| history.push(line));
        }
        History { own_from: history.lines.len(), ..history }
    }

    pub(crate) fn is_of(&self, owner: &str) -> bool {
        self.key.strip_prefix(owner).is_some_and(|it| it.starts_with(HISTORY_PREFIX))
    }

    pub(crate) fn save(&self, stores: &Stores) {
        let own = self.lines[self.own_from..].iter().filter(|it| !it.contains(SEPARATOR));
        let text = Vec::from_iter(own.map(String::as_str)).join(SEPARATOR);
        if !text.is_empty() {
            stores.write(&self.key, &text);
        }
    }

    /// Adds a line, unless it is blank or repeats the newest one.
    pub(crate) fn push(&mut self, line: &str) {
        if !line.trim().is_empty() && self.lines.last().is_none_or(|newest| newest != line) {
            self.lines.push(line.to_owned());
        }
    }

    /// Adds a line in place of the newest one, if that is `old`.
    pub(crate) fn replace(&mut self, old: &str, line: &str) {
        self.lines.pop_if(|newest| newest == old);
        self.own_from = self.own_from.min(self.lines.len());
        self.push(line);
    }

    pub(crate) fn len(&self) -> usize {
        self.lines.len()
    }

    /// The line `steps` back; 1 is the newest.
    pub(crate) fn nth_newest(&self, steps: usize) -> Option<&str> {
        let index = self.lines.len().checked_sub(steps).filter(|_| steps > 0)?;
        self.lines.get(index).map(String::as_str)
    }

    /// The rest of the newest line that starts with `text`.
    pub(super) fn suggest_suffix(&self, text: &str) -> Option<&str> {
        let rest = |line: &'_ str| !line.contains('\n') && line.len() > text.len();
        let found = self.lines.iter().rev().find(|line| line.starts_with(text) && rest(line))?;
        Some(&found[text.len()..])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn history(lines: &[&str]) -> History {
        let mut history = History::default();
        lines.iter().for_each(|line| history.push(line));
        history
    }

    #[test]
    fn blank_lines_and_consecutive_duplicates_are_skipped() {
        let history = history(&["a", "a", "  ", "b", "a"]);
        assert_eq!(history.lines, ["a", "b", "a"]);
        assert_eq!(
            (history.nth_newest(1), history.nth_newest(3), history.nth_newest(4)),
            (Some("a"), Some("a"), None)
        );
        assert_eq!(history.nth_newest(0), None);
    }

    #[test]
    fn two_tabs_keep_each_others_lines_without_a_limit_and_an_attempt_has_its_own() {
        let stores = Stores::in_memory();
        stores.write(HISTORY_PREFIX, "old\u{1e}two\nlines");
        let mut tabs = [("", "1"), ("", "2"), ("attempt ", "3")]
            .map(|(owner, visit)| History::load(&stores, owner, visit));
        let long = "x".repeat(100_000);
        for (tab, line) in [(0, "a"), (1, "b"), (2, "solution"), (0, long.as_str())] {
            tabs[tab].push(line);
            tabs[tab].save(&stores);
        }
        assert_eq!(History::load(&stores, "", "4").lines, ["old", "two\nlines", "a", &long, "b"]);
        assert_eq!(History::load(&stores, "attempt ", "4").lines, ["solution"]);

        (0..5_000).for_each(|number| tabs[1].push(&number.to_string()));
        tabs[1].save(&stores);
        assert_eq!(History::load(&stores, "", "4").len(), 5_005);
    }
}

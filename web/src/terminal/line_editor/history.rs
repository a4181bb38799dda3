//! The command history, oldest first, for the arrow keys, Ctrl-R and suggestions.

/// Limits on the number of lines and on their total bytes.
const LINES_MAX: usize = 1000;
const BYTES_MAX: usize = 512 * 1024;
/// Limits on the saved history: the bytes of one line, and the total bytes.
const SAVED_LINE_BYTES_MAX: usize = 2048;
const SAVED_BYTES_MAX: usize = 64 * 1024;
/// Separates entries in storage, since an entry may contain newlines.
const SEPARATOR: char = '\u{1e}';

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct History {
    lines: Vec<String>,
    bytes: usize,
}

impl History {
    /// Adds a line, unless it is blank or repeats the newest one.
    pub(crate) fn push(&mut self, line: &str) {
        if line.trim().is_empty() || self.lines.last().is_some_and(|newest| newest == line) {
            return;
        }
        self.bytes += line.len();
        self.lines.push(line.to_owned());
        while self.lines.len() > LINES_MAX || (self.bytes > BYTES_MAX && self.lines.len() > 1) {
            self.bytes -= self.lines.remove(0).len();
        }
    }

    /// Adds a line in place of the newest one, if that is `old`.
    pub(crate) fn replace(&mut self, old: &str, line: &str) {
        if self.lines.pop_if(|newest| newest == old).is_some() {
            self.bytes -= old.len();
        }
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

    /// Serialises the newest lines that fit the storage limits.
    pub(crate) fn to_storage(&self) -> String {
        let fits = |line: &&String| line.len() <= SAVED_LINE_BYTES_MAX && !line.contains(SEPARATOR);
        let mut remaining_bytes = SAVED_BYTES_MAX;
        let kept = self.lines.iter().rev().filter(fits).take_while(|line| {
            let needed = line.len() + 1;
            let enough = needed <= remaining_bytes;
            remaining_bytes = remaining_bytes.saturating_sub(needed);
            enough
        });
        let mut kept: Vec<&str> = kept.map(String::as_str).collect();
        kept.reverse();
        kept.join("\u{1e}")
    }

    /// Parses the output of [`History::to_storage`]. Any other text is also accepted as lines.
    pub(crate) fn from_storage(text: &str) -> History {
        let mut history = History::default();
        for line in text.split(SEPARATOR).filter(|line| line.len() <= SAVED_LINE_BYTES_MAX) {
            history.push(line);
        }
        history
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
    fn the_history_stays_within_its_limits() {
        let mut history = History::default();
        for number in 0..LINES_MAX + 5 {
            history.push(&number.to_string());
        }
        assert_eq!((history.len(), history.nth_newest(1)), (LINES_MAX, Some("1004")));
        for number in 0..20 {
            history.push(&format!("{number}{}", "\u{e9}".repeat(50_000)));
        }
        assert!(history.lines.iter().map(String::len).sum::<usize>() <= BYTES_MAX);
        assert_eq!(history.lines.iter().map(String::len).sum::<usize>(), history.bytes);
        let huge = "x".repeat(BYTES_MAX * 2);
        history.push(&huge);
        assert_eq!(history.lines, [huge], "the newest line always stays");
    }

    #[test]
    fn storage_brings_lines_back_and_leaves_the_long_ones_out() {
        let long = "x".repeat(SAVED_LINE_BYTES_MAX + 1);
        let before = history(&["a b", "two\nlines", &long, "odd\u{1e}one", "\u{e9}"]);
        let after = History::from_storage(&before.to_storage());
        assert_eq!(after.lines, ["a b", "two\nlines", "\u{e9}"]);
        let mut many = History::default();
        for number in 0..1000 {
            many.push(&format!("{number:0>200}"));
        }
        let stored = many.to_storage();
        assert!(stored.len() <= SAVED_BYTES_MAX && stored.len() > SAVED_BYTES_MAX / 2);
        assert!(stored.ends_with("999"), "the newest are kept");
        assert_eq!(History::from_storage("").len(), 0);
    }
}

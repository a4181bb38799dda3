//! Tab completion, as a pure state machine.
//!
//! The first Tab requests candidates. A single candidate is inserted; with several, their longest
//! common prefix is. The next Tab lists them. Selecting a candidate shows it in the line at once,
//! and typing on accepts it.

use host_query::{Candidate, Completion};

/// A line and its cursor in bytes.
pub(crate) type Line = (String, usize);

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum TabCompletion {
    #[default]
    Idle,
    /// A completion request for this line is in flight.
    Pending {
        call: u64,
        line: Line,
        /// Tab was pressed again meanwhile, so list the candidates as soon as they arrive.
        pressed_again: bool,
    },
    /// Several candidates for this line; the next Tab lists them.
    Ambiguous {
        line: Line,
        completion: Completion,
    },
    Listed(CandidateList),
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct CandidateList {
    /// The line without any of the candidates.
    line: Line,
    pub(crate) completion: Completion,
    pub(crate) chosen: Option<usize>,
}

/// The result of pressing Tab.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum TabOutcome {
    Request,
    /// The list was opened or its selection moved. Holds the new line, if it changed.
    Shown(Option<Line>),
}

impl TabCompletion {
    pub(crate) fn press_tab(&mut self, line: Line, back: bool) -> TabOutcome {
        match std::mem::take(self) {
            TabCompletion::Ambiguous { line: of, completion } if of == line => {
                *self = TabCompletion::Listed(CandidateList { line, completion, chosen: None });
                TabOutcome::Shown(None)
            }
            TabCompletion::Listed(mut listed) => {
                let line = listed.move_selection(if back { -1 } else { 1 });
                *self = TabCompletion::Listed(listed);
                TabOutcome::Shown(Some(line))
            }
            // Keep at most one request in flight.
            TabCompletion::Pending { call, line: of, .. } if of == line => {
                *self = TabCompletion::Pending { call, line, pressed_again: true };
                TabOutcome::Shown(None)
            }
            _ => TabOutcome::Request,
        }
    }

    /// Handles a completion response. `line` is the current line; returns the new one if it
    /// changes.
    pub(crate) fn receive_reply(
        &mut self,
        call: u64,
        completion: &Completion,
        line: Line,
    ) -> Option<Line> {
        let pressed_again = match self {
            TabCompletion::Pending { call: pending_call, line: of, pressed_again }
                if *pending_call == call && *of == line =>
            {
                *pressed_again
            }
            // Stale response: the line has changed, or no such request is pending.
            _ => return None,
        };
        *self = TabCompletion::Idle;
        let (text, cursor) = &line;
        let start = completion.start as usize;
        if start > *cursor || !text.is_char_boundary(start) {
            return None;
        }
        let put = match completion.candidates.as_slice() {
            [] => return None,
            [only] if !completion.more => return Some(replace_to_cursor(&line, start, &only.text)),
            // The list is truncated, so the common prefix is unknown.
            _ if completion.more => "",
            all => common_prefix(all),
        };
        let typed = &text[start..*cursor];
        let next = (put.len() > typed.len()).then(|| replace_to_cursor(&line, start, put));
        let line = next.clone().unwrap_or(line);
        let completion = completion.clone();
        *self = if pressed_again {
            TabCompletion::Listed(CandidateList { line, completion, chosen: None })
        } else {
            TabCompletion::Ambiguous { line, completion }
        };
        next
    }

    /// Moves the selection and returns the resulting line, or `None` if no list is open.
    pub(crate) fn move_selection(&mut self, way: isize) -> Option<Line> {
        match self {
            TabCompletion::Listed(listed) => Some(listed.move_selection(way)),
            _ => None,
        }
    }

    /// Closes the list and returns the line with the clicked candidate.
    pub(crate) fn pick_candidate(&mut self, index: usize) -> Option<Line> {
        match std::mem::take(self) {
            TabCompletion::Listed(listed) => listed.line_with_candidate(index),
            _ => None,
        }
    }

    /// Closes the list (Esc) and returns the original line, or `None` if no list was open.
    pub(crate) fn cancel(&mut self) -> Option<Line> {
        match std::mem::take(self) {
            TabCompletion::Listed(listed) => Some(listed.line),
            _ => None,
        }
    }

    pub(crate) fn candidate_list(&self) -> Option<&CandidateList> {
        match self {
            TabCompletion::Listed(listed) => Some(listed),
            _ => None,
        }
    }
}

impl CandidateList {
    fn move_selection(&mut self, way: isize) -> Line {
        let count = self.completion.candidates.len().max(1);
        let next = match self.chosen {
            None if way < 0 => count - 1,
            None => 0,
            Some(at) => (at + count).saturating_add_signed(way) % count,
        };
        self.chosen = Some(next);
        self.line_with_candidate(next).unwrap_or_else(|| self.line.clone())
    }

    fn line_with_candidate(&self, index: usize) -> Option<Line> {
        let candidate = self.completion.candidates.get(index)?;
        Some(replace_to_cursor(&self.line, self.completion.start as usize, &candidate.text))
    }
}

/// Replaces the text from `start` to the cursor with `put`.
fn replace_to_cursor((text, cursor): &Line, start: usize, put: &str) -> Line {
    (format!("{}{put}{}", &text[..start], &text[*cursor..]), start + put.len())
}

/// The longest common prefix. It never ends inside a character or after a lone `\`.
fn common_prefix(all: &[Candidate]) -> &str {
    let Some((first, rest)) = all.split_first() else { return "" };
    let mut length = first.text.len();
    for candidate in rest {
        let pairs = first.text.char_indices().zip(candidate.text.chars());
        let same = pairs.take_while(|((_, a), b)| a == b).last();
        length = length.min(same.map_or(0, |((at, c), _)| at + c.len_utf8()));
    }
    let found = &first.text[..length];
    let slashes = found.len() - found.trim_end_matches('\\').len();
    &found[..length - slashes % 2]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn completion(start: u32, texts: &[&str]) -> Completion {
        let candidate = |text: &&str| Candidate {
            text: (*text).into(),
            shown: (*text).into(),
            about: "".into(),
        };
        Completion { start, candidates: texts.iter().map(candidate).collect(), more: false }
    }

    fn line(text: &str) -> Line {
        (text.into(), text.len())
    }

    /// The line and the state after one Tab that is answered with these candidates.
    fn complete_once(text: &str, start: u32, texts: &[&str]) -> (String, TabCompletion) {
        let mut tab = TabCompletion::Idle;
        assert_eq!(tab.press_tab(line(text), false), TabOutcome::Request);
        tab = TabCompletion::Pending { call: 7, line: line(text), pressed_again: false };
        let next = tab.receive_reply(7, &completion(start, texts), line(text));
        (next.map_or(text.into(), |(text, _)| text), tab)
    }

    #[test]
    fn tab_inserts_the_only_candidate_or_the_common_prefix() {
        for (text, start, texts, expected) in [
            ("etcdctl pu", 8, vec!["put "], "etcdctl put "),
            ("etcdctl ", 8, vec![], "etcdctl "),
            ("cat f", 4, vec!["file-a ", "file-b "], "cat file-"),
            ("cat file-", 4, vec!["file-a ", "file-b "], "cat file-"),
            ("get \u{e9}", 4, vec!["\u{e9}\u{e8}a", "\u{e9}\u{e9}b"], "get \u{e9}"),
            ("cat a", 4, vec!["a\\ b ", "a\\$c "], "cat a"),
            ("cat a", 4, vec!["a\\\\b ", "a\\\\c "], "cat a\\\\"),
            ("x", 0, vec!["y1", "z1"], "x"),
            ("x", 9, vec!["y1"], "x"),
        ] {
            assert_eq!(complete_once(text, start, &texts).0, expected, "{text}");
        }
    }

    #[test]
    fn text_after_the_cursor_is_kept() {
        let mut tab =
            TabCompletion::Pending { call: 1, line: ("lab ki m1".into(), 6), pressed_again: false };
        let next = tab.receive_reply(1, &completion(4, &["kill "]), ("lab ki m1".into(), 6));
        assert_eq!(next, Some(("lab kill  m1".into(), 9)));
    }

    #[test]
    fn a_truncated_list_inserts_no_common_prefix() {
        let mut tab = TabCompletion::Pending { call: 1, line: line("get k"), pressed_again: false };
        let some = Completion { more: true, ..completion(4, &["k100 ", "k101 "]) };
        assert_eq!(tab.receive_reply(1, &some, line("get k")), None);
        assert_eq!(tab.press_tab(line("get k"), false), TabOutcome::Shown(None));
        assert!(tab.candidate_list().is_some());
    }

    #[test]
    fn the_second_tab_lists_and_further_ones_choose() {
        let (text, mut tab) = complete_once("lab s", 4, &["settle ", "speed ", "start "]);
        assert_eq!(text, "lab s");
        assert_eq!(tab.press_tab(line("lab s"), false), TabOutcome::Shown(None));
        assert_eq!(tab.candidate_list().map(|l| l.chosen), Some(None));
        let chosen = |pressed| match pressed {
            TabOutcome::Shown(Some((text, _))) => text,
            other => panic!("{other:?}"),
        };
        assert_eq!(chosen(tab.press_tab(line("lab s"), false)), "lab settle ");
        assert_eq!(chosen(tab.press_tab(line("lab settle "), false)), "lab speed ");
        assert_eq!(chosen(tab.press_tab(line("lab speed "), true)), "lab settle ");
        assert_eq!(tab.move_selection(-1), Some(line("lab start ")), "around the end");
        assert_eq!(tab.move_selection(1), Some(line("lab settle ")));
        assert_eq!(tab.cancel(), Some(line("lab s")));
        assert_eq!((tab.cancel(), tab.move_selection(1)), (None, None));
    }

    #[test]
    fn two_quick_tabs_list_as_soon_as_the_answer_comes() {
        let mut tab = TabCompletion::Pending { call: 7, line: line("cat f"), pressed_again: false };
        assert_eq!(tab.press_tab(line("cat f"), false), TabOutcome::Shown(None));
        let next = tab.receive_reply(7, &completion(4, &["file-a ", "file-b "]), line("cat f"));
        assert_eq!(next, Some(line("cat file-")));
        assert_eq!(tab.candidate_list().map(|l| l.chosen), Some(None));
    }

    #[test]
    fn a_click_takes_its_candidate() {
        let (_, mut tab) = complete_once("lab s", 4, &["settle ", "speed "]);
        tab.press_tab(line("lab s"), false);
        assert_eq!(tab.pick_candidate(1), Some(line("lab speed ")));
        assert_eq!(tab, TabCompletion::Idle);
    }

    #[test]
    fn a_stale_response_is_ignored() {
        for (call, now) in [(1, line("lab s")), (2, line("lab st"))] {
            let mut tab =
                TabCompletion::Pending { call: 2, line: line("lab s"), pressed_again: false };
            assert_eq!(tab.receive_reply(call, &completion(4, &["start "]), now), None);
        }
        let (_, mut tab) = complete_once("lab s", 4, &["settle ", "speed "]);
        assert_eq!(
            tab.press_tab(line("lab se"), false),
            TabOutcome::Request,
            "another line, another question"
        );
    }
}

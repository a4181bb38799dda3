//! nano's screen: the title bar, the text, the status bar and two rows of shortcuts.

use super::{Nano, Question};
use crate::buffer::Pos;
use crate::screen::{Row, Screen, Style, wrap};
use crate::window::Overlay;

/// In columns of two, the most important first.
const SHORTCUTS: [(&str, &str); 16] = [
    ("^G", "Help"),
    ("^X", "Exit"),
    ("^O", "Write Out"),
    ("^R", "Read File"),
    ("M-W", "Where Is"),
    ("^\\", "Replace"),
    ("^K", "Cut"),
    ("^U", "Paste"),
    ("^C", "Location"),
    ("^/", "Go To Line"),
    ("M-U", "Undo"),
    ("M-E", "Redo"),
    ("M-A", "Set Mark"),
    ("M-6", "Copy"),
    ("^A", "Home"),
    ("^E", "End"),
];
const SHORTCUT_WIDTH: usize = 15;

const HELP: [&str; 11] = [
    "^ means Ctrl. M- means Alt, or Esc followed by the key.",
    "",
    "^O  Write the file          ^S  Save without asking",
    "^X  Exit                    ^R  Insert another file",
    "M-W Search                  ^\\  Replace",
    "^K  Cut the line            ^U  Paste",
    "M-A Start a selection       M-6 Copy the line",
    "M-U Undo                    M-E Redo",
    "M-3 Comment the line        M-N Show line numbers",
    "",
    "^W also searches, but most browsers close the tab instead.",
];

impl Nano {
    pub(super) fn draw(&self) -> Screen {
        let window = &self.window;
        let width = self.window.width;
        let selection = match self.question {
            Some(Question::ReplaceThis(_)) => {
                let Pos { line, col } = window.cursor;
                Some((window.cursor, Pos::new(line, col + self.needle.chars().count())))
            }
            _ => self.selection(),
        };
        let columns = |line: usize| match selection {
            Some((start, end)) if (start.line..=end.line).contains(&line) => {
                let first = if line == start.line { start.col } else { 0 };
                first..if line == end.line { end.col } else { usize::MAX }
            }
            _ => 0..0,
        };
        let shows_cursor = self.question.is_none();
        let mut rows = vec![self.title_bar()];
        rows.extend(match self.question {
            Some(Question::Help) => HELP.map(|line| Row::from_text(line, Style::Plain)).into(),
            _ => window.draw_rows(&Overlay {
                shows_cursor,
                matches: None,
                selection: &columns,
                filler: "",
            }),
        });
        let (status, mut bar) = self.status_bar();
        bar.drain(..bar.len().saturating_sub(window.height + 1));
        rows.resize(window.height + 2 - bar.len(), Row::default());
        rows.extend(bar);
        let shortcuts: &[(&str, &str)] = match self.question {
            None => &SHORTCUTS,
            Some(Question::Help) => &[("^X", "Close")],
            Some(Question::ReplaceThis(_)) => {
                &[(" Y", "Yes"), (" N", "No"), (" A", "All"), ("^C", "Cancel")]
            }
            Some(Question::SaveBeforeExit | Question::Overwrite { .. }) => {
                &[(" Y", "Yes"), (" N", "No"), ("", ""), ("^C", "Cancel")]
            }
            Some(_) => &[("Enter", "Confirm"), ("^C", "Cancel")],
        };
        for first in 0..2 {
            let mut row = Row::default();
            let shown = shortcuts.iter().skip(first).step_by(2).take(width / SHORTCUT_WIDTH);
            for (column, (key, label)) in shown.enumerate() {
                row.pad(column * SHORTCUT_WIDTH, Style::Plain);
                row.push_str(key, Style::Inverse);
                row.push_str(&format!(" {label}"), Style::Plain);
            }
            rows.push(row);
        }
        Screen { rows, status }
    }

    fn title_bar(&self) -> Row {
        let width = self.window.width;
        let name =
            format!("{}{}", self.name, if self.window.buffer.is_modified() { " *" } else { "" });
        let length = name.chars().count();
        let mut row = Row::from_text(
            if length + 16 <= width { "  GNU nano 7.2  " } else { "" },
            Style::Inverse,
        );
        row.pad(width.saturating_sub(length) / 2, Style::Inverse);
        row.push_str(
            &name.chars().skip(length.saturating_sub(width)).collect::<String>(),
            Style::Inverse,
        );
        row.pad(width, Style::Inverse);
        row
    }

    /// The text of the prompt or message, and its rows.
    fn status_bar(&self) -> (String, Vec<Row>) {
        let width = self.window.width;
        let previous =
            if self.needle.is_empty() { String::new() } else { format!(" [{}]", self.needle) };
        let (label, has_field) = match &self.question {
            None | Some(Question::Help) => {
                let (text, style) = self.message.clone().unwrap_or_default();
                let mut row = Row::default();
                row.pad(width.saturating_sub(text.chars().count()) / 2, Style::Plain);
                row.push_str(&text, style);
                let rows =
                    if row.width() > width { wrap(&text, style, None, width) } else { vec![row] };
                return (text, rows);
            }
            Some(Question::SaveBeforeExit) => ("Save modified buffer? ".into(), false),
            Some(Question::Overwrite { name, .. }) => {
                (format!("File \"{name}\" exists; OVERWRITE? "), false)
            }
            Some(Question::ReplaceThis(_)) => ("Replace this instance? ".into(), false),
            Some(Question::FileName { .. }) => ("File Name to Write: ".into(), true),
            Some(Question::InsertFile) => ("File to insert [from ./]: ".into(), true),
            Some(Question::Search) => (format!("Search{previous}: "), true),
            Some(Question::SearchToReplace) => (format!("Search (to replace){previous}: "), true),
            Some(Question::ReplaceWith) => ("Replace with: ".into(), true),
            Some(Question::GoToLine) => ("Enter line number, column number: ".into(), true),
        };
        let (typed, cursor) =
            if has_field { (self.field.text(), self.field.cursor) } else { Default::default() };
        let cursor = label.chars().count() + cursor;
        let mut rows = wrap(&format!("{label}{typed}"), Style::Inverse, Some(cursor), width);
        rows.iter_mut().for_each(|row| row.pad(width, Style::Inverse));
        (label, rows)
    }
}

//! vim's screen: the text, and a last row with the mode, message or prompt and the ruler.

use super::operator::Region;
use super::{RegionShape, Vim};
use crate::Key;
use crate::screen::{Screen, Style, wrap};
use crate::window::Overlay;

const RULER_WIDTH: usize = 18;
const SHOWCMD_WIDTH: usize = 11;

impl Vim {
    pub(super) fn draw(&self) -> Screen {
        let window = &self.window;
        let typed = self.prompt.as_ref().and_then(|prompt| self.incsearch_pattern(prompt));
        let highlights =
            self.options.hlsearch && self.search.is_highlighted && !self.search.pattern.is_empty();
        let matches = typed
            .or_else(|| highlights.then(|| self.compile_pattern(&self.search.pattern).ok())?);
        let pending_match =
            self.pending_substitution.as_ref().and_then(|confirming| confirming.next_match());
        let pending_match =
            pending_match.map(|(start, end)| Region::new(start, end, RegionShape::Chars));
        let region = pending_match.or(self.selected_region());
        let selection = |line: usize| match &region {
            Some(region) if region.lines().contains(&line) => {
                let span = self.region_span_in_line(region, line);
                let has_newline = region.shape == RegionShape::Lines
                    || region.shape == RegionShape::Chars && line < region.end.line;
                span.start..span.end + usize::from(has_newline)
            }
            _ => 0..0,
        };
        let shows_cursor = self.prompt.is_none() && self.pending_substitution.is_none();
        let overlay =
            Overlay { shows_cursor, matches: matches.as_ref(), selection: &selection, filler: "~" };
        let mut rows = window.draw_rows(&overlay);
        let (status, style, cursor) = self.status_line();
        let mut last_rows = wrap(&status, style, cursor, window.width);
        if let ([row], None) = (&mut last_rows[..], cursor) {
            let keys: Vec<char> =
                self.pending.iter().map(Key::to_string).collect::<String>().chars().collect();
            let keys: String =
                keys[keys.len().saturating_sub(SHOWCMD_WIDTH - 1)..].iter().collect();
            let ruler = self.ruler();
            for text in [format!("{keys:SHOWCMD_WIDTH$}{ruler}"), ruler] {
                let length = text.chars().count();
                if row.width() + length < window.width {
                    row.pad(window.width - length, Style::Plain);
                    row.push_str(&text, Style::Plain);
                }
            }
        }
        // A long message or command covers the end of the text.
        last_rows.drain(..last_rows.len().saturating_sub(window.height + 1));
        rows.truncate(window.height + 1 - last_rows.len());
        rows.extend(last_rows);
        Screen { rows, status }
    }

    /// The text of the last row, its style, and the cursor if it is there.
    fn status_line(&self) -> (String, Style, Option<usize>) {
        if let Some(prompt) = &self.prompt {
            let text = format!("{}{}", prompt.kind, prompt.field.text());
            return (text, Style::Plain, Some(prompt.field.cursor + 1));
        }
        if let Some(confirming) = &self.pending_substitution {
            let text = format!("replace with {} (y/n/a/q/l)?", confirming.replacement);
            let end = text.chars().count();
            return (text, Style::Mode, Some(end));
        }
        let mode = match (&self.insert, self.selection.map(|selection| selection.shape)) {
            (Some(insert), _) if insert.replaced.is_some() => "-- REPLACE --",
            (Some(_), _) if self.options.paste => "-- INSERT (paste) --",
            (Some(_), _) => "-- INSERT --",
            (_, Some(RegionShape::Chars)) => "-- VISUAL --",
            (_, Some(RegionShape::Lines)) => "-- VISUAL LINE --",
            (_, Some(RegionShape::Block)) => "-- VISUAL BLOCK --",
            _ if self.resume_insert.is_some() => "-- (insert) --",
            _ => "",
        };
        let recording = self.recording.as_ref().map(|(name, _)| format!("recording @{name}"));
        let mode = format!("{mode}{}", recording.unwrap_or_default());
        match self.message.clone() {
            Some((text, Style::Error)) => {
                (format!("{mode} {text}").trim_start().into(), Style::Error, None)
            }
            Some((text, style)) if mode.is_empty() => (text, style, None),
            _ => (mode, Style::Mode, None),
        }
    }

    fn ruler(&self) -> String {
        let window = &self.window;
        let cursor = self.window.cursor;
        let column = window.column_of(cursor) + 1;
        let col = if window.cursor_line().is_empty() && self.insert.is_none() {
            0
        } else {
            cursor.col + 1
        };
        let columns = if col == column { col.to_string() } else { format!("{col}-{column}") };
        let part = match (window.top, window.buffer.last_line_index() - window.bottom_line()) {
            (0, 0) => "All".into(),
            (0, _) => "Top".into(),
            (_, 0) => "Bot".into(),
            (above, below) => format!("{:2}%", 100 * above / (above + below)),
        };
        format!("{:1$} {part} ", format!("{},{columns}", cursor.line + 1), RULER_WIDTH - 5)
    }
}

//! Syntax colouring, one line at a time: YAML, and comments in other files.

use crate::buffer::{indent_len, is_blank};
use crate::screen::Style;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Syntax {
    Off,
    Comments,
    Yaml,
}

impl Syntax {
    pub(crate) fn detect(name: &str, text: &str) -> Syntax {
        let is_yaml = name.ends_with(".yaml") || name.ends_with(".yml");
        if is_yaml || text.starts_with("apiVersion:") { Syntax::Yaml } else { Syntax::Comments }
    }

    /// The style of each character.
    pub(crate) fn highlight_line(self, line: &[char]) -> Vec<Style> {
        let mut styles = vec![Style::Plain; line.len()];
        let start = indent_len(line);
        if self != Syntax::Off && line.get(start) == Some(&'#') {
            styles[start..].fill(Style::Comment);
        } else if self == Syntax::Yaml {
            highlight_yaml(line, start, &mut styles);
        }
        styles
    }
}

fn highlight_yaml(line: &[char], mut start: usize, styles: &mut [Style]) {
    let is_indicator = |at: usize, c: char| {
        line.get(at) == Some(&c) && line.get(at + 1).is_none_or(|next| is_blank(*next))
    };
    while is_indicator(start, '-') {
        styles[start] = Style::Punctuation;
        start += 1 + indent_len(&line[start + 1..]);
    }
    let mut quote = None;
    let mut colon = None;
    let mut end = line.len();
    for at in start..line.len() {
        let starts_word = at == start || is_blank(line[at - 1]);
        match (quote, line[at]) {
            (Some(open), c) if c == open => quote = None,
            (None, c @ ('"' | '\'')) if starts_word => quote = Some(c),
            (None, '#') if starts_word => {
                end = at;
                break;
            }
            (None, ':') if colon.is_none() && is_indicator(at, ':') => colon = Some(at),
            _ => {}
        }
    }
    styles[end..].fill(Style::Comment);
    if let Some(colon) = colon {
        styles[start..colon].fill(Style::Key);
        styles[colon] = Style::Punctuation;
        start = colon + 1;
    }
    let value: String = line[start..end].iter().collect();
    styles[start..end].fill(match value.trim() {
        "true" | "false" | "null" | "~" => Style::Constant,
        "---" | "|" | "|-" | ">" | ">-" | "{}" | "[]" => Style::Punctuation,
        value if value.starts_with(['"', '\'']) => Style::String,
        value if !value.is_empty() && value.bytes().all(|b| b.is_ascii_digit()) => Style::Constant,
        _ => Style::Plain,
    });
}

//! Loads documents with their comments and styles, so that they can be edited and written back.

use saphyr_parser::{Event, Parser, ScalarStyle};

use crate::{Builder, Document, Error, Node, Scalar, scalar_of};

/// Loads all documents; at least one. Rejects anchors and tags, which would be lost on writing.
pub fn load_with_comments(
    text: &str,
    max_depth: usize,
    max_events: usize,
) -> Result<Vec<Document>, Error> {
    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    let is_header = |line: &&str| matches!(line.trim(), "" | "---") || line.trim().starts_with('#');
    let mut header: String = text.split_inclusive('\n').take_while(is_header).collect();
    let chars: Vec<char> = text.chars().collect();
    let mut events = Vec::new();
    let mut scanned = header.chars().count();
    // The parser drops comments. They are in the gaps between scalars, where every `#` starts one.
    let mut comments = |events: &mut Vec<(Event<'_>, Scalar, bool)>, start: usize, end: usize| {
        let gap: String =
            chars.get(scanned..start.min(chars.len())).unwrap_or_default().iter().collect();
        let starts_line = scanned == 0
            || chars[..scanned.min(chars.len())].iter().rfind(|c| **c != ' ') == Some(&'\n');
        scanned = scanned.max(end);
        let mut head: Vec<String> = Vec::new();
        for (number, line) in gap.split('\n').enumerate() {
            let previous = events.iter_mut().rev().find(|(_, scalar, _)| is_written(scalar));
            match (line.find('#').map(|at| line[at..].trim_end()), previous) {
                (Some(comment), Some((_, scalar, _))) if number == 0 && !starts_line => {
                    scalar.line += &format!(" {comment}");
                }
                (Some(comment), _) => head.push(comment.into()),
                (None, _) if head.last().is_some_and(|last| !last.is_empty()) => {
                    head.push(String::new())
                }
                (None, _) => {}
            }
        }
        head.pop_if(|last| last.is_empty());
        head
    };
    for event in Parser::new_from_str(&text) {
        let (event, span) = event.map_err(Error::Syntax)?;
        let start = span.start.index();
        let end = span.end.index();
        let mut scalar = scalar_of(&event);
        match &event {
            Event::Scalar(_, _, 0, None) if !is_written(&scalar) => {}
            Event::Scalar(_, style, 0, None) => {
                // The span of a quoted scalar includes the comment after it.
                let end = closing_quote(&chars, start, *style).unwrap_or(end);
                scalar.head = comments(&mut events, start, end);
            }
            Event::DocumentEnd => scalar.head = comments(&mut events, start, start),
            Event::SequenceStart(0, None) | Event::MappingStart(0, None) => {}
            Event::Scalar(..)
            | Event::SequenceStart(..)
            | Event::MappingStart(..)
            | Event::Alias(_) => {
                return Err(Error::Anchor);
            }
            _ => {}
        }
        events.push((event, scalar, end > start && matches!(chars.get(start), Some('[' | '{'))));
        if events.len() > max_events {
            return Err(Error::TooLarge);
        }
    }
    let mut documents = Vec::new();
    let mut root = None;
    let mut builder = Builder { max_depth, ..Builder::default() };
    for (event, scalar, is_flow) in events {
        match root.take() {
            // The event after a root node is the end of its document.
            Some(root) => {
                let header = std::mem::take(&mut header);
                documents.push(Document { header, root, foot: scalar.head });
            }
            None => root = builder.push(&event, scalar, is_flow)?,
        }
    }
    if documents.is_empty() {
        let root = Node::Scalar(Scalar::new("", ScalarStyle::Plain));
        documents.push(Document { header, root, foot: Vec::new() });
    }
    Ok(documents)
}

/// The position after a quoted scalar that begins at `start`; `None` for other styles.
fn closing_quote(chars: &[char], start: usize, style: ScalarStyle) -> Option<usize> {
    let mut at = start + 1;
    loop {
        match (style, chars.get(at..)?) {
            (ScalarStyle::SingleQuoted, ['\'', '\'', ..])
            | (ScalarStyle::DoubleQuoted, ['\\', ..]) => at += 2,
            (ScalarStyle::SingleQuoted, ['\'', ..]) | (ScalarStyle::DoubleQuoted, ['"', ..]) => {
                return Some(at + 1);
            }
            (ScalarStyle::SingleQuoted | ScalarStyle::DoubleQuoted, _) => at += 1,
            _ => return None,
        }
    }
}

/// False for the null that stands for a missing value.
fn is_written(scalar: &Scalar) -> bool {
    !scalar.text.is_empty() || scalar.style != ScalarStyle::Plain
}

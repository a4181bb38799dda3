//! Turns the events of `pulldown-cmark` into a tree whose nodes know their lines.

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag};

use super::Located;

const OPTIONS: Options =
    Options::ENABLE_TABLES.union(Options::ENABLE_STRIKETHROUGH).union(Options::ENABLE_TASKLISTS);
/// Deeper nesting would overflow the stack of the recursive converter, and of the page.
const DEPTH_MAX: usize = 24;
/// Bounds the time that [`normalise`] takes. The HTML blocks that remain become plain text.
const PASSES_MAX: usize = 100;

pub(super) struct Node<'t> {
    /// Never an `Event::End`. Only an `Event::Start` has children.
    pub(super) event: Event<'t>,
    pub(super) line: u32,
    pub(super) is_at_line_start: bool,
    pub(super) source: &'t str,
    pub(super) children: Vec<Node<'t>>,
}

/// Prepares a text for [`parse`], without changing its line numbers.
///
/// An HTML block can swallow headings up to the end of the file. Lessons show HTML as text, so the
/// `<` that starts such a block is escaped. That can uncover another block on the next line.
pub(super) fn normalise(source: &str) -> String {
    // macOS types a non-breaking space if Option is still held, and text copied from a web page has
    // them too. They are invisible, but neither Markdown nor the shell treats them as spaces.
    let mut text = source.replace('\u{a0}', " ");
    for _ in 0..PASSES_MAX {
        let events = Parser::new_ext(&text, OPTIONS).into_offset_iter();
        let blocks = events.filter(|(event, _)| matches!(event, Event::Start(Tag::HtmlBlock)));
        let starts: Vec<usize> =
            blocks.filter_map(|(_, at)| Some(at.start + text[at].find('<')?)).collect();
        if starts.is_empty() {
            break;
        }
        starts.into_iter().rev().for_each(|at| text.insert(at, '\\'));
    }
    text
}

/// The top-level blocks of a text.
pub(super) fn parse<'t>(text: &'t str, errors: &mut Vec<Located<String>>) -> Vec<Node<'t>> {
    let line_starts: Vec<usize> =
        std::iter::once(0).chain(text.match_indices('\n').map(|(at, _)| at + 1)).collect();
    let mut blocks = Vec::new();
    let mut open = Vec::<Node<'t>>::new();
    let mut skipped = 0_usize;
    for (event, range) in Parser::new_ext(text, OPTIONS).into_offset_iter() {
        let line = line_starts.partition_point(|start| *start <= range.start);
        let node = Node {
            event,
            line: u32::try_from(line).unwrap_or(u32::MAX),
            is_at_line_start: line_starts[line - 1] == range.start,
            source: &text[range],
            children: Vec::new(),
        };
        let complete = match node.event {
            Event::Start(_) if open.len() == DEPTH_MAX => {
                if skipped == 0 {
                    errors.push((node.line, "this text is nested too deeply".into()));
                }
                skipped += 1;
                None
            }
            Event::Start(_) => {
                if open.is_empty() && is_unclosed_fence(&node) {
                    errors.push((node.line, "this code block is never closed".into()));
                }
                open.push(node);
                None
            }
            Event::End(_) if skipped > 0 => {
                skipped -= 1;
                None
            }
            Event::End(_) => open.pop(),
            _ => Some(node),
        };
        open.last_mut().map_or(&mut blocks, |parent| &mut parent.children).extend(complete);
    }
    blocks
}

/// CommonMark lets such a block run to the end of the file, which would hide all later steps.
fn is_unclosed_fence(node: &Node<'_>) -> bool {
    let mut lines = node.source.trim().lines().map(str::trim);
    let opening = lines.next().and_then(|line| line.get(..3)).unwrap_or_default();
    let closes = |line: &str| line.starts_with(opening) && line.trim_matches(['`', '~']).is_empty();
    matches!(node.event, Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(_))))
        && !lines.next_back().is_some_and(closes)
}

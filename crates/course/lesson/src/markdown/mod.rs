//! Converts Markdown into [`Block`]s: CommonMark, with GitHub's tables, strikethrough and task
//! lists. Raw HTML stays visible text.

mod targets;
#[cfg(test)]
mod tests;
mod tree;

use lesson_data::{Alignment, Block, Inline};
use pulldown_cmark::{CodeBlockKind, Event, LinkType, Tag};

use crate::sources::Images;
use tree::Node;

/// An item with its line number.
pub(crate) type Located<T> = (u32, T);

/// A top-level part of a section.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Piece {
    Block(Block),
    /// The commands of a [`Block::Command`] in the preceding block, for the check.
    Commands(Fence, Vec<String>),
    /// A task list item: whether this option of a question is correct, its text, and why it is wrong.
    Option(bool, Vec<Inline>, Vec<Inline>),
}

/// How the commands in a fenced block are checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fence {
    /// `sh`: they must appear in one of the ways.
    Attempt,
    /// `run`: they are run after the step's solution.
    Run,
    /// `run fails`
    RunFails,
}

/// A heading of level 1 to 3, and the text up to the next one.
#[derive(Default)]
pub(crate) struct Section {
    pub(crate) line: u32,
    /// 0 for the text before the first heading.
    pub(crate) level: usize,
    pub(crate) heading: String,
    pub(crate) body: Vec<Located<Piece>>,
}

/// Parses a text in the directory `dir`. Adds errors to `errors` and continues.
pub(crate) fn parse_sections(
    source: &str,
    dir: &str,
    images: &Images,
    errors: &mut Vec<Located<String>>,
) -> Vec<Section> {
    let text = tree::normalise(source);
    let nodes = tree::parse(&text, errors);
    let mut converter = Converter { dir, images, errors, commands: Vec::new() };
    let mut sections = Vec::new();
    let mut current = Section::default();
    let mut nodes = nodes.iter().peekable();
    while let Some(node) = nodes.next() {
        if let Some(level) = section_level(node) {
            let heading = plain_text(&converter.convert_inlines(&node.children)).trim().to_string();
            // A paragraph directly above a rule is an underlined heading, but not a section.
            let is_keyword =
                heading.starts_with("step ") || heading == "quiz" || heading == "debrief";
            if node.source.trim_start().starts_with('#') || is_keyword || sections.is_empty() {
                let next = Section { line: node.line, level, heading, body: Vec::new() };
                sections.push(std::mem::replace(&mut current, next));
                continue;
            }
        }
        let is_last = nodes.peek().is_none_or(|next| section_level(next).is_some());
        current.body.extend(converter.convert_top_level(node, is_last));
    }
    sections.push(current);
    sections
}

/// Parses a short text without images, such as a scene's description, into one paragraph.
pub(crate) fn parse_paragraph(source: &str, errors: &mut Vec<Located<String>>) -> Vec<Inline> {
    let text = tree::normalise(&source.lines().map(str::trim).collect::<Vec<_>>().join(" "));
    let nodes = tree::parse(&text, errors);
    let mut converter = Converter { dir: "", images: &Images::new(), errors, commands: Vec::new() };
    let blocks = converter.convert_blocks(&nodes);
    blocks.iter().flat_map(Block::prose).flatten().cloned().collect()
}

/// The text without markup.
pub(crate) fn plain_text(words: &[Inline]) -> String {
    Inline::plain_text(words)
}

fn section_level(node: &Node<'_>) -> Option<usize> {
    let Event::Start(Tag::Heading { level, .. }) = node.event else { return None };
    Some(level as usize).filter(|level| *level <= 3)
}

/// Whether a list item is a ticked or an empty box.
fn task_marker(item: &Node<'_>) -> Option<bool> {
    match item.children.first()? {
        Node { event: Event::TaskListMarker(is_ticked), .. } => Some(*is_ticked),
        node @ Node { event: Event::Start(Tag::Paragraph), .. } => task_marker(node),
        _ => None,
    }
}

fn is_block(node: &Node<'_>) -> bool {
    match &node.event {
        Event::Start(Tag::Emphasis | Tag::Strong | Tag::Strikethrough) => false,
        Event::Start(Tag::Link { .. } | Tag::Image { .. }) => false,
        event => matches!(event, Event::Start(_) | Event::Rule),
    }
}

struct Converter<'c> {
    dir: &'c str,
    images: &'c Images,
    errors: &'c mut Vec<Located<String>>,
    /// The command blocks in the current top-level block.
    commands: Vec<Located<Piece>>,
}

impl Converter<'_> {
    /// Converts a top-level block. `is_last` is true if it ends its section.
    fn convert_top_level(&mut self, node: &Node<'_>, is_last: bool) -> Vec<Located<Piece>> {
        let mut pieces = Vec::new();
        match node.event {
            Event::Start(Tag::List(start)) => {
                let is_option = |item: &Node<'_>| task_marker(item).is_some();
                for items in node.children.chunk_by(|a, b| !is_option(a) && !is_option(b)) {
                    let item = &items[0];
                    let ends =
                        is_last && node.children.last().is_some_and(|it| it.line == item.line);
                    match task_marker(item) {
                        Some(is_right) => pieces.extend(self.convert_option(item, is_right, ends)),
                        None => {
                            pieces.push((item.line, Piece::Block(self.convert_list(start, items))))
                        }
                    }
                }
            }
            _ => pieces.push((node.line, Piece::Block(self.convert_block(node)))),
        }
        pieces.append(&mut self.commands);
        pieces
    }

    /// CommonMark continues a list item on an unindented line. If nothing follows the last option,
    /// that line is the question's explanation instead.
    fn convert_option(
        &mut self,
        item: &Node<'_>,
        is_right: bool,
        ends_section: bool,
    ) -> Vec<Located<Piece>> {
        let nodes = &item.children;
        let is_unindented = |node: &Node<'_>| ends_section && node.is_at_line_start;
        let (own, rest) =
            nodes.split_at(nodes.iter().position(is_unindented).unwrap_or(nodes.len()));
        let own = match own {
            [text @ .., Node { event: Event::SoftBreak, .. }] | text => text,
        };
        let (words, rebuttal) = match &self.convert_blocks(own)[..] {
            [Block::Paragraph(words)] if !words.is_empty() => (words.clone(), Vec::new()),
            [Block::Paragraph(words), Block::List { items, .. }]
                if !is_right && items.len() == 1 =>
            {
                (words.clone(), items[0].clone())
            }
            _ => {
                let text = "an option must be one paragraph of text; a wrong one may have one nested item that says why";
                self.errors.push((item.line, text.into()));
                Default::default()
            }
        };
        let rest = self.convert_blocks(rest).into_iter().map(Piece::Block);
        let pieces = [Piece::Option(is_right, words, rebuttal)].into_iter().chain(rest);
        pieces.map(|piece| (item.line, piece)).collect()
    }

    /// The items of a tight list hold their text without a paragraph around it.
    fn convert_blocks(&mut self, nodes: &[Node<'_>]) -> Vec<Block> {
        let convert = |nodes: &[Node<'_>]| match nodes {
            [node] if is_block(node) => self.convert_block(node),
            nodes => Block::Paragraph(self.convert_inlines(nodes)),
        };
        nodes.chunk_by(|a, b| !is_block(a) && !is_block(b)).map(convert).collect()
    }

    fn convert_block(&mut self, node: &Node<'_>) -> Block {
        let Event::Start(tag) = &node.event else { return Block::Rule };
        let children = &node.children;
        match tag {
            Tag::Heading { .. } => Block::Heading(self.convert_inlines(children)),
            Tag::BlockQuote(_) => Block::Quote(self.convert_blocks(children)),
            Tag::List(start) => self.convert_list(*start, children),
            Tag::CodeBlock(CodeBlockKind::Fenced(language)) => self.convert_code(node, language),
            Tag::CodeBlock(CodeBlockKind::Indented) => self.convert_code(node, ""),
            Tag::Table(columns) => {
                let alignments = columns.iter().map(|column| match column {
                    pulldown_cmark::Alignment::Center => Alignment::Center,
                    pulldown_cmark::Alignment::Right => Alignment::Right,
                    _ => Alignment::Left,
                });
                let rows = children.iter().map(|row| {
                    row.children.iter().map(|cell| self.convert_inlines(&cell.children)).collect()
                });
                Block::Table { alignments: alignments.collect(), rows: rows.collect() }
            }
            _ => Block::Paragraph(self.convert_inlines(children)),
        }
    }

    fn convert_list(&mut self, start: Option<u64>, nodes: &[Node<'_>]) -> Block {
        if let Some(item) = nodes.iter().find(|item| task_marker(item).is_some()) {
            let text = "the options of a question cannot be inside a list or a quote";
            self.errors.push((item.line, text.into()));
        }
        let items: Vec<Vec<Block>> =
            nodes.iter().map(|item| self.convert_blocks(&item.children)).collect();
        let flat = items.iter().map(|item| match &item[..] {
            [Block::Paragraph(words)] => Some(words.clone()),
            _ => None,
        });
        match (flat.collect(), start) {
            (Some(items), None | Some(1)) => Block::List { is_ordered: start.is_some(), items },
            _ => Block::NestedList { start, items },
        }
    }

    fn convert_code(&mut self, node: &Node<'_>, language: &str) -> Block {
        let text = node.children.iter().map(|child| match &child.event {
            Event::Text(text) => &**text,
            _ => "",
        });
        let text: String = text.collect();
        let lines: Vec<String> = text.lines().map(|line| line.trim_end().to_string()).collect();
        let fence = match language.split_whitespace().collect::<Vec<_>>()[..] {
            ["sh"] => Fence::Attempt,
            ["run"] => Fence::Run,
            ["run", "fails"] => Fence::RunFails,
            ["run", ..] => {
                let text = format!("unknown block `{language}`; use `run` or `run fails`");
                self.errors.push((node.line, text));
                Fence::Run
            }
            _ => return Block::Verbatim(lines.join("\n")),
        };
        if text.trim().is_empty() {
            self.errors.push((node.line, "this block has no commands".into()));
        }
        self.commands.push((node.line, Piece::Commands(fence, lines.clone())));
        Block::Command(lines)
    }

    /// Adjacent pieces of plain text are joined.
    fn convert_inlines(&mut self, nodes: &[Node<'_>]) -> Vec<Inline> {
        let mut words = Vec::new();
        for node in nodes {
            match (self.convert_inline(node), words.last_mut()) {
                (Ok(Some(Inline::Text(more))), Some(Inline::Text(text))) => text.push_str(&more),
                (Ok(word), _) => words.extend(word),
                (Err(text), _) => self.errors.push((node.line, text)),
            }
        }
        words
    }

    fn convert_inline(&mut self, node: &Node<'_>) -> Result<Option<Inline>, String> {
        let inner = self.convert_inlines(&node.children);
        Ok(Some(match &node.event {
            Event::Text(text) | Event::Html(text) | Event::InlineHtml(text) => {
                Inline::Text(text.replace('\n', " "))
            }
            Event::SoftBreak => Inline::Text(" ".into()),
            Event::HardBreak => Inline::LineBreak,
            Event::Code(code) => Inline::Code(code.to_string()),
            Event::Start(Tag::Emphasis) => Inline::Emphasis(inner),
            Event::Start(Tag::Strikethrough) => Inline::Strikethrough(inner),
            Event::Start(Tag::Strong) => match &inner[..] {
                [Inline::Text(text)] => Inline::Strong(text.clone()),
                _ => Inline::StrongMarkup(inner),
            },
            Event::Start(Tag::Link { link_type: LinkType::Email, dest_url, .. }) => {
                Inline::Link { url: format!("mailto:{dest_url}"), text: inner }
            }
            Event::Start(Tag::Link { dest_url, .. }) => {
                Inline::Link { url: targets::resolve_link(dest_url)?, text: inner }
            }
            Event::Start(Tag::Image { .. }) if self.dir.is_empty() => {
                return Err("this text cannot contain an image".into());
            }
            Event::Start(Tag::Image { dest_url, .. }) => {
                let file = targets::resolve_image(dest_url, self.dir, self.images)?;
                Inline::Image { file, alt: plain_text(&inner) }
            }
            _ => return Ok(None),
        }))
    }
}

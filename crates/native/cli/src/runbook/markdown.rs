//! Finds the code blocks of a Markdown file.

use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd};

const SKIP_COMMENT: &str = "<!-- etcd-lab: skip -->";

#[derive(Default)]
pub(super) struct Block {
    /// The line of the opening fence, from 1.
    pub(super) line: usize,
    pub(super) language: String,
    pub(super) text: String,
    /// The skip comment precedes it.
    pub(super) is_excluded: bool,
}

pub(super) fn find_blocks(markdown: &str) -> Vec<Block> {
    let line_ends: Vec<usize> = markdown.match_indices('\n').map(|(at, _)| at).collect();
    let mut blocks = Vec::new();
    let mut open: Option<Block> = None;
    let mut is_indented = false;
    for (event, range) in Parser::new(markdown).into_offset_iter() {
        match event {
            Event::Start(Tag::CodeBlock(kind)) => {
                is_indented = kind.is_indented();
                let info = if let CodeBlockKind::Fenced(info) = &kind { &**info } else { "" };
                let mut words = info.split([' ', ',', '{', '}', '.', ':']);
                open = Some(Block {
                    line: line_ends.partition_point(|end| *end < range.start) + 1,
                    language: words.find(|word| !word.is_empty()).unwrap_or_default().into(),
                    text: String::new(),
                    is_excluded: markdown[..range.start].trim_end().ends_with(SKIP_COMMENT),
                });
            }
            Event::Text(text) => open.iter_mut().for_each(|block| block.text.push_str(&text)),
            Event::End(TagEnd::CodeBlock) => {
                let block = open.take().unwrap_or_default();
                // MkDocs indents the fences of admonitions and tabs.
                if is_indented && block.text.lines().any(|line| line.starts_with("```")) {
                    let shift = |inner: Block| Block { line: block.line + inner.line - 1, ..inner };
                    blocks.extend(find_blocks(&block.text).into_iter().map(shift));
                } else {
                    blocks.push(block);
                }
            }
            _ => {}
        }
    }
    blocks
}

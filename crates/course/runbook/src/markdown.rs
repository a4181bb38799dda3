//! Finds the code blocks of a Markdown file, including those in the extensions of site generators.
//!
//! pulldown-cmark parses a copy in which each extension is overwritten with CommonMark of the same
//! length and structure. The blocks' text comes from the original, so it is never changed.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd};
use regex_lite::Captures;

use crate::parse::dedent;

const SKIP_COMMENT: &str = "<!-- etcd-lab: skip -->";
/// Tabs in an admonition in a component, and so on.
const DEPTH_MAX: usize = 8;
/// Takes the place of a template tag that starts or ends code.
const TAG_FENCE: &str = "~~~~~~~~";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Block {
    /// The line of the opening fence, from 1.
    pub line: usize,
    /// The line on which the text starts.
    pub text_line: usize,
    pub language: String,
    pub text: String,
    /// The skip comment precedes it.
    pub is_excluded: bool,
    /// It is a fence in a place where Markdown does not allow one, and its text is unknown.
    pub is_misplaced: bool,
}

pub fn find_blocks(markdown: &str) -> Vec<Block> {
    find_nested_blocks(markdown, 0)
}

fn find_nested_blocks(markdown: &str, depth: usize) -> Vec<Block> {
    let masked = mask_extensions(markdown);
    let line_ends: Vec<usize> = markdown.match_indices('\n').map(|(at, _)| at).collect();
    let line_at = |offset: usize| line_ends.partition_point(|end| *end < offset) + 1;
    let start_block = |range: &Range<usize>| Block {
        line: line_at(range.start),
        text_line: line_at(range.start),
        is_excluded: markdown[..range.start].trim_end().ends_with(SKIP_COMMENT),
        ..Block::default()
    };
    let mut blocks = Vec::new();
    let mut open: Option<Block> = None;
    let mut may_hold_blocks = false;
    let mut covered = Vec::new();
    for (event, range) in Parser::new(&masked).into_offset_iter() {
        match event {
            Event::Start(Tag::CodeBlock(kind)) => {
                let mut block = start_block(&range);
                may_hold_blocks = kind.is_indented();
                if let CodeBlockKind::Fenced(_) = kind {
                    let fence = markdown[range.clone()].lines().next().unwrap_or_default();
                    may_hold_blocks = regex!(r"^[`~]+\{(admonition|attention|caution|danger|dropdown|hint|important|note|tab[\w-]*|tip|warning)\}").is_match(fence);
                    block.language = find_language(fence);
                    block.text_line += 1;
                }
                open = Some(block);
                covered.push(range);
            }
            Event::Start(Tag::HtmlBlock) => {
                open = Some(start_block(&range));
                covered.push(range);
            }
            Event::Text(text) | Event::Html(text) => {
                // The parser makes up the spaces of a tab that it has split.
                let is_source = masked.get(range.clone()) == Some(&text);
                let text = if is_source { &markdown[range] } else { &text };
                open.iter_mut().for_each(|block| block.text.push_str(text));
            }
            Event::End(TagEnd::HtmlBlock) => {
                blocks.extend(open.take().iter().flat_map(find_pre_elements))
            }
            Event::End(TagEnd::CodeBlock) => {
                let block = open.take().unwrap_or_default();
                let code = regex!(
                    r"(?m)^\s*(```|~~~|<.*<pre\b|<pre\b|\{[{%].*(highlight|codeblock|codelang))"
                );
                if may_hold_blocks && depth < DEPTH_MAX && code.is_match(&block.text) {
                    let shift = |inner: Block| Block {
                        line: block.text_line + inner.line - 1,
                        text_line: block.text_line + inner.text_line - 1,
                        is_excluded: block.is_excluded || inner.is_excluded,
                        ..inner
                    };
                    let inner = find_nested_blocks(&dedent(&block.text).join("\n"), depth + 1);
                    blocks.extend(inner.into_iter().map(shift));
                } else {
                    blocks.push(block);
                }
            }
            _ => {}
        }
    }
    let mut fences =
        regex!(r"(?m)^[\t >]*(```+[^`\n]*|~~~~~~~~ .*)$").find_iter(&masked).filter(|fence| {
            let after = covered.partition_point(|range| range.end < fence.end());
            covered.get(after).is_none_or(|range| range.start >= fence.end())
        });
    if let Some(fence) = fences.next() {
        blocks.push(Block { is_misplaced: true, ..start_block(&fence.range()) });
        blocks.sort_by_key(|block| block.line);
    }
    blocks
}

/// Returns a text with the same offsets.
fn mask_extensions(markdown: &str) -> String {
    let code_start = regex!(r"^\{(\{[<%]|%)-? *((highlight|codeblock)\b|tab .*codelang=).*\}$");
    let code_end = regex!(r"^\{(\{[<%] */|%-? *end)(highlight|codeblock|tab)\b");
    let mut is_in_code_tag = false;
    let mut masked = String::with_capacity(markdown.len());
    for line in markdown.split_inclusive('\n') {
        let text = line.trim_start_matches([' ', '\t', '>']);
        let bare = text.trim_end();
        let mask = if is_in_code_tag {
            is_in_code_tag = !code_end.is_match(bare);
            if is_in_code_tag { "" } else { TAG_FENCE }
        } else if code_start.is_match(bare)
            && !bare.contains("/highlight")
            && !bare.contains("endhighlight")
        {
            is_in_code_tag = true;
            TAG_FENCE
        } else if regex!(r"^(!!!|\?\?\?\+?|===[!+]?) +\S").is_match(bare) {
            // MkDocs indents the content of an admonition or a tab like that of this list item.
            "-   x"
        } else if regex!(r"^<([a-z].*<)?pre\b").is_match(bare) {
            "<pre"
        } else if regex!(r"^(</?[A-Za-z][\w.-]*[\s/>]|\{\{[<%]|\{%|:::)").is_match(text)
            && !regex!(r"</pre>|^</?(script|style)").is_match(bare)
        {
            // Unlike HTML or a paragraph, a heading does not take the lines that follow it.
            "#"
        } else {
            ""
        };
        masked.push_str(&line[..line.len() - text.len()]);
        if mask.is_empty() {
            masked.push_str(text);
        } else {
            let end = if mask == "<pre" && bare.contains("</pre>") { "</pre>" } else { "" };
            let padding = " ".repeat(bare.len() - mask.len() - end.len());
            masked.extend([mask, &padding, end, &text[bare.len()..]]);
        }
    }
    masked
}

/// The language in an opening fence or template tag.
fn find_language(fence: &str) -> String {
    let language = regex!(concat!(
        r#"^(?:\{.*(?:codelang=|lang:|highlight\s)\s*"?|[`~]+\s*(?:\{code[\w-]*\}\s*|\{\s*\.?)?)"#,
        r"([\w+#-]+)(=)?",
    ));
    let found = language.captures(fence);
    // In `title="a"` the word is an attribute, and in `bash=` it is a language with line numbers.
    let is_attribute = |found: &Captures<'_>| {
        found.get(2).is_some() && fence[found[0].len()..].starts_with(['"', '\''])
    };
    found.filter(|found| !is_attribute(found)).map_or(String::new(), |found| found[1].into())
}

fn find_pre_elements(html: &Block) -> Vec<Block> {
    if html.text.trim_start().starts_with("<!--") {
        return Vec::new();
    }
    let decode = |entity: &Captures<'_>| {
        let text = Parser::new(&entity[0]).find_map(|event| match event {
            Event::Text(text) => Some(text.to_string()),
            _ => None,
        });
        text.unwrap_or_else(|| entity[0].into())
    };
    let pre = regex!(r"(?s)((?:<div[^>]*>)*<pre\b[^>]*>(?:<code\b[^>]*>)?)(.*?)(?:</pre>|$)");
    let mut line = html.line;
    let mut counted = 0;
    let to_block = |found: Captures<'_>| {
        let start = found.get(0).map_or(0, |it| it.start());
        line += html.text[counted..start].matches('\n').count();
        counted = start;
        let language = regex!(r#"(?:language-|lang-|lang="|highlight-(?:source-)?)([\w+-]+)"#);
        let text = regex!(r"<br ?/?>").replace_all(&found[2], "\n");
        let text = regex!(r"</?(a|b|code|div|em|font|i|kbd|samp|span|strong|u)(\s[^<>]*)?>")
            .replace_all(&text, "");
        Block {
            line,
            text_line: line + found[1].matches('\n').count(),
            language: language.captures(&found[1]).map_or(String::new(), |it| it[1].into()),
            text: regex!(r"&#?\w+;").replace_all(&text, decode).into(),
            is_excluded: html.is_excluded || found[1].contains(r#"data-etcd-lab="skip""#),
            is_misplaced: false,
        }
    };
    pre.captures_iter(&html.text).map(to_block).collect()
}

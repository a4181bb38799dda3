//! Renders lesson text: paragraphs, lists, tables, images, and commands that can be copied or run.

use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::PageEvent;
use crate::browser::language::say;
use crate::views::{Tab, View};
use crate::widgets::button::button;
use crate::widgets::text::render_command_line as whole_words;
use lesson_data::{Alignment, Block, Inline};
use yew::prelude::*;

/// In a task, a longer block of commands scrolls, so that the prediction stays in sight.
const LONG_COMMAND_BYTES: usize = 240;

/// Blocks one below the other, in the language `lang`.
pub(crate) fn render_blocks(page: &ActivityHandle, lang: &AttrValue, blocks: &[Block]) -> Html {
    let blocks = blocks.iter().enumerate().map(|(at, b)| render_block(page, lang, at, b));
    html! { <div class="prose">{ for blocks }</div> }
}

/// The same, with the name of a view in bold as a link to that view if `has_links`. A large screen
/// needs none, because it shows the view's tab beside the text.
pub(crate) fn render_linked_blocks(
    page: &ActivityHandle,
    lang: &AttrValue,
    blocks: &[Block],
    has_links: bool,
) -> Html {
    let link = |it: &Inline| render_view_link(page, it).filter(|_| has_links);
    let inline = |it: &Inline| link(it).unwrap_or_else(|| render_inline(lang, it));
    let block = |(at, block): (usize, &Block)| match block {
        Block::Paragraph(words) => {
            html! { <p key={at}><span {lang}>{ for words.iter().map(inline) }</span></p> }
        }
        _ => render_block(page, lang, at, block),
    };
    html! { <div class="prose">{ for blocks.iter().enumerate().map(block) }</div> }
}

fn render_view_link(page: &ActivityHandle, inline: &Inline) -> Option<Html> {
    let Inline::Strong(name) = inline else { return None };
    let tab = Tab::simulated().find(|it| it.is_named(name));
    let has_views = page.session_state().params.options.kubernetes;
    let view = View::ALL.into_iter().find(|it| has_views && it.is_named(name));
    let page = (tab.is_some() || view.is_some()).then(|| page.clone())?;
    let onclick = move |_| {
        view.into_iter().for_each(|view| page.send(PageEvent::View(view)));
        for event in [Event::CloseExplanation, Event::Tab(tab), Event::Show(Pane::Cluster)] {
            page.send(event);
        }
    };
    Some(button("view-link", name).class("link-like view-link").on_click(onclick))
}

fn render_block(page: &ActivityHandle, lang: &AttrValue, at: usize, block: &Block) -> Html {
    match block {
        Block::Paragraph(words) => html! { <p key={at}>{ render_inlines(lang, words) }</p> },
        Block::List { is_ordered, items } => {
            let items = items.iter().enumerate();
            let items =
                items.map(|(at, item)| html! { <li key={at}>{ render_inlines(lang, item) }</li> });
            if *is_ordered {
                html! { <ol key={at}>{ for items }</ol> }
            } else {
                html! { <ul key={at} class="dots">{ for items }</ul> }
            }
        }
        Block::Command(lines) => render_command(page, at, lines),
        Block::Verbatim(text) => html! { <pre key={at} tabindex="0" translate="no">{ text }</pre> },
        // It may directly follow the step's title, which has level 2.
        Block::Heading(words) => {
            html! { <h4 key={at} aria-level="3">{ render_inlines(lang, words) }</h4> }
        }
        Block::NestedList { start, items } => {
            let items =
                items.iter().map(|item| html! { <li>{ render_blocks(page, lang, item) }</li> });
            match start {
                Some(start) => html! { <ol key={at} start={start.to_string()}>{ for items }</ol> },
                None => html! { <ul key={at} class="dots">{ for items }</ul> },
            }
        }
        Block::Quote(inner) => {
            html! { <blockquote key={at}>{ render_blocks(page, lang, inner) }</blockquote> }
        }
        Block::Table { alignments, rows } => render_table(lang, at, alignments, rows),
        Block::Rule => html! { <hr key={at} /> },
    }
}

fn render_table(
    lang: &AttrValue,
    at: usize,
    alignments: &[Alignment],
    rows: &[Vec<Vec<Inline>>],
) -> Html {
    let row = |tag: &'static str, cells: &Vec<Vec<Inline>>| {
        let cell = |(cell, alignment): (&Vec<Inline>, &Alignment)| {
            let class = match alignment {
                Alignment::Left => "left",
                Alignment::Center => "center",
                Alignment::Right => "right",
            };
            html! { <@{tag} {class}>{ render_inlines(lang, cell) }</@> }
        };
        html! { <tr>{ for cells.iter().zip(alignments).map(cell) }</tr> }
    };
    html! {
        <div key={at} class="prose-table" tabindex="0">
            <table>
                <thead>{ for rows.iter().take(1).map(|cells| row("th", cells)) }</thead>
                <tbody>{ for rows.iter().skip(1).map(|cells| row("td", cells)) }</tbody>
            </table>
        </div>
    }
}

/// A box with lines that can be run.
pub(super) fn render_command(page: &ActivityHandle, at: usize, lines: &[String]) -> Html {
    let text = lines.join("\n");
    let run = {
        let page = page.clone();
        let lines = lines.to_vec();
        Callback::from(move |_: MouseEvent| page.send(LessonEvent::RunBlock(lines.clone())))
    };
    html! {
        <div key={at} class="code-box">
            <pre translate="no" tabindex={(text.len() > LONG_COMMAND_BYTES).then_some("0")}>
                { for lines.iter().map(|line| html! { <span>{ whole_words(line) }{ "\n" }</span> }) }
            </pre>
            { button("run-command", say("Run")).class("link-like")
                .title(say("Run it in the terminal")).on_click(run) }
            </div>
    }
}

pub(crate) fn render_inlines(lang: &AttrValue, words: &[Inline]) -> Html {
    html! { <span {lang}>{ for words.iter().map(|it| render_inline(lang, it)) }</span> }
}

fn render_inline(lang: &AttrValue, inline: &Inline) -> Html {
    match inline {
        Inline::Text(text) => html! { <span>{ text }</span> },
        Inline::Code(text) => html! { <code translate="no">{ whole_words(text) }</code> },
        Inline::Strong(text) => html! { <b>{ text }</b> },
        Inline::StrongMarkup(text) => html! { <b>{ render_inlines(lang, text) }</b> },
        Inline::Emphasis(text) => html! { <em>{ render_inlines(lang, text) }</em> },
        Inline::Strikethrough(text) => html! { <s>{ render_inlines(lang, text) }</s> },
        Inline::Link { url, text } => html! {
            <a href={url.clone()} target="_blank" rel="noopener noreferrer">
                { render_inlines(lang, text) }
            </a>
        },
        Inline::Image { file, alt } => {
            html! { <img src={file.clone()} alt={alt.clone()} /> }
        }
        Inline::LineBreak => html! { <br /> },
    }
}

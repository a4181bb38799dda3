//! The picture of a diagnosis: the links from a client to the broken one, and the lines that matter.

use super::text_of;
use crate::browser::language::{fill, say};
use why_data::{ChainLink, Excerpt, ExcerptLine, Exhibit, LineNote, LinkState};
use yew::prelude::*;

/// A `picture` of the machines takes the place of the chain.
pub(super) fn render_exhibit(exhibit: &Exhibit, picture: Option<Html>) -> Html {
    let link = |ChainLink { name, state }: &ChainLink| {
        let tone = match state {
            LinkState::Works => "good",
            LinkState::Fails => "plain",
            LinkState::NotInUse | LinkState::Outdated | LinkState::Stale => "warn",
            _ => "bad",
        };
        html! {
            <li data-tone={tone}>
                <b translate="no">{ name.clone() }</b>
                <span>{ text_of(&state.label()) }</span>
            </li>
        }
    };
    html! {
        <div
            class="exhibit"
            data-figure=""
            tabindex="0"
            role="group"
            aria-label={say("Diagnosis")}
            data-testid="exhibit"
        >
            if let Some(picture) = picture {
                <div class="exhibit-picture">{ picture }</div>
            } else {
                <ol class="exhibit-chain">{ for exhibit.chain.iter().map(link) }</ol>
            }
            { for exhibit.excerpts.iter().map(render_excerpt) }
        </div>
    }
}

fn render_excerpt(Excerpt { machine, path, lines }: &Excerpt) -> Html {
    let line = |ExcerptLine { number, text, note }: &ExcerptLine| {
        let tone = match note {
            LineNote::Related => "plain",
            LineNote::Changed => "changed",
            LineNote::Ignored | LineNote::Replaced => "warn",
            LineNote::Wrong | LineNote::MustHoldData => "bad",
        };
        html! {
            <li data-tone={tone} data-testid="exhibit-line">
                <small>{ *number }</small>
                <code>{ text.trim().to_string() }</code>
                { for note.label().map(|it| html! { <b>{ text_of(&it) }</b> }) }
            </li>
        }
    };
    html! {
        <section class="exhibit-file">
            <h3>{ fill("{0} on {1}", &[path, machine]) }</h3>
            <ol>{ for lines.iter().map(line) }</ol>
        </section>
    }
}

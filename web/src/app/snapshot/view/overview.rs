//! The explorer's first view: the parts of the file, the possible savings, the facts, and the keys
//! and resources that take the most space.

use super::SnapshotController;
use crate::browser::language::{current_language, fill, say};
use draw::registry::explorer::Node;
use draw::registry::format_count;
use draw::snapshot;
use draw::snapshot::{FilePart, KeyRanking, MAIN_PARTS, SpaceSaving, format_percent};
use draw::wording::{ellipsise, format_bytes};
use store_report::snapshot::{KeyUsage, PrefixUsage, Summary};
use yew::prelude::*;

const ROWS_MAX: usize = 10;
const KEY_CHARS_MAX: usize = 160;
/// The width of a bar in the units of its SVG.
const BAR_UNITS: u64 = 10_000;

pub(super) fn render_overview(summary: &Summary, inspection: &SnapshotController) -> Html {
    let language = current_language();
    let parts = snapshot::file_parts(summary);
    let (main, others) = parts.split_at(MAIN_PARTS);
    let part = |part: &FilePart| {
        html! {
            <li
                class={format!("part-{}", part.id)}
                title={say(part.explanation)}
                data-testid={format!("snapshot-{}", part.id)}
                data-bytes={part.bytes.to_string()}
            >
                <span class="part-title">{ say(part.title) }</span>
                <span class="part-size">
                    <b>{ format_bytes(part.bytes) }</b>
                    { " " }
                    { format_percent(part.bytes, summary.file_bytes) }
                </span>
                <span class="hint">{ say(part.explanation) }</span>
            </li>
        }
    };
    let segments: Vec<_> = parts.iter().map(|part| (part.id, part.bytes)).collect();
    let savings = snapshot::estimate_savings(summary);
    let status = snapshot::status_fields(summary, &language);
    html! {
        <div
            key="overview"
            class="snapshot-overview"
            tabindex="0"
            role="group"
            aria-label={say("Overview")}
            data-testid="snapshot-summary"
        >
            <section class="snapshot-space">
                <h3 data-testid="snapshot-headline">{ snapshot::headline(summary, &language) }</h3>
                { render_bar(&segments, summary.file_bytes) }
                <ul class="main-parts">{ for main.iter().map(part) }</ul>
                <ul class="other-parts">{ for others.iter().map(part) }</ul>
                <div class="snapshot-savings">{ for savings.iter().map(render_saving) }</div>
            </section>
            <section class="snapshot-facts">
                { render_facts(&snapshot::file_facts(summary, &language), "snapshot-facts") }
                <h3 hidden={status.is_empty()} translate="no">{ STATUS_COMMAND }</h3>
                { render_facts(&status, "snapshot-status") }
            </section>
            <div class="snapshot-lists">
                { render_prefixes(&summary.prefixes, inspection) }
                { for snapshot::rank_keys(summary, &language).iter().map(|it| render_ranking(it, inspection)) }
            </div>
        </div>
    }
}

const STATUS_COMMAND: &str = "etcdutl snapshot status";

/// A stacked bar of parts, by their ids. The CSP forbids inline styles, so it is an SVG.
fn render_bar(segments: &[(&str, u64)], whole: u64) -> Html {
    let mut end = 0;
    let segment = |(id, size): &(&str, u64)| {
        let width = (u128::from(*size) * u128::from(BAR_UNITS) / u128::from(whole.max(1))) as u64;
        end += width;
        html! {
            <rect
                class={format!("part-{id}")}
                x={(end - width).to_string()}
                width={width.to_string()}
                height="1"
            />
        }
    };
    html! {
        <svg
            class="snapshot-bar"
            viewBox={format!("0 0 {BAR_UNITS} 1")}
            preserveAspectRatio="none"
            aria-hidden="true"
        >
            { for segments.iter().map(segment) }
        </svg>
    }
}

fn render_saving(saving: &SpaceSaving) -> Html {
    html! {
        <div
            data-testid={format!("snapshot-{}", saving.id)}
            data-bytes={saving.saved_bytes.to_string()}
        >
            <h4>{ say(saving.title) }</h4>
            <p>{ saving.describe(&current_language()) }</p>
            <p class="hint">{ say(saving.caution) }</p>
            <pre translate="no">{ saving.commands.join("\n") }</pre>
        </div>
    }
}

fn render_facts(facts: &[(&'static str, String)], testid: &'static str) -> Html {
    let fact = |(label, value): &(&'static str, String)| {
        html! { <div><dt>{ say(label) }</dt><dd>{ value }</dd></div> }
    };
    html! { <dl data-testid={testid}>{ for facts.iter().map(fact) }</dl> }
}

/// A row of a list: a link into the keys, a figure and a bar.
fn render_row(name: Html, figure: Html, bar: Html, onclick: Callback<MouseEvent>) -> Html {
    html! {
        <li>
            <button {onclick}>
                <span class="row-name">{ name }</span>
                <span class="row-figure">{ figure }</span>
                { bar }
            </button>
        </li>
    }
}

fn render_key_name(name: &store_report::snapshot::Name) -> Html {
    let name = ellipsise(&name.to_string(), KEY_CHARS_MAX);
    html! {
        <span translate="no">
            { for name.split_inclusive('/').map(|it| html! { <>{ it }<wbr /></> }) }
        </span>
    }
}

fn render_list(title: AttrValue, id: &str, rows: Vec<Html>) -> Html {
    html! {
        <section data-testid={format!("snapshot-list-{id}")}>
            <h3>{ title }</h3>
            <p class="hint" hidden={!rows.is_empty()}>{ say("This file has none.") }</p>
            <ol>{ for rows }</ol>
        </section>
    }
}

fn render_ranking(ranking: &KeyRanking<'_>, inspection: &SnapshotController) -> Html {
    let highest = ranking.rows.first().map_or(0, |(_, figure, _)| *figure);
    let part = if ranking.id == "largest" { "live" } else { "history" };
    let key_row = |(usage, figure, text): &(&KeyUsage, u64, String)| {
        let node = Node::key(&usage.key.0);
        let is_deleted = usage.live_bytes == 0;
        let onclick = inspection.update_callback(move |it, _| {
            it.go_to_node(node.clone(), it.with_history || is_deleted)
        });
        let name = html! {
            <>
                { render_key_name(&usage.key) }
                <i hidden={!is_deleted}>{ " " }{ say("deleted") }</i>
            </>
        };
        render_row(name, html! { text }, render_bar(&[(part, *figure)], highest), onclick)
    };
    render_list(
        say(ranking.title),
        ranking.id,
        ranking.rows.iter().take(ROWS_MAX).map(key_row).collect(),
    )
}

fn render_prefixes(prefixes: &[PrefixUsage], inspection: &SnapshotController) -> Html {
    let total = |usage: &PrefixUsage| usage.live_bytes + usage.history_bytes;
    let highest = prefixes.first().map_or(0, total);
    let prefix_row = |usage: &PrefixUsage| {
        let node = Node::directory(&usage.prefix.0);
        let name = if node.path.is_empty() {
            html! { say("Other keys") }
        } else {
            render_key_name(&usage.prefix)
        };
        let keys = fill(
            primitives::plural(usage.keys, "{0} key", "{0} keys"),
            &[&format_count(usage.keys)],
        );
        let name = html! { <>{ name }{ " " }<i>{ keys }</i></> };
        let bar =
            render_bar(&[("live", usage.live_bytes), ("history", usage.history_bytes)], highest);
        render_row(
            name,
            html! { format_bytes(total(usage)) },
            bar,
            inspection.update_callback(move |it, _| it.go_to_node(node.clone(), true)),
        )
    };
    let rows = prefixes.iter().take(ROWS_MAX).map(prefix_row).collect();
    render_list(say("Largest resources and prefixes, with history"), "prefixes", rows)
}

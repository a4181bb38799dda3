//! Renders the History diagram as two SVG elements: the header and the rows.

use crate::browser::language::{current_language, fill};
use crate::widgets::shapes::render_shapes;
use crate::widgets::size::format_pixels;
use draw::byte_text::display_key;
use draw::history::{Diagram, HEADER_HEIGHT, KeyRow, VersionBar, range_text};
use draw::{Item, format_coordinate};
use store_report::mvcc::{Report, Watcher};
use yew::prelude::*;

/// A version's key and mod revision.
pub(super) type Selection = (Vec<u8>, i64);

/// `at` is the row and the bar of the selected version.
pub(super) fn render_diagram(
    report: &Report,
    diagram: &Diagram,
    width: f64,
    at: Option<(usize, usize)>,
    select: &Callback<Option<Selection>>,
) -> Html {
    let key_row = |(row_index, row): (usize, &KeyRow)| {
        let name = display_key(&row.key);
        let bar = |(index, bar): (usize, &VersionBar)| {
            let is_selected = at == Some((row_index, index));
            let next = (!is_selected).then(|| (row.key.clone(), bar.mod_revision));
            html! {
                <g
                    key={bar.mod_revision}
                    class={classes!("version", is_selected.then_some("selected"))}
                    data-testid="history-version"
                    data-revision={bar.mod_revision.to_string()}
                    data-version={bar.version.to_string()}
                    onclick={select.reform(move |_| next.clone())}
                >
                    { render_shapes(&bar.items) }
                </g>
            }
        };
        html! {
            <g data-testid="history-key" data-key={name.clone()}>
                <g><title translate="no">{ name.clone() }</title>{ render_shapes(&row.items) }</g>
                <g>{ for row.bars.iter().enumerate().map(bar) }</g>
            </g>
        }
    };
    let watcher_row = |(watcher, items): (&Watcher, &Vec<Item>)| {
        let range = range_text(watcher, &current_language());
        html! {
            <g
                data-testid="history-watcher"
                data-range={range.clone()}
                data-member={watcher.member.clone()}
                data-reached={watcher.reached.to_string()}
                data-cancelled={watcher.is_cancelled.to_string()}
            >
                <title translate="no">{ range }</title>
                <g>{ render_shapes(items) }</g>
            </g>
        }
    };
    let number = |column: Option<&store_report::mvcc::Revision>| column.map_or(0, |it| it.number);
    let first = number(report.revisions.first());
    let last = number(report.revisions.last());
    let view_box =
        |height: f64| format!("0 0 {} {}", format_coordinate(width), format_coordinate(height));
    html! {
        <>
            <svg
                class="history-svg header"
                role="img"
                aria-label={fill("Revisions {0} to {1}", &[&first, &last])}
                width={format_pixels(width)}
                height={format_pixels(HEADER_HEIGHT)}
                viewBox={view_box(HEADER_HEIGHT)}
            >
                { render_shapes(&diagram.header) }
            </svg>
            <svg
                class="history-svg"
                width={format_pixels(width)}
                height={format_pixels(diagram.height)}
                viewBox={view_box(diagram.height)}
            >
                <g>{ render_shapes(&diagram.background) }</g>
                <g>{ for diagram.keys.iter().enumerate().map(key_row) }</g>
                <g class="watchers">
                    { for report.watchers.iter().zip(&diagram.watchers).map(watcher_row) }
                </g>
            </svg>
        </>
    }
}

//! The treemap, with its breadcrumb, its legend and the choice of what the area shows.

use super::ExplorerHandle;
use crate::browser::dom::focus;
use crate::browser::language::{current_language, fill, say};
use crate::widgets::button::{button, plain_button};
use crate::widgets::callback;
use crate::widgets::extras::render_tools;
use crate::widgets::menu::render_menu;
use crate::widgets::size::use_drawing_size;
use draw::registry::explorer::{Action, Explorer, Metric, Node};
use draw::registry::resources::Category;
use draw::registry::treemap::{Arrangement, LINE_HEIGHT, PADDING, Tile, aggregate_children};
use draw::registry::{ROOT, format_count};
use draw::{format_coordinate, wording};
use primitives::{plural, texts};
use std::cell::RefCell;
use std::rc::Rc;
use web_sys::HtmlElement;
use yew::prelude::*;

/// The magnification for presenting and for large panes, in percent.
const LARGE_PERCENT: i32 = 125;
const LARGE_FROM_PX: (i32, i32) = (900, 480);

const METRICS: [(Metric, &str, &str); 3] = [
    (Metric::Keys, texts("keys"), "registry-keys"),
    (Metric::Bytes, texts("bytes"), "registry-bytes"),
    (Metric::Revisions, texts("revisions"), "registry-revisions"),
];

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) explorer: ExplorerHandle,
}

#[component]
pub(super) fn Treemap(Props { explorer: handle }: &Props) -> Html {
    let pane = use_node_ref();
    let size = use_drawing_size(&pane);
    let (width, height) = size;
    let is_large = width >= LARGE_FROM_PX.0 && height >= LARGE_FROM_PX.1;
    let percent = if is_large { LARGE_PERCENT } else { 100 };
    let width = width * 100 / percent;
    let height = height * 100 / percent;
    let explorer = handle.state.borrow();
    let aggregated = use_memo((Rc::as_ptr(&handle.state), explorer.map_version), |_| {
        aggregate_children(&explorer)
    });
    let subject = (
        explorer.zoomed_dir().to_vec(),
        explorer.filter.clone(),
        explorer.metric,
        explorer.skipped.len(),
    );
    let scope = (subject, width, height, handle.is_complete);
    let arrangement = use_memo(scope.clone(), |_| RefCell::<Arrangement>::default());
    let tiles =
        use_memo((aggregated.0.clone(), scope, current_language()), |(shares, _, language)| {
            shares.layout_tiles(
                &mut arrangement.borrow_mut(),
                (width.into(), height.into()),
                language,
            )
        });
    let totals = aggregated.1;
    let summary = fill(
        plural(totals.keys, "{0} key, {1}.", "{0} keys, {1}."),
        &[&format_count(totals.keys), &wording::format_bytes(totals.bytes)],
    );
    let advice = match tiles
        .iter()
        .any(|tile| tile.content.node.as_ref().is_none_or(|it| it.is_directory))
    {
        true => say("Click a tile to zoom in."),
        false if tiles.is_empty() => AttrValue::default(),
        false => say("Click a key to see its value."),
    };
    let mut categories: Vec<Category> = tiles
        .iter()
        .filter(|tile| tile.content.node.is_some())
        .map(|tile| tile.content.category)
        .collect();
    categories.sort();
    categories.dedup();
    let own: Vec<Node> = tiles.iter().filter_map(|tile| tile.content.node.clone()).collect();
    let on_action = callback!([pane, on_action = handle.on_action], move |action: Action| {
        // A zoom removes the focused tile.
        focus(pane.cast::<HtmlElement>().filter(|_| !matches!(action, Action::Select(_))));
        on_action.emit(action);
    });
    let onkeydown = callback!([handle, on_action], move |event: KeyboardEvent| {
        let outer = zoom_out_target(&handle.state.borrow());
        if let Some(outer) =
            outer.filter(|_| matches!(event.key().as_str(), "Escape" | "Backspace"))
        {
            event.prevent_default();
            on_action.emit(Action::Zoom(outer));
        }
    });
    let metric = |(metric, title, testid): (Metric, &'static str, &'static str)| {
        let is_on = explorer.metric == metric;
        // The page API describes `registry-bytes` as a toggle.
        let onclick =
            handle.action_callback(Action::SizeBy(if is_on { Metric::Keys } else { metric }));
        button(testid, say(title)).title(say(metric.explanation())).pressed(is_on).on_click(onclick)
    };
    let metrics = Html::from_iter(METRICS.map(metric));
    let chosen = METRICS.iter().find(|it| it.0 == explorer.metric).map_or("", |it| it.1);
    let metric_label = format!("{}: {}", say("Size by"), say(chosen)).into();
    html! {
        <div class="treemap">
            { render_breadcrumb(&explorer, handle) }
            <p class="hint treemap-summary">
                { summary }
                { " " }
                <span class="advice">{ advice }</span>
            </p>
            { render_tools(&["Size by"], html! {
                <div class="treemap-metric">
                    { render_menu("registry-metric", metric_label, say("Size by"), metrics) }
                </div>
            }) }
            <div ref={pane} class="treemap-pane" tabindex="-1" {onkeydown}>
                <svg
                    viewBox={format!("0 0 {width} {height}")}
                    role="group"
                    aria-label={say(explorer.metric.explanation())}
                    data-testid="treemap"
                >
                    { for tiles.iter().map(|tile| render_tile(tile, &own, &explorer, &on_action)) }
                </svg>
            </div>
            <ul class="treemap-legend" data-figure="">
                { for categories.iter().map(|it| html! { <li class={it.class()}>{ say(it.title()) }</li> }) }
            </ul>
        </div>
    }
}

/// The directory that zooming out leads to.
fn zoom_out_target(explorer: &Explorer) -> Option<Node> {
    let mut directories = explorer.breadcrumb();
    if !explorer.is_in_merged_tile() {
        directories.pop();
    }
    directories.pop()
}

/// The zoomed directory as links.
fn render_breadcrumb(explorer: &Explorer, handle: &ExplorerHandle) -> Html {
    let link = |node: Node| {
        let name = match node.parent() {
            b"" | b"/" => node.label(&current_language()),
            _ => format!("/{}", node.name()),
        };
        let path = draw::byte_text::display_key(&node.path);
        if zoom_out_target(explorer).is_none() {
            return html! { <b translate="no" data-key={path}>{ name }</b> };
        }
        plain_button(name)
            .with("translate", "no")
            .with("data-key", path)
            .on_click(handle.action_callback(Action::Zoom(node)))
    };
    html! {
        <nav class="treemap-path" aria-label={say("Zoom out")} data-testid="treemap-path">
            { for explorer.breadcrumb().into_iter().map(link) }

            if let Some(outer) = zoom_out_target(explorer) {
                { plain_button(say("Zoom out")).class("treemap-out")
                    .on_click(handle.action_callback(Action::Zoom(outer))) }
            }
        </nav>
    }
}

/// `own` are the nodes that have a tile of their own.
fn render_tile(
    tile: &Tile,
    own: &[Node],
    explorer: &Explorer,
    on_action: &Callback<Action>,
) -> Html {
    let share = &tile.content;
    let selected =
        explorer.selected.as_ref().filter(|it| it.path.len() > explorer.zoomed_dir().len());
    let is_selected = selected.is_some_and(|selected| match &share.node {
        Some(node) => node.contains(selected) || selected.contains(node),
        None => !own.iter().any(|node| node.contains(selected) || selected.contains(node)),
    });
    let action = match &share.node {
        Some(node) if node.is_directory => Action::Zoom(node.clone()),
        Some(node) => Action::Select(node.clone()),
        None => Action::ZoomPast(own.to_vec()),
    };
    let onclick = {
        let action = action.clone();
        on_action.reform(move |_: MouseEvent| action.clone())
    };
    let on_action = on_action.clone();
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            on_action.emit(action.clone());
        }
    });
    let path = share.node.as_ref().map(|node| draw::byte_text::display_key(&node.path));
    let name =
        path.as_ref().map(|path| path.trim_start_matches(ROOT).trim_end_matches('/').to_string());
    let left = AttrValue::from(format_coordinate(tile.x + PADDING));
    // A low tile centres its single line.
    let top = tile.y
        + if tile.is_inline {
            PADDING.min((tile.height - LINE_HEIGHT) / 2.0)
        } else {
            PADDING - 1.0
        };
    let baseline = |line: usize| format_coordinate(top + 12.0 + line as f64 * LINE_HEIGHT);
    let line = |(at, line): (usize, &String)| {
        html! { <tspan x={left.clone()} y={baseline(at)}>{ line }</tspan> }
    };
    html! {
        <g
            key={path.clone().unwrap_or_default()}
            class={classes!("treemap-tile", share.category.class())}
            role="button"
            tabindex="0"
            aria-current={is_selected.then_some("true")}
            translate={path.is_some().then_some("no")}
            data-name={name}
            {onclick}
            {onkeydown}
        >
            <title>{ format!("{} {}", share.label, share.amount) }</title>
            <rect
                x={format_coordinate(tile.x + 1.0)}
                y={format_coordinate(tile.y + 1.0)}
                width={format_coordinate((tile.width - 2.0).max(0.5))}
                height={format_coordinate((tile.height - 2.0).max(0.5))}
                rx="5"
            />
            <text>
                { for tile.lines.iter().enumerate().map(line) }
                <tspan
                    class="amount"
                    x={(!tile.is_inline).then(|| left.clone())}
                    y={(!tile.is_inline).then(|| baseline(tile.lines.len()))}
                    dx={tile.is_inline.then_some("6")}
                >
                    { tile.has_amount.then(|| share.amount.clone()) }
                </tspan>
            </text>
        </g>
    }
}

//! One chart, with the members' values at the time under the pointer or chosen with the arrow keys.

use crate::browser::language::{current_language, fill, say};
use crate::widgets::shapes::render_shapes;
use crate::widgets::size::{format_pixels, pointer_x, use_drawing_size};
use crate::widgets::{callback, capture};
use draw::metrics::{Chart, Reading, plot};
use draw::wording;
use std::rc::Rc;
use timeline::metrics::Metrics;
use web_sys::Element;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) chart: Chart,
    pub(super) metrics: Rc<Metrics>,
    pub(super) cursor: Option<(Chart, u64)>,
    pub(super) set_cursor: UseStateSetter<Option<(Chart, u64)>>,
}

#[component]
pub(super) fn ChartView(props: &Props) -> Html {
    let chart = props.chart;
    let metrics = &props.metrics;
    let language = current_language();
    let area = use_node_ref();
    let (width, height) = use_drawing_size(&area);
    let size = (f64::from(width), f64::from(height));
    let plot = use_memo((Rc::clone(metrics), size, language), |(metrics, size, language)| {
        plot(metrics, chart, size.0, size.1, language)
    });
    let axis = plot.axis;
    let end_s = metrics.end_s;
    let step_s = metrics.range.step_s();
    let cursor = props.cursor.map(|(_, second)| second.max(axis.start_s).min(end_s));
    let own_cursor = cursor.filter(|_| props.cursor.is_some_and(|(owner, _)| owner == chart));

    let on_point = callback!([area, set_cursor = props.set_cursor], move |event: MouseEvent| {
        let Some(area) = area.cast::<Element>() else { return };
        let x = pointer_x(&event, &area);
        set_cursor.set(Some((chart, axis.second_at(x))));
    });
    let onkeydown = capture!([set_cursor = props.set_cursor], move |event: KeyboardEvent| {
        let second = match (event.key().as_str(), own_cursor) {
            ("ArrowLeft", Some(second)) => second.saturating_sub(step_s),
            ("ArrowRight", Some(second)) => second + step_s,
            ("Home", _) => axis.start_s,
            ("End" | "ArrowLeft" | "ArrowRight", _) => end_s,
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        set_cursor.set(Some((chart, second)));
    });
    let clear = || {
        let set_cursor = props.set_cursor.clone();
        move || set_cursor.set(None)
    };
    let leave = clear();
    let blur = clear();
    let names = chart.metric_names();
    let name = |(index, name): (usize, &&'static str)| {
        let class = (names.len() > 1).then_some(["solid", "dashed"][index]);
        html! { <p class={classes!("metric-name", class)} translate="no">{ *name }</p> }
    };
    let readings = chart.readings(metrics, own_cursor, &language);
    html! {
        <figure class="chart" data-testid="chart" data-chart={chart.id()}>
            <figcaption>
                <p class="chart-title">
                    <b>{ say(chart.title()) }</b>
                    { " " }
                    <span>{ chart.summary(metrics, &language) }</span>
                </p>
                { for names.iter().enumerate().map(name) }
            </figcaption>
            <div
                ref={area}
                class="chart-area"
                tabindex="0"
                role="group"
                aria-label={fill("{0}. The left and right arrow keys select a time.", &[&say(chart.title())])}
                onmousemove={on_point.clone()}
                onclick={on_point}
                onmouseleave={move |_| leave()}
                onblur={move |_| blur()}
                {onkeydown}
            >
                <svg
                    width={format_pixels(width.into())}
                    height={format_pixels(height.into())}
                    viewBox={format!("0 0 {width} {height}")}
                    aria-hidden="true"
                >
                    <g>{ render_shapes(&plot.items) }</g>
                    if let Some(second) = cursor.filter(|_| !plot.items.is_empty()) {
                        <path class="cursor" d={axis.cursor_path(second)} />
                    }
                </svg>
                <div
                    class={if own_cursor.is_some() { "readings" } else { "unseen" }}
                    data-early={own_cursor.map(|second| axis.is_in_left_half(second).to_string())}
                    aria-live={if own_cursor.is_some() { "polite" } else { "off" }}
                >
                    <b>{ wording::format_minutes(own_cursor.unwrap_or(end_s)) }</b>
                    <ul>{ for readings.iter().map(render_reading) }</ul>
                </div>
            </div>
        </figure>
    }
}

fn render_reading(reading: &Reading) -> Html {
    html! {
        <li
            class={reading.colour.clone()}
            data-testid="chart-value"
            data-member={reading.member.clone()}
            data-value={reading.value.map(|value| value.to_string())}
        >
            <span translate="no">{ &reading.member }</span>
            { " " }
            <b>{ &reading.text }</b>
        </li>
    }
}

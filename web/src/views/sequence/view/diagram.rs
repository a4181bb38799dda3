//! Renders a sequence diagram in the space that its parent gives it.

use crate::browser::language::{current_language, fill, say};
use crate::widgets::capture;
use crate::widgets::shapes::render_shapes;
use crate::widgets::size::{format_pixels, pointer_x, use_drawing_size};
use draw::sequence::{Arrow, View, layout};
use draw::{format_coordinate, wording};
use primitives::Micros;
use std::rc::Rc;
use timeline::sequence::Sequence;
use web_sys::Element;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) sequence: Rc<Sequence>,
    #[prop_or_default]
    pub(crate) zoom: i8,
    /// Receives the time of a clicked arrow or position.
    #[prop_or_default]
    pub(crate) on_seek: Option<Callback<Micros>>,
}

#[component]
pub(crate) fn SequenceView(props: &Props) -> Html {
    let area = use_node_ref();
    let svg = use_node_ref();
    let (width, height) = use_drawing_size(&area);
    let view = View {
        width: width.into(),
        height: height.into(),
        zoom: props.zoom,
        language: current_language(),
    };
    let diagram = use_memo((Rc::clone(&props.sequence), view), |(it, view)| layout(it, view));
    // The id of the arrow under the pointer, or of the one that the arrow keys have reached.
    let selected = use_state_eq(|| None::<String>);
    let at = diagram.arrows.iter().position(|arrow| Some(&arrow.id) == selected.as_ref());
    let seek = props.on_seek.clone().unwrap_or_default();

    let onkeydown =
        capture!([diagram, selected = selected.setter(), seek], move |event: KeyboardEvent| {
            let Some(last) = diagram.arrows.len().checked_sub(1) else { return };
            let next = match (event.key().as_str(), at) {
                ("ArrowLeft", Some(at)) => at.saturating_sub(1),
                ("ArrowRight", Some(at)) => last.min(at + 1),
                ("Home", _) | ("ArrowRight", None) => 0,
                ("End" | "ArrowLeft", _) => last,
                ("Enter", Some(at)) => {
                    seek.emit(diagram.arrows[at].time_us);
                    at
                }
                _ => return,
            };
            event.prevent_default();
            event.stop_propagation();
            selected.set(Some(diagram.arrows[next].id.clone()));
        });
    let onclick = capture!([diagram, svg, seek], move |event: MouseEvent| {
        let Some(svg) = svg.cast::<Element>() else { return };
        let x = pointer_x(&event, &svg) / diagram.scale;
        if x >= diagram.axis.x(0) {
            seek.emit(diagram.axis.time_at(x));
        }
    });
    let select = |id: Option<String>| {
        let selected = selected.setter();
        move || selected.set(id.clone())
    };
    let arrow = |(index, arrow): (usize, &Arrow)| {
        let enter = select(Some(arrow.id.clone()));
        let leave = select(None);
        let seek = seek.clone();
        let time_us = arrow.time_us;
        let onclick = move |event: MouseEvent| {
            event.stop_propagation();
            seek.emit(time_us);
        };
        html! {
            <g
                key={arrow.id.clone()}
                class={classes!("message", (at == Some(index)).then_some("selected"))}
                data-testid="sequence-message"
                data-name={arrow.name.clone()}
                data-time-ms={(time_us / 1000).to_string()}
                data-lost={arrow.is_lost.to_string()}
                onmouseenter={move |_| enter()}
                onmouseleave={move |_| leave()}
                {onclick}
            >
                { render_shapes(&arrow.items) }
            </g>
        }
    };
    let start = wording::format_time(diagram.axis.start_us());
    let end = wording::format_time(diagram.axis.end_us());
    let is_empty = props.sequence.changes.is_empty();
    let blur = select(None);
    html! {
        <div class="sequence" data-seeks={props.on_seek.is_some().to_string()}>
            <div
                ref={area}
                class="sequence-area" data-figure=""
                tabindex="0"
                role="group"
                aria-label={
                    say("Sequence diagram. The left and right arrow keys select a message, and \
                        Enter goes to its time.")
                }
                data-testid="sequence"
                data-end-ms={(props.sequence.end_us / 1000).to_string()}
                {onkeydown}
                onblur={move |_| blur()}
            >
                <p class="hint" hidden={!is_empty}>
                    { say("Messages appear here once a member is running.") }
                </p>
                <svg
                    ref={svg}
                    class={classes!("sequence-svg", (is_empty || width == 0).then_some("empty"))}
                    role="img"
                    aria-label={fill("Messages from {0} to {1}", &[&start, &end])}
                    width={format_pixels((diagram.width * diagram.scale + 0.01).floor())}
                    height={format_pixels((diagram.height * diagram.scale + 0.01).floor())}
                    viewBox={format!("0 0 {} {}", format_coordinate(diagram.width), format_coordinate(diagram.height))}
                    {onclick}
                >
                    <g>{ render_shapes(&diagram.background) }</g>
                    <g>{ for diagram.arrows.iter().enumerate().map(arrow) }</g>
                    <g class="labels">{ render_shapes(&diagram.foreground) }</g>
                </svg>
            </div>
            <p
                class="sequence-details"
                role="status"
                data-testid="sequence-details"
                data-shown={at.is_some().to_string()}
            >
                { at.map(|at| diagram.arrows[at].details.clone()).unwrap_or_default() }
            </p>
        </div>
    }
}

//! The Kubernetes diagram as SVG, with a text alternative for screen readers.

use super::use_model;
use crate::browser::language::say;
use crate::session::handle::{Request, SessionHandle};
use crate::session::state::Replies;
use crate::widgets::size::use_drawing_size;
use draw::kubernetes::{Anchor, Group, GroupKind, Model, Rect, Shape, layout};
use std::rc::Rc;
use world_view::Frame;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) session: SessionHandle,
    pub(crate) replies: Replies,
    pub(crate) frame: Rc<Frame>,
}

#[component]
pub(crate) fn KubernetesView(props: &Props) -> Html {
    let model = use_model(&props.replies, &props.frame);
    let pane = use_node_ref();
    let size = use_drawing_size(&pane);
    let members = props.frame.members.len();
    html! {
        <div
            class="kube"
            ref={pane}
            data-testid="kubernetes"
            data-single-member={(members <= 1).to_string()}
        >
            if let Some(model) = model.filter(|_| size.0 > 0 && size.1 > 0) {
                <Drawing session={props.session.clone()} {model} size={size} />
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct DrawingProps {
    session: SessionHandle,
    model: Rc<Model>,
    size: (i32, i32),
}

/// A separate component, so that it only renders when the model or the size has changed.
#[component]
fn Drawing(props: &DrawingProps) -> Html {
    let diagram = layout(&props.model, props.size.0.into(), props.size.1.into());
    let view_box = format!("0 0 {} {}", diagram.width as i32, diagram.height as i32);
    html! {
        <>
            <svg
                viewBox={view_box}
                role="group"
                aria-label={say("Kubernetes cluster")}
                aria-describedby="kube-text"
            >
                { for diagram.groups.iter().map(|it| render_group(&props.session, it)) }
            </svg>
            <ul id="kube-text" class="unseen" data-testid="kubernetes-text">
                { for props.model.descriptions().into_iter().map(|text| html! { <li>{ text }</li> }) }
            </ul>
        </>
    }
}

fn render_group(session: &SessionHandle, group: &Group) -> Html {
    let (class, component) = match group.kind {
        GroupKind::Machine => ("kube-machine", None),
        GroupKind::Node => ("kube-node", None),
        GroupKind::Tile(id) => ("kube-tile", Some(id)),
        GroupKind::Connection => ("kube-connection", None),
    };
    let machine = Some(group.machine.clone()).filter(|machine| !machine.is_empty());
    let open =
        machine.clone().map(|machine| session.callback::<()>(Request::OpenTerminal(machine)));
    // A click on a tile also opens the terminal, but only the boxes are in the tab order.
    let is_button = open.is_some() && component.is_none();
    let onkeydown = open.clone().filter(|_| is_button).map(|open| {
        Callback::from(move |event: KeyboardEvent| {
            if matches!(event.key().as_str(), "Enter" | " ") {
                event.prevent_default();
                open.emit(());
            }
        })
    });
    let tooltip = if is_button {
        format!("{}\n{}", group.tooltip, say("Click to open its terminal"))
    } else {
        group.tooltip.clone()
    };
    html! {
        <g
            {class}
            role={is_button.then_some("button")}
            tabindex={is_button.then_some("0")}
            aria-hidden={(!is_button).then_some("true")}
            data-testid={class}
            data-component={component}
            data-machine={machine}
            data-tone={group.tone.as_str()}
            onclick={open.map(|open| open.reform(|_: MouseEvent| ()))}
            {onkeydown}
        >
            <title>{ tooltip }</title>
            { for group.shapes.iter().map(render_shape) }
        </g>
    }
}

fn format_pixels(length: f64) -> String {
    (length.round() as i32).to_string()
}

fn format_points(points: &[(f64, f64)]) -> String {
    points.iter().map(|(x, y)| format!("{},{} ", format_pixels(*x), format_pixels(*y))).collect()
}

fn render_rect(
    class: &'static str,
    rect: &Rect,
    radius: f64,
    tone: Option<&'static str>,
    title: Html,
) -> Html {
    // A pane that is being hidden has no room.
    let [x, y, width, height, rx] =
        [rect.x, rect.y, rect.width.max(0.0), rect.height.max(0.0), radius].map(format_pixels);
    html! { <rect {class} {x} {y} {width} {height} {rx} data-tone={tone}>{ title }</rect> }
}

fn render_shape(shape: &Shape) -> Html {
    match shape {
        Shape::Outline(it) => render_rect("kube-outline", it, 8.0, None, Html::default()),
        Shape::Pod(it, tone, tooltip) => {
            let title = html! { <title translate="no">{ tooltip }</title> };
            render_rect("kube-pod", it, it.width / 4.0, Some(tone.as_str()), title)
        }
        Shape::Line(all) => html! { <polyline points={format_points(all)} /> },
        Shape::Arrowhead(all) => html! { <polygon points={format_points(all)} /> },
        Shape::Text(text, is_toned) => {
            let anchor = match text.anchor {
                Anchor::Start => "kube-start",
                Anchor::Middle => "kube-middle",
                Anchor::End => "kube-end",
            };
            let size = format!("kube-{}", format_pixels(text.size));
            let class = classes!(
                anchor,
                size,
                text.is_bold.then_some("kube-name"),
                is_toned.then_some("kube-state")
            );
            html! {
                <text
                    {class}
                    x={format_pixels(text.x)}
                    y={format_pixels(text.y)}
                    translate={text.is_data.then_some("no")}
                >
                    { &text.text }
                </text>
            }
        }
    }
}

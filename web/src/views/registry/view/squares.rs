//! One square per key or the boxes of a followed step, and the choice of a namespace.

use super::ExplorerHandle;
use crate::browser::dom::field_value;
use crate::browser::language::{current_language, say};
use crate::widgets::extras::{Extra, render_extra, render_tools, use_extras};
use crate::widgets::shapes::render_shapes;
use crate::widgets::size::{drawing_scale, use_drawing_size};
use crate::widgets::{ByIdentity, capture, keep, use_watch};
use draw::byte_text::display_key;
use draw::format_coordinate;
use draw::registry::closeup::Closeup;
use draw::registry::explorer::{Action, Node};
use draw::registry::squares::{Drawing, DrawnSquare, Emphasis, ObjectBox, Squares, Zoom};
use gloo::timers::callback::Timeout;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use web_sys::Element;
use yew::prelude::*;

/// A lit square is drawn again after this time, until its light is out.
const RELIGHT_MS: u32 = 1_225;
/// The squares are rendered in groups of this size, and a write renders only its own again.
const GROUP_SQUARES: usize = 16;
/// The room below the middle of a box that has been scrolled into view.
const SUBJECT_MARGIN_PX: i32 = 40;
const NAMESPACES_MAX: usize = 200;
/// A pane of this size is magnified, like its text on a projector.
const LARGE_FROM_PX: (i32, i32) = (1_100, 480);

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) explorer: ExplorerHandle,
    pub(super) owners: Rc<BTreeMap<Vec<u8>, Vec<u8>>>,
    /// Those of all steps, and the index of the shown one.
    pub(super) closeups: Option<(ByIdentity<Vec<Closeup>>, usize)>,
    /// Gets the key that is pointed at, and the number of keys that its square stands for.
    pub(super) on_point: Callback<Option<(Node, usize)>>,
}

#[component]
pub(super) fn SquaresView(props: &Props) -> Html {
    let handle = &props.explorer;
    let explorer = handle.state.borrow();
    let pane = use_node_ref();
    let size = use_drawing_size(&pane);
    let (width, height) = size;
    let scale = if width >= LARGE_FROM_PX.0 && height >= LARGE_FROM_PX.1 { 1.25 } else { 1.0 };
    let namespace = use_state_eq(|| None::<String>);
    let pointed = use_state_eq(|| None::<Rc<[u8]>>);
    let relights = use_state(|| 0_u32);
    let squares = use_memo(Rc::as_ptr(&handle.state), |_| RefCell::<Squares>::default());
    use_memo(
        (Rc::as_ptr(&squares), explorer.map_version, handle.is_complete && width > 0),
        |(.., is_due)| {
            if *is_due {
                // Hidden squares do not light up.
                let now_ms = js_sys::Date::now();
                squares.borrow_mut().update(explorer.all_keys(), now_ms);
            }
        },
    );
    let closeup = props.closeups.as_ref().and_then(|(all, at)| all.get(*at));
    let marks = closeup.map(|it| it.marks.clone()).unwrap_or_default();
    marks.keys().for_each(|key| squares.borrow_mut().reserve(key));
    let selected =
        explorer.selected.as_ref().filter(|it| !it.is_directory).map(|it| it.path.clone());
    let emphasis = Emphasis {
        namespace: (*namespace).clone(),
        selected: selected.clone(),
        owners: Rc::clone(&props.owners),
        marks,
    };
    let version = (squares.borrow().version, *relights, width, height);
    let extras = use_extras();
    let inputs = (version, emphasis, props.closeups.clone(), current_language());
    let drawing = use_memo(inputs, |(_, emphasis, closeups, language)| {
        let size = (f64::from(width) / scale, f64::from(height) / scale);
        let mut drawing = squares.borrow().draw(size, emphasis, js_sys::Date::now(), language);
        if let Some((all, at)) = closeups {
            drawing.zoom_in(all, *at, size.1, language);
        }
        drawing
    });
    use_watch((drawing.is_lit, *relights), relights.setter(), move |&(is_lit, count), relights| {
        keep(is_lit.then(|| Timeout::new(RELIGHT_MS, move || relights.set(count + 1))))
    });
    // A pane that scrolls keeps the step's subject in view.
    let subject_y = drawing.zoom.as_ref().and_then(|zoom| {
        let subject = zoom.boxes.iter().find(|it| it.object.is_subject)?;
        Some(((subject.y + subject.height / 2.0) * zoom.scale * scale) as i32)
    });
    use_effect_with((pane.clone(), subject_y), move |(pane, y)| {
        if let Some((pane, y)) = pane.cast::<Element>().zip(*y) {
            pane.set_scroll_top(
                (f64::from(y + SUBJECT_MARGIN_PX - height) * drawing_scale()) as i32,
            );
        }
    });
    let square_at = capture!([drawing], move |event: &MouseEvent| {
        let target = event.target_dyn_into::<Element>()?.closest("[data-index]").ok()??;
        let index: usize = target.get_attribute("data-index")?.parse().ok()?;
        drawing.squares.get(index).map(|it| Rc::clone(&it.key))
    });
    let select = handle.on_action.reform(|key: Rc<[u8]>| Action::Select(Node::key(&key)));
    // `mouseover` also fires when a square moves under a resting pointer.
    let onmousemove =
        capture!([pointed = pointed.setter(), square_at], move |event: MouseEvent| {
            square_at(&event).into_iter().for_each(|key| pointed.set(Some(key)))
        });
    let onmouseleave = capture!([pointed = pointed.setter()], move |_| pointed.set(None));
    let onclick = capture!([select], move |event: MouseEvent| square_at(&event)
        .into_iter()
        .for_each(|key| select.emit(key)));
    let onkeydown = capture!([drawing, pointed], move |event: KeyboardEvent| {
        match (event.key().as_str(), &*pointed) {
            ("Enter" | " ", Some(key)) => select.emit(Rc::clone(key)),
            (arrow, from) if arrow.starts_with("Arrow") => {
                pointed.set(drawing.neighbour(from.as_deref(), arrow))
            }
            _ => return,
        }
        event.prevent_default();
    });
    let find = |key: &[u8]| drawing.squares.iter().find(|it| *it.key == *key);
    let ring = |square: &DrawnSquare| {
        let [x, y, side] =
            [square.x - 2.5, square.y - 2.5, drawing.side + 5.0].map(format_coordinate);
        html! { <rect class="square-ring" {x} {y} width={side.clone()} height={side} rx="4" /> }
    };
    let rings =
        [pointed.as_deref(), selected.as_deref()].into_iter().flatten().filter_map(find).map(ring);
    let square = pointed.as_deref().map(|key| (Node::key(key), find(key).map_or(1, |it| it.keys)));
    use_effect_with((square, props.on_point.clone()), |(square, tell)| tell.emit(square.clone()));
    let [right, bottom] = [drawing.width, drawing.height].map(format_coordinate);
    html! {
        <div class="squares" data-testid="squares">
            <div
                ref={pane}
                class="squares-pane"
                data-figure=""
                tabindex="0"
                role="application"
                aria-label={say("One square per key. The arrow keys move, and Enter selects.")}
                {onkeydown}
            >
                if width > 0 {
                    <svg
                        viewBox={format!("0 0 {right} {bottom}")}
                        aria-hidden="true"
                        {onmousemove}
                        {onmouseleave}
                        {onclick}
                    >
                        <SquareLayer drawing={ByIdentity(Rc::clone(&drawing))} />
                        if extras.has(Extra::SmallPrint) {
                            <g>{ for rings }</g>
                        }
                    </svg>
                }
            </div>
            { render_extra(Extra::SelfStudy, render_namespaces(&drawing, &namespace)) }
        </div>
    }
}

fn render_namespaces(drawing: &Drawing, chosen: &UseStateHandle<Option<String>>) -> Html {
    let onchange = capture!([chosen = chosen.setter()], move |event: Event| {
        let value = field_value(&event);
        chosen.set(Some(value).filter(|it| !it.is_empty()));
    });
    let option = |name: &String| {
        html! {
            <option
                key={name.clone()}
                value={name.clone()}
                selected={chosen.as_ref() == Some(name)}
            >
                { name }
            </option>
        }
    };
    html! {
        <span class="squares-namespaces" hidden={drawing.namespaces.is_empty()}>
            <span class="hint" hidden={chosen.is_some()}>
                { say("Pale: Kubernetes' own namespaces") }
            </span>
            { render_tools(&[], html! {
                <select aria-label={say("Namespace")} data-testid="registry-namespace" {onchange}>
                    <option value="" selected={chosen.is_none()}>{ say("All namespaces") }</option>
                    <>{ for drawing.namespaces.iter().take(NAMESPACES_MAX).map(option) }</>
                </select>
            }) }
        </span>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct LayerProps {
    pub(crate) drawing: ByIdentity<Drawing>,
}

/// It renders only for a new drawing, and not when the pointer moves.
#[component]
pub(crate) fn SquareLayer(LayerProps { drawing }: &LayerProps) -> Html {
    let has_map = use_extras().has(Extra::SmallPrint);
    let group = |(at, squares): (usize, &[DrawnSquare])| {
        html! { <SquareGroup first={at * GROUP_SQUARES} squares={squares.to_vec()} side={drawing.side} /> }
    };
    html! {
        <>
            <g>{ render_shapes(&drawing.background) }</g>
            if has_map || drawing.zoom.is_none() {
                <g class={drawing.zoom.is_some().then_some("small-map")}>
                    { for drawing.squares.chunks(GROUP_SQUARES).enumerate().map(group) }
                </g>
            }
            <>{ for drawing.zoom.iter().map(|it| render_zoom(it, has_map)) }</>
        </>
    }
}

#[derive(Properties, PartialEq)]
struct GroupProps {
    /// The index of the first square.
    first: usize,
    squares: Vec<DrawnSquare>,
    side: f64,
}

#[component]
fn SquareGroup(props: &GroupProps) -> Html {
    let side = AttrValue::from(format_coordinate(props.side));
    let square = |(index, it): (usize, &DrawnSquare)| {
        html! {
            <rect
                class={classes!("key-square", it.hue, it.look)}
                x={format_coordinate(it.x)}
                y={format_coordinate(it.y)}
                width={&side}
                height={&side}
                rx="2.5"
                data-index={index.to_string()}
                data-testid={(it.keys > 0).then_some("registry-square")}
                data-key={display_key(&it.key)}
                data-keys={(it.keys > 1).then(|| it.keys.to_string())}
            />
        }
    };
    (props.first..).zip(&props.squares).map(square).collect()
}

fn render_zoom(zoom: &Zoom, has_map: bool) -> Html {
    let object = |it: &ObjectBox| {
        let [x, y, from_x, from_y] = [it.x, it.y, it.origin.0, it.origin.1].map(format_coordinate);
        html! {
            <g key={it.id.clone()} class="object-place" transform={format!("translate({x} {y})")}>
                <g
                    class={classes!("object", it.object.tone.class())}
                    transform-origin={format!("{from_x} {from_y}")}
                    data-index={it.square.map(|at| at.to_string())}
                    data-testid="registry-object"
                    data-key={it.object.key.clone()}
                >
                    { render_shapes(&it.items) }
                </g>
            </g>
        }
    };
    html! {
        <g class="zoom" transform={format!("scale({})", zoom.scale)}>
            <g>{ render_shapes(&zoom.background) }</g>
            if has_map {
                <g>{ render_shapes(&zoom.map_caption) }</g>
            }
            <g>{ for zoom.boxes.iter().map(object) }</g>
        </g>
    }
}

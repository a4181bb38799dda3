//! The menu beside a member, a message or a link.

use super::choices::{Choice, offer};
use crate::browser::dom::focus_diagram;
use crate::browser::language::say;
use crate::session::handle::{Request, SessionHandle};
use crate::widgets::button::button;
use crate::widgets::extras::{Extra, use_extras};
use crate::widgets::size::drawing_scale;
use crate::widgets::{keep, use_watch};
use draw::Entity;
use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// What the menu should not cover: a selector, the cost of each pixel, and the cost of its centre.
const OBSTACLES: [(&str, f64, f64); 3] = [
    (".member, .has-menu", 0.3, 1e4),
    (".member-details, .client-box", 0.03, 0.0),
    (".link, .machine-box", 0.0, 300.0),
];

#[derive(Properties, PartialEq)]
pub(super) struct Props {
    pub(super) session: SessionHandle,
    pub(super) entity: Entity,
    pub(super) title: String,
    pub(super) choices: Vec<Choice>,
    /// The entity's centre and the diagram's size, in pixels.
    pub(super) anchor: (f64, f64),
    pub(super) pane: (f64, f64),
    pub(super) open: Callback<Option<Entity>>,
}

#[component]
pub(super) fn Menu(props: &Props) -> Html {
    let Props { entity, anchor, pane, .. } = props;
    let node = use_node_ref();
    let is_member = matches!(entity, Entity::Member { .. });
    let session = props.session.clone();
    let open = props.open.clone();
    let close = Callback::from(move |()| {
        open.emit(None);
        session.request(Request::Select(None));
        focus_diagram(None);
    });
    use_effect_with(
        (node.clone(), *anchor, *pane, props.choices.len()),
        |(node, anchor, pane, _)| {
            place(node, *anchor, *pane);
        },
    );
    use_watch(node.clone(), close.clone(), move |node, close| keep(listen(node, is_member, close)));

    let button = |&Choice { id, label, .. }: &Choice| {
        let session = props.session.clone();
        let entity = entity.clone();
        let onclick = close.reform(move |_| {
            let (_, choices) = offer(&entity, &session.state());
            choices
                .into_iter()
                .filter(|it| it.id == id)
                .flat_map(|it| it.requests)
                .for_each(|it| session.request(it));
        });
        button(format!("choose-{id}"), say(label)).key(id).on_click(onclick)
    };
    let is_shown = use_extras().has(Extra::MemberMenu) || !is_member;
    let is_row = pane.0 < 480.0 || pane.1 < 260.0;
    html! {
        <div
            ref={node}
            class={classes!("menu-items", "diagram-menu", is_row.then_some("row"))}
            hidden={!is_shown}
            role="group"
            aria-label={props.title.clone()}
            data-testid="diagram-menu"
        >
            <p translate={is_member.then_some("no")}>{ &props.title }</p>
            <>{ for props.choices.iter().map(button) }</>
        </div>
    }
}

/// Escape or a press on the diagram's background closes the menu, and the arrow keys walk through it.
fn listen(node: &NodeRef, is_member: bool, close: Callback<()>) -> Option<[EventListener; 2]> {
    let menu = node.cast::<Element>()?;
    let pane = menu.closest(".picture").ok()??;
    let handle = move |event: &web_sys::Event| {
        let target = event.target()?.dyn_into::<Element>().ok()?;
        let next = match event.dyn_ref::<KeyboardEvent>().map(KeyboardEvent::key).as_deref() {
            Some("ArrowDown") => ":focus + button, :not(:focus-within) > button",
            Some("ArrowUp") => "button:has(+ :focus)",
            None if target.tag_name() == "svg" => "",
            // The page handles it for a member, and leaves a presentation first.
            Some("Escape") if !is_member => "",
            _ => return None,
        };
        event.prevent_default();
        if next.is_empty() {
            close.emit(());
            return None;
        }
        menu.query_selector(next).ok()??.unchecked_into::<HtmlElement>().focus().ok()
    };
    Some(["keydown", "pointerdown"].map(|name| {
        let handle = handle.clone();
        EventListener::new_with_options(
            &pane,
            name,
            EventListenerOptions::enable_prevent_default(),
            move |event| _ = handle(event),
        )
    }))
}

/// Moves the menu as near to its anchor as it can be without hiding much.
fn place(node: &NodeRef, anchor: (f64, f64), pane: (f64, f64)) -> Option<()> {
    let menu = node.cast::<HtmlElement>()?;
    let picture = menu.closest(".picture").ok()??;
    let origin = picture.get_bounding_client_rect();
    let in_pixels = |(x, y): (f64, f64)| (x * drawing_scale(), y * drawing_scale());
    let [anchor, pane] = [anchor, pane].map(in_pixels);
    let mut obstacles = Vec::new();
    for (selector, pixel_cost, centre_cost) in OBSTACLES {
        let all = picture.query_selector_all(selector).ok()?;
        for at in 0..all.length() {
            let it = all.get(at)?.unchecked_into::<Element>().get_bounding_client_rect();
            obstacles.push((
                [it.left() - origin.left(), it.top() - origin.top(), it.width(), it.height()],
                pixel_cost,
                centre_cost,
            ));
        }
    }

    let width = f64::from(menu.offset_width());
    let height = f64::from(menu.offset_height());
    let cost = |&(x, y): &(f64, f64)| {
        let overlap = |[left, top, across, down]: [f64; 4]| {
            ((x + width).min(left + across) - x.max(left)).max(0.0)
                * ((y + height).min(top + down) - y.max(top)).max(0.0)
        };
        let hidden = obstacles.iter().map(|&(it, pixel_cost, centre_cost)| {
            let centre = [it[0] + it[2] / 2.0 - 2.0, it[1] + it[3] / 2.0 - 2.0, 4.0, 4.0];
            overlap(it) * pixel_cost + overlap(centre).min(1.0) * centre_cost
        });
        (hidden.sum::<f64>()
            + (x + width / 2.0 - anchor.0).abs()
            + (y + height / 2.0 - anchor.1).abs()) as u64
    };
    let offsets = |space: f64| {
        (0..=48).map(move |step| 4.0 + (space - 8.0).max(0.0) * f64::from(step) / 48.0)
    };
    let (x, y) = offsets(pane.0 - width)
        .flat_map(|x| offsets(pane.1 - height).map(move |y| (x, y)))
        .min_by_key(cost)?;
    menu.style().set_property("translate", &format!("{}px {}px", x as u32, y as u32)).ok()
}

//! Puts a [`Drawing`] of the cluster on the page, and moves its members to their new places.

use super::ByIdentity;
use super::log_grid::{Extent, LogGridView};
use super::player::MOVE_MS;
use super::shapes::render_shapes;
use super::size::use_drawing_size;
use crate::browser::dom::matches_media;
use crate::browser::language::current_language;
use crate::widgets::keep;
use draw::{Drawing, Entity, Group, Places, View, format_coordinate};
use gloo::render::request_animation_frame;
use js_sys::Date;
use primitives::Language;
use yew::prelude::*;

const GLIDE_MS: f64 = 450.0;

/// Goes from 0 to 1 after each render with `restarts`, and renders every frame meanwhile. With
/// reduced motion it stays at 1.
#[hook]
pub(crate) fn use_motion(restarts: bool, duration_ms: f64) -> f64 {
    let began_ms = use_mut_ref(|| f64::MIN);
    if restarts && !matches_media("(prefers-reduced-motion: reduce)") {
        began_ms.replace(Date::now());
    }
    let part = ((Date::now() - *began_ms.borrow()).abs() / duration_ms).min(1.0);

    let update = use_force_update();
    use_effect(move || {
        keep((part < 1.0).then(|| request_animation_frame(move |_| update.force_update())))
    });
    part
}

/// Draws the view. Members that have changed their region glide there.
#[hook]
pub(crate) fn use_drawing(view: View, draw: &dyn Fn(&View) -> Drawing) -> Drawing {
    let places = use_mut_ref(<(Places, Places)>::default);
    let (start, last) = &mut *places.borrow_mut();
    let mut drawing = if view.width > 0.0 { draw(&view) } else { Drawing::default() };
    let has_changed = !last.regions.is_empty() && last.regions != drawing.places.regions;
    if has_changed {
        start.clone_from(last);
    }
    let part = use_motion(has_changed, GLIDE_MS);
    if part < 1.0 {
        drawing = draw(&View { glide: Some((start.clone(), part)), ..view });
    }
    last.clone_from(&drawing.places);
    drawing
}

pub(crate) fn view_box(drawing: &Drawing) -> String {
    format!("0 0 {} {}", format_coordinate(drawing.width), format_coordinate(drawing.height))
}

/// A group that cannot be clicked.
pub(crate) fn render_group(group: &Group) -> Html {
    let class = match group.entity {
        Entity::Flight { .. } => "flight",
        Entity::Heartbeats => "flight heartbeats",
        Entity::Client { .. } => "client",
        Entity::Region { .. } | Entity::Captions => "region",
        Entity::Details { .. } => "member-details",
        Entity::Unstarted { .. } => "absent",
        Entity::Machine { .. } => "machine-box",
        Entity::Member { .. } => "member",
        Entity::Link { .. } | Entity::LinkHandle { .. } => "",
    };
    let opacity = (group.opacity < 1.0).then(|| format!("{}%", (group.opacity * 100.0) as u32));
    html! {
        <g key={group.entity.key()} {class} {opacity}>
            <title>{ &group.title }</title>
            { render_shapes(&group.items) }
        </g>
    }
}

pub(crate) fn render_logs(logs: Option<draw::log::Placed>) -> Html {
    logs.map(|it| html! { <LogGridView grid={it.grid} extent={Extent::Within(it.area)} /> })
        .unwrap_or_default()
}

/// The diagram without its controls.
pub(crate) fn render_figure(
    drawing: &Drawing,
    description: String,
    testid: Option<&'static str>,
) -> Html {
    html! {
        <svg viewBox={view_box(drawing)} role="img" aria-label={description} data-testid={testid}>
            <>{ for drawing.groups.iter().map(render_group) }</>
            { render_logs(drawing.logs.clone()) }
        </svg>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct PictureProps {
    #[prop_or_else(current_language)]
    pub(crate) language: Language,
    pub(crate) replay: ByIdentity<draw::Replay>,
    pub(crate) at: usize,
}

/// A step moves if the user goes on to it. Going back or jumping shows its end.
#[component]
pub(crate) fn StepPicture(PictureProps { replay, at, language }: &PictureProps) -> Html {
    let node = use_node_ref();
    let (width, height) = use_drawing_size(&node);
    let steps = use_mut_ref(|| (None, None));
    let (previous, current) = &mut *steps.borrow_mut();
    let is_new = *current != Some(*at);
    if is_new {
        *previous = current.replace(*at);
    }
    let part = use_motion(is_new, MOVE_MS);

    let (frame, highlights) =
        replay.picture(*at, if *previous == at.checked_sub(1) { part } else { 1.0 });
    let language = *language;
    let view = View {
        width: width.into(),
        height: height.into(),
        replaying: true,
        hides_logs: !replay.is_about_logs,
        highlights,
        language,
        ..Default::default()
    };
    let drawing = use_drawing(view, &|view| draw::draw(&frame, view));
    let description = draw::wording::describe_briefly(&replay.picture(*at, 1.0).0, &language);
    html! { <div ref={node}>{ render_figure(&drawing, description, None) }</div> }
}

//! The timeline: a slider over the session's time, with its branches and markers.

pub(crate) mod seek_progress;
pub(crate) mod time_controls;

use super::controller::Controller;
use super::controller::handle::ControllerHandle;
use super::controller::timeline::{
    go_to_moment, go_to_time, seek_destination, switch_branch, toggle_comparison,
};
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::browser::language::{current_language, fill, say};
use crate::session::branches::{Branches, branch_label};
use crate::session::timeline::TimelineEvent;
use crate::widgets::button::button;
use crate::widgets::menu::render_menu;
use crate::widgets::shapes::render_shapes;
use crate::widgets::size::use_size;
use crate::widgets::{ByIdentity, callback};
use draw::format_coordinate;
use draw::timeline::{Branch, LANE_HEIGHT, Layout, TooltipGroup, branch_events, title};
use primitives::Micros;
use session_input::Moment;
use std::rc::Rc;
use timeline::overview::Overview;
use web_sys::Element;
use yew::prelude::*;

/// The distance in pixels that a pressed pointer must move before it drags.
const DRAG_MIN: f64 = 4.0;
/// The step of an arrow key, and the least step of a Page key.
const ARROW_US: Micros = 100_000;
const PAGE_US_MIN: Micros = 1_000_000;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    controller: ControllerHandle,
    source: LayoutInput,
    /// The encoded overview of each branch.
    overviews: Vec<Rc<Vec<u8>>>,
    /// The playhead's time, and the end of its branch.
    time_us: Micros,
    end_us: Micros,
}

/// Everything but the overviews that the layout depends on.
#[derive(Clone, PartialEq)]
struct LayoutInput {
    branches: ByIdentity<Branches>,
    current: usize,
    compared: Option<usize>,
    /// For each branch, its end and the time up to which its overview is complete.
    ends: Vec<(Micros, Micros)>,
}

impl Props {
    pub(crate) fn from_state(controller: ControllerHandle, state: &State) -> Props {
        let (current, moment) = seek_destination(&controller);
        let comparison = state.session.timeline.comparison.as_ref();
        let compared = comparison.map(|it| if it.other == current { it.current } else { it.other });
        let is_playing = !state.session.frame.held && state.session.seeking.is_none();
        let known = |branch: usize| {
            state.session.timeline.overviews.get(branch).cloned().unwrap_or_default()
        };
        let ends = |branch: usize| {
            let mut end_us = state.session.end_us(branch);
            let known_us = known(branch).until.time_us;
            if is_playing && branch == current {
                // With reduced motion, the time that is shown lags behind.
                end_us = state
                    .session
                    .branches
                    .log()
                    .end_us
                    .max(state.session.diagram.shown_frame.time_us);
            }
            // A comparison runs the other branch past its end without extending it.
            if compared == Some(branch) {
                end_us = end_us.max(state.session.end_us(current).min(known_us));
            }
            if is_playing && known_us >= end_us {
                (round_up_time(end_us), round_up_time(end_us))
            } else {
                (end_us, known_us.min(end_us))
            }
        };
        let all = 0..state.session.branches.all.len();
        let branches = ByIdentity(Rc::clone(&state.session.branches));
        Props {
            source: LayoutInput {
                branches,
                current,
                compared: if state.shows_branches() { compared } else { Some(current) },
                ends: all.clone().map(ends).collect(),
            },
            overviews: all.map(|branch| known(branch).encoded).collect(),
            time_us: if is_playing {
                round_up_time(state.session.diagram.shown_frame.time_us)
            } else {
                moment.time_us
            },
            end_us: ends(current).0,
            controller,
        }
    }
}

/// Rounds up by less than a pixel's worth, so that a running session is not laid out for every frame.
fn round_up_time(time_us: Micros) -> Micros {
    time_us.next_multiple_of(((time_us >> 10) + 1).next_power_of_two())
}

impl LayoutInput {
    fn branches<'a>(&'a self, overviews: &'a [Overview]) -> Vec<Branch<'a>> {
        let all = self.branches.all.iter().zip(overviews).zip(&self.ends).enumerate();
        all.map(|(index, ((branch, overview), &(end_us, known_us)))| Branch {
            name: branch_label(index),
            log: &branch.log,
            origin: branch.origin,
            end_us,
            overview,
            known_us,
        })
        .collect()
    }
}

/// A pressed pointer.
#[derive(Clone, Copy)]
struct Drag {
    pointer: i32,
    branch: usize,
    /// Where it was pressed, until it has moved far enough to drag.
    start_x: Option<f64>,
}

#[component]
pub(crate) fn Timeline(props: &Props) -> Html {
    let Props { controller, source, time_us, end_us, .. } = props;
    let node = use_node_ref();
    let width = f64::from(use_size(&node).0);
    let overviews = use_memo(props.overviews.clone(), |all| {
        all.iter().map(|it| primitives::decode(it).unwrap_or_default()).collect::<Vec<Overview>>()
    });
    let drawn = use_memo((source.clone(), overviews.clone(), width, current_language()), |key| {
        let (source, overviews, width, language) = key;
        let branches = source.branches(overviews);
        let layout = Layout::new(&branches, source.current, source.compared, *width, language);
        let html = render_layout(&layout, source.current);
        (layout, html)
    });
    let drag = use_mut_ref(|| None::<Drag>);
    let onpointerdown = callback!([controller, node, drawn, drag], move |event: PointerEvent| {
        let Some(element) = node.cast::<Element>().filter(|_| event.button() == 0) else {
            return;
        };
        // Without the capture, a drag would end where the pointer leaves the timeline.
        let _ = element.set_pointer_capture(event.pointer_id());
        *drag.borrow_mut() = Some(handle_pointer_down(&controller, &drawn.0, &element, &event));
    });
    let onpointermove = callback!([controller, node, drawn, drag], move |event: PointerEvent| {
        let mut drag = drag.borrow_mut();
        let drag = drag.as_mut().filter(|drag| drag.pointer == event.pointer_id());
        let (Some(drag), Some(element)) = (drag, node.cast::<Element>()) else { return };
        let (x, _) = pointer_position(&element, &event);
        drag.start_x.take_if(|start_x| (x - *start_x).abs() >= DRAG_MIN);
        if drag.start_x.is_none() && drag.branch < controller.state().session.branches.all.len() {
            go_to_time(&controller, drag.branch, drawn.0.axis.time_at(x));
        }
    });
    let onpointerup = Callback::from(move |_: PointerEvent| *drag.borrow_mut() = None);
    let onkeydown = callback!([controller, source], move |event: KeyboardEvent| {
        let is_plain = !(event.ctrl_key() || event.meta_key() || event.alt_key());
        if is_plain && handle_key(&controller, &source.branches(&overviews), &event) {
            event.prevent_default();
        }
    });
    let time = draw::wording::format_time(*time_us);
    let end = draw::wording::format_time(*end_us);
    let value = match source.ends.len() {
        1 => fill("{0} of {1}", &[&time, &end]),
        _ => fill("{0} of {1}, branch {2}", &[&time, &end, &branch_label(source.current)]),
    };
    let height = drawn.0.lanes.len() as f64 * LANE_HEIGHT;
    let playhead =
        format!("M{} 2V{}", format_coordinate(drawn.0.axis.x(*time_us)), format_coordinate(height));
    html! {
        <div
            ref={node}
            class="timeline-slider"
            role="slider"
            tabindex="0"
            aria-label={say("Timeline")}
            aria-valuemin="0"
            aria-valuemax={(end_us.max(time_us) / 1000).to_string()}
            aria-valuenow={(time_us / 1000).to_string()}
            aria-valuetext={value}
            data-testid="timeline-slider"
            {onpointerdown}
            {onpointermove}
            onpointercancel={onpointerup.clone()}
            {onpointerup}
            {onkeydown}
        >
            <svg aria-hidden="true">
                { drawn.1.clone() }
                <path class="playhead" data-testid="playhead" d={playhead} />
            </svg>
        </div>
    }
}

fn render_layout(layout: &Layout, current: usize) -> Html {
    let part = |part: &TooltipGroup| {
        html! {
            <><title>{ &part.tooltip }</title>{ render_shapes(&part.items) }</>
        }
    };
    let labels: Vec<_> = layout.markers.iter().filter_map(|marker| marker.label.clone()).collect();
    html! {
        <g>
            <g>{ for layout.spans.iter().map(|span| html! { <g>{ part(span) }</g> }) }</g>
            <g translate="no">
                { for layout.lanes.iter().map(|lane| html! {
                    <g
                        class="branch-lane"
                        data-testid="timeline-branch"
                        data-name={branch_label(lane.branch)}
                        data-current={(lane.branch == current).to_string()}
                    >
                        { render_shapes(&lane.items) }
                    </g>
                }) }
            </g>
            <g translate="no">{ render_shapes(&labels) }</g>
            <g translate="no">
                { for layout.markers.iter().map(|marker| html! {
                    <g class="timeline-marker" data-testid="timeline-marker" data-kind={marker.kind()}>
                        { part(&marker.part) }
                        <circle
                            class="marker-target"
                            cx={format_coordinate(marker.x)}
                            cy={format_coordinate(marker.y)}
                            r="7"
                        />
                    </g>
                }) }
            </g>
        </g>
    }
}

fn pointer_position(element: &Element, event: &PointerEvent) -> (f64, f64) {
    let bounds = element.get_bounding_client_rect();
    (f64::from(event.client_x()) - bounds.left(), f64::from(event.client_y()) - bounds.top())
}

/// Goes to the marker or the time under the pointer, in the branch of that lane.
fn handle_pointer_down(
    controller: &Rc<Controller>,
    layout: &Layout,
    element: &Element,
    event: &PointerEvent,
) -> Drag {
    let (x, y) = pointer_position(element, event);
    let (current, shown) = seek_destination(controller);
    let marker = layout.marker_at(x, y, if event.pointer_type() == "touch" { 14.0 } else { 7.0 });
    let branch = marker.map_or_else(|| layout.branch_at(x, y), |marker| marker.branch);
    let branch =
        branch.filter(|it| *it < controller.state().session.branches.all.len()).unwrap_or(current);
    match marker {
        Some(marker) => go_to_moment(controller, branch, marker.seek_target(shown)),
        None => go_to_time(controller, branch, layout.axis.time_at(x)),
    }
    Drag { pointer: event.pointer_id(), branch, start_x: Some(x) }
}

/// Handles the keys of a slider. Returns false for any other key.
fn handle_key(controller: &Rc<Controller>, branches: &[Branch], event: &KeyboardEvent) -> bool {
    let (branch, shown) = seek_destination(controller);
    let now_us = shown.time_us / 1000 * 1000;
    let page_us = (controller.state().session.end_us(branch) / 10_000 * 1000).max(PAGE_US_MIN);
    let (is_back, by_us) = match event.key().as_str() {
        "ArrowLeft" | "ArrowDown" => (true, ARROW_US),
        "ArrowRight" | "ArrowUp" => (false, ARROW_US),
        "PageDown" => (true, page_us),
        "PageUp" => (false, page_us),
        "Home" => (true, Micros::MAX),
        "End" => (false, Micros::MAX),
        _ => return false,
    };
    if event.shift_key() && by_us == ARROW_US {
        let all = branches.get(branch).map(|it| branch_events(it, Moment::default(), None));
        let mut moments = all.iter().flatten().map(|event| event.moment);
        let next = if is_back {
            moments.rfind(|moment| *moment < shown)
        } else {
            moments.find(|moment| *moment > shown)
        };
        next.into_iter().for_each(|moment| go_to_moment(controller, branch, moment));
    } else if is_back {
        go_to_time(controller, branch, now_us.saturating_sub(by_us));
    } else {
        go_to_time(controller, branch, now_us.saturating_add(by_us));
    }
    true
}

#[derive(Properties, PartialEq)]
pub(crate) struct BranchProps {
    pub(crate) controller: ControllerHandle,
    pub(crate) branches: ByIdentity<Branches>,
    pub(crate) compared: Option<usize>,
    pub(crate) is_hidden: bool,
}

/// The menu of all branches, and the button that starts or ends a comparison.
#[component]
pub(crate) fn BranchControls(props: &BranchProps) -> Html {
    let BranchProps { controller, branches, compared, is_hidden } = props;
    let first_fork = branches.all.iter().filter_map(|it| it.origin).map(|(_, at)| at).min();
    let row = |(index, branch): (usize, &crate::session::branches::Branch)| {
        let from = branch.origin.map(|(_, moment)| moment).or(first_fork).unwrap_or_default();
        let name = branch_label(index);
        let is_current = index == branches.current;
        html! {
            <div key={index} class="branch-row">
                { button("branch", title(&name, &branch.log, from.inputs)).pressed(is_current)
                    .with("translate", "no").with("data-name", name.clone())
                    .on_click(controller.on_click(move |controller| switch_branch(controller, index))) }
                { button("compare-with", say("Compare")).class("link-like")
                    .label(fill("Compare with {0}", &[&name]))
                    .disabled(is_current || *compared == Some(index)).with("data-name", name)
                    .on_click(controller.event_callback(Event::Timeline(TimelineEvent::Compare(Some(index))))) }
            </div>
        }
    };
    let rows = branches.all.iter().enumerate().map(row).collect();
    let current = fill("Branch {0}", &[&branch_label(branches.current)]);
    html! {
        <div class="branch-controls" hidden={*is_hidden || branches.all.len() < 2}>
            { render_menu("branches", current.into(), say("Switch to another branch"), rows) }
            { button("compare", say("Compare")).title(say("Show two branches side by side"))
                .pressed(compared.is_some())
                .on_click(controller.on_click(toggle_comparison)) }
        </div>
    }
}

//! The cluster diagram as SVG, with a text alternative for screen readers.

pub(crate) mod choices;
pub(crate) mod headline;
pub(crate) mod inspector;
mod menu;

use crate::browser::language::{current_language, fill, say};
use crate::session::handle::{Request, SessionHandle};
use crate::widgets::figure::{render_group, render_logs, use_drawing, view_box};
use crate::widgets::shapes::render_shapes;
use crate::widgets::size::use_drawing_size;
use draw::{Entity, Group, View};
use session_input::Action;
use std::rc::Rc;
use world_view::Frame;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) session: SessionHandle,
    /// The frame to draw. During a replay it is a past one.
    pub(crate) frame: Rc<Frame>,
    /// The current frame, used for attributes and the text alternative.
    pub(crate) current_frame: Rc<Frame>,
    /// `None` outside a replay.
    pub(crate) highlights: Option<Rc<draw::Highlights>>,
    pub(crate) kubernetes: bool,
    pub(crate) draw: Draw,
    pub(crate) started: bool,
    pub(crate) selected: Option<String>,
    pub(crate) keepalives: bool,
    pub(crate) hides_heartbeats: bool,
    pub(crate) still: bool,
    pub(crate) shows_values: bool,
    #[prop_or_default]
    pub(crate) hides_logs: bool,
}

/// The function that lays the diagram out. The one that adds real clients is in the second module.
#[derive(Clone, Copy)]
pub(crate) struct Draw(pub(crate) fn(&Frame, &View) -> draw::Drawing);

impl PartialEq for Draw {
    fn eq(&self, other: &Draw) -> bool {
        std::ptr::fn_addr_eq(self.0, other.0)
    }
}

#[component]
pub(crate) fn ClusterDiagram(props: &Props) -> Html {
    let pane = use_node_ref();
    // It keeps its last size while another pane has the window.
    let size = use_mut_ref(|| (740.0, 400.0));
    let measured = use_drawing_size(&pane);
    if let (width @ 1.., height @ 1..) = measured {
        size.replace((width.into(), height.into()));
    }
    let (width, height) = *size.borrow();
    let view = View {
        width,
        height,
        selected: props.selected.clone(),
        keepalives: props.keepalives,
        hides_heartbeats: props.hides_heartbeats,
        still: props.still,
        shows_values: props.shows_values,
        hides_logs: props.hides_logs,
        replaying: props.highlights.is_some(),
        highlights: props.highlights.clone().unwrap_or_default(),
        kubernetes: props.kubernetes,
        starting: !props.started,
        language: current_language(),
        ..View::default()
    };
    let scene = use_drawing(view, &|view| props.draw.0(&props.frame, view));
    let size = view_box(&scene);

    // The message or the link whose menu is open. Otherwise the selected member's is.
    let opened = use_state_eq(|| None::<Entity>);
    let open = use_callback(opened.setter(), |entity, opened| opened.set(entity));
    let targets = || scene.groups.iter().filter_map(|it| Some((&it.entity, it.target?)));
    let subject = targets().find(|it| Some(it.0) == opened.as_ref());
    use_effect_with((subject.is_none() && opened.is_some(), open.clone()), |(is_gone, open)| {
        if *is_gone {
            open.emit(None)
        }
    });
    let subject = subject
        .or_else(|| targets().find(|it| matches!(it.0, Entity::Member { selected: true, .. })));
    let menu = subject.filter(|_| props.started && props.highlights.is_none()).map(
        |(entity, (x, y, _))| {
            let anchor = (x / scene.width * width, y / scene.height * height);
            let (title, choices) = choices::offer(entity, &props.session.state());
            // The message has arrived meanwhile.
            if title.is_empty() {
                return Html::default();
            }
            html! {
                <menu::Menu
                    key={entity.key()}
                    session={props.session.clone()}
                    entity={entity.clone()}
                    {title}
                    {choices}
                    {anchor}
                    pane={(width, height)}
                    open={&open}
                />
            }
        },
    );

    let group = |mut group: Group| {
        update_attributes(&mut group.entity, &props.current_frame);
        let key = group.entity.key();
        html! { <DiagramGroup {key} session={props.session.clone()} {group} open={&open} /> }
    };
    html! {
        <div class="picture" ref={pane} tabindex="-1">
            <svg
                viewBox={size}
                role="group"
                aria-label={say("Diagram of the cluster")}
                aria-describedby="diagram-text"
            >
                <>{ for scene.groups.into_iter().map(group) }</>
                { render_logs(scene.logs) }
            </svg>
            <div>{ for menu }</div>
            <Description
                session={props.session.clone()}
                frame={props.current_frame.clone()}
                started={props.started}
            />
        </div>
    }
}

/// Programs read the attributes, so they report the present even during a replay.
fn update_attributes(sign: &mut Entity, present: &Frame) {
    match sign {
        Entity::Member { name, role, status, term, .. } => {
            if let Some(now) = present.members.iter().find(|member| member.name == *name) {
                (*role, *status, *term) = (now.role, now.status, now.term);
            }
        }
        Entity::Link { from, to, cut } => {
            *cut =
                present.links.iter().any(|link| link.cut && link.from == *from && link.to == *to);
        }
        _ => {}
    }
}

#[derive(Properties, PartialEq)]
struct GroupProps {
    session: SessionHandle,
    group: Group,
    open: Callback<Option<Entity>>,
}

/// One SVG group. As a component it is rendered only when it has changed.
///
/// Members and machines contain text, so their `<title>` names them instead of an `aria-label`.
#[component]
fn DiagramGroup(GroupProps { session, group, open }: &GroupProps) -> Html {
    let content = html! { <><title>{ &group.title }</title>{ render_shapes(&group.items) }</> };
    let open = open.clone();
    match &group.entity {
        Entity::Member { name, role, status, term, selected } => {
            let request = Request::Select((!selected).then(|| name.clone()));
            let (onclick, onkeydown) = activation_handlers(session, move |session, _| {
                open.emit(None);
                session.request(request.clone());
            });
            html! {
                <g
                    class="member"
                    role="button"
                    tabindex="0"
                    aria-pressed={selected.to_string()}
                    data-testid="member"
                    data-name={name.clone()}
                    data-role={role.as_str()}
                    data-status={status.as_str()}
                    data-term={term.to_string()}
                    {onclick}
                    {onkeydown}
                >
                    { content }
                </g>
            }
        }
        Entity::Link { from, to, cut } => {
            let a = from.clone();
            let b = to.clone();
            let (onclick, onkeydown) = activation_handlers(session, move |session, shift| {
                toggle_link(session, &a, &b, shift)
            });
            // Both directions are clickable, but only one is in the tab order.
            let tabindex = if from < to { "0" } else { "-1" };
            html! {
                <g
                    class="link"
                    role="button"
                    {tabindex}
                    aria-pressed={cut.to_string()}
                    aria-label={group.title.clone()}
                    data-testid="link"
                    data-from={from.clone()}
                    data-to={to.clone()}
                    data-cut={cut.to_string()}
                    {onclick}
                    {onkeydown}
                >
                    { content }
                </g>
            }
        }
        Entity::Machine { name } => {
            let host = name.clone();
            let (onclick, onkeydown) = activation_handlers(session, move |session, _| {
                session.request(Request::OpenTerminal(host.clone()));
            });
            html! {
                <g
                    class="machine-box"
                    role="button"
                    tabindex="0"
                    data-testid="machine"
                    data-name={name.clone()}
                    {onclick}
                    {onkeydown}
                >
                    { content }
                </g>
            }
        }
        entity => {
            let Some((cx, cy, r)) = group.target else { return render_group(group) };
            let is_message = matches!(entity, Entity::Flight { .. });
            let entity = entity.clone();
            let (onclick, onkeydown) = activation_handlers(session, move |session, _| {
                if is_message && !session.state().is_paused() {
                    session.request(Request::Act(Action::Hold));
                }
                open.emit(Some(entity.clone()));
            });
            // A moving message has left the pointer by the time the button is released.
            let onpointerdown =
                is_message.then(|| onclick.reform(|event: PointerEvent| event.into()));
            let area =
                draw::Item { class: "target".into(), shape: draw::Shape::Circle { cx, cy, r } };
            html! {
                <g
                    class={if is_message { "flight has-menu" } else { "has-menu link-menu" }}
                    role="button"
                    tabindex="0"
                    data-testid={if is_message { "message" } else { "link-menu" }}
                    {onclick}
                    {onpointerdown}
                    {onkeydown}
                >
                    { render_shapes(&[area]) }
                    { content }
                </g>
            }
        }
    }
}

/// Click, and Enter or Space; the flag says whether Shift was down.
fn activation_handlers(
    session: &SessionHandle,
    act: impl Fn(&SessionHandle, bool) + 'static,
) -> (Callback<MouseEvent>, Callback<KeyboardEvent>) {
    let act = Rc::new(act);
    let click_lab = session.clone();
    let click_act = Rc::clone(&act);
    let key_lab = session.clone();
    (
        Callback::from(move |event: MouseEvent| click_act(&click_lab, event.shift_key())),
        Callback::from(move |event: KeyboardEvent| {
            if matches!(event.key().as_str(), "Enter" | " ") {
                event.prevent_default();
                act(&key_lab, event.shift_key());
            }
        }),
    )
}

fn toggle_link(session: &SessionHandle, from: &str, to: &str, one_way: bool) {
    let actions = link_actions(&session.state().frame, from, to, one_way);
    for action in actions {
        session.request(Request::Act(action));
    }
}

/// Cuts a working link, or heals a cut one in both directions.
///
/// `lab heal` heals every link, so the other cuts are reapplied afterwards.
pub(crate) fn link_actions(frame: &Frame, from: &str, to: &str, one_way: bool) -> Vec<Action> {
    let is_cut = |a: &str, b: &str| frame.links.iter().any(|l| l.cut && l.from == a && l.to == b);
    let one = |name: &str| vec![name.to_string()];
    let cut_one = |a: &str, b: &str| Action::CutOneWay { from: one(a), to: one(b) };
    let cut_both = |a: &str, b: &str| Action::Cut { groups: vec![one(a), one(b)] };
    if !is_cut(from, to) {
        return vec![if one_way { cut_one(from, to) } else { cut_both(from, to) }];
    }
    let mut actions = vec![Action::Heal];
    for link in frame.links.iter().filter(|l| l.cut) {
        let a = link.from.as_str();
        let b = link.to.as_str();
        if (a, b) == (from, to) || (b, a) == (from, to) {
            continue;
        }
        match is_cut(b, a) {
            false => actions.push(cut_one(a, b)),
            true if a < b => actions.push(cut_both(a, b)),
            true => {}
        }
    }
    actions
}

#[derive(Properties, PartialEq)]
struct DescriptionProps {
    /// Only used to re-render when the language changes.
    session: SessionHandle,
    frame: Rc<Frame>,
    started: bool,
}

/// The diagram's text alternative. It is read on request; changes are announced elsewhere.
#[component]
fn Description(props: &DescriptionProps) -> Html {
    let lines = if props.started {
        draw::wording::describe(&props.frame, &current_language())
    } else {
        vec![fill("The cluster is starting.", &[])]
    };
    html! {
        <ul id="diagram-text" class="unseen" data-testid="picture-words">
            { for lines.into_iter().enumerate().map(|(i, line)| html! { <li key={i}>{ line }</li> }) }
        </ul>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use world_view::LinkView;

    fn link_commands(cuts: &[(&str, &str)], one_way: bool) -> Vec<String> {
        let names = ["m1", "m2", "m3"];
        let pairs = names.iter().flat_map(|a| names.iter().map(move |b| (*a, *b)));
        let links = pairs.filter(|(a, b)| a != b).map(|(a, b)| LinkView {
            from: a.into(),
            to: b.into(),
            cut: cuts.contains(&(a, b)),
            ..Default::default()
        });
        let frame = Frame { links: links.collect(), ..Frame::default() };
        link_actions(&frame, "m1", "m2", one_way).iter().map(Action::as_command).collect()
    }

    #[test]
    fn clicking_a_link_cuts_or_heals_only_that_link() {
        assert_eq!(link_commands(&[], false), ["lab cut 'm1|m2'"]);
        assert_eq!(link_commands(&[], true), ["lab cut 'm1>m2'"]);
        assert_eq!(link_commands(&[("m1", "m2"), ("m2", "m1")], false), ["lab heal"]);
        assert_eq!(
            link_commands(&[("m1", "m2"), ("m3", "m1"), ("m2", "m3"), ("m3", "m2")], false),
            ["lab heal", "lab cut 'm2|m3'", "lab cut 'm3>m1'"]
        );
    }
}

//! Action buttons for the selected member or, without a selection, for the whole cluster.

use crate::activity::screen::{Controls, quiet_unless};
use crate::activity::workbench::Event;
use crate::activity::workbench::page::PageEvent;
use crate::app::controller::Controller;
use crate::app::controller::handle::{ControllerHandle, click_callback};
use crate::app::controller::replay::repeat_replay;
use crate::app::controller::second_module::with_second_module;
use crate::browser::language::{fill, say};
use crate::session::why_button::render_why_button;
use crate::views::Tab;
use crate::views::diagram::choices::{is_startable, isolate_action, process_action_texts};
use crate::widgets::icons::{Icon, render_icon};
use crate::widgets::menu::render_menu;
use draw::texts;
use frame::{Action, Frame, MemberView, ProcessAction, Status};
use std::rc::Rc;
use why::Question;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) frame: Rc<Frame>,
    pub(crate) selected: Option<String>,
    /// A replay is available.
    pub(crate) has_replay: bool,
    /// The diagram shows heartbeats.
    pub(crate) heartbeats: bool,
    /// The diagram shows keep-alives.
    pub(crate) keepalives: bool,
    pub(crate) is_simple: bool,
    /// Real clients may have faults that the frame does not show.
    pub(crate) is_attached: bool,
    /// A lesson is open, so only the button for its next command is primary.
    pub(crate) is_guided: bool,
    pub(crate) controls: Controls,
}

impl Props {
    /// The classes of an action's button. It is primary if it is the lesson's next one, and otherwise
    /// `usual`. It is quiet unless the text names it, or its member is selected.
    fn classes(&self, action: Option<&Action>, usual: &'static str, is_named: bool) -> Classes {
        match action {
            Some(_) if action == self.controls.action.as_ref() => classes!("primary"),
            _ => {
                let usual = (!self.is_guided || usual != "primary").then_some(usual);
                classes!(usual, quiet_unless(is_named || self.selected.is_some()))
            }
        }
    }
}

#[component]
pub(crate) fn ActionBar(props: &Props) -> Html {
    let chosen = props.selected.as_ref();
    let member = props.frame.members.iter().find(|m| Some(&m.name) == chosen);
    html! {
        <div class="verbs-row">
            if let Some(member) = member {
                <div
                    key="one"
                    class="verbs"
                    role="group"
                    aria-label={fill("Actions on {0}", &[&member.name])}
                >
                    { render_member_actions(member, props) }
                </div>
            } else {
                <div
                    key="all"
                    class="verbs"
                    role="group"
                    aria-label={say("Actions on the cluster")}
                >
                    { render_cluster_actions(props) }
                </div>
            }
            <div class="verbs always">
                { render_heal_button(props) }
                <button
                    key="again"
                    class="replay-again quiet"
                    disabled={!props.has_replay}
                    title={say("Replay the last command or election step by step")}
                    data-testid="again"
                    onclick={click_callback(&props.controller, repeat_replay)}
                >
                    { render_icon(Icon::Replay) }
                    <span>{ say("Replay") }</span>
                </button>
                <div key="more" class="more-actions quiet">{ render_more_menu(props, member) }</div>
            </div>
        </div>
    }
}

fn render_cluster_actions(props: &Props) -> Html {
    let clusters = draw::clusters(&props.frame);
    let leader = clusters.first().and_then(draw::Cluster::leader_with_quorum);
    let kill = leader
        .map(|leader| Action::Member { kind: ProcessAction::Kill, member: leader.name.clone() });
    let is_whole = clusters.first().is_some_and(|cluster| cluster.partition_sides().len() == 1);
    let split =
        leader.filter(|_| is_whole).and_then(|leader| partition_action(&props.frame, &leader.name));
    // The lesson's next action gets a button, unless it has one.
    let next =
        props.controls.action.as_ref().filter(|it| Some(*it) != kill.as_ref()).and_then(|action| {
            let Action::Member { kind, member } = action else { return None };
            let member = props.frame.members.iter().find(|it| it.name == *member)?;
            (*kind != ProcessAction::Start)
                .then(|| render_member_button(*kind, member, props, Some("next")))
        });
    let gone = props.frame.members.iter().filter(|member| is_startable(member, &props.frame));
    html! {
        <>
            { render_action_button(props, "danger", "kill-leader", KILL_LEADER, kill) }
            { render_action_button(props, "", "split", PARTITION, split) }
            { for gone.map(|member| render_member_button(ProcessAction::Start, member, props, None)).chain(next) }
        </>
    }
}

type ButtonText = (&'static str, &'static str);
const KILL_LEADER: ButtonText =
    texts(("Kill leader", "Send SIGKILL to the leader, so that the others elect a new one"));
const PARTITION: ButtonText =
    texts(("Partition", "Partition the network, with the leader in the minority"));

fn render_action_button(
    props: &Props,
    class: &'static str,
    key: &'static str,
    (text, title): ButtonText,
    action: Option<Action>,
) -> Html {
    let disabled = action.is_none();
    let class = props.classes(action.as_ref(), class, props.controls.names(text));
    // The button has the label that the lesson's text uses.
    let label = match &action {
        Some(Action::Member { member, .. })
            if action == props.controls.action && !props.controls.names(text) =>
        {
            fill("Kill {0}", &[member]).into()
        }
        _ => say(text),
    };
    let onclick = action.map(|action| props.controller.action_callback::<MouseEvent>(action));
    html! {
        <button {key} {class} {disabled} title={say(title)} data-testid={key} {onclick}>
            { label }
        </button>
    }
}

/// A partition that puts the leader in the largest possible minority.
fn partition_action(frame: &Frame, leader: &str) -> Option<Action> {
    let names: Vec<String> = frame.members.iter().map(|m| m.name.clone()).collect();
    let minority = names.len().checked_sub(1)? / 2;
    let mut near = vec![leader.to_string()];
    let mut far = Vec::new();
    for name in names.into_iter().filter(|name| name != leader) {
        if near.len() < minority { near.push(name) } else { far.push(name) }
    }
    (!far.is_empty()).then(|| Action::Cut { groups: vec![near, far] })
}

fn render_member_actions(member: &MemberView, props: &Props) -> Html {
    let is_possible = |kind: &&ProcessAction| {
        **kind != ProcessAction::Start || is_startable(member, &props.frame)
    };
    let isolated = isolate_action(&props.frame, &member.name);
    html! {
        <>
            {
                for available_actions(member)
                    .iter()
                    .filter(is_possible)
                    .map(|kind| render_member_button(*kind, member, props, Some("act")))
            }
            { for isolated.into_iter().map(|action| html! {
                <button
                    key="isolate"
                    data-testid="act-isolate"
                    class="danger"
                    title={say("Partition it from all other members (i)")}
                    onclick={props.controller.action_callback(action)}
                >
                    { fill("Cut off {0}", &[&member.name]) }
                </button>
            }) }
            <span key="why" class="why-slot">
                { render_why_button(
                    &props.controller.session(),
                    Question::Member(member.name.clone()),
                    "why-member",
                    true,
                ) }
            </span>
            <button
                key="all"
                class="borderless"
                title={say("Deselect the member (Esc)")}
                onclick={props.controller.event_callback(Event::Select(None))}
            >
                { say("Done") }
            </button>
        </>
    }
}

/// The actions available in the member's current state.
fn available_actions(member: &MemberView) -> &'static [ProcessAction] {
    match member.status {
        Status::Running => {
            &[ProcessAction::Stop, ProcessAction::Kill, ProcessAction::Pause, ProcessAction::Trap]
        }
        Status::Paused => &[ProcessAction::Resume, ProcessAction::Kill],
        _ if member.can_start() => &[ProcessAction::Start, ProcessAction::Wipe],
        Status::Stopped | Status::Crashed => &[],
    }
}

/// A button for a member action. The selected member's buttons get a test id.
fn render_member_button(
    kind: ProcessAction,
    member: &MemberView,
    props: &Props,
    testid: Option<&str>,
) -> Html {
    let (text, title) = process_action_texts(kind);
    let label = fill(text, &[&member.name]);
    let class = match kind {
        ProcessAction::Kill | ProcessAction::Wipe | ProcessAction::Trap => "danger",
        ProcessAction::Start | ProcessAction::Resume => "primary",
        _ => "",
    };
    let action = Action::Member { kind, member: member.name.clone() };
    html! {
        <button
            key={format!("{}-{}", kind.as_str(), member.name)}
            class={props.classes(Some(&action), class, props.controls.names_text(&label))}
            title={say(title)}
            data-testid={testid.map(|id| format!("{id}-{}", kind.as_str()))}
            onclick={props.controller.action_callback(action.clone())}
        >
            { label.clone() }
        </button>
    }
}

fn render_heal_button(props: &Props) -> Html {
    let any_cut = props.frame.links.iter().any(|l| l.cut);
    let title = if props.is_attached {
        say("Heal all network partitions and client faults (h)")
    } else {
        say("Heal all network partitions (h)")
    };
    html! {
        <button
            key="heal"
            class={props.classes(Some(&Action::Heal), "", props.controls.names("Heal"))}
            disabled={!any_cut && !props.is_attached}
            {title}
            data-testid="heal-all"
            onclick={props.controller.action_callback(Action::Heal)}
        >
            { say("Heal") }
        </button>
    }
}

fn enter_manual_mode(controller: &Rc<Controller>) {
    if !controller.refuse_if_attached() {
        with_second_module(controller, |controller, code| (code.set_manual_mode)(controller, true));
    }
}

/// The menu with the selected member's details and the kinds of message that the diagram shows.
fn render_more_menu(props: &Props, member: Option<&MemberView>) -> Html {
    let controller = &props.controller;
    let switch = |(text, title): ButtonText, testid: &'static str, on: bool, event: Event| {
        let onclick = controller.event_callback::<MouseEvent>(event);
        html! {
            <button
                aria-pressed={on.to_string()}
                title={say(title)}
                data-testid={testid}
                {onclick}
            >
                { say(text) }
            </button>
        }
    };
    let [heartbeats, keepalives] = texts([
        ("Show heartbeats", "Draw the leader's heartbeats"),
        ("Show keep-alives", "Draw the keep-alives on idle peer connections"),
    ]);
    let items = html! {
        <>
            <button
                hidden={member.is_none()}
                onclick={controller.event_callback(Event::Tab(Some(Tab::Members)))}
            >
                { say("Member details and links") }
            </button>
            { switch(heartbeats, "show-heartbeats", props.heartbeats, PageEvent::Heartbeats(!props.heartbeats).into()) }
            { switch(keepalives, "show-keepalives", props.keepalives, PageEvent::Keepalives(!props.keepalives).into()) }
            <button
                hidden={!props.frame.members.iter().all(|it| it.machine.is_empty())}
                title={say("Choose every message, timer and crash yourself")}
                data-testid="manual-on"
                onclick={click_callback(controller, enter_manual_mode)}
            >
                { say("Manual mode") }
            </button>
            { for (!props.is_simple).then(|| crate::app::view::nav::render_view_switch(controller, false)) }
        </>
    };
    render_menu("more", say("More"), say("More options"), items)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_member_with_a_unit_can_be_started_on_a_machine() {
        let services = vec![("etcd.service".into(), "inactive (dead)".into())];
        let host = frame::HostView { name: "with".into(), services, ..Default::default() };
        let frame = Frame { hosts: vec![host], ..Frame::default() };
        for (machine, expected) in [("", true), ("with", true), ("static-pod", false)] {
            let member = MemberView { machine: machine.into(), ..MemberView::default() };
            assert_eq!(is_startable(&member, &frame), expected, "{machine}");
        }
    }

    #[test]
    fn a_partition_leaves_the_leader_in_the_minority() {
        let command = |count: u32, leader: &str| {
            let action = partition_action(&draw::placeholder_frame(count), leader);
            action.map(|action| action.as_command()).unwrap_or_default()
        };
        assert_eq!(command(1, "m1"), "");
        assert_eq!(command(2, "m2"), "lab cut 'm2|m1'");
        assert_eq!(command(3, "m1"), "lab cut 'm1|m2,m3'");
        assert_eq!(command(5, "m3"), "lab cut 'm3,m1|m2,m4,m5'");
        assert_eq!(command(7, "m1"), "lab cut 'm1,m2,m3|m4,m5,m6,m7'");
    }
}

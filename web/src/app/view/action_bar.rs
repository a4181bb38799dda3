//! Action buttons for the selected member or, without a selection, for the whole cluster.

use crate::activity::screen::Controls;
use crate::activity::workbench::Event;
use crate::app::controller::handle::ControllerHandle;
use crate::app::controller::replay::repeat_replay;
use crate::browser::language::{fill, say};
use crate::session::why_button::render_why_button;
use crate::views::diagram::choices::{is_startable, isolate_action, process_action_texts};
use crate::widgets::button::{button, plain_button};
use crate::widgets::icons::{Icon, render_labelled};
use crate::widgets::render_if;
use primitives::{Status, texts};
use session_input::{Action, ProcessAction};
use std::rc::Rc;
use why_data::Question;
use world_view::{Frame, MemberView};
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) frame: Rc<Frame>,
    pub(crate) selected: Option<String>,
    /// A replay is available.
    pub(crate) has_replay: bool,
    /// The cluster has several members, so the buttons for its leader make sense.
    pub(crate) has_elections: bool,
    /// Real clients may have faults that the frame does not show.
    pub(crate) is_attached: bool,
    /// A lesson is open, so only the button for its next command is primary.
    pub(crate) is_guided: bool,
    pub(crate) controls: Controls,
}

impl Props {
    fn is_next(&self, action: Option<&Action>) -> bool {
        action.is_some() && action == self.controls.action.as_ref()
    }

    /// A calm screen has an action's button if that is the lesson's next one, if the text names it, or
    /// if its member is selected.
    fn has_button(&self, action: Option<&Action>, is_named: bool) -> bool {
        let is_wanted = is_named || self.selected.is_some() || self.is_next(action);
        !self.controls.is_calm || (is_wanted && action.is_some())
    }

    /// A button is primary if it is the lesson's next one, and otherwise `usual`.
    fn class(&self, action: Option<&Action>, usual: &'static str) -> Option<&'static str> {
        match usual {
            _ if self.is_next(action) => Some("primary"),
            "primary" if self.is_guided => None,
            _ => Some(usual),
        }
    }
}

#[component]
pub(crate) fn ActionBar(props: &Props) -> Html {
    let has_replay =
        props.has_replay && (!props.controls.is_calm || props.controls.names("Replay"));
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
                { render_if(has_replay, || button("again", render_labelled(Icon::Replay, say("Replay")))
                    .class("replay-again")
                    .title(say("Replay the last command or election step by step"))
                    .on_click(props.controller.on_click(repeat_replay))) }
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
    if !props.has_elections || !props.has_button(action.as_ref(), props.controls.names(text)) {
        return html! { <span {key} hidden=true /> };
    }
    let class = props.class(action.as_ref(), class);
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
    button(key, label).key(key).class(class).title(say(title)).disabled(disabled).on_click(onclick)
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
            { for isolated.into_iter().map(|action| button("act-isolate", fill("Cut off {0}", &[&member.name]))
                .key("isolate").class("danger")
                .title(say("Partition it from all other members (i)"))
                .on_click(props.controller.action_callback(action))) }
            <span key="why" class="why-slot">
                { render_why_button(
                    &props.controller.session(),
                    Question::Member(member.name.clone()),
                    "why-member",
                    true,
                ) }
            </span>
            { plain_button(say("Done")).key("all").class("borderless")
                .title(say("Deselect the member (Esc)"))
                .on_click(props.controller.event_callback(Event::Select(None))) }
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
    let key = format!("{}-{}", kind.as_str(), member.name);
    if !props.has_button(Some(&action), props.controls.names_text(&label)) {
        return html! { <span {key} hidden=true /> };
    }
    button(testid.map(|id| format!("{id}-{}", kind.as_str())), label.clone())
        .key(key)
        .class(props.class(Some(&action), class))
        .title(say(title))
        .on_click(props.controller.action_callback(action.clone()))
}

fn render_heal_button(props: &Props) -> Html {
    let any_cut = props.frame.links.iter().any(|l| l.cut);
    let can_heal = any_cut || props.is_attached;
    if !can_heal || !props.has_button(Some(&Action::Heal), props.controls.names("Heal")) {
        return html! { <span hidden=true /> };
    }
    let title = if props.is_attached {
        say("Heal all network partitions and client faults (h)")
    } else {
        say("Heal all network partitions (h)")
    };
    button("heal-all", say("Heal"))
        .class(props.class(Some(&Action::Heal), ""))
        .title(title)
        .on_click(props.controller.action_callback(Action::Heal))
}

//! The choices in the menu of a member, a message or a link. Each is a `lab` command. Pure.

use super::link_actions;
use crate::browser::language::{current_language, fill};
use crate::session::handle::Request;
use crate::session::state::SessionState;
use board::{Command, MessageAction, MessageRef, Move};
use draw::Entity;
use primitives::{MessageKind, Role, Status, texts};
use session_input::{Action, ProcessAction};
use world_view::{Flight, Frame, MemberView};

#[derive(Clone)]
pub(super) struct Choice {
    pub(super) id: &'static str,
    pub(super) label: &'static str,
    pub(super) requests: Vec<Request>,
}

/// The requests are worked out again for a click.
impl PartialEq for Choice {
    fn eq(&self, other: &Choice) -> bool {
        self.id == other.id
    }
}

fn choice(id: &'static str, label: &'static str, request: Request) -> Choice {
    Choice { id, label, requests: vec![request] }
}

/// A menu's title and its choices.
pub(super) fn offer(entity: &Entity, state: &SessionState) -> (String, Vec<Choice>) {
    let frame = &state.frame;
    let offer = match entity {
        Entity::Member { name, .. } => frame
            .members
            .iter()
            .find(|it| it.name == *name)
            .map(|it| (name.clone(), member_choices(it, state))),
        Entity::Flight { id, .. } => frame
            .flights
            .iter()
            .find(|it| it.id == *id && (it.lost || it.arrives_us > frame.time_us))
            .map(|it| {
                (draw::describe_message(it, frame, &current_language()), message_choices(it, frame))
            }),
        Entity::LinkHandle { from, to } => {
            Some((fill("Link between {0} and {1}", &[from, to]), link_choices(from, to, frame)))
        }
        _ => None,
    };
    offer.unwrap_or_default()
}

fn member_choices(member: &MemberView, state: &SessionState) -> Vec<Choice> {
    let frame = &state.frame;
    let name = &member.name;
    let has_timer = |it: &&MemberView| {
        it.cluster_id == member.cluster_id
            && it.status == Status::Running
            && it.term > 0
            && !matches!(it.role, Role::Leader | Role::Learner)
    };

    let act = |kind: ProcessAction, label| {
        choice(kind.as_str(), label, Request::Act(Action::Member { kind, member: name.clone() }))
    };
    let mut choices = Vec::new();

    if has_timer(&member) {
        choices.push(choice("timeout", texts("Time out now"), Request::TimeOut(name.clone())));
    }
    let followers =
        Vec::from_iter(frame.members.iter().filter(has_timer).map(|it| it.name.as_str()));
    if followers.len() > 1 && !state.is_manual() {
        choices.push(choice(
            "timeout-all",
            texts("Time out all followers"),
            Request::TimeOut(followers.join(",")),
        ));
    }
    if member.status == Status::Running && member.machine.is_empty() {
        let api = if frame.profile.starts_with("3.3") { "ETCDCTL_API=3 " } else { "" };
        let line =
            format!("{api}etcdctl --endpoints={} put note via-{name}", member.client_endpoint);
        choices.push(choice("write", texts("Write a key here"), Request::run(line)));
    }

    choices.extend(match member.status {
        Status::Running => Some(act(ProcessAction::Kill, texts("Kill"))),
        Status::Paused => Some(act(ProcessAction::Resume, texts("Resume"))),
        _ => is_startable(member, frame).then(|| act(ProcessAction::Start, texts("Start"))),
    });
    if frame.links.iter().any(|it| it.from == *name && !it.cut) {
        choices.extend(
            isolate_action(frame, name).map(|it| choice("cut", texts("Cut off"), Request::Act(it))),
        );
    } else if frame.members.len() > 1 {
        choices.push(choice("heal", texts("Heal the network"), Request::Act(Action::Heal)));
    }

    // The first screen has no other way to pause, and a cut-off leader steps down within a second or two.
    if !frame.held && !state.is_manual() && !state.params.is_attached {
        choices.push(choice("hold", texts("Pause the clock"), Request::Act(Action::Hold)));
    }

    // These take time, so they would show nothing while it is paused.
    for it in choices.iter_mut().filter(|it| frame.held && ["write", "start"].contains(&it.id)) {
        it.requests.push(Request::Deliver { arrives_us: frame.time_us });
    }
    choices
}

fn message_choices(flight: &Flight, frame: &Frame) -> Vec<Choice> {
    if flight.lost || flight.arrives_us <= frame.time_us {
        return Vec::new();
    }
    let Flight { from, to, kind, .. } = flight;
    let is_ahead = |it: &&Flight| {
        (&it.from, &it.to, &it.kind) == (from, to, kind)
            && it.id < flight.id
            && !it.lost
            && it.arrives_us > frame.time_us
    };
    let ordinal = frame.flights.iter().filter(is_ahead).count() as u32 + 1;
    let run = Request::Deliver { arrives_us: flight.arrives_us };
    let mut choices = vec![choice("arrive", texts("Run until it arrives"), run)];
    if !matches!(kind, MessageKind::Call | MessageKind::Reply | MessageKind::Other) {
        let message = MessageRef { from: from.clone(), to: to.clone(), kind: *kind, ordinal };
        let drop = Command::Move(Move::Message { action: MessageAction::Drop, message });
        choices.push(choice("drop", texts("Drop this message"), Request::Intervene(drop)));
    }
    choices
}

fn link_choices(from: &str, to: &str, frame: &Frame) -> Vec<Choice> {
    let directions =
        frame.links.iter().filter(|it| [[from, to], [to, from]].contains(&[&it.from, &it.to]));
    let Some(link) = directions.min_by_key(|it| !it.cut) else { return Vec::new() };
    let (id, label) =
        if link.cut { ("heal", texts("Heal")) } else { ("cut", texts("Cut the link")) };
    let requests =
        link_actions(frame, &link.from, &link.to, false).into_iter().map(Request::Act).collect();
    let mut choices = vec![Choice { id, label, requests }];
    for (latency_ms, word, label) in [
        (Some(80), "80ms", texts("Slow down to 80 ms")),
        (Some(600), "600ms", texts("Slow down to 600 ms")),
        (None, "off", texts("Normal speed")),
    ] {
        let ends = [from, to].map(|name| vec![name.to_string()]);
        let request = Request::Intervene(Command::Latency { ends, latency_ms });
        choices.extend((link.latency_ms != latency_ms).then(|| choice(word, label, request)));
    }
    choices
}

/// Whether a button can start the member. On a machine that needs an `etcd.service`; the kubelet
/// restarts a static pod by itself.
pub(crate) fn is_startable(member: &MemberView, frame: &Frame) -> bool {
    let has_unit = draw::members::has_etcd_service(&member.machine, frame);
    member.can_start() && (member.machine.is_empty() || has_unit)
}

/// The action that partitions one member from all others.
pub(crate) fn isolate_action(frame: &Frame, name: &str) -> Option<Action> {
    let names = frame.members.iter().map(|m| m.name.clone());
    let others: Vec<String> = names.filter(|n| n != name).collect();
    let cut = || Action::Cut { groups: vec![vec![name.to_string()], others.clone()] };
    (!others.is_empty()).then(cut)
}

/// The label of an action's button, with a place for the member's name, and its tooltip.
pub(crate) fn process_action_texts(kind: ProcessAction) -> (&'static str, &'static str) {
    texts(match kind {
        ProcessAction::Stop => ("Stop {0}", "SIGTERM: a leader transfers leadership first (s)"),
        ProcessAction::Kill => ("Kill {0}", "SIGKILL: unsynced bytes are lost (k)"),
        ProcessAction::Start => ("Start {0}", "Start it from its data directory (s)"),
        ProcessAction::Pause => {
            ("Pause {0}", "SIGSTOP: it freezes, but its connections stay open (p)")
        }
        ProcessAction::Resume => ("Resume {0}", "SIGCONT (p)"),
        ProcessAction::Wipe => ("Wipe {0}", "Delete its data directory"),
        ProcessAction::Trap => ("Crash {0}", "Make it panic, as a bug in etcd would"),
    })
}

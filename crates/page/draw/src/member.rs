//! A member's disc: its colour, symbol, name, role and election timeout ring.

use crate::cluster::{Cluster, ConfigRole};
use crate::geometry::{Point, arc_path, cross_path, dot_path, relative_path};
use crate::measure::Style;
use crate::ring::MemberSize;
use crate::{
    Context, Entity, Group, Item, Language, circle, fitted_text, format_id, group, is_slow_motion,
    path_item, text_item, texts, wording,
};
use frame::{MemberView, PeerView, Role, Status};

/// The appearance of a member, which combines its role, status and place in the configuration.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Appearance {
    Leader,
    StaleLeader,
    Follower,
    PreCandidate,
    Candidate,
    Learner,
    Paused,
    Stopped,
    Crashed,
    Removed,
    Unstarted,
}

impl Appearance {
    pub(crate) fn for_member(member: &MemberView, cluster: &Cluster) -> Appearance {
        match (cluster.config_role(member), member.status, member.role) {
            (ConfigRole::Removed, ..) => Appearance::Removed,
            (_, Status::Stopped, _) => Appearance::Stopped,
            (_, Status::Crashed, _) => Appearance::Crashed,
            (_, Status::Paused, _) => Appearance::Paused,
            (ConfigRole::Learner, ..) => Appearance::Learner,
            _ if cluster.is_stale_leader(member) => Appearance::StaleLeader,
            (.., Role::Leader) => Appearance::Leader,
            (.., Role::Candidate) => Appearance::Candidate,
            (.., Role::PreCandidate) => Appearance::PreCandidate,
            _ => Appearance::Follower,
        }
    }

    fn class(self) -> &'static str {
        match self {
            Appearance::Leader => "leader",
            Appearance::StaleLeader => "stale",
            Appearance::Follower => "follower",
            Appearance::PreCandidate => "pre-candidate",
            Appearance::Candidate => "candidate",
            Appearance::Learner => "learner",
            Appearance::Paused => "paused",
            Appearance::Stopped | Appearance::Crashed => "down",
            Appearance::Removed | Appearance::Unstarted => "outside",
        }
    }

    pub(crate) fn label(self, language: &Language) -> &'static str {
        language.say(match self {
            Appearance::Leader | Appearance::StaleLeader => "Leader",
            Appearance::Follower => "Follower",
            Appearance::PreCandidate => "Pre-vote",
            Appearance::Candidate => "Candidate",
            Appearance::Learner => "Learner",
            Appearance::Paused => "Paused",
            Appearance::Stopped => "Stopped",
            Appearance::Crashed => "Crashed",
            Appearance::Removed => "Removed",
            Appearance::Unstarted => "Voter",
        })
    }

    /// Whether the label fits into the disc. Otherwise it is a note.
    pub(crate) fn is_label_inside(self, size: MemberSize, language: &Language) -> bool {
        !size.is_small()
            && Style::for_class("disc-role").width(self.label(language)) <= 1.66 * size.radius
    }

    pub(crate) fn has_timer(self) -> bool {
        matches!(self, Appearance::Follower | Appearance::PreCandidate | Appearance::Candidate)
    }
}

pub(crate) fn draw(member: &MemberView, cluster: &Cluster, context: &Context) -> Option<Group> {
    let Context { view, language, layout, .. } = context;
    let MemberView { name, role, status, term, .. } = member;
    let at = layout.slot(name)?.at;
    let size = layout.size;
    let look =
        if view.starting { Appearance::Unstarted } else { Appearance::for_member(member, cluster) };
    let mut items = vec![circle("focus-mark", at, size.outer_radius() + 2.0)];
    if look.has_timer() && member.election_timeout_ticks > 0 {
        items.extend(draw_timer(at, size, timeout_fraction_left(member, context)));
    }
    items.extend(draw_disc(look, at, size, cluster.votes_for(member), cluster.voter_names().len()));
    // The machine's box already shows a name that is too long for the disc.
    let short = if *name == member.machine { "etcd".into() } else { initials(name) };
    items.extend(draw_labels(
        &[name.clone(), short],
        (!view.starting).then_some(look),
        at,
        size,
        language,
    ));
    let selected = view.selected.as_ref() == Some(name);
    let sign =
        Entity::Member { name: name.clone(), role: *role, status: *status, term: *term, selected };
    let title = if view.starting {
        language.fill("{0} is starting", &[name])
    } else {
        wording::describe_cluster_member(member, cluster, language)
    };
    Some(group(sign, title, items))
}

/// The placeholder for a member that is in the configuration but has never started.
pub(crate) fn draw_unstarted(peer: &PeerView, context: &Context) -> Option<Group> {
    let layout = context.layout;
    let language = context.language;
    let slot = layout.slot(&format_id(peer.id))?;
    let mut items = draw_disc(Appearance::Unstarted, slot.at, layout.size, 0, 0);
    let look = if peer.learner { Appearance::Learner } else { Appearance::Unstarted };
    let name = if peer.name.is_empty() { language.say("new").into() } else { peer.name.clone() };
    let short = if peer.name.is_empty() { "?".into() } else { initials(&name) };
    items.extend(draw_labels(&[name, short], Some(look), slot.at, layout.size, language));
    let effect = texts(if peer.learner {
        ["does not vote", "no vote"]
    } else {
        ["counts for quorum", "is a voter"]
    });
    let notes = [
        ("note warn", vec![language.say("not started").to_string()]),
        ("note", effect.map(|variant| language.say(variant).to_string()).into()),
    ];
    let lines = layout.size.lines + u32::from(layout.size.has_log);
    items.extend(crate::details::draw_notes(&notes, slot, slot.details.y, lines));
    Some(group(
        Entity::Unstarted { id: peer.id },
        wording::describe_unstarted(peer, language),
        items,
    ))
}

/// A member's name or, until it has published one, the start of its ID.
pub(crate) fn peer_name(peer: &PeerView) -> String {
    if peer.name.is_empty() {
        format_id(peer.id).chars().take(4).collect()
    } else {
        peer.name.clone()
    }
}

/// Abbreviates `controller-0` to `c0`: each part's first letter and trailing number.
pub(crate) fn initials(name: &str) -> String {
    let parts = name.split(|c: char| !c.is_alphanumeric()).filter(|part| !part.is_empty());
    let short = |part: &str| {
        let letters = part.trim_end_matches(|c: char| c.is_ascii_digit());
        letters.chars().take(1).chain(part[letters.len()..].chars()).collect::<String>()
    };
    parts.map(short).collect()
}

/// The disc with the symbol in its upper part. A candidate's symbol is one dot per voter.
pub(crate) fn draw_disc(
    look: Appearance,
    at: Point,
    size: MemberSize,
    votes: usize,
    voters: usize,
) -> Vec<Item> {
    let mut items = vec![circle(format!("disc {}", look.class()), at, size.radius)];
    let top = Point { x: at.x, y: at.y - size.radius * if size.is_small() { 0.5 } else { 0.6 } };
    let unit = size.radius / 36.0;
    match look {
        Appearance::Leader | Appearance::StaleLeader => {
            let crown = [(-10, 6), (-12, -5), (-5, 0), (0, -8), (5, 0), (12, -5), (10, 6)];
            items.push(path_item("crown", relative_path(top, unit, &crown)));
        }
        Appearance::Stopped | Appearance::Crashed => {
            items.push(path_item("symbol", cross_path(top, 5.5 * unit)))
        }
        Appearance::Paused => {
            let bar = |x| relative_path(top, unit, &[(x, -5), (x, 5)]);
            items.push(path_item("symbol", bar(-4) + &bar(4)));
        }
        Appearance::Candidate | Appearance::PreCandidate if !size.is_small() && voters > 0 => {
            let pitch = f64::min(10.0, 1.3 * size.radius / voters as f64);
            let x = |index: usize| (index as f64 - (voters as f64 - 1.0) / 2.0) * pitch;
            let dots = |from, to| {
                (from..to).map(|index| dot_path(top.offset_polar(0.0, x(index)))).collect()
            };
            items.push(path_item("votes granted", dots(0, votes)));
            items.push(path_item("votes", dots(votes, voters)));
        }
        _ => {}
    }
    items
}

/// The size of a disc outside the Raft diagram.
pub(crate) const PORTRAIT: MemberSize =
    MemberSize { radius: 36.0, width: 0.0, lines: 0, has_log: false };

/// A disc with its name and role, for views with their own layout.
pub(crate) fn draw_portrait(
    name: &str,
    look: Appearance,
    at: Point,
    language: &Language,
) -> Vec<Item> {
    let mut items = draw_disc(look, at, PORTRAIT, 0, 0);
    items.extend(draw_labels(&[name.into(), initials(name)], Some(look), at, PORTRAIT, language));
    items
}

/// The name and role inside a disc.
fn draw_labels(
    names: &[String],
    look: Option<Appearance>,
    at: Point,
    size: MemberSize,
    language: &Language,
) -> Vec<Item> {
    let label = look.filter(|look| look.is_label_inside(size, language));
    let has_symbol = matches!(
        look,
        Some(
            Appearance::Leader
                | Appearance::StaleLeader
                | Appearance::Stopped
                | Appearance::Crashed
                | Appearance::Paused
        )
    );
    let (class, down) = match size.is_small() {
        true => ("short-name", if has_symbol { 9.0 } else { 5.0 }),
        false if label.is_none() => ("name", 7.0),
        false if size.radius < 35.0 => ("name", 2.5),
        false => ("name", if has_symbol { 6.0 } else { 3.0 }),
    };
    let name = fitted_text(class, at.x, at.y + down, 2.0 * size.radius - 2.0, names);
    let label =
        label.map(|look| text_item("disc-role", at.x, at.y + down + 14.0, look.label(language)));
    name.into_iter().chain(label).collect()
}

/// The part of its election timeout that is left. A heartbeat fills the ring, and a shorter timeout
/// drains it faster.
fn timeout_fraction_left(member: &MemberView, context: &Context) -> f64 {
    let timeout = member.election_timeout_ticks;
    // Heartbeats reset the timer every tick or two. A still diagram does not show that jitter.
    let elapsed = match member.election_elapsed_ticks {
        0..=2 if context.view.still && !is_slow_motion(context.frame) => 0,
        elapsed => elapsed,
    };
    f64::from(timeout.saturating_sub(elapsed)) / f64::from(timeout)
}

pub(crate) fn draw_timer(at: Point, size: MemberSize, left: f64) -> [Item; 2] {
    let radius = size.outer_radius() - 2.0;
    let class = if left < 0.2 { "timer late" } else { "timer" };
    [circle("timer-track", at, radius), path_item(class, arc_path(at, radius, left))]
}

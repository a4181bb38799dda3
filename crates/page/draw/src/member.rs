//! A member's disc: its colour, symbol, name, role, term and election timeout ring.

use crate::cluster::{Cluster, ConfigRole};
use crate::geometry::{Point, arc_path, cross_path, relative_path};
use crate::measure::Style;
use crate::ring::MemberSize;
use crate::{
    Context, Entity, Group, Item, circle, fitted_text, format_id, group, is_slow_motion, path_item,
    text_item, wording,
};
use primitives::{Language, Role, Status, texts};
use world_view::{MemberView, PeerView};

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
            && Style::for_class("disc-role").width(self.label(language)) <= 1.8 * size.radius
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
    let look = match Appearance::for_member(member, cluster) {
        _ if view.starting => Appearance::Unstarted,
        Appearance::PreCandidate if view.is_plain => Appearance::Candidate,
        look => look,
    };
    let is_subject = view.highlights.subjects.contains(name);
    let mut items = vec![circle(
        if is_subject { "focus-mark subject" } else { "focus-mark" },
        at,
        size.outer_radius() + 2.0,
    )];
    if look.has_timer() && member.election_timeout_ticks > 0 {
        items.extend(draw_timer(at, size, timeout_fraction_left(member, context)));
    }
    items.extend(draw_disc(look, at, size));
    // The machine's box already shows a name that is too long for the disc.
    let short = if *name == member.machine { "etcd".into() } else { initials(name) };
    items.extend(draw_labels(
        &[name.clone(), short],
        (!view.starting).then_some(look),
        (*term > 0 && !view.is_plain && !view.shows_values).then_some(*term),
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
    let opacity = if look == Appearance::Removed && view.is_plain { 0.5 } else { 1.0 };
    Some(Group {
        opacity,
        target: Some((at.x, at.y, size.outer_radius())),
        ..group(sign, title, items)
    })
}

/// The placeholder for a member that is in the configuration but has never started.
pub(crate) fn draw_unstarted(peer: &PeerView, context: &Context) -> Option<Group> {
    let layout = context.layout;
    let language = context.language;
    let slot = layout.slot(&format_id(peer.id))?;
    let mut items = draw_disc(Appearance::Unstarted, slot.at, layout.size);
    let look = if peer.learner { Appearance::Learner } else { Appearance::Unstarted };
    let name = if peer.name.is_empty() { language.say("new").into() } else { peer.name.clone() };
    let short = if peer.name.is_empty() { "?".into() } else { initials(&name) };
    items.extend(draw_labels(&[name, short], Some(look), None, slot.at, layout.size, language));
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
pub fn initials(name: &str) -> String {
    let name = name.replace("controlplane", "control-plane");
    let parts = name.split(|c: char| !c.is_alphanumeric()).filter(|part| !part.is_empty());
    let short = |part: &str| {
        let letters = part.trim_end_matches(|c: char| c.is_ascii_digit());
        letters.chars().take(1).chain(part[letters.len()..].chars()).collect::<String>()
    };
    parts.map(short).collect()
}

/// The disc with the symbol in its upper part.  A small disc has no room, and wears its crown on top.
pub(crate) fn draw_disc(look: Appearance, at: Point, size: MemberSize) -> Vec<Item> {
    let mut items = vec![circle(format!("disc {}", look.class()), at, size.radius)];
    let top = Point {
        x: at.x,
        y: at.y - if size.is_small() { size.radius + 1.0 } else { 0.68 * size.radius },
    };
    let unit = if size.is_small() { 0.6 } else { size.radius / 48.0 };
    match look {
        Appearance::Leader | Appearance::StaleLeader => {
            let crown = [(-10, 6), (-12, -5), (-5, 0), (0, -8), (5, 0), (12, -5), (10, 6)];
            items.push(path_item(
                if size.is_small() { "crown worn" } else { "crown" },
                relative_path(top, unit, &crown),
            ));
        }
        _ if size.is_small() => {}
        Appearance::Stopped | Appearance::Crashed => {
            items.push(path_item("symbol", cross_path(top, 5.5 * unit)))
        }
        Appearance::Paused => {
            let bar = |x| relative_path(top, unit, &[(x, -5), (x, 5)]);
            items.push(path_item("symbol", bar(-4) + &bar(4)));
        }

        _ => {}
    }
    items
}

/// The size of a disc outside the Raft diagram.
pub(crate) const PORTRAIT: MemberSize = MemberSize::new(36.0, 0.0, 0, false);

/// A disc with its name and role, for views with their own layout.
pub(crate) fn draw_portrait(
    name: &str,
    look: Appearance,
    at: Point,
    language: &Language,
) -> Vec<Item> {
    let mut items = draw_disc(look, at, PORTRAIT);
    items.extend(draw_labels(
        &[name.into(), initials(name)],
        Some(look),
        None,
        at,
        PORTRAIT,
        language,
    ));
    items
}

/// The name, the role and the term inside a disc.
fn draw_labels(
    names: &[String],
    look: Option<Appearance>,
    term: Option<u64>,
    at: Point,
    size: MemberSize,
    language: &Language,
) -> Vec<Item> {
    let role = look.filter(|look| look.is_label_inside(size, language));
    let lines = u8::from(role.is_some()) + u8::from(term.is_some());
    let class =
        if size.is_small() || (lines == 2 && size.radius < 40.0) { "short-name" } else { "name" };
    let mut y = at.y
        + match lines {
            0 => 5.5,
            _ if size.is_small() => -1.5,
            1 => 3.0,
            _ => size.radius / 2.0 - 21.5,
        };
    let mut items = Vec::from_iter(fitted_text(class, at.x, y, 2.0 * size.radius - 2.0, names));
    y += if class == "name" { 14.0 } else { 13.0 };
    if let Some(role) = role {
        items.push(text_item("disc-role", at.x, y, role.label(language)));
        y += 13.0;
    }
    if let Some(term) = term {
        let chord = 2.0 * (size.radius * size.radius - (y - at.y) * (y - at.y)).sqrt();
        let text = Style::for_class("disc-term")
            .first_fitting(chord - 2.0, &[language.fill("term {0}", &[&term])]);
        items.push(text_item("disc-term", at.x, y, text.unwrap_or_else(|| format!("t{term}"))));
    }
    items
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

//! A member's disc: its colour, symbol, name, role and election timeout ring.

use crate::cluster::{Cluster, Standing};
use crate::measure::Style;
use crate::place::{Point, arc, cross, dot, figure};
use crate::ring::Size;
use crate::{
    Context, Group, Item, Language, Sign, circle, fitted, group, hex, is_slow, outline, text,
    texts, words,
};
use frame::{MemberView, PeerView, Role, Status};

/// The appearance of a member, which combines its role, status and place in the configuration.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Look {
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

impl Look {
    pub(crate) fn of(member: &MemberView, cluster: &Cluster) -> Look {
        match (cluster.standing(member), member.status, member.role) {
            (Standing::Removed, ..) => Look::Removed,
            (_, Status::Stopped, _) => Look::Stopped,
            (_, Status::Crashed, _) => Look::Crashed,
            (_, Status::Paused, _) => Look::Paused,
            (Standing::Learner, ..) => Look::Learner,
            _ if cluster.is_stale_leader(member) => Look::StaleLeader,
            (.., Role::Leader) => Look::Leader,
            (.., Role::Candidate) => Look::Candidate,
            (.., Role::PreCandidate) => Look::PreCandidate,
            _ => Look::Follower,
        }
    }

    fn class(self) -> &'static str {
        match self {
            Look::Leader => "leader",
            Look::StaleLeader => "stale",
            Look::Follower => "follower",
            Look::PreCandidate => "pre-candidate",
            Look::Candidate => "candidate",
            Look::Learner => "learner",
            Look::Paused => "paused",
            Look::Stopped | Look::Crashed => "down",
            Look::Removed | Look::Unstarted => "outside",
        }
    }

    pub(crate) fn label(self, language: &Language) -> &'static str {
        language.say(match self {
            Look::Leader | Look::StaleLeader => "Leader",
            Look::Follower => "Follower",
            Look::PreCandidate => "Pre-vote",
            Look::Candidate => "Candidate",
            Look::Learner => "Learner",
            Look::Paused => "Paused",
            Look::Stopped => "Stopped",
            Look::Crashed => "Crashed",
            Look::Removed => "Removed",
            Look::Unstarted => "Voter",
        })
    }

    /// Whether the label fits into the disc. Otherwise it is a note.
    pub(crate) fn is_label_inside(self, size: Size, language: &Language) -> bool {
        !size.is_small() && Style::of("disc-role").width(self.label(language)) <= 1.66 * size.radius
    }

    pub(crate) fn has_timer(self) -> bool {
        matches!(self, Look::Follower | Look::PreCandidate | Look::Candidate)
    }
}

pub(crate) fn draw(member: &MemberView, cluster: &Cluster, context: &Context) -> Option<Group> {
    let Context { view, language, layout, .. } = context;
    let MemberView { name, role, status, term, .. } = member;
    let (at, size) = (layout.slot(name)?.at, layout.size);
    let look = if view.starting { Look::Unstarted } else { Look::of(member, cluster) };
    let mut items = vec![circle("focus-mark", at, size.outer() + 2.0)];
    if look.has_timer() && member.election_timeout_ticks > 0 {
        items.extend(timer(at, size, time_left(member, cluster, context)));
    }
    items.extend(disc(look, at, size, cluster.votes_for(member), cluster.voters().len()));
    // The machine's box already shows a name that is too long for the disc.
    let short = if *name == member.machine { "etcd".into() } else { initials(name) };
    items.extend(labels(&[name.clone(), short], (!view.starting).then_some(look), at, context));
    let selected = view.selected.as_ref() == Some(name);
    let sign =
        Sign::Member { name: name.clone(), role: *role, status: *status, term: *term, selected };
    let title = match view.starting {
        true => language.fill("{0} is starting", &[name]),
        false => words::member_of(member, cluster, language),
    };
    Some(group(sign, title, items))
}

/// The placeholder for a member that is in the configuration but has never started.
pub(crate) fn absent(peer: &PeerView, context: &Context) -> Option<Group> {
    let (layout, language) = (context.layout, context.language);
    let slot = layout.slot(&hex(peer.id))?;
    let mut items = disc(Look::Unstarted, slot.at, layout.size, 0, 0);
    let look = if peer.learner { Look::Learner } else { Look::Unstarted };
    let name = peer_name(peer);
    let short = if peer.name.is_empty() { "?".into() } else { initials(&name) };
    items.extend(labels(&[name, short], Some(look), slot.at, context));
    let effect = texts(match peer.learner {
        true => ["does not vote", "no vote"],
        false => ["counts for quorum", "is a voter"],
    });
    let notes = [
        ("note warn", vec![language.say("not started").to_string()]),
        ("note", effect.map(|variant| language.say(variant).to_string()).into()),
    ];
    let lines = layout.size.lines + u32::from(layout.size.has_log);
    items.extend(crate::details::notes(&notes, slot, slot.details.y, lines));
    Some(group(Sign::Absent { id: peer.id }, words::absent(peer, language), items))
}

/// A member's name or, until it has published one, the start of its ID.
pub(crate) fn peer_name(peer: &PeerView) -> String {
    if peer.name.is_empty() { hex(peer.id).chars().take(4).collect() } else { peer.name.clone() }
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
pub(crate) fn disc(look: Look, at: Point, size: Size, votes: usize, voters: usize) -> Vec<Item> {
    let mut items = vec![circle(format!("disc {}", look.class()), at, size.radius)];
    let top = Point { x: at.x, y: at.y - size.radius * if size.is_small() { 0.5 } else { 0.6 } };
    let unit = size.radius / 36.0;
    match look {
        Look::Leader | Look::StaleLeader => {
            let crown = [(-10, 6), (-12, -5), (-5, 0), (0, -8), (5, 0), (12, -5), (10, 6)];
            items.push(outline("crown", figure(top, unit, &crown)));
        }
        Look::Stopped | Look::Crashed => items.push(outline("symbol", cross(top, 5.5 * unit))),
        Look::Paused => {
            let bar = |x| figure(top, unit, &[(x, -5), (x, 5)]);
            items.push(outline("symbol", bar(-4) + &bar(4)));
        }
        Look::Candidate | Look::PreCandidate if !size.is_small() => {
            let pitch = f64::min(10.0, 1.3 * size.radius / voters as f64);
            let x = |index: usize| (index as f64 - (voters as f64 - 1.0) / 2.0) * pitch;
            let dots = |from, to| (from..to).map(|index| dot(top.along(0.0, x(index)))).collect();
            items.push(outline("votes granted", dots(0, votes)));
            items.push(outline("votes", dots(votes, voters)));
        }
        _ => {}
    }
    items
}

/// The name and role inside a disc.
fn labels(names: &[String], look: Option<Look>, at: Point, context: &Context) -> Vec<Item> {
    let (size, language) = (context.layout.size, context.language);
    let label = look.filter(|look| look.is_label_inside(size, language));
    let has_symbol = matches!(
        look,
        Some(Look::Leader | Look::StaleLeader | Look::Stopped | Look::Crashed | Look::Paused)
    );
    let (class, down) = match size.is_small() {
        true => ("short-name", if has_symbol { 9.0 } else { 5.0 }),
        false if label.is_none() => ("name", 7.0),
        false if size.radius < 35.0 => ("name", 2.5),
        false => ("name", if has_symbol { 6.0 } else { 3.0 }),
    };
    let name = fitted(class, at.x, at.y + down, 2.0 * size.radius - 2.0, names);
    let label = label.map(|look| text("disc-role", at.x, at.y + down + 14.0, look.label(language)));
    name.into_iter().chain(label).collect()
}

/// The time until the member's election timeout, as a part of the longest possible timeout. All
/// rings have this one scale, so the member with the shortest arc times out first.
fn time_left(member: &MemberView, cluster: &Cluster, context: &Context) -> f64 {
    let timeouts = cluster.members.iter().map(|m| m.election_timeout_ticks);
    // etcd randomises its timeout of 10 ticks to between 10 and 19.
    let longest = timeouts.max().unwrap_or(0).max(20);
    // Heartbeats reset the timer every tick or two. A still diagram does not show that jitter.
    let elapsed = match member.election_elapsed_ticks {
        0..=2 if context.view.still && !is_slow(context.frame) => 0,
        elapsed => elapsed,
    };
    f64::from(member.election_timeout_ticks.saturating_sub(elapsed)) / f64::from(longest)
}

pub(crate) fn timer(at: Point, size: Size, left: f64) -> [Item; 2] {
    let radius = size.outer() - 2.0;
    let class = if left < 0.2 { "timer late" } else { "timer" };
    [circle("timer-track", at, radius), outline(class, arc(at, radius, left))]
}

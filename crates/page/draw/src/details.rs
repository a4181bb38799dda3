//! The details beside each member: its log tail, and notes such as its votes or why it is down.

use crate::cluster::Cluster;
use crate::geometry::{Point, Rect};
use crate::log::tail;
use crate::measure::Style;
use crate::member::Appearance;
use crate::ring::{DetailsSide, LINE_HEIGHT, LOG_HEIGHT, Slot};
use crate::{
    Context, Entity, Group, Item, fitted_text, group, is_slow_motion, text_item, votes, wording,
};
use primitives::{Role, texts};
use world_view::MemberView;

/// One line: its CSS class, and its variants from longest to shortest.
pub(crate) type Note = (&'static str, Vec<String>);

pub(crate) fn draw(context: &Context, groups: &mut Vec<Group>) {
    let Context { layout, language, view, .. } = context;
    // The log and the ring are each labelled once, at the first member that has space.
    let mut labels_log = !view.shows_values;
    let mut labels_timer = !layout.size.is_small() && !view.highlights.is_manual;
    for cluster in context.clusters.iter().filter(|_| !view.starting && !view.is_plain) {
        let window = tail::window(cluster, layout, &view.highlights);
        for member in &cluster.members {
            let Some(slot) = layout.slot(&member.name) else { continue };
            let look = Appearance::for_member(member, cluster);
            let size = layout.size;
            let has_slots = votes::has_slots(member, cluster, context);
            let is_selected = view.selected.as_ref() == Some(&member.name);
            let mut all = member_notes(member, look, cluster, context);
            if is_selected && member.term > 0 {
                all = with_indexes(all, member, slot, context);
            }
            // The selected member's numbers may need the log's space.
            let shows_log = size.has_log && !(is_selected && all.len() > size.lines as usize);
            let mut is_labelled = false;
            let mut items = if shows_log && view.shows_values {
                tail::draw_newest_value(member, slot)
            } else if shows_log {
                tail::draw(member, &window, slot, &view.highlights)
            } else {
                Vec::new()
            };
            if labels_log && !items.is_empty() {
                let range: [&dyn std::fmt::Display; 2] =
                    [window.indexes.start(), window.indexes.end()];
                let variants = texts(["terms of entries {0}\u{2013}{1}", "entries {0}\u{2013}{1}"]);
                let label = [("note", variants.map(|it| language.fill(it, &range)).into())];
                let y = slot.details.y - LINE_HEIGHT - 2.0;
                let above = Rect { y, height: LINE_HEIGHT, ..slot.details };
                if slot.details_side != DetailsSide::Below
                    && y >= slot.at.y - size.outer_radius() - 0.1
                    && layout.is_free(above)
                {
                    items.extend(draw_notes(&label, slot, y, 1));
                    (labels_log, is_labelled) = (false, true);
                } else if all.is_empty() && !has_slots {
                    all.extend(label);
                    labels_log = false;
                }
            }
            let y = slot.details.y + if shows_log { LOG_HEIGHT } else { 0.0 };
            let lines = size.lines + u32::from(size.has_log && !shows_log);
            // The note of a replay's step must keep its line.
            let has_note = view.highlights.notes.iter().any(|it| it.0 == member.name);
            let room = (slot, y, lines - u32::from(has_note));
            let used = if has_slots {
                votes::draw_slots(member, cluster, room, context, &mut items)
            } else {
                0
            };
            items.extend(draw_notes(&all, slot, y + f64::from(used) * LINE_HEIGHT, lines - used));
            if labels_timer && look == Appearance::Follower && !is_labelled {
                let label = draw_timer_label(slot, context);
                labels_timer = label.is_empty();
                items.extend(label);
            }
            let title = match member.cells.last() {
                Some(last) => language.fill(
                    "Raft log of {0}. Its last entry is {1}, of term {2}.",
                    &[&member.name, &last.index, &last.term],
                ),
                None => language.fill("Raft log of {0}", &[&member.name]),
            };
            groups.push(group(Entity::Details { name: member.name.clone() }, title, items));
        }
    }
}

/// The first `lines` notes that fit, starting at `top`. A number or a role is never truncated.
pub(crate) fn draw_notes(all: &[Note], slot: Slot, top: f64, lines: u32) -> Vec<Item> {
    let space = slot.details;
    let (x, anchor) = match slot.details_side {
        DetailsSide::Below => (space.centre().x, ""),
        DetailsSide::Left => (space.right(), " west"),
        DetailsSide::Right => (space.x, " east"),
    };
    let mut items = Vec::new();
    for (class, variants) in all {
        let is_role = *class == "note" && variants.last().is_some_and(|last| !last.contains(' '));
        let class = format!("{class}{anchor}");
        let y = top + 11.5 + LINE_HEIGHT * items.len() as f64;
        let has_number = variants.last().is_some_and(|last| last.contains(char::is_numeric));
        let is_lost = (has_number || is_role)
            && Style::for_class(&class).first_fitting(space.width, variants).is_none();
        if items.len() < lines as usize && !is_lost {
            items.extend(fitted_text(&class, x, y, space.width, variants));
        }
    }
    items
}

/// All notes about a member, the most important first.
fn member_notes(
    member: &MemberView,
    look: Appearance,
    cluster: &Cluster,
    context: &Context,
) -> Vec<Note> {
    let language = context.language;
    let size = context.layout.size;
    let own = context.view.highlights.notes.iter().filter(|it| it.0 == member.name);
    let mut all = Vec::from_iter(own.map(|(_, class, variants)| {
        (*class, variants.iter().map(|it| language.translate(it)).collect())
    }));
    all.extend(
        (look == Appearance::Follower).then(|| votes::note(member, cluster, context)).flatten(),
    );

    // These matter more than the role, which the colour shows too.
    let urgent = all.len();
    all.extend(
        state_note(member, look, cluster, context).filter(|_| !context.view.highlights.is_manual),
    );
    if !look.is_label_inside(size, language) {
        let label = look.label(language).to_string();
        match all.get_mut(urgent).filter(|_| size.lines < 2) {
            Some((_, variants)) => {
                *variants = variants
                    .iter()
                    .map(|note| format!("{label}: {note}"))
                    .chain([label.clone()])
                    .collect()
            }
            None => all.insert(urgent, ("note", vec![label])),
        }
    }
    if !member.zone.is_empty() && !crate::region::shows_zones(context.clusters) {
        all.push(("note", vec![language.fill("zone {0}", &[&member.zone])]));
    }
    if cluster.members.iter().any(|other| other.version != member.version) {
        all.push(("service", vec![format!("etcd {}", member.version)]));
    }
    let name = Style::for_class(if size.is_small() { "short-name" } else { "name" });
    if member.name != member.machine && name.width(&member.name) > 2.0 * size.radius - 2.0 {
        all.push(("service", vec![member.name.clone()]));
    }
    all
}

/// The note on anything unusual about a member.
fn state_note(
    member: &MemberView,
    look: Appearance,
    cluster: &Cluster,
    context: &Context,
) -> Option<Note> {
    let language = context.language;
    let leader = cluster.leader_with_quorum();
    let behind = leader.map_or(0, |leader| leader.last_index.saturating_sub(member.last_index));

    // At real speed an entry is uncommitted for milliseconds, and a note on that would flicker.
    let is_waiting =
        member.last_index > member.commit && (is_slow_motion(context.frame) || leader.is_none());
    let is_asked = is_slow_motion(context.frame)
        && cluster.members.iter().any(|it| {
            it.role != Role::Leader
                && votes::has_slots(it, cluster, context)
                && !cluster.is_cut(&it.name, &member.name)
        });
    let (class, variants): (_, &[&'static str]) = match look {
        Appearance::Stopped | Appearance::Crashed if wording::has_down_reason(member) => {
            let reasons = [
                wording::down_reason(member, language),
                wording::short_down_reason(member, language),
            ];
            return Some(("note bad", reasons.map(|reason| wording::ellipsise(reason, 40)).into()));
        }

        Appearance::Stopped if (member.term, member.disk_bytes) == (0, 0) => {
            ("note bad", &texts(["has no data", "no data"]))
        }
        Appearance::StaleLeader => {
            ("note bad", &texts(["stale: cannot commit", "stale leader", "stale"]))
        }
        Appearance::Paused if member.role == Role::Leader => ("note", &texts(["was the leader"])),
        Appearance::Learner if cluster.is_catching_up(member) => {
            ("note warn", &texts(["catching up"]))
        }
        Appearance::Learner => ("note", &texts(["does not vote", "no vote"])),
        Appearance::Leader if leader.is_none() => ("note bad", &texts(["no quorum"])),
        Appearance::Leader if is_waiting => {
            ("note good", &texts(["not committed yet", "uncommitted"]))
        }
        Appearance::Follower if member.term == 0 && is_slow_motion(context.frame) => {
            ("note", &texts(["starting"]))
        }
        Appearance::Follower if is_asked && !member.leader.is_empty() => {
            ("note", &texts(["still follows {1}", "follows {1}"]))
        }
        // The commit index is not synced, so a restart can set it back.
        Appearance::Follower
            if leader.is_none()
                && is_waiting
                && cluster.members.iter().any(|it| it.commit > member.commit) =>
        {
            ("note", &texts(["knows of commit {2}", "commit {2}"]))
        }
        Appearance::Follower if behind > 2 => {
            ("note warn", &texts(["{0} entries behind", "{0} behind"]))
        }
        _ => return None,
    };
    let fill =
        |variant: &&'static str| language.fill(variant, &[&behind, &member.leader, &member.commit]);
    Some((class, variants.iter().map(fill).collect()))
}

/// Replaces the lesser notes of the selected member with its commit index and applied index.
fn with_indexes(
    mut all: Vec<Note>,
    member: &MemberView,
    slot: Slot,
    context: &Context,
) -> Vec<Note> {
    let commit = context.language.fill("commit {0}", &[&member.commit]);
    let applied = context.language.fill("applied {0}", &[&member.applied]);
    let both = format!("{commit}, {applied}");
    let lines = if Style::for_class("note").width(&both) <= slot.details.width {
        vec![both]
    } else {
        vec![commit, applied]
    };
    all.truncate((context.layout.size.lines as usize).saturating_sub(lines.len()));
    all.extend(lines.into_iter().map(|it| ("note strong", vec![it])));
    all
}

/// The words "election timer" next to a member's ring, on a side where no link passes.
fn draw_timer_label(slot: Slot, context: &Context) -> Vec<Item> {
    let layout = context.layout;
    let label = context.language.say("election timer");
    let lines: Vec<&str> = label.splitn(2, ' ').collect();
    let width = lines.iter().map(|line| Style::for_class("note").width(line)).fold(0.0, f64::max);
    let Point { x, y } = slot.at;
    let others = || layout.slots.iter().map(|(_, other)| other.at.x);
    let reach = layout.size.outer_radius() + 7.0;
    let (class, anchor, left) = if others().all(|other| other <= x + 1.0) {
        ("note east", x + reach, x + reach)
    } else if others().all(|other| other >= x - 1.0) && slot.details_side == DetailsSide::Below {
        ("note west", x - reach, x - reach - width)
    } else {
        return Vec::new();
    };
    // Level with the disc, or else above the member's log.
    let spaces =
        [y - 16.0, y - 46.0].map(|y| Rect { x: left, y, width, height: 2.0 * LINE_HEIGHT });
    let is_free = |space: &Rect| {
        let is_level = layout.client.is_some_and(|client| client.centre().y == y) && left < x;
        !is_level && layout.is_free(*space) && layout.cells.iter().any(|cell| cell.contains(*space))
    };
    let Some(space) = spaces.into_iter().find(is_free) else { return Vec::new() };
    let line = |(at, line): (usize, &str)| {
        text_item(class, anchor, space.y + 12.0 + 14.0 * at as f64, line)
    };
    lines.into_iter().enumerate().map(line).collect()
}

//! An election in the diagram: the slots that a candidate's votes fill, and whom each member voted for.

use crate::cluster::Cluster;
use crate::details::Note;
use crate::geometry::{Rect, rounded_rect_path};
use crate::measure::Style;
use crate::member::initials;
use crate::ring::{LINE_HEIGHT, Slot};
use crate::{Context, Item, path_item, text_item};
use primitives::{Role, plural, texts};
use world_view::MemberView;

/// The distance between two slots, without and with the voter's name.
const PITCH: f64 = 11.0;
const NAMED_PITCH: f64 = 27.0;
/// The space that slots leave for a text on their line.
const ROLE_WIDTH: f64 = 64.0;

/// Whether the member collects votes or, in the step of a replay, has just won with them.
pub(crate) fn has_slots(member: &MemberView, cluster: &Cluster, context: &Context) -> bool {
    let has_won = context.view.replaying && !member.votes_granted.is_empty();
    cluster.is_running_voter(member)
        && (has_won || matches!(member.role, Role::Candidate | Role::PreCandidate))
}

/// One slot for each vote that is needed, and the count. Returns the number of lines that they take.
pub(crate) fn draw_slots(
    member: &MemberView,
    cluster: &Cluster,
    (slot, top, lines): (Slot, f64, u32),
    context: &Context,
    items: &mut Vec<Item>,
) -> u32 {
    let needed = cluster.quorum();
    let count = cluster.votes_for(member);
    // "2 of 3 votes" would read as if the cluster had three members.
    let n = count as u64;
    let votes = plural(n, "{0} vote", "{0} votes");
    let (tone, variants) = match member.role {
        Role::PreCandidate => (
            "pre-vote",
            [
                plural(n, "{0} pre-vote, needs {1}", "{0} pre-votes, needs {1}"),
                plural(n, "{0} pre-vote", "{0} pre-votes"),
            ],
        ),
        Role::Leader if count == 1 => ("vote", [texts("won with its own vote"), votes]),
        Role::Leader => ("vote", [texts("won with {0} votes"), votes]),
        _ => ("vote", [plural(n, "{0} vote, needs {1}", "{0} votes, needs {1}"), votes]),
    };
    let mut variants = Vec::from(variants.map(|it| context.language.fill(it, &[&count, &needed])));

    variants.push(
        crate::member::Appearance::for_member(member, cluster).label(context.language).into(),
    );

    let width = slot.details.width;
    let is_stacked = lines > 1;
    let has_names = is_stacked && NAMED_PITCH * needed as f64 <= width;
    let pitch = if has_names {
        NAMED_PITCH
    } else {
        PITCH.min((if is_stacked { width } else { width - ROLE_WIDTH }).max(24.0) / needed as f64)
    };
    let row_width = pitch * needed as f64;
    let style = Style::for_class("note");
    let text =
        style.first_fitting(if is_stacked { width } else { width - row_width - 2.0 }, &variants);
    // In a crowded diagram, only the words say that it is a candidate.
    if text.is_none() && !is_stacked {
        variants.push(format!("{count}/{}", cluster.voter_names().len()));
        items.extend(crate::details::draw_notes(&[("note votes", variants)], slot, top, 1));
        return 1;
    }
    let text_width = text.as_ref().map_or(0.0, |it| style.width(it));
    let left = slot.left_edge(if is_stacked { row_width } else { row_width + 2.0 + text_width });

    // Its own vote came first.
    let others = member.votes_granted.iter().filter(|it| **it != member.name);
    let mut voters = [&member.name].into_iter().chain(others).take(count);
    for place in 0..needed {
        let height = if has_names { LINE_HEIGHT } else { 9.0 };
        let cell = Rect {
            x: left + pitch * place as f64,
            y: top + (LINE_HEIGHT - height) / 2.0,
            width: pitch - 2.0,
            height,
        };
        let voter = voters.next();
        let class = format!("vote-slot {tone}{}", if voter.is_some() { " filled" } else { "" });
        items.push(path_item(class, rounded_rect_path(cell, 3.0)));
        let name = voter.filter(|_| has_names).and_then(|it| {
            Style::for_class("voter").first_fitting(cell.width, &[it.clone(), initials(it)])
        });
        items.extend(
            name.map(|it| text_item(&format!("voter {tone}"), cell.centre().x, top + 11.5, it)),
        );
    }

    let (x, y) = if is_stacked {
        (slot.left_edge(text_width), top + LINE_HEIGHT)
    } else {
        (left + row_width + 2.0, top)
    };
    items.extend(text.map(|it| text_item("note votes east", x, y + 12.0, it)));
    1 + u32::from(is_stacked)
}

/// A follower's vote in the election that it can take part in.
pub(crate) fn note(member: &MemberView, cluster: &Cluster, context: &Context) -> Option<Note> {
    let is_asking = |it: &&&MemberView| {
        it.role != Role::PreCandidate
            && has_slots(it, cluster, context)
            && !cluster.is_cut(&it.name, &member.name)
    };
    let term = cluster
        .members
        .iter()
        .filter(is_asking)
        .map(|it| it.term)
        .max()
        .filter(|it| *it >= member.term)?;
    let (class, variants) = match member.vote.as_str() {
        vote if vote.is_empty() || member.term < term => {
            ("note ballot", texts(["no vote in term {2}", "none in t{2}"]))
        }
        _ => ("note ballot votes", texts(["voted for {0}", "for {1}"])),
    };
    Some((
        class,
        variants
            .map(|it| context.language.fill(it, &[&member.vote, &initials(&member.vote), &term]))
            .into(),
    ))
}

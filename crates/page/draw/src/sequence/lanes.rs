//! The bands and notes of the sequence diagram: terms, roles, process states and partitions.

use super::labels::Labels;
use super::{Grid, TERMS_HEIGHT, line_path};
use crate::geometry::{Point, Rect, cross_path, rounded_rect_path};
use crate::measure::Style;
use crate::{Item, path_item, text_item};
use primitives::{Micros, Role, texts};
use timeline::sequence::{ProcessState, StateChange};

pub(super) const BAND_HEIGHT: f64 = 14.0;
const PARTITION_HEIGHT: f64 = 7.0;

/// The appearance of a member's lane, with the term where its text names one.
#[derive(Clone, Copy, PartialEq)]
enum Band {
    None,
    Down,
    Paused,
    PreCandidate,
    Candidate(u64),
    Leader(u64),
    /// A leader that has been replaced, or that a partition separates from the quorum.
    StaleLeader,
}

pub(super) fn has_band(state: &StateChange) -> bool {
    state.process == ProcessState::Paused
        || state.process.is_alive() && !matches!(state.role, Role::Follower | Role::Learner)
}

pub(super) fn draw(grid: &Grid, background: &mut Vec<Item>, labels: &mut Labels) {
    draw_terms(grid, labels);
    draw_partitions(grid, background, labels);
    for lane in grid.member_lanes() {
        draw_bands(grid, lane, background, labels);
        draw_notes(grid, lane, labels);
    }
}

/// Divides the visible time into periods with equal values. Each has its left and right position.
fn split_into_periods<T: PartialEq>(
    grid: &Grid,
    value_at: impl Fn(Micros) -> T,
) -> Vec<(T, f64, f64)> {
    let sequence = grid.sequence;
    let axis = &grid.axis;
    let changes = sequence.changes.iter().map(|change| change.time_us);
    let mut times: Vec<Micros> = (changes.chain(sequence.partitions.iter().map(|it| it.time_us)))
        .filter(|time_us| *time_us > axis.start_us())
        .chain([axis.start_us()])
        .collect();
    times.sort_unstable();
    times.dedup();
    let mut periods: Vec<(T, f64, f64)> = Vec::new();
    for time_us in times {
        let value = value_at(time_us);
        let x = axis.x(time_us);
        match periods.last_mut() {
            Some(last) if last.0 == value => continue,
            Some(last) => last.2 = x,
            None => {}
        }
        // A period that begins at the last moment still needs a visible width.
        periods.push((value, x, axis.right().max(x + 6.0)));
    }
    periods
}

/// Draws a band with the first of the texts that fits. Returns whether one did.
fn draw_band(class: &str, cell: Rect, texts: &[String], labels: &mut Labels) -> bool {
    labels.add_fixed(path_item(format!("band {class}"), rounded_rect_path(cell, 4.0)), Some(cell));
    let Some(fitting) = Style::for_class("band-text").first_fitting(cell.width - 8.0, texts) else {
        return false;
    };
    let y = cell.y + cell.height / 2.0 + 4.0;
    labels.add_fixed(
        text_item(&format!("band-text on-{class} east"), cell.x + 5.0, y, fitting),
        None,
    );
    true
}

/// The row of the highest term that any member has reached.
fn draw_terms(grid: &Grid, labels: &mut Labels) {
    let members = grid.member_lanes();
    let highest = |time_us| {
        let states = members.iter().filter_map(|lane| grid.sequence.state_at(*lane, time_us));
        states.map(|state| state.term).max().unwrap_or(0)
    };
    for (term, left, right) in split_into_periods(grid, highest).into_iter().filter(|it| it.0 > 0) {
        let cell = Rect {
            x: left,
            y: grid.top,
            width: (right - left - 2.0).max(1.0),
            height: TERMS_HEIGHT - 4.0,
        };
        let texts = [grid.language.fill("term {0}", &[&term]), term.to_string()];
        draw_band("term", cell, &texts, labels);
    }
}

fn band_at(grid: &Grid, lane: u16, time_us: Micros) -> Band {
    let Some(state) = grid.sequence.state_at(lane, time_us) else { return Band::Down };
    match (state.process, state.role) {
        (ProcessState::Paused, _) => Band::Paused,
        (ProcessState::Running, Role::Leader) if is_stale_leader(grid, state, time_us) => {
            Band::StaleLeader
        }
        (ProcessState::Running, Role::Leader) => Band::Leader(state.term),
        (ProcessState::Running, Role::Candidate) => Band::Candidate(state.term),
        (ProcessState::Running, Role::PreCandidate) => Band::PreCandidate,
        (ProcessState::Running, _) => Band::None,
        _ => Band::Down,
    }
}

fn is_stale_leader(grid: &Grid, leader: &StateChange, time_us: Micros) -> bool {
    let sequence = grid.sequence;
    let blocked = sequence.blocked_links_at(time_us);
    let states = (0..sequence.lanes.len() as u16).filter_map(|it| sequence.state_at(it, time_us));
    let voters =
        states.filter(|it| it.role != Role::Learner && it.process != ProcessState::Removed);
    let is_cut_off = |voter: &&StateChange| {
        blocked.contains(&(leader.lane, voter.lane)) || blocked.contains(&(voter.lane, leader.lane))
    };
    let (cut_off, reachable): (Vec<&StateChange>, Vec<&StateChange>) = voters.partition(is_cut_off);
    let is_replaced = sequence.leader_at(time_us).is_some_and(|it| it.term > leader.term);
    is_replaced || reachable.len() <= cut_off.len()
}

fn draw_bands(grid: &Grid, lane: u16, background: &mut Vec<Item>, labels: &mut Labels) {
    let y = grid.y(lane);
    let language = grid.language;
    let say = |english| language.say(english).to_string();
    for (kind, left, right) in split_into_periods(grid, |time_us| band_at(grid, lane, time_us)) {
        let (class, texts) = match kind {
            Band::None => continue,
            Band::Down => {
                background.push(path_item("down", line_path((left, y), (right, y))));
                continue;
            }
            Band::Paused => ("paused", vec![say(texts("paused"))]),
            Band::PreCandidate => ("campaign", vec![say(texts("pre-candidate"))]),
            Band::Candidate(term) => (
                "campaign",
                vec![language.fill("candidate, term {0}", &[&term]), say(texts("candidate"))],
            ),
            Band::Leader(term) => {
                ("leading", vec![language.fill("leader, term {0}", &[&term]), say(texts("leader"))])
            }
            Band::StaleLeader => (
                "stale",
                texts(["still thinks it is the leader", "stale leader"]).map(say).to_vec(),
            ),
        };
        let cell =
            Rect { x: left, y: y - BAND_HEIGHT / 2.0, width: right - left, height: BAND_HEIGHT };
        if !draw_band(class, cell, &texts, labels) && class != "campaign" {
            let x = ((left + right) / 2.0).min(grid.axis.right() - 12.0);
            let places = [-14.5, 14.5].map(|shift| Point { x, y: y + shift });
            labels.add_beside(3, "note caution", texts, places.to_vec());
        }
    }
}

/// Marks the end and the start of a process, and a leader that steps down.
fn draw_notes(grid: &Grid, lane: u16, labels: &mut Labels) {
    let mut before: Option<&StateChange> = None;
    for change in grid.sequence.changes.iter().filter(|change| change.lane == lane) {
        let was = before.replace(change);
        let is_old = change.time_us < grid.axis.start_us();
        let is_current = grid.sequence.state_at(lane, grid.axis.start_us()) == Some(change);
        if is_old && (change.process.is_alive() || !is_current) {
            continue;
        }
        let (tone, note) = match (change.process, was) {
            (ProcessState::Killed, _) => ("refused", texts("killed")),
            (ProcessState::Crashed, _) => ("refused", texts("crashed")),
            (ProcessState::Stopped, _) => ("refused", texts("stopped")),
            (ProcessState::Removed, _) => ("refused", texts("removed")),
            (ProcessState::Running, Some(was)) if !was.process.is_alive() => {
                ("reply", texts("restarted"))
            }
            (_, Some(was)) if was.is_leader() && !change.is_leader() => {
                ("faint", texts("steps down"))
            }
            _ => continue,
        };
        let at = Point { x: grid.axis.x(change.time_us), y: grid.y(lane) };
        if !change.process.is_alive() && !is_old {
            let covers = Rect { x: at.x - 6.0, y: at.y - 6.0, width: 12.0, height: 12.0 };
            labels.add_fixed(path_item("ended", cross_path(at, 5.0)), Some(covers));
        }
        let places = [0.0, -14.5, 14.5].map(|shift| Point { y: at.y + shift, ..at });
        let texts = vec![grid.language.say(note).to_string()];
        labels.add_after(3, &format!("note {tone}"), texts, places.to_vec());
    }
}

/// Clients share their machines' partitions, so their links are shown only if no others are blocked.
fn visible_links(grid: &Grid, blocked: &[(u16, u16)]) -> Vec<(u16, u16)> {
    let is_member = |lane: u16| grid.sequence.lanes[usize::from(lane)].is_member;
    let between_members = |(from, to): &(u16, u16)| is_member(*from) && is_member(*to);
    let shows_clients = grid.has_clients && !blocked.iter().any(between_members);
    blocked.iter().copied().filter(|link| shows_clients || between_members(link)).collect()
}

/// The heights of a partition's bands: between neighbouring lanes that it separates or, for a link
/// between other lanes, below the upper one.
pub(super) fn partition_ys(grid: &Grid, blocked: &[(u16, u16)]) -> Vec<f64> {
    let links = visible_links(grid, blocked);
    let links = links.iter().map(|(from, to)| (grid.y(*from), grid.y(*to)));
    let mut links: Vec<(f64, f64)> =
        links.map(|(one, other)| (one.min(other), one.max(other))).collect();
    links.sort_by(|one, other| (one.1 - one.0).total_cmp(&(other.1 - other.0)));
    let mut ys: Vec<f64> = Vec::new();
    for (top, bottom) in links {
        if !ys.iter().any(|y| top < *y && *y < bottom) {
            ys.push(top + grid.pitch / 2.0);
        }
    }
    ys
}

fn draw_partitions(grid: &Grid, background: &mut Vec<Item>, labels: &mut Labels) {
    for (blocked, left, right) in
        split_into_periods(grid, |time_us| grid.sequence.blocked_links_at(time_us))
    {
        let links = visible_links(grid, blocked);
        let mut places = Vec::new();
        for y in partition_ys(grid, blocked) {
            let cell = Rect {
                x: left,
                y: y - PARTITION_HEIGHT / 2.0,
                width: right - left,
                height: PARTITION_HEIGHT,
            };
            background.push(path_item("band blocked", rounded_rect_path(cell, 2.0)));
            labels.avoid_area(cell);
            let xs = (0..).map(|step| left + f64::from(step) * 16.0).take_while(|x| *x < right);
            let shifts = if grid.pitch >= 44.0 { [-11.0, 11.0, 0.0] } else { [0.0; 3] };
            places.extend(xs.flat_map(|x| shifts.map(|shift| Point { x, y: y + shift })));
        }
        if !links.is_empty() {
            let texts = vec![partition_text(grid, &links), grid.language.say("partition").into()];
            labels.add_starting_at(5, "note refused", texts, places);
        }
    }
}

/// Names the sides as `lab cut` does, if there are two.
fn partition_text(grid: &Grid, links: &[(u16, u16)]) -> String {
    let members = grid.member_lanes();
    let targets = |from: u16| -> Vec<u16> {
        members.iter().copied().filter(|to| links.contains(&(from, *to))).collect()
    };
    let others =
        members.iter().map(|from| targets(*from)).find(|it| !it.is_empty()).unwrap_or_default();
    let side: Vec<u16> = members.iter().copied().filter(|it| targets(*it) == others).collect();
    let names =
        |lanes: &[u16]| lanes.iter().map(|it| grid.lane_name(*it)).collect::<Vec<_>>().join(",");
    let one_way = side.len() * others.len();
    let sides = (names(&side), names(&others));
    let is_mutual = links.iter().all(|(from, to)| links.contains(&(*to, *from)));
    match links.len() {
        count if count == one_way => {
            grid.language.fill("one-way partition {0} > {1}", &[&sides.0, &sides.1])
        }
        count if count == 2 * one_way && is_mutual => {
            grid.language.fill("partition {0} | {1}", &[&sides.0, &sides.1])
        }
        _ => grid.language.say("partition").into(),
    }
}

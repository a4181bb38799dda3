//! The grid of a cluster in a frame: which entries it shows, and its place beside the members.

use super::grid::{columns_in, describe, height_of};
use super::{Area, Cell, Content, Entry, EntryState, LogGrid, Mark, Row, RowLook};
use crate::cluster::Cluster;
use crate::{Highlights, View};
use primitives::{LOG_CELLS_MAX, Language, Role};
use world_view::MemberView;

/// The members need this much of the pane, and a grid this many columns.
const MEMBERS_SIZE_MIN: (f64, f64) = (430.0, 290.0);
const COLUMNS_MIN: usize = 5;
/// A smaller grid could not be read.
const SCALE_MIN: f64 = 0.8;
/// In a pane that is larger in both directions, the grid is enlarged.
const UNSCALED: (f64, f64) = (820.0, 360.0);

/// A grid, and its area in a drawing.
#[derive(Clone, Debug, PartialEq)]
pub struct Placed {
    pub grid: LogGrid,
    pub area: Area,
}

/// How a pane is divided between the members and a grid.
pub(crate) struct Room {
    pub(crate) members_size: (f64, f64),
    pub(crate) area: Area,
    pub(crate) columns: usize,
}

impl Room {
    /// Beside the members, or else below them. `None` if the pane is too small.
    pub(crate) fn find(cluster: &Cluster, view: &View) -> Option<Room> {
        let View { width, height, .. } = *view;
        let natural = height_of(cluster.members.len());
        let columns = |width: f64, scale: f64| {
            let names = cluster.members.iter().map(|it| it.name.as_str());
            Some(columns_in(width / scale, names, false).min(LOG_CELLS_MAX))
                .filter(|it| *it >= COLUMNS_MIN && scale >= SCALE_MIN)
        };

        let side = f64::min(0.45 * width, width - MEMBERS_SIZE_MIN.0);
        let scale = (width / UNSCALED.0).min(height / UNSCALED.1).max(1.0);
        let scale = scale.min((height - 4.0) / natural);
        if let Some(columns) = columns(side - 12.0, scale).filter(|_| width > height) {
            let area =
                [width - side, (height - natural * scale) / 2.0, side - 12.0, natural * scale];
            return Some(Room { members_size: (width - side, height), area, columns });
        }

        let scale = f64::min(1.0, (height - MEMBERS_SIZE_MIN.1) / natural);
        let top = height - natural * scale;
        let columns = columns(width - 16.0, scale)?;
        let area = [8.0, top, width - 16.0, natural * scale];
        Some(Room { members_size: (width, top), area, columns })
    }
}

impl LogGrid {
    /// The grid of the Raft log tab, with the contents of as many entries as fit.
    pub fn with_contents(cluster: &Cluster, highlights: &Highlights, width: f64) -> LogGrid {
        let names = cluster.members.iter().map(|it| it.name.as_str());
        let count = columns_in(width, names, true).clamp(2, LOG_CELLS_MAX);
        let indexes = choose_indexes(cluster, highlights, count, 0);
        LogGrid { shows_contents: true, ..LogGrid::of_cluster(cluster, highlights, indexes) }
    }

    /// The grid of the diagram. A spare column lets a new entry appear without moving the others.
    pub(crate) fn beside_members(
        cluster: &Cluster,
        highlights: &Highlights,
        columns: usize,
        language: &Language,
    ) -> LogGrid {
        let indexes = choose_indexes(cluster, highlights, columns, 1);
        let subject = highlights.entries.iter().find_map(|(name, index)| {
            let member = cluster.members.iter().find(|it| it.name == *name)?;
            let cell = member.cells.iter().find(|it| it.index == *index && !it.label.is_empty())?;
            Some(describe(*index, &cell.label, language))
        });
        let usual = || language.say("Number: the term. Solid: committed").into();
        let caption = Some(subject.unwrap_or_else(usual));
        LogGrid { caption, ..LogGrid::of_cluster(cluster, highlights, indexes) }
    }

    fn of_cluster(cluster: &Cluster, highlights: &Highlights, indexes: Vec<u64>) -> LogGrid {
        let row = |member: &&MemberView| Row {
            name: member.name.clone(),
            look: match member.role {
                _ if member.can_start() => RowLook::Down,
                Role::Leader => RowLook::Leader,
                _ => RowLook::Plain,
            },
            cells: indexes.iter().map(|index| cell_of(member, *index, highlights)).collect(),
            next_index: highlights
                .next_indexes
                .iter()
                .find(|it| it.0 == member.name)
                .map(|it| it.1),
            ..Row::default()
        };
        LogGrid { rows: cluster.members.iter().map(row).collect(), indexes, ..LogGrid::default() }
    }
}

pub(super) fn cell_of(member: &MemberView, index: u64, highlights: &Highlights) -> Cell {
    let content = match member.cells.iter().find(|it| it.index == index) {
        Some(cell) => Content::Entry(Entry {
            term: cell.term,
            label: cell.label.clone(),
            state: EntryState::new(index <= member.commit),
        }),
        None if index <= member.last_index => Content::Unknown,
        None => Content::None,
    };
    let is_here = |(name, own): &(String, u64)| *own == index && *name == member.name;
    let mark = match () {
        () if highlights.compared.iter().any(is_here) => Some(Mark::Conflict),
        () => highlights.entries.iter().any(is_here).then_some(Mark::Subject),
    };
    let replaced_term = highlights.replaced.iter().find(|it| is_here(&it.0)).map(|it| it.1);
    Cell { content, mark, replaced_term, is_shaded: false }
}

/// The first index at which two members are known to have different entries.
fn first_conflict(cluster: &Cluster) -> Option<u64> {
    let cells = || cluster.members.iter().flat_map(|it| &it.cells);
    let pending = cluster
        .members
        .iter()
        .flat_map(|member| member.cells.iter().filter(|it| it.index > member.commit));
    let conflicting =
        pending.filter(|own| cells().any(|it| it.index == own.index && it.term != own.term));
    conflicting.map(|it| it.index).min()
}

/// The indexes that matter, and then those nearest to them: the ones that a replay marks, the newest,
/// the first conflict, and the end of each log.
fn choose_indexes(
    cluster: &Cluster,
    highlights: &Highlights,
    count: usize,
    spare: u64,
) -> Vec<u64> {
    let ends = cluster.members.iter().map(|it| it.last_index);
    let newest = ends.clone().chain(highlights.kept_indexes.iter().copied()).max().unwrap_or(0);
    let limit = (newest + spare).max(count as u64);
    let important = (highlights.marked_indexes())
        .chain(highlights.kept_indexes.iter().copied())
        .chain([newest])
        .chain(first_conflict(cluster))
        .chain(ends);

    let important = Vec::from_iter(important.filter(|it| *it > 0).chain([limit]));
    let near = (0..count as u64).flat_map(|distance| {
        important.iter().flat_map(move |it| [it.saturating_sub(distance), it + distance])
    });
    let mut chosen = Vec::new();
    for index in near.filter(|it| (1..=limit).contains(it)) {
        if chosen.len() < count && !chosen.contains(&index) {
            chosen.push(index);
        }
    }
    primitives::sort_by(&mut chosen, Ord::cmp);
    chosen
}

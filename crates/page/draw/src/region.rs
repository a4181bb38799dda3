//! Regions of the diagram: one per cluster, per side of a network partition, or else per zone.

use crate::cluster::{Cluster, PartitionSide};
use crate::geometry::{Point, Rect, polyline_path, rounded_rect_path};
use crate::headline::summarise_cluster;
use crate::layout::{CAPTION_HEIGHT, Layout};
use crate::machines::Machine;
use crate::measure::Style;
use crate::{Context, Entity, Group, Item, fitted_text, group, path_item, text_item, wording};
use primitives::{Language, texts};

/// A part of the diagram with its own group of members.
pub(crate) struct Region {
    /// The index of its cluster.
    cluster: usize,
    /// The names of its members, including those that were added but never started.
    pub(crate) names: Vec<String>,
    /// The captions below the members, each with its CSS class and its variants from longest to
    /// shortest. Empty if there is only one region.
    pub(crate) captions: Vec<(&'static str, Vec<String>)>,
    /// In a partition, whether this side can commit writes.
    pub(crate) can_write: Option<bool>,
    is_zone: bool,
}

pub(crate) fn regions(clusters: &[Cluster], language: &Language) -> Vec<Region> {
    if let [cluster] = clusters
        && shows_zones(clusters)
    {
        return zones(cluster, language);
    }

    let mut regions = Vec::new();
    for (index, cluster) in clusters.iter().enumerate() {
        let sides = cluster.partition_sides();
        let is_partitioned = sides.len() > 1;
        // Members that never started are shown on the leader's side.
        let home = sides.iter().position(|side| side.leader.is_some()).unwrap_or(0);
        for (place, side) in sides.iter().enumerate() {
            let mut names: Vec<String> = side.members.iter().map(|m| m.name.clone()).collect();
            if place == home {
                names.extend(cluster.unstarted_peers().map(|peer| crate::format_id(peer.id)));
            }
            let mut captions = Vec::new();
            if is_partitioned {
                let class = match side.leader {
                    Some(_) => "side good",
                    None if side.votes >= cluster.quorum() => "side warn",
                    None => "side bad",
                };
                captions.push((class, side_caption(side, cluster, language)));
            } else if clusters.len() > 1 {
                let up = cluster.available_voters();
                let voters = cluster.voter_names().len();
                let up = language.fill("{0} of {1} up", &[&up, &voters]);
                let state = summarise_cluster(cluster, false, language).text;
                captions.push(("side", vec![format!("{state}, {up}"), state, up]));
            }
            if clusters.len() > 1 {
                captions.push(("note", vec![wording::cluster_name(cluster, language)]));
            }
            let can_write = is_partitioned.then_some(side.leader.is_some());
            regions.push(Region { cluster: index, names, captions, can_write, is_zone: false });
        }
    }
    regions
}

/// Whether the regions are zones. Otherwise a note names each member's zone.
pub(crate) fn shows_zones(clusters: &[Cluster]) -> bool {
    let [cluster] = clusters else { return false };
    cluster.members.iter().any(|it| it.zone != cluster.members[0].zone)
        && cluster.partition_sides().len() == 1
}

fn zones(cluster: &Cluster, language: &Language) -> Vec<Region> {
    let started = cluster.members.iter().map(|it| (it.zone.as_str(), it.name.clone()));
    let unstarted = cluster.unstarted_peers().map(|it| ("", crate::format_id(it.id)));
    let mut regions: Vec<Region> = Vec::new();
    for (zone, name) in started.chain(unstarted) {
        let caption = language.fill(if zone.is_empty() { "no zone" } else { "zone {0}" }, &[&zone]);
        let captions = vec![("side", vec![caption])];
        match regions.iter_mut().find(|it| it.captions == captions) {
            Some(region) => region.names.push(name),
            None => regions.push(Region {
                cluster: 0,
                names: vec![name],
                captions,
                can_write: None,
                is_zone: true,
            }),
        }
    }
    regions
}

fn side_caption(side: &PartitionSide, cluster: &Cluster, language: &Language) -> Vec<String> {
    let variants = texts(match side.leader {
        Some(_) => ["{0} of {1}: writes work", "writes work", "{0} of {1}"],
        None if side.votes >= cluster.quorum() => {
            ["{0} of {1}: can elect a leader", "has quorum", "{0} of {1}"]
        }
        None => ["{0} of {1}: no writes", "no writes", "{0} of {1}"],
    });
    let voters = cluster.voter_names().len();
    variants.map(|variant| language.fill(variant, &[&side.votes, &voters])).into()
}

/// A region's rectangle, with the name of its first member.
type Area<'a> = (&'a Region, &'a str, Rect);

pub(crate) fn areas<'a>(
    regions: &'a [Region],
    machines: &'a [Machine],
    layout: &Layout,
) -> Vec<Area<'a>> {
    if regions.len() < 2 {
        return Vec::new();
    }
    // Machines keep their places, so a side can consist of several runs of adjacent machines.
    let mut areas: Vec<Area> = Vec::new();
    for (index, cell) in layout.cells.iter().enumerate() {
        let found = match machines.get(index) {
            Some(machine) => machine
                .region(regions)
                .filter(|region| region.can_write.is_some() || region.is_zone),
            None => regions.get(index),
        };
        let Some(region) = found else { continue };
        let first = machines.get(index).map_or(&region.names, |machine| &machine.members).first();
        match areas.last_mut() {
            Some((last, _, run)) if std::ptr::eq(*last, region) => run.width = cell.right() - run.x,
            _ => areas.push((region, first.map_or("", String::as_str), *cell)),
        }
    }
    areas
}

pub(crate) fn walls(areas: &[Area]) -> Vec<[Point; 2]> {
    areas.windows(2).filter_map(|pair| wall(&pair[0], &pair[1])).collect()
}

fn wall(&(one, _, before): &Area, &(other, _, after): &Area) -> Option<[Point; 2]> {
    let x = (before.right() + after.x) / 2.0;
    let y = (before.bottom() + after.y) / 2.0;
    (one.cluster == other.cluster && !one.is_zone).then_some(if after.x > before.x {
        [Point { x, y: after.y }, Point { x, y: after.bottom() }]
    } else {
        [Point { x: after.x, y }, Point { x: after.right(), y }]
    })
}

/// The backgrounds and captions of the regions, and the red line of a partition.
pub(crate) fn draw(areas: &[Area], has_machines: bool, context: &Context) -> Vec<Group> {
    let mut groups = Vec::new();
    for (index, (region, first, cell)) in areas.iter().enumerate() {
        let mut items = if has_machines {
            draw_badge(region, *cell, context)
        } else {
            draw_background(region, *cell, context)
        };
        if region.is_zone {
            items.insert(0, path_item("zone", rounded_rect_path(cell.inset(-1.0), 12.0)));
        }
        let ends = index.checked_sub(1).and_then(|before| wall(&areas[before], &areas[index]));
        items.extend(ends.map(|ends| path_item("partition", polyline_path(&ends, false))));
        let captions: Vec<&str> = region.captions.iter().map(|(_, all)| all[0].as_str()).collect();
        groups.push(group(Entity::Region { first: (*first).into() }, captions.join(". "), items));
    }
    groups
}

fn draw_background(region: &Region, cell: Rect, context: &Context) -> Vec<Item> {
    // A story asks the reader which side can write.
    if context.view.is_plain {
        return vec![path_item("hull", rounded_rect_path(cell, 12.0))];
    }

    let class = if region.can_write == Some(true) { "hull writes" } else { "hull" };
    let mut items = vec![path_item(class, rounded_rect_path(cell, 12.0))];
    let mut y = cell.bottom() - CAPTION_HEIGHT * region.captions.len() as f64 + 12.0;
    for (class, variants) in &region.captions {
        items.extend(fitted_text(class, cell.centre().x, y, cell.width - 6.0, variants));
        y += CAPTION_HEIGHT;
    }
    items
}

/// A side's caption on the top edge of its machines. A very low pane has no space for it.
fn draw_badge(region: &Region, run: Rect, context: &Context) -> Vec<Item> {
    let style = Style::for_class("role");
    let caption =
        region.captions.first().filter(|_| run.y >= 10.0 && context.layout.size.has_client);
    let Some(caption) = caption.and_then(|(_, all)| style.first_fitting(run.width - 16.0, all))
    else {
        return Vec::new();
    };
    let at = Point { x: run.centre().x, y: run.y - 1.0 };
    let tone = region.can_write.map_or("neutral", |it| if it { "good" } else { "bad" });
    let pill = rounded_rect_path(Rect::from_centre(at, style.width(&caption) + 16.0, 19.0), 10.0);
    vec![
        path_item(format!("badge {tone}"), pill),
        text_item(&format!("role {tone}"), at.x, at.y + 4.5, caption),
    ]
}

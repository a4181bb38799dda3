//! The arc behind the voters, which closes when a quorum has agreed.

use crate::cluster::Cluster;
use crate::place::{Place, Ring, arc};
use crate::tally::{Tally, tally};
use crate::{Group, Shape, Sign, View, item};
use std::f64::consts::PI;

/// In a partition, the arc is drawn only on the ring of the side that is agreeing.
pub(crate) fn draw(cluster: &Cluster, rings: &[&Ring], place: &Place, view: &View) -> Group {
    let tally = tally(cluster, &view.language);
    let mut items = Vec::new();
    let start = place.spot(&tally.from);
    let is_home = |ring: &&&Ring| {
        let is_there = |index: u32| start.is_some_and(|spot| spot.at == ring.at(index));
        start.is_none() || (0..ring.count).any(is_there)
    };
    if let Some(ring) = rings.iter().find(is_home).filter(|ring| ring.count > 2 && !ring.is_row) {
        items.push(item("quorum-track", Shape::Path(path(ring, -PI / 2.0, 1.0))));
        if tally.agreed > 0 && !view.starting {
            let part = tally.agreed as f64 / tally.needed as f64;
            let start = start.map_or(-PI / 2.0, |spot| spot.angle);
            let class = if part >= 1.0 { "quorum-arc closed" } else { "quorum-arc" };
            items.push(item(class, Shape::Path(path(ring, start, part.min(1.0)))));
        }
    }
    let sign = Sign::Quorum { cluster: cluster.id };
    Group { sign, title: title(&tally, view), opacity: 1.0, items }
}

fn title(tally: &Tally, view: &View) -> String {
    if view.starting {
        view.language.say("The cluster is starting").into()
    } else {
        format!("{}. {}. {}", tally.headline, tally.detail, tally.reserve)
    }
}

fn path(ring: &Ring, start: f64, part: f64) -> String {
    arc(ring.center, ring.rx, ring.ry, start, part)
}

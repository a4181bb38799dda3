//! Groups members in the diagram into camps: one per cluster, or one per side of a network
//! partition.

use crate::Language;
use crate::cluster::Cluster;
use crate::headline::of_side;
use crate::member::initials;
use crate::tally::tally;
use crate::{hex, texts};

/// A part of the diagram with its own ring of members.
pub(crate) struct Camp {
    /// The index of its cluster.
    pub(crate) cluster: usize,
    /// The member names, then the IDs of members that were added but never started.
    pub(crate) names: Vec<String>,
    /// The captions below the ring, each with its CSS class and its variants from longest to
    /// shortest. Empty if there is only one camp.
    pub(crate) words: Vec<(&'static str, Vec<String>)>,
    /// Whether this side of a partition can commit writes.
    pub(crate) writes: Option<bool>,
}

pub(crate) fn camps(clusters: &[Cluster], language: &Language) -> Vec<Camp> {
    let mut camps = Vec::new();
    for (index, cluster) in clusters.iter().enumerate() {
        let sides = cluster.sides();
        let is_cut = sides.len() > 1;
        // Members that never started are shown on the leader's side.
        let home = sides.iter().position(|side| side.leader.is_some()).unwrap_or(0);
        for (place, side) in sides.iter().enumerate() {
            let mut names: Vec<String> = side.members.iter().map(|m| m.name.clone()).collect();
            if place == home {
                names.extend(cluster.absent().map(|peer| absent_name(peer.id)));
            }
            let mut words = Vec::new();
            if is_cut {
                let told = |name| of_side(side, cluster, name, language);
                words.push(("side", vec![told(str::to_owned), told(initials)]));
            } else if clusters.len() > 1 {
                words.push(("side", vec![tally(cluster, language).headline]));
            }
            if clusters.len() > 1 {
                words.push(("cluster", vec![name(cluster, language)]));
            }
            let writes = is_cut.then_some(side.leader.is_some());
            camps.push(Camp { cluster: index, names, words, writes });
        }
    }
    camps
}

fn name(cluster: &Cluster, language: &Language) -> String {
    match cluster.id {
        0 => language.say("cluster not known yet").into(),
        id => language.fill(texts("cluster {0}"), &[&hex(id)]),
    }
}

/// The label of a member that never started.
pub(crate) fn absent_name(id: u64) -> String {
    hex(id)
}

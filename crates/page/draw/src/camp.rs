//! Who stands together in the picture: a cluster, or a side of one that is cut in two.

use crate::Language;
use crate::cluster::Cluster;
use crate::headline::of_side;
use crate::member::initials;
use crate::tally::tally;
use crate::{hex, texts};

/// A part of the picture that has a ring of its own.
pub(crate) struct Camp {
    /// Which of the clusters.
    pub(crate) cluster: usize,
    /// Members, then those that the cluster waits for, by id.
    pub(crate) names: Vec<String>,
    /// Lines below the ring, with their classes, each in more words and in fewer; none where there is one
    /// camp alone.
    pub(crate) words: Vec<(&'static str, Vec<String>)>,
    /// Whether this side of a cut can write.
    pub(crate) writes: Option<bool>,
}

pub(crate) fn camps(clusters: &[Cluster], language: &Language) -> Vec<Camp> {
    let mut camps = Vec::new();
    for (index, cluster) in clusters.iter().enumerate() {
        let sides = cluster.sides();
        let is_cut = sides.len() > 1;
        // Nobody has started those; they count where they could be started from.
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

/// The place of a member that never started.
pub(crate) fn absent_name(id: u64) -> String {
    hex(id)
}

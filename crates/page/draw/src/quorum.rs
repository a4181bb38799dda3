//! The quorum gauge beside the headline, and the sentence on fault tolerance.

use crate::cluster::{Cluster, ConfigRole, clusters};
use crate::headline::is_new_cluster;
use primitives::{Language, plural, texts};
use world_view::Frame;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gauge {
    /// One CSS class per member: the voters (`up`, `down`, `unstarted`), then each `learner`.
    pub segments: Vec<&'static str>,
    /// The quorum size. The threshold mark follows this many segments.
    pub needed: usize,
    /// `good`, `warn` if one more failure would lose quorum, or `bad` without quorum.
    pub level: &'static str,
    pub text: String,
    /// The text for narrow panes.
    pub short_text: String,
}

/// The gauge of a frame with exactly one cluster. Several clusters have captions in the diagram.
pub fn gauge(frame: &Frame, language: &Language) -> Option<Gauge> {
    let clusters = clusters(frame);
    let [cluster] = clusters.as_slice() else { return None };
    let up = cluster.available_voters();
    let voters = cluster.voter_names().len();
    let needed = cluster.quorum();
    let started = voters - cluster.unstarted_peers().filter(|peer| !peer.learner).count();
    let segment = |index: usize| match index {
        _ if index < up => "up",
        _ if index < started => "down",
        _ if index < voters => "unstarted",
        _ => "learner",
    };
    let level = match up {
        _ if up > needed => "good",
        _ if up == needed || is_new_cluster(cluster) => "warn",
        _ => "bad",
    };
    let [text, short_text] = texts(if up < cluster.running_voters() {
        ["Quorum: {0} of {1} connected, {2} needed", "{0} of {1}"]
    } else {
        ["Quorum: {0} of {1} up, {2} needed", "{0} of {1} up"]
    })
    .map(|text| language.fill(text, &[&up, &voters, &needed]));
    let segments = (0..voters.max(cluster.peers.len())).map(segment).collect();
    Some(Gauge { segments, needed, level, text, short_text })
}

/// How many more failures a cluster with a quorum can survive, as a sentence.
pub(crate) fn describe_fault_tolerance(cluster: &Cluster, language: &Language) -> String {
    let spare = cluster.available_voters().saturating_sub(cluster.quorum()) as u64;
    let text = match spare {
        0 if cluster.voter_names().len() == 1 => {
            texts("With one voter, the cluster cannot survive a failure.")
        }
        0 => texts("One more failure loses quorum."),
        _ => plural(
            spare,
            "The cluster can survive {0} failure.",
            "The cluster can survive {0} failures.",
        ),
    };
    let text = language.fill(text, &[&spare]);
    match describe_fatal_zones(cluster, language).filter(|_| spare > 0) {
        Some(zones) => {
            format!("{text} {}", language.fill("It cannot survive the loss of {0}.", &[&zones]))
        }
        None => text,
    }
}

/// The zones that have voters, each with the number of voters that would be up without it.
pub(crate) fn zone_losses<'c>(cluster: &Cluster<'c>) -> Vec<(&'c str, usize)> {
    let voters = cluster.members.iter().filter(|it| cluster.config_role(it) == ConfigRole::Voter);
    let mut zones = Vec::from_iter(voters.map(|it| &*it.zone).filter(|it| !it.is_empty()));
    primitives::sort_by(&mut zones, Ord::cmp);
    zones.dedup();
    let loss = |zone| {
        let mut rest = cluster.clone();
        rest.members.retain(|it| it.zone != zone);
        (zone, rest.available_voters())
    };
    zones.into_iter().map(loss).collect()
}

/// The zones without which there is no quorum, as `zone a or zone b`.
pub(crate) fn describe_fatal_zones(cluster: &Cluster, language: &Language) -> Option<String> {
    let fatal = zone_losses(cluster).into_iter().filter(|it| it.1 < cluster.quorum());
    let names = fatal.map(|it| language.fill("zone {0}", &[&it.0]));
    names.reduce(|one, other| language.fill("{0} or {1}", &[&one, &other]))
}

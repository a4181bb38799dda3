//! The headline: a one-sentence summary of the cluster's state, and a line of detail.
//!
//! A leader with a quorum always takes precedence over members on the other side of a partition.

use crate::cluster::{Cluster, clusters};
use crate::tally::{Tally, beside, tally};
use crate::{Language, machines, texts};
use frame::{Frame, Micros};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Headline {
    pub text: String,
    pub detail: String,
    /// Writes are impossible and no election can fix that, or acknowledged writes were recently
    /// lost.
    pub is_bad: bool,
}

/// How long lost writes stay in the headline.
const LOSS_US: Micros = 30_000_000;

/// The headline for a frame.
pub fn headline(frame: &Frame, language: &Language) -> Headline {
    let headline = of_all(frame, language);
    let lost = frame.losses.last().filter(|loss| frame.time_us < loss.time_us + LOSS_US);
    match lost {
        Some(loss) => Headline {
            detail: language.fill("Acknowledged writes are lost: {0}", &[&loss.named()]),
            is_bad: true,
            ..headline
        },
        None => headline,
    }
}

fn of_all(frame: &Frame, language: &Language) -> Headline {
    let clusters = clusters(frame);
    match clusters.as_slice() {
        [cluster] => of_one(cluster, language),
        [] if machines::are_empty(frame) => Headline {
            text: language.say("No member runs yet").into(),
            detail: language.say("etcd runs where somebody starts it").into(),
            is_bad: false,
        },
        [] => Headline { text: language.say("Starting").into(), ..Headline::default() },
        several => {
            let all = several.iter().map(|cluster| tally(cluster, language));
            let all: Vec<Tally> = all.collect();
            let texts: Vec<&str> = all.iter().map(|tally| tally.headline.as_str()).collect();
            Headline {
                text: language.fill("{0} clusters, each for itself", &[&several.len()]),
                detail: texts.join(" \u{b7} "),
                is_bad: all.iter().all(|tally| !tally.sound),
            }
        }
    }
}

fn of_one(cluster: &Cluster, language: &Language) -> Headline {
    let Tally { headline: text, detail, reserve, sound, agreed, needed, .. } =
        tally(cluster, language);
    // An uncommitted entry takes precedence over other details.
    let beside = beside(cluster, language).filter(|_| agreed >= needed);
    let detail = match (beside, cluster.leading()) {
        (Some(beside), _) => beside,
        (None, Some(_)) => format!("{detail}. {reserve}"),
        (None, None) => detail,
    };
    Headline { text, detail, is_bad: !sound }
}

/// The caption of one side of a partition.
pub(crate) fn of_side(
    side: &crate::Side,
    cluster: &Cluster,
    name: fn(&str) -> String,
    language: &Language,
) -> String {
    let (votes, all) = (side.votes, cluster.voters().len());
    let text = texts(match side.leader {
        Some(_) => "{0} leads, {1} of {2}: writes work",
        None if votes >= cluster.quorum() => "{1} of {2}: can elect a leader",
        None => "{1} of {2}: no writes",
    });
    let leader = side.leader.map(|leader| name(&leader.name)).unwrap_or_default();
    language.fill(text, &[&leader, &votes, &all])
}

//! The diagram's text alternative: the same facts as sentences.

use crate::cluster::{Cluster, Standing, cluster_of, clusters};
use crate::tally::{Tally, tally};
use crate::{Language, hex, machines, texts};
use frame::{Frame, MemberView, Micros, PeerView, Role, Status};

/// The values of [`Role::as_str`] and [`Status::as_str`], marked for translation.
const _: [&str; 9] = texts([
    "follower",
    "leader",
    "pre-candidate",
    "candidate",
    "learner",
    "stopped",
    "running",
    "crashed",
    "paused",
]);

/// The whole diagram as sentences, most important first.
pub fn twin(frame: &Frame, language: &Language) -> Vec<String> {
    if machines::are_empty(frame) {
        return machines::twin(frame, language);
    }
    let mut lines = Vec::new();
    let clusters = clusters(frame);
    for cluster in &clusters {
        let Tally { headline, detail, reserve, .. } = tally(cluster, language);
        let mut line = format!("{headline}; {detail}. {reserve}.");
        if clusters.len() > 1 {
            line = format!("{}: {line}", name(cluster, language));
        }
        lines.push(line);
        lines.extend(cluster.members.iter().map(|m| member_of(m, cluster, language) + "."));
        lines.extend(cluster.absent().map(|peer| absent(peer, language) + "."));
    }
    lines.extend(cuts(frame, language));
    lines.extend(machines::twin(frame, language));
    lines
}

/// `Cluster 1f2e…`, by its id in hex.
fn name(cluster: &Cluster, language: &Language) -> String {
    match cluster.id {
        0 => language.say("Cluster not known yet").into(),
        id => language.fill("Cluster {0}", &[&hex(id)]),
    }
}

/// One member in one sentence, without its full stop.
pub fn member(member: &MemberView, frame: &Frame, language: &Language) -> String {
    match cluster_of(frame, member) {
        Some(cluster) => member_of(member, &cluster, language),
        None => member.name.clone(),
    }
}

/// Like `member`, for a known cluster.
pub(crate) fn member_of(member: &MemberView, cluster: &Cluster, language: &Language) -> String {
    let MemberView { name, term, commit, applied, leader, vote, .. } = member;
    let standing = cluster.standing(member);
    let text = match member.status {
        Status::Stopped | Status::Crashed => return gone(member, standing, language),
        Status::Paused => texts("{0} is paused as {1}"),
        Status::Running if standing == Standing::Removed => {
            texts("{0} was removed from the cluster; it is")
        }
        Status::Running => texts(match member.role {
            Role::Leader if is_deposed(member, cluster) => {
                "{0} believes that it leads, but there is a newer leader; it is"
            }
            Role::Leader => "{0} leads",
            Role::Learner if cluster.catches_up(member) => {
                "{0} is learner, without a vote, and catches up"
            }
            Role::Learner => "{0} is learner, without a vote,",
            Role::Follower if leader.is_empty() => "{0} follows nobody",
            Role::Follower => "{0} follows {2}",
            _ => "{0} is {1}",
        }),
    };
    let state = language.fill(text, &[name, &language.say(member.role.as_str()), leader]);
    let mut sentence = language.fill("{0} in term {1}", &[&state, term]);
    if !vote.is_empty() {
        sentence = language.fill("{0}, voted for {1}", &[&sentence, vote]);
    }
    sentence = language.fill("{0}; commit {1}, applied {2}", &[&sentence, commit, applied]);
    let ahead = cluster.members.iter().map(|m| m.commit).max().unwrap_or(0);
    match ahead.saturating_sub(*commit) {
        0 => sentence,
        behind => language.fill("{0}, {1} behind", &[&sentence, &behind]),
    }
}

/// The sentence for a member that is not running.
fn gone(member: &MemberView, standing: Standing, language: &Language) -> String {
    let MemberView { name, term, commit, .. } = member;
    let status = language.say(member.status.as_str());
    let mut sentence = language.fill("{0} is {1}", &[name, &status]);
    if has_reason(member) {
        sentence = format!("{sentence}: {}", reason(member, language));
    }
    if standing == Standing::Learner {
        sentence = language.fill("{0}, a learner", &[&sentence]);
    }
    language.fill("{0}; last known term {1}, commit {2}", &[&sentence, term, commit])
}

/// The usual reasons why a member is not running, marked for translation.
const _: [&str; 5] = texts([
    "killed (SIGKILL)",
    "killed",
    "removed from the cluster",
    "told to trap",
    "lost with its machine",
]);

/// Why a member is not running, without its name. Panic messages are not translated.
pub(crate) fn reason<'m>(member: &'m MemberView, language: &Language) -> &'m str {
    language.say(reason_in_english(member))
}

/// The same without the signal's name.
pub(crate) fn short_reason<'m>(member: &'m MemberView, language: &Language) -> &'m str {
    let whole = reason_in_english(member);
    language.say(whole.split_once(" (").map_or(whole, |(before, _)| before))
}

/// Whether the reason adds anything to the status.
pub(crate) fn has_reason(member: &MemberView) -> bool {
    !["", member.status.as_str()].contains(&reason_in_english(member))
}

fn reason_in_english(member: &MemberView) -> &str {
    let own = format!("{} was ", member.name);
    member.reason.strip_prefix(own.as_str()).unwrap_or(&member.reason)
}

/// Whether the member is a stale leader, as in a partition: another member leads a later term.
pub(crate) fn is_deposed(member: &MemberView, cluster: &Cluster) -> bool {
    member.role == Role::Leader && cluster.leader().is_some_and(|l| l.term > member.term)
}

/// A member that was added and never started, without the full stop.
pub(crate) fn absent(peer: &PeerView, language: &Language) -> String {
    let which = match peer.name.is_empty() {
        true => language.fill("member {0}", &[&hex(peer.id)]),
        false => peer.name.clone(),
    };
    let text = texts(match peer.learner {
        true => "{0} is in the cluster and was not started; a learner, without a vote",
        false => "{0} is in the cluster and was not started; it counts for the quorum",
    });
    language.fill(text, &[&which])
}

/// One sentence for each pair that is cut.
fn cuts(frame: &Frame, language: &Language) -> Vec<String> {
    let is_cut =
        |from: &str, to: &str| frame.links.iter().any(|l| l.from == from && l.to == to && l.cut);
    let mut lines = Vec::new();
    for link in frame.links.iter().filter(|l| l.cut) {
        let (from, to) = (&link.from, &link.to);
        let text = match is_cut(to, from) {
            false => texts("The link from {0} to {1} is cut, the other direction works."),
            true if from < to => texts("The link between {0} and {1} is cut."),
            true => continue,
        };
        lines.push(language.fill(text, &[from, to]));
    }
    lines
}

/// The screen reader announcements between two frames. Changes of role, status, term and cut links
/// are always announced. Commit indexes are announced only while paused, because they change
/// constantly.
pub fn news(before: &Frame, after: &Frame, language: &Language) -> Vec<String> {
    let mut lines = Vec::new();
    for now in &after.members {
        let Some(was) = before.members.iter().find(|m| m.name == now.name) else {
            lines.push(member(now, after, language) + ".");
            continue;
        };
        let turned = was.role != now.role
            || was.status != now.status
            || was.term != now.term
            // A joining member learning its cluster ID is not a change.
            || (was.cluster_id != 0 && was.cluster_id != now.cluster_id);
        let moved = after.held && (was.commit != now.commit || was.applied != now.applied);
        if turned || moved {
            lines.push(member(now, after, language) + ".");
        }
    }
    let old_cuts = cuts(before, language);
    let new_cuts = cuts(after, language);
    if old_cuts != new_cuts {
        if new_cuts.is_empty() {
            lines.push(language.say("All links are healed.").into());
        }
        lines.extend(new_cuts.into_iter().filter(|line| !old_cuts.contains(line)));
    }
    lines
}

/// A time since the session's start: `12.345 s`.
pub fn time(micros: Micros) -> String {
    format!("{}.{:03} s", micros / 1_000_000, micros / 1000 % 1000)
}

/// A duration with the unit that suits it.
pub fn span(micros: Micros) -> String {
    match micros {
        0..=999 => format!("{micros} \u{b5}s"),
        1_000..=9_999 => format!("{}.{} ms", micros / 1000, micros / 100 % 10),
        10_000..=999_999 => format!("{} ms", micros / 1000),
        _ => format!("{}.{} s", micros / 1_000_000, micros / 100_000 % 10),
    }
}

/// `812 B`, `24 KiB`.
pub fn bytes(bytes: u64) -> String {
    match bytes {
        0..=9_999 => format!("{bytes} B"),
        _ => format!("{} KiB", bytes / 1024),
    }
}

/// At most `chars` characters, with an ellipsis where something is left out.
pub fn clip(text: &str, chars: usize) -> String {
    if text.chars().count() <= chars {
        return text.into();
    }
    let kept: String = text.chars().take(chars.saturating_sub(1)).collect();
    format!("{}\u{2026}", kept.trim_end())
}

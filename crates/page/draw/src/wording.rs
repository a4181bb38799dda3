//! The diagram's text alternative: the same facts as sentences.

use crate::cluster::{Cluster, ConfigRole, cluster_of, clusters};
use crate::headline::summarise_cluster;
use crate::{Headline, format_id, machines};
use primitives::{Language, Micros, Role, Status, texts};
use world_view::{Frame, MemberView, PeerView};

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
pub fn describe(frame: &Frame, language: &Language) -> Vec<String> {
    let mut lines = Vec::new();
    let clusters = clusters(frame);
    for cluster in &clusters {
        let Headline { text, detail, .. } =
            summarise_cluster(cluster, crate::is_slow_motion(frame), language);
        let up = cluster.available_voters();
        let voters = cluster.voter_names().len();
        let needed = cluster.quorum();
        let quorum = language.fill(
            if up < cluster.running_voters() {
                "Quorum: {0} of {1} connected, {2} needed"
            } else {
                "Quorum: {0} of {1} up, {2} needed"
            },
            &[&up, &voters, &needed],
        );
        let mut line = format!("{text}. {detail} {quorum}.");
        if clusters.len() > 1 {
            line = format!("{}: {line}", cluster_name(cluster, language));
        }
        lines.push(line);
        lines.extend(
            cluster.members.iter().map(|m| describe_cluster_member(m, cluster, language) + "."),
        );
        lines
            .extend(cluster.unstarted_peers().map(|peer| describe_unstarted(peer, language) + "."));
    }
    lines.extend(describe_cut_links(frame, language));
    lines.extend(machines::describe(frame, language));
    lines
}

/// `Cluster 1f2e…`, by its id in hex.
pub(crate) fn cluster_name(cluster: &Cluster, language: &Language) -> String {
    match cluster.id {
        0 => language.say("Cluster ID not known yet").into(),
        id => language.fill("Cluster {0}", &[&format_id(id)]),
    }
}

/// The sentences about one member, without the last full stop.
pub fn describe_member(member: &MemberView, frame: &Frame, language: &Language) -> String {
    match cluster_of(frame, member) {
        Some(cluster) => describe_cluster_member(member, &cluster, language),
        None => member.name.clone(),
    }
}

/// Like `member`, for a known cluster.
pub(crate) fn describe_cluster_member(
    member: &MemberView,
    cluster: &Cluster,
    language: &Language,
) -> String {
    let MemberView { name, term, commit, applied, leader, vote, .. } = member;
    let config_role = cluster.config_role(member);
    let text = match member.status {
        Status::Stopped | Status::Crashed => {
            return describe_down_member(member, config_role, language);
        }
        Status::Paused => texts("{0} is paused ({1}, term {3})"),
        Status::Running if config_role == ConfigRole::Removed => {
            texts("{0} was removed from the cluster (term {3})")
        }
        Status::Running => texts(match member.role {
            Role::Leader if cluster.is_stale_leader(member) => {
                "{0} is a stale leader (term {3}): another member leads a later term"
            }
            Role::Leader => "{0} is the leader (term {3})",
            Role::Learner if cluster.is_catching_up(member) => {
                "{0} is a learner (term {3}): it does not vote, and is catching up"
            }
            Role::Learner => "{0} is a learner (term {3}): it does not vote",
            Role::Follower if leader.is_empty() => "{0} is a follower without a leader (term {3})",
            Role::Follower => "{0} is a follower of {2} (term {3})",
            _ => "{0} is a {1} with {4} of {5} votes (term {3})",
        }),
    };
    let role = language.say(member.role.as_str());
    let votes = cluster.votes_for(member);
    let mut state =
        language.fill(text, &[name, &role, leader, term, &votes, &cluster.voter_names().len()]);
    if !vote.is_empty() && vote != name {
        state = language.fill("{0}. It voted for {1}", &[&state, vote]);
    }
    let newest = cluster.members.iter().map(|m| m.commit).max().unwrap_or(0);
    let behind = newest.saturating_sub(*commit);
    let text = texts(match behind {
        0 => "{0}. Commit index {1}, applied index {2}",
        _ => "{0}. Commit index {1} ({3} behind), applied index {2}",
    });
    language.fill(text, &[&state, commit, applied, &behind])
}

/// The sentences for a member that is not running.
fn describe_down_member(
    member: &MemberView,
    config_role: ConfigRole,
    language: &Language,
) -> String {
    let MemberView { name, term, commit, .. } = member;
    let text = texts(match (member.status, config_role) {
        (Status::Crashed, ConfigRole::Learner) => "Learner {0} has crashed",
        (Status::Crashed, _) => "{0} has crashed",
        (_, ConfigRole::Learner) => "Learner {0} is stopped",
        _ => "{0} is stopped",
    });
    let mut state = language.fill(text, &[name]);
    if has_down_reason(member) {
        state = format!("{state}: {}", down_reason(member, language));
    }
    language.fill("{0}. Last known term {1}, commit index {2}", &[&state, term, commit])
}

/// The usual reasons why a member is not running, marked for translation.
const _: [&str; 6] = texts([
    "killed (SIGKILL)",
    "its data directory is in use",
    "killed",
    "removed from the cluster",
    "told to trap",
    "lost with its machine",
]);

/// Why a member is not running, without its name. Panic messages are not translated.
pub(crate) fn down_reason<'m>(member: &'m MemberView, language: &Language) -> &'m str {
    language.say(reason_in_english(member))
}

/// The same without the signal's name.
pub(crate) fn short_down_reason<'m>(member: &'m MemberView, language: &Language) -> &'m str {
    let whole = reason_in_english(member);
    language.say(whole.split_once(" (").map_or(whole, |(before, _)| before))
}

/// Whether the reason adds anything to the status.
pub(crate) fn has_down_reason(member: &MemberView) -> bool {
    !["", member.status.as_str()].contains(&reason_in_english(member))
}

fn reason_in_english(member: &MemberView) -> &str {
    let own = format!("{} was ", member.name);
    member.reason.strip_prefix(own.as_str()).unwrap_or(&member.reason)
}

/// A member that was added and never started, without the full stop.
pub(crate) fn describe_unstarted(peer: &PeerView, language: &Language) -> String {
    let which = if peer.name.is_empty() { format_id(peer.id) } else { peer.name.clone() };
    let text = texts(if peer.learner {
        "Learner {0} was added but has not started. It does not vote"
    } else {
        "Member {0} was added but has not started. It already counts for quorum"
    });
    language.fill(text, &[&which])
}

/// One sentence for each pair that is cut.
fn describe_cut_links(frame: &Frame, language: &Language) -> Vec<String> {
    let is_cut =
        |from: &str, to: &str| frame.links.iter().any(|l| l.from == from && l.to == to && l.cut);
    let mut lines = Vec::new();
    for link in frame.links.iter().filter(|l| l.cut) {
        let from = &link.from;
        let to = &link.to;
        let text = match is_cut(to, from) {
            false => texts("The link from {0} to {1} is cut. The other direction works."),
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
pub fn announcements(before: &Frame, after: &Frame, language: &Language) -> Vec<String> {
    let mut lines = Vec::new();
    for now in &after.members {
        let Some(was) = before.members.iter().find(|m| m.name == now.name) else {
            lines.push(describe_member(now, after, language) + ".");
            continue;
        };
        let has_changed = was.role != now.role
            || was.status != now.status
            || was.term != now.term
            // A joining member learning its cluster ID is not a change.
            || (was.cluster_id != 0 && was.cluster_id != now.cluster_id);
        let moved = after.held && (was.commit != now.commit || was.applied != now.applied);
        if has_changed || moved {
            lines.push(describe_member(now, after, language) + ".");
        }
    }
    let old_cuts = describe_cut_links(before, language);
    let new_cuts = describe_cut_links(after, language);
    if old_cuts != new_cuts {
        if new_cuts.is_empty() {
            lines.push(language.say("All links are healed.").into());
        }
        lines.extend(new_cuts.into_iter().filter(|line| !old_cuts.contains(line)));
    }
    lines
}

/// A time since the session's start: `12.345 s`.
pub fn format_time(micros: Micros) -> String {
    format!("{}.{:03} s", micros / 1_000_000, micros / 1000 % 1000)
}

/// A duration as a clock shows it, such as `12:05`.
pub fn format_minutes(seconds: u64) -> String {
    format!("{}:{:02}", seconds / 60, seconds % 60)
}

/// A duration with the unit that suits it.
pub fn format_duration(micros: Micros) -> String {
    match micros {
        0..=999 => format!("{micros} \u{b5}s"),
        1_000..=9_999 => format!("{}.{} ms", micros / 1000, micros / 100 % 10),
        10_000..=999_999 => format!("{} ms", micros / 1000),
        _ => format!("{}.{} s", micros / 1_000_000, micros / 100_000 % 10),
    }
}

/// `812 B`, `24 KiB`, `1.5 MiB`, `2.00 GiB`.
pub fn format_bytes(bytes: u64) -> String {
    const MIB: u64 = 1 << 20;
    const GIB: u64 = 1 << 30;
    match bytes {
        0..=9_999 => format!("{bytes} B"),
        10_000..MIB => format!("{} KiB", bytes / 1024),
        MIB..GIB => {
            let tenths = (bytes * 10 + MIB / 2) / MIB;
            format!("{}.{} MiB", tenths / 10, tenths % 10)
        }
        _ => {
            let hundredths = (bytes / MIB * 100 + 512) / 1024;
            format!("{}.{:02} GiB", hundredths / 100, hundredths % 100)
        }
    }
}

/// At most `chars` characters, with an ellipsis where something is left out.
pub fn ellipsise(text: &str, chars: usize) -> String {
    if text.chars().count() <= chars {
        return text.into();
    }
    let kept: String = text.chars().take(chars.saturating_sub(1)).collect();
    format!("{}\u{2026}", kept.trim_end())
}

/// Each member's role, term and last entry: the text alternative of an explanation's picture.
pub fn describe_briefly(frame: &Frame, language: &Language) -> String {
    let mut sentences = Vec::new();
    for cluster in clusters(frame) {
        for member in &cluster.members {
            let role = crate::member::Appearance::for_member(member, &cluster).label(language);
            sentences.push(language.fill(
                "{0}: {1}, term {2}, last entry {3}.",
                &[&member.name, &role, &member.term, &member.last_index],
            ));
        }
    }
    sentences.join(" ")
}

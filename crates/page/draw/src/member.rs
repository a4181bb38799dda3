//! Draws a member's disc with its symbols, and the placeholder for a member that never started.

use crate::camp::absent_name;
use crate::caption_space::{Beside, LINE, PETALS, caption_angles};
use crate::cluster::{Cluster, Standing};
use crate::measure::Style;
use crate::place::{Place, Point, Spot, arc, path};
use crate::{
    Group, Item, Language, Shape, Sign, TERM_PATTERNS, View, item, term_class, text, texts, words,
};
use frame::{MemberView, PeerView, Role, Status};
use std::f64::consts::PI;

pub(crate) fn draw(
    member: &MemberView,
    cluster: &Cluster,
    place: &Place,
    view: &View,
) -> Option<Group> {
    let spot = *place.spot(&member.name)?;
    let at = spot.at;
    let selected = view.selected.as_deref() == Some(&member.name);
    let language = &view.language;
    let r = place.radius;
    let mut items = vec![item("focus-mark", Shape::Circle { cx: at.x, cy: at.y, r: r + 14.0 })];
    items.extend(disc(member, cluster.term(), at, r, view.starting));
    items.extend(timer(member, cluster, at, r));
    items.extend(petals(member, cluster, place, spot));
    items.extend(crown_or_book(member, at, r));
    items.extend(status_sign(member, at, r, view.starting));
    let names = [member.name.clone(), initials(&member.name)];
    items.extend(line("name", at, -1.0, 2.0 * r - 4.0, &names));
    if !view.starting {
        let term = [language.fill("term {0}", &[&member.term]), member.term.to_string()];
        items.extend(line("in-term", at, 15.0, 2.0 * r - 8.0, &term));
        let captions = captions(member, cluster, place, spot, language);
        items.extend(reach(&captions, spot));
        items.extend(captions);
    }
    let sign = Sign::Member {
        name: member.name.clone(),
        role: member.role,
        status: member.status,
        term: member.term,
        selected,
    };
    let title = if view.starting {
        language.fill("{0}: starting", &[&member.name])
    } else {
        words::member_of(member, cluster, language)
    };
    Some(Group { sign, title, opacity: 1.0, items })
}

/// Abbreviates `controller-0` to `c0`: each part's first letter and trailing number.
pub(crate) fn initials(name: &str) -> String {
    let parts = name.split(|c: char| !c.is_alphanumeric()).filter(|part| !part.is_empty());
    let short = |part: &str| {
        let letters = part.trim_end_matches(|c: char| c.is_ascii_digit());
        letters.chars().take(1).chain(part[letters.len()..].chars()).collect::<String>()
    };
    parts.map(short).collect()
}

/// The disc: filled with its term's colour while it runs, hollow otherwise.
fn disc(member: &MemberView, now: u64, at: Point, r: f64, starting: bool) -> Vec<Item> {
    let (cx, cy) = (at.x, at.y);
    let runs = matches!(member.status, Status::Running | Status::Paused);
    let mut items = Vec::new();
    if starting {
        items.push(item("disc place", Shape::Circle { cx, cy, r }));
    } else if runs {
        let fill = term_class(member.term, now);
        let class = format!("disc {} {fill}", member.role.as_str());
        items.push(item(class, Shape::Circle { cx, cy, r }));
        let pattern = member.term % TERM_PATTERNS;
        items.push(item("stripes", Shape::Stripes { cx, cy, r: r - 1.0, pattern }));
        if member.role == Role::Leader {
            items.push(item("second-outline", Shape::Circle { cx, cy, r: r + 5.0 }));
        }
    } else {
        items.push(item("disc hollow", Shape::Circle { cx, cy, r }));
        let class = format!("last-term {}", term_class(member.term, now));
        items.push(item(class, Shape::Circle { cx, cy, r: r - 5.0 }));
    }
    items
}

/// The election timer: an arc that shrinks from the randomised timeout (a tick mark) to the top.
fn timer(member: &MemberView, cluster: &Cluster, at: Point, r: f64) -> Vec<Item> {
    let limit = member.election_timeout_ticks;
    let runs = matches!(member.status, Status::Running | Status::Paused);
    let waits = member.role != Role::Leader && cluster.standing(member) == Standing::Voter;
    // Non-voters never campaign, regardless of their timer.
    if !runs || limit == 0 || !waits {
        return Vec::new();
    }
    // One scale for all members: a full circle is etcd's longest randomised timeout, twice the
    // election timeout minus one tick.
    let limits = cluster.members.iter().map(|m| m.election_timeout_ticks);
    let longest = limits.max().unwrap_or(0).max(20);
    let left = limit.saturating_sub(member.election_elapsed_ticks);
    let part = |ticks: u32| f64::from(ticks) / f64::from(longest);
    let (radius, top) = (r + 7.0, -PI / 2.0);
    let mark = top + 2.0 * PI * part(limit);
    let class = if left * 4 <= limit { "timer late" } else { "timer" };
    vec![
        item("timer-track", Shape::Circle { cx: at.x, cy: at.y, r: radius }),
        item(class, Shape::Path(arc(at, radius, radius, top, part(left)))),
        item(
            "timer-limit",
            Shape::Path(path(&[at.along(mark, r + 3.0), at.along(mark, r + 12.0)], false)),
        ),
    ]
}

/// The distance between petals.
const PETAL: f64 = 21.0;

/// One petal (a vote marker) per voter around a campaigning member, pointing towards that voter.
fn petals(member: &MemberView, cluster: &Cluster, place: &Place, spot: Spot) -> Vec<Item> {
    let campaigns = matches!(member.role, Role::Candidate | Role::PreCandidate);
    if !campaigns || member.status != Status::Running {
        return Vec::new();
    }
    let (at, reach) = (spot.at, place.radius + spot.petals - 10.0);
    let voters = cluster.voters();
    let toward = |voter: &&str| match place.member(voter) {
        Some(other) if *voter != member.name => at.angle_to(other),
        _ => spot.angle,
    };
    let caption_angles = caption_angles(spot.captions.beside, place.radius, reach);
    let gap = PETAL.min(2.0 * (PI - caption_angles.1) * reach / voters.len().max(1) as f64);
    let angles = beside_captions(voters.iter().map(toward).collect(), caption_angles, gap / reach);
    // Crowded petals show the vote only by their fill.
    let is_crowded = gap < PETAL || spot.petals < PETALS;
    let r = if is_crowded { 5.0 } else { 8.0 };
    let mut items = Vec::new();
    for (voter, angle) in voters.into_iter().zip(angles) {
        let Point { x: cx, y: cy } = at.along(angle, reach);
        let granted = member.votes_granted.iter().any(|name| name == voter);
        let refused = member.votes_refused.iter().any(|name| name == voter);
        let class = match (granted, refused) {
            (true, _) => "petal granted",
            (_, true) => "petal refused",
            _ => "petal",
        };
        items.push(item(class, Shape::Circle { cx, cy, r }));
        let sign = match (granted, refused) {
            _ if is_crowded => continue,
            (true, _) => "\u{2713}",
            (_, true) => "\u{2717}",
            _ => continue,
        };
        items.push(text("petal-sign", cx, cy + 4.5, sign));
    }
    items
}

/// Rotates petals just enough to clear the captions and each other. The captions span `half` on
/// each side of `middle`.
fn beside_captions(angles: Vec<f64>, (middle, half): (f64, f64), gap: f64) -> Vec<f64> {
    // Measure angles clockwise from the end of the captions to their start.
    let (start, whole) = (middle + half, 2.0 * (PI - half));
    let mut order: Vec<(usize, f64)> = Vec::new();
    for (index, angle) in angles.iter().enumerate() {
        let turns = (angle - start) / (2.0 * PI);
        let from = (turns - turns.floor()) * 2.0 * PI;
        // Clamp an angle inside the captions to the nearer end.
        let angle = if from <= whole {
            from
        } else if from - whole < 2.0 * PI - from {
            whole
        } else {
            0.0
        };
        // Insertion sort: there are at most seven, and the standard sort adds 4 KB of code.
        let place = order.partition_point(|(_, other)| *other <= angle);
        order.insert(place, (index, angle));
    }
    let mut least = 0.0;
    for (_, angle) in &mut order {
        *angle = angle.max(least);
        least = *angle + gap;
    }
    let mut most = whole;
    for (_, angle) in order.iter_mut().rev() {
        *angle = angle.min(most);
        most = *angle - gap;
    }
    let mut turned = angles;
    for (index, angle) in order {
        turned[index] = start + angle;
    }
    turned
}

fn crown_or_book(member: &MemberView, at: Point, r: f64) -> Vec<Item> {
    if member.status != Status::Running && member.status != Status::Paused {
        return Vec::new();
    }
    let top = at.y - r - 9.0;
    let p = |dx: f64, dy: f64| Point { x: at.x + dx, y: top + dy };
    match member.role {
        Role::Leader => {
            let crown = [
                p(-13.0, 0.0),
                p(-15.0, -14.0),
                p(-7.0, -7.0),
                p(0.0, -17.0),
                p(7.0, -7.0),
                p(15.0, -14.0),
                p(13.0, 0.0),
            ];
            vec![item("crown", Shape::Path(path(&crown, true)))]
        }
        Role::Learner => {
            let book = [p(0.0, -2.0), p(-11.0, -6.0), p(-11.0, -16.0), p(0.0, -12.0)];
            let page = [p(0.0, -2.0), p(11.0, -6.0), p(11.0, -16.0), p(0.0, -12.0)];
            vec![
                item("book", Shape::Path(path(&book, true))),
                item("book", Shape::Path(path(&page, true))),
            ]
        }
        _ => Vec::new(),
    }
}

fn status_sign(member: &MemberView, at: Point, r: f64, starting: bool) -> Vec<Item> {
    match member.status {
        Status::Crashed if !starting => {
            let p = |dx: f64, dy: f64| Point { x: at.x + dx * r, y: at.y + dy * r };
            let crack = [p(0.25, -1.1), p(-0.05, -0.72), p(0.22, -0.58), p(0.0, -0.34)];
            let below = [p(-0.1, 1.1), p(0.12, 0.8), p(-0.14, 0.66), p(0.04, 0.46)];
            vec![
                item("crack", Shape::Path(path(&crack, false))),
                item("crack", Shape::Path(path(&below, false))),
            ]
        }
        Status::Paused => {
            let Point { x, y } = at.along(-PI / 4.0, r + 2.0);
            let bar = |dx: f64| [Point { x: x + dx, y: y - 5.0 }, Point { x: x + dx, y: y + 5.0 }];
            vec![
                item("badge", Shape::Circle { cx: x, cy: y, r: 11.0 }),
                item("pause-bar", Shape::Path(path(&bar(-3.0), false))),
                item("pause-bar", Shape::Path(path(&bar(3.0), false))),
            ]
        }
        _ => Vec::new(),
    }
}

/// A hit area that makes side captions, and the gap to the disc, clickable.
fn reach(captions: &[Item], spot: Spot) -> Option<Item> {
    let boxes = || captions.iter().filter_map(Item::text_box);
    let far = match spot.captions.beside {
        Beside::Below => return None,
        Beside::Left => boxes().map(|words| words.left).fold(spot.at.x, f64::min),
        Beside::Right => boxes().map(|words| words.right).fold(spot.at.x, f64::max),
    };
    let Point { x, y } = spot.at;
    let top = boxes().map(|words| words.top).fold(y - 10.0, f64::min);
    let bottom = boxes().map(|words| words.bottom).fold(y + 10.0, f64::max);
    let corners = [(x, top), (far, top), (far, bottom), (x, bottom)].map(|(x, y)| Point { x, y });
    Some(item("reach", Shape::Path(path(&corners, true))))
}

fn captions(
    member: &MemberView,
    cluster: &Cluster,
    place: &Place,
    spot: Spot,
    language: &Language,
) -> Vec<Item> {
    let status = language.say(member.status.as_str());
    let first = match member.status {
        Status::Running => in_words(member, cluster, language),
        Status::Paused => {
            let role = language.say(member.role.as_str());
            vec![language.fill("{0}, paused", &[&role]), status.into()]
        }
        _ if !words::has_reason(member) => vec![status.into()],
        _ => why(status, member, language),
    };
    let class = match member.status {
        Status::Running => "role",
        Status::Crashed => "role bad",
        _ => "role muted",
    };
    // Show the version if members differ, or if the user installed it on a machine.
    let is_other = |other: &&MemberView| other.version != member.version;
    let is_news = !member.machine.is_empty() || cluster.members.iter().any(is_other);
    let release = Some(member.version.as_str()).filter(|version| is_news && !version.is_empty());
    let MemberView { commit, applied, .. } = member;
    let both = language.fill("commit {0} \u{b7} applied {1}", &[commit, applied]);
    let indexes = if commit == applied {
        let once = language.fill("commit {0}", &[commit]);
        if release.is_some() { vec![once] } else { vec![both, once] }
    } else {
        let less = language.fill("{0} \u{b7} applied {1}", &[commit, applied]);
        vec![both, less, format!("{commit} \u{b7} {applied}")]
    };
    let indexes = joined(&[(release, None), (None, None)], &indexes);
    // If the name does not fit in the disc, show it in the caption when there is space.
    let is_cut = Style::of("name").width(&member.name) > 2.0 * place.radius - 4.0;
    let name = is_cut.then_some(member.name.as_str());
    // Without a second line, the version goes on the first.
    let after = release.filter(|_| place.indexes <= 0.0);
    let first = joined(&[(name, after), (None, after), (name, None), (None, None)], &first);
    let first = caption(class, spot, 0.0, spot.captions.width, &first);
    first.into_iter().chain(caption("indexes", spot, LINE, place.indexes, &indexes)).collect()
}

/// Every combination of a (prefix, suffix) pair and a text, in order of preference.
fn joined(around: &[(Option<&str>, Option<&str>)], words: &[String]) -> Vec<String> {
    let join = |(before, after): &(Option<&str>, Option<&str>), words: &String| {
        let parts = before.iter().copied().chain([words.as_str()]).chain(*after);
        parts.collect::<Vec<_>>().join(" \u{b7} ")
    };
    around.iter().flat_map(|around| words.iter().map(move |words| join(around, words))).collect()
}

/// One line of a member's captions.
fn caption(class: &str, spot: Spot, down: f64, width: f64, texts: &[String]) -> Option<Item> {
    let anchor = match spot.captions.beside {
        Beside::Below => "",
        Beside::Right => " east",
        Beside::Left => " west",
    };
    line(&format!("{class}{anchor}"), spot.captions.at, down, width, texts)
}

/// Why a member is not running: the full reason, then one without the signal name.
fn why(status: &str, member: &MemberView, language: &Language) -> Vec<String> {
    [words::reason(member, language), words::short_reason(member, language)]
        .iter()
        .map(|why| words::clip(&format!("{status}: {why}"), 26))
        .collect()
}

/// The role captions of a running member, longest first.
fn in_words(member: &MemberView, cluster: &Cluster, language: &Language) -> Vec<String> {
    let role = member.role.as_str();
    let all: &[&'static str] = match cluster.standing(member) {
        Standing::Removed => &texts(["removed"]),
        Standing::Learner if cluster.catches_up(member) => {
            &texts(["learner, catching up", "learner, behind", "learner"])
        }
        Standing::Learner => &texts(["learner, no vote", "learner"]),
        Standing::Voter if words::is_deposed(member, cluster) => {
            &texts(["leader of an old term", "old leader"])
        }
        Standing::Voter => &[role],
    };
    all.iter().map(|text| language.say(text).into()).collect()
}

/// The first of `texts` that fits, centred below `at`. Numbers are never truncated.
fn line(class: &str, at: Point, down: f64, width: f64, texts: &[String]) -> Option<Item> {
    let style = Style::of(class);
    let is_number = class.starts_with("in-term") || class.starts_with("indexes");
    let fits = if is_number { style.choose(width, texts) } else { style.fit(width, texts) };
    Some(text(class, at.x, at.y + down, fits?))
}

/// The placeholder for a member that is in the configuration but never started.
pub(crate) fn absent(peer: &PeerView, place: &Place, view: &View) -> Option<Group> {
    let spot = *place.spot(&absent_name(peer.id))?;
    let at = spot.at;
    let r = place.radius;
    let language = &view.language;
    let name = if peer.name.is_empty() { language.say("new") } else { &peer.name };
    let mut items = vec![item("disc place", Shape::Circle { cx: at.x, cy: at.y, r })];
    items.extend(line("name", at, 5.0, 2.0 * r - 4.0, &[name.to_string(), initials(name)]));
    let waits = language.say(if peer.learner { "learner, not started" } else { "not started" });
    let words = [waits.into(), language.say("unstarted").into()];
    items.extend(caption("role muted", spot, 0.0, spot.captions.width, &words));
    let title = words::absent(peer, language);
    Some(Group { sign: Sign::Absent { id: peer.id }, title, opacity: 1.0, items })
}

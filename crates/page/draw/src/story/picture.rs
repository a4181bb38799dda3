//! The story's one large diagram: the reader, the members with their values, and their messages.
//!
//! Members have fixed places, so that nothing moves from one scene to the next. Left out: terms, log
//! indexes and everything else that the story does not explain.

use super::Subject;
use crate::cluster::{Cluster, clusters};
use crate::flight::{draw_pill, entry_label};
use crate::geometry::{Point, Rect, polyline_path, rounded_rect_path};
use crate::measure::Style;
use crate::member::{Appearance, PORTRAIT, draw_portrait, draw_timer};
use crate::{Item, Language, circle, path_item, text_item, texts};
use frame::{Flight, Frame, MemberView, MessageKind as K};
use why::Facts;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Picture {
    pub width: f64,
    pub height: f64,
    /// Back to front. A disc colours the texts after it, so each has its own group.
    pub groups: Vec<Vec<Item>>,
}

/// The reader's command, and how far it has got.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request<'a> {
    pub line: &'a str,
    pub is_sent: bool,
    pub exit_code: Option<i32>,
    pub is_refused: bool,
}

/// What a picture is drawn from.
#[derive(Clone, Copy)]
pub struct Moment<'a> {
    pub subject: Subject,
    pub frame: &'a Frame,
    pub facts: &'a Facts,
    pub request: Option<Request<'a>>,
    /// They replace the member's value.
    pub keys: &'a [String],
}

/// A member's centre, and the offset of its value.
type Place = (f64, f64, f64, f64);

struct Plan {
    size: (f64, f64),
    reader: Point,
    places: &'static [Place],
    /// The two sides of a partition that isolates the first member.
    sides: [Rect; 2],
    /// The top left corner of the list of keys.
    keys: Point,
}

const BELOW: f64 = 60.0;
const BESIDE: f64 = 112.0;

fn plan(members: usize, is_tall: bool, has_keys: bool) -> Plan {
    let rect = |x, y, width, height| Rect { x, y, width, height };
    let places: &[Place] = match (members, is_tall) {
        (1, false) if has_keys => &[(90.0, 210.0, 0.0, 0.0)],
        (1, true) if has_keys => &[(95.0, 150.0, 0.0, 0.0)],
        (1, false) => &[(500.0, 140.0, 0.0, BELOW)],
        (1, true) => &[(175.0, 230.0, 0.0, BELOW)],
        (3, false) => {
            &[(270.0, 175.0, 0.0, BELOW), (540.0, 62.0, BESIDE, 0.0), (540.0, 228.0, BESIDE, 0.0)]
        }
        (3, true) => {
            &[(165.0, 150.0, BESIDE, 0.0), (70.0, 320.0, 0.0, BELOW), (280.0, 320.0, 0.0, BELOW)]
        }
        (4, false) => &[
            (270.0, 160.0, 0.0, BELOW),
            (500.0, 52.0, BESIDE, 0.0),
            (420.0, 250.0, 0.0, BELOW),
            (570.0, 175.0, BESIDE, 0.0),
        ],
        (4, true) => &[
            (165.0, 140.0, BESIDE, 0.0),
            (60.0, 255.0, 0.0, BELOW),
            (175.0, 345.0, 0.0, BELOW),
            (290.0, 255.0, 0.0, BELOW),
        ],
        (_, false) => &[
            (240.0, 170.0, 0.0, BELOW),
            (420.0, 52.0, -BESIDE, -24.0),
            (580.0, 82.0, BESIDE, 0.0),
            (580.0, 208.0, BESIDE, 0.0),
            (420.0, 238.0, BESIDE, 38.0),
        ],
        (_, true) => &[
            (175.0, 130.0, BESIDE, -24.0),
            (62.0, 215.0, 0.0, BELOW),
            (105.0, 362.0, 0.0, BELOW),
            (245.0, 362.0, 0.0, BELOW),
            (288.0, 215.0, 0.0, BELOW),
        ],
    };
    let x = if members == 1 && !has_keys { 175.0 } else { 95.0 };
    if is_tall {
        Plan {
            size: (350.0, if members > 3 { 462.0 } else { 425.0 }),
            reader: Point { x, y: 36.0 },
            places,
            sides: [rect(1.0, 1.0, 348.0, 214.0), rect(1.0, 255.0, 348.0, 169.0)],
            keys: Point { x: 2.0, y: 225.0 },
        }
    } else {
        Plan {
            size: match members {
                4 => (752.0, 326.0),
                5.. => (752.0, 316.0),
                _ => (740.0, 290.0),
            },
            reader: if x > 100.0 {
                Point { x: 240.0, y: 140.0 }
            } else {
                Point { x: 90.0, y: 62.0 }
            },
            places,
            sides: [rect(1.0, 1.0, 384.0, 288.0), rect(425.0, 1.0, 314.0, 288.0)],
            keys: Point { x: 250.0, y: 50.0 },
        }
    }
}

/// Without `shows_messages`, time runs too fast to follow any.
pub fn draw(
    moment: Moment,
    (is_tall, shows_messages): (bool, bool),
    language: &Language,
) -> Picture {
    let Moment { subject, frame, facts, request, keys } = moment;
    let is_about_members = subject == Subject::Membership;
    let plan =
        plan(if is_about_members { 4 } else { frame.members.len() }, is_tall, !keys.is_empty());
    let clusters = clusters(frame);
    let members: Vec<(&MemberView, Point, Point)> = (frame.members.iter().zip(plan.places))
        .map(|(member, &(x, y, dx, dy))| (member, Point { x, y }, Point { x: x + dx, y: y + dy }))
        .collect();
    let mut items = Vec::new();
    let Some(cluster) = clusters.first() else { return Picture::default() };
    if cluster.partition_sides().len() > 1 {
        draw_partition(plan.sides, &mut items);
    }
    let is_listed = |member| cluster.config_role(member) != crate::ConfigRole::Removed;
    for (index, (one, from, _)) in members.iter().enumerate().filter(|(_, it)| is_listed(it.0)) {
        let linked = members[..index]
            .iter()
            .filter(|other| is_listed(other.0) && !cluster.is_cut(&one.name, &other.0.name));
        items.extend(
            linked.map(|(_, to, _)| path_item("lane", polyline_path(&[*from, *to], false))),
        );
    }
    if let Some((request, (_, first, _))) = request.zip(members.first()) {
        items.push(path_item("connection", polyline_path(&[plan.reader, *first], false)));
        draw_reader(request, plan.reader, language, &mut items);
    }
    let mut groups = vec![std::mem::take(&mut items)];
    for (member, at, value_at) in &members {
        groups.push(draw_member(member, cluster, *at, language));
        draw_values(member, *value_at, language, &mut items);
        if why::has_slow_disk(facts, &member.name) {
            let (x, y) =
                if is_tall { (at.x, at.y - 52.0) } else { (value_at.x, value_at.y - 20.0) };
            items.push(text_item("role warn", x, y, language.say("slow disk")));
        }
    }
    for (peer, &(x, y, ..)) in cluster.unstarted_peers().zip(&plan.places[members.len()..]) {
        let look = if peer.learner { Appearance::Learner } else { Appearance::Unstarted };
        groups.push(draw_portrait(&peer.name, look, Point { x, y }, language));
        items.push(text_item("role warn", x, y + BELOW, language.say("not started")));
    }
    if let Some(gauge) = crate::quorum::gauge(frame, language).filter(|_| is_about_members) {
        items.push(text_item(
            &format!("side {} east", gauge.level),
            4.0,
            plan.size.1 - 12.0,
            gauge.text,
        ));
    }
    for (row, key) in keys.iter().enumerate() {
        let at =
            Point { y: plan.keys.y + row as f64 * if is_tall { 27.0 } else { 31.0 }, ..plan.keys };
        let class = if key.contains("/default/") { "key ok east" } else { "key east" };
        items.push(text_item(class, at.x, at.y, key));
    }
    let place =
        |name: &str| members.iter().find(|it| it.0.name == name).map_or(plan.reader, |it| it.1);
    for flight in frame.flights.iter().filter(|_| shows_messages) {
        draw_message(flight, frame, [place(&flight.from), place(&flight.to)], language, &mut items);
    }
    groups.push(items);
    Picture { width: plan.size.0, height: plan.size.1, groups }
}

/// Only the members of a cluster of three. The picture of any other is empty.
pub fn draw_members(frame: &Frame, language: &Language) -> Picture {
    let clusters = clusters(frame);
    let [cluster] = &clusters[..] else { return Picture::default() };
    let [first, second, third] = &frame.members[..] else { return Picture::default() };
    let places = [(170.0, 52.0), (56.0, 152.0), (284.0, 152.0)].map(|(x, y)| Point { x, y });
    let mut groups = vec![vec![path_item("lane", polyline_path(&places, true))]];
    let members = [first, second, third].into_iter().zip(places);
    groups.extend(members.map(|(member, at)| draw_member(member, cluster, at, language)));
    Picture { width: 340.0, height: 204.0, groups }
}

fn draw_partition([near, far]: [Rect; 2], items: &mut Vec<Item>) {
    items.extend([near, far].map(|side| path_item("hull", rounded_rect_path(side, 16.0))));
    let ends = if far.x > near.x {
        [near.y, near.bottom()].map(|y| Point { x: near.right().midpoint(far.x), y })
    } else {
        [near.x, near.right()].map(|x| Point { x, y: near.bottom().midpoint(far.y) })
    };
    items.push(path_item("partition", polyline_path(&ends, false)));
}

fn draw_reader(request: Request, at: Point, language: &Language, items: &mut Vec<Item>) {
    items.push(path_item("client-box", rounded_rect_path(Rect::from_centre(at, 172.0, 52.0), 9.0)));
    let (class, state) = request.state(language);
    items.push(text_item(class, at.x, at.y - 5.0, state));
    items.push(text_item("payload value", at.x, at.y + 14.0, request.short_line()));
}

impl<'a> Request<'a> {
    /// `exit_code` is `None` before the line is entered, and `Some(None)` while it runs.
    pub fn new(line: &'a str, exit_code: Option<Option<i32>>, facts: &Facts) -> Request<'a> {
        let is_refused = why::was_refused(facts, line);
        Request { line, is_sent: exit_code.is_some(), exit_code: exit_code.flatten(), is_refused }
    }

    /// The command without its program, its flags and the signs of its variables.
    fn short_line(&self) -> String {
        let words = self.line.split(' ').skip(1).filter(|word| !word.starts_with("--"));
        words.collect::<Vec<_>>().join(" ").replace('$', "")
    }

    /// The CSS class and the text of the box's first line.
    fn state<'l>(&self, language: &'l Language) -> (&'static str, &'l str) {
        let (class, text) = match self.exit_code {
            None if !self.is_sent => ("side", texts("You")),
            None => ("side open", texts("You are waiting\u{2026}")),
            Some(0) => ("side ok", texts("You got OK")),
            Some(_) if self.is_refused => ("side bad", texts("Refused")),
            Some(_) => ("side bad", texts("Timed out")),
        };
        (class, language.say(text))
    }
}

/// The story does not tell a pre-vote from a vote.
fn appearance(member: &MemberView, cluster: &Cluster) -> Appearance {
    match Appearance::for_member(member, cluster) {
        Appearance::PreCandidate => Appearance::Candidate,
        look => look,
    }
}

fn draw_member(
    member: &MemberView,
    cluster: &Cluster,
    at: Point,
    language: &Language,
) -> Vec<Item> {
    let mut items = Vec::new();
    let look = appearance(member, cluster);
    if look.has_timer() {
        // A heartbeat fills the ring, and a shorter timeout drains it faster.
        let timeout = member.election_timeout_ticks.max(1);
        let left = timeout.saturating_sub(member.election_elapsed_ticks);
        items.extend(draw_timer(at, PORTRAIT, f64::from(left) / f64::from(timeout)));
    }
    let name = if member.machine.is_empty() { &member.name } else { "etcd" };
    items.extend(draw_portrait(name, look, at, language));
    items
}

/// The value that a member has applied, and a newer one that is only in its log.
fn values(member: &MemberView) -> [Option<&str>; 2] {
    [true, false].map(|is_applied| {
        let cells = member
            .cells
            .iter()
            .filter(|cell| member.disk_bytes > 0 && (cell.index <= member.applied) == is_applied);
        cells.filter_map(|cell| cell.label.strip_prefix("put colour=")).next_back()
    })
}

fn draw_values(member: &MemberView, at: Point, language: &Language, items: &mut Vec<Item>) {
    let [applied, pending] = values(member);
    let applied = applied.map(|value| (value, format!("colour: {value}"), ""));
    let pending =
        pending.map(|value| (value, language.fill("pending: {0}", &[&value]), " pending"));
    for (row, (value, text, state)) in applied.into_iter().chain(pending).enumerate() {
        let at = Point { y: at.y + row as f64 * 26.0, ..at };
        let cell = Rect::from_centre(at, Style::for_class("payload").width(&text) + 28.0, 22.0);
        items.push(path_item(format!("value-box{state}"), rounded_rect_path(cell, 7.0)));
        items.push(circle(format!("swatch {value}"), Point { x: cell.x + 11.0, ..at }, 4.5));
        items.push(text_item("payload value", at.x + 7.0, at.y + 4.0, text));
    }
}

fn draw_message(
    flight: &Flight,
    frame: &Frame,
    [from, to]: [Point; 2],
    language: &Language,
    items: &mut Vec<Item>,
) {
    if flight.lost || !(flight.sent_us..flight.arrives_us).contains(&frame.time_us) {
        return;
    }
    let value = entry_label(flight, frame).and_then(|label| label.strip_prefix("put colour="));
    let (tone, label) = match flight.kind {
        K::Call => ("request", language.say("request")),
        K::Reply if !flight.rejected => ("reply", language.say("OK")),
        K::Heartbeat => ("request", language.say("heartbeat")),
        K::Vote => ("vote", language.say("vote?")),
        K::VoteReply if !flight.rejected => ("reply", language.say("yes")),
        K::AppendReply if !flight.rejected => ("reply", language.say("stored")),
        K::Append if flight.entries == 0 => ("request", language.say("commit")),
        K::Append => ("request", value.unwrap_or(language.say("log"))),
        _ => return,
    };
    let part =
        (frame.time_us - flight.sent_us) as f64 / (flight.arrives_us - flight.sent_us) as f64;
    // A message starts and ends at the edge of a disc.
    let margin = (PORTRAIT.outer_radius() / from.distance(to)).min(0.4);
    items.extend(draw_pill(
        tone,
        "label",
        label,
        from.lerp(to, margin + (1.0 - 2.0 * margin) * part),
    ));
}

/// The picture in words, for screen readers.
pub fn describe(moment: Moment, language: &Language) -> String {
    let Moment { subject, frame, facts: recorded, request, keys } = moment;
    let mut parts = Vec::new();
    for cluster in clusters(frame) {
        for member in &cluster.members {
            let [applied, pending] = values(member);
            let mut facts = vec![appearance(member, &cluster).label(language).to_string()];
            facts.extend(
                why::has_slow_disk(recorded, &member.name)
                    .then(|| language.say("slow disk").into()),
            );
            facts.extend(applied.map(|value| format!("colour: {value}")));
            facts.extend(pending.map(|value| language.fill("pending: {0}", &[&value])));
            parts.push(format!("{}: {}", member.name, facts.join(", ")));
        }
    }
    parts.extend(
        crate::quorum::gauge(frame, language)
            .filter(|_| subject == Subject::Membership)
            .map(|it| it.text),
    );
    parts.extend(request.map(|it| format!("{} ({})", it.state(language).1, it.short_line())));
    parts.extend(keys.iter().cloned());
    parts.join(". ")
}

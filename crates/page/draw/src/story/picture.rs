//! The story's picture: the ordinary diagram without terms and logs, plus the reader and the members'
//! values.

use crate::cluster::{Cluster, clusters};
use crate::geometry::{Point, Rect, rounded_rect_path};
use crate::measure::Style;
use crate::member::Appearance;
use crate::ring::Slot;
use crate::{Context, Drawing, Entity, Item, View, circle, group, path_item, text_item};
use lesson_data::presentation::Subject;
use primitives::{Language, texts};
use why::Facts;
use world_view::{Frame, MemberView};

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

/// The picture's own size, which the page scales: a wide one, and one for a phone.
const SIZES: [(f64, f64); 2] = [(760.0, 330.0), (350.0, 430.0)];
/// The height of the lines about the member list and the quorum.
const GAUGE_HEIGHT: f64 = 42.0;

/// Without `shows_messages`, time runs too fast to follow any.
pub fn draw(moment: Moment, shows_messages: bool, view: &View) -> Drawing {
    let is_tall = view.width < 1.2 * view.height;
    let (width, height) = SIZES[usize::from(is_tall)];
    let gauge = crate::gauge(moment.frame, &view.language)
        .filter(|_| moment.subject == Subject::Membership);
    // The keys are beside or below the member.
    let (pane, keys_at) = match (moment.subject, is_tall) {
        (Subject::Keys, false) => ((240.0, height), (260.0, 60.0)),
        (Subject::Keys, true) => ((width, 330.0), (2.0, 248.0)),
        _ => ((width, height - gauge.as_ref().map_or(0.0, |_| GAUGE_HEIGHT)), (0.0, 0.0)),
    };

    let mut frame = Frame { held: true, ..shown_frame(moment) };
    frame.flights.retain(|it| shows_messages && !it.lost && frame.time_us < it.arrives_us);
    frame.hosts.iter_mut().for_each(|host| host.address.clear());
    let view = View { width: pane.0, height: pane.1, is_plain: true, ..view.clone() };
    let extras = |context: &Context| {
        let mut items = draw_reader_and_values(moment, context);
        if let Some((gauge, cluster)) = gauge.as_ref().zip(context.clusters.first()) {
            let top = context.layout.pane.height;
            items.push(text_item(
                "side east",
                4.0,
                top + 14.0,
                describe_list(cluster, context.language),
            ));
            items.push(text_item(
                &format!("side {} east", gauge.level),
                4.0,
                top + 32.0,
                &gauge.text,
            ));
        }
        for (row, key) in moment.keys.iter().enumerate() {
            let class = if key.contains("/default/") { "key ok east" } else { "key east" };
            items.push(text_item(class, keys_at.0, keys_at.1 + row as f64 * 28.0, key));
        }
        (vec![group(Entity::Client { name: String::new() }, String::new(), items)], Vec::new())
    };
    let drawing = crate::draw_with_extras(&frame, &view, Some(&extras));
    let scale = drawing.width / pane.0;
    Drawing { width: width * scale, height: height * scale, ..drawing }
}

/// A removed member stays only in the scene that removes it.
fn shown_frame(moment: Moment) -> Frame {
    let is_removing = moment.request.is_some_and(|it| it.line.contains(" member remove "));
    let rest = crate::members::without_removed(moment.frame).filter(|_| !is_removing);
    rest.unwrap_or_else(|| moment.frame.clone())
}

fn describe_list(cluster: &Cluster, language: &Language) -> String {
    let name = |peer: &world_view::PeerView| {
        let name = crate::member::peer_name(peer);
        if peer.learner { language.fill("{0} (learner)", &[&name]) } else { name }
    };
    let mut names = Vec::from_iter(cluster.peers.iter().map(name));
    primitives::sort_by(&mut names, Ord::cmp);
    language.fill("Member list: {0}", &[&names.join(", ")])
}

fn draw_reader_and_values(moment: Moment, context: &Context) -> Vec<Item> {
    let Context { frame, layout, language, .. } = context;
    let mut items = Vec::new();
    if let (Some(request), Some(cell), Some(first)) =
        (moment.request, layout.client, frame.members.first())
    {
        let route = layout.route(None, Some(&first.name));
        items.extend(route.map(|it| path_item("connection", it.svg_path(1.0))));
        // Only the API server talks to etcd.
        if let Some(at) =
            route.filter(|_| moment.subject == Subject::Keys).map(|it| it.point_at(0.5))
        {
            let name = language.say("API server");
            let cell = Rect::from_centre(at, Style::for_class("role").width(name) + 28.0, 26.0);
            items.push(path_item("client-box", rounded_rect_path(cell, 9.0)));
            items.push(text_item("role", at.x, at.y + 4.5, name));
        }
        draw_reader(request, cell, language, &mut items);
    }
    // The leader already tries to reach a member that has not started.
    for cluster in context.clusters {
        let routes = cluster.unstarted_peers().filter_map(|peer| {
            layout.route(Some(&cluster.leader()?.name), Some(&crate::format_id(peer.id)))
        });
        items.extend(routes.map(|it| path_item("expected", it.svg_path(1.0))));
    }
    for member in &frame.members {
        let Some(slot) = layout.slot(&member.name) else { continue };
        draw_values(member, slot, language, &mut items);
        if why::has_slow_disk(moment.facts, &member.name) {
            items.push(text_item(
                "role warn",
                slot.at.x,
                slot.at.y - layout.size.outer_radius() - 6.0,
                language.say("slow disk"),
            ));
        } else if let Some(cluster) = context.clusters.first().filter(|_| layout.size.is_small()) {
            // A small disc has no space for its role.
            let role = appearance(member, cluster).label(language);
            let at = Point { y: slot.at.y - layout.size.outer_radius() - 12.0, ..slot.at };
            if layout.is_free(Rect::from_centre(at, Style::for_class("note").width(role), 16.0)) {
                items.push(text_item("note", at.x, at.y + 4.0, role));
            }
        }
    }
    items
}

fn draw_reader(request: Request, cell: Rect, language: &Language, items: &mut Vec<Item>) {
    let at = cell.centre();
    let width = cell.width.max(Style::for_class("payload").width(&request.short_line()) + 18.0);
    let cell = Rect::from_centre(at, width, cell.height);
    items.push(path_item("client-box", rounded_rect_path(cell, 9.0)));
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

    /// The command without its program, its flags and the signs of its variables. A story is about
    /// `--learner`, so that stays.
    fn short_line(&self) -> String {
        let words = self.line.split(' ').skip(1);
        let words = words.filter(|word| !word.starts_with("--") || *word == "--learner");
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

fn draw_values(member: &MemberView, slot: Slot, language: &Language, items: &mut Vec<Item>) {
    let [applied, pending] = values(member);
    let applied = applied.map(|value| (value, format!("colour: {value}"), ""));
    let pending =
        pending.map(|value| (value, language.fill("pending: {0}", &[&value]), " pending"));
    for (row, (value, text, state)) in applied.into_iter().chain(pending).enumerate() {
        let width = Style::for_class("payload").width(&text) + 28.0;
        let cell = Rect {
            x: slot.left_edge(width),
            y: slot.details.y + row as f64 * 26.0,
            width,
            height: 22.0,
        };
        let at = cell.centre();
        items.push(path_item(format!("value-box{state}"), rounded_rect_path(cell, 7.0)));
        items.push(circle(format!("swatch {value}"), Point { x: cell.x + 11.0, ..at }, 4.5));
        items.push(text_item("payload value", at.x + 7.0, at.y + 4.0, text));
    }
}

/// The picture in words, for screen readers.
pub fn describe(moment: Moment, language: &Language) -> String {
    let Moment { subject, facts: recorded, request, keys, .. } = moment;
    let frame = &shown_frame(moment);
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
        parts.extend((subject == Subject::Membership).then(|| describe_list(&cluster, language)));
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

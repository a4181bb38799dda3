//! The diagram's legend, drawn by the same code as the diagram.

use crate::geometry::{Point, Rect, Route, dot_path};
use crate::log::EntryState;
use crate::member::{Appearance, draw_disc, draw_timer};
use crate::ring::MemberSize;
use crate::{Item, flight, link, log, path_item};
use primitives::{Language, texts};
use world_view::LinkTls;

/// One line of the legend: shapes in an area of 88 by 44 around (0, 0), and their meaning.
pub struct LegendEntry {
    pub items: Vec<Item>,
    pub meaning: &'static str,
}

/// Every colour and symbol of the diagram.
pub fn legend(language: &Language) -> Vec<LegendEntry> {
    let at = |x: f64| Point { x, y: 0.0 };
    let size = MemberSize::new(15.0, 0.0, 0, false);
    let member = |look: Appearance| {
        let ring = look.has_timer().then(|| draw_timer(at(0.0), size, 0.7)).into_iter().flatten();
        ring.chain(draw_disc(look, at(0.0), size)).collect()
    };
    let cells = |state| {
        let cell = |term, x| log::draw_term(term, state, Rect::from_centre(at(x), 20.0, 20.0));
        [cell(2, -12.0), cell(3, 12.0)].concat()
    };
    let pill = |tone, class, label| flight::draw_pill(tone, class, label, at(0.0)).into();
    let line = Route { from: at(-40.0), via: at(0.0), to: at(40.0) };
    let on_line = |items: Vec<Item>| [vec![path_item("lane", line.svg_path(1.0))], items].concat();
    let beats = path_item("beat", dot_path(at(-18.0)) + &dot_path(at(18.0)));
    let lines: [(Vec<Item>, &'static str); 14] = [
        (member(Appearance::Leader), texts("The leader. A stale leader is pale.")),
        (
            member(Appearance::Follower),
            texts("A follower. The ring is its election timeout, which each heartbeat resets."),
        ),
        (
            member(Appearance::Candidate),
            texts("A candidate. It is pale while it asks for pre-votes."),
        ),
        (
            pill("pre-vote", "label", language.say("pre-vote?")),
            texts(
                "Pre-votes are pale, and votes are solid. They fill the slots beside their candidate.",
            ),
        ),
        (member(Appearance::Learner), texts("A learner. It receives the log but does not vote.")),
        (member(Appearance::Stopped), texts("A stopped or crashed member.")),
        (member(Appearance::Paused), texts("A paused member.")),
        (
            cells(EntryState::Committed),
            texts("Committed log entries. The number and the colour show the term."),
        ),
        (
            cells(EntryState::Pending),
            texts("Entries that the member does not know to be committed."),
        ),
        (
            pill("request", "payload", "a=1"),
            texts("A request, or a log entry on its way to a follower."),
        ),
        (
            pill("reply", "label", language.say("ack")),
            texts("A response. It is red if it refuses or is lost."),
        ),
        (on_line(vec![beats]), texts("Heartbeats and their responses.")),
        (
            link::draw_cut_marks(line, false).into(),
            texts("A cut link. An arrow means that only that direction is cut."),
        ),
        (
            on_line(link::draw_padlock(LinkTls::Closed, at(0.0))),
            texts("A link with TLS. The lock is red if a certificate is rejected."),
        ),
    ];
    lines
        .into_iter()
        .map(|(items, words)| LegendEntry { items, meaning: language.say(words) })
        .collect()
}

//! The timeline's layout: lanes, titles, markers and the axis.

use ::timeline::overview::{LeaderSpan, Mark, MarkKind, Overview};
use draw::Item;
use draw::timeline::{Branch, ForkPoint, LANES_MAX, Layout, last_common_moment};
use primitives::Language;
use session_input::{Moment, RecordedInput, SessionInput, SessionLog};

const SECOND_US: u64 = 1_000_000;
const END_US: u64 = 1800 * SECOND_US;

fn log(lines: &[(u64, &str)]) -> SessionLog {
    let input = |&(time_s, line): &(u64, &str)| RecordedInput {
        time_us: time_s * SECOND_US,
        what: SessionInput::Exec { host: "client".into(), line: line.into() },
    };
    SessionLog {
        inputs: lines.iter().map(input).collect(),
        end_us: END_US,
        ..SessionLog::default()
    }
}

fn origin(parent: usize, time_s: u64, inputs: u32) -> ForkPoint {
    Some((parent, Moment { time_us: time_s * SECOND_US, inputs }))
}

/// A new leader and a fault every three seconds.
fn eventful_overview() -> Overview {
    let times = || (0..600).map(|at| at * 3 * SECOND_US);
    let span =
        |from_us| LeaderSpan { from_us, leader: "m1".into(), term: from_us, has_quorum: true };
    let mark = |at_us| Mark { at_us, kind: MarkKind::Fault, text: "m1 killed".into() };
    Overview { spans: times().map(span).collect(), marks: times().map(mark).collect() }
}

fn layout(
    all: &[(SessionLog, ForkPoint)],
    overview: &Overview,
    current: usize,
    width: f64,
) -> Layout {
    let mut branches = Vec::new();
    for (name, (log, origin)) in ('A'..).zip(all) {
        let name = name.to_string();
        let origin = *origin;
        branches.push(Branch { name, log, origin, end_us: END_US, overview, known_us: END_US });
    }
    Layout::new(&branches, current, None, width, &Language::ENGLISH)
}

fn kill_or_partition() -> Vec<(SessionLog, ForkPoint)> {
    let put = (5, "etcdctl --command-timeout=2s put name Alice");
    vec![
        (log(&[put, (1791, "lab kill m1")]), None),
        (log(&[put, (1790, "lab cut 'm1|m2,m3'")]), origin(0, 1790, 1)),
    ]
}

#[test]
fn branches_are_titled_by_their_first_own_command_and_get_most_of_the_width() {
    let layout = layout(&kill_or_partition(), &Overview::default(), 1, 600.0);
    let titles: Vec<&str> = layout.lanes.iter().map(|lane| lane.title.as_str()).collect();
    assert_eq!(titles, ["A: kill m1", "B: partition m1"]);
    assert!(layout.lanes[1].left < 300.0, "ten seconds of thirty minutes must be readable");
    let at = |x, y| layout.branch_at(x, y);
    assert_eq!([at(100.0, 20.0), at(400.0, 20.0), at(400.0, 50.0)], [None, Some(0), Some(1)]);
    for time_us in [0, 5 * SECOND_US, 1790 * SECOND_US, 1_795_123_000] {
        assert_eq!(layout.axis.time_at(layout.axis.x(time_us)), time_us);
    }
}

#[test]
fn crowded_markers_are_merged_and_clicks_reach_each_of_their_events() {
    let layout = layout(&[(log(&[]), None)], &eventful_overview(), 0, 300.0);
    assert!(layout.markers.windows(2).all(|pair| pair[1].x - pair[0].x >= 12.0));
    assert!(layout.spans.len() <= 300);
    let mut visited = Vec::new();
    for marker in &layout.markers {
        let mut shown = Moment { time_us: END_US, inputs: 0 };
        for _ in &marker.events {
            shown = marker.seek_target(shown);
            visited.push(shown.time_us);
        }
    }
    assert_eq!(
        visited,
        eventful_overview().marks.iter().map(|mark| mark.at_us).collect::<Vec<_>>()
    );
}

#[test]
fn many_branches_show_the_current_one_and_its_parent_without_overlapping_text() {
    let mut all = kill_or_partition();
    for time_s in 1792..1800 {
        all.push((log(&[(5, "ls"), (time_s, "etcdctl put a-long-key x")]), origin(0, time_s, 1)));
    }
    let span =
        LeaderSpan { leader: "m1".into(), term: 2, has_quorum: true, ..LeaderSpan::default() };
    let overview = Overview { spans: vec![span], ..Overview::default() };
    for (current, width) in (1..all.len()).flat_map(|at| [(at, 260.0), (at, 900.0)]) {
        let layout = layout(&all, &overview, current, width);
        let shown: Vec<usize> = layout.lanes.iter().map(|lane| lane.branch).collect();
        assert!(shown.len() == LANES_MAX && shown.contains(&current) && shown.contains(&0));
        let spans = layout.spans.iter().flat_map(|span| &span.items);
        let labels = layout.markers.iter().flat_map(|marker| &marker.label);
        let items = spans.chain(labels).chain(layout.lanes.iter().flat_map(|lane| &lane.items));
        let boxes: Vec<_> = items.filter_map(Item::text_box).collect();
        for (at, one) in boxes.iter().enumerate() {
            assert!(one.left >= 0.0 && one.right <= width, "{one:?} at width {width}");
            assert!(!boxes[..at].iter().any(|other| one.overlaps(other)), "{one:?}");
        }
    }
}

#[test]
fn a_fork_before_the_parents_own_origin_shares_only_that_much() {
    let origins = [None, origin(0, 10, 2), origin(1, 4, 1), origin(1, 20, 3)];
    let shared_s = |one, other| last_common_moment(&origins, one, other).time_us / SECOND_US;
    assert_eq!([shared_s(0, 2), shared_s(0, 3), shared_s(1, 3), shared_s(2, 3)], [4, 10, 20, 4]);
}

//! The layout of the sequence diagram and of the election histogram.

use draw::sequence::elections::{Election, election_after, histogram, percentile};
use draw::sequence::{Diagram, View, ZOOMS, layout};
use draw::{Item, Shape};
use primitives::{Language, MessageKind as K, Role};
use timeline::sequence::{Lane, Message, Partition, ProcessState, Sequence, StateChange};

const FAULT_US: u64 = 5_000_000;
const VOTE_US: u64 = 6_405_000;

fn change(time_us: u64, lane: u16, role: Role, term: u64) -> StateChange {
    StateChange { time_us, lane, process: ProcessState::Running, role, term }
}

/// A put, a partition of the leader m1, and the election of the last member.
fn failover(members: u16) -> Sequence {
    let client = members;
    let last = members - 1;
    let lane = |at| Lane { name: format!("m{}", at + 1), is_member: true };
    let mut lanes: Vec<Lane> = (0..members).map(lane).collect();
    lanes.push(Lane { name: "client".into(), is_member: false });
    let mut messages = Vec::new();
    let mut send = |sent_us, from, to, kind| {
        let is_lost = sent_us > FAULT_US && (from == 0 || to == 0);
        let arrives_us = sent_us + 5_000;
        let method = "Put".into();
        let message =
            Message { from, to, kind, sent_us, arrives_us, is_lost, method, ..Message::default() };
        messages.push(Message { entries: 1, key: "name".into(), ..message });
    };
    send(3_000_000, client, 0, K::Call);
    send(3_020_000, 0, client, K::Reply);
    let mut changes = vec![change(1_000_000, 0, Role::Leader, 2)];
    for other in 1..members {
        changes.push(change(1_000_000, other, Role::Follower, 2));
        send(3_005_000, 0, other, K::Append);
        send(3_015_000, other, 0, K::AppendReply);
        send(5_100_000, 0, other, K::Heartbeat);
        send(VOTE_US, last, other - 1, K::Vote);
        if other != last {
            send(VOTE_US + 10_000, other, last, K::VoteReply);
        }
    }
    messages.sort_by_key(|message| message.sent_us);
    changes.push(change(VOTE_US - 5_000, last, Role::Candidate, 3));
    changes.push(change(VOTE_US + 15_000, last, Role::Leader, 3));
    changes.push(change(7_000_000, 0, Role::Follower, 2));
    let blocked = (1..members).flat_map(|other| [(0, other), (other, 0)]).collect();
    let partitions = vec![Partition { time_us: FAULT_US, blocked }];
    Sequence { start_us: 0, end_us: 9_000_000, lanes, messages, changes, partitions }
}

fn diagram(sequence: &Sequence, (width, height): (f64, f64), zoom: i8) -> Diagram {
    layout(sequence, &View { width, height, zoom, language: Language::ENGLISH })
}

fn texts<'a>(items: impl IntoIterator<Item = &'a Item>) -> Vec<&'a str> {
    let text = |item: &'a Item| match &item.shape {
        Shape::Text { text, .. } => Some(text.as_str()),
        _ => None,
    };
    items.into_iter().filter_map(text).collect()
}

fn assert_readable(items: &[&Item], (width, height): (f64, f64), case: &str) {
    let boxes: Vec<_> = items.iter().filter_map(|item| Some((item, item.text_box()?))).collect();
    for (at, (item, one)) in boxes.iter().enumerate() {
        let is_inside =
            one.left >= 0.0 && one.top >= 0.0 && one.right <= width && one.bottom <= height;
        assert!(is_inside, "{case}: {item:?} is cut off");
        for (other_item, other) in &boxes[..at] {
            assert!(!one.overlaps(other), "{case}: {item:?} overlaps {other_item:?}");
        }
    }
}

#[test]
fn no_text_overlaps_another_or_leaves_the_diagram() {
    for members in [1, 3, 5, 7] {
        for size in [(0.0, 0.0), (372.0, 260.0), (745.0, 190.0), (1200.0, 700.0)] {
            for (zoom, end_us) in ZOOMS.flat_map(|it| [(it, VOTE_US + 15_000), (it, 9_000_000)]) {
                let mut sequence = Sequence { end_us, ..failover(members) };
                sequence.changes.retain(|change| change.time_us <= end_us);
                let drawn = diagram(&sequence, size, zoom);
                let items: Vec<&Item> = drawn.background.iter().chain(&drawn.foreground).collect();
                let case = format!("{members} members, {size:?}, zoom {zoom}, until {end_us}");
                assert_readable(&items, (drawn.width, drawn.height), &case);
            }
        }
    }
}

#[test]
fn a_failover_shows_its_partition_votes_and_both_leaders() {
    let drawn = diagram(&failover(3), (1200.0, 260.0), 0);
    let shown = texts(drawn.background.iter().chain(&drawn.foreground));
    for text in [
        "Put name",
        "RequestVote",
        "granted",
        "partition m1 | m2,m3",
        "term 3",
        "leader, term 3",
        "still thinks it is the leader",
        "steps down",
    ] {
        assert!(shown.contains(&text), "{text} is not in {shown:?}");
    }
    for arrow in &drawn.arrows {
        assert_eq!(arrow.items.iter().any(|item| item.class == "lost"), arrow.is_lost);
    }
}

#[test]
fn a_flight_is_about_as_wide_as_an_election_timeout_and_positions_map_back_to_times() {
    let axis = diagram(&failover(3), (900.0, 300.0), 0).axis;
    let flight = axis.x(VOTE_US + 5_000) - axis.x(VOTE_US);
    let timeout = axis.x(VOTE_US - 5_000) - axis.x(FAULT_US);
    assert!(flight >= 20.0 && timeout < 3.0 * flight, "{flight}, {timeout}");
    for time_us in [FAULT_US, VOTE_US + 2_000, 8_000_000, 9_000_000] {
        assert_eq!(axis.time_at(axis.x(time_us)), time_us);
    }
}

#[test]
fn a_run_that_has_not_begun_has_an_empty_diagram() {
    assert_eq!(diagram(&Sequence::default(), (700.0, 200.0), 0).arrows, []);
}

#[test]
fn an_election_has_a_split_vote_only_if_rivals_shared_a_term_that_nobody_won() {
    let mut sequence = failover(3);
    let won =
        Election { duration_us: 1_420_000, leader: "m3".into(), term: 3, has_split_vote: false };
    assert_eq!(election_after(&sequence, FAULT_US), Some(won));
    sequence.changes.truncate(4);
    sequence.changes.push(change(VOTE_US, 1, Role::Candidate, 3));
    assert_eq!(election_after(&sequence, FAULT_US), None);
    sequence.changes.push(change(8_000_000, 1, Role::Leader, 3));
    assert!(!election_after(&sequence, FAULT_US).unwrap().has_split_vote);
    sequence.changes[5].term = 4;
    assert!(election_after(&sequence, FAULT_US).unwrap().has_split_vote);
}

#[test]
fn every_run_has_its_own_dot_and_runs_without_a_leader_count_in_percentiles() {
    for failures in [0, 20, 200] {
        let run = |at: u64| {
            let duration_us = 1_020_000 + at % 9 * 100_000 + at / 190 * 4_000_000;
            (at >= failures).then(|| Election {
                duration_us,
                leader: "m2".into(),
                term: 3,
                has_split_vote: false,
            })
        };
        let runs: Vec<_> = (0..200).map(run).collect();
        assert_eq!(percentile(&runs, 50).is_some(), failures < 100);
        assert_eq!(percentile(&runs, 95), (failures == 0).then_some(1_820_000));
        for size in [(310.0, 220.0), (810.0, 340.0)] {
            let plot = histogram(&runs, size.0, size.1, &Language::ENGLISH);
            assert_eq!(plot.dots.len(), 200);
            for (at, dot) in plot.dots.iter().enumerate() {
                assert!(dot.y > 0.0 && dot.x < size.0);
                let distance = |other: &draw::sequence::elections::Dot| {
                    (other.x - dot.x).abs().max((other.y - dot.y).abs())
                };
                assert!(plot.dots[..at].iter().all(|other| distance(other) >= 2.0 * plot.radius));
            }
            assert_readable(
                &plot.items.iter().collect::<Vec<_>>(),
                size,
                &format!("{failures} failures"),
            );
        }
    }
}

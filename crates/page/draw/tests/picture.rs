//! Snapshot tests of the diagram and its text alternative in typical situations.

use draw::{Entity, View, draw, wording};
use expect_test::expect;
use primitives::{Language, MessageKind, Role, Status};
use world_view::{Flight, Frame, LinkTls, LinkView, LogCell, MemberView};

fn entry(index: u64, term: u64) -> LogCell {
    LogCell { index, term, label: "put name=Alice".into() }
}

fn member(name: &str, role: Role) -> MemberView {
    MemberView {
        name: name.into(),
        role,
        status: Status::Running,
        term: 2,
        leader: "m1".into(),
        commit: 5,
        applied: 5,
        last_index: 5,
        cells: vec![entry(4, 1), entry(5, 2)],
        election_timeout_ticks: if role == Role::Leader { 0 } else { 15 },
        election_elapsed_ticks: 5,
        ..MemberView::default()
    }
}

/// Three members, m1 leads, all agree on entry 5.
fn healthy_frame() -> Frame {
    let names = ["m1", "m2", "m3"];
    let mut m1 = member("m1", Role::Leader);
    m1.matches = vec![("m2".into(), 5), ("m3".into(), 5)];
    let pairs = names.iter().flat_map(|a| names.iter().map(move |b| (*a, *b)));
    Frame {
        time_us: 2_000_000,
        rate_us: 1_000_000,
        members: vec![m1, member("m2", Role::Follower), member("m3", Role::Follower)],
        links: pairs
            .filter(|(a, b)| a != b)
            .map(|(a, b)| LinkView {
                from: a.into(),
                to: b.into(),
                cut: false,
                ..Default::default()
            })
            .collect(),
        ..Frame::default()
    }
}

fn view() -> View {
    View { width: 600.0, height: 400.0, ..View::default() }
}

/// The diagram's groups whose key starts with `key`, as text.
fn format_groups(frame: &Frame, key: &str) -> String {
    let mut scene = draw(frame, &view());
    scene.groups.retain(|g| g.entity.key().starts_with(key));
    scene.to_string()
}

#[test]
fn a_leader_is_gold_with_a_crown_and_has_no_election_timer() {
    expect![[r#"
        570 x 380
        member-m1 [1] m1 is the leader (term 2). Commit index 5, applied index 5
          focus-mark | o 285 59 r53
          disc leader | o 285 59 r42
          crown | M276.3 35.7L274.5 26.1L280.6 30.4L285 23.4L289.4 30.4L295.5 26.1L293.8 35.7
          name | "m1" 285 58.5
          disc-role | "Leader" 285 72.5
          disc-term | "term 2" 285 85.5
    "#]]
    .assert_eq(&format_groups(&healthy_frame(), "member-m1"));
}

#[test]
fn a_follower_shows_its_timer_and_randomised_timeout() {
    expect![[r#"
        570 x 380
        member-m2 [1] m2 is a follower of m1 (term 2). Commit index 5, applied index 5
          focus-mark | o 479.3 263 r53
          timer-track | o 479.3 263 r49
          timer | M479.3 214A49 49 0 0 1 521.8 287.5A49 49 0 0 1 436.9 287.5
          disc follower | o 479.3 263 r42
          name | "m2" 479.3 262.5
          disc-role | "Follower" 479.3 276.5
          disc-term | "term 2" 479.3 289.5
    "#]]
    .assert_eq(&format_groups(&healthy_frame(), "member-m2"));
}

/// The texts of a group, each with its class.
fn labels(frame: &Frame, key: &str) -> Vec<String> {
    let scene = draw(frame, &view());
    let items = scene.groups.iter().filter(|g| g.entity.key() == key).flat_map(|g| &g.items);
    let label = |item: &draw::Item| match &item.shape {
        draw::Shape::Text { text, .. } => Some(format!("{}: {text}", item.class)),
        _ => None,
    };
    items.filter_map(label).collect()
}

#[test]
fn log_tails_distinguish_committed_uncommitted_and_conflicting_entries() {
    let mut frame = healthy_frame();
    frame.held = true;
    for (member, term) in frame.members.iter_mut().zip([3, 2]) {
        member.cells.push(entry(6, term));
        member.last_index = 6;
    }
    frame.members.iter_mut().for_each(|member| member.term = 3);
    let all = ["m1", "m2", "m3"].map(|name| labels(&frame, &format!("details-{name}")).join(", "));
    expect![[r#"
        cell-term term-1 committed: 1, cell-term term-2 committed: 2, cell-term term-3 pending: 3, note east: terms of entries 2–6, note good east: not committed yet
        cell-term term-1 committed: 1, cell-term term-2 committed: 2, cell-term term-2 pending: 2
        cell-term term-1 committed: 1, cell-term term-2 committed: 2"#]].assert_eq(&all.join("\n"));
    assert!(format_groups(&frame, "details-m3").contains("cell missing"));
}

#[test]
fn messages_are_labelled() {
    let mut frame = healthy_frame();
    frame.held = true;
    for (kind, entries, rejected, label) in [
        (MessageKind::Append, 1, false, "payload: name=Alice"),
        (MessageKind::Append, 2, false, "label: 2 entries"),
        (MessageKind::Append, 0, false, "label: commit"),
        (MessageKind::AppendReply, 0, false, "label: ack"),
        (MessageKind::Vote, 0, false, "label: vote?"),
        (MessageKind::VoteReply, 0, false, "label: yes"),
        (MessageKind::VoteReply, 0, true, "label: no"),
        (MessageKind::Snapshot, 0, false, "label: snapshot"),
    ] {
        frame.flights = vec![Flight { kind, entries, rejected, ..flight(false) }];
        assert_eq!(labels(&frame, "flight-9"), [label]);
    }
}

#[test]
fn a_candidate_shows_its_votes_and_a_crashed_member_a_cross() {
    let mut frame = healthy_frame();
    frame.members[0].status = Status::Crashed;
    frame.members[0].reason = "panicked at 'index out of bounds: the len is 3'".into();
    let candidate = &mut frame.members[1];
    candidate.role = Role::Candidate;
    candidate.term = 3;
    candidate.votes_granted = vec!["m2".into()];
    candidate.votes_refused = vec!["m3".into()];
    expect![[r#"
        570 x 380
        member-m2 [1] m2 is a candidate with 1 of 3 votes (term 3). Commit index 5, applied index 5
          focus-mark | o 479.3 263 r53
          timer-track | o 479.3 263 r49
          timer | M479.3 214A49 49 0 0 1 521.8 287.5A49 49 0 0 1 436.9 287.5
          disc candidate | o 479.3 263 r42
          name | "m2" 479.3 262.5
          disc-role | "Candidate" 479.3 276.5
          disc-term | "term 3" 479.3 289.5
    "#]]
    .assert_eq(&format_groups(&frame, "member-m2"));
    expect![[r#"
        570 x 380
        member-m1 [1] m1 has crashed: panicked at 'index out of bounds: the len is 3'. Last known term 2, commit index 5
          focus-mark | o 285 59 r53
          disc down | o 285 59 r42
          symbol | M280.2 25.6L289.8 35.3M289.8 25.6L280.2 35.3
          name | "m1" 285 58.5
          disc-role | "Crashed" 285 72.5
          disc-term | "term 2" 285 85.5
    "#]].assert_eq(&format_groups(&frame, "member-m1"));
    assert!(labels(&frame, "details-m2").contains(&"note votes east: 1 vote, needs 2".to_string()));
}

#[test]
fn one_cut_direction_is_marked_and_the_other_is_not() {
    let mut frame = healthy_frame();
    frame.links[0].cut = true;
    expect![[r#"
        570 x 380
        link-m1-m2 [1] The link from m1 to m2 is cut. Click to heal it
          hit | M309.6 93.5Q377.8 165.1 446 236.7
          lane cut | M309.6 93.5Q343.7 129.3 377.8 165.1
          cut-mark | M372.8 160.1L382.8 170.1M382.8 160.1L372.8 170.1M362.4 155.7L370.2 157.2L369.2 149.2
    "#]]
    .assert_eq(&format_groups(&frame, "link-m1-m2"));
    expect![[r#"
        570 x 380
        link-m2-m1 [1] Link from m2 to m1. Click to cut it, or Shift-click to cut only this direction
          hit | M454.7 228.5Q386.5 156.9 318.3 85.3
          lane | M450.4 232.6Q382.2 161 314 89.4
    "#]]
    .assert_eq(&format_groups(&frame, "link-m2-m1"));
}

fn flight(lost: bool) -> Flight {
    Flight {
        id: 9,
        from: "m1".into(),
        to: "m2".into(),
        kind: MessageKind::Append,
        entries: 2,
        term: 2,
        text: "MsgApp term 2 after index 4 (term 1)".into(),
        log_position: (4, 1),
        sent_us: 1_998_000,
        arrives_us: 2_003_000,
        lost,
        ..Flight::default()
    }
}

/// The drawn message's progress along its path, from 0 (sender) to 1 (receiver).
fn flight_progress(frame: &Frame) -> Option<f64> {
    let at = |time_us: u64| {
        let exact = Frame { time_us, held: true, ..frame.clone() };
        flight_label_x(&exact)
    };
    let start = at(1_998_000)?;
    let end = at(2_003_000)?;
    let now = flight_label_x(frame)?;
    Some((now - start) / (end - start))
}

/// The x coordinate of the flight's label.
fn flight_label_x(frame: &Frame) -> Option<f64> {
    let scene = draw(frame, &view());
    let group = scene.groups.into_iter().find(|g| matches!(g.entity, Entity::Flight { .. }))?;
    group.items.iter().find_map(draw::Item::text_box).map(|label| label.left)
}

#[test]
fn messages_are_exact_when_paused_and_stretched_at_speed() {
    let mut frame = healthy_frame();
    frame.flights = vec![flight(false)];
    frame.held = true;
    let held = flight_progress(&frame).expect("a message under way is drawn");
    assert!((held - 0.4).abs() < 0.01, "{held}");
    frame.held = false;
    // At real speed, 2 ms into a flight that is stretched to 450 ms.
    let fast = flight_progress(&frame).expect("a message under way is drawn");
    assert!((fast - 2.0 / 450.0).abs() < 0.01, "{fast}");
    // A hundredth of real time shows five milliseconds for half a second: no need to stretch.
    frame.rate_us = 10_000;
    let slow = flight_progress(&frame).expect("a message under way is drawn");
    assert!((slow - 0.4).abs() < 0.05, "{slow}");
}

#[test]
fn a_lost_message_ends_in_a_cross() {
    let mut frame = healthy_frame();
    frame.held = true;
    frame.flights = vec![flight(true)];
    frame.time_us = 2_004_000;
    expect![[r#"
        570 x 380
        flight-9 [0.75] m1 to m2: MsgApp term 2 after index 4 (term 1)
          trail request lost | M314 89.4Q348.1 125.2 382.2 161
          cut-mark | M376.2 155L388.2 167M388.2 155L376.2 167
    "#]]
    .assert_eq(&format_groups(&frame, "flight"));
    frame.time_us = 2_100_000;
    assert_eq!(flight_label_x(&frame), None, "it is gone");
}

#[test]
fn every_size_keeps_every_member_inside_the_picture() {
    for count in 1..=session_input::MEMBERS_MAX {
        for (width, height) in [(320.0, 300.0), (390.0, 460.0), (760.0, 430.0), (1600.0, 900.0)] {
            let view = View { width, height, starting: true, ..View::default() };
            let scene = draw(&draw::placeholder_frame(count), &view);
            let width = scene.width;
            let height = scene.height;
            for group in scene.groups {
                for item in group.items {
                    if let (true, draw::Shape::Circle { cx, cy, r }) =
                        (item.class.starts_with("disc"), item.shape)
                    {
                        let inside = cx >= r && cx + r <= width && cy >= r && cy + r <= height;
                        assert!(inside, "{count} members in {width} x {height}: {cx} {cy} {r}");
                    }
                }
            }
        }
    }
}

#[test]
fn the_text_alternative_matches_the_diagram() {
    let mut frame = healthy_frame();
    frame.members[2].status = Status::Crashed;
    frame.members[2].reason = "trap".into();
    frame.members[1].commit = 3;
    for link in frame.links.iter_mut().filter(|l| l.from == "m1" && l.to == "m2") {
        link.cut = true;
    }
    expect![[r#"
        Quorum lost. Writes fail: fewer than 2 voters can reach each other. Quorum: 1 of 3 connected, 2 needed.
        m1 is the leader (term 2). Commit index 5, applied index 5.
        m2 is a follower of m1 (term 2). Commit index 3 (2 behind), applied index 5.
        m3 has crashed: trap. Last known term 2, commit index 5.
        The link from m1 to m2 is cut. The other direction works."#]]
    .assert_eq(&wording::describe(&frame, &Language::default()).join("\n"));
}

#[test]
fn commits_are_announced_only_while_paused() {
    let before = healthy_frame();
    let mut after = healthy_frame();
    after.members[0].commit = 6;
    assert_eq!(wording::announcements(&before, &after, &Language::default()), Vec::<String>::new());
    after.held = true;
    assert_eq!(wording::announcements(&before, &after, &Language::default()).len(), 1);
}

#[test]
fn still_mode_draws_a_quiet_cluster_the_same_in_every_frame() {
    let at = |time_us: u64, still| {
        let beat = |id: u64| {
            let sent_us = time_us / 100_000 * 100_000 - id * 100_000;
            let kind = MessageKind::Heartbeat;
            Flight { id: sent_us, kind, sent_us, arrives_us: sent_us + 5_000, ..flight(false) }
        };
        let mut frame = Frame { time_us, flights: vec![beat(2), beat(1)], ..healthy_frame() };
        frame.members[1].election_elapsed_ticks = (time_us / 50_000 % 2) as u32;
        draw(&frame, &View { still, ..view() })
    };
    assert_eq!(at(2_000_000, true), at(2_550_000, true));
    assert_ne!(at(2_000_000, false), at(2_550_000, false));
    let dots = |scene: draw::Drawing| {
        let beats = scene.groups.into_iter().find(|group| group.entity == Entity::Heartbeats);
        beats.map(|group| group.items[0].shape.to_string().matches('M').count())
    };
    assert_eq!([true, false].map(|still| dots(at(2_000_000, still))), [Some(1), Some(2)]);
}

#[test]
fn members_that_refuse_each_others_certificates_have_an_open_lock_between_them() {
    let mut frame = healthy_frame();
    for (lock, class, count) in [
        (LinkTls::None, "lock", 0),
        (LinkTls::Closed, "lock bow", 3),
        (LinkTls::Broken, "lock broken bow", 3),
    ] {
        frame.links.iter_mut().for_each(|link| link.lock = lock);
        assert_eq!(draw(&frame, &view()).to_string().matches(class).count(), count, "{lock:?}");
    }
}

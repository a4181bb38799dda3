//! Snapshot tests of the diagram and its text alternative in typical situations.

use draw::{Language, Sign, View, draw, words};
use expect_test::expect;
use frame::{Flight, Frame, LinkView, Lock, MemberView, MessageKind, Role, Status};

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
        election_timeout_ticks: if role == Role::Leader { 0 } else { 15 },
        election_elapsed_ticks: 5,
        ..MemberView::default()
    }
}

/// Three members, m1 leads, all agree on entry 5.
fn calm() -> Frame {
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
fn part(frame: &Frame, key: &str) -> String {
    let mut scene = draw(frame, &view());
    scene.groups.retain(|g| g.sign.key().starts_with(key));
    scene.to_string()
}

#[test]
fn a_leader_has_a_crown_and_a_double_outline_and_no_election_timer() {
    expect![[r#"
        570 x 380
        member-m1 [1] m1 leads in term 2; commit 5, applied 5
          focus-mark | o 285 75.7 r57.7
          disc leader term-now | o 285 75.7 r43.7
          stripes | stripes 2 285 75.7 r42.7
          second-outline | o 285 75.7 r48.7
          crown | M272 23L270 9L278 16L285 6L292 16L300 9L298 23Z
          name | "m1" 285 74.7
          in-term | "term 2" 285 90.7
          reach | M285 39.3L487.7 39.3L487.7 85.7L285 85.7Z
          role east | "leader" 348.7 49.7
          indexes east | "commit 5 · applied 5" 348.7 65.7
    "#]]
    .assert_eq(&part(&calm(), "member-m1"));
}

#[test]
fn a_follower_shows_its_timer_and_randomised_timeout() {
    expect![[r#"
        570 x 380
        member-m2 [1] m2 follows m1 in term 2; commit 5, applied 5
          focus-mark | o 470.6 286.3 r57.7
          disc follower term-now | o 470.6 286.3 r43.7
          stripes | stripes 2 470.6 286.3 r42.7
          timer-track | o 470.6 286.3 r50.7
          timer | M470.6 235.6A50.7 50.7 0 0 1 521.3 286.3A50.7 50.7 0 0 1 470.6 337
          timer-limit | M423.9 286.3L414.9 286.3
          name | "m2" 470.6 285.3
          in-term | "term 2" 470.6 301.3
          role | "follower" 470.6 354
          indexes | "commit 5 · applied 5" 470.6 370
    "#]]
    .assert_eq(&part(&calm(), "member-m2"));
}

#[test]
fn the_arc_closes_when_a_majority_has_agreed() {
    let mut frame = calm();
    expect![[r#"
        570 x 380
        quorum-0 [1] m1 leads term 2. entry 5 on 3 of 3, 2 needed. One more may fail
          quorum-track | M285 75.7A214.3 140.4 0 0 1 285 356.5A214.3 140.4 0 0 1 285 75.7
          quorum-arc closed | M285 75.7A214.3 140.4 0 0 1 285 356.5A214.3 140.4 0 0 1 285 75.7
    "#]]
    .assert_eq(&part(&frame, "quorum"));
    frame.members[0].last_index = 6;
    expect![[r#"
        570 x 380
        quorum-0 [1] m1 leads term 2. entry 6 on 1 of 3, 2 needed. One more may fail
          quorum-track | M285 75.7A214.3 140.4 0 0 1 285 356.5A214.3 140.4 0 0 1 285 75.7
          quorum-arc | M285 75.7A214.3 140.4 0 0 1 499.3 216.1A214.3 140.4 0 0 1 285 356.5
    "#]]
    .assert_eq(&part(&frame, "quorum"));
}

#[test]
fn a_candidate_has_one_petal_for_each_voter() {
    let mut frame = calm();
    frame.members[0].status = Status::Crashed;
    frame.members[0].reason = "panicked at 'index out of bounds: the len is 3'".into();
    let candidate = &mut frame.members[1];
    candidate.role = Role::Candidate;
    candidate.term = 3;
    candidate.votes_granted = vec!["m2".into()];
    candidate.votes_refused = vec!["m3".into()];
    expect![[r#"
        570 x 380
        member-m2 [1] m2 is candidate in term 3; commit 5, applied 5
          focus-mark | o 470.6 286.3 r57.7
          disc candidate term-now | o 470.6 286.3 r43.7
          stripes | stripes 3 470.6 286.3 r42.7
          timer-track | o 470.6 286.3 r50.7
          timer | M470.6 235.6A50.7 50.7 0 0 1 521.3 286.3A50.7 50.7 0 0 1 470.6 337
          timer-limit | M423.9 286.3L414.9 286.3
          petal | o 430.5 240.8 r8
          petal granted | o 523.2 316.7 r8
          petal-sign | "✓" 523.2 321.2
          petal refused | o 409.9 286.3 r8
          petal-sign | "✗" 409.9 290.8
          name | "m2" 470.6 285.3
          in-term | "term 3" 470.6 301.3
          role | "candidate" 470.6 354
          indexes | "commit 5 · applied 5" 470.6 370
    "#]]
    .assert_eq(&part(&frame, "member-m2"));
    expect![[r#"
        570 x 380
        member-m1 [1] m1 is crashed: panicked at 'index out of bounds: the len is 3'; last known term 2, commit 5
          focus-mark | o 285 75.7 r57.7
          disc hollow | o 285 75.7 r43.7
          last-term term-old-1 | o 285 75.7 r38.7
          crack | M295.9 27.6L282.8 44.2L294.6 50.4L285 60.8
          crack | M280.6 123.8L290.2 110.7L278.9 104.5L286.7 95.8
          name | "m1" 285 74.7
          in-term | "term 2" 285 90.7
          reach | M285 39.3L557.7 39.3L557.7 85.7L285 85.7Z
          role bad east | "crashed: panicked at 'ind…" 348.7 49.7
          indexes east | "commit 5 · applied 5" 348.7 65.7
    "#]].assert_eq(&part(&frame, "member-m1"));
}

#[test]
fn one_cut_direction_is_barred_and_the_other_is_not() {
    let mut frame = calm();
    frame.links[0].cut = true;
    expect![[r#"
        570 x 380
        link-m1-m2 [1] Link m1 to m2: cut. Enter heals it
          hit | M320.1 123L428 245.6
          lane cut | M320.1 123L428 245.6
          focus-mark | o 377.8 181 r14
          bar | M377.8 181L368 189.6
          bar-head | M371.4 181.3L363.1 177.9L369.1 172.7Z
    "#]]
    .assert_eq(&part(&frame, "link-m1-m2"));
    expect![[r#"
        570 x 380
        link-m2-m1 [1] Link m2 to m1. Enter cuts both directions, Shift+Enter only this one
          hit | M435.5 239L327.6 116.4
          lane | M435.5 239L327.6 116.4
          focus-mark | o 377.8 181 r14
    "#]]
    .assert_eq(&part(&frame, "link-m2-m1"));
}

fn flight(lost: bool) -> Flight {
    Flight {
        id: 9,
        from: "m1".into(),
        to: "m2".into(),
        kind: MessageKind::Append,
        entries: 2,
        term: 2,
        text: "MsgAppend index 5".into(),
        sent_us: 1_998_000,
        arrives_us: 2_003_000,
        lost,
        ..Flight::default()
    }
}

/// The drawn message's progress along its path, from 0 (sender) to 1 (receiver).
fn progress(frame: &Frame) -> Option<f64> {
    let at = |time_us: u64| {
        let exact = Frame { time_us, held: true, ..frame.clone() };
        shape_place(&exact)
    };
    let (start, end) = (at(1_998_000)?, at(2_003_000)?);
    let now = shape_place(frame)?;
    Some((now - start) / (end - start))
}

/// The x coordinate at which the flight's first shape begins.
fn shape_place(frame: &Frame) -> Option<f64> {
    let scene = draw(frame, &view());
    let group = scene.groups.into_iter().find(|g| matches!(g.sign, Sign::Flight { .. }))?;
    match &group.items[0].shape {
        draw::Shape::Path(d) => d.trim_start_matches('M').split(' ').next()?.parse().ok(),
        shape => panic!("an append is drawn as a path, not {shape}"),
    }
}

#[test]
fn messages_are_exact_when_paused_and_stretched_at_speed() {
    let mut frame = calm();
    frame.flights = vec![flight(false)];
    frame.held = true;
    let held = progress(&frame).expect("a message under way is drawn");
    assert!((held - 0.4).abs() < 0.01, "{held}");
    frame.held = false;
    // At real speed, 2 ms into a flight that is stretched to 450 ms.
    let fast = progress(&frame).expect("a message under way is drawn");
    assert!((fast - 2.0 / 450.0).abs() < 0.01, "{fast}");
    // A hundredth of real time shows five milliseconds for half a second: no need to stretch.
    frame.rate_us = 10_000;
    let slow = progress(&frame).expect("a message under way is drawn");
    assert!((slow - 0.4).abs() < 0.05, "{slow}");
}

#[test]
fn a_lost_message_breaks_on_its_way() {
    let mut frame = calm();
    frame.held = true;
    frame.flights = vec![flight(true)];
    frame.time_us = 2_004_000;
    expect![[r#"
        570 x 380
        flight-9 [0.75] m1 to m2: MsgAppend index 5
          fragment | M380.6 195.6L376.9 198.9
          fragment | M374.6 192.4L371.4 190
          fragment | M376.6 186L379 181.6
          fragment | M383.7 187.3L387.3 188.9
    "#]]
    .assert_eq(&part(&frame, "flight"));
    frame.time_us = 2_100_000;
    assert_eq!(shape_place(&frame), None, "it is gone");
}

#[test]
fn every_size_keeps_every_member_inside_the_picture() {
    for count in 1..=frame::MEMBERS_MAX {
        for (width, height) in [(320.0, 300.0), (390.0, 460.0), (760.0, 430.0), (1600.0, 900.0)] {
            let view = View { width, height, starting: true, ..View::default() };
            let scene = draw(&draw::placeholder(count), &view);
            let (width, height) = (scene.width, scene.height);
            for group in scene.groups {
                for item in group.items {
                    if let (true, draw::Shape::Circle { cx, cy, r }) =
                        (item.class.starts_with("disc"), item.shape)
                    {
                        let inside =
                            cx >= r && cx + r <= width && cy >= r && cy + r + 30.0 <= height;
                        assert!(inside, "{count} members in {width} x {height}: {cx} {cy} {r}");
                    }
                }
            }
        }
    }
}

#[test]
fn the_text_alternative_matches_the_diagram() {
    let mut frame = calm();
    frame.members[2].status = Status::Crashed;
    frame.members[2].reason = "trap".into();
    frame.members[1].commit = 3;
    for link in frame.links.iter_mut().filter(|l| l.from == "m1" && l.to == "m2") {
        link.cut = true;
    }
    expect![[r#"
        m1 has lost its majority; an election needs 2 of 3. No member may fail.
        m1 leads in term 2; commit 5, applied 5.
        m2 follows m1 in term 2; commit 3, applied 5, 2 behind.
        m3 is crashed: trap; last known term 2, commit 5.
        The link from m1 to m2 is cut, the other direction works."#]]
    .assert_eq(&words::twin(&frame, &Language::default()).join("\n"));
}

#[test]
fn commits_are_announced_only_while_paused() {
    let before = calm();
    let mut after = calm();
    after.members[0].commit = 6;
    assert_eq!(words::news(&before, &after, &Language::default()), Vec::<String>::new());
    after.held = true;
    assert_eq!(words::news(&before, &after, &Language::default()).len(), 1);
}

#[test]
fn still_mode_draws_only_heartbeats_at_the_midpoint() {
    let mut frame = calm();
    let beat = |id, sent_us| Flight { id, kind: MessageKind::Heartbeat, sent_us, ..flight(false) };
    frame.flights = vec![beat(1, 1_700_000), beat(2, 1_800_000), flight(false)];
    let seen = |frame: &Frame, still| {
        let scene = draw(frame, &View { still, ..view() });
        let keys = scene.groups.iter().map(|group| group.sign.key());
        keys.filter(|key| key.starts_with("flight")).collect::<Vec<_>>()
    };
    assert_eq!(seen(&frame, false), ["flight-1", "flight-2", "flight-9"]);
    assert_eq!(seen(&frame, true), ["flight-2", "flight-9"]);
    let places = [1_900_000, 2_000_000].map(|time_us| {
        let frame = Frame { time_us, ..frame.clone() };
        let scene = draw(&frame, &View { still: true, ..view() });
        scene.groups.into_iter().find(|group| group.sign.key() == "flight-2")
    });
    assert!(places[0].is_some() && places[0] == places[1], "{places:?}");
    // In slow motion, heartbeats have their real positions.
    frame.rate_us = 10_000;
    frame.flights = vec![beat(1, 1_998_000), beat(2, 1_999_000)];
    assert_eq!(seen(&frame, true), ["flight-1", "flight-2"]);
}

#[test]
fn members_that_refuse_each_others_certificates_have_an_open_lock_between_them() {
    let mut frame = calm();
    for (lock, class, count) in [
        (Lock::None, "lock", 0),
        (Lock::Closed, "lock bow", 3),
        (Lock::Broken, "lock broken bow", 3),
    ] {
        frame.links.iter_mut().for_each(|link| link.lock = lock);
        assert_eq!(draw(&frame, &view()).to_string().matches(class).count(), count, "{lock:?}");
    }
}

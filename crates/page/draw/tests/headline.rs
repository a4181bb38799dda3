//! The headline in typical situations: elections, quorum loss and partitions.

use draw::{gauge, headline};
use expect_test::{Expect, expect};
use primitives::{Language, Role, Status};
use world_view::{Frame, LinkView, MemberView};

/// Members by name, role and term, with those links cut both ways.
fn frame(members: &[(&str, Role, u64)], cuts: &[(&str, &str)]) -> Frame {
    let member = |(name, role, term): &(&str, Role, u64)| MemberView {
        name: (*name).into(),
        role: *role,
        term: *term,
        status: Status::Running,
        last_index: 9,
        matches: members.iter().map(|(name, ..)| ((*name).into(), 9)).collect(),
        votes_granted: vec![(*name).into()],
        ..MemberView::default()
    };
    let both = cuts.iter().flat_map(|(a, b)| [(a, b), (b, a)]);
    let link = |(a, b): (&&str, &&str)| LinkView {
        from: (*a).into(),
        to: (*b).into(),
        cut: true,
        ..Default::default()
    };
    Frame {
        members: members.iter().map(member).collect(),
        links: both.map(link).collect(),
        ..Frame::default()
    }
}

fn assert_headline(frame: &Frame, expected: Expect) {
    let actual = headline(frame, &Language::ENGLISH);
    let tone = if actual.is_bad { " !" } else { "" };
    let gauge = gauge(frame, &Language::ENGLISH);
    let gauge = gauge.map(|g| format!("\n{} ({}: {})", g.text, g.level, g.segments.join(" ")));
    let gauge = gauge.unwrap_or_default();
    expected.assert_eq(&format!("{}{tone}\n{}{gauge}", actual.text, actual.detail));
}

const LEADER: Role = Role::Leader;
const FOLLOWER: Role = Role::Follower;
const CANDIDATE: Role = Role::Candidate;

/// All pairs between these two groups.
fn pairs_between<'n>(left: &[&'n str], right: &[&'n str]) -> Vec<(&'n str, &'n str)> {
    left.iter().flat_map(|a| right.iter().map(move |b| (*a, *b))).collect()
}

#[test]
fn a_healthy_cluster_shows_its_leader_and_fault_tolerance() {
    let calm = frame(&[("m1", LEADER, 2), ("m2", FOLLOWER, 2), ("m3", FOLLOWER, 2)], &[]);
    assert_headline(
        &calm,
        expect![[r#"
            m1 is the leader (term 2)
            The cluster can survive 1 failure.
            Quorum: 3 of 3 up, 2 needed (good: up up up)"#]],
    );
}

#[test]
fn the_leader_with_a_quorum_keeps_the_headline_in_a_partition() {
    let cuts = pairs_between(&["m1", "m2"], &["m3", "m4", "m5"]);
    for (role, term) in [(CANDIDATE, 11), (Role::PreCandidate, 11), (FOLLOWER, 2), (LEADER, 2)] {
        let minority = [("m1", FOLLOWER, 2), ("m2", role, term)];
        let majority = [("m3", LEADER, 3), ("m4", FOLLOWER, 3), ("m5", FOLLOWER, 3)];
        let actual =
            headline(&frame(&[&minority[..], &majority].concat(), &cuts), &Language::ENGLISH);
        let expected = (
            "m3 is the leader (term 3)",
            "m1, m2 are cut off from the leader. One more failure loses quorum.",
        );
        assert_eq!((actual.text.as_str(), actual.detail.as_str()), expected, "{role:?} {term}");
    }
}

#[test]
fn a_leader_that_lost_its_majority_does_not_lead() {
    let cuts = pairs_between(&["m1"], &["m2", "m3"]);
    let mut frame = frame(&[("m1", LEADER, 2), ("m2", FOLLOWER, 2), ("m3", FOLLOWER, 2)], &cuts);
    assert_headline(
        &frame,
        expect![[r#"
            m1 is cut off from the quorum
            It cannot commit. The others can elect a new leader.
            Quorum: 2 of 3 connected, 2 needed (warn: up up down)"#]],
    );
    // Until the others elect one.
    frame.members[2].role = CANDIDATE;
    frame.members[2].term = 3;
    assert_headline(
        &frame,
        expect![[r#"
            m3 is a candidate (term 3)
            It has 1 of the 2 votes that it needs.
            Quorum: 2 of 3 connected, 2 needed (warn: up up down)"#]],
    );
}

#[test]
fn a_split_vote_is_reported_once_no_candidate_can_win() {
    let mut frame = frame(&[("m1", FOLLOWER, 2), ("m2", CANDIDATE, 3), ("m3", CANDIDATE, 3)], &[]);
    assert_headline(
        &frame,
        expect![[r#"
            m3 is a candidate (term 3)
            It has 1 of the 2 votes that it needs.
            Quorum: 3 of 3 up, 2 needed (good: up up up)"#]],
    );
    frame.members[0].status = Status::Stopped;
    assert_headline(
        &frame,
        expect![[r#"
            Split vote in term 3
            No candidate can get 2 votes. The next timeout starts a new election.
            Quorum: 2 of 3 up, 2 needed (warn: up up down)"#]],
    );
}

#[test]
fn a_cluster_that_never_had_a_leader_has_lost_none() {
    let mut first = frame(&[("m1", FOLLOWER, 1), ("m2", FOLLOWER, 1), ("m3", FOLLOWER, 1)], &[]);
    for member in &mut first.members[1..] {
        member.status = Status::Stopped;
    }
    let cell = |term| world_view::LogCell { index: 3, term, label: "add m3".into() };
    first.members[0].cells = vec![cell(1)];
    assert_headline(
        &first,
        expect![[r#"
            Waiting for a quorum
            The first election needs 2 of the 3 members.
            Quorum: 1 of 3 up, 2 needed (warn: up down down)"#]],
    );
    first.members[0].cells.push(cell(2));
    assert!(headline(&first, &Language::ENGLISH).is_bad);
}

#[test]
fn quorum_loss_by_failures_and_by_partition_are_distinguished() {
    let mut lost = frame(&[("m1", LEADER, 2), ("m2", FOLLOWER, 2), ("m3", FOLLOWER, 2)], &[]);
    for member in &mut lost.members[1..] {
        member.status = Status::Crashed;
    }
    assert_headline(
        &lost,
        expect![[r#"
            Quorum lost !
            Writes fail until 2 of the 3 voters are running.
            Quorum: 1 of 3 up, 2 needed (bad: up down down)"#]],
    );
    let cuts = [("m1", "m2"), ("m2", "m3"), ("m1", "m3")];
    let isolated = frame(&[("m1", LEADER, 2), ("m2", FOLLOWER, 2), ("m3", FOLLOWER, 2)], &cuts);
    assert_headline(
        &isolated,
        expect![[r#"
            Quorum lost !
            Writes fail: no side of the partition has 2 voters.
            Quorum: 1 of 3 connected, 2 needed (bad: up down down)"#]],
    );
}

#[test]
fn down_members_and_lagging_learners_appear_in_the_detail() {
    let mut frame = frame(&[("m1", LEADER, 2), ("m2", FOLLOWER, 2), ("m3", FOLLOWER, 2)], &[]);
    frame.members[2].status = Status::Stopped;
    assert_headline(
        &frame,
        expect![[r#"
            m1 is the leader (term 2)
            m3 is down. One more failure loses quorum.
            Quorum: 2 of 3 up, 2 needed (warn: up up down)"#]],
    );
    frame.members[2].status = Status::Running;
    frame.members[2].role = Role::Learner;
    frame.members[0].last_index = 400;
    frame.members[0].matches = vec![("m2".into(), 400), ("m3".into(), 120)];
    assert_headline(
        &frame,
        expect![[r#"
            m1 is the leader (term 2)
            Learner m3 is catching up: 120 of 400 entries.
            Quorum: 2 of 2 up, 2 needed (warn: up up)"#]],
    );
    // An uncommitted entry takes precedence.
    frame.members[0].matches = vec![("m2".into(), 399), ("m3".into(), 120)];
    assert_headline(
        &frame,
        expect![[r#"
            m1 is the leader (term 2)
            Entry 400 is not committed yet: 1 of the 2 copies needed.
            Quorum: 2 of 2 up, 2 needed (warn: up up)"#]],
    );
}

#[test]
fn two_clusters_are_reported_separately() {
    let mut frame = frame(&[("m1", LEADER, 2), ("r1", LEADER, 4)], &[]);
    (frame.members[0].cluster_id, frame.members[1].cluster_id) = (7, 8);
    assert_headline(
        &frame,
        expect![[r#"
            2 separate clusters
            m1 is the leader (term 2) · r1 is the leader (term 4)"#]],
    );
    frame.members[1].status = Status::Stopped;
    assert_eq!(headline(&frame, &Language::ENGLISH).text, "m1 is the leader (term 2)");
}

#[test]
fn lost_writes_are_reported_for_a_limited_time() {
    let loss = |number: u64| world_view::Loss {
        time_us: 1_000_000,
        leader: "m1".into(),
        writes: (1..=number).map(|n| format!("key{n} (revision {n})")).collect(),
    };
    let mut after = frame(&[("m1", LEADER, 2), ("m2", FOLLOWER, 2)], &[]);
    (after.time_us, after.losses) = (2_000_000, vec![loss(6)]);
    assert_headline(
        &after,
        expect![[r#"
            m1 is the leader (term 2) !
            Acknowledged writes were lost: key1 (revision 1), key2 (revision 2), key3 (revision 3), key4 (revision 4), key5 (revision 5), +1
            Quorum: 2 of 2 up, 2 needed (warn: up up)"#]],
    );
    after.time_us += 30_000_000;
    assert!(!headline(&after, &Language::ENGLISH).is_bad);
}

#[test]
fn the_term_can_be_left_out() {
    let calm = frame(&[("m1", LEADER, 2)], &[]);
    assert_eq!(headline(&calm, &Language::ENGLISH).without_term().text, "m1 is the leader");
}

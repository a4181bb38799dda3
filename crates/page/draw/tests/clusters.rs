//! Quorum membership with several clusters, learners, and added and removed members.

use draw::{ConfigRole, Entity, MembershipChange, View, clusters, draw, wording};
use primitives::{Language, Role, Status};
use world_view::{Frame, LinkView, MemberView, PeerView};

fn member(name: &str, id: u64, cluster_id: u64, role: Role) -> MemberView {
    MemberView {
        name: name.into(),
        id,
        cluster_id,
        role,
        status: Status::Running,
        term: 2,
        commit: 5,
        applied: 5,
        last_index: 5,
        ..MemberView::default()
    }
}

/// Gives each member the cluster's peer list.
fn set_peers(members: &mut [MemberView], learners: &[u64], added: &[u64]) {
    let ids: Vec<u64> = members.iter().map(|m| m.id).chain(added.iter().copied()).collect();
    let peer = |id: &u64| PeerView { id: *id, name: String::new(), learner: learners.contains(id) };
    let peers: Vec<PeerView> = ids.iter().map(peer).collect();
    for m in members {
        m.peers = peers.clone();
    }
}

/// m1 leads m2 and m3; all have its five entries.
fn three_members() -> Vec<MemberView> {
    let mut m1 = member("m1", 1, 7, Role::Leader);
    m1.matches = vec![("m2".into(), 5), ("m3".into(), 5)];
    let mut members =
        vec![m1, member("m2", 2, 7, Role::Follower), member("m3", 3, 7, Role::Follower)];
    set_peers(&mut members, &[], &[]);
    members
}

/// A restored member that leads itself.
fn restored_member() -> MemberView {
    let mut r1 = [MemberView { last_index: 9, term: 4, ..member("r1", 9, 8, Role::Leader) }];
    set_peers(&mut r1, &[], &[]);
    let [r1] = r1;
    r1
}

fn frame_with(members: Vec<MemberView>) -> Frame {
    let pairs = members.iter().flat_map(|a| members.iter().map(move |b| (a, b)));
    let link = |(a, b): (&MemberView, &MemberView)| LinkView {
        from: a.name.clone(),
        to: b.name.clone(),
        cut: false,
        ..Default::default()
    };
    let links = pairs.filter(|(a, b)| a.name != b.name).map(link).collect();
    Frame { members, links, ..Frame::default() }
}

/// Each cluster's summary in the text alternative.
fn summaries(frame: &Frame) -> Vec<String> {
    let lines = wording::describe(frame, &Language::ENGLISH);
    lines.into_iter().filter(|line| line.contains("Quorum: ")).collect()
}

const HEALTHY: &str =
    "m1 is the leader (term 2). The cluster can survive 1 failure. Quorum: 3 of 3 up, 2 needed.";

fn count_entities(frame: &Frame, is: fn(&Entity) -> bool) -> usize {
    let scene = draw(frame, &View { width: 766.0, height: 430.0, ..View::default() });
    scene.groups.iter().filter(|g| is(&g.entity)).count()
}

fn config_role(frame: &Frame, name: &str) -> ConfigRole {
    let found = frame.members.iter().find(|m| m.name == name).expect("a member");
    draw::cluster_of(frame, found).expect("a cluster").config_role(found)
}

#[test]
fn one_cluster_of_three_has_one_quorum_and_no_name() {
    let frame = frame_with(three_members());
    assert_eq!(summaries(&frame), [HEALTHY]);
    assert_eq!(count_entities(&frame, |s| matches!(s, Entity::Region { .. })), 0);
    assert_eq!(count_entities(&frame, |s| matches!(s, Entity::Link { .. })), 6);
}

#[test]
fn a_restored_cluster_has_a_separate_quorum() {
    let mut members = three_members();
    members.push(restored_member());
    let mut frame = frame_with(members);
    assert_eq!(
        summaries(&frame),
        [
            &format!("Cluster 7: {HEALTHY}"),
            "Cluster 8: r1 is the leader (term 4). With one voter, the cluster cannot survive a \
             failure. Quorum: 1 of 1 up, 1 needed.",
        ]
    );
    assert_eq!(count_entities(&frame, |s| matches!(s, Entity::Region { .. })), 2);
    // The two clusters have no links drawn, except cut ones, which can be healed.
    assert_eq!(count_entities(&frame, |s| matches!(s, Entity::Link { .. })), 6);
    frame.links.iter_mut().filter(|l| l.from == "r1").for_each(|l| l.cut = true);
    assert_eq!(count_entities(&frame, |s| matches!(s, Entity::Link { .. })), 9);
    let lines = wording::describe(&frame, &Language::default());
    // Its higher commit index does not make the other cluster's members count as behind.
    assert!(!lines[1].contains("behind"), "{}", lines[1]);
}

#[test]
fn a_cluster_keeps_its_leader_when_another_loses_quorum() {
    let mut members = three_members();
    members[1].status = Status::Crashed;
    members[2].status = Status::Stopped;
    members[0].role = Role::Follower;
    members.push(restored_member());
    let frame = frame_with(members);
    let lines = summaries(&frame);
    assert!(lines[0].starts_with("Cluster 7: Quorum lost") && lines[0].contains("1 of 3 up"));
    assert!(lines[1].starts_with("Cluster 8: r1 is the leader (term 4)"), "{}", lines[1]);
}

#[test]
fn in_a_partition_the_higher_term_decides_the_leader() {
    let mut members = three_members();
    members[1].role = Role::Leader;
    (members[1].term, members[1].last_index) = (3, 6);
    members[1].matches = vec![("m1".into(), 0), ("m3".into(), 6)];
    let frame = frame_with(members);
    assert_eq!(summaries(&frame), [HEALTHY.replace("m1", "m2").replace("term 2", "term 3")]);
    let description = wording::describe_member(&frame.members[0], &frame, &Language::default());
    assert!(description.starts_with("m1 is a stale leader"), "{description}");
}

#[test]
fn a_learner_has_no_vote_even_when_it_is_down() {
    let mut members = three_members();
    members.push(member("m4", 4, 7, Role::Learner));
    members[0].matches.push(("m4".into(), 2));
    set_peers(&mut members, &[4], &[]);
    let mut frame = frame_with(members);
    let whole = "m1 is the leader (term 2). Learner m4 is catching up: 2 of 5 entries. \
                 Quorum: 3 of 3 up, 2 needed.";
    assert_eq!(summaries(&frame), [whole]);
    assert!(
        wording::describe_member(&frame.members[3], &frame, &Language::default())
            .contains("does not vote, and is catching up")
    );
    // A stopped process no longer reports its role.
    frame.members[3].role = Role::Follower;
    frame.members[3].status = Status::Stopped;
    assert_eq!(summaries(&frame), [whole]);
    assert_eq!(config_role(&frame, "m4"), ConfigRole::Learner);
}

#[test]
fn an_added_member_counts_for_quorum_before_it_starts() {
    let mut members = three_members();
    set_peers(&mut members, &[], &[4]);
    members[0].matches.push((String::new(), 0));
    let mut frame = frame_with(members);
    assert_eq!(
        summaries(&frame),
        ["m1 is the leader (term 2). Voter 4 has not started. One more failure loses quorum. \
          Quorum: 3 of 4 up, 3 needed."]
    );
    assert_eq!(count_entities(&frame, |s| matches!(s, Entity::Unstarted { .. })), 1);
    // It starts but has not reported its cluster ID yet. The others list it as a peer.
    frame.members.push(member("m4", 4, 0, Role::Follower));
    assert_eq!(clusters(&frame).len(), 1);
    assert_eq!(count_entities(&frame, |s| matches!(s, Entity::Unstarted { .. })), 0);
}

#[test]
fn a_removed_member_does_not_count_for_quorum() {
    let mut members = three_members();
    set_peers(&mut members[..2], &[], &[]);
    members[2].status = Status::Stopped;
    let frame = frame_with(members);
    assert_eq!(
        summaries(&frame),
        ["m1 is the leader (term 2). One more failure loses quorum. Quorum: 2 of 2 up, 2 needed."]
    );
    assert_eq!(config_role(&frame, "m3"), ConfigRole::Removed);
    assert_eq!(count_entities(&frame, |s| matches!(s, Entity::Link { .. })), 2);
}

#[test]
fn membership_changes_state_their_effect_on_quorum() {
    // The first `count` of four running members are in the configuration.
    let state = |count: usize, learners: &[u64], added: &[u64]| {
        let mut members = three_members();
        members.push(member("m4", 4, 7, Role::Follower));
        set_peers(&mut members[..count], learners, added);
        members[count..].iter_mut().for_each(|member| member.peers.clear());
        frame_with(members)
    };
    let three = state(3, &[], &[]);
    let learner = state(4, &[4], &[]);
    let four = state(4, &[], &[]);
    let two = state(2, &[], &[]);
    let unstarted = state(3, &[], &[0xabcdef]);
    let pairs = [
        (&three, &learner),
        (&learner, &four),
        (&four, &three),
        (&three, &two),
        (&three, &unstarted),
    ];
    let captions = pairs.map(|(before, after)| {
        let change = MembershipChange::between_frames(before, after).expect("a change");
        change.describe(after, &Language::ENGLISH)
    });
    expect_test::expect![[r#"
        Added learner m4: quorum stays 2 of 3.
        Promoted m4. 4 voters: quorum 2 → 3, still survives 1 failure.
        Removed m4. 3 voters: quorum 3 → 2, still survives 1 failure.
        Removed m3. 2 voters: quorum stays 2, survives no failure.
        Added member abcd. 4 voters: quorum 2 → 3, and it counts as down until it starts."#]]
    .assert_eq(&captions.join("\n"));
    assert_eq!(MembershipChange::between_frames(&three, &three), None);
    let gauge = draw::gauge(&state(4, &[4], &[5]), &Language::ENGLISH).expect("one cluster");
    assert_eq!((gauge.segments, gauge.needed), (vec!["up", "up", "up", "unstarted", "learner"], 3));
}

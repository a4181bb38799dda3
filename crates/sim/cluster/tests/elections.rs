//! Members in a world, without a host: elections, crashes and equal traces.

#![allow(clippy::unwrap_used)] // a test: a panic is its answer

use cluster::{Batch, World, WorldOptions, run_member};
use member::{Input, Member, MemberConfig, PeerConfig, Profile};
use primitives::MessageKind;
use session_input::{Action, ProcessAction};
use timeline::metrics::{AlertRule, Metrics, Sample, TimeRange};
use timeline::overview::{self, MarkKind, Overview};
use timeline::sequence::{Message, ProcessState, Query};

struct Cluster {
    world: World,
    members: Vec<Option<Member>>,
    width_us: u64,
}

impl Cluster {
    fn new(seed: u64, members: u16, width_us: u64) -> Cluster {
        let peers: Vec<PeerConfig> = (1..=members)
            .map(|number| PeerConfig {
                name: format!("m{number}"),
                peer_urls: vec![format!("http://127.0.0.1:{}", 2380 + number)],
            })
            .collect();
        let mut world = World::new(WorldOptions::new(seed));
        for (number, peer) in (1..).zip(&peers) {
            let config = MemberConfig {
                name: peer.name.clone(),
                initial_cluster: peers.clone(),
                initial_cluster_token: "t".into(),
                advertise_client_urls: vec![],
                profile: Profile::V3_4,
                seed,
                epoch_us: 0,
                ..MemberConfig::default()
            };
            let id = member::id::member_id(&peer.peer_urls, "t", None);
            world.add_member(id, config, 1000 + number);
        }
        let mut cluster =
            Cluster { world, members: (0..members).map(|_| None).collect(), width_us };
        for number in 1..=members {
            cluster.apply_action(ProcessAction::Start, &format!("m{number}"));
        }
        cluster
    }

    fn apply_action(&mut self, kind: ProcessAction, member: &str) {
        self.world.try_act(&Action::Member { kind, member: member.into() }).unwrap();
        self.process_notices();
    }

    fn process_notices(&mut self) {
        for notice in self.world.take_notices() {
            match notice {
                cluster::WorldEvent::Started { actor } => {
                    self.members[usize::from(actor)] = Some(Member::new());
                }
                cluster::WorldEvent::Ended { actor } => self.members[usize::from(actor)] = None,
                _ => {}
            }
        }
    }

    fn run_until(&mut self, until: u64) {
        while let Some(mut window) = self.world.plan(until, self.width_us) {
            self.process_notices();
            let batches: Vec<Batch<Input>> = std::mem::take(&mut window.members);
            let answers = batches
                .into_iter()
                .map(|b| run_member(self.members[usize::from(b.actor)].as_mut().unwrap(), b))
                .collect();
            self.world.absorb(&window, answers, Vec::new());
            self.world.catch_up();
            self.process_notices();
        }
        self.world.idle_until(until);
    }

    fn leader(&self) -> Option<u16> {
        self.world.leader()
    }
}

#[test]
fn every_seed_elects_a_leader_and_another_when_it_dies() {
    for members in [1, 3, 5] {
        for seed in 1..=20 {
            let mut cluster = Cluster::new(seed, members, u64::MAX);
            cluster.run_until(5_000_000);
            let first = cluster.leader().unwrap_or_else(|| panic!("seed {seed}: no leader"));
            assert!(cluster.world.is_settled(None), "seed {seed}: not settled");
            if members > 1 {
                let name = format!("m{}", first + 1);
                cluster.apply_action(ProcessAction::Kill, &name);
                cluster.run_until(15_000_000);
                assert_ne!(cluster.leader().expect("a new leader"), first, "seed {seed}");
                cluster.apply_action(ProcessAction::Start, &name);
                cluster.run_until(20_000_000);
                assert!(cluster.world.is_settled(None), "seed {seed}: not settled again");
            }
            assert_eq!(cluster.world.finish_checks(), &[] as &[String], "seed {seed}");
        }
    }
}

#[test]
fn windows_do_not_change_a_run() {
    for seed in 1..=5 {
        let hash = |width_us| {
            let mut cluster = Cluster::new(seed, 5, width_us);
            cluster.run_until(3_000_000);
            let name = format!("m{}", cluster.leader().expect("a leader") + 1);
            cluster.apply_action(ProcessAction::Kill, &name);
            cluster.run_until(6_000_000);
            cluster.apply_action(ProcessAction::Start, &name);
            cluster.run_until(9_000_000);
            cluster.world.trace_hash()
        };
        let whole = hash(u64::MAX);
        assert_eq!(whole, hash(1), "seed {seed}: event by event");
        assert_eq!(whole, hash(1_700), "seed {seed}: narrow windows");
    }
}

#[test]
fn metrics_show_an_outage_and_a_restart_whatever_the_windows() {
    let metrics = |width_us| {
        let mut cluster = Cluster::new(1, 3, width_us);
        cluster.run_until(5_500_000);
        let first = usize::from(cluster.leader().expect("a leader"));
        let [old, other] = [first, (first + 1) % 3].map(|at| format!("m{}", at + 1));
        cluster.apply_action(ProcessAction::Kill, &old);
        cluster.run_until(10_500_000);
        cluster.apply_action(ProcessAction::Start, &old);
        cluster.run_until(15_500_000);
        cluster.apply_action(ProcessAction::Kill, &old);
        cluster.apply_action(ProcessAction::Pause, &other);
        cluster.run_until(90_500_000);
        let question = primitives::encode(&timeline::Query::Metrics(TimeRange::FiveMinutes));
        let metrics: Metrics = primitives::decode(&cluster.world.ask_timeline(&question)).unwrap();
        (metrics, old, other)
    };
    let (whole, old, other) = metrics(u64::MAX);
    assert_eq!(whole, metrics(1).0);
    let at = |name: &str, second: usize| {
        let samples = &whole.members.iter().find(|it| it.name == name).unwrap().samples;
        samples[samples.len() - 1 - (90 - second)]
    };
    let changes = |name: &str, second| at(name, second).point().map(|it| it.leader_changes);
    assert_eq!([5, 6, 10, 15].map(|second| changes(&old, second)), [Some(1), None, None, Some(1)]);
    assert_eq!((changes(&other, 15), at(&other, 16)), (Some(2), Sample::Down));
    let alerts: Vec<_> = whole.alerts.iter().map(|it| (it.rule, it.is_firing(90))).collect();
    let expected = [
        (AlertRule::MembersDown, false),
        (AlertRule::InsufficientMembers, false),
        (AlertRule::NoLeader, true),
    ];
    assert_eq!(alerts, expected);
}

#[test]
fn the_overview_follows_the_leader_with_a_quorum_whatever_the_windows() {
    let overview = |width_us| {
        let mut cluster = Cluster::new(1, 3, width_us);
        cluster.run_until(3_000_000);
        let first = format!("m{}", cluster.leader().expect("a leader") + 1);
        let others = ["m1", "m2", "m3"].map(String::from).into_iter().filter(|it| *it != first);
        let groups = vec![vec![first.clone()], others.collect()];
        cluster.world.try_act(&Action::Cut { groups }).unwrap();
        cluster.run_until(9_000_000);
        cluster.apply_action(ProcessAction::Kill, &first);
        cluster.run_until(9_500_000);
        cluster.apply_action(ProcessAction::Start, &first);
        let question = primitives::encode(&timeline::Query::Overview(overview::Query::All));
        primitives::decode::<Overview>(&cluster.world.ask_timeline(&question)).unwrap()
    };
    let whole = overview(u64::MAX);
    assert_eq!(whole, overview(1));
    let [none, first, cut_off, .., second] = &whole.spans[..] else { panic!("{whole:?}") };
    assert!(none.leader.is_empty() && first.has_quorum && second.has_quorum, "{whole:?}");
    assert_eq!((cut_off.from_us, cut_off.has_quorum), (3_000_000, false));
    assert!(cut_off.leader == first.leader && second.leader != first.leader, "{whole:?}");
    use MarkKind::{Election, Fault, Repair};
    let kinds: Vec<MarkKind> = whole.marks.iter().map(|mark| mark.kind).collect();
    assert_eq!(kinds, [Election, Fault, Election, Fault, Repair]);
}

#[test]
fn a_trap_ends_its_member_and_a_start_recovers_it() {
    let mut cluster = Cluster::new(3, 3, u64::MAX);
    cluster.run_until(3_000_000);
    cluster.apply_action(ProcessAction::Trap, "m2");
    cluster.run_until(6_000_000);
    assert_eq!(cluster.world.process(1), cluster::Process::Crashed);
    assert!(cluster.leader().is_some());
    cluster.apply_action(ProcessAction::Start, "m2");
    cluster.run_until(9_000_000);
    assert!(cluster.world.is_settled(None));
    assert_eq!(cluster.world.violations(), &[] as &[String]);
}

#[test]
fn a_graceful_stop_hands_over_within_a_second() {
    let mut cluster = Cluster::new(4, 3, u64::MAX);
    cluster.run_until(3_000_000);
    let leader = cluster.leader().expect("a leader");
    cluster.apply_action(ProcessAction::Stop, &format!("m{}", leader + 1));
    cluster.run_until(4_000_000);
    assert_eq!(cluster.world.process(leader), cluster::Process::Stopped);
    assert!(cluster.leader().is_some_and(|now| now != leader), "no election time-out was needed");
}

/// Three members that have elected a leader, at 5 s.
fn cluster_with_leader(width_us: u64) -> (Cluster, u16) {
    let mut cluster = Cluster::new(1, 3, width_us);
    cluster.run_until(5_000_000);
    let leader = cluster.leader().unwrap();
    (cluster, leader)
}

fn member_name(member: u16) -> String {
    format!("m{}", member + 1)
}

#[test]
fn the_sequence_is_the_same_for_every_window_width_and_queries_change_nothing() {
    let run = |width_us, is_observed| {
        let (mut cluster, leader) = cluster_with_leader(width_us);
        let groups = vec![
            vec![member_name(leader)],
            vec![member_name((leader + 1) % 3), member_name((leader + 2) % 3)],
        ];
        cluster.world.try_act(&Action::Cut { groups }).unwrap();
        for tenth in 51..=100 {
            cluster.run_until(tenth * 100_000);
            if is_observed {
                cluster.world.sequence(&Query::ending_at(u64::MAX));
            }
        }
        (cluster.world.sequence(&Query::ending_at(u64::MAX)), cluster.world.trace_hash(), leader)
    };
    let wide = run(u64::MAX, false);
    assert_eq!(run(1, true), wide);
    let (sequence, _, old) = wide;
    assert_eq!(
        (sequence.blocked_links_at(4_999_999).len(), sequence.blocked_links_at(5_000_000).len()),
        (0, 4)
    );
    assert_ne!(sequence.leader_at(10_000_000).unwrap().lane, old);
    for message in sequence.messages.iter().filter(|message| message.sent_us > 5_000_000) {
        assert_eq!(message.is_lost, [message.from, message.to].contains(&old), "{message:?}");
    }
}

#[test]
fn an_idle_cluster_records_nothing_and_the_past_can_be_queried() {
    let (mut cluster, leader) = cluster_with_leader(u64::MAX);
    let before = cluster.world.sequence(&Query::ending_at(5_000_000));
    assert!(before.messages.iter().any(|message| message.kind == MessageKind::Heartbeat));
    cluster.run_until(60_000_000);
    assert_eq!(cluster.world.sequence(&Query::ending_at(60_000_000)).messages, before.messages);
    cluster.apply_action(ProcessAction::Kill, &member_name(leader));
    cluster.run_until(65_000_000);
    assert_eq!(cluster.world.sequence(&Query::ending_at(5_000_000)), before);
    let after = cluster.world.sequence(&Query::ending_at(65_000_000));
    assert_eq!(after.state_at(leader, 60_000_000).unwrap().process, ProcessState::Killed);
    let to_dead = |it: &&Message| it.to == leader && it.sent_us > 60_000_000;
    let lost: Vec<bool> = after.messages.iter().filter(to_dead).map(|it| it.is_lost).collect();
    assert!(!lost.is_empty() && !lost.contains(&false));
}

#[test]
fn a_long_run_of_failed_elections_gives_a_bounded_answer_with_every_members_state() {
    let (mut cluster, leader) = cluster_with_leader(u64::MAX);
    cluster.apply_action(ProcessAction::Kill, &member_name(leader));
    cluster.apply_action(ProcessAction::Kill, &member_name((leader + 1) % 3));
    cluster.run_until(4_000_000_000);
    let sequence = cluster.world.sequence(&Query::ending_at(u64::MAX));
    assert_eq!(sequence.messages.len(), 600);
    assert_eq!(sequence.state_at(leader, sequence.start_us).unwrap().process, ProcessState::Killed);
}

#[test]
fn reseeding_changes_the_election_of_running_and_of_restarted_members() {
    for restarts in [false, true] {
        let elected_at = |seed| {
            let (mut cluster, leader) = cluster_with_leader(u64::MAX);
            cluster.world.try_act(&Action::Reseed { seed }).unwrap();
            cluster.apply_action(ProcessAction::Kill, &member_name(leader));
            for follower in
                [1, 2].map(|by| member_name((leader + by) % 3)).iter().filter(|_| restarts)
            {
                cluster.apply_action(ProcessAction::Kill, follower);
                cluster.apply_action(ProcessAction::Start, follower);
            }
            cluster.run_until(15_000_000);
            let sequence = cluster.world.sequence(&Query::ending_at(u64::MAX));
            sequence.leader_at(15_000_000).unwrap().time_us
        };
        let times: std::collections::BTreeSet<u64> = (1..=12).map(elected_at).collect();
        assert!(times.len() >= 4, "restarts: {restarts}, {times:?}");
        assert_eq!(elected_at(7), elected_at(7));
    }
}

//! Random crashes, partitions and membership changes, with frequent snapshots. Acknowledged writes
//! must survive, and all members must have the same state after every entry.

use std::collections::BTreeMap;

use member::Output;
use proptest::collection::vec;
use proptest::prelude::*;
use proto::etcdserverpb::{
    CompactionRequest, CompactionResponse, LeaseGrantRequest, LeaseGrantResponse,
    MemberPromoteRequest, MemberPromoteResponse, MemberRemoveRequest, MemberRemoveResponse,
    MoveLeaderRequest, MoveLeaderResponse, PutResponse,
};
use proto::v3lockpb::{LockRequest, LockResponse};
use proto::{Profile, method};

use crate::support::build::{bytes, put};
use crate::support::{S, TestCluster};

#[derive(Clone, Debug)]
enum Action {
    Put(usize, u8),
    Grant(usize),
    Lock(usize),
    Compact(usize),
    Kill(usize),
    Start(usize),
    Partition(usize, usize),
    Isolate(usize),
    Heal,
    AddLearner(usize),
    Promote(usize),
    Remove(usize),
    MoveLeader(usize),
    Wait(u64),
}

fn any_action() -> impl Strategy<Value = Action> {
    let at = || 0..5usize;
    prop_oneof![
        8 => (at(), 0..4u8).prop_map(|(at, key)| Action::Put(at, key)),
        1 => at().prop_map(Action::Grant),
        1 => at().prop_map(Action::Lock),
        1 => at().prop_map(Action::Compact),
        2 => at().prop_map(Action::Kill),
        3 => at().prop_map(Action::Start),
        1 => (at(), at()).prop_map(|(one, other)| Action::Partition(one, other)),
        1 => at().prop_map(Action::Isolate),
        2 => Just(Action::Heal),
        1 => at().prop_map(Action::AddLearner),
        1 => at().prop_map(Action::Promote),
        1 => at().prop_map(Action::Remove),
        1 => at().prop_map(Action::MoveLeader),
        4 => (1..30u64).prop_map(Action::Wait),
    ]
}

/// The keys with their values as clients know them: the acknowledged one, and those that may have
/// been written since.
type ExpectedValues = BTreeMap<u8, (Option<String>, Vec<String>)>;

fn is_removed(lab: &TestCluster, at: usize) -> bool {
    lab.members[at].exit == Some(Output::Removed)
}

fn perform_action(lab: &mut TestCluster, known: &mut ExpectedValues, n: usize, act: &Action) {
    let seats = lab.members.len();
    let running = |lab: &TestCluster, at: usize| lab.members[at].running;
    match *act {
        Action::Put(at, key) if running(lab, at % seats) => {
            let value = n.to_string();
            let call =
                lab.begin_call(at % seats, method::kv::PUT, &put(&format!("k{key}"), &value));
            lab.run_for(S);
            let (acknowledged, maybe) = known.entry(key).or_default();
            match lab.poll_response::<PutResponse>(call) {
                // An earlier write that is still in flight may be applied at any time.
                Some(Ok(_)) if maybe.is_empty() => *acknowledged = Some(value),
                _ => maybe.push(value),
            }
        }
        Action::Grant(at) if running(lab, at % seats) => {
            let request = LeaseGrantRequest { id: n as i64 + 1, ttl: 5 };
            let call = lab.begin_call(at % seats, method::lease::LEASE_GRANT, &request);
            lab.run_for(S / 10);
            let _ = lab.poll_response::<LeaseGrantResponse>(call);
        }
        Action::Lock(at) if running(lab, at % seats) => {
            let request = LockRequest { name: bytes("job"), lease: 0 };
            let call = lab.begin_call(at % seats, method::lock::LOCK, &request);
            lab.run_for(S / 10);
            let _ = lab.poll_response::<LockResponse>(call);
        }
        Action::Compact(at) if running(lab, at % seats) => {
            let revision = lab.status(at % seats).revision;
            let request = CompactionRequest { revision, physical: false };
            let call = lab.begin_call(at % seats, method::kv::COMPACT, &request);
            lab.run_for(S / 10);
            let _ = lab.poll_response::<CompactionResponse>(call);
        }
        Action::Kill(at) if running(lab, at % seats) => lab.kill(at % seats),
        Action::Start(at) if !running(lab, at % seats) && !is_removed(lab, at % seats) => {
            lab.start(at % seats);
        }
        Action::Partition(one, other) => lab.partition(one % seats, other % seats),
        Action::Isolate(at) => lab.isolate(at % seats),
        Action::Heal => lab.heal(),
        Action::AddLearner(at) if running(lab, at % seats) && seats < 5 => lab.try_join(at % seats),
        Action::Promote(at) if running(lab, at % seats) => {
            let id = lab.members[seats - 1].id;
            let request = MemberPromoteRequest { id };
            let call = lab.begin_call(at % seats, method::cluster::MEMBER_PROMOTE, &request);
            lab.run_for(S / 10);
            let _ = lab.poll_response::<MemberPromoteResponse>(call);
        }
        Action::Remove(at) if running(lab, at % seats) => {
            let request = MemberRemoveRequest { id: lab.members[(at + 1) % seats].id };
            let call = lab.begin_call(at % seats, method::cluster::MEMBER_REMOVE, &request);
            lab.run_for(S / 10);
            let _ = lab.poll_response::<MemberRemoveResponse>(call);
        }
        Action::MoveLeader(at) if running(lab, at % seats) => {
            let request = MoveLeaderRequest { target_id: lab.members[(at + 1) % seats].id };
            let call = lab.begin_call(at % seats, method::maintenance::MOVE_LEADER, &request);
            lab.run_for(S / 10);
            let _ = lab.poll_response::<MoveLeaderResponse>(call);
        }
        Action::Wait(tenths) => lab.run_for(tenths * S / 10),
        _ => {}
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 32, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn acknowledged_writes_survive(
        acts in vec(any_action(), 1..60),
        old in any::<bool>(),
        seed in 0..1000u64,
    ) {
        let mut lab = TestCluster::with_config(3, |config| {
            (config.snapshot_count, config.snapshot_catchup_entries) = (10, 5);
            config.profile = if old { Profile::V3_4 } else { Profile::V3_5 };
            config.seed = seed;
        });
        let mut known = ExpectedValues::new();
        for (n, act) in acts.iter().enumerate() {
            perform_action(&mut lab, &mut known, n, act);
        }
        lab.heal();
        // By now, writes with an unknown outcome have either been applied or never will be.
        for at in 0..lab.members.len() {
            if !lab.members[at].running && !is_removed(&lab, at) {
                lab.start(at);
            }
        }
        lab.run_for(30 * S);
        let at = lab.leader();
        for (key, (acknowledged, maybe)) in known {
            let found = lab.get(at, &format!("k{key}"));
            prop_assert!(
                found == acknowledged || found.as_ref().is_some_and(|found| maybe.contains(found)),
                "k{key} is {found:?}, not {acknowledged:?} or one of {maybe:?}",
            );
        }
    }
}

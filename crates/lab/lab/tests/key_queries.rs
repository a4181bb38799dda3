//! A key query shows all of the cluster's stored state and has no effect that an actor can observe.

use lab::{InProcess, Lab, SessionOptions};
use store_report::{KeyQuery, KeyQueryRange};

const UNTIL_US: u64 = 60_000_000;

fn session() -> InProcess {
    let mut session =
        InProcess::new(Lab::try_new(SessionOptions::default()).expect("good options"));
    session.run_to_first_leader(UNTIL_US).expect("a first leader");
    for line in [
        "etcdctl lease grant 100",
        "for k in a/1 a/2 b; do etcdctl put $k x$k; done",
        "etcdctl put --lease $(etcdctl lease list | tail -1) leased 1",
        "etcdctl user add ann:secret; etcdctl role add r; etcdctl user grant-role ann r",
        "etcdctl role grant-permission r readwrite --prefix a/",
    ] {
        let until = session.lab().now() + UNTIL_US;
        let (code, output) = session.exec(line, until).expect("it ends");
        assert_eq!(code, 0, "{line}: {output}");
    }
    session
}

#[test]
fn it_shows_keys_leases_users_and_members() {
    let session = session();
    let look = KeyQuery {
        ranges: vec![KeyQueryRange::prefix(b"a/", 1), KeyQueryRange::all()],
        leases: true,
        auth: true,
        ..KeyQuery::default()
    };
    let key_reply = session.look(&look).expect("a member runs");
    assert_eq!((key_reply.ranges[0].pairs.len(), key_reply.ranges[0].count), (1, 2));
    let keys: Vec<_> = key_reply.ranges[1].pairs.iter().map(|pair| pair.key.as_slice()).collect();
    assert_eq!(keys, [b"a/1".as_slice(), b"a/2", b"b", b"leased"]);
    let pair = &key_reply.ranges[1].pairs[0];
    assert_eq!((pair.value.as_slice(), pair.create_revision, pair.version), (&b"xa/1"[..], 2, 1));
    assert_eq!(key_reply.leases.len(), 1);
    assert_eq!((key_reply.leases[0].granted_ttl_s, key_reply.leases[0].keys.len()), (100, 1));
    assert_eq!(key_reply.ranges[1].pairs[3].lease, key_reply.leases[0].id);
    assert_eq!(key_reply.auth.users, [("ann".to_string(), vec!["r".to_string()])]);
    let (role, permissions) = &key_reply.auth.roles[0];
    assert_eq!((role.as_str(), permissions[0].range_end.as_slice()), ("r", &b"a0"[..]));
    assert_eq!(key_reply.members.len(), 3);
    assert_eq!(key_reply.revision, 5);
}

#[test]
fn it_shows_a_part_of_the_keys_and_draws_a_tree() {
    let session = session();
    let part = KeyQueryRange { skip: 1, limit: 2, value_bytes_max: 3, ..KeyQueryRange::all() };
    let tree = KeyQueryRange { as_tree: true, ..KeyQueryRange::all() };
    let second = KeyQueryRange { skip: 1, limit: 1, ..tree.clone() };
    let below = KeyQueryRange { as_tree: true, ..KeyQueryRange::prefix(b"a/", 0) };
    let ranges = vec![part, tree, second, below];
    let key_reply =
        session.look(&KeyQuery { ranges, ..KeyQuery::default() }).expect("a member runs");
    let pairs = |at: usize| {
        let pairs = key_reply.ranges[at].pairs.iter();
        pairs.map(|pair| (pair.key.as_slice(), pair.below)).collect::<Vec<_>>()
    };
    assert_eq!(pairs(0), [(&b"a/2"[..], 0), (b"b", 0)]);
    assert_eq!(pairs(1), [(&b"a/"[..], 2), (b"b", 0), (b"leased", 0)]);
    assert_eq!(pairs(2), [(&b"b"[..], 0)]);
    assert_eq!(pairs(3), [(&b"a/1"[..], 0), (b"a/2", 0)]);
    let counts: Vec<_> = key_reply.ranges.iter().map(|all| (all.pair_count, all.count)).collect();
    assert_eq!(counts, [(4, 4), (3, 4), (3, 4), (2, 2)]);
    let cut = &key_reply.ranges[0].pairs[0];
    assert_eq!((cut.value.as_slice(), cut.value_bytes), (&b"xa/"[..], 4));
    assert_eq!(key_reply.ranges[1].pairs[0].mod_revision, 3, "the newest of both");
    let leased = &key_reply.ranges[1].pairs[2];
    assert_eq!((leased.lease_ttl_s, leased.create_revision), (100, 5));
}

#[test]
fn it_changes_nothing() {
    let mut observed = session();
    let mut unobserved = session();
    let tree = KeyQueryRange { as_tree: true, ..KeyQueryRange::all() };
    let ranges = vec![KeyQueryRange::all(), tree];
    let everything = KeyQuery { ranges, leases: true, auth: true, v2: true, revision: 0 };
    for session in [&mut observed, &mut unobserved] {
        session.run_until(session.lab().now() + 500_000);
    }
    assert!(observed.look(&everything).is_some());
    for session in [&mut observed, &mut unobserved] {
        session.run_until(session.lab().now() + 2_000_000);
    }
    assert_eq!(observed.lab().trace_hash(), unobserved.lab().trace_hash());
}

//! A Rust program that uses the documented API: a whole cluster through `lab`, and a single member
//! through `member`. It also names types of other crates that appear in their signatures.

use lab::{Action, InProcess, Kind, Lab, SessionOptions, SimOptions, simulate};
use member::{DiskFile, Input, Member, MemberConfig, Output, PeerConfig, Profile, TICK_US};
use prost::Message;
use proto::etcdserverpb::{PutRequest, PutResponse};

const SECOND_US: cluster::Micros = 1_000_000;

/// Runs the program, and panics if a result differs.
pub(crate) fn main() {
    assert_eq!(cluster_survives_a_kill(), cluster_survives_a_kill(), "the same seed, the same run");
    single_member_commits_a_put();
    let report = simulate(SimOptions::new(1, 5 * SECOND_US));
    assert_eq!(report.failures, Vec::<String>::new());
}

fn cluster_survives_a_kill() -> String {
    let options = SessionOptions { seed: 7, members: 3, ..SessionOptions::default() };
    let mut run = InProcess::new(Lab::new(options).expect("valid options"));
    run.run_to_first_leader(10 * SECOND_US).expect("a leader");
    let put = run.exec("etcdctl put name Alice", 20 * SECOND_US);
    assert_eq!(put, Some((0, "OK\n".to_owned())));
    let kill = Action::Member { kind: Kind::Kill, member: "m3".into() };
    run.lab_mut().act(&kill).expect("m3 runs");
    run.run_until(run.lab().now() + 5 * SECOND_US);
    let get = run.exec("etcdctl get name --print-value-only", 40 * SECOND_US);
    assert_eq!(get, Some((0, "Alice\n".to_owned())));

    let world: &cluster::World = run.lab().world();
    assert!(world.leader().is_some());
    let prompt: cluster::Prompt = run.lab().prompt("client").1;
    assert!(!prompt.is_busy);
    let frame: frame::Frame = run.lab().frame(&run.statuses(), 0);
    assert_eq!(frame.members.len(), 3);
    assert_eq!(cluster::Socket::parse("127.0.0.1:2379").map(|socket| socket.port), Some(2379));
    let _: cluster::executor::Executor = Default::default();
    run.lab().trace_hash()
}

fn single_member_commits_a_put() {
    let peer =
        PeerConfig { name: "default".into(), peer_urls: vec!["http://localhost:2380".into()] };
    let config =
        MemberConfig { initial_cluster: vec![peer], profile: Profile::V3_5, ..Default::default() };
    let mut member = Member::new();
    let mut inputs = vec![Input::Start { config: Box::new(config), disk: Vec::<DiskFile>::new() }];
    let mut reply = None;
    for tick in 0..100 {
        if tick == 50 {
            let put = PutRequest { key: "a".into(), value: "b".into(), ..Default::default() };
            inputs.push(Input::Call {
                call: 1,
                method: "/etcdserverpb.KV/Put".into(),
                metadata: proto::Metadata::default(),
                request: put.encode_to_vec().into(),
            });
        }
        for output in member.turn(tick * TICK_US, std::mem::replace(&mut inputs, vec![Input::Tick]))
        {
            match output {
                Output::Disk { op, .. } if op != 0 => inputs.push(Input::DiskDone { op }),
                Output::Reply { result, .. } => reply = Some(result),
                _ => {}
            }
        }
    }
    let response = PutResponse::decode(reply.expect("a reply").expect("no error"));
    assert_eq!(response.expect("a PutResponse").header.map(|header| header.revision), Some(2));
    assert_eq!((member.status().role, member.status().keys), (frame::Role::Leader, 1));
}

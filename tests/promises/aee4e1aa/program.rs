//! A Rust program that uses the API of `lab` and `member` at this commit.

mod lab_types;
mod member_types;

use lab::{Action, Applied, InProcess, Lab, SessionOptions, What};
use member::{
    Input, LOG_STREAM, LogEvent, LogMessage, Member, MemberConfig, Output, PROBE_STREAM,
    PeerConfig, TICK_US,
};

/// Runs the program, and panics if a result differs.
pub(crate) fn main() {
    a_session_is_queried_and_replayed();
    a_member_logs_and_probes_on_reserved_streams();
}

fn a_session_is_queried_and_replayed() {
    let refused: Result<Lab, String> =
        Lab::new(SessionOptions { members: 0, ..Default::default() });
    assert!(refused.is_err());
    let mut run = InProcess::new(Lab::new(SessionOptions::default()).expect("valid options"));
    run.run_to_first_leader(10_000_000).expect("a leader");
    let put = {
        use What::*;
        Exec { host: "client".into(), line: "etcdctl put name Alice".into() }
    };
    let applied: Result<Applied, String> = run.lab_mut().apply(put);
    assert_eq!(applied, Ok(Applied::Started(1)));
    run.lab_mut().act(&Action::Heal).expect("healing always works");
    run.run_until(12_000_000);

    let look = frame::Look { ranges: vec![frame::LookRange::all()], ..Default::default() };
    let looked: frame::Looked = run.look(&look).expect("a member runs");
    assert_eq!(looked.ranges[0].pairs[0].value, b"Alice");
    let answer = run.lab().ask_complete("client", "etcdc".into(), 5, None);
    assert!(matches!(answer, cluster::Answer::Completion(_)));

    let log = run.lab().log();
    let mut replay = InProcess::new(Lab::new(log.options.clone()).expect("valid options"));
    assert_eq!(replay.replay(&log), None);
    assert_eq!(replay.lab().trace_hash(), run.lab().trace_hash());
}

fn a_member_logs_and_probes_on_reserved_streams() {
    let peer =
        PeerConfig { name: "default".into(), peer_urls: vec!["http://localhost:2380".into()] };
    let mut config = MemberConfig { initial_cluster: vec![peer], ..Default::default() };
    config.options.logs = true;
    let mut member = Member::new();
    let mut outputs: Vec<Output> =
        member.turn(0, vec![Input::Start { config: Box::new(config), disk: Vec::new() }]);
    outputs.extend((1..=100).flat_map(|tick| member.turn(tick * TICK_US, vec![Input::Tick])));
    let mut logged = outputs.iter().filter_map(|output| match output {
        Output::Message { call: LOG_STREAM, message } => frame::decode::<LogEvent>(message).ok(),
        _ => None,
    });
    assert!(logged.any(|event| event.message == LogMessage::Starting));
    assert!(
        outputs.iter().any(|output| matches!(output, Output::Message { call: PROBE_STREAM, .. }))
    );
}

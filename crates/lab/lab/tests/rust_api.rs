//! The example of `docs/rust-api.md`, and the causes of the errors that the API reports.

use lab::{Action, InProcess, Lab, LabErrorKind, ProcessAction, SessionOptions};

const SECOND_US: u64 = 1_000_000;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let options = SessionOptions { seed: 7, members: 3, ..SessionOptions::default() };
    let mut run = InProcess::new(Lab::try_new(options)?);
    run.run_to_first_leader(10 * SECOND_US)?;
    assert_eq!(run.exec("etcdctl put name Alice", 20 * SECOND_US), Some((0, "OK\n".into())));

    let kill_leader = Action::Member { kind: ProcessAction::Kill, member: "leader".into() };
    run.lab_mut().try_act(&kill_leader)?;
    let again = run.lab_mut().try_act(&kill_leader);
    assert_eq!(again.map_err(|error| error.kind), Err(LabErrorKind::NoLeader));

    // The other two members elect a leader, which has the key.
    run.run_until(run.lab().now() + 5 * SECOND_US);
    let endpoints = run.lab().endpoints().join(",");
    let get = run.exec(&format!("etcdctl --endpoints={endpoints} get name"), 40 * SECOND_US);
    assert_eq!(get, Some((0, "name\nAlice\n".into())));
    Ok(())
}

#[test]
fn the_documented_example_runs() {
    let page = include_str!("../../../../docs/rust-api.md");
    let example = page.split("```").find_map(|block| block.strip_prefix("rust\n")).unwrap();
    assert!(include_str!("rust_api.rs").contains(example), "the page has another example");
    main().unwrap();
}

#[test]
fn an_invalid_option_has_a_cause() {
    let cause = |options| Lab::try_new(options).err().map(|error| error.kind);
    let default = SessionOptions::default;
    assert_eq!(
        cause(SessionOptions { members: 8, ..default() }),
        Some(LabErrorKind::InvalidMemberCount)
    );
    assert_eq!(
        cause(SessionOptions { profile: "2.3".into(), ..default() }),
        Some(LabErrorKind::UnknownRelease)
    );
    assert_eq!(
        cause(SessionOptions { machines: vec![Default::default()], ..default() }),
        Some(LabErrorKind::InvalidMachine)
    );
}

#[test]
fn a_refused_input_has_a_cause_and_is_not_recorded() {
    let mut lab = Lab::try_new(SessionOptions::default()).unwrap();
    for (line, cause) in [
        ("kill m9", LabErrorKind::UnknownMember),
        ("resume m1", LabErrorKind::WrongProcessState),
        ("cut m1|m1", LabErrorKind::InvalidPartition),
        ("corrupt m1", LabErrorKind::InvalidDiskFault),
        ("clock nowhere +1h", LabErrorKind::UnknownHost),
        ("lose client", LabErrorKind::UnsupportedAction),
    ] {
        let words: Vec<String> = line.split(' ').map(String::from).collect();
        let action = frame::parse_lab_words(&words).unwrap();
        let error = lab.try_act(&action).unwrap_err();
        assert_eq!(error.kind, cause, "{line}");
        assert_eq!(lab.act(&action), Err(error.to_string()));
    }
    assert_eq!(lab.try_exec("nowhere", "true").unwrap_err().kind, LabErrorKind::UnknownHost);
    assert_eq!(lab.record(), []);
}

#[test]
fn a_fatal_error_has_a_cause_until_the_member_starts_again() {
    let peer_urls = vec!["http://localhost:2380".into()];
    let initial_cluster = vec![member::PeerConfig { name: "default".into(), peer_urls }];
    let config = Box::new(member::MemberConfig { initial_cluster, ..Default::default() });
    let start = member::Input::Start { config, disk: Vec::new() };
    let mut member = member::Member::new();
    member.step(0, vec![start.clone()]);
    let outputs = member.turn(1, vec![member::Input::DiskFailed { reason: "no space".into() }]);
    let error = member.fatal_error().unwrap();
    assert_eq!(error.kind, member::FatalKind::Disk);
    assert_eq!(outputs.last(), Some(&member::Output::Fatal { reason: error.to_string() }));
    member.step(2, vec![start]);
    assert_eq!(member.fatal_error(), None);
}

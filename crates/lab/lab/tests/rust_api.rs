//! The causes of the errors that the API reports.

use lab::{Lab, LabErrorKind, SessionOptions};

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
        let action = session_input::parse_lab_words(&words).unwrap();
        let error = lab.try_act(&action).unwrap_err();
        assert_eq!(error.kind, cause, "{line}");
    }
    assert_eq!(lab.try_exec("nowhere", "true").unwrap_err().kind, LabErrorKind::UnknownHost);
    assert_eq!(lab.record(), []);
}

#[test]
fn a_fatal_error_has_a_cause() {
    let peer_urls = vec!["http://localhost:2380".into()];
    let initial_cluster = vec![member::PeerConfig { name: "default".into(), peer_urls }];
    let config = Box::new(member::MemberConfig { initial_cluster, ..Default::default() });
    let start = member::Input::Start { config, disk: Vec::new() };
    let mut member = member::Member::new();
    member.step(0, vec![start]);
    let effects = member.step(1, vec![member::Input::DiskFailed { reason: "no space".into() }]);
    let Some(member::Effect::Output(member::Output::Fatal(error))) = effects.last() else {
        panic!("{effects:?}")
    };
    assert_eq!(error.kind, member::FatalKind::Disk);
}

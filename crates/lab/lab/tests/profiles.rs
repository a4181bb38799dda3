//! The page's separate list of profiles must match the lab's. Also tests switching profiles.

use host::{Host, HostOptions};
use lab::{InProcess, Lab, LabEvent, SessionOptions, WorldOptions};
use proto::Profile;

#[test]
fn the_page_offers_the_profiles_that_there_are() {
    assert_eq!(session_input::PROFILES, Profile::ALL.map(Profile::minor_version));
    let compared = Profile::ALL.into_iter().filter(|profile| profile.is_compared());
    let compared: Vec<_> = compared.map(Profile::minor_version).collect();
    assert_eq!(compared, session_input::PROFILES_COMPARED);
}

/// Runs `lab profile WORD`. Returns the status, the output and the requested profile.
fn run_lab_profile(terminal: bool, word: &str) -> (i32, String, Option<String>) {
    let options = SessionOptions::with_profile("3.4");
    let world = WorldOptions::new(options.seed);
    let lab =
        Lab::from_config(lab::LabConfig { world, ..lab::LabConfig::new(options) }, |options| {
            Box::new(Host::new(HostOptions { terminal, ..options }))
        });
    let mut session = InProcess::new(lab.expect("good options"));
    session.run_to_first_leader(60_000_000).expect("a first leader");
    let until = session.lab().now() + 60_000_000;
    let line = format!("lab profile {word}");
    let exec = session.lab_mut().try_exec("client", &line).expect("there is a client");
    let mut wanted = None;
    loop {
        for event in session.take_events() {
            match event {
                LabEvent::Profile { profile } => wanted = Some(profile),
                LabEvent::Done { exec: of, code, output, .. } if of == exec => {
                    return (code, output, wanted);
                }
                _ => {}
            }
        }
        assert!(session.run_window(until), "still running: {line}");
    }
}

#[test]
fn lab_profile_asks_for_a_session_of_that_release_only_at_a_terminal() {
    let (code, output, wanted) = run_lab_profile(true, "3.5");
    assert_eq!((code, wanted.as_deref()), (0, Some("3.5")), "{output}");
    let (code, output, wanted) = run_lab_profile(false, "3.5");
    assert_eq!((code, wanted), (1, None));
    assert!(output.contains("etcd-lab sh --profile 3.5"), "{output}");
    for word in ["", "3.4", "9.9", "3.5 3.6"] {
        let (code, output, wanted) = run_lab_profile(true, word);
        assert_eq!(
            (code, wanted),
            (i32::from(!word.is_empty() && word != "3.4"), None),
            "{output}"
        );
    }
}

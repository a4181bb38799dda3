//! A session with a client and controllers, for the fast and the slow tests.

use lab::{InProcess, Lab, LabEvent, SessionOptions};

/// A client and controllers, with a person at the client.
pub(crate) fn session(controllers: u32) -> InProcess {
    let machine = |name: String, last: u32| session_input::MachineOptions {
        name,
        address: format!("10.240.0.{last}"),
        has_etcd: true,
    };
    let controllers = (0..controllers).map(|at| machine(format!("controller-{at}"), 10 + at));
    let options = SessionOptions {
        machines: std::iter::once(machine("client".into(), 5)).chain(controllers).collect(),
        ..SessionOptions::with_profile("3.4")
    };
    let mut session = InProcess::new(Lab::try_new(options).expect("options"));
    session.run_to_first_leader(0).expect("machines need no leader");
    session
}

/// Enters lines at a console, 3 s apart, and returns the output (`2:text`) and statuses (`2=0`).
pub(crate) fn enter(session: &mut InProcess, host: &str, lines: &[&str]) -> String {
    let mut log: Vec<String> = Vec::new();
    for line in lines {
        session.lab_mut().try_exec(host, line).expect("the host");
        let now = session.lab().now();
        session.run_until(now + 3_000_000);
        for event in session.take_events() {
            match event {
                LabEvent::Output { exec, text, .. } => match log.last_mut() {
                    Some(last) if last.starts_with(&format!("{exec}:")) => last.push_str(&text),
                    _ => log.push(format!("{exec}:{text}")),
                },
                LabEvent::Done { exec, code, .. } => log.push(format!("{exec}={code}")),
                _ => {}
            }
        }
    }
    log.join(" ").replace('\n', "|")
}

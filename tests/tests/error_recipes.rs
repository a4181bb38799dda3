//! Every entry of `docs/errors.md` has a link that produces its message, a check that runs and a fix that
//! works. The search finds the entry from what the link has printed.

use lab::{InProcess, Lab, LabEvent};

const COMMAND_US_MAX: u64 = 600_000_000;

#[test]
fn each_link_produces_its_message_and_its_fix_works() {
    let answers = crate::look_up::answers();
    let texts = Vec::from_iter(include_str!("../../docs/errors.md").split("\n### ").skip(1));
    assert!(texts.len() >= 20 && texts.len() == answers.errors.len());
    let mut faults = Vec::new();
    for (entry, text) in answers.errors.iter().zip(texts) {
        let look_up::errors::Entry { heading, message, .. } = entry;
        assert!(message.contains(heading), "{heading}");

        let session = session_format::decode(&entry.reproduction).session;
        let log = session.unwrap().branches.remove(0).log;
        let mut run = InProcess::new(Lab::try_new(log.options.clone()).unwrap());
        run.replay(&log);
        let printed =
            String::from_iter(run.take_events().into_iter().filter_map(|event| match event {
                LabEvent::Output { text, .. } => Some(text),
                _ => None,
            }));
        if !printed.contains(message) {
            faults.push(format!("{heading}: the link prints {printed}"));
        }

        // A user pastes the line with the message. The common ones need a sign that it is about etcd.
        let line = printed.lines().rfind(|it| it.contains(message)).unwrap_or(message);
        let found = answers.look_up(&format!("etcd\n{line}"), &|it| it).errors;
        let first = found.first().map_or("", |it| it.entry.heading.as_str());
        let expected =
            BETTER_ANSWERS.iter().find(|it| it.0 == heading).map_or(&**heading, |it| it.1);
        if first != expected {
            faults.push(format!("{heading}: the search gives {first:?} for {line}"));
        }

        let (reproduction, fix) = text.split_once("```sh fix\n").expect(heading);
        let machine = reproduction.rsplit_once("ssh ").and_then(|it| it.1.split(' ').next());
        let machine = machine.filter(|_| !log.options.machines.is_empty()).unwrap_or("client");
        let checked = run.exec_on(machine, &entry.check, log.end_us + COMMAND_US_MAX);
        let (status, output) = checked.expect(heading);
        if !entry.check.is_empty()
            && (output.is_empty() || status > 125 || output.contains("not in this lab"))
        {
            faults.push(format!("{heading}: the check prints {output:?}"));
        }

        let fix = fix.split("\n```").next().unwrap().replace("&\n", "& ").replace('\n', " && ");
        let (status, output) = run.exec(&fix, log.end_us + 2 * COMMAND_US_MAX).expect(heading);
        if status != 0 || output.contains(message) {
            faults.push(format!("{heading}: the fix prints {output}"));
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

/// The entries whose line gets another answer: that of its real cause, or none if it has no words of its own.
const BETTER_ANSWERS: [(&str, &str); 4] = [
    ("prober detected unhealthy status", "connection refused"),
    ("Permission denied", "open /var/lib/etcd: permission denied"),
    ("is a directory", ""),
    ("Could not resolve hostname", ""),
];

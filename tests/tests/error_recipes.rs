//! Every entry of `docs/errors.md` has a link that produces its message, and a fix that works.

use lab::{InProcess, Lab, LabEvent};

const FIX_US_MAX: u64 = 600_000_000;

/// The settings and the content of an entry's code block that opens with these words.
fn code_block<'t>(entry: &'t str, opening: &str) -> (&'t str, &'t str) {
    let rest = entry.split(&format!("```{opening}")).nth(1).expect(opening);
    rest.split("\n```").next().and_then(|block| block.split_once('\n')).expect("a block")
}

#[test]
fn each_link_produces_its_message_and_its_fix_works() {
    let scenes = crate::built_in_scenes::compiled_scenes();
    let entries = Vec::from_iter(include_str!("../../docs/errors.md").split("\n### ").skip(1));
    assert!(entries.len() >= 20);
    for entry in entries {
        let heading = entry.lines().next().unwrap();
        let (_, message) = code_block(entry, "text");
        assert!(message.contains(heading), "{heading}");

        let (settings, script) = code_block(entry, "sh reproduce");
        let settings = settings.split(' ').filter_map(|it| it.split_once('='));
        let link = bundle::reproduction_link(script, settings, &scenes).unwrap();
        let log = session_format::decode(&link).session.unwrap().branches.remove(0).log;
        let mut run = InProcess::new(Lab::try_new(log.options.clone()).unwrap());
        run.replay(&log);
        let printed =
            String::from_iter(run.take_events().into_iter().filter_map(|event| match event {
                LabEvent::Output { text, .. } => Some(text),
                _ => None,
            }));
        assert!(printed.contains(message), "{heading}: the link prints {printed}");

        let fix = code_block(entry, "sh fix").1.replace("&\n", "& ").replace('\n', " && ");
        let (status, output) = run.exec(&fix, log.end_us + FIX_US_MAX).expect(heading);
        assert!(status == 0 && !output.contains(message), "{heading}: the fix prints {output}");
    }
}

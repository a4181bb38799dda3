//! Round trips, damage and limits of links and session files.

use proptest::collection::vec;
use proptest::prelude::*;
use session_format::file::{self, UploadPolicy};
use session_format::{
    Branch, DecodeOutcome, DecodeProblem, Limit, Session, TIME_MAX_US, decode, link,
};
use session_input::editor::{Request, WriteMode};
use session_input::{Action, DiskFault, MachineOptions, ProcessAction, SessionOptions};
use session_input::{LineResult, Moment, RecordedInput, SessionInput, SessionLog};

fn arbitrary_input() -> impl Strategy<Value = SessionInput> {
    (0..18, 0..3usize, vec(any::<char>(), 0..20), any::<u64>()).prop_map(
        |(kind, host, text, edit)| {
            let host = ["client", "client:1", "node01"][host].to_string();
            let text = String::from_iter(text);
            let member = "m1".to_string();
            let name = format!("a\tb\\{text}");
            match kind {
                0 => SessionInput::Act(Action::Member { kind: ProcessAction::Kill, member }),
                1 => SessionInput::Act(Action::Cut {
                    groups: vec![vec![member], vec!["m2".into(), "m3".into()]],
                }),
                2 => SessionInput::Act(Action::Disk {
                    member,
                    fault: DiskFault::Rot { bit: Some(edit) },
                }),
                3 => SessionInput::Act(Action::Reseed { seed: edit }),
                4 => SessionInput::Interrupt { host },
                5 => SessionInput::EndOfInput { host },
                6 => SessionInput::Edited { host, edit, text: (edit % 2 == 0).then_some(text) },
                7 => SessionInput::Editor {
                    host,
                    edit,
                    request: Request::Write { name, text, mode: WriteMode::Force },
                },
                8 => SessionInput::Editor { host, edit, request: Request::Read { name } },
                9 => SessionInput::Editor { host, edit, request: Request::Fail },
                10 => SessionInput::Opening { script: text },
                11 => SessionInput::HiddenExec { host, line: text },
                12 => SessionInput::Upload { host, name, content: None },
                13 => SessionInput::StepBegins { id: text },
                14 => SessionInput::StepPassed,
                15 => SessionInput::suspend(host),
                _ => SessionInput::Exec { host, line: text },
            }
        },
    )
}

type Step = (u64, SessionInput, Option<(i32, u16)>);

fn arbitrary_steps() -> impl Strategy<Value = Vec<Step>> {
    vec((0..20_000_000u64, arbitrary_input(), any::<Option<(i32, u16)>>()), 0..12)
}

fn extend_log(mut log: SessionLog, steps: Vec<Step>) -> SessionLog {
    for (delay_us, input, result) in steps {
        log.end_us += delay_us;
        let result =
            result.map(|(code, output_hash)| LineResult { code, output_hash, ended_us: 0 });
        log.results.extend(result.map(|result| (log.inputs.len() as u32, result)));
        log.inputs.push(RecordedInput { time_us: log.end_us, what: input });
    }
    log.end_us += 77;
    log
}

fn session(steps: Vec<Step>) -> Session {
    let machine =
        MachineOptions { name: "node01".into(), address: "10.0.0.1".into(), has_etcd: true };
    let options = SessionOptions { seed: u64::MAX, machines: vec![machine], ..Default::default() };
    Session::from_log(
        "scene=x".into(),
        extend_log(SessionLog { options, ..SessionLog::default() }, steps),
    )
}

fn session_with_lines(count: u64, delay_us: u64) -> Session {
    let line =
        |n: u64| SessionInput::Exec { host: "client".into(), line: format!("echo {}", n * 7_919) };
    session((0..count).map(|n| (delay_us, line(n), None)).collect())
}

fn intact_outcome(session: &Session) -> DecodeOutcome {
    DecodeOutcome { session: Some(session.clone()), problem: None }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, ..ProptestConfig::default() })]

    #[test]
    fn a_link_round_trips(steps in arbitrary_steps()) {
        let mut session = session(steps);
        prop_assert_eq!(decode(&link::encode_stored(&session)), intact_outcome(&session));

        // A shared link leaves out some of what follows an upload.
        let log = &session.branches[0].log;
        let upload = log.inputs.iter().position(|it| matches!(it.what, SessionInput::Upload { .. }));
        if let Some(moment) = upload.and_then(|at| log.moment_before(at as u32)) {
            session = Session::from_log(session.url_query.clone(), log.until(moment));
        }
        for fragment in [link::encode(&session), link::encode_uncompressed(&session)] {
            prop_assert_eq!(decode(&format!("https://x/?seed=1#{fragment}")), intact_outcome(&session));
        }
    }

    #[test]
    fn a_file_round_trips_with_its_branches(first in arbitrary_steps(), second in arbitrary_steps(), at_us in 0..99_000_000u64) {
        let mut session = session(first);
        let parent = &session.branches[0].log;
        let fork = parent.moment_at(at_us.min(parent.end_us));
        let mut log = extend_log(parent.until(fork), second);
        // The first command was still running at the fork.
        log.results.remove(&0);
        (session.current, session.moment) = (1, log.moment_at(log.end_us / 2));
        session.branches.push(Branch { log, origin: Some((0, fork)) });
        session.view = vec![("terminal".into(), "node01".into())];
        let text = file::encode(&session, UploadPolicy::Include).text;
        prop_assert_eq!(decode(&text), intact_outcome(&session));
        prop_assert_eq!(decode(&format!("\u{feff}{}", text.replace('\n', "\r\n"))), intact_outcome(&session));
    }

    #[test]
    fn edited_files_never_panic(steps in arbitrary_steps(), edits in vec((any::<usize>(), "[0-9\t\n\\\\a-z@=:-]{0,3}|branch\t0\t5\t1\n|9{19}"), 1..4)) {
        let mut text = file::encode(&session(steps), UploadPolicy::Include).text.into_bytes();
        for (at, new) in edits {
            let at = at % text.len();
            text.splice(at..at + 1, new.bytes());
        }
        if let Some(session) = decode(&String::from_utf8_lossy(&text)).session {
            let log = session.log_until_moment();
            prop_assert!(log.inputs.is_sorted_by_key(|input| input.time_us));
            prop_assert!(log.end_us <= TIME_MAX_US);
            session_format::script::export(&log, &[]);
            session_format::notes::export(&log);
        }
    }

    #[test]
    fn arbitrary_text_never_opens(start in "(#s=|s=|etcd-lab session 1\n)?", text in "[A-Za-z0-9%_-]{0,40}\\PC{0,9}") {
        prop_assert_eq!(decode(&(start + &text)).session, None);
    }
}

#[test]
fn every_truncation_is_named_and_keeps_a_prefix_of_the_inputs() {
    let whole = session_with_lines(12, 1_000_003);
    let inputs = whole.log_until_moment().inputs;
    for (text, from) in
        [(link::encode(&whole), 2), (file::encode(&whole, UploadPolicy::Omit).text, 17)]
    {
        let mut counts = Vec::new();
        for length in from..text.trim_end().len() {
            let DecodeOutcome { session, problem } = decode(&text[..length]);
            assert_eq!(problem, Some(DecodeProblem::Truncated), "{}", &text[..length]);
            let kept = session.map(|it| it.log_until_moment().inputs).unwrap_or_default();
            assert!(inputs.starts_with(&kept));
            counts.push(kept.len());
        }
        counts.dedup();
        assert_eq!(counts, (0..=12).collect::<Vec<_>>());
    }
}

#[test]
fn every_changed_lost_or_added_character_of_a_link_is_named() {
    let text = link::encode(&session_with_lines(12, 1_000_003));
    for at in 2..text.len() {
        let before = &text[..at];
        let after = &text[at + 1..];
        let other = if text[at..].starts_with('A') { "B" } else { "A" };
        let mut damaged = vec![format!("{before}{other}{after}")];
        if at + 3 < text.len() {
            damaged.extend(["", "!", "xyz"].map(|middle| format!("{before}{middle}{after}")));
        }
        for link in damaged {
            assert_eq!(decode(&link), DecodeProblem::Altered.into(), "{link}");
        }
    }
}

#[test]
fn a_link_survives_mail_and_chat_programs() {
    let session = session_with_lines(12, 1_000_003);
    let url = format!("https://x/?seed=1#{}", link::encode(&session));
    let (start, end) = url.split_at(60);
    for text in [
        format!("{start}\r\n> {end}"),
        format!("{start}%0A%20{end}"),
        format!("See (<{url}>). Thanks"),
        format!("{url}&workers=0"),
        url.replace('_', "\\_").replace('-', "%2D"),
        format!("https://scanner/?url={}&id=1", url.replace('#', "%23").replace('=', "%3D")),
    ] {
        assert_eq!(decode(&text), intact_outcome(&session), "{text}");
    }
}

#[test]
fn limits_are_named_and_the_part_within_them_opens() {
    let opened = |session: &Session| {
        let DecodeOutcome { session, problem } = decode(&link::encode(session));
        (problem, session.map(|it| it.moment.inputs))
    };
    let too_large = |limit| Some(DecodeProblem::TooLarge(limit));
    assert_eq!(opened(&session_with_lines(5, TIME_MAX_US / 3)), (too_large(Limit::Time), Some(3)));
    let many = session(vec![(0, SessionInput::StepPassed, None); 100_001]);
    assert_eq!(opened(&many), (too_large(Limit::Inputs), Some(100_000)));
    let huge = session(vec![(0, SessionInput::Opening { script: "x".repeat(5 << 20) }, None)]);
    assert_eq!(opened(&huge), (too_large(Limit::Bytes), None));
    let mut crowded = session_with_lines(1, 1);
    crowded.branches[0].log.options.members = 4_000_000_000;
    assert_eq!(opened(&crowded), (too_large(Limit::Cluster), None));
}

#[test]
fn uploads_are_stored_only_on_request() {
    let content = bytes::Bytes::from(vec![7; 20_000]);
    let upload =
        SessionInput::Upload { host: "client".into(), name: "db".into(), content: Some(content) };
    let session = session(vec![(1, upload, None)]);
    for text in [link::encode(&session), file::encode(&session, UploadPolicy::Omit).text] {
        assert_eq!(decode(&text).session.unwrap().missing_uploads(), ["db"]);
    }
    assert_eq!(
        decode(&file::encode(&session, UploadPolicy::Include).text),
        intact_outcome(&session)
    );
    let stored = file::encode(&session, UploadPolicy::Reference);
    let lookup = |key: &str| stored.referenced.iter().find(|it| it.0 == key).map(|it| it.1.clone());
    assert!(stored.text.len() < 1_000);
    assert_eq!(file::decode_stored(&stored.text, &lookup), intact_outcome(&session));
}

#[test]
fn an_edited_file_opens_with_a_warning_and_a_newer_one_is_refused() {
    let text = file::encode(&session_with_lines(2, 10), UploadPolicy::Omit).text;
    let edited = decode(&text.replace("echo 0", "echo 1"));
    assert_eq!(edited.problem, Some(DecodeProblem::Altered));
    assert_eq!(edited.session.unwrap().moment, Moment { time_us: 97, inputs: 2 });
    assert_eq!(decode(&text.replace("session 1", "session 2")), DecodeProblem::Newer.into());
}

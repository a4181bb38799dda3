//! Compares the Inside view with etcdctl and `etcd-lab inspect`, and its forecasts, steps and verdicts
//! with what then happens.

use std::fmt::Write;

use draw::Caption;
use draw::inside::{
    Focus, Maintenance, Part, Picture, Report, Shrinkage, Step, Subject, Tone, query, subjects,
};
use expect_test::expect_file;
use lab::{InProcess, Lab, LabEvent};
use primitives::Language;
use session_input::{
    Action, ProcessAction, RecordedInput, SessionInput, SessionLog, SessionOptions,
};
use test_support::XorShift64;
use why_data::Effect;

const ENGLISH: &Language = &Language::ENGLISH;
const NAMES: [&str; 3] = ["m1", "m2", "m3"];

fn exec(run: &mut InProcess, line: &str) -> (i32, String) {
    let result = run.exec(line, run.lab().now() + 600_000_000).expect("it ends");
    run.run_until(run.lab().now() + 300_000);
    result
}

fn start(options: SessionOptions) -> InProcess {
    let mut run = InProcess::new(Lab::try_new(options).expect("good options"));
    exec(&mut run, "lab settle");
    run
}

fn options(members: u32) -> SessionOptions {
    SessionOptions { members, profile: "3.7".into(), ..SessionOptions::default() }
}

fn read(run: &mut InProcess, name: &str) -> Report {
    primitives::decode(&run.inside(&query(name))).expect("a report")
}

fn picture(report: &Report) -> Picture {
    Picture::new(report, &Focus::default(), ENGLISH)
}

fn etcdctl(run: &mut InProcess, name: &str, arguments: &str) -> (i32, String) {
    let frame = run.lab().frame(&run.statuses(), 0);
    exec(run, &draw::members::etcdctl_for(&frame, false, name, arguments).expect("a member"))
}

fn json(run: &mut InProcess, name: &str, arguments: &str) -> serde_json::Value {
    let (_, output) = etcdctl(run, name, &format!("{arguments} -w json"));
    serde_json::from_str(&output).unwrap_or_else(|_| panic!("{arguments}: {output}"))
}

fn check_running_member(run: &mut InProcess, name: &str) {
    let status = json(run, name, "endpoint status")[0]["Status"].clone();
    let report = read(run, name);
    let shown = picture(&report);
    let [current, history, free] = shown.bar.expect("a bar").segments.map(|it| it.bytes);
    assert_eq!(status["dbSize"], current + history + free);
    assert_eq!(status["dbSizeInUse"], current + history);
    assert_eq!(status["raftIndex"], shown.log.rows.last().expect("an entry").number);
    assert_eq!(shown.wal.rows.last().map(|it| &it.text), shown.log.rows.last().map(|it| &it.text));
    let keys = report.memory.expect("it runs").keys;
    assert_eq!(status["header"]["revision"], keys.revision);
    for key in shown.keys {
        let now = json(run, name, &format!("get {} --consistency=s", key.key));
        for row in key.revisions {
            let is_current = now["kvs"][0]["mod_revision"] == row.number;
            assert_eq!(row.tone == Tone::Current, is_current, "{}: {row:?}", key.key);
            // Compaction keeps a key's last version, which is readable from its own revision on.
            let revision = row.number.max(keys.compacted.unwrap_or(0) as u64);
            let then =
                json(run, name, &format!("get {} --consistency=s --rev={revision}", key.key));
            let expected = (row.tone != Tone::Tombstone).then_some(row.number);
            assert_eq!(then["kvs"][0]["mod_revision"].as_u64(), expected, "{}: {row:?}", key.key);
        }
    }
    for row in shown.database.rows {
        if let Some((key, value)) = row.text.split_once('=') {
            let revision = row.number.max(keys.compacted.unwrap_or(0) as u64);
            let arguments =
                format!("get {key} --consistency=s --print-value-only --rev={revision}");
            assert_eq!(etcdctl(run, name, &arguments).1.trim(), value);
        }
    }
}

fn download_database(run: &mut InProcess, name: &str) -> Vec<u8> {
    let line = format!("lab download /var/lib/etcd/{name}.data/member/snap/db");
    run.lab_mut().try_exec("client", &line).expect("a console");
    run.run_until(run.lab().now() + 300_000);
    let file = run.take_events().into_iter().find_map(|event| match event {
        LabEvent::Download { content, .. } => Some(content),
        _ => None,
    });
    file.expect("a file").to_vec()
}

/// Ends a member, compares its disk with `inspect`, and starts it again.
fn check_restart(run: &mut InProcess, name: &str, verb: &str) {
    let running = read(run, name);
    exec(run, &format!("lab {verb} {name}"));
    let report = read(run, name);
    assert_eq!(running.disk.database.index, running.memory.expect("it ran").applied);
    assert_eq!(report.disk.database.pairs, running.disk.database.pairs);
    assert!(!picture(&report).has_memory);
    let file = download_database(run, name);
    let file = inspect::MemoryFile::from_stream(&mut &file[..], u64::MAX).expect("it fits");
    let database = inspect::Database::open(file).expect("a database");
    let summary = database.summary();
    let shown = &report.disk.database;
    assert_eq!(shown.index, summary.consistent_index);
    assert_eq!(shown.pairs.len() as u64, summary.revisions.min(12));
    let newest = shown.pairs.last().map_or(1, |it| it.1.mod_revision);
    assert_eq!(newest.max(summary.compacted_revision), summary.revision.max(1));
    exec(run, &format!("lab start {name}; lab settle"));
    assert_eq!(read(run, name).recovery(), report.recovery(), "the start finds what was forecast");
    let (_, steps, _) = follow(run, name);
    assert!(
        steps[0].caption.detail.ends_with(&format!("up to entry {}.", summary.consistent_index))
    );
    assert!(steps[2].caption.detail.contains("nothing to replay"), "{steps:#?}");
    assert!(
        steps[1].caption.title.ends_with(&format!("up to entry {}", report.disk.wal.last_index))
    );
}

fn check_forecast(run: &mut InProcess, name: &str, action: Maintenance) {
    let before = read(run, name);
    let memory = before.memory.clone().expect("it runs");
    let (code, output) = etcdctl(run, name, &action.arguments(&memory));
    let title = action.describe(&memory, ENGLISH).title;
    assert_eq!(code != 0, title.contains("would refuse"), "{title}: {output}");
    let forecast = action.forecast(&memory.space);
    let space = read(run, name).memory.expect("it runs").space;
    assert_eq!(
        (space.in_use_bytes, space.history_count),
        (forecast.in_use_bytes, forecast.history_count)
    );
    let after = read(run, name);
    let shrinkage = Shrinkage::update(None, &before, &after);
    assert_eq!(shrinkage.is_some(), space.size_bytes < memory.space.size_bytes);
    if let Some(shrinkage) = shrinkage {
        let (_, steps, reports) = follow(run, name);
        let bar = Picture::new(&reports[steps[0].picture.report], &steps[0].picture.focus, ENGLISH)
            .bar
            .expect("a bar");
        assert_eq!(bar.scale_bytes, picture(&before).bar.expect("a bar").scale_bytes);
        let size_bytes = shrinkage.from_bytes - bar.returned.expect("an outline").bytes;
        assert_eq!(json(run, name, "endpoint status")[0]["Status"]["dbSize"], size_bytes);
        assert!(shrinkage.describe(&after, ENGLISH).is_some());
    }
    // The written file can be a little larger than the estimate, so the view says "about".
    assert!(
        space.size_bytes.abs_diff(forecast.size_bytes) <= 16_384 + space.size_bytes / 20,
        "{space:?}, {forecast:?}"
    );
}

#[test]
fn the_view_agrees_with_etcdctl_and_inspect_in_generated_sessions() {
    for seed in test_support::sample(1..=24, 5) {
        let mut rng = XorShift64(seed * 7919);
        let profile = ["3.4", "3.5", "3.6", "3.7"][seed as usize % 4].into();
        let mut run = start(SessionOptions { seed, profile, ..options(3) });
        for step in 0..30 {
            let [key, other] = [(); 2].map(|()| format!("k{}", rng.below(5)));
            let name = NAMES[rng.below(3)];
            println!("seed {seed}, step {step}");
            match rng.below(12) {
                0..4 => drop(etcdctl(&mut run, name, &format!("put {key} v{step}"))),
                4 => drop(exec(
                    &mut run,
                    &format!(
                        "head -c {} /dev/zero | tr '\\0' x | etcdctl put {key}",
                        100 + rng.below(30_000)
                    ),
                )),
                5 => drop(exec(&mut run, &format!("etcdctl del {key} {other}"))),
                6 => drop(exec(
                    &mut run,
                    &format!("printf '\\ndel {key}\\nput t{other} t{step}\\n\\n\\n' | etcdctl txn"),
                )),
                7 => check_forecast(&mut run, name, Maintenance::Compact),
                8 => check_forecast(&mut run, name, Maintenance::Defragment),
                9 => check_restart(&mut run, name, if step % 2 == 0 { "kill" } else { "stop" }),
                _ => check_running_member(&mut run, name),
            }
        }
    }
}

/// The world derives the first file from the WAL, and the member writes the second from its memory.
#[test]
fn a_killed_member_leaves_the_same_database_as_a_stopped_one() {
    const LINES: [&str; 12] = [
        "etcdctl put k$n v$n",
        "head -c 9000 /dev/zero | etcdctl put k$n",
        "etcdctl del k$n",
        "etcdctl put k$n v --lease=$(etcdctl lease grant $((n * 9 + 2)) | cut -d' ' -f2)",
        "etcdctl lease revoke $(etcdctl lease list | tail -1)",
        "etcdctl compact $((n + 2))",
        "etcdctl defrag",
        "etcdctl user add u$n:pw; etcdctl role add r$n; etcdctl user grant-role u$n r$n",
        "etcdctl role delete r$n",
        "etcdctl member add n$n --learner --peer-urls=http://127.0.0.1:900$n",
        "etcdctl member remove $(etcdctl member list | grep unstarted | cut -d, -f1)",
        "lab kill m1; lab start m1; lab settle",
    ];
    for seed in 1..=16 {
        let mut rng = XorShift64(seed * 7919);
        let script =
            [(); 20].map(|()| format!("n={}; {}", rng.below(4), LINES[rng.below(LINES.len())]));
        let [killed, stopped] = ["kill", "stop"].map(|verb| {
            let profile = ["3.4", "3.5", "3.6", "3.7"][seed as usize % 4].into();
            let mut run = start(SessionOptions { seed, profile, ..options(1) });
            exec(&mut run, &format!("{}; sleep 6.2; lab {verb} m1", script.join("; ")));
            download_database(&mut run, "m1")
        });
        assert!(killed == stopped, "seed {seed}: {script:#?}");
    }
}

#[test]
fn a_power_cut_finds_a_write_in_the_database_from_its_batch_commit_on() {
    let mut run = start(options(1));
    for line in ["etcdctl put name Alice", "etcdctl compact 2", "etcdctl role add reader"] {
        exec(&mut run, line);
        let index = read(&mut run, "m1").disk.wal.last_index;
        let (_, steps, _) = follow(&mut run, "m1");
        let batch = steps.iter().find(|it| it.caption.title.contains("commits its batch")).unwrap();
        for (time_us, is_stored) in [(batch.time_us - 1000, false), (batch.time_us, true)] {
            let mut branch = replay_to(&run.lab().log(), time_us);
            let kill = Action::Member { kind: ProcessAction::Kill, member: "m1".into() };
            branch.lab_mut().try_apply(SessionInput::Act(kill)).unwrap();
            branch.run_until(time_us + 1_000_000);
            assert_eq!(read(&mut branch, "m1").disk.database.index == index, is_stored, "{line}");
        }
    }
}

fn replay_to(log: &SessionLog, time_us: u64) -> InProcess {
    let mut run = InProcess::new(Lab::try_new(log.options.clone()).expect("good options"));
    run.replay(&log.until(log.moment_at(time_us)));
    run
}

/// Follows a member's newest subject, as the page does.
fn follow(run: &mut InProcess, name: &str) -> (Subject, Vec<Step>, Vec<Report>) {
    let subject = subjects(&crate::facts(run, 0), name, ENGLISH).remove(0);
    let query = subject.query(&read(run, name));
    let log = run.lab().log();
    let visit =
        |time_us| primitives::decode(&replay_to(&log, time_us).inside(&query)).expect("a report");
    let reports: Vec<Report> = subject.moments(run.lab().now()).into_iter().map(visit).collect();
    let steps = subject.steps(&reports, ENGLISH);
    (subject, steps, reports)
}

fn describe(run: &mut InProcess, name: &str, text: &mut String) {
    let (subject, steps, reports) = follow(run, name);
    writeln!(text, "## {name}: {}", subject.label).expect("a string takes any text");
    for step in steps {
        let shown = Picture::new(&reports[step.picture.report], &step.picture.focus, ENGLISH);
        let Caption { title, detail } = step.caption;
        writeln!(
            text,
            "{title}\n    {detail}\n    {} | {} | {}",
            shown.log.note, shown.wal.note, shown.keys_note
        )
        .expect("a string takes any text");
    }
}

#[test]
fn each_kind_of_request_is_followed_step_by_step() {
    let mut run = start(options(3));
    let mut text = String::new();
    for (line, name) in [
        ("etcdctl put name Alice", "m1"),
        ("etcdctl put name Bob --endpoints=127.0.0.1:22379", "m2"),
        ("etcdctl get name --endpoints=127.0.0.1:22379", "m2"),
        ("etcdctl get name --consistency=s --rev=2", "m1"),
        (r#"printf 'value("name") = "Bob"\n\nput a 1\nput b 2\n\n\n' | etcdctl txn"#, "m3"),
        ("etcdctl watch --rev=2 name &", "m1"),
        ("etcdctl del name", "m1"),
        ("etcdctl get name", "m1"),
        ("etcdctl put c 3 --lease=$(etcdctl lease grant 2 | cut -d' ' -f2); sleep 4", "m1"),
        ("etcdctl compact 4", "m1"),
        ("etcdctl get name --rev=2", "m1"),
        ("etcdctl snapshot save backup.db", "m1"),
        ("etcdctl get a --prefix --count-only -w fields", "m1"),
        ("etcdctl get a --keys-only", "m1"),
        ("etcdctl get a --prefix --keys-only --sort-by=VALUE", "m1"),
        ("etcdctl role add reader", "m1"),
    ] {
        exec(&mut run, line);
        describe(&mut run, name, &mut text);
    }
    let mut run = start(SessionOptions { profile: "3.3".into(), ..options(1) });
    for line in ["etcdctl set /x 1", "etcdctl rm /x", "ETCDCTL_API=3 etcdctl role add reader"] {
        exec(&mut run, line);
        describe(&mut run, "m1", &mut text);
    }
    expect_file!["inside_view/requests.txt"].assert_eq(&text);
}

#[test]
fn a_sole_member_shows_a_key_only_from_the_step_that_applies_it() {
    let mut run = start(options(1));
    exec(&mut run, "etcdctl put order paid");
    let (_, steps, reports) = follow(&mut run, "m1");
    let first = steps.iter().find(|it| {
        !Picture::new(&reports[it.picture.report], &it.picture.focus, ENGLISH).keys.is_empty()
    });
    assert!(first.expect("the key").caption.title.contains("applies"));
}

#[test]
fn the_copies_of_a_followed_write_are_those_in_the_members_wal_files() {
    let mut unsynced = 0;
    for seed in 1..=16 {
        let mut rng = XorShift64(seed * 7919);
        let members = [3, 5][rng.below(2)];
        let mut run = start(SessionOptions { seed, ..options(members as u32) });
        let [slow, other] = [(); 2].map(|()| 1 + rng.below(members));
        let fault = ["true", "lab kill m3", "lab pause m3"][rng.below(3)];
        exec(
            &mut run,
            &format!("lab disk m{slow} slow 40ms; lab disk m{other} slow 15ms; {fault}; sleep 4"),
        );
        let name = NAMES[rng.below(2)];
        assert_eq!(etcdctl(&mut run, name, "put name Alice").0, 0);
        let index = read(&mut run, name).disk.wal.last_index;
        let (_, steps, reports) = follow(&mut run, name);
        for step in steps.iter().skip(1) {
            let shown = Picture::new(&reports[step.picture.report], &step.picture.focus, ENGLISH);
            assert_eq!(
                shown.empty_parts(&steps, &reports, ENGLISH),
                [Part::Watchers, Part::Snapshots]
            );
            let mut then = replay_to(&run.lab().log(), step.time_us);
            let mut synced = 0;
            for row in &shown.copies.rows {
                let wal = read(&mut then, &row.text).disk.wal;
                let expected = (
                    wal.synced_index >= index,
                    (wal.synced_index + 1..=wal.last_index).contains(&index),
                );
                assert_eq!(
                    (row.tone == Tone::Current, row.is_pending),
                    expected,
                    "{seed}: {step:?}"
                );
                synced += usize::from(expected.0);
                unsynced += usize::from(!expected.0 && step.picture.parts.contains(&Part::Copies));
            }
            let note = format!(
                "Entry {index} is synced on {synced} of {members} voters, {} needed",
                members / 2 + 1
            );
            assert_eq!(shown.copies.note, note);
        }
    }
    assert!(unsynced > 5, "{unsynced}");
}

#[test]
fn a_recovery_replays_the_entries_that_missed_the_batch_commit() {
    let mut replayed_counts = std::collections::BTreeSet::new();
    for puts in 2..=12 {
        let mut run = start(options(3));
        let first_index = read(&mut run, "m2").disk.wal.last_index + 1;
        // Revision 2 is the first put's.
        let index_of = |revision: u64| first_index + revision - 2;
        exec(&mut run, &format!("for i in $(seq {puts}); do etcdctl put k $i; done; lab kill m2"));
        let index_in_file = |run: &mut InProcess| {
            let line = "etcdutl snapshot status /var/lib/etcd/m2.data/member/snap/db -w json";
            let status: serde_json::Value = serde_json::from_str(&exec(run, line).1).expect("JSON");
            index_of(status["revision"].as_u64().expect("a revision").max(1))
        };
        let stored = index_in_file(&mut run);
        // It hears from no leader, so it has only what it has replayed.
        exec(&mut run, "lab cut 'm2|m1,m3'; lab start m2; sleep 0.5; lab stop m2");
        let applied = index_in_file(&mut run);

        let (_, steps, _) = follow(&mut run, "m2");
        let titles = Vec::from_iter(steps.iter().map(|it| it.caption.title.as_str()));
        let replay = match applied - stored {
            0 => " from the database".into(),
            1 => format!(", and replays entry {applied}"),
            _ => format!(", and replays entries {} to {applied}", stored + 1),
        };
        let expected = [
            "m2 starts, and opens its database",
            &format!("m2 reads its write-ahead log, up to entry {}", index_of(puts + 1)),
            &format!("m2 rebuilds its key index{replay}"),
            &format!("From entry {} on, m2 waits for a leader", applied + 1),
        ];
        assert_eq!(titles, expected[..3 + usize::from(applied < index_of(puts + 1))]);
        replayed_counts.insert((applied - stored).min(2));
    }
    assert_eq!(Vec::from_iter(replayed_counts), [0, 1, 2]);
}

#[test]
fn snapshots_are_followed_from_the_leader_to_a_lagging_follower() {
    let mut run = start(options(3));
    let flags = "--snapshot-count=10 --snapshot-catchup-entries=3 --max-wals=1";
    exec(
        &mut run,
        &format!(
            "lab kill m3; lab stop m1; etcd --name m1 --data-dir /var/lib/etcd/m1.data {flags} 2> m1.log &"
        ),
    );
    exec(
        &mut run,
        "lab settle; etcdctl move-leader --endpoints=127.0.0.1:2379,127.0.0.1:22379 $(etcdctl member list | grep m1 | cut -d, -f1)",
    );
    exec(&mut run, "head -c 1400000 /dev/zero | tr '\\0' x > large");
    let mut text = String::new();
    let count_wals = |run: &mut InProcess| {
        read(run, "m1")
            .disk
            .files
            .iter()
            .filter(|it| it.path.contains("0000000000000000-") && it.path.ends_with(".wal"))
            .count()
    };
    exec(
        &mut run,
        "for i in $(seq 46); do etcdctl put large < large; etcdctl compact $((i + 1)); done",
    );
    while count_wals(&mut run) > 0 {
        assert_eq!(exec(&mut run, "etcdctl put small 1").0, 0);
        assert!(run.lab().now() < 60_000_000, "the first WAL file is removed");
    }
    describe(&mut run, "m1", &mut text);
    exec(&mut run, "lab start m3; lab settle");
    describe(&mut run, "m3", &mut text);
    expect_file!["inside_view/snapshots.txt"].assert_eq(&text);
}

#[test]
fn the_verdict_on_a_power_cut_at_any_step_matches_the_key() {
    let mut effects = Vec::new();
    for (members, called, name) in
        [(1, "m1", "m1"), (3, "m1", "m1"), (3, "m2", "m2"), (3, "m2", "m1"), (3, "m1", "m3")]
    {
        let mut run = start(options(members));
        etcdctl(&mut run, called, "put name Alice");
        let (subject, steps, reports) = follow(&mut run, name);
        assert!(steps.len() >= 4);
        let index = read(&mut run, name).disk.wal.last_index;
        let log = run.lab().log();
        for step in steps {
            let cut = subject.power_cut(&step, &reports[step.picture.report]);
            let mut branch = log.until(log.moment_at(cut.time_us));
            let kill = Action::Member { kind: ProcessAction::Kill, member: name.into() };
            branch
                .inputs
                .push(RecordedInput { time_us: cut.time_us, what: SessionInput::Act(kill) });
            let mut run = InProcess::new(Lab::try_new(options(members)).expect("good options"));
            run.replay(&branch);
            run.run_until(cut.time_us + 10_000_000);
            let stopped = read(&mut run, name);
            let caption = cut.describe(&stopped, &crate::facts(&run, 0), ENGLISH);
            let context =
                format!("{members}, {called}, {name}, {}: {caption:?}", step.caption.title);
            println!("{context}");
            assert_eq!(
                caption.detail.contains("its copy survived"),
                stopped.disk.wal.last_index == index,
                "{context}"
            );
            exec(&mut run, &format!("lab start {name}; lab settle; sleep 1"));
            let (effect, code) = cut.outcome(&crate::facts(&run, 0)).expect("a write");
            let is_written = exec(&mut run, "etcdctl get name").1.contains("Alice");
            assert_eq!(effect, if is_written { Effect::Yes } else { Effect::No }, "{context}");
            assert!(code.is_some() && (is_written || code != Some(0)), "{context}");
            effects.push((is_written, code == Some(0)));
        }
    }
    for outcome in [(true, true), (true, false), (false, false)] {
        assert!(effects.contains(&outcome), "{outcome:?} never occurred");
    }
}

#[test]
fn a_damaged_file_is_named() {
    let mut run = start(options(3));
    exec(&mut run, "etcdctl put name Alice; etcdctl put name Bob; lab stop m2; lab stop m3");
    exec(
        &mut run,
        "lab disk m2 rot 70000; sed -i s/Alice/Alica/ /var/lib/etcd/m3.data/member/wal/*.wal",
    );
    let named = |panel: &draw::inside::Panel| {
        Vec::from_iter(
            panel.rows.iter().filter(|it| it.tone == Tone::Damaged).map(|it| it.text.clone()),
        )
    };
    let [flipped, edited] = ["m2", "m3"].map(|name| picture(&read(&mut run, name)));
    assert_eq!((named(&flipped.database), named(&flipped.wal)), (vec!["db".into()], vec![]));
    assert_eq!(named(&edited.wal), ["0000000000000000-0000000000000000.wal"]);
    assert_eq!(edited.wal.note, "Damaged: walpb: crc mismatch");
}

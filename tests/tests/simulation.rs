//! Native simulation tests: etcd's guarantees under random faults and membership changes, with
//! clients that use the whole API, and durability under `kill -9`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc;

use fault_sim::{SimOptions, SimReport, simulate};
use lab::{
    Action, Frame, InProcess, InjectedBug, Lab, LabEvent, MemberBug, ProcessAction, SessionOptions,
    WorldOptions,
};
use test_support::{daily_shares, sample};

const SECOND_US: u64 = 1_000_000;

/// Runs the simulations on all cores and returns the reports in input order.
fn simulate_all(runs: Vec<SimOptions>) -> Vec<SimReport> {
    let next = AtomicUsize::new(0);
    let (sender, receiver) = mpsc::channel();
    std::thread::scope(|scope| {
        for _ in 0..std::thread::available_parallelism().map_or(1, usize::from) {
            let next = &next;
            let sender = sender.clone();
            let runs = &runs;
            scope.spawn(move || {
                loop {
                    let at = next.fetch_add(1, Ordering::Relaxed);
                    let Some(options) = runs.get(at) else { return };
                    sender
                        .send((at, simulate(*options)))
                        .expect("the receiver outlives the threads");
                }
            });
        }
    });
    drop(sender);
    let mut reports: Vec<(usize, SimReport)> = receiver.into_iter().collect();
    reports.sort_by_key(|(at, _)| *at);
    reports.into_iter().map(|(_, report)| report).collect()
}

/// One run of `duration_us` per seed.
fn options_for_seeds(seeds: RangeInclusive<u64>, duration_us: u64) -> Vec<SimOptions> {
    seeds.map(|seed| SimOptions::new(seed, duration_us)).collect()
}

/// One line per failed run.
fn failures(reports: &[SimReport]) -> Vec<String> {
    let failed = reports.iter().filter(|report| !report.failures.is_empty());
    failed.map(|report| format!("seed {}: {:?}", report.seed, report.failures)).collect()
}

#[test]
fn seeds_of_clients_faults_and_membership_changes_break_nothing() {
    let reports = simulate_all(sample(options_for_seeds(1..=80, 30 * SECOND_US), 3));
    let failed = failures(&reports);
    assert!(failed.is_empty(), "{}", failed.join("\n"));
    daily_shares(&reports, 3).iter().for_each(|share| assert_everything_happens(share));
}

fn assert_everything_happens(reports: &[&SimReport]) {
    let sum = |of: fn(&SimReport) -> u64| reports.iter().copied().map(of).sum::<u64>();
    let happened = [
        ("faults", sum(|r| u64::from(r.faults))),
        ("elections", sum(|r| r.tally.elections)),
        ("snapshots installed", sum(|r| r.tally.snapshots_installed)),
        ("members joined", sum(|r| u64::from(r.joined))),
        ("disks lost whole", sum(|r| r.disks.lost)),
        ("crashes at a start", sum(|r| r.disks.crashes_at_start)),
        ("states compared", sum(|r| r.tally.states_compared)),
        ("answers judged", sum(|r| r.tally.judged.answers)),
        ("watch events judged", sum(|r| r.tally.judged.watch_events)),
        ("leases expired", sum(|r| r.tally.judged.leases_expired)),
    ];
    for (label, times) in happened {
        assert!(4 * times > reports.len() as u64, "hardly any {label}: {times}");
    }
    let profiles = BTreeSet::from_iter(reports.iter().map(|report| report.profile.as_str()));
    assert_eq!(Vec::from_iter(profiles), ["3.3", "3.4", "3.5", "3.6", "3.7"]);
    // Every kind of client operation succeeds in at least one run.
    let names: BTreeSet<&str> = reports.iter().flat_map(|r| r.ops.keys().copied()).collect();
    for name in names {
        let done: u64 = reports.iter().filter_map(|r| r.ops.get(name)).map(|op| op.done).sum();
        assert!(done > 0, "'{name}' never succeeded");
    }
}

#[test]
fn a_rolling_upgrade_under_faults_loses_nothing() {
    for seed in 1..=12 {
        let options = SimOptions { upgrades: true, ..SimOptions::new(seed, 40 * SECOND_US) };
        let report = simulate(options);
        assert!(report.failures.is_empty(), "seed {seed}: {:?}", report.failures);
    }
}

#[test]
fn a_simulated_run_is_deterministic() {
    for seed in 3..=8 {
        let options = SimOptions::new(seed, 10 * SECOND_US);
        assert_eq!(simulate(options), simulate(options), "seed {seed}");
    }
}

/// Counts, for each checker and the liveness check, the seeds in which it reported a failure.
fn failures_by_checker(reports: &[SimReport]) -> BTreeMap<String, u32> {
    let mut fired = BTreeMap::new();
    for report in reports {
        let mut names: Vec<&str> = report.failures.iter().map(|text| checker_of(text)).collect();
        names.sort_unstable();
        names.dedup();
        for name in names {
            *fired.entry(name.to_owned()).or_default() += 1;
        }
    }
    fired
}

/// Extracts the checker's name from `NAME at TIME: TEXT` or `liveness: TEXT`.
fn checker_of(failure: &str) -> &str {
    let before = failure.split(':').next().unwrap_or_default();
    before.split(" at ").next().unwrap_or_default()
}

#[test]
fn injected_faults_are_caught() {
    let linearizable = "linearizable history";
    let leases = "lease rules";
    let watches = "watch guarantees";
    let plants: [(InjectedBug, &[&str]); 10] = [
        (
            InjectedBug::LyingDisk { bytes: 400 },
            &["acknowledged writes survive", "leader completeness"],
        ),
        (
            InjectedBug::TamperedEntry { every: 50 },
            &["log matching", "state machine safety", "equal states", linearizable],
        ),
        (InjectedBug::StaleRead { every: 50 }, &["revision order", linearizable]),
        (InjectedBug::WrongValue { every: 20 }, &["serializable reads"]),
        (InjectedBug::DroppedEvent { every: 20 }, &[watches]),
        (InjectedBug::DoubledEvent { every: 20 }, &[watches]),
        (InjectedBug::LeaseTtl { percent: 50 }, &[leases]),
        (InjectedBug::LeaseTtl { percent: 1000 }, &[leases]),
        (InjectedBug::NoCompares, &[linearizable]),
        (InjectedBug::NoHealing, &["liveness"]),
    ];
    for (injected, expected) in plants {
        let mut fired = BTreeMap::new();
        for options in options_for_seeds(1..=12, 20 * SECOND_US) {
            let report = simulate(SimOptions { planted: Some(injected), ..options });
            fired.extend(failures_by_checker(&[report]));
            if expected.iter().all(|name| fired.contains_key(*name)) {
                break;
            }
        }
        for name in expected {
            assert!(fired.contains_key(*name), "{injected:?}: '{name}' found nothing: {fired:?}");
        }
    }
}

/// Injected bugs, a seed that exposes each, and a checker that must report it (empty for any).
const INJECTED_BUGS: [(MemberBug, u64, &str); 7] = [
    (MemberBug::AckBeforeSync, 3, ""),
    (MemberBug::SnapshotWithoutMembers, 1, ""),
    (MemberBug::BackendWithoutIndex, 1, ""),
    (MemberBug::BackendIndexTooHigh, 1, ""),
    (MemberBug::TornTailKept, 1, "no crashes"),
    (MemberBug::BackendWithoutLeases, 1, ""),
    (MemberBug::BackendWithoutCompaction, 3, ""),
];

#[test]
fn injected_member_bugs_are_found() {
    for (bug, seed, expected) in INJECTED_BUGS {
        let injected = Some(InjectedBug::Member(bug));
        let report =
            simulate(SimOptions { planted: injected, ..SimOptions::new(seed, 30 * SECOND_US) });
        let fired = failures_by_checker(std::slice::from_ref(&report));
        println!("{}: seed {seed}: {fired:?}", bug.name());
        assert!(!report.failures.is_empty(), "{} is not found by seed {seed}", bug.name());
        assert!(expected.is_empty() || fired.contains_key(expected), "{bug:?}: {fired:?}");
        // The same run passes without the bug.
        let well = simulate(SimOptions::new(seed, 30 * SECOND_US));
        assert!(well.failures.is_empty(), "seed {seed}: {:?}", well.failures);
    }
}

fn with_bug(options: SimOptions, bug: MemberBug) -> SimOptions {
    SimOptions { planted: Some(InjectedBug::Member(bug)), ..options }
}

#[test]
fn delays_expose_a_read_retry_with_the_same_context() {
    let options = SimOptions::new(758, 30 * SECOND_US);
    let fired =
        failures_by_checker(&[simulate(with_bug(options, MemberBug::ReadRetrySameContext))]);
    assert!(fired.contains_key("linearizable history"), "{fired:?}");
    assert_eq!(simulate(options).failures, Vec::<String>::new());
}

#[test]
fn stress_exposes_etcds_old_bugs_in_leases_watches_and_recovery() {
    for (bug, seed, checker) in [
        (MemberBug::LeaseBeforeApply, 9, "lease rules"),
        (MemberBug::LessorPromotedEarly, 365, "lease rules"),
        (MemberBug::StalledLeaderRenews, 137, "lease rules"),
        (MemberBug::ForceNewClusterAtWalCommit, 515, "equal states"),
        // Each of these is close to a case that its checker excuses.
        (MemberBug::ProgressBeforeEvents, 20, "watch guarantees"),
        (MemberBug::CompactionDropsTombstones, 7, "watch guarantees"),
        (MemberBug::RevokedIdStaysExpired, 8, "lease rules"),
    ] {
        let options = SimOptions::new(seed, 30 * SECOND_US);
        let fired = failures_by_checker(&[simulate(with_bug(options, bug))]);
        assert!(fired.contains_key(checker), "{bug:?}: {fired:?}");
        assert_eq!(simulate(options).failures, Vec::<String>::new());
    }
}

#[test]
fn a_streams_messages_keep_their_order_when_a_paused_member_resumes() {
    // A watch is created just after the resume, on a stream that was opened during the pause.
    assert_eq!(simulate(SimOptions::new(1_000_967, 30 * SECOND_US)).failures, Vec::<String>::new());
}

#[test]
fn rare_but_correct_runs_are_not_reported() {
    let runs = [
        // Late votes elect a leader whose term precedes an entry's commit.
        (3_101_658, true),
        // A joining member takes a removed member's id from a peer that lags.
        (3_102_737, true),
        // Split votes without pre-vote delay the replacement of two members.
        (3_007_825, false),
        // A leader with a hung disk is the only one that can lead, so leases expire late.
        (214, false),
        // The survivor of a power cut is missing from the clients' latest endpoints.
        (636, false),
        // A watch goes to a joiner that was removed before it had any log, and never serves clients.
        (8_630_362, false),
    ];
    let runs = runs
        .map(|(seed, machines)| SimOptions { machines, ..SimOptions::new(seed, 30 * SECOND_US) });
    assert_eq!(failures(&simulate_all(runs.into())), Vec::<String>::new());
}

#[test]
fn members_on_machines_survive_operator_actions() {
    let is_upgrade = |seed| (25..=36).contains(&seed);
    let mut runs: Vec<SimOptions> = options_for_seeds(1..=23, 30 * SECOND_US);
    // Few seeds lose a disk. With this one, each day's sample loses two.
    runs.push(SimOptions::new(43, 30 * SECOND_US));
    runs.extend(options_for_seeds(25..=36, 40 * SECOND_US));
    for options in &mut runs {
        (options.machines, options.upgrades) = (true, is_upgrade(options.seed));
    }
    let reports = simulate_all(sample(runs, 3));
    let failed = failures(&reports);
    assert!(failed.is_empty(), "{}", failed.join("\n"));

    for share in daily_shares(&reports, 3) {
        let lost: u64 =
            share.iter().filter(|it| !is_upgrade(it.seed)).map(|it| it.disks.lost).sum();
        let joined: u32 = share.iter().map(|report| report.joined).sum();
        let scale = 36 / share.len();
        assert!(
            lost as usize * scale > 3 && joined as usize * scale > 10,
            "{lost} lost, {joined} joined"
        );
    }
    for report in reports.iter().filter(|report| is_upgrade(report.seed)) {
        let releases: Vec<&str> = report.releases.iter().map(String::as_str).collect();
        assert_eq!(releases, ["3.6.17"], "seed {}", report.seed);
    }
}

/// Each injected bug and the first seed that exposes it on machines.
const EXPOSING_SEEDS: [(&str, u64); 27] = [
    ("lying-disk", 1),
    ("tampered-entry", 1),
    ("stale-read", 1),
    ("wrong-value", 1),
    ("dropped-event", 1),
    ("doubled-event", 1),
    ("short-leases", 1),
    ("long-leases", 3),
    ("no-compares", 1),
    ("no-healing", 2),
    ("ack-before-sync", 4),
    ("vote-before-sync", 41),
    ("snapshot-without-members", 3),
    ("backend-without-index", 1),
    ("backend-index-too-high", 1),
    ("torn-tail-kept", 11),
    ("purged-too-early", 101),
    ("backend-without-leases", 1),
    ("backend-without-compaction", 2),
    ("rot-not-looked-for", 31),
    ("full-disk-not-noticed", 12),
    ("read-without-quorum", 6),
    ("boastful-candidate", 2),
    ("retried-proposal", 1),
    ("removed-still-counts", 8),
    ("leases-by-wall-clock", 1),
    ("watch-without-past", 1),
];

/// The checkers that must report the bugs that take hundreds of seeds to expose without machines.
const REPORTING_CHECKERS: [(&str, &str); 3] = [
    ("vote-before-sync", "one leader per term"),
    ("purged-too-early", "no crashes"),
    ("rot-not-looked-for", "equal states"),
];

#[test]
fn injected_bugs_are_found_on_machines() {
    // The past bugs of etcd come last, and have tests of their own.
    let mut all = InjectedBug::all();
    all.truncate(all.len() - 8);
    let known: Vec<&str> = all.iter().map(|(name, _)| name.as_str()).collect();
    assert_eq!(EXPOSING_SEEDS.map(|(name, _)| name).to_vec(), known);
    let run = |seed| SimOptions { machines: true, ..SimOptions::new(seed, 30 * SECOND_US) };
    let injected = all.iter().zip(&EXPOSING_SEEDS);
    let injected = injected
        .map(|((_, injected), (_, seed))| SimOptions { planted: Some(*injected), ..run(*seed) });
    for ((name, seed), report) in EXPOSING_SEEDS.iter().zip(simulate_all(injected.collect())) {
        assert!(!report.failures.is_empty(), "{name} is not found by seed {seed}");
        let fired = failures_by_checker(&[report]);
        for (_, checker) in REPORTING_CHECKERS.iter().filter(|(bug, _)| bug == name) {
            assert!(fired.contains_key(*checker), "{name}: {fired:?}");
        }
    }
    // The same runs pass without the bugs.
    let mut seeds = Vec::from(EXPOSING_SEEDS.map(|(_, seed)| seed));
    seeds.sort_unstable();
    seeds.dedup();
    let failed = failures(&simulate_all(seeds.into_iter().map(run).collect()));
    assert!(failed.is_empty(), "{}", failed.join("\n"));
}

/// A settled three-member cluster. With `torn`, a crash may leave a torn write.
fn settled_cluster(seed: u64, torn: bool) -> InProcess {
    let options = SessionOptions { seed, ..SessionOptions::default() };
    let world = WorldOptions { crash_keeps_torn_tail: torn, ..WorldOptions::new(seed) };
    let mut run = InProcess::new(
        Lab::with_hosts(lab::LabConfig { world, ..lab::LabConfig::new(options) })
            .expect("good options"),
    );
    run.run_until(5 * SECOND_US);
    assert!(run.lab().world().is_settled(None), "seed {seed}: not settled after 5 s");
    run
}

fn act_on_all_members(run: &mut InProcess, kind: ProcessAction) {
    for number in 1..=3 {
        let action = Action::Member { kind, member: format!("m{number}") };
        run.lab_mut().try_act(&action).expect("it applies to every member");
    }
}

/// Kills all members at the same instant, restarts them, and lets the cluster settle.
fn crash_and_start(run: &mut InProcess) {
    act_on_all_members(run, ProcessAction::Kill);
    act_on_all_members(run, ProcessAction::Start);
    let now = run.lab().now();
    run.run_until(now + 10 * SECOND_US);
    assert!(run.lab().world().is_settled(None), "not settled 10 s after all had crashed");
}

/// The output of `etcdctl get` through the member on this port.
fn get_key(run: &mut InProcess, port: u16, key: &str) -> String {
    let until = run.lab().now() + 10 * SECOND_US;
    let line = format!("etcdctl --endpoints=127.0.0.1:{port} get {key}");
    let (code, output) = run.exec(&line, until).expect("a get ends within 10 s");
    assert_eq!(code, 0, "{line}: {output}");
    output
}

fn frame(run: &InProcess) -> Frame {
    run.lab().frame(&run.statuses(), 0)
}

/// The synced bytes on each member's disk.
fn durable_bytes(run: &InProcess) -> Vec<u64> {
    frame(run).members.iter().map(|m| m.disk_bytes - m.disk_unsynced_bytes).collect()
}

fn unsynced_bytes(run: &InProcess) -> u64 {
    frame(run).members.iter().map(|m| m.disk_unsynced_bytes).sum()
}

#[test]
fn an_acknowledged_put_outlives_kill_9_of_all_members() {
    for seed in 1..=10 {
        for torn in [false, true] {
            let mut run = settled_cluster(seed, torn);
            let until = run.lab().now() + 10 * SECOND_US;
            let put = run.exec("etcdctl put name Alice", until);
            assert_eq!(put, Some((0, "OK\n".to_owned())), "seed {seed}");
            let before = frame(&run).members.iter().map(|m| m.term).max();
            // Crash immediately, so that nothing more is synced.
            crash_and_start(&mut run);
            let after = frame(&run).members.iter().map(|m| m.term).max();
            assert!(after > before, "seed {seed}: no election, so nothing was started anew");
            for port in [2379, 22379, 32379] {
                assert_eq!(get_key(&mut run, port, "name"), "name\nAlice\n", "seed {seed}, {port}");
            }
            let commits: Vec<u64> = frame(&run).members.iter().map(|m| m.commit).collect();
            assert!(commits.iter().all(|commit| *commit == commits[0]), "{commits:?}");
            assert_eq!(run.lab_mut().world_mut().finish_checks(), &[] as &[String]);
        }
    }
}

/// The outcome of a put that was in flight when all members were killed.
#[derive(Debug)]
struct PutOutcome {
    /// It had been acknowledged before the crash.
    acknowledged: bool,
    /// The client received OK at some point, possibly because the put arrived after the restart.
    received_ok: bool,
    /// Some member synced more bytes after the put was entered, not necessarily the put's.
    durable: bool,
    /// Bytes written since the put was entered that the crash may lose.
    unsynced_bytes: u64,
    value: String,
}

/// The period in which crash points are tried. A put takes about 30 ms.
const CRASH_WINDOW_US: u64 = 60_000;

/// Enters a put, advances `events` instants, kills and restarts all members, and reads the key.
/// Returns `None` if the crash would come after [`CRASH_WINDOW_US`].
fn crash_during_put(seed: u64, torn: bool, events: usize) -> Option<PutOutcome> {
    let mut run = settled_cluster(seed, torn);
    let durable_before = durable_bytes(&run);
    let unsynced_before = unsynced_bytes(&run);
    let exec = run.lab_mut().try_exec("client", "etcdctl put name Alice").expect("a host");
    let until = run.lab().now() + CRASH_WINDOW_US;
    run.set_width_us(1);
    for _ in 0..events {
        if !run.run_window(until) {
            return None;
        }
    }
    run.set_width_us(u64::MAX);
    let acknowledged = has_received_ok(&mut run, exec);
    let durable = durable_bytes(&run) != durable_before;
    let unsynced_bytes = unsynced_bytes(&run).saturating_sub(unsynced_before);
    crash_and_start(&mut run);
    let received_ok = acknowledged || has_received_ok(&mut run, exec);
    let value = get_key(&mut run, 22379, "name");
    for port in [2379, 32379] {
        assert_eq!(get_key(&mut run, port, "name"), value, "members disagree: seed {seed}");
    }
    assert_eq!(run.lab_mut().world_mut().finish_checks(), &[] as &[String]);
    Some(PutOutcome { acknowledged, received_ok, durable, unsynced_bytes, value })
}

fn has_received_ok(run: &mut InProcess, exec: u64) -> bool {
    run.take_events()
        .iter()
        .any(|event| matches!(event, LabEvent::Done { exec: ended, code: 0, .. } if *ended == exec))
}

#[test]
fn a_put_killed_at_any_instant_is_lost_while_unsynced_and_kept_once_acknowledged() {
    let mut lost_to_tears = 0;
    for (seed, torn) in [(1, false), (2, false), (3, true), (4, true)] {
        let fates: Vec<PutOutcome> =
            (0..500).map_while(|events| crash_during_put(seed, torn, events)).collect();
        for (events, outcome) in fates.iter().enumerate() {
            let is_stored = outcome.value == "name\nAlice\n";
            assert!(
                is_stored || outcome.value.is_empty(),
                "seed {seed}, {events} events: {outcome:?}"
            );
            assert!(
                is_stored || !outcome.received_ok,
                "seed {seed}: lost after {events}: {outcome:?}"
            );
            // An unsynced, unacknowledged put may survive only in a torn tail that holds its whole
            // record.
            let explained =
                outcome.received_ok || outcome.durable || (torn && outcome.unsynced_bytes > 0);
            assert!(
                explained || !is_stored,
                "seed {seed}: from nowhere after {events}: {outcome:?}"
            );
        }
        let count =
            |of: &dyn Fn(&PutOutcome) -> bool| fates.iter().filter(|outcome| of(outcome)).count();
        let lost = count(&|outcome| outcome.value.is_empty() && outcome.unsynced_bytes > 0);
        let kept = count(&|outcome| outcome.acknowledged);
        println!(
            "seed {seed}, torn writes {torn}: killed at {} instants; \
             {lost} lost the unsynced put, {kept} came after its acknowledgement",
            fates.len()
        );
        // With torn writes, a crash may happen to keep everything, so count across seeds.
        lost_to_tears += if torn { lost } else { 0 };
        assert!(torn || lost > 0, "seed {seed}: no crash came between write and sync: {fates:?}");
        assert!(kept > 0, "seed {seed}: no crash came after the acknowledgement: {fates:?}");
    }
    assert!(lost_to_tears > 0, "no torn write was lost");
}

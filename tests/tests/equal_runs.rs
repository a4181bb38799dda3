//! Determinism tests. The same seed and inputs produce the same run natively, in a single browser
//! worker and with one worker per member, regardless of window width and pauses.

use std::time::Instant;

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::plan::Step::{Exec, KillLeader, Run, StartVictim};
use etcd_lab_tests::plan::{Outcome, Step, WindowPolicy, run_native, run_on_page};
use test_support::sample;

const SEEDS: std::ops::Range<u64> = 1..21;
/// Only one in this many seeds runs on the page.
const SAMPLING_STEP: usize = 20;

/// Kills the leader during a put and restarts it, with console commands at each stage.
/// `lab why` tries to start it.
const PLAN: [Step; 10] = [
    Run(3000),
    Exec("etcdctl put k v"),
    Exec("etcdctl --endpoints=127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379 get k"),
    KillLeader,
    Run(6000),
    Exec("for name in m1 m2 m3; do lab why member $name; done"),
    StartVictim,
    Exec("for n in 1 2 3; do etcdctl --endpoints=127.0.0.1:22379 put k$n \"$RANDOM\"; done"),
    Exec("lab settle && etcdctl get --prefix k -w json | jq -c '.header.revision, .kvs'"),
    Run(9000),
];

fn assert_valid_outcome(outcome: &Outcome, label: &str) {
    assert_eq!(outcome.trace_hash.len(), 16, "{label}: {outcome:?}");
    assert!(outcome.events > 500, "{label}: {outcome:?}");
    assert_eq!(outcome.violations, Vec::<String>::new(), "{label}");
    assert!(!outcome.victim.is_empty(), "{label}: nobody was killed");
}

fn assert_pages_match_native(members: u32) {
    let lab = LabPage::start();
    let start = Instant::now();
    let seeds = sample(SEEDS, SAMPLING_STEP);
    let pages = 2 * seeds.len();
    for seed in seeds {
        let native = run_native(seed, members, &PLAN, WindowPolicy::Widest);
        assert_valid_outcome(&native, &format!("seed {seed} natively"));
        for workers in ["", "&workers=0"] {
            let query = format!("?seed={seed}&members={members}{workers}");
            open_paused(&lab, &query);
            let (page, _) = run_on_page(&lab, &PLAN, false);
            assert_eq!(page, native, "{query}");
        }
        lab.assert_clean();
    }
    println!("{members} members, {pages} pages: {:.1} s", start.elapsed().as_secs_f64());
}

#[test]
fn seeds_of_three_members_run_alike_natively_in_one_worker_and_in_three() {
    assert_pages_match_native(3);
}

#[test]
fn seeds_of_five_members_run_alike_natively_in_one_worker_and_in_five() {
    assert_pages_match_native(5);
}

#[test]
fn different_seeds_and_sizes_are_different_runs() {
    let mut hashes: Vec<String> = Vec::new();
    for members in [3, 5] {
        for seed in SEEDS {
            hashes.push(run_native(seed, members, &PLAN, WindowPolicy::Widest).trace_hash);
        }
    }
    hashes.sort();
    hashes.dedup();
    assert_eq!(hashes.len(), 40, "a hash that says the same of everything proves nothing");
}

#[test]
fn windows_of_any_width_make_the_same_run() {
    for (seed, members) in [(7, 3), (7, 5)] {
        let widest = run_native(seed, members, &PLAN, WindowPolicy::Widest);
        assert_valid_outcome(&widest, "widest windows");
        for windows in [
            WindowPolicy::AtMost(1),
            WindowPolicy::AtMost(1_333),
            WindowPolicy::AtMost(4_999),
            WindowPolicy::Random,
        ] {
            let other = run_native(seed, members, &PLAN, windows);
            assert_eq!(other, widest, "seed {seed}, {members} members, {windows:?}");
        }
    }
}

#[test]
fn pauses_speeds_and_steps_on_the_page_do_not_change_the_run() {
    let lab = LabPage::start();
    for (members, workers) in sample([(3, ""), (5, ""), (3, "&workers=0")], 2) {
        let native = run_native(7, members, &PLAN, WindowPolicy::Widest);
        let query = format!("?seed=7&members={members}{workers}");
        open_paused(&lab, &query);
        let (page, paused) = run_on_page(&lab, &PLAN, true);
        assert_eq!(page, native, "{query}, paused before {paused:?} ms");
        let moments = [3000, 6000, 9000];
        assert_eq!(paused.len(), moments.len());
        for (at, until) in paused.iter().zip(moments) {
            assert!(until - 3000 < *at && *at < until, "{query}: paused at {paused:?} ms");
        }
    }
    lab.assert_clean();
}

/// On a busy machine, a running cluster could pass the plan's first moment before the plan begins.
fn open_paused(lab: &LabPage, query: &str) {
    lab.goto(query);
    let script = "(async () => {
        while (!window.etcdlab) await new Promise((done) => setTimeout(done, 5));
        await etcdlab.ready;
        await etcdlab.act({kind: 'hold'});
        // It moves the members to their workers at once.
        await etcdlab.workers();
    })()";
    lab.await_promise(script, vec![]);
}

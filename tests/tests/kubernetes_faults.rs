//! Kubernetes under faults: no acknowledged write is lost, and every controller converges.

use fault_sim::{SimOptions, simulate};
use lab::InjectedBug;

fn run_seed(seed: u64, injected_bug: Option<InjectedBug>) -> Vec<String> {
    let options =
        SimOptions { kubernetes: true, planted: injected_bug, ..SimOptions::new(seed, 8_000_000) };
    let report = simulate(options);
    let done: u64 = report.ops.values().map(|count| count.done).sum();
    assert!(
        injected_bug.is_some() || done > 0 && report.faults > 0,
        "seed {seed}: nothing has happened"
    );
    report.failures
}

#[test]
fn objects_survive_and_controllers_converge() {
    for seed in [3, 4] {
        assert_eq!(run_seed(seed, None), Vec::<String>::new(), "seed {seed}");
    }
}

/// If the API server's watches lose events, controllers keep deleted objects or miss existing ones.
#[test]
fn controllers_that_miss_events_are_found() {
    let failures = run_seed(3, Some(InjectedBug::DroppedEvent { every: 20 }));
    for prefix in ["objects: ", "controllers: "] {
        assert!(failures.iter().any(|text| text.starts_with(prefix)), "{prefix}: {failures:?}");
    }
}

/// One of two concurrent updates must be refused. Without its compare, the server lets the later
/// one win and loses the other.
#[test]
fn updates_lost_without_compares_are_found() {
    let failures = run_seed(3, Some(InjectedBug::NoCompares));
    let is_lost = |text: &String| text.contains("has lost the updates");
    assert!(failures.iter().any(is_lost), "{failures:?}");
}

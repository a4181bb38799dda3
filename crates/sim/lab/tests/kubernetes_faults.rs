//! Kubernetes under faults: nothing that was acknowledged is lost, and every controller comes to rest.

use lab::{Planted, SimOptions, simulate};

fn run(seed: u64, planted: Option<Planted>) -> Vec<String> {
    let options = SimOptions { kubernetes: true, planted, ..SimOptions::new(seed, 8_000_000) };
    let report = simulate(options);
    let done: u64 = report.ops.values().map(|count| count.done).sum();
    assert!(
        planted.is_some() || done > 0 && report.faults > 0,
        "seed {seed}: nothing has happened"
    );
    report.failures
}

#[test]
fn objects_survive_and_controllers_come_to_rest() {
    for seed in [3, 4] {
        assert_eq!(run(seed, None), Vec::<String>::new(), "seed {seed}");
    }
}

/// Watches of the API server that lose an event leave controllers with what is gone, or without what is there.
#[test]
fn controllers_that_miss_events_are_found() {
    let failures = run(3, Some(Planted::DroppedEvent { every: 20 }));
    for what in ["objects: ", "controllers: "] {
        assert!(failures.iter().any(|text| text.starts_with(what)), "{what}: {failures:?}");
    }
}

/// Of two who change the same object one must be refused. A server that writes without its compare lets the later one
/// win, and the other's change is lost.
#[test]
fn updates_that_nobody_compares_are_found() {
    let failures = run(3, Some(Planted::NoCompares));
    let is_lost = |text: &String| text.contains("has lost the updates");
    assert!(failures.iter().any(is_lost), "{failures:?}");
}

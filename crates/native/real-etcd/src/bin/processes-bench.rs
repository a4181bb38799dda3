//! Measures three processes of `etcd-lab etcd` beside three of real etcd, with the same client, the
//! same disk and real syncs, for `cargo xtask bench processes`.
//!
//! Usage: `processes-bench OUR_ETCD REAL_ETCD DATA_DIR [LOAD IN_FLIGHT]`. The two take turns, because
//! a machine's speed drifts, and every run has a new cluster. All figures are medians.

use std::path::Path;
use std::time::Duration;

use frame::LoadKind;
use real_etcd::{Measurement, RealCluster, measure};
use tokio::task::LocalSet;

const MEMBERS: usize = 3;
const ROUNDS: usize = 3;
const MEASURE_DURATION: Duration = Duration::from_secs(3);

struct Run {
    measurement: Measurement,
    /// Of the largest member, at the end.
    resident_bytes: u64,
    version: String,
}

fn main() -> Result<(), String> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [ours, real, dir, load @ ..] = &arguments[..] else {
        return Err("usage: processes-bench OUR_ETCD REAL_ETCD DATA_DIR [LOAD IN_FLIGHT]".into());
    };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let (runtime, tasks) = (runtime.map_err(|error| error.to_string())?, LocalSet::new());
    let is_wanted =
        |(kind, _): &(LoadKind, u32)| !load.is_empty() || *kind != LoadKind::SerializableGet;
    for (kind, in_flight) in LoadKind::chosen(load)?.into_iter().filter(is_wanted) {
        let mut rounds = Vec::new();
        for _ in 0..ROUNDS {
            let run = |program| {
                tasks.block_on(&runtime, run(Path::new(program), Path::new(dir), kind, in_flight))
            };
            rounds.push([run(real)?, run(ours)?]);
        }
        print_report(&kind.what(in_flight), &rounds);
    }
    Ok(())
}

async fn run(program: &Path, dir: &Path, kind: LoadKind, in_flight: u32) -> Result<Run, String> {
    let cluster = RealCluster::start_in(dir, program, MEMBERS, &[]).await;
    let cluster = cluster.map_err(|error| error.to_string())?;
    let measurement = measure(&cluster, kind, in_flight, MEASURE_DURATION)
        .await
        .map_err(|status| status.to_string())?;
    let resident_bytes = cluster.resident_bytes().into_iter().max().unwrap_or(0);
    Ok(Run { measurement, resident_bytes, version: cluster.version().into() })
}

fn print_report(label: &str, rounds: &[[Run; 2]]) {
    let median = |figure: &dyn Fn(&[Run; 2]) -> f64| {
        let mut figures: Vec<f64> = rounds.iter().map(figure).collect();
        figures.sort_by(f64::total_cmp);
        figures[figures.len() / 2]
    };
    for (side, name) in ["real etcd", "etcd-lab as"].into_iter().enumerate() {
        let ratio =
            median(&|round| round[side].measurement.per_second / round[0].measurement.per_second);
        println!(
            "row\t{label}\t{:.0} /s = {ratio:.2} x real\t{name} {}: p99 {:.1} ms, {:.2} µs of CPU each, {:.0} MB",
            median(&|round| round[side].measurement.per_second),
            rounds[0][side].version,
            median(&|round| round[side].measurement.p99.as_secs_f64() * 1e3),
            median(&|round| round[side].measurement.cpu.as_secs_f64() * 1e6),
            median(&|round| round[side].resident_bytes as f64 / 1e6),
        );
    }
}

//! Measures three processes of `etcd-lab etcd` beside three of real etcd, with the same client, the
//! same disk and real syncs, for `cargo xtask bench processes`.
//!
//! The two take turns, because a machine's speed drifts, and every run has a new cluster. All figures
//! are medians. Without a load, it also measures the start of `etcd-lab up`.

use std::io::{self, BufRead, BufReader};
use std::num::NonZeroU32;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use clap::Parser;
use frame::LoadKind;
use real_etcd::{Measurement, RealCluster, measure, measure_go_client, resident_bytes};
use tokio::task::LocalSet;

const STARTS: usize = 7;
const UP_ARGUMENTS: [&str; 4] = ["up", "--json", "--client-port=0", "--port=0"];
const MEMBERS: usize = 3;
const ROUNDS: usize = 3;
const MEASURE_DURATION: Duration = Duration::from_secs(3);

struct Run {
    measurement: Measurement,
    /// For one request or event, if the client was the Go one.
    client_cpu: Option<Duration>,
    /// Of the largest member, at the end.
    resident_bytes: u64,
    version: String,
}

#[derive(Parser)]
struct Arguments {
    our_etcd: PathBuf,
    real_etcd: PathBuf,
    data_dir: PathBuf,
    /// Only this load: put, get, serializable-get, txn or watch
    #[arg(requires = "in_flight")]
    load: Option<LoadKind>,
    /// Its number of requests in flight
    in_flight: Option<NonZeroU32>,
    /// A program that generates the load with etcd's Go client
    go_client: Option<PathBuf>,
}

fn main() -> Result<(), String> {
    let arguments = Arguments::parse();
    let [ours, real, dir] =
        [&arguments.our_etcd, &arguments.real_etcd, &arguments.data_dir].map(Path::new);
    let go_client = arguments.go_client.as_deref();
    let load = arguments.load.zip(arguments.in_flight);

    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| error.to_string())?;
    let tasks = LocalSet::new();
    if load.is_none() {
        tasks.block_on(&runtime, measure_starts(ours, real, dir)).map_err(|it| it.to_string())?;
    }
    let is_wanted =
        |(kind, _): &(LoadKind, u32)| load.is_some() || *kind != LoadKind::SerializableGet;
    for (kind, in_flight) in LoadKind::chosen(load).into_iter().filter(is_wanted) {
        let mut rounds = Vec::new();
        for _ in 0..ROUNDS {
            let run = |program| {
                tasks
                    .block_on(&runtime, run(program, dir, (kind, in_flight), go_client))
                    .map_err(|error| error.to_string())
            };
            rounds.push([run(real)?, run(ours)?]);
        }
        print_report(&kind.what(in_flight), &rounds);
    }
    Ok(())
}

async fn run(
    program: &Path,
    dir: &Path,
    load: (LoadKind, u32),
    go_client: Option<&Path>,
) -> io::Result<Run> {
    let cluster = RealCluster::start_in(dir, program, MEMBERS, &[]).await?;
    let (measurement, client_cpu) = if let Some(client) = go_client {
        let (measurement, cpu) = measure_go_client(client, &cluster, load, MEASURE_DURATION)?;
        (measurement, Some(cpu))
    } else {
        let measured = measure(&cluster, load.0, load.1, MEASURE_DURATION).await;
        (measured.map_err(|status| io::Error::other(status.to_string()))?, None)
    };
    let resident_bytes = cluster.resident_bytes().into_iter().max().unwrap_or(0);
    Ok(Run { measurement, client_cpu, resident_bytes, version: cluster.version().into() })
}

/// The time to a leader, and the memory of all processes at that moment.
async fn measure_starts(ours: &Path, real: &Path, dir: &Path) -> io::Result<()> {
    let mut real_starts = Vec::new();
    let mut our_starts = Vec::new();
    for _ in 0..STARTS {
        let start = Instant::now();
        let cluster = RealCluster::start_in(dir, real, MEMBERS, &[]).await?;
        real_starts.push((start.elapsed(), cluster.resident_bytes().iter().sum::<u64>()));
        drop(cluster);
        let start = Instant::now();
        let mut up = Command::new(ours.canonicalize()?);
        let mut up = up.args(UP_ARGUMENTS).stdout(Stdio::piped()).spawn()?;
        let ready = BufReader::new(up.stdout.as_mut().expect("piped")).lines().next();
        our_starts.push((start.elapsed(), resident_bytes(up.id()).unwrap_or(0)));
        up.kill().and_then(|()| up.wait())?;
        ready.ok_or_else(|| io::Error::other("etcd-lab up has ended"))??;
    }
    for (name, starts) in [("three of real etcd", real_starts), ("etcd-lab up", our_starts)] {
        let time_ms = median(starts.iter().map(|(time, _)| time.as_secs_f64() * 1e3));
        let megabytes = median(starts.iter().map(|(_, bytes)| *bytes as f64 / 1e6));
        println!("row\tstart, to a leader\t{time_ms:.0} ms\t{name}: {megabytes:.0} MB");
    }
    Ok(())
}

fn median(figures: impl Iterator<Item = f64>) -> f64 {
    let mut figures: Vec<f64> = figures.collect();
    figures.sort_by(f64::total_cmp);
    figures[figures.len() / 2]
}

fn print_report(label: &str, rounds: &[[Run; 2]]) {
    let median = |figure: &dyn Fn(&[Run; 2]) -> f64| median(rounds.iter().map(figure));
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
    if rounds[0][1].client_cpu.is_some() {
        let client_s = |round: &[Run; 2]| round[1].client_cpu.unwrap_or_default().as_secs_f64();
        let cores = std::thread::available_parallelism().map_or(1, usize::from) as f64;
        println!(
            "row\t{label}\tat most {:.2} x real\tif the servers cost nothing: the client takes {:.2} µs each",
            median(&|round| cores / client_s(round) / round[0].measurement.per_second),
            median(&client_s) * 1e6,
        );
    }
}

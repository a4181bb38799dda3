//! `etcd-lab bench`: measures the lab's throughput and memory use in one process.
//!
//! Each result is one line, `name: value unit`, which `cargo xtask bench` parses.

use std::num::NonZeroU32;
use std::time::Instant;

use anyhow::{Error, Result};
use lab::{InProcess, LOAD_VALUE_BYTES, Lab, Load, LoadKind, SessionOptions};
use prover::session::LEADER_TIMEOUT_US;

use crate::args::OptionKind;
use crate::output::{Progress, outln};

/// The number of revisions whose memory use is measured.
const REVISIONS: u64 = 100_000;

pub(crate) const EXAMPLES: &str = "\
Examples:
  etcd-lab bench
  etcd-lab bench --seconds 5 put 100";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Run only this load: put, get, serializable-get, txn or watch
    #[arg(requires = "in_flight")]
    load: Option<LoadKind>,
    /// Number of concurrent requests
    in_flight: Option<NonZeroU32>,
    /// Duration of each measurement
    #[arg(long, number(), default_value_t = 2)]
    seconds: u64,
    /// Number of etcd members, 1 to 7
    #[arg(long, value_name = "N", default_value_t = 3)]
    members: u32,
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    let chosen = args.load.zip(args.in_flight);
    let loads = LoadKind::chosen(chosen);
    let seconds = args.seconds as f64;
    let members = args.members;

    let build = if cfg!(debug_assertions) { "debug" } else { "release" };
    outln!(
        "etcd-lab bench: {} in one process, {build} build, {LOAD_VALUE_BYTES} B values,",
        crate::output::count(members as usize, "member")
    )?;
    outln!("5 ms links and disks in virtual time; no network, no fsync, no gRPC")?;
    let options = SessionOptions { members, ..SessionOptions::default() };
    let total = loads.len() + if chosen.is_none() { 2 } else { 0 };
    let progress = Progress::bar(total as u64, "measurements");
    if chosen.is_none() {
        // Memory comes first: later, memory freed by other sessions would be reused and not counted.
        measure_memory(&options)?;
        progress.advance();
        measure_idle(&options, seconds)?;
        progress.advance();
    }
    for (kind, in_flight) in loads {
        measure_load(&options, kind, in_flight, seconds)?;
        progress.advance();
    }
    Ok(0)
}

/// Starts a cluster and runs it until it has a leader.
fn start_cluster(options: &SessionOptions) -> Result<InProcess> {
    let mut session = InProcess::new(Lab::try_new(options.clone())?);
    session.run_to_first_leader(LEADER_TIMEOUT_US).map_err(Error::msg)?;
    Ok(session)
}

fn measure_idle(options: &SessionOptions, seconds: f64) -> Result<()> {
    let mut session = start_cluster(options)?;
    let started = Instant::now();
    let before = session.lab().now();
    let events = session.lab().world().events();
    while started.elapsed().as_secs_f64() < seconds {
        let now = session.lab().now();
        session.run_until(now + 10_000_000);
    }
    let wall = started.elapsed().as_secs_f64();
    outln!(
        "idle: {:.0} times real time, {:.0} events/s",
        (session.lab().now() - before) as f64 / 1e6 / wall,
        (session.lab().world().events() - events) as f64 / wall,
    )?;
    Ok(())
}

fn measure_load(
    options: &SessionOptions,
    kind: LoadKind,
    in_flight: u32,
    seconds: f64,
) -> Result<()> {
    let mut session = start_cluster(options)?;
    let endpoints = session.lab().endpoints();
    session.lab_mut().add_load(Load::of(kind, endpoints, in_flight));
    while !session.lab().load().is_some_and(Load::is_ready) {
        let now = session.lab().now();
        session.run_until(now + 100_000);
    }
    let done = |session: &InProcess| session.lab().load().map_or(0, Load::acknowledged);
    let started = Instant::now();
    let before = done(&session);
    let at = session.lab().now();
    while started.elapsed().as_secs_f64() < seconds {
        let now = session.lab().now();
        session.run_until(now + 100_000);
    }
    let wall = started.elapsed().as_secs_f64();
    outln!(
        "{}: {:.0} /s, {:.1} times real time",
        kind.what(in_flight),
        (done(&session) - before) as f64 / wall,
        (session.lab().now() - at) as f64 / 1e6 / wall,
    )?;
    let failed = session.lab().load().map_or(0, Load::failed);
    if failed > 0 {
        outln!("{} failed: {failed}", kind.what(in_flight))?;
    }
    Ok(())
}

/// Measures how much the resident memory grows over many puts. This includes the stores, logs and
/// simulated disks of all members, and the simulator's own records.
fn measure_memory(options: &SessionOptions) -> Result<()> {
    let mut session = start_cluster(options)?;
    let endpoints = session.lab().endpoints();
    session.lab_mut().add_load(Load::of(LoadKind::Put, endpoints, 500));
    let run_to = |session: &mut InProcess, puts: u64| {
        while session.lab().load().is_some_and(|load| load.acknowledged() < puts) {
            let now = session.lab().now();
            session.run_until(now + 100_000);
        }
    };
    run_to(&mut session, REVISIONS / 10);
    let Some(before) = resident_bytes() else { return Ok(()) };
    run_to(&mut session, REVISIONS / 10 + REVISIONS);
    let bytes = resident_bytes().unwrap_or(before).saturating_sub(before);
    outln!(
        "memory of 100,000 revisions: {:.0} MB, all {} members and their disks",
        bytes as f64 / 1e6,
        options.members
    )?;
    Ok(())
}

fn resident_bytes() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    line.trim().strip_suffix("kB")?.trim().parse::<u64>().ok().map(|kib| kib * 1024)
}

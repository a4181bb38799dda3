//! `etcd-lab sim`: many seeds of clients, faults and membership changes under all checkers.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc;

use frame::Scene;
use lab::{DiskTally, OpCount, Planted, SimOptions, SimReport, simulate, simulate_scene};

use crate::args::Args;
use crate::scenes;

pub(crate) fn run(words: &[String]) -> Result<u8, String> {
    let args = Args::parse(
        words,
        &[
            "seeds",
            "for",
            "seed",
            "each",
            "refusals",
            "planted",
            "upgrades",
            "machines",
            "kubernetes",
            "scene",
            "log",
        ],
    )?;
    args.no_rest()?;
    let (first, last) = seeds(&args)?;
    let duration_us = args.time_us("for")?.unwrap_or(60_000_000);
    // With a few seeds each run tells of itself.
    let each = last - first < args.number("each", 20)?;
    let started = std::time::Instant::now();
    let mut sum = Sum::default();
    let (mut passed, mut failed) = (0u64, 0u64);
    let each_fault = args.text("planted") == Some("each");
    let options = SimOptions {
        planted: if each_fault { None } else { planted(&args)? },
        upgrades: args.number("upgrades", 0)? > 0,
        machines: args.number("machines", 0)? > 0,
        kubernetes: args.number("kubernetes", 0)? > 0,
        ..SimOptions::new(first, duration_us)
    };
    let scene = args.text("scene").map(|name| scene(name, options)).transpose()?;
    if each_fault {
        return Ok(find_each(last, options));
    }
    let log_lines = args.number("log", 0)? as usize;
    let again = ["planted", "upgrades", "machines", "kubernetes", "scene"]
        .map(|name| args.text(name).map_or(String::new(), |value| format!(" --{name} {value}")));
    let again = again.concat();
    for report in run_all(last, options, scene.as_ref()) {
        sum.add(&report);
        if each {
            println!("{}", line(&report));
        }
        if report.failures.is_empty() {
            passed += 1;
            continue;
        }
        failed += 1;
        println!("seed {} ({} members, {}):", report.seed, report.members, report.profile);
        for failure in report.failures.iter().take(5) {
            println!("  {failure}");
        }
        let skip = report.log.len().saturating_sub(log_lines);
        for line in &report.log[skip..] {
            println!("  {:>10.3} ms {:<7} {}", line.time_us as f64 / 1e3, line.actor, line.text);
        }
        let seconds = duration_us / 1_000_000;
        println!("  replay: etcd-lab sim --seeds {0}..{0} --for {seconds}s{again}", report.seed);
    }
    sum.print(started.elapsed().as_secs_f64(), args.number("refusals", 12)? as usize);
    println!("{passed} passed, {failed} failed");
    Ok(u8::from(failed > 0))
}

/// One run in one line.
fn line(report: &SimReport) -> String {
    let tally = &report.tally;
    let ops: u64 = report.ops.values().map(|count| count.done).sum();
    format!(
        "seed {}: {} members and {} more, {} to {}, {} faults, {} elections, {} snapshots installed, {ops} \
         ops, {} entries, {} watches with {} events, {} leases expired, {} violations, {}",
        report.seed,
        report.members,
        report.joined,
        report.profile,
        report.releases.iter().cloned().collect::<Vec<_>>().join("+"),
        report.faults,
        tally.elections,
        tally.snapshots_installed,
        tally.judged.entries,
        tally.judged.watches,
        tally.judged.watch_events,
        tally.judged.leases_expired,
        report.failures.len(),
        report.trace_hash,
    )
}

/// All runs together.
#[derive(Default)]
struct Sum {
    runs: u64,
    time_us: u64,
    events: u64,
    faults: u64,
    joined: u64,
    elections: u64,
    snapshots: u64,
    states: u64,
    entries: u64,
    answers: u64,
    not_judged: u64,
    watches: u64,
    watch_events: u64,
    leases: u64,
    tombstones_lost: u64,
    disks: DiskTally,
    ops: BTreeMap<&'static str, OpCount>,
    refusals: BTreeMap<String, u64>,
}

impl Sum {
    fn add(&mut self, report: &SimReport) {
        let tally = &report.tally;
        self.runs += 1;
        self.disks.add(&report.disks);
        self.time_us += report.time_us;
        self.events += report.events;
        self.faults += u64::from(report.faults);
        self.joined += u64::from(report.joined);
        self.elections += tally.elections;
        self.snapshots += tally.snapshots_installed;
        self.states += tally.states_compared;
        self.entries += tally.judged.entries;
        self.answers += tally.judged.answers;
        self.not_judged += tally.judged.not_judged;
        self.watches += tally.judged.watches;
        self.watch_events += tally.judged.watch_events;
        self.leases += tally.judged.leases_expired;
        self.tombstones_lost += tally.judged.tombstones_lost;
        for (text, times) in &report.refusals {
            *self.refusals.entry(text.clone()).or_default() += times;
        }
        for (name, count) in &report.ops {
            let sum = self.ops.entry(name).or_default();
            sum.done += count.done;
            sum.failed += count.failed;
            sum.unknown += count.unknown;
        }
    }

    fn print(&self, wall: f64, refusals_shown: usize) {
        println!("operations (done, failed, unknown):");
        for (name, count) in &self.ops {
            println!("  {name:<20} {:>9} {:>8} {:>8}", count.done, count.failed, count.unknown);
        }
        println!("refusals:");
        let mut refusals: Vec<(&String, &u64)> = self.refusals.iter().collect();
        refusals.sort_by_key(|(_, times)| std::cmp::Reverse(**times));
        for (text, times) in refusals.iter().take(refusals_shown) {
            println!("  {times:>9} {text}");
        }
        println!(
            "{} faults, {} elections, {} snapshots installed, {} members joined",
            self.faults, self.elections, self.snapshots, self.joined
        );
        let disks = &self.disks;
        println!(
            "disks: {} crashes between operations and {} between those of a start, {} torn tails, {} \
             writes without room, {} lost whole, {} bits rotten, {} starts over rot refused, {} over \
             harmless rot",
            disks.crashes_between_ops,
            disks.crashes_at_start,
            disks.torn_tails,
            disks.full,
            disks.lost,
            disks.rotten,
            disks.refused,
            disks.harmless
        );
        println!(
            "judged: {} entries, {} answers ({} not), {} watches with {} events, {} leases expired, \
             {} state digests; {} deletions lost to etcd's issue 18089",
            self.entries,
            self.answers,
            self.not_judged,
            self.watches,
            self.watch_events,
            self.leases,
            self.states,
            self.tombstones_lost
        );
        let virtual_s = self.time_us as f64 / 1e6;
        println!(
            "{} runs, {} events, {virtual_s:.0} virtual seconds in {wall:.1} s ({:.0} times real time)",
            self.runs,
            self.events,
            virtual_s / wall.max(1e-9),
        );
    }
}

/// `A..B`, both inclusive, or one seed.
fn seeds(args: &Args) -> Result<(u64, u64), String> {
    let text = args.text("seeds").or(args.text("seed")).unwrap_or("1..100");
    let bad = || format!("--seeds: '{text}' is not a range such as 1..200");
    let (first, last) = text.split_once("..").unwrap_or((text, text));
    let first: u64 = first.parse().map_err(|_| bad())?;
    let last: u64 = last.trim_start_matches('=').parse().map_err(|_| bad())?;
    if first > last { Err(bad()) } else { Ok((first, last)) }
}

/// A cluster to simulate in place of a drawn one.
fn scene(name: &str, options: SimOptions) -> Result<Scene, String> {
    let scene = scenes::find(name)?.scene;
    let SimOptions { planted, upgrades, machines, kubernetes, .. } = options;
    if planted.is_some() || upgrades || machines || kubernetes {
        return Err("--scene says what the cluster is: no other option can".into());
    }
    if !scene.options.kubernetes || scene.options.machines.is_empty() {
        return Err(format!("--scene: {name} is no Kubernetes cluster on machines, as kubeadm is"));
    }
    Ok(scene)
}

/// A fault that is to be found, by name.
fn planted(args: &Args) -> Result<Option<Planted>, String> {
    let Some(name) = args.text("planted") else { return Ok(None) };
    let all = Planted::all();
    let found = all.iter().find(|(known, _)| known == name).map(|(_, planted)| *planted);
    found.map(Some).ok_or_else(|| {
        let names: Vec<&str> = all.iter().map(|(name, _)| name.as_str()).collect();
        format!("--planted: there is no fault named '{name}': each, {}", names.join(", "))
    })
}

/// Looks for each planted fault with one seed after the other, and tells how many it took.
fn find_each(last: u64, options: SimOptions) -> u8 {
    let mut missed = 0;
    for (name, planted) in Planted::all() {
        let run = |seed| simulate(SimOptions { seed, planted: Some(planted), ..options });
        let found = (options.seed..=last).map(run).find(|report| !report.failures.is_empty());
        match found {
            Some(report) => {
                println!(
                    "{name:<26} {:>4}  {}",
                    report.seed - options.seed + 1,
                    report.failures[0]
                );
            }
            None => {
                missed += 1;
                println!("{name:<26}    -  not found");
            }
        }
    }
    u8::from(missed > 0)
}

/// One thread for each core takes seeds as it gets free; reports come in order of seed.
fn run_all(last: u64, options: SimOptions, scene: Option<&Scene>) -> Vec<SimReport> {
    let next = AtomicU64::new(options.seed);
    let (sender, receiver) = mpsc::channel();
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        for _ in 0..threads {
            let (next, sender) = (&next, sender.clone());
            scope.spawn(move || {
                loop {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    if seed > last {
                        return;
                    }
                    let options = SimOptions { seed, ..options };
                    let report = match scene {
                        Some(scene) => simulate_scene(options, scene),
                        None => simulate(options),
                    };
                    if sender.send(report).is_err() {
                        return;
                    }
                }
            });
        }
    });
    drop(sender);
    let mut reports: Vec<SimReport> = receiver.into_iter().collect();
    reports.sort_by_key(|report| report.seed);
    reports
}

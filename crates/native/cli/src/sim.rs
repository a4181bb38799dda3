//! `etcd-lab sim`: runs many seeds of clients, faults and membership changes under all checkers.

use std::collections::BTreeMap;
use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, mpsc};

use anyhow::{Context, Result, anyhow, bail};
use clap::{ArgMatches, Command};
use frame::Scene;
use frame::board::Rule;
use lab::{
    DiskTally, InjectedBug, Micros, OpCount, SimOptions, SimReport, simulate, simulate_scene,
};

use crate::output::{Progress, outln};
use crate::{args, scenes};

/// How many seeds per thread may be queued, running or waiting to be printed. This bounds the memory
/// for reports when one seed is slow.
const SEEDS_AHEAD_PER_THREAD: usize = 32;
/// How many failures of one seed are printed.
const FAILURES_SHOWN: usize = 5;

const EXAMPLES: &str = "\
Failures are printed in seed order as they are found, each with a command that replays it. The
exit status is 1 if any seed fails.

Examples:
  etcd-lab sim --seeds 1..200 --for 30s
  etcd-lab sim --seeds 1..200 --machines --upgrades
  etcd-lab sim --seeds 1..50 --scene kubeadm
  etcd-lab sim --seeds 1..20 --rule-off compare-logs
  etcd-lab sim --seeds 1..3 --for 10s --planted backend-without-index --log 20";

pub(crate) fn command() -> Command {
    let seeds = |name, help| args::option(name, "A..B", help).value_parser(parse_seeds);
    args::command("sim", "Inject random faults and check safety and liveness")
        .args([
            seeds("seeds", "Seeds to run, including A and B [default: 1..100]"),
            seeds("seed", "Run one seed").value_name("N"),
            args::time_option("for", "Virtual time under faults for each seed")
                .default_value("60s"),
            args::switch("machines", "Run each member as a service on its own machine"),
            args::switch("upgrades", "Upgrade the members from 3.4, release by release"),
            args::switch("kubernetes", "Use a Kubernetes control plane and kubectl as clients"),
            args::option("scene", "NAME|FILE.toml", "Use the kubeadm cluster of this scene")
                .allow_hyphen_values(true),
            args::option("planted", "BUG", "Inject a bug to test the checkers; 'each' tries all"),
            args::rule_option().conflicts_with_all(["planted", "scene"]),
            args::url_option(),
            args::number_option("each", "Print a line per seed if there are at most N seeds")
                .default_value("20"),
            args::number_option("refusals", "List the N most frequent errors that clients got")
                .default_value("12"),
            args::number_option("log", "Print the last N log lines of a failed seed")
                .default_value("0"),
        ])
        .after_help(EXAMPLES)
}

pub(crate) fn run(matches: &ArgMatches) -> Result<u8> {
    let seeds = matches.get_one::<RangeInclusive<u64>>("seeds").or(matches.get_one("seed"));
    let seeds = seeds.cloned().unwrap_or(1..=100);
    let count = (seeds.end() - seeds.start()).saturating_add(1);
    let try_each_bug = args::optional_text(matches, "planted") == Some("each");
    let bug = args::optional_text(matches, "planted").filter(|_| !try_each_bug);
    let rule_off = matches.get_one("rule-off").copied().map(InjectedBug::RuleOff);
    let planted = bug.map(find_bug).transpose()?.or(rule_off);
    let options = SimOptions {
        planted,
        upgrades: args::required_value(matches, "upgrades"),
        machines: args::required_value(matches, "machines"),
        kubernetes: args::required_value(matches, "kubernetes"),
        ..SimOptions::new(*seeds.start(), args::required_value(matches, "for"))
    };
    let scene =
        args::optional_text(matches, "scene").map(|name| find_scene(name, options)).transpose()?;
    if try_each_bug {
        return detect_each_bug(&seeds, options);
    }
    let print_each = count <= args::required_value::<u64>(matches, "each");
    let log_lines = args::required_value::<u64>(matches, "log") as usize;
    let replay = replay_options(matches, options);
    let started = std::time::Instant::now();
    let mut totals = Totals::default();
    let mut failed = 0u64;
    let progress = Progress::bar(count, "seeds");
    let run_seed = |seed| simulate_seed(SimOptions { seed, ..options }, scene.as_ref());
    map_in_order(seeds, run_seed, |report| {
        totals.add(&report);
        progress.advance();
        if print_each {
            outln!("{}", summary_line(&report))?;
        }
        if !report.failures.is_empty() {
            failed += 1;
            progress.set_message(format_args!("seeds, {failed} failed"));
            print_failure(&report, log_lines, &replay)?;
            if !options.kubernetes && scene.is_none() {
                let log = lab::fault_schedule(SimOptions { seed: report.seed, ..options });
                outln!("  its faults, without its clients: {}", args::session_link(matches, log))?;
            }
        }
        Ok(())
    })?;
    drop(progress);
    let refusals = args::required_value::<u64>(matches, "refusals") as usize;
    totals.print(started.elapsed().as_secs_f64(), refusals)?;
    outln!("{} passed, {failed} failed", totals.runs - failed)?;
    Ok(u8::from(failed > 0))
}

/// Runs one seed. A panic fails that seed only, so that a long run names it and continues.
fn simulate_seed(options: SimOptions, scene: Option<&Scene>) -> SimReport {
    let run = || match scene {
        Some(scene) => simulate_scene(options, scene),
        None => simulate(options),
    };
    catch_unwind(AssertUnwindSafe(run)).unwrap_or_else(|panic| {
        let text = panic.downcast_ref::<String>().map(String::as_str);
        let text = text.or(panic.downcast_ref::<&str>().copied()).unwrap_or("no message");
        let failure = format!("panic: {text} (ETCD_LAB_PANICS=1 prints its location)");
        SimReport { seed: options.seed, failures: vec![failure], ..SimReport::default() }
    })
}

/// The options, other than the seed, that repeat a run.
fn replay_options(matches: &ArgMatches, options: SimOptions) -> String {
    let duration = matches.get_raw("for").into_iter().flatten().next().unwrap_or_default();
    let mut text = format!("--for {}", duration.display());
    let SimOptions { upgrades, machines, kubernetes, .. } = options;
    for (name, on) in [("upgrades", upgrades), ("machines", machines), ("kubernetes", kubernetes)] {
        text.extend(on.then(|| format!(" --{name} 1")));
    }
    for name in ["planted", "scene"] {
        text.extend(args::optional_text(matches, name).map(|value| format!(" --{name} {value}")));
    }
    text.extend(matches.get_one::<Rule>("rule-off").map(|it| format!(" --rule-off {}", it.name())));
    text
}

fn print_failure(report: &SimReport, log_lines: usize, replay: &str) -> Result<()> {
    outln!("seed {} ({} members, {}):", report.seed, report.members, report.profile)?;
    for failure in report.failures.iter().take(FAILURES_SHOWN) {
        outln!("  {failure}")?;
    }
    for line in &report.log[report.log.len().saturating_sub(log_lines)..] {
        outln!("  {:>10.3} ms {:<7} {}", line.time_us as f64 / 1e3, line.actor, line.text)?;
    }
    outln!("  replay: etcd-lab sim --seeds {0}..{0} {replay}", report.seed)
}

fn summary_line(report: &SimReport) -> String {
    let tally = &report.tally;
    let ops: u64 = report.ops.values().map(|count| count.done).sum();
    format!(
        "seed {}: {} members and {} added, {} to {}, {} faults, {} elections, {} snapshots installed, {ops} \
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

/// Statistics summed over all seeds.
#[derive(Default)]
struct Totals {
    runs: u64,
    time_us: Micros,
    events: u64,
    faults: u64,
    joined: u64,
    elections: u64,
    snapshots: u64,
    states: u64,
    entries: u64,
    responses: u64,
    unchecked: u64,
    watches: u64,
    watch_events: u64,
    leases: u64,
    exemptions: BTreeMap<&'static str, u64>,
    disks: DiskTally,
    ops: BTreeMap<&'static str, OpCount>,
    refusals: BTreeMap<String, u64>,
}

impl Totals {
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
        self.responses += tally.judged.answers;
        self.unchecked += tally.judged.not_judged;
        self.watches += tally.judged.watches;
        self.watch_events += tally.judged.watch_events;
        self.leases += tally.judged.leases_expired;
        let judged = tally.judged;
        for (name, count) in [
            ("deletions lost to etcd's issue 18089, up to 3.5", judged.tombstones_lost),
            ("progress notifications that overtook events, up to 3.5", judged.early_progress),
            ("leases that ended early after a client's revoke request", judged.leases_revoked),
            ("leases ended by the repeated expiry of an earlier one", judged.repeated_expiries),
            ("wrong answers about leases while a leader was deposed", judged.deposed_answers),
        ] {
            *self.exemptions.entry(name).or_default() += count;
        }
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

    fn print(&self, wall: f64, refusals_shown: usize) -> Result<()> {
        outln!("operations (done, failed, unknown):")?;
        for (name, count) in &self.ops {
            outln!("  {name:<20} {:>9} {:>8} {:>8}", count.done, count.failed, count.unknown)?;
        }
        outln!("errors returned to clients:")?;
        let mut refusals: Vec<(&String, &u64)> = self.refusals.iter().collect();
        refusals.sort_by_key(|(_, times)| std::cmp::Reverse(**times));
        for (text, times) in refusals.iter().take(refusals_shown) {
            outln!("  {times:>9} {text}")?;
        }
        outln!(
            "{} faults, {} elections, {} snapshots installed, {} members joined",
            self.faults,
            self.elections,
            self.snapshots,
            self.joined
        )?;
        let disks = &self.disks;
        outln!(
            "disks: {} crashes between operations, {} crashes during startup, {} torn writes, {} \
             writes to a full disk, {} disks lost, {} bits flipped, {} starts refused because of \
             corruption, {} starts with harmless corruption",
            disks.crashes_between_ops,
            disks.crashes_at_start,
            disks.torn_tails,
            disks.full,
            disks.lost,
            disks.rotten,
            disks.refused,
            disks.harmless
        )?;
        outln!(
            "checked: {} entries, {} responses ({} unchecked), {} watches with {} events, {} leases expired, \
             {} state digests",
            self.entries,
            self.responses,
            self.unchecked,
            self.watches,
            self.watch_events,
            self.leases,
            self.states,
        )?;
        outln!("exemptions that the checkers applied:")?;
        for (name, count) in &self.exemptions {
            outln!("  {count:>9} {name}")?;
        }
        let virtual_s = self.time_us as f64 / 1e6;
        outln!(
            "{} runs, {} events, {virtual_s:.0} virtual seconds in {wall:.1} s ({:.0} times real time)",
            self.runs,
            self.events,
            virtual_s / wall.max(1e-9),
        )?;
        Ok(())
    }
}

/// Parses `A..B` or `A..=B`, both of which include B, or a single seed.
fn parse_seeds(text: &str) -> Result<RangeInclusive<u64>, &'static str> {
    let (first, last) = text.split_once("..").unwrap_or((text, text));
    match (first.parse(), last.trim_start_matches('=').parse()) {
        (Ok(first), Ok(last)) if first <= last => Ok(first..=last),
        _ => Err("expected a number or an ascending range such as 1..200"),
    }
}

/// Loads a scene to simulate in place of a randomly generated cluster.
fn find_scene(name: &str, options: SimOptions) -> Result<Scene> {
    let scene = scenes::load(name)?.scene;
    let SimOptions { upgrades, machines, kubernetes, .. } = options;
    if options.planted.is_some() || upgrades || machines || kubernetes {
        let others = "--machines, --upgrades, --kubernetes or --planted";
        bail!("--scene cannot be used with {others}");
    }
    if !scene.options.kubernetes || scene.options.machines.is_empty() {
        bail!("scene {name} is not a Kubernetes cluster on machines; try kubeadm");
    }
    Ok(scene)
}

fn find_bug(name: &str) -> Result<InjectedBug> {
    let all = InjectedBug::all();
    let found = all.iter().find(|(known, _)| known == name).map(|(_, bug)| *bug);
    found.with_context(|| {
        let names: Vec<&str> = all.iter().map(|(name, _)| name.as_str()).collect();
        format!("--planted: unknown bug '{name}'; use 'each' or one of {}", names.join(", "))
    })
}

/// Injects each bug in turn, and prints how many seeds the checkers needed to detect it.
fn detect_each_bug(seeds: &RangeInclusive<u64>, options: SimOptions) -> Result<u8> {
    let bugs = InjectedBug::all();
    let progress = Progress::bar(bugs.len() as u64, "bugs");
    let mut missed = false;
    for (name, bug) in bugs {
        let run = |seed| simulate_seed(SimOptions { seed, planted: Some(bug), ..options }, None);
        match seeds.clone().map(run).find(|report| !report.failures.is_empty()) {
            Some(report) => {
                let needed = report.seed - seeds.start() + 1;
                outln!("{name:<26} {needed:>4}  {}", report.failures[0])?;
            }
            None => {
                missed = true;
                outln!("{name:<26}    -  not found")?;
            }
        }
        progress.advance();
    }
    Ok(u8::from(missed))
}

/// Calls `work` for each seed, on one thread per core, and passes the results to `consume` in seed
/// order as soon as they are ready. Stops at the first error of `consume`. `work` must not panic.
pub(crate) fn map_in_order<T: Send>(
    mut seeds: RangeInclusive<u64>,
    work: impl Fn(u64) -> T + Sync,
    mut consume: impl FnMut(T) -> Result<()>,
) -> Result<()> {
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let (jobs, queue) = mpsc::channel::<(u64, mpsc::Sender<T>)>();
    let queue = Mutex::new(queue);
    let cancelled = AtomicBool::new(false);
    std::thread::scope(|scope| {
        // Moved in here so that it is dropped, which stops the threads, before they are joined.
        let jobs = jobs;
        for _ in 0..threads {
            scope.spawn(|| {
                let next_job = || queue.lock().ok()?.recv().ok();
                while let Some((seed, result)) = next_job() {
                    if !cancelled.load(Ordering::Relaxed) {
                        let _ = result.send(work(seed));
                    }
                }
            });
        }
        let mut results = VecDeque::new();
        loop {
            for seed in seeds.by_ref().take(threads * SEEDS_AHEAD_PER_THREAD - results.len()) {
                let (sender, result) = mpsc::channel();
                let _ = jobs.send((seed, sender));
                results.push_back(result);
            }
            let Some(result) = results.pop_front() else { return Ok(()) };
            let result = result.recv().map_err(|_| anyhow!("a simulation thread stopped"));
            result
                .and_then(&mut consume)
                .inspect_err(|_| cancelled.store(true, Ordering::Relaxed))?;
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_arrive_in_seed_order_even_if_the_first_seed_is_slow() {
        let work = |seed| {
            std::thread::sleep(std::time::Duration::from_millis(if seed == 1 { 50 } else { 0 }));
            seed
        };
        let mut seen = Vec::new();
        let consume = |seed| {
            seen.push(seed);
            Ok(())
        };
        map_in_order(1..=1000, work, consume).unwrap();
        assert_eq!(seen, (1..=1000).collect::<Vec<_>>());
    }
}

//! `etcd-lab sim`: runs many seeds of clients, faults and membership changes under all checkers.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::panic::{AssertUnwindSafe, catch_unwind};

use anyhow::{Context, Result, bail};
use board::Rule;
use fault_sim::{SimOptions, SimReport, simulate, simulate_scene};
use lab::{DiskTally, InjectedBug, Micros, OpCount};
use lesson_data::Scene;

use crate::args::{LinkArgs, OptionKind, parse_rule, parse_time};
use crate::output::{Progress, outln};
use crate::parallel::map_in_order;
use crate::scenes;

/// How many failures of one seed are printed.
const FAILURES_SHOWN: usize = 5;

pub(crate) const EXAMPLES: &str = "\
Failures are printed in seed order as they are found, each with a command that replays it. The
exit status is 1 if any seed fails.

Examples:
  etcd-lab sim --seeds 1..200 --for 30s
  etcd-lab sim --seeds 1..200 --machines --upgrades
  etcd-lab sim --seeds 1..50 --scene kubeadm
  etcd-lab sim --seeds 1..20 --rule-off compare-logs
  etcd-lab sim --seeds 1..3 --for 10s --planted backend-without-index --log 20";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Seeds to run, including A and B [default: 1..100]
    #[arg(long, value_name = "A..B", value_parser = parse_seeds)]
    seeds: Option<RangeInclusive<u64>>,
    /// Run one seed
    #[arg(long, value_name = "N", value_parser = parse_seeds)]
    seed: Option<RangeInclusive<u64>>,
    /// Virtual time under faults for each seed
    #[arg(long = "for", value_name = "TIME", default_value = "60s")]
    #[arg(value_parser = |text: &str| parse_time(text).map(|us| (us, text.to_owned())))]
    duration: (Micros, String),
    /// Run each member as a service on its own machine
    #[arg(long, switch())]
    machines: bool,
    /// Upgrade the members from 3.4, release by release
    #[arg(long, switch())]
    upgrades: bool,
    /// Use a Kubernetes control plane and kubectl as clients
    #[arg(long, switch())]
    kubernetes: bool,
    /// Use the kubeadm cluster of this scene
    #[arg(long, value_name = "NAME|FILE.toml", allow_hyphen_values = true)]
    scene: Option<String>,
    /// Inject a bug to test the checkers; 'each' tries all
    #[arg(long, value_name = "BUG")]
    planted: Option<String>,
    /// Switch off a rule of Raft or etcd
    #[arg(long, value_name = "NAME", value_parser = parse_rule, conflicts_with_all = ["planted", "scene"])]
    rule_off: Option<Rule>,
    #[command(flatten)]
    link: LinkArgs,
    /// Print a line per seed if there are at most N seeds
    #[arg(long, number(), default_value_t = 20)]
    each: u64,
    /// List the N most frequent errors that clients got
    #[arg(long, number(), default_value_t = 12)]
    refusals: u64,
    /// Print the last N log lines of a failed seed
    #[arg(long, number(), default_value_t = 0)]
    log: u64,
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    let seeds = args.seeds.clone().or(args.seed.clone()).unwrap_or(1..=100);
    let count = (seeds.end() - seeds.start()).saturating_add(1);
    let try_each_bug = args.planted.as_deref() == Some("each");
    let bug = args.planted.as_deref().filter(|_| !try_each_bug);
    let options = SimOptions {
        planted: bug.map(find_bug).transpose()?.or(args.rule_off.map(InjectedBug::RuleOff)),
        upgrades: args.upgrades,
        machines: args.machines,
        kubernetes: args.kubernetes,
        ..SimOptions::new(*seeds.start(), args.duration.0)
    };
    let scene = args.scene.as_ref().map(|name| find_scene(name, options)).transpose()?;
    if try_each_bug {
        return detect_each_bug(&seeds, options);
    }

    let replay = replay_options(args);
    let started = std::time::Instant::now();
    let mut totals = Totals::default();
    let mut failed = 0u64;
    let progress = Progress::bar(count, "seeds");
    let run_seed = |seed| simulate_seed(SimOptions { seed, ..options }, scene.as_ref());
    map_in_order(seeds, run_seed, |report| {
        totals.add(&report);
        progress.advance();
        if count <= args.each {
            outln!("{}", summary_line(&report))?;
        }
        if !report.failures.is_empty() {
            failed += 1;
            progress.set_message(format_args!("seeds, {failed} failed"));
            print_failure(&report, args.log as usize, &replay)?;
            if !options.kubernetes && scene.is_none() {
                let log = fault_sim::fault_schedule(SimOptions { seed: report.seed, ..options });
                outln!("  its faults, without its clients: {}", args.link.session_link(log))?;
            }
        }
        Ok(())
    })?;
    drop(progress);

    totals.print(started.elapsed().as_secs_f64(), args.refusals as usize)?;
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
fn replay_options(args: &Args) -> String {
    let Args { upgrades, machines, kubernetes, .. } = *args;
    let mut text = format!("--for {}", args.duration.1);
    for (name, on) in [("upgrades", upgrades), ("machines", machines), ("kubernetes", kubernetes)] {
        text.extend(on.then(|| format!(" --{name} 1")));
    }

    let rule = args.rule_off.map(|rule| rule.name().to_owned());
    for (name, value) in [("planted", &args.planted), ("scene", &args.scene), ("rule-off", &rule)] {
        text.extend(value.as_ref().map(|value| format!(" --{name} {value}")));
    }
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

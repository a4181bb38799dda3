//! One simulated run under all checkers: clients that use the whole API, an operator who changes
//! the membership, a flaky network, and faults generated from the seed. At the end all faults are
//! repaired and the cluster must recover: every member is healthy and serves a put and a read, and
//! every watch catches up.

mod admin;
mod client;
mod contender;
mod delays;
pub mod explore;
mod faults;
mod host;
mod hosting;
mod kubernetes;
mod lease_holder;
mod liveness;
mod machines;
mod operator;
mod ops;
mod processes;
mod rng;
mod shared;
mod stress;
mod swarm;
mod v2;
mod watcher;

use std::collections::{BTreeMap, BTreeSet};

use cluster::{DiskTally, EventCounts, InjectedBug};
use lab::OpCount;
use lab::{InProcess, Micros, RecordedInput, SessionInput, SessionLog};
use member::MemberInfo;

use delays::Delays;
use hosting::Hosting;
use machines::Machines;
use operator::Task;
use processes::Processes;
use rng::Rng;
use stress::{Stress, StressKind};
use swarm::SwarmConfig;

/// How long the load continues after all faults are repaired.
const AFTER_HEALING_US: Micros = 5_000_000;
/// A graceful stop takes no longer than that.
const STOPPING_US: Micros = 2_000_000;
/// Time for the last round and for all leases to end, on top.
const LAST_PHASE_US: Micros = 25_000_000;
/// Extra time for members that still lag at the end.
const TIMEOUT_US: Micros = 3_000_000;
/// Extra time for operators, who may still have two members to replace, with a timeout for each
/// request.
const OPERATORS_US: Micros = 60_000_000;
/// How often the run checks whether a new member needs a process.
const POLL_US: Micros = 250_000;
/// Percentage of new members that are killed while catching up.
const KILL_JOINER_PERCENT: u64 = 40;

/// A run's parameters and results.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SimReport {
    pub seed: u64,
    /// Members at the beginning.
    pub members: u32,
    /// Members that joined later.
    pub joined: u32,
    pub profile: String,
    /// The members' releases at the end.
    pub releases: BTreeSet<String>,
    pub faults: u32,
    pub events: u64,
    /// Virtual time that it took.
    pub time_us: Micros,
    pub ops: BTreeMap<&'static str, OpCount>,
    /// Error texts that clients received, with counts.
    pub refusals: BTreeMap<String, u64>,
    pub tally: EventCounts,
    pub disks: DiskTally,
    /// Violations of checked properties, and of liveness at the end.
    pub failures: Vec<String>,
    /// The end of the event log, if the run failed.
    pub log: Vec<world_view::LogLine>,
    pub trace_hash: String,
}

/// Settings of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SimOptions {
    pub seed: u64,
    /// Virtual time under faults; the recovery comes on top.
    pub duration_us: Micros,
    /// A fault outside of Raft's assumptions, to prove the checkers.
    pub planted: Option<InjectedBug>,
    /// Members begin as 3.4, and are replaced one by one, release by release.
    pub upgrades: bool,
    /// Each member is a service on a separate machine, managed by simulated operators.
    pub machines: bool,
    /// The clients are `kubectl` users, and their objects are checked (`kubernetes`).
    pub kubernetes: bool,
}

impl SimOptions {
    pub fn new(seed: u64, duration_us: Micros) -> Self {
        SimOptions {
            seed,
            duration_us,
            planted: None,
            upgrades: false,
            machines: false,
            kubernetes: false,
        }
    }
}

/// Runs one seed.
pub fn simulate(options: SimOptions) -> SimReport {
    let swarm = SwarmConfig::generate(options.seed, options.planted);
    if options.kubernetes {
        return kubernetes::simulate(options, swarm);
    }
    simulate_swarm(options, swarm)
}

/// A session with a seed's cluster, planned faults and rule that is off. It is not the same run: a
/// session has no simulated clients, random network, special flags or injected bugs.
pub fn fault_schedule(options: SimOptions) -> SessionLog {
    let mut swarm = SwarmConfig::generate(options.seed, options.planted);
    if options.upgrades {
        swarm.session.profile = "3.4".into();
    }
    let (_, mut faults) = faults::generate(SimOptions { machines: false, ..options }, &swarm);
    faults.sort_by_key(|(time_us, _)| *time_us);
    let mut inputs = Vec::new();
    if let Some(InjectedBug::RuleOff(rule)) = options.planted {
        let what = board::Command::Rule { rule, is_on: false }.to_input();
        inputs.push(RecordedInput { time_us: 0, what });
    }
    let due = faults.into_iter().filter(|(time_us, _)| *time_us <= options.duration_us);
    inputs.extend(due.map(|(time_us, it)| RecordedInput { time_us, what: SessionInput::Act(it) }));
    SessionLog {
        options: swarm.session,
        inputs,
        end_us: options.duration_us,
        ..SessionLog::default()
    }
}

fn simulate_swarm(options: SimOptions, mut swarm: SwarmConfig) -> SimReport {
    if options.upgrades {
        swarm.session.profile = "3.4".into();
        if !options.machines {
            // A joining member would run the first release.
            swarm.workload.operator = Task::List;
        }
        swarm.allow_mixed_releases();
    }
    let stress = Stress::generate(options, &mut swarm);
    let mut site: Box<dyn Hosting> = if options.machines {
        let has_tls = Rng::for_faults(options.seed, 6).roll_percent(30);
        swarm.workload.machines = machines::build(&mut swarm.session, has_tls);
        swarm.world.flags = Some(Box::new(swarm.flags.clone()));
        Box::new(Machines::new(options, &swarm, swarm.workload.machines.clone()))
    } else {
        Box::new(Processes::new(options.seed, &swarm))
    };
    let mut run = swarm.start_session();
    // A forced new cluster may lack acknowledged writes, so its clients see no single history.
    if stress.as_ref().is_none_or(|stress| stress.kind != StressKind::ForceNewCluster) {
        let oldest =
            proto::Profile::parse(&swarm.session.profile).expect("the session has started");
        run.lab_mut().world_mut().judge_clients(oldest);
    }
    let endpoints = site.endpoints(run.lab());
    let clients = host::Clients::new(options.seed, &swarm.workload, endpoints);
    run.lab_mut().add_clients(Box::new(clients));
    let duration_us = stress.as_ref().map_or(options.duration_us, Stress::faults_until_us);
    let (faults, planned) = faults::generate(SimOptions { duration_us, ..options }, &swarm);
    let faults = faults + u32::from(stress.is_some());
    site.schedule_faults(&mut run, planned);
    // Delays can hide a new leader from the old one for longer than the margin of renewed locks.
    let delays = Delays::generate(options).filter(|_| stress.is_none());
    let mut driver = Driver { run, site, delays, stress };
    driver.run_until(options.duration_us);
    driver.heal_all();
    // A member that was stopping may have exited only now.
    driver.run_until(options.duration_us + STOPPING_US);
    driver.heal_all();
    driver.run_until(options.duration_us + AFTER_HEALING_US);

    if let Some(clients) = driver.run.lab_mut().clients_mut() {
        clients.finish();
    }
    let end_us = options.duration_us + AFTER_HEALING_US + LAST_PHASE_US;
    while driver.run.lab().now() < end_us {
        // A disk that was both hung and full reports its error long after it was healed.
        if driver.has_exited_on_full_disk() {
            driver.heal_all();
        }
        driver.run_until(end_us.min(driver.run.lab().now() + 10 * POLL_US));
    }
    // The cluster itself may have written something just now.
    let has_operators =
        options.machines || matches!(swarm.workload.operator, Task::Replace | Task::Regrow);
    let timeout_us = if has_operators { OPERATORS_US } else { TIMEOUT_US };
    let timeout_us = driver.run.lab().now() + timeout_us;
    let lags = |it: &mut Driver| !it.liveness_failures().is_empty() || it.is_awaiting_results();
    while lags(&mut driver) && driver.run.lab().now() < timeout_us {
        let next = driver.run.lab().now() + POLL_US;
        driver.run_until(next);
    }
    let episodes = driver.delays.as_ref().map_or(0, |delays| delays.episodes);
    driver.report(options, &swarm, faults + episodes, Vec::new())
}

/// Runs one seed on a scene's cluster, which must be Kubernetes on machines. Uses the same
/// simulated users, with program kills and partitions.
pub fn simulate_scene(options: SimOptions, scene: &lesson_data::Scene) -> SimReport {
    kubernetes::simulate_scene(options, scene)
}

/// Advances the world and runs the site that manages the members.
struct Driver {
    run: InProcess,
    site: Box<dyn Hosting>,
    delays: Option<Delays>,
    stress: Option<Stress>,
}

/// The world's index of the member with this id.
fn actor_of(run: &InProcess, id: u64) -> Option<u16> {
    let world = run.lab().world();
    (0..world.member_count() as u16).find(|at| world.member_id(*at) == id)
}

impl Driver {
    fn run_until(&mut self, until: Micros) {
        while self.run.lab().now() < until {
            let now = self.run.lab().now();
            let mut next = (now + POLL_US).min(until);
            let stress_us = self.stress.as_ref().and_then(Stress::next_step_us);
            let due_us = self.site.next_action_us().into_iter().chain(stress_us).min();
            if let Some(due_us) = due_us.filter(|due_us| *due_us < next) {
                next = due_us.max(now + 1);
            }
            self.run.run_until(next);
            self.site.run_due_actions(&mut self.run);
            if let Some(delays) = &mut self.delays {
                delays.begin_episode_if_due(self.run.lab_mut().world_mut());
            }
            if let Some(stress) = &mut self.stress {
                stress.step_if_due(self.run.lab_mut().world_mut());
            }
            let lost = self.run.lab_mut().clients_mut().map(|clients| clients.take_losses());
            self.site.destroy_members(&mut self.run, lost.unwrap_or_default());
            let members = self.members();
            self.site.start_new_members(&mut self.run, &members);
        }
    }

    /// The member list according to the leader or, without one, the member with the highest applied
    /// index.
    fn members(&self) -> Vec<MemberInfo> {
        let world = self.run.lab().world();
        let by_applied = || {
            let all = 0..world.member_count() as u16;
            all.filter(|at| !world.membership(*at).is_empty())
                .max_by_key(|at| world.facts(*at).applied)
        };
        let source = world.leader().or_else(by_applied);
        source.map(|at| world.membership(at).to_vec()).unwrap_or_default()
    }

    /// Whether any client still awaits a required result.
    fn is_awaiting_results(&mut self) -> bool {
        let clients = self.run.lab_mut().clients_mut();
        clients.is_some_and(|clients| !clients.report().missing.is_empty())
    }

    fn has_exited_on_full_disk(&self) -> bool {
        let world = self.run.lab().world();
        let mut ended =
            (0..world.member_count() as u16).filter(|at| !world.process(*at).is_alive());
        ended.any(|at| world.end_reason(at).ends_with("no space left on device"))
    }

    fn heal_all(&mut self) {
        // Message loss is a fault too. etcd does not retry a forwarded proposal, so each lost one
        // costs its client a request timeout, and no deadline for the recovery would hold.
        self.run.lab_mut().world_mut().end_message_loss();
        let members = self.members();
        self.site.heal(&mut self.run, &members);
    }

    /// The liveness failures that remain after all faults were repaired.
    fn liveness_failures(&self) -> Vec<String> {
        let world = self.run.lab().world();
        let members = self.members();
        let mut found = Vec::new();
        if world.leader().is_none() {
            found.push("liveness: there is no leader".to_string());
        }
        for member in members {
            let all = 0..world.member_count() as u16;
            let slot = all.clone().find(|at| world.member_id(*at) == member.id);
            if !slot.is_some_and(|at| world.is_healthy(at)) {
                let why = match slot {
                    Some(at) => format!(
                        "{:?} {}, {:?}",
                        world.process(at),
                        world.end_reason(at),
                        world.facts(at)
                    ),
                    None => "it has no process".to_string(),
                };
                let name = if member.name.is_empty() { "a new member" } else { &member.name };
                found.push(format!("liveness: {name} ({:x}) is not healthy: {why}", member.id));
            }
        }
        found
    }

    /// `failures` are those that were found already.
    fn report(
        mut self,
        options: SimOptions,
        swarm: &SwarmConfig,
        faults: u32,
        mut failures: Vec<String>,
    ) -> SimReport {
        let clients = self.run.lab_mut().clients_mut().map(|clients| clients.report());
        let clients = clients.unwrap_or_default();
        failures.extend(self.run.lab_mut().world_mut().finish_checks().iter().cloned());
        failures.extend(clients.violations.iter().cloned());
        failures.extend(self.liveness_failures());
        failures.extend(clients.missing.iter().map(|text| format!("liveness: {text}")));
        let lab = self.run.lab();
        let all = 0..lab.world().member_count() as u16;
        let running = all.filter(|at| lab.world().process(*at).is_alive());
        let releases = running.map(|at| lab.world().release(at));
        SimReport {
            seed: options.seed,
            members: swarm.session.members,
            joined: self.site.joined_count(),
            profile: swarm.session.profile.clone(),
            releases: releases.collect(),
            faults,
            events: lab.world().events(),
            time_us: lab.now(),
            ops: clients.ops,
            refusals: clients.refusals,
            tally: lab.world().tally(),
            disks: lab.world().disk_tally(),
            log: if failures.is_empty() { Vec::new() } else { lab.world().log_tail(usize::MAX) },
            failures,
            trace_hash: lab.trace_hash(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn liveness_is_checked_after_message_loss_has_ended() {
        for seed in 1..=3 {
            let mut swarm = SwarmConfig::generate(seed, None);
            swarm.session.members = 3;
            swarm.world.network.loss_ppm = 900_000;
            let report = simulate_swarm(SimOptions::new(seed, 3_000_000), swarm);
            assert_eq!(report.failures, Vec::<String>::new(), "seed {seed}");
        }
    }

    /// A stalled member lists a serving one as unpublished, and a removed one as a voter.
    #[test]
    fn stale_member_lists_do_not_strand_the_clients() {
        let options = SimOptions { machines: true, ..SimOptions::new(5_520_220, 30_000_000) };
        assert_eq!(simulate(options).failures, Vec::<String>::new());
    }
}

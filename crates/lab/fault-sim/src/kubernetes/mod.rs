//! A simulated Kubernetes run: users create, change and delete objects with `kubectl`, alone or
//! concurrently, while members and programs crash and restart.
//!
//! The cluster is either a kubeadm cluster from a scene (`nodes`), or two API servers, one or two
//! controller managers, a scheduler and kubelets on three simulated members (`programs`). The
//! latter gets the full range of member faults.
//!
//! At the end all faults are repaired. Every object must then have its last acknowledged value,
//! dependents of deleted objects must be gone, deployments must have their pods, and only leases
//! and events may still be written.

mod checks;
mod concurrent_updates;
mod control_plane;
mod nodes;
mod programs;
mod users;

use std::collections::BTreeMap;

use lab::{LabEvent, Micros};
use lesson_data::Scene;
use session_input::SessionOptions;

use super::faults::Fault;
use super::hosting::Hosting;
use super::operator::Task;
use super::processes::Processes;
use super::swarm::SwarmConfig;
use super::{AFTER_HEALING_US, Driver, SimOptions, SimReport, faults};
use checks::KeyRevisions;
use concurrent_updates::Editors;
use control_plane::ControlPlane;
use nodes::Nodes;
use users::Users;

/// Interval at which the users check their commands' results.
const POLL_US: Micros = 20_000;
/// Timeout for one line.
const LINE_TIMEOUT_US: Micros = 120_000_000;
/// The cluster is quiescent once only leases and events have been written for this long.
const QUIESCENCE_US: Micros = 20_000_000;
/// It must become quiescent within this time after the last repair.
const QUIESCENCE_TIMEOUT_US: Micros = 240_000_000;

/// Runs one seed.
pub(crate) fn simulate(options: SimOptions, mut swarm: SwarmConfig) -> SimReport {
    swarm.session.members = 3;
    swarm.session.profile = "3.7".into();
    swarm.session.kubernetes = true;
    // Membership is fixed, and only the API server writes to the store.
    swarm.workload.operator = Task::List;
    (swarm.workload.auth, swarm.workload.quota, swarm.flags.enable_v2) = (false, false, false);
    swarm.flags.quota_backend_bytes = 0;
    let site = Box::new(Processes::new(options.seed, &swarm));
    let (count, planned) = faults::generate(options, &swarm);
    run(options, swarm, site, programs::generate_plan(options), count, planned)
}

/// Runs one seed over the cluster that a scene begins.
pub(crate) fn simulate_scene(options: SimOptions, scene: &Scene) -> SimReport {
    let mut swarm = SwarmConfig::generate(options.seed, options.planted);
    swarm.session = SessionOptions { seed: options.seed, ..scene.options.clone() };
    let members = scene.options.machines.iter().filter(|machine| machine.has_etcd).count();
    let plane = nodes::generate_plan(options, scene);
    let report = run(options, swarm, Box::new(Nodes), plane, 0, Vec::new());
    SimReport { members: u32::try_from(members).unwrap_or(u32::MAX), ..report }
}

fn run(
    options: SimOptions,
    swarm: SwarmConfig,
    site: Box<dyn Hosting>,
    mut plane: ControlPlane,
    count: u32,
    planned: Vec<Fault>,
) -> SimReport {
    plane.faults += count;
    let mut cluster = Cluster {
        driver: Driver { run: swarm.start_session(), site, delays: None, stress: None },
        users: Users::new(options.seed, &plane),
        editors: Editors::new(options.seed, &plane),
        plane,
        ended: BTreeMap::new(),
    };
    let failures = cluster.run_simulation(options.duration_us, planned);
    cluster.report(options, &swarm, failures)
}

struct Cluster {
    driver: Driver,
    users: Users,
    editors: Editors,
    plane: ControlPlane,
    /// Lines that have ended, with status and output.
    ended: BTreeMap<u64, (i32, String)>,
}

impl Cluster {
    fn now(&self) -> Micros {
        self.driver.run.lab().now()
    }

    fn run_until(&mut self, until: Micros) {
        self.driver.run_until(until);
        for event in self.driver.run.take_events() {
            if let LabEvent::Done { exec, code, output, .. } = event {
                self.ended.insert(exec, (code, output));
            }
        }
    }

    /// Runs a line at the first console. It must succeed.
    fn run_line(&mut self, line: &str) -> Result<String, String> {
        let console = &self.plane.machines[0];
        let exec = self.driver.run.lab_mut().try_exec(console, line)?;
        let until = self.now() + LINE_TIMEOUT_US;
        while self.now() < until {
            self.run_until(self.now() + POLL_US);
            match self.ended.remove(&exec) {
                Some((0, output)) => return Ok(output),
                Some((_, output)) => return Err(format!("'{line}' says {output}")),
                None => {}
            }
        }
        let _ = self
            .driver
            .run
            .lab_mut()
            .try_apply(lab::SessionInput::Interrupt { host: self.plane.machines[0].clone() });
        Err(format!("'{line}' does not end"))
    }

    /// Executes the whole run and returns its failures.
    fn run_simulation(&mut self, duration_us: Micros, planned: Vec<Fault>) -> Vec<String> {
        let setup = self.run_line(&self.plane.setup_script.clone());
        if let Err(why) = setup.and_then(|_| self.run_line(&Editors::setup_script())) {
            return vec![format!("liveness: the cluster does not begin: {why}")];
        }
        // The fault schedule starts at time 0.
        let begin_us = self.now();
        let later = planned.into_iter().map(|(time, action)| (begin_us + time, action)).collect();
        self.driver.site.schedule_faults(&mut self.driver.run, later);
        let end_us = begin_us + duration_us;
        while self.now() < end_us {
            for typed in self.plane.take_due(self.now() - begin_us) {
                let _ = self.driver.run.lab_mut().try_exec(&typed.machine, &typed.line);
            }
            self.step_users();
        }
        self.driver.heal_all();
        self.run_until(end_us + super::STOPPING_US);
        self.driver.heal_all();
        let started = self.run_line(&self.plane.repair_script.clone());
        let healed_us = self.now();
        while self.now() < healed_us + AFTER_HEALING_US {
            self.step_users();
        }
        self.users.finish();
        while (self.users.are_busy() || self.editors.are_busy())
            && self.now() < healed_us + LINE_TIMEOUT_US
        {
            self.step_users();
        }
        let mut failures = self.users.take_failures();
        failures.extend(started.err().map(|why| format!("liveness: {why}")));
        failures.extend(self.settle(healed_us + QUIESCENCE_TIMEOUT_US));
        failures.extend(match self.run_line(&Editors::list_command()) {
            Ok(text) => self.editors.check_notes(&text),
            Err(why) => vec![format!("liveness: {why}")],
        });
        // The cluster itself may have written something just now.
        let until = self.now() + super::TIMEOUT_US;
        while !self.driver.liveness_failures().is_empty() && self.now() < until {
            self.run_until(self.now() + POLL_US);
        }
        failures
    }

    /// Runs the simulated users for one interval.
    fn step_users(&mut self) {
        let lab = self.driver.run.lab_mut();
        self.users.start_commands(lab, &self.plane);
        self.editors.start_updates(lab, &self.plane, !self.users.are_finishing());
        self.run_until(self.now() + POLL_US);
        let now = self.now();
        self.users.handle_results(now, &mut self.ended);
        self.editors.handle_results(&mut self.ended);
    }

    /// Waits until the cluster is correct and quiescent. Returns the failures that remain at the
    /// deadline.
    fn settle(&mut self, until: Micros) -> Vec<String> {
        loop {
            if let Err(why) = self.wait_for_quiescence(until) {
                return vec![why];
            }
            let failures = match self.run_line(&checks::list_command()) {
                Ok(text) => self.users.check_objects(&checks::parse_objects(&text)),
                Err(why) => vec![format!("liveness: {why}")],
            };
            // A controller that works through a queue may go a long time without writing.
            if failures.is_empty() || self.now() >= until {
                return failures;
            }
        }
    }

    /// Waits until writes have stopped.
    fn wait_for_quiescence(&mut self, until: Micros) -> Result<(), String> {
        let mut last = (self.now(), KeyRevisions::default());
        let mut written = String::new();
        while self.now() < until + QUIESCENCE_US {
            self.run_until(self.now() + 1_000_000);
            let command = format!("{} {}", self.plane.etcdctl, checks::LIST_KEYS_ARGS);
            self.run_line(&self.plane.restart_script.clone())
                .map_err(|why| format!("liveness: {why}"))?;
            let keys = self.run_line(&command).map_err(|why| format!("liveness: {why}"))?;
            let registry = KeyRevisions::parse(&keys);
            if registry != last.1 {
                written = registry.describe_changes(&last.1);
                last = (self.now(), registry);
            } else if self.now() - last.0 >= QUIESCENCE_US {
                return Ok(());
            }
        }
        Err(format!("liveness: controllers do not come to rest: they still write {written}"))
    }

    fn report(self, options: SimOptions, swarm: &SwarmConfig, failures: Vec<String>) -> SimReport {
        let mut ops = self.users.op_counts();
        let refusals = self.users.refusal_counts();
        ops.insert("edit together", self.editors.op_count());
        let report = self.driver.report(options, swarm, self.plane.faults, failures);
        SimReport { ops, refusals, ..report }
    }
}

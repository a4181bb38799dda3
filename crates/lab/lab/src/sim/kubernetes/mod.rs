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
mod control_plane;
mod nodes;
mod notes;
mod programs;
mod users;

use std::collections::BTreeMap;

use frame::{Scene, SessionOptions};

use super::faults::Fault;
use super::operator::Task;
use super::processes::Processes;
use super::site::Site;
use super::swarm::Swarm;
use super::{AFTER_HEALING_US, Driver, SimOptions, SimReport, faults};
use crate::{InProcess, Lab, LabEvent, Micros};
use checks::Registry;
use control_plane::ControlPlane;
use nodes::Nodes;
use notes::Editors;
use users::People;

/// Interval at which the users check their commands' results.
const POLL_US: Micros = 20_000;
/// Timeout for one line.
const LINE_US: Micros = 120_000_000;
/// The cluster is quiescent once only leases and events have been written for this long.
const REST_US: Micros = 20_000_000;
/// It must become quiescent within this time after the last repair.
const REST_WITHIN_US: Micros = 240_000_000;

/// Runs one seed.
pub(crate) fn simulate(options: SimOptions) -> SimReport {
    let mut swarm = Swarm::draw(options.seed, options.planted);
    swarm.session.members = 3;
    swarm.session.profile = "3.7".into();
    swarm.session.kubernetes = true;
    // Membership is fixed, and only the API server writes to the store.
    swarm.mix.operator = Task::Ask;
    (swarm.mix.auth, swarm.mix.quota, swarm.flags.enable_v2) = (false, false, false);
    swarm.flags.quota_backend_bytes = 0;
    let site = Box::new(Processes::new(options.seed, &swarm));
    let (count, planned) = faults::draw(options, &swarm);
    run(options, swarm, site, programs::draw(options), count, planned)
}

/// Runs one seed over the cluster that a scene begins.
pub(crate) fn simulate_scene(options: SimOptions, scene: &Scene) -> SimReport {
    let mut swarm = Swarm::draw(options.seed, options.planted);
    swarm.session = SessionOptions { seed: options.seed, ..scene.options.clone() };
    let members = scene.options.machines.iter().filter(|machine| machine.has_etcd).count();
    let plane = nodes::draw(options, scene);
    let report = run(options, swarm, Box::new(Nodes), plane, 0, Vec::new());
    SimReport { members: u32::try_from(members).unwrap_or(u32::MAX), ..report }
}

fn run(
    options: SimOptions,
    swarm: Swarm,
    site: Box<dyn Site>,
    mut plane: ControlPlane,
    count: u32,
    planned: Vec<Fault>,
) -> SimReport {
    plane.faults += count;
    let lab = Lab::with_flags(swarm.session.clone(), swarm.world.clone(), swarm.flags.clone());
    let run = InProcess::new(lab.expect("simulated sessions have good options"));
    let mut cluster = Cluster {
        driver: Driver { run, site },
        people: People::new(options.seed, &plane),
        editors: Editors::new(options.seed, &plane),
        plane,
        ended: BTreeMap::new(),
    };
    let failures = cluster.live(options.duration_us, planned);
    cluster.report(options, &swarm, failures)
}

struct Cluster {
    driver: Driver,
    people: People,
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
    fn enter(&mut self, line: &str) -> Result<String, String> {
        let console = &self.plane.machines[0];
        let exec = self.driver.run.lab_mut().exec(console, line)?;
        let until = self.now() + LINE_US;
        while self.now() < until {
            self.run_until(self.now() + POLL_US);
            match self.ended.remove(&exec) {
                Some((0, output)) => return Ok(output),
                Some((_, output)) => return Err(format!("'{line}' says {output}")),
                None => {}
            }
        }
        let _ = self.driver.run.lab_mut().interrupt(&self.plane.machines[0]);
        Err(format!("'{line}' does not end"))
    }

    /// Executes the whole run and returns its failures.
    fn live(&mut self, duration_us: Micros, planned: Vec<Fault>) -> Vec<String> {
        let begun = self.enter(&self.plane.opening.clone());
        if let Err(why) = begun.and_then(|_| self.enter(&Editors::opening())) {
            return vec![format!("liveness: the cluster does not begin: {why}")];
        }
        // The fault schedule starts at time 0.
        let begin_us = self.now();
        let later = planned.into_iter().map(|(time, action)| (begin_us + time, action)).collect();
        self.driver.site.take_faults(&mut self.driver.run, later);
        let end_us = begin_us + duration_us;
        while self.now() < end_us {
            for typed in self.plane.due(self.now() - begin_us) {
                let _ = self.driver.run.lab_mut().exec(&typed.machine, &typed.line);
            }
            self.work();
        }
        self.driver.heal_all();
        self.run_until(end_us + super::STOPPING_US);
        self.driver.heal_all();
        let started = self.enter(&self.plane.repair_script.clone());
        let healed_us = self.now();
        while self.now() < healed_us + AFTER_HEALING_US {
            self.work();
        }
        self.people.finish();
        while (self.people.are_busy() || self.editors.are_busy())
            && self.now() < healed_us + LINE_US
        {
            self.work();
        }
        let mut failures = self.people.take_failures();
        failures.extend(started.err().map(|why| format!("liveness: {why}")));
        failures.extend(self.settle(healed_us + REST_WITHIN_US));
        failures.extend(match self.enter(&Editors::question()) {
            Ok(text) => self.editors.judge(&text),
            Err(why) => vec![format!("liveness: {why}")],
        });
        // The cluster itself may have written something just now.
        let until = self.now() + super::TIMEOUT_US;
        while !self.driver.not_alive().is_empty() && self.now() < until {
            self.run_until(self.now() + POLL_US);
        }
        failures
    }

    /// Runs the simulated users for one interval.
    fn work(&mut self) {
        let lab = self.driver.run.lab_mut();
        self.people.act(lab, &self.plane);
        self.editors.act(lab, &self.plane, !self.people.are_finishing());
        self.run_until(self.now() + POLL_US);
        let now = self.now();
        self.people.hear(now, &mut self.ended);
        self.editors.hear(&mut self.ended);
    }

    /// Waits until the cluster is correct and quiescent. Returns the failures that remain at the
    /// deadline.
    fn settle(&mut self, until: Micros) -> Vec<String> {
        loop {
            if let Err(why) = self.wait_for_quiescence(until) {
                return vec![why];
            }
            let failures = match self.enter(&checks::question()) {
                Ok(text) => self.people.judge(&checks::objects(&text)),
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
        let mut last = (self.now(), Registry::default());
        let mut written = String::new();
        while self.now() < until + REST_US {
            self.run_until(self.now() + 1_000_000);
            let ask = format!("{} {}", self.plane.etcdctl, checks::KEYS);
            self.enter(&self.plane.all.clone()).map_err(|why| format!("liveness: {why}"))?;
            let keys = self.enter(&ask).map_err(|why| format!("liveness: {why}"))?;
            let registry = Registry::read(&keys);
            if registry != last.1 {
                written = registry.difference(&last.1);
                last = (self.now(), registry);
            } else if self.now() - last.0 >= REST_US {
                return Ok(());
            }
        }
        Err(format!("liveness: controllers do not come to rest: they still write {written}"))
    }

    fn report(self, options: SimOptions, swarm: &Swarm, failures: Vec<String>) -> SimReport {
        let (mut ops, refusals) = (self.people.ops(), self.people.refusals());
        ops.insert("edit together", self.editors.count());
        let report = self.driver.report(options, swarm, self.plane.faults, failures);
        SimReport { ops, refusals, ..report }
    }
}

//! Start and stop jobs, and the dependencies between units.
//!
//! A request creates a job for every unit that it affects. The jobs are sorted by `After=` and
//! `Before=`, and each waits only for jobs that were created before it, so none can deadlock.

use std::cell::Cell;
use std::rc::Rc;

use super::{ActiveState, Manager, Unit, UnitResult};
use crate::config::LoadState;
use crate::journal::{NOTICE, WARNING};
use crate::time::NEVER;
use crate::{is_listed, names};

/// The most units that one request starts. Templates can refer to endlessly many.
const TRANSACTION_MAX: usize = 100;
/// The delay before `OnFailure=` units start, so that two that name each other let time pass.
const TRIGGER_US: u64 = 10_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum JobResult {
    Done,
    Failed(UnitResult),
    Dependency,
    Assertion,
    Canceled,
}

#[derive(Default)]
pub(crate) struct Job {
    result: Cell<Option<JobResult>>,
    /// It no longer waits for other jobs.
    is_running: Cell<bool>,
}

impl Job {
    fn is_finished(&self) -> bool {
        self.result.get().is_some()
    }
}

/// Why no job was created.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum JobError {
    /// The unit of this name, which may be a dependency, is not loaded.
    NotLoaded(String, LoadState),
    Other(String),
}

/// Whether `unit` starts after `other`, and stops before it.
fn is_ordered_after(unit: &Unit, other: &Unit) -> bool {
    let keys =
        if names::unit_type(&unit.name) == "target" { "After Wants Requires" } else { "After" };
    refers_to(unit, keys, other) || refers_to(other, "Before", unit)
}

/// Sorts units into their start order. Returns false if the order has a cycle.
fn sort_by_start_order(units: &mut [Rc<Unit>]) -> bool {
    let mut is_acyclic = true;
    for at in 0..units.len() {
        let rest = &mut units[at..];
        match rest.iter().position(|unit| !rest.iter().any(|other| is_ordered_after(unit, other))) {
            Some(first) => rest[..=first].rotate_right(1),
            None => is_acyclic = false,
        }
    }
    is_acyclic
}

/// Whether one of `unit`'s settings in `keys` names `other`.
fn refers_to(unit: &Unit, keys: &str, other: &Unit) -> bool {
    unit.config().list_values(keys).any(|name| *name == other.name)
}

impl Manager {
    /// Looks up a unit that can be started.
    pub(crate) fn startable_unit(&self, name: &str) -> Result<Rc<Unit>, JobError> {
        if names::is_template(name) {
            return Err(JobError::Other(format!("Unit name {name} is missing the instance name.")));
        }
        let unit = self.unit(name).ok_or(JobError::NotLoaded(name.into(), LoadState::NotFound))?;
        match (unit.config().load, names::unit_type(name)) {
            (LoadState::Loaded, kind) if is_listed("service timer target", kind) => Ok(unit),
            (LoadState::Loaded, kind) => {
                Err(JobError::Other(format!("{kind} units: not in this lab")))
            }
            (load, _) => Err(JobError::NotLoaded(name.into(), load)),
        }
    }

    /// Adds a unit and the units that it pulls in. An error in a wanted unit only leaves it out.
    pub(crate) fn collect_dependencies(
        &self,
        name: &str,
        all: &mut Vec<Rc<Unit>>,
    ) -> Result<(), JobError> {
        let unit = self.startable_unit(name)?;
        if all.iter().any(|known| known.name == unit.name) {
            return Ok(());
        }
        if all.len() == TRANSACTION_MAX {
            let why = format!("more than {TRANSACTION_MAX} units at once: not in this lab");
            return Err(JobError::Other(why));
        }
        let config = unit.config();
        let before = all.len();
        all.push(unit);
        let result = config
            .list_values("Requires BindsTo")
            .try_for_each(|it| self.collect_dependencies(it, all));
        let result = result.and(
            config.list_values("Requisite").try_for_each(|it| self.startable_unit(it).map(drop)),
        );
        if result.is_err() {
            all.truncate(before);
            return result;
        }
        for wanted in config.list_value("Wants") {
            let _ = self.collect_dependencies(wanted, all);
        }
        Ok(())
    }

    /// Starts or restarts a unit with its dependencies. Returns its job and all affected units.
    pub(crate) fn start(
        &self,
        name: &str,
        restarts: bool,
    ) -> Result<(Rc<Job>, Vec<Rc<Unit>>), JobError> {
        let mut units = Vec::new();
        self.collect_dependencies(name, &mut units)?;
        let unit = units[0].clone();
        if !sort_by_start_order(&mut units) {
            self.log_with_unit_name(
                &unit,
                WARNING,
                &format!("Found ordering cycle on {}/start", unit.name),
            );
            if units.iter().any(|other| refers_to(&unit, "Requires BindsTo", other)) {
                let why = "Transaction order is cyclic. See system logs for details.";
                return Err(JobError::Other(why.into()));
            }
        }
        if restarts {
            for stopped in self.stop(vec![unit.clone()]) {
                let _ = self.collect_dependencies(&stopped.name, &mut units);
            }
        }
        self.start_all(&mut units);
        let job = unit.state.borrow().start_job.clone();
        Ok((job.unwrap_or_default(), units))
    }

    /// Creates a start job for each unit that has none.
    pub(super) fn start_all(&self, units: &mut [Rc<Unit>]) {
        sort_by_start_order(units);
        for unit in units.iter().filter(|unit| unit.state.borrow().start_job.is_none()) {
            let mut rivals = self.units();
            rivals
                .retain(|it| refers_to(unit, "Conflicts", it) || refers_to(it, "Conflicts", unit));
            rivals.retain(|it| !units.iter().any(|starting| Rc::ptr_eq(starting, it)));
            let mut stopping = self.stop(rivals);
            stopping.push(unit.clone());
            let mut waits: Vec<Rc<Job>> =
                stopping.iter().filter_map(|it| it.state.borrow().stop_job.clone()).collect();
            let mut required = Vec::new();
            for other in self.units().iter().filter(|other| is_ordered_after(unit, other)) {
                let job = other.state.borrow().start_job.clone();
                required.extend(job.clone().filter(|_| refers_to(unit, "Requires BindsTo", other)));
                waits.extend(job);
            }
            let job = Rc::new(Job::default());
            let manager = self.clone();
            let unit = unit.clone();
            unit.state.borrow_mut().start_job = Some(job.clone());
            self.kernel.executor().spawn(async move {
                let is_free = || unit.active_state() != ActiveState::Deactivating;
                manager
                    .wait_until(NEVER, &|| waits.iter().all(|it| it.is_finished()) && is_free())
                    .await;
                if !job.is_finished() {
                    job.is_running.set(true);
                    manager.run_start_job(&unit, &required).await;
                }
            });
        }
    }

    async fn run_start_job(&self, unit: &Rc<Unit>, required: &[Rc<Job>]) {
        let is_up = |name: &String| self.unit(name).is_some_and(|it| it.active_state().is_up());
        if required.iter().any(|job| job.result.get() != Some(JobResult::Done))
            || !unit.config().list_values("Requisite").all(is_up)
        {
            self.log_job_status(unit, WARNING, "Dependency failed for");
            let text = format!("Job {}/start failed with result 'dependency'.", unit.name);
            self.log_with_unit_name(unit, NOTICE, &text);
            self.finish_start(unit, JobResult::Dependency);
            return self.start_triggered_units(unit, "OnFailure");
        }
        match unit.active_state() {
            active if active.is_up() => self.finish_start(unit, JobResult::Done),
            active if active.is_down() => self.run_unit(unit).await,
            // The unit's task sees the job and skips the restart delay.
            _ => self.wake_waiters(),
        }
    }

    /// Whether a start job waits for the unit's present or next attempt.
    pub(super) fn has_running_job(&self, unit: &Unit) -> bool {
        unit.state.borrow().start_job.as_ref().is_some_and(|job| job.is_running.get())
    }

    /// Completes the unit's start job. A job that still waits belongs to a later run.
    pub(super) fn finish_start(&self, unit: &Unit, result: JobResult) {
        if let Some(job) = unit.state.borrow_mut().start_job.take_if(|job| job.is_running.get()) {
            job.result.set(Some(result));
        }
        self.wake_waiters();
    }

    /// Stops units, and first those that depend on them. Returns all that were not idle.
    pub(crate) fn stop(&self, mut units: Vec<Rc<Unit>>) -> Vec<Rc<Unit>> {
        let mut at = 0;
        while let Some(unit) = units.get(at).cloned() {
            for other in self.units() {
                let follows = refers_to(
                    &other,
                    "Requires Requisite BindsTo PartOf StopPropagatedFrom",
                    &unit,
                ) || refers_to(&unit, "PropagatesStopTo", &other);
                if follows && !units.iter().any(|known| Rc::ptr_eq(known, &other)) {
                    units.push(other);
                }
            }
            at += 1;
        }
        units.retain(|unit| !unit.is_idle());
        sort_by_start_order(&mut units);
        for unit in units.iter().rev() {
            if let Some(job) = unit.state.borrow_mut().start_job.take() {
                job.result.set(Some(JobResult::Canceled));
            }
            if unit.active_state().is_down() || unit.state.borrow().stop_job.is_some() {
                continue;
            }
            let later = units.iter().filter(|other| is_ordered_after(other, unit));
            let waits: Vec<_> = later.filter_map(|it| it.state.borrow().stop_job.clone()).collect();
            let job = Rc::new(Job::default());
            let manager = self.clone();
            let unit = unit.clone();
            unit.state.borrow_mut().stop_job = Some(job.clone());
            self.kernel.executor().spawn(async move {
                manager.wait_until(NEVER, &|| waits.iter().all(|it| it.is_finished())).await;
                unit.state.borrow_mut().should_stop = true;
                manager.wake_waiters();
                manager.wait_until(NEVER, &|| unit.active_state().is_down()).await;
                let mut state = unit.state.borrow_mut();
                (state.should_stop, state.stop_job) = (false, None);
                job.result.set(Some(JobResult::Done));
                manager.wake_waiters();
            });
        }
        self.wake_waiters();
        units
    }

    pub(crate) async fn wait_for_job(&self, job: &Job) -> JobResult {
        self.wait_until(NEVER, &|| job.is_finished()).await;
        job.result.get().unwrap_or(JobResult::Done)
    }

    pub(crate) async fn until_stopped(&self, units: &[Rc<Unit>]) {
        self.wait_until(NEVER, &|| units.iter().all(|it| it.state.borrow().stop_job.is_none()))
            .await;
    }

    /// Starts the units of `OnFailure=` or `OnSuccess=`.
    pub(super) fn start_triggered_units(&self, unit: &Unit, key: &'static str) {
        let manager = self.clone();
        let config = unit.config();
        if config.list_value(key).is_empty() || self.is_rebooting.get() {
            return;
        }
        self.log_with_unit_name(unit, NOTICE, &format!("Triggering {key}= dependencies."));
        self.kernel.executor().spawn(async move {
            manager.kernel.sleep_us(TRIGGER_US).await;
            for name in config.list_value(key) {
                let _ = manager.start(name, false);
            }
        });
    }

    /// The active units that name `unit` in one of these settings.
    pub(super) fn dependents(&self, unit: &Unit, keys: &str) -> Vec<Rc<Unit>> {
        let mut all = self.units();
        all.retain(|other| other.active_state().is_up() && refers_to(other, keys, unit));
        all.retain(|other| other.state.borrow().stop_job.is_none());
        all
    }
}

//! The service manager: starts services, waits for readiness, handles their exit and restarts them.
//!
//! Each unit runs as one task from its start until it is inactive or has failed permanently. Other
//! tasks make requests by updating its state and waking it.

mod run;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use posix::{End, Kernel, Proc};

use crate::journal::{Entry, Journal};
use crate::service::{self, Loaded};

/// systemd is the first process of every machine.
pub(crate) const OWN_PID: u32 = 1;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Active {
    #[default]
    Inactive,
    Activating,
    /// It waits to be started again.
    AutoRestart,
    Running,
    /// Its process has ended, and it counts as active.
    Exited,
    Deactivating,
    Failed,
}

impl Active {
    /// systemd's names for the state and sub-state.
    pub(crate) fn names(self) -> (&'static str, &'static str) {
        match self {
            Active::Inactive => ("inactive", "dead"),
            Active::Activating => ("activating", "start"),
            Active::AutoRestart => ("activating", "auto-restart"),
            Active::Running => ("active", "running"),
            Active::Exited => ("active", "exited"),
            Active::Deactivating => ("deactivating", "stop-sigterm"),
            Active::Failed => ("failed", "failed"),
        }
    }
}

/// How the last run went.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Outcome {
    #[default]
    Success,
    ExitCode,
    Signal,
    Timeout,
    /// It exited successfully before reporting readiness.
    Protocol,
    /// A resource needed to start the process is missing.
    Resources,
    StartLimit,
}

impl Outcome {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Outcome::Success => "success",
            Outcome::ExitCode => "exit-code",
            Outcome::Signal => "signal",
            Outcome::Timeout => "timeout",
            Outcome::Protocol => "protocol",
            Outcome::Resources => "resources",
            Outcome::StartLimit => "start-limit-hit",
        }
    }
}

/// A process of a unit.
#[derive(Clone, Debug)]
pub(crate) struct Main {
    pub(crate) pid: u32,
    pub(crate) words: Vec<String>,
    pub(crate) end: Option<End>,
}

#[derive(Default)]
pub(crate) struct State {
    pub(crate) loaded: Option<Rc<Loaded>>,
    pub(crate) active: Active,
    /// Wall clock of the last change; 0 if there was none.
    pub(crate) since_us: u64,
    /// When it was active last, and for how long.
    pub(crate) began_us: u64,
    pub(crate) lasted_us: u64,
    pub(crate) outcome: Outcome,
    pub(crate) main: Option<Main>,
    pub(crate) restarts: u32,
    /// When it was started, in virtual time.
    starts: Vec<u64>,
    /// A stop was requested.
    stops: bool,
    /// An immediate start was requested, skipping the restart delay.
    start_now: bool,
    /// The result of the start, for callers that are waiting for it.
    started: Option<Outcome>,
    /// The present run was active.
    was_active: bool,
    /// Number of the journal's last entry before the present run.
    pub(crate) journal_from: u64,
}

pub(crate) struct Unit {
    pub(crate) name: String,
    pub(crate) state: RefCell<State>,
    bell: RefCell<Vec<Waker>>,
}

impl State {
    /// Clears the record of the last run.
    pub(crate) fn reset(&mut self) {
        *self = State { loaded: self.loaded.take(), ..State::default() };
    }
}

impl Unit {
    fn new(name: &str) -> Unit {
        Unit { name: name.into(), state: RefCell::default(), bell: RefCell::default() }
    }

    fn ring(&self) {
        let wakers = std::mem::take(&mut *self.bell.borrow_mut());
        wakers.into_iter().for_each(Waker::wake);
    }

    fn listen(&self, cx: &Context<'_>) {
        self.bell.borrow_mut().push(cx.waker().clone());
    }

    async fn until<T>(&self, mut what: impl FnMut(&mut State) -> Option<T>) -> T {
        std::future::poll_fn(|cx| {
            if let Some(answer) = what(&mut self.state.borrow_mut()) {
                return Poll::Ready(answer);
            }
            self.listen(cx);
            Poll::Pending
        })
        .await
    }

    /// `etcd.service - etcd`.
    pub(crate) fn title(&self) -> String {
        let state = self.state.borrow();
        let service = state.loaded.as_ref().and_then(|loaded| loaded.service.as_ref().ok());
        match service.map(|service| service.description.as_str()) {
            None | Some("") => self.name.clone(),
            Some(description) => format!("{} - {description}", self.name),
        }
    }

    pub(crate) fn loaded(&self) -> Option<Rc<Loaded>> {
        self.state.borrow().loaded.clone()
    }
}

/// Why something could not be done to a unit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Refusal {
    NotFound,
    BadSetting,
    Failed(Outcome),
    NoReload,
}

/// A process and all its descendants.
pub(crate) fn tree(kernel: &dyn Kernel, pid: u32) -> Vec<Rc<Proc>> {
    let (mut pids, mut found) = (vec![pid], Vec::new());
    for proc in kernel.alive() {
        if proc.pid == pid || pids.contains(&proc.parent) {
            pids.push(proc.pid);
            found.push(proc);
        }
    }
    found
}

#[derive(Default)]
pub struct Manager {
    pub(crate) journal: Journal,
    units: RefCell<BTreeMap<String, Rc<Unit>>>,
}

impl Manager {
    /// Looks up a unit. An inactive unit is reloaded from its files first.
    pub(crate) fn unit(&self, kernel: &dyn Kernel, name: &str) -> Option<Rc<Unit>> {
        let known = self.units.borrow().get(name).cloned();
        let is_idle = |unit: &Rc<Unit>| unit.state.borrow().active == Active::Inactive;
        if let Some(unit) = known.as_ref().filter(|unit| !is_idle(unit)) {
            return Some(unit.clone());
        }
        let files = service::files(kernel.files(), name);
        if files.is_empty() {
            self.units.borrow_mut().remove(name);
            return None;
        }
        let unit = known.unwrap_or_else(|| Rc::new(Unit::new(name)));
        self.load(kernel, &unit, files);
        self.units.borrow_mut().insert(name.into(), unit.clone());
        Some(unit)
    }

    fn load(&self, kernel: &dyn Kernel, unit: &Unit, files: Vec<(String, String)>) {
        if unit.loaded().is_some_and(|loaded| loaded.files == files) {
            return;
        }
        let loaded = service::load(files, &unit.name, kernel.name());
        for problem in &loaded.problems {
            self.log(kernel, &unit.name, problem.clone());
        }
        if let Err(why) = &loaded.service {
            self.log(kernel, &unit.name, format!("{}: {why}", unit.name));
        }
        unit.state.borrow_mut().loaded = Some(Rc::new(loaded));
    }

    /// All units that are known, by name.
    pub(crate) fn units(&self) -> Vec<Rc<Unit>> {
        self.units.borrow().values().cloned().collect()
    }

    /// `daemon-reload`.
    pub(crate) fn reload_all(&self, kernel: &dyn Kernel) {
        for unit in self.units() {
            let files = service::files(kernel.files(), &unit.name);
            if !files.is_empty() {
                self.load(kernel, &unit, files);
            }
        }
    }

    /// Whether the unit's files have changed since it was loaded.
    pub(crate) fn is_stale(&self, kernel: &dyn Kernel, unit: &Unit) -> bool {
        let files = service::files(kernel.files(), &unit.name);
        unit.loaded().is_some_and(|loaded| loaded.files != files)
    }

    pub(crate) fn add(
        &self,
        kernel: &dyn Kernel,
        unit: &str,
        (identifier, pid): (&str, u32),
        text: String,
    ) {
        self.journal.add(Entry {
            number: 0,
            wall_us: kernel.wall_us(),
            unit: unit.into(),
            identifier: identifier.into(),
            pid,
            priority: 6,
            text,
        });
    }

    /// Logs a message from systemd itself.
    pub(crate) fn log(&self, kernel: &dyn Kernel, unit: &str, text: String) {
        self.add(kernel, unit, ("systemd", OWN_PID), text);
    }

    /// Starts a unit; with `waits` until it is active or has failed.
    pub(crate) async fn start(
        self: &Rc<Self>,
        kernel: &Rc<dyn Kernel>,
        name: &str,
        waits: bool,
    ) -> Result<(), Refusal> {
        let unit = self.unit(&**kernel, name).ok_or(Refusal::NotFound)?;
        if unit.loaded().is_none_or(|loaded| loaded.service.is_err()) {
            return Err(Refusal::BadSetting);
        }
        let active = unit.state.borrow().active;
        match active {
            Active::Running | Active::Exited => return Ok(()),
            Active::AutoRestart => {
                unit.state.borrow_mut().start_now = true;
                unit.state.borrow_mut().started = None;
                unit.ring();
            }
            Active::Activating => {}
            Active::Deactivating => {
                unit.until(|state| (state.active != Active::Deactivating).then_some(())).await;
                return Box::pin(self.start(kernel, name, waits)).await;
            }
            Active::Inactive | Active::Failed => {
                {
                    let mut state = unit.state.borrow_mut();
                    (state.stops, state.start_now, state.started) = (false, false, None);
                    (state.restarts, state.active) = (0, Active::Activating);
                }
                let (manager, kernel, unit) = (self.clone(), kernel.clone(), unit.clone());
                kernel.clone().executor().spawn(async move { manager.run(&kernel, &unit).await });
            }
        }
        if !waits {
            return Ok(());
        }
        match unit.until(|state| state.started).await {
            Outcome::Success => Ok(()),
            outcome => Err(Refusal::Failed(outcome)),
        }
    }

    pub(crate) async fn stop(
        self: &Rc<Self>,
        kernel: &Rc<dyn Kernel>,
        name: &str,
    ) -> Result<(), Refusal> {
        let unit = self.unit(&**kernel, name).ok_or(Refusal::NotFound)?;
        let over = |state: &mut State| {
            [Active::Inactive, Active::Failed].contains(&state.active).then_some(())
        };
        if over(&mut unit.state.borrow_mut()).is_some() {
            return Ok(());
        }
        unit.state.borrow_mut().stops = true;
        unit.ring();
        unit.until(over).await;
        Ok(())
    }

    /// Runs the commands of `ExecReload=`.
    pub(crate) async fn reload(
        self: &Rc<Self>,
        kernel: &Rc<dyn Kernel>,
        name: &str,
    ) -> Result<(), Refusal> {
        let unit = self.unit(&**kernel, name).ok_or(Refusal::NotFound)?;
        let loaded = unit.loaded();
        let service = loaded.as_ref().and_then(|loaded| loaded.service.as_ref().ok());
        let service =
            service.filter(|service| !service.reload.is_empty()).ok_or(Refusal::NoReload)?;
        for command in &service.reload {
            if !self.helper(kernel, &unit, service, command).await {
                return Err(Refusal::Failed(Outcome::ExitCode));
            }
        }
        Ok(())
    }
}

//! A unit's task: runs its commands, waits for readiness and exit, and applies the restart policy.

use std::pin::Pin;
use std::rc::Rc;
use std::task::Poll;

use posix::{End, Kernel, SIGKILL};

use super::{Active, Manager, Outcome, Unit, tree};
use crate::service::{Command, Restart, Service, Type};
use crate::spawn::{Spawned, end_text};

/// Time allowed for a process's output to reach the journal.
const OUTPUT_FLUSH_US: u64 = 500;
/// Signals that count as a clean exit.
const CLEAN_SIGNALS: [i32; 4] = [posix::SIGHUP, posix::SIGINT, posix::SIGPIPE, posix::SIGTERM];

impl Manager {
    fn set(&self, kernel: &dyn Kernel, unit: &Unit, active: Active) {
        let now_us = kernel.wall_us();
        let mut state = unit.state.borrow_mut();
        if active == Active::Running {
            state.began_us = now_us;
        } else if state.active == Active::Running {
            // At least 1, because 0 means that the unit was never active.
            state.lasted_us = now_us.saturating_sub(state.began_us).max(1);
        }
        (state.active, state.since_us) = (active, now_us);
        drop(state);
        unit.ring();
    }

    /// Records the result of the start. Waiters see the first attempt's result, regardless of
    /// restarts.
    fn started(&self, unit: &Unit, outcome: Outcome) {
        let mut state = unit.state.borrow_mut();
        state.was_active |= outcome == Outcome::Success;
        state.started.get_or_insert(outcome);
        drop(state);
        unit.ring();
    }

    /// Marks the journal position from which `systemctl status` shows lines.
    fn mark(&self, unit: &Unit) {
        unit.state.borrow_mut().journal_from = self.journal.last();
    }

    /// A unit from its start to its end.
    pub(super) async fn run(self: &Rc<Self>, kernel: &Rc<dyn Kernel>, unit: &Rc<Unit>) {
        loop {
            let loaded = unit.loaded();
            let Some(Ok(service)) = loaded.as_ref().map(|loaded| &loaded.service) else { return };
            if self.is_skipped(&**kernel, unit, service) {
                self.set(&**kernel, unit, Active::Inactive);
                return self.started(unit, Outcome::Success);
            }
            if self.hit_start_limit(kernel, unit, service) {
                self.log(
                    &**kernel,
                    &unit.name,
                    format!("{}: Start request repeated too quickly.", unit.name),
                );
                let last = unit.state.borrow().outcome;
                let outcome = if last == Outcome::Success { Outcome::StartLimit } else { last };
                return self.fail(kernel, unit, outcome);
            }
            self.mark(unit);
            unit.state.borrow_mut().was_active = false;
            let outcome = self.once(kernel, unit, service).await;
            let stops = unit.state.borrow().stops;
            unit.state.borrow_mut().outcome = outcome;
            let was_started = unit.state.borrow().was_active;
            let is_clean = outcome == Outcome::Success;
            if !is_clean {
                let text = format!("{}: Failed with result '{}'.", unit.name, outcome.name());
                self.log(&**kernel, &unit.name, text);
                if !was_started {
                    self.log(&**kernel, &unit.name, format!("Failed to start {}.", unit.title()));
                }
            } else if was_started && service.kind != Type::Oneshot {
                self.log(
                    &**kernel,
                    &unit.name,
                    format!("{}: Deactivated successfully.", unit.name),
                );
            }
            if stops {
                self.log(&**kernel, &unit.name, format!("Stopped {}.", unit.title()));
            }
            let again = match service.restart {
                Restart::No => false,
                Restart::Always => true,
                Restart::OnSuccess => is_clean,
                Restart::OnFailure => !is_clean,
                Restart::OnAbnormal => [Outcome::Signal, Outcome::Timeout].contains(&outcome),
                Restart::OnAbort => outcome == Outcome::Signal,
            };
            if stops || !again || outcome == Outcome::Resources {
                self.set(&**kernel, unit, if is_clean { Active::Inactive } else { Active::Failed });
                return self.started(unit, outcome);
            }
            self.set(&**kernel, unit, Active::AutoRestart);
            self.mark(unit);
            self.started(unit, outcome);
            let until_us = kernel.now_us().saturating_add(service.restart_us);
            let mut timer = Box::pin(kernel.clock().sleep_until_us(until_us));
            let stops = std::future::poll_fn(|cx| {
                let (stops, start_now) = (unit.state.borrow().stops, unit.state.borrow().start_now);
                if stops || start_now || timer.as_mut().poll(cx).is_ready() {
                    return Poll::Ready(stops);
                }
                unit.listen(cx);
                Poll::Pending
            })
            .await;
            if stops {
                self.log(&**kernel, &unit.name, format!("Stopped {}.", unit.title()));
                return self.set(&**kernel, unit, Active::Inactive);
            }
            let count = {
                let mut state = unit.state.borrow_mut();
                state.restarts += 1;
                (state.start_now, state.active) = (false, Active::Activating);
                state.restarts
            };
            let text =
                format!("{}: Scheduled restart job, restart counter is at {count}.", unit.name);
            self.log(&**kernel, &unit.name, text);
            self.log(&**kernel, &unit.name, format!("Stopped {}.", unit.title()));
        }
    }

    fn fail(&self, kernel: &Rc<dyn Kernel>, unit: &Unit, outcome: Outcome) {
        unit.state.borrow_mut().outcome = outcome;
        let text = format!("{}: Failed with result '{}'.", unit.name, outcome.name());
        self.log(&**kernel, &unit.name, text);
        self.log(&**kernel, &unit.name, format!("Failed to start {}.", unit.title()));
        self.set(&**kernel, unit, Active::Failed);
        self.started(unit, outcome);
    }

    fn hit_start_limit(&self, kernel: &Rc<dyn Kernel>, unit: &Unit, service: &Service) -> bool {
        let now_us = kernel.now_us();
        let mut state = unit.state.borrow_mut();
        state.starts.retain(|start| now_us - start < service.limit_us);
        let hit_start_limit = service.limit_burst > 0 && state.starts.len() >= service.limit_burst;
        if !hit_start_limit {
            state.starts.push(now_us);
        }
        hit_start_limit
    }

    /// Checks the unit's conditions. If one is not met, the unit is neither started nor retried.
    fn is_skipped(&self, kernel: &dyn Kernel, unit: &Unit, service: &Service) -> bool {
        let is_unmet =
            |(path, wanted): &&(String, bool)| kernel.files().exists(path.as_bytes()) != *wanted;
        let Some((path, wanted)) = service.conditions.iter().find(is_unmet) else { return false };
        let mark = if *wanted { "" } else { "!" };
        let text = format!(
            "{} was skipped because of an unmet condition check (ConditionPathExists={mark}{path}).",
            unit.title()
        );
        self.log(kernel, &unit.name, text);
        true
    }

    /// Runs the service once, without restarts.
    async fn once(
        self: &Rc<Self>,
        kernel: &Rc<dyn Kernel>,
        unit: &Rc<Unit>,
        service: &Service,
    ) -> Outcome {
        unit.state.borrow_mut().main = None;
        if service.kind != Type::Simple || !service.start_pre.is_empty() {
            self.log(&**kernel, &unit.name, format!("Starting {}...", unit.title()));
        }
        for command in &service.start_pre {
            if !self.helper(kernel, unit, service, command).await && !command.may_fail {
                return Outcome::ExitCode;
            }
        }
        let mut last = Outcome::Success;
        for command in &service.start {
            last = self.main(kernel, unit, service, command).await;
            if last != Outcome::Success && !command.may_fail {
                return last;
            }
        }
        if service.kind == Type::Oneshot && !unit.state.borrow().stops {
            if !service.remains {
                let text = format!("{}: Deactivated successfully.", unit.name);
                self.log(&**kernel, &unit.name, text);
            }
            self.log(&**kernel, &unit.name, format!("Finished {}.", unit.title()));
            self.started(unit, Outcome::Success);
            if service.remains {
                self.set(&**kernel, unit, Active::Exited);
                unit.until(|state| state.stops.then_some(())).await;
            }
        }
        last
    }

    /// Runs the service's own process until it has ended.
    async fn main(
        self: &Rc<Self>,
        kernel: &Rc<dyn Kernel>,
        unit: &Rc<Unit>,
        service: &Service,
        command: &Command,
    ) -> Outcome {
        let spawned = match self.spawn(kernel, unit, service, command) {
            Ok(spawned) => spawned,
            Err(why) => {
                self.log(&**kernel, &unit.name, format!("{}: {why}", unit.name));
                let text =
                    format!("{}: Failed to run 'start' task: No such file or directory", unit.name);
                self.log(&**kernel, &unit.name, text);
                return Outcome::Resources;
            }
        };
        let begin = |manager: &Manager| {
            manager.set(&**kernel, unit, Active::Running);
            manager.log(&**kernel, &unit.name, format!("Started {}.", unit.title()));
            manager.started(unit, Outcome::Success);
        };
        if service.kind == Type::Simple {
            begin(self);
        }
        let (proc, mut running) = match spawned {
            Spawned::Runs(proc, running) => (proc, running),
            Spawned::Broken(broken) => {
                self.log_spawn_failure(&**kernel, &unit.name, &broken);
                return self.ended(kernel, unit, End::Status(broken.status));
            }
        };
        if service.kind == Type::Exec {
            begin(self);
        }
        let timeout = |us: u64| kernel.clock().sleep_until_us(kernel.now_us().saturating_add(us));
        let mut timer = Box::pin(timeout(match service.kind {
            Type::Notify => service.timeout_start_us,
            _ => u64::MAX,
        }));
        let mut ready = Box::pin(async { proc.until_ready().await });
        let (mut is_ready, mut is_stopping, mut timed_out) =
            (service.kind != Type::Notify, false, false);
        loop {
            enum Next {
                Ended(End),
                Ready,
                Stop,
                Late,
            }
            let next = std::future::poll_fn(|cx| {
                if let Poll::Ready(end) = Pin::new(&mut running).poll(cx) {
                    return Poll::Ready(Next::Ended(end));
                }
                if !is_ready && ready.as_mut().poll(cx).is_ready() {
                    return Poll::Ready(Next::Ready);
                }
                if !is_stopping && unit.state.borrow().stops {
                    return Poll::Ready(Next::Stop);
                }
                if timer.as_mut().poll(cx).is_ready() {
                    return Poll::Ready(Next::Late);
                }
                unit.listen(cx);
                Poll::Pending
            })
            .await;
            match next {
                Next::Ended(end) => {
                    // Let its final output reach the journal before the exit message.
                    kernel.sleep_us(OUTPUT_FLUSH_US).await;
                    let outcome = self.ended(kernel, unit, end);
                    return match outcome {
                        _ if timed_out => Outcome::Timeout,
                        Outcome::Success if !is_ready && !is_stopping => Outcome::Protocol,
                        outcome => outcome,
                    };
                }
                Next::Ready => {
                    // Let its earlier output reach the journal before the start message.
                    kernel.sleep_us(OUTPUT_FLUSH_US).await;
                    is_ready = true;
                    timer = Box::pin(timeout(u64::MAX));
                    begin(self);
                }
                Next::Stop => {
                    is_stopping = true;
                    self.log(&**kernel, &unit.name, format!("Stopping {}...", unit.title()));
                    self.set(&**kernel, unit, Active::Deactivating);
                    for command in &service.stop {
                        self.helper(kernel, unit, service, command).await;
                    }
                    service.terminate(&**kernel, proc.pid);
                    timer = Box::pin(timeout(service.timeout_stop_us));
                }
                Next::Late if is_stopping || timed_out => {
                    let text = format!("{}: State 'stop-sigterm' timed out. Killing.", unit.name);
                    self.log(&**kernel, &unit.name, text);
                    for proc in tree(&**kernel, proc.pid) {
                        let who = format!("process {} ({})", proc.pid, proc.program());
                        let text = format!("{}: Killing {who} with signal SIGKILL.", unit.name);
                        self.log(&**kernel, &unit.name, text);
                    }
                    kernel.signal_tree(proc.pid, SIGKILL);
                    (timed_out, timer) = (true, Box::pin(timeout(u64::MAX)));
                }
                Next::Late => {
                    let text = format!("{}: start operation timed out. Terminating.", unit.name);
                    self.log(&**kernel, &unit.name, text);
                    service.terminate(&**kernel, proc.pid);
                    (timed_out, timer) = (true, Box::pin(timeout(service.timeout_stop_us)));
                }
            }
        }
    }

    /// The main process is gone.
    fn ended(&self, kernel: &Rc<dyn Kernel>, unit: &Unit, end: End) -> Outcome {
        if let Some(main) = &mut unit.state.borrow_mut().main {
            main.end = Some(end);
        }
        let outcome = match end {
            End::Status(0) => Outcome::Success,
            End::Signal(number) if CLEAN_SIGNALS.contains(&number) => Outcome::Success,
            End::Status(_) => Outcome::ExitCode,
            End::Signal(_) => Outcome::Signal,
        };
        if outcome != Outcome::Success {
            let text = format!("{}: Main process exited, {}", unit.name, end_text(end));
            self.log(&**kernel, &unit.name, text);
        }
        outcome
    }

    /// Runs a control command, such as `ExecStartPre=`. Returns whether it succeeded.
    pub(super) async fn helper(
        self: &Rc<Self>,
        kernel: &Rc<dyn Kernel>,
        unit: &Rc<Unit>,
        service: &Service,
        command: &Command,
    ) -> bool {
        let main = unit.state.borrow().main.clone();
        let spawned = self.spawn(kernel, unit, service, command);
        unit.state.borrow_mut().main = main;
        let end = match spawned {
            Ok(Spawned::Runs(_, running)) => running.await,
            Ok(Spawned::Broken(broken)) => {
                self.log_spawn_failure(&**kernel, &unit.name, &broken);
                End::Status(broken.status)
            }
            Err(_) => return false,
        };
        if end != End::Status(0) {
            let text = format!("{}: Control process exited, {}", unit.name, end_text(end));
            self.log(&**kernel, &unit.name, text);
        }
        end == End::Status(0)
    }
}

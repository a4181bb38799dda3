//! The table of processes, which gives them their pids.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use posix::{Kernel, Proc, ProcessGroup, Processes, StateChange, User};

use crate::Machine;

#[derive(Default)]
pub(crate) struct ProcessTable {
    next_pid: Cell<u32>,
    alive: RefCell<BTreeMap<u32, Rc<Proc>>>,
}

const FIRST_PID: u32 = 101;

impl Processes for Machine {
    fn add_process(&self, parent: u32, group: Option<ProcessGroup>) -> Rc<Proc> {
        let table = self.shared.process_table.clone();
        let pid = table.next_pid();
        table.next_pid.set(pid + 1);
        let on_change = {
            let table = table.clone();
            let parts = Rc::downgrade(&self.shared);
            move |change| match (change, parts.upgrade()) {
                // The borrow ends before the process is dropped.
                (StateChange::Exited, _) => drop(table.remove(pid)),
                (change, Some(parts)) => parts.pause_members(pid, change == StateChange::Stopped),
                (_, None) => {}
            }
        };
        let group = group.unwrap_or(ProcessGroup::Job(pid));
        let proc = Rc::new(Proc::new(
            pid,
            parent,
            group,
            self.user(),
            self.wall_now_us(),
            Box::new(on_change),
        ));
        table.alive.borrow_mut().insert(pid, proc.clone());
        proc
    }

    fn sender(&self) -> User {
        self.user()
    }

    fn live_processes(&self) -> Vec<Rc<Proc>> {
        self.shared.process_table.alive.borrow().values().cloned().collect()
    }

    fn current_process(&self) -> Option<Rc<Proc>> {
        self.shared.process_table.get(self.pid)
    }
}

impl ProcessTable {
    /// A pid above those of all processes so far.
    pub(crate) fn next_pid(&self) -> u32 {
        self.next_pid.get().max(FIRST_PID)
    }

    /// Whether a process is executing this file.
    pub(crate) fn runs_file(&self, file: &posix::FileRef) -> bool {
        self.alive.borrow().values().any(|proc| proc.runs_file(file))
    }

    pub(crate) fn get(&self, pid: u32) -> Option<Rc<Proc>> {
        self.alive.borrow().get(&pid).cloned()
    }

    pub(crate) fn clear(&self) {
        drop(self.alive.take());
    }

    fn remove(&self, pid: u32) -> Option<Rc<Proc>> {
        self.alive.borrow_mut().remove(&pid)
    }
}

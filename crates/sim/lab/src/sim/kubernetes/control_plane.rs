//! The control plane of a run: how it begins, where people find it, and what happens to it.

use crate::Micros;

/// A line that somebody types at a machine's console.
#[derive(Clone, Debug)]
pub(super) struct Typed {
    /// Since the faults began.
    time_us: Micros,
    pub(super) machine: String,
    pub(super) line: String,
}

pub(super) struct ControlPlane {
    /// Makes all of it, and waits until it is ready.
    pub(super) opening: String,
    /// Is typed once when no fault comes any more.
    pub(super) mend: String,
    /// Starts what does not run and would not start by itself.
    pub(super) all: String,
    /// Machines where people work; the run itself asks at the first.
    pub(super) machines: Vec<String>,
    /// How `kubectl` is called: each of these reaches a server.
    pub(super) kubectl: Vec<String>,
    /// The same for etcd.
    pub(super) etcdctl: String,
    /// What goes wrong, and its cures.
    pub(super) planned: Vec<Typed>,
    pub(super) faults: u32,
}

impl Typed {
    pub(super) fn new(time_us: Micros, machine: &str, line: String) -> Typed {
        Typed { time_us, machine: machine.into(), line }
    }
}

impl ControlPlane {
    /// What is to be typed by now, in its order.
    pub(super) fn due(&mut self, since_us: Micros) -> Vec<Typed> {
        let is_due = |typed: &mut Typed| typed.time_us <= since_us;
        let mut due: Vec<Typed> = self.planned.extract_if(.., is_due).collect();
        due.sort_by_key(|typed| typed.time_us);
        due
    }

    /// A console of its own for each number.
    pub(super) fn console(&self, number: u64) -> String {
        let machine = &self.machines[number as usize % self.machines.len()];
        format!("{machine}:{number}")
    }
}

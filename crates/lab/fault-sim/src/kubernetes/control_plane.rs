//! The control plane of a run: its setup, its endpoints and its faults.

use lab::Micros;

/// A line to enter at a machine's console.
#[derive(Clone, Debug)]
pub(super) struct ScheduledLine {
    /// Since the faults began.
    time_us: Micros,
    pub(super) machine: String,
    pub(super) line: String,
}

pub(super) struct ControlPlane {
    /// The script that sets it up and waits until it is ready.
    pub(super) setup_script: String,
    /// The repair script, run once after the last fault.
    pub(super) repair_script: String,
    /// The script that starts stopped programs that would not restart automatically.
    pub(super) restart_script: String,
    /// The machines that users work on. The run's own checks use the first.
    pub(super) machines: Vec<String>,
    /// How `kubectl` is called: each of these reaches a server.
    pub(super) kubectl: Vec<String>,
    /// The same for etcd.
    pub(super) etcdctl: String,
    /// The scheduled faults and repairs.
    pub(super) planned: Vec<ScheduledLine>,
    pub(super) faults: u32,
}

impl ScheduledLine {
    pub(super) fn new(time_us: Micros, machine: &str, line: String) -> ScheduledLine {
        ScheduledLine { time_us, machine: machine.into(), line }
    }
}

impl ControlPlane {
    /// Takes the lines that are due, in time order.
    pub(super) fn take_due(&mut self, since_us: Micros) -> Vec<ScheduledLine> {
        let is_due = |typed: &mut ScheduledLine| typed.time_us <= since_us;
        let mut due: Vec<ScheduledLine> = self.planned.extract_if(.., is_due).collect();
        due.sort_by_key(|typed| typed.time_us);
        due
    }

    /// A separate console for each number.
    pub(super) fn console_name(&self, number: u64) -> String {
        let machine = &self.machines[number as usize % self.machines.len()];
        format!("{machine}:{number}")
    }
}

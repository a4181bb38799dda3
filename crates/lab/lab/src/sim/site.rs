//! Where the members of a run are hosted, and how their processes are managed.

use member::MemberInfo;

use super::faults::Fault;
use crate::{InProcess, Lab, Micros};

pub(crate) trait Site {
    /// Where clients find the first members.
    fn endpoints(&self, lab: &Lab) -> Vec<String>;
    /// Schedules the faults and their repairs.
    fn take_faults(&mut self, run: &mut InProcess, faults: Vec<Fault>);
    /// The time of its next action.
    fn next_us(&self) -> Option<Micros> {
        None
    }
    /// Runs the actions that are due.
    fn act_now(&mut self, _run: &mut InProcess) {}
    /// Destroys these members' disks or machines.
    fn lose(&mut self, _run: &mut InProcess, _ids: Vec<u64>) {}
    /// Starts processes for newly added members.
    fn look(&mut self, _run: &mut InProcess, _members: &[MemberInfo]) {}
    /// Repairs all faults and injects no more.
    fn heal(&mut self, run: &mut InProcess, members: &[MemberInfo]);
    /// Members that were added and started.
    fn joined(&self) -> u32 {
        0
    }
}

//! Where the members of a run are hosted, and how their processes are managed.

use lab::{InProcess, Lab, Micros};
use member::MemberInfo;

use super::faults::Fault;

pub(crate) trait Hosting {
    /// Where clients find the first members.
    fn endpoints(&self, lab: &Lab) -> Vec<String>;
    /// Schedules the faults and their repairs.
    fn schedule_faults(&mut self, run: &mut InProcess, faults: Vec<Fault>);
    /// The time of its next action.
    fn next_action_us(&self) -> Option<Micros> {
        None
    }
    /// Runs the actions that are due.
    fn run_due_actions(&mut self, _run: &mut InProcess) {}
    /// Destroys these members' disks or machines.
    fn destroy_members(&mut self, _run: &mut InProcess, _ids: Vec<u64>) {}
    /// Starts processes for newly added members.
    fn start_new_members(&mut self, _run: &mut InProcess, _members: &[MemberInfo]) {}
    /// Repairs all faults and injects no more.
    fn heal(&mut self, run: &mut InProcess, members: &[MemberInfo]);
    /// Members that were added and started.
    fn joined_count(&self) -> u32 {
        0
    }
}

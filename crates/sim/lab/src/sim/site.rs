//! Where the members of a run live, and who looks after their processes.

use member::MemberInfo;

use super::faults::Fault;
use crate::{InProcess, Lab, Micros};

pub(crate) trait Site {
    /// Where clients find the first members.
    fn endpoints(&self, lab: &Lab) -> Vec<String>;
    /// What is to go wrong, and its cures.
    fn take_faults(&mut self, run: &mut InProcess, faults: Vec<Fault>);
    /// When somebody does something here next.
    fn next_us(&self) -> Option<Micros> {
        None
    }
    /// Does what is due.
    fn act_now(&mut self, _run: &mut InProcess) {}
    /// These members lose their disks, or more.
    fn lose(&mut self, _run: &mut InProcess, _ids: Vec<u64>) {}
    /// Starts processes for members that the cluster was given.
    fn look(&mut self, _run: &mut InProcess, _members: &[MemberInfo]) {}
    /// From here on nothing is wrong any more.
    fn heal(&mut self, run: &mut InProcess, members: &[MemberInfo]);
    /// Members that were added and started.
    fn joined(&self) -> u32 {
        0
    }
}

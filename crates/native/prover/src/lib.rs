//! Proves teaching material and recordings by running them in this process. It prints nothing:
//! the `etcd-lab` program and the tests report what it finds.

pub mod course;
pub mod drills;
mod editing;
pub mod faults;
pub mod fork;
pub mod lessons;
pub mod mistakes;
mod mutations;
pub mod puzzles;
pub mod recordings;
pub mod runbooks;
pub mod scenes;
mod sequences;
pub mod session;
mod start_script;

/// How many of a step's or a drill's ways are run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Depth {
    AllWays,
    SolutionOnly,
    /// The solution and its [mutations].
    Mutations,
    /// The solution, and the [sequences] of wrong ways that a learner may take before it.
    Sequences,
}

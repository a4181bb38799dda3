//! The session's interface to the simulated clients: an actor next to the console, and its report.

use std::collections::BTreeMap;

use cluster::{HostInput, HostOutput};

/// How often an operation was done.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OpCount {
    pub done: u64,
    pub failed: u64,
    /// The outcome is unknown because no response arrived.
    pub unknown: u64,
}

/// A summary of the clients' activity.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientReport {
    /// By the operation's name.
    pub ops: BTreeMap<&'static str, OpCount>,
    /// Error texts and their counts.
    pub refusals: BTreeMap<String, u64>,
    /// Results that were expected by the end and did not arrive.
    pub missing: Vec<String>,
    /// Violations that the clients observed.
    pub violations: Vec<String>,
}

/// An actor that runs simulated clients and follows the phases of a run.
pub trait SimulatedClients: cluster::Actor<Input = HostInput, Output = HostOutput> {
    /// The last phase begins with the next turn.
    fn finish(&mut self);
    /// Ids of the members whose disks are to be lost now.
    fn take_losses(&mut self) -> Vec<u64>;
    /// Their activity and outstanding expectations.
    fn report(&self) -> ClientReport;
}

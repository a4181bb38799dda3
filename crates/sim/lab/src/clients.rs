//! Simulated clients as a session sees them: an actor beside the console, and what it reports.

use std::collections::BTreeMap;

use cluster::{HostInput, HostOutput};

/// How often an operation was done.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OpCount {
    pub done: u64,
    pub failed: u64,
    /// Nobody knows: the answer did not come.
    pub unknown: u64,
}

/// What the clients did.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientReport {
    /// By the operation's name.
    pub ops: BTreeMap<&'static str, OpCount>,
    /// Texts of failures, and how often each was heard.
    pub refusals: BTreeMap<String, u64>,
    /// What should have come at the end and did not.
    pub missing: Vec<String>,
    /// What they saw and must never see.
    pub violations: Vec<String>,
}

/// A host of simulated clients: an actor that can be told how the run goes on.
pub trait SimulatedClients: cluster::Actor<Input = HostInput, Output = HostOutput> {
    /// The last phase begins with the next turn.
    fn finish(&mut self);
    /// Ids of the members whose disks are to be lost now.
    fn take_losses(&mut self) -> Vec<u64>;
    /// What they did, and what they still miss.
    fn report(&self) -> ClientReport;
}

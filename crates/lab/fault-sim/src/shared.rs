//! The state shared by all simulated clients of a run, and their interface for sending requests.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use cluster::HostOutput;
use lab::{ClientReport, OpCount};
use prost::Message;
use proto::etcdserverpb::{Member, MemberListResponse};
use proto::{Metadata, Status, error};

use super::contender::{HoldInterval, find_overlaps};
use super::machines::MemberMachine;
use super::operator::Task;
use super::rng::Rng;
use super::swarm::Workload;

/// Leases remembered for puts and the like.
const LEASES_MAX: usize = 12;

/// A client's user while auth is enabled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum User {
    Root,
    /// May read all keys of the load and write some.
    Limited,
}

impl User {
    pub(crate) fn name(self) -> &'static str {
        match self {
            User::Root => "root",
            User::Limited => "limited",
        }
    }
}

/// How far the run is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
    /// The agents run the workload.
    Load,
    /// No new work starts. Auth is disabled and alarms are disarmed, and then a last round checks
    /// that the cluster works.
    Last,
}

pub(crate) struct SharedState {
    pub(crate) phase: Phase,
    /// Keys of the load.
    pub(crate) keys: u64,
    value_bytes: usize,
    values: u64,
    /// The machines that can run members. Empty if all run on one machine.
    pub(crate) machines: Vec<MemberMachine>,
    /// The highest revision returned to any client.
    pub(crate) revision: i64,
    pub(crate) leases: Vec<i64>,
    pub(crate) members: Vec<Member>,
    pub(crate) endpoints: Vec<String>,
    /// No endpoint is forgotten, because any member may become the only one.
    keeps_endpoints: bool,
    /// Ids of the members whose disks are lost, and of those whose loss has not been applied yet.
    pub(crate) lost: BTreeSet<u64>,
    pub(crate) losses: Vec<u64>,
    tokens: BTreeMap<User, String>,
    pub(crate) logins_wanted: BTreeSet<User>,
    /// Auth may still have to be disabled, or an alarm disarmed.
    pub(crate) auth_to_undo: bool,
    pub(crate) alarms_to_undo: bool,
    /// Revision of the last round's put.
    pub(crate) last_revision: i64,
    /// All lock and leadership holds of the run.
    pub(crate) holds: Vec<HoldInterval>,
    pub(crate) violations: Vec<String>,
    /// The history of the v2 clients.
    pub(crate) v2: Vec<super::v2::OpRecord>,
    counts: BTreeMap<&'static str, OpCount>,
    refusals: BTreeMap<String, u64>,
}

/// How an operation went.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    Done,
    Failed,
    Unknown,
}

impl SharedState {
    pub(crate) fn new(endpoints: Vec<String>, mix: &Workload) -> Self {
        SharedState {
            phase: Phase::Load,
            keys: mix.keys,
            value_bytes: mix.value_bytes as usize,
            machines: mix.machines.clone(),
            values: 0,
            revision: 1,
            leases: Vec::new(),
            members: Vec::new(),
            endpoints,
            keeps_endpoints: mix.operator == Task::Regrow,
            lost: BTreeSet::new(),
            losses: Vec::new(),
            tokens: BTreeMap::new(),
            logins_wanted: BTreeSet::new(),
            auth_to_undo: false,
            alarms_to_undo: false,
            last_revision: 0,
            holds: Vec::new(),
            violations: Vec::new(),
            v2: Vec::new(),
            counts: BTreeMap::new(),
            refusals: BTreeMap::new(),
        }
    }

    /// A value that was never written before, of a run of `v`s.
    pub(crate) fn fresh_value(&mut self) -> Bytes {
        self.values += 1;
        let mut value = format!("{:08}", self.values);
        while value.len() < self.value_bytes {
            value.push('v');
        }
        value.into()
    }

    /// A number that was never written before.
    pub(crate) fn fresh_number(&mut self) -> u64 {
        self.values += 1;
        self.values
    }

    pub(crate) fn count_outcome(&mut self, op_name: &'static str, outcome: Outcome) {
        let count = self.counts.entry(op_name).or_default();
        match outcome {
            Outcome::Done => count.done += 1,
            Outcome::Failed => count.failed += 1,
            Outcome::Unknown => count.unknown += 1,
        }
    }

    pub(crate) fn report(&self) -> ClientReport {
        let ops = self.counts.clone();
        let refusals = self.refusals.clone();
        let mut violations = self.violations.clone();
        violations.extend(find_overlaps(&self.holds));
        violations.extend(super::v2::find_violations(&self.v2));
        ClientReport { ops, refusals, missing: Vec::new(), violations }
    }

    pub(crate) fn record_revision(&mut self, reply: &Bytes) {
        self.revision = self.revision.max(proto::revision_of(reply).unwrap_or(0));
    }

    pub(crate) fn record_lease(&mut self, id: i64) {
        if self.leases.len() == LEASES_MAX {
            self.leases.remove(0);
        }
        self.leases.push(id);
    }

    /// Updates the members and endpoints from a MemberList response.
    pub(crate) fn record_members(&mut self, reply: &Bytes) {
        let Ok(response) = MemberListResponse::decode(reply.clone()) else { return };
        let endpoints: Vec<String> = response.members.iter().filter_map(endpoint).collect();
        // A member that the list shows without URLs may be at any of the old endpoints. The list can
        // be stale, so that member may have been serving for a long time.
        if self.keeps_endpoints || endpoints.is_empty() || endpoints.len() < response.members.len()
        {
            let new: Vec<_> =
                endpoints.into_iter().filter(|it| !self.endpoints.contains(it)).collect();
            self.endpoints.extend(new);
        } else {
            self.endpoints = endpoints;
        }
        self.members = response.members;
    }

    /// Counts an error, and requests a login if the error calls for one.
    pub(crate) fn record_failure(&mut self, op_name: &str, user: User, status: &Status) {
        *self.refusals.entry(format!("{op_name}: {}", status.message)).or_default() += 1;
        let needs_login =
            [error::invalid_auth_token(), error::user_empty(), error::auth_old_revision()];
        // The maintenance service gives the raw texts of the auth store.
        let is = |other: &Status| {
            let bare = other.message.trim_start_matches("etcdserver: ");
            status.message.contains(bare)
        };
        if needs_login.iter().any(is) {
            self.logins_wanted.insert(user);
        }
    }

    pub(crate) fn record_token(&mut self, user: User, token: String) {
        self.tokens.insert(user, token);
        self.logins_wanted.remove(&user);
    }

    pub(crate) fn forget_token(&mut self, user: User) {
        self.tokens.remove(&user);
        self.logins_wanted.remove(&user);
    }

    pub(crate) fn random_endpoint(&self, rng: &mut Rng) -> String {
        self.endpoints[rng.below(self.endpoints.len() as u64) as usize].clone()
    }

    /// Endpoints of all voters, or all endpoints before the first member list.
    pub(crate) fn voter_endpoints(&self) -> Vec<String> {
        if self.members.is_empty() {
            return self.endpoints.clone();
        }
        let voters = self.members.iter().filter(|member| !member.is_learner);
        voters.filter_map(endpoint).collect()
    }

    /// The id of a random voter, or 0 before the first member list.
    pub(crate) fn random_voter(&self, rng: &mut Rng) -> u64 {
        let voters: Vec<u64> =
            self.members.iter().filter(|member| !member.is_learner).map(|m| m.id).collect();
        if voters.is_empty() { 0 } else { rng.pick(&voters) }
    }
}

/// Where a member listens, once it has published that.
fn endpoint(member: &Member) -> Option<String> {
    member.client_ur_ls.first().map(|url| url.trim_start_matches("http://").to_owned())
}

/// An agent's context for sending requests in one turn.
pub(crate) struct AgentContext<'a> {
    pub(crate) shared: &'a mut SharedState,
    pub(crate) out: &'a mut Vec<HostOutput>,
    /// The agent that owns each open call.
    pub(crate) owners: &'a mut BTreeMap<u64, usize>,
    pub(crate) last_call: &'a mut u64,
    pub(crate) agent: usize,
}

impl AgentContext<'_> {
    fn next_call(&mut self) -> u64 {
        *self.last_call += 1;
        self.owners.insert(*self.last_call, self.agent);
        *self.last_call
    }

    fn metadata(&self, user: User) -> Metadata {
        Metadata { token: self.shared.tokens.get(&user).cloned(), ..Metadata::default() }
    }

    pub(crate) fn call(
        &mut self,
        address: String,
        user: User,
        method: &str,
        request: Bytes,
    ) -> u64 {
        let call = self.next_call();
        let metadata = self.metadata(user);
        let method = method.to_owned();
        self.out.push(HostOutput::Call { call, address, method, metadata, request });
        call
    }

    pub(crate) fn open_stream(&mut self, address: String, user: User, method: &str) -> u64 {
        let call = self.next_call();
        let metadata = self.metadata(user);
        self.out.push(HostOutput::Open { call, address, method: method.to_owned(), metadata });
        call
    }

    pub(crate) fn send(&mut self, call: u64, message: &impl Message) {
        let message = message.encode_to_vec().into();
        self.out.push(HostOutput::Message { call, message });
    }

    pub(crate) fn cancel(&mut self, call: u64) {
        self.owners.remove(&call);
        self.out.push(HostOutput::CancelCall { call });
    }
}

#[cfg(test)]
mod tests {
    use super::super::swarm::SwarmConfig;
    use super::*;

    #[test]
    fn an_endpoint_is_forgotten_only_if_no_listed_member_can_be_there() {
        let workload =
            Workload { operator: Task::Change, ..SwarmConfig::generate(1, None).workload };
        let mut shared = SharedState::new(["a", "b", "c"].map(String::from).into(), &workload);
        let mut after_list = |urls: &[Option<&str>]| {
            let member = |url: &Option<&str>| Member {
                client_ur_ls: Vec::from_iter(url.map(String::from)),
                ..Member::default()
            };
            let members = urls.iter().map(member).collect();
            let list = MemberListResponse { members, ..MemberListResponse::default() };
            shared.record_members(&list.encode_to_vec().into());
            shared.endpoints.concat()
        };
        assert_eq!(after_list(&[Some("a"), None, Some("c"), Some("d")]), "abcd");
        assert_eq!(after_list(&[]), "abcd");
        assert_eq!(after_list(&[Some("b"), Some("d")]), "bd");
    }
}

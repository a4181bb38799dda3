//! The simulated operator. It lists members, adds learners and voters, and promotes, updates and
//! removes them. Alternatively it replaces members that lost their disks, never more than a
//! minority at once.
//!
//! A member that lost its disk never returns under the same id, since it forgot its votes. The run
//! itself starts the processes of added members.

use std::collections::BTreeSet;

use lab::Micros;
use proto::etcdserverpb::{
    Member, MemberAddRequest, MemberListRequest, MemberPromoteRequest, MemberRemoveRequest,
    MemberUpdateRequest,
};
use proto::{error, method};

use super::host::{Agent, CallEvent};
use super::machines::MemberMachine;
use super::ops::encode_message;
use super::rng::Rng;
use super::shared::{AgentContext, Outcome, Phase, SharedState, User};

/// Members that are added in one run at most.
const ADDITIONS_MAX: u32 = 8;
const TIMEOUT_US: Micros = 9_000_000;

/// The operator's job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Task {
    /// Only lists the members.
    List,
    /// Changes the membership at random.
    Change,
    /// Disks get lost, and it replaces their members.
    Replace,
    /// Adds members whenever there are fewer than at the beginning.
    Regrow,
}

pub(crate) struct Operator {
    rng: Rng,
    task: Task,
    /// Voters at the beginning.
    members: usize,
    additions: u32,
    updates: u32,
    /// The members whose removal it has requested and etcd has not refused.
    removed: BTreeSet<u64>,
    /// The member that the latest request added to `removed`.
    removing: Option<u64>,
    waiting: Option<(u64, &'static str)>,
    wake_us: Option<Micros>,
}

/// Client port of the nth added member. Its peer port is one higher.
fn added_member_port(number: u32) -> u16 {
    (3000 + 10 * number) as u16
}

/// Whether the cluster can recover from any crash during this member's removal.
///
/// With two voters it cannot. If the removed one exits before the other learns that the removal is
/// committed, the other needs its vote forever. The README of etcd's raft package describes this
/// limit under "Implementation notes". A stale list may still have members that are `removed`.
fn is_safe_to_remove(id: u64, members: &[Member], removed: &BTreeSet<u64>) -> bool {
    let voters: Vec<u64> = members.iter().filter(|it| !it.is_learner).map(|it| it.id).collect();
    let remaining = voters.iter().filter(|it| **it != id && !removed.contains(it));
    remaining.count() >= 2 || !voters.contains(&id)
}

/// Whether a new voter could start even if its addition costs the quorum.
///
/// It checks its configuration against the first peer that answers. Beside a single voter, that may
/// be a learner which lags, and which cannot catch up until the new voter has started.
fn is_safe_to_add(members: &[Member]) -> bool {
    members.len() == 1 || members.iter().filter(|it| !it.is_learner).count() > 1
}

impl Operator {
    pub(crate) fn new(mut rng: Rng, members: usize, task: Task) -> Self {
        let wake_us = Some(rng.in_range(1_000_000, 4_000_000));
        Operator {
            rng,
            task,
            members,
            additions: 0,
            updates: 0,
            removed: BTreeSet::new(),
            removing: None,
            waiting: None,
            wake_us,
        }
    }

    fn send_request(
        &mut self,
        now: Micros,
        name: &'static str,
        path: &str,
        request: bytes::Bytes,
        ctx: &mut AgentContext<'_>,
    ) {
        let address = ctx.shared.random_endpoint(&mut self.rng);
        let call = ctx.call(address, User::Root, path, request);
        self.waiting = Some((call, name));
        self.wake_us = Some(now + TIMEOUT_US);
    }

    fn list_members(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let request = MemberListRequest { linearizable: self.rng.roll_percent(50) };
        self.send_request(
            now,
            "member list",
            method::cluster::MEMBER_LIST,
            encode_message(&request),
            ctx,
        );
    }

    /// Changes something about the members that were just listed.
    fn change_membership(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let members = ctx.shared.members.clone();
        let voters: Vec<&Member> = members.iter().filter(|member| !member.is_learner).collect();
        if voters.is_empty() {
            // The list came from a joining member that knows no peers yet.
            return;
        }
        if let Some(learner) = members.iter().find(|member| member.is_learner) {
            let id = learner.id;
            if self.rng.roll_percent(75) {
                let request = encode_message(&MemberPromoteRequest { id });
                self.send_request(
                    now,
                    "member promote",
                    method::cluster::MEMBER_PROMOTE,
                    request,
                    ctx,
                );
            } else {
                self.remove_member(now, id, ctx);
            }
            return;
        }
        if let Some(unstarted) = members.iter().find(|member| member.name.is_empty()) {
            if self.rng.roll_percent(10) {
                self.remove_member(now, unstarted.id, ctx);
            }
            return;
        }
        let members_max = self.members + 2;
        let voters_min = self.members.max(2) - 1;
        match self.rng.below(5) {
            0 | 1 if members.len() < members_max && self.additions < ADDITIONS_MAX => {
                self.add_member(now, ctx)
            }
            2 | 3 if voters.len() > voters_min => {
                let id = voters[self.rng.below(voters.len() as u64) as usize].id;
                self.remove_member(now, id, ctx);
            }
            4 => {
                let id = voters[self.rng.below(voters.len() as u64) as usize].id;
                self.updates += 1;
                let peer_ur_ls = vec![self.alternative_peer_url(id, ctx)];
                let request = encode_message(&MemberUpdateRequest { id, peer_ur_ls });
                self.send_request(
                    now,
                    "member update",
                    method::cluster::MEMBER_UPDATE,
                    request,
                    ctx,
                );
            }
            _ => {}
        }
    }

    /// A different but still working peer URL for a member. On a single machine any URL works. With
    /// separate machines it switches between name and address.
    fn alternative_peer_url(&self, id: u64, ctx: &AgentContext<'_>) -> String {
        let member = ctx.shared.members.iter().find(|member| member.id == id);
        let urls = member.map(|member| &member.peer_ur_ls[..]).unwrap_or_default();
        match ctx.shared.machines.iter().find(|place| place.matches_peer_urls(urls)) {
            Some(place) => place.peer_url(urls.contains(&place.peer_url(false))),
            None => format!("http://127.0.0.1:{}", 9000 + self.updates),
        }
    }

    /// A peer URL for a new member, or `None` if every machine already has one.
    fn new_peer_url(&self, ctx: &AgentContext<'_>) -> Option<String> {
        let SharedState { machines, members, .. } = &*ctx.shared;
        if machines.is_empty() {
            return Some(format!("http://127.0.0.1:{}", added_member_port(self.additions + 1) + 1));
        }
        let is_free = |place: &&MemberMachine| {
            members.iter().all(|other| !place.matches_peer_urls(&other.peer_ur_ls))
        };
        machines.iter().find(is_free).map(|place| place.peer_url(false))
    }

    /// Takes the next step towards full membership. Once that is reached, destroys some disks.
    fn replace_lost_members(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let members = ctx.shared.members.clone();
        if members.is_empty() {
            return;
        }
        if let Some(dead) = members.iter().find(|member| ctx.shared.lost.contains(&member.id)) {
            return self.remove_member(now, dead.id, ctx);
        }
        if members.len() < self.members && is_safe_to_add(&members) {
            return self.add_member(now, ctx);
        }
        if let Some(learner) = members.iter().find(|member| member.is_learner) {
            let request = encode_message(&MemberPromoteRequest { id: learner.id });
            return self.send_request(
                now,
                "member promote",
                method::cluster::MEMBER_PROMOTE,
                request,
                ctx,
            );
        }
        let all_run = members.iter().all(|member| !member.name.is_empty());
        let losses_max = (members.len() as u64 - 1) / 2;
        let may_lose = self.task == Task::Replace
            && all_run
            && self.additions + losses_max as u32 <= ADDITIONS_MAX;
        if may_lose && ctx.shared.phase == Phase::Load && self.rng.roll_percent(40) {
            for _ in 0..losses_max {
                let id = members[self.rng.below(members.len() as u64) as usize].id;
                if ctx.shared.lost.insert(id) {
                    ctx.shared.losses.push(id);
                }
            }
        }
    }

    fn add_member(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let Some(url) = self.new_peer_url(ctx) else { return };
        self.additions += 1;
        let is_learner = self.rng.roll_percent(60);
        let peer_ur_ls = vec![url];
        let request = encode_message(&MemberAddRequest { peer_ur_ls, is_learner });
        let name = if is_learner { "member add learner" } else { "member add" };
        self.send_request(now, name, method::cluster::MEMBER_ADD, request, ctx);
    }

    fn remove_member(&mut self, now: Micros, id: u64, ctx: &mut AgentContext<'_>) {
        if !is_safe_to_remove(id, &ctx.shared.members, &self.removed) {
            return;
        }
        self.removing = self.removed.insert(id).then_some(id);
        let request = encode_message(&MemberRemoveRequest { id });
        self.send_request(now, "member remove", method::cluster::MEMBER_REMOVE, request, ctx);
    }

    fn go_idle(&mut self, now: Micros) {
        self.waiting = None;
        self.removing = None;
        self.wake_us = Some(now + self.rng.in_range(200_000, 1_500_000));
    }
}

impl Agent for Operator {
    fn next_wake(&self) -> Option<Micros> {
        self.wake_us
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        if let Some((call, name)) = self.waiting.take() {
            ctx.cancel(call);
            ctx.shared.count_outcome(name, Outcome::Unknown);
            return self.go_idle(now);
        }
        // Keep the member list current until the end, because the last round calls every member.
        self.list_members(now, ctx);
    }

    fn handle_event(
        &mut self,
        now: Micros,
        call: u64,
        event: CallEvent,
        ctx: &mut AgentContext<'_>,
    ) {
        let Some((waiting, name)) = self.waiting else { return };
        if waiting != call {
            return;
        }
        let is_refused = match &event {
            CallEvent::Reply(Err(status)) => {
                [error::unhealthy(), error::member_not_enough_started()].contains(status)
            }
            event => matches!(event, CallEvent::Refused),
        };
        if let Some(id) = self.removing.filter(|_| is_refused) {
            self.removed.remove(&id);
        }
        self.go_idle(now);
        match event {
            CallEvent::Reply(Ok(reply)) => {
                ctx.shared.count_outcome(name, Outcome::Done);
                if name == "member list" {
                    ctx.shared.record_members(&reply);
                    match self.task {
                        Task::Change if ctx.shared.phase == Phase::Load => {
                            self.change_membership(now, ctx)
                        }
                        Task::Replace | Task::Regrow => self.replace_lost_members(now, ctx),
                        _ => {}
                    }
                }
            }
            CallEvent::Reply(Err(status)) => {
                ctx.shared.count_outcome(name, Outcome::Failed);
                ctx.shared.record_failure(name, User::Root, &status);
            }
            CallEvent::Refused => ctx.shared.count_outcome(name, Outcome::Failed),
            CallEvent::Lost | CallEvent::Message(_) => {
                ctx.shared.count_outcome(name, Outcome::Unknown)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_of_two_voters_is_never_removed() {
        let member = |id, is_learner| Member { id, is_learner, ..Member::default() };
        let two = [member(1, false), member(2, false), member(3, true)];
        assert_eq!(
            [1, 2, 3].map(|id| is_safe_to_remove(id, &two, &[].into())),
            [false, false, true]
        );
        let three = [member(1, false), member(2, false), member(3, false)];
        assert_eq!([1, 2, 3].map(|id| is_safe_to_remove(id, &three, &[].into())), [true; 3]);
        let after_removal = [1, 2, 3].map(|id| is_safe_to_remove(id, &three, &[1].into()));
        assert_eq!(after_removal, [true, false, false]);
    }
}

//! The simulated operator. It lists members, adds learners and voters, and promotes, updates and
//! removes them. Alternatively it replaces members that lost their disks, never more than a
//! minority at once.
//!
//! A member that lost its disk never returns under the same id, since it forgot its votes. The run
//! itself starts the processes of added members.

use proto::etcdserverpb::{
    Member, MemberAddRequest, MemberListRequest, MemberPromoteRequest, MemberRemoveRequest,
    MemberUpdateRequest,
};
use proto::method;

use super::host::{Agent, CallEvent};
use super::machines::Place;
use super::ops::encoded;
use super::rng::Rng;
use super::view::{AgentContext, Outcome, Phase, User, View};
use crate::Micros;

/// Members that are added in one run at most.
const ADDITIONS_MAX: u32 = 8;
const TIMEOUT_US: Micros = 9_000_000;

/// The operator's job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Task {
    /// Only lists the members.
    Ask,
    /// Changes the membership at random.
    Change,
    /// Disks get lost, and it replaces their members.
    Replace,
}

pub(crate) struct Operator {
    rng: Rng,
    task: Task,
    /// Voters at the beginning.
    members: usize,
    additions: u32,
    updates: u32,
    waiting: Option<(u64, &'static str)>,
    wake_us: Option<Micros>,
}

/// Client port of the nth added member. Its peer port is one higher.
fn added_port(number: u32) -> u16 {
    (3000 + 10 * number) as u16
}

/// Whether the cluster can recover from any crash during this member's removal.
///
/// With two voters it cannot. If the removed one exits before the other learns that the removal is
/// committed, the other needs its vote forever. The README of etcd's raft package describes this
/// limit under "Implementation notes".
fn is_safe_to_remove(id: u64, members: &[Member]) -> bool {
    let voters: Vec<u64> = members.iter().filter(|it| !it.is_learner).map(|it| it.id).collect();
    voters.len() > 2 || !voters.contains(&id)
}

impl Operator {
    pub(crate) fn new(mut rng: Rng, members: usize, task: Task) -> Self {
        let wake_us = Some(rng.within(1_000_000, 4_000_000));
        Operator { rng, task, members, additions: 0, updates: 0, waiting: None, wake_us }
    }

    fn ask(
        &mut self,
        now: Micros,
        name: &'static str,
        path: &str,
        request: bytes::Bytes,
        ctx: &mut AgentContext<'_>,
    ) {
        let address = ctx.view.some_endpoint(&mut self.rng);
        let call = ctx.call(address, User::Root, path, request);
        self.waiting = Some((call, name));
        self.wake_us = Some(now + TIMEOUT_US);
    }

    fn list(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let request = MemberListRequest { linearizable: self.rng.percent(50) };
        self.ask(now, "member list", method::cluster::MEMBER_LIST, encoded(&request), ctx);
    }

    /// Changes something about the members that were just listed.
    fn change(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let members = ctx.view.members.clone();
        let voters: Vec<&Member> = members.iter().filter(|member| !member.is_learner).collect();
        if voters.is_empty() {
            // The list came from a joining member that knows no peers yet.
            return;
        }
        if let Some(learner) = members.iter().find(|member| member.is_learner) {
            let id = learner.id;
            if self.rng.percent(75) {
                let request = encoded(&MemberPromoteRequest { id });
                self.ask(now, "member promote", method::cluster::MEMBER_PROMOTE, request, ctx);
            } else {
                self.remove(now, id, ctx);
            }
            return;
        }
        if let Some(unstarted) = members.iter().find(|member| member.name.is_empty()) {
            if self.rng.percent(10) {
                self.remove(now, unstarted.id, ctx);
            }
            return;
        }
        let (most, least) = (self.members + 2, self.members.max(2) - 1);
        match self.rng.below(5) {
            0 | 1 if members.len() < most && self.additions < ADDITIONS_MAX => self.add(now, ctx),
            2 | 3 if voters.len() > least => {
                let id = voters[self.rng.below(voters.len() as u64) as usize].id;
                self.remove(now, id, ctx);
            }
            4 => {
                let id = voters[self.rng.below(voters.len() as u64) as usize].id;
                self.updates += 1;
                let peer_ur_ls = vec![self.other_url(id, ctx)];
                let request = encoded(&MemberUpdateRequest { id, peer_ur_ls });
                self.ask(now, "member update", method::cluster::MEMBER_UPDATE, request, ctx);
            }
            _ => {}
        }
    }

    /// A different but still working peer URL for a member. On a single machine any URL works. With
    /// separate machines it switches between name and address.
    fn other_url(&self, id: u64, ctx: &AgentContext<'_>) -> String {
        let member = ctx.view.members.iter().find(|member| member.id == id);
        let urls = member.map(|member| &member.peer_ur_ls[..]).unwrap_or_default();
        match ctx.view.places.iter().find(|place| place.is_at(urls)) {
            Some(place) => place.peer_url(urls.contains(&place.peer_url(false))),
            None => format!("http://127.0.0.1:{}", 9000 + self.updates),
        }
    }

    /// A peer URL for a new member, or `None` if every machine already has one.
    fn new_url(&self, ctx: &AgentContext<'_>) -> Option<String> {
        let View { places, members, .. } = &*ctx.view;
        if places.is_empty() {
            return Some(format!("http://127.0.0.1:{}", added_port(self.additions + 1) + 1));
        }
        let is_free = |place: &&Place| members.iter().all(|other| !place.is_at(&other.peer_ur_ls));
        places.iter().find(is_free).map(|place| place.peer_url(false))
    }

    /// Takes the next step towards full membership. Once that is reached, destroys some disks.
    fn replace(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let members = ctx.view.members.clone();
        if members.is_empty() {
            return;
        }
        if let Some(dead) = members.iter().find(|member| ctx.view.lost.contains(&member.id)) {
            return self.remove(now, dead.id, ctx);
        }
        if members.len() < self.members {
            return self.add(now, ctx);
        }
        if let Some(learner) = members.iter().find(|member| member.is_learner) {
            let request = encoded(&MemberPromoteRequest { id: learner.id });
            return self.ask(now, "member promote", method::cluster::MEMBER_PROMOTE, request, ctx);
        }
        let all_run = members.iter().all(|member| !member.name.is_empty());
        let most = (members.len() as u64 - 1) / 2;
        let may_lose = all_run && self.additions + most as u32 <= ADDITIONS_MAX;
        if may_lose && ctx.view.phase == Phase::Load && self.rng.percent(40) {
            for _ in 0..most {
                let id = members[self.rng.below(members.len() as u64) as usize].id;
                if ctx.view.lost.insert(id) {
                    ctx.view.losses.push(id);
                }
            }
        }
    }

    fn add(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let Some(url) = self.new_url(ctx) else { return };
        self.additions += 1;
        let is_learner = self.rng.percent(60);
        let peer_ur_ls = vec![url];
        let request = encoded(&MemberAddRequest { peer_ur_ls, is_learner });
        let name = if is_learner { "member add learner" } else { "member add" };
        self.ask(now, name, method::cluster::MEMBER_ADD, request, ctx);
    }

    fn remove(&mut self, now: Micros, id: u64, ctx: &mut AgentContext<'_>) {
        if !is_safe_to_remove(id, &ctx.view.members) {
            return;
        }
        let request = encoded(&MemberRemoveRequest { id });
        self.ask(now, "member remove", method::cluster::MEMBER_REMOVE, request, ctx);
    }

    fn rest(&mut self, now: Micros) {
        self.waiting = None;
        self.wake_us = Some(now + self.rng.within(200_000, 1_500_000));
    }
}

impl Agent for Operator {
    fn next_wake(&self) -> Option<Micros> {
        self.wake_us
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        if let Some((call, name)) = self.waiting.take() {
            ctx.cancel(call);
            ctx.view.count(name, Outcome::Unknown);
            return self.rest(now);
        }
        // Keep the member list current until the end, because the last round calls every member.
        self.list(now, ctx);
    }

    fn hear(&mut self, now: Micros, call: u64, heard: CallEvent, ctx: &mut AgentContext<'_>) {
        let Some((waiting, name)) = self.waiting else { return };
        if waiting != call {
            return;
        }
        self.rest(now);
        match heard {
            CallEvent::Reply(Ok(reply)) => {
                ctx.view.count(name, Outcome::Done);
                if name == "member list" {
                    ctx.view.learn_members(&reply);
                    match self.task {
                        Task::Change if ctx.view.phase == Phase::Load => self.change(now, ctx),
                        Task::Replace => self.replace(now, ctx),
                        _ => {}
                    }
                }
            }
            CallEvent::Reply(Err(status)) => {
                ctx.view.count(name, Outcome::Failed);
                ctx.view.learn_failure(name, User::Root, &status);
            }
            CallEvent::Refused => ctx.view.count(name, Outcome::Failed),
            CallEvent::Lost | CallEvent::Message(_) => ctx.view.count(name, Outcome::Unknown),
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
        assert_eq!([1, 2, 3].map(|id| is_safe_to_remove(id, &two)), [false, false, true]);
        let three = [member(1, false), member(2, false), member(3, false)];
        assert_eq!([1, 2, 3].map(|id| is_safe_to_remove(id, &three)), [true; 3]);
    }
}

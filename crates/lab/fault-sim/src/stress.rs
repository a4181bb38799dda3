//! The stress of a run: one lasting or compound fault that the short, independent faults of `faults`
//! rarely add up to. Most runs have none.

use cluster::{ActorId, Delay, DelayKind, World};
use lab::Micros;
use session_input::{Action, DiskFault, ProcessAction};

use super::SimOptions;
use super::operator::Task;
use super::rng::Rng;
use super::swarm::SwarmConfig;

const RUNS_PERCENT: u64 = 35;
/// A slow disk is made slow again this often, because the repairs of other faults heal it.
const SLOW_AGAIN_US: Micros = 5_000_000;
/// The longest operation of a hung disk.
const HUNG_MS: u32 = 20_000;
/// A disk does not hang this close to the end of the faults, so that it is back for the recovery.
const HUNG_BEFORE_END_US: Micros = 12_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StressKind {
    /// One member's disk is steadily slower than the others.
    SlowDisk,
    /// The leader's disk hangs while it is cut off from its peers.
    HungLeader,
    /// A client transfers the leadership all the time.
    Transfers,
    /// All members lose power. One is started with `--force-new-cluster`, and new ones join it.
    ForceNewCluster,
    /// Some members run the next release.
    MixedReleases,
}

pub(crate) struct Stress {
    pub(crate) kind: StressKind,
    rng: Rng,
    /// The time of the next step.
    next_us: Option<Micros>,
    until_us: Micros,
    /// The member with the slow disk, or the survivor of the power cut.
    member: Option<u16>,
    next_release: Option<&'static str>,
}

impl Stress {
    /// Chooses the stress of a run, and adapts its settings.
    pub(crate) fn generate(options: SimOptions, swarm: &mut SwarmConfig) -> Option<Stress> {
        use StressKind::*;
        let mut rng = Rng::for_faults(options.seed, 30);
        let has_stress = rng.roll_percent(RUNS_PERCENT);
        let kind = rng.pick(&[SlowDisk, HungLeader, Transfers, ForceNewCluster, MixedReleases]);
        let releases = ["3.4", "3.5", "3.6", "3.7"];
        let next_release =
            releases.windows(2).find(|pair| pair[0] == swarm.session.profile).map(|pair| pair[1]);
        // On machines, only the operators change a member's flags or program.
        let is_possible = match kind {
            SlowDisk | HungLeader | Transfers => true,
            ForceNewCluster => !options.machines && !options.upgrades,
            MixedReleases => !options.machines && !options.upgrades && next_release.is_some(),
        };
        if !has_stress || !is_possible || swarm.session.members == 1 {
            return None;
        }
        let workload = &mut swarm.workload;
        workload.lease_holders += 4;
        workload.renews_locks = true;
        let mut next_us = rng.in_range(2_000_000, 6_000_000);
        match kind {
            SlowDisk | HungLeader => {}
            Transfers => workload.transfers_leadership = true,
            ForceNewCluster => {
                next_us = options.duration_us / 3;
                // These clients rely on acknowledged writes, which the survivor need not have.
                (workload.contenders, workload.v2_clients) = (0, 0);
                (workload.auth, workload.quota, swarm.flags.quota_backend_bytes) =
                    (false, false, 0);
                workload.operator = Task::Regrow;
                if rng.roll_percent(70) {
                    // New members then replay the survivor's log instead of copying its database.
                    swarm.flags.snapshot_count = 100_000;
                }
            }
            MixedReleases => {
                swarm.allow_mixed_releases();
                swarm.workload.operator = Task::List;
                swarm.workload.auth |= rng.roll_percent(50);
            }
        }
        let until_us = options.duration_us;
        Some(Stress { kind, rng, next_us: Some(next_us), until_us, member: None, next_release })
    }

    /// The time until which other faults are planned.
    pub(crate) fn faults_until_us(&self) -> Micros {
        match self.kind {
            StressKind::ForceNewCluster => self.next_us.unwrap_or(0),
            _ => self.until_us,
        }
    }

    pub(crate) fn next_step_us(&self) -> Option<Micros> {
        self.next_us.filter(|next_us| *next_us < self.until_us)
    }

    pub(crate) fn step_if_due(&mut self, world: &mut World) {
        let now = world.now();
        if self.next_step_us().is_none_or(|next_us| now < next_us) {
            return;
        }
        let after_us = match self.kind {
            StressKind::SlowDisk => self.slow_down_disk(world),
            StressKind::HungLeader => self.hang_leader(world),
            StressKind::ForceNewCluster => self.force_new_cluster(world),
            StressKind::MixedReleases => self.upgrade_some(world),
            StressKind::Transfers => None,
        };
        self.next_us = after_us.map(|after_us| now + after_us);
    }

    /// This and the other steps return the time until the next one.
    fn slow_down_disk(&mut self, world: &mut World) -> Option<Micros> {
        let member = *self.member.get_or_insert(world.leader().unwrap_or(0));
        let latency_ms = self.rng.pick(&[60, 100, 250, 600]);
        set_disk(world, member, DiskFault::Slow { latency_ms });
        Some(SLOW_AGAIN_US)
    }

    fn hang_leader(&mut self, world: &mut World) -> Option<Micros> {
        if world.now() + HUNG_BEFORE_END_US > self.until_us {
            return None;
        }
        let Some(leader) = world.leader() else { return Some(500_000) };
        set_disk(world, leader, DiskFault::Slow { latency_ms: HUNG_MS });
        let duration_us = self.rng.in_range(8_000_000, HUNG_BEFORE_END_US);
        for peer in (0..world.member_count() as u16).filter(|peer| *peer != leader) {
            for (from, to) in [(leader, peer), (peer, leader)] {
                let kind = DelayKind::HoldLink { from, to, gap_us: 0 };
                world.schedule_delay(Delay { kind, duration_us });
            }
        }
        let heal = Action::Disk { member: name_of(world, leader), fault: DiskFault::Heal };
        world.schedule(world.now() + duration_us, heal);
        Some(duration_us + 3_000_000)
    }

    /// The survivor loses power last, soon after it has written its database, which may then be ahead of
    /// the commit index in its WAL.
    fn force_new_cluster(&mut self, world: &mut World) -> Option<Micros> {
        let members = 0..world.member_count() as u16;
        let Some(survivor) = self.member else {
            let healthy: Vec<u16> = members.clone().filter(|at| world.is_healthy(*at)).collect();
            if healthy.is_empty() {
                return Some(500_000);
            }
            let survivor = *self.member.insert(self.rng.pick(&healthy));
            members.filter(|at| *at != survivor).for_each(|at| world.lose_disk(at));
            world.commit_backend(survivor);
            return Some(self.rng.in_range(20_000, 150_000));
        };
        world.end_crashes();
        set_disk(world, survivor, DiskFault::Heal);
        world.restart_as_new_cluster(survivor);
        None
    }

    fn upgrade_some(&mut self, world: &mut World) -> Option<Micros> {
        let release = self.next_release?.to_string();
        for number in 1..=self.rng.in_range(1, world.member_count() as u64 - 1) {
            let member = format!("m{number}");
            let act = |kind| Action::Member { kind, member: member.clone() };
            let upgrade = Action::Upgrade { member: member.clone(), release: release.clone() };
            for action in [act(ProcessAction::Kill), upgrade, act(ProcessAction::Start)] {
                world.schedule(world.now() + number * 500_000, action);
            }
        }
        None
    }
}

fn name_of(world: &World, member: u16) -> String {
    world.name(ActorId::Member(member)).to_string()
}

fn set_disk(world: &mut World, member: u16, fault: DiskFault) {
    let action = Action::Disk { member: name_of(world, member), fault };
    world.try_act(&action).expect("any member's disk can be slowed down and healed");
}

//! The configuration of one seed's run. Each run picks a random subset of features (swarm testing),
//! so that rare combinations occur and one kind of fault cannot mask another.

use cluster::{InjectedBug, NetworkOptions, WorldOptions};
use lab::{InProcess, Lab, LabConfig};
use member::{AutoCompaction, MemberConfig};
use session_input::SessionOptions;

use super::machines::MemberMachine;
use super::operator::Task;
use super::ops::Kind;
use super::rng::Rng;

/// All settings generated before a run.
#[derive(Clone, Debug)]
pub(crate) struct SwarmConfig {
    pub(crate) session: SessionOptions,
    pub(crate) world: WorldOptions,
    pub(crate) flags: MemberConfig,
    pub(crate) workload: Workload,
}

/// The clients' workload.
#[derive(Clone, Debug)]
pub(crate) struct Workload {
    pub(crate) clients: u64,
    /// Further clients that only read. They stay busy while writes are stuck.
    pub(crate) readers: u64,
    /// Longest pause between two operations of a client.
    pub(crate) pause_us: u64,
    pub(crate) keys: u64,
    /// How often each kind of operation comes, in the order of [`Kind::ALL`].
    pub(crate) weights: Vec<u64>,
    pub(crate) lease_holders: u64,
    /// Clients that want the same lock or leadership.
    pub(crate) contenders: u64,
    /// They renew their leases while they wait and hold.
    pub(crate) renews_locks: bool,
    /// A further client only transfers the leadership.
    pub(crate) transfers_leadership: bool,
    pub(crate) watchers: u64,
    /// The operator's job.
    pub(crate) operator: Task,
    /// An agent creates users, enables auth and later disables it.
    pub(crate) auth: bool,
    /// The quota is tiny, and an agent frees space and disarms alarms.
    pub(crate) quota: bool,
    /// Bytes of a value.
    pub(crate) value_bytes: u64,
    /// Number of v2 clients. The members enable the v2 API if there are any.
    pub(crate) v2_clients: u64,
    /// The machines that can run members. Empty if all run on one machine.
    pub(crate) machines: Vec<MemberMachine>,
}

impl SwarmConfig {
    pub(crate) fn generate(seed: u64, injected_bug: Option<InjectedBug>) -> Self {
        let mut rng = Rng::for_faults(seed, 1);
        let members = rng.pick(&[1, 3, 3, 3, 3, 5]);
        let profile = rng.pick(&["3.3", "3.4", "3.5", "3.6", "3.7"]);
        let network = NetworkOptions {
            latency_us: 1_000 + rng.below(9_000),
            jitter_us: rng.pick(&[20_000, 20_000, 100_000]) * rng.below(1_000) / 1_000,
            loss_ppm: rng.below(50_000),
            duplicate_ppm: rng.below(20_000),
            reorder_ppm: rng.below(50_000),
        };
        let world = WorldOptions {
            network,
            // The slower a disk, the more is lost with a crash.
            disk_latency_us: 1_000 + rng.pick(&[9_000, 9_000, 50_000]) * rng.below(1_000) / 1_000,
            crash_keeps_torn_tail: rng.roll_percent(50),
            crash_after_vote_percent: rng.pick(&[0, 10, 40, 80]),
            crash_at_start_percent: rng.pick(&[0, 0, 10, 40]),
            planted: injected_bug,
            ..WorldOptions::new(seed)
        };
        let mut workload = Workload::generate(&mut rng);
        // As in etcd, a learner refuses defragmentation but can still raise the alarm, so runs with
        // a tiny quota have no learners.
        if workload.quota || members == 1 && workload.operator == Task::Replace {
            workload.operator = Task::List;
        }
        workload.v2_clients = Rng::for_faults(seed, 4).pick(&[0, 0, 0, 1, 3]);
        let flags = MemberConfig {
            pre_vote: rng.pick(&[None, Some(false), Some(true)]),
            election_spread_ticks: rng.pick(&[10, 10, 3, 2]),
            snapshot_count: rng.pick(&[10, 20, 50, 200, 1000]),
            wal_segment_bytes: rng.pick(&[512, 4_096, 65_536, 64_000_000]),
            snapshot_catchup_entries: rng.pick(&[0, 5, 50, 500]),
            quota_backend_bytes: if workload.quota { 40_000 + rng.below(60_000) as i64 } else { 0 },
            auto_compaction: match rng.below(4) {
                0 => AutoCompaction::Periodic { retention_us: 2_000_000 },
                _ => AutoCompaction::Off,
            },
            watch_progress_interval_us: rng.pick(&[1_000_000, 5_000_000, 600_000_000]),
            digest_every_entries: rng.pick(&[20, 50, 100]),
            tells_entries: true,
            enable_v2: workload.v2_clients > 0,
            planted: match injected_bug {
                Some(InjectedBug::Member(bug)) => Some(bug),
                _ => None,
            },
            ..MemberConfig::default()
        };
        let session = SessionOptions {
            seed,
            members,
            profile: profile.to_string(),
            ..SessionOptions::default()
        };
        SwarmConfig { session, world, flags, workload }
    }

    /// Leaves out what differs between releases in real etcd too.
    pub(crate) fn allow_mixed_releases(&mut self) {
        // They disagree on whether nested transactions count against an exhausted quota.
        (self.workload.quota, self.flags.quota_backend_bytes) = (false, 0);
        // 3.6 keeps tombstones that older ones drop, so states differ until the next compaction.
        self.flags.digest_every_entries = 0;
    }

    pub(crate) fn start_session(&self) -> InProcess {
        let world = self.world.clone();
        let flags = self.flags.clone();
        let lab =
            Lab::with_hosts(LabConfig { world, flags, ..LabConfig::new(self.session.clone()) });
        let mut lab = lab.expect("simulated sessions have good options");
        if let Some(InjectedBug::RuleOff(rule)) = self.world.planted {
            lab.world_mut().switch_rule(rule, false);
        }
        InProcess::new(lab)
    }
}

impl Workload {
    fn generate(rng: &mut Rng) -> Self {
        let mut weights: Vec<u64> = Vec::new();
        for kind in Kind::ALL {
            let limit = kind.weight_max();
            weights.push(if rng.roll_percent(70) { rng.in_range(1, limit) } else { 0 });
        }
        // Always include puts, or there is nothing to check.
        weights[0] = weights[0].max(3);
        Workload {
            clients: rng.in_range(2, 16),
            pause_us: rng.pick(&[2_000, 20_000, 100_000]),
            keys: rng.pick(&[2, 8, 40]),
            weights,
            lease_holders: rng.below(4),
            watchers: rng.in_range(1, 4),
            operator: rng.pick(&[Task::List, Task::Change, Task::Change, Task::Replace]),
            auth: rng.roll_percent(20),
            quota: rng.roll_percent(12),
            value_bytes: rng.pick(&[8, 100, 1000]),
            contenders: rng.pick(&[0, 2, 3, 5]),
            readers: rng.pick(&[0, 6, 10]),
            renews_locks: false,
            transfers_leadership: false,
            v2_clients: 0,
            machines: Vec::new(),
        }
    }
}

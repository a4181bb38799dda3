//! The faults of a run, generated in advance: crashes, stops, pauses, partitions and disk faults,
//! each with its repair.

use lab::Micros;
use session_input::{Action, DiskFault, ProcessAction};

use super::SimOptions;
use super::operator::Task;
use super::rng::Rng;
use super::swarm::SwarmConfig;

/// Time for a member to finish a graceful stop.
const ROT_AFTER_US: Micros = 2_000_000;
/// Time by which a start on corrupt files has either failed or succeeded.
const ROT_SEEN_US: Micros = 100_000;

/// The releases of a rolling upgrade, in order.
const RELEASES: [&str; 2] = ["3.5", "3.6"];

/// An action on the cluster and its time.
pub(crate) type Fault = (Micros, Action);

/// The planned faults. Those at the same instant run in planning order.
#[derive(Default)]
struct Plan(Vec<Fault>);

impl Plan {
    fn schedule(&mut self, time: Micros, action: Action) {
        self.0.push((time, action));
    }
}

/// A rolling upgrade over the whole run: each member is stopped, replaced and started again.
fn schedule_upgrades(options: SimOptions, members: u32, plan: &mut Plan) {
    let steps = RELEASES.len() as u64 * u64::from(members);
    let pause_us = options.duration_us / (steps + 1);
    let turns = RELEASES.iter().flat_map(|release| (1..=members).map(move |n| (release, n)));
    for (step, (release, number)) in (1..).zip(turns) {
        let time = pause_us * step;
        let member = format!("m{number}");
        let act = |kind| Action::Member { kind, member: member.clone() };
        let release = release.to_string();
        plan.schedule(time, act(ProcessAction::Stop));
        // A member that does not stop in time is killed, as systemd would do.
        plan.schedule(time + ROT_SEEN_US * 5, act(ProcessAction::Kill));
        let upgrade = Action::Upgrade { member: member.clone(), release };
        plan.schedule(time + ROT_SEEN_US * 5 + 1, upgrade);
        plan.schedule(time + ROT_SEEN_US * 5 + 2, act(ProcessAction::Start));
    }
}

/// Generates all faults. Returns their number and the schedule.
pub(crate) fn generate(options: SimOptions, swarm: &SwarmConfig) -> (u32, Vec<Fault>) {
    let members = swarm.session.members;
    let mut plan = Plan::default();
    // With machines, the operators do the upgrades.
    if options.upgrades && !options.machines {
        schedule_upgrades(options, members, &mut plan);
    }
    let mut rng = Rng::for_faults(options.seed, 2);
    let mut faults = 0;
    let kinds: Vec<u64> = [3, 1, 1, 1, 2, 1, 1, 1, 1, 2]
        .into_iter()
        .map(|weight| if rng.roll_percent(75) { weight } else { 0 })
        .collect();
    // Membership changes require all members to have been connected for five seconds.
    let calm_us = match swarm.workload.operator {
        Task::Change | Task::Replace => rng.pick(&[3_000_000, 10_000_000, 20_000_000]),
        Task::List | Task::Regrow => rng.pick(&[1_000_000, 3_000_000, 8_000_000]),
    };
    let mut time = 500_000 + rng.below(calm_us);
    while time < options.duration_us {
        let name = format!("m{}", 1 + rng.below(u64::from(members)));
        let cure_us = time + 50_000 + rng.below(4_000_000);
        let act = |kind, member: &str| Action::Member { kind, member: member.to_string() };
        match rng.weighted_index(&kinds) {
            Some(0) => {
                let victim = if rng.below(2) == 0 { "leader".to_string() } else { name };
                plan.schedule(time, act(ProcessAction::Kill, &victim));
                for number in 1..=members {
                    plan.schedule(cure_us, act(ProcessAction::Start, &format!("m{number}")));
                }
            }
            Some(1) => {
                plan.schedule(time, act(ProcessAction::Pause, &name));
                plan.schedule(cure_us, act(ProcessAction::Resume, &name));
            }
            Some(2) => {
                plan.schedule(time, act(ProcessAction::Stop, &name));
                plan.schedule(cure_us, act(ProcessAction::Start, &name));
            }
            Some(3) if members > 1 => {
                let others: Vec<String> =
                    (1..=members).map(|n| format!("m{n}")).filter(|n| *n != name).collect();
                plan.schedule(time, Action::CutOneWay { from: vec![name], to: others });
                plan.schedule(cure_us, Action::Heal);
            }
            Some(4) if members > 1 => {
                let all: Vec<u32> = (1..=members).collect();
                plan.schedule(time, Action::Cut { groups: random_partition(&mut rng, all) });
                plan.schedule(cure_us, Action::Heal);
            }
            // Kill all members at once. Synced data must survive.
            Some(5) => {
                for number in 1..=members {
                    plan.schedule(time, act(ProcessAction::Kill, &format!("m{number}")));
                    plan.schedule(cure_us, act(ProcessAction::Start, &format!("m{number}")));
                }
            }
            Some(6) => {
                let latency_ms = 20 + rng.below(400) as u32;
                plan.schedule(time, disk_action(&name, DiskFault::Slow { latency_ms }));
                plan.schedule(cure_us, disk_action(&name, DiskFault::Heal));
            }
            Some(7) => {
                let room_bytes = rng.below(20_000);
                plan.schedule(time, disk_action(&name, DiskFault::Full { room_bytes }));
                plan.schedule(cure_us, disk_action(&name, DiskFault::Heal));
                plan.schedule(cure_us + 1, act(ProcessAction::Start, &name));
            }
            Some(8) => {
                // A member that detects the corruption refuses to start, and its disk is then
                // repaired.
                plan.schedule(time, act(ProcessAction::Stop, &name));
                let rot_us = time + ROT_AFTER_US;
                for _ in 0..rng.in_range(1, 3) {
                    plan.schedule(rot_us, disk_action(&name, DiskFault::Rot { bit: None }));
                }
                let start_us = cure_us.max(rot_us + 1);
                plan.schedule(start_us, act(ProcessAction::Start, &name));
                plan.schedule(start_us + ROT_SEEN_US, disk_action(&name, DiskFault::Heal));
                plan.schedule(start_us + ROT_SEEN_US + 1, act(ProcessAction::Start, &name));
            }
            // One member bridges two partitioned sides, and both want its vote.
            Some(9) if members > 2 => {
                let others = (1..=members).filter(|n| format!("m{n}") != name).collect();
                plan.schedule(time, Action::Cut { groups: random_partition(&mut rng, others) });
                plan.schedule(cure_us + 5_000_000, Action::Heal);
                if rng.roll_percent(70) {
                    plan.schedule(time, act(ProcessAction::Kill, &name));
                    plan.schedule(time + rng.below(3_000_000), act(ProcessAction::Start, &name));
                }
            }
            _ => {
                time += 100_000 + rng.below(calm_us);
                continue;
            }
        }
        faults += 1;
        time += 300_000 + rng.below(calm_us);
    }
    (faults, plan.0)
}

fn disk_action(member: &str, fault: DiskFault) -> Action {
    Action::Disk { member: member.to_string(), fault }
}

/// Splits at least two members at random into two non-empty sides.
fn random_partition(rng: &mut Rng, mut members: Vec<u32>) -> Vec<Vec<String>> {
    let mut take = || members.swap_remove(rng.below(members.len() as u64) as usize);
    let mut sides = vec![vec![format!("m{}", take())], vec![format!("m{}", take())]];
    for number in members {
        sides[rng.below(2) as usize].push(format!("m{number}"));
    }
    sides
}

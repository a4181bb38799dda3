//! Generates the delays of a run ([`cluster::Delay`]).
//!
//! Each episode concerns one member, usually the leader, so it is generated when it begins. Some of
//! the member's links become slow. Then, right after a message of a random kind, its links hold their
//! messages, it is paused, or both.

use cluster::{Delay, DelayKind, Trigger, World};
use lab::Micros;
use primitives::MessageKind;

use super::SimOptions;
use super::rng::Rng;

/// The share of runs that have delays. The others are calm enough for more membership changes.
const RUNS_PERCENT: u64 = 60;
/// No episode begins this close to the end of the faults, so that it is over before the recovery.
const EPISODE_US_MAX: Micros = 7_000_000;
const TRIGGERS: [MessageKind; 9] = [
    MessageKind::Append,
    MessageKind::AppendReply,
    MessageKind::Heartbeat,
    MessageKind::HeartbeatReply,
    MessageKind::ReadIndex,
    MessageKind::ReadIndexReply,
    MessageKind::Propose,
    MessageKind::Vote,
    MessageKind::VoteReply,
];

pub(crate) struct Delays {
    rng: Rng,
    next_us: Micros,
    until_us: Micros,
    pub(crate) episodes: u32,
}

impl Delays {
    /// `None` for a run without delays.
    pub(crate) fn generate(options: SimOptions) -> Option<Delays> {
        let mut rng = Rng::for_faults(options.seed, 20);
        let next_us = rng.in_range(1_500_000, 4_000_000);
        let until_us = options.duration_us.saturating_sub(EPISODE_US_MAX);
        rng.roll_percent(RUNS_PERCENT).then_some(Delays { rng, next_us, until_us, episodes: 0 })
    }

    pub(crate) fn begin_episode_if_due(&mut self, world: &mut World) {
        let now = world.now();
        let members = 0..world.member_count() as u16;
        let mut peers: Vec<u16> = members.filter(|at| world.process(*at).is_alive()).collect();
        if !(self.next_us..self.until_us).contains(&now) || peers.len() < 2 {
            return;
        }
        let rng = &mut self.rng;
        let leader = world.leader().filter(|_| rng.roll_percent(80));
        let member = leader.unwrap_or_else(|| rng.pick(&peers));
        peers.retain(|peer| *peer != member);
        let trigger_us = now + rng.in_range(500_000, 1_500_000);
        for peer in &peers {
            slow_links(rng, member, *peer).into_iter().for_each(|it| world.schedule_delay(it));
        }
        let duration_us = rng.in_range(1_000_000, 4_500_000);
        let mut delays = held_links(rng, member, &peers, duration_us);
        if rng.roll_percent(65) {
            delays.push(Delay { kind: DelayKind::Pause { member }, duration_us });
        }
        let sent_us = trigger_us..trigger_us + 1_000_000;
        world.set_trigger(Trigger { member, kind: rng.pick(&TRIGGERS), sent_us, delays });
        self.episodes += 1;
        self.next_us = trigger_us + duration_us + rng.in_range(500_000, 2_500_000);
    }
}

/// Slows down both directions between two members, one of them or none.
fn slow_links(rng: &mut Rng, member: u16, peer: u16) -> Vec<Delay> {
    let links = [(member, peer), (peer, member)];
    let links = rng.pick(&[&links[..], &links, &links[..1], &links[1..], &[], &[]]);
    let extra_us = rng.in_range(20_000, 900_000);
    let duration_us = rng.in_range(2_000_000, 3_000_000);
    let slow =
        |&(from, to)| Delay { kind: DelayKind::SlowLink { from, to, extra_us }, duration_us };
    links.iter().map(slow).collect()
}

/// Holds all, some or none of a member's links in each direction. They are released at about the same
/// time, in a random order.
fn held_links(rng: &mut Rng, member: u16, peers: &[u16], duration_us: Micros) -> Vec<Delay> {
    let inbound_percent = rng.pick(&[100, 100, 100, 50, 0]);
    let outbound_percent = rng.pick(&[100, 50, 0, 0]);
    let spread_us = rng.pick(&[30_000, 300_000]);
    let gap_us = rng.pick(&[0, 500, 2_000, 5_000, 10_000]);
    let mut holds = Vec::new();
    for &peer in peers {
        for (from, to, percent) in
            [(peer, member, inbound_percent), (member, peer, outbound_percent)]
        {
            if rng.roll_percent(percent) {
                let duration_us = duration_us + rng.below(spread_us);
                holds.push(Delay { kind: DelayKind::HoldLink { from, to, gap_us }, duration_us });
            }
        }
    }
    holds
}

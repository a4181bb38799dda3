//! User actions on the cluster and on time, other than typed commands.
//!
//! A click is echoed as the equivalent `lab` command line ([`Action::as_command`]), and
//! `parse_lab_words` parses that line back.

use serde::{Deserialize, Serialize};

/// Actions on one member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ProcessAction {
    /// SIGTERM: a leader hands over first.
    Stop,
    /// SIGKILL: unsynced bytes are lost.
    Kill,
    Start,
    /// SIGSTOP.
    Pause,
    /// SIGCONT.
    Resume,
    /// Deletes the data directory of a member that does not run.
    Wipe,
    /// Makes the member panic in its own code.
    Trap,
}

impl ProcessAction {
    pub const ALL: [ProcessAction; 7] = [
        ProcessAction::Stop,
        ProcessAction::Kill,
        ProcessAction::Start,
        ProcessAction::Pause,
        ProcessAction::Resume,
        ProcessAction::Wipe,
        ProcessAction::Trap,
    ];

    /// The word of the `lab` command and of the page API.
    pub fn as_str(self) -> &'static str {
        match self {
            ProcessAction::Stop => "stop",
            ProcessAction::Kill => "kill",
            ProcessAction::Start => "start",
            ProcessAction::Pause => "pause",
            ProcessAction::Resume => "resume",
            ProcessAction::Wipe => "wipe",
            ProcessAction::Trap => "trap",
        }
    }
}

/// A fault of a member's disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DiskFault {
    /// Each operation takes a random time up to this latency.
    Slow { latency_ms: u32 },
    /// Only this many more bytes can be written.
    Full { room_bytes: u64 },
    /// Flips one bit, which the member notices at its next start. `None` picks a random bit.
    Rot { bit: Option<u64> },
    /// Removes all faults. Flipped bits are restored unless the member has overwritten them.
    Heal,
}

impl DiskFault {
    fn command_args(self) -> String {
        match self {
            DiskFault::Slow { latency_ms } => format!("slow {latency_ms}ms"),
            DiskFault::Full { room_bytes: 0 } => "full".into(),
            DiskFault::Full { room_bytes } => format!("full {room_bytes}"),
            DiskFault::Rot { bit: None } => "rot".into(),
            DiskFault::Rot { bit: Some(bit) } => format!("rot {bit}"),
            DiskFault::Heal => "heal".into(),
        }
    }
}

/// How fast virtual time runs against wall time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Speed {
    /// Parts per million of real time: 1_000_000 is 1x, 1_000 is a thousandth.
    Ppm(u64),
    /// As fast as this machine can.
    Max,
    /// 1x when idle, and slow enough to follow when there is activity.
    Auto,
}

impl Default for Speed {
    fn default() -> Self {
        Speed::Ppm(1_000_000)
    }
}

/// Slowest and fastest numeric speed, in parts per million of real time.
pub const SPEED_PPM_MIN: u64 = 1_000;
pub const SPEED_PPM_MAX: u64 = 1_000_000_000;

/// How far one step goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum StepTarget {
    /// The next event of any actor.
    Event,
    /// The next message that arrives at a member.
    Message,
    /// Until some member's commit index moves.
    Commit,
    /// Until some member's role or term changes.
    Role,
}

/// A person's action; stamped with the start of the next window and recorded with the session.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Action {
    Member {
        kind: ProcessAction,
        member: String,
    },
    /// A network partition between the groups. Members that are not named reach all others.
    Cut {
        groups: Vec<Vec<String>>,
    },
    /// Messages from any of `from` to any of `to` are lost; the other direction works.
    CutOneWay {
        from: Vec<String>,
        to: Vec<String>,
    },
    /// Heals all partitions.
    Heal,
    Disk {
        member: String,
        fault: DiskFault,
    },
    /// Switches a stopped member to another release, such as `3.6`.
    Upgrade {
        member: String,
        release: String,
    },
    /// Moves a machine's wall clock forward or back. Tick-based timers are unaffected.
    Clock {
        machine: String,
        by_s: i64,
    },
    /// Destroys a machine. An empty one takes over its name and address.
    Lose {
        machine: String,
    },
    Play,
    Hold,
    /// Runs until that time and pauses.
    Run {
        until_ms: u64,
    },
    Speed {
        value: Speed,
    },
    Step {
        what: StepTarget,
    },
    /// Replies once that member (or client URL) answers /health.
    Wait {
        target: String,
    },
    /// Replies once every running member answers /health.
    Settle,
    /// Lists members, partitions and time, for `lab status`.
    Status,
    /// Damages the newest value in a member's database, for etcd's corruption checks to find.
    Corrupt {
        member: String,
    },
    /// Generates election timeouts and network delays from another seed, from now on.
    Reseed {
        seed: u64,
    },
}

impl Action {
    /// The console line that does the same.
    pub fn as_command(&self) -> String {
        match self {
            Action::Member { kind, member } => format!("lab {} {member}", kind.as_str()),
            Action::Cut { groups } => {
                let groups: Vec<String> = groups.iter().map(|g| g.join(",")).collect();
                format!("lab cut '{}'", groups.join("|"))
            }
            Action::CutOneWay { from, to } => {
                format!("lab cut '{}>{}'", from.join(","), to.join(","))
            }
            Action::Heal => "lab heal".into(),
            Action::Disk { member, fault } => format!("lab disk {member} {}", fault.command_args()),
            Action::Upgrade { member, release } => format!("lab upgrade {member} {release}"),
            Action::Clock { machine, by_s } => format!("lab clock {machine} {by_s:+}s"),
            Action::Lose { machine } => format!("lab lose {machine}"),
            Action::Corrupt { member } => format!("lab corrupt {member}"),
            Action::Reseed { seed } => format!("lab reseed {seed}"),
            Action::Play => "lab play".into(),
            Action::Hold => "lab hold".into(),
            Action::Run { until_ms } => format!("lab run {until_ms}ms"),
            Action::Speed { value: Speed::Ppm(ppm) } => format!("lab speed {}", format_ppm(*ppm)),
            Action::Speed { value: Speed::Max } => "lab speed max".into(),
            Action::Speed { value: Speed::Auto } => "lab speed auto".into(),
            Action::Step { what } => format!(
                "lab step {}",
                match what {
                    StepTarget::Event => "event",
                    StepTarget::Message => "message",
                    StepTarget::Commit => "commit",
                    StepTarget::Role => "role",
                }
            ),
            Action::Wait { target } => format!("lab wait {target}"),
            Action::Settle => "lab settle".into(),
            Action::Status => "lab status".into(),
        }
    }

    /// True for actions on time alone. They change nothing that an actor can see, so they are not
    /// part of a session's record.
    pub fn is_about_time(&self) -> bool {
        matches!(
            self,
            Action::Play
                | Action::Hold
                | Action::Run { .. }
                | Action::Speed { .. }
                | Action::Step { .. }
        )
    }
}

/// The shortest exact decimal: `0.05` for 50_000 ppm.
fn format_ppm(ppm: u64) -> String {
    let whole = ppm / 1_000_000;
    let rest = ppm % 1_000_000;
    if rest == 0 {
        return whole.to_string();
    }
    format!("{whole}.{}", format!("{rest:06}").trim_end_matches('0'))
}

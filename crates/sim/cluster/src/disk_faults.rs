//! Disk faults: slow, full and corrupt disks (`lab disk`), and the effect of a crash on pending
//! writes, including a crash during startup.
//!
//! The latency of a slow disk is a pure function of (seed, member, operation number). Bit rot flips
//! one stored bit, even under a running member, and can be repaired until that byte is overwritten.

use member::rng::{Purpose, random_range};
use member::{DiskOp, Effect, Input, MemberBug, Output};
use primitives::fill;
use session_input::{Action, DiskFault, ProcessAction};

use crate::LabErrorKind::InvalidDiskFault;
use crate::MemberEnd;
use crate::disk::{CrashEffect, TornWrite};
use crate::queue::Event;
use crate::slot::MemberSlot;
use crate::tamper::InjectedBug;
use crate::{ActorId, LabError, MemberIndex, Micros, World};

const FULL_DISK_NOT_NOTICED: InjectedBug = InjectedBug::Member(MemberBug::FullDiskNotNoticed);

/// Counts of disk faults.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DiskTally {
    /// Crashes in which only some of the pending operations took effect.
    pub crashes_between_ops: u64,
    /// Crashes that some or all unsynced bytes survived.
    pub torn_tails: u64,
    /// Writes that failed for lack of space.
    pub full: u64,
    /// Bits flipped.
    pub rotten: u64,
    /// Starts that failed because of bit rot.
    pub refused: u64,
    /// Starts that succeeded because the corrupted bytes are not read at startup.
    pub harmless: u64,
    /// Disks lost entirely.
    pub lost: u64,
    /// Processes that crashed between their startup writes.
    pub crashes_at_start: u64,
}

impl DiskTally {
    pub fn add(&mut self, other: &DiskTally) {
        self.crashes_between_ops += other.crashes_between_ops;
        self.torn_tails += other.torn_tails;
        self.full += other.full;
        self.rotten += other.rotten;
        self.refused += other.refused;
        self.harmless += other.harmless;
        self.lost += other.lost;
        self.crashes_at_start += other.crashes_at_start;
    }
}

impl World {
    pub fn disk_tally(&self) -> DiskTally {
        self.disk_tally
    }

    /// The size of a member's database file.
    pub fn database_bytes(&self, actor: u16) -> u64 {
        self.members[usize::from(actor)].disk.file_bytes(crate::data_dir_report::DATABASE)
    }

    /// The disk faults that are in effect, each as the command that would cause it.
    pub fn disk_faults(&self) -> Vec<String> {
        let mut found = Vec::new();
        for MemberSlot { name, disk, disk_latency_us, .. } in &self.members {
            found.extend(disk_latency_us.map(|us| format!("disk {name} slow {}ms", us / 1000)));
            found.extend(disk.free_bytes().map(|bytes| format!("disk {name} full {bytes}")));
            found.extend(disk.is_corrupt().then(|| format!("disk {name} rot")));
        }
        found
    }

    #[cold]
    pub(crate) fn inject_disk_fault(
        &mut self,
        time: Micros,
        actor: MemberIndex,
        fault: DiskFault,
    ) -> Result<(), LabError> {
        let seed = self.options.seed;
        let lookahead_us = self.lookahead_us();
        let slot = &mut self.members[actor];
        let text = match fault {
            DiskFault::Slow { latency_ms } => {
                slot.disk_latency_us = Some((u64::from(latency_ms) * 1000).max(lookahead_us));
                fill("its disk takes up to {0} ms for each operation", &[&latency_ms])
            }
            DiskFault::Full { room_bytes } => {
                slot.disk.set_free_bytes(Some(room_bytes));
                fill("its disk has room for {0} more bytes", &[&room_bytes])
            }
            DiskFault::Rot { .. } if slot.disk.durable_bits() == 0 => {
                return Err(
                    InvalidDiskFault.error(format!("{}'s data directory is empty", slot.name))
                );
            }
            // A running process has already read its files, so the corruption shows at the next
            // start.
            DiskFault::Rot { bit } => {
                let bits = slot.disk.durable_bits();
                let drawn = || {
                    let number = self.disk_tally.rotten;
                    random_range(seed, Purpose::DiskRot, u64::from(actor.0), number, 0, bits)
                };
                let bit = bit.unwrap_or_else(drawn);
                let path = slot
                    .disk
                    .corrupt_bit(bit)
                    .ok_or_else(|| InvalidDiskFault.error("there is no such bit on its disk"))?;
                self.disk_tally.rotten += 1;
                fill("bit {0} of its disk was flipped, in {1}", &[&bit, &path])
            }
            DiskFault::Heal => {
                slot.disk_latency_us = None;
                slot.disk.set_free_bytes(None);
                slot.disk.repair_corruption();
                fill("its disk is healthy again", &[])
            }
        };
        let name = slot.name.clone();
        self.log.record_action(time, &name, text);
        Ok(())
    }

    /// Damages the newest value in a member's database. The file stays valid, so only etcd's
    /// corruption checks or a comparison of hashes find it.
    pub(crate) fn corrupt_database(
        &mut self,
        time: Micros,
        actor: MemberIndex,
    ) -> Result<(), LabError> {
        let text = fill("the newest value in its database is corrupted", &[]);
        let slot = &mut self.members[actor];
        let name = slot.name.clone();
        let is_alive = slot.process.is_alive();
        let no_values = || {
            InvalidDiskFault.error(format!("{name} has no values in its database: put a key first"))
        };
        if is_alive && slot.revision < 2 {
            return Err(no_values());
        } else if is_alive {
            self.signal_process(time, actor, Input::Corrupt, text);
        } else {
            let write = member::corrupt(&slot.disk.contents()).ok_or_else(no_values)?;
            slot.disk.issue(0, vec![write]).map_err(|message| InvalidDiskFault.error(message))?;
            slot.disk.complete_all();
            self.log.record_action(time, &name, text);
        }
        self.checkers.record_corruption(actor);
        Ok(())
    }

    /// Issues a member's disk operations and schedules their completion or failure.
    pub(crate) fn issue_disk_ops(
        &mut self,
        time: Micros,
        actor: MemberIndex,
        op: u64,
        mut ops: Vec<DiskOp>,
    ) {
        self.shared_appends.deduplicate(&mut ops);
        let slot = &mut self.members[actor];
        let incarnation = slot.incarnation;
        let was_full = slot.disk.is_full();
        let input = match slot.disk.issue(op, ops) {
            Ok(()) if op == 0 => return,
            Ok(()) => Input::DiskDone { op },
            Err(_) if self.options.planted == Some(FULL_DISK_NOT_NOTICED) => Input::DiskDone { op },
            Err(reason) => {
                self.disk_tally.full += u64::from(!was_full);
                Input::DiskFailed { reason }
            }
        };
        if let (Some(manual), Input::DiskDone { op }) = (&mut self.manual, &input) {
            return manual.hold_write(actor, *op);
        }

        slot.disk_ops += 1;
        let own = self.options.disk_latency_us;
        let slowest = slot.disk_latency_us.filter(|slowest| *slowest > own);
        let latency_us = slowest.map_or(own, |slowest| {
            let stream_id = u64::from(actor.0);
            let number = slot.disk_ops;
            random_range(
                self.options.seed,
                Purpose::DiskLatency,
                stream_id,
                number,
                own,
                slowest + 1,
            )
        });

        // First in, first out.
        slot.disk_free_us = slot.disk_free_us.max(time + latency_us);
        let event = Event::Member { incarnation, from: None, input };
        self.queue.push(slot.disk_free_us, Some(ActorId::from(actor)), event);
    }

    /// Destroys a disk and kills its process. The member cannot start again, because a member that
    /// forgot its votes must not return under the same id.
    pub fn lose_disk(&mut self, actor: u16) {
        let time = self.now();
        let member = MemberIndex(actor);
        self.end_process(time, member, MemberEnd::Killed);
        let slot = &mut self.members[member];
        slot.disk.wipe();
        slot.disk_is_lost = true;
        let name = slot.name.clone();
        self.log.record_action(time, &name, fill("its disk is lost", &[]));
        self.disk_tally.lost += 1;
    }

    /// Makes a running member write its database without waiting for its next batch commit.
    pub fn commit_backend(&mut self, actor: u16) {
        self.signal_process(
            self.now(),
            MemberIndex(actor),
            Input::Commit,
            fill("told to write its database", &[]),
        );
    }

    /// Cuts a member's power, and starts it once with `--force-new-cluster`. If no other member runs,
    /// the checkers take this for the beginning of a new history.
    pub fn restart_as_new_cluster(&mut self, actor: u16) {
        let time = self.now();
        let member = MemberIndex(actor);
        // A write of the database has had time to finish, which makes no WAL record durable.
        self.members[member].disk.complete_unawaited();
        self.end_process(time, member, MemberEnd::Killed);
        self.members[member].config.force_new_cluster = true;
        self.start_process(time, member);
        self.members[member].config.force_new_cluster = false;
    }

    /// Stops injecting random crashes.
    pub fn end_crashes(&mut self) {
        self.options.crash_after_vote_percent = 0;
        self.options.crash_at_start_percent = 0;
    }

    /// Stops the random loss of messages between members. Partitions are not affected.
    pub fn end_message_loss(&mut self) {
        self.network.options.loss_ppm = 0;
    }

    /// May crash a starting process between its first writes, before it sends any message. Its
    /// other outputs are then discarded. Returns whether it survives.
    pub(crate) fn survives_start(
        &mut self,
        time: Micros,
        actor: MemberIndex,
        effects: &[Effect],
    ) -> bool {
        let percent = u64::from(self.options.crash_at_start_percent);
        let first = effects.iter().find_map(|effect| match effect.output()? {
            Output::Disk { op: 0, ops } => Some(ops),
            _ => None,
        });
        let Some(ops) = first.filter(|_| percent > 0) else { return true };
        let slot = &mut self.members[actor];
        let draw = |salt: u64, high: u64| {
            let number = u64::from(slot.incarnation) * 2 + salt;
            random_range(
                self.options.seed,
                Purpose::StartCrash,
                u64::from(actor.0),
                number,
                0,
                high,
            )
        };
        let back_us = time + 1 + draw(1, 1_000_000);
        if draw(0, 100) >= percent {
            return true;
        }
        // A full disk does not matter, as the process is about to crash.
        let _ = slot.disk.issue(0, ops.clone());
        self.disk_tally.crashes_at_start += 1;
        let member = slot.name.clone();
        let is_run = slot.owner.is_some();
        self.end_process(time, actor, MemberEnd::Killed);
        // A member started by a program is restarted by that program.
        if !is_run {
            let action = Action::Member { kind: ProcessAction::Start, member };
            self.queue.push(back_us, None, Event::Act { action, origin: None });
        }
        false
    }

    /// May crash a member just after it votes, when the vote could be sent but not yet persisted.
    pub(crate) fn maybe_crash_after_vote(&mut self, time: Micros, actor: MemberIndex) {
        let percent = u64::from(self.options.crash_after_vote_percent);
        if percent == 0 {
            return;
        }
        self.votes += 1;
        let draw = |salt: u64, high: u64| {
            let number = self.votes * 4 + salt;
            random_range(self.options.seed, Purpose::VoteCrash, u64::from(actor.0), number, 0, high)
        };
        if draw(0, 100) >= percent {
            return;
        }
        let slot = &self.members[actor];
        let member = slot.name.clone();
        let is_run = slot.owner.is_some();
        // Mostly while the vote is still being written.
        let writing_us = self.options.disk_latency_us - self.lookahead_us();
        let dies_us = time + self.lookahead_us() + draw(1, writing_us + 500);
        // Restart either before a rival's vote request arrives or after the election.
        let away_us = if draw(2, 4) == 0 { draw(3, 300_000) } else { draw(3, 3_000) };
        let back_us = dies_us + 1 + away_us;
        let actions = [(dies_us, ProcessAction::Kill), (back_us, ProcessAction::Start)];
        for (at, kind) in actions.into_iter().take(if is_run { 1 } else { 2 }) {
            let action = Action::Member { kind, member: member.clone() };
            self.queue.push(at, None, Event::Act { action, origin: None });
        }
    }

    /// Applies a crash to the disk: synced data survives, and unsynced data may.
    pub(crate) fn crash_disk(&mut self, actor: MemberIndex) {
        let seed = self.options.seed;
        let slot = &mut self.members[actor];
        slot.disk.apply_completed();
        let mut crash = CrashEffect::default();
        if self.options.crash_keeps_torn_tail {
            crash = random_crash_effect(seed, u64::from(actor.0), slot);
            let between = (1..slot.disk.pending_ops()).contains(&crash.done_ops);
            self.disk_tally.crashes_between_ops += u64::from(between);
        }
        let torn = slot.disk.crash(&crash);
        self.disk_tally.torn_tails += u64::from(torn);
    }
}

/// Chooses at random how many pending operations took effect and which unsynced bytes survive.
fn random_crash_effect(seed: u64, stream_id: u64, slot: &MemberSlot) -> CrashEffect {
    let draw = |salt: u64, high: u64| {
        random_range(seed, Purpose::CrashTear, stream_id, slot.crashes * 4 + salt, 0, high)
    };
    let done_ops = draw(0, slot.disk.pending_ops() as u64 + 1) as usize;
    let tear = match draw(1, 3) {
        0 => TornWrite::AllLost,
        1 => TornWrite::Prefix(draw(2, slot.disk.unsynced_bytes() + 1) as usize),
        _ => TornWrite::Sectors(draw(3, u64::MAX)),
    };
    CrashEffect { done_ops, tear }
}

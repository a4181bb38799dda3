//! Faults of whole machines: clock changes and total loss.

use member::Input;
use primitives::fill;

use crate::LabErrorKind::{UnknownHost, UnsupportedAction};
use crate::checkers::Observation;
use crate::queue::Event;
use crate::{ActorId, HostInput, LabError, MemberIndex, Micros, World};
use crate::{HostId, MemberEnd};

impl World {
    /// The machine with that name.
    fn machine_named(&self, name: &str) -> Result<HostId, LabError> {
        let found = self.hosts.iter().position(|host| host.name == name);
        found.map(|at| HostId(at as u16)).ok_or_else(|| {
            let names: Vec<&str> = self.hosts.iter().map(|host| host.name.as_str()).collect();
            UnknownHost.error(format!("no machine named '{name}'; there are {}", names.join(", ")))
        })
    }

    pub(crate) fn move_clock(
        &mut self,
        time: Micros,
        machine: &str,
        by_s: i64,
    ) -> Result<(), LabError> {
        let host = self.machine_named(machine)?;
        let input = HostInput::Clock { by_us: by_s.saturating_mul(1_000_000) };
        self.queue.push(time, Some(ActorId::from(host)), Event::Host(input));
        let seconds = format!("{by_s:+}");
        self.log.record_action(time, machine, fill("its clock is moved by {0} s", &[&seconds]));
        Ok(())
    }

    /// Members read the clock of the machine that they run on.
    pub(crate) fn sync_member_clocks(&mut self, time: Micros, host: HostId, epoch_us: u64) {
        let machine = self.machine_of(host);
        for (at, slot) in MemberIndex::all().zip(&mut self.members) {
            if slot.machine != machine {
                continue;
            }
            slot.config.epoch_us = epoch_us;
            if slot.process.is_alive() {
                let incarnation = slot.incarnation;
                let input = Input::Clock { epoch_us };
                let event = Event::Member { incarnation, from: None, input };
                let at_us = time + self.options.network.latency_us;
                self.queue.push(at_us, Some(ActorId::from(at)), event);
            }
        }
    }

    /// Destroys a machine: its members and disks are lost, its connections break, and an empty
    /// machine replaces it.
    #[cold]
    pub(crate) fn lose_machine(&mut self, time: Micros, name: &str) -> Result<(), LabError> {
        let host = self.machine_named(name)?;
        if self.hosts[usize::from(host)].address.is_none() {
            return Err(UnsupportedAction.error(format!(
                "{name} is the only machine here; 'lab wipe' erases a member's disk"
            )));
        }

        let machine = self.machine_of(host);
        let hosted =
            MemberIndex::all().zip(&self.members).filter(|(_, slot)| slot.machine == machine);
        let hosted: Vec<MemberIndex> = hosted.map(|(at, _)| at).collect();
        for at in hosted {
            self.end_process(time, at, MemberEnd::Killed);
            let slot = &mut self.members[at];
            slot.exit_reason = world_view::MACHINE_LOST_REASON.into();
            slot.end_state = timeline::sequence::ProcessState::Killed;
            if !slot.data_dir.is_empty() {
                slot.disk.wipe();
                slot.open_files = Default::default();
                self.disk_tally.lost += 1;
            }
        }
        self.data_dirs.retain(|dir, _| dir.machine != machine);
        self.closed_files.retain(|dir, _| dir.machine != machine);

        self.hosts[usize::from(host)].opened.clear();
        self.hosts[usize::from(host)].dropped_calls.clear();
        self.break_machine_calls(time, host);
        self.set_firewall(time, host, Default::default());
        self.hosts[usize::from(host)].channels = Default::default();
        self.queue.push(time, Some(ActorId::from(host)), Event::Host(HostInput::Lost));
        self.log.record_fault(
            time,
            name,
            fill("the machine was lost and replaced by an empty one", &[]),
        );
        Ok(())
    }

    /// Breaks all calls to and from a machine.
    fn break_machine_calls(&mut self, time: Micros, host: HostId) {
        self.break_calls_to(time, ActorId::from(host));
        let own = self.host_calls.keys().filter(|call| call.host == host);
        for call in own.copied().collect::<Vec<_>>() {
            self.checkers.enqueue(time, Observation::Cancelled { call });
            self.cancel_call(time, call);
        }
    }
}

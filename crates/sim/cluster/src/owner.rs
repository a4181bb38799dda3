//! The operations with which `etcd-lab up`, as the owner of a world, carries out its own commands.

use member::{DiskFile, Input, MemberConfig};

use crate::{HostCall, HostId, MemberIndex, OwnerCommand, World};

impl World {
    /// The outside host for the owner's own calls, after [`World::serve_outside`].
    pub fn owner_host(&self) -> u16 {
        self.external_clients.as_ref().map_or(0, |outside| outside.owner)
    }

    /// Takes the consoles' `lab` commands, each with its origin for [`World::answer_command`].
    pub fn take_commands(&mut self) -> Vec<(OwnerCommand, (u16, u64))> {
        let commands = self.external_clients.as_mut().map(|outside| &mut outside.commands);
        let commands = commands.map(std::mem::take).unwrap_or_default().into_iter();
        commands.map(|(command, HostCall { host, call })| (command, (host.0, call))).collect()
    }

    pub fn answer_command(&mut self, origin: (u16, u64), result: Result<String, String>) {
        let (host, call) = origin;
        self.send_lab_reply(self.now(), Some(HostCall { host: HostId(host), call }), result);
    }

    /// Adds a command to the event log.
    pub fn log_command(&mut self, text: &str) {
        self.log.record_action(self.now(), "lab", text.into());
    }

    /// Gives a member an input, ahead of any call that is sent from now on.
    pub fn tell_member(&mut self, member: u16, input: Input) {
        self.send_input(self.now() + 1, MemberIndex(member), input);
    }

    pub fn member_config(&self, member: u16) -> &MemberConfig {
        &self.members[usize::from(member)].config
    }

    /// Replaces the data directory of a stopped member.
    pub fn replace_data(&mut self, member: u16, files: &[DiskFile]) {
        self.members[usize::from(member)].disk.replace_files(files);
    }
}

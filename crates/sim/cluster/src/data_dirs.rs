//! Data directories on a host, which its programs read and write and its members run on.
//!
//! The machine owns the names; here a directory is only the disk with its bytes. It belongs to the
//! member last started on it, and keeps its contents when that member moves to another.

use member::Input;

use crate::disk::Disk;
use crate::queue::Event;
use crate::slot::Process;
use crate::{ActorId, DataDir, HostId, HostInput, MachineId, MemberIndex, Micros, Volume, World};

/// A directory on a machine.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct DirKey {
    pub(crate) machine: MachineId,
    pub(crate) path: String,
}

impl World {
    /// Sets the path of a member's data directory on its host.
    pub fn set_data_dir(&mut self, actor: u16, path: &str) {
        self.members[usize::from(actor)].data_dir = path.to_string();
    }

    /// Reads the directories that a command names. Members running on them commit first, so that
    /// their databases are as current as real etcd's would be.
    pub(crate) fn read_data_dirs(
        &mut self,
        time: Micros,
        host: HostId,
        call: u64,
        paths: Vec<String>,
    ) {
        let machine = self.machine_of(host);
        let at = time + self.options.network.latency_us;
        let mut commits = false;
        for (actor, slot) in self.members.iter().enumerate() {
            let is_shown = paths
                .iter()
                .any(|path| slot.uses_data_dir(&DirKey { machine, path: path.clone() }));
            // Reading a directory must not fill a disk with limited space.
            if is_shown && slot.process == Process::Running && slot.disk.is_unlimited() {
                let incarnation = slot.incarnation;
                let input = Input::Commit;
                let event = Event::Member { incarnation, from: None, input };
                self.queue.push(at, Some(ActorId::from(MemberIndex::at(actor))), event);
                commits = true;
            }
        }
        if commits {
            self.queue.push(at + 1, None, Event::ReadDataDirs { host, call, paths })
        } else {
            self.reply_data_dirs(time, host, call, paths)
        }
    }

    /// Replies with the contents of each directory.
    pub(crate) fn reply_data_dirs(
        &mut self,
        time: Micros,
        host: HostId,
        call: u64,
        paths: Vec<String>,
    ) {
        let machine = self.machine_of(host);
        self.members.iter_mut().for_each(|slot| slot.disk.complete_unawaited());
        let read = |path: String| {
            let dir = DirKey { machine, path };
            let slot = self.members.iter().find(|slot| slot.uses_data_dir(&dir));
            let in_use = slot.is_some_and(|slot| slot.process.is_alive());
            let (files, open) = match slot {
                Some(slot) => slot.open_files.split(slot.disk.files_of_member(&slot.config)),
                None => (
                    self.data_dirs.get(&dir).map(Disk::visible_files).unwrap_or_default(),
                    Vec::new(),
                ),
            };
            let closed = self.closed_files.remove(&dir).map(|it| it.files).unwrap_or_default();
            DataDir { path: dir.path, files, in_use, open, closed }
        };
        let input = HostInput::DataDirs { call, dirs: paths.into_iter().map(read).collect() };
        let at = time + self.options.network.latency_us;
        self.queue.push(at, Some(ActorId::from(host)), Event::Host(input));
    }

    /// Replies with the machine's data directories that have limited space.
    pub(crate) fn reply_volumes(&mut self, time: Micros, host: HostId, call: u64) {
        let machine = self.machine_of(host);
        let own = self.members.iter().filter(|slot| slot.machine == machine);
        let volumes = own.filter_map(|slot| {
            let used_bytes = slot.disk.used_bytes();
            let free_bytes = slot.disk.free_bytes()?;
            Some(Volume { path: slot.data_dir.clone(), used_bytes, free_bytes })
        });
        let input = HostInput::Volumes { call, volumes: volumes.collect() };
        let at = time + self.options.network.latency_us;
        self.queue.push(at, Some(ActorId::from(host)), Event::Host(input));
    }

    pub(crate) fn data_dir(&self, dir: &DirKey) -> Option<&Disk> {
        let used = self.members.iter().find(|slot| slot.uses_data_dir(dir)).map(|slot| &slot.disk);
        used.or_else(|| self.data_dirs.get(dir))
    }

    /// Switches a member to another data directory or machine. The old directory keeps its
    /// contents.
    pub(crate) fn use_data_dir(&mut self, actor: MemberIndex, dir: DirKey) {
        let slot = &mut self.members[actor];
        if slot.uses_data_dir(&dir) {
            return;
        }
        // Any files in the new directory were not left by this member's last process.
        let is_other = !slot.data_dir.is_empty();
        let old_path = std::mem::replace(&mut slot.data_dir, dir.path.clone());
        let old_dir =
            DirKey { machine: std::mem::replace(&mut slot.machine, dir.machine), path: old_path };
        let old_disk = std::mem::take(&mut slot.disk);
        slot.open_files = Default::default();

        let left = self.members.iter_mut().enumerate().find(|(at, slot)| {
            *at != usize::from(actor) && slot.uses_data_dir(&dir) && !slot.process.is_alive()
        });
        let left_there = match left {
            Some((_, slot)) => {
                slot.data_dir.clear();
                Some(std::mem::take(&mut slot.disk))
            }
            None => self.data_dirs.remove(&dir),
        };
        let disk = &mut self.members[actor].disk;
        *disk = left_there.unwrap_or_default();
        disk.mark_externally_modified();
        if is_other {
            self.data_dirs.insert(old_dir, old_disk);
        }
    }
}

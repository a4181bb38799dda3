//! Reports a machine's etcd process to goal checks, without any effect on the process.

use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use etcdmain::EtcdFlags;
use posix::{ByteString, Kernel, Proc, Process, path};
use primitives::Micros;

/// An etcd process with the configuration that it read at its start.
pub struct RunningEtcd {
    pub proc: Rc<Proc>,
    /// The machine as the process sees it.
    pub kernel: Rc<dyn Kernel>,
    pub flags: EtcdFlags,
    /// The absolute path, which may be inside a container.
    pub data_dir: ByteString,
    pub started_us: Micros,
    /// The time of the start or the last defragmentation, and the database's size in bytes then.
    pub measured_size: Cell<(Micros, usize)>,
}

#[derive(Default)]
struct Registry(RefCell<Vec<Weak<RunningEtcd>>>);

/// The process is reported until the result is dropped.
pub(super) fn register(process: &Process, flags: EtcdFlags) -> Rc<RunningEtcd> {
    let data_dir = process.absolute_path(&flags.data_dir);
    let database = process.files().node(&path::join(&data_dir, "member/snap/db"));
    let started_us = process.kernel.now_us();
    let etcd = Rc::new(RunningEtcd {
        proc: process.proc.clone(),
        kernel: process.kernel.clone(),
        flags,
        data_dir,
        started_us,
        measured_size: Cell::new((started_us, database.map_or(0, |node| node.size()))),
    });
    let registry = process.kernel.extensions().get_or_default::<Registry>();
    let mut running = registry.0.borrow_mut();
    running.retain(|other| other.strong_count() > 0);
    running.push(Rc::downgrade(&etcd));
    etcd
}

/// The machine's oldest etcd process.
pub fn running_etcd(kernel: &dyn Kernel) -> Option<Rc<RunningEtcd>> {
    kernel.extensions().get::<Registry>()?.0.borrow().iter().find_map(Weak::upgrade)
}

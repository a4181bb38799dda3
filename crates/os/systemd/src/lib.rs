//! Services of a machine: `systemd`, with `systemctl` and `journalctl`, in the ways and words of 252.
//!
//! A unit file is read as people write it ([`unit_file`]), its command as systemd splits it ([`words`]). The
//! [`Manager`] runs services as processes of their machine and starts them again as they ask for; what they
//! print goes to the [`journal`]. It lives on the machine as one of its residents, so that no machine needs to
//! know it.
//!
//! Left out: units other than services, dependencies between them, templates, sockets, sandboxes and limits.
//! A setting that is known and does nothing here is named in the journal.

mod journal;
mod journalctl;
mod manager;
mod service;
mod settings;
mod show;
mod spawn;
mod systemctl;
mod unit_file;
mod words;

use std::rc::Rc;

use posix::{Kernel, Options, Program};

pub use manager::Manager;

/// The programs of this room, by name.
pub fn find(name: &str) -> Option<Program> {
    match name {
        "systemctl" => Some(|process| Box::pin(systemctl::systemctl(process))),
        "journalctl" => Some(|process| Box::pin(journalctl::journalctl(process))),
        _ => None,
    }
}

/// All options of such a program.
pub fn options(name: &str) -> Option<&'static Options> {
    match name {
        "systemctl" => Some(&systemctl::SYSTEMCTL),
        "journalctl" => Some(&journalctl::JOURNALCTL),
        _ => None,
    }
}

/// The services that a machine knows, each with its state: `etcd.service`, `active (running)`.
pub fn services(kernel: &dyn Kernel) -> Vec<(String, String)> {
    let units = kernel.residents().get::<Manager>().map(|manager| manager.units());
    let state = |unit: &manager::Unit| {
        let (state, part) = unit.state.borrow().active.names();
        format!("{state} ({part})")
    };
    units.into_iter().flatten().map(|unit| (unit.name.clone(), state(&unit))).collect()
}

/// What manages the services of that machine.
fn manager(kernel: &dyn Kernel) -> Rc<Manager> {
    kernel.residents().get::<Manager>().unwrap_or_else(|| {
        let manager = Rc::new(Manager::default());
        kernel.residents().add(manager.clone());
        manager
    })
}

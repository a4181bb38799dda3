//! `systemd`, `systemctl` and `journalctl`, with the behaviour and messages of systemd 252.
//!
//! [`unit_file`] parses unit files and [`words`] splits their command lines. The [`Manager`] runs
//! services as processes and applies their restart policy; their output goes to the [`journal`].
//! The manager is stored in the machine's [`posix::Residents`], so the machine does not depend on
//! this crate.
//!
//! Left out: units other than services, dependencies, templates, sockets, sandboxes and limits.
//! Known but unsupported settings are reported in the journal.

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

/// Looks up this crate's programs by name.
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

/// The machine's service manager, created on first use.
fn manager(kernel: &dyn Kernel) -> Rc<Manager> {
    kernel.residents().get::<Manager>().unwrap_or_else(|| {
        let manager = Rc::new(Manager::default());
        kernel.residents().add(manager.clone());
        manager
    })
}

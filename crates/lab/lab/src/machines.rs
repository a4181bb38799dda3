//! The machines of a session and their initial files.
//!
//! A session that defines no machines has one, `client`, and all members run on its loopback.

use core::net::Ipv4Addr;
use std::collections::BTreeMap;

use bytes::Bytes;
use cluster::{Console, HostOptions, World};
use proto::Profile;
use session_input::{MachineOptions, SessionOptions};

/// Where `ssh` finds a machine.
const SSH_PORT: u16 = 22;

/// A machine, wherever its code runs.
pub(crate) struct Machine {
    pub(crate) name: String,
    pub(crate) console: Box<dyn Console>,
}

/// The files under `/etc` of every machine in a network.
fn etc_files(own: &MachineOptions, all: &[MachineOptions]) -> BTreeMap<String, Bytes> {
    let line = |machine: &MachineOptions| format!("{}\t{}\n", machine.address, machine.name);
    let hosts = format!("127.0.0.1\tlocalhost\n\n{}", all.iter().map(line).collect::<String>());
    let files = [("/etc/hosts", hosts), ("/etc/hostname", format!("{}\n", own.name))];
    primitives::collect_ordered(
        files.into_iter().map(|(path, text)| (path.to_string(), text.into())),
    )
}

/// Puts the session's machines into the world.
///
/// # Errors
/// If an address is invalid.
pub(crate) fn build(
    options: &SessionOptions,
    profile: Profile,
    epoch_us: u64,
    world: &mut World,
    mut console: impl FnMut(HostOptions) -> Box<dyn Console>,
) -> Result<Vec<Machine>, String> {
    let defaults = HostOptions {
        seed: options.seed,
        epoch_us,
        profile,
        terminal: true,
        has_kubernetes: options.kubernetes,
        ..HostOptions::default()
    };
    if options.machines.is_empty() {
        let name = "client".to_string();
        world.serve(0, &[SSH_PORT]);
        let host = HostOptions {
            name: name.clone(),
            env: [("LAB".to_string(), crate::session::DATA_ROOT.to_string())].into(),
            data_dirs: (1..=options.members).map(crate::session::data_dir).collect(),
            ..defaults
        };
        return Ok(vec![Machine { name, console: console(host) }]);
    }
    let mut all = Vec::new();
    for machine in &options.machines {
        let address: Ipv4Addr = machine
            .address
            .parse()
            .map_err(|_| format!("{} has no address: {}", machine.name, machine.address))?;
        world.add_machine(&machine.name, address, &[SSH_PORT]);
        let host = HostOptions {
            name: machine.name.clone(),
            address: Some(address),
            files: etc_files(machine, &options.machines),
            has_etcd: machine.has_etcd,
            ..defaults.clone()
        };
        all.push(Machine { name: machine.name.clone(), console: console(host) });
    }
    Ok(all)
}

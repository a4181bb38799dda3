//! A throwaway session, on whose first machine the user's etcd runs.

use host_query::command_line::single_quote;
use lab::{InProcess, Lab, Micros, SessionOptions};
use proto::Profile;
use session_input::MachineOptions;
use timeline::facts::Facts;
use why_data::inspection::{Execution, Inspection};

use crate::network::Network;

pub(crate) const SECOND_US: Micros = 1_000_000;
/// A command that takes longer is interrupted.
const COMMAND_US_MAX: Micros = 30 * SECOND_US;

pub(crate) struct Bench {
    session: InProcess,
    pub(crate) profile: Profile,
    /// The name of the first machine.
    pub(crate) own: String,
}

impl Bench {
    pub(crate) fn boot(network: &Network, profile: Profile, kubernetes: bool) -> Bench {
        let machines = Vec::from_iter(network.machines().map(|it| MachineOptions {
            name: it.name.clone(),
            address: it.address.to_string(),
            has_etcd: true,
        }));
        let options = SessionOptions {
            profile: profile.minor_version().into(),
            machines,
            kubernetes,
            ..SessionOptions::default()
        };
        let lab =
            Lab::try_new(options).expect("a network has few machines, with distinct addresses");
        let mut session = InProcess::new(lab);
        session.run_until(1000);
        Bench { session, profile, own: network.own.name.clone() }
    }

    /// Runs a command on a machine. Both results are its output.
    pub(crate) fn run_on(&mut self, machine: &str, command: &str) -> Result<String, String> {
        let until_us = self.now_us() + COMMAND_US_MAX;
        match self.session.exec_on(machine, command, until_us) {
            Some((0, output)) => Ok(output),
            Some((_, output)) => Err(output),
            None => {
                let interrupt = lab::SessionInput::Interrupt { host: machine.into() };
                let _ = self.session.lab_mut().try_apply(interrupt);
                self.wait(SECOND_US);
                Err(String::new())
            }
        }
    }

    pub(crate) fn run(&mut self, command: &str) -> Result<String, String> {
        self.run_on(&self.own.clone(), command)
    }

    pub(crate) fn read(&mut self, path: &str) -> Option<String> {
        self.run(&format!("cat -- {}", single_quote(path))).ok()
    }

    /// Writes a file and its directories. etcd's start shows whether that has worked.
    pub(crate) fn write_on(&mut self, machine: &str, path: &str, text: &str) {
        let [path, text] = [path, text].map(single_quote);
        let _ = self.run_on(
            machine,
            &format!("mkdir -p \"$(dirname -- {path})\"; printf %s {text} > {path}"),
        );
    }

    pub(crate) fn write(&mut self, path: &str, text: &str) {
        self.write_on(&self.own.clone(), path, text);
    }

    pub(crate) fn now_us(&self) -> Micros {
        self.session.lab().now()
    }

    pub(crate) fn wait(&mut self, time_us: Micros) {
        self.session.run_until(self.now_us() + time_us);
    }

    pub(crate) fn facts(&self) -> Facts {
        let query = primitives::encode(&timeline::Query::Diagnosis);
        primitives::decode(&self.session.lab().ask_timeline(&query)).expect("this build wrote them")
    }

    pub(crate) fn inspect(&self) -> Inspection {
        let facts = self.facts();
        facts.inspections.first().and_then(|it| primitives::decode(it).ok()).unwrap_or_default()
    }

    /// The latest run of the user's etcd.
    pub(crate) fn server(&self) -> Option<Execution> {
        let is_peer = |it: &Execution| it.unit.as_ref().is_some_and(|it| it.starts_with(PEER_UNIT));
        self.inspect().executions.into_iter().rfind(|it| it.program == "etcd" && !is_peer(it))
    }
}

/// The start of the names of the other members' units.
pub(crate) const PEER_UNIT: &str = "etcd-peer-";

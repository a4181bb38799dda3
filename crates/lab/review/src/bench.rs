//! A throwaway session, on whose first machine the user's etcd runs.

use host_query::command_line::single_quote;
use look_up::review::Setup;
use proto::Profile;
use session_input::{MachineOptions, SessionInput, SessionOptions};
use timeline::facts::Facts;
use why_data::inspection::{Execution, Inspection};

use crate::network::Network;
use crate::reviewer::{Caller, Request};

/// A command that takes longer is interrupted.
const COMMAND_MS_MAX: u64 = 30_000;
/// The start of the names of the other members' units.
pub(crate) const PEER_UNIT: &str = "etcd-peer-";

pub(crate) struct Bench {
    caller: Caller,
    options: SessionOptions,
    now_ms: u64,
    pub(crate) profile: Profile,
    /// The name of the first machine.
    pub(crate) own: String,
    /// All commands and waits so far, for the first machine.
    pub(crate) script: String,
}

impl Bench {
    pub(crate) async fn boot(
        caller: &Caller,
        network: &Network,
        profile: Profile,
        kubernetes: bool,
    ) -> Bench {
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
        caller.ask(Request::Boot(options.clone())).await;
        let own = network.own.name.clone();
        let mut bench = Bench {
            caller: caller.clone(),
            options,
            now_ms: 0,
            profile,
            own,
            script: String::new(),
        };
        bench.advance(None, 1).await;
        bench
    }

    pub(crate) fn into_setup(self, script: String) -> Setup {
        Setup { time_us: self.now_us(), options: self.options, script }
    }

    async fn advance(
        &mut self,
        input: Option<SessionInput>,
        time_ms: u64,
    ) -> Option<(i32, String)> {
        self.now_ms += time_ms;
        self.caller.ask(Request::Run { input, until_ms: self.now_ms }).await.finished
    }

    /// Runs a command on a machine. Both results are its output.
    pub(crate) async fn run_on(&mut self, machine: &str, command: &str) -> Result<String, String> {
        self.script += &if machine == self.own {
            format!("{command}\n")
        } else {
            format!("ssh {machine} {}\n", single_quote(command))
        };

        // Most commands end at once, and each look is a message to a worker.
        let mut input = Some(SessionInput::Exec { host: machine.into(), line: command.into() });
        let began_ms = self.now_ms;
        while self.now_ms < began_ms + COMMAND_MS_MAX {
            match self.advance(input.take(), (self.now_ms - began_ms).clamp(20, 1000)).await {
                Some((0, output)) => return Ok(output),
                Some((_, output)) => return Err(output),
                None => {}
            }
        }
        self.advance(Some(SessionInput::Interrupt { host: machine.into() }), 1000).await;
        Err(String::new())
    }

    pub(crate) async fn run(&mut self, command: &str) -> Result<String, String> {
        self.run_on(&self.own.clone(), command).await
    }

    pub(crate) async fn read(&mut self, path: &str) -> Option<String> {
        self.run(&format!("cat -- {}", single_quote(path))).await.ok()
    }

    /// Writes a file and its directories. etcd's start shows whether that has worked.
    pub(crate) async fn write_on(&mut self, machine: &str, path: &str, text: &str) {
        let [path, text] = [path, text].map(single_quote);
        let command = format!("mkdir -p \"$(dirname -- {path})\"; printf %s {text} > {path}");
        let _ = self.run_on(machine, &command).await;
    }

    pub(crate) async fn write(&mut self, path: &str, text: &str) {
        self.write_on(&self.own.clone(), path, text).await;
    }

    pub(crate) fn now_us(&self) -> u64 {
        self.now_ms * 1000
    }

    pub(crate) async fn wait(&mut self, time_s: u64) {
        self.script += &format!("sleep {time_s}\n");
        self.advance(None, time_s * 1000).await;
    }

    pub(crate) async fn facts(&self) -> Facts {
        let reply =
            self.caller.ask(Request::Ask(primitives::encode(&timeline::Query::Diagnosis))).await;
        primitives::decode(&reply.answer).expect("this build wrote them")
    }

    pub(crate) async fn inspect(&self) -> Inspection {
        let facts = self.facts().await;
        facts.inspections.first().and_then(|it| primitives::decode(it).ok()).unwrap_or_default()
    }

    /// The latest run of the user's etcd.
    pub(crate) async fn server(&self) -> Option<Execution> {
        let is_peer = |it: &Execution| it.unit.as_ref().is_some_and(|it| it.starts_with(PEER_UNIT));
        self.inspect().await.executions.into_iter().rfind(|it| it.program == "etcd" && !is_peer(it))
    }
}

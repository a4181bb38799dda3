//! A proxy for a machine, which is a separate Wasm module and instance in the same worker.
//!
//! Machines are not needed until the user enters a line, so the conductor runs without them until
//! then. Lines wait in the inbox until they have loaded.

use std::cell::Cell;
use std::rc::Rc;

use cluster::{
    Actor, Console, ConsoleTurn, HostInput, HostOptions, HostOutput, HostQuery, HostReply, Micros,
    Prompt,
};
use session_input::Action;

use crate::{downloads, hooks};

const NO_ANSWER: &str = "the console is not running";

pub(crate) fn is_loading() -> bool {
    !hooks::machines_are_ready()
}

/// Whether the action is an input of a machine.
pub(crate) fn is_needed_for(action: &Action) -> bool {
    matches!(action, Action::Clock { .. } | Action::Lose { .. })
}

pub(crate) struct RemoteConsole {
    machine: u16,
    /// The last turn, without its outputs.
    last: ConsoleTurn,
    /// Shared by all machines and the conductor.
    has_trapped: Rc<Cell<bool>>,
}

impl RemoteConsole {
    pub(crate) fn new(machine: u16, options: &HostOptions, has_trapped: Rc<Cell<bool>>) -> Self {
        hooks::add_machine(primitives::encode(options), options.has_kubernetes);
        let first = Prompt { user: "root".into(), cwd: options.cwd.clone(), ..Prompt::default() };
        let last = ConsoleTurn { prompts: vec![first], ..ConsoleTurn::default() };
        RemoteConsole { machine, last, has_trapped }
    }

    fn decode_reply<T: serde::de::DeserializeOwned>(&self, reply: Option<Vec<u8>>) -> Option<T> {
        if reply.is_none() && !downloads::check_blocked() {
            self.has_trapped.set(true);
        }
        Some(primitives::decode(&reply?).expect("the console of this very build wrote it"))
    }
}

impl Actor for RemoteConsole {
    type Input = HostInput;
    type Output = HostOutput;

    fn turn(&mut self, now: Micros, inputs: Vec<HostInput>) -> Vec<HostOutput> {
        let reply = hooks::machine_turn(self.machine, &primitives::encode(&(now, inputs)));
        let turn = self.decode_reply(reply);
        if !self.is_blocked() {
            self.last = turn.unwrap_or_default();
        }
        std::mem::take(&mut self.last.outputs)
    }

    fn is_blocked(&self) -> bool {
        downloads::is_blocked()
    }

    fn next_wake(&self) -> Option<Micros> {
        self.last.next_wake
    }
}

impl Console for RemoteConsole {
    fn prompts(&self) -> Vec<Prompt> {
        self.last.prompts.clone()
    }

    fn services(&self) -> Vec<(String, String)> {
        self.last.services.clone()
    }

    fn ask(&self, question: HostQuery) -> HostReply {
        let is_journalled = matches!(question, HostQuery::BeginStep { .. });
        let query = || {
            self.decode_reply(hooks::ask_machine(
                self.machine,
                primitives::encode(&question),
                is_journalled,
            ))
        };
        hooks::machines_are_ready().then(query).flatten().unwrap_or_else(|| match question {
            HostQuery::Complete { .. } => HostReply::Completion(host_query::Completion::default()),
            HostQuery::Judge { .. } => HostReply::Judged(Err(NO_ANSWER.into())),
            HostQuery::BeginStep { .. } => HostReply::StepBegun,
            HostQuery::ClientEvents { .. } => HostReply::ClientEvents(Vec::new(), Vec::new()),
            HostQuery::Kubernetes(_) => HostReply::Kubernetes(Vec::new()),
            HostQuery::Inspect => HostReply::Inspection(Vec::new()),
        })
    }
}

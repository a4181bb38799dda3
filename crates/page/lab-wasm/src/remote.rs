//! A proxy for the console host, which is a separate Wasm module and instance in the same worker.
//!
//! The console is not needed until the user enters a line, so the conductor runs without it until
//! then. Lines wait in the inbox until it has loaded.

use cluster::{
    Actor, Answer, Ask, Console, ConsoleTurn, HostInput, HostOptions, HostOutput, Micros, Prompt,
};

use crate::hooks::ConsoleHandle;

/// The error for queries if the module could not be loaded.
const NOT_THERE: &str = "the console could not be loaded";

pub(crate) struct RemoteConsole {
    handle: ConsoleHandle,
    /// The last turn, without its outputs.
    last: ConsoleTurn,
}

impl RemoteConsole {
    pub(crate) fn new(handle: ConsoleHandle, options: &HostOptions) -> Self {
        let first = Prompt { user: "root".into(), cwd: options.cwd.clone(), ..Prompt::default() };
        let last = ConsoleTurn { prompts: vec![first], ..ConsoleTurn::default() };
        RemoteConsole { handle, last }
    }
}

impl Actor for RemoteConsole {
    type Input = HostInput;
    type Output = HostOutput;

    fn turn(&mut self, now: Micros, inputs: Vec<HostInput>) -> Vec<HostOutput> {
        let bytes = self.handle.turn(frame::encode(&(now, inputs)));
        let mut turn: ConsoleTurn =
            frame::decode(&bytes).expect("the console of this very build wrote it");
        let outputs = std::mem::take(&mut turn.outputs);
        self.last = turn;
        outputs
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

    fn ask(&self, question: Ask) -> Answer {
        if !self.handle.ready() {
            return match question {
                Ask::Complete { .. } => Answer::Completion(frame::Completion::default()),
                Ask::Judge { .. } => Answer::Judged(Err(NOT_THERE.into())),
                Ask::Drill(_) => Answer::Drill(Err(NOT_THERE.into())),
                Ask::Kubernetes(_) => Answer::Kubernetes(Vec::new()),
            };
        }
        let bytes = self.handle.ask(frame::encode(&question));
        frame::decode(&bytes).expect("the console of this very build wrote it")
    }
}

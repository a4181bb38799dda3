//! The messages between the page and the conductor.

use serde::{Deserialize, Serialize};

use crate::{
    Action, After, Completion, DrillAsk, DrillReply, Frame, Judged, LoadKind, Look, Looked,
    Measurement, SessionOptions, Step, WorkerReport,
};

/// From the page to the conductor. `call` comes back in the answer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum ToLab {
    /// Must be the first message. With `workers` each member gets a worker of its own. An opening is
    /// entered at the first leader, before time goes on, so that it always finds the same cluster;
    /// [`FromLab::Ready`] follows its end.
    Start {
        options: SessionOptions,
        workers: bool,
        opening: Option<Opening>,
    },
    Act {
        call: u64,
        action: Action,
    },
    /// A console line as typed. Output arrives as [`FromLab::Output`], the end as [`FromLab::Done`].
    Exec {
        call: u64,
        host: String,
        line: String,
    },
    /// Ctrl-C on that host.
    Interrupt {
        host: String,
    },
    /// The page is ready to draw: answer with a [`FromLab::Frame`] when something has changed. At rest it
    /// is content with one now and then while nothing but heartbeats flies.
    WantFrame {
        at_rest: bool,
    },
    TraceHash {
        call: u64,
    },
    /// Run a closed-loop load in this session and answer with [`FromLab::Measured`]. Meant for a
    /// scratch session, never for the one on the page.
    Measure {
        call: u64,
        load: LoadKind,
        /// Wall milliseconds that come first and do not count: a browser compiles what it runs often
        /// once more, and well, only while it runs.
        warm_ms: u32,
        /// Wall milliseconds that count.
        wall_ms: u32,
        in_flight: u32,
    },
    /// Go round all members' workers that many times, empty-handed, and answer with
    /// [`FromLab::Measured`], whose `done` are the rounds.
    MeasureBarrier {
        call: u64,
        rounds: u32,
    },
    /// Ask each member's worker who it is; answered with [`FromLab::Workers`].
    Workers {
        call: u64,
    },
    /// Ctrl-D on an empty line: what reads the terminal of that host finds its end.
    EndOfInput {
        host: String,
    },
    /// The editor of [`FromLab::Edit`] was closed; without a text nothing is saved.
    Edited {
        host: String,
        edit: u64,
        text: Option<String>,
    },
    /// Tab: what could stand at `cursor` (in bytes of `line`)? Answered with
    /// [`FromLab::Completed`]. Never an input.
    Complete {
        call: u64,
        host: String,
        line: String,
        cursor: u32,
    },
    /// What does the cluster have? Answered with [`FromLab::Looked`] by the leader of the lab's
    /// cluster or, without one, by the running member that applied most. Never an input.
    Look {
        call: u64,
        look: Look,
    },
    /// A drill, or what to repeat; waits for the console's module. Answered with
    /// [`FromLab::Drill`]. Never an input.
    Drill {
        call: u64,
        ask: DrillAsk,
    },
    /// A step begins here: what it saves is saved, and results of commands count from now on.
    /// Answered with [`FromLab::Judged`].
    Step {
        call: u64,
        step: Box<Step>,
    },
    /// How does the step stand? Answered with [`FromLab::Judged`]. Never an input.
    Judge {
        call: u64,
    },
    /// A [`crate::kubernetes::KubeAsk`] to every machine. Answered with [`FromLab::Kubernetes`]. Never an input.
    Kubernetes {
        call: u64,
        question: Vec<u8>,
    },
}

/// A script with which a session begins, and the call under which its output comes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Opening {
    pub call: u64,
    pub script: String,
}

/// From the conductor to the page.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum FromLab {
    /// The cluster runs; a leader may still be missing.
    Ready,
    Frame(Box<Frame>),
    /// The action took effect (a fresh frame was sent just before) or was refused, in words.
    Acted {
        call: u64,
        result: Result<String, String>,
    },
    /// Part of the output of a foreground command, in the order written.
    Output {
        call: u64,
        stderr: bool,
        text: String,
    },
    /// The foreground command ended. `output` is stdout and stderr merged.
    Done {
        call: u64,
        code: i32,
        output: String,
        after: After,
    },
    TraceHash {
        call: u64,
        hash: String,
    },
    Measured {
        call: u64,
        result: Measurement,
    },
    Workers {
        call: u64,
        workers: Vec<WorkerReport>,
    },
    /// The conductor itself cannot go on; the page shows the text and offers a new session.
    Fatal(String),
    /// The line of that call is unfinished (an open quote, `\` or `do`): the next one continues it.
    Unfinished {
        call: u64,
    },
    /// The line of `call` was read as input by the command of `by`, and is done with.
    Taken {
        call: u64,
        by: u64,
    },
    /// A program opened a file in the editor, and waits for [`ToLab::Edited`].
    Edit {
        call: u64,
        edit: u64,
        path: String,
        text: String,
    },
    /// What a teacher would say of the command of that call. Not the tool's own output.
    Hint {
        call: u64,
        text: String,
    },
    /// A new session of that profile (`3.5`) is wanted in place of this one.
    Profile {
        profile: String,
    },
    Completed {
        call: u64,
        completion: Completion,
    },
    /// None while no member runs.
    Looked {
        call: u64,
        looked: Option<Box<Looked>>,
    },
    Drill {
        call: u64,
        reply: Result<Box<DrillReply>, String>,
    },
    /// The error says what in the step cannot be read.
    Judged {
        call: u64,
        judged: Result<Judged, String>,
    },
    /// What each machine says: a [`crate::kubernetes::KubeTold`], or nothing.
    Kubernetes {
        call: u64,
        told: Vec<Vec<u8>>,
    },
}

//! The messages between the page and the conductor.

use serde::{Deserialize, Serialize};

use crate::session::{self, Seek};
use crate::{CommandEnd, LoadKind, Measurement, WorkerReport};
use host_query::{Completion, Step, StepEvaluation};
use session_input::{Action, SessionInput, SessionOptions};
use store_report::{KeyQuery, KeyReply};
use world_view::Frame;

/// From the page to the conductor. `call` comes back in the answer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum ToLab {
    /// Must be the first message. With `workers`, each member runs in a separate worker. The
    /// opening script starts as soon as the first leader is elected, so it always finds the same
    /// cluster. [`FromLab::Ready`] follows its end.
    Start {
        options: SessionOptions,
        workers: bool,
        opening: Option<OpeningScript>,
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
    /// The page is ready to draw: send a [`FromLab::Frame`] when something has changed. With
    /// `at_rest`, occasional frames suffice while only heartbeats are in flight.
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
        /// Warm-up time in wall milliseconds, not measured. Browsers optimise hot code only while
        /// it runs.
        warm_ms: u32,
        /// Measured time in wall milliseconds.
        wall_ms: u32,
        in_flight: u32,
    },
    /// Sends that many rounds of empty batches to all member workers. Answered with
    /// [`FromLab::Measured`], whose `done` counts the rounds.
    MeasureBarrier {
        call: u64,
        rounds: u32,
    },
    /// Asks each member's worker for its report. Answered with [`FromLab::Workers`].
    Workers {
        call: u64,
    },
    /// Ctrl-D on an empty line: end of file for the program that reads the host's terminal.
    EndOfInput {
        host: String,
    },
    /// The editor of [`FromLab::Edit`] was closed; without a text nothing is saved.
    Edited {
        host: String,
        edit: u64,
        text: Option<String>,
    },
    /// Tab completion at `cursor` (a byte offset in `line`). Answered with [`FromLab::Completed`].
    /// Never an input.
    Complete {
        call: u64,
        host: String,
        line: String,
        cursor: u32,
    },
    /// Reads the cluster's stored state. Answered with [`FromLab::Looked`] by the leader of the
    /// lab's cluster or, without one, by the running member with the highest applied index. Never
    /// an input.
    KeyQuery {
        call: u64,
        query: KeyQuery,
    },
    /// Starts a step: evaluates its saved values and counts command results from now on. Answered
    /// with [`FromLab::Judged`].
    Step {
        call: u64,
        step: Box<Step>,
    },
    /// Evaluates the current step's goals. Answered with [`FromLab::Judged`]. Never an input.
    EvaluateStep {
        call: u64,
    },
    /// A [`world_view::kubernetes::KubeQuery`] to every machine. Answered with [`FromLab::Kubernetes`].
    /// Never an input.
    Kubernetes {
        call: u64,
        question: Vec<u8>,
    },
    /// A request from the open editor of [`FromLab::Edit`]. Answered with [`FromLab::Editor`].
    Editor {
        host: String,
        edit: u64,
        request: session_input::editor::Request,
    },
    /// Like [`ToLab::Start`], but goes straight to a moment. [`FromLab::Ready`] follows the arrival.
    Resume {
        options: SessionOptions,
        workers: bool,
        seek: Box<Seek>,
    },
    /// Goes to a moment. Answered with [`session::Event::Arrived`]; until then, other messages wait.
    /// Lines and actions that were pending are never answered.
    Seek(Box<Seek>),
    /// Ends the current seek at the moment that it has reached.
    CancelSeek,
    /// Any input. A line or an upload is answered like [`ToLab::Exec`], an action like
    /// [`ToLab::Act`].
    Input {
        call: u64,
        input: SessionInput,
    },
    /// Like [`ToLab::Step`], and records the step's beginning under this id.
    NamedStep {
        call: u64,
        id: String,
        step: Box<Step>,
    },
    /// A query of crate `timeline`. Answered with [`FromLab::Timeline`]. Never an input.
    Timeline {
        call: u64,
        question: Vec<u8>,
    },
    /// Answered with [`FromLab::Checkpoints`].
    Checkpoints {
        call: u64,
    },
    /// Plays a command of manual mode as an input, runs until it is complete and pauses. Answered
    /// like [`ToLab::Act`], or with [`FromLab::Refused`].
    Manual {
        call: u64,
        command: board::Command,
    },
    /// Answered with [`FromLab::Board`]. Never an input.
    Board {
        call: u64,
        /// The puzzle that this session is an attempt at.
        puzzle: Option<Box<board::Puzzle>>,
    },
    /// Proves an encoded [`board::Puzzle`] in sessions of its own. Answered like [`ToLab::Act`].
    ProvePuzzle {
        call: u64,
        puzzle: Vec<u8>,
    },
    /// Pauses at this time, whatever the speed and the time controls do until then. `None` or a
    /// seek cancels that. It has no answer.
    StopAt {
        time_us: Option<primitives::Micros>,
    },
    /// While it is on, time runs at full speed, but only from a request for a frame until a line has
    /// ended or a second has passed. It has no answer.
    LockStep {
        is_on: bool,
    },
    /// Runs a trial on a copy of the present. Answered with [`FromLab::Timeline`]: an encoded
    /// [`host_query::TrialReport`], or nothing. Never an input.
    Try {
        call: u64,
        trial: host_query::Trial,
    },
    CancelTrial {
        call: u64,
    },
}

/// A script with which a session begins, and the call under which its output comes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpeningScript {
    pub call: u64,
    pub script: String,
}

/// From the conductor to the page.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum FromLab {
    /// The cluster runs; a leader may still be missing.
    Ready,
    Frame(Box<Frame>),
    /// The action took effect (a fresh frame was sent just before), or was refused with a message.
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
        after: CommandEnd,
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
    /// The command of `call` now waits for a line that the terminal must not show, or no longer does.
    Echo {
        call: u64,
        is_on: bool,
    },
    /// A command has read this line of the entry `call` without echo.
    HiddenLine {
        call: u64,
        line: String,
    },
    /// A program opened a file in the editor, and waits for [`ToLab::Edited`].
    Edit {
        call: u64,
        edit: u64,
        path: String,
        text: String,
    },
    /// A tip about that call's command. It is not part of the tool's output.
    Hint {
        call: u64,
        tip: host_query::Tip,
    },
    /// Precedes that call's [`FromLab::Done`] if there is something to report.
    LineReport {
        call: u64,
        report: host_query::LineReport,
    },
    /// Ctrl-D was pressed at the prompt of a login. The page enters `exit` in its place, so that
    /// the output has a line, and so that `ctrl-d` in stored sessions keeps its effect.
    LogOut {
        host: String,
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
        looked: Option<Box<KeyReply>>,
    },
    /// The error describes the part of the step that cannot be parsed.
    Judged {
        call: u64,
        judged: Result<StepEvaluation, String>,
    },
    /// Each machine's reply: a [`world_view::kubernetes::KubeReply`], or empty.
    Kubernetes {
        call: u64,
        told: Vec<Vec<u8>>,
    },
    /// An event for the editor of [`FromLab::Edit`].
    Editor {
        call: u64,
        edit: u64,
        event: session_input::editor::Event,
    },
    Session(session::Event),
    Timeline {
        call: u64,
        answer: Vec<u8>,
    },
    Checkpoints {
        call: u64,
        report: session::CheckpointReport,
    },
    /// `lab download` offers this file to the user. Never sent for a replayed command.
    Download {
        name: String,
        content: bytes::Bytes,
    },
    /// The command of [`ToLab::Manual`] is impossible. Nothing has changed or was recorded.
    Refused {
        call: u64,
        refusal: board::Refusal,
    },
    /// `verdict` is `None` without a puzzle, and while a command is being played.
    Board {
        call: u64,
        board: Box<board::Board>,
        verdict: Option<board::Verdict>,
    },
}

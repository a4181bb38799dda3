//! The inputs and outputs of a console host (`client`), which is an [`Actor`].

use core::net::Ipv4Addr;
use std::collections::BTreeMap;

use bytes::Bytes;
use host_query::{
    CheckContext, ClientEvent, ClientTally, Completion, RemoteTerm, Step, StepEvaluation,
};
use member_config::{DiskFile, KeyFiles};
use primitives::Micros;
use proto::{Metadata, Profile, Status};
use serde::{Deserialize, Serialize};
use session_input::Action;
use store_report::{KeyQuery, KeyReply};

use crate::firewall::Firewall;
use crate::{Actor, MemberEnd, MemberEvent, MemberStart, OpenSocket, Socket};

/// A member's disk, as the programs of its machine see it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DataDir {
    /// The disk's name: the full path of its data directory on the host.
    pub path: String,
    /// The files that a new member would find, sorted by the member's names for them.
    pub files: Vec<DiskFile>,
    /// Whether a member runs on it, and holds the lock on its database.
    pub in_use: bool,
    /// The files that this member still writes to, although they have lost their names.
    pub open: Vec<DiskFile>,
    /// The last contents of such files of an earlier member. They are sent once.
    pub closed: Vec<DiskFile>,
}

/// The changes that programs made to a data directory, by the member's names for its files.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DataDirEdit {
    /// Created, overwritten or replaced.
    pub written: Vec<DiskFile>,
    pub removed: Vec<String>,
    /// The member's own files that are back in their places.
    pub restored: Vec<String>,
    pub state: DirState,
}

/// What the file system allows a member to do in a data directory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DirState {
    pub location: DirLocation,
    /// Why no member can open it, not even root's.
    pub start_error: Option<String>,
    /// The running member could not replace its database.
    pub is_read_only: bool,
}

/// Where the files are that a member has open.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum DirLocation {
    #[default]
    InPlace,
    /// In the directory with this path.
    Moved(String),
    Deleted,
}

/// A file system, as `df` shows it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Volume {
    /// The mount point.
    pub path: String,
    pub used_bytes: u64,
    pub free_bytes: u64,
}

/// How a host starts.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct HostOptions {
    /// The host's name, `client`.
    pub name: String,
    /// The session's seed, from which the host derives its random stream.
    pub seed: u64,
    /// Its address, if machines have a network.
    pub address: Option<Ipv4Addr>,
    /// Wall clock at virtual time zero, microseconds since 1970.
    pub epoch_us: u64,
    /// The release of its etcdctl.
    pub profile: Profile,
    /// Exported variables in addition to HOME, PATH, USER and the like.
    pub env: BTreeMap<String, String>,
    /// Data directories of members on this host, by full path.
    pub data_dirs: Vec<String>,
    /// Working directory at the start; made if missing.
    pub cwd: String,
    /// Whether the console is interactive, so that running programs read the lines entered.
    /// Otherwise standard input is empty, and all lines of an entry are read before the first runs.
    pub terminal: bool,
    /// Initial files, by path.
    pub files: BTreeMap<String, Bytes>,
    /// etcd and its tools are preinstalled. Otherwise they must be downloaded.
    pub has_etcd: bool,
    /// kubectl and the control plane components are preinstalled.
    pub has_kubernetes: bool,
}

impl Default for HostOptions {
    fn default() -> Self {
        HostOptions {
            name: "client".into(),
            seed: 1,
            address: None,
            epoch_us: 0,
            profile: Profile::V3_4,
            env: BTreeMap::new(),
            data_dirs: Vec::new(),
            cwd: "/root".into(),
            terminal: false,
            files: BTreeMap::new(),
            has_etcd: true,
            has_kubernetes: false,
        }
    }
}

/// A host with a console, wherever its code runs.
pub trait Console: Actor<Input = HostInput, Output = HostOutput> {
    /// The state of its consoles, by number. The first always exists.
    fn prompts(&self) -> Vec<Prompt>;
    /// The state of one console.
    fn prompt(&self, console: u16) -> Prompt {
        let found = self.prompts().into_iter().find(|prompt| prompt.console == console);
        found.unwrap_or_default()
    }
    /// The first console's working directory.
    fn cwd(&self) -> String {
        self.prompt(0).cwd
    }
    /// Whether the first console is busy.
    fn is_busy(&self) -> bool {
        self.prompt(0).is_busy
    }
    /// Whether the first console's command is waiting for a line.
    fn is_reading(&self) -> bool {
        self.prompt(0).is_reading
    }
    /// Services of its machine and their states, in systemd's words.
    fn services(&self) -> Vec<(String, String)> {
        Vec::new()
    }
    /// Answers a query outside its turns, without any effect on them.
    fn ask(&self, question: HostQuery) -> HostReply;
}

/// The state of a console.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prompt {
    pub console: u16,
    /// The logged-in user.
    pub user: String,
    /// The prompt's working directory.
    pub cwd: String,
    /// A foreground command runs, or lines wait.
    pub is_busy: bool,
    /// The foreground command waits for a line of its standard input.
    pub is_reading: bool,
    /// That line must not be shown.
    pub is_hidden: bool,
    /// The exported variables whose names begin with `ETCDCTL_`.
    pub etcdctl_env: Vec<(String, String)>,
}

/// A question to a host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HostQuery {
    /// Completes the word at `cursor` (a byte offset in `line`). `looked` holds the cluster data
    /// requested by [`HostReply::Need`], and is empty when no member runs.
    Complete { console: u16, line: String, cursor: u32, looked: Option<Box<KeyReply>> },
    /// Evaluates a step's goals. Without a situation, asks which data is needed for that.
    Judge { step: Step, situation: Option<Box<CheckContext>> },
    /// From now on, the host counts what this step's goals ask for. This changes its later answers,
    /// but not its turns.
    BeginStep { step: Step, now_us: Micros },
    /// The latest commands and requests of the host's etcdctl processes after that time, and the
    /// current step's counts of all of them.
    ClientEvents { since_us: Micros },
    /// A `KubeQuery`, which only a machine with Kubernetes reads.
    Kubernetes(Vec<u8>),
    /// The machine's state and history, for a diagnosis.
    Inspect,
}

/// The answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HostReply {
    Completion(Completion),
    /// The answer depends on cluster data. Ask again with the result of this look.
    Need(KeyQuery),
    /// The situation must include this look, and these terms as evaluated on other machines.
    NeedLook {
        key_query: KeyQuery,
        remote_terms: Vec<RemoteTerm>,
        needs_client_events: bool,
    },
    /// The error describes the part of the step that cannot be parsed.
    Judged(Result<StepEvaluation, String>),
    StepBegun,
    ClientEvents(Vec<ClientEvent>, Vec<ClientTally>),
    /// A `KubeReply`; empty without Kubernetes.
    Kubernetes(Vec<u8>),
    /// Only crate `why` decodes it.
    Inspection(Vec<u8>),
}

/// The outputs and state of a console in another instance after a turn.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct ConsoleTurn {
    pub outputs: Vec<HostOutput>,
    pub next_wake: Option<Micros>,
    pub prompts: Vec<Prompt>,
    pub services: Vec<(String, String)>,
}

/// An input to a host.
#[derive(Clone, Debug, PartialEq, Hash, Serialize, Deserialize)]
pub enum HostInput {
    /// A line (or a pasted block of lines) was entered at the console. While a foreground command
    /// runs, later lines wait their turn.
    Exec { exec: u64, line: String },
    /// Ctrl-C: SIGINT to the foreground command; it ends with status 130 if it does not handle it.
    Interrupt,
    /// A message of an open stream.
    Message { call: u64, message: Bytes },
    /// A call was answered, or a stream ended (then an `Ok` is empty).
    Reply { call: u64, result: Result<Bytes, Status> },
    /// Connection refused: nothing listens at the address.
    Refused { call: u64 },
    /// The connection broke while the call was open; whether it took effect is unknown.
    ConnectionLost { call: u64 },
    /// The member of [`HostOutput::StartMember`] has ended or failed to start.
    MemberEnded { process: u64, end: MemberEnd },
    /// An event for the log of that process's member.
    MemberSaid { process: u64, news: MemberEvent },
    /// Its wall clock goes forward or back.
    Clock { by_us: i64 },
    /// The machine was destroyed and replaced by an empty one with the same name and address.
    Lost,
    /// Answer to [`HostOutput::ReadDataDirs`], in its order.
    DataDirs { call: u64, dirs: Vec<DataDir> },
    /// Answer to [`HostOutput::ReadSockets`].
    Sockets { call: u64, sockets: Vec<OpenSocket> },
    /// Answer to [`HostOutput::Lab`]: text to print, or the error's one line.
    LabReply { call: u64, result: Result<String, String> },
    /// Ctrl-D on an empty line: end of file for the program that reads the terminal.
    EndOfInput,
    /// The editor of [`HostOutput::Edit`] was closed; without bytes nothing is saved.
    Edited { edit: u64, text: Option<Bytes> },
    /// An incoming call to the program listening at `at`, or a new stream if there is no request.
    /// The world assigns the call numbers.
    Served {
        call: u64,
        from: String,
        at: Socket,
        method: String,
        metadata: Metadata,
        request: Option<Bytes>,
    },
    /// A message on that stream.
    ServedMessage { call: u64, message: Bytes },
    /// The client closed its sending side or, with `gone`, disconnected.
    ServedEnd { call: u64, gone: bool },
    /// User input at a console other than this machine's first.
    At { console: u16, input: Box<HostInput> },
    /// That process's member was paused or resumed.
    MemberPaused { process: u64, is_paused: bool },
    /// Answer to [`HostOutput::ReadVolumes`].
    Volumes { call: u64, volumes: Vec<Volume> },
    /// A request from the open editor of [`HostOutput::Edit`].
    Editor { edit: u64, request: session_input::editor::Request },
    /// A file from the user's computer, for the console's working directory. It is reported like a
    /// command line with the number `exec`.
    Upload { exec: u64, name: String, content: Option<Bytes> },
    /// Answer to a [`HostOutput::Manual`] with these words, which ask for an explanation.
    Facts { call: u64, words: Vec<String>, facts: Bytes, inspections: Vec<Vec<u8>> },
    /// Ctrl-Z: stops the programs in the foreground, which become a job.
    Suspend,
    /// Like [`HostQuery::Inspect`], for a `lab why` on any machine. It is answered with an observation.
    Inspect,
    /// Removes the waiting entry of `exec`, because the user has moved to another console.
    Withdraw { exec: u64 },
    /// Answer to [`HostOutput::Try`]: an encoded [`host_query::TrialReport`], or nothing.
    Tried { call: u64, report: Bytes },
}

/// An output of a host.
#[derive(Clone, Debug, PartialEq, Hash, Serialize, Deserialize)]
pub enum HostOutput {
    /// A unary call to `address` (`127.0.0.1:2379`). `method` is gRPC's full path, such as
    /// `/etcdserverpb.KV/Put`. Call numbers are the host's own, from 1, never used twice.
    Call { call: u64, address: String, method: String, metadata: Metadata, request: Bytes },
    /// A stream to `address`. Its call number is used as a call's; messages may follow at once.
    Open { call: u64, address: String, method: String, metadata: Metadata },
    /// A message on an open stream.
    Message { call: u64, message: Bytes },
    /// Closes the sending side of a stream. Responses continue.
    CloseSend { call: u64 },
    /// The caller gave up; a late answer is dropped.
    CancelCall { call: u64 },
    /// `etcd` was started on this host. The host assigns the `process` number.
    StartMember { process: u64, start: Box<MemberStart> },
    /// SIGKILL, or else SIGTERM, to such a member.
    SignalMember { process: u64, kill: bool },
    /// Reads these member data directories, by full path.
    ReadDataDirs { call: u64, paths: Vec<String> },
    /// Lists this machine's listening sockets and connections.
    ReadSockets { call: u64 },
    /// Programs changed a data directory. A running member keeps the files that it has open, and
    /// finds the changes when it is started again.
    EditDataDir { path: String, edit: Box<DataDirEdit> },
    /// Its wall clock was moved. `epoch_us` is the new reading at virtual time zero, in
    /// microseconds since 1970.
    Clock { epoch_us: u64 },
    /// The `lab` command.
    Lab { call: u64, action: Action },
    /// Output of the foreground command of `exec`.
    Print { exec: u64, stderr: bool, text: Bytes },
    /// The foreground command of `exec` ended with this status.
    Done { exec: u64, code: i32 },
    /// The entry of `exec` is unfinished: the next one continues it.
    Unfinished { exec: u64 },
    /// The entry of `exec` was read as input by the command of `by`, and gets no exit status.
    Taken { exec: u64, by: u64 },
    /// A program opens a file in the user's editor. The host numbers edits from 1.
    Edit { exec: u64, edit: u64, path: String, text: Bytes },
    /// A tip about the command of `exec`.
    Hint { exec: u64, tip: host_query::Tip },
    /// The user asks to replace this session with one of that profile (`3.5`).
    Profile { profile: String },
    /// The user who entered `exec` moves to another console, on this or another machine.
    Follow { exec: u64, machine: String, console: u16 },
    /// The line of `exec` left a console entered with `Follow`. It finishes at the previous
    /// console.
    Left { exec: u64 },
    /// A message to the client of a [`HostInput::Served`] stream.
    Serve { call: u64, message: Bytes },
    /// The answer to such a call, or the end of such a stream.
    ServeEnd { call: u64, result: Result<Bytes, Status> },
    /// A program opened or closed a listener.
    Listen { at: Socket, is_open: bool },
    /// SIGSTOP (or SIGCONT, if false) to a member, identified as in [`HostOutput::SignalMember`].
    PauseMember { process: u64, is_paused: bool },

    /// The machine's packet filter was replaced.
    Firewall { firewall: Firewall },
    /// Lists this machine's data directories that have limited space.
    ReadVolumes { call: u64 },
    /// One of the [`MemberStart::key_paths`] of that process's member has changed.
    ReloadKeys { process: u64, files: Box<KeyFiles> },
    /// The call or stream that follows is made by a foreground process of the line `exec`. This is
    /// only an observation: it has no effect on the run and is not part of the trace hash.
    LineCall { exec: u64, call: u64 },
    /// An event for the editor of [`HostOutput::Edit`].
    Editor { exec: u64, edit: u64, event: session_input::editor::Event },
    /// The line `exec` offers a file to the user.
    Download { exec: u64, name: String, content: Bytes },
    /// A `lab` command of manual mode, answered like [`HostOutput::Lab`] once it has been played.
    Manual { call: u64, words: Vec<String> },
    /// Precedes [`HostOutput::Done`] if there is something to report. It is only an observation.
    LineReport { exec: u64, report: host_query::LineReport },
    /// A command of a pasted block has ended, and more lines follow. It is only an observation.
    PartDone { exec: u64, code: i32, lines_left: u32 },
    /// Precedes the outputs that it is about. It is only an observation.
    Observed(Box<host_query::Observation>),
    /// Precedes `Follow` or `Left` with the rest of a partly read entry, which this console gives up.
    Unread { exec: u64, text: String },
    /// The command of `exec` now waits for a hidden line, or no longer does. It comes first in its
    /// turn, so that a user who answers any output of that turn knows. It is only an observation.
    Echo { exec: u64, is_on: bool },
    /// A command has read this line of the entry `exec` without echo. It is only an observation.
    HiddenLine { exec: u64, line: String },
    /// The answer to this call of [`HostInput::Facts`] needs a trial on a copy of the session.
    Try { call: u64, trial: host_query::Trial },
}

//! What goes into and comes out of a console host (`client`), which is an [`Actor`](crate::Actor).

use core::net::Ipv4Addr;
use std::collections::BTreeMap;

use bytes::Bytes;
use frame::{
    Action, Completion, DrillAsk, DrillReply, Elsewhere, Judged, Look, Looked, Micros, Situation,
    Step,
};
use member_config::DiskFile;
use proto::{Metadata, Profile, Status};
use serde::{Deserialize, Serialize};

use crate::{Actor, MemberEnd, MemberNews, MemberStart, OpenSocket, Socket};

/// A data directory and all that lies in it. Without files it is empty, or not there.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DataDir {
    /// Full path on the host.
    pub path: String,
    /// In order of their paths, which count from the directory.
    pub files: Vec<DiskFile>,
    /// Whether a member runs on it, and holds the lock on its database.
    pub in_use: bool,
}

/// How a host starts.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct HostOptions {
    /// The host's name, `client`.
    pub name: String,
    /// The session's seed; the host draws its own stream from it.
    pub seed: u64,
    /// In the network of machines, if there is one.
    pub address: Option<Ipv4Addr>,
    /// Wall clock at virtual time zero, microseconds since 1970.
    pub epoch_us: u64,
    /// The release that its etcdctl is.
    pub profile: Profile,
    /// Exported variables beside HOME, PATH, USER and the like.
    pub env: BTreeMap<String, String>,
    /// Data directories of members on this host, by full path.
    pub data_dirs: Vec<String>,
    /// Working directory at the start; made if missing.
    pub cwd: String,
    /// A person types: programs read what is entered while they run. Else their standard input is
    /// empty, and all lines of an entry are read before the first of them runs.
    pub terminal: bool,
    /// Files that lie there at the start, by path.
    pub files: BTreeMap<String, Bytes>,
    /// etcd and its tools came with the machine; elsewhere they are downloaded.
    pub has_etcd: bool,
    /// So did Kubernetes: kubectl, and what a control plane is made of.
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
    /// How its consoles stand, by number; the first is always there.
    fn prompts(&self) -> Vec<Prompt>;
    /// How one of them stands.
    fn prompt(&self, console: u16) -> Prompt {
        let found = self.prompts().into_iter().find(|prompt| prompt.console == console);
        found.unwrap_or_default()
    }
    /// The first one's working directory.
    fn cwd(&self) -> String {
        self.prompt(0).cwd
    }
    /// Whether the first one is busy.
    fn is_busy(&self) -> bool {
        self.prompt(0).is_busy
    }
    /// Whether the first one's command waits for a line.
    fn is_reading(&self) -> bool {
        self.prompt(0).is_reading
    }
    /// Services of its machine and their states, in systemd's words.
    fn services(&self) -> Vec<(String, String)> {
        Vec::new()
    }
    /// Answers a question beside its turns, which changes nothing that a turn could see.
    fn ask(&self, question: Ask) -> Answer;
}

/// How a console stands.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prompt {
    pub console: u16,
    /// Who sits there.
    pub user: String,
    /// The prompt's working directory.
    pub cwd: String,
    /// A foreground command runs, or lines wait.
    pub is_busy: bool,
    /// The foreground command waits for a line of its standard input.
    pub is_reading: bool,
}

/// A question to a host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Ask {
    /// What could stand at `cursor` (in bytes of `line`)? `looked` is what the cluster has, after
    /// [`Answer::Need`]; it is empty when no member runs.
    Complete { console: u16, line: String, cursor: u32, looked: Option<Box<Looked>> },
    /// How does this step stand? Without a situation: what must be looked at for it?
    Judge { step: Step, situation: Option<Box<Situation>> },
    /// A drill, or what to repeat.
    Drill(DrillAsk),
    /// A [`frame::kubernetes::KubeAsk`], which only a machine with Kubernetes reads.
    Kubernetes(Vec<u8>),
}

/// The answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    Completion(Completion),
    /// It depends on what the cluster has: ask again with that.
    Need(Look),
    /// A situation must hold a look at that, and what the judges of other machines say of these terms.
    NeedLook(Look, Vec<Elsewhere>),
    /// The error says what in the step cannot be read.
    Judged(Result<Judged, String>),
    Drill(Result<Box<DrillReply>, String>),
    /// A [`frame::kubernetes::KubeTold`]; empty without Kubernetes.
    Kubernetes(Vec<u8>),
}

/// What a console in another instance did in a turn, and how it stands.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct ConsoleTurn {
    pub outputs: Vec<HostOutput>,
    pub next_wake: Option<Micros>,
    pub prompts: Vec<Prompt>,
    pub services: Vec<(String, String)>,
}

/// What can happen to a host.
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
    /// Nobody listens at the address: connection refused.
    Refused { call: u64 },
    /// The connection broke while the call was open; whether it took effect is unknown.
    ConnectionLost { call: u64 },
    /// The member of [`HostOutput::StartMember`] is gone, or never came to be.
    MemberEnded { process: u64, end: MemberEnd },
    /// The member of that process has something to say.
    MemberSaid { process: u64, news: MemberNews },
    /// Its wall clock goes forward or back.
    Clock { by_us: i64 },
    /// The machine is gone with all that was on it, and an empty one has its name and address.
    Lost,
    /// Answer to [`HostOutput::ReadDataDirs`], in its order.
    DataDirs { call: u64, dirs: Vec<DataDir> },
    /// Answer to [`HostOutput::ReadSockets`].
    Sockets { call: u64, sockets: Vec<OpenSocket> },
    /// Answer to [`HostOutput::Lab`]: text to print, or the error's one line.
    LabReply { call: u64, result: Result<String, String> },
    /// Ctrl-D on an empty line: the terminal's input ends here for whoever reads it.
    EndOfInput,
    /// The editor of [`HostOutput::Edit`] was closed; without bytes nothing is saved.
    Edited { edit: u64, text: Option<Bytes> },
    /// A program somewhere calls the one of this machine that listens there, or opens a stream to it, which has
    /// no request. Call numbers are the world's.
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
    /// No more messages will follow from there; or whoever called has gone.
    ServedEnd { call: u64, gone: bool },
    /// Something that a person does at another console of this machine than the first.
    At { console: u16, input: Box<HostInput> },
    /// Somebody has paused the member of that process, or let it go on.
    MemberPaused { process: u64, is_paused: bool },
}

/// What a host can do.
#[derive(Clone, Debug, PartialEq, Hash, Serialize, Deserialize)]
pub enum HostOutput {
    /// A unary call to `address` (`127.0.0.1:2379`). `method` is gRPC's full path, such as
    /// `/etcdserverpb.KV/Put`. Call numbers are the host's own, from 1, never used twice.
    Call { call: u64, address: String, method: String, metadata: Metadata, request: Bytes },
    /// A stream to `address`. Its call number is used as a call's; messages may follow at once.
    Open { call: u64, address: String, method: String, metadata: Metadata },
    /// A message on an open stream.
    Message { call: u64, message: Bytes },
    /// No more messages will follow on this stream; its answer goes on.
    CloseSend { call: u64 },
    /// The caller gave up; a late answer is dropped.
    CancelCall { call: u64 },
    /// `etcd` was started on this host. `process` is a number of the host's own.
    StartMember { process: u64, start: Box<MemberStart> },
    /// SIGKILL, or else SIGTERM, to such a member.
    SignalMember { process: u64, kill: bool },
    /// What lies in these data directories of members, by full path?
    ReadDataDirs { call: u64, paths: Vec<String> },
    /// Who listens on this machine, and what is connected?
    ReadSockets { call: u64 },
    /// A program changed a data directory. A member that runs on it goes on with the files that it has
    /// open, and finds these when it is started again.
    WriteDataDir { dir: DataDir },
    /// Its wall clock was moved: what it would have shown when the session began, in microseconds since 1970.
    Clock { epoch_us: u64 },
    /// The `lab` command.
    Lab { call: u64, action: Action },
    /// Output of the foreground command of `exec`.
    Print { exec: u64, stderr: bool, text: Bytes },
    /// The foreground command of `exec` ended with this status.
    Done { exec: u64, code: i32 },
    /// The entry of `exec` is unfinished: the next one continues it.
    Unfinished { exec: u64 },
    /// The entry of `exec` was read as input by the command of `by`; it has no end of its own.
    Taken { exec: u64, by: u64 },
    /// A program wants a person to edit a file's text. Numbers are the host's own, from 1.
    Edit { exec: u64, edit: u64, path: String, text: Bytes },
    /// What a teacher would say of the command of `exec`.
    Hint { exec: u64, text: String },
    /// Whoever sits there wants a new session of that profile (`3.5`) in place of this one.
    Profile { profile: String },
    /// Whoever entered that exec goes on at a console of another machine, or another one of this machine.
    Follow { exec: u64, machine: String, console: u16 },
    /// The line of that exec left a console to which somebody had come so; it ends where they came from.
    Left { exec: u64 },
    /// A message to whoever opened the stream of [`HostInput::Served`].
    Serve { call: u64, message: Bytes },
    /// The answer to such a call, or the end of such a stream.
    ServeEnd { call: u64, result: Result<Bytes, Status> },
    /// A program has begun to listen there, or does so no more.
    Listen { at: Socket, is_open: bool },
    /// SIGSTOP, or else SIGCONT, to a member as [`HostOutput::SignalMember`] means it.
    PauseMember { process: u64, is_paused: bool },
}

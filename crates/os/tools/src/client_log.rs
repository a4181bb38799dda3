//! The commands and calls of a machine's etcdctl and etcdutl processes, and curl's requests
//! to the v2 API.
//!
//! Only goal checks read it, so it cannot affect a run. Messages are kept encoded, because most are
//! never looked at. An entry is complete until its process has finished with it and the goals have
//! counted it. Then a shortened copy joins the recent ones, which only explain an unmet goal.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use ::etcdctl::{CallError, ParsedCommand};
use bytes::Bytes;
use host_query::RESULT_BYTES_MAX;
use primitives::Micros;

const RECENT_MAX: usize = 768;
/// In recent entries, longer output and arguments are cut off, and longer messages lose their fields.
const TEXT_BYTES_MAX: usize = 4 << 10;

/// An extension of the machine.
#[derive(Default)]
pub struct ClientLog {
    /// A process may still change these.
    pub open: RefCell<Vec<LogEntry>>,
    pub recent: RefCell<VecDeque<LogEntry>>,
}

pub enum LogEntry {
    Command(Rc<RefCell<LoggedCommand>>),
    Call(Rc<RefCell<LoggedCall>>),
}

pub struct LoggedCommand {
    pub time_us: Micros,
    pub parsed: ParsedCommand,
    pub stdout: Vec<u8>,
    /// The end of its standard error.
    pub stderr: Vec<u8>,
    pub state: CommandState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommandState {
    Running,
    Exited(i32),
    /// A signal has ended it, as Ctrl-C ends a watch.
    Killed,
}

/// A unary call, or one message of a stream.
#[derive(Clone)]
pub struct LoggedCall {
    pub time_us: Micros,
    pub address: String,
    pub method: &'static str,
    /// The user whose token it carries.
    pub user: Option<String>,
    pub is_tls: bool,
    pub request: Bytes,
    /// The answer, or the stream's next message.
    pub response: Option<Result<Bytes, CallError>>,
    /// It is a late message of a stream. A keep-alive sends for ever, and must not displace the
    /// other recent entries.
    pub is_routine: bool,
}

impl ClientLog {
    pub(crate) fn add_command(
        &self,
        time_us: Micros,
        parsed: ParsedCommand,
    ) -> Rc<RefCell<LoggedCommand>> {
        let command = LoggedCommand {
            time_us,
            parsed,
            stdout: Vec::new(),
            stderr: Vec::new(),
            state: CommandState::Running,
        };
        let command = Rc::new(RefCell::new(command));
        self.open.borrow_mut().push(LogEntry::Command(command.clone()));
        command
    }

    pub(crate) fn add_call(&self, call: LoggedCall) -> Rc<RefCell<LoggedCall>> {
        let call = Rc::new(RefCell::new(call));
        self.open.borrow_mut().push(LogEntry::Call(call.clone()));
        call
    }

    /// Passes each entry that its process has finished with to `count`, and makes it a recent one.
    pub fn close_finished(&self, mut count: impl FnMut(&LogEntry)) {
        let mut recent = self.recent.borrow_mut();
        for entry in self.open.borrow_mut().extract_if(.., |entry| entry.is_finished()) {
            count(&entry);
            match &entry {
                LogEntry::Call(call) if call.borrow().is_routine => continue,
                LogEntry::Call(call) => call.borrow_mut().shorten(),
                LogEntry::Command(command) => command.borrow_mut().shorten(),
            }
            if recent.len() == RECENT_MAX {
                recent.pop_front();
            }
            recent.push_back(entry);
        }
    }
}

impl LogEntry {
    pub fn time_us(&self) -> Micros {
        match self {
            LogEntry::Command(command) => command.borrow().time_us,
            LogEntry::Call(call) => call.borrow().time_us,
        }
    }

    fn is_finished(&self) -> bool {
        match self {
            LogEntry::Command(command) => Rc::strong_count(command) == 1,
            LogEntry::Call(call) => Rc::strong_count(call) == 1,
        }
    }
}

impl LoggedCommand {
    pub(crate) fn add_output(&mut self, is_stderr: bool, bytes: &[u8]) {
        if is_stderr {
            self.stderr.extend(bytes);
            self.stderr.drain(..self.stderr.len().saturating_sub(TEXT_BYTES_MAX));
        } else {
            let room = RESULT_BYTES_MAX - self.stdout.len();
            self.stdout.extend(&bytes[..bytes.len().min(room)]);
        }
    }

    fn shorten(&mut self) {
        for arg in &mut self.parsed.args {
            arg.truncate(arg.floor_char_boundary(TEXT_BYTES_MAX));
            arg.shrink_to_fit();
        }
        self.stdout.truncate(TEXT_BYTES_MAX);
        self.stdout.shrink_to_fit();
    }
}

impl LoggedCall {
    pub(crate) fn set_response(&mut self, response: Result<&Bytes, &CallError>) {
        self.response = Some(response.cloned().map_err(CallError::clone));
    }

    fn shorten(&mut self) {
        let response = self.response.iter_mut().flatten();
        for message in response.chain([&mut self.request]) {
            // A copy, because a slice would keep its whole buffer alive.
            let is_short = message.len() <= TEXT_BYTES_MAX;
            *message = if is_short { Bytes::copy_from_slice(message) } else { Bytes::new() };
        }
    }
}

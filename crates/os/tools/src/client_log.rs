//! The recent commands and calls of a machine's etcdctl and etcdutl processes, and curl's requests
//! to the v2 API.
//!
//! Only goal checks read it, so it cannot affect a run. Messages are kept encoded, because most are
//! never looked at.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use ::etcdctl::{CallError, ParsedCommand};
use bytes::Bytes;
use primitives::Micros;

const COMMANDS_MAX: usize = 256;
const CALLS_MAX: usize = 512;
/// Longer output and arguments are cut off. Longer messages are kept without their fields.
const TEXT_BYTES_MAX: usize = 4 << 10;

/// An extension of the machine.
#[derive(Default)]
pub struct ClientLog {
    pub commands: RefCell<VecDeque<Rc<RefCell<LoggedCommand>>>>,
    pub calls: RefCell<VecDeque<Rc<RefCell<LoggedCall>>>>,
}

pub struct LoggedCommand {
    pub time_us: Micros,
    pub parsed: ParsedCommand,
    pub stdout: Vec<u8>,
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
}

impl ClientLog {
    pub(crate) fn add_command(
        &self,
        time_us: Micros,
        mut parsed: ParsedCommand,
    ) -> Rc<RefCell<LoggedCommand>> {
        for arg in &mut parsed.args {
            arg.truncate(arg.floor_char_boundary(TEXT_BYTES_MAX));
        }
        let command =
            LoggedCommand { time_us, parsed, stdout: Vec::new(), state: CommandState::Running };
        push_bounded(&self.commands, command, COMMANDS_MAX)
    }

    pub(crate) fn add_call(&self, call: LoggedCall) -> Rc<RefCell<LoggedCall>> {
        let call = LoggedCall { request: keep_if_short(&call.request), ..call };
        push_bounded(&self.calls, call, CALLS_MAX)
    }
}

impl LoggedCommand {
    pub(crate) fn add_output(&mut self, bytes: &[u8]) {
        let room = TEXT_BYTES_MAX - self.stdout.len();
        self.stdout.extend(&bytes[..bytes.len().min(room)]);
    }
}

impl LoggedCall {
    pub(crate) fn set_response(&mut self, response: Result<&Bytes, &CallError>) {
        self.response = Some(response.map(keep_if_short).map_err(CallError::clone));
    }
}

/// A copy, because a slice would keep its whole buffer alive.
fn keep_if_short(message: &Bytes) -> Bytes {
    if message.len() <= TEXT_BYTES_MAX { Bytes::copy_from_slice(message) } else { Bytes::new() }
}

fn push_bounded<T>(
    list: &RefCell<VecDeque<Rc<RefCell<T>>>>,
    item: T,
    max: usize,
) -> Rc<RefCell<T>> {
    let mut list = list.borrow_mut();
    if list.len() == max {
        list.pop_front();
    }
    let item = Rc::new(RefCell::new(item));
    list.push_back(Rc::clone(&item));
    item
}

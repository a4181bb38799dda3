//! Sends the story's `etcdctl put` and `etcdctl get` without a shell; see
//! [`session_input::DIRECT_HOST`].
//!
//! It shares the first machine's actor, so its messages have the same delays as etcdctl's. It prints
//! nothing and does not reconnect. `tests/tests/story.rs` compares its runs with those of etcdctl.

use bytes::Bytes;
use cluster::{Actor, Console, HostInput, HostOutput};
use host_query::{Answer, Client, ErrorKind, Observation, Program, Request, TypedLine};
use prost::Message;
use proto::etcdserverpb::{PutRequest, RangeRequest};
use proto::{Code, Metadata, method};

use crate::{Micros, parse_time_us};

/// Above the machine's own process IDs and call numbers.
const FIRST_ID: u32 = 1 << 31;
/// The time that the shell takes to start a program.
const START_US: Micros = 500;

/// A command that has not ended.
pub(crate) struct DirectCommand {
    pub(crate) exec: u64,
    address: String,
    key: Bytes,
    /// `None` for a get.
    value: Option<Bytes>,
    timeout_us: Micros,
    /// The line, from its arrival until it is sent.
    starting: Option<TypedLine>,
    /// When to send the request; once it is sent, its deadline.
    wake_us: Option<Micros>,
}

impl DirectCommand {
    /// The defaults are etcdctl's.
    pub(crate) fn parse(line: &str) -> Option<DirectCommand> {
        let mut address = "127.0.0.1:2379";
        let mut timeout_us = 5_000_000;
        let mut words = Vec::new();
        for word in line.split_whitespace() {
            match word.split_once('=') {
                Some(("--endpoints", endpoint)) => address = endpoint,
                Some(("--command-timeout", time)) => timeout_us = parse_time_us(time)?,
                _ if word.bytes().all(|byte| byte.is_ascii_alphanumeric()) => words.push(word),
                _ => return None,
            }
        }
        let bytes = |word: &str| Bytes::copy_from_slice(word.as_bytes());
        let (key, value) = match words[..] {
            ["etcdctl", "put", key, value] => (bytes(key), Some(bytes(value))),
            ["etcdctl", "get", key] => (bytes(key), None),
            _ => return None,
        };
        let address = address.into();
        Some(DirectCommand {
            exec: 0,
            address,
            key,
            value,
            timeout_us,
            starting: None,
            wake_us: None,
        })
    }

    /// Its process ID and its call number.
    fn ids(&self) -> (u32, u64) {
        let id = FIRST_ID + self.exec as u32;
        (id, id.into())
    }

    fn owns(&self, input: &HostInput) -> bool {
        match *input {
            HostInput::Exec { exec, .. } => exec == self.exec,
            HostInput::Reply { call, .. }
            | HostInput::Refused { call }
            | HostInput::ConnectionLost { call } => call == self.ids().1,
            _ => false,
        }
    }

    fn send(&mut self, line: TypedLine, outputs: &mut Vec<HostOutput>) {
        let (pid, call) = self.ids();
        let key = self.key.to_vec();
        let (verb, method, request, message) = if let Some(value) = self.value.clone() {
            let put = PutRequest { key: self.key.clone(), value, ..PutRequest::default() };
            let request = Request::Put { key, lease: 0, size_bytes: put.encoded_len() as u32 };
            ("put", method::kv::PUT, request, put.encode_to_vec())
        } else {
            let range = RangeRequest { key: self.key.clone(), ..RangeRequest::default() };
            let request = Request::Range {
                key,
                is_one_key: true,
                revision: 0,
                is_serializable: false,
                needs: Default::default(),
            };
            ("get", method::kv::RANGE, request, range.encode_to_vec())
        };
        let program = Program::Client(Client { verb: verb.into(), ..Client::default() });
        outputs.push(observe(Observation::Began { pid, line: Some(line), program }));
        outputs.push(observe(Observation::Called { pid, call, request }));
        outputs.push(HostOutput::LineCall { exec: self.exec, call });
        outputs.push(HostOutput::Call {
            call,
            address: self.address.clone(),
            method: method.into(),
            metadata: Metadata::default(),
            request: message.into(),
        });
    }

    /// Returns whether the command goes on.
    fn turn(
        &mut self,
        now: Micros,
        input: Option<HostInput>,
        outputs: &mut Vec<HostOutput>,
    ) -> bool {
        let (pid, call) = self.ids();
        let (answer, code) = match input {
            Some(HostInput::Exec { line, .. }) => {
                self.starting = Some(TypedLine { time_us: now, command: line });
                self.wake_us = Some(now + START_US);
                return true;
            }
            Some(HostInput::Reply { result: Ok(reply), .. }) => {
                let revision = proto::revision_of(&reply).unwrap_or(0);
                (Answer::Ok { revision, is_negative: false }, Some(0))
            }
            Some(HostInput::Reply { result: Err(status), .. }) => {
                let is_unavailable =
                    matches!(status.code, Code::Unavailable | Code::DeadlineExceeded);
                let kind = if is_unavailable { ErrorKind::Unavailable } else { ErrorKind::Other };
                (Answer::Error { kind, text: status.message }, Some(1))
            }
            // Without a connection, etcdctl waits until its deadline.
            Some(HostInput::Refused { .. }) => (Answer::ConnectionRefused, None),
            Some(_) => (Answer::ConnectionLost, Some(1)),
            None if self.wake_us.is_none_or(|time| time > now) => return true,
            None => {
                if let Some(line) = self.starting.take() {
                    self.wake_us = Some(now.saturating_add(self.timeout_us));
                    self.send(line, outputs);
                    return true;
                }
                outputs.push(HostOutput::CancelCall { call });
                (Answer::GaveUp, Some(1))
            }
        };
        outputs.push(observe(Observation::Answered { call, answer }));
        let Some(code) = code else { return true };
        outputs.push(observe(Observation::Ended {
            pid,
            code: Some(code),
            certificate_error: None,
        }));
        outputs.push(HostOutput::Done { exec: self.exec, code });
        false
    }
}

fn observe(observation: Observation) -> HostOutput {
    HostOutput::Observed(Box::new(observation))
}

/// The commands together with the machine, which gets a turn only if it has something to do.
pub(crate) struct DirectClient<'a> {
    pub(crate) commands: &'a mut Vec<DirectCommand>,
    pub(crate) machine: &'a mut dyn Console,
}

impl Actor for DirectClient<'_> {
    type Input = HostInput;
    type Output = HostOutput;

    fn turn(&mut self, now: Micros, mut inputs: Vec<HostInput>) -> Vec<HostOutput> {
        let take_own = |command: &DirectCommand| {
            inputs.iter().position(|input| command.owns(input)).map(|at| inputs.remove(at))
        };
        let mut own = Vec::from_iter(self.commands.iter().map(take_own)).into_iter();

        // The machine goes first, so that a blocked turn leaves the commands unchanged.
        let is_due = !inputs.is_empty() || self.machine.next_wake().is_some_and(|time| time <= now);
        let machine_outputs = if is_due { self.machine.turn(now, inputs) } else { Vec::new() };
        let mut outputs = Vec::new();
        if !self.is_blocked() {
            self.commands
                .retain_mut(|command| command.turn(now, own.next().flatten(), &mut outputs));
        }
        outputs.extend(machine_outputs);
        outputs
    }

    fn is_blocked(&self) -> bool {
        self.machine.is_blocked()
    }

    fn next_wake(&self) -> Option<Micros> {
        self.commands.iter().filter_map(|it| it.wake_us).chain(self.machine.next_wake()).min()
    }
}

//! Parses the lines that `write` produces, and enforces the limits. After a bad line, the session
//! ends at the last good one.

use std::str::FromStr;

use bytes::Bytes;
use primitives::Micros;
use session_input::editor::{Request, WriteMode};
use session_input::manual::Command;
use session_input::{Action, DIRECT_HOST, MEMBERS_MAX, MachineOptions, PROFILES, SessionOptions};
use session_input::{LineResult, Moment, RecordedInput, SessionInput, SessionLog};

use crate::write::FIRST_TERMINAL;
use crate::{
    Branch, DecodeOutcome, DecodeProblem, INPUTS_MAX, Limit, MACHINES_MAX, Session, base64url,
};

const BRANCHES_MAX: usize = 1_000;
/// A branch copies the inputs that it shares, so a short text could otherwise fill the memory.
const COPIED_BYTES_MAX: usize = 256 << 20;

/// Finds the content of an upload by its key.
pub(crate) type UploadLookup<'a> = &'a dyn Fn(&str) -> Option<Bytes>;

struct Reader<'a> {
    session: Session,
    machines: Vec<MachineOptions>,
    terminal: String,
    /// The branch and moment from the `at` line.
    opens_at: Option<(usize, Moment)>,
    copied_bytes: usize,
    time_max_us: Micros,
    lookup: UploadLookup<'a>,
}

/// Reads all complete lines. `damage` is a problem that the caller has already found, and takes
/// precedence over its consequences.
pub(crate) fn read(
    text: &str,
    damage: Option<DecodeProblem>,
    time_max_us: Micros,
    lookup: UploadLookup,
) -> DecodeOutcome {
    let mut reader = Reader {
        session: Session::default(),
        machines: Vec::new(),
        terminal: FIRST_TERMINAL.into(),
        opens_at: None,
        copied_bytes: 0,
        time_max_us,
        lookup,
    };
    let mut lines = text.split_inclusive('\n').filter_map(|line| line.strip_suffix('\n'));
    let problem = damage.or(lines.try_for_each(|line| reader.parse_line(line)).err());
    let Reader { mut session, opens_at, .. } = reader;
    let Some(first) = session.branches.first() else {
        return problem.unwrap_or(DecodeProblem::Altered).into();
    };
    (session.current, session.moment) = opens_at.unwrap_or((0, first.log.end()));
    DecodeOutcome { session: Some(session), problem }
}

impl Reader<'_> {
    fn parse_line(&mut self, line: &str) -> Result<(), DecodeProblem> {
        // No line has this many fields.
        let fields: Vec<String> = line.splitn(16, '\t').map(unescape).collect();
        let fields: Vec<&str> = fields.iter().map(String::as_str).collect();
        match fields[..] {
            ["place", place] => self.session.url_query = place.into(),
            ["machine", ..] if self.machines.len() >= MACHINES_MAX => {
                return Err(DecodeProblem::TooLarge(Limit::Cluster));
            }
            ["machine", name, address, has_etcd] => self.machines.push(MachineOptions {
                name: name.into(),
                address: address.into(),
                has_etcd: has_etcd == "1",
            }),
            ["options", seed, members, profile, v2, quota, kubernetes] => {
                let options = SessionOptions {
                    seed: parse_number(seed)?,
                    members: parse_number(members)?,
                    profile: profile.into(),
                    v2: v2 == "1",
                    quota_backend_bytes: parse_number(quota)?,
                    machines: std::mem::take(&mut self.machines),
                    kubernetes: kubernetes == "1",
                };
                self.start_first_branch(options)?;
            }
            ["terminal", name] if name.len() <= 100 => self.terminal = name.into(),
            ["branch", parent, time_us, inputs] => {
                let origin = self.parse_moment(parent, time_us, inputs)?;
                self.fork_branch(origin)?;
            }
            ["result", index, result] => self.set_result(parse_number(index)?, result)?,
            ["end", delay_us] => self.current_log()?.end_us = self.time_after(delay_us)?,
            ["at", branch, time_us, inputs] => {
                self.opens_at = Some(self.parse_moment(branch, time_us, inputs)?);
            }
            ["view", name, value] => self.session.view.push((name.into(), value.into())),
            [ref input_fields @ .., result, delay_us] if !input_fields.is_empty() => {
                let input = RecordedInput {
                    time_us: self.time_after(delay_us)?,
                    what: self.parse_input(input_fields)?,
                };
                let log = self.current_log()?;
                let index = log.inputs.len();
                if index >= INPUTS_MAX {
                    return Err(DecodeProblem::TooLarge(Limit::Inputs));
                }
                log.end_us = input.time_us;
                log.inputs.push(input);
                self.set_result(index as u32, result)?;
            }
            _ => return Err(DecodeProblem::Altered),
        }
        Ok(())
    }

    fn start_first_branch(&mut self, options: SessionOptions) -> Result<(), DecodeProblem> {
        if options.members > MEMBERS_MAX {
            return Err(DecodeProblem::TooLarge(Limit::Cluster));
        }
        if !PROFILES.contains(&options.profile.as_str()) {
            return Err(DecodeProblem::Newer);
        }
        let machines = &options.machines;
        let is_valid = |(index, machine): (usize, &MachineOptions)| {
            let is_name_part = |byte: u8| byte.is_ascii_alphanumeric() || b"-.".contains(&byte);
            let is_taken = |other: &MachineOptions| {
                other.name == machine.name || other.address == machine.address
            };
            (1..64).contains(&machine.name.len())
                && machine.name.bytes().all(is_name_part)
                && machine.address.parse::<core::net::Ipv4Addr>().is_ok()
                && !machines[..index].iter().any(is_taken)
        };
        let is_empty = options.members == 0 && machines.is_empty();
        if is_empty
            || options.quota_backend_bytes < 0
            || !machines.iter().enumerate().all(is_valid)
            || !self.session.branches.is_empty()
        {
            return Err(DecodeProblem::Altered);
        }
        self.session
            .branches
            .push(Branch { log: SessionLog { options, ..SessionLog::default() }, origin: None });
        Ok(())
    }

    /// The log of the branch that is being read.
    fn current_log(&mut self) -> Result<&mut SessionLog, DecodeProblem> {
        self.session.branches.last_mut().map(|branch| &mut branch.log).ok_or(DecodeProblem::Altered)
    }

    fn check_time_limit(&self, time_us: Micros) -> Result<Micros, DecodeProblem> {
        if time_us > self.time_max_us {
            Err(DecodeProblem::TooLarge(Limit::Time))
        } else {
            Ok(time_us)
        }
    }

    /// Times are stored as unsigned differences, so they cannot decrease.
    fn time_after(&mut self, delay_us: &str) -> Result<Micros, DecodeProblem> {
        let last_us = self.current_log()?.inputs.last().map_or(0, |input| input.time_us);
        self.check_time_limit(last_us.saturating_add(parse_number(delay_us)?))
    }

    /// A moment of a branch that has been read.
    fn parse_moment(
        &self,
        branch: &str,
        time: &str,
        inputs: &str,
    ) -> Result<(usize, Moment), DecodeProblem> {
        let branch: usize = parse_number(branch)?;
        let inputs: u32 = parse_number(inputs)?;
        let time_us = self.check_time_limit(parse_number(time)?)?;
        let log = &self.session.branches.get(branch).ok_or(DecodeProblem::Altered)?.log;
        let (past, future) =
            log.inputs.split_at_checked(inputs as usize).ok_or(DecodeProblem::Altered)?;
        let time_us = time_us.min(future.first().map_or(Micros::MAX, |next| next.time_us));
        let time_us = time_us.max(past.last().map_or(0, |last| last.time_us));
        Ok((branch, Moment { time_us, inputs }))
    }

    fn fork_branch(&mut self, origin: (usize, Moment)) -> Result<(), DecodeProblem> {
        let log = self.session.branches[origin.0].log.until(origin.1);
        self.copied_bytes += log.inputs.iter().map(bytes_in_memory).sum::<usize>();
        if self.session.branches.len() >= BRANCHES_MAX || self.copied_bytes > COPIED_BYTES_MAX {
            return Err(DecodeProblem::TooLarge(Limit::Bytes));
        }
        self.session.branches.push(Branch { log, origin: Some(origin) });
        Ok(())
    }

    fn set_result(&mut self, index: u32, text: &str) -> Result<(), DecodeProblem> {
        let log = self.current_log()?;
        if text.is_empty() {
            log.results.remove(&index);
            return Ok(());
        }
        let parts = text.split_once(':').filter(|_| (index as usize) < log.inputs.len());
        let (code, hash) = parts.ok_or(DecodeProblem::Altered)?;
        let output_hash = u16::from_str_radix(hash, 16).map_err(|_| DecodeProblem::Altered)?;
        log.results
            .insert(index, LineResult { code: parse_number(code)?, output_hash, ended_us: 0 });
        Ok(())
    }

    fn parse_input(&self, fields: &[&str]) -> Result<SessionInput, DecodeProblem> {
        let host = self.terminal.clone();
        let editor = |edit: &str, request| {
            Ok(SessionInput::Editor {
                host: self.terminal.clone(),
                edit: parse_number(edit)?,
                request,
            })
        };
        Ok(match *fields {
            ["$", line] => match (host == DIRECT_HOST).then(|| Command::parse_line(line)) {
                Some(Ok(command)) => SessionInput::Intervention(command),
                _ => SessionInput::Exec { host, line: line.into() },
            },
            ["action", command] => {
                SessionInput::Act(parse_action(command).ok_or(DecodeProblem::Newer)?)
            }
            ["ctrl-c"] => SessionInput::Interrupt { host },
            ["ctrl-d"] => SessionInput::EndOfInput { host },
            ["ctrl-z"] => SessionInput::suspend(host),
            ["editor-close", edit] => {
                SessionInput::Edited { host, edit: parse_number(edit)?, text: None }
            }
            ["editor-save", edit, text] => {
                SessionInput::Edited { host, edit: parse_number(edit)?, text: Some(text.into()) }
            }
            ["editor-write", edit, mode, name, text] => {
                let mode = match mode {
                    "create" => WriteMode::Create,
                    "overwrite" => WriteMode::Overwrite,
                    "force" => WriteMode::Force,
                    _ => return Err(DecodeProblem::Newer),
                };
                editor(edit, Request::Write { name: name.into(), text: text.into(), mode })?
            }
            ["editor-read", edit, name] => editor(edit, Request::Read { name: name.into() })?,
            ["editor-fail", edit] => editor(edit, Request::Fail)?,
            ["scene", script] => SessionInput::Opening { script: script.into() },
            ["setup", line] => SessionInput::setup(host, line.into()),
            ["upload", name, content] => {
                let content = match content.split_at_checked(1) {
                    Some(("=", text)) => Some(
                        base64url::decode(text.as_bytes()).ok_or(DecodeProblem::Altered)?.into(),
                    ),
                    Some(("@", key)) => (self.lookup)(key),
                    _ => None,
                };
                SessionInput::Upload { host, name: name.into(), content }
            }
            ["step", id] => SessionInput::StepBegins { id: id.into() },
            ["passed"] => SessionInput::StepPassed,
            _ => return Err(DecodeProblem::Newer),
        })
    }
}

/// Parses the output of [`Action::as_command`]. Only actions that a session records are accepted.
fn parse_action(command: &str) -> Option<Action> {
    let words = command.strip_prefix("lab ")?.split(' ');
    let words: Vec<String> = words.map(|word| word.trim_matches('\'').into()).collect();
    let action = session_input::parse_lab_words(&words).ok()?;
    let is_query = matches!(action, Action::Wait { .. } | Action::Settle | Action::Status);
    (!is_query && !action.is_about_time()).then_some(action)
}

/// The approximate cost of copying an input. The contents of uploads are shared.
fn bytes_in_memory(input: &RecordedInput) -> usize {
    256 + match &input.what {
        SessionInput::Edited { text: Some(text), .. } | SessionInput::StepBegins { id: text } => {
            text.len()
        }
        SessionInput::Editor { request: Request::Write { name, text, .. }, .. } => {
            name.len() + text.len()
        }
        SessionInput::Editor { request: Request::Read { name }, .. }
        | SessionInput::Upload { name, .. } => name.len(),
        other => other.command().map_or(0, |command| command.len()),
    }
}

fn parse_number<T: FromStr>(text: &str) -> Result<T, DecodeProblem> {
    text.parse().map_err(|_| DecodeProblem::Altered)
}

/// The reverse of [`crate::escape`].
pub fn unescape(field: &str) -> String {
    let mut text = String::with_capacity(field.len());
    let mut characters = field.chars();
    while let Some(character) = characters.next() {
        text.push(match (character == '\\').then(|| characters.next()).flatten() {
            Some('t') => '\t',
            Some('n') => '\n',
            Some('r') => '\r',
            Some(other) => other,
            None => character,
        });
    }
    text
}

//! Parses the lines that `write` produces, and enforces the limits. After a bad line, the session
//! ends at the last good one.

use std::str::FromStr;

use bytes::Bytes;
use primitives::Micros;
use session_input::editor::{Request, WriteMode};
use session_input::{Action, MEMBERS_MAX, MachineOptions, PROFILES, SessionOptions};
use session_input::{LineResult, Log, Moment, Recorded, What};

use crate::write::FIRST_TERMINAL;
use crate::{Branch, Decoded, INPUTS_MAX, Limit, MACHINES_MAX, Problem, Session, base64url};

const BRANCHES_MAX: usize = 1_000;
/// A branch copies the inputs that it shares, so a short text could otherwise fill the memory.
const COPIED_BYTES_MAX: usize = 256 << 20;

/// Finds the content of an upload by its key.
pub(crate) type Lookup<'a> = &'a dyn Fn(&str) -> Option<Bytes>;

struct Reader<'a> {
    session: Session,
    machines: Vec<MachineOptions>,
    terminal: String,
    /// The branch and moment from the `at` line.
    at: Option<(usize, Moment)>,
    copied_bytes: usize,
    time_max_us: Micros,
    lookup: Lookup<'a>,
}

/// Reads all complete lines. `damage` is a problem that the caller has already found, and takes
/// precedence over its consequences.
pub(crate) fn read(
    text: &str,
    damage: Option<Problem>,
    time_max_us: Micros,
    lookup: Lookup,
) -> Decoded {
    let mut reader = Reader {
        session: Session::default(),
        machines: Vec::new(),
        terminal: FIRST_TERMINAL.into(),
        at: None,
        copied_bytes: 0,
        time_max_us,
        lookup,
    };
    let mut lines = text.split_inclusive('\n').filter_map(|line| line.strip_suffix('\n'));
    let problem = damage.or(lines.try_for_each(|line| reader.line(line)).err());
    let Reader { mut session, at, .. } = reader;
    let Some(first) = session.branches.first() else {
        return problem.unwrap_or(Problem::Altered).into();
    };
    (session.current, session.moment) = at.unwrap_or((0, first.log.end()));
    Decoded { session: Some(session), problem }
}

impl Reader<'_> {
    fn line(&mut self, line: &str) -> Result<(), Problem> {
        // No line has this many fields.
        let fields: Vec<String> = line.splitn(16, '\t').map(unescape).collect();
        let fields: Vec<&str> = fields.iter().map(String::as_str).collect();
        match fields[..] {
            ["place", place] => self.session.place = place.into(),
            ["machine", ..] if self.machines.len() >= MACHINES_MAX => {
                return Err(Problem::TooLarge(Limit::Cluster));
            }
            ["machine", name, address, has_etcd] => self.machines.push(MachineOptions {
                name: name.into(),
                address: address.into(),
                has_etcd: has_etcd == "1",
            }),
            ["options", seed, members, profile, v2, quota, kubernetes] => {
                let options = SessionOptions {
                    seed: number(seed)?,
                    members: number(members)?,
                    profile: profile.into(),
                    v2: v2 == "1",
                    quota_backend_bytes: number(quota)?,
                    machines: std::mem::take(&mut self.machines),
                    kubernetes: kubernetes == "1",
                };
                self.begin(options)?;
            }
            ["terminal", name] if name.len() <= 100 => self.terminal = name.into(),
            ["branch", parent, time_us, inputs] => {
                let origin = self.moment(parent, time_us, inputs)?;
                self.fork(origin)?;
            }
            ["result", index, result] => self.set_result(number(index)?, result)?,
            ["end", delay_us] => self.log()?.end_us = self.time_after(delay_us)?,
            ["at", branch, time_us, inputs] => {
                self.at = Some(self.moment(branch, time_us, inputs)?);
            }
            ["view", name, value] => self.session.view.push((name.into(), value.into())),
            [ref what @ .., result, delay_us] if !what.is_empty() => {
                let input =
                    Recorded { time_us: self.time_after(delay_us)?, what: self.what(what)? };
                let log = self.log()?;
                let index = log.inputs.len();
                if index >= INPUTS_MAX {
                    return Err(Problem::TooLarge(Limit::Inputs));
                }
                log.end_us = input.time_us;
                log.inputs.push(input);
                self.set_result(index as u32, result)?;
            }
            _ => return Err(Problem::Altered),
        }
        Ok(())
    }

    fn begin(&mut self, options: SessionOptions) -> Result<(), Problem> {
        if options.members > MEMBERS_MAX {
            return Err(Problem::TooLarge(Limit::Cluster));
        }
        if !PROFILES.contains(&options.profile.as_str()) {
            return Err(Problem::Newer);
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
            return Err(Problem::Altered);
        }
        self.session.branches.push(Branch { log: Log { options, ..Log::default() }, origin: None });
        Ok(())
    }

    /// The log of the branch that is being read.
    fn log(&mut self) -> Result<&mut Log, Problem> {
        self.session.branches.last_mut().map(|branch| &mut branch.log).ok_or(Problem::Altered)
    }

    fn limited(&self, time_us: Micros) -> Result<Micros, Problem> {
        if time_us > self.time_max_us { Err(Problem::TooLarge(Limit::Time)) } else { Ok(time_us) }
    }

    /// Times are stored as unsigned differences, so they cannot decrease.
    fn time_after(&mut self, delay_us: &str) -> Result<Micros, Problem> {
        let last_us = self.log()?.inputs.last().map_or(0, |input| input.time_us);
        self.limited(last_us.saturating_add(number(delay_us)?))
    }

    /// A moment of a branch that has been read.
    fn moment(&self, branch: &str, time: &str, inputs: &str) -> Result<(usize, Moment), Problem> {
        let (branch, inputs): (usize, u32) = (number(branch)?, number(inputs)?);
        let time_us = self.limited(number(time)?)?;
        let log = &self.session.branches.get(branch).ok_or(Problem::Altered)?.log;
        let (past, future) =
            log.inputs.split_at_checked(inputs as usize).ok_or(Problem::Altered)?;
        let time_us = time_us.min(future.first().map_or(Micros::MAX, |next| next.time_us));
        let time_us = time_us.max(past.last().map_or(0, |last| last.time_us));
        Ok((branch, Moment { time_us, inputs }))
    }

    fn fork(&mut self, origin: (usize, Moment)) -> Result<(), Problem> {
        let log = self.session.branches[origin.0].log.until(origin.1);
        self.copied_bytes += log.inputs.iter().map(bytes_in_memory).sum::<usize>();
        if self.session.branches.len() >= BRANCHES_MAX || self.copied_bytes > COPIED_BYTES_MAX {
            return Err(Problem::TooLarge(Limit::Bytes));
        }
        self.session.branches.push(Branch { log, origin: Some(origin) });
        Ok(())
    }

    fn set_result(&mut self, index: u32, text: &str) -> Result<(), Problem> {
        let log = self.log()?;
        if text.is_empty() {
            log.results.remove(&index);
            return Ok(());
        }
        let parts = text.split_once(':').filter(|_| (index as usize) < log.inputs.len());
        let (code, hash) = parts.ok_or(Problem::Altered)?;
        let output_hash = u16::from_str_radix(hash, 16).map_err(|_| Problem::Altered)?;
        log.results.insert(index, LineResult { code: number(code)?, output_hash, ended_us: 0 });
        Ok(())
    }

    fn what(&self, fields: &[&str]) -> Result<What, Problem> {
        let host = self.terminal.clone();
        let editor = |edit: &str, request| {
            Ok(What::Editor { host: self.terminal.clone(), edit: number(edit)?, request })
        };
        Ok(match *fields {
            ["$", line] => What::Exec { host, line: line.into() },
            ["action", command] => What::Act(action(command).ok_or(Problem::Newer)?),
            ["ctrl-c"] => What::Interrupt { host },
            ["ctrl-d"] => What::EndOfInput { host },
            ["editor-close", edit] => What::Edited { host, edit: number(edit)?, text: None },
            ["editor-save", edit, text] => {
                What::Edited { host, edit: number(edit)?, text: Some(text.into()) }
            }
            ["editor-write", edit, mode, name, text] => {
                let mode = match mode {
                    "create" => WriteMode::Create,
                    "overwrite" => WriteMode::Overwrite,
                    "force" => WriteMode::Force,
                    _ => return Err(Problem::Newer),
                };
                editor(edit, Request::Write { name: name.into(), text: text.into(), mode })?
            }
            ["editor-read", edit, name] => editor(edit, Request::Read { name: name.into() })?,
            ["editor-fail", edit] => editor(edit, Request::Fail)?,
            ["scene", script] => What::Opening { script: script.into() },
            ["setup", line] => What::HiddenExec { host, line: line.into() },
            ["upload", name, content] => {
                let content = match content.split_at_checked(1) {
                    Some(("=", text)) => {
                        Some(base64url::decode(text.as_bytes()).ok_or(Problem::Altered)?.into())
                    }
                    Some(("@", key)) => (self.lookup)(key),
                    _ => None,
                };
                What::Upload { host, name: name.into(), content }
            }
            ["step", id] => What::StepBegins { id: id.into() },
            ["passed"] => What::StepPassed,
            _ => return Err(Problem::Newer),
        })
    }
}

/// Parses the output of [`Action::as_command`]. Only actions that a session records are accepted.
fn action(command: &str) -> Option<Action> {
    let words = command.strip_prefix("lab ")?.split(' ');
    let words: Vec<String> = words.map(|word| word.trim_matches('\'').into()).collect();
    let action = session_input::parse_lab_words(&words).ok()?;
    let is_query = matches!(action, Action::Wait { .. } | Action::Settle | Action::Status);
    (!is_query && !action.is_about_time()).then_some(action)
}

/// The approximate cost of copying an input. The contents of uploads are shared.
fn bytes_in_memory(input: &Recorded) -> usize {
    256 + match &input.what {
        What::Edited { text: Some(text), .. } | What::StepBegins { id: text } => text.len(),
        What::Editor { request: Request::Write { name, text, .. }, .. } => name.len() + text.len(),
        What::Editor { request: Request::Read { name }, .. } | What::Upload { name, .. } => {
            name.len()
        }
        other => other.command().map_or(0, |command| command.len()),
    }
}

fn number<T: FromStr>(text: &str) -> Result<T, Problem> {
    text.parse().map_err(|_| Problem::Altered)
}

fn unescape(field: &str) -> String {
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

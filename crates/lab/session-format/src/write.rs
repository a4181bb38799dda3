//! Writes a session as lines of tab-separated fields.

use std::fmt::Display;

use bytes::Bytes;
use session_input::editor::{Request, WriteMode};
use session_input::{LineResult, Moment, RecordedInput, SessionInput, SessionLog};

use crate::file::UploadPolicy;
use crate::{Branch, Session, base64url, checksum};

/// The terminal that receives inputs until a `terminal` line names another.
pub(crate) const FIRST_TERMINAL: &str = "client";

/// With [`UploadPolicy::Reference`], contents up to this size are still written into the text.
const INLINE_BYTES_MAX: usize = 16 * 1024;

pub(crate) struct Writer<'a> {
    pub(crate) text: String,
    /// The contents that the text refers to, with their keys.
    pub(crate) referenced: Vec<(String, Bytes)>,
    uploads: UploadPolicy,
    terminal: &'a str,
}

pub(crate) fn write(session: &Session, uploads: UploadPolicy) -> Writer<'_> {
    let mut writer =
        Writer { text: String::new(), referenced: Vec::new(), uploads, terminal: FIRST_TERMINAL };
    let Some(first) = session.branches.first() else { return writer };
    writer.write_line(&[&"place", &session.url_query]);
    let options = &first.log.options;
    for machine in &options.machines {
        writer.write_line(&[
            &"machine",
            &machine.name,
            &machine.address,
            &u8::from(machine.has_etcd),
        ]);
    }
    writer.write_line(&[
        &"options",
        &options.seed,
        &options.members,
        &options.profile,
        &u8::from(options.v2),
        &options.quota_backend_bytes,
        &u8::from(options.kubernetes),
    ]);
    writer.write_inputs(&first.log, 0);
    for (index, branch) in session.branches.iter().enumerate().skip(1) {
        writer.write_branch(&session.branches[..index], branch);
    }
    if (session.current, session.moment) != (0, first.log.end()) {
        let Moment { time_us, inputs } = session.moment;
        writer.write_line(&[&"at", &session.current, &time_us, &inputs]);
    }
    for (name, value) in &session.view {
        writer.write_line(&[&"view", name, value]);
    }
    writer
}

impl<'a> Writer<'a> {
    fn write_fields(&mut self, fields: &[&dyn Display]) {
        for field in fields {
            self.text += &escape(&field.to_string());
            self.text.push('\t');
        }
    }

    fn write_line(&mut self, fields: &[&dyn Display]) {
        self.write_fields(fields);
        self.text.pop();
        self.text.push('\n');
    }

    /// Writes only what distinguishes a branch from its parent.
    fn write_branch(&mut self, earlier: &[Branch], branch: &'a Branch) {
        let origin = branch.origin.filter(|(parent, _)| *parent < earlier.len());
        let (index, moment) = origin.unwrap_or_default();
        let parent = &earlier[index].log;
        let log = &branch.log;
        let pairs = parent.inputs.iter().zip(&log.inputs).take(moment.inputs as usize);
        let shared = pairs.take_while(|(a, b)| is_same_input(a, b)).count();
        self.write_line(&[&"branch", &index, &moment.time_us, &shared]);
        // A command that was running at the fork can end differently in each branch.
        for index in 0..shared as u32 {
            let result = format_result(log.results.get(&index));
            if result != format_result(parent.results.get(&index)) {
                self.write_line(&[&"result", &index, &result]);
            }
        }
        self.write_inputs(log, shared);
    }

    fn write_inputs(&mut self, log: &'a SessionLog, shared: usize) {
        let mut time_us = log.inputs[..shared].last().map_or(0, |input| input.time_us);
        for (index, input) in log.inputs.iter().enumerate().skip(shared) {
            if let Some(terminal) = input.what.host().filter(|host| *host != self.terminal) {
                self.terminal = terminal;
                self.write_line(&[&"terminal", &terminal]);
            }
            self.write_input(index, input);
            let result = format_result(log.results.get(&(index as u32)));
            self.write_line(&[&result, &input.time_us.saturating_sub(time_us)]);
            time_us = time_us.max(input.time_us);
        }
        self.write_line(&[&"end", &log.end_us.saturating_sub(time_us)]);
    }

    fn write_input(&mut self, index: usize, input: &RecordedInput) {
        match &input.what {
            SessionInput::Suspend { .. } => self.write_fields(&[&"ctrl-z"]),
            SessionInput::Exec { line, .. } => self.write_fields(&[&"$", line]),
            SessionInput::Intervention(command) => self.write_fields(&[&"$", command]),
            SessionInput::Manual(command) => self.write_fields(&[&"setup", command]),
            SessionInput::Act(action) => self.write_fields(&[&"action", &action.as_command()]),
            SessionInput::Interrupt { .. } => self.write_fields(&[&"ctrl-c"]),
            SessionInput::EndOfInput { .. } => self.write_fields(&[&"ctrl-d"]),
            SessionInput::Edited { edit, text: None, .. } => {
                self.write_fields(&[&"editor-close", edit])
            }
            SessionInput::Edited { edit, text: Some(text), .. } => {
                self.write_fields(&[&"editor-save", edit, text]);
            }
            SessionInput::Editor { edit, request, .. } => match request {
                Request::Write { name, text, mode } => {
                    let mode = match mode {
                        WriteMode::Create => "create",
                        WriteMode::Overwrite => "overwrite",
                        WriteMode::Force => "force",
                    };
                    self.write_fields(&[&"editor-write", edit, &mode, name, text]);
                }
                Request::Read { name } => self.write_fields(&[&"editor-read", edit, name]),
                Request::Fail => self.write_fields(&[&"editor-fail", edit]),
            },
            SessionInput::Opening { script } => self.write_fields(&[&"scene", script]),
            SessionInput::HiddenExec { line, .. } => self.write_fields(&[&"setup", line]),
            SessionInput::Upload { name, content, .. } => {
                let content = match (content, self.uploads) {
                    (None, _) | (_, UploadPolicy::Omit) => String::new(),
                    (Some(content), UploadPolicy::Reference)
                        if content.len() > INLINE_BYTES_MAX =>
                    {
                        let key = upload_key(index, input.time_us, content);
                        self.referenced.push((key.clone(), content.clone()));
                        format!("@{key}")
                    }
                    (Some(content), _) => format!("={}", base64url::encode(content)),
                };
                self.write_fields(&[&"upload", name, &content]);
            }
            SessionInput::StepBegins { id } => self.write_fields(&[&"step", id]),
            SessionInput::StepPassed => self.write_fields(&[&"passed"]),
        }
    }
}

/// Like `==`, but without reading an upload that both branches share in memory.
fn is_same_input(a: &RecordedInput, b: &RecordedInput) -> bool {
    match (&a.what, &b.what) {
        (
            SessionInput::Upload { content: Some(x), .. },
            SessionInput::Upload { content: Some(y), .. },
        ) if x.len() > INLINE_BYTES_MAX && x.as_ptr() == y.as_ptr() => a.time_us == b.time_us,
        _ => a == b,
    }
}

/// The page saves after every input, so the key hashes only both ends of a large file.
fn upload_key(index: usize, time_us: u64, content: &[u8]) -> String {
    let head = checksum(&content[..INLINE_BYTES_MAX]);
    let tail = checksum(&content[content.len() - INLINE_BYTES_MAX..]);
    format!("{index}-{time_us}-{}-{head:x}-{tail:x}", content.len())
}

fn format_result(result: Option<&LineResult>) -> String {
    result.map_or_else(String::new, |it| format!("{}:{:x}", it.code, it.output_hash))
}

/// A text as one field of a line.
pub fn escape(text: &str) -> String {
    text.replace('\\', "\\\\").replace('\t', "\\t").replace('\n', "\\n").replace('\r', "\\r")
}

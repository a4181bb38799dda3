//! Writes a session as lines of tab-separated fields.

use std::fmt::Display;

use bytes::Bytes;
use session_input::editor::{Request, WriteMode};
use session_input::{LineResult, Log, Moment, Recorded, What};

use crate::file::Uploads;
use crate::{Branch, Session, base64url, checksum};

/// The terminal that receives inputs until a `terminal` line names another.
pub(crate) const FIRST_TERMINAL: &str = "client";

/// With [`Uploads::Reference`], contents up to this size are still written into the text.
const INLINE_BYTES_MAX: usize = 16 * 1024;

pub(crate) struct Writer<'a> {
    pub(crate) text: String,
    /// The contents that the text refers to, with their keys.
    pub(crate) referenced: Vec<(String, Bytes)>,
    uploads: Uploads,
    terminal: &'a str,
}

pub(crate) fn write(session: &Session, uploads: Uploads) -> Writer<'_> {
    let mut writer =
        Writer { text: String::new(), referenced: Vec::new(), uploads, terminal: FIRST_TERMINAL };
    let Some(first) = session.branches.first() else { return writer };
    writer.line(&[&"place", &session.place]);
    let options = &first.log.options;
    for machine in &options.machines {
        writer.line(&[&"machine", &machine.name, &machine.address, &u8::from(machine.has_etcd)]);
    }
    writer.line(&[
        &"options",
        &options.seed,
        &options.members,
        &options.profile,
        &u8::from(options.v2),
        &options.quota_backend_bytes,
        &u8::from(options.kubernetes),
    ]);
    writer.inputs(&first.log, 0);
    for (index, branch) in session.branches.iter().enumerate().skip(1) {
        writer.branch(&session.branches[..index], branch);
    }
    if (session.current, session.moment) != (0, first.log.end()) {
        let Moment { time_us, inputs } = session.moment;
        writer.line(&[&"at", &session.current, &time_us, &inputs]);
    }
    for (name, value) in &session.view {
        writer.line(&[&"view", name, value]);
    }
    writer
}

impl<'a> Writer<'a> {
    fn fields(&mut self, fields: &[&dyn Display]) {
        for field in fields {
            for character in field.to_string().chars() {
                match character {
                    '\\' => self.text.push_str("\\\\"),
                    '\t' => self.text.push_str("\\t"),
                    '\n' => self.text.push_str("\\n"),
                    '\r' => self.text.push_str("\\r"),
                    other => self.text.push(other),
                }
            }
            self.text.push('\t');
        }
    }

    fn line(&mut self, fields: &[&dyn Display]) {
        self.fields(fields);
        self.text.pop();
        self.text.push('\n');
    }

    /// Writes only what distinguishes a branch from its parent.
    fn branch(&mut self, earlier: &[Branch], branch: &'a Branch) {
        let origin = branch.origin.filter(|(parent, _)| *parent < earlier.len());
        let (index, moment) = origin.unwrap_or_default();
        let (parent, log) = (&earlier[index].log, &branch.log);
        let pairs = parent.inputs.iter().zip(&log.inputs).take(moment.inputs as usize);
        let shared = pairs.take_while(|(a, b)| is_same(a, b)).count();
        self.line(&[&"branch", &index, &moment.time_us, &shared]);
        // A command that was running at the fork can end differently in each branch.
        for index in 0..shared as u32 {
            let result = result_text(log.results.get(&index));
            if result != result_text(parent.results.get(&index)) {
                self.line(&[&"result", &index, &result]);
            }
        }
        self.inputs(log, shared);
    }

    fn inputs(&mut self, log: &'a Log, shared: usize) {
        let mut time_us = log.inputs[..shared].last().map_or(0, |input| input.time_us);
        for (index, input) in log.inputs.iter().enumerate().skip(shared) {
            if let Some(terminal) = input.what.host().filter(|host| *host != self.terminal) {
                self.terminal = terminal;
                self.line(&[&"terminal", &terminal]);
            }
            self.input(index, input);
            let result = result_text(log.results.get(&(index as u32)));
            self.line(&[&result, &input.time_us.saturating_sub(time_us)]);
            time_us = time_us.max(input.time_us);
        }
        self.line(&[&"end", &log.end_us.saturating_sub(time_us)]);
    }

    fn input(&mut self, index: usize, input: &Recorded) {
        match &input.what {
            What::Exec { line, .. } => self.fields(&[&"$", line]),
            What::Act(action) => self.fields(&[&"action", &action.as_command()]),
            What::Interrupt { .. } => self.fields(&[&"ctrl-c"]),
            What::EndOfInput { .. } => self.fields(&[&"ctrl-d"]),
            What::Edited { edit, text: None, .. } => self.fields(&[&"editor-close", edit]),
            What::Edited { edit, text: Some(text), .. } => {
                self.fields(&[&"editor-save", edit, text]);
            }
            What::Editor { edit, request, .. } => match request {
                Request::Write { name, text, mode } => {
                    let mode = match mode {
                        WriteMode::Create => "create",
                        WriteMode::Overwrite => "overwrite",
                        WriteMode::Force => "force",
                    };
                    self.fields(&[&"editor-write", edit, &mode, name, text]);
                }
                Request::Read { name } => self.fields(&[&"editor-read", edit, name]),
                Request::Fail => self.fields(&[&"editor-fail", edit]),
            },
            What::Opening { script } => self.fields(&[&"scene", script]),
            What::HiddenExec { line, .. } => self.fields(&[&"setup", line]),
            What::Upload { name, content, .. } => {
                let content = match (content, self.uploads) {
                    (None, _) | (_, Uploads::Omit) => String::new(),
                    (Some(content), Uploads::Reference) if content.len() > INLINE_BYTES_MAX => {
                        let key = upload_key(index, input.time_us, content);
                        self.referenced.push((key.clone(), content.clone()));
                        format!("@{key}")
                    }
                    (Some(content), _) => format!("={}", base64url::encode(content)),
                };
                self.fields(&[&"upload", name, &content]);
            }
            What::StepBegins { id } => self.fields(&[&"step", id]),
            What::StepPassed => self.fields(&[&"passed"]),
        }
    }
}

/// Like `==`, but without reading an upload that both branches share in memory.
fn is_same(a: &Recorded, b: &Recorded) -> bool {
    match (&a.what, &b.what) {
        (What::Upload { content: Some(x), .. }, What::Upload { content: Some(y), .. })
            if x.len() > INLINE_BYTES_MAX && x.as_ptr() == y.as_ptr() =>
        {
            a.time_us == b.time_us
        }
        _ => a == b,
    }
}

/// The page saves after every input, so the key hashes only both ends of a large file.
fn upload_key(index: usize, time_us: u64, content: &[u8]) -> String {
    let head = checksum(&content[..INLINE_BYTES_MAX]);
    let tail = checksum(&content[content.len() - INLINE_BYTES_MAX..]);
    format!("{index}-{time_us}-{}-{head:x}-{tail:x}", content.len())
}

fn result_text(result: Option<&LineResult>) -> String {
    result.map_or_else(String::new, |it| format!("{}:{:x}", it.code, it.output_hash))
}

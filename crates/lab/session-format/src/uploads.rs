//! Removes from a session whatever may have come from the user's disk.
//!
//! That is each upload's content, and each later text of an editor unless the replay has shown it to
//! be free of uploads. Such a save has a result. Inputs keep their places, because branches and
//! moments count them.

use std::borrow::Cow;

use host_query::command_line::is_edited_value;
use session_input::editor::Request;
use session_input::{RecordedInput, SessionInput, SessionLog, SessionOptions};

use crate::Session;

const LEFT_OUT: &str = "# An edit is left out here, because it may hold uploaded data.";
/// The upload with which a session from [`Session::from_setup`] begins.
const SETUP: &str = "set-up-from-your-file.sh";
/// The script reaches other machines with ssh, and so takes longer than the same commands in a review.
const SETUP_MARGIN_US: u64 = 5_000_000;

pub(crate) fn first_upload(log: &SessionLog) -> Option<usize> {
    log.inputs.iter().position(|input| matches!(input.what, SessionInput::Upload { .. }))
}

pub(crate) fn without_uploads(log: &SessionLog) -> Cow<'_, SessionLog> {
    let Some(first) = first_upload(log) else { return Cow::Borrowed(log) };
    let mut shared = log.clone();
    if matches!(&log.inputs[0].what, SessionInput::Upload { name, .. } if name == SETUP) {
        for (number, machine) in (1..).zip(&mut shared.options.machines) {
            machine.address = format!("192.0.2.{number}");
        }
    }
    for (index, input) in (0..).zip(&mut shared.inputs).skip(first) {
        let is_free = log.results.contains_key(&index);
        match &mut input.what {
            SessionInput::Upload { content, .. } => *content = None,
            SessionInput::Edited { text, .. } if !is_free => *text = None,
            SessionInput::Editor { request: request @ Request::Write { .. }, .. } if !is_free => {
                *request = Request::Fail;
            }
            SessionInput::Exec { line, .. } if is_edited_value(line) => *line = LEFT_OUT.into(),
            _ => {}
        }
    }
    Cow::Owned(shared)
}

impl Session {
    /// The machines that have run a pasted file. The script and their addresses come from that file, and so
    /// count as an upload.
    pub fn from_setup(options: SessionOptions, script: &str, time_us: u64) -> Session {
        let host = || "client".to_string();
        let line = format!("bash {SETUP} > /dev/null 2>&1; rm {SETUP}");
        let content = Some(script.to_string().into());
        let inputs = [
            (1000, SessionInput::Upload { host: host(), name: SETUP.into(), content }),
            (100_000, SessionInput::Exec { host: host(), line }),
        ];
        let inputs = inputs.map(|(time_us, what)| RecordedInput { time_us, what }).into();
        let end_us = time_us + SETUP_MARGIN_US;
        Session::from_log(
            String::new(),
            SessionLog { options, inputs, end_us, ..SessionLog::default() },
        )
    }

    /// The session for a link or a file. The later results go too: a short file could be guessed from
    /// the hash of an output.
    pub(crate) fn without_uploads(&self) -> Session {
        let mut shared = self.clone();
        for branch in &mut shared.branches {
            let Some(first) = first_upload(&branch.log) else { continue };
            branch.log = without_uploads(&branch.log).into_owned();
            let SessionLog { inputs, results, .. } = &mut branch.log;
            results.retain(|index, _| {
                let input = inputs.get(*index as usize).map(|it| &it.what);
                (*index as usize) < first
                    || matches!(
                        input,
                        Some(SessionInput::Edited { .. } | SessionInput::Editor { .. })
                    )
            });
        }
        shared
    }
}

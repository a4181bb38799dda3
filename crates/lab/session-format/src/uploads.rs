//! Removes from a session whatever may have come from the user's disk.
//!
//! That is each upload's content, and each later text of an editor unless the replay has shown it to
//! be free of uploads. Such a save has a result. Inputs keep their places, because branches and
//! moments count them.

use std::borrow::Cow;

use host_query::command_line::is_edited_value;
use session_input::editor::Request;
use session_input::{SessionInput, SessionLog};

use crate::Session;

const LEFT_OUT: &str = "# An edit is left out here, because it may hold uploaded data.";

pub(crate) fn first_upload(log: &SessionLog) -> Option<usize> {
    log.inputs.iter().position(|input| matches!(input.what, SessionInput::Upload { .. }))
}

pub(crate) fn without_uploads(log: &SessionLog) -> Cow<'_, SessionLog> {
    let Some(first) = first_upload(log) else { return Cow::Borrowed(log) };
    let mut shared = log.clone();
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

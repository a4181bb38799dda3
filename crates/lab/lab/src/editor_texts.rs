//! Finds the editors' saves that cannot hold any part of an uploaded file.
//!
//! A save records the whole text. After an upload, any file may be derived from it, so only a text
//! that was seen before the upload, or that was typed into an empty editor, is known to be free of it.

use std::collections::BTreeSet;

use session_input::SessionInput;
use session_input::editor::Request;
use xxhash_rust::xxh3::xxh3_64;

#[derive(Default)]
pub(crate) struct EditorTexts {
    has_upload: bool,
    /// The hashes of the texts that are free of uploads.
    free: BTreeSet<u64>,
    /// The editors that have read any other text. Each machine counts its own, so a number may stand
    /// for several, which errs on the safe side.
    exposed: BTreeSet<u64>,
}

impl EditorTexts {
    pub(crate) fn record_read(&mut self, edit: u64, text: &str) {
        let hash = xxh3_64(text.as_bytes());
        if !self.has_upload {
            self.free.insert(hash);
        } else if !text.is_empty() && !self.free.contains(&hash) {
            self.exposed.insert(edit);
        }
    }

    /// Returns whether the input is a save that follows an upload and is free of it.
    pub(crate) fn record_input(&mut self, input: &SessionInput) -> bool {
        self.has_upload |= matches!(input, SessionInput::Upload { .. });
        match input {
            SessionInput::Edited { edit, text: Some(text), .. }
            | SessionInput::Editor { edit, request: Request::Write { text, .. }, .. }
                if !self.exposed.contains(edit) =>
            {
                self.free.insert(xxh3_64(text.as_bytes()));
                self.has_upload
            }
            _ => false,
        }
    }
}

//! The file that moves a visitor's work to another browser. Pure.
//!
//! It is the stored [`Progress`], followed by the stored lines of the drills' results and of the exam
//! attempts, with the prefixes `drill` and `exam NUMBER`. Everything else is a line with `work`, a key, a
//! tab and a value, both [escaped](session_format::escape). Earlier versions skip the lines that they do
//! not know.

use super::drill_results::{RESULTS_KEY, Results};
use super::drill_set::DrillSet;
use super::progress::{PROGRESS_KEY, Progress, lines_after_header};
use super::work::{
    ASSIGN_FORM_KEY, CLASS_RESULTS_KEY, DEMONSTRATION_PREFIX, Item, Kind, NAME_PREFIX,
};
use super::{exam_store, rivals};
use crate::activity::update::{Effect, Update};
use crate::browser::language::fill;
use crate::browser::storage::{RIVAL_MARK, Stores};
use crate::session::stored::{self, HAS_STAND_INS, SESSION_PREFIX, Summary};
use crate::terminal::editor::view::draft::{DRAFT_PREFIX, drafts_of};
use crate::terminal::line_editor::HISTORY_PREFIX;
use bytes::Bytes;
use session_format::file::{self, UploadPolicy};
use session_format::{Session, escape, unescape};
use session_input::{RecordedInput, SessionInput};
use std::collections::BTreeMap;
use std::rc::Rc;

pub(crate) const FILE_BYTES_MAX: usize = file::BYTES_MAX;

/// Finds the content of a large upload by its key. Without one, uploads are left out.
pub(crate) type Uploads<'u> = Option<&'u dyn Fn(&str) -> Option<Bytes>>;

/// A file that `is_part` has the progress only if that is among the items.
pub(crate) fn export(
    stores: &Stores,
    items: &[Item],
    is_part: bool,
    uploads: Uploads<'_>,
) -> String {
    let has_progress = !is_part || items.iter().any(|it| it.kind == Kind::Progress);
    let mut text = Progress::load(stores).filter(|_| has_progress).unwrap_or_default().to_text();
    if has_progress {
        text.extend(Results::load(stores).to_text().lines().map(|line| format!("drill {line}\n")));
    }

    let mut values = Vec::new();
    for (number, item) in items.iter().enumerate() {
        let own_keys = match &item.kind {
            Kind::Progress => item.keys.len(),
            Kind::Exam(attempt) => {
                text.extend(
                    attempt.to_text().lines().map(|line| format!("exam {number} {line}\n")),
                );
                1
            }
            _ => 0,
        };
        for key in item.keys[own_keys..].iter().cloned().chain(item.name_key()) {
            match stored::read(stores, &key).filter(|_| key.starts_with(SESSION_PREFIX)) {
                Some((summary, stored)) => {
                    values.extend(export_session(stores, &summary, &stored, uploads))
                }
                None => values.extend(stores.read(&key).map(|value| (key, value))),
            }
        }
    }
    text.extend(
        values.iter().map(|(key, value)| format!("work {}\t{}\n", escape(key), escape(value))),
    );
    text
}

/// A session and its editors' unsaved texts, which may be of uploaded files.
fn export_session(
    stores: &Stores,
    summary: &Summary,
    stored: &str,
    uploads: Uploads<'_>,
) -> Vec<(String, String)> {
    let Some((session, text)) = session_file(stored, uploads) else { return Vec::new() };
    let has_uploads = all_inputs(&session).any(|it| matches!(it.what, SessionInput::Upload { .. }));
    let drafts =
        drafts_of(stores, &session).into_iter().filter(|_| uploads.is_some() || !has_uploads);
    let drafts = drafts.filter_map(|key| stores.read(&key).map(|value| (key, value)));

    // The last command may be an edit of an upload.
    let summary = Summary { last_command: String::new(), ..summary.clone() };
    [(summary.key.clone(), summary.to_value(&text))].into_iter().chain(drafts).collect()
}

/// A stored session, and its text for a file.
pub(crate) fn session_file(stored: &str, uploads: Uploads<'_>) -> Option<(Session, String)> {
    let mut session = file::decode_stored(stored, uploads.unwrap_or(&|_| None)).session?;

    // Until it has been opened again, any line of an old session that a command has read may be a password.
    if session.view.iter().all(|(name, _)| name != HAS_STAND_INS) {
        for log in session.branches.iter_mut().map(|it| &mut it.log) {
            for (index, input) in (0..).zip(&mut log.inputs) {
                if let SessionInput::Exec { line, .. } = &mut input.what
                    && !log.results.contains_key(&index)
                {
                    *line = "# left out".into();
                }
            }
        }
    }
    let policy = if uploads.is_some() { UploadPolicy::Include } else { UploadPolicy::Omit };
    let text = file::encode(&session, policy).text;
    Some((session, text))
}

fn all_inputs(session: &Session) -> impl Iterator<Item = &RecordedInput> {
    session.branches.iter().flat_map(|it| &it.log.inputs)
}

/// A file may not bring an assignment's work, a setting or the key of the stand-ins.
fn is_portable(key: &str) -> bool {
    let prefixes = [
        SESSION_PREFIX,
        DRAFT_PREFIX,
        HISTORY_PREFIX,
        DEMONSTRATION_PREFIX,
        NAME_PREFIX,
        &DrillSet::key(""),
    ];
    !key.contains(RIVAL_MARK)
        && (prefixes.iter().any(|it| key.starts_with(it))
            || [ASSIGN_FORM_KEY, CLASS_RESULTS_KEY].contains(&key))
}

#[derive(Default)]
struct ProgressFile {
    progress: Progress,
    drills: Results,
    exams: Vec<practice::Attempt>,
    sessions: Vec<(Summary, Session)>,
    others: Vec<(String, String)>,
    /// The numbers of the lines that cannot be read. An exam attempt counts as its first line.
    damaged_lines: Vec<usize>,
}

impl ProgressFile {
    fn read_work(&mut self, line: &str) -> Option<()> {
        let (key, value) = line.split_once('\t')?;
        let key = Some(unescape(key)).filter(|it| is_portable(it))?;
        let value = unescape(value);
        if key.starts_with(SESSION_PREFIX) {
            let (summary, text) = Summary::parse(&key, &value)?;
            let decoded = file::decode_stored(text, &|_| None);
            self.sessions.push((summary, decoded.session.filter(|_| decoded.problem.is_none())?));
        } else {
            self.others.push((key, value));
        }
        Some(())
    }
}

fn parse(text: &str) -> Option<ProgressFile> {
    let lines = lines_after_header(text)?;
    let blank_lines = text[..text.len() - text.trim_start().len()].matches('\n').count();
    let mut file = ProgressFile::default();
    let mut exam_texts = BTreeMap::new();
    for (number, line) in (2 + blank_lines..).zip(lines) {
        let read = match line.split_once(' ') {
            Some(("drill", rest)) => file.drills.read_line(rest),
            Some(("exam", rest)) => rest.split_once(' ').map(|(exam, rest)| {
                let (_, text) = exam_texts.entry(exam).or_insert((number, String::new()));
                text.extend([rest, "\n"]);
            }),
            Some(("work", rest)) => file.read_work(rest),
            _ => file.progress.read_line(line),
        };
        if read.is_none() {
            file.damaged_lines.push(number);
        }
    }

    for (number, text) in exam_texts.into_values() {
        // The attempt's parser skips the lines that it does not know.
        let attempt = practice::Attempt::parse(&text);
        if attempt.as_ref().is_none_or(|it| it.to_text().lines().count() < text.lines().count()) {
            file.damaged_lines.push(number);
        }
        file.exams.extend(attempt);
    }
    Some(file)
}

/// Adds a file's progress to the learner's, and reports the lines that it leaves out.
pub(super) fn import(update: &mut Update<'_, ()>, text: &str) {
    let result = merge(update, text);
    Rc::make_mut(&mut update.state.page.library).import_result = Some(result);
}

fn merge(update: &mut Update<'_, ()>, text: &str) -> Result<String, String> {
    if text.len() > FILE_BYTES_MAX {
        let error = fill("A progress file can have at most {0} MB.", &[&(FILE_BYTES_MAX >> 20)]);
        return Err(error);
    }
    let file = parse(text).ok_or_else(|| fill("This is not an etcd-lab progress file.", &[]))?;

    let stores = &update.env.stores;
    rivals::merge(stores, PROGRESS_KEY, &file.progress.to_text());
    rivals::merge(stores, RESULTS_KEY, &file.drills.to_text());
    file.exams.into_iter().for_each(|attempt| exam_store::import(stores, attempt));
    file.others.iter().for_each(|(key, value)| rivals::merge(stores, key, value));
    file.sessions
        .into_iter()
        .for_each(|(summary, session)| import_session(update, &summary, &session));
    super::catch_up(update);

    let damage = file.damaged_lines.iter().min().map(|first| {
        fill(
            "The progress was loaded without its damaged lines: {0} in all, beginning at line {1}.",
            &[&file.damaged_lines.len(), first],
        )
    });
    damage.map_or_else(|| Ok(fill("Progress loaded.", &[])), Err)
}

/// Adds a session, unless this browser has it with at least the same inputs and uploads.
fn import_session(update: &mut Update<'_, ()>, summary: &Summary, theirs: &Session) {
    let stores = &update.env.stores;
    let file::EncodedFile { text, referenced } = file::encode(theirs, UploadPolicy::Reference);
    let has_it = |(_, ours): (Summary, String)| {
        // A placeholder stands for each large upload.
        let Some(ours) = file::decode_stored(&ours, &|_| Some(Bytes::new())).session else {
            return false;
        };
        let mut branches = theirs.branches.iter().zip(&ours.branches);
        let times =
            |it: &session_format::Branch| Vec::from_iter(it.log.inputs.iter().map(|it| it.time_us));
        let has_inputs = ours.branches.len() >= theirs.branches.len()
            && branches.all(|(theirs, ours)| times(ours).starts_with(&times(theirs)));
        has_inputs && ours.missing_uploads().iter().all(|it| theirs.missing_uploads().contains(it))
    };
    if !stores
        .keys_under(&summary.key)
        .iter()
        .filter_map(|key| stored::read(stores, key))
        .any(has_it)
    {
        rivals::merge(stores, &summary.key, &summary.to_value(&text));
        referenced
            .into_iter()
            .for_each(|(key, content)| update.push(Effect::StoreUpload(key, content)));
    }
}

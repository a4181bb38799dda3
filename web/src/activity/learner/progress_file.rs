//! The file that moves a learner's progress to another browser. Pure.
//!
//! It is the stored [`Progress`], followed by the stored lines of the drills' results and of the exam
//! attempts, with the prefixes `drill` and `exam NUMBER`. Earlier versions skip those lines. Sessions
//! and assignments have files of their own.

use crate::activity::learner::drill_results::{RESULTS_KEY, Results};
use crate::activity::learner::progress::{Progress, lines_after_header};
use crate::activity::learner::{exam_store, save_progress};
use crate::activity::update::Update;
use crate::browser::language::fill;
use crate::browser::storage::Stores;
use std::collections::BTreeMap;
use std::rc::Rc;

/// More than a browser stores for one site.
const FILE_BYTES_MAX: usize = 16 << 20;

/// Whether the learner has the result of a drill, or an exam attempt.
pub(crate) fn has_practice(stores: &Stores) -> bool {
    Results::load(stores) != Results::default() || exam_store::export(stores).next().is_some()
}

pub(crate) fn export(stores: &Stores) -> String {
    let mut text = Progress::load(stores).unwrap_or_default().to_text();
    text.extend(Results::load(stores).to_text().lines().map(|line| format!("drill {line}\n")));
    for (number, attempt) in exam_store::export(stores).enumerate() {
        text.extend(attempt.to_text().lines().map(|line| format!("exam {number} {line}\n")));
    }
    text
}

#[derive(Default)]
struct ProgressFile {
    progress: Progress,
    drills: Results,
    exams: Vec<practice::Attempt>,
    /// The numbers of the lines that cannot be read. An exam attempt counts as its first line.
    damaged_lines: Vec<usize>,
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

    save_progress(update, |progress| progress.import(file.progress));
    let mut results = Results::load(&update.env.stores);
    results.import(file.drills);
    update.store(RESULTS_KEY, &results.to_text());
    update.learner_mut().drills = results;
    super::load_patterns(update);
    for attempt in file.exams {
        if !exam_store::import(&update.env.stores, attempt) {
            update.report_full_storage();
        }
    }

    let damage = file.damaged_lines.iter().min().map(|first| {
        fill(
            "The progress was loaded without its damaged lines: {0} in all, beginning at line {1}.",
            &[&file.damaged_lines.len(), first],
        )
    });
    damage.map_or_else(|| Ok(fill("Progress loaded.", &[])), Err)
}

//! A learner's result, as a code and as a file.

use serde::{Deserialize, Serialize};

use crate::{Assignment, DecodeError, envelope, is_id};

pub const NAME_CHARS_MAX: usize = 80;
/// A larger text is refused unread. Markup does not count.
pub const FILE_BYTES_MAX: usize = 1 << 20;
/// The most steps of a lesson, or tasks of an exam.
const PARTS_MAX: usize = 200;

/// Marks the start of a code. Ordinary text about etcd-lab does not contain it.
pub(crate) const MARKER: &str = "ETCDLABXR";
const FILE_HEADER: &str = "etcd-lab result\r\n";
const FILE_LINE_CHARS: usize = 64;

/// The result of a step, from worst to best.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Outcome {
    #[default]
    NotDone,
    Skipped,
    Helped,
    Alone,
}

impl Outcome {
    /// From best to worst.
    pub const ALL: [Outcome; 4] =
        [Outcome::Alone, Outcome::Helped, Outcome::Skipped, Outcome::NotDone];

    pub fn is_solved(self) -> bool {
        self >= Outcome::Helped
    }

    /// Its name in a CSV file, which is never translated.
    pub fn as_str(self) -> &'static str {
        match self {
            Outcome::NotDone => "not done",
            Outcome::Skipped => "skipped",
            Outcome::Helped => "with help",
            Outcome::Alone => "alone",
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Score {
    pub points: u8,
    pub maximum: u8,
}

/// Steps and tasks are named by id, so a result stays readable after its lesson has changed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemResult {
    /// A lesson's steps, or an incident's only step.
    pub steps: Vec<(String, Outcome)>,
    /// `None` if no question was answered.
    pub quiz: Option<Score>,
    /// An exam's tasks.
    pub tasks: Vec<(String, Score)>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Submission {
    pub assignment: Assignment,
    pub name: String,
    /// Seconds since 1970. It also tells apart two learners with the same name and outcomes.
    pub started_s: u64,
    pub time_used_s: u32,
    /// One for each of the assignment's items.
    pub items: Vec<ItemResult>,
}

impl Submission {
    pub fn to_code(&self) -> String {
        format!("{MARKER}-{}", envelope::encode(self))
    }

    /// The file repeats nothing outside the code, where the checksum would not cover it.
    pub fn to_file(&self) -> String {
        let mut text = String::from(FILE_HEADER);
        for line in self.to_code().as_bytes().chunks(FILE_LINE_CHARS) {
            text += &String::from_utf8_lossy(line);
            text += "\r\n";
        }
        text
    }

    /// A file name that every system accepts.
    pub fn file_name(&self) -> String {
        let is_separator = |c: char| c.is_ascii() && !c.is_ascii_alphanumeric();
        let name: String = self.name.chars().take(40).collect();
        let words: Vec<&str> = name.split(is_separator).filter(|it| !it.is_empty()).collect();
        format!("etcd-lab-result-{}.txt", words.join("-"))
    }

    /// Reads every code in a plain text. The list is never empty.
    pub fn read_all(text: &[u8]) -> Vec<Result<Submission, DecodeError>> {
        if text.len() > FILE_BYTES_MAX {
            return vec![Err(DecodeError::TooLarge)];
        }
        let read = |code: &str| {
            let submission: Submission = envelope::decode(code)?;
            submission.is_valid().then_some(submission).ok_or(DecodeError::Altered)
        };
        let found: Vec<_> =
            envelope::normalise_code(text).split(MARKER).skip(1).map(read).collect();
        match found.is_empty() {
            true if text.starts_with(FILE_HEADER.as_bytes()) => vec![Err(DecodeError::Altered)],
            true => vec![Err(DecodeError::NotAResult)],
            false => found,
        }
    }

    fn is_valid(&self) -> bool {
        let is_possible = |score: &Score| score.points <= score.maximum;
        let is_valid = |item: &ItemResult| {
            item.steps.len() + item.tasks.len() <= PARTS_MAX
                && item.steps.iter().all(|(id, _)| is_id(id))
                && item.tasks.iter().all(|(id, score)| is_id(id) && is_possible(score))
                && item.quiz.iter().all(is_possible)
        };
        self.assignment.is_valid()
            && self.name.chars().count() <= NAME_CHARS_MAX
            && self.items.len() == self.assignment.items.len()
            && self.items.iter().all(is_valid)
    }
}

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
/// Every code is longer.
const CODE_CHARS_MIN: usize = 24;
const FILE_HEADER: &str = "etcd-lab result\r\n";
const FILE_LINE_CHARS: usize = 64;

/// The result of a step. The last three are new in version 2.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// Opened, but not finished. Version 1 also uses it in place of the last three.
    #[default]
    NotDone,
    Skipped,
    Helped,
    Alone,
    NeverOpened,
    /// A question has had only wrong answers.
    Wrong,
    /// The learner has asked for a question's answer.
    GivenUp,
}

impl Outcome {
    /// From the furthest to the least advanced.
    pub const ALL: [Outcome; 7] = [
        Outcome::Alone,
        Outcome::Helped,
        Outcome::Skipped,
        Outcome::GivenUp,
        Outcome::Wrong,
        Outcome::NotDone,
        Outcome::NeverOpened,
    ];

    pub fn is_solved(self) -> bool {
        matches!(self, Outcome::Alone | Outcome::Helped)
    }

    /// Whether the learner has neither solved the step nor been given its solution.
    pub fn is_pending(self) -> bool {
        matches!(self, Outcome::Wrong | Outcome::NotDone | Outcome::NeverOpened)
    }

    /// Its name in a CSV file, which is never translated.
    pub fn as_str(self) -> &'static str {
        match self {
            Outcome::NotDone => "not done",
            Outcome::Skipped => "skipped",
            Outcome::Helped => "with help",
            Outcome::Alone => "alone",
            Outcome::NeverOpened => "never opened",
            Outcome::Wrong => "wrong",
            Outcome::GivenUp => "given up",
        }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Score {
    pub points: u8,
    pub maximum: u8,
}

/// One of an item's questions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum QuestionRef {
    /// The prediction of the step with this id.
    Prediction(String),
    /// The quiz question with this index.
    Quiz(u8),
    /// The item is itself a question from the whiteboard.
    Whiteboard,
}

/// The answer that a learner gave before knowing the right one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    pub asked: QuestionRef,
    /// The indexes of the chosen options, in the order of the lesson's file.
    pub options: Vec<u8>,
    /// `None` if the lab cannot tell.
    pub is_right: Option<bool>,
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
    /// Version 2 stores those of all items after the fields of version 1.
    #[serde(skip)]
    pub answers: Vec<Answer>,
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
        let answers = Vec::from_iter(self.items.iter().map(|item| &item.answers));
        // Version 3 has the layout of version 2, and may name sets of drills.
        let version = 2 + u8::from(self.assignment.has_drills());
        format!("{MARKER}-{}", envelope::encode(version, &(self, answers)))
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
        let codes = envelope::normalise_code(text);
        if !codes.contains(MARKER) {
            return vec![Err(match text.strip_prefix(FILE_HEADER.trim_end().as_bytes()) {
                Some(rest) if rest.trim_ascii().is_empty() => DecodeError::Truncated,
                Some([b'\r' | b'\n', ..]) => DecodeError::Garbled,
                _ => DecodeError::NotAResult,
            })];
        }
        if text.len() > FILE_BYTES_MAX {
            return vec![Err(DecodeError::TooLarge)];
        }

        // Each character of `codes` as it was written, and whether it ends a word.
        let words = text.split(|byte| !byte.is_ascii_alphanumeric());
        let written = Vec::from_iter(
            words.flat_map(|word| (1..).zip(word).map(|(at, byte)| (*byte, at == word.len()))),
        );
        let starts = codes.match_indices(MARKER).map(|(at, _)| at);
        let read = |(start, code)| match Submission::from_code(code) {
            Err(DecodeError::Altered) if !stands_alone(code, &written[start..]) => {
                Err(DecodeError::Garbled)
            }
            result => result,
        };
        starts.zip(codes.split(MARKER).skip(1)).map(read).collect()
    }

    fn from_code(code: &str) -> Result<Submission, DecodeError> {
        let (mut submission, answers) = envelope::decode::<Submission, Vec<Vec<Answer>>>(code, 3)?;
        for (item, answers) in submission.items.iter_mut().zip(answers.unwrap_or_default()) {
            item.answers = answers;
        }
        submission.is_valid().then_some(submission).ok_or(DecodeError::Altered)
    }

    fn is_valid(&self) -> bool {
        let is_possible = |score: &Score| score.points <= score.maximum;
        let is_answer = |answer: &Answer| {
            answer.options.len() <= PARTS_MAX
                && !matches!(&answer.asked, QuestionRef::Prediction(step) if !is_id(step))
        };
        let is_valid = |item: &ItemResult| {
            item.steps.len() + item.tasks.len() <= PARTS_MAX
                && item.steps.iter().all(|(id, _)| is_id(id))
                && item.tasks.iter().all(|(id, score)| is_id(id) && is_possible(score))
                && item.quiz.iter().all(is_possible)
                && item.answers.len() <= 2 * PARTS_MAX
                && item.answers.iter().all(is_answer)
        };
        self.assignment.is_valid()
            && self.name.chars().count() <= NAME_CHARS_MAX
            && self.items.len() == self.assignment.items.len()
            && self.items.iter().all(is_valid)
    }
}

/// Whether a code has its full length and no other text in it, so that only a change can explain a
/// wrong checksum. `written` begins with its marker.
fn stands_alone(code: &str, written: &[(u8, bool)]) -> bool {
    let announced = envelope::announced_chars(code);
    let own = &written[MARKER.len()..][..announced.unwrap_or(CODE_CHARS_MIN).min(code.len())];
    let is_lower_case = written[0].0.is_ascii_lowercase();
    let is_foreign = |(byte, _): &&(u8, bool)| {
        b"0189".contains(byte)
            || byte.is_ascii_alphabetic() && byte.is_ascii_lowercase() != is_lower_case
    };

    let ends_with_word = announced.is_none() || own.last().is_some_and(|(_, is_end)| *is_end);
    ends_with_word && own.iter().filter(is_foreign).count() <= 1
}

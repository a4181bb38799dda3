//! An assignment: the teacher's choice of exercises and rules, and its code in a link.

use serde::{Deserialize, Serialize};

use crate::{DecodeError, envelope, is_id, is_question_id};

pub const TITLE_CHARS_MAX: usize = 80;
pub const INSTRUCTIONS_CHARS_MAX: usize = 500;
/// The number of drills in an assigned set. Their steps have the ids `1` to this.
pub const SET_DRILLS: usize = 5;
pub const ITEMS_MAX: usize = 100;
/// One week.
pub const LIMIT_MINUTES_MAX: u16 = 7 * 24 * 60;

/// Two assignments are the same only if all fields are equal.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assignment {
    pub title: String,
    /// Lessons, incidents, puzzles and sets of drills, or a single exam.
    pub items: Vec<Item>,
    /// Selects the variants of incidents and exam tasks.
    pub seed: u64,
    pub allows_hints: bool,
    /// Without one, an exam keeps its own limit.
    pub limit_minutes: Option<u16>,
    /// Version 2 stores them after the fields of version 1. A result leaves them out.
    #[serde(skip)]
    pub instructions: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Item {
    Lesson(String),
    Incident(String),
    Exam(String),
    Puzzle(String),
    /// A set on the topic with this id. It is new in version 2.
    Drills(String),
}

impl Item {
    pub fn id(&self) -> &str {
        let (Item::Lesson(id)
        | Item::Incident(id)
        | Item::Exam(id)
        | Item::Puzzle(id)
        | Item::Drills(id)) = self;
        id
    }

    /// `ID`, `incident.ID`, `exam.ID`, `puzzle.ID` or `drills.ID`. The page's lesson ids begin so.
    pub fn name(&self) -> String {
        match self {
            Item::Lesson(id) => id.clone(),
            Item::Incident(id) => format!("incident.{id}"),
            Item::Exam(id) => format!("exam.{id}"),
            Item::Puzzle(id) => format!("puzzle.{id}"),
            Item::Drills(id) => format!("drills.{id}"),
        }
    }

    /// The inverse of [`Item::name`].
    pub fn from_name(name: &str) -> Item {
        match name.split_once('.') {
            Some(("incident", id)) => Item::Incident(id.into()),
            Some(("exam", id)) => Item::Exam(id.into()),
            Some(("puzzle", id)) => Item::Puzzle(id.into()),
            Some(("drills", id)) => Item::Drills(id.into()),
            _ => Item::Lesson(name.into()),
        }
    }
}

impl Assignment {
    /// The value of the URL parameter `assignment`.
    pub fn to_code(&self) -> String {
        // The code is also a key of the learner's storage, so its version must not rise needlessly.
        let code = if self.instructions.is_empty() && !self.has_drills() {
            envelope::encode(1, self)
        } else {
            envelope::encode(2, &(self, &self.instructions))
        };
        code.to_ascii_lowercase()
    }

    /// # Errors
    /// The code is incomplete, altered or from a newer version.
    pub fn from_code(code: &str) -> Result<Assignment, DecodeError> {
        let code = envelope::normalise_code(code.as_bytes());
        let (own, instructions) = envelope::decode::<Assignment, String>(&code, 2)?;
        let assignment = Assignment { instructions: instructions.unwrap_or_default(), ..own };
        assignment.is_valid().then_some(assignment).ok_or(DecodeError::Altered)
    }

    pub(crate) fn has_drills(&self) -> bool {
        self.items.iter().any(|it| matches!(it, Item::Drills(_)))
    }

    /// The assignment as a result has it.
    #[must_use]
    pub fn without_instructions(&self) -> Assignment {
        Assignment { instructions: String::new(), ..self.clone() }
    }

    /// The id of its exam, if it is one.
    pub fn exam(&self) -> Option<&str> {
        self.items.iter().find(|item| matches!(item, Item::Exam(_))).map(Item::id)
    }

    /// Adds the item at the end, or removes it. An exam is never combined with another item.
    pub fn toggle(&mut self, item: Item) {
        if self.items.contains(&item) {
            return self.items.retain(|other| *other != item);
        }
        if matches!(item, Item::Exam(_)) || self.exam().is_some() {
            self.items.clear();
        }
        self.items.push(item);
    }

    pub fn is_valid(&self) -> bool {
        let is_first = |(at, item): (usize, &Item)| !self.items[..at].contains(item);
        (1..=ITEMS_MAX).contains(&self.items.len())
            && self.items.iter().all(|item| {
                is_id(item.id()) || matches!(item, Item::Puzzle(id) if is_question_id(id))
            })
            && self.items.iter().enumerate().all(is_first)
            && (self.exam().is_none() || self.items.len() == 1)
            && self.title.chars().count() <= TITLE_CHARS_MAX
            && self.instructions.chars().count() <= INSTRUCTIONS_CHARS_MAX
            && self.limit_minutes.is_none_or(|it| (1..=LIMIT_MINUTES_MAX).contains(&it))
    }
}

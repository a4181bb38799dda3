//! A lesson as the page reads it, and the index of all lessons. Both are made of the texts under
//! `lessons/` by crate `lesson` and fetched as postcard bytes when somebody wants to learn.
//!
//! What only the native check needs is not here: other right ways, and wrong ones.

use serde::{Deserialize, Serialize};

use crate::{Micros, SessionOptions, Step};

/// All lessons, in the order in which they are offered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LessonIndex {
    pub tracks: Vec<TrackCard>,
    pub lessons: Vec<LessonCard>,
    /// By name.
    pub scenes: Vec<Scene>,
}

/// A cluster to begin with: its session, what has happened in it, and what to look at first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scene {
    /// As `?scene=` has it.
    pub name: String,
    /// One for each language; the first is English.
    pub texts: Vec<SceneText>,
    pub options: SessionOptions,
    /// What has run at the console before anybody looks on; empty for nothing.
    pub script: String,
    pub picture: Vec<Spot>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SceneText {
    /// Such as `en`.
    pub language: String,
    pub title: String,
    /// What one sees, and what to try.
    pub about: Vec<Inline>,
}

impl Scene {
    /// The script as it is entered: by its first line the members have told each other where they listen.
    pub fn opening(&self) -> Option<String> {
        (!self.script.is_empty()).then(|| format!("sleep 1\n{}", self.script))
    }
}

/// Lessons that belong together.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrackCard {
    pub id: String,
    /// Language and title; the first is English.
    pub titles: Vec<(String, String)>,
}

/// Whom a lesson can be for.
pub const AUDIENCES: [&str; 5] = ["newcomer", "developer", "operator", "cka", "teacher"];

/// What the index tells of a lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LessonCard {
    pub id: String,
    /// Id of its track.
    pub track: String,
    pub minutes: u8,
    /// Whom it is for, of [`AUDIENCES`].
    pub audience: Vec<String>,
    /// Ids of lessons that should come before.
    pub prerequisites: Vec<String>,
    /// Ids of its steps, in order: what progress is kept by.
    pub steps: Vec<String>,
    /// One for each language; the first is English.
    pub texts: Vec<CardText>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CardText {
    /// Such as `en`.
    pub language: String,
    pub title: String,
    /// One or two sentences.
    pub summary: String,
    /// Where the [`Lesson`] lies, relative to the page.
    pub file: String,
}

/// One lesson in one language.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lesson {
    pub id: String,
    pub language: String,
    pub title: String,
    pub summary: String,
    pub minutes: u8,
    /// The session that it needs.
    pub options: SessionOptions,
    /// What is entered at the console, one after the other, before the learner begins.
    pub start: Vec<String>,
    pub steps: Vec<LessonStep>,
    pub quiz: Vec<Question>,
    pub debrief: Vec<Block>,
}

/// One step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LessonStep {
    pub id: String,
    pub title: String,
    pub text: Vec<Block>,
    /// Asked before the learner acts.
    pub prediction: Option<Question>,
    /// What must hold. Goals' texts and their "not yet" are bare words in the lesson's language.
    pub step: Step,
    /// The texts of its goals again, with what is code in them.
    pub goals: Vec<Vec<Inline>>,
    /// Three: a nudge, the command's shape, all of it.
    pub hints: Vec<Vec<Block>>,
    /// One way to do it, line by line as a person enters it. `^C` and `^D` are those keys.
    pub solution: Vec<String>,
    /// Told once it is done.
    pub after: Vec<Block>,
    /// For whoever shows it to a class.
    pub notes: Vec<Block>,
    /// What the picture should show.
    pub picture: Vec<Spot>,
}

/// A line of a solution that stands for Ctrl-C, and one for Ctrl-D.
pub const CTRL_C: &str = "^C";
pub const CTRL_D: &str = "^D";
/// Such a key is pressed so long after the line before it, in virtual time.
pub const KEY_US: Micros = 1_000_000;

/// A piece of text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Block {
    Paragraph(Vec<Inline>),
    List {
        is_ordered: bool,
        items: Vec<Vec<Inline>>,
    },
    /// Lines that can be copied or run.
    Command(Vec<String>),
    /// Text with its spaces and line ends: what a command prints, a table, a drawing.
    Verbatim(String),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Inline {
    Text(String),
    Code(String),
    Strong(String),
}

/// A question with one right answer: a prediction, or a part of the quiz.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    pub text: Vec<Block>,
    pub options: Vec<Vec<Inline>>,
    /// Place of the right option.
    pub right: u8,
    /// Why it is right.
    pub why: Vec<Block>,
}

/// A part of the picture.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Spot {
    /// `console`
    Console,
    /// `leader`, whoever leads.
    Leader,
    /// `member m1`
    Member(String),
    /// `link m1 m2`
    Link(String, String),
    /// `messages`
    Messages,
    /// `log`: the members' logs.
    Log,
    /// `quorum`: who counts, and how many may fail.
    Quorum,
    /// `timers` of elections.
    Timers,
    /// `revision` of the store.
    Revision,
    /// `keys PREFIX`, or `keys` for all.
    Keys(String),
    /// `clock`: virtual time and how fast it runs.
    Clock,
    /// `registry`: who has written what below Kubernetes' `/registry`.
    Registry,
}

impl Spot {
    /// Reads a spot as lessons name it; none where there is no such part.
    pub fn parse(text: &str) -> Option<Spot> {
        let words: Vec<&str> = text.split_whitespace().collect();
        Some(match words[..] {
            ["console"] => Spot::Console,
            ["leader"] => Spot::Leader,
            ["member", name] => Spot::Member(name.into()),
            ["link", from, to] => Spot::Link(from.into(), to.into()),
            ["messages"] => Spot::Messages,
            ["log"] => Spot::Log,
            ["quorum"] => Spot::Quorum,
            ["timers"] => Spot::Timers,
            ["revision"] => Spot::Revision,
            ["keys"] => Spot::Keys(String::new()),
            ["keys", prefix] => Spot::Keys(prefix.into()),
            ["clock"] => Spot::Clock,
            ["registry"] => Spot::Registry,
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spots_are_read_as_lessons_name_them() {
        assert_eq!(Spot::parse("member m1"), Some(Spot::Member("m1".into())));
        assert_eq!(Spot::parse(" link m1  m2 "), Some(Spot::Link("m1".into(), "m2".into())));
        assert_eq!(Spot::parse("keys /a/"), Some(Spot::Keys("/a/".into())));
        assert_eq!(Spot::parse("keys"), Some(Spot::Keys(String::new())));
        for text in ["", "member", "moon", "leader m1", "link m1"] {
            assert_eq!(Spot::parse(text), None, "{text}");
        }
    }
}

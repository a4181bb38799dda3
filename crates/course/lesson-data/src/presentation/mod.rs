//! Classes, stories and Raft's classic scenes, as the page plays them.
//!
//! A presentation has parts. Each is a [`Script`] on a cluster of its own, or names a lesson or another
//! presentation. Crate `lesson` compiles them from `lessons/presentations/`.

mod schedule;

use std::ops::Deref;

use serde::{Deserialize, Serialize};
use session_input::SessionOptions;
use store_report::{KeyQuery, KeyQueryRange};

use crate::{Block, Inline, LessonStep};

pub use schedule::{Schedule, Span, parse_time, with_console};

/// The ids of the stories, which links and the menu need before any download. A link to the first has
/// only a number.
pub const STORIES: [&str; 3] = ["introduction", "membership", "registry"];

/// One presentation in one language.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Presentation {
    pub id: String,
    pub kind: Kind,
    pub language: String,
    pub title: String,
    pub summary: String,
    pub parts: Vec<Part>,
    /// A story's summary: a list of terms in bold, each with its meaning.
    pub debrief: Vec<Block>,
    /// The lesson that a story leads into, unless that is the learner's next one.
    pub next_lesson: Option<String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    #[default]
    Class,
    Story,
    Classic,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Part {
    pub id: String,
    pub minutes: u8,
    pub content: Content,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Content {
    Own(Script),
    /// The id of a lesson, or of a presentation whose parts take this one's place.
    Named(String),
}

/// A cluster, and the steps that play on it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Script {
    pub title: String,
    pub language: String,
    pub options: SessionOptions,
    /// A scene's script, which runs before the session is ready.
    pub opening: String,
    /// Hidden lines that follow.
    pub setup: Vec<String>,
    pub steps: Vec<Step>,
}

/// A lesson's step, and how it is shown. It needs neither a solution nor goals.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    pub lesson_step: LessonStep,
    pub picture: Picture,
    /// The words after `lab why`, if that answer takes the place of the replay.
    pub why: Option<String>,
    pub has_replay: bool,
    /// The texts before and after its commands are slides. A lesson's are for a learner who works alone.
    pub has_text_slides: bool,
    /// This many lines of the solution run before the question is asked.
    pub lead_lines: usize,
    pub motion: Option<Motion>,
    /// The query of an exercise's link.
    pub link: String,
    /// A `data:` URL. It is empty if a link has left the image out.
    pub image: Option<String>,
    /// The author's own versions of the lab's sentences, by the name of their slide.
    pub sentences: Vec<(String, String)>,
    /// The line of output to mark, in place of those that the goals match.
    pub mark: String,
    /// The recorded commands, each with the checksum of what it printed then.
    pub output_hashes: Vec<(String, u16)>,
}

impl Step {
    /// Its name in a list: its title, or else its question or the beginning of its text.
    pub fn label(&self) -> String {
        let texts = self.prediction.iter().flat_map(|it| &it.text).chain(&self.text);
        let first = texts.flat_map(Block::prose).map(Inline::plain_text).next();
        first.filter(|_| self.title.is_empty()).unwrap_or_else(|| self.title.clone())
    }
}

impl Deref for Step {
    type Target = LessonStep;

    fn deref(&self) -> &LessonStep {
        &self.lesson_step
    }
}

/// An experiment that is watched while it runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Motion {
    /// The solution's earlier lines only prepare it.
    pub from_ms: u64,
    /// In parts per million of real time.
    pub speed_ppm: u64,
    /// Its outcome is something that goes on, so it is played again and again.
    pub repeats: bool,
    /// Says where to look, and gives no answer away.
    pub text: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Picture {
    #[default]
    None,
    /// The view that the step's highlights name.
    Stage,
    Story(Subject),
    /// The members and their logs in manual mode.
    Board,
    /// Logs as the whiteboard writes them, which need not be possible.
    Logs(String),
}

/// What a story's picture shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Subject {
    Values,
    /// The members with their quorum, and room for one more.
    Membership,
    /// A few keys, as a list.
    Keys,
    /// All keys, as squares.
    Squares,
}

impl Picture {
    /// Whether a step's texts are remarks on the picture, and need no room beside it.
    pub fn has_remarks(&self) -> bool {
        matches!(self, Picture::Story(_) | Picture::Board | Picture::Logs(_))
    }

    /// Reads the name of a picture that is no part of the stage.
    pub fn parse(name: &str) -> Option<Picture> {
        Some(match name {
            "story values" => Picture::Story(Subject::Values),
            "story members" => Picture::Story(Subject::Membership),
            "story keys" => Picture::Story(Subject::Keys),
            "story squares" => Picture::Story(Subject::Squares),
            "board" => Picture::Board,
            _ => Picture::Logs(name.strip_prefix("logs ")?.into()),
        })
    }
}

impl Subject {
    /// The query for the keys that the picture shows, if it shows any.
    pub fn key_query(self) -> Option<KeyQuery> {
        let kinds = ["minions", "deployments/default", "replicasets/default", "pods/default"];
        let range = |kind| KeyQueryRange::prefix(format!("/registry/{kind}/").as_bytes(), 3);
        let ranges = match self {
            Subject::Keys => kinds.map(range).into(),
            Subject::Squares => {
                let all = KeyQueryRange::prefix(b"/registry/", 0);
                let with_values = |kind| KeyQueryRange { keys_only: false, ..range(kind) };
                vec![all, with_values(kinds[1]), with_values(kinds[2])]
            }
            _ => return None,
        };
        Some(KeyQuery { ranges, ..KeyQuery::default() })
    }
}

impl Presentation {
    /// The scripts that it has itself.
    pub fn scripts(&self) -> impl Iterator<Item = &Script> {
        self.parts.iter().filter_map(|part| match &part.content {
            Content::Own(script) => Some(script),
            Content::Named(_) => None,
        })
    }

    pub fn minutes(&self) -> u32 {
        self.parts.iter().map(|it| u32::from(it.minutes)).sum()
    }
}

/// Reads the value of the parameter `story`: `4`, `membership` or `membership-4`. Returns the story's
/// id, and the index of the step among all of its steps.
pub fn parse_story_link(text: &str) -> Option<(&'static str, usize)> {
    let (id, number) = match text.rsplit_once('-') {
        Some(named) => named,
        None if text.starts_with(|c: char| c.is_ascii_lowercase()) => (text, "1"),
        None => (STORIES[0], text),
    };
    Some((STORIES.into_iter().find(|it| *it == id)?, number.parse::<usize>().ok()?.checked_sub(1)?))
}

/// The inverse of [`parse_story_link`].
pub fn story_link(id: &str, step: usize) -> String {
    if id == STORIES[0] { (step + 1).to_string() } else { format!("{id}-{}", step + 1) }
}

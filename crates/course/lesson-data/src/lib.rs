//! Lessons and the lesson index in the page's format. Crate `lesson` compiles both from the texts
//! under `lessons/`, and the page fetches them as postcard bytes on demand.
//!
//! Alternative and wrong solutions are left out, since only the native check needs them.

pub mod library;
pub mod presentation;

use host_query::Step;
use primitives::Micros;
use serde::{Deserialize, Serialize};
use session_input::SessionOptions;

/// All lessons, in the order in which they are offered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LessonIndex {
    pub tracks: Vec<TrackCard>,
    pub lessons: Vec<LessonCard>,
    /// By name.
    pub scenes: Vec<Scene>,
}

/// A prepared cluster: its session options, setup script and initial highlights.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scene {
    /// The value of `?scene=`.
    pub name: String,
    /// One for each language; the first is English.
    pub texts: Vec<SceneText>,
    pub options: SessionOptions,
    /// Run at the console before the page shows the cluster. May be empty.
    pub script: String,
    pub picture: Vec<HighlightTarget>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SceneText {
    /// Such as `en`.
    pub language: String,
    pub title: String,
    /// A description, with suggestions to try.
    pub about: Vec<Inline>,
}

impl Scene {
    /// Lets the cluster settle after its first election. The terminal does not show it.
    pub const PREAMBLE: &str = "sleep 1\n";

    /// The script as entered. It first waits for the members to publish their client URLs.
    pub fn opening(&self) -> Option<String> {
        (!self.script.is_empty()).then(|| format!("{}{}", Scene::PREAMBLE, self.script))
    }
}

/// Lessons that belong together.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrackCard {
    pub id: String,
    /// Language and title; the first is English.
    pub titles: Vec<(String, String)>,
}

/// Consecutive lessons of a path. Its texts are by language, English first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chapter {
    pub titles: Vec<(String, String)>,
    /// What the learner can do after it.
    pub outcomes: Vec<(String, String)>,
    pub lessons: Vec<String>,
}

/// The possible audiences of a lesson.
pub const AUDIENCES: [&str; 5] = ["newcomer", "developer", "operator", "cka", "teacher"];

/// A lesson's entry in the index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LessonCard {
    pub id: String,
    /// Id of its track.
    pub track: String,
    pub minutes: u8,
    /// Its audiences, from [`AUDIENCES`].
    pub audience: Vec<String>,
    /// Ids of lessons that should come before.
    pub prerequisites: Vec<String>,
    /// Ids of its steps, in order. Progress is stored by these ids.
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
    /// Path of the [`Lesson`], relative to the page.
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
    /// Setup commands, entered at the console in order before the learner begins.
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
    /// The step's goals. Their texts and failure messages are plain text in the lesson's language.
    pub step: Step,
    /// The goals' texts with inline markup.
    pub goals: Vec<Vec<Inline>>,
    /// Three hints: a nudge, the command's outline, and the full command.
    pub hints: Vec<Vec<Block>>,
    /// One way to do it, line by line as a person enters it. `^C` and `^D` are those keys.
    pub solution: Vec<String>,
    /// Shown once the step is done.
    pub after: Vec<Block>,
    /// Notes for teachers.
    pub notes: Vec<Block>,
    /// The parts of the diagram to highlight.
    pub highlights: Vec<HighlightTarget>,
    /// Time stays paused while the learner injects faults, until the first request.
    pub holds_time: bool,
    /// The solution injects a fault or controls time, so the step introduces those controls.
    pub uses_faults: bool,
    /// The solution runs `etcdctl member`.
    pub uses_members: bool,
}

/// Solution lines that represent Ctrl-C and Ctrl-D.
pub const CTRL_C: &str = "^C";
pub const CTRL_D: &str = "^D";
/// Virtual time between the previous line and such a key press.
pub const CONTROL_KEY_DELAY_US: Micros = 1_000_000;
/// Virtual time for background programs to run after the last line.
pub const LINGER_US: Micros = 100_000;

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
    /// Preformatted text: command output, a table or a drawing.
    Verbatim(String),
    /// A heading inside a step's text.
    Heading(Vec<Inline>),
    /// A list whose items hold several blocks, such as another list. An ordered one has a `start`.
    NestedList {
        start: Option<u64>,
        items: Vec<Vec<Block>>,
    },
    Quote(Vec<Block>),
    /// The first row is the header.
    Table {
        alignments: Vec<Alignment>,
        rows: Vec<Vec<Vec<Inline>>>,
    },
    Rule,
}

/// The alignment of a table's column.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Alignment {
    #[default]
    Left,
    Center,
    Right,
}

impl Block {
    /// The block and all blocks inside it, in reading order.
    pub fn descendants(&self) -> Vec<&Block> {
        let inner: Vec<&Block> = match self {
            Block::NestedList { items, .. } => items.iter().flatten().collect(),
            Block::Quote(blocks) => blocks.iter().collect(),
            _ => Vec::new(),
        };
        std::iter::once(self).chain(inner.into_iter().flat_map(Block::descendants)).collect()
    }

    /// Its paragraphs, list items and table cells, including those of the blocks inside it.
    pub fn prose(&self) -> Vec<&[Inline]> {
        let mut found: Vec<&[Inline]> = Vec::new();
        for block in self.descendants() {
            match block {
                Block::Paragraph(text) | Block::Heading(text) => found.push(text),
                Block::List { items, .. } => found.extend(items.iter().map(Vec::as_slice)),
                Block::Table { rows, .. } => found.extend(rows.iter().flatten().map(Vec::as_slice)),
                _ => {}
            }
        }
        found
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Inline {
    Text(String),
    Code(String),
    Strong(String),
    /// Bold text that contains other markup.
    StrongMarkup(Vec<Inline>),
    Emphasis(Vec<Inline>),
    Strikethrough(Vec<Inline>),
    Link {
        url: String,
        text: Vec<Inline>,
    },
    /// `file` is relative to the page.
    Image {
        file: String,
        alt: String,
    },
    LineBreak,
}

impl Inline {
    /// The innermost pieces of a text, in reading order.
    pub fn leaves(text: &[Inline]) -> Vec<&Inline> {
        let mut found = Vec::new();
        for inline in text {
            match inline {
                Inline::StrongMarkup(text)
                | Inline::Emphasis(text)
                | Inline::Strikethrough(text)
                | Inline::Link { text, .. } => found.extend(Inline::leaves(text)),
                leaf => found.push(leaf),
            }
        }
        found
    }

    /// A text without its markup.
    pub fn plain_text(text: &[Inline]) -> String {
        let pieces = Inline::leaves(text).into_iter().map(|leaf| match leaf {
            Inline::Text(text)
            | Inline::Code(text)
            | Inline::Strong(text)
            | Inline::Image { alt: text, .. } => text.as_str(),
            _ => " ",
        });
        pieces.collect()
    }
}

/// A question with one right answer: a prediction, or a part of the quiz.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    pub text: Vec<Block>,
    pub options: Vec<Vec<Inline>>,
    /// Index of the right option.
    pub correct_option: u8,
    /// Why it is right.
    pub explanation: Vec<Block>,
    /// For each option, why it is wrong. Empty where the author has given no reason.
    pub rebuttals: Vec<Vec<Inline>>,
}

impl Question {
    /// Why this option is wrong, if the author has said so.
    pub fn rebuttal(&self, option: u8) -> Option<&[Inline]> {
        self.rebuttals.get(usize::from(option)).map(Vec::as_slice).filter(|it| !it.is_empty())
    }
}

/// A part of the diagram.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HighlightTarget {
    /// `console`
    Console,
    /// `leader`: the current leader.
    Leader,
    /// `member m1`
    Member(String),
    /// `link m1 m2`
    Link(String, String),
    /// `messages`
    Messages,
    /// `log`: the members' logs.
    Log,
    /// `quorum`: the voting members, and how many may fail.
    Quorum,
    /// `timers` of elections.
    Timers,
    /// `revision` of the store.
    Revision,
    /// `keys PREFIX`, or `keys` for all.
    Keys(String),
    /// `clock`: virtual time and how fast it runs.
    Clock,
    /// `registry`: the writes under Kubernetes' `/registry` and their authors.
    Registry,
    /// `history PREFIX`, or `history` for all keys: keys against revisions.
    History(String),
    /// `metrics`: the members' metrics and alerts.
    Metrics,
    /// `registry keys`: the paths of `/registry`.
    RegistryKeys,
    /// `registry squares`: one square for each key of `/registry`.
    RegistrySquares,
    /// `members`: the membership view.
    Membership,
    /// `inside NAME`, or `inside` for the first member: its memory and its disk.
    Inside(String),
    /// `registry sizes`: the treemap of `/registry`.
    RegistrySizes,
    /// `connections MACHINE`, or `connections` for the machine of the last request: ports and routes.
    Connections(String),
    /// `data KEY`, or `data` without a subject: snapshots and data directories.
    Data(String),
}

impl HighlightTarget {
    /// Reads a spot as lessons name it; none where there is no such part.
    pub fn parse(text: &str) -> Option<HighlightTarget> {
        let words: Vec<&str> = text.split_whitespace().collect();
        Some(match words[..] {
            ["console"] => HighlightTarget::Console,
            ["leader"] => HighlightTarget::Leader,
            ["member", name] => HighlightTarget::Member(name.into()),
            ["link", from, to] => HighlightTarget::Link(from.into(), to.into()),
            ["messages"] => HighlightTarget::Messages,
            ["log"] => HighlightTarget::Log,
            ["quorum"] => HighlightTarget::Quorum,
            ["timers"] => HighlightTarget::Timers,
            ["revision"] => HighlightTarget::Revision,
            ["keys"] => HighlightTarget::Keys(String::new()),
            ["keys", prefix] => HighlightTarget::Keys(prefix.into()),
            ["clock"] => HighlightTarget::Clock,
            ["registry"] => HighlightTarget::Registry,
            ["registry", "keys"] => HighlightTarget::RegistryKeys,
            ["registry", "squares"] => HighlightTarget::RegistrySquares,
            ["registry", "sizes"] => HighlightTarget::RegistrySizes,
            ["members"] => HighlightTarget::Membership,
            ["history"] => HighlightTarget::History(String::new()),
            ["history", prefix] => HighlightTarget::History(prefix.into()),
            ["inside"] => HighlightTarget::Inside(String::new()),
            ["inside", name] => HighlightTarget::Inside(name.into()),
            ["metrics"] => HighlightTarget::Metrics,
            ["connections"] => HighlightTarget::Connections(String::new()),
            ["connections", machine] => HighlightTarget::Connections(machine.into()),
            ["data"] => HighlightTarget::Data(String::new()),
            ["data", key] => HighlightTarget::Data(key.into()),
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spots_are_read_as_lessons_name_them() {
        assert_eq!(HighlightTarget::parse("member m1"), Some(HighlightTarget::Member("m1".into())));
        assert_eq!(
            HighlightTarget::parse(" link m1  m2 "),
            Some(HighlightTarget::Link("m1".into(), "m2".into()))
        );
        assert_eq!(HighlightTarget::parse("keys /a/"), Some(HighlightTarget::Keys("/a/".into())));
        assert_eq!(HighlightTarget::parse("keys"), Some(HighlightTarget::Keys(String::new())));
        for text in ["", "member", "moon", "leader m1", "link m1"] {
            assert_eq!(HighlightTarget::parse(text), None, "{text}");
        }
    }
}

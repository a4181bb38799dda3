//! A teacher's own demonstration or class.
//!
//! A [`Draft`] has parts, and is kept in the browser as [text](Draft::to_text). A [`Part`] changes a
//! built-in one, or follows a session. Each recorded command keeps its virtual time, so names, ids and
//! elections come out as they did. One such recording is also the [files](Part::to_files) of a lesson.

mod files;
mod from_files;
mod record;
mod stored;
#[cfg(test)]
mod tests;

use std::rc::Rc;

use primitives::Micros;
use session_input::SessionOptions;

pub use files::{Problem, Words};
pub use stored::{FILE_BYTES_MAX, LINK_PREFIX};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Draft {
    pub title: String,
    pub parts: Vec<Part>,
}

/// Steps that play on one cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Part {
    pub title: String,
    /// A lesson's id, or `PRESENTATION/PART`. That supplies the cluster, and the steps if there are none.
    pub built_in: String,
    /// 0 until the teacher has chosen them.
    pub planned_minutes: u8,
    /// The name of the scene, which replaces the options. Empty for a plain cluster.
    pub scene: String,
    /// Without machines and Kubernetes, which only a scene can have.
    pub options: SessionOptions,
    /// The script that applies a plain cluster's other settings.
    pub start: String,
    /// The index and the time of the last input that became a command, even if that was deleted.
    pub last_input: Option<(u32, Micros)>,
    pub steps: Vec<Step>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Step {
    /// Without one, the step is named after its first command.
    pub title: String,
    pub view: View,
    /// The teacher has chosen these, so they no longer follow the stage.
    pub has_own_title: bool,
    pub has_own_view: bool,
    pub commands: Vec<Command>,
    pub question: Option<Question>,
    /// Shown to the class after the step.
    pub explanation: String,
    /// The step offers the lab's own explanation.
    pub shows_why: bool,
    pub notes: String,
    /// The id of the built-in step that supplies whatever the teacher has not changed.
    pub base: String,
    pub changed: Vec<Field>,
    /// Shown on its slide.
    pub text: String,
    /// The query of an exercise's link, with its `?`.
    pub link: String,
    /// A position of the whiteboard.
    pub logs: String,
    /// A `data:` URL. It is empty if a link has left the image out.
    pub image: Option<Rc<str>>,
    /// The teacher's own versions of the lab's sentences, by the name of their slide.
    pub sentences: Vec<(String, String)>,
    /// The line of output to mark.
    pub mark: String,
    pub hides_replay: bool,
    /// The teacher has accepted another outcome than the original one.
    pub is_accepted: bool,
}

/// What a teacher can replace in a built-in step, even with nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    Text,
    Question,
    Explanation,
    Notes,
    Commands,
    Link,
    Logs,
}

impl Field {
    const ALL: [Field; 7] = [
        Field::Text,
        Field::Question,
        Field::Explanation,
        Field::Notes,
        Field::Commands,
        Field::Link,
        Field::Logs,
    ];

    fn as_str(self) -> &'static str {
        match self {
            Field::Text => "text",
            Field::Question => "question",
            Field::Explanation => "explanation",
            Field::Notes => "notes",
            Field::Commands => "commands",
            Field::Link => "link",
            Field::Logs => "logs",
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Command {
    /// The index of its input in the session.
    pub input: u32,
    pub start_ms: u64,
    /// How long the terminal is busy with it. 0 if it was not recorded: it then has no time of its own.
    pub busy_ms: u64,
    pub text: String,
    /// A check that also holds if a learner clicks in place of typing. May be empty.
    pub effect: String,
    /// It succeeded when it was recorded, so a learner's failure does not count.
    pub must_succeed: bool,
    /// The checksum of what it printed then.
    pub output_hash: Option<u16>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Question {
    pub text: String,
    pub options: Vec<String>,
    /// The index of the right option.
    pub answer: Option<usize>,
}

impl Question {
    /// The limits of the lesson format.
    pub const OPTIONS_MIN: usize = 2;
    pub const OPTIONS_MAX: usize = 6;
}

/// The views that a lesson can open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum View {
    #[default]
    Cluster,
    Members,
    Log,
    Keys,
    History,
    Inside,
    Connections,
    Data,
    Metrics,
    Kubernetes,
    Squares,
    Registry,
    Writes,
}

impl View {
    pub const ALL: [View; 13] = [
        View::Kubernetes,
        View::Squares,
        View::Registry,
        View::Writes,
        View::Cluster,
        View::Members,
        View::Log,
        View::Keys,
        View::History,
        View::Inside,
        View::Connections,
        View::Data,
        View::Metrics,
    ];

    /// Its name in a step's `picture`, and in a stored draft.
    pub fn as_str(self) -> &'static str {
        match self {
            View::Cluster => "quorum",
            View::Members => "members",
            View::Log => "log",
            View::Keys => "keys",
            View::History => "history",
            View::Inside => "inside",
            View::Connections => "connections",
            View::Data => "data",
            View::Metrics => "metrics",
            View::Kubernetes => "console",
            View::Squares => "registry squares",
            View::Registry => "registry keys",
            View::Writes => "registry",
        }
    }

    pub fn from_name(name: &str) -> Option<View> {
        View::ALL.into_iter().find(|view| view.as_str() == name)
    }

    pub fn needs_kubernetes(self) -> bool {
        matches!(self, View::Kubernetes | View::Squares | View::Registry | View::Writes)
    }
}

/// Whether a command is played without being shown. The page itself reseeds before a first fault.
pub fn is_hidden(command: &str) -> bool {
    command.starts_with("lab reseed ")
}

impl Draft {
    /// The draft of one recording.
    pub fn of_recording(mut part: Part) -> Draft {
        Draft { title: std::mem::take(&mut part.title), parts: vec![part] }
    }

    pub fn steps(&self) -> impl Iterator<Item = &Step> {
        self.parts.iter().flat_map(|it| &it.steps)
    }

    /// Its one recording under the draft's title, if a lesson can hold all of the draft.
    pub fn to_lesson(&self) -> Option<Part> {
        let [part] = &self.parts[..] else { return None };
        let is_plain = |step: &Step| {
            let texts = [&step.base, &step.text, &step.link, &step.logs, &step.mark];
            step.is_recorded()
                && texts.iter().all(|it| it.is_empty())
                && step.image.is_none()
                && step.sentences.is_empty()
                && !step.hides_replay
        };
        let is_lesson = part.built_in.is_empty() && part.steps.iter().all(is_plain);
        Some(Part { title: self.title.clone(), ..part.clone() })
            .filter(|it| is_lesson && it.problem().is_none())
    }
}

impl Step {
    /// Whether it has commands, and each has its time.
    pub fn is_recorded(&self) -> bool {
        !self.commands.is_empty() && self.commands.iter().all(|it| it.busy_ms > 0)
    }

    pub fn has_own(&self, field: Field) -> bool {
        self.base.is_empty() || self.changed.contains(&field)
    }

    /// The commands that the class sees.
    pub fn shown_commands(&self) -> impl Iterator<Item = &Command> {
        self.commands.iter().filter(|it| !is_hidden(&it.text))
    }

    /// The title, or else the beginning of the first command, without its `--flag=value` words.
    pub fn shown_title(&self) -> String {
        let command =
            self.shown_commands().next().map_or("", Command::first_line).trim_end_matches(" &");
        let is_setting = |word: &&str| word.starts_with("--") && word.contains('=');
        let command = Vec::from_iter(command.split(' ').filter(|it| !is_setting(it))).join(" ");
        match files::to_one_line(&self.title) {
            title if title.is_empty() && command.chars().count() > 60 => {
                command.chars().take(59).chain(['\u{2026}']).collect()
            }
            title if title.is_empty() => command,
            title => title,
        }
    }
}

impl Command {
    /// Its first line that is not a comment.
    fn first_line(&self) -> &str {
        let mut lines = self.text.lines().map(str::trim);
        lines.find(|line| !line.is_empty() && !line.starts_with('#')).unwrap_or_default()
    }
}

impl Part {
    /// Joins a step with the one before it. No text of the teacher's is lost, so two steps that both
    /// have a question stay apart.
    pub fn merge_with_previous(&mut self, at: usize) {
        if !self.can_merge(at) {
            return;
        }
        let later = self.steps.remove(at);
        let step = &mut self.steps[at - 1];
        let join = |first: &str, second: &str, separator| {
            Vec::from_iter([first, second].into_iter().filter(|it| !it.is_empty())).join(separator)
        };

        // The later step shows the outcome of both.
        if step.has_own_title && later.has_own_title {
            step.title = join(&step.title, &later.title, " / ");
        } else if !step.has_own_title && !later.title.is_empty() {
            (step.title, step.has_own_title) = (later.title, later.has_own_title);
        }
        if later.has_own_view || !step.has_own_view {
            (step.view, step.has_own_view) = (later.view, later.has_own_view);
        }
        step.commands.extend(later.commands);
        step.question = step.question.take().or(later.question);
        step.explanation = join(&step.explanation, &later.explanation, "\n");
        step.notes = join(&step.notes, &later.notes, "\n");
        step.shows_why |= later.shows_why;
    }

    pub fn can_merge(&self, at: usize) -> bool {
        let pair = self.steps.get(at.wrapping_sub(1)).zip(self.steps.get(at));
        let is_own = |it: &Step| it.is_recorded() && it.text.is_empty() && it.image.is_none();
        pair.is_some_and(|(first, second)| {
            is_own(first)
                && is_own(second)
                && (first.question.is_none() || second.question.is_none())
        })
    }
}

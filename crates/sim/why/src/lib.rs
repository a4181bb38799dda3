//! Answers **Why?**: turns the recorded [`Facts`] of a run into a short chain of steps, and names
//! the inputs that are to blame.
//!
//! An input is blamed only if the session would have gone differently without it. `model` decides
//! that for faults, and `crates/lab/lab/tests/why` checks it by replaying sessions without them.
//! `diagnosis` finds mistakes on the machines, from their present state and their files' history.
//! Where the facts do not explain an outcome, the explanation says so.
//!
//! Every `Display` is English. The page translates each [`Sentence`], which has no final full stop.

mod access;
mod advice;
mod alarms;
mod command;
mod control_plane;
mod curl;
mod diagnosis;
mod draft;
mod election;
mod errors;
pub mod health;
pub mod inspection;
mod interventions;
mod keys;
mod kubectl;
pub mod markup;
mod member;
mod membership;
mod message;
mod model;
mod narration;
mod output;
mod reads;
mod refusal;
mod remarks;
mod replay;
mod request;
mod rounds;
mod servers;
mod step_order;
mod unavailable;
mod v2;

use std::fmt::{self, Display};

pub use primitives::Sentence;
use primitives::{Micros, fill};
pub use timeline::facts::{ClusterState, Facts, MemberState, Timer, TypedLine};
pub use timeline::sequence::ProcessState;

use draft::Draft;
pub use message::Message;
pub use narration::{has_slow_disk, narrate, was_refused};
pub use output::answer;
pub use replay::{replay, replay_election, replay_step};
use timeline::facts::MemberIndex;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Question {
    /// The latest command that can be explained.
    LastCommand,
    /// The command that this text ran between these times.
    Command {
        text: String,
        began_us: Micros,
        ended_us: Micros,
    },
    Leader,
    Member(String),
    Key(Vec<u8>),
    /// Without a term, the entry is the one in the most advanced log.
    Entry {
        index: u64,
        term: Option<u64>,
    },
    Alarm,
    ControlPlane,
}

impl Question {
    /// Parses the words after `lab why`.
    ///
    /// # Errors
    /// With the usage, in one line.
    pub fn parse(words: &[&str]) -> Result<Question, String> {
        Ok(match *words {
            [] => Question::LastCommand,
            ["leader"] => Question::Leader,
            ["kubernetes"] => Question::ControlPlane,
            ["alarm"] => Question::Alarm,
            ["member", name] => Question::Member(name.into()),
            ["key", key] => Question::Key(key.into()),
            ["entry", index] => {
                let index = index.parse().map_err(|_| format!("'{index}' is not a log index"))?;
                Question::Entry { index, term: None }
            }
            _ => {
                return Err(format!(
                    "why takes nothing, leader, alarm, kubernetes, member NAME, key KEY or entry INDEX, not '{}'",
                    words.join(" ")
                ));
            }
        })
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Explanation {
    pub question: Sentence,
    /// The root causes, and then their result.
    pub summary: Vec<Sentence>,
    /// False if the facts do not tell.
    pub is_known: bool,
    /// In order of time.
    pub steps: Vec<Step>,
    /// The blamed inputs, in order of time.
    pub causes: Vec<TypedLine>,
    /// For a write.
    pub effect: Option<(Effect, Sentence)>,
    pub check: Option<Check>,
    /// The line that it is about.
    pub command: Option<TypedLine>,
    pub repair: Option<Repair>,
    /// The members' names, by index.
    pub names: Vec<String>,
}

/// Whether a write took effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    Yes,
    /// It did not, and never will.
    No,
    /// It has not so far, but still may.
    Undecided,
}

impl Effect {
    pub fn as_str(self) -> &'static str {
        match self {
            Effect::Yes => "yes",
            Effect::No => "no",
            Effect::Undecided => "undecided",
        }
    }
}

/// The command that would show the cause on a real cluster.
#[derive(Clone, Debug, PartialEq)]
pub struct Check {
    pub command: String,
    /// With `{0}` for the command.
    pub text: Sentence,
}

/// The commands that would undo the cause. The lab never runs them unasked.
#[derive(Clone, Debug, PartialEq)]
pub struct Repair {
    /// For the console at which the user is.
    pub commands: Vec<String>,
    /// The failed command, corrected if the mistake is in it.
    pub retry: Option<String>,
    /// What it would cost on a real cluster.
    pub destroys: Option<Sentence>,
}

/// What a step shows in place of the members: the way of a request, and the files that matter.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Exhibit {
    /// Programs, addresses and files, from the client to the broken link.
    pub chain: Vec<(String, LinkState)>,
    pub excerpts: Vec<Excerpt>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkState {
    Works,
    /// Because of a later link.
    Fails,
    Down,
    Unreachable,
    Missing,
    Denied,
    Rejected,
    Misconfigured,
    Outdated,
    NoQuorum,
    OtherCluster,
    Empty,
    NotInUse,
    Stale,
}

impl LinkState {
    pub fn label(self) -> Sentence {
        match self {
            LinkState::Works => fill("works", &[]),
            LinkState::Fails => fill("fails", &[]),
            LinkState::Down => fill("not running", &[]),
            LinkState::Unreachable => fill("no connection", &[]),
            LinkState::Missing => fill("missing", &[]),
            LinkState::Denied => fill("permission denied", &[]),
            LinkState::Rejected => fill("TLS fails", &[]),
            LinkState::Misconfigured => fill("invalid", &[]),
            LinkState::Outdated => fill("old settings", &[]),
            LinkState::NoQuorum => fill("no quorum", &[]),
            LinkState::OtherCluster => fill("another cluster", &[]),
            LinkState::Empty => fill("started empty", &[]),
            LinkState::NotInUse => fill("not in use", &[]),
            LinkState::Stale => fill("cache is stale", &[]),
        }
    }
}

/// The lines of a file that matter, as the program has read them.
#[derive(Clone, Debug, PartialEq)]
pub struct Excerpt {
    pub machine: String,
    pub path: String,
    pub lines: Vec<ExcerptLine>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct ExcerptLine {
    /// From 1.
    pub number: usize,
    pub text: String,
    pub note: LineNote,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineNote {
    Related,
    Changed,
    Wrong,
    /// The running program has not read it.
    Ignored,
    MustHoldData,
    /// The program has read it, but the file no longer has it.
    Replaced,
}

impl Excerpt {
    /// Keeps the lines in order. A line's first note stays, unless it says nothing.
    fn insert(&mut self, line: ExcerptLine) {
        match self.lines.binary_search_by_key(&line.number, |it| it.number) {
            Ok(at) if self.lines[at].note == LineNote::Related => self.lines[at] = line,
            Ok(_) => {}
            Err(at) => self.lines.insert(at, line),
        }
    }
}

impl LineNote {
    pub fn label(self) -> Option<Sentence> {
        Some(match self {
            LineNote::Related => return None,
            LineNote::Changed => fill("you changed this", &[]),
            LineNote::Wrong => fill("check this", &[]),
            LineNote::Replaced => fill("an earlier version", &[]),
            LineNote::Ignored => fill("not in effect", &[]),
            LineNote::MustHoldData => fill("must contain the data directory", &[]),
        })
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    pub text: Sentence,
    pub detail: Option<Sentence>,
    pub state: ClusterState,
    /// The instant before, from which the step's picture moves on.
    pub before: ClusterState,
    pub marks: Vec<Mark>,
    pub exhibit: Option<Exhibit>,
}

/// Something that a step's picture highlights.
#[derive(Clone, Debug, PartialEq)]
pub enum Mark {
    Message {
        from: MemberIndex,
        to: MemberIndex,
        message: Message,
        is_lost: bool,
    },
    /// The client's request, and the member that it is for.
    Client {
        program: &'static str,
        request: String,
        member: Option<MemberIndex>,
        tone: Tone,
    },
    /// Replaces "OK" on the step's reply, which has no error but lacks what the user asked for.
    Caveat(Sentence),
    Votes {
        candidate: MemberIndex,
        granted: Vec<MemberIndex>,
        needed: usize,
        is_pre_vote: bool,
    },
    Entry {
        member: MemberIndex,
        index: u64,
        note: Option<Sentence>,
    },
    /// One of the two entries of a failed comparison. It may be one that the member lacks.
    Compared {
        member: MemberIndex,
        index: u64,
    },
    /// The leader's next index for a follower, and where a rejection has moved it from.
    NextIndex {
        follower: MemberIndex,
        index: u64,
        earlier: Option<u64>,
    },
    /// The sentence is about this member.
    Subject(MemberIndex),
    /// The sentence tells of this change, so no earlier step of the same instant shows it.
    Change(MemberIndex, Change),
    /// A few words beside a member.
    Note(MemberIndex, Sentence),
    /// This member's timer has just run out. The others' are in the step's state.
    Race {
        first: MemberIndex,
        timeout_us: Micros,
    },
    Caption(Sentence),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// With its term and its vote.
    Role,
    Log,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    Request,
    Reply,
    Vote,
    Refused,
    Lost,
}

pub fn explain(facts: &Facts, question: &Question) -> Explanation {
    let mut draft = Draft::with_diagnosis(facts);
    match question {
        Question::LastCommand => command::explain_last(&mut draft),
        Question::Command { text, began_us, ended_us } => {
            command::explain_line(&mut draft, text, *began_us, *ended_us);
        }
        Question::Leader => election::explain(&mut draft),
        Question::Member(name) => member::explain(&mut draft, name),
        Question::Key(key) => keys::explain_key(&mut draft, key),
        Question::Entry { index, term } => member::explain_entry(&mut draft, *index, *term),
        Question::ControlPlane => control_plane::explain(&mut draft),
        Question::Alarm => crate::alarms::explain_alarm(&mut draft),
    }
    draft.add_repair();
    draft.finish()
}

/// `1.2 s`, or `40 ms` below a tenth of a second.
pub fn format_seconds(us: Micros) -> String {
    let tenths = (us + 50_000) / 100_000;
    match us {
        1..95_000 => format!("{} ms", us.div_ceil(1000)),
        _ => format!("{}.{} s", tenths / 10, tenths % 10),
    }
}

impl Explanation {
    /// The files of all steps, each once.
    pub fn excerpts(&self) -> Vec<Excerpt> {
        let mut all: Vec<Excerpt> = Vec::new();
        for excerpt in self.steps.iter().flat_map(|it| &it.exhibit).flat_map(|it| &it.excerpts) {
            match all
                .iter_mut()
                .find(|it| (&it.machine, &it.path) == (&excerpt.machine, &excerpt.path))
            {
                Some(known) => excerpt.lines.iter().cloned().for_each(|line| known.insert(line)),
                None => all.push(excerpt.clone()),
            }
        }
        all
    }

    pub fn summary_text(&self, render: impl Fn(&Sentence) -> String) -> String {
        // Only a tip of the console brings its own punctuation.
        let finish =
            |text: String| if text.ends_with(['.', '?', '。', '？']) { text } else { text + "." };
        Vec::from_iter(self.summary.iter().map(|sentence| finish(render(sentence)))).join(" ")
    }
}

impl Display for Explanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut text = String::new();
        self.write_markup(&mut text)?;
        f.write_str(&markup::unescape(&text))
    }
}

impl Explanation {
    fn write_markup(&self, f: &mut dyn fmt::Write) -> fmt::Result {
        writeln!(f, "{}\n{}", self.question, self.summary_text(ToString::to_string))?;
        for (at, step) in self.steps.iter().enumerate() {
            let time = format!(
                "{}.{:03}",
                step.state.time_us / 1_000_000,
                step.state.time_us / 1000 % 1000
            );
            writeln!(f, "{}{time:>9} s  {}", if at == 0 { "\n" } else { "" }, step.text)?;
            step.detail.iter().try_for_each(|detail| writeln!(f, "{:15}{detail}", ""))?;
        }

        for Excerpt { machine, path, lines } in &self.excerpts() {
            writeln!(f, "\n{path} on {machine}")?;
            for ExcerptLine { number, text, note } in lines {
                let note = note.label().map(|it| format!("   <- {it}")).unwrap_or_default();
                writeln!(f, "{number:>5}  {text}{note}")?;
            }
        }

        if let Some(Repair { commands, retry, destroys }) = &self.repair {
            writeln!(f, "\nTo repair it:")?;
            let corrected = retry
                .iter()
                .filter(|it| self.command.as_ref().is_some_and(|own| own.command != **it));
            commands.iter().chain(corrected).try_for_each(|command| writeln!(f, "  {command}"))?;
            destroys.iter().try_for_each(|text| writeln!(f, "{text}."))?;
        }

        if self.effect.is_some() || self.check.is_some() {
            writeln!(f)?;
        }
        self.effect.iter().try_for_each(|(_, text)| writeln!(f, "Was it written? {text}."))?;
        self.check.iter().try_for_each(|check| writeln!(f, "On a real cluster, {}.", check.text))
    }
}

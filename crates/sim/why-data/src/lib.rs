//! The questions and the answers of **Why?**, and what a machine reports for them. Crates `why` and
//! `diagnosis` produce the answers.
//!
//! Every `Display` is English. The page translates each [`Sentence`], which has no final full stop.

pub mod inspection;
pub mod markup;
mod message;
mod repair;
pub mod survey;

use std::fmt::{self, Display};

pub use message::{Message, format_range};
use primitives::{Micros, Sentence, fill};
pub use repair::{Answer, Inquiry, Proposal, Repair};
use timeline::facts::{ClusterState, Link, MemberIndex, TypedLine};
use timeline::sequence::ProcessState;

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

#[derive(Clone, Debug, Default, PartialEq)]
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
    /// Its trial turns it into `repair` or `withheld`.
    pub proposal: Option<Proposal>,
    pub repair: Option<Repair>,
    /// Why the proposed repair is not offered.
    pub withheld: Option<Sentence>,
    /// Other faults, which have not caused this result. They get no blame and no repair.
    pub also_wrong: Vec<Sentence>,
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

/// What a step shows in place of the members: the way of a request, and the files that matter.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Exhibit {
    /// Programs, addresses and files, from the client to the broken link.
    pub chain: Vec<ChainLink>,
    pub excerpts: Vec<Excerpt>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct ChainLink {
    pub name: String,
    pub state: LinkState,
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
    pub fn insert(&mut self, line: ExcerptLine) {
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

impl Step {
    pub fn detail(&mut self, detail: Sentence) -> &mut Step {
        self.detail = Some(detail);
        self
    }

    pub fn mark(&mut self, mark: Mark) -> &mut Step {
        self.marks.push(mark);
        self
    }

    pub fn about(&mut self, member: MemberIndex) -> &mut Step {
        self.mark(Mark::Subject(member))
    }

    pub fn changes(&mut self, member: MemberIndex, change: Change) -> &mut Step {
        self.about(member).mark(Mark::Change(member, change))
    }

    /// A message, which is drawn as lost if its link is cut or its receiver is not running.
    pub fn message(&mut self, (from, to): Link, message: Message) -> &mut Step {
        let is_lost = !self.is_running(to) || self.state.cuts.contains(&(from, to));
        if from != to {
            self.marks.push(Mark::Message { from, to, message, is_lost });
        }
        self
    }

    pub fn is_running(&self, member: MemberIndex) -> bool {
        let member = self.state.members.get(usize::from(member));
        member.is_some_and(|it| it.process == ProcessState::Running)
    }

    pub fn typed(&mut self, line: Option<&TypedLine>) -> &mut Step {
        self.detail = line
            .map(|line| fill("By `{0}`", &[&markup::quote(line.command.as_bytes())]))
            .or(self.detail.take());
        self
    }

    /// Whether it only points at the member that the user has acted on, if at anything.
    pub fn is_about_input(&self) -> bool {
        self.marks.iter().all(|mark| matches!(mark, Mark::Caption(_) | Mark::Subject(_)))
    }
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
        self.withheld.iter().try_for_each(|text| writeln!(f, "\n{text}."))?;

        if !self.also_wrong.is_empty() {
            writeln!(f, "\nAlso wrong:")?;
            self.also_wrong.iter().try_for_each(|text| writeln!(f, "  {text}."))?;
        }

        if self.effect.is_some() || self.check.is_some() {
            writeln!(f)?;
        }
        self.effect.iter().try_for_each(|(_, text)| writeln!(f, "Was it written? {text}."))?;
        self.check.iter().try_for_each(|check| writeln!(f, "On a real cluster, {}.", check.text))
    }
}

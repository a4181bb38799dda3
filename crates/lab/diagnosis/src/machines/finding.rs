//! A broken link, with the inputs that broke it, the lines that show it, and its repair.

use host_query::command_line::{self, quote};
use primitives::Micros;
use timeline::facts::{HostId, TypedLine};
use why_data::inspection::Change;
use why_data::{ChainLink, Check, Excerpt, ExcerptLine};

use super::files::Line;
use super::{Machine, Program};
use crate::{Cause, LineNote, LinkState, Probe, Sentence, code, fill, texts};

#[derive(Clone, Debug, Default)]
pub(crate) struct Finding {
    pub(crate) text: Sentence,
    /// Further sentences of the summary.
    pub(crate) notes: Vec<Sentence>,
    /// The words of the program that failed.
    pub(crate) error: String,
    pub(crate) causes: Vec<Blame>,
    /// The positions of the world's faults that are to blame too.
    pub(crate) faults: Vec<usize>,
    pub(crate) excerpts: Vec<Excerpt>,
    /// From the client to the broken link.
    pub(crate) chain: Vec<ChainLink>,
    pub(crate) check: Option<Check>,
    pub(crate) fix: Option<Fix>,
    /// The user has simply stopped a member, which the world's own fault tells as well.
    pub(crate) is_plain_stop: bool,
    /// Its causes and notes say enough, so the summary leaves out its text.
    pub(crate) is_implied: bool,
    /// It only repeats the program's error.
    pub(crate) is_bare_error: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Blame {
    pub(crate) time_us: Micros,
    pub(crate) line: Option<TypedLine>,
    pub(crate) text: Sentence,
    /// That a file or a process exists is a part of the story, but says nothing by itself.
    pub(crate) is_creation: bool,
}

/// A part of a repair.
#[derive(Clone, Debug, Default)]
pub(crate) struct Fix {
    pub(super) commands: Vec<Command>,
    /// A typed line, a part of it, and the text to put in its place.
    pub(super) corrections: Vec<(TypedLine, command_line::Change)>,
    /// They follow the commands of all fixes.
    pub(super) restarts: Vec<(HostId, Restart)>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Command {
    /// `None` for the user's own console.
    pub(super) machine: Option<HostId>,
    pub(super) text: String,
    /// The file that it edits.
    pub(super) edits: Option<String>,
    /// Its words after `etcdctl`. Several findings may ask different members for the same change.
    pub(super) member_change: Option<String>,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Restart {
    Unit(String),
    /// The kubelet replaces the pod of a changed manifest by itself.
    Manifest,
    /// A new kubelet does not wait for the back-off of the old one.
    Kubelet,
    Container(String),
    Line(TypedLine),
    /// Nothing is restarted, but the members need time for an election.
    Cluster,
}

impl Fix {
    /// A command for the user's own console.
    pub(crate) fn at_console(command: String) -> Fix {
        Fix::of(Command { text: command, ..Command::default() })
    }

    pub(crate) fn on(machine: Machine<'_>, command: String) -> Fix {
        Fix::of(Command { machine: Some(machine.index), text: command, ..Command::default() })
    }

    pub(super) fn of(command: Command) -> Fix {
        Fix { commands: vec![command], ..Fix::default() }
    }

    pub(super) fn restart(machine: Machine<'_>, restart: Restart) -> Fix {
        Fix { restarts: vec![(machine.index, restart)], ..Fix::default() }
    }

    pub(crate) fn wait() -> Fix {
        Fix { restarts: vec![(HostId::FIRST, Restart::Cluster)], ..Fix::default() }
    }

    pub(crate) fn and(mut self, later: Fix) -> Fix {
        self.commands.extend(later.commands);
        self.corrections.extend(later.corrections);
        self.restarts.extend(later.restarts);
        self
    }
}

impl Finding {
    /// `link` is the broken one: a program, an address or a file.
    pub(crate) fn new(link: &str, state: LinkState, text: Sentence) -> Finding {
        Finding { text, chain: vec![ChainLink { name: link.into(), state }], ..Finding::default() }
    }

    pub(crate) fn with_fix(self, fix: Option<Fix>) -> Finding {
        Finding { fix, ..self }
    }

    /// The repair needs a further part. If that is not known, there is no repair.
    pub(super) fn also_needs(&mut self, fix: Option<Fix>) {
        self.fix = self.fix.take().zip(fix).map(|(own, later)| own.and(later));
    }

    /// Whether it shows a line with one of these lower-case words.
    pub(crate) fn shows(&self, words: &[&str]) -> bool {
        let mut lines =
            self.excerpts.iter().flat_map(|it| &it.lines).map(|it| it.text.to_lowercase());
        lines.any(|line| words.iter().any(|it| line.contains(it)))
    }

    /// The same, or a line that is wrong by itself.
    pub(super) fn concerns(&self, words: &[&str]) -> bool {
        self.shows(words)
            || self.excerpts.iter().flat_map(|it| &it.lines).any(|it| it.note == LineNote::Wrong)
    }

    pub(super) fn with_note(mut self, note: Sentence) -> Finding {
        self.notes.push(note);
        self
    }

    /// `text` has `{0}` for the command.
    pub(super) fn with_check(mut self, command: &str, text: &'static str) -> Finding {
        let text = fill(text, &[&code(command)]);
        self.check.get_or_insert(Check { text, command: command.into() });
        self
    }

    pub(super) fn with_log(mut self, command: &str, machine: Machine<'_>) -> Finding {
        let text = fill("`{0}` on {1} shows the error", &[&code(command), &machine.name()]);
        self.check.get_or_insert(Check { text, command: command.into() });
        self
    }

    pub(super) fn with_probe(mut self, probe: Probe) -> Finding {
        self.check.get_or_insert_with(|| probe.check());
        self
    }

    pub(crate) fn with_error(mut self, error: &str) -> Finding {
        if self.error.is_empty() {
            self.error = error.into();
        }
        self
    }

    /// A link has one recorded error, which may be about the certificate of its other end.
    pub(crate) fn with_tls_error(self, error: &str) -> Finding {
        let after = |cause: Cause| cause.subject(error)?.split(' ').next();
        let host = after(Cause::CertificateHost).or_else(|| after(Cause::CertificateWithoutHost));
        let is_other = host.is_some_and(|host| !self.text.values.iter().any(|it| it == host));
        if is_other { self } else { self.with_error(error) }
    }

    /// The state of the link that it is about.
    pub(crate) fn state(&self) -> Option<LinkState> {
        self.chain.last().map(|it| it.state)
    }

    pub(crate) fn has_link(&self, states: &[LinkState]) -> bool {
        self.chain.iter().any(|it| states.contains(&it.state))
    }

    /// Puts a link that depends on the broken one in front of the chain.
    pub(crate) fn behind(mut self, link: &str, state: LinkState) -> Finding {
        if self.chain.first().is_none_or(|it| it.name != link) {
            self.chain.insert(0, ChainLink { name: link.into(), state });
        }
        self
    }

    pub(super) fn blame_input(&mut self, time_us: Micros, line: &TypedLine, text: Sentence) {
        self.add_blame(time_us, Some(line), text, false);
    }

    pub(super) fn blame_change(&mut self, change: &Change, text: Sentence) {
        self.add_blame(change.time_us, change.author.line(), text, false);
    }

    /// Blames a run of a program, such as `systemctl stop`.
    pub(super) fn blame_run(&mut self, program: Program<'_>, text: Sentence) {
        self.add_blame(program.run.began_us, program.run.author.line(), text, false);
    }

    pub(super) fn blame_start(&mut self, server: Program<'_>) {
        let text = fill("You started {0}", &[&server.label()]);
        self.add_blame(server.run.began_us, server.run.author.line(), text, true);
    }

    /// Blames the change that created a file.
    pub(super) fn blame_creation(&mut self, machine: Machine<'_>, change: &Change) {
        let text = fill("`{0}` was written on {1}", &[&code(&change.path), &machine.name()]);
        self.add_blame(change.time_us, change.author.line(), text, true);
    }

    fn add_blame(
        &mut self,
        time_us: Micros,
        line: Option<&TypedLine>,
        text: Sentence,
        is_creation: bool,
    ) {
        let line = line.cloned();
        if !self.causes.iter().any(|it| it.line == line && it.text == text) {
            self.causes.push(Blame { time_us, line, text, is_creation });
        }
    }

    /// Shows a line of a file. Its `number` counts from 1.
    pub(super) fn show(
        &mut self,
        machine: Machine<'_>,
        path: &str,
        Line { number, text }: Line<'_>,
        note: LineNote,
    ) {
        let is_it = |it: &Excerpt| it.path == path && it.machine == machine.name();
        if !self.excerpts.iter().any(is_it) {
            let machine = machine.name().into();
            self.excerpts.push(Excerpt { machine, path: path.into(), lines: Vec::new() });
        }
        let is_present = machine.text(path).lines().any(|it| it == text);
        let note = if is_present { note } else { LineNote::Replaced };
        let line = ExcerptLine { number, text: text.into(), note };
        self.excerpts.iter_mut().filter(|it| is_it(it)).for_each(|it| it.insert(line.clone()));
    }

    /// The command that shows a file on a real machine.
    pub(super) fn with_listing(self, path: &str) -> Finding {
        let command = format!("ls -ld {}", quote(path));
        self.with_check(&command, texts("`{0}` shows whether it exists, and its owner"))
    }
}

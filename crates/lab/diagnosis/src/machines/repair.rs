//! Turns the fixes of all findings into one proposed repair, and writes commands for them.

use host_query::command_line::quote_remote;
use timeline::facts::{HostId, TypedLine};
use why_data::{Proposal, Repair};

use super::files::is_within;
use super::finding::{Command, Restart};
use super::{Fix, Machine, Machines};
use crate::Sentence;
pub(super) use host_query::command_line::quote;

/// A restarted member has joined its cluster after this time, and an API server is ready again.
const UNIT_WAIT_S: u32 = 8;
const ETCD_POD_WAIT_S: u32 = 20;
const POD_WAIT_S: u32 = 30;

/// These commands of etcdctl run until they are interrupted.
const ENDLESS_VERBS: [&str; 4] = ["watch", "lock", "elect", "lease keep-alive"];

/// The files of a package, whose next update would undo an edit.
const PACKAGE_DIRS: [&str; 2] = ["/usr/lib", "/lib"];

/// The repair of one explanation, while that is being built.
#[derive(Default)]
pub(crate) struct Plan {
    /// One for each thing that is broken. A repair is offered only if all are known.
    pub(crate) fixes: Vec<Option<Fix>>,
    /// The question is about something that does not work.
    pub(crate) is_wanted: bool,
    /// Running the command again would not show whether the repair has helped.
    pub(crate) skips_retry: bool,
    /// The machine and the command, if only a part of the line is to be repeated.
    pub(crate) retry: Option<(HostId, String)>,
    /// The rest of the line must not be repeated, even with a correction.
    pub(crate) shares_line: bool,
    /// That of the program which the question is about.
    pub(crate) verb: String,
    /// That program is a server.
    pub(crate) is_server: bool,
    /// It has succeeded, but its result is a surprise.
    pub(crate) has_succeeded: bool,
}

impl Plan {
    /// `failed` is the line that the explanation is about.
    pub(crate) fn assemble(
        self,
        machines: &Machines<'_>,
        failed: Option<&TypedLine>,
        faults: &[Sentence],
    ) -> Option<Proposal> {
        let fixes: Vec<Fix> = self.fixes.into_iter().collect::<Option<_>>()?;
        let fix = fixes.into_iter().reduce(Fix::and).filter(|_| self.is_wanted)?;
        let failed = failed.filter(|_| !self.skips_retry);
        let console = Console::find(machines, failed);

        let mut commands: Vec<String> = Vec::new();
        let mut changes = Vec::new();
        for command in fix.commands.iter().cloned().chain(restart_commands(&fix, failed)) {
            let Command { machine, text, edits, member_change } = command;
            if edits.is_some_and(|path| PACKAGE_DIRS.iter().any(|dir| is_within(&path, dir))) {
                return None;
            }
            let line = console.line(machine, text);
            let is_done = commands.contains(&line)
                || member_change.as_ref().is_some_and(|it| changes.contains(it));
            if !is_done || line.starts_with("sleep") {
                commands.push(line);
                changes.extend(member_change);
            }
        }

        let has_added = changes.iter().any(|it| it.starts_with("member add"));
        let failed = failed.filter(|_| !has_added || self.verb != "member add");
        let is_corrected = failed.is_some_and(|it| corrected(&fix, it, &it.command) != it.command);
        let retry = match (failed, self.retry) {
            (Some(line), Some((machine, part))) if self.shares_line && is_corrected => {
                let text = Some(corrected(&fix, line, &part)).filter(|it| *it != part)?;
                Some(console.line(Some(machine).filter(|it| *it != console.machine.index), text))
            }
            (Some(_), Some((machine, part))) if !is_corrected => {
                Some(console.line(Some(machine), part))
            }
            _ => failed.map(|it| corrected(&fix, it, &it.command)),
        };
        (is_corrected || !commands.is_empty()).then_some(())?;

        let repair = Repair { commands, retry, destroys: None };
        let is_endless = self.is_server || ENDLESS_VERBS.contains(&&*self.verb);
        let restarts = fix.restarts.iter().filter(|it| it.1 != Restart::Cluster);
        Some(Proposal {
            trial: super::trial::write(machines, &repair, &fix.restarts, is_endless),
            may_end_member: self.verb == "member remove" || repair.commands.is_empty(),
            repair,
            restarted: restarts.map(|it| it.0).collect(),
            faults: faults.into(),
            needs_result: self.has_succeeded,
        })
    }
}

/// `text` is a line, or a part of it.
fn corrected(fix: &Fix, line: &TypedLine, text: &str) -> String {
    let own = fix.corrections.iter().filter(|(own, _)| own == line);
    own.fold(text.to_string(), |text, (_, change)| {
        change.candidates(&text).into_iter().next().unwrap_or(text)
    })
}

/// The restarts of a repair, with their machines, and the waits until they have taken effect.
fn restart_commands(fix: &Fix, failed: Option<&TypedLine>) -> Vec<Command> {
    // An API server must find the new etcd running, and a kubelet the new API server.
    let phase = |restart: &Restart| match restart {
        Restart::Container(_) => 1,
        Restart::Kubelet => 2,
        _ => 0,
    };
    let mut restarts = fix.restarts.clone();
    restarts.sort_by_key(|(_, restart)| phase(restart));

    let at_console = |text| Command { text, ..Command::default() };
    let mut commands = Vec::new();
    let mut wait_s = 0;
    let mut last_phase = 0;
    for (machine, restart) in restarts {
        if phase(&restart) > last_phase && wait_s > 0 {
            commands.push(at_console(format!("sleep {}", wait_s.min(ETCD_POD_WAIT_S))));
            wait_s = 0;
        }
        last_phase = phase(&restart);

        let mut run =
            |text| commands.push(Command { machine: Some(machine), text, ..Command::default() });
        wait_s = wait_s.max(match restart {
            Restart::Unit(name) => {
                let name = name.trim_end_matches(".service");
                run("systemctl daemon-reload".into());
                run(format!("systemctl restart --no-block {name}"));
                if name == "etcd" { UNIT_WAIT_S } else { POD_WAIT_S }
            }
            Restart::Kubelet => {
                run("systemctl restart --no-block kubelet".into());
                POD_WAIT_S
            }
            Restart::Container(name) => {
                run(format!("crictl ps -q --name '^{name}$' | xargs -r crictl stop"));
                POD_WAIT_S
            }
            Restart::Manifest => POD_WAIT_S,
            Restart::Cluster => UNIT_WAIT_S,
            // The retry starts this one.
            Restart::Line(line) if Some(&line) == failed => 0,
            Restart::Line(line) => {
                commands.push(at_console(corrected(fix, &line, &line.command)));
                UNIT_WAIT_S
            }
        });
    }
    commands.extend((wait_s > 0).then(|| at_console(format!("sleep {wait_s}"))));
    commands
}

/// The console at which the user would type a repair.
struct Console<'m> {
    machine: Machine<'m>,
    needs_sudo: bool,
}

impl<'m> Console<'m> {
    fn find(machines: &'m Machines<'_>, failed: Option<&TypedLine>) -> Console<'m> {
        let latest = machines.iter().max_by_key(|it| it.lines.first().map(|it| it.typed.time_us));
        let machine =
            latest.filter(|it| !it.lines.is_empty()).unwrap_or(machines.get(HostId::FIRST));
        let typed = machine.runs().rfind(|it| it.is_typed() && it.run.author.line() == failed);
        Console { machine, needs_sudo: typed.is_some_and(|it| it.run.user != "root") }
    }

    /// The line that runs a command as root on a machine, or else as the user at the console.
    fn line(&self, machine: Option<HostId>, command: String) -> String {
        match machine {
            Some(at) if at != self.machine.index => {
                format!("ssh {} {}", self.machine.all.get(at).name(), quote_remote(&command))
            }
            Some(_) if self.needs_sudo && command.contains(['|', '>']) => {
                format!("sudo sh -c {}", quote_remote(&command))
            }
            Some(_) if self.needs_sudo => format!("sudo {command}"),
            _ => command,
        }
    }
}

fn escape(text: &str, special: &str) -> String {
    text.chars().flat_map(|c| special.contains(c).then_some('\\').into_iter().chain([c])).collect()
}

impl Machine<'_> {
    /// A path at which nothing is, so that a move to it overwrites nothing.
    pub(super) fn unused_path(self, path: &str) -> String {
        let mut paths = (0..).map(|at| if at == 0 { path.into() } else { format!("{path}.{at}") });
        paths.find(|it| self.file(it).is_none()).unwrap_or_default()
    }

    pub(super) fn move_file(self, from: &str, to: &str) -> Fix {
        Fix::on(self, format!("mv {} {}", quote(from), quote(to)))
    }

    /// Replaces text in one line of a file.
    pub(super) fn replace_in_line(self, path: &str, number: usize, old: &str, new: &str) -> Fix {
        self.sed(path, &format!("{number}s|{}|{}|", escape(old, r"\|[*^$"), escape(new, r"\|&")))
    }

    /// Adds a line after another, or before the first if `number` is 0.
    pub(super) fn insert_line(self, path: &str, number: usize, line: &str) -> Fix {
        let address = if number == 0 { "1i".into() } else { format!("{number}a") };
        self.sed(path, &format!("{address}\\{}", escape(line, r"\")))
    }

    pub(super) fn sed(self, path: &str, script: &str) -> Fix {
        let text = format!("sed -i {} {}", quote(script), quote(path));
        let edits = Some(path.into());
        Fix::of(Command { machine: Some(self.index), text, edits, member_change: None })
    }
}

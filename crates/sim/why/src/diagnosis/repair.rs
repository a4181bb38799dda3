//! Turns the fixes of all findings into the commands of one repair, and writes commands for them.

pub(super) use host_query::command_line::quote;
use host_query::command_line::quote_remote;
use timeline::facts::{HostId, TypedLine};

use super::finding::Restart;
use super::{Fix, Machine, Machines};
use crate::Repair;

/// A restarted member has joined its cluster after this time, and an API server is ready again.
const UNIT_WAIT_S: u32 = 8;
const ETCD_POD_WAIT_S: u32 = 20;
const POD_WAIT_S: u32 = 30;

/// `failed` is the line that the explanation is about, and `part` its command if the rest need not be
/// repeated.
pub(crate) fn assemble(
    machines: &Machines<'_>,
    fixes: Vec<Fix>,
    failed: Option<&TypedLine>,
    part: Option<(HostId, String)>,
) -> Option<Repair> {
    let fix = fixes.into_iter().reduce(Fix::and)?;
    let console = Console::find(machines, failed);

    let mut commands: Vec<String> = Vec::new();
    for (machine, command) in fix.commands.iter().cloned().chain(restart_commands(&fix, failed)) {
        let line = console.line(machine, command);
        // Several findings may ask different members for the same change.
        let change = |line: &str| line.split_once("etcdctl member ").map(|it| it.1.to_string());
        let is_done =
            |it: &String| *it == line || change(it).is_some() && change(it) == change(&line);
        if !commands.iter().any(is_done) || line.starts_with("sleep") {
            commands.push(line);
        }
    }

    // A member cannot be added twice.
    let adds = |line: &str| line.contains(" member add ");
    // Members join one at a time, each with another list, which no single finding knows.
    (commands.iter().filter(|it| adds(it)).count() < 2).then_some(())?;
    let failed = failed.filter(|it| !adds(&it.command) || !commands.iter().any(|it| adds(it)));
    let retry = failed.map(|it| corrected(&fix, it));
    let is_corrected = retry.as_ref() != failed.map(|it| &it.command);
    let part = part.filter(|_| !is_corrected).map(|it| console.line(Some(it.0), it.1));
    let retry = part.or(retry).map(|it| it.split("; lab why").next().unwrap_or_default().into());

    let join = |first, second| {
        crate::fill("{first}. {second}", &[]).with("first", first).with("second", second)
    };
    let destroys = fix.destroys.into_iter().reduce(join);
    (is_corrected || !commands.is_empty()).then_some(Repair { commands, retry, destroys })
}

fn corrected(fix: &Fix, line: &TypedLine) -> String {
    let own = fix.corrections.iter().filter(|it| it.0 == *line);
    own.fold(line.command.clone(), |text, (_, change)| {
        change.candidates(&text).into_iter().next().unwrap_or(text)
    })
}

/// The restarts of a repair, with their machines, and the waits until they have taken effect.
fn restart_commands(fix: &Fix, failed: Option<&TypedLine>) -> Vec<(Option<HostId>, String)> {
    // An API server must find the new etcd running, and a kubelet the new API server.
    let has_containers = fix.restarts.iter().any(|it| matches!(it.1, Restart::Container(_)));
    let phase = |restart: &Restart| match restart {
        Restart::Container(_) => 1,
        Restart::Kubelet => 2,
        Restart::Unit(name) if has_containers && name == "kubelet.service" => 2,
        _ => 0,
    };
    let mut restarts = fix.restarts.clone();
    restarts.sort_by_key(|it| phase(&it.1));

    let mut commands = Vec::new();
    let mut wait_s = 0;
    let mut last_phase = 0;
    for (machine, restart) in restarts {
        if phase(&restart) > last_phase && wait_s > 0 {
            commands.push((None, format!("sleep {}", wait_s.min(ETCD_POD_WAIT_S))));
            wait_s = 0;
        }
        last_phase = phase(&restart);

        let mut run = |command: String| commands.push((Some(machine), command));
        wait_s = wait_s.max(match restart {
            Restart::Unit(name) => {
                let name = name.trim_end_matches(".service");
                run("systemctl daemon-reload".into());
                run(format!("systemctl restart --no-block {name}"));
                if name == "etcd" { UNIT_WAIT_S } else { POD_WAIT_S }
            }
            Restart::Kubelet => {
                run("systemctl restart kubelet".into());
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
                commands.push((None, corrected(fix, &line)));
                UNIT_WAIT_S
            }
        });
    }
    commands.extend((wait_s > 0).then(|| (None, format!("sleep {wait_s}"))));
    commands
}

/// The console at which the user would type a repair.
struct Console<'m> {
    machine: Machine<'m>,
    needs_sudo: bool,
}

impl<'m> Console<'m> {
    fn find(machines: &'m Machines<'_>, failed: Option<&TypedLine>) -> Console<'m> {
        let latest = machines.lines().max_by_key(|(_, line)| line.time_us);
        let machine = machines.get(latest.map_or(HostId::FIRST, |it| it.0));
        let typed = machine.runs().rfind(|it| it.is_typed() && it.run.author.line() == failed);
        Console { machine, needs_sudo: typed.is_some_and(|it| it.run.user != "root") }
    }

    /// The line that runs a command as root on a machine, or else as the user at the console.
    fn line(&self, machine: Option<HostId>, command: String) -> String {
        match machine {
            Some(at) if at != self.machine.index => {
                format!("ssh {} {}", self.machine.all.get(at).name(), quote_remote(&command))
            }
            Some(_) if self.needs_sudo && command.contains(" | ") => {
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

/// A `sed` command that replaces text in one line of a file.
pub(super) fn replace_in_line(path: &str, number: usize, old: &str, new: &str) -> String {
    let script = format!("{number}s|{}|{}|", escape(old, r"\|[*^$"), escape(new, r"\|&"));
    run_sed(path, &script)
}

/// A `sed` command that adds a line after another, or before the first if `number` is 0.
pub(super) fn insert_line(path: &str, number: usize, line: &str) -> String {
    let address = if number == 0 { "1i".into() } else { format!("{number}a") };
    run_sed(path, &format!("{address}\\{}", escape(line, r"\")))
}

pub(super) fn run_sed(path: &str, script: &str) -> String {
    format!("sed -i {} {}", quote(script), quote(path))
}

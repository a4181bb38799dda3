//! Explains why a server is not running, and in particular why systemd does not run it.

use timeline::facts::FaultKind;
use why_data::inspection::{File, Unit, UnitLoadError, UnitResult};

use super::files::numbered_lines;
use super::finding::Restart;
use super::paths::{explain_missing, find_missing};
use super::pending::explain_pending_edit;
use super::program::{Starter, flag};
use super::repair::quote;
use super::starts::{blame_changed_lines, explain_failure};
pub(crate) use super::starts::{explain_lock, explain_restart_loop};
use super::{Finding, Fix, Machine, Program, links, peers};
use crate::{LineNote, LinkState, ProcessState, Values, code, fill, mentions, say, texts};

/// The kubelet replaces a pod within this time.
pub(super) const POD_START_US: u64 = 25_000_000;

/// Why a server is not running.
pub(crate) fn explain_down(server: Program<'_>) -> Vec<Finding> {
    let findings = server.machine.all.follow(|| match server.starter {
        Starter::Unit(unit) => explain_unit(server, unit),
        Starter::Kubelet => super::pods::explain_pod(server),
        Starter::Shell if server.run.has_failed() => explain_failure(server),
        Starter::Shell => Vec::from_iter(explain_signal(server)),
    });
    let complete = |it: Finding| server.with_log_check(it).behind(&server.label(), LinkState::Down);
    findings.into_iter().map(complete).collect()
}

pub(super) fn down(server: Program<'_>, text: crate::Sentence) -> Finding {
    Finding::new(&server.label(), LinkState::Down, text)
}

fn explain_unit(server: Program<'_>, unit: &Unit) -> Vec<Finding> {
    let machine = server.machine;
    let name = &unit.name;
    let mut findings = match (unit.load_error, &unit.setup_error) {
        (Some(UnitLoadError::NotFound), _) => return vec![explain_missing_unit(machine, name)],
        (Some(UnitLoadError::Masked), _) => return vec![explain_masked(server, unit)],
        (Some(UnitLoadError::Invalid), _) => vec![explain_invalid_unit(server, unit)],
        (None, Some((setting, error))) => vec![explain_setup(server, unit, setting, error)],
        (None, None) => match explain_stop(server, unit) {
            Some(stop) => return vec![stop],
            None if unit.result == UnitResult::Timeout => explain_timeout(server),
            None if server.run.has_failed() || server.run.failure.is_some() => {
                explain_failure(server)
            }
            None if unit.result == UnitResult::Failed && explain_signal(server).is_none() => {
                let text = fill(
                    "The program of `{0}` on {1} exited with an error",
                    &[name, &machine.name()],
                );
                let finding = down(server, text).with_error(&unit.last_output);
                [vec![finding], super::clients::explain_job(machine, false)].concat()
            }
            None if server.has_run() => Vec::from_iter(explain_signal(server)),
            None if unit.is_active => Vec::new(),
            None => return vec![explain_unstarted(server, unit)],
        },
    };

    // An ignored line explains a missing flag better than the flag's absence does.
    if let Some(ignored) = explain_ignored_line(server, unit) {
        let error = findings.first().map(|it| it.error.clone()).unwrap_or_default();
        findings = vec![ignored.with_error(&error)];
    }
    findings.iter_mut().for_each(|it| super::settings::note_unexpanded(server, it));
    note_correction(server, findings)
}

fn explain_unstarted(server: Program<'_>, unit: &Unit) -> Finding {
    let text = fill("`{0}` has not been started on {1}", &[&unit.name, &server.machine.name()]);
    with_status_check(server, down(server, text).with_fix(Some(server.restart())))
}

fn with_status_check(server: Program<'_>, finding: Finding) -> Finding {
    let command = format!("systemctl status {}", server.name);
    finding.with_check(&command, texts("`{0}` shows whether a service runs, and why not"))
}

/// If the lines at fault have been changed since, the failure is that of the old settings.
fn note_correction(server: Program<'_>, mut findings: Vec<Finding>) -> Vec<Finding> {
    let Some(pending) = explain_pending_edit(server) else { return findings };
    let has_settings =
        pending.shows(&["--", "etcd_", "exec", "user=", "type=", "environment", ": "]);
    let is_corrected = |finding: &Finding| {
        let own = finding.excerpts.iter().filter(|it| it.machine == server.machine.name());
        let mut lines =
            own.flat_map(|it| it.lines.iter().map(move |line| (&it.path, line))).peekable();
        lines.peek().is_none() && finding.fix.is_none() && has_settings
            || lines
                .any(|(path, line)| !server.machine.text(path).lines().any(|it| it == line.text))
    };
    if findings.iter().any(is_corrected) || has_settings {
        for finding in findings.iter_mut().filter(|it| is_corrected(it)) {
            finding.fix = Some(Fix::default());
        }
        findings.push(Finding { causes: Vec::new(), ..pending });
    }
    findings
}

pub(crate) fn explain_missing_unit(machine: Machine<'_>, name: &str) -> Finding {
    let path = format!("/etc/systemd/system/{name}");
    let text = fill("{0} has no unit file for `{1}`", &[&machine.name(), &code(name)]);
    let mut finding = Finding::new(name, LinkState::Missing, text).with_listing(&path);
    let (fix, _) = find_missing(machine, &path, &mut finding, &|_| false);
    if machine.service(name.trim_end_matches(".service")).is_some_and(Program::is_static_pod) {
        finding.notes.push(say("Here it is a static pod, which the kubelet runs from a manifest"));
    }
    finding.with_fix(fix.map(|fix| fix.and(Fix::restart(machine, Restart::Unit(name.into())))))
}

/// The runs of `systemctl` that have succeeded with one of these verbs for a unit.
fn jobs<'m>(
    machine: Machine<'m>,
    unit: &Unit,
    verbs: &[&str],
) -> impl DoubleEndedIterator<Item = Program<'m>> {
    machine.runs().filter(|it| {
        verbs.contains(&it.run.verb())
            && it.run.operands().contains(&unit.name)
            && it.run.code == Some(0)
    })
}

fn explain_masked(server: Program<'_>, unit: &Unit) -> Finding {
    let machine = server.machine;
    let text = fill("`{0}` on {1} is masked, or its file is empty", &[&unit.name, &machine.name()]);
    let mut finding = down(server, text);
    let path = unit.files.first().map_or("", String::as_str);
    let edit = machine.last_edit(path, u64::MAX, &|file| Some(file.text.is_empty().to_string()));
    edit.inspect(|it| it.blame(&mut finding));
    let was_masked = jobs(machine, unit, &["mask"]).next().is_some();
    let unmask = Fix::on(machine, format!("systemctl unmask {}", unit.name));
    finding.with_fix(was_masked.then(|| unmask.and(server.restart())))
}

fn explain_invalid_unit(server: Program<'_>, unit: &Unit) -> Finding {
    let machine = server.machine;
    let text =
        fill("systemd on {0} refuses the unit file of `{1}`", &[&machine.name(), &unit.name]);
    let error = unit.problems.iter().find(|it| it.1 > 0).or(unit.problems.first());
    let mut finding = down(server, text).with_error(error.map_or("", |it| &it.2));
    let is_named = |line: &str| {
        unit.problems.iter().any(|it| {
            line.split(['=', ' ']).any(|word| mentions(&it.2, word.trim_matches(['[', ']'])))
        })
    };
    finding.fix = blame_changed_lines(server, &mut finding, &is_named);
    for (path, number, _) in &unit.problems {
        let line = numbered_lines(server.text_read(path)).find(|it| it.number == *number as usize);
        if let Some(line) = line {
            finding.show(machine, path, line, LineNote::Wrong);
        }
    }
    finding
}

/// systemd failed before it executed the program.
fn explain_setup(server: Program<'_>, unit: &Unit, setting: &str, error: &str) -> Finding {
    let machine = server.machine;
    // The unit's last run is this attempt, and not that of the program.
    let attempt = Program { run: &super::program::NO_RUN, ..server };
    let text =
        fill("systemd on {0} could not start the program of `{1}`", &[&machine.name(), &unit.name]);
    let mut finding = down(server, text);
    let Some(spot) = attempt.spot(setting) else { return finding.with_error(error) };
    let value = spot.value.trim_start_matches(['-', '+', '!', '@']).trim_end_matches('/');
    let edit = attempt.setting_edit(setting).filter(|it| it.edit.before.is_some());
    let undo = edit
        .and_then(|it| it.edit.undo(machine, &spot.path, Some(spot.line.text)))
        .map(|it| it.and(server.restart()));

    match setting {
        "User" | "Group" => {
            finding.text = fill(
                "`{0}` names `{1}`, but {2} has no such account",
                &[&flag(setting), &code(value), &machine.name()],
            );
            finding.fix = undo;
        }
        "WorkingDirectory" if machine.file(value).is_none() && machine.removal(value).is_none() => {
            finding.text = fill(
                "`{0}` does not exist on {1}, but `{2}` of {3} names it",
                &[&code(value), &machine.name(), &flag(setting), &server.name],
            );
            let user = quote(attempt.spot("User").map_or("root", |it| it.value));
            let create = Fix::on(machine, format!("install -d -m 700 -o {user} {}", quote(value)));
            finding.fix = undo
                .or_else(|| server.last_working().is_none().then(|| create.and(server.restart())));
        }
        _ if machine.file(value).is_some_and(|it| it.mode & 0o111 == 0)
            && setting.starts_with("Exec") =>
        {
            finding.notes.push(fill("`{0}` is not executable", &[&code(value)]));
            finding.fix =
                Some(Fix::on(machine, format!("chmod +x {}", quote(value))).and(server.restart()));
            attempt.show_setting(&mut finding, setting);
            return finding.with_error(error);
        }
        _ => {
            if let Some(missing) =
                explain_missing(attempt, value, Some(setting)).filter(|_| value.starts_with('/'))
            {
                let fix = undo.filter(|_| machine.removal(value).is_none()).or(missing.fix.clone());
                return missing.with_fix(fix).with_error(error);
            }
        }
    }
    attempt.blame_setting(&mut finding, setting);
    finding.with_error(error)
}

/// A flag after a line that lacks its backslash is not a part of `ExecStart=`.
pub(super) fn explain_ignored_line(server: Program<'_>, unit: &Unit) -> Option<Finding> {
    let machine = server.machine;
    // Two backslashes are one escaped backslash.
    let continues = |line: &str| (line.len() - line.trim_end_matches('\\').len()) % 2 == 1;
    let (path, breaks, problem) = unit.problems.iter().find_map(|(path, _, problem)| {
        let lines = Vec::from_iter(numbered_lines(server.text_read(path)));
        let pairs = lines
            .windows(2)
            .filter(|it| it[1].text.trim_start().starts_with("--") && !continues(it[0].text));
        let breaks = Vec::from_iter(pairs.map(|it| (it[0], it[1])));
        (!breaks.is_empty()).then_some((path, breaks, problem))
    })?;
    let (previous, line) = breaks[0];
    let text = fill(
        "Line {0} of `{1}` does not end with a single backslash, so systemd ignores the flags after it",
        &[&previous.number, &code(path)],
    );
    let mut finding = Finding::new(&server.label(), LinkState::Misconfigured, text);
    if breaks.len() > 1 {
        finding.notes.push(say("Every line of the command but the last needs one"));
    }
    finding.notes.push(fill("systemd's message: `{0}`", &[&code(problem)]));
    let pair = [previous.text, line.text].join("\n");
    let has_pair = |file: &File| Some(file.text.contains(&pair).to_string());
    machine.last_edit(path, server.read_us(path), &has_pair).inspect(|it| it.blame(&mut finding));
    breaks.iter().for_each(|(line, _)| finding.show(machine, path, *line, LineNote::Wrong));
    finding.show(machine, path, line, LineNote::Related);

    let script =
        Vec::from_iter(breaks.iter().map(|(line, _)| format!(r"{}s/[ \\]*$/ \\/", line.number)))
            .join("; ");
    Some(finding.with_fix(Some(machine.sed(path, &script).and(server.restart()))))
}

/// The directory in which a server had its data, if that is gone.
pub(super) fn lost_data_dir(server: Program<'_>) -> Option<&str> {
    let dir = server.data_dir().filter(|_| server.run.served_as.is_some())?;
    (server.machine.file(&format!("{dir}/member")).is_none() && !dir.starts_with("/run/"))
        .then_some(dir)
}

/// A start helps a stopped member only if it still has its data. One by hand would last only until the
/// next reboot.
fn offer_start(server: Program<'_>, finding: &mut Finding) {
    let lost = lost_data_dir(server);
    if let Some(dir) = lost.filter(|_| explain_pending_edit(server).is_none()) {
        finding.notes.push(fill("Its data is no longer in `{0}`", &[&code(dir)]));
    }
    finding.fix = (lost.is_none() && !server.is_typed()).then(|| server.restart());
}

/// The unit was stopped, or did not come back after a reboot.
fn explain_stop(server: Program<'_>, unit: &Unit) -> Option<Finding> {
    let machine = server.machine;
    let is_later = |it: &Program<'_>| it.run.began_us >= server.run.began_us && !unit.is_active;
    let is_stop = |it: &Program<'_>| it.run.verb() == "stop" || it.value("now") == "true";

    // Only the first stop after a start changes anything, and none after a failure.
    let start_us = jobs(machine, unit, &["start", "restart"]).next_back().map(|it| it.run.began_us);
    let stops = jobs(machine, unit, &["stop", "disable", "mask"]).filter(is_stop).filter(is_later);
    let mut stops = stops.filter(|it| Some(it.run.began_us) > start_us);
    let had_failed = |stop: &Program<'_>| {
        server.run.has_failed() && server.run.ended_us < Some(stop.run.began_us)
    };
    let stop = stops.next().filter(|it| server.has_run() && !had_failed(it));
    let reboot = machine.runs().rfind(|it| it.run.verb() == "reboot").filter(is_later);
    let reboot = reboot.filter(|_| server.has_run() && !unit.is_enabled);
    let values: Values<'_> = &[&unit.name, &machine.name()];

    let mut finding = down(server, fill("So `{0}` is not running on {1}", values));
    offer_start(server, &mut finding);
    if let Some(stop) = stop {
        finding.blame_run(stop, fill("You stopped `{0}` on {1}", values));
        finding.is_plain_stop = true;
    } else {
        finding.text = fill("`{0}` is not enabled on {1}, so it did not start at boot", values);
        finding.blame_run(reboot?, fill("You rebooted {0}", &[&machine.name()]));
        let mut disables = jobs(machine, unit, &["disable"]);
        if let Some(disable) = disables.rfind(|it| !it.run.has_found_nothing) {
            finding.blame_run(disable, fill("You disabled `{0}` on {1}", values));
        }
        finding.fix =
            Some(Fix::on(machine, format!("systemctl enable {}", unit.name)).and(server.restart()));
    }
    Some(with_status_check(server, finding))
}

/// A member was killed or stopped by a command, and nothing has started it again.
fn explain_signal(server: Program<'_>) -> Option<Finding> {
    let own = server.member()?;
    let mut faults = server.machine.all.facts.faults.iter().filter(|it| it.repair.is_none());
    let (fault, end) = faults.find_map(|it| match it.kind {
        FaultKind::Down { member, end, .. }
            if member == own && it.state.time_us >= server.run.began_us =>
        {
            Some((it, end))
        }
        _ => None,
    })?;

    // A reboot kills the process too, but is the better explanation.
    let is_reboot =
        |it: &Program<'_>| it.run.verb() == "reboot" && it.run.began_us > server.run.began_us;
    if let Some(reboot) = server.machine.runs().find(is_reboot).filter(|_| server.is_typed()) {
        let text = fill(
            "{0} was started by hand, so nothing starts it at boot. That needs a unit, and `systemctl enable`",
            &[&server.label()],
        );
        let mut finding = down(server, text);
        finding.blame_run(reboot, fill("You rebooted {0}", &[&server.machine.name()]));
        offer_start(server, &mut finding);
        return Some(finding);
    }

    let known = &server.machine.all.facts.members[own];
    let name = &known.name;
    let mut finding = down(server, fill("So {0} is not running", &[name]));
    offer_start(server, &mut finding);
    let text = if known.has_lost_machine {
        fill("You replaced the machine of {0} with an empty one, so its data is gone", &[name])
    } else if end == ProcessState::Killed {
        fill("You killed {0}", &[name])
    } else {
        fill("You stopped {0}", &[name])
    };
    finding.blame_input(fault.state.time_us, fault.inputs.last()?, text);
    finding.is_plain_stop = true;
    Some(finding)
}

/// systemd gave up on an etcd that was waiting for its cluster.
fn explain_timeout(server: Program<'_>) -> Vec<Finding> {
    if server.run.served_as.is_some() {
        return vec![explain_unheard(server)];
    }
    let text = fill(
        "etcd reports that it is ready only once it is part of a quorum. systemd on {0} did not get that report in time, and stopped it",
        &[&server.machine.name()],
    );
    let mut findings = Vec::from_iter(super::data::explain_empty_start(server));
    let mut links = links::explain_links(server);
    let others = links::peer_servers(server);
    let ran_meanwhile = |it: &Program<'_>| {
        it.has_run()
            && Some(it.run.began_us) < server.run.ended_us
            && it.run.ended_us.is_none_or(|us| us > server.run.began_us + POD_START_US)
    };

    let all = server.machine.all;
    if links.is_empty() && all.is_first_link() {
        links.extend(server.member().into_iter().flat_map(|it| peers::explain_peers(all, it)));
    }
    findings.extend(links);
    let mut last = down(server, text).with_fix(Some(server.restart()));
    if !others.is_empty() && !others.iter().any(ran_meanwhile) {
        last.notes.push(say("A quorum of the members must run at the same time, so start each with `systemctl start --no-block`"));
    }
    findings.extend(server.member().map(|_| last));
    findings
}

/// The server was ready, but systemd did not learn of it.
fn explain_unheard(server: Program<'_>) -> Finding {
    let text = match server.spot("Type").map(|it| it.value) {
        Some("notify") => fill(
            "{0} was ready, but systemd takes that report only from the unit's main process, and so stopped it. `ExecStart=` must start it directly or with `exec`, or the unit needs `NotifyAccess=all`",
            &[&server.label()],
        ),
        _ => fill(
            "{0} was ready, but systemd waited for what the unit's `Type=` promises, and then stopped it. etcd stays in the foreground, and needs `Type=notify`",
            &[&server.label()],
        ),
    };
    let mut finding = down(server, text);
    ["Type", "ExecStart"].into_iter().for_each(|it| server.show_setting(&mut finding, it));
    finding
}

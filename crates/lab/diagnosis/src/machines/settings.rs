//! Explains why a server rejects its flags and variables.

use std::collections::BTreeSet;

use super::files::numbered_lines;
use super::program::{Starter, flag};
use super::routes::Url;
use super::services::down;
use super::starts::{LISTEN_FLAGS, blame_changed_lines, names_line, names_release};
use super::{Finding, Fix, Program};
use crate::{Cause, LineNote, Sentence, code, fill, mentions, say};

/// The flags that an unknown one is compared with.
const COMMON_FLAGS: &str = "name data-dir wal-dir listen-peer-urls listen-client-urls listen-metrics-urls \
    advertise-client-urls initial-advertise-peer-urls initial-cluster initial-cluster-state \
    initial-cluster-token cert-file key-file trusted-ca-file client-cert-auth peer-cert-file peer-key-file \
    peer-trusted-ca-file peer-client-cert-auth snapshot-count quota-backend-bytes heartbeat-interval \
    election-timeout auto-compaction-mode auto-compaction-retention force-new-cluster config-file";

pub(super) fn explain(server: Program<'_>) -> Finding {
    explain_shadowed(server)
        .or_else(|| explain_swallowed_line(server))
        .or_else(|| explain_empty_hosts(server))
        .or_else(|| explain_host_names(server))
        .unwrap_or_else(|| explain_flags(server))
}

fn flag_of(variable: &str) -> String {
    flag(&variable.split_once('_').map_or("", |(_, name)| name).to_lowercase().replace('_', "-"))
}

/// Whether a server has the flag of a variable.
fn is_shadowed(server: Program<'_>, variable: &str) -> bool {
    server.run.args.iter().any(|it| it.split('=').next() == Some(&flag_of(variable)))
}

/// The common flag from which a name differs in at most two letters.
fn similar_flag(name: &str) -> Option<&'static str> {
    let distance = |it: &&str| strsim::levenshtein(it, name);
    COMMON_FLAGS.split_whitespace().min_by_key(distance).filter(|it| distance(it) <= 2)
}

/// A backslash at the end of a unit's command has made the next setting one of its arguments.
fn explain_swallowed_line(server: Program<'_>) -> Option<Finding> {
    let error = &server.run.error;
    server.config_files().iter().find_map(|path| {
        let lines = Vec::from_iter(numbered_lines(server.machine.text(path)));
        let is_setting = |line: &str| line.starts_with(|c: char| c.is_uppercase() || c == '[');
        let pair = lines.windows(2).find(|it| {
            it[0].text.ends_with('\\') && is_setting(it[1].text) && error.contains(it[1].text)
        })?;
        let text = fill(
            "Line {0} of `{1}` ends with a backslash, so `{2}` became an argument",
            &[&pair[0].number, &code(path), &code(pair[1].text)],
        );
        let mut finding = down(server, text);
        server.machine.blame_line(&mut finding, path, u64::MAX, pair[0]);
        let edit = server.machine.sed(path, &format!(r"{}s/ *\\$//", pair[0].number));
        Some(finding.with_fix(Some(edit.and(server.restart()))))
    })
}

/// Nothing has removed the quotes around a value, as a shell would.
pub(super) fn explain_quotes(server: Program<'_>) -> Option<Finding> {
    let error = &server.run.error;
    let (name, value) =
        server.run.args.iter().filter_map(|it| it.strip_prefix("--")?.split_once('=')).find(
            |(_, value)| {
                value.starts_with(['"', '\''])
                    && value.split(['"', '\'', ',']).any(|it| !it.is_empty() && error.contains(it))
            },
        )?;
    let text = fill(
        "No shell reads the arguments of {0}, so the quotes are a part of the value `{1}`. Remove them",
        &[&server.label(), &code(value)],
    );
    let mut finding = down(server, text);
    server.blame_setting(&mut finding, name);
    (!server.is_typed()).then_some(finding)
}

/// The URLs in a file have no host, as after the expansion of a variable that was not set.
fn explain_empty_hosts(server: Program<'_>) -> Option<Finding> {
    let machine = server.machine;
    Cause::EmptyHost.is_in(&server.run.error).then_some(())?;
    let path = server.config_files().into_iter().find(|it| server.text_read(it).contains("//:"))?;
    let text = fill(
        "The URLs in `{0}` on {1} have no host between `//` and the port",
        &[&code(&path), &machine.name()],
    );
    let mut finding = down(server, text);

    let time_us = server.read_us(&path);
    let lines = numbered_lines(server.text_read(&path)).filter(|it| it.text.contains("//:"));
    let edits = Vec::from_iter(
        lines.filter_map(|line| machine.blame_line(&mut finding, &path, time_us, line)),
    );
    let lines = edits.iter().filter_map(|it| machine.all.shell_line(it.change.author.line()));
    let variable = lines.map(|it| it.empty_variables.join(", ")).find(|it| !it.is_empty());
    finding.notes.extend(variable.as_ref().map(|name| fill("The shell variable `{0}` was empty when the file was written. Set it, and write the file again", &[&code(name)])));
    if variable.is_none() {
        finding.notes.push(say(
            "That is what a shell variable leaves if it is empty when the file is written",
        ));
    }
    let undo = edits.first().and_then(|it| it.undo(machine, &path, None));
    Some(finding.with_fix(undo.map(|it| it.and(server.restart_after_edit()))))
}

/// A URL to listen at has a host name.
fn explain_host_names(server: Program<'_>) -> Option<Finding> {
    let error = &server.run.error;
    let host = Url::parse(Cause::NamedListener.subject(error)?.trim_end_matches(')'))?.host;
    let is_name = host.chars().all(|c| c.is_alphanumeric() || "-.".contains(c));
    (is_name && !host.is_empty()).then_some(())?;
    let text = fill(
        "{0} has the host name `{1}` in a URL to listen at. The `--listen-` URLs need an IP address, such as {2} or 0.0.0.0. Only the advertised URLs and `--initial-cluster` may have names",
        &[&server.label(), &code(host), &server.machine.own_address()],
    );

    let mut finding = down(server, text).with_fix(Some(Fix::default()));
    for name in LISTEN_FLAGS.into_iter().filter(|it| server.intended_value(it).contains(host)) {
        server.blame_setting(&mut finding, name);
        let value = server.intended_value(name).replace(host, server.machine.own_address());
        finding.also_needs(server.set(name, &value));
    }
    Some(finding)
}

/// The rule behind one of etcd's errors about its flags.
fn describe_rule(server: Program<'_>, error: &str) -> Option<Sentence> {
    if Cause::ShellSyntax.is_in(error) && !server.is_typed() {
        Some(say(
            "No shell reads this command, so it cannot have redirections, pipes, `&` or comments",
        ))
    } else if Cause::MissingAdvertisedUrls.is_in(error) {
        Some(fill(
            "That flag takes the URL at which clients reach this member, usually with {0} and port 2379",
            &[&server.machine.own_address()],
        ))
    } else {
        server.describe_error()
    }
}

/// systemd runs no shell. It expands only its own variables, and only in a command.
pub(super) fn note_unexpanded(server: Program<'_>, finding: &mut Finding) {
    let is_about_flags = server.has_failed_with(why_data::inspection::FailureKind::Flags);
    let values = server.run.args.iter().chain(server.run.env.iter().map(|it| &it.value));
    let mut values = values.filter(|_| matches!(server.starter, Starter::Unit(_)));
    if let Some(value) = values.find(|it| it.contains(['$', '`'])) {
        return finding.notes.push(fill(
            "The program got `{0}` as it is written. systemd runs no shell, and expands variables only in `ExecStart=`",
            &[&code(value)],
        ));
    }

    let texts = Vec::from_iter(server.config_files().iter().map(|it| server.machine.text(it)));
    let is_hinted = is_about_flags || Cause::EmptyValue.is_in(&finding.error);
    let lines = texts.iter().flat_map(|it| numbered_lines(it)).filter(|_| is_hinted);
    let names = lines
        .flat_map(|it| it.text.split("${").skip(1))
        .filter_map(|it| Some(it.split_once('}')?.0));
    let unset = BTreeSet::from_iter(
        names.filter(|name| texts.iter().all(|it| !it.contains(&format!("{name}=")))),
    );
    if !unset.is_empty() {
        finding.notes.push(fill(
            "Nothing in the unit sets `{0}`, and systemd does not see the shell's variables, so it has left those places empty",
            &[&code(&Vec::from_iter(unset).join(", "))],
        ));
    }
}

/// etcd refuses a variable whose flag is given too, but names only the first.
pub(super) fn explain_shadowed(server: Program<'_>) -> Option<Finding> {
    let machine = server.machine;
    Cause::ShadowedVariable.is_in(&server.run.error).then_some(())?;
    let prefix = server.variable_name("");
    let variables = server.run.env.iter().map(|it| &*it.name).filter(|it| it.starts_with(&prefix));
    let variables = Vec::from_iter(variables.filter(|it| is_shadowed(server, it)));
    let text = fill(
        "{0} refuses a variable whose flag is given too, and that holds for `{1}`. Keep only one of each pair",
        &[&server.label(), &variables.join(", ")],
    );
    let mut finding = down(server, text);
    let lines = Vec::from_iter(server.config_lines(false));
    let has =
        |line: &str, form: fn(&str) -> String| variables.iter().any(|it| line.contains(&form(it)));
    for (path, line) in
        lines.iter().filter(|it| variables.iter().any(|name| mentions(it.1.text, &flag_of(name))))
    {
        finding.show(machine, path, *line, LineNote::Related);
    }
    if lines.iter().any(|it| has(&it.1.text.replace("${", "$"), |name| format!("${name}"))) {
        return Some(finding.with_note(say("The flags take their values from those variables, which etcd reads by itself, so remove the flags")));
    }

    let mut deletions = Vec::new();
    for (path, line) in lines.iter().rev().filter(|it| has(it.1.text, |name| format!("{name}="))) {
        machine.blame_line(&mut finding, path, u64::MAX, *line);
        let is_alone = line.text.matches("ETCD_").count() == 1;
        deletions.push(is_alone.then(|| machine.sed(path, &format!("{}d", line.number))));
    }

    let fix = deletions.into_iter().reduce(|all, it| Some(all?.and(it?))).flatten();
    Some(finding.with_fix(fix.map(|it| it.and(server.restart()))))
}

fn explain_flags(server: Program<'_>) -> Finding {
    let machine = server.machine;
    let error = &server.run.error;
    let mut finding =
        down(server, fill("{0} rejects its settings: `{1}`", &[&server.label(), &code(error)]));
    let has_same_flags = server.last_working().is_some_and(|it| it.run.args == server.run.args);
    let is_suspect = |line: &str| names_line(error, line) || has_same_flags && names_release(line);
    finding.fix = blame_changed_lines(server, &mut finding, &is_suspect);

    let is_gone = |name: &&str| {
        mentions(error, name) && server.spot(name).is_none() && server.has_changed(name)
    };
    if let Some(name) =
        COMMON_FLAGS.split_whitespace().find(is_gone).filter(|_| !Cause::UndefinedFlag.is_in(error))
    {
        finding.causes.clear();
        server.blame_setting(&mut finding, name);
    }

    // The lines may be as old as the file, as after a change of the release.
    for path in server.config_files() {
        let time_us = server.read_us(&path);
        let lines = numbered_lines(server.text_read(&path));
        for line in lines.filter(|it| names_line(error, it.text)).take(3) {
            if finding.causes.is_empty() {
                machine.blame_line(&mut finding, &path, time_us, line);
            }
            finding.show(machine, &path, line, LineNote::Related);
        }
    }
    if server.is_typed() {
        finding.blame_start(server);
    }

    finding.notes.extend(describe_rule(server, error));
    let is_stray = |it: &&[String]| {
        !it[1].starts_with('-') && (!it[0].starts_with('-') || it[0].contains('='))
    };
    let is_named = Cause::StrayWord.is_in(error) || Cause::UndefinedFlag.is_in(error);
    if let Some(pair) = server.run.args.windows(2).find(is_stray).filter(|_| !is_named) {
        finding.notes.push(fill(
            "A space has split `{0}` into two arguments, as when a variable holds two words",
            &[&code(&pair.join(" "))],
        ));
    }
    let unknown = Cause::UndefinedFlag.subject(error);
    if let Some((unknown, meant)) = unknown.zip(unknown.and_then(similar_flag)) {
        finding.notes.push(fill("The flag is called `{0}`", &[&flag(meant)]));
        let [old, new] = [unknown, meant].map(|it| format!("-{it}"));
        let edit = server
            .spot(unknown)
            .map(|it| machine.replace_in_line(&it.path, it.line.number, &old, &new));
        finding.fix = edit
            .or_else(|| server.correct_part(&old, &new))
            .map(|it| it.and(server.restart_after_edit()));
    } else if unknown.is_some()
        && let Some(good) = server.last_working().filter(|it| it.run.args == server.run.args)
    {
        finding.notes.push(fill(
            "etcd {0} had this flag, but the release that runs now does not",
            &[&good.value("version")],
        ));
    }
    finding
}

/// etcd ignores the keys of its configuration file that it does not know, without a warning.
fn explain_unknown_keys(server: Program<'_>) -> Option<Finding> {
    let path = server.config_files().pop().filter(|_| server.name == super::ETCD)?;
    server.has_config_file().then_some(())?;
    let text = server.text_read(&path);
    let advise = |line: &str| {
        let (key, _) = line.trim().split_once(": ")?;
        let plain = key.to_lowercase().replace('_', "-");
        let meant = similar_flag(plain.trim_start_matches("etcd-")).filter(|it| it.len() > 4)?;
        let is_tls =
            ["cert-file", "key-file", "ca-file", "cert-auth"].iter().any(|it| meant.ends_with(it));
        if is_tls {
            let is_misplaced = !line.starts_with(' ') || key.starts_with("peer-");
            (is_misplaced && server.value(meant).is_empty()).then(|| say("TLS settings are indented under `client-transport-security:` and `peer-transport-security:`, and in both their names are `cert-file`, `key-file`, `trusted-ca-file` and `client-cert-auth`"))
        } else {
            (!key.eq_ignore_ascii_case(meant)).then(|| fill("The flag is called `{0}`", &[&meant]))
        }
    };
    let lines = Vec::from_iter(numbered_lines(text).filter_map(|it| Some((it, advise(it.text)?))));
    let first = lines.first()?.0.text.split(':').next()?.trim();

    let text = fill("etcd ignores the key `{0}` in `{1}`", &[&code(first), &code(&path)]);
    let mut finding = Finding::new(&path, crate::LinkState::Misconfigured, text);
    for (line, advice) in lines {
        finding.show(server.machine, &path, line, LineNote::Ignored);
        finding.notes.push(advice);
    }
    Some(finding)
}

/// A line of an `EnvironmentFile=` is meant to set one of etcd's variables, but does not.
fn explain_unknown_variables(server: Program<'_>) -> Option<Finding> {
    let advise = |line: &str| {
        let name = line.strip_prefix("export ").unwrap_or(line).split_once('=')?.0;
        let own = name.starts_with("ETCD_").then(|| flag_of(name))?;

        if line.starts_with("export ") && server.run.env.iter().all(|it| it.name != name) {
            Some(say(
                "An `EnvironmentFile=` is not a shell script, and systemd ignores its lines with `export`",
            ))
        } else {
            let meant = similar_flag(&own[2..]).filter(|it| it.len() > 4 && flag(it) != own)?;
            let values: crate::Values<'_> = &[&code(name), &server.variable_name(meant)];
            (!server.is_given(meant))
                .then(|| fill("etcd ignores `{0}`. The variable is called `{1}`", values))
        }
    };
    let mut lines = server.config_lines(true).filter(|_| server.name == super::ETCD);
    let (text, (path, line)) = lines.find_map(|it| Some((advise(it.1.text)?, it)))?;
    let mut finding = Finding::new(&path, crate::LinkState::Misconfigured, text);
    finding.show(server.machine, &path, line, LineNote::Ignored);
    Some(finding)
}

/// A line of the server's files that has no effect, because of how it is written.
pub(super) fn explain_ignored(server: Program<'_>) -> Option<Finding> {
    explain_unknown_keys(server).or_else(|| explain_unknown_variables(server))
}

//! Explains the faults that a client finds in its own files and settings, before it asks any server.

use host_query::command_line::Change as LineChange;
use why_data::inspection::{Author, Execution, FailureKind, RefusalKind};

use super::files::{file_name, parent};
use super::paths::{explain_missing, explain_refusal, find_missing, is_listed};
use super::repair::quote;
use super::routes::Url;
use super::{Finding, Fix, Program, tls};
use crate::{Cause, LinkState, code, fill, mentions, say, texts};

const ADMIN_CONF: &str = "/etc/kubernetes/admin.conf";
/// kubectl's server if no kubeconfig names one.
const DEFAULT_SERVER: &str = "http://localhost:8080";

/// A working member has answered after this time.
const HANGING_US: u64 = 3_000_000;
/// The variables whose names differ between the v2 and the v3 commands.
const VARIABLES: [(&str, &str); 6] = [
    ("ETCDCTL_ENDPOINT", "ETCDCTL_ENDPOINTS"),
    ("ETCDCTL_PEERS", "ETCDCTL_ENDPOINTS"),
    ("ETCDCTL_CA_FILE", "ETCDCTL_CACERT"),
    ("ETCDCTL_CERT_FILE", "ETCDCTL_CERT"),
    ("ETCDCTL_KEY_FILE", "ETCDCTL_KEY"),
    ("ETCDCTL_USERNAME", "ETCDCTL_USER"),
];

pub(crate) fn explain_client(client: Program<'_>) -> Option<Finding> {
    let error = &client.run.error;
    let is_not_started = client.has_failed_with(FailureKind::NotStarted);
    let mut finding = explain_lost_variables(client)
        .or_else(|| {
            super::settings::explain_shadowed(client)
                .filter(|_| client.run.author == Author::Service)
        })
        .or_else(|| explain_refusal(client))
        .or_else(|| explain_user(client))
        .or_else(|| is_not_started.then(|| explain_missing_program(client))?)
        .or_else(|| explain_kubeconfig(client))
        .or_else(|| {
            tls::explain_key_pairs(client).filter(|_| ["etcdctl", "curl"].contains(&client.name))
        })
        .or_else(|| explain_used_dir(client))
        .or_else(|| explain_snapshot(client))?;

    // A client that may read its files can still have the wrong ones.
    if client.name == "etcdctl"
        && client.file("cert").is_some()
        && finding.chain[0].state == LinkState::Denied
        && client.run.verb() != "snapshot restore"
    {
        let routes = super::routes::explain_routes(client, &super::routes::ETCDCTL_FLAGS);
        for next in tls::explain_key_pairs(client).into_iter().chain(routes) {
            finding.notes.extend([next.text].into_iter().chain(next.notes));
        }
    }
    Some(finding.with_error(error).behind(client.name, LinkState::Fails))
}

/// `sudo` has dropped the variables that would have told a client its server or its certificates.
fn explain_lost_variables(client: Program<'_>) -> Option<Finding> {
    let prefix = client.name.to_uppercase().replace("KUBECTL", "KUBECONFIG");
    let is_given = |name: &str| {
        let flag = name.trim_start_matches("ETCDCTL_").to_lowercase();
        client.run.has_variable(name)
            || !client.value(&flag).is_empty()
                && client.run.args.iter().any(|it| it.starts_with(&format!("--{flag}")))
    };
    let names = client.sudo()?.run.env.iter().map(|it| &*it.name);

    // Without `ETCDCTL_API`, only a command of the other API fails.
    let mut runs = client.machine.all.facts.runs.iter();
    let is_for_other_api = runs.any(|it| {
        (it.machine, it.pid) == (client.machine.index, client.run.pid) && it.client.is_for_other_api
    });
    let is_default = |name: &str| {
        name == "ETCDCTL_API" && !Cause::OtherApi.is_in(&client.run.error_text) && !is_for_other_api
    };
    let lost = Vec::from_iter(
        names.filter(|it| it.starts_with(&prefix) && !is_given(it) && !is_default(it)),
    );
    (!lost.is_empty() && client.run.verb() != "snapshot restore").then_some(())?;

    let text = fill(
        "`sudo` passes on no variables, so {0} ran as `{1}` without `{2}`",
        &[&client.name, &code(&client.run.user), &lost.join(", ")],
    );
    let fix = match &*client.run.user {
        "root" => client.correct(LineChange::words(&["sudo"], "sudo -E")),
        _ => client.run_as_root(),
    };
    Some(Finding::new("sudo", LinkState::Misconfigured, text).with_fix(fix))
}

/// The user for whom etcd takes a client that gives no name.
pub(crate) fn describe_identity(client: Program<'_>) -> Option<crate::Sentence> {
    let has_user = client.run.args.iter().any(|it| it.starts_with("--user"))
        || client.run.has_variable("ETCDCTL_USER");
    let path = client.value("cert");
    let name = client.certificate_name("cert").filter(|_| !has_user)?;
    Some(fill(
        "Without `--user`, the user is `{0}`, the common name of the certificate `{1}`",
        &[&code(name), &code(path)],
    ))
}

/// The program says itself that it lacks a permission.
fn explain_user(client: Program<'_>) -> Option<Finding> {
    let Execution { user, error_text, .. } = client.run;
    let is_refused = client.run.refusals.last().is_some_and(|it| it.kind == RefusalKind::Denied)
        && client.run.invocation.is_none();
    (!["root", ""].contains(&&**user) && (is_refused || Cause::NeedsRoot.is_in(error_text)))
        .then_some(())?;
    let text = fill(
        "{0} ran as the user `{1}`, who lacks the permission: `{2}`",
        &[&client.name, &code(user), &code(&client.run.error)],
    );
    Some(Finding::new(user, LinkState::Denied, text).with_fix(client.run_as_root()))
}

/// The error names a word of the command line: a path that does not exist, or a flag.
pub(crate) fn explain_arguments(program: Program<'_>) -> Option<Finding> {
    let Program { machine, run, .. } = program;
    let error = &run.error;
    run.has_failed().then_some(())?;
    let missing = run.args.iter().rev().find_map(|word| {
        let remote = word.split_once(':').filter(|_| program.name == "scp");
        let host =
            remote.and_then(|it| machine.all.iter().find(|other| it.0.ends_with(other.name())));
        let path = remote.map_or(&**word, |it| it.1);
        let is_absolute_path =
            path.starts_with('/') && !path.contains([' ', '*']) && error.contains(path);
        let path = program.host_path(path);
        let owner = Program { machine: host.unwrap_or(machine), ..program };
        let is_missing = owner.machine.file(&path).is_none()
            && (word.ends_with('/')
                || program.name == "openssl"
                || Cause::MissingFile.is_in(error));
        (is_absolute_path && is_missing && is_listed(&path))
            .then(|| explain_missing(owner, &path, None))?
    });

    let is_flag = |word: &String| {
        word.starts_with("--") && mentions(error, word.split('=').next().unwrap_or_default())
    };
    let is_about_cluster = run.verb() == "snapshot restore" && Cause::RestoreFlags.is_in(error);
    let is_usage = program.has_failed_with(FailureKind::Flags)
        || run.args.iter().any(is_flag)
        || Cause::UnknownUser.is_in(error)
        || is_about_cluster;
    let text = match program.name {
        _ if Cause::UnknownUser.is_in(error) => {
            fill("{0} has no such account: `{1}`", &[&machine.name(), &code(error)])
        }
        "bash" => fill("The shell could not run the line: `{0}`", &[&code(error)]),
        name => fill("{0} rejects its settings: `{1}`", &[&name, &code(error)]),
    };
    let mut usage = (is_usage || run.pid == 0)
        .then(|| Finding::new(program.name, LinkState::Misconfigured, text));
    if is_about_cluster {
        let has_several = program.values("initial-advertise-peer-urls").count() > 1;
        let several = say(
            "`--initial-advertise-peer-urls` takes only this member's own URL, and `--initial-cluster` those of all",
        );
        let note = say(
            "A restore needs `--name`, `--initial-cluster` and `--initial-advertise-peer-urls` together, and the list must have that name with that URL. Their defaults are `default` and `http://localhost:2380`",
        );
        usage = usage.map(|it| it.with_note(if has_several { several } else { note }));
    }
    missing.map(|it| it.with_fix(None).with_error(error)).or(usage)
}

fn explain_missing_program(client: Program<'_>) -> Option<Finding> {
    let machine = client.machine;
    if Cause::WrongProcessor.is_in(&client.run.error) {
        let text = fill(
            "`{0}` is not a program for the processor of {1}, which needs the archive for `linux-amd64`",
            &[&code(client.name), &machine.name()],
        );
        return Some(Finding::new(client.name, LinkState::Misconfigured, text));
    }
    Cause::CommandNotFound.is_in(&client.run.error).then_some(())?;
    let text = fill(
        "No directory of the `PATH` on {0} has a program `{1}`",
        &[&machine.name(), &code(client.name)],
    );
    let mut finding = Finding::new(client.name, LinkState::Missing, text);
    find_missing(machine, &format!("/usr/local/bin/{}", client.name), &mut finding, &|_| false);
    Some(finding)
}

fn explain_kubeconfig(client: Program<'_>) -> Option<Finding> {
    let machine = client.machine;
    let path = client.host_path(client.value("kubeconfig"));
    (client.value("server") == DEFAULT_SERVER && machine.file(&path).is_none()).then_some(())?;
    let text = fill(
        "kubectl found no kubeconfig at `{0}` on {1}, so it tried its default server, localhost:8080",
        &[&code(&path), &machine.name()],
    );
    let mut finding = Finding::new(&path, LinkState::Missing, text).with_listing(&path);
    let moved_back = machine
        .removal(&path)
        .and_then(|_| find_missing(machine, &path, &mut finding, &|_| false).0);

    let is_chosen = client.run.has_variable("KUBECONFIG");
    let has_admin_conf = machine.file(ADMIN_CONF).is_some();
    finding.notes.extend(has_admin_conf.then(|| fill("There is `{0}`", &[&ADMIN_CONF])));
    finding.fix = moved_back.or_else(|| match has_admin_conf {
        true if is_chosen => {
            client.blame_setting(&mut finding, "kubeconfig");
            client.set("kubeconfig", ADMIN_CONF)
        }
        true => {
            if let Some(fix) = client.remove_sudo() {
                finding.notes.push(fill("It ran as the user `{0}`", &[&code(&client.run.user)]));
                return Some(fix);
            }
            let user = quote(&client.run.user);
            let make_dir = format!("install -d -o {user} {}", quote(parent(&path)));
            let copy = format!("install -m 600 -o {user} {ADMIN_CONF} {}", quote(&path));
            Some(Fix::on(machine, make_dir).and(Fix::on(machine, copy)))
        }
        false => None,
    });
    Some(finding)
}

/// The file of `snapshot restore` or `snapshot status` is not what `snapshot save` writes.
fn explain_snapshot(client: Program<'_>) -> Option<Finding> {
    let machine = client.machine;
    let error = &client.run.error;
    ["snapshot restore", "snapshot status"].contains(&client.run.verb()).then_some(())?;
    let path = client.host_path(client.run.operands().first()?);

    let is_database_copy = machine.file(&path).is_some_and(|it| it.is_bare_database);
    let text = match () {
        () if path.ends_with(".part") && client.run.has_failed() => fill(
            "`{0}` is what an interrupted `snapshot save` leaves, and is not a whole snapshot. Take a new one",
            &[&code(&path)],
        ),
        () if [".gz", ".tgz", ".tar", ".zip"].iter().any(|it| path.ends_with(it))
            && Cause::DamagedSnapshot.is_in(error) =>
        {
            fill(
                "`{0}` is not a snapshot as it is. Its name says that it must be unpacked first",
                &[&code(&path)],
            )
        }
        () if Cause::MissingHash.is_in(error) && is_database_copy => fill(
            "`{0}` is a member's `db` or a copy of it, so it lacks the hash that `snapshot save` adds. Restore it with `--skip-hash-check`",
            &[&code(&path)],
        ),
        () if Cause::MissingHash.is_in(error) => fill(
            "`{0}` does not end with the hash that `snapshot save` adds. It may be cut off or compressed. `--skip-hash-check` helps only if it is a whole copy of a member's `db`",
            &[&code(&path)],
        ),
        () if Cause::DamagedSnapshot.is_in(error) => fill(
            "`{0}` is damaged, or is not a snapshot. Copy it again, or take a new one",
            &[&code(&path)],
        ),
        () => return None,
    };

    let command = format!("{} snapshot status {}", client.name, quote(&path));
    let mut finding = Finding::new(&path, LinkState::Misconfigured, text)
        .with_check(&command, texts("`{0}` shows whether a file is a whole snapshot"));
    let dir = restored_dir(client);
    if client.run.verb() == "snapshot restore" && machine.file(&format!("{dir}/member")).is_some() {
        finding.notes.push(fill(
            "The failed restore has left `{0}`, which must be removed before the next",
            &[&code(&dir)],
        ));
    }
    machine.last_edit(&path, u64::MAX, &|_| None).inspect(|it| it.blame(&mut finding));
    Some(finding)
}

fn restored_dir(client: Program<'_>) -> String {
    let given = Some(client.value("data-dir")).filter(|it| !it.is_empty());
    client.host_path(given.unwrap_or("default.etcd"))
}

/// A restore never overwrites a directory.
fn explain_used_dir(client: Program<'_>) -> Option<Finding> {
    let machine = client.machine;
    let dir = restored_dir(client);
    let error = &client.run.error;
    (client.run.verb() == "snapshot restore"
        && Cause::UsedDataDir.is_in(error)
        && machine.file(&dir).is_some())
    .then_some(())?;
    let text = fill(
        "`{0}` exists already on {1}, and a restore never overwrites a directory",
        &[&code(&dir), &machine.name()],
    );
    let mut finding = Finding::new(&dir, LinkState::Misconfigured, text).with_listing(&dir);

    let names = Vec::from_iter(
        machine.files.iter().filter(|it| parent(&it.path) == dir).map(|it| file_name(&it.path)),
    );
    finding.notes.extend(names.is_empty().then(|| say("This release refuses even an empty one. For a mount point, restore into a directory below it")));
    if names == ["lost+found"] {
        return Some(
            finding.with_note(say("It has `lost+found`, so restore into a directory below it")),
        );
    }
    if let Some(user) = machine.runs().rfind(|it| it.data_dir() == Some(&dir) && it.is_running()) {
        return Some(finding.with_note(fill("{0} is running on it", &[&user.label()])));
    } else if let Some(super::files::Version { change, .. }) =
        machine.history(&dir).last().filter(|it| it.change.before.is_none())
    {
        finding.blame_creation(machine, change);
        if change.author == client.run.author {
            return Some(finding);
        }
    }
    let old = machine.unused_path(&format!("{dir}.old"));
    Some(finding.with_fix(Some(machine.move_file(&dir, &old))))
}

/// The variables that were meant for a failed etcdctl, but that it did not get or does not read.
pub(crate) fn describe_unused_variables(
    client: Program<'_>,
    run: &timeline::facts::Run,
) -> Vec<crate::Sentence> {
    let uses_v2 = run.client.uses_v2;
    let is_missed = |name: &str| match name.trim_start_matches("ETCDCTL_") {
        "API" => run.client.is_for_other_api,
        flag => !run.calls.is_empty() && !client.is_given(&flag.to_lowercase().replace('_', "-")),
    };
    let has = |name: &str| client.run.has_variable(name);
    let renamed = VARIABLES.iter().filter_map(|&(v2, v3)| {
        let (wrong, right) = if uses_v2 { (v3, v2) } else { (v2, v3) };
        (has(wrong) && is_missed(right) && wrong != "ETCDCTL_ENDPOINTS").then(|| {
            fill("With this API version, etcdctl ignores `{0}` and reads `{1}`", &[&wrong, &right])
        })
    });

    let assignments = client.machine.assignments.iter().filter(|it| !it.is_exported);
    let names = assignments.map(|it| &*it.variable.name);
    let hidden = names.filter(|it| it.starts_with("ETCDCTL_") && !has(it) && is_missed(it));
    renamed
        .chain(hidden.map(|it| {
            fill("`{0}` was set without `export`, so etcdctl did not get it", &[&code(it)])
        }))
        .collect()
}

/// Why the latest etcdctl of a unit, a cron job or a pod has failed or hangs. The job's definition is
/// not known, so there is no repair.
pub(crate) fn explain_job(machine: super::Machine<'_>, is_in_pod: bool) -> Vec<Finding> {
    let now_us = machine.all.facts.now.time_us;
    let is_job = |it: &Program<'_>| {
        it.run.is_etcd_client()
            && it.run.author == Author::Service
            && it.run.container.is_some() == is_in_pod
    };
    let mut jobs = machine.runs().filter(is_job);
    let last = jobs.rfind(|it| !it.is_running() || it.run.began_us + HANGING_US < now_us);
    let Some(client) = last.filter(|it| it.run.code != Some(0)) else { return Vec::new() };

    let error = &client.run.error;
    let mut findings = Vec::from_iter(explain_client(client));
    if findings.is_empty()
        && client.name == "etcdctl"
        && (error.is_empty() || Cause::NoAnswer.is_in(error))
    {
        findings = super::routes::explain_routes(client, &super::routes::ETCDCTL_FLAGS);
    }
    let command = code(format!("{} {}", client.name, client.run.verb()).trim_end());
    let text = match &**error {
        "" if findings.is_empty() && client.run.verb() != "snapshot save" => return findings,
        "" => fill("A job's `{0}` on {1} has had no answer", &[&command, &machine.name()]),
        _ => fill(
            "A job's `{0}` on {1} failed with `{2}`",
            &[&command, &machine.name(), &code(error)],
        ),
    };
    let mut first = Finding::new(&client.label(), LinkState::Fails, text);
    first.notes.extend(client.tip().filter(|_| findings.is_empty()));
    let is_loopback = |url| Some(Url::parse(url)?.target(machine)?.is_loopback);
    let is_local = client.values("endpoints").all(|it| is_loopback(it) == Some(true));
    if is_in_pod
        && is_local
        && first.notes.is_empty()
        && findings.iter().all(|it| it.has_link(&[LinkState::Unreachable]))
    {
        first.notes.push(say("In a pod, 127.0.0.1 leads to etcd only with `hostNetwork: true`, and only on a control plane node"));
    }
    findings.insert(0, first);
    findings
}

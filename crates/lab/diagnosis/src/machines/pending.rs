//! Explains why an edit of a server's settings has had no effect.

use why_data::inspection::Unit;

use super::files::{file_name, lines_only_in, numbered_lines};
use super::finding::Restart;
use super::pods::{describe_delay, explain_invalid_manifest, explain_kubelet};
use super::program::{Starter, flag};

use super::services::{POD_START_US, explain_ignored_line};
use super::{Finding, Fix, Program};
use crate::{LineNote, LinkState, Values, code, fill};

/// A forgotten copy of a manifest defines the same pod, and wins.
pub(super) fn explain_shadow(server: Program<'_>) -> Option<Finding> {
    let machine = server.machine;
    let winner = &server.manifests().next_back()?.path;
    let winning = machine.text(winner);
    let differs = |path: &str| {
        let text = machine.text(path);
        !lines_only_in(text, winning).is_empty() || !lines_only_in(winning, text).is_empty()
    };
    let loser = &server.manifests().find(|it| differs(&it.path))?.path;
    let text = fill(
        "The kubelet reads every file in the directory, and `{0}` defines the same pod as `{1}`. It runs the copy, so your change has no effect",
        &[&code(winner), &code(file_name(loser))],
    );
    let mut finding = Finding::new(&server.label(), LinkState::Outdated, text).with_listing(winner);
    machine.last_edit(winner, u64::MAX, &|_| None).inspect(|it| it.blame(&mut finding));
    for line in lines_only_in(machine.text(loser), winning) {
        finding.show(machine, loser, line, LineNote::Ignored);
    }
    let parked = machine.unused_path(&format!("/root/{}", file_name(winner)));
    let fix = machine.move_file(winner, &parked);
    Some(finding.with_fix(Some(fix.and(Fix::restart(machine, Restart::Manifest)))))
}

/// The files say something else than the server has read.
pub(super) fn explain_pending_edit(server: Program<'_>) -> Option<Finding> {
    let machine = server.machine;
    let (path, added, removed) = server.config_files().into_iter().find_map(|path| {
        let [present, read] = [machine.text(&path), server.text_read(&path)];
        // systemd itself uses these, and needs no restart for them.
        let matters = |it: &super::files::Line<'_>| {
            !["Description=", "Documentation=", "WantedBy="]
                .iter()
                .any(|key| it.text.starts_with(key))
        };
        let [added, removed] = [(present, read), (read, present)]
            .map(|it| Vec::from_iter(lines_only_in(it.0, it.1).into_iter().filter(matters)));
        (added.len() + removed.len() > 0).then_some((path, added, removed))
    })?;

    let values: Values<'_> = &[&code(&path), &machine.name(), &server.name];
    // A comment that was added after the reload does not count.
    let is_outdated = matches!(server.starter, Starter::Unit(Unit { outdated_since_us: Some(since_us), .. })
        if !numbered_lines(machine.text_at(&path, *since_us)).map(|it| it.text).eq(numbered_lines(machine.text(&path)).map(|it| it.text)));
    let text = match server.starter {
        _ if is_outdated && path.contains("/systemd/") => fill(
            "`{0}` on {1} has changed, but systemd uses the old version until `systemctl daemon-reload`",
            values,
        ),
        _ => fill("`{0}` on {1} has changed, but {2} has not been restarted since", values),
    };

    let mut finding = Finding::new(&server.label(), LinkState::Outdated, text);
    // Of several edits, one of the server's own flags or variables is the one that was meant.
    let lines = added.iter().chain(&removed).map(|it| it.text);
    let first = lines.min_by_key(|it| !it.contains("--") && !it.contains("ETCD_"))?;
    let edit = machine.last_edit(&path, u64::MAX, &|it| Some(it.text.contains(first).to_string()));
    edit.inspect(|it| it.blame(&mut finding));
    added.into_iter().for_each(|line| finding.show(machine, &path, line, LineNote::Ignored));
    Some(server.with_flags_check(finding.with_fix(Some(server.restart()))))
}

/// Why a running server does not have the settings that its files give it.
pub(crate) fn explain_pending(server: Program<'_>) -> Vec<Finding> {
    let pending = explain_pending_edit(server).or_else(|| super::settings::explain_ignored(server));
    match server.starter {
        Starter::Unit(unit) => Vec::from_iter(
            pending
                .or_else(|| explain_ignored_line(server, unit))
                .or_else(|| explain_ignored_flag(server))
                .or_else(|| explain_unread_file(server, unit)),
        ),
        Starter::Kubelet if server.machine.static_pods.is_none() => {
            pending.map(|_| explain_kubelet(server)).unwrap_or_default()
        }
        Starter::Kubelet => {
            let is_recent = |it: &Finding| {
                let now_us = server.machine.all.facts.now.time_us;
                it.causes.iter().any(|it| it.time_us + POD_START_US > now_us)
            };
            let text = describe_delay(server);
            let fix = Some(server.restart_after_edit());
            let starting = pending.filter(is_recent).map(|it| Finding { text, fix, ..it });
            Vec::from_iter(
                explain_shadow(server).or_else(|| explain_invalid_manifest(server)).or(starting),
            )
        }
        Starter::Shell => Vec::from_iter(pending.or_else(|| explain_ignored_flag(server))),
    }
}

/// The user has written settings into a file that the unit does not name.
fn explain_unread_file(server: Program<'_>, unit: &Unit) -> Option<Finding> {
    let machine = server.machine;
    let known = server.config_files();
    let is_setting = |line: &str| {
        line.starts_with("ETCD_")
            || line.starts_with("listen-client-urls:")
            || line.starts_with("data-dir:")
    };
    let is_candidate = |path: &str| {
        path.starts_with("/etc/")
            && [".conf", ".env", ".yml", ".yaml", "/etcd"].iter().any(|end| path.ends_with(end))
    };
    let path = machine.inspection().changes.iter().rev().map(|it| &it.path).find(|path| {
        is_candidate(path) && !known.contains(path) && machine.text(path).lines().any(is_setting)
    });
    let path = path.filter(|_| server.name == super::ETCD)?;
    let lines = Vec::from_iter(numbered_lines(machine.text(path)).filter(|it| is_setting(it.text)));
    let has_variables = lines[0].text.starts_with("ETCD_");
    let remedy = if has_variables {
        format!("EnvironmentFile={path}")
    } else {
        format!("--config-file {path}")
    };
    let text = fill(
        "Nothing makes etcd read `{0}`. `{1}` would need `{2}`",
        &[&code(path), &unit.name, &code(&remedy)],
    );
    let mut finding = Finding::new(path, LinkState::NotInUse, text);
    lines.iter().take(8).for_each(|line| finding.show(machine, path, *line, LineNote::Ignored));
    Some(finding)
}

/// With `--config-file`, etcd ignores its other flags.
fn explain_ignored_flag(server: Program<'_>) -> Option<Finding> {
    let names = server.run.args.iter().filter_map(|it| it.strip_prefix("--")?.split('=').next());
    let variables =
        server.run.env.iter().map(|it| it.name.clone()).filter(|it| it.starts_with("ETCD_"));
    let ignored = names
        .filter(|it| *it != "config-file")
        .map(flag)
        .chain(variables.filter(|it| it != "ETCD_CONFIG_FILE"));
    let name = ignored
        .max_by_key(|it| it.to_lowercase().contains("quota"))
        .filter(|_| server.has_config_file())?;

    let text = fill(
        "With `--config-file`, etcd takes all its settings from `{0}`, so `{1}` has no effect",
        &[&code(server.config_files().last()?), &code(&name)],
    );
    let mut finding = Finding::new(&server.label(), LinkState::Outdated, text);
    if let Some((path, line)) = server.config_lines(false).find(|it| it.1.text.contains(&name)) {
        finding.show(server.machine, &path, line, LineNote::Ignored);
    }
    Some(finding)
}

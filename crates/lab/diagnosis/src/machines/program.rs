//! A program with its settings: where each one is written, and who changed it.

use std::sync::LazyLock;

use primitives::Micros;
use timeline::facts::{MemberIndex, TypedLine};
use why_data::inspection::{
    Author, Change, Execution, FailureKind, File, Manifest, Mount, Setting, ShellLine, Unit,
    UnitResult,
};

use why_data::survey;

use super::files::{Edit, Line, absolute, is_within, numbered_lines};
use super::{Finding, Machine};
use crate::{LineNote, code, fill, mentions, texts};

pub(crate) const ETCD: &str = "etcd";
pub(crate) const API_SERVER: &str = "kube-apiserver";
pub(crate) const KUBELET: &str = "kubelet";
/// kubeadm's `staticPodPath`, for a machine whose kubelet is not running.
const MANIFESTS: &str = "/etc/kubernetes/manifests";

/// A server that cannot start has exited after this time.
const ATTEMPT_US: Micros = 1_000_000;

pub(super) static NO_RUN: LazyLock<Execution> = LazyLock::new(Execution::default);

#[derive(Clone, Copy)]
pub(crate) struct Program<'m> {
    pub(crate) machine: Machine<'m>,
    pub(crate) name: &'m str,
    pub(super) starter: Starter<'m>,
    /// Empty for a service that has never run.
    pub(crate) run: &'m Execution,
}

#[derive(Clone, Copy)]
pub(super) enum Starter<'m> {
    Unit(&'m Unit),
    Kubelet,
    Shell,
}

/// The place of a setting in a file.
pub(super) struct Spot<'m> {
    pub(super) path: String,
    pub(super) line: Line<'m>,
    /// The name and the value as they are written.
    pub(super) written: &'m str,
    pub(super) value: &'m str,
}

#[derive(Clone, Copy)]
pub(super) struct SettingEdit<'m> {
    pub(super) edit: Edit<'m>,
    pub(super) old_value: Option<&'m str>,
}

impl<'m> Machine<'m> {
    /// The server of this name, as it runs or is meant to. `None` if nothing here would start it.
    pub(crate) fn service(self, name: &'m str) -> Option<Program<'m>> {
        let is_server = |it: &Program<'_>| {
            it.name == name
                && (it.run.invocation.is_some() || it.run.failure.is_some() || !it.is_typed())
        };
        let servers = self.runs().filter(is_server);
        let last = servers.max_by_key(|it| (it.is_running(), !it.is_typed(), it.run.began_us));

        // A service that keeps failing is running for a moment at each attempt.
        let is_attempt = |it: &Program<'_>| {
            it.is_running()
                && it.run.served_as.is_none()
                && it.run.began_us + ATTEMPT_US > self.all.facts.now.time_us
        };
        let failure = last.filter(is_attempt).and_then(|own| {
            own.earlier().next().filter(|it| {
                it.run.failure.is_some()
                    && it.run.served_as.is_none()
                    && it.run.args == own.run.args
                    && it.run.ended_us < Some(it.run.began_us + ATTEMPT_US)
            })
        });

        // A server that has never run is known only by its manifest or its unit.
        failure.or(last).or_else(|| {
            let mut program =
                Program { machine: self, name, starter: Starter::Kubelet, run: &NO_RUN };
            let manifest = program.manifest_path();
            if self.file(&manifest).is_none() && self.history(&manifest).is_empty() {
                let is_own = |it: &&Unit| {
                    it.program == name || it.name.strip_suffix(".service") == Some(name)
                };
                program.starter = Starter::Unit(self.inspection().units.iter().find(is_own)?);
            }
            Some(program)
        })
    }

    pub(crate) fn unit_service(self, name: &str) -> Option<Program<'m>> {
        let unit = self.inspection().units.iter().find(|it| it.name == name)?;
        let last = self.runs().rfind(|it| it.run.unit.as_deref() == Some(name));
        let last = last.map(|own| {
            self.service(own.name).filter(|it| it.run.unit == own.run.unit).unwrap_or(own)
        });
        let name = unit.name.trim_end_matches(".service");
        last.or(Some(Program { machine: self, name, starter: Starter::Unit(unit), run: &NO_RUN }))
    }
}

impl<'m> Program<'m> {
    pub(super) fn of_run(machine: Machine<'m>, run: &'m Execution) -> Program<'m> {
        let unit = machine.inspection().units.iter().find(|it| Some(&it.name) == run.unit.as_ref());
        let starter = match unit {
            Some(unit) => Starter::Unit(unit),
            None if run.container.is_some()
                && run.author == Author::Service
                && !run.is_etcd_client() =>
            {
                Starter::Kubelet
            }
            None => Starter::Shell,
        };
        Program { machine, name: &run.program, starter, run }
    }

    pub(crate) fn has_run(self) -> bool {
        !self.run.program.is_empty()
    }

    pub(crate) fn is_running(self) -> bool {
        self.has_run() && self.run.ended_us.is_none()
    }

    pub(crate) fn has_failed_with(self, kind: FailureKind) -> bool {
        self.run.failure.as_ref().is_some_and(|it| it.kind == kind)
    }

    /// The machine's path of its data directory.
    pub(crate) fn data_dir(self) -> Option<&'m str> {
        Some(&self.run.data_dir.as_ref()?.path)
    }

    /// Whether that had data at its start.
    pub(super) fn had_data(self) -> Option<bool> {
        Some(self.run.data_dir.as_ref()?.data.is_some())
    }

    /// The cluster in which it serves, or last served.
    pub(super) fn cluster_id(self) -> Option<u64> {
        Some(self.run.served_as.or_else(|| self.last_working()?.run.served_as)?.cluster_id)
    }

    pub(super) fn has_leader(self) -> bool {
        self.member().is_some_and(|at| self.machine.all.state(at).leader != 0)
    }

    /// Whether systemd counts it as running, whatever its program is.
    pub(crate) fn is_active(self) -> bool {
        matches!(self.starter, Starter::Unit(unit) if unit.is_active && unit.result == UnitResult::Success)
    }

    pub(crate) fn is_typed(self) -> bool {
        matches!(self.starter, Starter::Shell)
    }

    pub(crate) fn is_static_pod(self) -> bool {
        matches!(self.starter, Starter::Kubelet)
    }

    /// False for a unit that is only installed, and for the servers of a machine that is no node.
    pub(crate) fn is_meant_to_run(self) -> bool {
        let is_node = || self.machine.file("/etc/kubernetes/kubelet.conf").is_some();
        match self.starter {
            _ if self.is_running() => true,
            Starter::Kubelet => is_node() || self.machine.static_pods.is_some(),
            Starter::Unit(_) if self.name == KUBELET => is_node(),
            Starter::Unit(unit) => self.has_run() || unit.setup_error.is_some(),
            Starter::Shell => false,
        }
    }

    /// Its name with its machine's, where there are several.
    pub(crate) fn label(self) -> String {
        if self.machine.address.is_empty() {
            self.name.into()
        } else {
            format!("{} ({})", self.name, self.machine.name())
        }
    }

    /// The console's tip about its run.
    pub(crate) fn tip(self) -> Option<crate::Sentence> {
        let mut tip = self.run.tip.clone()?;
        tip.values.iter_mut().for_each(|it| *it = code(it));
        Some(tip)
    }

    /// The sentence for the known cause of its error.
    pub(crate) fn describe_error(self) -> Option<crate::Sentence> {
        causes::describe(self.name, &[&*self.run.error, &self.run.http_error].concat())
    }

    pub(crate) fn shell_line(self) -> Option<&'m ShellLine> {
        self.machine.all.shell_line(self.run.author.line())
    }

    pub(crate) fn has_succeeded(self, verb: &str) -> bool {
        self.run.verb() == verb && self.run.code == Some(0)
    }

    pub(crate) fn has_config_file(self) -> bool {
        self.run.args.iter().any(|it| mentions(it, "config-file"))
            || self.run.has_variable("ETCD_CONFIG_FILE")
    }

    /// Whether its next start would have `--force-new-cluster`.
    pub(super) fn is_forced(self) -> bool {
        self.find("force-new-cluster", &|_| Micros::MAX).is_some_and(|it| it.value != "false")
    }

    /// The `sudo` that has started it.
    pub(super) fn sudo(self) -> Option<Program<'m>> {
        let encloses = |it: &Execution| {
            it.pid <= self.run.pid && it.ended_us.is_none_or(|us| Some(us) >= self.run.ended_us)
        };
        let mut runs = self.machine.runs();
        runs.rfind(|it| it.name == "sudo" && it.run.author == self.run.author && encloses(it.run))
    }

    /// The value with which it ran. Empty if there was none.
    pub(crate) fn value(self, name: &str) -> &'m str {
        self.run.invocation.as_ref().map_or("", |it| it.setting(name))
    }

    /// The same, or else the value in its files, if it did not get past its flags.
    pub(super) fn intended_value(self, name: &str) -> &'m str {
        match self.run.invocation {
            Some(_) => self.value(name),
            None => self.spot(name).map_or("", |it| it.value),
        }
    }

    pub(crate) fn values(self, name: &str) -> impl Iterator<Item = &'m str> + use<'m> {
        self.value(name).split(',').filter(|it| !it.is_empty())
    }

    /// The machine's path for one that the program uses.
    pub(super) fn host_path(self, path: &str) -> String {
        let path = absolute(&self.run.cwd, path);
        let Some(container) = &self.run.container else { return path };
        let mounts = container.mounts.iter().filter(|it| is_within(&path, &it.inside));
        match mounts.max_by_key(|it| it.inside.len()) {
            Some(Mount { inside, outside }) => format!("{outside}{}", &path[inside.len()..]),
            None => format!("{}{path}", container.root),
        }
    }

    /// Whether it finds one of the machine's files at the same path.
    pub(super) fn can_see(self, path: &str) -> bool {
        self.host_path(path) == path
    }

    /// The file that a setting names, as it is now.
    pub(super) fn file(self, name: &str) -> Option<&'m File> {
        self.machine.file(&self.host_path(Some(self.value(name)).filter(|it| !it.is_empty())?))
    }

    /// The common name of the certificate that a setting names.
    pub(crate) fn certificate_name(self, name: &str) -> Option<&'m str> {
        Some(&self.file(name)?.certificates.first()?.name)
    }

    /// The world's member that this etcd is, or was.
    pub(crate) fn member(self) -> Option<MemberIndex> {
        let dir = &self.run.data_dir.as_ref()?.path;
        let mut members = self.machine.all.facts.members.iter();
        let at = members.rposition(|it| it.machine == self.machine.index && it.data_dir == *dir);
        at.map(MemberIndex::at)
    }

    /// Its earlier runs on this machine, the latest first.
    pub(super) fn earlier(self) -> impl Iterator<Item = Program<'m>> {
        let runs = self.machine.runs().rev();
        runs.filter(move |it| it.name == self.name && it.run.began_us < self.run.began_us)
    }

    /// One that still runs is another server, whose settings were never this one's.
    pub(super) fn last_working(self) -> Option<Program<'m>> {
        self.earlier().find(|it| it.run.served_as.is_some() && !it.is_running())
    }

    /// The valid files that define its static pod. The last one wins.
    pub(super) fn manifests(self) -> impl DoubleEndedIterator<Item = &'m Manifest> {
        let all = self.machine.inspection().static_pods.iter().flat_map(|it| &it.manifests);
        all.filter(move |it| it.pod == self.name)
    }

    pub(crate) fn manifest_path(self) -> String {
        let dir =
            self.machine.static_pods.as_ref().map_or(MANIFESTS, |it| it.dir.trim_end_matches('/'));
        self.manifests()
            .next_back()
            .map_or_else(|| format!("{dir}/{}.yaml", self.name), |it| it.path.clone())
    }

    /// Whether any file of its machine is, or was, a manifest for it.
    pub(super) fn has_had_manifest(self) -> bool {
        let usual = format!("{MANIFESTS}/{}.yaml", self.name);
        let is_manifest = |path: &str| path == usual || path == self.manifest_path();
        self.machine.files.iter().any(|it| is_manifest(&it.path))
            || self.machine.changes.iter().any(|it| {
                is_manifest(&it.path) || is_within(&usual, &it.path) && it.moved_to.is_some()
            })
    }

    /// The files that configure it, the strongest last.
    pub(super) fn config_files(self) -> Vec<String> {
        let mut files = match self.starter {
            Starter::Unit(unit) => unit.files.clone(),
            Starter::Kubelet => vec![self.manifest_path()],
            Starter::Shell => Vec::new(),
        };
        let words = self.run.args.iter().chain(self.run.env.iter().map(|it| &it.value));
        let named = words.map(|word| self.host_path(word.rsplit('=').next().unwrap_or_default()));
        let is_config =
            |path: &String| [".yaml", ".yml", ".conf"].iter().any(|end| path.ends_with(end));
        files.extend(named.filter(|it| {
            is_config(it) && self.machine.file(it).is_some() && self.name != "kubectl"
        }));
        files
    }

    /// The lines that those files have now, or with `as_read` that they had for its last run.
    pub(super) fn config_lines(self, as_read: bool) -> impl Iterator<Item = (String, Line<'m>)> {
        self.config_files().into_iter().flat_map(move |path| {
            let text = if as_read { self.text_read(&path) } else { self.machine.text(&path) };
            numbered_lines(text).map(move |line| (path.clone(), line))
        })
    }

    pub(super) fn text_read(self, path: &str) -> &'m str {
        self.machine.text_at(path, self.read_us(path))
    }

    pub(crate) fn last_config_change(self) -> Option<&'m Change> {
        let mut paths = self.config_files();
        paths.extend(self.manifests().map(|it| it.path.clone()));
        let changes = paths.iter().filter_map(|path| self.machine.history(path).pop());
        changes.map(|it| it.change).max_by_key(|it| it.time_us)
    }

    /// When a file was read for its last run.
    pub(super) fn read_us(self, path: &str) -> Micros {
        let began_us = if self.has_run() { self.run.began_us } else { Micros::MAX };
        match self.starter {
            Starter::Unit(unit) if path.contains("/systemd/") => {
                let missed_us = self.missed_change(path).map(|it| it.time_us - 1);
                unit.outdated_since_us.or(missed_us).unwrap_or(began_us).min(began_us)
            }
            _ => began_us,
        }
    }

    /// A change of a unit file that systemd read only after it had started this run.
    fn missed_change(self, path: &str) -> Option<&'m Change> {
        let is_reload = |it: &Program<'_>| {
            ["daemon-reload", "enable", "edit", "reboot"].contains(&it.run.verb())
                && !it.run.has_failed()
        };
        let reloads = || self.machine.runs().filter(is_reload);
        reloads().find(|it| it.run.pid > self.run.pid && self.has_run())?;
        let earlier = self.earlier().next().filter(|it| it.run.args == self.run.args);
        let read_us = reloads().rfind(|it| it.run.pid < self.run.pid).or(earlier)?.run.began_us;
        let changes = self.machine.history(path).into_iter().map(|it| it.change);
        changes
            .filter(|it| it.before.is_some())
            .find(|it| read_us < it.time_us && it.time_us <= self.run.began_us)
    }

    pub(super) fn find(self, name: &str, time_us: &dyn Fn(&str) -> Micros) -> Option<Spot<'m>> {
        self.config_files().into_iter().rev().find_map(|path| {
            let file = self.machine.file_at(&path, time_us(&path))?;
            let Setting { line: number, written, value, .. } = file.setting(name)?;
            let line = Line { number: *number, text: file.text.lines().nth(number - 1)? };
            Some(Spot { path, line, written, value })
        })
    }

    /// Where a setting was written when it ran.
    pub(super) fn spot(self, name: &str) -> Option<Spot<'m>> {
        self.find(name, &|path| self.read_us(path))
    }

    /// A setting that it ran with, for a view.
    pub(super) fn survey(self, name: &str) -> survey::Setting {
        let spot = self.spot(name);
        let present = self.find(name, &|_| Micros::MAX).map(|it| it.value);
        survey::Setting {
            name: flag(name),
            value: self.intended_value(name).into(),
            pending: present
                .filter(|it| Some(*it) != spot.as_ref().map(|it| it.value))
                .map(Into::into),
            line: spot.map(|it| (it.path, it.line.number)),
        }
    }

    /// The change that gave a setting its value, or removed it.
    pub(super) fn setting_edit(self, name: &str) -> Option<SettingEdit<'m>> {
        // A version with a syntax error may already have had the value.
        let spot = self.spot(name);
        let extract = |file: &File| match (&file.settings, &spot) {
            (None, Some(spot)) => file.text.contains(spot.written).then(|| spot.value.into()),
            _ => file.setting(name).map(|it| it.value.clone()),
        };
        let files = spot.as_ref().map_or_else(|| self.config_files(), |it| vec![it.path.clone()]);
        let edits = files
            .iter()
            .filter_map(|path| self.machine.last_edit(path, self.read_us(path), &extract));
        let edit = edits
            .filter(|it| it.before.is_some() || extract(it.after).is_some())
            .max_by_key(|it| it.change.time_us)?;
        let old_value = edit.before.and_then(|it| it.setting(name)).map(|it| &*it.value);
        Some(SettingEdit { edit, old_value })
    }

    /// Whether a setting differs from that of its last run that worked.
    pub(super) fn has_changed(self, name: &str) -> bool {
        match self.last_working().filter(|it| !self.is_typed() && !it.is_typed()) {
            Some(good) if self.run.invocation.is_some() => good.value(name) != self.value(name),
            _ => self.setting_edit(name).is_some_and(|it| it.edit.before.is_some()),
        }
    }

    /// Whether a file, a flag or a variable has the setting, so that it is not just the default.
    pub(super) fn is_given(self, name: &str) -> bool {
        self.spot(name).is_some()
            || self.run.args.iter().any(|it| mentions(it, name))
            || self.run.has_variable(&self.variable_name(name))
    }

    /// Shows the line of a setting that is right by itself.
    pub(super) fn show_setting(self, finding: &mut Finding, name: &str) {
        if let Some(it) = self.spot(name) {
            finding.show(self.machine, &it.path, it.line, LineNote::Related);
        }
    }

    /// Shows the line of a wrong setting, and blames the input that gave it this value.
    pub(super) fn blame_setting(self, finding: &mut Finding, name: &str) {
        let edit = self.setting_edit(name).map(|it| it.edit);
        let is_changed = edit.is_some_and(|it| it.before.is_some());
        let note = if is_changed { LineNote::Changed } else { LineNote::Wrong };
        if let Some(it) = self.spot(name) {
            finding.show(self.machine, &it.path, it.line, note);
        }

        match (edit, self.variable(name)) {
            (Some(edit), _) if is_changed => {
                // The file may have the setting as a variable.
                let [old, new] = [edit.before, Some(edit.after)].map(|it| it?.setting(name));
                let is_added = old.is_none();
                let key = new.or(old).and_then(|it| it.written.split('=').next());
                let variable = key.filter(|it| it.starts_with("ETCD_"));
                let written = variable.map_or_else(|| flag(name), String::from);
                let values: [&dyn std::fmt::Display; 3] =
                    [&written, &code(&edit.change.path), &edit.machine.name()];
                let text = match self.spot(name) {
                    Some(_) if is_added => fill("You added `{0}` to `{1}` on {2}", &values),
                    Some(_) => fill("You changed `{0}` in `{1}` on {2}", &values),
                    None => fill("You removed `{0}` from `{1}` on {2}", &values),
                };
                finding.blame_change(edit.change, text);
            }
            (Some(edit), _) => edit.blame(finding),
            (None, Some((variable, Some(line)))) if Some(line) != self.run.author.line() => {
                finding.blame_input(line.time_us, line, fill("You set `{0}`", &[&variable]));
            }
            _ if self.is_typed() && self.name == ETCD => finding.blame_start(self),
            _ => {}
        }
    }

    /// The variable from which a typed command took a setting, and the line that set it.
    pub(super) fn variable(self, name: &str) -> Option<(String, Option<&'m TypedLine>)> {
        let variable = self.variable_name(name);
        let own = self.run.env.iter().find(|it| it.name == variable && self.is_typed())?;
        let mut assignments = self.machine.inspection().assignments.iter();
        let line = assignments.rfind(|it| it.is_exported && it.variable == *own).map(|it| &it.line);
        Some((variable, line))
    }

    pub(super) fn variable_name(self, name: &str) -> String {
        let name = name.to_uppercase().replace('-', "_");
        if self.name == "kubectl" { name } else { format!("{}_{name}", self.name.to_uppercase()) }
    }

    /// Adds the command that shows its log on a real machine.
    pub(super) fn with_log_check(self, finding: Finding) -> Finding {
        let command = match self.starter {
            Starter::Unit(unit) => {
                format!("journalctl -u {}", unit.name.trim_end_matches(".service"))
            }
            Starter::Kubelet => {
                format!("crictl logs $(crictl ps -aq --name {} | head -1)", self.name)
            }
            Starter::Shell => return finding,
        };
        finding.with_log(&command, self.machine)
    }

    pub(super) fn with_flags_check(self, finding: Finding) -> Finding {
        let command = format!("ps -o args -C {}", self.name);
        finding.with_check(&command, texts("`{0}` shows the flags with which it really runs"))
    }
}

/// A setting's name as people write it.
pub(super) fn flag(name: &str) -> String {
    match name.find(char::is_uppercase) {
        Some(0) => format!("{name}="),
        Some(_) => name.into(),
        None => format!("--{name}"),
    }
}

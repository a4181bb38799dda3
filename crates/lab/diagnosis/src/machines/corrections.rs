//! The commands that give a program another setting, and start it again.

use host_query::command_line::Change as LineChange;
use primitives::Micros;

use super::files::{Line, file_name, numbered_lines};
use super::finding::Restart;
use super::program::{Spot, Starter};
use super::repair::quote;
use super::{ETCD, Fix, KUBELET, Program};

impl<'m> Program<'m> {
    /// Gives a setting another value, and starts the program with it.
    pub(super) fn set(self, name: &str, value: &str) -> Option<Fix> {
        let edit = match self.find(name, &|_| Micros::MAX) {
            Some(it) if it.value == value => Fix::default(),
            Some(Spot { path, line, written, value: old }) => {
                let at = written.rfind(old).filter(|_| !old.is_empty());
                let new = at.map_or_else(
                    || format!("--{name}={value}"),
                    |at| format!("{}{value}{}", &written[..at], &written[at + old.len()..]),
                );
                self.machine.replace_in_line(&path, line.number, written, &new)
            }
            None if self.is_typed() => self.correct_line(name, value)?,
            None => self.add_flag(name, value)?,
        };
        Some(edit.and(self.restart_after_edit()))
    }

    fn add_flag(self, name: &str, value: &str) -> Option<Fix> {
        // A package's unit reads its settings from this file.
        let defaults = format!("/etc/default/{}", self.name);
        if self.config_files().first().is_some_and(|it| it.contains("/lib/systemd/"))
            && self.name == ETCD
        {
            let line = quote(&format!("{}={value}", self.variable_name(name)));
            return self
                .config_files()
                .contains(&defaults)
                .then(|| Fix::on(self.machine, format!("echo {line} >> {defaults}")));
        }
        let is_start = |line: &str| match self.starter {
            Starter::Kubelet => {
                line.trim().strip_prefix("- ").is_some_and(|it| file_name(it) == self.name)
            }
            _ => line.starts_with("ExecStart=/"),
        };
        let (path, Line { number, text: line }) =
            self.config_files().into_iter().rev().find_map(|path| {
                let line =
                    numbered_lines(&self.machine.file(&path)?.text).find(|it| is_start(it.text))?;
                Some((path, line))
            })?;
        Some(if self.is_static_pod() {
            let item = format!("{}- --{name}={value}", line.split('-').next()?);
            self.machine.insert_line(&path, number, &item)
        } else {
            let program = line.split(' ').next()?;
            let new = format!("{program} --{name}={value}");
            self.machine.replace_in_line(&path, number, program, &new)
        })
    }

    fn correct_line(self, name: &str, value: &str) -> Option<Fix> {
        let line = self.run.author.line()?;
        let old = self.value(name);
        let is_given = self.run.args.iter().any(|it| it.contains(old) && !old.is_empty());
        let is_local = !self.run.is_remote && self.run.container.is_none() && self.sudo().is_none();
        let variable = self.variable(name);
        let is_exported =
            variable.as_ref().is_some_and(|(_, own)| own.is_some_and(|it| it != line));
        if is_local && (is_exported || (self.name == "etcdctl" && old.is_empty())) {
            let export = format!("export {}={}", self.variable_name(name), quote(value));
            return Some(Fix::at_console(export));
        }

        let set = |name| self.correct(LineChange::Setting { name, value: value.into() });
        set(format!("--{name}")).or_else(|| set(self.variable_name(name))).or_else(|| {
            if is_given || variable.is_some() {
                self.correct(LineChange::value(old, value))
            } else {
                self.surround(String::new(), format!(" --{name} {}", quote(value)))
            }
        })
    }

    /// Changes the line that started it.
    pub(crate) fn correct(self, change: LineChange) -> Option<Fix> {
        let line =
            self.run.author.line().filter(|it| !change.candidates(&it.command).is_empty())?;
        Some(Fix { corrections: vec![(line.clone(), change)], ..Fix::default() })
    }

    /// Replaces a part of an argument, or of a flag's name.
    pub(super) fn correct_part(self, old: &str, new: &str) -> Option<Fix> {
        let mut parts = self.run.args.iter().flat_map(|it| it.splitn(2, '='));
        let part = parts.find(|it| it.contains(old))?;
        self.correct(LineChange::value(part, &part.replacen(old, new, 1)))
    }

    fn surround(self, before: String, after: String) -> Option<Fix> {
        self.correct(LineChange::Around { program: self.name.into(), before, after })
    }

    /// Removes the `sudo -u` that made it run as another user.
    pub(super) fn remove_sudo(self) -> Option<Fix> {
        self.correct(LineChange::words(&["sudo", "-u", &self.run.user], ""))
    }

    /// Corrects the line that started it, so that it has root's permissions.
    pub(crate) fn run_as_root(self) -> Option<Fix> {
        match self.sudo() {
            Some(_) => self.remove_sudo(),
            None => self.surround("sudo -E ".into(), String::new()),
        }
    }

    /// Another command with the connection settings of this run of etcdctl.
    pub(crate) fn ask_same_member(self, command: &str) -> Option<Fix> {
        (self.name == "etcdctl" && self.run.container.is_none()).then_some(())?;
        let names = ["endpoints", "cacert", "cert", "key", "user"];
        let given = names.into_iter().filter(|it| !self.value(it).is_empty());
        let variables = given.map(|name| {
            let value = match name {
                "endpoints" | "user" => self.value(name).into(),
                _ => self.host_path(self.value(name)),
            };
            format!("{}={} ", self.variable_name(name), quote(&value))
        });
        let api = self.run.has_variable("ETCDCTL_API").then(|| "ETCDCTL_API=3 ".into());
        let variables = String::from_iter(api.into_iter().chain(variables));
        Some(Fix::on(self.machine, format!("{variables}etcdctl {command}")))
    }

    /// Gives a setting the value that last worked.
    pub(super) fn revert(self, name: &str) -> Option<Fix> {
        let is_alike =
            |it: &Program<'_>| it.is_typed() == self.is_typed() && it.run.unit == self.run.unit;
        let good = self.last_working().filter(is_alike)?.value(name);
        (!good.is_empty() && good != self.value(name)).then(|| self.set(name, good))?
    }

    pub(super) fn restart_after_edit(self) -> Fix {
        match self.starter {
            Starter::Kubelet => Fix::restart(self.machine, Restart::Manifest),
            _ => self.restart(),
        }
    }

    /// Starts it again with the same configuration. A client is simply repeated.
    pub(crate) fn restart(self) -> Fix {
        let restart = match (self.starter, self.run.author.line()) {
            (Starter::Unit(unit), _)
                if self.name == KUBELET && unit.outdated_since_us.is_none() =>
            {
                Restart::Kubelet
            }
            (Starter::Unit(unit), _) => Restart::Unit(unit.name.clone()),
            (Starter::Kubelet, _) if self.is_running() => {
                // One that has been failing would come back only after the kubelet's back-off.
                let has_failed = self.run.failure.is_some()
                    || self.earlier().next().is_some_and(|it| it.run.has_failed());
                let stop = Fix::restart(self.machine, Restart::Container(self.name.into()));
                return if has_failed {
                    stop.and(Fix::restart(self.machine, Restart::Kubelet))
                } else {
                    stop
                };
            }
            (Starter::Kubelet, _) => Restart::Kubelet,
            (Starter::Shell, Some(line)) if self.name == ETCD => {
                let stop = self
                    .is_running()
                    .then(|| Fix::on(self.machine, format!("kill {}; sleep 2", self.run.pid)));
                return stop
                    .unwrap_or_default()
                    .and(Fix::restart(self.machine, Restart::Line(line.clone())));
            }
            (Starter::Shell, _) => return Fix::default(),
        };
        Fix::restart(self.machine, restart)
    }
}

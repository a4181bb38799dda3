//! `systemctl`: manages this machine's services.

use std::rc::Rc;

use posix::{
    End, Exit, Given, Kernel, Options, Process, Refused, ToolResult, User, flag, maybe, path, value,
};

use crate::manager::{Active, Manager, Outcome, Refusal, Unit, tree};
use crate::service::{self, Service};
use crate::{manager, show};

const NOW: char = '\u{1}';
const NO_BLOCK: char = '\u{2}';
const FAILED: char = '\u{3}';
const NO_LEGEND: char = '\u{4}';
const STATE: char = '\u{5}';
const VALUE: char = '\u{6}';

pub(crate) static SYSTEMCTL: Options = Options::new(&[
    flag('q', "quiet"),
    flag('a', "all"),
    flag('f', "force"),
    flag(NOW, "now").long_only(),
    flag(NO_BLOCK, "no-block").long_only(),
    flag(FAILED, "failed").long_only(),
    flag(NO_LEGEND, "no-legend").long_only(),
    value(STATE, "state").long_only(),
    value('t', "type"),
    value('p', "property"),
    value('P', ""),
    flag(VALUE, "value").long_only(),
    value('s', "signal"),
    // Output is never truncated, there is no pager, and there is only one manager.
    flag('l', "full").idle(),
    flag('\u{7}', "no-pager").long_only().idle(),
    flag('\u{8}', "system").long_only().idle(),
    flag('\u{b}', "no-ask-password").long_only().idle(),
    flag('\u{c}', "no-reload").long_only().idle(),
    value('n', "lines"),
    maybe('o', "output").idle(),
])
.without(
    "--user H --host M --machine r --recursive --reverse --with-dependencies --job-mode T --show-transaction \
     --show-types --check-inhibitors i --kill-whom --what --dry-run --wait --no-wall --legend --message \
     --runtime --preset-mode --root --image --firmware-setup --boot-loader-menu --boot-loader-entry --plain \
     --timestamp --read-only --mkdir --marked --global",
)
.refusing(refusal);

/// Unlike coreutils, `systemctl` and `journalctl` print no `--help` hint.
pub(crate) fn refusal(name: &str, refused: &Refused) -> String {
    let text = posix::usual_refusal(name, refused);
    text.split_inclusive('\n').next().unwrap_or_default().into()
}

/// Verbs of the real `systemctl` that are not supported.
const ABSENT: &str = "list-automounts list-sockets list-timers help list-dependencies isolate clean freeze thaw \
     set-property bind mount-image service-log-level service-log-target preset preset-all mask unmask link revert \
     add-wants add-requires get-default set-default list-machines list-jobs cancel show-environment \
     set-environment unset-environment import-environment daemon-reexec log-level log-target service-watchdogs \
     default rescue emergency halt poweroff reboot kexec exit switch-root suspend hibernate hybrid-sleep \
     suspend-then-hibernate";

const LEGEND: &str = "\nLOAD   = Reflects whether the unit definition was properly loaded.\n\
     ACTIVE = The high-level unit activation state, i.e. generalization of SUB.\n\
     SUB    = The low-level unit activation state, values depend on unit type.\n";

const NO_INSTALL: &str = "\
The unit files have no installation config (WantedBy=, RequiredBy=, Also=,
Alias= settings in the [Install] section, and DefaultInstance= for template
units). This means they are not meant to be enabled using systemctl.
\x20
Possible reasons for having this kind of units are:
• A unit may be statically enabled by being symlinked from another unit's
  .wants/ or .requires/ directory.
• A unit's purpose may be to act as a helper for some other unit which has
  a requirement dependency on it.
• A unit may be started when needed via activation (socket, path, timer,
  D-Bus, udev, scripted systemctl call, ...).
• In case of template units, the unit is meant to be enabled with some
  instance name specified.
";

/// The directory that holds the links to enabled units.
const LINKS: &str = "/etc/systemd/system";

fn link_path(target: &str, unit: &str) -> String {
    format!("{LINKS}/{target}.wants/{unit}")
}

/// Whether the unit is enabled.
pub(crate) fn is_unit_enabled(kernel: &dyn Kernel, unit: &str, service: &Service) -> bool {
    let is_there =
        |target: &String| kernel.files().link(link_path(target, unit).as_bytes()).is_some();
    service.wanted_by.iter().any(is_there)
}

/// One invocation of `systemctl`.
struct Call {
    process: Process,
    options: Given,
    manager: Rc<Manager>,
    /// The machine as root, since systemd runs as root.
    kernel: Rc<dyn Kernel>,
}

pub(crate) async fn systemctl(process: Process) -> ToolResult {
    let options = process.options(&SYSTEMCTL).await?;
    let words: Vec<String> = options.operands.iter().map(|word| word.text().into_owned()).collect();
    let kernel = process.kernel.as_user(User::ROOT);
    let call = Call { manager: manager(&*process.kernel), process, options, kernel };
    let (verb, names) = match words.split_first() {
        Some((verb, names)) => (verb.as_str(), names),
        None => ("list-units", &[][..]),
    };
    let units: Vec<String> = names.iter().map(|name| unit_name(name)).collect();
    let needs_units = "start stop restart try-restart reload reload-or-restart enable disable reenable is-enabled \
                       cat edit kill is-active is-failed";
    if units.is_empty() && needs_units.split_whitespace().any(|known| known == verb) {
        return call.fail(1, "Too few arguments.").await;
    }
    let changes = [
        "start",
        "stop",
        "restart",
        "try-restart",
        "reload",
        "reload-or-restart",
        "enable",
        "disable",
        "reenable",
        "edit",
        "kill",
        "daemon-reload",
        "reset-failed",
    ];
    if call.process.user != User::ROOT && changes.contains(&verb) {
        let what = units.first().map_or(String::new(), |unit| format!(" {unit}"));
        return call
            .fail(1, format!("Failed to {verb}{what}: Interactive authentication required."))
            .await;
    }
    match verb {
        "start" | "stop" | "restart" | "try-restart" | "reload" | "reload-or-restart" => {
            let mut status = 0;
            for unit in &units {
                let ended = call.change(verb, unit).await?;
                status = if ended == 0 { status } else { ended };
            }
            Ok(status)
        }
        "status" => call.status(&units).await,
        "is-active" | "is-failed" => call.is(verb, &units).await,
        "is-enabled" => call.is_enabled(&units).await,
        "enable" | "reenable" => call.enable(&units).await,
        "disable" => call.disable(&units).await,
        "cat" => call.cat(&units).await,
        "edit" => call.edit(&units).await,
        "kill" => call.kill(&units).await,
        "show" => call.show(&units).await,
        "daemon-reload" => {
            call.manager.reload_all(&*call.kernel);
            Ok(0)
        }
        "reset-failed" => {
            for unit in call.manager.units() {
                let mut state = unit.state.borrow_mut();
                if state.active == Active::Failed
                    && (units.is_empty() || units.contains(&unit.name))
                {
                    state.reset();
                }
            }
            Ok(0)
        }
        "list-units" => call.list(names).await,
        "list-unit-files" => call.list_files(names).await,
        "is-system-running" => {
            let failed = call
                .manager
                .units()
                .iter()
                .any(|unit| unit.state.borrow().active == Active::Failed);
            call.process.out(if failed { "degraded\n" } else { "running\n" }).await?;
            Ok(i32::from(failed))
        }
        verb if ABSENT.split_whitespace().any(|known| known == verb) => {
            call.fail(1, format!("systemctl: {verb}: not in this lab")).await
        }
        verb => call.fail(1, format!("Unknown command verb {verb}.")).await,
    }
}

/// Appends `.service` to a name that has no unit type.
fn unit_name(name: &str) -> String {
    let name = name.rsplit('/').next().unwrap_or(name);
    let kinds = ["service", "target", "socket", "timer", "mount", "slice", "path", "scope"];
    let has_kind = name.rsplit_once('.').is_some_and(|(_, kind)| kinds.contains(&kind));
    if has_kind { name.into() } else { format!("{name}.service") }
}

/// Matches a unit name against a pattern such as `etc*`.
fn fits(pattern: &str, name: &str) -> bool {
    posix::pattern::matches(pattern, name)
}

impl Call {
    async fn fail(&self, status: i32, text: impl AsRef<str>) -> ToolResult {
        self.process.err(format!("{}\n", text.as_ref())).await?;
        Ok(status)
    }

    /// Warns if the unit's files have changed since it was loaded.
    async fn warn(&self, unit: &str) -> Result<(), Exit> {
        let known = self.manager.units().into_iter().find(|known| known.name == unit);
        match known.is_some_and(|known| self.manager.is_stale(&*self.kernel, &known)) {
            true => {
                let text = format!(
                    "Warning: The unit file, source configuration file or drop-ins of {unit} changed on disk. \
                     Run 'systemctl daemon-reload' to reload units.\n"
                );
                self.process.err(text).await
            }
            false => Ok(()),
        }
    }

    async fn change(&self, verb: &str, unit: &str) -> ToolResult {
        self.warn(unit).await?;
        let (manager, kernel) = (&self.manager, &self.kernel);
        let waits = !self.options.has(NO_BLOCK);
        let is_on = || {
            let known = manager.unit(&**kernel, unit);
            known.is_some_and(|unit| {
                ![Active::Inactive, Active::Failed].contains(&unit.state.borrow().active)
            })
        };
        let done = match verb {
            "start" => manager.start(kernel, unit, waits).await,
            "stop" if manager.unit(&**kernel, unit).is_none() => {
                return self
                    .fail(5, format!("Failed to stop {unit}: Unit {unit} not loaded."))
                    .await;
            }
            "stop" => manager.stop(kernel, unit).await,
            "try-restart" if !is_on() => Ok(()),
            "reload" => manager.reload(kernel, unit).await,
            "reload-or-restart" if manager.reload(kernel, unit).await.is_ok() => Ok(()),
            _ => match manager.stop(kernel, unit).await {
                Ok(()) => manager.start(kernel, unit, waits).await,
                refusal => refusal,
            },
        };
        let verb = if verb == "try-restart" { "restart" } else { verb };
        let Err(refusal) = done else { return Ok(0) };
        let hint =
            format!("See \"systemctl status {unit}\" and \"journalctl -xeu {unit}\" for details.");
        match refusal {
            Refusal::NotFound => {
                self.fail(5, format!("Failed to {verb} {unit}: Unit {unit} not found.")).await
            }
            Refusal::BadSetting => {
                let text = format!(
                    "Failed to {verb} {unit}: Unit {unit} has a bad unit file setting.\n\
                     See system logs and 'systemctl status {unit}' for details."
                );
                self.fail(1, text).await
            }
            Refusal::NoReload => {
                let text = format!(
                    "Failed to reload {unit}: Job type reload is not applicable for unit {unit}."
                );
                self.fail(3, text).await
            }
            Refusal::Failed(outcome) => {
                let why = match outcome {
                    Outcome::Timeout => " because a timeout was exceeded",
                    Outcome::Signal => {
                        " because a fatal signal was delivered to the control process"
                    }
                    Outcome::Resources => {
                        " because of unavailable resources or another system error"
                    }
                    Outcome::ExitCode => " because the control process exited with error code",
                    Outcome::Protocol => {
                        " because the service did not take the steps required by its unit configuration"
                    }
                    Outcome::Success | Outcome::StartLimit => "",
                };
                self.fail(1, format!("Job for {unit} failed{why}.\n{hint}")).await
            }
        }
    }

    async fn status(&self, units: &[String]) -> ToolResult {
        if units.is_empty() {
            return self.fail(1, "systemctl: status of the whole machine: not in this lab").await;
        }
        let mut status = 0;
        for (at, name) in units.iter().enumerate() {
            let Some(unit) = self.manager.unit(&*self.kernel, name) else {
                self.process.err(format!("Unit {name} could not be found.\n")).await?;
                status = 4;
                continue;
            };
            self.warn(name).await?;
            let lines = self.options.value('n').and_then(|lines| lines.parse().ok());
            let lines = if self.options.has('q') { 0 } else { lines.unwrap_or(show::LINES) };
            let (text, code) = show::status(&self.manager, &*self.kernel, &unit, lines);
            let gap = if at > 0 { "\n" } else { "" };
            self.process.out(format!("{gap}{text}")).await?;
            status = status.max(code);
        }
        Ok(status)
    }

    async fn is(&self, verb: &str, units: &[String]) -> ToolResult {
        let mut found = false;
        for name in units {
            let unit = self.manager.unit(&*self.kernel, name);
            let active = unit.map_or(Active::Inactive, |unit| unit.state.borrow().active);
            let (state, _) = active.names();
            found |= if verb == "is-active" { state == "active" } else { active == Active::Failed };
            if !self.options.has('q') {
                self.process.out(format!("{state}\n")).await?;
            }
        }
        let none = if verb == "is-active" { 3 } else { 1 };
        Ok(if found { 0 } else { none })
    }

    fn service(&self, unit: &str) -> Option<Service> {
        let files = service::files(self.kernel.files(), unit);
        let loaded = (!files.is_empty()).then(|| service::load(files, unit, self.kernel.name()))?;
        Some(loaded.service.unwrap_or_default())
    }

    async fn is_enabled(&self, units: &[String]) -> ToolResult {
        let mut status = 1;
        for unit in units {
            let Some(service) = self.service(unit) else {
                let text =
                    format!("Failed to get unit file state for {unit}: No such file or directory");
                self.fail(1, text).await?;
                continue;
            };
            let state = match service.has_install {
                false => "static",
                true if is_unit_enabled(&*self.kernel, unit, &service) => "enabled",
                true => "disabled",
            };
            status = if state == "disabled" { status } else { 0 };
            if !self.options.has('q') {
                self.process.out(format!("{state}\n")).await?;
            }
        }
        Ok(status)
    }

    async fn enable(&self, units: &[String]) -> ToolResult {
        for unit in units {
            let Some(service) = self.service(unit) else {
                let text = format!("Failed to enable unit: Unit file {unit} does not exist.");
                return self.fail(1, text).await;
            };
            if !service.has_install {
                self.process.err(NO_INSTALL).await?;
                continue;
            }
            let own = service::files(self.kernel.files(), unit).remove(0).0;
            for target in &service.wanted_by {
                let link = link_path(target, unit);
                let files = self.kernel.files();
                if files.link(link.as_bytes()).is_some() {
                    continue;
                }
                let made = files.make_dirs(path::parent(link.as_bytes()), User::ROOT);
                let made = made
                    .and_then(|()| files.make_link(link.as_bytes(), own.as_bytes(), User::ROOT));
                if let Err(error) = made {
                    return self.fail(1, format!("Failed to enable unit: {error}")).await;
                }
                self.process.err(format!("Created symlink {link} → {own}.\n")).await?;
            }
        }
        self.manager.reload_all(&*self.kernel);
        if self.options.has(NOW) {
            for unit in units {
                let status = self.change("start", unit).await?;
                if status != 0 {
                    return Ok(status);
                }
            }
        }
        Ok(0)
    }

    async fn disable(&self, units: &[String]) -> ToolResult {
        for unit in units {
            let Some(service) = self.service(unit) else {
                let text = format!("Failed to disable unit: Unit file {unit} does not exist.");
                return self.fail(1, text).await;
            };
            for target in &service.wanted_by {
                let link = link_path(target, unit);
                if self.kernel.files().link(link.as_bytes()).is_some()
                    && self.kernel.files().remove_file(link.as_bytes()).is_ok()
                {
                    self.process.err(format!("Removed \"{link}\".\n")).await?;
                }
            }
            if self.options.has(NOW) {
                self.change("stop", unit).await?;
            }
        }
        self.manager.reload_all(&*self.kernel);
        Ok(0)
    }

    async fn cat(&self, units: &[String]) -> ToolResult {
        for (at, unit) in units.iter().enumerate() {
            let files = service::files(self.kernel.files(), unit);
            if files.is_empty() {
                return self.fail(1, format!("No files found for {unit}.")).await;
            }
            self.warn(unit).await?;
            for (number, (path, text)) in files.iter().enumerate() {
                let gap = if at + number > 0 { "\n" } else { "" };
                self.process.out(format!("{gap}# {path}\n{text}")).await?;
            }
        }
        Ok(0)
    }

    /// Edits the unit file with `--full`, otherwise its `override.conf` drop-in.
    async fn edit(&self, units: &[String]) -> ToolResult {
        if !self.process.kernel.is_terminal() {
            return self.fail(1, "Cannot edit units if not on a tty.").await;
        }
        for unit in units {
            let files = service::files(self.kernel.files(), unit);
            let Some((own, text)) = files.first() else {
                let text = format!(
                    "No files found for {unit}.\nRun 'systemctl edit --force --full {unit}' to create a new unit."
                );
                return self.fail(1, text).await;
            };
            let full =
                self.process.words().iter().any(|word| ["--full", "-l"].contains(&&*word.text()));
            let dropped = format!("{LINKS}/{unit}.d/override.conf");
            let path = if full { own.clone() } else { dropped };
            let before = match full {
                true => text.clone().into_bytes(),
                false => self.kernel.files().read(path.as_bytes()).unwrap_or_default(),
            };
            let Some(after) = self.process.kernel.edit(path.as_bytes(), before.into()).await else {
                continue;
            };
            let files = self.kernel.files();
            let made = files.make_dirs(path::parent(path.as_bytes()), User::ROOT);
            if let Err(error) = made.and_then(|()| files.write(path.as_bytes(), &after, User::ROOT))
            {
                return self.fail(1, format!("Failed to write {path}: {error}")).await;
            }
        }
        self.manager.reload_all(&*self.kernel);
        Ok(0)
    }

    async fn kill(&self, units: &[String]) -> ToolResult {
        let text = self.options.value('s').unwrap_or_else(|| "TERM".into());
        let Some(signal) = posix::signal_number(&text) else {
            return self.fail(1, format!("Failed to parse signal string {text}.")).await;
        };
        for name in units {
            let unit = self.manager.unit(&*self.kernel, name);
            let main = unit.and_then(|unit| unit.state.borrow().main.clone());
            match main {
                Some(main) => {
                    if let Some(proc) = tree(&*self.kernel, main.pid).first() {
                        let sent = posix::SIGNALS.iter().find(|(_, number)| *number == signal);
                        let text = format!(
                            "{name}: Sent signal SIG{} to main process {} ({}) on client request.",
                            sent.map_or("TERM", |(name, _)| name),
                            proc.pid,
                            proc.program()
                        );
                        self.manager.log(&*self.kernel, name, text);
                    }
                    self.kernel.signal_tree(main.pid, signal);
                }
                None => {
                    return self
                        .fail(1, format!("Failed to kill unit {name}: Unit {name} not loaded."))
                        .await;
                }
            }
        }
        Ok(0)
    }

    async fn show(&self, units: &[String]) -> ToolResult {
        let wanted: Vec<String> =
            ['p', 'P'].iter().flat_map(|letter| self.options.all(*letter)).collect();
        let wanted: Vec<&str> = wanted.iter().flat_map(|names| names.split(',')).collect();
        let is_bare = self.options.has('P') || self.options.has(VALUE);
        for name in units {
            let unit = self.manager.unit(&*self.kernel, name);
            for (key, value) in properties(&*self.kernel, name, unit.as_deref()) {
                if wanted.is_empty() || wanted.contains(&key) {
                    let line = if is_bare { value } else { format!("{key}={value}") };
                    self.process.out(line + "\n").await?;
                }
            }
        }
        Ok(0)
    }

    async fn list(&self, patterns: &[String]) -> ToolResult {
        let state = self.options.value(STATE);
        let state = if self.options.has(FAILED) { Some("failed".into()) } else { state };
        let wanted = |unit: &Rc<Unit>| {
            let active = unit.state.borrow().active;
            let (name, sub) = active.names();
            let named = patterns.is_empty()
                || patterns.iter().any(|p| fits(&unit_name(p), &unit.name) || fits(p, &unit.name));
            let in_state = match &state {
                Some(state) => state.split(',').any(|state| state == name || state == sub),
                None => self.options.has('a') || active != Active::Inactive,
            };
            named && in_state
        };
        let rows: Vec<[String; 5]> = self
            .manager
            .units()
            .iter()
            .filter(|unit| wanted(unit))
            .map(|unit| {
                let (active, sub) = unit.state.borrow().active.names();
                let title = unit.title();
                let about =
                    title.split_once(" - ").map_or(title.as_str(), |(_, about)| about).to_string();
                [unit.name.clone(), "loaded".into(), active.into(), sub.into(), about]
            })
            .collect();
        let heads = ["UNIT", "LOAD", "ACTIVE", "SUB", "DESCRIPTION"];
        let width = |at: usize| {
            rows.iter().map(|row| row[at].len()).chain([heads[at].len()]).max().unwrap_or(0)
        };
        let widths: Vec<usize> = (0..4).map(width).collect();
        let line = |cells: [&str; 5]| {
            let mut text: String =
                (0..4).map(|at| format!("{:<1$} ", cells[at], widths[at])).collect();
            text.push_str(cells[4]);
            text
        };
        let mut text = String::new();
        let has_legend = !self.options.has(NO_LEGEND);
        if has_legend && !rows.is_empty() {
            text.push_str(&format!("  {}\n", line(heads)));
        }
        for row in &rows {
            let dot = if row[2] == "failed" { '●' } else { ' ' };
            text.push_str(&format!(
                "{dot} {}\n",
                line([&row[0], &row[1], &row[2], &row[3], &row[4]])
            ));
        }
        if has_legend {
            if !rows.is_empty() {
                text.push_str(LEGEND);
            }
            let hint = if state.is_none() && !self.options.has('a') {
                " Pass --all to see loaded but inactive units, too.\nTo show all installed unit files use 'systemctl list-unit-files'."
            } else {
                ""
            };
            text.push_str(&format!("{} loaded units listed.{hint}\n", rows.len()));
        }
        self.process.out(text).await?;
        Ok(0)
    }

    async fn list_files(&self, patterns: &[String]) -> ToolResult {
        let fit = |name: &String| {
            patterns.is_empty()
                || patterns.iter().any(|p| fits(&unit_name(p), name) || fits(p, name))
        };
        let names: Vec<String> =
            service::installed(self.kernel.files()).into_iter().filter(fit).collect();
        let rows = names.iter().map(|name| {
            let service = self.service(name).unwrap_or_default();
            match service.has_install {
                false => (name, "static", "-"),
                true if is_unit_enabled(&*self.kernel, name, &service) => {
                    (name, "enabled", "enabled")
                }
                true => (name, "disabled", "enabled"),
            }
        });
        let width = names.iter().map(String::len).max().unwrap_or(0).max(9);
        let mut text = String::new();
        if !self.options.has(NO_LEGEND) {
            text.push_str(&format!("{:<width$} STATE    PRESET\n", "UNIT FILE"));
        }
        for (name, state, preset) in rows {
            text.push_str(&format!("{name:<width$} {state:<8} {preset}\n"));
        }
        if !self.options.has(NO_LEGEND) {
            text.push_str(&format!("\n{} unit files listed.\n", names.len()));
        }
        self.process.out(text).await?;
        Ok(0)
    }
}

/// The properties that `systemctl show` prints.
fn properties(kernel: &dyn Kernel, name: &str, unit: Option<&Unit>) -> Vec<(&'static str, String)> {
    let Some(unit) = unit else {
        let state = [("LoadState", "not-found"), ("ActiveState", "inactive"), ("SubState", "dead")];
        let mut all: Vec<_> = state.map(|(key, value)| (key, value.to_string())).into();
        all.insert(0, ("Id", name.to_string()));
        return all;
    };
    let loaded = unit.loaded();
    let state = unit.state.borrow();
    let (active, sub) = state.active.names();
    let running = state.main.as_ref().filter(|main| main.end.is_none());
    let service = loaded.as_ref().and_then(|loaded| loaded.service.as_ref().ok());
    let fragment =
        loaded.as_ref().and_then(|loaded| loaded.files.first()).map(|(path, _)| path.clone());
    let is_enabled = service.is_some_and(|service| is_unit_enabled(kernel, name, service));
    let status = match state.main.as_ref().and_then(|main| main.end) {
        Some(End::Status(status) | End::Signal(status)) => status,
        None => 0,
    };
    let kind = service.map_or("simple", |service| service.kind.name());
    let restart = service.map_or("no", |service| service.restart.name());
    vec![
        ("Type", kind.into()),
        ("Restart", restart.into()),
        ("MainPID", running.map_or(0, |main| main.pid).to_string()),
        ("Result", state.outcome.name().into()),
        ("NRestarts", state.restarts.to_string()),
        ("ExecMainStatus", status.to_string()),
        ("Id", unit.name.clone()),
        ("Names", unit.name.clone()),
        ("Description", service.map_or_else(String::new, |service| service.description.clone())),
        ("LoadState", if service.is_some() { "loaded" } else { "bad-setting" }.into()),
        ("ActiveState", active.into()),
        ("SubState", sub.into()),
        ("FragmentPath", fragment.unwrap_or_default()),
        ("UnitFileState", if is_enabled { "enabled" } else { "disabled" }.into()),
    ]
}

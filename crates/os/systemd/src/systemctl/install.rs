//! The verbs of `systemctl` that work on unit files: enabling, masking, showing and editing.

use posix::{Exit, Kind, ToolResult, User, path};

use super::{Invocation, NO_RELOAD, NOW};
use crate::config::search::{self, ETC};
use crate::config::{Config, LoadState};
use crate::manager::{Manager, is_built_in};
use crate::{cron, names};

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

/// A unit's configuration on disk, whatever the manager has loaded.
fn read_config(manager: &Manager, name: &str) -> Config {
    if name == cron::UNIT {
        // The lookup installs its file.
        manager.unit(name);
    }
    manager.read_config(name)
}

/// `enabled`, `static` and so on; `None` if there is no such file.
pub(super) fn file_state(manager: &Manager, name: &str) -> Option<&'static str> {
    let config = read_config(manager, name);
    let files = manager.files();
    let is_linked =
        |alias: &String| files.symlink_node(format!("{ETC}/{alias}").as_bytes()).is_some();
    Some(match config.load {
        _ if is_built_in(name) => "static",
        LoadState::NotFound => return None,
        LoadState::Masked => "masked",
        _ if search::resolve_alias(files, name) != name => "alias",
        _ if search::is_enabled(files, name)
            || config.list_value("Alias").iter().any(is_linked) =>
        {
            "enabled"
        }
        _ if config.list_values("WantedBy RequiredBy Alias").next().is_some() => "disabled",
        _ if config.list_value("Also").is_empty() => "static",
        _ => "indirect",
    })
}

impl Invocation {
    pub(super) async fn is_enabled(&self, names: &[String]) -> ToolResult {
        let mut status = 1;
        for name in names {
            let Some(state) = file_state(&self.manager, name) else {
                let text =
                    format!("Failed to get unit file state for {name}: No such file or directory");
                return self.fail(1, &text).await;
            };
            status = if matches!(state, "disabled" | "masked") { status } else { 0 };
            self.print_unless_quiet(state).await?;
        }
        Ok(status)
    }

    /// `enable`, `disable`, `reenable`, `mask` and `unmask`.
    pub(super) async fn change_unit_files(&self, verb: &str, operands: &[String]) -> ToolResult {
        let files = self.manager.files();
        let mut all = Vec::new();
        for operand in operands {
            let name = names::with_default_suffix(operand);
            let own = format!("{ETC}/{name}");
            // A unit file outside the search path is linked into it.
            if verb == "enable"
                && operand.starts_with('/')
                && files.exists(operand.as_bytes())
                && !files.exists(own.as_bytes())
                && search::read_sources(files, &name).is_empty()
            {
                self.create_symlink(verb, &own, operand).await?;
            }
            let load = read_config(&self.manager, &name).load;
            match verb {
                "mask" => self.create_symlink(verb, &own, "/dev/null").await?,
                "unmask" if load == LoadState::Masked => self.remove_symlink(&own).await?,
                "unmask" => {}
                _ => all.push(search::resolve_alias(files, &name)),
            }
        }
        let mut at = 0;
        while let Some(name) = all.get(at).cloned() {
            let config = self.manager.read_config(&name);
            let problem = match config.load {
                LoadState::NotFound => format!("Unit file {name} does not exist."),
                LoadState::Masked if verb != "disable" => {
                    format!("Unit file {} is masked.", config.fragment_path())
                }
                LoadState::Error(why) => why.into(),
                _ => String::new(),
            };
            if !problem.is_empty() {
                return self.fail(1, &format!("Failed to {verb} unit: {problem}")).await;
            }
            if verb != "enable" {
                self.disable(&name).await?;
            }
            if verb != "disable" {
                self.enable(&name, &config).await?;
            }
            for other in config.list_value("Also") {
                if !all.contains(other)
                    && read_config(&self.manager, other).load == LoadState::Loaded
                    && !other.contains('@')
                {
                    all.push(other.clone());
                }
            }
            at += 1;
        }
        if !self.options.has(NO_RELOAD) {
            self.manager.reload_all();
            // The target that wants a unit keeps it loaded from now on.
            for name in all.iter().filter(|name| !names::is_template(name)) {
                self.manager.unit(name);
            }
        }
        if !self.options.has(NOW) || verb == "unmask" {
            return Ok(0);
        }
        let names: Vec<String> =
            operands.iter().map(|name| names::with_default_suffix(name)).collect();
        self.run_jobs(if verb.ends_with("enable") { "start" } else { "stop" }, &names).await
    }

    async fn enable(&self, name: &str, config: &Config) -> Result<(), Exit> {
        let name = &if names::is_template(name) {
            names::with_instance(name, config.text_value("DefaultInstance"))
        } else {
            name.into()
        };
        let aliases = config
            .list_value("Alias")
            .iter()
            .filter(|it| names::unit_type(it) == names::unit_type(name));
        let mut links: Vec<String> = aliases.map(|alias| format!("{ETC}/{alias}")).collect();
        for (key, suffix) in [("WantedBy", "wants"), ("RequiredBy", "requires")] {
            let owners = config.list_value(key).iter().filter(|_| !names::is_template(name));
            links.extend(owners.map(|owner| format!("{ETC}/{owner}.{suffix}/{name}")));
        }
        if links.is_empty() && config.list_value("Also").is_empty() {
            self.process.eprint(NO_INSTALL).await?;
        }
        for link in links {
            self.create_symlink("enable", &link, config.fragment_path()).await?;
        }
        Ok(())
    }

    /// Removes the unit's aliases and the links that enable it, or any instance of a template.
    async fn disable(&self, name: &str) -> Result<(), Exit> {
        let files = self.manager.files();
        let is_instance = |it: &str| it.contains('@') && names::with_instance(it, "") == name;
        let mut has_links = false;
        for directory in search::link_directories(files).chain([ETC.into()]) {
            for entry in search::list_dir(files, &directory) {
                let is_own = if directory == ETC {
                    entry != name && search::resolve_alias(files, &entry) == name
                } else {
                    entry == name || is_instance(&entry)
                };
                if is_own {
                    self.remove_symlink(&format!("{directory}/{entry}")).await?;
                    has_links = true;
                }
            }
        }
        if !has_links {
            self.process.note(posix::Note::FoundNothing);
        }
        Ok(())
    }

    async fn create_symlink(&self, verb: &str, link: &str, target: &str) -> Result<(), Exit> {
        let files = self.manager.files();
        let path = path::normalise(b"/", link);
        match files.symlink_node(&path).map(|node| node.kind) {
            Some(Kind::Link(known)) if known == *target => return Ok(()),
            // The unit file has moved since it was enabled.
            Some(_) => self.remove_symlink(link).await?,
            None => {}
        }
        let created = files.make_dirs(path::parent(&path), User::ROOT);
        let why = match created
            .and_then(|()| files.make_symlink(&path, target.as_bytes(), User::ROOT))
        {
            Ok(()) => {
                return self.print_notice(format!("Created symlink {link} → {target}.\n")).await;
            }
            Err(posix::EXISTS) => format!("File {link} already exists."),
            Err(why) => why.into(),
        };
        Err(Exit(self.fail(1, &format!("Failed to {verb} unit: {why}")).await?))
    }

    async fn remove_symlink(&self, link: &str) -> Result<(), Exit> {
        match self.manager.files().remove_file(link.as_bytes()) {
            Ok(()) => self.print_notice(format!("Removed \"{link}\".\n")).await,
            Err(_) => Ok(()),
        }
    }

    async fn print_notice(&self, text: String) -> Result<(), Exit> {
        if self.options.has('q') { Ok(()) } else { self.process.eprint(text).await }
    }

    pub(super) async fn cat(&self, names: &[String]) -> ToolResult {
        let mut gap = "";
        for name in names {
            let unit = self.manager.unit(name);
            let sources =
                self.manager.read_config(unit.as_ref().map_or(name, |unit| &unit.name)).sources;
            let Some(unit) = unit.filter(|_| !sources.is_empty()) else {
                return self.fail(1, &format!("No files found for {name}.")).await;
            };
            self.warn_if_stale(&unit).await?;
            for source in sources {
                let head = format!("{gap}# {}\n", source.path);
                self.process.print([head.as_bytes(), &source.bytes].concat()).await?;
                gap = "\n";
            }
        }
        Ok(0)
    }

    /// Edits a copy of the unit file in `/etc` with `--full`, otherwise its `override.conf`.
    pub(super) async fn edit(&self, names: &[String]) -> ToolResult {
        if !self.process.kernel.is_terminal() {
            return self.fail(1, "Cannot edit units if not on a tty.").await;
        }
        let files = self.manager.files();
        for name in names {
            let fragment = read_config(&self.manager, name).sources.into_iter().next();
            if fragment.is_none() && !self.options.has('f') {
                let text = format!(
                    "No files found for {name}.\nRun 'systemctl edit --force --full {name}' to create a new unit."
                );
                return self.fail(1, &text).await;
            }
            let mut path = format!("{ETC}/{name}");
            let before = if self.options.has('l') {
                fragment.map(|source| source.bytes)
            } else {
                path += ".d/override.conf";
                files.read(path.as_bytes()).ok()
            };
            let variables = ["SYSTEMD_EDITOR", "EDITOR", "VISUAL"];
            let file_name = path.rsplit('/').next().unwrap_or_default();
            let before = before.unwrap_or_default();
            let after = match self.process.edit_temp_file(&variables, file_name, &before).await {
                Ok(Some(after)) => after,
                Ok(None) => continue,
                Err(why) => return self.fail(1, &why).await,
            };
            let created = files.make_dirs(path::parent(path.as_bytes()), User::ROOT);
            if let Err(why) =
                created.and_then(|()| files.write(path.as_bytes(), &after, User::ROOT))
            {
                return self.fail(1, &format!("Failed to write {path}: {why}")).await;
            }
        }
        self.manager.reload_all();
        Ok(0)
    }
}

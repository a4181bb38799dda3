//! Reports to goal checks what runs now and what would run after a restart. It only reads, so it
//! never loads a unit.

use std::collections::BTreeMap;

use posix::{ByteString, DEFAULT_PATH, Kernel, User, find_account, path};

use super::{Manager, Unit, is_built_in};
use crate::config::{Config, LoadState, search};
use crate::cron;
use crate::words::expand_variables;

/// A service's `ExecStart=` as it would run now.
pub struct StartCommand {
    pub program: String,
    pub args: Vec<String>,
    pub env: BTreeMap<String, String>,
    pub cwd: ByteString,
    pub user: User,
}

/// A running service. A command is `None` if it could not be started.
pub struct Service {
    pub name: String,
    /// The command of `systemctl restart`, from the loaded configuration.
    pub on_restart: Option<StartCommand>,
    /// The command after a reboot, from the files.
    pub on_boot: Option<StartCommand>,
}

/// The service that a process belongs to.
pub fn service_of(kernel: &dyn Kernel, pid: u32) -> Option<Service> {
    let manager = Manager::for_machine(kernel);
    let has_process = |unit: &Unit| manager.unit_processes(unit).iter().any(|it| it.pid == pid);
    let unit = manager.units().into_iter().find(|unit| has_process(unit))?;
    Some(Service {
        name: unit.name.clone(),
        on_restart: manager.start_command(&unit.config()),
        on_boot: manager.start_command(&manager.config_at_boot(&unit.name)),
    })
}

/// Whether a unit runs or is about to be started again.
pub fn is_active(kernel: &dyn Kernel, name: &str) -> bool {
    Manager::for_machine(kernel).cached_unit(name).is_some_and(|unit| !unit.is_idle())
}

/// Whether a unit is enabled for a target that the machine reaches, and can be started.
pub fn starts_at_boot(kernel: &dyn Kernel, name: &str) -> bool {
    let manager = Manager::for_machine(kernel);
    let has_link = |dir: String| {
        let target = dir.rsplit('/').next().and_then(|it| it.rsplit_once('.'));
        target.is_some_and(|(target, _)| is_built_in(target))
            && manager.files().symlink_node(format!("{dir}/{name}").as_bytes()).is_some()
    };
    let config = manager.config_at_boot(name);
    search::link_directories(manager.files()).any(has_link)
        && config.load == LoadState::Loaded
        && (!name.ends_with(".service") || manager.start_command(&config).is_some())
}

/// Whether a process is the latest run of a cron job or a timer's service, or a running service,
/// and a reboot would not end those runs.
pub fn is_scheduled(kernel: &dyn Kernel, pid: u32) -> bool {
    let manager = Manager::for_machine(kernel);
    if manager.cron.latest_pids.borrow().values().any(|latest| *latest == pid) {
        return cron::has_work(&manager);
    }
    let units = manager.units();
    let has_started = |unit: &Unit| unit.state.borrow().children.iter().any(|it| it.pid == pid);
    let Some(service) = units.iter().find(|unit| has_started(unit)) else { return false };
    units.iter().any(|unit| {
        (unit.name == service.name || unit.config().text_value("Unit") == service.name)
            && unit.active_state().is_up()
            && starts_at_boot(kernel, &unit.name)
    })
}

impl Manager {
    /// A unit's configuration without the files that a reboot deletes.
    fn config_at_boot(&self, name: &str) -> Config {
        let mut sources = search::read_sources(self.files(), name);
        sources.retain(|source| !source.path.starts_with("/run/"));
        self.parse_config(name, sources)
    }

    fn start_command(&self, config: &Config) -> Option<StartCommand> {
        let command = config.commands("ExecStart").next()?;
        let program =
            self.kernel.programs().locate(&*self.kernel, DEFAULT_PATH, &command.program)?;
        if config.load != LoadState::Loaded {
            return None;
        }
        let env = self.apply_environment(config, BTreeMap::new(), &|_| {}).ok()?;
        Some(StartCommand {
            program,
            args: expand_variables(&command.args, &env),
            env,
            cwd: path::normalise(
                b"/",
                config.text_value("WorkingDirectory").trim_start_matches('-'),
            ),
            user: match config.text_value("User") {
                "" => User::ROOT,
                name => find_account(self.files(), name)?.user,
            },
        })
    }
}

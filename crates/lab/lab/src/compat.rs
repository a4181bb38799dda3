//! The parts of the stable API that have a successor: former names, and methods whose errors are
//! text.

use cluster::{Console, HostOptions};
use frame::board::Command;
use member::MemberConfig;

use crate::{
    Action, Applied, EPOCH_US, Lab, LabConfig, Micros, SessionInput, SessionOptions, WorldOptions,
};

#[deprecated(note = "renamed to `InjectedBug`")]
pub use crate::InjectedBug as Planted;
#[deprecated(note = "renamed to `MemberBug`")]
pub use crate::MemberBug as PlantedBug;
#[deprecated(note = "renamed to `ProcessAction`")]
pub use crate::ProcessAction as Kind;
#[deprecated(note = "renamed to `SessionInput`")]
pub use crate::SessionInput as What;
#[deprecated(note = "renamed to `StepTarget`")]
pub use crate::StepTarget as StepWhat;
#[deprecated(note = "renamed to `CommandEnd`")]
pub type After = crate::CommandEnd;
#[deprecated(note = "renamed to `SessionLog`")]
pub type Log = crate::SessionLog;
#[deprecated(note = "renamed to `RecordedInput`")]
pub type Recorded = crate::RecordedInput;

/// The command of manual mode that an input holds. [`SessionInput`] is frozen and stored, so it
/// carries one as a hidden line.
pub(crate) fn manual_command(input: &SessionInput) -> Option<Command> {
    match input {
        SessionInput::HiddenExec { line, .. } => Command::parse_line(line).ok(),
        // A click in the diagram, which the terminal shows.
        SessionInput::Exec { host, line } if host == frame::session::DIRECT_HOST => {
            Command::parse_line(line).ok()
        }
        _ => None,
    }
}

impl Lab {
    /// A new session with its members starting. The error names the invalid option.
    #[cfg(feature = "host")]
    pub fn new(options: SessionOptions) -> Result<Lab, String> {
        Lab::with_world(options.clone(), WorldOptions::new(options.seed))
    }

    /// Like `new`, with custom world options for simulation.
    #[cfg(feature = "host")]
    pub fn with_world(options: SessionOptions, world: WorldOptions) -> Result<Lab, String> {
        Lab::with_flags(options, world, MemberConfig::default())
    }

    /// Like `with_world`, with custom flags for all members. The session still sets their identity
    /// and initial state.
    #[cfg(feature = "host")]
    pub fn with_flags(
        options: SessionOptions,
        world: WorldOptions,
        flags: MemberConfig,
    ) -> Result<Lab, String> {
        Lab::with_console(options, world, flags, |options| Box::new(host::Host::new(options)))
    }

    /// The same with a console whose code is made, and may run, elsewhere.
    pub fn with_console(
        options: SessionOptions,
        world: WorldOptions,
        flags: MemberConfig,
        console: impl FnMut(HostOptions) -> Box<dyn Console>,
    ) -> Result<Lab, String> {
        Lab::with_ports(options, world, flags, (&[], EPOCH_US), console)
    }

    /// The same with [`LabConfig::client_ports`] and [`LabConfig::epoch_us`].
    pub fn with_ports(
        options: SessionOptions,
        world: WorldOptions,
        flags: MemberConfig,
        (ports, epoch_us): (&[u16], Micros),
        console: impl FnMut(HostOptions) -> Box<dyn Console>,
    ) -> Result<Lab, String> {
        let config = LabConfig {
            client_origin: None,
            options,
            world,
            flags,
            client_ports: ports.to_vec(),
            epoch_us,
        };
        Lab::from_config(config, console).map_err(|error| error.message)
    }

    /// [`Lab::try_apply`] with the error as text.
    pub fn apply(&mut self, input: SessionInput) -> Result<Applied, String> {
        self.try_apply(input).map_err(|error| error.message)
    }

    /// [`Lab::try_act`] with the error as text.
    pub fn act(&mut self, action: &Action) -> Result<String, String> {
        self.try_act(action).map_err(|error| error.message)
    }

    /// [`Lab::try_exec`] with the error as text.
    pub fn exec(&mut self, host: &str, line: &str) -> Result<u64, String> {
        self.try_exec(host, line).map_err(|error| error.message)
    }
}

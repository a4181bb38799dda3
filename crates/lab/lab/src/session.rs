//! The session: builds the world and hosts from the options, and reports their output.

use host_query::LineReport;
use std::collections::BTreeMap;

use cluster::LabErrorKind::{InvalidMachine, InvalidMemberCount, UnknownHost, UnknownRelease};
use cluster::{
    Console, HostAnswer, HostInput, HostOptions, HostOutput, HostQuery, HostReply, LabError,
    MemberAnswer, Prompt, Window, World, WorldEvent, WorldOptions, run_host,
};
use frame::CommandEnd;
#[cfg(feature = "host")]
use host::Host;
use member::{MemberConfig, MemberStatus, PeerConfig, Profile};
use session_input::{Action, MEMBERS_MAX, ProcessAction, SessionOptions};
use store_report::KeyReply;
use world_view::{Frame, HostView};

use crate::clients::SimulatedClients;
use crate::consoles::{ConsoleId, ConsoleTracker};
use crate::direct_client::{DirectClient, DirectCommand};
use crate::inputs::InputLog;
use crate::machines::{self, Machine};
use crate::trials::TrialRequests;
use crate::{Micros, PutLoad};

/// Unix time of virtual time zero: 2026-01-01T00:00:00Z.
pub const EPOCH_US: Micros = 1_767_225_600_000_000;
/// The machine that `client` refers to: the first one, whatever its name.
pub(crate) const CLIENT: u16 = 0;
/// Maximum local consoles per machine.
pub(crate) const LOCAL_CONSOLES_MAX: u16 = 16;
/// Cluster token of the default cluster, as in the recorded transcripts.
const TOKEN: &str = "etcd-lab";

/// An event that the session reports to its runner.
#[derive(Clone, Debug, PartialEq)]
pub enum LabEvent {
    /// A member's process started. Recreate its actor before its next batch.
    MemberStarted {
        actor: u16,
    },
    /// A member's process is gone: drop its actor.
    MemberEnded {
        actor: u16,
    },
    /// A console issued a command that controls time.
    Time(Action),
    Output {
        exec: u64,
        stderr: bool,
        /// Invalid UTF-8 is replaced.
        text: String,
        /// Exactly what the program wrote.
        bytes: bytes::Bytes,
    },
    Done {
        exec: u64,
        code: i32,
        output: String,
        after: CommandEnd,
        report: Option<Box<LineReport>>,
    },
    /// See [`HostOutput`] for these.
    Unfinished {
        exec: u64,
    },
    Taken {
        exec: u64,
        by: u64,
    },
    Echo {
        exec: u64,
        is_on: bool,
    },
    HiddenLine {
        exec: u64,
        line: String,
    },
    Edit {
        exec: u64,
        edit: u64,
        path: String,
        text: String,
    },
    Hint {
        exec: u64,
        tip: host_query::Tip,
    },
    Profile {
        profile: String,
    },
    Editor {
        exec: u64,
        edit: u64,
        event: session_input::editor::Event,
    },
    Download {
        exec: u64,
        name: String,
        content: bytes::Bytes,
    },
}

pub struct Lab {
    options: SessionOptions,
    pub(crate) world: World,
    pub(crate) machines: Vec<Machine>,
    pub(crate) consoles: ConsoleTracker,
    load: Option<(u16, PutLoad)>,
    clients: Option<(u16, Box<dyn SimulatedClients>)>,
    pub(crate) direct_commands: Vec<DirectCommand>,
    /// The output of each running line.
    pub(crate) outputs: BTreeMap<u64, Vec<u8>>,
    /// Their reports so far.
    pub(crate) line_reports: BTreeMap<u64, LineReport>,
    /// When those were entered.
    pub(crate) entered_us: BTreeMap<u64, Micros>,
    /// When a line ended last.
    pub(crate) ended_us: Micros,
    pub(crate) inputs: InputLog,
    pub(crate) events: Vec<LabEvent>,
    first_leader_us: Option<Micros>,
    /// The current step of a drill or lesson.
    pub(crate) step: Option<crate::step::StepState>,
    pub(crate) trials: TrialRequests,
}

/// The settings of a session, including those that the page does not offer.
pub struct LabConfig {
    pub options: SessionOptions,
    pub world: WorldOptions,
    /// The flags of all members. The session still sets their identity and initial state.
    pub flags: MemberConfig,
    /// A member without an entry has its usual port. The others answer on that too, so that the
    /// console's etcdctl finds them without flags.
    pub client_ports: Vec<u16>,
    /// The scheme and host of the advertised client URLs, if they are not the simulated listener's.
    pub client_origin: Option<String>,
    /// The Unix time of virtual time zero.
    pub epoch_us: Micros,
}

impl LabConfig {
    pub fn new(options: SessionOptions) -> LabConfig {
        LabConfig {
            world: WorldOptions::new(options.seed),
            options,
            flags: MemberConfig::default(),
            client_ports: Vec::new(),
            client_origin: None,
            epoch_us: EPOCH_US,
        }
    }
}

impl Lab {
    /// A new session with its members starting. The error names the invalid option.
    #[cfg(feature = "host")]
    pub fn try_new(options: SessionOptions) -> Result<Lab, LabError> {
        Lab::with_hosts(LabConfig::new(options))
    }

    /// A new session whose consoles run in this process.
    #[cfg(feature = "host")]
    pub fn with_hosts(config: LabConfig) -> Result<Lab, LabError> {
        Lab::from_config(config, |options| Box::new(Host::new(options)))
    }

    /// A new session whose consoles are created by `console`, and may run elsewhere.
    pub fn from_config(
        config: LabConfig,
        console: impl FnMut(HostOptions) -> Box<dyn Console>,
    ) -> Result<Lab, LabError> {
        let LabConfig { options, world, flags, client_ports, client_origin, epoch_us } = config;
        let has_machines = !options.machines.is_empty();
        if !has_machines && !(1..=MEMBERS_MAX).contains(&options.members) {
            return Err(InvalidMemberCount
                .error(format!("members must be 1 to {MEMBERS_MAX}, not {}", options.members)));
        }
        let profile = Profile::parse(&options.profile).ok_or_else(|| {
            UnknownRelease.error(format!(
                "profile '{}' is not in this lab: {}",
                options.profile,
                Profile::names()
            ))
        })?;
        let mut world = World::new(world);
        if !has_machines {
            world.add_host("client");
        }
        let machines = machines::build(&options, profile, epoch_us, &mut world, console)
            .map_err(|message| InvalidMachine.error(message))?;
        let mut lab = Lab {
            world,
            machines,
            consoles: ConsoleTracker::default(),
            load: None,
            clients: None,
            direct_commands: Vec::new(),
            outputs: BTreeMap::new(),
            line_reports: BTreeMap::new(),
            entered_us: BTreeMap::new(),
            ended_us: 0,
            inputs: InputLog::default(),
            events: Vec::new(),
            first_leader_us: None,
            step: None,
            trials: TrialRequests::default(),
            options,
        };
        if !has_machines {
            lab.add_members(
                &MemberConfig { profile, epoch_us, ..flags },
                &client_ports,
                client_origin,
            );
        }
        lab.process_notices();
        Ok(lab)
    }

    fn add_members(&mut self, flags: &MemberConfig, ports: &[u16], origin: Option<String>) {
        let peer_port = |number| {
            let default_port = client_port(number) + 1;
            (default_port..u16::MAX).find(|port| !ports.contains(port)).unwrap_or(default_port)
        };
        let peers: Vec<PeerConfig> = (1..=self.options.members)
            .map(|number| PeerConfig {
                name: format!("m{number}"),
                peer_urls: vec![format!("http://127.0.0.1:{}", peer_port(number))],
            })
            .collect();
        let scheme = if flags.client_tls.is_some() { "https" } else { "http" };
        let origin = origin.unwrap_or_else(|| format!("{scheme}://127.0.0.1"));
        for number in 1..=self.options.members {
            let default_port = client_port(number);
            let port = ports.get(number as usize - 1).copied().unwrap_or(default_port);
            let own = &peers[(number - 1) as usize];
            let id = member::id::member_id(&own.peer_urls, TOKEN, None);
            let config = MemberConfig {
                name: own.name.clone(),
                initial_cluster: peers.clone(),
                initial_cluster_token: TOKEN.into(),
                advertise_client_urls: vec![format!("{origin}:{port}")],
                seed: self.options.seed,
                enable_v2: self.options.v2
                    || flags.enable_v2
                    || MemberConfig::serves_v2_by_default(flags.profile),
                quota_backend_bytes: match self.options.quota_backend_bytes {
                    0 => flags.quota_backend_bytes,
                    bytes => bytes,
                },
                ..flags.clone()
            };
            let actor = self.world.add_member(id, config, port);
            if port != default_port && !ports.contains(&default_port) {
                self.world.add_client_port(actor, default_port);
            }
            self.world.set_data_dir(actor, &data_dir(number));
        }
        for number in 1..=self.options.members {
            let start = Action::Member { kind: ProcessAction::Start, member: format!("m{number}") };
            self.world.try_act(&start).expect("a new member can be started");
        }
    }

    pub fn options(&self) -> &SessionOptions {
        &self.options
    }

    /// Everything up to and including this instant has happened.
    pub fn now(&self) -> Micros {
        self.world.now()
    }

    pub fn world(&self) -> &World {
        &self.world
    }

    pub fn world_mut(&mut self) -> &mut World {
        &mut self.world
    }

    /// The console that a text names.
    pub(crate) fn console_named(&self, host: &str) -> Result<ConsoleId, LabError> {
        let (name, console) = match host.rsplit_once(':') {
            Some((name, console)) => (name, console.parse::<u16>().ok()),
            None => (host, Some(0)),
        };
        let at = self.machines.iter().position(|machine| machine.name == name);
        let at = at.map(|at| at as u16).or((name == "client").then_some(CLIENT));
        at.zip(console).filter(|(_, console)| *console < LOCAL_CONSOLES_MAX).ok_or_else(|| {
            let names: Vec<&str> = self.machines.iter().map(|it| it.name.as_str()).collect();
            UnknownHost.error(format!("no host named '{host}'; there is {}", names.join(", ")))
        })
    }

    /// Puts a closed-loop load on the cluster, as a separate host that keeps puts in flight.
    pub fn add_load(&mut self, load: PutLoad) {
        let host = self.world.add_host("load");
        self.world.tell_host(host, HostInput::Interrupt);
        self.load = Some((host, load));
    }

    pub fn load(&self) -> Option<&PutLoad> {
        self.load.as_ref().map(|(_, load)| load)
    }

    pub fn load_mut(&mut self) -> Option<&mut PutLoad> {
        self.load.as_mut().map(|(_, load)| load)
    }

    /// Adds simulated clients as a separate host.
    pub fn add_clients(&mut self, clients: Box<dyn SimulatedClients>) {
        let host = self.world.add_host("clients");
        self.world.tell_host(host, HostInput::Interrupt);
        self.clients = Some((host, clients));
    }

    pub fn clients_mut(&mut self) -> Option<&mut Box<dyn SimulatedClients>> {
        self.clients.as_mut().map(|(_, clients)| clients)
    }

    /// Client endpoints (`host:port`) of all members.
    pub fn endpoints(&self) -> Vec<String> {
        (1..=self.options.members).map(|n| format!("127.0.0.1:{}", client_port(n))).collect()
    }

    /// Builds the next window (see [`World::plan`]). The caller runs its members' batches.
    /// There is none while [a trial is due](Lab::due_trial).
    pub fn plan(&mut self, limit: Micros, width_us: Micros) -> Option<Window> {
        let trial_us = self.deliver_reports(limit);
        let window = self.world.plan(trial_us.unwrap_or(limit), width_us);
        if let Some(due_us) = trial_us.filter(|_| window.is_none()) {
            self.world.idle_until(due_us);
        }
        self.process_notices();
        window
    }

    /// Runs the hosts' part of a window, which needs nothing of the members' part. The turns of
    /// blocked hosts stay in the window, for another call.
    pub fn run_hosts(&mut self, window: &mut Window) -> Vec<HostAnswer> {
        let mut hosts: Vec<HostAnswer> = Vec::new();
        for batch in &mut window.hosts {
            let host: &mut dyn cluster::Actor<Input = HostInput, Output = HostOutput> =
                match (&mut self.load, &mut self.clients) {
                    (Some((actor, load)), _) if *actor == batch.actor => load,
                    (_, Some((actor, clients))) if *actor == batch.actor => clients.as_mut(),
                    _ if batch.actor == CLIENT && !self.direct_commands.is_empty() => {
                        &mut DirectClient {
                            commands: &mut self.direct_commands,
                            machine: self.machines[usize::from(CLIENT)].console.as_mut(),
                        }
                    }
                    _ => self.machines[usize::from(batch.actor)].console.as_mut(),
                };
            hosts.push(run_host(host, batch, window.end));
        }
        window.hosts.retain(|batch| !batch.turns.is_empty());
        hosts
    }

    /// Does the work deferred by earlier windows ([`World::catch_up`]).
    pub fn catch_up(&mut self) {
        self.world.catch_up();
    }

    /// Takes the actors' results for a window. Call [`Lab::catch_up`] before reading the world.
    pub fn absorb(&mut self, window: &Window, members: Vec<MemberAnswer>, hosts: Vec<HostAnswer>) {
        self.world.absorb(window, members, hosts);
        if self.first_leader_us.is_none() && self.world.leader().is_some() {
            self.first_leader_us = Some(self.world.now());
        }
        self.process_notices();
    }

    /// Advances the clock to `time`. No event may be due by then.
    pub fn idle_until(&mut self, time: Micros) {
        self.world.idle_until(time);
    }

    pub(crate) fn process_notices(&mut self) {
        for notice in self.world.take_notices() {
            match notice {
                WorldEvent::Started { actor } => {
                    self.events.push(LabEvent::MemberStarted { actor })
                }
                WorldEvent::Ended { actor } => self.events.push(LabEvent::MemberEnded { actor }),
                WorldEvent::Time(action) => self.events.push(LabEvent::Time(action)),
                WorldEvent::Console(output) => self.handle_host_output(output),
                WorldEvent::Trial { host, call, trial, due_us } => {
                    self.trials.push(host, call, trial, due_us);
                }
            }
        }
    }

    /// Keeps only the first `kept_bytes` of each running line's output for its [`LabEvent::Done`].
    pub fn trim_outputs(&mut self, kept_bytes: usize) {
        self.outputs.values_mut().for_each(|output| output.truncate(kept_bytes));
    }

    /// Takes the events since the last call, in order.
    pub fn take_events(&mut self) -> Vec<LabEvent> {
        std::mem::take(&mut self.events)
    }

    /// The host `client`.
    pub fn client(&self) -> &dyn Console {
        self.machines[usize::from(CLIENT)].console.as_ref()
    }

    /// The console host of a machine.
    pub(crate) fn machine_console(&self, name: &str) -> Option<&dyn Console> {
        let machine = self.machines.iter().find(|machine| machine.name == name)?;
        Some(machine.console.as_ref())
    }

    /// Asks every machine a [`world_view::kubernetes::KubeQuery`], and gives their answers. The
    /// answers about the control plane are followed by the members' data directories.
    pub fn ask_kubernetes(&self, question: &[u8]) -> Vec<Vec<u8>> {
        let query =
            |machine: &Machine| match machine.console.ask(HostQuery::Kubernetes(question.into())) {
                HostReply::Kubernetes(reply) => reply,
                _ => Vec::new(),
            };
        let mut answers: Vec<Vec<u8>> = self.machines.iter().map(query).collect();
        if matches!(
            primitives::decode(question),
            Ok(world_view::kubernetes::KubeQuery::ControlPlane)
        ) {
            answers.push(primitives::encode(&self.world.data_dir_reports()));
        }
        answers
    }

    /// Requests tab completion at the user's current console.
    pub fn ask_complete(
        &self,
        host: &str,
        line: String,
        cursor: u32,
        key_reply: Option<Box<KeyReply>>,
    ) -> HostReply {
        let began = self.console_named(host).unwrap_or((CLIENT, 0));
        let (machine, console) = self.consoles.current_console(began);
        let question = HostQuery::Complete { console, line, cursor, looked: key_reply };
        self.machines[usize::from(machine)].console.ask(question)
    }

    /// The machine name and prompt of the user's current console.
    pub fn prompt(&self, host: &str) -> (String, Prompt) {
        let began = self.console_named(host).unwrap_or((CLIENT, 0));
        self.prompt_of(began)
    }

    /// Whether the user's terminal waits for a line that it must not show.
    pub fn is_input_hidden(&self, host: &str) -> bool {
        self.prompt(host).1.is_hidden
    }

    pub(crate) fn prompt_of(&self, began: ConsoleId) -> (String, Prompt) {
        let (machine, console) = self.consoles.current_console(began);
        let machine = &self.machines[usize::from(machine)];
        (machine.name.clone(), machine.console.prompt(console))
    }

    pub fn first_leader_us(&self) -> Option<Micros> {
        self.first_leader_us
    }

    /// The run's hash up to now, in hex.
    pub fn trace_hash(&self) -> String {
        format!("{:016x}", self.world.trace_hash())
    }

    /// The current frame, without the pacing fields. `statuses` are the members' own reports.
    pub fn frame(&self, statuses: &[MemberStatus], linger_us: Micros) -> Frame {
        let mut frame = self.world.view(statuses, linger_us);
        frame.profile = self.options.profile.clone();
        frame.branch = "main".to_string();
        frame.first_leader_us = self.first_leader_us;
        frame.hosts =
            (0..).zip(&self.machines).flat_map(|(at, it)| self.host_views(at, it)).collect();
        frame
    }

    /// A terminal as a frame describes it, without its machine's sockets and services.
    pub fn terminal(&self, host: &str) -> HostView {
        let (machine, console) = self.console_named(host).unwrap_or((CLIENT, 0));
        let view = self.host_view(machine, &self.machines[usize::from(machine)], console);
        let HostView { name, at, user, address, cwd, busy, reading, .. } = view;
        HostView { name, at, user, address, cwd, busy, reading, ..HostView::default() }
    }

    /// Answers a query of crate `timeline`.
    pub fn ask_timeline(&self, question: &[u8]) -> Vec<u8> {
        match primitives::decode(question) {
            Ok(timeline::Query::Diagnosis) => self.diagnosis_facts(),
            _ => self.world.ask_timeline(question),
        }
    }

    /// The encoded facts, with the machines' inspections.
    pub(crate) fn diagnosis_facts(&self) -> Vec<u8> {
        let inspect = |machine: &Machine| match machine.console.ask(HostQuery::Inspect) {
            HostReply::Inspection(inspection) => inspection,
            _ => Vec::new(),
        };
        self.world.encode_diagnosis(self.machines.iter().map(inspect).collect())
    }

    /// A machine's own consoles.
    fn host_views(&self, machine: u16, it: &Machine) -> Vec<HostView> {
        let own = it.console.prompts().into_iter().map(|prompt| prompt.console);
        own.filter(|console| *console < LOCAL_CONSOLES_MAX)
            .map(|console| self.host_view(machine, it, console))
            .collect()
    }

    fn host_view(&self, machine: u16, it: &Machine, console: u16) -> HostView {
        let (at, prompt) = self.prompt_of((machine, console));
        let address = self.world.address(machine);
        let shows_listeners = address.is_some() && console == 0;
        HostView {
            name: match console {
                0 => it.name.clone(),
                console => format!("{}:{console}", it.name),
            },
            at,
            user: prompt.user,
            address: address.map_or_else(String::new, |ip| ip.to_string()),
            listens: if shows_listeners { self.world.listening(machine) } else { Vec::new() },
            services: if shows_listeners { it.console.services() } else { Vec::new() },
            cwd: prompt.cwd,
            busy: prompt.is_busy,
            reading: prompt.is_reading,
            etcdctl_env: it.console.prompt(console).etcdctl_env,
            last_call: self.world.last_call(machine),
        }
    }
}

/// Parent of the built-in members' data directories, `$LAB` on their host.
pub(crate) const DATA_ROOT: &str = "/var/lib/etcd";

/// Data directory of a member.
pub(crate) fn data_dir(number: u32) -> String {
    format!("{DATA_ROOT}/m{number}.data")
}

fn client_port(number: u32) -> u16 {
    cluster::default_client_port(number as u16)
}

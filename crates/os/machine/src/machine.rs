//! The machine's shared state and the methods its host uses to drive it.

use core::net::Ipv4Addr;
use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Rc;

use actor::{HostInput, HostOptions, HostOutput};
use bytes::Bytes;
use executor::{Clock, Executor};
use posix::{
    Attributes, CallResult, ContainerRoot, Extensions, Jq, Kernel, LabServices, LocalFuture,
    Programs, Time, User,
};
use primitives::Micros;
use proto::{Profile, Release};
use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{RngCore, SeedableRng};
use session_input::Action;
use session_input::editor::{Launch, Reply, Request};

use crate::calls::PendingCalls;
use crate::containers::{Container, Containers};
use crate::data_dirs::MemberDirs;
use crate::file_events::Purpose;
use crate::incoming::IncomingCalls;
use crate::observer::Observer;
use crate::process_table::ProcessTable;
use crate::terminal::Keyboard;
use crate::tree::FileTree;

/// A handle to a machine. All handles share its state but may differ in user, console and root.
#[derive(Clone)]
pub struct Machine {
    pub(crate) shared: Rc<MachineState>,
    /// The user's console.
    pub(crate) console_state: Rc<ConsoleState>,
    user: User,
    attributes: Rc<Attributes>,
    release: Release,
    /// The container's root, if this view is inside one.
    pub(crate) root: Option<Rc<Container>>,
    /// The process that this view belongs to, or 0.
    pub(crate) pid: u32,
    pub(crate) purpose: Purpose,
}

/// A console, interactive or not.
pub(crate) struct ConsoleState {
    pub(crate) is_terminal: bool,
    /// The exec whose output it shows.
    pub(crate) exec: Cell<u64>,
    /// An exec, and the number of bytes printed during it.
    pub(crate) printed: Cell<(u64, usize)>,
    pub(crate) keyboard: Keyboard,
    pub(crate) observer: Rc<dyn Observer>,
}

impl ConsoleState {
    fn new(is_terminal: bool, observer: Rc<dyn Observer>) -> Rc<ConsoleState> {
        let keyboard = Keyboard::default();
        Rc::new(ConsoleState {
            is_terminal,
            exec: Cell::new(0),
            printed: Cell::default(),
            keyboard,
            observer,
        })
    }
}

/// The machine's state: one field per subsystem, managed by the module of the same name.
pub(crate) struct MachineState {
    name: String,
    pub(crate) address: Option<Ipv4Addr>,
    seed: u64,
    epoch_us: Cell<u64>,
    executor: Executor,
    clock: Clock,
    rng: RefCell<ChaCha8Rng>,
    steps: Cell<u32>,
    /// Since when, and until when, steps have been charged without a break.
    busy_us: Cell<(Micros, Micros)>,
    /// Outputs of the current turn.
    outputs: RefCell<Vec<HostOutput>>,
    pub(crate) printed_bytes: Cell<usize>,
    pub(crate) tree: RefCell<FileTree>,
    pub(crate) process_table: Rc<ProcessTable>,
    pub(crate) calls: PendingCalls,
    pub(crate) incoming: IncomingCalls,
    pub(crate) containers: Containers,
    pub(crate) data_dirs: MemberDirs,
    extensions: Extensions,
    programs: Box<dyn Programs>,
    jq: OnceCell<Jq>,
}

impl MachineState {
    pub(crate) fn push_output(&self, output: HostOutput) {
        self.outputs.borrow_mut().push(output);
    }
}

/// Interpreter steps per millisecond of virtual time. This makes an endless loop a slow process
/// instead of freezing the page.
const STEPS_PER_MS: u32 = 200;
/// A machine that has done nothing but such steps for this long is in an endless loop. It is slowed
/// down, so that the loop reaches a timeout in seconds of real time.
const SPINNING_US: Micros = 5_000_000;
const SPINNING_SLOWDOWN: Micros = 100;

impl Machine {
    /// Creates a machine with no processes. Its random number stream is derived from the seed and
    /// the machine's name.
    pub fn new(
        options: &HostOptions,
        programs: Box<dyn Programs>,
        audience: Rc<dyn Observer>,
    ) -> Machine {
        let mut key = [0; 32];
        key[..8].copy_from_slice(&options.seed.to_le_bytes());
        let purpose = format!("host {}", options.name);
        for (slot, byte) in key[8..].iter_mut().zip(purpose.bytes()) {
            *slot = byte;
        }
        let parts = MachineState {
            name: options.name.clone(),
            address: options.address,
            seed: options.seed,
            epoch_us: Cell::new(options.epoch_us),
            executor: Executor::new(),
            clock: Clock::default(),
            rng: RefCell::new(ChaCha8Rng::from_seed(key)),
            steps: Cell::new(0),
            busy_us: Cell::default(),
            outputs: RefCell::default(),
            printed_bytes: Cell::new(0),
            tree: RefCell::new(FileTree::new(options.epoch_us)),
            process_table: Rc::default(),
            calls: PendingCalls::default(),
            incoming: IncomingCalls::default(),
            containers: Containers::default(),
            data_dirs: MemberDirs::default(),
            extensions: Extensions::default(),
            programs,
            jq: OnceCell::new(),
        };
        let machine = Machine {
            shared: Rc::new(parts),
            console_state: ConsoleState::new(options.terminal, audience),
            user: User::ROOT,
            attributes: Rc::default(),
            release: options.profile.release(),
            root: None,
            pid: 0,
            purpose: Purpose::Console,
        };
        for dir in &options.data_dirs {
            // Skip the directory if a device is in the way.
            let _ = machine.kernel().make_dirs(dir.as_bytes(), User::ROOT);
            machine.add_data_dir(dir);
        }
        machine
    }

    /// Drops all tasks and pending outputs before `next` replaces this machine. `next` continues
    /// the call IDs, so that a late reply cannot match a new call.
    pub fn hand_over_to(&self, next: &Machine) {
        self.shared.executor.clear();
        self.take_outputs();
        next.shared.calls.continue_ids_from(&self.shared.calls);
        if let Some(jq) = self.shared.jq.get() {
            next.set_jq(jq.clone());
        }
    }

    /// Drops all tasks, processes and extensions. They refer to the machine, which could otherwise
    /// never be freed.
    pub fn dismantle(&self) {
        self.shared.executor.clear();
        self.shared.process_table.clear();
        self.shared.extensions.clear();
    }

    /// The same machine with a new console.
    pub fn with_console(&self, is_terminal: bool, audience: Rc<dyn Observer>) -> Machine {
        Machine { console_state: ConsoleState::new(is_terminal, audience), ..self.clone() }
    }

    /// The same machine as that user sees it.
    pub fn for_user(&self, user: User) -> Machine {
        let groups = posix::supplementary_groups(self, user);
        let attributes = Rc::new(Attributes { groups, ..(*self.attributes).clone() });
        Machine { user, attributes, ..self.clone() }
    }

    /// The whole machine as root sees it, outside any container.
    pub(crate) fn root_view(&self) -> Machine {
        Machine { user: User::ROOT, attributes: Rc::default(), root: None, ..self.clone() }
    }

    pub(crate) fn wall_now_us(&self) -> u64 {
        self.epoch_us() + self.clock().now_us()
    }

    /// The machine as its programs see it.
    pub fn kernel(&self) -> Rc<dyn Kernel> {
        Rc::new(self.clone())
    }

    /// A pid above those of all processes so far.
    pub fn next_pid(&self) -> u32 {
        self.shared.process_table.next_pid()
    }

    /// The pid of the process that made an open call.
    pub fn call_owner(&self, call: u64) -> Option<u32> {
        self.shared.calls.owners.borrow().get(&call).copied()
    }

    /// Advances the clock and runs the tasks that are due.
    pub fn advance(&self, now_us: Micros) {
        self.shared.clock.advance(now_us);
        self.run();
    }

    /// Adds a task.
    pub fn spawn(&self, task: impl Future<Output = ()> + 'static) {
        self.shared.executor.spawn(task);
    }

    /// Runs its tasks until each of them waits.
    pub fn run(&self) {
        self.shared.executor.run_until_stalled();
    }

    /// The deadline of the next timer.
    pub fn next_due_us(&self) -> Option<Micros> {
        self.shared.clock.next_due_us()
    }

    /// Delivers a reply or event to the program that is waiting for it.
    pub fn deliver_input(&self, input: HostInput) {
        match input {
            HostInput::Message { call, message } => self.on_stream_message(call, message),
            HostInput::Reply { call, result } => self.end_call(call, CallResult::Reply(result)),
            HostInput::Refused { call } => self.end_call(call, CallResult::Refused),
            HostInput::ConnectionLost { call } => self.end_call(call, CallResult::ConnectionLost),
            HostInput::MemberEnded { process, end } => self.on_member_ended(process, end),
            HostInput::MemberSaid { process, news } => self.on_member_event(process, news),
            HostInput::MemberPaused { process, is_paused } => {
                self.on_member_paused(process, is_paused)
            }
            HostInput::Clock { by_us } => self.adjust_wall_clock(by_us),
            HostInput::DataDirs { call, dirs } => self.on_data_dirs_read(call, dirs),
            HostInput::Volumes { call, volumes } => self.on_volumes_read(call, volumes),
            HostInput::Sockets { call, sockets } => self.on_sockets_read(call, sockets),
            HostInput::LabReply { call, result } => self.finish_action(call, result),
            HostInput::Edited { edit, text } => self.on_editor_closed(edit, text),
            HostInput::Editor { edit, request } => self.on_editor_request(edit, request),
            HostInput::Served { .. }
            | HostInput::ServedMessage { .. }
            | HostInput::ServedEnd { .. } => self.handle_incoming(input),
            // The console handles these.
            HostInput::Lost
            | HostInput::Exec { .. }
            | HostInput::Upload { .. }
            | HostInput::Interrupt
            | HostInput::Suspend
            | HostInput::Withdraw { .. }
            | HostInput::EndOfInput
            | HostInput::Facts { .. }
            | HostInput::Tried { .. }
            | HostInput::Inspect
            | HostInput::At { .. } => {}
        }
    }

    pub fn push_output(&self, output: HostOutput) {
        self.shared.push_output(output);
    }

    /// Appends bytes to the console output of the current exec.
    pub(crate) fn write_console(&self, stderr: bool, bytes: &[u8]) {
        let present = self.console_state.exec.get();
        let mut outputs = self.shared.outputs.borrow_mut();
        if let Some(HostOutput::Print { exec, stderr: to, text }) = outputs.last_mut()
            && (*exec, *to) == (present, stderr)
        {
            *text = [text.as_ref(), bytes].concat().into();
            return;
        }
        let text = Bytes::copy_from_slice(bytes);
        outputs.push(HostOutput::Print { exec: present, stderr, text });
    }

    /// Ends the turn and returns its outputs.
    pub fn take_outputs(&self) -> Vec<HostOutput> {
        self.shared.printed_bytes.set(0);
        self.write_back_data_dirs();
        // A new certificate must reach its member before any call of this turn does.
        let mut outputs = self.changed_key_files();
        outputs.append(&mut self.shared.outputs.borrow_mut());
        outputs
    }

    /// Sets the jq module. Later calls have no effect.
    pub fn set_jq(&self, module: Jq) {
        let _ = self.shared.jq.set(module);
    }
}

impl Kernel for Machine {
    fn name(&self) -> &str {
        self.root.as_ref().map_or(&self.shared.name, |root| &root.created.host_name)
    }

    fn programs(&self) -> &dyn Programs {
        &*self.shared.programs
    }

    fn extensions(&self) -> &Extensions {
        &self.shared.extensions
    }

    fn user(&self) -> User {
        self.user
    }

    fn as_user(&self, user: User) -> Rc<dyn Kernel> {
        Rc::new(self.for_user(user))
    }

    fn attributes(&self) -> &Attributes {
        &self.attributes
    }

    fn with_attributes(&self, attributes: Attributes) -> Rc<dyn Kernel> {
        Rc::new(Machine { attributes: Rc::new(attributes), ..self.clone() })
    }

    fn is_container(&self) -> bool {
        self.root.is_some()
    }

    fn container_root(&self) -> Option<ContainerRoot> {
        self.root.as_ref().map(|root| root.current.borrow().clone())
    }

    fn as_release(&self, release: Release) -> Rc<dyn Kernel> {
        Rc::new(Machine { release, ..self.clone() })
    }

    fn as_container(&self, root: Rc<ContainerRoot>) -> Rc<dyn Kernel> {
        let root = self.shared.containers.enter(root, |path| self.physical_path(path));
        Rc::new(Machine { root: Some(root), ..self.clone() })
    }

    fn as_process(&self, pid: u32) -> Rc<dyn Kernel> {
        Rc::new(Machine { pid, ..self.clone() })
    }
}

impl Time for Machine {
    fn executor(&self) -> &Executor {
        &self.shared.executor
    }

    fn clock(&self) -> &Clock {
        &self.shared.clock
    }

    fn epoch_us(&self) -> u64 {
        self.shared.epoch_us.get()
    }

    fn adjust_wall_clock(&self, by_us: i64) {
        let epoch_us = self.shared.epoch_us.get().saturating_add_signed(by_us);
        self.shared.epoch_us.set(epoch_us);
        self.push_output(HostOutput::Clock { epoch_us });
    }

    fn random_u64(&self) -> u64 {
        self.shared.rng.borrow_mut().next_u64()
    }

    fn charge_step_us(&self) -> Micros {
        let steps = self.shared.steps.get() + 1;
        self.shared.steps.set(steps % STEPS_PER_MS);
        if steps < STEPS_PER_MS {
            return 0;
        }
        let now_us = self.clock().now_us();
        let (since_us, until_us) = self.shared.busy_us.get();
        let since_us = if now_us > until_us { now_us } else { since_us };
        let took_us =
            if now_us - since_us > SPINNING_US { 1_000 * SPINNING_SLOWDOWN } else { 1_000 };
        self.shared.busy_us.set((since_us, now_us + took_us));
        took_us
    }
}

impl LabServices for Machine {
    fn seed(&self) -> u64 {
        self.shared.seed
    }

    fn release(&self) -> Release {
        self.release
    }

    fn request_profile(&self, profile: Profile) {
        self.push_output(HostOutput::Profile { profile: profile.minor_version().into() });
    }

    fn run_action(&self, action: Action) -> LocalFuture<'_, Result<String, String>> {
        Box::pin(self.run_lab_command(|call| HostOutput::Lab { call, action }))
    }

    fn run_manual_command(&self, words: Vec<String>) -> LocalFuture<'_, Result<String, String>> {
        Box::pin(self.run_lab_command(|call| HostOutput::Manual { call, words }))
    }

    fn edit(
        &self,
        path: &[u8],
        text: Bytes,
        launch: Launch,
        serve: Rc<dyn Fn(Request) -> Reply>,
    ) -> LocalFuture<'_, Option<Bytes>> {
        Box::pin(self.open_editor(String::from_utf8_lossy(path).into_owned(), text, launch, serve))
    }

    fn jq(&self) -> Option<&Jq> {
        self.shared.jq.get()
    }
}

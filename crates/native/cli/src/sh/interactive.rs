//! The interactive shell: alternates between the prompt and running a command.
//!
//! The time spent at the prompt passes when the line is entered, up to a minute. A command runs as
//! fast as possible, except that it runs in real time while it waits for input, and once a virtual
//! minute has passed since the last input (as `etcdctl watch` would otherwise use a whole core).

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use lab::{InProcess, LabEvent, Micros, SessionInput, SessionOptions};
use prover::session::{CONSOLE, SECOND_US, Session};

use super::copy::Copies;
use super::keyboard::{Input, Keyboard, RawMode};
use super::prompt::LineEditor;
use super::{CommandSpinner, Downloads, editor, print_output};
use crate::output::{self, errln, out, outln};

/// How long after the last input a command runs as fast as possible, in virtual time.
const FAST_US: Micros = 60 * SECOND_US;
/// The most time that passes at one prompt, so that a command after a long break starts soon.
const PROMPT_TIME_MAX: Duration = Duration::from_secs(60);
/// The step by which the clock advances in real time.
const STEP_US: Micros = 50_000;
/// How often a command that runs as fast as possible checks for Ctrl-C.
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Runs the shell until the user exits, and returns the status of the last command. `lab profile`
/// replaces the session.
pub(super) fn run(
    session: &Rc<RefCell<Session>>,
    copies: &mut Copies,
    downloads: &mut Downloads,
) -> Result<i32> {
    let shared = session.clone();
    let mut editor = LineEditor::new(move |line, at| shared.borrow().cluster.complete(line, at))?;
    let mut shell = Shell::default();
    print_banner(&session.borrow().cluster)?;
    loop {
        shell.run_command(&mut session.borrow_mut().cluster, downloads)?;
        if shell.exiting {
            output::finish_line()?;
            return Ok(shell.status);
        }
        if let Some(profile) = shell.next_profile.take() {
            let options = session.borrow().cluster.lab().options().clone();
            session.replace(Session::start(SessionOptions { profile, ..options }, true)?);
            shell = Shell { keyboard: shell.keyboard, ..Shell::default() };
            copies.copy_in(&session.borrow())?;
            print_banner(&session.borrow().cluster)?;
        }
        // The session must not be borrowed here, because Tab completion reads it.
        let prompt = shell.prompt(&session.borrow().cluster);
        let input = shell.read_input(&mut editor, &prompt)?;
        shell.send_input(&mut session.borrow_mut().cluster, input)?;
    }
}

/// The prompt of a caller that reads some lines itself, as a drill reads `hint`. Without a terminal,
/// the lines come from standard input, and are entered as a person would type them.
pub(crate) struct LineSource {
    shell: Shell,
    editor: Option<LineEditor>,
}

impl LineSource {
    pub(crate) fn new(cluster: &Rc<RefCell<InProcess>>, is_terminal: bool) -> Result<LineSource> {
        let shared = cluster.clone();
        let complete = move |line: &str, at| shared.borrow().complete(line, at);
        let editor = is_terminal.then(|| LineEditor::new(complete)).transpose()?;
        Ok(LineSource { shell: Shell::default(), editor })
    }

    /// Whether the next line begins a command.
    pub(crate) fn is_idle(&self) -> bool {
        self.shell.running.is_empty()
    }

    pub(crate) fn read(&mut self, cluster: &RefCell<InProcess>) -> Result<Input> {
        let prompt = self.shell.prompt(&cluster.borrow());
        if let Some(editor) = &mut self.editor {
            return self.shell.read_input(editor, &prompt);
        }

        out!("{prompt}")?;
        let line = std::io::stdin().lines().next().transpose();
        let is_reading = cluster.borrow().lab().prompt(CONSOLE).1.is_reading;
        Ok(match line.context("standard input")? {
            Some(line) if line == lesson_data::CTRL_C => Input::Interrupt,
            Some(line) => Input::Line(line),
            None if is_reading || self.is_idle() => Input::EndOfFile,
            None => Input::Interrupt,
        })
    }

    /// Runs the cluster until the console needs more input.
    pub(crate) fn enter(
        &mut self,
        cluster: &mut InProcess,
        input: Input,
        downloads: &mut Downloads,
    ) -> Result<()> {
        let shell = &mut self.shell;
        let is_interrupt = matches!(input, Input::Interrupt);
        shell.send_input(cluster, input)?;
        if self.editor.is_some() {
            return shell.run_command(cluster, downloads);
        }

        let began_us = cluster.lab().now();
        loop {
            cluster.run_until(cluster.lab().now() + STEP_US);
            for event in cluster.take_events() {
                shell.handle_event(cluster, event, downloads)?;
            }
            if shell.running.is_empty()
                || shell.incomplete
                || cluster.lab().prompt(CONSOLE).1.is_reading
            {
                return Ok(());
            }
            // No key can stop a command that runs for ever, such as a watch.
            if cluster.lab().now() > began_us + 2 * FAST_US {
                if is_interrupt {
                    bail!("the command does not end");
                }
                return self.enter(cluster, Input::Interrupt, downloads);
            }
        }
    }
}

fn print_banner(cluster: &InProcess) -> Result<()> {
    let SessionOptions { members, seed, profile, machines, .. } = cluster.lab().options();
    if machines.is_empty() {
        let leader_ms = cluster.lab().first_leader_us().unwrap_or(0) / 1000;
        outln!(
            "etcd-lab: {members} members, seed {seed}, profile {profile}; first leader after \
             {leader_ms} ms of virtual time."
        )?;
    }
    outln!("Press Tab to complete and Ctrl-D to exit.")
}

#[derive(Default)]
struct Shell {
    keyboard: Keyboard,
    /// The ids of the entered lines that have not finished.
    running: BTreeSet<u64>,
    /// The command is incomplete, as after an opening quote, and needs another line.
    incomplete: bool,
    /// The virtual time of the last input.
    last_input_us: Micros,
    /// The real time spent at the prompt, which the cluster has yet to run.
    prompt_time: Duration,
    /// The exit status of the last command.
    status: i32,
    /// The shell has exited, so the program ends.
    exiting: bool,
    /// The profile that `lab profile` has asked for.
    next_profile: Option<String>,
}

impl Shell {
    fn prompt(&self, cluster: &InProcess) -> String {
        let (machine, prompt) = cluster.lab().prompt(CONSOLE);
        match (self.incomplete, self.running.is_empty(), prompt.user.as_str()) {
            (true, ..) => "> ".into(),
            (_, false, _) => String::new(),
            (_, _, "root") => format!("{machine}:{}$ ", prompt.cwd),
            (_, _, user) => format!("{user}@{machine}:{}$ ", prompt.cwd),
        }
    }

    /// Returns the next line that was typed ahead or pasted, or else prompts for one.
    fn read_input(&mut self, editor: &mut LineEditor, prompt: &str) -> Result<Input> {
        let input = match self.keyboard.next_for_prompt() {
            Ok(input) => {
                if let Input::Line(line) = &input {
                    output::finish_line()?;
                    errln!("{prompt}{line}");
                }
                input
            }
            Err(typed) => {
                let began = Instant::now();
                let input = editor.read(prompt, &typed)?;
                self.prompt_time = began.elapsed().min(PROMPT_TIME_MAX);
                input
            }
        };
        let Input::Line(text) = input else { return Ok(input) };
        // A pasted block is entered line by line, since a line can log in to another machine or
        // start a program that reads the following ones.
        let line = match text.strip_suffix('\n').unwrap_or(&text).split_once('\n') {
            Some((first, rest)) => {
                self.keyboard.push_front(rest);
                first
            }
            None => text.trim_end_matches('\n'),
        };
        editor.add_history(line);
        Ok(Input::Line(line.to_string()))
    }

    /// Passes input to the lab's console.
    fn send_input(&mut self, cluster: &mut InProcess, input: Input) -> Result<()> {
        cluster.lab_mut().block_time_commands(true);
        let prompt_us = std::mem::take(&mut self.prompt_time).as_micros() as Micros;
        if prompt_us > 0 {
            cluster.run_until(cluster.lab().now() + prompt_us);
        }

        let lab = cluster.lab_mut();
        let idle = self.running.is_empty();
        let input = match input {
            Input::EndOfFile if idle => Input::Line("exit".into()),
            input => input,
        };
        self.last_input_us = lab.now();
        self.incomplete = false;
        match input {
            Input::Line(line) => _ = self.running.insert(lab.try_exec(CONSOLE, &line)?),
            Input::Interrupt if idle => {}
            Input::Interrupt => {
                lab.try_apply(SessionInput::Interrupt { host: CONSOLE.into() })?;
            }
            Input::EndOfFile => {
                drop(lab.try_apply(SessionInput::EndOfInput { host: CONSOLE.into() })?)
            }
        }
        Ok(())
    }

    /// Runs the cluster until the shell needs a line from the prompt.
    fn run_command(&mut self, cluster: &mut InProcess, downloads: &mut Downloads) -> Result<()> {
        let mut terminal = None;
        let mut spinner: Option<CommandSpinner> = None;
        let mut last_poll = Instant::now();
        loop {
            for event in cluster.take_events() {
                if matches!(event, LabEvent::Edit { .. }) {
                    // The editor needs the terminal for itself, with its normal settings.
                    (terminal, spinner) = (None, None);
                }
                self.handle_event(cluster, event, downloads)?;
            }
            if self.running.is_empty() || self.incomplete {
                return Ok(());
            }
            let terminal = match &mut terminal {
                Some(terminal) => terminal,
                none => none.insert(RawMode::enable()?),
            };
            let now = cluster.lab().now();
            let fast_until = self.last_input_us + FAST_US;
            let reading = cluster.lab().prompt(CONSOLE).1.is_reading;
            let is_hidden = cluster.lab().is_input_hidden(CONSOLE);
            if reading && let Some(input) = self.keyboard.next_for_program(is_hidden)? {
                self.send_input(cluster, input)?;
                // Deliver the input, so that the next iteration sees whether the program wants more.
                cluster.run_until(now + 1_000);
                continue;
            }
            if reading && cfg!(not(unix)) && now > self.last_input_us {
                return Ok(());
            }
            let mut interrupted = false;
            if reading || now >= fast_until {
                spinner = None;
                interrupted = self.keyboard.poll(terminal, Duration::from_micros(STEP_US))?;
                cluster.run_until(now + STEP_US);
            } else {
                spinner.get_or_insert_with(|| CommandSpinner::new(now)).update(now);
                if !cluster.run_window(fast_until) {
                    cluster.run_until(fast_until);
                }
                if last_poll.elapsed() >= POLL_INTERVAL {
                    last_poll = Instant::now();
                    interrupted = self.keyboard.poll(terminal, Duration::ZERO)?;
                }
            }
            if interrupted {
                errln!("^C");
                self.send_input(cluster, Input::Interrupt)?;
            }
        }
    }

    fn handle_event(
        &mut self,
        cluster: &mut InProcess,
        event: LabEvent,
        downloads: &mut Downloads,
    ) -> Result<()> {
        match event {
            LabEvent::Output { stderr, bytes, .. } => print_output(stderr, &bytes)?,
            LabEvent::Done { exec, code, report, .. } => {
                self.running.remove(&exec);
                self.incomplete &= !self.running.is_empty();
                // Only the first shell reports its exit. After `ssh` or `su`, `exit` returns to it.
                self.exiting |= report.is_some_and(|it| it.has_exited);
                self.status = code;
            }
            LabEvent::Download { name, content, .. } => downloads.save(&name, &content),
            LabEvent::Taken { exec, .. } => _ = self.running.remove(&exec),
            LabEvent::Unfinished { .. } => self.incomplete = true,
            LabEvent::Profile { profile } => self.next_profile = Some(profile),
            LabEvent::Edit { edit, path, text, .. } => {
                let saved = editor::edit(&path, &text).unwrap_or_else(|error| {
                    errln!("etcd-lab sh: {error:#}");
                    None
                });
                cluster.lab_mut().try_apply(SessionInput::Edited {
                    host: CONSOLE.into(),
                    edit,
                    text: saved,
                })?;
            }
            _ => {}
        }
        Ok(())
    }
}

//! Types the steps of blocks into a session's terminals.
//!
//! All blocks share the main terminal, in the order in which they were started. A stream gets
//! another terminal on the same machine, with a copy of the main shell's state. Everything is
//! ordinary terminal input, so a link to the session replays without this crate.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use serde::{Deserialize, Serialize};

use crate::compare::{printed_only_usage, shows_failure};
use crate::ids::Ids;
use crate::parse::parse_block;
use crate::passwords::Passwords;
use crate::{Definitions, Line, Machine, Options, OptionsError, Step, StepKind, adapt, parse};

const STATUS_SYNTAX_ERROR: i32 = 2;
const MAIN: u8 = 0;
/// A machine has 16 terminals.
const LAST_TERMINAL: u8 = 15;
/// The output that is kept of each command, for its ids.
const OUTPUT_BYTES_MAX: usize = 64 * 1024;
const SAVE_SHELL: &str =
    "{ declare -p; alias; echo \"cd '$PWD'\"; } > /tmp/.shell; echo \"saved on $(hostname)\"";
const LOAD_SHELL: &str = ". /tmp/.shell 2> /dev/null || true";
/// Lets a stream connect before the next command. Virtual time makes this independent of the CPU.
const SETTLE: &str = "sleep 0.2";

/// `block` is any number that identifies one run of a block.
#[derive(Debug, Deserialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub enum Input {
    /// The text of all blocks, in which the runner looks for passwords and job control.
    Document {
        text: String,
    },
    /// Runs the set-up of the [`Options`] like a block.
    Setup {
        block: u32,
    },
    Run {
        block: u32,
        text: String,
    },
    Stop {
        block: u32,
    },
    /// The reader's input for a running block.
    Type {
        block: u32,
        line: String,
    },
    Output {
        terminal: u8,
        text: String,
    },
    /// What the terminal adds to a command's output and status. It comes before [`Input::Done`].
    Remark {
        terminal: u8,
        tip: Option<String>,
        /// A program that failed although its line succeeded, and its status.
        program: Option<String>,
        code: Option<i32>,
        /// The line ended the shell.
        #[serde(default)]
        has_exited: bool,
    },
    /// The line of an [`Effect::Exec`] has ended.
    Done {
        call: u32,
        code: i32,
    },
}

/// `step` is an index into the steps that [`parse()`] finds.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub enum Effect {
    /// Enter a line. `host` is the lab's name for the terminal.
    Exec {
        call: u32,
        terminal: u8,
        host: String,
        line: String,
    },
    Interrupt {
        host: String,
    },
    /// How the block's lines were read.
    Lines {
        block: u32,
        lines: Vec<Line>,
    },
    /// A step starts, with its text as typed.
    Started {
        block: u32,
        step: usize,
        text: String,
    },
    Output {
        block: u32,
        step: usize,
        text: String,
    },
    Note {
        block: u32,
        note: Note,
    },
    /// A step has failed, and neither its sample nor a stop explains that.
    Failed {
        block: u32,
        step: usize,
        code: i32,
    },
    /// All steps have started, and only streams may still be running.
    Settled {
        block: u32,
    },
    Ended {
        block: u32,
    },
}

/// Something that the runner did in the reader's place, or noticed. `line` is an index into the block.
#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub enum Note {
    Replaced {
        sample: String,
        actual: String,
    },
    Password {
        password: String,
    },
    /// This block's stream was the oldest, and was stopped to free its terminal.
    Evicted,
    Tip {
        line: usize,
        text: String,
    },
    /// A pipeline, a list or a substitution hid this failure from the command's status.
    Hidden {
        line: usize,
        program: String,
        code: i32,
    },
    /// etcdctl printed its usage for a subcommand that it lacks, and succeeded.
    UnknownSubcommand {
        line: usize,
    },
    /// The running cluster took the place of the etcd that this line starts.
    Redundant {
        line: usize,
    },
    /// `exit` or `set -e` ended the shell, so the commands after this line did not run.
    Exited {
        line: usize,
    },
}

#[derive(Clone, PartialEq, Eq)]
enum Phase {
    FindProgram(String),
    ListMembers,
    SaveShell,
    Run,
    Settle,
}

/// A step, or a helper command for it.
#[derive(Clone)]
struct Task {
    block: u32,
    index: usize,
    step: Step,
    phase: Phase,
}

struct Job {
    task: Task,
    call: u32,
    host: String,
    output: String,
    is_stopped: bool,
    hidden_failure: Option<(String, i32)>,
    has_exited: bool,
}

#[derive(Default)]
pub struct Runner {
    options: Options,
    ids: Ids,
    passwords: Passwords,
    defined: Definitions,
    /// The document refers to its background jobs, so they must stay in the main shell.
    uses_job_control: bool,
    /// The function definitions so far, which the lab's `declare` cannot print.
    functions: Vec<String>,
    /// The machine that the main terminal was last seen on.
    machine: String,
    /// The paths of programs that existed when they were last looked for.
    existing_programs: BTreeSet<String>,
    queue: VecDeque<Task>,
    /// The running command of each terminal.
    jobs: BTreeMap<u8, Job>,
    /// The blocks that have not ended, and whether each has settled.
    blocks: BTreeMap<u32, bool>,
    /// The block and step that get the output of background jobs.
    last_step: Option<(u32, usize)>,
    setup: Option<u32>,
    last_call: u32,
    effects: Vec<Effect>,
}

impl Runner {
    /// # Errors
    /// The options describe impossible machines.
    pub fn new(options: Options) -> Result<Runner, OptionsError> {
        options.validate()?;
        Ok(Runner { options, machine: "client".into(), ..Runner::default() })
    }

    pub fn machines(&self) -> Vec<Machine> {
        self.options.machines()
    }

    /// The definitions in the set-up and in the texts so far.
    pub fn definitions(&self) -> &Definitions {
        &self.defined
    }

    pub fn step(&mut self, input: Input) -> Vec<Effect> {
        match input {
            Input::Document { text } => self.read_document(&text),
            Input::Setup { block } => {
                let script = self.options.setup_script();
                self.read_document(&script);
                self.enqueue(block, parse_block(&script, &self.defined, true).steps);
                self.setup = Some(block);
            }
            Input::Run { block, text } => {
                self.read_document(&text);
                let parsed = parse(&text, &self.defined);
                self.effects.push(Effect::Lines { block, lines: parsed.lines });
                self.enqueue(block, parsed.steps);
            }
            Input::Stop { block } => {
                self.queue.retain(|task| task.block != block);
                self.terminals_of(block).into_iter().for_each(|terminal| self.interrupt(terminal));
            }
            Input::Type { block, line } => self.type_line(block, line),
            Input::Output { terminal, text } => self.receive_output(terminal, text),
            Input::Remark { terminal, tip, program, code, has_exited } => {
                if let Some(job) =
                    self.jobs.get_mut(&terminal).filter(|it| it.task.phase == Phase::Run)
                {
                    job.hidden_failure = job.hidden_failure.take().or(program.zip(code));
                    job.has_exited |= has_exited;
                    let Task { block, ref step, .. } = job.task;
                    let note =
                        |text| Effect::Note { block, note: Note::Tip { line: step.line, text } };
                    self.effects.extend(tip.filter(|_| !step.shows_error()).map(note));
                }
            }
            Input::Done { call, code } => self.finish_job(call, code),
        }
        while !self.jobs.contains_key(&MAIN) && self.start_next_task() {}
        self.report_blocks();
        std::mem::take(&mut self.effects)
    }

    fn read_document(&mut self, text: &str) {
        self.passwords.learn(text);
        self.defined.learn(text);
        self.uses_job_control |= regex!(r"(?m)\$!|kill .*%|\b(jobs|fg|wait)$").is_match(text);
    }

    fn enqueue(&mut self, block: u32, steps: Vec<Step>) {
        self.blocks.insert(block, false);
        for (index, mut step) in steps.into_iter().enumerate() {
            let is_background = step.text.ends_with('&');
            if step.kind == StepKind::Stream && is_background {
                if self.uses_job_control {
                    step.kind = StepKind::Command;
                } else {
                    step.text.pop();
                }
            }
            let phases: &[Phase] = match step.kind {
                StepKind::Stream => &[Phase::SaveShell, Phase::Run, Phase::Settle],
                StepKind::Input => &[Phase::Run, Phase::Settle],
                StepKind::Interrupt => &[Phase::Settle, Phase::Run, Phase::Settle],
                StepKind::Invalid => &[Phase::Run],
                _ if is_background => &[Phase::Run, Phase::Settle],
                _ => &[Phase::ListMembers, Phase::Run],
            };
            let searches = adapt::program_paths(&step.text).into_iter().map(Phase::FindProgram);
            let task = |phase| Task { block, index, step: step.clone(), phase };
            self.queue.extend(searches.chain(phases.iter().cloned()).map(task));
        }
    }

    /// Returns false if no task can start now.
    fn start_next_task(&mut self) -> bool {
        let Some(task) = self.queue.pop_front() else { return false };
        match (task.phase.clone(), task.step.kind) {
            // The list keeps `set -e` from ending the shell.
            (Phase::FindProgram(path), _) => {
                self.start_job(MAIN, task, format!("test -x {path} && :"))
            }
            (Phase::ListMembers, _) if !self.ids.needs_member_list(&task.step) => {}
            (Phase::ListMembers, _) => {
                // The step's own flags say how to reach the cluster.
                let client =
                    regex!(r"(?s)^([^;&|(]*)\s(member\s|move-leader)").captures(&task.step.text);
                let client = client.map_or("etcdctl".into(), |found| found[1].to_string());
                let line = self.use_installed_programs(&client, &mut Vec::new()) + " member list";
                self.start_job(MAIN, task, line);
            }
            (Phase::SaveShell, _) => self.start_job(MAIN, task, SAVE_SHELL.into()),
            (Phase::Settle, _) => self.start_job(MAIN, task, SETTLE.into()),
            (Phase::Run, StepKind::Input) => self.type_line(task.block, task.step.text),
            (Phase::Run, StepKind::Interrupt) => {
                self.terminals_of(task.block).pop().into_iter().for_each(|it| self.interrupt(it));
            }
            (Phase::Run, StepKind::Invalid) => {
                let Task { block, index: step, step: Step { text, error, .. }, .. } = task;
                self.effects.extend([
                    Effect::Started { block, step, text },
                    Effect::Output { block, step, text: format!("bash: {error}\n") },
                    Effect::Failed { block, step, code: STATUS_SYNTAX_ERROR },
                ]);
            }
            (Phase::Run, StepKind::Stream) => {
                let Some(free) = (1..=LAST_TERMINAL).find(|it| !self.jobs.contains_key(it)) else {
                    self.evict_oldest_stream();
                    self.queue.push_front(task);
                    return false;
                };
                self.start_step(free, task);
            }
            (Phase::Run, _) => self.start_step(MAIN, task),
        }
        true
    }

    fn evict_oldest_stream(&mut self) {
        let oldest = self.jobs.iter().min_by_key(|(_, it)| (it.task.step.starts_server(), it.call));
        if let Some((&terminal, job)) = oldest.filter(|(_, job)| !job.is_stopped) {
            self.effects.push(Effect::Note { block: job.task.block, note: Note::Evicted });
            self.interrupt(terminal);
        }
    }

    fn start_step(&mut self, terminal: u8, task: Task) {
        let block = task.block;
        let mut notes = Vec::new();
        let text = self.ids.replace(&task.step, &mut notes);
        let mut line = self.use_installed_programs(&text, &mut notes);
        self.effects.push(Effect::Started { block, step: task.index, text: line.clone() });
        self.effects.extend(notes.into_iter().map(|note| Effect::Note { block, note }));
        self.last_step = Some((block, task.index));
        line = adapt::terminal_line(&task.step, line, &self.options);
        if terminal != MAIN {
            line = format!("{LOAD_SHELL}\n{}{line}", self.functions.concat());
        } else if regex!(r"(?s)^(function \w|[\w-]+ ?\(\)).*\}$").is_match(&line) {
            self.functions.push(format!("{line}\n"));
        }
        self.start_job(terminal, task, line);
    }

    fn use_installed_programs(&self, text: &str, notes: &mut Vec<Note>) -> String {
        if self.options.has_scene {
            return text.into();
        }
        adapt::use_installed_programs(text, &self.existing_programs, notes)
    }

    fn start_job(&mut self, terminal: u8, task: Task, line: String) {
        let host =
            if terminal == MAIN { "client".into() } else { format!("{}:{terminal}", self.machine) };
        let call = self.exec(terminal, host.clone(), line);
        let job = Job {
            task,
            call,
            host,
            output: String::new(),
            is_stopped: false,
            hidden_failure: None,
            has_exited: false,
        };
        self.jobs.insert(terminal, job);
    }

    fn exec(&mut self, terminal: u8, host: String, line: String) -> u32 {
        self.last_call += 1;
        self.effects.push(Effect::Exec { call: self.last_call, terminal, host, line });
        self.last_call
    }

    /// The terminals in which the block's own commands run, oldest first.
    fn terminals_of(&self, block: u32) -> Vec<u8> {
        let is_own = |job: &Job| job.task.block == block && job.task.phase == Phase::Run;
        let mut own: Vec<_> = self.jobs.iter().filter(|(_, job)| is_own(job)).collect();
        own.sort_by_key(|(_, job)| job.call);
        own.into_iter().map(|(terminal, _)| *terminal).collect()
    }

    fn type_line(&mut self, block: u32, line: String) {
        if let Some(terminal) = self.terminals_of(block).pop() {
            self.exec(terminal, self.jobs[&terminal].host.clone(), line);
        }
    }

    fn interrupt(&mut self, terminal: u8) {
        if let Some(job) = self.jobs.get_mut(&terminal) {
            job.is_stopped = true;
            self.effects.push(Effect::Interrupt { host: job.host.clone() });
        }
    }

    fn receive_output(&mut self, terminal: u8, mut text: String) {
        if text.contains('\x1b') {
            text = regex!(r"\x1b(\[[0-?]*[ -/]*[@-~]|\([A-Z])").replace_all(&text, "").into();
        }
        let Some(job) = self.jobs.get_mut(&terminal) else {
            let output = |(block, step)| Effect::Output { block, step, text };
            return self.effects.extend(self.last_step.map(output));
        };
        if job.output.len() < OUTPUT_BYTES_MAX {
            job.output.push_str(&text);
        }
        let Task { block, index: step, ref phase, .. } = job.task;
        if matches!(phase, Phase::ListMembers | Phase::SaveShell) {
            return;
        }
        if let Some(password) = self.passwords.answer(&job.task.step.text, &text).map(String::from)
        {
            let host = job.host.clone();
            self.exec(terminal, host, password.clone());
            self.effects.push(Effect::Note { block, note: Note::Password { password } });
        }
        self.effects.push(Effect::Output { block, step, text });
    }

    fn finish_job(&mut self, call: u32, code: i32) {
        let Some((terminal, job)) = self.jobs.extract_if(.., |_, job| job.call == call).next()
        else {
            return;
        };
        let Task { block, index, step, phase } = job.task;
        match phase {
            Phase::FindProgram(path) if code == 0 => drop(self.existing_programs.insert(path)),
            Phase::FindProgram(path) => drop(self.existing_programs.remove(&path)),
            Phase::SaveShell => {
                if let Some(found) = regex!(r"saved on (\S+)").captures(&job.output) {
                    self.machine = found[1].into();
                }
            }
            Phase::ListMembers => self.ids.learn(&Step::default(), &job.output),
            Phase::Settle => {}
            Phase::Run => {
                if code == 0 {
                    self.ids.learn(&step, &job.output);
                }
                if code == 0 && !job.is_stopped && adapt::is_redundant_server(&step, &self.options)
                {
                    self.effects
                        .push(Effect::Note { block, note: Note::Redundant { line: step.line } });
                }
                if code == 0 && printed_only_usage(&step, &job.output) {
                    let note = Note::UnknownSubcommand { line: step.line };
                    self.effects.extend([
                        Effect::Note { block, note },
                        Effect::Failed { block, step: index, code },
                    ]);
                }
                let is_checked = self.setup != Some(block) && !expects_hidden_failure(&step.text);
                let hidden = job.hidden_failure.filter(|_| code == 0 && is_checked);
                let code = hidden.as_ref().map_or(code, |it| it.1);
                // Outside a script, a bare `exit` leaves a login that the lab may not have entered.
                let is_logout = step.text == "exit" && !step.is_in_script;
                if code != 0 && !job.is_stopped && !is_logout && !shows_failure(&step, &job.output)
                {
                    let note = |(program, code)| Note::Hidden { line: step.line, program, code };
                    self.effects.extend(hidden.map(|it| Effect::Note { block, note: note(it) }));
                    self.effects.push(Effect::Failed { block, step: index, code });
                }
                let is_end = job.has_exited && terminal == MAIN && !is_logout;
                if is_end && self.queue.iter().any(|task| task.block == block) {
                    self.queue.retain(|task| task.block != block);
                    self.effects
                        .push(Effect::Note { block, note: Note::Exited { line: step.line } });
                }
            }
        }
    }

    fn report_blocks(&mut self) {
        self.blocks.retain(|&block, has_settled| {
            let main = self.jobs.get(&MAIN).map(|job| &job.task);
            if self.queue.iter().chain(main).any(|task| task.block == block) {
                return true;
            }
            if !std::mem::replace(has_settled, true) {
                self.effects.push(Effect::Settled { block });
            }
            let is_running = self.jobs.values().any(|job| job.task.block == block);
            self.effects.extend((!is_running).then_some(Effect::Ended { block }));
            is_running
        });
    }
}

/// Whether the command looks at a status or an error itself, or discards the error of a plain list.
fn expects_hidden_failure(text: &str) -> bool {
    regex!(r"\$\{?(\?|PIPESTATUS)|(2>&1 *\||\|&) *e?grep\b").is_match(text)
        || regex!(r"[2&]> ?/dev/null *(;|\n|$)|/dev/null 2>&1 *(;|\n|$)").is_match(text)
            && !text.replace("||", "").contains('|')
}

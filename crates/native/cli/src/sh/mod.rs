//! `etcd-lab sh`: the lab's shell, for a script or at a terminal.
//!
//! Virtual time advances only while a command runs, and as fast as this machine can simulate it. A
//! script is read in full before it runs, and its programs have an empty standard input. One that
//! needs a keyboard, such as a login shell, ends the script.

mod copy;
mod download;
mod editor;
mod interactive;
mod keyboard;
mod prompt;

use std::cell::{Cell, RefCell};
use std::io::IsTerminal;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use anyhow::{Error, Result, anyhow, bail};
use clap::ValueHint;
use host::lang::{Continuation, ParsedInput, parse_partial};
use lab::{InProcess, LabEvent, Micros};
use posix::limits;
use prover::session::{CONSOLE, SECOND_US, Session};

use crate::args::{SESSION_ARGS, SessionArgs};
use crate::output::{self, Progress, errln};
use crate::scenes;
use copy::Copies;
pub(crate) use download::Downloads;
pub(crate) use interactive::LineSource;
pub(crate) use keyboard::Input;

/// A script is stopped after this much virtual time.
const SCRIPT_TIMEOUT_US: Micros = limits::SCRIPT_HOURS.max as Micros * 3_600 * SECOND_US;
/// Exit status of a script that was stopped, as with `timeout`.
const STATUS_TIMEOUT: i32 = 124;

pub(crate) const EXAMPLES: &str = "\
Without FILE or -c, the shell is interactive at a terminal and otherwise reads a script from
standard input. The exit status is that of the last command.

Examples:
  etcd-lab sh --members 5 --profile 3.6
  etcd-lab sh --scene stale-leader
  etcd-lab sh -c 'etcdctl put name Alice; etcdctl get name'
  etcd-lab sh --copy-in keys.txt:/tmp/keys.txt load.sh
  etcd-lab sh -c 'etcdctl snapshot save backup.db' --copy-out backup.db";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Script to run; - is standard input
    file: Option<PathBuf>,
    /// Run this command and exit
    #[arg(short, conflicts_with = "file")]
    command: Option<String>,
    /// Start from a built-in scene or a scene file
    #[arg(long, value_name = "NAME|FILE.toml", allow_hyphen_values = true)]
    #[arg(conflicts_with_all = SESSION_ARGS)]
    scene: Option<String>,
    #[command(flatten)]
    session: SessionArgs,
    /// Copy a file into the lab first; repeatable
    #[arg(long, value_name = "FILE[:LAB_PATH]", value_hint = ValueHint::FilePath)]
    copy_in: Vec<String>,
    /// Copy a file out of the lab at exit; repeatable
    #[arg(long, value_name = "LAB_PATH[:FILE]", value_hint = ValueHint::FilePath)]
    copy_out: Vec<String>,
    /// Where 'lab download' saves files [default: .]
    #[arg(long, value_name = "DIR", value_hint = ValueHint::DirPath)]
    download_dir: Option<String>,
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    let file = args.file.as_deref();
    let command = args.command.as_deref();
    let terminal = file.is_none() && command.is_none() && std::io::stdin().is_terminal();
    let mut copies = Copies::new(&args.copy_in, &args.copy_out)?;
    let mut downloads = Downloads::new(args.download_dir.as_deref())?;

    let session = match &args.scene {
        Some(name) => start_scene(name, terminal)?,
        None => Session::start(args.session.options(), terminal)?,
    };
    copies.copy_in(&session)?;
    let session = Rc::new(RefCell::new(session));
    let status = if terminal {
        interactive::run(&session, &mut copies, &mut downloads)?
    } else {
        let script = command.map_or_else(|| read_script(file), |text| Ok(text.to_string()))?;
        // Treat the script as the terminal treats pasted text. Script files inside the lab keep
        // their carriage returns, and fail as they do in bash.
        let script = primitives::text::normalise(&script);
        run_script(&mut session.borrow_mut(), &script, &mut downloads)?
    };
    // If the script failed, its status says more than the missing file does.
    let copy_failed = !copies.copy_out(&session.borrow()) || downloads.has_failed;
    Ok(if copy_failed && status == 0 { crate::STATUS_ERROR } else { status as u8 })
}

fn start_scene(name: &str, terminal: bool) -> Result<Session> {
    let scene = scenes::load(name)?;
    let progress = Progress::spinner("Setting up the scene");
    // The project's tests check the built-in scenes.
    if scenes::is_file(name) {
        prover::scenes::check(&scene).map_err(|problems| {
            let lines = problems.iter().map(|it| format!("{name}:{}: {}", it.line, it.text));
            Error::msg(lines.collect::<Vec<_>>().join("\n"))
        })?;
    }
    let session = Session::boot(scene.scene.options.clone(), terminal)?;
    // Without a terminal, the start script has no keyboard either.
    let refusal = begin_script(&session);
    let session = prover::scenes::run_start_script(session, &scene.scene).map_err(|error| {
        refusal.take().map_or(error, |text| anyhow!("the start script of {name}: {text}"))
    })?;
    drop(progress);
    if terminal {
        scenes::print_description(&scene.scene)?;
    }
    Ok(session)
}

/// Reads a script from a file, or from standard input if there is none or it is `-`.
fn read_script(file: Option<&Path>) -> Result<String> {
    crate::input::read_text(file.filter(|path| *path != Path::new("-"))).map_err(|error| {
        if error.is::<crate::input::NotText>() {
            anyhow!("{error}, or use --copy-in for binary data")
        } else {
            error
        }
    })
}

/// Runs a script and returns its exit status.
fn run_script(session: &mut Session, script: &str, downloads: &mut Downloads) -> Result<i32> {
    // bash would only warn, and take the rest of the script for the document's text.
    if let ParsedInput::Unfinished(Continuation::HeredocEnd { text, from, .. }) =
        parse_partial(&format!("{script}\n"))
    {
        bail!(
            "line {from}: the here-document never ends; it needs a line with only '{text}', \
             without spaces around it"
        );
    }

    let refusal = begin_script(session);
    session.cluster.lab_mut().block_time_commands(true);
    let mut run = |text| exec(&mut session.cluster, text, &refusal, downloads);
    let end = match run(script)? {
        // `exit` runs the script's EXIT trap and returns the status of its last command.
        ScriptEnd::Finished(_) => run("exit")?,
        stopped => stopped,
    };
    let (ScriptEnd::Finished(status) | ScriptEnd::Stopped(status)) = end;
    Ok(status)
}

/// Returns the cell in which a program that needs a keyboard leaves its message. It has no effect
/// on an interactive shell.
fn begin_script(session: &Session) -> Rc<Cell<Option<String>>> {
    let refusal = Rc::new(Cell::new(None));
    let reported = refusal.clone();
    session.begin_script(move |message| reported.set(Some(message)));
    refusal
}

/// How a script ended, and its exit status.
enum ScriptEnd {
    Finished(i32),
    /// It was refused or has reached the time limit, and nothing more may run.
    Stopped(i32),
}

/// Runs a script and prints its output as it appears. `refusal` gets the message of a program that
/// needs a keyboard.
fn exec(
    cluster: &mut InProcess,
    script: &str,
    refusal: &Cell<Option<String>>,
    downloads: &mut Downloads,
) -> Result<ScriptEnd> {
    let exec = cluster.lab_mut().try_exec(CONSOLE, script)?;
    let mut spinner = CommandSpinner::new(cluster.lab().now());
    let deadline = cluster.lab().now() + SCRIPT_TIMEOUT_US;
    loop {
        for event in cluster.take_events() {
            match event {
                LabEvent::Output { stderr, bytes, .. } => print_output(stderr, &bytes)?,
                LabEvent::Download { name, content, .. } => downloads.save(&name, &content),
                LabEvent::Done { exec: ended, code, .. } if ended == exec => {
                    return Ok(ScriptEnd::Finished(code));
                }
                _ => {}
            }
        }
        if let Some(message) = refusal.take() {
            errln!("etcd-lab sh: {message}");
            return Ok(ScriptEnd::Stopped(crate::STATUS_ERROR.into()));
        }
        spinner.update(cluster.lab().now());
        if !cluster.run_window(deadline) {
            errln!("etcd-lab: {}", limits::SCRIPT_HOURS.exceeded_error());
            return Ok(ScriptEnd::Stopped(STATUS_TIMEOUT));
        }
    }
}

/// Passes the console's output through, byte for byte.
fn print_output(stderr: bool, bytes: &[u8]) -> Result<()> {
    if stderr { output::write_stderr(bytes) } else { output::write_stdout(bytes) }
}

/// Shows how much virtual time a long command has taken so far.
struct CommandSpinner {
    progress: Progress,
    started_us: Micros,
    seconds: u64,
}

impl CommandSpinner {
    fn new(started_us: Micros) -> CommandSpinner {
        CommandSpinner { progress: Progress::spinner("Running"), started_us, seconds: 0 }
    }

    fn update(&mut self, now_us: Micros) {
        let seconds = (now_us - self.started_us) / SECOND_US;
        if std::mem::replace(&mut self.seconds, seconds) != seconds {
            self.progress.set_message(format_args!("Running, {seconds} s of virtual time"));
        }
    }
}

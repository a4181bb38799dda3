//! The `etcd-lab` program: serves the page, and runs the lab without a browser.
//!
//! This crate handles arguments, files, the terminal and the wall clock. The cluster itself is in
//! crate `lab`. Each subcommand has a module, whose `Args` declares its arguments and whose `run`
//! returns its exit status. `docs/cli.md` is the reference for users.

#![deny(clippy::unwrap_used, clippy::print_stdout, clippy::print_stderr)]

mod args;
mod bench;
mod conform;
mod ctl;
mod drills;
mod explain;
mod explore;
mod input;
mod inspect;
mod lessons;
#[cfg(all(target_arch = "x86_64", target_os = "linux", any(test, target_env = "musl")))]
mod memcpy;
mod output;
mod page;
mod parallel;
mod puzzles;
mod runbook;
mod scenes;
mod serve;
mod sh;
mod sim;
mod tools;
mod trace;
mod up;

use std::ffi::OsString;
use std::io::IsTerminal;
use std::process::ExitCode;

use anyhow::Result;
use clap::error::{ContextKind, ErrorKind};
use clap::{CommandFactory, Parser, Subcommand};
use clap_complete::Shell;

use output::{ClosedPipe, errln, out, outln};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Exit status for bad arguments, bad input files and other errors that stop a subcommand.
const STATUS_ERROR: u8 = 2;
/// Exit status of a panic, as in any Rust program.
const STATUS_PANIC: u8 = 101;
/// Exit status that a shell reports for a program killed by SIGPIPE.
const STATUS_CLOSED_PIPE: u8 = 141;

const EXAMPLES: &str = "\
Examples:
  etcd-lab serve                        Open the lab in your browser
  etcd-lab sh                           Use etcdctl on a cluster of 3 members
  etcd-lab sh -c 'etcdctl member list'  Run one command
  etcd-lab up                           Run a cluster for real clients
  etcd-lab sim --help                   Show the options of a command";

const COMPLETIONS_EXAMPLES: &str = "\
Examples:
  source <(etcd-lab completions bash)
  etcd-lab completions zsh > ~/.zfunc/_etcd-lab
  etcd-lab completions fish > ~/.config/fish/completions/etcd-lab.fish";

/// A simulated etcd cluster for the browser, the terminal and scripts
#[derive(Parser)]
#[command(bin_name = "etcd-lab", version, after_help = EXAMPLES)]
// If an option is repeated, the last value counts.
#[command(args_override_self = true, disable_help_subcommand = true)]
struct Program {
    #[command(subcommand)]
    command: Option<Command>,
}

#[derive(Subcommand)]
enum Command {
    /// Serve the lab's page and open it in a browser
    #[command(after_help = serve::EXAMPLES)]
    Serve(serve::Args),
    /// Run the lab's shell, interactively or with a script
    #[command(after_help = sh::EXAMPLES)]
    Sh(sh::Args),
    /// Run your own etcd unit, manifest or command, and explain each line
    #[command(after_help = explain::EXAMPLES)]
    Explain(explain::Args),
    /// Run one session and print a hash of all its events
    #[command(after_help = trace::EXAMPLES)]
    Trace(trace::Args),
    /// Inject random faults and check safety and liveness
    #[command(after_help = sim::EXAMPLES)]
    Sim(sim::Args),
    /// Replay transcripts of real etcd and compare the output
    #[command(after_help = conform::EXAMPLES)]
    Conform(conform::Args),
    /// Check the practice drills, or do one
    #[command(subcommand, arg_required_else_help = false, after_help = drills::EXAMPLES)]
    Drills(drills::Command),
    /// Start and check lesson files
    #[command(subcommand, arg_required_else_help = false, after_help = lessons::EXAMPLES)]
    Lessons(lessons::Command),
    /// Measure the lab's throughput on this computer
    #[command(after_help = bench::EXAMPLES)]
    Bench(bench::Args),
    /// Search for a sequence of events that breaks Raft
    #[command(after_help = explore::EXAMPLES)]
    Explore(explore::Args),
    /// Check puzzle files, or ask about Raft logs
    #[command(subcommand, arg_required_else_help = false, after_help = puzzles::EXAMPLES)]
    Puzzles(puzzles::Command),
    /// Run a cluster on real ports, with the page attached
    #[command(after_help = up::EXAMPLES)]
    Up(up::Args),
    /// Inject a fault into the cluster of a running 'etcd-lab up'
    #[command(after_help = format!("{}\n{}", live::ctl::USAGE, ctl::EXAMPLES))]
    Ctl(ctl::Args),
    /// Run one member on real ports, with etcd's flags
    #[command(after_help = tools::after_help("etcd", "--data-dir /tmp/etcd-lab"))]
    Etcd(tools::Args),
    /// Run the lab's etcdctl against real ports
    #[command(after_help = tools::after_help("etcdctl", "--endpoints 127.0.0.1:2379 put foo bar"))]
    Etcdctl(tools::Args),
    /// Run the lab's etcdutl on real files
    #[command(after_help = tools::after_help("etcdutl", "snapshot status backup.db"))]
    Etcdutl(tools::Args),
    /// Show what fills a real etcd snapshot or database file
    #[command(after_help = inspect::EXAMPLES)]
    Inspect(inspect::Args),
    /// Run the command blocks of Markdown files
    #[command(after_help = runbook::EXAMPLES)]
    Runbook(runbook::Args),
    /// Write the lab's page as a static site
    #[command(after_help = page::export::EXAMPLES)]
    Export(page::export::Args),
    /// Print a completion script for your shell
    #[command(after_help = COMPLETIONS_EXAMPLES)]
    Completions { shell: Shell },
    /// Print the version
    #[command(after_help = "Examples:\n  etcd-lab version")]
    Version {
        #[arg(allow_hyphen_values = true, hide = true)]
        _words: Vec<String>,
    },
    // Unlike clap's own `help`, this one accepts any words, and scripts rely on its status 0.
    /// Print this help, or the help of a command
    #[command(after_help = "Examples:\n  etcd-lab help drills check")]
    Help {
        #[arg(value_name = "COMMAND", allow_hyphen_values = true)]
        words: Vec<String>,
    },
}

fn main() -> ExitCode {
    if let Some(status) = tools::run(&std::env::args_os().collect::<Vec<_>>()) {
        return status.into();
    }
    // The lab reports a member that panics as a crashed member, so Rust's message is off by default.
    std::panic::set_hook(Box::new(|info| {
        if std::env::var_os("ETCD_LAB_PANICS").is_some() {
            errln!("{info}");
        }
    }));
    let words = args::attach_switch_values(std::env::args_os());
    let parsed = Program::try_parse_from(&words);
    let name = words.get(1).filter(|_| parsed.is_ok());
    let program = name.map_or("etcd-lab".into(), |name| format!("etcd-lab {}", name.display()));
    let result = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| match &parsed {
        Ok(Program { command }) => command.as_ref().map_or_else(run_without_command, run),
        Err(error) => report_parse_error(error, &words),
    }));

    ExitCode::from(match result {
        Ok(Ok(status)) => status,
        Ok(Err(error)) if error.is::<ClosedPipe>() => STATUS_CLOSED_PIPE,
        Ok(Err(error)) => {
            errln!("{program}: {error:#}");
            STATUS_ERROR
        }
        Err(_) => {
            errln!("{program}: internal error; run again with ETCD_LAB_PANICS=1 for details");
            STATUS_PANIC
        }
    })
}

fn run(command: &Command) -> Result<u8> {
    match command {
        Command::Serve(args) => serve::run(args),
        Command::Sh(args) => sh::run(args),
        Command::Explain(args) => explain::run(args),
        Command::Trace(args) => trace::run(args),
        Command::Sim(args) => sim::run(args),
        Command::Conform(args) => conform::run(args),
        Command::Drills(command) => drills::run(command),
        Command::Lessons(command) => lessons::run(command),
        Command::Bench(args) => bench::run(args),
        Command::Explore(args) => explore::run(args),
        Command::Puzzles(command) => puzzles::run(command),
        Command::Up(args) => up::run(args),
        Command::Ctl(args) => ctl::run(args),
        Command::Etcd(args) => Ok(server::run_etcd(&args.words)),
        Command::Etcdctl(args) => Ok(client::run_etcdctl(&args.words)),
        Command::Etcdutl(args) => Ok(client::run_etcdutl(&args.words)),
        Command::Inspect(args) => inspect::run(args),
        Command::Runbook(args) => runbook::run(args),
        Command::Export(args) => page::export::run(args),
        Command::Completions { shell } => print_completions(*shell).map(|()| 0),
        Command::Version { .. } => out!("{}", Program::command().render_version()).map(|()| 0),
        Command::Help { words } => out!("{}", find_command(words).render_help()).map(|()| 0),
    }
}

fn print_completions(shell: Shell) -> Result<()> {
    // clap_complete panics on a write error, so it writes to memory.
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut Program::command(), "etcd-lab", &mut script);

    // For bash, clap_complete 4.6 encodes the hyphen in the program's name in two different ways, so
    // that nothing would be completed after a subcommand.
    out!("{}", String::from_utf8_lossy(&script).replace("etcd__subcmd__lab", "etcd__lab"))
}

/// The innermost subcommand that the leading words name, or the program itself.
fn find_command(words: &[String]) -> clap::Command {
    let mut found = Program::command();
    found.build();
    for word in words {
        let Some(subcommand) = found.find_subcommand(word) else { break };
        found = subcommand.clone();
    }
    found
}

/// Prints the help. At a terminal, also offers to open the page.
fn run_without_command() -> Result<u8> {
    let help = Program::command().render_help();
    if !(page::is_embedded() && std::io::stdin().is_terminal() && std::io::stdout().is_terminal()) {
        output::write_stderr(help.to_string().as_bytes())?;
        return Ok(STATUS_ERROR);
    }
    outln!("{help}")?;
    out!("Press Enter to open the lab in your browser, or Ctrl-C to quit: ")?;
    match std::io::stdin().read_line(&mut String::new()) {
        Ok(1..) => serve::serve(page::Page::embedded()?, None, site::listen::DEFAULT_PORT, true),
        _ => Ok(STATUS_ERROR),
    }
}

/// Prints a parse error without clap's usage section. clap also returns `--help` and `--version`
/// as errors.
fn report_parse_error(error: &clap::Error, words: &[OsString]) -> Result<u8> {
    let rendered = error.render().to_string();
    if !error.use_stderr() {
        return out!("{rendered}").map(|()| 0);
    }
    let words: Vec<String> = words.iter().skip(1).map(|w| w.to_string_lossy().into()).collect();
    let command = find_command(&words);
    let program = command.get_bin_name().unwrap_or("etcd-lab");
    let message = match (error.kind(), error.get(ContextKind::InvalidSubcommand)) {
        (ErrorKind::InvalidSubcommand, Some(name)) => {
            match error.get(ContextKind::SuggestedSubcommand) {
                Some(similar) => format!("unknown command '{name}'; similar commands: {similar}"),
                None => format!("unknown command '{name}'"),
            }
        }
        _ => {
            let lines = rendered.trim_start_matches("error: ").lines();
            let lines = lines.take_while(|line| {
                !line.starts_with("Usage:") && !line.starts_with("For more information")
            });
            lines.filter(|line| !line.is_empty()).collect::<Vec<_>>().join("\n")
        }
    };
    errln!("{program}: {message}\nRun '{program} --help' for usage.");
    Ok(STATUS_ERROR)
}

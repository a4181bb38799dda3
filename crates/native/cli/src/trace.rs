//! `etcd-lab trace`: runs one session and prints a hash of all its events.

use anyhow::{Result, anyhow, bail};
use clap::ValueHint;
use lab::{InProcess, Lab, Micros, Script};
use session_format::{
    DecodeOutcome, DecodeProblem, INPUTS_MAX, Limit, MACHINES_MAX, TIME_MAX_US, file,
};
use session_input::SessionLog;

use crate::args::{OptionKind, SESSION_ARGS, SessionArgs};
use crate::output::{Progress, errln, outln};

pub(crate) const EXAMPLES: &str = "\
The same options and script always give the same hash.

Examples:
  etcd-lab trace --seed 5 --until 60s
  etcd-lab trace --members 5 --profile 3.6 --script commands.txt --until 2500ms
  etcd-lab trace --link 'http://localhost:8080/?seed=1#s=AQAAEbq...End'
  etcd-lab trace --link etcd-lab-session.txt";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Virtual time at which to stop, such as 60s
    #[arg(long, time(), required_unless_present = "link")]
    until: Option<Micros>,
    #[command(flatten)]
    session: SessionArgs,
    /// Commands to enter, with their virtual times
    #[arg(long, value_name = "FILE", allow_hyphen_values = true, value_hint = ValueHint::FilePath)]
    script: Option<String>,
    /// Replay a link to a moment, or a session file
    #[arg(long, value_name = "URL|FILE", value_hint = ValueHint::FilePath)]
    #[arg(conflicts_with_all = SESSION_ARGS, conflicts_with_all = ["until", "script"])]
    link: Option<String>,
    /// Longest scheduling window; it does not change the hash
    #[arg(long, time())]
    width: Option<Micros>,
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    let script = match &args.script {
        None => Script::default(),
        Some(path) => {
            let text = crate::input::read_text(Some(path.as_ref()))?;
            Script::parse(&text).map_err(|error| anyhow!("{path}: {error}"))?
        }
    };
    let log = args.link.as_deref().map(read_link).transpose()?;
    let options = log.as_ref().map_or_else(|| args.session.options(), |it| it.options.clone());
    let mut session = InProcess::new(Lab::try_new(options)?);
    if let Some(width_us) = args.width {
        session.set_width_us(width_us.max(1));
    }
    let progress = Progress::spinner("Running the session");
    let diverged = match &log {
        Some(log) => session.replay(log).and_then(|index| log.inputs.get(index as usize)),
        None => {
            script.run(&mut session, args.until.unwrap_or_default());
            None
        }
    };
    drop(progress);
    if let Some(input) = diverged {
        errln!(
            "etcd-lab trace: warning: the command at {} ms answers differently than when it was \
             recorded: {}",
            input.time_us / 1000,
            input.what.command().unwrap_or_default().escape_debug()
        );
    }
    let lab = session.lab();
    outln!("events: {}", lab.world().events())?;
    for violation in lab.world().violations() {
        outln!("violation: {violation}")?;
    }
    outln!("trace-hash: {}", lab.trace_hash())?;
    Ok(0)
}

/// How much is read of a file that is not text.
const DAMAGED_BYTES_MAX: usize = 16 << 20;

/// Reads a link, its fragment, or a file that holds a session or a link.
fn read_link(argument: &str) -> Result<SessionLog> {
    let (decoded, kind) = match session_format::decode(argument) {
        DecodeOutcome { problem: Some(DecodeProblem::Unrecognised), .. }
            if !argument.contains("://") =>
        {
            let bytes = crate::input::read_file(argument, file::BYTES_MAX)?;
            // Replacing invalid bytes triples their size, and no session is mostly made of them.
            let length = if std::str::from_utf8(&bytes).is_ok() {
                bytes.len()
            } else {
                bytes.len().min(DAMAGED_BYTES_MAX)
            };
            let text =
                primitives::text::decode(&bytes[..length]).unwrap_or_else(|error| error.text);
            let kind = if file::is_session_file(&text) { "session file" } else { "link" };
            (session_format::decode(&text), kind)
        }
        decoded => (decoded, "link"),
    };
    let session = match decoded {
        DecodeOutcome { session: Some(session), problem: None } => session,
        // The hash of a part of the session would be mistaken for that of the whole.
        DecodeOutcome { problem, .. } => {
            bail!(describe_problem(problem.unwrap_or(DecodeProblem::Altered), kind));
        }
    };
    for name in session.missing_uploads() {
        let name = name.escape_debug();
        errln!(
            "etcd-lab trace: warning: the {kind} lacks the contents of the uploaded file {name}"
        );
    }
    Ok(session.log_until_moment())
}

fn describe_problem(problem: DecodeProblem, kind: &str) -> String {
    let excess = match problem {
        DecodeProblem::Unrecognised => {
            return "this is neither a link to a moment nor a session file; use Share in the page"
                .into();
        }
        DecodeProblem::Truncated => return format!("the {kind} is truncated: its end is missing"),
        DecodeProblem::Altered => {
            return format!("the {kind} was altered or damaged: it does not match its checksum");
        }
        DecodeProblem::Newer => {
            return format!("the {kind} was made by a newer version of etcd-lab");
        }
        DecodeProblem::TooLarge(Limit::Bytes) => "more data than the lab can open".into(),
        DecodeProblem::TooLarge(Limit::Inputs) => format!("more than {INPUTS_MAX} inputs"),
        DecodeProblem::TooLarge(Limit::Cluster) => {
            format!("more than {} members or {MACHINES_MAX} machines", session_input::MEMBERS_MAX)
        }
        DecodeProblem::TooLarge(Limit::Time) => {
            format!("more than {} hours of virtual time", TIME_MAX_US / 3_600_000_000)
        }
    };
    format!("the {kind} is too large: it has {excess}")
}

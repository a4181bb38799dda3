//! `etcd-lab trace`: runs one session and prints a hash of all its events.

use clap::{ArgMatches, Command, ValueHint};
use lab::{InProcess, Lab, Micros, Script};

use crate::args;
use crate::error::Result;
use crate::output::{Progress, outln};

const EXAMPLES: &str = "\
The same options and script always give the same hash.

Examples:
  etcd-lab trace --seed 5 --until 60s
  etcd-lab trace --members 5 --profile 3.6 --script commands.txt --until 2500ms";

pub(crate) fn command() -> Command {
    args::command("trace", "Run one session and print a hash of all its events")
        .arg(args::time("until", "Virtual time at which to stop, such as 60s").required(true))
        .args(args::session_args())
        .arg(
            args::option("script", "FILE", "Commands to enter, with their virtual times")
                .allow_hyphen_values(true)
                .value_hint(ValueHint::FilePath),
        )
        .arg(args::time("width", "Longest scheduling window; it does not change the hash"))
        .after_help(EXAMPLES)
}

pub(crate) fn run(matches: &ArgMatches) -> Result<u8> {
    let script = match args::text(matches, "script") {
        None => Script::default(),
        Some(path) => {
            let text = std::fs::read_to_string(path).map_err(|e| format!("{path}: {e}"))?;
            Script::parse(&text).map_err(|e| format!("{path}: {e}"))?
        }
    };
    let mut session = InProcess::new(Lab::new(args::session_options(matches))?);
    if let Some(&width_us) = matches.get_one::<Micros>("width") {
        session.set_width_us(width_us.max(1));
    }
    let progress = Progress::spinner("Running the session");
    script.run(&mut session, args::value(matches, "until"));
    drop(progress);
    let lab = session.lab();
    outln!("events: {}", lab.world().events())?;
    for violation in lab.world().violations() {
        outln!("violation: {violation}")?;
    }
    outln!("trace-hash: {}", lab.trace_hash())?;
    Ok(0)
}

//! `etcd-lab ctl`: the remote control of a running `etcd-lab up`.

use anyhow::{Result, anyhow};
use live::ctl::{self, Target};

use crate::output::{errln, out};

pub(crate) const EXAMPLES: &str = "\
Examples:
  etcd-lab ctl 'kill leader'
  etcd-lab ctl cut 'clients|m1'
  etcd-lab ctl fail 'no leader' --method Put
  etcd-lab ctl --port 8379 status";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// The command, as one argument or several
    #[arg(value_name = "COMMAND", trailing_var_arg = true)]
    words: Vec<String>,
    /// The port of the lab's page, if several labs are running
    #[arg(long)]
    port: Option<u16>,
    /// The lab's page URL, with its token [env: ETCD_LAB_URL]
    #[arg(long, conflicts_with = "port")]
    url: Option<String>,
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    let mut words = ctl::command_words(args.words.clone());
    if words.first().is_none_or(|word| word == "help") {
        return out!("{}", ctl::USAGE).map(|()| 0);
    }
    let late_port = take_option(&mut words, "--port");
    let parse = |text: String| text.parse().map_err(|_| anyhow!("'{text}' is not a port"));
    let port = late_port.map(parse).transpose()?.or(args.port);
    let late_url = take_option(&mut words, "--url");
    let variable =
        std::env::var(ctl::URL_VARIABLE).ok().filter(|url| !url.is_empty() && port.is_none());
    let target = match late_url.as_deref().or(args.url.as_deref()).or(variable.as_deref()) {
        Some(url) => Target::from_url(url)?,
        None => Target::find(port)?,
    };
    match target.run(&words)? {
        Ok(output) => out!("{output}").map(|()| 0),
        Err(error) => {
            let error = error.replace("see 'lab faults'", "see 'lab help'");
            errln!("lab: {}", error.replace("see 'lab ", "see 'etcd-lab ctl "));
            Ok(1)
        }
    }
}

/// Removes an option of `ctl` itself that follows the command, and returns its value.
fn take_option(words: &mut Vec<String>, name: &str) -> Option<String> {
    let at = words.iter().position(|word| word.split('=').next() == Some(name))?;
    match words.remove(at).split_once('=') {
        Some((_, value)) => Some(value.into()),
        None => Some(if at < words.len() { words.remove(at) } else { String::new() }),
    }
}

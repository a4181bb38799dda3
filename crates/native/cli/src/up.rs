//! `etcd-lab up` and `etcd-lab ctl`: the simulated cluster behind real ports, and its remote control.

use std::io::IsTerminal;
use std::sync::Arc;

use clap::{Arg, ArgAction, ArgMatches, Command, ValueHint, value_parser};
use lab::SessionOptions;
use live::ctl::{self, Target};

use crate::args;
use crate::error::Result;
use crate::output::{errln, out, outln};
use crate::page::Page;

const UP_EXAMPLES: &str = "\
Everything listens on 127.0.0.1, without TLS, and the data is lost at the end.
It is for learning and tests, not for production.

Examples:
  etcd-lab up
  etcd-lab up --members 5 --profile 3.6
  etcd-lab up --client-port 0 --port 0 --no-open";

const CTL_EXAMPLES: &str = "\
Examples:
  etcd-lab ctl 'kill leader'
  etcd-lab ctl cut 'clients|m1'
  etcd-lab ctl --port 8379 status";

fn port_option(name: &'static str, help: &'static str) -> Arg {
    args::option(name, "PORT", help).value_parser(value_parser!(u16))
}

pub(crate) fn up_command() -> Command {
    let [members, profile, _, v2, quota] = args::session_args();
    let no_open = Arg::new("no-open").long("no-open").help("Do not open a browser");
    let page =
        args::option("page", "DIR", "Use the built page in DIR in place of the embedded one");
    args::command("up", "Run a cluster on real ports, with the page attached")
        .args([members, profile.default_value(frame::RECOMMENDED_PROFILE)])
        .arg(port_option(
            "client-port",
            "The first member's port; 0 picks free ones [default: 2379]",
        ))
        .arg(port_option("port", "Port of the page and of ctl; 0 picks a free one [default: 8379]"))
        .arg(args::number_option(
            "seed",
            "Random seed; it makes auth tokens predictable [default: random]",
        ))
        .args([v2, quota, no_open.action(ArgAction::SetTrue), page.value_hint(ValueHint::DirPath)])
        .after_help(UP_EXAMPLES)
}

pub(crate) fn run_up(matches: &ArgMatches) -> Result<u8> {
    let session = SessionOptions {
        seed: matches.get_one("seed").copied().unwrap_or_else(live::random_seed),
        members: args::required_value(matches, "members"),
        profile: args::required_value(matches, "profile"),
        v2: args::required_value(matches, "v2"),
        quota_backend_bytes: args::required_value(matches, "quota"),
        ..SessionOptions::default()
    };
    let has_page = crate::page::is_embedded() || matches.contains_id("page");
    let page = has_page.then(|| Page::from_args(matches)).transpose()?;
    // A test that reads the endpoints from a pipe does not want a browser.
    let opens = has_page && !matches.get_flag("no-open") && std::io::stdout().is_terminal();
    let options = live::Options {
        session,
        client_port: matches.get_one("client-port").copied().unwrap_or(live::DEFAULT_CLIENT_PORT),
        page_port: matches.get_one("port").copied(),
        pages: page.map(|page| Arc::new(page) as _),
    };
    live::run(options, |live::ReadyInfo { version, endpoints, url }| {
        let members = match endpoints.len() {
            1 => "1 member".into(),
            count => format!("{count} members"),
        };
        // The cluster keeps running if nothing reads this.
        let _ = outln!(
            "etcd {version} with {members}, for learning and tests. Press Ctrl-C to stop.\n\
             Endpoints: {}\n\
             Page:      {url}",
            endpoints.join(",")
        );
        if !has_page {
            errln!(
                "etcd-lab up: this build has no page; run `cargo xtask build` and add `--page dist`"
            );
        } else if opens {
            site::listen::open_browser(url);
        }
    })?;
    Ok(0)
}

pub(crate) fn ctl_command() -> Command {
    let words =
        Arg::new("words").value_name("COMMAND").help("The command, as one argument or several");
    args::command("ctl", "Inject a fault into the cluster of a running 'etcd-lab up'")
        .arg(words.num_args(0..).trailing_var_arg(true))
        .arg(port_option("port", "The port of the lab's page, if several labs are running"))
        .arg(
            args::option("url", "URL", "The lab's page URL, with its token [env: ETCD_LAB_URL]")
                .conflicts_with("port"),
        )
        .after_help(format!("{}\n{CTL_EXAMPLES}", ctl::USAGE))
}

pub(crate) fn run_ctl(matches: &ArgMatches) -> Result<u8> {
    let words = ctl::command_words(args::values(matches, "words"));
    if words.first().is_none_or(|word| word == "help") {
        return out!("{}", ctl::USAGE).map(|()| 0);
    }
    let port = matches.get_one("port").copied();
    let variable =
        std::env::var(ctl::URL_VARIABLE).ok().filter(|url| !url.is_empty() && port.is_none());
    let target = match args::optional_text(matches, "url").or(variable.as_deref()) {
        Some(url) => Target::from_url(url)?,
        None => Target::find(port)?,
    };
    match target.run(&words)? {
        Ok(output) => out!("{output}").map(|()| 0),
        Err(error) => {
            errln!("lab: {error}");
            Ok(1)
        }
    }
}

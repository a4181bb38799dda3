//! `etcd-lab up` and `etcd-lab ctl`: the simulated cluster behind real ports, and its remote control.

use std::io::IsTerminal;
use std::sync::Arc;

use anyhow::{Result, anyhow};
use clap::{Arg, ArgAction, ArgMatches, Command, ValueHint, value_parser};
use lab::SessionOptions;
use live::ReadyInfo;
use live::ctl::{self, Target};
use serde_json::{Value, json};

use crate::args;
use crate::output::{errln, out, outln};
use crate::page::Page;

const UP_EXAMPLES: &str = "\
The data is lost at the end. It is for learning and tests, not for production.

Examples:
  etcd-lab up
  etcd-lab up --members 5 --profile 3.6
  etcd-lab up --tls -- --client-cert-auth --auth-token-ttl 5
  etcd-lab up --client-port 0 --port 0 --json --exit-with-parent";

const CTL_EXAMPLES: &str = "\
Examples:
  etcd-lab ctl 'kill leader'
  etcd-lab ctl cut 'clients|m1'
  etcd-lab ctl fail 'no leader' --method Put
  etcd-lab ctl --port 8379 status";

fn port_option(name: &'static str, help: &'static str) -> Arg {
    args::option(name, "PORT", help).value_parser(value_parser!(u16))
}

pub(crate) fn up_command() -> Command {
    let [members, profile, _, v2, quota] = args::session_args();
    let flag = |name, help| Arg::new(name).long(name).help(help).action(ArgAction::SetTrue);
    let page =
        args::option("page", "DIR", "Use the built page in DIR in place of the embedded one");
    args::command("up", "Run a cluster on real ports, with the page attached")
        .args_override_self(true)
        .args([members, profile])
        .arg(port_option(
            "client-port",
            "The first member's port; 0 picks free ones [default: 2379]",
        ))
        .arg(port_option("port", "Port of the page and of ctl; 0 picks a free one [default: 8379]"))
        .arg(args::number_option(
            "seed",
            "Random seed; it makes auth tokens predictable [default: random]",
        ))
        .args([
            args::option("client", "NAME[=PORT]", "Give a client ports of its own; repeatable")
                .action(ArgAction::Append),
            args::option("listen", "IP", "Address of the client ports [default: 127.0.0.1]")
                .value_parser(value_parser!(std::net::IpAddr)),
            args::option("advertise", "HOST", "The host in the members' URLs and certificate"),
            flag("tls", "Serve clients over TLS, with generated certificates"),
            args::option("tls-dir", "DIR", "Where to put them [default: a temporary directory]")
                .value_hint(ValueHint::DirPath)
                .requires("tls"),
            flag("json", "Print one line of JSON when ready, and open no browser"),
            flag("exit-with-parent", "Exit when the process that started this one ends"),
            flag("no-open", "Do not open a browser"),
        ])
        .args([v2, quota, page.value_hint(ValueHint::DirPath)])
        .arg(
            Arg::new("flags")
                .value_name("ETCD_FLAG")
                .help("Flags of etcd, for every member")
                .num_args(0..)
                .last(true),
        )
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
        listen: matches.get_one("listen").copied(),
        advertise: matches.get_one("advertise").cloned(),
        clients: args::values(matches, "client"),
        has_tls: matches.get_flag("tls"),
        tls_dir: args::optional_text(matches, "tls-dir").map(Into::into),
        etcd_flags: args::values(matches, "flags"),
        exits_with_parent: matches.get_flag("exit-with-parent"),
    };
    live::run(options, |ready| {
        // The cluster keeps running if nothing reads its output.
        if matches.get_flag("json") {
            return drop(outln!("{}", ready_json(ready)));
        }
        let _ = outln!("{}", ready_text(ready));
        if !has_page {
            errln!(
                "etcd-lab up: this build has no page; run `cargo xtask build` and add `--page dist`"
            );
        } else if opens {
            site::listen::open_browser(&ready.ticket_url);
        }
    })?;
    Ok(0)
}

/// The client's TLS files, by the name of etcdctl's flag.
fn tls_files(ready: &ReadyInfo) -> Option<[(&'static str, String); 3]> {
    let files = [("cacert", "ca.crt"), ("cert", "client.crt"), ("key", "client.key")];
    ready
        .tls_dir
        .as_ref()
        .map(|dir| files.map(|(flag, name)| (flag, dir.join(name).display().to_string())))
}

fn ready_json(ready: &ReadyInfo) -> Value {
    let ReadyInfo { version, endpoints, url, clients, .. } = ready;
    let tls = tls_files(ready).map(Value::from_iter);
    json!({"version": version, "endpoints": endpoints, "url": url, "clients": clients, "tls": tls, "pid": std::process::id()})
}

fn ready_text(ready: &ReadyInfo) -> String {
    let ReadyInfo { version, endpoints, url, clients, .. } = ready;
    let members = match endpoints.len() {
        1 => "1 member".into(),
        count => format!("{count} members"),
    };
    let mut lines = vec![
        format!("etcd {version} with {members}, for learning and tests. Press Ctrl-C to stop."),
        format!("Endpoints: {}", endpoints.join(",")),
        format!("Page:      {url}"),
    ];
    lines.extend(clients.iter().map(|(name, urls)| format!("Client {name}: {}", urls.join(","))));
    lines.extend(tls_files(ready).map(|files| {
        format!("TLS:       {}", files.map(|(flag, path)| format!("--{flag} {path}")).join(" "))
    }));
    lines.join("\n")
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
    let mut words = ctl::command_words(args::values(matches, "words"));
    if words.first().is_none_or(|word| word == "help") {
        return out!("{}", ctl::USAGE).map(|()| 0);
    }
    let late_port = take_option(&mut words, "--port");
    let parse = |text: String| text.parse().map_err(|_| anyhow!("'{text}' is not a port"));
    let port = late_port.map(parse).transpose()?.or(matches.get_one("port").copied());
    let late_url = take_option(&mut words, "--url");
    let variable =
        std::env::var(ctl::URL_VARIABLE).ok().filter(|url| !url.is_empty() && port.is_none());
    let target =
        match late_url.as_deref().or(args::optional_text(matches, "url")).or(variable.as_deref()) {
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

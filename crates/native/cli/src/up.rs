//! `etcd-lab up`: the simulated cluster behind real ports.

use std::io::IsTerminal;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;

use anyhow::Result;
use clap::ValueHint;
use live::ReadyInfo;
use serde_json::{Value, json};

use crate::args::{ClusterArgs, OptionKind};
use crate::output::{errln, outln};
use crate::page::Page;

pub(crate) const EXAMPLES: &str = "\
The data is lost at the end. It is for learning and tests, not for production.

Examples:
  etcd-lab up
  etcd-lab up --members 5 --profile 3.6
  etcd-lab up --tls -- --client-cert-auth --auth-token-ttl 5
  etcd-lab up --client-port 0 --port 0 --json --exit-with-parent";

#[derive(clap::Args)]
pub(crate) struct Args {
    #[command(flatten)]
    cluster: ClusterArgs,
    /// The first member's port; 0 picks free ones
    #[arg(long, value_name = "PORT", default_value_t = live::DEFAULT_CLIENT_PORT)]
    client_port: u16,
    /// Port of the page and of ctl; 0 picks a free one [default: 8379]
    #[arg(long)]
    port: Option<u16>,
    /// Random seed; it makes auth tokens predictable [default: random]
    #[arg(long, number())]
    seed: Option<u64>,
    /// Give a client ports of its own; repeatable
    #[arg(long, value_name = "NAME[=PORT]")]
    client: Vec<String>,
    /// Address of the client ports [default: 127.0.0.1]
    #[arg(long, value_name = "IP")]
    listen: Option<IpAddr>,
    /// The host in the members' URLs and certificate
    #[arg(long, value_name = "HOST")]
    advertise: Option<String>,
    /// Serve clients over TLS, with generated certificates
    #[arg(long)]
    tls: bool,
    /// Where to put them [default: a temporary directory]
    #[arg(long, value_name = "DIR", value_hint = ValueHint::DirPath, requires = "tls")]
    tls_dir: Option<PathBuf>,
    /// Print one line of JSON when ready, and open no browser
    #[arg(long)]
    json: bool,
    /// Exit when the process that started this one ends
    #[arg(long)]
    exit_with_parent: bool,
    /// Do not open a browser
    #[arg(long)]
    no_open: bool,
    /// Use the built page in DIR in place of the embedded one
    #[arg(long, value_name = "DIR", value_hint = ValueHint::DirPath)]
    page: Option<String>,
    /// Flags of etcd, for every member
    #[arg(value_name = "ETCD_FLAG", last = true)]
    flags: Vec<String>,
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    let has_page = crate::page::is_embedded() || args.page.is_some();
    let page = has_page.then(|| Page::load(args.page.as_deref())).transpose()?;
    // A test that reads the endpoints from a pipe does not want a browser.
    let opens = has_page && !args.no_open && std::io::stdout().is_terminal();
    let options = live::Options {
        session: args.cluster.options(args.seed.unwrap_or_else(live::random_seed)),
        client_port: args.client_port,
        page_port: args.port,
        pages: page.map(|page| Arc::new(page) as _),
        listen: args.listen,
        advertise: args.advertise.clone(),
        clients: args.client.clone(),
        has_tls: args.tls,
        tls_dir: args.tls_dir.clone(),
        etcd_flags: args.flags.clone(),
        exits_with_parent: args.exit_with_parent,
    };

    live::run(options, |ready| {
        // The cluster keeps running if nothing reads its output.
        if args.json {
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

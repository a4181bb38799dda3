//! `etcd-lab up`: the simulated cluster in real time, behind real ports.
//!
//! One thread runs everything. `driver` advances virtual time with the wall clock. `ports` accepts
//! real clients, `connection` applies the faults that happen at a socket, and `calls` passes the
//! requests to the simulated network. `control` serves the page, and `commands` for [`ctl`].

#![deny(clippy::unwrap_used)]

mod admin;
mod calls;
mod clients;
mod clock;
mod commands;
mod connection;
mod control;
pub mod ctl;
mod driver;
mod faults;
mod messages;
mod names;
mod page;
mod ports;
mod requests;
mod settings;
mod state_file;

use std::collections::BTreeMap;
use std::io::{self, Write as _};
use std::net::{IpAddr, Ipv4Addr};
use std::path::PathBuf;
use std::sync::Arc;

use anyhow::{Result, anyhow, bail};
use lab::{LabConfig, SessionOptions};
use site::Pages;
use tokio::sync::{broadcast, mpsc};
use transport::front::FrontEnd;

use control::ControlServer;
use driver::{Driver, Handle};
use ports::{Ports, Server};
use settings::{Certificates, Settings};
use state_file::StateFile;

const LOOPBACK: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
/// The first member's port, unless another is named.
pub const DEFAULT_CLIENT_PORT: u16 = 2379;
/// The page's port. It is not that of `etcd-lab serve`, whose service worker would replace the page.
const DEFAULT_PAGE_PORT: u16 = 8379;

/// The settings of [`run`].
#[derive(Default)]
pub struct Options {
    pub session: SessionOptions,
    /// The first member's port; 0 picks free ports for all.
    pub client_port: u16,
    /// The port of the page and of `ctl`; 0 picks a free one. `None` is the default port or, if that
    /// is taken, a free one.
    pub page_port: Option<u16>,
    /// The page's files, if the program has them.
    pub pages: Option<Arc<dyn Pages>>,
    /// The address of the client ports, if not loopback, and the host in their URLs.
    pub listen: Option<IpAddr>,
    pub advertise: Option<String>,
    /// Named clients, each as `NAME` or `NAME=PORT`.
    pub clients: Vec<String>,
    pub has_tls: bool,
    /// The directory for the certificates, if not a temporary one.
    pub tls_dir: Option<PathBuf>,
    pub etcd_flags: Vec<String>,
    pub exits_with_parent: bool,
}

/// A lab that has begun to serve.
pub struct ReadyInfo {
    /// The release that the members report, such as `3.7.4`.
    pub version: String,
    /// The members' client URLs.
    pub endpoints: Vec<String>,
    /// The page's URL, with the token.
    pub url: String,
    /// Leads to `url` once. It is for a browser's arguments, which other users can see.
    pub ticket_url: String,
    /// The endpoints of each named client.
    pub clients: BTreeMap<String, Vec<String>>,
    /// The directory with `ca.crt`, `client.crt` and `client.key`.
    pub tls_dir: Option<PathBuf>,
}

/// A seed that makes the members' tokens unpredictable.
pub fn random_seed() -> u64 {
    transport::os::random_u64()
}

/// Runs the lab until SIGINT, SIGTERM or SIGHUP. Calls `on_ready` once the cluster has a leader.
///
/// # Errors
/// One sentence, if an option is invalid or a port cannot be bound.
pub fn run(options: Options, on_ready: impl FnOnce(&ReadyInfo)) -> Result<()> {
    transport::os::raise_descriptor_limit();
    build_runtime()?.block_on(async {
        let stop = stop_signal().map_err(|error| anyhow!("cannot handle signals: {error}"))?;
        serve(options, on_ready, stop).await
    })
}

/// Like [`run`], but leaves the signals alone and ends when `stop` resolves.
///
/// # Errors
/// As [`run`].
pub fn serve_until(
    options: Options,
    on_ready: impl FnOnce(&ReadyInfo),
    stop: impl Future<Output = ()>,
) -> Result<()> {
    build_runtime()?.block_on(serve(options, on_ready, stop))
}

async fn serve(
    options: Options,
    on_ready: impl FnOnce(&ReadyInfo),
    stop: impl Future<Output = ()>,
) -> Result<()> {
    let parent = parent_exit();
    let members = options.session.members;
    if !(1..=session_input::MEMBERS_MAX).contains(&members) {
        bail!("members must be 1 to {}, not {members}", session_input::MEMBERS_MAX);
    }
    let ip = options.listen.unwrap_or(LOOPBACK);
    let host = advertised_host(&options)?;
    let create = || Certificates::create(options.tls_dir.as_deref(), host.trim_matches(['[', ']']));
    let certificates = options.has_tls.then(create).transpose()?;
    let tls_dir = certificates.as_ref().map(|it| it.dir.clone());
    let Settings { member, tokens, limits, tls } = Settings::new(&options, tls_dir.as_deref())?;

    let first_port = options.client_port;
    let listen = |member| ports::listen_for_member(ip, first_port, member, "--client-port");
    let listeners = (0..members as u16).map(listen).collect::<Result<_, _>>()?;
    let listen = |port| ports::listen(LOOPBACK, port, "--port");
    let page_listener = options
        .page_port
        .map_or_else(|| listen(DEFAULT_PAGE_PORT).or_else(|_| listen(0)), listen)?;

    let (sender, jobs) = mpsc::unbounded_channel();
    let driver = Handle(sender);
    let control = ControlServer::new(
        ports::port_of(&page_listener),
        &options.session,
        options.pages,
        driver.clone(),
    );
    let (front, requests) = FrontEnd::new(limits);
    let origin = format!("{}://{host}", if tls.is_some() { "https" } else { "http" });
    let resets = broadcast::Sender::new(256);
    let server = Server {
        ip,
        origin,
        first_port,
        front,
        tls,
        driver,
        resets,
        lost_ports: Default::default(),
    };
    let mut config = LabConfig::new(options.session);
    config.flags = member;
    let mut driver = Driver::boot(config, Ports::new(server, listeners), tokens)?;
    let ready = ReadyInfo {
        version: driver.world().release(0),
        endpoints: driver.endpoints(cluster::ALL_CLIENTS),
        url: control.url(),
        ticket_url: control.ticket_url(),
        clients: options
            .clients
            .iter()
            .map(|it| driver.add_named_client(it))
            .collect::<Result<_, _>>()?,
        tls_dir,
    };
    let _state_file = StateFile::create(&ready.url)
        .inspect_err(|why| warn(&format!("{why}; etcd-lab ctl needs --url to find this lab")));
    if !ip.is_loopback() {
        warn(&format!(
            "warning: the members listen on {ip}, so other computers can read and change the data; the page and ctl stay on 127.0.0.1"
        ));
    }
    tokio::spawn(control.serve(page_listener));
    on_ready(&ready);
    tokio::select! {
        biased;
        () = stop => {}
        () = parent, if options.exits_with_parent => {}
        () = driver.run(jobs, requests) => {}
    }
    Ok(())
}

/// The host as it appears in a URL.
fn advertised_host(options: &Options) -> Result<String> {
    let default = options.listen.filter(|ip| !ip.is_unspecified()).unwrap_or(LOOPBACK);
    let host = options.advertise.clone().unwrap_or(default.to_string());
    if host.parse::<std::net::Ipv6Addr>().is_ok() {
        Ok(format!("[{host}]"))
    } else if !host.is_empty()
        && host.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
    {
        Ok(host)
    } else {
        Err(anyhow!("--advertise takes a host name or an IP address, not '{host}'"))
    }
}

fn build_runtime() -> Result<tokio::runtime::Runtime> {
    let built = tokio::runtime::Builder::new_current_thread().enable_all().build();
    built.map_err(|error| anyhow!("cannot start: {error}"))
}

/// Resolves once the process that started this one has ended, and another has adopted it.
#[cfg(unix)]
fn parent_exit() -> impl Future<Output = ()> {
    let parent = std::os::unix::process::parent_id();
    async move {
        while std::os::unix::process::parent_id() == parent {
            tokio::time::sleep(std::time::Duration::from_millis(100)).await;
        }
    }
}

/// Windows does not adopt processes, but the parent's end closes its pipe to standard input.
#[cfg(not(unix))]
async fn parent_exit() {
    let (closed, result) = tokio::sync::oneshot::channel();
    std::thread::spawn(|| closed.send(io::copy(&mut io::stdin(), &mut io::sink())));
    let _ = result.await;
}

fn warn(text: &str) {
    let _ = writeln!(io::stderr(), "etcd-lab up: {text}");
}

/// The handlers are installed at once, so that an early signal also removes the state file.
#[cfg(unix)]
fn stop_signal() -> io::Result<impl Future<Output = ()>> {
    use tokio::signal::unix::{SignalKind, signal};
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut terminate = signal(SignalKind::terminate())?;
    // Under nohup it stays ignored.
    let mut hangup =
        (!transport::os::ignore_hangup()).then(|| signal(SignalKind::hangup())).transpose()?;
    Ok(async move {
        tokio::select! {
            Some(()) = async { hangup.as_mut()?.recv().await } => {}
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
        }
    })
}

#[cfg(not(unix))]
fn stop_signal() -> io::Result<impl Future<Output = ()>> {
    Ok(async { drop(tokio::signal::ctrl_c().await) })
}

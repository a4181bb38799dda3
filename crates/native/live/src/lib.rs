//! `etcd-lab up`: the simulated cluster in real time, behind real ports on loopback.
//!
//! One thread runs everything. `driver` advances virtual time with the wall clock. `ports` accepts
//! real clients and applies the faults that happen at a socket, and `clients` passes their calls to
//! the simulated network. `control` serves the page and the requests of the page and of [`ctl`].

#![deny(clippy::unwrap_used)]

mod clients;
mod clock;
mod commands;
mod control;
pub mod ctl;
mod driver;
mod names;
mod page;
mod ports;
mod state_file;

use std::io::{self, ErrorKind, Write as _};
use std::sync::Arc;

use lab::SessionOptions;
use site::Pages;
use tokio::net::TcpListener;
use tokio::sync::mpsc;

use control::ControlServer;
use driver::Driver;
use state_file::StateFile;

/// The first member's port, unless another is named.
pub const DEFAULT_CLIENT_PORT: u16 = 2379;
/// The page's port. It is not that of `etcd-lab serve`, whose service worker would replace the page.
const DEFAULT_PAGE_PORT: u16 = 8379;

/// The settings of [`run`].
pub struct Options {
    pub session: SessionOptions,
    /// The first member's port; 0 picks free ports for all.
    pub client_port: u16,
    /// The port of the page and of `ctl`; 0 picks a free one. `None` is the default port or, if that
    /// is taken, a free one.
    pub page_port: Option<u16>,
    /// The page's files, if the program has them.
    pub pages: Option<Arc<dyn Pages>>,
}

/// A lab that has begun to serve.
pub struct ReadyInfo {
    /// The release that the members report, such as `3.7.4`.
    pub version: String,
    /// The members' client URLs.
    pub endpoints: Vec<String>,
    /// The page's URL, with the token.
    pub url: String,
}

/// A seed that makes the members' tokens unpredictable.
pub fn random_seed() -> u64 {
    transport::os::random_u64()
}

/// Runs the lab until SIGINT or SIGTERM. Calls `on_ready` once the cluster has a leader.
///
/// # Errors
/// One sentence, if an option is invalid or a port cannot be bound.
pub fn run(options: Options, on_ready: impl FnOnce(&ReadyInfo)) -> Result<(), String> {
    transport::os::raise_descriptor_limit();
    build_runtime()?.block_on(async {
        let stop = stop_signal().map_err(|error| format!("cannot handle signals: {error}"))?;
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
) -> Result<(), String> {
    build_runtime()?.block_on(serve(options, on_ready, stop))
}

async fn serve(
    options: Options,
    on_ready: impl FnOnce(&ReadyInfo),
    stop: impl Future<Output = ()>,
) -> Result<(), String> {
    let Options { session, client_port, page_port, pages } = options;
    let listeners: Vec<TcpListener> = client_ports(client_port, session.members)?
        .into_iter()
        .map(|port| ports::listen(port).map_err(|error| bind_error(port, &error, "--client-port")))
        .collect::<Result<_, _>>()?;
    let page_listener = match page_port {
        Some(port) => ports::listen(port),
        None => ports::listen(DEFAULT_PAGE_PORT).or_else(|_| ports::listen(0)),
    };
    let page_listener =
        page_listener.map_err(|error| bind_error(page_port.unwrap_or(0), &error, "--port"))?;
    let (events, receiver) = mpsc::unbounded_channel();
    let control =
        ControlServer::new(ports::port_of(&page_listener), &session, pages, events.clone());
    let url = control.url();
    let endpoints =
        listeners.iter().map(|it| format!("http://127.0.0.1:{}", ports::port_of(it))).collect();
    let driver = Driver::boot(session, listeners, events, receiver)?;
    let _state_file = StateFile::create(&url)
        .inspect_err(|why| warn(&format!("{why}; etcd-lab ctl needs --url to find this lab")));
    tokio::spawn(control.serve(page_listener));
    on_ready(&ReadyInfo { version: driver.version(), endpoints, url });
    tokio::select! {
        biased;
        () = stop => {}
        () = driver.run() => {}
    }
    Ok(())
}

fn build_runtime() -> Result<tokio::runtime::Runtime, String> {
    let built = tokio::runtime::Builder::new_current_thread().enable_all().build();
    built.map_err(|error| format!("cannot start: {error}"))
}

/// The default gives the same ports as on the page, and any other port begins a consecutive range.
fn client_ports(first: u16, members: u32) -> Result<Vec<u16>, String> {
    if !(1..=frame::MEMBERS_MAX).contains(&members) {
        return Err(format!("members must be 1 to {}, not {members}", frame::MEMBERS_MAX));
    }
    let port = |index: u16| match first {
        0 => Some(0),
        DEFAULT_CLIENT_PORT => Some(cluster::default_client_port(index + 1)),
        _ => first.checked_add(index),
    };
    let ports: Option<Vec<u16>> = (0..members as u16).map(port).collect();
    ports.ok_or_else(|| format!("--client-port {first} leaves no room for {members} members"))
}

fn bind_error(port: u16, error: &io::Error, flag: &str) -> String {
    let why = match error.kind() {
        ErrorKind::AddrInUse => format!("port {port} on 127.0.0.1 is already in use"),
        _ => format!("cannot listen on 127.0.0.1:{port}: {}", transport::os::go_error(error)),
    };
    format!("{why}; choose another with {flag}, or 0 for a free one")
}

fn warn(text: &str) {
    let _ = writeln!(io::stderr(), "etcd-lab up: {text}");
}

/// The handlers are installed at once, so that an early signal also removes the state file.
#[cfg(unix)]
fn stop_signal() -> io::Result<impl Future<Output = ()>> {
    use tokio::signal::unix::{SignalKind, signal};
    let (mut interrupt, mut terminate) =
        (signal(SignalKind::interrupt())?, signal(SignalKind::terminate())?);
    Ok(async move {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
        }
    })
}

#[cfg(not(unix))]
fn stop_signal() -> io::Result<impl Future<Output = ()>> {
    Ok(async { drop(tokio::signal::ctrl_c().await) })
}

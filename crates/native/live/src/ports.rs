//! The members' real ports, and the faults that a client meets at its socket.
//!
//! A stopped member refuses connections and breaks its open ones. A paused member or a blackhole
//! makes a connection silent: it is simply not polled, so no byte is read or written, pings go
//! unanswered and nothing is closed. When the fault ends, the waiting bytes arrive, as they would
//! after TCP's retransmissions.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use cluster::{ActorId, Process, World};
use http::header::USER_AGENT;
use tokio::io::Interest;
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::sync::{OnceCell, oneshot, watch};
use transport::front::{Client, FrontEnd};

use crate::driver::{Event, EventSender};
use crate::names;

const ACCEPT_BACKLOG: u32 = 4096;
/// The pause after a port could not be bound, and after an accept failed for lack of descriptors.
const BIND_RETRY: Duration = Duration::from_secs(1);
const ACCEPT_RETRY: Duration = Duration::from_millis(50);
/// How often a connection that was silent from its start is checked for a client that gave up.
const ABANDONED_CHECK: Duration = Duration::from_secs(2);

fn bind(port: u16) -> io::Result<TcpSocket> {
    let socket = TcpSocket::new_v4()?;
    // On Windows this option would take a port away from another program.
    socket.set_reuseaddr(cfg!(unix))?;
    socket.bind((Ipv4Addr::LOCALHOST, port).into())?;
    Ok(socket)
}

pub(crate) fn listen(port: u16) -> io::Result<TcpListener> {
    bind(port)?.listen(ACCEPT_BACKLOG)
}

pub(crate) fn port_of(listener: &TcpListener) -> u16 {
    listener.local_addr().map_or(0, |address| address.port())
}

/// The next connection, without Nagle's delay.
pub(crate) async fn accept(listener: &TcpListener) -> (TcpStream, SocketAddr) {
    loop {
        if let Ok((stream, remote)) = listener.accept().await {
            let _ = stream.set_nodelay(true);
            return (stream, remote);
        }
        tokio::time::sleep(ACCEPT_RETRY).await;
    }
}

/// A member as its clients experience it.
#[derive(Clone, Default, PartialEq)]
struct PortState {
    port: Option<u16>,
    /// Identifies its process; `None` while it has none.
    process: Option<u32>,
    is_paused: bool,
    /// A blackhole for all clients, and those for single ones.
    drops_all: bool,
    drops: Vec<String>,
}

impl PortState {
    fn for_member(world: &World, member: u16) -> PortState {
        let process = world.process(member);
        let clients = || world.blackholes().filter(|(_, to)| *to == member).map(|(from, _)| from);
        PortState {
            port: world.plain_client_port(member),
            process: process.is_alive().then(|| world.incarnation(member)),
            is_paused: process == Process::Paused,
            drops_all: clients().any(|client| client.is_none()),
            drops: clients().flatten().map(|host| world.name(ActorId::Host(host)).into()).collect(),
        }
    }

    /// A blackhole also hides that the member has gone.
    fn open_port(&self) -> Option<u16> {
        self.port.filter(|_| self.process.is_some() || self.drops_all)
    }

    fn is_silent(&self, client: Option<&String>) -> bool {
        self.is_paused || self.drops_all || client.is_some_and(|name| self.drops.contains(name))
    }
}

/// The ports of all members, including those that are started later in the page's terminal.
pub(crate) struct Ports {
    front: FrontEnd,
    events: EventSender,
    states: Vec<watch::Sender<PortState>>,
    /// The listeners that were bound at the start, until their members take them.
    bound: std::vec::IntoIter<TcpListener>,
}

impl Ports {
    pub(crate) fn new(front: FrontEnd, events: EventSender, bound: Vec<TcpListener>) -> Ports {
        Ports { front, events, states: Vec::new(), bound: bound.into_iter() }
    }

    /// Brings the ports up to date. Their tasks react before any task that is woken after this call.
    pub(crate) fn sync(&mut self, world: &World) {
        for member in 0..world.member_count() as u16 {
            let state = PortState::for_member(world, member);
            match self.states.get(usize::from(member)) {
                Some(known) if *known.borrow() == state => {}
                Some(known) => drop(known.send_replace(state)),
                None => {
                    let (sender, state) = watch::channel(state);
                    let (front, events) = (self.front.clone(), self.events.clone());
                    tokio::spawn(Port { member, front, events, state }.run(self.bound.next()));
                    self.states.push(sender);
                }
            }
        }
    }
}

#[derive(Clone)]
struct Port {
    member: u16,
    front: FrontEnd,
    events: EventSender,
    state: watch::Receiver<PortState>,
}

impl Port {
    /// Listens whenever the member runs.
    async fn run(mut self, mut bound: Option<TcpListener>) {
        let (mut _reserved, mut has_warned) = (None, false);
        loop {
            let opened = self.state.wait_for(|it| it.open_port().is_some()).await;
            let Some(port) = opened.ok().and_then(|state| state.open_port()) else { return };
            let listener = match bound.take().map_or_else(|| listen(port), Ok) {
                Ok(listener) => listener,
                Err(error) => {
                    if !std::mem::replace(&mut has_warned, true) {
                        let why = transport::os::go_error(&error);
                        crate::warn(&format!("cannot listen on 127.0.0.1:{port}: {why}; retrying"));
                    }
                    tokio::time::sleep(BIND_RETRY).await;
                    continue;
                }
            };
            (_reserved, has_warned) = (None, false);
            let mut state = self.state.clone();
            loop {
                tokio::select! {
                    biased;
                    _ = async { state.wait_for(|it| it.open_port() != Some(port)).await.is_ok() } => break,
                    (stream, remote) = accept(&listener) => {
                        tokio::spawn(self.clone().serve(stream, remote, port));
                    }
                }
            }
            drop(listener);
            // On Linux, a bound socket that does not listen refuses connections, and keeps the port
            // from being handed to another program. Other systems would let connections hang.
            _reserved = cfg!(target_os = "linux").then(|| bind(port));
        }
    }

    async fn serve(mut self, stream: TcpStream, remote: SocketAddr, port: u16) {
        let process = self.state.borrow().process;
        if !self.admit(&stream, remote, port).await {
            return;
        }
        let mut client = Client { remote: Some(remote), ..Client::default() };
        client.metadata.connection.is_plain = true;
        let connection = self.front.connection(client);
        let (name, mut named) = watch::channel(None);
        let caller = Arc::new(Caller {
            port: self.clone(),
            client: connection.client().clone(),
            ends: (remote, port),
            is_known: OnceCell::new(),
            name,
        });
        let handle = move |request: http::Request<_>| {
            let (caller, connection) = (caller.clone(), connection.clone());
            async move {
                let agent = request.headers().get(USER_AGENT).cloned();
                caller.wait_until_unblocked(agent).await;
                connection.handle(request).await
            }
        };
        let mut served = std::pin::pin!(self.front.serve_with(Box::new(stream), handle));
        loop {
            let (is_silent, is_same_process) = {
                let state = self.state.borrow_and_update();
                (state.is_silent(named.borrow_and_update().as_ref()), state.process == process)
            };
            if !is_silent && (!is_same_process || process.is_none()) {
                return;
            }
            tokio::select! {
                biased;
                changed = self.state.changed() => if changed.is_err() { return },
                Ok(()) = named.changed() => {}
                () = &mut served, if !is_silent => return,
            }
        }
    }

    /// Holds a new connection back while it is silent. Returns false if the client gave up meanwhile.
    async fn admit(&mut self, stream: &TcpStream, remote: SocketAddr, port: u16) -> bool {
        // The `User-Agent` comes only after the handshake, which must hang too.
        let needs_name = !self.state.borrow().drops.is_empty();
        let program = if needs_name { names::program_name(remote, port).await } else { None };
        while self.state.borrow_and_update().is_silent(program.as_ref()) {
            let changed = tokio::time::timeout(ABANDONED_CHECK, self.state.changed()).await;
            let ready =
                tokio::time::timeout(Duration::ZERO, stream.ready(Interest::READABLE)).await;
            if matches!(changed, Ok(Err(_))) || matches!(ready, Ok(Ok(it)) if it.is_read_closed()) {
                return false;
            }
        }
        true
    }
}

/// The client of one connection. Its first request makes it known to the driver.
struct Caller {
    port: Port,
    client: Arc<Client>,
    ends: (SocketAddr, u16),
    is_known: OnceCell<()>,
    name: watch::Sender<Option<String>>,
}

impl Caller {
    /// Resolves once the client has a name and is not in a blackhole.
    async fn wait_until_unblocked(self: &Arc<Self>, agent: Option<http::HeaderValue>) {
        let introduce = || async {
            let agent = agent.as_ref().and_then(|it| it.to_str().ok()).unwrap_or_default();
            let name = names::client_name(agent, self.ends.0, self.ends.1).await;
            let (reply, assigned) = oneshot::channel();
            let (client, member) = (self.client.clone(), self.port.member);
            let _ = self.port.events.send(Event::Connected { client, member, name, reply });
            self.name.send_replace(assigned.await.ok());
        };
        self.is_known.get_or_init(introduce).await;
        let is_open = |state: &PortState| !state.is_silent(self.name.borrow().as_ref());
        let _ = self.port.state.clone().wait_for(is_open).await;
    }
}

impl Drop for Caller {
    fn drop(&mut self) {
        let _ = self.port.events.send(Event::Disconnected(self.client.clone()));
    }
}

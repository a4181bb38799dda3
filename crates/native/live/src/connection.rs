//! One client connection, and the faults that it meets below HTTP and TLS.
//!
//! A relay stands between the socket and the server, like a TCP proxy. A paused member or a
//! blackhole makes it silent: no byte passes, pings go unanswered and nothing is closed. When the
//! fault ends, the waiting bytes arrive, as they would after TCP's retransmissions.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use cluster::{ALL_CLIENTS, Direction};
use http::header::USER_AGENT;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, Interest};
use tokio::net::TcpStream;
use tokio::sync::{OnceCell, mpsc, watch};
use tokio::time::{Instant, sleep_until, timeout};
use transport::front::Client;
use transport::socket::Socket;

use crate::names::{self, Identity};
use crate::ports::{Port, PortState};

/// How often a connection that was silent from its start is checked for a client that gave up.
const ABANDONED_CHECK: Duration = Duration::from_secs(2);
/// The relay holds this many reads in each direction, as TCP's window would.
const CHUNKS_MAX: usize = 256;
const CHUNK_BYTES: usize = 8 << 10;

struct Link {
    port: Port,
    /// The named client, or the process if it is known.
    identity: Option<Identity>,
    /// The client's name. On a member's own port it is a guess until the first request.
    name: watch::Sender<String>,
    /// The record under which the driver knows this connection, from its first request on.
    record: OnceCell<Arc<Client>>,
    registered: OnceCell<()>,
}

pub(crate) async fn serve(port: Port, mut stream: TcpStream, remote: SocketAddr) {
    let process = port.state.borrow().process;
    let mut resets = port.server.resets.subscribe();
    let link =
        Arc::new(Link::new(port, remote, stream.local_addr().map_or(0, |it| it.port())).await);
    let is_reset = async {
        while let Ok(filter) = resets.recv().await {
            if filter.matches_connection(&link.name.borrow(), &link.port.state.borrow().name) {
                break;
            }
        }
    };
    let has_exited = |state: &PortState, _: &str| process.is_none() || state.process != process;
    let relayed = async {
        if !link.admit(&stream).await {
            return;
        }
        let (near, far) = tokio::io::duplex(4 * CHUNK_BYTES);
        let (from_server, to_server) = tokio::io::split(near);
        let (from_client, to_client) = stream.split();
        let server = async {
            tokio::select! {
                biased;
                () = link.wait_for(has_exited) => {}
                () = link.clone().serve_requests(Box::new(far), remote) => {}
            }
        };
        // The connection lasts until the client has been sent everything, including its end.
        let inwards = async {
            tokio::join!(link.relay(from_client, to_server, Direction::ToMember), server);
            std::future::pending().await
        };
        tokio::select! {
            biased;
            () = inwards => {}
            () = link.relay(from_server, to_client, Direction::ToClient) => {}
        }
    };
    tokio::select! {
        biased;
        () = is_reset => drop(stream.set_zero_linger()),
        () = relayed => {}
    }
}

impl Link {
    async fn new(port: Port, remote: SocketAddr, number: u16) -> Link {
        let (name, identity) = match &port.owner {
            Some((identity, _)) => (Some(identity.name.clone()), Some(identity.clone())),
            None => {
                let process = names::find_process(remote, number).await;
                // The `User-Agent` comes only after the handshake, which a blackhole must hold too.
                let known = process.clone();
                (port.server.driver.run(|it| it.clients.guess_name(&known?)).await, process)
            }
        };
        let name = watch::Sender::new(name.unwrap_or(ALL_CLIENTS.into()));
        Link { port, identity, name, record: OnceCell::new(), registered: OnceCell::new() }
    }

    /// Waits until a condition on the member's state and the client's name holds.
    async fn wait_for(&self, condition: impl Fn(&PortState, &str) -> bool) {
        let mut state = self.port.state.clone();
        let mut name = self.name.subscribe();
        while !condition(&state.borrow_and_update(), &name.borrow_and_update()) {
            tokio::select! {
                Ok(()) = state.changed() => {}
                _ = name.changed() => {}
            }
        }
    }

    async fn wait_until_open(&self, direction: Direction) {
        self.wait_for(|state, client| !state.is_silent(client, direction)).await;
    }

    /// Holds a new connection back while it is silent. Returns false if the client gave up meanwhile.
    async fn admit(&self, stream: &TcpStream) -> bool {
        while self.port.state.borrow().is_silent(&self.name.borrow(), Direction::ToMember) {
            let _ = timeout(ABANDONED_CHECK, self.wait_until_open(Direction::ToMember)).await;
            let ready = timeout(Duration::ZERO, stream.ready(Interest::READABLE)).await;
            if matches!(ready, Ok(Ok(it)) if it.is_read_closed()) {
                return false;
            }
        }
        true
    }

    /// Copies one direction until it ends. An empty chunk stands for the end.
    async fn relay(
        &self,
        mut from: impl AsyncRead + Unpin,
        mut to: impl AsyncWrite + Unpin,
        direction: Direction,
    ) {
        let (sender, mut chunks) = mpsc::channel(CHUNKS_MAX);
        let read = async {
            let mut buffer = vec![0; CHUNK_BYTES];
            loop {
                let length = from.read(&mut buffer).await.unwrap_or(0);
                let _ = sender.send((Instant::now(), buffer[..length].to_vec())).await;
                if length == 0 {
                    return std::future::pending().await;
                }
            }
        };
        let write = async {
            while let Some((read_at, chunk)) = chunks.recv().await {
                if direction == Direction::ToClient {
                    self.delay(read_at).await;
                }
                self.wait_until_open(direction).await;
                if chunk.is_empty() || to.write_all(&chunk).await.is_err() {
                    return drop(to.shutdown().await);
                }
            }
        };
        tokio::select! {
            biased;
            () = read => {}
            () = write => {}
        }
    }

    /// Waits until the latency has passed. A change of it also applies to the bytes on their way.
    async fn delay(&self, read_at: Instant) {
        loop {
            let latency = self.port.state.borrow().latency(&self.name.borrow());
            if read_at.elapsed() >= latency {
                return;
            }
            tokio::select! {
                () = sleep_until(read_at + latency) => {}
                () = self.wait_for(|state, client| state.latency(client) != latency) => {}
            }
        }
    }

    async fn serve_requests(self: Arc<Self>, mut socket: Socket, remote: SocketAddr) {
        let server = self.port.server.clone();
        let mut client = Client { remote: Some(remote), ..Client::default() };
        client.metadata.connection.is_plain = server.tls.is_none();
        if let Some(tls) = &server.tls {
            match tls.accept(socket, Some(remote)).await {
                Ok(accepted) => {
                    (socket, client.metadata.common_name) =
                        (accepted.socket, Some(accepted.common_name))
                }
                Err(rejection) => return self.log_rejection(remote, rejection.error),
            }
        }
        let connection = server.front.connection(client);
        let front = server.front.with_own_shutdown();
        let link = self.clone();
        let drain = async {
            link.wait_for(|state, _| state.is_draining).await;
            front.close().await;
            std::future::pending().await
        };
        let handle = move |request: http::Request<_>| {
            let link = self.clone();
            let connection = connection.clone();
            async move {
                let agent = request.headers().get(USER_AGENT).cloned();
                link.registered.get_or_init(|| link.register(connection.client(), agent)).await;
                link.wait_until_open(Direction::ToMember).await;
                connection.handle(request).await
            }
        };
        tokio::select! {
            biased;
            () = front.serve_with(socket, handle) => {}
            () = drain => {}
        }
    }

    async fn register(&self, client: &Arc<Client>, agent: Option<http::HeaderValue>) {
        let _ = self.record.set(client.clone());
        let identity = match self.identity.clone() {
            Some(identity) if identity.is_named => identity,
            process => Identity::detect(
                agent.as_ref().and_then(|it| it.to_str().ok()).unwrap_or_default(),
                process,
            ),
        };
        let member = self.port.member;
        let record = client.clone();
        let name = self.port.server.driver.run(move |driver| {
            driver.clients.connect(driver.cluster.lab_mut().world_mut(), record, member, identity)
        });
        self.name.send_replace(name.await);
    }

    fn log_rejection(&self, remote: SocketAddr, error: String) {
        let request = timeline::requests::Request {
            client: self.identity.as_ref().map_or(remote.ip().to_string(), |it| it.name.clone()),
            method: "TLS handshake".into(),
            member: self.port.state.borrow().name.clone(),
            duration_us: Some(0),
            error,
            ..Default::default()
        };
        self.port.server.driver.post(move |driver| {
            let sent_us = driver.world().now();
            driver.calls.log.add(timeline::requests::Request { sent_us, ..request });
        });
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        if let Some(client) = self.record.take() {
            self.port
                .server
                .driver
                .post(move |it| it.clients.disconnect(it.cluster.lab().now(), &client));
        }
    }
}

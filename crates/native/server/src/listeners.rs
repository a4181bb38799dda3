//! The client, peer and metrics listeners (`configureClientListeners` and its siblings in
//! `embed/etcd.go`).

use std::convert::Infallible;
use std::future::poll_fn;
use std::net::SocketAddr;
use std::sync::Arc;
use std::task::Poll;

use actor::{MemberEvent, MemberStart};
use etcdmain::{EtcdFlags, TlsFlags, is_secure};
use member::{LogEvent, LogMessage, TlsInfo};
use proto::{Connection, Listener as Role, Metadata};
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::task::JoinSet;
use transport::front::{Client, FrontEnd};
use transport::socket::{Address, Listener, Socket};
use transport::tls::{Rejection, ServerSettings, ServerTls};

use crate::driver::{Event, EventSender};
use crate::peers::Acceptor;
use crate::{failpoints, http2_debug};

/// Bound sockets. Connections wait in the kernel's backlog until their listener is served.
pub(crate) struct Listeners {
    waiting: Vec<Port>,
    /// Dropping them closes the sockets.
    served: JoinSet<Infallible>,
    served_clients: JoinSet<Infallible>,
}

struct Port {
    listener: Listener,
    settings: Settings,
}

#[derive(Clone)]
struct Settings {
    role: Role,
    is_metrics: bool,
    tls: Option<Arc<ServerTls>>,
    /// The address is listed both with and without TLS, so each client chooses.
    is_mixed: bool,
}

impl Settings {
    fn is_for_clients(&self) -> bool {
        self.role != Role::Peers && !self.is_metrics
    }
}

/// The content type of a TLS handshake record. No HTTP request starts with this byte.
const TLS_HANDSHAKE: u8 = 0x16;

fn server_tls(
    info: Option<&TlsInfo>,
    flags: &TlsFlags,
    crl_file: &str,
    checks_address: bool,
) -> Result<Option<Arc<ServerTls>>, String> {
    let Some(info) = info else { return Ok(None) };
    let paths =
        (!flags.cert_file.is_empty()).then(|| (flags.cert_file.clone(), flags.key_file.clone()));
    let settings = ServerSettings {
        info: info.clone(),
        // A generated certificate replaces all the other TLS flags.
        requires_certificate: flags.client_cert_auth && paths.is_some(),
        paths,
        crl_file: crl_file.into(),
        checks_address,
    };
    ServerTls::new(settings).map(|tls| Some(Arc::new(tls)))
}

impl Listeners {
    pub(crate) async fn bind(flags: &EtcdFlags, start: &MemberStart) -> Result<Listeners, String> {
        let config = &start.config;
        let native = &flags.native;
        let peer_tls = server_tls(
            config.options.peer_tls.as_deref(),
            &flags.peer_tls,
            &native.peer_crl_file,
            !flags.peer_tls.skip_client_san_verification,
        )?;
        let client_tls = server_tls(
            config.client_tls.as_deref(),
            &flags.client_tls,
            &native.client_crl_file,
            false,
        )?;
        let clients =
            if flags.listen_client_http_urls.is_empty() { Role::Clients } else { Role::Grpc };
        let mut waiting = Vec::new();
        for (urls, role, is_metrics, tls) in [
            (&flags.listen_peer_urls, Role::Peers, false, &peer_tls),
            (&flags.listen_client_urls, clients, false, &client_tls),
            (&flags.listen_client_http_urls, Role::Http, false, &client_tls),
            (&flags.listen_metrics_urls, Role::Http, true, &client_tls),
        ] {
            let is_for_clients = role != Role::Peers && !is_metrics;
            for (at, url) in urls.iter().enumerate() {
                // The client URLs with one address share a socket.
                let address = Address::from_url(url);
                let shares =
                    |other: &&String| is_for_clients && Address::from_url(other) == address;
                if urls[..at].iter().any(|other| shares(&other)) {
                    continue;
                }
                let is_mixed = urls.iter().filter(shares).any(|it| is_secure(it) != is_secure(url));
                let listener = Listener::bind(&address).await?;
                let tls = tls.clone().filter(|_| is_mixed || is_secure(url));
                let settings = Settings { role, is_metrics, tls, is_mixed };
                waiting.push(Port { listener, settings });
            }
        }
        Ok(Listeners { waiting, served: JoinSet::new(), served_clients: JoinSet::new() })
    }

    /// Closes every connection to the peer port. Members that start together ask each other whether
    /// the cluster exists, and would otherwise all wait for a timeout.
    pub(crate) async fn refuse_peers(&self) -> Infallible {
        let ports = self.waiting.iter().filter(|port| port.settings.role == Role::Peers);
        let mut loops: Vec<_> = ports
            .map(|port| {
                Box::pin(async {
                    loop {
                        port.listener.accept().await;
                    }
                })
            })
            .collect();
        poll_fn(|cx| {
            loops
                .iter_mut()
                .map(|it| it.as_mut().poll(cx))
                .find(Poll::is_ready)
                .unwrap_or(Poll::Pending)
        })
        .await
    }

    /// Starts to serve peers and metrics, and also clients once the member is ready.
    pub(crate) fn serve(&mut self, is_ready: bool, handler: &Handler) {
        let is_due = |port: &mut Port| is_ready || !port.settings.is_for_clients();
        for Port { listener, settings } in self.waiting.extract_if(.., is_due) {
            let handler = handler.clone();
            let tasks =
                if settings.is_for_clients() { &mut self.served_clients } else { &mut self.served };
            tasks.spawn(async move {
                loop {
                    let (socket, remote) = listener.accept().await;
                    tokio::spawn(handler.clone().serve(settings.clone(), socket, remote));
                }
            });
        }
    }

    /// Closes the client ports, but not their open connections.
    pub(crate) async fn close_clients(&mut self) {
        self.waiting.retain(|port| !port.settings.is_for_clients());
        self.served_clients.shutdown().await;
    }

    /// Closes the sockets, but not the open connections.
    pub(crate) async fn close(mut self) {
        self.close_clients().await;
        self.served.shutdown().await;
    }
}

/// Where accepted connections go.
#[derive(Clone)]
pub(crate) struct Handler {
    pub(crate) clients: FrontEnd,
    /// For peers and metrics, which are still served while the clients drain.
    pub(crate) front: FrontEnd,
    pub(crate) peers: Acceptor,
    pub(crate) events: EventSender,
}

impl Handler {
    async fn serve(self, settings: Settings, mut socket: Socket, remote: Option<SocketAddr>) {
        let Settings { role, is_metrics, mut tls, is_mixed } = settings;
        if is_mixed {
            let mut buffered = BufReader::with_capacity(1, socket);
            let Ok(first) = buffered.fill_buf().await else { return };
            tls = tls.filter(|_| first == [TLS_HANDSHAKE]);
            socket = Box::new(buffered);
        }
        let (socket, common_name) = match &tls {
            None => (socket, None),
            Some(tls) => match tls.accept(socket, remote).await {
                Ok(accepted) => (accepted.socket, Some(accepted.common_name)),
                Err(rejection) => return self.log_rejection(role, remote, rejection),
            },
        };
        let connection =
            Connection { listener: role, is_plain: tls.is_none(), ..Connection::default() };
        let metadata =
            Metadata { common_name, at_metrics: is_metrics, connection, ..Metadata::default() };
        let client = Client { remote, metadata };
        match role {
            Role::Peers => self.peers.serve(&self.front, socket, client).await,
            _ => {
                let front = if is_metrics { &self.front } else { &self.clients };
                let connection = front.connection(client);
                let handle = move |request| {
                    http2_debug::print_request(&request);
                    failpoints::handle_client(connection.clone(), request)
                };
                front.serve_with(socket, handle).await;
            }
        }
    }

    fn log_rejection(&self, role: Role, remote: Option<SocketAddr>, rejection: Rejection) {
        let address = remote.map_or("@".into(), |remote| remote.to_string());
        let Rejection { error, ips, names } = rejection;
        self.events.send(Event::Log(match role {
            Role::Peers => MemberEvent::Rejected { address, ips, names, error },
            _ => MemberEvent::Log(LogEvent {
                message: LogMessage::ClientRejected,
                values: vec![address, error],
            }),
        }));
    }
}

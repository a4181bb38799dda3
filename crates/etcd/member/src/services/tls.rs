//! The member's listeners (`pkg/transport/listener.go`, `listener_tls.go`): TLS handshakes, the
//! identity of each session, and the protocols that each listener accepts.
//!
//! A client's common name is added to the metadata of its calls only after it has proved that it
//! holds the certificate's key (`pki::handshake`). Sessions end with the process, or after so many
//! newer ones that a real member would have run out of file descriptors. A call on an ended session
//! finds its connection closed, and the client reconnects. Left out: connections between members,
//! and revocation lists.

use core::net::Ipv4Addr;
use std::collections::BTreeMap;

use bytes::Bytes;
use pki::handshake::{ClientAuthError, ServerConfig};
use pki::sessions::Sessions;
use pki::{ExtKeyUsage, KeyPair, VerifyOptions, parse_cert_pool, verify};
use prost::Message as _;
use proto::tls::{ClientFinished, HELLO, Offer, ServerHello, TLS_1_3, alert, closed};
use proto::{Code, Connection, Listener, Metadata, Profile, Status};

use super::context::ServiceContext;
use crate::rng::{Purpose, random_u64};
use crate::tls_policy::{self, Rejection};
use crate::{CallId, KeyFiles, KeyUse, LogMessage, MemberConfig, Micros, TlsInfo};

/// A client that distrusts the server's certificate sends no alert here; it just does not finish
/// the handshake. The server concludes that after this long.
const ABANDONED_AFTER_US: Micros = 200_000;

/// The TLS state of the client and peer listeners; `None` for plain `http`.
pub(crate) struct Listeners {
    clients: Option<Box<TlsListener>>,
    peers: Option<Box<TlsListener>>,
}

struct TlsListener {
    /// The common name of a client that showed a certificate.
    sessions: Sessions<Option<String>>,
    info: TlsInfo,
    /// Why the certificate and key that are now on disk cannot be used.
    load_error: Option<String>,
    /// Handshakes that wait for the client, by session.
    handshakes: BTreeMap<u64, PendingHandshake>,
    /// Whether the HTTP gateway is connected to this listener; `None` before its first attempt.
    is_gateway_connected: Option<bool>,
}

struct PendingHandshake {
    since_us: Micros,
    version: u32,
    call: CallId,
    connection: Connection,
}

/// A failed handshake; `None` if the client's message is malformed or its session is unknown.
type HandshakeError = Option<Rejection>;

impl TlsListener {
    fn new(info: &TlsInfo, requires_cert: bool, now: Micros) -> Result<Box<TlsListener>, String> {
        let key_pair = KeyPair::parse(&info.cert, &info.key).map_err(|e| e.to_string())?;
        let roots = parse_cert_pool(info.trusted_ca.as_deref().unwrap_or_default());
        let roots = roots.map_err(|error| error.to_string())?;
        let client_roots = (requires_cert || info.trusted_ca.is_some()).then_some(roots);
        // Numbering from the current time avoids earlier processes' ids: none opens a session every
        // microsecond.
        let sessions = Sessions::new(ServerConfig { key_pair, client_roots }, now + 1);
        Ok(Box::new(TlsListener {
            sessions,
            info: info.clone(),
            load_error: None,
            handshakes: BTreeMap::new(),
            is_gateway_connected: None,
        }))
    }

    /// Checks the gateway's certificate, by default the listener's own, like that of any client.
    fn check_gateway_certificate(
        &self,
        ctx: &ServiceContext<'_>,
        version: u32,
    ) -> Result<(), Rejection> {
        let ServerConfig { key_pair, client_roots } = &self.sessions.config;
        let separate = tls_policy::gateway_certificates(&self.info);
        let chain = separate.as_ref().unwrap_or(&key_pair.chain);
        let Some((roots, leaf)) = client_roots.as_ref().zip(chain.first()) else {
            return Ok(());
        };
        let now_s = ctx.unix_ns() / 1_000_000_000;
        let options = VerifyOptions { roots, host: None, now_s, usage: ExtKeyUsage::ClientAuth };
        verify(chain, &options).map_err(|error| {
            tls_policy::reject(ctx.flags, version, &ClientAuthError::Refused(error))
        })?;
        tls_policy::check_allowed(&self.info, leaf)
    }

    fn handle_hello(
        &mut self,
        ctx: &ServiceContext<'_>,
        call: CallId,
        connection: Connection,
        hello: &[u8],
    ) -> Result<Bytes, HandshakeError> {
        if let Some(error) = &self.load_error {
            return Err(Some(Rejection::new(error, "internal error")));
        }
        let own = tls_policy::offer(ctx.flags, &self.info);
        let theirs = Offer::decode(hello);
        let certificate = self.sessions.config.key_pair.chain.first();
        let negotiated = tls_policy::negotiate(&own, certificate, &theirs.unwrap_or_default())?;
        let seed = ctx.flags.seed;
        let member_id = ctx.member_id;
        let answer = self.sessions.handle_hello(hello, |session| {
            let word =
                |n| random_u64(seed, Purpose::TlsRandom, member_id, session * 4 + n).to_le_bytes();
            (0..4).flat_map(word).collect()
        });
        let mut answer = answer.ok_or(None)?;
        let session = ServerHello::decode(&answer[..]).unwrap_or_default().session;
        let version = negotiated.version;
        self.handshakes
            .insert(session, PendingHandshake { since_us: ctx.now, version, call, connection });
        negotiated.encode_raw(&mut answer);
        Ok(answer.into())
    }

    /// Completes the handshake. On failure the session ends and the client must start again.
    fn handle_finished(
        &mut self,
        ctx: &ServiceContext<'_>,
        request: &[u8],
    ) -> Result<Bytes, HandshakeError> {
        let finished = ClientFinished::decode(request).map_err(|_| None)?;
        let version = match self.handshakes.remove(&finished.session) {
            Some(pending) => pending.version,
            None => tls_policy::offer(ctx.flags, &self.info).max_version,
        };
        let transcript = self.sessions.take_transcript(finished.session).ok_or(None)?;
        let chain = &finished.certificates;
        let signature = &finished.signature;
        let now_s = ctx.unix_ns() / 1_000_000_000;
        let client = self.sessions.config.check_client(&transcript, chain, signature, now_s);
        let client = client.map_err(|fault| tls_policy::reject(ctx.flags, version, &fault))?;
        if let Some(certificate) = &client {
            tls_policy::check_allowed(&self.info, certificate)?;
        }
        self.sessions
            .establish(finished.session, client.map(|certificate| certificate.common_name));
        Ok(Bytes::new())
    }
}

impl Listeners {
    /// Loads the configured certificates and keys; fails if one is invalid.
    pub(super) fn new(config: &MemberConfig, now: Micros) -> Result<Listeners, String> {
        let load = |info: &Option<Box<TlsInfo>>, requires_cert: bool| {
            info.as_ref().map(|info| TlsListener::new(info, requires_cert, now)).transpose()
        };
        Ok(Listeners {
            clients: load(&config.client_tls, config.client_cert_auth)?,
            peers: load(&config.options.peer_tls, config.options.peer_client_cert_auth)?,
        })
    }

    /// Uses this certificate and key for new connections. etcd does not reload its trusted CAs.
    pub(crate) fn reload(&mut self, files: &KeyFiles) {
        let tls = match files.used_for {
            KeyUse::ClientListener => self.clients.as_mut(),
            KeyUse::PeerListener => self.peers.as_mut(),
            KeyUse::PeerDialer => None,
        };
        let Some(tls) = tls else { return };
        let loaded = KeyPair::parse(&files.cert, &files.key);
        tls.load_error = loaded.as_ref().err().map(ToString::to_string);
        if let Ok(key_pair) = loaded {
            tls.sessions.config.key_pair = key_pair;
        }
    }

    fn for_connection(&mut self, connection: Connection) -> Option<&mut TlsListener> {
        match connection.listener {
            _ if connection.is_plain => None,
            Listener::Peers => self.peers.as_deref_mut(),
            Listener::Clients | Listener::Grpc | Listener::Http => self.clients.as_deref_mut(),
        }
    }

    /// One of the two calls of a handshake. A listener without TLS closes the connection.
    pub(crate) fn handshake(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        method: &str,
        metadata: &Metadata,
        request: &[u8],
    ) {
        let connection = metadata.connection;
        let result = match self.for_connection(connection) {
            None => Err(None),
            Some(tls) if method == HELLO => tls.handle_hello(ctx, call, connection, request),
            Some(tls) => tls.handle_finished(ctx, request),
        };
        let result = result.map_err(|failure| {
            let Some(rejection) = failure else { return closed() };
            log_rejection(ctx, call, connection, &rejection.error);
            alert(&format!("tls: {}", rejection.alert))
        });
        ctx.reply(call, result);
    }

    /// Connects the HTTP gateway, unless it is connected. It dials the client listener
    /// (`embed/serve.go`), which may reject its certificate.
    pub(super) fn connect_gateway(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        connection: Connection,
    ) -> Result<(), Status> {
        let tls = self.for_connection(connection);
        let Some(tls) = tls.filter(|tls| tls.is_gateway_connected != Some(true)) else {
            return Ok(());
        };
        let version = tls_policy::offer(ctx.flags, &tls.info).max_version;
        let checked = tls.check_gateway_certificate(ctx, version);
        tls.is_gateway_connected = Some(checked.is_ok());
        checked.map_err(|Rejection { error, alert }| {
            let own = Connection { remote: Some(Ipv4Addr::LOCALHOST), ..connection };
            log_rejection(ctx, call, own, &error);
            // With TLS 1.3 a client learns of the rejection only after its handshake.
            let step = match version {
                TLS_1_3 => "error reading server preface",
                _ => "transport: authentication handshake failed",
            };
            let text = format!("connection error: desc = \"{step}: remote error: tls: {alert}\"");
            Status::new(Code::Unavailable, text)
        })
    }

    /// Logs the handshakes that clients have abandoned.
    pub(super) fn tick(&mut self, ctx: &mut ServiceContext<'_>) {
        // Before 3.7 the gateway dials as soon as the member serves, not at its first request.
        let is_due = self.clients.as_ref().is_some_and(|tls| tls.is_gateway_connected.is_none());
        if is_due
            && ctx.flags.grpc_gateway
            && ctx.flags.profile < Profile::V3_7
            && ctx.raft.leader().is_some()
        {
            let _logged = self.connect_gateway(ctx, 0, Connection::default());
        }
        let now = ctx.now;
        for tls in self.clients.iter_mut().chain(&mut self.peers) {
            for (_, it) in
                tls.handshakes.extract_if(.., |_, it| it.since_us + ABANDONED_AFTER_US <= now)
            {
                log_rejection(ctx, it.call, it.connection, "remote error: tls: bad certificate");
            }
        }
    }

    /// Adds the connection's identity to a call's metadata. Returns `None`, after failing the call,
    /// if the listener does not accept the connection or the protocol.
    pub(crate) fn authenticate_connection(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        method: &str,
        metadata: Metadata,
    ) -> Option<Metadata> {
        let connection = metadata.connection;
        let name = match (self.for_connection(connection), metadata.tls_session) {
            (None, None) => Some(metadata.common_name.clone()),
            (None, Some(_)) => None,
            (Some(tls), Some(session)) => tls.sessions.identity(session).cloned(),
            (Some(_), None) => {
                let error = "tls: first record does not look like a TLS handshake";
                log_rejection(ctx, call, connection, error);
                None
            }
        };
        let is_served = match connection.listener {
            Listener::Clients => true,
            Listener::Grpc => method != proto::http::METHOD,
            // Up to 3.5, `servePeers` also runs a gRPC server.
            Listener::Peers if ctx.flags.profile <= proto::Profile::V3_5 => true,
            Listener::Http | Listener::Peers => method == proto::http::METHOD,
        };
        let Some(common_name) = name.filter(|_| is_served) else {
            ctx.reply(call, Err(closed()));
            return None;
        };
        Some(Metadata { common_name, ..metadata })
    }
}

fn log_rejection(ctx: &mut ServiceContext<'_>, call: CallId, connection: Connection, error: &str) {
    let Some(ip) = connection.remote else { return };
    let message = match connection.listener {
        Listener::Peers => LogMessage::PeerRejected,
        _ => LogMessage::ClientRejected,
    };
    // A port in Linux's ephemeral range.
    ctx.out.log(message, &[&format_args!("{ip}:{}", 32_768 + call % 28_232), &error]);
}

//! The `https` client listener (`pkg/transport/listener.go`, `listener_tls.go`): handshakes and the
//! identity of each session.
//!
//! A client's common name is added to the metadata of its calls only after it has proved that it
//! holds the certificate's key (`pki::handshake`). Sessions end with the process, or after so many
//! newer ones that a real member would have run out of file descriptors. A call on an ended session
//! finds its connection closed, and the client reconnects. Left out: TLS between members,
//! revocation lists, and rereading the files for each connection.

use bytes::Bytes;
use pki::handshake::ServerConfig;
use pki::sessions::Sessions;
use pki::{KeyPair, pool};
use prost::Message as _;
use proto::tls::{ClientFinished, HELLO, alert, closed};
use proto::{Metadata, Status};

use super::context::ServiceContext;
use crate::chance::{Purpose, draw};
use crate::{CallId, MemberConfig, Micros};

/// The state of a TLS listener.
pub(super) struct Tls {
    /// The common name of a client that showed a certificate.
    sessions: Sessions<Option<String>>,
    allowed_hostname: String,
}

impl Tls {
    /// Loads the configured certificates and key; fails if one is invalid.
    pub(super) fn new(config: &MemberConfig, now: Micros) -> Result<Option<Tls>, String> {
        let Some(info) = &config.client_tls else { return Ok(None) };
        let key_pair = KeyPair::parse(&info.cert, &info.key).map_err(|e| e.to_string())?;
        let roots = pool(info.trusted_ca.as_deref().unwrap_or_default());
        let roots = roots.map_err(|error| error.to_string())?;
        let asks = info.trusted_ca.is_some() || config.client_cert_auth;
        let config = ServerConfig { key_pair, client_roots: asks.then_some(roots) };
        let allowed_hostname = info.allowed_hostname.clone();
        // Numbering from the current time avoids earlier processes' ids: none opens a session every
        // microsecond.
        Ok(Some(Tls { sessions: Sessions::new(config, now + 1), allowed_hostname }))
    }

    fn hello(&mut self, seed: u64, who: u64, hello: &[u8]) -> Option<Vec<u8>> {
        self.sessions.hello(hello, |session| {
            let word = |n| draw(seed, Purpose::TlsRandom, who, session * 4 + n).to_le_bytes();
            (0..4).flat_map(word).collect()
        })
    }

    /// Completes the handshake. On failure the session ends and the client must start again.
    fn finished(&mut self, finished: &ClientFinished, now_s: i64) -> Result<(), Status> {
        let transcript = self.sessions.greeted(finished.session).ok_or_else(closed)?;
        let (chain, signature) = (&finished.certificates, &finished.signature);
        let client = self.sessions.config.check_client(&transcript, chain, signature, now_s);
        let client = client.map_err(|fault| alert(fault.alert()))?;
        let allowed = &self.allowed_hostname;
        if let Some(certificate) = &client
            && !allowed.is_empty()
            && certificate.verify_host(allowed).is_err()
        {
            return Err(alert("tls: bad certificate"));
        }
        self.sessions.open(finished.session, client.map(|certificate| certificate.common_name));
        Ok(())
    }
}

/// One of the two calls of a handshake. A listener without TLS closes the connection.
pub(super) fn handshake(
    tls: &mut Option<Box<Tls>>,
    ctx: &mut ServiceContext<'_>,
    call: CallId,
    method: &str,
    request: &Bytes,
) {
    let unix_s = (ctx.flags.epoch_us + ctx.now) / 1_000_000;
    let now_s = i64::try_from(unix_s).unwrap_or(i64::MAX);
    let (seed, who) = (ctx.flags.seed, ctx.member_id);
    let result = match tls {
        None => Err(closed()),
        Some(tls) if method == HELLO => {
            tls.hello(seed, who, request).map(Bytes::from).ok_or_else(closed)
        }
        Some(tls) => match ClientFinished::decode(request.clone()) {
            Ok(finished) => tls.finished(&finished, now_s).map(|()| Bytes::new()),
            Err(_) => Err(closed()),
        },
    };
    ctx.reply(call, result);
}

/// Adds the connection's identity to a call's metadata. Returns `None`, after failing the call, if
/// the listener does not accept the connection.
pub(super) fn on_connection(
    tls: &Option<Box<Tls>>,
    ctx: &mut ServiceContext<'_>,
    call: CallId,
    metadata: Metadata,
) -> Option<Metadata> {
    let name = match (tls, metadata.tls_session) {
        // The metrics listener uses no TLS and serves nothing confidential.
        _ if metadata.at_metrics => return Some(metadata),
        (None, None) => return Some(metadata),
        (Some(tls), Some(session)) => tls.sessions.who(session).cloned(),
        _ => None,
    };
    if name.is_none() {
        ctx.reply(call, Err(closed()));
    }
    Some(Metadata { common_name: name?, ..metadata })
}

//! TLS serving and client certificate authentication (`pkg/server/secure_serving.go`,
//! `pkg/authentication/request`).
//!
//! Client certificates are optional. One signed by `--client-ca-file` yields a user and groups; an
//! invalid one causes `Unauthorized` on the first request, not a failed handshake. Without a
//! serving certificate this server uses plain HTTP, whereas the real one would self-sign. Left out:
//! front proxy headers.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use golang::quote::quote;
use pki::handshake::{RANDOM_BYTES, ServerConfig};
use pki::sessions::Sessions;
use pki::{
    Certificate, ExtKeyUsage, KeyPair, VerifyOptions, format_decimal, parse_cert_pool, verify,
};
use posix::{IncomingCall, Kernel};
use prost::Message;
use proto::http::{self, Response};
use proto::tls::{ClientFinished, HELLO, alert, closed, is_handshake};

use crate::authz::User;

const USERS_MAX: usize = 256;

/// The outcome of TLS authentication for a call.
pub(crate) enum TlsOutcome {
    /// A valid certificate, or none.
    Accepted(Option<User>),
    /// An invalid certificate, with the reason for the server's log.
    InvalidCertificate(String),
    /// The call was already answered: it was a handshake step or used the wrong protocol.
    Answered,
}

/// The certificate chain that a client presented; empty if it has none.
type PeerChain = Rc<[Certificate]>;

pub(crate) struct TlsListener {
    kernel: Rc<dyn Kernel>,
    /// The files as they were last read.
    files: TlsFiles,
    /// None for a listener without TLS.
    sessions: Option<RefCell<Sessions<PeerChain>>>,
    /// `--client-ca-file`.
    client_cas: Vec<Certificate>,
    /// Verified users by session, with the period for which the result is valid.
    users: RefCell<BTreeMap<u64, (i64, i64, User)>>,
}

/// The contents of the listener's TLS files.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct TlsFiles {
    /// `--tls-cert-file` and `--tls-private-key-file`.
    pub(crate) serving_pair: Option<(Vec<u8>, Vec<u8>)>,
    pub(crate) client_ca: Option<Vec<u8>>,
    /// The name of the client CA file, for errors.
    pub(crate) client_ca_name: String,
}

impl TlsListener {
    /// Fails if a certificate or key file is invalid.
    pub(crate) fn new(kernel: Rc<dyn Kernel>, files: TlsFiles) -> Result<TlsListener, String> {
        let authorities = files.client_ca.as_deref().map(|pem| {
            let found = parse_cert_pool(pem).ok().filter(|certificates| !certificates.is_empty());
            found.ok_or_else(|| {
                let name = quote(format!("client-ca-bundle::{}", files.client_ca_name).as_bytes());
                let why = "data does not contain any valid RSA or ECDSA certificates";
                format!("error loading CA bundle for {name}: {why}")
            })
        });
        let authorities = authorities.transpose()?;
        let sessions = match &files.serving_pair {
            None => None,
            Some((certificate, key)) => {
                let pair = KeyPair::parse(certificate, key).map_err(|error| error.to_string())?;
                let config = ServerConfig { key_pair: pair, client_roots: authorities.clone() };
                // Starting at the current time avoids the session ids of earlier processes, which
                // create fewer than one per microsecond.
                Some(RefCell::new(Sessions::new(config, kernel.now_us() + 1)))
            }
        };
        Ok(TlsListener {
            kernel,
            files,
            sessions,
            client_cas: authorities.unwrap_or_default(),
            users: RefCell::default(),
        })
    }

    /// Switches to changed files and keeps the open sessions (`dynamiccertificates`). While the
    /// files are invalid, the old certificates stay in use.
    pub(crate) fn reload(&mut self, material: TlsFiles) {
        if material == self.files {
            return;
        }
        self.files = material.clone();
        let Ok(new) = TlsListener::new(self.kernel.clone(), material) else { return };
        if let Some((own, new)) = self.sessions.as_mut().zip(new.sessions) {
            own.get_mut().config = new.into_inner().config;
        }
        self.client_cas = new.client_cas;
        self.users.get_mut().clear();
    }

    pub(crate) fn accept(&self, caller: &dyn IncomingCall) -> TlsOutcome {
        if is_handshake(caller.method()) {
            caller.end(self.handshake(caller));
            return TlsOutcome::Answered;
        }
        let session = caller.metadata().tls_session;
        let chain = match (&self.sessions, session) {
            (None, None) => return TlsOutcome::Accepted(None),
            (Some(sessions), Some(session)) => sessions.borrow().identity(session).cloned(),
            (Some(_), None) if caller.method() == http::METHOD => {
                send_response(caller, &plain_http_response());
                return TlsOutcome::Answered;
            }
            _ => None,
        };
        match chain {
            Some(chain) => self.verify_cached(session.unwrap_or_default(), &chain),
            None => {
                caller.end(Err(closed()));
                TlsOutcome::Answered
            }
        }
    }

    fn handshake(&self, caller: &dyn IncomingCall) -> Result<bytes::Bytes, proto::Status> {
        let sessions = self.sessions.as_ref().ok_or_else(closed)?;
        let mut sessions = sessions.borrow_mut();
        let message = caller.request().ok_or_else(closed)?;
        if caller.method() == HELLO {
            let words = std::iter::repeat_with(|| self.kernel.random_u64().to_le_bytes());
            let random = |_| words.flatten().take(RANDOM_BYTES).collect();
            return sessions.handle_hello(message, random).map(Into::into).ok_or_else(closed);
        }
        let finished = ClientFinished::decode(message.clone()).map_err(|_| closed())?;
        let transcript = sessions.take_transcript(finished.session).ok_or_else(closed)?;
        let chain = transcript.read_client_chain(&finished.certificates, &finished.signature);
        sessions.establish(finished.session, chain.map_err(|fault| alert(fault.alert()))?.into());
        Ok(bytes::Bytes::new())
    }

    /// Verifies a chain, caching the result until a certificate or CA expires.
    fn verify_cached(&self, session: u64, chain: &[Certificate]) -> TlsOutcome {
        let now_s = i64::try_from(self.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX);
        if let Some((from_s, to_s, user)) = self.users.borrow().get(&session)
            && (*from_s..=*to_s).contains(&now_s)
        {
            return TlsOutcome::Accepted(Some(user.clone()));
        }
        let entry = self.verify_chain(chain);
        if let TlsOutcome::Accepted(Some(user)) = &entry {
            let all = || chain.iter().chain(&self.client_cas);
            let from_s = all().map(|it| it.not_before_s).max().unwrap_or(now_s);
            let to_s = all().map(|it| it.not_after_s).min().unwrap_or(now_s);
            let mut users = self.users.borrow_mut();
            users.insert(session, (from_s, to_s, user.clone()));
            if users.len() > USERS_MAX {
                users.pop_first();
            }
        }
        entry
    }

    /// The user that a certificate names, if it currently verifies against the client CAs.
    fn verify_chain(&self, chain: &[Certificate]) -> TlsOutcome {
        let Some(own) = chain.first() else { return TlsOutcome::Accepted(None) };
        let now_s = i64::try_from(self.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX);
        let roots = &self.client_cas[..];
        let usage = ExtKeyUsage::ClientAuth;
        if let Err(why) = verify(chain, &VerifyOptions { roots, host: None, now_s, usage }) {
            let serial = format_decimal(&own.serial);
            let id = format_colon_hex(&own.subject_key_id);
            let issuer = format_colon_hex(&own.authority_key_id());
            return TlsOutcome::InvalidCertificate(format!(
                "verifying certificate SN={serial}, SKID={id}, AKID={issuer} failed: {why}"
            ));
        }
        let name = own.subject_name();
        let groups = name.0.iter().filter(|part| part.kind.short == "O");
        TlsOutcome::Accepted(Some(User::authenticated(
            &own.common_name,
            groups.map(|part| part.text.clone()),
        )))
    }
}

/// `0A:1B`.
fn format_colon_hex(bytes: &[u8]) -> String {
    let pairs: Vec<String> = bytes.iter().map(|byte| format!("{byte:02X}")).collect();
    pairs.join(":")
}

/// The response of Go's server to plain HTTP on a TLS port.
fn plain_http_response() -> Response {
    let body = "Client sent an HTTP request to an HTTPS server.\n";
    Response { status: 400, headers: Vec::new(), body: body.into() }
}

/// Answers a call, or ends a stream with the answer in two pieces.
pub(crate) fn send_response(caller: &dyn IncomingCall, response: &Response) {
    if caller.request().is_some() {
        return caller.end(Ok(response.encode_to_vec().into()));
    }
    let head = Response { body: bytes::Bytes::new(), ..response.clone() };
    caller.send(head.encode_to_vec().into());
    caller.send(response.body.clone());
    caller.end(Ok(bytes::Bytes::new()));
}

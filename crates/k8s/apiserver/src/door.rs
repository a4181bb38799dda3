//! The listener's TLS, and who stands behind a request (`pkg/server/secure_serving.go`,
//! `pkg/authentication/request`).
//!
//! A client may show a certificate and need not: one that `--client-ca-file` vouches for gives a user and groups, a
//! bad one is `Unauthorized` at the first request, not a failed handshake. Without a certificate of its own the server
//! speaks no TLS, where the real one would sign itself one. Left out: the headers of a proxy.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use golang::quote::quote;
use pki::handshake::{RANDOM_BYTES, ServerConfig};
use pki::sessions::Sessions;
use pki::{Certificate, ExtKeyUsage, KeyPair, VerifyOptions, decimal, pool, verify};
use posix::{Caller, Kernel};
use prost::Message;
use proto::http::{self, Response};
use proto::tls::{ClientFinished, HELLO, alert, closed, is_handshake};

use crate::authz::User;

const USERS_MAX: usize = 256;

/// How somebody comes in.
pub(crate) enum Entry {
    /// With a certificate that is good, or with none.
    In(Option<User>),
    /// With a bad one, which the server's log says more of.
    Unknown(String),
    /// Not at all: he has had an answer, to a part of a handshake or to a request that has no place here.
    Answered,
}

/// What a client has shown as it connected; nothing if it has no certificate.
type Shown = Rc<[Certificate]>;

pub(crate) struct Door {
    kernel: Rc<dyn Kernel>,
    /// None for a listener without TLS.
    sessions: Option<RefCell<Sessions<Shown>>>,
    /// `--client-ca-file`.
    authorities: Vec<Certificate>,
    /// Who was let in, by sessions: from when and until when that holds.
    users: RefCell<BTreeMap<u64, (i64, i64, User)>>,
}

/// The contents of the files that a door is made of.
#[derive(Clone, Debug, Default)]
pub(crate) struct Material {
    /// `--tls-cert-file` and `--tls-private-key-file`.
    pub(crate) own: Option<(Vec<u8>, Vec<u8>)>,
    pub(crate) client_ca: Option<Vec<u8>>,
    /// Its name, for an error.
    pub(crate) client_ca_name: String,
}

impl Door {
    /// The error is of a file that does not hold together.
    pub(crate) fn new(kernel: Rc<dyn Kernel>, material: &Material) -> Result<Door, String> {
        let authorities = material.client_ca.as_deref().map(|pem| {
            let found = pool(pem).ok().filter(|certificates| !certificates.is_empty());
            found.ok_or_else(|| {
                let name =
                    quote(format!("client-ca-bundle::{}", material.client_ca_name).as_bytes());
                let why = "data does not contain any valid RSA or ECDSA certificates";
                format!("error loading CA bundle for {name}: {why}")
            })
        });
        let authorities = authorities.transpose()?;
        let sessions = match &material.own {
            None => None,
            Some((certificate, key)) => {
                let pair = KeyPair::parse(certificate, key).map_err(|error| error.to_string())?;
                let config = ServerConfig { key_pair: pair, client_roots: authorities.clone() };
                // No process has made a session in each microsecond of its life.
                Some(RefCell::new(Sessions::new(config, kernel.now_us() + 1)))
            }
        };
        Ok(Door {
            kernel,
            sessions,
            authorities: authorities.unwrap_or_default(),
            users: RefCell::default(),
        })
    }

    pub(crate) fn enter(&self, caller: &dyn Caller) -> Entry {
        if is_handshake(caller.method()) {
            caller.end(self.handshake(caller));
            return Entry::Answered;
        }
        let session = caller.metadata().tls_session;
        let chain = match (&self.sessions, session) {
            (None, None) => return Entry::In(None),
            (Some(sessions), Some(session)) => sessions.borrow().who(session).cloned(),
            (Some(_), None) if caller.method() == http::METHOD => {
                answer(caller, &plain_request());
                return Entry::Answered;
            }
            _ => None,
        };
        match chain {
            Some(chain) => self.known(session.unwrap_or_default(), &chain),
            None => {
                caller.end(Err(closed()));
                Entry::Answered
            }
        }
    }

    fn handshake(&self, caller: &dyn Caller) -> Result<bytes::Bytes, proto::Status> {
        let sessions = self.sessions.as_ref().ok_or_else(closed)?;
        let (mut sessions, message) = (sessions.borrow_mut(), caller.request().ok_or_else(closed)?);
        if caller.method() == HELLO {
            let words = std::iter::repeat_with(|| self.kernel.random_u64().to_le_bytes());
            let random = |_| words.flatten().take(RANDOM_BYTES).collect();
            return sessions.hello(message, random).map(Into::into).ok_or_else(closed);
        }
        let said = ClientFinished::decode(message.clone()).map_err(|_| closed())?;
        let transcript = sessions.greeted(said.session).ok_or_else(closed)?;
        let chain = transcript.read_client(&said.certificates, &said.signature);
        sessions.open(said.session, chain.map_err(|fault| alert(fault.alert()))?.into());
        Ok(bytes::Bytes::new())
    }

    /// A certificate that was good is good until it ends, or whoever vouches for it does.
    fn known(&self, session: u64, chain: &[Certificate]) -> Entry {
        let now_s = i64::try_from(self.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX);
        if let Some((from_s, to_s, user)) = self.users.borrow().get(&session)
            && (*from_s..=*to_s).contains(&now_s)
        {
            return Entry::In(Some(user.clone()));
        }
        let entry = self.user(chain);
        if let Entry::In(Some(user)) = &entry {
            let all = || chain.iter().chain(&self.authorities);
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

    /// Whom a certificate names, if one of the authorities vouches for it now.
    fn user(&self, chain: &[Certificate]) -> Entry {
        let Some(own) = chain.first() else { return Entry::In(None) };
        let now_s = i64::try_from(self.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX);
        let (roots, usage) = (&self.authorities[..], ExtKeyUsage::ClientAuth);
        if let Err(why) = verify(chain, &VerifyOptions { roots, host: None, now_s, usage }) {
            let (serial, id, issuer) = (
                decimal(&own.serial),
                colons(&own.subject_key_id),
                colons(&own.authority_key_id()),
            );
            return Entry::Unknown(format!(
                "verifying certificate SN={serial}, SKID={id}, AKID={issuer} failed: {why}"
            ));
        }
        let name = own.subject_name();
        let groups = name.0.iter().filter(|part| part.kind.short == "O");
        Entry::In(Some(User::known(&own.common_name, groups.map(|part| part.text.clone()))))
    }
}

/// `0A:1B`.
fn colons(bytes: &[u8]) -> String {
    let pairs: Vec<String> = bytes.iter().map(|byte| format!("{byte:02X}")).collect();
    pairs.join(":")
}

/// What Go's server says to whoever speaks HTTP where TLS is spoken.
fn plain_request() -> Response {
    let body = "Client sent an HTTP request to an HTTPS server.\n";
    Response { status: 400, headers: Vec::new(), body: body.into() }
}

/// Answers a call, or ends a stream with the answer in two pieces.
pub(crate) fn answer(caller: &dyn Caller, response: &Response) {
    if caller.request().is_some() {
        return caller.end(Ok(response.encode_to_vec().into()));
    }
    let head = Response { body: bytes::Bytes::new(), ..response.clone() };
    caller.send(head.encode_to_vec().into());
    caller.send(response.body.clone());
    caller.end(Ok(bytes::Bytes::new()));
}

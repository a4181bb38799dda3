//! A listener's TLS sessions: pending handshakes and the client identity of each open session.
//!
//! This authenticates the server only. Admitting clients is up to the listener: etcd closes the
//! connection of an untrusted client, whereas an API server responds to it.

use std::collections::BTreeMap;

use prost::Message as _;
use proto::tls::{ClientHello, ServerHello};

use crate::handshake::{RANDOM_BYTES, ServerConfig, Transcript};

/// Sessions that a listener remembers.
const SESSIONS_MAX: usize = 4_096;

/// The connections of one listener, by number; numbers rise with time.
#[derive(Debug)]
pub struct Sessions<Identity> {
    pub config: ServerConfig,
    all: BTreeMap<u64, Session<Identity>>,
    next: u64,
}

/// The handshake state of a connection.
#[derive(Debug)]
enum Session<Identity> {
    /// The server has sent its hello.
    Handshaking(Transcript),
    Open(Identity),
}

impl<Identity> Sessions<Identity> {
    /// Session IDs start at `first`. A restarted listener must not reuse earlier IDs.
    pub fn new(config: ServerConfig, first: u64) -> Sessions<Identity> {
        Sessions { config, all: BTreeMap::new(), next: first }
    }

    /// Answers [`HELLO`](proto::tls::HELLO); `None` if it is malformed. `random` supplies
    /// [`RANDOM_BYTES`] random bytes for the given session.
    pub fn handle_hello(
        &mut self,
        hello: &[u8],
        random: impl FnOnce(u64) -> Vec<u8>,
    ) -> Option<Vec<u8>> {
        let hello = ClientHello::decode(hello).ok().filter(|it| it.random.len() == RANDOM_BYTES)?;
        let session = self.next;
        self.next += 1;
        let random = random(session);
        let certificates = self.config.key_pair.chain_der();
        let transcript = Transcript::new(&hello.random, &random, &certificates);
        let signature = self.config.sign_transcript(&transcript);
        self.insert(session, Session::Handshaking(transcript));
        let wants_certificate = self.config.client_roots.is_some();
        let hello = ServerHello { session, random, certificates, signature, wants_certificate };
        Some(hello.encode_to_vec())
    }

    /// Takes the transcript of a pending handshake. A client that fails after this must start
    /// again.
    pub fn take_transcript(&mut self, session: u64) -> Option<Transcript> {
        match self.all.remove(&session) {
            Some(Session::Handshaking(transcript)) => Some(transcript),
            _ => None,
        }
    }

    /// Completes a handshake and records the client's identity.
    pub fn establish(&mut self, session: u64, identity: Identity) {
        self.insert(session, Session::Open(identity));
    }

    fn insert(&mut self, number: u64, session: Session<Identity>) {
        self.all.insert(number, session);
        if self.all.len() > SESSIONS_MAX {
            self.all.pop_first();
        }
    }

    /// None for a session that is over, or not open yet.
    pub fn identity(&self, session: u64) -> Option<&Identity> {
        match self.all.get(&session) {
            Some(Session::Open(identity)) => Some(identity),
            _ => None,
        }
    }
}

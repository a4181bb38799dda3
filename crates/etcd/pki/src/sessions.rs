//! A listener's TLS connections: greetings that were answered, and who stands behind each session.
//!
//! It proves who the server is and keeps the rest. Who may come in is the listener's own business: etcd closes the
//! connection of a stranger, and an API server answers him.

use std::collections::BTreeMap;

use prost::Message as _;
use proto::tls::{ClientHello, ServerHello};

use crate::handshake::{RANDOM_BYTES, ServerConfig, Transcript};

/// Sessions that a listener remembers.
const SESSIONS_MAX: usize = 4_096;

/// The connections of one listener, by number; numbers rise with time.
#[derive(Debug)]
pub struct Sessions<Who> {
    pub config: ServerConfig,
    all: BTreeMap<u64, Session<Who>>,
    next: u64,
}

/// How far a connection has come.
#[derive(Debug)]
enum Session<Who> {
    /// The server has said who it is.
    Greeted(Transcript),
    Open(Who),
}

impl<Who> Sessions<Who> {
    /// The first session gets the number `first`. A listener that is started anew must not give a number again.
    pub fn new(config: ServerConfig, first: u64) -> Sessions<Who> {
        Sessions { config, all: BTreeMap::new(), next: first }
    }

    /// Answers [`HELLO`](proto::tls::HELLO), with [`RANDOM_BYTES`] of chance for the session of that number; None if
    /// it makes no sense.
    pub fn hello(&mut self, hello: &[u8], random: impl FnOnce(u64) -> Vec<u8>) -> Option<Vec<u8>> {
        let hello = ClientHello::decode(hello).ok().filter(|it| it.random.len() == RANDOM_BYTES)?;
        let session = self.next;
        self.next += 1;
        let random = random(session);
        let certificates = self.config.key_pair.chain_der();
        let transcript = Transcript::new(&hello.random, &random, &certificates);
        let signature = self.config.prove(&transcript);
        self.keep(session, Session::Greeted(transcript));
        let wants_certificate = self.config.client_roots.is_some();
        let hello = ServerHello { session, random, certificates, signature, wants_certificate };
        Some(hello.encode_to_vec())
    }

    /// What was said on a connection that waits for its client. Whoever fails after this must begin anew.
    pub fn greeted(&mut self, session: u64) -> Option<Transcript> {
        match self.all.remove(&session) {
            Some(Session::Greeted(transcript)) => Some(transcript),
            _ => None,
        }
    }

    /// The client has said who it is.
    pub fn open(&mut self, session: u64, who: Who) {
        self.keep(session, Session::Open(who));
    }

    fn keep(&mut self, number: u64, session: Session<Who>) {
        self.all.insert(number, session);
        if self.all.len() > SESSIONS_MAX {
            self.all.pop_first();
        }
    }

    /// None for a session that is over, or not open yet.
    pub fn who(&self, session: u64) -> Option<&Who> {
        match self.all.get(&session) {
            Some(Session::Open(who)) => Some(who),
            _ => None,
        }
    }
}

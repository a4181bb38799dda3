//! The authentication part of the TLS 1.2 handshake. The simulation also uses it for TLS 1.3.
//!
//! The client sends 32 random bytes. The server answers with 32 more, its chain and a signature
//! over both. The client verifies them and, if asked for a certificate, sends its chain and a
//! signature over the transcript. Each side thus proves that it holds its key, and neither proof
//! can be replayed. There are no ciphers or session keys: the lab does not encrypt the connection.

use prost::Message as _;
use proto::tls::{ClientFinished, ClientHello, ServerHello};
use sha2::{Digest as _, Sha256};

use crate::{Certificate, Digest, Error, ExtKeyUsage, KeyPair, VerifyOptions, verify};

/// Bytes of each end's random part.
pub const RANDOM_BYTES: usize = 32;

/// The result of etcd's `ClientConfig`.
#[derive(Clone, Debug, Default)]
pub struct ClientConfig {
    /// Presented to servers that ask for it.
    pub key_pair: Option<KeyPair>,
    pub roots: Vec<Certificate>,
    /// Skips verification of the server's chain and host name.
    pub insecure_skip_verify: bool,
}

/// The result of etcd's `ServerConfig`.
#[derive(Clone, Debug)]
pub struct ServerConfig {
    pub key_pair: KeyPair,
    /// Requires a client certificate signed by one of these CAs; `None` requests none.
    pub client_roots: Option<Vec<Certificate>>,
}

/// A hash of the handshake so far, computed by both sides.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transcript([u8; 32]);

impl Transcript {
    /// The transcript of both hellos, including the server's chain.
    pub fn new(client_random: &[u8], server_random: &[u8], server_chain: &[Vec<u8>]) -> Transcript {
        let mut hash = Sha256::new();
        hash_part(&mut hash, b"etcd-lab handshake");
        hash_part(&mut hash, client_random);
        hash_part(&mut hash, server_random);
        server_chain.iter().for_each(|certificate| hash_part(&mut hash, certificate));
        Transcript(hash.finalize().into())
    }

    /// The data that one side signs. It includes the role, so that a client's signature cannot pass
    /// for a server's or vice versa.
    fn data_to_sign(&self, role: &[u8], chain: &[Certificate]) -> Vec<u8> {
        let mut hash = Sha256::new();
        hash_part(&mut hash, role);
        hash_part(&mut hash, &self.0);
        chain.iter().for_each(|certificate| hash_part(&mut hash, &certificate.der));
        hash.finalize().to_vec()
    }
}

/// Length-prefixes each part, so that the encoding is unambiguous.
fn hash_part(hash: &mut Sha256, bytes: &[u8]) {
    hash.update((bytes.len() as u64).to_le_bytes());
    hash.update(bytes);
}

const SERVER: &[u8] = b"server";
const CLIENT: &[u8] = b"client";

impl KeyPair {
    /// The chain in DER.
    pub fn chain_der(&self) -> Vec<Vec<u8>> {
        self.chain.iter().map(|certificate| certificate.der.clone()).collect()
    }
}

impl ServerConfig {
    /// The server's proof that it has its key.
    pub fn sign_transcript(&self, transcript: &Transcript) -> Vec<u8> {
        self.key_pair
            .key
            .sign(Digest::Sha256, &transcript.data_to_sign(SERVER, &self.key_pair.chain))
    }

    /// Verifies a client at Unix time `now_s`. Returns its certificate, or `None` if none was
    /// requested. The error is for the server's log; the client gets only the alert.
    pub fn check_client(
        &self,
        transcript: &Transcript,
        chain: &[Vec<u8>],
        signature: &[u8],
        now_s: i64,
    ) -> Result<Option<Certificate>, ClientAuthError> {
        let Some(roots) = &self.client_roots else { return Ok(None) };
        let chain = parse_chain(chain).map_err(ClientAuthError::Refused)?;
        let Some(leaf) = chain.first() else { return Err(ClientAuthError::NoCertificate) };
        let usage = ExtKeyUsage::ClientAuth;
        let options = VerifyOptions { roots, host: None, now_s, usage };
        verify(&chain, &options).map_err(ClientAuthError::Refused)?;
        transcript.verify_client_signature(&chain, signature)?;
        Ok(Some(leaf.clone()))
    }
}

impl Transcript {
    /// Returns a client's chain if it holds the leaf's key, without verifying the issuer
    /// (`tls.RequestClientCert`). Empty for a client without a certificate.
    ///
    /// # Errors
    /// The chain is malformed, or the client does not hold its key.
    pub fn read_client_chain(
        &self,
        chain: &[Vec<u8>],
        signature: &[u8],
    ) -> Result<Vec<Certificate>, ClientAuthError> {
        let chain = parse_chain(chain).map_err(ClientAuthError::Refused)?;
        self.verify_client_signature(&chain, signature)?;
        Ok(chain)
    }

    fn verify_client_signature(
        &self,
        chain: &[Certificate],
        signature: &[u8],
    ) -> Result<(), ClientAuthError> {
        let Some(leaf) = chain.first() else { return Ok(()) };
        let signed = self.data_to_sign(CLIENT, chain);
        leaf.public_key.verify_sha256(&signed, signature).map_err(|_| ClientAuthError::NoProof)
    }
}

/// Why a server rejects a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientAuthError {
    NoCertificate,
    Refused(Error),
    /// It does not have the certificate's key.
    NoProof,
}

impl ClientAuthError {
    /// The alert that the client reports after `remote error: `.
    pub fn alert(&self) -> &'static str {
        match self {
            ClientAuthError::NoCertificate | ClientAuthError::Refused(_) => "tls: bad certificate",
            ClientAuthError::NoProof => "tls: error decrypting message",
        }
    }
}

/// The client's hello.
#[derive(Clone, Debug)]
pub struct ClientHandshake {
    random: Vec<u8>,
}

impl ClientHandshake {
    /// `random` must have [`RANDOM_BYTES`] random bytes.
    pub fn new(random: Vec<u8>) -> ClientHandshake {
        ClientHandshake { random }
    }

    /// The request of [`HELLO`](proto::tls::HELLO).
    pub fn hello_message(&self) -> Vec<u8> {
        ClientHello { random: self.random.clone() }.encode_to_vec()
    }

    /// Parses the server's hello; `None` if it is malformed.
    pub fn read_server_hello(&self, answer: &[u8]) -> Option<RemoteServer> {
        // An empty answer, from a server that exited before it accepted, also decodes.
        let hello = ServerHello::decode(answer).ok().filter(|it| !it.random.is_empty())?;
        let transcript = Transcript::new(&self.random, &hello.random, &hello.certificates);
        Some(RemoteServer {
            session: hello.session,
            chain: hello.certificates,
            wants_certificate: hello.wants_certificate,
            signature: hello.signature,
            transcript,
        })
    }
}

/// The client's view of the server after the hellos.
#[derive(Clone, Debug)]
pub struct RemoteServer {
    /// The server's ID for the connection.
    pub session: u64,
    /// In DER, leaf first.
    pub chain: Vec<Vec<u8>>,
    pub wants_certificate: bool,
    signature: Vec<u8>,
    transcript: Transcript,
}

impl RemoteServer {
    /// Verifies the server for the name or address `host`, at Unix time `now_s`.
    pub fn verify(&self, client: &ClientConfig, host: &str, now_s: i64) -> Result<(), Error> {
        let shown = ServerCredentials { chain: &self.chain, signature: &self.signature };
        client.check_server(&self.transcript, shown, host, now_s)
    }

    /// The request of [`FINISHED`](proto::tls::FINISHED), with the client's chain if it was
    /// requested.
    pub fn finished_message(&self, client: &ClientConfig) -> Vec<u8> {
        let (certificates, signature) = if self.wants_certificate {
            client.chain_and_signature(&self.transcript)
        } else {
            Default::default()
        };
        ClientFinished { session: self.session, certificates, signature }.encode_to_vec()
    }
}

/// The chain and signature that a server presents.
#[derive(Clone, Copy, Debug)]
pub struct ServerCredentials<'a> {
    pub chain: &'a [Vec<u8>],
    pub signature: &'a [u8],
}

impl ClientConfig {
    /// Checks a server that was called by the name or address `host`, at `now_s` in Unix time.
    pub fn check_server(
        &self,
        transcript: &Transcript,
        server: ServerCredentials<'_>,
        host: &str,
        now_s: i64,
    ) -> Result<(), Error> {
        let chain = parse_chain(server.chain)?;
        let Some(leaf) = chain.first() else { return Err(Error::Malformed("certificate")) };
        if !self.insecure_skip_verify {
            let roots = &self.roots[..];
            let usage = ExtKeyUsage::ServerAuth;
            verify(&chain, &VerifyOptions { roots, host: Some(host), now_s, usage })?;
        }
        // Even when verification is skipped, the server must hold the certificate's key.
        leaf.public_key.verify_sha256(&transcript.data_to_sign(SERVER, &chain), server.signature)
    }

    /// The client's chain and its proof that it has the key, for a server that asks; both are empty
    /// for a client without a certificate.
    pub fn chain_and_signature(&self, transcript: &Transcript) -> (Vec<Vec<u8>>, Vec<u8>) {
        match &self.key_pair {
            Some(pair) => {
                let signed = transcript.data_to_sign(CLIENT, &pair.chain);
                (pair.chain_der(), pair.key.sign(Digest::Sha256, &signed))
            }
            None => (Vec::new(), Vec::new()),
        }
    }
}

/// The maximum chain length; real chains have two or three certificates.
const CHAIN_MAX: usize = 16;

fn parse_chain(chain: &[Vec<u8>]) -> Result<Vec<Certificate>, Error> {
    if chain.len() > CHAIN_MAX {
        return Err(Error::Malformed("chain"));
    }
    chain.iter().map(|der| Certificate::parse(der)).collect()
}

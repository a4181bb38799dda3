//! The parts of Go's `crypto/x509`, `encoding/pem` and `crypto/tls` that etcd's TLS needs.
//!
//! Reads and writes PEM, DER, X.509 certificates and requests, and private keys in PKCS #1, SEC1
//! and PKCS #8. Chains are verified in the order and with the messages of Go's
//! `Certificate.Verify`, and key pairs are loaded like `tls.X509KeyPair`. Signatures are real: RSA
//! (PKCS #1 v1.5) and deterministic ECDSA on P-256 (RFC 6979). [`handshake`] authenticates both
//! sides of a connection, and [`sessions`] tracks a listener's connections.
//!
//! Times are Unix seconds. Keys are derived from a seed and no OS randomness is used, so the same
//! inputs give the same bytes.
//!
//! Left out: Ed25519 and other curves (such certificates parse, but verifying their signatures or
//! loading their keys is an explicit error), digests older than SHA-256, other RSA paddings, name
//! constraints (a critical one is an unhandled extension), encrypted keys, and
//! encryption of the connection. For real connections, [`native`] adds name constraints and leaves
//! the signatures to its caller.

mod certificate;
mod crl;
mod der;
mod digest;
mod error;
pub mod extension;
pub mod handshake;
mod hostname;
mod issue;
pub mod jwt;
mod key;
mod key_pair;
mod memo;
pub mod name;
mod name_constraints;
pub mod native;
pub mod pem;
mod policies;
mod primes;
mod request;
mod rsa;
pub mod sessions;
mod time;
mod verify;

pub use certificate::{Certificate, format_decimal};
pub use crl::revoked_serials;
pub use digest::{Digest, SignatureAlgorithm};
pub use error::Error;
pub use issue::{Issuer, Subject, Template, Usage, issue};
pub use key::{PrivateKey, PublicKey};
pub use key_pair::{KeyPair, parse_cert_pool};
pub use request::{Request, create_request};
pub use rsa::RsaPublicKey;
pub use verify::{ExtKeyUsage, VerifyOptions, verify};

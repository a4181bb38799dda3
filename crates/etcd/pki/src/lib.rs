//! Certificates: what etcd's TLS needs of Go's `crypto/x509`, `encoding/pem` and `crypto/tls`.
//!
//! PEM and DER in and out; X.509 certificates and requests parsed and issued; private keys in PKCS #1,
//! SEC1 and PKCS #8; chains, validity, names and usages checked in the order and with the texts of Go's
//! `Certificate.Verify`; key pairs loaded as `tls.X509KeyPair` loads them. Signatures are real: RSA
//! (PKCS #1 v1.5), and ECDSA on P-256, deterministic (RFC 6979). Keys that the lab makes come from a seed.
//! [`handshake`] is what both ends of a connection sign, and what each of them checks; [`sessions`] what a listener
//! remembers of it.
//!
//! All times are given in Unix seconds, and nothing is drawn: the same inputs give the same bytes.
//!
//! Left out: Ed25519 and other curves (such certificates parse; checking their signature, or loading such
//! a key, is an error that says so), digests before SHA-256, RSA's other padding, name constraints (a
//! critical one is an unhandled extension), revocation, encrypted keys, and the encryption of a
//! connection's bytes, which the lab does not do.

mod certificate;
mod der;
mod digest;
mod error;
pub mod extension;
pub mod handshake;
mod issue;
pub mod jwt;
mod key;
mod key_pair;
pub mod name;
mod names;
mod number;
pub mod pem;
mod request;
mod rsa;
pub mod sessions;
mod time;
mod verify;

pub use certificate::{Certificate, decimal};
pub use digest::{Algorithm, Digest};
pub use error::Error;
pub use issue::{Issuer, Subject, Template, Usage, issue};
pub use key::{PrivateKey, PublicKey};
pub use key_pair::{KeyPair, pool};
pub use request::{Request, request};
pub use rsa::RsaPublicKey;
pub use verify::{ExtKeyUsage, VerifyOptions, verify};

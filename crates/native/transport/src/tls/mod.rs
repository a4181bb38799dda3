//! TLS with rustls, set up as etcd's `client/pkg/transport` sets up Go's `crypto/tls`.
//!
//! Left out: the cipher suites that rustls does not have (CBC, RC4, 3DES and RSA key exchange),
//! P-521, RSA keys of less than 2,048 bits, and the system's CAs.

mod client;
mod errors;
mod server;
mod signature;
mod verify;

pub use client::{ClientTls, Trust};
pub use errors::go_error;
pub(crate) use server::is_tls;
pub use server::{AcceptedConnection, Rejection, ServerSettings, ServerTls};

use std::sync::{Arc, Mutex};

use rustls::crypto::{CryptoProvider, ring};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::CertifiedKey;

/// The ALPN names of HTTP/2 and HTTP/1.1.
pub const H2: &[u8] = b"h2";
pub const HTTP_1: &[u8] = b"http/1.1";

#[allow(deprecated, reason = "ring has no post-quantum key exchange, which a lab does not need")]
fn crypto_provider() -> CryptoProvider {
    ring::default_provider()
}

/// A certificate and its key. Those from files are read again for every handshake, as in etcd, so
/// that they can be renewed without a restart.
#[derive(Debug)]
pub struct Identity {
    paths: Option<(String, String)>,
    loaded: Mutex<LoadedKeyPair>,
}

#[derive(Debug)]
struct LoadedKeyPair {
    /// The certificates and the key as PEM.
    files: (Vec<u8>, Vec<u8>),
    key: Arc<CertifiedKey>,
}

impl LoadedKeyPair {
    fn parse(files: (Vec<u8>, Vec<u8>)) -> Result<LoadedKeyPair, String> {
        // `pki` knows Go's message for each defect, but not every kind of key.
        let failed = || match pki::KeyPair::parse(&files.0, &files.1) {
            Err(error) => error.to_string(),
            Ok(_) => "not in this lab: RSA keys of less than 2,048 or more than 4,096 bits".into(),
        };
        let chain: Vec<_> = CertificateDer::pem_slice_iter(&files.0).flatten().collect();
        let key = PrivateKeyDer::from_pem_slice(&files.1).map_err(|_| failed())?;
        let key = crypto_provider().key_provider.load_private_key(key).map_err(|_| failed())?;
        // rustls's own comparison would refuse a version 1 certificate.
        let leaf = chain
            .first()
            .and_then(|der| pki::native::RawParts::parse(der).ok())
            .ok_or_else(failed)?;
        if key.public_key().is_some_and(|public| *public != *leaf.key_info) {
            return Err(match pki::KeyPair::parse(&files.0, &files.1) {
                Err(error @ pki::Error::KeyTypeMismatch) => error.to_string(),
                _ => pki::Error::KeyMismatch.to_string(),
            });
        }
        Ok(LoadedKeyPair { key: Arc::new(CertifiedKey::new(chain, key)), files })
    }
}

impl Identity {
    /// Loads a pair from PEM. `paths` names the files that it came from, if they are to be followed.
    ///
    /// # Errors
    /// Go's message for a malformed or mismatched pair.
    pub fn new(
        cert: &[u8],
        key: &[u8],
        paths: Option<(String, String)>,
    ) -> Result<Identity, String> {
        Ok(Identity { paths, loaded: Mutex::new(LoadedKeyPair::parse((cert.into(), key.into()))?) })
    }

    fn current_key(&self) -> Result<Arc<CertifiedKey>, String> {
        use etcdctl::Files as _;
        let mut loaded = self.loaded.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        if let Some((cert, key)) = &self.paths {
            let files = (crate::os::OsFiles.read_file(cert)?, crate::os::OsFiles.read_file(key)?);
            if files != loaded.files {
                *loaded = LoadedKeyPair::parse(files)?;
            }
        }
        Ok(loaded.key.clone())
    }
}

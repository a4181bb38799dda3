//! The client's side of a TLS connection (`TLSInfo.ClientConfig`).

use std::sync::Arc;

use member::TlsInfo;
use rustls::client::ResolvesClientCert;
use rustls::pki_types::ServerName;
use rustls::sign::CertifiedKey;
use rustls::{ClientConfig, SignatureScheme};
use tokio_rustls::TlsConnector;

use super::errors::run_handshake;
use super::verify::Verifier;
use super::{Identity, crypto_provider};
use crate::socket::Socket;

/// Which servers a client accepts.
#[derive(Clone, Copy, Debug)]
pub enum Trust<'a> {
    /// Those with a certificate from one of the CAs in this PEM file.
    Roots(&'a [u8]),
    /// `InsecureSkipVerify`.
    Any,
    /// Like `Roots`, but only those with one of the allowed common names or host names.
    Allowed(&'a [u8], &'a TlsInfo),
}

#[derive(Clone)]
pub struct ClientTls(TlsConnector);

impl ClientTls {
    /// `alpn` is [`H2`](super::H2) or [`HTTP_1`](super::HTTP_1).
    ///
    /// # Errors
    /// rustls rejects the settings.
    pub fn new(trust: Trust<'_>, identity: Option<Identity>, alpn: &[u8]) -> Result<Self, String> {
        let verifier = match trust {
            Trust::Roots(ca_file) => Verifier::new(ca_file, false, &TlsInfo::default()),
            Trust::Any => Verifier::new(&[], true, &TlsInfo::default()),
            Trust::Allowed(ca_file, names) => Verifier::new(ca_file, false, names),
        };
        let builder = ClientConfig::builder_with_provider(Arc::new(crypto_provider()))
            .with_safe_default_protocol_versions()
            .map_err(|error| error.to_string())?
            .dangerous()
            .with_custom_certificate_verifier(verifier);
        let mut config = match identity {
            Some(identity) => builder.with_client_cert_resolver(Arc::new(identity)),
            None => builder.with_no_client_auth(),
        };
        config.alpn_protocols = vec![alpn.to_vec()];
        config.resumption = rustls::client::Resumption::disabled();
        Ok(ClientTls(Arc::new(config).into()))
    }

    /// Runs the handshake and verifies the server as `host`. With TLS 1.3, a server that rejects the
    /// client's certificate reports that at the first read.
    ///
    /// # Errors
    /// Go's message.
    pub async fn connect(&self, host: &str, socket: Socket) -> Result<Socket, String> {
        let name = ServerName::try_from(host.to_string());
        let name = name.map_err(|_| format!("tls: invalid server name {host:?}"))?;
        Ok(Box::new(run_handshake(self.0.connect(name, socket)).await?))
    }
}

impl ResolvesClientCert for Identity {
    fn resolve(&self, _: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.current_key().ok()
    }

    fn has_certs(&self) -> bool {
        true
    }
}

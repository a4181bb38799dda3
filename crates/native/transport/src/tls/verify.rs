//! Certificate verification: webpki's, with the two cases in which Go differs.
//!
//! Go trusts a certificate that is itself in the pool even if it is a CA, as `openssl req -x509`
//! makes them. And an empty pool trusts nothing instead of being an error.

use std::sync::Arc;

use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::WebPkiClientVerifier;
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{
    CertificateError, DigitallySignedStruct, DistinguishedName, Error, OtherError, RootCertStore,
    SignatureScheme,
};

use super::provider;

/// Verifies servers and clients against one file of CAs.
#[derive(Debug)]
pub(super) struct Verifier {
    roots: Vec<CertificateDer<'static>>,
    servers: Option<Arc<WebPkiServerVerifier>>,
    clients: Option<Arc<dyn ClientCertVerifier>>,
    algorithms: WebPkiSupportedAlgorithms,
    /// `InsecureSkipVerify`: any server is accepted.
    is_insecure: bool,
}

impl Verifier {
    pub(super) fn new(ca_file: &[u8], is_insecure: bool) -> Arc<Verifier> {
        let roots: Vec<_> = CertificateDer::pem_slice_iter(ca_file).flatten().collect();
        let mut store = RootCertStore::empty();
        store.add_parsable_certificates(roots.iter().cloned());
        let (store, provider) = (Arc::new(store), Arc::new(provider()));
        let algorithms = provider.signature_verification_algorithms;
        let servers = WebPkiServerVerifier::builder_with_provider(store.clone(), provider.clone());
        let clients = WebPkiClientVerifier::builder_with_provider(store, provider);
        let (servers, clients) = (servers.build().ok(), clients.build().ok());
        Arc::new(Verifier { roots, servers, clients, algorithms, is_insecure })
    }

    fn is_valid_root(&self, leaf: &CertificateDer<'_>, now: UnixTime) -> bool {
        let is_current = |it: pki::Certificate| {
            (it.not_before_s..=it.not_after_s).contains(&(now.as_secs() as i64))
        };
        self.roots.iter().any(|root| root == leaf)
            && pki::Certificate::parse(leaf).is_ok_and(is_current)
    }
}

/// A self-signed CA that is not in the pool has an unknown issuer, whatever else is wrong with it.
fn issuer_first(leaf: &CertificateDer<'_>, error: Error) -> Error {
    let is_self_signed = pki::Certificate::parse(leaf).is_ok_and(|it| it.issuer == it.subject);
    match error {
        Error::InvalidCertificate(CertificateError::Other(_)) if is_self_signed => {
            CertificateError::UnknownIssuer.into()
        }
        error => error,
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if self.is_insecure {
            return Ok(ServerCertVerified::assertion());
        }
        // Go checks the name before the chain, and its message lists the certificate's names.
        if let Ok(Err(error)) =
            pki::Certificate::parse(leaf).map(|it| it.verify_host(&name.to_str()))
        {
            return Err(CertificateError::Other(OtherError(Arc::new(error))).into());
        }
        if self.is_valid_root(leaf, now) {
            return Ok(ServerCertVerified::assertion());
        }
        let servers = self.servers.as_ref().ok_or(CertificateError::UnknownIssuer)?;
        let verified = servers.verify_server_cert(leaf, intermediates, name, ocsp, now);
        verified.map_err(|error| issuer_first(leaf, error))
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        match self.is_insecure {
            true => Ok(HandshakeSignatureValid::assertion()),
            false => verify_tls12_signature(message, leaf, signature, &self.algorithms),
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        match self.is_insecure {
            true => Ok(HandshakeSignatureValid::assertion()),
            false => verify_tls13_signature(message, leaf, signature, &self.algorithms),
        }
    }

    /// etcd's `--auto-tls` certificates have P-521 keys, which only an insecure client can accept.
    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        let mut schemes = self.algorithms.supported_schemes();
        schemes.extend(self.is_insecure.then_some(SignatureScheme::ECDSA_NISTP521_SHA512));
        schemes
    }
}

impl ClientCertVerifier for Verifier {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        self.clients.as_ref().map_or(&[], |clients| clients.root_hint_subjects())
    }

    fn verify_client_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        if self.is_valid_root(leaf, now) {
            return Ok(ClientCertVerified::assertion());
        }
        let clients = self.clients.as_ref().ok_or(CertificateError::UnknownIssuer)?;
        clients.verify_client_cert(leaf, intermediates, now).map_err(|it| issuer_first(leaf, it))
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, leaf, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, leaf, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

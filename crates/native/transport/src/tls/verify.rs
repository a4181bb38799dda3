//! Certificate verification: webpki's, with the two cases in which Go differs.
//!
//! Go trusts a certificate that is itself in the pool even if it is a CA, as `openssl req -x509`
//! makes them. And an empty pool trusts nothing instead of being an error.

use std::sync::Arc;

use member::TlsInfo;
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

use super::crypto_provider;

/// Verifies servers and clients against one file of CAs.
#[derive(Debug)]
pub(super) struct Verifier {
    roots: Vec<CertificateDer<'static>>,
    servers: Option<Arc<WebPkiServerVerifier>>,
    clients: Option<Arc<dyn ClientCertVerifier>>,
    algorithms: WebPkiSupportedAlgorithms,
    /// `InsecureSkipVerify`: any server is accepted.
    is_insecure: bool,
    /// Has the allowed common names and host names. As in etcd, they apply in both directions.
    allowed: TlsInfo,
}

impl Verifier {
    pub(super) fn new(ca_file: &[u8], is_insecure: bool, names: &TlsInfo) -> Arc<Verifier> {
        let roots: Vec<_> = CertificateDer::pem_slice_iter(ca_file).flatten().collect();
        let mut store = RootCertStore::empty();
        store.add_parsable_certificates(roots.iter().cloned());
        let (store, provider) = (Arc::new(store), Arc::new(crypto_provider()));
        let algorithms = provider.signature_verification_algorithms;
        let servers = WebPkiServerVerifier::builder_with_provider(store.clone(), provider.clone());
        let clients = WebPkiClientVerifier::builder_with_provider(store, provider);
        let (servers, clients) = (servers.build().ok(), clients.build().ok());
        let allowed = TlsInfo {
            allowed_cn: names.allowed_cn.clone(),
            allowed_hostname: names.allowed_hostname.clone(),
            ..TlsInfo::default()
        };
        Arc::new(Verifier { roots, servers, clients, algorithms, is_insecure, allowed })
    }

    /// Failing within the handshake sends the other side the alert `bad certificate`.
    fn check_names(&self, leaf: &CertificateDer<'_>) -> Result<(), Error> {
        let allows_all = self.allowed == TlsInfo::default();
        let is_allowed = |leaf| member::tls_policy::check_allowed(&self.allowed, &leaf).is_ok();
        if allows_all || pki::Certificate::parse(leaf).is_ok_and(is_allowed) {
            Ok(())
        } else {
            Err(CertificateError::NotValidForName.into())
        }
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
fn prefer_unknown_issuer(leaf: &CertificateDer<'_>, error: Error) -> Error {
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
        if !self.is_valid_root(leaf, now) {
            let servers = self.servers.as_ref().ok_or(CertificateError::UnknownIssuer)?;
            let verified = servers.verify_server_cert(leaf, intermediates, name, ocsp, now);
            verified.map_err(|error| prefer_unknown_issuer(leaf, error))?;
        }
        self.check_names(leaf).map(|()| ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        if self.is_insecure {
            Ok(HandshakeSignatureValid::assertion())
        } else {
            verify_tls12_signature(message, leaf, signature, &self.algorithms)
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        if self.is_insecure {
            Ok(HandshakeSignatureValid::assertion())
        } else {
            verify_tls13_signature(message, leaf, signature, &self.algorithms)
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
        if !self.is_valid_root(leaf, now) {
            let clients = self.clients.as_ref().ok_or(CertificateError::UnknownIssuer)?;
            let verified = clients.verify_client_cert(leaf, intermediates, now);
            verified.map_err(|error| prefer_unknown_issuer(leaf, error))?;
        }
        self.check_names(leaf).map(|()| ClientCertVerified::assertion())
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

#[cfg(test)]
mod tests {
    use pki::{Issuer, PrivateKey, Subject, Usage};

    use super::*;

    #[test]
    fn the_allowed_names_apply_to_servers_and_to_clients() {
        let key = PrivateKey::from_seed(b"a");
        let subject = Subject {
            common_name: "one",
            organization: "",
            hosts: &["localhost"],
            usage: Usage::ServerAndClient,
            not_before_s: 0,
            not_after_s: 100,
        };
        let leaf =
            CertificateDer::from(pki::issue(&subject, &key.public_key(), Issuer::SelfSigned(&key)));
        let roots = pki::pem::encode("CERTIFICATE", &leaf);
        let host = ServerName::try_from("localhost").unwrap();
        let now = UnixTime::since_unix_epoch(std::time::Duration::from_secs(50));
        let rejected = Some(Error::from(CertificateError::NotValidForName));
        for (allowed_cn, expected) in [("", None), ("two,one", None), ("two", rejected)] {
            let names = TlsInfo { allowed_cn: allowed_cn.into(), ..TlsInfo::default() };
            let verifier = Verifier::new(roots.as_bytes(), false, &names);
            assert_eq!(verifier.verify_client_cert(&leaf, &[], now).err(), expected);
            assert_eq!(verifier.verify_server_cert(&leaf, &[], &host, &[], now).err(), expected);
        }
    }
}

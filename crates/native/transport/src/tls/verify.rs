//! Certificate verification with the rules of Go's `crypto/x509`, which `pki` has.
//!
//! webpki's rules differ in both directions: it ignores a root's dates and constraints, and it
//! refuses version 1 certificates and leaves that are CAs.

use std::sync::Arc;

use member::TlsInfo;
use pki::native::parse_certificate;
use pki::{Certificate, ExtKeyUsage, VerifyOptions};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::WebPkiSupportedAlgorithms;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{CertificateError, DigitallySignedStruct, DistinguishedName, Error, SignatureScheme};

use super::crypto_provider;
use super::errors::reject_certificate;
use super::signature::{check_certificate, check_tls12, check_tls13};

/// Verifies servers and clients against one file of CAs.
#[derive(Debug)]
pub(super) struct Verifier {
    roots: Vec<Certificate>,
    root_subjects: Vec<DistinguishedName>,
    algorithms: WebPkiSupportedAlgorithms,
    /// `InsecureSkipVerify`: any server is accepted.
    is_insecure: bool,
    /// Has the allowed common names and host names. As in etcd, they apply in both directions.
    allowed: TlsInfo,
}

impl Verifier {
    pub(super) fn new(ca_file: &[u8], is_insecure: bool, names: &TlsInfo) -> Arc<Verifier> {
        let blocks = CertificateDer::pem_slice_iter(ca_file).flatten();
        let roots: Vec<_> = blocks.filter_map(|der| parse_certificate(&der).ok()).collect();
        let root_subjects = roots.iter().map(|root| root.subject.clone().into()).collect();
        let algorithms = crypto_provider().signature_verification_algorithms;
        let allowed = TlsInfo {
            allowed_cn: names.allowed_cn.clone(),
            allowed_hostname: names.allowed_hostname.clone(),
            ..TlsInfo::default()
        };
        Arc::new(Verifier { roots, root_subjects, algorithms, is_insecure, allowed })
    }

    /// Verifies the chain of the server `host`, or else of a client.
    fn verify(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        host: Option<&str>,
        now: UnixTime,
    ) -> Result<(), Error> {
        let usage = if host.is_some() { ExtKeyUsage::ServerAuth } else { ExtKeyUsage::ClientAuth };
        let reject = |error| reject_certificate(error, usage);
        let chain = std::iter::once(leaf).chain(intermediates).map(|der| parse_certificate(der));
        let chain = chain.collect::<Result<Vec<_>, _>>().map_err(reject)?;
        let options =
            VerifyOptions { roots: &self.roots, host, now_s: now.as_secs() as i64, usage };
        pki::native::verify(&chain, &options, &|it, issuer| {
            check_certificate(&self.algorithms, it, issuer)
        })
        .map_err(reject)?;
        member::tls_policy::check_allowed(&self.allowed, &chain[0])
            .map_err(|_| CertificateError::NotValidForName.into())
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if self.is_insecure {
            return Ok(ServerCertVerified::assertion());
        }
        self.verify(leaf, intermediates, Some(&name.to_str()), now)
            .map(|()| ServerCertVerified::assertion())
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
            check_tls12(&self.algorithms, message, leaf, signature)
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
            check_tls13(&self.algorithms, message, leaf, signature)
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
        &self.root_subjects
    }

    fn verify_client_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        self.verify(leaf, intermediates, None, now).map(|()| ClientCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        check_tls12(&self.algorithms, message, leaf, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        check_tls13(&self.algorithms, message, leaf, signature)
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

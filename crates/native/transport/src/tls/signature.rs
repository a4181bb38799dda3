//! Checks the signatures of certificates and handshakes with ring.
//!
//! rustls's own functions would parse the certificate with webpki, which accepts only version 3.

use pki::native::RawParts;
use pki::{Certificate, PublicKey};
use rustls::client::danger::HandshakeSignatureValid;
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls13_signature_with_raw_key};
use rustls::{CertificateError, DigitallySignedStruct, Error};

/// ring verifies with RSA keys of at least 2,048 bits. A signature is as long as its key.
const RSA_BYTES_MIN: usize = 256;

/// Whether `issuer` has signed `certificate`.
pub(super) fn check_certificate(
    algorithms: &WebPkiSupportedAlgorithms,
    certificate: &Certificate,
    issuer: &Certificate,
) -> Result<(), pki::Error> {
    let signed = RawParts::parse(&certificate.der)?;
    let signer = RawParts::parse(&issuer.der)?;
    let algorithm = algorithms.all.iter().find(|it| {
        *it.public_key_alg_id() == *signer.key_algorithm
            && *it.signature_alg_id() == *signed.signature_algorithm
    });
    let verified =
        algorithm.map(|it| it.verify_signature(signer.key, signed.tbs, &certificate.signature));
    match (verified, &issuer.public_key) {
        (Some(Ok(())), _) => Ok(()),
        (Some(_), PublicKey::Rsa(_)) if certificate.signature.len() < RSA_BYTES_MIN => {
            Err(pki::Error::Unsupported("RSA keys of less than 2,048 bits"))
        }
        (Some(_), PublicKey::Rsa(_)) => Err(pki::Error::BadRsaSignature),
        (Some(_), _) => Err(pki::Error::BadSignature),
        // ring lacks P-256 with SHA-512, for which `pki` uses the crate p256.
        (None, PublicKey::P256(_)) => certificate.check_signed_by(issuer),
        (None, _) => Err(pki::Error::Unsupported("signatures of this kind")),
    }
}

pub(super) fn check_tls12(
    algorithms: &WebPkiSupportedAlgorithms,
    message: &[u8],
    leaf: &[u8],
    signed: &DigitallySignedStruct,
) -> Result<HandshakeSignatureValid, Error> {
    let leaf = RawParts::parse(leaf).map_err(|_| CertificateError::BadEncoding)?;
    // In TLS 1.2 a scheme does not determine the curve.
    let schemes = algorithms.mapping.iter().filter(|(scheme, _)| *scheme == signed.scheme);
    schemes
        .flat_map(|(_, candidates)| *candidates)
        .find(|it| *it.public_key_alg_id() == *leaf.key_algorithm)
        .and_then(|it| it.verify_signature(leaf.key, message, signed.signature()).ok())
        .map(|()| HandshakeSignatureValid::assertion())
        .ok_or(CertificateError::BadSignature.into())
}

pub(super) fn check_tls13(
    algorithms: &WebPkiSupportedAlgorithms,
    message: &[u8],
    leaf: &[u8],
    signed: &DigitallySignedStruct,
) -> Result<HandshakeSignatureValid, Error> {
    let leaf = RawParts::parse(leaf).map_err(|_| CertificateError::BadEncoding)?;
    verify_tls13_signature_with_raw_key(message, &leaf.key_info.into(), signed, algorithms)
}
